//! A site (a fax installation, described by a scenario) and the controls with which the what-if
//! page changes it. Every choice is applied to the scenario's text, so that the text alone defines
//! what is simulated.

use serde::{Deserialize, Serialize};

use crate::analysis::experiment::outage::Outage;
use crate::analysis::experiment::run_source::KeyedRun as _;
use crate::base::ids::Part;
use crate::base::ordering::StableSort as _;
use crate::base::units::{Span, Time};
use crate::base::words::capitalise;
use crate::node::systems;
use crate::scenario::{
    Arrivals, Axis, LoadedScenario, Overrides, Scenario, Traffic, parse, unquote,
};
use crate::sizing::capacity::resource::SizedResource;
use crate::sizing::cases::{CaseError, Requirements, WorkPeaks};
use crate::sizing::what_if::page::{Control, ControlKind};
use crate::sizing::what_if::refinement::SliderQuestion;

/// The approximate number of capacities that are plotted on each curve of results against capacity.
const CURVE_POINTS: usize = 12;
/// The selectable fax volumes, as percentages of the scenario's own volume.
const LOAD_PERCENTS: [u32; 19] =
    [25, 50, 60, 70, 80, 90, 100, 110, 120, 130, 140, 150, 160, 170, 180, 200, 220, 250, 300];
/// Maximum number of servers and trunks in the outage list. A longer list would be unusable.
const MAX_OUTAGE_CHOICES: usize = 60;
/// The duration of an outage that is selected on the page.
const OUTAGE_DURATION: Span = Span::from_secs(4 * 3_600);

/// The scenario embedded in a what-if page, with the options given on the command line.
#[derive(Clone, Debug, Default, Deserialize, Serialize)]
pub(crate) struct PageInput {
    /// The name of the scenario file.
    pub(crate) name: String,
    /// The scenario's TOML text.
    pub(crate) text: String,
    /// The service targets. If empty, those of the scenario apply.
    #[serde(default)]
    pub(crate) targets: Vec<String>,
    /// The `--choose` option: the resource to size and its candidate values, as `path=values`.
    #[serde(default)]
    pub(crate) choose: Option<String>,
    /// The `--vary` options: further settings to offer as controls, each as `path=values`.
    #[serde(default)]
    pub(crate) vary: Vec<String>,
}

/// Returns the scenario's text with its call logs inlined, so that it needs no other file. Also
/// returns the number of inlined log rows.
pub(crate) fn self_contained_text(loaded: &LoadedScenario) -> (String, usize) {
    let rows = loaded.scenario.traffic.iter().map(|traffic| match &traffic.arrivals {
        Arrivals::Log(replay) => replay.rows.len(),
        _ => 0,
    });
    match rows.sum() {
        0 => (loaded.text_with_overrides(), 0),
        rows => (loaded.text_with_inline_logs(), rows),
    }
}

/// The effect of a choice on the scenario.
#[derive(Clone, Debug)]
enum ScenarioChange {
    /// Applies these `--set` options.
    Set(Vec<String>),
    /// Takes a server or trunk down. This is the outage at the first of the times that are tried.
    Outage(Outage),
}

/// A scenario with its controls.
pub(super) struct Site {
    input: PageInput,
    pub(super) title: String,
    pub(super) controls: Vec<Control>,
    /// The effect of each choice, indexed by control and then by choice.
    changes: Vec<Vec<ScenarioChange>>,
    /// The lines or channels whose required number the page estimates. Each has a slider, and
    /// these are the first controls. Empty if the scenario has no targets.
    pub(super) resources: Vec<SizedResource>,
    work_peaks: Vec<Time>,
}

impl Site {
    pub(super) fn new(input: &PageInput) -> Result<Self, String> {
        let loaded = parse_scenario(input, &input.text, Vec::new())?;
        let title = match &loaded.scenario.title {
            title if title.is_empty() => input.name.clone(),
            title => title.clone(),
        };
        let input = input.clone();
        let mut site = Self {
            input,
            title,
            controls: Vec::new(),
            changes: Vec::new(),
            resources: Vec::new(),
            work_peaks: Vec::new(),
        };
        if !site.has_targets(&loaded)? {
            return Ok(site);
        }
        site.add_capacity_controls(&loaded)?;
        site.add_load_control(&loaded.scenario);
        site.add_outage_control(&loaded);
        site.add_policy_control(&loaded.scenario);
        site.add_axis_controls(&loaded.scenario)?;
        Ok(site)
    }

