//! Names the rows, sizes and volumes of a plan.

use crate::base::words::{join_with_and, pluralise};
use crate::record::findings::Component;
use crate::report::headline::component_name;
use crate::report::model::Number;
use crate::scenario::equipment::{Equipment, PartSize};
use crate::sizing::report::clock::RunClock;
use crate::sizing::report::targets::format_percent;
use crate::sizing::results::capacity::{OutageSpec, OutageSubject, PartSelection, SituationKind};
use crate::sizing::results::plan::{Choice, Condition, Needed, Plan, ResourceFacts, Row};

pub(crate) const fn clock(plan: &Plan) -> RunClock {
    RunClock { start: plan.site.start, end: plan.site.end }
}

/// Describes how a situation differs from the scenario as written.
pub(crate) fn describe_change(kind: &SituationKind) -> String {
    match kind {
        SituationKind::Baseline => "the baseline".to_owned(),
        SituationKind::BusyDay(_) => "a busy day".to_owned(),
        SituationKind::HigherLoad(factor) if *factor >= 1.0 => {
            format!("{} more faxes", format_percent(factor - 1.0))
        }
        SituationKind::HigherLoad(factor) => {
            format!("{} fewer faxes", format_percent(1.0 - factor))
        }
        SituationKind::Outage(OutageSpec { part, .. }) => match part {
            OutageSubject::EachServer => "a server down".to_owned(),
            OutageSubject::EachTrunk => "a trunk down".to_owned(),
            OutageSubject::Selection(selection) => {
                format!("{} down", describe_selection(selection))
            }
        },
        SituationKind::Overrides(overrides) => overrides.join(" and "),
        SituationKind::Combined(changes) => {
            join_with_and(&changes.iter().map(describe_change).collect::<Vec<_>>())
        }
    }
}

/// Returns a phrase such as "fax1, sip and 2 servers".
fn describe_selection(PartSelection { names, servers, trunks, .. }: &PartSelection) -> String {
    let mut subjects = names.clone();
    for (count, noun) in [(*servers, "server"), (*trunks, "trunk")] {
        match count {
            0 => {}
            1 => subjects.push(format!("a {noun}")),
            _ => subjects.push(format!("{count} {noun}s")),
        }
    }
    join_with_and(&subjects)
}

/// Names `parts` in a sentence, such as "server fax1 and trunk sip".
pub(super) fn parts(parts: &[Component]) -> String {
    join_with_and(&parts.iter().map(component_name).collect::<Vec<_>>())
}

/// Returns the name of `row`, and the preposition that precedes it in a sentence.
fn preposition_and_name(plan: &Plan, row: &Row) -> (&'static str, String) {
    match row.condition {
        Condition::AsWritten if plan.site.has_incidents => {
            ("with", "the file's outages".to_owned())
        }
        Condition::AsWritten | Condition::WithoutFaults
            if plan.row(Condition::BusyDay).is_some() =>
        {
            ("on", "average over all days".to_owned())
        }
        Condition::AsWritten | Condition::WithoutFaults => ("on", "an ordinary day".to_owned()),
        Condition::BusyDay => ("on", "a busy day".to_owned()),
        Condition::Also(_) => {
            ("with", row.latest().map_or_default(|results| describe_change(&results.kind)))
        }
    }
}

pub(super) fn row(plan: &Plan, row: &Row) -> String {
    preposition_and_name(plan, row).1
}

/// Returns a phrase such as "on an ordinary day and with a server down".
pub(super) fn scope<'r>(plan: &Plan, rows: impl IntoIterator<Item = &'r Row>) -> String {
    let mut phrases = Vec::new();
    for row in rows {
        let (preposition, name) = preposition_and_name(plan, row);
        let phrase = format!("{preposition} {name}");
        if !phrases.contains(&phrase) {
            phrases.push(phrase);
        }
    }
    join_with_and(&phrases)
}

/// Returns the words that follow a size to say where it applies, such as " per server". A total has none.
pub(super) fn size_scope(resource: &ResourceFacts) -> String {
    match &resource.trunks[..] {
        [] if resource.servers > 1 => " per server".to_owned(),
        [] => resource.part.as_ref().map_or_default(|name| format!(" on {name}")),
        [trunk] => format!(" on {}", trunk.name),
        trunks if trunks.iter().all(|trunk| trunk.floor == 0) => " per trunk".to_owned(),
        _ => " on the smallest trunk".to_owned(),
    }
}

/// Returns a phrase such as "4 lines per server".
pub(crate) fn size(resource: &ResourceFacts, count: u32) -> String {
    let noun = if count == 1 { resource.noun.trim_end_matches('s') } else { resource.noun };
    format!("{count} {noun}{}", size_scope(resource))
}

/// Returns a phrase such as "16 lines and 12 channels".
pub(super) fn equipment(Equipment { lines, channels, .. }: Equipment) -> String {
    let mut counts = vec![pluralise(lines.into(), "line", "lines")];
    counts.extend((channels > 0).then(|| pluralise(channels.into(), "channel", "channels")));
    join_with_and(&counts)
}

/// Returns a phrase such as "fax.lines = 4 and sip.channels = 6", or "4 lines per server".
pub(super) fn choice(plan: &Plan, choice: &Choice) -> String {
    if plan.chosen.is_empty() && choice.values.iter().any(|(path, _)| path.contains('.')) {
        let mut sizes = Vec::new();
        for alike in
            choice.changed.chunk_by(|first, next| (first.key, first.size) == (next.key, next.size))
        {
            let PartSize { key, size, .. } = alike[0];
            let parts: Vec<_> = alike.iter().map(|part| part.name.clone()).collect();
            let each = if parts.len() > 1 { " each" } else { "" };
            let count = pluralise(size.into(), key.trim_suffix('s'), key);
            sizes.push(format!("{count}{each} on {}", join_with_and(&parts)));
        }
        return if sizes.is_empty() {
            "the present sizes".to_owned()
        } else {
            join_with_and(&sizes)
        };
    }
    if let (Some(resource), [(_, value)], true) =
        (&plan.resource, &choice.values[..], plan.chosen.is_empty())
        && let Ok(count) = value.parse()
    {
        return size(resource, count);
    }
    join_with_and(
        &choice.values.iter().map(|(path, value)| format!("{path} = {value}")).collect::<Vec<_>>(),
    )
}

/// Formats the values that a row may need, as "20", "20 or 21", "20 to 23" or "at most 20".
pub(crate) fn needed(needed: &Needed) -> Option<String> {
    let [first, enough] = needed.range()?;
    Some(match needed.undecided.len() {
        _ if !needed.is_minimum() => format!("at most {enough}"),
        0 => enough.to_owned(),
        1 => format!("{first} or {enough}"),
        _ => format!("{first} to {enough}"),
    })
}

/// Chooses the period of a fax volume: an hour if the rate is constant, otherwise a day, or the whole run if that is
/// clearly shorter. Returns the number of periods in a run, and the words that name one.
pub(crate) fn rate_period(plan: &Plan) -> (f64, &'static str) {
    match plan.site.days {
        days if plan.site.has_constant_rate => (days * 24.0, " an hour"),
        days @ 0.9.. => (days, " a day"),
        _ => (1.0, ""),
    }
}

/// Formats the `faxes` of a run as a volume, such as "5,600 faxes a day".
pub(super) fn volume(plan: &Plan, faxes: f64) -> String {
    let (periods, period) = rate_period(plan);
    let count = Number::count(faxes / periods).to_string();
    format!("{count} {}{period}", if count == "1" { "fax" } else { "faxes" })
}
