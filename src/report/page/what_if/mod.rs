//! The page that answers back: sliders and lists for what can be changed of a site, and the answer to each change. The simulator
//! itself is in it; here is what both write: the program the page, and the module in it what changes there.

#[cfg(feature = "cli")]
mod page;

use std::borrow::Cow;
use std::collections::BTreeMap;

use maud::{Markup, html};

use super::answer::{curve, hours, path, value, waits};
use crate::record::capacity::{CapacityPlan, SituationKind, SituationResult};
use crate::record::sizing::TargetVerdict;
use crate::report::answer::{Clock, Words, about, counted, effects, question, verdict};
use crate::report::words;

#[cfg(feature = "cli")]
pub(crate) use page::page;

/// Something that can be changed.
#[derive(Clone, Debug)]
pub(crate) struct Control {
    /// What the page's address calls it.
    pub(crate) name: String,
    pub(crate) label: String,
    pub(crate) form: Form,
    /// What it can be.
    pub(crate) values: Vec<String>,
    /// Which of these it is in the scenario.
    pub(crate) now: usize,
}

/// How it is changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Form {
    /// By a slider below a box for each line or channel.
    Supply,
    /// By a slider.
    Range,
    /// By a choice from a list.
    List,
}

/// What is shown of an answer.
pub(crate) struct Shown<'s> {
    pub(crate) answer: &'s CapacityPlan,
    /// Whether it is known how many are needed.
    pub(crate) is_whole: bool,
    /// What is measured for each target, by the number of lines or channels.
    pub(crate) curves: &'s [Vec<(u32, f64)>],
    /// The same of the site as it is, where something beside that number is changed.
    pub(crate) own_curves: Option<&'s [Vec<(u32, f64)>]>,
    pub(crate) controls: &'s [Control],
    /// What each control is set to.
    pub(crate) choices: &'s [usize],
}

/// The controls of a site.
pub(crate) fn controls(controls: &[Control]) -> String {
    let control = |number: usize, it: &Control| {
        let id = format!("c{number}");
        let out = html! { label.ask for=(id) { (it.label) " " output id=(format!("o{number}")) for=(id) {} } };
        let last = it.values.len().saturating_sub(1).max(1);
        let values = it.values.join("|");
        if it.form == Form::List {
            return html! { div {
                (out)
                select id=(id) name=(it.name) data-now=(it.now) data-values=(values) {
                    @for (at, value) in it.values.iter().enumerate() {
                        option selected[at == it.now] { (option(it, value)) }
                    }
                }
            } };
        }
        let ends = [it.values.first(), it.values.last()]
            .map(|end| end.and_then(|end| end.parse::<f64>().ok()));
        // The thumb stands below the end of the last box that it changes.
        let scale = match (it.form, ends) {
            (Form::Supply, [Some(low), Some(high)]) => format!("--low:{:.5};", low / high),
            _ => String::new(),
        };
        let now = it.now as f64 / last as f64;
        html! { div.supply[it.form == Form::Supply] {
            (out)
            @if it.form == Form::Supply { div id="boxes" {} }
            div.track style=(format!("{scale}--now:{now:.5}")) {
                input id=(id) name=(it.name) type="range" min="0" max=(last) value=(it.now) data-now=(it.now) data-values=(values);
                span.now { "now" }
            }
        } }
    };
    let all =
        controls.iter().enumerate().map(|(number, it)| control(number, it)).collect::<Vec<_>>();
    let (first, others) = match controls.first() {
        Some(Control { form: Form::Supply, .. }) => all.split_at(1),
        _ => all.split_at(0),
    };
    html! { @for it in first { (it) } div.two { @for it in others { (it) } } }.0
}

/// The text of an option. The page's address has its value.
fn option<'v>(control: &Control, value: &'v str) -> Cow<'v, str> {
    match (&*control.name, value) {
        ("rules", _) => words::policy(value),
        ("down", "nothing") => "none".into(),
        _ => value.into(),
    }
}

/// What changes with each choice and each run, by the element that shows it.
pub(crate) fn outputs(shown: &Shown<'_>) -> BTreeMap<String, String> {
    let Shown { answer, is_whole, .. } = *shown;
    let mut outputs = BTreeMap::new();
    let mut add = |id: &str, content: Markup| outputs.insert(id.to_owned(), content.0);
    add("asked", html! { (question(answer)) });
    add("say", html! { (verdict::of_change(answer, is_whole)) });
    for (number, (control, &choice)) in shown.controls.iter().zip(shown.choices).enumerate() {
        add(&format!("o{number}"), output(shown, control, choice));
    }
    add("boxes", boxes(shown));
    add("results", results(shown));
    add("more", more(shown));
    outputs
}

