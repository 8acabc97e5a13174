//! The report of a study. It opens with the result and a few charts; its tables are folded.

mod first_run;
mod opening;
mod overview;
mod scoreboard;

use maud::{Html, html};

use self::opening::{Duel, Summary};
use self::overview::Topic;
use super::captioned_chart;
use super::charts::{Width, render_responsive, render_small};
use super::{
    collapsible, page_header, prose, render_page, render_warning, site_figure, site_figures,
    warnings_link,
};
use crate::base::statistics::interval::DEFAULT_CONFIDENCE;
use crate::record::alternatives::{Alternative, Dimension};
use crate::record::conclusion::{IDEAL_POLICY, constant_value};
use crate::record::file_changes::FileChanges;
use crate::record::ranking::{RankedStudy, Ranking};
use crate::record::run_details::RunDetails;
use crate::record::study::StudyMetric;
use crate::report::comparison::partial_values_warning;
use crate::report::diagram::Diagram;
use crate::report::figure::study::{Placement, StudyCharts};
use crate::report::figure::{Figure, Size};
use crate::report::file_names::{RUNS_FILE, SERVERS_FILE, SUMMARY_FILE, SUMMARY_JSON_FILE};
use crate::report::format::per_run_note;
use crate::report::metric_labels::{direction_hint, metric_heading};
use crate::report::outage::picture::OutagePicture;
use crate::report::scoreboard::{BoardBuilder, BoardSize, MAX_COLUMNS, Scoreboard};
use crate::report::shown::{MAX_SHOWN, shown_members};

/// The origin of a study, as stated on its page.
#[derive(Clone, Debug)]
pub(crate) struct StudyProvenance {
    /// The scenario's title.
    pub title: String,
    /// The scenario file's name.
    pub scenario: String,
    /// The faxsim version.
    pub version: String,
    /// The BLAKE3 hash of the scenario file.
    pub blake3: String,
    /// The number of replications that were run for each variation, as text to display.
    pub made: String,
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

/// A page that would be larger has no animation.
const MAX_ANIMATED_PAGE_BYTES: usize = 1_000_000;

impl StudyPage<'_> {
    pub(crate) fn render(&self) -> String {
        let picture = self.charts(Size::FULL_PAGE).outage_picture();
        let outage = picture.as_ref().map(OutagePicture::outage);
        // The picture of an outage takes the place of the chart of all backlogs.
        let chart = if picture.is_some() {
            html! {}
        } else {
            self.chart(Topic::FirstRun, Width::Full)
        };
        if let Some(animation) =
            first_run::render_animated(self.study, &self.details.first_runs, &chart, outage)
        {
            let page =
                self.render_with(&self.render_outages(picture.as_ref(), Some("")), &animation);
            if page.len() <= MAX_ANIMATED_PAGE_BYTES {
                return page;
            }
        }
        self.render_with(&self.render_outages(picture.as_ref(), None), &chart)
    }

