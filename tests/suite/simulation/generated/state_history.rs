//! Compares the history that the animation draws with the events and metrics of the same run, on generated sites.

use super::sites::Site;
use crate::support::seeds::first_seed;
use crate::support::size::quick_or_full;
use faxsim::internals::record::Annotation;
use faxsim::internals::record::state_history::{LineUse, StateHistory, Track};
use faxsim::internals::simulation::{self, Simulation};
use faxsim::scenario::Scenario;
use faxsim::simulation::{FinishedCall, Observer, TraceEvent};
use faxsim::units::Time;

fn site_count() -> u64 {
    quick_or_full(16, 120)
}

fn ceil_millis(time: Time) -> u64 {
    time.since(Time::ZERO).as_nanos().div_ceil(1_000_000)
}

/// Collects the backlog and the calls from the events of a run.
#[derive(Default)]
struct Witness {
    backlog: Track<u64>,
    calls: Vec<(FinishedCall, Time)>,
}

impl Observer for Witness {
    fn see(&mut self, now: Time, event: &TraceEvent) {
        if let TraceEvent::CallOver(call) = event {
            self.calls.push((*call, now));
        }
    }

    fn annotate(&mut self, now: Time, annotation: &Annotation) {
        if let Annotation::Backlog(level) = *annotation {
            self.backlog.set(ceil_millis(now), level);
        }
    }
}

fn value_at<T: Copy + Default + PartialEq>(track: &Track<T>, at: u64) -> T {
    let count = track.changes().partition_point(|&(time, _)| time <= at);
    track.changes()[..count].last().map_or_else(T::default, |&(_, value)| value)
}

/// Records a run, and checks after each event that no change was missed.
fn record(scenario: &Scenario, witness: &mut Witness) -> StateHistory {
    let mut simulation = Simulation::new(scenario, witness);
    simulation.record_state();
    while simulation.is_recording_state() && simulation.advance(Time::ZERO + scenario.length) {
        simulation.assert_history_is_current();
    }
    simulation.take_state_history().expect("a generated site is small")
}

#[test]
fn piles_add_up_to_the_backlog_and_lines_carry_the_calls() {
    let mut checked_calls = 0;
    let mut checked_levels = 0;
    for seed in first_seed(0)..first_seed(0) + site_count() {
        let site = Site::generate(seed);
        println!("seed {seed}");
        let scenario = site.load().expect("a generated site is valid").scenario;
        let mut witness = Witness::default();
        let history = record(&scenario, &mut witness);
        for &(at, backlog) in witness.backlog.changes() {
            let servers = history.servers.iter();
            let piles = servers
                .flat_map(|server| [&server.waiting, &server.at_clients, &server.at_callers]);
            let drawn: u64 = piles.map(|pile| u64::from(value_at(pile, at))).sum();
            assert_eq!(drawn, backlog, "at {at} ms of\n{}", site.0);
            checked_levels += 1;
        }
        for (call, end) in witness.calls {
            let line = &history.servers[call.server.index()].lines[call.line as usize];
            if ceil_millis(call.dialled) < ceil_millis(end) {
                for at in [ceil_millis(call.dialled), ceil_millis(end) - 1] {
                    let line_use = value_at(line, at);
                    let is_shown = matches!(line_use, LineUse::Outgoing { job, .. } | LineUse::Incoming { job } if job == call.job);
                    assert!(is_shown, "{line_use:?} for {call:?} at {at} ms of\n{}", site.0);
                }
                checked_calls += 1;
            }
        }
    }
    assert!(checked_calls > 10 * site_count() && checked_levels > 10 * site_count());
}

#[test]
fn recording_changes_no_result() {
    for seed in first_seed(0)..first_seed(0) + site_count() / 4 {
        let scenario = Site::generate(seed).load().expect("a generated site is valid").scenario;
        let plain = simulation::results_with_time_series(&scenario, &mut (), &mut |_| true);
        let recorded = simulation::results_with_state_history(&scenario, &mut (), &mut |_| true);
        assert_eq!(
            plain.map(|(results, _)| results.record),
            recorded.map(|(results, ..)| results.record),
            "seed {seed}"
        );
    }
}
