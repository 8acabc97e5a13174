//! Formats the results of `faxsim test` and `faxsim compare` for GitHub Actions: annotations (workflow commands
//! that mark a line in a file) and a Markdown job summary.

use std::fmt::Write as _;

use super::format::escape_xml;
use crate::record::verdict::{CheckRecord, CheckVerdict};

/// The number of error annotations that GitHub shows per step.
const MAX_ANNOTATIONS: usize = 10;

/// Maximum number of check reports in a job summary. GitHub limits the summary to 1 MiB.
const MAX_REPORTS: usize = 50;

/// Returns the checks that did not pass, which include the inconclusive ones.
fn failing_checks(checks: &[CheckRecord]) -> Vec<&CheckRecord> {
    checks.iter().filter(|check| check.verdict != CheckVerdict::Passed).collect()
}

/// Returns one annotation line per check that did not pass. If there are more than GitHub shows,
/// the last annotation counts the rest.
pub(crate) fn annotations(checks: &[CheckRecord]) -> String {
    let failing = failing_checks(checks);
    if failing.len() <= MAX_ANNOTATIONS {
        return failing.into_iter().map(annotation).collect();
    }
    let (shown, others) = failing.split_at(MAX_ANNOTATIONS - 1);
    let omitted_count = others.len();
    shown.iter().map(|check| annotation(check)).collect::<String>()
        + &format!(
            "::error title=and {omitted_count} more::{omitted_count} more checks did not pass\n"
        )
}

fn annotation(check: &CheckRecord) -> String {
    let CheckRecord { file, line, name, verdict, report, .. } = check;
    let file = escape_property(file);
    let line = line.unwrap_or(1);
    let title = escape_property(&format!("{}: {name}", verdict.word()));
    format!("::error file={file},line={line},title={title}::{}\n", escape_data(report.trim_end()))
}

/// Returns the summary of the GitHub Actions job: `totals` as its heading, then the reports of the
/// first 50 checks that did not pass.
pub(crate) fn summary(checks: &[CheckRecord], totals: &str) -> String {
    let failing = failing_checks(checks);
    let mut text = format!("### faxsim test: {totals}\n\n");
    for CheckRecord { file, line, name, verdict, seen: observed, report, .. } in
        failing.iter().take(MAX_REPORTS)
    {
        let line = line.map_or(String::new(), |line| format!(":{line}"));
        let [location, name, observed, report] =
            [&format!("{file}{line}"), name, observed, report].map(|text| escape_xml(text));
        let verdict = verdict.word();
        write!(
            text,
            "<details><summary>{verdict} <code>{location}</code> {name}: {observed}</summary>\n\n\
             <pre>{report}</pre>\n\n</details>\n\n"
        )
        .expect("writing to a String cannot fail");
    }
    if failing.len() > MAX_REPORTS {
        let omitted_count = failing.len() - MAX_REPORTS;
        writeln!(text, "{omitted_count} more checks did not pass.\n")
            .expect("writing to a String cannot fail");
    }
    text
}

/// Returns the job summary of a comparison, with the message of its `failure`, which may be empty.
#[cfg(feature = "cli")]
pub(crate) fn study_summary(report: &super::model::Report, failure: &str) -> String {
    const WIDTH: usize = 110;
    let outcome = if failure.is_empty() { "" } else { " did not pass" };
    let screen = super::screen::Screen { width: WIDTH, shows_all: false, page: None };
    let body = screen.render(&super::model::Report { verdict: String::new(), ..report.clone() });
    let body = anstream::adapter::strip_str(&body).to_string() + failure;
    format!(
        "<h3>faxsim compare{outcome}: {}</h3>\n\n<pre>{}</pre>\n\n",
        escape_xml(&report.verdict),
        escape_xml(body.trim())
    )
}

/// Returns the annotation for a warning that concerns no file.
#[cfg(feature = "cli")]
pub(crate) fn warning_annotation(warning: &str) -> String {
    format!("::warning::{}\n", escape_data(warning))
}

/// Escapes the message of a workflow command, which must fit on one line.
fn escape_data(text: &str) -> String {
    text.replace('%', "%25").replace('\r', "%0D").replace('\n', "%0A")
}

/// Escapes a property value of a workflow command, which a comma or colon would end.
fn escape_property(text: &str) -> String {
    escape_data(text).replace(':', "%3A").replace(',', "%2C")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(verdict: CheckVerdict) -> CheckRecord {
        CheckRecord {
            file: "a, b.toml".to_owned(),
            line: Some(7),
            name: "lost == 0".to_owned(),
            verdict,
            seen: "1 <b>".to_owned(),
            report: "100 %\nlost\n".to_owned(),
            exact: None,
        }
    }

    #[test]
    fn only_failing_checks_get_a_one_line_annotation() {
        assert_eq!(
            annotations(&[check(CheckVerdict::Passed), check(CheckVerdict::Failed)]),
            "::error file=a%2C b.toml,line=7,title=FAIL%3A lost == 0::100 %25%0Alost\n"
        );
    }

    #[test]
    fn annotations_are_capped_at_the_github_limit() {
        for (failing_count, suffix) in [(10, "lost"), (11, "2 more checks did not pass")] {
            let text = annotations(&vec![check(CheckVerdict::Failed); failing_count]);
            assert_eq!(text.lines().count(), 10);
            assert!(text.ends_with(&format!("{suffix}\n")), "{text}");
        }
    }

    #[test]
    fn summary_contains_escaped_reports_of_failing_checks() {
        let text = summary(
            &[check(CheckVerdict::Passed), check(CheckVerdict::Failed)],
            "1 passed, 1 failed",
        );
        let expected = "### faxsim test: 1 passed, 1 failed\n\n<details><summary>FAIL \
                        <code>a, b.toml:7</code> lost == 0: 1 &lt;b&gt;</summary>\n\n\
                        <pre>100 %\nlost\n</pre>\n\n</details>\n\n";
        assert_eq!(text, expected);
    }
}
