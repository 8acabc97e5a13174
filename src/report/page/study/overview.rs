//! Chooses the charts that the page of a study shows unfolded, with their order and widths.

use crate::record::conclusion::DEFAULT_BALANCE;
use crate::record::ranking::RankedStudy;
use crate::report::figure::study::{Chart, StudyCharts};
use crate::report::page::charts::Width;
use crate::report::page::load_balance;

/// The rows, with their headings, that fit the first screen in a chart of half the page's width.
const MAX_ROWS_IN_HALF: usize = 13;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Topic {
    /// The means of the metric with this index.
    Means(usize),
    Percentiles,
    Load,
    FirstRun,
}

impl Topic {
    pub(super) fn draw(self, charts: &StudyCharts<'_>) -> Option<Chart> {
        match self {
            Self::Means(metric) => Some(charts.means(metric)),
            Self::Percentiles => charts.percentiles(),
            Self::Load => charts.load_balance(),
            Self::FirstRun => charts.first_run(),
        }
    }
}

/// Returns the metrics that the page is about, most important first: those that decide, and then those
/// that the user named, or else the targets that clearly differ, the delivery time and the `further` ones.
/// Constant metrics are left out.
pub(super) fn main_metrics(study: &RankedStudy<'_>, further: &[&str]) -> Vec<usize> {
    let table = study.table;
    let ranking = study.main(study.subject);
    let mut candidates = ranking.deciding_metrics();
    if table.has_default_metrics() {
        let clear_gaps = ranking.from_baseline.values().filter(|gap| gap.is_clear());
        let differing = clear_gaps.map(|gap| gap.metric);
        candidates.extend(
            differing.filter(|&metric| table.targets.contains(&table.plan.metrics[metric].name)),
        );
        candidates.extend(table.delivery_time());
        candidates.extend(further.iter().filter_map(|name| table.position(name)));
    } else {
        candidates.extend(0..table.plan.metrics.len());
    }
    let mut metrics = Vec::new();
    for metric in candidates {
        if table.varies(metric) && !metrics.contains(&metric) {
            metrics.push(metric);
        }
    }
    metrics
}

/// Returns the metrics of a sweep's charts. The first is the user's first, or else the delivery time.
pub(super) fn sweep_metrics(study: &RankedStudy<'_>) -> Vec<usize> {
    let mut metrics = main_metrics(study, &["undelivered", "late", DEFAULT_BALANCE]);
    let first =
        if study.table.has_default_metrics() { study.table.delivery_time() } else { Some(0) };
    if let Some(position) = metrics.iter().position(|&metric| Some(metric) == first) {
        metrics[..=position].rotate_right(1);
    }
    metrics
}

pub(super) fn choose(charts: &StudyCharts<'_>) -> Vec<(Topic, Width)> {
    let study = charts.study;
    let Some(sweep) = &study.x_axis else { return choose_without_sweep(charts) };
    let has_panels = sweep.has_other_keys() && study.table.plan.rules.len() > 1;
    let mut chosen = Vec::new();
    for metric in sweep_metrics(study).into_iter().chain(charts.constant_metric()) {
        let width = if chosen.is_empty() || has_panels { Width::Full } else { Width::Half };
        chosen.push((Topic::Means(metric), width));
    }
    chosen
}

fn choose_without_sweep(charts: &StudyCharts<'_>) -> Vec<(Topic, Width)> {
    let StudyCharts { study, details, .. } = charts;
    let metric_width =
        if study.rankings(study.series()).len() > 1 { Width::Full } else { Width::Half };
    let mut chosen = Vec::new();
    for metric in main_metrics(study, &[]).into_iter().chain(charts.constant_metric()) {
        let has_percentiles =
            details.percentiles.as_ref().is_some_and(|times| times.metric == metric);
        chosen.push((
            if has_percentiles { Topic::Percentiles } else { Topic::Means(metric) },
            metric_width,
        ));
    }
    if details.percentiles.is_some() && chosen.iter().all(|(topic, _)| *topic != Topic::Percentiles)
    {
        chosen.push((Topic::Percentiles, Width::Half));
    }
    let load_rows: usize =
        details.loads.iter().map(|load| 1 + load_balance::shown(&load.servers).len()).sum();
    match load_rows {
        0 => {}
        1..=MAX_ROWS_IN_HALF if metric_width == Width::Half => {
            // A deciding metric other than the delivery time stays in front.
            let position = usize::from(matches!(chosen.first(), Some((Topic::Means(_), _))));
            chosen.insert(position, (Topic::Load, Width::Half));
        }
        _ => chosen.push((Topic::Load, Width::Full)),
    }
    let halves = chosen.iter().take_while(|(_, width)| *width == Width::Half).count();
    if halves % 2 == 1 {
        chosen[halves - 1].1 = Width::Full;
    }
    chosen.push((Topic::FirstRun, Width::Full));
    chosen
}
