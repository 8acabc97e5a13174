//! Checks what `faxsim plan`, `run` and `compare` conclude about outages and bottlenecks, on small
//! sites whose correct answers are known. Most of the sites are in `tests/fixtures/failover`, where
//! each file starts with a description.
//!
//! A situation is a what-if case for `plan`, such as "server down for 1 h". A part is a component
//! that can fail. A search is the search of `plan` for the smallest sufficient number of lines or
//! channels. In the comments, B(n, a) is the Erlang B blocking probability for n lines and an
//! offered load of a erlangs.

use std::fs;

use serde_json::{Value, json};

use crate::cli::{CommandOutput, TestDir};
use crate::support::repository;
use crate::support::size::quick_or_full;

/// The target that lines can meet. The unread faxes on a server that stays down miss another one.
const ANSWERED: &str = "calls.incoming.answered >= 99 %";

/// Creates a test directory with the failover fixture `name` as `office.toml`.
fn fixture_dir(name: &str) -> TestDir {
    let path = repository().join(format!("tests/fixtures/failover/{name}.toml"));
    TestDir::new(&fs::read_to_string(path).unwrap()).with_details()
}

/// Creates a test directory with a scenario from `faxsim new`: two servers on one trunk.
fn clinic_dir() -> TestDir {
    let dir = TestDir::new("");
    fs::remove_file(dir.path("office.toml")).unwrap();
    dir.faxsim("new office.toml --servers 2 --channels 12 --faxes 500/day --received 800/day");
    dir
}

/// Runs `faxsim plan` with one `--also` per situation, and 30 replications unless `options` sets
/// the count.
fn run_plan(dir: &TestDir, situations: &[&str], options: &[&str]) -> CommandOutput {
    let situations = situations.iter().flat_map(|situation| ["--also", situation]);
    let replications =
        ["--replications", "30"].into_iter().filter(|_| !options.contains(&"--replications"));
    dir.run(
        ["plan", "office.toml"]
            .into_iter()
            .chain(situations)
            .chain(replications)
            .chain(options.iter().copied()),
    )
}

/// Returns the `situations` array of the plan's JSON output. Element 0 is the baseline (normal
/// operation), and the given `situations` follow in order.
fn plan_situations(dir: &TestDir, situations: &[&str], options: &[&str]) -> Vec<Value> {
    let json = run_plan(dir, situations, &[options, &["--json"]].concat()).json();
    json["situations"].as_array().unwrap().clone()
}

#[track_caller]
fn assert_near(value: &Value, expected: f64, tolerance: f64) {
    assert!((value.as_f64().unwrap() - expected).abs() <= tolerance, "{value} is not {expected}");
}

#[track_caller]
fn assert_contains_all(text: &str, fragments: &[&str]) {
    for fragment in fragments {
        assert!(text.contains(fragment), "{fragment:?} is not in\n{text}");
    }
}

#[test]
fn the_only_server_is_a_single_point_of_failure() {
    let output =
        run_plan(&fixture_dir("one-server"), &["server down for 1 h"], &["--replications", "30"]);
    assert_eq!(output.code, 1);
    assert_contains_all(
        &output.stdout.replace('\n', " "),
        &["a server down at 09:00", "missed", "server fax is a single point of failure", "✗ 0 %"],
    );
}

#[test]
#[ignore = "simulates whole searches"]
fn blocking_target_counts_the_calls_that_a_dead_server_does_not_answer() {
    let dir = fixture_dir("one-server");
    let target = ["--target", "calls.busy < 2 %", "--replications", quick_or_full("15", "30")];
    let outage = &plan_situations(&dir, &["server down for 1 h"], &target)[1];
    assert_eq!(
        (&outage["verdict"], &outage["targets"][0]["mean"]),
        (&json!("missed"), &json!(1.0))
    );
    let search_options =
        [&target[..], &["--choose", "fax.lines=11..12", "--also=server down for 1 h"]].concat();
    assert_eq!(run_plan(&dir, &[], &search_options).code, 1);
    assert!(!run_plan(&dir, &[], &target).expect_success().contains("Warning"));
}

#[test]
fn failover_is_recommended_when_callers_dial_a_dead_server() {
    let runs = quick_or_full("10", "30");
    let outage =
        &plan_situations(&fixture_dir("no-failover"), &["server down"], &["--replications", runs])
            [1];
    assert_eq!(
        (&outage["verdict"], &outage["remedy"]["limit"]),
        (&json!("missed"), &json!("failover"))
    );
    assert_eq!(outage["needed"]["enough"], Value::Null);
    let remedied = &plan_situations(
        &fixture_dir("no-failover"),
        &["server down at 08:15"],
        &["--set", "failover=true", "--target", ANSWERED, "--replications", runs],
    )[1];
    assert_eq!(remedied["verdict"], "met");
}

