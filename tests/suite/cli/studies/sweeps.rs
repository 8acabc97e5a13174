//! Tests that the ranges of a sweep agree with studies of its single values.

use rand::SeedableRng as _;
use rand_chacha::ChaCha8Rng;

use super::oracle::generate_site;
use super::page::{number, one_busy_server, rows};
use crate::cli::TestDir;
use crate::support::seeds::first_seed;
use crate::support::size::quick_or_full;

fn pair() -> String {
    format!(
        "compare office.toml --policy conventional,patent --replications {}",
        quick_or_full(2, 8)
    )
}

#[test]
fn ranges_agree_with_studies_of_single_loads() {
    let pair = pair();
    let first = first_seed(0);
    for seed in first..first + quick_or_full(1, 30) {
        let site = generate_site(seed, &mut ChaCha8Rng::seed_from_u64(seed));
        let dir = TestDir::new(&site);
        let sweep = dir.faxsim(&format!("{pair} --vary load=0.5,2,4 --out study --json")).json();
        let mut points = rows(&dir, "study/data/summary.csv");
        points.retain(|point| !point["target_met"].is_empty());
        assert!(points.len() >= 6, "{site}");
        for (index, load) in ["0.5", "2", "4"].into_iter().enumerate() {
            let single = dir.faxsim(&format!("{pair} --set load={load} --json")).json();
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
fn each_policy_meets_the_target_at_the_loads_that_its_lines_carry() {
    let dir = TestDir::new(&one_busy_server(50));
    let options = "--vary load=1,4,16 --vary s1.lines=2,6 --set length=1h --out study";
    dir.faxsim(&format!("{} {options}", pair())).expect_success();
    let mut points = rows(&dir, "study/data/summary.csv");
    points.retain(|point| !point["target_met"].is_empty());
    assert_eq!(points.len(), 3 * 2 * 2);
    for point in points {
        // A line carries under 60 of these faxes an hour, and the two peers have four lines.
        let lines =
            number(&point, "s1.lines") + if point["policy"] == "patent" { 4.0 } else { 0.0 };
        let is_carried = 50.0 * number(&point, "load") < 60.0 * lines;
        assert_eq!(point["target_met"], is_carried.to_string(), "{point:?}");
    }
}

#[test]
fn values_in_mixed_units_make_one_curve() {
    let dir = TestDir::new(&one_busy_server(50));
    let rates = "2Mbit/s,512kbit/s,1Gbit/s";
    dir.faxsim(&format!("{} --vary s1.imaging-rate={rates} --report study", pair()))
        .expect_success();
    let chart = std::fs::read_to_string(dir.path("study/charts/ranking.svg"))
        .unwrap()
        .replace([' ', '\u{a0}'], "");
    let ticks =
        ["512kbit/s", "1Gbit/s"].map(|rate| chart.find(&format!("\n{rate}\n")).expect(&chart));
    assert!(ticks.is_sorted(), "{chart}");
}
