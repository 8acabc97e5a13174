//! Detects the layout of a table of call detail records (CDRs): how its lines divide into cells,
//! where its data starts, and which field each column holds.
//!
//! The header may be on any of the first lines, for example below a title. The `formats` are
//! recognised by their header or by their cells. The columns of any other table are guessed from
//! its header, or mapped with the `columns` option.

use std::borrow::Cow;

use super::columns::CallField;
use super::guess::{self, Sample};
use crate::call_logs::ReadOptions;
use crate::call_logs::input::date_order::DateOrder;
use crate::call_logs::input::dates::{self, Timestamp};
use crate::call_logs::input::duration_unit::{self, DurationUnit};
use crate::call_logs::input::rows::{LineStart, Row, RowReader, Splitter};
use crate::call_logs::input::values::{DirectionWord, INCOMING};
use crate::call_logs::input::{fixed_width, values, words};
use crate::call_logs::mapping::formats::{FORMATS, Format, PANASONIC_COLUMN_STARTS, UNKNOWN_TABLE};

/// Candidate field delimiters.
const DELIMITERS: [u8; 4] = *b",;\t|";
/// How many non-blank lines are searched for the start of the table.
const MAX_CANDIDATE_LINES: usize = 40;
/// A row with more cells is not a header. The widest known format, Cisco's, has about 130.
const MAX_COLUMNS: usize = 500;

/// The error message for a file in none of the supported formats.
const UNRECOGNISED_FORMAT: &str = "unrecognised call log format. faxsim reads the logs of HylaFAX, Asterisk, FreeSWITCH, Cisco, 3CX, Avaya, \
     Panasonic and FRITZ!Box, and tables or JSON lists whose header has columns such as start, duration, caller and callee. \
     For other tables, map the columns with `columns`: start=1,duration=2,caller=3,callee=4";

/// A recognised column of a table.
#[allow(clippy::struct_excessive_bools)]
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Column {
    pub(crate) field: CallField,
    /// The 0-based position of the column.
    pub(crate) index: usize,
    /// The index of the column with the time of day, if this column has only the date, or of
    /// the column with the seconds, if this one has only the minutes of a duration.
    pub(crate) time_index: Option<usize>,
    /// The index of the column with `AM` or `PM`, if the time of day lacks it.
    pub(crate) meridiem_index: Option<usize>,
    /// The order of year, month and day, if the dates have no separators.
    pub(crate) digit_order: Option<DateOrder>,
    pub(crate) unit: DurationUnit,
    /// Whether the user gave the unit.
    pub(crate) is_unit_given: bool,
    /// Whether a comma or a point before three digits separates thousands.
    pub(crate) groups_digits: bool,
    /// Whether the column is a yes/no flag, such as `incoming` or `fax_success`.
    pub(crate) is_boolean: bool,
    /// Whether serial day numbers count from 1904, as in some workbooks.
    pub(crate) counts_from_1904: bool,
    /// Whether the column name marks its timestamps as UTC.
    pub(crate) is_utc: bool,
    /// Whether the numbers in a result column are standard cause codes.
    pub(crate) has_cause_codes: bool,
    /// Whether `Local` in a direction column means an internal call rather than a tariff zone.
    pub(crate) is_local_internal: bool,
    /// Whether a direction column has unknown letters, so that `I` need not mean incoming.
    pub(crate) has_own_letters: bool,
}

/// The layout of a CDR table.
#[derive(Clone, Debug)]
pub(crate) struct TableLayout {
    pub(crate) format: &'static Format,
    pub(crate) splitter: Splitter,
    /// The first line below the header.
    pub(crate) data_start: LineStart,
    /// The number of cells in a complete row.
    pub(crate) width: usize,
    pub(crate) columns: Vec<Column>,
    /// The header cells, or empty if there is no header.
    pub(crate) header: Vec<String>,
}

