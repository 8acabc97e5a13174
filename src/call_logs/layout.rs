//! Detects the layout of a table of call detail records (CDRs): its delimiter, where its data
//! starts, and which field each column holds.
//!
//! The header may be on any of the first lines, for example below a title. Known formats without a
//! header are recognised by their cells. Any other table needs the `columns` option.

use super::columns::{self, CallField};
use super::dates::{ParsedDate, Timestamp};
use super::{ReadOptions, values};
use crate::ordering::StableSort as _;

/// Candidate field delimiters.
pub(super) const DELIMITERS: [u8; 4] = *b",;\t|";
/// How many non-blank lines are searched for the start of the table.
const MAX_CANDIDATE_LINES: usize = 40;
/// Maximum length in bytes of the header or the first row.
const MAX_RECORD_BYTES: usize = 1 << 16;
/// How many rows are sampled to check a column's content.
const SAMPLE_ROWS: usize = 200;

/// Formats without a header, each with its name and the column names that the writing program uses.
/// In order, they are:
///
/// - Asterisk's `cdr_csv.c`. The options `loguniqueid`, `loguserfield` and `newcdrcolumns` in
///   `cdr.conf` append further columns. FreeSWITCH's `asterisk` template is identical.
/// - Asterisk's `cdr_custom.conf.sample`, in which the account code follows the columns listed here
///   instead of coming first.
/// - FreeSWITCH's `mod_cdr_csv`. The templates `example`, `snom` and `linksys` in
///   `cdr_csv.conf.xml` differ only in the columns that follow the hangup cause.
/// - FreeSWITCH's `opencdrrate` template, which has no start time.
const HEADERLESS_FORMATS: [(&str, &str); 4] = [
    (
        "Asterisk Master.csv",
        "accountcode,src,dst,dcontext,clid,channel,dstchannel,lastapp,lastdata,start,answer,end,duration,billsec,\
         disposition,amaflags",
    ),
    (
        "Asterisk Master.csv",
        "clid,src,dst,dcontext,channel,dstchannel,lastapp,lastdata,start,answer,end,duration,billsec,disposition,amaflags",
    ),
    (
        "FreeSWITCH Master.csv",
        "caller_id_name,caller_id_number,destination_number,context,start_stamp,answer_stamp,end_stamp,duration,billsec,\
         hangup_cause",
    ),
    (
        "FreeSWITCH Master.csv",
        "uuid,signal_bond,direction,ani,destination_number,answer_stamp,end_stamp,billsec",
    ),
];

/// Formats with a header, each with its name and a column name that is unique to it.
const HEADER_SIGNATURES: [(&str, &str); 4] = [
    ("Cisco CDR file", "cdrRecordType"),
    ("FusionPBX CDR export", "xml_cdr_uuid"),
    ("FusionPBX fax list", "fax_file_uuid"),
    ("Asterisk CDR table", "dstchannel"),
];

/// The error message for a file in none of the supported formats.
const UNRECOGNISED_FORMAT: &str = "unrecognised call log format. faxsim reads HylaFAX xferfaxlog files, Asterisk and FreeSWITCH Master.csv \
     files, and tables whose header has columns such as start, duration, caller and callee. For other tables, \
     map the columns with `columns`: start=1,duration=2,caller=3,callee=4";

/// A recognised column of a table.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Column {
    pub(super) field: CallField,
    /// The 0-based position of the column.
    pub(super) index: usize,
    /// The index of the column with the time of day, if this column has only the date.
    pub(super) time_index: Option<usize>,
    /// Seconds per unit, for durations written as a bare number.
    pub(super) unit_secs: f64,
    /// Whether the column is a yes/no flag, such as `incoming` or `fax_success`.
    pub(super) is_boolean: bool,
    /// Whether the column name marks its timestamps as UTC.
    pub(super) is_utc: bool,
}

