//! Adds to the report of a failure analysis what only its page has: the charts, the maps and the assumptions.

use maud::html;

use super::{FILES, FailoverAnswer, METHOD, map, method, proposal};
use crate::report::diagram::Diagram;
use crate::report::figure::Size;
use crate::report::file_names::{
    FAILURES_FILE, PROPOSED_SITE_CHART, SITE_CHART, SUMMARY_JSON_FILE, TIMELINE_FILE,
};
use crate::report::model::{Block, Chart, Report, Width};
use crate::report::origin::Command;
use crate::report::page::charts::responsive;
use crate::report::page::{render, reproduction};
use crate::scenario::Scenario;
use crate::sizing::report::figure::failover::{FailoverCharts, MAX_OUTCOMES, backlogs_of_failures};
use crate::sizing::results::failover_comparison::FailoverComparison;

const OTHER_MODEL: &str = "These results are from another version of faxsim, and may be out of \
    date. To simulate again and search for changes, repeat the command with `--force`.";
const MAP_CAPTION: &str = "The undelivered and the late faxes that the failure of each part adds. \
    A group shows its worst member.";

/// The failures that fit the first screen of a desktop.
const MAX_ROWS: usize = 14;
/// The rows and columns that fit the first screen of a phone. Further columns take further rows.
const MAX_PHONE_ROWS: usize = 11;
const PHONE_COLUMNS: usize = 4;

pub(crate) struct FailoverPage<'a> {
    pub(crate) answer: FailoverAnswer<'a>,
    /// The site with any proposed changes.
    pub(crate) proposed: &'a Scenario,
    /// The name and the diagram of each file, if there are several.
    pub(crate) sites: &'a [(String, Diagram)],
    /// The size of the charts' files.
    pub(crate) size: Size,
    pub(crate) command: &'a Command,
}

impl FailoverPage<'_> {
    pub(crate) fn report(&self) -> Report {
        let FailoverAnswer { findings, comparison, file, .. } = self.answer;
        let mut report = self.answer.report();
        if let Some(comparison) = comparison {
            let mut charts = self.comparison_charts(comparison).into_iter().map(Block::from);
            report.answer.splice(0..0, charts.next());
            report.answer.extend(charts);
        } else {
            let draw = |size| Some(backlogs_of_failures(findings, size));
            let chart = responsive(backlogs_of_failures(findings, self.size), &draw, Width::Full);
            report.add_details("Backlog over time", chart);
        }
        if self.sites.is_empty() {
            self.add_site(&mut report);
        } else {
            report.add_details(FILES, Chart::of_sites(self.sites, self.size));
        }
        let mut files = vec![FAILURES_FILE, TIMELINE_FILE, SUMMARY_JSON_FILE, file];
        files.extend(self.answer.decision.map(|decision| decision.file.as_str()));
        report.add_details(METHOD, reproduction(self.command, &files));
        report
    }

    pub(crate) fn render(&self, report: &Report) -> String {
        let FailoverAnswer { scenario, file, .. } = self.answer;
        let title = if scenario.title.is_empty() { file } else { &scenario.title };
        render::page(report, &format!("{title}: failure analysis"), &html! {})
    }

    /// Adds the maps, the costs and the assumptions of a single file.
    fn add_site(&self, report: &mut Report) {
        let FailoverAnswer { findings, comparison, decision, scenario, .. } = self.answer;
        let changed = decision.and_then(|decision| decision.proposal.changed_outcome());
        let width = if changed.is_some() { Width::Half } else { Width::Full };
        let mut blocks = Vec::new();
        if let Some(decision) = decision {
            let costs =
                proposal::describe_site_costs(&decision.proposal, [scenario, self.proposed]);
            blocks.extend(costs.map(Block::from));
        } else {
            report.warnings.push(OTHER_MODEL.to_owned());
        }
        let mut maps = vec![(SITE_CHART, "Where a failure hurts now", findings.main(), scenario)];
        maps.extend(
            changed.map(|design| (PROPOSED_SITE_CHART, "With the changes", design, self.proposed)),
        );
        for (name, title, design, site) in maps {
            let diagram = map::draw(design, findings.main(), site);
            let chart = Chart::of_diagram(name, title, &diagram, width, self.size)
                .with_caption(MAP_CAPTION);
            blocks.push(Chart { values: map::values(design), ..chart }.into());
        }
        match comparison {
            Some(_) => {
                report.add_details(&format!("The site under {}", findings.main().policy), blocks);
            }
            None => report.answer.extend(blocks),
        }
        report.add_details("Assumptions", [method::assumptions(findings, changed, scenario)]);
    }

    /// Returns the chart of the harmed faxes, and that of the backlogs.
    fn comparison_charts(&self, comparison: &FailoverComparison<'_>) -> Vec<Chart> {
        let outcomes = |size: Size| {
            let limit = if size.is_narrow() {
                (MAX_PHONE_ROWS / comparison.alternatives.len().div_ceil(PHONE_COLUMNS)).max(1)
            } else {
                MAX_ROWS
            };
            Some(FailoverCharts { comparison, size }.outcomes(limit))
        };
        let backlogs = |size| Some(FailoverCharts { comparison, size }.backlogs());
        let files = FailoverCharts { comparison, size: self.size };
        let charts = [
            responsive(files.outcomes(MAX_OUTCOMES), &outcomes, Width::Full),
            responsive(files.backlogs(), &backlogs, Width::Full),
        ];
        charts.into_iter().flatten().collect()
    }
}
