//! What the program writes: the page with a site and the simulator in it. What changes there comes from the module above.

use maud::{PreEscaped, html};

use super::super::answer::STYLE as ANSWER;
use super::super::page_with;

const STYLE: &str = include_str!("style.css");
const SCRIPT: &str = include_str!("page.js");
const WORKER: &str = include_str!("worker.js");

/// Nothing is loaded from anywhere and nothing sent, whatever stands in the page.
const POLICY: &str = "default-src 'none'; script-src 'unsafe-inline' 'wasm-unsafe-eval' blob:; worker-src blob:; \
                      style-src 'unsafe-inline'; img-src data:; form-action 'none'; base-uri 'none'";

/// The page: with a site as JSON, its title, how many faxes of logs are in it, and the simulator, packed by gzip and in base64.
pub(crate) fn page(site: &str, title: &str, rows: usize, module: &str) -> String {
    let body = html! {
        header {
            p.asked { span id="title" { (title) } " " span id="asked" {} }
            h1 id="say" aria-live="polite" { "What if …?" }
        }
        noscript { p.note { "This page needs JavaScript to run the simulation." } }
        p.note id="trouble" role="alert" hidden {}
        form id="controls" {}
        div.two.results id="results" {}
        div id="more" {}
        section.text {
            button id="back" disabled { "Reset" }
            details id="scenario" {
                summary { "Scenario file" }
                p.pale { "Edit it here, and the results update." }
                textarea id="text" rows="24" spellcheck="false" aria-label="The scenario" {}
                pre id="problem" role="alert" {}
                p { a id="save" { "Save it" } " to get the same results on the command line:" }
                code id="command" {}
                details id="print" {
                    summary { "Output of faxsim run" }
                    pre id="printed" {}
                }
                label { "Open another scenario: " input id="file" type="file" accept=".toml,text/plain"; }
            }
            p.pale {
                @if rows > 0 {
                    "This page contains " (rows) @if rows == 1 { " fax" } @else { " faxes" } " from a log: the time, page count and \
                     call duration of each, but no phone numbers or names. "
                }
                "The page works offline and sends no data. Your settings are kept in its URL."
            }
        }
        script id="site" type="application/json" { (PreEscaped(site.replace('<', "\\u003c"))) }
        script id="worker" type="text/plain" { (PreEscaped(WORKER)) }
        script id="module" type="text/plain" { (PreEscaped(module)) }
        script { (PreEscaped(SCRIPT)) }
    };
    let head = html! {
        meta http-equiv="Content-Security-Policy" content=(POLICY);
        style { (PreEscaped(ANSWER)) (PreEscaped(STYLE)) }
    };
    page_with(&format!("What if? {title}"), &head, &body)
}
