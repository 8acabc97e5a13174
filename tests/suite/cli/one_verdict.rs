//! Tests that all commands give a number one meaning, and that no gate passes without having tested
//! something.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::fs;

use rand::seq::IndexedRandom as _;
use rand::{RngExt as _, SeedableRng as _};
use rand_chacha::ChaCha8Rng;
use serde_json::Value as Json;

use super::studies::assert_mentions;
use super::{CommandOutput, TestDir};
use crate::support::folders::read_table;
use crate::support::generated_sites::GeneratedSite;
use crate::support::size::quick_or_full;

/// Returns a generated site whose run ends in its working day, perhaps during an outage.
fn interrupted_site(seed: u64) -> (String, &'static str) {
    let random = &mut ChaCha8Rng::seed_from_u64(seed);
    let policy = *["conventional", "patent", "hardened", "shared-queue"].choose(random).unwrap();
    let mut site: toml::Table = GeneratedSite::new(seed).text.parse().unwrap();
    let server = site["servers"].as_table().unwrap().keys().next().unwrap().clone();
    let part = format!("{server}{}", ["", ".modem", ".disk"].choose(random).unwrap());
    let repair =
        ["", ", repair-after = '20 min'", ", repair-after = '5 h'"].choose(random).unwrap();
    let minutes = random.random_range(360..470);
    let changes = format!(
        "policy = '{policy}'\nlength = '8 h'\nfaults = [{{ part = '{part}', at = '{minutes} min'{repair} }}]"
    );
    site.remove("targets");
    site.extend(changes.parse::<toml::Table>().unwrap());
    (site.to_string(), policy)
}

/// Returns the metrics in the rows of `csv` for which `is_wanted` holds.
fn read_metrics(
    csv: &str,
    columns: [usize; 2],
    is_wanted: fn(&csv::StringRecord) -> bool,
) -> BTreeMap<String, f64> {
    let rows = csv::Reader::from_reader(csv.as_bytes()).into_records().map(Result::unwrap);
    let metric =
        |row: csv::StringRecord| Some((row[columns[0]].to_owned(), row[columns[1]].parse().ok()?));
    rows.filter(is_wanted).filter_map(metric).collect()
}

#[test]
fn run_compare_and_test_agree_in_every_metric() {
    let mut sites_with_backlog = 0;
    for seed in 0..quick_or_full(4, 40) {
        let (site, policy) = interrupted_site(seed);
        let dir = TestDir::new(&site);
        let read = |name| fs::read_to_string(dir.path(name)).unwrap();
        if dir.faxsim("run office.toml --causes none --out run").code == 4 {
            // All faxes of this site come later.
            continue;
        }
        let of_run = read_metrics(&read("run/data/metrics.csv"), [0, 1], |_| true);
        sites_with_backlog += u32::from(of_run["in_flight"] > of_run["pending"]);
        let outcomes = ["delivered", "undelivered", "pending"].map(|name| of_run[name]);
        assert_eq!(outcomes.iter().sum::<f64>() as u64, of_run["offered"] as u64, "{site}");

        let names: Vec<_> = of_run.keys().map(String::as_str).collect();
        let study =
            ["compare", "office.toml", "--policy", policy, "--replications", "2", "--out", "study"];
        let output = dir.run(study.into_iter().chain(["--metric", &names.join(",")]));
        assert_eq!(output.code, 0, "{output:?}");
        let of_study = read_metrics(&read("study/data/runs.csv"), [2, 3], |row| &row[1] == "1");
        assert_eq!(of_study, of_run, "{site}");

        // A golden record has the metrics that `test` has measured, to four digits and twelve decimals.
        assert_eq!(dir.faxsim("test office.toml --bless").code, 0);
        let record: toml::Table = read("office.golden").parse().unwrap();
        let measures = record["measures"].as_str().unwrap().lines();
        let mut claims = String::new();
        for (name, value) in measures.map(|line| line.split_once(" = ").unwrap()) {
            if value.starts_with("never") {
                assert!(!of_run.contains_key(name), "{name}\n{site}");
                continue;
            }
            let value = value.split(' ').next().unwrap().parse::<f64>().unwrap();
            let expected = of_run[name];
            assert!(
                (value - expected).abs() <= 5e-4 * expected + 1e-12,
                "{name}: {value}, not {expected}\n{site}"
            );
            if ["undelivered", "late_results", "lost", "delivered", "in_flight"].contains(&name) {
                write!(claims, "'{name} == {expected}', ").unwrap();
            }
        }
        let claims = format!("[[expect]]\nthat = [{claims}]\nreplications = 1\n");
        fs::write(dir.path("claims.toml"), format!("{site}{claims}")).unwrap();
        let output = dir.faxsim("test claims.toml");
        assert_eq!(output.code, 0, "{output:?}");
    }
    assert!(sites_with_backlog >= 2, "{sites_with_backlog}");
}

