//! End-to-end tests of metrics, mainly those that count every document, delivered or not.

use std::fs;

use super::{OFFICE, TestDir};

/// Ten documents arrive at once for a single line, and each needs a one-hour call.
const TEN_CALLS: &str = r#"
rules = "conventional"
length = "150 min"
setup-time = "0 s"

[lans.lan]
ideal = true

[servers.s]
lan = "lan"
lines = 1
imaging-rate = "1000 Gbit/s"
diagnosis-time = "0 s"

[terminals.pc]
lan = "lan"
server = "s"

[facsimiles.fax]
lines = 100

[pages.dot]
raw = "1 B"
mh = "1 B"
mr = "1 B"
mmr = "1 B"

[documents.call]
pages = ["dot"]
holding-time = "1 h"

[[traffic]]
name = "calls"
from = "pc"
to = "fax"
documents = "call"
at = "0 s"
batch = 10
"#;

/// Runs `scenario` with one `--set` per override and returns the values of the metrics `names`.
#[track_caller]
fn measure<const N: usize>(scenario: &str, overrides: &[&str], names: [&str; N]) -> [String; N] {
    let dir = TestDir::new(scenario);
    let options = overrides.iter().flat_map(|option| ["--set", option]);
    dir.run(["run", "office.toml", "--out", "out"].into_iter().chain(options)).expect_success();
    let text = fs::read_to_string(dir.path("out/metrics.csv")).unwrap();
    names.map(|name| {
        let mut rows = text.lines().filter_map(|row| row.strip_prefix(name)?.strip_prefix(','));
        let value_and_unit = rows.next().unwrap_or_else(|| panic!("{name} is not in {text}"));
        value_and_unit.split(',').next().unwrap_or_default().to_owned()
    })
}

fn parse_number(text: &str) -> f64 {
    text.parse().unwrap_or_else(|_| panic!("`{text}` is not a number"))
}

#[test]
fn documents_that_are_never_dialled_count_as_waiting() {
    // `wait.share` is the fraction of documents that had to wait. `wait.too_long` counts those that
    // waited longer than acceptable or failed without being dialled.
    let names = ["wait.share", "wait.too_long", "calls.wait.share"];
    assert_eq!(measure(TEN_CALLS, &[], names), ["0.9", "0.9", "0.9"]);
    // Without a queue, documents that find the line busy are abandoned at once.
    assert_eq!(measure(TEN_CALLS, &["s.waiting-room=0"], names), ["0", "0.9", "0"]);
}

#[test]
fn undelivered_document_counts_as_not_in_time() {
    let study = "study.metrics=['outgoing.within(61 min)', 'within(7260 s)', 'within(3 h)']";
    let names = ["outgoing.within(61 min)", "within(121 min)", "within(3 h)", "within(1 min)"];
    // `within(3 h)` has no value, because no document arrives three hours before the end.
    assert_eq!(measure(TEN_CALLS, &[study], names), ["0.1", "0.2", "", "0"]);
    assert_eq!(measure(TEN_CALLS, &[study, "s.waiting-room=0"], names), ["0.1", "0.1", "", "0"]);
}

#[test]
fn incoming_fax_is_in_time_once_durably_stored() {
    let names = ["incoming.delivered", "incoming.within(1 min)", "outgoing.within(1 min)"];
    assert_eq!(measure(OFFICE, &["pc52.read-after=1 h"], names), ["0", "1", "1"]);
    let with_crash = format!("{OFFICE}[[faults]]\npart = \"server14\"\nat = \"15 min\"\n");
    assert_eq!(measure(&with_crash, &["pc52.read-after=1 h"], names), ["0", "0", "1"]);
}

#[test]
fn test_compare_and_plan_accept_any_within_duration() {
    let dir = TestDir::new(&format!("{TEN_CALLS}[[expect]]\nthat = \"within(61 min) == 10 %\"\n"));
    let test_output = dir.faxsim("test office.toml").expect_success();
    assert!(
        test_output.starts_with("ok    office.toml: within(61 min) == 10 %: 10 %\n"),
        "{test_output}"
    );
    let study = ["compare", "office.toml", "--rules", "seed", "--replications", "2"];
    let metric = ["--metric", "outgoing.within(3660 s)", "--out", "out"];
    let text = dir.run(study.into_iter().chain(metric)).expect_success();
    assert!(text.contains("outgoing.within(61 min): 0.100 in every run\n"), "{text}");
    let summary = fs::read_to_string(dir.path("out/summary.csv")).unwrap();
    assert!(summary.contains("outgoing.within(61 min)"), "{summary}");
    let target = ["--target", "within(61 min) >= 95 %", "--choose", "s.lines=8..12"];
    let text = dir.run(["plan", "office.toml"].into_iter().chain(target)).expect_success();
    assert!(text.starts_with("s.lines = 10 is the minimum"), "{text}");
}

