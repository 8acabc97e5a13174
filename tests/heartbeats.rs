//! Heartbeats that find everything as it was are not simulated one by one: nothing tells but the number of
//! events.

use std::collections::BTreeSet;
use std::fs;
use std::process::Command;

use faxsim::record::Record;
use faxsim::scenario::{self, Overrides, Scenario};
use faxsim::simulation::{self, Observer, TraceEvent};
use faxsim::units::{Span, Time};
use faxsim::verify::fuzz::generator;
use faxsim::verify::fuzz::plan::{BaseNetwork, FuzzPlan, PlanAction, PlanActionKind};

const HOLES: &str = include_str!("../scenarios/study/holes.toml");

fn record(scenario: &Scenario) -> Record {
    let run = simulation::run(scenario, &mut (), &mut |_| true).expect("nobody stops it");
    run.record(scenario)
}

/// The run of a plan, and the same in which each heartbeat goes by itself, as all messages do where one could be
/// disturbed.
fn both(network: &BaseNetwork, mut plan: FuzzPlan) -> [Record; 2] {
    let together = record(&network.apply_plan(&plan).expect("a scenario"));
    let late = "disturbance at = \"100 d\", for = \"1 s\"";
    plan.actions.push(PlanAction::parse(late).expect("an action"));
    [together, record(&network.apply_plan(&plan).expect("a scenario"))]
}

/// Two servers stop between two of their heartbeats, so that a third misses both at one time.
const TWO_STOP: &str = r#"
rules = "hardened"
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
fn of_two_silent_servers_the_same_is_missed_first() {
    let alone = "[[disturbances]]\nat = \"100 d\"\nfor = \"1 s\"\neffect = \"lost\"\n";
    let [together, alone] = ["", alone].map(|more| {
        let folder = tempfile::tempdir().expect("a folder");
        let file = folder.path().join("two.toml");
        fs::write(&file, format!("{TWO_STOP}{more}")).expect("a file");
        let mut command = Command::new(env!("CARGO_BIN_EXE_faxsim"));
        let output = command.arg("trace").arg(&file).args(["--format", "story"]).output();
        String::from_utf8(output.expect("faxsim runs").stdout).expect("a story is UTF-8")
    });
    assert!(together.contains("s3 takes s1 for dead"), "{together}");
    assert_eq!(together, alone);
}

#[test]
fn all_measures_are_as_if_each_went_by_itself() {
    let set = vec!["rules=hardened".to_owned()];
    let loaded = scenario::parse("holes.toml", HOLES, &Overrides { seed: None, set });
    let network = BaseNetwork::new("holes.toml", &loaded.expect("a scenario"));
    let mut events = [0; 2];
    // In the first diagnoses last longer than heartbeats are apart; in the second servers start while a bridge
    // is down, in the third a clock is fast while one is; then all have copies, and a server dies.
    for seed in [26, 33, 41, 1, 2] {
        let mut plan = generator::plan(&network, seed);
        plan.length = Span::from_secs(2 * 3_600);
        plan.actions.retain(|action| action.kind != PlanActionKind::Disturbance);
        let [mut together, alone] = both(&network, plan);
        events = [events[0] + together.events, events[1] + alone.events];
        // Of the digest's grains only that of the events' times may differ.
        (together.events, together.digest[2]) = (alone.events, alone.digest[2]);
        assert_eq!(together, alone, "{seed}");
    }
    assert!(events[0] * 10 < events[1] * 9, "{events:?}");
}

/// Somebody who is told of heartbeats: of each at its time, so that none can be passed over, or not.
struct Listener {
    in_order: bool,
    heartbeats: u64,
    /// The times at which it was told of some.
    times: BTreeSet<Time>,
}

impl Listener {
    const fn new(in_order: bool) -> Self {
        Self { in_order, heartbeats: 0, times: BTreeSet::new() }
    }
}

impl Observer for Listener {
    fn see(&mut self, now: Time, happening: &TraceEvent) {
        if matches!(happening, TraceEvent::Heartbeat { .. }) {
            self.heartbeats += 1;
            self.times.insert(now);
        }
    }

    fn needs_heartbeats_in_order(&self) -> bool {
        self.in_order
    }
}

#[test]
fn quiet_times_are_passed_over_without_a_trace() {
    let file = "scenarios/office-1993.toml";
    let text = fs::read_to_string(file).expect("the office");
    let fails = "\n[[faults]]\npart = \"server15\"\nbetween = [\"3 h\", \"5 h\"]\nrepair-after = \"31 min\"\n";
    for seed in 1..=3 {
        let set = ["rules=hardened", "length=3 d", "warm-up=7 h"].map(str::to_owned).to_vec();
        let overrides = Overrides { seed: Some(seed), set };
        let loaded = scenario::parse(file, &format!("{text}{fails}"), &overrides)
            .expect("a scenario")
            .scenario;
        let [(short, hasty), (whole, patient)] = [false, true].map(|in_order| {
            let mut listener = Listener::new(in_order);
            let run = simulation::run(&loaded, &mut listener, &mut |_| true);
            (run.expect("nobody stops it").record(&loaded), listener)
        });
        // Who watches changes nothing, not even the number of events and the digest.
        assert_eq!(short, whole, "{seed}");
        assert_eq!(hasty.heartbeats, patient.heartbeats);
        assert!(patient.heartbeats > 100_000);
        let times = [hasty, patient].map(|listener| listener.times.len());
        assert!(times[0] * 2 < times[1], "{times:?}");
    }
}

/// Each of a hundred servers watches 99 others.
#[test]
fn a_run_of_many_servers_begins_without_an_event_for_each_pair() {
    let many = "length = \"1 s\"\nrules = \"hardened\"\nservers.s.count = 100\n[[traffic]]\nat = \"0 s\"\n";
    let loaded = scenario::parse("many.toml", many, &Overrides::default()).expect("a scenario");
    let Record { heartbeats, events, .. } = record(&loaded.scenario);
    assert_eq!(heartbeats, 100 * 99);
    assert!(events < 1_000, "{events}");
}

#[test]
fn states_that_are_told_together_are_as_if_each_went_by_itself() {
    let set = vec!["rules=ranked".to_owned()];
    let loaded = scenario::parse("holes.toml", HOLES, &Overrides { seed: None, set });
    let network = BaseNetwork::new("holes.toml", &loaded.expect("a scenario"));
    let mut events = [0; 2];
    for seed in 1..=5 {
        let mut plan = generator::plan(&network, seed);
        plan.length = Span::from_secs(600);
        plan.actions.retain(|action| action.kind != PlanActionKind::Disturbance);
        let [mut together, alone] = both(&network, plan);
        events = [events[0] + together.events, events[1] + alone.events];
        (together.events, together.digest[2]) = (alone.events, alone.digest[2]);
        assert_eq!(together, alone, "{seed}");
    }
    assert!(events[0] < events[1], "{events:?}");
}
