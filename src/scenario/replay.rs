//! What of a record of calls is replayed: each fax comes once, when it was submitted or first called for. Knows
//! [`CallLog`]s and the parts of a scenario, never what a replay does.
//!
//! Where a log knows minutes alone, what is of one minute comes evenly over it.

use super::names::Name;
use super::problem::Problem;
use super::reader::Reader;
use super::stand_ins::{self, Ends};
use super::traffic::{LogRow, Replay};
use crate::call_logs::{Call, CallLog, CallParty, LogServers};
use crate::ids::{FacsimileId, TerminalId};
use crate::ordering::StableSort as _;
use crate::units::{Span, Time};

const MINUTE: Span = Span::from_secs(60);

/// Who is meant by ends that no part is called like.
pub(super) struct StandIns {
    pub(super) terminals: Vec<Name<TerminalId>>,
    pub(super) facsimiles: Vec<Name<FacsimileId>>,
}

/// What of a log is replayed: of each fax the pages are of this kind. Calls last as long as they did, or as long as
/// their pages take.
pub(super) fn replay(
    log: &CallLog,
    stand_ins: &StandIns,
    document: usize,
    as_long: bool,
    reader: &Reader,
) -> Result<Replay, Problem> {
    let start = reader.start_date.expect("a log with calls has a first date");
    let mut terminals = Ends::new(&stand_ins.terminals, "terminals", reader);
    let mut facsimiles = Ends::new(&stand_ins.facsimiles, "facsimiles", reader);
    let servers = LogServers::new(log);
    let begin = begin(log);
    let mut rows: Vec<LogRow> = Vec::new();
    for fax in log.faxes() {
        let (first, last) = (&log.calls[fax.first_call()], &log.calls[fax.last_call()]);
        let Call { start: date, near, far, .. } = *first;
        let server = servers.name_of(first).and_then(|name| stand_ins::server(name, reader));
        let problem =
            |end: CallParty, said: String| Problem::from(log.party_error(first, end, &said));
        // Where a log knows minutes, a call may have ended up to one earlier than it seems.
        let slack = if log.capabilities.has_seconds { Span::ZERO } else { MINUTE };
        let over = date + first.duration.unwrap_or(Span::ZERO).saturating_sub(slack);
        let terminal = terminals.find(log.resolve(near.name), (date, date), server);
        let facsimile = facsimiles.find(log.resolve(far.name), (date, over), None);
        let at = match first.submitted {
            Some(submitted) => Time::ZERO + submitted.since(start),
            None => Time::ZERO + date.since(start) + begin[fax.first_call()],
        };
        rows.push(LogRow {
            at,
            direction: first.direction,
            terminal: terminal.map_err(|said| problem(near, said))?,
            facsimile: facsimile.map_err(|said| problem(far, said))?,
            document,
            pages: fax.pages,
            call_time: last.duration.filter(|_| as_long && fax.is_completed),
        });
    }
    rows.stable_sort_by_key(|row| row.at);
    // What was submitted in one minute comes evenly over it.
    if log.capabilities.has_submissions && !log.capabilities.has_seconds {
        for minute in rows.chunk_by_mut(|one, other| one.at == other.at) {
            let between = Span::from_nanos(MINUTE.as_nanos() / minute.len() as u64);
            (0..).zip(minute).for_each(|(number, row)| row.at = row.at + between * number);
        }
        rows.stable_sort_by_key(|row| row.at);
    }
    Ok(Replay { rows, start: Some(start), left_out: log.skipped_rows() })
}

/// How long after its date each call begins: the calls of one minute evenly over it, as far as their modems are free.
fn begin(log: &CallLog) -> Vec<Span> {
    let mut begin = Vec::with_capacity(log.calls.len());
    let windows = log.start_windows();
    for minute in log.calls.chunk_by(|one, other| one.start == other.start) {
        let between = Span::from_nanos(MINUTE.as_nanos() / minute.len() as u64);
        for number in 0..minute.len() as u64 {
            let (earliest, latest) = windows[begin.len()];
            begin.push((between * number).clamp(earliest, latest));
        }
    }
    begin
}
