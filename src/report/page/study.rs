//! The report of a study: the ranking of its alternatives, their means, and its charts.

use maud::{Markup, PreEscaped, html};

use super::{collapsible, page_header, render_page, render_warning, site_figure, site_figures};
use crate::record::alternatives::{Alternative, Dimension};
use crate::record::conclusion::{FindingsTable, IDEAL_POLICY, constant_value};
use crate::record::file_changes::FileChanges;
use crate::record::ranking::{RankedStudy, Ranking};
use crate::record::study::{Finding, StudyMetric, StudyPlan};
use crate::report::comparison::partial_values_warning;
use crate::report::conclusion::RANKING_HEADINGS;
use crate::report::diagram::Diagram;
use crate::report::figure::study::{Chart, MAX_SHOWN, RunDetails, StudyCharts, shown_members};
use crate::report::figure::{Figure, Size};
use crate::report::file_names::{DIFFERENCES_FILE, PART_SUFFIX, RUNS_FILE, SUMMARY_FILE};
use crate::report::headline::pluralise;
use crate::report::metric_labels::{direction_hint, metric_heading};
use crate::statistics::interval::DEFAULT_CONFIDENCE;

#[doc(hidden)]
#[deprecated]
pub use crate::compat::report_page_study::*;

/// The origin of a study, as stated on its page.
#[derive(Clone, Debug)]
pub struct StudyProvenance {
    /// The scenario's title.
    pub title: String,
    /// The scenario file's name.
    pub scenario: String,
    /// The faxsim version.
    pub version: String,
    /// The BLAKE3 hash of the scenario file.
    pub blake3: String,
    /// The number of replications that were run for each variation, as text to display.
    #[doc(alias = "replications")]
    pub made: String,
}

/// Returns the figures of a study at screen size. Each metric that is not constant gets a figure of
/// its means and, if there are several policies, one of the differences from the baseline.
pub fn figures(plan: &StudyPlan, findings: &[Finding]) -> Vec<Figure> {
    figures_sized(Size::SCREEN, plan, findings)
}

/// Like [`figures`], with the given `size`. A figure that does not fit is split into parts.
pub fn figures_sized(size: Size, plan: &StudyPlan, findings: &[Finding]) -> Vec<Figure> {
    let study = &RankedStudy::without_runs(FindingsTable::new(plan, findings));
    StudyCharts { study, details: &RunDetails::default(), size }.figures()
}

/// Renders the page of a study, with links to its `figures`.
pub fn html(
    plan: &StudyPlan,
    findings: &[Finding],
    figures: &[Figure],
    provenance: &StudyProvenance,
) -> String {
    let study = &RankedStudy::without_runs(FindingsTable::new(plan, findings));
    StudyPage {
        study,
        details: &RunDetails::default(),
        figures,
        sites: &[],
        changes: &[],
        warnings: &[],
        provenance,
    }
    .render()
}

pub(crate) struct StudyPage<'a> {
    pub(crate) study: &'a RankedStudy<'a>,
    pub(crate) details: &'a RunDetails,
    /// The charts that are written as files.
    pub(crate) figures: &'a [Figure],
    /// The diagram of each file, or that of the worst variation.
    pub(crate) sites: &'a [(String, Diagram)],
    pub(crate) changes: &'a [FileChanges],
    pub(crate) warnings: &'a [String],
    pub(crate) provenance: &'a StudyProvenance,
}

