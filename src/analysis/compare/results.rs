//! The results of a comparison, whether one process made its runs or several.

use crate::analysis::error::AnalysisError;
use crate::analysis::experiment::design::Design;
use crate::analysis::study_store::StoreError;
use crate::analysis::study_store::breakdowns::BreakdownReader;
use crate::analysis::study_store::comparison::SavedComparison;
use crate::analysis::study_store::manifest::Manifest;
use crate::analysis::study_store::pooling::StoredFindings;
use crate::analysis::study_store::study_runs::StudyRuns;
use crate::base::statistics::interval::DEFAULT_CONFIDENCE;
use crate::base::words::by_count;
use crate::node::systems;
use crate::ranking::RankedStudy;
use crate::record::conclusion::{FindingIndex, FindingsTable};
use crate::record::metrics;
use crate::record::study::{Finding, StudyPlan};
use crate::record::study_context::StudyContext;
use crate::report::json;
use crate::report::study::StudyAnswer;
#[cfg(feature = "cli")]
use crate::report::study::page::StudyProvenance;
use crate::scenario::Scenario;

pub(crate) struct StudyResults<'m> {
    pub(crate) manifest: &'m Manifest,
    pub(crate) comparison: &'m SavedComparison,
    pub(crate) stored: StoredFindings,
    pub(super) findings: Vec<Finding>,
    partial: Vec<(FindingIndex, f64)>,
    /// The number of runs of each variation.
    pub(crate) replications: Vec<u32>,
    pub(crate) warnings: Vec<String>,
}

impl<'m> StudyResults<'m> {
    pub(crate) fn new(
        manifest: &'m Manifest,
        stored: StoredFindings,
        replications: Vec<u32>,
    ) -> Self {
        let comparison = manifest.comparison().expect("the manifest is that of a comparison");
        let findings = stored.findings.all(DEFAULT_CONFIDENCE).collect();
        let warnings = [comparison.warnings.clone(), stored.warnings()].concat();
        let partial = stored.partial_findings();
        Self { manifest, comparison, stored, findings, partial, replications, warnings }
    }

    /// Fails if the runs have nothing to compare.
    pub(crate) fn check_has_content(&self) -> Result<(), AnalysisError> {
        let mut names = self.stored.findings.plan().metrics.iter().map(|metric| &metric.name);
        let is_default = !self.comparison.focus.targets.is_empty();
        let lacks_faxes = self.stored.mean_offered().into_iter().reduce(f64::max) == Some(0.0);
        if lacks_faxes && (is_default || names.all(|name| metrics::is_about_jobs(name))) {
            return Err(AnalysisError::vacuous(
                "no run offered a fax, so there is nothing to compare; check the traffic, `length` and `warm-up`",
            ));
        }
        if self.findings.iter().all(|finding| finding.mean.is_none()) {
            return Err(AnalysisError::vacuous("these metrics have no value in any run"));
        }
        Ok(())
    }

    fn table(&self) -> FindingsTable<'_> {
        FindingsTable {
            plan: self.stored.findings.plan(),
            findings: &self.findings,
            targets: &self.comparison.focus.targets,
            limits: &self.comparison.focus.limits,
            added: &self.comparison.focus.added,
            partial: &self.partial,
        }
    }

    pub(crate) fn rank(&self, runs: &StudyRuns) -> Result<RankedStudy<'_>, StoreError> {
        self.stored.rank(self.table(), &self.comparison.focus, runs, &self.replications)
    }

    /// Arranges the alternatives for a figure. No runs are paired, so its rankings are no verdict.
    #[cfg(feature = "cli")]
    pub(crate) fn arrange(&self, runs: &StudyRuns) -> Result<RankedStudy<'_>, StoreError> {
        let mut study = RankedStudy::new(self.table(), &self.comparison.focus, &mut |_| None);
        let reader = BreakdownReader {
            plan: study.table.plan,
            saved: runs,
            replications: &self.replications,
        };
        reader.read_outages(&mut study.context)?;
        Ok(study)
    }

    /// Like [`Self::rank`], with all that text and pages say besides. `design` is `None` if the scenarios cannot
    /// be loaded.
    pub(crate) fn rank_for_reports(
        &self,
        runs: &StudyRuns,
        design: Option<&Design>,
    ) -> Result<RankedStudy<'_>, StoreError> {
        let mut study = self.rank(runs)?;
        let plan = study.table.plan;
        let mut context =
            StudyContext { offered: self.stored.mean_offered(), ..StudyContext::default() };
        context.files =
            self.manifest.files.iter().map(|file| (file.name.clone(), file.name.clone())).collect();
        for policy in plan.policies() {
            context
                .policy_summaries
                .extend(systems::summary_of(policy).map(|text| (policy.to_owned(), text)));
        }
        if let Some(design) = design {
            let scenarios =
                (0..plan.variations.len()).map(|variation| design.scenario(variation, 0));
            context.lengths =
                scenarios.clone().map(|scenario| scenario.measured_window().length()).collect();
            context.has_faults = scenarios.clone().any(Scenario::has_faults);
            context.has_one_server = scenarios.clone().all(|scenario| scenario.servers.len() == 1);
            let mut outages: Vec<_> = scenarios.map(Scenario::sole_outage).collect();
            outages.dedup();
            if outages.len() == 1 {
                context.sole_outage = outages.remove(0);
            }
        }
        let reader = BreakdownReader { plan, saved: runs, replications: &self.replications };
        reader.read_outages(&mut context)?;
        if study.x_axis.is_none()
            && let Some(ranking) = study.sole_ranking()
        {
            reader.read(&ranking.group.members, &mut context)?;
        }
        study.context = context;
        Ok(study)
    }

    pub(crate) fn to_json(&self, ranked: &RankedStudy<'_>) -> String {
        json::study::render(
            self.manifest.revision,
            ranked,
            &self.comparison.file_changes,
            &self.warnings,
        )
    }

    pub(crate) fn answer<'a>(&'a self, ranked: &'a RankedStudy<'a>) -> StudyAnswer<'a> {
        let has_chance = self.stored.findings.exact_variations.contains(&false);
        StudyAnswer {
            study: ranked,
            title: &self.comparison.title,
            runs: has_chance.then(|| format_replications(ranked.table.plan, &self.replications)),
            changes: &self.comparison.file_changes,
        }
    }

    /// Returns the origin of the study, as its page states it.
    #[cfg(feature = "cli")]
    pub(crate) fn provenance(&self) -> StudyProvenance {
        let Manifest { command, files, revision, .. } = self.manifest;
        StudyProvenance {
            scenario: files[0].name.clone(),
            version: format!("{}, revision {revision} of the model", command.version),
            blake3: command.blake3.clone().unwrap_or_default(),
            command: command.line(),
        }
    }
}

/// Formats the number of replications per variation, such as "10 to 22 runs".
fn format_replications(plan: &StudyPlan, completed: &[u32]) -> String {
    let min = completed.iter().copied().min().unwrap_or(0);
    let max = completed.iter().copied().max().unwrap_or(0);
    let count = if min == max { max.to_string() } else { format!("{min} to {max}") };
    let noun = by_count(max, "run", "runs");
    match plan.batches {
        1 => format!("{count} {noun}"),
        batches => format!("{count} {noun} in {batches} batches"),
    }
}
