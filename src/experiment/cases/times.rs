//! Chooses the times at which parts fail.
//!
//! An outage without a time is tried in the busy hour and at each other peak of traffic. One of more
//! than an hour moves to where it meets the most faxes. There are two conventions for the rest:
//!
//! | | `for_sizing` | `for_ranking` |
//! |---|---|---|
//! | Start | 15 minutes into the peak, with work in progress | with the peak |
//! | Default duration | the rest of the run | an hour |
//! | If it outlasts the run | it is cut off | the run is extended, or the outage refused |

use super::error::{CaseError, RunExtent};
use crate::experiment::busy_hour::busy_hour;
use crate::record::events::Direction;
use crate::record::window::Window;
use crate::scenario::Scenario;
use crate::scenario::calendar::{DAY, Moment};
use crate::scenario::traffic_load::busy_hour::busy_periods;
use crate::scenario::traffic_load::peaks::Peak;
use crate::units::{Span, Time};

const HOUR: Span = Span::from_secs(3_600);
const QUARTER_HOUR: Span = Span::from_secs(900);

/// A long run is cut off this long after the repair. Later days would only add cost and noise.
const MAX_AFTERMATH: Span = Span::from_secs(2 * 86_400);
/// A run that is too short for an outage is extended to this long after the repair.
const ADDED_AFTERMATH: Span = Span::from_secs(4 * 3_600);

/// Returns the starts of the outages for which capacity is sized: the time of day `at` on the day of
/// the busy hour, or else each peak.
pub(crate) fn for_sizing(
    scenario: &Scenario,
    at: Option<Span>,
    duration: Option<Span>,
) -> Result<Vec<Time>, CaseError> {
    let (hour, long) = (busy_hour(scenario), duration.filter(|&length| length > HOUR));
    let start = if let Some(at) = at {
        let time_of_day =
            scenario.start.after(hour.begin).since_monday().as_nanos() % DAY.as_nanos();
        let nanos = (hour.begin.as_nanos() + at.as_nanos()).checked_sub(time_of_day);
        Time::from_nanos(nanos.ok_or(CaseError::StartsBeforeRun)?)
    } else {
        let usual = hour.begin + Span::from_nanos(hour.end.since(hour.begin).as_nanos() / 4);
        long.map_or(usual, |duration| scenario.worst_start(usual, duration))
    };
    if start >= scenario.measured_window().until {
        return Err(CaseError::StartsAfterRun);
    }
    let first = scenario.outage_window(start, duration).ok_or(CaseError::InWarmUp)?;
    if at.is_some() {
        return Ok(vec![start]);
    }
    let others = scenario.outages_at_other_peaks(first, long, &|peak| {
        // Targets cover the faxes that are offered during the outage, so it must not miss a burst.
        let delay = if peak.is_burst { Span::ZERO } else { QUARTER_HOUR };
        scenario.outage_window(peak.from + delay, duration)
    });
    Ok([start].into_iter().chain(others.iter().map(|outage| outage.from)).collect())
}

/// Returns the outages by which failures are ranked: the one that starts `at`, or else one at each
/// peak. An outage at a late peak may outlast the run.
pub(crate) fn for_ranking(
    scenario: &Scenario,
    at: Option<Moment>,
    duration: Option<Span>,
) -> Result<Vec<Window>, CaseError> {
    let run = scenario.measured_window();
    let extent = RunExtent { start: scenario.start, measured: run };
    let start = at.map_or_else(|| busy_hour_start(scenario), |at| occurrence(scenario, at));
    if !run.contains(start) {
        return Err(CaseError::StartsOutsideRun(extent));
    }
    let remaining = run.until.since(start);
    let duration = duration.unwrap_or(if at.is_some() { HOUR } else { HOUR.min(remaining) });
    let outage_from = |from| Window { from, until: from + duration };
    let long = (duration > HOUR).then_some(duration);
    let (mut usual, mut worst) = (start, start);
    if at.is_none() {
        let peak = scenario.peak_in_hour(busy_periods(scenario)[0].0);
        usual = if peak.is_burst { peak.from } else { start.max(peak.from) };
        worst = long.map_or(usual, |duration| scenario.worst_start(usual, duration));
    }
    if worst == usual && duration > remaining {
        let start = scenario.start.after(start);
        return Err(CaseError::EndsOutsideRun { duration, start, run: extent });
    }
    let mut outages = vec![outage_from(worst)];
    if at.is_none() {
        let outage_at = |peak: Peak| Some(outage_from(peak.from));
        outages.extend(scenario.outages_at_other_peaks(outages[0], long, &outage_at));
    }
    Ok(outages)
}

/// Returns the hours in which the faxes of `direction` may fare worst while nothing fails. There are
/// none if the load is constant.
pub(crate) fn peak_hours(scenario: &Scenario, direction: Option<Direction>) -> Vec<Window> {
    let run = scenario.measured_window();
    let busiest = scenario.busy_hour_within(run, None);
    let mut hours = Vec::from_iter(busiest);
    hours.extend(scenario.busy_hour_within(run, direction));
    let heaviest = scenario.heaviest_hour();
    hours.extend((heaviest.from != busy_hour(scenario).begin).then_some(heaviest));
    if let Some(&first) = hours.first() {
        let hour_at = |peak: Peak| scenario.outage_window(peak.from, Some(HOUR));
        hours.extend(scenario.outages_at_other_peaks(first, None, &hour_at));
    }
    hours.retain(|&hour| scenario.has_traffic(hour, direction));
    hours
}

/// Returns the time that `moment` names. A time of day is on the day of the busy hour if possible.
fn occurrence(scenario: &Scenario, moment: Moment) -> Time {
    let run = scenario.measured_window();
    match moment {
        Moment::Daily(_) => {
            let busy_start = busy_hour_start(scenario);
            let time_of_day = scenario.start.after(busy_start).since_monday().as_nanos();
            let midnight = busy_start.as_nanos().saturating_sub(time_of_day % DAY.as_nanos());
            let on_busy_day = moment.next(scenario.start, Time::from_nanos(midnight));
            if run.contains(on_busy_day) {
                on_busy_day
            } else {
                moment.next(scenario.start, run.from)
            }
        }
        Moment::Weekly(_) => moment.next(scenario.start, run.from),
        Moment::Since(span) => Time::ZERO + span,
    }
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
pub(crate) fn length_option(scenario: &Scenario, outages: &[Window]) -> Option<String> {
    let last_repair = outages.iter().map(|it| it.until).max()?.since(Time::ZERO);
    let length = if last_repair > scenario.length {
        last_repair + ADDED_AFTERMATH
    } else {
        scenario.length.min(last_repair + MAX_AFTERMATH)
    };
    (length != scenario.length).then(|| format!("length={length}"))
}
