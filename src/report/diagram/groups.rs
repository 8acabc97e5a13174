//! Collapses elements that are wired alike. An element that is wired differently from the rest of
//! its group, perhaps by mistake, gets a box of its own.

use std::collections::BTreeSet;

use super::wiring::{Element, Kind, Relation, Wiring};
use crate::base::ordering::{CompactMap, CompactSet};

/// With more boxes of one kind, the next coarser [`Detail`] is used.
pub(super) const MAX_BOXES: usize = 12;

/// The criteria for grouping elements, from the finest to the coarsest.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Detail {
    /// Only members of a numbered series, such as `fax1` and `fax2`, share a box.
    Series,
    /// As [`Self::Series`], but the names and sizes of servers and clients are ignored.
    Network,
    /// All names and sizes are ignored.
    Structure,
    /// Only the kinds of an element's neighbours count.
    Neighbours,
}

/// Elements that share a box.
#[derive(Debug)]
pub(super) struct Group<'w> {
    pub(super) kind: Kind,
    pub(super) members: Vec<&'w Element>,
    /// The names of the elements to which any member has each relation.
    pub(super) related: CompactMap<Relation, CompactSet<&'w str>>,
}

/// The groups of a site, and their links as `(from, relation, to)`.
#[derive(Debug)]
pub(super) struct Groups<'w> {
    pub(super) all: Vec<Group<'w>>,
    pub(super) links: BTreeSet<(usize, Relation, usize)>,
}

impl<'w> Groups<'w> {
    pub(super) fn new(wiring: &'w Wiring) -> Self {
        let details = [Detail::Series, Detail::Network, Detail::Structure, Detail::Neighbours];
        let group_of = details.into_iter().find_map(|detail| partition(wiring, detail));
        let group_of = group_of.expect("the coarsest detail has no limit");
        let mut all = Vec::<Group<'w>>::new();
        for (element, &group) in wiring.elements.iter().zip(&group_of) {
            match all.get_mut(group) {
                Some(group) => group.members.push(element),
                None => all.push(Group {
                    kind: element.kind,
                    members: vec![element],
                    related: CompactMap::new(),
                }),
            }
        }
        let mut links = BTreeSet::new();
        for &(from, relation, to) in &wiring.links {
            links.insert((group_of[from], relation, group_of[to]));
            all[group_of[from]]
                .related
                .entry(relation)
                .or_default()
                .insert(&wiring.elements[to].name);
        }
        Self { all, links }
    }

    /// Returns the groups to which `group` has `relation`.
    pub(super) fn targets(&self, group: usize, relation: Relation) -> Vec<usize> {
        let links = self.links.range((group, relation, 0)..=(group, relation, usize::MAX));
        links.map(|&(.., to)| to).collect()
    }

    /// Returns the groups that have `relation` to `group`.
    pub(super) fn sources(&self, group: usize, relation: Relation) -> Vec<usize> {
        let links = self.links.iter().filter(|&&(_, it, to)| (it, to) == (relation, group));
        links.map(|&(from, ..)| from).collect()
    }

    pub(super) fn of_kind(&self, kind: Kind) -> impl Iterator<Item = usize> {
        (0..self.all.len()).filter(move |&group| self.all[group].kind == kind)
    }

    /// Returns the names of the members of `group`.
    pub(super) fn names(&self, group: usize) -> Vec<&'w str> {
        self.all[group].members.iter().map(|it| it.name.as_str()).collect()
    }
}

/// Splits a name such as `fax12` into its stem and its number.
pub(super) fn split_number(name: &str) -> (&str, Option<u64>) {
    let stem = name.trim_end_matches(|it: char| it.is_ascii_digit());
    match &name[stem.len()..] {
        digits if digits.starts_with('0') || stem.is_empty() => (name, None),
        digits => digits.parse().map_or((name, None), |number| (stem, Some(number))),
    }
}

/// Returns the group of each element, or `None` if `detail` gives too many boxes. Groups are split
/// until all their members have the same relations to the same groups (colour refinement).
fn partition(wiring: &Wiring, detail: Detail) -> Option<Vec<usize>> {
    let mut series = CompactSet::new();
    for element in &wiring.elements {
        if let (stem, Some(1)) = split_number(&element.name) {
            series.insert((element.kind, stem));
        }
    }
    // Tells a hub from the LANs around it.
    let mut bridge_counts = vec![0; wiring.elements.len()];
    for &(from, relation, to) in &wiring.links {
        bridge_counts[to] +=
            usize::from(wiring.elements[from].kind == Kind::Bridge && relation == Relation::Wire);
    }
    let mut group_of =
        number_distinct(wiring.elements.iter().zip(bridge_counts).map(|(element, bridges)| {
            let Element { kind, name, size, note, warning } = element;
            let is_equipment = matches!(kind, Kind::Server | Kind::Client);
            let has_name = detail == Detail::Series || detail == Detail::Network && !is_equipment;
            let (stem, _) = split_number(name);
            // A few LANs, trunks or domains are the site's outline, so each keeps its own box.
            let is_in_series = is_equipment && series.contains(&(*kind, stem));
            let name = if is_in_series { stem } else { name };
            (kind, note, warning, bridges > 2, has_name.then_some((name, size)))
        }));
    loop {
        if detail != Detail::Neighbours && exceeds_limit(wiring, &group_of) {
            return None;
        }
        let mut neighbours = vec![BTreeSet::new(); group_of.len()];
        for &(from, relation, to) in &wiring.links {
            neighbours[from].insert((relation, true, group_of[to]));
            // Clients are too many to tell servers apart by them.
            if wiring.elements[from].kind != Kind::Client || relation == Relation::Wire {
                neighbours[to].insert((relation, false, group_of[from]));
            }
        }
        let refined = number_distinct(group_of.iter().zip(neighbours));
        if refined == group_of || detail == Detail::Neighbours {
            return Some(refined);
        }
        group_of = refined;
    }
}

/// Numbers distinct `keys` from 0, in the order of their first occurrence.
fn number_distinct<K: Ord>(keys: impl Iterator<Item = K>) -> Vec<usize> {
    let mut known = CompactMap::new();
    let mut numbers = Vec::new();
    for key in keys {
        let next = known.len();
        numbers.push(*known.entry(key).or_insert(next));
    }
    numbers
}

fn exceeds_limit(wiring: &Wiring, group_of: &[usize]) -> bool {
    let mut by_kind = CompactMap::<Kind, CompactSet<usize>>::new();
    for (element, &group) in wiring.elements.iter().zip(group_of) {
        by_kind.entry(element.kind).or_default().insert(group);
    }
    by_kind.values().any(|groups| groups.len() > MAX_BOXES)
}
