//! Sizes lines by queueing formulas and rules of thumb, and lists the effects that these ignore.

use std::path::Path;

use crate::cli::exit::Failure;
use crate::cli::runner;
use crate::experiment::Source;
use crate::experiment::busy_hour::busy_hour;
use crate::experiment::capacity::resource::SizedResource;
use crate::experiment::erlang_sizing::{ErlangTarget, LineGroup};
use crate::experiment::offered::{UNLIMITED_LINES, offered, offered_to_channels, sum};
use crate::record::sizing::AnalyticEstimates;
use crate::report::sizing::POOLED_SUFFIX;
use crate::scenario::{
    Arrivals, Axis, FacsimileSpec, LoadedScenario, MetricClaim, Named, Scenario,
};

/// The busy hour gets its own estimate if its traffic is more than this multiple of the mean.
const MIN_BUSY_HOUR_RATIO: f64 = 1.05;
/// The servers of a group count as equally loaded if none has more than this multiple of their mean.
const MAX_EVEN_RATIO: f64 = 1.1;

/// Returns the estimates of formulas and rules of thumb. Returns `None` if `axis` varies anything
/// other than the lines of a server or server group, or the channels of a trunk.
/// `takeover_fraction` is the fraction of faxes that another server takes over, measured at the
/// largest value of `axis`.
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
    let (trunk, sized_servers) = match SizedResource::from_axis(source, set, axis) {
        Some(SizedResource::Channels(trunk)) => {
            let uses_trunk = |server: &usize| scenario.trunk_of((*server).into()) == Some(trunk);
            (Some(trunk), (0..scenario.servers.len()).filter(uses_trunk).collect())
        }
        Some(SizedResource::Lines(servers)) => (None, servers),
        Some(SizedResource::Trunks(_)) | None => (None, Vec::new()),
    };
    let Some(first_server) = sized_servers.first() else { return Ok(None) };
    // The servers of a trunk share its channels, so they form one group. Otherwise each server's
    // lines are a group.
    let line_groups = if trunk.is_some() { 1 } else { sized_servers.len() as u32 };
    let measure_load = if trunk.is_some() { offered_to_channels } else { offered };
    let server_loads = measure_load(scenario, &mut || !runner::is_interrupted());
    let server_loads = server_loads.ok_or_else(Failure::interrupted)?;
    let sized_load =
        sum(&sized_servers.iter().map(|server| server_loads[*server]).collect::<Vec<_>>());
    let total_load = sum(&server_loads);
    let total_erlangs = total_load.erlang;
    // The loads are measured with unlimited lines, so a server that takes only overflow has none.
    let has_own_load = sized_load.calls > 0.0;
    // All servers of a group get the lines of the busiest.
    let loads = sized_servers.iter().map(|server| server_loads[*server]);
    let busiest = loads.max_by(|a, b| a.erlang.total_cmp(&b.erlang)).filter(|busiest| {
        busiest.erlang > MAX_EVEN_RATIO * sized_load.erlang / f64::from(line_groups)
    });
    let erlangs_per_group =
        busiest.map_or(sized_load.erlang / f64::from(line_groups), |it| it.erlang);
    let load = if has_own_load { sized_load } else { total_load };
    let holding_time = if load.calls > 0.0 { load.erlang / load.calls } else { 0.0 };
    let pages_per_minute =
        busiest.map_or(sized_load.pages * 60.0 / f64::from(line_groups), |it| it.pages * 60.0);
    let other_servers =
        scenario.servers.iter().enumerate().filter(|(it, _)| !sized_servers.contains(it));
    let other_lines = match trunk {
        Some(_) => 0,
        None => other_servers.map(|(_, server)| server.lines).sum(),
    };
    let resource_name = match (trunk, axis.path.strip_suffix(".lines")) {
        (Some(trunk), _) => scenario.trunks[trunk].name.clone(),
        (None, Some(group)) if busiest.is_some() => format!("the busiest server of {group}"),
        (None, Some(group)) if line_groups > 1 => format!("each server of {group}"),
        _ => scenario.servers[*first_server].name.clone(),
    };
    let mut lines_by_method = Vec::new();
    let busy_hour_ratio =
        Some(busy_hour(scenario).ratio).filter(|ratio| *ratio > MIN_BUSY_HOUR_RATIO);
    let day_factors = scenario.day_factors(scenario.measured_window());
    let days_label = if scenario.has_day_variation() { " over all days" } else { "" };
    for target in claims.iter().filter_map(|claim| ErlangTarget::from_claim(claim, holding_time)) {
        let formula = format!("{}{days_label}", target.name());
        let min_lines = |erlangs: f64| {
            target.required_lines(&LineGroup::on_days(&[LineGroup::single(erlangs)], &day_factors))
        };
        let busy_hour_case = busy_hour_ratio.map(|ratio| (ratio, " in the busy hour"));
        for (factor, period_label) in [(1.0, "")].into_iter().chain(busy_hour_case) {
            let prefix = if trunk.is_some() { "all traffic of " } else { "" };
            let suffix = if trunk.is_some() { "" } else { " alone" };
            if has_own_load {
                lines_by_method.push((
                    format!("{formula}{period_label}, {prefix}{resource_name}{suffix}"),
                    min_lines(erlangs_per_group * factor),
                ));
            }
            if trunk.is_none() && scenario.servers.len() > 1 {
                // Also treat the lines of all servers as one pool. The sized servers must then
                // supply the lines that the other servers do not.
                let per_server =
                    |lines: u32| lines.saturating_sub(other_lines).div_ceil(line_groups);
                let pooled = min_lines(total_erlangs * factor).map(per_server);
                lines_by_method.push((format!("{formula}{period_label}, {POOLED_SUFFIX}"), pooled));
            }
        }
    }
    if trunk.is_none() && has_own_load {
        // R. Wildes, Rightsizing your fax server, Dialogic, 2018.
        let page_rule_lines = Some(pages_per_minute.ceil() as u32);
        lines_by_method.push(("one line per page per minute".to_owned(), page_rule_lines));
    }
    // Square-root staffing with a safety factor of 1 (Halfin and Whitt 1981, Operations Research
    // 29, 567-588).
    let square_root_lines = (erlangs_per_group + erlangs_per_group.sqrt()).ceil() as u32;
    if has_own_load {
        lines_by_method.push(("square-root rule".to_owned(), Some(square_root_lines)));
    }
    Ok(Some(AnalyticEstimates {
        server: resource_name,
        with: UNLIMITED_LINES.to_string(),
        own: erlangs_per_group,
        all: total_erlangs,
        other_lines,
        holding: holding_time,
        pages_a_minute: pages_per_minute,
        answers: lines_by_method,
        differences: ignored_effects(scenario, takeover_fraction),
    }))
}

