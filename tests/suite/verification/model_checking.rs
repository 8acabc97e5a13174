//! Tests of the model checker: its verdicts on small systems, and that its state-space reductions
//! change no verdict. `searches.rs` covers the large systems.
//!
//! A `System` describes what to search: a policy, its servers and faxes, and the fault budgets. A
//! `World` is one state of the servers (its `sites`) and of the messages between them. In a
//! `Report`, `broken` holds the counterexamples, and `is_exhausted` says that every state was
//! explored. A violation's `invariant` is the name of its invariant.

use std::num::NonZeroUsize;

use faxsim::ids::{ClientId, JobId, ServerId};
use faxsim::internals::verify::check::within_steps::check_within_steps;
use faxsim::internals::verify::check::{State, Step, timeless};
use faxsim::internals::verify::log::ChosenAction;
use faxsim::internals::verify::mutants::MutantSetup;
use faxsim::internals::verify::world::{
    Action, Budget, Envelope, JobSpec, Payload, Setting, World,
};
use faxsim::internals::verify::{invariants, walk};
use faxsim::protocol::{self, HardenedSettings, Mutant, PatentSettings};
use faxsim::systems::{Policy, SharedQueueSettings};
use faxsim::verify::check::{Limits, Reductions, Report, System, check};
use rustc_hash::FxHashSet;

use crate::support::size::first_if_quick;

fn hardened() -> Policy {
    hardened_with(HardenedSettings::default())
}

/// Returns `hardened` with `settings`. `timeless` makes all durations equal, because the model
/// checker has no clock.
fn hardened_with(settings: HardenedSettings) -> Policy {
    timeless(protocol::Policy::Hardened(settings).into())
}

fn patent() -> Policy {
    protocol::Policy::Patent(PatentSettings::default()).into()
}

fn shared_queue() -> Policy {
    timeless(Policy::SharedQueue(SharedQueueSettings::default()))
}

/// Returns a system with one fax and two pages of space (`room`) on each disk. `faults` limits the
/// failures of servers and their components, and `losses` limits the lost or duplicated messages
/// and the failed calls.
fn system(policy: Policy, servers: u32, faults: u8, losses: u8) -> System {
    let reductions = Reductions::ALL;
    System { policy, servers, faxes: 1, services: false, room: 2, faults, losses, reductions }
}

fn limits(max_states: u32, threads: usize) -> Limits {
    Limits {
        states: max_states,
        threads: NonZeroUsize::new(threads).expect("the thread count is not zero"),
    }
}

fn search(system: &System, threads: usize) -> Report {
    check(system, &limits(4_000_000, threads), |_| true)
}

/// Returns the number of states, the number of transitions, and the depth.
fn search_size(report: &Report) -> (u32, u64, u32) {
    (report.states, report.transitions, report.depth)
}

/// Returns each violated invariant with the length of its counterexample.
fn violations(report: &Report) -> Vec<(&'static str, usize)> {
    report
        .broken
        .iter()
        .map(|counterexample| (counterexample.violation.invariant, counterexample.steps.len()))
        .collect()
}

/// Like [`search`], but servers may also crash in the middle of a step.
fn search_with_mid_step_crashes(system: &System, threads: usize) -> Report {
    check_within_steps(system, &limits(4_000_000, threads), |_| true)
}

/// Returns the violated invariants in alphabetical order.
pub(super) fn violated_invariants(report: &Report) -> Vec<&'static str> {
    let mut violated: Vec<_> =
        report.broken.iter().map(|counterexample| counterexample.violation.invariant).collect();
    violated.sort_unstable();
    violated
}

