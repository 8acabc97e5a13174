//! As an optimization, the simulator batches or skips heartbeats that change nothing, instead of
//! simulating each one. These tests check that this affects only the number and timing of the
//! simulator's internal events, and no result.

use std::collections::BTreeSet;
use std::fs;

use faxsim::internals::verify::fuzz::generator;
use faxsim::internals::verify::fuzz::plan::{BaseNetwork, FuzzPlan, PlanAction, PlanActionKind};
use faxsim::record::Record;
use faxsim::scenario::{self, Overrides, Scenario};
use faxsim::simulation::{self, Observer, TraceEvent};
use faxsim::units::{Span, Time};

use crate::support::size::quick_or_full;
use crate::support::{programs, repository};

/// The scenario of the failure-case study. The fuzzer's plans (random settings, traffic and faults)
/// are applied to its network.
const FAULT_SCENARIO: &str = include_str!("../../../scenarios/study/holes.toml");

fn simulate(scenario: &Scenario) -> Record {
    let run = simulation::run(scenario, &mut (), &mut |_| true).expect("the run is not cancelled");
    run.results(scenario).record
}

/// Returns the records of `plan` with batched heartbeats and with individual ones. Any disturbance
/// (a period of message faults) in a scenario turns batching off. The second run therefore adds
/// one, which is scheduled too late to have any other effect.
fn run_batched_and_unbatched(network: &BaseNetwork, mut plan: FuzzPlan) -> [Record; 2] {
    let batched = simulate(&network.apply_plan(&plan).expect("the plan yields a valid scenario"));
    let late_disturbance = "disturbance at = \"100 d\", for = \"1 s\"";
    plan.actions.push(PlanAction::parse(late_disturbance).expect("the action is valid"));
    [batched, simulate(&network.apply_plan(&plan).expect("the plan yields a valid scenario"))]
}

/// Compares all that was measured. The warnings differ, because one is about the late disturbance.
fn assert_same_results(batched: &Record, unbatched: &Record, seed: u64) {
    assert_eq!(batched.values(), unbatched.values(), "{seed}");
    assert_eq!(batched.digest, unbatched.digest, "{seed}");
    assert_eq!(batched.takeovers, unbatched.takeovers, "{seed}");
    assert_eq!(batched.servers, unbatched.servers, "{seed}");
    assert_eq!(batched.traffic, unbatched.traffic, "{seed}");
}

/// Two servers crash within one heartbeat interval, so that the third server detects both failures
/// at the same time.
const TWO_CRASHES: &str = r#"
policy = "hardened"
length = "2 min"
[servers.s]
count = 3
lines = 2
[[traffic]]
rate = "1 /h"
[[faults]]
part = "s2"
at = "61 s"
[[faults]]
part = "s1"
at = "62 s"
"#;

#[test]
fn batching_preserves_the_order_of_simultaneous_failure_detections() {
    // Any disturbance turns batching off, even one that is scheduled after the end of the run.
    let late_disturbance = "[[disturbances]]\nat = \"100 d\"\nfor = \"1 s\"\neffect = \"lost\"\n";
    let [batched, unbatched] = ["", late_disturbance].map(|extra_toml| {
        let folder = tempfile::tempdir().expect("a temporary folder can be created");
        let file = folder.path().join("two.toml");
        fs::write(&file, format!("{TWO_CRASHES}{extra_toml}")).expect("the file can be written");
        let mut command = programs::faxsim();
        let output = command.arg("trace").arg(&file).args(["--format", "story"]).output();
        String::from_utf8(output.expect("faxsim runs").stdout).expect("a story is UTF-8")
    });
    assert!(batched.contains("s3 declares s1 dead"), "{batched}");
    assert_eq!(batched, unbatched);
}

#[test]
fn batching_heartbeats_changes_no_metric() {
    let set = vec!["policy=hardened".to_owned()];
    let loaded = scenario::parse("holes.toml", FAULT_SCENARIO, &Overrides { seed: None, set });
    let network = BaseNetwork::new("holes.toml", &loaded.expect("the scenario is valid"));
    // The total events of the batched runs, and of the unbatched runs.
    let mut event_totals = [0; 2];
    // The seeds are chosen for the cases that their plans cover:
    //
    // - 26: a server's self-check (diagnosis) outlasts the heartbeat interval.
    // - 33: servers start while a bridge is down.
    // - 41: a clock runs fast while a bridge is down.
    // - 1 and 2: jobs are replicated, and a server dies.
    for seed in [26, 33, 41, 1, 2] {
        let mut plan = generator::plan(&network, seed);
        plan.length = Span::from_secs(2 * 3_600);
        plan.actions.retain(|action| action.kind != PlanActionKind::Disturbance);
        let [mut batched, unbatched] = run_batched_and_unbatched(&network, plan);
        event_totals = [event_totals[0] + batched.events, event_totals[1] + unbatched.events];
        // Only the event count and `digest[2]`, the hash of the event times, may differ.
        (batched.events, batched.digest[2]) = (unbatched.events, unbatched.digest[2]);
        assert_same_results(&batched, &unbatched, seed);
    }
    // Batching saves more than a tenth of the events.
    assert!(event_totals[0] * 10 < event_totals[1] * 9, "{event_totals:?}");
}