/// The layout of a CDR table.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct TableLayout {
    /// The display name of the log format.
    pub(super) format: String,
    pub(super) delimiter: u8,
    /// Byte offset of the first data row.
    pub(super) data_offset: usize,
    /// The number of lines before the first data row.
    pub(super) lines_before_data: usize,
    pub(super) columns: Vec<Column>,
    /// The header cells, or empty if there is no header.
    pub(super) header: Vec<String>,
}

/// One of the first lines of a file, at which the table may start.
struct CandidateLine {
    /// Byte offset of the line.
    offset: usize,
    /// Line number, starting at 1.
    line: usize,
}

/// The CSV record at a [`CandidateLine`]. Quoted cells may span several lines.
struct FirstRecord {
    cells: Vec<String>,
    /// Byte offset just past the record.
    end: usize,
    /// Number of the record's last line.
    last_line: usize,
}

impl TableLayout {
    /// Detects the layout of `text`. The error explains why it is not a CDR table.
    pub(super) fn detect(text: &str, options: &ReadOptions) -> Result<Self, String> {
        let mut next_offset = 0;
        let lines = (1..).zip(text.split_inclusive('\n')).map(|(line, text)| {
            let offset = next_offset;
            next_offset += text.len();
            (text, CandidateLine { offset, line })
        });
        let lines = lines.filter(|(text, _)| !text.trim().is_empty());
        let candidates: Vec<_> =
            lines.map(|(_, candidate)| candidate).take(MAX_CANDIDATE_LINES).collect();
        if !options.columns.is_empty() {
            return Self::from_column_mapping(text, &candidates, options);
        }
        let header_layouts = candidates.iter().flat_map(|candidate| {
            DELIMITERS
                .into_iter()
                .filter_map(move |delimiter| Self::from_header(text, candidate, delimiter))
        });
        // Prefer the layout with the most columns, and the first one on a tie.
        let with_header = header_layouts.min_by_key(|layout| usize::MAX - layout.columns.len());
        let headerless = || {
            candidates.iter().find_map(|candidate| {
                DELIMITERS
                    .into_iter()
                    .find_map(|delimiter| Self::from_first_row(text, candidate, delimiter))
            })
        };
        with_header.or_else(headerless).ok_or_else(|| {
            explain_incomplete_table(text, &candidates)
                .unwrap_or_else(|| UNRECOGNISED_FORMAT.to_owned())
        })
    }

    /// Returns the layout if `candidate` is a header with all required columns.
    fn from_header(text: &str, candidate: &CandidateLine, delimiter: u8) -> Option<Self> {
        let (FirstRecord { cells: header, end, last_line: header_last_line }, columns) =
            parse_header(text, candidate, delimiter)?;
        let has = |name: &str| header.iter().any(|cell| cell.eq_ignore_ascii_case(name));
        let format = HEADER_SIGNATURES
            .iter()
            .find(|(_, name)| has(name))
            .map_or("CDR table", |(format, _)| format);
        missing_field(&columns).is_none().then(|| Self {
            format: format.to_owned(),
            delimiter,
            data_offset: end,
            lines_before_data: header_last_line,
            columns,
            header,
        })
    }

    /// Returns the layout if `candidate` is the first row of one of the [`HEADERLESS_FORMATS`].
    fn from_first_row(text: &str, candidate: &CandidateLine, delimiter: u8) -> Option<Self> {
        let cells = read_record(text, candidate, delimiter).cells;
        let is_valid = |index: usize, field: CallField| {
            let cell = cells[index].as_str();
            match field {
                CallField::Start | CallField::End => Timestamp::parse(cell).is_some(),
                CallField::Answer => cell.is_empty() || Timestamp::parse(cell).is_some(),
                CallField::Duration | CallField::TalkTime => {
                    values::parse_duration(cell, 1.0).is_some()
                }
                _ => true,
            }
        };
        HEADERLESS_FORMATS.iter().find_map(|(format, names)| {
            let names: Vec<_> = names.split(',').collect();
            let columns: Vec<_> = names
                .iter()
                .enumerate()
                .filter_map(|(index, name)| {
                    Some(Column::new(columns::field_for_name(name)?.0, index, name))
                })
                .collect();
            let matches_format =
                names.len() <= cells.len() && columns.iter().all(|it| is_valid(it.index, it.field));
            matches_format.then(|| Self {
                format: (*format).to_owned(),
                delimiter,
                data_offset: candidate.offset,
                lines_before_data: candidate.line - 1,
                columns,
                header: Vec::new(),
            })
        })
    }

