//! The page that answers back, beside the others of a report.

use std::io::{self, IsTerminal as _, Write as _};
use std::path::Path;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;

use crate::report::page::what_if;
use crate::scenario::{LoadedScenario, Overrides, parse};
use crate::systems;
use crate::what_if::{PageInput, WhatIfSession, self_contained_text};

/// The simulator as a WebAssembly module, packed, where the program was built with it.
#[cfg(feature = "what-if")]
const MODULE: &[u8] = include_bytes!(concat!(env!("OUT_DIR"), "/module.gz"));
#[cfg(not(feature = "what-if"))]
const MODULE: &[u8] = &[];

/// What else can be changed on the page.
#[derive(Debug, clap::Args)]
pub(super) struct Varied {
    /// Add a slider to what-if.html, such as server1.storage="2..32:2 MiB"; can be repeated
    #[arg(long, value_name = "PATH=VALUES", requires = "report")]
    pub(super) vary: Vec<String>,
}

/// The page for a scenario; where there is none, a note says why.
pub(super) fn page(file: &Path, loaded: &LoadedScenario, asked: PageInput) -> Option<String> {
    let name = file.file_name().unwrap_or(file.as_os_str()).to_string_lossy();
    // Scripts need not hear each time what their program lacks.
    let is_told = !MODULE.is_empty() || !asked.vary.is_empty() || io::stderr().is_terminal();
    made(&name, loaded, asked)
        .map_err(|why| {
            if is_told {
                let _ = writeln!(io::stderr(), "note: what-if.html was not written: {why}");
            }
        })
        .ok()
}

/// The page with the office that `faxsim` comes with.
pub(super) fn playground() -> Result<String, String> {
    const OFFICE: &str = include_str!("../../scenarios/office-1993.toml");
    let name = "office-1993.toml";
    let loaded =
        parse(name, OFFICE, &Overrides::default()).map_err(|problem| problem.to_string())?;
    made(name, &loaded, PageInput::default())
}

fn made(name: &str, loaded: &LoadedScenario, asked: PageInput) -> Result<String, String> {
    if MODULE.is_empty() {
        let how = "this build does not include the what-if page; rebuild with `cargo install --path . --features what-if`";
        return Err(how.to_owned());
    }
    if systems::added().iter().any(|entry| loaded.scenario.rules == entry.name()) {
        return Err(format!("the page cannot run your custom policy {}", loaded.scenario.rules));
    }
    let (text, rows) = self_contained_text(loaded);
    let given = PageInput { name: name.to_owned(), text, ..asked };
    let site = serde_json::to_string(&given).expect("texts have a form in JSON");
    // What the page would say is said here.
    let opened =
        WhatIfSession::default().handle_request(&format!("{{\"do\":\"open\",{}", &site[1..]));
    let opened: serde_json::Value = serde_json::from_str(&opened).expect("an answer is JSON");
    if let Some(problem) = opened["problem"].as_str() {
        return Err(problem.to_owned());
    }
    let title = opened["title"].as_str().unwrap_or(name);
    Ok(what_if::page(&site, title, rows, &STANDARD.encode(MODULE)))
}