impl StudyPage<'_> {
    pub(crate) fn render(&self) -> String {
        let (Self { study, provenance, .. }, plan) = (self, self.study.table.plan);
        let title = if provenance.title.is_empty() { "Study" } else { &provenance.title };
        let [headline, lead] = study.sentences(self.changes);
        let charts = StudyCharts { study, details: self.details, size: Size::INLINE };
        let metrics = charts.varying_metrics();
        let mut charted = metrics.clone();
        charted.retain(|&metric| !charts.is_repeated(metric));
        let means: Vec<_> = charted.iter().map(|&metric| charts.means(metric)).collect();
        let differences: Vec<_> =
            charted.iter().flat_map(|&metric| charts.differences(metric)).collect();
        let context_line = html! {
            b { (title) }
            @if self.changes.is_empty() { span { (pluralise(plan.rules.len() as u64, "policy", "policies")) } }
            @else { span { (self.changes.len() + 1) " files" } }
            span { (pluralise(plan.variations.len() as u64, "variation", "variations")) ", " (provenance.made) " each" }
        };
        let body = html! {
            (page_header(&context_line, &headline, &lead, &[]))
            @for warning in self.warnings { (render_warning(warning)) }
            (self.ranking())
            @for changes in self.changes { (changes.to_html()) }
            (self.means_table(study.main(study.subject), &metrics))
            @if study.series() != study.subject { (self.means_table(study.main(Dimension::Policy), &metrics)) }
            @if let Some(warning) = partial_values_warning(study.table) { (render_warning(&warning)) }
            (self.notes())
            section { (self.chart_grid(&means)) }
            section { div.grid.charts { @for chart in charts.of_runs() { (self.chart(&chart, chart.caption)) } } }
            @match self.sites {
                [] => {}
                [(_, diagram)] if plan.variations.len() == 1 => section { (site_figure(diagram, "")) }
                [(name, diagram)] => section { (site_figure(diagram, &format!("As simulated with {name}."))) }
                sites => (site_figures(sites)),
            }
            section {
                @if !differences.is_empty() { (collapsible("All differences", "with joint confidence intervals", &self.chart_grid(&differences))) }
                (collapsible("Method", "and data files", &self.method()))
            }
        };
        render_page(title, &body)
    }

    fn ranking(&self) -> Markup {
        let (study, main) = (self.study, self.study.main(self.study.subject));
        let rows = study.ranking_rows(main, MAX_SHOWN);
        let others = study
            .rankings(study.subject)
            .iter()
            .filter(|ranking| ranking.group.baseline != main.group.baseline);
        html! { @if !rows.is_empty() { section #ranking {
            h2 { "Ranking" (study.condition(&main.group)) }
            p { "The most severe metric with a clear difference decides. Below the first rank, neighbours may not differ significantly." }
            div.wide { table {
                thead { tr { @for heading in RANKING_HEADINGS { th { (heading) } } } }
                tbody { @for row in rows { tr { td { (row[0]) } th scope="row" { (row[1]) } td { (row[2]) } } } }
            } }
            p.pale style="margin-top:.6rem" { @for ranking in others.take(MAX_SHOWN) {
                @if ranking.behind.is_empty() && ranking.open_contests.is_empty() { "None is clearly best" (study.condition(&ranking.group)) }
                @else { (study.describe_leaders(ranking)) }
                ". "
            } }
        } } }
    }

    fn means_table(&self, ranking: &Ranking, metrics: &[usize]) -> Markup {
        let (study, group) = (self.study, &ranking.group);
        let members = shown_members(study, ranking);
        html! { @if !metrics.is_empty() { section {
            h2 { "Means" (study.condition(group)) }
            p {
                @if study.table.has_sampling_error() { "With 95 % confidence intervals in brackets" }
                @else { "The values, which are the same in every run" }
                @if members.len() > 1 { ", and the difference from " (study.name(group, group.baseline)) }
                "."
            }
            // On narrow screens, the class `told` lays each row out as a grid with `--n` columns.
            div.wide { table.full.told[members.len() <= 4] style={ "--n:" (members.len()) } {
                thead { tr { th {} @for &member in &members { th { b { (study.name(group, member)) } } } } }
                tbody { @for &metric in metrics { tr {
                    @let StudyMetric { name, better, .. } = &study.table.plan.metrics[metric];
                    th scope="row" { (metric_heading(name)) span.pale { " " (name) (direction_hint(*better)) } }
                    @for &member in &members { td { (self.mean_cell(ranking, member, metric)) } }
                } } }
            } }
        } } }
    }

    fn mean_cell(&self, ranking: &Ranking, member: Alternative, metric: usize) -> Markup {
        let (study, unit) = (self.study, self.study.display_unit(metric));
        let Some(mean) = study.table.get(member.at(metric)).mean else { return html! { "-" } };
        let interval = mean.interval.filter(|interval| interval.low < interval.high);
        html! {
            @if mean.value == 0.0 && interval.is_none() { b { "none" } " " span.pale { "in " (mean.count) " runs" } }
            @else {
                b { (study.format_mean(member.at(metric))) } " "
                @if let Some(interval) = interval { span.pale { "(" (unit.format_interval(interval)) ")" } }
            }
            @if let Some(gap) = ranking.from_baseline.get(&(member, metric)) {
                @if gap.is_clear() { div { (RankedStudy::verdict(gap)) ": " (unit.format_difference(gap.difference, "+")) } }
                @else { div.pale { (RankedStudy::verdict(gap)) } }
            }
        }
    }

    fn notes(&self) -> Markup {
        let (study, plan) = (self.study, self.study.table.plan);
        html! { p.pale style="margin-top:.6rem" {
            @for (index, metric) in plan.metrics.iter().enumerate() {
                @if let Some(value) = constant_value(&study.table.for_metric(index).collect::<Vec<_>>()) {
                    (metric_heading(&metric.name)) ": " (study.display_unit(index).format_with_suffix(value, None)) " in every run. "
                }
            }
            @if plan.rules.iter().any(|name| name == IDEAL_POLICY) {
                (IDEAL_POLICY) " is an idealised reference that pools all lines and disks at no cost. It is not a bound on every metric. "
            }
            @if plan.variations.len() > MAX_SHOWN {
                "Tables and charts show at most " (MAX_SHOWN) " alternatives or conditions; " (SUMMARY_FILE) " has all of them."
            }
        } }
    }

    /// Renders charts that share a caption.
    fn chart_grid(&self, charts: &[Chart]) -> Markup {
        html! { @if let Some(first) = charts.first() {
            p.pale { (first.caption) }
            div.grid.charts { @for chart in charts { (self.chart(chart, "")) } }
        } }
    }

    fn chart(&self, chart: &Chart, caption: &str) -> Markup {
        html! { figure id=(chart.name) {
            h2 { (chart.title) }
            @if !caption.is_empty() { p { (caption) } }
            @for part in &chart.parts { (PreEscaped(part)) }
            (chart_links(chart, self.figures))
        } }
    }

    fn method(&self) -> Markup {
        let provenance = self.provenance;
        let has_differences =
            self.study.table.plan.variations.len() > 1 && !self.details.runs.is_empty();
        let files = ["summary.json", RUNS_FILE, "study.json"]
            .into_iter()
            .chain(has_differences.then_some(DIFFERENCES_FILE));
        html! {
            p {
                "faxsim " (provenance.version) ", " (provenance.scenario) " (BLAKE3 " (provenance.blake3.get(..16).unwrap_or_default()) "…). "
                @if self.study.table.has_sampling_error() {
                    "Differences have a joint confidence level of " (DEFAULT_CONFIDENCE * 100.0) " %. In each replication, all alternatives get the same random numbers."
                }
            }
            p { "Files: " a href=(SUMMARY_FILE) { (SUMMARY_FILE) } @for file in files { ", " a href=(file) { (file) } } }
        }
    }
}

/// Renders the links to the data of `chart`, and to its files among `figures`.
pub(super) fn chart_links(chart: &Chart, figures: &[Figure]) -> Markup {
    let (file, prefix) = (format!("{}.svg", chart.name), format!("{}{PART_SUFFIX}", chart.name));
    html! { div.get style="flex-wrap:wrap" {
        a href=(chart.data_file) { "data" }
        a href=(file) { "SVG" }
        @for figure in figures {
            @if let Some(number) = figure.name.strip_prefix(&prefix) { a href={ (figure.name) ".svg" } { "part " (number) } }
        }
        @if chart.parts.len() == 1 { a.png href=(file) { "PNG" } }
    } }
}
