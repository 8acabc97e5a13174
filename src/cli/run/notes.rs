//! What is said before a run, on standard error as far as that can be written: what the user may not expect.

use std::io::{self, Write};

use crate::cli::{left_out, queues};
use crate::experiment::lan_load::lan_loads;
use crate::scenario::{Arrivals, Scenario};
use crate::units::Time;

pub(super) fn say(scenario: &Scenario) {
    what_is_left_out(scenario);
    if let Some(word) = queues::none_is_joined(scenario, [scenario.rules]) {
        let _ = writeln!(io::stderr(), "note: {word}");
    }
    who_watches_whom(scenario);
    what_piles_up(scenario);
}

/// LANs that get more documents than they carry: the longer such a run lasts, the more wait.
fn what_piles_up(scenario: &Scenario) {
    let loads = lan_loads(scenario);
    let full: Vec<_> = scenario.lans.iter().zip(loads).filter(|(_, load)| *load > 1.0).collect();
    let Some((lan, load)) = full.iter().max_by(|one, other| one.1.total_cmp(&other.1)) else {
        return;
    };
    let others = match full.len() - 1 {
        0 => String::new(),
        1 => " (1 other LAN is overloaded too)".to_owned(),
        others => format!(" ({others} other LANs are overloaded too)"),
    };
    let _ = writeln!(
        io::stderr(),
        "note: faxes need {load:.1} times the capacity of {}{others}, so the backlog at the clients keeps growing",
        lan.name
    );
}

/// Servers that watch each other without a word on what that costs.
const FEW: usize = 500;

/// What makes a run of many servers cheaper.
fn who_watches_whom(scenario: &Scenario) {
    let servers = scenario.servers.len();
    let rules = scenario.rules_of(scenario.rules);
    let watch_all = rules.is_some_and(|rules| rules.assumptions().watches_peers);
    let is_said = scenario.neighbours.is_some()
        || scenario.servers.iter().any(|server| server.peers.is_some());
    if servers > FEW && watch_all && !is_said {
        let _ = writeln!(
            io::stderr(),
            "note: each of the {servers} servers monitors all the others; with `neighbours = 8` each monitors eight, and the run \
             takes less time and memory"
        );
    }
}

/// Which rows of logs are not replayed, and what comes too late for this run.
fn what_is_left_out(scenario: &Scenario) {
    let end = Time::ZERO + scenario.length;
    let faults = scenario.faults.iter().filter(|fault| fault.active);
    let faults = faults.filter_map(|fault| Some((&fault.name, fault.when.earliest()?)));
    let drains = scenario.drains.iter().filter(|drain| drain.active);
    let drains = drains.map(|drain| (&drain.name, drain.at));
    let disturbances = scenario.disturbances.iter().filter(|disturbance| disturbance.active);
    let disturbances = disturbances.map(|disturbance| (&disturbance.name, disturbance.at));
    let traffic = scenario.traffic.iter().filter(|traffic| traffic.active);
    let traffic = traffic.filter_map(|traffic| Some((&traffic.name, traffic.arrivals.first()?)));
    let all = faults.chain(drains).chain(disturbances).chain(traffic);
    let late = all.filter(|(_, at)| *at > end);
    let late: Vec<_> = late.map(|(name, _)| name.as_str()).collect();
    if !late.is_empty() {
        let _ =
            writeln!(io::stderr(), "note: the run ends before the start of {}", late.join(", "));
    }
    for traffic in &scenario.traffic {
        let Arrivals::Log(replay) = &traffic.arrivals else { continue };
        let (all, late) =
            (replay.rows.len(), replay.rows.iter().filter(|row| row.at > end).count());
        if traffic.active && (1..all).contains(&late) {
            let _ = writeln!(
                io::stderr(),
                "note: {}: the run ends before {late} of the {all} faxes in its log; remove `length` to replay them all",
                traffic.name
            );
        }
        if replay.left_out.is_empty() {
            continue;
        }
        let rows = left_out::words(&replay.left_out);
        let _ = writeln!(io::stderr(), "note: {}: skipped in its log: {rows}", traffic.name);
    }
}
