//! What dials find. Every call between a server and a facsimile is told here once, when it is dialled: it rings, or the
//! caller hears busy or nobody. Never who answers, which [`hunting`](super::hunting) says.

use super::calls::Far;
use crate::ids::{JobId, ServerId};
use crate::simulation::Simulation;
use crate::simulation::observer::{Dial, Finds, Observer, TraceEvent};

impl Far {
    /// What a dial finds that gets a line at its own end.
    pub(crate) const fn found(self) -> Finds {
        match self {
            Self::Nobody => Finds::Nobody,
            Self::Rejected(_) => Finds::NoChannel,
            Self::Facsimile(_, false) | Self::Server(_, None) => Finds::Engaged,
            Self::Facsimile(_, true) | Self::Server(_, Some(_)) => Finds::Line,
        }
    }
}

impl<O: Observer> Simulation<'_, O> {
    /// A call for this document is dialled: by this server, or to it.
    pub(crate) fn dialled(&mut self, id: JobId, server: ServerId, finds: Finds) {
        self.tell_of(id, TraceEvent::Dialled(self.dial(id, server, finds)));
    }

    /// The latest dial for this document.
    pub(super) fn dial(&self, id: JobId, server: ServerId, finds: Finds) -> Dial {
        let job = self.faxes.get(id);
        let (direction, flow, terminal) = (job.direction, job.flow, job.terminal);
        Dial { job: id, direction, flow, terminal, number: job.dials, server, finds }
    }

    /// What a facsimile has found that no server has answered.
    pub(crate) fn why_not_answered(&self, id: JobId) -> Finds {
        let job = self.faxes.get(id);
        let called = &self.scenario.number_called(job.flow, job.terminal, job.dials).servers;
        let finds = |servers: &[ServerId]| {
            servers.iter().map(|&server| self.found_at(server)).max().unwrap_or(Finds::Nobody)
        };
        match finds(called) {
            Finds::Nobody if self.assumes.one_dispatcher => {
                (0..self.sites.len()).map(|it| self.found_at(it.into())).max()
            }
            Finds::Nobody if self.scenario.failover => Some(finds(&self.stand_ins(called[0], id))),
            found => Some(found),
        }
        .unwrap_or(Finds::Nobody)
    }

    /// What a caller finds at a server that doesn't answer.
    fn found_at(&self, server: ServerId) -> Finds {
        match self.can_be_called(server) {
            false => Finds::Nobody,
            true if self.sites[server.index()].lines.spare() > 0 => Finds::NoChannel,
            true => Finds::NoLine,
        }
    }
}
