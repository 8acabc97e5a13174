//! The interactive what-if page: sliders and drop-down lists change the parameters of a site (a
//! scenario), and the page shows the effect.
//!
//! The page embeds the simulator as WebAssembly. The command-line program writes the static HTML
//! with the submodule `document`. In the browser, the embedded simulator uses this module to render the
//! controls and results.

#[cfg(feature = "cli")]
mod document;

use std::collections::BTreeMap;

use maud::{Html, html};

use crate::record::sizing::TargetVerdict;
use crate::report;
use crate::sizing::report::capacity::{
    RunClock, TargetLabels, details, format_approx, format_questions, rate_period, verdict,
};
use crate::sizing::report::page::capacity::{concat_paths, render_target_result, waits_table};
use crate::sizing::report::page::capacity_charts::{hourly_usage_chart, target_chart};
use crate::sizing::results::capacity::{CapacityPlan, SituationKind, SituationResult};

#[cfg(feature = "cli")]
pub(crate) use document::page;

/// An input on the page that changes one parameter.
#[derive(Clone, Debug)]
pub(crate) struct Control {
    /// The parameter's name in the page's URL.
    pub(crate) name: String,
    pub(crate) label: String,
    pub(crate) kind: ControlKind,
    /// The selectable values.
    pub(crate) values: Vec<String>,
    /// The index of the scenario's own value in `values`.
    pub(crate) initial: usize,
}

/// The widget that a control uses.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ControlKind {
    /// A slider below a row of boxes, one for each line or channel.
    CapacitySlider,
    /// A plain slider.
    Slider,
    /// A drop-down list.
    DropDown,
}

/// The state of the search for the capacity that one capacity slider needs.
pub(crate) enum SliderResult {
    /// The slider's trunk carries no calls during the selected outage.
    Unused,
    /// More runs are needed.
    Pending,
    Known(Box<CapacityPlan>),
}

/// The current results and control settings to display.
pub(crate) struct WhatIfView<'s> {
    /// The capacity plan for the current settings. It has a single situation: normal operation, or
    /// the outage that the user selected.
    pub(crate) plan: &'s CapacityPlan,
    /// Whether the required number of lines or channels has been determined.
    pub(crate) is_complete: bool,
    /// One curve for each service target: the points `(number of lines or channels, value of the
    /// target's metric)`.
    pub(crate) curves: &'s [Vec<(u32, f64)>],
    /// The same curves for the unmodified site, if a parameter other than the number of lines or
    /// channels has been changed.
    pub(crate) baseline_curves: Option<&'s [Vec<(u32, f64)>]>,
    /// The result of each capacity slider. These sliders are the first of `controls`.
    pub(crate) sliders: &'s [SliderResult],
    pub(crate) controls: &'s [Control],
    /// The index of each control's selected value.
    pub(crate) choices: &'s [usize],
}

/// Renders `controls` as HTML. Control number N has the element ID `cN`, and the text that shows
/// its value has `oN`, and its boxes `bN`. In attributes and styles, `now` marks the scenario's own
/// value. The class `ask` marks a label, `supply` a capacity slider, and `two` two columns.
pub(crate) fn render_controls(controls: &[Control]) -> String {
    let render_control = |index: usize, control: &Control| {
        let id = format!("c{index}");
        let label = html! { label.ask for=(id) { (control.label) " " output id=(format!("o{index}")) for=(id) {} } };
        let last_index = control.values.len().saturating_sub(1).max(1);
        let values = control.values.join("|");
        if control.kind == ControlKind::DropDown {
            return html! { div {
                (label)
                select id=(id) name=(control.name) data-now=(control.initial) data-values=(values) {
                    @for (option_index, value) in control.values.iter().enumerate() {
                        option selected[option_index == control.initial] { (option_label(control, value)) }
                    }
                }
            } };
        }
        let ends = [control.values.first(), control.values.last()]
            .map(|end| end.and_then(|end| end.parse::<f64>().ok()));
        // The capacity slider starts at `low` rather than 0. Offset its track so that the thumb
        // sits below the right edge of the box for the selected number.
        let track_offset = match (control.kind, ends) {
            (ControlKind::CapacitySlider, [Some(low), Some(high)]) => {
                format!("--low:{:.5};", low / high)
            }
            _ => String::new(),
        };
        let initial_fraction = control.initial as f64 / last_index as f64;
        html! { div.supply[control.kind == ControlKind::CapacitySlider] {
            (label)
            @if control.kind == ControlKind::CapacitySlider { div id=(format!("b{index}")) {} }
            div.track style=(format!("{track_offset}--now:{initial_fraction:.5}")) {
                input id=(id) name=(control.name) type="range" min="0" max=(last_index) value=(control.initial) data-now=(control.initial) data-values=(values);
                span.now { "now" }
            }
        } }
    };
    let rendered = controls
        .iter()
        .enumerate()
        .map(|(index, control)| render_control(index, control))
        .collect::<Vec<_>>();
    let is_capacity = |control: &&Control| control.kind == ControlKind::CapacitySlider;
    let (capacity_sliders, others) =
        rendered.split_at(controls.iter().take_while(is_capacity).count());
    html! { @for control in capacity_sliders { (control) } div.two { @for control in others { (control) } } }.into_string()
}

