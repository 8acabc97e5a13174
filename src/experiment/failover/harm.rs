//! Counts the harmed faxes of a run, whatever the cause, and records its backlog.

use std::cell::RefCell;

use crate::record::causes::LatencyBreakdown;
use crate::record::events::{Annotation, AnnotationKind};
use crate::record::failover::HarmEstimates;
use crate::record::findings::HarmKind;
use crate::record::lateness::LateLimits;
use crate::record::window::Window;
use crate::scenario::Scenario;
use crate::simulation::{Observer, Settlement, TraceEvent, classify_harm};
use crate::units::{Span, Time};

/// The number of intervals in which the backlog is averaged.
pub(super) const BACKLOG_INTERVALS: usize = 288;

/// The counts that follow those of [`HarmEstimates::NAMES`]: the received faxes that nobody can read,
/// for each direction those that are offered and get through during the outage, and those not submitted.
pub(super) const FURTHER_COUNTS: [&str; 5] =
    ["unreadable", "outgoing-through", "incoming-through", "internal-through", "not-submitted"];

pub(super) type HarmCounts = [u32; HarmEstimates::NAMES.len() + FURTHER_COUNTS.len()];

/// The harm of a run so far.
#[derive(Clone, Debug)]
pub(super) struct HarmTally {
    late_limits: LateLimits,
    outage: Window,
    pub(super) counts: HarmCounts,
    pub(super) backlog: BacklogSeries,
}

impl HarmTally {
    pub(super) fn new(scenario: &Scenario, outage: Window) -> Self {
        let backlog = BacklogSeries::new(scenario.measured_window());
        Self { late_limits: scenario.late_limits(), outage, counts: HarmCounts::default(), backlog }
    }

    /// Adds the lost faxes that only the `end` of the run has settled, since their clients keep asking.
    pub(super) const fn include_losses(&mut self, end: &Self) {
        let ([missed, _, lost, ..], [all_missed, _, all_lost, ..]) = (&mut self.counts, end.counts);
        (*missed, *lost) = (all_missed, all_lost);
    }
}

/// The tally is shared, because the checkpoints of a run read it too.
impl Observer for &RefCell<HarmTally> {
    fn see(&mut self, _: Time, _: &TraceEvent) {}

    fn needs_heartbeats_in_order(&self) -> bool {
        false
    }

    fn annotate(&mut self, now: Time, annotation: &Annotation) {
        match annotation.0 {
            AnnotationKind::Duplicate { is_result_only: false, .. } => {
                let [_, _, _, duplicated, ..] = &mut self.borrow_mut().counts;
                *duplicated += 1;
            }
            AnnotationKind::NotSubmitted => {
                let [.., not_submitted] = &mut self.borrow_mut().counts;
                *not_submitted += 1;
            }
            AnnotationKind::Backlog(level) => self.borrow_mut().backlog.set(now, level),
            _ => {}
        }
    }

    fn reckon(&mut self, now: Time, job: &Settlement, breakdown: &LatencyBreakdown) {
        let mut tally = self.borrow_mut();
        let harm =
            classify_harm(job, breakdown, tally.late_limits.of(job.flow)).map(|(kind, _)| kind);
        let (outage, end) = (tally.outage, tally.backlog.window.until);
        let [missed, late, lost, _, unfinished, unreadable, through @ .., _] = &mut tally.counts;
        *missed += u32::from(matches!(harm, Some(HarmKind::Failed | HarmKind::Lost)));
        *late += u32::from(harm == Some(HarmKind::Late));
        *lost += u32::from(harm == Some(HarmKind::Lost));
        *unfinished += u32::from(job.outcome.is_none() || now > end);
        if let (None | Some(HarmKind::Late), Some(spent)) =
            (harm, &breakdown.spent_until_destination)
        {
            *unreadable += u32::from(breakdown.was_unreadable());
            let is_within =
                outage.contains(job.arrived) && outage.contains(job.arrived + spent.total());
            through[job.direction as usize] += u32::from(is_within);
        }
    }
}

/// The mean backlog in equal intervals of a window.
#[derive(Clone, Debug)]
pub(super) struct BacklogSeries {
    window: Window,
    level: u64,
    /// The time of the last change, in intervals since the start of the window.
    position: f64,
    means: Vec<f64>,
    /// The highest level that has lasted, since the last [`Self::take_peak`].
    peak: u64,
}

impl BacklogSeries {
    fn new(window: Window) -> Self {
        Self { window, level: 0, position: 0.0, means: vec![0.0; BACKLOG_INTERVALS], peak: 0 }
    }

    /// Returns the start of each interval of `window`.
    pub(super) fn interval_starts(window: Window) -> impl Iterator<Item = Time> {
        let length = u128::from(window.length().as_nanos());
        let start =
            move |index| Span::from_nanos((length * index / BACKLOG_INTERVALS as u128) as u64);
        (0..BACKLOG_INTERVALS as u128).map(move |index| window.from + start(index))
    }

    fn set(&mut self, now: Time, level: u64) {
        let elapsed = now.clamp(self.window.from, self.window.until).since(self.window.from);
        let position =
            elapsed.as_secs_f64() / self.window.length().as_secs_f64() * BACKLOG_INTERVALS as f64;
        while self.position < position {
            let step_end = position.min(f64::from(self.position as u32 + 1));
            self.means[self.position as usize] += self.level as f64 * (step_end - self.position);
            (self.position, self.peak) = (step_end, self.peak.max(self.level));
        }
        self.level = level;
    }

    /// Returns the highest level between the previous call and `now`.
    pub(super) fn take_peak(&mut self, now: Time) -> u64 {
        self.set(now, self.level);
        std::mem::take(&mut self.peak)
    }

    /// Returns the means, rounded to keep the journal short.
    pub(super) fn finish(mut self) -> Vec<f64> {
        self.set(self.window.until, 0);
        self.means.iter().map(|mean| (mean * 100.0).round() / 100.0).collect()
    }
}
