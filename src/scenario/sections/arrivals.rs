//! Validates the keys of a traffic source and converts them to a [`Traffic`]. A source must have
//! exactly one arrival process and one direction. Clock times are converted to simulation time.
//!
//! Facsimiles are remote fax machines.

use std::sync::Arc;

use super::traffic::{
    Arrivals, RateStage, RepeatPeriod, Replay, Route, Service, StageKeys, Traffic, TrafficKeys,
    TrafficMix,
};
use super::{deadline, working_day};
use crate::base::engine::Distribution;
use crate::base::ordering::StableSort as _;
use crate::base::units::{EventRate, Span, Time};
use crate::scenario::calendar::{Clock, DAY, Moment, WEEK};
use crate::scenario::logs::cache::TrafficLog;
use crate::scenario::logs::logged_calls::ReplayDetails;
use crate::scenario::logs::replay::{self, StandIns};
use crate::scenario::run_length;
use crate::scenario::syntax::error::ScenarioError;
use crate::scenario::syntax::parsers::{Endpoint, check_ascending};
use crate::scenario::syntax::reader::ScenarioReader;
use crate::scenario::syntax::tree::Table;

/// The keys that select the arrival process. Exactly one must be set.
const ARRIVAL_KEYS: [&str; 6] = ["at", "rate", "stages", "interval", "sources", "log"];
/// The keys of the traffic mix: senders, recipients and documents. They do not apply to a replayed
/// log, whose rows supply the senders and recipients and, in a table of faxes, the documents too.
const MIX_KEYS: [&str; 3] = ["from", "to", "documents"];
/// The keys that apply only to traffic replayed from a log.
pub(in crate::scenario) const LOG_ONLY_KEYS: [&str; 10] = [
    "clients",
    "facsimiles",
    "logged-call-times",
    "mapping",
    "columns",
    "results",
    "fax-numbers",
    "date-order",
    "year",
    "time-zone",
];
/// The keys that apply only to faxes that clients submit.
const SUBMISSION_KEYS: [&str; 4] = ["priority", "send-at", "hours", "expires-after"];
/// The default of the `priority` key.
const DEFAULT_PRIORITY: u8 = 127;

