//! Determines which party of each call is the site (the organisation that keeps the log) and which
//! calls are faxes.
//!
//! - The direction comes from a column that states it, or else from channels, contexts and device
//!   types. Failing that, it follows from which party has one of the site's numbers. These numbers
//!   are either configured or inferred: an extension is short, and a site number has calls with
//!   many other numbers, whereas a remote number has calls with few.
//! - A table may also contain voice calls. If the site's fax numbers are configured, calls on any
//!   other number count as voice calls. Otherwise a call's type or a party's name may mark it as a
//!   fax, and if nothing is marked, all calls count as faxes.

use std::collections::{BTreeMap, HashSet};

use crate::call_logs::assembly::leg::Leg;
use crate::call_logs::assembly::routing::{CALLEE, CALLER, Side};
use crate::call_logs::call::Direction;
use crate::call_logs::input::values::{self, CallDirection, INCOMING, OUTGOING};
use crate::call_logs::interner::{StringId, StringInterner};
use crate::call_logs::reading::{DirectionCounts, FaxRule};

/// Two phone numbers match if one ends with the other, provided that both have at least this many
/// digits. Shorter numbers must match exactly.
const MIN_SUFFIX_DIGITS: usize = 5;
/// A number of at most this many digits is an extension, not a subscriber's number.
const MAX_EXTENSION_DIGITS: usize = 4;
/// A number of at least this many digits is a subscriber's number.
const MIN_SUBSCRIBER_DIGITS: usize = 7;
/// The numbers in a block for direct inward dialling differ only in this many last digits.
const BLOCK_DIGITS: usize = 3;
/// How many calls it takes before the names of remote parties alone mark a number as a fax number.
const MIN_CALLS_FOR_REMOTE_NAMES: usize = 5;

/// An external call as seen from the site: `near` is the site's party and `far` the remote one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct CallSides {
    /// The direction, or `None` if neither party is known to be the site.
    pub(crate) direction: Option<Direction>,
    pub(crate) near: StringId,
    pub(crate) far: StringId,
    pub(crate) is_fax: bool,
}

pub(crate) struct Classification {
    /// The sides of each call, or `None` for an internal call.
    pub(crate) sides: Vec<Option<CallSides>>,
    pub(crate) directions: DirectionCounts,
    pub(crate) fax_rule: FaxRule,
}

/// Classifies `calls`. `fax_numbers` are the site's configured fax numbers and may be empty.
pub(crate) fn classify(
    calls: &[Leg],
    interner: &StringInterner,
    fax_numbers: &[String],
) -> Result<Classification, String> {
    let mut numbers = Numbers::new(calls, interner);
    let is_configured = !fax_numbers.is_empty();
    if is_configured {
        numbers.match_site(fax_numbers);
        if !calls.iter().any(|call| numbers.site_ends(call).contains(&true)) {
            return Err(format!(
                "no call is from or to {}; give the site's fax numbers as they appear in the call records",
                fax_numbers.join(" or ")
            ));
        }
    } else {
        numbers.infer_site(calls);
    }
    let mut directions = DirectionCounts::default();
    let sides_of = |call: &Leg| {
        let at_site = numbers.site_ends(call);
        let ends = numbers.ends(call);
        // The user's own numbers outrank a context, which may have been given an unusual role.
        let is_overruled = |direction: &CallDirection| {
            is_configured && at_site == [*direction == INCOMING, *direction == OUTGOING]
        };
        let routed = direction_of_ends(ends)
            .filter(|it| *it == CallDirection::Internal || !is_overruled(it));
        let (direction, count) = match (call.direction, routed) {
            (Some(stated), _) => (Some(stated), &mut directions.stated),
            (None, Some(routed)) => (Some(routed), &mut directions.routed),
            (None, None) if call.is_assumed_outgoing && !(is_configured && at_site[CALLEE]) => {
                (Some(OUTGOING), &mut directions.assumed)
            }
            (None, None) => (numbers.direction(call, ends), &mut directions.by_numbers),
        };
        *count += u32::from(direction.is_some());
        let (direction, near, far, is_on_fax_number) = match direction {
            Some(CallDirection::Internal) => return None,
            Some(INCOMING) => {
                let near = call.final_callee.unwrap_or(call.callee);
                (Some(Direction::Incoming), near, call.caller, at_site[CALLEE])
            }
            _ => {
                (direction.map(|_| Direction::Outgoing), call.caller, call.callee, at_site[CALLER])
            }
        };
        Some(CallSides { direction, near, far, is_fax: !is_configured || is_on_fax_number })
    };
    let mut sides: Vec<_> = calls.iter().map(sides_of).collect();
    let fax_rule =
        if is_configured { FaxRule::Numbers } else { mark_voice_calls(calls, &mut sides) };
    Ok(Classification { sides, directions, fax_rule })
}

