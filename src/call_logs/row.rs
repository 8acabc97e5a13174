//! Reads the rows of a table of calls, one at a time. Knows the table's columns and how its dates are meant.

use std::borrow::Cow;

use csv::StringRecord;

use super::Reading;
use super::call::Direction;
use super::columns::Field;
use super::dates::{self, Stamp, Written, utc};
use super::error::Wrong;
use super::interner::{Text, Texts};
use super::layout::{Column, Layout};
use super::reading::SiteClock;
use super::values::{self, Verdict, Way};
use crate::units::{Date, Span};

/// The change of clocks for summer time.
const SUMMER: Span = Span::from_secs(3_600);
/// The largest difference between a duration and the clock times of a call.
const SLACK: Span = Span::from_secs(60);
/// Pages of the longest fax.
const MOST_PAGES: f64 = 10_000.0;

/// A date by some clock, and how many seconds that clock is ahead of UTC, if that is known.
type Moment = (Date, Option<i32>);

/// What a row says.
#[derive(Clone, Copy, Debug)]
pub(super) struct Row {
    pub(super) start: Date,
    /// Seconds that its clock is ahead of UTC, if it says so.
    pub(super) zone: Option<i32>,
    pub(super) submitted: Option<Date>,
    /// How long the call was. Whether that includes the time before the answer depends on the
    /// table.
    pub(super) time: Option<Span>,
    pub(super) is_answered: bool,
    pub(super) said: Option<Verdict>,
    pub(super) caller: Text,
    pub(super) callee: Text,
    pub(super) way: Option<Way>,
    /// Whether the record calls it a fax.
    pub(super) is_fax: bool,
    /// Whether a name in it has the word `fax`.
    pub(super) names_fax: bool,
    pub(super) pages: Option<u32>,
    pub(super) all_pages: Option<u32>,
    pub(super) job: Text,
    pub(super) file: u32,
    pub(super) line: u32,
}

/// What is wrong with a cell.
pub(super) struct BadCell {
    at: usize,
    message: String,
    /// Its line, where that is known.
    line: Option<usize>,
    /// Whether the cell should have the start of a call. A row without a start is no call.
    pub(super) is_start: bool,
}

impl BadCell {
    fn new(at: usize, message: String) -> Self {
        Self { at, message, line: None, is_start: false }
    }

    pub(super) fn at_line(self, name: &str, line: usize, content: &str, layout: &Layout) -> Wrong {
        let column = column(content, self.at, layout.delimiter);
        Wrong::Content { location: format!("{name}:{line}:{column}"), message: self.message }
    }

    pub(super) fn at(self, name: &str, text: &str, layout: &Layout) -> Wrong {
        let line = self.line.unwrap_or(layout.line + 1);
        let content = text.lines().nth(line - 1).unwrap_or_default().to_owned();
        self.at_line(name, line, &content, layout)
    }
}

/// The column, from 1 and in characters, at which a field of a record begins.
pub(crate) fn column(record: &str, field: usize, delimiter: u8) -> usize {
    let (mut before, mut in_quotes) = (0, false);
    for (column, letter) in (1..).zip(record.chars()) {
        if before == field {
            return column;
        }
        in_quotes ^= letter == '"';
        before += usize::from(letter == char::from(delimiter) && !in_quotes);
    }
    1
}

/// Reads rows with their fields between these delimiters.
pub(super) fn parser<'t>(layout: &Layout, text: &'t str) -> csv::Reader<&'t [u8]> {
    csv::ReaderBuilder::new()
        .has_headers(false)
        .flexible(true)
        .delimiter(layout.delimiter)
        .from_reader(&text.as_bytes()[layout.begin..])
}

/// Reads the rows of one table.
pub(super) struct Reader<'l> {
    columns: &'l [Column],
    /// The column with the start of calls.
    start: &'l Column,
    /// The site's clock, where its time zone is known.
    clock: Option<SiteClock>,
    day_first: bool,
    is_to_the_minute: bool,
}

/// What the cells of a row say.
#[derive(Default)]
struct Said {
    start: Option<Moment>,
    answer: Option<Moment>,
    /// Whether there is a column for the answer.
    has_answer: bool,
    end: Option<Moment>,
    submitted: Option<Moment>,
    duration: Option<Span>,
    talk: Option<Span>,
    ringing: Option<Span>,
    caller: Option<Text>,
    callee: Option<Text>,
    own: Option<Text>,
    remote: Option<Text>,
    job: Option<Text>,
    way: Option<Way>,
    verdict: Option<Verdict>,
    is_fax: bool,
    names_fax: bool,
    pages: Option<u32>,
    all_pages: Option<u32>,
}

