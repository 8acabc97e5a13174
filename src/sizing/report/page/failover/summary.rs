//! The changes to make, the worst failures, and the assumptions.

use maud::{Html, html};

use super::{anchor, targets};
use crate::base::ordering::StableSort as _;
use crate::base::words::pluralise;
use crate::record::sizing::TargetVerdict;
use crate::report::format;
use crate::report::metric_labels::describe_late_limits;
use crate::report::page::{collapsible, prose, status_icon};
use crate::scenario::Scenario;
use crate::sizing::report::failover::{self as text, changes, decision, proposal, tables};
use crate::sizing::results::decision::Decision;
use crate::sizing::results::failover::{
    FailoverFindings, FailureFinding, Impact, PolicyFindings, is_above_zero,
};
use crate::sizing::results::proposal::{Change, ChangeKind, Proposal};

/// The number of failures that matter most.
const MAX_ROWS: usize = 10;

pub(super) fn capacity(findings: &FailoverFindings) -> Html {
    html! { section { h2 { "Capacity" } p.statement { (prose(&decision::describe_capacity(findings))) } } }
}

/// `sites` are the present site and the proposed one.
pub(super) fn changes(
    findings: &FailoverFindings,
    decision: Option<&Decision>,
    sites: [&Scenario; 2],
) -> Html {
    let Some(decision @ Decision { proposal, file, .. }) = decision else {
        return html! { section { (targets::table(findings.main(), None)) } };
    };
    let remarks = proposal::open_risks(findings, proposal);
    let details = html! {
        @if !proposal.changes.is_empty() { ol { @for change in &proposal.changes { li {
            @if let ChangeKind::NewPart(_) = change.kind { (changes::describe(change)) " " }
            (changes::describe_reason(change))
        } } } }
        @if !remarks.is_empty() { p { (prose(&remarks.join(" "))) } }
        @if let Some(note) = proposal::policy_note(proposal) { p { (prose(&note)) } }
        @if let Some(cost) = proposal::describe_cost(proposal) {
            p { (prose(&cost)) " The changed scenario is " a href=(file) { (file) } "." }
            @if let Some(command) = proposal::check_command(decision) { pre { (command) } }
        }
    };
    html! { section #changes {
        h2 { (proposal::heading(findings, proposal)) }
        div.decision {
            (targets::table(findings.main(), proposal.changed_outcome()))
            @if !proposal.changes.is_empty() { div.order {
                (price_list(proposal))
                @if let Some(costs) = proposal::describe_site_costs(proposal, sites) { p.pale { (costs) } }
                @if let Some(note) = proposal::describe_existing_carriers(proposal) { p { (prose(&note)) } }
                @for harm in proposal::added_harms(findings, proposal) { p.harm { (harm) } }
            } }
        }
        @if !details.clone().into_string().is_empty() { (collapsible("Details, reasons and remaining risks", "", &details)) }
    } }
}

fn price_list(proposal: &Proposal) -> Html {
    let price = |change: &Change| match change.kind {
        ChangeKind::Redundant { .. } => "not included".to_owned(),
        _ => proposal::amount(change.cost),
    };
    let label = match (proposal.prices.given.is_empty(), proposal.has_assumed_prices()) {
        (true, _) => "Additional cost, in relative units",
        (false, true) => "Additional cost, with some prices assumed",
        (false, false) => "Additional cost",
    };
    html! {
        ol.changes { @for change in &proposal.changes { li { div { span { (changes::describe_order(change).unwrap_or_else(|| changes::describe(change))) } " " b { (price(change)) } } } } }
        p.total { span { (label) } " " b { (proposal::amount(proposal.cost())) } }
    }
}

