//! End-to-end tests of metrics, mainly those that count every fax, delivered or not.
//! `within(5 min)` is the fraction of faxes that are delivered in time, here within five minutes.
//! `--policy patent` selects the patent's policy.

use std::fs;

use super::{assert_message, assert_refused, numbers};
use crate::cli::{OFFICE, TestDir};
use crate::support::folders::{Row, read_table};

/// Ten faxes are submitted at once for a single line, and each needs a one-hour call.
const TEN_CALLS: &str = r#"
policy = "conventional"
length = "150 min"
setup-time = "0 s"

[lans.lan]
ideal = true

[servers.s]
lan = "lan"
lines = 1
imaging-rate = "1000 Gbit/s"
diagnosis-time = "0 s"

[clients.pc]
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
fn metric_values<const N: usize>(
    scenario: &str,
    overrides: &[&str],
    names: [&str; N],
) -> [String; N] {
    let dir = TestDir::new(scenario);
    let options = overrides.iter().flat_map(|option| ["--set", option]);
    dir.run(["run", "office.toml", "--out", "out"].into_iter().chain(options)).expect_success();
    let text = fs::read_to_string(dir.path("out/data/metrics.csv")).unwrap();
    names.map(|name| {
        let mut rows = text.lines().filter_map(|row| row.strip_prefix(name)?.strip_prefix(','));
        let value_and_unit = rows.next().unwrap_or_else(|| panic!("{name} is not in {text}"));
        value_and_unit.split(',').next().unwrap_or_default().to_owned()
    })
}

/// Runs `faxsim test` on a scenario with one expectation. Returns the exit code and the row of `checks.csv`.
fn only_check(dir: &TestDir) -> (i32, Row) {
    let output = dir.faxsim("test office.toml --report checks");
    let mut rows = read_table(&dir.path("checks/data/checks.csv"));
    assert_eq!(rows.len(), 1, "{output:?}");
    (output.code, rows.remove(0))
}

fn parse_number(text: &str) -> f64 {
    text.parse().unwrap_or_else(|_| panic!("`{text}` is not a number"))
}

#[test]
fn documents_that_are_never_dialled_count_as_waiting() {
    // `wait.share` is the fraction of faxes that had to wait. `wait.too_long` is the fraction that
    // waited longer than acceptable or failed without being dialled. The prefix `calls` names the
    // traffic source.
    let names = ["wait.share", "wait.too_long", "calls.wait.share"];
    assert_eq!(metric_values(TEN_CALLS, &[], names), ["0.9", "0.9", "0.9"]);
    // Without a queue, faxes that find the line busy fail at once.
    assert_eq!(metric_values(TEN_CALLS, &["s.waiting-room=0"], names), ["0", "0.9", "0"]);
}

#[test]
fn undelivered_document_counts_as_not_in_time() {
    let metrics_override =
        "study.metrics=['outgoing.within(61 min)', 'within(7260 s)', 'within(3 h)']";
    let names = ["outgoing.within(61 min)", "within(121 min)", "within(3 h)", "within(1 min)"];
    // The third fax is followed beyond the end of the run, but arrives just too late.
    assert_eq!(metric_values(TEN_CALLS, &[metrics_override], names), ["0.1", "0.2", "0.2", "0"]);
    // Without a queue, every fax has an outcome by then.
    assert_eq!(
        metric_values(TEN_CALLS, &[metrics_override, "s.waiting-room=0"], names),
        ["0.1", "0.1", "0.1", "0"]
    );
}

#[test]
fn incoming_fax_is_in_time_once_durably_stored() {
    let names = ["incoming.delivered", "incoming.within(1 min)", "outgoing.within(1 min)"];
    // The incoming fax is stored at about minute 10. It is in time although it is read an hour later,
    // unless it is destroyed before that.
    assert_eq!(metric_values(OFFICE, &["pc52.read-after=1 h"], names), ["1", "1", "1"]);
    let with_crash = format!("{OFFICE}[[faults]]\npart = \"server14\"\nat = \"15 min\"\n");
    assert_eq!(metric_values(&with_crash, &["pc52.read-after=1 h"], names), ["0", "1", "1"]);
    let with_disk_loss = format!("{OFFICE}[[faults]]\npart = \"server14.disk\"\nat = \"15 min\"\n");
    assert_eq!(metric_values(&with_disk_loss, &["pc52.read-after=1 h"], names), ["0", "0", "1"]);
}

