//! The charts of a plan: a target against the number of lines or channels, and their use over the day.

use super::names;
use crate::base::words::capitalise;
use crate::report::chart::axis::{linear_ticks, tick_labels};
use crate::report::chart::lines::{HEIGHT, Line, LineChart, Stroke};
use crate::report::chart::svg::SvgChart;
use crate::report::figure::over_time::{TimeAxis, time_ticks};
use crate::report::format::value_with_unit;
use crate::report::model::{Number, PlottedValue, Unit};
use crate::sizing::report::targets::TargetLabels;
use crate::sizing::results::capacity::ServiceTarget;
use crate::sizing::results::plan::{Plan, ResourceFacts};

/// The part of the width that stays free for the labels of the y axis.
const LABEL_MARGIN: f64 = 0.1;

/// The value of a target's metric at several sizes.
pub(crate) struct Curve<'a> {
    pub(crate) name: String,
    pub(crate) points: &'a [(u32, f64)],
}

/// Maps the values of a chart to its positions. The y axis starts at zero.
struct Scales {
    x_range: [f64; 2],
    y_max: f64,
}

impl Scales {
    fn x(&self, value: f64) -> f64 {
        let [low, high] = self.x_range;
        LABEL_MARGIN + (0.98 - LABEL_MARGIN) * (value - low) / (high - low).max(1.0)
    }

    fn point(&self, x: f64, y: f64) -> [f64; 2] {
        [self.x(x), y / self.y_max]
    }

    fn horizontal_line(&self, name: String, stroke: Stroke, y: f64) -> Line {
        Line { name, stroke, points: self.x_range.map(|x| self.point(x, y)).to_vec() }
    }

    fn y_ticks(&self, format: &dyn Fn(f64) -> String) -> Vec<(f64, String)> {
        linear_ticks(0.0, self.y_max, 4)
            .into_iter()
            .map(|tick| (tick / self.y_max, format(tick)))
            .collect()
    }
}

