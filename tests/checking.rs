//! The exhaustive search: its verdicts on small systems, and that its reductions change none. `searches.rs` has the large systems.

use std::collections::HashSet;
use std::num::NonZeroUsize;

use faxsim::ids::{JobId, ServerId, TerminalId};
use faxsim::protocol::{self, HardenedSettings, Mutant, PatentSettings};
use faxsim::systems::{Rules, SharedQueueSettings};
use faxsim::verify::check::{
    Limits, Reductions, Report, State, Step, System, check, check_within_steps, timeless,
};
use faxsim::verify::invariants;
use faxsim::verify::log::ChosenAction;
use faxsim::verify::mutants::MutantSetup;
use faxsim::verify::walk;
use faxsim::verify::world::{Action, Budget, Envelope, JobSpec, Payload, Setting, World};

fn hardened() -> Rules {
    with(HardenedSettings::default())
}

fn with(settings: HardenedSettings) -> Rules {
    timeless(protocol::Rules::Hardened(settings).into())
}

fn seed() -> Rules {
    protocol::Rules::Seed(PatentSettings::default()).into()
}

fn shared_queue() -> Rules {
    timeless(Rules::SharedQueue(SharedQueueSettings::default()))
}

fn system(rules: Rules, servers: u32, faults: u8, losses: u8) -> System {
    let reductions = Reductions::ALL;
    System { rules, servers, faxes: 1, services: false, room: 2, faults, losses, reductions }
}

fn limits(states: u32, threads: usize) -> Limits {
    Limits { states, threads: NonZeroUsize::new(threads).expect("threads") }
}

fn search(system: &System, threads: usize) -> Report {
    check(system, &limits(4_000_000, threads), |_| true)
}

fn counts(report: &Report) -> (u32, u64, u32) {
    (report.states, report.transitions, report.depth)
}

/// The laws that are broken, each in so many steps.
fn broken(report: &Report) -> Vec<(&'static str, usize)> {
    report.broken.iter().map(|broken| (broken.violation.law, broken.steps.len())).collect()
}

/// As [`search`], with servers that stop within steps.
fn search_within_steps(system: &System, threads: usize) -> Report {
    check_within_steps(system, &limits(4_000_000, threads), |_| true)
}

/// The laws that are broken, in alphabetical order.
pub(super) fn laws(report: &Report) -> Vec<&'static str> {
    let mut laws: Vec<_> = report.broken.iter().map(|broken| broken.violation.law).collect();
    laws.sort_unstable();
    laws
}

/// Searches systems that must break no law. Each comes with a rough number of states: a search that is four times smaller has
/// probably lost transitions, and one that is four times larger a reduction.
fn assert_safe(search: fn(&System, usize) -> Report, table: &[(System, u32)]) -> Vec<Report> {
    let checked = table.iter().map(|(system, roughly)| {
        let report = search(system, 2);
        assert!(report.is_exhausted, "{system:?}");
        assert_eq!(broken(&report), [], "{system:?}: {:?}", report.broken);
        assert!((roughly / 4..=roughly * 4).contains(&report.states), "{system:?}: {report:?}");
        let initial_capacity = 50_000;
        assert!(report.octets <= initial_capacity + 130 * report.states as usize, "{system:?}");
        report
    });
    checked.collect()
}

#[test]
fn nothing_depends_on_the_number_of_threads() {
    let system = system(seed(), 2, 1, 1);
    let reports = [1, 2, 3].map(|jobs| search(&system, jobs));
    for report in &reports[1..] {
        assert_eq!(counts(report), counts(&reports[0]));
        assert_eq!(report.octets, reports[0].octets);
        assert_eq!(report.reached, reports[0].reached);
        let logs =
            |report: &Report| report.broken.iter().map(ToString::to_string).collect::<Vec<_>>();
        assert_eq!(logs(report), logs(&reports[0]));
    }
}

/// The only exact counts. They notice a single lost transition; a change to the state of a protocol may change them, too.
#[test]
fn three_small_searches_have_exact_sizes() {
    let systems = [
        ("hardened", system(hardened(), 2, 0, 1)),
        ("patent", system(seed(), 2, 1, 0)),
        ("shared-queue", system(shared_queue(), 1, 0, 0)),
    ];
    let sizes = systems.map(|(name, system)| {
        let (states, transitions, depth) = counts(&search(&system, 2));
        format!("{name}: {states} states, {transitions} transitions, depth {depth}")
    });
    insta::assert_snapshot!(sizes.join("\n"));
}

