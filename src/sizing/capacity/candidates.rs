//! The designs among which a plan searches, and their situations. A design is a list of `--set` options.

use super::axis::SearchAxis;
use super::contention;
use super::resource::SizedResource;
use super::trial::{Situation, busy_day_start};
use crate::analysis::experiment::design::path_of;
use crate::analysis::experiment::outage::Outage;
use crate::record::events::Direction;
use crate::scenario::traffic_load::profile::LoadProfile;
use crate::scenario::{LoadedScenario, Scenario, unquote};
use crate::sizing::cases::criteria::Targets;
use crate::sizing::cases::{CaseError, Requirements, changed_design, has_rate};
use crate::sizing::results::capacity::SituationKind;
use crate::sizing::results::plan::{
    Condition, Listing, Plan, ResourceFacts, Row, SiteFacts, Sizes,
};

/// The index of a value on each axis.
pub(crate) type Point = Vec<usize>;

/// A design that gives no valid cases.
#[derive(Clone, Debug, thiserror::Error)]
#[error("{}", describe(.options, .cause))]
pub(crate) struct CandidateError {
    pub(crate) options: Vec<String>,
    pub(crate) cause: Box<CaseError>,
}

fn describe(options: &[String], cause: &CaseError) -> String {
    let design = options.join(" and ");
    match cause {
        _ if options.is_empty() => cause.to_string(),
        CaseError::Scenario(error) => format!("with {design}: {}", error.message()),
        _ => format!("with {design}: {cause}"),
    }
}

/// A site, the keys that may change, and what the site must achieve.
#[derive(Clone, Copy)]
pub(crate) struct Candidates<'c> {
    pub(crate) loaded: &'c LoadedScenario,
    pub(crate) axes: &'c [SearchAxis],
    pub(crate) requirements: Requirements<'c>,
    /// The lines or channels being sized, unless another key is.
    pub(crate) resource: Option<&'c SizedResource>,
}

impl Candidates<'_> {
    /// Returns a plan with the facts about the site, and with rows that have no results yet.
    pub(crate) fn empty_plan(&self) -> Plan {
        let scenario = &self.loaded.scenario;
        let mut conditions =
            Vec::from_iter(scenario.has_incidents().then_some(Condition::WithoutFaults));
        conditions.push(Condition::AsWritten);
        conditions.extend(scenario.busy_day_factor().and(Some(Condition::BusyDay)));
        conditions.extend((0..self.requirements.situations.len()).map(Condition::Also));
        let chosen = self.axes.iter().filter(|axis| axis.is_chosen());
        Plan {
            site: site_facts(scenario),
            chosen: chosen.map(|axis| axis.path.clone()).collect(),
            resource: self.resource.map(|resource| resource_facts(resource, scenario)),
            listing: Listing::Situations,
            rows: conditions.into_iter().map(Row::new).collect(),
            sizes: Sizes::default(),
            with_free_changes: None,
            design: None,
            for_other_targets: None,
            prices: None,
            formula: None,
            costs: None,
            batch_advice: None,
            is_cut_short: false,
            caveats: Vec::new(),
            unstated_targets: Vec::new(),
            cancellation: None,
        }
    }

    pub(crate) fn largest(&self) -> Point {
        self.axes.iter().map(|axis| axis.values.len() - 1).collect()
    }

    pub(super) fn count(&self) -> usize {
        self.axes.iter().map(|axis| axis.values.len()).product()
    }

    /// Returns the design at `point`.
    pub(crate) fn options(&self, point: &[usize]) -> Vec<String> {
        let values = self.axes.iter().zip(point);
        values.flat_map(|(axis, &index)| axis.options(&axis.values[index])).collect()
    }

    pub(crate) fn load(&self, design: &[String]) -> Result<LoadedScenario, CandidateError> {
        if design.is_empty() {
            return Ok(self.loaded.clone());
        }
        changed_design(self.loaded, design).map_err(|cause| error_in(design, cause))
    }

    /// Returns the situations of `design` under a `condition`: one for each time at which it is tried.
    pub(crate) fn situations(
        &self,
        design: &[String],
        condition: Condition,
    ) -> Result<Vec<Situation>, CandidateError> {
        let loaded = self.load(design)?;
        self.situations_of(loaded, condition).map_err(|cause| error_in(design, cause))
    }

    /// Returns that of the [`Self::situations`] which is of this `kind`, or else the first.
    pub(crate) fn situation_like(
        &self,
        design: &[String],
        condition: Condition,
        kind: &SituationKind,
    ) -> Result<Situation, CandidateError> {
        let mut situations = self.situations(design, condition)?;
        let index = situations.iter().position(|situation| situation.kind == *kind);
        Ok(situations.swap_remove(index.unwrap_or(0)))
    }

    fn situations_of(
        &self,
        mut loaded: LoadedScenario,
        condition: Condition,
    ) -> Result<Vec<Situation>, CaseError> {
        let (kinds, targets) = match condition {
            Condition::Also(index) => self.requirements.situation(index, &loaded)?,
            Condition::BusyDay => {
                let factor = loaded.scenario.busy_day_factor().unwrap_or(1.0);
                (vec![SituationKind::BusyDay(factor)], self.requirements.with_voice(&loaded)?)
            }
            Condition::AsWritten | Condition::WithoutFaults => {
                (vec![SituationKind::Baseline], self.requirements.with_voice(&loaded)?)
            }
        };
        if condition == Condition::WithoutFaults {
            loaded.scenario.remove_incidents();
        }
        let Some(overrides) = kinds[0].overrides() else {
            return build_situations(kinds, &loaded, &targets, self.resource);
        };
        for path in overrides.iter().map(|option| path_of(option).trim()) {
            if self.axes.iter().any(|axis| axis.path == path) {
                return Err(CaseError::ChangesChosenKey(path.to_owned()));
            }
        }
        let changed = changed_design(&loaded, overrides)?;
        let resource = match self.resource {
            Some(sized) => Some(sized.for_changed_scenario(&loaded.scenario, &changed.scenario)?),
            None => None,
        };
        build_situations(kinds, &changed, &targets, resource.as_ref())
    }

    /// Returns a warning if the values of a key add traffic, although a search expects them to help.
    pub(crate) fn order_warning(&self) -> Option<String> {
        let faxes_at = |point: &[usize]| {
            Some(self.load(&self.options(point)).ok()?.scenario.simulated_faxes())
        };
        let most_faxes = faxes_at(&self.largest())?;
        for (index, SearchAxis { path, values, .. }) in self.axes.iter().enumerate() {
            let mut point = self.largest();
            point[index] = 0;
            if faxes_at(&point).is_some_and(|faxes| faxes < most_faxes) {
                let descending: Vec<_> = values.iter().rev().map(|value| unquote(value)).collect();
                return Some(format!(
                    "A higher {path} adds traffic, but the search assumes that later values do better. \
                     Without --choose, the headroom shows how much traffic the site can take. Or choose \
                     only {path}, from the highest value down, as in --choose \"{path}={}\".",
                    descending.join(",")
                ));
            }
        }
        None
    }

    /// Returns the axes along which the calls of one direction can take more and more channels.
    pub(super) fn competing_axes(&self) -> Result<Vec<(usize, Direction)>, CandidateError> {
        let largest = self.load(&self.options(&self.largest()))?;
        let mut axes = Vec::new();
        for axis in 0..self.axes.len() {
            let mut point = self.largest();
            point[axis] = 0;
            // Keys that are valid only together are reported if the search reaches them.
            let Ok(smallest) = self.load(&self.options(&point)) else { continue };
            let favoured = contention::favoured_direction(&smallest.scenario, &largest.scenario);
            axes.extend(favoured.map(|direction| (axis, direction)));
        }
        Ok(axes)
    }
}

