//! Tests tables that could be misread while every row stays valid.

use super::rules::{outgoing_count, table};
use super::*;

/// Reads `text` with the entries of the options `columns` and `results`.
fn read_as(text: &str, columns: &[&str], results: &[&str]) -> Result<CallLog, String> {
    let mut options = ReadOptions::default();
    columns.iter().try_for_each(|it| options.add_column_mapping(it)).unwrap();
    results.iter().try_for_each(|it| options.add_result(it)).unwrap();
    read_with(&[text.as_bytes()], &options)
}

/// Returns a table of 40 outgoing calls with further columns.
fn sent(header: &str, cells: impl Fn(u64) -> String) -> String {
    table(&format!("from,to,{header}"), 40, |it| {
        format!("5550100,{},{}", 5_560_000 + it, cells(it))
    })
}

/// Returns `rare` for every fourth row, and `usual` for the others.
fn mix<'t>(index: u64, usual: &'t str, rare: &'t str) -> &'t str {
    if index % 4 == 3 { rare } else { usual }
}

fn assert_refused(result: Result<CallLog, String>, expected: &str) {
    let message = result.map(|log| log.notes()).unwrap_err();
    assert!(message.contains(expected), "{message}");
}

fn assert_noted(log: &CallLog, expected: &str) {
    assert!(log.notes().iter().any(|it| it.contains(expected)), "{:?}", log.notes());
}

#[test]
fn english_fritz_box_lists_have_hours_and_minutes() {
    for (header, name) in [
        ("Type;Date;Name;Telephone number;Extension;Telephone Number;Duration", ";"),
        ("Type;Date;Name;Number;Extension;Outgoing Caller ID;Duration", ";"),
        ("Type;Date;Name;Number;Extension;Telephone Number;Duration", ";"),
        ("Type; Date; Number; Extension; Local Number; Duration", ""),
    ] {
        for outgoing in [3, 4] {
            let log = read(&format!(
                "{header}\n1;16.03.26 09:00;{name}5560001;Fax;5550100;0:04\n\
                 {outgoing};16.03.26 09:10;{name}5560002;Fax;5550100;0:02\n"
            ));
            assert_eq!((total_seconds(&log), outgoing_count(&log)), (300, 1), "{header}");
            assert_eq!(log.fax_numbers, [("5550100".to_owned(), 2)], "{header}");
            assert_eq!(log.resolve(log.calls[1].far.name), "5560002", "{header}");
        }
    }
}

#[test]
fn other_results_beside_a_word_for_success_must_be_explained() {
    let completed =
        |log: CallLog| log.calls.iter().filter(|it| it.outcome == CallOutcome::Completed).count();
    for (good, bad) in [
        ("Y", "N"),
        ("1", "0"),
        ("1", "-1"),
        ("✓", "✗"),
        ("OK", "--"),
        ("OK", ""),
        ("OK", "null"),
        ("Sent", "Terminated"),
    ] {
        let text = sent("duration,result", |it| format!("60,{}", mix(it, good, bad)));
        let success = format!("{good}=completed");
        let failure = format!("{bad}=failed");
        assert_refused(read_as(&text, &[], &[]), "`results`");
        assert_refused(read_as(&text, &[], &[&success]), &format!("`{bad}` (10)"));
        assert_eq!(completed(read_as(&text, &[], &[&success, &failure]).unwrap()), 30, "{bad}");
    }
    let only_errors = sent("duration,result", |it| format!("60,{}", mix(it, "", "Failed")));
    assert_eq!(completed(read(&only_errors)), 30);
}

#[test]
fn durations_are_read_in_many_notations() {
    for (header, usual, rare) in [
        ("duration_ms", "\"90,000\"", "\"1,230,000\""),
        ("duration", "90", "\"1,230\""),
        ("duration", "90.000", "1230.000"),
        ("Duration (m)", "1.5", "20.5"),
        ("minutes,seconds", "1,30", "20,30"),
        ("Duration (min),Duration (sec)", "1,30", "20,30"),
        ("Duration (hhmmss)", "000130", "2030"),
        ("Duration (min:sec)", "1.30", "20.3"),
    ] {
        let log = read(&sent(header, |it| mix(it, usual, rare).to_owned()));
        assert_eq!((total_seconds(&log), log.notes()), (30 * 90 + 10 * 1_230, vec![]), "{header}");
    }
}

