//! A horizontal bar chart of counts. The scale is logarithmic, so that a count of one is visible
//! beside a million.

use maud::html;

use crate::base::words::pluralise;
use crate::report::chart::svg::{SvgChart, css_percent};
use crate::report::format::abbreviate;
use crate::report::model::{PlottedValue, Unit};

/// One bar of the chart.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Bar<'a> {
    /// The bar's label.
    pub name: &'a str,
    /// The count, or `None` if it is unknown.
    pub count: Option<u64>,
}

/// Draws `bars`. The unit names the things counted, in the singular and the plural. If a
/// count is zero or unknown, the text `placeholder` is shown instead of the bar.
pub(crate) fn draw_counts(
    title: &str,
    [singular, plural]: [&str; 2],
    placeholder: &str,
    bars: &[Bar<'_>],
) -> SvgChart {
    // The scale reaches at least 9, so that a small count does not fill the whole width.
    let max_count = bars.iter().filter_map(|bar| bar.count).max().unwrap_or(0).max(9) as f64;
    let bar_width = |count: u64| css_percent(libm::log1p(count as f64) / libm::log1p(max_count));
    // The CSS classes are explained in `chart::svg`.
    let body = html! { @for (y, bar) in (0..).step_by(30).zip(bars) {
        text y=(y + 12) { (abbreviate(bar.name, 40)) }
        rect.lane y=(y + 17) width="100%" height="5" {}
        @match bar.count.filter(|count| *count > 0) {
            Some(count) => {
                text.s.e x="100%" y=(y + 12) { (pluralise(count, singular, plural)) }
                rect.f.work y=(y + 17) width=(bar_width(count)) height="5" {}
            }
            None => text.b.f.bad.e x="100%" y=(y + 12) { (placeholder) },
        }
    } };
    let mut values = Vec::new();
    for Bar { name, count } in bars {
        values
            .extend(count.map(|count| PlottedValue::new(name, plural, count as f64, Unit::Count)));
    }
    SvgChart {
        width: None,
        title: title.to_owned(),
        alt_text: title.to_owned(),
        legend: Vec::new(),
        height: bars.len() as i32 * 30,
        body,
        values,
    }
}
