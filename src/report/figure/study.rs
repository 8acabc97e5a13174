//! The charts of a study: means, paired differences, single runs and load balance. The page and the
//! files show the same charts in different sizes.

use super::curves::{Axes, CurvePlot, Series};
use super::intervals::{Row, RowPlot, linear_axis};
use super::{Figure, Size};
use crate::ordering::StableSort as _;
use crate::record::alternatives::{Alternative, Dimension, Group, LOAD_KEY, Sweep};
use crate::record::conclusion::{FindingIndex, IDEAL_POLICY};
use crate::record::load_balance::AlternativeLoad;
use crate::record::metrics::{MAX_LEFT_OUT, MetricSpec, population_suffix};
use crate::record::ranking::{RankedStudy, Ranking};
use crate::record::service::is_unrecovered;
use crate::report::chart::axis::ValueAxis;
use crate::report::chart::series::REFERENCE_STYLE;
use crate::report::conclusion::{decisive_gap, without_file_key};
use crate::report::failover::tables::number;
use crate::report::file_names::{
    DIFFERENCES_FILE, LOAD_FILE, PART_SUFFIX, RUNS_FILE, SUMMARY_FILE, chart_name,
};
use crate::report::format::{capitalise, per_run_note, short_percentage};
use crate::report::metric_labels::{DisplayUnit, direction_hint, metric_heading};
use crate::report::page::load_balance;
use crate::statistics::interval::Interval;

/// The most conditions, and the most alternatives in each, that a chart shows.
pub(in crate::report) const MAX_SHOWN: usize = 12;

/// A chart, as one SVG document for each part.
pub(crate) struct Chart {
    pub(in crate::report) name: String,
    pub(in crate::report) title: String,
    pub(in crate::report) caption: &'static str,
    pub(in crate::report) data_file: &'static str,
    pub(in crate::report) parts: Vec<String>,
}

impl Chart {
    pub(crate) fn into_figures(self) -> impl Iterator<Item = Figure> {
        let Self { name, title, caption, data_file, parts } = self;
        (1..).zip(parts).map(move |(number, svg)| Figure {
            name: if number == 1 { name.clone() } else { format!("{name}{PART_SUFFIX}{number}") },
            title: title.clone(),
            reading: caption,
            svg,
            values: data_file,
        })
    }
}

/// Returns the alternatives to show, in the study's order: the baseline, the best and the worst.
pub(crate) fn shown_members(study: &RankedStudy<'_>, ranking: &Ranking) -> Vec<Alternative> {
    let mut members = ranking.order(study.table);
    if members.len() > MAX_SHOWN && ranking.group.dimension == Dimension::Variation {
        members.retain(|member| *member != ranking.group.baseline);
        members.drain(MAX_SHOWN / 2..members.len() + 1 - MAX_SHOWN / 2);
        members.push(ranking.group.baseline);
    }
    members.stable_sort();
    members
}

/// The data that charts take from a study's journal.
#[derive(Default)]
pub(crate) struct RunDetails {
    /// Some alternatives, each with the values of all metrics in each of its runs.
    pub(crate) runs: Vec<(Alternative, Vec<Vec<Option<f64>>>)>,
    pub(crate) loads: Vec<AlternativeLoad>,
}

pub(crate) struct StudyCharts<'a> {
    pub(crate) study: &'a RankedStudy<'a>,
    pub(crate) details: &'a RunDetails,
    pub(crate) size: Size,
}