    /// Adds a control with `choices` as (label, effect) pairs, of which the one at index `initial`
    /// is preselected. A control with only one choice is omitted, unless it is the capacity slider.
    fn add_control(
        &mut self,
        name: &str,
        label: &str,
        kind: ControlKind,
        initial: usize,
        choices: Vec<(String, ScenarioChange)>,
    ) {
        if choices.len() < 2 && kind != ControlKind::CapacitySlider {
            return;
        }
        let (values, changes) = choices.into_iter().unzip();
        self.controls.push(Control {
            name: name.to_owned(),
            label: label.to_owned(),
            kind,
            initial,
            values,
        });
        self.changes.push(changes);
    }

    /// Adds the sliders for lines or channels. The first applies to the resource that `--choose`
    /// names, or else to the resource that limits the site's capacity. If there are several trunks,
    /// each has a slider.
    fn add_capacity_controls(&mut self, loaded: &LoadedScenario) -> Result<(), String> {
        let scenario = &loaded.scenario;
        let axis = self.input.choose.as_deref().map(Axis::parse).transpose()?;
        let first = match (&axis, &scenario.trunks[..]) {
            (Some(axis), _) => SizedResource::from_axis(loaded, axis).ok_or_else(|| {
                format!("{} is not a number of lines or channels; use --vary for it", axis.path)
            })?,
            // If the servers differ in their lines, size the first.
            (None, []) => match SizedResource::from_scenario(scenario) {
                SizedResource::UnequalLines => SizedResource::Lines(vec![0]),
                lines => lines,
            },
            (None, _) => SizedResource::Channels(0),
        };
        self.add_capacity_control(scenario, first, axis);
        for (index, trunk) in scenario.trunks.iter().enumerate() {
            let resource = SizedResource::Channels(index);
            let option = format!("{}.channels=", trunk.name);
            let has_control = self.resources.contains(&resource)
                || self.input.vary.iter().any(|axis| axis.starts_with(&option));
            if scenario.trunks.len() > 1 && !has_control {
                self.add_capacity_control(scenario, resource, None);
            }
        }
        Ok(())
    }

    /// Adds the slider for `resource`, with the values of `axis` if there is one.
    fn add_capacity_control(
        &mut self,
        scenario: &Scenario,
        resource: SizedResource,
        axis: Option<Axis>,
    ) {
        let values = axis.iter().flat_map(|axis| &axis.values);
        let mut capacities: Vec<u32> =
            values.filter_map(|value| unquote(value).parse().ok()).collect();
        let current = resource.capacity(scenario);
        if capacities.is_empty() {
            // One trunk may have to take over the calls of all others.
            let all_channels = scenario.trunks.iter().map(|trunk| trunk.channels).sum();
            let max_capacity = (2 * current).max(current + 6).max(all_channels);
            let step = max_capacity.div_ceil(100);
            capacities = (resource.min_capacity(scenario)..=max_capacity)
                .filter(|capacity| capacity.is_multiple_of(step))
                .collect();
        }
        capacities.push(current);
        capacities.stable_sort();
        capacities.dedup();
        let paths = axis.map_or_else(|| resource.paths(scenario), |axis| vec![axis.path]);
        let initial = capacities.iter().position(|capacity| *capacity == current).unwrap_or(0);
        let choice = |capacity: &u32| {
            let options = paths.iter().map(|path| format!("{path}={capacity}")).collect();
            (capacity.to_string(), ScenarioChange::Set(options))
        };
        let (name, label) = match (&resource, resource.distinct_trunk(scenario)) {
            (_, Some(trunk)) => (format!("{trunk}.channels"), format!("Channels of {trunk}")),
            (SizedResource::Lines(servers), _) if servers.len() > 1 => {
                ("lines".to_owned(), "Lines per server".to_owned())
            }
            (SizedResource::Lines(servers), _) if scenario.servers.len() > 1 => {
                ("lines".to_owned(), format!("Lines of {}", scenario.servers[servers[0]].name))
            }
            _ => (resource.noun().to_owned(), capitalise(resource.noun())),
        };
        let choices = capacities.iter().map(choice).collect();
        self.add_control(&name, &label, ControlKind::CapacitySlider, initial, choices);
        self.resources.push(resource);
    }

    /// Adds the slider for the fax volume, but only if all active traffic has Poisson arrivals.
    fn add_load_control(&mut self, scenario: &Scenario) {
        let is_poisson = |traffic: &Traffic| matches!(traffic.arrivals, Arrivals::Poisson { .. });
        if !scenario.traffic.iter().filter(|traffic| traffic.active).all(is_poisson) {
            return;
        }
        let initial = LOAD_PERCENTS.iter().position(|percent| *percent == 100).unwrap_or(0);
        let choice = |percent: &u32| {
            // Round, so that the scenario text shows no floating-point noise.
            let load = (scenario.load * f64::from(*percent) * 100.0).round() / 10_000.0;
            (format!("{percent}%"), ScenarioChange::Set(vec![format!("load={load:?}")]))
        };
        self.add_control(
            "faxes",
            "Faxes",
            ControlKind::Slider,
            initial,
            LOAD_PERCENTS.iter().map(choice).collect(),
        );
    }

