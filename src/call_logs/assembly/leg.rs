//! Parses a row of a table of call detail records (CDRs) into a leg: the part of a call that one
//! row describes.

use std::borrow::Cow;
use std::collections::HashMap;

use super::routing::{CALLEE, CALLER, Routing, Side};
use crate::call_logs::ReadOptions;
use crate::call_logs::call::CallOutcome;
use crate::call_logs::detection::columns::CallField;
use crate::call_logs::detection::layout::{Column, TableLayout};
use crate::call_logs::input::date_order::{DateOrder, DateRules, DayCount};
use crate::call_logs::input::dates::{self, Timestamp, to_utc};
use crate::call_logs::input::results::{self, CallStatus};
use crate::call_logs::input::rows::Row;
use crate::call_logs::input::values::{self, CallDirection, DirectionWord, INCOMING, OUTGOING};
use crate::call_logs::input::words::{self, mentions_fax, shorten};
use crate::call_logs::interner::{StringId, StringInterner};
use crate::call_logs::mapping::formats::LegRule;
use crate::call_logs::options::SiteTimeZone;
use crate::units::{Date, Span};

/// The amount by which clocks change for daylight saving time (DST).
const DST_SHIFT: Span = Span::from_secs(3_600);
/// The hours of the day that are repeated somewhere when DST ends.
const DST_HOURS: [u64; 5] = [23, 0, 1, 2, 3];
/// The tolerated difference between a call's stated duration and the time between its timestamps.
const DURATION_TOLERANCE: Span = Span::from_secs(60);
/// Longer durations are clamped to this value, so that sums of dates and durations cannot overflow.
const MAX_DURATION: Span = Span::from_secs(100 * 365 * 86_400);

/// A date and time, with its offset from UTC in seconds if known.
type ZonedDate = (Date, Option<i32>);

/// A parsed call detail record. After `join`, it stands for a whole call.
#[allow(clippy::struct_excessive_bools)]
#[derive(Clone, Copy, Debug)]
pub(crate) struct Leg {
    pub(crate) start: Date,
    /// The offset of `start` from UTC in seconds, if known.
    pub(crate) utc_offset: Option<i32>,
    pub(crate) submitted: Option<Date>,
    /// The length of the call. Whether it includes the time before the answer depends on the table.
    pub(crate) duration: Option<Span>,
    /// Whether the duration includes the time before the answer, if the row says so itself.
    pub(crate) includes_setup: Option<bool>,
    pub(crate) is_answered: bool,
    pub(crate) status: Option<CallStatus>,
    /// The text of the result, if the status is unknown.
    pub(crate) unknown_result: Option<StringId>,
    pub(crate) caller: StringId,
    pub(crate) callee: StringId,
    /// The site's number that the caller dialled, if the row has it apart from the callee.
    pub(crate) did: Option<StringId>,
    /// The number to which the call was last passed on, if it was.
    pub(crate) final_callee: Option<StringId>,
    /// The direction that the row states.
    pub(crate) direction: Option<CallDirection>,
    /// The text of the direction, if it is not known.
    pub(crate) unknown_direction: Option<StringId>,
    /// Whether the row has a remote number but no direction, and is therefore taken as outgoing.
    pub(crate) is_assumed_outgoing: bool,
    pub(crate) routing: Routing,
    pub(crate) rule: LegRule,
    /// Whether faxsim wrote the row, so that nothing needs to be inferred.
    pub(crate) is_interpreted: bool,
    /// Whether the row is from a table of an unknown system.
    pub(crate) is_guessed: bool,
    /// Whether the call type column marks the call as a fax.
    pub(crate) is_fax: bool,
    /// Whether the row is no call at all, but a text message or a data session.
    pub(crate) is_message: bool,
    /// Whether the names of the caller and the callee mention fax.
    pub(crate) has_fax_name: [bool; 2],
    /// Whether another label in the row, such as a device's or an account's name, mentions fax.
    pub(crate) has_fax_label: bool,
    pub(crate) pages: Option<u32>,
    pub(crate) total_pages: Option<u32>,
    pub(crate) job: StringId,
    pub(crate) modem: StringId,
    /// Index, among the log's files, of the file that contains the row.
    pub(crate) file: u32,
    /// Line number of the row, starting at 1.
    pub(crate) line: u32,
}