#[test]
fn plan_has_one_answer_however_its_targets_are_given() {
    const DEFAULTS: [&str; 3] = [
        "calls.incoming.answered.busiest_hour >= 99 %",
        "outgoing.within(10 min) >= 95 %",
        "incoming.within(1 h) >= 95 %",
    ];
    for seed in 0..quick_or_full(1, 8) {
        let random = &mut ChaCha8Rng::seed_from_u64(seed);
        let [sent, received] = [(); 2].map(|()| random.random_range(100..600));
        let outage = "faults = [{ part = 'b', at = '10:00', repair-after = '30 min' }]";
        let site = format!(
            "failover = true\nservers = {{ a.lines = 3, b.lines = 3 }}\n{}\n\
             traffic = [{{ rate = '{sent}/day' }}, {{ from = 'remote', rate = '{received}/day' }}]\n",
            if seed % 2 == 1 { outage } else { "" }
        );
        let dir = TestDir::new(&site);
        fs::write(dir.path("stated.toml"), format!("targets = {DEFAULTS:?}\n{site}")).unwrap();
        let plan = |arguments: &[&str]| {
            let runs = quick_or_full("2", "20");
            let output = dir.run([&["plan", "--json", "--replications", runs], arguments].concat());
            let plan: Json = serde_json::from_str(&output.stdout).unwrap();
            assert!(
                plan["situations"][0]["targets"].as_array().is_some_and(|all| all.len() == 3),
                "{plan}"
            );
            (output.code, plan["situations"].clone())
        };
        let by_default = plan(&["office.toml"]);
        assert_eq!(plan(&["stated.toml"]), by_default, "{site}");
        let options = DEFAULTS.map(|target| ["--target", target]).concat();
        assert_eq!(plan(&[&["office.toml"], &options[..]].concat()), by_default, "{site}");
    }
}

#[test]
fn late_counts_arrivals_and_failed_leaves_out_rejections() {
    // The second fax waits for the first, and the third finds no server.
    let dir = TestDir::new(
        "length = '6 h'\nservers.fax.lines = 1\nclients = { a.server = 'fax', b.server = 'fax' }\n\
         documents.letter = { pages = ['itu1'], holding-time = '40 min' }\nlate-after = '1 h'\n\
         traffic = [{ from = 'a', at = '0 s', batch = 2 }, { from = 'b', at = '2 h', expires-after = '1 h' }]\n\
         faults = [{ part = 'fax', at = '110 min', repair-after = '3 h' }]\n",
    );
    let run = dir.faxsim("run office.toml --json").json();
    let counts =
        ["delivered", "late", "rejected", "failed"].map(|name| run["faxes"][name].as_u64());
    assert_eq!(counts, [2, 1, 1, 0].map(Some), "{run}");
    assert_eq!(run["metrics"]["late"], 1.0);
    assert_eq!(run["metrics"]["failed"], 0.0);
}

