//! The charts of a study's metrics: their means, paired differences and single runs. The page and the
//! files show the same charts in different sizes.

mod causes;
pub(crate) mod custom;
mod details;
mod sweep;

use self::sweep::SweepCharts;
use super::Size;
use super::row_plot::{Marks, Row, RowPlot};
use crate::base::ordering::StableSort as _;
use crate::base::statistics::interval::Interval;
use crate::base::statistics::significance::PairedVerdict;
use crate::base::words::capitalise;
use crate::ranking::sweep_ranges::SweepRanges;
use crate::ranking::{RankedStudy, Ranking};
use crate::record::alternatives::{Alternative, Dimension, Group};
use crate::record::conclusion::FindingIndex;
use crate::record::metrics::{self, Better, MAX_LEFT_OUT, MetricSpec};
use crate::record::metrics::{Statistic, Subject};
use crate::record::run_details::RunDetails;
use crate::record::study::StudyMetric;
use crate::report::chart::axis::ValueAxis;
use crate::report::chart::policy_styles::{self, variant_of};
use crate::report::file_names::{
    DELIVERY_TIME_CHART, DIFFERENCES_SUFFIX, RANKING_CHART, RUNS_SUFFIX,
    VARIATION_DIFFERENCES_SUFFIX, metric_chart,
};
use crate::report::format::short_percentage;
use crate::report::metric_labels::{DisplayUnit, metric_heading};
use crate::report::model::{PlottedValue, Unit};
use crate::report::shown::{MAX_SHOWN, shown_in_order};
use crate::report::study::measures::{Measure, deciding_win};

/// Bars would look alike if the shortest had this fraction of the longest. Such means are drawn as dots,
/// whose axis need not start at zero.
const SIMILAR_BARS: f64 = 0.9;

/// A chart in one size, as an SVG document for each part.
pub(crate) struct Plot {
    pub(crate) name: String,
    pub(crate) title: String,
    pub(crate) caption: &'static str,
    pub(crate) values: Vec<PlottedValue>,
    pub(crate) parts: Vec<String>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Placement {
    /// The chart stands alone, so its axis names the metric.
    File,
    /// A heading names the metric.
    Page,
}

#[derive(Clone, Copy)]
pub(crate) struct StudyCharts<'a> {
    pub(crate) study: &'a RankedStudy<'a>,
    pub(crate) details: &'a RunDetails,
    pub(crate) size: Size,
    pub(crate) placement: Placement,
}