    /// Builds the layout from the `columns` option, which gives header names or 1-based positions.
    fn from_column_mapping(
        text: &str,
        candidates: &[CandidateLine],
        options: &ReadOptions,
    ) -> Result<Self, String> {
        let find_index =
            |cells: &[String], name_or_position: &str| match name_or_position.parse::<usize>() {
                Ok(number) => number.checked_sub(1).filter(|index| *index < cells.len()),
                Err(_) => cells.iter().position(|cell| cell.eq_ignore_ascii_case(name_or_position)),
            };
        let map_columns = |cells: &[String]| -> Option<Vec<Column>> {
            let map_column = |(field, name_or_position): &(CallField, String)| {
                let index = find_index(cells, name_or_position)?;
                Some(Column::new(*field, index, &cells[index]))
            };
            options.columns.iter().map(map_column).collect()
        };
        for candidate in candidates {
            for delimiter in DELIMITERS {
                let FirstRecord { cells: first_cells, end, last_line: record_last_line } =
                    read_record(text, candidate, delimiter);
                let Some(columns) = map_columns(&first_cells) else { continue };
                let Some(start_column) = find_start_column(&columns) else { continue };
                let is_data_row = Timestamp::parse(&first_cells[start_column.index]).is_some();
                let sample = sample_rows(&text[end..], delimiter, first_cells.len());
                if !is_data_row
                    && sample
                        .iter()
                        .filter(|row| Timestamp::parse(&row[start_column.index]).is_some())
                        .count()
                        == 0
                {
                    continue;
                }
                let columns = columns
                    .into_iter()
                    .map(|it| pair_with_time_column(it, &first_cells, &sample))
                    .collect();
                let (offset, skipped_lines) = if is_data_row {
                    (candidate.offset, candidate.line - 1)
                } else {
                    (end, record_last_line)
                };
                let header = if is_data_row { Vec::new() } else { first_cells };
                return Ok(Self {
                    format: "CDR table".to_owned(),
                    delimiter,
                    data_offset: offset,
                    lines_before_data: skipped_lines,
                    columns,
                    header,
                });
            }
        }
        let requested: Vec<_> = options.columns.iter().map(|(_, column)| column.as_str()).collect();
        Err(format!(
            "no line has the columns {} with a date in the `start` column",
            requested.join(", ")
        ))
    }

    /// Returns the column that gives each call's timestamp: the start time, or else the answer or
    /// end time.
    pub(super) fn start_column(&self) -> &Column {
        find_start_column(&self.columns).expect("a layout has a timestamp column")
    }

    pub(super) fn column_for(&self, field: CallField) -> Option<&Column> {
        self.columns.iter().find(|column| column.field == field)
    }
}

impl Column {
    fn new(field: CallField, index: usize, name: &str) -> Self {
        let name = name.to_lowercase();
        let is_in_minutes =
            name.contains("(min") || name.contains("minute") || name.contains("[min");
        let is_in_millis = name.contains("msec") || name.contains("(ms") || name.contains("milli");
        Self {
            field,
            index,
            time_index: None,
            unit_secs: match (is_in_minutes, is_in_millis) {
                (true, _) => 60.0,
                (_, true) => 1e-3,
                _ => 1.0,
            },
            is_boolean: name.contains("success") || name == "incoming",
            is_utc: name.contains("utc") || name.contains("gmt"),
        }
    }
}

