//! Takes tables of call detail records (CDRs) through the stages from rows to calls.

use std::collections::{BTreeMap, BTreeSet};

use super::leg::{CellError, Leg, LegParser};
use super::{join, routing};
use crate::call_logs::call::{Call, CallOutcome, CallParty, Direction, LogCapabilities};
use crate::call_logs::detection::columns::CallField;
use crate::call_logs::detection::layout::{Column, TableLayout};
use crate::call_logs::detection::sides::{self, CallSides};
use crate::call_logs::error::CallLogError;
use crate::call_logs::input::date_order::DateOrder;
use crate::call_logs::input::dates::{Timestamp, add_seconds, second_of_minute, to_utc};
use crate::call_logs::input::results::CallStatus;
use crate::call_logs::input::rows::Row;
use crate::call_logs::input::values::{CallDirection, is_phone_number};
use crate::call_logs::input::words::shorten;
use crate::call_logs::reading::{
    ColumnUse, DUPLICATE_ROWS, EXTRA_LEGS, FaxRule, INTERNAL_CALLS, INVALID_ROWS, MESSAGES,
    TRAILING_ROWS, TRUNCATED_ROW, UNCLEAR_CALLS, tolerated_count,
};
use crate::call_logs::{CallLog, LogText, ReadOptions, StringId};
use crate::ordering::{CollectByInsertion as _, StableSort as _};
use crate::units::{Date, Span};

/// How many rows without a date may follow the last call as totals or remarks.
const MAX_TRAILING_ROWS: usize = 3;
/// How many unknown results a message names.
const MAX_NAMED_RESULTS: usize = 5;

/// The combined rows of a log's CDR files.
#[derive(Debug, Default)]
pub(crate) struct CdrTable {
    pub(crate) legs: Vec<Leg>,
    layouts: Vec<TableLayout>,
    /// The indices of the files, among those of the log.
    files: Vec<u32>,
}

impl CallLog {
    /// Adds the rows of the log's latest file to `table`, except those for which `is_new` returns
    /// false.
    pub(crate) fn add_table_file(
        &mut self,
        log_text: &LogText,
        table: &mut CdrTable,
        options: &ReadOptions,
        mut is_new: impl FnMut(&str) -> bool,
    ) -> Result<(), CallLogError> {
        let (file, text) = (self.files.len() as u32 - 1, log_text.contents());
        let mut layout = TableLayout::detect(&text, options)
            .map_err(|reason| CallLogError::in_file(&self.files[file as usize], reason))?;
        for column in layout.columns.iter_mut().filter(|it| it.field.is_timestamp()) {
            column.counts_from_1904 = log_text.counts_from_1904();
        }
        let place = |error: &CellError, line: u32, source: &str| {
            let in_line = || layout.splitter.start_column(source, error.index) as u32;
            let (line, column) = log_text.place_of(line, error.index);
            (file, line, column.unwrap_or_else(in_line))
        };
        let mut parser = match LegParser::new(&layout, (file, &text), options, &mut self.interner) {
            Ok(parser) => parser,
            Err((error, line, source)) => {
                let (file, line, column) = place(&error, line, source);
                return Err(self.error_at(file, line, column, &error.message));
            }
        };
        self.note_assumptions(log_text, parser.assumed_first_day);
        let (mut reader, mut row) = (layout.rows(&text), Row::default());
        let (mut rows, mut is_below_heading) = (0, true);
        // Rows without a date since the last call. They are bad unless they end the file.
        let mut undated: Vec<((u32, u32, u32), String)> = Vec::new();
        while reader.read(&mut row) {
            let parsed = parser.parse(&row, &mut self.interner);
            is_below_heading = parsed.is_err() && is_heading(&layout, &row, is_below_heading);
            if is_below_heading {
                continue;
            }
            rows += 1;
            let is_last = reader.position.offset == text.len();
            let is_undated = !row.cell(layout.start_column().index).contains(char::is_numeric);
            match parsed {
                Err(error) if is_undated && !row.has_unclosed_quote => {
                    undated.push((place(&error, row.line, row.source), error.message));
                    continue;
                }
                _ if !is_new(row.source) => self.count_skipped(DUPLICATE_ROWS, 1),
                Ok(Some(leg)) if leg.is_message => self.count_skipped(MESSAGES, 1),
                Ok(Some(leg)) => {
                    table.legs.push(Leg { line: log_text.place_of(leg.line, 0).0, ..leg });
                }
                Ok(None) => self.count_skipped(EXTRA_LEGS, 1),
                Err(_) if is_last && log_text.is_truncated() && row.len() < layout.width => {
                    self.count_skipped(TRUNCATED_ROW, 1);
                }
                Err(error) => {
                    self.skip_bad_row(
                        INVALID_ROWS,
                        place(&error, row.line, row.source),
                        &error.message,
                    );
                }
            }
            for (place, message) in undated.drain(..) {
                self.skip_bad_row(INVALID_ROWS, place, &message);
            }
        }
        if undated.len() <= MAX_TRAILING_ROWS {
            self.count_skipped(TRAILING_ROWS, undated.len() as u32);
            undated.clear();
        }
        for (place, message) in undated {
            self.skip_bad_row(INVALID_ROWS, place, &message);
        }
        self.reading_mut().rows += rows;
        self.describe_layout(&layout);
        table.layouts.push(layout.clone());
        table.files.push(file);
        Ok(())
    }

