//! Tests of the strategies for selecting a helper, the peer that takes over a fax. A policy name
//! such as `hardened/nearest` combines a protocol with a strategy. There is a scenario in which no
//! two policies distribute the faxes among the servers alike, and custom policies can reproduce the
//! built-in strategies. Behaviour common to all policies is tested in `tests/scenarios/reference`.

use std::collections::BTreeSet;

use faxsim::ids::{JobId, ServerId};
use faxsim::protocol::{Message, Node};
use faxsim::scenario::{self, Overrides, Scenario};
use faxsim::simulation::{self, Departure, Observer, TraceEvent};
use faxsim::units::Time;

use crate::support::repository;

/// Records which server sent each job, in order.
#[derive(Default)]
struct SendLog(Vec<(JobId, ServerId)>);

impl Observer for SendLog {
    fn see(&mut self, _: Time, event: &TraceEvent) {
        if let TraceEvent::Departure(Departure {
            from: Node::Server(server),
            to: Node::Facsimile(_),
            message: Message::CodedData { job, .. },
            ..
        }) = *event
        {
            self.0.push((job, server));
        }
    }
}

fn record_senders(scenario: &Scenario) -> Vec<(JobId, ServerId)> {
    let mut log = SendLog::default();
    simulation::run(scenario, &mut log, &mut |_| true).expect("the run is not cancelled");
    log.0
}

#[test]
fn all_policies_differ_pairwise_in_one_scenario() {
    let text = std::fs::read_to_string(concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/scenarios/choices/all-differ.toml"
    ))
    .expect("the scenario file exists");
    let senders_under = |policy: &str| {
        let overrides = Overrides { seed: None, set: vec![format!("policy={policy}")] };
        let loaded = scenario::parse("all-differ.toml", &text, &overrides);
        record_senders(&loaded.unwrap_or_else(|error| panic!("{error}")).scenario)
    };
    // Skip the aliases: `patent` is `patent/first-offer`, and `hardened` is `hardened/most-free`.
    let policies = faxsim::internals::scenario::policy_names()
        .into_iter()
        .filter(|name| !["patent", "hardened"].contains(name));
    let results: Vec<_> = policies.map(|policy| (senders_under(policy), policy)).collect();
    assert_eq!(results.len(), 26);
    let mut identical_pairs = Vec::new();
    for (index, (first_senders, first)) in results.iter().enumerate() {
        for (second_senders, second) in &results[index + 1..] {
            if first_senders == second_senders {
                identical_pairs.push(format!("{first} and {second}"));
            }
        }
    }
    assert!(identical_pairs.is_empty(), "{identical_pairs:?}");
}

/// Returns the digest (a hash of the whole run, including its random draws) of the scenario `text`
/// under `policy`.
fn digest(text: &str, policy: &str) -> String {
    let overrides = Overrides { seed: None, set: vec![format!("policy={policy}")] };
    let loaded = scenario::parse("a.toml", text, &overrides);
    let scenario = loaded.unwrap_or_else(|error| panic!("{error}")).scenario;
    let run = simulation::run(&scenario, &mut (), &mut |_| true).expect("the run is not cancelled");
    run.digest.to_string()
}

/// Some built-in strategies select a helper by comparing the peers' offers of help. The example
/// scenario reimplements each of these strategies as a custom policy named `like-<strategy>`.
#[test]
fn custom_policies_reproduce_built_in_strategies() {
    let read = |path: &str| {
        let path = repository().join(path);
        std::fs::read_to_string(path).expect("the scenario file exists")
    };
    let example = read("scenarios/choices/own-policy.toml").replace("\"1 h\"", "\"10 min\"");
    let section_start = example.find("\n[policies").unwrap();
    let section_end = example.find("[study]").unwrap();
    let policies_toml = &example[section_start..section_end];
    let with_policies = |path: &str| format!("{}\n{policies_toml}", read(path));
    let scenarios = [
        example.clone(),
        example.replace("2 MiB", "400 KiB"),
        with_policies("scenarios/choices/who-helps.toml"),
        with_policies("tests/scenarios/choices/all-differ.toml").replace("\"4 h\"", "\"40 min\""),
    ];
    let strategies = policies_toml.lines().filter_map(|line| line.strip_prefix("[policies.like-"));
    let strategies: Vec<_> = strategies.map(|line| line.trim_end_matches(']')).collect();
    assert_eq!(strategies.len(), 7);
    for (index, text) in scenarios.iter().enumerate() {
        let mut digests = BTreeSet::new();
        for protocol in ["patent", "hardened"] {
            for strategy in &strategies {
                let expected = digest(text, &format!("{protocol}/{strategy}"));
                let found = digest(text, &format!("{protocol}/like-{strategy}"));
                assert_eq!(found, expected, "{protocol}/{strategy} in scenario {index}");
                digests.insert(expected);
            }
        }
        assert!(digests.len() > 7, "the choice of helper matters in scenario {index}");
    }
}

/// When no server has a free line, a fax must join a queue. With `waits-at = "shortest-queue"`, a
/// custom policy that ranks servers by queue length (`waiting`) selects that queue. With
/// `waits-at = "home"`, the fax always waits at its own server, so the ranking has no effect.
#[test]
fn queue_length_policies_matter_only_with_remote_queueing() {
    const OFFICE: &str = r#"
        equipment = "1993"
        length = "1 d"
        [servers.s]
        count = 3
        lines = 1
        [[traffic]]
        rate = "150 /h"
        [policies.shortest]
        lowest = "waiting"
        [policies.longest]
        highest = "waiting"
    "#;
    let mean_wait = |policy: &str, waits_at: &str| {
        let set = [format!("policy={policy}"), format!("settings.hardened.waits-at={waits_at}")];
        let loaded = scenario::parse("a.toml", OFFICE, &Overrides { seed: None, set: set.into() });
        let scenario = loaded.unwrap_or_else(|error| panic!("{error}")).scenario;
        let run =
            simulation::run(&scenario, &mut (), &mut |_| true).expect("the run is not cancelled");
        run.results(&scenario).record.wait.mean
    };
    let mean_waits =
        |waits_at| ["hardened/shortest", "hardened/longest"].map(|it| mean_wait(it, waits_at));
    let [shortest, longest] = mean_waits("home");
    assert_eq!(shortest.to_bits(), longest.to_bits(), "{shortest} and {longest} s");
    let [shortest, longest] = mean_waits("shortest-queue");
    assert!(shortest * 1.5 < longest, "{shortest} and {longest} s");
    let built_in_waits = ["home", "shortest-queue"].map(|it| mean_wait("hardened", it));
    assert!(built_in_waits[1] < built_in_waits[0], "{built_in_waits:?} s");
}
