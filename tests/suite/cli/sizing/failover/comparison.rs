//! Tests `faxsim failover` with several files or policies.

use std::fs;

use serde_json::Value as Json;

use super::row;
use crate::browser;
use crate::cli::sizing::NO_REMEDIES;
use crate::cli::studies::alternatives::two_files;
use crate::cli::{TestDir, file_names};
use crate::support::size::quick_or_full;

const OPTIONS: &str = "--replications 8";

/// Returns a site whose `servers` share one number. Each has enough lines for all calls.
fn site(servers: u32) -> String {
    format!(
        "policy = 'conventional'\nfailover = true\nhealth-check = 'service'\nlength = '3 h'\n\
         servers.s = {{ count = {servers}, lines = 12 }}\n\
         load-balancers.main = {{ servers = ['s'] }}\n\
         clients.pc = {{ server = 's1', number = 'main' }}\n\
         documents.letter = {{ pages = ['itu1'], holding-time = '2 min' }}\n\
         targets = ['calls.incoming.answered >= 90 %']\n\
         [[traffic]]\nfrom = 'remote'\nrate = '60 /h'\nredials = 0\n"
    )
}

fn changes(findings: &Json) -> &Vec<Json> {
    findings["comparisons"][0]["failures"].as_array().unwrap()
}

fn change_of<'j>(findings: &'j Json, part: &str) -> &'j Json {
    let has_part = |change: &&Json| change["parts"].as_array().unwrap().contains(&part.into());
    changes(findings).iter().find(has_part).unwrap_or_else(|| panic!("no failure of {part}"))
}

#[test]
fn file_compared_with_itself_changes_in_no_failure() {
    let dir = two_files(&site(2), &site(2));
    let findings = dir.faxsim(&format!("failover old.toml new.toml {OPTIONS} --json")).json();
    assert!(changes(&findings).len() > 2);
    for change in changes(&findings) {
        assert_eq!(change["change"], "no clear change");
        assert_eq!(change["before"], change["after"]);
        assert_eq!(change["differences"]["undelivered"]["interval"], serde_json::json!([0.0, 0.0]));
    }
}

#[test]
fn regressions_come_first_and_the_last_file_decides_the_exit_code() {
    let dir = two_files(&site(2), &site(1));
    let output = dir.faxsim(&format!("failover old.toml new.toml {OPTIONS} --json"));
    let findings = output.json();
    assert_eq!(output.code, 1);
    assert_eq!(changes(&findings)[0]["change"], "worse");
    assert_eq!(change_of(&findings, "s1")["change"], "worse");
    assert_eq!(change_of(&findings, "s2")["change"], "removed");
    assert_eq!(change_of(&findings, "s2")["after"], Json::Null);
    let text = dir.faxsim(&format!("failover old.toml new.toml {OPTIONS}")).stdout;
    assert!(text.starts_with("old.toml "), "{text}");
    assert_eq!(row(&text, "s1")[0], "worse");

    let output = dir.faxsim(&format!("failover new.toml old.toml {OPTIONS} --json"));
    assert_eq!(output.code, 0);
    assert_eq!(change_of(&output.json(), "s1")["change"], "better");
    assert_eq!(change_of(&output.json(), "s2")["change"], "added");
}

#[test]
fn each_side_has_the_figures_of_its_file_alone() {
    let dir = two_files(&site(1), &site(2));
    let both = dir.faxsim(&format!("failover old.toml new.toml {OPTIONS} --json")).json();
    for (file, side) in [("old.toml", "before"), ("new.toml", "after")] {
        let alone = dir.faxsim(&format!("failover {file} {OPTIONS} {NO_REMEDIES} --json")).json();
        for failure in alone["failures"].as_array().unwrap() {
            let change = change_of(&both, failure["part"].as_str().unwrap());
            for field in ["missed", "late", "lost", "verdict", "targets"] {
                assert_eq!(change[side][field], failure[field], "{file}: {field}");
            }
        }
    }
}

