//! The results in a folder of `faxsim failover` that has no printed answer. Up to model revision 9 they are in
//! `failover.json`. The `summary.json` of later revisions has the same fields in today's words.

use std::fmt::Write as _;
use std::fs;
use std::path::Path;

use serde::Deserialize;

use super::{Ending, SavedAnswer};
use crate::migrate::folder::{FLAT_FAILOVER_JSON, is_flat};
use crate::migrate::words::upgrade_policy;
use crate::record::sizing::TargetVerdict;
use crate::report::file_names::SUMMARY_JSON_FILE;
use crate::report::format;
use crate::report::model::Table;

const HEADINGS: [&str; 11] = [
    "failure",
    "undelivered",
    "late",
    "lost",
    "duplicates",
    "unfinished",
    "peak backlog",
    "downtime",
    "recovery",
    "targets",
    "",
];

/// The `failover.json` of a finished analysis.
pub(super) struct FailoverResults {
    /// The file as it was saved.
    json: String,
    document: Document,
}

#[derive(Deserialize)]
struct Document {
    verdict: Option<String>,
    replications: u32,
    #[serde(flatten)]
    first_policy: PolicyResults,
    /// Empty if there is only one.
    #[serde(default)]
    policies: Vec<PolicyResults>,
    #[serde(default)]
    assumed_redundant: Vec<String>,
    #[serde(default)]
    comparisons: Vec<FileComparison>,
    proposal: Option<Proposal>,
    #[serde(default)]
    warnings: Vec<String>,
}

#[derive(Deserialize)]
struct PolicyResults {
    #[serde(alias = "rules")]
    policy: String,
    baseline: Harm,
    failures: Vec<Failure>,
}

#[derive(Deserialize)]
struct Failure {
    part: String,
    #[serde(flatten)]
    harm: Harm,
    remedies: Option<Vec<Remedy>>,
}

#[derive(Deserialize)]
struct Remedy {
    remedy: String,
    #[serde(flatten)]
    harm: Harm,
}

/// The means over the runs of one case.
#[derive(Deserialize)]
struct Harm {
    #[serde(alias = "missed")]
    undelivered: Option<f64>,
    late: Option<f64>,
    lost: Option<f64>,
    #[serde(alias = "duplicated")]
    duplicates: Option<f64>,
    unfinished: Option<f64>,
    peak_backlog: Option<f64>,
    downtime_s: Option<f64>,
    recovery_s: Option<f64>,
    verdict: Option<String>,
    #[serde(default)]
    single_point: bool,
}

#[derive(Deserialize)]
struct FileComparison {
    baseline: String,
    file: String,
    failures: Vec<FailureChange>,
}

#[derive(Deserialize)]
struct FailureChange {
    parts: Vec<String>,
    change: String,
    before: Option<Harm>,
    after: Option<Harm>,
}

#[derive(Deserialize)]
struct Proposal {
    summary: String,
    changes: Vec<ProposedChange>,
    remarks: Vec<String>,
}

#[derive(Deserialize)]
struct ProposedChange {
    description: String,
    reason: Option<String>,
}

impl FailoverResults {
    /// Returns `None` if `folder` has no valid file.
    pub(super) fn read(folder: &Path) -> Option<Self> {
        let file = if is_flat(folder) { FLAT_FAILOVER_JSON } else { SUMMARY_JSON_FILE };
        let json = fs::read_to_string(folder.join(file)).ok()?;
        let document = serde_json::from_str(&json).ok()?;
        Some(Self { json, document })
    }

    pub(super) fn into_answer(self) -> SavedAnswer {
        SavedAnswer {
            text: self.to_text(),
            ending: Ending::Judged(self.verdict()),
            json: self.json,
            csv: None,
        }
    }

    /// Returns `None` if the targets covered no traffic.
    fn verdict(&self) -> Option<TargetVerdict> {
        Some(match self.document.verdict.as_deref()? {
            "met" => TargetVerdict::Yes,
            "missed" => TargetVerdict::No,
            _ => TargetVerdict::Undecided,
        })
    }

    fn to_text(&self) -> String {
        let document = &self.document;
        let mut sections = Vec::new();
        if document.policies.is_empty() {
            sections.push(document.first_policy.to_text(document.replications));
        }
        for policy in &document.policies {
            sections.push(policy.to_text(document.replications));
        }
        if !document.assumed_redundant.is_empty() {
            sections
                .push(format!("Assumed redundant: {}.\n", document.assumed_redundant.join(", ")));
        }
        sections.extend(document.comparisons.iter().map(FileComparison::to_text));
        sections.extend(document.proposal.iter().map(Proposal::to_text));
        sections.extend(document.warnings.iter().map(|warning| format::warning(warning) + "\n"));
        sections.push("`--format json` has all results, with intervals and targets.\n".to_owned());
        sections.join("\n")
    }
}

impl PolicyResults {
    fn to_text(&self, replications: u32) -> String {
        let mut rows = vec![self.baseline.to_row("none")];
        for failure in &self.failures {
            rows.push(failure.harm.to_row(&failure.part));
            for remedy in failure.remedies.iter().flatten() {
                rows.push(remedy.harm.to_row(&format!("  with {}", remedy.remedy)));
            }
        }
        let policy = upgrade_policy(&self.policy);
        format!("Policy {policy}, means of {replications} runs:\n{}", harm_table(rows))
    }
}

impl Harm {
    fn to_row(&self, name: &str) -> Vec<String> {
        let counts = [
            self.undelivered,
            self.late,
            self.lost,
            self.duplicates,
            self.unfinished,
            self.peak_backlog,
        ];
        let mut row = vec![name.to_owned()];
        row.extend(counts.map(|count| count.map_or_default(format::mean)));
        for seconds in [self.downtime_s, self.recovery_s] {
            row.push(seconds.map_or_default(format::span));
        }
        row.push(self.verdict.clone().unwrap_or_default());
        row.push(if self.single_point { "single point of failure" } else { "" }.to_owned());
        row
    }
}

impl FileComparison {
    fn to_text(&self) -> String {
        let mut rows = Vec::new();
        for FailureChange { parts, change, before, after } in &self.failures {
            let failure = if parts.is_empty() { "none".to_owned() } else { parts.join(" + ") };
            rows.push(vec![format!("{failure}: {change}")]);
            rows.extend(before.iter().map(|harm| harm.to_row(&format!("  {}", self.baseline))));
            rows.extend(after.iter().map(|harm| harm.to_row(&format!("  {}", self.file))));
        }
        format!("{} against {}:\n{}", self.file, self.baseline, harm_table(rows))
    }
}

impl Proposal {
    fn to_text(&self) -> String {
        let mut text = format!("Saved proposal: {}.\n", self.summary);
        for ProposedChange { description, reason } in &self.changes {
            let _ = writeln!(text, "  {description}");
            if let Some(reason) = reason {
                let _ = writeln!(text, "    {reason}");
            }
        }
        for remark in &self.remarks {
            let _ = writeln!(text, "  {remark}");
        }
        text
    }
}

fn harm_table(rows: Vec<Vec<String>>) -> String {
    let table = Table::new(HEADINGS).with_rows(rows);
    table.render_list(usize::MAX)
}