/// Draws the `curves` of `target`, with a vertical line at the size that is `marked` with this label.
pub(crate) fn target_by_size(
    resource: &ResourceFacts,
    target: &ServiceTarget,
    curves: &[Curve<'_>],
    (label, marked): (&str, u32),
) -> SvgChart {
    let labels = TargetLabels::new(target);
    let limit = labels.curve_value(target.limit);
    let scales = target_scales(curves, marked, &labels, limit);
    let unit = Unit::of_metric(&target.metric, target.unit);
    let format = |value: f64| match target.unit {
        "1" if target.limit <= 1.0 => value_with_unit(100.0 * value, "%"),
        unit => value_with_unit(value, unit),
    };
    let mut ticks = linear_ticks(scales.x_range[0], scales.x_range[1], 8);
    ticks.retain(|tick| tick.fract() == 0.0);
    let mut chart = LineChart {
        x_ticks: ticks.iter().map(|&tick| scales.x(tick)).zip(tick_labels(&ticks)).collect(),
        y_ticks: scales.y_ticks(&format),
        x_title: capitalise(resource.noun) + &names::size_scope(resource),
        ..LineChart::default()
    };
    let mut values = Vec::new();
    for (curve, stroke) in curves.iter().zip(Stroke::CURVES) {
        let mut points = Vec::new();
        for &(size, value) in curve.points {
            let x = f64::from(size);
            let y = labels.curve_value(value);
            points.push(scales.point(x, y));
            values.push(PlottedValue::new("", &curve.name, y, unit).at(x));
        }
        chart.lines.push(Line { name: curve.name.clone(), stroke, points });
    }
    chart.lines.push(scales.horizontal_line(
        format!("limit: {}", format(limit)),
        Stroke::LIMIT,
        limit,
    ));
    let points = [0.0, scales.y_max].map(|y| scales.point(marked.into(), y)).to_vec();
    chart.lines.push(Line {
        name: format!("{label}: {marked}"),
        stroke: Stroke::REFERENCE,
        points,
    });
    let alt_text = format!("{} by number of {}", labels.curve_title, resource.noun);
    to_svg(&chart, labels.curve_title, alt_text, values)
}

/// Zooms in on the region around the `limit`, even if that clips the highest values. The best point of
/// every curve stays visible.
fn target_scales(curves: &[Curve<'_>], marked: u32, labels: &TargetLabels, limit: f64) -> Scales {
    let mut sizes = [marked; 2];
    let mut highest = 0.0_f64;
    let mut highest_minimum = 0.0_f64;
    for curve in curves {
        let mut minimum = f64::INFINITY;
        for &(size, value) in curve.points {
            sizes = [sizes[0].min(size), sizes[1].max(size)];
            highest = highest.max(labels.curve_value(value));
            minimum = minimum.min(labels.curve_value(value));
        }
        highest_minimum = highest_minimum.max(minimum);
    }
    let y_max = highest.min((limit * 10.0).max(highest_minimum * 2.0)).max(limit * 1.5);
    Scales {
        x_range: sizes.map(f64::from),
        y_max: if y_max > 0.0 { y_max } else { highest.max(0.01) },
    }
}

/// Draws the mean and peak number of lines or channels in use in each hour of the first row, for the design that the
/// plan shows. Returns `None` if they are used for less than three hours.
pub(crate) fn use_by_hour(plan: &Plan) -> Option<SvgChart> {
    const SECS_PER_HOUR: f64 = 3_600.0;
    let (resource, assessment) = plan.resource.as_ref().zip(plan.rows[0].latest())?;
    let is_used = |[_, peak]: &[f64; 2]| *peak >= 0.05;
    let hours = assessment.in_use.iter().position(is_used)?
        ..assessment.in_use.iter().rposition(is_used)? + 1;
    if hours.len() < 3 {
        return None;
    }
    let total = f64::from(
        plan.design
            .as_ref()
            .and_then(|shown| shown.size)
            .map_or(resource.total, |[_, total]| total),
    );
    let time_of =
        |hour: usize| plan.site.shown_day_start.as_secs_f64() + hour as f64 * SECS_PER_HOUR;
    let axis = TimeAxis {
        from: time_of(hours.start),
        until: time_of(hours.end),
        start: Some(plan.site.start),
    };
    let highest = assessment.peak_use();
    let scales = Scales { x_range: [axis.from, axis.until], y_max: total.max(highest[1]) };
    let mut chart = LineChart {
        x_ticks: time_ticks(axis, 8.0)
            .into_iter()
            .map(|(time, label)| (scales.x(time), label))
            .collect(),
        y_ticks: scales.y_ticks(&|value| value_with_unit(value, "1")),
        x_title: "Time of day".to_owned(),
        ..LineChart::default()
    };
    let mut values = Vec::new();
    for (index, statistic) in ["mean", "peak"].into_iter().enumerate() {
        let mut points = Vec::new();
        for hour in hours.clone() {
            let in_use = assessment.in_use[hour][index];
            points.extend([hour, hour + 1].map(|edge| scales.point(time_of(edge), in_use)));
            values.push(PlottedValue::new("", statistic, in_use, Unit::Count).at(time_of(hour)));
        }
        let name = format!("hourly {statistic}, up to {}", Number::count(highest[index]));
        chart.lines.push(Line { name, stroke: Stroke::CURVES[index], points });
    }
    chart.lines.push(scales.horizontal_line(format!("{total} in all"), Stroke::REFERENCE, total));
    let title =
        format!("{} in use {}", capitalise(resource.noun), names::scope(plan, &plan.rows[..1]));
    Some(to_svg(&chart, title.clone(), title, values))
}

fn to_svg(
    chart: &LineChart,
    title: String,
    alt_text: String,
    values: Vec<PlottedValue>,
) -> SvgChart {
    SvgChart {
        title,
        alt_text,
        legend: chart.legend(),
        width: None,
        height: HEIGHT,
        body: chart.body(),
        values,
    }
}
