//! Reads the call logs of fax servers and telephone systems, and converts every format to [`Call`]
//! values. Does not depend on scenarios. "The site" is the organisation that keeps the log.
//!
//! - `call` defines calls, `interner` stores their strings, `options` holds the user's options, and
//!   `error` reports invalid logs.
//! - `text` decompresses and decodes files, and `workbook` and `json` convert other forms to text.
//! - `hylafax` parses HylaFAX's `xferfaxlog`, and `sessions` joins the rows of one call.
//! - Any other log is a table of call detail records (CDRs), which `table` takes through these
//!   stages:
//!   1. Rows: `rows` and `fixed_width` split lines into cells. `layout` finds the meaning of the
//!      columns, from the known `formats` or else by guessing (`columns`, `guess`).
//!   2. Legs: `leg` parses each row, with the help of `dates`, `date_order`, `duration_unit`, `values`,
//!      `results`, `routing` and `words`.
//!   3. Calls: `join` merges the legs of a call. `sides` determines which party is the site, and
//!      which calls are faxes. `doubts` checks that the outcome is plausible.
//! - `outliers` removes calls that cannot be real, `reading` accounts for every row, and `export`
//!   writes the calls as CSV.
//! - `start_windows` narrows down start times that have no seconds, `faxes` groups calls into
//!   faxes, and `servers` assigns calls to servers.
//!
//! Several files, such as rotated logs or the logs of several servers, are read as one log. Rows
//! may be in any order.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::{Path, PathBuf};
use std::sync::Arc;

mod assembly;
mod call;
mod detection;
mod error;
mod export;
mod input;
mod interner;
mod mapping;
mod options;
mod reading;
#[cfg(test)]
mod tests;

pub(crate) use assembly::faxes::LoggedFax;
pub(crate) use assembly::servers::LogServers;
pub use call::Direction;
pub(crate) use call::{Call, CallOutcome, CallParty, LogCapabilities};
pub(crate) use error::CallLogError;
pub(crate) use input::dates::ParsedDate;
pub(crate) use input::rows::field_start_column;
pub(crate) use input::text::{LogText, MAX_LINE_BYTES, decode_utf16};
pub(crate) use input::values::{is_phone_number, parse_duration};
pub(crate) use interner::StringId;
pub(crate) use options::ReadOptions;
pub(crate) use reading::{FaxRule, Reading};

use assembly::sessions;
use assembly::table::CdrTable;
use input::hylafax::Row as HylafaxRow;
use input::{hylafax, values};
use interner::StringInterner;
use reading::{DUPLICATE_ROWS, INVALID_ROWS, TRUNCATED_ROW};

use crate::ordering::StableSort as _;
use crate::units::{Date, Span};

const DAY: Span = Span::from_secs(86_400);
/// How many lines at the start of a file are checked for a HylaFAX row.
const DETECTION_LINES: usize = 20;

/// The call details that a HylaFAX log records. The duration in a `SEND` row starts at dialling,
/// and that in a `RECV` row at the answer.
const HYLAFAX_CAPABILITIES: LogCapabilities = LogCapabilities {
    has_seconds: false,
    has_durations: true,
    has_pages: true,
    has_failures: true,
    includes_dialling: true,
    includes_ringing: false,
    has_submissions: false,
    is_utc: false,
};

/// A parsed call log.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct CallLog {
    /// The names of the log's files, for error messages.
    files: Vec<String>,
    /// Fax calls, in chronological order.
    pub(crate) calls: Vec<Call>,
    /// The start and duration of each call that is not a fax.
    pub(crate) other_calls: Vec<(Date, Span)>,
    pub(crate) capabilities: LogCapabilities,
    /// Names of the log formats that were recognised.
    pub(crate) formats: Vec<String>,
    /// Names of the fields that were recognised, such as `duration` and `pages`.
    pub(crate) fields: Vec<&'static str>,
    /// The site's fax numbers as found in CDR tables, each with its call count, busiest first.
    pub(crate) fax_numbers: Vec<(String, usize)>,
    interner: StringInterner,
    sessions: sessions::Sessions,
    /// Timestamps of HylaFAX rows that are not send or receive attempts.
    other_row_dates: Vec<Date>,
    /// The number of skipped rows for each reason.
    skipped_rows: BTreeMap<&'static str, u32>,
    /// The account of the rows. Copies of the log share it.
    pub(crate) reading: Arc<Reading>,
}

