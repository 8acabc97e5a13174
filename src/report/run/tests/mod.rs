//! Tests of how the answer of `run` is presented, from made-up results. The snapshots of `wording` are the
//! only tests that depend on its sentences. `layout` checks what is shown, and in which order.

mod layout;
mod samples;
mod wording;

use anstream::adapter::strip_str;
use regex_lite::Regex;

use super::page::RunPage;
use crate::base::units::Time;
use crate::record::outage_account::OutageCourse;
use crate::record::time_series::RunData;
use crate::record::window::Window;
use crate::record::{Record, Results};
use crate::report::chart::size::Size;
use crate::report::origin::Command;
use crate::report::outage::picture::{OutagePicture, PicturedRun};
use crate::report::screen::Screen;

fn print(record: &Record, width: usize, shows_all: bool) -> String {
    let report = super::report(&Results { record: record.clone() });
    strip_str(&Screen { width, shows_all, page: None }.render(&report)).to_string()
}

/// Returns what `run` prints on a terminal of 80 columns.
fn screen(record: &Record) -> String {
    print(record, 80, false)
}

/// Returns what `run --all` prints on a wide terminal.
fn details(record: &Record) -> String {
    print(record, 200, true)
}

/// Returns the section of the details with this `title`.
fn section(record: &Record, title: &str) -> String {
    let text = details(record);
    let (_, rest) = text.split_once(&format!("== {title} ==\n\n")).expect(&text);
    rest.split("\n== ").next().unwrap().to_owned()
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
    let picture = OutagePicture::of(vec![PicturedRun {
        name: record.policy.clone(),
        summary: "",
        course: &outages,
    }]);
    let mut command = Command::new(["run", "office.toml"].map(str::to_owned), None);
    "VERSION".clone_into(&mut command.version);
    let page = RunPage {
        run: RunData { record, course: &series },
        results: &Results { record: record.clone() },
        timeline: &timeline,
        outage: picture.as_ref(),
        scenario: None,
        expectations: &[],
        command: &command,
        size: Size::SCREEN,
        files: &["scenario.toml", "summary.json"],
    };
    page.render(&page.report())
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
