//! V.34 (Super G3): call durations, fallback, the share of remote machines, and notes.
//!
//! The expected durations follow from the same documents as the model. They check the arithmetic
//! and the negotiation, not the behaviour of real machines.

use std::collections::BTreeMap;
use std::fs;

use faxsim::ids::JobId;
use faxsim::internals::engine::RandomStreams;
use faxsim::internals::experiment::offered::offered;
use faxsim::scenario::{self, Overrides, Scenario};
use faxsim::simulation::{self, FinishedCall, Observer, TraceEvent};
use faxsim::units::Time;

use crate::cli::TestDir;
use crate::cli::output::{assert_message, assert_refused};
use crate::support::size::first_if_quick;

const MINIMAL: &str =
    "length = \"2 h\"\n[servers.fax]\nlines = 4\n[[traffic]]\nrate = \"100 /h\"\n";
const SERVER_V34: &str = "fax.modem=33600 V.34";
const MINIMAL_TIMING: &str = "fax.call-timing=minimal";

/// One-page faxes in both directions. The page has 25,600 bytes, which fill 100 frames.
const SITE: &str = r#"
equipment = "1993"
policy = "conventional"
length = "1 h"
[servers.fax]
count = 2
lines = 20
modem = "33600 V.34"
[trunks.sip]
channels = 100
[facsimiles.remote]
lines = 1000
modem = "33600 V.34"
ecm = true
coding = "MMR"
[pages.form]
raw = "500000 B"
mh = "25600 B"
mr = "25600 B"
mmr = "25600 B"
[documents.order]
pages = ["form"]
[[traffic]]
rate = "20 /h"
[[traffic]]
from = "remote"
rate = "20 /h"
"#;

/// Returns the duration of a call in [`SITE`] with V.34 at `rate`.
fn v34_seconds(rate: u32) -> f64 {
    9.9 + 100.0 * 263.0 * 8.0 * 1.015 / f64::from(rate) + 0.9
}

fn parse(text: &str, set: &[&str]) -> Scenario {
    let set = set.iter().map(|&option| option.to_owned()).collect();
    let loaded = scenario::parse("site.toml", text, &Overrides { seed: None, set });
    loaded.unwrap_or_else(|error| panic!("{error}")).scenario
}

#[derive(Default)]
struct Calls {
    /// The complete calls with remote machines, each with its seconds from answer to hang-up.
    complete: Vec<(FinishedCall, f64)>,
    /// The total duration of the calls between servers, in seconds.
    between_servers: f64,
}

impl Observer for Calls {
    fn see(&mut self, now: Time, event: &TraceEvent) {
        let seconds = now.since(Time::ZERO).as_secs_f64();
        match *event {
            TraceEvent::CallOver(call) if call.is_complete() => {
                self.complete.push((call, now.since(call.answered.unwrap()).as_secs_f64()));
            }
            TraceEvent::CallBegins(call) if call.peer.is_some() => self.between_servers -= seconds,
            TraceEvent::CallEnds(call) if call.peer.is_some() => self.between_servers += seconds,
            _ => {}
        }
    }
}

fn calls(text: &str, set: &[&str]) -> Calls {
    let mut calls = Calls::default();
    simulation::run(&parse(text, set), &mut calls, &mut |_| true).unwrap();
    assert!(!calls.complete.is_empty(), "{set:?}");
    calls
}

/// Returns whether each delivered job of [`SITE`] ended in a call at 33,600 bit/s.
fn v34_by_job(set: &[&str]) -> BTreeMap<JobId, bool> {
    let calls = calls(SITE, set).complete.into_iter();
    calls.map(|(call, secs)| (call.job, (secs - v34_seconds(33_600)).abs() < 0.001)).collect()
}

