//! Converts a [`CallLog`] into arrivals to replay. Each fax arrives once, however many calls it
//! took: at its submission time if the log has one, and otherwise at its first call.
//!
//! If the log's timestamps have only minute resolution, the faxes of each minute are spread evenly
//! over that minute.
//!
//! The rows identify a replay in stored studies, so they must stay as they are for a given log.
//! Everything else about the calls goes into [`ReplayDetails`].

use std::sync::Arc;

use super::logged_calls::{CallsByRow, FailedCall, LoggedCalls, ReplayDetails, link_to_preceding};
use super::stand_ins::{self, EndpointMapper};
use crate::base::ids::{ClientId, FacsimileId};
use crate::base::ordering::StableSort as _;
use crate::base::units::{Date, Span, Time};
use crate::protocol::CallResult;
use crate::scenario::call_logs::{Call, CallLog, CallOutcome, CallParty, LogServers, LoggedFax};
use crate::scenario::sections::traffic::{Direction, LogRow, Replay};
use crate::scenario::syntax::error::ScenarioError;
use crate::scenario::syntax::names::Name;
use crate::scenario::syntax::reader::ScenarioReader;

const MINUTE: Span = Span::from_secs(60);

/// The clients and facsimiles (remote fax machines) that represent logged endpoints
/// whose names match nothing in the scenario.
pub(in crate::scenario) struct StandIns {
    pub(in crate::scenario) clients: Vec<Name<ClientId>>,
    pub(in crate::scenario) facsimiles: Vec<Name<FacsimileId>>,
}

/// Builds the replay of `log`, using the document type with index `document` for every fax. With
/// `keep_call_times`, the last call of a completed fax keeps its logged duration. Other call
/// durations are computed from the pages.
pub(in crate::scenario) fn build_replay(
    log: &CallLog,
    stand_ins: &StandIns,
    document: usize,
    keep_call_times: bool,
    reader: &ScenarioReader,
) -> Result<Replay, ScenarioError> {
    let run_start = reader.start_date.expect("a log with calls has a first date");
    let mut clients = EndpointMapper::new(&stand_ins.clients, "clients", reader);
    let mut facsimiles = EndpointMapper::new(&stand_ins.facsimiles, "facsimiles", reader);
    let servers = LogServers::new(log);
    let faxes = log.faxes();
    let mut rows: Vec<LogRow> = Vec::new();
    for fax in &faxes {
        let first_call = &log.calls[fax.first_call()];
        let last_call = &log.calls[fax.last_call()];
        // `near` is the party at the logging site, and `far` is the remote party.
        let Call { start: call_start, near, far, .. } = *first_call;
        let server =
            servers.name_of(first_call).and_then(|name| stand_ins::find_server(name, reader));
        let to_error = |party: CallParty, message: String| {
            ScenarioError::from(log.party_error(first_call, party, &message))
        };
        // If timestamps have only minute resolution, a call can seem to overlap the next one by up
        // to a minute. Shorten it by that much.
        let slack = if log.capabilities.has_seconds { Span::ZERO } else { MINUTE };
        let call_end = call_start + first_call.duration.unwrap_or(Span::ZERO).saturating_sub(slack);
        // A call occupies the facsimile but not the client, so the client gets an empty
        // interval.
        let client = clients.resolve(log.resolve(near.name), (call_start, call_start), server);
        let facsimile = facsimiles.resolve(log.resolve(far.name), (call_start, call_end), None);
        rows.push(LogRow {
            at: Time::ZERO,
            direction: first_call.direction,
            client: client.map_err(|message| to_error(near, message))?,
            facsimile: facsimile.map_err(|message| to_error(far, message))?,
            document,
            pages: fax.pages,
            call_time: last_call.duration.filter(|_| keep_call_times && fax.is_completed),
        });
    }
    let arrivals = arrivals(log, &faxes, run_start).into_iter();
    let rows = arrivals.map(|(at, fax)| LogRow { at, ..rows[fax] }).collect();
    let sends = log.calls.iter().any(|call| call.direction == Direction::Outgoing);
    let details = ReplayDetails {
        calls: Arc::new(calls_by_row(log, keep_call_times, run_start)),
        lacks_submissions: sends && !log.capabilities.has_submissions,
        warnings: log.reading.caveats(),
    };
    Ok(Replay { rows, start: Some(run_start), left_out: log.skipped_rows(), details })
}

