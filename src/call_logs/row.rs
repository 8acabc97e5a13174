//! Parses the rows of a table of call detail records (CDRs), given its layout.

use std::borrow::Cow;

use csv::StringRecord;

use super::ReadOptions;
use super::call::Direction;
use super::columns::CallField;
use super::dates::{self, ParsedDate, Timestamp, to_utc};
use super::error::CallLogError;
use super::interner::{StringId, StringInterner};
use super::layout::{Column, TableLayout};
use super::options::SiteTimeZone;
use super::values::{self, CallDirection, CallStatus};
use crate::units::{Date, Span};

/// The amount by which clocks change for daylight saving time (DST).
const DST_SHIFT: Span = Span::from_secs(3_600);
/// The tolerated difference between a call's stated duration and the time between its timestamps.
const DURATION_TOLERANCE: Span = Span::from_secs(60);
/// Larger page counts are clamped to this value.
const MAX_PAGES: f64 = 10_000.0;

/// A date and time, with its offset from UTC in seconds if known.
type ZonedDate = (Date, Option<i32>);

/// A parsed call detail record.
#[derive(Clone, Copy, Debug)]
pub(super) struct CdrRow {
    pub(super) start: Date,
    /// The offset of `start` from UTC in seconds, if known.
    pub(super) utc_offset: Option<i32>,
    pub(super) submitted: Option<Date>,
    /// The length of the call. Whether it includes the time before the answer depends on the table.
    pub(super) duration: Option<Span>,
    pub(super) is_answered: bool,
    pub(super) status: Option<CallStatus>,
    pub(super) caller: StringId,
    pub(super) callee: StringId,
    pub(super) direction: Option<CallDirection>,
    /// Whether the call type column marks the call as a fax.
    pub(super) is_fax: bool,
    /// Whether a label in the row, such as a party's or a device's name, mentions fax.
    pub(super) has_fax_label: bool,
    pub(super) pages: Option<u32>,
    pub(super) total_pages: Option<u32>,
    pub(super) job: StringId,
    /// Index, among the log's files, of the file that contains the row. `CdrTable` fills in this
    /// field and `line`.
    pub(super) file: u32,
    /// Line number of the row, starting at 1.
    pub(super) line: u32,
}

/// A parse error in a cell.
pub(super) struct CellError {
    column_index: usize,
    message: String,
    /// The line number, if known.
    line: Option<usize>,
    /// Whether the invalid cell is the one for the start time. If so, the row may not be a call at
    /// all, but a line of totals, for example.
    pub(super) is_start_cell: bool,
}

impl CellError {
    fn new(column_index: usize, message: String) -> Self {
        Self { column_index, message, line: None, is_start_cell: false }
    }

    /// Converts to a `CallLogError` at the given line of the file. `content` is the text of that
    /// line.
    pub(super) fn into_error_at(
        self,
        file_name: &str,
        line: usize,
        content: &str,
        layout: &TableLayout,
    ) -> CallLogError {
        let column = field_start_column(content, self.column_index, layout.delimiter);
        CallLogError::Content {
            location: format!("{file_name}:{line}:{column}"),
            message: self.message,
        }
    }

    /// Like `into_error_at`, but takes the line number from the error itself (by default, the first
    /// data row) and looks up that line in the file's `text`.
    pub(super) fn into_error(
        self,
        file_name: &str,
        text: &str,
        layout: &TableLayout,
    ) -> CallLogError {
        let line = self.line.unwrap_or(layout.lines_before_data + 1);
        let content = text.lines().nth(line - 1).unwrap_or_default().to_owned();
        self.into_error_at(file_name, line, &content, layout)
    }
}

/// Returns the 1-based character column at which the field with index `field` starts in `record`.
pub(crate) fn field_start_column(record: &str, field: usize, delimiter: u8) -> usize {
    let (mut delimiters_seen, mut in_quotes) = (0, false);
    for (column, character) in (1..).zip(record.chars()) {
        if delimiters_seen == field {
            return column;
        }
        in_quotes ^= character == '"';
        delimiters_seen += usize::from(character == char::from(delimiter) && !in_quotes);
    }
    1
}