#[test]
fn hardened_breaks_no_law_in_small_systems() {
    let two_copies = with(HardenedSettings { copies: 2, ..HardenedSettings::default() });
    let plain = |servers, faults, losses| system(hardened(), servers, faults, losses);
    let reports = assert_safe(
        search,
        &[
            (plain(2, 1, 0), 1_500),
            (plain(2, 1, 1), 10_000),
            (plain(3, 1, 0), 3_000),
            (plain(3, 1, 1), 30_000),
            (System { room: 1, ..plain(2, 1, 0) }, 3_500),
            (System { services: true, ..plain(2, 1, 0) }, 3_000),
            (System { faxes: 2, room: 3, ..plain(2, 0, 1) }, 40_000),
            (System { room: 1, ..system(two_copies, 2, 1, 0) }, 3_500),
        ],
    );
    // A few kinds take more faults; `searches.rs` reaches them.
    let missing = never_reached(&reports, &hardened());
    assert!(missing.len() <= 5, "{missing:?}");
}

/// The kinds of messages, timers and faults of these rules that occur in none of the searches.
pub(super) fn never_reached(reports: &[Report], rules: &Rules) -> Vec<&'static str> {
    let is_missing = |kind, report: &Report| report.reached.missing(rules).any(|it| it == kind);
    let missing = reports[0].reached.missing(rules);
    missing.filter(|&kind| reports.iter().all(|report| is_missing(kind, report))).collect()
}

/// Servers that lose their power within a step.
#[test]
fn stops_within_steps_break_no_law() {
    let two_copies = with(HardenedSettings { copies: 2, ..HardenedSettings::default() });
    let plain = |servers, faults, losses| system(hardened(), servers, faults, losses);
    let table = [
        (plain(2, 1, 0), 1_500),
        (plain(2, 1, 1), 15_000),
        (plain(3, 1, 0), 4_000),
        (System { room: 1, ..plain(2, 1, 0) }, 4_000),
        (System { services: true, ..plain(2, 1, 0) }, 4_000),
        (system(two_copies, 2, 1, 0), 4_000),
    ];
    let reports = assert_safe(search_within_steps, &table);
    assert!(reports[0].states > search(&table[0].0, 2).states, "such stops lead to more states");
}

pub(super) const DUPLICATE: &str = "no document is doubled without a doubt";
pub(super) const NO_END: &str = "every job comes to an end";
pub(super) const NO_TIMER: &str = "every wait has a timer";
pub(super) const IMPOSSIBLE: &str = "servers ask only for what can be";

/// They take their sessions for granted, and the queue forgets what it has sent.
#[test]
fn servers_that_work_from_a_queue_outlive_no_loss_and_may_double() {
    let of = |system: System| laws(&search(&system, 2));
    assert_eq!(of(system(shared_queue(), 2, 0, 1)), [NO_END, NO_TIMER]);
    assert_eq!(of(system(shared_queue(), 1, 1, 0)), [DUPLICATE]);
}

/// With room for a page each, documents for the store and documents for the servers are in each other's way; and what a
/// server says of its lines may overtake what it said before.
#[test]
fn servers_that_work_from_a_queue_never_stand_still() {
    let faxes = |faxes, room| System { faxes, room, ..system(shared_queue(), 1, 0, 0) };
    assert_safe(search, &[(faxes(2, 1), 12_000), (faxes(2, 3), 45_000)]);
}

/// The invariants that the patent's protocol violates.
#[test]
fn three_laws_are_broken_by_the_text() {
    let report = search(&System { room: 1, ..system(seed(), 2, 1, 1) }, 2);
    assert_eq!(laws(&report), [NO_END, DUPLICATE, IMPOSSIBLE]);
    // Its log can be walked, and breaks the same law there.
    let broken =
        report.broken.iter().find(|it| it.violation.law == DUPLICATE).expect("it is there");
    let mut setting = broken.setting.clone();
    setting.budget =
        Budget { losses: 9, doubles: 9, stops: 9, deaths: 9, failures: 9, storages: 9 };
    let log: Vec<Action> = broken.steps.iter().map(|step| step.action).collect();
    let failure = walk::follow_log(&setting, &log).expect("a breach");
    assert_eq!(failure.violation.law, DUPLICATE);
}

/// A server stops between its last confirmation and the end of the call. The fax is on disk, and its terminal finds it.
#[test]
fn a_terminal_that_looks_finds_a_fax_whose_call_a_stop_has_ended() {
    let (job, server) = (JobId(1), ServerId(0));
    let mut world = World::new(&Setting {
        rules: protocol::Rules::Conventional.into(),
        servers: 1,
        lines: 1,
        room: 2,
        attempts: 2,
        jobs: vec![JobSpec::Incoming(TerminalId(0), 1)],
        budget: Budget { stops: 1, ..Budget::default() },
    });
    assert!(world.apply(&Action::Call(job)) && world.apply(&Action::Page(job)));
    let diagnosis = Action::Diagnose(server, world.sites()[0].diagnoses[0]);
    assert!(world.apply(&diagnosis) && world.apply(&Action::Stop(server)));
    assert_eq!(walk::run_to_quiescence(&mut world, &mut Vec::new()), Ok(()));
    assert!(world.job(job).is_delivered());
}

