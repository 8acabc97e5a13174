//! Draws small charts of the share of faxes that are served well, with and without a mechanism.

use std::fmt::Write as _;

use crate::support::doc_figures::STYLE;

/// A mean share, with its 95 % confidence interval.
#[derive(Debug)]
pub(super) struct Point {
    pub(super) x: f64,
    pub(super) low: f64,
    pub(super) mean: f64,
    pub(super) high: f64,
}

pub(super) type Curve = Vec<Point>;

pub(super) struct Chart {
    pub(super) title: &'static str,
    pub(super) measure: &'static str,
    pub(super) axis_title: &'static str,
    /// In the order of [`CURVE_STYLES`].
    pub(super) curves: Vec<Curve>,
}

/// The legend entry and the SVG attributes of each curve.
const CURVE_STYLES: [(&str, &str); 3] = [
    ("without the mechanism", r##"color="#e69f00" stroke-dasharray="6 3""##),
    ("with it, under patent", r#"style="color:var(--work)""#),
    ("under hardened, which asks again", r##"color="#009e73" stroke-dasharray="2 2""##),
];

const COLUMNS: usize = 3;
const PLOT_WIDTH: f64 = 220.0;
const PLOT_HEIGHT: f64 = 140.0;
const LEFT: f64 = 52.0;
const TOP: f64 = 78.0;
const CHART_WIDTH: f64 = LEFT + PLOT_WIDTH + 18.0;
const CHART_HEIGHT: f64 = PLOT_HEIGHT + 92.0;
const MAX_TICKS: f64 = 6.0;

pub(super) fn draw(charts: &[Chart]) -> String {
    let width = CHART_WIDTH * COLUMNS as f64;
    let height = CHART_HEIGHT * charts.len().div_ceil(COLUMNS) as f64 + 32.0;
    let mut svg = format!(
        r#"<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {width} {height}" width="{width}" height="{height}">
<title>The share of faxes that are served well, with and without each of the patent's mechanisms</title>
<style>{STYLE}
.curve{{fill:none;stroke:currentColor;stroke-width:2}}.band{{fill:currentColor;fill-opacity:.2}}.pale{{fill:var(--pale)}}</style>
<rect class="background" width="100%" height="100%"/>
"#
    );
    for (index, (label, attributes)) in CURVE_STYLES.into_iter().enumerate() {
        let x = LEFT + 210.0 * index as f64;
        let _ = writeln!(
            svg,
            r#"<path class="curve" {attributes} d="M{x} 16h24"/><text x="{x}" dx="30" y="20">{label}</text>"#
        );
    }
    for (index, chart) in charts.iter().enumerate() {
        let left = LEFT + CHART_WIDTH * (index % COLUMNS) as f64;
        let top = TOP + CHART_HEIGHT * (index / COLUMNS) as f64;
        let _ = writeln!(svg, r#"<g transform="translate({left} {top})">"#);
        draw_chart(&mut svg, chart);
        svg.push_str("</g>\n");
    }
    svg + "</svg>\n"
}

/// A horizontal axis that starts and ends at a tick.
struct Axis {
    step: f64,
    first_tick: f64,
    last_tick: f64,
}

impl Axis {
    fn covering(curve: &[Point]) -> Self {
        let least = curve[0].x;
        let greatest = curve[curve.len() - 1].x;
        let steps = [0.1, 0.2, 0.5, 1.0, 2.0, 5.0, 10.0, 20.0, 50.0, 100.0];
        let step = steps.into_iter().find(|step| (greatest - least) / step <= MAX_TICKS).unwrap();
        Self { step, first_tick: (least / step).floor(), last_tick: (greatest / step).ceil() }
    }

    fn position(&self, x: f64) -> f64 {
        PLOT_WIDTH * (x / self.step - self.first_tick) / (self.last_tick - self.first_tick)
    }

    fn coordinates(&self, x: f64, share: f64) -> String {
        format!("{:.1},{:.1}", self.position(x), PLOT_HEIGHT * (1.0 - share))
    }
}

fn draw_chart(svg: &mut String, Chart { title, measure, axis_title, curves }: &Chart) {
    let middle = PLOT_WIDTH / 2.0;
    let _ = writeln!(
        svg,
        r#"<text class="title" y="-26">{title}</text><text class="pale" y="-10">{measure}</text>
<text class="middle" x="{middle}" y="{PLOT_HEIGHT}" dy="34">{axis_title}</text>"#
    );
    for percent in [0, 25, 50, 75, 100] {
        let y = PLOT_HEIGHT * f64::from(100 - percent) / 100.0;
        let _ = writeln!(
            svg,
            r#"<path class="grid" d="M0 {y}H{PLOT_WIDTH}"/><text class="end" x="-6" y="{y}" dy="4">{percent} %</text>"#
        );
    }
    let axis = Axis::covering(&curves[0]);
    for tick in axis.first_tick as u32..=axis.last_tick as u32 {
        let value = (f64::from(tick) * axis.step * 10.0).round() / 10.0;
        let x = axis.position(value);
        let _ = writeln!(
            svg,
            r#"<path class="exact" d="M{x:.1} {PLOT_HEIGHT}v4"/><text class="middle" x="{x:.1}" y="{PLOT_HEIGHT}" dy="17">{value}</text>"#
        );
    }
    for (curve, (_, attributes)) in curves.iter().zip(CURVE_STYLES) {
        let upper = curve.iter().map(|point| axis.coordinates(point.x, point.high));
        let lower = curve.iter().rev().map(|point| axis.coordinates(point.x, point.low));
        let band = upper.chain(lower).collect::<Vec<_>>().join(" ");
        let means = curve.iter().map(|point| axis.coordinates(point.x, point.mean));
        let line = means.collect::<Vec<_>>().join(" ");
        let _ = writeln!(
            svg,
            r#"<g {attributes}><polygon class="band" points="{band}"/><polyline class="curve" points="{line}"/></g>"#
        );
    }
}