impl<'l> Reader<'l> {
    /// Finds from all dates of a table how they are to be read.
    pub(super) fn new(
        layout: &'l Layout,
        text: &str,
        reading: &'l Reading,
    ) -> Result<Self, BadCell> {
        let start = layout.start();
        let mut dates: Vec<Written> = Vec::new();
        let mut parser = parser(layout, text);
        let mut record = StringRecord::new();
        let (mut is_to_the_minute, mut first_open) = (true, None);
        while parser.read_record(&mut record).expect("text in memory can be read") {
            let cell = cell(&record, start);
            let Some(stamp) = Stamp::read(&cell) else { continue };
            is_to_the_minute &= stamp.is_whole_minute();
            let Stamp::Written(written) = stamp else { continue };
            if written.is_open() && first_open.is_none() {
                let line = layout.line + record.position().map_or(1, |it| it.line() as usize);
                first_open = Some((cell.into_owned(), written, line));
            }
            if dates.last().is_none_or(|last| !last.is_same_day(written)) {
                dates.push(written);
            }
        }
        let day_first = reading.day_first.or_else(|| dates::day_first(&dates));
        if let (None, Some((text, written, line))) = (day_first, first_open) {
            let [one, other] = [true, false]
                .map(|day_first| written.date(day_first).map_or(String::new(), Date::format_day));
            let message = format!(
                "`{text}` could be {one} or {other}, and no other date settles the order; set `date-order` to \
                 `day-first` or `month-first`"
            );
            return Err(BadCell { line: Some(line), ..BadCell::new(start.at, message) });
        }
        let day_first = day_first.unwrap_or(true);
        Ok(Self {
            columns: &layout.columns,
            start,
            clock: reading.clock(),
            day_first,
            is_to_the_minute,
        })
    }

    /// Reads a row. The error names the cell that can't be understood.
    pub(super) fn row(&self, record: &StringRecord, texts: &mut Texts) -> Result<Row, BadCell> {
        let mut said = Said::default();
        for column in self.columns {
            self.add(&mut said, column, cell(record, column).trim(), texts)?;
        }
        let nobody = texts.add("");
        // Some records have only the time of the answer and, for calls without one, that of the
        // end.
        let Some(moment) = said.start.or(said.answer).or(said.end) else {
            let column = self.start;
            let text = cell(record, column);
            return Err(BadCell { is_start: true, ..no(column, text.trim(), "date") });
        };
        let (start, zone) = self.by_the_wall(moment);
        let (from, to) = said.ends(nobody);
        Ok(Row {
            start,
            zone,
            submitted: said.submitted.map(|moment| self.by_the_wall(moment).0),
            time: said.time(self.is_to_the_minute),
            is_answered: said.is_answered(),
            said: said.verdict,
            caller: from,
            callee: to,
            way: said.way,
            is_fax: said.is_fax,
            names_fax: said.names_fax,
            pages: said.pages,
            all_pages: said.all_pages,
            job: said.job.unwrap_or(nobody),
            file: 0,
            line: 0,
        })
    }

    /// Adds the value of a cell.
    fn add(
        &self,
        said: &mut Said,
        column: &Column,
        text: &str,
        texts: &mut Texts,
    ) -> Result<(), BadCell> {
        let date = || self.date(text, column);
        let pages = || values::number(text).map(|it| it.clamp(0.0, MOST_PAGES) as u32);
        match column.field {
            Field::Start => {
                said.start = date();
                if said.start.is_none() {
                    return Err(BadCell { is_start: true, ..no(column, text, "date") });
                }
            }
            Field::Answer => (said.has_answer, said.answer) = (true, date()),
            Field::End => said.end = date(),
            Field::Submitted => said.submitted = date(),
            Field::Duration => said.duration = span(column, text)?,
            Field::Talk => said.talk = span(column, text)?,
            Field::Ringing => said.ringing = span(column, text)?,
            Field::Caller => said.caller = Some(number(column, text, texts)?),
            Field::Callee => said.callee = Some(number(column, text, texts)?),
            Field::Own => said.own = Some(number(column, text, texts)?),
            Field::Remote => said.remote = Some(number(column, text, texts)?),
            Field::Direction => said.way = values::way(text, column.is_answer),
            Field::Result => {
                said.verdict = said.verdict.max(values::verdict(text, column.is_answer));
            }
            Field::Pages => said.pages = pages(),
            Field::AllPages => said.all_pages = pages(),
            Field::Job => said.job = Some(texts.add(text)),
            Field::Kind => said.is_fax |= values::names_fax(text),
            Field::Label => said.names_fax |= values::names_fax(text),
        }
        Ok(())
    }

