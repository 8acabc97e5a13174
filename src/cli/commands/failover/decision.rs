//! Runs the further analyses of the report: the capacity check and the search for joint changes.

use super::{AnalysisOptions, Failover};
use crate::cli::exit::Failure;
use crate::cli::{interrupts, runner};
use crate::experiment::capacity::resource::SizedResource;
use crate::experiment::capacity::{
    CapacityRequest, RunSpec, default_max_runs, missing_targets, plan_capacity,
};
use crate::experiment::cases::{Outage, Requirements};
use crate::experiment::failover::{FailoverDesign, FailoverRequest, find_changes};
use crate::record::decision::{CapacityCheck, Decision};
use crate::record::failover::FailoverFindings;
use crate::scenario::{LoadedScenario, display_policy_name};

impl Failover {
    pub(super) fn decide(
        &self,
        request: &FailoverRequest<'_>,
        loaded: &LoadedScenario,
        findings: &FailoverFindings,
    ) -> Result<Decision, Failure> {
        let capacity = self.check_capacity(loaded, findings)?;
        let mut simulate = |design: &FailoverDesign<'_>, runs: &[(usize, u32)]| {
            runner::run_parallel(
                runs,
                self.study.jobs,
                "runs (changes)",
                |&run, should_continue| {
                    interrupts::finished(design.run(run, &mut || should_continue(())))
                },
            )
        };
        let joint = find_changes(request, self.replications, findings.main(), &mut simulate)?;
        let (set, rules) = (joint.set.clone(), Vec::new());
        let options = AnalysisOptions { set, rules, pairs: false, ..self.options.clone() };
        Ok(Decision { capacity, joint, command: self.command_line(&options, loaded).line() })
    }

    /// Answers as `faxsim plan` does for the first policy, without the scenario's own incidents.
    /// Targets that ignore busy or waiting calls would make one line enough, so the default targets
    /// stand in for those that are missing.
    fn check_capacity(
        &self,
        loaded: &LoadedScenario,
        findings: &FailoverFindings,
    ) -> Result<Option<CapacityCheck>, Failure> {
        let mut set = Outage::of_nothing(findings.measured).replacing_options(&loaded.scenario);
        set.push(format!("rules={}", display_policy_name(findings.main().policy)));
        let loaded = loaded.with_overrides(&set)?;
        let Ok(resource) = SizedResource::from_scenario(&loaded.scenario) else { return Ok(None) };
        let mut targets = self.options.targets.clone();
        let given = Requirements { targets: &targets, ..Requirements::default() }.targets(&loaded);
        let Ok(given) = given else { return Ok(None) };
        let added = missing_targets(&loaded.scenario, &given.claims);
        targets.extend(added.iter().map(|&it| it.to_owned()));
        let requirements = Requirements { targets: &targets, ..Requirements::default() };
        let max_runs = self.replications.unwrap_or_else(|| default_max_runs(&loaded.scenario));
        let request = (requirements.situations(&loaded))
            .and_then(|situations| CapacityRequest::new(&loaded, resource, situations, max_runs));
        let Ok(request) = request else { return Ok(None) };
        let request = CapacityRequest { wants_curves: false, wants_headroom: false, ..request };
        let mut simulate = |_: &str, runs: &[RunSpec<'_>]| {
            runner::run_parallel(
                runs,
                self.study.jobs,
                "runs (capacity)",
                |run, should_continue| {
                    interrupts::finished(run.simulate(&mut || should_continue(())))
                },
            )
        };
        let plan = plan_capacity(&request, &mut simulate)?;
        let has_traffic = !plan.situations[0].at_current_capacity.is_vacuous();
        Ok(has_traffic.then_some(CapacityCheck { plan, added_target_count: added.len() }))
    }
}
