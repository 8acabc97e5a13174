//! Renders a [`Report`] as a page. Its answer is open, and its details are folded.

use maud::{Html, html};

use super::{collapsible, page_header, prose, render_page, render_warning, warnings_link};
use crate::base::user_files::layout::chart_file;
use crate::report::chart::svg::css_percent;
use crate::report::model::{Block, Cell, Chart, Report, Table, Tone, Width};

/// Longer tables are cut, to keep the page small. The data files have all rows.
const MAX_ROWS: usize = 100;
/// On a phone, a row with more values than this takes several lines, and each value has its own label.
const MAX_PHONE_COLUMNS: usize = 4;
/// The rows that fit the screen of a phone if each cell has its label.
const MAX_LABELLED_ROWS: usize = 5;

/// `links` lead to related pages.
pub(crate) fn page(report: &Report, title: &str, links: &Html) -> String {
    let context =
        html! { span { (report.context) } (warnings_link(report.warnings.len())) (links) };
    let last_table = report.answer.iter().rposition(|block| matches!(block, Block::Table(_)));
    let (opening, further) = report.answer.split_at(last_table.map_or(0, |index| index + 1));
    let body = html! {
        (page_header(&context, &report.verdict, report.next_step.as_deref().unwrap_or_default(), &[]))
        div.blocks {
            @for block in opening { (render_block(block)) }
            @if !report.warnings.is_empty() { div.full-width #warnings { @for warning in &report.warnings { (render_warning(warning)) } } }
            @for block in further { (render_block(block)) }
        }
        section { @for section in &report.details {
            (collapsible(&section.title, "", &html! { div.blocks { @for block in &section.blocks { (render_block(block)) } } }))
        } }
    };
    render_page(title, &body)
}

fn render_block(block: &Block) -> Html {
    html! { @match block {
        Block::Paragraph(text) => p.full-width { (prose(text)) },
        Block::Table(own) => (table(own)),
        Block::Command(command) => pre.full-width { (command) },
        Block::Chart(own) => (chart(own)),
        Block::Log(log) => details.log.full-width {
            summary { (log.caption) }
            (table(&Table { caption: String::new(), ..log.clone() }))
        },
        Block::Animation(animation) => (animation),
        Block::Files(files) => p.full-width { "Files: " @for (index, file) in files.iter().enumerate() {
            @if index > 0 { ", " } a href=(file) { (file) }
        } },
    } }
}

pub(crate) fn chart(chart: &Chart) -> Html {
    let class = match chart.width {
        Width::Third => "third-width",
        Width::Half => "half-width",
        Width::Full => "full-width",
    };
    let files: Vec<_> = chart.parts().map(|(name, _)| chart_file(&name)).collect();
    html! { figure id=(chart.name) class=(class) {
        h2 { (chart.title) }
        @if !chart.caption.is_empty() { p { (chart.caption) } }
        (chart.drawing)
        div.get {
            @if let Some(file) = chart.data_file() { a href=(file) { "data" } }
            @for (number, file) in (1..).zip(&files) { a href=(file) { @if number == 1 { "SVG" } @else { "part " (number) } } }
            // The page's script converts the SVG file.
            a.png href=(files[0]) { "PNG" }
        }
    } }
}

pub(crate) fn table(table: &Table) -> Html {
    let mut table = table.without_empty_columns();
    table.truncate(MAX_ROWS);
    let values = table.column_count() - 1;
    // A long table would fill several screens of a phone with labels, so that leaves out optional columns instead.
    let optional = if table.row_count() > MAX_LABELLED_ROWS { table.optional_columns } else { 0 };
    let phone_values = if values - optional <= MAX_PHONE_COLUMNS && table.text_columns.is_empty() {
        values.min(MAX_PHONE_COLUMNS)
    } else {
        values
    };
    let phone_layout = match phone_values {
        ..=1 => None,
        _ if phone_values <= MAX_PHONE_COLUMNS && table.text_columns.is_empty() => {
            Some("two-lines")
        }
        _ => Some("labelled"),
    };
    let headings = &table.rows[0];
    html! { figure.table {
        @if !table.caption.is_empty() { h2 { (prose(&table.caption)) } }
        @if table.row_count() > 0 { div.wide { table class=[phone_layout] style={ "--n:" (phone_values) } {
            @if table.has_headings() { thead { tr { @for (column, heading) in headings.iter().enumerate() {
                th.n[table.is_numeric(column)] scope="col" { (heading.text) }
            } } } }
            tbody { @for row in &table.rows[1..] { tr {
                @if row[0].is_title { th.title colspan=(row.len()) { (row[0].text) } } @else {
                    th scope="row" { (render_cell(&row[0])) }
                    @for (column, cell) in row.iter().enumerate().skip(1) {
                        @let label = (phone_layout == Some("labelled")).then_some(&headings[column].text);
                        td.n[table.is_numeric(column)] data-label=[label] { (render_cell(cell)) }
                    }
                }
            } } }
        } } }
        @if !table.notes.is_empty() { p.pale.marks { @for note in &table.notes { span { (prose(note)) } " " } } }
    } }
}

fn render_cell(cell: &Cell) -> Html {
    let colour = match cell.tone {
        Tone::Neutral | Tone::Doubtful => None,
        Tone::Good => Some("good"),
        Tone::Bad => Some("bad"),
    };
    let text = if cell.is_best {
        html! { b { (prose(&cell.text)) } }
    } else {
        prose(&cell.text)
    };
    html! {
        @if let Some(fraction) = cell.bar { i.bar.work style={ "--v:" (css_percent(fraction)) } {} }
        @if let Some(colour) = colour { span.toned.(colour) { (text) } } @else { (text) }
    }
}
