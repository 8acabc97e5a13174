//! Examines the cells of a table, to check the fields that its headings suggest and to settle what
//! the headings leave open.

use super::columns;
use super::sample::Sample;
use crate::base::ordering::StableSort as _;
use crate::base::units::Span;
use crate::scenario::call_logs::input::date_order::DateOrder;
use crate::scenario::call_logs::input::dates::{self, ParsedDate, Timestamp};
use crate::scenario::call_logs::input::duration_unit::{self, DurationUnit};
use crate::scenario::call_logs::input::results::{self, CallStatus};
use crate::scenario::call_logs::input::values::{
    self, CallDirection, DirectionWord, INCOMING, OUTGOING,
};
use crate::scenario::call_logs::input::words;
use crate::scenario::call_logs::mapping::column::Column;
use crate::scenario::call_logs::mapping::field::CallField;

const MAX_CALL_LENGTH: Span = Span::from_secs(3 * 3_600);
/// Unlike `type`, these headings can only mean a direction.
const DIRECTION_HEADINGS: &str =
    "direction richtung sens dirección direccion direzione richting sentido";
/// The words of a heading that may stand for the direction, unlike `customer type`.
const TYPE_HEADINGS: &str = "type typ mode call fax job comm communication transmission of de";
/// Words in a column such as `Mode` or `Type` that show that it is not about the direction.
const CALL_PROPERTIES: &str = "ecm ec g sg v fine standard std normal voice data sms video landline \
    fixed festnetz peak offpeak am pm";

/// A field that a heading suggests for its column.
pub(crate) struct Suggestion {
    index: usize,
    field: CallField,
    /// Whether the heading is specific to a well-known system.
    is_vendor: bool,
}

/// Returns whether `cell` is a date, given that its column is meant to hold dates.
pub(crate) fn is_date(cell: &str) -> bool {
    Timestamp::parse(cell).is_some() || dates::is_day_without_year(cell)
}

/// Returns whether `heading` names the duration `field`, rather than a step on the way to a call.
pub(super) fn names_call_length(heading: &str, field: CallField) -> bool {
    columns::field_for_name(heading).is_some_and(|named| named.0 == field)
        && !words::split(heading).iter().any(|word| words::is_in("setup answer connect dial", word))
}

fn is_bare_direction(heading: &str) -> bool {
    words::is_in("sent received", &words::squeeze(heading))
}

fn has_digits(cell: &str) -> bool {
    cell.bytes().any(|byte| byte.is_ascii_digit())
}

/// Returns whether `cell` is a time of day without a date.
fn is_time_only(cell: &str) -> bool {
    let may_be_time = cell.contains([':', '.']) && cell.len() < 16 && !is_date(cell);
    may_be_time
        && ParsedDate::parse(&format!("2026-01-02 {cell}")).is_some_and(ParsedDate::has_time)
}

pub(crate) fn suggest_fields(header: &[String]) -> Vec<Suggestion> {
    let suggest = |(index, name): (usize, &String)| {
        columns::field_for_name(name).map(|(field, is_vendor)| Suggestion {
            index,
            field,
            is_vendor,
        })
    };
    header.iter().enumerate().filter_map(suggest).collect()
}

