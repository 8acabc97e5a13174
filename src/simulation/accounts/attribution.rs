//! Records the failed or saturated parts (components such as servers, disks, lines and trunks) that
//! affected a fax, for root cause analysis.

use crate::base::ids::{Part, ServerId};

/// The failed or saturated parts that have affected one fax.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Attribution {
    /// The server responsible for the fax's next step.
    pub(crate) server: ServerId,
    /// The failed part that ended the fax's last call or destroyed its last copy.
    pub(crate) failed: Option<Part>,
    /// The lines or trunk that were working but saturated at the fax's last call.
    pub(crate) saturated: Option<Part>,
    /// The failed or slowed part that most recently delayed the fax or diverted it to another
    /// server.
    pub(crate) affected_by: Option<Part>,
}

impl Attribution {
    pub(crate) const fn new(server: ServerId) -> Self {
        Self { server, failed: None, saturated: None, affected_by: None }
    }

    /// Records the part that made the latest call fail and the part that the call found saturated,
    /// replacing those of earlier calls. A failed part also becomes `affected_by`.
    pub(crate) fn record_call(&mut self, failed: Option<Part>, saturated: Option<Part>) {
        (self.failed, self.saturated, self.affected_by) =
            (failed, saturated, failed.or(self.affected_by));
    }
}
