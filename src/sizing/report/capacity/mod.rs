//! Phrases the results of `faxsim plan` as sentences, for both the console and the HTML pages. The
//! results themselves are computed elsewhere.
//!
//! Capacity is a number of lines or channels, and a target is a bound that a metric must satisfy.
//! Capacity is assessed in several situations: the baseline (the scenario as written, always
//! first), and variants with a different load, an outage or overridden values.
//!
//! - `verdict`: whether the capacity is enough, how much is needed, and what to change if more
//!   capacity does not help.
//! - `advice`: the site as it is, and the changes that need less.
//! - `parts`: the sizes of single servers and trunks.
//! - `details`: the figures that support a verdict, such as lost faxes, waits and headroom.
//! - `designs`: the search among combinations of several values.
//! - `days`: the average day and the busy day.
//! - `trunks`: the meaning of a capacity if there are several trunks.
//! - `target` and `costs`: labels for targets and prices.
//! - `summary`: one screen for a terminal.
//! - `terminal`: the full text, for `--all` and pipes.

pub(crate) mod advice;
pub(crate) mod costs;
pub(crate) mod days;
pub(crate) mod designs;
pub(crate) mod details;
pub(crate) mod parts;
pub(crate) mod summary;
mod target;
mod terminal;
mod trunks;
pub(crate) mod verdict;

pub(crate) use self::target::TargetLabels;
use self::target::format_percent;
pub(crate) use self::terminal::render_text;
use crate::base::units::{Span, Time};
use crate::base::words::{capitalise, format_thousands, join_with_and};
use crate::record::findings::Component;
use crate::record::window::Window;
use crate::report::format::{self, spell_out_span};
use crate::report::headline::component_name;
use crate::sizing::results::capacity::{
    CapacityPlan, CostAnalysis, OutageSpec, OutageSubject, PartSelection, SituationKind,
    SituationResult,
};

/// Formats `number` with thousands separators, rounded to a whole number of at most three
/// significant digits. A number below 1 keeps one decimal.
pub(crate) fn format_approx(number: f64) -> String {
    if (0.05..0.95).contains(&number) {
        return format!("{number:.1}");
    }
    let mut scale = 1.0;
    while number / scale >= 999.5 {
        scale *= 10.0;
    }
    format_thousands(((number / scale).round() * scale) as u64)
}

/// Formats an amount of money. `highest` is a large amount shown alongside it, which sets the
/// precision: decimals appear only if `highest` is below 100 and either it or `amount` is not a
/// whole number.
fn format_money(amount: f64, highest: f64) -> String {
    if highest >= 100.0 || highest.fract() == 0.0 && amount.fract() == 0.0 {
        format_thousands(amount.round_ties_even() as u64)
    } else {
        format!("{amount:.2}")
    }
}

/// Formats `count` with the resource being sized, such as "4 lines per server".
pub(crate) fn format_capacity(plan: &CapacityPlan, count: u32) -> String {
    let noun = plan.resource;
    let noun = if count == 1 { noun.trim_end_matches('s') } else { noun };
    format!("{count} {noun}{}", capacity_scope(plan))
}

/// Returns the words that follow a capacity to say where it applies, such as " per server". Empty
/// if the capacity is a total.
pub(crate) fn capacity_scope(plan: &CapacityPlan) -> String {
    match &plan.trunks[..] {
        [] if plan.servers > 1 => " per server".to_owned(),
        [] => plan.sized_part.as_ref().map_or_else(String::new, |name| format!(" on {name}")),
        [trunk] => format!(" on {}", trunk.name),
        trunks if trunks.iter().all(|trunk| trunk.floor == 0) => " per trunk".to_owned(),
        _ => " on the smallest trunk".to_owned(),
    }
}

/// Names `parts` in a sentence, such as "server fax1 and trunk sip".
fn name_parts(parts: &[Component]) -> String {
    join_with_and(&parts.iter().map(component_name).collect::<Vec<_>>())
}

/// Formats simulated times as times of day.
#[derive(Clone, Copy, Debug)]
pub(crate) struct RunClock {
    /// The start of the run, as an offset from Monday 00:00.
    pub(crate) start: Span,
    pub(crate) end: Time,
}

impl RunClock {
    pub(crate) const fn for_plan(plan: &CapacityPlan) -> Self {
        Self { start: plan.start, end: plan.end }
    }

