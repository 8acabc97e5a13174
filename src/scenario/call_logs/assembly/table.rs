//! Collects the rows of tables of call detail records (CDRs), and adds the finished calls to a log.

use super::encoding::EncodingCheck;
use super::labels::Texts;
use super::leg::{Leg, LegParser};
use super::matcher::Matcher;
use crate::base::ordering::{CompactMap, CompactSet, StableSort as _};
use crate::base::units::Span;
use crate::scenario::call_logs::call::{Call, CallOutcome, CallParty, Direction, LogCapabilities};
use crate::scenario::call_logs::detection::layout::TableLayout;
use crate::scenario::call_logs::input::date_order::DateOrder;
use crate::scenario::call_logs::input::dates::{Timestamp, add_seconds, second_of_minute, to_utc};
use crate::scenario::call_logs::input::rows::Row;
use crate::scenario::call_logs::input::values::{CallDirection, INCOMING, is_phone_number};
use crate::scenario::call_logs::input::words::shorten;
use crate::scenario::call_logs::interner::StringInterner;
use crate::scenario::call_logs::mapping::column::Column;
use crate::scenario::call_logs::mapping::field::CallField;
use crate::scenario::call_logs::mapping::rule::{Aspect, Origin, Rule, Rules, Subject};
use crate::scenario::call_logs::reading::{
    ColumnUse, DUPLICATE_ROWS, EXTRA_LEGS, IGNORED_ROWS, INTERNAL_CALLS, INVALID_ROWS, MESSAGES,
    TRAILING_ROWS, TRUNCATED_ROW, UNCLEAR_CALLS, tolerated_count,
};
use crate::scenario::call_logs::{CallLog, CallLogError, LogText, ReadOptions, SeenRows, StringId};

/// How many rows without a date may follow the last call as totals or remarks.
const MAX_TRAILING_ROWS: usize = 3;
/// How many unknown results a message names.
const MAX_NAMED_RESULTS: usize = 5;

/// The combined rows of a log's CDR files.
pub(crate) struct CdrTable {
    pub(crate) legs: Vec<Leg>,
    /// The layout of each file.
    pub(crate) layouts: Vec<TableLayout>,
    pub(crate) texts: Texts,
}

/// A file that holds a table.
pub(crate) struct TableFile {
    /// Its index among the files of the log.
    pub(crate) index: u32,
    pub(crate) text: LogText,
}

impl TableFile {
    /// Returns the file, the line and the column of the cell with `index` in `row`.
    pub(crate) fn place(
        &self,
        layout: &TableLayout,
        row: &Row<'_>,
        index: usize,
    ) -> (u32, u32, u32) {
        let (line, column) = self.text.place_of(row.line, index);
        (
            self.index,
            line,
            column.unwrap_or_else(|| layout.splitter.start_column(row.source, index) as u32),
        )
    }
}