/// Returns a CSV reader for the data rows of `text`.
pub(super) fn csv_reader<'t>(layout: &TableLayout, text: &'t str) -> csv::Reader<&'t [u8]> {
    csv::ReaderBuilder::new()
        .has_headers(false)
        .flexible(true)
        .delimiter(layout.delimiter)
        .from_reader(&text.as_bytes()[layout.data_offset..])
}

/// Parses the rows of one table.
pub(super) struct RowParser<'l> {
    columns: &'l [Column],
    start_column: &'l Column,
    /// The time zone of the site (the organisation that keeps the log), if known.
    time_zone: Option<SiteTimeZone>,
    day_first: bool,
    /// Whether all start times are whole minutes.
    is_minute_precision: bool,
}

/// The values parsed from the cells of one row.
#[derive(Default)]
struct CellValues {
    start: Option<ZonedDate>,
    answer: Option<ZonedDate>,
    has_answer_column: bool,
    end: Option<ZonedDate>,
    submitted: Option<ZonedDate>,
    duration: Option<Span>,
    talk_time: Option<Span>,
    ring_time: Option<Span>,
    caller: Option<StringId>,
    callee: Option<StringId>,
    local_number: Option<StringId>,
    remote_number: Option<StringId>,
    job: Option<StringId>,
    direction: Option<CallDirection>,
    status: Option<CallStatus>,
    is_fax: bool,
    has_fax_label: bool,
    pages: Option<u32>,
    total_pages: Option<u32>,
}

impl<'l> RowParser<'l> {
    /// Creates a parser. Scans all start times in `text` to determine their date order and
    /// precision.
    pub(super) fn new(
        layout: &'l TableLayout,
        text: &str,
        options: &'l ReadOptions,
    ) -> Result<Self, CellError> {
        let date_column = layout.start_column();
        let mut dates: Vec<ParsedDate> = Vec::new();
        let mut reader = csv_reader(layout, text);
        let mut record = StringRecord::new();
        let (mut is_minute_precision, mut first_ambiguous) = (true, None);
        while reader.read_record(&mut record).expect("reading UTF-8 from memory cannot fail") {
            let cell = cell_text(&record, date_column);
            let Some(timestamp) = Timestamp::parse(&cell) else { continue };
            is_minute_precision &= timestamp.is_whole_minute();
            let Timestamp::Text(parsed) = timestamp else { continue };
            if parsed.is_ambiguous() && first_ambiguous.is_none() {
                let line =
                    layout.lines_before_data + record.position().map_or(1, |it| it.line() as usize);
                first_ambiguous = Some((cell.into_owned(), parsed, line));
            }
            if dates.last().is_none_or(|last| !last.is_same_day(parsed)) {
                dates.push(parsed);
            }
        }
        let day_first = options.day_first.or_else(|| dates::infer_day_first(&dates));
        if let (None, Some((text, parsed, line))) = (day_first, first_ambiguous) {
            let [if_day_first, if_month_first] = [true, false]
                .map(|day_first| parsed.resolve(day_first).map_or(String::new(), Date::format_day));
            let message = format!(
                "`{text}` could be {if_day_first} or {if_month_first}, and no other date settles the order; set `date-order` to \
                 `day-first` or `month-first`"
            );
            return Err(CellError {
                line: Some(line),
                ..CellError::new(date_column.index, message)
            });
        }
        let day_first = day_first.unwrap_or(true);
        Ok(Self {
            columns: &layout.columns,
            start_column: date_column,
            time_zone: options.site_time_zone(),
            day_first,
            is_minute_precision,
        })
    }

