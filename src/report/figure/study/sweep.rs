//! The chart of a metric's means against the varied key of a study.

use super::{MAX_SHOWN, StudyCharts};
use crate::ordering::StableSort as _;
use crate::record::alternatives::{Dimension, LOAD_KEY, Sweep};
use crate::record::ranking::RankedStudy;
use crate::report::chart::series::nth_style;
use crate::report::conclusion::without_file_key;
use crate::report::figure::curve_plot::{CurvePanel, CurvePlot, Series};
use crate::report::figure::curves::Axes;

/// Returns what the curves of a panel compare. They are the policies, unless the user asks only about
/// the values of another key.
pub(in crate::report) fn curve_dimension(study: &RankedStudy<'_>, sweep: &Sweep) -> Dimension {
    let plan = study.table.plan;
    let compares_policies =
        plan.rules.len() > 1 && (study.subject == Dimension::Policy || plan.compares_files());
    if compares_policies || !sweep.has_other_keys() {
        Dimension::Policy
    } else {
        Dimension::Variation
    }
}

impl StudyCharts<'_> {
    pub(super) fn draw_sweep(&self, sweep: &Sweep, metric: usize, alt_text: &str) -> Vec<String> {
        let mut values = sweep.axis.values.clone();
        values.stable_sort_by(f64::total_cmp);
        values.dedup();
        let mut panels = self.panels(sweep, metric);
        if curve_dimension(self.study, sweep) == Dimension::Variation {
            panels = panel_for_each_policy(panels);
            panels[..=self.study.main_policy].rotate_right(1);
        }
        let exact = self.study.table.plan.metrics[metric].exact.as_ref();
        let plot = CurvePlot {
            size: self.size,
            alt_text,
            axes: &Axes { across: x_title(sweep), values: &values, up: self.means_title(metric) },
            y_axis: self.value_axis(metric),
            formula: exact.map_or("", |exact| &exact.formula),
        };
        plot.draw_parts(&panels)
    }

    /// Returns a panel for each value of the other keys, with a curve for each policy.
    fn panels(&self, sweep: &Sweep, metric: usize) -> Vec<CurvePanel> {
        let mut remainders = Vec::new();
        for remainder in &sweep.remainders {
            if remainders.len() < MAX_SHOWN && !remainders.contains(&remainder) {
                remainders.push(remainder);
            }
        }
        let mut panels = Vec::new();
        for remainder in remainders {
            let mut variations: Vec<_> = (0..sweep.remainders.len()).collect();
            variations.retain(|&variation| sweep.remainders[variation] == *remainder);
            variations.stable_sort_by(|&first, &second| {
                sweep.axis.values[first].total_cmp(&sweep.axis.values[second])
            });
            panels.push(CurvePanel {
                title: without_file_key(remainder).to_owned(),
                series: self.policy_curves(sweep, &variations, metric),
            });
        }
        panels
    }

    fn policy_curves(&self, sweep: &Sweep, variations: &[usize], metric: usize) -> Vec<Series> {
        let unit = self.study.display_unit(metric);
        let policies = &self.study.rankings(Dimension::Policy)[0].group;
        let mut curves = Vec::new();
        for &member in &policies.members {
            let mut curve = Series {
                name: self.study.policy_name(member),
                style: self.style(policies, member),
                ..Series::default()
            };
            for &variation in variations {
                let x = sweep.axis.values[variation];
                let at = [variation, member.policy, metric];
                curve.points.extend(self.point(at, unit).map(|point| (x, point)));
                curve.partial.extend(self.study.table.left_out(at).and(Some(x)));
                curve.exact.extend(self.exact(at, unit).map(|value| (x, value)));
            }
            if let Some(&last) = variations.last() {
                curve.last_value = self.study.format_mean([last, member.policy, metric]);
            }
            curves.push(curve);
        }
        curves
    }
}

fn x_title(Sweep { axis, .. }: &Sweep) -> String {
    match axis.unit.trim() {
        "" if axis.path == LOAD_KEY => "Load (1 = the scenario\u{2019}s traffic)".to_owned(),
        "" => axis.path.clone(),
        unit => format!("{} in {unit}", axis.path),
    }
}

/// Turns panels that have a curve for each policy into the curves of one panel for each policy.
fn panel_for_each_policy(panels: Vec<CurvePanel>) -> Vec<CurvePanel> {
    let policies = &panels[0].series;
    let mut by_policy = Vec::new();
    for policy in policies {
        let title = if policies.len() > 1 { policy.name.clone() } else { String::new() };
        by_policy.push(CurvePanel { title, series: Vec::new() });
    }
    for (index, CurvePanel { title, series }) in panels.into_iter().enumerate() {
        // A routing method needs no key to be understood.
        let name = match title.split_once(".routing=") {
            Some((_, method)) if !title.contains(", ") => method,
            _ => &title,
        };
        for (panel, curve) in by_policy.iter_mut().zip(series) {
            panel.series.push(Series { name: name.to_owned(), style: nth_style(index), ..curve });
        }
    }
    by_policy
}
