//! Tests of the outages recorded in a run's time series.

use super::scenario_options::{OUTGOING, office_scenario};
use faxsim::internals::record::TimeSeries;
use faxsim::internals::simulation::results_with_time_series;

/// Runs one hour of outgoing traffic on the servers `s0` and `s1`, with the TOML `tables` added,
/// and returns the time series.
fn run_time_series(tables: &str) -> TimeSeries {
    let scenario =
        office_scenario(&format!("{OUTGOING}rate = \"400 /h\"\n{tables}"), &["policy=hardened"]);
    results_with_time_series(&scenario, &mut (), &mut |_| true)
        .expect("the run was not cancelled")
        .1
}

/// Returns each outage as (server, kind, start, end). Times are in seconds, and the end is `None`
/// if the outage outlasts the run.
fn outages(series: &TimeSeries) -> Vec<(&str, &str, f64, Option<f64>)> {
    series.outages.iter().map(|it| (it.of.as_str(), it.what, it.from, it.until)).collect()
}

#[test]
fn drain_ends_on_schedule_even_if_the_server_never_empties() {
    let series = run_time_series("[[drains]]\nserver = \"s0\"\nat = \"20 min\"\nfor = \"2 s\"\n");
    assert_eq!(outages(&series), [("s0", "drain", 1_200.0, Some(1_202.0))]);
    let series =
        self::run_time_series("[[drains]]\nserver = \"s0\"\nat = \"59 min\"\nfor = \"2 min\"\n");
    assert_eq!(outages(&series)[0], ("s0", "drain", 3_540.0, None));
}

#[test]
fn slow_imaging_is_recorded_as_an_outage() {
    let fault = "[[faults]]\npart = \"s0.imaging\"\nat = \"10 min\"\nrepair-after = \"5 min\"\nslows-to = 0.5\n";
    assert_eq!(outages(&run_time_series(fault)), [("s0", "slow imaging", 600.0, Some(900.0))]);
}

#[test]
fn only_the_first_200_outages_are_charted() {
    let fault_times: Vec<_> = (0..250).map(|number| format!("\"{} s\"", 10 * number + 1)).collect();
    let faults = format!(
        "[[faults]]\npart = \"s1.line\"\nat = [{}]\nrepair-after = \"5 s\"\n",
        fault_times.join(", ")
    );
    let series = run_time_series(&faults);
    assert_eq!(series.outages.len(), 200);
    let last = series.outages.last().unwrap();
    assert_eq!((last.from, last.until), (1_991.0, Some(1_996.0)));
}
