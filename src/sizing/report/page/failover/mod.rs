//! The page of `faxsim failover`. Its open part is for a decision: the verdict, the targets, the changes
//! with their prices, the site before and after, and the assumptions. All else is folded.

mod backlog;
mod comparison;
mod map;
mod summary;
mod targets;

use maud::{Html, html};

pub(crate) use self::comparison::ComparisonView;
use crate::base::user_files::layout::chart_file;
use crate::base::words::capitalise;
use crate::report::chart::svg::{self, SvgChart};
use crate::report::file_names::{
    FAILURES_FILE, PROPOSED_SITE_CHART, SITE_CHART, SUMMARY_JSON_FILE, TIMELINE_FILE,
};
use crate::report::origin::Command;
use crate::report::page::{
    FILE, PNG_EXPORT_SCRIPT, collapsible, page_header, prose, provenance, render,
    render_page_with_head, render_warning,
};
use crate::scenario::Scenario;
use crate::sizing::report::failover as text;
use crate::sizing::report::failover::tables::{self, TextTable};
use crate::sizing::results::decision::Decision;
use crate::sizing::results::failover::{FailoverFindings, FailureFinding};

const OTHER_MODEL: &str = "These results are from another version of faxsim, and may be out of \
    date. To simulate again and search for changes, repeat the command with --force.";

const STYLE: &str = include_str!("style.css");

/// Returns the name and contents of each file: the charts, and then the page. `file` is the name of
/// the scenario's file, and `command` the analysis.
pub(crate) fn files(
    findings: &FailoverFindings,
    decision: Option<&Decision>,
    policies: Option<&ComparisonView<'_>>,
    [scenario, proposed]: [&Scenario; 2],
    file: &str,
    command: &Command,
) -> Vec<(String, String)> {
    let (map, charts) = (map::draw(findings.main(), None, scenario), backlog::charts(findings));
    let outcome = decision.and_then(|decision| decision.proposal.changed_outcome());
    let proposed_map = outcome.map(|outcome| map::draw(outcome, Some(findings.main()), proposed));
    let title = if scenario.title.is_empty() { file } else { &scenario.title };
    let main = findings.main();
    let context = html! {
        b { (title) } span { "Failure analysis" } span { "Policy " (main.policy) }
    };
    let data_files = [FAILURES_FILE, TIMELINE_FILE, SUMMARY_JSON_FILE, file];
    let (headline, sentences) = text::conclusions(findings);
    let [verdict, lead] = text::decision::opening(findings);
    let has_remedies =
        main.failures.iter().any(|failure| failure.remedies.iter().flatten().next().is_some());
    let details = html! {
        @if !findings.caveats.is_empty() && policies.is_none() {
            (collapsible("Warnings", "", &html! { @for caveat in &findings.caveats { (render_warning(caveat)) } }))
        }
        (collapsible("Findings", "", &html! {
            p.statement { (prose(&headline)) " " (prose(&sentences.join(" "))) }
            (summary::capacity(findings))
            (summary::worst_failures(findings, decision))
        }))
        (collapsible("All failures", "", &html! {
            p { (text::method(findings)) }
            (ranking(findings))
            p.pale.notes { (text::notes(findings).join(" ")) }
        }))
        @if has_remedies {
            (collapsible("Single remedies", "", &html! { @for failure in &main.failures { (remedies(findings, failure, decision)) } }))
        }
        @if let Some(year) = &findings.year { (collapsible("Availability", "", &super::year::section(year))) }
        (collapsible("Backlog over time", "", &html! {
            p { "The mean number of faxes that wait, on one scale for all failures. In the folder of this page, each command replays one run; add " code { "--report DIR" } " to see it in detail." }
            (svg::render_legend(&backlog::legend()))
            div.grid { @for (rank, (failure, chart)) in main.failures.iter().zip(&charts).enumerate() { (failure_card(rank, failure, chart, file)) } }
        }))
    };
    let origin = provenance(command, &data_files, &html! { " " (findings.runs) " runs." });
    let origin = collapsible("How this page was made", "", &origin);
    let model_warning = html! { @if decision.is_none() { (render_warning(OTHER_MODEL)) } };
    let proposal = html! {
        (summary::changes(findings, decision, [scenario, proposed]))
        section.maps {
            h2 { "Where a failure hurts" }
            p { "Each part shows the undelivered and the late faxes that its failure adds. A group shows its worst member." }
            div.grid.sites {
                figure { h3 { "The site now" } (map.to_html()) (svg::download_links(Some(SITE_CHART), FAILURES_FILE)) }
                @if let Some(map) = &proposed_map {
                    figure { h3 { "With the changes" } (map.to_html()) (svg::download_links(Some(PROPOSED_SITE_CHART), SUMMARY_JSON_FILE)) }
                }
            }
        }
        (summary::assumptions(findings, outcome, scenario))
    };
    let accounts = html! {
        @for account in text::accounts::of_chosen_parts(findings, policies.map(|view| view.comparison)) {
            section { (render::table(&account.to_full_table())) }
        }
    };
    let under = format!("under {}", main.policy);
    let body = html! {
        @if let Some(policies) = policies {
            (policies.render(title, &html! {
                (accounts)
                (collapsible("The site and its proposed changes", &under, &html! { p.statement { (verdict) " " (lead) } (proposal) }))
                (collapsible("Further findings", &under, &details))
                (origin)
                (model_warning)
            }))
        } @else {
            (page_header(&context, &verdict, &lead, &[]))
            (model_warning)
            (proposal)
            (accounts)
            div.further { (details) (origin) }
        }
        script { (Html::from_already_escaped_const(PNG_EXPORT_SCRIPT)) }
    };
    let head = html! { style { (Html::from_already_escaped_const(STYLE)) } };
    let page = render_page_with_head(&format!("{title}: failure analysis"), &head, &body);
    let mut files = vec![(chart_file(SITE_CHART), map.svg), (FILE.to_owned(), page)];
    files.extend(proposed_map.map(|map| (chart_file(PROPOSED_SITE_CHART), map.svg)));
    files
}

