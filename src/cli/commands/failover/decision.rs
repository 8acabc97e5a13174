//! Runs the analyses that follow the ranking: the search for a design, and the capacity check.

use super::proposed_files::ProposedFile;
use super::search_runs::SearchRunner;
use super::{AnalysisOptions, Failover};
use crate::cli::exit::{Failure, usage};
use crate::cli::interrupts;
use crate::cli::study::StudyDir;
use crate::experiment::capacity::resource::SizedResource;
use crate::experiment::capacity::{CapacityRequest, missing_targets, plan_capacity};
use crate::experiment::cases::{CaseRules, Outage};
use crate::experiment::evaluation::RunLimit;
use crate::experiment::failover::proposal::propose;
use crate::experiment::failover::{FailoverDesign, FailoverRequest};
use crate::record::capacity::SituationKind;
use crate::record::decision::{CapacityCheck, Decision};
use crate::record::failover::FailoverFindings;
use crate::record::proposal::Proposal;
use crate::scenario::{LoadedScenario, display_policy_name};
use crate::study_store::fingerprint::fingerprint;
use crate::study_store::proposed_file::name_in_report;
use crate::study_store::run_log::{self, RunLog};
use crate::user_files::staging::is_read_only;

impl Failover {
    /// Returns the files that get the proposal. `name` is that of the scenario.
    pub(super) fn proposed_files(
        &self,
        name: &str,
        rules: CaseRules,
    ) -> Result<Vec<ProposedFile>, Failure> {
        // New runs cannot be combined with those of an earlier model.
        if rules != CaseRules::Current && self.propose.is_some() {
            return Err(usage(
                "the folder has runs of another model revision; for a proposal, simulate again with --force",
            ));
        }
        let report = self
            .report
            .as_ref()
            .filter(|folder| rules == CaseRules::Current && !is_read_only(folder));
        let paths = self
            .propose
            .clone()
            .into_iter()
            .chain(report.map(|folder| folder.join(name_in_report(name))));
        paths.map(|path| ProposedFile::new(path, &self.files[0])).collect()
    }

    /// Searches for a design, and writes it to `files`. After Ctrl-C, it is the best so far.
    pub(super) fn decide(
        &self,
        (request, design): (&FailoverRequest<'_>, &FailoverDesign<'_>),
        (site, findings): (&LoadedScenario, &FailoverFindings),
        dir: &StudyDir,
        files: &[ProposedFile],
    ) -> Result<Decision, Failure> {
        let mut log = RunLog::read(dir.path().join(run_log::DESIGN_FILE))?;
        if matches!(dir, StudyDir::Temporary(_)) || is_read_only(dir.path()) {
            log.path = None;
        }
        let mut runner = SearchRunner::new(log, &fingerprint(site, ""), self.study.jobs);
        interrupts::allow_finishing();
        let proposal = propose((request, design), self.replications, findings.main(), &mut runner)
            .map_err(usage)?;
        // The page gives one number of lines for each set of targets.
        let is_sized = proposal.has_sizes()
            && missing_targets(&site.scenario, &request.targets.claims).is_empty();
        let capacity = if self.report.is_some() && !is_sized {
            self.check_capacity(request, site, findings, &mut runner)?
        } else {
            None
        };
        runner.finish()?;
        for file in files {
            file.write(site, &proposal)?;
        }
        let (file, options) =
            (files[0].path.display().to_string(), self.confirming_options(&proposal));
        Ok(Decision { capacity, proposal, file, options })
    }

    /// Returns the options of this command that the proposed file does not hold.
    fn confirming_options(&self, proposal: &Proposal) -> Option<Vec<String>> {
        let mut options = AnalysisOptions {
            set: Vec::new(),
            rules: Vec::new(),
            pairs: false,
            ..self.options.clone()
        };
        options.parts.retain(|part| !proposal.assumed_redundant().contains(part));
        (options.parts.is_empty() == self.options.parts.is_empty())
            .then(|| self.option_words(&options).collect())
    }

    /// Answers as `faxsim plan` does for the first policy, without the scenario's own incidents.
    /// Targets that ignore busy or waiting calls would make one line enough, so the default targets
    /// stand in for those that are missing.
    fn check_capacity(
        &self,
        analysis: &FailoverRequest<'_>,
        loaded: &LoadedScenario,
        findings: &FailoverFindings,
        runner: &mut SearchRunner,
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
        let Ok(plan) = plan_capacity(&request, runner) else { return Ok(None) };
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
