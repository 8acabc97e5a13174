//! Recounts the calls and clients of generated sites from their traces, with a search of the network
//! that shares no code with the simulator.

use std::collections::BTreeMap;

use super::sites::Site;
use crate::simulation::redundancy::metric;
use crate::support::seeds::experiment_seeds;
use crate::support::size::quick_or_full;
use faxsim::ids::{JobId, LanId, Part, TrunkId};
use faxsim::internals::outline::{Outline, without_faults};
use faxsim::internals::record::Annotation;
use faxsim::internals::scenario::Arrivals;
use faxsim::protocol::Node;
use faxsim::simulation::{self, Direction, FinishedCall, Observer, TraceEvent};
use faxsim::units::{Span, Time};

#[derive(Default)]
struct Trace {
    /// The parts that are down at the end of each instant at which that changes.
    down: BTreeMap<Time, Vec<Part>>,
    trunk: Option<TrunkId>,
    /// Each with its trunk and its end.
    calls: Vec<(FinishedCall, Option<TrunkId>, Time)>,
    offered: BTreeMap<JobId, (u32, Time)>,
    messages_from_failed_clients: u32,
}

impl Trace {
    fn down_at(&self, time: Time) -> &[Part] {
        self.down.range(..=time).next_back().map_or(&[], |(_, parts)| parts)
    }

    fn on_change(&mut self, now: Time, part: Part, is_up: bool) {
        let mut down = self.down_at(now).to_vec();
        down.retain(|other| *other != part);
        down.extend((!is_up).then_some(part));
        self.down.insert(now, down);
    }

    /// Returns each set of parts that is down for some time between `from` and `until`.
    fn states(&self, from: Time, until: Time) -> Vec<&[Part]> {
        let later = self.down.range(from..until).map(|(_, parts)| &parts[..]);
        later.chain((from < until).then(|| self.down_at(from))).collect()
    }
}

impl Observer for Trace {
    fn see(&mut self, now: Time, event: &TraceEvent) {
        match *event {
            TraceEvent::FaultBegins { part, .. } => self.on_change(now, part, false),
            TraceEvent::Repaired { part, .. } => self.on_change(now, part, true),
            TraceEvent::Paused(server) => self.on_change(now, Part::Server(server), false),
            TraceEvent::Resumed(server) => self.on_change(now, Part::Server(server), true),
            TraceEvent::CallOver(call) => self.calls.push((call, self.trunk.take(), now)),
            TraceEvent::Offered { job, source, .. } => _ = self.offered.insert(job, (source, now)),
            TraceEvent::Departure(departure) => {
                if let Node::Client(client) = departure.from {
                    self.messages_from_failed_clients +=
                        u32::from(self.down_at(now).contains(&Part::Client(client)));
                }
            }
            _ => {}
        }
    }

    fn annotate(&mut self, _: Time, annotation: &Annotation) {
        if let Annotation::CallSummary { trunk, .. } = *annotation {
            self.trunk = trunk;
        }
    }
}

fn reachable_lans(outline: &Outline, from: LanId, down: &[Part]) -> Vec<LanId> {
    let mut reached = Vec::new();
    let mut frontier = vec![from];
    while let Some(lan) = frontier.pop() {
        if reached.contains(&lan) || down.contains(&Part::Lan(lan)) {
            continue;
        }
        reached.push(lan);
        for (index, bridge) in outline.bridges.iter().enumerate() {
            if bridge.joins.contains(&lan) && !down.contains(&Part::Bridge(index.into())) {
                frontier.extend(&bridge.joins);
            }
        }
    }
    reached
}

/// Returns whether the list `keys[key]` has `name`, or is absent.
fn permits(keys: &toml::Value, key: &str, name: &str) -> bool {
    keys.get(key).is_none_or(|list| list.as_array().unwrap().contains(&name.into()))
}

