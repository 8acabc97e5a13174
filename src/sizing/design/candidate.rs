//! A candidate design: the structure that some actions give the site, and its lines and channels.

use std::rc::Rc;
use std::slice;

use super::actions::{self, Action, Edit};
use super::reservations::reserved;
use crate::base::ids::Part;
use crate::base::ordering::{CompactMap, StableSort as _};
use crate::scenario::traffic_load::call_times::CallSource;
use crate::scenario::{LoadedScenario, NetworkGraph, Scenario};
use crate::sizing::impacts::selection::{self, Failure};
use crate::sizing::results::proposal::{ChangeKind, Item, PriceList};

/// The user's site, without faults.
pub(super) struct Site {
    pub(super) loaded: LoadedScenario,
    /// The options by which `loaded` differs from the user's site.
    pub(super) set: Vec<String>,
    /// The parts to fail. If empty, all are tried.
    pub(super) chosen_parts: Vec<String>,
    /// The size below which no new server or trunk goes, if the targets ignore some of its calls.
    pub(super) least_new_size: u32,
    /// Whether all parts that have the same size get the same new one, whatever their places.
    pub(super) keeps_equal_sizes: bool,
}

/// The site after some actions.
pub(super) struct Structure {
    /// The options of its [`Site`].
    site_set: Vec<String>,
    /// Includes those that do not apply to this structure.
    pub(super) actions: Vec<Action>,
    pub(super) edits: Vec<(Action, Edit)>,
    pub(super) loaded: LoadedScenario,
    /// The failures to survive, in sets that are much alike.
    pub(super) failures: Vec<Vec<Failure>>,
    pub(super) groups: Vec<SizeGroup>,
}

/// Servers or trunks that are alike, and so get the same number of lines or channels.
#[derive(Clone, Debug)]
pub(super) struct SizeGroup {
    pub(super) item: Item,
    pub(super) parts: Vec<String>,
    /// The number that each part has, which is 0 for a new one.
    pub(super) owned: u32,
    pub(super) least: u32,
    /// The only numbers from `least` on that a part can have, in ascending order. If empty, it can have any.
    pub(super) listed: Vec<u32>,
}

impl Structure {
    pub(super) fn new(site: &Site, mut actions: Vec<Action>) -> Rc<Self> {
        actions.stable_sort();
        actions.dedup();
        let (loaded, mut edits) = actions::apply(&site.loaded, &actions);
        for (_, edit) in &mut edits {
            match &mut edit.kind {
                ChangeKind::NewPart(part) => {
                    part.has_clients = has_own_calls(&loaded.scenario, &part.name);
                }
                // A candidate has its own sizes.
                ChangeKind::Reserved { .. } => {
                    edit.set.retain(|option| option.contains(".incoming-only="));
                }
                _ => {}
            }
        }
        let graph = NetworkGraph::approximate(&loaded);
        let mut structure = Self {
            site_set: site.set.clone(),
            actions,
            edits,
            loaded,
            failures: Vec::new(),
            groups: Vec::new(),
        };
        structure.list_failures(site, &graph);
        structure.list_groups(site, &graph);
        Rc::new(structure)
    }

    pub(super) fn applied(&self) -> Vec<Action> {
        self.edits.iter().map(|(action, _)| action.clone()).collect()
    }

    /// Returns the cost without lines and channels.
    pub(super) fn cost(&self, prices: &PriceList) -> f64 {
        self.edits.iter().map(|(_, edit)| edit.cost(prices)).sum()
    }

    pub(super) fn failure(&self, name: &str) -> Option<&Failure> {
        self.failures.iter().flatten().find(|failure| failure.names == [name])
    }

    /// Returns the failure `name` together with those that are much alike.
    pub(super) fn failures_like(&self, name: &str) -> &[Failure] {
        for alike in &self.failures {
            if alike.iter().any(|failure| failure.names == [name]) {
                return alike;
            }
        }
        &[]
    }