/// Returns the display text of a drop-down option. The page's URL uses the raw `value`.
fn option_label<'v>(control: &Control, value: &'v str) -> &'v str {
    // The control `down` selects the outage.
    if control.name == "down" && value == "nothing" { "none" } else { value }
}

/// Renders the parts of the page that change with each setting and each run, keyed by element ID.
/// `asked` is the question, `say` the verdict, `oN` the value of control number N, and `more` the
/// details.
pub(crate) fn render_outputs(view: &WhatIfView<'_>) -> BTreeMap<String, String> {
    let WhatIfView { plan, is_complete, .. } = *view;
    let mut outputs = BTreeMap::new();
    let mut add = |id: &str, content: Html| outputs.insert(id.to_owned(), content.into_string());
    add("asked", html! { (format_questions(plan)) });
    add("say", html! { (verdict::what_if_verdict(plan, is_complete)) });
    for (index, (control, &choice)) in view.controls.iter().zip(view.choices).enumerate() {
        let value = control.values.get(choice).map_or("", String::as_str);
        if let Some(result) = view.sliders.get(index) {
            add(&format!("o{index}"), render_capacity(value, result));
            add(&format!("b{index}"), capacity_boxes(control, value, result));
        } else {
            add(&format!("o{index}"), render_setting(plan, control, value));
        }
    }
    add("results", target_results(view));
    add("more", detail_sections(view));
    outputs
}

/// Renders the selected `value` of a capacity slider, and the number needed.
fn render_capacity(value: &str, result: &SliderResult) -> Html {
    let [needed_text, spare_text] = match result {
        SliderResult::Unused => ["not in use during the outage".to_owned(), String::new()],
        SliderResult::Pending => Default::default(),
        SliderResult::Known(plan) => verdict::describe_needed(plan, &plan.situations[0]),
    };
    html! { (value) " " small { (needed_text) @if !spare_text.is_empty() { ", " b { (spare_text) } } } }
}

/// Renders the selected `value` of any other control.
fn render_setting(plan: &CapacityPlan, control: &Control, value: &str) -> Html {
    let situation = &plan.situations[0];
    match (control.kind, &*control.name) {
        (ControlKind::Slider, "faxes") => {
            let (divisor, unit) = rate_period(plan);
            // The slider's value is a percentage of the scenario's own fax volume.
            let change_percent = value.trim_end_matches('%').parse().unwrap_or(100_i32) - 100;
            let comparison = match change_percent {
                0 => "current volume".to_owned(),
                1.. => format!("{change_percent} % more than now"),
                _ => format!("{} % fewer than now", -change_percent),
            };
            html! { (format_approx(situation.expected_faxes / divisor)) (unit) " " small { (comparison) } }
        }
        (ControlKind::DropDown, _) => {
            let outage = situation.kind.outage().filter(|_| control.name == "down");
            html! { @if let Some(outage) = outage { small { (RunClock::for_plan(plan).format_window(outage.window)) } } }
        }
        _ => html! { (value) },
    }
}

