//! Tests of traffic that varies from day to day: how it is simulated, fitted and planned for, and
//! how a fitted model is tested against the last days of its log.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::fs;

use faxsim::internals::engine::RandomStreams;
use faxsim::internals::statistics::erlang;
use serde_json::Value as Json;

use crate::cli::TestDir;
use crate::cli::output::{assert_refused, unwrapped};
use crate::support::folders::read_table;
use crate::support::size::quick_or_full;

const DAY: u64 = 86_400;

/// An incoming call: its start in seconds since Monday 2 March 2026, and its duration.
type Call = (u64, u64);

/// Generates Poisson calls of 2 to 6 minutes over `days` days. `rate` gives the calls per hour for
/// a day and an hour of that day.
fn poisson_calls(seed: u64, days: u64, rate: impl Fn(u64, u64) -> f64) -> Vec<Call> {
    let mut stream = RandomStreams::new(seed, 0).stream("calls");
    let mut calls = Vec::new();
    for hour in 0..24 * days {
        let mut offset = 0.0;
        loop {
            offset -= libm::log(stream.unit_open()) / rate(hour / 24, hour % 24) * 3_600.0;
            if offset >= 3_600.0 {
                break;
            }
            calls.push((hour * 3_600 + offset as u64, 120 + u64::from(stream.below(241))));
        }
    }
    calls
}

/// Returns 1 from 09:00 to 13:00 on Monday to Friday, and otherwise 0.
fn office_hours(day: u64, hour: u64) -> f64 {
    f64::from(day % 7 < 5 && (9..13).contains(&hour))
}

fn format_date(seconds: u64) -> String {
    let day = seconds / DAY + 2;
    let hour = seconds / 3_600 % 24;
    let minute = seconds / 60 % 60;
    format!("2026-03-{day:02} {hour:02}:{minute:02}:{:02}", seconds % 60)
}

/// Fits `model.toml` to the CSV text `log`. Returns the directory, the output and the model.
fn fit_text(log: &str) -> (TestDir, String, String) {
    let dir = TestDir::new("");
    fs::write(dir.path("calls.csv"), log).unwrap();
    let output = dir.faxsim("new model.toml --from-log calls.csv");
    assert_eq!(output.code, 0, "{}", output.stderr);
    let model = fs::read_to_string(dir.path("model.toml")).unwrap();
    (dir, output.stdout, model)
}

fn fit(calls: &[Call]) -> (TestDir, String, String) {
    let mut log = "start,duration,caller,callee,direction\n".to_owned();
    for (index, (start, duration)) in calls.iter().enumerate() {
        let _ = writeln!(log, "{},{duration},415555{index:04},2025550100,in", format_date(*start));
    }
    fit_text(&log)
}

/// Returns the fraction of `calls` that find all of `lines` busy.
fn recount_blocking(calls: &[Call], lines: usize) -> f64 {
    let mut calls = calls.to_vec();
    calls.sort_unstable();
    let mut free_from = vec![0; lines];
    let mut blocked = 0;
    for (start, duration) in &calls {
        match free_from.iter_mut().find(|free_from| **free_from <= *start) {
            Some(free_from) => *free_from = start + duration,
            None => blocked += 1,
        }
    }
    f64::from(blocked) / calls.len() as f64
}

fn plan_json(dir: &TestDir, file: &str, target: &str, options: &str) -> Json {
    let arguments = ["plan", file, "--json", "--target", target];
    let output = dir.run(arguments.into_iter().chain(options.split_whitespace()));
    serde_json::from_str(&output.stdout).unwrap_or_else(|_| panic!("{output:?}"))
}

/// Returns the fraction of calls that the fitted model blocks with `lines` lines.
fn model_blocking(dir: &TestDir, lines: usize) -> f64 {
    let options = format!(
        "--set received-server1.redials=0 --set length=56d --replications 3 \
         --choose server1.lines={lines}..{lines}"
    );
    plan_json(dir, "model.toml", "blocked < 3 %", &options)["search"]["tried"][0]["mean"]
        .as_f64()
        .unwrap()
}

#[test]
#[ignore = "simulates eight weeks many times"]
fn model_of_differing_days_blocks_as_many_calls_as_the_log_would() {
    let mut stream = RandomStreams::new(1, 0).stream("days");
    let factors: Vec<f64> = (0..28).map(|_| 0.4 + 1.2 * stream.unit_open()).collect();
    let calls =
        poisson_calls(1, 28, |day, hour| 45.0 * office_hours(day, hour) * factors[day as usize]);
    let (dir, output, model) = fit(&calls);
    assert!(
        model.contains("\nday-variation = 0.") && !output.contains("Warning"),
        "{output}{model}"
    );
    let expected = recount_blocking(&calls, 7);
    let predicted = model_blocking(&dir, 7);
    assert!((0.7..1.5).contains(&(predicted / expected)), "{predicted} {expected}");
    // With the mean volume on every day, the same model blocks far fewer.
    let steady: Vec<_> = model.lines().filter(|line| !line.starts_with("day-variation")).collect();
    fs::write(dir.path("model.toml"), steady.join("\n")).unwrap();
    assert!(model_blocking(&dir, 7) < 0.7 * expected);
}

