//! Draws predicted against measured completion times, one dot per fax.

use std::fmt::Write as _;

use super::comparison::Pair;
use crate::support::doc_figures::STYLE;

/// One square plot. Both axes show the time from submission to hang-up.
#[derive(Default)]
pub(super) struct Panel {
    pub(super) title: &'static str,
    pub(super) with_profile: Vec<Pair<f64>>,
    pub(super) with_defaults: Vec<Pair<f64>>,
    /// With the profile, in a run whose pages were not sent whole.
    pub(super) chopped: Vec<Pair<f64>>,
}

impl Panel {
    /// Returns the CSS class and the dots of each series, from back to front.
    fn series(&self) -> [(&str, &[Pair<f64>]); 3] {
        [("without", &self.with_defaults), ("chopped", &self.chopped), ("with", &self.with_profile)]
    }
}

const SIDE: f64 = 340.0;
const LEFT: f64 = 60.0;
const TOP: f64 = 64.0;
const PANEL_WIDTH: f64 = LEFT + SIDE + 24.0;
const HEIGHT: f64 = TOP + SIDE + 50.0;
const TICK_SECONDS: usize = 120;

pub(super) fn draw(panels: &[Panel]) -> String {
    let times = panels.iter().flat_map(Panel::series).flat_map(|(_, times)| times);
    let longest = times.map(|time| time.measured.max(time.predicted)).fold(0.0, f64::max);
    let axis_end = (longest.ceil() as usize).next_multiple_of(TICK_SECONDS);
    let width = PANEL_WIDTH * panels.len() as f64;
    let mut svg = format!(
        r#"<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {width} {HEIGHT}" width="{width}" height="{HEIGHT}">
<title>Time from submission to hang-up of each fax, predicted against measured</title>
<style>{STYLE}</style>
<rect class="background" width="100%" height="100%"/>
<circle class="with" cx="64" cy="16" r="3"/><text x="74" y="20">with profile = "hylafax"</text>
<circle class="chopped" cx="254" cy="16" r="3"/><text x="264" y="20">the same, run with chopped pages</text>
<circle class="without" cx="504" cy="16" r="3"/><text x="514" y="20">with the defaults</text>
<path class="exact" d="M644 16h20"/><text x="670" y="20">exact prediction</text>
"#
    );
    for (index, panel) in panels.iter().enumerate() {
        let left = LEFT + PANEL_WIDTH * index as f64;
        let _ = writeln!(svg, r#"<g transform="translate({left} {TOP})">"#);
        draw_panel(&mut svg, panel, axis_end);
        svg.push_str("</g>\n");
    }
    svg + "</svg>\n"
}

fn draw_panel(svg: &mut String, panel: &Panel, axis_end: usize) {
    let scale = |seconds: f64| SIDE * seconds / axis_end as f64;
    for tick in (0..=axis_end).step_by(TICK_SECONDS) {
        let x = scale(tick as f64);
        let y = SIDE - scale(tick as f64);
        let minutes = tick / 60;
        let _ = writeln!(
            svg,
            r#"<path class="grid" d="M{x:.1} 0V{SIDE}M0 {y:.1}H{SIDE}"/>
<text class="middle" x="{x:.1}" y="{SIDE}" dy="17">{minutes}</text>
<text class="end" x="-7" y="{y:.1}" dy="4">{minutes}</text>"#
        );
    }
    let title = panel.title;
    let middle = SIDE / 2.0;
    let _ = writeln!(
        svg,
        r#"<text class="title" y="-12">{title}</text>
<text class="middle" x="{middle}" y="{SIDE}" dy="38">Measured, submission to hang-up (min)</text>
<text class="middle" transform="rotate(-90)" x="-{middle}" y="-32">Predicted (min)</text>
<path class="exact" d="M0 {SIDE}L{SIDE} 0"/>"#
    );
    for (class, times) in panel.series() {
        for time in times {
            let x = scale(time.measured);
            let y = SIDE - scale(time.predicted);
            let _ = writeln!(svg, r#"<circle class="{class}" cx="{x:.1}" cy="{y:.1}" r="3"/>"#);
        }
    }
}