#[test]
fn batching_heartbeats_to_a_shared_queue_changes_no_metric() {
    let set = vec!["policy=shared-queue".to_owned()];
    let loaded = scenario::parse("holes.toml", FAULT_SCENARIO, &Overrides { seed: None, set });
    let network = BaseNetwork::new("holes.toml", &loaded.expect("the scenario is valid"));
    let mut batched_events = 0;
    let mut unbatched_events = 0;
    for seed in 0..quick_or_full(20, 500) {
        let mut plan = generator::plan(&network, seed);
        plan.length = Span::from_secs(2 * 3_600);
        plan.actions.retain(|action| action.kind != PlanActionKind::Disturbance);
        let [mut batched, unbatched] = run_batched_and_unbatched(&network, plan);
        batched_events += batched.events;
        unbatched_events += unbatched.events;
        batched.events = unbatched.events;
        batched.digest[2] = unbatched.digest[2];
        assert_same_results(&batched, &unbatched, seed);
    }
    assert!(2 * batched_events < unbatched_events, "{batched_events} of {unbatched_events}");
}

/// An observer that counts heartbeats. If `in_order` is set, it asks to see each heartbeat at its
/// exact time, so the simulator cannot skip over idle periods. Otherwise the simulator may report
/// many heartbeats at once.
struct HeartbeatCounter {
    in_order: bool,
    heartbeats: u64,
    /// The distinct times at which heartbeats were reported.
    times: BTreeSet<Time>,
}

impl HeartbeatCounter {
    const fn new(in_order: bool) -> Self {
        Self { in_order, heartbeats: 0, times: BTreeSet::new() }
    }
}

impl Observer for HeartbeatCounter {
    fn see(&mut self, now: Time, event: &TraceEvent) {
        if matches!(event, TraceEvent::Heartbeat { .. }) {
            self.heartbeats += 1;
            self.times.insert(now);
        }
    }

    fn needs_heartbeats_in_order(&self) -> bool {
        self.in_order
    }
}

#[test]
fn skipping_idle_periods_does_not_change_the_record() {
    let file = "scenarios/office-1993.toml";
    let text = fs::read_to_string(repository().join(file)).expect("the scenario file is readable");
    let fault = "\n[[faults]]\npart = \"server15\"\nbetween = [\"3 h\", \"5 h\"]\nrepair-after = \"31 min\"\n";
    for seed in 1..=3 {
        let set = ["policy=hardened", "length=3 d", "warm-up=7 h"].map(str::to_owned).to_vec();
        let overrides = Overrides { seed: Some(seed), set };
        let scenario = scenario::parse(file, &format!("{text}{fault}"), &overrides)
            .expect("the scenario is valid")
            .scenario;
        let [(skipped_record, skipping_counter), (full_record, in_order_counter)] = [false, true]
            .map(|in_order| {
                let mut counter = HeartbeatCounter::new(in_order);
                let run = simulation::run(&scenario, &mut counter, &mut |_| true);
                (run.expect("the run is not cancelled").results(&scenario).record, counter)
            });
        // The observer has no effect on the record, not even on the event count or the digest.
        assert_eq!(skipped_record, full_record, "{seed}");
        assert_eq!(skipping_counter.heartbeats, in_order_counter.heartbeats);
        assert!(in_order_counter.heartbeats > 100_000);
        let distinct_times =
            [skipping_counter, in_order_counter].map(|counter| counter.times.len());
        assert!(distinct_times[0] * 2 < distinct_times[1], "{distinct_times:?}");
    }
}

/// Each of 100 servers sends a heartbeat to the other 99, but the number of events stays far below
/// the number of pairs.
#[test]
fn startup_needs_no_event_per_pair_of_servers() {
    let text = "length = \"1 s\"\npolicy = \"hardened\"\nservers.s.count = 100\n[[traffic]]\nat = \"0 s\"\n";
    let loaded =
        scenario::parse("many.toml", text, &Overrides::default()).expect("the scenario is valid");
    let Record { heartbeats, events, .. } = simulate(&loaded.scenario);
    assert_eq!(heartbeats, 100 * 99);
    assert!(events < 1_000, "{events}");
}

/// Under the policy `ranked`, servers periodically broadcast their status. These messages are
/// batched like heartbeats.
#[test]
fn batching_status_broadcasts_changes_no_metric() {
    let set = vec!["policy=ranked".to_owned()];
    let loaded = scenario::parse("holes.toml", FAULT_SCENARIO, &Overrides { seed: None, set });
    let network = BaseNetwork::new("holes.toml", &loaded.expect("the scenario is valid"));
    // The total events of the batched runs, and of the unbatched runs.
    let mut event_totals = [0; 2];
    for seed in 1..=5 {
        let mut plan = generator::plan(&network, seed);
        plan.length = Span::from_secs(600);
        plan.actions.retain(|action| action.kind != PlanActionKind::Disturbance);
        let [mut batched, unbatched] = run_batched_and_unbatched(&network, plan);
        event_totals = [event_totals[0] + batched.events, event_totals[1] + unbatched.events];
        // Only the event count and `digest[2]`, the hash of the event times, may differ.
        (batched.events, batched.digest[2]) = (unbatched.events, unbatched.digest[2]);
        assert_same_results(&batched, &unbatched, seed);
    }
    assert!(event_totals[0] < event_totals[1], "{event_totals:?}");
}
