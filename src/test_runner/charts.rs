//! Sequence charts of failed checks, for the report.

use super::cases::TestSuite;
use super::culprit::FailedRun;
use super::evaluate::Evidence;
use super::find::{GOLDEN_EXTENSION, LETTERS_EXTENSION, STORY_EXTENSION};
use super::{Host, TestError};
use crate::base::ordering::CompactSet;
use crate::node::systems::crash;
use crate::record::verdict::{CheckRecord, CheckVerdict};
use crate::report::page::checks as page;
use crate::trace::{ScenarioRun, chart_image};

/// Maximum number of charts in a report.
const MAX_CHARTS: usize = 20;

/// Renders sequence charts for failed checks, up to [`MAX_CHARTS`]. `evidence` has one entry per
/// check.
///
/// If the run differs from a golden record, the chart
/// shows the whole run, once per scenario file. Charts that would be empty or too large are
/// omitted.
pub(crate) fn failure_charts(
    host: &dyn Host,
    checks: &[CheckRecord],
    evidence: &[Option<Evidence>],
    suites: &[TestSuite],
) -> Result<Vec<page::FailureChart>, TestError> {
    let mut charts: Vec<page::FailureChart> = Vec::new();
    let mut charted_files = CompactSet::new();
    for (index, (check, evidence)) in checks.iter().zip(evidence).enumerate() {
        let Some(suite) = suites.iter().find(|it| it.file == check.file) else { continue };
        // A comparison with a stored file is named after that file's extension.
        let is_golden_check =
            [GOLDEN_EXTENSION, STORY_EXTENSION, LETTERS_EXTENSION].contains(&check.name.as_str());
        let svg = match evidence {
            _ if check.verdict != CheckVerdict::Failed || charts.len() == MAX_CHARTS => None,
            Some(Evidence::Chart(svg)) => Some(svg.clone()),
            &Some(Evidence::Fax { variant, seed, job }) => {
                FailedRun { host, suite, variant, seed }.chart(job)?
            }
            None if is_golden_check && charted_files.insert(&check.file) => {
                let run = ScenarioRun::new(suite.scenario(None), host);
                match crash::catch(|| chart_image::draw_svg(&run, None)) {
                    Ok(chart) => chart?.into_complete_text(),
                    Err(_) => None,
                }
            }
            None => None,
        };
        charts.extend(svg.map(|svg| page::FailureChart { check: index, svg }));
    }
    Ok(charts)
}