/// Assigns fields to the columns of an unknown table.
pub(crate) fn choose_columns(
    header: &[String],
    suggestions: Vec<Suggestion>,
    sample: &Sample,
    date_order: Option<DateOrder>,
) -> Vec<Column> {
    let mut found = Vec::new();
    let mut vendor_indices = Vec::new();
    let mut rejected = Vec::new();
    for Suggestion { index, field, is_vendor } in suggestions {
        let column = Column::new(field, index, &header[index]);
        // `Received` may head a time, but also a count or a flag.
        if is_bare_direction(&header[index]) && !sample.mostly(index, &is_date) {
            continue;
        }
        // A direction in unknown words must be reported, not ignored.
        let is_direction = field == CallField::Direction
            && words::split(&header[index]).iter().any(|it| words::is_in(DIRECTION_HEADINGS, it))
            && sample.cells(index).next().is_some();
        let checked = check_field(&column, sample).or(is_direction.then_some(field));
        found.extend(checked.map(|field| Column { field, ..column }));
        rejected.extend(checked.is_none().then_some(column));
        vendor_indices.extend(is_vendor.then_some(index));
    }
    // If a fax has no other time, it is taken to have started when it was submitted.
    if !found.iter().any(|it| it.field.is_timestamp() && it.field != CallField::Submitted) {
        for column in found.iter_mut().filter(|it| it.field == CallField::Submitted) {
            column.field = CallField::Start;
        }
    }
    found.extend(find_direction_column(&found, header, sample));
    inspect_cells(&mut found, header, sample, date_order);
    let time_indices: Vec<_> = found.iter().filter_map(|column| column.time_index).collect();
    found.retain(|column| !time_indices.contains(&column.index));
    borrow_dates(&mut found, sample);
    let is_vendor = |column: &Column| vendor_indices.contains(&column.index);
    // Among several columns for one field, prefer a vendor-specific name, then a date that has a
    // time, and then local time over Unix time.
    let rank = |it: &Column| {
        let is_timestamp = it.field.is_timestamp();
        let lacks_time = is_timestamp && it.time_index.is_none() && sample.has_only_dates(it);
        // The site has fewer numbers than its partners, and a count that is always 0 is something else.
        let sameness = match it.field {
            CallField::RemoteNumber => usize::MAX - sample.distinct_cells(it.index).len(),
            CallField::Pages | CallField::TotalPages => {
                usize::from(sample.distinct_cells(it.index) == ["0"])
            }
            CallField::Caller | CallField::Callee => {
                usize::from(!sample.mostly(it.index, &values::is_phone_number))
            }
            CallField::Start => usize::from(is_bare_direction(&header[it.index])),
            field if field.is_duration() => {
                usize::from(!names_call_length(&header[it.index], field))
            }
            _ => 0,
        };
        (
            it.field,
            !is_vendor(it),
            lacks_time,
            is_timestamp && sample.is_epoch(it),
            sameness,
            it.index,
        )
    };
    let mut ranked: Vec<_> = found.into_iter().map(|column| (rank(&column), column)).collect();
    ranked.stable_sort_by_key(|(rank, _)| *rank);
    // Keep the best column for each field. A field that may repeat also keeps further columns.
    // However, if the best one has a vendor-specific name, those with generic names are dropped.
    let mut columns: Vec<Column> = Vec::new();
    for (_, column) in ranked {
        let first = columns.iter().find(|it| it.field == column.field);
        if first.is_none_or(|first| {
            column.field.may_repeat() && is_vendor(first) == is_vendor(&column)
                || are_alternatives(first, &column, sample)
        }) {
            columns.push(column);
        }
    }
    // If caller and callee are known, the local and remote numbers are redundant.
    if [CallField::Caller, CallField::Callee].iter().all(|party| find(&columns, *party).is_some()) {
        columns.retain(|it| !matches!(it.field, CallField::LocalNumber | CallField::RemoteNumber));
    }
    drop_rounded_billing_time(&mut columns, header, sample);
    for column in columns.iter_mut().filter(|it| it.field.is_duration()) {
        pair_minutes_and_seconds(column, header, sample);
    }
    drop_unrelated_statuses(&mut columns, sample);
    drop_unusable_timestamps(&mut columns, sample);
    keep_unreadable_columns(&mut columns, rejected, sample);
    columns
}

/// Returns whether each row has a party's number in at most one of two columns, as when sent and
/// received faxes have different fields.
fn are_alternatives(a: &Column, b: &Column, sample: &Sample) -> bool {
    matches!(a.field, CallField::Caller | CallField::Callee)
        && sample.rows().all(|row| row[a.index].is_empty() || row[b.index].is_empty())
}

/// Pairs each answer or end column that has only times of day with the date of the start.
fn borrow_dates(columns: &mut [Column], sample: &Sample) {
    let Some(start) = find(columns, CallField::Start) else { return };
    for column in
        columns.iter_mut().filter(|it| matches!(it.field, CallField::Answer | CallField::End))
    {
        if sample.mostly(column.index, &is_time_only) {
            *column = Column {
                field: column.field,
                time_index: Some(column.index),
                meridiem_index: None,
                ..start
            };
        }
    }
}

