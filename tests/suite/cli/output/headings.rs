//! Tests the headings of a run's report page, which depend on the results.

use std::fs;
use std::path::Path;

use crate::cli::{OFFICE, TestDir};
use crate::support::repository;

/// Scenario paths, each optionally followed by command-line options, and the first two headings
/// expected in the scenario's report. The first heading names the main cause of delay, and the
/// second sums up delivery.
const HEADINGS: [(&str, [&str; 2]); 9] = [
    (
        "tests/scenarios/hardened/dead-unit.toml",
        [
            "Faxes waited while or after the fax modem of server14 was down",
            "All delivered within 5 min",
        ],
    ),
    (
        "tests/scenarios/hardened/half-the-lines.toml",
        ["Faxes waited while or after lines of server14 were down", "All delivered within 5 min"],
    ),
    (
        "scenarios/patent/claim-1.toml --set server16.diagnosis-time=100s --set settings.patent.answer-time=200s",
        ["Faxes waited for replies from peers", "All delivered within 5 min"],
    ),
    (
        "scenarios/services/deferred.toml",
        ["Faxes waited for the send window", "All delivered within 10 min"],
    ),
    (
        "tests/scenarios/services/print-full.toml",
        ["Faxes waited for disk space", "All delivered within 5 min"],
    ),
    (
        "tests/scenarios/systems/shared-queue-store-lost.toml",
        ["Most of the time was spent in calls", "Most faxes were undelivered"],
    ),
    (
        "tests/scenarios/reference/O42-priorities.toml",
        ["Faxes waited for a line", "93 % delivered within 10 min"],
    ),
    (
        "office.toml --set server14.imaging-rate=5kbit/s --set server15.imaging-rate=5kbit/s",
        ["Faxes waited for rendering", "All delivered within 20 min"],
    ),
    (
        "scenarios/office-1993.toml",
        ["Faxes waited for the caller's redials", "92 % delivered within 5 min"],
    ),
];

#[test]
fn headings_reflect_the_results() {
    let dir = TestDir::new(OFFICE);
    let root = repository();
    for (path_and_options, expected) in HEADINGS {
        // `office.toml` is in the test directory; the other paths are relative to the repository.
        let folder = if path_and_options.starts_with("office.toml") { Path::new("") } else { root };
        let arguments = format!("{path_and_options} --report page --causes none");
        let mut words = arguments.split_whitespace();
        // The repository's path may contain spaces, so it is added after the split.
        let file = folder.join(words.next().unwrap());
        dir.run(["run", file.to_str().unwrap()].into_iter().chain(words)).expect_success();
        let page = fs::read_to_string(dir.path("page/index.html")).unwrap();
        // The account of an outage has a heading of its own.
        let after_account =
            page.split_once("id=\"outage\"").and_then(|(_, rest)| rest.split_once("</section>"));
        let charts = after_account.map_or(page.as_str(), |(_, rest)| rest);
        let actual =
            charts.split("<h2>").skip(1).take(2).filter_map(|rest| rest.split("</h2>").next());
        assert_eq!(actual.collect::<Vec<_>>(), expected, "{path_and_options}");
    }
}
