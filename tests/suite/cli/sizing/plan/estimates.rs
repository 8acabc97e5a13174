//! `compare`, `test`, `plan` and `failover` give one estimate and one verdict, which Erlang B and a
//! recount of the runs confirm.

use std::fmt::Write as _;
use std::fs;
use std::ops::Range;

use faxsim::internals::engine::RandomStreams;
use serde_json::Value;

use crate::cli::TestDir;
use crate::support::doc_figures;
use crate::support::seeds::experiment_seeds;
use crate::support::size::quick_or_full;

const COMMANDS: [&str; 4] = ["compare", "test", "plan", "failover"];
const MEASURED_HOURS: f64 = 2.0;

/// A loss system, with a limit on its blocking.
#[derive(Debug)]
struct Site {
    text: String,
    lines: u32,
    hourly_calls: f64,
    /// The runs of the commands that take a fixed number.
    runs: f64,
    blocking: f64,
    limit: f64,
}

fn erlang_b(lines: u32, erlangs: f64) -> f64 {
    let term = |calls: u32| (1..=calls).map(|call| erlangs / f64::from(call)).product::<f64>();
    term(lines) / (0..=lines).map(term).sum::<f64>()
}

/// Returns a site of 20 to 5,000 faxes a day.
fn generate_site(seed: u64) -> Site {
    let random = &mut RandomStreams::new(seed, 0).stream("site");
    let daily_calls = (20.0 * libm::pow(250.0, random.unit_open())).round();
    let hourly_calls = daily_calls / 24.0;
    let minutes = 1 + random.below(6);
    let percent = [1, 1, 2, 5][random.below(4) as usize];
    let limit = f64::from(percent) / 100.0;
    let erlangs = hourly_calls * f64::from(minutes) / 60.0;
    let ceiling = limit * 0.5 * libm::pow(12.0, random.unit_open());
    let lines = (1..100).find(|&lines| erlang_b(lines, erlangs) < ceiling).unwrap();
    let runs = (8_000.0 / hourly_calls / MEASURED_HOURS).ceil().max(20.0);
    // The name of the traffic gives each site its own random numbers.
    let text = format!(
        "policy = 'conventional'\nlength = '3 h'\nwarm-up = '1 h'\n\
         targets = ['calls.busy < {percent} %']\n\
         servers.fax = {{ lines = {lines}, disk = '20 GiB' }}\n\
         documents.letter = {{ pages = ['itu1'], holding-time = '{minutes} min' }}\n\
         traffic = [{{ name = 'in{seed}', from = 'remote', stages = [{{ at = '0 s', rate = '{daily_calls} /d' }}], redials = 0 }}]\n\
         expect = [{{ that = 'calls.busy < {percent} %', replications = {runs} }}]\n"
    );
    Site { text, lines, hourly_calls, runs, blocking: erlang_b(lines, erlangs), limit }
}

#[derive(Debug)]
struct Answer {
    interval: [f64; 2],
    expected_calls: f64,
    is_met: Option<bool>,
}

fn interval_of(result: &Value) -> [f64; 2] {
    [0, 1].map(|end| result["interval"][end].as_f64().unwrap_or_else(|| panic!("{result:#}")))
}

fn judged(result: &Value, calls_per_run: f64) -> Answer {
    // Only the runs with a call are counted.
    let runs = result["runs"].as_f64().unwrap() / -libm::expm1(-calls_per_run);
    Answer {
        interval: interval_of(result),
        expected_calls: runs * calls_per_run,
        is_met: (result["verdict"] != "inconclusive").then(|| result["verdict"] == "met"),
    }
}

/// Returns the answer of each of `COMMANDS`. Calls are not affected by a failure of the LAN.
fn ask(site: &Site) -> [Answer; 4] {
    let dir = TestDir::new(&site.text);
    let Site { lines, runs, .. } = site;
    let calls_per_run = site.hourly_calls * MEASURED_HOURS;
    let expected_calls = runs * calls_per_run;
    let compare = "compare office.toml --policy conventional --metric calls.busy --json";
    let study = dir.faxsim(&format!("{compare} --replications {runs}")).json();
    let interval @ [low, high] = interval_of(&study["found"][0]);
    let is_met = (!(low..high).contains(&site.limit)).then_some(high < site.limit);
    let compared = Answer { interval, expected_calls, is_met };

    let test = dir.faxsim("test office.toml");
    // The line ends with the two ends of the interval.
    let words = test.stdout.lines().next().unwrap().split_whitespace();
    let numbers: Vec<f64> = words.filter_map(|word| word.parse().ok()).collect();
    let ends = &numbers[numbers.len() - 2..];
    let is_met = (test.code != 5).then_some(test.code == 0);
    let tested = Answer { interval: [ends[0] / 100.0, ends[1] / 100.0], expected_calls, is_met };

    let plan = dir.faxsim(&format!("plan office.toml --choose fax.lines={lines} --json")).json();
    let failover = dir.faxsim("failover office.toml --part lan --json").json();
    // The baseline covers the whole run and the failure one hour, so they can differ near the limit.
    check_verdict(site, "failover", &judged(&failover["baseline"]["targets"][0], calls_per_run));
    let row = judged(&failover["failures"][0]["targets"][0], site.hourly_calls);
    [compared, tested, judged(&plan["search"]["tried"][0], calls_per_run), row]
}

