//! The HTML page that plays a run's animation. The script, styles and data are all embedded.

use maud::{Markup, PreEscaped, html};

use super::{page_header, render_page_with_head};
use crate::report::animation::{Recording, map_legend, render_player_data};
use crate::report::chart::svg;
use crate::report::diagram::Diagram;
use crate::report::format;

/// The page's file name.
pub(crate) const FILE: &str = "film.html";

const STYLE: &str = include_str!("../animation/animation.css");
const SCRIPT: &str = include_str!("../animation/animation.js");

/// Renders a link to the animation, if its page is among `files`.
pub(super) fn link(files: &[&str]) -> Markup {
    html! {
        @if files.contains(&FILE) { a href=(FILE) { "Watch the animation" } }
    }
}

/// Renders the page.
pub(crate) fn html(recording: &Recording<'_>, site: &Diagram) -> String {
    let title = if recording.title.is_empty() { "Simulation run" } else { recording.title };
    let (maps, data) = render_player_data(recording);
    let style = html! { style { (PreEscaped(STYLE)) } };
    let context_line = html! { span { "policy " (format::policy_name(recording.policy)) } a href=(super::FILE) { "Back to the report" } };
    let truncation_note = if recording.is_truncated {
        " It ends before the run does, because the number of messages is limited."
    } else {
        ""
    };
    // `SCRIPT` finds the elements by their ids, and fills in the empty ones. `stage` holds the
    // maps, `at` is the time slider and `marks` its markers, and `whom` describes the selected fax
    // or server. The class `n` marks a numeric cell. Each map in `stage` has the class `of`. `now`
    // describes the current event, and `story` lists recent events, or all events of the selected
    // fax. `legend` is the key to the slider's markers. `back` and `on` step between messages.
    let body = html! {
        (page_header(&context_line, title, &format!("An animation of the run. Idle periods are fast-forwarded.{truncation_note}"), &[]))
        (svg::render_legend(&map_legend()))
        noscript { p { "The animation needs JavaScript. " a href=(super::FILE) { "The report" } " does not." } }
        div #stage {
            @for map in &maps { div.of hidden { (PreEscaped(map)) } }
        }
        p #now { }
        div #controls {
            p.pale #legend { }
            div #marks { }
            input #at type="range" min="0" value="0" step="any" aria-label="Time";
            div.buttons {
                button #back title="Previous message (←)" { "◀◀" }
                button #play title="Play or pause (space)" { "Play" }
                button #on title="Next message (→)" { "▶▶" }
                output #clock { }
                label { "Speed " select #speed { } }
                button #before title="Previous marker (p)" { "‹ marker" }
                button #after title="Next marker (n)" { "marker ›" }
            }
        }
        div #follow hidden { b #whom { } " " button #all { "Show all" } }
        ol #story { }
        section { figure #site { h2 { "The site" } (site.to_html()) } }
        details {
            summary { "Current state of each server" }
            div.wide { table #servers {
                thead { tr { th { "server" } th.n { "busy lines" } th.n { "waiting" } th.n { "stored" } th { } } }
                tbody { @for server in &recording.network.servers {
                    tr { td { (server.name) } td.n { } td.n { } td.n { } td { } }
                } }
            } }
        }
        p.pale {
            "Click a fax to follow it, or a server to see its state. Keys: space plays or pauses, ← and → go to the previous \
             or next message, p and n to the previous or next marker, and Esc shows all faxes again."
        }
        script #data type="application/json" { (PreEscaped(data)) }
        script { (PreEscaped(SCRIPT)) }
    };
    render_page_with_head(title, &style, &body)
}
