//! Checks that the commands accept and show the service metrics.

use std::fs;

use crate::cli::TestDir;

const BACKLOG: &str = include_str!("../../../../../scenarios/failover/backlog.toml");
const YEAR: &str = include_str!("../../../../../scenarios/failover/year.toml");

#[test]
fn service_metrics_are_found_by_their_usual_names() {
    let dir = TestDir::new("");
    for (term, metric) in [
        ("backlog", "backlog.max"),
        ("backlog", "recovery_time"),
        ("recovery", "recovery_time"),
        ("availability", "incoming.availability"),
        ("availability", "downtime"),
        ("RTO", "downtime.max"),
    ] {
        let found = dir.faxsim(&format!("metrics {term}")).expect_success();
        assert!(found.contains(&format!("\n{metric}  ")), "{term}: {found}");
    }
}

#[test]
fn run_reports_when_the_backlog_is_cleared() {
    let dir = TestDir::new(BACKLOG);
    let metrics = &dir.faxsim("run office.toml --json").json()["metrics"];
    let value = |name: &str| metrics[name].as_f64().expect("the metric has a value");
    // Four lines gain 30 faxes an hour on the 85 or so of the outage.
    assert!((78.0..=90.0).contains(&value("backlog.max")), "{metrics}");
    assert!((2.5..3.0).contains(&(value("recovery_time") / 3_600.0)), "{metrics}");
    assert!(
        (value("availability") - 0.9).abs() < 1e-9 && (value("downtime") - 3_600.0).abs() < 1e-6,
        "{metrics}"
    );
    let too_short = dir.run(["run", "office.toml", "--json", "--set", "length=200 min"]).json();
    assert_eq!(too_short["outage_accounts"][0]["backlog_gone"], "lower_bound", "{too_short}");
}

#[test]
fn plan_finds_the_lines_that_clear_the_backlog_in_time() {
    let dir = TestDir::new(BACKLOG);
    let target = "recovery_time <= 1 h";
    let plan = dir.run(["plan", "office.toml", "--choose", "fax.lines=1..12", "--target", target]);
    let text = plan.expect_success();
    // Three lines keep up with new faxes, and each further one sends 30 of the 85 or so in an hour.
    assert!(text.contains("fax.lines = 6 is the minimum"), "{text}");
}

#[test]
fn expectations_on_a_backlog_that_never_clears_fail() {
    let expect = "\n[[expect]]\nthat = [\"availability >= 89 %\", \"recovery_time < 30 d\"]\n";
    TestDir::new(&format!("{BACKLOG}{expect}")).faxsim("test office.toml").expect_success();
    let for_good = BACKLOG.replace("repair-after = \"1 h\"", "");
    let expect = "\n[[expect]]\nthat = [\"recovery_time < 30 d\"]\n";
    assert_eq!(TestDir::new(&(for_good + expect)).faxsim("test office.toml").code, 1);
}

#[test]
fn no_size_meets_a_limit_on_a_backlog_that_never_clears() {
    let dir = TestDir::new(&BACKLOG.replace("repair-after = \"1 h\"", ""));
    let target = "recovery_time <= 30 d";
    let plan = dir.run(["plan", "office.toml", "--choose", "fax.lines=4..6", "--target", target]);
    assert_eq!(plan.code, 1, "{}", plan.stdout);
}

#[test]
fn report_of_a_year_shows_its_length_and_a_time_axis() {
    let dir = TestDir::new(&YEAR.replace("2 /h", "1 /d")).with_details();
    let text = dir.faxsim("run office.toml --report out").expect_success();
    assert!(["Mon 08:00", "Tue 08:00", "366"].iter().all(|time| text.contains(time)), "{text}");
    let page = fs::read_to_string(dir.path("out/index.html")).expect("the page exists");
    for expected in ["365 d", ">120 d<", ">300 d<"] {
        assert!(page.contains(expected), "{expected}");
    }
}