/// A queue that confirms no document leaves the servers that have passed one on waiting for nothing.
#[test]
fn a_queue_that_confirms_nothing_is_found() {
    let is_confirmation = |mail: &&Envelope| {
        matches!(mail.parcel, Payload::Message(protocol::Message::ReceptionComplete { .. }))
    };
    let mut laws = HashSet::new();
    each_state(&system(shared_queue(), 2, 0, 0), |state, _| {
        if let Some(&mail) = state.world.in_flight().iter().find(is_confirmation) {
            let mut world = state.world.clone();
            world.apply(&Action::Lose(mail));
            laws.extend(invariants::check_safety(&world).err().map(|violation| violation.law));
        }
    });
    assert_eq!(laws, HashSet::from(["every wait has a timer"]));
}

#[test]
fn a_search_that_is_stopped_says_how_far_it_is() {
    let report = check(&system(hardened(), 2, 1, 1), &limits(3_000, 2), |_| true);
    assert!(!report.is_exhausted);
    assert!(report.states >= 3_000 && report.depth > 0, "{report:?}");
}

/// What is left out changes no verdict, and makes no way longer, where the plain search comes to an
/// end as well.
#[test]
#[ignore = "takes half a minute"]
fn what_is_left_out_changes_no_verdict() {
    let of = |reductions, of: System| search(&System { reductions, ..of }, 2);
    let assert_same = |plain: Report, reduced: Report| {
        assert!(plain.is_exhausted && reduced.is_exhausted);
        assert_eq!(broken(&plain), broken(&reduced), "{reduced:?}");
        assert!(plain.states >= reduced.states);
    };
    let conventional = protocol::Rules::Conventional.into();
    for (rules, faults, losses) in [(conventional, 1, 1), (seed(), 1, 1), (hardened(), 0, 1)] {
        let system = system(rules, 2, faults, losses);
        assert_same(of(Reductions::NONE, system), of(Reductions::ALL, system));
    }
    for system in small_systems() {
        assert_same(of(IDLE_WAIT, system), of(Reductions::ALL, system));
        assert_same(of(DEAD_STAY, system), of(Reductions::ALL, system));
    }
    // What a mutant breaks, and the way to it that no other is shorter than.
    let first = |reductions, of: System| {
        let system = System { reductions, ..of };
        let report = check(&system, &limits(300_000, 2), |it| it.broken == 0);
        broken(&report).first().copied()
    };
    for &mutant in Mutant::ALL {
        let system = MutantSetup::for_mutant(mutant).system(Some(mutant));
        assert_eq!(first(IDLE_WAIT, system), first(Reductions::ALL, system), "{mutant}");
        assert_eq!(first(DEAD_STAY, system), first(Reductions::ALL, system), "{mutant}");
    }
    for mutant in [Mutant::LeaseIgnored, Mutant::SilenceIsDeath, Mutant::LastPageConfirmedEarly] {
        let system = System { servers: 3, ..MutantSetup::for_mutant(mutant).system(Some(mutant)) };
        let found = first(Reductions::ALL, system);
        assert!(found.is_some(), "{mutant}");
        assert_eq!(found, first(NAMES_COUNT, system), "{mutant}");
    }
}

/// Messages that change nothing come when they like.
const IDLE_WAIT: Reductions = Reductions { idle: false, ..NAMES_COUNT };

/// What can't matter any more is not forgotten.
const DEAD_STAY: Reductions = Reductions { dead: false, ..NAMES_COUNT };

/// No servers change places.
const NAMES_COUNT: Reductions = Reductions { exchange: false, ..Reductions::ALL };

/// Systems under the rules `hardened` that are gone through with less left out.
fn small_systems() -> [System; 5] {
    let two_copies = HardenedSettings { copies: 2, ..HardenedSettings::default() };
    let plain = |servers, faults, losses| system(hardened(), servers, faults, losses);
    [
        plain(2, 1, 1),
        plain(3, 1, 0),
        System { room: 1, ..plain(2, 1, 0) },
        System { services: true, ..plain(2, 1, 0) },
        System { room: 1, ..system(with(two_copies), 2, 1, 0) },
    ]
}