impl CallLog {
    fn new() -> Self {
        Self {
            files: Vec::new(),
            calls: Vec::new(),
            other_calls: Vec::new(),
            capabilities: HYLAFAX_CAPABILITIES,
            formats: Vec::new(),
            fields: Vec::new(),
            fax_numbers: Vec::new(),
            interner: StringInterner::default(),
            sessions: sessions::Sessions::default(),
            other_row_dates: Vec::new(),
            skipped_rows: BTreeMap::new(),
            reading: Arc::default(),
        }
    }

    /// Reads the files at `paths` as one log.
    pub(crate) fn open(paths: &[PathBuf], options: &ReadOptions) -> Result<Self, CallLogError> {
        Self::read(paths, options, &LogText::open)
    }

    /// Reads one log from the texts that `load` returns for `paths`.
    fn read(
        paths: &[PathBuf],
        options: &ReadOptions,
        load: &dyn Fn(&Path) -> Result<LogText, String>,
    ) -> Result<Self, CallLogError> {
        let (mut log, mut hylafax_state, mut table) =
            (Self::new(), HylafaxState::default(), CdrTable::default());
        let mut earlier_hashes = HashSet::new();
        for path in paths {
            let text =
                load(path).map_err(|reason| CallLogError::Unreadable(path.clone(), reason))?;
            let mut line_hashes = HashSet::new();
            // Rotated files may overlap, so a line is not new if an earlier file has it.
            let is_new = |line: &str| {
                if paths.len() == 1 {
                    return true;
                }
                let mut hash = DefaultHasher::new();
                line.hash(&mut hash);
                line_hashes.insert(hash.finish());
                !earlier_hashes.contains(&hash.finish())
            };
            // A log that was just rotated is empty.
            if text.lines().next().is_none() {
                continue;
            }
            log.files.push(path.to_string_lossy().into_owned());
            if options.columns.is_empty() && is_hylafax_log(&text) {
                log.add_hylafax_file(&text, &mut hylafax_state, is_new);
            } else {
                log.add_table_file(&text, &mut table, options, is_new)?;
            }
            earlier_hashes.extend(line_hashes);
        }
        if log.files.is_empty() {
            let names =
                paths.iter().map(|path| path.to_string_lossy()).collect::<Vec<_>>().join(", ");
            return Err(CallLogError::in_file(
                &names,
                "the log is empty; use a log that contains calls".to_owned(),
            ));
        }
        log.finish(hylafax_state, table, options)
    }

    /// Builds a log from calls observed in a simulation, given in any order.
    pub(crate) fn from_observed(
        calls: impl Iterator<Item = ObservedCall>,
        capabilities: LogCapabilities,
    ) -> Self {
        let mut log = Self { capabilities, files: vec![String::new()], ..Self::new() };
        let unknown_party = CallParty { name: log.interner.intern(""), column: 1 };
        let calls = calls.map(|observed| Call {
            start: observed.start,
            submitted: observed.submitted,
            duration: observed.duration,
            direction: observed.direction,
            outcome: observed.outcome,
            pages: observed.pages,
            total_pages: None,
            modem: log.interner.intern(&format!(
                "line {} of {}",
                observed.server_and_line.1, observed.server_and_line.0
            )),
            job: log.interner.intern(&observed.job.to_string()),
            near: unknown_party,
            far: unknown_party,
            file: 0,
            line: 0,
        });
        log.calls = calls.collect();
        log.calls.stable_sort_by_key(|call| call.start);
        log
    }

    /// Returns a copy of the log with its calls replaced. `calls` must be in chronological order.
    pub(crate) fn with_calls(&self, calls: Vec<Call>, other_calls: Vec<(Date, Span)>) -> Self {
        Self { calls, other_calls, ..self.clone() }
    }

    fn reading_mut(&mut self) -> &mut Reading {
        Arc::make_mut(&mut self.reading)
    }

    fn count_skipped(&mut self, reason: &'static str, count: u32) {
        if count > 0 {
            *self.skipped_rows.entry(reason).or_default() += count;
        }
    }

