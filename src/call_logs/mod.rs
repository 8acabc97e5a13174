//! Records that fax servers and telephone systems keep of their calls. Whatever their form, they
//! become values of one type, [`Call`]. Never knows a scenario, nor what is made of a log.
//!
//! - `call` defines calls, `interner` stores their strings, and `error` reports invalid logs.
//! - `text` reads the text of files as people save them, and `dates` the dates in it.
//! - `hylafax` reads rows of HylaFAX's activity log. `layout` finds the layout of any other table,
//!   by the column names in `columns` or by the cells. `table` holds the rows of such tables, which
//!   `row` reads with `values`.
//! - `sides` finds which end of a call is the site's, and which calls are faxes.
//! - `begin` finds when in its minute a call began, `faxes` which calls are about one fax, and
//!   `servers` which server had each call.
//!
//! Several files are one log: those of a log that is rotated, or of several servers. Rows may stand in any order.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::PathBuf;

mod begin;
mod call;
mod columns;
mod dates;
mod error;
mod faxes;
mod hylafax;
mod interner;
mod layout;
mod reading;
mod row;
mod servers;
mod sides;
mod table;
#[cfg(test)]
mod tests;
mod text;
mod values;

pub use call::Direction;
pub(crate) use call::{Call, End, Known, NamedEnd};
pub(crate) use dates::Written;
pub(crate) use error::Wrong;
pub(crate) use faxes::Fax;
pub(crate) use interner::Text;
pub(crate) use reading::Reading;
pub(crate) use row::column;
pub(crate) use servers::Servers;
pub(crate) use text::{LogText, utf16};
pub(crate) use values::{duration, is_phone};

use columns::Field;
use hylafax::Row as Line;
use interner::Texts;
use row::Row;
use table::Table;

use crate::ordering::StableSort as _;
use crate::units::{Date, Span};

const DAY: Span = Span::from_secs(86_400);
/// The name for rows that two files of a log have.
const DOUBLE: &str = "doubles";
/// The name for an incomplete last row.
const CUT: &str = "cut off";
/// The name for calls that are no faxes.
pub(crate) const OTHER_CALLS: &str = "other calls";
/// A log is HylaFAX's if one of so many first lines is such a row.
const TOP: usize = 20;

/// What HylaFAX writes: a `SEND` takes its time from the dialling on, a `RECV` from the answer on.
const HYLAFAX: Known = Known {
    seconds: false,
    durations: true,
    pages: true,
    failures: true,
    dialling: true,
    ringing: false,
    submissions: false,
    utc: false,
};

/// What has been read of a log.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct CallLog {
    /// The names of its files, for error messages.
    files: Vec<String>,
    /// Calls with faxes, in order of time.
    pub(crate) calls: Vec<Call>,
    /// Other calls: when they began and how long they were.
    pub(crate) others: Vec<(Date, Span)>,
    pub(crate) known: Known,
    /// The systems that wrote its records, and the columns that were understood.
    pub(crate) forms: Vec<String>,
    pub(crate) fields: Vec<&'static str>,
    /// The site's fax numbers with the number of calls each, if they were found from the calls.
    pub(crate) numbers: Vec<(String, usize)>,
    texts: Texts,
    /// The dates of rows that are about no document.
    noted: Vec<Date>,
    /// How many rows are about no document, by their kinds.
    left_out: BTreeMap<&'static str, u32>,
}

impl CallLog {
    fn new() -> Self {
        Self {
            files: Vec::new(),
            calls: Vec::new(),
            others: Vec::new(),
            known: HYLAFAX,
            forms: Vec::new(),
            fields: Vec::new(),
            numbers: Vec::new(),
            texts: Texts::default(),
            noted: Vec::new(),
            left_out: BTreeMap::new(),
        }
    }

