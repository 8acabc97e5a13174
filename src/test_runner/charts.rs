//! Sequence charts of failed checks, for the report.

use std::collections::BTreeSet;

use super::cases::Subject;
use super::fax::Wrong;
use super::find::{GOLDEN, LETTERS, STORY};
use super::judge::Fax;
use super::{Host, TestError};
use crate::record::verdict::{CheckRecord, CheckVerdict};
use crate::report::page::checks as page;
use crate::trace::{ScenarioRun, chart_image};

/// Charts in a report, at most.
const CHARTS: usize = 20;

/// Sequence charts of what did not pass: of a run that is not as its first record has it, or of the fax that shows why it
/// is not as expected; but of those that are too large to be drawn.
pub(crate) fn charts(
    host: &dyn Host,
    checks: &[CheckRecord],
    faxes: &[Option<Fax>],
    subjects: &[Subject],
) -> Result<Vec<page::FailureChart>, TestError> {
    let mut charts: Vec<page::FailureChart> = Vec::new();
    let mut drawn = BTreeSet::new();
    for (check, fax) in checks.iter().zip(faxes) {
        let Some(subject) = subjects.iter().find(|it| it.file == check.file) else { continue };
        let is_record = [GOLDEN, STORY, LETTERS].contains(&check.name.as_str());
        let svg = match *fax {
            _ if check.verdict != CheckVerdict::Failed || charts.len() == CHARTS => None,
            Some((variant, seed, job)) => Wrong { host, subject, variant, seed }.chart(job)?,
            None if is_record && drawn.insert(&check.file) => {
                chart_image::draw_svg(&ScenarioRun::new(subject.scenario(None), host), None)?
                    .into_complete_text()
            }
            None => None,
        };
        if let Some(svg) = svg {
            let file = format!("run-{}.svg", charts.len() + 1);
            charts.push(page::FailureChart { check: check.full_name(), svg, file });
        }
    }
    Ok(charts)
}
