//! Draws the worst outage of one or more runs on one clock. Each run has a lane with the curve of its backlog, and
//! a bar that shows when service was back and when the backlog was gone.

use std::fmt::Write as _;
use std::ops::Range;

use maud::{Html, html};

use super::duration;
use crate::base::units::{Span, Time};
use crate::record::outage_account::{OutageAccount, OutageCourse, OutageTime};
use crate::record::window::Window;
use crate::report::chart::svg::{LegendEntry, SvgChart, css_percent, label_row, stretch_to_width};
use crate::report::figure::Size;
use crate::report::figure::over_time::{TimeAxis, time_ticks};
use crate::report::file_names::OUTAGE_CHART;
use crate::report::format;
use crate::report::model::{Chart, Number, PlottedValue, Unit, Width};

/// The number of steps in the curve of a backlog.
const COLUMNS: usize = 320;
/// The time that is shown before the failure and after the last backlog, as a fraction of the time between them.
const MARGIN: f64 = 0.08;
const MIN_MARGIN: Span = Span::from_secs(60);

// The parts of a lane from the top, in pixels.
const CURVE_TOP: i32 = 20;
const CURVE_HEIGHT: i32 = 46;
const BAR_TOP: i32 = CURVE_TOP + CURVE_HEIGHT + 2;
const BAR_HEIGHT: i32 = 8;
const LABEL_TOP: i32 = BAR_TOP + BAR_HEIGHT + 12;
const LANE_HEIGHT: i32 = LABEL_TOP + 42;
/// The room above the lanes, for the marks of the failure and the repair.
const HEADER_HEIGHT: i32 = 20;

/// A run that gets a lane.
pub(crate) struct PicturedRun<'a> {
    pub(crate) name: String,
    /// A few words on what its policy does, or nothing.
    pub(crate) summary: &'static str,
    pub(crate) course: &'a OutageCourse,
}

struct Lane<'a> {
    name: String,
    summary: &'static str,
    course: &'a OutageCourse,
    /// `None` if this run does not have the outage.
    account: Option<&'a OutageAccount>,
}

/// A moment of a lane, with its label.
struct Mark {
    title: &'static str,
    text: String,
    at: Option<Time>,
    /// The horizontal position of the label, from 0 to 1.
    place: f64,
}

pub(crate) struct OutagePicture<'a> {
    lanes: Vec<Lane<'a>>,
    worst: &'a OutageAccount,
    /// The start of the run with the worst outage, as an offset from Monday 00:00.
    start: Option<Span>,
    /// The time that is shown.
    window: Window,
}

impl<'a> OutagePicture<'a> {
    /// Returns `None` unless an outage in one of the `runs` met a fax or interrupted the service.
    pub(crate) fn of(runs: Vec<PicturedRun<'a>>) -> Option<Self> {
        let mut candidates = Vec::new();
        for &PicturedRun { course, .. } in &runs {
            candidates.extend(
                course
                    .accounts
                    .iter()
                    .filter(|account| account.is_notable())
                    .map(|account| (account, course)),
            );
        }
        let (worst, worst_course) =
            candidates.into_iter().rev().max_by_key(|(account, _)| account.severity())?;
        let mut lanes = Vec::new();
        let mut until = worst.down_at;
        for PicturedRun { name, summary, course } in runs {
            let mut accounts = course.accounts.iter();
            let account = accounts.find(|own| {
                own.down_at == worst.down_at && own.failed.path() == worst.failed.path()
            });
            if let Some(account) = account {
                let over_at = account.backlog_gone_at().zip(account.all_service_back_at());
                until = until.max(
                    over_at
                        .map_or(course.measured.until, |(gone_at, back_at)| gone_at.max(back_at)),
                );
            }
            lanes.push(Lane { name, summary, course, account });
        }
        let measured = worst_course.measured;
        let margin =
            Span::from_nanos((until.since(worst.down_at).as_nanos() as f64 * MARGIN) as u64)
                .max(MIN_MARGIN);
        let from = Time::from_nanos(worst.down_at.as_nanos().saturating_sub(margin.as_nanos()));
        let window =
            Window { from: from.max(measured.from), until: (until + margin).min(measured.until) };
        Some(Self { lanes, worst, start: worst_course.start, window })
    }

