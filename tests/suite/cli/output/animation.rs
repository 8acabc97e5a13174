//! Compares what animations draw in a browser with the other outputs of the same run.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use serde_json::Value as Json;

use crate::browser::{
    self,
    animation::{Frame, observe},
};
use crate::cli::TestDir;
use crate::support::repository;

const POLICIES: [&str; 8] = [
    "conventional",
    "patent",
    "hardened",
    "static-proxy",
    "ordered-list",
    "ranked",
    "shared-queue",
    "ideal-pool",
];

/// One overloaded server, whose modem fails, and a server that stops. A fax spends next to no time on the LAN
/// or in rendering, so that one that is in no call waits for a line or for the end of an outage.
const SITE: &str = r#"
equipment = "1993"
length = "12 min"
[lans.lan]
rate = "10 Gbit/s"
[servers.fax]
count = 3
lines = 3
disk = "10 GiB"
imaging-rate = "800 Gbit/s"
[facsimiles.remote]
lines = 100
modem = "9600 V.29"
ecm = false
[[traffic]]
from = "clients1"
rate = "400 /h"
[[traffic]]
rate = "250 /h"
[[faults]]
part = "fax1.modem"
at = "3 min"
repair-after = "2 min"
[[faults]]
part = "fax3"
at = "6 min"
repair-after = "3 min"
"#;

/// A row of a CSV file, by the headings of its columns.
type Row = BTreeMap<String, String>;

fn read_rows(path: &Path) -> Vec<Row> {
    csv::Reader::from_path(path).unwrap().deserialize().map(Result::unwrap).collect()
}

/// Returns the values of `timeline.csv` for the middle of each interval, in milliseconds.
fn read_intervals(path: &Path) -> BTreeMap<u64, BTreeMap<String, f64>> {
    let mut intervals = BTreeMap::<_, BTreeMap<_, _>>::new();
    // The backlog has other intervals.
    for row in read_rows(path).into_iter().filter(|row| row["quantity"] != "backlog") {
        let [from, until, value] =
            ["from_s", "until_s", "value"].map(|column| row[column].parse::<f64>().unwrap());
        let middle = ((from + until) * 500.0).round() as u64;
        let name = format!("{}.{}", row["part"], row["quantity"]);
        intervals.entry(middle).or_default().insert(name.trim_start_matches('.').to_owned(), value);
    }
    intervals
}

/// Returns the call that a Chrome `trace` has on a line of a server at `seconds`. Both count from 0.
fn call_on_line(trace: &Json, server: usize, line: usize, seconds: f64) -> Option<&Json> {
    trace.as_array().unwrap().iter().find(|event| {
        let start = event["ts"].as_f64().unwrap_or_default() / 1e6;
        let end = start + event["dur"].as_f64().unwrap_or_default() / 1e6;
        event["pid"] == server + 1 && event["tid"] == line + 2 && (start..end).contains(&seconds)
    })
}

/// Compares the slots of `frame` with the calls in `trace`. `jobs` has the rows of `faxes.csv` by fax.
/// Returns the number of calls whose fax is not delivered yet. A call outlasts its delivery by a moment.
fn check_slots(frame: &Frame, seconds: f64, trace: &Json, jobs: &BTreeMap<String, Row>) -> u64 {
    let mut undelivered = 0;
    for (server, card) in frame.cards.iter().take(3).enumerate() {
        assert_eq!(card.slots.len(), if card.is_stopped { 0 } else { 3 });
        for line in 0..3 {
            let call = call_on_line(trace, server, line, seconds);
            let slot = card.slots.get(line);
            let expected_kind = match call {
                None => "idle",
                Some(call) if call["args"]["facsimile"].is_null() => "overhead",
                Some(call) => {
                    let fax = call["name"].as_str().unwrap().trim_start_matches("job ");
                    let tooltip = slot.map_or("", |slot| &slot.tooltip);
                    assert!(
                        format!("{tooltip} ").contains(&format!(" fax {fax} ")),
                        "{tooltip}: {call}"
                    );
                    let ended = jobs[fax]["finished_s"].parse().unwrap_or(f64::INFINITY);
                    undelivered += u64::from(ended > seconds);
                    if jobs[fax]["home_server"] == format!("fax{}", server + 1) {
                        "own"
                    } else {
                        "peer"
                    }
                }
            };
            assert_eq!(
                slot.map_or("idle", |slot| &slot.kind),
                expected_kind,
                "{seconds} s: {frame:?}"
            );
        }
    }
    assert_eq!(frame.arcs, frame.count_slots("peer"), "{seconds} s: {frame:?}");
    undelivered
}

