//! Property tests of the `hardened` protocol. Each case is a random walk: a group of servers runs
//! the real protocol code, without a clock, through random faults, crashes, restarts, and lost,
//! duplicated and reordered messages. The main invariants are:
//!
//! - No accepted job (fax) is lost.
//! - A client gets conflicting results for a job only if the job is in doubt, meaning that no
//!   server can tell whether it was delivered.
//! - No duplicate delivery goes undetected.
//! - Every wait has a timer.
//! - Once the faults are repaired, every job completes and nothing leaks.
//!
//! The last three tests show that such walks do find violations, in the patent's protocol and in
//! every mutant (a deliberately injected bug).
//!
//! A failing case prints the shortest log found, one action per line, in the format that
//! `faxsim replay` reads. The cases are the same in every run. To generate different cases for the
//! `invariants_hold_...` tests, set the environment variable `FAXSIM_INVARIANTS_SEED`:
//!
//! ```sh
//! for seed in $(seq 100); do FAXSIM_INVARIANTS_SEED=$seed cargo test --release hardened_invariants::; done
//! ```

use faxsim::ids::ClientId;
use faxsim::internals::verify::walk;
use faxsim::internals::verify::walk::{ActionWeights, Failure};
use faxsim::internals::verify::world::{Budget, JobSpec, Setting};
use faxsim::protocol::{
    Delivery, HardenedSettings, JobOptions, Mutant, PatentSettings, Policy, SelectionStrategy,
    WhenCongested,
};
use faxsim::units::Span;
use proptest::prelude::*;
use proptest::strategy::ValueTree;
use proptest::test_runner::{RngSeed, TestRunner};

use crate::support::size::quick_or_full;

/// Returns the `hardened` policy with `copies` copies of each fax and the given delivery guarantee.
fn hardened(copies: u32, delivery: Delivery) -> Policy {
    let span = Span::from_secs(30);
    Policy::Hardened(HardenedSettings {
        answer_time: span,
        when_congested: WhenCongested::Everything,
        choose: SelectionStrategy::MostFree,
        lease: span,
        ask_again_after: span,
        confirm_after: span,
        // If a server cannot place a probe call to a silent peer for this long, it declares the
        // peer dead without one. The value is so large that this does not happen in a walk.
        check_after: Span::from_secs(36_000),
        heartbeat: span,
        misses: 3,
        copies,
        delivery,
        give_up_after: span,
        keep_pages: span,
        ..HardenedSettings::default()
    })
}

/// Generates `hardened` policies whose selection strategy does not ask all peers at once.
fn non_broadcast_policy() -> impl Strategy<Value = Policy> {
    let strategies = vec![
        SelectionStrategy::DPeers(1),
        SelectionStrategy::Threshold(2),
        SelectionStrategy::Gossip(Span::from_secs(30)),
        SelectionStrategy::RoundRobin,
    ];
    (1..3_u32, delivery(), prop::sample::select(strategies)).prop_map(
        |(copies, delivery, choose)| {
            let Policy::Hardened(settings) = hardened(copies, delivery) else { unreachable!() };
            Policy::Hardened(HardenedSettings { choose, ..settings })
        },
    )
}

fn delivery() -> impl Strategy<Value = Delivery> {
    prop::sample::select(vec![Delivery::AtLeastOnce, Delivery::AtMostOnce])
}

/// Generates the maximum number of faults of each kind in one walk.
fn budget() -> impl Strategy<Value = Budget> {
    (0..12_u32, 0..6_u32, 0..4_u32, 0..2_u32, 0..5_u32, 0..2_u32).prop_map(
        |(losses, duplicates, crashes, deaths, failures, disk_failures)| Budget {
            losses,
            doubles: duplicates,
            stops: crashes,
            deaths,
            failures,
            disks: disk_failures,
        },
    )
}