/// One of the first lines of a file, split in one way. The table may start there.
struct Candidate {
    splitter: Splitter,
    cells: Vec<String>,
    start: LineStart,
    /// The line below the row. Quoted cells may span several lines.
    next: LineStart,
}

/// Searches a text for its layout.
struct Detector<'t> {
    text: &'t str,
    options: &'t ReadOptions,
    candidates: Vec<Candidate>,
}

impl TableLayout {
    /// Detects the layout of `text`. The error explains why it is not a CDR table.
    pub(crate) fn detect(text: &str, options: &ReadOptions) -> Result<Self, String> {
        let detector = Detector { text, options, candidates: find_candidates(text) };
        let layout = if options.columns.is_empty() {
            detector.recognise().ok_or_else(|| detector.explain_failure())?
        } else {
            detector.map_columns()?
        };
        let start = layout.start_column();
        if start.time_index.is_none() && layout.sample(text).has_only_dates(start) {
            return Err(format!(
                "column {} has dates, but no column seems to have their time of day, which sizing needs; if one has, map \
                 both with `columns`, such as start=1+2",
                start.index + 1
            ));
        }
        Ok(layout)
    }

    /// Returns the column that gives each call's timestamp: the start time, or else the answer or
    /// end time.
    pub(crate) fn start_column(&self) -> &Column {
        find_start_column(&self.columns).expect("a layout has a timestamp column")
    }

    pub(crate) fn has(&self, field: CallField) -> bool {
        self.columns.iter().any(|column| column.field == field)
    }

    /// Returns whether the heading of the time says that all calls were received.
    pub(crate) fn lists_received_calls(&self) -> bool {
        let heading = self.header.get(self.start_column().index).map_or("", String::as_str);
        values::parse_direction(heading, false) == Some(DirectionWord::Direction(INCOMING))
    }

    /// Returns a reader for the rows of `text` below the header.
    pub(crate) fn rows<'t>(&'t self, text: &'t str) -> RowReader<'t> {
        RowReader::new(text, self.data_start, &self.splitter, Some(self.width))
    }

    fn sample(&self, text: &str) -> Sample {
        Sample::new(text, self.data_start, &self.splitter, self.width)
    }
}

impl Column {
    pub(crate) fn new(field: CallField, index: usize, heading: &str) -> Self {
        let words = words::split(heading);
        let has = |list: &str| words.iter().any(|word| words::is_in(list, word));
        let name = words.concat();
        Self {
            field,
            index,
            time_index: None,
            meridiem_index: None,
            digit_order: None,
            unit: DurationUnit::of_heading(heading),
            is_unit_given: false,
            groups_digits: false,
            counts_from_1904: false,
            is_boolean: name.contains("success")
                || words::is_in("incoming fax isfax completed iscompleted", &name),
            is_utc: has("utc gmt") || name.ends_with("utc") || name.ends_with("gmt"),
            has_cause_codes: has("sip q isdn error errorcode release") || name.contains("cause"),
            is_local_internal: false,
            has_own_letters: false,
        }
    }

