//! Checks as JUnit XML, which build servers read: a suite for each file. It keeps to the strictest schema, `junit-10.xsd` of
//! Jenkins' xUnit plugin. But for times the same checks give the same
//! text. Never knows what was checked.

use std::fmt::{self, Write as _};
use std::path::{Component, Path};
use std::time::Duration;

use super::words;
use crate::record::verdict::{CheckRecord, CheckVerdict};

/// The whole report, without times.
pub fn xml(checks: &[CheckRecord]) -> Result<String, fmt::Error> {
    xml_with_times(checks, &[])
}

/// The whole report, with how long each check took.
pub fn xml_with_times(checks: &[CheckRecord], times: &[Duration]) -> Result<String, fmt::Error> {
    let mut out = "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n".to_owned();
    writeln!(out, "<testsuites name=\"faxsim test\" {}{}>", counts(checks), time(times))?;
    let mut left = times;
    for of_file in checks.chunk_by(|one, other| one.file == other.file) {
        let file = attribute(&of_file[0].file);
        let (times, others) = left.split_at(of_file.len().min(left.len()));
        left = others;
        let (counts, time) = (counts(of_file), time(times));
        writeln!(
            out,
            "    <testsuite name=\"{file}\" file=\"{file}\" skipped=\"0\" {counts}{time}>"
        )?;
        for (number, check) in of_file.iter().enumerate() {
            let times = times.get(number..=number).unwrap_or_default();
            case(check, times, &mut out)?;
        }
        out += "    </testsuite>\n";
    }
    out += "</testsuites>\n";
    Ok(out)
}

/// The attribute of the sum of these, in seconds; none where none are known.
fn time(times: &[Duration]) -> String {
    let sum: Duration = times.iter().sum();
    if times.is_empty() { String::new() } else { format!(" time=\"{:.3}\"", sum.as_secs_f64()) }
}

fn case(check: &CheckRecord, times: &[Duration], out: &mut String) -> fmt::Result {
    let [name, class] = [&check.name, &class(&check.file)].map(|text| attribute(text));
    write!(out, "        <testcase name=\"{name}\" classname=\"{class}\"{}", time(times))?;
    let Some(element) = element(check.verdict) else { return writeln!(out, "/>") };
    let (seen, kind) = (attribute(&check.seen), check.verdict.word());
    let report = words::escaped(&check.report);
    writeln!(out, ">")?;
    writeln!(
        out,
        "            <{element} message=\"{seen}\" type=\"{kind}\">{report}</{element}>"
    )?;
    writeln!(out, "        </testcase>")
}

/// What is wrong with a file, or can't be judged, is an error; what is judged and found wanting is
/// a failure.
const fn element(verdict: CheckVerdict) -> Option<&'static str> {
    match verdict {
        CheckVerdict::Passed => None,
        CheckVerdict::Failed => Some("failure"),
        CheckVerdict::Vacuous | CheckVerdict::Undecided | CheckVerdict::Wrong => Some("error"),
    }
}

fn counts(checks: &[CheckRecord]) -> String {
    let [failures, errors] = ["failure", "error"]
        .map(|kind| checks.iter().filter(|check| element(check.verdict) == Some(kind)).count());
    let tests = checks.len();
    format!("tests=\"{tests}\" failures=\"{failures}\" errors=\"{errors}\"")
}

/// A file as the name of a class. Readers take what stands before the last dot for a package, so folders are
/// packages, and no name has a dot of its own.
fn class(file: &str) -> String {
    let path = Path::new(file).with_extension("");
    let names = path.components().filter_map(|part| match part {
        Component::Normal(name) => Some(name.to_string_lossy().replace('.', "_")),
        _ => None,
    });
    names.collect::<Vec<_>>().join(".")
}

/// A text as an attribute, where readers would take line breaks for blanks.
fn attribute(text: &str) -> String {
    words::escaped(text).replace('\t', "&#9;").replace('\n', "&#10;").replace('\r', "&#13;")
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
        let text = xml(&checks).unwrap();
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
    fn times_of_cases_add_up() {
        let checks =
            ["a.toml", "a.toml", "b.toml"].map(|file| check(file, "x", CheckVerdict::Passed));
        let text = xml_with_times(&checks, &[1_500, 20, 7].map(Duration::from_millis)).unwrap();
        let times = text.split("time=\"").skip(1).map(|rest| rest.split('"').next().unwrap());
        let times: Vec<_> = times.collect();
        assert_eq!(times, ["1.527", "1.520", "1.500", "0.020", "0.007", "0.007"], "{text}");
    }

    #[test]
    fn folders_are_packages_and_files_are_classes() {
        for (file, expected) in [
            ("scenarios/seed/claim-4.toml", "scenarios.seed.claim-4"),
            ("./v1.2/office.2026.toml", "v1_2.office_2026"),
            ("../office.toml", "office"),
            ("/srv/office", "srv.office"),
        ] {
            assert_eq!(class(file), expected, "{file}");
        }
    }

    #[test]
    fn text_stays_text() {
        let text = xml(&[check("a.toml", "\"&\u{1b}\n'\u{ffff}é", CheckVerdict::Passed)]).unwrap();
        assert!(text.contains("name=\"&quot;&amp;\u{fffd}&#10;'\u{fffd}é\""), "{text}");
    }
}
