//! The view that compares policies or files in each failure.

use maud::{Html, html};

use super::{STYLE, table};
use crate::report::diagram::Diagram;
use crate::report::figure::Size;
use crate::report::file_names::SUMMARY_JSON_FILE;
use crate::report::model::{Chart, Width};
use crate::report::origin::Command;
use crate::report::page::charts::responsive;
use crate::report::page::{
    PNG_EXPORT_SCRIPT, collapsible, page_header, prose, provenance, render, render_page_with_head,
    render_warning, site_figures, warnings_link,
};
use crate::sizing::report::figure::failover::{FailoverCharts, MAX_OUTCOMES};
use crate::sizing::results::failover_comparison::FailoverComparison;

/// The failures that fit the first screen of a desktop.
const MAX_ROWS: usize = 14;
/// The rows and columns that fit the first screen of a phone. Further columns take further rows.
const MAX_PHONE_ROWS: usize = 11;
const PHONE_COLUMNS: usize = 4;

pub(crate) struct ComparisonView<'a> {
    pub(crate) comparison: &'a FailoverComparison<'a>,
    /// That of the harmed faxes, and that of the backlogs.
    pub(crate) charts: Vec<Chart>,
}

impl<'a> ComparisonView<'a> {
    /// `size` is that of the files. The page draws its own charts.
    pub(crate) fn new(comparison: &'a FailoverComparison<'a>, size: Size) -> Self {
        let outcomes = |size: Size| {
            let limit = if size.is_narrow() {
                (MAX_PHONE_ROWS / comparison.alternatives.len().div_ceil(PHONE_COLUMNS)).max(1)
            } else {
                MAX_ROWS
            };
            Some(FailoverCharts { comparison, size }.outcomes(limit))
        };
        let backlogs = |size| Some(FailoverCharts { comparison, size }.backlogs());
        let files = FailoverCharts { comparison, size };
        let charts = [
            responsive(files.outcomes(MAX_OUTCOMES), &outcomes, Width::Full),
            responsive(files.backlogs(), &backlogs, Width::Full),
        ];
        Self { comparison, charts: charts.into_iter().flatten().collect() }
    }

    /// Renders the headline, the charts and the warnings, and then the folded table and the `further` folds.
    pub(super) fn render(&self, title: &str, further: &Html) -> Html {
        let comparison = self.comparison;
        let findings = comparison.last_findings();
        let context = html! {
            b { (title) }
            span { "outages of " (findings.outages[0].length()) }
            (warnings_link(findings.caveats.len()))
        };
        let figures = html! { div #alternatives {
            p.pale { "Unless a row says otherwise, the change is against " (comparison.alternatives[0].name) "." }
            (table(&comparison.table(usize::MAX), &|_, name| html! { (name) }))
        } };
        html! {
            (page_header(&context, &comparison.headline(), &comparison.lead().join(" "), &[]))
            div.blocks {
                (render::chart(&self.charts[0]))
                div.full-width #warnings {
                    p.pale { (prose(&comparison.chart_notes().join(" "))) }
                    @for caveat in &findings.caveats { (render_warning(caveat)) }
                }
                (render::chart(&self.charts[1]))
            }
            section { (collapsible("Each failure", "with all figures and verdicts", &figures)) (further) }
        }
    }

    /// Renders the page of several files, whose diagrams are `sites`.
    pub(crate) fn page_of_files(&self, sites: &[(String, Diagram)], command: &Command) -> String {
        const TITLE: &str = "Failures before and after";
        let mut data_files = vec![SUMMARY_JSON_FILE];
        data_files.extend(sites.last().map(|(name, _)| name.as_str()));
        let differences = html! {
            @for changes in self.comparison.file_changes { (render::table(&changes.to_table())) }
            (site_figures(sites))
        };
        let further = html! {
            (collapsible("How the files differ", "", &differences))
            (collapsible("How this page was made", "", &provenance(command, &data_files, &html! {})))
        };
        let body = html! { (self.render(TITLE, &further)) script { (Html::from_already_escaped_const(PNG_EXPORT_SCRIPT)) } };
        render_page_with_head(
            TITLE,
            &html! { style { (Html::from_already_escaped_const(STYLE)) } },
            &body,
        )
    }
}
