//! Names the fax that shows why a run is not as expected, and tells its story.

use super::cases::Subject;
use super::judge::arguments;
use super::{Host, TestError};
use crate::ids::JobId;
use crate::scenario::{Comparison, MetricClaim, Scenario};
use crate::trace::{ScenarioRun, chart_image, story};
use crate::units::Time;
use crate::verify::suspect::SuspectFinder;

/// Lines that are shown from the beginning and from the end of a long story.
const SHOWN: (usize, usize) = (8, 12);

/// A run that is not as expected.
pub(super) struct Wrong<'s> {
    pub(super) host: &'s dyn Host,
    pub(super) subject: &'s Subject,
    pub(super) variant: Option<usize>,
    /// Its seed, where that is not the scenario's own.
    pub(super) seed: Option<u64>,
}

impl Wrong<'_> {
    fn scenario(&self) -> Scenario {
        let scenario = self.subject.scenario(self.variant).clone();
        Scenario { seed: self.seed.unwrap_or(scenario.seed), ..scenario }
    }

    /// The fax that shows best why this claim is not met by this value, if one alone can.
    pub(super) fn by_claim(
        &self,
        that: &MetricClaim,
        value: f64,
    ) -> Result<Option<JobId>, TestError> {
        let scenario = self.scenario();
        let is_large = match that.comparison {
            Comparison::Less | Comparison::AtMost => true,
            Comparison::More | Comparison::AtLeast => false,
            Comparison::Equal | Comparison::Unequal | Comparison::Agrees => value > that.limit,
        };
        let Some(mut search) = SuspectFinder::new(&scenario, &that.measure, is_large) else {
            return Ok(None);
        };
        ScenarioRun::new(&scenario, self.host).observe_while(&mut search, &|| true)?;
        Ok(search.finish(Time::ZERO + scenario.length))
    }

    /// The sequence chart of this fax, if it is not too large.
    pub(super) fn chart(&self, job: JobId) -> Result<Option<String>, TestError> {
        Ok(chart_image::draw_svg(&ScenarioRun::new(&self.scenario(), self.host), Some(job))?
            .into_complete_text())
    }

    /// This fax.
    pub(super) fn tell(&self, job: JobId) -> Result<String, TestError> {
        let scenario = self.scenario();
        let lines = story::lines(
            &ScenarioRun::new(&scenario, self.host),
            Some(job),
            scenario.known_start(),
        )?;
        let options = self.subject.options(self.variant);
        let arguments = arguments(&self.subject.file, self.seed, &options);
        let mut told = vec![format!(
            "fax       job {}, from faxsim trace {arguments} --job {} --format story",
            job.0, job.0
        )];
        let (first, last) = SHOWN;
        let left_out = lines.len().saturating_sub(first + last);
        for (number, line) in lines.iter().enumerate() {
            if left_out > 0 && number == first {
                told.push(format!("    ... {left_out} more ..."));
            }
            if number < first || number >= first + left_out {
                told.push(format!("  {line}"));
            }
        }
        Ok(told.join("\n") + "\n")
    }
}
