//! Prints notes to standard error before a run, about behaviour that the user may not expect.

use crate::analysis::experiment::lan_load::lan_loads;
use crate::analysis::policies::queue_warning;
use crate::base::units::Time;
use crate::cli::output::{screen, skipped_rows};
use crate::scenario::{Arrivals, Scenario, ServerBehaviour};

pub(super) fn print(scenario: &Scenario) {
    note_skipped_input(scenario);
    if let Some(warning) = queue_warning(scenario, [scenario.policy]) {
        screen::print_message(&format!("note: {warning}"));
    }
    if let Some(note) = Scenario::ignored_keys_note(&[scenario]) {
        screen::print_message(&format!("note: {note}"));
    }
    note_missing_single_numbers(scenario);
    note_monitoring_cost(scenario);
    note_overloaded_lans(scenario);
}

/// Warns if servers are told to batch faxes or hold numbers, but no remote machine is a single
/// number. A profile sets these keys among others, and gets no warning.
fn note_missing_single_numbers(scenario: &Scenario) {
    let mut behaviours = (0..scenario.servers.len()).map(|it| scenario.behaviour_of(it.into()));
    if behaviours.any(ServerBehaviour::groups_by_number_without_profile)
        && scenario.facsimiles.iter().all(|facsimile| facsimile.lines > 1)
    {
        screen::print_message(
            "note: `faxes-per-call` and `hold-number-during-retry` have no effect, because no remote fax machine has `lines = 1`",
        );
    }
}

/// Warns about LANs whose load exceeds their capacity. The backlog on such a LAN grows throughout
/// the run.
fn note_overloaded_lans(scenario: &Scenario) {
    let loads = lan_loads(scenario);
    let overloaded: Vec<_> =
        scenario.lans.iter().zip(loads).filter(|(_, load)| *load > 1.0).collect();
    let Some((lan, load)) = overloaded.iter().max_by(|a, b| a.1.total_cmp(&b.1)) else {
        return;
    };
    let others_suffix = match overloaded.len() - 1 {
        0 => String::new(),
        1 => " (1 other LAN is overloaded too)".to_owned(),
        others => format!(" ({others} other LANs are overloaded too)"),
    };
    screen::print_message(&format!(
        "note: faxes need {load:.1} times the capacity of {}{others_suffix}, so the backlog at the clients keeps growing",
        lan.name
    ));
}

/// Up to this many servers can all monitor each other without a note about the cost.
const MAX_FULL_MESH_SERVERS: usize = 500;

/// Suggests the scenario key `neighbours`, which limits each server's peers, if many servers all
/// monitor each other.
fn note_monitoring_cost(scenario: &Scenario) {
    let server_count = scenario.servers.len();
    let policy = scenario.policy_named(scenario.policy);
    let monitors_peers = policy.is_some_and(|policy| policy.assumptions().watches_peers);
    let has_peer_limit = scenario.neighbours.is_some()
        || scenario.servers.iter().any(|server| server.peers.is_some());
    if server_count > MAX_FULL_MESH_SERVERS && monitors_peers && !has_peer_limit {
        screen::print_message(&format!(
            "note: each of the {server_count} servers monitors all the others; with `neighbours = 8` each monitors eight, and the run \
             takes less time and memory"
        ));
    }
}

/// Reports call log rows that are not replayed.
fn note_skipped_input(scenario: &Scenario) {
    let end = Time::ZERO + scenario.length;
    for traffic in &scenario.traffic {
        let Arrivals::Log(replay) = &traffic.arrivals else { continue };
        let row_count = replay.rows.len();
        let late_count = replay.rows.iter().filter(|row| row.at > end).count();
        // If all rows are late, the scenario's caveats name this traffic.
        if traffic.active && (1..row_count).contains(&late_count) {
            screen::print_message(&format!(
                "note: {}: the run ends before {late_count} of the {row_count} faxes in its log; remove `length` to replay them all",
                traffic.name
            ));
        }
        if replay.left_out.is_empty() {
            continue;
        }
        let summary = skipped_rows::summarize(&replay.left_out);
        screen::print_message(&format!("note: {}: skipped in its log: {summary}", traffic.name));
    }
}
