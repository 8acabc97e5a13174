//! Adds to the report of a plan what only its page has: the charts of its design, and a diagram of that.

use super::charts::{self, Curve};
use super::details::METHOD;
use super::names;
use crate::report::diagram::Diagram;
use crate::report::figure::Size;
use crate::report::file_names::{CAPACITY_CHART, PART_SUFFIX, SITE_CHART, USE_CHART};
use crate::report::model::{Block, Chart, Report, Width};
use crate::report::origin::Command;
use crate::report::page::{render, reproduction, what_if_link};
use crate::scenario::Scenario;
use crate::sizing::results::capacity::{ServiceTarget, TargetResult};
use crate::sizing::results::plan::Plan;

const MAX_TARGET_CHARTS: usize = 2;

/// Adds the charts of `plan`. `site` has the changes of the design that it shows.
pub(crate) fn add_charts(report: &mut Report, plan: &Plan, site: &Scenario) {
    let mut charts = target_charts(plan);
    charts.extend(
        charts::use_by_hour(plan)
            .map(|chart| Chart::of_svg(USE_CHART, chart, Width::Half, Size::SCREEN)),
    );
    let title = if plan.design.is_some() { "The site after the changes" } else { "The site" };
    charts.push(Chart::of_diagram(
        SITE_CHART,
        title,
        &Diagram::of_site(site),
        Width::Full,
        Size::SCREEN,
    ));
    report.answer.extend(charts.into_iter().map(Block::from));
}

/// `files` are those beside the page.
pub(crate) fn render(mut report: Report, title: &str, command: &Command, files: &[&str]) -> String {
    report.add_details(METHOD, reproduction(command, files));
    render::page(&report, &format!("{title}: capacity plan"), &what_if_link(files))
}

/// Returns the targets that decide the size: for each row, the one that rules out a smaller size, or else the worst.
fn deciding_targets(plan: &Plan) -> Vec<&ServiceTarget> {
    let mut targets = Vec::new();
    for row in plan.required_rows() {
        let Some(assessment) = row.assessments().next() else { continue };
        let limiting =
            row.needed.as_ref().and_then(|needed| assessment.targets.get(needed.limiting_target?));
        if let Some(result) = limiting.or_else(|| TargetResult::worst(&assessment.targets))
            && !targets.contains(&&result.target)
        {
            targets.push(&result.target);
        }
    }
    targets
}

fn target_charts(plan: &Plan) -> Vec<Chart> {
    let Some(resource) = &plan.resource else { return Vec::new() };
    let marked = match plan.design.as_ref().and_then(|shown| shown.size) {
        Some([size, _]) => (if plan.advice().is_some() { "advised" } else { "largest" }, size),
        None => ("now", resource.current),
    };
    let mut charts = Vec::new();
    for target in deciding_targets(plan) {
        let mut curves = Vec::new();
        for row in &plan.rows {
            let index = row.latest().and_then(|latest| {
                latest.targets.iter().position(|result| result.target == *target)
            });
            if let Some(points) =
                index.and_then(|index| row.curves.get(index)).filter(|points| points.len() > 1)
            {
                curves.push(Curve { name: names::row(plan, row), points });
            }
        }
        if !curves.is_empty() && charts.len() < MAX_TARGET_CHARTS {
            let name = match charts.len() {
                0 => CAPACITY_CHART.to_owned(),
                count => format!("{CAPACITY_CHART}{PART_SUFFIX}{}", count + 1),
            };
            let chart = Chart::of_svg(
                &name,
                charts::target_by_size(resource, target, &curves, marked),
                Width::Half,
                Size::SCREEN,
            );
            let has_other_changes = plan.with_free_changes.is_some() && plan.chosen.is_empty();
            charts.push(chart.with_caption(if has_other_changes {
                "With the other changes of the design."
            } else {
                ""
            }));
        }
    }
    charts
}
