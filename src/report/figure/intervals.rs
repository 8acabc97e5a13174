//! Values as dots with their intervals, one below the other, in groups.

use plotters::prelude::*;
use plotters::style::text_anchor::{HPos, VPos};

use super::Size;
use crate::report::chart::axis::{enough_ticks, labels};
use crate::report::chart::drawn::{
    COLOURS, GRID, INK, INTO_A_TEXT, LINE, PALE, fine, line, picture_of, put_lines, text, width_of,
    wrapped,
};

/// A value with its interval.
#[derive(Clone, Debug)]
pub struct Dot<'a> {
    /// Whose it is.
    pub name: &'a str,
    /// Its place among those that have a colour each.
    pub place: usize,
    /// The value, and where it is in doubt; `None` where nothing is known.
    pub value: Option<[f64; 3]>,
    /// What stands at the end of its row.
    pub said: &'a str,
    /// Whether it is drawn full, not hollow.
    pub full: bool,
}

const RIGHT: i32 = 122;
const ROW: i32 = 24;
const HEADING: i32 = 28;
const TOP: i32 = 10;
const BOTTOM: i32 = 32;

/// The picture of groups, each with its heading where there is more than one. With `zero` a line stands there.
pub fn draw(title: &str, what: &str, zero: bool, groups: &[(&str, Vec<Dot<'_>>)]) -> String {
    draw_as(Size::SCREEN, title, what, zero, groups)
}

/// The same as wide as this; how high it is depends on the number of rows.
pub fn draw_as(
    size: Size,
    title: &str,
    what: &str,
    zero: bool,
    groups: &[(&str, Vec<Dot<'_>>)],
) -> String {
    let width = size.units[0] as i32;
    let has_headings = groups.len() > 1;
    let dots = || groups.iter().flat_map(|(_, dots)| dots);
    let names = dots().map(|dot| width_of(dot.name, 12)).max().unwrap_or(0);
    let left_edge = (names + 24).clamp(84, 240).min(width * 3 / 10);
    // Long texts take several lines.
    let heading_of =
        |group: &str| if has_headings { wrapped(group, width - 16, 12) } else { Vec::new() };
    let name_of = |dot: &Dot<'_>| wrapped(dot.name, left_edge - 20, 12);
    let height_of = |lines: &[String], first: i32| {
        if lines.is_empty() { 0 } else { first + (lines.len() as i32 - 1) * LINE }
    };
    let rows = groups.iter().map(|(group, _)| height_of(&heading_of(group), HEADING));
    let rows: i32 = rows.chain(dots().map(|dot| height_of(&name_of(dot), ROW))).sum();
    let what = wrapped(what, width - 16, 12);
    let seen = || dots().filter_map(|dot| dot.value).flatten();
    let least = seen().fold(f64::INFINITY, f64::min);
    let most = seen().fold(f64::NEG_INFINITY, f64::max);
    let [least, most] = match (least <= most, zero) {
        (false, _) => [0.0, 1.0],
        (true, true) => [least.min(0.0), most.max(0.0)],
        (true, false) => [least, most],
    };
    let margin = if most > least { (most - least) * 0.05 } else { 0.5 };
    let [least, most] = [least - margin, most + margin];
    let (left, right) = (
        fine(left_edge),
        fine(
            width
                - if dots().all(|dot| dot.said.is_empty()) && size.is_narrow() {
                    14
                } else {
                    RIGHT
                },
        ),
    );
    let x = |value: f64| left + ((value - least) / (most - least) * f64::from(right - left)) as i32;
    let floor = fine(TOP + rows);
    let size = size.with_height((TOP + rows + BOTTOM + what.len() as i32 * LINE) as u32);
    picture_of(title, size, |area| {
        let stroke = |points: Vec<(i32, i32)>, style: ShapeStyle| {
            area.draw(&PathElement::new(points, style)).expect(INTO_A_TEXT);
        };
        let put = |words: &str, at: (i32, i32), style: TextStyle<'_>| {
            area.draw(&Text::new(words, at, style)).expect(INTO_A_TEXT);
        };
        let across = enough_ticks(least, most, ((right - left) / fine(75)).clamp(3, 6) as u32);
        // Labels don't overlap: one that has no room is left out.
        let mut taken = i32::MIN;
        for (&tick, label) in across.iter().zip(labels(&across)) {
            stroke(vec![(x(tick), fine(TOP)), (x(tick), floor + fine(4))], line(GRID, 1.0));
            let half = fine(width_of(&label, 12)) / 2;
            if x(tick) - half >= taken {
                put(&label, (x(tick), floor + fine(7)), text(12, PALE, HPos::Center, VPos::Top));
                taken = x(tick) + half + fine(2);
            }
        }
        if zero {
            stroke(vec![(x(0.0), fine(TOP)), (x(0.0), floor)], line(INK, 1.0));
        }
        stroke(vec![(left, floor), (right, floor)], line(PALE, 1.0));
        let style = text(12, PALE, HPos::Center, VPos::Top);
        put_lines(area, &what, (fine(width / 2), floor + fine(25)), &style);
        let mut y = TOP;
        for (group, dots) in groups {
            let heading = heading_of(group);
            put_lines(
                area,
                &heading,
                (fine(8), fine(y + HEADING - 9)),
                &text(12, INK, HPos::Left, VPos::Center),
            );
            y += height_of(&heading, HEADING);
            for dot in dots {
                let name = name_of(dot);
                let height = height_of(&name, ROW);
                let middle = fine(y + height / 2);
                put_lines(
                    area,
                    &name,
                    (left - fine(10), fine(y + ROW / 2)),
                    &text(12, PALE, HPos::Right, VPos::Center),
                );
                if let Some([value, low, high]) = dot.value {
                    let colour = COLOURS[dot.place % COLOURS.len()];
                    stroke(vec![(x(low), middle), (x(high), middle)], line(colour, 2.0));
                    let style = if dot.full { colour.filled() } else { line(colour, 2.0) };
                    area.draw(&Circle::new((x(value), middle), fine(5), style)).expect(INTO_A_TEXT);
                }
                let style = text(12, INK, HPos::Left, VPos::Center);
                put(dot.said, (right + fine(12), middle), style);
                y += height;
            }
        }
    })
}