    /// Returns the column's text in a row, together with the parts that other columns hold. `cell`
    /// returns the row's cell at an index.
    pub(crate) fn text<'r>(&self, cell: impl Fn(usize) -> &'r str) -> Cow<'r, str> {
        if self.counts_from_1904
            && let Some(serial) = dates::serial_from_1904(cell(self.index))
        {
            return self.join_parts(&serial, |index| cell(index)).into_owned().into();
        }
        self.join_parts(cell(self.index), cell)
    }

    fn join_parts<'r>(&self, text: &'r str, cell: impl Fn(usize) -> &'r str) -> Cow<'r, str> {
        let whole: Cow<'r, str> = match self.time_index.map(&cell) {
            None if self.groups_digits && duration_unit::has_digit_groups(text) => {
                text.replace([',', '.'], "").into()
            }
            None => text.into(),
            Some(seconds) if self.field.is_duration() => match (text, seconds) {
                ("", "") => "".into(),
                ("", _) => format!("{seconds} s").into(),
                (_, "") => format!("{text} min").into(),
                _ => format!("{text} min {seconds} s").into(),
            },
            Some(_) if text.is_empty() => text.into(),
            Some(time) if self.field != CallField::Start && values::is_blank(time) => "".into(),
            Some(time) => {
                // Databases add midnight to a date.
                let own_time = text.find(':').and_then(|colon| text[..colon].rfind([' ', 'T']));
                let date = &text[..own_time.unwrap_or(text.len())];
                let iso_date = match self.digit_order {
                    Some(order) => order.to_iso(date),
                    None => dates::serial_day_to_iso(date),
                };
                format!("{} {time}", iso_date.as_deref().unwrap_or(date)).into()
            }
        };
        match self.meridiem_index.filter(|_| !text.is_empty()) {
            Some(index) => format!("{whole} {}", cell(index)).into(),
            None => whole,
        }
    }
}

/// Returns the first rows of `text` as each delimiter splits them, followed by the splits into
/// columns of fixed width.
fn find_candidates(text: &str) -> Vec<Candidate> {
    let mut next_offset = 0;
    let lines = (1..).zip(text.split_inclusive('\n')).map(|(line, content)| {
        let offset = next_offset;
        next_offset += content.len();
        (content.trim_end_matches('\n'), LineStart { offset, line })
    });
    let lines = lines.filter(|(content, _)| !content.trim().is_empty());
    let (mut delimited, mut fixed) = (Vec::new(), Vec::new());
    for (content, start) in lines.take(MAX_CANDIDATE_LINES) {
        let split = |splitter: Splitter| {
            let (mut reader, mut row) =
                (RowReader::new(text, start, &splitter, None), Row::default());
            let cells = (reader.read(&mut row) && row.line == start.line).then(|| row.to_vec())?;
            let next = reader.position;
            Some(Candidate { splitter, cells, start, next })
        };
        let delimiters = DELIMITERS.into_iter().filter(|it| content.as_bytes().contains(it));
        delimited.extend(delimiters.map(Splitter::Delimiter).filter_map(split));
        let starts = if !content.contains("  ") {
            None
        } else if content.contains(|c: char| c.is_ascii_digit()) {
            Some(PANASONIC_COLUMN_STARTS.to_vec())
        } else {
            fixed_width::column_starts(content, &text[start.offset + content.len()..])
        };
        fixed.extend(starts.map(Splitter::FixedWidth).and_then(split));
    }
    delimited.append(&mut fixed);
    delimited
}

