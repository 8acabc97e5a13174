//! The charts of a sweep: a metric's means against the varied key, and the ranges of its verdict.

use super::{MAX_SHOWN, Plot, StudyCharts, plotted, with_bounds};
use crate::ranking::sweep_ranges::{Attainment, Curve, Lead, Panel, SweepRanges};
use crate::ranking::{Aspect, StudyCriterion};
use crate::record::alternatives::{Alternative, Dimension, Setting};
use crate::report::chart::axis::{AxisLimits, ValueAxis};
use crate::report::chart::policy_styles::variant_of;
use crate::report::figure::curve_frame::Series;
use crate::report::figure::curve_plot::{CurvePanel, CurvePlot, XAxis};
use crate::report::figure::strips::{Shading, Strip, StripRange};
use crate::report::file_names::RANKING_CHART;
use crate::report::metric_labels::metric_heading;
use crate::report::model::{MISS_MARK, PlottedValue};
use crate::report::study::measures::Measure;
use crate::report::study::names::name_or_count;

/// Draws the charts of one sweep.
pub(super) struct SweepCharts<'a> {
    pub(super) charts: &'a StudyCharts<'a>,
    pub(super) ranges: &'a SweepRanges<'a>,
}

impl SweepCharts<'_> {
    fn curve_name(&self, curve: &Curve) -> String {
        let study = self.charts.study;
        match &self.ranges.sweep.other_settings[curve.sample.variation][..] {
            settings
                if self.ranges.dimension == Dimension::Variation
                    && !settings.iter().all(Setting::is_clear_without_key) =>
            {
                study.describe_settings(settings)
            }
            _ => study.curve_name(self.ranges, curve),
        }
    }

    /// Returns the points of `panels`, which show `metric`.
    pub(super) fn values(&self, panels: &[CurvePanel], metric: usize) -> Vec<PlottedValue> {
        let display = self.charts.study.display_unit(metric);
        let unit = self.charts.study.unit(Measure::mean(metric));
        let mut values = Vec::new();
        for CurvePanel { title, series, .. } in panels {
            for Series { name, points, exact, marked, .. } in series {
                for &(x, point) in points {
                    let value = plotted(title, name, point, display, unit).at(x);
                    values.push(PlottedValue { is_marked: marked.contains(&x), ..value });
                }
                let series = format!("{name}, exact");
                values.extend(exact.iter().map(|&(x, value)| {
                    PlottedValue::new(title, &series, value * display.size, unit).at(x)
                }));
            }
        }
        values
    }

    /// Returns the parts and the values.
    pub(super) fn means(&self, metric: usize, alt_text: &str) -> (Vec<String>, Vec<PlottedValue>) {
        let mut panels = Vec::new();
        for panel in self.ranges.panels.iter().take(MAX_SHOWN) {
            panels.push(self.panel(panel, metric, None));
        }
        (self.plot(metric, alt_text).draw_parts(&panels), self.values(&panels, metric))
    }

    /// Returns the chart of the value that was judged, below the strips. There is none without any strip.
    pub(super) fn verdict(&self) -> Option<Plot> {
        let study = self.charts.study;
        let metric = self.ranges.main_metric()?;
        let target = self
            .ranges
            .main_criterion()
            .filter(|criterion| matches!(criterion.aspect, Aspect::Target(_)));
        let mut panels = Vec::new();
        for panel in self.ranges.asked_panels().iter().take(MAX_SHOWN) {
            panels.push(CurvePanel {
                strips: self.strips(panel),
                ..self.panel(panel, metric, target)
            });
        }
        panels.iter().find(|panel| !panel.strips.is_empty())?;
        let unit = study.display_unit(metric);
        let limit = target.and_then(|target| {
            Some((target.limit()? / unit.size, study.format_limit(Measure::of(target))?))
        });
        let series = panels.iter().flat_map(|panel| &panel.series);
        let mut points: Vec<_> =
            series.flat_map(|series| &series.points).map(|&(_, point)| point).collect();
        points.extend(limit.iter().map(|&(value, _)| [value; 3]));

        let title = metric_heading(self.charts.metric_name(metric));
        let alt_text = format!("{title}, with the best alternative and the targets in each range.");
        for panel in &mut panels {
            panel.y_axis = ValueAxis::new(&points, true);
        }
        // The labels have their units.
        let x_title = study.key_title(&self.ranges.sweep.axis.path, "");
        let plot = CurvePlot {
            x: XAxis::new(x_title, &self.ranges.values, AxisLimits::default())
                .with_labels(&self.ranges.labels),
            target: limit.map(|(value, text)| (value, format!("target {text}"))),
            ..self.plot(metric, &alt_text)
        };
        let has_peak_hour = target.is_some_and(|target| self.ranges.has_peak_hours(target));
        Some(Plot {
            name: RANKING_CHART.to_owned(),
            parts: plot.draw_parts(&panels),
            title: if has_peak_hour { title + ", in the worst hour" } else { title },
            caption: self.charts.means_caption(metric),
            values: self.values(&panels, metric),
        })
    }

    pub(super) fn x_title(&self) -> String {
        let axis = &self.ranges.sweep.axis;
        self.charts.study.key_title(&axis.path, axis.unit.trim())
    }

    /// Returns the source of the exact values of `metric`, if it has any.
    pub(super) fn formula(&self, metric: usize) -> &str {
        self.charts.study.table.plan.metrics[metric]
            .exact
            .as_ref()
            .map_or("", |exact| &exact.formula)
    }

    fn plot<'p>(&'p self, metric: usize, alt_text: &'p str) -> CurvePlot<'p> {
        CurvePlot {
            size: self.charts.size,
            alt_text,
            x: XAxis::new(self.x_title(), &self.ranges.values, AxisLimits::default()),
            formula: self.formula(metric),
            target: None,
            has_legend: false,
            note: "",
        }
    }

    /// Returns the style of the curve at `index`.
    fn style(&self, index: usize) -> usize {
        if self.ranges.dimension == Dimension::Variation {
            return index;
        }
        let curves = &self.ranges.panels[0].curves;
        let sample = curves[index].sample;
        let position =
            curves[..index].iter().filter(|curve| curve.sample.policy == sample.policy).count();
        variant_of(self.charts.style_of_policy(sample), position)
    }

    fn shown_curves<'p>(&self, panel: &'p Panel) -> &'p [Curve] {
        match self.ranges.dimension {
            Dimension::Policy => &panel.curves,
            Dimension::Variation => &panel.curves[..panel.curves.len().min(MAX_SHOWN)],
        }
    }

    /// Returns the curves of `metric`. With a `target`, they are of the values by which that is judged.
    pub(super) fn panel(
        &self,
        panel: &Panel,
        metric: usize,
        target: Option<StudyCriterion>,
    ) -> CurvePanel {
        let mut series = Vec::new();
        for (index, curve) in self.shown_curves(panel).iter().enumerate() {
            let mut own = Series {
                name: self.curve_name(curve),
                style: self.style(index),
                is_flat: curve.is_flat,
                ..Series::default()
            };
            for (&x, member) in self.ranges.values.iter().zip(&curve.members) {
                if let Some(member) = *member {
                    self.add_point(&mut own, x, member, metric, target);
                }
            }
            series.push(own);
        }
        let study = self.charts.study;
        CurvePanel {
            title: match self.ranges.dimension {
                Dimension::Policy => study.describe_settings(&panel.settings),
                Dimension::Variation => study.panel_title(self.ranges, panel),
            },
            y_title: self.charts.means_title(metric),
            y_axis: self.charts.value_axis(metric),
            series,
            strips: Vec::new(),
        }
    }

    fn add_point(
        &self,
        series: &mut Series,
        x: f64,
        member: Alternative,
        metric: usize,
        target: Option<StudyCriterion>,
    ) {
        let study = self.charts.study;
        let unit = study.display_unit(metric);
        let at = member.at(metric);
        series.marked.extend(self.charts.is_marked(at).then_some(x));
        if let Some(value) = target.and_then(|target| study.judged_value(member, target)) {
            let bounds = with_bounds(value.mean.value, value.mean.interval, unit);
            series.points.push((x, bounds.map(|bound| bound.max(0.0))));
            series.last_value = study.format_value(member, Measure::of(value.criterion));
        } else {
            series.points.extend(self.charts.point(at, unit).map(|point| (x, point)));
            series.exact.extend(self.charts.exact(at, unit).map(|value| (x, value)));
            series.last_value = study.format_value(member, Measure::mean(metric));
        }
    }

    /// Returns the strip of the leaders, and those of the targets. Curves that agree everywhere share one.
    fn strips(&self, panel: &Panel) -> Vec<Strip> {
        let mut of_targets = Vec::new();
        for curve in self.shown_curves(panel).iter().filter(|curve| !curve.is_reference) {
            let attainments = self.ranges.attainments(curve);
            if attainments.iter().any(Option::is_some) {
                let ranges = merge_ranges(
                    attainments.into_iter().map(|own| Some(self.attainment_look(own?))),
                );
                of_targets.push(Strip { name: self.curve_name(curve), ranges });
            }
        }
        let is_alone = self.ranges.asked_panels().len() == 1;
        if is_alone
            && of_targets.len() > 2
            && of_targets.iter().all(|strip| strip.ranges == of_targets[0].ranges)
        {
            of_targets.truncate(1);
            "all".clone_into(&mut of_targets[0].name);
        }
        let mut strips = Vec::new();
        if self.ranges.panels.iter().flat_map(|panel| &panel.leads).any(Option::is_some) {
            let looks =
                panel.leads.iter().map(|lead| lead.as_ref().map(|lead| self.lead_look(lead)));
            strips.push(Strip { name: "best".to_owned(), ranges: merge_ranges(looks) });
        }
        strips.extend(of_targets);
        strips
    }

    fn lead_look(&self, lead: &Lead) -> (Shading, Vec<String>) {
        let curves = &self.ranges.panels[0].curves;
        let names = name_or_count(&Vec::from_iter(
            lead.curves.iter().map(|&index| self.curve_name(&curves[index])),
        ));
        // A reason splits a range, and the parts would be too narrow even for the name.
        let has_room = !self.charts.size.is_narrow() && self.ranges.asked_panels().len() == 1;
        let texts = match (&lead.curves[..], lead.reason) {
            ([], _) if lead.is_undecided => vec!["undecided".to_owned(), "?".to_owned()],
            ([], _) => vec!["no clear difference".to_owned(), "level".to_owned(), "=".to_owned()],
            _ if lead.is_undecided => {
                vec![format!("undecided between {names}"), format!("{names}?")]
            }
            ([_], Some(reason)) if has_room => {
                vec![format!("{names} {}", self.charts.study.describe_advantage(reason)), names]
            }
            _ => vec![names],
        };
        (Shading::Leaders(lead.curves.iter().map(|&curve| self.style(curve)).collect()), texts)
    }

    fn attainment_look(&self, attainment: Attainment) -> (Shading, Vec<String>) {
        let has_one_target = self.charts.study.table.limits.len() == 1;
        let (shading, mark, long, short) = match attainment {
            Attainment { is_borderline: true, .. } => {
                (Shading::Borderline, "?", "borderline", "close")
            }
            Attainment { is_met: true, .. } if has_one_target => {
                (Shading::Met, "✓", "meets the target", "met")
            }
            Attainment { is_met: true, .. } => (Shading::Met, "✓", "meets the targets", "met"),
            _ if has_one_target => (Shading::Missed, MISS_MARK, "misses the target", "missed"),
            _ => (Shading::Missed, MISS_MARK, "misses a target", "missed"),
        };
        (shading, vec![format!("{mark} {long}"), format!("{mark} {short}"), mark.to_owned()])
    }
}

/// Merges the neighbours that have the same shading and texts.
fn merge_ranges(looks: impl Iterator<Item = Option<(Shading, Vec<String>)>>) -> Vec<StripRange> {
    let mut ranges: Vec<StripRange> = Vec::new();
    for (position, look) in looks.enumerate() {
        let Some((shading, texts)) = look else { continue };
        match ranges.last_mut() {
            Some(last)
                if last.positions.end() + 1 == position
                    && last.shading == shading
                    && last.texts == texts =>
            {
                last.positions = *last.positions.start()..=position;
            }
            _ => ranges.push(StripRange { positions: position..=position, shading, texts }),
        }
    }
    ranges
}