fn check_verdict(site: &Site, command: &str, answer: &Answer) {
    let ratio = site.blocking / site.limit;
    let context = format!("{command}: {answer:?}\n{site:?}");
    if (ratio - 1.0).abs() > 0.2 {
        assert_ne!(answer.is_met, Some(ratio > 1.0), "{context}");
    }
    if ["plan", "failover"].contains(&command) && !(0.5..2.0).contains(&ratio) {
        assert!(answer.is_met.is_some(), "{context}");
    }
    assert!(answer.interval[1] > 0.0, "{context}");
}

/// Checks the verdicts. Returns for each command how many of its intervals with 30 or more expected
/// events cover the truth, and how many there are.
fn check_sites(seeds: Range<u64>) -> [[u32; 2]; 4] {
    let mut coverage = [[0; 2]; 4];
    for site in seeds.map(generate_site) {
        for (index, answer) in ask(&site).into_iter().enumerate() {
            check_verdict(&site, COMMANDS[index], &answer);
            let [low, high] = answer.interval;
            if answer.expected_calls * site.blocking >= 30.0 {
                coverage[index][0] += u32::from((low..=high).contains(&site.blocking));
                coverage[index][1] += 1;
            }
        }
    }
    coverage
}

#[test]
fn commands_agree_with_erlang_b() {
    check_sites(1_000..quick_or_full(1_001, 1_003));
}

#[test]
fn pooled_values_and_differences_match_a_recount_of_the_runs() {
    let dir = TestDir::new(
        "length = '1 h'\nservers.fax = { count = 2, lines = 1 }\n\
         traffic = [{ rate = '15 /h' }, { from = 'remote', rate = '15 /h' }]",
    );
    let runs = quick_or_full(5, 20);
    let metrics_of = |policy: &str| -> Vec<Value> {
        let command = format!("run office.toml --policy {policy} --causes none --json --seed");
        (1..=runs)
            .map(|seed| dir.faxsim(&format!("{command} {seed}")).json()["metrics"].take())
            .collect()
    };
    let plain_runs = ["conventional", "hardened"].map(metrics_of);
    for (metric, count) in [
        ("calls.incoming.busy", "calls.incoming.made"),
        ("outgoing.delivery_time.mean", "outgoing.delivered"),
        ("outgoing.spent.line", "outgoing.offered"),
        ("takeovers.share", "offered"),
    ] {
        let compare = format!(
            "compare office.toml --policy conventional,hardened --replications {runs} --json"
        );
        let found = dir.faxsim(&format!("{compare} --metric {metric}")).json()["found"].take();
        let mut sums = [[0.0; 2]; 2];
        for (sum, of_policy) in sums.iter_mut().zip(&plain_runs) {
            for run in of_policy {
                let [value, weight] = [metric, count].map(|name| run[name].as_f64().unwrap());
                *sum = [sum[0] + value * weight, sum[1] + weight];
            }
        }
        let [baseline, other] = sums.map(|[numerator, denominator]| numerator / denominator);
        for (shown, recount) in [(&found[1], other), (&found[1]["difference"], other - baseline)] {
            assert!((shown["mean"].as_f64().unwrap() - recount).abs() < 1e-6, "{shown}, {recount}");
        }
        dir.faxsim(&format!("{compare} --metric {metric} --out study"));
        assert_eq!(dir.faxsim("merge study --format json").json()["found"], found);
    }
    assert!(!fs::read_to_string(dir.path("study/data/runs.csv")).unwrap().contains("weight"));
}

mod experiments {
    use super::*;

    #[test]
    #[ignore = "takes minutes"]
    fn published_coverage_of_intervals() {
        let seeds = experiment_seeds(0..240);
        let coverage = check_sites(seeds.clone());
        let mut table = "| Command | Intervals | Cover the truth |\n|---|---:|---:|\n".to_owned();
        let percentages =
            coverage.map(|[covered, all]| 100.0 * f64::from(covered) / f64::from(all));
        for (index, command) in COMMANDS.into_iter().enumerate() {
            let _ = writeln!(
                table,
                "| `{command}` | {} | {:.1} % |",
                coverage[index][1], percentages[index]
            );
        }
        assert!(percentages.iter().all(|percent| (92.0..=99.0).contains(percent)), "{table}");
        doc_figures::check_experiment("reports/error-rates.md", "coverage", &table, Some(seeds));
    }
}