/// A message that is taken to change nothing, whenever it comes, changes nothing now, and is still taken to
/// after each step that leaves it on its way.
#[test]
fn what_changes_nothing_never_will() {
    let mut idle = 0_u64;
    for system in small_systems() {
        let system = System { reductions: IDLE_WAIT, ..system };
        each_state(&system, |state, nexts| {
            let those = |world: &World| -> Vec<Envelope> {
                world.in_flight().iter().filter(|it| world.is_noop(it)).copied().collect()
            };
            let now = those(&state.world);
            idle += now.len() as u64;
            for &mail in &now {
                let mut after = state.world.clone();
                after.apply(&Action::Deliver(mail));
                assert_eq!(after.sites(), state.world.sites(), "{mail}");
                assert_eq!(after.transfers(), state.world.transfers(), "{mail}");
                assert_eq!(after.in_flight().len() + 1, state.world.in_flight().len(), "{mail}");
            }
            for (step, _) in nexts.iter().filter(|_| !now.is_empty()) {
                let mut after = state.world.clone();
                for ChosenAction { action, choices } in step.actions() {
                    let mut choices = choices.into_iter();
                    after.apply_choosing(&action, |_| choices.next().unwrap_or_default());
                }
                let still = those(&after);
                let is_there = |it: &&Envelope| after.in_flight().contains(it);
                for mail in now.iter().filter(is_there) {
                    assert!(still.contains(mail), "{mail}, after {step}");
                }
            }
        });
    }
    assert!(idle > 2_000, "{idle}");
}

/// What is forgotten since it can't matter any more does not: the same can happen without it, and leads to what
/// is the same once it is forgotten there, too. (Calls to peers that have been heard of since are over
/// at once, which leaves less to happen.)
#[test]
fn what_is_forgotten_does_not_matter() {
    let forgotten = |state: &State| {
        let mut state = state.clone();
        state.world.forget_dead_variables();
        state.world.renumber_rounds();
        state
    };
    let calls =
        |state: &State| state.world.sites().iter().map(|site| site.probes.len()).sum::<usize>();
    let (mut all, mut different) = (0_u64, 0_u64);
    for system in small_systems() {
        let system = System { reductions: DEAD_STAY, ..system };
        each_state(&system, |state, next| {
            let less = forgotten(state);
            assert_eq!(
                invariants::check_safety(&less.world),
                invariants::check_safety(&state.world)
            );
            assert_eq!(System::is_quiescent(&less), System::is_quiescent(state));
            if less.world != state.world && calls(&less) == calls(state) && !next.is_empty() {
                different += 1;
                let now: Vec<State> = next.iter().map(|(_, next)| forgotten(next)).collect();
                let then: Vec<State> =
                    nexts(&system, &less).iter().map(|(_, next)| forgotten(next)).collect();
                assert_eq!(now, then);
            }
            all += 1;
        });
    }
    assert!(different > all / 4, "{different} of {all}");
}

/// Servers that are alike but for their names do the same in each other's place, but where the next step
/// depends on their names.
#[test]
#[ignore = "takes half a minute"]
fn servers_in_each_others_place_do_the_same() {
    let system = System { reductions: NAMES_COUNT, ..system(hardened(), 3, 1, 1) };
    let twin = |state: &State| {
        let world = state.world.with_servers_swapped().expect("servers that are alike");
        State { world, ..state.clone() }
    };
    let mut exceptions = 0;
    each_state(&system, |state, next| {
        assert_eq!(twin(&twin(state)), *state);
        if state.world.depends_on_names() {
            exceptions += 1;
            return;
        }
        let now: HashSet<State> = next.iter().map(|(_, next)| twin(next)).collect();
        let then = nexts(&system, &twin(state)).into_iter().map(|(_, next)| next);
        assert_eq!(now, then.collect());
    });
    assert!((1..100).contains(&exceptions), "{exceptions}");
}

fn nexts(system: &System, state: &State) -> Vec<(Step, State)> {
    let mut nexts = Vec::new();
    system.steps(state, |step, next| nexts.push((step, next)));
    nexts
}

/// No state is taken for another that has the same fingerprint: a set of the standard library holds as many
/// whole ones.
#[test]
fn each_state_is_counted() {
    let reductions = Reductions::NONE;
    for system in [
        system(hardened(), 2, 1, 0),
        System { reductions, ..system(seed(), 2, 1, 0) },
        System { reductions, ..system(shared_queue(), 2, 0, 0) },
    ] {
        let mut states = 0;
        each_state(&system, |_, _| states += 1);
        assert_eq!(states, search(&system, 2).states);
    }
}

/// Every state, with what can happen next where no law is broken.
fn each_state(system: &System, mut each: impl FnMut(&State, &[(Step, State)])) {
    let mut open = system.roots();
    let mut seen: HashSet<State> = open.iter().cloned().collect();
    while let Some(state) = open.pop() {
        let is_sound = invariants::check_safety(&state.world).is_ok();
        let nexts = if is_sound { nexts(system, &state) } else { Vec::new() };
        each(&state, &nexts);
        for (_, next) in nexts {
            if seen.insert(next.clone()) {
                open.push(next);
            }
        }
    }
}
