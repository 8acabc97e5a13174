//! Writes messages as text while they are played: a sequence chart, a list, letters, or JSON lines.

use std::cell::RefCell;
use std::io::{self, Write};

use serde::Serialize;

use super::cast::{Cast, longest_name, name};
use super::rows::{Fate, Mark, Row};
use super::{Play, TraceError, WriteErrorSlot, ends, is_seen, join};
use crate::ids::JobId;
use crate::protocol::{Medium, Message};
use crate::report::format::Timestamp;
use crate::report::sequence::{self, Arrow};
use crate::simulation::Departure;
use crate::units::Time;
use crate::verify::letters;

/// Rows of a chart below one head.
const ROWS: u64 = 40;

/// A message in JSON.
#[derive(Serialize)]
struct Line<'a> {
    #[serde(skip_serializing_if = "Option::is_none")]
    at_s: Option<f64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    step: Option<u32>,
    job: Option<u32>,
    from: &'a str,
    to: &'a str,
    letter: char,
    message: String,
    way: &'a str,
    /// The step in which it arrives.
    #[serde(skip_serializing_if = "Option::is_none")]
    arrives: Option<u32>,
    /// The step in which it gets lost.
    #[serde(skip_serializing_if = "Option::is_none")]
    lost: Option<u32>,
}

/// Writes one line of letters per message. Returns the number of messages.
pub(crate) fn write_letters<P: Play>(
    play: &P,
    job: Option<JobId>,
    out: &mut dyn Write,
) -> Result<u64, TraceError> {
    let scenario = play.scenario();
    write_messages(play, job, out, |out, _, departure, fate| {
        let lost = if matches!(fate, Fate::Lost(_)) { " lost" } else { "" };
        writeln!(out, "{}{lost}", letters::format_line(scenario, departure))
    })
}

/// Writes one JSON object per message. Returns the number of messages.
pub(crate) fn write_json<P: Play>(
    play: &P,
    job: Option<JobId>,
    out: &mut dyn Write,
) -> Result<u64, TraceError> {
    let scenario = play.scenario();
    write_messages(play, job, out, |out, now, departure, fate| {
        let (from, to, way) = ends(scenario, departure);
        let Departure { message, .. } = departure;
        let (at_s, step) = match P::at(now) {
            Timestamp::Instant(now) => (Some(now.as_secs_f64()), None),
            Timestamp::Step(number) => (None, Some(number)),
        };
        let (arrives, lost) = match fate {
            Fate::Arrives(step) => (Some(step), None),
            Fate::Lost(step) => (None, Some(step)),
            Fate::Usual | Fate::Open => (None, None),
        };
        let line = Line {
            at_s,
            step,
            job: message.job().map(|job| job.0),
            from,
            to,
            letter: message.letter(),
            message: message.to_string(),
            way,
            arrives,
            lost,
        };
        serde_json::to_writer(&mut *out, &line)?;
        out.write_all(b"\n")
    })
}

/// Looks at who takes part, then draws a chart of at most `width` columns, or a list if none fits.
pub(crate) fn chart<P: Play>(
    play: &P,
    job: Option<JobId>,
    width: usize,
    out: &mut dyn Write,
) -> Result<u64, TraceError> {
    let cast = RefCell::new(Cast::new(play.scenario(), width));
    let mut see = |now, row: &Row| {
        let words = match row {
            Row::Message(departure, fate) => words(P::at(now), departure, *fate),
            _ => String::new(),
        };
        join(&mut cast.borrow_mut(), job, row, &words);
    };
    play.rows(job, &mut see, &|| job.is_some() || cast.borrow().chart().is_some())?;
    let cast = cast.into_inner();
    let digits = cast.digits();
    let Some(chart) = cast.chart() else { return list(play, job, &cast, out) };
    let mut rows = 0;
    write(play, job, &cast, out, |out, now, row| {
        if rows % ROWS == 0 {
            let gap = if rows == 0 { "" } else { "\n" };
            writeln!(out, "{gap}{}", chart.head())?;
        }
        rows += 1;
        let at = P::at(now);
        match row {
            Row::Message(departure, fate) => {
                let (from, to) = (cast.column(departure.from), cast.column(departure.to));
                let note = note(&departure.message, &words(at, departure, *fate), digits);
                writeln!(out, "{}", chart.row(from, to, &arrow(at, departure, *fate, &note)))
            }
            Row::Mark(Mark { on, sign, words, .. }) => {
                let on = on.map(|on| cast.column(on));
                writeln!(out, "{}", chart.mark(on, *sign, at, words))
            }
            Row::Closing(words) => writeln!(out, "{words}"),
            Row::Change(_) => Ok(()),
        }
    })
}

