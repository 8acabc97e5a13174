//! `run` says what it observed, and takes its causes from reruns.

use std::fs;

use serde_json::{Value, json};

use super::{lines_naming, numbers, page_text};
use crate::cli::TestDir;
use crate::support::folders::read_table;
use crate::support::repository;
use crate::support::size::quick_or_full;

fn fixture(name: &str) -> TestDir {
    TestDir::new(
        &fs::read_to_string(repository().join(format!("tests/fixtures/causes/{name}.toml")))
            .unwrap(),
    )
}

fn run(dir: &TestDir, options: &str) -> Value {
    dir.faxsim(format!("run office.toml --json {options}").trim_end()).json()
}

/// Returns the kinds of change of each rerun that helps, such as `lines+channels`.
fn causes(run: &Value) -> Vec<String> {
    let mut found = Vec::new();
    for rerun in run["causes"]["reruns"].as_array().unwrap() {
        if rerun["effects"].as_array().unwrap().iter().any(|effect| effect["verdict"] == "helps") {
            let changes = rerun["changes"].as_array().unwrap().iter();
            found.push(
                changes
                    .map(|change| change["kind"].as_str().unwrap())
                    .collect::<Vec<_>>()
                    .join("+"),
            );
        }
    }
    found
}

/// Returns the rerun whose only change is of this `kind`.
fn rerun<'r>(run: &'r Value, kind: &str) -> &'r Value {
    let mut reruns = run["causes"]["reruns"].as_array().unwrap().iter();
    let found = reruns.find(|it| it["changes"][0]["kind"] == kind && it["changes"][1].is_null());
    found.unwrap_or_else(|| panic!("no {kind} in {}", run["causes"]))
}

/// Returns the effect of `rerun` on one `harm`, which only one direction has.
fn effect<'r>(rerun: &'r Value, harm: &str) -> &'r Value {
    let mut effects = rerun["effects"].as_array().unwrap().iter();
    effects.find(|effect| effect["harm"] == harm).unwrap_or_else(|| panic!("no {harm} in {rerun}"))
}

#[test]
fn harmless_crash_is_not_blamed_for_a_small_trunk_in_any_output() {
    let dir = fixture("small-trunk");
    let found = run(&dir, "");
    // The setting keeps channels of that trunk for callers.
    assert_eq!(causes(&found), ["channels", "lines+channels", "setting"]);
    let harm = &found["harms"][0];
    let failed = &found["faxes"]["rejected"];
    assert_eq!(
        json!([harm["count"], harm["tested"], harm["failed_part"], harm["full_part"]]),
        json!([failed, true, null, "sip"])
    );
    let [ample, healthy] = ["sip.channels=192", "faults=[]"]
        .map(|set| run(&dir, &format!("--causes none --set {set}"))["faxes"]["rejected"].clone());
    let setting = rerun(&found, "setting");
    let option = setting["changes"][0]["names"][0].as_str().unwrap();
    assert!(option.starts_with("trunks.sip.incoming-only="), "{setting:#}");
    let reserved = run(&dir, &format!("--causes none --set {option}"));
    assert!(reserved["faxes"]["rejected"].as_u64() < failed.as_u64(), "{setting:#}");
    let text = dir.faxsim("run office.toml --all --report out").stdout;
    let [page, summary] = ["out/index.html", "out/summary.json"]
        .map(|file| fs::read_to_string(dir.path(file)).unwrap());
    let table = read_table(&dir.path("out/data/reruns.csv"));
    for (kind, part, remaining, helps) in
        [("channels", "sip", ample, true), ("fault", "fax2", healthy, false)]
    {
        let effect = effect(rerun(&found, kind), "undelivered");
        assert_eq!([&effect["before"], &effect["after"]], [failed, &remaining]);
        assert_eq!(effect["verdict"] == "helps", helps);

        let row = table.iter().find(|row| row["change"].contains(part)).unwrap();
        assert_eq!(
            [&row["undelivered"], &row["helps"]],
            [&remaining.to_string(), &helps.to_string()]
        );
        let change = row["change"].to_lowercase();
        let line = lines_naming(&text, &[&change])[0];
        assert_eq!(numbers(line).first().copied(), remaining.as_f64(), "{line}");
        assert!(page_text(&page).contains(&format!("{change} {remaining} ")), "{line}");
    }
    assert!(page.contains("href=\"data/reruns.csv\""));
    let summary: Value = summary.parse().unwrap();
    for (field, value) in found.as_object().unwrap() {
        assert_eq!(summary[field], *value, "{field}");
    }
}

