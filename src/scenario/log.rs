//! Tables of documents that are replayed: CSV files with the columns at, from, to and document, as
//! spreadsheets save them. Knows rows and where they stand, never what a replay does.
//!
//! Commas, semicolons or tabs stand between the fields. A title may stand above the header, and other columns
//! beside those four: a duration is that of the call, pages are those of the document. Rows may stand in any order.

use std::path::{Path, PathBuf};

use super::calendar::{Clock, Moment};
use super::kind::Kind;
use super::problem::Problem;
use super::reader::Reader;
use super::replay::StandIns;
use super::stand_ins::Ends;
use super::traffic::{Direction, LogRow};
use crate::call_logs::{LogText, ParsedDate, field_start_column, is_phone_number, parse_duration};
use crate::ids::{FacsimileId, TerminalId};
use crate::ordering::StableSort as _;
use crate::units::{Date, Span, Time};

/// Makes a problem of a file that has no text, and why.
pub(super) type Unreadable<'a> = &'a dyn Fn(&Path, &str) -> Problem;

/// The columns of a table.
const HEADER: [&str; 4] = ["at", "from", "to", "document"];
/// Columns that a table may have: how long calls took, and how many pages documents have.
const DURATION: &str = "duration";
const PAGES: &str = "pages";
/// What may stand between fields.
const DELIMITERS: [char; 4] = [',', ';', '\t', '|'];

/// What is read of a table.
#[derive(Default)]
pub(super) struct CallTable {
    /// What problems call its files.
    files: Vec<String>,
    rows: Vec<Row>,
}

struct Row {
    at: At,
    /// From, to and document.
    names: [String; 3],
    /// How long its call took, if the table says so.
    time: Option<Span>,
    pages: Option<u32>,
    place: RowPosition,
}

/// Where a row stands: the number of its file, its line, and the columns of its fields.
#[derive(Clone, Copy)]
struct RowPosition {
    file: usize,
    line: usize,
    columns: [usize; 4],
}

/// When a document comes, as a row says it.
#[derive(Clone, Copy)]
enum At {
    Moment(Moment),
    Date(Date),
}

impl CallTable {
    /// Whether this is such a table.
    pub(super) fn is_in(text: &str) -> bool {
        Header::find("", text).is_ok()
    }

    /// Reads these files as one table.
    pub(super) fn open(paths: &[PathBuf], unreadable: Unreadable) -> Result<Self, Problem> {
        let mut table = Self::default();
        for path in paths {
            let text = LogText::open(path).map_err(|why| unreadable(path, &why))?;
            table.add(&path.to_string_lossy(), &text.contents())?;
        }
        Ok(table)
    }

    /// Reads rows that stand in the scenario itself, under this name.
    pub(super) fn read(name: &str, text: &str) -> Result<Self, Problem> {
        let mut table = Self::default();
        table.add(name, text)?;
        Ok(table)
    }

    /// Adds the rows of the file called `file`.
    fn add(&mut self, file: &str, text: &str) -> Result<(), Problem> {
        let header = Header::find(file, text)?;
        self.files.push(file.to_owned());
        let mut parser = csv::ReaderBuilder::new()
            .has_headers(false)
            .flexible(true)
            .delimiter(header.delimiter as u8)
            .trim(csv::Trim::All)
            .from_reader(&text.as_bytes()[header.end..]);
        let mut rows = Vec::new();
        for record in parser.records() {
            let record = record.expect("text in memory can be read");
            let position = record.position().expect("a record stands somewhere");
            let line = header.line + position.line() as usize;
            let raw = &text[header.end + position.byte() as usize..];
            let filled = (0..record.len())
                .rev()
                .find(|&field| !record[field].is_empty())
                .map_or(0, |it| it + 1);
            // Spreadsheets leave rows of commas alone.
            if filled == 0 {
                continue;
            }
            if filled > header.width || header.columns.iter().any(|&column| column >= record.len())
            {
                let (count, all) = (record.len(), HEADER.join(","));
                let wanted = if header.width == 4 {
                    "the four fields"
                } else {
                    "one field per column, including"
                };
                let plural = if count == 1 { "" } else { "s" };
                let message =
                    format!("this row has {count} field{plural}; expected {wanted} {all}");
                return Err(Problem::of(format!("{file}:{line}:1"), message));
            }
            let [at, from, to, document] = header.columns.map(|column| record[column].to_owned());
            let columns =
                header.columns.map(|field| field_start_column(raw, field, header.delimiter as u8));
            let place = RowPosition { file: self.files.len() - 1, line, columns };
            let time = header.duration.and_then(|column| record.get(column));
            let time = time.and_then(|text| parse_duration(text, 1.0));
            let pages = header.pages.and_then(|column| record.get(column)?.parse().ok());
            rows.push((at, [from, to, document], (time, pages), place));
        }
        let dates: Vec<_> = rows.iter().map(|(at, ..)| ParsedDate::parse(at)).collect();
        let day_first = dates.iter().flatten().find_map(|date| date.implied_day_first());
        for ((at, names, (time, pages), place), date) in rows.into_iter().zip(dates) {
            let at = instant(&at, date, day_first);
            let at = at.map_err(|message| self.problem(place, 0, &message))?;
            self.rows.push(Row { at, names, time, pages, place });
        }
        Ok(())
    }

