//! Reads the call logs of fax servers and telephone systems, and converts every format to [`Call`]
//! values. Does not depend on scenarios. "The site" is the organisation that keeps the log.
//!
//! - `input` turns files into rows and cells, and parses HylaFAX's `xferfaxlog`. Any other log is a
//!   table of call detail records (CDRs).
//! - A `mapping` says what the columns and values of such tables mean. `options` edit it.
//! - `detection` proposes a mapping. Only it may judge the meaning of a row by other rows.
//! - `assembly` executes a mapping, joins legs into calls, and groups calls into faxes and servers.
//!   `pipeline` has the order of these steps.
//! - `reading` accounts for every row, `ambiguity` warns of guesses, and `export` writes the calls.
//!
//! Several files, such as rotated logs or the logs of several servers, are read as one log. Rows
//! may be in any order.

use std::collections::HashMap;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::{Path, PathBuf};
use std::sync::Arc;

mod ambiguity;
mod assembly;
mod call;
mod detection;
mod draft;
mod error;
mod export;
mod input;
mod interner;
mod mapping;
mod options;
mod pipeline;
mod reading;
#[cfg(test)]
mod tests;

pub(crate) use ambiguity::Ambiguity;
pub(crate) use assembly::faxes::LoggedFax;
pub(crate) use assembly::servers::{LogServers, unqualified_modem};
pub(crate) use assembly::sessions::RowId;
pub use call::Direction;
pub(crate) use call::{Call, CallOutcome, CallParty, LogCapabilities};
pub(crate) use detection::layout::{Candidate, DELIMITERS, find_candidates};
pub(crate) use error::CallLogError;
pub(crate) use input::dates::ParsedDate;
pub(crate) use input::rows::{Splitter, field_start_column};
pub(crate) use input::text::{LogText, MAX_LINE_BYTES};
pub(crate) use input::values::{is_phone_number, parse_duration};
pub(crate) use input::year::FIRST_YEARS;
pub(crate) use interner::StringId;
pub(crate) use mapping::Mapping;
pub(crate) use mapping::rule::{Aspect, Origin};
pub(crate) use options::ReadOptions;
pub(crate) use reading::{FailureGap, Reading};

use assembly::lone_rows::{INCOMING_CALL_ROWS, LoneRows, UNSENT_ROWS};
use assembly::servers::FileServers;
use assembly::sessions;
use assembly::table::TableFile;
use detection::files;
use input::hylafax::Row as HylafaxRow;
use input::{hylafax, values};
use interner::StringInterner;
use reading::{DUPLICATE_ROWS, INVALID_ROWS, TRUNCATED_ROW};

use crate::base::ordering::{CompactMap, StableSort as _};
use crate::base::units::{Date, Span};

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
    file_servers: FileServers,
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
    skipped_rows: CompactMap<&'static str, u32>,
    /// The account of the rows. Copies of the log share it.
    pub(crate) reading: Arc<Reading>,
}