    /// Formats `at` without the weekday.
    fn time_of_day(self, at: Time) -> String {
        let text = format::time_of_week(self.start, at.as_secs_f64());
        text.split_once(' ').map_or_else(|| text.clone(), |(_, time)| time.to_owned())
    }

    /// Formats `at`, with the weekday if the run is longer than a day, and also the day number if
    /// it is longer than a week.
    pub(crate) fn format_instant(self, at: Time) -> String {
        const DAY: f64 = 86_400.0;
        let with_weekday = format::time_of_week(self.start, at.as_secs_f64());
        match self.end.as_secs_f64() / DAY {
            ..=1.0 => self.time_of_day(at),
            ..=7.0 => with_weekday,
            _ => format!("{with_weekday} (day {})", (at.as_secs_f64() / DAY).floor() + 1.0),
        }
    }

    /// Formats a window, such as "from 10:00 to 14:00".
    pub(crate) fn format_window(self, Window { from, until }: Window) -> String {
        let end_note = if until == self.end { " (the end of the run)" } else { "" };
        self.format_times(Window { from, until }) + end_note
    }

    /// Like [`Self::format_window`], without a note on the end of the run.
    pub(crate) fn format_times(self, Window { from, until }: Window) -> String {
        format!("from {} to {}", self.format_instant(from), self.format_instant(until))
    }
}

/// Returns the name and the details of a situation as separate texts, for a table row. The details
/// may be empty.
pub(crate) fn situation_label(plan: &CapacityPlan, situation: &SituationResult) -> [String; 2] {
    match &situation.kind {
        SituationKind::Baseline if plan.busy_day_factor.is_some() => {
            ["Average over all days".to_owned(), String::new()]
        }
        SituationKind::HigherLoad(_) => [
            capitalise(&describe_change(&situation.kind)),
            format_volume_without_noun(plan, situation),
        ],
        kind => kind_label(RunClock::for_plan(plan), kind),
    }
}

/// Like [`situation_label`], but without the details that only a capacity plan has.
fn kind_label(clock: RunClock, kind: &SituationKind) -> [String; 2] {
    let name = match kind {
        SituationKind::BusyDay(factor) => {
            return ["Busy day".to_owned(), days::describe_excess(*factor)];
        }
        SituationKind::Baseline => "Baseline".to_owned(),
        SituationKind::Overrides(overrides) => overrides.join(", "),
        SituationKind::Outage(OutageSpec { part: OutageSubject::EachServer, .. }) => {
            "Server outage".to_owned()
        }
        SituationKind::Outage(OutageSpec { part: OutageSubject::EachTrunk, .. }) => {
            "Trunk outage".to_owned()
        }
        SituationKind::Outage(OutageSpec { part: OutageSubject::Scripted(_), .. }) => {
            capitalise(&describe_change(kind))
        }
        // These start with a number, or with a name whose case must not change.
        _ => describe_change(kind),
    };
    let times = kind.outage().map(|OutageSpec { window, .. }| {
        format!("{} to {}", clock.format_instant(window.from), clock.format_instant(window.until))
    });
    [name, times.unwrap_or_default()]
}

/// Returns both texts of `situation_label` on one line.
pub(crate) fn situation_name(plan: &CapacityPlan, situation: &SituationResult) -> String {
    let [name, details] = situation_label(plan, situation);
    if details.is_empty() { name } else { format!("{name}, {details}") }
}

/// Chooses the period for reporting fax volume: an hour if the rate is constant, otherwise a day,
/// or the whole run if that is clearly shorter than a day. Returns the number of periods in a run,
/// and a suffix: `" an hour"`, `" a day"` or the empty string.
pub(crate) fn rate_period(plan: &CapacityPlan) -> (f64, &'static str) {
    match plan.days {
        days if plan.has_constant_rate => (days * 24.0, " an hour"),
        days @ 0.9.. => (days, " a day"),
        _ => (1.0, ""),
    }
}

/// Formats the fax volume of a situation, such as "5,600 faxes a day".
pub(crate) fn format_volume(plan: &CapacityPlan, situation: &SituationResult) -> String {
    let (periods, suffix) = rate_period(plan);
    let count = format_approx(situation.expected_faxes / periods);
    let noun = if count == "1" { "fax" } else { "faxes" };
    format!("{count} {noun}{suffix}")
}

/// Formats the fax volume for a row whose name already mentions faxes, such as "5,600 a day".
fn format_volume_without_noun(plan: &CapacityPlan, situation: &SituationResult) -> String {
    match rate_period(plan) {
        (periods, "") => format!("{} in total", format_approx(situation.expected_faxes / periods)),
        (periods, suffix) => {
            format!("{}{suffix}", format_approx(situation.expected_faxes / periods))
        }
    }
}

