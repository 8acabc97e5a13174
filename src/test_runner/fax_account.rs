//! Measures the limits that cover unfinished faxes, by following those beyond the end of the run as
//! `plan` and `failover` do.

use crate::ids::JobId;
use crate::record::causes::LatencyBreakdown;
use crate::record::metrics::{
    self, Better, MAX_LEFT_OUT, MetricValue, is_clear_majority, needs_deliveries,
};
use crate::record::window::WindowedMetric;
use crate::report::format;
use crate::scenario::traffic_load::scope::FaxScope;
use crate::scenario::{Comparison, MetricClaim, Scenario};
use crate::simulation::{self, Observer, Outcome, Progress, RunStopped, Settlement, TraceEvent};
use crate::units::{Span, Time};

/// Returns whether `claim` demands good service in a metric that [follows](metrics::is_followed) faxes.
/// Any other claim describes the run as it ended.
pub(super) fn follows_faxes(claim: &MetricClaim) -> bool {
    let wants_less = metrics::better(&claim.measure) == Some(Better::Less);
    let best_value = if wants_less { 0.0 } else { 1.0 };
    let demands_service = match claim.comparison {
        Comparison::Less | Comparison::AtMost => wants_less,
        Comparison::More | Comparison::AtLeast => !wants_less,
        Comparison::Equal => claim.limit.total_cmp(&best_value).is_eq(),
        Comparison::Unequal | Comparison::Agrees => false,
    };
    demands_service && metrics::is_followed(&claim.measure)
}

/// A run whose unfinished faxes have been followed.
pub(super) struct FollowedRun {
    /// The metrics that the claims need, with their weights.
    pub(super) values: Vec<MetricValue>,
    faxes: FollowedFaxes,
}

impl FollowedRun {
    /// Repeats the run of `scenario` for these `claims`.
    pub(super) fn simulate(
        scenario: &Scenario,
        claims: &[&MetricClaim],
        progress: Progress,
    ) -> Result<Self, RunStopped> {
        let mut probes = Vec::new();
        for MetricClaim { measure, .. } in claims {
            let names = [
                measure.clone(),
                metrics::offered_metric(measure),
                metrics::undelivered_metric(measure),
            ];
            for metric in names.into_iter().chain(metrics::weight_of(measure)) {
                probes.push(WindowedMetric { metric, window: None });
            }
        }
        let mut faxes = FollowedFaxes { end: Time::ZERO + scenario.length, ended: Vec::new() };
        let measured = simulation::measure_probes(scenario, &probes, None, &mut faxes, progress);
        let mut values = Vec::new();
        for (probe, value) in probes.into_iter().zip(measured?) {
            values.push(MetricValue { name: probe.metric, unit: "", value });
        }
        Ok(Self { values, faxes })
    }
}

/// Observes how the faxes that are unfinished at the `end` of a run turn out.
struct FollowedFaxes {
    end: Time,
    /// Each fax with the time that it took.
    ended: Vec<(Settlement, Span)>,
}

impl Observer for FollowedFaxes {
    fn see(&mut self, _: Time, _: &TraceEvent) {}

    fn reckon(&mut self, now: Time, job: &Settlement, _: &LatencyBreakdown) {
        // A fax that is lost was lost within the run, since nothing fails after it.
        if now > self.end && job.outcome != Some(Outcome::Lost) {
            self.ended.push((*job, now.since(job.arrived)));
        }
    }
}

/// What became of the faxes that one claim covers, in one run or in several.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct FaxAccount {
    offered: f64,
    failed_in_run: f64,
    /// The faxes that failed within the run or after it.
    undelivered: f64,
    followed: u64,
    /// The followed faxes that failed or are stuck.
    never_arrived: u64,
    /// In a single run, a followed fax that misses the claim by itself.
    pub(super) culprit: Option<JobId>,
}

impl FaxAccount {
    /// `values` are the metrics at the end of the run. `followed` is `None` if no fax was unfinished.
    pub(super) fn new(
        scenario: &Scenario,
        claim: &MetricClaim,
        values: &[MetricValue],
        followed: Option<&FollowedRun>,
    ) -> Self {
        let undelivered = metrics::undelivered_metric(&claim.measure);
        let mut account = Self {
            offered: count(values, &metrics::offered_metric(&claim.measure)),
            failed_in_run: count(values, &undelivered),
            undelivered: count(followed.map_or(values, |run| &run.values), &undelivered),
            ..Self::default()
        };
        let scope = FaxScope::of_metric(scenario, &claim.measure);
        let is_of_delivery_time = metrics::template(&claim.measure).contains("delivery_time");
        // The fax that has waited longest illustrates the miss best, and has the lowest ID.
        let mut culprits = Vec::new();
        for (job, duration) in followed.iter().flat_map(|run| &run.faxes.ended) {
            if !scope.includes(job.flow as usize, job.direction) {
                continue;
            }
            let has_failed = matches!(job.outcome, Some(Outcome::Refused | Outcome::Abandoned));
            account.followed += 1;
            account.never_arrived += u64::from(has_failed);
            if has_failed || is_of_delivery_time && duration.as_secs_f64() > claim.limit {
                culprits.push(job.job);
            }
        }
        // A fax that fails within the run has a complete story to show.
        if account.failed_in_run == 0.0 || !claim.measure.ends_with("undelivered") {
            account.culprit = culprits.into_iter().min();
        }
        account
    }

    /// Adds up the counts of several `runs`.
    pub(super) fn total<'a>(runs: impl Iterator<Item = &'a Self>) -> Self {
        let mut total = Self::default();
        for run in runs {
            total.offered += run.offered;
            total.failed_in_run += run.failed_in_run;
            total.undelivered += run.undelivered;
            total.followed += run.followed;
            total.never_arrived += run.never_arrived;
        }
        total
    }

    /// Returns whether `claim` limits a time, although clearly most faxes never arrive.
    pub(super) fn are_most_undelivered(&self, claim: &MetricClaim) -> bool {
        needs_deliveries(&claim.measure) && is_clear_majority(self.undelivered, self.offered)
    }

    /// Returns the note for a check that has passed, if its time leaves out many faxes.
    pub(super) fn note_on_pass(&self, claim: &MetricClaim) -> Option<String> {
        let is_partial = metrics::is_delivery_time(&claim.measure)
            && self.failed_in_run > MAX_LEFT_OUT * self.offered;
        is_partial.then(|| {
            let share = format::short_percentage(self.failed_in_run / self.offered);
            format!("this leaves out {share} of the faxes, which were not delivered")
        })
    }

    /// Returns the note for a check that has not passed in so many `runs`.
    pub(super) fn note_on_miss(&self, claim: &MetricClaim, runs: usize) -> Option<String> {
        let mut clauses = Vec::new();
        if self.are_most_undelivered(claim) {
            clauses.push("most faxes never arrive".to_owned());
        }
        if self.followed > 0 {
            let faxes = match self.followed {
                1 => "1 unfinished fax was".to_owned(),
                count => format!("{count} unfinished faxes were"),
            };
            let end = if runs == 1 { "the run".to_owned() } else { format!("the {runs} runs") };
            let outcome = match self.never_arrived {
                0 => String::new(),
                count => format!(", and {count} never arrived"),
            };
            clauses.push(format!("{faxes} followed beyond the end of {end}{outcome}"));
        }
        (!clauses.is_empty()).then(|| clauses.join("; "))
    }
}

fn count(values: &[MetricValue], name: &str) -> f64 {
    values.iter().find(|metric| metric.name == name).and_then(|metric| metric.value).unwrap_or(0.0)
}