impl CallLog {
    /// Adds the new rows of `file`, whose layout has the index `layout_index`, to `table`.
    pub(crate) fn add_rows(
        &mut self,
        table: &mut CdrTable,
        layout_index: usize,
        file: &TableFile,
        (rules, options): (&Rules, &ReadOptions),
        seen: &mut SeenRows,
    ) -> Result<(), CallLogError> {
        let layout = &table.layouts[layout_index];
        let log_text = &file.text;
        let text = file.text.contents();
        let name = self.files[file.index as usize].clone();
        let encoding_check = EncodingCheck::new(file, &name, layout, rules);
        if let Some(check) = &encoding_check {
            check.check_header()?;
        }
        table.texts.start_file(&name, layout.table);
        if let Some(sheet) = log_text.chosen_sheet().map(shorten) {
            let note = format!(
                "only the sheet `{sheet}` of {name} was read, because the others are hidden or have no calls"
            );
            self.reading_mut().warnings.push(note);
        }
        let mut parser = LegParser::new(
            layout,
            (layout_index as u32, file.index),
            rules,
            options,
            table.texts.empty,
        );
        // These rules need no cell that could be invalid.
        let mut exclusions = rules[Aspect::Exclusion].clone();
        exclusions.retain(|rule| rule.tests(Subject::Result) || rule.tests(Subject::Kind));
        let mut reader = layout.rows(text);
        let mut row = Row::default();
        let mut rows = 0;
        let mut is_below_heading = true;
        // Rows without a date since the last call. They are bad unless they end the file.
        let mut undated: Vec<((u32, u32, u32), String)> = Vec::new();
        while reader.read(&mut row) {
            let mut parsed = parser.parse(&row, &mut table.texts);
            // A fax that is still in the queue has no times yet.
            if parsed.is_err() && !exclusions.is_empty() {
                let leg = parser.parse_labels(&row, &mut table.texts);
                if Matcher::new(&exclusions, &table.texts).find(&leg).is_some() {
                    parsed = Ok(Some(leg));
                }
            }
            is_below_heading = parsed.is_err() && is_heading(layout, &row, is_below_heading);
            if is_below_heading {
                continue;
            }
            rows += 1;
            let is_last = reader.position.offset == text.len();
            let is_undated = !row.cell(layout.start_column().index).contains(char::is_numeric);
            let is_cut_off = is_last && log_text.is_truncated() && row.len() < layout.width;
            let may_be_call = parsed.is_ok() || !is_undated && !is_cut_off;
            if may_be_call && let Some(check) = &encoding_check {
                check.check_row(&row)?;
            }
            match parsed {
                Err(error) if is_undated && !row.has_unclosed_quote => {
                    undated.push((file.place(layout, &row, error.index), error.message));
                    continue;
                }
                _ if !seen.is_new(file.index, row.source) => self.count_skipped(DUPLICATE_ROWS, 1),
                Ok(Some(leg)) if leg.is_message => self.count_skipped(MESSAGES, 1),
                Ok(Some(leg)) => {
                    table.legs.push(Leg { line: log_text.place_of(leg.line, 0).0, ..leg });
                }
                Ok(None) => self.count_skipped(EXTRA_LEGS, 1),
                Err(_) if is_cut_off => {
                    self.count_skipped(TRUNCATED_ROW, 1);
                }
                Err(error) => {
                    self.skip_bad_row(
                        INVALID_ROWS,
                        file.place(layout, &row, error.index),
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
        self.describe_layout(layout);
        Ok(())
    }

    /// Removes the legs that `rules` leave out.
    pub(crate) fn remove_ignored(&mut self, table: &mut CdrTable, rules: &mut [Rule]) {
        let mut matches = table.match_all(rules).into_iter();
        table.legs.retain(|_| {
            let Some(index) = matches.next().flatten() else { return true };
            rules[index].calls += 1;
            self.count_skipped(IGNORED_ROWS, 1);
            false
        });
    }

    /// Removes the legs that have an unknown word for their direction, and too few numbers to do without it.
    pub(crate) fn remove_unknown_directions(&mut self, table: &mut CdrTable) {
        table.legs.retain(|leg| {
let is_unknown = leg.direction.is_none() && !table.layouts[leg.layout as usize].has_both_parties();
let Some(word) = table.texts.first(leg.labels, Subject::Direction).filter(|_| is_unknown) else { return true };
let word = shorten(table.texts.resolve(word));
let message = format!(
                "the direction `{word}` is not known; give its meaning with `results`, as {word}=incoming or \
                 {word}=outgoing"
            );
self.skip_bad_row(INVALID_ROWS, (leg.file, leg.line, 1), &message);
false });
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

    /// Adds the calls of `table`, which `rules` have classified.
    pub(crate) fn add_calls(
        &mut self,
        table: &CdrTable,
        rules: &Rules,
    ) -> Result<(), CallLogError> {
        if table.legs.is_empty() {
            return Ok(());
        }
        let capabilities = table.capabilities();
        self.capabilities = if self.calls.is_empty() {
            capabilities
        } else {
            self.capabilities.intersect(capabilities)
        };
        let mut voice_calls = Vec::new();
        for leg in &table.legs {
            let mut call = to_call(leg, table.layout_of(leg));
            // Asterisk's start extension is not a remote number.
            if self.resolve(call.far.name) == "s" {
                call.far.name = table.texts.empty;
            }
            match leg.direction {
                Some(CallDirection::Internal) => self.count_skipped(INTERNAL_CALLS, 1),
                _ if !leg.is_fax => voice_calls.push(call),
                Some(_) => self.calls.push(call),
                None => {
                    let message = "cannot tell which end of this call is your site";
                    self.skip_bad_row(UNCLEAR_CALLS, (leg.file, leg.line, 1), message);
                }
            }
        }
        self.reading_mut().voice_calls = voice_calls;
        for layout in &table.layouts {
            if !self.formats.iter().any(|name| name == layout.format.name) {
                self.formats.push(layout.format.name.to_owned());
            }
            for (name, field) in CallField::NAMES {
                let is_listed = field < CallField::Label && layout.has(field);
                if is_listed && !self.fields.contains(&name) {
                    self.fields.push(name);
                }
            }
        }
        let fax_calls: Vec<_> = table.legs.iter().filter(|call| call.is_fax).collect();
        self.check_directions(table, rules)?;
        self.check_results(&fax_calls)?;
        self.check_durations(&fax_calls, &table.layouts)?;
        self.warn_of_doubtful_classes(fax_calls.len(), &table.layouts, rules);
        Ok(())
    }

    /// Names the results of `calls` that are not known. Returns an error if they decide the outcome
    /// of too many calls.
    fn check_results(&mut self, calls: &[&Leg]) -> Result<(), CallLogError> {
        let mut counts: CompactMap<StringId, usize> = CompactMap::new();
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

    /// Lists the site's numbers that have fax calls in `files`, busiest first.
    pub(crate) fn list_fax_numbers(&mut self, files: &[u32]) {
        let mut counts: CompactMap<StringId, usize> = CompactMap::new();
        for call in self.calls.iter().filter(|call| files.binary_search(&call.file).is_ok()) {
            *counts.entry(call.near.name).or_default() += 1;
        }
        counts.retain(|number, _| !matches!(self.resolve(*number), "" | "s"));
        let named =
            counts.into_iter().map(|(number, count)| (shorten(self.resolve(number)), count));
        self.fax_numbers = named.collect();
        self.fax_numbers.stable_sort_by_key(|(_, count)| usize::MAX - count);
    }

    /// Explains why a log with tables has no fax calls.
    pub(crate) fn describe_empty_table(&self, rules: &Rules) -> &'static str {
        let has_voice_calls = !self.reading.voice_calls.is_empty();
        if !has_voice_calls && self.skipped_rows.contains_key(INTERNAL_CALLS) {
            "all calls in this log are internal, so none needs a line; if some of its short numbers are outside the site, list your own in `fax-numbers`"
        } else if !has_voice_calls && self.skipped_rows.contains_key(IGNORED_ROWS) {
            "every call in this log is unfinished, or is ignored by a rule of the mapping"
        } else if !has_voice_calls {
            "this table contains no calls; use one that does"
        } else if rules[Aspect::Direction]
            .iter()
            .any(|rule| rule.tests(Subject::File) && rule.calls == 0)
        {
            "the mapping gives directions by `file`, but names other files; use a pattern there, such as \"inbox*\""
        } else if rules.calls(Aspect::Kind, &[Origin::FaxNumbers]) > 0 {
            "no call of the numbers in `fax-numbers` leaves or enters the site; list the numbers that use the trunk"
        } else {
            "no call seems to be a fax that leaves or enters the site; list your fax numbers in `fax-numbers`"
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

fn to_call(leg: &Leg, layout: &TableLayout) -> Call {
    let pages_are_totals = layout.columns.iter().any(|column| column.is_total);
    let outcome = leg.outcome();
    let total_pages = leg.total_pages.or(leg.pages.filter(|_| pages_are_totals));
    let pages = leg.pages.filter(|_| !pages_are_totals);
    Call {
        start: leg.start,
        submitted: leg.submitted,
        duration: leg.duration,
        // Only a voice call can lack a direction, which does not matter for its load.
        direction: if leg.direction == Some(INCOMING) {
            Direction::Incoming
        } else {
            Direction::Outgoing
        },
        outcome,
        pages: pages.or(total_pages.filter(|_| outcome == CallOutcome::Completed)).unwrap_or(0),
        total_pages: total_pages.filter(|pages| *pages > 0),
        modem: leg.modem,
        job: leg.job,
        near: CallParty { name: leg.near(), column: 1 },
        far: CallParty { name: leg.far(), column: 1 },
        file: leg.file,
        line: leg.line,
    }
}

impl CdrTable {
    pub(crate) fn new(layouts: Vec<TableLayout>, strings: StringInterner) -> Self {
        Self { legs: Vec::new(), layouts, texts: Texts::new(strings) }
    }

    pub(crate) fn layout_of(&self, leg: &Leg) -> &TableLayout {
        &self.layouts[leg.layout as usize]
    }

    fn has_seconds(&self) -> bool {
        self.legs.iter().any(|leg| second_of_minute(leg.start) > 0)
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
            // A list of received faxes needs none.
            has_submissions: self.layouts.iter().any(|layout| layout.has(CallField::Submitted))
                && self.legs.iter().all(|call| {
                    call.direction == Some(INCOMING)
                        || self.layout_of(call).has(CallField::Submitted)
                }),
            is_utc: self.legs.iter().all(|call| call.utc_offset == Some(0)),
        }
    }

    /// Converts all start times to the most common UTC offset. Leaves them unchanged if the offset
    /// changes only a few times over the log: such changes are due to daylight saving time, so the
    /// times are already local.
    pub(crate) fn unify_utc_offsets(&mut self) {
        let offsets: CompactSet<_> = self.legs.iter().filter_map(|leg| leg.utc_offset).collect();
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
