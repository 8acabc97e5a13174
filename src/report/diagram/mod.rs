//! The diagram of a site: its clients, LANs, bridges, servers, trunks, load balancers and failure
//! domains. Reports add their results to it as [`Mark`]s.
//!
//! - `wiring` lists the elements and their links, and `groups` collapses those that are wired alike.
//! - `cards` words each group's box, `layout` places the boxes, and `render` draws them.

mod cards;
mod groups;
mod layout;
mod render;
#[cfg(test)]
mod tests;
pub(super) mod utilisation;
mod wiring;

use maud::{Html, html};

use self::groups::Groups;
use self::layout::{Dimensions, Layout};
pub(crate) use self::wiring::{Kind, Wiring};
use super::chart::size::Size;
use super::chart::svg::{self, LegendEntry, SvgChart};
use crate::base::user_files::layout::chart_file;
use crate::report::file_names::SITE_CHART;
use crate::scenario::Scenario;

/// A result that is shown as a row in the box of a group.
#[derive(Clone, Debug, Default)]
pub(crate) struct Mark {
    /// The text before the figure. May be empty.
    pub(crate) label: &'static str,
    pub(crate) figure: String,
    /// The row's colour class and its opacity.
    pub(crate) shade: Option<(&'static str, f64)>,
    pub(crate) is_outlined: bool,
    pub(crate) tooltip: Option<String>,
}

/// Returns the marks of a group, given its kind and the names of its members.
pub(super) type MarksOf<'m> = &'m dyn Fn(Kind, &[&str]) -> Vec<Mark>;

/// A drawn diagram.
#[derive(Clone, Debug)]
pub(crate) struct Diagram {
    wide: SvgChart,
    /// The same with narrower boxes, for phones and columns of print.
    narrow: SvgChart,
}

impl Diagram {
    /// Draws the site of `scenario`, without results.
    pub(crate) fn of_site(scenario: &Scenario) -> Self {
        let title = if scenario.title.is_empty() { "The site" } else { &scenario.title };
        Self::new(&Wiring::of_scenario(scenario), title, &|_, _| Vec::new(), Vec::new())
    }

    /// `mark_legend` explains the marks.
    pub(crate) fn new(
        wiring: &Wiring,
        title: &str,
        marks_of: MarksOf<'_>,
        mark_legend: Vec<LegendEntry>,
    ) -> Self {
        let groups = Groups::new(wiring);
        let legend = [render::legend(&groups), mark_legend].concat();
        let [wide, narrow] = [Dimensions::WIDE, Dimensions::NARROW].map(|dimensions| {
            render::chart(&Layout::new(&groups, marks_of, dimensions), title, &legend)
        });
        Self { wide, narrow }
    }

    /// Renders the diagram as a standalone SVG document.
    pub(crate) fn to_svg(&self, size: Size) -> String {
        let chart = if size.is_narrow() { &self.narrow } else { &self.wide };
        chart.to_svg(size)
    }

    /// Returns the name and contents of the diagram's file in a report.
    pub(crate) fn file(&self) -> (String, String) {
        (chart_file(SITE_CHART), self.to_svg(Size::SCREEN))
    }

    /// Renders the legend and both sizes. The page's style sheet shows the one that fits.
    pub(crate) fn to_html(&self) -> Html {
        html! {
            (svg::render_legend(&self.wide.legend))
            div.diagram { @for chart in [&self.wide, &self.narrow] { (svg::inline_svg(&chart.to_svg(Size::SCREEN))) } }
        }
    }
}