/// Returns whether `text` is an extension, or a feature code such as `*97`.
pub(crate) fn is_extension_number(text: &str) -> bool {
    (1..=MAX_EXTENSION_DIGITS).contains(&text.len())
        && text.bytes().all(|byte| byte.is_ascii_digit() || byte == b'*')
}

pub(crate) fn is_subscriber_number(text: &str) -> bool {
    text.len() >= MIN_SUBSCRIBER_DIGITS && text.bytes().all(|byte| byte.is_ascii_digit())
}

fn direction_of_ends(ends: [Option<Side>; 2]) -> Option<CallDirection> {
    match ends {
        [Some(Side::Outside), _] => Some(INCOMING),
        [_, Some(Side::Outside)] => Some(OUTGOING),
        [Some(Side::Inside), Some(Side::Inside)] => Some(CallDirection::Internal),
        _ => None,
    }
}

/// Facts about one number in the log.
#[allow(clippy::struct_excessive_bools)]
#[derive(Clone, Copy, Default)]
struct NumberFacts {
    /// The count of distinct numbers that it has calls with.
    partners: u32,
    has_subscriber_partner: bool,
    is_called_from_outside: bool,
    calls_from_inside: bool,
    is_site: bool,
}

/// The numbers of a log, and which of them are the site's.
struct Numbers<'i> {
    interner: &'i StringInterner,
    facts: Vec<NumberFacts>,
    /// The site's blocks for direct inward dialling, each as the digits that its numbers share.
    site_blocks: HashSet<&'i str>,
    /// Whether every short number is an extension. That is assumed if the log also has subscribers'
    /// numbers, unless the user has listed the site's own.
    are_short_numbers_internal: bool,
}

impl<'i> Numbers<'i> {
    fn new(calls: &[Leg], interner: &'i StringInterner) -> Self {
        let facts = vec![NumberFacts::default(); interner.strings.len()];
        let mut parties = calls.iter().flat_map(|call| [call.caller, call.callee]);
        let are_short_numbers_internal =
            parties.any(|party| is_subscriber_number(interner.resolve(party)));
        let mut numbers =
            Self { interner, facts, site_blocks: HashSet::new(), are_short_numbers_internal };
        let mut pairs: Vec<_> =
            calls.iter().flat_map(|it| [(it.caller, it.callee), (it.callee, it.caller)]).collect();
        pairs.sort_unstable();
        pairs.dedup();
        for (number, partner) in pairs {
            let is_subscriber = numbers.is_subscriber(partner);
            let facts = &mut numbers.facts[number.index()];
            facts.partners += u32::from(!interner.resolve(number).is_empty());
            facts.has_subscriber_partner |= is_subscriber;
        }
        for call in calls {
            match call.routing.ends[CALLER] {
                Some(Side::Outside) => {
                    numbers.facts[call.callee.index()].is_called_from_outside = true;
                }
                Some(Side::Inside) => numbers.facts[call.caller.index()].calls_from_inside = true,
                None => {}
            }
        }
        numbers
    }