/// Validates the keys of a `[[traffic]]` table and builds the traffic source.
pub(super) fn resolve_traffic(
    mut keys: TrafficKeys,
    table: &Table,
    reader: &ScenarioReader,
) -> Result<Traffic, ScenarioError> {
    let arrival_keys: Vec<_> =
        ARRIVAL_KEYS.into_iter().filter(|key| table.get(key).is_some()).collect();
    if let [first, second, ..] = arrival_keys[..] {
        let message = format!("`{second}` and `{first}` both set the arrival times; keep only one");
        return Err(reader.error_at_keys(table, &[second], &message));
    }
    // In any other case, a document type has taken the place of `pages`.
    if keys.pages.is_some() {
        let message = "the pages are already given by `documents` or by the log; remove `pages`";
        return Err(reader.error_at_keys(table, &["pages"], message));
    }
    check_dependent_keys(&keys, table, reader)?;
    let is_log = keys.log.is_some();
    if !is_log && let Some(entry) = LOG_ONLY_KEYS.iter().find_map(|key| table.entry(key)) {
        let message = format!("`{}` applies only to traffic from a `log`; remove it", entry.key);
        return Err(reader.error_at(&entry.location, message));
    }
    let arrivals = if is_log {
        Arrivals::Log(resolve_replay(&mut keys, table, reader)?)
    } else if let Some(instants) = keys.at.take() {
        let instants = resolve_instants(instants, keys.every, table, reader)?;
        Arrivals::At { instants, mix: resolve_mix(&mut keys, table, reader)? }
    } else if let Some(rate) = keys.rate {
        let senders = keys.from.as_ref().map_or(0, Vec::len);
        let mix = resolve_mix(&mut keys, table, reader)?;
        let (stages, period) =
            resolve_rate(rate.total(senders, table, reader)?, table, reader.start);
        Arrivals::Poisson { stages, period, mix }
    } else if let Some(stages) = keys.stages.take() {
        let (stages, period) = resolve_stages(&stages, keys.every, table, reader)?;
        Arrivals::Poisson { stages, period, mix: resolve_mix(&mut keys, table, reader)? }
    } else if let Some(interval) = keys.interval.take() {
        if interval.mean() == 0.0 {
            let message = "`interval` is zero, which would generate faxes without end; make it greater \
                 than zero";
            return Err(reader.error_at_keys(table, &["interval"], message));
        }
        Arrivals::Renewal { interval, mix: resolve_mix(&mut keys, table, reader)? }
    } else if let (Some(sources), Some(think_time)) = (keys.sources, keys.think_time.take()) {
        let mix = resolve_mix(&mut keys, table, reader)?;
        if !matches!(mix.route, Route::ToFacsimile(..) | Route::BetweenClients(..)) {
            let message = "`sources` requires faxes that clients send to one recipient each";
            return Err(reader.error_at_keys(table, &["sources"], message));
        }
        if think_time.mean() == 0.0 {
            let message = "`think-time` is zero, which would generate faxes without end; make it greater \
                 than zero";
            return Err(reader.error_at_keys(table, &["think-time"], message));
        }
        if keys.batch != Distribution::Constant(1.0) {
            let message =
                "each of the `sources` has only one fax in progress at a time; remove `batch`";
            return Err(reader.error_at_keys(table, &["batch"], message));
        }
        Arrivals::Sources { sources, think_time, mix }
    } else {
        let message = "this traffic has no arrival times; add one of `at`, `rate`, `stages`, `interval`, \
             `sources`, `log`";
        return Err(reader.error_at(&table.location, message));
    };
    let TrafficKeys { name, active, priority, send_at, expires_after, .. } = keys;
    let TrafficKeys { redials, redial_chance, redial_after, other_numbers, .. } = keys;
    let TrafficKeys { batch, at_most, hours, channels, .. } = keys;
    let TrafficKeys { batch_spacing, day_variation, deadline, .. } = keys;
    Ok(Traffic {
        name,
        active,
        arrivals,
        batch,
        at_most,
        priority,
        send_at,
        hours,
        expires_after,
        default_expiry: deadline::default_expiry(deadline, reader),
        redials,
        redial_chance,
        redial_after,
        channels,
        other_numbers,
        batch_spacing,
        day_variation,
        deadline,
    })
}

/// Rejects the keys that have no effect without another.
fn check_dependent_keys(
    keys: &TrafficKeys,
    table: &Table,
    reader: &ScenarioReader,
) -> Result<(), ScenarioError> {
    if keys.every.is_some() && keys.stages.is_none() && keys.at.is_none() {
        let message = "`every` repeats `at` or `stages`; add one of them, or remove `every`";
        return Err(reader.error_at_keys(table, &["every"], message));
    }
    if keys.think_time.is_some() != keys.sources.is_some() {
        let message = "`sources` and `think-time` must be used together; set both or neither";
        return Err(reader.error_at_keys(table, &["think-time", "sources"], message));
    }
    let has_rate = keys.rate.is_some() || keys.stages.is_some();
    if keys.batch_spacing.is_some()
        && !((has_rate || keys.at.is_some()) && table.get("batch").is_some())
    {
        let message = "`batch-spacing` applies only to traffic with `batch`, and `at`, `rate` or `stages`; remove it";
        return Err(reader.error_at_keys(table, &["batch-spacing"], message));
    }
    if keys.day_variation.is_some() && !has_rate {
        let message = "`day-variation` applies only to traffic with `rate` or `stages`; remove it";
        return Err(reader.error_at_keys(table, &["day-variation"], message));
    }
    Ok(())
}

/// Returns the `instants` of the key `at`, with their repetitions up to the end of the run.
fn resolve_instants(
    mut instants: Vec<Time>,
    every: Option<RepeatPeriod>,
    table: &Table,
    reader: &ScenarioReader,
) -> Result<Vec<Time>, ScenarioError> {
    let period = match every {
        Some(RepeatPeriod::Day) => DAY,
        Some(RepeatPeriod::Week) => WEEK,
        None => {
            check_ascending(&instants, table.get("at").expect("the key has a value"), reader)?;
            return Ok(instants);
        }
    };
    let end = Time::ZERO + run_length::longest_stated(reader.root);
    for first in instants.clone() {
        let repeated = std::iter::successors(Some(first + period), |&at| Some(at + period));
        instants.extend(repeated.take_while(|&at| at < end));
    }
    instants.sort_unstable();
    instants.dedup();
    Ok(instants)
}

