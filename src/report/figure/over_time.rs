//! Stacked time-series panels that share one time axis, with outages hatched.

use std::fmt::Write as _;

use maud::{Html, html};

use crate::base::units::Span;
use crate::report::chart::svg::{SvgChart, css_percent, label_row, stretch_to_width};
use crate::report::format;
use crate::report::model::{Number, PlottedValue, Unit};

/// One time series.
#[derive(Clone, Debug)]
pub(crate) struct Panel<'a> {
    /// The panel's title.
    pub title: String,
    /// The mean in each time interval.
    pub values: &'a [f64],
    /// The capacity, if known. A dashed line marks it if it is within the panel's range.
    pub most: Option<f64>,
    /// The upper limit of the y axis. Use the same limit for panels that are meant to be compared.
    pub top: f64,
    pub unit: Unit,
    /// The start and end of each outage that affects this series, in seconds since the start of the
    /// run.
    pub broken: Vec<(f64, f64)>,
}

/// The time range that the panels cover, in seconds since the start of the run.
#[derive(Clone, Copy, Debug)]
pub(crate) struct TimeAxis {
    /// The start of the first time interval.
    pub from: f64,
    /// The end of the last time interval.
    pub until: f64,
    /// The wall-clock time at which the run starts, as an offset from Monday 00:00, if known.
    pub start: Option<Span>,
}

/// The height of a panel's plot area, in pixels.
const PANEL_HEIGHT: i32 = 44;

pub(crate) fn draw(
    title: &str,
    alt_text: String,
    axis: TimeAxis,
    panels: &[Panel<'_>],
) -> SvgChart {
    let mut body = String::new();
    for (index, panel) in panels.iter().enumerate() {
        // Each panel takes 84 pixels, including its title and the gap below it.
        body += &render_panel(axis, panel, index as i32 * 84).into_string();
    }
    let bottom = panels.len() as i32 * 84;
    let ticks = time_ticks(axis, 12.0);
    let labels = ticks.iter().map(|(at, label)| (position(axis, *at), label.as_str()));
    body += &label_row(bottom + 6, true, labels).into_string();
    let mut values = Vec::new();
    for Panel { title, values: means, unit, .. } in panels {
        values.extend(PlottedValue::over_time("", title, means, *unit, [axis.from, axis.until]));
    }
    SvgChart {
        title: title.to_owned(),
        alt_text,
        legend: Vec::new(),
        width: None,
        height: bottom + 10,
        body: Html::from_already_escaped(body),
        values,
    }
}

/// Returns the position of the time `at` along `axis`, from 0 to 1.
fn position(axis: TimeAxis, at: f64) -> f64 {
    ((at - axis.from) / (axis.until - axis.from).max(f64::MIN_POSITIVE)).clamp(0.0, 1.0)
}

/// Renders `panel` with its upper edge at `panel_y`, in pixels. The CSS classes are explained in
/// `chart::svg`.
fn render_panel(axis: TimeAxis, panel: &Panel<'_>, panel_y: i32) -> Html {
    let height = f64::from(PANEL_HEIGHT);
    let y = |value: f64| height * (1.0 - (value / panel.top.max(f64::MIN_POSITIVE)).min(1.0));
    let step_path =
        panel.values.iter().enumerate().fold(String::new(), |mut path, (index, value)| {
            let _ = write!(path, "H{index}V{:.1}", y(*value));
            path
        });
    let area_path = html! { path.f.work d={ "M0 " (PANEL_HEIGHT) (step_path) "H" (panel.values.len()) "V" (PANEL_HEIGHT) "z" } {} };
    // Each outage is a start and a width, as fractions of the axis. A minimum width keeps short
    // ones visible.
    let outages = panel.broken.iter().map(|(from, until)| {
        let [from, until] = [*from, *until].map(|at| position(axis, at));
        (from.min(0.998), (until - from).max(0.002))
    });
    // `most` is the capacity, and `top` is the upper limit of the y axis.
    let capacity_y = panel.most.filter(|capacity| *capacity <= panel.top).map(&y);
    html! {
        text.b y=(panel_y + 12) { (format::abbreviate(&panel.title, 34)) }
        text.s.e x="100%" y=(panel_y + 12) { "scale 0 to " (Number::new(panel.top, panel.unit).to_string()) }
        rect.lane y=(panel_y + 18) width="100%" height=(PANEL_HEIGHT) {}
        (stretch_to_width(panel_y + 18, PANEL_HEIGHT, panel.values.len(), &area_path))
        @for (from, width) in outages {
            rect.out x=(css_percent(from)) y=(panel_y + 18) width=(css_percent(width)) height=(PANEL_HEIGHT) {}
        }
        @if let Some(capacity_y) = capacity_y {
            line.l.ink x2="100%" y1=(f64::from(panel_y + 18) + capacity_y) y2=(f64::from(panel_y + 18) + capacity_y) stroke-dasharray="6 4" {}
        }
    }
}

/// Candidate intervals between ticks, in seconds: from a minute to a week.
const TICK_STEPS: [u32; 12] =
    [60, 300, 600, 1_800, 3_600, 7_200, 10_800, 21_600, 43_200, 86_400, 172_800, 604_800];

/// Further intervals for elapsed times, in days: from a fortnight to twenty years.
const LONG_TICK_DAYS: [u32; 9] = [14, 30, 60, 100, 365, 730, 1_825, 3_650, 7_300];

/// Returns ticks labelled with the time of day, and with the weekday if the axis spans more than a
/// day. Returns `None` if the start time is unknown or no tick interval suits the axis.
fn wall_clock_ticks(axis: TimeAxis, max_intervals: f64) -> Option<Vec<(f64, String)>> {
    let TimeAxis { from, until, start } = axis;
    let start = start?;
    let length = until - from;
    let step = TICK_STEPS.into_iter().map(f64::from).find(|step| length / step <= max_intervals);
    // Weekly ticks would all have the same label.
    let step = step.filter(|step| length >= *step && *step < 604_800.0)?;
    let since_monday = start.as_secs_f64();
    let first = ((since_monday + from) / step).ceil() as u64;
    let last = ((since_monday + until) / step).floor() as u64;
    let tick = |multiple: u64| {
        let at = multiple as f64 * step - since_monday;
        let label = format::time_of_week(Span::ZERO, multiple as f64 * step);
        let time = label.split_once(' ').map_or("", |(_, time)| time);
        (at, if length > 86_400.0 { label.clone() } else { time.to_owned() })
    };
    Some((first..=last).map(tick).collect())
}

/// Returns ticks at round times, each as seconds since the start of the run and a label. They
/// divide `axis` into at most `max_intervals` intervals. Labels are wall-clock times if possible,
/// and elapsed times otherwise.
pub(crate) fn time_ticks(axis: TimeAxis, max_intervals: f64) -> Vec<(f64, String)> {
    let elapsed_ticks = || {
        let long_steps = LONG_TICK_DAYS.into_iter().map(|days| f64::from(days) * 86_400.0);
        let steps = TICK_STEPS.into_iter().map(f64::from).chain(long_steps);
        let step = steps.into_iter().find(|step| (axis.until - axis.from) / step <= max_intervals);
        let step = step.unwrap_or(axis.until);
        let multiples = (axis.from / step).ceil() as u32..=(axis.until / step).floor() as u32;
        let label = |at: f64| if at > 0.0 { format::short_span(at) } else { "0".to_owned() };
        multiples.map(|multiple| f64::from(multiple) * step).map(|at| (at, label(at))).collect()
    };
    wall_clock_ticks(axis, max_intervals).unwrap_or_else(elapsed_ticks)
}