#[test]
fn implausible_durations_are_refused_until_the_unit_is_given() {
    for (cell, unit, seconds) in
        [("0.00390625", "days", 337), ("1.5", "min", 90), ("90000", "ms", 90), ("2", "s", 2)]
    {
        let text = sent("duration", |_| cell.to_owned());
        assert_refused(read_as(&text, &[], &[]), "duration=4:UNIT");
        let log = read_as(&text, &[&format!("duration=4:{unit}")], &[]).unwrap();
        assert_eq!((total_seconds(&log), log.notes()), (40 * seconds, vec![]), "{unit}");
    }
    assert_noted(&read(&sent("duration", |_| "8".to_owned())), "implausible");
    assert_noted(&read(&sent("Duration (1/10 s)", |_| "600".to_owned())), "is not known");
    for missing in ["", "NaN"] {
        assert_noted(&read(&sent("duration", |it| mix(it, "60", missing).to_owned())), "10 of 40");
    }
}

#[test]
fn simultaneous_calls_are_not_taken_for_legs() {
    let count = |header: &str, rows: [&str; 2]| {
        let rows = rows.map(|row| format!("2026-03-16 09:00:05,60,{row}\n"));
        read(&format!("start,duration,from,to,direction,{header}\n{}", rows.concat())).calls.len()
    };
    assert_eq!(count("x", ["5560001,5550100,in,"; 2]), 1);
    assert_eq!(count("x", ["anonymous,5550100,in,"; 2]), 2);
    assert_eq!(count("job", ["5560001,5550100,in,1", "5560001,5550100,in,2"]), 2);
    assert_eq!(count("call id", ["5550100,5560001,out,1", "5550100,5560002,out,1"]), 2);
    assert_eq!(count("call id", ["5550100,5560001,out,1", "5550100,95560001,out,1"]), 1);
    assert_eq!(count("call id", ["5560001,5550100,in,1", "5560001,5550101,in,1"]), 1);
}

#[test]
fn unknown_directions_must_be_explained() {
    let with_words = |heading: &str, incoming: &str, outgoing: &str| {
        table(&format!("duration,number,{heading}"), 40, |it| {
            format!("60,{},{}", 5_560_000 + it, mix(it, incoming, outgoing))
        })
    };
    let log = read(&with_words("type", "Received", "Dialed"));
    assert_eq!((outgoing_count(&log), log.fax_numbers), (10, vec![]));
    for (heading, incoming, outgoing) in
        [("type", "Answered", "Outgoing"), ("direction", "T", "O"), ("direction", "Hit", "Dit")]
    {
        let text = with_words(heading, incoming, outgoing);
        assert_refused(read_as(&text, &[], &[]), &format!("{incoming}=incoming"));
        let meanings = [&*format!("{incoming}=incoming"), &*format!("{outgoing}=outgoing")];
        assert_eq!(outgoing_count(&read_as(&text, &[], &meanings).unwrap()), 10);
    }
    assert_noted(&read(&sent("duration,direction", |_| "60,Dit".to_owned())), "direction column");
    let log = read(&table("duration,to", 40, |it| format!("60,{}", 5_560_000 + it)));
    assert_eq!(
        (
            outgoing_count(&log),
            log.reading.mapping.rules.calls(Aspect::Direction, &[Origin::Guessed])
        ),
        (40, 40)
    );
}

#[test]
fn time_of_day_is_taken_from_its_own_columns() {
    for (header, format) in [
        ("Date,Time,AM/PM", "%Y-%m-%d,%I:%M:%S,%p"),
        ("Date,AM/PM", "%Y-%m-%d %I:%M:%S,%p"),
        ("Date,Time,AM/PM", "%Y-%m-%d,%H:%M:%S,%p"),
        ("Date,Time", "%Y-%m-%d 00:00:00,%H:%M:%S"),
        ("Date,Time", "%m/%d/%Y 12:00:00 AM,%H:%M:%S"),
    ] {
        let starts = (0..CALLS.len()).map(|it| call_start(it) + Span::from_secs(3 * 3_600));
        let row = |start: Date| format!("{},60,5560001\n", start.format(format));
        let rows: Vec<_> = starts.clone().map(row).collect();
        let log = read(&format!("{header},duration,number\n{}", rows.concat()));
        assert!(log.calls.iter().map(|it| it.start).eq(starts), "{format}");
    }
}

#[test]
fn fax_marks_may_be_negated_or_boolean() {
    for (heading, yes, no) in
        [("type", "Fax", "Non-fax"), ("fax", "yes", "no"), ("is_fax", "1", "0")]
    {
        let log =
            read(&sent(&format!("duration,{heading}"), |it| format!("60,{}", mix(it, yes, no))));
        assert_eq!((log.calls.len(), log.other_calls.len()), (30, 10), "{heading}");
    }
    let application = |it| if it == 0 { "60,SendFAX" } else { "60,Dial" }.to_owned();
    assert_noted(&read(&sent("duration,lastapp", application)), "`fax-numbers`");
}