impl StudyCharts<'_> {
    /// Returns the metrics whose means have a chart.
    pub(in crate::report) fn charted_metrics(&self) -> Vec<usize> {
        let table = self.study.table;
        let mut charted = Vec::new();
        for (metric, StudyMetric { name, .. }) in table.plan.metrics.iter().enumerate() {
            let is_wanted = !table.has_default_metrics()
                || name == metrics::LOAD_BALANCE
                || metrics::FAILOVER_TIMES.contains(&name.as_str())
                || table.is_added(metric)
                || self.is_chart_of_delivery_time(metric)
                || table.varies(metric) && !self.is_repeated(metric);
            if is_wanted && table.for_metric(metric).any(|finding| finding.mean.is_some()) {
                charted.push(metric);
            }
        }
        charted
    }

    /// Returns whether the means of `metric` take the place of the chart of percentiles.
    fn is_chart_of_delivery_time(&self, metric: usize) -> bool {
        let table = self.study.table;
        table.has_default_metrics()
            && self.details.percentiles.is_none()
            && table.delivery_time() == Some(metric)
    }

    /// Returns the measure that decides the ranking of a study that is no sweep.
    fn ranking_measure(&self) -> Option<Measure> {
        let win = deciding_win(self.study.detailed(self.study.series()))?;
        Some(self.study.reason_for(win))
    }

    pub(in crate::report) fn ranking_metric(&self) -> Option<usize> {
        self.ranking_measure().map(|measure| measure.metric)
    }

    /// Returns the ranges of a sweep, or else the measure that decides the ranking.
    pub(in crate::report) fn ranking(&self) -> Option<Plot> {
        if let Some(ranges) = &SweepRanges::of(self.study) {
            return SweepCharts { charts: self, ranges }.verdict();
        }
        let measure = self.ranking_measure()?;
        let title = capitalise(&self.study.label(measure));
        let (parts, values) =
            self.draw_mean_rows(measure, &format!("{title}: the alternatives from the best down."));
        Some(Plot {
            name: RANKING_CHART.to_owned(),
            title,
            caption: self.means_caption(measure.metric),
            values,
            parts,
        })
    }

    /// Returns whether a later metric of the same kind has the same means, as the measures of load balance
    /// have with servers of one size, the delivery times at a site that only sends, and the failed and
    /// undelivered faxes if none is rejected or lost.
    fn is_repeated(&self, metric: usize) -> bool {
        let table = self.study.table;
        let is_replaceable = table.is_load_balance(metric)
            || table.is_superseded(metric)
            || table.is_breakdown(metric);
        let mut later = (metric + 1..table.plan.metrics.len()).filter(|&other| {
            table.is_load_balance(other) == table.is_load_balance(metric)
                && table.plan.metrics[other].unit == table.plan.metrics[metric].unit
        });
        is_replaceable && later.any(|other| self.have_same_means(metric, other))
    }

    fn have_same_means(&self, metric: usize, other: usize) -> bool {
        let table = self.study.table;
        table.for_metric(metric).zip(table.for_metric(other)).all(|(first, second)| {
            match (first.mean, second.mean) {
                (Some(first), Some(second)) => (first.value - second.value).abs() < 1e-6,
                (first, second) => first == second,
            }
        })
    }

    fn metric_name(&self, metric: usize) -> &str {
        &self.study.table.plan.metrics[metric].name
    }

    fn axis_title(&self, metric: usize, unit: DisplayUnit) -> String {
        let name = self.metric_name(metric);
        match unit.name {
            "" => metric_heading(name),
            unit => format!("{} ({unit})", metric_heading(name)),
        }
    }

    /// Returns the style that `member` has in all charts.
    fn style(&self, group: &Group, member: Alternative) -> usize {
        let earlier = group.members.iter().take_while(|other| **other != member);
        match group.dimension {
            Dimension::Policy => {
                let position = earlier.filter(|other| other.policy == member.policy).count();
                variant_of(self.style_of_policy(member), position)
            }
            Dimension::Variation => earlier.count(),
        }
    }

    fn style_of_policy(&self, member: Alternative) -> usize {
        let plan = self.study.table.plan;
        let policies = plan.policies();
        let name = plan.policy(member.variation, member.policy);
        let index = policies.iter().position(|policy| *policy == name);
        policy_styles::styles_of(&policies)[index.expect("the study runs this policy")]
    }

    /// Returns whether the mean `at` this position needs an asterisk.
    fn is_marked(&self, at: FindingIndex) -> bool {
        let censoring = self.study.censoring(at);
        self.study.table.left_out(at).is_some() || censoring.never + censoring.lower_bounds > 0
    }

    /// Returns what the asterisks of `metric` mean.
    fn reasons_for_marks(&self, metric: usize) -> Vec<String> {
        let findings = self.study.table.for_metric(metric).filter(|finding| finding.mean.is_some());
        let positions: Vec<_> = findings.map(|finding| finding.at).collect();
        let mut reasons = Vec::new();
        if positions.iter().any(|&at| self.study.table.left_out(at).is_some()) {
            reasons.push(format!("leaves out over {} of faxes", short_percentage(MAX_LEFT_OUT)));
        }
        if positions.iter().any(|&at| self.study.censoring(at).lower_bounds > 0) {
            reasons.push("is a lower bound".to_owned());
        }
        if positions.iter().any(|&at| self.study.censoring(at).never > 0) {
            reasons.push("leaves out runs without an end".to_owned());
        }
        reasons
    }

    fn row(&self, group: &Group, member: Alternative) -> Row {
        Row {
            heading: capitalise(self.study.condition(group).trim_start()),
            name: self.study.name(group, member),
            style: self.style(group, member),
            ..Row::default()
        }
    }

    /// Returns the row of the first of `sides`, with an asterisk if `metric` leaves out many faxes for any.
    fn marked_row(&self, group: &Group, sides: &[Alternative], metric: usize) -> Row {
        let mut row = self.row(group, sides[0]);
        if sides.iter().any(|side| self.is_marked(side.at(metric))) {
            row.name.push('*');
        }
        row
    }

    /// Returns the rankings to show, which include that of the worst variation.
    fn shown_rankings(&self, dimension: Dimension) -> Vec<&Ranking> {
        let main = self.study.detailed(dimension);
        let mut shown: Vec<_> = self.study.rankings(dimension).iter().take(MAX_SHOWN).collect();
        if shown.iter().all(|ranking| ranking.group.baseline != main.group.baseline) {
            shown[MAX_SHOWN - 1] = main;
        }
        shown
    }

    fn point(&self, at: FindingIndex, unit: DisplayUnit) -> Option<[f64; 3]> {
        let mean = self.study.table.get(at).mean?;
        Some(with_bounds(mean.value, mean.interval, unit).map(|value| value.max(0.0)))
    }

    fn exact(&self, [variation, _, metric]: FindingIndex, unit: DisplayUnit) -> Option<f64> {
        Some(self.study.table.plan.metrics[metric].exact.as_ref()?.values[variation]? / unit.size)
    }

    /// Returns the name of `metric` with a placeholder for its server, if it is about one.
    fn server_template(&self, metric: usize) -> Option<&'static str> {
        let spec = MetricSpec::find(self.metric_name(metric))?;
        spec.is_about_server().then_some(spec.metric.name)
    }

    /// Returns an axis for all means of `metric`, which the same metric of other servers shares.
    fn value_axis(&self, metric: usize) -> ValueAxis {
        let unit = self.study.display_unit(metric);
        let shared = self.server_template(metric);
        let mut points = Vec::new();
        for other in 0..self.study.table.plan.metrics.len() {
            if other == metric || shared.is_some() && self.server_template(other) == shared {
                for finding in self.study.table.for_metric(other) {
                    points.extend(self.point(finding.at, unit));
                    points.extend(self.exact(finding.at, unit).map(|value| [value; 3]));
                }
            }
        }
        ValueAxis::new(&points, true)
    }

    /// Returns the title of the axis of means.
    fn means_title(&self, metric: usize) -> String {
        let unit = self.study.display_unit(metric);
        let quantity = match self.placement {
            Placement::File => self.axis_title(metric, unit),
            // The rows of such a chart state their units.
            Placement::Page if self.study.x_axis.is_none() => String::new(),
            Placement::Page => unit.title().to_owned(),
        };
        self.with_partial_note(&quantity, metric)
    }

    /// Appends the meaning of the asterisks to an axis `title`, if `metric` has any.
    fn with_partial_note(&self, title: &str, metric: usize) -> String {
        let reasons = self.reasons_for_marks(metric);
        if reasons.is_empty() {
            return title.to_owned();
        }
        let separator = if title.is_empty() { "" } else { "; " };
        format!("{title}{separator}* {}", reasons.join(", or "))
    }

    fn means_caption(&self, metric: usize) -> &'static str {
        let spec = &self.study.table.plan.metrics[metric];
        match spec.better {
            _ if spec.exact.is_some() => {
                "With 95\u{a0}% confidence intervals. Crosses are exact values from theory."
            }
            _ if metrics::is_delivery_time(&spec.name) => {
                "Without faxes that fail within the run, with 95\u{a0}% confidence intervals."
            }
            _ if metrics::is_fairness_index(&spec.name) => {
                "1 is an even load. With 95\u{a0}% confidence intervals."
            }
            Some(Better::Less) if metrics::is_count(&spec.name) => {
                "Per run, with 95\u{a0}% confidence intervals."
            }
            Some(Better::Less) => "Lower is better. With 95\u{a0}% confidence intervals.",
            Some(Better::More) => "Higher is better. With 95\u{a0}% confidence intervals.",
            None => "With 95\u{a0}% confidence intervals.",
        }
    }

    pub(in crate::report) fn means(&self, metric: usize) -> Plot {
        let name = self.metric_name(metric);
        let alt_text = format!("{}: means of each alternative.", metric_heading(name));
        let (parts, values) = match &SweepRanges::of(self.study) {
            Some(ranges) => SweepCharts { charts: self, ranges }.means(metric, &alt_text),
            None => self.draw_mean_rows(Measure::mean(metric), &alt_text),
        };
        Plot {
            name: if self.is_chart_of_delivery_time(metric) {
                DELIVERY_TIME_CHART
            } else {
                metric_chart(name)
            }
            .to_owned(),
            title: metric_heading(name),
            caption: self.means_caption(metric),
            values,
            parts,
        }
    }

    /// Returns the parts and the values.
    fn draw_mean_rows(&self, measure: Measure, alt_text: &str) -> (Vec<String>, Vec<PlottedValue>) {
        let study = self.study;
        let metric = measure.metric;
        let unit = study.display_unit(metric);
        let mut rows = Vec::new();
        for ranking in self.shown_rankings(study.series()) {
            for member in shown_in_order(study, ranking) {
                let point = study
                    .estimate(member, measure)
                    .map(|mean| with_bounds(mean.value, mean.interval, unit));
                rows.push(Row {
                    value: point.map(|point| point.map(|value| value.max(0.0))),
                    exact: self.exact(member.at(metric), unit),
                    annotation: study.format_value(member, measure),
                    ..self.row(&ranking.group, member)
                });
            }
        }
        let means = rows.iter().filter_map(|row| row.value).map(|[mean, ..]| mean);
        let lowest = means.clone().fold(f64::INFINITY, f64::min);
        let highest = means.fold(0.0, f64::max);
        // The charts of one metric for several servers need their common axis.
        let marks = if (SIMILAR_BARS * highest..highest).contains(&lowest)
            || self.server_template(metric).is_some()
        {
            let points: Vec<_> = rows.iter().filter_map(|row| row.value).collect();
            let axis = if measure == Measure::mean(metric) {
                self.value_axis(metric)
            } else {
                ValueAxis::new(&points, true)
            };
            Marks::Dots { axis, has_zero_line: false }
        } else {
            Marks::Bars { legend: &[] }
        };
        let x_title = &self.means_title(metric);
        let parts = RowPlot { size: self.size, alt_text, x_title, marks, rows: &rows }.draw_parts();
        (parts, row_values(&rows, unit, study.unit(measure)))
    }

    /// Returns the differences of the alternatives in `dimension` from their baselines.
    pub(in crate::report) fn differences(&self, metric: usize, dimension: Dimension) -> Plot {
        let study = self.study;
        let name = self.metric_name(metric);
        let measure = Measure::mean(metric);
        let unit = study.display_unit(metric).for_differences();
        let main = &study.detailed(dimension).group;
        let baseline = study.name(main, main.baseline);
        let mut rows = Vec::new();
        for ranking @ Ranking { group, .. } in self.shown_rankings(dimension) {
            let own_baseline = study.name(group, group.baseline);
            for member in shown_in_order(study, ranking)
                .into_iter()
                .filter(|member| *member != group.baseline)
            {
                let mut row = self.marked_row(group, &[member, group.baseline], metric);
                if own_baseline != baseline {
                    row.heading = format!("{}, from {own_baseline}", row.heading);
                }
                if let Some(difference) = ranking.difference(member, measure) {
                    row.value = Some(with_bounds(difference.value, difference.interval, unit));
                    row.is_minor =
                        !matches!(difference.verdict, PairedVerdict::More | PairedVerdict::Less);
                    if !self.size.is_narrow() {
                        row.annotation =
                            study.judge_difference(ranking, member, measure, difference);
                    }
                }
                rows.push(row);
            }
        }
        let title = format!("{}: difference from {baseline}", metric_heading(name));
        let x_title = &format!("{}, difference from {baseline}", self.axis_title(metric, unit));
        let plot = RowPlot {
            size: self.size,
            alt_text: &title,
            x_title: &self.with_partial_note(x_title, metric),
            marks: Marks::linear_dots(&rows, true),
            rows: &rows,
        };
        let suffix = if dimension == Dimension::Policy {
            DIFFERENCES_SUFFIX
        } else {
            VARIATION_DIFFERENCES_SUFFIX
        };
        Plot {
            name: format!("{}{suffix}", metric_chart(name)),
            parts: plot.draw_parts(),
            title,
            caption: "Dots are paired differences, with their confidence bounds. A filled dot is significant.",
            values: row_values(&rows, unit, study.unit(measure)),
        }
    }

    /// Returns the metrics whose single runs have a chart: those that decide, and the delivery time.
    pub(in crate::report) fn metrics_of_runs(&self) -> Vec<usize> {
        let study = self.study;
        let delivery_time = study.table.plan.metrics.iter().position(|metric| {
            metrics::subject(&metric.name) == Subject::DeliveryTime
                && metrics::statistic(&metric.name) == Some(Statistic::P95)
        });
        let mut metrics = study.detailed(study.series()).deciding_metrics();
        metrics.extend(delivery_time);
        metrics.stable_sort();
        metrics.dedup();
        metrics
    }

    pub(in crate::report) fn single_runs(&self, metric: usize) -> Option<Plot> {
        let name = self.metric_name(metric);
        let unit = self.study.display_unit(metric);
        let group = &self.study.detailed(self.study.series()).group;
        let mut rows = Vec::new();
        for (member, runs) in &self.details.runs {
            let runs = runs.iter().filter_map(|run| Some(run[metric]? / unit.size)).collect();
            rows.push(Row { runs, ..self.marked_row(group, &[*member], metric) });
        }
        rows.iter().find(|row| row.runs.len() > 1)?;
        let points: Vec<_> =
            rows.iter().flat_map(|row| &row.runs).map(|&value| [value; 3]).collect();
        let title = format!("{}: individual runs", metric_heading(name));
        let x_title = &self.axis_title(metric, unit);
        let parts = RowPlot {
            size: self.size,
            alt_text: &title,
            x_title: &self.with_partial_note(x_title, metric),
            marks: Marks::Dots { axis: ValueAxis::new(&points, true), has_zero_line: false },
            rows: &rows,
        }
        .draw_parts();
        Some(Plot {
            name: format!("{}{RUNS_SUFFIX}", metric_chart(name)),
            title,
            caption: "Each mark is one run.",
            values: row_values(&rows, unit, self.study.unit(Measure::mean(metric))),
            parts,
        })
    }
}