#[test]
fn test_compare_and_plan_accept_any_within_duration() {
    let dir = TestDir::new(&format!("{TEN_CALLS}[[expect]]\nthat = \"within(61 min) == 10 %\"\n"))
        .with_details();
    let (code, check) = only_check(&dir);
    assert_eq!((code, check["seen"].as_str()), (0, "10 %"));
    let study = ["compare", "office.toml", "--policy", "patent", "--replications", "2"];
    let metric = ["--metric", "outgoing.within(3660 s)", "--out", "out"];
    dir.run(study.into_iter().chain(metric)).expect_success();
    let summary = read_table(&dir.path("out/data/summary.csv"));
    let row = summary.iter().find(|row| row["metric"] == "outgoing.within(61 min)");
    assert_eq!(row.unwrap_or_else(|| panic!("{summary:?}"))["mean"], "0.1");
    let target = ["--target", "within(61 min) >= 95 %", "--choose", "s.lines=8..12"];
    let text = dir.run(["plan", "office.toml"].into_iter().chain(target)).expect_success();
    assert!(text.starts_with("s.lines = 10 is the minimum"), "{text}");
}

#[test]
fn documents_waiting_at_batch_end_are_not_in_time() {
    // A fax is submitted every half hour, so the line falls behind and only the first two are
    // delivered within the two-hour limit.
    let scenario = TEN_CALLS.replace("at = \"0 s\"\nbatch = 10", "interval = \"30 min\"");
    let dir = TestDir::new(&scenario);
    let study =
        "compare office.toml --policy patent --set length=40h --batches 4 --format csv --metric";
    let text = dir.run(study.split(' ').chain(["within(2 h)"])).expect_success();
    let mut rows = text.lines().map(|row| row.split(','));
    let column = rows.next().unwrap().position(|name| name == "mean").expect("a column");
    // The run is split into four batches of ten hours, and only the first has any faxes in time. Of
    // its 20 faxes, the 4 from its last two hours are excluded, so its fraction is about 2 / 16.
    // The mean over the four batches is a quarter of that.
    let mean = parse_number(rows.next().unwrap().nth(column).unwrap());
    assert!((0.02..0.04).contains(&mean), "{text}");
}

