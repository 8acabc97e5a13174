//! Determines which party of each call is the site (the organisation that keeps the log) and which
//! calls are faxes, using all of the log's call detail records.
//!
//! - If no column gives a call's direction, the direction follows from which party has one of the
//!   site's numbers. These numbers are either configured or inferred: a site number has calls with
//!   many other numbers, whereas a remote number has calls with few.
//! - A table may also contain voice calls. If the site's fax numbers are configured, calls on any
//!   other number count as voice calls. Otherwise a call's type or a party's name may mark it as a
//!   fax, and if nothing is marked, all calls count as faxes.

use std::collections::{BTreeMap, BTreeSet};

use super::call::Direction;
use super::interner::{StringId, StringInterner};
use super::row::CdrRow;
use super::values::CallDirection;
use crate::ordering::CollectByInsertion as _;

/// Two phone numbers match if one ends with the other, provided that both have at least this many
/// digits. Shorter numbers must match exactly.
const MIN_SUFFIX_DIGITS: usize = 5;

/// A call as seen from the site: `near` is the site's party and `far` the remote one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct CallSides {
    pub(super) direction: Direction,
    pub(super) near: StringId,
    pub(super) far: StringId,
    pub(super) is_fax: bool,
}

/// The sides of each row in row order (`None` for an internal call), and the number of fax calls
/// for each of the site's numbers.
pub(super) type Classification = (Vec<Option<CallSides>>, BTreeMap<StringId, usize>);

/// Classifies `rows`. `fax_numbers` are the site's configured fax numbers and may be empty.
pub(super) fn classify(
    rows: &[CdrRow],
    interner: &StringInterner,
    fax_numbers: &[String],
) -> Result<Classification, String> {
    let is_unknown = |id: StringId| interner.resolve(id).is_empty();
    let site_numbers = if fax_numbers.is_empty() {
        infer_site_numbers(rows, interner)
    } else {
        match_site_numbers(interner, fax_numbers)
    };
    if !fax_numbers.is_empty()
        && !rows
            .iter()
            .any(|row| site_numbers.contains(&row.caller) || site_numbers.contains(&row.callee))
    {
        return Err(format!(
            "no call is from or to {}; give the site's fax numbers as they appear in the call records",
            fax_numbers.join(" or ")
        ));
    }
    let sides_of_row = |row: &CdrRow| {
        let direction = match row.direction {
            Some(CallDirection::Internal) => return None,
            Some(CallDirection::External(direction)) => direction,
            None => {
                match (site_numbers.contains(&row.caller), site_numbers.contains(&row.callee)) {
                    (true, true) => return None,
                    (true, false) => Direction::Outgoing,
                    (false, true) => Direction::Incoming,
                    // The other party may be blank, because a log of only outgoing or only incoming
                    // calls may list just the remote party. The blank party is then the site.
                    (false, false) if is_unknown(row.caller) => Direction::Outgoing,
                    (false, false) if is_unknown(row.callee) => Direction::Incoming,
                    // Neither party is a site number, so the call is not one of the site's faxes.
                    // Its direction is arbitrary.
                    (false, false) => {
                        let (near, far) = (row.caller, row.callee);
                        return Some(CallSides {
                            direction: Direction::Outgoing,
                            near,
                            far,
                            is_fax: false,
                        });
                    }
                }
            }
        };
        let (near, far) = match direction {
            Direction::Outgoing => (row.caller, row.callee),
            Direction::Incoming => (row.callee, row.caller),
        };
        Some(CallSides {
            direction,
            near,
            far,
            is_fax: fax_numbers.is_empty() || site_numbers.contains(&near),
        })
    };
    let mut sides: Vec<_> = rows.iter().map(sides_of_row).collect();
    if fax_numbers.is_empty() {
        mark_voice_calls(rows, &mut sides);
    }
    let mut call_counts = BTreeMap::new();
    for side in sides.iter().flatten().filter(|side| side.is_fax) {
        *call_counts.entry(side.near).or_default() += 1;
    }
    Ok((sides, call_counts))
}

