//! The back end of the page `what-if.html`. On that page, a user changes the settings of a site (a
//! fax installation, described by a scenario) and sees whether the site still meets its service
//! targets. This code runs in a browser, so requests and responses are JSON strings, and it uses no
//! clock, threads or files.
//!
//! - `site` holds the scenario and its controls. Each value of a control stands for `--set` options
//!   or for an extra fault.
//! - `refinement` finds how many lines or channels are needed, and refines that answer with each run.
//! - `page` renders the HTML. The page's script only inserts it.

pub(crate) mod page;
mod refinement;
mod site;

use serde::Deserialize;
use serde_json::{Value as Json, json};

use self::refinement::{Refinement, RunCache};
use self::site::Site;
use crate::base::ordering::CompactMap;
use crate::base::words::capitalise;
use crate::report::screen::Screen;
use crate::report::{format, run};
use crate::scenario::LoadedScenario;
use crate::simulation;
use crate::sizing::results::plan::Plan;
use crate::sizing::what_if::page::{SliderResult, WhatIfView, render_controls, render_outputs};
pub(crate) use site::{PageInput, self_contained_text};

/// A request from the page's script.
#[derive(Debug, Deserialize)]
#[serde(tag = "do", rename_all = "lowercase")]
enum Request {
    /// Loads a scenario and resets the controls to its values.
    Open(PageInput),
    /// Changes the controls. `choices` holds, for each control, the index of its selected value.
    Set { choices: Vec<usize> },
    /// Executes one more simulation run. The response's `more` says whether to request another.
    Run,
    /// Renders the results so far.
    Show,
    /// Returns the output that `faxsim run` would print for the scenario.
    Print,
}

/// The state behind one what-if page: the scenario, the current choices and the cached runs.
#[derive(Default)]
pub struct WhatIfSession {
    site: Option<Site>,
    /// For each control, the index of its selected value.
    choices: Vec<usize>,
    /// The scenario with `choices` applied, and any outage at the first peak.
    loaded: Option<LoadedScenario>,
    /// The search for each capacity slider that matters in `loaded`, with the slider's index. They
    /// run one after the other. Empty if the scenario has no targets.
    searches: Vec<(usize, Refinement)>,
    runs: RunCache,
    /// For each capacity slider, the curves with all other controls at their initial values.
    initial_curves: CompactMap<usize, Vec<Vec<(u32, f64)>>>,
    /// The reason why a run for `choices` has no result. Replaces the answer.
    problem: Option<String>,
}

impl WhatIfSession {
    /// Handles a JSON `request` and returns the JSON response.
    pub fn handle_request(&mut self, request: &str) -> String {
        let response = match serde_json::from_str(request) {
            Ok(Request::Open(input)) => self.open(&input),
            Ok(Request::Set { choices }) => self.set_choices(choices),
            Ok(Request::Run) => Ok(json!({ "more": self.step() })),
            Ok(Request::Show) => Ok(self.show()),
            Ok(Request::Print) => Ok(self.print()),
            Err(error) => Err(error.to_string()),
        };
        response.unwrap_or_else(|problem| json!({ "problem": problem })).to_string()
    }

    fn open(&mut self, input: &PageInput) -> Result<Json, String> {
        let site = Site::new(input)?;
        let choices: Vec<_> = site.controls.iter().map(|control| control.initial).collect();
        let previous = std::mem::take(self);
        self.site = Some(site);
        if let Err(problem) = self.set_choices(choices) {
            *self = previous;
            return Err(problem);
        }
        let site = self.site.as_ref().expect("the site was set above");
        Ok(json!({ "html": { "controls": render_controls(&site.controls) }, "title": site.title }))
    }

    fn set_choices(&mut self, choices: Vec<usize>) -> Result<Json, String> {
        let Some(site) = &self.site else { return Err("no scenario is loaded".to_owned()) };
        let loaded = site.apply_choices(&choices, true)?;
        let mut searches = Vec::new();
        for (slider, question) in site.questions(&choices)? {
            searches.push((slider, Refinement::new(question).map_err(|error| error.to_string())?));
        }
        for (slider, search) in std::mem::replace(&mut self.searches, searches) {
            let curves = &search.plan().rows[0].curves;
            if site.is_initial_apart_from(slider, &self.choices) && !curves.is_empty() {
                self.initial_curves.insert(slider, curves.clone());
            }
        }
        let text = loaded.text_with_overrides();
        (self.loaded, self.choices, self.problem) = (Some(loaded), choices, None);
        Ok(json!({ "text": text }))
    }

    /// Executes one more run, and returns whether others remain.
    fn step(&mut self) -> bool {
        for (_, search) in &mut self.searches {
            if self.problem.is_some() {
                break;
            }
            match search.step(&mut self.runs) {
                Ok(true) => return true,
                Ok(false) => {}
                Err(error) => self.problem = Some(error.to_string()),
            }
        }
        false
    }

