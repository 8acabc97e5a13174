//! The load of each server.

use super::alternatives::Alternative;

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct ServerLoad {
    pub(crate) name: String,
    /// The fraction of the server's lines that are busy, averaged over time.
    pub(crate) line_utilisation: f64,
    /// The faxes that the server sent and received in a run.
    pub(crate) faxes: f64,
    /// The faxes among these that it sent for the clients of other servers. Stored runs may lack the count.
    pub(crate) for_peers: Option<f64>,
}

/// The means over the runs of one alternative.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct AlternativeLoad {
    pub(crate) alternative: Alternative,
    pub(crate) servers: Vec<ServerLoad>,
}
