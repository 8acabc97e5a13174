//! Tests that `new --from-log` says what a log lacks, and shows none of it as measured.

use std::fs::{self, File};
use std::time::{Duration, UNIX_EPOCH};

use crate::cli::TestDir;

const SENT_BY_ASTERISK: &str = ",3035550100,2025550111,fax,,PJSIP/trunk-00000001,,SendFAX,a.tif,\
    2026-03-02 16:00:00,2026-03-02 16:00:05,2026-03-02 16:01:00,60,55,ANSWERED,DOCUMENTATION,1772467200.1,\n";

/// Returns all that the command prints, and the model.
fn fit(log: &str, options: &str) -> (String, String) {
    let dir = TestDir::new("");
    fs::write(dir.path("Master.csv"), log).unwrap();
    let output = dir.faxsim(&format!("new site.toml --from-log Master.csv{options}"));
    let model = fs::read_to_string(dir.path("site.toml")).expect(&output.stderr);
    (output.stdout + &output.stderr, model)
}

fn line_with<'t>(text: &'t str, start: &str) -> &'t str {
    text.lines().find(|line| line.starts_with(start)).expect(text)
}

#[test]
fn failures_that_asterisk_omits_are_not_measured() {
    let busy_from_modem = ",3035550100,2025550112,from-internal,,IAX2/iaxmodem0-1,PJSIP/trunk-2,Dial,,\
        2026-03-02 16:10:00,,2026-03-02 16:10:05,5,0,BUSY,DOCUMENTATION,1772467800.2,\n";
    for other_rows in ["", busy_from_modem] {
        let (printed, model) = fit(&format!("{SENT_BY_ASTERISK}{other_rows}"), "");
        let missing = line_with(&printed, "Not in the log: busy calls");
        assert!(missing.contains("`unanswered = yes`"), "{printed}");
        for figure in ["0 calls to a busy number", "far-end busy", "delivered within"] {
            assert!(!printed.contains(figure), "{printed}");
        }
        assert!(line_with(&model, "busy = ").contains("# not measured"), "{model}");
    }
}

#[test]
fn busy_numbers_are_not_measured_in_a_log_without_results() {
    let log = "a1,,outbound,3035550100,2025550111,,2026-03-02 09:00:00,0\n\
               a2,,outbound,3035550100,2025550111,2026-03-02 09:05:00,2026-03-02 09:06:00,60\n";
    let (printed, model) = fit(log, "");
    assert!(printed.contains("Not in the log: busy calls (they count as unanswered)"), "{printed}");
    assert!(
        !printed.contains("to a busy number") && !printed.contains("far-end busy"),
        "{printed}"
    );
    assert!(printed.contains("delivered within"), "{printed}");
    assert!(line_with(&model, "busy = ").contains("# not measured"), "{model}");
}

#[test]
fn utc_is_named_and_a_second_shift_is_warned_of() {
    const NOTE: &str = "The log's times are in UTC";
    const WARNING: &str = "shifts the times a second time";
    const ZONE: &str = " --time-zone America/Denver";
    let local = SENT_BY_ASTERISK.replace(" 16:", " 09:");
    for (log, options, start, expected) in [
        (SENT_BY_ASTERISK, "", "Mon 16:00", [true, false]),
        (SENT_BY_ASTERISK, ZONE, "Mon 09:00", [false, false]),
        (&local, "", "Mon 09:00", [false, false]),
        (&local, ZONE, "Mon 02:00", [false, true]),
    ] {
        let (printed, model) = fit(log, options);
        assert_eq!([NOTE, WARNING].map(|text| printed.contains(text)), expected, "{printed}");
        assert!(line_with(&model, "start = ").contains(start), "{model}");
    }
}

#[test]
fn missing_year_follows_from_the_date_of_the_file_and_is_saved() {
    const EIGHTH_OF_JANUARY_2021: u64 = 1_610_107_200;
    const EIGHTH_OF_JANUARY_2016: u64 = 1_452_254_400;
    let dir = TestDir::new("");
    let rows: Vec<_> = (4..=8).map(|day| format!("{day} Jan 09:00,555010{day},60,TX\n")).collect();
    fs::write(dir.path("a.csv"), format!("Date,Number,Duration,Direction\n{}", rows.concat()))
        .unwrap();
    let set_modified = |seconds: u64| {
        let file = File::options().write(true).open(dir.path("a.csv")).unwrap();
        file.set_modified(UNIX_EPOCH + Duration::from_secs(seconds)).unwrap();
    };
    let read = |name: &str| fs::read_to_string(dir.path(name)).unwrap();

    set_modified(EIGHTH_OF_JANUARY_2016);
    let output = dir.faxsim("new replay.toml --replay --from-log a.csv --write-mapping map.toml");
    assert!(output.stdout.contains("from 2016-01-04 to 2016-01-08"), "{output:?}");
    for name in ["replay.toml", "map.toml"] {
        assert!(read(name).contains("\nyear = 2016"), "{}", read(name));
    }

    set_modified(EIGHTH_OF_JANUARY_2021);
    let output = dir.faxsim("new later.toml --replay --from-log a.csv");
    assert!(output.stdout.contains("from 2021-01-04"), "{output:?}");
    let output = dir.faxsim("new again.toml --replay --from-log a.csv --mapping map.toml");
    assert!(output.stdout.contains("from 2016-01-04"), "{output:?}");
    dir.faxsim("run replay.toml --out run").expect_success();
    assert!(read("run/data/xferfaxlog").starts_with("01/04/16 09:00"));
}
