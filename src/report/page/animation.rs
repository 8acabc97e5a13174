//! The HTML page that plays a run. The script, styles and data are all embedded.

use maud::{Html, html};

use super::{page_header, render_page};
use crate::report::chart::svg;
use crate::report::diagram::Diagram;
use crate::report::figure::Size;
use crate::report::figure::over_time::{self, Panel, TimeAxis};
use crate::report::film::{self, FilmRun};
use crate::report::format;
use crate::report::model::Unit;

/// The page's file name.
pub(crate) const FILE: &str = "film.html";

/// The number of intervals in the chart that stands in for the player.
const FALLBACK_INTERVALS: usize = 240;

/// Renders a link to the animation, if its page is among `files`.
pub(in crate::report) fn link(files: &[&str]) -> Html {
    html! {
        @if files.contains(&FILE) { a href=(FILE) { "Watch the animation" } }
    }
}

pub(crate) struct FilmPage<'a> {
    /// The scenario's title, which may be empty.
    pub(crate) title: &'a str,
    pub(crate) run: FilmRun<'a>,
}

impl FilmPage<'_> {
    pub(crate) fn render(&self, site: &Diagram) -> String {
        let title = if self.title.is_empty() { "Simulation run" } else { self.title };
        let context_line = html! { b { (title) } a href=(super::FILE) { "Back to the report" } };
        let headline = match (self.run.followed_job, self.run.messages) {
            (Some(job), _) => format!("Fax {job}, message by message"),
            (None, Some(_)) => "The run, message by message".to_owned(),
            (None, None) => "The run, moment by moment".to_owned(),
        };
        let history = self.run.history;
        let lead = if history.is_truncated {
            let length = format::span(history.end as f64 / 1e3);
            format!(
                "This page shows the first {length}, because the whole run would make it too large."
            )
        } else {
            String::new()
        };
        let body = html! {
            (page_header(&context_line, &headline, &lead, &[]))
            figure.film-fallback {
                p.pale { "The animation needs JavaScript." }
                (svg::inline_svg(&self.draw_backlog()))
            }
            (film::render(std::slice::from_ref(&self.run), 0, None))
            @if self.run.messages.is_none() { p.pale.notes {
                "Point at a busy line to see its fax. To follow that fax message by message, run "
                samp { (format::command("trace")) " FILE --job NUMBER --report DIR" }
                " with the same " samp { "--policy" } ", " samp { "--seed" } " and " samp { "--set" } " as this run."
            } }
            section { figure #site { h2 { "The site" } (site.to_html()) } }
        };
        render_page(title, &body)
    }

    fn draw_backlog(&self) -> String {
        let history = self.run.history;
        let means = history.mean_backlog(FALLBACK_INTERVALS);
        let panel = Panel {
            title: "Waiting faxes".to_owned(),
            values: &means,
            most: None,
            top: means.iter().copied().fold(1.0, f64::max).ceil(),
            unit: Unit::Count,
            broken: Vec::new(),
        };
        let axis = TimeAxis { from: 0.0, until: history.end as f64 / 1e3, start: history.start };
        over_time::draw(&panel.title, panel.title.clone(), axis, std::slice::from_ref(&panel))
            .to_svg(Size::SCREEN)
    }
}