/// Reads the record at `candidate` as a header and returns it with its columns. Returns `None`
/// unless at least three column names are recognised.
fn parse_header(
    text: &str,
    candidate: &CandidateLine,
    delimiter: u8,
) -> Option<(FirstRecord, Vec<Column>)> {
    let record = read_record(text, candidate, delimiter);
    let header = &record.cells;
    let recognised: Vec<_> = header
        .iter()
        .enumerate()
        .filter_map(|(index, name)| {
            columns::field_for_name(name).map(|(field, is_vendor)| (index, field, is_vendor))
        })
        .collect();
    if recognised.len() < 3 {
        return None;
    }
    let sample = sample_rows(&text[record.end..], delimiter, header.len());
    let columns = choose_columns(header, recognised, &sample);
    Some((record, columns))
}

/// Returns an error message for a table whose header is recognised but which has no rows or lacks a
/// required column.
fn explain_incomplete_table(text: &str, candidates: &[CandidateLine]) -> Option<String> {
    let headers = candidates.iter().flat_map(|candidate| {
        DELIMITERS.into_iter().filter_map(move |delimiter| parse_header(text, candidate, delimiter))
    });
    let (FirstRecord { end, last_line: header_last_line, .. }, columns) =
        headers.max_by_key(|(_, columns)| columns.len())?;
    if text[end..].trim().is_empty() {
        return Some(format!(
            "there are no calls below the header in line {header_last_line}; use a log that contains calls"
        ));
    }
    let recognised: Vec<_> = columns.iter().map(|column| column.field.name()).collect();
    let missing = missing_field(&columns).filter(|_| recognised.len() > 1)?;
    Some(format!(
        "the header in line {header_last_line} has {}, but no recognised column for {missing}. Map all the columns with \
         `columns`, such as start=1,duration=2,caller=3,callee=4",
        recognised.join(", ")
    ))
}

/// Returns the start time column, or else the answer or end time column.
fn find_start_column(columns: &[Column]) -> Option<&Column> {
    let date_fields = [CallField::Start, CallField::Answer, CallField::End];
    date_fields.iter().find_map(|field| columns.iter().find(|column| column.field == *field))
}

/// Reads the CSV record that starts at `candidate`.
fn read_record(text: &str, candidate: &CandidateLine, delimiter: u8) -> FirstRecord {
    let rest = &text.as_bytes()[candidate.offset..];
    let mut reader = csv::ReaderBuilder::new()
        .has_headers(false)
        .delimiter(delimiter)
        // Without this limit, an unclosed quote would consume the whole file.
        .from_reader(&rest[..rest.len().min(MAX_RECORD_BYTES)]);
    let mut record = csv::StringRecord::new();
    let is_read = reader.read_record(&mut record).unwrap_or(false);
    let length = if is_read { reader.position().byte() as usize } else { 0 };
    let line_breaks = rest[..length].split(|octet| *octet == b'\n').count() - 1;
    FirstRecord {
        cells: record.iter().map(|cell| cell.trim().to_owned()).collect(),
        end: candidate.offset + length,
        last_line: candidate.line - 1 + line_breaks.max(1),
    }
}

/// Returns the first rows of `text`, each padded to at least `width` cells.
fn sample_rows(text: &str, delimiter: u8, width: usize) -> Vec<Vec<String>> {
    let mut reader = csv::ReaderBuilder::new()
        .has_headers(false)
        .flexible(true)
        .delimiter(delimiter)
        .from_reader(text.as_bytes());
    let rows = reader.records().map_while(Result::ok).take(SAMPLE_ROWS);
    let to_padded_row = |record: csv::StringRecord| {
        let mut row: Vec<_> = record.iter().map(|cell| cell.trim().to_owned()).collect();
        row.resize(row.len().max(width), String::new());
        row
    };
    rows.map(to_padded_row).collect()
}

