//! The charts that compare alternatives in each failure: their harmed faxes, and their backlogs.

use super::curves::{Axes, CurvePlot, Series};
use super::grouped_bars::{BarGroup, GroupedBars, style_of};
use super::study::Chart;
use super::{Figure, Size};
use crate::record::failover::Impact;
use crate::record::failover_comparison::{ComparedFailure, FailoverComparison};
use crate::report::chart::axis::{ValueAxis, time_unit_for};
use crate::report::failover::csv;
use crate::report::file_names::{BACKLOG_NAME, OUTCOMES_NAME};

/// The most failures that each chart shows. There can be thousands of pairs.
const MAX_OUTCOMES: usize = 60;
const MAX_BACKLOGS: usize = 6;
/// The height at which a page continues a chart in its next column, so that it fits the first screen.
const MAX_INLINE_HEIGHT: i32 = 430;

pub(crate) struct FailoverCharts<'a> {
    pub(crate) comparison: &'a FailoverComparison<'a>,
    pub(crate) size: Size,
}

impl FailoverCharts<'_> {
    pub(crate) fn figures(&self) -> Vec<Figure> {
        [self.outcomes(), self.backlogs()].into_iter().flat_map(Chart::into_figures).collect()
    }

    /// Completes a title for a chart of at most `limit` failures.
    fn scope(&self, limit: usize) -> String {
        if self.comparison.failures.len() - 1 > limit {
            format!("in the first {limit} failures of the table")
        } else {
            "in each failure".to_owned()
        }
    }

    pub(in crate::report) fn outcomes(&self) -> Chart {
        let mut groups = Vec::new();
        for failure in self.comparison.first_failures(MAX_OUTCOMES) {
            let values = failure
                .impacts
                .iter()
                .map(|&impact| Some([impact?.total_with_bounds(0), impact?.total_with_bounds(1)]));
            groups
                .push(BarGroup { name: self.comparison.label(failure), values: values.collect() });
        }
        let series: Vec<_> = self
            .comparison
            .alternatives
            .iter()
            .map(|alternative| alternative.name.as_str())
            .collect();
        let max_height = match self.size.mm_per_unit {
            Some(_) => self.size.units[1] as i32,
            None if self.size == Size::INLINE => MAX_INLINE_HEIGHT,
            None => i32::MAX,
        };
        let title = format!("Undelivered and late faxes {}", self.scope(MAX_OUTCOMES));
        let plot = GroupedBars {
            size: self.size,
            alt_text: &title,
            panel_titles: ["Undelivered faxes", "Late faxes"],
            series: &series,
            placeholder: "no such part",
            groups: &groups,
        };
        Chart {
            name: OUTCOMES_NAME.to_owned(),
            parts: plot.draw_parts(max_height),
            title,
            caption: "Fewer are better. An undelivered fax is not counted as late.",
            data_file: csv::COMPARISON_FILE,
        }
    }

    /// Returns a chart with a part for each failure.
    pub(in crate::report) fn backlogs(&self) -> Chart {
        let mut failures = self.comparison.first_failures(MAX_BACKLOGS);
        failures.retain(|failure| !failure.names.is_empty());
        Chart {
            name: BACKLOG_NAME.to_owned(),
            title: format!("Backlog over time, {}", self.scope(MAX_BACKLOGS)),
            caption: "The mean number of faxes that wait. The outage is shaded. A fax that is rejected or lost does not wait, \
                so a short backlog alone is not better.",
            data_file: csv::COMPARED_BACKLOG_FILE,
            parts: failures.into_iter().flat_map(|failure| self.backlog(failure)).collect(),
        }
    }

    fn backlog(&self, failure: &ComparedFailure<'_>) -> Vec<String> {
        let impacts = failure.impacts.iter().flatten();
        let outage =
            impacts.clone().map(|impact| impact.outage.length().as_secs_f64()).fold(0.0, f64::max);
        let recovery = impacts.map(|impact| recovery_time(impact)).fold(0.0, f64::max);
        let (unit, unit_seconds) = time_unit_for(outage);
        let mut series = Vec::new();
        for (index, alternative) in self.comparison.alternatives.iter().enumerate() {
            let Some(impact) = failure.impacts[index] else { continue };
            let measured = alternative.findings.measured;
            let step = measured.length().as_secs_f64() / impact.backlog.len() as f64;
            let margin = (outage / 2.0).max(4.0 * step);
            let mut curve = Series {
                name: alternative.name.clone(),
                style: style_of(index),
                ..Series::default()
            };
            for (from, mean) in impact.backlog_over(measured) {
                let elapsed = from + step / 2.0 - impact.outage.from.as_secs_f64();
                if (-margin..outage + 1.5 * recovery + 2.0 * margin).contains(&elapsed) {
                    curve.points.push((elapsed / unit_seconds, [mean; 3]));
                }
            }
            series.push(curve);
        }
        let (mut range, mut peak) = ([0.0_f64; 2], 1.0_f64);
        for &(x, [mean, ..]) in series.iter().flat_map(|curve| &curve.points) {
            (range, peak) = ([range[0].min(x), range[1].max(x)], peak.max(mean));
        }
        let title = format!("Waiting faxes, in the failure of {}", self.comparison.label(failure));
        CurvePlot {
            size: self.size,
            alt_text: &title,
            axes: &Axes {
                across: format!("Time since the failure ({unit})"),
                values: &range,
                up: title.clone(),
            },
            y_axis: ValueAxis::new(&[[0.0, 0.0, peak]], false),
            formula: "",
            outage: Some([0.0, outage / unit_seconds]),
        }
        .draw_parts(&series)
    }
}

fn recovery_time(impact: &Impact) -> f64 {
    impact.recovery.map_or(f64::INFINITY, |recovery| recovery.value)
}
