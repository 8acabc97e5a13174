//! Tests the comparison and ranking of alternatives: files, and the values of varied keys.

use std::collections::BTreeMap;
use std::fs;

use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;
use serde_json::{Value as Json, json};

use super::{assert_mentions, best, json_of, texts};
use crate::browser;
use crate::cli::{TestDir, file_names};
use crate::support::size::{first_if_quick, quick_or_full};

const METRICS: &str = "--metric undelivered,calls.busy,outgoing.delivery_time.mean,late";
const SENT: &str = "[[traffic]]\nfrom = 'pc1'\nrate = '70 /h'\n";
const RECEIVED: &str = "[[traffic]]\nfrom = 'far'\nrate = '50 /h'\nredials = 0\n";

/// Returns a site with two busy servers, which have `lines` each.
pub(in crate::cli) fn site(policy: &str, lines: u32) -> String {
    format!(
        "policy = '{policy}'\nequipment = '1993'\nlength = '3 h'\nservers.s = {{ count = 2, lines = {lines} }}\n\
         clients.pc = {{ count = 2, server = 's' }}\nfacsimiles.far.lines = 100\n\
         documents.letter = {{ pages = ['itu1'], holding-time = {{ exponential = '2 min' }} }}\n\
         {SENT}{RECEIVED}"
    )
}

/// Returns a folder with `old.toml` and `new.toml`.
pub(in crate::cli) fn two_files(old: &str, new: &str) -> TestDir {
    let dir = TestDir::new(old);
    fs::write(dir.path("old.toml"), old).unwrap();
    fs::write(dir.path("new.toml"), new).unwrap();
    dir
}

fn column<'j>(rows: &'j Json, field: &str) -> Vec<&'j Json> {
    rows.as_array().unwrap().iter().map(|row| &row[field]).collect()
}

#[test]
fn file_compared_with_itself_differs_by_exactly_zero() {
    for policy in ["conventional", "patent/random", "hardened", "shared-queue", "ideal-pool"] {
        let dir = TestDir::new(&site(policy, 2));
        let command =
            format!("compare office.toml office.toml {METRICS} --replications 2 --set length=1h");
        let study = dir.faxsim(&format!("{command} --json")).json();
        let differences = column(&study["variation_differences"], "difference");
        assert_eq!(differences.len(), 4);
        for difference in differences {
            assert_eq!(difference["mean"], 0.0, "{policy}");
            assert_eq!(difference["interval"], json!([0.0, 0.0]), "{policy}");
        }
        assert_eq!(study["file_changes"][0]["keys"], json!([]));
    }
}

#[test]
fn files_that_differ_in_one_key_give_the_figures_of_varying_it() {
    let mut random = ChaCha8Rng::seed_from_u64(1);
    let keys = [
        ("late-after", ["1s", "30s"]),
        ("load", ["0.5", "1.5"]),
        ("facsimiles.far.busy", ["0.1", "0.3"]),
        ("facsimiles.far.no-answer", ["0.0", "0.2"]),
    ];
    for (key, values) in first_if_quick(2, keys) {
        let policy = ["conventional", "patent", "hardened"][random.random_range(0..3)];
        let text = site(policy, random.random_range(2..=4));
        let [old, new] = values.map(|value| {
            let quote = if value.ends_with('s') { "'" } else { "" };
            format!("{key} = {quote}{value}{quote}\n{text}")
        });
        let dir = two_files(&old, &new);
        let options = format!("{METRICS} --replications 2 --json");
        let files = dir.faxsim(&format!("compare old.toml new.toml {options}")).json();
        let vary = format!("--policy {policy} --vary {key}={}", values.join(","));
        let varied = dir.faxsim(&format!("compare old.toml {vary} {options}")).json();
        let fields =
            [("found", "mean"), ("found", "interval"), ("variation_differences", "difference")];
        for (list, field) in fields {
            assert_eq!(column(&files[list], field), column(&varied[list], field), "{key}");
        }
        assert_eq!(column(&files["file_changes"][0]["keys"], "path"), [key]);
        assert_eq!(files["file_changes"][0]["same_traffic"], key != "load");
    }
}

