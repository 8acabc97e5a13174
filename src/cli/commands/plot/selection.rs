//! Opens the runs of a comparison, and narrows them to the variations, policies and metrics of a figure.

use std::path::Path;

use super::axes::{AxisArguments, Labelled};
use crate::analysis::store::study::units_between;
use crate::analysis::study_store::comparison::SavedComparison;
use crate::analysis::study_store::log_files;
use crate::analysis::study_store::manifest::{Manifest, Request, SavedStudy};
use crate::analysis::study_store::pooling::StoredFindings;
use crate::analysis::study_store::run_log::{RunLog, SharedLog};
use crate::analysis::study_store::study_runs::StudyRuns;
use crate::cli::exit::{Exit, Failure, usage};
use crate::cli::output::scenario_notes;
use crate::migrate::saved_folder::{self, Contents};
use crate::record::alternatives::Sweep;
use crate::record::metrics::{self, MetricSpec};
use crate::record::revision::REVISION;
use crate::record::study::{StudyMetric, StudyPlan};
use crate::scenario::{
    Constraint, canonical_metric_name, canonical_policy_name, hint, position_of_path, quoted_list,
};

pub(super) struct SavedRuns {
    manifest: Manifest,
    comparison: SavedComparison,
    plan: StudyPlan,
    log: SharedLog,
}

/// A part of a study, as a study of its own.
pub(super) struct Selection {
    pub(super) manifest: Manifest,
    pub(super) runs: StudyRuns,
    pub(super) findings: StoredFindings,
    pub(super) replications: Vec<u32>,
}

impl SavedRuns {
    pub(super) fn open(folder: &Path) -> Result<Self, Failure> {
        let refusal = || {
            let folder = folder.display();
            usage(format_args!(
                "{folder} holds no finished comparison; save one with `faxsim compare FILE --out DIR`, and name that folder"
            ))
        };
        let (manifest, log) = match SavedStudy::read(folder)? {
            SavedStudy::None => return Err(refusal()),
            SavedStudy::Current(manifest) => {
                (*manifest, SharedLog::new(RunLog::read(REVISION, &log_files::list(folder)?)?))
            }
            SavedStudy::OtherRevision(revision) => {
                let Contents::Study { study, answer: None } = saved_folder::read(folder, false)?
                else {
                    return Err(refusal());
                };
                scenario_notes::print_new(&[format!(
                    "the runs are those of model revision {revision}, and revision {REVISION} may give other results"
                )]);
                (study.manifest, study.runs.log)
            }
        };
        let comparison = manifest.comparison().ok_or_else(refusal)?.clone();
        let plan = comparison.plan().ok_or_else(refusal)?;
        Ok(Self { manifest, comparison, plan, log })
    }

    /// Selects the metrics of the `axes`, these `policies` or all, and the variations that satisfy the `conditions`.
    pub(super) fn select(
        self,
        axes: &AxisArguments,
        policies: &[Labelled],
        conditions: &[String],
    ) -> Result<Selection, Failure> {
        let variations = self.variations(conditions)?;
        let policies = self.policies(policies)?;
        let mut plan = StudyPlan {
            variations: variations
                .iter()
                .map(|&index| self.plan.variations[index].clone())
                .collect(),
            policies: policies.iter().map(|&index| self.plan.policies[index].clone()).collect(),
            baseline: 0,
            metrics: Vec::new(),
            batches: self.plan.batches,
        };
        for Labelled { name, .. } in axes.metrics() {
            let metric = self.metric(&name, &variations)?;
            if plan.metrics.contains(&metric) {
                return Err(usage(format_args!("--y: the metric `{name}` is listed twice")));
            }
            plan.metrics.push(metric);
        }
        let mut comparison =
            SavedComparison::new(&self.comparison.title, &plan, self.comparison.replications);
        comparison.columns.clone_from(&self.comparison.columns);
        for variation in &variations {
            let cases = &self.comparison.cases[variation * self.plan.policies.len()..];
            comparison.cases.extend(policies.iter().map(|&policy| cases[policy].clone()));
        }
        comparison.focus = self.comparison.focus.for_figure(self.x_key(axes, &plan)?);

        let runs = StudyRuns::new(self.log.clone(), &comparison, &plan);
        let replications = self.replications(&runs, variations.len())?;
        let mut findings = StoredFindings::new(&plan, &[], &runs);
        findings.add(&runs, &units_between(&vec![0; replications.len()], &replications))?;
        let mut manifest = self.manifest;
        manifest.request = Request::Compare(Box::new(comparison));
        Ok(Selection { manifest, runs, findings, replications })
    }

