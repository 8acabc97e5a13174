//! Chooses the times at which parts fail, for every analysis. The candidates for the worst moment are:
//!
//! - each fixed time at which faxes are due, unless another repeats it, and a minute later, when the servers
//!   have accepted them;
//! - just before their first calls end;
//! - the time from which an outage holds up a burst until just before another;
//! - the time from which it lasts until a burst's time limit;
//! - the busiest hour of all faxes, and of each direction, route, source and trunk;
//! - every other half hour, unless one of the candidates is as bad in every respect;
//! - the [measured moments](super::work_peaks) at which a part holds most work, or a backlog goes out.
//!
//! Runs [choose among them](crate::sizing::cases::evaluation::worst_time).
//!
//! A time of day that the user gives falls on the day of the busy hour if the run includes that moment, and
//! otherwise on the first day that has it.

use super::error::{CaseError, RunExtent};
use crate::analysis::experiment::busy_hour::busy_hour;
use crate::base::ordering::StableSort as _;
use crate::base::units::{Span, Time};
use crate::record::metrics;
use crate::record::metrics::Subject;
use crate::record::window::Window;
use crate::scenario::calendar::{DAY, Moment};
use crate::scenario::traffic_load::peaks::Peaks;
use crate::scenario::traffic_load::scope::FaxScope;
use crate::scenario::{MetricClaim, Scenario};
use crate::sizing::cases::outage_windows::time_limit;

const HOUR: Span = Span::from_secs(3_600);

/// The time after a burst in which the servers usually accept it.
const ACCEPTANCE: Span = Span::from_secs(60);
/// An outage that is to drop calls at their end starts this long before it.
const BEFORE_CALL_END: Span = Span::from_secs(1);
/// A long run is cut off this long after the repair. Later days would only add cost and noise.
const MAX_AFTERMATH: Span = Span::from_secs(2 * 86_400);
/// A run that is too short for an outage is extended to this long after the repair.
const ADDED_AFTERMATH: Span = Span::from_secs(4 * 3_600);

/// The inputs of [`outage_starts`] that a scenario does not state.
#[derive(Clone, Copy, Default)]
pub(crate) struct TimeHints<'h> {
    pub(crate) targets: &'h [MetricClaim],
    /// The output of [`super::WorkPeaks`].
    pub(crate) work_peaks: &'h [Time],
}

/// Returns the starts at which an outage may do most harm: first the one that meets the most faxes,
/// and then the others in order. Without a `duration`, it lasts until the end of the run.
pub(crate) fn outage_starts(
    scenario: &Scenario,
    duration: Option<Span>,
    hints: TimeHints<'_>,
) -> Vec<Time> {
    let scenario = &*scenario.with_timed_batches();
    let peaks = Peaks::of(scenario);
    let run = scenario.measured_window();
    let outage_from =
        |from| Window { from, until: duration.map_or(run.until, |duration| from + duration) };
    let mut bursts: Vec<_> = peaks.largest_bursts().into_iter().map(|(_, burst)| burst).collect();
    bursts.stable_sort_by_key(|burst| burst.window.from);
    let mut outages: Vec<Window> = Vec::new();
    for burst in &bursts {
        let ideal = outage_from(burst.window.from);
        if !outages.iter().any(|&outage| burst.is_covered_by(outage, ideal.length())) {
            outages.push(ideal);
        }
    }
    let long = duration.filter(|&duration| duration > HOUR && !scenario.has_constant_traffic());
    for peak in peaks.steady() {
        let usual = peak.busy_from();
        let ideal = outage_from(long.map_or(usual, |duration| peak.worst_start(usual, duration)));
        let is_enough = |&outage: &Window| {
            peak.is_covered_by(outage, ideal)
                && (long.is_none() || peak.is_as_long_in(outage, ideal))
        };
        if !outages.iter().any(is_enough) {
            outages.push(ideal);
        }
    }
    let mut starts: Vec<_> = outages.iter().map(|outage| outage.from).collect();
    let faxes =
        |from: Time| scenario.faxes_due_in(Window { from, until: from + long.unwrap_or(HOUR) });
    let most = starts.iter().map(|&from| faxes(from)).fold(0.0, f64::max);
    let first =
        starts.iter().copied().find(|&from| faxes(from) >= 0.999 * most).unwrap_or(run.from);
    let length = duration.unwrap_or(run.length());
    let further = peaks.further_scheduled(run, length);
    for (_, burst) in &further {
        starts.push(burst.window.from);
        outages.push(outage_from(burst.window.from));
    }
    starts.extend(peaks.further_outages(&outages, length));
    let call_times = peaks.call_times();
    for (source, burst) in [peaks.largest_bursts(), further].concat() {
        starts.push(burst.window.until.earlier_by(Span::from_nanos(1)) + ACCEPTANCE);
        // A call that drops at its end is repeated latest, and then meets other faxes.
        let own =
            call_times.iter().find(|(other, seconds)| *other == source && seconds.is_finite());
        if let Some(&(_, seconds)) = own {
            let call = Span::from_secs(seconds.round() as u64);
            starts.push(burst.window.from + call.saturating_sub(BEFORE_CALL_END));
        }
        if let Some(duration) = duration {
            starts.extend(start_before_burst(scenario, burst.window.from, duration));
            starts.extend(starts_before_limits(
                scenario,
                source,
                burst.window.from,
                hints.targets,
                duration,
            ));
        }
    }
    starts.extend(hints.work_peaks);
    starts.retain(|&from| from != first && run.contains(from));
    starts.stable_sort();
    starts.dedup();
    starts.insert(0, first);
    starts
}

