//! Tests of how the answer of `run` is presented, from made-up results. The snapshots of `wording` are the
//! only tests that depend on its sentences. `layout` checks what is shown, and in which order.

mod layout;
mod samples;
mod wording;

use anstream::adapter::strip_str;
use regex_lite::Regex;

use super::origin::Command;
use super::outage::picture::OutagePicture;
use super::page::run::{self, RunReport};
use super::{run_summary, tables};
use crate::base::units::Time;
use crate::record::outage_account::OutageCourse;
use crate::record::time_series::RunData;
use crate::record::window::Window;
use crate::record::{Record, Results};

/// Returns what `run` prints on a terminal of 80 columns.
fn screen(record: &Record) -> String {
    let results = Results { record: record.clone() };
    strip_str(&run_summary::summary(&results).render(80)).to_string()
}

/// Returns what `run --all` prints.
fn details(record: &Record) -> String {
    let results = Results { record: record.clone() };
    let text = tables::render_results(&results) + &tables::render_caveats(&record.findings.caveats);
    strip_str(&text).to_string()
}

/// Returns the sentences with which `run --all` starts.
fn opening(record: &Record) -> String {
    details(record).split("\n\n").next().unwrap().to_owned()
}

/// Returns the HTML of the page of `run --report`, without the diagram of the site.
fn page(record: &Record) -> String {
    let (series, timeline) = samples::steady_course(record);
    let outages = OutageCourse {
        accounts: record.outage_accounts.clone(),
        start: record.start,
        measured: Window { from: Time::ZERO + record.warm_up, until: Time::ZERO + record.length },
        backlog: vec![2.0; 480],
    };
    let picture = OutagePicture::of(vec![(record.policy.clone(), &outages)]);
    let run = RunData { record, course: &series };
    let report = RunReport {
        run,
        results: &Results { record: record.clone() },
        run_timeline: &timeline,
        outage: picture.as_ref(),
        diagram: None,
        figures: &run::figures(run),
        expectations: &[],
    };
    let mut command = Command::new(["run", "office.toml"].map(str::to_owned), None);
    "VERSION".clone_into(&mut command.version);
    report.html(&report.charts(), &command, &["summary.json"])
}

/// Returns the text of a page, with a line for each block. Charts are left out.
fn page_text(html: &str) -> String {
    let mut text = html.split_once("<body>").unwrap().1.replace('\u{a0}', " ");
    for (pattern, replacement) in [
        (r"(?s)<script.*?</script>|<style.*?</style>", ""),
        (r#"(?s)<div class="get">.*?</div>|<text.*?</text>|<title>.*?</title>"#, ""),
        (r"<h[123][^>]*>", "\n# "),
        (r"</(h[123]|p|li|tr|dd|div|pre|summary|figure)>", "\n"),
        (r"</(td|th|dt)>", " | "),
        (r"</(span|b|a)>", " "),
        (r"</?samp>", "`"),
        (r"<[^>]*>", ""),
        (r"model revision \d+", "model revision N"),
        (r" +", " "),
    ] {
        text = Regex::new(pattern).unwrap().replace_all(&text, replacement).into_owned();
    }
    let lines: Vec<_> = text.lines().map(str::trim).filter(|line| !line.is_empty()).collect();
    lines.join("\n")
}
