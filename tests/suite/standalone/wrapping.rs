//! A user-defined protocol that wraps a built-in one gives the same outcomes as the built-in one,
//! if it forwards the two optional methods that results depend on. These tests are a separate binary
//! because they add protocols to the process-wide registry.

use std::num::NonZeroUsize;
use std::sync::{Once, RwLock};

use faxsim::ids::{JobId, ServerId};
use faxsim::internals::verify::fuzz::generator;
use faxsim::internals::verify::fuzz::plan::{BaseNetwork, PlanActionKind};
use faxsim::protocol::{
    Assumptions, ClusterLayout, HandoverId, Input, Message, NodeView, Outbox, Part, Policy,
    Protocol, Server, Term,
};
use faxsim::record::Record;
use faxsim::scenario::{self, LoadedScenario, Overrides};
use faxsim::simulation;
use faxsim::systems::{self, Entry};
use faxsim::units::Span;
use faxsim::verify::check::{Limits, Reductions, Report, System, check};
use serde::{Deserialize, Serialize};
use serde_json::json;

/// The wrapped policies. A wrapper's settings must be serializable, so they hold only an index into
/// this list.
static WRAPPED: RwLock<Vec<Policy>> = RwLock::new(Vec::new());

#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default)]
struct Settings {
    index: usize,
}

impl Settings {
    /// Adds `policy` to [`WRAPPED`], and returns the settings that refer to them.
    fn register(policy: Policy) -> Self {
        let mut wrapped = WRAPPED.write().unwrap();
        wrapped.push(policy);
        Self { index: wrapped.len() - 1 }
    }

    fn policy(&self) -> Policy {
        WRAPPED.read().unwrap().get(self.index).copied().unwrap_or(Policy::Conventional)
    }
}

/// Defines a wrapper type that forwards `assumptions` and the required methods of `Protocol`. The
/// given optional methods are added to its implementation.
macro_rules! wrapper {
    ($name:ident { $($optional:tt)* }) => {
        #[derive(Clone, Debug, PartialEq, Eq, Hash)]
        struct $name(Server);

        impl Protocol for $name {
            type Settings = Settings;

            fn nodes(settings: &Settings, layout: &ClusterLayout<'_>) -> Vec<Self> {
                Server::nodes(&settings.policy(), layout).into_iter().map(Self).collect()
            }

            fn step(&mut self, settings: &Settings, input: Input, out: &mut impl Outbox) {
                self.0.step(&settings.policy(), input, out);
            }

            fn view(&self) -> NodeView {
                self.0.view()
            }

            fn assumptions(settings: &Settings) -> Assumptions {
                Server::assumptions(&settings.policy())
            }

            $($optional)*
        }
    };
}

// Forwards only the optional methods that are documented to change a run's results. Without the first, queued
// faxes join no batches and keep their priority. Without the second, no second copy is counted.
wrapper!(Minimal {
    fn waits_for_line(&self, job: JobId) -> bool { self.0.waits_for_line(job) }
    fn counts_on(&self, job: JobId) -> Option<ServerId> { Protocol::counts_on(&self.0, job) }
});

// `Protocol::heartbeat` lets the simulator send a node's heartbeats on its behalf, in batches. This
// wrapper allows that only while the node has no jobs.
wrapper!(Intermittent {
    fn waits_for_line(&self, job: JobId) -> bool { self.0.waits_for_line(job) }
    fn counts_on(&self, job: JobId) -> Option<ServerId> { Protocol::counts_on(&self.0, job) }
    fn heartbeat(&self) -> Option<Message> {
        self.0.heartbeat().filter(|_| self.0.view().jobs == 0)
    }
});

