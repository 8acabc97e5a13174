//! Logs of the world without time: what is written is read back as the same, whatever can happen in
//! it, and breaks the same law again. What `docs/protocol-testing.md` shows is what the program writes:
//! `reports/regenerate` updates it.

use std::fs;
use std::num::NonZeroUsize;
use std::process::Command;

use super::pages;
use faxsim::ids::{JobId, ServerId, TerminalId};
use faxsim::protocol::{
    self, HardenedSettings, JobOptions, Mutant, PatentSettings, SelectionStrategy,
};
use faxsim::scenario::ActionLog;
use faxsim::systems::{Rules, SharedQueueSettings};
use faxsim::units::Span;
use faxsim::verify::check::{Limits, Reductions, System, check, check_within_steps, timeless};
use faxsim::verify::log::{ActionLine, LogStart, format_comment};
use faxsim::verify::mutants::find;
use faxsim::verify::replay::{RandomTail, ReplayResult, ViolationPoint, replay};
use faxsim::verify::walk::{self, ActionWeights};
use faxsim::verify::world::{Action, Budget, CrashPoint, JobSpec, Setting, World};

fn read(text: &str) -> (LogStart, Vec<ActionLine>) {
    let log = ActionLog::parse("a.log", text).expect("a log");
    let start = LogStart::read(&log).expect("a head");
    let line = |line| ActionLine::read(&log, line, &start.setting).expect("an action");
    let lines = log.lines().iter().map(line).collect();
    (start, lines)
}

fn replayed(text: &str) -> ReplayResult {
    let (start, lines) = read(text);
    replay(&start, &lines, None, &mut ())
}

fn seed(choose: SelectionStrategy) -> Rules {
    protocol::Rules::Seed(PatentSettings { choose, ..PatentSettings::default() }).into()
}

fn hardened(choose: SelectionStrategy, copies: u32) -> Rules {
    let settings = HardenedSettings { choose, copies, ..HardenedSettings::default() };
    timeless(protocol::Rules::Hardened(settings).into())
}

fn shared_queue() -> Rules {
    timeless(Rules::SharedQueue(SharedQueueSettings::default()))
}

/// Each line that can be used again is told of, and all at once.
#[test]
fn a_server_may_have_many_lines() {
    let head =
        "rules = \"hardened\"\nservers = 1\nlines = 1000\nroom = 1\njobs = [\"none\"]\n---\n";
    let outcome = replayed(&format!("{head}fail s0 Unit\nrepair s0 Unit\n"));
    assert_eq!((outcome.of_log, outcome.broken), (2, None));
}

#[test]
fn a_remark_of_many_lines_is_one_in_each() {
    assert_eq!(format_comment("left: 1\nright: 2"), "# left: 1\n# right: 2\n");
}

#[test]
fn what_a_search_finds_breaks_the_same_law_again() {
    let mut laws = Vec::new();
    let mut stops_within_steps = 0;
    for (rules, within_steps, faults, losses, states) in [
        (protocol::Rules::Conventional.into(), false, 1, 1, 200_000),
        (protocol::Rules::Conventional.into(), true, 1, 0, 200_000),
        (seed(SelectionStrategy::FirstOffer), false, 0, 1, 200_000),
        (seed(SelectionStrategy::FirstOffer), false, 1, 0, 200_000),
        (seed(SelectionStrategy::FirstOffer), true, 1, 0, 200_000),
        (seed(SelectionStrategy::Random), false, 1, 1, 30_000),
        (shared_queue(), false, 0, 1, 200_000),
    ] {
        let (servers, faxes, reductions) = (2, 1, Reductions::ALL);
        let (services, room) = (false, faxes);
        let system = System { rules, servers, faxes, services, room, faults, losses, reductions };
        let limits = Limits { states, threads: NonZeroUsize::MIN };
        let report = if within_steps {
            check_within_steps(&system, &limits, |_| true)
        } else {
            check(&system, &limits, |_| true)
        };
        assert!(!report.broken.is_empty(), "{rules:?}");
        for broken in report.broken {
            let text = broken.log();
            stops_within_steps += u32::from(text.contains("\nstop s0 before output 1\n"));
            let outcome = replayed(&text);
            let (place, violation) = outcome.broken.expect("a law that is broken");
            assert_eq!(violation.law, broken.violation.law, "{text}");
            // The last law is told by its absence: nothing leads to rest.
            if !matches!(place, ViolationPoint::Rest) {
                assert_eq!(violation, broken.violation, "{text}");
            }
            assert_eq!(outcome.skipped, [], "{text}");
            let actions: usize = broken.steps.iter().map(|step| step.actions().count()).sum();
            assert_eq!(outcome.of_log, actions, "{text}");
            laws.push(violation.law);
        }
    }
    laws.sort_unstable();
    laws.dedup();
    assert!(laws.len() >= 3, "{laws:?}");
    assert!(stops_within_steps >= 2, "{stops_within_steps}");
}

