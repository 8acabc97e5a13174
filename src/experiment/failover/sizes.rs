//! The `--set` options of recommended changes that give a number of lines or channels.

use crate::experiment::design::path_of;
use crate::record::decision::Change;
use crate::scenario::LoadedScenario;

const UNITS: [&str; 2] = ["lines", "channels"];

/// Returns whether the key at `path` is a number of lines or channels.
pub(super) fn is_size(path: &str) -> bool {
    path.rsplit('.').next().is_some_and(|key| UNITS.contains(&key))
}

/// An option such as `fax.lines=8`, or one that adds a part, such as `trunks.backup={channels=8}`.
pub(super) struct SizeOption {
    pub(super) count: u32,
    pub(super) adds_part: bool,
    /// The server, group or trunk.
    owner: String,
    is_lines: bool,
    /// The text of the option before and after the number.
    surroundings: [String; 2],
}

impl SizeOption {
    pub(super) fn parse(option: &str) -> Option<Self> {
        let path = path_of(option);
        let (first, last) = path.split_once('.')?;
        let (owner, unit, start) = match first {
            _ if is_size(path) => (first, last, path.len() + 1),
            "servers" => (last, UNITS[0], value_position(option, UNITS[0])?),
            "trunks" => (last, UNITS[1], value_position(option, UNITS[1])?),
            _ => return None,
        };
        let (before, value) = option.split_at(start);
        let (count, after) = value.split_at(value.find([',', '}']).unwrap_or(value.len()));
        Some(Self {
            count: count.parse().ok()?,
            adds_part: !is_size(path),
            owner: owner.to_owned(),
            is_lines: unit == UNITS[0],
            surroundings: [before.to_owned(), after.to_owned()],
        })
    }

    pub(super) fn with_count(&self, count: u32) -> String {
        let [before, after] = &self.surroundings;
        format!("{before}{count}{after}")
    }

    /// Returns the number that the part has in the `original` site. A new part needs at least as many
    /// as the smallest of its kind, because the targets may not count its calls.
    pub(super) fn least(&self, original: &LoadedScenario) -> u32 {
        let smallest = self.counts(original).into_iter().map(|(_, count)| count).min();
        self.original_count(original).or(smallest).unwrap_or(self.count)
    }

    /// Returns whether the part has `count` lines or channels in the `original` site.
    pub(super) fn is_present(&self, original: &LoadedScenario, count: u32) -> bool {
        self.original_count(original) == Some(count)
    }

    fn original_count(&self, original: &LoadedScenario) -> Option<u32> {
        let is_owner = |name: &str| {
            name == self.owner || original.server_group(name).is_some_and(|it| it.0 == self.owner)
        };
        self.counts(original).into_iter().find(|(name, _)| is_owner(name)).map(|(_, count)| count)
    }

    /// Returns the name and size of each part of this option's kind.
    fn counts<'s>(&self, site: &'s LoadedScenario) -> Vec<(&'s str, u32)> {
        if self.is_lines {
            site.scenario.servers.iter().map(|it| (it.name.as_str(), it.lines)).collect()
        } else {
            site.scenario.trunks.iter().map(|it| (it.name.as_str(), it.channels)).collect()
        }
    }
}

/// Returns the position of the value of `key` in the inline table of `option`.
fn value_position(option: &str, key: &str) -> Option<usize> {
    let starts = ['{', ','].map(|separator| format!("{separator}{key}="));
    starts.iter().find_map(|start| Some(option.find(start)? + start.len()))
}

fn sets_only_sizes(change: &Change) -> bool {
    change.set.iter().all(|option| is_size(path_of(option)))
}

/// Makes a change of each number of lines or channels. The number for a new part goes into the option
/// that adds the part.
pub(super) fn with_one_size_per_change(changes: Vec<Change>) -> Vec<Change> {
    let mut split: Vec<Change> = Vec::new();
    for change in changes {
        if !sets_only_sizes(&change) {
            split.push(change);
            continue;
        }
        for option in &change.set {
            if !resize_new_part(&mut split, option) {
                split.push(Change { set: vec![option.clone()], ..change.clone() });
            }
        }
    }
    split
}

/// If one of `changes` adds the part that `option` resizes, gives it that size and returns `true`.
fn resize_new_part(changes: &mut [Change], option: &str) -> bool {
    let Some(size) = SizeOption::parse(option) else { return false };
    for earlier in changes.iter_mut().flat_map(|change| &mut change.set) {
        let part = SizeOption::parse(earlier).filter(|it| it.adds_part && it.owner == size.owner);
        if let Some(part) = part {
            *earlier = part.with_count(size.count);
            return true;
        }
    }
    false
}

/// Joins the numbers of lines and channels that the same failure needs.
pub(super) fn merged_by_reason(changes: Vec<Change>) -> Vec<Change> {
    let mut merged: Vec<Change> = Vec::new();
    for change in changes {
        let same =
            merged.iter_mut().find(|it| sets_only_sizes(it) && it.needed_for == change.needed_for);
        match same.filter(|_| sets_only_sizes(&change)) {
            Some(same) => same.set.extend(change.set),
            None => merged.push(change),
        }
    }
    merged
}
