//! Draws each target in its worst failure, before and after the changes. All have one scale, on which the
//! limit is 1, because 98 % and 99.5 % would look the same.

use maud::{Markup, html};

use crate::record::failover::PolicyFindings;
use crate::record::sizing::TargetVerdict;
use crate::report::capacity::TargetLabels;
use crate::report::chart::svg;
use crate::report::failover::proposal::describe_result;

/// The scale starts at this multiple of the misses that a target allows, and ends at none.
const SCALE: f64 = 3.0;

pub(super) fn picture(now: &PolicyFindings, changed: Option<&PolicyFindings>) -> Markup {
    html! { figure.targets style={ "--limit:" (svg::css_percent(1.0 - 1.0 / SCALE)) } {
        @for (index, result) in now.baseline.targets.iter().enumerate() {
            b { (TargetLabels::new(&result.target).requirement()) }
            (bar("now", now, index))
            @if let Some(changed) = changed { (bar("changed", changed, index)) }
        }
        figcaption.pale { "Bars show the worst failure, magnified around the target line." }
    } }
}

fn bar(label: &str, design: &PolicyFindings, target: usize) -> Markup {
    let (failure, result) = design.worst_result(target);
    let (colour, misses) = match (result.verdict, result.mean) {
        (TargetVerdict::No, None) => ("bad", f64::INFINITY),
        (_, None) => ("rest", SCALE),
        (TargetVerdict::No, _) => ("bad", 1.0 - result.slack),
        (TargetVerdict::Yes, _) => ("good", 1.0 - result.slack),
        (TargetVerdict::Undecided, _) => ("slow", 1.0 - result.slack),
    };
    html! {
        span.pale { (label) }
        span.bar.(colour) style={ "--v:" (svg::css_percent((1.0 - misses / SCALE).clamp(0.06, 1.0))) } {}
        span { (describe_result((failure, result))) }
    }
}
