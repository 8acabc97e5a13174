//! Parses tables of faxes to replay: CSV files, as exported by spreadsheets, with the columns `at`,
//! `from`, `to` and `document`.
//!
//! Fields are separated by commas, semicolons, tabs or vertical bars. Title lines may precede the
//! header, and rows may be in any order. The optional columns `duration` and `pages` give the call
//! duration and the page count; other columns are ignored, except for the one in which faxsim
//! itself lists the failed and shared calls of an inlined log.
//!
//! Each fax is between a client and a facsimile (remote fax machine). One of the two
//! may be given as a phone number; a client or facsimile of the scenario then stands in for that
//! number.

use std::path::{Path, PathBuf};

use super::logged_calls::{CallsByRow, LoggedCalls, link_to_preceding};
use super::replay::StandIns;
use super::stand_ins::EndpointMapper;
use crate::base::ids::{ClientId, FacsimileId};
use crate::base::ordering::StableSort as _;
use crate::base::units::{Date, Span, Time};
use crate::base::user_files::text::EncodingError;
use crate::base::words::by_count;
use crate::scenario::calendar::{Clock, Moment};
use crate::scenario::call_logs::{
    Candidate, DELIMITERS, LogText, ParsedDate, Splitter, field_start_column, find_candidates,
    is_phone_number, parse_duration,
};
use crate::scenario::sections::traffic::{Direction, LogRow};
use crate::scenario::syntax::error::ScenarioError;
use crate::scenario::syntax::kind::EntityKind;
use crate::scenario::syntax::reader::ScenarioReader;

/// Builds the error for a file that cannot be read, from its path and the reason.
pub(in crate::scenario) type ReadErrorFn<'a> = &'a dyn Fn(&Path, &str) -> ScenarioError;

const REQUIRED_COLUMNS: [&str; 4] = ["at", "from", "to", "document"];
/// The optional columns: call duration and page count.
const DURATION_COLUMN: &str = "duration";
const PAGES_COLUMN: &str = "pages";
/// The column with the [`LoggedCalls`] of each row.
pub(super) const CALLS_COLUMN: &str = "faxsim-calls";

/// A parsed table of faxes.
#[derive(Default)]
pub(in crate::scenario) struct FaxTable {
    /// The names of the table's files, for error messages.
    files: Vec<String>,
    rows: Vec<Row>,
    /// The cells of [`CALLS_COLUMN`] that are not empty, by the index of their row.
    calls: CallsByRow,
}

struct Row {
    at: ArrivalTime,
    /// The `from`, `to` and `document` fields.
    names: [String; 3],
    /// The call duration, if the table has one.
    call_time: Option<Span>,
    pages: Option<u32>,
    position: RowPosition,
}

/// The location of a row, for error messages.
#[derive(Clone, Copy)]
struct RowPosition {
    /// The index into `FaxTable::files`.
    file: usize,
    line: usize,
    /// For each of the [`REQUIRED_COLUMNS`], the character column in the line at which its field
    /// starts.
    text_columns: [usize; 4],
}

/// The value of a row's `at` field.
#[derive(Clone, Copy)]
enum ArrivalTime {
    /// A duration since the start of the run, or a clock time without a date.
    Moment(Moment),
    Date(Date),
}

impl FaxTable {
    /// Returns whether `text` contains the header of a fax table.
    pub(super) fn has_header(text: &str) -> bool {
        Header::find("", text).is_ok()
    }

    /// Reads the files at `paths` as one table.
    pub(in crate::scenario) fn open(
        paths: &[PathBuf],
        read_error: ReadErrorFn,
    ) -> Result<Self, ScenarioError> {
        let mut table = Self::default();
        for path in paths {
            for text in LogText::open(path).map_err(|reason| read_error(path, &reason))? {
                table.append_rows(
                    &path.to_string_lossy(),
                    text.contents(),
                    text.encoding_error(),
                )?;
            }
        }
        Ok(table)
    }

