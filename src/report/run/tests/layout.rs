//! What the answer of `run` shows and in which order, whatever its words.

use super::samples::{self, SOUTH};
use super::{details, page, page_text, screen, section};
use crate::base::ids::Part;
use crate::record::Record;
use crate::record::takeovers::TakeoverReason;

/// Returns the whole numbers in `text`.
fn numbers(text: &str) -> Vec<u64> {
    let words =
        text.split_whitespace().map(|word| word.trim_matches(['(', ')', ',', '.', ':', ';']));
    words.filter_map(|word| word.parse().ok()).collect()
}

/// Returns those of the `wanted` numbers that `text` has, in its order.
fn order_of(wanted: &[u64], text: &str) -> Vec<u64> {
    numbers(text).into_iter().filter(|number| wanted.contains(number)).collect()
}

fn every_view(record: &Record) -> [String; 3] {
    [screen(record), details(record), page_text(&page(record))]
}

#[test]
fn largest_harm_is_described_first() {
    for (rejected, late) in [(12, 90), (90, 12)] {
        let mut record = samples::overload();
        record.findings.harms[0].count = rejected;
        record.findings.harms[1].count = late;
        let text = section(&record, "Harmed faxes");
        let counts: Vec<_> = text.lines().skip(1).take(2).map(|line| numbers(line)[0]).collect();
        assert_eq!(counts, [90, 12], "{text}");
    }
}

#[test]
fn observation_names_a_failed_part_only_if_that_ended_the_faxes() {
    let failed = Some(samples::component(Part::Server(SOUTH)));
    let mut late = samples::overload();
    late.findings.harms[1].failed_component.clone_from(&failed);
    assert_eq!(details(&late), details(&samples::overload()));

    let observation =
        |record: &Record| section(record, "Harmed faxes").lines().nth(1).unwrap().to_owned();
    let mut lost = samples::outage();
    assert!(!observation(&lost).contains("south"));
    lost.findings.harms[0].failed_component = failed;
    assert!(observation(&lost).contains("south"));
}

#[test]
fn takeovers_after_a_failure_come_first_and_all_can_be_listed() {
    let mut record = samples::quiet_day();
    record.taken_over = vec![
        samples::taken_over(TakeoverReason::LinesBusy, 77),
        samples::taken_over(TakeoverReason::HigherCost, 66),
        samples::taken_over(TakeoverReason::ModemDown, 11),
        samples::taken_over(TakeoverReason::DiskFull, 22),
    ];
    assert_eq!(order_of(&[11, 22, 66, 77], &section(&record, "Takeovers")), [22, 11, 77, 66]);
}

#[test]
fn table_of_takeovers_has_the_most_frequent_rows_and_counts_the_rest() {
    let mut record = samples::quiet_day();
    record.taken_over =
        (101..=130).map(|count| samples::taken_over(TakeoverReason::LinesBusy, count)).collect();
    let expected: Vec<_> = (111..=130).rev().chain([10]).collect();
    assert_eq!(numbers(&section(&record, "Takeovers"))[..21], expected);
}

#[test]
fn only_servers_with_downtime_get_a_row_on_their_availability() {
    let text = section(&samples::outage(), "Outages");
    let has_row = |name| text.lines().any(|line| line.starts_with(name));
    assert!(has_row("north ") && !has_row("south "), "{text}");
}

#[test]
fn a_large_site_shows_its_busiest_and_its_least_busy_server() {
    for mut record in [samples::quiet_day(), samples::outage()] {
        for number in 0..30 {
            let mut server = record.servers[1].clone();
            server.name = format!("branch{number}");
            server.lines_busy_mean = f64::from((7 * number + 3) % 30) / 8.0;
            record.servers.push(server);
        }
        let text = screen(&record);
        // 7 × 8 + 3 is 29 beyond a multiple of 30, and 7 × 21 + 3 is a multiple.
        assert!(
            text.contains("\nbranch8 ") && text.contains("\nbranch21 ") && text.contains("\nsip "),
            "{text}"
        );
    }
}

#[test]
fn site_without_a_lan_has_no_row_for_one() {
    let has_row = |record: &Record| details(record).contains("\nlan ");
    let mut record = samples::quiet_day();
    assert!(has_row(&record));
    record.lans.clear();
    assert!(!has_row(&record));
}

#[test]
fn long_name_is_never_split() {
    let name = "radiology-in-the-new-building-behind-the-old-chapel";
    let mut record = samples::quiet_day();
    name.clone_into(&mut record.servers[0].name);
    assert!(details(&record).contains(&format!("\n{name}  ")));
}

#[test]
fn every_view_has_every_caveat() {
    let record = samples::day_with_warnings();
    for text in every_view(&record) {
        for caveat in &record.findings.caveats {
            assert_eq!(text.matches(caveat).count(), 1, "{text}");
        }
    }
}

#[test]
fn screen_has_room_on_a_terminal_of_24_rows() {
    for record in
        [samples::quiet_day(), samples::overload(), samples::outage(), samples::day_with_warnings()]
    {
        let text = screen(&record);
        assert!(text.lines().count() <= 23, "{text}");
        assert!(text.lines().all(|line| line.chars().count() <= 80), "{text}");
    }
}
