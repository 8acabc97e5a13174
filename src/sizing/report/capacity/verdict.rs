//! Phrases the verdict for each situation: whether the capacity (the number of lines or channels)
//! is enough, how much is needed, and what to change if more capacity does not help. The first
//! situation is the baseline, the scenario as written. The others are variants of it, such as an
//! outage.

use super::{
    RunClock, TargetLabels, advice, capacity_scope, costs, describe_condition, format_capacity,
    format_volume, name_parts, parts,
};
use crate::base::ids::Part;
use crate::base::words::{by_count, capitalise, join_with_and};
use crate::record::findings::Component;
use crate::record::metrics;
use crate::record::sizing::TargetVerdict;
use crate::report::format::{self};
use crate::report::headline::component_name;
use crate::sizing::report::failover::set_options;
use crate::sizing::results::capacity::{
    Assessment, BlindSpot, Bottleneck, BottleneckChange, CapacityPlan, Counter, JointCapacity,
    Remedy, RequiredCapacity, SituationKind, SituationResult, TargetResult,
};
use crate::sizing::results::plan_advice::PlanAdvice;

/// Returns the headline sentences: the cheapest capacity if prices are given, one sentence for each
/// situation whose targets are missed or inconclusive, and one for all the other situations
/// together. The sizes of single parts follow, and the `advice` surrounds them.
pub(crate) fn headline(plan: &CapacityPlan, advice: &PlanAdvice) -> Vec<String> {
    let with_verdict = |verdict: TargetVerdict| {
        plan.situations
            .iter()
            .filter(move |situation| situation.at_current_capacity.verdict == verdict)
    };
    let mut sentences: Vec<_> =
        plan.costs.iter().map(|analysis| costs::describe_cheapest(plan, analysis)).collect();
    for situation in with_verdict(TargetVerdict::No).chain(with_verdict(TargetVerdict::Undecided)) {
        sentences.push(qualify_statement(plan, situation, &describe_shortfall(plan, situation)));
    }
    let passing: Vec<_> = with_verdict(TargetVerdict::Yes).collect();
    let is_all_met = passing.len() == plan.situations.len();
    let named = passing.iter().filter(|situation| !is_all_met || !situation.kind.is_further_time());
    let conditions: Vec<_> = named.map(|situation| condition_of(plan, situation)).collect();
    let statement = describe_sufficient(
        plan,
        passing.iter().any(|situation| has_none_to_spare(plan, situation)),
    );
    // During an outage outside the busy hour, the targets can be met even though the baseline
    // misses them. That would look contradictory without a caveat.
    let needs_caveat = plan.situations[0].at_current_capacity.verdict != TargetVerdict::Yes
        && passing.iter().any(|it| it.kind.outage().is_some());
    let statement = if needs_caveat {
        format!("{statement}, but only the outage period is evaluated")
    } else {
        statement
    };
    sentences.extend(match &conditions[..] {
        [] => None,
        [only] if plan.situations.len() > 1 => Some(capitalise(&format!("{only}, {statement}."))),
        _ if passing.len() < plan.situations.len() => {
            Some(format!("In each of the other situations, {statement}."))
        }
        [_] => Some(format!("{statement}.")),
        [_, others @ ..] => Some(format!("{statement}, even {}.", others.join(" or "))),
    });
    sentences.extend(plan.by_part.iter().flat_map(|sizes| parts::sentences(plan, sizes)));
    advice::around(advice, sentences)
}

/// Returns the verdict for the interactive what-if page, which has a single situation. Unless
/// `is_complete` is set, more runs are still to come, and the wording is provisional.
pub(crate) fn what_if_verdict(plan: &CapacityPlan, is_complete: bool) -> String {
    let situation = &plan.situations[0];
    let is_beyond_limit = |result: &TargetResult| {
        let excess = result.mean.map_or(0.0, |mean| mean.value - result.target.limit);
        if result.target.is_upper_bound { excess > 0.0 } else { excess < 0.0 }
    };
    let capacity = format_capacity(plan, plan.current);
    let seems = by_count(plan.current, "seems", "seem");
    let load = format_volume(plan, situation);
    let statement = match situation.at_current_capacity.verdict {
        TargetVerdict::Yes => {
            format!("{} for {load}", describe_sufficient(plan, has_none_to_spare(plan, situation)))
        }
        _ if is_complete || situation.at_current_capacity.is_vacuous() => {
            describe_shortfall(plan, situation)
        }
        TargetVerdict::No => format!("the target is missed with {capacity}"),
        TargetVerdict::Undecided
            if situation.at_current_capacity.targets.iter().any(is_beyond_limit) =>
        {
            format!("the target seems to be missed with {capacity}")
        }
        TargetVerdict::Undecided => format!("{capacity} {seems} enough for {load}"),
    };
    qualify_statement(plan, situation, &statement)
}

