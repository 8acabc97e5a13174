//! The figure of `faxsim plot`, with a panel for each metric of a study. It judges nothing.

use super::sweep::SweepCharts;
use super::{StudyCharts, row_values};
use crate::base::ordering::StableSort as _;
use crate::ranking::sweep_ranges::SweepRanges;
use crate::record::alternatives::{Alternative, Dimension};
use crate::report::chart::axis::{AxisLimits, ValueAxis};
use crate::report::figure::curve_plot::{CurvePanel, CurvePlot, XAxis};
use crate::report::figure::grid::{ColumnHeading, Grid};
use crate::report::figure::row_plot::{DotCells, Row};
use crate::report::metric_labels::{DisplayUnit, metric_heading};
use crate::report::model::PlottedValue;
use crate::report::study::measures::Measure;

/// The user's options for one axis.
#[derive(Clone, Debug, Default)]
pub(crate) struct AxisChoice {
    pub(crate) label: Option<String>,
    /// Those of a metric are in its base unit.
    pub(crate) limits: AxisLimits,
}

pub(crate) struct CustomFigure<'a> {
    pub(crate) charts: StudyCharts<'a>,
    pub(crate) x: &'a AxisChoice,
    /// One for each metric of the study.
    pub(crate) y: &'a [AxisChoice],
}

pub(crate) struct DrawnFigure {
    pub(crate) svg: String,
    /// In drawing units. It exceeds that of the size if the figure does not fit.
    pub(crate) height: i32,
    pub(crate) values: Vec<PlottedValue>,
    /// The number of means that the axes leave out.
    pub(crate) hidden: usize,
}

