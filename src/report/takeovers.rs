//! Says who took over what from whom in a run, and why.

use std::cmp::Reverse;

use crate::base::ids::{Part, ServerId};
use crate::base::ordering::{CompactMap, StableSort as _};
use crate::base::words::pluralise;
use crate::record::takeovers::{TakenFaxes, TakeoverReason};
use crate::record::{LanRecord, Results};
use crate::scenario::Scenario;

/// The maximum number of sentences on takeovers, without `--all`.
pub(super) const MAX_SENTENCES: usize = 3;

/// Returns a sentence for each kind of takeover, but at most `limit`. Routine load sharing comes last.
pub(super) fn describe(results: &Results, limit: usize) -> Vec<String> {
    let mut kinds = results.record.taken_over.clone();
    kinds.stable_sort_by_key(|faxes| (faxes.kind.reason.is_routine(), Reverse(faxes.count)));
    let described = if kinds.len() > limit { limit - 1 } else { kinds.len() };
    let others: u64 = kinds.drain(described..).map(|faxes| faxes.count).sum();
    let mut sentences: Vec<_> =
        kinds.into_iter().map(|faxes| describe_kind(faxes, results)).collect();
    sentences.extend(
        (others > 0).then(|| pluralise(others, "more fax was", "more faxes were") + " taken over."),
    );
    sentences
}

fn name(server: ServerId, results: &Results) -> &str {
    results.record.servers.get(server.index()).map_or("the shared queue", |server| &server.name)
}

fn describe_kind(TakenFaxes { kind, direction, count }: TakenFaxes, results: &Results) -> String {
    let reason = match kind.reason {
        TakeoverReason::DiskFull => "which was short of disk space",
        TakeoverReason::DiskDown => "whose disk had failed",
        TakeoverReason::LinesBusy => "which had no free line or channel",
        TakeoverReason::LinesDown => "whose lines were all busy or down",
        TakeoverReason::TrunkDown => "which had no working trunk",
        TakeoverReason::ModemDown => "whose modem was down",
        TakeoverReason::Rendering => "whose rendering was slow or down",
        TakeoverReason::HigherCost => "whose calls cost more",
        TakeoverReason::Drained => "which was being drained",
        TakeoverReason::ServerDown => "which was down",
        TakeoverReason::Unreachable => "which it presumed dead",
    };
    let noun = format!("{} fax", direction.name());
    let faxes = pluralise(count, &noun, &format!("{noun}es"));
    let route = if kind.is_over_pstn { " (handed over by a PSTN call)" } else { "" };
    format!(
        "{} took over {faxes} from {}, {reason}{route}.",
        name(kind.to, results),
        name(kind.from, results)
    )
}

/// If all takeovers of a run are alike, returns a sentence on their route and one on what triggered them.
pub(super) fn describe_only_kind(results: &Results, scenario: &Scenario) -> Option<[String; 2]> {
    let [TakenFaxes { kind, direction, count }] = results.record.taken_over[..] else {
        return None;
    };
    let trigger = match kind.reason {
        TakeoverReason::DiskFull => "was short of disk space",
        TakeoverReason::DiskDown => "had a failed disk",
        TakeoverReason::LinesBusy => "had no free line or channel",
        TakeoverReason::LinesDown => "had only busy or failed lines",
        TakeoverReason::TrunkDown => "had no working trunk",
        TakeoverReason::ModemDown => "had a failed modem",
        TakeoverReason::Rendering => "had slow or failed rendering",
        TakeoverReason::HigherCost => "had higher call costs",
        TakeoverReason::Drained => "was being drained",
        // Nothing is handed over in these cases, so there is no route.
        TakeoverReason::ServerDown | TakeoverReason::Unreachable => return None,
    };
    let noun = format!("{} fax", direction.name());
    let faxes = pluralise(count, &noun, &format!("{noun}es"));
    let route = if kind.is_over_pstn { "through the PSTN" } else { "through the LAN" };
    let mut triggers = vec![format!("{} {trigger}", name(kind.from, results))];
    let lan = scenario.sites()[kind.from.index()].lan.id();
    let LanRecord { name: lan_name, congested, .. } = &results.record.lans[lan.index()];
    if kind.is_over_pstn && *congested > 0.0 {
        // A LAN that is down counts as congested too.
        let can_fail = scenario.faults.iter().any(|fault| fault.part == Part::Lan(lan));
        triggers
            .push(format!("{lan_name} was congested{}", if can_fail { " or down" } else { "" }));
    }
    Some([
        format!("{} took over {faxes} {route}.", name(kind.to, results)),
        triggers.join(", and ") + ".",
    ])
}

/// Returns one sentence on all takeovers, if there are any, and few servers take part.
pub(super) fn summarise(results: &Results) -> Option<String> {
    let mut counts = CompactMap::<_, u64>::new();
    for TakenFaxes { kind, count, .. } in &results.record.taken_over {
        *counts.entry((kind.from, kind.to)).or_default() += count;
    }
    let mut clauses = Vec::new();
    for ((from, to), count) in counts {
        let faxes = pluralise(count, "fax", "faxes");
        clauses.push(format!(
            "{} took over {faxes} from {}",
            name(to, results),
            name(from, results)
        ));
    }
    (1..=2).contains(&clauses.len()).then(|| clauses.join(", and ") + ".")
}