#[test]
fn causes_are_found_behind_their_symptoms() {
    assert_eq!(causes(&run(&fixture("slow-renderer"), "")), ["rendering"]);
    let found = run(&fixture("dead-renderer"), "");
    assert_eq!(causes(&found)[0], "fault");
    assert_eq!(found["harms"][0]["failed_part"], "fax1.imaging");
    let few_lines = "--set faults=[] --set sip.channels=30 --set fax.lines=3";
    assert_eq!(causes(&run(&fixture("small-trunk"), few_lines)), ["lines"]);
}

#[test]
fn shortages_that_hide_each_other_are_removed_together() {
    let both = "--set faults=[] --set fax.lines=3";
    assert!(causes(&run(&fixture("small-trunk"), both)).contains(&"lines+channels".to_owned()));
    let dir = TestDir::new(
        "policy = 'conventional'\nlength = '4 h'\nservers.fax = { lines = 2, disk = '20 GiB' }\n\
         trunks.sip = { channels = 30, max-calls-per-minute = 1 }\ntraffic = [{ rate = '120 /h' }]\n\
         documents.letter = { pages = ['itu1'], holding-time = '2 min' }\n",
    );
    assert_eq!(causes(&run(&dir, "")), ["call_rate+lines"]);
}

#[test]
fn largest_harm_comes_first() {
    let dir = fixture("hidden-cause");
    let faxes = &run(&dir, "--causes none")["faxes"];
    let text = dir.faxsim("run office.toml --all --causes none").stdout;
    let (_, harms) = text.split_once("== Harmed faxes ==").unwrap();
    let first_finding = harms.lines().find(|line| !numbers(line).is_empty()).unwrap();
    assert_eq!(numbers(first_finding).first().copied(), faxes["late"].as_f64(), "{text}");
}

#[test]
fn batch_is_named_with_its_server_and_time() {
    let dir = fixture("morning-batch");
    let text = dir.faxsim("run office.toml --all --out out").stdout;
    assert_eq!(lines_naming(&text, &["statements", "fax1", "Tue 07:00"]).len(), 1, "{text}");
    let found: Value = fs::read_to_string(dir.path("out/summary.json")).unwrap().parse().unwrap();
    let batch = rerun(&found, "batch");
    assert_eq!(batch["changes"][0]["names"], json!(["statements"]));
    assert_eq!(effect(batch, "late")["after"], 0);
}

#[test]
fn voice_calls_are_a_cause_and_are_not_drawn_as_faxes() {
    let dir = fixture("morning-voice");
    let found = run(&dir, "--report out");
    assert_eq!(causes(&found)[0], "voice");
    // The timeline draws the channels of voice calls in the colour `other`.
    let has_voice = |folder: &str| {
        let chart = fs::read_to_string(dir.path(folder).join("charts/timeline.svg")).unwrap();
        chart.contains("class=\"f other\"")
    };
    run(&dir, "--causes none --set sip.other-traffic=0erlang --report quiet");
    assert!(has_voice("out") && !has_voice("quiet"));
    // A fax call holds a line for at least as long as a channel, and there are as many of each.
    let lines = ["fax1", "fax2"]
        .map(|server| found["metrics"][format!("{server}.lines_busy.share")].as_f64().unwrap());
    let most = 100.0 * lines[0].max(lines[1]) + 1.0;
    assert!(100.0 * found["metrics"]["sip.channels_busy.share"].as_f64().unwrap() > most);
    let diagram = fs::read_to_string(dir.path("out/charts/site.svg")).unwrap();
    let figures: Vec<f64> = diagram
        .split(['<', '>'])
        .filter_map(|text| text.trim().strip_suffix(" %")?.parse().ok())
        .collect();
    assert!(figures.len() >= 2 && figures.iter().all(|&figure| figure <= most), "{figures:?}");
}

#[test]
fn budget_decides_whether_causes_are_tested() {
    let dir = fixture("small-trunk");
    let untested = run(&dir, "--causes none --all");
    assert_eq!(untested["causes"], json!({ "status": "not_requested", "runs": 0, "reruns": [] }));
    assert_eq!(untested["harms"][0]["tested"], false);
    assert_eq!(untested["metrics"], run(&dir, "--causes all")["metrics"]);
    assert_eq!(
        run(&dir, "--set sip.channels=60 --set fax.lines=30 --set fault1.at=08:00")["causes"]["runs"],
        0
    );
}

#[test]
fn large_run_gets_no_reruns_but_a_hint() {
    let dir = fixture("small-trunk");
    let text = dir.faxsim("run office.toml --set length=10d").stdout;
    assert!(text.contains("`--causes all`"), "{text}");
    assert_eq!(run(&dir, "--set length=10d")["causes"]["runs"], 0);
}