impl CustomFigure<'_> {
    /// Returns `None` if fewer than two values of the swept key are within the limits of its axis.
    pub(crate) fn draw(&self) -> Option<DrawnFigure> {
        match SweepRanges::of(self.charts.study) {
            Some(ranges) => self.draw_curves(&ranges),
            None => Some(self.draw_dots()),
        }
    }

    fn alt_text(&self) -> String {
        let titles: Vec<_> = (0..self.y.len()).map(|metric| self.title(metric)).collect();
        format!("{}: means with 95 % confidence intervals.", titles.join("; "))
    }

    fn title(&self, metric: usize) -> String {
        let label = self.y[metric].label.clone();
        let label = label.unwrap_or_else(|| metric_heading(self.charts.metric_name(metric)));
        match self.unit(metric).name {
            "" => label,
            unit => format!("{label} ({unit})"),
        }
    }

    fn unit(&self, metric: usize) -> DisplayUnit {
        self.charts.study.display_unit(metric)
    }

    fn axis(&self, metric: usize, points: &[[f64; 3]]) -> ValueAxis {
        ValueAxis::within(points, self.y[metric].limits.in_unit(self.unit(metric).size))
    }

    /// Explains the asterisks, if any mean has one.
    fn note(&self) -> String {
        let mut reasons = Vec::new();
        for reason in (0..self.y.len()).flat_map(|metric| self.charts.reasons_for_marks(metric)) {
            if !reasons.contains(&reason) {
                reasons.push(reason);
            }
        }
        if reasons.is_empty() { String::new() } else { format!("* {}", reasons.join(", or ")) }
    }

    fn draw_curves(&self, ranges: &SweepRanges<'_>) -> Option<DrawnFigure> {
        let sweep = SweepCharts { charts: &self.charts, ranges };
        let mut x_values = ranges.values.clone();
        x_values.retain(|&x| self.x.limits.admits(x));
        x_values.get(1)?;
        let mut panels = Vec::new();
        let mut values = Vec::new();
        let mut hidden = 0;
        for metric in 0..self.y.len() {
            let mut own: Vec<_> =
                ranges.panels.iter().map(|panel| sweep.panel(panel, metric, None)).collect();
            values.extend(
                sweep.values(&own, metric).into_iter().map(|value| self.of_metric(value, metric)),
            );
            for series in own.iter_mut().flat_map(|panel| &mut panel.series) {
                hidden += series.points.iter().filter(|(x, _)| !x_values.contains(x)).count();
                series.points.retain(|(x, _)| x_values.contains(x));
                series.exact.retain(|(x, _)| x_values.contains(x));
            }
            let series = own.iter().flat_map(|panel| &panel.series);
            let points: Vec<_> =
                series.flat_map(|series| &series.points).map(|&(_, point)| point).collect();
            let y_axis = self.axis(metric, &points);
            hidden += points.iter().filter(|[mean, ..]| !y_axis.contains(*mean)).count();
            for (row, panel) in own.into_iter().enumerate() {
                panels.push((row, CurvePanel { y_title: self.title(metric), y_axis, ..panel }));
            }
        }
        // Each condition has a row of panels.
        panels.stable_sort_by_key(|(row, _)| *row);
        let panels: Vec<_> = panels.into_iter().map(|(_, panel)| panel).collect();
        let title = self.x.label.clone().unwrap_or_else(|| sweep.x_title());
        let plot = CurvePlot {
            size: self.charts.size,
            alt_text: &self.alt_text(),
            x: XAxis::new(title, &x_values, self.x.limits),
            formula: (0..self.y.len())
                .map(|metric| sweep.formula(metric))
                .max()
                .unwrap_or_default(),
            target: None,
            has_legend: true,
            note: &self.note(),
        };
        Some(DrawnFigure { svg: plot.draw(&panels), height: plot.height(&panels), values, hidden })
    }

    fn draw_dots(&self) -> DrawnFigure {
        let study = self.charts.study;
        let members = self.members();
        let mut columns = Vec::new();
        let mut headings = Vec::new();
        let mut values = Vec::new();
        let mut hidden = 0;
        for metric in 0..self.y.len() {
            let unit = self.unit(metric);
            let mut rows = Vec::new();
            for (member, name, style) in &members {
                let at = member.at(metric);
                rows.push(Row {
                    name: name.clone(),
                    style: *style,
                    value: self.charts.point(at, unit),
                    exact: self.charts.exact(at, unit),
                    is_marked: self.charts.is_marked(at),
                    ..Row::default()
                });
            }
            let points: Vec<_> = rows.iter().filter_map(|row| row.value).collect();
            let axis = self.axis(metric, &points);
            hidden += points.iter().filter(|[mean, ..]| !axis.contains(*mean)).count();
            let own = row_values(&rows, unit, study.unit(Measure::mean(metric)));
            values.extend(own.into_iter().map(|value| self.of_metric(value, metric)));
            headings.push(ColumnHeading {
                name: axis.title(&self.title(metric)),
                detail: String::new(),
            });
            columns.push((axis, rows));
        }
        let names: Vec<_> = members.into_iter().map(|(_, name, _)| name).collect();
        let (svg, height) = Grid {
            size: self.charts.size,
            alt_text: &self.alt_text(),
            columns: &headings,
            row_names: &names,
            note: &self.note(),
            cells: &DotCells::new(columns, self.charts.size),
        }
        .draw_whole();
        DrawnFigure { svg, height, values, hidden }
    }

    /// Returns each distinct alternative in the order of the study, with its name and its style.
    fn members(&self) -> Vec<(Alternative, String, usize)> {
        let study = self.charts.study;
        let rankings = study.rankings(Dimension::Policy);
        let mut members = Vec::new();
        for group in rankings.iter().map(|ranking| &ranking.group) {
            let condition = study.describe_settings(&study.conditions_of(group.baseline.variation));
            for &member in &group.members {
                let name = match condition.as_str() {
                    "" => study.name(group, member),
                    _ if group.members.len() == 1 => condition.clone(),
                    _ => format!("{condition}, {}", study.name(group, member)),
                };
                members.push((member, name, self.charts.style(group, member)));
            }
        }
        members
    }

    /// Puts the name of `metric` before any condition of `value`.
    fn of_metric(&self, value: PlottedValue, metric: usize) -> PlottedValue {
        let name = self.charts.metric_name(metric);
        let group = if value.group.is_empty() {
            name.to_owned()
        } else {
            format!("{name}; {}", value.group)
        };
        PlottedValue { group, ..value }
    }
}