#[test]
fn received_faxes_that_a_disk_loses_miss_the_target_or_are_in_the_headline() {
    let dir = TestDir::new(
        "failover = true\nhealth-check = 'service'\nservers.fax = { count = 2, lines = 8 }\n\
         clients.desk = { count = 2, server = 'fax', read-after = '4 h' }\n\
         traffic = [{ from = 'remote', rate = '500/day' }]\n",
    );
    let command = "failover office.toml --part fax1.disk --at 12:00 --replications 10";
    let by_default = dir.faxsim(&format!("{command} --json"));
    let targets = by_default.json()["failures"][0]["targets"].take();
    assert_eq!(by_default.code, 1);
    assert!(targets[1]["metric"] == "incoming.within(1 h)" && targets[1]["verdict"] == "missed");
    let text =
        dir.faxsim(&format!("{command} --target calls.incoming.answered>=80%")).expect_success();
    let headline = text.split("\n\n").next().unwrap().replace('\n', " ");
    assert!(headline.starts_with("The targets hold") && headline.contains("fax1.disk"), "{text}");
}

fn check(site: &str, expectation: &str) -> CommandOutput {
    TestDir::new(&format!("{site}[[expect]]\n{expectation}\n")).faxsim("test office.toml")
}

/// Its delivery times differ widely between seeds.
const BUSY: &str = "length = '8 h'\nservers.fax.lines = 2\ntraffic = [{ rate = '75 /h' }]\n";

/// Returns `metric` in the runs of [`BUSY`] with the seeds from 1 to `runs`.
fn values_by_seed(metric: &str, runs: u32) -> Vec<f64> {
    let dir = TestDir::new(BUSY);
    let study =
        format!("compare office.toml --policy conventional --replications {runs} --out study");
    dir.faxsim(&format!("{study} --metric {metric}")).expect_success();
    let rows = read_table(&dir.path("study/data/runs.csv"));
    rows.iter().map(|row| row["value"].parse().unwrap()).collect()
}

#[test]
fn lucky_seed_passes_no_limit() {
    let runs = values_by_seed("delivery_time.mean", 20);
    let (seed, lowest) = (1..).zip(&runs).min_by(|a, b| a.1.total_cmp(b.1)).unwrap();
    let site = format!("seed = {seed}\n{BUSY}");
    let limit = format!("that = 'delivery_time.mean < {:.0} s'", lowest + 1.0);
    check(&site, &format!("{limit}\nreplications = 1")).expect_success();
    assert_eq!(check(&site, &limit).code, 1);

    // A limit at the mean itself gets the most runs.
    let mean = runs.iter().sum::<f64>() / 20.0;
    let close = check(BUSY, &format!("that = 'delivery_time.mean < {mean:.0} s'"));
    assert_mentions(&close.stdout, &["200"]);
}

#[test]
fn maximum_must_hold_in_each_run_and_in_that_of_the_own_seed() {
    let longest = values_by_seed("delivery_time.max", 40);
    let worst = longest[..20].iter().copied().fold(0.0, f64::max);
    let limit = |seconds: f64| format!("that = 'delivery_time.max < {seconds:.0} s'");
    check(BUSY, &limit(worst + 1.0)).expect_success();
    for replications in ["", "\nreplications = 20"] {
        assert_eq!(check(BUSY, &(limit(worst - 1.0) + replications)).code, 1);
    }
    let seed = 1 + longest.iter().position(|&seconds| seconds > worst + 2.0).unwrap();
    let output = check(&format!("seed = {seed}\n{BUSY}"), &limit(worst + 1.0));
    assert_eq!(output.code, 1);
    assert_mentions(&output.stdout, &[&format!("--seed {seed}")]);
}

const LATE_FAULT: &str = "servers.fax.lines = 2\ntraffic = [{ rate = '10 /h' }]\n\
    faults = [{ name = 'crash', part = 'fax', at = 'Tue 09:30', repair-after = '6 h' }]\n";

#[test]
fn fault_happens_or_the_test_is_vacuous() {
    let claim = "that = 'undelivered == 0'";
    assert_eq!(check(LATE_FAULT, claim).code, 1);
    for keys in ["length = '1 d'", "length = '3 d'\nwarm-up = '2 d'"] {
        assert_eq!(check(&format!("{keys}\n{LATE_FAULT}"), claim).code, 4, "{keys}");
    }
    let switched_off = LATE_FAULT.replace("name =", "active = false, name =");
    check(&format!("length = '1 d'\n{switched_off}"), claim).expect_success();
    let untriggered = LATE_FAULT.replace("at = 'Tue 09:30'", "before-output = 1_000_000");
    assert_eq!(check(&untriggered, claim).code, 4);
}