/// What a control is set to, in words.
fn output(shown: &Shown<'_>, control: &Control, choice: usize) -> Markup {
    let Shown { answer, is_whole, .. } = *shown;
    let found = &answer.situations[0];
    let value = control.values.get(choice).map_or("", String::as_str);
    match (control.form, &*control.name) {
        (Form::Supply, _) => {
            let [needed, spare] =
                if is_whole { verdict::needed(answer, found) } else { Default::default() };
            html! { (value) " " small { (needed) @if !spare.is_empty() { ", " b { (spare) } } } }
        }
        (Form::Range, "faxes") => {
            let (times, each) = counted(answer);
            let share = value.trim_end_matches('%').parse().unwrap_or(100_i32) - 100;
            let than = match share {
                0 => "current volume".to_owned(),
                1.. => format!("{share} % more than now"),
                _ => format!("{} % fewer than now", -share),
            };
            html! { (about(found.expected_faxes / times)) (each) " " small { (than) } }
        }
        (Form::List, _) => {
            let outage = found.kind.outage().filter(|_| control.name == "down");
            html! { @if let Some(outage) = outage { small { (Clock::of(answer).window(outage.window)) } } }
        }
        (Form::Range, _) => html! { (value) },
    }
}

/// A box for each line or channel: needed, to spare, or too few.
fn boxes(shown: &Shown<'_>) -> Markup {
    let Shown { answer, is_whole, .. } = *shown;
    let (have, found) = (answer.current, &answer.situations[0]);
    let numbers = shown.controls.first().and_then(|control| control.values.last()?.parse().ok());
    let most: u32 = numbers.unwrap_or(have);
    let needed = match found.needed.min_sufficient {
        Some(least) if is_whole && found.present.met != TargetVerdict::Undecided => least,
        _ => have,
    };
    // As much between two of a few as between two of many.
    let between = (f64::from(most) * 0.025).min(3.0);
    let outline = |range: std::ops::Range<u32>| {
        let (left, width) = (between / 2.0, 10.0 - between);
        path(range, |at| format!("M{:.2} 1h{width:.2}v18h-{width:.2}z", f64::from(at * 10) + left))
    };
    let parts = [
        ("need", 0..needed.min(have)),
        ("spare", needed.min(have)..have),
        ("miss", have..needed.clamp(have, most.max(have))),
    ];
    html! {
        svg.wide viewBox=(format!("0 0 {} 20", most * 10)) preserveAspectRatio="none" aria-hidden="true" {
            @for (class, range) in parts { @if !range.is_empty() { path class=(class) d=(outline(range)) {} } }
        }
    }
}

/// What came of each target.
fn results(shown: &Shown<'_>) -> Markup {
    let found = &shown.answer.situations[0].present;
    html! { @for held in found.targets.iter().filter(|held| held.applies) {
        @let target = Words::new(&held.target);
        p {
            b { (value(held)) }
            span.range {
                @match held.mean.as_ref().and_then(|mean| target.range(&held.target, mean)) {
                    Some(range) => { (range) " after " (found.runs) " runs" }
                    None => { "after one run" }
                }
            }
        }
    } }
}

/// The curves, and what held faxes up.
fn more(shown: &Shown<'_>) -> Markup {
    let answer = shown.answer;
    let curves = shown.curves.iter().enumerate().filter(|(_, curve)| curve.len() > 1);
    let curves = curves.map(|(target, points)| {
        let mut answer = answer.clone();
        let found = &mut answer.situations[0];
        if found.limiting_target != target {
            // It is not for this one that so many are needed.
            (found.needed.max_insufficient, found.needed.min_sufficient) = (None, None);
        }
        found.limiting_target = target;
        found.curve.clone_from(points);
        if let Some(own) = shown.own_curves.and_then(|curves| curves.get(target)) {
            let mut own = SituationResult { curve: own.clone(), ..found.clone() };
            own.kind = SituationKind::Baseline;
            (own.needed.max_insufficient, own.needed.min_sufficient) = (None, None);
            found.kind = SituationKind::Overrides(vec!["Your settings".to_owned()]);
            answer.situations.push(own);
        }
        curve(&answer)
    });
    html! {
        @for warning in verdict::warnings(answer) { p.note { b { (warning) } } }
        @let notes = effects::notes(answer, &answer.situations[0]);
        @if !notes.is_empty() { p.effects { (notes.join(" ")) } }
        div.more {
            @for curve in curves { section { (curve) } }
            @if let Some(waits) = waits(answer) { section { (waits) } }
            @if let Some(hours) = hours(answer) { section { (hours) } }
        }
    }
}
