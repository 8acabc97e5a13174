//! Converts a [`CallLog`] into arrivals to replay. Each fax arrives once, however many calls it
//! took: at its submission time if the log has one, and otherwise at its first call.
//!
//! If the log's timestamps have only minute resolution, the faxes of each minute are spread evenly
//! over that minute.

use super::error::ScenarioError;
use super::names::Name;
use super::reader::ScenarioReader;
use super::stand_ins::{self, EndpointMapper};
use super::traffic::{LogRow, Replay};
use crate::call_logs::{Call, CallLog, CallParty, LogServers};
use crate::ids::{FacsimileId, TerminalId};
use crate::ordering::StableSort as _;
use crate::units::{Span, Time};

const MINUTE: Span = Span::from_secs(60);

/// The terminals (client PCs) and facsimiles (remote fax machines) that represent logged endpoints
/// whose names match nothing in the scenario.
pub(super) struct StandIns {
    pub(super) terminals: Vec<Name<TerminalId>>,
    pub(super) facsimiles: Vec<Name<FacsimileId>>,
}

/// Builds the replay of `log`, using the document type with index `document` for every fax. With
/// `keep_call_times`, the last call of a completed fax keeps its logged duration. Other call
/// durations are computed from the pages.
pub(super) fn build_replay(
    log: &CallLog,
    stand_ins: &StandIns,
    document: usize,
    keep_call_times: bool,
    reader: &ScenarioReader,
) -> Result<Replay, ScenarioError> {
    let run_start = reader.start_date.expect("a log with calls has a first date");
    let mut terminals = EndpointMapper::new(&stand_ins.terminals, "terminals", reader);
    let mut facsimiles = EndpointMapper::new(&stand_ins.facsimiles, "facsimiles", reader);
    let servers = LogServers::new(log);
    let offsets = start_offsets(log);
    let mut rows: Vec<LogRow> = Vec::new();
    for fax in log.faxes() {
        let (first_call, last_call) = (&log.calls[fax.first_call()], &log.calls[fax.last_call()]);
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
        // A call occupies the facsimile but not the terminal, so the terminal gets an empty
        // interval.
        let terminal = terminals.resolve(log.resolve(near.name), (call_start, call_start), server);
        let facsimile = facsimiles.resolve(log.resolve(far.name), (call_start, call_end), None);
        let at = match first_call.submitted {
            Some(submitted) => Time::ZERO + submitted.since(run_start),
            None => Time::ZERO + call_start.since(run_start) + offsets[fax.first_call()],
        };
        rows.push(LogRow {
            at,
            direction: first_call.direction,
            terminal: terminal.map_err(|message| to_error(near, message))?,
            facsimile: facsimile.map_err(|message| to_error(far, message))?,
            document,
            pages: fax.pages,
            call_time: last_call.duration.filter(|_| keep_call_times && fax.is_completed),
        });
    }
    rows.stable_sort_by_key(|row| row.at);
    // Spread the faxes submitted in the same minute evenly over that minute.
    if log.capabilities.has_submissions && !log.capabilities.has_seconds {
        for same_minute in rows.chunk_by_mut(|a, b| a.at == b.at) {
            let spacing = Span::from_nanos(MINUTE.as_nanos() / same_minute.len() as u64);
            (0..).zip(same_minute).for_each(|(index, row)| row.at = row.at + spacing * index);
        }
        rows.stable_sort_by_key(|row| row.at);
    }
    Ok(Replay { rows, start: Some(run_start), left_out: log.skipped_rows() })
}

/// Returns the offset from each call's timestamp to its assumed start. Calls in the same minute are
/// spread evenly over it, then shifted so that calls on one modem do not overlap. All offsets are
/// zero if the timestamps include seconds.
fn start_offsets(log: &CallLog) -> Vec<Span> {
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