    /// A problem of a field: the number of its column among those of [`HEADER`].
    fn problem(&self, place: RowPosition, field: usize, message: &str) -> Problem {
        let RowPosition { file, line, columns } = place;
        let message = message.replace(char::is_control, " ");
        Problem::of(format!("{}:{line}:{}", self.files[file], columns[field]), message)
    }

    /// The earliest date, if there are dates.
    pub(super) fn first_date(&self) -> Option<Date> {
        let dates = self.rows.iter().filter_map(|row| match row.at {
            At::Date(date) => Some(date),
            At::Moment(_) => None,
        });
        dates.min()
    }

    /// How long after the start of a run the last document comes. `since` says it of a date.
    pub(super) fn last(&self, since: impl Fn(Date) -> Span, start: Clock) -> Span {
        let spans = self.rows.iter().map(|row| match row.at {
            At::Date(date) => since(date),
            At::Moment(moment) => moment.first(start).since(Time::ZERO),
        });
        spans.max().unwrap_or(Span::ZERO)
    }

    /// Its ends: who calls and who is called, in the order of the rows.
    pub(super) fn ends(&self) -> impl Iterator<Item = &str> {
        self.rows.iter().flat_map(|row| row.names[..2].iter().map(String::as_str))
    }

    /// The documents, in order of time.
    pub(super) fn replay(
        &self,
        stand_ins: &StandIns,
        reader: &Reader,
    ) -> Result<Vec<LogRow>, Problem> {
        let mut terminals = Ends::new(&stand_ins.terminals, "terminals", reader);
        let mut facsimiles = Ends::new(&stand_ins.facsimiles, "facsimiles", reader);
        let rows = self.rows.iter().map(|row| {
            let said = row.replay(reader, &mut terminals, &mut facsimiles);
            said.map_err(|(field, message)| self.problem(row.place, field, &message))
        });
        let mut rows = rows.collect::<Result<Vec<_>, _>>()?;
        rows.stable_sort_by_key(|row| row.at);
        Ok(rows)
    }
}

/// Where a table begins.
struct Header {
    /// Its line, from 1.
    line: usize,
    /// The octets up to its end.
    end: usize,
    delimiter: char,
    /// How many columns there are.
    width: usize,
    /// Which are those of [`HEADER`].
    columns: [usize; 4],
    /// How long calls took, and how many pages there were, if a column says so.
    duration: Option<usize>,
    pages: Option<usize>,
}

impl Header {
    fn find(file: &str, text: &str) -> Result<Self, Problem> {
        let mut end = 0;
        let mut first = None;
        for (line, content) in (1..).zip(text.split_inclusive('\n')) {
            end += content.len();
            for delimiter in DELIMITERS {
                let is_frame = |c: char| c == '"' || c.is_whitespace();
                let names =
                    content.split(delimiter).map(|name| name.trim_matches(is_frame).to_lowercase());
                let names: Vec<_> = names.collect();
                let found = HEADER.map(|wanted| names.iter().position(|name| name == wanted));
                if let [Some(at), Some(from), Some(to), Some(document)] = found {
                    let width =
                        names.iter().rposition(|name| !name.is_empty()).map_or(0, |it| it + 1);
                    return Ok(Self {
                        line,
                        end,
                        delimiter,
                        width,
                        columns: [at, from, to, document],
                        duration: names.iter().position(|name| name == DURATION),
                        pages: names.iter().position(|name| name == PAGES),
                    });
                }
            }
            if !content
                .trim_matches(|c: char| c.is_whitespace() || DELIMITERS.contains(&c))
                .is_empty()
            {
                first.get_or_insert(line);
            }
        }
        let header = HEADER.join(",");
        Err(match first {
            None => {
                Problem::of(file, format!("the log is empty; start it with the header {header}"))
            }
            Some(line) => {
                let message = format!("no header found in this row or below it; expected {header}");
                Problem::of(format!("{file}:{line}:1"), message)
            }
        })
    }
}