    fn show(&self) -> Json {
        let Some(site) = &self.site else { return json!({}) };
        if let Some(error) = &self.problem {
            let say = format::escape_xml(&capitalise(&format!("{error}.")));
            return json!({ "html": { "asked": "", "say": say, "results": "", "more": "" } });
        }
        let (Some(first), Some(loaded)) = (self.searches.first(), &self.loaded) else {
            let hint = "Edit the scenario below to see its results.";
            // The keys name the page's output areas: `asked` is the question, `say` the verdict,
            // and `more` the details.
            return json!({ "html": { "asked": "", "say": hint, "results": "", "more": "" } });
        };
        let sliders: Vec<_> = (0..site.resources.len()).map(|it| self.slider_result(it)).collect();
        // The verdict names a capacity that can be made sufficient, if there is one.
        let can_suffice = |plan: &Plan| !plan.sizes.enough.is_empty();
        let (slider, search) =
            self.searches.iter().find(|(_, search)| can_suffice(search.plan())).unwrap_or(first);
        let mut plan = search.plan().clone();
        let worst_start =
            plan.rows[0].now.as_ref().and_then(|now| now.kind.outage()).map(|outage| outage.at);
        if let Some(outage) = site
            .chosen_outage(&self.choices)
            .filter(|outage| worst_start.is_some_and(|at| at != outage.at))
        {
            plan.caveats.push(format!(
                "The outage was tried at each peak of traffic, and this is the worst. The scenario \
                 below has it at {}.",
                loaded.scenario.start.after(outage.at)
            ));
        }
        let initial_curves = self
            .initial_curves
            .get(slider)
            .filter(|_| !site.is_initial_apart_from(*slider, &self.choices));
        let view = WhatIfView {
            plan: &plan,
            is_judged: search.is_judged(),
            is_sized: search.is_sized(),
            initial_curves: initial_curves.map(Vec::as_slice),
            sliders: &sliders,
            controls: &site.controls,
            choices: &self.choices,
        };
        json!({ "html": render_outputs(&view) })
    }

    fn slider_result(&self, slider: usize) -> SliderResult<'_> {
        match self.searches.iter().find(|(own, _)| *own == slider) {
            None => SliderResult::Unused,
            Some((_, search)) if search.is_sized() => SliderResult::Known(&search.plan().rows[0]),
            Some(_) => SliderResult::Pending,
        }
    }

    fn print(&self) -> Json {
        let Some(loaded) = &self.loaded else { return Json::Null };
        let results = match simulation::try_run(&loaded.scenario, &mut (), &mut |_| true) {
            Ok(run) => run.results(&loaded.scenario),
            Err(stopped) => return json!({ "printed": stopped.to_string() }),
        };
        let text =
            Screen { width: 100, shows_all: true, page: None }.render(&run::report(&results));
        json!({ "printed": anstream::adapter::strip_str(&text).to_string() })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const OFFICE: &str = include_str!("../../../scenarios/office-1993.toml");

    fn open(session: &mut WhatIfSession, text: &str) -> Json {
        let request = json!({ "do": "open", "name": "office.toml", "text": text });
        serde_json::from_str(&session.handle_request(&request.to_string())).unwrap()
    }

    fn send(session: &mut WhatIfSession, request: &str) -> Json {
        serde_json::from_str(&session.handle_request(request)).unwrap()
    }

    #[test]
    fn choice_changes_scenario_text_and_answer() {
        let mut session = WhatIfSession::default();
        let opened = open(&mut session, OFFICE);
        let controls = opened["html"]["controls"].as_str().unwrap();
        for expected in ["Lines", "Faxes", "Outage", "server16", "hardened"] {
            assert!(controls.contains(expected), "{expected}: {controls}");
        }
        assert_eq!(send(&mut session, r#"{"do":"run"}"#), json!({ "more": true }));
        let before = send(&mut session, r#"{"do":"show"}"#);
        let mut choices = session.choices.clone();
        // The first control is the number of lines, which starts at 2.
        choices[0] += 2;
        let request = json!({ "do": "set", "choices": choices }).to_string();
        let text = send(&mut session, &request)["text"].as_str().unwrap().to_owned();
        assert_eq!(text, OFFICE.replace("\nlines = 2\n", "\nlines = 4\n"));
        send(&mut session, r#"{"do":"run"}"#);
        let after = send(&mut session, r#"{"do":"show"}"#);
        let headline = |response: &Json| response["html"]["say"].as_str().unwrap().to_owned();
        assert!(
            headline(&before).contains("2 lines") && headline(&after).contains("4 lines"),
            "{after}"
        );
    }

    #[test]
    fn invalid_scenario_reports_location_and_keeps_previous_state() {
        let mut session = WhatIfSession::default();
        open(&mut session, OFFICE);
        let response =
            open(&mut session, &OFFICE.replace("disk = \"5 MiB\"", "disk = \"5 apples\""));
        let problem = response["problem"].as_str().unwrap();
        assert!(problem.starts_with("office.toml:38:8: "), "{problem}");
        assert_eq!(send(&mut session, r#"{"do":"run"}"#), json!({ "more": true }));
    }

    #[test]
    fn scenario_without_targets_can_be_printed() {
        let mut session = WhatIfSession::default();
        open(&mut session, include_str!("../../../scenarios/patent/embodiment-4.toml"));
        let printed = send(&mut session, r#"{"do":"print"}"#);
        assert!(printed["printed"].as_str().unwrap().contains("digest "), "{printed}");
    }
}