    /// Reads these files as one log.
    pub(crate) fn open(paths: &[PathBuf], reading: &Reading) -> Result<Self, Wrong> {
        let (mut log, mut rows, mut table) = (Self::new(), Activity::default(), Table::default());
        let mut earlier = HashSet::new();
        for path in paths {
            let text = LogText::open(path).map_err(|why| Wrong::Unreadable(path.clone(), why))?;
            let mut lines = HashSet::new();
            let is_new = |line: &str| {
                if paths.len() == 1 {
                    return true;
                }
                let mut hash = DefaultHasher::new();
                line.hash(&mut hash);
                lines.insert(hash.finish());
                !earlier.contains(&hash.finish())
            };
            let name = path.to_string_lossy();
            // A log that was just rotated has nothing in it.
            if text.lines().next().is_none() {
                continue;
            }
            log.files.push(name.clone().into_owned());
            if reading.columns.is_empty() && is_of_hylafax(&text) {
                log.add_activity(&text, &mut rows, is_new)?;
            } else {
                let file = (log.files.len() as u32 - 1, &*name);
                let (doubles, others) =
                    table.add(file, &text.whole(), reading, &mut log.texts, is_new)?;
                log.leave_out(DOUBLE, doubles);
                log.leave_out("other rows", others);
            }
            earlier.extend(lines);
        }
        table.one_clock();
        if log.files.is_empty() {
            let names =
                paths.iter().map(|path| path.to_string_lossy()).collect::<Vec<_>>().join(", ");
            return Err(Wrong::of_file(
                &names,
                "the log is empty; use a log that contains calls".to_owned(),
            ));
        }
        log.finish(rows, &table, reading)
    }

    /// The log of a program that has seen its calls itself, in any order.
    pub(crate) fn of_calls(calls: impl Iterator<Item = Seen>, known: Known) -> Self {
        let mut log = Self { known, files: vec![String::new()], ..Self::new() };
        let nothing = NamedEnd { text: log.texts.add(""), column: 1 };
        let calls = calls.map(|seen| Call {
            date: seen.date,
            submitted: seen.submitted,
            time: seen.time,
            direction: seen.direction,
            end: seen.end,
            pages: seen.pages,
            all_pages: None,
            modem: log.texts.add(&format!("line {} of {}", seen.line.1, seen.line.0)),
            job: log.texts.add(&seen.job.to_string()),
            near: nothing,
            far: nothing,
            file: 0,
            line: 0,
        });
        log.calls = calls.collect();
        log.calls.stable_sort_by_key(|call| call.date);
        log
    }

    /// The same log with only these fax calls, in order of time, and these other calls.
    pub(crate) fn with(&self, calls: Vec<Call>, others: Vec<(Date, Span)>) -> Self {
        Self { calls, others, ..self.clone() }
    }

    fn leave_out(&mut self, kind: &'static str, count: u32) {
        if count > 0 {
            *self.left_out.entry(kind).or_default() += count;
        }
    }

    /// Adds the rows of a file of HylaFAX that are new.
    fn add_activity(
        &mut self,
        text: &LogText,
        rows: &mut Activity,
        mut is_new: impl FnMut(&str) -> bool,
    ) -> Result<(), Wrong> {
        let file = self.files.len() as u32 - 1;
        let mut lines = text.lines().peekable();
        while let Some((line, content)) = lines.next() {
            let left_out = match Line::read(&content) {
                _ if !is_new(&content) => DOUBLE,
                Ok(Line::Submitted(job, date)) => {
                    rows.submitted.entry(self.texts.add(job)).or_default().extend(date);
                    self.noted.extend(date);
                    continue;
                }
                Ok(Line::Other(kind, date)) => {
                    self.noted.extend(date);
                    kind
                }
                Ok(Line::Attempt(row)) => {
                    rows.are_dated.push(row.date.is_some());
                    self.add_attempt(&row, file, line as u32);
                    continue;
                }
                Err(_) if lines.peek().is_none() && text.is_cut() && line > 1 => CUT,
                Err(wrong) => {
                    return Err(self.wrong(file, line as u32, wrong.column as u32, &wrong.message));
                }
            };
            self.leave_out(left_out, 1);
        }
        Ok(())
    }

    fn add_attempt(&mut self, row: &hylafax::Attempt<'_>, file: u32, line: u32) {
        let mut place = |end: hylafax::Text| {
            let text = if values::is_nobody(end.text) { "" } else { end.text };
            NamedEnd { text: self.texts.add(text), column: end.column as u32 }
        };
        let (near, far) = (place(row.near), place(row.far));
        self.calls.push(Call {
            date: row.date.unwrap_or(Date::MONDAY),
            submitted: None,
            time: row.time,
            direction: row.direction,
            end: row.end,
            pages: row.pages,
            all_pages: row.all_pages,
            modem: self.texts.add(row.modem),
            job: self.texts.add(row.job),
            near,
            far,
            file,
            line,
        });
    }

