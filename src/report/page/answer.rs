//! The page that answers whether a site has enough lines or channels: the answer, what is needed against what there is, and
//! how sure that is. It fits on a sheet of paper and has no script.

use std::fmt::Write as _;

use maud::{Markup, PreEscaped, html};

use super::{page_with, what_if_link};
use crate::record::capacity::{CapacityPlan, CostAnalysis, Counter, SituationResult, TargetResult};
use crate::record::causes::MIN_NOTICEABLE_DELAY;
use crate::record::sizing::TargetVerdict;
use crate::report::answer::effects::{self, busiest, formula, main_wait};
use crate::report::answer::verdict::{headline, needed, warnings};
use crate::report::answer::{
    Words, about, asks_the_same, costs as cost_words, faxes, question, situation, situation_name,
    span_in_words,
};
use crate::report::origin::Command;
use crate::report::words::{self, capital};
use crate::statistics::interval::DEFAULT_CONFIDENCE;

pub(super) const STYLE: &str = include_str!("answer.css");

/// A headline with more characters is set in smaller type.
const LONG_HEADLINE: usize = 110;

/// The scenario that was asked about.
pub(crate) struct Source<'s> {
    /// Its title.
    pub(crate) title: &'s str,
    /// The name of its file.
    pub(crate) name: &'s str,
    /// What stands in that.
    pub(crate) text: &'s str,
}

/// The page.
pub(crate) fn html(
    answer: &CapacityPlan,
    source: &Source<'_>,
    command: &Command,
    files: &[&str],
) -> String {
    let usual = &answer.situations[0];
    let noun = answer.resource;
    let title = if source.title.is_empty() { source.name } else { source.title };
    let body = html! {
        header {
            p.asked { (title) ": " (faxes(answer, usual)) ". " (question(answer)) }
            @let verdicts = headline(answer);
            h1.long[verdicts.concat().len() > LONG_HEADLINE] { @for sentence in verdicts { span { (sentence) } " " } }
        }
        @for warning in warnings(answer) { p.note { b { (warning) } } }
        (situations(answer))
        (what_if_link(files))
        @for found in &answer.situations {
            @let notes = effects::notes(answer, found);
            @if !notes.is_empty() { p.effects { b { (situation_name(answer, found)) "." } " " (notes.join(" ")) } }
        }
        div.more {
            @if let Some(it) = &answer.costs { section { (costs(answer, it)) } }
            @if usual.curve.len() > 1 { section { (curve(answer)) } }
            @if let Some(hours) = hours(answer) { section { (hours) } }
            @if let Some(waits) = waits(answer) { section { (waits) } }
            @if !usual.headroom.is_empty() { section { (headroom(answer)) } }
            @if let Some([heading, text]) = formula(answer) { section { h2 { (heading) } p { (text) } } }
            section {
                h2 { "Reproduce this result" }
                code { (command.line()) " --report DIR" }
                p.pale {
                    "Produced from " a download=(source.name) href=(data(source.text)) { (source.name) }
                    @if let Some(blake3) = &command.blake3 { " (" (blake3.get(..8).unwrap_or_default()) ")" }
                    " with faxsim " (command.version) ". Each result in the first table is the mean of at least "
                    (answer.situations.iter().map(|it| it.present.runs).min().unwrap_or(0)) " simulated runs; verdicts have "
                    (DEFAULT_CONFIDENCE * 100.0) " % confidence."
                }
            }
        }
    };
    let head = html! { style { (PreEscaped(STYLE)) } };
    let have = answer.current;
    let each = if answer.servers > 1 { " per server" } else { "" };
    page_with(&format!("Are {have} {noun}{each} enough? {title}"), &head, &body)
}

/// A text as an address.
pub(super) fn data(text: &str) -> String {
    let mut address = "data:text/plain;charset=utf-8,".to_owned();
    for octet in text.bytes() {
        if octet.is_ascii_alphanumeric() || b"-._~".contains(&octet) {
            address.push(octet.into());
        } else {
            let _ = write!(address, "%{octet:02X}");
        }
    }
    address
}

