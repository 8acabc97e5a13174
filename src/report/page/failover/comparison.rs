//! The view that compares policies or files in each failure.

use maud::{Markup, PreEscaped, html};

use super::{STYLE, table};
use crate::record::failover_comparison::FailoverComparison;
use crate::report::diagram::Diagram;
use crate::report::figure::failover::FailoverCharts;
use crate::report::figure::study::Chart;
use crate::report::figure::{Figure, Size};
use crate::report::json;
use crate::report::origin::Command;
use crate::report::page::study::chart_links;
use crate::report::page::{
    PNG_EXPORT_SCRIPT, collapsible, page_header, prose, provenance, render_page_with_head,
    render_warning, site_figures,
};

pub(crate) struct ComparisonView<'a> {
    pub(crate) comparison: &'a FailoverComparison<'a>,
    /// The charts that are written as files.
    pub(crate) figures: Vec<Figure>,
}

impl<'a> ComparisonView<'a> {
    /// `size` is that of the files. The page draws its own charts.
    pub(crate) fn new(comparison: &'a FailoverComparison<'a>, size: Size) -> Self {
        Self { comparison, figures: FailoverCharts { comparison, size }.figures() }
    }

    /// Renders the headline, the charts and the table.
    pub(super) fn render(&self, title: &str) -> Markup {
        let comparison = self.comparison;
        let charts = FailoverCharts { comparison, size: Size::INLINE };
        let context = html! { b { (title) } span { (comparison.alternatives.len()) " alternatives in each failure" } };
        html! { div #alternatives {
            (page_header(&context, &comparison.headline(), "", &[]))
            div.opening {
                (self.chart(&charts.outcomes()))
                div.remarks {
                    @for sentence in comparison.lead() { p.statement { (sentence) } }
                    p.pale { (comparison.method()) }
                }
            }
            section { (self.chart(&charts.backlogs())) }
            section {
                h2 { "Each failure" }
                p { "Unless a row says otherwise, the change is against " (comparison.alternatives[0].name) ". " (prose(&comparison.details().join(" "))) }
                (table(&comparison.table(usize::MAX), &|_, name| html! { (name) }))
            }
        } }
    }

    fn chart(&self, chart: &Chart) -> Markup {
        html! { figure id=(chart.name) style={ "--parts:" (chart.parts.len()) } {
            h2 { (chart.title) }
            p { (chart.caption) }
            div.parts { @for part in &chart.parts { (PreEscaped(part)) } }
            (chart_links(chart, &self.figures))
        } }
    }

    /// Renders the page of several files, whose diagrams are `sites`.
    pub(crate) fn page_of_files(&self, sites: &[(String, Diagram)], command: &Command) -> String {
        const TITLE: &str = "Failures before and after";
        let mut data_files = vec![json::failover::FILE];
        data_files.extend(sites.last().map(|(name, _)| name.as_str()));
        let body = html! {
            (self.render(TITLE))
            @for changes in self.comparison.file_changes { (changes.to_html()) }
            @for caveat in &self.comparison.last_findings().caveats { (render_warning(caveat)) }
            (site_figures(sites))
            section { (collapsible("How this page was made", "", &provenance(command, &data_files, &html! {}))) }
            script { (PreEscaped(PNG_EXPORT_SCRIPT)) }
        };
        render_page_with_head(TITLE, &html! { style { (PreEscaped(STYLE)) } }, &body)
    }
}