/// Counts the delivered faxes that will be sent again after `seconds`, because an outage hid their delivery.
fn count_pending_duplicates(seconds: f64, trace: &Json, jobs: &BTreeMap<String, Row>) -> u64 {
    let mut count = 0;
    for call in
        trace.as_array().unwrap().iter().filter(|event| event["args"]["facsimile"].is_string())
    {
        let job = jobs.get(call["name"].as_str().unwrap().trim_start_matches("job "));
        let is_delivered = job
            .is_some_and(|job| job["finished_s"].parse().is_ok_and(|ended: f64| ended <= seconds));
        count += u64::from(is_delivered && call["ts"].as_f64().unwrap() / 1e6 > seconds);
    }
    count
}

/// Compares the piles of `frame` with the `levels` of `timeline.csv`. The file counts the faxes that wait
/// for a line, including `duplicates`.
fn check_piles(frame: &Frame, seconds: f64, levels: &BTreeMap<String, f64>, duplicates: u64) {
    let mut missing = 0;
    for (card, name) in frame.cards.iter().zip(["fax1", "fax2", "fax3", "queue"]) {
        let busy = card.slots.iter().filter(|slot| slot.kind != "idle").count();
        assert_eq!(busy, levels[&format!("{name}.lines_busy")] as usize, "{levels:?}: {frame:?}");
        // The file has no central queue. Once fax3 has stopped, a fax may wait for its answer in no queue, or
        // be in two. In these cases, only the sum of the piles can be compared.
        if frame.name != "ideal-pool" && name != "queue" && seconds < 360.0 {
            let for_line = levels[&format!("{name}.waiting_for_line")] as u64;
            assert!(card.waiting <= for_line, "{levels:?}: {frame:?}");
            missing += for_line - card.waiting;
        }
    }
    assert!(missing <= duplicates, "{duplicates} duplicates, {levels:?}: {frame:?}");
}

#[test]
#[ignore = "needs Chromium"]
fn piles_and_slots_match_the_run_under_every_policy() {
    let dir = TestDir::new(SITE);
    for policy in POLICIES {
        println!("{policy}");
        dir.faxsim(&format!("run office.toml --set policy={policy} --report {policy}"))
            .expect_success();
        // A call appears in the trace when it ends, so the traced run is longer.
        let command =
            format!("trace office.toml --set policy={policy} --set length=1h --format chrome");
        let trace = dir.faxsim(&command).json();
        let jobs = read_rows(&dir.path(&format!("{policy}/data/faxes.csv")));
        let jobs = jobs.into_iter().map(|row| (row["fax"].clone(), row)).collect();
        // The file has means. Those of an interval without a change are whole numbers, and hold at its middle.
        let mut steady: Vec<_> =
            read_intervals(&dir.path(&format!("{policy}/data/timeline.csv"))).into_iter().collect();
        steady.retain(|(_, levels)| {
            levels.iter().all(|(name, level)| {
                name.starts_with("lan.") || name.ends_with(".disk_used") || level.fract() == 0.0
            })
        });
        assert!(steady.len() >= 100, "only {} intervals are steady", steady.len());
        let chosen: Vec<_> = (0..100).map(|index| &steady[index * steady.len() / 100]).collect();
        let moments: Vec<_> = chosen.iter().map(|(middle, _)| *middle as f64 / 1e3).collect();
        let Some(observed) = observe(&dir.path(&format!("{policy}/film.html")), &moments) else {
            return;
        };
        for ((frames, &seconds), (_, levels)) in observed.moments.iter().zip(&moments).zip(chosen) {
            let in_calls = check_slots(&frames[0], seconds, &trace, &jobs);
            let in_system = levels["in_system"] as u64;
            assert_eq!(frames[0].backlog() + in_calls, in_system, "{seconds} s: {frames:?}");
            check_piles(
                &frames[0],
                seconds,
                levels,
                count_pending_duplicates(seconds, &trace, &jobs),
            );
            for card in &frames[0].cards {
                assert_eq!(card.sheets, card.waiting.div_ceil(observed.faxes_per_sheet));
            }
            assert_eq!(frames[0].messages, 0);
        }
        let frames = || observed.moments.iter().flatten();
        assert_eq!(frames().count(), 100);
        assert_eq!(frames().any(|frame| frame.arcs > 0), policy != "conventional");
        assert!(frames().any(|frame| frame.cards[2].is_stopped));
        assert!(policy != "conventional" || frames().any(|frame| frame.outside > 1));
        assert!((observed.middle - 360.0).abs() < 2.0, "{}", observed.middle);
    }
}

#[test]
#[ignore = "needs Chromium"]
fn frames_name_the_server_of_waiting_clients_and_a_full_trunk() {
    let dir =
        TestDir::new(&format!("policy = \"conventional\"\n{SITE}[trunks.sip]\nchannels = 4\n"));
    dir.faxsim("run office.toml --report report").expect_success();
    let moments: Vec<_> = (1..72).map(|step| f64::from(step) * 10.0).collect();
    let Some(observed) = observe(&dir.path("report/film.html"), &moments) else { return };
    let frames = || observed.moments.iter().flatten();
    for frame in frames() {
        let slots = frame.cards.iter().flat_map(|card| &card.slots);
        let calls = slots.filter(|slot| slot.kind == "own").count();
        assert_eq!(frame.summary.contains("trunk sip is full"), calls == 4, "{frame:?}");
        assert!(frame.outside < 2 || frame.outside_owners == ["all of fax3"], "{frame:?}");
    }
    assert!(frames().any(|frame| frame.outside >= 2));
    assert!(frames().any(|frame| frame.summary.contains("is full")));
}

