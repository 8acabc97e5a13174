//! How far means are from exact values, in units of how sure they are: from the lowest to the highest.

use maud::html;

use crate::ordering::StableSort as _;
use crate::report::chart::picture::{FILE, alone, percent};

/// From the exact value to the top and the bottom.
const HALF: f64 = 90.0;

/// The picture of these distances, each in halves of its interval's width: inside it between -1 and 1.
pub fn draw(title: &str, what: &str, distances: &[f64]) -> String {
    let mut sorted = distances.to_vec();
    sorted.stable_sort_by(f64::total_cmp);
    let most = sorted.iter().fold(1.3, |most: f64, it| most.max(it.abs() * 1.08));
    let y = |distance: f64| libm::round(10.0 * HALF * (1.0 - distance / most)) / 10.0;
    let count = sorted.len().max(1) as f64;
    let levels =
        [(1.0, "upper confidence limit"), (0.0, "exact value"), (-1.0, "lower confidence limit")];
    let body = html! {
        rect.lane y=(y(1.0)) width="100%" height=(y(-1.0) - y(1.0)) {}
        line.l.ink x2="100%" y1=(HALF) y2=(HALF) {}
        @for (place, distance) in sorted.iter().enumerate() {
            circle.f.(if distance.abs() > 1.0 { "bad" } else { "work" }) r="3" cx=(percent((place as f64 + 0.5) / count)) cy=(y(*distance)) {}
        }
        @for (level, words) in levels {
            @if level > 0.0 { text.s y=(y(level) + 12.0) { (words) } } @else { text.s.e x="100%" y=(y(level) - 4.0) { (words) } }
        }
        text.s.m x="50%" y=(HALF * 2.0 + 14.0) { (what) }
    };
    alone(title, title, &[], [FILE, HALF as i32 * 2 + 18], false, &body)
}
