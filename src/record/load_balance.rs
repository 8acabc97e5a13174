//! The load of each server under each policy.

/// The means of one server.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct ServerLoad {
    pub(crate) name: String,
    /// In the order of the policies.
    pub(crate) by_policy: Vec<Load>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(crate) struct Load {
    /// The fraction of the server's lines that are busy, averaged over time.
    pub(crate) line_utilisation: f64,
    /// The faxes that the server sent and received in a run.
    pub(crate) faxes: f64,
}

/// The load balance in one variation of a study.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct StudyLoad {
    pub(crate) variation: usize,
    pub(crate) servers: Vec<ServerLoad>,
}