impl StudyCharts<'_> {
    pub(crate) fn figures(&self) -> Vec<Figure> {
        let mut charts = Vec::new();
        for metric in self.varying_metrics() {
            charts.push(self.means(metric));
            charts.extend(self.differences(metric));
        }
        charts.into_iter().chain(self.of_runs()).flat_map(Chart::into_figures).collect()
    }

    pub(in crate::report) fn varying_metrics(&self) -> Vec<usize> {
        let table = self.study.table;
        (0..table.plan.metrics.len()).filter(|&metric| table.varies(metric)).collect()
    }

    /// Returns whether a later metric of the same kind has the same means, as the measures of load balance
    /// have with servers of one size, and the delivery times at a site that only sends.
    pub(in crate::report) fn is_repeated(&self, metric: usize) -> bool {
        let table = self.study.table;
        let is_replaceable = table.is_load_balance(metric) || table.is_superseded(metric);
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

    /// Returns the style that `member` has in all charts. The baseline has the first.
    fn style(&self, group: &Group, member: Alternative) -> usize {
        let plan = self.study.table.plan;
        let is_ideal = |other: &Alternative| {
            group.dimension == Dimension::Policy && plan.rules[other.policy] == IDEAL_POLICY
        };
        let others =
            group.members.iter().filter(|other| **other != group.baseline && !is_ideal(other));
        let position =
            std::iter::once(&group.baseline).chain(others).position(|other| *other == member);
        position.map_or(REFERENCE_STYLE, |position| position % REFERENCE_STYLE)
    }

    fn row(&self, group: &Group, member: Alternative) -> Row {
        Row {
            heading: capitalise(self.study.condition(group).trim_start()),
            name: self.study.name(group, member),
            style: self.style(group, member),
            ..Row::default()
        }
    }

    /// Returns the rankings to show, which include the main one.
    fn shown_rankings(&self, dimension: Dimension) -> Vec<&Ranking> {
        let main = self.study.main(dimension);
        let mut shown: Vec<_> = self.study.rankings(dimension).iter().take(MAX_SHOWN).collect();
        if shown.iter().all(|ranking| ranking.group.baseline != main.group.baseline) {
            shown[MAX_SHOWN - 1] = main;
        }
        shown
    }

    fn point(&self, at: FindingIndex, unit: DisplayUnit) -> Option<[f64; 3]> {
        let mean = self.study.table.get(at).mean?;
        let is_known =
            self.study.table.plan.metrics[at[2]].unit != "s" || !is_unrecovered(mean.value);
        is_known.then(|| with_bounds(mean.value, mean.interval, unit).map(|value| value.max(0.0)))
    }

    fn exact(&self, [variation, _, metric]: FindingIndex, unit: DisplayUnit) -> Option<f64> {
        Some(self.study.table.plan.metrics[metric].exact.as_ref()?.values[variation]? / unit.size)
    }

    /// Returns an axis for all means of `metric`, which the same metric of other servers shares.
    fn value_axis(&self, metric: usize, unit: DisplayUnit) -> ValueAxis {
        let template = |metric| Some(MetricSpec::find(self.metric_name(metric))?.metric.name);
        let shared = template(metric).filter(|name| name.starts_with("SERVER."));
        let mut points = Vec::new();
        for other in 0..self.study.table.plan.metrics.len() {
            if other == metric || shared.is_some() && template(other) == shared {
                for finding in self.study.table.for_metric(other) {
                    points.extend(self.point(finding.at, unit));
                    points.extend(self.exact(finding.at, unit).map(|value| [value; 3]));
                }
            }
        }
        ValueAxis::new(&points, true)
    }

    pub(in crate::report) fn means(&self, metric: usize) -> Chart {
        let (name, unit) = (self.metric_name(metric), self.study.display_unit(metric));
        let (alt_text, axis) = (
            &format!("{}: means of each alternative.", metric_heading(name)),
            self.value_axis(metric, unit),
        );
        let spec = &self.study.table.plan.metrics[metric];
        let mut title = self.axis_title(metric, unit);
        if self.study.table.partial.iter().any(|([.., partial], _)| *partial == metric) {
            title =
                format!("{title}; * leaves out over {} of faxes", short_percentage(MAX_LEFT_OUT));
        }
        let mut parts = Vec::new();
        if let Some(sweep) = &self.study.x_axis {
            let mut values = sweep.axis.values.clone();
            values.stable_sort_by(f64::total_cmp);
            values.dedup();
            let formula = spec.exact.as_ref().map_or("", |exact| &exact.formula);
            for (panel, series) in self.panels(sweep, metric, unit) {
                let up = if panel.is_empty() { title.clone() } else { format!("{panel}: {title}") };
                let titles = &Axes { across: x_title(sweep), values: &values, up };
                parts.extend(
                    CurvePlot {
                        size: self.size,
                        alt_text,
                        axes: titles,
                        y_axis: axis,
                        formula,
                        outage: None,
                    }
                    .draw_parts(&series),
                );
            }
        } else {
            let mut rows = Vec::new();
            for ranking in self.shown_rankings(self.study.series()) {
                for member in shown_members(self.study, ranking) {
                    let at = member.at(metric);
                    rows.push(Row {
                        value: self.point(at, unit),
                        exact: self.exact(at, unit),
                        is_partial: self.study.table.left_out(at).is_some(),
                        ..self.row(&ranking.group, member)
                    });
                }
            }
            parts = RowPlot {
                size: self.size,
                alt_text,
                x_title: &title,
                axis,
                has_zero_line: false,
                rows: &rows,
            }
            .draw_parts();
        }
        Chart {
            name: chart_name(metric, name, "means"),
            title: [
                &metric_heading(name),
                population_suffix(name),
                per_run_note(name),
                direction_hint(spec.better),
            ]
            .concat(),
            caption: "Markers are means, with individual 95\u{a0}% confidence intervals. A paired difference can be \
                significant even where intervals overlap. Crosses, if any, mark exact values from theory.",
            data_file: SUMMARY_FILE,
            parts,
        }
    }

    /// Returns the panels with their curves. The curves are what the user asks about: the policies, or
    /// the values of the other varied keys.
    fn panels(
        &self,
        sweep: &Sweep,
        metric: usize,
        unit: DisplayUnit,
    ) -> Vec<(String, Vec<Series>)> {
        let (mut remainders, mut panels) = (Vec::new(), Vec::new());
        for remainder in &sweep.remainders {
            if remainders.len() < MAX_SHOWN && !remainders.contains(&remainder) {
                remainders.push(remainder);
            }
        }
        let policies = &self.study.rankings(Dimension::Policy)[0].group;
        for remainder in remainders {
            let mut variations: Vec<_> = (0..sweep.remainders.len())
                .filter(|&variation| sweep.remainders[variation] == *remainder)
                .collect();
            variations.stable_sort_by(|&first, &second| {
                sweep.axis.values[first].total_cmp(&sweep.axis.values[second])
            });
            let mut curves = Vec::new();
            for &member in &policies.members {
                let mut curve = Series {
                    name: self.study.policy_name(member),
                    style: self.style(policies, member),
                    ..Series::default()
                };
                for &variation in &variations {
                    let (x, at) =
                        (sweep.axis.values[variation], [variation, member.policy, metric]);
                    curve.points.extend(self.point(at, unit).map(|point| (x, point)));
                    curve.partial.extend(self.study.table.left_out(at).and(Some(x)));
                    curve.exact.extend(self.exact(at, unit).map(|value| (x, value)));
                }
                curves.push(curve);
            }
            panels.push((without_file_key(remainder).to_owned(), curves));
        }
        let compares_policies =
            policies.members.len() > 1 && self.study.subject == Dimension::Policy;
        if compares_policies || !sweep.has_other_keys() {
            return panels;
        }
        let mut panels = panel_for_each_policy(panels);
        let main =
            policies.members.iter().position(|member| member.policy == self.study.main_policy);
        panels[..=main.unwrap_or(0)].rotate_right(1);
        panels
    }

    /// Returns the differences between policies, and those between variations if they are the subject.
    pub(in crate::report) fn differences(&self, metric: usize) -> Vec<Chart> {
        let (study, name, mut charts) = (self.study, self.metric_name(metric), Vec::new());
        let unit = study.display_unit(metric).for_differences();
        let mut kinds = Vec::from_iter((study.table.plan.rules.len() > 1).then_some((
            Dimension::Policy,
            "differences",
            SUMMARY_FILE,
        )));
        if study.subject == Dimension::Variation && !self.details.runs.is_empty() {
            kinds.push((Dimension::Variation, "variation-differences", DIFFERENCES_FILE));
        }
        for (dimension, kind, data_file) in kinds {
            let (main, mut rows) = (&study.main(dimension).group, Vec::new());
            let baseline = study.name(main, main.baseline);
            for ranking @ Ranking { group, from_baseline, .. } in self.shown_rankings(dimension) {
                let own_baseline = study.name(group, group.baseline);
                for member in shown_members(study, ranking)
                    .into_iter()
                    .filter(|member| *member != group.baseline)
                {
                    let mut row = self.row(group, member);
                    if own_baseline != baseline {
                        row.heading = format!("{}, from {own_baseline}", row.heading);
                    }
                    if let Some(gap) = from_baseline.get(&(member, metric)) {
                        row.value =
                            Some(with_bounds(gap.difference.value, gap.difference.interval, unit));
                        row.is_hollow = !gap.is_significant();
                        row.annotation
                            .extend((!self.size.is_narrow()).then(|| RankedStudy::verdict(gap)));
                    }
                    rows.push(row);
                }
            }
            let title = format!("{}: difference from {baseline}", metric_heading(name));
            let x_title = &format!("{}, difference from {baseline}", self.axis_title(metric, unit));
            let parts = RowPlot {
                size: self.size,
                alt_text: &title,
                x_title,
                axis: linear_axis(&rows, true),
                has_zero_line: true,
                rows: &rows,
            }
            .draw_parts();
            let caption = "Dots are paired differences, with joint 95\u{a0}% confidence intervals. A filled dot is significant.";
            charts.push(Chart {
                name: chart_name(metric, name, kind),
                title,
                caption,
                data_file,
                parts,
            });
        }
        charts
    }

    /// Returns the load balance, and the single runs of the deciding metrics and of the delivery time.
    pub(in crate::report) fn of_runs(&self) -> Vec<Chart> {
        let study = self.study;
        let delivery_time = study
            .table
            .plan
            .metrics
            .iter()
            .position(|metric| metric.name.ends_with("delivery_time.p95"));
        let deciding = decisive_gap(study.main(study.series())).map(|gap| gap.metric);
        let mut metrics: Vec<_> = [study.conclusion.winning_metric(), deciding, delivery_time]
            .into_iter()
            .flatten()
            .collect();
        metrics.stable_sort();
        metrics.dedup();
        self.load_balance()
            .into_iter()
            .chain(metrics.into_iter().filter_map(|metric| self.single_runs(metric)))
            .collect()
    }

    fn single_runs(&self, metric: usize) -> Option<Chart> {
        let (name, unit) = (self.metric_name(metric), self.study.display_unit(metric));
        let (group, mut rows) = (&self.study.main(self.study.series()).group, Vec::new());
        for (member, runs) in &self.details.runs {
            let runs = runs.iter().filter_map(|run| Some(run[metric]? / unit.size)).collect();
            rows.push(Row { runs, ..self.row(group, *member) });
        }
        rows.iter().find(|row| row.runs.len() > 1)?;
        let points: Vec<_> =
            rows.iter().flat_map(|row| &row.runs).map(|&value| [value; 3]).collect();
        let (title, x_title) =
            (format!("{}: individual runs", metric_heading(name)), &self.axis_title(metric, unit));
        let parts = RowPlot {
            size: self.size,
            alt_text: &title,
            x_title,
            axis: ValueAxis::new(&points, true),
            has_zero_line: false,
            rows: &rows,
        }
        .draw_parts();
        Some(Chart {
            name: chart_name(metric, name, "runs"),
            title,
            caption: "Each mark is one run.",
            data_file: RUNS_FILE,
            parts,
        })
    }

    fn load_balance(&self) -> Option<Chart> {
        let (mut rows, mut title) = (Vec::new(), None);
        for AlternativeLoad { alternative, servers } in &self.details.loads {
            let group = &self.study.rankings(Dimension::Policy)[alternative.variation].group;
            title = Some(load_balance::title(servers));
            rows.extend(load_balance::shown(servers).into_iter().map(|server| Row {
                heading: self.study.policy_name(*alternative) + &self.study.condition(group),
                name: server.name.clone(),
                style: self.style(group, *alternative),
                value: Some([100.0 * server.line_utilisation; 3]),
                annotation: format!("{} faxes", number(server.faxes)),
                ..Row::default()
            }));
        }
        let parts = RowPlot {
            size: self.size,
            alt_text: load_balance::ALT_TEXT,
            x_title: "Line utilisation (%)",
            axis: linear_axis(&rows, true),
            has_zero_line: false,
            rows: &rows,
        }
        .draw_parts();
        Some(Chart {
            name: load_balance::NAME.to_owned(),
            title: title?,
            caption: "Means of all runs.",
            data_file: LOAD_FILE,
            parts,
        })
    }
}

