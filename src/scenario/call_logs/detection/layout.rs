//! Detects the layout of a table of call detail records (CDRs): how its lines divide into cells,
//! where its data starts, and which field each column holds.
//!
//! The header may be on any of the first lines, for example below a title. Known systems are
//! recognised by their header or by their cells. The columns of any other table are guessed from
//! its header, or mapped with the `columns` option.

use super::sample::Sample;
use super::{binding, guess};
use crate::scenario::call_logs::CallLogError;
use crate::scenario::call_logs::input::date_order::{DateOrder, DateRules};
use crate::scenario::call_logs::input::dates::Timestamp;
use crate::scenario::call_logs::input::rows::{LineStart, Row, RowReader, Splitter};
use crate::scenario::call_logs::input::{fixed_width, values, words};
use crate::scenario::call_logs::mapping::column::{Column, ColumnSpec};
use crate::scenario::call_logs::mapping::field::CallField;
use crate::scenario::call_logs::mapping::systems::{self, FORMATS, Format, UNKNOWN_TABLE};
use crate::scenario::call_logs::mapping::{LegRule, TableMapping};

/// Candidate field delimiters.
pub(crate) const DELIMITERS: [u8; 4] = *b",;\t|";
/// How many non-blank lines are searched for the start of the table.
const MAX_CANDIDATE_LINES: usize = 40;
/// A row with more cells is not a header. The widest known format, Cisco's, has about 130.
const MAX_COLUMNS: usize = 500;

/// The error message for a file in none of the supported formats.
const UNRECOGNISED_FORMAT: &str = "unrecognised call log format. faxsim reads the logs of HylaFAX, Asterisk, FreeSWITCH, Cisco, 3CX, Avaya, \
     Panasonic and FRITZ!Box, and tables or JSON lists whose header has columns such as start, duration, caller and callee. \
     For other tables, map the columns with `columns`: start=1,duration=2,caller=3,callee=4";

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
    /// The index of the table in the mapping.
    pub(crate) table: usize,
    /// The index of the table in the user's mapping that applies.
    pub(crate) entry: usize,
    pub(crate) legs: LegRule,
    pub(crate) date_rules: DateRules,
    /// Whether the dates could be read in another order.
    pub(crate) needs_date_order: bool,
    pub(crate) has_seconds: bool,
}

/// One of the first lines of a file, split in one way. The table may start there.
pub(crate) struct Candidate {
    pub(crate) splitter: Splitter,
    pub(crate) cells: Vec<String>,
    start: LineStart,
    /// The line below the row. Quoted cells may span several lines.
    pub(crate) next: LineStart,
}

/// Searches a text for its layout.
pub(crate) struct Detector<'t> {
    text: &'t str,
    /// The log's later files, some of which may continue the table.
    later_texts: &'t [&'t str],
    given: &'t TableMapping,
    candidates: Vec<Candidate>,
}

impl TableLayout {
    pub(super) fn new(
        format: &'static Format,
        candidate: &Candidate,
        data_start: LineStart,
        header: &[String],
        columns: Vec<Column>,
        sample: &Sample,
    ) -> Self {
        Self {
            format,
            splitter: candidate.splitter.clone(),
            data_start,
            width: sample.usual_width.max(candidate.cells.len()),
            columns,
            header: header.to_vec(),
            table: 0,
            entry: 0,
            legs: systems::shipped(format.mapping).tables[0].legs.unwrap_or_default(),
            date_rules: DateRules::in_order(DateOrder::Day),
            needs_date_order: false,
            has_seconds: true,
        }
    }

    /// Returns this layout for `text`, if that has the same header.
    pub(super) fn moved_to(&self, text: &str) -> Option<Self> {
        Some(Self { data_start: below_header(text, &self.header, &self.splitter)?, ..self.clone() })
    }

    pub(super) fn check_time_of_day(
        &self,
        file_name: &str,
        text: &str,
    ) -> Result<(), CallLogError> {
        let start = self.start_column();
        if start.time_index.is_some() || !self.sample(text).has_only_dates(start) {
            return Ok(());
        }
        let message = format!(
            "column {} has dates, but no column seems to have their time of day, which sizing needs; if one has, map \
             both with `columns`, such as start=1+2",
            start.index + 1
        );
        Err(CallLogError::in_file(file_name, message))
    }