#[test]
#[ignore = "needs Chromium"]
fn comparison_opens_where_the_backlogs_differ_most() {
    // A page with an outage opens during that.
    let dir = TestDir::new(&SITE[..SITE.find("[[faults]]").unwrap()]);
    let policies = "conventional,static-proxy,shared-queue";
    dir.faxsim(&format!("compare office.toml --policy {policies} --replications 10 --report out"))
        .expect_success();
    let moments: Vec<_> = (5..720).step_by(5).map(f64::from).collect();
    let Some(observed) = observe(&dir.path("out/index.html"), &moments) else { return };
    let summary: Json =
        serde_json::from_str(&fs::read_to_string(dir.path("out/summary.json")).unwrap()).unwrap();
    // The better alternative comes first.
    let [rival, baseline] = &observed.opening[..] else { panic!("{:?}", observed.opening) };
    assert_eq!([&*baseline.name, &*rival.name], ["conventional", "shared-queue"], "{summary}");
    // The chart's data has the means of 288 intervals.
    let mut means = BTreeMap::<_, Vec<f64>>::new();
    for row in read_rows(&dir.path("out/data/timeline.csv")) {
        means.entry(row["policy"].clone()).or_default().push(row["value"].parse().unwrap());
    }
    let gaps = means[&baseline.name].iter().zip(&means[&rival.name]);
    let largest_gap = gaps.map(|(first, second)| (first - second).abs()).fold(0.0, f64::max);
    let shown_gap = baseline.backlog().abs_diff(rival.backlog()) as f64;
    assert!(
        largest_gap > 5.0 && (shown_gap - largest_gap).abs() <= 1.0,
        "{shown_gap} for {largest_gap}"
    );
    let interval = (observed.opened_at / 2.5) as usize;
    for frame in [baseline, rival] {
        assert!((frame.backlog() as f64 - means[&frame.name][interval]).abs() <= 2.0, "{frame:?}");
    }
    for frame in observed.moments.iter().flatten().filter(|frame| frame.backlog() > 0) {
        assert!(frame.summary.starts_with(&format!("{} waiting", frame.backlog())), "{frame:?}");
    }
}

#[test]
#[ignore = "needs Chromium"]
fn handover_is_shown_message_by_message_until_its_call_ends() {
    let dir = TestDir::new(
        &fs::read_to_string(repository().join("scenarios/patent/embodiment-4.toml")).unwrap(),
    );
    dir.faxsim("trace office.toml --report out").expect_success();
    let messages = read_rows(&dir.path("out/data/messages.csv"));
    let sent_at = |letter: &str| {
        let message = messages.iter().find(|row| row["letter"] == letter).unwrap();
        message["at_s"].parse::<f64>().unwrap()
    };
    // The receiver confirms the fax with the message d, as the call ends.
    let moments = [sent_at("d") - 5.0, sent_at("d") + 5.0];
    let Some(observed) = observe(&dir.path("out/film.html"), &moments) else { return };
    let during = &observed.moments[0][0];
    let after = &observed.moments[1][0];
    assert_eq!(
        (during.count_slots("handover"), during.count_slots("incoming"), during.arcs),
        (2, 0, 1)
    );
    assert_eq!((after.count_slots("handover"), after.arcs), (0, 0));
    for message in messages.iter().filter(|row| row["way"] == "lan") {
        let seconds: f64 = message["at_s"].parse().unwrap();
        let step = observed.steps.iter().find(|step| (0.0..=0.001).contains(&(step.at - seconds)));
        let frame = &step.unwrap_or_else(|| panic!("no step for {message:?}")).frame;
        assert!(
            frame.messages > 0 && frame.summary.contains(&message["from"]),
            "{message:?}: {frame:?}"
        );
    }
}

#[test]
#[ignore = "animates a day of 80,000 events, and a hundred servers"]
fn animations_of_large_sites_are_small_and_readable() {
    let dir = TestDir::new(SITE);
    for (name, scenario) in [
        ("hospital", "scenarios/hospital-2026.toml"),
        ("hundred", "tests/fixtures/hundred-servers.toml"),
        ("ten", "tests/fixtures/ten-servers.toml"),
    ] {
        let scenario = repository().join(scenario);
        dir.run(["run", scenario.to_str().unwrap(), "--report", name]).expect_success();
        let page = dir.path(&format!("{name}/film.html"));
        assert!(fs::metadata(&page).unwrap().len() < 2 << 20, "{name}");
        browser::assert_page_is_readable(&page);
    }
}
