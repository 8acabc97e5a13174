//! Dial outcomes: ringing, busy or no answer. Every call between a server and a facsimile (a remote
//! fax machine) is reported here once, when it is dialled. [`hunting`](super::hunting) selects the
//! server that answers.

use super::calls::RemoteEnd;
use super::load_balancing::BalancerRoute;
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
    /// Reports a dial for job `id`, from or to `server`.
    #[inline(always)]
    pub(crate) fn emit_dial(&mut self, id: JobId, server: ServerId, outcome: DialOutcome) {
        self.emit_for_job(id, TraceEvent::Dialled(self.faxes.latest_dial(id, server, outcome)));
    }

    /// Returns the outcome of an incoming call that no server answered. Among the servers that the
    /// call tried, this is the outcome that came closest to an answer, which is the greatest in the
    /// order of `DialOutcome`.
    pub(super) fn unanswered_dial_outcome(&self, id: JobId, route: &BalancerRoute) -> DialOutcome {
        if route.lost_at.is_some() {
            return DialOutcome::Nobody;
        }
        let best_outcome = |servers: &[ServerId]| {
            servers
                .iter()
                .filter(|&&server| route.leads_to(server, self.detection.access()))
                .map(|&server| self.servers.dial_outcome_at(self.context.now, server))
                .max()
                .unwrap_or(DialOutcome::Nobody)
        };
        let outcome = best_outcome(route.last_resorts());
        if outcome != DialOutcome::Nobody {
            outcome
        } else if let Some(dispatcher) = self.servers.dispatcher() {
            best_outcome(&dispatcher.servers().collect::<Vec<_>>())
        } else if self.context.scenario.failover {
            best_outcome(&self.peers_for_call(id, route))
        } else {
            DialOutcome::Nobody
        }
    }
}
