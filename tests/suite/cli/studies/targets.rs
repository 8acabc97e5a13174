//! Tests that a study ranks by the limits of its targets, over the whole run and in peak hours.

use std::fs;

use serde::Deserialize;

use super::alternatives::two_files;
use super::{best, json_of};
use crate::cli::TestDir;

/// Returns a server that receives all day, and sends a mailing at 10:00.
fn mailing_site(reserved_lines: u32) -> String {
    format!(
        "policy = 'conventional'\nlength = '24 h'\n\
         servers.fax = {{ lines = 6, incoming-only = {reserved_lines}, disk = '20 GiB', imaging-rate = '400 Mbit/s' }}\n\
         documents.letter = {{ pages = ['itu1'], holding-time = '60 s' }}\n\
         traffic = [{{ from = 'remote', rate = '20 /h' }}, {{ at = '10:00', batch = 40, deadline = '2 h' }}]\n"
    )
}

#[test]
fn target_that_is_missed_only_in_a_peak_hour_decides_as_in_plan() {
    let dir = two_files(&mailing_site(0), &mailing_site(4));
    let command = "compare old.toml new.toml --replications 6 --json";
    let study = dir.faxsim(&format!("{command} --out study")).json();
    assert_eq!(best(&study, "variation"), ["file=new.toml"]);
    let reason = &study["rankings"][0]["behind"][0];
    assert!(
        reason["metric"] == "calls.incoming.answered" && reason["peak_hour"] == true,
        "{reason}"
    );
    for place in study["rankings"][0]["places"].as_array().unwrap() {
        let file = place["variation"].as_str().unwrap().trim_start_matches("file=");
        let plan = dir
            .faxsim(&format!("plan {file} --choose fax.lines=6 --replications 20 --json"))
            .json();
        let meets_all =
            place["targets"].as_array().unwrap().iter().all(|target| target["met"] == true);
        assert_eq!(meets_all, plan["situations"][0]["verdict"] != "missed", "{plan}");
    }
    assert!(!fs::read_to_string(dir.path("study/data/runs.csv")).unwrap().contains("peak"));
    assert_eq!(dir.faxsim(command).json(), study);
    assert_eq!(dir.faxsim("merge study --format json").json(), study);
}

#[derive(Deserialize)]
struct FaxRecord {
    outcome: String,
    offered_s: f64,
    finished_s: Option<f64>,
}

#[test]
fn value_of_a_peak_hour_is_that_of_its_faxes() {
    for (peak_hour, peak_rate) in [(1, 150), (3, 200), (4, 260)] {
        let dir = TestDir::new(&format!(
            "policy = 'conventional'\nlength = '9 h'\nservers.fax.lines = 2\n\
             documents.letter = {{ pages = ['itu1'], holding-time = '1 min' }}\n\
             traffic = [{{ stages = [{{ at = '0 s', rate = '20 /h' }}, {{ at = '{peak_hour} h', rate = '{peak_rate} /h' }},\
             {{ at = '{} h', rate = '0 /h' }}] }}]\n",
            peak_hour + 1
        ));
        let command = "compare office.toml --policy conventional --replications 2 --fax-records faxes.csv --json";
        let study = dir.faxsim(command).json();
        let mut reader = csv::Reader::from_path(dir.path("faxes.csv")).unwrap();
        let mut faxes: Vec<FaxRecord> = reader.deserialize().map(Result::unwrap).collect();
        faxes.retain(|fax| (fax.offered_s / 3_600.0) as u32 == peak_hour);
        let is_on_time = |fax: &&FaxRecord| {
            fax.outcome == "delivered" && fax.finished_s.unwrap() - fax.offered_s <= 600.0
        };
        let share = faxes.iter().filter(is_on_time).count() as f64 / faxes.len() as f64;
        let target = &study["rankings"][0]["places"][0]["targets"][0];
        assert!(target["peak_hour"] == true && share < 0.95, "{target}");
        assert!((target["mean"].as_f64().unwrap() - share).abs() < 1e-6, "{target}, {share}");
    }
}

#[test]
fn target_that_both_policies_meet_decides_nothing() {
    let dir = TestDir::new(
        "policy = 'conventional'\nlength = '8 h'\nservers = { sales.lines = 4, office.lines = 8 }\n\
         load-balancers.main.servers = ['office', 'sales']\n\
         clients = { a = { server = 'sales', number = 'main' }, b = { server = 'office', number = 'main' } }\n\
         documents.letter = { pages = ['itu1'], holding-time = { exponential = '90 s' } }\n\
         traffic = [{ from = 'a', rate = '150 /h' }, { from = 'remote', rate = '60 /h' }]\n",
    );
    let command = "compare office.toml --policy conventional,patent --replications 10";
    let output = dir.faxsim(&format!("{command} --json --fail-if-worse"));
    assert_eq!(output.code, 0, "{output:?}");
    assert_eq!(best(&output.json(), "policy"), ["patent"]);
    let by_calls = dir.faxsim(&format!("{command} --metric calls.incoming.answered --json")).json();
    assert_eq!(by_calls["found"][1]["difference"]["verdict"], "worse");
}

#[test]
fn folder_that_lacks_the_peak_hours_of_a_new_target_gets_new_runs() {
    let dir = TestDir::new(&mailing_site(0));
    let command = "compare office.toml --policy conventional --replications 2 --out study";
    dir.faxsim(command).expect_success();
    fs::write(dir.path("office.toml"), mailing_site(0) + "targets = ['wait.mean < 1 min']\n")
        .unwrap();
    assert_eq!(
        json_of(&dir, command),
        json_of(&dir, &command.replace("--out study", "--out empty"))
    );
}

#[test]
fn named_metrics_rank_in_their_given_order() {
    let dir = two_files(&mailing_site(0), &mailing_site(4));
    for (metrics, winner) in [
        ("calls.incoming.busy,outgoing.delivery_time.p95", "file=new.toml"),
        ("outgoing.delivery_time.p95,calls.incoming.busy", "file=old.toml"),
    ] {
        let set = "--set traffic2.batch=200";
        let command =
            format!("compare old.toml new.toml --replications 4 {set} --metric {metrics}");
        assert_eq!(best(&json_of(&dir, &command), "variation"), [winner], "{metrics}");
    }
}
