//! The state that all subsystems of a run share: its settings, its clock and its pending work.

use std::collections::VecDeque;

use super::reachability::directions_in_use;
use super::{FollowUp, SimEvent};
use crate::base::engine::{Digest, EventQueue};
use crate::base::ids::ServerId;
use crate::base::units::{Span, Time};
use crate::protocol::{Assumptions, Input};
use crate::record::events::Direction;
use crate::scenario::Scenario;

/// How far a run has got.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum RunStage {
    /// The run has not reached its length.
    Running,
    /// Its unfinished faxes are being [followed](super::metrics::aftermath).
    Following,
    /// Those that are left are being reported.
    Closing,
}

/// Lets a subsystem schedule work without access to the other subsystems.
///
/// The observer is not part of it. As an unsized field, it would make the offsets of all these
/// fields dynamic.
pub(crate) struct Context<'s> {
    pub(super) scenario: &'s Scenario,
    /// The protocol's assumptions about its environment.
    pub(super) assumptions: Assumptions,
    /// Whether the servers [protect their callers](Assumptions::protects_callers), and there are any.
    pub(super) keeps_lines_for_callers: bool,
    pub(super) now: Time,
    pub(super) stage: RunStage,
    pub(super) queue: EventQueue<SimEvent>,
    pub(super) follow_ups: VecDeque<FollowUp>,
    /// The run's fingerprint so far.
    pub(super) digest: Digest,
}

impl<'s> Context<'s> {
    /// Creates the context of a run at time zero.
    pub(super) fn new(scenario: &'s Scenario, assumptions: Assumptions) -> Self {
        Self {
            scenario,
            assumptions,
            keeps_lines_for_callers: assumptions.protects_callers
                && scenario.protect_callers
                && directions_in_use(scenario)[Direction::Incoming as usize],
            now: Time::ZERO,
            stage: RunStage::Running,
            queue: EventQueue::new(),
            follow_ups: VecDeque::new(),
            digest: Digest::default(),
        }
    }

    /// Whether a fax that arrives now is measured: after the warm-up, and within the length of the run.
    pub(super) fn measures_arrivals(&self) -> bool {
        self.stage == RunStage::Running && self.now >= Time::ZERO + self.scenario.warm_up
    }

    /// Whether nodes get session feedback: they are told how their transfers and calls ended. See
    /// [`Assumptions::sessions_tell`]. Without this feedback, a partly received document counts as
    /// stored.
    pub(super) const fn reports_how_transfers_end(&self) -> bool {
        self.assumptions.sessions_tell
    }

    /// Whether clients track jobs by ID; see [`Assumptions::clients_know_jobs`].
    pub(super) const fn clients_know_jobs(&self) -> bool {
        self.assumptions.clients_know_jobs
    }

    /// Splits the measurement period into `count` equal intervals and returns the time at which
    /// `elapsed_count` of them have elapsed.
    pub(super) fn end_of_interval(&self, elapsed_count: usize, count: usize) -> Time {
        let Scenario { warm_up, length, .. } = self.scenario;
        let measured_nanos = u128::from(length.as_nanos() - warm_up.as_nanos());
        let elapsed_nanos = measured_nanos * elapsed_count as u128 / count as u128;
        Time::ZERO + *warm_up + Span::from_nanos(elapsed_nanos as u64)
    }

    /// Queues `input` for `server`, behind the other follow-ups of this instant.
    #[inline]
    pub(super) fn enqueue_input(&mut self, server: ServerId, input: Input) {
        self.follow_ups.push_back(FollowUp::Step(server, input));
    }

    /// Whether `server` is the shared queue rather than a fax server.
    #[inline]
    pub(super) fn is_shared_queue(&self, server: ServerId) -> bool {
        server.index() >= self.scenario.servers.len()
    }

    /// Queues transfer-status `inputs`, unless the protocol gets no session feedback.
    pub(super) fn send_session_feedback(
        &mut self,
        inputs: impl IntoIterator<Item = (ServerId, Input)>,
    ) {
        if self.reports_how_transfers_end() {
            inputs.into_iter().for_each(|(server, input)| self.enqueue_input(server, input));
        }
    }

    /// Returns the ID of the shared queue if `server` must reserve space in its store. Reservations
    /// are made only if the protocol is told how transfers end.
    #[inline]
    pub(super) fn shared_store_of(&self, server: ServerId) -> Option<ServerId> {
        (self.assumptions.has_queue && self.reports_how_transfers_end())
            .then(|| self.scenario.queue_id())
            .filter(|&store| server != store)
    }
}