#[test]
fn each_file_runs_under_its_own_policy() {
    let dir = two_files(&site("conventional", 2), &site("hardened", 2));
    let options = format!("{METRICS} --replications 2 --json");
    let files = dir.faxsim(&format!("compare old.toml new.toml {options}")).json();
    let policies =
        dir.faxsim(&format!("compare old.toml --policy conventional,hardened {options}")).json();
    let mut expected = column(&policies["found"], "difference");
    expected.retain(|difference| !difference.is_null());
    assert_eq!(column(&files["variation_differences"], "difference"), expected);
}

#[test]
fn same_traffic_in_another_order_gives_the_same_faxes() {
    let old = site("conventional", 2);
    let reordered =
        site("conventional", 3).replace(SENT, "") + &SENT.replace("70 /h", "70 per hour");
    let command =
        "compare old.toml new.toml --metric outgoing.offered,incoming.offered --replications 2";
    let study = two_files(&old, &reordered).faxsim(&format!("{command} --json")).json();
    assert_eq!(study["warnings"], Json::Null);
    for difference in column(&study["variation_differences"], "difference") {
        assert_eq!(difference["interval"], json!([0.0, 0.0]));
    }
    let study = json_of(&two_files(&old, &old.replace("70 /h", "20 /h")), command);
    assert_eq!(study["file_changes"][0]["same_traffic"], false);
    assert_mentions(study["warnings"][0].as_str().unwrap(), &["old.toml", "new.toml"]);
}

#[test]
fn changed_member_of_a_group_is_no_new_part() {
    let old = site("conventional", 3);
    let dir = two_files(&old, &format!("servers.s2.lines = 1\n{old}"));
    for (files, before, after) in [("old.toml new.toml", "3", "1"), ("new.toml old.toml", "1", "3")]
    {
        let study = json_of(&dir, &format!("compare {files} --replications 2"));
        let change = json!({ "path": "servers.s2.lines", "before": before, "after": after });
        assert_eq!(study["file_changes"][0]["keys"], json!([change]));
    }
}

#[test]
fn precision_gives_all_files_the_same_number_of_runs() {
    let dir = two_files(&site("conventional", 20), &site("conventional", 5));
    let options = "--metric rejected --precision rejected=30% --json";
    let study = dir.faxsim(&format!("compare old.toml new.toml {options}")).json();
    let runs = column(&study["found"], "replications");
    assert!(runs[0] == runs[1] && runs[0].as_u64() > Some(10), "{runs:?}");
}

#[test]
fn metric_of_only_one_file_gives_no_verdict() {
    let old = site("conventional", 2);
    let dir = two_files(&old, &old.replace("count = 2", "count = 3"));
    let study = json_of(&dir, "compare old.toml new.toml --metric s3.sent --replications 2");
    assert_eq!(column(&study["found"], "replications"), [0, 2]);
    assert_eq!(study["variation_differences"], json!([]));
    assert_eq!(study["rankings"][0]["behind"], json!([]));
}

#[test]
fn paired_difference_agrees_with_a_recount_of_the_runs() {
    /// The 97.5th percentile of Student's t with nine degrees of freedom.
    const T: f64 = 2.262_157;
    let dir = TestDir::new(&site("patent", 3));
    let study =
        "compare office.toml --policy patent --vary s1.lines=2,3 --metric incoming.rejected";
    let answer = json_of(&dir, &format!("{study} --replications 10 --out out"));
    assert_eq!(best(&answer, "variation"), ["s1.lines=3"]);
    let read = |name: &str| -> Vec<BTreeMap<String, String>> {
        let reader = csv::Reader::from_path(dir.path(&format!("out/{name}"))).unwrap();
        reader.into_deserialize().map(Result::unwrap).collect()
    };
    let values: Vec<f64> =
        read("data/runs.csv").iter().map(|row| row["value"].parse().unwrap()).collect();
    let pairs: Vec<_> = (0..10).map(|run| values[10 + run] - values[run]).collect();
    let mean = pairs.iter().sum::<f64>() / 10.0;
    let variance = pairs.iter().map(|pair| (pair - mean) * (pair - mean)).sum::<f64>() / 9.0;
    let margin = T * (variance / 10.0).sqrt();
    let [_, row] = &read("data/summary.csv")[..] else { panic!("there is one difference") };
    for (name, expected) in [
        ("difference", mean),
        ("difference_low", mean - margin),
        ("difference_high", mean + margin),
    ] {
        assert!((row[name].parse::<f64>().unwrap() - expected).abs() < 1e-4, "{name}: {row:?}");
    }
}