/// What its journal doesn't know has never come.
#[test]
fn a_server_that_stops_before_it_notes_a_document_has_none() {
    let (start, _) = read(
        "rules = \"hardened\"\nservers = 2\nroom = 1\njobs = [\"1 page from t0\"]\nbudget = { stops = 1 }\n---\n",
    );
    let after = |actions: &[Action]| {
        let mut world = World::new(&start.setting);
        for action in actions {
            assert!(world.apply(action), "{action}");
        }
        world
    };
    let (job, server) = (JobId(1), ServerId(0));
    let submit = Action::Submit(job, server);
    let within = Action::StopWithin(server, CrashPoint::Input);
    assert_eq!(
        after(&[submit, within, Action::Arrive(job)]),
        after(&[submit, Action::Stop(server)])
    );
    let within = Action::StopWithin(server, CrashPoint::Output(1));
    assert_ne!(
        after(&[submit, within, Action::Arrive(job)]),
        after(&[submit, Action::Stop(server)])
    );
}

/// A server of the rules `hardened` has accepted a fax, and stops before its client hears of that. What follows led to mistakes
/// before servers asked each other whom the client has turned to.
#[test]
fn a_fax_whose_acceptance_was_not_heard_comes_to_one_end() {
    let turned_elsewhere = "submit job 1 to s0\nstop s0 before output 1\narrive job 1\nsubmit job 1 to s1\narrive job 1\n\
        diagnose s1 look at {Line, Unit, Imaging} for job 1\ncode s1 job 1\nrestart s0\n";
    // The question comes again when the server that asked is helping.
    let asked_twice = "double s0 > s1 u (claim) of job 1 round 1, once s0's\n\
        deliver s0 > s1 u (claim) of job 1 round 1, once s0's\n\
        deliver s1 > s0 z (adopted) of job 1 by s1, takeover 2\nfail s1 Unit\n\
        deliver s1 > s0 n (FAX communication control failed) of job 1 round 1\n\
        diagnose s0 reserve {Storage, Line, Unit} for s1's job 1 round 1\n\
        deliver s0 > s1 p (FAX communication control usable) of job 1 round 1\n\
        begin s1 > s0 job 1 round 1 to Help\ncarry s1 > s0 job 1 round 1 to Help\n\
        deliver s0 > s1 u (claim) of job 1 round 1, once s0's\n";
    // The storage fails while the question is on its way to the mirror, which works on the fax by then.
    let storage_fails = "submit job 1 to s0\narrive job 1\nbegin s0 > s1 job 1 round 1 to Mirror\n\
        carry s0 > s1 job 1 round 1 to Mirror\nstop s0 before output 4\n\
        deliver s1 > s0 d (image data reception complete) of job 1 round 1\nrestart s0\n\
        deliver s0 > s1 r (status request) of job 1 round 1\n\
        deliver s1 > s0 d (image data reception complete) of job 1 round 1\nfail s0 Storage\n\
        deliver s0 > s1 v (assigned) of job 1 round 3 to Help\ndeliver s0 > s1 u (claim) of job 1 round 2, once s0's\n";
    let both = format!("{turned_elsewhere}{asked_twice}");
    for (copies, actions) in [(1, turned_elsewhere), (1, &*both), (2, storage_fails)] {
        let head = format!(
            "rules = \"hardened\"\nsettings.hardened.copies = {copies}\nservers = 2\nroom = 2\ndials = 2\n\
             jobs = [\"1 page from t0\"]\ntidied = true\n---\n"
        );
        let outcome = replayed(&(head + actions));
        assert_eq!((outcome.skipped, outcome.broken), (Vec::new(), None), "{actions}");
    }
}

