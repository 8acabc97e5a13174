//! Calls between servers and facsimiles (remote fax machines) that drop by themselves, before the
//! first page or during a page, and the other errors of trunks. The random numbers depend only on
//! the job and the attempt, not on which server handles the call.

use std::ops::Range;

use super::Telephony;
use super::calls::{Call, CallKind, CallStage};
use super::trunks::ChannelGrant;
use crate::base::engine::{KeyedStreams, RandomStream, RandomStreams};
use crate::base::ids::TrunkId;
use crate::base::units::{BitRate, Bytes, Span, Time};
use crate::models::network::facsimile::t30::CallTimes;
use crate::models::network::trunk_errors::{LossyCall, TrunkErrors};
use crate::protocol::CallEnd;
use crate::scenario::Scenario;
use crate::simulation::Context;
use crate::simulation::faxes::Faxes;
use crate::simulation::faxes::jobs::Job;
use crate::simulation::{Core, SimEvent};

/// The time from the answer until HylaFAX hangs up, if it has no page to send. Measured in the run
/// `k-last-page` in `tests/references/hylafax/calibration`.
const EMPTY_CALL_TIME: Span = Span::from_millis(7_300);

/// The reason why a call drops although no part has failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum DropCause {
    RemoteMachine,
    Trunk(TrunkId),
    TimeLimit(TrunkId),
    /// After a crash, the server takes the fax for shorter than it is.
    LostPosition,
}

/// The point at which a call will drop.
#[derive(Clone, Copy, Debug)]
pub(crate) struct DropPoint {
    /// The zero-based page during which the call drops, or `None` if it drops before the first
    /// page.
    page: Option<u32>,
    /// The elapsed fraction of that page, or of the time before the first page.
    fraction: f64,
    /// The time from the start of that stage to the end of the call, if `fraction` does not give it.
    delay: Option<Span>,
    pub(super) cause: DropCause,
}

impl DropPoint {
    const fn new(page: Option<u32>, fraction: f64, cause: DropCause) -> Self {
        Self { page, fraction, delay: None, cause }
    }

    /// Returns the time until the drop, from the start of a stage that would last `span`.
    fn offset_in(self, span: Span) -> Span {
        self.delay.unwrap_or_else(|| Span::from_secs_f64(span.as_secs_f64() * self.fraction))
    }

    fn earlier(first: Option<Self>, second: Option<Self>) -> Option<Self> {
        match (first, second) {
            (Some(a), Some(b)) if (b.page, b.fraction) < (a.page, a.fraction) => second,
            _ => first.or(second),
        }
    }
}

/// The errors and time limits of a scenario's trunks, and the rates at which its facsimiles fail.
pub(super) struct CallErrors {
    /// By trunk.
    trunks: Vec<(Option<TrunkErrors>, Option<Span>)>,
    /// By facsimile, the fastest rate at which its calls never drop.
    reliable_rates: Vec<Option<BitRate>>,
    streams: KeyedStreams,
}

impl CallErrors {
    pub(super) fn new(scenario: &Scenario, streams: &RandomStreams) -> Self {
        let trunks = (0..scenario.trunks.len()).map(TrunkId::from);
        let facsimiles = 0..scenario.facsimiles.len();
        Self {
            trunks: trunks
                .map(|it| (scenario.trunk_errors(it), scenario.call_limits(it).max_call_time))
                .collect(),
            reliable_rates: facsimiles.map(|it| scenario.reliable_rate(it.into())).collect(),
            streams: streams.keyed("trunk errors"),
        }
    }

    /// Returns the errors of a call with `times` on `channels`, if its trunk has any.
    #[inline]
    pub(super) fn on(&self, channels: Option<ChannelGrant>, times: CallTimes) -> Option<TrunkCall> {
        let trunk = channels?.trunk();
        let errors = self.trunks[trunk.index()].0?;
        let loss = errors.loss.map(|it| it.in_call(times.bit_rate(), times.capabilities().ecm));
        Some(TrunkCall { trunk, errors, loss, times })
    }
}

/// The errors that a trunk causes in one call.
pub(super) struct TrunkCall {
    trunk: TrunkId,
    errors: TrunkErrors,
    loss: Option<LossyCall>,
    times: CallTimes,
}

impl TrunkCall {
    /// Returns the time that the trunk adds to a page of this size.
    pub(super) fn extra_time(&self, page: Bytes) -> Span {
        self.errors.extra_time_per_page + self.loss.map_or(Span::ZERO, |it| it.extra_time(page))
    }

