//! The figures beside a verdict. Each belongs to one situation, with the present capacity, in its worst case.

use super::{Clock, Words, about, counted, span_in_words};
use crate::record::capacity::{
    Assessment, CapacityPlan, Counter, Headroom, OutageTarget, PlanningInput, SituationKind,
    SituationResult, TargetResult,
};
use crate::record::causes::FailureReason;
use crate::record::metrics;
use crate::record::sizing::TargetVerdict;
use crate::report::headline::named;
use crate::report::words;

/// A smaller share of calls is not mentioned.
const NOTABLE_SHARE: f64 = 0.005;
/// A smaller mean count is not mentioned.
const NOTABLE_COUNT: f64 = 0.5;

/// All that there is to say of a situation, but for its verdict, its waits and the baseline's headroom.
pub(crate) fn notes(answer: &CapacityPlan, found: &SituationResult) -> Vec<String> {
    let (clock, present) = (Clock::of(answer), &found.present);
    let mut notes = Vec::new();
    if found.kind.outage().is_some() && !present.is_vacuous() {
        notes.extend(outage(clock, &found.kind, present));
        let is_relevant = answer.situations[0].present.met == TargetVerdict::Yes;
        let headroom = found.headroom.iter().filter(|_| is_relevant).map(|it| headroom(answer, it));
        notes.extend(headroom.map(|[what, limit]| format!("Headroom: {what} {limit}.")));
    }
    notes.extend(given_up(present));
    if found.kind == SituationKind::Baseline {
        let busy = answer.call_blocking.iter().filter(|(_, share)| *share >= NOTABLE_SHARE);
        notes.extend(busy.map(|(metric, share)| {
            format!(
                "Callers redial: {} of calls get a busy signal (`{metric}`).",
                words::share(*share)
            )
        }));
    }
    notes.extend(call_is_too_long(answer, found));
    notes.extend(present.targets.iter().filter_map(|held| sampling_error(held, present.runs)));
    notes
}

/// The worst case of an outage, the windows in which it is judged, and its harm.
pub(crate) fn outage(clock: Clock, kind: &SituationKind, assessment: &Assessment) -> Vec<String> {
    let Assessment { failed, busy_hours, counts, .. } = assessment;
    let mut said = Vec::new();
    if let (Some(part), Some(OutageTarget::EachServer | OutageTarget::EachTrunk)) =
        (failed, kind.outage().map(|it| &it.part))
    {
        said.push(format!("Worst case: {} fails.", named(part)));
    }
    let hours: Vec<_> = busy_hours.iter().map(|hour| clock.window(*hour)).collect();
    said.push(match &hours[..] {
        [] => "Targets are evaluated over the outage.".to_owned(),
        _ => format!(
            "Targets are evaluated over the outage and over its busy hour, {}.",
            words::list(&hours)
        ),
    });
    let cut_off = counts.get(Counter::CutOff);
    let cut_off = if cut_off < NOTABLE_COUNT {
        String::new()
    } else {
        format!(" ({} of them cut off)", about(cut_off))
    };
    let harms = [
        (Counter::Lost, "fax is lost", "faxes are lost", ""),
        (
            Counter::Unread,
            "received fax stays",
            "received faxes stay",
            " unread on the failed server",
        ),
        (Counter::Duplicates, "duplicate is delivered", "duplicates are delivered", ""),
        (Counter::GaveUp, "caller gives up", "callers give up", &cut_off),
        (Counter::SendFailed, "fax is never sent", "faxes are never sent", ""),
        (Counter::Delayed, "fax is delayed", "faxes are delayed", ""),
    ];
    let harms = harms.into_iter().filter(|(what, ..)| counts.get(*what) >= NOTABLE_COUNT);
    let harm = |(what, one, several, rest): (Counter, &str, &str, &str)| {
        let count = about(counts.get(what));
        format!("{count} {}{rest}", if count == "1" { one } else { several })
    };
    let harms: Vec<_> = harms.map(harm).collect();
    if !harms.is_empty() {
        said.push(format!("On average {}.", words::list(&harms)));
    }
    let unanswered = counts.get(Counter::Unanswered) / counts.get(Counter::IncomingCalls);
    if unanswered >= NOTABLE_SHARE {
        said.push(format!(
            "Over the whole run, {} of incoming calls are answered, counting each redial.",
            words::percent(1.0 - unanswered)
        ));
    }
    said
}

/// Faxes that are given up because of a key of the scenario.
pub(crate) fn given_up(Assessment { counts, .. }: &Assessment) -> Vec<String> {
    let ends =
        [(Counter::Expired, FailureReason::Expired), (Counter::TooLarge, FailureReason::TooLarge)];
    let ends = ends.into_iter().filter(|(what, _)| counts.get(*what) >= NOTABLE_COUNT);
    let sentence = |(what, end): (Counter, FailureReason)| {
        let [faxes, all] = [what, Counter::Sent].map(|it| about(counts.get(it)));
        let are = if faxes == "1" { "is" } else { "are" };
        format!("About {faxes} of {all} faxes {are} not sent: {}.", end.description())
    };
    ends.map(sentence).collect()
}

fn call_is_too_long(answer: &CapacityPlan, found: &SituationResult) -> Option<String> {
    let takes = found.present.counts.mean_call_seconds();
    let allowed = metrics::span(&found.present.targets[found.limiting_target].target.metric)?;
    (found.needed.is_out_of_reach() && takes >= allowed.as_secs_f64()).then(|| {
        let (takes, allowed) = (words::span(takes), span_in_words(allowed));
        format!(
            "A call takes {takes} on average: no number of {} delivers a fax within {allowed}.",
            answer.resource
        )
    })
}