    /// Parses a table that is inlined in the scenario. `name` identifies it in error messages.
    pub(super) fn from_inline(name: &str, text: &str) -> Result<Self, ScenarioError> {
        let mut table = Self::default();
        table.append_rows(name, text, None)?;
        Ok(table)
    }

    /// Parses `text` and appends its rows. `file` identifies it in error messages. `encoding_error` is
    /// set if the file has undecodable bytes, which only the ignored columns may contain.
    fn append_rows(
        &mut self,
        file: &str,
        text: &str,
        encoding_error: Option<EncodingError>,
    ) -> Result<(), ScenarioError> {
        let header = Header::find(file, text)?;
        self.files.push(file.to_owned());
        let mut parser = csv::ReaderBuilder::new()
            .has_headers(false)
            .flexible(true)
            .delimiter(header.delimiter)
            .trim(csv::Trim::All)
            .from_reader(&text.as_bytes()[header.end_offset..]);
        let mut rows = Vec::new();
        for record in parser.records() {
            let record = record.expect("reading from memory cannot fail");
            let position = record.position().expect("a parsed record has a position");
            let line = header.line + position.line() as usize;
            let text_from_row = &text[header.end_offset + position.byte() as usize..];
            // The number of fields, not counting empty ones at the end.
            let used_field_count = (0..record.len())
                .rev()
                .find(|&field| !record[field].is_empty())
                .map_or(0, |it| it + 1);
            // Spreadsheets export empty rows as delimiters only.
            if used_field_count == 0 {
                continue;
            }
            if used_field_count > header.column_count
                || header.required_indices.iter().any(|&column| column >= record.len())
            {
                let count = record.len();
                let required = REQUIRED_COLUMNS.join(",");
                let expected = if header.column_count == 4 {
                    "the four fields"
                } else {
                    "one field per column, including"
                };
                let plural = by_count(count, "", "s");
                let message =
                    format!("this row has {count} field{plural}; expected {expected} {required}");
                return Err(ScenarioError::new(format!("{file}:{line}:1"), message));
            }
            if let Some(error) = encoding_error
                && let Some(field) = header.undecodable_field(&record)
            {
                let column = field_start_column(text_from_row, field, header.delimiter);
                return Err(ScenarioError::new(
                    format!("{file}:{line}:{column}"),
                    error.problem.to_string(),
                ));
            }
            let [at, from, to, document] =
                header.required_indices.map(|column| record[column].to_owned());
            let text_columns = header
                .required_indices
                .map(|field| field_start_column(text_from_row, field, header.delimiter));
            let row_position = RowPosition { file: self.files.len() - 1, line, text_columns };
            let duration_text = header.duration_index.and_then(|column| record.get(column));
            let call_time = duration_text.and_then(|text| parse_duration(text, 1.0));
            let pages = header.pages_index.and_then(|column| record.get(column)?.parse().ok());
            let calls = header.calls_index.and_then(|column| Some((column, record.get(column)?)));
            if let Some((column, text)) = calls.filter(|(_, text)| !text.is_empty()) {
                let calls = text.parse::<LoggedCalls>().map_err(|message| {
                    let column = field_start_column(text_from_row, column, header.delimiter);
                    let message = message.replace(char::is_control, " ");
                    ScenarioError::new(format!("{file}:{line}:{column}"), message)
                })?;
                self.calls.insert(self.rows.len() + rows.len(), calls);
            }
            rows.push((at, [from, to, document], (call_time, pages), row_position));
        }
        let dates: Vec<_> = rows.iter().map(|(at, ..)| ParsedDate::parse(at)).collect();
        // The first unambiguous date, such as 25/03/2026, decides for the whole file whether the
        // day or the month comes first.
        let day_first = dates.iter().flatten().find_map(|date| date.implied_day_first());
        for ((at, names, (call_time, pages), row_position), date) in rows.into_iter().zip(dates) {
            let at = parse_arrival_time(&at, date, day_first);
            // Field 0 is `at`.
            let at = at.map_err(|message| self.field_error(row_position, 0, &message))?;
            self.rows.push(Row { at, names, call_time, pages, position: row_position });
        }
        Ok(())
    }