    /// Samples where the call drops, and the first page that is damaged. `size` gives the size of
    /// each of the `pages`.
    fn sample(
        &self,
        pages: Range<u32>,
        size: impl Fn(u32) -> Bytes,
        stream: &mut RandomStream,
    ) -> (Option<DropPoint>, Option<u32>) {
        let cause = DropCause::Trunk(self.trunk);
        let TrunkErrors { fails_before_page, fails_in_page, .. } = self.errors;
        let given = sample_drop(fails_before_page, |_| fails_in_page, pages.clone(), cause, stream);
        let Some(loss) = self.loss else { return (given, None) };
        let in_page = |page| loss.fails_in_page(size(page));
        let mut derived =
            sample_drop(loss.fails_before_page(), in_page, pages.clone(), cause, stream);
        if let Some(point) = derived.as_mut()
            && !self.times.has_fixed_duration()
        {
            point.delay = Some(match point.page {
                Some(page) => loss.time_to_drop_in_page(size(page)) + self.times.disconnect(),
                None => loss.time_to_drop_before_page(),
            });
        }
        let damaged = first_hit(pages, |page| loss.damages_page(size(page)), stream.unit_open());
        (DropPoint::earlier(given, derived), damaged)
    }
}

/// Samples a drop from its probability before the first page and in each of the `pages`.
fn sample_drop(
    before_page: f64,
    in_page: impl Fn(u32) -> f64,
    pages: Range<u32>,
    cause: DropCause,
    stream: &mut RandomStream,
) -> Option<DropPoint> {
    let [before_page_sample, in_page_sample, fraction] =
        std::array::from_fn(|_| stream.unit_open());
    if before_page_sample < before_page {
        return Some(DropPoint::new(None, fraction, cause));
    }
    Some(DropPoint::new(Some(first_hit(pages, in_page, in_page_sample)?), fraction, cause))
}

/// Returns the first of the `pages` in which an event of the given `probability` occurs, for a
/// uniform `sample`.
fn first_hit(mut pages: Range<u32>, probability: impl Fn(u32) -> f64, sample: f64) -> Option<u32> {
    let mut survival = 1.0;
    pages.find(|&page| {
        survival *= 1.0 - probability(page);
        survival < sample
    })
}

impl Call {
    /// Returns the time until the first page starts or the call drops, whichever comes first, and
    /// `true` if the drop comes first. `pages` is the length of the document.
    pub(crate) fn negotiation_time(&self, pages: u32) -> (Span, bool) {
        let span = self.times.before_first_page() + self.timing.extra_per_call(self.times);
        match self.drop_point {
            Some(point @ DropPoint { page: None, .. }) => (point.offset_in(span), true),
            // With a fixed holding time, the whole call is modelled as time before the first page.
            Some(DropPoint { page: Some(page), fraction, .. })
                if self.times.upfront_duration().is_some() =>
            {
                let pages_sent = f64::from(page - self.pages_confirmed) + fraction;
                let remaining = f64::from(pages - self.pages_confirmed);
                (Span::from_secs_f64(span.as_secs_f64() * (pages_sent / remaining)), true)
            }
            _ => (span, false),
        }
    }

    /// Returns the time until the next page has been sent or the call drops, whichever comes first,
    /// and `true` if the drop comes first. The whole page takes `span`.
    pub(crate) fn page_time(&self, span: Span) -> (Span, bool) {
        match self.drop_point.filter(|point| point.page == Some(self.pages_confirmed)) {
            Some(point) => (point.offset_in(span), true),
            None => (span, false),
        }
    }

    /// Returns how many of the document's `pages` the sender knows to be delivered if the call ends
    /// at `now`.
    pub(crate) fn pages_known_delivered(&self, now: Time, pages: u32) -> u32 {
        let has_reached = |point: &DropPoint| self.dropped_by == Some(point.cause);
        let upfront_time = self.answered_at.zip(self.times.upfront_duration());
        match (self.stage, self.drop_point.filter(has_reached), upfront_time) {
            // The call is closing, but the last page's confirmation has not reached the sender.
            (CallStage::Closing { .. }, ..) => self.pages_confirmed.min(pages - 1),
            (CallStage::Dropping, Some(DropPoint { page, .. }), _) => {
                page.unwrap_or(self.pages_confirmed)
            }
            // With a fixed holding time, the whole call stays in one stage. Divide that time evenly
            // among the remaining pages.
            (
                CallStage::Negotiating | CallStage::Dropping,
                _,
                Some((answered_at, holding_time)),
            ) if holding_time > Span::ZERO => {
                let elapsed = u128::from(now.since(answered_at).as_nanos());
                let remaining = u128::from(pages - self.pages_confirmed);
                let pages_done = (elapsed * remaining / u128::from(holding_time.as_nanos())) as u32;
                let last_page = self.drop_point.map_or(Some(pages - 1), |point| point.page);
                (self.pages_confirmed + pages_done).min(last_page.unwrap_or(self.pages_confirmed))
            }
            _ => self.pages_confirmed,
        }
    }
}

