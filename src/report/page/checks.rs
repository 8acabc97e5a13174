//! The report of the checks that `faxsim test` runs on scenarios: the checks that did not pass, the
//! agreement of simulated means with exact values from theory, and a list of all checks.

use std::io::Write;

use maud::{Html, html};

use super::{
    collapsible, page_header, provenance, render_figure, render_page, sequence_chart, status_icon,
};
use crate::base::ordering::StableSort as _;
use crate::base::words::{by_count, pluralise};
use crate::record::verdict::{CheckRecord, CheckVerdict, ExactComparison};
use crate::report::csv::text_cell;
use crate::report::figure::{Figure, deviations};
use crate::report::origin::Command;

/// The name of the CSV file with all checks.
pub(crate) const CHECKS_FILE: &str = "data/checks.csv";

/// The name of the CSV file with the exact values.
pub(crate) const EXACT_VALUES_FILE: &str = "data/exact-values.csv";

/// A sequence chart that explains a failed check. It shows either a run that differs from its
/// golden record (the stored result of an earlier run), or a fax that violates an expectation (an
/// assertion in the scenario file).
#[derive(Clone, Debug)]
pub(crate) struct FailureChart {
    /// The full name of the first check that the run did not pass.
    pub check: String,
    /// The chart as SVG.
    pub svg: String,
    /// The name of the SVG file.
    pub file: String,
}

/// Writes all `checks` as CSV.
pub(crate) fn csv(checks: &[CheckRecord], out: impl Write) -> csv::Result<()> {
    let mut out = csv::Writer::from_writer(out);
    out.write_record(["file", "line", "check", "verdict", "seen"])?;
    for CheckRecord { file, line, name, verdict, seen, .. } in checks {
        let line = line.map_or(String::new(), |line| line.to_string());
        out.write_record([file, &line, name, verdict.word(), seen].map(text_cell))?;
    }
    Ok(out.flush()?)
}

/// Returns the checks that compare a mean with an exact value.
fn with_exact(checks: &[CheckRecord]) -> impl Iterator<Item = (&CheckRecord, ExactComparison)> {
    checks.iter().filter_map(|check| Some((check, check.exact?)))
}

/// Writes each exact value, with the observed mean and its confidence interval, as CSV.
pub(crate) fn write_exact_values_csv(checks: &[CheckRecord], out: impl Write) -> csv::Result<()> {
    let mut out = csv::Writer::from_writer(out);
    out.write_record(["file", "check", "exact", "seen", "low", "high"])?;
    for (CheckRecord { file, name, .. }, exact) in with_exact(checks) {
        let ExactComparison { value, mean, low, high, .. } = exact;
        let [value, mean, low, high] = [value, mean, low, high].map(|it| it.to_string());
        out.write_record([text_cell(file), text_cell(name), value, mean, low, high])?;
    }
    Ok(out.flush()?)
}

/// Returns a figure of how far the simulated means deviate from their exact values, measured in
/// half-widths of the confidence interval. The list is empty if no check has both an exact value
/// and an interval of non-zero width.
pub(crate) fn figures(checks: &[CheckRecord]) -> Vec<Figure> {
    let deviations: Vec<_> = with_exact(checks).filter_map(|(_, it)| it.distance()).collect();
    if deviations.is_empty() {
        return Vec::new();
    }
    vec![Figure {
        name: "exact-values".to_owned(),
        title: "Agreement with exact values".to_owned(),
        reading: "Each dot is the simulated mean minus the exact value, in half-widths of the 99\u{a0}% confidence \
            interval, sorted by size. About one in a hundred is expected to lie outside the interval.",
        svg: deviations::draw(
            "Deviation of means from exact values, in confidence interval half-widths",
            &format!(
                "{}, sorted by deviation",
                pluralise(deviations.len() as u64, "exact value", "exact values")
            ),
            &deviations,
        ),
        values: EXACT_VALUES_FILE,
    }]
}

/// How many of the checks that did not pass are shown in full. The rest are collapsed.
const MAX_EXPANDED: usize = 3;