    fn list_failures(&mut self, site: &Site, graph: &NetworkGraph) {
        let scenario = &self.loaded.scenario;
        let mut all = Vec::new();
        for name in &site.chosen_parts {
            let Ok(parts) = self.loaded.parts_named(name) else { continue };
            let failure = Failure::new(name.clone(), parts, scenario);
            if !self.applied().contains(&Action::AssumeRedundant(name.clone(), failure.kind)) {
                all.push(failure);
            }
        }
        if site.chosen_parts.is_empty() {
            all = selection::of_every_part(scenario);
            all.retain(|failure| !failure.is_of_redundant_part(scenario));
        }
        let mut indices = CompactMap::new();
        for failure in all.into_iter().filter(|failure| failure.applies_to(scenario)) {
            let description = (failure.kind, graph.describe_failure(&failure.parts, scenario));
            let index = *indices.entry(description).or_insert(self.failures.len());
            match self.failures.get_mut(index) {
                Some(alike) => alike.push(failure),
                None => self.failures.push(vec![failure]),
            }
        }
    }

    fn list_groups(&mut self, site: &Site, graph: &NetworkGraph) {
        let scenario = &self.loaded.scenario;
        let mut indices = CompactMap::new();
        let original = &site.loaded.scenario;
        let owned: CompactMap<_, _> =
            sized_parts(original).map(|(part, _, size)| (part.owner(original), size)).collect();
        for (part, item, size) in sized_parts(scenario) {
            let name = part.owner(scenario);
            let owned = owned.get(name).copied().unwrap_or(0);
            if owned > 0 && !site.loaded.permits(&size_path(item, name)) {
                continue;
            }
            // The members of a table stay equal, unless they fail with different parts.
            let table = self.loaded.server_group(name);
            let mut members: Vec<_> = sized_parts(scenario).map(|(other, ..)| other).collect();
            members.retain(|&other| {
                other == part
                    || table.is_some() && self.loaded.server_group(other.owner(scenario)) == table
            });
            let mut likeness = graph.describe_failure(&members, scenario);
            for (index, alike) in (0..).zip(&self.failures) {
                let mut own = alike.iter().filter(|failure| failure.parts.contains(&part));
                if own.any(|failure| failure.parts.len() > 1 || table.is_none()) {
                    likeness.push(index);
                }
            }
            if site.keeps_equal_sizes {
                likeness.clear();
            }
            let new_name = (owned == 0).then_some(name);
            let mut least = if owned > 0 {
                size
            } else {
                size.min(site.least_new_size.max(reserved(scenario, part)[0] + 1))
            };
            let mut listed = Vec::new();
            if let Some(sizes) = listed_sizes(&self.loaded, name, &self.edits) {
                listed.extend((owned == least).then_some(owned));
                listed.extend(sizes.iter().filter(|&&listed| listed >= least));
                least = listed[0];
            }
            let index = *indices
                .entry((item, owned, new_name, likeness, listed.clone()))
                .or_insert(self.groups.len());
            if index == self.groups.len() {
                self.groups.push(SizeGroup { item, parts: Vec::new(), owned, least, listed });
            }
            self.groups[index].least = least.max(self.groups[index].least);
            self.groups[index].parts.push(name.to_owned());
        }
    }
}

fn has_own_calls(scenario: &Scenario, server: &str) -> bool {
    let mut clients = CallSource::all(scenario).into_iter().flat_map(|source| source.clients);
    clients
        .any(|client| scenario.server_name(scenario.clients[client.index()].servers[0]) == server)
}

/// Returns each server with its lines, and each trunk with its channels.
pub(super) fn sized_parts(scenario: &Scenario) -> impl Iterator<Item = (Part, Item, u32)> {
    let servers = scenario.servers.iter().enumerate();
    let trunks = scenario.trunks.iter().enumerate();
    servers.map(|(index, server)| (Part::Server(index.into()), Item::Line, server.lines)).chain(
        trunks.map(|(index, trunk)| (Part::Trunk(index.into()), Item::Channel, trunk.channels)),
    )
}

