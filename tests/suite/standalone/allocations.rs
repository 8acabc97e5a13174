//! Heap allocation budgets. After warm-up, processing an event almost never allocates, so runs of
//! different lengths allocate about equally often. Start-up allocations grow linearly with the
//! number of servers, or with the number of pairs of servers if every server monitors every other.

#[path = "../support/tiff.rs"]
mod tiff;

use std::fs;

use allocation_counter::measure;
use faxsim::scenario::{self, Overrides};
use faxsim::simulation;

/// A single server with ten lines and steady traffic of short faxes in both directions.
const STEADY_TRAFFIC: &str = r#"
policy = "conventional"
length = "1 h"

[lans.lan]

[servers.server]
lan = "lan"
lines = 10

[clients.pc]
lan = "lan"
server = "server"
read-after = "1 min"

[facsimiles.fax]
lines = 10

[documents.letter]
pages = ["itu1", "itu4"]

[[traffic]]
name = "sent"
from = "pc"
to = "fax"
documents = "letter"
rate = "60 /h"

[[traffic]]
name = "received"
from = "fax"
to = "pc"
documents = "letter"
rate = "60 /h"
"#;

/// Simulates `hours` of steady traffic and returns the number of allocations and of events,
/// start-up included.
fn count_allocations_and_events(hours: u32) -> (u64, u64) {
    let overrides = Overrides { seed: None, set: vec![format!("length={hours} h")] };
    let loaded = scenario::parse("steady.toml", STEADY_TRAFFIC, &overrides)
        .unwrap_or_else(|error| panic!("{error}"));
    let mut events = 0;
    let allocations = measure(|| {
        let run = simulation::run(&loaded.scenario, &mut (), &mut |_| true);
        events = run.expect("the run is not cancelled").events;
    });
    (allocations.count_total, events)
}

#[test]
fn events_do_not_allocate_after_warm_up() {
    let (short_allocations, short_events) = count_allocations_and_events(20);
    let (long_allocations, long_events) = count_allocations_and_events(40);
    let extra_events = long_events - short_events;
    assert!(extra_events > 10_000, "{extra_events} events are too few for a reliable measurement");
    let extra_allocations = long_allocations.saturating_sub(short_allocations);
    println!(
        "{extra_allocations} allocations for {extra_events} events, after {short_allocations}"
    );
    assert!(
        extra_allocations * 100 < extra_events,
        "{extra_allocations} allocations for {extra_events} events"
    );
}

/// Simulates the first second of a run with `servers` servers. `policy_toml` is the part of the
/// scenario that selects the policy. Returns `[allocations, total bytes, peak bytes]`.
fn startup_allocations(policy_toml: &str, servers: u32) -> [u64; 3] {
    let text = format!(
        "{policy_toml}\nlength = \"1 s\"\nservers.s.count = {servers}\nclients.pc.count = {servers}\n[[traffic]]\nat = \"0 s\"\n"
    );
    let loaded = scenario::parse("start.toml", &text, &Overrides::default())
        .unwrap_or_else(|error| panic!("{error}"));
    let allocations = measure(|| {
        simulation::run(&loaded.scenario, &mut (), &mut |_| true)
            .expect("the run is not cancelled");
    });
    [allocations.count_total, allocations.bytes_total, allocations.bytes_max]
}

#[test]
fn startup_allocations_grow_linearly_with_server_count() {
    // With `neighbours = 8`, each server monitors eight peers instead of all of them.
    for policy_toml in ["policy = \"conventional\"", "policy = \"hardened\"\nneighbours = 8"] {
        let small = startup_allocations(policy_toml, 100);
        let large = startup_allocations(policy_toml, 1_000);
        // Ten times the servers may cost at most 15 times as much.
        let is_bounded = small.iter().zip(&large).all(|(small, large)| *large <= 15 * small);
        assert!(is_bounded, "{policy_toml}: {small:?} and {large:?}");
    }
}

#[test]
fn startup_allocations_grow_quadratically_with_full_mesh_monitoring() {
    for policy_toml in ["policy = \"hardened\"", "policy = \"ranked\""] {
        let small = startup_allocations(policy_toml, 60);
        let large = startup_allocations(policy_toml, 180);
        // Three times the servers make nine times the pairs, and may cost at most 12 times as much.
        let is_bounded = small.iter().zip(&large).all(|(small, large)| *large <= 12 * small);
        assert!(is_bounded, "{policy_toml}: {small:?} and {large:?}");
        // The peak is below 300 bytes per ordered pair of servers, which is 300 MB for 1,000
        // servers.
        assert!(large[2] < 180 * 180 * 300, "{policy_toml}: {large:?}");
    }
}

#[test]
fn memory_does_not_grow_with_the_pages_of_an_image() {
    const OFFICE: &str = r#"
length = "1 h"
servers.fax = {}
pages.bill.file = "bill.tif"
documents.order.pages = ["bill", "itu1"]
traffic = [{ at = "0 s" }]
"#;
    let folder = tempfile::tempdir().unwrap();
    let office = folder.path().join("office.toml");
    fs::write(&office, OFFICE).unwrap();
    let peak_memory = |pages| {
        // In Group 4, each white line is a single 1.
        let image = tiff::tiff(pages, 400, 1, 4, &[0xFF; 50]);
        fs::write(folder.path().join("bill.tif"), image).unwrap();
        measure(|| drop(scenario::load(&office, &Overrides::default()).unwrap())).bytes_max
    };
    // The first load also builds tables that all later ones share.
    peak_memory(1);
    let bitmap_size = 400 * 216;
    assert!(peak_memory(30) < peak_memory(1) + bitmap_size);
}