/// Adds those of the `rejected` columns that alone can give the time, the length or the pages of a
/// call. Their cells are then reported as invalid, instead of being ignored.
fn keep_unreadable_columns(columns: &mut Vec<Column>, rejected: Vec<Column>, sample: &Sample) {
    use CallField::{Answer, Duration, End, Pages, Start, TalkTime, TotalPages};
    for column in rejected {
        let substitutes: &[CallField] = match column.field {
            Start => &[Start, Answer, End],
            Duration | TalkTime if find(columns, Start).is_some() => &[Duration, TalkTime, End],
            Duration | TalkTime => &[Duration, TalkTime],
            Pages | TotalPages => &[Pages, TotalPages],
            _ => continue,
        };
        let is_used = columns.iter().any(|it| it.time_index == Some(column.index));
        if !is_used
            && sample.mostly(column.index, &has_digits)
            && !sample.mostly(column.index, &is_time_only)
            && substitutes.iter().all(|field| find(columns, *field).is_none())
        {
            columns.push(column);
        }
    }
}

/// Finds the column with the direction, if the headings of `found` name neither that nor both ends
/// of a call. It may be one whose words are not known, which are then reported.
fn find_direction_column(found: &[Column], header: &[String], sample: &Sample) -> Option<Column> {
    let has = |field| find(found, field).is_some();
    if has(CallField::Direction) || has(CallField::Caller) && has(CallField::Callee) {
        return None;
    }
    let field_at = |index: usize| found.iter().find(|it| it.index == index).map(|it| it.field);
    let direction_of = |cell: &str| match values::parse_direction(cell, false) {
        Some(DirectionWord::Direction(direction)) => Some(direction),
        _ => None,
    };
    // A yes/no column such as `incoming_call`. The values of one for outgoing calls are asked about.
    let as_flag = |(index, heading): (usize, &String)| {
        let is_result = results::parse_status(heading, false) > Some(CallStatus::Success);
        let is_flag = field_at(index).is_none()
            && sample.mostly(index, &|it| values::parse_bool(it).is_some());
        let direction = direction_of(heading)
            .filter(|it| is_flag && !is_result && *it != CallDirection::Internal)?;
        Some(Column {
            is_boolean: direction == INCOMING,
            ..Column::new(CallField::Direction, index, "")
        })
    };
    if let Some(column) = header.iter().enumerate().find_map(as_flag) {
        return Some(column);
    }
    let is_known = |index: &usize| match field_at(*index) {
        None | Some(CallField::Kind) => {
            sample.mostly(*index, &|it| direction_of(it).is_some())
                && sample.cells(*index).any(|it| direction_of(it) == Some(INCOMING))
        }
        // A list of sent faxes has `Received` only as another word for delivered.
        Some(CallField::Result) => [INCOMING, OUTGOING]
            .iter()
            .all(|wanted| sample.cells(*index).any(|it| direction_of(it) == Some(*wanted))),
        Some(_) => false,
    };
    let is_possible = |index: &usize| {
        let cells = sample.distinct_cells(*index);
        let is_unexplained = |cell: &&str| {
            values::parse_direction(cell, false).is_none()
                && !words::split(cell).iter().any(|word| words::is_in(CALL_PROPERTIES, word))
        };
        let is_code = |cell: &&str| {
            cell.chars().count() <= 2 && values::parse_bool(cell).is_none() && !has_digits(cell)
        };
        let suggested = columns::field_for_name(&header[*index]).map(|it| it.0);
        field_at(*index).is_none()
            && cells.iter().all(is_unexplained)
            && match suggested {
                Some(CallField::Direction) => {
                    (2..=3).contains(&cells.len())
                        && words::split(&header[*index])
                            .iter()
                            .all(|it| words::is_in(TYPE_HEADINGS, it))
                }
                Some(_) => false,
                None => cells.len() == 2 && cells.iter().all(is_code),
            }
    };
    let index = (0..header.len()).find(is_known).or_else(|| (0..header.len()).find(is_possible))?;
    Some(Column::new(CallField::Direction, index, ""))
}

