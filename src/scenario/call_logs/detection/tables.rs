//! Finds the layout of each file of a log. Files with the same columns form one table, and are
//! examined together.

use super::corrections::Corrections;
use super::layout::{Detector, TableLayout};
use super::{binding, guess};
use crate::base::ordering::{CompactMap, StableSort as _};
use crate::scenario::call_logs::assembly::table::TableFile;
use crate::scenario::call_logs::input::date_order::{DateOrder, DateRules, DayCount};
use crate::scenario::call_logs::input::dates::Timestamp;
use crate::scenario::call_logs::input::rows::Row;
use crate::scenario::call_logs::input::words::shorten;
use crate::scenario::call_logs::input::year::YearlessDays;
use crate::scenario::call_logs::mapping::field::CallField;
use crate::scenario::call_logs::mapping::{Mapping, TableMapping};
use crate::scenario::call_logs::{CallLog, CallLogError, ReadOptions};

/// Returns the layout of each of `files`, and notes in `log` what was assumed. If dates lack their
/// year, `mapping` gets the one that they are read in.
pub(crate) fn find_layouts(
    log: &mut CallLog,
    files: &[TableFile],
    mapping: &mut Mapping,
    options: &ReadOptions,
) -> Result<Vec<TableLayout>, CallLogError> {
    let texts: Vec<_> = files.iter().map(|file| file.text.contents()).collect();
    let mut layouts = Vec::<TableLayout>::new();
    let mut tables = Vec::new();
    let corrections =
        Corrections::new(if mapping.is_complete { &[] } else { &mapping.tables }, &texts);
    for (position, file) in files.iter().enumerate() {
        let name = &log.files[file.index as usize];
        let mut layout = if mapping.is_complete {
            binding::bind(name, texts[position], file.text.is_json(), &mapping.tables)
                .map_err(|error| log.blame_encoding(file, error))?
        } else if let Some(same) = tables
            .iter()
            .find_map(|(_, first): &(_, usize)| layouts[*first].moved_to(texts[position]))
        {
            same
        } else {
            let (entry, given) = corrections.for_file(position, file.text.is_json());
            let mut layout = Detector::new(&texts[position..], &given)
                .detect(name)
                .map_err(|error| log.blame_encoding(file, error))?;
            layout.entry = entry;
            layout.legs = given.legs.unwrap_or(layout.legs);
            layout.columns.stable_sort_by_key(|column| column.field);
            let key = (layout.format.mapping, layout.column_specs());
            if let Some((_, first)) = tables.iter().find(|table| table.0 == key) {
                layout.table = layouts[*first].table;
            } else {
                // A rule may name a table by its place in the user's mapping.
                let next = layouts
                    .iter()
                    .map(|known| known.table + 1)
                    .fold(mapping.tables.len(), usize::max);
                layout.table =
                    if layouts.iter().any(|known| known.table == entry) { next } else { entry };
                tables.push((key, position));
                log.reading_mut().warnings.extend(rival_duration(&layout, &given));
            }
            layout
        };
        for column in layout.columns.iter_mut().filter(|column| column.field.is_timestamp()) {
            column.counts_from_1904 = file.text.counts_from_1904();
        }
        layouts.push(layout);
    }
    let entries: CompactMap<_, _> =
        layouts.iter().map(|layout| (layout.table, layout.entry)).collect();
    let mut days = Vec::new();
    let mut yearless_file = None;
    for (index, entry) in entries {
        let given = &mapping.tables[entry];
        let mut times = StartTimes::default();
        for ((file, text), layout) in
            files.iter().zip(&texts).zip(&layouts).filter(|entry| entry.1.table == index)
        {
            times.scan(file, text, layout);
        }
        let order = times.date_order(log, given, options)?;
        for layout in layouts.iter_mut().filter(|layout| layout.table == index) {
            layout.date_rules = DateRules::in_order(order);
            layout.has_seconds = given.has_seconds.unwrap_or(times.has_seconds);
            layout.needs_date_order = order == DateOrder::Year
                || times.days.iter().any(|(day, _)| day.has_ambiguous_format);
        }
        yearless_file = yearless_file.or(times.yearless_file());
        days.extend(times.days.into_iter().map(|day| (day, order)));
        if index == entry {
            log.reading_mut().warnings.extend(binding::missing_fields(given, &layouts));
        }
    }
    let days = YearlessDays::new(days);
    let is_inferred = mapping.year.is_none();
    mapping.year = mapping.year.or_else(|| days.likeliest_year(options.written));
    let Some(year) = mapping.year else { return Ok(layouts) };
    for layout in &mut layouts {
        layout.date_rules = days.rules(layout.date_rules.order, year);
    }
    // A mapping may have been saved for an earlier log, so its year is named too.
    if options.year.is_none()
        && let Some(file) = yearless_file
        && let Some(first) = days.first_date(year)
    {
        let is_placeholder = is_inferred && options.written.is_none();
        let advice = if is_placeholder {
            "that year is only a placeholder with likely weekdays, so set `year`"
        } else {
            "set `year` if that is wrong"
        };
        let note = format!(
            "the dates in {} have no year, so the first is taken to be {}; {advice}",
            log.files[file as usize],
            first.format("%A %Y-%m-%d")
        );
        log.reading_mut().warnings.push(note);
        log.reading_mut().placeholder_days = is_placeholder.then_some(days);
    }
    Ok(layouts)
}