/// Renders the page. `summary` is a line of totals, and `files` are the names of the files written
/// beside the page.
pub(crate) fn html(
    checks: &[CheckRecord],
    summary: &str,
    (charts, figures): (&[FailureChart], &[Figure]),
    (command, files): (&Command, &[&str]),
) -> String {
    let by_file: Vec<_> = checks.chunk_by(|a, b| a.file == b.file).collect();
    let mut not_passed: Vec<_> =
        checks.iter().filter(|check| check.verdict != CheckVerdict::Passed).collect();
    // List the most severe verdicts first, so that failures precede inconclusive checks.
    not_passed.stable_sort_by_key(|check| std::cmp::Reverse(check.verdict));
    let [headline, lead] = summarise(checks.len(), &not_passed);
    let scenario_count_text = pluralise(by_file.len() as u64, "scenario", "scenarios");
    let context_line = html! { b { "Checks" } span { (scenario_count_text) } span { (summary) } };
    let chart_of =
        |check: &CheckRecord| charts.iter().find(|chart| chart.check == check.full_name());
    let (expanded, collapsed) = not_passed.split_at(not_passed.len().min(MAX_EXPANDED));
    let body = html! {
        (page_header(&context_line, &headline, &lead, &[]))
        @for check in expanded { section { (render_failure(check, chart_of(check))) } }
        section {
            @for check in collapsed {
                (collapsible(&format!("{} {}: {}", check.verdict.word(), check.file, check.name), &check.seen, &render_failure(check, chart_of(check))))
            }
        }
        @for figure in figures { (render_figure(figure)) }
        section {
            (collapsible("All checks", "by scenario", &html! {
                p.pale { a href=(CHECKS_FILE) { "CSV" } }
                @for file_checks in by_file { (render_scenario_checks(file_checks)) }
            }))
            (collapsible("How to reproduce", "and data files", &provenance(command, files, &html! {})))
        }
    };
    render_page(&format!("Checks: {summary}"), &body)
}

/// Returns the page's headline and lead sentence: how many checks did not pass, and the observation
/// for the first of them.
fn summarise(total: usize, not_passed: &[&CheckRecord]) -> [String; 2] {
    let Some(first) = not_passed.first() else {
        let headline = if total == 1 {
            "The check passed.".to_owned()
        } else {
            format!("All {total} checks passed.")
        };
        return [headline, String::new()];
    };
    // Verdicts are ordered by severity. The only one above `Failed` is for a check whose file is
    // invalid, so such checks count as failed too.
    let failed = not_passed.iter().filter(|it| it.verdict >= CheckVerdict::Failed).count();
    let noun = by_count(total, "check", "checks");
    let headline = match (failed, not_passed.len()) {
        (0, undecided) => format!("{undecided} of {total} {noun} could not be decided."),
        (failed, _) => format!("{failed} of {total} {noun} failed."),
    };
    [
        headline,
        format!("{}: {}. Observed: {}.", first.file, first.name, first.seen.trim_end_matches('.')),
    ]
}

/// Renders the details of a check that did not pass, with its sequence chart if there is one.
fn render_failure(check: &CheckRecord, chart: Option<&FailureChart>) -> Html {
    let line_suffix = check.line.map_or_else(String::new, |line| format!(":{line}"));
    let caption = format!("{}{line_suffix}. Observed: {}.", check.file, check.seen);
    let heading = format!("{} {}", check.verdict.word(), check.name);
    html! {
        @match chart {
            Some(FailureChart { svg, file, .. }) => (sequence_chart(svg, &heading, &caption, &[file])),
            None => { h2 { (heading) } p { (caption) } }
        }
        details open[chart.is_none()] { summary { "Details" } pre { (check.report) } }
    }
}

/// Renders the table of one scenario's checks.
fn render_scenario_checks(checks: &[CheckRecord]) -> Html {
    let passed = checks.iter().filter(|check| check.verdict == CheckVerdict::Passed).count();
    html! {
        details {
            summary { (status_icon(passed == checks.len())) " " (checks[0].file) ": " (passed) " of " (checks.len()) " passed" }
            div.wide { table {
                thead { tr { th { "check" } th { "verdict" } th { "observed" } } }
                tbody { @for check in checks { tr {
                    td { (&check.name) }
                    td class=[(check.verdict != CheckVerdict::Passed).then_some("sign bad")] { (check.verdict.word()) }
                    td { (check.seen) }
                } } }
            } }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn summary_counts_undecided_checks_only_if_none_failed() {
        let check = |verdict| CheckRecord {
            file: "office.toml".to_owned(),
            line: None,
            name: "lost == 0".to_owned(),
            verdict,
            seen: "3".to_owned(),
            report: String::new(),
            exact: None,
        };
        let [failed, undecided] = [CheckVerdict::Failed, CheckVerdict::Undecided].map(check);
        assert_eq!(summarise(7, &[]), ["All 7 checks passed.", ""]);
        let lead = "office.toml: lost == 0. Observed: 3.";
        assert_eq!(summarise(7, &[&failed, &undecided]), ["1 of 7 checks failed.", lead]);
        assert_eq!(summarise(7, &[&undecided]), ["1 of 7 checks could not be decided.", lead]);
    }
}