    fn variations(&self, conditions: &[String]) -> Result<Vec<usize>, Failure> {
        let mut selected: Vec<_> = (0..self.plan.variations.len()).collect();
        for text in conditions {
            let invalid = |message: String| usage(format_args!("--only {text}: {message}"));
            let constraint = Constraint::parse(text).map_err(invalid)?;
            for index in std::mem::take(&mut selected) {
                let values: Vec<_> = self.plan.variations[index].varied().collect();
                if constraint.holds(&values).map_err(invalid)? {
                    selected.push(index);
                }
            }
            if selected.is_empty() {
                return Err(invalid("no variation satisfies this".to_owned()));
            }
        }
        Ok(selected)
    }

    fn policies(&self, chosen: &[Labelled]) -> Result<Vec<usize>, Failure> {
        let known = &self.plan.policies;
        if chosen.is_empty() {
            return Ok((0..known.len()).collect());
        }
        let mut selected = Vec::new();
        for Labelled { name, .. } in chosen {
            let Some(index) =
                known.iter().position(|policy| *policy == canonical_policy_name(name))
            else {
                return Err(usage(format_args!(
                    "--policy {name}: the study has only {}",
                    quoted_list(known)
                )));
            };
            if selected.contains(&index) {
                return Err(usage(format_args!("the policy `{name}` is listed twice")));
            }
            selected.push(index);
        }
        Ok(selected)
    }

    /// Returns the metric `name`, with any exact values in these `variations`.
    fn metric(&self, name: &str, variations: &[usize]) -> Result<StudyMetric, Failure> {
        let name = canonical_metric_name(name);
        let columns = &self.comparison.columns;
        let unit = match MetricSpec::find(&name) {
            Some(spec) if columns.contains(&name) => spec.metric.unit,
            Some(_) if metrics::span(&name).is_some() => {
                return Err(usage(format_args!(
                    "--y {name}: the runs have not measured this; repeat the study with --metric \"+{name}\""
                )));
            }
            _ => {
                let names: Vec<_> = columns.iter().filter(|column| !column.contains(':')).collect();
                let ending = format!(".{name}");
                let longer = self.plan.metrics.iter().find(|metric| metric.name.ends_with(&ending));
                let longer = longer.map(|metric| metric.name.clone());
                let advice = match metrics::name_for_term(&name).or(longer) {
                    Some(metric) => format!("did you mean `{metric}`?"),
                    None => hint(&name, &names, || "`faxsim metrics` lists all metrics".to_owned()),
                };
                return Err(usage(format_args!(
                    "--y {name}: the runs have no such metric; {advice}"
                )));
            }
        };
        let judged = self.plan.metrics.iter().find(|metric| metric.name == name);
        let mut exact = judged.and_then(|metric| metric.exact.clone());
        if let Some(exact) = &mut exact {
            exact.values = variations.iter().map(|&index| exact.values[index]).collect();
        }
        Ok(StudyMetric { better: metrics::better(&name), name, unit, exact })
    }

    /// Returns the key that `--x` names, or that the study has named, unless `plan` gives that only one value.
    fn x_key(&self, axes: &AxisArguments, plan: &StudyPlan) -> Result<Option<String>, Failure> {
        let Some(Labelled { name, .. }) = axes.key() else {
            return Ok(self
                .comparison
                .focus
                .x
                .clone()
                .filter(|key| Sweep::of_key(plan, key).is_some()));
        };
        let mut keys = plan.varied();
        keys.retain(|key| Sweep::of_key(plan, key).is_some());
        match position_of_path(&keys, &name) {
            Some(index) => Ok(Some(keys[index].to_owned())),
            None if keys.is_empty() => Err(usage(format_args!(
                "--x {name}: no key has several numbers in this study; leave out --x, or repeat the study with --vary"
            ))),
            None => {
                Err(usage(format_args!("--x {name}: the study sweeps only {}", quoted_list(&keys))))
            }
        }
    }

    /// Returns the runs of each of so many `variations`. Fails if any are missing.
    fn replications(&self, runs: &StudyRuns, variations: usize) -> Result<Vec<u32>, Failure> {
        let most = self.comparison.replications;
        let least = if self.comparison.precision.is_some() { 1 } else { most };
        let counts: Vec<_> =
            (0..variations).map(|index| runs.finished_replications(index as u32, most)).collect();
        if counts.iter().any(|&count| count < least) {
            return Err(Failure::new(
                Exit::Undecided,
                "runs are missing; repeat the study's command, or its shards",
            ));
        }
        Ok(counts)
    }
}
