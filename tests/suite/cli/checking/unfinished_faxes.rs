//! Tests that `test` and `plan` count the faxes that are unfinished at the end of a run, and agree.

use std::fs;

use rand::seq::IndexedRandom as _;
use rand::{RngExt as _, SeedableRng as _};
use rand_chacha::ChaCha8Rng;
use serde::Deserialize;

use super::results::{TestResults, Verdict};
use crate::cli::TestDir;
use crate::support::size::quick_or_full;

const DEAD_MODEM: &str = "policy = 'conventional'\nlength = '3 h'\nservers.fax.lines = 4\n\
    traffic = [{ rate = '60 /h' }]\nfaults = [{ part = 'fax.modem', at = '10 min' }]\n";

/// Returns the results of `faxsim test` for `site` with these `claims`, in one run.
fn check(site: &str, claims: &[&str]) -> TestResults {
    TestDir::new(&format!("{site}[[expect]]\nthat = {claims:?}\nreplications = 1\n"))
        .test("office.toml")
}

#[track_caller]
fn assert_all(verdict: Verdict, site: &str, claims: &[&str]) {
    let results = check(site, claims);
    assert_eq!(results.verdicts(), vec![verdict; claims.len()], "{site}{results:#?}");
}

#[test]
fn stuck_faxes_fail_the_limits_on_service() {
    let missed = [
        "undelivered == 0",
        "failed == 0",
        "late == 0",
        "outgoing.undelivered <= 5",
        "delivery_time.p95 < 5 min",
        "delivery_time.max < 150 min",
        "traffic1.delivery_time.mean <= 10 min",
        "within(24 h) >= 50 %",
    ];
    assert_all(Verdict::Failed, DEAD_MODEM, &missed);
    let met =
        ["rejected == 0", "lost <= 0", "in_flight > 100", "undelivered != 1", "delivered < 20"];
    assert_all(Verdict::Passed, DEAD_MODEM, &met);
}

#[test]
fn outage_without_a_repair_fails_the_times_that_a_short_one_fails() {
    for part in ["'fax'", "'fax.modem'"] {
        for repair in ["", ", repair-after = '20 min'"] {
            let site = DEAD_MODEM
                .replace("'fax.modem', at = '10 min'", &format!("{part}, at = '120 min'{repair}"));
            assert_all(
                Verdict::Failed,
                &site,
                &["wait.max < 1 min", "outgoing.result_time.p95 < 5 min"],
            );
        }
    }
}

/// With some seeds, a fax is lost in the server, and the others expire at their client.
#[test]
fn faxes_that_never_reach_their_server_count_in_the_result_time() {
    for seed in 1..=4 {
        let site = DEAD_MODEM.replace("'fax.modem', at = '10 min'", "'fax', at = '2 h'");
        let site = format!("seed = {seed}\n{site}");
        assert_all(Verdict::Failed, &site, &["outgoing.result_time.p95 < 5 min"]);
    }
}

#[test]
fn share_delivered_in_an_outage_counts_the_faxes_that_a_disk_loses() {
    let dir = TestDir::new(
        "policy = 'conventional'\nlength = '3 h'\nservers.fax.lines = 2\n\
         targets = ['delivered.share >= 90 %']\ntraffic = [{ rate = '20 /h' }, { at = '59 min', batch = 20 }]\n",
    );
    let findings =
        dir.faxsim("failover office.toml --part fax.disk --at 1h --replications 20 --json").json();
    assert_eq!(findings["baseline"]["verdict"], "met");
    assert_eq!(findings["failures"][0]["verdict"], "missed");
}

#[test]
fn batch_that_outlasts_the_runs_is_no_tie() {
    let dir = TestDir::new(
        "policy = 'conventional'\nlength = '1 h'\nservers.fax = { lines = 8, disk = '20 GiB' }\n\
         traffic = [{ at = '0 s', batch = 300, deadline = '3 h' }]\n",
    );
    let command =
        "compare office.toml --policy conventional --vary fax.lines=1,2 --replications 3 --json";
    let study = dir.faxsim(command).json();
    let best = study["rankings"][0]["best"].as_array().unwrap();
    assert!(best.len() == 1 && best[0]["variation"] == "fax.lines=2", "{best:?}");
}

