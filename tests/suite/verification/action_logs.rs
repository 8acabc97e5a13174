//! Tests action logs, the text files that list a sequence of actions of the untimed model. The
//! actions of random walks must survive a round trip through the log format, and replaying a
//! counterexample must violate the same invariant. Also checks the example in
//! `docs/protocol-testing.md`, which `reports/regenerate` updates.
//!
//! In a log, `s0` is a server, `t0` is a client, `room` is the disk capacity in pages, and
//! `tidied` turns on state reductions. In a replay's result, `of_log` is the number of the log's
//! actions that were applied, `taken` lists all applied actions, and `broken` is the violation, if
//! any.

use std::fs;
use std::num::NonZeroUsize;

use crate::support::{doc_figures, programs, repository};
use faxsim::ids::{ClientId, JobId, ServerId};
use faxsim::internals::scenario::ActionLog;
use faxsim::internals::verify::check::timeless;
use faxsim::internals::verify::check::within_steps::check_within_steps;
use faxsim::internals::verify::log::{ActionLine, LogStart, format_comment};
use faxsim::internals::verify::mutants::find;
use faxsim::internals::verify::replay::{RandomTail, ReplayResult, ViolationPoint, replay};
use faxsim::internals::verify::walk;
use faxsim::internals::verify::walk::ActionWeights;
use faxsim::internals::verify::world::{Action, Budget, CrashPoint, JobSpec, Setting, World};
use faxsim::protocol::{
    self, HardenedSettings, JobOptions, Mutant, PatentSettings, SelectionStrategy,
};
use faxsim::systems::{Policy, SharedQueueSettings};
use faxsim::units::Span;
use faxsim::verify::check::{Limits, Reductions, System, check};

use crate::support::size::quick_or_full;

fn parse_log(text: &str) -> (LogStart, Vec<ActionLine>) {
    let log = ActionLog::parse("a.log", text).expect("the log is valid");
    let start = LogStart::read(&log).expect("the header is valid");
    let parse_line =
        |line| ActionLine::read(&log, line, &start.setting).expect("the action is valid");
    let lines = log.lines().iter().map(parse_line).collect();
    (start, lines)
}

fn replay_log(text: &str) -> ReplayResult {
    let (start, lines) = parse_log(text);
    replay(&start, &lines, None, &mut ())
}

/// Returns the patent's policy with the given peer selection
/// strategy.
fn patent(choose: SelectionStrategy) -> Policy {
    protocol::Policy::Patent(PatentSettings { choose, ..PatentSettings::default() }).into()
}

/// Returns the `hardened` policy with the given peer selection strategy and number of copies of
/// each fax.
fn hardened(choose: SelectionStrategy, copies: u32) -> Policy {
    let settings = HardenedSettings { choose, copies, ..HardenedSettings::default() };
    timeless(protocol::Policy::Hardened(settings).into())
}

fn shared_queue() -> Policy {
    timeless(Policy::SharedQueue(SharedQueueSettings::default()))
}

/// A repair reports all lines as usable again in a single step. `Unit` is the server's fax modem.
#[test]
fn repair_works_on_a_server_with_many_lines() {
    let header =
        "policy = \"hardened\"\nservers = 1\nlines = 1000\nroom = 1\njobs = [\"none\"]\n---\n";
    let result = replay_log(&format!("{header}fail s0 Modem\nrepair s0 Unit\n"));
    assert_eq!((result.of_log, result.broken), (2, None));
}

#[test]
fn multiline_comment_has_a_marker_on_each_line() {
    assert_eq!(format_comment("left: 1\nright: 2"), "# left: 1\n# right: 2\n");
}

