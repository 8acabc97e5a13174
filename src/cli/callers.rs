//! The calls that hear busy, told beside what is asked of documents that are blocked: where callers dial again, few faxes
//! are blocked and many calls are.

use super::study::Place;
use crate::record::study::{StudyMetric, StudyPlan};
use crate::report::busy_calls::{BusyCallCounts, CallMetricNames};
use crate::report::format;
use crate::scenario::Scenario;
use crate::study_store::journal::Journal;

/// Measures that are told of beside others that are asked for.
#[derive(Clone, Debug, Default)]
pub(super) struct Beside(Vec<CallMetricNames>);

impl Beside {
    /// Beside these measures.
    pub(super) fn new<'m>(
        measures: impl IntoIterator<Item = &'m str>,
        scenario: &Scenario,
    ) -> Self {
        let calls = measures
            .into_iter()
            .filter_map(|asked| CallMetricNames::for_blocked_metric(asked, scenario));
        Self(calls.collect())
    }

    /// What runs have to measure for that.
    pub(super) fn metrics(&self) -> impl Iterator<Item = &String> {
        self.0.iter().flat_map(|calls| [&calls.busy_metric, &calls.attempts_metric])
    }

    /// What the runs of a study say, each time with the places of the variation and of the rules. Nothing where they have
    /// not measured it, as those of an earlier release.
    #[expect(clippy::type_complexity, reason = "each is named in the line above")]
    pub(super) fn heard(
        &self,
        place: &Place,
        plan: &StudyPlan,
    ) -> Vec<(&CallMetricNames, Vec<([usize; 2], BusyCallCounts)>)> {
        let measured = |calls: &CallMetricNames| {
            let metric = |name: &String| StudyMetric {
                name: name.clone(),
                unit: "1",
                better: None,
                exact: None,
            };
            let metrics = [&calls.busy_metric, &calls.attempts_metric].map(metric).into();
            let plan = StudyPlan { metrics, ..plan.clone() };
            Journal::read(place.path(), &plan, &[]).ok()?.all_outcomes().ok()
        };
        let heard = self.0.iter().map(|calls| {
            let rules = plan.rules.len();
            let mut heard = vec![BusyCallCounts::default(); plan.variations.len() * rules];
            for (unit, outcome) in measured(calls).unwrap_or_default() {
                for (number, values) in outcome.iter().enumerate() {
                    if let Some(of_run) = BusyCallCounts::new([values[0], values[1]]) {
                        let of_rules = &mut heard[unit.variation as usize * rules + number % rules];
                        *of_rules = *of_rules + of_run;
                    }
                }
            }
            let heard = heard.into_iter().enumerate().filter(|(_, heard)| heard.runs > 0);
            (calls, heard.map(|(at, heard)| ([at / rules, at % rules], heard)).collect())
        });
        heard.collect()
    }

    /// What the runs of a study say, in a line for each measure.
    pub(super) fn in_words(&self, place: &Place, plan: &StudyPlan) -> String {
        let line = |(calls, heard): (&CallMetricNames, Vec<([usize; 2], BusyCallCounts)>)| {
            let shares = heard.iter().map(|(_, heard)| heard.busy_fraction());
            let least = shares.clone().min_by(f64::total_cmp)?;
            let most = shares.max_by(f64::total_cmp)?;
            let CallMetricNames { blocked_metric: asked, busy_metric: busy, .. } = calls;
            let [least, most] = [least, most].map(format::percentage);
            let share = if least == most { most } else { format!("{least} to {most}") };
            Some(format!(
                "Callers retry, so {asked} counts only those who give up; {share} of calls get a busy \
                 signal (see --metric {busy})\n"
            ))
        };
        self.heard(place, plan).into_iter().filter_map(line).collect()
    }
}
