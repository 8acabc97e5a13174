//! Dial outcomes: ringing, busy or no answer. Every call between a server and a facsimile (a remote
//! fax machine) is reported here once, when it is dialled. [`hunting`](super::hunting) selects the
//! server that answers.

use super::calls::RemoteEnd;
use super::load_balancing::HuntRoute;
use crate::ids::{JobId, ServerId};
use crate::simulation::Core;
use crate::simulation::observer::{DialAttempt, DialOutcome, TraceEvent};

impl RemoteEnd {
    /// Returns the outcome of a dial to this end, given that the caller got a line.
    pub(crate) const fn dial_outcome(self) -> DialOutcome {
        match self {
            Self::Absent | Self::Person => DialOutcome::Nobody,
            Self::Rejected(_) => DialOutcome::NoChannel,
            Self::Facsimile(_, false) | Self::Server(_, None) => DialOutcome::Engaged,
            Self::Facsimile(_, true) | Self::Server(_, Some(_)) => DialOutcome::Line,
        }
    }
}

impl Core<'_, '_> {
    /// Reports a dial for job `id`, from or to `server`.
    pub(crate) fn emit_dial(&mut self, id: JobId, server: ServerId, outcome: DialOutcome) {
        self.emit_for_job(id, TraceEvent::Dialled(self.latest_dial(id, server, outcome)));
    }

    /// Describes the latest dial for job `id`.
    pub(super) fn latest_dial(
        &self,
        id: JobId,
        server: ServerId,
        outcome: DialOutcome,
    ) -> DialAttempt {
        let job = self.faxes.get(id);
        let (direction, flow, terminal) = (job.direction, job.flow, job.terminal);
        DialAttempt {
            job: id,
            direction,
            flow,
            terminal,
            number: job.dials,
            server,
            finds: outcome,
        }
    }

    /// Returns the outcome of an incoming call that no server answered. Among the servers that the
    /// call tried, this is the outcome that came closest to an answer, which is the greatest in the
    /// order of `DialOutcome`.
    pub(super) fn unanswered_dial_outcome(&self, id: JobId, route: &HuntRoute) -> DialOutcome {
        let best_outcome = |servers: &[ServerId]| {
            servers
                .iter()
                .map(|&server| self.dial_outcome_at(server))
                .max()
                .unwrap_or(DialOutcome::Nobody)
        };
        match best_outcome(route.last_resorts()) {
            DialOutcome::Nobody if self.assumptions.one_dispatcher => {
                (0..self.sites.len()).map(|it| self.dial_outcome_at(it.into())).max()
            }
            DialOutcome::Nobody if self.scenario.failover => {
                Some(best_outcome(&self.peers_for_call(id, route)))
            }
            outcome => Some(outcome),
        }
        .unwrap_or(DialOutcome::Nobody)
    }

    /// Returns the outcome of a call to `server`, given that it does not answer.
    fn dial_outcome_at(&self, server: ServerId) -> DialOutcome {
        match self.can_be_called(server) {
            false => DialOutcome::Nobody,
            true if self.sites[server.index()].lines.lowest_answering(self.now).is_some() => {
                DialOutcome::NoChannel
            }
            true => DialOutcome::NoLine,
        }
    }
}
