//! Counts as bars, one below the other, by the logarithm of the count: one in a million can be seen, too.

use maud::html;

use crate::report::chart::picture::{FILE, alone, percent};
use crate::report::headline::counted;
use crate::report::words::abridged;

/// A count.
#[derive(Clone, Copy, Debug)]
pub struct Bar<'a> {
    /// Of what.
    pub name: &'a str,
    /// How many; `None` where that is not known.
    pub count: Option<u64>,
}

/// The picture. `what` is counted; `none` stands in place of a bar of nought, and of what is not known.
pub fn draw(title: &str, what: &str, none: &str, bars: &[Bar<'_>]) -> String {
    draw_counts(title, [what, what], none, bars)
}

/// Like [`draw`], with the singular and the plural of the unit.
pub(crate) fn draw_counts(
    title: &str,
    [one, several]: [&str; 2],
    none: &str,
    bars: &[Bar<'_>],
) -> String {
    let most = bars.iter().filter_map(|bar| bar.count).max().unwrap_or(0).max(9) as f64;
    let length = |count: u64| percent(libm::log1p(count as f64) / libm::log1p(most));
    let body = html! { @for (y, bar) in (0..).step_by(30).zip(bars) {
        text y=(y + 12) { (abridged(bar.name, 40)) }
        rect.lane y=(y + 17) width="100%" height="5" {}
        @match bar.count.filter(|count| *count > 0) {
            Some(count) => {
                text.s.e x="100%" y=(y + 12) { (counted(count, one, several)) }
                rect.f.work y=(y + 17) width=(length(count)) height="5" {}
            }
            None => text.b.f.bad.e x="100%" y=(y + 12) { (none) },
        }
    } };
    alone(title, title, &[], [FILE, bars.len() as i32 * 30], false, &body)
}