/// As searches leave out messages that change nothing, so do logs.
#[test]
fn what_mutants_break_on_the_way_they_break_again() {
    let mut logs = 0;
    for &mutant in Mutant::ALL {
        let report = find(mutant, || true);
        for broken in
            report.broken.iter().filter(|it| it.violation.law != "every job comes to an end")
        {
            let text = broken.log();
            let outcome = replayed(&text);
            let (_, violation) = outcome.broken.expect("a law that is broken");
            assert_eq!(violation, broken.violation, "{mutant}: {text}");
            assert_eq!(outcome.skipped, [], "{mutant}: {text}");
            logs += 1;
        }
    }
    assert!(logs > 20, "{logs}");
}

/// The owner of a job hears late that a peer has taken it over, whose storage has failed since. The copy that it has made
/// meanwhile is nobody's: what has been lost was not made good.
#[test]
fn a_copy_that_nobody_has_for_his_own_makes_nothing_good() {
    let outcome = replayed(include_str!("fixtures/late-word.log"));
    assert_eq!(outcome.skipped, []);
    assert_eq!(outcome.broken, None);
    assert_eq!(outcome.of_log, 32);
}

/// Three servers, and a job of each kind.
fn setting(rules: Rules) -> Setting {
    let handling = JobOptions { priority: 3, deferred: true, expires: true };
    let terminal = TerminalId;
    let jobs = vec![
        JobSpec::Outgoing(terminal(0), 2, JobOptions::PLAIN),
        JobSpec::Incoming(terminal(0), 2),
        JobSpec::Internal(terminal(1), 1, handling),
        JobSpec::Nothing,
    ];
    let budget = Budget { losses: 4, doubles: 4, stops: 2, deaths: 1, failures: 3, storages: 1 };
    Setting { rules, servers: 3, lines: 1, room: 4, attempts: 2, jobs, budget }
}

fn by_chance(start: &LogStart, seed: u64) -> ReplayResult {
    replay(start, &[], Some(RandomTail { seed, steps: 150 }), &mut ())
}

/// Every line of a walk by chance is read back as the same, and finds its action.
#[test]
fn walks_by_chance_happen_again() {
    let gossip = SelectionStrategy::Gossip(Span::from_secs(30));
    let (mut chosen, mut one_of_several, mut broken, mut lines) = (0, 0, 0, 0);
    for rules in [
        seed(SelectionStrategy::Random),
        seed(gossip),
        hardened(SelectionStrategy::MostFree, 1),
        hardened(SelectionStrategy::DPeers(1), 2),
        hardened(SelectionStrategy::Threshold(2), 2),
        protocol::Rules::StaticProxy.into(),
        shared_queue(),
    ] {
        for seed in 0..40 {
            let tidied = seed % 2 == 0;
            let start = LogStart { setting: setting(rules), tidied };
            let before = by_chance(&start, seed);
            let text = before.taken.iter().fold(start.to_string(), |text, line| {
                chosen += usize::from(line.to_string().contains("(by chance: "));
                one_of_several += usize::from(line.which.is_some());
                lines += 1;
                format!("{text}{line}\n")
            });
            assert_eq!(read(&text).0, start, "{text}");
            let again = replayed(&text);
            assert_eq!(again.skipped, [], "{text}");
            assert!(again.taken == before.taken, "{text}");
            let law =
                |outcome: &ReplayResult| outcome.broken.clone().map(|(_, violation)| violation);
            assert_eq!(law(&again), law(&before), "{text}");
            broken += u32::from(again.broken.is_some());
        }
    }
    println!(
        "{lines} lines, {chosen} with choices, {one_of_several} of several, {broken} break a law"
    );
    assert!(lines > 10_000 && chosen > 20 && one_of_several > 20 && broken > 2);
}

