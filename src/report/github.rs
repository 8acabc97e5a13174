//! What GitHub Actions shows of checks: annotations, which are lines that mark a place in a file, in the syntax of its
//! workflow commands, and a summary on the job's page, in Markdown. Never knows what was checked.

use std::fmt::Write as _;

use super::words::escaped;
use crate::record::verdict::{CheckRecord, CheckVerdict};

/// Errors that GitHub shows of one step.
const ANNOTATIONS: usize = 10;

/// Reports in a summary, which may not be larger than 1 MiB.
const REPORTS: usize = 50;

fn failing(checks: &[CheckRecord]) -> Vec<&CheckRecord> {
    checks.iter().filter(|check| check.verdict != CheckVerdict::Passed).collect()
}

/// An annotation for each check that did not pass, a line each. Where there are more than GitHub shows, the last one
/// says how many.
pub fn annotations(checks: &[CheckRecord]) -> String {
    let failing = failing(checks);
    if failing.len() <= ANNOTATIONS {
        return failing.into_iter().map(annotation).collect();
    }
    let (shown, others) = failing.split_at(ANNOTATIONS - 1);
    let others = others.len();
    shown.iter().map(|check| annotation(check)).collect::<String>()
        + &format!("::error title=and {others} more::{others} more checks did not pass\n")
}

fn annotation(check: &CheckRecord) -> String {
    let CheckRecord { file, line, name, verdict, report, .. } = check;
    let (file, line) = (property(file), line.unwrap_or(1));
    let title = property(&format!("{}: {name}", verdict.word()));
    format!("::error file={file},line={line},title={title}::{}\n", data(report.trim_end()))
}

/// The summary: how many checks ended how, as `sum` says, and all there is to say of those that did not pass.
pub fn summary(checks: &[CheckRecord], sum: &str) -> String {
    let failing = failing(checks);
    let mut text = format!("### faxsim test: {sum}\n\n");
    for CheckRecord { file, line, name, verdict, seen, report, .. } in failing.iter().take(REPORTS)
    {
        let line = line.map_or(String::new(), |line| format!(":{line}"));
        let [place, name, seen, report] =
            [&format!("{file}{line}"), name, seen, report].map(|text| escaped(text));
        let verdict = verdict.word();
        write!(
            text,
            "<details><summary>{verdict} <code>{place}</code> {name}: {seen}</summary>\n\n\
             <pre>{report}</pre>\n\n</details>\n\n"
        )
        .expect("there is memory");
    }
    if failing.len() > REPORTS {
        let others = failing.len() - REPORTS;
        writeln!(text, "{others} more checks did not pass.\n").expect("there is memory");
    }
    text
}

/// A message on one line.
fn data(text: &str) -> String {
    text.replace('%', "%25").replace('\r', "%0D").replace('\n', "%0A")
}

/// A property, which ends at a comma or colon.
fn property(text: &str) -> String {
    data(text).replace(':', "%3A").replace(',', "%2C")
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
    fn an_annotation_is_one_line_and_only_of_what_did_not_pass() {
        assert_eq!(
            annotations(&[check(CheckVerdict::Passed), check(CheckVerdict::Failed)]),
            "::error file=a%2C b.toml,line=7,title=FAIL%3A lost == 0::100 %25%0Alost\n"
        );
    }

    #[test]
    fn there_are_no_more_annotations_than_are_shown() {
        for (failing, said) in [(10, "lost"), (11, "2 more checks did not pass")] {
            let text = annotations(&vec![check(CheckVerdict::Failed); failing]);
            assert_eq!(text.lines().count(), 10);
            assert!(text.ends_with(&format!("{said}\n")), "{text}");
        }
    }

    #[test]
    fn a_summary_has_the_report_of_what_did_not_pass_as_text() {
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
