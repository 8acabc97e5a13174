//! Deadlines, the metrics of each traffic source, and the windows in which targets hold.

use std::collections::BTreeMap;

use serde_json::Value as Json;

use crate::cli::TestDir;
use crate::cli::sizing::{NO_REMEDIES, few_runs};
use crate::support::generated_sites::GeneratedSite;
use crate::support::size::quick_or_full;

/// Desk faxes in the afternoon, and statements that only have to be out by the morning.
const NIGHT_BATCH: &str = "policy = 'conventional'\nfailover = true\nhealth-check = 'service'\nstart = 'Mon 16:00'\n\
    length = '8 h'\nservers.fax = { count = 2, lines = 3, disk = '20 GiB', imaging-rate = '400 Mbit/s' }\n\
    documents.letter = { pages = ['itu1'], holding-time = '1 min' }\n\
    [[traffic]]\nname = 'desk'\nstages = [{ at = '16:00', rate = '30 /h' }, { at = '18:00', rate = '0 /h' }]\n\
    [[traffic]]\nname = 'statements'\nat = '20:00'\nbatch = 120\nexpires-after = '10 h'\n";

/// Five lines block 3 % of the calls of the second hour, and under 1 % of all.
const SHORT_PEAK: &str = "policy = 'conventional'\nstart = 'Mon 08:00'\nlength = '10 h'\nservers.fax.lines = 5\n\
    documents.letter = { pages = ['itu1'], holding-time = { exponential = '90 s' } }\n[[traffic]]\nfrom = 'remote'\nredials = 0\n\
    stages = [{ at = '08:00', rate = '30 /h' }, { at = '10:00', rate = '75 /h' }, { at = '11:00', rate = '30 /h' }]\n";

fn read_csv(dir: &TestDir, name: &str) -> Vec<BTreeMap<String, String>> {
    csv::Reader::from_path(dir.path(name)).unwrap().deserialize().map(Result::unwrap).collect()
}

fn target_metrics(plan: &Json) -> Vec<&str> {
    let targets = plan["situations"][0]["targets"].as_array().unwrap();
    targets.iter().map(|target| target["metric"].as_str().unwrap()).collect()
}

#[test]
fn metrics_of_each_source_agree_with_a_recount_of_its_faxes() {
    for seed in 0..quick_or_full(4, 40) {
        let site = GeneratedSite::new(seed);
        let dir = TestDir::new(&site.text);
        let fault =
            format!("faults=[{{part='fax0-0',at='{}min',repair-after='1h'}}]", 250 + 17 * seed);
        dir.faxsim(&format!("run office.toml --report out --set length=30h --set {fault}"))
            .expect_success();
        let faxes = read_csv(&dir, "out/data/faxes.csv");
        let metrics = read_csv(&dir, "out/data/metrics.csv");
        for source in (0..site.sources.len()).map(|index| format!("source{index}")) {
            let mut counts = BTreeMap::<&str, f64>::new();
            let mut delivery_times = Vec::new();
            let mut on_time = 0.0;
            for fax in faxes.iter().filter(|fax| fax["source"] == source) {
                let time = |column: &str| fax[column].parse::<f64>().ok();
                let is_unfinished = ["unread", "in_progress"].contains(&&*fax["outcome"]);
                *counts
                    .entry(if is_unfinished { "in_flight" } else { &fax["outcome"] })
                    .or_default() += 1.0;
                if fax["outcome"] == "delivered" {
                    delivery_times.push(
                        time("read_s").or(time("finished_s")).unwrap() - time("offered_s").unwrap(),
                    );
                    let arrived = time(if fax["direction"] == "outgoing" {
                        "finished_s"
                    } else {
                        "accepted_s"
                    });
                    on_time += f64::from(arrived.unwrap() - time("due_s").unwrap() <= 300.0);
                }
            }
            let check = |metric: &str, expected: f64| {
                let row = metrics
                    .iter()
                    .find(|row| row["metric"] == format!("{source}.{metric}"))
                    .unwrap();
                let value: f64 = row["value"].parse().unwrap();
                assert!(
                    (value - expected).abs() < 1e-6,
                    "{source}.{metric}: {value}, not {expected}\n{}",
                    site.text
                );
            };
            for outcome in ["delivered", "rejected", "failed", "lost", "in_flight"] {
                check(outcome, counts.get(outcome).copied().unwrap_or(0.0));
            }
            if !delivery_times.is_empty() {
                check("within(5 min)", on_time / counts.values().sum::<f64>());
                check(
                    "delivery_time.mean",
                    delivery_times.iter().sum::<f64>() / delivery_times.len() as f64,
                );
                check("delivery_time.max", delivery_times.iter().copied().fold(0.0, f64::max));
            }
        }
    }
}

