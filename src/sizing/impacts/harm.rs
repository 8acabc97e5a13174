//! Counts the harmed faxes of a run, whatever the cause, and records its backlog.

use std::cell::RefCell;

use crate::analysis::experiment::backlog::BacklogSeries;
use crate::base::units::Time;
use crate::record::causes::LatencyBreakdown;
use crate::record::events::Annotation;
use crate::record::findings::HarmKind;
use crate::record::lateness::LateLimits;
use crate::record::window::Window;
use crate::scenario::Scenario;
use crate::simulation::{Observer, Settlement, TraceEvent, classify_harm};
use crate::sizing::results::failover::HarmEstimates;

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
        let [missed, _, lost, ..] = &mut self.counts;
        let [all_missed, _, all_lost, ..] = end.counts;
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
        match *annotation {
            Annotation::Duplicate { is_result_only: false, .. } => {
                let [_, _, _, duplicated, ..] = &mut self.borrow_mut().counts;
                *duplicated += 1;
            }
            Annotation::NotSubmitted => {
                let [.., not_submitted] = &mut self.borrow_mut().counts;
                *not_submitted += 1;
            }
            Annotation::Backlog(level) => self.borrow_mut().backlog.set(now, level),
            _ => {}
        }
    }

    fn reckon(&mut self, now: Time, job: &Settlement, breakdown: &LatencyBreakdown) {
        let mut tally = self.borrow_mut();
        let harm =
            classify_harm(job, breakdown, tally.late_limits.of(job.source)).map(|(kind, _)| kind);
        let outage = tally.outage;
        let end = tally.backlog.window.until;
        let [missed, late, lost, _, unfinished, unreadable, through @ .., _] = &mut tally.counts;
        *missed +=
            u32::from(matches!(harm, Some(HarmKind::Rejected | HarmKind::Failed | HarmKind::Lost)));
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