    /// Parses a row. The error identifies the invalid cell.
    pub(super) fn parse_row(
        &self,
        record: &StringRecord,
        interner: &mut StringInterner,
    ) -> Result<CdrRow, CellError> {
        let mut cells = CellValues::default();
        for column in self.columns {
            self.parse_cell(&mut cells, column, cell_text(record, column).trim(), interner)?;
        }
        let empty = interner.intern("");
        // Some formats have no start time, only the answer time and, for unanswered calls, the end
        // time.
        let Some(timestamp) = cells.start.or(cells.answer).or(cells.end) else {
            let column = self.start_column;
            let text = cell_text(record, column);
            return Err(CellError {
                is_start_cell: true,
                ..invalid_cell(column, text.trim(), "date")
            });
        };
        let (start, utc_offset) = self.to_local_time(timestamp);
        let (calling_number, called_number) = cells.parties(empty);
        Ok(CdrRow {
            start,
            utc_offset,
            submitted: cells.submitted.map(|timestamp| self.to_local_time(timestamp).0),
            duration: cells.call_duration(self.is_minute_precision),
            is_answered: cells.is_answered(),
            status: cells.status,
            caller: calling_number,
            callee: called_number,
            direction: cells.direction,
            is_fax: cells.is_fax,
            has_fax_label: cells.has_fax_label,
            pages: cells.pages,
            total_pages: cells.total_pages,
            job: cells.job.unwrap_or(empty),
            file: 0,
            line: 0,
        })
    }

    /// Parses the cell `text` of `column` into `cells`.
    fn parse_cell(
        &self,
        cells: &mut CellValues,
        column: &Column,
        text: &str,
        interner: &mut StringInterner,
    ) -> Result<(), CellError> {
        let date = || self.parse_date(text, column);
        let pages = || values::parse_number(text).map(|it| it.clamp(0.0, MAX_PAGES) as u32);
        match column.field {
            CallField::Start => {
                cells.start = date();
                if cells.start.is_none() {
                    return Err(CellError {
                        is_start_cell: true,
                        ..invalid_cell(column, text, "date")
                    });
                }
            }
            CallField::Answer => (cells.has_answer_column, cells.answer) = (true, date()),
            CallField::End => cells.end = date(),
            CallField::Submitted => cells.submitted = date(),
            CallField::Duration => cells.duration = parse_duration_cell(column, text)?,
            CallField::TalkTime => cells.talk_time = parse_duration_cell(column, text)?,
            CallField::RingTime => cells.ring_time = parse_duration_cell(column, text)?,
            CallField::Caller => cells.caller = Some(parse_phone_cell(column, text, interner)?),
            CallField::Callee => cells.callee = Some(parse_phone_cell(column, text, interner)?),
            CallField::LocalNumber => {
                cells.local_number = Some(parse_phone_cell(column, text, interner)?);
            }
            CallField::RemoteNumber => {
                cells.remote_number = Some(parse_phone_cell(column, text, interner)?);
            }
            CallField::Direction => {
                cells.direction = values::parse_direction(text, column.is_boolean);
            }
            CallField::Result => {
                cells.status = cells.status.max(values::parse_status(text, column.is_boolean));
            }
            CallField::Pages => cells.pages = pages(),
            CallField::TotalPages => cells.total_pages = pages(),
            CallField::Job => cells.job = Some(interner.intern(text)),
            CallField::Kind => cells.is_fax |= values::mentions_fax(text),
            CallField::Label => cells.has_fax_label |= values::mentions_fax(text),
        }
        Ok(())
    }

    fn parse_date(&self, text: &str, column: &Column) -> Option<ZonedDate> {
        let (date, utc_offset) = Timestamp::parse(text)?.resolve(self.day_first)?;
        Some((date, utc_offset.or(column.is_utc.then_some(0))))
    }

    /// Converts a timestamp to the site's local time, if the site's time zone is known.
    fn to_local_time(&self, (date, utc_offset): ZonedDate) -> ZonedDate {
        match &self.time_zone {
            Some(time_zone) => (time_zone.local_time(to_utc(date, utc_offset)), None),
            None => (date, utc_offset),
        }
    }
}

impl CellValues {
    /// Returns the caller and the callee. For a table with local and remote numbers, the call's
    /// direction decides which is which. `empty` is the interned empty string, which stands for an
    /// unknown number.
    fn parties(&self, empty: StringId) -> (StringId, StringId) {
        let (from, to) = (self.caller.unwrap_or(empty), self.callee.unwrap_or(empty));
        match self.remote_number {
            Some(remote) if from == empty || to == empty => {
                let local = self.local_number.unwrap_or(empty);
                if self.direction == Some(CallDirection::External(Direction::Incoming)) {
                    (remote, local)
                } else {
                    (local, remote)
                }
            }
            _ => (from, to),
        }
    }

