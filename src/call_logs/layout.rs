//! The layout of a table of calls: its delimiter, its first row, and the meaning of its columns.
//! Knows the beginning of a table, never what is made of its rows.
//!
//! The header may be any of the first lines, below a title. Tables without a header are recognised
//! by their cells. For all others an option names the columns.

use super::columns::{self, Field};
use super::dates::{Stamp, Written};
use super::{Reading, values};
use crate::ordering::StableSort as _;

/// What may stand between fields.
pub(super) const DELIMITERS: [u8; 4] = *b",;\t|";
/// A table begins in one of so many lines.
const TOP: usize = 40;
/// A header or row at the top has no more octets.
const LONGEST: usize = 1 << 16;
/// How many rows are used to judge a column.
const SAMPLE: usize = 200;

/// Tables without a header: their names, and their columns as the program that writes them calls them.
///
/// - Asterisk's `cdr_csv.c`; `loguniqueid`, `loguserfield` and `newcdrcolumns` in `cdr.conf` add columns at the end.
///   FreeSWITCH's template `asterisk` is the same. `cdr_custom.conf.sample` puts the account behind them.
/// - FreeSWITCH's `mod_cdr_csv`: the templates `example`, `snom` and `linksys` of `cdr_csv.conf.xml` differ behind the
///   cause.
/// - Its template `opencdrrate`, which has no start.
const FORMS: [(&str, &str); 4] = [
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

/// Tables with a header: a name in it that no others have.
const HEADERS: [(&str, &str); 4] = [
    ("Cisco CDR file", "cdrRecordType"),
    ("FusionPBX CDR export", "xml_cdr_uuid"),
    ("FusionPBX fax list", "fax_file_uuid"),
    ("Asterisk CDR table", "dstchannel"),
];

/// The message for a file that is none of these.
const NONE: &str = "unrecognised call log format. faxsim reads HylaFAX xferfaxlog files, Asterisk and FreeSWITCH Master.csv \
     files, and tables whose header has columns such as start, duration, caller and callee. For other tables, \
     map the columns with `columns`: start=1,duration=2,caller=3,callee=4";

/// A column of a table.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Column {
    pub(super) field: Field,
    /// Its place among the columns, from 0.
    pub(super) at: usize,
    /// The column with the time of day, if this one has only the day.
    pub(super) time: Option<usize>,
    /// How many seconds a bare number counts.
    pub(super) unit: f64,
    /// Whether its cells answer a question in its name with yes or no: `incoming`, `fax_success`.
    pub(super) is_answer: bool,
    /// Whether its name says that it is by UTC.
    pub(super) is_utc: bool,
}

/// How a table is laid out.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Layout {
    /// What to call it.
    pub(super) form: String,
    pub(super) delimiter: u8,
    /// Octets and lines before its first row.
    pub(super) begin: usize,
    pub(super) line: usize,
    pub(super) columns: Vec<Column>,
    /// The cells of its header, if it has one.
    pub(super) header: Vec<String>,
}

/// A line at the top of a file.
struct Top {
    /// The octets before it, and its number from 1.
    begin: usize,
    line: usize,
}

/// A record at the top of a file: a text in quotes may have several lines.
struct Record {
    cells: Vec<String>,
    /// The octets and lines up to its end.
    end: usize,
    line: usize,
}

impl Layout {
    /// The layout of this text, or why it is no table of calls.
    pub(super) fn find(text: &str, reading: &Reading) -> Result<Self, String> {
        let mut end = 0;
        let lines = (1..).zip(text.split_inclusive('\n')).map(|(line, text)| {
            let begin = end;
            end += text.len();
            (text, Top { begin, line })
        });
        let lines = lines.filter(|(text, _)| !text.trim().is_empty());
        let tops: Vec<_> = lines.map(|(_, top)| top).take(TOP).collect();
        if !reading.columns.is_empty() {
            return Self::given(text, &tops, reading);
        }
        let with_header = tops.iter().flat_map(|top| {
            DELIMITERS
                .into_iter()
                .filter_map(move |delimiter| Self::with_header(text, top, delimiter))
        });
        // The layout with the most columns; of equal ones the first.
        let best = with_header.min_by_key(|layout| usize::MAX - layout.columns.len());
        let without = || {
            tops.iter().find_map(|top| {
                DELIMITERS
                    .into_iter()
                    .find_map(|delimiter| Self::without_header(text, top, delimiter))
            })
        };
        best.or_else(without).ok_or_else(|| lack(text, &tops).unwrap_or_else(|| NONE.to_owned()))
    }