    /// Creates an error that points at a field. `field` is an index into [`REQUIRED_COLUMNS`].
    fn field_error(&self, position: RowPosition, field: usize, message: &str) -> ScenarioError {
        let RowPosition { file, line, text_columns } = position;
        let message = message.replace(char::is_control, " ");
        ScenarioError::new(format!("{}:{line}:{}", self.files[file], text_columns[field]), message)
    }

    /// Returns the earliest date, if any row has a date.
    pub(in crate::scenario) fn first_date(&self) -> Option<Date> {
        let dates = self.rows.iter().filter_map(|row| match row.at {
            ArrivalTime::Date(date) => Some(date),
            ArrivalTime::Moment(_) => None,
        });
        dates.min()
    }

    /// Returns the time from the start of the run to the last arrival. `since_start` converts a
    /// date to such a time, and `start` is the wall-clock time at which the run starts.
    pub(super) fn last_arrival(&self, since_start: impl Fn(Date) -> Span, start: Clock) -> Span {
        let spans = self.rows.iter().map(|row| match row.at {
            ArrivalTime::Date(date) => since_start(date),
            ArrivalTime::Moment(moment) => moment.first_occurrence(start).since(Time::ZERO),
        });
        spans.max().unwrap_or(Span::ZERO)
    }

    /// Returns the sender and the recipient of each row, in row order.
    pub(super) fn parties(&self) -> impl Iterator<Item = &str> {
        self.rows.iter().flat_map(|row| row.names[..2].iter().map(String::as_str))
    }

    /// Returns the failed and shared calls of the rows. They refer to rows by position, so the
    /// table must be in order of time.
    pub(in crate::scenario) fn logged_calls(
        &self,
        reader: &ScenarioReader,
    ) -> Result<CallsByRow, ScenarioError> {
        let mut by_row = self.calls.clone();
        let is_sorted = by_row.is_empty() || self.rows.is_sorted_by_key(|row| row.time(reader));
        for (&index, calls) in &self.calls {
            let is_incoming = |row: &Row| {
                reader.names.find(&row.names[0]).is_some_and(|it| it.0 == EntityKind::Facsimile)
            };
            let row = &self.rows[index];
            let can_follow = |preceding: usize| {
                let is_in_order =
                    preceding < index || preceding > index && !calls.arrives_with_preceding;
                is_in_order
                    && self
                        .rows
                        .get(preceding)
                        .is_some_and(|it| is_incoming(it) == is_incoming(row))
            };
            let is_valid = is_sorted
                && (calls.failed.is_empty() || !is_incoming(row))
                && calls.preceding.is_none_or(can_follow)
                && link_to_preceding(&mut by_row, index);
            if !is_valid {
                let message = format!(
                    "the calls in `{CALLS_COLUMN}` do not fit the rows; undo changes to their order, \
                     or remove the column"
                );
                return Err(self.field_error(row.position, 0, &message));
            }
        }
        Ok(by_row)
    }

    /// Resolves the rows against the scenario and returns them in order of time. `stand_ins` are
    /// the clients and facsimiles that represent phone numbers.
    pub(in crate::scenario) fn resolve_rows(
        &self,
        stand_ins: &StandIns,
        reader: &ScenarioReader,
    ) -> Result<Vec<LogRow>, ScenarioError> {
        let mut clients = EndpointMapper::new(&stand_ins.clients, "clients", reader);
        let mut facsimiles = EndpointMapper::new(&stand_ins.facsimiles, "facsimiles", reader);
        let rows = self.rows.iter().map(|row| {
            let resolved = row.resolve(reader, &mut clients, &mut facsimiles);
            resolved.map_err(|(field, message)| self.field_error(row.position, field, &message))
        });
        let mut rows = rows.collect::<Result<Vec<_>, _>>()?;
        rows.stable_sort_by_key(|row| row.at);
        Ok(rows)
    }
}