#[test]
#[ignore = "sizes three long outages"]
fn outage_after_the_busy_hour_is_evaluated() {
    let outage =
        &plan_situations(&fixture_dir("afternoon-trunk"), &["provider down at 11:00 for 4 h"], &[])
            [1];
    // `window_s` is the period in which the targets are evaluated, in seconds from the start at
    // 09:00.
    assert_eq!(
        (&outage["verdict"], &outage["window_s"]),
        (&json!("missed"), &json!([7_200.0, 21_600.0]))
    );
    assert_near(&outage["counts"]["callers_gave_up"], 440.0, 20.0);
    let situations = ["server down at 11:00 for 4 h", "server down at 10:00 for 4 h"];
    let results = plan_situations(&fixture_dir("afternoon"), &situations, &[]);
    assert_eq!([0, 1, 2].map(|index| &results[index]["verdict"]), ["met", "missed", "missed"]);
    // One server with 6 lines remains. It is offered 3.67 erlangs from 11:00, and 4 erlangs in the
    // hour before: B(6, 3.67) is 9.3 %, and B(6, 4) is 11.7 %.
    assert_near(&results[1]["targets"][0]["mean"], 1.0 - 0.093, 0.015);
    assert_near(&results[2]["targets"][0]["mean"], 1.0 - 0.117, 0.025);
    assert_eq!(results[2]["targets"][0]["window_s"], json!([3_600.0, 7_200.0]));
}

#[test]
fn unread_faxes_and_headroom_are_reported_per_situation() {
    let results = plan_situations(
        &fixture_dir("four-servers"),
        &["fax1 down"],
        &["--replications", "200", "--target", ANSWERED],
    );
    let counts = &results[1]["counts"];
    // Three of the four servers remain, with 18 lines for 10 erlangs. The expected count is the
    // 1,125 calls during the outage times B(18, 10), plus five calls that are cut off.
    assert_near(&counts["callers_gave_up"], 13.0, 3.0);
    assert_near(&counts["callers_cut_off"], 5.0, 1.5);
    // Unread faxes were received, but are stuck on the server that went down.
    assert_near(&counts["unread"], 13.0, 3.0);
    // Headroom is the factor by which the traffic can grow before a target is missed.
    assert!(results[0]["headroom"][0]["met_at_factor"].as_f64() >= Some(1.3));
    assert!(results[1]["headroom"][0]["missed_at_factor"].as_f64().is_some_and(|it| it <= 1.2));
}

#[test]
fn remedy_is_disk_when_more_lines_do_not_help() {
    let options = ["--set", "fax.disk=60 KiB", "--set", "fax.low-water=10 KiB"];
    let baseline = &plan_situations(&fixture_dir("one-server"), &[], &options)[0];
    assert_eq!(
        (&baseline["verdict"], &baseline["remedy"]),
        (&json!("missed"), &json!({ "limit": "disk", "part": "fax" }))
    );
}

#[test]
#[ignore = "takes many seconds"]
fn carrier_outage_report_matches_text_and_fits_one_sheet() {
    let dir = clinic_dir().with_details();
    let situations =
        ["40 % more", "server down at 10:00 for 4 h", "provider down at 15:00 for 30 min"];
    let text = run_plan(&dir, &situations, &["--report", "out"]).stdout;
    let page = fs::read_to_string(dir.path("out/index.html")).unwrap();
    let headline = text.split_once(".\n").unwrap().0.replace('\n', " ");
    assert_contains_all(&headline, &["a trunk down", "single point of failure"]);
    assert_contains_all(
        &page.replace('\u{a0}', " "),
        &[&format!(">{headline}.</h1>"), "hourly peak, up to "],
    );
    crate::browser::assert_printed_sheets(&dir.path("out"), 1);
}

#[test]
fn retries_on_a_dead_trunk_are_attributed_to_it() {
    let dir = TestDir::new(include_str!("../../../../../scenarios/failover/backlog.toml"));
    let results = dir.faxsim("run office.toml --json --report out").json();
    let harm = &results["harms"][0];
    assert!(
        harm["count"] == 8 && harm["reason"] == "retries_exhausted" && harm["failed_part"] == "sip",
        "{harm}"
    );
    let rerun = &results["causes"]["reruns"][0];
    assert_eq!(rerun["changes"][0]["parts"], json!(["sip"]));
    let effect = &rerun["effects"][0];
    assert!(
        effect["harm"] == "undelivered" && effect["before"] == 8 && effect["after"] == 0,
        "{effect}"
    );
    assert_eq!(results["main_delay"], "down");
    if quick_or_full(false, true) {
        crate::browser::assert_page_is_readable(&dir.path("out/index.html"));
    }
}

