//! Reads from a study's saved runs why faxes were undelivered, where their time went, what the outages did, and
//! whether a run collapsed.

use super::StoreError;
use super::study_runs::StudyRuns;
use crate::analysis::experiment::design::WorkUnit;
use crate::base::ordering::StableSort as _;
use crate::record::alternatives::Alternative;
use crate::record::causes::Cause;
use crate::record::events::Direction;
use crate::record::metrics::{self, DELIVERED_SHARE};
use crate::record::outage_means::{OutageFigure, OutageMeans, OutageValues};
use crate::record::study::{ReplicationValues, SAVED_SUFFIX, StudyPlan};
use crate::record::study_context::{
    Breakdown, Collapse, LOSS_SEGMENTS, StudyContext, TIME_SEGMENTS,
};

/// A run has collapsed if it fails to deliver this fraction of its faxes, this many times as many as the
/// median run, and at least this many.
const COLLAPSED_FRACTION: f64 = 0.1;
const COLLAPSED_FACTOR: f64 = 5.0;
const COLLAPSED_FAXES: f64 = 20.0;

/// The time of incoming faxes is shown only for a site that sends none.
const DIRECTIONS: [Direction; 2] = [Direction::Outgoing, Direction::Incoming];

fn spent_metric(direction: Direction, cause: Cause) -> String {
    format!("{}.spent.{}", direction.name(), cause.name())
}

/// Returns the number of faxes over which the time in `direction` is averaged.
fn timed_faxes(direction: Direction) -> Option<String> {
    metrics::weight_of(&spent_metric(direction, Cause::Call))
}

/// Returns the values that the runs need for [`BreakdownReader`].
pub(crate) fn metric_names() -> Vec<String> {
    let losses = LOSS_SEGMENTS.iter().flat_map(|segment| segment.parts);
    let mut names: Vec<_> = losses.map(|&name| name.to_owned()).collect();
    for direction in DIRECTIONS {
        let causes = TIME_SEGMENTS.iter().flat_map(|segment| segment.parts);
        names.extend(causes.map(|&cause| spent_metric(direction, cause)));
        names.extend(timed_faxes(direction));
    }
    names.extend(OutageFigure::ALL.map(|figure| figure.metric().to_owned()));
    names
}

/// The values of some columns, in each run or batch of one alternative.
struct Runs {
    names: Vec<Option<String>>,
    rows: ReplicationValues,
}

impl Runs {
    fn column(&self, name: &str) -> impl Iterator<Item = Option<f64>> {
        let index = self.names.iter().position(|known| known.as_deref() == Some(name));
        self.rows.iter().map(move |row| row[index?])
    }

    /// Returns `None` if the runs lack a count.
    fn losses(&self) -> Option<Vec<f64>> {
        let mut means = Vec::new();
        for segment in &LOSS_SEGMENTS {
            let counts = segment.parts.iter().flat_map(|name| self.column(name));
            means.push(counts.sum::<Option<f64>>()? / self.rows.len() as f64);
        }
        Some(means)
    }

    /// Returns `None` if no fax in `direction` has a time.
    fn times(&self, direction: Direction) -> Option<Vec<f64>> {
        let weights: Vec<_> =
            self.column(&timed_faxes(direction)?).map(|faxes| faxes.unwrap_or(0.0)).collect();
        let faxes = Some(weights.iter().sum::<f64>()).filter(|faxes| *faxes > 0.0)?;
        let mut means = Vec::new();
        for segment in &TIME_SEGMENTS {
            let mut seconds = 0.0;
            for &cause in segment.parts {
                for (mean, weight) in self.column(&spent_metric(direction, cause)).zip(&weights) {
                    seconds += mean.unwrap_or(0.0) * weight;
                }
            }
            means.push(seconds / faxes);
        }
        Some(means)
    }

    fn collapse(&self, member: Alternative) -> Option<Collapse> {
        let expected: Vec<_> =
            self.column(&metrics::weight_of(DELIVERED_SHARE)?).collect::<Option<_>>()?;
        let mut runs = Vec::new();
        for (index, delivered) in self.column("delivered").enumerate() {
            runs.push((expected[index] - delivered?, index));
        }
        runs.stable_sort_by(|first, second| second.0.total_cmp(&first.0));
        let (missing, index) = runs[0];
        let (usually_missing, _) = runs[runs.len() / 2];
        let least = COLLAPSED_FAXES
            .max(COLLAPSED_FRACTION * expected[index])
            .max(COLLAPSED_FACTOR * usually_missing);
        let replication = index as u32 + 1;
        (missing >= least).then_some(Collapse { member, replication, missing, usually_missing })
    }
}

pub(crate) struct BreakdownReader<'a> {
    pub(crate) plan: &'a StudyPlan,
    pub(crate) saved: &'a StudyRuns,
    /// By variation.
    pub(crate) replications: &'a [u32],
}

impl BreakdownReader<'_> {
    /// Adds the breakdowns of `members` to `context`, and the worst collapse of any.
    pub(crate) fn read(
        &self,
        members: &[Alternative],
        context: &mut StudyContext,
    ) -> Result<(), StoreError> {
        let mut times = DIRECTIONS.map(|direction| (direction, Breakdown::new()));
        for &member in members {
            let runs = self.runs_of(member)?;
            context.losses.extend(runs.losses().map(|faxes| (member, faxes)));
            for (direction, breakdown) in &mut times {
                breakdown.extend(runs.times(*direction).map(|seconds| (member, seconds)));
            }
            // No command repeats a single batch, or the run of another version.
            if self.plan.batches == 1
                && !self.plan.policies[member.policy].ends_with(SAVED_SUFFIX)
                && let Some(collapse) = runs.collapse(member)
                && context.collapse.is_none_or(|worst| collapse.missing > worst.missing)
            {
                context.collapse = Some(collapse);
            }
        }
        context.times = times.into_iter().find(|(_, breakdown)| !breakdown.is_empty());
        Ok(())
    }

    /// Adds to `context` the outages of all alternatives that have any.
    pub(crate) fn read_outages(&self, context: &mut StudyContext) -> Result<(), StoreError> {
        let names = OutageFigure::ALL.map(|figure| Some(figure.metric().to_owned()));
        let policy_count = self.plan.policies.len();
        for (variation, &count) in self.replications.iter().enumerate() {
            let mut by_policy: Vec<Vec<OutageValues>> = vec![Vec::new(); policy_count];
            for replication in 1..=count {
                let unit = WorkUnit { variation: variation as u32, replication };
                for (row, values) in self.saved.named_values(unit, &names)?.iter().enumerate() {
                    by_policy[row % policy_count].push(std::array::from_fn(|index| values[index]));
                }
            }
            for (policy, runs) in by_policy.iter().enumerate() {
                let member = Alternative { variation, policy };
                context.outages.extend(OutageMeans::of(runs).map(|means| (member, means)));
            }
        }
        Ok(())
    }

    fn runs_of(&self, member: Alternative) -> Result<Runs, StoreError> {
        let mut names: Vec<_> = metric_names().into_iter().map(Some).collect();
        names.extend([Some("delivered".to_owned()), metrics::weight_of(DELIVERED_SHARE)]);
        let mut rows = Vec::new();
        for replication in 1..=self.replications[member.variation] {
            let unit = WorkUnit { variation: member.variation as u32, replication };
            let of_all_policies = self.saved.named_values(unit, &names)?;
            rows.extend(
                of_all_policies.into_iter().skip(member.policy).step_by(self.plan.policies.len()),
            );
        }
        Ok(Runs { names, rows })
    }
}