/// Describes `situation` as a phrase. If days differ, the baseline is the average over them.
fn condition_of(plan: &CapacityPlan, situation: &SituationResult) -> String {
    if situation.kind == SituationKind::Baseline && plan.busy_day_factor.is_some() {
        return "on average over all days".to_owned();
    }
    describe_condition(RunClock::for_plan(plan), &situation.kind)
}

/// Turns `statement` into a sentence that names the situation it applies to.
fn qualify_statement(plan: &CapacityPlan, situation: &SituationResult, statement: &str) -> String {
    let clock = RunClock::for_plan(plan);
    let condition = (situation.kind != SituationKind::Baseline || plan.busy_day_factor.is_some())
        .then(|| condition_of(plan, situation));
    // If the deciding target was evaluated during an outage that the scenario itself contains, name
    // that outage.
    let deciding =
        deciding_target(&situation.at_current_capacity).filter(|result| result.is_in_outage);
    let deciding_window = deciding.and_then(|result| result.window);
    let scripted_outage_window = deciding_window.filter(|_| {
        situation.kind.outage().is_none()
            && situation.at_current_capacity.verdict != TargetVerdict::Yes
    });
    let outage_clause = scripted_outage_window
        .map(|it| format!("during the scenario\u{2019}s outage, {}", clock.format_window(it)));
    let clauses: Vec<_> =
        condition.into_iter().chain(outage_clause).chain([statement.to_owned()]).collect();
    capitalise(&clauses.join(", ")) + "."
}

/// Returns the first target whose verdict equals the overall verdict, ignoring targets without any
/// traffic.
fn deciding_target(assessment: &Assessment) -> Option<&TargetResult> {
    assessment.targets.iter().find(|result| result.applies && result.verdict == assessment.verdict)
}

/// Returns whether the current capacity is known to be the smallest sufficient one.
fn has_none_to_spare(plan: &CapacityPlan, situation: &SituationResult) -> bool {
    situation.needed.range() == Some([plan.current; 2]) && situation.needed.skipped().is_none()
}

/// Returns a phrase such as "4 lines are enough", or "4 lines are just enough" if `is_minimum` is
/// set.
fn describe_sufficient(plan: &CapacityPlan, is_minimum: bool) -> String {
    let just = if is_minimum { "just " } else { "" };
    let in_all = if plan.has_unequal_servers { " in all" } else { "" };
    format!(
        "{}{in_all} {} {just}enough",
        format_capacity(plan, plan.current),
        by_count(plan.current, "is", "are")
    )
}

