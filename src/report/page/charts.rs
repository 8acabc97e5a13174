//! Embeds the charts that `plotters` draws. Their text shrinks with them, so a page has a second version
//! of each for narrow windows.

use maud::{Html, html};

use crate::base::user_files::layout::chart_file;
use crate::report::figure::study::Chart;
use crate::report::figure::{Figure, Size};
use crate::report::file_names::PART_SUFFIX;

/// The part of a page's width that a chart takes.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Width {
    Half,
    Full,
}

/// Renders the chart that `draw` makes for any size, if there is one. `figures` are the files to link to.
pub(crate) fn render_responsive(
    draw: &dyn Fn(Size) -> Option<Chart>,
    width: Width,
    figures: &[Figure],
) -> Html {
    let (size, class) = match width {
        Width::Half => (Size::HALF_PAGE, "half-width"),
        Width::Full => (Size::FULL_PAGE, "full-width"),
    };
    html! { @if let Some((large, small)) = draw(size).zip(draw(Size::PHONE)) {
        figure id=(large.name) class=(class) {
            h2 { (large.title) }
            @let caption = large.finding.as_deref().unwrap_or(large.caption);
            @if !caption.is_empty() { p { (caption) } }
            div.large { (Html::from_already_escaped(large.parts.concat())) }
            div.small { (Html::from_already_escaped(small.parts.concat())) }
            (render_links(&large, figures))
        }
    } }
}

/// Renders `charts` of the size for phones side by side.
pub(super) fn render_small(charts: &[Chart], figures: &[Figure]) -> Html {
    html! { @if !charts.is_empty() { div.grid.charts { @for chart in charts {
        figure id=(chart.name) {
            h2 { (chart.title) }
            p { (chart.caption) }
            (Html::from_already_escaped(chart.parts.concat()))
            (render_links(chart, figures))
        }
    } } } }
}

/// Renders the links to the data of `chart`, and to its files among `figures`.
fn render_links(chart: &Chart, figures: &[Figure]) -> Html {
    let file = chart_file(&chart.name);
    let prefix = format!("{}{PART_SUFFIX}", chart.name);
    let has_file = figures.iter().any(|figure| figure.name == chart.name);
    html! { div.get {
        a href=(chart.data_file) { "data" }
        @if has_file {
            a href=(file) { "SVG" }
            @for figure in figures {
                @if let Some(number) = figure.name.strip_prefix(&prefix) { a href=(chart_file(&figure.name)) { "part " (number) } }
            }
            a.png href=(file) { "PNG" }
        }
    } }
}