/// What is needed in each situation, and what came of each target.
fn situations(answer: &CapacityPlan) -> Markup {
    let noun = answer.resource;
    let clear = answer.situations.iter().filter(|it| it.present.met != TargetVerdict::Undecided);
    let most = clear.filter_map(|it| it.needed.min_sufficient).max().unwrap_or(0);
    let scale = most.max(answer.current);
    let targets = &answer.situations[0].present.targets;
    html! {
        table.main {
            thead { tr {
                td {}
                th scope="col" {
                    (capital(noun)) " needed " (key("need")) " and to spare " (key("spare"))
                    @if most > answer.current { ", too few " (key("miss")) }
                }
                @for held in targets {
                    @let target = Words::new(&held.target);
                    th scope="col" { (target.heading) " " b { "target " (target.asked) } }
                }
            } }
            tbody { @for found in &answer.situations {
                @let [name, more] = situation(answer, found);
                @let [needed, spare] = needed(answer, found);
                tr {
                    th scope="row" { (name) @if !more.is_empty() { " " small { (more) } } }
                    td {
                        (cells(answer.current, found, scale)) (needed)
                        @if !spare.is_empty() { ", " b { (spare) } }
                    }
                    @if asks_the_same(answer, found) {
                        @for held in &found.present.targets { td { (value(held)) } }
                    } @else {
                        td colspan=(targets.len()) { @for held in &found.present.targets {
                            @let target = Words::new(&held.target);
                            (value(held)) small { (lower(&target.heading)) ": target " (target.asked) }
                        } }
                    }
                }
            } }
        }
    }
}

/// How far the inputs of the baseline can change.
fn headroom(answer: &CapacityPlan) -> Markup {
    html! {
        h2 { "Headroom in the baseline" }
        table.list {
            thead { tr { th { "Assumption" } th { "Headroom with " (answer.current) " " (answer.resource) } } }
            @for it in &answer.situations[0].headroom {
                @let [what, limit] = effects::headroom(answer, it);
                tr { td { (capital(&what)) } td { (limit) } }
            }
        }
    }
}

fn key(class: &str) -> Markup {
    html! { svg.key viewBox="0 0 11 18" aria-hidden="true" { path class=(class) d="M1 1h9v16h-9z" {} } }
}

/// What came of a target, with a sign and a word.
pub(super) fn value(held: &TargetResult) -> Markup {
    let target = Words::new(&held.target);
    let shown = held.mean.map_or_else(|| "-".to_owned(), |it| target.shown(&held.target, it.value));
    let said = held.verdict_in_words();
    let (class, path) = match held.met {
        TargetVerdict::Yes => ("sign", "M1 6.5 4.5 10 11 2"),
        TargetVerdict::No => ("sign no", "M2 2 10 10M10 2 2 10"),
        TargetVerdict::Undecided => ("sign unclear", "M1 7q2.5-4 5-1t5-1"),
    };
    html! {
        (shown) svg class=(class) viewBox="0 0 12 12" aria-hidden="true" { path d=(path) {} } span.said { " (" (said) ")" }
        small.short { (target.short) }
    }
}

/// A box for each line or channel, in tens; a bar where there are too many for that.
fn cells(have: u32, found: &SituationResult, scale: u32) -> Markup {
    const MOST: u32 = 60;
    let Some(needed) = found.needed.min_sufficient else { return html! {} };
    // Where it is inconclusive, those there are may be enough.
    let needed =
        if found.present.met == TargetVerdict::Undecided { needed.min(have) } else { needed };
    let parts = [
        ("need", 0..needed.min(have)),
        ("spare", needed.min(have)..have),
        ("miss", have..needed.max(have)),
    ];
    let (left, width) = if scale > MOST {
        (
            Box::new(|at: u32| f64::from(at) * 429.0 / f64::from(scale)) as Box<dyn Fn(u32) -> f64>,
            None,
        )
    } else {
        (Box::new(|at: u32| f64::from(at * 14 + at / 10 * 5)) as Box<dyn Fn(u32) -> f64>, Some(11))
    };
    let end = if width.is_some() { left(scale.max(30) - 1) + 14.0 } else { 431.0 };
    let outline = |range: std::ops::Range<u32>| match width {
        _ if range.is_empty() => String::new(),
        None => {
            format!("M{:.1} 1H{:.1}V25H{0:.1}z", left(range.start) + 1.0, left(range.end) + 1.0)
        }
        Some(width) => path(range, |at| format!("M{} 1h{width}v24h-{width}z", left(at) + 1.0)),
    };
    html! {
        svg.cells viewBox=(format!("0 0 {end} 26")) aria-hidden="true" {
            @for (class, range) in parts { @if !range.is_empty() { path class=(class) d=(outline(range)) {} } }
        }
    }
}