/// Builds the arrivals of a source that replays a log. A log may name senders and recipients that
/// the scenario does not define. These are replaced by stand-ins, which the keys `clients` and
/// `facsimiles` list.
fn resolve_replay(
    keys: &mut TrafficKeys,
    table: &Table,
    reader: &ScenarioReader,
) -> Result<Replay, ScenarioError> {
    let stand_ins = StandIns {
        clients: keys.clients.take().unwrap_or_default(),
        facsimiles: keys.facsimiles.take().unwrap_or_default(),
    };
    match reader
        .logs
        .load_for(table, reader.source)?
        .expect("the caller checked that the traffic has a log")
        .0
    {
        TrafficLog::Table(log) => {
            reject_keys_set_by_log(&MIX_KEYS, keys, table, reader)?;
            let rows = log.resolve_rows(&stand_ins, reader)?;
            let calls = Arc::new(log.logged_calls(reader)?);
            let details = ReplayDetails { calls, ..ReplayDetails::default() };
            Ok(Replay { rows, start: reader.start_date, left_out: Vec::new(), details })
        }
        TrafficLog::Calls(log) => {
            // A call log supplies `from` and `to`, but not `documents`.
            reject_keys_set_by_log(&MIX_KEYS[..2], keys, table, reader)?;
            let Some([(document, _)]) = keys.documents.as_deref() else {
                let message = "a log records only page counts; set `documents` to the one document type \
                     that supplies the pages";
                return Err(reader.error_at_keys(table, &["documents"], message));
            };
            let use_logged_times = keys.logged_call_times == Some(true);
            replay::build_replay(&log, &stand_ins, *document, use_logged_times, reader)
        }
    }
}

/// Returns an error if any of `row_keys` is set, or if `batch` or `service` differs from its
/// default. The rows of the log determine all of these.
fn reject_keys_set_by_log(
    row_keys: &[&str],
    keys: &TrafficKeys,
    table: &Table,
    reader: &ScenarioReader,
) -> Result<(), ScenarioError> {
    if let Some(entry) = row_keys.iter().find_map(|key| table.entry(key)) {
        let message = format!("`{}` comes from the rows of the log; remove it", entry.key);
        return Err(reader.error_at(&entry.location, message));
    }
    if keys.batch != Distribution::Constant(1.0) {
        let message = "each row of a log is one fax; remove `batch`";
        return Err(reader.error_at_keys(table, &["batch"], message));
    }
    if keys.service != Service::Send {
        let message = "each row of a log is one fax to one recipient; remove `service`";
        return Err(reader.error_at_keys(table, &["service"], message));
    }
    Ok(())
}

/// Builds the senders, recipients and documents from which each arrival is sampled.
fn resolve_mix(
    keys: &mut TrafficKeys,
    table: &Table,
    reader: &ScenarioReader,
) -> Result<TrafficMix, ScenarioError> {
    let (Some(from), Some(to), Some(documents)) =
        (keys.from.take(), keys.to.take(), keys.documents.take())
    else {
        let missing = MIX_KEYS.iter().find(|key| table.get(key).is_none()).unwrap_or(&MIX_KEYS[0]);
        let message = format!(
            "`{missing}` is missing; traffic needs senders (`from`), recipients (`to`) and \
             `documents`"
        );
        return Err(reader.error_at(&table.location, message));
    };
    for (key, is_set) in [("send-at", keys.send_at.is_some()), ("hours", keys.hours.is_some())] {
        if is_set && to.iter().all(|endpoint| endpoint.facsimile_id().is_none()) {
            let message = "this key applies only to faxes sent to remote fax machines; remove it";
            return Err(reader.error_at_keys(table, &[key], message));
        }
    }
    let route = resolve_route(keys, &from, to, table, reader)?;
    Ok(TrafficMix { route, documents })
}