// Forwards every optional method. The trait's documentation explains what each one does.
wrapper!(Complete {
    fn waiting_for_line(&self) -> Option<usize> { Protocol::waiting_for_line(&self.0) }
    fn next_for_line(&self) -> Option<(u8, JobId)> { self.0.next_for_line() }
    fn waits_for_line(&self, job: JobId) -> bool { self.0.waits_for_line(job) }
    fn counts_on(&self, job: JobId) -> Option<ServerId> { Protocol::counts_on(&self.0, job) }
    fn step_for(&mut self, settings: &Settings, id: ServerId, input: Input, out: &mut impl Outbox) {
        self.0.step_for(&settings.policy(), id, input, out);
    }
    fn view_of(&self, id: ServerId) -> NodeView { self.0.view_of(id) }
    fn foresee(&mut self, id: ServerId, part: Option<Part>, out: &mut impl Outbox) {
        self.0.foresee(id, part, out);
    }
    fn timeless(settings: Settings) -> Settings { Settings::register(Server::timeless(settings.policy())) }
    fn heartbeat(&self) -> Option<Message> { self.0.heartbeat() }
    fn heeds(&self, peer: ServerId, heartbeat: &Message) -> bool { self.0.heeds(peer, heartbeat) }
    fn owns(&self, job: JobId) -> bool { self.0.owns(job) }
    fn stays_idle(&self, settings: &Settings, from: ServerId, message: &Message, is_named: bool) -> bool {
        self.0.stays_idle(&settings.policy(), from, message, is_named)
    }
    fn begin_anew(&mut self) { self.0.begin_anew(); }
    fn forget(&mut self) { self.0.forget(); }
    fn heard(&self, peer: ServerId) -> HandoverId { self.0.heard(peer) }
    fn forget_heard(&mut self, peer: ServerId) { self.0.forget_heard(peer); }
    fn ignores_call_to(&self, peer: ServerId) -> bool { self.0.ignores_call_to(peer) }
    fn renumbers(&self) -> bool { self.0.renumbers() }
    fn rounds_mut(&mut self, own_id: ServerId, visit: &mut impl FnMut(ServerId, &mut HandoverId)) {
        self.0.rounds_mut(own_id, visit);
    }
    fn rounds(&self, own_id: ServerId, visit: &mut impl FnMut(ServerId, &HandoverId)) {
        self.0.rounds(own_id, visit);
    }
    fn last_round(&self) -> Option<HandoverId> { self.0.last_round() }
    fn last_round_mut(&mut self) -> Option<&mut HandoverId> { self.0.last_round_mut() }
    fn take_place_of(&mut self, other: &Self, rename: &impl Fn(ServerId) -> ServerId) {
        self.0.take_place_of(&other.0, rename);
    }
    fn terms(&self, visit: &mut impl FnMut(Term)) { self.0.terms(visit); }
});

const MINIMAL: Entry = Entry::new::<Minimal>("minimal", "forwards the required methods");
const COMPLETE: Entry = Entry::new::<Complete>("complete", "forwards every method");
const WRAPPERS: [Entry; 3] =
    [MINIMAL, COMPLETE, Entry::new::<Intermittent>("intermittent", "forwards some heartbeats")];

/// Registers the wrappers, and returns every built-in policy that [`Server`] implements. The other
/// policies have no public node type, so they cannot be wrapped.
fn wrappable_policies() -> Vec<(&'static str, Policy)> {
    static REGISTER: Once = Once::new();
    REGISTER.call_once(|| systems::register(&WRAPPERS));
    let built_in =
        faxsim::internals::systems::entries().filter_map(|entry| match entry.default_policy() {
            systems::Policy::Servers(policy) => Some((entry.name(), policy)),
            _ => None,
        });
    let built_in: Vec<_> = built_in.collect();
    assert_eq!(
        built_in.len(),
        faxsim::internals::systems::BUILT_IN_POLICIES.len() - 2,
        "all but the shared queue and the ideal pool"
    );
    built_in
}

fn load(text: &str, seed: Option<u64>, set: Vec<String>) -> LoadedScenario {
    scenario::parse("site.toml", text, &Overrides { seed, set }).expect(text)
}

fn simulate(loaded: &LoadedScenario) -> Record {
    let run = simulation::run(&loaded.scenario, &mut (), &mut |_| true);
    run.expect("the run is not cancelled").results(&loaded.scenario).record
}

