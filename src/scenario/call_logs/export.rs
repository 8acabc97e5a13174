//! Writes the interpreted calls of a log as CSV, which a shipped mapping reads back.

use std::borrow::Cow;
use std::io::Write;

use super::input::dates::format_to_second;
use super::{Call, CallLog, CallOutcome, Direction, LogServers};
use crate::base::ordering::StableSort as _;
use crate::base::units::Date;

const HEADER: [&str; 15] = [
    "start",
    "duration",
    "timed-from",
    "direction",
    "caller",
    "callee",
    "kind",
    "result",
    "pages",
    "all-pages",
    "submitted",
    "job",
    "modem",
    "file",
    "line",
];

impl CallLog {
    /// Writes one row for each fax call and voice call, in chronological order. Omits the columns
    /// for details that the log does not record.
    pub(crate) fn write_calls(&self, output: impl Write) -> csv::Result<()> {
        let is_written = HEADER.map(|name| match name {
            "result" => self.capabilities.has_failures,
            "pages" | "all-pages" => self.capabilities.has_pages,
            "submitted" => self.capabilities.has_submissions,
            _ => true,
        });
        let mut writer = csv::Writer::from_writer(output);
        writer.write_record(HEADER.iter().zip(is_written).filter(|it| it.1).map(|it| it.0))?;
        let servers = LogServers::new(self);
        let voice_calls = self.reading.voice_calls.iter().map(|call| (call, false));
        let mut calls: Vec<_> =
            self.calls.iter().map(|call| (call, true)).chain(voice_calls).collect();
        calls.retain(|(call, _)| call.outcome.is_call());
        calls.stable_sort_by_key(|(call, _)| call.start);
        for (call, is_fax) in calls {
            let row = self.cells(call, is_fax, &servers);
            let written = row.iter().zip(is_written).filter(|it| it.1);
            writer.write_record(written.map(|(cell, _)| cell.as_bytes()))?;
        }
        Ok(writer.flush()?)
    }

    /// Returns the cells of a call in the order of [`HEADER`].
    fn cells(&self, call: &Call, is_fax: bool, servers: &LogServers) -> [Cow<'_, str>; 15] {
        let zone = if self.capabilities.is_utc { "Z" } else { "" };
        let date = |date: Date| Cow::from(format_to_second(date) + zone);
        let (direction, parties, includes_setup) = match call.direction {
            Direction::Outgoing => {
                ("outgoing", [call.near, call.far], self.capabilities.includes_dialling)
            }
            Direction::Incoming => {
                ("incoming", [call.far, call.near], self.capabilities.includes_ringing)
            }
        };
        let [from, to] = parties.map(|party| as_text(self.resolve(party.name).into()));
        let result = match call.outcome {
            CallOutcome::Completed => "completed",
            CallOutcome::Busy => "busy",
            CallOutcome::Dropped => "failed",
            _ => "no-answer",
        };
        let modem = if is_fax {
            servers.qualified_modem(call, self.resolve(call.modem))
        } else {
            "".into()
        };
        [
            date(call.start),
            call.duration.map_or_default(|it| it.as_secs_f64().to_string()).into(),
            if includes_setup { "start" } else { "answer" }.into(),
            direction.into(),
            from,
            to,
            if is_fax { "fax" } else { "voice" }.into(),
            result.into(),
            call.pages.to_string().into(),
            call.total_pages.map_or_default(|pages| pages.to_string()).into(),
            call.submitted.map_or_default(date),
            as_text(self.resolve(call.job).into()),
            as_text(modem),
            as_text(self.files[call.file as usize].as_str().into()),
            call.line.to_string().into(),
        ]
    }
}

/// Puts an apostrophe before text that a spreadsheet would run as a formula. Text that starts with
/// an apostrophe gets one too, so that reading can always remove the first.
fn as_text(text: Cow<'_, str>) -> Cow<'_, str> {
    let is_risky = text.starts_with(['=', '+', '-', '@', '\t', '\r', '\'']);
    if is_risky { format!("'{text}").into() } else { text }
}
