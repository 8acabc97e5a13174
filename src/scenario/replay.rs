//! Converts a [`CallLog`] into arrivals to replay. Each fax arrives once, at its submission time or
//! else at its first call.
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
/// `keep_call_times`, successful calls keep their logged duration; otherwise the duration follows
/// from the pages.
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
        let (first, last) = (&log.calls[fax.first_call()], &log.calls[fax.last_call()]);
        let Call { start: call_start, near, far, .. } = *first;
        let server = servers.name_of(first).and_then(|name| stand_ins::find_server(name, reader));
        let to_error = |party: CallParty, message: String| {
            ScenarioError::from(log.party_error(first, party, &message))
        };
        // With minute resolution, a call may have ended up to a minute earlier than it appears to.
        let slack = if log.capabilities.has_seconds { Span::ZERO } else { MINUTE };
        let call_end = call_start + first.duration.unwrap_or(Span::ZERO).saturating_sub(slack);
        // Only a facsimile is busy during a call, so the terminal gets an empty call interval.
        let terminal = terminals.resolve(log.resolve(near.name), (call_start, call_start), server);
        let facsimile = facsimiles.resolve(log.resolve(far.name), (call_start, call_end), None);
        let at = match first.submitted {
            Some(submitted) => Time::ZERO + submitted.since(run_start),
            None => Time::ZERO + call_start.since(run_start) + offsets[fax.first_call()],
        };
        rows.push(LogRow {
            at,
            direction: first.direction,
            terminal: terminal.map_err(|message| to_error(near, message))?,
            facsimile: facsimile.map_err(|message| to_error(far, message))?,
            document,
            pages: fax.pages,
            call_time: last.duration.filter(|_| keep_call_times && fax.is_completed),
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

/// Returns the offset from each call's timestamp to its start. Calls in the same minute are spread
/// evenly over it, as far as the availability of their modems allows.
fn start_offsets(log: &CallLog) -> Vec<Span> {
    let mut offsets = Vec::with_capacity(log.calls.len());
    let windows = log.start_windows();
    for same_minute in log.calls.chunk_by(|a, b| a.start == b.start) {
        let spacing = Span::from_nanos(MINUTE.as_nanos() / same_minute.len() as u64);
        for index in 0..same_minute.len() as u64 {
            let (earliest, latest) = windows[offsets.len()];
            offsets.push((spacing * index).clamp(earliest, latest));
        }
    }
    offsets
}
