//! Curves over a quantity that is varied, each with a band that says how sure it is.

use plotters::prelude::*;
use plotters::style::text_anchor::{HPos, VPos};

use super::Size;
use crate::record::conclusion::IDEAL_POLICY;
use crate::report::chart::axis::{enough_ticks, labels, logarithmic_ticks};
use crate::report::chart::drawn::{
    Area, COLOURS, GRID, INK, INTO_A_TEXT, LINE, PALE, fine, line, picture_of, put_lines, shade,
    text, width_of, wrapped,
};
use crate::report::chart::series::value_axis;

/// A curve.
#[derive(Clone, Debug)]
pub struct Curve<'a> {
    /// Whose it is.
    pub name: &'a str,
    /// At each value: the mean, and where it is in doubt; `None` where nothing is known.
    pub points: Vec<Option<[f64; 3]>>,
}

/// What both axes show.
#[derive(Clone, Debug)]
pub struct Axes<'a> {
    /// What is varied, with its unit.
    pub across: String,
    /// Its values.
    pub values: &'a [f64],
    /// What is measured, with its unit.
    pub up: String,
}

/// The width of a curve's mark before its name.
const MARK: i32 = 26;
/// The least height of the curves. A figure whose texts leave less becomes higher.
const LEAST_HEIGHT: i32 = 70;

/// The names of the curves, never abridged: beside the curves, or in rows below them if the figure is narrow.
struct Legend {
    /// The lines of each name, and where its mark begins, from the legend's upper left corner.
    entries: Vec<(Vec<String>, [i32; 2])>,
    width: i32,
    height: i32,
}

impl Legend {
    fn new(size: Size, names: &[&str]) -> Self {
        let whole = size.units[0] as i32;
        let room = if size.is_narrow() { whole - 16 } else { whole * 2 / 5 };
        let mut legend = Self { entries: Vec::new(), width: 0, height: 0 };
        let (mut x, mut y) = (0, 0);
        for name in names {
            let lines = wrapped(name, room - MARK, 12);
            let width = MARK + lines.iter().map(|it| width_of(it, 12)).max().unwrap_or(0);
            if x > 0 && (!size.is_narrow() || x + width > room) {
                (x, y) = (0, legend.height);
            }
            legend.height = legend
                .height
                .max(y + lines.len() as i32 * LINE + if size.is_narrow() { 2 } else { 6 });
            legend.width = legend.width.max(x + width);
            legend.entries.push((lines, [x, y]));
            x += width + 6;
        }
        legend
    }
}

/// What theory says.
#[derive(Clone, Debug)]
pub struct Exact<'a> {
    /// Whose formula.
    pub name: &'a str,
    /// At each value, where it says something.
    pub points: &'a [Option<f64>],
}