impl Detector<'_> {
    fn recognise(&self) -> Option<TableLayout> {
        let with_header = self.headers().filter(|layout| missing_field(&layout.columns).is_none());
        // Prefer the layout with the most columns, and the first one on a tie.
        let with_header = with_header.min_by_key(|layout| usize::MAX - layout.columns.len());
        with_header.or_else(|| self.candidates.iter().find_map(|it| self.without_header(it)))
    }

    /// Returns a layout for each candidate that can be a header. It may lack required columns.
    fn headers(&self) -> impl Iterator<Item = TableLayout> {
        let can_be_header = |candidate: &&Candidate| {
            (3..=MAX_COLUMNS).contains(&candidate.cells.len())
                && candidate.cells.iter().all(|cell| Timestamp::parse(cell).is_none())
        };
        self.candidates.iter().filter(can_be_header).filter_map(|it| self.with_header(it))
    }

    fn with_header(&self, candidate: &Candidate) -> Option<TableLayout> {
        let header = &candidate.cells;
        let names: Vec<_> = header.iter().map(|cell| words::squeeze(cell)).collect();
        let has_signature = |format: &&Format| {
            !format.signature.is_empty()
                && format.signature.iter().all(|wanted| names.iter().any(|name| name == wanted))
        };
        let mut formats = FORMATS.iter().filter(has_signature).peekable();
        let suggestions = guess::suggest_fields(header);
        if formats.peek().is_none() && suggestions.len() < 3 {
            return None;
        }
        let sample = self.sample_below(candidate);
        let format = formats
            .find(|format| format.some_row.is_none_or(|check| sample.rows().any(check)))
            .unwrap_or(&UNKNOWN_TABLE);
        let guessed = guess::choose_columns(header, suggestions, &sample, self.options.date_order);
        let mut columns = known_columns(format, &names, header);
        guess::inspect_cells(&mut columns, header, &sample, self.options.date_order);
        guess::drop_unusable_timestamps(&mut columns, &sample);
        if missing_field(&columns).is_some() {
            columns = guessed;
        } else {
            // Administrators add columns of their own to the tables of known systems.
            let extras = [CallField::Pages, CallField::TotalPages, CallField::Direction];
            for extra in guessed.into_iter().filter(|it| extras.contains(&it.field)) {
                if columns.iter().all(|it| it.field != extra.field && it.index != extra.index) {
                    columns.push(extra);
                }
            }
        }
        Some(TableLayout {
            format,
            splitter: candidate.splitter.clone(),
            data_start: candidate.next,
            width: sample.usual_width.max(header.len()),
            columns,
            header: header.clone(),
        })
    }

    /// Returns the layout if `candidate` is a row of a known format that has no header.
    fn without_header(&self, candidate: &Candidate) -> Option<TableLayout> {
        let cells = &candidate.cells;
        let is_valid = |column: &Column| {
            let cell = cells[column.index].as_str();
            match column.field {
                CallField::Start | CallField::End => Timestamp::parse(cell).is_some(),
                CallField::Answer => cell.is_empty() || Timestamp::parse(cell).is_some(),
                field if field.is_duration() => {
                    cell.is_empty() && field != CallField::Duration
                        || column.unit.parse(cell).is_some()
                }
                _ => true,
            }
        };
        let mut orders =
            FORMATS.iter().flat_map(|it| it.orders.iter().map(move |order| (it, order)));
        let (format, mut columns) = orders.find_map(|(format, order)| {
            let names: Vec<_> = order.iter().flat_map(|part| part.split(',')).collect();
            let fits_patterns = names.iter().zip(cells).all(|(name, cell)| {
                format.patterns.iter().all(|(checked, check)| checked != name || check(cell))
            });
            if names.len() > cells.len() || !fits_patterns {
                return None;
            }
            let columns = known_columns(format, &names, &[]);
            columns.iter().all(is_valid).then_some((format, columns))
        })?;
        // The rows above the candidate may be damaged calls, which must be accounted for.
        let sample = Sample::new(self.text, LineStart::FIRST, &candidate.splitter, cells.len());
        guess::inspect_cells(&mut columns, &[], &sample, self.options.date_order);
        Some(TableLayout {
            format,
            splitter: candidate.splitter.clone(),
            data_start: LineStart::FIRST,
            width: sample.usual_width.max(cells.len()),
            columns,
            header: Vec::new(),
        })
    }

    fn sample_below(&self, candidate: &Candidate) -> Sample {
        Sample::new(self.text, candidate.next, &candidate.splitter, candidate.cells.len())
    }

    /// Builds the layout from the `columns` option. A mapping without a timestamp or without a
    /// party only corrects the columns that are detected.
    fn map_columns(&self) -> Result<TableLayout, String> {
        let fields = || self.options.columns.iter().map(|(field, _)| *field);
        let is_complete = fields().any(CallField::is_party)
            && fields().any(|field| field.is_timestamp() && field != CallField::Submitted);
        let detected = self.recognise();
        let corrected = || {
            let mut incomplete = self.headers().filter_map(|layout| self.correct(layout));
            detected.clone().map_or_else(|| incomplete.next(), |layout| self.correct(layout))
        };
        let layout = if is_complete { None } else { corrected() };
        let layout = layout.or_else(|| {
            let mut layout = self.candidates.iter().find_map(|it| self.with_mapping(it))?;
            // The legs of a known format are still joined by its own rules.
            if let Some(known) = detected.as_ref().filter(|it| it.splitter == layout.splitter)
                && !known.format.columns.is_empty()
            {
                layout.format = known.format;
                let is_added =
                    |it: &&Column| it.field.is_routing() && fields().all(|f| f != it.field);
                layout.columns.extend(known.columns.iter().filter(is_added));
                for column in layout.columns.iter_mut().filter(|it| !it.is_unit_given) {
                    column.unit = known.format.unit.unwrap_or(column.unit);
                }
            }
            Some(layout)
        });
        layout.ok_or_else(|| {
            let requested: Vec<_> =
                self.options.columns.iter().map(|(_, it)| it.as_str()).collect();
            format!(
                "no line has the columns {} with a date in the `start` column",
                requested.join(", ")
            )
        })
    }

    /// Replaces those columns of `layout` that the user has mapped.
    fn correct(&self, mut layout: TableLayout) -> Option<TableLayout> {
        let mut mapped = self.mapped_columns(&layout.header, layout.width)?;
        let sample = layout.sample(self.text);
        guess::inspect_cells(&mut mapped, &layout.header, &sample, self.options.date_order);
        layout.columns.retain(|old| {
            let is_taken =
                |new: &Column| new.index == old.index || new.time_index == Some(old.index);
            mapped.iter().all(|new| new.field != old.field && !is_taken(new))
        });
        layout.columns.append(&mut mapped);
        missing_field(&layout.columns).is_none().then_some(layout)
    }

    /// Returns the layout if `candidate` is the header or the first row of the mapped table.
    fn with_mapping(&self, candidate: &Candidate) -> Option<TableLayout> {
        let cells = &candidate.cells;
        let columns = self.mapped_columns(cells, cells.len())?;
        let is_data = |it: &Column| {
            let cell = &cells[it.index];
            it.field.is_timestamp() && guess::is_date(cell)
                || it.field.is_party() && values::is_phone_number(cell)
        };
        let (header, data_start) = if columns.iter().any(is_data) {
            (Vec::new(), candidate.start)
        } else {
            (cells.clone(), candidate.next)
        };
        let mut columns = self.mapped_columns(&header, cells.len())?;
        let sample = Sample::new(self.text, data_start, &candidate.splitter, cells.len());
        guess::inspect_cells(&mut columns, &header, &sample, self.options.date_order);
        let start = find_start_column(&columns)?;
        // A column that the user names by its heading is reported cell by cell if it is unreadable.
        let is_named = header.get(start.index).is_some_and(|heading| {
            self.options.columns.iter().any(|(_, name)| name.eq_ignore_ascii_case(heading))
        });
        let has_dates = is_named
            || start.digit_order.is_some()
            || sample.rows().any(|row| guess::is_date(&row[start.index]));
        has_dates.then(|| TableLayout {
            format: &UNKNOWN_TABLE,
            splitter: candidate.splitter.clone(),
            data_start,
            width: sample.usual_width.max(cells.len()),
            columns,
            header,
        })
    }

    /// Resolves the `columns` option, which gives headings or 1-based positions. A timestamp or a
    /// duration may have two, as in `Date+Time`, and a duration may have a unit, as in `3:ms`.
    fn mapped_columns(&self, header: &[String], width: usize) -> Option<Vec<Column>> {
        let find = |name: &str| match name.trim().parse::<usize>() {
            Ok(number) => number.checked_sub(1).filter(|index| *index < width),
            Err(_) => header.iter().position(|cell| cell.eq_ignore_ascii_case(name.trim())),
        };
        let map = |(field, name): &(CallField, String)| {
            let with_unit = name.rsplit_once(':').and_then(|(name, unit)| {
                let (_, unit) = DurationUnit::NAMES.iter().find(|it| it.0 == unit.trim())?;
                field.is_duration().then_some((name, *unit))
            });
            let name = with_unit.map_or(name.as_str(), |it| it.0);
            let may_pair = field.is_timestamp() || field.is_duration();
            let (index, time_index) = find(name).map(|index| (index, None)).or_else(|| {
                let (date, time) = name.split_once('+').filter(|_| may_pair)?;
                Some((find(date)?, Some(find(time)?)))
            })?;
            let heading = header.get(index).map_or("", String::as_str);
            let column = Column::new(*field, index, heading);
            let unit = with_unit.map_or(column.unit, |it| it.1);
            Some(Column { time_index, unit, is_unit_given: with_unit.is_some(), ..column })
        };
        self.options.columns.iter().map(map).collect()
    }

    /// Returns the error message for a text without a usable layout.
    fn explain_failure(&self) -> String {
        let explanation = self.headers().max_by_key(|it| it.columns.len()).and_then(|layout| {
            let line = layout.data_start.line - 1;
            if self.text[layout.data_start.offset..].trim().is_empty() {
                return Some(format!(
                    "there are no calls below the header in line {line}; use a log that contains calls"
                ));
            }
            let recognised: Vec<_> = layout.columns.iter().map(|it| it.field.name()).collect();
            let missing = missing_field(&layout.columns).filter(|_| recognised.len() > 1)?;
            Some(format!(
                "the header in line {line} has {}, but no recognised column for {missing}. Map it with \
                 `columns`, such as start=1,duration=2,caller=3,callee=4",
                recognised.join(", ")
            ))
        });
        explanation.unwrap_or_else(|| UNRECOGNISED_FORMAT.to_owned())
    }
}

