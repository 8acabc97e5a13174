//! Verdicts on sites whose load balancers, clients and carriers can fail.

use serde_json::{Value, json};

use crate::cli::TestDir;
use crate::cli::sizing::{NO_REMEDIES, few_runs};
use crate::support::size::first_if_quick;

const SITE: &str = "policy = 'conventional'\nfailover = true\nlength = '3 h'\n\
    servers.fax = { count = 2, lines = 10, disk = '9 GiB', imaging-rate = '1 Gbit/s' }\n\
    trunks = { sip.channels = 10, backup.channels = 10 }\nload-balancers.main.servers = ['fax']\n\
    clients.desk = { server = 'fax1', number = 'main' }\nfailure-domains.office.parts = ['desk', 'fax1']\n\
    traffic = [{ interval = '2 min' }, { from = 'remote', rate = '60 /h' }]\n";

fn analyse(options: &str) -> Value {
    TestDir::new(SITE).faxsim(&format!("failover office.toml --json --at 01:00 {options}")).json()
}

#[test]
fn a_load_balancer_is_tried_if_it_has_a_place_or_is_named() {
    for (options, is_tried) in [
        ("", false),
        (" --set main.lan=lan", true),
        (" --part main", true),
        (" --set main.lan=lan --set assume-redundant=['main']", false),
    ] {
        let output = analyse(&format!("--replications 2{options}"));
        let has_main = |key: &str| output[key].as_array().unwrap().contains(&json!("main"));
        assert_eq!(
            [has_main("single_points"), has_main("assumed_redundant")],
            [is_tried, !is_tried],
            "{options}"
        );
    }
}

#[test]
fn a_pair_of_load_balancers_is_assumed_to_be_redundant() {
    let site = SITE.replace("count = 2,", "count = 2, lan = 'a',")
        + "lans = { a = {}, b = {} }\nbridges.wan.joins = ['a', 'b']\nload-balancers.main.lan = ['a', 'b']\n";
    let output = TestDir::new(&site).faxsim("failover office.toml --json --replications 2").json();
    assert_eq!(output["assumed_redundant"], json!(["main"]));
    assert!(output["failures"].as_array().unwrap().iter().all(|failure| failure["part"] != "main"));
}

#[test]
fn an_office_without_power_passes_and_its_faxes_are_named() {
    let dir = TestDir::new(SITE);
    let output = dir.faxsim("failover office.toml --part office --at 01:00").expect_success();
    assert_eq!(super::row(&output, "faxes not submitted"), ["30 (office)"]);
    let fault = "faults=[{part='office',at='01:00',repair-after='1h'}]";
    let results = dir.faxsim(&format!("run office.toml --json --set {fault}")).json();
    assert_eq!(results["metrics"]["not_submitted"], 30.0);
}

/// Ten lines send a batch of 20 in two minutes, but need ten minutes for five batches together.
#[test]
fn batches_that_wait_for_the_repair_are_judged_in_its_hour() {
    const BUSY_NEIGHBOUR: &str = "{ from = 'other', interval = '15 s' },";
    for (other_traffic, duration) in first_if_quick(
        2,
        [
            ("", "1h"),
            ("", "5h"),
            ("{ interval = '9 min' },", "3h"),
            (BUSY_NEIGHBOUR, "4h"),
            (BUSY_NEIGHBOUR, "5h"),
        ],
    ) {
        for (times, passes) in
            [("'01:05'", true), ("'01:05', '01:15', '01:25', '01:35', '01:45'", false)]
        {
            let site = SITE.replace("'3 h'", "'6 h'").replace(
                "{ interval = '2 min' },",
                &format!("{other_traffic} {{ from = 'desk', at = [{times}], batch = 20 }},"),
            ) + "clients.other = { server = 'fax2', number = 'main' }\n\
                 targets = 'outgoing.within(6 min) >= 0.95'\n\
                 documents.letter = { pages = ['itu1'], holding-time = '1 min' }\n";
            let command = format!(
                "failover office.toml --part desk --at 01:00 --for {duration} --json {NO_REMEDIES}"
            );
            let output = TestDir::new(&site).faxsim(&command).json();
            assert_eq!(
                output["failures"][0]["verdict"] == output["baseline"]["verdict"],
                passes,
                "{site}{output:#}"
            );
        }
    }
}

#[test]
fn a_miss_after_the_repair_is_explained() {
    let batches = "{ at = ['01:05', '01:25', '01:45'], batch = 60 }";
    let dir = TestDir::new(
        &(SITE.replace("{ interval = '2 min' }", batches)
            + "documents.letter = { pages = ['itu1'], holding-time = '1 min' }\n"),
    );
    let output =
        dir.faxsim(&format!("failover office.toml --part desk --at 01:00 {}", few_runs(10)));
    assert!(output.stdout.contains("missed after the repair"), "{}", output.stdout);
}

