//! Says who took over what from whom in a run, and why.

use std::cmp::Reverse;

use super::headline::pluralise;
use crate::ids::ServerId;
use crate::ordering::{CompactMap, StableSort as _};
use crate::record::Results;
use crate::record::takeovers::{TakenFaxes, TakeoverReason};

/// The maximum number of sentences on takeovers, without `--all`.
pub(super) const MAX_SENTENCES: usize = 3;

/// Returns a sentence for each kind of takeover, but at most `limit`. Routine load sharing comes last.
pub(super) fn describe(results: &Results, limit: usize) -> Vec<String> {
    let mut kinds = results.run.taken_over.clone();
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

/// Returns one sentence on all takeovers, if there are any, and few servers take part.
pub(super) fn summarise(results: &Results) -> Option<String> {
    let mut counts = CompactMap::<_, u64>::new();
    for TakenFaxes { kind, count, .. } in &results.run.taken_over {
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
