//! Exact results from teletraffic theory, for scenarios that are simple enough.

use crate::base::engine::Distribution;
use crate::base::statistics::erlang;
use crate::base::units::{BitRate, Span};
use crate::scenario::{Arrivals, Route, Scenario, Traffic};

/// Delays up to this length are treated as zero.
const NEGLIGIBLE_DELAY: Span = Span::from_millis(1);

/// Returns the name of the Erlang formula for `metric` and its value, if one applies.
///
/// The formulas require Poisson traffic to remote fax machines that always answer, lines that never
/// fail, explicit holding times and no other delays. For several servers without queues, the value
/// treats all their lines as one pool. That is the best that servers could achieve by sharing load
/// instantly.
pub(crate) fn exact(scenario: &Scenario, metric: &str) -> Option<(&'static str, f64)> {
    let lines: u32 = scenario.servers.iter().map(|server| server.lines).sum();
    let offered = analytic_load(scenario, lines)?;
    let queue_limits = || scenario.servers.iter().map(|server| server.waiting_room);
    if queue_limits().all(|limit| limit == Some(0)) {
        let blocked = erlang::loss(lines, offered.erlang);
        return match (&scenario.servers[..], metric) {
            ([_], "blocked") => Some(("Erlang B", blocked)),
            ([server], _)
                if metric.strip_prefix(server.name.as_str()) == Some(".lines_busy.mean") =>
            {
                Some(("Erlang B", offered.erlang * (1.0 - blocked)))
            }
            (_, "blocked") => Some(("Erlang B, all lines as one", blocked)),
            _ => None,
        };
    }
    let mean_holding_secs = offered.exponential_mean?;
    if scenario.servers.len() > 1 || queue_limits().any(|limit| limit.is_some()) {
        return None;
    }
    let wait_in_holding_times = erlang::mean_wait(lines, offered.erlang)?;
    match metric {
        "wait.share" => Some(("Erlang C", erlang::delay(lines, offered.erlang))),
        "wait.mean" => Some(("Erlang C", wait_in_holding_times * mean_holding_secs)),
        _ => None,
    }
}

/// Returns the total offered traffic in erlangs and in calls per second, if it is known exactly.
pub(super) fn total_traffic(scenario: &Scenario) -> Option<(f64, f64)> {
    let lines = scenario.servers.iter().map(|server| server.lines).sum();
    analytic_load(scenario, lines).map(|offered| (offered.erlang, offered.calls))
}

/// Returns whether, under the scenario's policy, faxes wait in a single queue for all
/// servers.
pub(super) fn has_shared_queue(scenario: &Scenario) -> bool {
    let policy = scenario.policy_named(scenario.policy);
    policy.is_some_and(|policy| policy.have_queue() || policy.are_ideal())
}

/// The offered load, computed from the scenario's rates and holding times.
struct AnalyticLoad {
    erlang: f64,
    /// Calls per second.
    calls: f64,
    /// The mean holding time in seconds, if all holding times have the same exponential
    /// distribution.
    exponential_mean: Option<f64>,
}