    /// Notes which sheet of the latest file was read, and which year its dates were given.
    fn note_assumptions(&mut self, log_text: &LogText, assumed_first_day: Option<Date>) {
        let file = self.files.last().cloned().unwrap_or_default();
        let warnings = &mut self.reading_mut().warnings;
        if let Some(sheet) = log_text.chosen_sheet() {
            warnings.push(format!(
                "only the sheet `{}` of {file} was read, because no calls were found in the others",
                shorten(sheet)
            ));
        }
        if let Some(day) = assumed_first_day {
            warnings.push(format!(
                "the dates in {file} have no year, so the first is taken to be {}, which leaves the fewest \
                 calls on weekends; set `year` if that is wrong",
                day.format("%A %Y-%m-%d")
            ));
        }
    }

    /// Records the format of a table and the meaning of its columns.
    fn describe_layout(&mut self, layout: &TableLayout) {
        let name = |index: usize| match layout.header.get(index).filter(|it| !it.is_empty()) {
            Some(heading) => format!("{} {}", index + 1, shorten(heading)),
            None => (index + 1).to_string(),
        };
        let describe = |column: &Column| {
            let unit = column.unit.description().filter(|_| column.field.is_duration());
            let detail = unit.or(column.digit_order.map(DateOrder::description));
            let indices = [Some(column.index), column.time_index, column.meridiem_index];
            let names: Vec<_> = indices.into_iter().flatten().map(name).collect();
            let detail = detail.map(|detail| format!(" ({detail})"));
            ColumnUse {
                column: names.join(" + "),
                meaning: column.field.name().to_owned() + &detail.unwrap_or_default(),
            }
        };
        let mut columns = layout.columns.clone();
        columns.stable_sort_by_key(|column| column.index);
        let uses: Vec<_> = columns.iter().map(describe).collect();
        let layouts = &mut self.reading_mut().layouts;
        if !layouts.contains(&uses) {
            layouts.push(uses);
        }
    }

