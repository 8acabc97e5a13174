//! The report of checks of scenarios: what did not pass, how near exact values were met, and all that was
//! looked at.

use std::io::Write;

use maud::{Markup, html};

use super::{chart, figure, folded, head, origin, page, sign};
use crate::ordering::StableSort as _;
use crate::record::verdict::{CheckRecord, CheckVerdict, ExactComparison};
use crate::report::figure::{Figure, agreements};
use crate::report::headline::counted;
use crate::report::origin::Command;

/// The file that has all checks.
pub const CHECKS: &str = "checks.csv";

/// The file that has the exact values.
pub const EXACT: &str = "exact-values.csv";

/// The sequence chart of a run that is not as it is recorded, or of the fax that shows why it is not as expected.
#[derive(Clone, Debug)]
pub struct Chart {
    /// The first check that it did not pass, by its full name.
    pub check: String,
    /// The chart as SVG.
    pub svg: String,
    /// The file that has it.
    pub file: String,
}

/// All checks.
pub fn csv(checks: &[CheckRecord], out: impl Write) -> csv::Result<()> {
    let mut out = csv::Writer::from_writer(out);
    out.write_record(["file", "line", "check", "verdict", "seen"])?;
    for CheckRecord { file, line, name, verdict, seen, .. } in checks {
        let line = line.map_or(String::new(), |line| line.to_string());
        out.write_record([file, &line, name, verdict.word(), seen])?;
    }
    Ok(out.flush()?)
}

/// Those that are about exact values.
fn with_exact(checks: &[CheckRecord]) -> impl Iterator<Item = (&CheckRecord, ExactComparison)> {
    checks.iter().filter_map(|check| Some((check, check.exact?)))
}

/// The exact values, and what was seen of each.
pub fn exact(checks: &[CheckRecord], out: impl Write) -> csv::Result<()> {
    let mut out = csv::Writer::from_writer(out);
    out.write_record(["file", "check", "exact", "seen", "low", "high"])?;
    for (CheckRecord { file, name, .. }, exact) in with_exact(checks) {
        let ExactComparison { value, mean, low, high, .. } = exact;
        let [value, mean, low, high] = [value, mean, low, high].map(|it| it.to_string());
        out.write_record([file, name, &value, &mean, &low, &high])?;
    }
    Ok(out.flush()?)
}

/// The figures.
pub fn figures(checks: &[CheckRecord]) -> Vec<Figure> {
    let distances: Vec<_> = with_exact(checks).filter_map(|(_, it)| it.distance()).collect();
    if distances.is_empty() {
        return Vec::new();
    }
    vec![Figure {
        name: "exact-values".to_owned(),
        title: "Agreement with exact values".to_owned(),
        reading: "Each dot is the simulated mean minus the exact value, in half-widths of the 99\u{a0}% confidence \
            interval, sorted by size. About one in a hundred is expected to lie outside the interval.",
        svg: agreements::draw(
            "Deviation of means from exact values, in confidence interval half-widths",
            &format!(
                "{}, sorted by deviation",
                counted(distances.len() as u64, "exact value", "exact values")
            ),
            &distances,
        ),
        values: EXACT,
    }]
}

/// Checks that are shown at once, at most.
const SHOWN: usize = 3;

/// The page.
pub fn html(
    checks: &[CheckRecord],
    sum: &str,
    (charts, figures): (&[Chart], &[Figure]),
    (command, files): (&Command, &[&str]),
) -> String {
    let of_files: Vec<_> = checks.chunk_by(|one, other| one.file == other.file).collect();
    let mut not_passed: Vec<_> =
        checks.iter().filter(|check| check.verdict != CheckVerdict::Passed).collect();
    // What is wrong comes before what could not be judged.
    not_passed.stable_sort_by_key(|check| std::cmp::Reverse(check.verdict));
    let [result, first] = said(checks.len(), &not_passed);
    let scenarios = counted(of_files.len() as u64, "scenario", "scenarios");
    let about = html! { b { "Checks" } span { (scenarios) } span { (sum) } };
    let chart_of = |check: &CheckRecord| charts.iter().find(|it| it.check == check.full_name());
    let (shown, others) = not_passed.split_at(not_passed.len().min(SHOWN));
    let body = html! {
        (head(&about, &result, &first, &[]))
        @for check in shown { section { (told(check, chart_of(check))) } }
        section {
            @for check in others {
                (folded(&format!("{} {}", check.verdict.word(), check.full_name()), &check.seen, &told(check, chart_of(check))))
            }
        }
        @for it in figures { (figure(it)) }
        section {
            (folded("All checks", "by scenario", &html! {
                p.pale { a href=(CHECKS) { "CSV" } }
                @for of_file in of_files { (of_one(of_file)) }
            }))
            (folded("How to reproduce", "and data files", &origin(command, files, &html! {})))
        }
    };
    page(&format!("Checks: {sum}"), &body)
}

/// How many checks did not pass, and what was seen of the first.
fn said(all: usize, not_passed: &[&CheckRecord]) -> [String; 2] {
    let Some(first) = not_passed.first() else {
        let result = if all == 1 {
            "The check passed.".to_owned()
        } else {
            format!("All {all} checks passed.")
        };
        return [result, String::new()];
    };
    let failed = not_passed.iter().filter(|it| it.verdict >= CheckVerdict::Failed).count();
    let checks = if all == 1 { "check" } else { "checks" };
    let result = match (failed, not_passed.len()) {
        (0, open) => format!("{open} of {all} {checks} could not be decided."),
        (failed, _) => format!("{failed} of {all} {checks} failed."),
    };
    [
        result,
        format!("{}: {}. Observed: {}.", first.file, first.name, first.seen.trim_end_matches('.')),
    ]
}

/// Details of a check that did not pass: a picture of what happened where there is one.
fn told(check: &CheckRecord, drawn: Option<&Chart>) -> Markup {
    let line = check.line.map_or_else(String::new, |line| format!(":{line}"));
    let place = format!("{}{line}. Observed: {}.", check.file, check.seen);
    let heading = format!("{} {}", check.verdict.word(), check.name);
    html! {
        @match drawn {
            Some(Chart { svg, file, .. }) => (chart(svg, &heading, &place, &[file])),
            None => { h2 { (heading) } p { (place) } }
        }
        details open[drawn.is_none()] { summary { "Details" } pre { (check.report) } }
    }
}

/// The checks of a scenario.
fn of_one(checks: &[CheckRecord]) -> Markup {
    let passed = checks.iter().filter(|check| check.verdict == CheckVerdict::Passed).count();
    html! {
        details {
            summary { (sign(passed == checks.len())) " " (checks[0].file) ": " (passed) " of " (checks.len()) " passed" }
            div.wide { table {
                thead { tr { th { "check" } th { "verdict" } th { "observed" } } }
                tbody { @for check in checks { tr {
                    td { (check.name) }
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
    fn what_failed_is_said_and_what_is_not_judged_only_where_nothing_failed() {
        let check = |verdict| CheckRecord {
            file: "office.toml".to_owned(),
            line: None,
            name: "lost == 0".to_owned(),
            verdict,
            seen: "3".to_owned(),
            report: String::new(),
            exact: None,
        };
        let [failed, open] = [CheckVerdict::Failed, CheckVerdict::Undecided].map(check);
        assert_eq!(said(7, &[]), ["All 7 checks passed.", ""]);
        let seen = "office.toml: lost == 0. Observed: 3.";
        assert_eq!(said(7, &[&failed, &open]), ["1 of 7 checks failed.", seen]);
        assert_eq!(said(7, &[&open]), ["1 of 7 checks could not be decided.", seen]);
    }
}
