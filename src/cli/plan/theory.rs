//! What theory and the trade say of a number of lines, and what they leave out.

use std::path::Path;

use crate::cli::exit::Failure;
use crate::cli::running;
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

/// An hour with so many times the mean traffic is worth a line of its own.
const BUSIER: f64 = 1.05;

/// What others say, where lines of a server, or of a group of them, or channels of a trunk are chosen; `taken_over` is the
/// share of documents that another server takes over when there are as many as may be.
pub(super) fn others(
    file: &Path,
    loaded: &LoadedScenario,
    set: &[String],
    axis: &Axis,
    claims: &[MetricClaim],
    taken_over: f64,
) -> Result<Option<AnalyticEstimates>, Failure> {
    let scenario = &loaded.scenario;
    let name = file.display().to_string();
    let source = Source { name: &name, text: loaded.text() };
    let (trunk, chosen) = match SizedResource::from_axis(source, set, axis) {
        Some(SizedResource::Channels(trunk)) => {
            let carries = |server: &usize| scenario.trunk_of((*server).into()) == Some(trunk);
            (Some(trunk), (0..scenario.servers.len()).filter(carries).collect())
        }
        Some(SizedResource::Lines(servers)) => (None, servers),
        None => (None, Vec::new()),
    };
    let Some(first) = chosen.first() else { return Ok(None) };
    // All servers of a trunk share its channels.
    let count = if trunk.is_some() { 1 } else { chosen.len() as u32 };
    let of_servers = offered(scenario, &mut || !running::interrupted());
    let of_servers = of_servers.ok_or_else(Failure::interrupted)?;
    let own = sum(&chosen.iter().map(|server| of_servers[*server]).collect::<Vec<_>>());
    let (own_erlang, all) = (own.erlang / f64::from(count), sum(&of_servers).erlang);
    let holding = if own.calls > 0.0 { own.erlang / own.calls } else { 0.0 };
    let pages_a_minute = own.pages * 60.0 / f64::from(count);
    let others = scenario.servers.iter().enumerate().filter(|(it, _)| !chosen.contains(it));
    let other_lines = match trunk {
        Some(_) => 0,
        None => others.map(|(_, server)| server.lines).sum(),
    };
    let server = match (trunk, axis.path.strip_suffix(".lines")) {
        (Some(trunk), _) => scenario.trunks[trunk].name.clone(),
        (None, Some(group)) if count > 1 => format!("each server of {group}"),
        _ => scenario.servers[*first].name.clone(),
    };
    let mut answers = Vec::new();
    let busiest = Some(busy_hour(scenario).ratio).filter(|ratio| *ratio > BUSIER);
    for target in claims.iter().filter_map(|claim| ErlangTarget::from_claim(claim, holding)) {
        let formula = target.name();
        let least = |erlangs: f64| target.required_lines(&[LineGroup::single(erlangs)]);
        let busier = busiest.map(|ratio| (ratio, " in the busy hour"));
        for (times, when) in [(1.0, "")].into_iter().chain(busier) {
            let whose = if trunk.is_some() { "all traffic of " } else { "" };
            let alone = if trunk.is_some() { "" } else { " alone" };
            answers.push((
                format!("{formula}{when}, {whose}{server}{alone}"),
                least(own_erlang * times),
            ));
            if trunk.is_none() && scenario.servers.len() > 1 {
                let of_each = |lines: u32| lines.saturating_sub(other_lines).div_ceil(count);
                let as_one = least(all * times).map(of_each);
                answers.push((format!("{formula}{when}, {POOLED_SUFFIX}"), as_one));
            }
        }
    }
    if trunk.is_none() {
        // R. Wildes, Rightsizing your fax server, Dialogic, 2018.
        let by_page = Some(pages_a_minute.ceil() as u32);
        answers.push(("one line per page per minute".to_owned(), by_page));
    }
    // Halfin and Whitt 1981, Operations Research 29, 567-588, with a margin of one.
    let by_root = (own_erlang + own_erlang.sqrt()).ceil() as u32;
    answers.push(("square-root rule".to_owned(), Some(by_root)));
    Ok(Some(AnalyticEstimates {
        server,
        with: UNLIMITED_LINES.to_string(),
        own: own_erlang,
        all,
        other_lines,
        holding,
        pages_a_minute,
        answers,
        differences: left_out(scenario, taken_over),
    }))
}

/// What this simulation has and formulas have not.
fn left_out(scenario: &Scenario, taken_over: f64) -> Vec<String> {
    let mut all = Vec::new();
    let varies = scenario.traffic.iter().any(|traffic| match &traffic.arrivals {
        Arrivals::Poisson { stages, .. } => stages.len() > 1,
        Arrivals::At { .. } | Arrivals::Log(_) => true,
        Arrivals::Renewal { .. } | Arrivals::Sources { .. } => false,
    });
    if varies {
        all.push("traffic that varies over the day".to_owned());
    }
    let is_engaged = |facsimile: &Named<FacsimileSpec>| facsimile.busy + facsimile.no_answer > 0.0;
    if scenario.facsimiles.iter().any(is_engaged)
        || scenario.busy_signal_metric("blocked").is_some()
    {
        all.push("retries and redials".to_owned());
    }
    if taken_over > 0.0 {
        let share = taken_over * 100.0;
        all.push(format!("takeovers by other servers ({share:.1} % of faxes)"));
    }
    let failing = scenario.faults.iter().filter(|fault| fault.active).count();
    if failing > 0 {
        let faults = if failing == 1 { "fault" } else { "faults" };
        all.push(format!("failures ({failing} active {faults})"));
    }
    all
}
