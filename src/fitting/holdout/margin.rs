//! Checks whether the site may need clearly more lines than the model that is fitted to its whole
//! log. Where a few bursts or busy days cause most of the blocking, a few weeks are a small sample.

use super::statistic::line_tolerance;
use super::{HoldoutTest, TARGET_BLOCKING};
use crate::base::units::Time;
use crate::fitting::from_log::{BlockingCurve, SiteLog, SiteSummary};
use crate::scenario::ScenarioError;
use crate::simulation::RunStopped;

/// The scatter of fewer days says little.
const MIN_DAYS: usize = 5;
/// The runs of the model have about this many calls together, unless that takes too many runs.
const SIMULATED_CALLS: f64 = 60_000.0;
const MAX_RUNS: f64 = 30.0;
/// A one-sided bound at 99 % confidence, in standard errors.
const STANDARD_ERRORS: f64 = 2.33;
/// The bound may exceed the lines of the model by this multiple of the tolerance. A lower multiple
/// warns of more correct models, and a higher one misses some that need too few lines.
const MAX_EXCESS: f64 = 1.6;

pub(crate) struct MarginCheck<'s> {
    model: HoldoutTest<'s>,
    logged: SiteSummary,
}

/// The lines for [`TARGET_BLOCKING`].
pub(crate) struct Shortfall {
    pub(crate) model_lines: usize,
    /// The most lines that the days of the log are consistent with.
    pub(crate) max_lines: usize,
}

impl<'s> MarginCheck<'s> {
    /// Returns `None` if the log has too few days.
    pub(crate) fn new(site: &'s SiteLog) -> Result<Option<Self>, ScenarioError> {
        let logged = site.summary_of_included_hours();
        if logged.daily_blocking.len() < MIN_DAYS {
            return Ok(None);
        }
        Ok(Some(Self { model: HoldoutTest::with_split(site, None)?, logged }))
    }

    pub(crate) fn seeds(&self) -> Vec<u64> {
        (1..=(SIMULATED_CALLS / self.logged.blocking.calls()).ceil().min(MAX_RUNS) as u64).collect()
    }

    /// Runs the model over the time of the log. Fails if `progress` cancels the run.
    pub(crate) fn run(
        &self,
        seed: u64,
        progress: &mut dyn FnMut(Time) -> bool,
    ) -> Result<BlockingCurve, RunStopped> {
        Ok(self.model.run(seed, progress)?.blocking)
    }

    pub(crate) fn shortfall(&self, runs: &[BlockingCurve]) -> Option<Shortfall> {
        let model = BlockingCurve::sum(runs.iter());
        let bound = BlockingCurve::upper_bound(&self.logged.daily_blocking, STANDARD_ERRORS);
        let [modelled, logged, most] = [&model, &self.logged.blocking, &bound]
            .map(|it| it.fractional_lines_for(TARGET_BLOCKING));
        (most - modelled > MAX_EXCESS * line_tolerance(logged)).then(|| Shortfall {
            model_lines: model.lines_for(TARGET_BLOCKING),
            max_lines: bound.lines_for(TARGET_BLOCKING),
        })
    }
}
