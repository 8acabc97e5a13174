//! Streams a trace as text: a sequence chart, a list of its rows, a list of messages by their
//! one-letter codes, or JSON lines.

use std::cell::RefCell;
use std::io::{self, Write};

use serde::Serialize;

use super::participants::{Participants, max_name_width, node_name};
use super::rows::{ChartRow, EventMark, MessageFate};
use super::{TraceError, TraceSource, WriteErrorSlot, add_participants, is_visible, route_names};
use crate::base::ids::JobId;
use crate::base::units::Time;
use crate::protocol::{Medium, Message};
use crate::report::format::Timestamp;
use crate::report::sequence::{self, Arrow};
use crate::simulation::Departure;
use crate::verify::letters;

/// The number of chart rows after which the header is repeated.
const ROWS_PER_HEADER: u64 = 40;

/// One message of the replay of a model checker's log, in the JSON lines format.
#[derive(Serialize)]
struct JsonMessage<'a> {
    /// The step in which the message is sent.
    step: Option<u32>,
    job: Option<u32>,
    from: &'a str,
    to: &'a str,
    /// The one-letter code of the message.
    letter: char,
    message: String,
    /// The medium: `lan` or `pstn`.
    way: &'a str,
    /// The step in which the message arrives.
    #[serde(skip_serializing_if = "Option::is_none")]
    arrives: Option<u32>,
    /// The step in which the message is lost.
    #[serde(skip_serializing_if = "Option::is_none")]
    lost: Option<u32>,
}

/// Writes one line per message, with its sender, receiver, one-letter code and medium (LAN or
/// PSTN). Returns the number of messages.
pub(crate) fn write_letters<P: TraceSource>(
    source: &P,
    job: Option<JobId>,
    out: &mut dyn Write,
) -> Result<u64, TraceError> {
    let scenario = source.scenario();
    write_messages(source, job, out, |out, _, departure, fate| {
        let lost = if matches!(fate, MessageFate::Lost(_)) { " lost" } else { "" };
        writeln!(out, "{}{lost}", letters::format_line(scenario, departure))
    })
}

/// Writes one JSON object per message. Returns the number of messages.
pub(super) fn write_json<P: TraceSource>(
    source: &P,
    job: Option<JobId>,
    out: &mut dyn Write,
) -> Result<u64, TraceError> {
    let scenario = source.scenario();
    write_messages(source, job, out, |out, now, departure, fate| {
        let (from, to, medium) = route_names(scenario, departure);
        let Departure { message, .. } = departure;
        let step = match P::position(now) {
            Timestamp::Instant(_) => None,
            Timestamp::Step(number) => Some(number),
        };
        let (arrives, lost) = match fate {
            MessageFate::Arrived(step) => (Some(step), None),
            MessageFate::Lost(step) => (None, Some(step)),
            MessageFate::Untracked | MessageFate::InTransit => (None, None),
        };
        let line = JsonMessage {
            step,
            job: message.job().map(|job| job.0),
            from,
            to,
            letter: message.letter(),
            message: message.to_string(),
            way: medium,
            arrives,
            lost,
        };
        serde_json::to_writer(&mut *out, &line)?;
        out.write_all(b"\n")
    })
}

/// Writes a sequence chart at most `width` characters wide, or a list if no chart fits. A first
/// pass over `source` finds the participants. Returns the number of rows.
pub(crate) fn write_chart<P: TraceSource>(
    source: &P,
    job: Option<JobId>,
    width: usize,
    out: &mut dyn Write,
) -> Result<u64, TraceError> {
    let participants = RefCell::new(Participants::new(source.scenario(), width));
    let mut on_row = |now, row: &ChartRow| {
        let label = match row {
            ChartRow::Message(departure, fate) => message_label(P::position(now), departure, *fate),
            _ => String::new(),
        };
        add_participants(&mut participants.borrow_mut(), job, row, &label);
    };
    // Stop early once the chart is too wide, because the list will be written instead. With a
    // selected job, the list needs all participants too, to decide which rows are visible.
    source.for_each_row(job, &mut on_row, &|| {
        job.is_some() || participants.borrow().chart().is_some()
    })?;
    let participants = participants.into_inner();
    let job_id_width = participants.job_id_width();
    let Some(chart) = participants.chart() else {
        return write_list(source, job, &participants, out);
    };
    let mut row_count = 0;
    write_rows(source, job, &participants, out, |out, now, row| {
        if row_count % ROWS_PER_HEADER == 0 {
            let separator = if row_count == 0 { "" } else { "\n" };
            writeln!(out, "{separator}{}", chart.head())?;
        }
        row_count += 1;
        let at = P::position(now);
        match row {
            ChartRow::Message(departure, fate) => {
                let from = participants.column(departure.from);
                let to = participants.column(departure.to);
                let note = format_note(
                    &departure.message,
                    &message_label(at, departure, *fate),
                    job_id_width,
                );
                writeln!(
                    out,
                    "{}",
                    chart.row(from, to, &to_arrow(&participants, at, departure, *fate, &note))
                )
            }
            ChartRow::Mark(EventMark { node, kind, text: label, .. }) => {
                let column = node.map(|node| participants.column(node));
                writeln!(out, "{}", chart.mark(column, *kind, at, label))
            }
            ChartRow::Closing(label) => writeln!(out, "{label}"),
            ChartRow::StateChange(_) => Ok(()),
        }
    })
}

