//! The report of the checks that `faxsim test` runs on scenarios: the checks that did not pass, the
//! agreement of simulated means with exact values from theory, and a list of all checks.

use std::io::Write;

use maud::html;

use super::{render, reproduction};
use crate::base::ordering::StableSort as _;
use crate::base::words::{by_count, pluralise};
use crate::record::verdict::{CheckRecord, CheckVerdict, ExactComparison};
use crate::report::csv::text_cell;
use crate::report::figure::Size;
use crate::report::figure::deviations;
use crate::report::model::{Block, Cell, Chart, PlottedValue, Report, Table, Tone, Unit, Width};
use crate::report::origin::Command;

/// The name of the CSV file with all checks.
pub(crate) const CHECKS_FILE: &str = "data/checks.csv";

/// The name of the CSV file with the exact values.
pub(crate) const EXACT_VALUES_FILE: &str = "data/exact-values.csv";

/// How many of the checks that did not pass are shown in full. The rest are folded.
const MAX_EXPANDED: usize = 3;

/// A sequence chart that explains a failed check: a counterexample, a run that differs from its golden
/// record, or a fax that violates an expectation.
#[derive(Clone, Debug)]
pub(crate) struct FailureChart {
    /// The index of the check.
    pub(crate) check: usize,
    pub(crate) svg: String,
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

/// Returns the chart of how far the simulated means deviate from their exact values, unless no check has
/// both an exact value and an interval of non-zero width.
fn deviations_chart(checks: &[CheckRecord]) -> Option<Chart> {
    let mut values = Vec::new();
    for (check, exact) in with_exact(checks) {
        let distance = exact.distance();
        values.extend(
            distance.map(|value| PlottedValue::new(&check.file, &check.name, value, Unit::INDEX)),
        );
    }
    values.first()?;
    let count = pluralise(values.len() as u64, "exact value", "exact values");
    let drawing = deviations::draw(
        "Agreement with exact values",
        &format!("{count}, sorted by deviation"),
        values,
    );
    Some(Chart::of_svg("exact-values", drawing, Width::Full, Size::SCREEN).with_caption(
        "Each dot is the simulated mean minus the exact value, in half-widths of the 99\u{a0}% confidence \
         interval. About one in a hundred is expected to lie outside the interval.",
    ))
}

/// `totals` counts the checks with each verdict.
pub(crate) fn report(checks: &[CheckRecord], totals: &str, charts: &[FailureChart]) -> Report {
    let by_file: Vec<_> = checks.chunk_by(|a, b| a.file == b.file).collect();
    let mut not_passed: Vec<_> = checks.iter().enumerate().collect();
    not_passed.retain(|(_, check)| check.verdict != CheckVerdict::Passed);
    // Failures precede inconclusive checks.
    not_passed.stable_sort_by_key(|(_, check)| std::cmp::Reverse(check.verdict));
    let mut report = Report {
        verdict: verdict(checks),
        context: format!("{}: {totals}", pluralise(by_file.len() as u64, "scenario", "scenarios")),
        ..Report::default()
    };
    if !not_passed.is_empty() {
        let mut table = table_of_checks("");
        for (_, check) in &not_passed {
            table.push(row(format!("{}: {}", location(check), check.name), check));
        }
        report.answer.push(table.into());
    }
    for (position, (index, check)) in not_passed.into_iter().enumerate() {
        let chart = charts.iter().position(|chart| chart.check == index);
        let title = format!("{} {}: {}", check.verdict.word(), location(check), check.name);
        let heading = match chart {
            Some(chart) => {
                let name = format!("run-{}", chart + 1);
                Chart::of_sequence(&name, &title, charts[chart].svg.clone()).into()
            }
            None => Block::Paragraph(title),
        };
        let blocks = [heading, Block::Command(check.report.clone())];
        if position < MAX_EXPANDED {
            report.answer.extend(blocks);
        } else {
            report.add_details("Further checks that did not pass", blocks);
        }
    }
    report.answer.extend(deviations_chart(checks).map(Block::from));
    report.add_details("All checks", by_file.into_iter().map(checks_of_scenario));
    report
}

/// Renders the page of `report`. `files` are those beside it.
pub(crate) fn html(mut report: Report, (command, files): (&Command, &[&str])) -> String {
    report.add_details("How to reproduce", reproduction(command, files));
    render::page(&report, &format!("Checks: {}", report.verdict), &html! {})
}

fn verdict(checks: &[CheckRecord]) -> String {
    let total = checks.len();
    let not_passed = checks.iter().filter(|check| check.verdict != CheckVerdict::Passed).count();
    // The only verdict above `Failed` is that of an invalid file, which counts as failed too.
    let failed = checks.iter().filter(|check| check.verdict >= CheckVerdict::Failed).count();
    let noun = by_count(total, "check", "checks");
    match (failed, not_passed) {
        (0, 0) if total == 1 => "The check passed.".to_owned(),
        (0, 0) => format!("All {total} checks passed."),
        (0, undecided) => format!("{undecided} of {total} {noun} could not be decided."),
        (failed, _) => format!("{failed} of {total} {noun} failed."),
    }
}

fn location(check: &CheckRecord) -> String {
    check.line.map_or_else(|| check.file.clone(), |line| format!("{}:{line}", check.file))
}

fn table_of_checks(caption: &str) -> Table {
    let headings = ["check", "verdict", "observed"];
    Table { caption: caption.to_owned(), text_columns: vec![1, 2], ..Table::new(headings) }
}

fn row(name: String, check: &CheckRecord) -> [Cell; 3] {
    let tone = if check.verdict == CheckVerdict::Passed { Tone::Neutral } else { Tone::Bad };
    [name.into(), Cell::new(check.verdict.word(), tone), check.seen.as_str().into()]
}

fn checks_of_scenario(checks: &[CheckRecord]) -> Block {
    let passed = checks.iter().filter(|check| check.verdict == CheckVerdict::Passed).count();
    let mut table =
        table_of_checks(&format!("{}: {passed} of {} passed", checks[0].file, checks.len()));
    for check in checks {
        table.push(row(check.name.clone(), check));
    }
    Block::Log(table)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn verdict_counts_undecided_checks_only_if_none_failed() {
        let check = |verdict| CheckRecord {
            file: "office.toml".to_owned(),
            line: None,
            name: "lost == 0".to_owned(),
            verdict,
            seen: "3".to_owned(),
            report: String::new(),
            exact: None,
        };
        let checks = [
            CheckVerdict::Failed,
            CheckVerdict::Undecided,
            CheckVerdict::Passed,
            CheckVerdict::Passed,
        ]
        .map(check);
        assert_eq!(verdict(&checks), "1 of 4 checks failed.");
        assert_eq!(verdict(&checks[1..]), "1 of 3 checks could not be decided.");
        assert_eq!(verdict(&checks[2..]), "All 2 checks passed.");
    }
}