/// Describes how a situation differs from the baseline.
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
        SituationKind::Outage(OutageSpec { part: OutageSubject::EachServer, .. }) => {
            "a server down".to_owned()
        }
        SituationKind::Outage(OutageSpec { part: OutageSubject::EachTrunk, .. }) => {
            "a trunk down".to_owned()
        }
        SituationKind::Outage(OutageSpec { part: OutageSubject::Scripted(part), .. }) => {
            format!("{} down", component_name(part))
        }
        SituationKind::Outage(OutageSpec { part: OutageSubject::Selection(selection), .. }) => {
            format!("{} down", describe_selection(selection))
        }
        SituationKind::Overrides(overrides) => overrides.join(" and "),
        SituationKind::Combined(changes) => {
            join_with_and(&changes.iter().map(describe_change).collect::<Vec<_>>())
        }
    }
}

/// Returns a phrase such as "fax1, sip and 2 servers".
fn describe_selection(PartSelection { names, servers, trunks, .. }: &PartSelection) -> String {
    let counted = [(*servers, "server"), (*trunks, "trunk")].map(|(count, noun)| match count {
        0 => None,
        1 => Some(format!("a {noun}")),
        _ => Some(format!("{count} {noun}s")),
    });
    let subjects: Vec<_> = names.iter().cloned().chain(counted.into_iter().flatten()).collect();
    join_with_and(&subjects)
}

/// Describes a situation as a phrase, such as "with a server down from 10:00 to 14:00".
pub(crate) fn describe_condition(clock: RunClock, kind: &SituationKind) -> String {
    match (kind, kind.outage()) {
        (SituationKind::Baseline, _) => "in the baseline".to_owned(),
        (SituationKind::BusyDay(_), _) => format!("on {}", describe_change(kind)),
        (_, Some(outage)) => {
            format!("with {} {}", describe_change(kind), clock.format_window(outage.window))
        }
        (_, None) => format!("with {}", describe_change(kind)),
    }
}

/// Returns whether a situation has the same targets as the baseline.
pub(crate) fn has_baseline_targets(plan: &CapacityPlan, situation: &SituationResult) -> bool {
    let baseline =
        plan.situations[0].at_current_capacity.targets.iter().map(|result| &result.target);
    baseline.eq(situation.at_current_capacity.targets.iter().map(|result| &result.target))
}

/// Phrases the prices and targets as the questions that the report answers.
pub(crate) fn format_questions(plan: &CapacityPlan) -> String {
    let baseline = &plan.situations[0];
    let noun = plan.resource;
    let cost_question = plan.costs.as_ref().map(|CostAnalysis { prices, .. }| {
        let [line_price, lost_fax_price] =
            [prices.per_line, prices.per_lost_fax].map(|price| format_money(price, price));
        let (singular, period) = (noun.trim_end_matches('s'), spell_out_span(prices.period));
        format!("A {singular} costs {line_price} for {period} and a lost fax costs {lost_fax_price}. How many {noun} cost least?")
    });
    let target_questions = baseline
        .at_current_capacity
        .targets
        .iter()
        .map(|result| TargetLabels::new(&result.target).question);
    cost_question.into_iter().chain(target_questions).collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sizing::results::capacity::ServiceTarget;

    #[test]
    fn percentages_are_never_rounded_up_to_the_target() {
        let blocking_target = ServiceTarget {
            metric: "calls.busy".to_owned(),
            unit: "1",
            is_upper_bound: true,
            limit: 0.01,
            text: "<= 1 %".to_owned(),
        };
        let format_value =
            |value| TargetLabels::new(&blocking_target).format_value(&blocking_target, value);
        // The values are fractions of blocked calls, but are shown as the percentage not blocked.
        let percentages = [0.000_001, 0.0, 0.01, 0.010_01].map(format_value);
        assert_eq!(percentages, ["99.99 %", "100 %", "99.00 %", "98.99 %"]);
        assert_eq!(
            TargetLabels::new(&blocking_target).question,
            "Are 99 % of calls neither busy nor unanswered?"
        );
        assert_eq!([4_001.0, 1_234_567.0, 86.4].map(format_approx), ["4,000", "1,230,000", "86"]);
        assert_eq!([0.01, 0.05, 0.5, 0.96].map(format_approx), ["0", "0.1", "0.5", "1"]);
    }
}
