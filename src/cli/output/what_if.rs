//! Builds `what-if.html`, the interactive page of a report. It embeds the simulator, so that
//! readers can change the inputs and rerun the scenario in their browser.

use std::path::Path;

use super::screen;
use crate::node::systems;
use crate::scenario::{LoadedScenario, Overrides, parse};
use crate::sizing::what_if::{PageInput, WhatIfSession, page as what_if, self_contained_text};

/// The simulator as a gzipped WebAssembly module. Empty without the feature `what-if`.
#[cfg(feature = "what-if")]
const WASM_MODULE: &[u8] = include_bytes!(concat!(env!("OUT_DIR"), "/module.gz"));
#[cfg(not(feature = "what-if"))]
const WASM_MODULE: &[u8] = &[];

/// Options that add sliders to the what-if page.
#[derive(Debug, clap::Args)]
pub(in crate::cli) struct SliderArguments {
    /// Add a slider to what-if.html, such as server1.disk="2..32:2 MiB"; can be repeated
    #[arg(long, value_name = "PATH=VALUES", requires = "report")]
    pub(in crate::cli) vary: Vec<String>,
}

/// Returns the page for a scenario. If it cannot be built, returns `None` and usually prints a note
/// with the reason.
pub(in crate::cli) fn page(
    file: &Path,
    loaded: &LoadedScenario,
    options: PageInput,
) -> Option<String> {
    let name = file.file_name().unwrap_or(file.as_os_str()).to_string_lossy();
    // Most builds lack the feature `what-if`. They say so only if `--vary` asks for sliders.
    let should_warn = !WASM_MODULE.is_empty() || !options.vary.is_empty();
    build_page(&name, loaded, options)
        .map_err(|reason| {
            if should_warn {
                screen::print_message(&format!("note: what-if.html was not written: {reason}"));
            }
        })
        .ok()
}

/// Returns the page for the built-in office scenario.
pub(in crate::cli) fn playground() -> Result<String, String> {
    const OFFICE: &str = include_str!("../../../scenarios/office-1993.toml");
    let name = "office-1993.toml";
    let loaded =
        parse(name, OFFICE, &Overrides::default()).map_err(|problem| problem.to_string())?;
    build_page(name, &loaded, PageInput::default())
}

fn build_page(name: &str, loaded: &LoadedScenario, options: PageInput) -> Result<String, String> {
    if WASM_MODULE.is_empty() {
        let message = "this build does not include the what-if page; rebuild with `cargo install --locked --path . --features what-if`";
        return Err(message.to_owned());
    }
    if systems::added().iter().any(|entry| loaded.scenario.policy == entry.name()) {
        return Err(format!("the page cannot run your custom policy {}", loaded.scenario.policy));
    }
    let (text, log_row_count) = self_contained_text(loaded);
    let input = PageInput { name: name.to_owned(), text, ..options };
    let input_json = serde_json::to_string(&input).expect("strings serialize to JSON");
    // Open the scenario as the page would, to report any problem now instead of in the browser. The
    // request is `input_json` with a `do` field inserted after its opening brace.
    let response =
        WhatIfSession::default().handle_request(&format!("{{\"do\":\"open\",{}", &input_json[1..]));
    let response: serde_json::Value =
        serde_json::from_str(&response).expect("the response is valid JSON");
    if let Some(problem) = response["problem"].as_str() {
        return Err(problem.to_owned());
    }
    let title = response["title"].as_str().unwrap_or(name);
    Ok(what_if::page(&input_json, title, log_row_count, WASM_MODULE))
}
