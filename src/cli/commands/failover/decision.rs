//! Runs the further analyses of the report: the capacity check and the search for joint changes.

use super::{AnalysisOptions, Failover};
use crate::cli::exit::Failure;
use crate::cli::options::compared_files::ComparedFile;
use crate::cli::{interrupts, runner};
use crate::experiment::capacity::resource::SizedResource;
use crate::experiment::capacity::{CapacityRequest, RunSpec, missing_targets, plan_capacity};
use crate::experiment::cases::Outage;
use crate::experiment::evaluation::RunLimit;
use crate::experiment::failover::{FailoverDesign, FailoverRequest, find_changes};
use crate::record::capacity::SituationKind;
use crate::record::decision::{CapacityCheck, Decision};
use crate::record::failover::FailoverFindings;
use crate::scenario::{LoadedScenario, display_policy_name};

impl Failover {
    pub(super) fn decide(
        &self,
        request: &FailoverRequest<'_>,
        file: &ComparedFile,
        findings: &FailoverFindings,
    ) -> Result<Decision, Failure> {
        let capacity = self.check_capacity(request, &file.loaded, findings)?;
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
        Ok(Decision {
            capacity,
            joint,
            command: self.command_line(&options, std::slice::from_ref(file)).line(),
        })
    }

    /// Answers as `faxsim plan` does for the first policy, without the scenario's own incidents.
    /// Targets that ignore busy or waiting calls would make one line enough, so the default targets
    /// stand in for those that are missing.
    fn check_capacity(
        &self,
        analysis: &FailoverRequest<'_>,
        loaded: &LoadedScenario,
        findings: &FailoverFindings,
    ) -> Result<Option<CapacityCheck>, Failure> {
        let mut set = Outage::of_nothing(findings.measured).replacing_options(&loaded.scenario);
        set.push(format!("rules={}", display_policy_name(findings.main().policy)));
        let loaded = loaded.with_overrides(&set)?;
        let Ok(resource) = SizedResource::from_scenario(&loaded.scenario) else { return Ok(None) };
        let mut targets = analysis.targets.clone();
        let added = missing_targets(&loaded.scenario, &targets.claims);
        targets.claims.extend(added.iter().filter_map(|target| loaded.claim(target).ok()));
        // The added targets hold where they do in `faxsim plan`.
        targets.added_defaults = added.len();
        targets.compared_windows = analysis.compared_windows(&findings.outages);
        let limit = RunLimit::new(self.replications, &loaded.scenario, targets.rules);
        let request = CapacityRequest::new(
            &loaded,
            resource,
            vec![(SituationKind::Baseline, targets)],
            limit,
        );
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
        let assessment = &plan.situations[0].at_current_capacity;
        // Near a limit, other runs may decide otherwise. The verdict of the analysis stands.
        let own = assessment
            .targets
            .iter()
            .take(analysis.targets.claims.len())
            .filter(|result| result.applies);
        let verdict = own.map(|result| result.verdict).min_by_key(|verdict| verdict.rank());
        let is_usable = !assessment.is_vacuous() && verdict == findings.main().baseline.verdict();
        Ok(is_usable.then_some(CapacityCheck { plan, added_target_count: added.len() }))
    }
}
