//! Finds the devices that are trunks. A trunk gives the direction of all its calls at once.

use super::directions::{Rank, Routes, near_end};
use super::own_numbers::{is_clearly_site, spread};
use crate::base::ordering::{CompactMap, CompactSet};
use crate::scenario::call_logs::StringId;
use crate::scenario::call_logs::assembly::leg::Leg;
use crate::scenario::call_logs::assembly::routing::{CALLEE, CALLER, DEVICES, LOCAL_DEVICE};
use crate::scenario::call_logs::assembly::table::CdrTable;
use crate::scenario::call_logs::input::{values, words};
use crate::scenario::call_logs::mapping::rule::{Meaning, Origin, Rule, Subject};
use crate::scenario::call_logs::reading::tolerated_count;

/// Words by which a device's name says that it leads to the public network.
const NETWORK_WORDS: &str = "pstn carrier provider itsp telco";

fn devices(table: &CdrTable, leg: &Leg) -> [Option<StringId>; 2] {
    DEVICES.map(|subject| table.texts.first(leg.labels, subject))
}

fn rules_for(trunks: Vec<&str>, origin: Origin) -> [Rule; 2] {
    [
        Rule::new([Subject::CallerDevice.is(trunks.clone())], Meaning::INCOMING, origin),
        Rule::new([Subject::CalleeDevice.is(trunks)], Meaning::OUTGOING, origin),
    ]
}

fn names_network(device: &str) -> bool {
    words::split(device).iter().any(|word| words::is_in(NETWORK_WORDS, word))
}

/// Adds rules for the devices whose name, or the context of whose calls, shows them to be trunks.
pub(super) fn add_stated(table: &CdrTable, routes: &Routes<'_>, rules: &mut Vec<Rule>) {
    let mut balances: CompactMap<StringId, i64> = CompactMap::new();
    for (rule, legs) in &routes.taken {
        let step = match (Rank::of(rule), near_end(rule.meaning)) {
            (Rank::CallerOutside | Rank::Explicit, Some(CALLEE)) => 1,
            (Rank::Explicit | Rank::User | Rank::Inferred, _) | (_, Some(CALLEE)) => continue,
            _ => -1,
        };
        for device in legs.iter().filter_map(|leg| devices(table, leg)[CALLER]) {
            *balances.entry(device).or_default() += step;
        }
    }
    let mut trunks =
        table.texts.resolve_all(balances.iter().filter(|entry| *entry.1 > 0).map(|entry| *entry.0));
    trunks.extend(
        DEVICES
            .iter()
            .flat_map(|subject| table.texts.values(*subject))
            .filter(|name| names_network(name)),
    );
    trunks.retain(|name| *name != LOCAL_DEVICE);
    if trunks.is_empty() {
        return;
    }
    // Without a context, a call that has a trunk as its only channel, or at both ends, may go either way.
    let is_trunk = |device: StringId| trunks.contains(&table.texts.resolve(device));
    let is_unclear = |leg: &&&Leg| matches!(devices(table, leg), [Some(from), to] if is_trunk(from) && to.is_none_or(is_trunk));
    let [mut incoming, mut outgoing] = rules_for(trunks.clone(), Origin::Record);
    if routes.open.iter().filter(is_unclear).count() > tolerated_count(table.legs.len()) {
        incoming.conditions.push(Subject::CalleeDevice.is(trunks.clone()).or("").negated());
        outgoing.conditions.push(Subject::CallerDevice.is(trunks.clone()).negated());
    }
    for (rule, (_, legs)) in rules.iter_mut().zip(&routes.taken) {
        for end in [CALLER, CALLEE] {
            if Rank::of(rule) == Rank::BothInside
                && legs.iter().any(|leg| devices(table, leg)[end].is_some_and(is_trunk))
            {
                rule.conditions.push(DEVICES[end].is(trunks.clone()).negated());
            }
        }
    }
    let index = rules
        .iter()
        .rposition(|rule| Rank::of(rule) <= Rank::CallerOutside)
        .map_or(0, |last| last + 1);
    // A call that the system originates has the trunk as its only channel, so its context decides.
    let mut originated = Vec::new();
    for (rule, legs) in &routes.taken {
        let has_lone_trunk = legs
            .iter()
            .any(|leg| matches!(devices(table, leg), [Some(from), None] if is_trunk(from)));
        if has_lone_trunk && rule.meaning == Meaning::OUTGOING && Rank::of(rule) == Rank::OneInside
        {
            originated.push(rule.clone().within(&[Subject::CalleeDevice.is(vec![""])]));
        }
    }
    rules.splice(index..index, originated.into_iter().chain([incoming, outgoing]));
}

