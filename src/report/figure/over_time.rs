//! Panels one above the other, all over the same time: a level in each, and what was broken meanwhile.

use std::fmt::Write as _;

use maud::{Markup, PreEscaped, html};

use crate::report::chart::picture::{FILE, alone, along, percent, stretched};
use crate::report::words;
use crate::units::Span;

/// A level over time.
#[derive(Clone, Debug)]
pub struct Panel<'a> {
    /// What it is.
    pub title: String,
    /// The mean of each stretch.
    pub values: &'a [f64],
    /// What there is at most, where that is known: a line is drawn there if it is in the panel.
    pub most: Option<f64>,
    /// The value at the panel's top: the same in panels that are to be compared.
    pub top: f64,
    /// How a value is written, with its unit.
    pub words: fn(f64) -> String,
    /// When something was broken that it depends on, in seconds since the start.
    pub broken: Vec<(f64, f64)>,
}

/// Where a run's stretches are, in seconds since the start.
#[derive(Clone, Copy, Debug)]
pub struct Times {
    /// When the first begins.
    pub from: f64,
    /// When the last is over.
    pub until: f64,
    /// How long after a Monday's midnight the run starts, where that is known.
    pub start: Option<Span>,
}

/// How high a panel's level is, at most.
const HIGH: i32 = 44;

/// The picture, and the text that stands for it.
pub fn draw(title: &str, times: Times, panels: &[Panel<'_>]) -> String {
    let mut body = String::new();
    for (number, panel) in panels.iter().enumerate() {
        body += &one(times, panel, number as i32 * 84).0;
    }
    let bottom = panels.len() as i32 * 84;
    let instants = instants(times, 12.0);
    let places = instants.iter().map(|(at, words)| (place(times, *at), words.as_str()));
    body += &along(bottom + 6, true, places).0;
    alone(title, title, &[], [FILE, bottom + 10], false, &PreEscaped(body))
}

/// Where an instant is, as a share of all.
fn place(times: Times, at: f64) -> f64 {
    ((at - times.from) / (times.until - times.from).max(f64::MIN_POSITIVE)).clamp(0.0, 1.0)
}

fn one(times: Times, panel: &Panel<'_>, top: i32) -> Markup {
    let floor = f64::from(HIGH);
    let y = |value: f64| floor * (1.0 - (value / panel.top.max(f64::MIN_POSITIVE)).min(1.0));
    let level = panel.values.iter().enumerate().fold(String::new(), |mut path, (at, value)| {
        let _ = write!(path, "H{at}V{:.1}", y(*value));
        path
    });
    let level =
        html! { path.f.work d={ "M0 " (HIGH) (level) "H" (panel.values.len()) "V" (HIGH) "z" } {} };
    let broken = panel.broken.iter().map(|(from, until)| {
        let [from, until] = [*from, *until].map(|at| place(times, at));
        (from.min(0.998), (until - from).max(0.002))
    });
    let most = panel.most.filter(|most| *most <= panel.top).map(&y);
    html! {
        text.b y=(top + 12) { (words::abridged(&panel.title, 34)) }
        text.s.e x="100%" y=(top + 12) { "scale 0 to " ((panel.words)(panel.top)) }
        rect.lane y=(top + 18) width="100%" height=(HIGH) {}
        (stretched(top + 18, HIGH, panel.values.len(), &level))
        @for (from, width) in broken {
            rect.out x=(percent(from)) y=(top + 18) width=(percent(width)) height=(HIGH) {}
        }
        @if let Some(most) = most {
            line.l.ink x2="100%" y1=(f64::from(top + 18) + most) y2=(f64::from(top + 18) + most) stroke-dasharray="6 4" {}
        }
    }
}

/// Between two ticks that have times of day, in seconds: from a minute to a week.
const STEPS: [u32; 12] =
    [60, 300, 600, 1_800, 3_600, 7_200, 10_800, 21_600, 43_200, 86_400, 172_800, 604_800];

/// Instants with their times of day, with weekdays where there are several; `None` where these are no help.
fn by_the_clock(times: Times, most: f64) -> Option<Vec<(f64, String)>> {
    let Times { from, until, start } = times;
    let (start, length) = (start?, until - from);
    let step = STEPS.into_iter().map(f64::from).find(|step| length / step <= most);
    let step = step.filter(|step| length >= *step)?;
    let since_monday = start.as_secs_f64();
    let first = ((since_monday + from) / step).ceil() as u64;
    let last = ((since_monday + until) / step).floor() as u64;
    let tick = |number: u64| {
        let at = number as f64 * step - since_monday;
        let words = words::clock(Span::ZERO, number as f64 * step);
        let time = words.split_once(' ').map_or("", |(_, time)| time);
        (at, if length > 86_400.0 { words.clone() } else { time.to_owned() })
    };
    Some((first..=last).map(tick).collect())
}

/// Round instants on an axis of time, so many at most, with their names: by the clock, or since the start.
pub(in crate::report) fn instants(times: Times, most: f64) -> Vec<(f64, String)> {
    let since_start = || {
        let steps = STEPS.into_iter().map(f64::from).chain([31_557_600.0]);
        let step = steps.into_iter().find(|step| (times.until - times.from) / step <= most);
        let step = step.unwrap_or(times.until);
        let all = (times.from / step).ceil() as u32..=(times.until / step).floor() as u32;
        let name = |at: f64| if at > 0.0 { words::round_span(at) } else { "0".to_owned() };
        all.map(|number| f64::from(number) * step).map(|at| (at, name(at))).collect()
    };
    by_the_clock(times, most).unwrap_or_else(since_start)
}