impl Leg {
    pub(crate) fn outcome(&self) -> CallOutcome {
        results::classify_outcome(self.is_answered, self.status)
    }

    pub(crate) fn end(&self) -> Date {
        self.start + self.duration.unwrap_or_default()
    }
}

/// The reason why a row is not a leg.
pub(crate) struct CellError {
    /// The 0-based position of the invalid cell.
    pub(crate) index: usize,
    pub(crate) message: String,
}

/// Parses the rows of one table.
pub(crate) struct LegParser<'l> {
    layout: &'l TableLayout,
    options: &'l ReadOptions,
    file: u32,
    /// The interned empty string, which stands for an unknown number.
    empty: StringId,
    /// The time zone of the site (the organisation that keeps the log), if known.
    time_zone: Option<SiteTimeZone>,
    date_rules: DateRules,
    /// The first date, if the dates have no year and the user gave none.
    pub(crate) assumed_first_day: Option<Date>,
    /// The direction of all calls, if the headings give it.
    listed_direction: Option<CallDirection>,
    /// Whether all start times are whole minutes.
    is_minute_precision: bool,
    /// The number of cells that a row needs for its times and numbers.
    min_width: usize,
    /// The meaning of each text seen so far, by column. A few texts fill most cells.
    statuses: Vec<HashMap<Box<str>, Option<CallStatus>>>,
    directions: HashMap<Box<str>, Option<DirectionWord>>,
    /// For each column of an unknown table, whether it has a word for success. A cell that says
    /// nothing is then no success.
    names_success: Vec<bool>,
    /// Whether the table has columns for the caller and for the callee.
    has_parties: [bool; 2],
}

/// The values parsed from the cells of one row, which only yield a part of the leg together.
#[derive(Default)]
struct CellValues {
    start: Option<ZonedDate>,
    answer: Option<ZonedDate>,
    has_answer_column: bool,
    end: Option<ZonedDate>,
    duration: Option<Span>,
    talk_time: Option<Span>,
    ring_time: Option<Span>,
    hold_time: Span,
    local_number: Option<StringId>,
    remote_number: Option<StringId>,
    is_internal: bool,
    /// The direction column, if its cell is not understood.
    unknown_direction: Option<Column>,
    /// Whether the row only announces a call that another row describes.
    is_event: bool,
}

