//! Whether the capacity is enough, how much is needed, and what helps where more does not.

use super::{Clock, Words, are, condition, costs, faxes, some};
use crate::record::answer::{
    Answer, Assessment, BlindSpot, Found, Held, Kind, Limit, Needed, Remedy,
};
use crate::record::metrics;
use crate::record::sizing::Met;
use crate::report::headline::named;
use crate::report::words::{self, capital};

/// The verdicts, a sentence each: those that are missed, those that are inconclusive, and one for all that are met.
pub(crate) fn headline(answer: &Answer) -> Vec<String> {
    let with = |met: Met| answer.situations.iter().filter(move |found| found.present.met == met);
    let mut said: Vec<_> = answer.costs.iter().map(|it| costs::cheapest(answer, it)).collect();
    for found in with(Met::No).chain(with(Met::Undecided)) {
        said.push(in_situation(answer, found, &verdict(answer, found)));
    }
    let met: Vec<_> = with(Met::Yes).collect();
    let conditions = met.iter().map(|found| condition(Clock::of(answer), &found.kind));
    let conditions: Vec<_> = conditions.collect();
    let is_enough = enough(answer, met.iter().any(|found| has_none_to_spare(answer, found)));
    // An outage outside the busy hour can be met where the baseline is not.
    let is_partial = answer.situations[0].present.met != Met::Yes
        && met.iter().any(|it| it.kind.outage().is_some());
    let is_enough = if is_partial {
        format!("{is_enough}, but only the outage period is evaluated")
    } else {
        is_enough
    };
    said.extend(match &conditions[..] {
        [] => None,
        [only] if answer.situations.len() > 1 => Some(capital(&format!("{only}, {is_enough}."))),
        _ if met.len() < answer.situations.len() => {
            Some(format!("In each of the other situations, {is_enough}."))
        }
        [_] => Some(format!("{is_enough}.")),
        [_, others @ ..] => Some(format!("{is_enough}, even {}.", others.join(" or "))),
    });
    said
}

/// The verdict of the only situation, also while its runs are still being made.
pub(crate) fn of_change(answer: &Answer, is_whole: bool) -> String {
    let found = &answer.situations[0];
    let is_beyond_limit = |held: &Held| {
        let above = held.mean.map_or(0.0, |mean| mean.value - held.target.limit);
        if held.target.wants_less { above > 0.0 } else { above < 0.0 }
    };
    let has = some(answer, answer.have);
    let seems = if answer.have == 1 { "seems" } else { "seem" };
    let load = faxes(answer, found);
    let said = match found.present.met {
        Met::Yes => format!("{} for {load}", enough(answer, has_none_to_spare(answer, found))),
        _ if is_whole || found.present.is_vacuous() => verdict(answer, found),
        Met::No => format!("the target is missed with {has}"),
        Met::Undecided if found.present.targets.iter().any(is_beyond_limit) => {
            format!("the target seems to be missed with {has}")
        }
        Met::Undecided => format!("{has} {seems} enough for {load}"),
    };
    in_situation(answer, found, &said)
}

/// A sentence that says in which situation something holds.
fn in_situation(answer: &Answer, found: &Found, statement: &str) -> String {
    let clock = Clock::of(answer);
    let own = (found.kind != Kind::Usual).then(|| condition(clock, &found.kind));
    let scheduled = deciding(&found.present).and_then(|held| held.window);
    let scheduled =
        scheduled.filter(|_| found.kind.outage().is_none() && found.present.met != Met::Yes);
    let scheduled =
        scheduled.map(|it| format!("during the scenario\u{2019}s outage, {}", clock.window(it)));
    let parts: Vec<_> = own.into_iter().chain(scheduled).chain([statement.to_owned()]).collect();
    capital(&parts.join(", ")) + "."
}

/// The first target with the verdict of its situation.
fn deciding(assessment: &Assessment) -> Option<&Held> {
    assessment.targets.iter().find(|held| held.applies && held.met == assessment.met)
}

fn has_none_to_spare(answer: &Answer, found: &Found) -> bool {
    found.needed.range() == Some([answer.have; 2])
}

fn enough(answer: &Answer, is_just: bool) -> String {
    let just = if is_just { "just " } else { "" };
    format!("{} {} {just}enough", some(answer, answer.have), are(answer.have))
}

/// The verdict of a situation whose targets are not known to be met.
fn verdict(answer: &Answer, found: &Found) -> String {
    let Found { present, needed, remedy, .. } = found;
    let have = answer.have;
    let has = format!("{} {}", some(answer, have), are(have));
    if present.is_vacuous() {
        return "there is no traffic, so the targets cannot be evaluated".to_owned();
    }
    if let Some(remedy) = remedy {
        let is_useless = matches!(remedy.limit, Limit::SinglePoint(_));
        let more = if is_useless { "do not help" } else { "alone are not enough" };
        return format!(
            "the target is missed, and more {} {more}: {}",
            answer.noun,
            remedied(answer, remedy)
        );
    }
    match (present.met, needed.range()) {
        (Met::No, Some(range)) => format!("{has} too few: {} are needed", numbers(range)),
        (Met::No, None) if needed.is_out_of_reach() && needed.most > have => {
            format!("{has} not enough, and neither {} {}", are(needed.most), needed.most)
        }
        (Met::No, None) => format!("{has} not enough"),
        (_, range) => {
            let value = deciding(present).and_then(against_target);
            let value = value.map_or_else(String::new, |it| format!(" ({it})"));
            let more = range.map(|[_, least]| least).filter(|least| *least > have);
            let more = more.map_or_else(String::new, |least| format!("; {least} are enough"));
            format!("it is inconclusive whether {has} enough{value}{more}")
        }
    }
}

