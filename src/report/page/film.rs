//! The film of a run: the one page with a script, which has all it needs in itself.

use maud::{Markup, PreEscaped, html};

use super::{head, page_with};
use crate::report::chart::picture;
use crate::report::film::{Film, for_script, legend};
use crate::report::words;

/// The page's file.
pub(crate) const FILE: &str = "film.html";

const LOOKS: &str = include_str!("../film/film.css");
const SCRIPT: &str = include_str!("../film/film.js");

/// Leads to the film, where it is among these files.
pub(super) fn link(files: &[&str]) -> Markup {
    html! {
        @if files.contains(&FILE) { a href=(FILE) { "Watch the animation" } }
    }
}

/// The page.
pub(crate) fn html(film: &Film<'_>) -> String {
    let title = if film.title.is_empty() { "Simulation run" } else { film.title };
    let (maps, data) = for_script(film);
    let looks = html! { style { (PreEscaped(LOOKS)) } };
    let about = html! { span { "policy " (words::policy(film.rules)) } a href=(super::FILE) { "Back to the report" } };
    let cut = if film.is_cut {
        " It ends before the run does, because the number of messages is limited."
    } else {
        ""
    };
    let body = html! {
        (head(&about, title, &format!("An animation of the run. Idle periods are fast-forwarded.{cut}"), &[]))
        (picture::legend(&legend()))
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
        details {
            summary { "Current state of each server" }
            div.wide { table #servers {
                thead { tr { th { "server" } th.n { "busy lines" } th.n { "waiting" } th.n { "stored" } th { } } }
                tbody { @for server in &film.network.servers {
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
    page_with(title, &looks, &body)
}