impl<'l> LegParser<'l> {
    /// Creates a parser. Scans all start times in `text` to determine their date order and
    /// precision. If the order is ambiguous, returns the error with the row that shows it.
    pub(crate) fn new(
        layout: &'l TableLayout,
        (file, text): (u32, &'l str),
        options: &'l ReadOptions,
        interner: &mut StringInterner,
    ) -> Result<Self, (CellError, u32, &'l str)> {
        let date_column = layout.start_column();
        let mut days: Vec<DayCount> = Vec::new();
        let (mut reader, mut row) = (layout.rows(text), Row::default());
        let (mut is_minute_precision, mut first_rows) = (true, Vec::new());
        let mut statuses = vec![HashMap::new(); layout.width];
        let mut names_success = vec![false; layout.width];
        let is_guessed_result =
            |it: &&Column| it.field == CallField::Result && layout.format.is_unknown();
        let result_columns: Vec<_> = layout.columns.iter().filter(is_guessed_result).collect();
        while reader.read(&mut row) {
            let cell = cell_text(&row, date_column);
            let Some(timestamp) = Timestamp::parse(&cell) else { continue };
            for column in &result_columns {
                let text = row.cell(column.index);
                let parse = || parse_status(layout, options, column, text);
                names_success[column.index] = names_success[column.index]
                    || cached(&mut statuses[column.index], text, parse)
                        == Some(CallStatus::Success);
            }
            is_minute_precision &= timestamp.is_whole_minute();
            let Timestamp::Text(parsed) = timestamp else { continue };
            match days.last_mut() {
                Some((day, rows)) if day.is_same_day(parsed) => *rows += 1,
                _ => {
                    days.push((parsed, 1));
                    first_rows.push((shorten(&cell), row.line, row.source));
                }
            }
        }
        let order =
            options.date_order.map_or_else(|| DateOrder::infer(&days), Ok).map_err(|orders| {
                let (index, doubt) = describe_ambiguity(&days, orders);
                let (text, line, source) = &first_rows[index];
                let message = format!("`{text}` {doubt}");
                (CellError { index: date_column.index, message }, *line, *source)
            })?;
        let date_rules = DateRules::new(&days, order, options.year);
        let yearless = days.iter().filter(|(day, _)| !day.has_year() && options.year.is_none());
        let assumed_first_day = yearless.filter_map(|(day, _)| day.resolve_by(date_rules)).min();
        let is_needed = |field| {
            matches!(field, CallField::Start | CallField::Duration | CallField::TalkTime)
                || field.is_party()
        };
        let needed = layout.columns.iter().filter(|column| is_needed(column.field));
        Ok(Self {
            layout,
            options,
            file,
            empty: interner.intern(""),
            time_zone: options.site_time_zone(),
            date_rules,
            assumed_first_day,
            listed_direction: layout.lists_received_calls().then_some(INCOMING),
            is_minute_precision,
            min_width: needed.map(|column| column.index + 1).max().unwrap_or(0),
            statuses,
            directions: HashMap::new(),
            names_success,
            has_parties: [CallField::Caller, CallField::Callee].map(|field| layout.has(field)),
        })
    }

    /// Parses a row. Returns `None` if it only announces a call that another row describes.
    pub(crate) fn parse(
        &mut self,
        row: &Row<'_>,
        interner: &mut StringInterner,
    ) -> Result<Option<Leg>, CellError> {
        let layout = self.layout;
        self.check_shape(row)?;
        let names_message = |column: &Column| {
            matches!(column.field, CallField::Kind | CallField::Direction)
                && values::is_message_type(row.cell(column.index))
        };
        if layout.format.is_unknown() && layout.columns.iter().any(names_message) {
            return Ok(Some(Leg { is_message: true, ..self.blank_leg(row.line) }));
        }
        let (mut leg, mut cells) = (self.blank_leg(row.line), CellValues::default());
        for column in &layout.columns {
            self.parse_cell((&mut leg, &mut cells), column, &cell_text(row, column), interner)?;
        }
        // Some formats have no start time, only the answer time and, for unanswered calls, the end
        // time.
        let Some(timestamp) = cells.start.or(cells.answer).or(cells.end) else {
            let column = layout.start_column();
            return Err(invalid_cell(column, &cell_text(row, column), "date"));
        };
        // An end that has the date of the start may be after midnight.
        let shares_date =
            |it: &Column| it.field == CallField::End && it.index == layout.start_column().index;
        if let Some((end, _)) = cells.end.as_mut().filter(|it| it.0 + DST_SHIFT < timestamp.0)
            && layout.columns.iter().any(shares_date)
        {
            *end = *end + crate::call_logs::DAY;
        }
        (leg.start, leg.utc_offset) = self.to_local_time(timestamp);
        leg.duration = cells.call_duration(self.is_minute_precision).map(|it| it.min(MAX_DURATION));
        let is_reversed =
            cells.start.or(cells.answer).zip(cells.end).is_some_and(|(start, end)| end.0 < start.0);
        if is_reversed && leg.duration.is_none() {
            let column = layout.columns.iter().find(|it| it.field == CallField::End);
            let message = "this call ends before it starts".to_owned();
            return Err(CellError { index: column.map_or(0, |it| it.index), message });
        }
        if cells.start.or(cells.answer).is_none() {
            leg.start = self.start_before(leg.start, leg.duration.unwrap_or_default());
        }
        // A service that does not time its calls may write 0.
        if leg.status == Some(CallStatus::Success)
            && leg.pages.max(leg.total_pages) > Some(0)
            && leg.is_guessed
        {
            leg.duration.take_if(|duration| *duration == Span::ZERO);
            cells.talk_time.take_if(|duration| *duration == Span::ZERO);
        }
        let is_unreached = matches!(leg.status, Some(CallStatus::Busy | CallStatus::NotReached));
        leg.is_answered =
            if leg.is_interpreted { !is_unreached } else { cells.is_answered(is_unreached) };
        let says_busy = |column: &Column| {
            column.field == CallField::Reason
                && words::split(row.cell(column.index)).iter().any(|word| word == "busy")
        };
        if !leg.is_answered && layout.columns.iter().any(says_busy) {
            leg.status = Some(CallStatus::Busy);
        }
        if cells.is_internal {
            leg.direction = Some(CallDirection::Internal);
        }
        // Without both ends, the numbers cannot stand in for the direction.
        if let Some(column) = cells.unknown_direction
            && !cells.is_event
            && leg.direction.is_none()
            && self.has_parties.contains(&false)
        {
            let word = shorten(row.cell(column.index));
            let message = format!(
                "the direction `{word}` is not known; give its meaning with `results`, as {word}=incoming or \
                 {word}=outgoing"
            );
            return Err(CellError { index: column.index, message });
        }
        let unknown_word = cells.unknown_direction.map(|column| row.cell(column.index));
        leg.unknown_direction =
            unknown_word.filter(|it| !it.is_empty()).map(|it| interner.intern(it));
        if self.has_parties.contains(&false) {
            leg.direction = leg.direction.or(self.listed_direction);
        }
        leg.is_assumed_outgoing = leg.direction.is_none() && !self.has_parties[CALLER];
        // In a table with local and remote numbers, the direction decides which is the caller.
        if let Some(remote) = cells.remote_number
            && (leg.caller == self.empty || leg.callee == self.empty)
        {
            let local = cells.local_number.unwrap_or(self.empty);
            leg.is_assumed_outgoing = leg.direction.is_none();
            let is_incoming = leg.direction == Some(INCOMING);
            (leg.caller, leg.callee) = if is_incoming { (remote, local) } else { (local, remote) };
        }
        let numbers = [leg.caller, leg.callee].map(|number| interner.resolve(number));
        let did = leg.did.map(|number| interner.resolve(number));
        leg.routing.read(&layout.columns, row, numbers, did);
        Ok((!cells.is_event).then_some(leg))
    }

    /// Checks that the cells of `row` are where the layout expects them.
    fn check_shape(&self, row: &Row<'_>) -> Result<(), CellError> {
        let (count, width) = (row.len(), self.layout.width);
        if row.has_unclosed_quote {
            return Err(CellError {
                index: count - 1,
                message: "this quote is not closed".to_owned(),
            });
        }
        let is_implausible = |column: &Column| {
            let cell = row.cell(column.index);
            let has_digits = cell.contains(|c: char| c.is_ascii_digit());
            match column.field {
                CallField::Direction => values::parse_direction(cell, column.is_boolean).is_none(),
                field if field.is_duration() => column.unit.parse(cell).is_none(),
                field if field.is_party() || field.is_timestamp() => {
                    !cell.is_empty() && !has_digits
                }
                // A delimiter before the last column moves its text out of reach.
                _ => column.index + 1 == width,
            }
        };
        let has_extra_cells = (width..count).any(|index| !row.cell(index).is_empty());
        let is_shifted = has_extra_cells && self.layout.columns.iter().any(is_implausible);
        if count < self.min_width || is_shifted {
            let advice = if is_shifted {
                "; put quotes around text that contains the delimiter"
            } else {
                ""
            };
            let message = format!("this row has {count} cells instead of {width}{advice}");
            return Err(CellError { index: 0, message });
        }
        Ok(())
    }

    fn blank_leg(&self, line: u32) -> Leg {
        Leg {
            start: Date::MONDAY,
            utc_offset: None,
            submitted: None,
            duration: None,
            includes_setup: None,
            is_answered: false,
            status: None,
            unknown_result: None,
            caller: self.empty,
            callee: self.empty,
            did: None,
            final_callee: None,
            direction: None,
            unknown_direction: None,
            is_assumed_outgoing: false,
            routing: Routing::default(),
            rule: self.layout.format.legs,
            is_interpreted: self.layout.format.is_interpreted,
            is_guessed: self.layout.format.is_unknown(),
            is_fax: false,
            is_message: false,
            has_fax_name: [false; 2],
            has_fax_label: false,
            pages: None,
            total_pages: None,
            job: self.empty,
            modem: self.empty,
            file: self.file,
            line,
        }
    }

    /// Parses the cell `text` of `column` into `leg` or `cells`.
    fn parse_cell(
        &mut self,
        (leg, cells): (&mut Leg, &mut CellValues),
        column: &Column,
        text: &str,
        interner: &mut StringInterner,
    ) -> Result<(), CellError> {
        let text = if leg.is_interpreted { text.strip_prefix('\'').unwrap_or(text) } else { text };
        let date = || self.parse_date(text, column);
        let optional_date = || self.parse_optional_date(text, column);
        let duration = || parse_duration_cell(column, text);
        let is_verbatim = leg.is_interpreted;
        let mut number = || {
            if is_verbatim {
                Ok(interner.intern(text))
            } else {
                parse_phone_cell(column, text, interner)
            }
        };
        match column.field {
            CallField::Start => {
                cells.start = Some(date().ok_or_else(|| invalid_cell(column, text, "date"))?);
            }
            CallField::Answer => (cells.has_answer_column, cells.answer) = (true, optional_date()?),
            CallField::End => cells.end = optional_date()?,
            CallField::Submitted => {
                leg.submitted = optional_date()?.map(|it| self.to_local_time(it).0);
            }
            CallField::Duration => cells.duration = duration()?,
            CallField::TalkTime => cells.talk_time = duration()?,
            CallField::RingTime => cells.ring_time = duration()?,
            CallField::HoldTime => cells.hold_time += duration()?.unwrap_or_default(),
            CallField::TimedFrom => leg.includes_setup = Some(text == "start"),
            CallField::Caller => {
                leg.caller = number()?;
                leg.has_fax_name[CALLER] |= mentions_fax(text);
            }
            CallField::Callee => {
                leg.callee = number()?;
                leg.has_fax_name[CALLEE] |= mentions_fax(text);
            }
            CallField::LocalNumber => cells.local_number = Some(number()?),
            CallField::RemoteNumber => cells.remote_number = Some(number()?),
            CallField::Did => leg.did = intern_if_number(text, interner),
            CallField::FinalCallee => leg.final_callee = intern_if_number(text, interner),
            CallField::DialString => parse_dial_string(leg, cells, text, interner),
            CallField::DialledUri => {
                cells.remote_number = Some(number()?);
                leg.direction = Some(if values::is_blank(text) { INCOMING } else { OUTGOING });
            }
            CallField::Folder => leg.direction = direction_of_path(text).or(leg.direction),
            // Panasonic can print a row when a call is received (`RC`) and when it is answered.
            CallField::Condition => match text {
                "RC" | "AN" => cells.is_event = true,
                "NA" => {
                    (leg.status, cells.talk_time) =
                        (Some(CallStatus::NotReached), Some(Span::ZERO));
                }
                _ => {}
            },
            CallField::Direction => self.parse_direction((leg, cells), column, text)?,
            CallField::Internal => cells.is_internal = values::parse_bool(text) == Some(true),
            CallField::Result => {
                let parse = || parse_status(self.layout, self.options, column, text);
                let status = cached(&mut self.statuses[column.index], text, parse)
                    .or(self.names_success[column.index].then_some(CallStatus::Unknown));
                if status > leg.status {
                    leg.status = status;
                    leg.unknown_result =
                        (status == Some(CallStatus::Unknown)).then(|| interner.intern(text));
                }
            }
            CallField::Pages | CallField::TotalPages => parse_pages_cell(leg, column, text)?,
            CallField::Job => leg.job = interner.intern(text),
            CallField::Modem => leg.modem = interner.intern(text),
            CallField::Kind => {
                cells.is_event |= text.is_empty() && leg.rule == LegRule::Untyped;
                leg.is_fax |= mentions_fax(text)
                    || column.is_boolean && values::parse_bool(text) == Some(true);
            }
            CallField::CallerName => leg.has_fax_name[CALLER] |= mentions_fax(text),
            CallField::CalleeName => leg.has_fax_name[CALLEE] |= mentions_fax(text),
            CallField::Label
            | CallField::Context
            | CallField::CallerType
            | CallField::CalleeType => {
                leg.has_fax_label |= mentions_fax(text);
            }
            CallField::Reason
            | CallField::CallId
            | CallField::LinkedId
            | CallField::CallerChannel
            | CallField::CalleeChannel => {}
        }
        Ok(())
    }

    fn parse_direction(
        &mut self,
        (leg, cells): (&mut Leg, &mut CellValues),
        column: &Column,
        text: &str,
    ) -> Result<(), CellError> {
        let codes = self.layout.format.directions;
        if let Some((_, direction)) = codes.iter().find(|(code, _)| *code == text) {
            leg.direction = Some(CallDirection::External(*direction));
            return Ok(());
        }
        match cached(&mut self.directions, text, || {
            let key = words::lookup_key(text);
            let given = self.options.directions.iter().find(|it| it.0 == key);
            given.map(|it| DirectionWord::Direction(it.1)).or_else(|| {
                values::parse_direction(text, column.is_boolean)
                    .filter(|_| !(column.has_own_letters && values::is_letter(text)))
            })
        }) {
            Some(DirectionWord::Direction(direction)) => {
                leg.direction = Some(direction);
                // Such as `Missed`, whose duration is that of the ringing.
                let parse = || parse_status(self.layout, self.options, column, text);
                let status = cached(&mut self.statuses[column.index], text, parse);
                leg.status = leg.status.max(status.filter(|it| *it > CallStatus::Success));
            }
            Some(DirectionWord::Local) if column.is_local_internal => {
                leg.direction = Some(CallDirection::Internal);
            }
            Some(DirectionWord::Tariff) => leg.routing.ends[CALLEE] = Some(Side::Outside),
            None if !codes.is_empty() => {
                return Err(invalid_cell(column, text, "type of a finished call"));
            }
            None => cells.unknown_direction = Some(*column),
            Some(DirectionWord::Local) => {}
        }
        Ok(())
    }

    /// Returns the start of a call of which only the end is logged, at the precision of the log.
    fn start_before(&self, end: Date, duration: Span) -> Date {
        if !self.is_minute_precision {
            return end - duration;
        }
        let likely_start = end + Span::from_secs(30) - duration;
        likely_start - Span::from_secs(dates::second_of_minute(likely_start))
    }

    /// Parses the time of an event for which programs write zeros or their epoch if it did not happen.
    fn parse_optional_date(
        &self,
        text: &str,
        column: &Column,
    ) -> Result<Option<ZonedDate>, CellError> {
        let date = self.parse_date(text, column);
        let is_placeholder = || text == "-1" || !text.contains(|c| ('1'..='9').contains(&c));
        if date.is_none() && Timestamp::parse(text).is_none() && !is_placeholder() {
            return Err(invalid_cell(column, text, "date"));
        }
        Ok(date)
    }

    fn parse_date(&self, text: &str, column: &Column) -> Option<ZonedDate> {
        let (date, utc_offset) = Timestamp::parse(text)?.resolve(self.date_rules)?;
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
    /// Returns the length of the call. Uses the start and end timestamps if both exist and the
    /// table's timestamps have seconds. Otherwise uses the longest duration that the row states, if any.
    fn call_duration(&self, is_minute_precision: bool) -> Option<Span> {
        let start = self.start.or(self.answer);
        let from_timestamps =
            start.zip(self.end).and_then(|(start, end)| elapsed_between(start, end));
        let ring_and_talk =
            self.ring_time.map(|ringing| ringing + self.talk_time.unwrap_or_default());
        let stated = self.duration.max(self.talk_time).max(ring_and_talk);
        let stated = stated.map(|stated| stated + self.hold_time);
        match (from_timestamps.filter(|_| !is_minute_precision), stated) {
            // The clock was put forward for DST during the call.
            (Some(elapsed), Some(stated))
                if (stated + DST_SHIFT..=stated + DST_SHIFT + DURATION_TOLERANCE)
                    .contains(&elapsed) =>
            {
                Some(elapsed.saturating_sub(DST_SHIFT))
            }
            (elapsed, stated) => elapsed.or(stated).or(from_timestamps),
        }
    }

    /// `is_unreached` tells whether the result says that the call did not connect.
    fn is_answered(&self, is_unreached: bool) -> bool {
        if self.has_answer_column {
            return self.answer.is_some();
        }
        if let Some(talk) = self.talk_time {
            return talk > Span::ZERO;
        }
        self.duration != Some(Span::ZERO) && !is_unreached
    }
}

/// Returns the index of the first of `days` that `orders` read differently, and what to say of it.
fn describe_ambiguity(days: &[DayCount], orders: [DateOrder; 2]) -> (usize, String) {
    let readings = |index: usize| {
        let read = |order| days[index].0.resolve_by(DateRules::in_order(order));
        let pattern = if days[index].0.has_year() { "%Y-%m-%d" } else { "%-d %B" };
        orders.map(|order| read(order).map_or(String::new(), |date| date.format(pattern)))
    };
    let index =
        (0..days.len()).find(|index| readings(*index)[0] != readings(*index)[1]).unwrap_or(0);
    let ([first, second], [one, other]) = (readings(index), orders.map(DateOrder::name));
    let message = format!(
        "could be {first} or {second}, and no other date settles the order; set `date-order` to \
         `{one}` or `{other}`"
    );
    (index, message)
}

fn parse_status(
    layout: &TableLayout,
    options: &ReadOptions,
    column: &Column,
    text: &str,
) -> Option<CallStatus> {
    let key = words::lookup_key(text);
    let given = options.results.iter().map(|(word, status)| (word.as_str(), *status));
    let special = layout.format.results.iter().copied();
    if let Some((_, status)) = given.chain(special).find(|it| it.0 == key) {
        return Some(status);
    }
    // Programs that number their results in their own way agree only on 0 for no error.
    let is_own_code = !column.has_cause_codes
        && !column.is_boolean
        && text.parse::<u32>().is_ok_and(|code| code > 0);
    if is_own_code {
        Some(CallStatus::Unknown)
    } else {
        results::parse_status(text, column.is_boolean)
    }
}

/// Returns the value for `text` in `cache`, and computes it if it is missing.
fn cached<T: Copy>(cache: &mut HashMap<Box<str>, T>, text: &str, compute: impl FnOnce() -> T) -> T {
    /// A column of free text must not fill the memory.
    const MAX_ENTRIES: usize = 10_000;
    if let Some(value) = cache.get(text) {
        return *value;
    }
    let value = compute();
    if cache.len() < MAX_ENTRIES {
        cache.insert(text.into(), value);
    }
    value
}

/// Parses Panasonic's dial number. An incoming call has `<I>` or `<INCOMING>` before the caller's
/// number and name, and may have `<D>` and the dialled number before that. An intercom call has `EXT`.
fn parse_dial_string(
    leg: &mut Leg,
    cells: &mut CellValues,
    text: &str,
    interner: &mut StringInterner,
) {
    let mut markers = ["<I>", "<INCOMING>", "<incoming>"].into_iter();
    let remote = if let Some((before, caller)) = markers.find_map(|it| text.split_once(it)) {
        leg.direction = Some(INCOMING);
        leg.did = before.strip_prefix("<D>").and_then(|did| intern_if_number(did, interner));
        caller.split_whitespace().next().unwrap_or_default()
    } else {
        // The remaining rows without a number report events such as an extension's log-in.
        cells.is_internal = text.contains("EXT") || !text.contains(|c: char| c.is_ascii_digit());
        leg.direction = Some(OUTGOING);
        text
    };
    cells.remote_number = Some(interner.intern(&values::normalize_phone(remote)));
}

fn intern_if_number(text: &str, interner: &mut StringInterner) -> Option<StringId> {
    let is_number = text.contains(|c: char| c.is_ascii_digit());
    is_number.then(|| interner.intern(&values::normalize_phone(text)))
}

/// Returns the error for an invalid cell. `expected` describes what it should hold, such as "date".
fn invalid_cell(column: &Column, text: &str, expected: &str) -> CellError {
    let (field, text) = (column.field.name(), shorten(text));
    CellError {
        index: column.index,
        message: format!("the {field} `{text}` is not a valid {expected}"),
    }
}

fn parse_duration_cell(column: &Column, text: &str) -> Result<Option<Span>, CellError> {
    let span = column.unit.parse(text);
    if span.is_none() && !values::is_blank(text) {
        return Err(invalid_cell(
            column,
            text,
            "duration; expected a value such as 248 or 0:04:08",
        ));
    }
    Ok(span)
}

fn parse_pages_cell(leg: &mut Leg, column: &Column, text: &str) -> Result<(), CellError> {
    match values::parse_pages(text) {
        Some((sent, Some(total))) => (leg.pages, leg.total_pages) = (Some(sent), Some(total)),
        Some((sent, None)) if column.field == CallField::Pages => leg.pages = Some(sent),
        Some((total, None)) => leg.total_pages = Some(total),
        None if values::is_blank(text) => {}
        None => {
            return Err(invalid_cell(
                column,
                text,
                "page count; expected a value such as 3 or 2/3",
            ));
        }
    }
    Ok(())
}

/// Returns the direction of a fax whose file in FusionPBX is at `path`.
fn direction_of_path(path: &str) -> Option<CallDirection> {
    match path.rsplit('/').nth(1)? {
        "inbox" => Some(INCOMING),
        "temp" | "sent" => Some(OUTGOING),
        _ => None,
    }
}

fn parse_phone_cell(
    column: &Column,
    text: &str,
    interner: &mut StringInterner,
) -> Result<StringId, CellError> {
    if values::is_truncated_number(text) {
        let message = format!(
            "a spreadsheet has truncated the number `{}`; import the file with this column as text and save \
             it again",
            shorten(text)
        );
        return Err(CellError { index: column.index, message });
    }
    Ok(interner.intern(&values::normalize_phone(text)))
}

fn cell_text<'r>(row: &'r Row<'_>, column: &Column) -> Cow<'r, str> {
    column.text(|index| row.cell(index))
}

/// Returns the time from `from` to `to`. If `to` is up to an hour before `from`, at night, assumes that the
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
    let hour = from.since_monday().as_nanos() / DST_SHIFT.as_nanos() % 24;
    (corrected_end >= from && DST_HOURS.contains(&hour)).then(|| corrected_end.since(from))
}