#[test]
fn a_tail_follows_from_its_seed() {
    let start =
        LogStart { setting: setting(hardened(SelectionStrategy::DPeers(1), 1)), tidied: false };
    let first = by_chance(&start, 7);
    assert_eq!(by_chance(&start, 7).taken, first.taken);
    assert_ne!(by_chance(&start, 8).taken, first.taken);
}

#[test]
fn a_walk_that_breaks_a_law_prints_a_log_that_does() {
    let choice = |walk: u32, step: u32| (walk * 1_000 + step).wrapping_mul(2_654_435_761);
    let setting = setting(seed(SelectionStrategy::FirstOffer));
    let failure = (0..100).find_map(|walk| {
        let choices: Vec<u32> = (0..150).map(|step| choice(walk, step)).collect();
        walk::random_walk(&setting, &ActionWeights::OCCASIONAL_FAULTS, &choices)
    });
    let failure = failure.expect("a breach");
    for failure in [failure.clone(), walk::shorten(failure)] {
        let text = failure.to_string();
        let outcome = replayed(&text);
        let (_, violation) = outcome.broken.expect("a law that is broken");
        assert_eq!(violation, failure.violation, "{text}");
        assert_eq!((outcome.of_log, outcome.skipped.len()), (failure.log.len(), 0), "{text}");
        assert_eq!(outcome.calm, failure.calm, "{text}");
    }
}

#[test]
fn what_can_no_longer_happen_is_skipped() {
    let start = LogStart { setting: setting(seed(SelectionStrategy::FirstOffer)), tidied: false };
    let log = format!("{start}submit job 1 to s0\npage job 2\narrive job 2\narrive job 1\n");
    let outcome = replayed(&log);
    let skipped: Vec<_> = outcome
        .skipped
        .iter()
        .map(|skipped| (skipped.line, skipped.after, skipped.near.as_deref()))
        .collect();
    assert_eq!(skipped, [(1, 1, None), (2, 1, Some("arrive job 1"))]);
    assert_eq!((outcome.of_log, outcome.taken.len()), (2, 2));
    let log = format!("{start}submit job 1 to s0 (2 of 2)\nsubmit job 1 to s0 (by chance: [1])\n");
    let outcome = replayed(&log);
    let near = |at: usize| outcome.skipped[at].near.as_deref();
    assert_eq!([near(0), near(1)], [Some("submit job 1 to s0"); 2]);
}

/// The log and the picture of the page, from the commands that stand there.
#[test]
#[ignore = "compares figures in the docs"]
fn published_log_and_chart_of_a_replay() {
    let page = fs::read_to_string("docs/protocol-testing.md").expect("the page");
    let (_, section) = page.split_once("\n## Replay a failure\n").expect("there is a section");
    let section = section.split("\n## ").next().unwrap_or(section);
    let place = tempfile::tempdir().expect("a folder");
    let mut shown = None;
    for command in section.lines().filter_map(|line| line.strip_prefix("    faxsim ")) {
        if command.contains('>') {
            continue;
        }
        let mut faxsim = Command::new(env!("CARGO_BIN_EXE_faxsim"));
        let faxsim = faxsim.args(command.split_whitespace()).current_dir(place.path());
        let output = faxsim.output().expect("the program");
        assert_eq!(output.status.code(), Some(1), "{command}");
        let complaint = String::from_utf8(output.stderr).expect("text");
        let said = complaint.lines().all(|line| page.contains(&format!("\n    {line}\n")));
        assert!(said || command.starts_with("check "), "{complaint}");
        shown = Some(output.stdout);
    }
    let picture = shown.expect("commands");
    let log = place.path().join("found/patent-every-job-comes-to-an-end.log");
    let log = fs::read_to_string(log).expect("a log");
    pages::check("docs/protocol-testing.md", "log", &format!("```text\n{log}```\n"));
    pages::check_picture("docs/replay.svg", &picture);
}