    /// Adds the outage of each server and trunk, at the times that `faxsim plan` tries.
    fn add_outage_control(&mut self, loaded: &LoadedScenario) {
        let scenario = &loaded.scenario;
        let duration = Some(OUTAGE_DURATION);
        let measured = WorkPeaks::of(scenario).and_then(|peaks| peaks.simulate(&mut || true).ok());
        self.work_peaks = WorkPeaks::times(&measured.unwrap_or_default());
        let requirements = Requirements {
            targets: &self.input.targets,
            work_peaks: &self.work_peaks,
            ..Requirements::default()
        };
        let Some(&start) = requirements.outage_starts(loaded, duration).first() else { return };
        let servers = (0..scenario.servers.len()).map(|it| Part::Server(it.into()));
        let parts = servers.chain((0..scenario.trunks.len()).map(|it| Part::Trunk(it.into())));
        let mut choices = vec![("nothing".to_owned(), ScenarioChange::Set(Vec::new()))];
        for part in parts.take(MAX_OUTAGE_CHOICES) {
            let outage = Outage::new(scenario, vec![part], start, duration);
            choices.push((scenario.component(part).path(), ScenarioChange::Outage(outage)));
        }
        self.add_control("down", "Outage", ControlKind::DropDown, 0, choices);
    }

    fn add_policy_control(&mut self, scenario: &Scenario) {
        if scenario.servers.len() < 2 {
            return;
        }
        let mut names: Vec<_> = systems::entries().map(systems::Entry::name).collect();
        if !names.contains(&scenario.policy) {
            names.insert(0, scenario.policy);
        }
        let is_valid = |name: &&str| {
            let options = vec![format!("policy={name}")];
            *name == scenario.policy
                || parse_scenario(&self.input, &self.input.text, options).is_ok()
        };
        names.retain(is_valid);
        let initial = names.iter().position(|name| *name == scenario.policy).unwrap_or(0);
        let choice = |name: &&str| {
            ((*name).to_owned(), ScenarioChange::Set(vec![format!("policy={}", name)]))
        };
        self.add_control(
            "policy",
            "Policy",
            ControlKind::DropDown,
            initial,
            names.iter().map(choice).collect(),
        );
    }

    /// Adds a control for each axis (a scenario key with a list of values) given by `--vary`.
    /// Without `--vary`, uses the axes of the scenario's `[study]` table that have no control yet.
    fn add_axis_controls(&mut self, scenario: &Scenario) -> Result<(), String> {
        let requested = self.input.vary.iter().map(|axis| Axis::parse(axis));
        let requested = requested.collect::<Result<Vec<_>, _>>()?;
        let study_axes = scenario.study.vary.iter().filter(|axis| {
            let sets_same_path = |change: &ScenarioChange| matches!(change, ScenarioChange::Set(options) if options.iter().any(|option| option.starts_with(&format!("{}=", axis.path))));
            !self.changes.iter().flatten().any(sets_same_path)
        });
        let study_axes: Vec<_> = study_axes.cloned().collect();
        for axis in if requested.is_empty() { study_axes } else { requested } {
            let choice = |value: &String| {
                let option = format!("{}={value}", axis.path);
                (unquote(value).to_owned(), ScenarioChange::Set(vec![option]))
            };
            let mut choices: Vec<_> = axis.values.iter().map(choice).collect();
            // Preselect the first value that leaves the scenario unchanged.
            let mut initial = None;
            for (index, (_, change)) in choices.iter().enumerate() {
                let ScenarioChange::Set(options) = change else { continue };
                let changed = parse_scenario(&self.input, &self.input.text, options.clone())?;
                if changed.scenario == *scenario {
                    initial.get_or_insert(index);
                }
            }
            if initial.is_none() {
                choices.insert(0, ("as it is".to_owned(), ScenarioChange::Set(Vec::new())));
            }
            let kind = if initial.is_some() && choices.len() > 2 {
                ControlKind::Slider
            } else {
                ControlKind::DropDown
            };
            self.add_control(&axis.path, &axis.path, kind, initial.unwrap_or(0), choices);
        }
        Ok(())
    }

    pub(super) fn chosen_outage(&self, choices: &[usize]) -> Option<&Outage> {
        self.changes.iter().zip(choices).find_map(|(changes, &choice)| {
            match changes.get(choice)? {
                ScenarioChange::Outage(outage) => Some(outage),
                ScenarioChange::Set(_) => None,
            }
        })
    }