/// The position and layout of a table's header row.
struct Header {
    /// The one-based line number.
    line: usize,
    /// The byte offset of the end of the header row.
    end_offset: usize,
    delimiter: u8,
    /// The number of columns.
    column_count: usize,
    /// The index of each of the [`REQUIRED_COLUMNS`].
    required_indices: [usize; 4],
    /// The indices of the optional columns, if present.
    duration_index: Option<usize>,
    pages_index: Option<usize>,
    calls_index: Option<usize>,
}

impl Header {
    /// Finds the first line of `text` that names all [`REQUIRED_COLUMNS`]. `file` identifies the
    /// text in error messages.
    fn find(file: &str, text: &str) -> Result<Self, ScenarioError> {
        if let Some(header) = find_candidates(text).iter().find_map(Self::from_candidate) {
            return Ok(header);
        }
        let is_padding = |byte: u8| byte.is_ascii_whitespace() || DELIMITERS.contains(&byte);
        let first_nonblank = text.lines().position(|line| !line.bytes().all(is_padding));
        let header = REQUIRED_COLUMNS.join(",");
        Err(match first_nonblank {
            None => ScenarioError::new(
                file,
                format!("the log is empty; start it with the header {header}"),
            ),
            Some(index) => {
                let line = index + 1;
                let message = format!("no header found in this row or below it; expected {header}");
                ScenarioError::new(format!("{file}:{line}:1"), message)
            }
        })
    }

    fn from_candidate(candidate: &Candidate) -> Option<Self> {
        let Splitter::Delimiter(delimiter) = candidate.splitter else { return None };
        let names = &candidate.cells;
        let index_of =
            |wanted: &str| names.iter().position(|name| name.eq_ignore_ascii_case(wanted));
        let [at, from, to, document] = REQUIRED_COLUMNS.map(index_of);
        Some(Self {
            line: candidate.next.line as usize - 1,
            end_offset: candidate.next.offset,
            delimiter,
            column_count: names.iter().rposition(|name| !name.is_empty())? + 1,
            required_indices: [at?, from?, to?, document?],
            duration_index: index_of(DURATION_COLUMN),
            pages_index: index_of(PAGES_COLUMN),
            calls_index: index_of(CALLS_COLUMN),
        })
    }

    /// Returns the index of a field of `record` that is used and has undecodable bytes.
    fn undecodable_field(&self, record: &csv::StringRecord) -> Option<usize> {
        let optional = [self.duration_index, self.pages_index, self.calls_index];
        let mut used = self.required_indices.into_iter().chain(optional.into_iter().flatten());
        used.find(|&index| {
            record.get(index).unwrap_or_default().contains(char::REPLACEMENT_CHARACTER)
        })
    }
}

/// Parses the `at` field. `date` is `text` parsed as a date, if it is one. `day_first` is whether
/// the table's dates put the day before the month, if that is known.
fn parse_arrival_time(
    text: &str,
    date: Option<ParsedDate>,
    day_first: Option<bool>,
) -> Result<ArrivalTime, String> {
    let Some(date) = date else {
        // A spreadsheet may have written a decimal comma.
        let moment =
            text.parse().or_else(|error| text.replace(',', ".").parse().map_err(|_: String| error));
        return moment.map(ArrivalTime::Moment);
    };
    if date.is_ambiguous() && day_first.is_none() {
        let candidates = [true, false]
            .map(|day_first| date.resolve(day_first).map_or(String::new(), Date::format_day));
        let [day_month, month_day] = candidates;
        return Err(format!(
            "`{text}` could be {day_month} or {month_day}; write dates in the form {day_month}"
        ));
    }
    let parsed = date.resolve(day_first.unwrap_or(true)).map(ArrivalTime::Date);
    parsed.ok_or_else(|| format!("`{text}` is not a date; use the form 2026-03-04 09:30"))
}

