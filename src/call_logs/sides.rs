//! Which end of each call is the site's, and which calls are faxes, from all rows of its tables together.
//!
//! - If no column has the direction of calls, the site's own numbers give it. These are given, or
//!   found: a number of the site has calls with many others, and each of those with few.
//! - Voice calls in the same table are no faxes. If numbers are given, these are the fax numbers,
//!   and all other calls are voice calls. Otherwise a record may say what it is, or have a name
//!   that says so.

use std::collections::{BTreeMap, BTreeSet};

use super::call::Direction;
use super::interner::{Text, Texts};
use super::row::Row;
use super::values::Way;
use crate::ordering::CollectByInsertion as _;

/// Shorter numbers must be equal as a whole.
const SHORTEST: usize = 5;

/// Where a row's ends are.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Sides {
    pub(super) direction: Direction,
    pub(super) near: Text,
    pub(super) far: Text,
    pub(super) is_fax: bool,
}

/// The ends of rows, in their order; `None` for a call within the site. And the site's numbers that
/// have faxes, with the number of calls each.
pub(super) type Found = (Vec<Option<Sides>>, BTreeMap<Text, usize>);

/// Finds the ends of these rows.
pub(super) fn sides(rows: &[Row], texts: &Texts, given: &[String]) -> Result<Found, String> {
    let nobody = |text: Text| texts.get(text).is_empty();
    let own = if given.is_empty() { found(rows, texts) } else { matching(texts, given) };
    if !given.is_empty()
        && !rows.iter().any(|row| own.contains(&row.caller) || own.contains(&row.callee))
    {
        return Err(format!(
            "no call is from or to {}; give the site's fax numbers as they appear in the call records",
            given.join(" or ")
        ));
    }
    let side = |row: &Row| {
        let direction = match row.way {
            Some(Way::Inside) => return None,
            Some(Way::Towards(direction)) => direction,
            None => match (own.contains(&row.caller), own.contains(&row.callee)) {
                (true, true) => return None,
                (true, false) => Direction::Outgoing,
                (false, true) => Direction::Incoming,
                // A list of calls that went out, or came in, may name the other end alone.
                (false, false) if nobody(row.caller) => Direction::Outgoing,
                (false, false) if nobody(row.callee) => Direction::Incoming,
                (false, false) => {
                    let (near, far) = (row.caller, row.callee);
                    return Some(Sides {
                        direction: Direction::Outgoing,
                        near,
                        far,
                        is_fax: false,
                    });
                }
            },
        };
        let (near, far) = match direction {
            Direction::Outgoing => (row.caller, row.callee),
            Direction::Incoming => (row.callee, row.caller),
        };
        Some(Sides { direction, near, far, is_fax: given.is_empty() || own.contains(&near) })
    };
    let mut sides: Vec<_> = rows.iter().map(side).collect();
    if given.is_empty() {
        leave_faxes(rows, &mut sides);
    }
    let mut numbers = BTreeMap::new();
    for side in sides.iter().flatten().filter(|side| side.is_fax) {
        *numbers.entry(side.near).or_default() += 1;
    }
    Ok((sides, numbers))
}

/// The numbers of the log that are one of these, with or without a country code.
fn matching(texts: &Texts, given: &[String]) -> BTreeSet<Text> {
    let given: Vec<_> = given.iter().map(|number| super::values::phone(number)).collect();
    let is_same = |text: &str, number: &str| {
        let shorter = text.len().min(number.len());
        text == number || shorter >= SHORTEST && (text.ends_with(number) || number.ends_with(text))
    };
    texts
        .all()
        .filter(|(_, text)| given.iter().any(|number| is_same(text, number)))
        .map(|it| it.0)
        .collect_by_insertion()
}

/// The site's own numbers: by the direction of calls, or else by how many others each number has
/// calls with.
fn found(rows: &[Row], texts: &Texts) -> BTreeSet<Text> {
    let mut pairs: Vec<_> =
        rows.iter().flat_map(|row| [(row.caller, row.callee), (row.callee, row.caller)]).collect();
    pairs.sort_unstable();
    pairs.dedup();
    let mut partners = vec![0_u32; texts.all.len()];
    for (number, _) in pairs {
        partners[number.index()] += 1;
    }
    let partners = |text: Text| if texts.get(text).is_empty() { 0 } else { partners[text.index()] };
    // Each call speaks for one of its ends and against the other.
    let mut votes = vec![0_i64; texts.all.len()];
    for row in rows {
        let (near, far) = match row.way {
            Some(Way::Towards(Direction::Outgoing)) => (row.caller, row.callee),
            Some(Way::Towards(Direction::Incoming)) => (row.callee, row.caller),
            None if partners(row.caller) > partners(row.callee) => (row.caller, row.callee),
            None if partners(row.callee) > partners(row.caller) => (row.callee, row.caller),
            None | Some(Way::Inside) => continue,
        };
        votes[near.index()] += 1;
        votes[far.index()] -= 1;
    }
    let known = texts.all().filter(|(text, number)| votes[text.index()] > 0 && !number.is_empty());
    known.map(|(text, _)| text).collect_by_insertion()
}

/// Marks the calls that are no faxes, as far as their records tell.
fn leave_faxes(rows: &[Row], sides: &mut [Option<Sides>]) {
    if rows.iter().any(|row| row.is_fax) && !rows.iter().all(|row| row.is_fax) {
        // A call that nobody answered may never have come to the application that sends.
        let with_side = rows.iter().zip(sides.iter()).filter(|(row, _)| row.is_fax);
        let faxed: BTreeSet<_> =
            with_side.filter_map(|(_, side)| side.map(|it| it.far)).collect_by_insertion();
        for (row, side) in rows.iter().zip(sides) {
            if let Some(side) = side {
                side.is_fax &= row.is_fax || !row.is_answered && faxed.contains(&side.far);
            }
        }
        return;
    }
    let mut named: BTreeMap<Text, (usize, usize)> = BTreeMap::new();
    for (row, side) in rows.iter().zip(sides.iter()) {
        if let Some(side) = side {
            let (calls, faxes) = named.entry(side.near).or_default();
            *calls += 1;
            *faxes += usize::from(row.names_fax);
        }
    }
    named.retain(|_, (calls, faxes)| *faxes * 2 > *calls);
    if !named.is_empty() {
        sides.iter_mut().flatten().for_each(|side| side.is_fax &= named.contains_key(&side.near));
    }
}