#[test]
fn a_short_outage_is_not_blamed_for_hours_of_blocked_callers() {
    let dir = fixture_dir("standby");
    let overload =
        ["in.rate=600 /h", "in.redials=3", "failover=false", "faults.1.repair-after=2 min"];
    let options = overload.into_iter().flat_map(|it| ["--set", it]);
    let json = dir.run(["run", "office.toml", "--json"].into_iter().chain(options)).json();
    // Each entry of `harms` counts the faxes that failed for one reason, and names the failed part,
    // if any, that is to blame.
    let outage_harms =
        json["harms"].as_array().unwrap().iter().filter(|it| !it["failed_part"].is_null());
    let blamed_on_outage: u64 = outage_harms.map(|it| it["count"].as_u64().unwrap()).sum();
    // Twenty callers arrive during the two-minute outage. Their redials cause a few more callers to
    // be blocked.
    assert!(
        json["faxes"]["rejected"].as_u64() > Some(1_000) && (1..100).contains(&blamed_on_outage),
        "{blamed_on_outage}"
    );
}

#[test]
fn faxes_on_a_dead_server_are_not_dropped_calls() {
    let json = fixture_dir("standby").faxsim("run office.toml --json").json();
    let harms = json["harms"].as_array().unwrap().iter();
    let harms: Vec<_> =
        harms.map(|it| json!([it["count"], it["reason"], it["failed_part"]])).collect();
    assert_eq!(
        harms,
        [json!([3, "server_down", "primary"]), json!([1, "caller_dropped", "primary"])]
    );
    assert!(json["metrics"]["incoming.spent.lan"].as_f64().unwrap() < 1.0);
}

#[test]
fn waiting_for_a_dead_server_is_not_lan_time() {
    let dir = clinic_dir();
    let json = dir.faxsim("run office.toml --set outage.active=true --json --report out").json();
    assert_eq!(json["outages"][0]["part"], "fax1");
    assert!(json["outages"][0]["delayed"]["incoming"].as_u64() >= Some(7));
    let [down, lan] = ["down", "lan"]
        .map(|cause| json["metrics"][format!("incoming.spent.{cause}")].as_f64().unwrap());
    assert!(down > 60.0 && lan < 2.0, "{down} and {lan}");
    assert!(
        !fs::read_to_string(dir.path("out/index.html")).unwrap().contains("waited for the LAN")
    );
}

#[test]
fn story_shows_time_of_day_and_call_start() {
    // The story is the event log in sentences.
    let story =
        fixture_dir("standby").faxsim("trace office.toml --job 97 --format story").expect_success();
    assert_contains_all(
        story.lines().next().unwrap(),
        &["Mon 09:54:39", "6879.9", "starts sending"],
    );
}

#[test]
fn expected_story_passes_in_both_trace_and_blessed_formats() {
    let dir = fixture_dir("standby");
    let printed = dir.faxsim("trace office.toml --format story").expect_success();
    fs::write(dir.path("office.story"), &printed).unwrap();
    dir.faxsim("test office.toml").expect_success();
    // `--bless` rewrites the expected story, without the times of day.
    dir.faxsim("test office.toml --bless").expect_success();
    assert!(!fs::read_to_string(dir.path("office.story")).unwrap().contains("Mon "));
    dir.faxsim("test office.toml").expect_success();
    fs::write(dir.path("office.story"), printed.replace("primary goes", "spare goes")).unwrap();
    assert_eq!(dir.faxsim("test office.toml").code, 1);
}

#[test]
fn duplicates_are_reported_first() {
    let dir = fixture_dir("owner-cut-off");
    let duplicates = &dir.faxsim("run office.toml --json").json()["faxes"]["duplicates"];
    assert!(duplicates.as_u64() > Some(1), "{duplicates}");
    let text = dir.faxsim("run office.toml").expect_success();
    assert!(text.starts_with(&format!("{duplicates} ")), "{text}");
}

#[test]
fn missing_second_copy_is_reported_as_the_cause() {
    let results =
        fixture_dir("pair-one-down").faxsim("run office.toml --json --causes none").json();
    let harms = results["harms"].as_array().unwrap();
    assert!(harms.iter().all(|harm| harm["failed_part"] == "s2"), "{harms:?}");
    let harmed: u64 = harms.iter().map(|harm| harm["count"].as_u64().unwrap()).sum();
    assert!(
        harmed > 0 && results["outages"][0]["lacked_second_copy"] == harmed,
        "{}",
        results["outages"]
    );
}

#[test]
fn live_and_simulated_runs_count_the_same_lost_faxes() {
    let dir = fixture_dir("both-copies-die");
    let simulated = dir.faxsim("run office.toml --set length=13h --json").json();
    let live = dir.faxsim("live office.toml --set length=13h").expect_success();
    assert_eq!(simulated["faxes"]["lost"], 10);
    assert!(live.contains("; 10 lost.") && !live.contains("in progress"), "{live}");
}