/// Determines the route from the senders, the recipients and the service, and rejects invalid
/// combinations.
fn resolve_route(
    keys: &TrafficKeys,
    from: &[Endpoint],
    to: Vec<Endpoint>,
    table: &Table,
    reader: &ScenarioReader,
) -> Result<Route, ScenarioError> {
    let error_at = |key: &str, message: &str| Err(reader.error_at_keys(table, &[key], message));
    let service = keys.service;
    let has_duplicate = (1..to.len()).any(|index| to[..index].contains(&to[index]));
    match (EndpointList::new(from), service, EndpointList::new(&to)) {
        (EndpointList::Mixed, ..) => {
            error_at("from", "`from` mixes clients and remote fax machines; list only one kind")
        }
        (EndpointList::Facsimiles(from), Service::Send, EndpointList::Clients(to)) => {
            let is_set = |key: &&str| match *key {
                "priority" => keys.priority != DEFAULT_PRIORITY,
                key => table.get(key).is_some(),
            };
            let Some(key) = SUBMISSION_KEYS.into_iter().find(is_set) else {
                return Ok(Route::ToClient(from, to));
            };
            let message = format!("`{key}` applies only to faxes that clients submit; remove it");
            error_at(key, &message)
        }
        (EndpointList::Facsimiles(_), Service::Send, _) => error_at(
            "to",
            "remote fax machines can send only to clients; list only clients in `to`",
        ),
        (EndpointList::Facsimiles(_), ..) => error_at(
            "service",
            "only clients can use this service; set `service` to `send`, or list only clients in \
             `from`",
        ),
        (EndpointList::Clients(from), Service::Send, EndpointList::Facsimiles(to)) => {
            Ok(Route::ToFacsimile(from, to))
        }
        (EndpointList::Clients(from), Service::Send, EndpointList::Clients(to)) => {
            Ok(Route::BetweenClients(from, to))
        }
        (EndpointList::Clients(_), Service::Send, EndpointList::Mixed) => error_at(
            "to",
            "`to` mixes clients and remote fax machines; list only one kind, or set `service` to \
             `broadcast` or `circulation`",
        ),
        (
            EndpointList::Clients(_),
            Service::Board,
            EndpointList::Facsimiles(_) | EndpointList::Mixed,
        ) => error_at("to", "only clients can read a bulletin board; list only clients in `to`"),
        (EndpointList::Clients(_), ..) if has_duplicate => {
            error_at("to", "a recipient is listed twice; list each only once")
        }
        (EndpointList::Clients(from), ..) => Ok(Route::ToAll(service, from, to)),
    }
}

/// The senders or the recipients of a traffic source, classified by kind.
enum EndpointList {
    Clients(Vec<crate::base::ids::ClientId>),
    Facsimiles(Vec<crate::base::ids::FacsimileId>),
    /// Both clients and facsimiles.
    Mixed,
}

impl EndpointList {
    fn new(endpoints: &[Endpoint]) -> Self {
        let clients: Vec<_> =
            endpoints.iter().filter_map(|endpoint| endpoint.client_id()).collect();
        let facsimiles: Vec<_> =
            endpoints.iter().filter_map(|endpoint| endpoint.facsimile_id()).collect();
        match (clients.is_empty(), facsimiles.is_empty()) {
            (false, true) => Self::Clients(clients),
            (true, false) => Self::Facsimiles(facsimiles),
            _ => Self::Mixed,
        }
    }
}

/// Converts a source's `rate` to stages and their period. A rate per day follows the working day.
fn resolve_rate(rate: EventRate, table: &Table, start: Clock) -> (Vec<RateStage>, Option<Span>) {
    if working_day::has_daily_rate(table) {
        (shift_stages(&working_day::stages(rate), start), Some(DAY))
    } else {
        (vec![RateStage { at: Time::ZERO, rate }], None)
    }
}