    /// Joins the legs of `table` into calls and adds these. `has_hylafax_rows` tells whether the
    /// log also contains HylaFAX calls.
    pub(crate) fn add_table(
        &mut self,
        table: &mut CdrTable,
        options: &ReadOptions,
        has_hylafax_rows: bool,
    ) -> Result<(), CallLogError> {
        table.unify_utc_offsets();
        let leg_count = table.legs.len();
        let has_seconds = table.has_seconds();
        routing::mark_trunks(&mut table.legs);
        let names_callee_channels = routing::names_callee_channels(&table.legs);
        join::join_legs(&mut table.legs, has_seconds, &self.interner);
        // A fax application on the PBX may send through a device that is named like an extension.
        for call in table.legs.iter_mut().filter(|it| it.routing.stays_in_pbx && !it.is_fax) {
            call.direction =
                call.direction.or(names_callee_channels.then_some(CallDirection::Internal));
        }
        table.mark_failures();
        self.count_skipped(EXTRA_LEGS, (leg_count - table.legs.len()) as u32);
        let capabilities = table.capabilities();
        self.capabilities =
            if has_hylafax_rows { self.capabilities.intersect(capabilities) } else { capabilities };
        let classes = sides::classify(&table.legs, &self.interner, &options.fax_numbers)
            .map_err(|reason| CallLogError::in_file(&self.files.join(", "), reason))?;
        let reading = self.reading_mut();
        (reading.directions, reading.fax_rule) = (classes.directions, Some(classes.fax_rule));
        // A call that never connected cannot have transferred pages. If such a call has a page
        // count, the pages column must hold each fax's total instead of the pages transferred.
        let pages_are_totals = table.legs.iter().any(|it| it.pages > Some(0) && !it.is_answered);
        let mut voice_calls = Vec::new();
        for (leg, sides) in table.legs.iter().zip(&classes.sides) {
            match sides {
                None => self.count_skipped(INTERNAL_CALLS, 1),
                Some(sides) if !sides.is_fax => {
                    voice_calls.push(to_call(leg, *sides, pages_are_totals));
                }
                Some(CallSides { direction: None, .. }) => {
                    let message = "cannot tell which end of this call is your site";
                    self.skip_bad_row(UNCLEAR_CALLS, (leg.file, leg.line, 1), message);
                }
                Some(sides) => self.calls.push(to_call(leg, *sides, pages_are_totals)),
            }
        }
        self.reading_mut().voice_calls = voice_calls;
        for layout in &table.layouts {
            if !self.formats.iter().any(|name| name == layout.format.name) {
                self.formats.push(layout.format.name.to_owned());
            }
            for (field, name) in CallField::ALL {
                let is_listed = field < CallField::Label && layout.has(field);
                if is_listed && !self.fields.contains(&name) {
                    self.fields.push(name);
                }
            }
        }
        let is_fax = |sides: &Option<CallSides>| sides.is_some_and(|it| it.is_fax);
        let fax_calls = table.legs.iter().zip(&classes.sides).filter(|it| is_fax(it.1));
        let fax_calls: Vec<_> = fax_calls.map(|it| it.0).collect();
        self.check_directions(&table.legs, &classes.sides)?;
        self.check_results(&fax_calls)?;
        self.check_durations(&fax_calls, &table.layouts)?;
        self.warn_of_doubtful_classes(fax_calls.len(), &table.layouts);
        Ok(())
    }

    /// Names the results of `calls` that are not known. Returns an error if they decide the outcome
    /// of too many calls.
    fn check_results(&mut self, calls: &[&Leg]) -> Result<(), CallLogError> {
        let mut counts: BTreeMap<StringId, usize> = BTreeMap::new();
        let mut first = None;
        for call in calls {
            let Some(result) = call.unknown_result else { continue };
            *counts.entry(result).or_default() += 1;
            first = first.or(Some((call.file, call.line)));
        }
        let Some((file, line)) = first else { return Ok(()) };
        let mut counts: Vec<_> = counts.into_iter().collect();
        counts.stable_sort_by_key(|(_, count)| usize::MAX - count);
        let quote = |result: StringId| shorten(self.resolve(result));
        let named = counts
            .iter()
            .take(MAX_NAMED_RESULTS)
            .map(|(it, count)| format!("`{}` ({count})", quote(*it)));
        let list = named.collect::<Vec<_>>().join(", ")
            + if counts.len() > MAX_NAMED_RESULTS { " and others" } else { "" };
        let advice = "give their meaning with `results`, as WORD=completed, WORD=busy, WORD=no-answer or WORD=failed";
        let has_empty = counts.iter().any(|it| self.resolve(it.0).is_empty());
        let advice =
            advice.to_owned() + if has_empty { ", without WORD for an empty cell" } else { "" };
        let answered =
            calls.iter().filter(|it| it.is_answered && it.unknown_result.is_some()).count();
        if answered > tolerated_count(calls.len()) {
            let message = format!(
                "cannot tell whether {answered} of {} calls succeeded, because these results are unknown: {list}; {advice}",
                calls.len()
            );
            return Err(self.error_at(file, line, 1, &message));
        }
        let warning = format!(
            "unknown results count as failures: {list}, first in {}:{line}; {advice}",
            self.files[file as usize]
        );
        self.reading_mut().warnings.push(warning);
        Ok(())
    }

