//! The keys of the servers that apply to the one queue of `shared-queue` and `ideal-pool`.

use crate::simulation::redundancy::{metric, run_with};

/// Offers 3.5 erlangs to four lines, with no delays but the calls.
const SITE: &str = "length = '100 h'\nsetup-time = '0 s'\nlans.lan.ideal = true\n\
    [servers.s]\ncount = 2\nlines = 2\nimaging-rate = '1000 Gbit/s'\ndiagnosis-time = '0 s'\n\
    [facsimiles.far]\nlines = 99\nbusy = 0\n\
    [documents.call]\npages = ['itu1']\nholding-time = { exponential = '1 min' }\n\
    [[traffic]]\nrate = '3.5 /min'\n";

/// Returns the probability that an M/M/c/K system is full, from its balance equations.
fn probability_of_full_system(lines: u32, places: u32, erlangs: f64) -> f64 {
    let mut weight = 1.0;
    let mut total = 1.0;
    for faxes in 1..=lines + places {
        weight *= erlangs / f64::from(faxes.min(lines));
        total += weight;
    }
    weight / total
}

#[test]
fn the_queue_holds_the_sum_of_the_waiting_rooms() {
    for policy in ["policy=shared-queue", "policy=ideal-pool"] {
        for (first, second) in [(0, 0), (1, 2)] {
            let rooms = [format!("s1.waiting-room={first}"), format!("s2.waiting-room={second}")];
            let results = run_with(SITE, &[policy, &rooms[0], &rooms[1]], &mut ());
            let blocked = metric(&results, "blocked");
            let exact = probability_of_full_system(4, first + second, 3.5);
            // One place more or less changes the probability by at least 0.02.
            assert!((blocked - exact).abs() < 0.01, "{policy} {rooms:?}: {blocked}, not {exact}");
        }
    }
}

#[test]
fn one_unlimited_waiting_room_makes_the_queue_unlimited() {
    for policy in ["policy=shared-queue", "policy=ideal-pool"] {
        let results = run_with(SITE, &[policy, "s1.waiting-room=0", "length=\"3 h\""], &mut ());
        assert!(metric(&results, "blocked").abs() < 1e-9, "{policy}");
    }
}

/// A bulk fax finds its number busy, and is due again while a younger one waits for the only line.
#[test]
fn a_failed_call_moves_a_bulk_fax_behind_younger_ones() {
    let site = "length = '45 min'\n\
        [servers.s]\nlines = 1\ndials = 2\nredial-after-busy = '5 min'\n\
        [facsimiles.engaged]\nbusy = 1\n[facsimiles.far]\nlines = 9\nbusy = 0\n\
        [documents.long]\npages = ['itu1']\nholding-time = '30 min'\n\
        [[traffic]]\nto = 'engaged'\npriority = 200\nat = '1 min'\n\
        [[traffic]]\nto = 'far'\npriority = 200\nat = ['3 min', '4 min']\n";
    for policy in ["policy=conventional", "policy=shared-queue", "policy=ideal-pool"] {
        // Unless it falls behind, the first fax has had its last call when the run ends.
        for (changes_priority, unfinished) in [(false, 1.0), (true, 2.0)] {
            let key = format!("s.retry-changes-priority={changes_priority}");
            let results = run_with(site, &[policy, &key], &mut ());
            assert!((metric(&results, "in_flight") - unfinished).abs() < 1e-9, "{policy} {key}");
        }
    }
}