#[test]
fn a_deadline_replaces_late_after_and_counts_from_the_due_time() {
    // One line sends a fax a minute, from 04:00 on.
    let site = "length = '8 h'\nlate-after = '5 min'\nservers.fax = { lines = 1, disk = '1 GiB' }\n\
        documents.letter = { pages = ['itu1'], holding-time = '1 min' }\n\
        [[traffic]]\nname = 'nightly'\nat = '01:00'\nsend-at = '04:00'\nbatch = 40\n";
    for minutes in [10, 25, 45] {
        let dir = TestDir::new(&format!("{site}deadline = '{} s'\n", 60 * minutes + 30));
        let text = dir.faxsim("run office.toml --report out").expect_success();
        let late = read_csv(&dir, "out/data/faxes.csv")
            .iter()
            .filter(|fax| !fax["reason"].is_empty())
            .count();
        assert_eq!(late, 40_usize.saturating_sub(minutes));
        for row in read_csv(&dir, "out/data/metrics.csv")
            .iter()
            .filter(|row| ["late", "nightly.late"].contains(&&*row["metric"]))
        {
            assert_eq!(row["value"], late.to_string(), "{row:?}");
        }
        assert_eq!(text.contains("nightly"), late > 0, "{text}");
    }
}

#[test]
fn a_deadline_beyond_the_expiry_gets_a_warning() {
    for (keys, is_warned) in [("deadline = '11 h'", true), ("deadline = '10 h'", false)] {
        let output = TestDir::new(&format!("{NIGHT_BATCH}{keys}")).faxsim("run office.toml");
        assert_eq!(
            output.stderr.contains("office.toml:16:12") && output.stderr.contains("expires-after"),
            is_warned,
            "{output:?}"
        );
    }
}

#[test]
fn plan_names_the_batch_that_decides_the_size_and_its_advice_works() {
    let dir = TestDir::new(NIGHT_BATCH);
    let command = format!("plan office.toml {}", few_runs(15));
    let text = dir.faxsim(&command).expect_success();
    assert!(text.contains("The batch statements decides the size"), "{text}");
    let sentence = text.split_once("[[traffic]]").unwrap().1.split("\n\n").next().unwrap();
    let line = sentence.split('`').skip(1).step_by(2).collect::<Vec<_>>().join("\n");
    let before = dir.faxsim(&format!("{command} --json")).json();
    let after =
        TestDir::new(&format!("{NIGHT_BATCH}{line}\n")).faxsim(&format!("{command} --json")).json();
    let [old, new] =
        [&before, &after].map(|plan| plan["situations"][0]["needed"]["enough"].as_u64().unwrap());
    // 114 calls of a minute need 12 lines to end within 10 minutes.
    assert!(old >= 6 && new <= 2, "{old}, {new}");
    assert!(
        before["batch_advice"]["design"].as_str().unwrap().starts_with(&format!("{new} line")),
        "{before}"
    );
    assert_eq!(target_metrics(&after), ["desk.within(10 min)", "statements.within(10 h)"]);
    assert!(after["batch_advice"].is_null());
}

#[test]
fn advice_for_own_targets_splits_them_by_source() {
    let dir =
        TestDir::new(&format!("targets = ['outgoing.within(10 min) >= 90 %']\n{NIGHT_BATCH}"));
    for command in ["plan office.toml --choose fax.lines=1..8", "failover office.toml --part fax1"]
    {
        let advice =
            &dir.faxsim(&format!("{command} --json {}", few_runs(15))).json()["batch_advice"];
        assert_eq!(
            advice["targets"],
            serde_json::json!(["desk.within(10 min) >= 90 %", "statements.within(10 h) >= 90 %"])
        );
    }
}