/// Returns the numbers in the log that match one of `fax_numbers`, with or without a country code.
fn match_site_numbers(interner: &StringInterner, fax_numbers: &[String]) -> BTreeSet<StringId> {
    let fax_numbers: Vec<_> =
        fax_numbers.iter().map(|number| super::values::normalize_phone(number)).collect();
    let is_same = |text: &str, number: &str| {
        let shorter = text.len().min(number.len());
        text == number
            || shorter >= MIN_SUFFIX_DIGITS && (text.ends_with(number) || number.ends_with(text))
    };
    interner
        .iter()
        .filter(|(_, text)| fax_numbers.iter().any(|number| is_same(text, number)))
        .map(|it| it.0)
        .collect_by_insertion()
}

/// Infers the site's numbers. If a row gives the call's direction, that identifies the site's
/// party. Otherwise the party that has calls with more distinct numbers is taken to be the site.
fn infer_site_numbers(rows: &[CdrRow], interner: &StringInterner) -> BTreeSet<StringId> {
    let mut pairs: Vec<_> =
        rows.iter().flat_map(|row| [(row.caller, row.callee), (row.callee, row.caller)]).collect();
    pairs.sort_unstable();
    pairs.dedup();
    let mut partner_count = vec![0_u32; interner.strings.len()];
    for (number, _) in pairs {
        partner_count[number.index()] += 1;
    }
    let partner_count =
        |id: StringId| if interner.resolve(id).is_empty() { 0 } else { partner_count[id.index()] };
    // Each call is a vote for the party that appears to be the site, and against the other party.
    let mut votes = vec![0_i64; interner.strings.len()];
    for row in rows {
        let (near, far) = match row.direction {
            Some(CallDirection::External(Direction::Outgoing)) => (row.caller, row.callee),
            Some(CallDirection::External(Direction::Incoming)) => (row.callee, row.caller),
            None if partner_count(row.caller) > partner_count(row.callee) => {
                (row.caller, row.callee)
            }
            None if partner_count(row.callee) > partner_count(row.caller) => {
                (row.callee, row.caller)
            }
            None | Some(CallDirection::Internal) => continue,
        };
        votes[near.index()] += 1;
        votes[far.index()] -= 1;
    }
    let site_numbers =
        interner.iter().filter(|(id, number)| votes[id.index()] > 0 && !number.is_empty());
    site_numbers.map(|(id, _)| id).collect_by_insertion()
}

/// Clears `is_fax` for calls that the call types or party names show to be voice calls.
fn mark_voice_calls(rows: &[CdrRow], sides: &mut [Option<CallSides>]) {
    // If the call type column marks some but not all calls as faxes, that column decides.
    if rows.iter().any(|row| row.is_fax) && !rows.iter().all(|row| row.is_fax) {
        // An unanswered fax call may never have reached the fax application, and then lacks the
        // call type. It counts as a fax if its remote number also occurs in a marked call.
        let fax_rows = rows.iter().zip(sides.iter()).filter(|(row, _)| row.is_fax);
        let remote_fax_numbers: BTreeSet<_> =
            fax_rows.filter_map(|(_, side)| side.map(|it| it.far)).collect_by_insertion();
        for (row, side) in rows.iter().zip(sides) {
            if let Some(side) = side {
                side.is_fax &=
                    row.is_fax || !row.is_answered && remote_fax_numbers.contains(&side.far);
            }
        }
        return;
    }
    // Otherwise a site number counts as a fax number if most of its rows have a label, such as a
    // party's name, that mentions fax. If there is such a number, calls on all others are voice
    // calls.
    let mut counts_by_site_number: BTreeMap<StringId, (usize, usize)> = BTreeMap::new();
    for (row, side) in rows.iter().zip(sides.iter()) {
        if let Some(side) = side {
            let (calls, fax_labelled_calls) = counts_by_site_number.entry(side.near).or_default();
            *calls += 1;
            *fax_labelled_calls += usize::from(row.has_fax_label);
        }
    }
    counts_by_site_number.retain(|_, (calls, fax_labelled_calls)| *fax_labelled_calls * 2 > *calls);
    if !counts_by_site_number.is_empty() {
        sides
            .iter_mut()
            .flatten()
            .for_each(|side| side.is_fax &= counts_by_site_number.contains_key(&side.near));
    }
}