/// Returns the columns of `format` that occur among `names`. `header` is empty if there is none.
fn known_columns(format: &Format, names: &[impl AsRef<str>], header: &[String]) -> Vec<Column> {
    let mut columns: Vec<Column> = Vec::new();
    for &(wanted, field) in format.columns {
        let is_free = |index: usize| columns.iter().all(|column| column.index != index);
        let index = (0..names.len()).find(|it| names[*it].as_ref() == wanted && is_free(*it));
        let Some(index) = index else { continue };
        let may_repeat = field.may_repeat() || field == CallField::CallId;
        if may_repeat || columns.iter().all(|column| column.field != field) {
            let column =
                Column::new(field, index, header.get(index).map_or(wanted, String::as_str));
            columns.push(Column { unit: format.unit.unwrap_or(column.unit), ..column });
        }
    }
    columns
}

/// Returns the start time column, or else the answer or end time column.
fn find_start_column(columns: &[Column]) -> Option<&Column> {
    let date_fields = [CallField::Start, CallField::Answer, CallField::End];
    date_fields.iter().find_map(|field| columns.iter().find(|column| column.field == *field))
}

/// Describes the first required field that `columns` lack, if any.
fn missing_field(columns: &[Column]) -> Option<&'static str> {
    let has = |fields: &[CallField]| columns.iter().any(|column| fields.contains(&column.field));
    let has_duration_or_pages =
        has(&[CallField::Duration, CallField::TalkTime, CallField::Pages, CallField::TotalPages])
            || has(&[CallField::End]) && has(&[CallField::Start, CallField::Answer]);
    if find_start_column(columns).is_none() {
        Some("the start time (`start`)")
    // A printer's journal may have only the names of the remote parties.
    } else if !(columns.iter().any(|column| column.field.is_party())
        || has(&[CallField::Direction]) && has_duration_or_pages)
    {
        Some("the calling or called number (`caller`, `callee`)")
    // A table with a direction column is accepted even without durations or pages.
    } else if !has_duration_or_pages && !has(&[CallField::Direction]) {
        Some("the call duration (`duration`)")
    } else {
        None
    }
}
