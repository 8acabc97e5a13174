//! Joins legs into calls. A PBX writes a row for each device that it rings and for each transfer,
//! but the call occupies one channel of the trunk.

use std::collections::{HashMap, HashSet};

use super::labels::{LabelsId, Texts};
use super::leg::Leg;
use super::routing::{CALLEE, CALLER};
use super::table::CdrTable;
use crate::base::units::{Date, Span};
use crate::scenario::call_logs::input::values::{self, INCOMING, OUTGOING};
use crate::scenario::call_logs::interner::StringInterner;
use crate::scenario::call_logs::mapping::LegRule;
use crate::scenario::call_logs::mapping::rule::{Aspect, Subject};

/// The longest pause between two legs of a call, if the log has seconds.
const MAX_PAUSE: Span = Span::from_secs(5);
/// An identifier that occurs in more separate periods than this names a line, such as `DAHDI/1-1`,
/// rather than a call. A counter that starts again after a restart stays below the limit.
const MAX_PERIODS_PER_ID: usize = 3;
/// Likewise for an identifier under which more pairs of numbers than this were connected.
const MAX_PAIRS_PER_ID: usize = 12;

/// Marks the legs that the switch dialled for an inbound leg of the log. They are outbound wherever
/// their call goes, so that leg decides the direction.
pub(crate) fn mark_dialled_legs(table: &mut CdrTable) {
    let CdrTable { legs, texts, .. } = table;
    let has_direction = |leg: &Leg, word: &str| {
        let direction = texts.first(leg.labels, Subject::LegDirection);
        direction.is_some_and(|text| texts.resolve(text).eq_ignore_ascii_case(word))
    };
    let mut inbound_ids = HashSet::new();
    let mut ids_named_by_inbound = HashSet::new();
    for leg in legs.iter().filter(|leg| has_direction(leg, "inbound")) {
        inbound_ids.insert(leg.routing.ids[0]);
        ids_named_by_inbound.extend(leg.routing.linked_id());
    }
    for leg in legs.iter_mut().filter(|leg| has_direction(leg, "outbound")) {
        leg.routing.is_passed_on |= ids_named_by_inbound.contains(&leg.routing.ids[0])
            || leg.routing.linked_id().is_some_and(|id| inbound_ids.contains(&id));
    }
}

/// Replaces the legs of each call with one leg that spans them, at the place of the first.
pub(crate) fn join_legs(table: &mut CdrTable) {
    let has_seconds = table.layouts.iter().any(|layout| layout.has_seconds);
    let CdrTable { legs, texts, .. } = table;
    let interner = &texts.strings;
    let mut reused_ids = HashSet::new();
    let mut groups = Groups((0..legs.len()).collect());
    let max_pause = if has_seconds { MAX_PAUSE } else { Span::from_secs(60) };
    let mut by_id: Vec<(u64, Date, usize)> = Vec::new();
    for (index, leg) in legs.iter().enumerate().filter(|(_, leg)| leg.rule != LegRule::None) {
        let ids = leg.routing.ids.into_iter().filter(|id| *id != 0);
        by_id.extend(ids.map(|id| (id, leg.start, index)));
    }
    by_id.sort_unstable();
    for same_id in by_id.chunk_by(|a, b| a.0 == b.0).filter(|it| it.len() > 1) {
        let indices: Vec<_> = same_id.iter().map(|it| it.2).collect();
        if !groups.unite_by_id(legs, &indices, max_pause, interner) {
            reused_ids.insert(same_id[0].0);
        }
    }
    drop(by_id);
    // Without identifiers, rows that agree in their times and numbers are the two ends of one call.
    let mut first_like = HashMap::new();
    for (index, leg) in legs.iter().enumerate() {
        let is_comparable = !leg.is_guessed || has_remote_number(leg, interner);
        let has_id = leg.routing.is_linked
            || leg.routing.ids[0] != 0 && !reused_ids.contains(&leg.routing.ids[0]);
        if leg.rule == LegRule::Timed && !has_id && is_comparable {
            let device = texts.first(leg.labels, Subject::CallerDevice);
            let key = (
                leg.start,
                leg.duration,
                leg.parties(),
                leg.job,
                leg.modem,
                leg.routing.record_id,
                device,
            );
            groups.unite(*first_like.entry(key).or_insert(index), index);
        }
    }
    drop(first_like);
    let mut members: Vec<_> = (0..legs.len()).map(|index| (groups.root(index), index)).collect();
    members.sort_unstable();
    // The first leg of a call is never before the call's place in the result.
    let mut call_count = 0;
    let mut call_legs = Vec::new();
    for call in members.chunk_by(|a, b| a.0 == b.0) {
        call_legs.clear();
        call_legs.extend(call.iter().map(|(_, index)| legs[*index]));
        legs[call_count] = merge(&call_legs, texts);
        call_count += 1;
    }
    legs.truncate(call_count);
}

/// Returns whether the remote party of `leg` is known. Two unknown parties need not be the same.
fn has_remote_number(leg: &Leg, interner: &StringInterner) -> bool {
    let is_known = [leg.caller, leg.callee].map(|number| !interner.resolve(number).is_empty());
    match leg.direction {
        Some(INCOMING) => is_known[CALLER],
        Some(OUTGOING) => is_known[CALLEE],
        _ => is_known[CALLER] && is_known[CALLEE],
    }
}

