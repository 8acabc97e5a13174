//! Finds the parts that fail in an outage such as "fax1 and 2 trunks down", and lists the
//! combinations to simulate.

use super::error::CaseError;
use crate::base::ids::Part;
use crate::scenario::{LoadedScenario, Scenario};
use crate::sizing::results::capacity::{OutageSubject, PartSelection};

/// The most combinations of several failed parts in one situation.
const MAX_COMBINATIONS: usize = 120;

/// Resolves `subjects`, each of which is a name as in `[[faults]]`, or a phrase such as "a server"
/// or "2 trunks".
pub(super) fn select_parts(
    subjects: &[String],
    loaded: &LoadedScenario,
) -> Result<OutageSubject, CaseError> {
    let scenario = &loaded.scenario;
    let mut selection = PartSelection::default();
    for subject in subjects {
        let mut words: Vec<_> = subject.split_whitespace().collect();
        // A word that stands alone is a name, even "a".
        if words.len() > 1 {
            words.retain(|word| !["a", "one", "the", "is", "are", "any"].contains(word));
        }
        let (count, noun) = match words[..] {
            [noun @ ("server" | "trunk" | "provider")] => (1, noun),
            [name] => {
                add_named(&mut selection, name, loaded)?;
                continue;
            }
            [count, noun] => (parse_count(count).ok_or(CaseError::UnknownSituation)?, noun),
            _ => return Err(CaseError::UnknownSituation),
        };
        match noun.trim_suffix('s') {
            "server" => selection.servers += count,
            "trunk" | "provider" => selection.trunks += count,
            _ => return Err(CaseError::UnknownSituation),
        }
    }
    let subject = match (&selection.names[..], selection.servers, selection.trunks) {
        ([], 1, 0) => OutageSubject::EachServer,
        ([], 0, 1) => OutageSubject::EachTrunk,
        _ => OutageSubject::Selection(selection),
    };
    failure_sets(&subject, scenario)?;
    Ok(subject)
}

fn parse_count(word: &str) -> Option<usize> {
    match word {
        "two" => Some(2),
        "three" => Some(3),
        _ => word.parse::<u16>().ok().filter(|count| *count > 0).map(usize::from),
    }
}

/// Adds the part or group of parts called `name` to `selection`.
fn add_named(
    selection: &mut PartSelection,
    name: &str,
    loaded: &LoadedScenario,
) -> Result<(), CaseError> {
    let scenario = &loaded.scenario;
    let parts =
        loaded.parts_named(name).map_err(|it| CaseError::Syntax(it.message().to_owned()))?;
    if parts.is_empty() {
        return Err(CaseError::EmptyDomain(name.to_owned()));
    }
    let components: Vec<_> = parts.into_iter().map(|part| scenario.component(part)).collect();
    let has_queue =
        scenario.policy_named(scenario.policy).is_some_and(|it| it.assumptions().has_queue);
    if !has_queue && components.iter().all(|component| component.is_queue) {
        return Err(CaseError::NoSharedQueue(name.to_owned()));
    }
    for component in components {
        if !selection.named.contains(&component) {
            selection.named.push(component);
        }
    }
    if !selection.names.iter().any(|known| known == name) {
        selection.names.push(name.to_owned());
    }
    Ok(())
}

/// Returns each set of parts that can be down in an outage of `subject`. No set is empty.
pub(super) fn failure_sets(
    subject: &OutageSubject,
    scenario: &Scenario,
) -> Result<Vec<Vec<Part>>, CaseError> {
    let (named, server_count, trunk_count) = match subject {
        OutageSubject::EachServer => (Vec::new(), 1, 0),
        OutageSubject::EachTrunk => (Vec::new(), 0, 1),
        OutageSubject::Selection(PartSelection { named, servers, trunks, .. }) => {
            (named.iter().map(|component| component.part).collect(), *servers, *trunks)
        }
    };
    if trunk_count > 0 && scenario.trunks.is_empty() {
        return Err(CaseError::NoTrunk);
    }
    let servers: Vec<_> = (0..scenario.servers.len()).map(|it| Part::Server(it.into())).collect();
    let trunks: Vec<_> = (0..scenario.trunks.len()).map(|it| Part::Trunk(it.into())).collect();
    let limit = if server_count + trunk_count > 1 { MAX_COMBINATIONS } else { usize::MAX };
    let mut sets = vec![named.clone()];
    for (mut pool, count, noun) in
        [(servers, server_count, "server"), (trunks, trunk_count, "trunk")]
    {
        let total = pool.len();
        pool.retain(|part| !named.contains(part));
        if count > pool.len() {
            let needed = count + total - pool.len();
            return Err(CaseError::TooFewParts { needed, noun, total });
        }
        let extended = sets.iter().flat_map(|set| {
            combinations(&pool, count).map(move |further| [&set[..], &further[..]].concat())
        });
        sets = extended.take(limit.saturating_add(1)).collect();
        if sets.len() > limit {
            let example = sets[0].iter().map(|it| scenario.component(*it).path()).collect();
            return Err(CaseError::TooManyCombinations { limit, example });
        }
    }
    Ok(sets)
}

/// Returns all ways to choose `count` of the parts in `pool`, which must have that many.
fn combinations(pool: &[Part], count: usize) -> impl Iterator<Item = Vec<Part>> {
    let next = move |previous: &Vec<usize>| {
        // Advance the last index that has room, and let the ones after it follow directly.
        let at = (0..count).rfind(|&at| previous[at] < pool.len() - count + at)?;
        Some(previous[..at].iter().copied().chain(previous[at] + 1..).take(count).collect())
    };
    std::iter::successors(Some((0..count).collect()), next)
        .map(move |indices| indices.into_iter().map(|index| pool[index]).collect())
}