/// Converts rate stages (the steps of a piecewise constant arrival rate) to simulation time,
/// measured from the start of the run or of the period. The first stage starts at zero. Also
/// returns the period, if the stages repeat.
fn resolve_stages(
    stages: &[StageKeys],
    every: Option<RepeatPeriod>,
    table: &Table,
    reader: &ScenarioReader,
) -> Result<(Vec<RateStage>, Option<Span>), ScenarioError> {
    // The stages must be listed in ascending order. For repeating stages, that order is counted
    // from midnight or Monday 00:00; for others, it is counted from the start of the run.
    let origin = if every.is_some() { Clock::default() } else { reader.start };
    let start_times: Vec<_> =
        stages.iter().map(|stage| stage.at.first_occurrence(origin)).collect();
    if let Some(node) = table.get("stages") {
        check_ascending(&start_times, node, reader)?;
    }
    let Some(every) = every else {
        let mut stages: Vec<_> = start_times
            .into_iter()
            .zip(stages)
            .map(|(at, stage)| RateStage { at, rate: stage.rate })
            .collect();
        if stages[0].at > Time::ZERO {
            stages.insert(0, RateStage { at: Time::ZERO, rate: EventRate::ZERO });
        }
        return Ok((stages, None));
    };
    let matches_period = |stage: &StageKeys| {
        matches!(
            (stage.at, every),
            (Moment::Daily(_), RepeatPeriod::Day) | (Moment::Weekly(_), RepeatPeriod::Week)
        )
    };
    if !stages.iter().all(matches_period) {
        let message = "repeating stages need clock times; use the form \"09:30\" with `every = \"day\"`, \
             and \"Tue 09:30\" with `every = \"week\"`";
        return Err(reader.error_at_keys(table, &["stages"], message));
    }
    Ok((shift_stages(stages, reader.start), Some(every.period())))
}

impl RepeatPeriod {
    fn period(self) -> Span {
        match self {
            Self::Day => DAY,
            Self::Week => WEEK,
        }
    }
}

/// Shifts repeating stages so that time zero is the wall-clock time `start`. The stage in effect at
/// `start` begins at zero.
fn shift_stages(stages: &[StageKeys], start: Clock) -> Vec<RateStage> {
    let mut shifted: Vec<_> = stages
        .iter()
        .map(|stage| RateStage { at: stage.at.first_occurrence(start), rate: stage.rate })
        .collect();
    shifted.stable_sort_by_key(|stage| stage.at);
    if shifted[0].at > Time::ZERO {
        let last = shifted[shifted.len() - 1];
        shifted.insert(0, RateStage { at: Time::ZERO, ..last });
    }
    shifted
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    /// Returns the rate in effect `elapsed` after the start of the run.
    fn rate_at(stages: &[RateStage], period: Span, elapsed: Span) -> EventRate {
        let phase = Time::from_nanos(elapsed.as_nanos() % period.as_nanos());
        stages
            .iter()
            .rev()
            .find(|stage| stage.at <= phase)
            .expect("the first stage starts at zero")
            .rate
    }

    proptest! {
        #[test]
        fn shifting_preserves_the_rate_at_each_clock_time(
            // Both in minutes: `start` since Monday 00:00, and `elapsed` since the start of the
            // run.
            start in 0..7 * 24 * 60_u64,
            elapsed in 0..3 * 24 * 60_u64,
        ) {
            let minutes = |minutes: u64| Span::from_secs(minutes * 60);
            let stage_starts = [0, 8, 12, 18].map(|hour| minutes(hour * 60));
            let stages: Vec<_> = (1..)
                .zip(stage_starts)
                .map(|(rate, time_of_day)| StageKeys {
                    at: Moment::Daily(time_of_day),
                    rate: format!("{rate} /d").parse().unwrap(),
                })
                .collect();
            let origin = Clock::default();
            let start_clock = origin.after(Time::ZERO + minutes(start));
            let clock_time = start_clock.after(Time::ZERO + minutes(elapsed)).since_monday();
            let expected = rate_at(&shift_stages(&stages, origin), DAY, clock_time);
            prop_assert_eq!(
                rate_at(&shift_stages(&stages, start_clock), DAY, minutes(elapsed)),
                expected
            );
        }
    }
}
