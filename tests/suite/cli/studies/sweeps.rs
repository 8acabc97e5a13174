//! Tests that the ranges of a sweep agree with studies of its single values.

use rand::SeedableRng as _;
use rand_chacha::ChaCha8Rng;

use super::oracle::generate_site;
use super::page::{one_busy_server, page, rows};
use crate::cli::TestDir;
use crate::support::seeds::first_seed;
use crate::support::size::quick_or_full;

const PAIR: &str = "compare office.toml --policy conventional,patent --replications 8";

#[test]
fn ranges_agree_with_studies_of_single_loads() {
    let first = first_seed(0);
    for seed in first..first + quick_or_full(2, 30) {
        let site = generate_site(seed, &mut ChaCha8Rng::seed_from_u64(seed));
        let dir = TestDir::new(&site);
        let sweep = dir.faxsim(&format!("{PAIR} --vary load=0.5,2,4 --out study --json")).json();
        let mut points = rows(&dir, "study/data/summary.csv");
        points.retain(|point| !point["target_met"].is_empty());
        assert!(points.len() >= 6, "{site}");
        for (index, load) in ["0.5", "2", "4"].into_iter().enumerate() {
            let single = dir.faxsim(&format!("{PAIR} --set load={load} --json")).json();
            let ranking = &single["rankings"][0];
            for point in points.iter().filter(|point| point["load"] == load) {
                let places = ranking["places"].as_array().unwrap();
                let place = places.iter().find(|place| place["policy"] == point["policy"]).unwrap();
                let targets = place["targets"].as_array().unwrap();
                let target =
                    targets.iter().find(|target| target["metric"] == point["metric"]).unwrap();
                assert_eq!(point["target_met"], target["met"].to_string(), "{site}\n{point:?}");
            }
            assert_eq!(best_policies(&sweep["rankings"][index]), best_policies(ranking), "{site}");
        }
    }
}

fn best_policies(ranking: &serde_json::Value) -> Vec<&serde_json::Value> {
    ranking["best"].as_array().unwrap().iter().map(|best| &best["policy"]).collect()
}

#[test]
fn headline_says_up_to_which_load_each_policy_holds() {
    // Two lines carry under 120 of these faxes an hour, and all six under 360.
    let dir = TestDir::new(&one_busy_server(50));
    let text =
        dir.faxsim(&format!("{PAIR} --vary load=0.5,1,4,12 --report study")).expect_success();
    let headline = "patent meets the target up to load 4, conventional up to 1.";
    assert!(text.starts_with(headline), "{text}");
    assert!(page(&dir).contains(&format!("<h1>{headline}</h1>")));
}

#[test]
fn headline_of_two_keys_holds_in_every_panel() {
    let dir = TestDir::new(&one_busy_server(50));
    let text =
        dir.faxsim(&format!("{PAIR} --vary load=0.5,3,20 --vary s1.lines=2,6")).expect_success();
    let headline =
        "With every s1.lines, patent meets the target up to load 3, conventional at 0.5.";
    assert!(text.replace('\n', " ").starts_with(headline), "{text}");
}

#[test]
fn values_in_mixed_units_make_one_curve() {
    let dir = TestDir::new(&one_busy_server(50));
    let rates = "2Mbit/s,512kbit/s,1Gbit/s";
    dir.faxsim(&format!("{PAIR} --vary s1.imaging-rate={rates} --report study")).expect_success();
    let chart = std::fs::read_to_string(dir.path("study/charts/ranking.svg"))
        .unwrap()
        .replace([' ', '\u{a0}'], "");
    let ticks =
        ["512kbit/s", "1Gbit/s"].map(|rate| chart.find(&format!("\n{rate}\n")).expect(&chart));
    assert!(ticks.is_sorted(), "{chart}");
}
