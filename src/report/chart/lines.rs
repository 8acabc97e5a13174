//! A [responsive](super::svg) line chart. Positions are fractions of the plot's width and height, from
//! its bottom left corner.

use std::fmt::Write as _;

use maud::{Html, html};

use super::svg::{LegendEntry, css_percent, label_row, stretch_to_width};

/// The height of the chart, including its axis labels, in pixels.
pub(crate) const HEIGHT: i32 = 217;
const PLOT_TOP: i32 = 16;
const PLOT_HEIGHT: i32 = 168;
const PLOT_BOTTOM: i32 = PLOT_TOP + PLOT_HEIGHT;
/// The width of the box in which paths are drawn, before it is stretched.
const PATH_WIDTH: usize = 1_000;

/// A colour class and a dash pattern.
#[derive(Clone, Copy)]
pub(crate) struct Stroke {
    colour: &'static str,
    dashes: &'static str,
}

impl Stroke {
    /// The strokes of measured curves, in order.
    pub(crate) const CURVES: [Self; 4] = [
        Self { colour: "work", dashes: "none" },
        Self { colour: "ink", dashes: "5 3" },
        Self { colour: "slow", dashes: "1 3" },
        Self { colour: "other", dashes: "7 2 2 2" },
    ];
    pub(crate) const LIMIT: Self = Self { colour: "bad", dashes: "3 3" };
    pub(crate) const REFERENCE: Self = Self { colour: "rest", dashes: "none" };

    fn render(self, path: &str) -> Html {
        html! { path.l.n.(self.colour) stroke-width="2.2" stroke-dasharray=(self.dashes) d=(path) {} }
    }
}

pub(crate) struct Line {
    pub(crate) name: String,
    pub(crate) stroke: Stroke,
    /// The line is clipped where it leaves the plot.
    pub(crate) points: Vec<[f64; 2]>,
}

impl Line {
    fn path(&self) -> String {
        let mut path = String::new();
        for [x, y] in &self.points {
            let command = if path.is_empty() { 'M' } else { ' ' };
            let _ = write!(path, "{command}{:.0} {}", x * PATH_WIDTH as f64, pixel_y(*y));
        }
        path
    }
}

#[derive(Default)]
pub(crate) struct LineChart {
    pub(crate) lines: Vec<Line>,
    /// Points to emphasise.
    pub(crate) dots: Vec<[f64; 2]>,
    pub(crate) x_ticks: Vec<(f64, String)>,
    pub(crate) y_ticks: Vec<(f64, String)>,
    pub(crate) x_title: String,
}

impl LineChart {
    pub(crate) fn legend(&self) -> Vec<LegendEntry> {
        self.lines
            .iter()
            .map(|line| LegendEntry::new(line.stroke.render("M0 5h14"), &line.name))
            .collect()
    }

    /// Renders the SVG elements of the chart.
    pub(crate) fn body(&self) -> Html {
        let paths =
            html! { @for line in self.lines.iter().rev() { (line.stroke.render(&line.path())) } };
        html! {
            @for (at, _) in &self.y_ticks { line.g x2="100%" y1=(pixel_y(*at)) y2=(pixel_y(*at)) {} }
            @for (at, _) in &self.x_ticks { line.g x1=(css_percent(*at)) x2=(css_percent(*at)) y1=(PLOT_TOP) y2=(PLOT_BOTTOM) {} }
            (label_row(PLOT_BOTTOM + 14, true, self.x_ticks.iter().map(|(at, label)| (*at, label.as_str()))))
            (stretch_to_width(0, PLOT_BOTTOM + 2, PATH_WIDTH, &paths))
            @for [x, y] in &self.dots { circle.f.work cx=(css_percent(*x)) cy=(pixel_y(*y)) r="4.5" {} }
            @for (at, label) in &self.y_ticks { text.s y=(pixel_y(*at)) dy="-4" { (label) } }
            text.s.m x="50%" y=(HEIGHT - 4) { (self.x_title) }
        }
    }
}

fn pixel_y(fraction: f64) -> String {
    format!("{:.1}", f64::from(PLOT_BOTTOM) - f64::from(PLOT_HEIGHT) * fraction)
}
