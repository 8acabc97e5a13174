//! When a LAN counts as congested, and what the policies then send over the PSTN.

use std::fs;

use faxsim::record::Results;
use faxsim::scenario::{self, Overrides};

use crate::simulation::redundancy::{metric, run_with};
use crate::support::repository;

fn run(text: &str, settings: &[&str]) -> Results {
    run_with(text, settings, &mut ())
}

fn count(results: &Results, name: &str) -> u64 {
    metric(results, name) as u64
}

/// The first server's disk is short from the start, and no fax arrives until the LAN's state is known.
const SHORT_OF_DISK: &str = "equipment = '1993'\n\
    policy = 'patent'\nlength = '1 h'\n[lans.office]\n\
    [servers.small]\nlines = 3\ndisk = '1 MiB'\nlow-water = '1020 KiB'\n[servers.large]\nlines = 3\n\
    [clients.desk]\nserver = 'small'\n[documents.letter]\npages = ['itu1']\ncount = 3\n\
    [[traffic]]\nto = 'desk'\nat = '1 min'";

/// Returns whether the fax leaves a LAN of `bits_per_second` on which a transfer would get `remaining`.
fn uses_pstn(bits_per_second: f64, remaining: f64, thresholds: &[&str]) -> bool {
    let rate = format!("office.rate={bits_per_second} bit/s");
    let load = format!("office.other-traffic={}", 1.0 - remaining / (0.92 * bits_per_second));
    let results = run(SHORT_OF_DISK, &[&[rate.as_str(), load.as_str()], thresholds].concat());
    assert_eq!(count(&results, "takeovers"), 1, "{rate}, {load}");
    count(&results, "takeovers.pstn") > 0
}

#[test]
fn default_threshold_is_2_percent_of_the_rate_but_at_most_200_kbit_per_second() {
    for rate in [250e3, 2e6, 10e6, 16e6, 100e6, 1e9, 40e9] {
        let threshold = f64::min(0.02 * rate, 200e3);
        assert!(uses_pstn(rate, 0.95 * threshold, &[]), "{rate}");
        assert!(!uses_pstn(rate, 1.05 * threshold, &[]), "{rate}");
    }
}

#[test]
fn stated_threshold_is_a_bit_rate_or_a_fraction_or_never() {
    for rate in [250e3, 10e6, 1e9] {
        for (setting, threshold) in [
            ("office.congested-below=30 kbit/s", 30e3),
            ("office.clear-above=100 kbit/s", 40e3),
            ("office.congested-below=0.03", 0.03 * rate),
            ("office.clear-above=0.1", 0.02 * rate),
        ] {
            assert!(uses_pstn(rate, 0.95 * threshold, &[setting]), "{rate}, {setting}");
            assert!(!uses_pstn(rate, 1.05 * threshold, &[setting]), "{rate}, {setting}");
        }
        for never in ["office.congested-below=0", "office.congested-below=0 bit/s"] {
            assert!(!uses_pstn(rate, 2e3, &[never]), "{rate}, {never}");
        }
    }
}

#[test]
fn impossible_threshold_is_reported_at_the_key_that_the_file_states() {
    for (line, expected) in [
        ("congested-below = '11 Mbit/s'", "`congested-below` (11 Mbit/s) must not exceed"),
        ("congested-below = '6 Mbit/s'", "`clear-above` (15 Mbit/s) must not exceed"),
        ("congested-below = 0.06", "`clear-above` (0.05) must be greater"),
        ("congested-below = 2", "or a bit rate"),
    ] {
        let text = format!("equipment = '1993'\n[servers.fax]\n[lans.office]\n{line}");
        let error = scenario::parse("site.toml", &text, &Overrides::default()).err().unwrap();
        let message = error.to_string();
        assert!(message.starts_with("site.toml:4:19: ") && message.contains(expected), "{message}");
    }
}

#[test]
fn pstn_is_the_faster_way_in_the_patents_examples() {
    for name in ["embodiment-4", "claim-5"] {
        let path = repository().join(format!("scenarios/patent/{name}.toml"));
        let text = fs::read_to_string(path).unwrap();
        let by_pstn = run(&text, &[]);
        let by_lan = run(&text, &["lan11.congested-below=0", "lan12.congested-below=0"]);
        assert_eq!([&by_pstn, &by_lan].map(|it| count(it, "takeovers.pstn")), [1, 0], "{name}");
        let times = [&by_pstn, &by_lan].map(|it| metric(it, "incoming.stored_time.max"));
        assert!(times[0] < 0.75 * times[1], "{name}: {times:?}");
    }
}

/// The LAN is always congested, and the first server's lines are often all busy.
#[test]
fn hardened_phones_no_fax_to_a_peer_for_lack_of_a_line() {
    let text = "policy = 'hardened'\nlength = '3 h'\n\
        [lans.office]\nrate = '1 Gbit/s'\nother-traffic = 0.91\ncongested-below = 0.1\nclear-above = 0.2\n\
        [servers.fax]\ncount = 3\nlines = 4\ndisk = '10 GiB'\n[[traffic]]\nfrom = 'clients1'\nrate = '300 /h'";
    let results = run(text, &[]);
    assert!(count(&results, "takeovers.line") > 0);
    assert_eq!(count(&results, "takeovers.pstn"), 0);
    assert_eq!(count(&results, "undelivered"), 0);
}
