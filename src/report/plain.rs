//! How a table looks at a terminal. Never knows what stands in it.

use anstyle::Style;
use comfy_table::presets::NOTHING;
use comfy_table::{CellAlignment, ColumnConstraint, ContentArrangement, Table};

/// A table without lines, the columns with numbers aligned to the right. Where a width is given, the
/// columns named with it are wrapped, and no others.
pub(crate) fn plain<'h>(
    headings: impl IntoIterator<Item = &'h str>,
    has_numbers: impl Fn(usize) -> bool,
    rows: impl IntoIterator<Item = Vec<String>>,
    wrapped: Option<(u16, &[usize])>,
) -> String {
    let headings: Vec<&str> = headings.into_iter().collect();
    render(&headings, &has_numbers, &mut rows.into_iter(), wrapped)
}

/// Not generic, so that it is compiled once.
fn render(
    headings: &[&str],
    has_numbers: &dyn Fn(usize) -> bool,
    rows: &mut dyn Iterator<Item = Vec<String>>,
    wrapped: Option<(u16, &[usize])>,
) -> String {
    let height = |heading: &str| heading.lines().count().max(1);
    let lines = headings.iter().map(|heading| height(heading)).max().unwrap_or(0);
    // The last line of every heading stands right above the column.
    let lowered = |text: &&str| "\n".repeat(lines - height(text)) + text;
    let mut table = Table::new();
    table.load_style(NOTHING);
    #[cfg(feature = "cli")]
    table.force_no_tty();
    table.set_header(headings.iter().map(lowered).collect::<Vec<_>>());
    table.add_rows(rows);
    if let Some((width, _)) = wrapped {
        table.set_content_arrangement(ContentArrangement::Dynamic).set_width(width);
    }
    let columns = headings.len();
    for (index, column) in table.column_iter_mut().enumerate() {
        column.set_padding((0, if index + 1 < columns { 2 } else { 0 }));
        if has_numbers(index) {
            column.set_cell_alignment(CellAlignment::Right);
        }
        if wrapped.is_none_or(|(_, wrapped)| !wrapped.contains(&index)) {
            column.set_constraint(ColumnConstraint::ContentWidth);
        }
    }
    let bold = Style::new().bold();
    let text = table.trim_fmt();
    let lines = text.lines().enumerate().map(|(number, line)| match number {
        number if number < lines => format!("{bold}{line}{bold:#}\n"),
        _ => format!("{line}\n"),
    });
    lines.collect()
}