/// Describes a situation whose targets are missed or inconclusive.
fn describe_shortfall(plan: &CapacityPlan, situation: &SituationResult) -> String {
    let SituationResult { at_current_capacity: assessment, needed, remedy, .. } = situation;
    let capacity = plan.current;
    // The trunk that is short need not be the smallest, whose size `capacity` is.
    let has_unequal_trunks = plan.trunks.iter().any(|trunk| trunk.floor > 0);
    let (subject_and_verb, scope) = if has_unequal_trunks {
        ("the channels of the trunks are".to_owned(), " on each")
    } else {
        (format!("{} {}", format_capacity(plan, capacity), by_count(capacity, "is", "are")), "")
    };
    if assessment.is_vacuous() {
        return "there is no traffic, so the targets cannot be evaluated".to_owned();
    }
    if plan.has_unequal_servers || plan.by_part.is_some() {
        // A sentence on the sizes of the parts follows.
        let present = parts::name_equipment(plan.equipment);
        let verb = by_count(plan.equipment.lines + plan.equipment.channels, "is", "are");
        if assessment.verdict == TargetVerdict::No {
            return format!("the present {present} {verb} not enough");
        }
        let comparison = deciding_target(assessment).and_then(compare_with_target);
        let comparison = comparison.map_or_else(String::new, |text| format!(" ({text})"));
        return format!("it is inconclusive whether {present} {verb} enough{comparison}");
    }
    if let Some(remedy) = remedy {
        let is_single_point_of_failure = matches!(remedy.bottleneck, Bottleneck::SinglePoint(_));
        let remark =
            if is_single_point_of_failure { "do not help" } else { "alone are not enough" };
        let (state, remark) = match assessment.verdict {
            TargetVerdict::No if needed.is_out_of_reach() => ("is missed", remark),
            TargetVerdict::No => ("is missed", "alone may not be enough"),
            _ => ("may be missed", "alone may not be enough"),
        };
        return format!(
            "the target {state}, and more {}{} {remark}: {}",
            plan.resource,
            plan.sized_part.as_ref().map_or_else(String::new, |name| format!(" on {name}")),
            describe_remedy(plan, remedy)
        );
    }
    match (assessment.verdict, needed.range()) {
        (TargetVerdict::No, Some(range)) if range[1] < capacity => format!(
            "{subject_and_verb} too many, because their calls compete for the same channels: \
             {} meet the targets",
            range[1]
        ),
        (TargetVerdict::No, Some(range)) => match describe_skipped(needed) {
            None if has_unequal_trunks => {
                format!("{subject_and_verb} too few: raise each to at least {}", range[1])
            }
            None => format!("{subject_and_verb} too few: {} are needed", format_range(range)),
            Some(skipped) => {
                format!("{subject_and_verb} too few: {} are enough, and {skipped}", range[1])
            }
        },
        (TargetVerdict::No, None) if needed.is_out_of_reach() && needed.max_tried > capacity => {
            format!(
                "{subject_and_verb} not enough, and neither {} {}{scope}",
                by_count(needed.max_tried, "is", "are"),
                needed.max_tried
            )
        }
        (TargetVerdict::No, None) if needed.is_out_of_reach() => {
            format!("{subject_and_verb} not enough")
        }
        (TargetVerdict::No, None) => format!(
            "{subject_and_verb} not enough, and it is inconclusive whether more alone would be; \
             increase --replications"
        ),
        (_, range) => {
            let comparison = deciding_target(assessment).and_then(compare_with_target);
            let comparison = comparison.map_or_else(String::new, |it| format!(" ({it})"));
            let larger_sufficient = range.map(|[_, high]| high).filter(|high| *high > capacity);
            let remark = match larger_sufficient {
                Some(high) if has_unequal_trunks => {
                    format!("; to be sure, raise each to at least {high}")
                }
                Some(high) => format!("; {high} are enough"),
                None => String::new(),
            };
            format!("it is inconclusive whether {subject_and_verb} enough{comparison}{remark}")
        }
    }
}

/// Returns a phrase such as "95.20 % against a target of 95 %".
fn compare_with_target(result: &TargetResult) -> Option<String> {
    let labels = TargetLabels::new(&result.target);
    Some(format!(
        "{} against a target of {}",
        labels.format_value(&result.target, result.mean?.value),
        labels.threshold
    ))
}

/// Formats a range as "20", "20 or 21" or "20 to 23".
fn format_range([low, high]: [u32; 2]) -> String {
    match high - low {
        0 => high.to_string(),
        1 => format!("{low} or {high}"),
        _ => format!("{low} to {high}"),
    }
}

/// If capacities that may be enough were skipped, returns a phrase such as "3 to 5 were not tried".
/// The range ends just below the smallest sufficient capacity.
fn describe_skipped(needed: &RequiredCapacity) -> Option<String> {
    let ([low, _], high) = (needed.skipped()?, needed.min_sufficient? - 1);
    let subject = match high - low {
        0 => format!("{high} was"),
        1 => format!("{low} and {high} were"),
        _ => format!("{low} to {high} were"),
    };
    let inconclusive = if needed.undecided.is_empty() { "" } else { "inconclusive or " };
    Some(format!("{subject} {inconclusive}not tried"))
}

/// Formats the capacity needed as a range, or as "at most 20" if smaller ones were skipped.
/// Returns `None` if no capacity is known to be enough.
pub(super) fn format_needed(needed: &RequiredCapacity) -> Option<String> {
    let range = needed.range()?;
    Some(match needed.skipped() {
        Some(_) => format!("at most {}", range[1]),
        None => format_range(range),
    })
}

