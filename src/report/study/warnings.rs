//! The reasons to doubt the answer of a study.

use std::fmt;

use crate::base::ordering::CompactSet;
use crate::ranking::RankedStudy;
use crate::record::file_changes::{Condition, FileChanges};
use crate::record::study_context::Collapse;
use crate::report::file_changes::describe_conditions;
use crate::report::format::{self, shell_quote};
use crate::report::model::Number;

pub(super) enum StudyWarning {
    /// The files differ in more than their design.
    UnlikeFiles(CompactSet<Condition>),
    /// A run of the named alternative is far worse than its others.
    Collapse(String, Collapse),
    /// The means of consecutive batches are correlated, most of all in this metric.
    CorrelatedBatches { metric: String, correlation: f64 },
}

impl StudyWarning {
    pub(super) fn all(study: &RankedStudy<'_>, changes: &[FileChanges]) -> Vec<Self> {
        let conditions: CompactSet<_> = changes.iter().flat_map(FileChanges::conditions).collect();
        let mut warnings =
            Vec::from_iter((!conditions.is_empty()).then_some(Self::UnlikeFiles(conditions)));
        if let Some((collapse, ranking)) = study.context.collapse.zip(study.sole_ranking()) {
            warnings.push(Self::Collapse(study.name(&ranking.group, collapse.member), collapse));
        }
        let correlations = study
            .table
            .findings
            .iter()
            .filter_map(|finding| Some((finding.at[2], finding.correlation?)));
        let significant = correlations.filter(|(_, correlation)| correlation.is_told);
        if let Some((metric, correlation)) =
            significant.max_by(|(_, first), (_, second)| first.value.total_cmp(&second.value))
        {
            let metric = study.table.plan.metrics[metric].name.clone();
            warnings.push(Self::CorrelatedBatches { metric, correlation: correlation.value });
        }
        warnings
    }
}

impl fmt::Display for StudyWarning {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::UnlikeFiles(conditions) => {
                f.write_str(&describe_conditions(conditions).unwrap_or_default())
            }
            Self::Collapse(name, collapse) => write!(
                f,
                "{name} collapses in some runs: {} faxes do not arrive, usually {}.",
                Number::count(collapse.missing),
                Number::count(collapse.usually_missing)
            ),
            Self::CorrelatedBatches { metric, correlation } => write!(
                f,
                "Consecutive batches are correlated, by {correlation:.2} in {metric}, so the confidence intervals are \
                 too narrow; use longer runs or fewer batches."
            ),
        }
    }
}

/// Returns the next step that repeats the worst run that has collapsed, if any has.
pub(super) fn repeat_collapse(study: &RankedStudy<'_>) -> Option<String> {
    let Collapse { member, replication, .. } = study.context.collapse?;
    let variation = &study.table.plan.variations[member.variation];
    let files = &study.context.files;
    let (_, path) =
        files.iter().find(|(name, _)| variation.file() == Some(name)).or(files.first())?;
    let mut command = format!(
        "{} {} --policy {} --seed {replication}",
        format::command("run"),
        format::path_argument(path),
        shell_quote(&study.policy_name(member))
    );
    let options = variation.set.iter().skip(usize::from(variation.file().is_some()));
    for option in options.filter(|option| !option.starts_with("policy=")) {
        command = format!("{command} --set {}", shell_quote(option));
    }
    Some(format!("`{command}` repeats the worst run."))
}