fn error_in(design: &[String], cause: CaseError) -> CandidateError {
    CandidateError { options: design.to_vec(), cause: Box::new(cause) }
}

fn build_situations(
    kinds: Vec<SituationKind>,
    loaded: &LoadedScenario,
    targets: &Targets,
    resource: Option<&SizedResource>,
) -> Result<Vec<Situation>, CaseError> {
    let mut situations = Vec::new();
    for kind in kinds {
        let mut situation =
            Situation::new(kind, loaded.scenario.clone(), targets, resource.cloned())?;
        situation.merge_identical_cases(loaded);
        situations.push(situation);
    }
    Ok(situations)
}

fn site_facts(scenario: &Scenario) -> SiteFacts {
    /// A rate whose peak exceeds its mean by no more than this factor counts as constant.
    const CONSTANT_RATE: f64 = 1.05;
    let profile = LoadProfile::of_site(scenario);
    let measured = scenario.measured_window();
    SiteFacts {
        title: scenario.title.clone(),
        policy: scenario.policy,
        equipment: scenario.equipment(),
        parts: scenario.part_sizes(),
        start: scenario.start.since_monday(),
        end: measured.until,
        days: measured.length().as_secs_f64() / 86_400.0,
        expected_faxes: scenario.expected_faxes_in(measured),
        has_constant_rate: scenario.active_traffic().all(has_rate)
            && profile.fax_peak_ratio() <= CONSTANT_RATE,
        has_incidents: scenario.has_incidents(),
        shown_day_start: busy_day_start(scenario),
        without_faults: Outage::of_nothing(measured).replacing_options(scenario),
    }
}

fn resource_facts(resource: &SizedResource, scenario: &Scenario) -> ResourceFacts {
    let part = match resource {
        SizedResource::Lines(sized) if sized.len() == 1 && scenario.servers.len() > 1 => {
            Some(scenario.servers[sized[0]].name.clone())
        }
        _ => resource.distinct_trunk(scenario).map(str::to_owned),
    };
    ResourceFacts {
        noun: resource.noun(),
        servers: resource.server_count(),
        part,
        trunks: if let SizedResource::Trunks(trunks) = resource {
            trunks.clone()
        } else {
            Vec::new()
        },
        current: resource.capacity(scenario),
        total: resource.total_in(scenario),
        has_unequal_servers: *resource == SizedResource::UnequalLines,
    }
}
