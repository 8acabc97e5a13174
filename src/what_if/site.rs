//! A site and what can be changed of it. Each choice changes the text of the scenario, so that the text alone says what is
//! answered.

use serde::{Deserialize, Serialize};

use crate::experiment::Source;
use crate::experiment::capacity::resource::SizedResource;
use crate::experiment::capacity::situations::default_failure_time;
use crate::experiment::capacity::{CapacityRequest, default_targets};
use crate::experiment::criteria::Targets;
use crate::record::capacity::{OutageSpec, OutageTarget, SituationKind};
use crate::report::format;
use crate::report::page::what_if::{Control, ControlKind};
use crate::scenario::{
    Arrivals, Axis, Fault, FaultSchedule, LoadedScenario, MetricClaim, Overrides, Scenario,
    Traffic, parse, unquote,
};
use crate::systems;
use crate::units::Time;

/// Runs with each number, at most, as with `faxsim plan`.
const MOST: u32 = 200;
/// How many points a curve has, about.
const POINTS: usize = 12;
/// So many times as many faxes as come, in hundredths.
const LOADS: [u32; 19] =
    [25, 50, 60, 70, 80, 90, 100, 110, 120, 130, 140, 150, 160, 170, 180, 200, 220, 250, 300];
/// Who doesn't find a part among so many would not choose from more.
const PARTS: usize = 60;
/// For how long a part is out of order.
const HOURS: u64 = 4;

/// A scenario as a page has it, with what was asked on the command line.
#[derive(Clone, Debug, Default, Deserialize, Serialize)]
pub(crate) struct Given {
    /// The name of its file.
    pub(crate) name: String,
    pub(crate) text: String,
    /// What has to hold; the usual where nobody says it.
    #[serde(default)]
    pub(crate) targets: Vec<String>,
    /// What is to be enough, with its numbers: `path=values`.
    #[serde(default)]
    pub(crate) choose: Option<String>,
    /// What else can be changed: `path=values` each.
    #[serde(default)]
    pub(crate) vary: Vec<String>,
}

/// The text of a scenario that needs no other file, and how many faxes of logs are in it.
pub(crate) fn carried(loaded: &LoadedScenario) -> (String, usize) {
    let rows = loaded.scenario.traffic.iter().map(|traffic| match &traffic.arrivals {
        Arrivals::Log(replay) => replay.rows.len(),
        _ => 0,
    });
    match rows.sum() {
        0 => (loaded.text_with_overrides(), 0),
        rows => (loaded.text_with_inline_logs(), rows),
    }
}

/// What a choice changes.
#[derive(Clone, Debug)]
enum Change {
    /// These options `--set`.
    Set(Vec<String>),
    /// This part is out of order.
    Down(String),
}

/// A site.
pub(super) struct Site {
    given: Given,
    pub(super) title: String,
    pub(super) controls: Vec<Control>,
    /// By control, then by choice.
    changes: Vec<Vec<Change>>,
    /// What is to be enough; nothing where there is no such question.
    supply: Option<SizedResource>,
}

impl Site {
    pub(super) fn new(given: &Given) -> Result<Self, String> {
        let loaded = read(given, &given.text, Vec::new())?;
        let title = match &loaded.scenario.title {
            title if title.is_empty() => given.name.clone(),
            title => title.clone(),
        };
        let given = given.clone();
        let mut site =
            Self { given, title, controls: Vec::new(), changes: Vec::new(), supply: None };
        if site.claims(&loaded)?.is_empty() {
            return Ok(site);
        }
        site.add_supply(&loaded.scenario)?;
        site.add_load(&loaded.scenario);
        site.add_parts(&loaded.scenario);
        site.add_rules(&loaded.scenario);
        site.add_axes(&loaded.scenario)?;
        Ok(site)
    }

    fn add(
        &mut self,
        name: &str,
        label: &str,
        form: ControlKind,
        now: usize,
        choices: Vec<(String, Change)>,
    ) {
        if choices.len() < 2 && form != ControlKind::CapacitySlider {
            return;
        }
        let (values, changes) = choices.into_iter().unzip();
        self.controls.push(Control {
            name: name.to_owned(),
            label: label.to_owned(),
            kind: form,
            initial: now,
            values,
        });
        self.changes.push(changes);
    }

