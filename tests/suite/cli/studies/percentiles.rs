//! A percentile of a study is that of its faxes, as a recount of `--fax-records` gives it.

use serde::Deserialize;
use serde_json::Value as Json;

use super::json_of;
use crate::cli::TestDir;
use crate::support::seeds::first_seed;
use crate::support::size::quick_or_full;

const LEVELS: [(&str, f64); 3] = [("p50", 0.5), ("p95", 0.95), ("p99", 0.99)];
const STUDY: &str = "compare office.toml --policy conventional --metric \
    outgoing.delivery_time.p50,outgoing.delivery_time.p95,outgoing.delivery_time.p99";

/// Returns two sites whose days differ: by outages, and by volume. The `name` gives each its own random numbers.
fn uneven_sites(name: &str) -> [String; 2] {
    [
        format!(
            "servers.fax.lines = 4\ntraffic = [{{ name = '{name}', rate = '300/day' }}]\n\
             faults = [{{ name = 'of-{name}', part = 'fax.modem', mean-time-to-failure = '3 d', mean-time-to-repair = '2 h' }}]\n"
        ),
        format!(
            "servers.fax.lines = 3\ntraffic = [{{ name = '{name}', rate = '600/day', day-variation = 0.4 }}]\n"
        ),
    ]
}

#[derive(Deserialize)]
struct Fax {
    delivery_time_s: Option<f64>,
}

/// Returns a study with so many `runs`, and the percentiles of its faxes.
fn study_with_recount(dir: &TestDir, runs: u32) -> (Json, [f64; 3]) {
    let study = json_of(dir, &format!("{STUDY} --replications {runs} --fax-records faxes.csv"));
    let faxes = csv::Reader::from_path(dir.path("faxes.csv")).unwrap().into_deserialize::<Fax>();
    let mut times: Vec<_> = faxes.filter_map(|fax| fax.unwrap().delivery_time_s).collect();
    times.sort_by(f64::total_cmp);
    (study, LEVELS.map(|(_, level)| times[(level * times.len() as f64).ceil() as usize - 1]))
}

#[test]
fn percentiles_are_within_two_percent_of_a_recount() {
    for site in uneven_sites("letters") {
        let dir = TestDir::new(&site);
        let (study, recounted) = study_with_recount(&dir, quick_or_full(20, 200));
        for (finding, recounted) in study["found"].as_array().unwrap().iter().zip(recounted) {
            let value = finding["mean"].as_f64().unwrap();
            assert!((value / recounted - 1.0).abs() <= 0.02, "{recounted} for {finding}\n{site}");
        }
    }
}

#[test]
fn saved_runs_and_shards_give_the_same_percentiles() {
    let [site, _] = uneven_sites("letters");
    let dir = TestDir::new(&site);
    let study = format!("{STUDY} --replications 16");
    for shard in ["0/2", "1/2"] {
        assert_eq!(dir.faxsim(&format!("{study} --out study --shard {shard}")).code, 0);
    }
    let merged = dir.faxsim("merge study --format json").json();
    assert_eq!(merged["found"], json_of(&dir, &study)["found"]);
}

#[test]
fn limit_on_a_percentile_gets_the_verdict_of_the_equivalent_share() {
    let [_, site] = uneven_sites("letters");
    let mut codes = Vec::new();
    for minutes in quick_or_full(&[2, 4, 30][..], &[2, 3, 4, 5, 6, 8, 10, 15, 20, 30, 60]) {
        let limits = [
            format!("outgoing.delivery_time.p95 <= {minutes} min"),
            format!("outgoing.within({minutes} min) >= 95 %"),
        ];
        let [of_percentile, of_share] = limits.map(|limit| {
            let expectation = format!("{site}expect = [{{ that = '{limit}', replications = 12 }}]");
            let of_test = TestDir::new(&expectation).faxsim("test office.toml").code;
            let dir = TestDir::new(&format!("targets = ['{limit}']\n{site}"));
            let failover = dir.faxsim("failover office.toml --part fax.line --replications 12");
            let plan = dir.faxsim("plan office.toml --choose fax.lines=3 --replications 40");
            [of_test, failover.code, plan.code]
        });
        assert_eq!(of_percentile, of_share, "{minutes} min");
        codes.push(of_percentile[0]);
    }
    assert!(codes.contains(&0) && codes.contains(&1), "{codes:?}");
}

mod experiments {
    use super::*;

    /// Returns the sites of the study with this `number`. A day's volume follows from its date and the run's seed, so
    /// each study has its traffic on a day of its own.
    fn independent_sites(number: u64) -> [String; 2] {
        let [with_outages, _] = uneven_sites(&format!("study{number}"));
        let start = 24 * number;
        let with_busy_days = format!(
            "warm-up = '{start} h'\nlength = '{} h'\nservers.fax.lines = 3\n[[traffic]]\nname = 'study{number}'\n\
         day-variation = 0.4\nstages = [{{ at = '0 h', rate = '0 /h' }}, {{ at = '{start} h', rate = '70 /h' }}]\n",
            start + 6
        );
        [with_outages, with_busy_days]
    }

    #[test]
    #[ignore = "an experiment"]
    fn intervals_cover_the_percentile_of_the_long_run() {
        const STUDIES: u64 = 100;
        for kind in 0..2 {
            let (_, truths) = study_with_recount(&TestDir::new(&independent_sites(1)[kind]), 3_000);
            let mut covered = [0; 3];
            for seed in (first_seed(2)..).take(STUDIES as usize) {
                let study = json_of(&TestDir::new(&independent_sites(seed)[kind]), STUDY);
                for (level, truth) in truths.into_iter().enumerate() {
                    let [low, high] =
                        [0, 1].map(|end| study["found"][level]["interval"][end].as_f64().unwrap());
                    covered[level] += u64::from((low..=high).contains(&truth));
                }
            }
            println!("site {kind}: {covered:?} of {STUDIES} intervals cover {truths:?}");
            assert!(
                covered.iter().all(|&count| 10 * count >= 9 * STUDIES),
                "site {kind}: {covered:?}"
            );
        }
    }
}