#[test]
fn invoice_takes_14_seconds_in_explain_and_in_a_run() {
    let image = concat!(env!("CARGO_MANIFEST_DIR"), "/../scenarios/invoice.tif");
    let table = TestDir::new("").run(["explain", image]).expect_success();
    let row = table.lines().find(|row| row.starts_with("fine") && row.contains("MMR")).unwrap();
    let explained: f64 = row.split_whitespace().nth_back(1).unwrap().parse().unwrap();
    assert!((explained - 14.0).abs() < 0.5, "{table}");
    let text = format!(
        "{MINIMAL}[pages.own]\nfile = '{image}'\n[documents.bill]\npages = ['own']\nresolution = 'fine'"
    );
    let calls = calls(&text, &[SERVER_V34, "remote.v34-share=1", MINIMAL_TIMING]).complete;
    assert!(calls.iter().all(|(_, seconds)| (seconds - explained).abs() <= 0.05), "{calls:?}");
}

#[test]
fn mean_fax_of_a_new_site_takes_38_seconds() {
    let dir = TestDir::new("");
    dir.faxsim("new site.toml --pages 2.5 --faxes 4000/day --lines 40").expect_success();
    let text = fs::read_to_string(dir.path("site.toml")).unwrap();
    let calls = calls(&text, &[SERVER_V34, "remote.v34-share=1", MINIMAL_TIMING]).complete;
    let mean = calls.iter().map(|(_, seconds)| seconds).sum::<f64>() / calls.len() as f64;
    // The standard deviation of a call is about 23 s, so that of the mean is 0.4 s.
    assert!((mean - 38.0).abs() < 1.5, "{mean}");
}

#[test]
fn call_uses_the_lower_v34_rate_or_falls_back() {
    let mut random = RandomStreams::new(1, 0).stream("sites");
    let mut fallbacks = 0;
    for _ in 0..40 {
        let [server, remote] = [(); 2].map(|()| match random.below(10) {
            0 => (None, "14400 V.17".to_owned()),
            1 => (None, "9600 V.29".to_owned()),
            step => (Some(2_400 * (step + 5)), format!("{} V.34", 2_400 * (step + 5))),
        });
        let is_carried = random.below(4) > 0;
        let durations = |server: &str, remote: &str| {
            let set = [
                format!("fax.modem={server}"),
                format!("remote.modem={remote}"),
                format!("remote.v34-share={}", u8::from(remote.ends_with("V.34"))),
                format!("sip.v34={is_carried}"),
            ];
            let calls = calls(SITE, &set.each_ref().map(String::as_str)).complete;
            calls.into_iter().map(|(_, seconds)| seconds).collect::<Vec<_>>()
        };
        let actual = durations(&server.1, &remote.1);
        if let (Some(server), Some(remote), true) = (server.0, remote.0, is_carried) {
            let expected = v34_seconds(server.min(remote));
            assert!(actual.iter().all(|it| (it - expected).abs() < 0.001), "{server} {remote}");
        } else {
            let [old_server, old_remote] = [&server, &remote]
                .map(|(rate, name)| if rate.is_some() { "14400 V.17" } else { name.as_str() });
            assert_eq!(actual, durations(old_server, old_remote), "{server:?} {remote:?}");
            fallbacks += 1;
        }
    }
    assert!((10..=30).contains(&fallbacks), "{fallbacks}");
}

#[test]
fn share_of_v34_calls_is_binomial() {
    for (seed, share) in [0.0, 0.05, 0.3, 0.7, 0.95, 1.0_f64].into_iter().enumerate() {
        let seed = format!("seed={seed}");
        let option = format!("remote.v34-share={share}");
        let jobs = v34_by_job(&[&seed, &option, "length=2 d"]);
        let all = jobs.len() as f64;
        let with_v34 = jobs.values().filter(|&&it| it).count() as f64;
        let deviation = (all * share * (1.0 - share)).sqrt();
        assert!((with_v34 - all * share).abs() <= 3.5 * deviation, "{with_v34} of {all}, {option}");
    }
}

#[test]
fn fax_meets_the_same_machine_in_every_attempt_and_under_every_policy() {
    let base = ["remote.v34-share=0.5", "length=6 h"];
    let first_attempts = v34_by_job(&base);
    for change in [
        "remote.busy=0.5",
        "remote.fails-before-page=0.4",
        "policy=hardened",
        "policy=shared-queue",
        "policy=ideal-pool",
    ] {
        let jobs = v34_by_job(&[base[0], base[1], change]);
        let common: Vec<_> =
            jobs.iter().filter_map(|(job, it)| Some(first_attempts.get(job)? == it)).collect();
        assert!(common.len() > 150 && common.iter().all(|&is_same| is_same), "{change}");
    }
}