    /// Lists the site's numbers that have fax calls in `table`, busiest first.
    pub(crate) fn list_fax_numbers(&mut self, table: &CdrTable) {
        let mut counts: BTreeMap<StringId, usize> = BTreeMap::new();
        for call in self.calls.iter().filter(|it| table.files.binary_search(&it.file).is_ok()) {
            *counts.entry(call.near.name).or_default() += 1;
        }
        counts.retain(|number, _| !self.resolve(*number).is_empty());
        let named =
            counts.into_iter().map(|(number, count)| (shorten(self.resolve(number)), count));
        self.fax_numbers = named.collect();
        self.fax_numbers.stable_sort_by_key(|(_, count)| usize::MAX - count);
    }

    /// Explains why a log with tables has no fax calls.
    pub(crate) fn describe_empty_table(&self) -> &'static str {
        match self.reading.fax_rule {
            None => "this table contains no calls; use one that does",
            Some(_)
                if self.reading.voice_calls.is_empty()
                    && self.skipped_rows.contains_key(INTERNAL_CALLS) =>
            {
                "all calls in this log are internal, so none needs a line; if some of its short numbers are outside the site, list your own in `fax-numbers`"
            }
            Some(FaxRule::Numbers) => {
                "no call of the numbers in `fax-numbers` leaves or enters the site; list the numbers that use the trunk"
            }
            Some(_) => {
                "no call seems to be a fax that leaves or enters the site; list your fax numbers in `fax-numbers`"
            }
        }
    }
}

/// Returns whether `row`, which is not a call, is a repeated header, a rule, or a row of text below
/// one of these, such as Cisco's column types.
fn is_heading(layout: &TableLayout, row: &Row<'_>, is_below_heading: bool) -> bool {
    let is_header =
        !layout.header.is_empty() && layout.header.iter().zip(row.cells()).all(|(a, b)| a == b);
    let has_call_data = layout.columns.iter().any(|column| {
        let cell = row.cell(column.index);
        column.field.is_duration() && column.unit.parse(cell).is_some()
            || column.field.is_party() && is_phone_number(cell) && !cell.starts_with("VARCHAR")
    });
    let start = row.cell(layout.start_column().index);
    let has_start = start.starts_with(char::is_numeric) || Timestamp::parse(start).is_some();
    let is_text = !has_call_data && !has_start && !row.has_unclosed_quote;
    is_header || !row.source.contains(char::is_alphanumeric) || is_below_heading && is_text
}

fn to_call(leg: &Leg, sides: CallSides, pages_are_totals: bool) -> Call {
    let outcome = leg.outcome();
    let total_pages = leg.total_pages.or(leg.pages.filter(|_| pages_are_totals));
    let pages = leg.pages.filter(|_| !pages_are_totals);
    Call {
        start: leg.start,
        submitted: leg.submitted,
        duration: leg.duration,
        // Only a voice call can lack a direction, which does not matter for its load.
        direction: sides.direction.unwrap_or(Direction::Outgoing),
        outcome,
        pages: pages.or(total_pages.filter(|_| outcome == CallOutcome::Completed)).unwrap_or(0),
        total_pages: total_pages.filter(|pages| *pages > 0),
        modem: leg.modem,
        job: leg.job,
        near: CallParty { name: sides.near, column: 1 },
        far: CallParty { name: sides.far, column: 1 },
        file: leg.file,
        line: leg.line,
    }
}

impl CdrTable {
    pub(crate) fn has_files(&self) -> bool {
        !self.files.is_empty()
    }

    fn has_seconds(&self) -> bool {
        self.legs.iter().any(|leg| second_of_minute(leg.start) > 0)
    }

