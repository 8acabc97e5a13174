//! Deprecated wrappers for renamed public methods and associated constants.

use smallvec::SmallVec;
use std::hash::Hasher;
use std::io;

use crate::experiment::findings::Findings;
use crate::experiment::stopping::StoppingRule;
use crate::ids::{FacsimileId, JobId, LanId, ServerId};
use crate::network::facsimile::Coding;
use crate::network::facsimile::t30::CallTimes;
use crate::network::gauge::TimeWeighted;
use crate::network::imaging::ImageProcessor;
use crate::network::lan::LanEventSink;
use crate::network::lan::fluid::FluidNetwork;
use crate::network::page::PageSizes;
use crate::network::pstn::TrunkGroup;
use crate::network::storage::MeteredStorage;
use crate::network::transport::{Direction, Transport};
use crate::protocol::{Input, Mutant, Node, RequestTopic};
use crate::record::causes::{Cause, FailureReason, TimeByCause};
use crate::record::sizing::TargetVerdict;
use crate::record::study::{Finding, StudyPlan};
use crate::record::time_series::TimeSeries;
use crate::report::comparison::RunsWriter;
use crate::report::story::Sentence;
use crate::scenario::{Disturbance, Scenario, ScenarioError};
use crate::simulation::{Observer, Simulation};
use crate::sizing::capacity::search::Search;
use crate::sizing::what_if::WhatIfSession;
use crate::station::{
    DestinationQueues, IncomingKey, PageState, PendingEncodings, Reservation, Reservations,
    SpaceLevel, Storage, TransferKey, VolatileState,
};
use crate::statistics::autocorrelation::SuccessiveDifferences;
use crate::statistics::moments::Moments;
use crate::systems::{Entry, Rules};
use crate::units::{Erlangs, EventRate, Octets, Span, Time};
use crate::verify::check::{State, Step, System};
use crate::verify::fuzz::campaign::CampaignResult;
use crate::verify::fuzz::coverage_points::{CoverageCounts, CoveragePoint};
use crate::verify::fuzz::plan::{BaseNetwork, FuzzPlan};
use crate::verify::invariants::Violation;
use crate::verify::log::{ActionLine, ChosenAction};
use crate::verify::mutants::MutantSetup;
use crate::verify::walk::ActionWeights;
use crate::verify::world::{Action, Budget, Envelope, Job, World};