impl Telephony {
    /// Samples whether and where a newly answered call will drop, and starts its time limit.
    pub(crate) fn plan_call_errors(
        &mut self,
        context: &mut Context<'_>,
        faxes: &mut Faxes,
        call_id: u32,
    ) {
        let call = &self.calls[call_id];
        if !matches!(call.kind, CallKind::Incoming | CallKind::Outgoing) {
            return;
        }
        let id = call.job();
        let first_page = call.pages_confirmed;
        let mut point = DropPoint::earlier(
            lost_position(faxes, call),
            self.sample_remote_drop(context, faxes, call_id),
        );
        let call = &self.calls[call_id];
        let mut damaged_page = None;
        if let Some(errors) = self.errors.on(call.channels[0], call.times) {
            let job = faxes.get(id);
            let size =
                |page| job.page_sizes(&context.scenario.documents, page).encoded(call.encoding);
            let mut stream = self.errors.streams.at(u64::from(id.0), job.dials);
            let (trunk_drop, damaged) =
                errors.sample(first_page..job.page_count(), size, &mut stream);
            stream.fold_into(&mut context.digest);
            (point, damaged_page) = (DropPoint::earlier(point, trunk_drop), damaged);
        }
        faxes.get_mut(id).calls.start_call(first_page, damaged_page);
        let call = &mut self.calls[call_id];
        call.drop_point = point;
        if let Some(grant) = &mut call.channels[0]
            && let Some(limit) = self.errors.trunks[grant.trunk().index()].1
        {
            // The faxes of a batch share the call, and so its limit.
            let at = (*grant.cut_at.get_or_insert(context.now + limit)).max(context.now);
            let event = SimEvent::CallTimeLimit { call: call_id };
            call.time_limit_event = Some(context.queue.push_cancellable(at, event));
        }
    }

    /// Samples the drop that the remote machine causes, or returns the one in a replayed log.
    fn sample_remote_drop(
        &self,
        context: &mut Context<'_>,
        faxes: &Faxes,
        call_id: u32,
    ) -> Option<DropPoint> {
        const CAUSE: DropCause = DropCause::RemoteMachine;
        let call = &self.calls[call_id];
        let job = faxes.get(call.job());
        if let Some(drop) = faxes.logged_drop(job.id) {
            let page = call.pages_confirmed.saturating_add(drop.pages).min(job.page_count() - 1);
            // A call with its logged duration drops at the very end of that time.
            let pages_left = f64::from(job.page_count() - page);
            let fraction = if drop.duration > Span::ZERO { pages_left } else { 0.5 };
            return Some(DropPoint::new(Some(page), fraction, CAUSE));
        }
        let spec = &context.scenario.facsimiles[job.facsimile.index()];
        if spec.fails_before_page == 0.0 && spec.fails_in_page == 0.0
            || Some(call.times.bit_rate()) <= self.errors.reliable_rates[job.facsimile.index()]
        {
            return None;
        }
        let mut stream = faxes.job_streams().call_failure.at(u64::from(job.id.0), job.dials);
        let [before_page_sample, in_page_sample, fraction] =
            std::array::from_fn(|_| stream.unit_open());
        stream.fold_into(&mut context.digest);
        if before_page_sample < spec.fails_before_page {
            return Some(DropPoint::new(None, fraction, CAUSE));
        }
        // The number of pages sent before one fails is geometrically distributed.
        let pages_done = libm::log(in_page_sample) / libm::log1p(-spec.fails_in_page);
        let remaining = job.page_count() - call.pages_confirmed;
        let page = Some(call.pages_confirmed + pages_done.min(f64::from(remaining)) as u32);
        (pages_done < f64::from(remaining)).then_some(DropPoint::new(page, fraction, CAUSE))
    }

    /// Returns the time that the trunk of `channels` adds to `pages` of `job` in a call with `times`.
    #[inline]
    pub(crate) fn extra_trunk_time(
        &self,
        scenario: &Scenario,
        channels: Option<ChannelGrant>,
        times: CallTimes,
        job: &Job,
        pages: Range<u32>,
    ) -> Span {
        let Some(errors) = self.errors.on(channels, times) else { return Span::ZERO };
        let coding = times.capabilities().coding;
        let sizes = pages.map(|page| job.page_sizes(&scenario.documents, page).encoded(coding));
        sizes.fold(Span::ZERO, |sum, size| sum + errors.extra_time(size))
    }
}

impl Core<'_, '_> {
    /// Drops a call that has reached its drop point.
    pub(super) fn on_drop_point(&mut self, call_id: u32) {
        let call = &mut self.telephony.calls[call_id];
        call.dropped_by = call.drop_point.map(|point| point.cause);
        self.drop_call(call_id, CallEnd::Broken);
    }

    /// Cuts a call that has reached the time limit of its trunk.
    pub(crate) fn on_call_time_limit(&mut self, call_id: u32) {
        let call = &mut self.telephony.calls[call_id];
        call.time_limit_event = None;
        call.dropped_by = call.channels[0].map(|grant| DropCause::TimeLimit(grant.trunk()));
        self.drop_call(call_id, CallEnd::Broken);
    }
}

/// Returns where the server of `call` will stop, if a crash has left it with a wrong page count.
#[inline]
fn lost_position(faxes: &Faxes, call: &Call) -> Option<DropPoint> {
    let last_page = faxes.get(call.job()).calls.stops_after(call.server)?;
    let (page, delay) = match last_page {
        0 => (None, EMPTY_CALL_TIME),
        _ => (Some(last_page.max(call.pages_confirmed)), call.times.disconnect()),
    };
    Some(DropPoint { page, fraction: 0.0, delay: Some(delay), cause: DropCause::LostPosition })
}
