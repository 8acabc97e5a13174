//! Joins the rows of a HylaFAX log that describe one call, which HylaFAX calls a session.
//!
//! A call that carries several faxes has a `SEND` or `RECV` row for each, all with the same
//! communication ID. A `CALL` row with that ID follows those of an incoming call. Its duration
//! starts at the answer, a few seconds before that of the first `RECV` row.

use crate::base::ordering::{CompactMap, CompactSet};
use crate::base::units::{Date, Span};
use crate::scenario::call_logs::input::hylafax::Attempt;
use crate::scenario::call_logs::{Call, CallLog, CallOutcome, Direction};

/// The index of a row's file, and its line number.
pub(crate) type RowId = (u32, u32);

/// A row's date is cut to the minute, so its fax may have started this much later.
pub(super) const DATE_RESOLUTION: Span = Span::from_secs(60);
/// The most by which one fax of a call may seem to overlap the next, or to be apart from it.
const ROUNDING: Span = Span::from_secs(3);
/// The most time that a call takes besides its faxes. A longer `CALL` row is about another call.
const MAX_EXTRA_TIME: Span = Span::from_secs(120);

/// The links between the rows of each call.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Sessions {
    /// The latest session of each modem.
    latest: CompactMap<String, Session>,
    /// For each row that continues a call: the row before it, and the communication ID.
    previous_rows: CompactMap<RowId, (RowId, String)>,
    /// IDs that turned out not to identify a call, because other programs write a constant.
    reused_ids: CompactSet<String>,
    /// For the last `RECV` row of a call, the time that only its `CALL` row includes.
    extra_times: CompactMap<RowId, Span>,
}

#[derive(Clone, Debug, PartialEq)]
struct Session {
    id: String,
    direction: Direction,
    /// The number that was dialled, or the station ID of the caller.
    far_end: String,
    last_row: RowId,
    /// The date of the last row.
    date: Date,
    /// The total duration of the rows so far.
    duration: Span,
    /// The earliest and latest time at which the last fax ended, or `None` if none can follow it.
    end_window: Option<(Date, Date)>,
}

impl Sessions {
    /// Adds a `SEND` or `RECV` row. The rows of a file must be added in their order.
    pub(crate) fn add_attempt(&mut self, attempt: &Attempt<'_>, row: RowId) {
        let (Some(date), Some(duration)) = (attempt.start, attempt.duration) else { return };
        if !attempt.outcome.is_call() {
            return;
        }
        let id = attempt.communication_id;
        let mut start_window = (date, date + DATE_RESOLUTION);
        let mut total = duration;
        let latest = self.latest.get(attempt.modem);
        if let Some(session) = latest.filter(|it| it.id == id && it.last_row.0 == row.0) {
            match session.continuation_window(attempt, start_window).filter(|_| !id.is_empty()) {
                Some(window) => {
                    (start_window, total) = (window, session.duration + duration);
                    self.previous_rows.insert(row, (session.last_row, id.to_owned()));
                }
                None => drop(self.reused_ids.insert(id.to_owned())),
            }
        }
        let can_continue = attempt.outcome == CallOutcome::Completed
            && (attempt.direction == Direction::Incoming
                || includes_dialling(attempt)
                || self.previous_rows.contains_key(&row));
        let session = Session {
            id: id.to_owned(),
            direction: attempt.direction,
            far_end: attempt.far.text.to_owned(),
            last_row: row,
            date,
            duration: total,
            end_window: can_continue
                .then(|| (start_window.0 + duration, start_window.1 + duration)),
        };
        self.latest.insert(attempt.modem.to_owned(), session);
    }

    /// Adds a `CALL` row of the file with the index `file`. Returns whether the row belongs to
    /// received faxes.
    pub(crate) fn add_incoming_call(&mut self, call: &Attempt<'_>, file: u32) -> bool {
        let Some(duration) = call.duration else { return false };
        let Some(session) = self.latest.remove(call.modem) else { return false };
        let extra_time = duration.saturating_sub(session.duration);
        let is_same_call = !session.id.is_empty()
            && (session.id.as_str(), session.last_row.0) == (call.communication_id, file)
            && session.direction == Direction::Incoming
            && call.start.is_none_or(|start| start <= session.date)
            && extra_time <= MAX_EXTRA_TIME;
        if is_same_call {
            self.extra_times.insert(session.last_row, extra_time);
        }
        is_same_call
    }
}

impl Session {
    /// If `attempt`, which started within `window`, can be the next fax of this call, returns the
    /// narrower window in which it then started.
    fn continuation_window(
        &self,
        attempt: &Attempt<'_>,
        (earliest, latest): (Date, Date),
    ) -> Option<(Date, Date)> {
        let (earliest_end, latest_end) = self.end_window?;
        let window = (earliest.max(earliest_end - ROUNDING), latest.min(latest_end + ROUNDING));
        let has_same_ends = attempt.direction == self.direction && attempt.far.text == self.far_end;
        (has_same_ends && !includes_dialling(attempt) && window.0 <= window.1).then_some(window)
    }
}

/// Returns whether the row spends time on dialling, as only the first of an outgoing call does.
fn includes_dialling(attempt: &Attempt<'_>) -> bool {
    let [total, connected] =
        [attempt.duration, attempt.connection_time].map(Option::unwrap_or_default);
    total.saturating_sub(connected) > Span::from_secs(1)
}

impl Call {
    pub(crate) const fn row_id(&self) -> RowId {
        (self.file, self.line)
    }
}

impl CallLog {
    /// Returns whether any call carried several faxes.
    pub(crate) fn has_shared_calls(&self) -> bool {
        let Sessions { previous_rows, reused_ids, .. } = &self.sessions;
        previous_rows.values().any(|(_, id)| !reused_ids.contains(id))
    }

    /// Returns the row of the fax that came before that of `call` in the same call, if any.
    pub(crate) fn previous_row(&self, call: &Call) -> Option<RowId> {
        let (row, id) = self.sessions.previous_rows.get(&call.row_id())?;
        (!self.sessions.reused_ids.contains(id)).then_some(*row)
    }

    /// Returns whether `call` is really the continuation of a call that carried another fax before.
    pub(crate) fn is_continuation(&self, call: &Call) -> bool {
        self.previous_row(call).is_some()
    }

    /// Returns the duration of `call`, including any time that only a `CALL` row records.
    pub(crate) fn full_duration(&self, call: &Call) -> Option<Span> {
        let extra_time = self.sessions.extra_times.get(&call.row_id());
        Some(call.duration? + extra_time.copied().unwrap_or_default())
    }

    /// Gives every call its [full duration](Self::full_duration).
    pub(crate) fn extend_to_full_durations(&mut self) {
        for index in 0..self.calls.len() {
            self.calls[index].duration = self.full_duration(&self.calls[index]);
        }
        self.sessions.extra_times.clear();
    }
}