/// The place of the axes in a picture of 400 by 190.
const LEFT: f64 = 48.0;
const RIGHT: f64 = 392.0;
const TOP: f64 = 14.0;
const BOTTOM: f64 = 156.0;

/// The smallest of 1, 2, 5, 10, 20 ... times `unit` that is no less than a value.
fn round_above(value: f64, mut unit: f64) -> f64 {
    loop {
        for times in [1.0, 2.0, 5.0] {
            if times * unit >= value {
                return times * unit;
            }
        }
        unit *= 10.0;
    }
}

/// More can't be told apart.
const CURVES: usize = 4;

/// What is measured for the target that decides, over the number of lines or channels.
pub(super) fn curve(answer: &CapacityPlan) -> Markup {
    let usual = &answer.situations[0];
    let held = &usual.present.targets[usual.limiting_target];
    let target = Words::new(&held.target);
    let noun = answer.resource;
    let is_share = held.target.unit == "1" && held.target.limit <= 1.0;
    let limit = target.drawn(held.target.limit);
    let same = answer
        .situations
        .iter()
        .filter(|it| it.present.targets[it.limiting_target].target == held.target);
    // A curve that no number brings near the limit would lie outside of the picture.
    let same = same.filter(|it| {
        std::ptr::eq(*it, usual) || !it.needed.is_out_of_reach() && !it.curve.is_empty()
    });
    let curves: Vec<_> = same.map(|found| (found, &found.curve)).take(CURVES).collect();
    let points = || curves.iter().flat_map(|(_, curve)| curve.iter());
    let highest = points().map(|(_, value)| target.drawn(*value)).fold(0.0, f64::max);
    let lowest = usual.curve.iter().map(|(_, value)| target.drawn(*value)).fold(highest, f64::min);
    let shown = highest.min((limit * 10.0).max(lowest * 2.0)).max(limit * 1.5);
    let top = round_above(shown, if is_share { 1e-4 } else { 1e-3 });
    let low = points().map(|(number, _)| *number).min().unwrap_or(0);
    let high = points().map(|(number, _)| *number).max().unwrap_or(1).max(low + 1);
    let x = |number: u32| LEFT + (RIGHT - LEFT) * f64::from(number - low) / f64::from(high - low);
    let y = |value: f64| BOTTOM - (BOTTOM - TOP) * value / top;
    let unit = if is_share { " %" } else { "" };
    let ticks = [0.0, top / 2.0, top];
    let y_title = match held.target.unit {
        "1" if is_share => "Percentage".to_owned(),
        "1" => "Mean".to_owned(),
        unit => format!("Mean ({unit})"),
    };
    let x_title =
        if answer.servers > 1 { format!("{} per server", capital(noun)) } else { capital(noun) };
    let label = |value: f64| {
        if is_share { format!("{}", round(value * 100.0)) } else { format!("{}", round(value)) }
    };
    let step = (round_above(f64::from(high - low) / 6.0, 1.0) as u32).max(1);
    let numbers = (low..=high).filter(|number| number.is_multiple_of(step));
    html! {
        h2 { (target.bad) }
        p.pale {
            @if curves.len() > 1 {
                @for (number, (found, _)) in curves.iter().enumerate() {
                    (named(&format!("dash{number}"), &situation_name(answer, found))) " "
                }
            } @else { (named("dash0", &situation_name(answer, usual))) " " }
            (named("limit", &if is_share { format!("limit: {} %", label(limit)) } else { "limit".into() }))
        }
        svg.plot viewBox="0 -10 400 200" role="img" {
            title { (target.bad) " by number of " (noun) }
            clipPath id="c" { path d=(format!("M{LEFT} 14H400V190H{LEFT}z")) {} }
            @for tick in ticks {
                path.grid d=(format!("M{LEFT} {:.1}H{RIGHT}", y(tick))) {}
                text.e x=(LEFT - 6.0) y=(format!("{:.1}", y(tick) + 4.0)) { (label(tick)) (unit) }
            }
            @for number in numbers { text.m x=(format!("{:.1}", x(number))) y="172" { (number) } }
            text.e x="392" y="187" { (x_title) }
            text x="0" y="2" { (y_title) }
            path.limit d=(format!("M{LEFT} {:.1}H{RIGHT}", y(limit))) {}
            @for (number, (found, curve)) in curves.iter().enumerate() {
                path class=(format!("curve dash{number}")) clip-path="url(#c)" d=(line(curve.iter().map(|(number, value)| (x(*number), y(target.drawn(*value)))))) {}
                @if let Some(least) = found.needed.min_sufficient {
                    @if let Some((_, value)) = curve.iter().find(|(number, _)| *number == least) {
                        circle.dot cx=(format!("{:.1}", x(least))) cy=(format!("{:.1}", y(target.drawn(*value)))) r="4" {}
                    }
                }
            }
            path.you d=(format!("M{:.1} 30V156", x(answer.current))) {}
            text.m.s x=(format!("{:.1}", x(answer.current).clamp(LEFT + 30.0, RIGHT - 30.0))) y="24" { "you have " (answer.current) @if answer.servers > 1 { " each" } }
        }
    }
}