    /// Adds the rows of a HylaFAX file for which `is_new` returns true.
    fn add_hylafax_file(
        &mut self,
        text: &LogText,
        state: &mut HylafaxState,
        mut is_new: impl FnMut(&str) -> bool,
    ) {
        let file = self.files.len() as u32 - 1;
        let (rows, counted_before) = (text.lines().count() as u32, self.calls_and_skipped_rows());
        let mut lines = text.lines().peekable();
        while let Some((line, content)) = lines.next() {
            let skip_reason = match HylafaxRow::parse(&content) {
                _ if !is_new(&content) => DUPLICATE_ROWS,
                Ok(HylafaxRow::Submitted(job, date)) => {
                    state.submitted.entry(self.interner.intern(job)).or_default().extend(date);
                    self.other_row_dates.extend(date);
                    continue;
                }
                Ok(HylafaxRow::Call(call)) => {
                    self.other_row_dates.extend(call.start);
                    if self.sessions.add_incoming_call(&call, file) {
                        continue;
                    }
                    "CALL"
                }
                Ok(HylafaxRow::Other(kind, date)) => {
                    self.other_row_dates.extend(date);
                    kind
                }
                Ok(HylafaxRow::Attempt(row)) => {
                    state.has_date.push(row.start.is_some());
                    self.add_attempt(&row, file, line as u32);
                    continue;
                }
                Err(_) if lines.peek().is_none() && text.is_truncated() && line > 1 => {
                    TRUNCATED_ROW
                }
                Err(error) => {
                    let place = (file, line as u32, error.column as u32);
                    self.skip_bad_row(INVALID_ROWS, place, &error.message);
                    continue;
                }
            };
            self.count_skipped(skip_reason, 1);
        }
        let counted = self.calls_and_skipped_rows() - counted_before;
        let reading = self.reading_mut();
        reading.rows += rows;
        reading.supplements += rows - counted;
    }

    fn add_attempt(&mut self, row: &hylafax::Attempt<'_>, file: u32, line: u32) {
        self.sessions.add_attempt(row, (file, line));
        let mut intern_party = |field: hylafax::FieldText| {
            let text = if values::is_unknown_party(field.text) { "" } else { field.text };
            CallParty { name: self.interner.intern(text), column: field.column as u32 }
        };
        let (near, far) = (intern_party(row.near), intern_party(row.far));
        self.calls.push(Call {
            // A placeholder for a missing date, which `fill_missing_dates` replaces.
            start: row.start.unwrap_or(Date::MONDAY),
            submitted: None,
            duration: row.duration,
            direction: row.direction,
            outcome: row.outcome,
            pages: row.pages,
            total_pages: row.total_pages,
            modem: self.interner.intern(row.modem),
            job: self.interner.intern(row.job),
            near,
            far,
            file,
            line,
        });
    }

    /// Completes the log after all files have been read.
    fn finish(
        mut self,
        state: HylafaxState,
        mut table: CdrTable,
        options: &ReadOptions,
    ) -> Result<Self, CallLogError> {
        self.check_bad_rows()?;
        let has_hylafax_rows = !state.has_date.is_empty();
        if has_hylafax_rows {
            self.fill_missing_dates(state.has_date)?;
            self.formats.push("HylaFAX xferfaxlog".to_owned());
            self.fields = vec!["date", "duration", "sender", "number", "pages", "reason"];
        }
        self.capabilities.has_submissions = !state.submitted.is_empty();
        self.assign_submission_times(state.submitted);
        if !table.legs.is_empty() {
            self.add_table(&mut table, options, has_hylafax_rows)?;
        }
        self.remove_outliers();
        self.check_bad_rows()?;
        if self.calls.is_empty() {
            let message = if table.has_files() {
                self.describe_empty_table()
            } else {
                "this log has no SEND or RECV records; use a log that contains some"
            };
            return Err(CallLogError::in_file(&self.files.join(", "), message.to_owned()));
        }
        self.list_fax_numbers(&table);
        self.calls.stable_sort_by_key(|call| call.start);
        debug_assert!(self.is_fully_accounted(), "{:?} {:?}", self.reading, self.skipped_rows);
        Ok(self)
    }