    fn date(&self, text: &str, column: &Column) -> Option<Moment> {
        let (date, zone) = Stamp::read(text)?.date(self.day_first)?;
        Some((date, zone.or(column.is_utc.then_some(0))))
    }

    /// The same moment in the site's local time, if its time zone is known.
    fn by_the_wall(&self, (date, zone): Moment) -> Moment {
        match &self.clock {
            Some(clock) => (clock.shows(utc(date, zone)), None),
            None => (date, zone),
        }
    }
}

impl Said {
    /// The caller and the callee. If only the other end is named, this end is the site's.
    fn ends(&self, nobody: Text) -> (Text, Text) {
        let (from, to) = (self.caller.unwrap_or(nobody), self.callee.unwrap_or(nobody));
        match self.remote {
            Some(other) if from == nobody || to == nobody => {
                let own = self.own.unwrap_or(nobody);
                if self.way == Some(Way::Towards(Direction::Incoming)) {
                    (other, own)
                } else {
                    (own, other)
                }
            }
            _ => (from, to),
        }
    }

    /// How long the call was: by its clock times if these have seconds, otherwise by its duration.
    fn time(&self, is_to_the_minute: bool) -> Option<Span> {
        let start = self.start.or(self.answer);
        let by_clock = start.zip(self.end).and_then(|(start, end)| between(start, end));
        let rung = self.talk.zip(self.ringing).map(|(talk, ringing)| talk + ringing);
        let said = self.duration.max(self.talk).max(rung);
        match (by_clock.filter(|_| !is_to_the_minute), said) {
            // The clock was put forward during the call.
            (Some(clock), Some(said))
                if (said + SUMMER..=said + SUMMER + SLACK).contains(&clock) =>
            {
                Some(clock.saturating_sub(SUMMER))
            }
            (clock, said) => clock.or(said),
        }
    }

    fn is_answered(&self) -> bool {
        if self.has_answer {
            return self.answer.is_some();
        }
        if let Some(talk) = self.talk {
            return talk > Span::ZERO;
        }
        let is_failed = matches!(self.verdict, Some(Verdict::Busy | Verdict::NotReached));
        self.duration != Some(Span::ZERO) && !is_failed
    }
}

/// The error for a cell that isn't what its column needs.
fn no(column: &Column, text: &str, what: &str) -> BadCell {
    let (field, text) = (column.field.name(), text.replace(char::is_control, " "));
    BadCell::new(column.at, format!("the {field} `{text}` is not a valid {what}"))
}

fn span(column: &Column, text: &str) -> Result<Option<Span>, BadCell> {
    let span = values::duration(text, column.unit);
    if span.is_none() && !text.is_empty() && text != "-" && !values::is_nobody(text) {
        return Err(no(column, text, "duration; expected a value such as 248 or 0:04:08"));
    }
    Ok(span)
}

fn number(column: &Column, text: &str, texts: &mut Texts) -> Result<Text, BadCell> {
    if values::is_cut_short(text) {
        let message = format!(
            "a spreadsheet has truncated the number `{text}`; import the file with this column as text and save \
             it again"
        );
        return Err(BadCell::new(column.at, message));
    }
    Ok(texts.add(&values::phone(text)))
}

/// The text of a cell, with the time of day that belongs to it.
fn cell<'r>(record: &'r StringRecord, column: &Column) -> Cow<'r, str> {
    let text = record.get(column.at).unwrap_or_default();
    match column.time {
        Some(time) if !text.trim().is_empty() => {
            format!("{} {}", text.trim(), record.get(time).unwrap_or_default().trim()).into()
        }
        _ => text.into(),
    }
}

/// The span from one moment to a later one. If the clock was put back in between, it shows an hour
/// less.
fn between(from: Moment, to: Moment) -> Option<Span> {
    let (from, to) = match (from.1, to.1) {
        (Some(_), Some(_)) => (utc(from.0, from.1), utc(to.0, to.1)),
        (None, None) => (from.0, to.0),
        _ => return None,
    };
    if to >= from {
        return Some(to.since(from));
    }
    let put_back = to + SUMMER;
    (put_back >= from).then(|| put_back.since(from))
}