fn find(columns: &[Column], field: CallField) -> Option<Column> {
    columns.iter().find(|column| column.field == field).copied()
}

/// Returns the field that the cells of `column` hold, if they fit its heading.
fn check_field(column: &Column, sample: &Sample) -> Option<CallField> {
    let mostly = |predicate: &dyn Fn(&str) -> bool| sample.mostly(column.index, predicate);
    let is_duration = |cell: &str| column.unit.parse(cell).is_some();
    let is_result = |cell: &str| {
        !has_digits(cell) && results::parse_status(cell, false) > Some(CallStatus::Unknown)
    };
    let field = column.field;
    match field {
        _ if field.is_timestamp() && mostly(&is_date) => Some(field),
        CallField::Start if sample.digit_order(column.index, None).is_some() => Some(field),
        // Such a time of day gets the date of the start. No call lasts that long.
        CallField::End if mostly(&is_time_only) => Some(field),
        CallField::Answer
            if mostly(&|it| is_time_only(it) && column.unit.parse(it) > Some(MAX_CALL_LENGTH)) =>
        {
            Some(field)
        }
        // A name such as `Call time` can mean a timestamp or a duration, so the cells decide.
        CallField::Start if mostly(&is_duration) && !mostly(&is_time_only) => {
            Some(CallField::Duration)
        }
        CallField::Answer | CallField::TalkTime if mostly(&is_duration) => {
            Some(CallField::TalkTime)
        }
        CallField::Duration if sample.is_epoch(column) => Some(CallField::Start),
        CallField::Duration | CallField::RingTime if mostly(&is_duration) => Some(field),
        CallField::Duration if mostly(&is_date) => Some(CallField::Start),
        CallField::TalkTime if mostly(&is_date) => Some(CallField::Answer),
        CallField::End if column.is_boolean && mostly(&|it| values::parse_bool(it).is_some()) => {
            Some(CallField::Result)
        }
        _ if field.is_timestamp() || field.is_duration() => None,
        CallField::Caller
        | CallField::Callee
        | CallField::LocalNumber
        | CallField::RemoteNumber => mostly(&has_digits).then_some(field),
        CallField::Pages | CallField::TotalPages => {
            let is_count = |cell: &str| values::parse_pages(cell).is_some();
            (sample.cells(column.index).any(is_count)
                && mostly(&|it| is_count(it) || values::is_blank(it)))
            .then_some(field)
        }
        // A `type` column may hold results, such as `answered` and `missed`.
        CallField::Direction
            if mostly(&is_result)
                && !sample
                    .direction_words(column)
                    .any(|it| it == DirectionWord::Direction(OUTGOING))
                && sample
                    .cells(column.index)
                    .any(|it| is_result(it) && values::parse_direction(it, false).is_none()) =>
        {
            Some(CallField::Result)
        }
        CallField::Direction
            if mostly(&|it| values::parse_direction(it, column.is_boolean).is_some())
                && sample
                    .direction_words(column)
                    .any(|it| matches!(it, DirectionWord::Direction(_))) =>
        {
            Some(field)
        }
        // A `type` column may instead tell whether a call is a fax.
        CallField::Direction
            if sample.cells(column.index).any(|it| {
                words::mentions_fax(it)
                    || values::is_message_type(it)
                        && !sample
                            .direction_words(column)
                            .any(|it| matches!(it, DirectionWord::Direction(_)))
            }) =>
        {
            Some(CallField::Kind)
        }
        CallField::Direction => sample
            .direction_words(column)
            .any(|it| matches!(it, DirectionWord::Direction(CallDirection::External(_))))
            .then_some(field),
        CallField::Kind if column.is_boolean => {
            mostly(&|it| values::parse_bool(it).is_some()).then_some(field)
        }
        _ => Some(field),
    }
}