/// Searches each system and asserts that it violates no invariant and needs at most about 130 bytes
/// per state. Each system comes with an approximate state count, which the search must match within
/// a factor of four. Far fewer states suggest that transitions are missing, and far more that a
/// reduction has stopped working.
fn assert_safe(search: fn(&System, usize) -> Report, cases: &[(System, u32)]) -> Vec<Report> {
    let reports = cases.iter().map(|(system, approx_states)| {
        let report = search(system, 2);
        assert!(report.is_exhausted, "{system:?}");
        assert_eq!(violations(&report), [], "{system:?}: {:?}", report.broken);
        assert!(
            (approx_states / 4..=approx_states * 4).contains(&report.states),
            "{system:?}: {report:?}"
        );
        let initial_bytes = 50_000;
        assert!(report.bytes <= initial_bytes + 130 * report.states as usize, "{system:?}");
        report
    });
    reports.collect()
}

#[test]
fn search_is_independent_of_thread_count() {
    let system = system(patent(), 2, 1, 1);
    let reports = [1, 2, 3].map(|threads| search(&system, threads));
    for report in &reports[1..] {
        assert_eq!(search_size(report), search_size(&reports[0]));
        assert_eq!(report.bytes, reports[0].bytes);
        assert_eq!(report.reached, reports[0].reached);
        let logs =
            |report: &Report| report.broken.iter().map(ToString::to_string).collect::<Vec<_>>();
        assert_eq!(logs(report), logs(&reports[0]));
    }
}

/// The only test with exact counts, which detect even a single missing transition. The counts may
/// also change legitimately, when the state that a protocol keeps is changed.
#[test]
fn three_small_searches_have_exact_sizes() {
    let systems = [
        ("hardened", system(hardened(), 2, 0, 1)),
        ("patent", system(patent(), 2, 1, 0)),
        ("shared-queue", system(shared_queue(), 1, 0, 0)),
    ];
    let sizes = systems.map(|(name, system)| {
        let (states, transitions, depth) = search_size(&search(&system, 2));
        format!("{name}: {states} states, {transitions} transitions, depth {depth}")
    });
    insta::assert_snapshot!(sizes.join("\n"));
}

#[test]
fn hardened_violates_no_invariant_in_small_systems() {
    let two_copies = hardened_with(HardenedSettings { copies: 2, ..HardenedSettings::default() });
    // `services` adds deferred and client-to-client faxes to the search.
    let hardened_system = |servers, faults, losses| system(hardened(), servers, faults, losses);
    let reports = assert_safe(
        search,
        &[
            (hardened_system(2, 1, 0), 1_500),
            (hardened_system(2, 1, 1), 10_000),
            (hardened_system(3, 1, 0), 3_000),
            (hardened_system(3, 1, 1), 30_000),
            (System { room: 1, ..hardened_system(2, 1, 0) }, 3_500),
            (System { services: true, ..hardened_system(2, 1, 0) }, 3_000),
            (System { faxes: 2, room: 3, ..hardened_system(2, 0, 1) }, 40_000),
            (System { room: 1, ..system(two_copies, 2, 1, 0) }, 35_000),
        ],
    );
    // A few kinds of message, timer and fault occur only with larger fault budgets; `searches.rs`
    // covers those.
    let missing = unreached_kinds(&reports, &hardened());
    assert!(missing.len() <= 5, "{missing:?}");
}

/// Returns the message, timer and fault kinds of `policy` that occur in none of the `reports`.
pub(super) fn unreached_kinds(reports: &[Report], policy: &Policy) -> Vec<&'static str> {
    let is_missing = |kind, report: &Report| report.reached.missing(policy).any(|it| it == kind);
    let missing = reports[0].reached.missing(policy);
    missing.filter(|&kind| reports.iter().all(|report| is_missing(kind, report))).collect()
}