/// Runs a scenario under a built-in policy and under each wrapper of it, and asserts that the
/// outcomes are equal. Returns the built-in policy's record.
fn assert_same_outcomes(text: &str, seed: Option<u64>, policy: &str) -> Record {
    let built_in = load(text, seed, vec![format!("policy={policy}")]);
    let Some(systems::Policy::Servers(configured)) = built_in.scenario.policy_named(policy) else {
        panic!("{policy} can be wrapped");
    };
    let expected = simulate(&built_in);
    let wrapped_index = Settings::register(configured).index;
    for wrapper in WRAPPERS.map(|entry| entry.name()) {
        let set =
            vec![format!("policy={wrapper}"), format!("settings.{wrapper}.index={wrapped_index}")];
        let mut wrapped = simulate(&load(text, seed, set));
        wrapped.policy.clone_from(&expected.policy);
        if wrapper != COMPLETE.name() {
            // The other two wrappers prevent some or all heartbeat batching. Unbatched heartbeats
            // are separate events, which can reorder simultaneous messages. The event count and the
            // hashes of the messages and their timing (`digest[1]` and `digest[2]`) may therefore
            // differ. The hash of the random draws (`digest[3]`) depends on their order, so it may
            // differ too, but only if messages were reordered. The hash of the outcomes must be
            // equal, as must all metrics.
            wrapped.events = expected.events;
            if wrapped.digest[1] != expected.digest[1] {
                wrapped.digest[3] = expected.digest[3];
            }
            wrapped.digest[1..3].copy_from_slice(&expected.digest[1..3]);
        }
        assert_eq!(wrapped, expected, "{wrapper} around {policy}, seed {seed:?}:\n{text}");
    }
    expected
}

/// With this seed, a modem fails during a probe call, which is repeated only if the node is offered a line.
#[test]
fn a_probe_that_a_failed_modem_has_cut_off_is_repeated() {
    assert_same_outcomes_under_random_faults(127..128);
}

fn assert_same_outcomes_under_random_faults(seeds: std::ops::Range<u64>) {
    let office = include_str!("../../../scenarios/office-1993.toml");
    for (policy, _) in wrappable_policies() {
        let network =
            BaseNetwork::new("office", &load(office, None, vec![format!("policy={policy}")]));
        for seed in seeds.clone() {
            let mut plan = generator::plan(&network, seed);
            plan.length = plan.length.min(Span::from_secs(2 * 3_600));
            if seed % 4 != 0 {
                // Any disturbance (a period of message faults) disables message batching. Remove
                // them from three plans in four, so that batching is tested too.
                plan.actions.retain(|action| action.kind != PlanActionKind::Disturbance);
            }
            assert_same_outcomes(&network.text(&plan, "random faults"), None, policy);
        }
    }
}

#[test]
fn runs_with_random_faults_have_the_same_outcomes() {
    assert_same_outcomes_under_random_faults(1..13);
}

#[test]
#[ignore = "needs thousands of runs"]
fn many_runs_with_random_faults_have_the_same_outcomes() {
    assert_same_outcomes_under_random_faults(13..200);
}

/// Urgent and routine faxes at three servers wait for two channels.
const SHARED_TRUNK: &str = r#"
length = "2 h"
[servers.s]
count = 3
lines = 2
[trunks.sip]
channels = 2
servers = ["s"]
[[traffic]]
name = "routine"
rate = "120 /h"
[[traffic]]
name = "urgent"
rate = "40 /h"
priority = 1
"#;

#[test]
fn servers_on_a_shared_trunk_dial_in_the_same_order() {
    for (policy, _) in wrappable_policies() {
        for seed in 1..=3 {
            let record = assert_same_outcomes(SHARED_TRUNK, Some(seed), policy);
            let servers_with_queue = record.servers.iter().filter(|it| it.waiting_mean > Some(0.1));
            assert!(
                servers_with_queue.count() > 1,
                "{policy}: several servers compete for the trunk"
            );
        }
    }
}

/// The client's server cannot send, nor can the first of its two peers.
const TWO_DEAD_MODEMS: &str = r#"
length = "1 h"
servers.s.count = 3
clients.pc.server = "s1"
traffic = [{ rate = "5 /h" }]
faults = [{ part = "s1.modem", at = "0 s" }, { part = "s2.modem", at = "0 s" }]
"#;