/// What a line in the picture stands for.
fn named(line: &str, text: &str) -> Markup {
    html! {
        span.named {
            svg.dashes viewBox="0 0 32 8" aria-hidden="true" { path class=(line) d="M0 4h32" {} }
            (text)
        }
    }
}

fn lower(text: &str) -> String {
    let (first, rest) = text.split_at(1);
    first.to_lowercase() + rest
}

/// Without digits that nobody wants.
fn round(value: f64) -> f64 {
    (value * 1_000.0).round() / 1_000.0
}

/// A path of a part for each of these.
pub(super) fn path<T>(all: impl IntoIterator<Item = T>, part: impl Fn(T) -> String) -> String {
    all.into_iter().map(part).collect::<Vec<_>>().concat()
}

fn line(points: impl Iterator<Item = (f64, f64)>) -> String {
    let mut path = String::new();
    for (x, y) in points {
        let _ = write!(path, "{}{x:.1} {y:.1}", if path.is_empty() { "M" } else { "L" });
    }
    path
}

/// How many lines or channels are in use hour by hour.
pub(super) fn hours(answer: &CapacityPlan) -> Option<Markup> {
    const SECONDS: f64 = 3_600.0;
    let usual = &answer.situations[0].present;
    let used = |hour: &[f64; 2]| hour[1] >= 0.05;
    let first = usual.in_use.iter().position(used)?;
    let last = usual.in_use.iter().rposition(used)? + 1;
    if last - first < 3 {
        return None;
    }
    let noun = answer.resource;
    let have = f64::from(answer.current * answer.servers);
    let most = usual.in_use.iter().map(|hour| hour[1]).fold(have, f64::max);
    let top = round_above(most / 3.0, 1.0);
    let x = |hour: f64| LEFT + (RIGHT - LEFT) * (hour - first as f64) / (last - first) as f64;
    let y = |value: f64| BOTTOM - (BOTTOM - TOP - 8.0) * value / most;
    let ticks = (0..).map(|tick| f64::from(tick) * top).take_while(|tick| *tick < have - top / 4.0);
    let starts = (answer.start.as_secs_f64() + answer.shown_day_start.as_secs_f64()) / SECONDS;
    let step = if last - first > 12 { 3 } else { 2 };
    let labels = (first..=last).filter(|hour| (*hour + starts as usize).is_multiple_of(step));
    let heading = busiest(answer).unwrap_or_else(|| format!("{} in use", capital(noun)));
    let [mean, peak] = usual.peak_use();
    let of_hour = |hour: usize| [x(hour as f64) + 1.5, x(hour as f64 + 1.0) - 1.5];
    let bars = path(first..last, |hour| {
        let [left, right] = of_hour(hour);
        format!("M{left:.1} 156V{:.1}H{right:.1}V156z", y(usual.in_use[hour][0]))
    });
    let peaks = path(first..last, |hour| {
        let [left, right] = of_hour(hour);
        format!("M{left:.1} {:.1}H{right:.1}", y(usual.in_use[hour][1]))
    });
    Some(html! {
        h2 { (heading) }
        p.pale {
            (situation(answer, &answer.situations[0])[0]) ": " (key("need")) " hourly mean, up to " (about(mean)) "; "
            svg.key viewBox="0 0 11 18" aria-hidden="true" { path.top d="M0 9h11" {} }
            " hourly peak, up to " (about(peak))
        }
        svg.plot viewBox="0 -10 400 200" role="img" {
            title { (capital(noun)) " in use over the day" }
            text x="0" y="2" { (capital(noun)) " in use" }
            text.e x="392" y="187" { "Time of day" }
            @for tick in ticks {
                path.grid d=(format!("M{LEFT} {:.1}H{RIGHT}", y(tick))) {}
                text.e x=(LEFT - 6.0) y=(format!("{:.1}", y(tick) + 4.0)) { (tick) }
            }
            path.need d=(bars) {}
            path.top d=(peaks) {}
            path.you d=(format!("M{LEFT} {:.1}H{RIGHT}", y(have))) {}
            text.e.s x=(LEFT - 6.0) y=(format!("{:.1}", y(have) + 4.0)) { (have) }
            text.e.s x="392" y=(format!("{:.1}", y(have) - 5.0)) { "you have " (have) }
            @for hour in labels {
                @let (class, at) = if hour == last { ("e", RIGHT + 6.0) } else { ("m", x(hour as f64)) };
                text class=(class) x=(format!("{at:.1}")) y="172" { ((hour + starts as usize) % 24) ":00" }
            }
        }
    })
}