/// Renders the failures that stop service or miss a target, and then the most harmful others.
pub(super) fn worst_failures(findings: &FailoverFindings, decision: Option<&Decision>) -> Html {
    let changed = decision.and_then(|decision| decision.proposal.changed_outcome());
    let assumed = decision.map_or_default(|decision| decision.proposal.assumed_redundant());
    let has_partner =
        |name: &str| decision.is_some_and(|decision| decision.proposal.adds_partner_for(name));
    let all = &findings.main().failures;
    let urgency = |it: &FailureFinding| {
        (
            it.is_pair(),
            !it.impact.stops_service(),
            it.impact.verdict().map_or(u8::MAX, TargetVerdict::rank),
        )
    };
    // Many parts of one kind must not crowd out the other kinds.
    let is_further =
        |rank: usize| all[..rank].iter().filter(|it| it.kind == all[rank].kind).nth(1).is_some();
    let mut failures: Vec<_> =
        all.iter().enumerate().map(|(rank, it)| (is_further(rank), rank, it)).collect();
    failures.stable_sort_by_key(|&(is_further, _, it)| (urgency(it), is_further));
    let omitted = failures.split_off(failures.len().min(MAX_ROWS));
    failures.stable_sort_by_key(|&(_, rank, it)| (urgency(it), rank));
    let omitted: usize = omitted.iter().map(|(.., it)| it.all_names().count()).sum();
    html! { section {
        h2 { "The failures that matter most" }
        p {
            "Additional faxes, compared with the same traffic without the failure. Single points of failure come first. \"Cut off\" traffic has no route, or is taken by a part that drops it. A fax is late after "
            (describe_late_limits(&findings.late_limits)) ". An incoming fax has arrived once it is stored, even if nobody can read it yet."
        }
        table.full.impacts {
            thead { tr {
                th { "failure" } th.n { "undelivered" } th.n { "late" } th.n { "service" } th.n { "targets" }
                @if changed.is_some() { th.n { "targets after the changes" } }
            } }
            tbody { @for (_, rank, failure) in failures { tr {
                th scope="row" { a href={ "#" (anchor(rank)) } { (text::label(failure)) } " " span.kind { (failure.kind) } }
                td.n data-label="undelivered" { (tables::estimate(failure.impact.faxes.missed)) }
                td.n data-label="late" { (tables::estimate(failure.impact.faxes.late)) }
                td.n data-label="service" { (tables::service(&failure.impact)) }
                td.n data-label="targets" { (verdict(&failure.impact)) }
                @if let Some(changed) = changed {
                    td.n data-label="after the changes" { @match worst_of(failure, changed) {
                        Some(impact) => { (verdict(impact)) (remaining_loss(impact)) }
                        None if failure.is_pair() => "not tried",
                        None if assumed.contains(&failure.name()) => "assumed redundant",
                        None if has_partner(&failure.name()) => "has a partner",
                        None => "part removed",
                    } }
                }
            } } }
        }
        @if omitted > 0 { p.pale.notes { (pluralise(omitted as u64, "more failure is", "more failures are")) " not listed here." } }
    } }
}

/// Parts that were identical may differ in the `changed` site.
fn worst_of<'c>(failure: &FailureFinding, changed: &'c PolicyFindings) -> Option<&'c Impact> {
    let impacts = failure.all_names().filter_map(|name| changed.impact_of(&name));
    impacts.min_by_key(|impact| impact.verdict().map(TargetVerdict::rank))
}

/// Mentions the faxes that stay undelivered although no target is missed.
fn remaining_loss(impact: &Impact) -> Html {
    let undelivered = &impact.faxes.missed;
    html! { @if impact.verdict().is_some_and(|it| it != TargetVerdict::No) && is_above_zero(undelivered) {
        span.remaining { (format::number(undelivered.value)) " still undelivered" }
    } }
}

fn verdict(impact: &Impact) -> Html {
    let is_met = impact
        .verdict()
        .filter(|it| *it != TargetVerdict::Undecided)
        .map(|it| it == TargetVerdict::Yes);
    html! {
        (tables::verdict(impact))
        @if let Some(is_met) = is_met { " " (status_icon(is_met)) }
        span.remaining { (tables::worst_target(impact)) }
        @for (count, state) in [(impact.faxes.lost.value, " lost"), (impact.unreadable, " unreadable"), (impact.not_submitted, " not submitted")] {
            @if is_met != Some(false) && count >= text::MIN_NAMED_FAXES {
                span.remaining { (format::number(count)) (state) }
            }
        }
    }
}

pub(super) fn assumptions(
    findings: &FailoverFindings,
    changed: Option<&PolicyFindings>,
    scenario: &Scenario,
) -> Html {
    html! { section #assumptions {
        h2 { "Assumptions" }
        dl.assumptions { @for (subject, text) in decision::assumptions(findings, changed, scenario) {
            dt { (subject) } dd { (prose(&text)) }
        } }
    } }
}