/// Simulates power loss in the middle of a step.
#[test]
fn mid_step_crashes_violate_no_invariant() {
    let two_copies = hardened_with(HardenedSettings { copies: 2, ..HardenedSettings::default() });
    let hardened_system = |servers, faults, losses| system(hardened(), servers, faults, losses);
    let cases = [
        (hardened_system(2, 1, 0), 1_500),
        (hardened_system(2, 1, 1), 15_000),
        (hardened_system(3, 1, 0), 4_000),
        (System { room: 1, ..hardened_system(2, 1, 0) }, 4_000),
        (System { services: true, ..hardened_system(2, 1, 0) }, 4_000),
        (system(two_copies, 2, 1, 0), 37_000),
    ];
    let reports = assert_safe(search_with_mid_step_crashes, &cases);
    assert!(reports[0].states > search(&cases[0].0, 2).states, "mid-step crashes add states");
}

// The names by which reports identify the invariants.
pub(super) const NO_UNDETECTED_DUPLICATES: &str = "no undetected duplicates";
pub(super) const EVERY_JOB_COMPLETES: &str = "every job completes";
pub(super) const ONLY_VALID_REQUESTS: &str = "servers request only valid operations";

/// Under `shared-queue`, nothing repeats a lost report of capacity or a lost notification of a client.
/// A server that waits for the queue does ask again.
#[test]
fn shared_queue_hangs_on_message_loss() {
    let violated = violated_invariants(&search(&system(shared_queue(), 2, 0, 1), 2));
    assert_eq!(violated, [EVERY_JOB_COMPLETES]);
}

/// A fault can make a client resubmit a fax that the queue has already sent. With `services`, the
/// fax can also expire at the server during either upload.
#[test]
fn shared_queue_sends_and_reports_a_resubmitted_fax_once() {
    let plain = system(shared_queue(), 1, 1, 0);
    let with_services = System { services: true, ..system(shared_queue(), 1, 1, 0) };
    assert_safe(search, &[(plain, 6_000), (with_services, 6_000)]);
}

/// Covers two hazards. First, with one page of space on each disk, documents bound for the queue's
/// disk and documents bound for the servers can block each other. Second, a server's line status
/// report can overtake an earlier one.
#[test]
fn shared_queue_never_deadlocks() {
    let system_with =
        |faxes, space| System { faxes, room: space, ..system(shared_queue(), 1, 0, 0) };
    assert_safe(search, &[(system_with(2, 1), 12_000), (system_with(2, 3), 45_000)]);
}

#[test]
fn patent_protocol_violates_three_invariants() {
    let report = search(&System { room: 1, ..system(patent(), 2, 1, 1) }, 2);
    assert_eq!(
        violated_invariants(&report),
        [EVERY_JOB_COMPLETES, NO_UNDETECTED_DUPLICATES, ONLY_VALID_REQUESTS]
    );
    // Replaying the counterexample's actions outside the model checker violates the same invariant.
    let counterexample = report
        .broken
        .iter()
        .find(|it| it.violation.invariant == NO_UNDETECTED_DUPLICATES)
        .expect("the invariant is violated");
    let mut setting = counterexample.setting.clone();
    setting.budget = Budget { losses: 9, doubles: 9, stops: 9, deaths: 9, failures: 9, disks: 9 };
    let log: Vec<Action> = counterexample.steps.iter().map(|step| step.action).collect();
    let failure = walk::follow_log(&setting, &log).expect("the replay violates an invariant");
    assert_eq!(failure.violation.invariant, NO_UNDETECTED_DUPLICATES);
}

/// A server crashes between confirming the last page and the end of the call. The fax is on disk,
/// and its client finds it by polling.
#[test]
fn polling_client_finds_fax_received_just_before_crash() {
    let job = JobId(1);
    let server = ServerId(0);
    let mut world = World::new(&Setting {
        policy: protocol::Policy::Conventional.into(),
        servers: 1,
        lines: 1,
        room: 2,
        attempts: 2,
        jobs: vec![JobSpec::Incoming(ClientId(0), 1)],
        budget: Budget { stops: 1, ..Budget::default() },
    });
    assert!(world.apply(&Action::Call(job)) && world.apply(&Action::Page(job)));
    // A diagnosis is the server's check of its own components. `Stop` crashes the server.
    let diagnosis = Action::Diagnose(server, world.hosts()[0].diagnoses[0]);
    assert!(world.apply(&diagnosis) && world.apply(&Action::Stop(server)));
    assert_eq!(walk::run_to_quiescence(&mut world, &mut Vec::new()), Ok(()));
    assert!(world.job(job).is_delivered());
}