#[test]
fn faxes_in_one_call_meet_the_same_machine() {
    let text = SITE.split("[[traffic]]").next().unwrap().to_owned()
        + "[[traffic]]\nat = '0 s'\nbatch = 8\n";
    let one_machine = ["fax.count=1", "remote.lines=1", "remote.v34-share=0.5"];
    let batching = ["fax.faxes-per-call=8", "fax.imaging-rate=100 Gbit/s", "lan.ideal=true"];
    let mut outcomes = Vec::new();
    for seed in 1..=10 {
        let seed = format!("seed={seed}");
        let calls = calls(&text, &[&one_machine[..], &batching, &[&seed]].concat()).complete;
        let with_v34 = calls.iter().filter(|(_, secs)| *secs < v34_seconds(33_600) + 0.001).count();
        assert!(calls.len() == 8 && with_v34 % 8 == 0, "{seed}: {calls:?}");
        outcomes.push(with_v34);
    }
    assert!(outcomes.contains(&0) && outcomes.contains(&8), "{outcomes:?}");
}

#[test]
fn overflow_trunk_decides_for_its_own_calls() {
    let text = format!("{SITE}[trunks.spare]\nchannels = 100\nv34 = false\n");
    let v34_fraction = |set: &[&str]| {
        let calls = calls(&text, set).complete;
        let is_v34 = |(_, seconds): &&(_, f64)| *seconds < v34_seconds(33_600) + 0.001;
        calls.iter().filter(is_v34).count() as f64 / calls.len() as f64
    };
    assert!(v34_fraction(&["load=10"]) > 0.999);
    // The first trunk alone is a loss system. Erlang B for one channel blocks a / (1 + a).
    let erlangs = 400.0 / 3_600.0 * (4.0 + v34_seconds(33_600));
    let fraction = v34_fraction(&["load=10", "length=5 h", "sip.channels=1"]);
    assert!((fraction - 1.0 / (1.0 + erlangs)).abs() < 0.03, "{fraction}");
}

#[test]
fn offered_load_has_the_call_times_of_a_run() {
    for option in first_if_quick(1, ["remote.v34-share=0.5", "sip.v34=true", "sip.v34=false"]) {
        let set = [option, "length=1 d", "load=5"];
        let load = offered(&parse(SITE, &set), &mut || true).unwrap()[0];
        let calls = calls(SITE, &set).complete;
        let mean = calls.iter().map(|(_, seconds)| seconds).sum::<f64>() / calls.len() as f64;
        // A line is also busy for the 4 s of `setup-time`.
        assert!((load.erlang / load.calls - 4.0 - mean).abs() < 0.5, "{option}: {load:?}, {mean}");
    }
}

#[test]
fn handover_call_uses_v34_only_if_both_servers_have_it() {
    let text = include_str!("../../../../scenarios/patent/embodiment-4.toml");
    let seconds = |set: &[&str]| calls(text, set).between_servers;
    let sender = "server14.modem=33600 V.34";
    let helper = "server15.modem=33600 V.34";
    let v17 = seconds(&[]);
    assert!((seconds(&[sender]) - v17).abs() < 1e-6 && (seconds(&[helper]) - v17).abs() < 1e-6);
    assert!(seconds(&[sender, helper]) < v17 - 1.0);
}

#[test]
fn written_log_has_the_rate_of_each_call() {
    let dir = TestDir::new(SITE);
    let set = ["--set", "remote.modem=28800 V.34", "--set", "remote.v34-share=0.5"];
    dir.run(["run", "office.toml", "--out", "out"].into_iter().chain(set)).expect_success();
    let log = fs::read_to_string(dir.path("out/data/xferfaxlog")).unwrap();
    let mut rows: Vec<_> = log
        .lines()
        .map(|line| {
            let fields: Vec<_> = line.split('\t').collect();
            // HylaFAX numbers the rates in steps of 2,400 bit/s, in bits 3 to 6.
            let rate = 2_400 * (1 + (fields[9].parse::<u32>().unwrap() >> 3 & 15));
            let seconds: u32 = fields[12].rsplit(':').next().unwrap().parse().unwrap();
            (rate, f64::from(seconds) < v34_seconds(28_800) + 1.0, fields[18])
        })
        .collect();
    rows.sort_unstable();
    rows.dedup();
    assert_eq!(rows, [(14_400, false, "\"00 44 0F 22\""), (28_800, true, "\"00 40 0F 22\"")]);
}