#[test]
fn calls_in_progress_and_faxes_that_are_not_due_fail_nothing() {
    let site = "length = '61 min'\nservers.fax.lines = 9\n\
        documents.letter = { pages = ['itu1'], holding-time = '3 min' }\n\
        traffic = [{ at = ['1 min', '60 min'] }, { from = 'remote', at = '60 min' }, { at = '0 s', send-at = '62 min' }]\n";
    let claims = [
        "in_flight == 3",
        "undelivered == 0",
        "outgoing.delivery_time.max < 4 min",
        "incoming.stored_time.max < 4 min",
        "within(24 h) == 100 %",
        "delivered.share == 100 %",
    ];
    assert_all(Verdict::Passed, site, &claims);
}

#[test]
fn passing_time_says_if_it_leaves_out_many_failed_faxes() {
    for (busy, is_noted) in [(0.01, false), (0.25, true)] {
        let site = format!(
            "length = '8 h'\nservers.fax = {{ lines = 9, dials = 1 }}\n\
             facsimiles.remote = {{ lines = 99, busy = {busy} }}\ntraffic = [{{ rate = '60 /h' }}]\n"
        );
        let results = check(&site, &["delivery_time.p95 < 10 min"]).expect_code(0);
        assert_eq!(results.checks[0].seen.contains('%'), is_noted, "{results:#?}");
    }
}

/// Returns a site that may be overloaded or out of order when its run ends. Its traffic stops then.
fn troubled_site(random: &mut ChaCha8Rng) -> String {
    let part = ["fax", "fax.modem", "sip"].choose(random).unwrap();
    let faults = match random.random_range(0..3) {
        0 => String::new(),
        1 => format!("{{ part = 'fax.modem', at = '{} min' }}", random.random_range(70..115)),
        _ => format!(
            "{{ part = '{part}', at = '{} min', repair-after = '{} min' }}",
            random.random_range(80..115),
            random.random_range(10..300)
        ),
    };
    format!(
        "policy = 'conventional'\nlength = '2 h'\nservers.fax.lines = {}\ntrunks.sip.channels = 9\n\
         documents.letter = {{ pages = ['itu1'], holding-time = {{ exponential = '2 min' }} }}\n\
         traffic = [{{ stages = [{{ at = '0 h', rate = '{} /h' }}, {{ at = '2 h', rate = '0 /h' }}] }}]\n\
         faults = [{faults}]\n",
        random.random_range(1..=3),
        random.random_range(30..=90)
    )
}

/// A row of `faxes.csv`.
#[derive(Deserialize)]
struct Job {
    offered_s: f64,
    finished_s: f64,
    outcome: String,
}

#[test]
fn followed_faxes_end_as_they_do_in_a_longer_run() {
    let mut followed_failures = 0;
    for seed in 0..quick_or_full(8, 60) {
        let site = troubled_site(&mut ChaCha8Rng::seed_from_u64(seed));
        let dir = TestDir::new(&site);
        dir.faxsim("run office.toml --set length=24h --causes none --out long").expect_success();
        let mut log = csv::Reader::from_path(dir.path("long/data/faxes.csv")).unwrap();
        let mut undelivered = 0.0;
        let mut times = Vec::new();
        for job in log.deserialize::<Job>().map(Result::unwrap) {
            let is_delivered = job.outcome == "delivered";
            let is_followed = job.finished_s > 7_200.0;
            undelivered += f64::from(!is_delivered);
            followed_failures += u32::from(is_followed && !is_delivered);
            if is_delivered || is_followed {
                times.push(job.finished_s - job.offered_s);
            }
        }
        let mean = times.iter().sum::<f64>() / times.len() as f64;
        let max = times.iter().copied().fold(0.0, f64::max);
        // A time is shown with all its digits if it is near its limit.
        for (claim, expected) in [
            ("undelivered < 1000".to_owned(), undelivered),
            (format!("delivery_time.mean < {mean:.2} s"), mean),
            (format!("delivery_time.max < {max:.2} s"), max),
        ] {
            let seen = check(&site, &[&claim]).checks[0].value();
            // A client reports an expired fax a moment after its server would have.
            assert!(
                (seen - expected).abs() <= 0.001 * expected,
                "{claim}: {seen}, not {expected}\n{site}"
            );
        }
    }
    assert!(followed_failures > 0);
}