/// Returns the sizes in which a part can be bought. One that the `edits` have added has those of its model.
pub(super) fn listed_sizes<'s>(
    site: &'s LoadedScenario,
    name: &str,
    edits: &[(Action, Edit)],
) -> Option<&'s [u32]> {
    let new = edits.iter().filter_map(|(action, _)| action.new_part()).find(|new| new.name == name);
    site.listed_sizes(new.map_or(name, |new| &new.model))
}

/// Returns the first of any `listed` sizes from `size` on, or else the largest.
pub(super) fn next_size(listed: &[u32], size: u32) -> u32 {
    listed.iter().find(|&&other| other >= size).or(listed.last()).copied().unwrap_or(size)
}

pub(super) fn size_path(item: Item, table: &str) -> String {
    if item == Item::Line {
        format!("servers.{table}.lines")
    } else {
        format!("trunks.{table}.channels")
    }
}

#[derive(Clone)]
pub(super) struct Candidate {
    pub(super) structure: Rc<Structure>,
    /// The lines or channels of each part that may change.
    sizes: CompactMap<String, u32>,
}

impl Candidate {
    /// The lines or channels that are added in turn to a design that full runs do not confirm.
    pub(super) const MARGINS: [u32; 3] = [1, 2, 4];

    /// Gives all parts at least `size` lines or channels.
    pub(super) fn new(structure: &Rc<Structure>, size: u32) -> Self {
        Self { structure: Rc::clone(structure), sizes: CompactMap::new() }
            .resized(&structure.groups, size)
    }

    /// Gives the parts of `groups` this `size`, or the nearest that they can have.
    pub(super) fn resized(&self, groups: &[SizeGroup], size: u32) -> Self {
        let mut resized = self.clone();
        for group in groups {
            resized.sizes.extend(
                group
                    .parts
                    .iter()
                    .map(|part| (part.clone(), next_size(&group.listed, size.max(group.least)))),
            );
        }
        resized
    }

    /// Returns another `structure` with the sizes of this candidate.
    pub(super) fn with_structure(&self, structure: &Rc<Structure>) -> Self {
        let mut other = Self::new(structure, 0);
        for (part, size) in other.sizes.iter_mut() {
            *size = self.sizes.get(part).map_or(*size, |&own| own.max(*size));
        }
        other
    }

    pub(super) fn size_of(&self, group: &SizeGroup) -> u32 {
        group.parts.iter().map(|part| self.sizes[part]).max().unwrap_or(group.least)
    }

    /// Returns this candidate with no part of `groups` larger than `cap`, as far as they can be.
    pub(super) fn capped(&self, groups: &[SizeGroup], cap: u32) -> Self {
        let mut capped = self.clone();
        for group in groups.iter().filter(|group| self.size_of(group) > cap) {
            capped = capped.resized(slice::from_ref(group), group.below(cap + 1));
        }
        capped
    }

    /// Returns another `structure` with the sizes of this candidate. A further part gets the size of its model.
    pub(super) fn as_start_of(&self, structure: &Rc<Structure>) -> Self {
        let mut start = self.with_structure(structure);
        for part in structure.actions.iter().filter_map(Action::new_part) {
            let group = structure.groups.iter().find(|group| group.parts.contains(&part.name));
            if let Some(group) = group.filter(|_| !self.sizes.contains_key(&part.name))
                && let Some(&size) = self.sizes.get(&part.model)
            {
                start = start.resized(slice::from_ref(group), size);
            }
        }
        start
    }