#[test]
fn search_counterexamples_replay_to_the_same_violation() {
    let mut violated_invariants = Vec::new();
    let mut mid_step_crashes = 0;
    // Columns: policy, whether servers can crash in the middle of a step, maximum number of server
    // or component failures, maximum number of lost messages and calls, and maximum number of
    // states.
    for (policy, crashes_mid_step, faults, losses, max_states) in [
        (protocol::Policy::Conventional.into(), false, 1, 1, 200_000),
        (protocol::Policy::Conventional.into(), true, 1, 0, 200_000),
        (patent(SelectionStrategy::FirstOffer), false, 0, 1, 200_000),
        (patent(SelectionStrategy::FirstOffer), false, 1, 0, 200_000),
        (patent(SelectionStrategy::FirstOffer), true, 1, 0, 200_000),
        (patent(SelectionStrategy::Random), false, 1, 1, 30_000),
        (shared_queue(), false, 0, 1, 200_000),
    ] {
        let servers = 2;
        let faxes = 1;
        let reductions = Reductions::ALL;
        let services = false;
        let disk_pages = faxes;
        let system = System {
            policy,
            servers,
            faxes,
            services,
            room: disk_pages,
            faults,
            losses,
            reductions,
        };
        let limits = Limits { states: max_states, threads: NonZeroUsize::MIN };
        let report = if crashes_mid_step {
            check_within_steps(&system, &limits, |_| true)
        } else {
            check(&system, &limits, |_| true)
        };
        assert!(!report.broken.is_empty(), "{policy:?}");
        for counterexample in report.broken {
            let text = counterexample.log();
            mid_step_crashes += u32::from(text.contains("\nstop s0 before output 1\n"));
            let result = replay_log(&text);
            let (location, violation) = result.broken.expect("the replay violates an invariant");
            assert_eq!(violation.invariant, counterexample.violation.invariant, "{text}");
            // A violation at quiescence (`Rest`) is a liveness violation. The model checker detects
            // it differently, as the absence of a path to quiescence, so the details differ from
            // the replay's.
            if !matches!(location, ViolationPoint::Rest) {
                assert_eq!(violation, counterexample.violation, "{text}");
            }
            assert_eq!(result.skipped, [], "{text}");
            let action_count: usize =
                counterexample.steps.iter().map(|step| step.actions().count()).sum();
            assert_eq!(result.of_log, action_count, "{text}");
            violated_invariants.push(violation.invariant);
        }
    }
    violated_invariants.sort_unstable();
    violated_invariants.dedup();
    assert!(violated_invariants.len() >= 3, "{violated_invariants:?}");
    assert!(mid_step_crashes >= 2, "{mid_step_crashes}");
}

/// If a server crashes before it writes a received document to its journal (its write-ahead log),
/// the state is the same as if the document had never arrived. A crash just after that write leaves
/// a different state.
#[test]
fn crash_before_journaling_loses_the_input() {
    let (start, _) = parse_log(
        "policy = \"hardened\"\nservers = 2\nroom = 1\njobs = [\"1 page from t0\"]\nbudget = { stops = 1 }\n---\n",
    );
    let world_after = |actions: &[Action]| {
        let mut world = World::new(&start.setting);
        for action in actions {
            assert!(world.apply(action), "{action}");
        }
        world
    };
    let job = JobId(1);
    let server = ServerId(0);
    let submit = Action::Submit(job, server);
    let crash = Action::StopWithin(server, CrashPoint::Input);
    assert_eq!(
        world_after(&[submit, crash, Action::Arrive(job)]),
        world_after(&[submit, Action::Stop(server)])
    );
    let crash = Action::StopWithin(server, CrashPoint::Output(1));
    assert_ne!(
        world_after(&[submit, crash, Action::Arrive(job)]),
        world_after(&[submit, Action::Stop(server)])
    );
}

/// A `hardened` server accepts a fax and crashes before its client is notified, so the client may
/// fail over to another server. These sequences go wrong unless the servers ask each other which of
/// them is working on the fax.
#[test]
fn fax_with_lost_acceptance_completes_exactly_once() {
    let failover = "submit job 1 to s0\nstop s0 before output 1\narrive job 1\nsubmit job 1 to s1\narrive job 1\n\
        diagnose s1 look at {Line, Modem, Imaging} for job 1\ncode s1 job 1\nrestart s0\n";
    // A claim is the message that asks the peers which of them is working on the fax. Here `s0`
    // sends a claim, and a duplicate of the claim reaches `s1` after `s1` has handed the fax over
    // to `s0`.
    let duplicate_claim = "double s0 > s1 u (claim) of job 1 round 1, once s0's\n\
        deliver s0 > s1 u (claim) of job 1 round 1, once s0's\n\
        deliver s1 > s0 z (adopted) of job 1 by s1, takeover 2\nfail s1 Unit\n\
        deliver s1 > s0 n (FAX communication control failed) of job 1 round 1\n\
        diagnose s0 reserve {Disk, Line, Modem} for s1's job 1 round 1\n\
        deliver s0 > s1 p (FAX communication control usable) of job 1 round 1\n\
        begin s1 > s0 job 1 round 1 to Help\ncarry s1 > s0 job 1 round 1 to Help\n\
        deliver s0 > s1 u (claim) of job 1 round 1, once s0's\n";
    let failover_with_duplicate = format!("{failover}{duplicate_claim}");
    for actions in [failover, &*failover_with_duplicate] {
        let header = "policy = \"hardened\"\nservers = 2\nroom = 2\ndials = 2\n\
             jobs = [\"1 page from t0\"]\ntidied = true\n---\n";
        let result = replay_log(&format!("{header}{actions}"));
        assert_eq!((result.skipped, result.broken), (Vec::new(), None), "{actions}");
    }
}

