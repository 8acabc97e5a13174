//! Tests the scoreboard on a terminal against the JSON of the same study.

use rand::SeedableRng as _;
use rand_chacha::ChaCha8Rng;
use regex_lite::Regex;
use serde_json::Value as Json;

use super::oracle::generate_site;
use super::{assert_mentions, best};
use crate::cli::TestDir;
use crate::support::seeds::first_seed;
use crate::support::size::quick_or_full;

fn policy_name(place: &Json) -> &str {
    place["policy"].as_str().unwrap()
}

fn missed_targets(place: &Json) -> Vec<&Json> {
    let targets = place["targets"].as_array().unwrap().iter();
    targets.filter(|target| target["met"] == false).map(|target| &target["metric"]).collect()
}

#[test]
fn eight_policies_fit_one_screen_in_the_order_of_their_places() {
    let row_pattern = Regex::new(r"(?m)^(\d\??|=| +\() *([a-z-]+)\)?  +[\d✗].*$").unwrap();
    // So few runs get a warning about their random faults, above the answer.
    let rare_faults = Regex::new(r"(?s)\Awarning: .*?year\.\n").unwrap();
    let first = first_seed(0);
    for seed in first..first + quick_or_full(1, 40) {
        let dir = TestDir::new(&generate_site(seed, &mut ChaCha8Rng::seed_from_u64(seed)));
        let runs = quick_or_full(3, 6);
        let command = format!("compare office.toml --policy all --replications {runs} --out study");
        let screen = rare_faults.replace(&dir.on_terminal(&command), "").into_owned();
        let study = dir.faxsim(&format!("{command} --json")).json();
        let places = study["rankings"][0]["places"].as_array().unwrap();
        assert!(screen.lines().count() <= 24, "{screen}");
        assert!(screen.lines().all(|line| line.chars().count() <= 80), "{screen}");

        let board: Vec<_> = row_pattern.captures_iter(&screen).collect();
        assert_eq!((places.len(), board.len()), (7, 8), "{screen}");
        assert_eq!(&board[7][2], "ideal-pool");
        for (index, (place, row)) in places.iter().zip(&board).enumerate() {
            assert_eq!(&row[2], policy_name(place), "{screen}");
            let is_level = index > 0 && place["reason"].is_null();
            let is_unsure = !place["reason"].is_null() && place["sure"] == false;
            assert_eq!([&row[1] == "=", row[1].ends_with('?')], [is_level, is_unsure], "{screen}");
            assert_eq!(row[0].contains('✗'), !missed_targets(place).is_empty(), "{screen}");
        }
        if let [winner] = best(&study, "policy")[..] {
            assert_mentions(screen.lines().next().unwrap(), &[winner]);
        }
    }
}
