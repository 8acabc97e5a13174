//! The table of formulas and rules of thumb that `plan --choose` shows beside its answer.

use super::load::{BusyHourLoad, Sharing, whole_run};
use super::{apply_formula, has_fixed_times, ignored_effects};
use crate::analysis::experiment::offered::{OfferedLoad, UNLIMITED_LINES, sum};
use crate::record::sizing::{AnalyticEstimates, POOLED_SUFFIX};
use crate::scenario::{MetricClaim, Scenario};
use crate::sizing::capacity::resource::SizedResource;

/// The servers of a group count as equally loaded if none has more than this multiple of their mean.
const MAX_EVEN_RATIO: f64 = 1.1;

/// The formulas assume random arrivals, so at most this fraction of the faxes may have fixed times.
const MAX_SCHEDULED_FRACTION: f64 = 0.02;

/// Returns the estimates for `resource`, whose key is `path`. Pilot runs measure the mean load for
/// the rules of thumb. Returns `None` if `measure_load` does, or if no server uses
/// `resource`. `takeover_fraction` is the fraction of faxes that another server takes over.
pub(crate) fn estimates(
    scenario: &Scenario,
    (resource, path): (&SizedResource, &str),
    claims: &[MetricClaim],
    takeover_fraction: f64,
    measure_load: &mut dyn FnMut(&Scenario) -> Option<Vec<OfferedLoad>>,
) -> Option<AnalyticEstimates> {
    let trunk = if let SizedResource::Channels(trunk) = resource {
        Some(&scenario.trunks[*trunk])
    } else {
        None
    };
    let (sized, others): (Vec<_>, Vec<_>) =
        (0..scenario.servers.len()).partition(|&server| resource.is_used_by(scenario, server));
    let first_server = &scenario.servers[*sized.first()?];
    // Channels are idle during line turnaround.
    let of_channels = scenario.without_turnaround();
    let server_loads = measure_load(if trunk.is_some() { &of_channels } else { scenario })?;
    let sized_loads: Vec<_> = sized.iter().map(|&server| server_loads[server]).collect();
    let (own, total) = (sum(&sized_loads), sum(&server_loads));
    let groups = f64::from(resource.server_count());
    // All servers of a group get the lines of the busiest.
    let busiest = sized_loads
        .iter()
        .max_by(|a, b| a.erlang.total_cmp(&b.erlang))
        .filter(|load| load.erlang > MAX_EVEN_RATIO * own.erlang / groups);
    let erlangs = busiest.map_or(own.erlang / groups, |load| load.erlang);
    let pages_a_minute = 60.0 * busiest.map_or(own.pages / groups, |load| load.pages);
    let name = match (trunk, path.strip_suffix(".lines")) {
        (Some(trunk), _) => trunk.name.clone(),
        (None, Some(group)) if busiest.is_some() => format!("the busiest server of {group}"),
        (None, Some(group)) if sized.len() > 1 => format!("each server of {group}"),
        _ => first_server.name.clone(),
    };
    let (run, mut measured) = (scenario.measured_window(), None);
    let run_secs = run.length().as_secs_f64();
    if scenario.has_trunk_errors() {
        let calls = if trunk.is_some() { total } else { sum(&measure_load(&of_channels)?) };
        measured =
            Some((calls.calls * run_secs / whole_run(scenario).faxes, calls.erlang / calls.calls));
    }
    let mut answers = formula_rows(scenario, (resource, &name), claims, measured);
    // The pilot runs have unlimited lines, so a server that takes only overflow has no calls.
    if own.calls > 0.0 {
        if trunk.is_none() {
            // R. Wildes, Rightsizing your fax server, Dialogic, 2018.
            answers.push((
                "one line per page per minute".to_owned(),
                Some(pages_a_minute.ceil() as u32),
            ));
        }
        // Square-root staffing with a safety factor of 1 (Halfin and Whitt 1981, Operations
        // Research 29, 567-588).
        let load =
            erlangs + trunk.map_or(0.0, |trunk| scenario.voice_seconds(trunk, run)) / run_secs;
        answers.push(("square-root rule".to_owned(), Some((load + load.sqrt()).ceil() as u32)));
    }
    let load =
        BusyHourLoad::new(scenario, resource, Sharing::of(scenario), measured).unwrap_or_default();
    let mut differences: Vec<_> =
        ignored_effects(scenario, resource, &load).into_iter().map(str::to_owned).collect();
    if takeover_fraction > 0.0 {
        let percent = takeover_fraction * 100.0;
        differences.push(format!("takeovers by other servers ({percent:.1} % of faxes)"));
    }
    let other_lines = others.iter().map(|&server| scenario.servers[server].lines).sum();
    let timed = if own.calls > 0.0 { own } else { total };
    Some(AnalyticEstimates {
        server: name,
        with: UNLIMITED_LINES.to_string(),
        own: erlangs,
        all: total.erlang,
        other_lines: if trunk.is_some() { 0 } else { other_lines },
        holding: if timed.calls > 0.0 { timed.erlang / timed.calls } else { 0.0 },
        pages_a_minute,
        answers,
        differences,
    })
}

/// Returns a row for each target that has a formula: first for the site as it shares its lines,
/// and then without load sharing and with one pool, where these differ.
fn formula_rows(
    scenario: &Scenario,
    (resource, name): (&SizedResource, &str),
    claims: &[MetricClaim],
    measured: Option<(f64, f64)>,
) -> Vec<(String, Option<u32>)> {
    let (mut rows, mut scopes) = (Vec::new(), Vec::new());
    let scheduled = scenario.active_traffic().filter(|traffic| has_fixed_times(traffic));
    let end = scenario.measured_window().until;
    let scheduled: f64 =
        scheduled.map(|traffic| traffic.expected_arrivals_until(scenario.load, end)).sum();
    if scheduled > MAX_SCHEDULED_FRACTION * scenario.simulated_faxes() {
        return rows;
    }
    let days = if scenario.has_day_variation() { " over all days" } else { "" };
    for sharing in [Sharing::of(scenario), Sharing::None, Sharing::All] {
        let Some(load) = BusyHourLoad::new(scenario, resource, sharing, measured) else { continue };
        let scope = if matches!(resource, SizedResource::Channels(_)) {
            format!("all traffic of {name}")
        } else if load.groups.iter().all(|group| group.servers == 1 && group.fixed_lines == 0) {
            format!("{name} alone")
        } else if load.is_one_pool {
            POOLED_SUFFIX.to_owned()
        } else {
            "servers pooled by number".to_owned()
        };
        if scopes.contains(&scope) {
            continue;
        }
        let hour = if load.has_peak { " in the busy hour" } else { "" };
        for (formula, lines) in
            claims.iter().filter_map(|claim| apply_formula(scenario, &load, claim))
        {
            rows.push((format!("{formula}{days}{hour}, {scope}"), lines));
        }
        scopes.push(scope);
    }
    rows
}
