//! The simulator behind the page `what-if.html`: what can be changed of a site, and the answer to
//! each change. A browser calls it, so that requests and answers are texts (JSON) and nothing here
//! needs a clock, a thread or a file.
//!
//! - `site` is a scenario with what can be changed of it, each thing an option `--set` or a fault
//!   more.
//! - The answer grows with each run: `experiment::answer::incremental`.
//! - What the page shows is made here, too, by `report::page::what_if`; its script only puts it in
//!   place.

mod site;

use std::collections::BTreeMap;

use serde::Deserialize;
use serde_json::{Value as Json, json};

use crate::experiment::capacity::incremental::{IncrementalPlanner, RunCache};
use crate::report::page::what_if::{WhatIfView, render_controls, render_outputs};
use crate::report::{format, tables};
use crate::scenario::LoadedScenario;
use crate::simulation;
use site::Site;
pub(crate) use site::{Given, carried};

/// What a page asks for.
#[derive(Debug, Deserialize)]
#[serde(tag = "do", rename_all = "lowercase")]
enum Request {
    /// Another scenario, with all as it says.
    Open(Given),
    /// The same one with these choices, each the number of one.
    Set { choices: Vec<usize> },
    /// One more run.
    Run,
    /// What is known so far.
    Show,
    /// What `faxsim run` prints of the scenario.
    Print,
}

/// What a page asks about, and all that is known of it.
#[derive(Default)]
pub struct Page {
    site: Option<Site>,
    /// Which choices are made.
    choices: Vec<usize>,
    /// The scenario with these.
    loaded: Option<LoadedScenario>,
    /// The answer for it, where there is one.
    growing: Option<IncrementalPlanner>,
    /// What is known of others, by what is chosen beside the number of lines or channels.
    known: BTreeMap<Vec<usize>, RunCache>,
}

impl Page {
    /// Answers a request.
    pub fn ask(&mut self, request: &str) -> String {
        let answer = match serde_json::from_str(request) {
            Ok(Request::Open(given)) => self.open(&given),
            Ok(Request::Set { choices }) => self.set(choices),
            Ok(Request::Run) => {
                Ok(json!({ "more": self.growing.as_mut().is_some_and(IncrementalPlanner::step) }))
            }
            Ok(Request::Show) => Ok(self.show()),
            Ok(Request::Print) => Ok(self.print()),
            Err(error) => Err(error.to_string()),
        };
        answer.unwrap_or_else(|problem| json!({ "problem": problem })).to_string()
    }

    fn open(&mut self, given: &Given) -> Result<Json, String> {
        if cfg!(target_family = "wasm") {
            // A browser has no command line to choose the name of the patent's policy.
            let writes_seed =
                ["\"seed\"", "\"seed/", "'seed'", "'seed/"].map(|it| given.text.contains(it));
            format::set_use_patent_name(!writes_seed.contains(&true));
        }
        let site = Site::new(given)?;
        let choices: Vec<_> = site.controls.iter().map(|control| control.initial).collect();
        let former = std::mem::take(self);
        self.site = Some(site);
        if let Err(problem) = self.set(choices) {
            *self = former;
            return Err(problem);
        }
        let site = self.site.as_ref().expect("it was just opened");
        Ok(json!({ "html": { "controls": render_controls(&site.controls) }, "title": site.title }))
    }

    fn set(&mut self, choices: Vec<usize>) -> Result<Json, String> {
        let Some(site) = &self.site else { return Err("no scenario is loaded".to_owned()) };
        let loaded = site.with(&choices)?;
        let question = site.question(&loaded, &choices)?;
        if let Some(growing) = self.growing.take() {
            self.known.insert(site.beside_supply(&self.choices), growing.into_cache());
        }
        let known = self.known.remove(&site.beside_supply(&choices));
        self.growing =
            question.map(|question| IncrementalPlanner::new(question, site.drawn(), known));
        let text = loaded.text_with_overrides();
        (self.loaded, self.choices) = (Some(loaded), choices);
        Ok(json!({ "text": text }))
    }

