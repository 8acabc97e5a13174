//! The back end of the page `what-if.html`. On that page, a user changes the settings of a site (a
//! fax installation, described by a scenario) and sees whether the site still meets its service
//! targets. This code runs in a browser, so requests and responses are JSON strings, and it uses no
//! clock, threads or files.
//!
//! - `site` holds the scenario and its controls. Each value of a control stands for `--set` options
//!   or for an extra fault.
//! - `peaks` tries an outage at each peak of traffic.
//! - `capacity::incremental` estimates how many lines or channels are needed, and
//!   refines that answer with each run.
//! - `page` renders the HTML. The page's script only inserts it.

pub(crate) mod page;
mod peaks;
mod site;

use serde::Deserialize;
use serde_json::{Value as Json, json};

use crate::base::ordering::CompactMap;
use crate::base::words::capitalise;
use crate::report::screen::Screen;
use crate::report::{format, run};
use crate::scenario::{LoadedScenario, ScenarioError};
use crate::simulation;
use crate::sizing::capacity::incremental::{IncrementalPlanner, RunCache};
use crate::sizing::design::add_changes;
use crate::sizing::results::capacity::{CapacityPlan, SizedTrunk};
use crate::sizing::what_if::page::{SliderResult, WhatIfView, render_controls, render_outputs};
use peaks::PeakPlanners;
use site::Site;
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
    /// A planner for each capacity slider that matters in `loaded`, with the slider's index. They
    /// run one after the other. Empty if the scenario has no targets.
    planners: Vec<(usize, PeakPlanners)>,
    /// The runs for earlier choices, by [`cache_key`] and then by peak.
    caches: CompactMap<(usize, Vec<usize>), Vec<RunCache>>,
    /// The reason why a run for `choices` has no result. Replaces the answer.
    limit_error: Option<ScenarioError>,
}

/// Returns the key of the runs that size the capacity slider at index `slider`. The key omits that
/// slider's own choice, because one cache holds the runs for all its values.
fn cache_key(slider: usize, choices: &[usize]) -> (usize, Vec<usize>) {
    let others = choices.iter().enumerate().filter(|(control, _)| *control != slider);
    (slider, others.map(|(_, choice)| *choice).collect())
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
        let loaded = site.apply_choices(&choices, 0)?;
        let mut requests = site.capacity_requests(&loaded, &choices)?;
        for peak in 1..site.chosen_outages(&choices).len() {
            requests
                .extend(site.capacity_requests(&site.apply_choices(&choices, peak)?, &choices)?);
        }
        for (slider, planners) in self.planners.drain(..) {
            self.caches.insert(cache_key(slider, &self.choices), planners.into_caches());
        }
        let mut by_slider = CompactMap::<_, Vec<_>>::new();
        for (slider, request) in requests {
            by_slider.entry(slider).or_default().push(request);
        }
        for (slider, requests) in by_slider {
            let mut caches = self.caches.remove(&cache_key(slider, &choices)).into_iter().flatten();
            let planner = |request| {
                IncrementalPlanner::new(request, site.curve_capacities(slider), caches.next())
            };
            self.planners.push((slider, PeakPlanners(requests.into_iter().map(planner).collect())));
        }
        let text = loaded.text_with_overrides();
        (self.loaded, self.choices, self.limit_error) = (Some(loaded), choices, None);
        Ok(json!({ "text": text }))
    }

    /// Executes one more run, and returns whether others remain.
    fn step(&mut self) -> bool {
        for (_, planner) in &mut self.planners {
            if self.limit_error.is_some() {
                break;
            }
            match planner.step() {
                Ok(true) => return true,
                Ok(false) => {}
                Err(stopped) => self.limit_error = stopped.into_limit_error(),
            }
        }
        false
    }

    fn show(&self) -> Json {
        let Some(site) = &self.site else { return json!({}) };
        if let Some(error) = &self.limit_error {
            let say = format::escape_xml(&capitalise(&format!("{error}.")));
            return json!({ "html": { "asked": "", "say": say, "results": "", "more": "" } });
        }
        let (Some(first), Some(loaded)) = (self.planners.first(), &self.loaded) else {
            let hint = "Edit the scenario below to see its results.";
            // The keys name the page's output areas: `asked` is the question, `say` the verdict,
            // and `more` the details.
            return json!({ "html": { "asked": "", "say": hint, "results": "", "more": "" } });
        };
        let sliders: Vec<_> = (0..site.resources.len()).map(|it| self.slider_result(it)).collect();
        // The verdict names a capacity that can be made sufficient, if there is one.
        let is_sufficient =
            |plan: &CapacityPlan| plan.situations[0].needed.min_sufficient.is_some();
        let can_suffice = |slider: usize| matches!(&sliders[slider], SliderResult::Known(plan) if is_sufficient(plan));
        let (slider, planners) = self.planners.iter().find(|it| can_suffice(it.0)).unwrap_or(first);
        let (planner, mut answer, is_final) = planners.worst();
        add_changes(&mut answer, loaded);
        let trunk = site.resources[*slider].distinct_trunk(&loaded.scenario);
        answer.trunks.extend(trunk.map(|name| SizedTrunk { name: name.to_owned(), floor: 0 }));
        let worst_start = answer.situations[0].kind.outage().map(|outage| outage.at);
        let first_start = site.chosen_outages(&self.choices).first().map(|outage| outage.at);
        if let Some(first_start) = first_start.filter(|_| first_start != worst_start) {
            answer.caveats.push(format!(
                "The outage was tried at each peak of traffic, and this is the worst. The scenario \
                 below has it at {}.",
                loaded.scenario.start.after(first_start)
            ));
        }
        let initial_choices: Vec<_> = site.controls.iter().map(|control| control.initial).collect();
        // The baseline, shown for comparison, is the scenario with every control at its initial
        // value.
        let initial_cache = self.caches.get(&cache_key(*slider, &initial_choices));
        let baseline_curves = initial_cache.map(|caches| planner.curves_from(&caches[0]));
        let view = WhatIfView {
            plan: &answer,
            is_complete: is_final,
            curves: &planner.curves(),
            baseline_curves: baseline_curves.as_deref(),
            sliders: &sliders,
            controls: &site.controls,
            choices: &self.choices,
        };
        json!({ "html": render_outputs(&view) })
    }

    fn slider_result(&self, slider: usize) -> SliderResult {
        let Some((_, planners)) = self.planners.iter().find(|it| it.0 == slider) else {
            return SliderResult::Unused;
        };
        match planners.has_runs().then(|| planners.worst()) {
            Some((_, plan, true)) => SliderResult::Known(Box::new(plan)),
            _ => SliderResult::Pending,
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