    /// Makes the log, once all files have been read.
    fn finish(mut self, rows: Activity, table: &Table, reading: &Reading) -> Result<Self, Wrong> {
        let is_activity = !rows.are_dated.is_empty();
        if is_activity {
            self.date_the_undated(rows.are_dated)?;
            self.forms.push("HylaFAX xferfaxlog".to_owned());
            self.fields = vec!["date", "duration", "sender", "number", "pages", "reason"];
        }
        self.known.submissions = !rows.submitted.is_empty();
        self.submit(rows.submitted);
        if !table.rows.is_empty() {
            self.add_table(table, reading, is_activity)?;
        }
        if self.calls.is_empty() {
            let message = "this log has no SEND or RECV records; use a log that contains some";
            return Err(Wrong::of_file(&self.files.join(", "), message.to_owned()));
        }
        self.calls.stable_sort_by_key(|call| call.date);
        Ok(self)
    }

    /// Gives attempts without a date that of the row before: rows are written when calls end. Some
    /// programs write the first day of their calendar in place of a missing date. It is recognised
    /// as the only day of its year, beside dates of other years.
    fn date_the_undated(&mut self, mut is_dated: Vec<bool>) -> Result<(), Wrong> {
        let calls = &mut self.calls;
        for year in [2001, 1970] {
            let of = |year| Date::from_ymd(year, 1, 1).expect("a year begins");
            let (day, year) = (of(year)..of(year) + DAY, of(year)..of(year + 1));
            let mut dated = calls.iter().zip(&is_dated).filter(|(_, is_dated)| **is_dated);
            let has_others = dated.clone().any(|(it, _)| !year.contains(&it.date));
            if has_others && dated.all(|(it, _)| !year.contains(&it.date) || day.contains(&it.date))
            {
                for (call, is_dated) in calls.iter().zip(&mut is_dated) {
                    *is_dated &= !day.contains(&call.date);
                }
            }
        }
        let mut dates = calls.iter().zip(&is_dated).filter(|(_, is_dated)| **is_dated);
        let Some(mut last) = dates.next().map(|(call, _)| call.date) else {
            let message = "no row of this log has a date".to_owned();
            return Err(Wrong::of_file(&self.files.join(", "), message));
        };
        for (call, is_dated) in calls.iter_mut().zip(is_dated) {
            if is_dated {
                last = call.date;
            }
            call.date = last;
        }
        Ok(())
    }

    /// Finds when the faxes of calls were submitted: at the last submission of the same job number
    /// before the call.
    fn submit(&mut self, mut submitted: HashMap<Text, Vec<Date>>) {
        for dates in submitted.values_mut() {
            dates.sort_unstable();
        }
        for call in self.calls.iter_mut().filter(|call| call.direction == Direction::Outgoing) {
            let dates = submitted.get(&call.job).map_or(&[][..], Vec::as_slice);
            let before = dates.partition_point(|date| *date <= call.date);
            call.submitted = before.checked_sub(1).map(|last| dates[last]);
        }
    }