/// If the queue's acknowledgement of a document is lost, the server that forwarded it has a timer.
#[test]
fn server_keeps_a_timer_while_it_awaits_the_queue_acknowledgement() {
    let is_acknowledgement = |envelope: &&Envelope| {
        matches!(envelope.parcel, Payload::Message(protocol::Message::ReceptionComplete { .. }))
    };
    let mut losses = 0;
    for_each_state(&system(shared_queue(), 2, 0, 1), |state, _| {
        if let Some(&envelope) = state.world.in_flight().iter().find(is_acknowledgement) {
            let mut world = state.world.clone();
            losses += usize::from(world.apply(&Action::Lose(envelope)));
            assert_eq!(invariants::check_safety(&world), Ok(()));
        }
    });
    assert!(losses > 0);
}

#[test]
fn truncated_search_reports_its_progress() {
    let report = check(&system(hardened(), 2, 1, 1), &limits(3_000, 2), |_| true);
    assert!(!report.is_exhausted);
    assert!(report.states >= 3_000 && report.depth > 0, "{report:?}");
}

/// The reductions change neither a verdict nor the length of a counterexample. This is checked on
/// systems small enough to search without them.
#[test]
#[ignore = "takes half a minute"]
fn reductions_change_no_verdict() {
    let search_with = |reductions, base: System| search(&System { reductions, ..base }, 2);
    let assert_same = |unreduced: Report, reduced: Report| {
        assert!(unreduced.is_exhausted && reduced.is_exhausted);
        assert_eq!(violations(&unreduced), violations(&reduced), "{reduced:?}");
        assert!(unreduced.states >= reduced.states);
    };
    let conventional = protocol::Policy::Conventional.into();
    for (policy, faults, losses) in [(conventional, 1, 1), (patent(), 1, 1), (hardened(), 0, 1)] {
        let system = system(policy, 2, faults, losses);
        assert_same(search_with(Reductions::NONE, system), search_with(Reductions::ALL, system));
    }
    for system in small_systems() {
        assert_same(
            search_with(WITHOUT_NO_OP_DELIVERY, system),
            search_with(Reductions::ALL, system),
        );
        assert_same(
            search_with(WITHOUT_DEAD_VARIABLE_CLEARING, system),
            search_with(Reductions::ALL, system),
        );
    }
    // For each mutant, compare the first violated invariant and the length of its shortest
    // counterexample.
    let first_violation = |reductions, base: System| {
        let system = System { reductions, ..base };
        let report = check(&system, &limits(300_000, 2), |it| it.broken == 0);
        violations(&report).first().copied()
    };
    for &mutant in Mutant::ALL {
        let system = MutantSetup::for_mutant(mutant).system(Some(mutant));
        assert_eq!(
            first_violation(WITHOUT_NO_OP_DELIVERY, system),
            first_violation(Reductions::ALL, system),
            "{mutant}"
        );
        assert_eq!(
            first_violation(WITHOUT_DEAD_VARIABLE_CLEARING, system),
            first_violation(Reductions::ALL, system),
            "{mutant}"
        );
    }
    for mutant in [Mutant::LeaseIgnored, Mutant::SilenceIsDeath, Mutant::LastPageConfirmedEarly] {
        let system = System { servers: 3, ..MutantSetup::for_mutant(mutant).system(Some(mutant)) };
        let found = first_violation(Reductions::ALL, system);
        assert!(found.is_some(), "{mutant}");
        assert_eq!(found, first_violation(WITHOUT_SYMMETRY, system), "{mutant}");
    }
}