    /// The layout if this line is a header.
    fn with_header(text: &str, top: &Top, delimiter: u8) -> Option<Self> {
        let (Record { cells: header, end, line }, columns) = named(text, top, delimiter)?;
        let has = |name: &str| header.iter().any(|cell| cell.eq_ignore_ascii_case(name));
        let form = HEADERS.iter().find(|(_, name)| has(name)).map_or("CDR table", |(form, _)| form);
        lacking(&columns).is_none().then(|| Self {
            form: form.to_owned(),
            delimiter,
            begin: end,
            line,
            columns,
            header,
        })
    }

    /// The layout if this is the first row of a form without a header.
    fn without_header(text: &str, top: &Top, delimiter: u8) -> Option<Self> {
        let cells = record(text, top, delimiter).cells;
        let fits = |at: usize, field: Field| {
            let cell = cells[at].as_str();
            match field {
                Field::Start | Field::End => Stamp::read(cell).is_some(),
                Field::Answer => cell.is_empty() || Stamp::read(cell).is_some(),
                Field::Duration | Field::Talk => values::duration(cell, 1.0).is_some(),
                _ => true,
            }
        };
        FORMS.iter().find_map(|(form, names)| {
            let names: Vec<_> = names.split(',').collect();
            let columns: Vec<_> = names
                .iter()
                .enumerate()
                .filter_map(|(at, name)| Some(Column::new(columns::field(name)?.0, at, name)))
                .collect();
            let fits = names.len() <= cells.len() && columns.iter().all(|it| fits(it.at, it.field));
            fits.then(|| Self {
                form: (*form).to_owned(),
                delimiter,
                begin: top.begin,
                line: top.line - 1,
                columns,
                header: Vec::new(),
            })
        })
    }

    /// The layout from the option for columns, which gives names in a header, or numbers from 1.
    fn given(text: &str, tops: &[Top], reading: &Reading) -> Result<Self, String> {
        let place = |cells: &[String], column: &str| match column.parse::<usize>() {
            Ok(number) => number.checked_sub(1).filter(|at| *at < cells.len()),
            Err(_) => cells.iter().position(|cell| cell.eq_ignore_ascii_case(column)),
        };
        let all = |cells: &[String]| -> Option<Vec<Column>> {
            let column = |(field, column): &(Field, String)| {
                let at = place(cells, column)?;
                Some(Column::new(*field, at, &cells[at]))
            };
            reading.columns.iter().map(column).collect()
        };
        for top in tops {
            for delimiter in DELIMITERS {
                let Record { cells: header, end, line } = record(text, top, delimiter);
                let Some(columns) = all(&header) else { continue };
                let Some(start) = start(&columns) else { continue };
                let is_row = Stamp::read(&header[start.at]).is_some();
                let sample = sample(&text[end..], delimiter, header.len());
                if !is_row
                    && sample.iter().filter(|row| Stamp::read(&row[start.at]).is_some()).count()
                        == 0
                {
                    continue;
                }
                let columns =
                    columns.into_iter().map(|it| with_time(it, &header, &sample)).collect();
                let (begin, line) = if is_row { (top.begin, top.line - 1) } else { (end, line) };
                let header = if is_row { Vec::new() } else { header };
                return Ok(Self {
                    form: "CDR table".to_owned(),
                    delimiter,
                    begin,
                    line,
                    columns,
                    header,
                });
            }
        }
        let named: Vec<_> = reading.columns.iter().map(|(_, column)| column.as_str()).collect();
        Err(format!(
            "no line has the columns {} with a date in the `start` column",
            named.join(", ")
        ))
    }

    /// The column with the start of calls, or else with their answer or end.
    pub(super) fn start(&self) -> &Column {
        start(&self.columns).expect("a layout has dates")
    }

    pub(super) fn first(&self, field: Field) -> Option<&Column> {
        self.columns.iter().find(|column| column.field == field)
    }
}

impl Column {
    fn new(field: Field, at: usize, name: &str) -> Self {
        let name = name.to_lowercase();
        let is_in_minutes =
            name.contains("(min") || name.contains("minute") || name.contains("[min");
        let is_in_thousandths =
            name.contains("msec") || name.contains("(ms") || name.contains("milli");
        Self {
            field,
            at,
            time: None,
            unit: match (is_in_minutes, is_in_thousandths) {
                (true, _) => 60.0,
                (_, true) => 1e-3,
                _ => 1.0,
            },
            is_answer: name.contains("success") || name == "incoming",
            is_utc: name.contains("utc") || name.contains("gmt"),
        }
    }
}