#[test]
fn documents_waiting_at_batch_end_are_not_in_time() {
    // A document arrives every half hour, so the line falls behind and only the first two are
    // delivered within the two-hour limit.
    let scenario = TEN_CALLS.replace("at = \"0 s\"\nbatch = 10", "interval = \"30 min\"");
    let dir = TestDir::new(&scenario);
    let study =
        "compare office.toml --rules seed --set length=40h --batches 4 --format csv --metric";
    let text = dir.run(study.split(' ').chain(["within(2 h)"])).expect_success();
    let mut rows = text.lines().map(|row| row.split(','));
    let column = rows.next().unwrap().position(|name| name == "mean").expect("a column");
    // Only the first of the four batches has any documents in time. Of its 20 documents, those of
    // the last two hours are excluded, so the mean is about 2 / 16 / 4.
    let mean = parse_number(rows.next().unwrap().nth(column).unwrap());
    assert!((0.02..0.04).contains(&mean), "{text}");
}

#[test]
fn comparing_a_count_with_a_percentage_is_rejected() {
    let expectation = "[[expect]]\nthat = \"late < 5 %\"\n";
    let dir = TestDir::new(&format!("late-after = \"10 min\"{OFFICE}{expectation}"));
    let line = OFFICE.lines().count() + 2;
    let stderr = dir.faxsim("run office.toml").expect_error(2);
    let expected = format!("office.toml:{line}:16: `late` is a number, but 5 % is a percentage; ");
    assert!(
        stderr.starts_with(&expected) && stderr.contains("`within(10 min) >= 95 %`"),
        "{stderr}"
    );
    let dir = TestDir::new(OFFICE);
    for (target, suggestion) in [
        ("outgoing.refused < 1 %", "outgoing.within(1 h)"),
        ("server14.lines_busy.max < 80 %", "server14.lines_busy.share"),
        ("takeovers.line < 80 %", "takeovers.share"),
    ] {
        let target = ["--target", target, "--choose", "server14.lines=1..2"];
        let stderr = dir.run(["plan", "office.toml"].into_iter().chain(target)).expect_error(2);
        assert!(stderr.contains(&format!("as in `{suggestion} ")), "{stderr}");
    }
}

#[test]
fn percentage_above_100_is_rejected() {
    let target = ["--target", "outgoing.within(5 min) >= 95", "--choose", "server14.lines=1..2"];
    let stderr =
        TestDir::new(OFFICE).run(["plan", "office.toml"].into_iter().chain(target)).expect_error(2);
    assert!(
        stderr.contains("`outgoing.within(5 min)` is a percentage and cannot exceed 100 %"),
        "{stderr}"
    );
}

#[test]
fn percentiles_match_the_job_records() {
    let dir = TestDir::new(OFFICE);
    dir.faxsim("run office.toml --out out").expect_success();
    let jobs = fs::read_to_string(dir.path("out/jobs.csv")).unwrap();
    let sent = jobs.lines().filter(|row| row.contains(",outgoing,"));
    // Columns 5 and 6 are `arrived_s` and `ended_s`.
    let delivery_times = sent.map(|row| {
        let cells: Vec<_> = row.split(',').collect();
        parse_number(cells[6]) - parse_number(cells[5])
    });
    // There are two outgoing faxes, and the median of two is the smaller one.
    let shortest = delivery_times.fold(f64::INFINITY, f64::min);
    let [median] = measure(OFFICE, &[], ["outgoing.delivery_time.p50"]);
    assert!((parse_number(&median) - shortest).abs() < 1e-9, "{median} is not {shortest}");
}