    pub(crate) fn column_specs(&self) -> Vec<ColumnSpec> {
        self.columns.iter().map(|column| column.to_spec(&self.header)).collect()
    }

    /// Returns the column that gives each call's timestamp: the start time, or else the answer or
    /// end time.
    pub(crate) fn start_column(&self) -> &Column {
        find_start_column(&self.columns).expect("a layout has a timestamp column")
    }

    pub(crate) fn has(&self, field: CallField) -> bool {
        self.columns.iter().any(|column| column.field == field)
    }

    pub(crate) fn has_both_parties(&self) -> bool {
        self.has(CallField::Caller) && self.has(CallField::Callee)
    }

    /// Returns a reader for the rows of `text` below the header.
    pub(crate) fn rows<'t>(&'t self, text: &'t str) -> RowReader<'t> {
        RowReader::new(text, self.data_start, &self.splitter, Some(self.width))
    }

    fn sample(&self, text: &str) -> Sample {
        Sample::of_ends(text, self.data_start, &self.splitter, self.width)
    }
}

/// Returns the line below `header`, if that is among the first rows of `text`.
fn below_header(text: &str, header: &[String], splitter: &Splitter) -> Option<LineStart> {
    let mut reader = RowReader::new(text, LineStart::FIRST, splitter, None);
    let mut row = Row::default();
    let is_found =
        (0..MAX_CANDIDATE_LINES).any(|_| reader.read(&mut row) && row.cells().eq(header));
    is_found.then_some(reader.position)
}

/// Returns the first rows of `text` as each delimiter splits them, followed by the splits into
/// columns of fixed width.
pub(crate) fn find_candidates(text: &str) -> Vec<Candidate> {
    let mut next_offset = 0;
    let lines = (1..).zip(text.split_inclusive('\n')).map(|(line, content)| {
        let offset = next_offset;
        next_offset += content.len();
        (content.trim_end_matches('\n'), LineStart { offset, line })
    });
    let lines = lines.filter(|(content, _)| !content.trim().is_empty());
    let mut delimited = Vec::new();
    let mut fixed = Vec::new();
    for (content, start) in lines.take(MAX_CANDIDATE_LINES) {
        let split = |splitter: Splitter| {
            let mut reader = RowReader::new(text, start, &splitter, None);
            let mut row = Row::default();
            let cells = (reader.read(&mut row) && row.line == start.line).then(|| row.to_vec())?;
            let next = reader.position;
            Some(Candidate { splitter, cells, start, next })
        };
        let delimiters = DELIMITERS.into_iter().filter(|it| content.as_bytes().contains(it));
        delimited.extend(delimiters.map(Splitter::Delimiter).filter_map(split));
        let starts = if !content.contains("  ") {
            None
        } else if content.contains(|c: char| c.is_ascii_digit()) {
            Some(systems::panasonic_column_starts(content).to_vec())
        } else {
            fixed_width::column_starts(content, &text[start.offset + content.len()..])
        };
        fixed.extend(starts.map(Splitter::FixedWidth).and_then(split));
    }
    delimited.append(&mut fixed);
    delimited
}