/// Returns the ID of the element that shows the failure with the zero-based `rank`.
fn anchor(rank: usize) -> String {
    format!("failure-{}", rank + 1)
}

/// Renders `table`. `first_cell` renders a row's name, given the row's index.
fn table(table: &TextTable, first_cell: &dyn Fn(usize, &str) -> Html) -> Html {
    html! { div.wide { table.full.impacts {
        thead { tr { @for (column, heading) in table.headings.iter().enumerate() {
            th class=[(column > 0).then_some("n")] { (heading) }
        } } }
        tbody { @for (index, row) in table.rows.iter().enumerate() { tr {
            th scope="row" { (first_cell(index, &row[0])) }
            @for (heading, cell) in table.headings.iter().zip(row).skip(1) { td.n data-label=(heading) { (cell) } }
        } } }
    } } }
}

fn ranking(findings: &FailoverFindings) -> Html {
    let failures = &findings.main().failures;
    let most_missed =
        failures.iter().map(|failure| failure.impact.faxes.missed.value).fold(0.0, f64::max);
    table(&tables::ranking(findings), &|rank, name| {
        let Some(FailureFinding { impact, .. }) = failures.get(rank) else {
            return html! { (name) };
        };
        let share = (impact.faxes.missed.value / most_missed.max(1.0)).max(0.0);
        html! {
            a href={ "#" (anchor(rank)) } { (name) }
            @if impact.stops_service() { " " span.sign.bad title="stops service" { "✕" } }
            span.bar.bad style={ "--v:" (svg::css_percent(share)) } {}
        }
    })
}

fn remedies(
    findings: &FailoverFindings,
    failure: &FailureFinding,
    decision: Option<&Decision>,
) -> Html {
    let Some(remedies) = failure.remedies.as_ref().filter(|it| !it.is_empty()) else {
        return html! {};
    };
    // The first row is the unchanged design.
    let first_cell = |row: usize, name: &str| {
        let remedy = row.checked_sub(1).and_then(|index| remedies.get(index));
        html! {
            (name)
            @if let Some(remedy) = remedy {
                code.pale { (text::set_options(&remedy.set)) }
            }
        }
    };
    html! { section {
        h2 { "Remedies for " (failure.name()) }
        p { (tables::REMEDY_CAPTION) " Each changed design is compared with its own runs without the failure." }
        (table(&tables::remedies(findings, failure, remedies, decision), &first_cell))
        @for note in text::remedy_notes(failure) { p.pale { (note) } }
    } }
}

fn failure_card(rank: usize, failure: &FailureFinding, chart: &SvgChart, file: &str) -> Html {
    let identical: Vec<_> = failure.all_names().skip(1).collect();
    html! { figure id=(anchor(rank)) {
        h2 { (rank + 1) ". " (failure.name()) " " span.kind { (failure.kind) } }
        p {
            (capitalise(&text::describe_harm(&failure.impact))) "."
            @if let Some(stop) = text::describe_stop(&failure.impact) { " " (stop) }
            @if failure.impact.uncleared_runs() > 0 { " The backlog is not cleared by the end." }
            @if !identical.is_empty() { " Stands for " (text::list(identical, text::MAX_LISTED)) " too." }
        }
        (svg::inline_svg(&chart.to_svg()))
        (svg::download_links(None, TIMELINE_FILE))
        pre { (text::replay_command(file, &text::set_options(&failure.replay))) }
    } }
}