    /// Lines or channels: those that were asked about, or what limits the site.
    fn add_supply(&mut self, scenario: &Scenario) -> Result<(), String> {
        let source = Source { name: &self.given.name, text: &self.given.text };
        let axis = self.given.choose.as_deref().map(Axis::parse).transpose()?;
        let (supply, mut numbers) = if let Some(axis) = &axis {
            let supply = SizedResource::from_axis(source, &[], axis).ok_or_else(|| {
                format!("{} is not a number of lines or channels; use --vary for it", axis.path)
            })?;
            (supply, axis.values.iter().filter_map(|value| unquote(value).parse().ok()).collect())
        } else {
            // Where that is not one number, it is that of the first.
            let supply = SizedResource::from_scenario(scenario).unwrap_or_else(|_| match &scenario
                .trunks[..]
            {
                [] => SizedResource::Lines(vec![0]),
                _ => SizedResource::Channels(0),
            });
            (supply, Vec::new())
        };
        let have = supply.capacity(scenario);
        if numbers.is_empty() {
            let most = (2 * have).max(have + 6);
            let step = most.div_ceil(100);
            numbers = (supply.min_capacity(scenario)..=most)
                .filter(|it| it.is_multiple_of(step))
                .collect();
        }
        numbers.push(have);
        numbers.sort_unstable();
        numbers.dedup();
        let paths: Vec<_> = match (&supply, axis) {
            (_, Some(axis)) => vec![axis.path],
            (SizedResource::Channels(trunk), None) => {
                vec![format!("{}.channels", scenario.trunks[*trunk].name)]
            }
            (SizedResource::Lines(servers), None) => servers
                .iter()
                .map(|server| format!("{}.lines", scenario.servers[*server].name))
                .collect(),
        };
        let now = numbers.iter().position(|number| *number == have).unwrap_or(0);
        let set = |number: &u32| {
            Change::Set(paths.iter().map(|path| format!("{path}={number}")).collect())
        };
        let choices = numbers.iter().map(|number| (number.to_string(), set(number)));
        let label = match &supply {
            SizedResource::Channels(_) => "Channels".to_owned(),
            SizedResource::Lines(servers) if servers.len() > 1 => "Lines per server".to_owned(),
            SizedResource::Lines(_) if scenario.servers.len() == 1 => "Lines".to_owned(),
            SizedResource::Lines(servers) => {
                format!("Lines of {}", scenario.servers[servers[0]].name)
            }
        };
        let choices = choices.collect();
        self.add(supply.noun(), &label, ControlKind::CapacitySlider, now, choices);
        self.supply = Some(supply);
        Ok(())
    }

    fn add_load(&mut self, scenario: &Scenario) {
        let is_random = |it: &Traffic| matches!(it.arrivals, Arrivals::Poisson { .. });
        if !scenario.traffic.iter().filter(|it| it.active).all(is_random) {
            return;
        }
        let now = LOADS.iter().position(|share| *share == 100).unwrap_or(0);
        let choice = |share: &u32| {
            // A number that is written as it is meant.
            let load = (scenario.load * f64::from(*share) * 100.0).round() / 10_000.0;
            (format!("{share}%"), Change::Set(vec![format!("load={load:?}")]))
        };
        self.add("faxes", "Faxes", ControlKind::Slider, now, LOADS.iter().map(choice).collect());
    }

    fn add_parts(&mut self, scenario: &Scenario) {
        let servers = scenario.servers.iter().map(|server| &server.name);
        let parts = servers.chain(scenario.trunks.iter().map(|trunk| &trunk.name)).take(PARTS);
        let parts = parts.map(|part| (part.clone(), Change::Down(part.clone())));
        let nothing = ("nothing".to_owned(), Change::Set(Vec::new()));
        let choices = std::iter::once(nothing).chain(parts).collect();
        self.add("down", "Outage", ControlKind::DropDown, 0, choices);
    }

    fn add_rules(&mut self, scenario: &Scenario) {
        if scenario.servers.len() < 2 {
            return;
        }
        let mut names: Vec<_> = systems::entries().map(systems::Entry::name).collect();
        if !names.contains(&scenario.rules) {
            names.insert(0, scenario.rules);
        }
        let is_possible = |name: &&str| {
            let set = vec![format!("rules={name}")];
            *name == scenario.rules || read(&self.given, &self.given.text, set).is_ok()
        };
        names.retain(is_possible);
        let now = names.iter().position(|name| *name == scenario.rules).unwrap_or(0);
        let choice = |name: &&str| {
            ((*name).to_owned(), Change::Set(vec![format!("rules={}", format::policy_name(name))]))
        };
        self.add("rules", "Policy", ControlKind::DropDown, now, names.iter().map(choice).collect());
    }

    /// What was asked for, or what the scenario says that its studies vary.
    fn add_axes(&mut self, scenario: &Scenario) -> Result<(), String> {
        let asked = self.given.vary.iter().map(|axis| Axis::parse(axis));
        let asked = asked.collect::<Result<Vec<_>, _>>()?;
        let own = scenario.study.vary.iter().filter(|axis| {
            let change = |change: &Change| matches!(change, Change::Set(set) if set.iter().any(|it| it.starts_with(&format!("{}=", axis.path))));
            !self.changes.iter().flatten().any(change)
        });
        let own: Vec<_> = own.cloned().collect();
        for axis in if asked.is_empty() { own } else { asked } {
            let choice = |value: &String| {
                let set = format!("{}={value}", axis.path);
                (unquote(value).to_owned(), Change::Set(vec![set]))
            };
            let mut choices: Vec<_> = axis.values.iter().map(choice).collect();
            let mut now = None;
            for (at, (_, change)) in choices.iter().enumerate() {
                let Change::Set(set) = change else { continue };
                let with = read(&self.given, &self.given.text, set.clone())?;
                if with.scenario == *scenario {
                    now.get_or_insert(at);
                }
            }
            if now.is_none() {
                choices.insert(0, ("as it is".to_owned(), Change::Set(Vec::new())));
            }
            let form = if now.is_some() && choices.len() > 2 {
                ControlKind::Slider
            } else {
                ControlKind::DropDown
            };
            self.add(&axis.path, &axis.path, form, now.unwrap_or(0), choices);
        }
        Ok(())
    }