    /// Adds the calls of tables.
    fn add_table(&mut self, table: &Table, reading: &Reading, beside: bool) -> Result<(), Wrong> {
        let files = self.files.join(", ");
        let (sides, numbers) = sides::sides(&table.rows, &self.texts, &reading.numbers)
            .map_err(|why| Wrong::of_file(&files, why))?;
        if numbers.is_empty() {
            let message = "cannot tell which end of these calls is your site; list your fax numbers in `fax-numbers`";
            return Err(Wrong::of_file(&files, message.to_owned()));
        }
        let known = table.known();
        self.known = if beside { self.known.both(known) } else { known };
        let modem = self.texts.add("");
        let end = |row: &Row| values::end(row.is_answered, row.said);
        let is_reached = |row: &Row| matches!(end(row), End::Through | End::Broken);
        // If calls have pages that reached nobody, the column counts the pages of the fax.
        let has_all = table.rows.iter().any(|row| row.pages > Some(0) && !is_reached(row));
        let mut known_calls = HashSet::new();
        for (row, side) in table.rows.iter().zip(sides) {
            // Telephone systems may write a row for each leg of a call.
            if !known_calls.insert((row.start, row.time, row.caller, row.callee)) {
                self.leave_out("legs", 1);
                continue;
            }
            let Some(side) = side else {
                self.leave_out("inside", 1);
                continue;
            };
            if !side.is_fax {
                self.others.push((row.start, row.time.unwrap_or_default()));
                self.leave_out(OTHER_CALLS, 1);
                continue;
            }
            let end = end(row);
            let all_pages = row.all_pages.or(row.pages.filter(|_| has_all));
            let pages = row.pages.filter(|_| !has_all);
            self.calls.push(Call {
                date: row.start,
                submitted: row.submitted,
                time: row.time,
                direction: side.direction,
                end,
                pages: pages.or(all_pages.filter(|_| end == End::Through)).unwrap_or(0),
                all_pages: all_pages.filter(|pages| *pages > 0),
                modem,
                job: row.job,
                near: NamedEnd { text: side.near, column: 1 },
                far: NamedEnd { text: side.far, column: 1 },
                file: row.file,
                line: row.line,
            });
        }
        let mut numbers: Vec<_> = numbers.into_iter().collect();
        numbers.stable_sort_by_key(|(text, calls)| (usize::MAX - calls, *text));
        self.numbers = numbers
            .into_iter()
            .map(|(text, calls)| (self.texts.get(text).to_owned(), calls))
            .collect();
        for layout in &table.layouts {
            if !self.forms.contains(&layout.form) {
                self.forms.push(layout.form.clone());
            }
            let mut fields: Vec<_> = layout.columns.iter().map(|column| column.field).collect();
            fields.sort_unstable();
            for field in fields.into_iter().filter(|field| *field != Field::Label) {
                if !self.fields.contains(&field.name()) {
                    self.fields.push(field.name());
                }
            }
        }
        Ok(())
    }

    fn wrong(&self, file: u32, line: u32, column: u32, message: &str) -> Wrong {
        let location = format!("{}:{line}:{column}", self.files[file as usize]);
        Wrong::Content { location, message: message.replace(char::is_control, " ") }
    }

    /// What is wrong with an end that the row of a call names.
    pub(crate) fn wrong_end(&self, call: &Call, end: NamedEnd, message: &str) -> Wrong {
        self.wrong(call.file, call.line, end.column, message)
    }

    pub(crate) fn text(&self, text: Text) -> &str {
        self.texts.get(text)
    }

    /// When the log begins: at most a day before its first call. Older dates are wrong.
    pub(crate) fn first_date(&self) -> Date {
        let first = self.calls[0].date;
        let earlier = self.noted.iter().filter(|date| first.since(**date) <= DAY);
        earlier.copied().min().unwrap_or(first).min(first)
    }

    /// When its last call was over, or a minute later.
    pub(crate) fn last_date(&self) -> Date {
        let over = |it: &Call| it.date + it.time.unwrap_or(Span::ZERO) + Span::from_secs(60);
        self.calls.iter().map(over).max().expect("a log has calls")
    }

    /// How many rows are left out, by their kinds.
    pub(crate) fn left_out(&self) -> Vec<(&'static str, u32)> {
        self.left_out.iter().map(|(kind, count)| (*kind, *count)).collect()
    }
}

/// A call that a program has seen itself.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Seen {
    pub(crate) date: Date,
    pub(crate) submitted: Option<Date>,
    pub(crate) time: Option<Span>,
    pub(crate) direction: Direction,
    pub(crate) end: End,
    pub(crate) pages: u32,
    pub(crate) job: u32,
    /// The server's number, and that of its line.
    pub(crate) line: (u32, u32),
}

/// What can be known only from all rows of HylaFAX's logs together.
#[derive(Default)]
struct Activity {
    /// Whether its calls have dates.
    are_dated: Vec<bool>,
    /// When jobs were submitted, by their numbers.
    submitted: HashMap<Text, Vec<Date>>,
}

/// Whether this is an activity log of HylaFAX: one of its first lines is such a row.
fn is_of_hylafax(text: &LogText) -> bool {
    text.lines().take(TOP).any(|(_, line)| hylafax::is_row(&line))
}
