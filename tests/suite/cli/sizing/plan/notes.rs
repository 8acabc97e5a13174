//! The notes of a plan on what its runs have shown. Most tests have both a site that must get a note and one
//! that must not.

use super::agreement::run;
use crate::cli::TestDir;

const CONSTANT_RATE: &str = "rate = '100 /h'";

/// Returns a site in which two servers with `lines` lines each send faxes in calls of three minutes. `traffic`
/// is TOML that defines the arrivals.
fn outgoing_site(lines: u32, traffic: &str) -> String {
    format!(
        "length = '3 h'\nservers.fax = {{ count = 2, lines = {lines} }}\nfacsimiles.far.lines = 500\n\
         documents.letter = {{ pages = ['itu1'], holding-time = '3 min' }}\n\
         [[traffic]]\nname = 'sent'\nto = 'far'\n{traffic}"
    )
}

/// Returns a site whose 6 lines are offered 6 erlangs of calls.
fn incoming_site(redials: u32) -> String {
    format!(
        "length = '1 h'\nservers.fax.lines = 6\ndocuments.letter = {{ pages = ['itu1'], holding-time = '3 min' }}\n\
         traffic = [{{ from = 'remote', rate = '120 /h', redials = {redials} }}]"
    )
}

/// Returns the detailed text of a plan. `options` are separated by semicolons.
fn details(site: &str, options: &str) -> String {
    details_of_runs(site, options, 3)
}

fn details_of_runs(site: &str, options: &str, runs: u32) -> String {
    let output =
        run(&TestDir::new(site), "plan", &format!("--all;--replications={runs};{options}"));
    assert!([0, 1, 5].contains(&output.code), "{output:?}");
    output.stdout
}

#[test]
fn the_main_cause_of_waiting_is_named() {
    let outage =
        "--set=fax.imaging-rate=1 Gbit/s;--set=faults=[{part='fax1',at='1 h',repair-after='1 h'}]";
    // The columns are the waits for a line, a busy number, an outage and rendering.
    for (lines, options, expected) in [
        (20, "--set=far.busy=0.2", Some(1)),
        (3, "", Some(0)),
        (20, "", None),
        (20, outage, Some(2)),
        (20, "--set=fax.imaging-rate=20 kbit/s", Some(3)),
    ] {
        let text = details(&outgoing_site(lines, CONSTANT_RATE), options);
        let (_, table) = text.split_once("Outgoing faxes that wait").expect(&text);
        let name = if options == outage { "the file's outages " } else { "an ordinary day " };
        let row = table.lines().find(|line| line.starts_with(name)).expect(&text);
        let percentages: Vec<f64> =
            row.split_whitespace().filter_map(|word| word.parse().ok()).collect();
        let main = (0..4)
            .filter(|&column| percentages[column] >= 1.0)
            .max_by(|&a, &b| percentages[a].total_cmp(&percentages[b]));
        assert_eq!(main, expected, "{text}");
    }
    let text = details(&incoming_site(0), "");
    assert!(!text.contains("faxes that wait"), "there are no outgoing faxes: {text}");
}

#[test]
fn outage_notes_report_lost_and_stuck_faxes() {
    let target = "--target=outgoing.within(10 min) >= 20 %";
    for (situation, is_noted) in [("server down at 01:00", true), ("40 % more", false)] {
        let text =
            details(&outgoing_site(20, CONSTANT_RATE), &format!("{target};--also={situation}"));
        for harm in ["  lost  ", "never sent"] {
            assert_eq!(text.contains(harm), is_noted, "{text}");
        }
    }
}

#[test]
fn notes_report_failures_that_more_lines_cannot_prevent() {
    let in_time = "--target=outgoing.within(10 min) >= 95 %";
    let cases = [
        (1, format!("{in_time};--set=sent.expires-after=20 min"), "expired"),
        (
            9,
            format!("{in_time};--set=fax.low-water=10 KiB;--set=fax.disk=30 KiB"),
            "larger than a disk",
        ),
        (20, "--target=outgoing.within(2 min) >= 95 %".to_owned(), "no number of lines is enough"),
    ];
    let unharmed = details(&outgoing_site(20, CONSTANT_RATE), in_time);
    for (lines, options, note) in cases {
        let text = details_of_runs(&outgoing_site(lines, CONSTANT_RATE), &options, 15);
        assert!(text.contains(note) && !unharmed.contains(note), "{note}: {text}\n{unharmed}");
    }
}

#[test]
fn notes_report_callers_who_redial_or_give_up() {
    let target = "--target=blocked <= 90 %";
    for redials in [3, 0] {
        let text = details(&incoming_site(redials), target);
        assert_eq!(text.contains("callers redial: "), redials > 0, "{text}");
    }
    let text = details(&incoming_site(0), &format!("{target};--also=server down at 00:30"));
    assert!(text.contains("callers who give up"), "{text}");
}