/// Renders a box for each line or channel, coloured as needed, spare or missing.
fn capacity_boxes(control: &Control, value: &str, result: &SliderResult) -> Html {
    let current: u32 = value.parse().unwrap_or(0);
    let box_count = control.values.last().and_then(|it| it.parse().ok()).unwrap_or(current);
    // Without a conclusive result, show no box as spare or missing.
    let needed = match result {
        SliderResult::Unused => 0,
        SliderResult::Pending => current,
        SliderResult::Known(plan) => {
            let SituationResult { needed, at_current_capacity, .. } = &plan.situations[0];
            let is_conclusive = at_current_capacity.verdict != TargetVerdict::Undecided;
            needed.min_sufficient.filter(|_| is_conclusive).unwrap_or(current)
        }
    };
    // Scale the gap with the number of boxes, so that its rendered width stays constant.
    let gap = (f64::from(box_count) * 0.025).min(3.0);
    let outline = |range: std::ops::Range<u32>| {
        let (left, width) = (gap / 2.0, 10.0 - gap);
        concat_paths(range, |box_index| {
            format!("M{:.2} 1h{width:.2}v18h-{width:.2}z", f64::from(box_index * 10) + left)
        })
    };
    let segments = [
        ("need", 0..needed.min(current)),
        ("spare", needed.min(current)..current),
        ("miss", current..needed.clamp(current, box_count.max(current))),
    ];
    html! {
        svg.wide viewBox=(format!("0 0 {} 20", box_count * 10)) preserveAspectRatio="none" aria-hidden="true" {
            @for (class, range) in segments { @if !range.is_empty() { path class=(class) d=(outline(range)) {} } }
        }
    }
}

/// Renders the measured value and verdict for each target.
fn target_results(view: &WhatIfView<'_>) -> Html {
    let current_assessment = &view.plan.situations[0].at_current_capacity;
    html! { @for result in current_assessment.targets.iter().filter(|result| result.applies) {
        @let labels = TargetLabels::new(&result.target);
        p {
            b { (render_target_result(result)) }
            span.range {
                @match result.mean.as_ref().and_then(|mean| labels.format_interval(&result.target, mean)) {
                    Some(range) => { (range) " after " (current_assessment.runs) " runs" }
                    None => { "after one run" }
                }
            }
        }
    } }
}

/// Renders the warnings, the target curves, the causes of delay and the hourly usage.
fn detail_sections(view: &WhatIfView<'_>) -> Html {
    let plan = view.plan;
    let curves = view.curves.iter().enumerate().filter(|(_, curve)| curve.len() > 1);
    let charts = curves.map(|(target_index, points)| {
        // `target_chart` plots the limiting target, so build a plan in which this target has that
        // role.
        let mut plan = plan.clone();
        let situation = &mut plan.situations[0];
        if situation.limiting_target != target_index {
            // The required capacity was determined by another target, so do not mark it on this
            // curve.
            (situation.needed.max_insufficient, situation.needed.min_sufficient) = (None, None);
        }
        situation.limiting_target = target_index;
        situation.curve.clone_from(points);
        // Add the unmodified site as a second situation, so that its curve is drawn too. The kinds
        // are
        // set only to label the two curves.
        if let Some(baseline_curve) =
            view.baseline_curves.and_then(|curves| curves.get(target_index))
        {
            let mut baseline =
                SituationResult { curve: baseline_curve.clone(), ..situation.clone() };
            baseline.kind = SituationKind::Baseline;
            (baseline.needed.max_insufficient, baseline.needed.min_sufficient) = (None, None);
            situation.kind = SituationKind::Overrides(vec!["Your settings".to_owned()]);
            plan.situations.push(baseline);
        }
        target_chart(&plan)
    });
    html! {
        @for remark in verdict::remarks(plan) { p { (remark) } }
        @for warning in verdict::warnings(plan) { (report::page::render_warning(&warning)) }
        @let notes = details::notes(plan, &plan.situations[0]);
        @if !notes.is_empty() { p.effects { (notes.join(" ")) } }
        @if view.sliders.len() > 1 { p.effects { "The number needed at each slider assumes that the other sliders stay where they are." } }
        div.more {
            @for chart in charts { section { (chart) } }
            @if let Some(waits) = waits_table(plan) { section { (waits) } }
            @if let Some(usage_chart) = hourly_usage_chart(plan) { section { (usage_chart) } }
        }
    }
}
