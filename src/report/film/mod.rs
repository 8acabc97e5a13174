//! The player that draws the state of one or two runs at any moment. This module embeds their histories
//! in a page, together with the script that draws every frame.
//!
//! The script is the concatenation of these files, which share one scope:
//!
//! - `history.js` decodes the data, and finds the state at a moment.
//! - `shapes.js` writes SVG elements.
//! - `layout.js` places the servers.
//! - `card.js` draws one server, and `frame.js` a whole site.
//! - `timeline.js` draws the chart of the backlog, which is the slider.
//! - `player.js` has the controls.

mod script_data;

use maud::{Html, html};

use super::animation::Recording;
use crate::record::state_history::StateHistory;
use crate::record::window::Window;

const STYLE: &str = include_str!("film.css");

const SCRIPT: &str = concat!(
    include_str!("history.js"),
    include_str!("shapes.js"),
    include_str!("layout.js"),
    include_str!("card.js"),
    include_str!("frame.js"),
    include_str!("timeline.js"),
    include_str!("player.js"),
);

pub(crate) struct FilmRun<'a> {
    /// The name of the policy or other alternative.
    pub(crate) name: String,
    /// A few words on what it does, or nothing.
    pub(crate) summary: &'a str,
    pub(crate) history: &'a StateHistory,
    /// The messages to show, if any.
    pub(crate) messages: Option<&'a Recording<'a>>,
    /// The fax to which the messages belong, if the page follows one.
    pub(crate) followed_job: Option<u32>,
}

/// Renders the player of `runs`, whose slider starts at `from_ms`, and which opens within any `opening`.
/// It stays hidden without scripts. Otherwise it hides the page's elements of the class `film-fallback`.
pub(super) fn render(runs: &[FilmRun<'_>], from_ms: u64, opening: Option<Window>) -> Html {
    html! {
        style { (Html::from_already_escaped_const(STYLE)) }
        div #film hidden {
            div.frames { @for run in runs { div.frame {
                h3 { (run.name) " " span { (run.summary) } }
                p.now {}
                div.site {}
            } } }
            div.control-panel {
                div.timeline role="slider" tabindex="0" aria-label="Time" {}
                div.controls {
                    button.play { "Play" }
                    @if runs.iter().any(|run| run.messages.is_some()) {
                        button.previous { "Previous" }
                        button.next { "Next message" }
                    }
                    output.clock {}
                    select.speed aria-label="Speed" {}
                    ul.legend {}
                }
            }
        }
        script #film-data type="application/json" { (Html::from_already_escaped(script_data::to_json(runs, from_ms, opening))) }
        script { (Html::from_already_escaped(format!("'use strict';\n{{\n{SCRIPT}}}\n"))) }
    }
}
