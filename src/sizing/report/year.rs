//! Describes an average year of random failures.

use crate::base::words::join_with_and;
use crate::record::events::Direction;
use crate::report::format::availability;
use crate::report::model::{Block, Cell, Number, Table};
use crate::sizing::results::year::{Obstacle, PartShare, YEAR, Year, YearlyDowntime, YearlyMissed};

pub(super) const HEADING: &str = "An average year";

fn downtime(seconds: f64) -> Number {
    Number::seconds(seconds.max(0.0))
}

/// Formats an expected number of faxes or failures.
fn amount(count: f64) -> Number {
    Number::count(count.max(0.0))
}

/// Returns whether the combinations of failures that were not examined could show in the downtime.
fn is_lower_bound(it: &YearlyDowntime) -> bool {
    it.unexamined > (0.01 * it.any).max(1.0)
}

/// Formats `seconds` of downtime with the availability that they leave.
fn describe_downtime(seconds: f64, yearly: &YearlyDowntime) -> String {
    let (at_least, at_most) =
        if is_lower_bound(yearly) { ("at least ", "at most ") } else { ("", "") };
    format!(
        "{at_least}{} ({at_most}{} available)",
        downtime(seconds),
        availability(1.0 - seconds / YEAR)
    )
}

fn describe_missed(missed: &YearlyMissed) -> String {
    let [faxes, offered, low, high] =
        [missed.faxes, missed.offered, missed.interval.low, missed.interval.high].map(amount);
    format!("{faxes} of {offered} faxes (95 % interval: {low} to {high})")
}

pub(super) fn describe_obstacle(obstacle: &Obstacle) -> String {
    const PLAIN_RUN: &str = "use `run` with --set length=365d instead";
    match obstacle {
        Obstacle::TooManyFailures => format!("too many failures overlap; {PLAIN_RUN}"),
        Obstacle::LongRepairs => format!("the outages are too long to sample; {PLAIN_RUN}"),
        Obstacle::FiniteTraffic(name) => format!(
            "the traffic of `{name}` does not repeat every day or week; use `rate`, or `stages` with `every`"
        ),
    }
}

/// Returns the label and the value of the downtime, and of the undelivered faxes.
pub(super) fn main_facts(year: &Year) -> Vec<(&'static str, String)> {
    const DOWNTIME: &str = "downtime in a year";
    let not_estimated = |obstacle| format!("not estimated: {}", describe_obstacle(obstacle));
    let downtime = match &year.downtime {
        Ok(yearly) => describe_downtime(yearly.any, yearly),
        Err(obstacle) => return vec![(DOWNTIME, not_estimated(obstacle))],
    };
    let missed = year.missed.as_ref().map_or_else(not_estimated, describe_missed);
    vec![(DOWNTIME, downtime), ("undelivered in a year", missed)]
}

/// Returns the downtime by direction and by part, and the method.
pub(super) fn details(year: &Year) -> Vec<Block> {
    let Ok(yearly) = &year.downtime else { return Vec::new() };
    let mut facts = Table::of_facts("Downtime");
    for (direction, seconds) in Direction::ALL.into_iter().zip(yearly.by_direction) {
        if let Some(seconds) = seconds {
            facts.push_fact(direction.name(), describe_downtime(seconds, yearly));
        }
    }
    facts.push_fact("weighted by the traffic cut off", describe_downtime(yearly.weighted, yearly));
    vec![facts.into(), table_of_parts(year).into(), notes(year).join(" ").into()]
}

fn table_of_parts(year: &Year) -> Table {
    // Sampling error can leave a harmless part with a negative number of faxes.
    let share = |value: fn(&PartShare) -> f64, part: &PartShare| {
        let total: f64 = year.parts.iter().map(|other| value(other).max(0.0)).sum();
        if total > 0.0 {
            Number::fraction(value(part).max(0.0) / total).into()
        } else {
            Cell::default()
        }
    };
    let mut table =
        Table::new(["part", "failures", "service downtime", "share", "undelivered faxes", "share"]);
    for part in &year.parts {
        table.push([
            part.part.as_str().into(),
            amount(part.failures).into(),
            downtime(part.downtime).into(),
            share(|part| part.downtime, part),
            if year.missed.is_ok() { amount(part.missed).into() } else { Cell::default() },
            share(|part| part.missed, part),
        ]);
    }
    table
}

/// Returns the method and the limits of the figures as sentences.
pub(super) fn notes(year: &Year) -> Vec<String> {
    let Ok(yearly) = &year.downtime else { return Vec::new() };
    let mut notes = vec![if yearly.margin > 0.0 {
        let margin = downtime(yearly.margin);
        format!("Downtime is computed, but takeovers are sampled: ± {margin} at 95 % confidence.")
    } else {
        "Downtime is computed.".to_owned()
    }];
    if let Ok(YearlyMissed { outages, unrecovered, simulated_days, .. }) = year.missed {
        notes.push(format!(
            "Undelivered faxes are estimated from {outages} simulated outages \
             ({simulated_days:.0} days); their shares are rough."
        ));
        if unrecovered * 10 > outages {
            notes.push(format!(
                "{unrecovered} of these outages still had a backlog when their run ended, so more faxes may be undelivered."
            ));
        }
    }
    if is_lower_bound(yearly) {
        notes.push(format!(
            "Rare combinations of failures were not examined, and may add up to {} of downtime.",
            downtime(yearly.unexamined)
        ));
    }
    let mut omitted: Vec<_> = year.scheduled_faults.iter().map(|it| format!("`{it}`")).collect();
    omitted.extend(year.omits_drains.then(|| "drains and disturbances".to_owned()));
    if !omitted.is_empty() {
        notes.push(format!("Left out, as not recurring at random: {}.", join_with_and(&omitted)));
    }
    notes
}
