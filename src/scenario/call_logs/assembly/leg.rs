//! Parses a row of a table of call detail records (CDRs) into a leg: the part of a call that one
//! row describes.

use std::borrow::Cow;

use super::labels::{LabelsId, RowLabels, Texts};
use super::routing::{CALLEE, CALLER, Routing};
use crate::base::units::{Date, Span};
use crate::scenario::call_logs::ReadOptions;
use crate::scenario::call_logs::call::CallOutcome;
use crate::scenario::call_logs::detection::layout::TableLayout;
use crate::scenario::call_logs::input::dates::{self, Timestamp, to_utc};
use crate::scenario::call_logs::input::results::{self, CallStatus};
use crate::scenario::call_logs::input::rows::Row;
use crate::scenario::call_logs::input::values::{self, CallDirection, INCOMING};
use crate::scenario::call_logs::input::words::{self, mentions_fax, shorten};
use crate::scenario::call_logs::interner::{StringId, StringInterner};
use crate::scenario::call_logs::mapping::LegRule;
use crate::scenario::call_logs::mapping::column::Column;
use crate::scenario::call_logs::mapping::field::CallField;
use crate::scenario::call_logs::mapping::pattern::FAX_WORD;
use crate::scenario::call_logs::mapping::rule::{Aspect, Rules, Subject};
use crate::scenario::call_logs::options::SiteTimeZone;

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
    /// The offset of the start in the row, if that has none and an identifier of the row implies one.
    pub(super) implied_utc_offset: Option<i32>,
    pub(crate) submitted: Option<Date>,
    /// The length of the call. Whether it includes the time before the answer depends on the table.
    pub(crate) duration: Option<Span>,
    /// Whether the duration includes the time before the answer, if the row says so itself.
    pub(crate) includes_setup: Option<bool>,
    /// Whether the row has an answer time or talk time, if the table has such a column.
    pub(crate) has_answer: Option<bool>,
    pub(crate) is_answered: bool,
    /// Whether the reason for the call's end mentions a busy number.
    pub(crate) says_busy: bool,
    pub(crate) status: Option<CallStatus>,
    /// The text of the result, if the status is unknown.
    pub(crate) unknown_result: Option<StringId>,
    pub(crate) caller: StringId,
    pub(crate) callee: StringId,
    /// The site's number that the caller dialled, if the row has it apart from the callee.
    pub(crate) did: Option<StringId>,
    /// The number to which the call was last passed on, if it was.
    pub(crate) final_callee: Option<StringId>,
    /// The numbers in columns that do not depend on the direction.
    pub(crate) own: Option<StringId>,
    pub(crate) remote: Option<StringId>,
    /// Whether the rules for the direction have been applied.
    pub(crate) is_oriented: bool,
    pub(crate) direction: Option<CallDirection>,
    pub(crate) is_direction_inferred: bool,
    pub(crate) labels: LabelsId,
    /// For each aspect, the index of the rule that decided it.
    pub(super) rules: [Option<u32>; 4],
    pub(crate) routing: Routing,
    pub(crate) rule: LegRule,
    /// Whether faxsim wrote the row, so that nothing needs to be inferred.
    pub(crate) is_interpreted: bool,
    /// Whether the row is from a table of an unknown system.
    pub(crate) is_guessed: bool,
    pub(crate) is_fax: bool,
    /// Whether the row is no call at all, but a text message or a data session.
    pub(crate) is_message: bool,
    /// For a call without a result, whether it has neither pages nor a duration.
    pub(crate) is_empty: bool,
    /// Likewise, whether it transferred fewer pages than its fax has.
    pub(crate) is_partial: bool,
    pub(crate) pages: Option<u32>,
    pub(crate) total_pages: Option<u32>,
    pub(crate) job: StringId,
    pub(crate) modem: StringId,
    /// Index, among the log's files, of the file that contains the row.
    pub(crate) file: u32,
    /// The index of that file's layout.
    pub(crate) layout: u32,
    /// Line number of the row, starting at 1.
    pub(crate) line: u32,
}

impl Leg {
    pub(crate) fn parties(&self) -> [StringId; 2] {
        [self.caller, self.callee]
    }