#[test]
fn more_lines_are_worse_at_neither_of_two_peaks() {
    let site = |lines: u32| {
        format!(
            "equipment = '1993'\n\
             policy = 'conventional'\nfailover = true\nlength = '8 h'\n\
             servers.s = {{ count = 2, lines = {lines} }}\n\
             [[traffic]]\nstages = [{{ at = '1 h', rate = '200 /h' }}, {{ at = '2 h', rate = '10 /h' }}]\n\
             [[traffic]]\nfrom = 'remote'\n\
             stages = [{{ at = '5 h', rate = '150 /h' }}, {{ at = '6 h', rate = '10 /h' }}]\n"
        )
    };
    let dir = two_files(&site(3), &site(4));
    let findings = dir.faxsim("failover old.toml new.toml --part s1.modem --json").json();
    assert_eq!(changes(&findings).len(), 3, "two times, and no failure");
    for change in changes(&findings).iter().filter(|change| change["parts"][0] == "s1.modem") {
        assert_eq!(change["before"]["outage_s"], change["after"]["outage_s"]);
        assert_eq!(change["change"], "better");
    }
}

#[test]
fn target_that_is_missed_by_more_is_worse() {
    let old = site(2)
        .replace("lines = 12", "lines = 4")
        .replace("90 %", "99.9 %")
        .replace("redials = 0", "redials = 20");
    let dir = two_files(&old, &old.replace("lines = 4", "lines = 3"));
    let runs = quick_or_full("--replications 20", "");
    let findings =
        dir.faxsim(&format!("failover old.toml new.toml --part s1 {runs} --json")).json();
    let change = change_of(&findings, "s1");
    assert_eq!([&change["before"]["verdict"], &change["after"]["verdict"]], ["missed"; 2]);
    assert_eq!(change["differences"]["undelivered"]["mean"], 0.0);
    assert_eq!(change["change"], "worse");
}

#[test]
fn renamed_servers_are_compared_by_their_worst_failure() {
    let rename = |text: String| {
        text.replace("servers.s", "servers.t").replace("'s", "'t").replace("'tervice", "'service")
    };
    for (servers, is_worse) in [(1, true), (2, false)] {
        let dir = two_files(&site(2), &rename(site(servers)));
        let text = dir.faxsim(&format!("failover old.toml new.toml {OPTIONS}")).stdout;
        assert_eq!(text.starts_with("old.toml "), is_worse, "{text}");
        assert_eq!(text.contains("the worst failure  "), is_worse, "{text}");
    }
}

#[test]
fn backup_trunk_is_better_although_another_failure_is_now_the_worst() {
    let old = format!("trunks.sip.channels = 12\n{}", site(2));
    let dir = two_files(
        &old,
        &format!("trunks.sip.channels = 12\ntrunks.backup.channels = 12\n{}", site(2)),
    );
    let text = dir.faxsim("failover old.toml new.toml").stdout;
    assert!(text.starts_with("new.toml ") && !text.contains("worse"), "{text}");
    assert_eq!(row(&text, "sip")[0], "better");
}

#[test]
fn another_yardstick_makes_no_design_better() {
    let old = site(1)
        .replace("from = 'remote'", "from = 'pc'")
        .replace("calls.incoming.answered", "within(5 min)");
    let new = format!("late-after = '1 d'\n{}", old.replace("5 min", "2 h"));
    let findings = two_files(&old, &new)
        .faxsim(&format!("failover old.toml new.toml {OPTIONS} --json"))
        .json();
    let change = change_of(&findings, "s1");
    assert_ne!(change["before"]["verdict"], change["after"]["verdict"]);
    assert!(changes(&findings).iter().all(|change| change["change"] == "no clear change"));
}

#[test]
fn comparison_can_be_saved_and_sharded() {
    let dir = two_files(&site(1), &site(2));
    let study = format!("failover old.toml new.toml {OPTIONS}");
    let text = dir.faxsim(&format!("{study} --report whole")).stdout;
    assert_eq!(dir.faxsim(&format!("{study} --report whole")).stdout, text);
    for shard in ["1/2", "0/2"] {
        assert_eq!(dir.faxsim(&format!("{study} --out shards --shard {shard}")).code, 0);
    }
    assert_eq!(dir.faxsim("merge shards --report").code, 0);
    for name in ["summary.json", "data/failures.csv", "index.html"] {
        let [whole, shards] = ["whole", "shards"]
            .map(|folder| fs::read_to_string(dir.path(&format!("{folder}/{name}"))).unwrap());
        assert_eq!(whole, shards, "{name}");
    }
    if quick_or_full(false, true) {
        browser::assert_page_is_readable(&dir.path("whole/index.html"));
    }
}

const DEPARTMENTS: &str = "length = '5 h'\nservers.s = { count = 2, lines = 2 }\n\
    clients.pc = { count = 2, server = 's' }\ntraffic = [{ from = 'pc1', rate = '60 /h' }, { from = 'pc2', rate = '10 /h' }]\n";

