//! The findings of `plan` in sentences, which the terminal and the pages share. Nothing is decided here.
//!
//! - `verdict`: whether the capacity is enough, how much is needed, and what helps where more does not.
//! - `effects`: the figures beside the verdict, such as harm, waits and headroom.
//! - `target` and `costs` word targets and prices; `terminal` lays all of it out as text.

pub(crate) mod costs;
pub(crate) mod effects;
mod target;
mod terminal;
pub(crate) mod verdict;

use self::target::percent;
pub(crate) use self::target::{Words, span_in_words};
pub(crate) use self::terminal::text;
use super::headline::named;
use super::words::{self, capital};
use crate::record::capacity::{
    CapacityPlan, CostAnalysis, OutageSpec, OutageTarget, SituationKind, SituationResult,
};
use crate::record::window::Window;
use crate::units::{Span, Time};

/// A number with commas between thousands, of large ones to three digits.
pub(crate) fn about(number: f64) -> String {
    let mut size = 1.0;
    while number / size >= 999.5 {
        size *= 10.0;
    }
    with_commas((number / size).round() * size)
}

/// A whole number with commas between thousands.
fn with_commas(number: f64) -> String {
    let digits = format!("{number:.0}");
    let mut text = String::new();
    for (at, digit) in digits.chars().enumerate() {
        if at > 0 && (digits.len() - at).is_multiple_of(3) {
            text.push(',');
        }
        text.push(digit);
    }
    text
}

/// An amount of money beside others: hundredths matter only where there is little.
fn money(amount: f64, highest: f64) -> String {
    if highest >= 100.0 || highest.fract() == 0.0 && amount.fract() == 0.0 {
        with_commas(amount)
    } else {
        format!("{amount:.2}")
    }
}

/// So many of what is asked about.
fn some(answer: &CapacityPlan, count: u32) -> String {
    let noun = answer.resource;
    let noun = if count == 1 { noun.trim_end_matches('s') } else { noun };
    match answer.servers {
        1 => format!("{count} {noun}"),
        _ => format!("{count} {noun} per server"),
    }
}

const fn are(count: u32) -> &'static str {
    if count == 1 { "is" } else { "are" }
}

/// Writes instants of a run as times of day.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Clock {
    /// How long after a Monday's midnight the run begins.
    pub(crate) start: Span,
    pub(crate) end: Time,
}

impl Clock {
    pub(crate) const fn of(answer: &CapacityPlan) -> Self {
        Self { start: answer.start, end: answer.end }
    }

    /// Without the weekday.
    fn time_of_day(self, at: Time) -> String {
        let text = words::clock(self.start, at.as_secs_f64());
        text.split_once(' ').map_or_else(|| text.clone(), |(_, time)| time.to_owned())
    }

    /// With the weekday in runs of more than a day, and with the week in those of more than a week.
    fn instant(self, at: Time) -> String {
        const DAY: f64 = 86_400.0;
        let of_week = words::clock(self.start, at.as_secs_f64());
        match self.end.as_secs_f64() / DAY {
            ..=1.0 => self.time_of_day(at),
            ..=7.0 => of_week,
            _ => format!("{of_week} (day {})", (at.as_secs_f64() / DAY).floor() + 1.0),
        }
    }

    /// "from 10:00 to 14:00".
    pub(crate) fn window(self, Window { from, until }: Window) -> String {
        let end = if until == self.end { " (the end of the run)" } else { "" };
        format!("from {} to {}{end}", self.instant(from), self.instant(until))
    }
}

/// The situation as the name of a row, and its details.
pub(crate) fn situation(answer: &CapacityPlan, found: &SituationResult) -> [String; 2] {
    match &found.kind {
        SituationKind::Baseline => ["Baseline".to_owned(), String::new()],
        SituationKind::HigherLoad(_) => [capital(&change(&found.kind)), how_many(answer, found)],
        SituationKind::Outage(OutageSpec { part, window, .. }) => {
            let [from, until] = [window.from, window.until].map(|at| Clock::of(answer).instant(at));
            let name = match part {
                OutageTarget::EachServer => "Server outage".to_owned(),
                OutageTarget::EachTrunk => "Carrier outage".to_owned(),
                OutageTarget::Scripted(_) => capital(&change(&found.kind)),
            };
            [name, format!("{from} to {until}")]
        }
        SituationKind::Overrides(set) => [set.join(", "), String::new()],
    }
}