    /// Returns the end that is the site. That is the caller if the direction is unknown.
    pub(crate) fn near_end(&self) -> usize {
        if self.direction == Some(INCOMING) { CALLEE } else { CALLER }
    }

    pub(crate) fn near(&self) -> StringId {
        [self.caller, self.final_callee.unwrap_or(self.callee)][self.near_end()]
    }

    /// Returns all numbers that the row has for the site's end.
    pub(crate) fn own_numbers(&self) -> impl Iterator<Item = StringId> {
        let ends =
            [[Some(self.caller), None, None], [Some(self.callee), self.final_callee, self.did]];
        ends[self.near_end()].into_iter().flatten().chain(self.own)
    }

    pub(crate) fn far(&self) -> StringId {
        self.parties()[1 - self.near_end()]
    }

    pub(crate) fn is_internal(&self) -> bool {
        self.direction == Some(CallDirection::Internal)
    }

    pub(crate) fn has_pages(&self) -> bool {
        self.pages.max(self.total_pages) > Some(0)
    }

    pub(crate) fn rule_for(&self, aspect: Aspect) -> Option<usize> {
        self.rules[aspect as usize].map(|index| index as usize)
    }

    pub(crate) fn set_rule(&mut self, aspect: Aspect, index: Option<usize>) {
        self.rules[aspect as usize] = index.map(|index| index as u32);
    }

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
    layout_index: u32,
    file: u32,
    /// The interned empty string, which stands for an unknown number.
    empty: StringId,
    /// The time zone of the site (the organisation that keeps the log), if known.
    time_zone: Option<SiteTimeZone>,
    /// The number of cells that a row needs for its times and numbers.
    min_width: usize,
    /// Whether a rule needs the text of names. Nearly every row has new ones, so otherwise only a
    /// mention of fax is kept.
    keeps_names: bool,
    labels: RowLabels,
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
    /// The Unix time in an identifier.
    id_time: Option<u64>,
    /// Whether the row only announces a call that another row describes.
    is_event: bool,
}

impl<'l> LegParser<'l> {
    pub(crate) fn new(
        layout: &'l TableLayout,
        (layout_index, file): (u32, u32),
        rules: &Rules,
        options: &ReadOptions,
        empty: StringId,
    ) -> Self {
        let is_needed = |field| {
            matches!(field, CallField::Start | CallField::Duration | CallField::TalkTime)
                || field.is_party()
        };
        let needed = layout.columns.iter().filter(|column| is_needed(column.field));
        let mut conditions = rules.iter().flat_map(|rule| &rule.conditions);
        Self {
            layout,
            layout_index,
            file,
            empty,
            time_zone: options.site_time_zone(),
            min_width: needed.map(|column| column.index + 1).max().unwrap_or(0),
            keeps_names: conditions.any(|condition| {
                condition.subject.is_name() && condition.patterns.texts != [FAX_WORD]
            }),
            labels: RowLabels::default(),
        }
    }

