//! The static HTML of the what-if page, on which readers try other input values. It embeds a site
//! (a scenario) and the simulator. The parent module renders the parts that change.

use maud::{Html, html};

use crate::report::page::render_page_with_head;

const STYLE: &str = include_str!("style.css");
const SCRIPT: &str = include_str!("page.js");
const WORKER: &str = include_str!("worker.js");

/// Prevents the page from loading or sending anything, whatever its content.
const CONTENT_SECURITY_POLICY: &str = "default-src 'none'; script-src 'unsafe-inline' 'wasm-unsafe-eval' blob:; worker-src blob:; \
                      style-src 'unsafe-inline'; img-src data:; form-action 'none'; base-uri 'none'";

/// Encodes `bytes`, padded with zeros to a multiple of four, in 6 % less text than Base64. The digits
/// are the characters from `#` up, except `<`: Ascii85 and Z85 use that, so they could end a script.
fn encode_base85(bytes: &[u8]) -> String {
    let mut text = String::new();
    for chunk in bytes.chunks(4) {
        let mut word = [0; 4];
        word[..chunk.len()].copy_from_slice(chunk);
        for power in (0..5).rev() {
            let code = b'#' + (u32::from_be_bytes(word) / 85_u32.pow(power) % 85) as u8;
            text.push(char::from(code + u8::from(code >= b'<')));
        }
    }
    text
}

/// Renders the page. `site_json` is the site, and `logged_faxes` is the number of the site's faxes
/// that come from call logs. `wasm` is the simulator, gzipped.
pub(crate) fn page(site_json: &str, title: &str, logged_faxes: usize, wasm: &[u8]) -> String {
    // `page.js` fills in the elements by ID: `asked` is the question, `say` the verdict, `more` the
    // details, `trouble` an error banner, and `problem` an error in the scenario text.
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
                @if logged_faxes > 0 {
                    "This page contains " (logged_faxes) @if logged_faxes == 1 { " fax" } @else { " faxes" } " from a log: the time, page count and \
                     call duration of each, but no phone numbers or names. "
                }
                "The page works offline and sends no data. Your settings are kept in its URL."
            }
        }
        script id="site" type="application/json" { (Html::from_already_escaped(site_json.replace('<', "\\u003c"))) }
        script id="worker" type="text/plain" { (Html::from_already_escaped_const(WORKER)) }
        script id="module" type="text/plain" data-length=(wasm.len()) { (Html::from_already_escaped(encode_base85(wasm))) }
        script { (Html::from_already_escaped_const(SCRIPT)) }
    };
    let head = html! {
        meta http-equiv="Content-Security-Policy" content=(CONTENT_SECURITY_POLICY);
        style { (Html::from_already_escaped_const(STYLE)) }
    };
    render_page_with_head(&format!("What if? {title}"), &head, &body)
}