#[test]
fn wrappers_have_the_same_availability() {
    let availability = |set| {
        let scenario = load(TWO_DEAD_MODEMS, None, set).scenario;
        let run = simulation::run(&scenario, &mut (), &mut |_| true).expect("not cancelled");
        let mut values = run.results(&scenario).values().into_iter();
        values.find(|it| it.name == "availability.weighted").expect("the metric exists").value
    };
    for (name, policy) in wrappable_policies() {
        let index = Settings::register(policy).index;
        let wrapped = vec!["policy=minimal".to_owned(), format!("settings.minimal.index={index}")];
        assert_eq!(availability(wrapped), availability(vec![format!("policy={name}")]), "{name}");
    }
}

/// Model-checks a system with one fax, two pages of space (`room`) on each disk, and no message
/// losses.
fn search(policy: systems::Policy, servers: u32, faults: u8, max_states: u32) -> Report {
    let policy = policy.timeless();
    let reductions = Reductions::ALL;
    let system = System {
        policy,
        servers,
        faxes: 1,
        services: false,
        room: 2,
        faults,
        losses: 0,
        reductions,
    };
    check(&system, &Limits { states: max_states, threads: NonZeroUsize::MIN }, |_| true)
}

fn wrap(wrapper: Entry, policy: Policy) -> systems::Policy {
    wrapper.policy(&json!(Settings::register(policy))).expect("valid settings")
}

/// Returns each violated invariant with the length of its counterexample.
fn violations(report: &Report) -> Vec<(&'static str, usize)> {
    report
        .broken
        .iter()
        .map(|counterexample| (counterexample.violation.invariant, counterexample.steps.len()))
        .collect()
}

#[test]
fn complete_wrapper_has_the_same_state_space_and_verdict() {
    for (name, policy) in wrappable_policies() {
        let [built_in, wrapped] = [policy.into(), wrap(COMPLETE, policy)].map(|policy| {
            let report = search(policy, 3, 1, 200_000);
            assert!(report.is_exhausted, "{name}");
            (report.states, report.transitions, violations(&report))
        });
        assert_eq!(wrapped, built_in, "{name}");
    }
}

/// Without the optional methods, fewer state-space reductions apply. The search is then larger and
/// may not finish, but it reports no false violations.
#[test]
fn minimal_wrapper_has_no_additional_violations() {
    for (name, policy) in wrappable_policies() {
        let built_in = violations(&search(policy.into(), 3, 1, 200_000));
        let wrapped = search(wrap(MINIMAL, policy), 3, 1, 20_000);
        let found = violations(&wrapped);
        assert!(found.iter().all(|it| built_in.contains(it)), "{name}: {:?}", wrapped.broken);
        assert!(!wrapped.is_exhausted || found == built_in, "{name}: {found:?}");
    }
}

/// The wrapper hands its heartbeats to the search, but wants to see every one that arrives.
#[test]
fn heartbeats_without_effect_delay_no_job() {
    wrapper!(Attentive {
        fn heartbeat(&self) -> Option<Message> { self.0.heartbeat() }
    });
    let (_, hardened) =
        wrappable_policies().into_iter().find(|(name, _)| *name == "hardened").unwrap();
    let report = search(wrap(Entry::new::<Attentive>("attentive", ""), hardened), 2, 0, 20_000);
    assert!(report.is_exhausted && report.broken.is_empty(), "{:?}", report.broken);
}

/// Swapping two servers requires `Protocol::take_place_of`, which renames the server IDs in a node.
/// The minimal wrapper does not forward that method, although it inherits the assumption that IDs
/// do not matter (`names_matter` is false).
#[test]
fn symmetry_reduction_applies_only_to_renamable_servers() {
    let (_, hardened) =
        wrappable_policies().into_iter().find(|it| it.0 == "hardened").expect("hardened");
    assert!(!Server::assumptions(&hardened).names_matter, "wrappers inherit this");
    let has_symmetry = |policy| {
        let reductions = Reductions::ALL;
        let servers = 3;
        let faxes = 1;
        let services = false;
        let space = 2;
        let faults = 0;
        let losses = 0;
        let system =
            System { policy, servers, faxes, services, room: space, faults, losses, reductions };
        system.roots().iter().any(|root| root.world.with_servers_swapped().is_some())
    };
    assert!(has_symmetry(wrap(COMPLETE, hardened)));
    assert!(!has_symmetry(wrap(MINIMAL, hardened)));
}