#[test]
fn comparing_a_count_with_a_percentage_is_rejected() {
    let expectation = "[[expect]]\nthat = \"late < 5 %\"\n";
    let dir = TestDir::new(&format!("late-after = \"10 min\"{OFFICE}{expectation}"));
    let line = OFFICE.lines().count() + 2;
    let names = ["`late`", "5 %", "`within(10 min) >= 95 %`"];
    assert_refused(dir.faxsim("run office.toml"), &format!("office.toml:{line}:16: "), &names);
    let dir = TestDir::new(OFFICE);
    for (target, suggestion) in [
        ("outgoing.rejected < 1 %", "outgoing.within(1 h)"),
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
    let faxes = read_table(&dir.path("out/data/faxes.csv"));
    let sent = faxes.iter().filter(|fax| fax["direction"] == "outgoing");
    let delivery_times =
        sent.map(|fax| parse_number(&fax["finished_s"]) - parse_number(&fax["offered_s"]));
    // There are two outgoing faxes, and faxsim takes the smaller of two values as their median.
    let shortest = delivery_times.fold(f64::INFINITY, f64::min);
    let [median] = metric_values(OFFICE, &[], ["outgoing.delivery_time.p50"]);
    assert!((parse_number(&median) - shortest).abs() < 1e-9, "{median} is not {shortest}");
}

#[test]
fn lan_load_includes_background_traffic() {
    let background =
        "other-traffic = [{ at = \"5 min\", load = 0.4 }, { at = \"15 min\", load = 0.0 }]";
    let office = OFFICE.replace("[lans.lan1]", &format!("[lans.lan1]\n{background}"));
    let [fax_load, total_load] =
        metric_values(&office, &[], ["lan1.utilisation", "lan1.load"]).map(|it| parse_number(&it));
    // A background load of 0.4 for half of the run adds 0.2.
    assert!(
        fax_load > 0.0 && (total_load - fax_load - 0.2).abs() < 1e-9,
        "{fax_load} and {total_load}"
    );
    let tables = TestDir::new(&office).with_details().faxsim("run office.toml").expect_success();
    let row = tables.lines().find(|line| line.starts_with("lan1 ")).expect(&tables);
    assert!((numbers(row)[1] - (100.0 * total_load).round()).abs() < 1e-9, "{row}");
}

#[test]
fn reports_use_time_of_day_when_start_is_set() {
    let dir = TestDir::new(&format!("start = \"Tue 08:00\"{OFFICE}")).with_details();
    let tables = dir.faxsim("run office.toml --report page").expect_success();
    assert!(tables.contains("Tue 08:00") && tables.contains("Tue 08:20"), "{tables}");
    let page = fs::read_to_string(dir.path("page/index.html")).unwrap();
    for expected in ["Tue 08:20</td>", "Tue 08:10:00: ", ">Tue 08:00:00</th>", ">08:15<"] {
        assert!(page.contains(expected), "{expected}");
    }
    let tables = TestDir::new(OFFICE).with_details().faxsim("run office.toml").expect_success();
    assert!(!tables.contains("00:20"), "{tables}");
}

#[test]
fn fraction_delivered_in_time_is_monotonic_in_the_limit() {
    let server_and_traffic =
        "[servers.fax]\nlines = 1\n[[traffic]]\nfrom = \"remote\"\nredials = 0\n";
    let scenario =
        format!("length = \"2 h\"\n{server_and_traffic}at = [\"600 s\", \"601 s\", \"80 min\"]\n");
    let names = ["within(5 min)", "within(15 min)", "incoming.within(1 h)"];
    let [first, others @ ..] = metric_values(&scenario, &[], names);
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
            metric_values(scenario, &[&format!("traffic.{deferral}")], names),
            ["0", "1", "1"],
            "{deferral}"
        );
    }
    let deferral = ["traffic.1.send-at=17:59", "traffic.1.hours=18:10-20:00"];
    assert_eq!(metric_values(scenario, &deferral, names), ["0", "1", "1"]);
}

#[test]
fn trivially_met_limit_is_flagged() {
    let dir = TestDir::new(&format!("{TEN_CALLS}[[expect]]\nthat = \"blocked < 1\"\n"));
    // The warning offers the spelling of one per cent.
    let (code, check) = only_check(&dir);
    assert_eq!(code, 0);
    assert_message(&check["seen"], "0 (", &["blocked < 1", "`1 %`"]);
    let plan = ["plan", "office.toml", "--target", "blocked < 1", "--choose", "s.lines=1..2"];
    assert_refused(dir.run(plan), "error: --target blocked < 1: ", &["`1 %`"]);
}

#[test]
fn plan_without_offered_traffic_is_vacuous() {
    let dir = TestDir::new(TEN_CALLS);
    // In the first case there is no traffic at all. In the second there is no incoming traffic.
    for (target, scenario_override) in
        [("rejected < 1", "calls.active=false"), ("incoming.lost < 1", "load=1")]
    {
        let plan = ["plan", "office.toml", "--choose", "s.lines=1..2", "--target", target];
        let output = dir.run(plan.into_iter().chain(["--set", scenario_override]));
        // Exit code 4 reports a vacuous result: there was nothing to evaluate.
        assert_eq!(output.code, 4, "{target}: {output:?}");
    }
}

#[test]
fn values_are_printed_precisely_enough_to_compare_with_limits() {
    let dir =
        TestDir::new(&format!("{TEN_CALLS}[[expect]]\nthat = \"within(61 min) > 10.00001 %\"\n"));
    let (code, check) = only_check(&dir);
    assert_eq!((code, check["seen"].as_str()), (1, "10 %"));
}