fn list<P: Play>(
    play: &P,
    job: Option<JobId>,
    cast: &Cast<'_>,
    out: &mut dyn Write,
) -> Result<u64, TraceError> {
    let scenario = play.scenario();
    let width = longest_name(scenario);
    write(play, job, cast, out, |out, now, row| {
        let at = P::at(now);
        match row {
            Row::Message(departure, fate) => {
                let (from, to, _) = ends(scenario, departure);
                let note = note(&departure.message, &words(at, departure, *fate), 1);
                let arrow = arrow(at, departure, *fate, &note);
                writeln!(out, "{}", sequence::arrow_line(from, to, width, &arrow))
            }
            Row::Mark(Mark { on, sign, words, .. }) => {
                let on = on.map(|on| name(scenario, on));
                writeln!(out, "{}", sequence::mark_line(on, *sign, width, at, words))
            }
            Row::Closing(words) => writeln!(out, "{words}"),
            Row::Change(_) => Ok(()),
        }
    })
}

/// Plays and has `line` write every row that is seen, with this cast; how many there were.
fn write<P: Play>(
    play: &P,
    job: Option<JobId>,
    cast: &Cast<'_>,
    out: &mut dyn Write,
    mut line: impl FnMut(&mut dyn Write, Time, &Row) -> io::Result<()>,
) -> Result<u64, TraceError> {
    let trouble = WriteErrorSlot::default();
    let mut written = 0;
    let mut see = |now, row: &Row| {
        if matches!(row, Row::Change(_)) || !is_seen(cast, job, row) {
            return;
        }
        match line(&mut *out, now, row) {
            Ok(()) => written += u64::from(!matches!(row, Row::Closing(_))),
            Err(error) => {
                trouble.borrow_mut().get_or_insert(error);
            }
        }
    };
    play.rows(job, &mut see, &|| trouble.borrow().is_none())?;
    if let Some(error) = trouble.take() {
        return Err(TraceError::Write(error));
    }
    out.flush().map_err(TraceError::Write)?;
    Ok(written)
}

/// Of all rows only the messages; how many there were.
fn write_messages<P: Play>(
    play: &P,
    job: Option<JobId>,
    out: &mut dyn Write,
    mut line: impl FnMut(&mut dyn Write, Time, &Departure, Fate) -> io::Result<()>,
) -> Result<u64, TraceError> {
    let cast = Cast::new(play.scenario(), usize::MAX);
    let mut messages = 0;
    write(play, job, &cast, out, |out, now, row| match row {
        Row::Message(departure, fate) => {
            messages += 1;
            line(out, now, departure, *fate)
        }
        Row::Mark(..) | Row::Change(_) | Row::Closing(_) => Ok(()),
    })?;
    Ok(messages)
}

fn arrow<'n>(at: Timestamp, departure: &Departure, fate: Fate, note: &'n str) -> Arrow<'n> {
    let double = departure.way == Medium::Pstn;
    let lost = matches!(fate, Fate::Lost(_));
    Arrow { at, letter: departure.message.letter(), double, lost, note }
}

/// What a message says, and when it arrives where that is not soon.
fn words(at: Timestamp, departure: &Departure, fate: Fate) -> String {
    let message = departure.message;
    match fate {
        Fate::Arrives(step) if Timestamp::Step(step.saturating_sub(1)) != at => {
            format!("{message}, arrives in step {step}")
        }
        Fate::Usual | Fate::Arrives(_) => message.to_string(),
        Fate::Lost(step) => format!("{message}, lost in step {step}"),
        Fate::Open => format!("{message}, still in transit"),
    }
}

/// What stands beside an arrow, with the job's number in `digits` columns.
fn note(message: &Message, words: &str, digits: usize) -> String {
    match message.job() {
        Some(job) => format!("job {:digits$}  {words}", job.0),
        None => format!("    {:digits$}  {words}", ""),
    }
}
