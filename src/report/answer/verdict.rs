//! Whether the capacity is enough, how much is needed, and what helps where more does not.

use super::{Clock, Words, are, condition, costs, faxes, some};
use crate::record::capacity::{
    Assessment, BlindSpot, Bottleneck, CapacityPlan, Remedy, RequiredCapacity, SituationKind,
    SituationResult, TargetResult,
};
use crate::record::metrics;
use crate::record::sizing::TargetVerdict;
use crate::report::headline::named;
use crate::report::words::{self, capital};

/// The verdicts, a sentence each: those that are missed, those that are inconclusive, and one for all that are met.
pub(crate) fn headline(answer: &CapacityPlan) -> Vec<String> {
    let with =
        |met: TargetVerdict| answer.situations.iter().filter(move |found| found.present.met == met);
    let mut said: Vec<_> = answer.costs.iter().map(|it| costs::cheapest(answer, it)).collect();
    for found in with(TargetVerdict::No).chain(with(TargetVerdict::Undecided)) {
        said.push(in_situation(answer, found, &verdict(answer, found)));
    }
    let met: Vec<_> = with(TargetVerdict::Yes).collect();
    let conditions = met.iter().map(|found| condition(Clock::of(answer), &found.kind));
    let conditions: Vec<_> = conditions.collect();
    let is_enough = enough(answer, met.iter().any(|found| has_none_to_spare(answer, found)));
    // An outage outside the busy hour can be met where the baseline is not.
    let is_partial = answer.situations[0].present.met != TargetVerdict::Yes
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
pub(crate) fn of_change(answer: &CapacityPlan, is_whole: bool) -> String {
    let found = &answer.situations[0];
    let is_beyond_limit = |held: &TargetResult| {
        let above = held.mean.map_or(0.0, |mean| mean.value - held.target.limit);
        if held.target.is_upper_bound { above > 0.0 } else { above < 0.0 }
    };
    let has = some(answer, answer.current);
    let seems = if answer.current == 1 { "seems" } else { "seem" };
    let load = faxes(answer, found);
    let said = match found.present.met {
        TargetVerdict::Yes => {
            format!("{} for {load}", enough(answer, has_none_to_spare(answer, found)))
        }
        _ if is_whole || found.present.is_vacuous() => verdict(answer, found),
        TargetVerdict::No => format!("the target is missed with {has}"),
        TargetVerdict::Undecided if found.present.targets.iter().any(is_beyond_limit) => {
            format!("the target seems to be missed with {has}")
        }
        TargetVerdict::Undecided => format!("{has} {seems} enough for {load}"),
    };
    in_situation(answer, found, &said)
}

/// A sentence that says in which situation something holds.
fn in_situation(answer: &CapacityPlan, found: &SituationResult, statement: &str) -> String {
    let clock = Clock::of(answer);
    let own = (found.kind != SituationKind::Baseline).then(|| condition(clock, &found.kind));
    let scheduled = deciding(&found.present).and_then(|held| held.window);
    let scheduled = scheduled
        .filter(|_| found.kind.outage().is_none() && found.present.met != TargetVerdict::Yes);
    let scheduled =
        scheduled.map(|it| format!("during the scenario\u{2019}s outage, {}", clock.window(it)));
    let parts: Vec<_> = own.into_iter().chain(scheduled).chain([statement.to_owned()]).collect();
    capital(&parts.join(", ")) + "."
}

/// The first target with the verdict of its situation.
fn deciding(assessment: &Assessment) -> Option<&TargetResult> {
    assessment.targets.iter().find(|held| held.applies && held.met == assessment.met)
}

fn has_none_to_spare(answer: &CapacityPlan, found: &SituationResult) -> bool {
    found.needed.range() == Some([answer.current; 2])
}

fn enough(answer: &CapacityPlan, is_just: bool) -> String {
    let just = if is_just { "just " } else { "" };
    format!("{} {} {just}enough", some(answer, answer.current), are(answer.current))
}

/// The verdict of a situation whose targets are not known to be met.
fn verdict(answer: &CapacityPlan, found: &SituationResult) -> String {
    let SituationResult { present, needed, remedy, .. } = found;
    let have = answer.current;
    let has = format!("{} {}", some(answer, have), are(have));
    if present.is_vacuous() {
        return "there is no traffic, so the targets cannot be evaluated".to_owned();
    }
    if let Some(remedy) = remedy {
        let is_useless = matches!(remedy.bottleneck, Bottleneck::SinglePoint(_));
        let more = if is_useless { "do not help" } else { "alone are not enough" };
        return format!(
            "the target is missed, and more {} {more}: {}",
            answer.resource,
            remedied(answer, remedy)
        );
    }
    match (present.met, needed.range()) {
        (TargetVerdict::No, Some(range)) => format!("{has} too few: {} are needed", numbers(range)),
        (TargetVerdict::No, None) if needed.is_out_of_reach() && needed.max_tried > have => {
            format!("{has} not enough, and neither {} {}", are(needed.max_tried), needed.max_tried)
        }
        (TargetVerdict::No, None) => format!("{has} not enough"),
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
fn against_target(held: &TargetResult) -> Option<String> {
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
pub(crate) fn limit(limit: &Bottleneck) -> String {
    match limit {
        Bottleneck::SinglePoint(part) => format!("{} is a single point of failure", named(part)),
        Bottleneck::Outage(part) => {
            format!("nothing takes the place of {} while it is down", named(part))
        }
        Bottleneck::NoFailover => {
            "calls and faxes still go to the failed server; set `failover = true`".to_owned()
        }
        Bottleneck::Lines(Some(server)) => {
            format!("the lines of server {server} are the bottleneck")
        }
        Bottleneck::Lines(None) => "the lines of the working servers are the bottleneck".to_owned(),
        Bottleneck::Channels(Some(trunk)) => {
            format!("the channels of trunk {trunk} are the bottleneck")
        }
        Bottleneck::Channels(None) => {
            "the channels of the working trunks are the bottleneck".to_owned()
        }
        Bottleneck::Disk(server) => format!("the disk of {server} is too small (`storage`)"),
        Bottleneck::SecondCopy => {
            "faxes wait for a server that can keep their second copy (`copies`)".to_owned()
        }
        Bottleneck::SingleCopy => {
            "faxes exist only on the failed server; keep a second copy (`copies`)".to_owned()
        }
        Bottleneck::Delay(cause) => format!("the main delay comes from {}", cause.description()),
    }
}

/// The same, with the capacity that is needed once it is changed.
fn remedied(
    answer: &CapacityPlan,
    Remedy { bottleneck: what, capacities: sized, next }: &Remedy,
) -> String {
    let said = limit(what);
    let Some((have, Some(range))) = sized.as_ref().map(|(have, needed)| (*have, needed.range()))
    else {
        return next
            .as_ref()
            .map_or_else(|| said.clone(), |next| format!("{said}; in addition, {}", limit(next)));
    };
    match what {
        Bottleneck::NoFailover if range[1] <= have => {
            format!("{said}, and then {} {} enough", some(answer, have), are(have))
        }
        Bottleneck::NoFailover => {
            format!(
                "{said}, and then {} {}{} are needed",
                numbers(range),
                answer.resource,
                if answer.servers > 1 { " per server" } else { "" }
            )
        }
        Bottleneck::Lines(_) => {
            format!("{said}; each server has {have} and needs {}", numbers(range))
        }
        _ => format!("{said}; it has {have} and needs {}", numbers(range)),
    }
}

/// What is needed in a situation, and how that compares with what there is.
pub(crate) fn needed(answer: &CapacityPlan, found: &SituationResult) -> [String; 2] {
    let have = answer.current;
    let Some(range @ [fewest, least]) = found.needed.range() else {
        return [without_number(answer, found), String::new()];
    };
    let spare = match found.present.met {
        TargetVerdict::Undecided => "inconclusive".to_owned(),
        TargetVerdict::Yes if fewest == have => "none to spare".to_owned(),
        TargetVerdict::Yes => format!("{} to spare", numbers([have - least, have - fewest])),
        TargetVerdict::No => format!("add {}", numbers([fewest - have, least - have])),
    };
    [format!("{} needed", numbers(range)), spare]
}

fn without_number(answer: &CapacityPlan, found: &SituationResult) -> String {
    let RequiredCapacity { max_tried: most, .. } = found.needed;
    match found.present.met {
        _ if found.present.is_vacuous() => "no traffic".to_owned(),
        _ if found.remedy.is_some() => "needs another change first".to_owned(),
        _ if found.needed.is_out_of_reach() => format!("{most} {} not enough", are(most)),
        TargetVerdict::No => format!("more than {} needed", answer.current),
        TargetVerdict::Yes | TargetVerdict::Undecided => "inconclusive".to_owned(),
    }
}

/// The harm in each situation that the targets do not count.
pub(crate) fn warnings(answer: &CapacityPlan) -> Vec<String> {
    let of_situation =
        |found: &SituationResult| blind_spots(Clock::of(answer), &found.kind, &found.present);
    answer.situations.iter().flat_map(of_situation).collect()
}

/// The same of one situation.
pub(crate) fn blind_spots(
    clock: Clock,
    kind: &SituationKind,
    assessment: &Assessment,
) -> Vec<String> {
    let sentence = |BlindSpot { metric, fraction: share, window, failed }: &BlindSpot| {
        let when = match (kind, failed, window) {
            (SituationKind::Outage(_), Some(part), Some(window)) => {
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
