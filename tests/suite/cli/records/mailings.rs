//! Tests that a model has the mailings of its log at the times at which they come.

use std::fs;

use crate::cli::TestDir;
use crate::support::size::{first_if_quick, quick_or_full};

/// Returns a folder with the model `fit.toml` of a site that has this `mailing`, and that model's traffic.
fn fit(mailing: &str, weeks: u32) -> (TestDir, toml::Table) {
    let dir = TestDir::new(&format!(
        "start = 'Mon 00:00'\nlength = '{} d'\nservers.fax = {{ lines = 6, profile = 'hylafax' }}\n\
         traffic = [{{ rate = '150/day' }}, {{ from = 'remote', rate = '200/day' }}, {{ {mailing} }}]\n",
        7 * weeks
    ));
    assert_eq!(dir.faxsim("run office.toml --out real").code, 0);
    dir.faxsim("new fit.toml --from-log real/data/xferfaxlog").expect_success();
    let model = fs::read_to_string(dir.path("fit.toml")).unwrap().parse().unwrap();
    (dir, model)
}

fn mean_of(dir: &TestDir, file: &str, metric: &str) -> f64 {
    let command = format!(
        "compare {file} --policy conventional --metric {metric} --replications 4 --set length=28d --json"
    );
    dir.faxsim(&command).json()["found"][0]["mean"].as_f64().unwrap()
}

#[test]
fn recurring_mailing_keeps_its_times_and_its_size() {
    let business_days = ["Mon", "Tue", "Wed", "Thu", "Fri"].map(|day| format!("{day} 10:30"));
    let cases = [
        (vec!["Mon 22:00".to_owned()], "week", 200, ""),
        (business_days.to_vec(), "week", 80, ""),
        (vec!["05:15".to_owned()], "day", 60, ", batch-spacing = '15 s'"),
    ];
    for (times, every, size, spacing) in first_if_quick(1, cases) {
        let (dir, model) =
            fit(&format!("at = {times:?}, every = '{every}', batch = {size}{spacing}"), 4);
        let sources = model["traffic"].as_array().unwrap();
        let batches: Vec<_> =
            sources.iter().filter(|source| source.get("batch").is_some()).collect();
        assert_eq!(batches.len(), 1, "{model}");
        assert_eq!(batches[0]["at"], times.into(), "{model}");
        assert_eq!(batches[0]["every"].as_str(), Some(every));
        for (metric, tolerance) in [("offered", 0.03), ("calls.incoming.answered", 0.01)] {
            let [real, fitted] =
                ["office.toml", "fit.toml"].map(|file| mean_of(&dir, file, metric));
            assert!((fitted / real - 1.0).abs() < tolerance, "{metric}: {fitted}, {real}\n{model}");
        }
    }
}

#[test]
fn peak_hours_are_no_mailing() {
    // Two hours have twice the rate of the other six.
    let stages = "stages = [{ at = '08:00', rate = '100 /h' }, { at = '10:00', rate = '200 /h' }, \
        { at = '12:00', rate = '100 /h' }, { at = '16:00', rate = '0 /h' }]";
    for seed in 1..=quick_or_full(3, 20) {
        let dir = TestDir::new(&format!(
            "seed = {seed}\nstart = 'Mon 00:00'\nlength = '5 d'\nservers.fax.lines = 20\n\
             traffic = [{{ {stages}, every = 'day' }}]\n"
        ));
        assert_eq!(dir.faxsim("run office.toml --out real").code, 0);
        dir.faxsim("new fit.toml --from-log real/data/xferfaxlog").expect_success();
        let model: toml::Table = fs::read_to_string(dir.path("fit.toml")).unwrap().parse().unwrap();
        assert_eq!(model["traffic"].as_array().unwrap().len(), 1, "seed {seed}: {model}");
    }
}

#[test]
fn irregular_mailings_at_night_block_no_caller_by_day() {
    let (dir, model) =
        fit("at = ['23 h', '74 h', '213 h', '340 h', '457 h', '602 h'], batch = 150", 4);
    assert!(mean_of(&dir, "fit.toml", "calls.incoming.answered") > 0.995, "{model}");
}

#[test]
fn holdout_test_notices_a_mailing_that_has_moved_into_the_day() {
    let (_, model) = fit("at = ['22 h', '190 h', '358 h', '515 h'], batch = 200", 4);
    assert!(model["fit-warnings"].to_string().contains("faxes in the busy hour"), "{model}");
}

#[test]
fn log_without_a_fax_gives_no_model() {
    let dir = TestDir::new("");
    let row = "01/02/01 22:00\tRECV\t1\tttyS0\t\t\"\"\tfax\t\"1\"\t\"\"\t0\t0\t0:00:34\t0:00:00\t\"No carrier\"\t\"\"\t\"\"\t\"\"\t\"\"\t\"\"\n";
    fs::write(dir.path("xferfaxlog"), row).unwrap();
    assert!(
        dir.faxsim("new fit.toml --from-log xferfaxlog").expect_error(2).contains("xferfaxlog")
    );
    assert!(!dir.path("fit.toml").exists());
}