    /// Marks the calls without a result that transferred nothing as failed, if other calls have
    /// page counts.
    fn mark_failures(&mut self) {
        let has_pages = |call: &Leg| call.pages.max(call.total_pages) > Some(0);
        let files_where = |is_shown: &dyn Fn(&Leg) -> bool| -> BTreeSet<u32> {
            self.legs.iter().filter(|it| is_shown(it)).map(|it| it.file).collect_by_insertion()
        };
        let (paged, timed) = (files_where(&has_pages), files_where(&|it| it.duration.is_some()));
        let counts_sent = files_where(&|it| it.pages > Some(0));
        for call in self.legs.iter_mut().filter(|it| it.status.is_none() && !it.is_interpreted) {
            let is_empty = paged.contains(&call.file)
                && !has_pages(call)
                && timed.contains(&call.file)
                && call.duration.is_none();
            let is_short = counts_sent.contains(&call.file)
                && call.pages.is_some_and(|sent| sent < call.total_pages.unwrap_or(0).max(1));
            if is_empty || is_short {
                call.status = Some(CallStatus::Failed);
                call.is_answered &= call.duration > Some(Span::ZERO) || call.pages > Some(0);
            }
        }
    }

    /// Returns the information that all the tables provide.
    fn capabilities(&self) -> LogCapabilities {
        let has = |fields: &[CallField]| {
            self.layouts.iter().all(|layout| fields.iter().any(|field| layout.has(*field)))
        };
        // Whether any answered call (for `true`) or any unanswered call (for `false`) has a
        // duration.
        let has_durations = |is_answered: bool| {
            let calls = self.legs.iter().filter(move |call| call.is_answered == is_answered);
            calls.filter_map(|call| call.duration).any(|duration| duration > Span::ZERO)
        };
        // Decide whether durations include the call setup (dialling and ringing). They do if the
        // table has an answer or talk time in addition to the start time. Without those columns, it
        // may time its calls from the answer, unless unanswered calls have a duration too.
        let includes_setup = has(&[CallField::Start])
            && (has(&[CallField::Answer, CallField::TalkTime]) || has_durations(false));
        let stated_setup = |direction: Direction| {
            let is_in_direction =
                |it: &&Leg| it.direction == Some(CallDirection::External(direction));
            self.legs.iter().find(is_in_direction).or(self.legs.first())?.includes_setup
        };
        LogCapabilities {
            has_seconds: self.has_seconds(),
            has_durations: has_durations(true) || has_durations(false),
            has_pages: has(&[CallField::Pages, CallField::TotalPages]),
            has_failures: has(&[CallField::Answer, CallField::TalkTime, CallField::Result])
                || self.legs.iter().any(|call| call.outcome() != CallOutcome::Completed),
            includes_dialling: stated_setup(Direction::Outgoing).unwrap_or(includes_setup),
            includes_ringing: stated_setup(Direction::Incoming).unwrap_or(
                includes_setup || has(&[CallField::RingTime]) && has(&[CallField::TalkTime]),
            ),
            has_submissions: has(&[CallField::Submitted]),
            is_utc: self.legs.iter().all(|call| call.utc_offset == Some(0)),
        }
    }

    /// Converts all start times to the most common UTC offset. Leaves them unchanged if the offset
    /// changes only a few times over the log: such changes are due to daylight saving time, so the
    /// times are already local.
    fn unify_utc_offsets(&mut self) {
        let offsets: BTreeSet<_> =
            self.legs.iter().filter_map(|leg| leg.utc_offset).collect_by_insertion();
        if offsets.len() < 2 {
            return;
        }
        let count =
            |offset: i32| self.legs.iter().filter(|leg| leg.utc_offset == Some(offset)).count();
        let most_common = *offsets
            .iter()
            .max_by_key(|offset| count(**offset))
            .expect("there are at least two offsets");
        let with_offset = self.legs.iter().filter(|leg| leg.utc_offset.is_some());
        let mut by_time: Vec<_> =
            with_offset.map(|leg| (to_utc(leg.start, leg.utc_offset), leg.utc_offset)).collect();
        by_time.sort_unstable();
        let changes = by_time.windows(2).filter(|pair| pair[0].1 != pair[1].1).count() as u64;
        let days = by_time[by_time.len() - 1].0.since(by_time[0].0).as_nanos()
            / Span::from_secs(86_400).as_nanos();
        // Daylight saving time changes the offset about twice a year, so less than once in 150
        // days.
        if changes <= 1 + days / 150 {
            return;
        }
        for leg in self.legs.iter_mut().filter(|leg| leg.utc_offset != Some(most_common)) {
            if let Some(offset) = leg.utc_offset {
                leg.start = add_seconds(leg.start, most_common - offset);
            }
        }
    }
}
