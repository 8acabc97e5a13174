//! Says who took over what from whom in a run, and why.

use std::cmp::Reverse;

use super::model::{Cell, Table};
use crate::base::ids::{Part, ServerId};
use crate::base::ordering::{CompactMap, StableSort as _};
use crate::base::words::pluralise;
use crate::record::takeovers::{TakenFaxes, TakeoverReason};
use crate::record::{LanRecord, Record, Results};
use crate::scenario::Scenario;

const MAX_ROWS: usize = 20;

/// Returns a row for each kind of takeover, or `None` if there are none. Routine load sharing comes last.
pub(super) fn table(record: &Record) -> Option<Table> {
    let mut kinds = record.taken_over.clone();
    kinds.stable_sort_by_key(|faxes| (faxes.kind.reason.is_routine(), Reverse(faxes.count)));
    let mut table = Table::new(["from", "which", "to", "via", "direction", "faxes"]);
    table.text_columns = vec![1, 2, 3, 4];
    "Faxes that a peer took over".clone_into(&mut table.caption);
    for TakenFaxes { kind, direction, count } in kinds {
        let route = if kind.is_over_pstn { "PSTN" } else { "LAN" };
        let texts = [
            name(kind.from, record),
            describe_state(kind.reason),
            name(kind.to, record),
            route,
            direction.name(),
        ];
        table.push(texts.map(Cell::from).into_iter().chain([count.into()]));
    }
    table.truncate(MAX_ROWS);
    (table.row_count() > 0).then_some(table)
}

fn name(server: ServerId, record: &Record) -> &str {
    record.servers.get(server.index()).map_or("the shared queue", |server| &server.name)
}

/// Says what the server from which a fax was taken over was or had.
const fn describe_state(reason: TakeoverReason) -> &'static str {
    match reason {
        TakeoverReason::DiskFull => "was short of disk space",
        TakeoverReason::DiskDown => "had a failed disk",
        TakeoverReason::LinesBusy => "had no free line or channel",
        TakeoverReason::LinesDown => "had only busy or failed lines",
        TakeoverReason::TrunkDown => "had no working trunk",
        TakeoverReason::ModemDown => "had a failed modem",
        TakeoverReason::Rendering => "had slow or failed rendering",
        TakeoverReason::HigherCost => "had higher call costs",
        TakeoverReason::Drained => "was being drained",
        TakeoverReason::ServerDown => "was down",
        TakeoverReason::Unreachable => "was presumed dead",
    }
}

/// If all takeovers of a run are alike, returns a sentence on their route and one on what triggered them.
pub(super) fn describe_only_kind(results: &Results, scenario: &Scenario) -> Option<[String; 2]> {
    let [TakenFaxes { kind, direction, count }] = results.record.taken_over[..] else {
        return None;
    };
    if matches!(kind.reason, TakeoverReason::ServerDown | TakeoverReason::Unreachable) {
        // Nothing is handed over in these cases, so there is no route.
        return None;
    }
    let trigger = describe_state(kind.reason);
    let noun = format!("{} fax", direction.name());
    let faxes = pluralise(count, &noun, &format!("{noun}es"));
    let route = if kind.is_over_pstn { "through the PSTN" } else { "through the LAN" };
    let mut triggers = vec![format!("{} {trigger}", name(kind.from, &results.record))];
    let lan = scenario.hosts()[kind.from.index()].lan.id();
    let LanRecord { name: lan_name, congested, .. } = &results.record.lans[lan.index()];
    if kind.is_over_pstn && *congested > 0.0 {
        // A LAN that is down counts as congested too.
        let can_fail = scenario.faults.iter().any(|fault| fault.part == Part::Lan(lan));
        triggers
            .push(format!("{lan_name} was congested{}", if can_fail { " or down" } else { "" }));
    }
    Some([
        format!("{} took over {faxes} {route}.", name(kind.to, &results.record)),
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
            name(to, &results.record),
            name(from, &results.record)
        ));
    }
    (1..=2).contains(&clauses.len()).then(|| clauses.join(", and ") + ".")
}