#[test]
fn one_off_rush_is_named_and_does_not_become_weekly() {
    let usual = poisson_calls(2, 28, |day, hour| 25.0 * office_hours(day, hour));
    let rush = (0..400).map(|index| (9 * DAY + 10 * 3_600 + 9 * index, 15));
    let (dir, output, model) = fit(&usual.iter().copied().chain(rush).collect::<Vec<_>>());
    for text in [&output, &model] {
        assert!(
            text.contains("a one-off rush: ") && text.contains(" h from 2026-03-11 "),
            "{text}"
        );
        assert!(!text.contains("holdout") && !text.contains("day-variation"), "{text}");
    }
    let expected = recount_blocking(&usual, 4);
    let predicted = model_blocking(&dir, 4);
    assert!((0.75..1.33).contains(&(predicted / expected)), "{predicted} {expected}");
}

#[test]
fn holiday_is_named_and_is_no_variation() {
    let calls =
        poisson_calls(3, 28, |day, hour| 25.0 * office_hours(day, hour) * f64::from(day != 21));
    let (_, output, model) = fit(&calls);
    assert!(output.contains("such as holidays: 2026-03-23."), "{output}");
    assert!(!output.contains("Warning") && !model.contains("day-variation"), "{output}{model}");
}

#[test]
fn weekend_that_the_earlier_days_lack_is_not_compared() {
    for seed in 0..quick_or_full(1, 3) {
        let mut calls = poisson_calls(seed, 8, |_, _| 3.0);
        calls.retain(|(start, _)| (8 * 3_600..7 * DAY + 8 * 3_600).contains(start));
        let (_, output, model) = fit(&calls);
        assert!(
            output.contains("For the other 48 h, the earlier days have no weekend"),
            "{output}"
        );
        assert!(
            !output.contains("differs")
                && !super::without_inference(&model).contains("fit-warnings"),
            "{output}"
        );
    }
}

#[test]
fn figures_without_a_value_are_shown_as_dashes() {
    let mut log = "start,duration,caller,callee,direction,status\n".to_owned();
    let _ = writeln!(log, "{},200,2025550100,7185550110,outbound,ANSWERED", format_date(9 * 3_600));
    for (start, duration) in poisson_calls(4, 21, |day, hour| 0.2 * office_hours(day, hour)) {
        let _ = writeln!(
            log,
            "{},{duration},4155550111,2025550100,inbound,ANSWERED",
            format_date(start)
        );
    }
    let (_, output, _) = fit_text(&log);
    assert!(!output.contains("NaN"), "{output}");
    for label in ["far-end busy", "delivered within", "95th percentile"] {
        let row = output.lines().find(|line| line.starts_with(label)).unwrap();
        assert!(row.contains(" - ") && !row.contains("differ"), "{row}");
    }
}

#[test]
fn failed_holdout_is_written_into_the_model_and_repeated_by_plan() {
    // The volume doubles in the last of three weeks.
    let rate = |day, hour| office_hours(day, hour) * if day < 14 { 10.0 } else { 20.0 };
    let (dir, output, model) = fit(&poisson_calls(5, 21, rate));
    let warning = "The model failed its holdout test.";
    assert!(output.contains(&format!("Warning: {warning}")), "{output}");
    assert!(model.contains(&format!("fit-warnings = [\n    \"{warning}")), "{model}");
    for options in ["--report page", "--choose server1.lines=9..9"] {
        let text = dir.faxsim(&format!("plan model.toml --replications 2 {options}")).stdout;
        assert!(text.contains(&format!("\nWarning: {warning}")), "{text}");
    }
    assert!(fs::read_to_string(dir.path("page/index.html")).unwrap().contains(warning));
    assert!(unwrapped(&dir.faxsim("run model.toml --causes none").stdout).contains(warning));
    let json = plan_json(&dir, "model.toml", "blocked < 3 %", "--replications 2");
    assert!(json["warnings"][0].as_str().unwrap().starts_with(warning), "{json}");
}

/// Offers 3 erlangs on the average day to a server whose blocked callers give up.
const ORDERS: &str = r#"
policy = "conventional"
length = "8 h"
warm-up = "15 min"
[servers.fax]
lines = 6
[documents.letter]
pages = ["itu1"]
holding-time = "6 min"
[[traffic]]
name = "orders"
from = "remote"
rate = "30 /h"
redials = 0
day-variation = 0.4
"#;

/// Returns the factor on the volume of [`ORDERS`] on a day with the normal score `score`.
fn day_factor(score: f64) -> f64 {
    let variance = libm::log(1.16);
    libm::exp(variance.sqrt() * score - variance / 2.0)
}

/// Integrates Erlang B for [`ORDERS`] over all days, weighted by their calls.
fn mixed_blocking(lines: u32) -> f64 {
    let blocked = (-600..=600).map(|step| {
        let score = f64::from(step) / 100.0;
        let density = libm::exp(-score * score / 2.0) / std::f64::consts::TAU.sqrt();
        density * day_factor(score) * erlang::loss(lines, 3.0 * day_factor(score))
    });
    blocked.sum::<f64>() / 100.0
}

