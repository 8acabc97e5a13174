//! Tests the findings behind the headings of a run's page: the main delay, and the time within which
//! faxes were delivered.

use std::fs;

use serde_json::Value as Json;

use super::{numbers, observe};
use crate::cli::{OFFICE, TestDir};
use crate::support::repository;

fn folder_with(scenario: &str) -> TestDir {
    TestDir::new(&fs::read_to_string(repository().join(scenario)).unwrap())
}

/// Returns the parts whose outages have delayed a fax.
fn delaying_parts(run: &Json) -> Vec<&Json> {
    let outages = run["outages"].as_array().unwrap().iter();
    outages.filter(|outage| outage["total_delay_s"] != 0.0).map(|outage| &outage["part"]).collect()
}

#[test]
fn outage_that_delays_faxes_is_the_main_delay() {
    for (scenario, part) in [
        ("tests/scenarios/hardened/dead-unit.toml", "server14.modem"),
        ("tests/scenarios/hardened/half-the-lines.toml", "server14.line"),
    ] {
        let run = observe(&folder_with(scenario), "office.toml");
        assert_eq!(run["main_delay"], "down", "{scenario}");
        assert_eq!(delaying_parts(&run), [part], "{scenario}");
    }
}

#[test]
fn main_delay_is_the_wait_that_the_scenario_is_about() {
    let slow_peer = "--set server16.diagnosis-time=100s --set settings.patent.answer-time=200s";
    for (scenario, options, expected) in [
        ("scenarios/patent/claim-1.toml", slow_peer, Some("peers")),
        ("scenarios/services/deferred.toml", "", Some("later")),
        ("tests/scenarios/services/print-full.toml", "", Some("disk")),
        ("tests/scenarios/systems/shared-queue-store-lost.toml", "", None),
        ("scenarios/office-1993.toml", "", Some("caller")),
    ] {
        let run = observe(&folder_with(scenario), &format!("office.toml {options}"));
        assert_eq!(run["main_delay"].as_str(), expected, "{scenario}");
    }
    for (options, expected) in [
        ("--set server14.imaging-rate=5kbit/s --set server15.imaging-rate=5kbit/s", "coding"),
        ("--policy conventional", "line"),
    ] {
        let run = observe(&TestDir::new(OFFICE), &format!("office.toml {options}"));
        assert_eq!(run["main_delay"], expected, "{options}");
    }
}

#[test]
fn a_heading_has_the_share_of_faxes_that_the_metric_has() {
    let dir = folder_with("scenarios/office-1993.toml");
    let run = observe(&dir, "office.toml --report page");
    let percentage = (100.0 * run["metrics"]["within(5 min)"].as_f64().unwrap()).round();
    let page = fs::read_to_string(dir.path("page/index.html")).unwrap();
    let headings = page.split("<h2>").skip(1).filter_map(|rest| rest.split("</h2>").next());
    let figures: Vec<_> = headings.map(numbers).collect();
    assert!(figures.contains(&vec![percentage, 5.0]), "{percentage}: {figures:?}");
}