/// A record at the top and the columns that it names, if there are at least three.
fn named(text: &str, top: &Top, delimiter: u8) -> Option<(Record, Vec<Column>)> {
    let record = record(text, top, delimiter);
    let header = &record.cells;
    let named: Vec<_> = header
        .iter()
        .enumerate()
        .filter_map(|(at, name)| {
            columns::field(name).map(|(field, is_known)| (at, field, is_known))
        })
        .collect();
    if named.len() < 3 {
        return None;
    }
    let sample = sample(&text[record.end..], delimiter, header.len());
    let columns = choose_columns(header, named, &sample);
    Some((record, columns))
}

/// What is missing in a table whose header names some columns, but not all that are needed.
fn lack(text: &str, tops: &[Top]) -> Option<String> {
    let headers = tops.iter().flat_map(|top| {
        DELIMITERS.into_iter().filter_map(move |delimiter| named(text, top, delimiter))
    });
    let (Record { end, line, .. }, columns) = headers.max_by_key(|(_, columns)| columns.len())?;
    if text[end..].trim().is_empty() {
        return Some(format!(
            "there are no calls below the header in line {line}; use a log that contains calls"
        ));
    }
    let known: Vec<_> = columns.iter().map(|column| column.field.name()).collect();
    let lacking = lacking(&columns).filter(|_| known.len() > 1)?;
    Some(format!(
        "the header in line {line} has {}, but no recognised column for {lacking}. Map all the columns with \
         `columns`, such as start=1,duration=2,caller=3,callee=4",
        known.join(", ")
    ))
}

/// The column with the start of calls, or else with their answer or end.
fn start(columns: &[Column]) -> Option<&Column> {
    let dates = [Field::Start, Field::Answer, Field::End];
    dates.iter().find_map(|field| columns.iter().find(|column| column.field == *field))
}

/// The record that begins with this line.
fn record(text: &str, top: &Top, delimiter: u8) -> Record {
    let rest = &text.as_bytes()[top.begin..];
    let mut reader = csv::ReaderBuilder::new()
        .has_headers(false)
        .delimiter(delimiter)
        // Without this limit, a quote that is never closed would take in the whole file.
        .from_reader(&rest[..rest.len().min(LONGEST)]);
    let mut record = csv::StringRecord::new();
    let is_read = reader.read_record(&mut record).unwrap_or(false);
    let length = if is_read { reader.position().byte() as usize } else { 0 };
    let lines = rest[..length].split(|octet| *octet == b'\n').count() - 1;
    Record {
        cells: record.iter().map(|cell| cell.trim().to_owned()).collect(),
        end: top.begin + length,
        line: top.line - 1 + lines.max(1),
    }
}

/// The first rows, with at least so many cells each.
fn sample(text: &str, delimiter: u8, width: usize) -> Vec<Vec<String>> {
    let mut reader = csv::ReaderBuilder::new()
        .has_headers(false)
        .flexible(true)
        .delimiter(delimiter)
        .from_reader(text.as_bytes());
    let rows = reader.records().map_while(Result::ok).take(SAMPLE);
    let row = |record: csv::StringRecord| {
        let mut row: Vec<_> = record.iter().map(|cell| cell.trim().to_owned()).collect();
        row.resize(row.len().max(width), String::new());
        row
    };
    rows.map(row).collect()
}

/// Whether at least half of the cells in a column that are not empty fit.
fn most(sample: &[Vec<String>], at: usize, fits: impl Fn(&str) -> bool) -> bool {
    let filled = sample.iter().map(|row| row[at].as_str()).filter(|cell| !cell.is_empty());
    let (all, fitting) =
        filled.fold((0, 0), |(all, fitting), cell| (all + 1, fitting + usize::from(fits(cell))));
    fitting > 0 && fitting * 2 >= all
}

fn is_date(cell: &str) -> bool {
    Stamp::read(cell).is_some()
}

/// Whether this is a date without a time of day.
fn is_day(cell: &str) -> bool {
    matches!(Stamp::read(cell), Some(Stamp::Written(written)) if !written.has_time())
}

/// Whether this is a time of day alone.
fn is_time(cell: &str) -> bool {
    let is_short = cell.contains([':', '.']) && cell.len() < 16 && !is_date(cell);
    is_short && Written::read(&format!("2026-01-02 {cell}")).is_some_and(Written::has_time)
}