/// Returns the time of each of `faxes` with its index, in the order of the rows of the replay.
fn arrivals(log: &CallLog, faxes: &[LoggedFax], run_start: Date) -> Vec<(Time, usize)> {
    let offsets = start_offsets(log);
    let arrival = |fax: &LoggedFax| {
        let Call { submitted, start, .. } = log.calls[fax.first_call()];
        Time::ZERO + submitted.unwrap_or(start + offsets[fax.first_call()]).since(run_start)
    };
    let mut arrivals: Vec<_> = faxes.iter().map(arrival).zip(0..).collect();
    arrivals.stable_sort_by_key(|arrival| arrival.0);
    // Spread the faxes submitted in the same minute evenly over that minute.
    if log.capabilities.has_submissions && !log.capabilities.has_seconds {
        for same_minute in arrivals.chunk_by_mut(|a, b| a.0 == b.0) {
            let spacing = Span::from_nanos(MINUTE.as_nanos() / same_minute.len() as u64);
            (0..).zip(same_minute).for_each(|(index, (at, _))| *at = *at + spacing * index);
        }
        arrivals.stable_sort_by_key(|arrival| arrival.0);
    }
    arrivals
}

fn calls_by_row(log: &CallLog, keep_call_times: bool, run_start: Date) -> CallsByRow {
    let faxes = log.faxes();
    let mut rows = vec![0; faxes.len()];
    for (row, (_, fax)) in arrivals(log, &faxes, run_start).into_iter().enumerate() {
        rows[fax] = row;
    }
    let mut by_row = CallsByRow::new();
    for ((fax, &row), preceding) in faxes.iter().zip(&rows).zip(log.preceding_faxes(&faxes)) {
        let mut calls = attempts(log, fax, keep_call_times);
        if let Some(preceding) = preceding {
            calls.preceding = Some(rows[preceding]);
            // After failed attempts, the arrival of the preceding fax is no guide to this one's.
            calls.arrives_with_preceding = log.calls[fax.first_call()].submitted.is_none()
                && faxes[preceding].calls().len() == 1
                && rows[preceding] < row;
        }
        if calls != LoggedCalls::default() {
            by_row.insert(row, calls);
        }
    }
    for row in by_row.keys().copied().collect::<Vec<_>>() {
        link_to_preceding(&mut by_row, row);
    }
    by_row
}

/// Returns the failed attempts of `fax`, and its call time if that differs from its row's.
fn attempts(log: &CallLog, fax: &LoggedFax, keep_call_times: bool) -> LoggedCalls {
    let last_call = &log.calls[fax.last_call()];
    let row_time = last_call.duration.filter(|_| keep_call_times && fax.is_completed);
    let full_time = log.full_duration(last_call).filter(|_| keep_call_times);
    if last_call.direction == Direction::Incoming {
        let is_answered =
            matches!(last_call.outcome, CallOutcome::Completed | CallOutcome::Dropped);
        let call_time = full_time.filter(|_| is_answered && full_time != row_time);
        return LoggedCalls { call_time, ..LoggedCalls::default() };
    }
    let failed_call = |call: &Call| {
        let result = match call.outcome {
            CallOutcome::Completed | CallOutcome::Locked | CallOutcome::Expired => return None,
            CallOutcome::Busy => CallResult::Busy,
            CallOutcome::NoAnswer | CallOutcome::NoCarrier | CallOutcome::ModemFailure => {
                CallResult::NoAnswer
            }
            CallOutcome::Dropped => CallResult::Broken,
        };
        Some(FailedCall { result, duration: call.duration.unwrap_or_default(), pages: call.pages })
    };
    let failed: Vec<_> = fax.calls().filter_map(|index| failed_call(&log.calls[index])).collect();
    // The call time is that of all pages, but the last call carried only those that were left.
    let pages = u64::from(fax.pages.unwrap_or(1).max(1));
    let pages_done = failed.iter().map(|call| u64::from(call.pages)).sum::<u64>().min(pages - 1);
    let call_time = row_time.filter(|_| pages_done > 0).map(|time| {
        Span::from_nanos(time.as_nanos().saturating_mul(pages).div_ceil(pages - pages_done))
    });
    // A fax that was never dialled is offered like any other.
    let is_given_up = !fax.is_completed && !failed.is_empty();
    LoggedCalls { failed, is_given_up, call_time, ..LoggedCalls::default() }
}

/// Returns the offset from each call's timestamp to its assumed start. Calls in the same minute are
/// spread evenly over it, then shifted so that calls on one modem do not overlap. All offsets are
/// zero if the timestamps include seconds.
pub(crate) fn start_offsets(log: &CallLog) -> Vec<Span> {
    let mut offsets = Vec::with_capacity(log.calls.len());
    let windows = log.start_windows();
    for same_minute in log.calls.chunk_by(|a, b| a.start == b.start) {
        let spacing = Span::from_nanos(MINUTE.as_nanos() / same_minute.len() as u64);
        for index in 0..same_minute.len() as u64 {
            // There is one offset per call so far, so `offsets.len()` is this call's index.
            let (earliest, latest) = windows[offsets.len()];
            offsets.push((spacing * index).clamp(earliest, latest));
        }
    }
    offsets
}
