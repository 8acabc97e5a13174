//! The coverage marks of a custom protocol: its own messages and timers, and the situations that it
//! must reach sometimes.

use std::collections::BTreeMap;

use crate::node::systems::{DynNode, Policy, RegisteredProtocol};
use crate::protocol::{Message, NodeState, PropertyKind, Timer};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum MarkKind {
    Situation,
    Message,
    Timer,
}

impl MarkKind {
    pub(crate) const ALL: [Self; 3] = [Self::Situation, Self::Message, Self::Timer];
}

/// For each mark that has been reached, the number of runs or searches that reached it.
#[derive(Clone, Debug, Default)]
pub(crate) struct OwnMarks(BTreeMap<(MarkKind, &'static str), u32>);

impl OwnMarks {
    fn record(&mut self, kind: MarkKind, name: Option<&'static str>) {
        if let Some(name) = name {
            self.0.insert((kind, name), 1);
        }
    }

    pub(super) fn record_message(&mut self, message: &Message) {
        self.record(MarkKind::Message, message.custom_name());
    }

    pub(super) fn record_timer(&mut self, timer: Timer) {
        self.record(MarkKind::Timer, timer.custom_name());
    }

    /// Records the situations that `nodes` are in. Those that are already reached are not tested.
    pub(super) fn record_situations<'n>(
        &mut self,
        protocol: RegisteredProtocol,
        nodes: impl Iterator<Item = NodeState<'n, DynNode>>,
    ) {
        let is_open = |name| self.count(MarkKind::Situation, name) == 0;
        for name in protocol.situations_of(nodes, &is_open) {
            self.record(MarkKind::Situation, Some(name));
        }
    }

    pub(super) fn len(&self) -> usize {
        self.0.len()
    }

    /// Adds the marks of another part of the same run or search.
    pub(super) fn include(&mut self, other: &Self) {
        self.0.extend(&other.0);
    }

    /// Adds the counts of other runs or searches.
    pub(crate) fn add(&mut self, other: &Self) {
        for (&mark, count) in &other.0 {
            *self.0.entry(mark).or_default() += count;
        }
    }

    pub(crate) fn count(&self, kind: MarkKind, name: &'static str) -> u32 {
        self.0.get(&(kind, name)).copied().unwrap_or(0)
    }

    /// Returns the count of each mark of `kind` that was reached or that `policy` declares.
    pub(crate) fn counts(&self, kind: MarkKind, policy: &Policy) -> BTreeMap<&'static str, u32> {
        let mut counts = BTreeMap::new();
        let Policy::Registered(protocol) = policy else { return counts };
        let mut names = match kind {
            MarkKind::Situation => policy.own_properties(PropertyKind::Sometimes),
            MarkKind::Message => protocol.message_names().to_vec(),
            MarkKind::Timer => protocol.timer_names().to_vec(),
        };
        names.extend(self.0.keys().filter(|mark| mark.0 == kind).map(|mark| mark.1));
        for name in names {
            counts.insert(name, self.count(kind, name));
        }
        counts
    }

    /// Returns the marks of `kind` that `policy` declares, but that were never reached.
    pub(crate) fn missing(&self, kind: MarkKind, policy: &Policy) -> Vec<&'static str> {
        let counts = self.counts(kind, policy).into_iter();
        counts.filter(|&(_, count)| count == 0).map(|(name, _)| name).collect()
    }

    /// Returns a phrase such as "Offer, Request (never: Refusal)".
    pub(crate) fn describe(&self, kind: MarkKind, policy: &Policy) -> String {
        let separator = if kind == MarkKind::Situation { "; " } else { ", " };
        let mut reached: Vec<_> = self.counts(kind, policy).into_keys().collect();
        let missing = self.missing(kind, policy);
        reached.retain(|name| !missing.contains(name));
        let text = if reached.is_empty() { "none".to_owned() } else { reached.join(separator) };
        if missing.is_empty() {
            text
        } else {
            format!("{text} (never: {})", missing.join(separator))
        }
    }
}
