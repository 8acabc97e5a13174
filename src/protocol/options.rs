//! Enumerated values of protocol settings.

use serde::{Deserialize, Serialize};

use crate::protocol::settings::SettingKind;

/// The server at which a fax queues when none of the servers asked has an idle line.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
#[serde(rename_all = "kebab-case")]
pub enum WaitsAt {
    /// The fax's own server, as long as its queue is not full.
    #[default]
    Home,
    /// The server with the shortest queue, among the fax's own server and the peers asked. Under
    /// `hardened`, if a custom selection strategy uses the variable `waiting` (the queue length),
    /// that strategy ranks the servers instead.
    ShortestQueue,
}

impl WaitsAt {
    /// Returns the setting's type, which lists the names accepted in scenario files.
    pub(super) fn kind() -> SettingKind {
        SettingKind::OneOf(vec!["home", "shortest-queue"])
    }
}

/// The traffic that is sent over the PSTN while the LAN is congested.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum WhenCongested {
    /// Only documents, encoded or not (embodiment 4 of the patent).
    Image,
    /// Control messages as well: requests for help, their answers and forwarded requests (claim 5
    /// of the patent).
    Everything,
}

impl WhenCongested {
    /// Returns the setting's type, which lists the names accepted in scenario files.
    pub(super) fn kind() -> SettingKind {
        SettingKind::OneOf(vec!["image", "everything"])
    }
}

/// The delivery guarantee for a fax that may or may not have been delivered. For example, the
/// sending server died during the call, or before it reported the result.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Delivery {
    /// Resend the fax, which may deliver it twice.
    AtLeastOnce,
    /// Do not resend the fax, which may leave it undelivered. The client is notified that the
    /// result is unknown.
    AtMostOnce,
}