    /// The scenario with these choices.
    pub(super) fn with(&self, choices: &[usize]) -> Result<LoadedScenario, String> {
        let (mut text, mut set) = (self.given.text.clone(), Vec::new());
        for ((control, changes), &choice) in self.controls.iter().zip(&self.changes).zip(choices) {
            match changes.get(choice) {
                Some(_) if choice == control.initial => {}
                Some(Change::Set(more)) => set.extend(more.iter().cloned()),
                Some(Change::Down(part)) => text += &self.fault(part)?,
                None => return Err(format!("{} has no choice {choice}", control.label)),
            }
        }
        read(&self.given, &text, set)
    }

    /// A fault in the busiest hour, as a table more.
    fn fault(&self, part: &str) -> Result<String, String> {
        let scenario = read(&self.given, &self.given.text, Vec::new())?.scenario;
        let at = default_failure_time(&scenario);
        let clock = scenario.start.after(at);
        let is_told = scenario.start.is_explicit() && at.as_nanos().is_multiple_of(1_000_000_000);
        let at = if is_told { clock.to_string() } else { at.since(Time::ZERO).to_string() };
        let before = if self.given.text.ends_with('\n') { "" } else { "\n" };
        Ok(format!(
            "{before}\n[[faults]]\nname = \"what-if\"\npart = \"{part}\"\nat = \"{at}\"\nrepair-after = \"{HOURS} h\"\n"
        ))
    }

    /// The situation with these choices. The fault of a part that is down is the scenario's last.
    fn kind(&self, scenario: &Scenario, choices: &[usize]) -> Result<SituationKind, String> {
        let mut chosen =
            self.changes.iter().zip(choices).filter_map(|(of, choice)| of.get(*choice));
        let is_down = chosen.any(|change| matches!(change, Change::Down(_)));
        let Some(Fault { part, when: FaultSchedule::At { instants, repair_after }, .. }) =
            scenario.faults.last().filter(|_| is_down)
        else {
            return Ok(SituationKind::Baseline);
        };
        let (at, lasts) = (instants[0], *repair_after);
        let window = scenario
            .outage_window(at, lasts)
            .ok_or("the outage lies outside the measured period")?;
        Ok(SituationKind::Outage(OutageSpec {
            part: OutageTarget::Scripted(scenario.component(*part)),
            at,
            duration: lasts,
            window,
        }))
    }

    /// What has to hold.
    fn claims(&self, loaded: &LoadedScenario) -> Result<Vec<MetricClaim>, String> {
        let usual = default_targets(&loaded.scenario);
        let targets: Vec<_> = match &self.given.targets[..] {
            [] => usual,
            targets => targets.iter().map(String::as_str).collect(),
        };
        targets.into_iter().map(|target| loaded.claim(target)).collect()
    }

    /// What is asked of this scenario, if there is something to ask.
    pub(super) fn question(
        &self,
        loaded: &LoadedScenario,
        choices: &[usize],
    ) -> Result<Option<CapacityRequest>, String> {
        let Some(supply) = &self.supply else { return Ok(None) };
        let targets =
            Targets { claims: self.claims(loaded)?, are_default: self.given.targets.is_empty() };
        let situations = vec![(self.kind(&loaded.scenario, choices)?, targets)];
        let source = Source { name: &self.given.name, text: loaded.text() };
        CapacityRequest::new(source, &[], &loaded.scenario, supply.clone(), situations, MOST)
            .map(Some)
    }

    /// The choices apart from that of lines or channels.
    pub(super) fn beside_supply(&self, choices: &[usize]) -> Vec<usize> {
        choices.iter().skip(usize::from(self.supply.is_some())).copied().collect()
    }

    /// The numbers of lines or channels on curves.
    pub(super) fn drawn(&self) -> Vec<u32> {
        let numbers = self.controls.first().map_or(&[][..], |control| &control.values);
        let numbers: Vec<_> = numbers.iter().filter_map(|number| number.parse().ok()).collect();
        let (step, last) = (numbers.len().div_ceil(POINTS).max(1), numbers.len().saturating_sub(1));
        let is_drawn = |at: &usize| (last - at).is_multiple_of(step) || *at == 0;
        (0..numbers.len()).filter(is_drawn).map(|at| numbers[at]).collect()
    }
}

fn read(given: &Given, text: &str, set: Vec<String>) -> Result<LoadedScenario, String> {
    parse(&given.name, text, &Overrides { seed: None, set }).map_err(|problem| problem.to_string())
}