#[test]
fn a_batch_that_needs_no_more_than_the_day_gets_no_advice() {
    let site = NIGHT_BATCH.replace("batch = 120", "batch = 12").replace("30 /h", "200 /h");
    assert!(TestDir::new(&site).faxsim("plan office.toml --json --replications 20").json()["batch_advice"].is_null());
}

#[test]
fn a_target_on_a_source_is_judged_when_that_source_sends() {
    let command = format!(
        "failover office.toml --json --part fax1 --target desk.wait.mean<10min {NO_REMEDIES}"
    );
    let findings = TestDir::new(NIGHT_BATCH).faxsim(&command).json();
    assert_eq!(findings["verdict"], "met");
    assert!(
        findings["failures"][0]["targets"][0]["window_s"][0].as_f64().unwrap() < 3_600.0,
        "{findings}"
    );
}

#[test]
fn targets_of_the_file_and_of_the_command_hold_in_the_peak() {
    let target = "calls.incoming.answered >= 99 %";
    let command = format!("plan office.toml --json --choose fax.lines=5..8 {}", few_runs(60));
    let of_file =
        TestDir::new(&format!("targets = ['{target}']\n{SHORT_PEAK}")).faxsim(&command).json();
    let of_command =
        TestDir::new(SHORT_PEAK).run(command.split_whitespace().chain(["--target", target])).json();
    // Erlang B for 1.875 erlangs: 3.0 % with five lines, 0.93 % with six, and 0.25 % with seven.
    assert!(["6", "7"].contains(&of_file["search"]["enough"].as_str().unwrap()), "{of_file}");
    assert_eq!(of_command["search"], of_file["search"]);
}

#[test]
fn the_name_of_a_source_does_not_change_its_verdict() {
    // The outage holds up nearly all of a batch that is due a minute before it.
    for name in ["notices", "recalls", "calls", "wait", "unblocked", "not-incoming"] {
        let site = NIGHT_BATCH.replace("statements", name) + "deadline = '40 min'";
        let findings = TestDir::new(&site)
            .faxsim(&format!(
                "failover office.toml --json --part fax1 --at 20:01 --replications 5 {NO_REMEDIES}"
            ))
            .json();
        assert_eq!(findings["failures"][0]["verdict"], "missed", "{name}");
    }
}

#[test]
fn a_target_covers_the_faxes_that_wait_when_their_source_has_stopped() {
    // Six lines send 360 faxes an hour, so a quarter of the 960 still wait at 18:00.
    let site = NIGHT_BATCH
        .replace("30 /h' }", "480 /h' }")
        .replace("name = 'desk'", "name = 'desk'\ndeadline = '2 h'");
    let findings = TestDir::new(&site)
        .faxsim("failover office.toml --json --part fax1.disk --at 18:00 --replications 5")
        .json();
    assert_eq!(findings["failures"][0]["verdict"], "missed", "{findings}");
}

#[test]
fn a_batch_is_judged_for_as_long_as_it_is_under_way() {
    // Six lines send the batch in 20 minutes.
    let dir = TestDir::new(&(NIGHT_BATCH.replace("30 /h' }", "100 /h' }") + "deadline = '3 h'"));
    let verdict = |at: &str| {
        dir.faxsim(&format!("failover office.toml --json --part fax1 --at {at} {NO_REMEDIES}"))
            .json()["verdict"]
            .clone()
    };
    assert_eq!([verdict("20:15"), verdict("22:00")], [Json::from("met"), Json::Null]);
}

#[test]
fn a_deadline_is_judged_beside_the_targets_of_the_file() {
    // One line takes at least 30 minutes for the batch.
    for (deadline, more, is_met) in
        [("5 min", "", false), ("2 h", "", true), ("5 min", "'notes.within(2 h) >= 90 %'", true)]
    {
        let dir = TestDir::new(&format!(
            "policy = 'conventional'\nlength = '3 h'\ntargets = ['undelivered < 5', {more}]\n\
             servers.fax = {{ lines = 1, disk = '1 GiB' }}\ndocuments.letter = {{ pages = ['itu1'], holding-time = '1 min' }}\n\
             traffic = [{{ name = 'notes', at = '10 min', batch = 30, deadline = '{deadline}' }}]\n"
        ));
        let plan = dir.faxsim("plan office.toml --json").json();
        assert_eq!(plan["situations"][0]["verdict"] == "met", is_met, "{deadline} {more}");
    }
}
