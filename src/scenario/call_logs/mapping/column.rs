//! A column of a table, and the text by which a mapping names it, such as `Date+Time:utc`.

use std::borrow::Cow;

use super::field::CallField;
use super::{by_name, name_of};
use crate::scenario::call_logs::input::date_order::DateOrder;
use crate::scenario::call_logs::input::duration_unit::{self, DurationUnit};
use crate::scenario::call_logs::input::{dates, values, words};

/// The unit of a FRITZ!Box, which no advice suggests.
const ROUNDED_MINUTES: &str = "rounded-min";

/// A column as a mapping names it: up to three headings or positions from 1, joined by `+`, and
/// then options, each after a colon.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct ColumnSpec {
    pub(crate) field: CallField,
    pub(crate) text: String,
    /// Its file, line and column, if it is from a mapping file.
    pub(crate) location: Option<String>,
}

impl ColumnSpec {
    /// Finds the column in a table with `header`, which may be empty, and `width` columns.
    pub(crate) fn resolve(&self, header: &[String], width: usize) -> Option<Column> {
        let mut name = self.text.as_str();
        let mut options = Vec::new();
        let indices = loop {
            if let Some(indices) = self.find_parts(name, header, width) {
                break indices;
            }
            let (rest, option) = name.rsplit_once(':')?;
            name = rest;
            options.push(option.trim());
        };
        let mut column =
            Column::new(self.field, indices[0], header.get(indices[0]).map_or("", String::as_str));
        (column.time_index, column.meridiem_index) =
            (indices.get(1).copied(), indices.get(2).copied());
        // Naming the date twice says that it has its own time of day.
        column.time_index.take_if(|index| *index == indices[0]);
        options.into_iter().all(|option| column.set_option(option)).then_some(column)
    }

    fn find_parts(&self, name: &str, header: &[String], width: usize) -> Option<Vec<usize>> {
        if let Some(index) = find_index(name, header, width) {
            return Some(vec![index]);
        }
        let max_parts =
            if self.field.is_timestamp() { 3 } else { 1 + usize::from(self.field.is_duration()) };
        name.splitn(max_parts, '+').map(|part| find_index(part, header, width)).collect()
    }
}

fn find_index(name: &str, header: &[String], width: usize) -> Option<usize> {
    match name.trim().parse::<usize>() {
        Ok(number) => number.checked_sub(1).filter(|index| *index < width),
        Err(_) => header.iter().position(|cell| cell.eq_ignore_ascii_case(name.trim())),
    }
}

/// Returns the heading of a column if that identifies it, or else its position.
fn column_name(index: usize, header: &[String]) -> String {
    match header.get(index) {
        Some(heading)
            if !heading.is_empty()
                && !heading.contains('+')
                && find_index(heading, header, 0) == Some(index) =>
        {
            heading.clone()
        }
        _ => (index + 1).to_string(),
    }
}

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
    /// Whether a result column names successes, so that an empty cell is none.
    pub(crate) is_required: bool,
    /// Whether a column of pages counts those of the whole fax, also for a failed call.
    pub(crate) is_total: bool,
    /// Whether the identifiers in the column have the Unix time at which their call started.
    pub(crate) has_unix_time: bool,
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
            is_required: false,
            is_total: false,
            has_unix_time: words::is_in("uniqueid linkedid", &name),
        }
    }

    fn flags(&mut self) -> [(&'static str, &mut bool); 7] {
        [
            ("utc", &mut self.is_utc),
            ("thousands", &mut self.groups_digits),
            ("yes-no", &mut self.is_boolean),
            ("cause", &mut self.has_cause_codes),
            ("required", &mut self.is_required),
            ("total", &mut self.is_total),
            ("unix-time", &mut self.has_unix_time),
        ]
    }

    /// Returns whether this column, which the user has given, is the `detected` one or a part of it.
    pub(crate) fn confirms(&self, detected: &Self) -> bool {
        let parts = [Some(detected.index), detected.time_index];
        self.field == detected.field
            && ([Some(self.index), self.time_index] == parts
                || self.time_index.is_none()
                    && parts.contains(&Some(self.index))
                    && !(self.is_unit_given && parts[1].is_some()))
    }

    /// Adds the options of the column that the user has `given` for this one.
    pub(crate) fn add_options(&mut self, mut given: Self) {
        if given.is_unit_given {
            (self.unit, self.is_unit_given) = (given.unit, true);
        }
        self.digit_order = given.digit_order.or(self.digit_order);
        self.meridiem_index = given.meridiem_index.or(self.meridiem_index);
        for ((_, own), (_, given)) in self.flags().into_iter().zip(given.flags()) {
            *own |= *given;
        }
    }

    /// Applies an option of a [`ColumnSpec`]. Returns whether it is known.
    pub(crate) fn set_option(&mut self, option: &str) -> bool {
        let rounded = (option == ROUNDED_MINUTES).then_some(DurationUnit::MinutesRoundedUp);
        if let Some(unit) = by_name(&DurationUnit::NAMES, option).or(rounded) {
            (self.unit, self.is_unit_given) = (unit, true);
            return self.field.is_duration();
        }
        if let Some(order) = by_name(&DateOrder::NAMES, option) {
            self.digit_order = Some(order);
            return self.field.is_timestamp();
        }
        let flag = self.flags().into_iter().find(|(name, _)| *name == option);
        flag.map(|(_, flag)| *flag = true).is_some()
    }

    /// Returns the text that resolves to this column under `header`.
    pub(crate) fn to_spec(mut self, header: &[String]) -> ColumnSpec {
        let time_index = self.time_index.or(self.meridiem_index.and(Some(self.index)));
        let indices = [Some(self.index), time_index, self.meridiem_index].into_iter().flatten();
        let name = indices.map(|index| column_name(index, header)).collect::<Vec<_>>().join("+");
        let mut plain =
            Self::new(self.field, self.index, header.get(self.index).map_or("", String::as_str));
        let mut parts = vec![name.as_str()];
        if self.field.is_duration() && (self.is_unit_given || self.unit != plain.unit) {
            parts.push(match self.unit {
                DurationUnit::MinutesRoundedUp => ROUNDED_MINUTES,
                unit => name_of(&DurationUnit::NAMES, &unit),
            });
        }
        parts.extend(self.digit_order.map(DateOrder::name));
        for ((option, is_set), (_, is_implied)) in self.flags().into_iter().zip(plain.flags()) {
            parts.extend((*is_set && !*is_implied).then_some(option));
        }
        ColumnSpec { field: self.field, text: parts.join(":"), location: None }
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