#[test]
fn policies_and_files_get_the_same_view() {
    let [old, new] =
        ["conventional", "patent"].map(|policy| format!("policy = '{policy}'\n{DEPARTMENTS}"));
    let dir = two_files(&old, &new).with_details();
    let mut views = Vec::new();
    for (folder, subject) in
        [("policies", "old.toml --policy conventional,patent"), ("files", "old.toml new.toml")]
    {
        let text = dir
            .faxsim(&format!(
                "failover {subject} --part s1.modem,s2 {OPTIONS} {NO_REMEDIES} --report {folder}"
            ))
            .stdout;
        let mut view = text.split(':').next().unwrap().to_owned();
        for name in ["data/comparison.csv", "data/comparison-timeline.csv"] {
            view += &fs::read_to_string(dir.path(&format!("{folder}/{name}"))).unwrap();
        }
        views.push(view.replace("old.toml", "conventional").replace("new.toml", "patent"));
    }
    assert!(views[0].starts_with("patent "));
    assert_eq!(views[0], views[1]);
    if quick_or_full(false, true) {
        browser::assert_page_is_readable(&dir.path("policies/index.html"));
    }
}

#[test]
fn answer_has_the_late_faxes_of_plain_runs_in_either_order() {
    let fault = "faults = [{ part = 's1.modem', at = '1 h', repair-after = '1 h' }]";
    let dir = TestDir::new(&format!("{DEPARTMENTS}{fault}")).with_details();
    let plain = dir
        .faxsim(&format!(
            "compare office.toml --policy conventional,patent --metric late {OPTIONS} --json"
        ))
        .json();
    let [alone, shared] = [0, 1].map(|policy| plain["found"][policy]["mean"].as_f64().unwrap());
    for (policies, change) in [("conventional,patent", "better"), ("patent,conventional", "worse")]
    {
        let text = dir
            .faxsim(&format!(
                "failover office.toml --policy {policies} --part s1.modem --at 1h {OPTIONS} {NO_REMEDIES}"
            ))
            .stdout;
        assert!(text.starts_with("patent "), "{text}");
        assert_eq!(row(&text, "s1.modem")[0], change);
        for (shown, expected) in row(&text, "most late faxes").into_iter().zip([shared, alone]) {
            assert!((shown.parse::<f64>().unwrap() - expected).abs() <= 0.5, "{expected}: {text}");
        }
    }
}

#[test]
fn chart_has_the_verdict_and_the_faxes_of_each_policy_alone() {
    let dir = TestDir::new(DEPARTMENTS);
    let study =
        format!("failover office.toml --part s1.modem,s2.disk --at 1h {OPTIONS} {NO_REMEDIES}");
    let policies = ["conventional", "patent", "hardened"];
    dir.faxsim(&format!("{study} --policy {} --report page", policies.join(",")));
    let svg = fs::read_to_string(dir.path("page/charts/ranking.svg")).unwrap();
    let texts: Vec<_> = svg.lines().filter(|line| !line.starts_with(['<', '▲'])).collect();
    for (column, policy) in policies.into_iter().enumerate() {
        let alone = dir.faxsim(&format!("{study} --policy {policy} --json")).json();
        for failure in alone["failures"].as_array().unwrap() {
            let name = failure["part"].as_str().unwrap().to_owned();
            let row = texts.iter().position(|text| *text == name).unwrap();
            let [sign, late, undelivered] = texts[row + 1..].as_chunks().0[column];
            let expected_sign = match failure["verdict"].as_str().unwrap() {
                "met" => "✓",
                "missed" => "✗",
                _ => "?",
            };
            assert_eq!(sign, expected_sign, "{policy}: {name}");
            for (text, field) in [(late, "late"), (undelivered, "undelivered")] {
                let shown: f64 = text.parse().unwrap();
                let total =
                    failure[field].as_f64().unwrap() + alone["baseline"][field].as_f64().unwrap();
                assert!((shown - total).abs() <= 0.5, "{policy}: {name}: {shown} against {total}");
            }
        }
    }
    assert!(file_names(&dir.path("page")).iter().all(|name| !name.contains("-part")));
}