/// The margin within which a target is inconclusive.
fn sampling_error(held: &TargetResult, runs: u32) -> Option<String> {
    let margin = held.margin.filter(|_| held.met == TargetVerdict::Undecided)?;
    let target = Words::new(&held.target);
    let margin = target.difference(&held.target, margin);
    Some(format!(
        "The target ({}) is undecided after {runs} runs: the sampling error is ± {margin}.",
        target.asks()
    ))
}

/// An input, and how far it can change before the verdict does.
pub(crate) fn headroom(answer: &CapacityPlan, it: &Headroom) -> [String; 2] {
    let (times, each) = counted(answer);
    let value = |factor: f64| match it.input {
        PlanningInput::Faxes => about(factor * it.current / times),
        PlanningInput::Pages => format!("{:.1}", factor * it.current),
        PlanningInput::CallTime => words::span(factor * it.current),
    };
    let input = match it.input {
        PlanningInput::Faxes => format!("volume ({} faxes{each})", value(1.0)),
        PlanningInput::Pages => format!("fax length ({} pages)", value(1.0)),
        PlanningInput::CallTime => format!("call duration ({})", value(1.0)),
    };
    let percent = |factor: f64| ((factor - 1.0).abs() * 100.0).round();
    let (met, known) = (percent(it.met_at), value(it.met_at));
    let limit = match it.missed_at {
        _ if it.met_at < 1.0 => {
            format!("is too high; the targets are met at {known}, which is {met} % less")
        }
        Some(missed) if met == 0.0 => {
            format!(
                "can grow by less than {} % (a target is missed at {})",
                percent(missed),
                value(missed)
            )
        }
        Some(missed) => {
            format!("can grow by {met} to {} % (targets met at {known})", percent(missed))
        }
        None if met == 0.0 => "may have no room to grow".to_owned(),
        None => format!("can grow by {met} % or more (targets met at {known})"),
    };
    [input, limit]
}

/// When the most faxes are expected.
pub(crate) fn busiest(answer: &CapacityPlan) -> Option<String> {
    let time = |at| Clock::of(answer).time_of_day(at);
    let times: Vec<_> = answer
        .busy_hours
        .iter()
        .map(|&(from, to)| format!("from {} to {}", time(from), time(to)))
        .collect();
    match &times[..] {
        [one] => Some(format!("Traffic peaks {one}")),
        [one, other] => Some(format!("Traffic peaks {one} and {other}")),
        _ => None,
    }
}

/// What a kind of wait is for.
pub(crate) const fn wait(kind: Counter) -> &'static str {
    match kind {
        Counter::HeldByLines => "a free line or channel",
        Counter::HeldByOutage => "an outage",
        Counter::HeldByServer => "rendering or disk space",
        _ => "a busy number or a retry",
    }
}

/// The main wait of sent faxes in a situation; `None` if none is sent.
pub(crate) fn main_wait(found: &SituationResult) -> Option<String> {
    let Assessment { counts, main_wait, failed, .. } = &found.present;
    (counts.get(Counter::Sent) > 0.0).then(|| match (main_wait, failed) {
        (None, _) => "Outgoing faxes rarely have to wait".to_owned(),
        (Some(Counter::HeldByOutage), Some(part)) => {
            format!("Outgoing faxes mostly wait because {} is down", named(part))
        }
        (Some(Counter::HeldByOutage), None) => {
            "Outgoing faxes mostly wait because of an outage".to_owned()
        }
        (Some(kind), _) => {
            let share = words::percent(counts.get(*kind) / counts.get(Counter::Sent));
            format!("The most frequent wait is for {} ({share} of outgoing faxes)", wait(*kind))
        }
    })
}

/// What a formula says of the baseline, as a heading and a text.
pub(crate) fn formula(answer: &CapacityPlan) -> Option<[String; 2]> {
    let formula = answer.formula.as_ref()?;
    let [fewest, least] = answer.situations[0].needed.range()?;
    let (noun, asks) = (answer.resource, formula.required);
    let who = if formula.within.is_some() { "A simple calculation" } else { formula.name };
    let agrees = (fewest..=least).contains(&asks);
    let says = match asks.abs_diff(least) {
        _ if agrees => "agrees",
        difference if difference * 10 <= least => "nearly agrees",
        _ if asks < least => "gives a lower number",
        _ => "gives a higher number",
    };
    let each = if answer.servers > 1 { " per server" } else { "" };
    let calls = format!("{} calls of {}", about(formula.calls), words::span(formula.seconds));
    let groups = match formula.groups {
        1 => String::new(),
        groups => format!(" in total, split between {groups} groups of lines"),
    };
    let noun = if asks == 1 { noun.trim_end_matches('s') } else { noun };
    let hours = about(formula.erlangs());
    let text = match formula.within {
        Some(within) => format!(
            "{calls} take {hours} {} in total. Finishing within {} requires {asks} {noun}{each}.",
            if hours == "1" { "hour" } else { "hours" },
            span_in_words(within),
        ),
        None => format!(
            "{calls} in one hour are {:.1} erlangs{groups}. For this traffic, {} gives {asks} {noun}{each}.",
            formula.erlangs(),
            formula.name,
        ),
    };
    let left_out: Vec<_> = formula.ignored_features.iter().map(|it| (*it).to_owned()).collect();
    let text = if agrees || left_out.is_empty() {
        text
    } else {
        format!("{text} The formula ignores {}.", words::list(&left_out))
    };
    Some([format!("{who} {says}"), text])
}
