//! What the answer of `run` shows and in which order, whatever its words.

use super::samples::{self, SOUTH};
use super::{details, opening, page, page_text, screen};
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
        let text = opening(&record);
        let counts: Vec<_> = text.lines().skip(1).take(2).map(|line| numbers(line)[0]).collect();
        assert_eq!(counts, [90, 12], "{text}");
    }
}

#[test]
fn observation_names_a_failed_part_only_if_that_ended_the_faxes() {
    let failed = Some(samples::component(Part::Server(SOUTH)));
    let mut late = samples::overload();
    late.findings.harms[1].failed_component.clone_from(&failed);
    assert_eq!(opening(&late), opening(&samples::overload()));

    let mut lost = samples::outage();
    assert!(!opening(&lost).lines().nth(1).unwrap().contains("south"));
    lost.findings.harms[0].failed_component = failed;
    assert!(opening(&lost).lines().nth(1).unwrap().contains("south"));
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
    let counts = [11, 22, 66, 77, 66 + 77];
    assert_eq!(order_of(&counts, &opening(&record)), [22, 11, 77, 66]);
    assert_eq!(order_of(&counts, &screen(&record)), [22, 11, 66 + 77]);
}

#[test]
fn table_of_takeovers_has_the_most_frequent_rows_and_counts_the_rest() {
    let mut record = samples::quiet_day();
    for count in 1..=30 {
        record.takeovers.push(samples::handovers(&format!("branch{count}"), "line", count));
    }
    let text = details(&record);
    let lines: Vec<_> = text.lines().skip_while(|line| !line.starts_with("branch")).collect();
    for (line, count) in lines.iter().zip((11..=30).rev()) {
        assert!(line.starts_with(&format!("branch{count} ")), "{text}");
        assert_eq!(numbers(line), [count]);
    }
    assert_eq!(numbers(lines[20]), [10], "{text}");
    assert_eq!(numbers(lines[21])[0], (1..=30).sum::<u64>(), "{text}");
}

#[test]
fn takeovers_for_a_lower_cost_are_totalled_only_if_there_are_any() {
    let totals = |cause| {
        let mut record = samples::quiet_day();
        record.takeovers = vec![samples::handovers("branch", cause, 7)];
        let text = details(&record);
        numbers(text.lines().skip_while(|line| !line.starts_with("branch")).nth(1).unwrap())
    };
    // All, then by reason, then by medium.
    assert_eq!(totals("line"), [7, 0, 7, 0, 0, 7, 0]);
    assert_eq!(totals("lower cost"), [7, 0, 0, 0, 0, 7, 7, 0]);
}

#[test]
fn only_servers_with_downtime_get_a_row_on_their_availability() {
    let rows =
        |record: &Record, name| details(record).lines().filter(|it| it.starts_with(name)).count();
    let quiet = samples::quiet_day();
    let mut record = quiet.clone();
    record.servers[1].running = 0.75;
    assert_eq!(rows(&record, "north "), rows(&quiet, "north "));
    assert_eq!(rows(&record, "south "), rows(&quiet, "south ") + 1);

    // So far it is as if only the shared queue had been down, so no line sums up the servers.
    let line_count = details(&record).lines().count();
    record.servers_up.all = 0.75;
    assert_eq!(details(&record).lines().count(), line_count + 1);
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
        assert!(text.lines().count() <= 21, "{text}");
        assert!(text.lines().all(|line| line.chars().count() <= 80), "{text}");
    }
}