/// All reductions except server symmetry and the immediate delivery of no-op messages.
const WITHOUT_NO_OP_DELIVERY: Reductions = Reductions { idle: false, ..WITHOUT_SYMMETRY };

/// All reductions except server symmetry and the clearing of dead variables.
const WITHOUT_DEAD_VARIABLE_CLEARING: Reductions = Reductions { dead: false, ..WITHOUT_SYMMETRY };

/// All reductions except server symmetry.
const WITHOUT_SYMMETRY: Reductions = Reductions { exchange: false, ..Reductions::ALL };

/// Returns `hardened` systems that are small enough to search with fewer reductions.
fn small_systems() -> Vec<System> {
    let two_copies = HardenedSettings { copies: 2, ..HardenedSettings::default() };
    let hardened_system = |servers, faults, losses| system(hardened(), servers, faults, losses);
    first_if_quick(
        2,
        [
            hardened_system(2, 1, 1),
            hardened_system(3, 1, 0),
            System { room: 1, ..hardened_system(2, 1, 0) },
            System { services: true, ..hardened_system(2, 1, 0) },
            System { room: 1, ..system(hardened_with(two_copies), 2, 1, 0) },
        ],
    )
}

/// A message classified as a no-op changes nothing when delivered. It also remains a no-op after
/// any step that leaves it in flight.
#[test]
fn no_op_messages_change_nothing_and_remain_no_ops() {
    let mut no_op_count = 0_u64;
    for system in small_systems() {
        let system = System { reductions: WITHOUT_NO_OP_DELIVERY, ..system };
        for_each_state(&system, |state, successors| {
            let no_op_messages = |world: &World| -> Vec<Envelope> {
                world.in_flight().iter().filter(|it| world.is_noop(it)).copied().collect()
            };
            let no_ops = no_op_messages(&state.world);
            no_op_count += no_ops.len() as u64;
            for &envelope in &no_ops {
                let mut after = state.world.clone();
                after.apply(&Action::Deliver(envelope));
                assert_eq!(after.hosts(), state.world.hosts(), "{envelope}");
                assert_eq!(after.transfers(), state.world.transfers(), "{envelope}");
                assert_eq!(
                    after.in_flight().len() + 1,
                    state.world.in_flight().len(),
                    "{envelope}"
                );
            }
            for (step, _) in successors.iter().filter(|_| !no_ops.is_empty()) {
                let mut after = state.world.clone();
                for ChosenAction { action, choices } in step.actions() {
                    let mut choices = choices.into_iter();
                    after.apply_choosing(&action, |_| choices.next().unwrap_or_default());
                }
                let remaining_no_ops = no_op_messages(&after);
                let is_in_flight = |it: &&Envelope| after.in_flight().contains(it);
                for envelope in no_ops.iter().filter(is_in_flight) {
                    assert!(remaining_no_ops.contains(envelope), "{envelope}, after {step}");
                }
            }
        });
    }
    assert!(no_op_count > 2_000, "{no_op_count}");
}

