//! An analytic cross-check of the simulated capacity, from inputs that a reader of the report can
//! verify: the expected calls in the hour with the most erlangs, and their mean duration.

mod ignored;
mod load;
mod target;

use self::ignored::ignored_effects;
use self::load::{BusyHourLoad, Sharing, active_servers, mean_call, mean_turnaround_secs};
use self::target::{ErlangTarget, is_about_incoming};
use super::resource::SizedResource;
use super::trial::Situation;
use crate::base::statistics::erlang;
use crate::record::metrics;
use crate::scenario::{Arrivals, Direction, MetricClaim, Route, Scenario, Traffic};
use crate::sizing::results::capacity::{Assessment, FormulaEstimate, SituationKind};

/// Returns the analytic estimate for the `limiting_target` or, if that has no formula, for the first target that
/// has one. `result` is that of the site in `situation`. No formula covers an outage, or the overflow between trunks.
pub(super) fn analytic_estimate(
    situation: &Situation,
    resource: &SizedResource,
    result: &Assessment,
    limiting_target: usize,
) -> Option<FormulaEstimate> {
    let has_one_size = matches!(resource, SizedResource::Lines(_) | SizedResource::Channels(_));
    if situation.kind != SituationKind::Baseline || !has_one_size {
        return None;
    }
    let scenario = situation.scenario();
    let targets = &situation.criteria.claims;
    if scenario.active_traffic().any(has_fixed_times) {
        // Traffic at fixed times has an estimate only if it is the sole source.
        let mut sources = scenario.active_traffic();
        let source = sources.next().filter(|_| sources.next().is_none())?;
        return broadcast_estimate(scenario, source, resource, result, limiting_target);
    }
    let measured = result.counts.answered_calls_per_fax();
    let load = BusyHourLoad::new(scenario, resource, Sharing::of(scenario), Some(measured))?;
    let mut claims = std::iter::once(&targets[limiting_target]).chain(targets);
    let (name, required) = claims.find_map(|claim| {
        if metrics::voice_trunk(&claim.measure).is_some() {
            return channels_for_blocking(&load, resource, claim.limit);
        }
        let (name, required) = apply_formula(scenario, &load, claim)?;
        Some((name, required?))
    })?;
    Some(FormulaEstimate {
        name,
        calls: load.call_rate * 3_600.0,
        call_seconds: load.erlangs / load.call_rate,
        turnaround_seconds: load.turnaround_erlangs / load.call_rate,
        bulk_deadline: None,
        required,
        groups: load.groups.len(),
        other_lines: load.groups.iter().map(|group| group.fixed_lines).sum(),
        ignored_features: ignored_effects(scenario, resource, &load),
    })
}

/// Returns the channels with which all calls of a trunk, voice included, have at most this `blocking`.
fn channels_for_blocking(
    load: &BusyHourLoad,
    resource: &SizedResource,
    blocking: f64,
) -> Option<(&'static str, u32)> {
    const MAX_CHANNELS: u32 = 100_000;
    let SizedResource::Channels(_) = resource else { return None };
    let is_enough = |channels| erlang::loss(channels, load.erlangs) <= blocking;
    Some(("Erlang B", erlang::min_lines(MAX_CHANNELS, is_enough)?))
}

/// Returns the name of the formula for `claim`, if it has one, and the capacity that meets it, if any.
fn apply_formula(
    scenario: &Scenario,
    load: &BusyHourLoad,
    claim: &MetricClaim,
) -> Option<(&'static str, Option<u32>)> {
    let target = ErlangTarget::from_claim(claim, load.fax_call_secs())?;
    let day_factors = scenario.day_factors(scenario.heaviest_hour());
    Some((target.name(&load.groups), target.required_lines(&load.groups, &day_factors)))
}

/// Returns whether faxes become due all at once, which no Erlang formula describes.
pub(super) const fn has_fixed_times(traffic: &Traffic) -> bool {
    matches!(traffic.arrivals, Arrivals::At { .. }) || traffic.send_at.is_some()
}

/// Estimates the lines needed to send a batch of faxes that are all submitted at once. The calls
/// are made back to back. The target, such as `within(1 h) >= 95 %`, gives the deadline and the
/// fraction of the calls that must finish by then.
fn broadcast_estimate(
    scenario: &Scenario,
    traffic: &Traffic,
    resource: &SizedResource,
    baseline: &Assessment,
    limiting_target: usize,
) -> Option<FormulaEstimate> {
    let direction = if is_incoming(traffic) { Direction::Incoming } else { Direction::Outgoing };
    let servers: Vec<_> =
        active_servers(scenario).filter(|&server| resource.is_used_by(scenario, server)).collect();
    let turnaround_seconds = mean_turnaround_secs(scenario, resource, direction, &servers);
    let measured = baseline.counts.answered_calls_per_fax();
    let (calls_per_fax, mean_call_secs) = mean_call(scenario, Some(measured));
    let calls = baseline.expected_faxes * calls_per_fax;
    let mean_call_secs = mean_call_secs + turnaround_seconds;
    let is_single_batch =
        matches!(&traffic.arrivals, Arrivals::At { instants, .. } if instants.len() == 1);
    let target = &baseline.targets[limiting_target].target;
    if is_about_incoming(&target.metric) || !mean_call_secs.is_finite() {
        return None;
    }
    let deadline =
        metrics::span(&target.metric).filter(|_| is_single_batch && !target.is_upper_bound)?;
    let lines = (calls * mean_call_secs * target.limit / deadline.as_secs_f64()).ceil() as u32;
    let required = lines.div_ceil(resource.server_count().min(servers.len() as u32).max(1));
    let has_other_servers = servers.len() < active_servers(scenario).count();
    let ignored = Vec::from_iter(has_other_servers.then_some("the other servers"));
    Some(FormulaEstimate {
        name: "Arithmetic",
        calls,
        call_seconds: mean_call_secs,
        turnaround_seconds,
        bulk_deadline: Some(deadline),
        required,
        groups: 1,
        other_lines: 0,
        ignored_features: ignored,
    })
}

/// Returns whether callers redial after a busy signal.
pub(super) fn has_redials(traffic: &Traffic) -> bool {
    traffic.active && is_incoming(traffic) && traffic.redials > 0
}

/// Returns whether the scenario has `[outgoing, incoming]` fax calls.
pub(crate) fn traffic_directions(scenario: &Scenario) -> [bool; 2] {
    [scenario.active_traffic().any(is_outgoing), scenario.active_traffic().any(is_incoming)]
}

pub(super) fn is_outgoing(traffic: &Traffic) -> bool {
    match &traffic.arrivals {
        Arrivals::Log(replay) => replay.rows.iter().any(|row| row.direction == Direction::Outgoing),
        _ => matches!(route(traffic), Some(Route::ToFacsimile(..) | Route::ToAll(..))),
    }
}

pub(super) fn is_incoming(traffic: &Traffic) -> bool {
    match &traffic.arrivals {
        Arrivals::Log(replay) => replay.rows.iter().any(|row| row.direction == Direction::Incoming),
        _ => matches!(route(traffic), Some(Route::ToClient(..))),
    }
}

fn route(traffic: &Traffic) -> Option<&Route> {
    traffic.mix().map(|mix| &mix.route)
}
