//! The times at which parts failed up to model revision 6.

use super::criteria::HOUR;
use super::peaks::{Peak, ReleasedLoad};
use crate::experiment::busy_hour::busy_hour;
use crate::record::events::Direction;
use crate::record::window::Window;
use crate::scenario::Scenario;
use crate::scenario::calendar::{DAY, Moment};
use crate::scenario::traffic_load::busy_hour::busy_periods;
use crate::sizing::cases::{CaseError, RunExtent};
use crate::units::{Span, Time};

const QUARTER_HOUR: Span = Span::from_secs(900);

/// Returns the starts of the outages for which capacity was sized, one at each peak.
pub(super) fn for_sizing(scenario: &Scenario, duration: Option<Span>) -> Vec<Time> {
    let scenario = &ReleasedLoad::of(scenario);
    let (hour, long) = (busy_hour(scenario), duration.filter(|&length| length > HOUR));
    let usual = hour.begin + Span::from_nanos(hour.end.since(hour.begin).as_nanos() / 4);
    let start = long.map_or(usual, |duration| scenario.worst_start(usual, duration));
    let Some(first) = scenario.outage_window(start, duration) else { return vec![start] };
    let others = scenario.outages_at_other_peaks(first, long, &|peak| {
        let delay = if peak.is_burst { Span::ZERO } else { QUARTER_HOUR };
        scenario.outage_window(peak.from + delay, duration)
    });
    [start].into_iter().chain(others.iter().map(|outage| outage.from)).collect()
}

/// Returns the outages by which failures are ranked: the one that starts `at`, or else one at each
/// peak. An outage at a late peak may outlast the run.
pub(super) fn for_ranking(
    scenario: &Scenario,
    at: Option<Moment>,
    duration: Option<Span>,
) -> Result<Vec<Window>, CaseError> {
    let (scenario, run) = (&ReleasedLoad::of(scenario), scenario.measured_window());
    let extent = RunExtent::of(scenario);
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
pub(super) fn peak_hours(scenario: &ReleasedLoad, direction: Option<Direction>) -> Vec<Window> {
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