/// The picture, with what theory says on top.
pub fn draw(
    title: &str,
    axes: &Axes<'_>,
    curves: &[Curve<'_>],
    exact: Option<&Exact<'_>>,
) -> String {
    draw_as(Size::SCREEN, title, axes, curves, exact)
}

/// The same in this size.
pub fn draw_as(
    size: Size,
    title: &str,
    axes: &Axes<'_>,
    curves: &[Curve<'_>],
    exact: Option<&Exact<'_>>,
) -> String {
    let names: Vec<_> = curves.iter().map(|it| it.name).chain(exact.map(|it| it.name)).collect();
    let legend = Legend::new(size, &names);
    let means = curves.iter().flat_map(|it| it.points.iter().flatten().copied());
    let known = exact.into_iter().flat_map(|exact| exact.points.iter().flatten().copied());
    let vertical = value_axis(means, known, false);
    let [width, height] = size.units.map(|length| length as i32);
    let titles = [vertical.title(&axes.up), axes.across.clone()]
        .map(|title| wrapped(&title, width - 16, 12));
    let top = 16 + titles[0].len() as i32 * LINE;
    let below = 32 + titles[1].len() as i32 * LINE;
    let [before, beside, under] =
        if size.is_narrow() { [52, 0, legend.height] } else { [78, legend.width + 8, 0] };
    let height = height.max(top + LEAST_HEIGHT + below + under).max(top + legend.height);
    let corner = if size.is_narrow() { [8, height - under + 5] } else { [width - beside, top + 8] };
    let entry = |number: usize| {
        let (lines, [x, y]) = &legend.entries[number];
        (lines, fine(corner[0] + x), fine(corner[1] + y))
    };
    let (first, last) = (axes.values[0], axes.values[axes.values.len() - 1]);
    let (left, right) = (fine(before), fine(width - beside - 14));
    let (ceiling, floor) = (fine(top), fine(height - below - under));
    let about = |length: i32, each: i32| (length / fine(each)).max(3) as u32;
    // Values such as 1, 10 and 100 would crowd at one end otherwise.
    let crowd = axes.values.iter().filter(|&&value| value - first < (last - first) / 10.0).count();
    let is_logarithmic = first > 0.0 && axes.values.len() > 2 && crowd * 2 > axes.values.len();
    let place =
        |value: f64| if is_logarithmic { libm::log10(value / first) } else { value - first };
    let x = |value: f64| left + (place(value) / place(last) * f64::from(right - left)) as i32;
    let y = |value: f64| floor - (vertical.place(value) * f64::from(floor - ceiling)) as i32;
    picture_of(title, size.with_height(height as u32), |area| {
        let stroke = |points: Vec<(i32, i32)>, style: ShapeStyle| {
            area.draw(&PathElement::new(points, style)).expect(INTO_A_TEXT);
        };
        let put = |words: &str, at: (i32, i32), style: TextStyle<'_>| {
            area.draw(&Text::new(words, at, style)).expect(INTO_A_TEXT);
        };
        for (tick, label) in vertical.ticks(about(floor - ceiling, 48)) {
            stroke(vec![(left, y(tick)), (right, y(tick))], line(GRID, 1.0));
            let style = text(12, PALE, HPos::Right, VPos::Center);
            put(&label, (left - fine(8), y(tick)), style);
        }
        let round: fn(f64, f64, u32) -> Vec<f64> =
            if is_logarithmic { logarithmic_ticks } else { enough_ticks };
        let across = round(first, last, about(right - left, 59));
        for (&tick, label) in across.iter().zip(labels(&across)) {
            stroke(vec![(x(tick), floor), (x(tick), floor + fine(5))], line(PALE, 1.0));
            let style = text(12, PALE, HPos::Center, VPos::Top);
            put(&label, (x(tick), floor + fine(8)), style);
        }
        stroke(vec![(left, floor), (right, floor)], line(PALE, 1.0));
        put_lines(area, &titles[0], (fine(8), fine(8)), &text(12, PALE, HPos::Left, VPos::Top));
        let middle = if size.is_narrow() { fine(width / 2) } else { i32::midpoint(left, right) };
        put_lines(
            area,
            &titles[1],
            (middle, floor + fine(25)),
            &text(12, PALE, HPos::Center, VPos::Top),
        );
        let of_names = text(12, INK, HPos::Left, VPos::Center);
        for (place, curve) in curves.iter().enumerate() {
            let look = if curve.name == IDEAL_POLICY { 6 } else { place % 6 };
            let colour = COLOURS[look];
            let known = axes.values.iter().zip(&curve.points);
            let known: Vec<_> = known.filter_map(|(at, point)| Some((*at, (*point)?))).collect();
            let upper = known.iter().map(|&(at, [_, _, high])| (x(at), y(high)));
            let lower = known.iter().rev().map(|&(at, [_, low, _])| (x(at), y(low)));
            let band: Vec<_> = upper.chain(lower).collect();
            area.draw(&Polygon::new(band, shade(colour, 0.18))).expect(INTO_A_TEXT);
            let means: Vec<_> = known.iter().map(|&(at, [mean, ..])| (x(at), y(mean))).collect();
            stroke(means.clone(), line(colour, 2.0));
            for point in means {
                mark(area, look, point);
            }
            let (name, x, y) = entry(place);
            stroke(vec![(x, y), (x + fine(20), y)], line(colour, 2.0));
            mark(area, look, (x + fine(10), y));
            put_lines(area, name, (x + fine(MARK), y), &of_names);
        }
        if let Some(exact) = exact {
            let points = axes.values.iter().zip(exact.points);
            for (at, value) in points.filter_map(|(at, point)| Some((*at, (*point)?))) {
                cross(area, (x(at), y(value)));
            }
            let (name, x, y) = entry(curves.len());
            cross(area, (x + fine(10), y));
            put_lines(area, name, (x + fine(MARK), y), &of_names);
        }
    })
}

/// The mark of an exact value.
fn cross(area: &Area<'_>, (x, y): (i32, i32)) {
    let r = fine(6);
    for ends in [[(x - r, y), (x + r, y)], [(x, y - r), (x, y + r)]] {
        area.draw(&PathElement::new(ends.to_vec(), line(INK, 1.5))).expect(INTO_A_TEXT);
    }
}

/// A mark that differs from those of other curves without its colour, too.
fn mark(area: &Area<'_>, look: usize, (x, y): (i32, i32)) {
    let (r, long, flat) = (fine(4), fine(5), fine(2));
    let corners: &[(i32, i32)] = match look {
        0 => {
            let dot = Circle::new((x, y), r, COLOURS[0].filled());
            return area.draw(&dot).expect(INTO_A_TEXT);
        }
        1 => &[(-r, -r), (r, -r), (r, r), (-r, r)],
        2 => &[(0, -long), (long, r), (-long, r)],
        3 => &[(0, long), (long, -r), (-long, -r)],
        4 => &[(-long, -flat), (long, -flat), (long, flat), (-long, flat)],
        5 => &[(-flat, -long), (flat, -long), (flat, long), (-flat, long)],
        _ => &[(0, -long), (long, 0), (0, long), (-long, 0)],
    };
    let corners: Vec<_> = corners.iter().map(|(dx, dy)| (x + dx, y + dy)).collect();
    area.draw(&Polygon::new(corners, COLOURS[look].filled())).expect(INTO_A_TEXT);
}
