//! Draws the time that load sharing saves, as predicted and as measured.

use std::fmt::Write as _;

use super::comparison::Pair;
use crate::support::doc_figures::STYLE;

/// The mean completion times of one experiment, in seconds.
pub(super) struct Bars {
    pub(super) title: String,
    pub(super) alone: Pair<f64>,
    pub(super) sharing: Pair<f64>,
}

const WIDTH: f64 = 720.0;
const LEFT: f64 = 84.0;
const AXIS_LENGTH: f64 = 500.0;
const TOP: f64 = 36.0;
const BAR_HEIGHT: f64 = 16.0;
const ROW_HEIGHT: f64 = 22.0;
/// An experiment has its title, two bars and a gap.
const EXPERIMENT_HEIGHT: f64 = 3.5 * ROW_HEIGHT;
const TICK_SECONDS: usize = 30;

pub(super) fn draw(experiments: &[Bars]) -> String {
    let times = experiments.iter().map(|bars| bars.alone.measured.max(bars.alone.predicted));
    let axis_end = (times.fold(0.0, f64::max).ceil() as usize).next_multiple_of(TICK_SECONDS);
    let pixels_per_second = AXIS_LENGTH / axis_end as f64;
    let bottom = TOP + EXPERIMENT_HEIGHT * experiments.len() as f64;
    let height = bottom + 46.0;
    let middle = LEFT + AXIS_LENGTH / 2.0;
    let mut svg = format!(
        r#"<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {height}" width="{WIDTH}" height="{height}">
<title>Mean completion time with and without load sharing, predicted and measured</title>
<style>{STYLE}
.saved{{fill:#e69f00;fill-opacity:.45}}</style>
<rect class="background" width="100%" height="100%"/>
<rect class="with" x="84" y="10" width="12" height="12"/><text x="102" y="20">with load sharing</text>
<rect class="saved" x="234" y="10" width="12" height="12"/><text x="252" y="20">further time if each server works alone</text>
<text class="middle" x="{middle}" y="{bottom}" dy="36">Mean time from submission to hang-up (s)</text>
<path class="exact" d="M{LEFT} {bottom}h{AXIS_LENGTH}"/>
"#
    );
    for tick in (0..=axis_end).step_by(TICK_SECONDS) {
        let x = LEFT + pixels_per_second * tick as f64;
        let _ = writeln!(
            svg,
            r#"<path class="exact" d="M{x:.1} {bottom}v4"/><text class="middle" x="{x:.1}" y="{bottom}" dy="17">{tick}</text>"#
        );
    }
    for (index, bars) in experiments.iter().enumerate() {
        let top = TOP + EXPERIMENT_HEIGHT * index as f64;
        let _ = writeln!(svg, r#"<g transform="translate({LEFT} {top})">"#);
        draw_experiment(&mut svg, bars, pixels_per_second);
        svg.push_str("</g>\n");
    }
    svg + "</svg>\n"
}

fn draw_experiment(svg: &mut String, bars: &Bars, pixels_per_second: f64) {
    let _ = writeln!(svg, r#"<text class="title" y="14">{}</text>"#, bars.title);
    let rows = [
        ("predicted", bars.alone.predicted, bars.sharing.predicted),
        ("measured", bars.alone.measured, bars.sharing.measured),
    ];
    for (row, (label, alone, sharing)) in (1..).zip(rows) {
        let y = ROW_HEIGHT * f64::from(row);
        let saved = alone - sharing;
        let percent = 100.0 * saved / alone;
        let [sharing_width, saved_width, end] =
            [sharing, saved, alone].map(|seconds| pixels_per_second * seconds);
        let _ = writeln!(
            svg,
            r#"<text class="end" x="-8" y="{y}" dy="12">{label}</text>
<rect class="with" y="{y}" width="{sharing_width:.1}" height="{BAR_HEIGHT}"/>
<rect class="saved" x="{sharing_width:.1}" y="{y}" width="{saved_width:.1}" height="{BAR_HEIGHT}"/>
<text x="{end:.1}" y="{y}" dx="8" dy="12">saves {saved:.0} s ({percent:.0} %)</text>"#
        );
    }
}