/// Generates a job for one of the clients, of which there is one per server.
fn offered_job(servers: u32) -> impl Strategy<Value = JobSpec> {
    // 0 is outgoing, 1 is incoming and 2 is internal (from client to client). Repetition sets the
    // weights.
    let kind = prop::sample::select(vec![0, 0, 0, 1, 1, 1, 2]);
    let options = (0..3_u8, prop::bool::weighted(0.2), prop::bool::weighted(0.2))
        .prop_map(|(priority, deferred, expires)| JobOptions { priority, deferred, expires });
    (0..servers, 1..4_u32, kind, options).prop_map(|(client, pages, kind, options)| {
        let client = ClientId(client);
        match kind {
            0 => JobSpec::Outgoing(client, pages, options),
            1 => JobSpec::Incoming(client, pages),
            _ => JobSpec::Internal(client, pages, options),
        }
    })
}

/// Generates the parameters of a walk: the servers' lines and disk space (in pages), the limit on
/// call attempts, the jobs, and the fault budget.
fn setting(policy: Policy, servers: u32) -> impl Strategy<Value = Setting> {
    let jobs = prop::collection::vec(offered_job(servers), 1..5);
    (1..3_u32, 3..13_u32, 1..3_u32, jobs, budget()).prop_map(
        move |(lines, space, attempts, jobs, budget)| Setting {
            policy: policy.into(),
            servers,
            lines,
            room: space,
            attempts,
            jobs,
            budget,
        },
    )
}

fn action_weights() -> impl Strategy<Value = ActionWeights> {
    prop::sample::select(vec![
        ActionWeights::RARE_FAULTS,
        ActionWeights::OCCASIONAL_FAULTS,
        ActionWeights::FREQUENT_FAULTS,
    ])
}

/// Generates the random numbers that select a walk's actions, one per step.
fn choices() -> impl Strategy<Value = Vec<u32>> {
    prop::collection::vec(any::<u32>(), 30..150)
}

/// Runs one walk, and fails with a shortened log if it violates an invariant.
fn check_walk(
    setting: &Setting,
    weights: &ActionWeights,
    choices: &[u32],
) -> Result<(), TestCaseError> {
    match walk::random_walk(setting, weights, choices) {
        None => Ok(()),
        // Start the log on a new line, so that it can be copied into a file.
        Some(failure) => Err(TestCaseError::fail(format!("\n{}", walk::shorten(failure)))),
    }
}

/// Returns the seed from which the cases of the `invariants_hold_...` tests are generated.
fn seed() -> u64 {
    match std::env::var("FAXSIM_INVARIANTS_SEED") {
        Ok(seed) => seed.parse().expect("FAXSIM_INVARIANTS_SEED is a number"),
        Err(_) => 1,
    }
}

/// Returns the proptest configuration. Proptest's shrinking is off, because the walk shortens its
/// own log.
fn fixed_seed_config(cases: u32) -> ProptestConfig {
    let rng_seed = RngSeed::Fixed(seed());
    let failure_persistence = None;
    let max_shrink_iters = 0;
    ProptestConfig {
        cases,
        rng_seed,
        failure_persistence,
        max_shrink_iters,
        ..ProptestConfig::default()
    }
}

proptest! {
    #![proptest_config(fixed_seed_config(quick_or_full(1_000, 6_000)))]

    #[test]
    fn invariants_hold_for_two_servers(
        setting in delivery().prop_flat_map(|delivery| setting(hardened(1, delivery), 2)),
        weights in action_weights(),
        choices in choices(),
    ) {
        check_walk(&setting, &weights, &choices)?;
    }

    #[test]
    fn invariants_hold_for_three_servers(
        setting in delivery().prop_flat_map(|delivery| setting(hardened(1, delivery), 3)),
        weights in action_weights(),
        choices in choices(),
    ) {
        check_walk(&setting, &weights, &choices)?;
    }

    #[test]
    fn invariants_hold_for_two_servers_with_replicas(
        setting in delivery().prop_flat_map(|delivery| setting(hardened(2, delivery), 2)),
        weights in action_weights(),
        choices in choices(),
    ) {
        check_walk(&setting, &weights, &choices)?;
    }

    #[test]
    fn invariants_hold_for_three_servers_with_replicas(
        setting in delivery().prop_flat_map(|delivery| setting(hardened(2, delivery), 3)),
        weights in action_weights(),
        choices in choices(),
    ) {
        check_walk(&setting, &weights, &choices)?;
    }

    #[test]
    fn invariants_hold_for_four_servers_with_replicas(
        setting in delivery().prop_flat_map(|delivery| setting(hardened(2, delivery), 4)),
        weights in action_weights(),
        choices in choices(),
    ) {
        check_walk(&setting, &weights, &choices)?;
    }
}