    /// Returns this candidate with `margin` more on each part that has grown or has a reservation. If there is no such
    /// part, all grow. Reservations take half of that, and the first line, since either direction may lack it.
    pub(super) fn with_margin(&self, site: &Site, margin: u32) -> Self {
        let mut groups = self.structure.groups.clone();
        groups.retain(|group| self.size_of(group) > group.owned || self.reserved_on(group) > 0);
        let mut grown = self.clone();
        for group in if groups.is_empty() { &self.structure.groups } else { &groups } {
            grown = grown.resized(slice::from_ref(group), self.size_of(group) + margin);
        }
        grown.with_structure(&self.with_raised_reservations(site, margin.div_ceil(2)))
    }

    /// Returns the structure of this candidate with `step` more lines or channels in each reservation.
    pub(super) fn with_raised_reservations(&self, site: &Site, step: u32) -> Rc<Structure> {
        let mut actions = self.structure.applied();
        for action in &mut actions {
            if let Action::Reserve(_, count) | Action::ReserveOn(_, count, _) = action {
                *count += step;
            }
        }
        Structure::new(site, actions)
    }

    /// Returns the lines or channels that this candidate newly reserves on the parts of `group`.
    pub(super) fn reserved_on(&self, group: &SizeGroup) -> u32 {
        for (_, edit) in &self.structure.edits {
            if let ChangeKind::Reserved { item, parts, count } = &edit.kind
                && *item == group.item
                && parts.contains(&group.parts[0])
            {
                return *count;
            }
        }
        0
    }

    pub(super) fn scenario(&self) -> Scenario {
        let mut scenario = self.structure.loaded.scenario.clone();
        for server in &mut scenario.servers {
            server.spec.lines = self.sizes.get(&server.name).copied().unwrap_or(server.lines);
        }
        for trunk in &mut scenario.trunks {
            trunk.spec.channels = self.sizes.get(&trunk.name).copied().unwrap_or(trunk.channels);
        }
        scenario
    }

    /// Returns the parts that get more lines or channels, in groups with their new number.
    pub(super) fn enlargements(&self) -> Vec<(SizeGroup, u32)> {
        let mut enlargements = Vec::new();
        for group in &self.structure.groups {
            for parts in group.parts.chunk_by(|first, next| self.sizes[first] == self.sizes[next]) {
                let size = self.sizes[&parts[0]];
                if size > group.owned {
                    enlargements.push((SizeGroup { parts: parts.to_vec(), ..group.clone() }, size));
                }
            }
        }
        enlargements
    }

    pub(super) fn size_options(&self, group: &SizeGroup, size: u32) -> Vec<String> {
        let tables = self.structure.loaded.tables_for("servers", &group.parts);
        tables.iter().map(|table| format!("{}={size}", size_path(group.item, table))).collect()
    }

    /// Returns the `--set` options that turn the site into this candidate.
    pub(super) fn options(&self) -> Vec<String> {
        let mut set = self.structure.site_set.clone();
        set.extend(self.structure.edits.iter().flat_map(|(_, edit)| edit.set.clone()));
        for (group, size) in self.enlargements() {
            set.extend(self.size_options(&group, size));
        }
        set
    }

    /// Returns the cost of everything that the site does not have yet.
    pub(super) fn cost(&self, prices: &PriceList) -> f64 {
        self.structure.cost(prices)
            + self.cost_of(Item::Line, prices)
            + self.cost_of(Item::Channel, prices)
    }

    /// Returns the cost of the further lines, or channels.
    pub(super) fn cost_of(&self, item: Item, prices: &PriceList) -> f64 {
        let own = self.enlargements().into_iter().filter(|(group, _)| group.item == item);
        own.map(|(group, size)| group.cost(size, prices)).sum()
    }
}

impl SizeGroup {
    /// Returns the next possible size below `size`, or else the least.
    pub(super) fn below(&self, size: u32) -> u32 {
        let listed = self.listed.iter().rfind(|&&listed| listed < size);
        listed.map_or(size - 1, |&listed| listed).max(self.least)
    }

    pub(super) fn cost(&self, size: u32, prices: &PriceList) -> f64 {
        self.parts.len() as f64 * f64::from(size - self.owned) * prices.of(self.item)
    }
}