#[test]
#[ignore = "repeats a run of 20 days"]
fn all_reruns_of_a_large_run_can_be_requested() {
    let dir = fixture("small-trunk");
    let over_budget = json!({ "status": "over_budget", "runs": 0, "reruns": [] });
    assert_eq!(run(&dir, "--set length=20d")["causes"], over_budget);
    assert_eq!(causes(&run(&dir, "--set length=20d --causes all")), ["channels", "setting"]);
}

#[test]
fn chance_is_no_cause() {
    // The other server has a line for every channel, so the drain only reorders the calls.
    let dir = fixture("small-trunk");
    for seed in 0..quick_or_full(2, 10) {
        let drain = "--set faults=[] --set drains=[{server='fax2',at='09:00',for='2h'}]";
        let found = run(
            &dir,
            &format!(
                "{drain} --set sip.channels=8 --set sip.other-traffic=1erlang --seed {}",
                10 * seed
            ),
        );
        assert!(!causes(&found).contains(&"drain".to_owned()), "{}", found["causes"]);
    }
}

#[test]
fn gain_comes_with_its_price() {
    let found = run(&fixture("court"), "--causes all");
    let more_lines = rerun(&found, "lines");
    assert_eq!(more_lines["changes"][0]["parts"], json!(["crime.line"]));
    assert_eq!(effect(more_lines, "late")["verdict"], "helps");
    assert_eq!(effect(more_lines, "undelivered")["verdict"], "harms");
}

#[test]
fn reservations_and_far_ends_are_causes() {
    let dir = fixture("mine");
    let sound = "--set patch.active=false --set power.active=false";
    assert!(
        causes(&run(&dir, &format!("{sound} --set remote.lines=1")))
            .contains(&"far_end".to_owned())
    );
    let found = run(&dir, &format!("{sound} --set sip.outgoing-only=19"));
    let setting = rerun(&found, "setting");
    assert_eq!(setting["changes"][0]["names"], json!(["trunks.sip.outgoing-only=0"]));
    assert_eq!(effect(setting, "undelivered")["verdict"], "helps");
}

#[test]
fn drain_that_merely_coincides_is_not_blamed_for_an_outage() {
    let found = run(&fixture("mine"), "--set carrier.active=true --set power.active=false");
    assert_eq!(causes(&found)[0], "fault");
    assert_eq!(rerun(&found, "fault")["changes"][0]["parts"], json!(["sip"]));
    // The drained server may turn away a few callers after the trunk is back, but it has no outgoing faxes.
    let mut harms = found["harms"].as_array().unwrap().clone();
    harms.retain(|harm| harm["reason"] != "caller_blocked");
    assert!(
        !harms.is_empty() && harms.iter().all(|harm| harm["failed_part"] == "sip"),
        "{harms:?}"
    );
}

#[test]
fn batch_changes_no_fax_of_an_unrelated_server() {
    let dir = fixture("resort");
    for seed in 1..=quick_or_full(1, 3) {
        let found = run(&dir, &format!("--seed {seed}"));
        let mut reruns = found["causes"]["reruns"].as_array().unwrap().iter();
        let batch = reruns.find(|rerun| rerun["changes"][0]["kind"] == "batch").unwrap();
        // Only the other server has callers.
        for effect in batch["effects"]
            .as_array()
            .unwrap()
            .iter()
            .filter(|effect| effect["direction"] == "incoming")
        {
            assert_eq!(effect["before"], effect["after"], "{batch}");
        }
        assert!(causes(&found).contains(&"batch".to_owned()), "{batch}");
    }
}

#[test]
fn send_window_is_blamed_instead_of_its_steady_traffic() {
    let site = "start = 'Mon 08:00'\nlength = '8 h'\nservers.fax.lines = 6\n\
        traffic = [{ rate = '40 /h', hours = '14:00-16:00' }, { from = 'remote', rate = '30 /h' }]";
    assert_eq!(causes(&run(&TestDir::new(site), ""))[0], "send_window");
}

#[test]
fn overlapping_outages_are_blamed_together_for_any_number_of_faxes() {
    for count in 2..8 {
        let dir = TestDir::new(&format!(
            "length = '4 h'\nservers.fax.lines = 4\ntrunks.sip.channels = 4\n\
             traffic = [{{ at = '65 min', batch = {count}, from = 'remote' }}]\n\
             faults = [{{ part = 'fax', at = '1 h', repair-after = '1 h' }}, {{ part = 'sip', at = '1 h', repair-after = '1 h' }}]\n"
        ));
        let found = causes(&run(&dir, ""));
        assert!(found.contains(&"fault+fault".to_owned()), "{count}: {found:?}");
    }
}