/// Returns the values of `rows`, which are drawn in the unit `display`.
fn row_values(rows: &[Row], display: DisplayUnit, unit: Unit) -> Vec<PlottedValue> {
    let mut values = Vec::new();
    for row in rows {
        let plain = |series: &str, value: f64| {
            PlottedValue::new(&row.heading, series, value * display.size, unit)
        };
        if let Some(point) = row.value {
            let value = plotted(&row.heading, &row.name, point, display, unit);
            values.push(PlottedValue { is_marked: row.is_marked, ..value });
        }
        values.extend(row.exact.map(|value| plain(&format!("{}, exact", row.name), value)));
        values.extend(row.runs.iter().map(|&value| plain(&row.name, value)));
    }
    values
}

/// Returns a `point` that is drawn in the unit `display`, with its bounds.
fn plotted(
    group: &str,
    series: &str,
    point: [f64; 3],
    display: DisplayUnit,
    unit: Unit,
) -> PlottedValue {
    let [value, low, high] = point.map(|number| number * display.size);
    PlottedValue { interval: Some([low, high]), ..PlottedValue::new(group, series, value, unit) }
}

/// Returns `[value, low, high]` in this `unit`. Without an `interval`, all three are equal.
fn with_bounds(value: f64, interval: Option<Interval>, unit: DisplayUnit) -> [f64; 3] {
    let Interval { low, high } = interval.unwrap_or(Interval { low: value, high: value });
    [value, low, high].map(|bound| bound / unit.size)
}
