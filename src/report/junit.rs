//! Formats the check results of `faxsim test` as JUnit XML for CI servers, with one test suite per
//! file. JUnit XML has several schemas; the output follows the strictest, `junit-10.xsd` of the
//! Jenkins xUnit plugin. The output is deterministic except for the timings.

use std::fmt::{self, Write as _};
use std::path::{Component, Path};
use std::time::Duration;

use super::format;
use crate::record::verdict::{CheckRecord, CheckVerdict};

/// Renders the report, with `times` as the duration of each check.
pub(crate) fn xml_with_times(
    checks: &[CheckRecord],
    times: &[Duration],
) -> Result<String, fmt::Error> {
    let mut out = "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n".to_owned();
    writeln!(
        out,
        "<testsuites name=\"faxsim test\" {}{}>",
        count_attributes(checks),
        time_attribute(times)
    )?;
    let mut remaining_times = times;
    for suite in checks.chunk_by(|a, b| a.file == b.file) {
        let file = escape_attribute(&suite[0].file);
        let (suite_times, rest) = remaining_times.split_at(suite.len().min(remaining_times.len()));
        remaining_times = rest;
        let counts = count_attributes(suite);
        let time = time_attribute(suite_times);
        writeln!(
            out,
            "    <testsuite name=\"{file}\" file=\"{file}\" skipped=\"0\" {counts}{time}>"
        )?;
        for (index, check) in suite.iter().enumerate() {
            let case_time = suite_times.get(index..=index).unwrap_or_default();
            write_test_case(check, case_time, &mut out)?;
        }
        out += "    </testsuite>\n";
    }
    out += "</testsuites>\n";
    Ok(out)
}

/// Returns a `time` attribute with the sum of `times` in seconds, or an empty string if there are
/// none.
fn time_attribute(times: &[Duration]) -> String {
    let sum: Duration = times.iter().sum();
    if times.is_empty() { String::new() } else { format!(" time=\"{:.3}\"", sum.as_secs_f64()) }
}

/// Writes the `testcase` element of `check`. `times` holds its duration, or is empty if there are
/// no timings.
fn write_test_case(check: &CheckRecord, times: &[Duration], out: &mut String) -> fmt::Result {
    let [name, class] = [&check.name, &class_name(&check.file)].map(|text| escape_attribute(text));
    write!(
        out,
        "        <testcase name=\"{name}\" classname=\"{class}\"{}",
        time_attribute(times)
    )?;
    let Some(element) = result_element(check.verdict) else { return writeln!(out, "/>") };
    let observed = escape_attribute(&check.seen);
    let kind = check.verdict.word();
    let report = format::escape_xml(&check.report);
    writeln!(out, ">")?;
    writeln!(
        out,
        "            <{element} message=\"{observed}\" type=\"{kind}\">{report}</{element}>"
    )?;
    writeln!(out, "        </testcase>")
}

/// Returns the name of the child element for a verdict. A passed check has none, and a failed one
/// has `failure`. The element is `error` if the check was vacuous (had nothing to observe), was
/// inconclusive, or has an invalid file.
const fn result_element(verdict: CheckVerdict) -> Option<&'static str> {
    match verdict {
        CheckVerdict::Passed => None,
        CheckVerdict::Failed => Some("failure"),
        CheckVerdict::Vacuous | CheckVerdict::Undecided | CheckVerdict::Wrong => Some("error"),
    }
}

/// Returns the `tests`, `failures` and `errors` attributes for `checks`.
fn count_attributes(checks: &[CheckRecord]) -> String {
    let [failures, errors] = ["failure", "error"].map(|kind| {
        checks.iter().filter(|check| result_element(check.verdict) == Some(kind)).count()
    });
    let tests = checks.len();
    format!("tests=\"{tests}\" failures=\"{failures}\" errors=\"{errors}\"")
}

/// Converts a file path to a class name. JUnit consumers treat everything before the last dot as
/// the package, so folders are joined with dots, and dots within names become underscores.
fn class_name(file: &str) -> String {
    let path = Path::new(file).with_extension("");
    let names = path.components().filter_map(|part| match part {
        Component::Normal(name) => Some(name.to_string_lossy().replace('.', "_")),
        _ => None,
    });
    names.collect::<Vec<_>>().join(".")
}

/// Escapes an attribute value, including tabs and line breaks, which XML parsers would turn into
/// spaces.
fn escape_attribute(text: &str) -> String {
    format::escape_xml(text).replace('\t', "&#9;").replace('\n', "&#10;").replace('\r', "&#13;")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(file: &str, name: &str, verdict: CheckVerdict) -> CheckRecord {
        CheckRecord {
            file: file.to_owned(),
            line: None,
            name: name.to_owned(),
            verdict,
            seen: "3 < 4".to_owned(),
            report: "seen\n".to_owned(),
            exact: None,
        }
    }

    #[test]
    fn every_file_is_a_suite_and_every_check_a_case() {
        let checks = [
            check("a.toml", "lost == 0", CheckVerdict::Passed),
            check("a.toml", "late < 3", CheckVerdict::Failed),
            check("b.toml", "golden", CheckVerdict::Vacuous),
        ];
        let text = xml_with_times(&checks, &[]).unwrap();
        for piece in [
            "<testsuites name=\"faxsim test\" tests=\"3\" failures=\"1\" errors=\"1\">",
            "<testsuite name=\"a.toml\" file=\"a.toml\" skipped=\"0\" tests=\"2\" failures=\"1\" errors=\"0\">",
            "<testcase name=\"lost == 0\" classname=\"a\"/>",
            "<failure message=\"3 &lt; 4\" type=\"FAIL\">seen\n</failure>",
            "<error message=\"3 &lt; 4\" type=\"VACUOUS\">",
        ] {
            assert!(text.contains(piece), "{piece}\n{text}");
        }
    }

    #[test]
    fn suite_times_are_the_sum_of_case_times() {
        let checks =
            ["a.toml", "a.toml", "b.toml"].map(|file| check(file, "x", CheckVerdict::Passed));
        let text = xml_with_times(&checks, &[1_500, 20, 7].map(Duration::from_millis)).unwrap();
        let times = text.split("time=\"").skip(1).map(|rest| rest.split('"').next().unwrap());
        let times: Vec<_> = times.collect();
        // In document order: the total, then each suite followed by its cases.
        assert_eq!(times, ["1.527", "1.520", "1.500", "0.020", "0.007", "0.007"], "{text}");
    }

    #[test]
    fn folders_are_packages_and_files_are_classes() {
        for (file, expected) in [
            ("scenarios/patent/claim-4.toml", "scenarios.patent.claim-4"),
            ("./v1.2/office.2026.toml", "v1_2.office_2026"),
            ("../office.toml", "office"),
            ("/srv/office", "srv.office"),
        ] {
            assert_eq!(class_name(file), expected, "{file}");
        }
    }

    #[test]
    fn special_characters_are_escaped() {
        let text =
            xml_with_times(&[check("a.toml", "\"&\u{1b}\n'\u{ffff}é", CheckVerdict::Passed)], &[])
                .unwrap();
        assert!(text.contains("name=\"&quot;&amp;\u{fffd}&#10;'\u{fffd}é\""), "{text}");
    }
}
