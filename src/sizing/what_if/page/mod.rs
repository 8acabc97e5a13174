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
use crate::report::chart::svg::{SvgChart, inline_svg, render_legend};
use crate::report::figure::Size;
use crate::report::model::Number;
use crate::report::page::{prose, render, render_warning};
use crate::sizing::report::plan::charts::{self, Curve};
use crate::sizing::report::plan::{
    alternatives, describe_present, details, names, verdict, warnings,
};
use crate::sizing::report::targets::TargetLabels;
use crate::sizing::results::capacity::TargetResult;
use crate::sizing::results::plan::{Plan, Row};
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
pub(crate) enum SliderResult<'s> {
    /// The slider's trunk carries no calls during the selected outage.
    Unused,
    /// More runs are needed.
    Pending,
    Known(&'s Row),
}

/// The current results and control settings to display.
pub(crate) struct WhatIfView<'s> {
    /// The plan for the current settings. It has one row: normal operation, or the outage that the user selected.
    pub(crate) plan: &'s Plan,
    /// Whether the selected number of lines or channels has its verdict.
    pub(crate) is_judged: bool,
    /// Whether the required number has been determined.
    pub(crate) is_sized: bool,
    /// The curves of the unmodified site, if a parameter other than that number has been changed.
    pub(crate) initial_curves: Option<&'s [Vec<(u32, f64)>]>,
    /// The result of each capacity slider. These sliders are the first of `controls`.
    pub(crate) sliders: &'s [SliderResult<'s>],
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
    let plan = view.plan;
    let mut outputs = BTreeMap::new();
    let mut add = |id: &str, content: Html| outputs.insert(id.to_owned(), content.into_string());
    add(
        "asked",
        html! { @for result in results(plan) { (TargetLabels::new(&result.target).question) " " } },
    );
    add("say", html! { (prose(&headline(view))) });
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

/// Returns the results of the site as it is, so far.
fn results(plan: &Plan) -> &[TargetResult] {
    plan.rows[0].now.as_ref().map_or(&[], |now| &now.targets)
}

fn headline(view: &WhatIfView<'_>) -> String {
    let plan = view.plan;
    match describe_present(plan) {
        _ if view.is_sized => verdict(plan),
        Some(present) if view.is_judged => present,
        _ => plan.resource.as_ref().map_or_default(|resource| {
            format!("Simulating {} …", names::size(resource, resource.current))
        }),
    }
}

/// Returns the size that `row` needs, unless the verdict on the present size is inconclusive.
fn needed_size(row: &Row) -> Option<u32> {
    row.now.as_ref().filter(|now| now.verdict != TargetVerdict::Undecided)?;
    row.needed.as_ref()?.enough.as_ref()?.parse().ok()
}

/// Renders the selected `value` of a capacity slider, and the number needed.
fn render_capacity(value: &str, result: &SliderResult<'_>) -> Html {
    let remark = match result {
        SliderResult::Unused => "not in use during the outage".to_owned(),
        SliderResult::Pending => String::new(),
        SliderResult::Known(row) => match row.needed.as_ref().map(names::needed) {
            Some(Some(needed)) => format!("{needed} needed"),
            Some(None) => "needs another change first".to_owned(),
            None => "no traffic".to_owned(),
        },
    };
    html! { (value) " " small { (remark) } }
}

/// Renders the selected `value` of any other control.
fn render_setting(plan: &Plan, control: &Control, value: &str) -> Html {
    match (control.kind, &*control.name) {
        (ControlKind::Slider, "faxes") => {
            let (divisor, unit) = names::rate_period(plan);
            // The slider's value is a percentage of the scenario's own fax volume.
            let change_percent = value.trim_end_matches('%').parse().unwrap_or(100_i32) - 100;
            let comparison = match change_percent {
                0 => "current volume".to_owned(),
                1.. => format!("{change_percent} % more than now"),
                _ => format!("{} % fewer than now", -change_percent),
            };
            html! { (Number::count(plan.site.expected_faxes / divisor).to_string()) (unit) " " small { (comparison) } }
        }
        (ControlKind::DropDown, _) => {
            let outage = plan.rows[0]
                .now
                .as_ref()
                .and_then(|now| now.kind.outage())
                .filter(|_| control.name == "down");
            html! { @if let Some(outage) = outage { small { (names::clock(plan).format_window(outage.window)) } } }
        }
        _ => html! { (value) },
    }
}