/// "95.20 % against a target of 95 %".
fn against_target(held: &Held) -> Option<String> {
    let target = Words::new(&held.target);
    Some(format!(
        "{} against a target of {}",
        target.shown(&held.target, held.mean?.value),
        target.asked
    ))
}

/// "20", "20 or 21" or "20 to 23".
fn numbers([fewest, least]: [u32; 2]) -> String {
    match least - fewest {
        0 => least.to_string(),
        1 => format!("{fewest} or {least}"),
        _ => format!("{fewest} to {least}"),
    }
}

/// What keeps a target from being met, and what to change.
pub(crate) fn limit(limit: &Limit) -> String {
    match limit {
        Limit::SinglePoint(part) => format!("{} is a single point of failure", named(part)),
        Limit::Outage(part) => {
            format!("nothing takes the place of {} while it is down", named(part))
        }
        Limit::NoFailover => {
            "calls and faxes still go to the failed server; set `failover = true`".to_owned()
        }
        Limit::Lines(Some(server)) => format!("the lines of server {server} are the bottleneck"),
        Limit::Lines(None) => "the lines of the working servers are the bottleneck".to_owned(),
        Limit::Channels(Some(trunk)) => format!("the channels of trunk {trunk} are the bottleneck"),
        Limit::Channels(None) => "the channels of the working trunks are the bottleneck".to_owned(),
        Limit::Disk(server) => format!("the disk of {server} is too small (`storage`)"),
        Limit::SecondCopy => {
            "faxes wait for a server that can keep their second copy (`copies`)".to_owned()
        }
        Limit::SingleCopy => {
            "faxes exist only on the failed server; keep a second copy (`copies`)".to_owned()
        }
        Limit::Delay(cause) => format!("the main delay comes from {}", cause.words()),
    }
}

/// The same, with the capacity that is needed once it is changed.
fn remedied(answer: &Answer, Remedy { limit: what, sized, next }: &Remedy) -> String {
    let said = limit(what);
    let Some((have, Some(range))) = sized.as_ref().map(|(have, needed)| (*have, needed.range()))
    else {
        return next
            .as_ref()
            .map_or_else(|| said.clone(), |next| format!("{said}; in addition, {}", limit(next)));
    };
    match what {
        Limit::NoFailover if range[1] <= have => {
            format!("{said}, and then {} {} enough", some(answer, have), are(have))
        }
        Limit::NoFailover => {
            format!(
                "{said}, and then {} {}{} are needed",
                numbers(range),
                answer.noun,
                if answer.servers > 1 { " per server" } else { "" }
            )
        }
        Limit::Lines(_) => format!("{said}; each server has {have} and needs {}", numbers(range)),
        _ => format!("{said}; it has {have} and needs {}", numbers(range)),
    }
}

/// What is needed in a situation, and how that compares with what there is.
pub(crate) fn needed(answer: &Answer, found: &Found) -> [String; 2] {
    let have = answer.have;
    let Some(range @ [fewest, least]) = found.needed.range() else {
        return [without_number(answer, found), String::new()];
    };
    let spare = match found.present.met {
        Met::Undecided => "inconclusive".to_owned(),
        Met::Yes if fewest == have => "none to spare".to_owned(),
        Met::Yes => format!("{} to spare", numbers([have - least, have - fewest])),
        Met::No => format!("add {}", numbers([fewest - have, least - have])),
    };
    [format!("{} needed", numbers(range)), spare]
}

fn without_number(answer: &Answer, found: &Found) -> String {
    let Needed { most, .. } = found.needed;
    match found.present.met {
        _ if found.present.is_vacuous() => "no traffic".to_owned(),
        _ if found.remedy.is_some() => "needs another change first".to_owned(),
        _ if found.needed.is_out_of_reach() => format!("{most} {} not enough", are(most)),
        Met::No => format!("more than {} needed", answer.have),
        Met::Yes | Met::Undecided => "inconclusive".to_owned(),
    }
}

/// The harm in each situation that the targets do not count.
pub(crate) fn warnings(answer: &Answer) -> Vec<String> {
    let of_situation = |found: &Found| blind_spots(Clock::of(answer), &found.kind, &found.present);
    answer.situations.iter().flat_map(of_situation).collect()
}

/// The same of one situation.
pub(crate) fn blind_spots(clock: Clock, kind: &Kind, assessment: &Assessment) -> Vec<String> {
    let sentence = |BlindSpot { metric, share, window, failed }: &BlindSpot| {
        let when = match (kind, failed, window) {
            (Kind::Down(_), Some(part), Some(window)) => {
                format!("with {} down {}", named(part), clock.window(*window))
            }
            (_, _, Some(window)) => {
                format!(
                    "{}, during the scenario\u{2019}s outage {}",
                    condition(clock, kind),
                    clock.window(*window)
                )
            }
            (_, _, None) => condition(clock, kind),
        };
        let (unseen, harm) = match metrics::span(metric) {
            Some(span) => (
                "faxes delayed by an outage",
                format!(
                    "of outgoing faxes are not delivered within {}",
                    super::span_in_words(span)
                ),
            ),
            None => ("unanswered calls", "of incoming calls are not answered".to_owned()),
        };
        let share = words::percent(*share);
        format!(
            "Warning: your targets do not count {unseen}. {}, {share} {harm} (`{metric}`).",
            capital(&when)
        )
    };
    assessment.blind_spots.iter().map(sentence).collect()
}