/// Returns the start of an outage that ends just before a burst is `due`, if it holds up an earlier burst.
fn start_before_burst(scenario: &Scenario, due: Time, duration: Span) -> Option<Time> {
    let from = due.earlier_by(duration + ACCEPTANCE).max(scenario.measured_window().from);
    let end = scenario
        .end_of_held_bursts(Window { from, until: due.earlier_by(ACCEPTANCE).max(from) })?;
    (from + duration < due && due < end).then_some(from)
}

/// Returns the starts from which an outage of `duration` lasts until the faxes of a burst miss one of the
/// `targets`, or expire. It meets every fax that a delay of this length makes late, however long the
/// burst has waited and whatever the capacity, and leaves no time to catch up.
fn starts_before_limits(
    scenario: &Scenario,
    source: usize,
    due: Time,
    targets: &[MetricClaim],
    duration: Span,
) -> Vec<Time> {
    let traffic = &scenario.traffic[source];
    let mut starts = Vec::new();
    for target in targets {
        let metric = &target.measure;
        let scope = FaxScope::of_metric(scenario, &target.measure);
        let is_covered = metrics::is_about_jobs(metric)
            && !metrics::is_about_calls(metric)
            && traffic.directions().into_iter().any(|direction| scope.includes(source, direction));
        let counts_late = metrics::subject(metric) == Subject::Late;
        let own = if counts_late {
            Some(scenario.late_limits().of(source as u32))
        } else {
            time_limit(target)
        };
        if let Some(limit) =
            own.into_iter().chain(traffic.longest_lifetime()).min().filter(|_| is_covered)
        {
            let from = (due + limit).min(scenario.measured_window().until).earlier_by(duration);
            starts.extend((from > due + ACCEPTANCE).then_some(from));
        }
    }
    starts
}

/// Returns the time that `moment` names. A time of day is on the day of the busy hour if that
/// `is_possible`, and otherwise on the first day that has it.
fn occurrence(
    scenario: &Scenario,
    moment: Moment,
    is_possible: &dyn Fn(Time) -> bool,
) -> Result<Time, CaseError> {
    let busy_start = busy_hour(scenario).begin;
    let time_of_day = scenario.start.after(busy_start).since_monday().as_nanos() % DAY.as_nanos();
    let on_busy_day =
        moment.next(scenario.start, busy_start.earlier_by(Span::from_nanos(time_of_day)));
    let time = match moment {
        Moment::Daily(_) if is_possible(on_busy_day) => on_busy_day,
        Moment::Daily(_) | Moment::Weekly(_) => {
            moment.next(scenario.start, scenario.measured_window().from)
        }
        Moment::Since(span) => Time::ZERO + span,
    };
    if is_possible(time) {
        Ok(time)
    } else {
        Err(CaseError::StartsOutsideRun(RunExtent::of(scenario)))
    }
}

/// Returns the start of an outage `at` a given time, which may lie in the warm-up if the outage outlasts that.
pub(super) fn given_start(
    scenario: &Scenario,
    at: Moment,
    duration: Option<Span>,
) -> Result<Time, CaseError> {
    occurrence(scenario, at, &|time| scenario.outage_window(time, duration).is_some())
}

/// Returns the outages of a failure analysis: the one that starts `at`, or else one at each of the
/// [`outage_starts`]. They last an hour by default. One at a late peak may outlast the run.
pub(crate) fn repaired_outages(
    scenario: &Scenario,
    (at, duration): (Option<Moment>, Option<Span>),
    hints: TimeHints<'_>,
) -> Result<Vec<Window>, CaseError> {
    let run = scenario.measured_window();
    let (starts, earliest) = if let Some(at) = at {
        let start = occurrence(scenario, at, &|time| run.contains(time))?;
        (vec![start], start)
    } else {
        (outage_starts(scenario, duration.or(Some(HOUR)), hints), busy_hour(scenario).begin)
    };
    let is_short_run = at.is_none() && run.length() < HOUR * 2;
    let duration =
        duration.unwrap_or(if is_short_run { HOUR.min(run.until.since(starts[0])) } else { HOUR });
    if earliest.min(starts[0]) + duration > run.until {
        let start = scenario.start.after(starts[0]);
        return Err(CaseError::EndsOutsideRun { duration, start, run: RunExtent::of(scenario) });
    }
    let end_of = |from: Time| {
        if is_short_run && starts[0] + duration <= run.until {
            run.until.min(from + duration)
        } else {
            from + duration
        }
    };
    Ok(starts.iter().map(|&from| Window { from, until: end_of(from) }).collect())
}

/// Returns the option that shortens a long run, or that extends one which an outage outlasts.
pub(crate) fn length_option(scenario: &Scenario, outages: &[Window]) -> Option<String> {
    let length = length_for(scenario, outages)?;
    (length != scenario.length).then(|| format!("length={length}"))
}

/// Returns the length of a run that covers `outages` and their aftermath.
pub(super) fn length_for(scenario: &Scenario, outages: &[Window]) -> Option<Span> {
    let last_repair = outages.iter().map(|outage| outage.until).max()?.since(Time::ZERO);
    Some(if last_repair > scenario.length {
        last_repair + ADDED_AFTERMATH
    } else {
        scenario.length.min(last_repair + MAX_AFTERMATH)
    })
}