/// Returns `[value, low, high]` in this `unit`. Without an `interval`, all three are equal.
fn with_bounds(value: f64, interval: Option<Interval>, unit: DisplayUnit) -> [f64; 3] {
    let Interval { low, high } = interval.unwrap_or(Interval { low: value, high: value });
    [value, low, high].map(|bound| bound / unit.size)
}

fn x_title(Sweep { axis, .. }: &Sweep) -> String {
    match axis.unit.trim() {
        "" if axis.path == LOAD_KEY => "Load (1 = the scenario\u{2019}s traffic)".to_owned(),
        "" => axis.path.clone(),
        unit => format!("{} in {unit}", axis.path),
    }
}

/// Turns panels that have a curve for each policy into the curves of one panel for each policy.
fn panel_for_each_policy(panels: Vec<(String, Vec<Series>)>) -> Vec<(String, Vec<Series>)> {
    let mut by_policy = match &panels[0].1[..] {
        [_] => vec![(String::new(), Vec::new())],
        curves => curves.iter().map(|curve| (curve.name.clone(), Vec::new())).collect(),
    };
    for (index, (setting, curves)) in panels.into_iter().enumerate() {
        // A routing method needs no key to be understood.
        let method = setting.split_once(".routing=").filter(|_| !setting.contains(", "));
        let name = method.map_or(setting.as_str(), |(_, method)| method);
        for ((_, panel), curve) in by_policy.iter_mut().zip(curves) {
            panel.push(Series { name: name.to_owned(), style: index % REFERENCE_STYLE, ..curve });
        }
    }
    by_policy
}
