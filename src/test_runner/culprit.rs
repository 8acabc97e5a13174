//! Finds the fax that best explains a failed check, and formats its story (its event log in
//! sentences).

use super::cases::TestSuite;
use super::evaluate::run_arguments;
use super::{Host, TestError};
use crate::base::ids::JobId;
use crate::base::units::Time;
use crate::report::format;
use crate::scenario::{Comparison, MetricClaim, Scenario};
use crate::trace::{ScenarioRun, chart_image, story};
use crate::verify::suspect::SuspectFinder;

/// The number of lines shown from the start and from the end of a long story.
const HEAD_AND_TAIL_LINES: (usize, usize) = (8, 12);

/// A run that failed a check.
pub(super) struct FailedRun<'s> {
    pub(super) host: &'s dyn Host,
    pub(super) suite: &'s TestSuite,
    /// The index of the suite's scenario variant; `None` for the unmodified scenario.
    pub(super) variant: Option<usize>,
    /// The run's seed; `None` for the scenario's own.
    pub(super) seed: Option<u64>,
}

impl FailedRun<'_> {
    fn scenario(&self) -> Scenario {
        let scenario = self.suite.scenario(self.variant).clone();
        Scenario { seed: self.seed.unwrap_or(scenario.seed), ..scenario }
    }

    /// Repeats the run and returns the fax that best explains why `claim`, an assertion about a
    /// metric, fails. `value` is the metric's observed value. Returns `None` if no single fax
    /// explains the failure.
    pub(super) fn find_culprit(
        &self,
        claim: &MetricClaim,
        value: f64,
    ) -> Result<Option<JobId>, TestError> {
        let scenario = self.scenario();
        let is_too_high = match claim.comparison {
            Comparison::Less | Comparison::AtMost => true,
            Comparison::More | Comparison::AtLeast => false,
            Comparison::Equal | Comparison::Unequal | Comparison::Agrees => value > claim.limit,
        };
        let Some(mut finder) = SuspectFinder::new(&scenario, &claim.measure, is_too_high) else {
            return Ok(None);
        };
        ScenarioRun::new(&scenario, self.host).follow_while(&mut finder, &|| true)?;
        Ok(finder.finish(Time::ZERO + scenario.length))
    }

    /// Renders the sequence chart of `job` as SVG; `None` if it would be empty or too large.
    pub(super) fn chart(&self, job: JobId) -> Result<Option<String>, TestError> {
        Ok(chart_image::draw_svg(&ScenarioRun::new(&self.scenario(), self.host), Some(job))?
            .into_complete_text())
    }

    /// Formats the story of `job` for the report, omitting the middle of a long one.
    pub(super) fn format_story(&self, job: JobId) -> Result<String, TestError> {
        let scenario = self.scenario();
        let lines = story::lines(
            &ScenarioRun::new(&scenario, self.host),
            Some(job),
            scenario.known_start(),
        )?;
        let set_options = self.suite.options(self.variant);
        let arguments = run_arguments(&self.suite.file, self.seed, &set_options);
        let mut output = vec![format!(
            "fax       job {}, from {} {arguments} --job {} --format story",
            job.0,
            format::command("trace"),
            job.0
        )];
        output.extend(
            story::without_middle(lines, HEAD_AND_TAIL_LINES).iter().map(|it| format!("  {it}")),
        );
        Ok(output.join("\n") + "\n")
    }
}
