//! The table of each target as it is required, and as the site meets it before and after the changes.

use maud::{Html, html};

use crate::record::sizing::TargetVerdict;
use crate::report::chart::svg;
use crate::report::page::status_icon;
use crate::sizing::report::capacity::TargetLabels;
use crate::sizing::results::failover::PolicyFindings;

pub(super) fn table(now: &PolicyFindings, changed: Option<&PolicyFindings>) -> Html {
    let designs: Vec<_> = [now].into_iter().chain(changed).collect();
    html! { figure.targets { table.full {
        thead { tr { th { "Worst case" } th { "required" } th { "now" } @if changed.is_some() { th { "after" } } } }
        tbody {
            @for (index, result) in now.baseline.targets.iter().enumerate() { tr {
                @let labels = TargetLabels::new(&result.target);
                th scope="row" { (labels.heading) }
                td { (labels.threshold) }
                @for design in &designs { td { (worst_result(design, index)) } }
            } }
            tr {
                th scope="row" { "Failures withstood" }
                td { "all" }
                @for design in &designs { td { (withstood_failures(design)) } }
            }
        }
    } } }
}

fn worst_result(design: &PolicyFindings, target: usize) -> Html {
    let (failure, result) = design.worst_result(target);
    let labels = TargetLabels::new(&result.target);
    html! {
        b {
            @match result.mean {
                Some(mean) => (labels.format_value(&result.target, mean.value)),
                None => "no value",
            }
            @if result.applies && result.verdict != TargetVerdict::Undecided {
                " " (status_icon(result.verdict == TargetVerdict::Yes))
            }
        }
        span.remaining {
            @if result.verdict == TargetVerdict::Undecided { "inconclusive, " }
            @match failure {
                Some(name) => { (&name) " down" }
                None => "no failure",
            }
        }
    }
}

/// Renders the number of single failures in which all targets are met. No change is sought for pairs.
fn withstood_failures(design: &PolicyFindings) -> Html {
    let mut met = 0;
    let mut inconclusive = 0;
    let mut total = 0;
    for failure in design.failures.iter().filter(|failure| !failure.is_pair()) {
        let count = failure.all_names().count();
        total += count;
        match failure.impact.verdict() {
            Some(TargetVerdict::Yes) => met += count,
            Some(TargetVerdict::Undecided) => inconclusive += count,
            Some(TargetVerdict::No) | None => {}
        }
    }
    html! {
        b { (met) " of " (total) }
        span.bar.good style={ "--v:" (svg::css_percent(met as f64 / total.max(1) as f64)) } {}
        @if inconclusive > 0 { span.remaining { (inconclusive) " inconclusive" } }
    }
}