impl Row {
    fn time(&self, reader: &ScenarioReader) -> Time {
        match self.at {
            ArrivalTime::Moment(moment) => moment.first_occurrence(reader.start),
            ArrivalTime::Date(date) => Time::ZERO + date.since(reader.start_date.unwrap_or(date)),
        }
    }

    /// Resolves the row's names to entities of the scenario. Phone numbers that are not the name of
    /// an entity are mapped to stand-ins. On error, returns the index of the offending field in
    /// [`REQUIRED_COLUMNS`] and a message.
    fn resolve(
        &self,
        reader: &ScenarioReader,
        clients: &mut EndpointMapper<ClientId>,
        facsimiles: &mut EndpointMapper<FacsimileId>,
    ) -> Result<LogRow, (usize, String)> {
        // The fields are 1 for `from`, 2 for `to` and 3 for `document`.
        let in_field = |field: usize| move |message: String| (field, message);
        let [from, to, document] = &self.names;
        let at = self.time(reader);
        // Yields `Ok(None)` for a phone number, which needs a stand-in.
        let resolve_party = |name: &str| {
            let is_number = reader.names.find(name).is_none() && is_phone_number(name);
            let party_kinds = [EntityKind::Client, EntityKind::Facsimile];
            if is_number { Ok(None) } else { reader.names.resolve(name, &party_kinds).map(Some) }
        };
        let parties =
            (resolve_party(from).map_err(in_field(1))?, resolve_party(to).map_err(in_field(2))?);
        // The mappers give a phone number a further stand-in if its first one is busy with another
        // call. Passing a call interval of zero length means that no stand-in is ever busy, so each
        // phone number keeps a single one.
        let empty_interval = (Date::MONDAY, Date::MONDAY);
        let resolve_client = |number| clients.resolve(number, empty_interval, None);
        let resolve_facsimile = |number| facsimiles.resolve(number, empty_interval, None);
        let mut client_for = resolve_client;
        let mut facsimile_for = resolve_facsimile;
        let (direction, client, facsimile) = match parties {
            (Some((EntityKind::Client, from)), Some((EntityKind::Facsimile, to))) => {
                (Direction::Outgoing, from.into(), to.into())
            }
            (Some((EntityKind::Facsimile, from)), Some((EntityKind::Client, to))) => {
                (Direction::Incoming, to.into(), from.into())
            }
            (Some((EntityKind::Client, from)), None) => {
                (Direction::Outgoing, from.into(), facsimile_for(to).map_err(in_field(2))?)
            }
            (None, Some((EntityKind::Client, to))) => {
                (Direction::Incoming, to.into(), facsimile_for(from).map_err(in_field(1))?)
            }
            (Some((EntityKind::Facsimile, from)), None) => {
                (Direction::Incoming, client_for(to).map_err(in_field(2))?, from.into())
            }
            (None, Some((EntityKind::Facsimile, to))) => {
                (Direction::Outgoing, client_for(from).map_err(in_field(1))?, to.into())
            }
            (Some((kind, _)), Some(_)) => {
                let message = format!(
                    "both ends are {}s; one must be a client and the other a remote fax \
                         machine",
                    kind.noun()
                );
                return Err(in_field(2)(message));
            }
            _ => {
                let message =
                    "both ends are phone numbers; replace your own with the name of a client";
                return Err(in_field(2)(message.to_owned()));
            }
        };
        let (_, document) =
            reader.names.resolve(document, &[EntityKind::Document]).map_err(in_field(3))?;
        Ok(LogRow {
            at,
            direction,
            client,
            facsimile,
            document,
            pages: self.pages,
            call_time: self.call_time,
        })
    }
}
