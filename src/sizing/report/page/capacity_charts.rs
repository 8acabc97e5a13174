//! The charts of the capacity planning page: a target against the capacity, and the use over the day.

use maud::{Html, html};

use crate::base::words::capitalise;
use crate::record::sizing::TargetVerdict;
use crate::report::chart::axis::{linear_ticks, tick_labels};
use crate::report::chart::lines::{HEIGHT, Line, LineChart, Stroke};
use crate::report::chart::svg::{LegendEntry, render_legend};
use crate::report::figure::over_time::{TimeAxis, time_ticks};
use crate::report::format::value_with_unit;
use crate::sizing::report::capacity::details::describe_peak_hours;
use crate::sizing::report::capacity::{
    TargetLabels, capacity_scope, format_approx, situation_name,
};
use crate::sizing::results::capacity::{CapacityPlan, SituationResult, TargetResult};

/// The part of the width that stays free for the labels of the y axis.
const LABEL_MARGIN: f64 = 0.1;

/// Renders a chart of one metric against the number of lines or channels. The metric is that of the
/// baseline's limiting target, which is the target that rules out a smaller capacity. Other
/// situations with the same limiting target get a curve too.
pub(crate) fn target_chart(plan: &CapacityPlan) -> Html {
    chart_of_target(plan, &plan.situations[0])
}

/// Renders the chart of the first situation that misses a target which [`target_chart`] does not show.
pub(super) fn other_target_chart(plan: &CapacityPlan) -> Option<Html> {
    let shown = &limiting_target(&plan.situations[0]).target;
    let missed = plan.situations.iter().find(|situation| {
        situation.at_current_capacity.verdict == TargetVerdict::No
            && situation.curve.len() > 1
            && limiting_target(situation).target != *shown
    })?;
    Some(chart_of_target(plan, missed))
}