    /// Returns the time from the failure to the repair, as far as it is shown.
    pub(crate) fn outage(&self) -> Window {
        Window {
            from: self.worst.down_at.max(self.window.from),
            until: self.worst.up_at.unwrap_or(Time::MAX).min(self.window.until),
        }
    }

    /// If `animation` is the address of a page with the animation, each mark links to its moment there.
    /// A file has as many lanes as fit its `size`.
    pub(crate) fn chart(&self, animation: Option<&str>, size: Size) -> Chart {
        let count = self.lanes.len();
        let fitting = (2..=count).rfind(|&lanes| self.draw(0..lanes, None).fits(size)).unwrap_or(1);
        let mut documents = Vec::new();
        for first in (0..count).step_by(fitting) {
            documents.push(self.draw(first..count.min(first + fitting), None).to_svg(size));
        }
        let whole = self.draw(0..count, animation);
        Chart { documents, ..Chart::of_svg(OUTAGE_CHART, whole, Width::Full, size) }
    }

    /// Draws the `shown` lanes, on the scale of all.
    fn draw(&self, shown: Range<usize>, animation: Option<&str>) -> SvgChart {
        let curves: Vec<_> = self.lanes.iter().map(|lane| self.curve(lane.course)).collect();
        let top = curves.iter().flatten().copied().fold(1.0, f64::max);
        let bottom = HEADER_HEIGHT + LANE_HEIGHT * shown.len() as i32;
        let axis = TimeAxis {
            from: self.window.from.as_secs_f64(),
            until: self.window.until.as_secs_f64(),
            start: self.start,
        };
        let ticks = time_ticks(axis, 10.0);
        let tick_labels = ticks
            .iter()
            .map(|(seconds, label)| (self.position_of_seconds(*seconds), label.as_str()));
        let body = html! {
            @for (index, (lane, curve)) in self.lanes[shown.clone()].iter().zip(&curves[shown]).enumerate() {
                g transform={ "translate(0 " (HEADER_HEIGHT + LANE_HEIGHT * index as i32) ")" } {
                    (self.draw_backlog(lane, curve, top))
                    @if let Some(account) = lane.account { (self.draw_bar(account)) (self.draw_marks(account, animation)) }
                }
            }
            (self.draw_failure_and_repair(animation))
            line.g x2="100%" y1=(bottom - 6) y2=(bottom - 6) {}
            @for (seconds, _) in &ticks {
                @let x = css_percent(self.position_of_seconds(*seconds));
                line.l.rest x1=(x) x2=(x) y1=(bottom - 6) y2=(bottom - 2) {}
            }
            (label_row(bottom + 10, true, tick_labels))
        };
        let title = super::describe(self.worst, self.start);
        SvgChart {
            width: None,
            alt_text: self.alt_text(&title),
            title,
            legend: vec![
                LegendEntry::swatch("slow", "waiting faxes"),
                LegendEntry::swatch("bad", "service interrupted"),
                LegendEntry::swatch("help", "in service, but still affected"),
            ],
            height: bottom + 14,
            body,
            values: self.values(&curves),
        }
    }

    /// Returns the `curves` of the lanes, and the moments of their marks.
    fn values(&self, curves: &[Vec<f64>]) -> Vec<PlottedValue> {
        let period = [self.window.from, self.window.until].map(Time::as_secs_f64);
        let mut values = Vec::new();
        for (lane, curve) in self.lanes.iter().zip(curves) {
            values.extend(PlottedValue::over_time(
                &lane.name,
                "waiting faxes",
                curve,
                Unit::Count,
                period,
            ));
            let Some(account) = lane.account else { continue };
            let moments = [
                (
                    "noticed after",
                    Some(account.down_at),
                    account.notice.as_ref().map(|notice| notice.at),
                ),
                ("service back after", Some(account.down_at), account.all_service_back_at()),
                ("repaired after", Some(account.down_at), account.up_at),
                ("backlog gone after the repair", account.up_at, account.backlog_gone_at()),
            ];
            for (series, from, at) in moments {
                if let Some((from, at)) = from.zip(at) {
                    let seconds = at.max(from).since(from).as_secs_f64();
                    values.push(
                        PlottedValue::new(&lane.name, series, seconds, Unit::Seconds)
                            .at(at.as_secs_f64()),
                    );
                }
            }
        }
        values
    }