/// Returns whether the legs at `indices` include outgoing calls that were connected to different
/// subscribers at the same time. An unknown system may give all calls of a broadcast one identifier.
fn is_broadcast(
    legs: &[Leg],
    indices: &[usize],
    max_pause: Span,
    interner: &StringInterner,
) -> bool {
    let dials_out = |leg: &&Leg| {
        leg.is_guessed
            && leg.is_answered
            && matches!(leg.direction, None | Some(OUTGOING))
            && values::is_subscriber_number(interner.resolve(leg.callee))
    };
    let calls: Vec<_> = indices.iter().map(|index| &legs[*index]).filter(dials_out).collect();
    calls.windows(2).any(|pair| {
        let [a, b] = [pair[0], pair[1]].map(|leg| interner.resolve(leg.callee));
        // One number may be logged with and without a prefix.
        !a.ends_with(b) && !b.ends_with(a) && pair[1].start + max_pause <= pair[0].end()
    })
}

/// Disjoint sets of legs. Each entry is the index of an earlier leg of the same call, or its own.
struct Groups(Vec<usize>);

impl Groups {
    fn root(&mut self, mut index: usize) -> usize {
        while self.0[index] != index {
            self.0[index] = self.0[self.0[index]];
            index = self.0[index];
        }
        index
    }

    fn unite(&mut self, a: usize, b: usize) {
        let a = self.root(a);
        let b = self.root(b);
        self.0[a.max(b)] = a.min(b);
    }

    /// Unites those of the legs at `indices` that follow each other without a pause. They share an
    /// identifier, and are in the order of their starts. Returns whether it identifies a call.
    fn unite_by_id(
        &mut self,
        legs: &[Leg],
        indices: &[usize],
        max_pause: Span,
        interner: &StringInterner,
    ) -> bool {
        let mut busy_until = legs[indices[0]].end();
        let periods: Vec<_> = indices
            .chunk_by(|_, next| {
                let is_connected = legs[*next].start <= busy_until + max_pause;
                busy_until = busy_until.max(legs[*next].end());
                is_connected
            })
            .collect();
        let answered = indices.iter().map(|index| &legs[*index]).filter(|leg| leg.is_answered);
        let mut pairs: Vec<_> = answered.map(|leg| (leg.caller, leg.callee)).collect();
        pairs.sort_unstable();
        pairs.dedup();
        if periods.len() <= MAX_PERIODS_PER_ID && pairs.len() <= MAX_PAIRS_PER_ID {
            for period in periods {
                let by_callee = is_broadcast(legs, period, max_pause, interner);
                let mut first_like = HashMap::new();
                for &index in period {
                    let key = by_callee.then_some(legs[index].callee);
                    self.unite(*first_like.entry(key).or_insert(index), index);
                }
            }
            return true;
        }
        // A line still carries only one call between the same numbers from the same moment.
        let mut first_like = HashMap::new();
        for &index in indices {
            let Leg { start, caller, callee, .. } = legs[index];
            self.unite(*first_like.entry((start, caller, callee)).or_insert(index), index);
        }
        false
    }
}

/// Returns the call that `legs` form. They are in the order of the log.
fn merge(legs: &[Leg], texts: &mut Texts) -> Leg {
    if let [only] = legs {
        return *only;
    }
    // The leg that crosses the trunk gives the numbers and the direction.
    let first = legs.iter().min_by_key(|leg| {
        (!crosses_trunk(leg), leg.routing.is_passed_on, leg.start, leg.rule_for(Aspect::Direction))
    });
    let mut call = *first.expect("a call has legs");
    // The last leg that was answered gives the result.
    let is_consecutive = call.rule == LegRule::Consecutive;
    let last = if is_consecutive {
        legs.iter().max_by_key(|leg| leg.is_answered)
    } else {
        legs.iter().rev().max_by_key(|leg| (leg.is_answered, leg.end()))
    };
    let last = last.expect("a call has legs");
    (call.is_answered, call.status) = (last.is_answered, last.status);
    call.unknown_result = last.unknown_result;
    call.set_rule(Aspect::Result, last.rule_for(Aspect::Result));
    call.final_callee = last.final_callee.or((last.callee != call.callee).then_some(last.callee));
    call.start = legs.iter().map(|leg| leg.start).fold(call.start, Date::min);
    let ends = legs.iter().filter_map(|leg| Some(leg.start.since(call.start) + leg.duration?));
    let sum = legs.iter().filter_map(|leg| leg.duration).reduce(|a, b| a + b);
    call.duration = ends.max().max(sum.filter(|_| is_consecutive));
    for leg in legs {
        call.did = call.did.or(leg.did);
        call.pages = call.pages.max(leg.pages);
        call.total_pages = call.total_pages.max(leg.total_pages);
    }
    call.labels = merge_labels(&call, last, legs, texts);
    call
}

fn crosses_trunk(leg: &Leg) -> bool {
    matches!(leg.direction, Some(INCOMING | OUTGOING))
        && !(leg.routing.is_passed_on && leg.is_direction_inferred)
}

/// Returns the labels of `first`, with the callee of `last` and the types of all `legs`. A fax
/// machine that merely rang, or passed the call on, does not make it a fax.
fn merge_labels(first: &Leg, last: &Leg, legs: &[Leg], texts: &mut Texts) -> LabelsId {
    let mut labels = texts.labels(first.labels).to_vec();
    labels.retain(|label| label.subject != Subject::CalleeDevice);
    for leg in legs {
        // The last device may be behind a `Local` channel, in a leg of its own.
        let is_last = (leg.is_answered, leg.end()) == (last.is_answered, last.end())
            && (leg.is_answered || leg.line == last.line);
        for label in texts.labels(leg.labels) {
            let is_kept = match label.subject {
                Subject::Kind | Subject::Application => true,
                Subject::CalleeDevice
                | Subject::CalleeType
                | Subject::CalleeName
                | Subject::Name
                | Subject::Context => is_last,
                _ => false,
            };
            if is_kept && !labels.contains(label) {
                labels.push(*label);
            }
        }
    }
    texts.store(labels)
}
