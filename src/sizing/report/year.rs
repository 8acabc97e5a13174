//! Describes an average year of random failures: sentences and a table for the terminal and the page.

use std::fmt::Write as _;

use anstyle::Style;

use crate::base::words::{format_thousands, join_with_and};
use crate::record::events::Direction;
use crate::report::format::{self, availability};
use crate::report::text_table::render_table;
use crate::sizing::results::year::{Obstacle, PartShare, YEAR, Year, YearlyDowntime, YearlyMissed};

pub(super) const HEADING: &str = "An average year";
pub(super) const COLUMNS: [&str; 6] =
    ["Part", "failures", "service downtime", "share", "undelivered faxes", "share"];

/// The terminal shows only the worst parts.
const MAX_ROWS: usize = 10;

/// Renders the year for the terminal.
pub(crate) fn text(year: &Year) -> String {
    let bold = Style::new().bold();
    let lines =
        |sentences: Vec<String>| sentences.into_iter().map(|it| it + "\n").collect::<String>();
    let mut table = String::new();
    if year.downtime.is_ok() {
        table = render_table(COLUMNS, |column| column > 0, rows(year).take(MAX_ROWS), None);
        if year.parts.len() > MAX_ROWS {
            let _ = writeln!(table, "showing the worst {MAX_ROWS} of {} parts", year.parts.len());
        }
    }
    format!("{bold}{HEADING}{bold:#}\n{}{table}{}", lines(summary(year)), lines(notes(year)))
}

fn downtime(seconds: f64) -> String {
    match seconds {
        ..=0.0 => "0".to_owned(),
        ..1.0 => "< 1 s".to_owned(),
        _ => format::short_span(seconds),
    }
}

/// Formats an expected number of faxes or failures.
fn amount(count: f64) -> String {
    match count {
        ..=0.0 => "0".to_owned(),
        ..0.01 => "< 0.01".to_owned(),
        ..1.0 => format!("{count:.2}"),
        ..10.0 => format!("{count:.1}"),
        _ => format_thousands(count.round() as u64),
    }
}

/// Returns whether the combinations of failures that were not examined could show in the downtime.
fn is_lower_bound(it: &YearlyDowntime) -> bool {
    it.unexamined > (0.01 * it.any).max(1.0)
}

fn describe_downtime(it: &YearlyDowntime) -> Vec<String> {
    let (at_least, at_most) = if is_lower_bound(it) { ("at least ", "at most ") } else { ("", "") };
    let available = |seconds: f64| availability(1.0 - seconds / YEAR);
    let mut sentences = vec![if it.any > 0.0 || is_lower_bound(it) {
        let (downtime, available) = (downtime(it.any), available(it.any));
        format!(
            "Service is down for {at_least}{downtime} a year, so it is {at_most}{available} available."
        )
    } else {
        "The random failures never stop the service completely.".to_owned()
    }];
    let directions = Direction::ALL.into_iter().zip(it.by_direction);
    let used: Vec<_> =
        directions.filter_map(|(name, it)| Some((name.name(), downtime(it?)))).collect();
    if used.iter().any(|(_, text)| *text != downtime(it.any)) {
        let list: Vec<_> = used.iter().map(|(name, text)| format!("{name} {text}")).collect();
        sentences.push(format!("By direction: {}.", list.join(", ")));
    }
    if available(it.weighted) != available(it.any) {
        sentences.push(format!(
            "Counting each outage by its share of the traffic, availability is {at_most}{}.",
            available(it.weighted)
        ));
    }
    sentences
}

fn describe_missed(it: &YearlyMissed) -> String {
    let (low, high, offered) =
        (amount(it.interval.low), amount(it.interval.high), amount(it.offered));
    if it.faxes > 0.0 {
        let faxes = amount(it.faxes);
        format!(
            "Failures cost about {faxes} of {offered} faxes a year (95 % interval: {low} to {high})."
        )
    } else {
        format!(
            "The simulated outages cost no faxes; up to {high} of {offered} a year could go unnoticed."
        )
    }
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

/// Returns the main findings as sentences.
pub(super) fn summary(year: &Year) -> Vec<String> {
    let mut sentences = match &year.downtime {
        Ok(downtime) => describe_downtime(downtime),
        Err(obstacle) => return vec![format!("Not estimated: {}.", describe_obstacle(obstacle))],
    };
    sentences.push(match &year.missed {
        Ok(missed) => describe_missed(missed),
        Err(obstacle) => {
            format!("Undelivered faxes are not estimated: {}.", describe_obstacle(obstacle))
        }
    });
    sentences
}

/// Returns the cells of each part's row under [`COLUMNS`].
pub(super) fn rows(year: &Year) -> impl Iterator<Item = Vec<String>> {
    // Sampling error can leave a harmless part with a negative number of faxes.
    let share = |value: &dyn Fn(&PartShare) -> f64, part: &PartShare| {
        let total: f64 = year.parts.iter().map(|it| value(it).max(0.0)).sum();
        if total > 0.0 {
            format::short_percentage(value(part).max(0.0) / total)
        } else {
            "-".to_owned()
        }
    };
    year.parts.iter().map(move |part| {
        vec![
            part.part.clone(),
            amount(part.failures),
            downtime(part.downtime),
            share(&|it| it.downtime, part),
            if year.missed.is_ok() { amount(part.missed) } else { "-".to_owned() },
            share(&|it| it.missed, part),
        ]
    })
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
