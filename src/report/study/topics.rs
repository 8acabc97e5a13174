//! Chooses the charts of a study's page, with their order and widths.

use super::measures::{Measure, distinct};
use super::verdict::Contests;
use crate::ranking::sweep_ranges::SweepRanges;
use crate::record::alternatives::Dimension;
use crate::report::figure::study::{Plot, StudyCharts};
use crate::report::model::Width;

/// The subject of a chart. A number is the index of a metric.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Topic {
    Ranking,
    Means(usize),
    Differences(usize, Dimension),
    Runs(usize),
    Percentiles,
    Load,
    FirstRun,
    Losses,
    Times,
}

impl Topic {
    pub(super) fn draw(self, charts: &StudyCharts<'_>) -> Option<Plot> {
        match self {
            Self::Ranking => charts.ranking(),
            Self::Means(metric) => Some(charts.means(metric)),
            Self::Differences(metric, dimension) => Some(charts.differences(metric, dimension)),
            Self::Runs(metric) => charts.single_runs(metric),
            Self::Percentiles => charts.percentiles(),
            Self::Load => charts.load_balance(),
            Self::FirstRun => charts.first_run(),
            Self::Losses => charts.losses(),
            Self::Times => charts.times(),
        }
    }

    pub(super) const fn folded_width(self) -> Width {
        if matches!(self, Self::Load | Self::FirstRun) { Width::Full } else { Width::Third }
    }
}

/// Returns the charts that are not folded: first that of the verdict, and then those that explain it.
pub(super) fn open(charts: &StudyCharts<'_>) -> Vec<(Topic, Width)> {
    let study = charts.study;
    let has_defaults = study.table.has_default_metrics();
    let mut measures = if has_defaults { Vec::new() } else { study.main_measures() };
    measures.retain(|measure| study.table.varies(measure.metric));
    let Some(ranges) = SweepRanges::of(study) else {
        let width =
            if study.rankings(study.series()).len() > 1 { Width::Full } else { Width::Half };
        let mut topics = vec![(Topic::Ranking, width)];
        measures.retain(|measure| Some(measure.metric) != charts.ranking_metric());
        topics.extend(measures.iter().map(|measure| (Topic::Means(measure.metric), width)));
        if charts.outage_picture().is_none() {
            topics.push((Topic::FirstRun, Width::Full));
        }
        topics.extend(
            [Topic::Losses, Topic::Times, Topic::Percentiles, Topic::Load]
                .map(|topic| (topic, Width::Half)),
        );
        return topics;
    };
    if has_defaults {
        let contests = Contests::new(study, Some(&ranges));
        if study.ranking_of_settings().is_some() {
            measures.extend(contests.deciding_measure().into_iter().chain(study.messages()));
        }
        let trade_off = contests.largest_trade_off();
        measures.extend(trade_off.map(|(_, contrast)| Measure::mean(contrast.criterion.metric)));
        measures.extend(
            study
                .main_measures()
                .into_iter()
                .filter(|own| !own.is_target() && study.table.varies(own.metric)),
        );
    }
    let mut topics = vec![(Topic::Ranking, Width::Full)];
    for Measure { metric, .. } in distinct(measures.iter().map(|own| Measure::mean(own.metric))) {
        if Some(metric) != ranges.main_metric() {
            let is_first = topics.len() == 1 && ranges.main_metric().is_none();
            topics.push((
                Topic::Means(metric),
                if is_first || ranges.panels.len() > 1 { Width::Full } else { Width::Half },
            ));
        }
    }
    topics
}

/// Returns all charts but that of the verdict.
pub(super) fn all(charts: &StudyCharts<'_>) -> Vec<Topic> {
    let study = charts.study;
    let metrics = charts.charted_metrics();
    let mut topics: Vec<_> = metrics.iter().copied().map(Topic::Means).collect();
    topics.push(Topic::Percentiles);
    let dimensions = [
        study.compares_policies().then_some(Dimension::Policy),
        (study.subject == Dimension::Variation && !charts.details.runs.is_empty())
            .then_some(Dimension::Variation),
    ];
    for metric in metrics.into_iter().filter(|&metric| study.table.varies(metric)) {
        topics.extend(
            dimensions.into_iter().flatten().map(|dimension| Topic::Differences(metric, dimension)),
        );
    }
    topics.extend(charts.metrics_of_runs().into_iter().map(Topic::Runs));
    topics.extend([Topic::Load, Topic::FirstRun]);
    topics
}