#[test]
fn plan_agrees_with_erlang_b_over_all_days_and_on_a_busy_one() {
    let dir = TestDir::new(ORDERS);
    let json = plan_json(
        &dir,
        "office.toml",
        "blocked < 2 %",
        "--replications 100 --also orders.redials=1",
    );
    let needed = |blocking: &dyn Fn(u32) -> f64| (1..30).find(|it| blocking(*it) < 0.02).unwrap();
    // One day in fifteen has a normal score above 1.5.
    let busy_erlangs = 3.0 * day_factor(1.501);
    let over_all_days = needed(&mixed_blocking);
    assert!(over_all_days > needed(&|lines| erlang::loss(lines, 3.0)));
    assert_eq!(json["formula"]["needed"], over_all_days);
    assert!((json["formula"]["erlangs"].as_f64().unwrap() - 3.0).abs() < 1e-6);
    assert!((json["busy_day"]["load_factor"].as_f64().unwrap() * 3.0 - busy_erlangs).abs() < 0.01);
    let on_busy_day = needed(&|lines| erlang::loss(lines, busy_erlangs));
    for (situation, lines) in
        [(&json["situations"][0], over_all_days), (&json["busy_day"], on_busy_day)]
    {
        let [too_few, enough] =
            ["too_few", "enough"].map(|key| situation["needed"][key].as_u64().unwrap());
        assert!(
            (too_few + 1..=enough).contains(&lines.into()) && enough - too_few <= 4,
            "{situation}"
        );
    }
    assert_eq!(json["situations"][1]["kind"], "change", "the options keep their positions");
    let search = plan_json(
        &dir,
        "office.toml",
        "blocked < 2 %",
        "--replications 30 --choose fax.lines=8..12",
    );
    let [too_few, enough] = ["too_few", "enough"]
        .map(|key| search["busy_day"]["needed"][key].as_str().unwrap().parse::<u32>().unwrap());
    assert!((too_few + 1..=enough).contains(&on_busy_day) && enough - too_few <= 3, "{search}");
}

#[test]
fn plan_names_both_days_and_does_not_trust_a_few() {
    let dir = TestDir::new(&ORDERS.replace("8 h", "2 h").replace("lines = 6", "lines = 14"))
        .with_details();
    let plan = |runs: &str| {
        dir.run(["plan", "office.toml", "--target", "blocked < 5 %", "--replications", runs])
    };
    // These runs block nothing, but ten days need not include a busy one.
    let few = plan("10");
    assert!(few.stdout.starts_with("It is inconclusive") && few.code == 5, "{few:?}");
    let enough = plan("30").expect_success();
    assert!(enough.starts_with("14 lines are enough on average over all days"), "{enough}");
    assert!(enough.contains("\na busy day") && enough.contains("66 % more faxes"), "{enough}");
}

#[test]
fn sources_and_policies_share_their_busy_days_and_keep_their_mean() {
    let source = |from: &str| {
        format!("[[traffic]]\nfrom = \"{from}\"\nrate = \"25 /d\"\nday-variation = 0.5\n")
    };
    let header = "length = \"200 d\"\nstart = \"Mon 12:00\"\n[servers.fax]\nlines = 4\n";
    let dir = TestDir::new(&format!("{header}{}{}", source("clients"), source("remote")));
    // Returns the outgoing and incoming faxes of each complete calendar day.
    let daily_counts = |policy: &str| {
        dir.faxsim(&format!("run office.toml --set policy={policy} --causes none --out {policy}"))
            .expect_success();
        let mut days: BTreeMap<u64, [f64; 2]> = (1..200).map(|day| (day, [0.0; 2])).collect();
        for fax in read_table(&dir.path(policy).join("data/faxes.csv")) {
            let day = (fax["offered_s"].parse::<f64>().unwrap() as u64 + DAY / 2) / DAY;
            days.entry(day).and_modify(|it| it[usize::from(fax["direction"] == "incoming")] += 1.0);
        }
        days.into_values().collect::<Vec<_>>()
    };
    let days = daily_counts("conventional");
    assert_eq!(days, daily_counts("ideal-pool"));
    let average = |value: &dyn Fn(&[f64; 2]) -> f64| days.iter().map(value).sum::<f64>() / 199.0;
    let [sent, received] = [0, 1].map(|direction| average(&|day| day[direction]));
    // The mean has a standard error of 1.
    assert!((sent - 25.0).abs() < 3.0 && (received - 25.0).abs() < 3.0, "{sent} {received}");
    // Given the day, the counts are independent, so their covariance is that of the daily factor.
    let variation = average(&|day| (day[0] / sent - 1.0) * (day[1] / received - 1.0)).sqrt();
    assert!((variation - 0.5).abs() < 0.12, "{variation}");
}

#[test]
fn variation_needs_a_rate() {
    let dir = TestDir::new(&ORDERS.replace("rate = \"30 /h\"", "at = [\"1 h\"]"));
    assert_refused(dir.faxsim("run office.toml"), "office.toml:15:", &["`rate`", "`stages`"]);
}