#[test]
fn charts_for_print_are_split_and_leave_no_stale_parts() {
    let dir = two_files(DEPARTMENTS, &DEPARTMENTS.replace("lines = 2", "lines = 3"));
    dir.faxsim(
        "failover old.toml new.toml --pairs --replications 2 --report page --figure-size 85x60",
    );
    assert!(dir.path("page/charts/ranking-part2.svg").exists());
    for name in file_names(&dir.path("page"))
        .iter()
        .filter(|name| name.contains(".svg") && !name.contains("site"))
    {
        let chart = fs::read_to_string(dir.path(&format!("page/{name}"))).unwrap();
        let height = chart.split("height=\"").nth(1).unwrap().split("mm").next().unwrap();
        assert!(height.parse::<f64>().unwrap() <= 60.0, "{name}");
    }
    dir.faxsim("merge page --report");
    assert!(!dir.path("page/charts/ranking-part2.svg").exists());
}

#[test]
fn best_of_three_policies_is_named_in_any_order() {
    let dir = TestDir::new(DEPARTMENTS);
    for (policies, has_best) in [
        ("hardened,conventional,patent", true),
        ("conventional,patent,hardened", true),
        ("conventional,hardened/nearest,hardened", false),
    ] {
        let text = dir
            .faxsim(&format!(
                "failover office.toml --policy {policies} --part s1.disk {OPTIONS} {NO_REMEDIES}"
            ))
            .stdout;
        assert_eq!(text.starts_with("hardened is best"), has_best, "{text}");
    }
}

#[test]
#[ignore = "simulates whole searches"]
fn policy_that_misses_targets_in_the_fewest_failures_is_best() {
    let dir = TestDir::new("").with_details();
    dir.faxsim("new site.toml --example three-departments");
    let text = dir
        .faxsim(&format!(
            "failover site.toml --policy conventional,shared-queue,hardened {OPTIONS}"
        ))
        .stdout;
    let policies = row(&text, "at worst");
    let counts = row(&text, "failures that miss a target").into_iter();
    let misses: Vec<u32> =
        counts.map(|cell| cell.split(' ').next().unwrap().parse().unwrap()).collect();
    assert!(misses.len() == 3 && misses[0] < misses[1].min(misses[2]), "{text}");
    assert!(text.starts_with(&format!("{} ", policies[0])), "{text}");
}

/// Callers who get a busy signal redial, so the loss of a trunk harms no fax but misses the target.
#[test]
fn failure_that_misses_a_target_comes_before_one_that_harms_more_faxes() {
    let dir = TestDir::new(
        "policy = 'conventional'\nlength = '4 h'\nservers.fax = { count = 2, lines = 9 }\n\
         targets = ['calls.incoming.answered >= 99 %']\ntrunks = { sip.channels = 9, spare.channels = 4 }\n\
         clients = { readers.server = 'fax1', senders.server = 'fax2' }\n\
         documents.letter = { pages = ['itu1'], holding-time = '75 s' }\n\
         traffic = [{ from = 'senders', rate = '20 /h' }, { from = 'remote', to = 'readers', rate = '50 /h' }]\n",
    ).with_details();
    let command = &format!("failover office.toml --part fax2,sip --replications 20 {NO_REMEDIES}");
    let text = dir.faxsim(command).stdout;
    assert!(text.find("\nsip ").unwrap() < text.find("\nfax2 ").unwrap(), "{text}");
    let findings: Json =
        serde_json::from_str(&dir.faxsim(&format!("{command} --json")).stdout).unwrap();
    let failures = findings["failures"].as_array().unwrap();
    assert_eq!([&failures[0]["verdict"], &failures[1]["verdict"]], ["missed", "met"]);
    assert!(failures[1]["late"].as_f64() > failures[0]["late"].as_f64(), "{failures:?}");
}

#[test]
#[ignore = "tries every failure under seven policies"]
fn policy_with_other_parts_does_not_change_the_order_of_the_rest() {
    let dir = TestDir::new(
        "length = '8 h'\nservers.fax = { count = 3, lines = 2 }\n\
         traffic = [{ from = 'clients1', rate = '60 /h' }, { rate = '30 /h' }, { from = 'remote', rate = '30 /h' }]\n",
    );
    for policies in ["conventional,patent,hardened", "shared-queue,patent,conventional,hardened"] {
        let findings = dir
            .faxsim(&format!("failover office.toml --policy {policies} {OPTIONS} --json"))
            .json();
        let places = findings["places"].as_array().unwrap().iter();
        let mut order: Vec<_> =
            places.map(|place| place["alternative"].as_str().unwrap()).collect();
        order.retain(|&name| name != "shared-queue");
        assert_eq!(order, ["hardened", "patent", "conventional"]);
    }
}
