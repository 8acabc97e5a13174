//! How a helper is picked: each two rules make something different of the same documents. (What they all
//! have in common is in `scenarios/reference`.)

use std::collections::BTreeSet;

use faxsim::ids::{JobId, ServerId};
use faxsim::protocol::{Message, Node};
use faxsim::scenario::{self, Overrides, Scenario};
use faxsim::simulation::{self, Departure, Observer, TraceEvent};
use faxsim::units::Time;

/// Which server sent which document, in order.
#[derive(Default)]
struct Sendings(Vec<(JobId, ServerId)>);

impl Observer for Sendings {
    fn see(&mut self, _: Time, happening: &TraceEvent) {
        if let TraceEvent::Departure(Departure {
            from: Node::Server(server),
            to: Node::Facsimile(_),
            message: Message::CodedData { job, .. },
            ..
        }) = *happening
        {
            self.0.push((job, server));
        }
    }
}

fn sendings(scenario: &Scenario) -> Vec<(JobId, ServerId)> {
    let mut sendings = Sendings::default();
    simulation::run(scenario, &mut sendings, &mut |_| true).expect("nobody stops it");
    sendings.0
}

#[test]
fn each_two_rules_differ_in_a_scenario() {
    let text = std::fs::read_to_string(concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/tests/scenarios/choices/all-differ.toml"
    ))
    .expect("the scenario is there");
    let under = |rules: &str| {
        let overrides = Overrides { seed: None, set: vec![format!("rules={rules}")] };
        let loaded = scenario::parse("all-differ.toml", &text, &overrides);
        sendings(&loaded.unwrap_or_else(|problem| panic!("{problem}")).scenario)
    };
    // `seed` is `seed/first-offer`, and `hardened` is `hardened/most-free`.
    let all =
        scenario::rule_names().into_iter().filter(|name| !["seed", "hardened"].contains(name));
    let made: Vec<_> = all.map(|rules| (under(rules), rules)).collect();
    assert_eq!(made.len(), 26);
    let mut alike = Vec::new();
    for (at, (of_one, one)) in made.iter().enumerate() {
        for (of_other, other) in &made[at + 1..] {
            if of_one == of_other {
                alike.push(format!("{one} and {other}"));
            }
        }
    }
    assert!(alike.is_empty(), "{alike:?}");
}

/// How a run went, to the last draw.
fn digest(text: &str, rules: &str) -> String {
    let overrides = Overrides { seed: None, set: vec![format!("rules={rules}")] };
    let loaded = scenario::parse("a.toml", text, &overrides);
    let scenario = loaded.unwrap_or_else(|problem| panic!("{problem}")).scenario;
    let run = simulation::run(&scenario, &mut (), &mut |_| true).expect("nobody stops it");
    run.digest.to_string()
}

/// The example writes each way of picking a helper that compares offers as a policy called `like-` that way.
#[test]
fn policies_do_as_what_is_built_in() {
    let read = |path: &str| {
        let path = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join(path);
        std::fs::read_to_string(path).expect("the scenario is there")
    };
    let own = read("scenarios/choices/own-policy.toml").replace("\"1 h\"", "\"10 min\"");
    let (from, to) = (own.find("\n[policies").unwrap(), own.find("[study]").unwrap());
    let policies = &own[from..to];
    let with = |path: &str| format!("{}\n{policies}", read(path));
    let scenarios = [
        own.clone(),
        own.replace("2 MiB", "400 KiB"),
        with("scenarios/choices/who-helps.toml"),
        with("tests/scenarios/choices/all-differ.toml").replace("\"4 h\"", "\"40 min\""),
    ];
    let built_in = policies.lines().filter_map(|line| line.strip_prefix("[policies.like-"));
    let built_in: Vec<_> = built_in.map(|line| line.trim_end_matches(']')).collect();
    assert_eq!(built_in.len(), 7);
    for (number, text) in scenarios.iter().enumerate() {
        let mut digests = BTreeSet::new();
        for system in ["seed", "hardened"] {
            for choice in &built_in {
                let expected = digest(text, &format!("{system}/{choice}"));
                let found = digest(text, &format!("{system}/like-{choice}"));
                assert_eq!(found, expected, "{system}/{choice} in scenario {number}");
                digests.insert(expected);
            }
        }
        assert!(digests.len() > 7, "it matters who helps in scenario {number}");
    }
}

/// Documents for which no server has an idle line join a queue by the policy, where they may join others' at all.
#[test]
fn policies_that_compare_queues_differ_where_these_can_be_joined() {
    const OFFICE: &str = r#"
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
    let wait = |rules: &str, waits_at: &str| {
        let set = [format!("rules={rules}"), format!("settings.hardened.waits-at={waits_at}")];
        let loaded = scenario::parse("a.toml", OFFICE, &Overrides { seed: None, set: set.into() });
        let scenario = loaded.unwrap_or_else(|problem| panic!("{problem}")).scenario;
        let run = simulation::run(&scenario, &mut (), &mut |_| true).expect("nobody stops it");
        run.record(&scenario).wait.mean
    };
    let both = |waits_at| ["hardened/shortest", "hardened/longest"].map(|it| wait(it, waits_at));
    let [shortest, longest] = both("home");
    assert_eq!(shortest.to_bits(), longest.to_bits(), "{shortest} and {longest} s");
    let [shortest, longest] = both("shortest-queue");
    assert!(shortest * 1.5 < longest, "{shortest} and {longest} s");
    let built_in = ["home", "shortest-queue"].map(|it| wait("hardened", it));
    assert!(built_in[1] < built_in[0], "{built_in:?} s");
}