    fn of(&self, number: StringId) -> NumberFacts {
        self.facts[number.index()]
    }

    fn is_extension(&self, number: StringId) -> bool {
        is_extension_number(self.interner.resolve(number))
    }

    fn is_subscriber(&self, number: StringId) -> bool {
        is_subscriber_number(self.interner.resolve(number))
    }

    fn block(&self, number: StringId) -> Option<&'i str> {
        let text = self.interner.resolve(number);
        self.is_subscriber(number).then(|| &text[..text.len() - BLOCK_DIGITS])
    }

    /// Returns the places of the ends of `call`, without a place of the caller that the numbers
    /// contradict. A fax server may be connected as a trunk, and a gateway as an extension.
    fn ends(&self, call: &Leg) -> [Option<Side>; 2] {
        let (from, to) = (self.of(call.caller), self.of(call.callee));
        let is_contradicted = match call.routing.ends[CALLER] {
            Some(Side::Outside) => from.is_called_from_outside && from.partners > to.partners,
            Some(Side::Inside) => {
                to.calls_from_inside
                    && to.partners > from.partners
                    && self.is_subscriber(call.caller)
            }
            None => false,
        };
        if is_contradicted { [None; 2] } else { call.routing.ends }
    }

    /// Returns whether the caller and the callee have one of the site's numbers.
    fn site_ends(&self, call: &Leg) -> [bool; 2] {
        let did = call.did.filter(|_| call.direction != Some(OUTGOING));
        let mut called = [Some(call.callee), call.final_callee, did].into_iter().flatten();
        [self.of(call.caller).is_site, called.any(|number| self.of(number).is_site)]
    }

    /// Marks the numbers that match one of `fax_numbers`, with or without a country code.
    fn match_site(&mut self, fax_numbers: &[String]) {
        self.are_short_numbers_internal = false;
        let fax_numbers: Vec<_> =
            fax_numbers.iter().map(|it| values::normalize_phone(it)).collect();
        let is_same = |text: &str, number: &str| {
            let shorter = text.len().min(number.len());
            text == number
                || shorter >= MIN_SUFFIX_DIGITS
                    && (text.ends_with(number) || number.ends_with(text))
        };
        for (id, text) in self.interner.iter() {
            self.facts[id.index()].is_site = fax_numbers.iter().any(|number| is_same(text, number));
        }
    }

    /// Infers the site's numbers. Each call is a vote for the party that appears to be the site,
    /// and against the other party.
    fn infer_site(&mut self, calls: &[Leg]) {
        let mut votes = vec![0_i64; self.facts.len()];
        for call in calls {
            let parties = [call.caller, call.callee];
            let ends = self.ends(call);
            let is_extension_of_pair = |near: usize| {
                let far = parties[1 - near];
                self.is_extension(parties[near])
                    && self.is_subscriber(far)
                    && !self.of(far).has_subscriber_partner
            };
            let partners = parties.map(|party| self.of(party).partners);
            let near = match call.direction.or(direction_of_ends(ends)) {
                Some(OUTGOING) => CALLER,
                Some(INCOMING) => CALLEE,
                None if ends.contains(&Some(Side::Inside)) => {
                    // The other party may be inside too, so this is no vote against it.
                    let near = if ends[CALLER].is_some() { CALLER } else { CALLEE };
                    votes[parties[near].index()] += 1;
                    continue;
                }
                None if is_extension_of_pair(CALLER) => CALLER,
                None if is_extension_of_pair(CALLEE) => CALLEE,
                None if partners[CALLER] > partners[CALLEE] => CALLER,
                None if partners[CALLEE] > partners[CALLER] => CALLEE,
                _ => continue,
            };
            votes[parties[near].index()] += 1;
            votes[parties[1 - near].index()] -= 1;
        }
        for (id, number) in self.interner.iter() {
            if votes[id.index()] > 0 && !number.is_empty() {
                self.facts[id.index()].is_site = true;
                let block = self.block(id);
                self.site_blocks.extend(block);
            }
        }
    }

    /// Returns the direction of a call whose record does not give it, as far as its numbers do.
    fn direction(&self, call: &Leg, ends: [Option<Side>; 2]) -> Option<CallDirection> {
        let parties = [call.caller, call.callee];
        if self.are_short_numbers_internal && parties.iter().all(|party| self.is_extension(*party))
        {
            return Some(CallDirection::Internal);
        }
        let at_site = self.site_ends(call);
        let is_inside = [CALLER, CALLEE].map(|end| {
            at_site[end]
                || ends[end] == Some(Side::Inside)
                || ends[1 - end] == Some(Side::Inside) && self.is_extension(parties[end])
        });
        let is_unknown = parties.map(|party| self.interner.resolve(party).is_empty());
        let is_in_site_block =
            |end: usize| self.block(parties[end]).is_some_and(|it| self.site_blocks.contains(it));
        match is_inside {
            [true, true] => Some(CallDirection::Internal),
            [true, false] => Some(OUTGOING),
            [false, true] => Some(INCOMING),
            // A log of only outgoing or only incoming calls may list just the remote party. The
            // blank party is then the site.
            _ if is_unknown[CALLER] => Some(OUTGOING),
            _ if is_unknown[CALLEE] => Some(INCOMING),
            _ => match [CALLER, CALLEE].map(is_in_site_block) {
                [true, false] => Some(OUTGOING),
                [false, true] => Some(INCOMING),
                _ => None,
            },
        }
    }
}

