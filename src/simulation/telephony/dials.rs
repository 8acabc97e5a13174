//! Dial outcomes: ringing, busy or no answer. Every call between a server and a facsimile (a remote
//! fax machine) is reported here once, when it is dialled. [`hunting`](super::hunting) selects the
//! server that answers.

use super::calls::CallKind;
use super::calls::RemoteEnd;
use crate::base::ids::{JobId, ServerId};
use crate::simulation::Core;
use crate::simulation::observer::{DialOutcome, TraceEvent};

impl RemoteEnd {
    /// Returns the outcome of a dial to this end, given that the caller got a line.
    pub(crate) const fn dial_outcome(self) -> DialOutcome {
        match self {
            Self::Absent | Self::Person | Self::Silent(_) => DialOutcome::Nobody,
            Self::Rejected(_) => DialOutcome::NoChannel,
            Self::Facsimile(_, false) | Self::Server(_, None) => DialOutcome::Engaged,
            Self::Facsimile(_, true) | Self::Server(_, Some(_)) => DialOutcome::Line,
        }
    }
}

impl Core<'_, '_> {
    /// Notes on an incoming call that is being dropped why its fax could not be stored. Ignores other calls.
    pub(crate) fn record_drop_cause(&mut self, call_id: u32) {
        if let Some(call) = self.telephony.call(call_id)
            && call.kind == CallKind::Incoming
        {
            let (obstacle, failed_part) = self.blame().obstacle_to_store(call);
            let call = &mut self.telephony[call_id];
            call.disk_obstacle = Some(obstacle);
            call.failed_part = failed_part;
        }
    }

    /// Reports a dial for job `id`, from or to `server`.
    #[inline(always)]
    pub(crate) fn emit_dial(&mut self, id: JobId, server: ServerId, outcome: DialOutcome) {
        self.emit_for_job(id, TraceEvent::Dialled(self.faxes.latest_dial(id, server, outcome)));
    }
}