/// Writes one line per row, with node names instead of lifelines. Returns the number of rows.
fn write_list<P: TraceSource>(
    source: &P,
    job: Option<JobId>,
    participants: &Participants<'_>,
    out: &mut dyn Write,
) -> Result<u64, TraceError> {
    let scenario = source.scenario();
    let name_width = max_name_width(scenario);
    write_rows(source, job, participants, out, |out, now, row| {
        let at = P::position(now);
        match row {
            ChartRow::Message(departure, fate) => {
                let (from, to, _) = route_names(scenario, departure);
                let note = format_note(&departure.message, &message_label(at, departure, *fate), 1);
                let arrow = to_arrow(participants, at, departure, *fate, &note);
                writeln!(out, "{}", sequence::arrow_line(from, to, name_width, &arrow))
            }
            ChartRow::Mark(EventMark { node, kind, text: label, .. }) => {
                let node = node.map(|node| node_name(scenario, node));
                writeln!(out, "{}", sequence::mark_line(node, *kind, name_width, at, label))
            }
            ChartRow::Closing(label) => writeln!(out, "{label}"),
            ChartRow::StateChange(_) => Ok(()),
        }
    })
}

/// Calls `write_row` for every visible row, except state changes, which text output omits. Returns
/// the number of rows, not counting a closing remark.
fn write_rows<P: TraceSource>(
    source: &P,
    job: Option<JobId>,
    participants: &Participants<'_>,
    out: &mut dyn Write,
    mut write_row: impl FnMut(&mut dyn Write, Time, &ChartRow) -> io::Result<()>,
) -> Result<u64, TraceError> {
    let write_error = WriteErrorSlot::default();
    let mut written = 0;
    let mut on_row = |now, row: &ChartRow| {
        if matches!(row, ChartRow::StateChange(_)) || !is_visible(participants, job, row) {
            return;
        }
        match write_row(&mut *out, now, row) {
            Ok(()) => written += u64::from(!matches!(row, ChartRow::Closing(_))),
            Err(error) => {
                write_error.borrow_mut().get_or_insert(error);
            }
        }
    };
    source.for_each_row(job, &mut on_row, &|| write_error.borrow().is_none())?;
    if let Some(error) = write_error.take() {
        return Err(TraceError::Write(error));
    }
    out.flush().map_err(TraceError::Write)?;
    Ok(written)
}

/// Calls `write_message` for every message row. Returns the number of messages.
fn write_messages<P: TraceSource>(
    source: &P,
    job: Option<JobId>,
    out: &mut dyn Write,
    mut write_message: impl FnMut(&mut dyn Write, Time, &Departure, MessageFate) -> io::Result<()>,
) -> Result<u64, TraceError> {
    let participants = Participants::new(source.scenario(), usize::MAX);
    let mut message_count = 0;
    write_rows(source, job, &participants, out, |out, now, row| match row {
        ChartRow::Message(departure, fate) => {
            message_count += 1;
            write_message(out, now, departure, *fate)
        }
        ChartRow::Mark(..) | ChartRow::StateChange(_) | ChartRow::Closing(_) => Ok(()),
    })?;
    Ok(message_count)
}

fn to_arrow<'n>(
    participants: &Participants<'_>,
    at: Timestamp,
    departure: &Departure,
    fate: MessageFate,
    note: &'n str,
) -> Arrow<'n> {
    // Messages over the PSTN are drawn with a double line.
    let double = departure.way == Medium::Pstn;
    let lost = matches!(fate, MessageFate::Lost(_));
    Arrow { at, letter: participants.letter_of(departure), double, lost, note }
}

/// Returns a message's label. The label mentions the message's fate (when it arrives or is lost),
/// unless the message arrives in the next step or its fate is not tracked.
fn message_label(at: Timestamp, departure: &Departure, fate: MessageFate) -> String {
    let message = departure.message;
    match fate {
        MessageFate::Arrived(step) if Timestamp::Step(step.saturating_sub(1)) != at => {
            format!("{message}, arrives in step {step}")
        }
        MessageFate::Untracked | MessageFate::Arrived(_) => message.to_string(),
        MessageFate::Lost(step) => format!("{message}, lost in step {step}"),
        MessageFate::InTransit => format!("{message}, still in transit"),
    }
}

/// Formats the note beside an arrow, with the job ID padded to `job_id_width` characters.
fn format_note(message: &Message, label: &str, job_id_width: usize) -> String {
    match message.job() {
        Some(job) => format!("job {:job_id_width$}  {label}", job.0),
        None => format!("    {:job_id_width$}  {label}", ""),
    }
}
