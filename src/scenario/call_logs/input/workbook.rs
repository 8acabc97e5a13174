//! Converts an Excel workbook (`.xlsx`) to CSV, with one line for each row of a sheet of calls.

use std::io::Cursor;

use calamine::{DataRef, ExcelDateTime, Reader as _, SheetVisible, Xlsx, XlsxError};

use super::dates;
use super::text::Sheet;
use super::words::shorten;
use crate::base::units::{Date, Span};
use crate::scenario::call_logs::detection::layout::Detector;
use crate::scenario::call_logs::mapping::TableMapping;

/// The size of a sheet, from Microsoft's "Excel specifications and limits".
const MAX_ROWS: u32 = 1 << 20;
const MAX_COLUMNS: u32 = 1 << 14;
/// The maximum size of a sheet as CSV.
const MAX_BYTES: usize = 1 << 30;

type Workbook<'c> = Xlsx<Cursor<&'c [u8]>>;

/// Returns the sheets that have calls, without hidden ones if there are others. If none
/// is recognised as a table of calls, returns the visible ones that have content.
/// The error is a message for the user.
pub(crate) fn to_csv(content: &[u8]) -> Result<Vec<(String, Sheet)>, String> {
    let mut workbook = Xlsx::new(Cursor::new(content)).map_err(
        |_| "the file is a zip archive or a damaged workbook; extract it, or save the sheet as CSV",
    )?;
    let mut sheets = Vec::new();
    for sheet in workbook.sheets_metadata().to_vec() {
        let text = sheet_to_csv(&mut workbook, &sheet.name)?;
        sheets.extend((!text.is_empty()).then_some((sheet, text)));
    }
    let has_several = sheets.len() > 1;
    if has_several {
        let has_calls =
            |text: &str| Detector::new(&[text], &TableMapping::default()).detect("").is_ok();
        if sheets.iter().any(|(_, text)| has_calls(text)) {
            sheets.retain(|(_, text)| has_calls(text));
        }
        if sheets.iter().any(|(sheet, _)| sheet.visible == SheetVisible::Visible) {
            sheets.retain(|(sheet, _)| sheet.visible == SheetVisible::Visible);
        }
    }
    let counts_from_1904 = workbook.has_1904_epoch();
    Ok(sheets
        .into_iter()
        .map(|(sheet, text)| {
            (text, Sheet { name: has_several.then_some(sheet.name), counts_from_1904 })
        })
        .collect())
}

fn sheet_to_csv(workbook: &mut Workbook<'_>, name: &str) -> Result<String, String> {
    let damaged = || format!("the sheet `{}` is damaged; save it again, or as CSV", shorten(name));
    let mut cells = match workbook.worksheet_cells_reader(name) {
        Ok(cells) => cells,
        // A sheet that holds only a chart.
        Err(XlsxError::NotAWorksheet(_)) => return Ok(String::new()),
        Err(_) => return Err(damaged()),
    };
    let mut text = String::new();
    let mut row = 0;
    let mut column = 0;
    let mut last_column = 0;
    let pad = |text: &mut String, count: u32| text.extend((0..count).map(|_| ','));
    while let Some(cell) = cells.next_cell().map_err(|_| damaged())? {
        let position = cell.get_position();
        let value = format_value(cell.get_value());
        if value.is_empty() {
            continue;
        }
        if position < (row, column) || position.0 >= MAX_ROWS || position.1 >= MAX_COLUMNS {
            return Err(damaged());
        }
        if position.0 > row {
            pad(&mut text, last_column - column);
            text.extend((row..position.0).map(|_| '\n'));
            (row, column) = (position.0, 0);
        }
        pad(&mut text, position.1 - column);
        (column, last_column) = (position.1, last_column.max(position.1));
        text.extend(["\"", &value.replace('"', "\"\"").replace(['\r', '\n'], " "), "\""]);
        if text.len() > MAX_BYTES {
            return Err("the sheet contains more than 1 GiB of text; save it as CSV".to_owned());
        }
    }
    if !text.is_empty() {
        pad(&mut text, last_column - column);
        text.push('\n');
    }
    Ok(text)
}

fn format_value(value: &DataRef<'_>) -> String {
    match value {
        DataRef::Int(number) => number.to_string(),
        DataRef::Float(number) => number.to_string(),
        DataRef::Bool(flag) => flag.to_string(),
        DataRef::String(text) | DataRef::DateTimeIso(text) | DataRef::DurationIso(text) => {
            text.clone()
        }
        DataRef::SharedString(text) => (*text).to_owned(),
        DataRef::DateTime(time) => format_time(time).unwrap_or_else(|| time.as_f64().to_string()),
        DataRef::Error(error) => error.to_string(),
        DataRef::Empty => String::new(),
    }
}

/// Formats a duration, a time of day, a date, or a date with a time. Excel stores each as a number
/// of days.
fn format_time(time: &ExcelDateTime) -> Option<String> {
    let days = Some(time.as_f64()).filter(|days| (0.0..200_000.0).contains(days))?;
    // No call is from the first year of the calendar, so a smaller number is a duration.
    if time.is_duration() || days < 365.0 {
        let seconds = (days * 86_400.0).round() as u64;
        return Some(format!("{}:{:02}:{:02}", seconds / 3_600, seconds / 60 % 60, seconds % 60));
    }
    let (year, month, day, hour, minute, second, millis) = time.to_ymd_hms_milli();
    let seconds = u64::from(hour) * 3_600 + u64::from(minute) * 60 + u64::from(second);
    let day = Date::from_ymd(year.into(), month.into(), day.into())?;
    let date = day + Span::from_secs(seconds + u64::from(millis >= 500));
    Some(if days.fract() > 0.0 { dates::format_to_second(date) } else { date.format_day() })
}