/// When a document comes.
fn instant(text: &str, date: Option<ParsedDate>, day_first: Option<bool>) -> Result<At, String> {
    let Some(date) = date else {
        // A spreadsheet may have written a comma in a number.
        let moment =
            text.parse().or_else(|error| text.replace(',', ".").parse().map_err(|_: String| error));
        return moment.map(At::Moment);
    };
    if date.is_ambiguous() && day_first.is_none() {
        let either = [true, false]
            .map(|day_first| date.resolve(day_first).map_or(String::new(), Date::format_day));
        let [one, other] = either;
        return Err(format!("`{text}` could be {one} or {other}; write dates in the form {one}"));
    }
    let known = date.resolve(day_first.unwrap_or(true)).map(At::Date);
    known.ok_or_else(|| format!("`{text}` is not a date; use the form 2026-03-04 09:30"))
}

impl Row {
    /// What it says of the parts of a scenario, or what is wrong with which field. Numbers that are no part's name
    /// belong to those who stand in for others.
    fn replay(
        &self,
        reader: &Reader,
        terminals: &mut Ends<TerminalId>,
        facsimiles: &mut Ends<FacsimileId>,
    ) -> Result<LogRow, (usize, String)> {
        let problem = |field: usize| move |message: String| (field, message);
        let [from, to, document] = &self.names;
        let at = match self.at {
            At::Moment(moment) => moment.first(reader.start),
            At::Date(date) => Time::ZERO + date.since(reader.start_date.unwrap_or(date)),
        };
        let end = |name: &str| {
            let is_number = reader.names.find(name).is_none() && is_phone_number(name);
            let ends = [Kind::Terminal, Kind::Facsimile];
            if is_number { Ok(None) } else { reader.names.resolve(name, &ends).map(Some) }
        };
        let ends = (end(from).map_err(problem(1))?, end(to).map_err(problem(2))?);
        // Numbers are busy at no time: as many stand for them as have calls.
        let now = (Date::MONDAY, Date::MONDAY);
        let (terminal, facsimile) =
            (|name| terminals.find(name, now, None), |name| facsimiles.find(name, now, None));
        let (mut terminal, mut facsimile) = (terminal, facsimile);
        let (direction, terminal, facsimile) = match ends {
            (Some((Kind::Terminal, from)), Some((Kind::Facsimile, to))) => {
                (Direction::Outgoing, from.into(), to.into())
            }
            (Some((Kind::Facsimile, from)), Some((Kind::Terminal, to))) => {
                (Direction::Incoming, to.into(), from.into())
            }
            (Some((Kind::Terminal, from)), None) => {
                (Direction::Outgoing, from.into(), facsimile(to).map_err(problem(2))?)
            }
            (None, Some((Kind::Terminal, to))) => {
                (Direction::Incoming, to.into(), facsimile(from).map_err(problem(1))?)
            }
            (Some((Kind::Facsimile, from)), None) => {
                (Direction::Incoming, terminal(to).map_err(problem(2))?, from.into())
            }
            (None, Some((Kind::Facsimile, to))) => {
                (Direction::Outgoing, terminal(from).map_err(problem(1))?, to.into())
            }
            (Some((kind, _)), Some(_)) => {
                let message = format!(
                    "both ends are {}s; one must be a client and the other a remote fax \
                         machine",
                    kind.noun()
                );
                return Err(problem(2)(message));
            }
            _ => {
                let message =
                    "both ends are phone numbers; replace your own with the name of a client";
                return Err(problem(2)(message.to_owned()));
            }
        };
        let (_, document) =
            reader.names.resolve(document, &[Kind::Document]).map_err(problem(3))?;
        Ok(LogRow {
            at,
            direction,
            terminal,
            facsimile,
            document,
            pages: self.pages,
            call_time: self.time,
        })
    }
}