/// Lists the effects in this scenario that the formulas ignore.
fn ignored_effects(scenario: &Scenario, takeover_fraction: f64) -> Vec<String> {
    let mut effects = Vec::new();
    let has_varying_traffic = scenario.traffic.iter().any(|traffic| match &traffic.arrivals {
        Arrivals::Poisson { stages, .. } => stages.len() > 1,
        Arrivals::At { .. } | Arrivals::Log(_) => true,
        Arrivals::Renewal { .. } | Arrivals::Sources { .. } => false,
    });
    if has_varying_traffic {
        effects.push("traffic that varies over the day".to_owned());
    }
    if scenario.has_day_variation() {
        effects.push("busy days, except for the Erlang formulas".to_owned());
    }
    if scenario.traffic.iter().any(|traffic| traffic.active && traffic.batch.mean() > 1.0) {
        effects.push("faxes that arrive in batches".to_owned());
    }
    let may_be_unreachable =
        |facsimile: &Named<FacsimileSpec>| facsimile.busy + facsimile.no_answer > 0.0;
    if scenario.facsimiles.iter().any(may_be_unreachable)
        || scenario.busy_signal_metric("blocked").is_some()
    {
        // The measured load includes the retries after dropped calls.
        let effect = if scenario.has_trunk_errors() {
            "the timing of retries, and redials by blocked callers"
        } else {
            "retries and redials"
        };
        effects.push(effect.to_owned());
    }
    if scenario.has_multi_channel_calls() {
        effects.push("calls that take several channels".to_owned());
    }
    if takeover_fraction > 0.0 {
        let percent = takeover_fraction * 100.0;
        effects.push(format!("takeovers by other servers ({percent:.1} % of faxes)"));
    }
    let active_faults = scenario.faults.iter().filter(|fault| fault.active).count();
    if active_faults > 0 {
        let noun = if active_faults == 1 { "fault" } else { "faults" };
        effects.push(format!("failures ({active_faults} active {noun})"));
    }
    effects
}