    fn alt_text(&self, title: &str) -> String {
        let mut text = format!("{title}.");
        for lane in &self.lanes {
            if let Some(account) = lane.account {
                let marks: Vec<_> = marks(account)
                    .iter()
                    .map(|mark| format!("{} {}", mark.title, mark.text))
                    .collect();
                let _ = write!(text, " {}: {}.", lane.name, marks.join(", "));
            }
        }
        text
    }

    /// Returns the horizontal position of a time, from 0 to 1.
    fn position(&self, at: Time) -> f64 {
        self.position_of_seconds(at.as_secs_f64())
    }

    fn position_of_seconds(&self, seconds: f64) -> f64 {
        let length = self.window.length().as_secs_f64().max(f64::MIN_POSITIVE);
        ((seconds - self.window.from.as_secs_f64()) / length).clamp(0.0, 1.0)
    }

    /// Returns the largest backlog in each of the [`COLUMNS`].
    fn curve(&self, course: &OutageCourse) -> Vec<f64> {
        let interval = course.measured.length().as_secs_f64() / course.backlog.len() as f64;
        let first =
            (self.window.from.as_secs_f64() - course.measured.from.as_secs_f64()) / interval;
        let per_column = self.window.length().as_secs_f64() / interval / COLUMNS as f64;
        let mut peaks = Vec::new();
        for column in 0..COLUMNS {
            let [from, until] =
                [column, column + 1].map(|edge| (first + per_column * edge as f64) as usize);
            let values = course
                .backlog
                .get(from..until.max(from + 1).min(course.backlog.len()))
                .unwrap_or_default();
            // The values are means over short intervals, and a backlog is a whole number.
            peaks.push(values.iter().copied().fold(0.0, f64::max).ceil());
        }
        peaks
    }

    /// Draws the name and the `curve` of a lane, whose scale ends at `top`.
    fn draw_backlog(&self, lane: &Lane<'_>, curve: &[f64], top: f64) -> Html {
        let mut path = format!("M0 {CURVE_HEIGHT}");
        for (column, faxes) in (1..).zip(curve) {
            let _ = write!(path, "V{:.1}H{column}", f64::from(CURVE_HEIGHT) * (1.0 - faxes / top));
        }
        let peak = curve.iter().copied().fold(0.0, f64::max);
        html! {
            text y="14" {
                tspan.b font-size="14" { (format::abbreviate(&lane.name, 22)) }
                @if !lane.summary.is_empty() { tspan dx="8" { (lane.summary) } }
            }
            rect.lane y=(CURVE_TOP) width="100%" height=(CURVE_HEIGHT) {}
            (stretch_to_width(CURVE_TOP, CURVE_HEIGHT, COLUMNS, &html! { path.f.slow d={ (path) "V" (CURVE_HEIGHT) "z" } {} }))
            text.s.e x="100%" dx="-4" y=(CURVE_TOP + 13) { "up to " (Number::count(peak).to_string()) " waiting" }
            @if let Some(account) = lane.account {
                @for at in [Some(account.down_at), account.up_at].into_iter().flatten().filter(|&at| at <= self.window.until) {
                    @let x = css_percent(self.position(at));
                    line.l.ink x1=(x) x2=(x) y1=(CURVE_TOP - 2) y2=(BAR_TOP) stroke-dasharray="3 2" {}
                }
            } @else {
                text.s y=(LABEL_TOP) { "This run does not have that outage." }
            }
        }
    }

    fn draw_bar(&self, account: &OutageAccount) -> Html {
        /// Keeps a short interruption visible.
        const MIN_WIDTH: f64 = 0.003;
        let from = self.position(account.down_at);
        let periods = [("help", account.backlog_gone_at()), ("bad", account.all_service_back_at())];
        html! {
            rect.lane y=(BAR_TOP) width="100%" height=(BAR_HEIGHT) {}
            @for (colour, until) in periods {
                @if until != Some(account.down_at) {
                    @let width = until.map_or(1.0, |until| self.position(until)) - from;
                    rect.f.(colour) x=(css_percent(from)) y=(BAR_TOP) width=(css_percent(width.max(MIN_WIDTH))) height=(BAR_HEIGHT) {}
                }
            }
        }
    }