#[test]
fn failed_clients_change_no_other_traffic() {
    let mut not_submitted = 0;
    let mut postponed = 0;
    for seed in 0..quick_or_full(40, 500) {
        let mut site = Site::with_offices(seed);
        site.0.remove("warm-up");
        let scenario = site.load().unwrap().scenario;
        // The next fax of a circulation or a finite population waits for the end of the last.
        if scenario
            .traffic
            .iter()
            .any(|traffic| matches!(traffic.arrivals, Arrivals::Sources { .. }))
            || Outline::of(&scenario).traffic.iter().any(|traffic| traffic.circulates)
        {
            continue;
        }
        let intact = without_faults(&scenario);
        let mut usual = Trace::default();
        let mut actual = Trace::default();
        simulation::run(&intact, &mut usual, &mut |_| true).unwrap();
        let results =
            simulation::run(&scenario, &mut actual, &mut |_| true).unwrap().results(&scenario);
        let withheld = metric(&results, "not_submitted") as u64;
        assert_eq!(
            actual.offered.len() as u64 + withheld,
            usual.offered.len() as u64,
            "site {seed}"
        );
        not_submitted += withheld;
        for (job, &(source, time)) in &actual.offered {
            assert_eq!(source, usual.offered[job].0, "site {seed}");
            if time != usual.offered[job].1 {
                let is_scheduled =
                    matches!(scenario.traffic[source as usize].arrivals, Arrivals::At { .. });
                assert!(is_scheduled && actual.down.contains_key(&time), "site {seed}: {job:?}");
                postponed += 1;
            }
        }
    }
    assert!(not_submitted > 0 && postponed > 0);
}

mod experiments {
    use super::*;

    #[test]
    fn calls_use_only_the_trunks_numbers_and_lines_that_they_may() {
        let mut calls_in_network_outages = 0;
        let mut timeouts = 0;
        for seed in experiment_seeds(0..quick_or_full(25, 1_500)) {
            let site = Site::with_offices(seed);
            let scenario = site.load().unwrap().scenario;
            let mut trace = Trace::default();
            simulation::run(&scenario, &mut trace, &mut |_| true).unwrap();
            assert_eq!(trace.messages_from_failed_clients, 0, "site {seed}");
            let outline = Outline::of(&scenario);
            for &(call, trunk, end) in &trace.calls {
                let server = &outline.servers[call.server.index()];
                let mut path = Vec::from_iter(trunk.map(|trunk| ("trunks", Part::Trunk(trunk))));
                if call.direction == Direction::Outgoing {
                    let dials = trace.calls.iter().filter(|(other, _, until)| {
                        (other.server, other.direction) == (call.server, call.direction)
                            && (other.dialled..*until).contains(&call.dialled)
                    });
                    assert!(
                        dials.count() as u32 + server.incoming_only <= server.lines,
                        "site {seed}: {call:?}"
                    );
                } else if !outline.traffic[trace.offered[&call.job].0 as usize].has_other_numbers {
                    let client =
                        scenario.clients[call.client.index()].name.trim_end_matches(['1', '2']);
                    let number = site.0["clients"][client]["number"].as_str().unwrap();
                    for (kind, part) in &path {
                        assert!(
                            permits(&site.0[*kind][part.owner(&scenario)], "numbers", number),
                            "site {seed}: {call:?}"
                        );
                    }
                    path.extend(
                        (number == "number-a").then_some(("load-balancers", Part::Balancer(0))),
                    );
                }
                let is_timeout = call.direction == Direction::Outgoing
                    && call.answered.is_none()
                    && call.dialled < end
                    && path.iter().any(|(_, part)| trace.down_at(call.dialled).contains(part));
                assert!(
                    !is_timeout || end.since(call.dialled) <= Span::from_secs(32),
                    "site {seed}: {call:?}"
                );
                timeouts += u32::from(is_timeout);
                for down in trace.states(call.dialled, end) {
                    let lans = reachable_lans(&outline, server.lan, down);
                    for (kind, part) in &path {
                        let keys = &site.0[*kind][part.owner(&scenario)];
                        let is_reached =
                            lans.iter().any(|lan| permits(keys, "lan", &outline.lans[lan.index()]));
                        assert!(
                            is_reached && (is_timeout || !down.contains(part)),
                            "site {seed}: {call:?} until {end:?} uses {part:?} despite {down:?}"
                        );
                        calls_in_network_outages += u32::from(
                            down.iter().any(|part| matches!(part, Part::Lan(_) | Part::Bridge(_))),
                        );
                    }
                }
            }
        }
        assert!(calls_in_network_outages > 0 && timeouts > 0);
    }
}
