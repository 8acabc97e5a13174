//! Call blocking metrics. Small cases are counted by hand, and a large one is compared with
//! queueing theory.
//!
//! `calls.busy` is the fraction of calls that get a busy signal from the site's own lines or
//! trunks, and `calls.engaged` is the fraction that find the far end busy. Two other metrics count
//! faxes instead of calls: `refused` is the number of rejected faxes, and `blocked` is a fraction
//! of the offered faxes. A prefix restricts a metric to one server, trunk or traffic flow, as in
//! `in.calls.busy` for the flow named `in`.

use faxsim::record::Results;
use faxsim::scenario::{self, Overrides};
use faxsim::simulation;

fn run(text: &str, overrides: &[&str]) -> Results {
    let overrides = overrides.iter().map(|&option| option.to_owned()).collect();
    let loaded = scenario::parse("site.toml", text, &Overrides { seed: None, set: overrides });
    let scenario = loaded.unwrap_or_else(|error| panic!("{error}")).scenario;
    simulation::run(&scenario, &mut (), &mut |_| true)
        .expect("the run is not cancelled")
        .results(&scenario)
}

fn metric_values<const N: usize>(results: &Results, names: [&str; N]) -> [Option<f64>; N] {
    let values = results.values();
    names.map(|name| {
        let metric = values.iter().find(|value| value.name == name);
        metric.unwrap_or_else(|| panic!("there is no {name}")).value
    })
}

/// One call holds the only line for ten minutes. A second caller dials one minute into that call,
/// and retries twice, at intervals of four minutes.
const TWO_CALLERS: &str = r#"
policy = "conventional"
length = "4 h"
[servers.fax]
lines = 1
[documents.letter]
pages = ["itu1"]
holding-time = "10 min"
[[traffic]]
name = "in"
from = "remote"
at = ["2 h", "121 min"]
redials = 2
redial-after = "4 min"
"#;

#[test]
fn every_dial_attempt_counts_as_a_call() {
    let results = run(TWO_CALLERS, &[]);
    let names = ["calls.made", "calls.busy", "fax.calls.busy", "in.calls.busy", "blocked"];
    // Three of the four calls get a busy signal, and one of the two faxes never gets through.
    assert_eq!(metric_values(&results, names), [4.0, 0.75, 0.75, 0.75, 0.5].map(Some));
    // The third retry comes after the first call has ended.
    let three_retries = run(TWO_CALLERS, &["in.redials=3"]);
    assert_eq!(metric_values(&three_retries, names), [5.0, 0.6, 0.6, 0.6, 0.0].map(Some));
    let two_lines = run(TWO_CALLERS, &["fax.lines=2"]);
    assert_eq!(metric_values(&two_lines, names), [2.0, 0.0, 0.0, 0.0, 0.0].map(Some));
}

#[test]
fn blocking_probability_is_undefined_without_calls() {
    let names = ["calls.busy", "calls.busy.busiest_hour", "in.calls.busy", "fax.calls.engaged"];
    assert_eq!(metric_values(&run(TWO_CALLERS, &["length=1 h"]), names), [None; 4]);
    let after_warm_up = run(TWO_CALLERS, &["warm-up=122 min"]);
    assert_eq!(
        metric_values(&after_warm_up, names),
        [None; 4],
        "the calls arrived during the warm-up"
    );
}

/// Additions to [`TWO_CALLERS`]: a load balancer of all its servers, behind a trunk with a single
/// channel. The tests set `fax.count=2`, which turns the server `fax` into `fax1` and `fax2`.
const LOAD_BALANCER_AND_TRUNK: &str = r#"
[lans.lan]
[load-balancers.main]
servers = ["fax"]
[clients.office]
lan = "lan"
number = "main"
server = "fax1"
[trunks.sip]
channels = 1
"#;

#[test]
fn load_balancer_call_counts_for_each_server_and_the_trunk() {
    let names =
        ["fax1.calls.busy", "fax2.calls.busy", "sip.calls.busy", "calls.busy", "calls.made"];
    let site = format!("{TWO_CALLERS}{LOAD_BALANCER_AND_TRUNK}");
    let two_servers = "fax.count=2";
    let trunk_full = run(&site, &[two_servers, "fax.lines=5"]);
    assert_eq!(metric_values(&trunk_full, names), [0.75, 0.75, 0.75, 0.75, 4.0].map(Some));
    // Channels are free, but all lines are busy.
    let three_callers = site.replace("\"121 min\"", "\"7201 s\", \"121 min\"");
    let lines_full = run(&three_callers, &[two_servers, "sip.channels=9"]);
    assert_eq!(metric_values(&lines_full, names), [0.6, 0.6, 0.0, 0.6, 5.0].map(Some));
}