/// The meaning of each column, by its name and its cells.
fn choose_columns(
    header: &[String],
    named: Vec<(usize, Field, bool)>,
    sample: &[Vec<String>],
) -> Vec<Column> {
    let has_digits = |cell: &str| cell.bytes().any(|octet| octet.is_ascii_digit());
    let is_span = |cell: &str| values::duration(cell, 1.0).is_some();
    let mut found: Vec<(bool, Column)> = Vec::new();
    for (at, field, is_known) in named {
        let most = |fits: &dyn Fn(&str) -> bool| most(sample, at, fits);
        let column = |field: Field| Some(Column::new(field, at, &header[at]));
        let column = match field {
            Field::Start | Field::Answer | Field::End | Field::Submitted if most(&is_date) => {
                column(field)
            }
            // In some tables `Call time` is a duration.
            Field::Start | Field::Duration if most(&is_span) && !most(&is_time) => {
                column(Field::Duration)
            }
            Field::Answer | Field::Talk if most(&is_span) => column(Field::Talk),
            Field::Duration if most(&is_date) => column(Field::Start),
            Field::Talk if most(&is_date) => column(Field::Answer),
            Field::Duration | Field::Ringing if most(&is_span) => column(field),
            Field::Caller | Field::Callee | Field::Own | Field::Remote if most(&has_digits) => {
                column(field)
            }
            Field::Pages | Field::AllPages if most(&|it| values::number(it).is_some()) => {
                column(field)
            }
            Field::Direction => {
                let is_answer = Column::new(field, at, &header[at]).is_answer;
                if most(&|it| values::way(it, is_answer).is_some()) {
                    column(field)
                } else {
                    // A column `type` may say whether a call is a fax.
                    sample
                        .iter()
                        .any(|row| values::names_fax(&row[at]))
                        .then(|| column(Field::Kind))
                        .flatten()
                }
            }
            Field::Result | Field::Job | Field::Kind | Field::Label => column(field),
            _ => None,
        };
        found.extend(column.map(|column| (is_known, column)));
    }
    let is_epoch = |column: &Column| {
        most(sample, column.at, |it| matches!(Stamp::read(it), Some(Stamp::Epoch(_))))
    };
    // Of several columns for a field, the one with a well-known name comes first; of dates, the one
    // in local time.
    found.stable_sort_by_key(|(is_known, column)| {
        (column.field, !is_known, is_epoch(column), column.at)
    });
    let may_repeat = |field: Field| matches!(field, Field::Result | Field::Kind | Field::Label);
    let mut columns: Vec<(bool, Column)> = Vec::new();
    for (is_known, column) in found {
        let first = columns.iter().find(|(_, it)| it.field == column.field);
        if first.is_none_or(|(is_first_known, _)| {
            may_repeat(column.field) && *is_first_known == is_known
        }) {
            columns.push((is_known, with_time(column, header, sample)));
        }
    }
    let mut columns: Vec<_> = columns.into_iter().map(|(_, column)| column).collect();
    // With caller and callee known, other numbers add nothing.
    if [Field::Caller, Field::Callee].iter().all(|end| columns.iter().any(|it| it.field == *end)) {
        columns.retain(|it| !matches!(it.field, Field::Own | Field::Remote));
    }
    // Dates by different clocks can't be compared.
    let start = columns.iter().find(|it| it.field == Field::Start).copied();
    if let Some(start) = start {
        let is_date = |field: Field| matches!(field, Field::Answer | Field::End);
        columns.retain(|it| !is_date(it.field) || is_epoch(it) == is_epoch(&start));
    }
    columns
}

/// Adds the next column with times of day to a column of days, if there is one.
fn with_time(column: Column, header: &[String], sample: &[Vec<String>]) -> Column {
    let is_of_days =
        matches!(column.field, Field::Start | Field::Answer | Field::End | Field::Submitted)
            && most(sample, column.at, is_day)
            && sample.iter().any(|row| !row[column.at].is_empty());
    let has_times =
        |at: &usize| most(sample, *at, is_time) && sample.iter().any(|row| is_time(&row[*at]));
    // `Duration` looks like a time of day, too.
    let is_span = |at: &usize| {
        columns::field(&header[*at]).is_some_and(|(field, _)| {
            matches!(field, Field::Duration | Field::Talk | Field::Ringing)
        })
    };
    let time = (column.at + 1..header.len()).chain(0..column.at);
    let time = time.filter(|at| is_of_days && !is_span(at)).find(has_times);
    Column { time, ..column }
}

/// What these columns lack for calls to be understood.
fn lacking(columns: &[Column]) -> Option<&'static str> {
    let has = |fields: &[Field]| columns.iter().any(|column| fields.contains(&column.field));
    let has_length = has(&[Field::Duration, Field::Talk, Field::Pages, Field::AllPages])
        || has(&[Field::End]) && has(&[Field::Start, Field::Answer]);
    if start(columns).is_none() {
        Some("the start time (`start`)")
    } else if !has(&[Field::Caller, Field::Callee, Field::Remote]) {
        Some("the calling or called number (`caller`, `callee`)")
    } else if !has_length && !has(&[Field::Direction]) {
        Some("the call duration (`duration`)")
    } else {
        None
    }
}