    fn show(&self) -> Json {
        let Some(site) = &self.site else { return json!({}) };
        let Some(growing) = &self.growing else {
            let said = "Edit the scenario below to see its results.";
            return json!({ "html": { "asked": "", "say": said, "results": "", "more": "" } });
        };
        let (answer, is_whole) = growing.answer();
        let own: Vec<_> = site.controls.iter().map(|control| control.initial).collect();
        let own = self.known.get(&site.beside_supply(&own));
        let own = own.map(|known| growing.curves_from(known));
        let shown = WhatIfView {
            answer: &answer,
            is_complete: is_whole,
            curves: &growing.curves(),
            baseline_curves: own.as_deref(),
            controls: &site.controls,
            choices: &self.choices,
        };
        json!({ "html": render_outputs(&shown) })
    }

    fn print(&self) -> Json {
        let Some(loaded) = &self.loaded else { return Json::Null };
        let run = simulation::run(&loaded.scenario, &mut (), &mut |_| true);
        let results = run.expect("nobody stops it").results(&loaded.scenario);
        json!({ "printed": plain(&tables::render_results(&results, false)) })
    }
}

/// A text without what makes it bold at a terminal.
fn plain(text: &str) -> String {
    let mut parts = text.split('\u{1b}');
    let first = parts.next().unwrap_or_default().to_owned();
    first + &parts.map(|part| part.split_once('m').map_or("", |(_, rest)| rest)).collect::<String>()
}

#[cfg(test)]
mod tests {
    use super::*;

    const OFFICE: &str = include_str!("../../scenarios/office-1993.toml");

    fn open(page: &mut Page, text: &str) -> Json {
        let request = json!({ "do": "open", "name": "office.toml", "text": text });
        serde_json::from_str(&page.ask(&request.to_string())).unwrap()
    }

    fn ask(page: &mut Page, request: &str) -> Json {
        serde_json::from_str(&page.ask(request)).unwrap()
    }

    #[test]
    fn a_choice_changes_the_text_and_the_answer() {
        let mut page = Page::default();
        let opened = open(&mut page, OFFICE);
        let controls = opened["html"]["controls"].as_str().unwrap();
        for said in ["Lines", "Faxes", "Outage", "server16", "hardened"] {
            assert!(controls.contains(said), "{said}: {controls}");
        }
        assert_eq!(ask(&mut page, r#"{"do":"run"}"#), json!({ "more": true }));
        let before = ask(&mut page, r#"{"do":"show"}"#);
        let mut choices = page.choices.clone();
        choices[0] += 2;
        let request = json!({ "do": "set", "choices": choices }).to_string();
        let text = ask(&mut page, &request)["text"].as_str().unwrap().to_owned();
        assert_eq!(text, OFFICE.replace("\nlines = 2\n", "\nlines = 4\n"));
        ask(&mut page, r#"{"do":"run"}"#);
        let after = ask(&mut page, r#"{"do":"show"}"#);
        let said = |shown: &Json| shown["html"]["say"].as_str().unwrap().to_owned();
        assert!(said(&before).contains("2 lines") && said(&after).contains("4 lines"), "{after}");
    }

    #[test]
    fn a_mistake_is_told_as_on_the_command_line_and_changes_nothing() {
        let mut page = Page::default();
        open(&mut page, OFFICE);
        let problem =
            open(&mut page, &OFFICE.replace("storage = \"5 MiB\"", "storage = \"5 apples\""));
        let problem = problem["problem"].as_str().unwrap();
        assert!(problem.starts_with("office.toml:37:11: "), "{problem}");
        assert_eq!(ask(&mut page, r#"{"do":"run"}"#), json!({ "more": true }));
    }

    #[test]
    fn a_scenario_without_a_question_is_printed() {
        let mut page = Page::default();
        open(&mut page, include_str!("../../scenarios/seed/embodiment-4.toml"));
        let printed = ask(&mut page, r#"{"do":"print"}"#);
        assert!(printed["printed"].as_str().unwrap().contains("digest "), "{printed}");
    }
}