#[test]
fn unanswered_calls_do_not_count_as_busy() {
    let names = ["calls.made", "calls.busy", "rejected"];
    // The load balancer has only `fax1`, which is down when the calls arrive. There is no trunk.
    let site = format!(
        "{TWO_CALLERS}{}[[faults]]\npart = \"fax1\"\nat = \"1 h\"\n",
        LOAD_BALANCER_AND_TRUNK
            .replace("[trunks.sip]\nchannels = 1\n", "")
            .replace("servers = [\"fax\"]", "servers = [\"fax1\"]")
    );
    let two_servers = "fax.count=2";
    assert_eq!(metric_values(&run(&site, &[two_servers]), names), [6.0, 0.0, 2.0].map(Some));
    // With failover, the callers reach the other server, which has one line.
    assert_eq!(
        metric_values(&run(&site, &[two_servers, "failover=true"]), names),
        [4.0, 0.75, 1.0].map(Some)
    );
}

#[test]
fn far_end_busy_is_counted_separately() {
    let caller_redials = "redials = 2\nredial-after = \"4 min\"\n";
    assert!(TWO_CALLERS.contains(caller_redials));
    let site =
        TWO_CALLERS.replace("from = \"remote\"", "to = \"remote\"").replace(caller_redials, "");
    // `busy = 1` is a probability: the far end is always busy. Each of the two faxes is dialled
    // three times.
    let site = format!("{site}[facsimiles.remote]\nbusy = 1\n");
    let results = run(&site, &["fax.dials=3"]);
    let names =
        ["calls.made", "calls.engaged", "in.calls.engaged", "calls.busy", "calls.incoming.busy"];
    assert_eq!(metric_values(&results, names), [Some(6.0), Some(1.0), Some(1.0), Some(0.0), None]);
}

/// In the second hour, two of three calls get a busy signal. In the fourth hour, one of two does.
const TWO_PEAKS: &str = r#"
policy = "conventional"
length = "5 h"
[servers.fax]
[documents.letter]
pages = ["itu1"]
holding-time = "10 min"
[[traffic]]
name = "morning"
from = "remote"
at = ["60 min", "61 min", "62 min"]
redials = 0
[[traffic]]
name = "noon"
from = "remote"
at = ["180 min", "181 min"]
redials = 0
"#;

#[test]
fn busy_hour_is_determined_per_site_server_and_flow() {
    let metrics =
        ["", "fax.", "morning.", "noon."].map(|prefix| format!("{prefix}calls.busy.busiest_hour"));
    let names = metrics.each_ref().map(String::as_str);
    let one_third = 1.0 / 3.0;
    let two_thirds = 2.0 / 3.0;
    let results = run(TWO_PEAKS, &[]);
    assert_eq!(metric_values(&results, names), [two_thirds, two_thirds, two_thirds, 0.5].map(Some));
    assert_eq!(metric_values(&results, ["calls.busy"]), [Some(0.6)]);
    // With a third call at noon, two hours tie as the busiest. The site and the server then report
    // the fraction over both hours.
    let equal_peaks = TWO_PEAKS.replace("\"181 min\"", "\"181 min\", \"200 min\"");
    let results = run(&equal_peaks, &[]);
    assert_eq!(metric_values(&results, names), [0.5, 0.5, two_thirds, one_third].map(Some));
    // The measured period is shorter than an hour.
    let short_run = run(TWO_PEAKS, &["warm-up=170 min", "length=185 min"]);
    assert_eq!(metric_values(&short_run, names), [Some(0.5), Some(0.5), None, Some(0.5)]);
}

/// Asserts that the metric `name` is within `tolerance` of `expected`.
#[track_caller]
fn assert_near(results: &Results, name: &str, expected: f64, tolerance: f64) {
    let [actual] = metric_values(results, [name]).map(|value| value.expect("calls were made"));
    assert!((actual - expected).abs() < tolerance, "{name} is {actual}, not {expected}");
}

/// The worked example of Extended Erlang B: 5.5 erlangs are offered to ten lines, and half of the
/// blocked callers retry. The formula gives a blocking probability of 3.15 %.
#[test]
fn blocking_with_retries_matches_extended_erlang_b() {
    const SITE: &str = r#"
        policy = "conventional"
        length = "100 h"
        [servers.fax]
        lines = 10
        [documents.letter]
        pages = ["itu1"]
        holding-time = { exponential = "3 min" }
        [[traffic]]
        name = "in"
        from = "remote"
        rate = "110 /h"
        redials = 1000
        redial-chance = 0.5
        redial-after = { exponential = "10 min" }
    "#;
    let results = run(SITE, &[]);
    assert_near(&results, "calls.busy", 0.0315, 0.005);
    assert_near(&results, "in.calls.busy.busiest_hour", 0.0315, 0.005);
}
