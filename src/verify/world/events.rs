//! Dispatches events to stations (each a server's protocol node plus its resources), and presents
//! the world, the state of the model, to them as their environment.

use std::sync::Arc;

use smallvec::SmallVec;

use super::{DESTINATION, Job, JobProgress, Transfer, World};
use crate::base::ids::{JobId, ServerId};
use crate::base::units::Bytes;
use crate::node::station::{DocumentInfo, Environment, Event, StationEffect};
use crate::node::systems::Policy;
use crate::protocol::{DispatcherAction, HandoverPurpose, Output};

/// The outputs with which a protocol node responds to one input.
pub(super) type Outputs = SmallVec<Output, 8>;

impl World {
    /// Passes `event` to the station of `server` and applies the resulting effects.
    pub(super) fn dispatch_event(&mut self, server: ServerId, event: Event<'_>) {
        self.dispatch_event_with(server, event, &mut Outputs::new(), &mut |_| 0);
    }

    /// Like [`World::dispatch_event`], but collects the node's `outputs` and resolves its random
    /// choices with `choose`.
    pub(super) fn dispatch_event_with(
        &mut self,
        server: ServerId,
        event: Event<'_>,
        outputs: &mut Outputs,
        choose: &mut dyn FnMut(u32) -> u32,
    ) {
        let mut shared_store_space = None;
        let mut complete_jobs = SmallVec::new();
        // `shared_store_space` and `complete_jobs` are needed only while a received page is waiting
        // to be stored.
        if self.host(server).station.has_pending_page() {
            shared_store_space = self.queue().map(|store| self.free_space_in_store(store));
            complete_jobs
                .extend(self.job_ids().filter(|&id| self.pages(server, id) == self.job(id).pages));
        }
        let idle_lines = self.idle_lines(server);
        let imaging_works = self.host(server).imaging_works;
        let Self { hosts, jobs, transfers, policy, .. } = self;
        let effects = &mut SmallVec::new();
        let mut view = StationView {
            server,
            policy,
            jobs,
            transfers,
            idle_lines,
            imaging_works,
            shared_store_space,
            complete_jobs,
            effects,
            outputs,
            choose,
        };
        Arc::make_mut(&mut hosts[server.index()]).station.handle_event(event, &mut view);
        for &effect in &*effects {
            self.apply_effect(server, effect);
        }
    }
}

/// The world as seen by one station.
struct StationView<'a> {
    server: ServerId,
    policy: &'a Policy,
    jobs: &'a [Arc<Job>],
    transfers: &'a [Transfer],
    idle_lines: u32,
    imaging_works: bool,
    /// The free space in the shared store (the shared queue's disk). `None` if there is no shared
    /// store or no page is pending.
    shared_store_space: Option<Bytes>,
    /// The jobs for which the server stores every page. Empty unless a page is pending.
    complete_jobs: SmallVec<JobId, 4>,
    effects: &'a mut SmallVec<StationEffect, 4>,
    outputs: &'a mut Outputs,
    choose: &'a mut dyn FnMut(u32) -> u32,
}

impl Environment for StationView<'_> {
    type TimerKey = ();
    type JobHandle = ();
    const HEADER_SIZE: Bytes = Bytes::ZERO;
    // A station grants a reservation only if some space stays free, so a one-page disk could never
    // reserve one page. The station subtracts this amount (one page) from the requested space,
    // which makes that possible.
    const SIZE_ROUNDING: Bytes = Bytes::new(1);

    fn push_effect(&mut self, effect: StationEffect) {
        self.effects.push(effect);
    }

    fn queue_output(&mut self, action: DispatcherAction) {
        if let DispatcherAction::At(_, output) = action {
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
            is_outgoing: matches!(job.progress, JobProgress::Outgoing { .. }),
            to: DESTINATION,
            priority: job.handling.priority,
            is_overdue: false,
        }
    }

    fn has_page(&self, job: JobId) -> bool {
        self.complete_jobs.contains(&job)
    }

    fn is_handing_over(&self, job: JobId) -> bool {
        let mut keys = self.transfers.iter().map(|transfer| transfer.tie);
        keys.any(|key| {
            (key.from, key.job) == (self.server, job) && key.purpose != HandoverPurpose::Mirror
        })
    }

    fn shared_store_space(&self) -> Option<Bytes> {
        self.shared_store_space
    }

    fn imaging_works(&self) -> bool {
        self.imaging_works
    }

    fn takes_back_dials(&self) -> bool {
        self.policy.assumptions().takes_back_dials
    }

    fn confirms_dials(&self) -> bool {
        self.policy.assumptions().confirms_dials
    }

    fn idle_lines(&self) -> u32 {
        self.idle_lines
    }
}