    /// Draws the marks on the bar. Moments may be seconds apart, so each label has a fixed place and a leader line.
    fn draw_marks(&self, account: &OutageAccount, animation: Option<&str>) -> Html {
        html! { @for mark in marks(account) {
            @let x = css_percent(mark.place);
            @let is_at_right = mark.place > 0.5;
            (link(animation, mark.at, &html! {
                @if let Some(at) = mark.at {
                    @let moment = css_percent(self.position(at));
                    line.l.rest x1=(moment) y1=(BAR_TOP + BAR_HEIGHT) x2=(css_percent(mark.place.clamp(0.02, 0.98))) y2=(LABEL_TOP) {}
                    circle.timer cx=(moment) cy=(BAR_TOP + BAR_HEIGHT / 2) r="4" {}
                }
                text.s.e[is_at_right] x=(x) y=(LABEL_TOP + 11) { (mark.title) }
                text.b.e[is_at_right] x=(x) y=(LABEL_TOP + 26) { (mark.text) }
            }))
        } }
    }

    fn draw_failure_and_repair(&self, animation: Option<&str>) -> Html {
        let down_at = self.worst.down_at;
        let failure = self.position(down_at);
        html! {
            (link(animation, Some(down_at), &html! { text x=(css_percent(failure)) y="12" dx="-5" { "▼ failure" } }))
            @if let Some(up_at) = self.worst.up_at.filter(|&at| at <= self.window.until) {
                @let repair = self.position(up_at);
                @let x = css_percent(repair);
                (link(animation, Some(up_at), &html! {
                    // A label that would touch that of the failure goes below it.
                    @if repair > 0.5 { text.e x=(x) y="12" dx="5" { "repair ▼" } }
                    @else if repair - failure > 0.22 { text x=(x) y="12" dx="-5" { "▼ repair" } }
                    @else { text x=(x) y=(HEADER_HEIGHT + CURVE_TOP + 12) dx="4" { "repair" } }
                }))
            }
        }
    }
}

/// Returns the notice, the return of service and the end of the backlog.
fn marks(account: &OutageAccount) -> Vec<Mark> {
    let mut marks = Vec::new();
    if account.began_before_run {
        return marks;
    }
    let after = |span| format!("after {}", duration(span));
    if account.notice.is_some() || account.is_server_failure() {
        let text = account.noticed_after().map_or_else(|| "never".to_owned(), after);
        marks.push(Mark {
            title: "noticed",
            text,
            at: account.notice.as_ref().map(|notice| notice.at),
            place: 0.0,
        });
    }
    let (title, text, at) = match account.service_back_after() {
        Some(Span::ZERO) => ("service", "uninterrupted".to_owned(), None),
        Some(span) => ("service back", after(span), account.all_service_back_at()),
        None => ("service back", "never".to_owned(), None),
    };
    marks.push(Mark { title, text, at, place: 0.3 });
    let text = match account.backlog_gone_after {
        OutageTime::Never => "never".to_owned(),
        OutageTime::Undefined => "no repair".to_owned(),
        OutageTime::Exact(Span::ZERO) => "by the repair".to_owned(),
        OutageTime::Exact(span) => format!("repair + {}", duration(span)),
        OutageTime::AtLeast(span) => format!("repair + at least {}", duration(span)),
    };
    marks.push(Mark { title: "backlog gone", text, at: account.backlog_gone_at(), place: 1.0 });
    marks
}

/// Lets `content` open the `animation` at its moment, if there are both.
fn link(animation: Option<&str>, at: Option<Time>, content: &Html) -> Html {
    html! {
        @if let Some((page, at)) = animation.zip(at) {
            a href={ (page) "#" (at.ceil_millis() as f64 / 1e3) } { (content) }
        } @else { (content) }
    }
}