/// The same in one line.
pub(crate) fn situation_name(answer: &CapacityPlan, found: &SituationResult) -> String {
    let [name, details] = situation(answer, found);
    if details.is_empty() { name } else { format!("{name}, {details}") }
}

/// For how long faxes are counted, as a part of a run: an hour where they come evenly, otherwise a day, or the whole of a
/// shorter run.
pub(crate) fn counted(answer: &CapacityPlan) -> (f64, &'static str) {
    match answer.days {
        days if answer.has_constant_rate => (days * 24.0, " an hour"),
        days @ 0.9.. => (days, " a day"),
        _ => (1.0, ""),
    }
}

/// The faxes of a situation, such as "5,600 faxes a day".
pub(crate) fn faxes(answer: &CapacityPlan, found: &SituationResult) -> String {
    let (times, each) = counted(answer);
    let count = about(found.expected_faxes / times);
    let noun = if count == "1" { "fax" } else { "faxes" };
    format!("{count} {noun}{each}")
}

/// The same beside a name that speaks of faxes.
fn how_many(answer: &CapacityPlan, found: &SituationResult) -> String {
    match counted(answer) {
        (times, "") => format!("{} in total", about(found.expected_faxes / times)),
        (times, each) => format!("{}{each}", about(found.expected_faxes / times)),
    }
}

/// What is different in a situation.
fn change(kind: &SituationKind) -> String {
    match kind {
        SituationKind::Baseline => "the baseline".to_owned(),
        SituationKind::HigherLoad(times) if *times >= 1.0 => {
            format!("{} more faxes", percent(times - 1.0))
        }
        SituationKind::HigherLoad(times) => format!("{} fewer faxes", percent(1.0 - times)),
        SituationKind::Outage(OutageSpec { part: OutageTarget::EachServer, .. }) => {
            "a server down".to_owned()
        }
        SituationKind::Outage(OutageSpec { part: OutageTarget::EachTrunk, .. }) => {
            "the carrier down".to_owned()
        }
        SituationKind::Outage(OutageSpec { part: OutageTarget::Scripted(part), .. }) => {
            format!("{} down", named(part))
        }
        SituationKind::Overrides(set) => set.join(" and "),
    }
}

/// "with a server down from 10:00 to 14:00".
pub(crate) fn condition(clock: Clock, kind: &SituationKind) -> String {
    match kind {
        SituationKind::Baseline => "in the baseline".to_owned(),
        SituationKind::Outage(outage) => {
            format!("with {} {}", change(kind), clock.window(outage.window))
        }
        SituationKind::HigherLoad(_) | SituationKind::Overrides(_) => {
            format!("with {}", change(kind))
        }
    }
}

/// Whether a situation has the targets of the baseline.
pub(crate) fn asks_the_same(answer: &CapacityPlan, found: &SituationResult) -> bool {
    let baseline = answer.situations[0].present.targets.iter().map(|held| &held.target);
    baseline.eq(found.present.targets.iter().map(|held| &held.target))
}

/// What is asked.
pub(crate) fn question(answer: &CapacityPlan) -> String {
    let usual = &answer.situations[0];
    let noun = answer.resource;
    let costs = answer.costs.as_ref().map(|CostAnalysis { prices, .. }| {
        let [line, fax] = [prices.per_line, prices.per_lost_fax].map(|price| money(price, price));
        let (one, time) = (noun.trim_end_matches('s'), span_in_words(prices.period));
        format!("A {one} costs {line} for {time} and a lost fax costs {fax}. How many {noun} cost least?")
    });
    let questions = usual.present.targets.iter().map(|held| Words::new(&held.target).question);
    costs.into_iter().chain(questions).collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::record::capacity::ServiceTarget;

    #[test]
    fn shares_are_never_rounded_to_what_they_miss() {
        let busy = ServiceTarget {
            metric: "calls.busy".to_owned(),
            unit: "1",
            is_upper_bound: true,
            limit: 0.01,
            text: "<= 1 %".to_owned(),
        };
        let shown = |value| Words::new(&busy).shown(&busy, value);
        let shares = [0.000_001, 0.0, 0.01, 0.010_01].map(shown);
        assert_eq!(shares, ["99.99 %", "100 %", "99.00 %", "98.99 %"]);
        assert_eq!(Words::new(&busy).question, "Do 99 % of calls avoid a busy signal?");
        assert_eq!([4_001.0, 1_234_567.0, 86.4].map(about), ["4,000", "1,230,000", "86"]);
    }
}