    /// Parses a row. Returns `None` if it only announces a call that another row describes.
    pub(crate) fn parse(
        &mut self,
        row: &Row<'_>,
        texts: &mut Texts,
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
        let mut leg = self.blank_leg(row.line);
        let mut cells = CellValues::default();
        for column in &layout.columns {
            self.parse_cell(
                &mut leg,
                &mut cells,
                column,
                &cell_text(row, column),
                &mut texts.strings,
            )?;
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
        if let Some((end, _)) = cells.end.as_mut().filter(|end| end.0 + DST_SHIFT < timestamp.0)
            && layout.columns.iter().any(shares_date)
        {
            *end = *end + crate::scenario::call_logs::DAY;
        }
        (leg.start, leg.utc_offset) = self.to_local_time(timestamp);
        if let Some((start, None)) = cells.start
            && let Some(id_time) = cells.id_time
        {
            leg.implied_utc_offset = dates::utc_offset_of(start, id_time);
        }
        leg.duration =
            cells.call_duration(!layout.has_seconds).map(|duration| duration.min(MAX_DURATION));
        let is_reversed =
            cells.start.or(cells.answer).zip(cells.end).is_some_and(|(start, end)| end.0 < start.0);
        if is_reversed && leg.duration.is_none() {
            let column = layout.columns.iter().find(|column| column.field == CallField::End);
            let message = "this call ends before it starts".to_owned();
            return Err(CellError { index: column.map_or(0, |column| column.index), message });
        }
        if cells.start.or(cells.answer).is_none() {
            leg.start = self.start_before(leg.start, leg.duration.unwrap_or_default());
        }
        leg.has_answer = cells.has_answer();
        leg.is_answered = leg.has_answer.unwrap_or(leg.duration != Some(Span::ZERO));
        if cells.is_event {
            return Ok(None);
        }
        let numbers = leg.parties().map(|number| texts.resolve(number));
        let did = leg.did.map(|number| texts.resolve(number));
        leg.routing = Routing::read(&layout.columns, row, numbers, did, &mut self.labels);
        leg.labels = self.read_labels(row, texts);
        Ok(Some(leg))
    }

    /// Returns a leg with only the labels of `row`, which is invalid but may be one to leave out.
    pub(crate) fn parse_labels(&mut self, row: &Row<'_>, texts: &mut Texts) -> Leg {
        Leg { labels: self.read_labels(row, texts), ..self.blank_leg(row.line) }
    }

    fn read_labels(&mut self, row: &Row<'_>, texts: &mut Texts) -> LabelsId {
        for (position, column) in self.layout.columns.iter().enumerate() {
            let text = row.cell(column.index);
            match column.field {
                CallField::Result => self.labels.add_cell(Subject::Result, position, text),
                CallField::Direction => self.labels.add_cell(Subject::Direction, position, text),
                CallField::DialString => {
                    self.labels.add_cell(Subject::Direction, position, split_dial_string(text).0);
                }
                CallField::Folder => {
                    self.labels.add(Subject::Folder, text.rsplit('/').nth(1).unwrap_or_default());
                }
                CallField::LegDirection => self.labels.add(Subject::LegDirection, text),
                CallField::Internal => self.labels.add(Subject::Internal, text),
                CallField::Kind => self.labels.add(Subject::Kind, text),
                CallField::Application => self.labels.add(Subject::Application, text),
                CallField::Modem => self.labels.add(Subject::Modem, text),
                CallField::Caller | CallField::CallerName => {
                    self.add_name(Subject::CallerName, text);
                }
                CallField::Callee | CallField::CalleeName => {
                    self.add_name(Subject::CalleeName, text);
                }
                CallField::Label => self.add_name(Subject::Name, text),
                _ => {}
            }
        }
        texts.take_row(&mut self.labels)
    }

    fn add_name(&mut self, subject: Subject, text: &str) {
        if self.keeps_names {
            self.labels.add(subject, text);
        } else if mentions_fax(text) {
            self.labels.add(subject, "fax");
        }
    }

    /// Checks that the cells of `row` are where the layout expects them.
    fn check_shape(&self, row: &Row<'_>) -> Result<(), CellError> {
        let count = row.len();
        let width = self.layout.width;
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
            implied_utc_offset: None,
            submitted: None,
            duration: None,
            includes_setup: None,
            has_answer: None,
            is_answered: false,
            says_busy: false,
            status: None,
            unknown_result: None,
            caller: self.empty,
            callee: self.empty,
            did: None,
            final_callee: None,
            direction: None,
            is_direction_inferred: false,
            is_oriented: false,
            own: None,
            remote: None,
            labels: LabelsId::default(),
            rules: [None; 4],
            routing: Routing::default(),
            rule: self.layout.legs,
            is_interpreted: self.layout.format.is_interpreted,
            is_guessed: self.layout.format.is_unknown(),
            is_fax: false,
            is_message: false,
            is_empty: false,
            is_partial: false,
            pages: None,
            total_pages: None,
            job: self.empty,
            modem: self.empty,
            file: self.file,
            layout: self.layout_index,
            line,
        }
    }

