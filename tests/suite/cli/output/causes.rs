//! `run` says what it observed, and takes its causes from reruns.

use std::fs;

use serde_json::{Value, json};

use crate::cli::TestDir;
use crate::support::repository;

fn fixture(name: &str) -> TestDir {
    TestDir::new(
        &fs::read_to_string(repository().join(format!("tests/fixtures/causes/{name}.toml")))
            .unwrap(),
    )
    .with_details()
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

#[test]
fn harmless_crash_is_not_blamed_for_a_small_trunk_in_any_output() {
    let dir = fixture("small-trunk");
    let found = run(&dir, "");
    assert_eq!(causes(&found), ["channels", "lines+channels"]);
    let (harm, failed) = (&found["harms"][0], &found["faxes"]["rejected"]);
    assert_eq!(
        json!([harm["count"], harm["tested"], harm["failed_part"], harm["full_part"]]),
        json!([failed, true, null, "sip"])
    );
    let [ample, healthy] = ["sip.channels=192", "faults=[]"]
        .map(|set| run(&dir, &format!("--causes none --set {set}"))["faxes"]["rejected"].clone());
    let text = dir.faxsim("run office.toml --report out").stdout;
    let [page, data] = ["out/index.html", "out/data/reruns.csv"]
        .map(|file| fs::read_to_string(dir.path(file)).unwrap());
    for sentence in [
        format!("With more channels on sip, {ample} faxes are undelivered instead of {failed}."),
        format!("Without the outage of server fax2, {healthy} faxes are still undelivered."),
    ] {
        assert!(text.contains(&sentence) && page.contains(&sentence), "{sentence}\n{text}");
    }
    assert!(data.contains(&format!("With more channels on sip,{ample},0,0,true")), "{data}");
    assert!(page.contains("href=\"data/reruns.csv\""));
    assert_eq!(run(&dir, "--all --report out"), found);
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
    let dir = fixture("hidden-cause").with_details();
    let (late, text) = (&run(&dir, "")["faxes"]["late"], dir.faxsim("run office.toml").stdout);
    assert!(
        text.lines().nth(1).unwrap().starts_with(&format!("{late} outgoing faxes were late")),
        "{text}"
    );
}

#[test]
fn batch_is_named_with_its_server_and_time() {
    let text = fixture("morning-batch").faxsim("run office.toml").stdout;
    for words in [
        " of statements",
        "submitted to fax1; Tue 07:00 to ",
        "Without the batch statements, 0 faxes are late",
    ] {
        assert!(text.contains(words), "{words}\n{text}");
    }
}

#[test]
fn voice_calls_are_a_cause_and_are_not_drawn_as_faxes() {
    let dir = fixture("morning-voice");
    let found = run(&dir, "--report out");
    assert_eq!(causes(&found)[0], "voice");
    assert!(
        fs::read_to_string(dir.path("out/charts/timeline.svg")).unwrap().contains("voice calls")
    );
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
    let text = dir.faxsim("run office.toml --set length=20d").stdout;
    assert!(
        text.contains("`--causes all` makes the reruns") && !text.contains("With more"),
        "{text}"
    );
    assert_eq!(causes(&run(&dir, "--set length=20d --causes all")), ["channels"]);
}

#[test]
fn chance_is_no_cause() {
    // The other server has a line for every channel, so the drain only reorders the calls.
    let dir = fixture("small-trunk");
    for seed in 0..10 {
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
    let text = fixture("court").faxsim("run office.toml --causes all --all").stdout;
    let line =
        text.lines().find(|line| line.starts_with("With more lines on crime, ")).expect(&text);
    assert!(line.split_once(", but ").expect(line).1.contains("undelivered"), "{line}");
}

#[test]
fn reservations_and_far_ends_are_causes() {
    let (dir, sound) = (fixture("mine"), "--set patch.active=false --set power.active=false");
    assert!(
        causes(&run(&dir, &format!("{sound} --set remote.lines=1")))
            .contains(&"far_end".to_owned())
    );
    let text = dir.faxsim(&format!("run office.toml {sound} --set sip.outgoing-only=19")).stdout;
    assert!(text.contains("With `--set trunks.sip.outgoing-only=0`, "), "{text}");
}

#[test]
fn observations_name_no_outage_that_merely_coincides() {
    let text = fixture("mine")
        .faxsim("run office.toml --set carrier.active=true --set power.active=false")
        .stdout;
    assert!(text.lines().all(|line| !(line.contains("drained") && line.contains("fax"))), "{text}");
    assert!(text.contains("Without the outage of trunk sip, "), "{text}");
}

#[test]
fn batch_changes_no_fax_of_an_unrelated_server() {
    let dir = fixture("resort");
    for seed in 1..=3 {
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