impl CallLog {
    fn new() -> Self {
        Self {
            files: Vec::new(),
            file_servers: FileServers::default(),
            calls: Vec::new(),
            other_calls: Vec::new(),
            capabilities: HYLAFAX_CAPABILITIES,
            formats: Vec::new(),
            fields: Vec::new(),
            fax_numbers: Vec::new(),
            interner: StringInterner::default(),
            sessions: sessions::Sessions::default(),
            other_row_dates: Vec::new(),
            skipped_rows: CompactMap::new(),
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
        load: &dyn Fn(&Path) -> Result<Vec<LogText>, String>,
    ) -> Result<Self, CallLogError> {
        let mut log = Self::new();
        let mut hylafax_state = HylafaxState::default();
        let mut tables = Vec::new();
        let mut seen = SeenRows { is_needed: paths.len() > 1, files: HashMap::new() };
        let mut mapping = options.edited_mapping();
        let has_columns =
            !mapping.is_complete && options.columns.iter().any(|column| !column.text.is_empty());
        for path in paths {
            let texts =
                load(path).map_err(|reason| CallLogError::Unreadable(path.clone(), reason))?;
            let has_sheets = texts.len() > 1;
            seen.is_needed |= has_sheets;
            // A log that was just rotated is empty.
            for mut text in texts.into_iter().filter(|text| text.lines().next().is_some()) {
                let index = log.files.len() as u32;
                let mut name = path.to_string_lossy().into_owned();
                if has_sheets && let Some(sheet) = text.take_sheet_name() {
                    name = format!("{name}[{}]", input::words::shorten(&sheet));
                }
                log.files.push(name);
                if !has_columns && is_hylafax_log(&text) {
                    log.add_hylafax_file(&text, &mut hylafax_state, |line| {
                        seen.is_new(index, line)
                    })?;
                } else {
                    tables.push(TableFile { index, text });
                }
            }
        }
        if log.files.is_empty() {
            let names =
                paths.iter().map(|path| path.to_string_lossy()).collect::<Vec<_>>().join(", ");
            return Err(CallLogError::in_file(
                &names,
                "the log is empty; use a log that contains calls".to_owned(),
            ));
        }
        let table_files: Vec<_> = tables.iter().map(|file| file.index).collect();
        log.finish_hylafax(hylafax_state)?;
        if tables.is_empty() {
            log.check_bad_rows()?;
            mapping.tables.clear();
        } else {
            log.read_tables(tables, &mut mapping, options, &mut seen)?;
        }
        log.finish(&table_files, mapping, options)
    }

    /// Builds a log from calls observed in a simulation, given in any order.
    pub(crate) fn from_observed(
        calls: impl Iterator<Item = ObservedCall>,
        capabilities: LogCapabilities,
    ) -> Self {
        let file_servers = FileServers { names: vec![String::new()], indices: vec![0] };
        let mut log =
            Self { capabilities, files: vec![String::new()], file_servers, ..Self::new() };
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
    ) -> Result<(), CallLogError> {
        let file = self.files.len() as u32 - 1;
        let rows = text.lines().count() as u32;
        let counted_before = self.calls_and_skipped_rows();
        let mut lines = text.lines().peekable();
        while let Some((line, content)) = lines.next() {
            let parsed = HylafaxRow::parse(content);
            if let Some(error) = text.encoding_error()
                && parsed.is_ok()
                && let Some(column) = hylafax::undecodable_column(content)
            {
                return Err(self.error_at(
                    file,
                    line as u32,
                    column as u32,
                    &error.problem.to_string(),
                ));
            }
            let skip_reason = match parsed {
                _ if !is_new(content) => DUPLICATE_ROWS,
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
                    state
                        .lone_rows
                        .add_incoming_call(&call, self.intern_call(&call, file, line as u32));
                    INCOMING_CALL_ROWS
                }
                Ok(HylafaxRow::Expired(job)) => {
                    self.other_row_dates.extend(job.start);
                    state.lone_rows.add_expiry(&job, self.intern_call(&job, file, line as u32));
                    UNSENT_ROWS
                }
                Ok(HylafaxRow::Other(kind, date)) => {
                    self.other_row_dates.extend(date);
                    kind
                }
                Ok(HylafaxRow::Attempt(row)) => {
                    state.has_date.push(row.start.is_some());
                    self.sessions.add_attempt(&row, (file, line as u32));
                    let call = self.intern_call(&row, file, line as u32);
                    state.lone_rows.add_attempt(&row, &call);
                    self.calls.push(call);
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
        Ok(())
    }

    /// Converts a HylaFAX row to a call.
    fn intern_call(&mut self, row: &hylafax::Attempt<'_>, file: u32, line: u32) -> Call {
        let mut intern_party = |field: hylafax::FieldText| {
            let text = if values::is_unknown_party(field.text) { "" } else { field.text };
            CallParty { name: self.interner.intern(text), column: field.column as u32 }
        };
        let near = intern_party(row.near);
        let far = intern_party(row.far);
        Call {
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
        }
    }

    /// Completes the calls of HylaFAX files after all have been read.
    fn finish_hylafax(&mut self, mut state: HylafaxState) -> Result<(), CallLogError> {
        for dates in state.submitted.values_mut() {
            dates.sort_unstable();
        }
        if !state.has_date.is_empty() {
            self.fill_missing_dates(state.has_date)?;
            self.add_lone_rows(&state.lone_rows, &state.submitted);
            self.formats.push("HylaFAX xferfaxlog".to_owned());
            self.fields = vec!["date", "duration", "sender", "number", "pages", "reason"];
        }
        self.capabilities.has_submissions = !state.submitted.is_empty();
        self.assign_submission_times(&state.submitted);
        Ok(())
    }

    /// Completes the log. `table_files` are the indices of the files that `mapping` has read.
    fn finish(
        mut self,
        table_files: &[u32],
        mut mapping: Mapping,
        options: &ReadOptions,
    ) -> Result<Self, CallLogError> {
        self.remove_outliers();
        self.check_bad_rows()?;
        if self.calls.is_empty() {
            let message = if table_files.is_empty() {
                "this log has no SEND or RECV records; use a log that contains some"
            } else {
                self.describe_empty_table(&mapping.rules)
            };
            return Err(CallLogError::in_file(&self.files.join(", "), message.to_owned()));
        }
        self.list_fax_numbers(table_files);
        self.file_servers = files::assign_servers(&self, &mapping.servers, table_files);
        self.note_unused(&options.mapping, &mapping);
        // The servers follow from the directions, so they must not outlast a wrong guess.
        if self.files.len() > 1 && self.reading.ambiguity.is_none() {
            mapping.detected_servers = files::list_servers(&self);
        }
        self.reading_mut().mapping = mapping;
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
            let epoch_day = year_start(year)..year_start(year) + DAY;
            let whole_year = year_start(year)..year_start(year + 1);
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
    fn assign_submission_times(&mut self, submitted: &Submissions) {
        for call in self.calls.iter_mut().filter(|call| call.direction == Direction::Outgoing) {
            call.submitted = latest_submission(submitted, call);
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

    pub(crate) fn file_count(&self) -> usize {
        self.files.len()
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

/// The rows read so far. Rotated files and pages may overlap.
pub(crate) struct SeenRows {
    /// Whether the log has several files.
    is_needed: bool,
    /// For the hash of each row, the index of the first file that has it.
    files: HashMap<u64, u32>,
}

impl SeenRows {
    /// Returns whether no file before `file` has `row`.
    fn is_new(&mut self, file: u32, row: &str) -> bool {
        if !self.is_needed {
            return true;
        }
        let mut hasher = DefaultHasher::new();
        row.hash(&mut hasher);
        *self.files.entry(hasher.finish()).or_insert(file) == file
    }
}

/// Data collected from HylaFAX rows that can only be applied once all files have been read.
#[derive(Default)]
struct HylafaxState {
    /// For each call, whether its row has a date.
    has_date: Vec<bool>,
    submitted: Submissions,
    lone_rows: LoneRows,
}

/// Submission times by job number.
type Submissions = HashMap<StringId, Vec<Date>>;

/// Returns the latest submission of the job of `call` that is not after the call. The times of each
/// job must be sorted.
fn latest_submission(submitted: &Submissions, call: &Call) -> Option<Date> {
    let dates = submitted.get(&call.job)?;
    dates[..dates.partition_point(|date| *date <= call.start)].last().copied()
}

/// Returns whether one of the first lines of `text` is a row of a HylaFAX `xferfaxlog`.
fn is_hylafax_log(text: &LogText) -> bool {
    text.lines().take(DETECTION_LINES).any(|(_, line)| hylafax::is_row(line))
}