    /// Parses the cell `text` of `column` into `leg` or `cells`.
    fn parse_cell(
        &self,
        leg: &mut Leg,
        cells: &mut CellValues,
        column: &Column,
        text: &str,
        interner: &mut StringInterner,
    ) -> Result<(), CellError> {
        let text = if leg.is_interpreted { text.trim_prefix('\'') } else { text };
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
            CallField::End => cells.end = cells.end.or(optional_date()?),
            CallField::Submitted => {
                leg.submitted = optional_date()?.map(|date| self.to_local_time(date).0);
            }
            CallField::Duration => cells.duration = duration()?,
            CallField::TalkTime => cells.talk_time = duration()?,
            CallField::RingTime => cells.ring_time = duration()?,
            CallField::HoldTime => cells.hold_time += duration()?.unwrap_or_default(),
            CallField::TimedFrom => leg.includes_setup = Some(text == "start"),
            CallField::Caller if leg.caller == self.empty => leg.caller = number()?,
            CallField::Callee if leg.callee == self.empty => leg.callee = number()?,
            CallField::LocalNumber if text.is_empty() && leg.own.is_some() => {}
            CallField::LocalNumber => leg.own = Some(number()?),
            CallField::RemoteNumber => leg.remote = Some(number()?),
            CallField::Did => leg.did = intern_if_number(text, interner),
            CallField::FinalCallee => leg.final_callee = intern_if_number(text, interner),
            CallField::DialString => {
                let (_, remote, did) = split_dial_string(text);
                leg.did = intern_if_number(did, interner);
                leg.remote = Some(interner.intern(&values::normalize_phone(remote)));
            }
            // Panasonic can print a row when a call is received (`RC`) and when it is answered.
            CallField::Condition => match text {
                "RC" | "AN" => cells.is_event = true,
                "NA" => {
                    leg.status = Some(CallStatus::NotReached);
                    cells.talk_time = Some(Span::ZERO);
                }
                _ => {}
            },
            CallField::Pages | CallField::TotalPages => parse_pages_cell(leg, column, text)?,
            CallField::CallId | CallField::LinkedId | CallField::RecordId
                if column.has_unix_time =>
            {
                cells.id_time = cells.id_time.or_else(|| dates::unix_time_in_id(text));
            }
            CallField::Job => leg.job = interner.intern(text),
            CallField::Modem => leg.modem = interner.intern(text),
            // The columns are in the order of their fields, so the modem has been read.
            CallField::Server if !text.is_empty() => {
                let name = format!("{}:{}", text.replace(':', "-"), interner.resolve(leg.modem));
                leg.modem = interner.intern(&name);
            }
            CallField::Kind => cells.is_event |= text.is_empty() && leg.rule == LegRule::Untyped,
            CallField::Reason => {
                leg.says_busy = cells.has_answer() != Some(true)
                    && words::split(text).iter().any(|word| word == "busy");
            }
            _ => {}
        }
        Ok(())
    }

    /// Returns the start of a call of which only the end is logged, at the precision of the log.
    fn start_before(&self, end: Date, duration: Span) -> Date {
        if self.layout.has_seconds {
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
        let (date, utc_offset) = Timestamp::parse(text)?.resolve(self.layout.date_rules)?;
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

    fn has_answer(&self) -> Option<bool> {
        if self.has_answer_column {
            Some(self.answer.is_some())
        } else {
            self.talk_time.map(|talk| talk > Span::ZERO)
        }
    }
}

/// Parses Panasonic's dial number. An incoming call has `<I>` or `<INCOMING>` before the caller's
/// number and name, and may have `<D>` and the dialled number before that. An intercom call has `EXT`.
/// Returns a word for the direction, the remote number and the dialled number.
pub(super) fn split_dial_string(text: &str) -> (&'static str, &str, &str) {
    let mut markers = ["<I>", "<INCOMING>", "<incoming>"].into_iter();
    if let Some((before, caller)) = markers.find_map(|marker| text.split_once(marker)) {
        let did = before.strip_prefix("<D>").unwrap_or_default();
        return ("incoming", caller.split_whitespace().next().unwrap_or_default(), did);
    }
    // The remaining rows without a number report events such as an extension's log-in.
    let is_internal = text.contains("EXT") || !text.contains(|c: char| c.is_ascii_digit());
    (if is_internal { "internal" } else { "outgoing" }, text, "")
}

fn intern_if_number(text: &str, interner: &mut StringInterner) -> Option<StringId> {
    let is_number = text.contains(|c: char| c.is_ascii_digit());
    is_number.then(|| interner.intern(&values::normalize_phone(text)))
}

/// Returns the error for an invalid cell. `expected` describes what it should hold, such as "date".
fn invalid_cell(column: &Column, text: &str, expected: &str) -> CellError {
    let field = column.field.name();
    let text = shorten(text);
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