/// Returns the offered load, or `None` if the scenario is too complex for the Erlang formulas, in
/// which only the load and the number of lines matter. `lines` is the total over all servers.
fn analytic_load(scenario: &Scenario, lines: u32) -> Option<AnalyticLoad> {
    // Turnaround before the dial extends the holding time, if it is the same at all servers.
    let behaviours = || (0..scenario.servers.len()).map(|it| scenario.behaviour_of(it.into()));
    let turnaround = behaviours().next()?.turnaround.before_dial.duration;
    let is_idealized = !has_shared_queue(scenario)
        && behaviours().all(|it| it.turnaround.before_dial.duration == turnaround && it.faxes_per_call == 1)
        && (0..scenario.facsimiles.len()).all(|it| scenario.person_answers(it.into()) == 0.0)
        && scenario.lans.iter().all(|lan| lan.ideal)
        && scenario.setup_time == Span::ZERO
        && !scenario.has_day_variation()
        && !scenario.has_standby()
        && scenario.servers.iter().all(|it| it.diagnosis_time == Span::ZERO && it.own_lines == 0)
        // `busy` and `no_answer` are the probabilities that a call to a remote fax machine fails.
        && scenario.facsimiles.iter().all(|it| it.busy + it.no_answer == 0.0 && it.lines >= lines)
        && scenario.facsimiles.iter().all(|it| it.fails_before_page + it.fails_in_page == 0.0)
        && !scenario.has_trunk_errors()
        && scenario.incoming_only_lines() == 0 && !scenario.has_faults()
        && !scenario.drains.iter().any(|drain| drain.active)
        && !scenario.disturbances.iter().any(|disturbance| disturbance.active);
    if !is_idealized {
        return None;
    }
    let mut distributions: Vec<&Distribution> = Vec::new();
    let mut erlang = 0.0;
    let mut calls = 0.0;
    for traffic in scenario.traffic.iter().filter(|traffic| traffic.active) {
        let Traffic { arrivals: Arrivals::Poisson { stages, mix, .. }, .. } = traffic else {
            return None;
        };
        let is_simple_outgoing = traffic.batch == Distribution::Constant(1.0)
            && traffic.at_most.is_none()
            && traffic.send_at.is_none()
            && traffic.priority == scenario.traffic[0].priority
            && matches!(mix.route, Route::ToFacsimile(..));
        let ([stage], true) = (&stages[..], is_simple_outgoing) else { return None };
        let total_weight: f64 = mix.documents.iter().map(|(_, weight)| weight).sum();
        for (document, weight) in &mix.documents {
            let document = &scenario.documents[*document];
            let largest_page = document.pages.iter().map(|page| page.raw).max()?;
            let is_slow = |rate: BitRate| rate.time_for(largest_page) > NEGLIGIBLE_DELAY;
            if scenario.servers.iter().any(|server| is_slow(server.imaging_rate)) {
                return None;
            }
            let distribution = document.holding_time.as_ref()?;
            let rate = stage.rate.per_second() * scenario.load * weight / total_weight;
            erlang += rate * (distribution.mean() + turnaround.as_secs_f64());
            calls += rate;
            distributions.push(distribution);
        }
    }
    let first = *distributions.first()?;
    let all_equal = distributions.iter().all(|distribution| *distribution == first);
    let exponential_mean = matches!(first, Distribution::Exponential { .. }).then(|| first.mean());
    let exponential_mean = exponential_mean.filter(|_| all_equal && turnaround == Span::ZERO);
    Some(AnalyticLoad { erlang, calls, exponential_mean })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::{Overrides, load};
    use crate::tests::repository;

    /// Returns the formula and exact value of `metric` for the reference scenario `file`, with the
    /// `--set` options in `set` applied.
    fn exact_for(file: &str, set: &[&str], metric: &str) -> Option<(&'static str, f64)> {
        let set = set.iter().map(|&it| it.to_owned()).collect();
        let path = repository().join(format!("tests/scenarios/reference/{file}.toml"));
        let loaded = load(&path, &Overrides { seed: None, set }).unwrap();
        exact(&loaded.scenario, metric)
    }

    #[track_caller]
    fn assert_formula(found: Option<(&'static str, f64)>, formula: &str, value: f64) {
        let (name, actual) = found.expect("a formula applies");
        assert_eq!(name, formula);
        assert!((actual / value - 1.0).abs() < 1e-6, "{actual} is not {value}");
    }

    #[test]
    fn formulas_match_the_reference_scenarios() {
        // This scenario offers 3 erlangs to the 5 lines of one server, `s`, which has no queue.
        let five_lines = "O02-erlang-b-5-lines";
        assert_formula(exact_for(five_lines, &[], "blocked"), "Erlang B", 0.110_054_347_826);
        assert_formula(
            exact_for(five_lines, &[], "s.lines_busy.mean"),
            "Erlang B",
            2.669_836_956_52,
        );
        let constant = ["call.holding-time=\"1 min\""];
        assert_formula(exact_for(five_lines, &constant, "blocked"), "Erlang B", 0.110_054_347_826);
        let three_lines = "O06-erlang-c-3-lines";
        assert_formula(exact_for(three_lines, &[], "wait.share"), "Erlang C", 0.290_751_380_312);
        assert_formula(exact_for(three_lines, &[], "wait.mean"), "Erlang C", 12.863_545_9);
        let pooled = "Erlang B, all lines as one";
        assert_formula(
            exact_for("O16-takeover-by-any", &[], "blocked"),
            pooled,
            0.097_803_255_220_4,
        );
        let double_size = ["load=2", "s.lines=10"];
        assert_formula(
            exact_for(five_lines, &double_size, "blocked"),
            "Erlang B",
            erlang::loss(10, 6.0),
        );
    }

    #[test]
    fn no_formula_applies_when_an_assumption_is_violated() {
        let five_lines = "O02-erlang-b-5-lines";
        for set in [
            "policy=ideal-pool",
            "setup-time=\"4 s\"",
            "fax.busy=0.1",
            "fax.lines=4",
            "s.waiting-room=3",
            "lan.ideal=false",
            "s.diagnosis-time=\"1 ms\"",
            "s.imaging-rate=\"1 kbit/s\"",
            "calls.batch=2",
            "calls.at-most=7",
        ] {
            assert_eq!(exact_for(five_lines, &[set], "blocked"), None, "{set}");
        }
        assert_eq!(exact_for(five_lines, &[], "late"), None);
        let three_lines = "O06-erlang-c-3-lines";
        assert_eq!(exact_for(three_lines, &["call.holding-time=\"1 min\""], "wait.mean"), None);
        // In this scenario, several servers each have a queue.
        assert_eq!(exact_for("O26-threshold", &[], "blocked"), None);
    }
}