/// What numbers cost that are near the cheapest.
fn costs(answer: &CapacityPlan, costs: &CostAnalysis) -> Markup {
    let is_cheapest = |number| Some(number) == costs.cheapest || costs.undecided.contains(&number);
    html! {
        h2 { (cost_words::heading(costs)) }
        table.list {
            thead { tr { @for heading in cost_words::columns(answer) { th.n { (heading) } } } }
            @for cost in &costs.by_capacity {
                tr.chosen[is_cheapest(cost.capacity)] { @for it in cost_words::row(costs, cost) { td.n { (it) } } }
            }
        }
        @if let Some(note) = cost_words::note(costs) { p.pale { (note) } }
    }
}

/// The waits of sent faxes in each situation; `None` if no fax is sent.
pub(super) fn waits(answer: &CapacityPlan) -> Option<Markup> {
    let first = &answer.situations[0];
    let heading = main_wait(first)?;
    let heading =
        if answer.situations.len() > 1 { "What outgoing faxes wait for" } else { &heading };
    let share = |found: &SituationResult, kind| {
        found.present.counts.get(kind) / found.present.counts.get(Counter::Sent)
    };
    let sends =
        || answer.situations.iter().filter(|found| found.present.counts.get(Counter::Sent) > 0.0);
    let is_shown = |kind: &Counter| {
        *kind == Counter::HeldByLines || sends().any(|found| share(found, *kind) > 0.0)
    };
    let kinds: Vec<_> = Counter::WAITS.into_iter().filter(is_shown).collect();
    Some(html! {
        h2 { (heading) }
        p.pale { "Outgoing faxes delayed by " (span_in_words(MIN_NOTICEABLE_DELAY)) " or more" }
        table.list {
            thead { tr { th {} @for kind in &kinds { th.n { (effects::wait(*kind)) } } } }
            @for found in sends() {
                tr {
                    td { (situation_name(answer, found)) }
                    @for kind in &kinds { td.n { (words::percent(share(found, *kind))) } }
                }
            }
        }
    })
}