fn limiting_target(situation: &SituationResult) -> &TargetResult {
    &situation.at_current_capacity.targets[situation.limiting_target]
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

/// Like [`target_chart`], for the limiting target of the situation `first`.
fn chart_of_target(plan: &CapacityPlan, first: &SituationResult) -> Html {
    let target = &limiting_target(first).target;
    let labels = TargetLabels::new(target);
    let limit = labels.curve_value(target.limit);
    let mut situations: Vec<_> = plan.situations.iter().collect();
    situations.retain(|situation| {
        !situation.curve.is_empty() && limiting_target(situation).target == *target
    });
    situations.truncate(Stroke::CURVES.len());
    let scales = target_scales(plan, &situations, &labels, limit);
    // The unit "1" means dimensionless.
    let format = |value: f64| match target.unit {
        "1" if target.limit <= 1.0 => value_with_unit(100.0 * value, "%"),
        unit => value_with_unit(value, unit),
    };
    let mut ticks = linear_ticks(scales.x_range[0], scales.x_range[1], 8);
    ticks.retain(|tick| tick.fract() == 0.0);
    let mut chart = LineChart {
        x_ticks: ticks.iter().map(|&tick| scales.x(tick)).zip(tick_labels(&ticks)).collect(),
        y_ticks: scales.y_ticks(&format),
        x_title: capitalise(plan.resource) + &capacity_scope(plan),
        ..LineChart::default()
    };
    for (situation, stroke) in situations.into_iter().zip(Stroke::CURVES) {
        let mut points = Vec::new();
        for &(capacity, value) in &situation.curve {
            let point = scales.point(capacity.into(), labels.curve_value(value));
            points.push(point);
            if situation.needed.min_sufficient == Some(capacity) {
                chart.dots.push(point);
            }
        }
        chart.lines.push(Line { name: situation_name(plan, situation), stroke, points });
    }
    chart.lines.push(scales.horizontal_line(
        format!("limit: {}", format(limit)),
        Stroke::LIMIT,
        limit,
    ));
    let has_equal_parts =
        has_several_parts(plan) && plan.trunks.iter().all(|trunk| trunk.floor == 0);
    chart.lines.push(Line {
        name: format!("you have {}{}", plan.current, if has_equal_parts { " each" } else { "" }),
        stroke: Stroke::REFERENCE,
        points: [0.0, scales.y_max].map(|y| scales.point(plan.current.into(), y)).to_vec(),
    });
    let alt_text = format!("{} by number of {}", labels.curve_title, plan.resource);
    render(&labels.curve_title, &alt_text, &chart)
}

/// Zooms in on the region around the `limit`, even if that clips the highest values. The best point of
/// every curve stays visible.
fn target_scales(
    plan: &CapacityPlan,
    situations: &[&SituationResult],
    labels: &TargetLabels,
    limit: f64,
) -> Scales {
    let mut capacities = [plan.current; 2];
    let mut highest = 0.0_f64;
    let mut highest_minimum = 0.0_f64;
    for situation in situations {
        let mut minimum = f64::INFINITY;
        for &(capacity, value) in &situation.curve {
            capacities = [capacities[0].min(capacity), capacities[1].max(capacity)];
            highest = highest.max(labels.curve_value(value));
            minimum = minimum.min(labels.curve_value(value));
        }
        highest_minimum = highest_minimum.max(minimum);
    }
    let y_max = highest.min((limit * 10.0).max(highest_minimum * 2.0)).max(limit * 1.5);
    Scales {
        x_range: capacities.map(f64::from),
        y_max: if y_max > 0.0 { y_max } else { highest.max(0.01) },
    }
}

const fn has_several_parts(plan: &CapacityPlan) -> bool {
    plan.servers > 1 || plan.trunks.len() > 1
}

/// Renders the mean and peak number of lines or channels in use in each hour of the baseline.
/// Returns `None` if the period from the first to the last hour of use is shorter than three hours.
pub(crate) fn hourly_usage_chart(plan: &CapacityPlan) -> Option<Html> {
    const SECS_PER_HOUR: f64 = 3_600.0;
    let baseline = &plan.situations[0].at_current_capacity;
    let is_used = |[_, peak]: &[f64; 2]| *peak >= 0.05;
    let hours =
        baseline.in_use.iter().position(is_used)?..baseline.in_use.iter().rposition(is_used)? + 1;
    if hours.len() < 3 {
        return None;
    }
    let capacity = f64::from(plan.total_at(plan.current));
    let time_of = |hour: usize| plan.shown_day_start.as_secs_f64() + hour as f64 * SECS_PER_HOUR;
    let axis =
        TimeAxis { from: time_of(hours.start), until: time_of(hours.end), start: Some(plan.start) };
    let highest = baseline.peak_use();
    let scales = Scales { x_range: [axis.from, axis.until], y_max: capacity.max(highest[1]) };
    let mut chart = LineChart {
        x_ticks: time_ticks(axis, 8.0)
            .into_iter()
            .map(|(time, label)| (scales.x(time), label))
            .collect(),
        y_ticks: scales.y_ticks(&|value| value_with_unit(value, "1")),
        x_title: format!("{} in use in the baseline, by time of day", capitalise(plan.resource)),
        ..LineChart::default()
    };
    for (index, statistic) in ["mean", "peak"].into_iter().enumerate() {
        let mut points = Vec::new();
        for hour in hours.clone() {
            let in_use = baseline.in_use[hour][index];
            points.extend([hour, hour + 1].map(|edge| scales.point(time_of(edge), in_use)));
        }
        let name = format!("hourly {statistic}, up to {}", format_approx(highest[index]));
        chart.lines.push(Line { name, stroke: Stroke::CURVES[index], points });
    }
    let name =
        format!("you have {capacity}{}", if has_several_parts(plan) { " in all" } else { "" });
    chart.lines.push(scales.horizontal_line(name, Stroke::REFERENCE, capacity));
    let title = format!("{} in use over the day", capitalise(plan.resource));
    Some(render(&describe_peak_hours(plan).unwrap_or_else(|| title.clone()), &title, &chart))
}

fn render(heading: &str, alt_text: &str, chart: &LineChart) -> Html {
    let mut legend = chart.legend();
    if !chart.dots.is_empty() {
        legend.push(LegendEntry::centred(&html! { circle.f.work r="4.5" {} }, "needed"));
    }
    html! { figure {
        h2 { (heading) }
        (render_legend(&legend))
        svg.p height=(HEIGHT) role="img" { title { (alt_text) } (chart.body()) }
    } }
}
