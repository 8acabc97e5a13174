//! The situations of the searches that earlier releases saved.

use super::criteria::{as_released, criteria};
use super::{CaseRules, times};
use crate::record::metrics::{self, Better};
use crate::scenario::LoadedScenario;
use crate::sizing::capacity::resource::SizedResource;
use crate::sizing::capacity::{BlindSpotProbes, Situation, SituationBuilder};
use crate::sizing::cases::criteria::Targets;
use crate::sizing::cases::evaluation::RunLimit;
use crate::sizing::cases::excerpts::ExcerptPlan;
use crate::sizing::cases::{CaseError, Requirements, period_of};
use crate::sizing::results::capacity::SituationKind;

const OUTDATED_OUTAGE: &str = "The saved search tested only one outage, which may not be the worst, and not \
    its first hour. The details of single outages are from new runs. To search again, add --force.";

/// The user's requirements as an earlier model revision read them.
pub(crate) struct ReleasedRequirements<'r> {
    requirements: Requirements<'r>,
    rules: CaseRules,
}

impl<'r> ReleasedRequirements<'r> {
    pub(crate) fn new(requirements: Requirements<'r>, revision: Option<u32>) -> Self {
        let requirements =
            Requirements { released_starts: Some(times::for_sizing), ..requirements };
        Self { requirements, rules: CaseRules::of(revision) }
    }

    /// Before revision 6, a search had no budget, but a number of `runs`.
    pub(crate) fn limit(&self, current: RunLimit, runs: u32) -> RunLimit {
        if self.rules == CaseRules::Revision6 || current.is_fixed {
            current
        } else {
            RunLimit::fixed(runs)
        }
    }

    pub(crate) fn caveats(&self) -> Vec<String> {
        let has_one_outage =
            self.rules == CaseRules::Revision4 && self.requirements.survives_server;
        self.rules
            .caveat()
            .into_iter()
            .chain(has_one_outage.then(|| OUTDATED_OUTAGE.to_owned()))
            .collect()
    }
}

impl SituationBuilder for ReleasedRequirements<'_> {
    fn kinds(&self, loaded: &LoadedScenario) -> Result<Vec<(SituationKind, Targets)>, CaseError> {
        let mut kinds = self
            .requirements
            .situations_with(loaded, &|targets| as_released(targets, CaseRules::Revision6))?;
        for (_, targets) in &mut kinds {
            as_released(targets, self.rules);
        }
        if self.rules == CaseRules::Revision4 {
            // Its searches had a single situation, and an outage of any length began in the busy hour.
            kinds = vec![kinds.swap_remove(self.requirements.survives_server.into())];
            if let (SituationKind::Outage(outage), _) = &mut kinds[0] {
                outage.at = times::for_sizing(&loaded.scenario, None)[0];
                outage.window = loaded
                    .scenario
                    .outage_window(outage.at, outage.duration)
                    .ok_or(CaseError::InWarmUp)?;
            }
        }
        Ok(kinds)
    }

    fn design(&self, loaded: &LoadedScenario, set: &[String]) -> Result<LoadedScenario, CaseError> {
        if self.rules == CaseRules::Revision4 {
            return Ok(loaded.with_overrides(set)?);
        }
        self.requirements.design(loaded, set)
    }

    fn build(
        &self,
        kind: SituationKind,
        loaded: &LoadedScenario,
        targets: &Targets,
        resource: Option<SizedResource>,
    ) -> Result<Situation, CaseError> {
        if self.rules == CaseRules::Revision6 {
            return self.requirements.build(kind, loaded, targets, resource);
        }
        let mut scenario = loaded.scenario.clone();
        if matches!(kind, SituationKind::BusyDay(_)) {
            scenario.make_every_day_busy();
        }
        let (period, mut situation) =
            (period_of(&kind), Situation::new(kind, loaded.scenario.clone(), targets, resource)?);
        let mut criteria = criteria(&scenario, targets, period, self.rules);
        situation.blind_spots = BlindSpotProbes::new(&mut criteria, &scenario, period.outage());
        if period.outage().is_some()
            && targets.claims.iter().any(|claim| counts_later_harm(&claim.measure))
        {
            criteria.ensure_probe("in_flight", period.outage());
        }
        // The probes that a plan adds later have no weight.
        criteria.weight_of = |_| None;
        for case in &mut situation.cases {
            case.scenario.study.metrics =
                Some(criteria.probes.iter().map(|probe| probe.metric.clone()).collect());
        }
        situation.excerpts = ExcerptPlan::new(&scenario, &criteria);
        (situation.criteria, situation.untriggered_probe) = (criteria, None);
        if self.rules == CaseRules::Revision5 {
            situation.merge_identical_cases(loaded);
        }
        Ok(situation)
    }
}

/// Returns whether `metric` counts harm that a fax can still suffer while it is unfinished.
fn counts_later_harm(metric: &str) -> bool {
    metrics::is_count(metric)
        && metrics::is_about_jobs(metric)
        && metrics::better(metric) == Some(Better::Less)
        && !metric.ends_with("in_flight")
}