#[cfg(feature = "cli")]
impl crate::cli::Failure {
    #[doc(hidden)]
    #[deprecated = "renamed to `silent`"]
    pub fn said(exit: crate::cli::Exit) -> Self {
        Self::silent(exit)
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `is_broken_pipe`"]
    pub fn is_reader_gone(&self) -> bool {
        self.is_broken_pipe()
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `report`"]
    pub fn say(self) -> crate::cli::Exit {
        self.report()
    }
}

impl Findings {
    #[doc(hidden)]
    #[deprecated = "renamed to `finding_at`"]
    pub fn one(&self, at: [usize; 3], level: f64) -> Finding {
        self.finding_at(at, level)
    }
}

impl Search {
    #[doc(hidden)]
    #[deprecated = "renamed to `with_checks`"]
    #[must_use]
    pub const fn with_questions(self, questions: usize) -> Self {
        self.with_checks(questions)
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `record`"]
    pub fn tried(&mut self, value: usize, met: TargetVerdict) {
        self.record(value, met);
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `checkpoints`"]
    pub fn looks(&self) -> impl Iterator<Item = u32> {
        self.checkpoints()
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `evaluate`"]
    pub fn judge(&self, above: &Moments, wants_less: bool) -> TargetVerdict {
        self.evaluate(above, wants_less)
    }
}

impl StoppingRule {
    #[doc(hidden)]
    #[deprecated = "renamed to `target_replications`"]
    pub fn wanted(&self, findings: &Findings, variation: usize, made: u32, level: f64) -> u32 {
        self.target_replications(findings, variation, made, level)
    }
}

impl CallTimes {
    #[doc(hidden)]
    #[deprecated = "renamed to `with_fixed_duration`"]
    #[must_use]
    pub fn lasting(self, given: Span) -> Self {
        self.with_fixed_duration(given)
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `has_fixed_duration`"]
    pub const fn are_given(self) -> bool {
        self.has_fixed_duration()
    }
}

impl ImageProcessor {
    #[doc(hidden)]
    #[deprecated = "renamed to `is_healthy`"]
    pub fn is_sound(&self) -> bool {
        self.is_healthy()
    }
}

impl<K: Copy> FluidNetwork<K> {
    #[doc(hidden)]
    #[deprecated = "renamed to `start_batch`"]
    pub fn start_alike(
        &mut self,
        now: Time,
        token: u32,
        [from, to]: [LanId; 2],
        octets: Octets,
        count: u32,
        sink: &mut impl LanEventSink<Key = K>,
    ) {
        self.start_batch(now, token, [from, to], octets, count, sink);
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `transmit_batch`"]
    pub fn pass_alike(
        &mut self,
        now: Time,
        [from, to]: [LanId; 2],
        octets: Octets,
        count: u32,
        sink: &mut impl LanEventSink<Key = K>,
    ) -> Option<Time> {
        self.transmit_batch(now, [from, to], octets, count, sink)
    }
}

impl TimeWeighted {
    #[doc(hidden)]
    #[deprecated = "renamed to `peak`"]
    pub const fn most(&self) -> u64 {
        self.peak()
    }
}

impl PageSizes {
    #[doc(hidden)]
    #[deprecated = "renamed to `encoded`"]
    pub const fn coded(&self, coding: Coding) -> Octets {
        self.encoded(coding)
    }
}

impl TrunkGroup {
    #[doc(hidden)]
    #[deprecated = "renamed to `seize_reserved`"]
    pub fn seize_set_aside(&mut self, now: Time, token: u32) -> Option<u32> {
        self.seize_reserved(now, token)
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `reserve`"]
    pub const fn set_aside(&mut self) -> bool {
        self.reserve()
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `release_reservation`"]
    pub fn give_back(&mut self) {
        self.release_reservation();
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `reserved`"]
    pub const fn all_set_aside(&self) -> u32 {
        self.reserved()
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `peak_busy`"]
    pub const fn most_busy(&self) -> u32 {
        self.peak_busy()
    }
}

impl MeteredStorage {
    #[doc(hidden)]
    #[deprecated = "renamed to `append_incoming`"]
    pub fn comes(&mut self, now: Time, document: IncomingKey, octets: Octets) {
        self.append_incoming(now, document, octets);
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `complete_incoming`"]
    pub fn is_whole(&mut self, now: Time, document: IncomingKey) {
        self.complete_incoming(now, document);
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `abort_incoming`"]
    pub fn broke_off(&mut self, now: Time, document: IncomingKey) -> Octets {
        self.abort_incoming(now, document)
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `reserve`"]
    pub fn set_aside(&mut self, job: JobId, from: ServerId, octets: Octets) {
        self.reserve(job, from, octets);
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `release_reservation`"]
    pub fn give_back(&mut self, job: JobId, from: ServerId) -> Octets {
        self.release_reservation(job, from)
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `low_space_integral`"]
    pub fn short_integral(&self, now: Time) -> u128 {
        self.low_space_integral(now)
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `first_low_at`"]
    pub const fn first_short(&self) -> Option<Time> {
        self.first_low_at()
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `peak_used`"]
    pub const fn most_used(&self) -> Octets {
        self.peak_used()
    }
}

impl Transport {
    #[doc(hidden)]
    #[deprecated = "renamed to `mark_sent`"]
    pub fn sending(&mut self, direction: Direction) {
        self.mark_sent(direction);
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `mark_arrived`"]
    pub fn arrived(&mut self, direction: Direction) {
        self.mark_arrived(direction);
    }
}

impl Cause {
    #[doc(hidden)]
    #[deprecated = "renamed to `description`"]
    pub const fn words(self) -> &'static str {
        self.description()
    }
}

impl FailureReason {
    #[doc(hidden)]
    #[deprecated = "renamed to `description`"]
    pub const fn words(self) -> &'static str {
        self.description()
    }
}

impl TimeByCause {
    #[doc(hidden)]
    #[deprecated = "renamed to `total`"]
    pub fn all(&self) -> Span {
        self.total()
    }
}

impl TimeSeries {
    #[doc(hidden)]
    #[deprecated = "renamed to `interval_count`"]
    pub const fn stretches(&self) -> usize {
        self.interval_count()
    }
}

impl<W: io::Write> RunsWriter<W> {
    #[doc(hidden)]
    #[deprecated = "renamed to `for_plan`"]
    pub fn of(plan: &StudyPlan, out: W) -> csv::Result<Self> {
        Self::for_plan(plan, out)
    }
}

impl<'a> Sentence<'a> {
    #[doc(hidden)]
    #[deprecated = "renamed to `concerns_all_jobs`"]
    pub const fn is_of_all_jobs(&self) -> bool {
        self.concerns_all_jobs()
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `try_merge`"]
    pub fn takes_in(&mut self, other: &Sentence<'a>, same_instant: bool) -> bool {
        self.try_merge(other, same_instant)
    }
}

impl Disturbance {
    #[doc(hidden)]
    #[deprecated = "renamed to `applies_to`"]
    pub fn is_about(&self, now: Time, from: Node, to: Node) -> bool {
        self.applies_to(now, from, to)
    }
}

impl<O: Observer> Simulation<'_, O> {
    #[doc(hidden)]
    #[deprecated = "renamed to `is_result_in_transit`"]
    pub fn is_being_told(&self, id: JobId) -> bool {
        self.is_result_in_transit(id)
    }
}

impl<J> PendingEncodings<J> {
    #[doc(hidden)]
    #[deprecated = "renamed to `request`"]
    pub fn needs(&mut self, image: JobId, job: J) -> bool {
        self.request(image, job)
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `finish`"]
    pub fn ends(&mut self, image: JobId) -> SmallVec<[J; 4]> {
        self.finish(image)
    }
}

impl TransferKey {
    #[doc(hidden)]
    #[deprecated = "renamed to `start_input`"]
    pub const fn begins(&self) -> Input {
        self.start_input()
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `end_inputs`"]
    pub fn ends(
        &self,
        begun: bool,
        whole: bool,
    ) -> impl Iterator<Item = (ServerId, Input)> + use<> {
        self.end_inputs(begun, whole)
    }
}

impl<K> VolatileState<K> {
    #[doc(hidden)]
    #[deprecated = "renamed to `crash`"]
    #[must_use]
    pub fn stops(&mut self) -> Self {
        self.crash()
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `reserve`"]
    pub fn promise(
        &mut self,
        storage: &mut Storage,
        (asker, job): (ServerId, JobId),
        about: RequestTopic,
        (room, line): (Octets, bool),
    ) {
        self.reserve(storage, (asker, job), about, (room, line));
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `receive_chunk`"]
    pub fn comes(&mut self, storage: &mut Storage, document: IncomingKey, octets: Octets) {
        self.receive_chunk(storage, document, octets);
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `complete_transfer`"]
    pub fn is_whole(&mut self, storage: &mut Storage, document: IncomingKey) {
        self.complete_transfer(storage, document);
    }
}

impl<W> DestinationQueues<W> {
    #[doc(hidden)]
    #[deprecated = "renamed to `start_call`"]
    pub fn begins(&mut self, to: FacsimileId) {
        self.start_call(to);
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `end_call`"]
    pub fn ends(&mut self, to: FacsimileId) -> bool {
        self.end_call(to)
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `enqueue`"]
    pub fn waits(&mut self, (to, priority, job): (FacsimileId, u8, JobId), who: W) {
        self.enqueue((to, priority, job), who);
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `remove`"]
    pub fn leaves(&mut self, place: (FacsimileId, u8, JobId)) -> Option<W> {
        self.remove(place)
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `jobs_where`"]
    pub fn of_such(&self, is_such: impl Fn(&W) -> bool) -> Vec<JobId> {
        self.jobs_where(is_such)
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `clear_awaiting_line`"]
    pub fn have_turn(&mut self, to: FacsimileId) {
        self.clear_awaiting_line(to);
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `mark_awaiting_line`"]
    pub fn finds_no_line(&mut self, to: FacsimileId) {
        self.mark_awaiting_line(to);
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `first_awaiting_line`"]
    pub fn wants_line(&self) -> Option<FacsimileId> {
        self.first_awaiting_line()
    }
}

impl DestinationQueues {
    #[doc(hidden)]
    #[deprecated = "renamed to `jobs_of`"]
    pub fn of(&self, server: ServerId) -> Vec<JobId> {
        self.jobs_of(server)
    }
}

impl PageState {
    #[doc(hidden)]
    #[deprecated = "renamed to `is_unstored`"]
    pub const fn is_loose(self) -> bool {
        self.is_unstored()
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `complete_relay`"]
    pub const fn gets_across(&mut self) -> bool {
        self.complete_relay()
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `abort_relay`"]
    pub const fn comes_back(&mut self) {
        self.abort_relay();
    }
}

impl Reservations {
    #[doc(hidden)]
    #[deprecated = "renamed to `drop_space`"]
    pub fn lose_room(&mut self) -> Vec<JobId> {
        self.drop_space()
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `release_space`"]
    pub fn give_back(&self, storage: &mut Storage) {
        self.release_space(storage);
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `get`"]
    pub fn of(&self, asker: ServerId, job: JobId) -> Reservation {
        self.get(asker, job)
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `contains_job`"]
    pub fn is_about(&self, job: JobId) -> bool {
        self.contains_job(job)
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `reserved_space`"]
    pub fn room(&self) -> Octets {
        self.reserved_space()
    }
}

impl SuccessiveDifferences {
    #[doc(hidden)]
    #[deprecated = "renamed to `end_sequence`"]
    pub const fn ends(&mut self) {
        self.end_sequence();
    }
}

impl Storage {
    #[doc(hidden)]
    #[deprecated = "renamed to `is_up`"]
    pub const fn works(&self) -> bool {
        self.is_up()
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `is_low_on_space`"]
    pub fn is_short(&self) -> bool {
        self.is_low_on_space()
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `stored_size`"]
    pub fn held(&self, job: JobId) -> Octets {
        self.stored_size(job)
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `has_or_is_receiving`"]
    pub fn is_about(&self, job: JobId) -> bool {
        self.has_or_is_receiving(job)
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `space_level_after`"]
    pub fn room_for(&self, octets: Octets) -> SpaceLevel {
        self.space_level_after(octets)
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `reserve`"]
    pub fn set_aside(&mut self, job: JobId, from: ServerId, octets: Octets) {
        self.reserve(job, from, octets);
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `reserved_for`"]
    pub fn held_ready(&self, job: JobId, from: ServerId) -> Octets {
        self.reserved_for(job, from)
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `release_reservation`"]
    pub fn give_back(&mut self, job: JobId, from: ServerId) -> Octets {
        self.release_reservation(job, from)
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `received_size`"]
    pub fn come(&self, document: IncomingKey) -> Octets {
        self.received_size(document)
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `fits_incoming`"]
    pub fn takes(&self, (job, from): IncomingKey, octets: Octets) -> bool {
        self.fits_incoming((job, from), octets)
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `append_incoming`"]
    pub fn comes(&mut self, document: IncomingKey, octets: Octets) {
        self.append_incoming(document, octets);
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `complete_incoming`"]
    pub fn is_whole(&mut self, document: IncomingKey) {
        self.complete_incoming(document);
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `abort_incoming`"]
    pub fn broke_off(&mut self, document: IncomingKey) -> Octets {
        self.abort_incoming(document)
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `image_holder`"]
    pub fn keeper(&self, image: JobId, job: JobId) -> JobId {
        self.image_holder(image, job)
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `can_reuse_image`"]
    pub fn finds_image(&self, image: JobId, job: JobId, coded: bool) -> bool {
        self.can_reuse_image(image, job, coded)
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `is_encoded`"]
    pub fn is_coded(&self, image: JobId) -> bool {
        self.is_encoded(image)
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `mark_encoded`"]
    pub fn codes(&mut self, image: JobId) {
        self.mark_encoded(image);
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `share_image`"]
    pub fn shares(&mut self, image: JobId, job: JobId, is_coded: bool, header: Octets) -> bool {
        self.share_image(image, job, is_coded, header)
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `unshare_image`"]
    pub fn leaves(&mut self, image: JobId, job: JobId, header: Octets) {
        self.unshare_image(image, job, header);
    }
}

impl Entry {
    #[doc(hidden)]
    #[deprecated = "renamed to `default_rules`"]
    pub fn usual(&self) -> Rules {
        self.default_rules()
    }
}

impl Rules {
    #[doc(hidden)]
    #[deprecated = "renamed to `with_default_settings`"]
    #[must_use]
    pub fn usual(&self) -> Self {
        self.with_default_settings()
    }
}

impl Erlangs {
    #[doc(hidden)]
    #[deprecated = "renamed to `call_rate`"]
    pub fn of_calls_lasting(self, mean: Span) -> EventRate {
        self.call_rate(mean)
    }
}

impl Step {
    #[doc(hidden)]
    #[deprecated = "renamed to `actions`"]
    pub fn taken(&self) -> impl Iterator<Item = ChosenAction> {
        self.actions()
    }
}

impl System {
    #[doc(hidden)]
    #[deprecated = "renamed to `is_quiescent`"]
    pub fn is_at_rest(state: &State) -> bool {
        Self::is_quiescent(state)
    }
}

impl CampaignResult {
    #[doc(hidden)]
    #[deprecated = "renamed to `by_invariant`"]
    pub fn by_law(&self) -> Vec<(&Violation, Vec<u64>)> {
        self.by_invariant()
    }
}

impl CoverageCounts {
    #[doc(hidden)]
    #[deprecated = "renamed to `count`"]
    pub const fn of(&self, mark: CoveragePoint) -> u32 {
        self.count(mark)
    }
}

impl BaseNetwork {
    #[doc(hidden)]
    #[deprecated = "renamed to `check_fuzzable`"]
    pub fn is_of_use(&self) -> Result<(), String> {
        self.check_fuzzable()
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `apply_plan`"]
    pub fn with(&self, plan: &FuzzPlan) -> Result<Scenario, ScenarioError> {
        self.apply_plan(plan)
    }
}

impl ActionLine {
    #[doc(hidden)]
    #[deprecated = "renamed to `from_action`"]
    pub fn of(taken: &ChosenAction) -> Self {
        Self::from_action(taken)
    }
}

impl MutantSetup {
    #[doc(hidden)]
    #[deprecated = "renamed to `PAGES_PER_FAX`"]
    pub const ROOM: u32 = Self::PAGES_PER_FAX;

    #[doc(hidden)]
    #[deprecated = "renamed to `disk_pages`"]
    pub const fn room(self) -> u32 {
        self.disk_pages()
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `for_mutant`"]
    pub const fn of_mutant(mutant: Mutant) -> Self {
        Self::for_mutant(mutant)
    }
}

impl ActionWeights {
    #[doc(hidden)]
    #[deprecated = "renamed to `RARE_FAULTS`"]
    pub const FAIR: Self = Self::RARE_FAULTS;

    #[doc(hidden)]
    #[deprecated = "renamed to `OCCASIONAL_FAULTS`"]
    pub const MIXED: Self = Self::OCCASIONAL_FAULTS;

    #[doc(hidden)]
    #[deprecated = "renamed to `FREQUENT_FAULTS`"]
    pub const FOUL: Self = Self::FREQUENT_FAULTS;
}

impl World {
    #[doc(hidden)]
    #[deprecated = "renamed to `sort_and_dedup`"]
    pub fn put_in_order(&mut self) {
        self.sort_and_dedup();
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `effective_heartbeats`"]
    pub fn heeded_heartbeats(&self) -> SmallVec<[Envelope; 4]> {
        self.effective_heartbeats()
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `normalize_budget`"]
    pub fn forget_budget(&mut self) {
        self.normalize_budget();
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `hash_without_sites`"]
    pub fn hash_between(&self, hasher: &mut impl Hasher) {
        self.hash_without_sites(hasher);
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `is_enabled`"]
    pub fn fits(&self, action: &Action) -> bool {
        self.is_enabled(action)
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `reduce_symmetry`"]
    pub fn put_servers_in_order(&mut self) {
        self.reduce_symmetry();
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `with_servers_swapped`"]
    pub fn twin(&self) -> Option<Self> {
        self.with_servers_swapped()
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `deliver_noop_messages`"]
    pub fn deliver_idle_messages(&mut self) {
        self.deliver_noop_messages();
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `is_noop`"]
    pub fn is_idle(&self, it: &Envelope) -> bool {
        self.is_noop(it)
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `in_flight`"]
    pub fn mail(&self) -> &[Envelope] {
        self.in_flight()
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `has_ample_space`"]
    pub fn has_ample_room(&self) -> bool {
        self.has_ample_space()
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `set_budget`"]
    pub const fn allow(&mut self, budget: Budget) {
        self.set_budget(budget);
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `invalid_request`"]
    pub const fn flaw(&self) -> Option<&'static str> {
        self.invalid_request()
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `has_complete_copy_in_flight`"]
    pub fn whole_on_its_way(&self, id: JobId) -> bool {
        self.has_complete_copy_in_flight(id)
    }

    #[doc(hidden)]
    #[deprecated = "renamed to `renumber_rounds`"]
    pub fn number_rounds_anew(&mut self) {
        self.renumber_rounds();
    }
}

impl Job {
    #[doc(hidden)]
    #[deprecated = "renamed to `can_start_incoming_call`"]
    pub const fn may_be_called(&self) -> bool {
        self.can_start_incoming_call()
    }
}

impl WhatIfSession {
    #[doc(hidden)]
    #[deprecated = "renamed to `handle_request`"]
    pub fn ask(&mut self, request: &str) -> String {
        self.handle_request(request)
    }
}
