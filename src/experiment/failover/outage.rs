//! Chooses the time of the outage, and writes the `--set` options that inject it.

use crate::record::window::Window;
use crate::scenario::Scenario;
use crate::scenario::busy_hour::busy_periods;
use crate::scenario::calendar::{DAY, Moment};
use crate::scenario::peaks::Peak;
use crate::units::{Span, Time};

const HOUR: Span = Span::from_secs(3_600);
const QUARTER_HOUR: Span = Span::from_secs(900);

/// A long run is cut off this long after the repair. Later days would only add cost and noise.
const MAX_AFTERMATH: Span = Span::from_secs(2 * 86_400);
/// A run that is too short for an outage is extended to this long after the repair.
const ADDED_AFTERMATH: Span = Span::from_secs(4 * 3_600);

/// Returns the outages to try: the one that starts `at`, or else one in the busy hour and one at
/// each other peak of traffic. An outage at a late peak may outlast the run.
pub(super) fn schedule(
    scenario: &Scenario,
    at: Option<Moment>,
    duration: Option<Span>,
) -> Result<Vec<Window>, String> {
    let first = first_outage(scenario, at, duration)?;
    if at.is_some() {
        return Ok(vec![first]);
    }
    let outage_at = |peak: Peak| Window { from: peak.from, until: peak.from + first.length() };
    let peak = scenario.peak_in_hour(busy_periods(scenario)[0].0);
    let first = if peak.is_burst || peak.from > first.from { outage_at(peak) } else { first };
    let others = scenario.outages_at_other_peaks(first, &|peak| Some(outage_at(peak)));
    Ok([vec![first], others].concat())
}

/// Returns the outage that starts `at` and lasts for `duration`. The defaults are the start of the
/// busy hour, and one hour or else the rest of a shorter run.
fn first_outage(
    scenario: &Scenario,
    at: Option<Moment>,
    duration: Option<Span>,
) -> Result<Window, String> {
    let (run, busy_start) = (scenario.measured_window(), busy_hour_start(scenario));
    let from = match at {
        None => busy_start,
        Some(at @ Moment::Daily(_)) => {
            let time_of_day = scenario.start.after(busy_start).since_monday().as_nanos();
            let midnight = busy_start.as_nanos().saturating_sub(time_of_day % DAY.as_nanos());
            let on_busy_day = at.next(scenario.start, Time::from_nanos(midnight));
            if run.contains(on_busy_day) { on_busy_day } else { at.next(scenario.start, run.from) }
        }
        Some(at @ Moment::Weekly(_)) => at.next(scenario.start, run.from),
        Some(Moment::Since(span)) => Time::ZERO + span,
    };
    let [first, last] = [run.from, run.until].map(|time| scenario.start.after(time));
    let extent = format!("from {first} to {last} ({})", run.length());
    if !run.contains(from) {
        return Err(format!(
            "the outage starts outside the run, which is measured {extent}; change --at"
        ));
    }
    let remaining = run.until.since(from);
    let duration = duration.unwrap_or(if at.is_some() { HOUR } else { HOUR.min(remaining) });
    if duration > remaining {
        return Err(format!(
            "an outage of {duration} from {} ends outside the run, which is measured {extent}; \
             change --at or --for, or simulate longer with --set length=...",
            scenario.start.after(from)
        ));
    }
    Ok(Window { from, until: from + duration })
}

/// Returns the start of the first busy hour. If the traffic stays at its peak from the start of the
/// run, up to an hour is skipped, because a failure in an empty network drops and loses nothing.
fn busy_hour_start(scenario: &Scenario) -> Time {
    let (from, until) = busy_periods(scenario)[0];
    let slack = until.since(from).saturating_sub(HOUR);
    let delay = QUARTER_HOUR * (slack.as_nanos() / 2 / QUARTER_HOUR.as_nanos());
    from.max(Time::ZERO + delay.min(HOUR))
}

/// Returns the option that shortens a long run, or that extends one which an outage outlasts.
pub(super) fn length_option(scenario: &Scenario, outages: &[Window]) -> Option<String> {
    let last_repair = outages.iter().map(|it| it.until).max()?.since(Time::ZERO);
    let length = if last_repair > scenario.length {
        last_repair + ADDED_AFTERMATH
    } else {
        scenario.length.min(last_repair + MAX_AFTERMATH)
    };
    (length != scenario.length).then(|| format!("length={length}"))
}

/// Returns the options that replace the scenario's faults, drains and disturbances with the outage
/// of `parts`, which may be empty.
pub(super) fn fault_options(scenario: &Scenario, outage: Window, parts: &[String]) -> Vec<String> {
    let (at, duration) = (format_time(scenario, outage.from), outage.length());
    let fault = |part: &String| format!("{{part='{part}',at='{at}',repair-after='{duration}'}}");
    let faults: Vec<_> = parts.iter().map(fault).collect();
    let options = [
        (scenario.drains.iter().any(|it| it.active), "drains=[]"),
        (scenario.disturbances.iter().any(|it| it.active), "disturbances=[]"),
        // With too few crews, one part of a pair would be down for longer.
        (scenario.repair_crews.is_some() && !parts.is_empty(), "repair-crews=10000"),
    ];
    let needed = options.into_iter().filter(|(is_needed, _)| *is_needed);
    let needed = needed.map(|(_, option)| option.to_owned());
    needed.chain([format!("faults=[{}]", faults.join(","))]).collect()
}

/// Formats `time` for a scenario file: as a time of day if that is exact, or else as a duration.
fn format_time(scenario: &Scenario, time: Time) -> String {
    let clock = scenario.start.after(time).to_string();
    let is_exact = |text: &&str| {
        text.parse().is_ok_and(|moment: Moment| moment.next(scenario.start, Time::ZERO) == time)
    };
    let time_of_day = clock.rsplit(' ').next().unwrap_or_default();
    let exact = [time_of_day, &clock].into_iter().find(is_exact);
    exact.map_or_else(|| time.since(Time::ZERO).to_string(), str::to_owned)
}