/// Returns whether the undelivered faxes of ten runs exceed half of all by two binomial standard deviations.
fn do_most_faxes_never_arrive(site: &str) -> bool {
    let counts = "[[expect]]\nthat = ['offered > 0', 'undelivered < 1000']\nreplications = 10\n";
    let results = TestDir::new(&format!("{site}{counts}")).test("office.toml");
    let [offered, undelivered] = [0, 1].map(|index| 10.0 * results.checks[index].value());
    undelivered > offered / 2.0 + offered.sqrt()
}

#[test]
fn test_and_plan_measure_a_limit_alike() {
    let claims = [
        "delivery_time.p95 < 20 min",
        "outgoing.within(10 min) >= 70 %",
        "undelivered <= 2",
        "wait.mean < 10 min",
        "delivered >= 90",
        "late <= 10",
        "failed <= 2",
    ];
    for seed in 0..quick_or_full(2, 20) {
        let site = troubled_site(&mut ChaCha8Rng::seed_from_u64(seed));
        let dir = TestDir::new(&site);
        let do_most_never_arrive = do_most_faxes_never_arrive(&site);
        for claim in claims {
            let needs_deliveries = claim.ends_with("min") || claim.starts_with("late");
            let has_no_value = needs_deliveries && do_most_never_arrive;
            let expectation = format!("[[expect]]\nthat = '{claim}'\nreplications = 10\n");
            fs::write(dir.path("tested.toml"), format!("{site}{expectation}")).unwrap();
            let tested = dir.test("tested.toml");
            let arguments =
                ["plan", "office.toml", "--replications", "10", "--json", "--target", claim];
            let plan: serde_json::Value = serde_json::from_str(&dir.run(arguments).stdout).unwrap();
            let planned = &plan["situations"][0]["targets"][0];
            let Some(value) = planned["mean"].as_f64() else {
                // The faxes of an outage may have no value, although those of the whole run have one.
                let misses_outage =
                    !planned["window_s"].is_null() && planned["verdict"] == "missed";
                assert!(misses_outage || has_no_value, "{planned}\n{tested:?}");
                continue;
            };
            if has_no_value {
                assert_eq!(tested.verdicts(), [Verdict::Failed], "{claim}\n{site}");
                assert_eq!(planned["verdict"], "missed", "{claim}\n{site}");
                continue;
            }
            let tested = if claim.ends_with("min") {
                // A time is shown with all its digits if it is near its limit.
                let metric = claim.split(' ').next().unwrap();
                let near = expectation.replace(claim, &format!("{metric} < {:.2} s", value + 0.01));
                fs::write(dir.path("tested.toml"), format!("{site}{near}")).unwrap();
                dir.test("tested.toml")
            } else {
                tested
            };
            let scale = if claim.ends_with('%') { 100.0 } else { 1.0 };
            let seen = tested.checks[0].value() / scale;
            if !planned["window_s"].is_null() {
                // The plan shows a peak hour or an outage only if that is worse than the whole run, or may be.
                let is_upper_limit = claim.contains('<');
                let bound = planned["interval"][usize::from(is_upper_limit)].as_f64();
                let worst = bound.filter(|_| planned["verdict"] == "inconclusive").unwrap_or(value);
                let excess = if is_upper_limit { worst - seen } else { seen - worst };
                assert!(excess > -0.001, "{claim}: {seen}, but {planned}\n{site}");
                continue;
            }
            assert!((seen - value).abs() < 0.001, "{claim}: {seen}, not {value}\n{site}");
        }
    }
}

#[test]
fn drain_after_the_end_of_the_run_changes_no_outcome() {
    let dir = TestDir::new(
        "length = '1 h'\nservers.fax.lines = 1\n\
         traffic = [{ from = 'remote', at = '55 min', batch = 10, redials = 50 }]\n\
         drains = [{ name = 'late', server = 'fax', at = '65 min', for = '2 min' }]\n",
    );
    let metrics = |is_active: bool| {
        let command = format!("run office.toml --causes none --json --set late.active={is_active}");
        let output = dir.faxsim(&command);
        assert_eq!(output.code, 0, "{}", output.stderr);
        let results: serde_json::Value = serde_json::from_str(&output.stdout).unwrap();
        ["undelivered", "late", "delivery_time.mean"]
            .map(|name| results["metrics"][name].as_f64().unwrap())
    };
    assert_eq!(metrics(true).map(f64::to_bits), metrics(false).map(f64::to_bits));
}