/// Clears `is_fax` for calls that the call types or party names show to be voice calls.
fn mark_voice_calls(calls: &[Leg], sides: &mut [Option<CallSides>]) -> FaxRule {
    if calls.iter().all(|call| call.is_fax) {
        return FaxRule::Type;
    }
    // If the call type column marks some but not all calls as faxes, that column decides.
    if calls.iter().any(|call| call.is_fax) {
        // An unanswered fax call may never have reached the fax application, and then lacks the
        // call type. It counts as a fax if its remote number also occurs in a marked call.
        let fax_calls = calls.iter().zip(sides.iter()).filter(|(call, _)| call.is_fax);
        let remote_fax_numbers: HashSet<_> =
            fax_calls.filter_map(|(_, side)| side.map(|it| it.far)).collect();
        for (call, side) in calls.iter().zip(sides) {
            if let Some(side) = side {
                let may_lack_type = !call.is_answered && !call.is_interpreted;
                side.is_fax &=
                    call.is_fax || may_lack_type && remote_fax_numbers.contains(&side.far);
            }
        }
        return FaxRule::Type;
    }
    // Otherwise a site number counts as a fax number if most of its calls have a name or a label
    // that mentions fax. If there is such a number, calls on all others are voice calls.
    let mut counts: BTreeMap<StringId, (usize, usize, bool)> = BTreeMap::new();
    for (call, side) in calls.iter().zip(sides.iter()) {
        let Some(side) = side else { continue };
        let near = if side.direction == Some(Direction::Incoming) { CALLEE } else { CALLER };
        let is_own_mention = call.has_fax_label || call.has_fax_name[near];
        let (total, mentions, has_own_mention) = counts.entry(side.near).or_default();
        *total += 1;
        *mentions += usize::from(is_own_mention || call.has_fax_name[1 - near]);
        *has_own_mention |= is_own_mention;
    }
    counts.retain(|_, (total, mentions, has_own_mention)| {
        *mentions * 2 > *total && (*has_own_mention || *total >= MIN_CALLS_FOR_REMOTE_NAMES)
    });
    if counts.is_empty() {
        return FaxRule::All;
    }
    for side in sides.iter_mut().flatten() {
        side.is_fax &= counts.contains_key(&side.near);
    }
    FaxRule::Names
}