/// Settles how the cells of `columns` are read, where that takes more than one cell to see.
/// `header` is empty if there is none.
pub(crate) fn inspect_cells(
    columns: &mut [Column],
    header: &[String],
    sample: &Sample,
    date_order: Option<DateOrder>,
) {
    let durations = columns.iter().filter(|column| column.field.is_duration());
    let duration_indices: Vec<_> = durations.map(|column| column.index).collect();
    for column in columns {
        match column.field {
            field if field.is_timestamp() => {
                column.digit_order =
                    column.digit_order.or_else(|| sample.digit_order(column.index, date_order));
                if column.time_index.is_none() && sample.has_only_dates(column) {
                    column.time_index = find_time_column(column, header, &duration_indices, sample);
                }
                column.meridiem_index = find_meridiem_column(column, sample);
            }
            field if field.is_duration() => column.groups_digits |= groups_digits(column, sample),
            // These are the codes for a normal call in ITU-T Q.850 and in SIP.
            CallField::Result => {
                column.has_cause_codes |=
                    sample.cells(column.index).any(|it| it == "16" || it == "200");
            }
            _ => {}
        }
    }
}

/// Returns the next column after `date` that holds times of day. The search wraps around. A column whose
/// heading names the same event as that of `date` is preferred.
fn find_time_column(
    date: &Column,
    header: &[String],
    duration_indices: &[usize],
    sample: &Sample,
) -> Option<usize> {
    let heading = |index: usize| header.get(index).map_or("", String::as_str);
    // A duration can look like a time of day.
    let is_duration = |index: usize| {
        duration_indices.contains(&index)
            || columns::field_for_name(heading(index)).is_some_and(|(field, _)| field.is_duration())
    };
    let search_order = (date.index + 1..sample.usual_width.max(header.len())).chain(0..date.index);
    let mut times: Vec<_> =
        search_order.filter(|index| sample.mostly(*index, &is_time_only)).collect();
    let field_of = |index: usize| columns::field_for_name(heading(index)).map(|(field, _)| field);
    times.retain(|&index| {
        field_of(index).is_some_and(CallField::is_timestamp)
            || !could_be_price(index, heading(index), sample)
    });
    times.stable_sort_by_key(|&index| field_of(index) != Some(date.field));
    let is_call_time = |index: &&usize| words::squeeze(heading(**index)) == "calltime";
    times
        .iter()
        .find(|index| !is_duration(**index))
        .or_else(|| times.iter().find(is_call_time))
        .copied()
}

/// Returns whether a column whose cells look like times of day may hold prices, such as `0.21`.
fn could_be_price(index: usize, heading: &str, sample: &Sample) -> bool {
    /// Prices of calls are mostly below this number, and the hours of calls are not.
    const EARLY_HOUR: f64 = 5.0;
    let amounts: Vec<f64> = sample.cells(index).filter_map(|cell| cell.parse().ok()).collect();
    if amounts.is_empty() {
        return false;
    }
    let low_count = amounts.iter().filter(|&&amount| amount < EARLY_HOUR).count();
    columns::is_price(heading) || 2 * low_count >= amounts.len()
}

/// Returns the next column after `date` that holds `AM` or `PM`, unless the times have 24 hours.
fn find_meridiem_column(date: &Column, sample: &Sample) -> Option<usize> {
    let is_meridiem = |cell: &str| words::is_in("am pm", &words::squeeze(cell));
    let could_be_meridiem = |cell: &str| cell.len() <= "a. m.".len() && is_meridiem(cell);
    let mut search_order = (date.index + 1..sample.usual_width).chain(0..date.index);
    let index = search_order.find(|index| sample.mostly(*index, &could_be_meridiem))?;
    let is_valid = |meridiem_index: Option<usize>, row: &[String]| {
        is_date(&Column { meridiem_index, ..*date }.text(|index| &row[index]))
    };
    sample.rows().all(|row| is_valid(Some(index), row) || !is_valid(None, row)).then_some(index)
}