#[test]
fn v34_without_error_correction_is_rejected() {
    let dir =
        TestDir::new("[servers.fax]\n[facsimiles.old]\necm = false\n[[traffic]]\nat = '0 s'\n");
    for set in [
        [SERVER_V34, "fax.ecm=false"],
        ["old.modem=33600 V.34", "seed=1"],
        ["old.v34-share=0.1", "seed=1"],
    ] {
        let output = dir.run(["run", "office.toml", "--set", set[0], "--set", set[1]]);
        assert_refused(output, &format!("--set {}: ", set[0]), &["`ecm = true`"]);
    }
}

#[test]
fn assumed_or_ineffective_v34_gets_a_note() {
    let note = |text: &str, set: &[&str]| {
        let options = set.iter().flat_map(|option| ["--set", option]);
        let output = TestDir::new(text).run(["run", "office.toml"].into_iter().chain(options));
        assert_eq!(output.code, 0, "{output:?}");
        output.stderr
    };
    let option = format!("--set {SERVER_V34}");
    let share = "`remote.v34-share=0.7`";
    for (text, set, place, name) in [
        (MINIMAL, &[SERVER_V34][..], option.as_str(), share),
        (MINIMAL, &[SERVER_V34, "remote.modem=9600 V.29"], &option, share),
        (MINIMAL, &[SERVER_V34, "trunks.sip={channels=4,transport='t38'}"], &option, "T.38"),
        (SITE, &["remote.v34-share=0"], "office.toml:8:9", share),
        (SITE, &["fax.modem=14400 V.17"], "office.toml:13:9", "`modem = \"33600 V.34\"`"),
        (SITE, &["sip.v34=false"], "office.toml:8:9", "`v34 = false`"),
        (SITE, &["order.holding-time=1 min"], "office.toml:8:9", "`holding-time`"),
    ] {
        assert_message(&note(text, set), &format!("note: {place}: "), &[name]);
    }
    // One note says that a share is assumed, and another that no remote machine has V.34.
    let assumed = note(MINIMAL, &[SERVER_V34]);
    let ineffective = note(MINIMAL, &[SERVER_V34, "remote.v34-share=0"]);
    assert_ne!(assumed, ineffective);
    assert_eq!(note(MINIMAL, &[SERVER_V34, "remote.modem=14400 V.17"]), assumed);
    assert_eq!(note(MINIMAL, &[SERVER_V34, "remote.modem=9600 V.29"]), ineffective);
    assert_eq!(note(MINIMAL, &[SERVER_V34, "remote.ecm=false", "remote.coding=MH"]), ineffective);
    assert_eq!(note(MINIMAL, &[]), "");
    assert_eq!(note(MINIMAL, &[SERVER_V34, "remote.v34-share=0.7"]), "");
    assert_eq!(note(SITE, &[]), "");
}

#[test]
fn study_gets_a_note_only_if_no_variation_uses_v34() {
    let dir = TestDir::new(SITE);
    let notes = |share: &str| {
        let vary = ["--vary", "fax.modem=14400 V.17,33600 V.34", "--replications", "2"];
        let output = dir.run(["compare", "office.toml", "--set", share].into_iter().chain(vary));
        assert_eq!(output.code, 0, "{output:?}");
        output.stderr.matches("`remote.v34-share=0.7`").count()
    };
    assert_eq!([notes("remote.v34-share=0"), notes("remote.v34-share=0.5")], [1, 0]);
}

#[test]
fn explained_scenario_keeps_the_assumed_v34() {
    let dir = TestDir::new(MINIMAL);
    let explained = dir.run(["explain", "office.toml", "--set", SERVER_V34]).stdout;
    assert_eq!(parse(&explained, &[]), parse(MINIMAL, &[SERVER_V34]));
}
