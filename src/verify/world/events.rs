//! Gives stations their events, and shows them the world as their surroundings.

use std::sync::Arc;

use smallvec::SmallVec;

use super::{Job, Journey, NUMBER, Transfer, World};
use crate::ids::{JobId, ServerId};
use crate::protocol::{DispatcherAction, HandoverPurpose, Output};
use crate::station::{DocumentInfo, Environment, Event, StationEffect};
use crate::systems::Rules;
use crate::units::Octets;

/// What a node decides in one step.
pub(super) type Outputs = SmallVec<[Output; 8]>;

impl World {
    /// A station takes an event, and its deeds are done.
    pub(super) fn befalls(&mut self, server: ServerId, event: Event<'_>) {
        self.befalls_choosing(server, event, &mut Outputs::new(), &mut |_| 0);
    }

    /// As [`World::befalls`], where the node may decide something.
    pub(super) fn befalls_choosing(
        &mut self,
        server: ServerId,
        event: Event<'_>,
        outputs: &mut Outputs,
        choose: &mut dyn FnMut(u32) -> u32,
    ) {
        let (mut store, mut whole) = (None, SmallVec::new());
        // Only a page that waits depends on these.
        if self.site(server).station.has_pending_page() {
            store = self.queue().map(|store| self.room_in_store(store));
            whole.extend(self.job_ids().filter(|&id| self.pages(server, id) == self.job(id).pages));
        }
        let (idle_lines, imaging_works) =
            (self.idle_lines(server), self.site(server).imaging_works);
        let Self { sites, jobs, transfers, rules, .. } = self;
        let deeds = &mut SmallVec::new();
        let mut around = Around {
            server,
            rules,
            jobs,
            transfers,
            idle_lines,
            imaging_works,
            store,
            whole,
            deeds,
            outputs,
            choose,
        };
        Arc::make_mut(&mut sites[server.index()]).station.handle_event(event, &mut around);
        for &deed in &*deeds {
            self.does(server, deed);
        }
    }
}

/// The world as one station sees it.
struct Around<'a> {
    server: ServerId,
    rules: &'a Rules,
    jobs: &'a [Arc<Job>],
    transfers: &'a [Transfer],
    idle_lines: u32,
    imaging_works: bool,
    store: Option<Octets>,
    /// The documents of which the server has every page.
    whole: SmallVec<[JobId; 4]>,
    deeds: &'a mut SmallVec<[StationEffect; 4]>,
    outputs: &'a mut Outputs,
    choose: &'a mut dyn FnMut(u32) -> u32,
}

impl Environment for Around<'_> {
    type TimerKey = ();
    type JobHandle = ();
    const HEADER_SIZE: Octets = Octets::ZERO;
    // So a storage for one page can promise room for one.
    const SIZE_ROUNDING: Octets = Octets::new(1);

    fn push_effect(&mut self, deed: StationEffect) {
        self.deeds.push(deed);
    }

    fn queue_output(&mut self, act: DispatcherAction) {
        if let DispatcherAction::At(_, output) = act {
            self.outputs.push(output);
        }
    }

    fn choose(&mut self, n: u32) -> u32 {
        (self.choose)(n)
    }

    fn server(&self) -> ServerId {
        self.server
    }

    fn job_handle(&self, _: JobId) {}

    fn document(&self, id: JobId) -> DocumentInfo {
        let job = &self.jobs[id.index() - 1];
        DocumentInfo {
            image: job.image,
            is_shared: self.jobs.iter().filter(|other| other.image == job.image).count() > 1,
            is_outgoing: matches!(job.journey, Journey::Outgoing { .. }),
            to: NUMBER,
            priority: job.handling.priority,
            is_overdue: false,
        }
    }

    fn has_page(&self, job: JobId) -> bool {
        self.whole.contains(&job)
    }

    fn is_handing_over(&self, job: JobId) -> bool {
        let mut ties = self.transfers.iter().map(|transfer| transfer.tie);
        ties.any(|tie| {
            (tie.from, tie.job) == (self.server, job) && tie.purpose != HandoverPurpose::Mirror
        })
    }

    fn shared_store_space(&self) -> Option<Octets> {
        self.store
    }

    fn imaging_works(&self) -> bool {
        self.imaging_works
    }

    fn takes_back_dials(&self) -> bool {
        self.rules.assumptions().takes_back_dials
    }

    fn idle_lines(&self) -> u32 {
        self.idle_lines
    }
}