proptest! {
    #![proptest_config(fixed_seed_config(quick_or_full(1_000, 6_000)))]

    #[test]
    fn invariants_hold_for_non_broadcast_selection_strategies(
        setting in non_broadcast_policy().prop_flat_map(|policy| setting(policy, 3)),
        weights in action_weights(),
        choices in choices(),
    ) {
        check_walk(&setting, &weights, &choices)?;
    }
}

/// Runs random walks on the patent's protocol (`Policy::Patent`), and returns the shortest
/// counterexample to `invariant`.
fn shortest_patent_violation(invariant: &str) -> Failure {
    let inputs =
        (setting(Policy::Patent(PatentSettings::default()), 3), action_weights(), choices());
    let mut runner = TestRunner::deterministic();
    let failures = (0..2_000).filter_map(|_| {
        let (setting, weights, choices) =
            inputs.new_tree(&mut runner).expect("inputs can be generated").current();
        let failure = walk::random_walk(&setting, &weights, &choices)?;
        (failure.violation.invariant == invariant).then(|| walk::shorten(failure))
    });
    let shortest = failures.min_by_key(|failure| failure.log.len());
    shortest.unwrap_or_else(|| panic!("no walk violates the invariant: {invariant}"))
}

/// A single lost message is enough to leave a job unfinished: the client is never notified of a
/// received document, or of the result of a sent one.
#[test]
fn patent_protocol_leaves_jobs_unfinished() {
    let failure = shortest_patent_violation("every job completes");
    println!("{failure}");
    assert!(failure.log.len() <= 10, "{failure}");
}

/// A server that crashes after the recipient has confirmed the last page sends the document again.
#[test]
fn patent_protocol_duplicates_documents() {
    let failure = shortest_patent_violation("no undetected duplicates");
    println!("{failure}");
    assert!(failure.log.len() <= 10, "{failure}");
}

/// Generates groups of two or three servers with the bug `mutant` injected.
fn setting_with_mutant(mutant: Mutant) -> impl Strategy<Value = Setting> {
    (1..3_u32, delivery(), 2..4_u32).prop_flat_map(move |(copies, delivery, servers)| {
        let Policy::Hardened(settings) = hardened(copies, delivery) else { unreachable!() };
        setting(Policy::Hardened(HardenedSettings { mutant: Some(mutant), ..settings }), servers)
    })
}

/// Returns whether any of `max_walks` random walks violates an invariant.
fn is_found_by_walks(mutant: Mutant, max_walks: u32) -> bool {
    let inputs = (setting_with_mutant(mutant), action_weights(), choices());
    let mut runner = TestRunner::deterministic();
    (0..max_walks).any(|_| {
        let (mut setting, weights, choices) =
            inputs.new_tree(&mut runner).expect("inputs can be generated").current();
        if mutant == Mutant::LineUseTimeIgnored {
            // This bug needs a failed LAN and a lost message, and a restart hides it.
            setting.budget =
                Budget { losses: 8, doubles: 0, stops: 0, deaths: 0, failures: 3, disks: 0 };
        }
        walk::random_walk(&setting, &weights, &choices).is_some()
    })
}

mod experiments {
    use super::*;

    /// A walk reaches a rare bug by chance. `verification::mutants` replays a log of each mutant instead.
    #[test]
    #[ignore = "makes up to 10,000 walks for each mutant"]
    fn walks_find_every_mutant() {
        for &mutant in Mutant::ALL {
            assert!(is_found_by_walks(mutant, 10_000), "no walk finds {mutant}");
        }
    }
}
