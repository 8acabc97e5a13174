//! The failed or saturated parts that a fax has met, kept for root cause analysis.

use crate::ids::{Part, ServerId};

/// What is known of the failures that a fax has met.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Attribution {
    /// The server that has to move the fax on.
    pub(crate) server: ServerId,
    /// The failed part that ended its last call or took its last copy.
    pub(crate) failed: Option<Part>,
    /// The working lines or trunk that its last call found full.
    pub(crate) full: Option<Part>,
    /// The last impaired part that held it up or sent it elsewhere.
    pub(crate) met: Option<Part>,
}

impl Attribution {
    pub(crate) const fn new(server: ServerId) -> Self {
        Self { server, failed: None, full: None, met: None }
    }

    /// Records how a call went.
    pub(crate) fn set_call(&mut self, failed: Option<Part>, full: Option<Part>) {
        (self.failed, self.full, self.met) = (failed, full, failed.or(self.met));
    }
}
