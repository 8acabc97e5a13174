//! Parts that are assumed to be redundant, and sites that pass with them.

use std::fs;

use serde_json::{Value, json};

use crate::cli::TestDir;
use crate::support::repository;
use crate::support::size::quick_or_full;

const SITE: &str = "policy = 'conventional'\nlength = '3 h'\nservers.fax = { count = 2, lines = 4 }\n\
    traffic = [{ rate = '20 /h' }]\n";

fn analyse(dir: &TestDir, options: &str) -> Value {
    dir.faxsim(&format!("failover office.toml --json --replications 2{options}")).json()
}

fn is_tried(output: &Value, part: &str) -> bool {
    output["failures"].as_array().unwrap().iter().any(|failure| failure["parts"] == json!([part]))
}

#[test]
fn assumed_parts_fail_only_on_request_or_with_their_domain() {
    let dir = TestDir::new(&format!(
        "{SITE}assume-redundant = ['fax.disk']\nfailure-domains.room.parts = ['lan']"
    ));
    let output = analyse(&dir, "");
    assert_eq!(output["assumed_redundant"], json!(["fax1.disk", "fax2.disk", "lan"]));
    assert_eq!(
        ["fax1", "fax1.disk", "lan"].map(|part| is_tried(&output, part)),
        [true, false, false]
    );
    assert_eq!(output["single_points"], json!(["room"]));
    let output = analyse(&dir, " --part lan");
    assert_eq!(output["single_points"], json!(["lan"]));
    assert_eq!(output["assumed_redundant"], json!(["fax1.disk", "fax2.disk"]));
    dir.faxsim("explain office.toml --diagram site.svg").expect_success();
    assert_eq!(fs::read_to_string(dir.path("site.svg")).unwrap().matches("redundant<").count(), 2);
}

#[test]
fn only_the_default_lan_is_assumed() {
    assert!(!is_tried(&analyse(&TestDir::new(SITE), " --set lan.efficiency=0.5"), "lan"));
    assert!(!is_tried(&analyse(&TestDir::new(&format!("{SITE}[lans.lan]")), ""), "lan"));
    assert!(is_tried(&analyse(&TestDir::new(&format!("{SITE}[lans.office]")), ""), "office"));
}

#[test]
fn invalid_assumptions_are_rejected() {
    for (parts, message) in [
        ("'fax.line'", "office.toml:5:21"),
        ("'fx1'", "office.toml:5:21"),
        ("'fax', 'fax.modem', 'fax.disk'", "--part"),
    ] {
        let dir = TestDir::new(&format!("{SITE}assume-redundant = [{parts}]"));
        let stderr = dir.faxsim("failover office.toml").expect_error(2);
        assert!(stderr.contains(message), "{stderr}");
    }
}

#[test]
fn the_keys_are_still_valid_names_of_parts() {
    for name in ["assume-redundant", "failover-time", "health-check", "reroute-time"] {
        let dir = TestDir::new(&format!("[servers.{name}]"));
        let text =
            dir.faxsim(&format!("explain office.toml --set {name}.lines=77")).expect_success();
        assert!(text.contains("lines = 77"), "{text}");
    }
}

#[test]
#[ignore = "simulates whole searches"]
fn standalone_servers_in_two_data_centres_pass_with_a_service_check() {
    let dir = TestDir::new(
        &fs::read_to_string(repository().join("scenarios/two-data-centres.toml")).unwrap(),
    );
    let command = "failover office.toml --set north.lines=20 --set south.lines=20 \
        --set sip-north.channels=40 --set sip-south.channels=40";
    let parts = quick_or_full("--part north1.modem", "");
    let text =
        dir.faxsim(&format!("{command} --set health-check=service {parts}")).expect_success();
    assert!(text.contains("not tested: campus and the load balancer main."), "{text}");
    assert_eq!(dir.faxsim(&format!("{command} --part north1.modem")).code, 1);
}
