//! Embeds the charts that `plotters` draws. Their text shrinks with them, so a page has a second version
//! of each for narrow windows.

use maud::{Html, html};

use crate::report::figure::Size;
use crate::report::figure::study::Plot;
use crate::report::model::{Chart, Width};

/// Returns the chart whose files have the plot `file`, and that `draw` makes in any size for the page.
pub(crate) fn responsive(
    file: Plot,
    draw: &dyn Fn(Size) -> Option<Plot>,
    width: Width,
) -> Option<Chart> {
    let inline = |size| Some(Html::from_already_escaped(draw(size)?.parts.concat()));
    let small = inline(Size::PHONE)?;
    let large = match width {
        Width::Third => None,
        Width::Half => inline(Size::HALF_PAGE),
        Width::Full => inline(Size::FULL_PAGE),
    };
    let drawing = match large {
        Some(large) => html! { div.large { (large) } div.small { (small) } },
        None => small,
    };
    let Plot { name, title, caption, values, parts } = file;
    Some(Chart {
        name,
        title,
        caption: caption.to_owned(),
        width,
        drawing,
        documents: parts,
        values,
    })
}
