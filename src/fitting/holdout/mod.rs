//! Tests the model of a call log: fits one to the log's first days, and compares its runs with the
//! last days. If the log is too short for that, the model is fitted to all of it. `margin` checks
//! whether the log has enough days to rely on the model's number of lines.

mod margin;
mod recorder;
mod statistic;

pub(crate) use margin::{MarginCheck, Shortfall};
pub(crate) use statistic::{Comparison, Statistic, Unit, Verdict};

use self::recorder::CallRecorder;
use crate::base::units::{Span, Time};
use crate::fitting::from_log::{SiteLog, SiteSummary};
use crate::scenario::call_logs::{Direction, FailureGap, ObservedCall};
use crate::scenario::{Overrides, Scenario, ScenarioError, parse};
use crate::simulation::{RunStopped, Simulation};

/// The seeds of the model's runs.
pub(crate) const SEEDS: [u64; 10] = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10];
/// The fraction of blocked calls for which the lines are counted.
pub(crate) const TARGET_BLOCKING: f64 = 0.01;
/// Blocking is compared on the fewest lines that block less than each of these fractions.
const BLOCKING_LEVELS: [f64; 3] = [0.1, 0.03, TARGET_BLOCKING];
/// The time by which a run outlasts the period that it is compared with.
const RUN_EXTENSION: Span = Span::from_secs(3_600);

/// The test of one log's model.
pub(crate) struct HoldoutTest<'s> {
    site: &'s SiteLog,
    /// The earlier and the later days.
    split: Option<(SiteLog, SiteLog)>,
    model: Scenario,
}

impl<'s> HoldoutTest<'s> {
    pub(crate) fn new(site: &'s SiteLog) -> Result<Self, ScenarioError> {
        Self::with_split(site, site.split_holdout())
    }

    fn with_split(
        site: &'s SiteLog,
        split: Option<(SiteLog, SiteLog)>,
    ) -> Result<Self, ScenarioError> {
        let (training, tested) = split.as_ref().map_or((site, site), |(early, late)| (early, late));
        let (start, length) = tested.start_and_length();
        // A call is recorded when it ends, so leave time for the last ones.
        let set = vec![format!("start={start}"), format!("length={}", length + RUN_EXTENSION)];
        let text = training.fit_scenario(false, &[]);
        let model =
            parse("model.toml", &text, &Overrides { set, ..Overrides::default() })?.scenario;
        Ok(Self { site, split, model })
    }

    /// Returns the part of the log that is held back, if any.
    pub(crate) fn holdout(&self) -> Option<&SiteLog> {
        self.split.as_ref().map(|(_, late)| late)
    }

    /// Runs the model over the tested period. Fails if `progress` cancels the run.
    pub(crate) fn run(
        &self,
        seed: u64,
        progress: &mut dyn FnMut(Time) -> bool,
    ) -> Result<SiteSummary, RunStopped> {
        let tested = self.holdout().unwrap_or(self.site);
        let scenario = Scenario { seed, ..self.model.clone() };
        let mut recorder = CallRecorder::new(tested);
        Simulation::new(&scenario, &mut recorder).run(progress)?;
        // Rates that were fitted to the last hour already allow for an early end of the log.
        let end = self.holdout().and_then(SiteLog::early_end);
        let is_logged = |call: &ObservedCall| end.is_none_or(|end| call.start <= end);
        let calls = recorder.calls.into_iter().filter(is_logged);
        Ok(tested.with_simulated_calls(calls).summary_of_included_hours())
    }

    /// Compares the tested period with `runs`, by all that the log records. `overall` is the summary
    /// of the whole log.
    pub(crate) fn compare(&self, overall: &SiteSummary, runs: &[SiteSummary]) -> Vec<Comparison> {
        let observed = self.holdout().unwrap_or(self.site).summary_of_included_hours();
        // A model cannot miss the data that it was fitted to because of an unlucky sample.
        let fit_variance = self.split.as_ref().map_or(0.0, |(training, _)| {
            let model_faxes =
                runs.iter().map(SiteSummary::transmissions).sum::<f64>() / runs.len() as f64;
            model_faxes / training.summary_of_included_hours().transmissions().max(1.0)
        });
        let statistics = self.statistics(overall, &observed).into_iter();
        statistics.map(|it| it.compare(&observed, runs, fit_variance)).collect()
    }

    fn statistics(&self, overall: &SiteSummary, observed: &SiteSummary) -> Vec<Statistic> {
        let details = self.site.recorded_details();
        let mut statistics = vec![Statistic::Faxes, Statistic::Sent, Statistic::Received];
        statistics.extend(
            (overall.total_faxes() > overall.transmissions()).then_some(Statistic::Transmissions),
        );
        statistics.extend(details.has_pages.then_some(Statistic::Pages));
        statistics.extend(details.has_durations.then_some(Statistic::LineMinutes));
        if self.site.has_timed_mailings() {
            statistics.extend([Statistic::BusyHourByDay, Statistic::BusyHourAtNight]);
        } else {
            statistics.push(Statistic::BusyHourFaxes);
        }
        statistics.push(Statistic::PeakCalls);
        statistics.extend(details.has_durations.then_some(Statistic::AllBusyTime));
        statistics.extend(
            BLOCKING_LEVELS
                .map(|level| Statistic::BlockedOn(observed.blocking.lines_for(level).max(1))),
        );
        statistics.dedup();
        statistics.push(Statistic::LinesNeeded);
        let gap = self.site.log.reading.failure_gap.as_ref();
        let has_all_calls = details.has_failures && !matches!(gap, Some(FailureGap::Calls { .. }));
        if has_all_calls && overall.sent > 0.0 {
            statistics.extend(gap.is_none().then_some(Statistic::FarEndBusy));
            if self.site.is_timed(Direction::Outgoing) {
                statistics.extend([
                    Statistic::OnTime,
                    Statistic::MedianDelivery,
                    Statistic::SlowDelivery,
                ]);
            }
        }
        statistics
    }
}