/// Describes the bottleneck that keeps a target from being met, and any of the `changes` that addresses it.
pub(crate) fn describe_bottleneck(bottleneck: &Bottleneck, changes: &[BottleneckChange]) -> String {
    let cause = describe_cause(bottleneck);
    let Some(change) = changes.iter().find(|change| change.bottleneck == *bottleneck) else {
        return cause;
    };
    let limit = if change.is_permitted {
        ""
    } else {
        ", which a proposal uses only if `[design]` permits it"
    };
    format!("{cause}; try {} (`{}`{limit})", change.description, set_options(&change.set))
}

fn describe_cause(bottleneck: &Bottleneck) -> String {
    match bottleneck {
        Bottleneck::SinglePoint(part) => {
            format!("{} is a single point of failure", component_name(part))
        }
        Bottleneck::Outage(part @ Component { part: Part::Lan(_), .. }) => format!(
            "clients are cut off while {} is down; those without a `lan` are on their server\u{2019}s",
            component_name(part)
        ),
        Bottleneck::Outage(part) => {
            format!("nothing takes the place of {} while it is down", component_name(part))
        }
        Bottleneck::HeldUp(part) if part.part.server().is_some() => format!(
            "the service goes on without {}, but the faxes on that server\u{2019}s disk have to wait",
            component_name(part)
        ),
        Bottleneck::HeldUp(part) => format!(
            "the service goes on without {}, but its failure delays the faxes in progress",
            component_name(part)
        ),
        Bottleneck::DroppedCallers(part) => format!(
            "calls in progress drop when {} fails, and their callers do not try again (`redials`)",
            component_name(part)
        ),
        Bottleneck::NoServiceCheck(part) => format!("faxes still go to the same server while {} is down", component_name(part)),
        Bottleneck::QueueCutOff(part) => format!(
            "the shared queue is cut off while {} is down; give the queue another `lan`",
            component_name(part)
        ),
        Bottleneck::SlowTakeover(part, keys) => format!(
            "it takes too long to replace {} (`{}`)",
            component_name(part),
            keys.join("`, `")
        ),
        Bottleneck::NoOverflow(part) => format!(
            "calls that cannot get through {} go nowhere else",
            component_name(part)
        ),
        Bottleneck::NoFailover => {
            "calls and faxes still go to the failed server".to_owned()
        }
        Bottleneck::NumberWithoutTrunk => {
            "callers dial a number that no trunk delivers; add it to the `numbers` of a trunk".to_owned()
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
        Bottleneck::Disk(server) => format!("the disk of {server} is too small (`disk`)"),
        Bottleneck::SecondCopy => {
            "faxes wait for a server that can keep their second copy (`copies`)".to_owned()
        }
        Bottleneck::SingleCopy => {
            "faxes exist only on the failed server".to_owned()
        }
        Bottleneck::TrunkErrors(trunk) => format!("noise or packet loss on trunk {trunk} drops calls"),
        Bottleneck::CallTimeLimit(trunk) => {
            format!("trunk {trunk} cuts calls at its time limit (`max-call-time`)")
        }
        Bottleneck::CallRate(trunk, keys) => format!(
            "the limit on new calls of trunk {trunk} is the bottleneck; raise `{}`",
            keys.join("` or `")
        ),
        Bottleneck::Destinations => {
            "faxes fail on their last attempt, because destinations are busy, do not answer or drop the call"
                .to_owned()
        }
        Bottleneck::Delay(cause) => format!("the main delay comes from {}", cause.description()),
    }
}

/// Describes the bottleneck, followed by the capacity needed once it is removed. If that capacity
/// is unknown, names the next bottleneck instead, if there is one.
fn describe_remedy(
    plan: &CapacityPlan,
    Remedy {
        bottleneck,
        current_and_required: capacities,
        next_bottleneck: next,
        together,
        with_short_delays,
    }: &Remedy,
) -> String {
    let mut description = describe_bottleneck(bottleneck, &plan.changes);
    if let Some(JointCapacity { lines, channels }) = together.or(*with_short_delays) {
        let mut then = "";
        if let Some(next) = next.as_ref().filter(|_| together.is_none()) {
            description =
                format!("{description}, and {}", describe_bottleneck(next, &plan.changes));
            then = "then ";
        }
        return format!(
            "{description}; the targets are {then}met with {lines} lines on each working server and \
             {channels} channels on each working trunk, although some may need fewer"
        );
    }
    let Some((capacity, Some(enough), Some(needed))) = capacities
        .as_ref()
        .map(|(capacity, needed)| (*capacity, needed.min_sufficient, format_needed(needed)))
    else {
        return next.as_ref().map_or_else(
            || description.clone(),
            |next| {
                format!(
                    "{description}; even without that limit, {}",
                    describe_bottleneck(next, &plan.changes)
                )
            },
        );
    };
    match bottleneck {
        Bottleneck::NoFailover if enough <= capacity => {
            format!(
                "{description}, and then {} {} enough",
                format_capacity(plan, capacity),
                by_count(capacity, "is", "are")
            )
        }
        Bottleneck::NoFailover => {
            format!(
                "{description}, and then {needed} {}{} are needed",
                plan.resource,
                capacity_scope(plan)
            )
        }
        Bottleneck::Lines(_) => {
            format!(
                "{description}; if all working servers get the same number, they need {needed} instead of {capacity}"
            )
        }
        _ => format!("{description}; it has {capacity} and needs {needed}"),
    }
}

/// Returns two phrases: the capacity needed in a situation ("20 needed"), and its difference from
/// the current capacity ("3 to spare" or "add 2"). The second is empty if no sufficient capacity
/// was found.
pub(crate) fn describe_needed(plan: &CapacityPlan, situation: &SituationResult) -> [String; 2] {
    let capacity = plan.current;
    if plan.has_unequal_servers {
        return [format!("{capacity} in all"), String::new()];
    }
    let (Some([low, high]), Some(needed)) =
        (situation.needed.range(), format_needed(&situation.needed))
    else {
        return [describe_unknown_need(situation), String::new()];
    };
    let difference =
        match (situation.at_current_capacity.verdict, describe_skipped(&situation.needed)) {
            // The headline has the sizes to order.
            _ if plan.by_part.as_ref().is_some_and(|sizes| sizes.are_listed) => String::new(),
            (TargetVerdict::Undecided, _) => "inconclusive".to_owned(),
            (TargetVerdict::Yes, None) if low == capacity => "none to spare".to_owned(),
            (TargetVerdict::Yes, None) => {
                format!("{} to spare", format_range([capacity - high, capacity - low]))
            }
            (TargetVerdict::Yes, Some(skipped)) if high == capacity => skipped,
            (TargetVerdict::Yes, Some(_)) => format!("at least {} to spare", capacity - high),
            (TargetVerdict::No, _) if high < capacity => format!("remove {}", capacity - high),
            (TargetVerdict::No, None) => {
                format!("add {}", format_range([low.saturating_sub(capacity), high - capacity]))
            }
            (TargetVerdict::No, Some(_)) => format!("adding {} is enough", high - capacity),
        };
    [format!("{needed} needed"), difference]
}

/// Explains why no sufficient capacity was found.
fn describe_unknown_need(situation: &SituationResult) -> String {
    let RequiredCapacity { max_tried, .. } = situation.needed;
    match situation.at_current_capacity.verdict {
        _ if situation.at_current_capacity.is_vacuous() => "no traffic".to_owned(),
        _ if let Some(JointCapacity { lines, channels }) =
            situation.remedy.as_ref().and_then(|remedy| remedy.with_short_delays) =>
        {
            format!("{channels} channels, {lines} lines and a shorter delay")
        }
        _ if situation.remedy.is_some() => "needs another change first".to_owned(),
        _ if situation.needed.is_out_of_reach() => {
            format!("{max_tried} {} not enough", by_count(max_tried, "is", "are"))
        }
        TargetVerdict::No => "no number known to be enough".to_owned(),
        TargetVerdict::Yes | TargetVerdict::Undecided => "inconclusive".to_owned(),
    }
}

/// Names the harm that a verdict allows, such as "3 faxes are lost in a run".
pub(crate) fn describe_uncounted(Assessment { counts, .. }: &Assessment) -> Option<String> {
    const MIN_COUNT: f64 = 0.05;
    let harms = [
        (counts.get(Counter::Lost), "lost"),
        (counts.get(Counter::Unread) + counts.get(Counter::Unreadable), "received but unreadable"),
        (counts.get(Counter::CallerGaveUp) + counts.get(Counter::SendFailed), "rejected or failed"),
    ];
    let mut phrases = Vec::new();
    for (count, state) in harms.into_iter().filter(|(count, _)| *count >= MIN_COUNT) {
        let count = super::format_approx(count);
        phrases
            .push(format!("{count} {} {state}", if count == "1" { "fax is" } else { "faxes are" }));
    }
    (!phrases.is_empty()).then(|| join_with_and(&phrases) + " in a run")
}

/// Returns the sentences beside the verdict: the faxes that are harmed although the targets are met.
pub(crate) fn remarks(plan: &CapacityPlan) -> Vec<String> {
    let mut sentences = Vec::new();
    for situation in &plan.situations {
        let assessment = &situation.at_current_capacity;
        if let (TargetVerdict::Yes, Some(harm)) =
            (assessment.verdict, describe_uncounted(assessment))
        {
            let is_one_of_several =
                plan.situations.len() > 1 && situation.kind == SituationKind::Baseline;
            let scope = if is_one_of_several { "in the baseline, " } else { "" };
            sentences.push(qualify_statement(
                plan,
                situation,
                &format!("{scope}the targets are met, but {harm}"),
            ));
        }
    }
    sentences
}

/// Returns the scenario's caveats, then the warnings of [`blind_spot_warnings`] for all situations.
pub(crate) fn warnings(plan: &CapacityPlan) -> Vec<String> {
    let warnings_for = |situation: &SituationResult| {
        let SituationResult { kind, at_current_capacity, .. } = situation;
        blind_spot_warnings("", RunClock::for_plan(plan), kind, at_current_capacity)
    };
    let caveats = plan.caveats.iter().cloned();
    let situations = plan.situations.iter().flat_map(warnings_for);
    caveats.chain(situations).chain(reduction_warnings(plan)).collect()
}

/// Returns a warning for each blind spot that removing the spare capacity would open or widen.
fn reduction_warnings(plan: &CapacityPlan) -> Vec<String> {
    let baseline = &plan.situations[0];
    let known = &baseline.at_current_capacity.blind_spots;
    let mut warnings = Vec::new();
    for (capacity, spot) in &baseline.blind_spots_if_reduced {
        if known.iter().all(|it| it.metric != spot.metric || spot.fraction > it.fraction + 0.01) {
            let outage = spot.window.map_or_else(String::new, |window| {
                let window = RunClock::for_plan(plan).format_window(window);
                format!(", during the scenario\u{2019}s outage {window}")
            });
            let context = format!("with only {}{outage}", format_capacity(plan, *capacity));
            warnings.push(describe_blind_spot(spot, &context));
        }
    }
    warnings
}

/// Like [`blind_spot_warnings`], for a design that differs from the scenario as written.
pub(crate) fn design_warnings(
    clock: RunClock,
    kind: &SituationKind,
    assessment: &Assessment,
) -> Vec<String> {
    blind_spot_warnings("under this design, ", clock, kind, assessment)
}

/// Returns a warning for each blind spot of one situation: unanswered calls or delayed faxes that
/// none of the user's targets counts. `lead` precedes the description of the situation.
fn blind_spot_warnings(
    lead: &str,
    clock: RunClock,
    kind: &SituationKind,
    assessment: &Assessment,
) -> Vec<String> {
    let sentence = |spot: &BlindSpot| {
        let context = match (kind, &spot.failed_part, &spot.window) {
            (SituationKind::Outage(_), Some(parts), Some(window)) => {
                format!("with {} down {}", name_parts(parts), clock.format_window(*window))
            }
            (_, None, Some(window)) => {
                format!(
                    "{}, during the scenario\u{2019}s outage {}",
                    describe_condition(clock, kind),
                    clock.format_window(*window)
                )
            }
            _ => describe_condition(clock, kind),
        };
        describe_blind_spot(spot, &format!("{lead}{context}"))
    };
    let fault_warning =
        assessment.fault_warning.clone().filter(|_| *kind == SituationKind::Baseline);
    assessment.blind_spots.iter().map(sentence).chain(fault_warning).collect()
}

fn describe_blind_spot(BlindSpot { metric, fraction, .. }: &BlindSpot, context: &str) -> String {
    let (uncounted, predicate) = match metrics::span(metric) {
        Some(span) => (
            "all late and undelivered faxes",
            format!("of outgoing faxes are not delivered within {}", format::spell_out_span(span)),
        ),
        None if metrics::voice_trunk(metric).is_some() => {
            ("voice calls", "of them are blocked".to_owned())
        }
        None => ("unanswered calls", "of incoming calls are not answered".to_owned()),
    };
    let percentage = format::short_percentage(*fraction);
    format!(
        "your targets do not count {uncounted}. {}, {percentage} {predicate} (`{metric}`).",
        capitalise(context)
    )
}