#[test]
fn a_study_names_its_worst_variation() {
    let dir = fixture_dir("worst-failure").with_details();
    let study = "compare office.toml --policy conventional --vary outage.part=big,small,sip,lan --metric rejected --replications 5";
    let text = dir.faxsim(&format!("{study} --report out")).expect_success();
    assert_contains_all(text.lines().next().unwrap(), &["outage.part=sip"]);
    let json = dir.faxsim(&format!("{study} --json")).json();
    assert_eq!(json["findings"]["worst_variation"], "outage.part=sip");
    assert_eq!(json["found"], dir.faxsim(&format!("{study} --format json")).json()["found"]);
    let page = fs::read_to_string(dir.path("out/index.html")).unwrap();
    for part in ["big", "small", "sip", "lan"] {
        assert_contains_all(
            &page,
            &[&format!("outage.part={part}</th>"), &format!("outage.part={part}\n</text>")],
        );
    }
}

#[test]
#[ignore = "simulates whole searches"]
fn plots_have_units_and_legends() {
    let dir = fixture_dir("hot-spot");
    let policy = "conventional,static-proxy,hardened/round-robin,hardened/least-loaded,shared-queue,ideal-pool";
    let study = format!(
        "compare office.toml --policy {policy} --vary load=0.5..1.5:0.5 --replications 5 --report out --figure-size 85x60"
    );
    let metrics = ["--metric", "outgoing.delivery_time.p95,outgoing.within(5 min)"];
    let text = dir.run(study.split(' ').chain(metrics)).expect_success();
    let is_marked_as_best = |line: &str| line.contains("shared-queue") && line.contains(['●', '○']);
    assert!(text.lines().any(is_marked_as_best), "{text}");
    let read = |name: &str| fs::read_to_string(dir.path("out").join(name)).unwrap();
    let delivery_time_plot = read("charts/outgoing.delivery_time.p95.svg");
    assert_contains_all(
        &delivery_time_plot,
        &["time (min, log", "hardened/round-robin", "hardened/least-loaded"],
    );
    assert_contains_all(&read("charts/outgoing.within(5 min).svg"), &["(%)"]);
    assert_contains_all(&read("index.html"), &["Minutes (log", "Percentage", "Load (1 ="]);
    if quick_or_full(false, true) {
        crate::browser::assert_readable(&dir.path("out"));
    }
}

#[test]
fn significant_difference_is_reported_as_significant() {
    let policy = "hardened/round-robin,hardened/least-loaded,hardened/listed-order";
    let study = format!(
        "compare office.toml --policy {policy} --metric outgoing.delivery_time.p95,s2.carried_share --replications 10"
    );
    let results = fixture_dir("hot-spot").faxsim(&format!("{study} --json")).json();
    let mut shares = results["found"]
        .as_array()
        .unwrap()
        .iter()
        .filter(|row| row["metric"] == "s2.carried_share");
    assert!(
        shares.any(|row| ["more", "less"].map(Value::from).contains(&row["difference"]["verdict"])),
        "{results}"
    );
}

/// Returns the HTML that `what-if.html` shows after all its runs have finished, with the entry at
/// `outage_index` of its outage list selected.
fn render_what_if(dir: &TestDir, outage_index: usize) -> String {
    let mut session = faxsim::internals::what_if::WhatIfSession::default();
    let mut send_request = |request: Value| {
        serde_json::from_str::<Value>(&session.handle_request(&request.to_string())).unwrap()
    };
    let text = fs::read_to_string(dir.path("office.toml")).unwrap();
    let opened = send_request(json!({ "do": "open", "name": "office.toml", "text": text }));
    let controls = opened["html"]["controls"].as_str().unwrap().split("data-now=\"").skip(1);
    let mut choices: Vec<usize> =
        controls.map(|it| it.split('"').next().unwrap().parse().unwrap()).collect();
    // `choices` holds the selected index of each control, which the HTML gives in `data-now`. The
    // third control is the outage list: 0 is no outage, then come the servers, then the trunks.
    choices[2] = outage_index;
    send_request(json!({ "do": "set", "choices": choices }));
    while send_request(json!({ "do": "run" }))["more"] == true {}
    send_request(json!({ "do": "show" }))["html"].to_string()
}

#[test]
#[ignore = "finishes two what-if pages"]
fn what_if_page_evaluates_the_selected_outage() {
    let html = render_what_if(&fixture_dir("one-server"), 1);
    assert_contains_all(&html, &["with fax down", "from 09:00", "single point of failure"]);
    assert!(!html.contains("to spare"), "{html}");
    let html = render_what_if(&clinic_dir(), 3);
    assert_contains_all(&html, &["no number of channels", "single point of failure"]);
    assert!(!html.contains("Below ") && !html.contains("ordinary day"), "{html}");
}