#[test]
fn ranking_names_the_best_and_those_that_cannot_be_distinguished() {
    let dir = TestDir::new(&site("conventional", 2));
    let study = "compare office.toml --policy conventional --metric incoming.rejected --replications 4 --json --vary";
    for order in ["1,2,30,40", "40,1,30,2"] {
        let study = dir.faxsim(&format!("{study} s.lines={order}")).json();
        let ranking = &study["rankings"][0];
        let mut best = column(&ranking["best"], "variation");
        best.sort_by_key(ToString::to_string);
        assert_eq!(best, ["s.lines=30", "s.lines=40"]);
        assert_eq!(column(&ranking["behind"], "variation"), ["s.lines=2", "s.lines=1"]);
    }
}

#[test]
fn negligible_difference_makes_no_winner() {
    let dir = TestDir::new(&site("conventional", 30));
    let study = "compare office.toml --policy conventional --metric outgoing.delivery_time.mean \
                 --replications 4 --vary s.turnaround-before-dial=2s";
    for (slower, is_negligible) in [("2.002s", true), ("20s", false)] {
        let study = json_of(&dir, &format!("{study},{slower}"));
        let gap = &study["variation_differences"][0];
        assert!(
            gap["difference"]["verdict"] == "worse" && gap["negligible"] == is_negligible,
            "{gap}"
        );
        let best = best(&study, "variation");
        assert_eq!(best.len(), if is_negligible { 2 } else { 1 });
        assert!(best.contains(&"s.turnaround-before-dial=2s"));
    }
}

#[test]
fn spare_lines_do_not_lose_to_load_balance() {
    let dir = TestDir::new(&site("conventional", 20));
    let study = "compare office.toml --policy conventional --vary s2.lines=20,60 --replications 4";
    assert_eq!(json_of(&dir, study)["rankings"][0]["behind"], json!([]));
    let by_balance = json_of(&dir, &format!("{study} --metric load_balance"));
    assert_eq!(best(&by_balance, "variation"), ["s2.lines=20"]);
}

#[test]
fn no_load_is_called_best() {
    let dir = TestDir::new(&site("conventional", 2));
    let study = json_of(
        &dir,
        "compare office.toml --policy conventional --vary load=0.5,1,2 --replications 4",
    );
    assert_eq!(study["rankings"][0]["behind"], json!([]));
    assert_eq!(study["findings"]["worst_variation"], "load=2");
}

#[test]
fn designs_are_ranked_within_each_condition() {
    let dir = TestDir::new(&site("conventional", 2));
    let study = "compare office.toml --policy conventional --replications 4";
    let conditions =
        ["traffic2.rate=30/h,90/h", "far.busy=0,0.5", "length=2h,4h", "late-after=1min,1h"];
    for condition in first_if_quick(2, conditions) {
        let alone = json_of(&dir, &format!("{study} --vary {condition}"));
        assert_eq!(alone["rankings"][0]["behind"], json!([]), "{condition}");
        for order in [[condition, "s.lines=2,4"], ["s.lines=2,4", condition]] {
            let both = json_of(&dir, &format!("{study} --vary {}", order.join(" --vary ")));
            let rankings = both["rankings"].as_array().unwrap();
            assert_eq!(rankings.len(), 2, "{condition}");
            for ranking in rankings {
                let [winner] = texts(&ranking["best"], "variation")[..] else {
                    panic!("{ranking}")
                };
                assert_mentions(winner, &["s.lines=4"]);
            }
        }
    }
}

#[test]
fn short_times_of_fewer_faxes_do_not_win() {
    let dir = TestDir::new(&site("conventional", 3));
    let study = "compare office.toml --policy conventional --replications 5 --metric";
    for (options, winner) in [
        ("outgoing.delivery_time.mean --vary s.waiting-room=0,1000", "s.waiting-room=1000"),
        (
            "delivered,outgoing.delivery_time.mean --vary s.waiting-room=0,1000",
            "s.waiting-room=1000",
        ),
        ("outgoing.delivery_time.mean --vary s.lines=3,9", "s.lines=9"),
    ] {
        assert_eq!(best(&json_of(&dir, &format!("{study} {options}")), "variation"), [winner]);
    }
}

