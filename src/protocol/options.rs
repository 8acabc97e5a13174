//! Enumerated values of protocol settings.

use serde::{Deserialize, Serialize};

use crate::settings::Kind;

/// Where a document waits that no server that was asked has an idle line for.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
#[serde(rename_all = "kebab-case")]
pub enum WaitsAt {
    /// At its own server, as long as that has a place.
    #[default]
    Home,
    /// Where the fewest wait, of all that were asked and its own server. (Under `hardened` a policy whose expression
    /// speaks of `waiting` decides instead.)
    ShortestQueue,
}

impl WaitsAt {
    /// Its names in files.
    pub(super) fn kind() -> Kind {
        Kind::OneOf(vec!["home", "shortest-queue"])
    }
}

/// What goes over the public line while the LAN is congested.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum WhenCongested {
    /// Image and coded data only (embodiment 4).
    Image,
    /// Diagnosis results and requests to process as well (claim 5).
    Everything,
}

impl WhenCongested {
    /// Its names in files.
    pub(super) fn kind() -> Kind {
        Kind::OneOf(vec!["image", "everything"])
    }
}

/// What happens to a job of which nobody can tell whether the facsimile has it: the server that
/// called it has died between the facsimile's confirmation and the result (**m**).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Delivery {
    /// It is sent again: possibly twice.
    AtLeastOnce,
    /// It is not sent again, and the client is told that the result is not known: possibly never.
    AtMostOnce,
}
