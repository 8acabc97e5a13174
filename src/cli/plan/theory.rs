//! Sizes lines by queueing formulas and rules of thumb, and lists the effects that these ignore.

use std::path::Path;

use crate::cli::exit::Failure;
use crate::cli::runner;
use crate::experiment::Source;
use crate::experiment::busy_hour::busy_hour;
use crate::experiment::capacity::resource::SizedResource;
use crate::experiment::erlang_sizing::{ErlangTarget, LineGroup};
use crate::experiment::offered::{UNLIMITED_LINES, offered, sum};
use crate::record::sizing::AnalyticEstimates;
use crate::report::sizing::POOLED_SUFFIX;
use crate::scenario::{
    Arrivals, Axis, FacsimileSpec, LoadedScenario, MetricClaim, Named, Scenario,
};

/// The busy hour gets its own estimate if its traffic exceeds the mean by this factor.
const MIN_BUSY_HOUR_RATIO: f64 = 1.05;

/// Returns the estimates of formulas and rules of thumb, or `None` unless `axis` varies the lines
/// of a server or server group, or the channels of a trunk. `takeover_fraction` is the fraction of
/// faxes that another server takes over at the largest value.
pub(super) fn estimates(
    file: &Path,
    loaded: &LoadedScenario,
    set: &[String],
    axis: &Axis,
    claims: &[MetricClaim],
    takeover_fraction: f64,
) -> Result<Option<AnalyticEstimates>, Failure> {
    let scenario = &loaded.scenario;
    let name = file.display().to_string();
    let source = Source { name: &name, text: loaded.text() };
    let (trunk, chosen) = match SizedResource::from_axis(source, set, axis) {
        Some(SizedResource::Channels(trunk)) => {
            let uses_trunk = |server: &usize| scenario.trunk_of((*server).into()) == Some(trunk);
            (Some(trunk), (0..scenario.servers.len()).filter(uses_trunk).collect())
        }
        Some(SizedResource::Lines(servers)) => (None, servers),
        None => (None, Vec::new()),
    };
    let Some(first) = chosen.first() else { return Ok(None) };
    // All servers of a trunk share its channels.
    let count = if trunk.is_some() { 1 } else { chosen.len() as u32 };
    let server_loads = offered(scenario, &mut || !runner::is_interrupted());
    let server_loads = server_loads.ok_or_else(Failure::interrupted)?;
    let chosen_load = sum(&chosen.iter().map(|server| server_loads[*server]).collect::<Vec<_>>());
    let (erlangs_each, total_erlangs) =
        (chosen_load.erlang / f64::from(count), sum(&server_loads).erlang);
    let holding_time =
        if chosen_load.calls > 0.0 { chosen_load.erlang / chosen_load.calls } else { 0.0 };
    let pages_per_minute = chosen_load.pages * 60.0 / f64::from(count);
    let other_servers = scenario.servers.iter().enumerate().filter(|(it, _)| !chosen.contains(it));
    let other_lines = match trunk {
        Some(_) => 0,
        None => other_servers.map(|(_, server)| server.lines).sum(),
    };
    let server = match (trunk, axis.path.strip_suffix(".lines")) {
        (Some(trunk), _) => scenario.trunks[trunk].name.clone(),
        (None, Some(group)) if count > 1 => format!("each server of {group}"),
        _ => scenario.servers[*first].name.clone(),
    };
    let mut answers = Vec::new();
    let busy_hour_ratio =
        Some(busy_hour(scenario).ratio).filter(|ratio| *ratio > MIN_BUSY_HOUR_RATIO);
    for target in claims.iter().filter_map(|claim| ErlangTarget::from_claim(claim, holding_time)) {
        let formula = target.name();
        let min_lines = |erlangs: f64| target.required_lines(&[LineGroup::single(erlangs)]);
        let busy_hour_case = busy_hour_ratio.map(|ratio| (ratio, " in the busy hour"));
        for (factor, period) in [(1.0, "")].into_iter().chain(busy_hour_case) {
            let prefix = if trunk.is_some() { "all traffic of " } else { "" };
            let suffix = if trunk.is_some() { "" } else { " alone" };
            answers.push((
                format!("{formula}{period}, {prefix}{server}{suffix}"),
                min_lines(erlangs_each * factor),
            ));
            if trunk.is_none() && scenario.servers.len() > 1 {
                let per_server = |lines: u32| lines.saturating_sub(other_lines).div_ceil(count);
                let pooled = min_lines(total_erlangs * factor).map(per_server);
                answers.push((format!("{formula}{period}, {POOLED_SUFFIX}"), pooled));
            }
        }
    }
    if trunk.is_none() {
        // R. Wildes, Rightsizing your fax server, Dialogic, 2018.
        let page_rule_lines = Some(pages_per_minute.ceil() as u32);
        answers.push(("one line per page per minute".to_owned(), page_rule_lines));
    }
    // Halfin and Whitt 1981, Operations Research 29, 567-588, with a margin of one.
    let square_root_lines = (erlangs_each + erlangs_each.sqrt()).ceil() as u32;
    answers.push(("square-root rule".to_owned(), Some(square_root_lines)));
    Ok(Some(AnalyticEstimates {
        server,
        with: UNLIMITED_LINES.to_string(),
        own: erlangs_each,
        all: total_erlangs,
        other_lines,
        holding: holding_time,
        pages_a_minute: pages_per_minute,
        answers,
        differences: ignored_effects(scenario, takeover_fraction),
    }))
}

/// Lists the effects in this scenario that the formulas ignore.
fn ignored_effects(scenario: &Scenario, takeover_fraction: f64) -> Vec<String> {
    let mut effects = Vec::new();
    let varies = scenario.traffic.iter().any(|traffic| match &traffic.arrivals {
        Arrivals::Poisson { stages, .. } => stages.len() > 1,
        Arrivals::At { .. } | Arrivals::Log(_) => true,
        Arrivals::Renewal { .. } | Arrivals::Sources { .. } => false,
    });
    if varies {
        effects.push("traffic that varies over the day".to_owned());
    }
    let may_not_answer =
        |facsimile: &Named<FacsimileSpec>| facsimile.busy + facsimile.no_answer > 0.0;
    if scenario.facsimiles.iter().any(may_not_answer)
        || scenario.busy_signal_metric("blocked").is_some()
    {
        effects.push("retries and redials".to_owned());
    }
    if takeover_fraction > 0.0 {
        let share = takeover_fraction * 100.0;
        effects.push(format!("takeovers by other servers ({share:.1} % of faxes)"));
    }
    let failing = scenario.faults.iter().filter(|fault| fault.active).count();
    if failing > 0 {
        let faults = if failing == 1 { "fault" } else { "faults" };
        effects.push(format!("failures ({failing} active {faults})"));
    }
    effects
}