/// Renders a box for each line or channel, coloured as needed, spare or missing.
fn capacity_boxes(control: &Control, value: &str, result: &SliderResult<'_>) -> Html {
    let current: u32 = value.parse().unwrap_or(0);
    let box_count = control.values.last().and_then(|it| it.parse().ok()).unwrap_or(current);
    // Without a conclusive result, show no box as spare or missing.
    let needed = match result {
        SliderResult::Unused => 0,
        SliderResult::Pending => current,
        SliderResult::Known(row) => needed_size(row).unwrap_or(current),
    };
    // Scale the gap with the number of boxes, so that its rendered width stays constant.
    let gap = (f64::from(box_count) * 0.025).min(3.0);
    let outline = |range: std::ops::Range<u32>| {
        let left = gap / 2.0;
        let width = 10.0 - gap;
        let boxes = range.map(|index| {
            format!("M{:.2} 1h{width:.2}v18h-{width:.2}z", f64::from(index * 10) + left)
        });
        boxes.collect::<Vec<_>>().concat()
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
    html! {
        @for result in results(view.plan).iter().filter(|result| result.applies) {
            @let labels = TargetLabels::new(&result.target);
            // A check mark, a cross or a tilde.
            @let (class, path) = match result.verdict {
                TargetVerdict::Yes => ("sign", "M1 6.5 4.5 10 11 2"),
                TargetVerdict::No => ("sign no", "M2 2 10 10M10 2 2 10"),
                TargetVerdict::Undecided => ("sign unclear", "M1 7q2.5-4 5-1t5-1"),
            };
            p {
                b {
                    (result.rounded_value().unwrap_or_else(|| "-".to_owned()))
                    svg class=(class) viewBox="0 0 12 12" aria-hidden="true" { path d=(path) {} }
                    span.said { " (" (result.verdict_label()) ")" }
                    small.short { (labels.short_label) }
                }
                @if let Some(mean) = result.mean && let Some(range) = labels.format_interval(&result.target, &mean) {
                    span.range { (range) " after " (mean.count) " runs" }
                }
            }
        }
    }
}

/// Returns a chart for each target that has a curve, and one of the use over the day.
fn all_charts(view: &WhatIfView<'_>) -> Vec<SvgChart> {
    let plan = view.plan;
    let Some(resource) = &plan.resource else { return Vec::new() };
    let mut all = Vec::new();
    for (index, (result, points)) in results(plan).iter().zip(&plan.rows[0].curves).enumerate() {
        let mut curves = vec![Curve { name: "your settings".to_owned(), points }];
        let initial = view.initial_curves.and_then(|curves| curves.get(index));
        curves.extend(initial.map(|points| Curve { name: "the site as it is".to_owned(), points }));
        if points.len() > 1 {
            all.push(charts::target_by_size(
                resource,
                &result.target,
                &curves,
                ("selected", resource.current),
            ));
        }
    }
    all.extend(charts::use_by_hour(plan));
    all
}

/// Renders the warnings, the charts, the harm and the causes of delay.
fn detail_sections(view: &WhatIfView<'_>) -> Html {
    let plan = view.plan;
    html! {
        @for sentence in alternatives(plan) { p { (prose(&sentence)) } }
        @for warning in warnings(plan) { (render_warning(&warning)) }
        @if view.sliders.len() > 1 {
            p.effects { "The number needed at each slider assumes that the other sliders stay where they are." }
        }
        div.more {
            @for chart in all_charts(view) {
                section { figure { h2 { (chart.title) } (render_legend(&chart.legend)) (inline_svg(&chart.to_svg(Size::SCREEN))) } }
            }
            @for table in details::harms(plan).iter().chain(&details::waits(plan)) { section { (render::table(table)) } }
        }
    }
}