/// Returns whether a column has non-empty cells and at least half of them satisfy `predicate`.
fn half_or_more_cells_match(
    sample: &[Vec<String>],
    index: usize,
    predicate: impl Fn(&str) -> bool,
) -> bool {
    let filled = sample.iter().map(|row| row[index].as_str()).filter(|cell| !cell.is_empty());
    let (total, matching) = filled.fold((0, 0), |(total, matching), cell| {
        (total + 1, matching + usize::from(predicate(cell)))
    });
    matching > 0 && matching * 2 >= total
}

fn is_date(cell: &str) -> bool {
    Timestamp::parse(cell).is_some()
}

/// Returns whether `cell` is a date without a time of day.
fn is_date_only(cell: &str) -> bool {
    matches!(Timestamp::parse(cell), Some(Timestamp::Text(date)) if !date.has_time())
}

/// Returns whether `cell` is a time of day without a date.
fn is_time_only(cell: &str) -> bool {
    let may_be_time = cell.contains([':', '.']) && cell.len() < 16 && !is_date(cell);
    may_be_time
        && ParsedDate::parse(&format!("2026-01-02 {cell}")).is_some_and(ParsedDate::has_time)
}

/// Assigns fields to columns, checking the field that each name suggests against the sampled cells.
/// Each entry of `recognised` holds a column's index, its suggested field, and whether its name is
/// specific to a well-known system (a vendor name).
fn choose_columns(
    header: &[String],
    recognised: Vec<(usize, CallField, bool)>,
    sample: &[Vec<String>],
) -> Vec<Column> {
    let has_digits = |cell: &str| cell.bytes().any(|octet| octet.is_ascii_digit());
    let is_duration = |cell: &str| values::parse_duration(cell, 1.0).is_some();
    let mut found: Vec<(bool, Column)> = Vec::new();
    for (index, field, is_vendor) in recognised {
        let half_or_more =
            |predicate: &dyn Fn(&str) -> bool| half_or_more_cells_match(sample, index, predicate);
        let column_as = |field: CallField| Some(Column::new(field, index, &header[index]));
        let column = match field {
            CallField::Start | CallField::Answer | CallField::End | CallField::Submitted
                if half_or_more(&is_date) =>
            {
                column_as(field)
            }
            // A name such as `Call time` can mean a timestamp or a duration, so the cells decide.
            CallField::Start | CallField::Duration
                if half_or_more(&is_duration) && !half_or_more(&is_time_only) =>
            {
                column_as(CallField::Duration)
            }
            CallField::Answer | CallField::TalkTime if half_or_more(&is_duration) => {
                column_as(CallField::TalkTime)
            }
            CallField::Duration if half_or_more(&is_date) => column_as(CallField::Start),
            CallField::TalkTime if half_or_more(&is_date) => column_as(CallField::Answer),
            CallField::Duration | CallField::RingTime if half_or_more(&is_duration) => {
                column_as(field)
            }
            CallField::Caller
            | CallField::Callee
            | CallField::LocalNumber
            | CallField::RemoteNumber
                if half_or_more(&has_digits) =>
            {
                column_as(field)
            }
            CallField::Pages | CallField::TotalPages
                if half_or_more(&|it| values::parse_number(it).is_some()) =>
            {
                column_as(field)
            }
            CallField::Direction => {
                let is_boolean = Column::new(field, index, &header[index]).is_boolean;
                if half_or_more(&|it| values::parse_direction(it, is_boolean).is_some()) {
                    column_as(field)
                } else {
                    // A `type` column may instead tell whether a call is a fax.
                    sample
                        .iter()
                        .any(|row| values::mentions_fax(&row[index]))
                        .then(|| column_as(CallField::Kind))
                        .flatten()
                }
            }
            CallField::Result | CallField::Job | CallField::Kind | CallField::Label => {
                column_as(field)
            }
            _ => None,
        };
        found.extend(column.map(|column| (is_vendor, column)));
    }
    let is_epoch = |column: &Column| {
        half_or_more_cells_match(sample, column.index, |it| {
            matches!(Timestamp::parse(it), Some(Timestamp::Epoch(_)))
        })
    };
    // Among several columns for one field, prefer a vendor-specific name, and then local time over
    // Unix time.
    found.stable_sort_by_key(|(is_vendor, column)| {
        (column.field, !is_vendor, is_epoch(column), column.index)
    });
    // Keep the best column for each field. A field that may repeat also keeps further columns.
    // However, if the best one has a vendor-specific name, those with generic names are dropped.
    let may_repeat =
        |field: CallField| matches!(field, CallField::Result | CallField::Kind | CallField::Label);
    let mut columns: Vec<(bool, Column)> = Vec::new();
    for (is_vendor, column) in found {
        let first = columns.iter().find(|(_, it)| it.field == column.field);
        if first.is_none_or(|(is_first_vendor, _)| {
            may_repeat(column.field) && *is_first_vendor == is_vendor
        }) {
            columns.push((is_vendor, pair_with_time_column(column, header, sample)));
        }
    }
    let mut columns: Vec<_> = columns.into_iter().map(|(_, column)| column).collect();
    // If caller and callee are known, the local and remote numbers are redundant.
    if [CallField::Caller, CallField::Callee]
        .iter()
        .all(|party| columns.iter().any(|it| it.field == *party))
    {
        columns.retain(|it| !matches!(it.field, CallField::LocalNumber | CallField::RemoteNumber));
    }
    // Unix time and local time cannot be compared. Keep an answer or end column only if it and the
    // start column are both in Unix time, or neither is.
    let start_column = columns.iter().find(|it| it.field == CallField::Start).copied();
    if let Some(start_column) = start_column {
        let is_answer_or_end =
            |field: CallField| matches!(field, CallField::Answer | CallField::End);
        columns.retain(|it| !is_answer_or_end(it.field) || is_epoch(it) == is_epoch(&start_column));
    }
    columns
}

