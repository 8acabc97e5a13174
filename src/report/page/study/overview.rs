//! Chooses the charts that the page of a study shows unfolded, with their order and widths.

use crate::record::conclusion::DEFAULT_BALANCE;
use crate::record::ranking::{RankedStudy, Ranking};
use crate::record::sweep_ranges::SweepRanges;
use crate::report::figure::study::{Chart, StudyCharts};
use crate::report::page::charts::Width;
use crate::report::page::load_balance;
use crate::report::scoreboard::Scoreboard;

/// The rows, with their headings, that fit the first screen in a chart of half the page's width.
const MAX_ROWS_IN_HALF: usize = 13;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Topic {
    /// The means of the metric with this index.
    Means(usize),
    Percentiles,
    Load,
    Outages,
    FirstRun,
    Ranges,
    Losses,
    Times,
}

impl Topic {
    pub(super) fn draw(self, charts: &StudyCharts<'_>) -> Option<Chart> {
        match self {
            Self::Means(metric) => Some(charts.means(metric)),
            Self::Percentiles => charts.percentiles(),
            Self::Load => charts.load_balance(),
            // The page draws this itself, with links to its animation.
            Self::Outages => None,
            Self::FirstRun => charts.first_run(),
            Self::Ranges => charts.ranges(),
            Self::Losses => charts.losses(),
            Self::Times => charts.times(),
        }
    }
}

/// Returns the metrics that the page is about, most important first: those that decide, and then those
/// that the user named, or else the targets that clearly differ, the delivery time and the `further` ones.
/// Constant metrics are left out.
pub(super) fn main_metrics(study: &RankedStudy<'_>, further: &[&str]) -> Vec<usize> {
    let table = study.table;
    let mut candidates: Vec<_> =
        study.asked_rankings().flat_map(Ranking::deciding_metrics).collect();
    if table.has_default_metrics() {
        let gaps = study.asked_rankings().flat_map(|ranking| ranking.from_baseline.values());
        let clear_gaps = gaps.filter(|gap| gap.is_clear());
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

/// `boards` are the page's scoreboards.
pub(super) fn choose(charts: &StudyCharts<'_>, boards: &[Scoreboard]) -> Vec<(Topic, Width)> {
    let mut chosen = match SweepRanges::of(charts.study) {
        Some(ranges) => choose_for_sweep(charts, &ranges),
        None if boards.is_empty() => choose_for_pair(charts),
        None => choose_below_boards(charts, boards),
    };
    if charts.outage_picture().is_some() {
        // The animation follows the picture, whose marks link to it.
        chosen.retain(|(topic, _)| *topic != Topic::FirstRun);
        chosen.splice(0..0, [(Topic::Outages, Width::Full), (Topic::FirstRun, Width::Full)]);
    } else if !charts.study.context.outages.is_empty() {
        chosen.push((Topic::Outages, Width::Full));
    }
    chosen
}

fn choose_for_sweep(charts: &StudyCharts<'_>, ranges: &SweepRanges<'_>) -> Vec<(Topic, Width)> {
    let judged_metric = ranges.main_metric();
    let mut chosen = Vec::from_iter(judged_metric.map(|_| (Topic::Ranges, Width::Full)));
    for metric in sweep_metrics(charts.study).into_iter().chain(charts.constant_metric()) {
        if Some(metric) != judged_metric {
            let width = if chosen.is_empty() || ranges.panels.len() > 1 {
                Width::Full
            } else {
                Width::Half
            };
            chosen.push((Topic::Means(metric), width));
        }
    }
    chosen
}

/// Returns the charts that say why the alternatives differ.
fn choose_causes(charts: &StudyCharts<'_>) -> Vec<(Topic, Width)> {
    match (charts.details.has_losses, charts.details.has_times) {
        (true, true) => vec![(Topic::Losses, Width::Half), (Topic::Times, Width::Half)],
        (true, false) => vec![(Topic::Losses, Width::Full)],
        (false, true) => vec![(Topic::Times, Width::Full)],
        (false, false) => Vec::new(),
    }
}

fn choose_below_boards(charts: &StudyCharts<'_>, boards: &[Scoreboard]) -> Vec<(Topic, Width)> {
    let mut chosen = Vec::new();
    if !charts.study.table.has_default_metrics() {
        // The metrics that the user has named are always open.
        let has_column =
            |metric: usize| boards[0].columns.iter().any(|column| column.metric == metric);
        let others = charts.varying_metrics().into_iter().filter(|&metric| !has_column(metric));
        chosen.extend(others.map(|metric| (Topic::Means(metric), Width::Full)));
    }
    chosen.extend(choose_causes(charts));
    chosen.extend([(Topic::FirstRun, Width::Full), (Topic::Load, Width::Full)]);
    chosen
}

/// Chooses the charts of one or two alternatives.
fn choose_for_pair(charts: &StudyCharts<'_>) -> Vec<(Topic, Width)> {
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
    let first_row = chosen.len().min(if halves >= 2 { 2 } else { 1 });
    chosen.insert(first_row, (Topic::FirstRun, Width::Full));
    chosen.extend(choose_causes(charts));
    chosen
}