/// Returns a note if an unused column has as good a claim to be the duration as the detected one.
fn rival_duration(layout: &TableLayout, given: &TableMapping) -> Option<String> {
    if !layout.format.is_unknown() || given.columns.iter().any(|spec| spec.field.is_duration()) {
        return None;
    }
    for used in layout
        .columns
        .iter()
        .filter(|column| matches!(column.field, CallField::Duration | CallField::TalkTime))
    {
        for (index, heading) in layout.header.iter().enumerate() {
            let is_used = layout
                .columns
                .iter()
                .any(|column| column.index == index || column.time_index == Some(index));
            if !is_used && guess::names_call_length(heading, used.field) {
                return Some(format!(
                    "the length of a call is read from `{}`; if `{}` has it, set `columns` to {}={}",
                    shorten(&layout.header[used.index]),
                    shorten(heading),
                    used.field.name(),
                    index + 1
                ));
            }
        }
    }
    None
}

/// Replaces the tables of `mapping` with those that were detected.
pub(crate) fn record_layouts(layouts: &[TableLayout], mapping: &mut Mapping) {
    if mapping.is_complete {
        return;
    }
    let given = mapping.tables.clone();
    let count = layouts.iter().map(|layout| layout.table + 1).fold(given.len(), usize::max);
    mapping.tables.resize_with(count, TableMapping::default);
    for layout in layouts.iter().rev() {
        let given = &given[layout.entry];
        mapping.tables[layout.table] = TableMapping {
            system: (!layout.format.is_unknown()).then_some(layout.format.name),
            legs: Some(layout.legs),
            date_order: layout.needs_date_order.then_some(layout.date_rules.order),
            has_seconds: given.has_seconds.or(layout.has_seconds.then_some(true)),
            columns: layout.column_specs(),
            ..given.clone()
        };
    }
}

/// The start times of all rows of a table.
#[derive(Default)]
struct StartTimes {
    days: Vec<DayCount>,
    /// For each of `days`, its first cell with its file, line and column.
    first_cells: Vec<(String, (u32, u32, u32))>,
    has_seconds: bool,
}

impl StartTimes {
    fn scan(&mut self, file: &TableFile, text: &str, layout: &TableLayout) {
        let column = layout.start_column();
        let mut reader = layout.rows(text);
        let mut row = Row::default();
        while reader.read(&mut row) {
            let cell = column.text(|index| row.cell(index));
            let Some(timestamp) = Timestamp::parse(&cell) else { continue };
            self.has_seconds |= !timestamp.is_whole_minute();
            let Timestamp::Text(parsed) = timestamp else { continue };
            match self.days.last_mut() {
                Some((day, rows)) if day.is_same_day(parsed) => *rows += 1,
                _ => {
                    self.days.push((parsed, 1));
                    self.first_cells.push((shorten(&cell), file.place(layout, &row, column.index)));
                }
            }
        }
    }

    /// Returns the index of the first file with a date that has no year.
    fn yearless_file(&self) -> Option<u32> {
        let index = self.days.iter().position(|(day, _)| !day.has_year())?;
        let (_, (file, ..)) = self.first_cells[index];
        Some(file)
    }

    fn date_order(
        &self,
        log: &mut CallLog,
        given: &TableMapping,
        options: &ReadOptions,
    ) -> Result<DateOrder, CallLogError> {
        if let Some(order) = given.date_order {
            return Ok(order);
        }
        let order = DateOrder::infer(&self.days, options.written).map_err(|orders| {
            let (index, doubt) = describe_ambiguity(&self.days, orders);
            let (text, (file, line, column)) = &self.first_cells[index];
            log.error_at(*file, *line, *column, &format!("`{text}` {doubt}"))
        })?;
        // Only the time of writing tells which reading of a single day is the likelier one.
        if options.written.is_none()
            && let [(day, _)] = &self.days[..]
            && day.resolve_by(DateRules::in_order(DateOrder::Year))
                > day.resolve_by(DateRules::in_order(order))
            && day.may_start_with_year()
        {
            let (text, _) = &self.first_cells[0];
            log.reading_mut().warnings.push(format!(
                "`{text}` is read as {}; if it starts with the year, set `date-order` to `year-first`",
                order.description()
            ));
        }
        Ok(order)
    }
}

/// Returns the index of the first of `days` that `orders` read differently, and what to say of it.
fn describe_ambiguity(days: &[DayCount], orders: [DateOrder; 2]) -> (usize, String) {
    let readings = |index: usize| {
        let read = |order| days[index].0.resolve_by(DateRules::in_order(order));
        let pattern = if days[index].0.has_year() { "%Y-%m-%d" } else { "%-d %B" };
        orders.map(|order| read(order).map_or(String::new(), |date| date.format(pattern)))
    };
    let index =
        (0..days.len()).find(|index| readings(*index)[0] != readings(*index)[1]).unwrap_or(0);
    let [first, second] = readings(index);
    let [one, other] = orders.map(DateOrder::name);
    let message = format!(
        "could be {first} or {second}, and no other date settles the order; set `date-order` to \
         `{one}` or `{other}`"
    );
    (index, message)
}