/// Returns whether a duration such as `1,250` has a thousands separator rather than decimals. All
/// other numbers must then be whole and below 1000, and in a column of seconds most must be.
fn groups_digits(column: &Column, sample: &Sample) -> bool {
    let is_small = |cell: &str| cell.parse::<u32>().is_ok_and(|number| number < 1_000);
    let mut numbers = sample.cells(column.index).filter(|it| values::parse_number(it).is_some());
    numbers.all(|cell| is_small(cell) || duration_unit::has_digit_groups(cell))
        && match column.unit {
            DurationUnit::Milliseconds => true,
            DurationUnit::Seconds => sample.mostly(column.index, &is_small),
            _ => false,
        }
}

/// Extends `column` to its neighbour, if one has the minutes of a duration and the other the
/// remaining seconds.
fn pair_minutes_and_seconds(column: &mut Column, header: &[String], sample: &Sample) {
    let is_pair = |&minutes: &usize| {
        let Some([first, second]) = header.get(minutes..minutes + 2) else { return false };
        let values = || {
            sample.rows().filter_map(|row| {
                row[minutes].parse::<u32>().ok().zip(row[minutes + 1].parse::<u32>().ok())
            })
        };
        DurationUnit::of_heading(first) == DurationUnit::Minutes
            && DurationUnit::of_heading(second) == DurationUnit::Seconds
            && duration_unit::without_units(first) == duration_unit::without_units(second)
            && values().all(|(_, seconds)| seconds < 60)
            // The minutes could otherwise be the same time, rounded up.
            && values().any(|(minutes, seconds)| minutes != seconds.div_ceil(60))
    };
    let candidates = [column.index.checked_sub(1), Some(column.index)];
    if let Some(index) = candidates.into_iter().flatten().find(is_pair) {
        (column.index, column.time_index) = (index, Some(index + 1));
        column.unit = DurationUnit::MinutesAndSeconds;
    }
}

/// Drops a column of billed time that exceeds the duration, because it is rounded up to the units
/// that are charged.
fn drop_rounded_billing_time(columns: &mut Vec<Column>, header: &[String], sample: &Sample) {
    let billed = find(columns, CallField::TalkTime)
        .filter(|column| words::squeeze(&header[column.index]).contains("bill"));
    let Some((billed, duration)) = billed.zip(find(columns, CallField::Duration)) else { return };
    let parse = |column: Column, row: &[String]| column.unit.parse(&row[column.index]);
    let mut pairs = sample.rows().filter_map(|row| parse(billed, row).zip(parse(duration, row)));
    if pairs.any(|(billed, duration)| billed > duration) {
        columns.retain(|column| *column != billed);
    }
}

/// Drops result columns without a known word, such as a billing status, if another column has one.
fn drop_unrelated_statuses(columns: &mut Vec<Column>, sample: &Sample) {
    let has_known_word = |column: &Column| {
        let mut cells = sample.cells(column.index);
        cells.any(|cell| results::parse_status(cell, column.is_boolean) > Some(CallStatus::Unknown))
    };
    if columns.iter().any(|it| it.field == CallField::Result && has_known_word(it)) {
        columns.retain(|it| {
            it.field != CallField::Result
                || sample.cells(it.index).next().is_none()
                || has_known_word(it)
        });
    }
}

/// Drops timestamp columns that have no dates. Also drops an answer or end column unless it and the
/// start column are both in Unix time, or neither is, because the two cannot be compared.
pub(crate) fn drop_unusable_timestamps(columns: &mut Vec<Column>, sample: &Sample) {
    columns.retain(|it| {
        !it.field.is_timestamp() || it.digit_order.is_some() || sample.cells(it.index).any(is_date)
    });
    let Some(&start) = super::layout::find_start_column(columns) else { return };
    // Cisco writes 0 as the answer time of an unanswered call.
    let is_epoch = |column: &Column| {
        let mut timestamps = sample.cells(column.index).filter_map(Timestamp::parse);
        matches!(timestamps.next(), Some(Timestamp::Epoch(_)))
    };
    columns.retain(|it| {
        !matches!(it.field, CallField::Answer | CallField::End) || is_epoch(it) == is_epoch(&start)
    });
}
