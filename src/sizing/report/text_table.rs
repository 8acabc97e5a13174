//! Lays out plain-text tables for the terminal.

use anstyle::Style;
use comfy_table::presets::NOTHING;
use comfy_table::{CellAlignment, ColumnConstraint, ContentArrangement, Table};

/// Renders a borderless table with bold headings. `is_numeric` selects, by index, the columns to
/// right-align. If `wrapping` is `Some((width, columns))`, the columns with those indices are
/// wrapped to fit the table into `width` characters. No other column is wrapped.
pub(crate) fn render_table<'h>(
    headings: impl IntoIterator<Item = &'h str>,
    is_numeric: impl Fn(usize) -> bool,
    rows: impl IntoIterator<Item = Vec<String>>,
    wrapping: Option<(u16, &[usize])>,
) -> String {
    let headings: Vec<&str> = headings.into_iter().collect();
    render_dyn(&headings, &is_numeric, &mut rows.into_iter(), wrapping)
}

/// The non-generic body of [`render_table`], so that it is compiled only once.
fn render_dyn(
    headings: &[&str],
    is_numeric: &dyn Fn(usize) -> bool,
    rows: &mut dyn Iterator<Item = Vec<String>>,
    wrapping: Option<(u16, &[usize])>,
) -> String {
    let height = |heading: &str| heading.lines().count().max(1);
    let heading_lines = headings.iter().map(|heading| height(heading)).max().unwrap_or(0);
    // Bottom-align the headings, so that the last line of each is directly above its column.
    let align_bottom = |text: &&str| "\n".repeat(heading_lines - height(text)) + text;
    let mut table = Table::new();
    table.load_style(NOTHING);
    #[cfg(feature = "cli")]
    table.force_no_tty();
    table.set_header(headings.iter().map(align_bottom).collect::<Vec<_>>());
    table.add_rows(rows);
    if let Some((width, _)) = wrapping {
        table.set_content_arrangement(ContentArrangement::Dynamic).set_width(width);
    }
    let column_count = headings.len();
    for (index, column) in table.column_iter_mut().enumerate() {
        column.set_padding((0, if index + 1 < column_count { 2 } else { 0 }));
        if is_numeric(index) {
            column.set_cell_alignment(CellAlignment::Right);
        }
        if wrapping.is_none_or(|(_, wrapped_columns)| !wrapped_columns.contains(&index)) {
            column.set_constraint(ColumnConstraint::ContentWidth);
        }
    }
    let bold = Style::new().bold();
    let text = table.trim_fmt();
    let lines = text.lines().enumerate().map(|(number, line)| match number {
        number if number < heading_lines => format!("{bold}{line}{bold:#}\n"),
        _ => format!("{line}\n"),
    });
    lines.collect()
}