    /// Renders the `picture` and the means of the outages. `animation` is the address to which the marks link.
    fn render_outages(&self, picture: Option<&OutagePicture<'_>>, animation: Option<&str>) -> Html {
        let caption = match animation {
            Some(_) => {
                "The worst outage in the first run. Select a mark to see its moment in the animation."
            }
            None => "The worst outage in the first run.",
        };
        let chart = picture.map(|picture| picture.draw(animation));
        html! { @if let Some(comparison) = self.study.outage_comparison() { div.full-width #outage {
            @if let Some(chart) = &chart { (captioned_chart(chart, &chart.title, caption, &chart.legend)) }
            div.account { (comparison.to_html()) }
        } } }
    }

    /// `outages` and `first_run` are the contents of those topics.
    fn render_with(&self, outages: &Html, first_run: &Html) -> String {
        let render_topic = |&(topic, width): &(Topic, Width)| match topic {
            Topic::Outages => outages.clone(),
            Topic::FirstRun => first_run.clone(),
            _ => self.chart(topic, width),
        };
        let study = self.study;
        let title = if self.provenance.title.is_empty() { "Study" } else { &self.provenance.title };
        let Summary { headline, lead, remarks } = Summary::new(study, self.changes);
        let boards = self.scoreboards();
        let shown = overview::choose(&self.charts(Size::PHONE), &boards);
        let topics: Vec<_> = shown.iter().map(|(topic, _)| *topic).collect();
        // A sweep opens with its chart, and any other study with its first scoreboard.
        let (first_boards, further_boards) =
            boards.split_at(boards.len().min(usize::from(study.x_axis.is_none())));
        let first_row_length = match shown[..] {
            _ if !first_boards.is_empty() => 0,
            [(_, Width::Half), _, ..] => 2,
            _ => shown.len().min(1),
        };
        let (first_row, further_rows) = shown.split_at(first_row_length);
        let mut warnings = self.warnings.to_vec();
        if self.has_marked_values() {
            warnings.extend(partial_values_warning(study.table));
        }
        let body = html! {
            (page_header(&self.context_line(title, warnings.len()), &headline, &lead, &[]))
            @if let Some(duel) = Duel::of(study) { (duel.tiles()) }
            div.overview {
                @for board in first_boards { (scoreboard::render(board, boards.len() > 1)) }
                @for topic in first_row { (render_topic(topic)) }
                @if !remarks.is_empty() { p.lead.full-width { (prose(&remarks)) } }
                @if let Some(collapse) = study.describe_collapse() { p.harm.full-width { (prose(&collapse)) ", in the folder of this page." } }
                @if !warnings.is_empty() { div.full-width #warnings { @for warning in &warnings { (render_warning(warning)) } } }
                @for board in further_boards { (scoreboard::render(board, boards.len() > 1)) }
                @for topic in further_rows { (render_topic(topic)) }
                (self.notes())
            }
            section {
                (collapsible("All metrics", "with differences and single runs", &self.all_metrics(&topics)))
                (self.site(&topics))
                (collapsible("Method", "and data files", &self.method()))
            }
        };
        render_page(title, &body)
    }

    /// Returns a scoreboard for each ranking. Two alternatives under one condition have tiles instead, and a sweep
    /// has one only if it ranks its own values.
    fn scoreboards(&self) -> Vec<Scoreboard> {
        let study = self.study;
        let has_boards = match study.sole_ranking() {
            Some(ranking) if study.x_axis.is_some() => {
                ranking.group.members.len() > 2 && !study.criteria_of(study.subject).is_empty()
            }
            Some(ranking) => ranking.group.members.len() > 2,
            None => study.x_axis.is_none(),
        };
        let size = BoardSize { rows: MAX_SHOWN, named_columns: MAX_COLUMNS };
        if !has_boards {
            return Vec::new();
        }
        let rankings = study.asked_rankings().take(MAX_SHOWN);
        rankings
            .map(|ranking| BoardBuilder { study, ranking, changes: self.changes }.build(size))
            .collect()
    }

    /// Returns whether a metric leaves out many faxes, other than one that is only in the folded part.
    fn has_marked_values(&self) -> bool {
        let table = self.study.table;
        let mut marked = table.partial.iter().map(|&([.., metric], _)| metric);
        marked.any(|metric| !table.is_superseded(metric) || table.delivery_time() == Some(metric))
    }

    fn context_line(&self, title: &str, warnings: usize) -> Html {
        let plan = self.study.table.plan;
        html! {
            b { (title) }
            @if let Some(size) = self.study.describe_run_size() { span { (size) } }
            span { (self.provenance.made) " each" }
            @if let Some(warm_up) = plan.warm_up() { span { "after a warm-up of " (warm_up) } }
            (warnings_link(warnings))
        }
    }

    const fn charts(&self, size: Size) -> StudyCharts<'_> {
        StudyCharts { study: self.study, details: self.details, size, placement: Placement::Page }
    }

    fn chart(&self, topic: Topic, width: Width) -> Html {
        render_responsive(&|size| topic.draw(&self.charts(size)), width, self.figures)
    }

    /// Renders the tables of means, and the charts of metrics that are not among those `shown`.
    fn all_metrics(&self, shown: &[Topic]) -> Html {
        let study = self.study;
        let charts = self.charts(Size::PHONE);
        let metrics = charts.varying_metrics();
        let mut means = Vec::new();
        let mut differences = Vec::new();
        for &metric in metrics.iter().filter(|&&metric| !charts.is_repeated(metric)) {
            if !shown.contains(&Topic::Means(metric)) {
                means.push(charts.means(metric));
            }
            differences.extend(charts.differences(metric));
        }
        if !shown.contains(&Topic::Percentiles) {
            means.extend(charts.percentiles());
        }
        html! {
            (self.means_table(study.detailed(study.subject), &metrics))
            @if study.series() != study.subject { (self.means_table(study.detailed(Dimension::Policy), &metrics)) }
            p.pale.notes { (self.constant_metrics()) (prose(&partial_values_warning(study.table).unwrap_or_default())) }
            @for group in [means, differences, charts.of_runs()] { (render_small(&group, self.figures)) }
        }
    }

    /// Renders the diagrams, the differences between files, and the load unless it is among those `shown`.
    fn site(&self, shown: &[Topic]) -> Html {
        let has_load = !self.details.loads.is_empty() && !shown.contains(&Topic::Load);
        let body = html! {
            @for changes in self.changes { (changes.to_html()) }
            @match self.sites {
                [] => {}
                [(_, diagram)] if self.study.table.plan.variations.len() == 1 => (site_figure(diagram, "")),
                [(name, diagram)] => (site_figure(diagram, &format!("As simulated with {name}."))),
                sites => (site_figures(sites)),
            }
            @if has_load { section { (self.chart(Topic::Load, Width::Full)) } }
        };
        let summary = if self.changes.is_empty() { "The site" } else { "How the files differ" };
        let hint = if has_load { "and the load of each server" } else { "" };
        html! { @if !body.clone().into_string().is_empty() { (collapsible(summary, hint, &body)) } }
    }

    fn means_table(&self, ranking: &Ranking, metrics: &[usize]) -> Html {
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
                    th scope="row" { (metric_heading(name)) span.pale { " " (name) (per_run_note(name)) (direction_hint(*better)) } }
                    @for &member in &members { td { (self.mean_cell(ranking, member, metric)) } }
                } } }
            } }
        } } }
    }

    fn mean_cell(&self, ranking: &Ranking, member: Alternative, metric: usize) -> Html {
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

    fn constant_metrics(&self) -> Html {
        let study = self.study;
        html! { @for (index, metric) in study.table.plan.metrics.iter().enumerate() {
            @if let Some(value) = constant_value(&study.table.for_metric(index).collect::<Vec<_>>()) {
                (metric_heading(&metric.name)) ": " (study.display_unit(index).format_with_suffix(value, None)) " in every run. "
            }
        } }
    }

    fn notes(&self) -> Html {
        let table = self.study.table;
        html! { p.pale.notes.full-width {
            @if !table.has_default_metrics() { (self.constant_metrics()) }
            @if table.plan.policies.iter().any(|name| name == IDEAL_POLICY) {
                (IDEAL_POLICY) " is an idealised reference that pools all lines and disks at no cost. It is not ranked among several policies, and is not a bound on every metric. "
            }
            @if table.plan.variations.len() > MAX_SHOWN {
                "Tables and charts show at most " (MAX_SHOWN) " alternatives or conditions; " (SUMMARY_FILE) " has all of them."
            }
        } }
    }

    fn method(&self) -> Html {
        let provenance = self.provenance;
        let files = [RUNS_FILE, SERVERS_FILE, SUMMARY_JSON_FILE, &provenance.scenario];
        html! {
            p {
                "faxsim " (provenance.version) ", " (provenance.scenario) " (BLAKE3 " (provenance.blake3.get(..16).unwrap_or_default()) "…). "
                @if self.study.table.has_sampling_error() {
                    "Differences have a joint confidence level of " (DEFAULT_CONFIDENCE * 100.0) " %. In each replication, all alternatives get the same random numbers, "
                    "so a difference can be significant although the intervals of two means overlap."
                }
            }
            p { "Files: " a href=(SUMMARY_FILE) { (SUMMARY_FILE) } @for file in files { ", " a href=(file) { (file) } } }
        }
    }
}