impl<'t> Detector<'t> {
    /// Prepares to examine the first of `texts`. The `given` columns correct the detected ones.
    pub(crate) fn new(texts: &'t [&'t str], given: &'t TableMapping) -> Self {
        Self {
            text: texts[0],
            later_texts: &texts[1..],
            given,
            candidates: find_candidates(texts[0]),
        }
    }

    pub(crate) fn detect(&self, file_name: &str) -> Result<TableLayout, CallLogError> {
        let layout = self.map_columns();
        let Some(layout) = layout else {
            let missing = binding::find_missing(
                file_name,
                std::slice::from_ref(self.given),
                &self.candidates,
            );
            return Err(
                missing.unwrap_or_else(|| CallLogError::in_file(file_name, self.explain_failure()))
            );
        };
        layout.check_time_of_day(file_name, self.text)?;
        Ok(layout)
    }

    /// Returns the layout that comes closest, even if it lacks required columns.
    pub(crate) fn closest(&self) -> Option<TableLayout> {
        self.recognise().or_else(|| self.headers().max_by_key(|layout| layout.columns.len()))
    }

    /// Returns the cells of the first of the widest rows.
    pub(crate) fn first_row(&self) -> &[String] {
        let delimited =
            |candidate: &Candidate| matches!(candidate.splitter, Splitter::Delimiter(_));
        let widest = self
            .candidates
            .iter()
            .rev()
            .max_by_key(|candidate| (delimited(candidate), candidate.cells.len()));
        widest.map_or(&[], |candidate| &candidate.cells)
    }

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
        let guessed = guess::choose_columns(header, suggestions, &sample, self.given.date_order);
        let mut columns = known_columns(format, &names, header);
        guess::inspect_cells(&mut columns, header, &sample, self.given.date_order);
        guess::drop_unusable_timestamps(&mut columns, &sample);
        if missing_field(&columns).is_some() {
            columns = guessed;
        } else if !columns
            .iter()
            .any(|column| matches!(column.field, CallField::Pages | CallField::TotalPages))
        {
            // Administrators add columns of their own to the tables of known systems.
            let extras = [CallField::Pages, CallField::TotalPages, CallField::Direction];
            for extra in guessed.into_iter().filter(|it| extras.contains(&it.field)) {
                if columns.iter().all(|it| it.field != extra.field && it.index != extra.index) {
                    columns.push(extra);
                }
            }
        }
        Some(TableLayout::new(format, candidate, candidate.next, header, columns, &sample))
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
        let sample = Sample::of_ends(self.text, LineStart::FIRST, &candidate.splitter, cells.len());
        guess::inspect_cells(&mut columns, &[], &sample, self.given.date_order);
        Some(TableLayout::new(format, candidate, LineStart::FIRST, &[], columns, &sample))
    }

    /// Samples all files that have `candidate` as their header.
    fn sample_below(&self, candidate: &Candidate) -> Sample {
        let Candidate { splitter, cells, next, .. } = candidate;
        let mut parts = vec![(self.text, *next)];
        parts.extend(
            self.later_texts
                .iter()
                .filter_map(|text| Some((*text, below_header(text, cells, splitter)?))),
        );
        let mut sample = Sample::of_ends(self.text, *next, splitter, cells.len());
        sample.add_variety(&parts, splitter, cells.len());
        sample
    }

    /// Corrects the detected columns with the given ones, or takes these alone if none are detected.
    fn map_columns(&self) -> Option<TableLayout> {
        if self.given.columns.is_empty() && self.given.dropped.is_empty() {
            return self.recognise();
        }
        let corrected = match self.recognise() {
            Some(layout) => self.correct(layout),
            None => self.headers().find_map(|layout| self.correct(layout)),
        };
        corrected
            .or_else(|| self.candidates.iter().find_map(|candidate| self.with_mapping(candidate)))
    }

    /// A given column that was detected too changes no other. A new one replaces those of its field, and any
    /// other use of its cells.
    fn correct(&self, mut layout: TableLayout) -> Option<TableLayout> {
        let given = self.mapped_columns(&layout.header, layout.width)?;
        let mut new = Vec::new();
        let sample = layout.sample(self.text);
        for column in &given {
            match layout.columns.iter_mut().find(|old| column.confirms(old)) {
                // Whether digits are grouped depends on the unit.
                Some(old) if column.is_unit_given && column.unit != old.unit => new.push(*column),
                Some(old) => old.add_options(*column),
                None => new.push(*column),
            }
        }
        guess::inspect_cells(&mut new, &layout.header, &sample, self.given.date_order);
        for old in std::mem::take(&mut layout.columns) {
            let is_replaced = new.iter().any(|column| {
                column.field == old.field && old.field != CallField::Label
                    || column.index == old.index
                    || column.time_index == Some(old.index)
            });
            let [is_given, is_new] = [&given, &new].map(|columns| is_confirmed(&old, columns));
            if is_given && !is_new || !is_replaced && !self.given.dropped.contains(&old.field) {
                layout.columns.push(old);
            }
        }
        layout.columns.append(&mut new);
        // The user may know that the table has no durations.
        let is_complete = given.iter().any(|column| column.field.is_party())
            && find_start_column(&given).is_some();
        (is_complete || missing_field(&layout.columns).is_none()).then_some(layout)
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
        let sample = Sample::of_ends(self.text, data_start, &candidate.splitter, cells.len());
        guess::inspect_cells(&mut columns, &header, &sample, self.given.date_order);
        let start = find_start_column(&columns)?;
        // A column that the user names by its heading is reported cell by cell if it is unreadable.
        let is_named = header.get(start.index).is_some_and(|heading| {
            self.given.columns.iter().any(|spec| spec.text.eq_ignore_ascii_case(heading))
        });
        let has_dates = is_named
            || start.digit_order.is_some()
            || sample.rows().any(|row| guess::is_date(&row[start.index]));
        has_dates.then(|| {
            TableLayout::new(&UNKNOWN_TABLE, candidate, data_start, &header, columns, &sample)
        })
    }

    fn mapped_columns(&self, header: &[String], width: usize) -> Option<Vec<Column>> {
        let is_number =
            |column: &Column| column.field.is_party() || column.field == CallField::LocalNumber;
        let mut columns: Vec<Column> = Vec::new();
        for spec in &self.given.columns {
            let new = spec.resolve(header, width)?;
            // An option overrides the file, even if one has the heading and the other the position.
            columns.retain(|old| {
                spec.location.is_some()
                    || old.index != new.index
                    || !is_number(old)
                    || !is_number(&new)
            });
            columns.push(new);
        }
        Some(columns)
    }

    /// Returns the error message for a text without a usable layout.
    fn explain_failure(&self) -> String {
        if let Some(mut layout) = self.closest()
            && let Some(given) = self.mapped_columns(&layout.header, layout.width)
            && !self.text[layout.data_start.offset..].trim().is_empty()
            && !(given.is_empty() && self.given.dropped.is_empty())
        {
            layout.columns.retain(|column| !self.given.dropped.contains(&column.field));
            layout.columns.extend(given);
            if let Some(missing) = missing_field(&layout.columns) {
                return format!("no column has {missing}; map it with `columns`");
            }
        }
        if !self.given.columns.is_empty() && self.text.trim().contains('\n') {
            let requested: Vec<_> =
                self.given.columns.iter().map(|spec| words::shorten(&spec.text)).collect();
            return format!(
                "no line has the columns {} with a date in the `start` column",
                requested.join(", ")
            );
        }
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

fn is_confirmed(detected: &Column, given: &[Column]) -> bool {
    given.iter().any(|column| column.confirms(detected))
}

/// Returns the columns of `format` that occur among `names`. `header` is empty if there is none.
fn known_columns(format: &Format, names: &[impl AsRef<str>], header: &[String]) -> Vec<Column> {
    let mut columns: Vec<Column> = Vec::new();
    for ColumnSpec { field, text, .. } in systems::shipped(format.mapping).tables.remove(0).columns
    {
        let (heading, option) = text.split_once(':').unwrap_or((&text, ""));
        let wanted = words::squeeze(heading);
        let is_free = |index: usize| columns.iter().all(|column| column.index != index);
        let index = (0..names.len()).find(|it| names[*it].as_ref() == wanted && is_free(*it));
        let Some(index) = index else { continue };
        let lacks = |field| columns.iter().all(|column| column.field != field);
        let field = if field == CallField::FinalCallee && lacks(CallField::Callee) {
            CallField::Callee
        } else {
            field
        };
        if field.takes_list() || lacks(field) {
            let mut column =
                Column::new(field, index, header.get(index).map_or(heading, String::as_str));
            column.set_option(option);
            columns.push(column);
        }
    }
    columns
}

/// Returns the start time column, or else the answer or end time column.
pub(super) fn find_start_column(columns: &[Column]) -> Option<&Column> {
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