#[test]
fn lan_load_includes_background_traffic() {
    let background =
        "other-traffic = [{ at = \"5 min\", load = 0.4 }, { at = \"15 min\", load = 0.0 }]";
    let office = OFFICE.replace("[lans.lan1]", &format!("[lans.lan1]\n{background}"));
    let [fax_load, total_load] =
        measure(&office, &[], ["lan1.utilisation", "lan1.load"]).map(|it| parse_number(&it));
    // A background load of 0.4 for half of the run adds 0.2.
    assert!(
        fax_load > 0.0 && (total_load - fax_load - 0.2).abs() < 1e-9,
        "{fax_load} and {total_load}"
    );
    let tables = TestDir::new(&office).faxsim("run office.toml").expect_success();
    assert!(tables.contains("with other traffic\n"), "{tables}");
}

#[test]
fn reports_use_time_of_day_when_start_is_set() {
    let dir = TestDir::new(&format!("start = \"Tue 08:00\"{OFFICE}"));
    let tables = dir.faxsim("run office.toml --report page").expect_success();
    assert!(tables.contains("\nfrom Tue 08:00 to Tue 08:20\n"), "{tables}");
    let page = fs::read_to_string(dir.path("page/index.html")).unwrap();
    for expected in
        ["Tue 08:00 to Tue 08:20", "offered Tue 08:10", "Tue 08:00         0.000 s  ", ">08:15<"]
    {
        assert!(page.contains(expected), "{expected}");
    }
    let tables = TestDir::new(OFFICE).faxsim("run office.toml").expect_success();
    assert!(!tables.contains("\nfrom "), "{tables}");
}

#[test]
fn fraction_delivered_in_time_is_monotonic_in_the_limit() {
    let calls = "[servers.fax]\nlines = 1\n[[traffic]]\nfrom = \"remote\"\nredials = 0\n";
    let scenario = format!("length = \"2 h\"\n{calls}at = [\"600 s\", \"601 s\", \"80 min\"]\n");
    let names = ["within(5 min)", "within(15 min)", "incoming.within(1 h)"];
    let [first, others @ ..] = measure(&scenario, &[], names);
    assert!(first.starts_with("0.666"), "two of three, since one gets a busy signal: {first}");
    assert_eq!(others, [&*first; 2]);
}

#[test]
fn deferred_documents_are_timed_from_their_earliest_send_time() {
    let scenario = "length = \"12 h\"\nstart = \"Mon 08:00\"\n[servers.fax]\nlines = 2\n[documents.letter]\n\
                pages = [\"itu1\"]\nholding-time = \"2 min\"\n[[traffic]]\nat = \"10:00\"\nbatch = 4\n";
    let names = ["within(1 min)", "within(5 min)", "within(1 h)"];
    for deferral in ["1.send-at=18:00", "1.hours=18:00-20:00"] {
        assert_eq!(
            measure(scenario, &[&format!("traffic.{deferral}")], names),
            ["0", "1", "1"],
            "{deferral}"
        );
    }
    let deferral = ["traffic.1.send-at=17:59", "traffic.1.hours=18:10-20:00"];
    assert_eq!(measure(scenario, &deferral, names), ["0", "1", "1"]);
}

#[test]
fn trivially_met_limit_is_flagged() {
    let dir = TestDir::new(&format!("{TEN_CALLS}[[expect]]\nthat = \"blocked < 1\"\n"));
    let warning =
        "every result except 100 % meets blocked < 1: 1 means 100 %; for one per cent, write `1 %`";
    let test_output = dir.faxsim("test office.toml").expect_success();
    assert!(
        test_output
            .starts_with(&format!("ok    office.toml: blocked < 1: 0 (warning: {warning})\n"))
    );
    let plan = ["plan", "office.toml", "--target", "blocked < 1", "--choose", "s.lines=1..2"];
    assert_eq!(dir.run(plan).expect_error(2), format!("error: --target blocked < 1: {warning}\n"));
}

#[test]
fn plan_without_offered_traffic_is_vacuous() {
    let dir = TestDir::new(TEN_CALLS);
    for (target, setting) in
        [("refused < 1", "calls.active=false"), ("incoming.lost < 1", "load=1")]
    {
        let plan = ["plan", "office.toml", "--choose", "s.lines=1..2", "--target", target];
        let output = dir.run(plan.into_iter().chain(["--set", setting]));
        assert_eq!(output.code, 4, "{target}: {output:?}");
    }
}

#[test]
fn values_are_printed_precisely_enough_to_compare_with_limits() {
    let dir =
        TestDir::new(&format!("{TEN_CALLS}[[expect]]\nthat = \"within(61 min) > 10.00001 %\"\n"));
    let output = dir.faxsim("test office.toml");
    assert!(output.stdout.contains("\n  seen      10 %\n"), "{output:?}");
}