/// If `column` holds dates without a time of day, pairs it with the next column that holds times of
/// day, if any. The search wraps around to the first column.
fn pair_with_time_column(column: Column, header: &[String], sample: &[Vec<String>]) -> Column {
    let has_dates_only = matches!(
        column.field,
        CallField::Start | CallField::Answer | CallField::End | CallField::Submitted
    ) && half_or_more_cells_match(sample, column.index, is_date_only)
        && sample.iter().any(|row| !row[column.index].is_empty());
    let has_times = |index: &usize| {
        half_or_more_cells_match(sample, *index, is_time_only)
            && sample.iter().any(|row| is_time_only(&row[*index]))
    };
    // A duration can look like a time of day, so duration columns are excluded.
    let is_duration = |index: &usize| {
        columns::field_for_name(&header[*index]).is_some_and(|(field, _)| {
            matches!(field, CallField::Duration | CallField::TalkTime | CallField::RingTime)
        })
    };
    let search_order = (column.index + 1..header.len()).chain(0..column.index);
    let time_index =
        search_order.filter(|index| has_dates_only && !is_duration(index)).find(has_times);
    Column { time_index, ..column }
}

/// Describes the first required field that `columns` lack, if any.
fn missing_field(columns: &[Column]) -> Option<&'static str> {
    let has = |fields: &[CallField]| columns.iter().any(|column| fields.contains(&column.field));
    let has_duration_or_pages =
        has(&[CallField::Duration, CallField::TalkTime, CallField::Pages, CallField::TotalPages])
            || has(&[CallField::End]) && has(&[CallField::Start, CallField::Answer]);
    if find_start_column(columns).is_none() {
        Some("the start time (`start`)")
    } else if !has(&[CallField::Caller, CallField::Callee, CallField::RemoteNumber]) {
        Some("the calling or called number (`caller`, `callee`)")
    // A table with a direction column is accepted even without durations or pages.
    } else if !has_duration_or_pages && !has(&[CallField::Direction]) {
        Some("the call duration (`duration`)")
    } else {
        None
    }
}