#[test]
fn only_differences_that_are_simulated_are_listed() {
    let old = site("conventional", 2);
    let paths = |new: &str, options: &str| {
        let command = format!(
            "compare old.toml new.toml --replications 2 --set length=20min --json {options}"
        );
        let study = two_files(&old, new).faxsim(&command).json();
        column(&study["file_changes"][0]["keys"], "path").into_iter().cloned().collect::<Vec<_>>()
    };
    let new = site("hardened", 3);
    assert_eq!(paths(&new, "--vary s.lines=2,4"), ["policy"]);
    assert_eq!(paths(&new, "--policy patent"), ["servers.s.lines"]);
    let renamed = site("conventional", 3).replace("servers.s", "servers.t").replace("'s'", "'t'");
    assert!(paths(&renamed, "").contains(&"servers.s.lines".into()));
}

#[test]
fn new_standby_changes_no_traffic() {
    let old = format!("policy = 'conventional'\nservers.s.count = 2\n{RECEIVED}")
        .replace("far", "remote");
    let dir = two_files(
        &old,
        &format!("servers.spare = {{ standby-for = 's1', switchover-time = '5 min' }}\n{old}"),
    );
    let study = dir.faxsim("compare old.toml new.toml --replications 2 --json").json();
    assert_eq!(column(&study["file_changes"][0]["keys"], "path"), ["servers.spare"]);
}

#[test]
fn choice_of_x_axis_changes_only_the_charts() {
    let dir = TestDir::new(&site("conventional", 2));
    let study = "compare office.toml --policy conventional --metric calls.busy --replications 2 --set length=1h \
                 --vary load=1,2 --vary s.lines=2,3,4 --json";
    let chart = |folder: &str| {
        fs::read_to_string(dir.path(&format!("{folder}/charts/calls.busy.svg"))).unwrap()
    };
    let by_load = dir.faxsim(&format!("{study} --report a")).expect_success();
    assert_eq!(dir.faxsim(&format!("{study} --report b --x s.lines")).expect_success(), by_load);
    assert!(chart("a").contains("\nLines of s: 3\n") && !chart("a").contains("\nLoad: 2\n"));
    assert!(chart("b").contains("\nLoad: 2\n") && !chart("b").contains("\nLines of s: 3\n"));
    assert_mentions(&dir.faxsim(&format!("{study} --x length")).expect_error(2), &["--x length"]);
}

#[test]
fn study_of_files_can_be_resumed_and_sharded() {
    let dir = two_files(&site("conventional", 2), &site("hardened", 3)).with_details();
    let study = format!("compare old.toml new.toml {METRICS} --set length=1h --replications");
    let text = dir.faxsim(&format!("{study} 4 --report whole")).expect_success();
    dir.faxsim(&format!("{study} 2 --report resumed")).expect_success();
    dir.faxsim(&format!("{study} 4 --report resumed")).expect_success();
    for shard in ["1/2", "0/2"] {
        dir.faxsim(&format!("{study} 4 --out shards --shard {shard}")).expect_success();
    }
    let merged = dir.faxsim("merge shards --report").expect_success();
    let merged = merged.replace("shards", "whole");
    assert!(merged.split("\n\n").all(|paragraph| text.contains(paragraph)), "{text}\n{merged}");
    for name in
        file_names(&dir.path("whole")).iter().filter(|name| !name.starts_with(".faxsim/runs-"))
    {
        let [whole, resumed, shards] = ["whole", "resumed", "shards"]
            .map(|folder| fs::read(dir.path(&format!("{folder}/{name}"))).unwrap());
        assert!(whole == resumed && whole == shards, "{name}");
    }
    let page = dir.path("whole/index.html");
    assert_eq!(fs::read_to_string(&page).unwrap().matches("class=\"diagram\"").count(), 2);
    if quick_or_full(false, true) {
        browser::assert_page_is_readable(&page);
    }

    fs::write(dir.path("new.toml"), site("hardened", 4)).unwrap();
    let stderr = dir.faxsim(&format!("{study} 4 --report whole")).expect_error(2);
    assert_mentions(&stderr, &["whole", "--force"]);
}

#[test]
fn file_given_as_baseline_is_pointed_to_the_arguments() {
    let dir = two_files(&site("conventional", 2), &site("conventional", 3));
    let stderr = dir.faxsim("compare new.toml --baseline old.toml").expect_error(2);
    assert_mentions(&stderr, &["--baseline", "compare old.toml new.toml"]);
}