    /// Returns the length of the call. Uses the start and end timestamps if both exist and the
    /// table's timestamps have seconds. Otherwise uses the longest duration that the row states.
    fn call_duration(&self, is_minute_precision: bool) -> Option<Span> {
        let start = self.start.or(self.answer);
        let from_timestamps =
            start.zip(self.end).and_then(|(start, end)| elapsed_between(start, end));
        let ring_and_talk =
            self.talk_time.zip(self.ring_time).map(|(talk, ringing)| talk + ringing);
        let stated = self.duration.max(self.talk_time).max(ring_and_talk);
        match (from_timestamps.filter(|_| !is_minute_precision), stated) {
            // The clock was put forward for DST during the call.
            (Some(elapsed), Some(stated))
                if (stated + DST_SHIFT..=stated + DST_SHIFT + DURATION_TOLERANCE)
                    .contains(&elapsed) =>
            {
                Some(elapsed.saturating_sub(DST_SHIFT))
            }
            (elapsed, stated) => elapsed.or(stated),
        }
    }

    fn is_answered(&self) -> bool {
        if self.has_answer_column {
            return self.answer.is_some();
        }
        if let Some(talk) = self.talk_time {
            return talk > Span::ZERO;
        }
        let is_unreached = matches!(self.status, Some(CallStatus::Busy | CallStatus::NotReached));
        self.duration != Some(Span::ZERO) && !is_unreached
    }
}

/// Returns the error for an invalid cell. `expected` describes what it should hold, such as "date".
fn invalid_cell(column: &Column, text: &str, expected: &str) -> CellError {
    let (field, text) = (column.field.name(), text.replace(char::is_control, " "));
    CellError::new(column.index, format!("the {field} `{text}` is not a valid {expected}"))
}

fn parse_duration_cell(column: &Column, text: &str) -> Result<Option<Span>, CellError> {
    let span = values::parse_duration(text, column.unit_secs);
    // An empty cell, a dash or a placeholder such as `unknown` or `null` means no duration.
    if span.is_none() && !text.is_empty() && text != "-" && !values::is_unknown_party(text) {
        return Err(invalid_cell(
            column,
            text,
            "duration; expected a value such as 248 or 0:04:08",
        ));
    }
    Ok(span)
}

fn parse_phone_cell(
    column: &Column,
    text: &str,
    interner: &mut StringInterner,
) -> Result<StringId, CellError> {
    if values::is_truncated_number(text) {
        let message = format!(
            "a spreadsheet has truncated the number `{text}`; import the file with this column as text and save \
             it again"
        );
        return Err(CellError::new(column.index, message));
    }
    Ok(interner.intern(&values::normalize_phone(text)))
}

/// Returns the text of a cell, followed by the time of day if that is in a separate column.
fn cell_text<'r>(record: &'r StringRecord, column: &Column) -> Cow<'r, str> {
    let text = record.get(column.index).unwrap_or_default();
    match column.time_index {
        Some(time_index) if !text.trim().is_empty() => {
            format!("{} {}", text.trim(), record.get(time_index).unwrap_or_default().trim()).into()
        }
        _ => text.into(),
    }
}

/// Returns the time from `from` to `to`. If `to` is up to an hour before `from`, assumes that the
/// clock was put back for DST. Returns `None` if `to` is even earlier, or if only one timestamp has
/// a UTC offset.
fn elapsed_between(from: ZonedDate, to: ZonedDate) -> Option<Span> {
    let (from, to) = match (from.1, to.1) {
        (Some(_), Some(_)) => (to_utc(from.0, from.1), to_utc(to.0, to.1)),
        (None, None) => (from.0, to.0),
        _ => return None,
    };
    if to >= from {
        return Some(to.since(from));
    }
    let corrected_end = to + DST_SHIFT;
    (corrected_end >= from).then(|| corrected_end.since(from))
}