    /// Returns whether `choices` leave all controls but the one at the index `slider` as they were at first.
    pub(super) fn is_initial_apart_from(&self, slider: usize, choices: &[usize]) -> bool {
        let mut controls = self.controls.iter().zip(choices).enumerate();
        controls.all(|(index, (control, &choice))| index == slider || choice == control.initial)
    }

    /// Returns the scenario with `choices` applied. Any outage is left out, unless it `has_outage`.
    pub(super) fn apply_choices(
        &self,
        choices: &[usize],
        has_outage: bool,
    ) -> Result<LoadedScenario, String> {
        let mut text = self.input.text.clone();
        let mut overrides = Vec::new();
        for ((control, changes), &choice) in self.controls.iter().zip(&self.changes).zip(choices) {
            match changes.get(choice) {
                Some(_) if choice == control.initial => {}
                Some(ScenarioChange::Set(options)) => overrides.extend(options.iter().cloned()),
                Some(ScenarioChange::Outage(_)) if !has_outage => {}
                Some(ScenarioChange::Outage(outage)) => {
                    let scenario = parse_scenario(&self.input, &text, Vec::new())?.scenario;
                    text += if text.ends_with('\n') { "" } else { "\n" };
                    text += &outage.fault_tables(&scenario);
                }
                None => return Err(format!("{} has no choice {choice}", control.label)),
            }
        }
        parse_scenario(&self.input, &text, overrides)
    }

    /// Returns whether targets are given, or a default applies.
    fn has_targets(&self, loaded: &LoadedScenario) -> Result<bool, String> {
        match (Requirements { targets: &self.input.targets, ..Requirements::default() })
            .targets(loaded)
        {
            Ok(_) => Ok(true),
            Err(CaseError::NoDefaultTarget) => Ok(false),
            Err(error) => Err(error.to_string()),
        }
    }

    /// Returns the index of each capacity slider that matters with these `choices`, and the question of the size that
    /// it needs while all other controls stay as they are.
    pub(super) fn questions(
        &self,
        choices: &[usize],
    ) -> Result<Vec<(usize, SliderQuestion)>, String> {
        let site = self.apply_choices(choices, false)?;
        if self.resources.is_empty() || !self.has_targets(&site)? {
            return Ok(Vec::new());
        }
        let failed = self.chosen_outage(choices).map(|outage| outage.parts[0]);
        let mut sliders: Vec<_> = (0..self.resources.len()).collect();
        sliders.retain(|&slider| {
            !failed.is_some_and(|part| is_cut_off(&self.resources[slider], &site.scenario, part))
        });
        if sliders.is_empty() {
            // The page still needs a verdict.
            sliders.push(0);
        }
        let question = |slider: usize| SliderQuestion {
            site: site.clone(),
            resource: self.resources[slider].clone(),
            targets: self.input.targets.clone(),
            outage: failed.map(|part| {
                format!("{} down for {OUTAGE_DURATION}", site.scenario.component(part).path())
            }),
            work_peaks: self.work_peaks.clone(),
            curve_sizes: self.curve_capacities(slider),
        };
        Ok(sliders.into_iter().map(|slider| (slider, question(slider))).collect())
    }

    /// Returns the capacities at which the curves of the capacity slider at index `slider` have a
    /// point.
    fn curve_capacities(&self, slider: usize) -> Vec<u32> {
        let capacities = &self.controls[slider].values;
        let capacities: Vec<_> =
            capacities.iter().filter_map(|capacity| capacity.parse().ok()).collect();
        let step = capacities.len().div_ceil(CURVE_POINTS).max(1);
        let last_index = capacities.len().saturating_sub(1);
        let is_plotted = |index: &usize| (last_index - index).is_multiple_of(step) || *index == 0;
        (0..capacities.len()).filter(is_plotted).map(|index| capacities[index]).collect()
    }
}

/// Returns whether `resource` is a trunk that carries nothing while the part `failed` is down.
fn is_cut_off(resource: &SizedResource, scenario: &Scenario, failed: Part) -> bool {
    let SizedResource::Channels(trunk) = resource else { return false };
    let is_working_user = |server: usize| {
        failed != Part::Server(server.into())
            && scenario.trunks_of(server.into()).any(|it| it.index() == *trunk)
    };
    failed == Part::Trunk((*trunk).into()) || !(0..scenario.servers.len()).any(is_working_user)
}

fn parse_scenario(
    input: &PageInput,
    text: &str,
    overrides: Vec<String>,
) -> Result<LoadedScenario, String> {
    parse(&input.name, text, &Overrides { seed: None, set: overrides })
        .map_err(|problem| problem.to_string())
}