/// Clearing dead variables is sound: the reduced state has the same successors as the original,
/// once those are reduced too.
///
/// The reduction also ends a probe (a call that checks whether a peer is alive) if the peer has
/// been heard from in the meantime. The reduced state then has fewer successors than the original,
/// so the comparison skips such states.
#[test]
fn clearing_dead_variables_preserves_successors() {
    let reduce = |state: &State| {
        let mut state = state.clone();
        state.world.forget_dead_variables();
        state.world.renumber_rounds();
        state
    };
    let probe_count =
        |state: &State| state.world.hosts().iter().map(|site| site.probes.len()).sum::<usize>();
    let mut total = 0_u64;
    let mut compared = 0_u64;
    for system in small_systems() {
        let system = System { reductions: WITHOUT_DEAD_VARIABLE_CLEARING, ..system };
        for_each_state(&system, |state, successors| {
            let reduced = reduce(state);
            assert_eq!(
                invariants::check_safety(&reduced.world),
                invariants::check_safety(&state.world)
            );
            assert_eq!(System::is_quiescent(&reduced), System::is_quiescent(state));
            if reduced.world != state.world
                && probe_count(&reduced) == probe_count(state)
                && !successors.is_empty()
            {
                compared += 1;
                let expected: Vec<State> =
                    successors.iter().map(|(_, next)| reduce(next)).collect();
                let actual: Vec<State> =
                    successors_of(&system, &reduced).iter().map(|(_, next)| reduce(next)).collect();
                assert_eq!(expected, actual);
            }
            total += 1;
        });
    }
    assert!(compared > total / 4, "{compared} of {total}");
}

/// Swapping two servers that differ only in their IDs commutes with every step, except in states
/// whose next step depends on the IDs.
#[test]
#[ignore = "takes half a minute"]
fn swapping_symmetric_servers_preserves_successors() {
    let system = System { reductions: WITHOUT_SYMMETRY, ..system(hardened(), 3, 1, 1) };
    let swap_servers = |state: &State| {
        let world = state.world.with_servers_swapped().expect("two servers are symmetric");
        State { world, ..state.clone() }
    };
    let mut failover_states = 0;
    let mut unchecked_states = 0;
    for_each_state(&system, |state, successors| {
        assert_eq!(swap_servers(&swap_servers(state)), *state);
        let is_submission = |step: &Step| matches!(step.action, Action::Submit(..));
        let expected: FxHashSet<_> = successors
            .iter()
            .map(|(step, next)| (is_submission(step), swap_servers(next)))
            .collect();
        let actual = successors_of(&system, &swap_servers(state)).into_iter();
        let actual: FxHashSet<_> =
            actual.map(|(step, next)| (is_submission(&step), next)).collect();
        let mut differences = expected.symmetric_difference(&actual);
        if !state.depends_on_names() {
            assert_eq!(expected, actual);
        } else if expected != actual && differences.all(|&(is_submission, _)| is_submission) {
            // The client's choice of a server depends on the IDs, and nothing else does.
            failover_states += 1;
        } else {
            unchecked_states += 1;
        }
    });
    println!("{failover_states} states with a failover, {unchecked_states} unchecked");
    assert!((1..100).contains(&(failover_states + unchecked_states)));
}

fn successors_of(system: &System, state: &State) -> Vec<(Step, State)> {
    let mut successors = Vec::new();
    system.steps(state, |step, next| successors.push((step, next)));
    successors
}

/// The search identifies states by their hashes (fingerprints), so a collision would make it count
/// too few. Its count must equal that of a `HashSet` of complete states.
#[test]
fn fingerprints_do_not_collide() {
    let reductions = Reductions::NONE;
    for system in [
        system(hardened(), 2, 1, 0),
        System { reductions, ..system(patent(), 2, 1, 0) },
        System { reductions, ..system(shared_queue(), 2, 0, 0) },
    ] {
        let mut states = 0;
        for_each_state(&system, |_, _| states += 1);
        assert_eq!(states, search(&system, 2).states);
    }
}

/// Calls `visit` with every reachable state and its successors. States that violate an invariant
/// have no successors.
fn for_each_state(system: &System, mut visit: impl FnMut(&State, &[(Step, State)])) {
    let mut frontier = system.roots();
    let mut visited: FxHashSet<State> = frontier.iter().cloned().collect();
    while let Some(state) = frontier.pop() {
        let is_valid = invariants::check_safety(&state.world).is_ok();
        let successors = if is_valid { successors_of(system, &state) } else { Vec::new() };
        visit(&state, &successors);
        for (_, next) in successors {
            if visited.insert(next.clone()) {
                frontier.push(next);
            }
        }
    }
}