    /// Gives each attempt without a date the date of the preceding attempt. That is a good
    /// estimate, because rows are appended as calls end. Undated attempts at the start of the log
    /// get the first date that follows.
    ///
    /// Some programs write their epoch (1 January 1970 or 2001) in place of a missing date. Such a
    /// date counts as missing if the log has no other day of that year and does have dates in other
    /// years.
    fn fill_missing_dates(&mut self, mut has_date: Vec<bool>) -> Result<(), CallLogError> {
        let calls = &mut self.calls;
        for year in [2001, 1970] {
            let year_start = |year| Date::from_ymd(year, 1, 1).expect("1 January is a valid date");
            let (epoch_day, whole_year) =
                (year_start(year)..year_start(year) + DAY, year_start(year)..year_start(year + 1));
            let mut dated = calls.iter().zip(&has_date).filter(|(_, has_date)| **has_date);
            let has_other_years = dated.clone().any(|(it, _)| !whole_year.contains(&it.start));
            if has_other_years
                && dated
                    .all(|(it, _)| !whole_year.contains(&it.start) || epoch_day.contains(&it.start))
            {
                for (call, has_date) in calls.iter().zip(&mut has_date) {
                    *has_date &= !epoch_day.contains(&call.start);
                }
            }
        }
        let mut dated_calls = calls.iter().zip(&has_date).filter(|(_, has_date)| **has_date);
        let Some(mut previous_start) = dated_calls.next().map(|(call, _)| call.start) else {
            let message = "no row of this log has a date".to_owned();
            return Err(CallLogError::in_file(&self.files.join(", "), message));
        };
        for (call, has_date) in calls.iter_mut().zip(has_date) {
            if has_date {
                previous_start = call.start;
            }
            call.start = previous_start;
        }
        Ok(())
    }

    /// Sets the submission time of each outgoing call to the latest submission of its job number
    /// that is not after the call.
    fn assign_submission_times(&mut self, mut submitted: HashMap<StringId, Vec<Date>>) {
        for dates in submitted.values_mut() {
            dates.sort_unstable();
        }
        for call in self.calls.iter_mut().filter(|call| call.direction == Direction::Outgoing) {
            let dates = submitted.get(&call.job).map_or(&[][..], Vec::as_slice);
            let earlier_count = dates.partition_point(|date| *date <= call.start);
            call.submitted = earlier_count.checked_sub(1).map(|last| dates[last]);
        }
    }

    fn error_at(&self, file: u32, line: u32, column: u32, message: &str) -> CallLogError {
        let location = format!("{}:{line}:{column}", self.files[file as usize]);
        CallLogError::Content { location, message: message.replace(char::is_control, " ") }
    }

    /// Returns an error that points at the name of `party` in the log row of `call`.
    pub(crate) fn party_error(&self, call: &Call, party: CallParty, message: &str) -> CallLogError {
        self.error_at(call.file, call.line, party.column, message)
    }

    /// Returns the text of an interned string.
    pub(crate) fn resolve(&self, id: StringId) -> &str {
        self.interner.resolve(id)
    }

    /// Returns the start of the log: the start of the first call, or the timestamp of an earlier
    /// row that is not a call. A timestamp more than a day before the first call is assumed to be
    /// wrong and is ignored.
    pub(crate) fn first_date(&self) -> Date {
        let first = self.calls[0].start;
        let candidates = self.other_row_dates.iter().filter(|date| first.since(**date) <= DAY);
        candidates.copied().min().unwrap_or(first).min(first)
    }

    /// Returns the end of the log: one minute after the last call ended.
    pub(crate) fn last_date(&self) -> Date {
        let end_time =
            |call: &Call| call.start + call.duration.unwrap_or(Span::ZERO) + Span::from_secs(60);
        self.calls.iter().map(end_time).max().expect("a log has calls")
    }

    /// Returns the number of skipped rows for each reason.
    pub(crate) fn skipped_rows(&self) -> Vec<(&'static str, u32)> {
        self.skipped_rows.iter().map(|(reason, count)| (*reason, *count)).collect()
    }
}

/// A call observed in a simulation instead of being read from a file.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ObservedCall {
    pub(crate) start: Date,
    pub(crate) submitted: Option<Date>,
    pub(crate) duration: Option<Span>,
    pub(crate) direction: Direction,
    pub(crate) outcome: CallOutcome,
    pub(crate) pages: u32,
    pub(crate) job: u32,
    /// The index of the server and the index of its telephone line.
    pub(crate) server_and_line: (u32, u32),
}

/// Data collected from HylaFAX rows that can only be applied once all files have been read.
#[derive(Default)]
struct HylafaxState {
    /// For each call, whether its row has a date.
    has_date: Vec<bool>,
    /// Submission times by job number.
    submitted: HashMap<StringId, Vec<Date>>,
}

/// Returns whether one of the first lines of `text` is a row of a HylaFAX `xferfaxlog`.
fn is_hylafax_log(text: &LogText) -> bool {
    text.lines().take(DETECTION_LINES).any(|(_, line)| hylafax::is_row(&line))
}