/// The calls of one device.
#[derive(Default)]
struct Usage {
    /// The number at the device and the number at the other end.
    pairs: Vec<[StringId; 2]>,
    is_at_end: [bool; 2],
    /// The number of calls whose other end has no device of its own.
    unpaired: usize,
    /// The number of calls whose other end is a device named after fax.
    facing_fax: usize,
}

/// Returns rules for the devices of `legs` that seem to be trunks.
pub(super) fn infer(table: &CdrTable, legs: &[&Leg]) -> Vec<Rule> {
    let mut usages: CompactMap<StringId, Usage> = CompactMap::new();
    let mut is_fax = CompactMap::new();
    for leg in legs {
        let devices = devices(table, leg);
        for end in [CALLER, CALLEE] {
            let Some(device) = devices[end] else { continue };
            let usage = usages.entry(device).or_default();
            usage.pairs.push([leg.parties()[end], leg.parties()[1 - end]]);
            usage.is_at_end[end] = true;
            match devices[1 - end].filter(|other| *other != device) {
                Some(other) => {
                    usage.facing_fax += usize::from(
                        *is_fax
                            .entry(other)
                            .or_insert_with(|| is_fax_device(table.texts.resolve(other))),
                    );
                }
                None => usage.unpaired += 1,
            }
        }
    }
    let verdicts: Vec<_> =
        usages.iter().map(|(device, usage)| (*device, usage.judge(table, *device))).collect();
    let mut rules = Vec::new();
    for origin in [Origin::Inferred, Origin::Guessed] {
        let trunks = table.texts.resolve_all(
            verdicts.iter().filter(|entry| entry.1 == Some(origin)).map(|entry| entry.0),
        );
        if !trunks.is_empty() {
            rules.extend(rules_for(trunks, origin));
        }
    }
    rules
}

fn is_fax_device(name: &str) -> bool {
    !names_network(name) && (words::mentions_fax(name) || name.to_lowercase().contains("modem"))
}

impl Usage {
    /// Returns how certain it is that `device` is a trunk, or `None` if it seems to be none.
    fn judge(&self, table: &CdrTable, device: StringId) -> Option<Origin> {
        let name = table.texts.resolve(device);
        let calls = self.pairs.len();
        let [here, there] = [0, 1].map(|side| self.numbers(side));
        let mixed = self
            .pairs
            .iter()
            .filter(|pair| there.contains(&pair[0]) || here.contains(&pair[1]))
            .count();
        // A name that is always at the same end of calls in both directions identifies no device.
        let is_two_sided = self.is_at_end.contains(&false) && mixed > tolerated_count(calls);
        let subscribers = self
            .pairs
            .iter()
            .filter(|pair| values::is_subscriber_number(table.texts.resolve(pair[0])))
            .count();
        if name == LOCAL_DEVICE
            || values::is_extension_device(name)
            || is_two_sided
            || self.unpaired * 2 > calls
            || subscribers * 2 <= calls
        {
            return None;
        }
        let [here, there] = [here, there].map(|numbers| table.texts.resolve_all(numbers));
        let faces_fax = self.facing_fax * 2 > calls;
        match (is_fax_device(name), faces_fax) {
            _ if names_network(name) => Some(Origin::Inferred),
            (true, false) => None,
            (true, true) if name.contains("modem") => None,
            (false, true) if is_clearly_site(&here, &there) => Some(Origin::Guessed),
            (false, true) => Some(Origin::Inferred),
            _ if is_clearly_site(&there, &here) => Some(Origin::Inferred),
            _ => (spread(&there, &here) < spread(&here, &there)).then_some(Origin::Guessed),
        }
    }

    fn numbers(&self, side: usize) -> CompactSet<StringId> {
        self.pairs.iter().map(|pair| pair[side]).collect()
    }
}