/// A mutant is a deliberately injected bug. The model checker drops messages that would have no
/// effect, and does not log their delivery. Its logs must therefore replay correctly without those
/// deliveries.
#[test]
fn safety_violations_of_mutants_replay_identically() {
    let mut log_count = 0;
    let step = quick_or_full(5, 1);
    for &mutant in Mutant::ALL.iter().step_by(step) {
        let report = find(mutant, || true);
        for counterexample in
            report.broken.iter().filter(|it| it.violation.invariant != "every job completes")
        {
            let text = counterexample.log();
            let result = replay_log(&text);
            let (_, violation) = result.broken.expect("the replay violates an invariant");
            assert_eq!(violation, counterexample.violation, "{mutant}: {text}");
            assert_eq!(result.skipped, [], "{mutant}: {text}");
            log_count += 1;
        }
    }
    assert!(log_count > 20 / step, "{log_count}");
}

/// A peer takes a job over, and then the peer's disk fails. The former owner learns of the takeover
/// late, and has made a replica in the meantime. No running server owns the job, so that replica
/// does not count as restoring the lost copy.
///
/// The log shows a limit of a single copy. The notice of a takeover (**z**) does not identify its
/// handover, so the former owner cannot tell that it is stale, and has the replica discarded.
#[test]
fn ownerless_replica_does_not_restore_a_lost_copy() {
    let result = replay_log(include_str!("../../fixtures/late-word.log"));
    assert_eq!(result.skipped, []);
    assert_eq!(result.broken, None);
    assert_eq!(result.of_log, 32);
}

/// Returns a model configuration with three servers and one job of each kind.
fn setting(policy: Policy) -> Setting {
    let options = JobOptions { priority: 3, deferred: true, expires: true };
    let client = ClientId;
    // The number after each client is the page count.
    let jobs = vec![
        JobSpec::Outgoing(client(0), 2, JobOptions::PLAIN),
        JobSpec::Incoming(client(0), 2),
        JobSpec::Internal(client(1), 1, options),
        JobSpec::Nothing,
    ];
    let budget = Budget { losses: 4, doubles: 4, stops: 2, deaths: 1, failures: 3, disks: 1 };
    Setting { policy, servers: 3, lines: 1, room: 4, attempts: 2, jobs, budget }
}

/// Applies up to 150 random actions, as the "tail" of an empty log.
fn random_walk(start: &LogStart, seed: u64) -> ReplayResult {
    replay(start, &[], Some(RandomTail { seed, steps: 150 }), &mut ())
}

/// Every line of a random walk is parsed back unchanged and resolves to the same action.
#[test]
fn random_walks_replay_identically() {
    let gossip = SelectionStrategy::Gossip(Span::from_secs(30));
    let mut lines_with_random_choices = 0;
    let mut ambiguous_lines = 0;
    let mut violations = 0;
    let mut line_count = 0;
    for policy in [
        patent(SelectionStrategy::Random),
        patent(gossip),
        hardened(SelectionStrategy::MostFree, 1),
        hardened(SelectionStrategy::DPeers(1), 2),
        hardened(SelectionStrategy::Threshold(2), 2),
        protocol::Policy::StaticProxy.into(),
        shared_queue(),
    ] {
        for seed in 0..40 {
            let uses_reductions = seed % 2 == 0;
            let start = LogStart { setting: setting(policy), tidied: uses_reductions };
            let original = random_walk(&start, seed);
            let text = original.taken.iter().fold(start.to_string(), |text, line| {
                lines_with_random_choices += usize::from(line.to_string().contains("(by chance: "));
                // `which` is set if several enabled actions have the same text.
                ambiguous_lines += usize::from(line.which.is_some());
                line_count += 1;
                format!("{text}{line}\n")
            });
            assert_eq!(parse_log(&text).0, start, "{text}");
            let repeated = replay_log(&text);
            assert_eq!(repeated.skipped, [], "{text}");
            assert!(repeated.taken == original.taken, "{text}");
            let violation_of =
                |result: &ReplayResult| result.broken.clone().map(|(_, violation)| violation);
            assert_eq!(violation_of(&repeated), violation_of(&original), "{text}");
            violations += u32::from(repeated.broken.is_some());
        }
    }
    println!(
        "{line_count} lines, {lines_with_random_choices} with choices, {ambiguous_lines} of several, {violations} break a law"
    );
    assert!(
        line_count > 10_000
            && lines_with_random_choices > 20
            && ambiguous_lines > 20
            && violations > 2
    );
}