#[test]
fn plan_names_the_key_that_stands_in_the_way() {
    let dir = TestDir::new(SITE);
    let unlisted = dir.faxsim("plan office.toml --set sip.numbers=[] --set backup.numbers=[]");
    assert!(unlisted.stdout.contains("`numbers`"), "{}", unlisted.stdout);
    let silent = dir.faxsim(
        "plan office.toml --target outgoing.within(5min)>=0.95 --set backup.numbers=[] --set sip.health-check-delay=30min \
         --set faults=[{part='sip',at='01:00',repair-after='1h',hangs=true}]",
    );
    assert!(
        silent.stdout.contains("sip.health-check-delay="),
        "{}{}",
        silent.stdout,
        silent.stderr
    );
    let reserved = dir.faxsim("run office.toml --set fax1.incoming-only=10");
    assert!(reserved.stderr.contains("`incoming-only`"), "{}", reserved.stderr);
}

#[test]
fn a_verdict_says_if_numbers_move_between_trunks() {
    let moved = analyse("--part sip --replications 2");
    assert_eq!(
        moved["failures"][0]["moved_numbers"],
        json!([{ "number": "main", "trunk": "backup" }])
    );
    assert_eq!(moved["single_points"], json!([]));
    let fixed = analyse("--part sip --set backup.numbers=[] --replications 2");
    assert_eq!(
        (&fixed["failures"][0]["moved_numbers"], &fixed["single_points"]),
        (&json!([]), &json!(["sip"]))
    );
    let dir = TestDir::new(SITE).with_details();
    for (command, relies) in [
        ("failover office.toml --part sip", true),
        ("failover office.toml --part backup", false),
        ("plan office.toml --set faults=[{part='sip',at='01:00'}]", true),
    ] {
        let output = dir.faxsim(&format!("{command} --replications 2"));
        assert_eq!(output.stdout.contains("main over backup"), relies, "{}", output.stdout);
    }
}

#[test]
fn a_trunk_with_a_health_check_fails_silently() {
    assert_eq!(analyse(&format!("--part sip {NO_REMEDIES}"))["verdict"], "met");
    let silent = analyse(&format!("--part sip {NO_REMEDIES} --set sip.health-check-delay=5min"));
    assert_ne!(silent["verdict"], "met");
    assert!(silent["failures"][0]["replay"].to_string().contains("hangs=true"));
}

#[test]
fn client_chooses_again_when_the_only_lan_returns() {
    let dir = TestDir::new(
        "policy = 'conventional'\nfailover = true\nlength = '1 h'\nlans.lan = {}\nservers.fax.count = 2\n\
         clients.pc.server = 'fax1'\ntraffic = [{ at = '3 min' }]\n\
         faults = [{ part = 'lan', at = '1 min', repair-after = '5 min' }, { part = 'fax1', at = '2 min' }]\n",
    );
    assert_eq!(dir.faxsim("run office.toml --json").json()["faxes"]["delivered"], 1);
}

#[test]
fn numbers_move_to_and_from_direct_lines_only_with_a_remark() {
    let dir = TestDir::new(
        "policy = 'conventional'\nlength = '3 h'\nfailover = true\nhealth-check = 'service'\n\
         servers = { hq.lines = 6, mill.lines = 6 }\ntrunks.bri = { channels = 6, servers = ['hq'] }\n\
         clients.desk.server = 'hq'\ntraffic = [{ from = 'remote', to = 'desk', rate = '30 /h' }]\n",
    );
    let to_lines = json!([{ "number": "hq", "trunk": "mill.lines" }]);
    for (options, moved) in [
        ("--part bri", to_lines.clone()),
        ("--part hq --set mill.standby-for=hq --set mill.switchover-time=1min", to_lines),
        ("--part mill --set desk.server=mill", json!([{ "number": "mill", "trunk": "bri" }])),
    ] {
        let command = format!("failover office.toml --at 01:00 --replications 4 --json {options}");
        let [free, tied] = ["", "--set bri.numbers=['hq']"]
            .map(|more| dir.faxsim(&format!("{command} {more}")).json());
        assert_eq!(free["failures"][0]["moved_numbers"], moved, "{options}");
        assert_eq!(tied["failures"][0]["moved_numbers"], json!([]), "{options}");
        assert_eq!(free["single_points"], json!([]), "{options}");
        assert_ne!(tied["single_points"], json!([]), "{options}");
    }
}