#[test]
fn alternatives_share_the_longest_default_length() {
    let dir = TestDir::new(LATE_FAULT);
    let offered = |options: &str| {
        dir.faxsim(&format!("run office.toml --causes none --json {options}")).json()["faxes"]["offered"].clone()
    };
    assert_eq!(offered(""), offered("--set length=2d"));
    assert_eq!(
        offered("--set crash.active=false"),
        offered("--set crash.active=false --set length=1d")
    );
    let study = "compare office.toml --policy conventional --vary crash.active=false,true --metric offered --replications 2 --format csv";
    let by_default = dir.faxsim(study).expect_success();
    assert_eq!(by_default, dir.faxsim(&format!("{study} --set length=2d")).expect_success());
}

#[test]
fn comparison_is_the_next_baseline_and_no_baseline_is_overwritten() {
    let dir = TestDir::new(&format!("servers.peer.lines = 1\n{BUSY}"));
    let compare =
        |options: &str| dir.faxsim(&format!("compare office.toml --replications 2 {options}"));
    for (policies, [first, second]) in
        [("hardened", ["v1", "v2"]), ("conventional,patent", ["w1", "w2"])]
    {
        compare(&format!("--policy {policies} --out {first}")).expect_success();
        let expected = compare(&format!("--against {first} --out {second} --format csv")).stdout;
        let output = compare(&format!("--against {second} --format csv"));
        assert!(
            output.code == 0 && output.stdout == expected && !expected.is_empty(),
            "{output:?}"
        );
    }
    compare("--policy hardened --set settings.hardened.copies=2 --out v3").expect_success();
    assert_mentions(&compare("--against v3 --out v2").expect_error(2), &["v2", "--force"]);
    assert_mentions(&compare("--against v4").expect_error(2), &["--against v4"]);
    let stderr = compare("--against v1 --out missing/../v1 --force").expect_error(2);
    assert_mentions(&stderr, &["--against v1", "--out"]);
}

#[test]
fn study_shares_its_folder_with_other_files() {
    let dir = TestDir::new(BUSY);
    let commands = [
        "compare --policy patent --replications 2",
        "failover --part fax.modem --at 30min --for 10min --replications 2",
        "plan --replications 2",
    ];
    for (index, command) in commands.into_iter().enumerate() {
        let (name, options) = command.split_once(' ').unwrap();
        dir.faxsim(&format!("run office.toml --causes none --report out{index}")).expect_success();
        let note = dir.path(&format!("out{index}/.gitkeep"));
        fs::write(&note, "mine").unwrap();
        let output = dir.faxsim(&format!("{name} office.toml {options} --report out{index}"));
        assert!([0, 1, 5].contains(&output.code), "{output:?}");
        assert_eq!(fs::read_to_string(note).unwrap(), "mine");
        assert!(!dir.path(&format!("out{index}/data/faxes.csv")).exists(), "{command}");
    }
    dir.faxsim("compare office.toml --replications 2 --out .").expect_success();
    assert_eq!(fs::read_to_string(dir.path("office.toml")).unwrap(), BUSY);

    fs::create_dir(dir.path("mine")).unwrap();
    fs::write(dir.path("mine/scenario.toml"), "# Another site.").unwrap();
    dir.faxsim("compare office.toml --replications 2 --out mine --force").expect_error(2);
    assert_eq!(super::file_names(&dir.path("mine")), ["scenario.toml"]);
}

#[test]
fn edited_fax_records_stay() {
    let dir = TestDir::new(BUSY);
    let command =
        "compare office.toml --policy conventional --replications 2 --fax-records faxes.csv";
    for _ in 0..2 {
        dir.faxsim(command).expect_success();
    }
    let edited =
        fs::read_to_string(dir.path("faxes.csv")).unwrap().replacen("delivered", "lost", 1);
    fs::write(dir.path("faxes.csv"), &edited).unwrap();
    dir.faxsim(command).expect_error(2);
    assert_eq!(fs::read_to_string(dir.path("faxes.csv")).unwrap(), edited);
}