#[test]
fn random_tail_is_determined_by_its_seed() {
    let start =
        LogStart { setting: setting(hardened(SelectionStrategy::DPeers(1), 1)), tidied: false };
    let first = random_walk(&start, 7);
    assert_eq!(random_walk(&start, 7).taken, first.taken);
    assert_ne!(random_walk(&start, 8).taken, first.taken);
}

#[test]
fn failing_walk_prints_a_log_that_reproduces_the_violation() {
    // A multiplicative hash serves as the source of pseudo-random choices.
    let choice =
        |walk_number: u32, step: u32| (walk_number * 1_000 + step).wrapping_mul(2_654_435_761);
    let setting = setting(patent(SelectionStrategy::FirstOffer));
    let failure = (0..100).find_map(|walk_number| {
        let choices: Vec<u32> = (0..150).map(|step| choice(walk_number, step)).collect();
        walk::random_walk(&setting, &ActionWeights::OCCASIONAL_FAULTS, &choices)
    });
    let failure = failure.expect("a walk violates an invariant");
    for failure in [failure.clone(), walk::shorten(failure)] {
        let text = failure.to_string();
        let result = replay_log(&text);
        let (_, violation) = result.broken.expect("the replay violates an invariant");
        assert_eq!(violation, failure.violation, "{text}");
        assert_eq!((result.of_log, result.skipped.len()), (failure.log.len(), 0), "{text}");
        // `calm` holds the actions that were applied after the log to reach quiescence.
        assert_eq!(result.calm, failure.calm, "{text}");
    }
}

#[test]
fn impossible_actions_are_skipped() {
    let start = LogStart { setting: setting(patent(SelectionStrategy::FirstOffer)), tidied: false };
    let log = format!("{start}submit job 1 to s0\npage job 2\narrive job 2\narrive job 1\n");
    let result = replay_log(&log);
    // For each skipped line: its index, the number of actions applied before it, and the most
    // similar possible action.
    let skipped: Vec<_> = result
        .skipped
        .iter()
        .map(|skipped| (skipped.line, skipped.after, skipped.near.as_deref()))
        .collect();
    assert_eq!(skipped, [(1, 1, None), (2, 1, Some("arrive job 1"))]);
    assert_eq!((result.of_log, result.taken.len()), (2, 2));
    // Both lines name a possible action, but have a wrong suffix.
    let log = format!("{start}submit job 1 to s0 (2 of 2)\nsubmit job 1 to s0 (by chance: [1])\n");
    let result = replay_log(&log);
    let suggestion = |index: usize| result.skipped[index].near.as_deref();
    assert_eq!([suggestion(0), suggestion(1)], [Some("submit job 1 to s0"); 2]);
}

mod before_release {
    use super::*;

    /// Runs the commands shown in the docs, and compares the resulting log and chart with the published
    /// ones.
    #[test]
    #[ignore = "compares figures in the docs"]
    fn published_log_and_chart_of_a_replay() {
        let page = fs::read_to_string(repository().join("docs/protocol-testing.md"))
            .expect("the page is readable");
        let (_, section) =
            page.split_once("\n## Replay a failure\n").expect("the page has the section");
        let section = section.split("\n## ").next().unwrap_or(section);
        let dir = tempfile::tempdir().expect("a temporary folder can be created");
        let mut last_stdout = None;
        for command in section.lines().filter_map(|line| line.strip_prefix("    faxsim ")) {
            if command.contains('>') {
                continue;
            }
            let mut faxsim = programs::faxsim();
            let faxsim = faxsim.args(command.split_whitespace()).current_dir(dir.path());
            let output = faxsim.output().expect("faxsim runs");
            assert_eq!(output.status.code(), Some(1), "{command}");
            let stderr = String::from_utf8(output.stderr).expect("the output is UTF-8");
            let is_quoted = stderr.lines().all(|line| page.contains(&format!("\n    {line}\n")));
            assert!(is_quoted || command.starts_with("check "), "{stderr}");
            last_stdout = Some(output.stdout);
        }
        let chart = last_stdout.expect("the section has commands");
        let log = dir.path().join("found/patent-every-job-completes.log");
        let log = fs::read_to_string(log).expect("the check wrote a log");
        doc_figures::check_section("docs/node-format.md", "log", &format!("```text\n{log}```\n"));
        doc_figures::check_image("docs/images/replay.svg", &chart);
    }
}
