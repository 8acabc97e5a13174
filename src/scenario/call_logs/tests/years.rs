//! Tests the year of logs whose dates have none, or only two digits.

use std::assert_matches;

use rand::{RngExt as _, SeedableRng as _};
use rand_chacha::ChaCha8Rng;

use super::*;
use crate::tests::size::quick_or_full;

const HOUR: Span = Span::from_secs(3_600);
const WITHOUT_YEAR: &str = "%d %b %H:%M";

fn day(text: &str) -> Date {
    ParsedDate::parse(text).and_then(|parsed| parsed.resolve(true)).expect("a date")
}

/// Returns a call at 09:00 on each of `count` days from `first`.
fn daily_calls(first: &str, count: u64) -> Vec<Date> {
    (0..count).map(|index| day(first) + DAY * index + HOUR * 9_u64).collect()
}

fn journal(starts: &[Date], style: &str) -> String {
    let rows = (5_550_100..).zip(starts).map(|(to, at)| format!("{};60;{to}\n", at.format(style)));
    "Start;Duration;Callee\n".to_owned() + &rows.collect::<String>()
}

fn read_written_at(text: &str, written: Date) -> Result<CallLog, CallLogError> {
    let options = ReadOptions { written: Some(written), ..ReadOptions::default() };
    read_files(&["log"], &[text.as_bytes()], &options)
}

fn starts(log: &CallLog) -> Vec<Date> {
    log.calls.iter().map(|call| call.start).collect()
}

#[test]
fn year_is_the_latest_that_fits_and_is_not_in_the_future() {
    for (first, days, written) in [
        ("2027-01-04", 5, "2027-01-08 12:00"),
        // Monday to Friday, a year ago. This year's Saturday is still to come.
        ("2026-01-05", 5, "2027-01-08 12:00"),
        // Monday to Friday, but the latest December has a Saturday among these days.
        ("2025-12-15", 5, "2027-01-08 12:00"),
        // A current log may have only a weekend.
        ("2027-01-02", 2, "2027-01-04 08:00"),
        ("2026-12-21", 14, "2027-03-01 08:00"),
        ("2024-02-26", 5, "2027-01-08 12:00"),
        // The site's New Year comes before that of UTC.
        ("2027-01-01", 1, "2026-12-31 21:00"),
    ] {
        let calls = daily_calls(first, days);
        let log = read_written_at(&journal(&calls, WITHOUT_YEAR), day(written)).unwrap();
        assert_eq!(starts(&log), calls, "{first}");
        assert!(log.notes()[0].contains(first), "{:?}", log.notes());
    }
}

/// Returns random calls on `days` days from the midnight `first`. A weekend day has `weekend_share`
/// of a weekday's calls.
fn random_starts(random: &mut ChaCha8Rng, first: Date, days: u64, weekend_share: f64) -> Vec<Date> {
    let mut starts = Vec::new();
    for _ in 0..20 * days {
        let start = first + Span::from_secs(60 * random.random_range(0..days * 1_440));
        if start.since_monday() < DAY * 5 || random.random_bool(weekend_share) {
            starts.push(start);
        }
    }
    starts.sort_unstable();
    starts
}

#[test]
fn generated_logs_get_their_year_in_any_decade_and_keep_it_by_their_mapping() {
    let mut random = ChaCha8Rng::seed_from_u64(0);
    for weekend_share in [0.0, 0.1, 0.5, 1.0].repeat(quick_or_full(1, 15)) {
        let first = day("2020-01-01") + DAY * random.random_range(0..30_000_u64);
        let days = random.random_range(7..40_u64);
        let calls = random_starts(&mut random, first, days, weekend_share);
        let written = first + DAY * (days + random.random_range(0..320_u64));
        let text = journal(&calls, WITHOUT_YEAR);
        let log = read_written_at(&text, written).unwrap();
        assert_eq!(starts(&log), calls, "{}, {weekend_share}: {:?}", iso(first), log.notes());

        let mut options = with_mapping(&log.reading.mapping.to_string());
        options.written = Some(written + DAY * 1_000_u64);
        assert_eq!(starts(&read_with(&[text.as_bytes()], &options).unwrap()), calls);
    }
}

#[test]
fn lists_with_different_columns_share_their_new_year() {
    let calls = daily_calls("2026-12-29", 8);
    let sent = journal(&calls[..5], WITHOUT_YEAR);
    let received = journal(&calls[5..], WITHOUT_YEAR).replace("Callee", "Caller");
    for options in [
        ReadOptions { written: Some(day("2027-01-08")), ..ReadOptions::default() },
        ReadOptions { year: Some(2026), ..with_mapping("year = 2020") },
    ] {
        let log = read_with(&[received.as_bytes(), sent.as_bytes()], &options).unwrap();
        assert_eq!((starts(&log), log.reading.mapping.year), (calls.clone(), Some(2026)));
    }
}

#[test]
fn year_is_a_placeholder_with_the_right_weekdays_if_the_time_of_writing_is_unknown() {
    let calls = daily_calls("2027-01-04", 5);
    let log = read(&journal(&calls, WITHOUT_YEAR));
    assert_eq!(log.calls[0].start.format("%a %F"), "Mon 1999-01-04");
    assert!(log.notes()[0].contains("placeholder"), "{:?}", log.notes());
}

#[test]
fn two_digit_years_are_judged_by_the_time_of_writing() {
    for year in [2019, 2027, 2031] {
        let calls = daily_calls(&format!("{year}-03-25"), 2);
        let written = day(&format!("{year}-04-01"));
        for style in ["%y/%m/%d %H:%M", "%d/%m/%y %H:%M", "%y.%m.%d %H:%M"] {
            let text = journal(&calls, style);
            let log = read_written_at(&text, written).unwrap();
            assert_eq!((starts(&log), starts(&read(&text))), (calls.clone(), calls.clone()));
        }
    }
    // March 2027 is still to come.
    let one_day = journal(&daily_calls("2026-03-27", 1), "%d/%m/%y %H:%M");
    let log = read_written_at(&one_day, day("2027-01-08")).unwrap();
    assert_eq!((log.calls[0].start.format_day(), log.notes()), ("2026-03-27".to_owned(), vec![]));
    assert_matches!(
        read_written_at(&one_day, day("2027-04-01")),
        Err(CallLogError::Content { message, .. }) if message.contains("`date-order`")
    );
    assert!(read(&one_day).notes()[0].contains("`year-first`"));
}
