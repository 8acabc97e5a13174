//! Phrases the supporting details of a capacity report: outages, waits, headroom (how far an input
//! can change before the verdict does), peak hours and the comparison with a formula.
//!
//! A situation is a condition under which the targets must hold, such as normal load or an outage.
//! The first one is the baseline, the scenario as written. A situation's verdict says whether the
//! current capacity meets the targets. Figures for a situation describe its worst case at the
//! current capacity.

use super::{RunClock, TargetLabels, days, format_approx, name_parts, parts, rate_period, trunks};
use crate::base::words::{by_count, join_with_and};
use crate::record::causes::FailureReason;
use crate::record::metrics;
use crate::record::sizing::TargetVerdict;
use crate::record::window::Window;
use crate::report::format;
use crate::report::format::spell_out_span;
use crate::report::metric_labels::describe_late_limits;
use crate::sizing::report::failover::MIN_NAMED_FAXES;
use crate::sizing::results::capacity::{
    Assessment, CapacityPlan, Counter, Headroom, PlanningInput, SituationKind, SituationResult,
    TargetResult,
};

/// The smallest fraction of calls worth mentioning.
const MIN_REPORTED_FRACTION: f64 = 0.005;
/// The smallest mean count worth mentioning.
const MIN_REPORTED_COUNT: f64 = 0.5;

/// Returns the notes on a situation, excluding its verdict, its waits and the baseline's headroom.
pub(crate) fn notes(plan: &CapacityPlan, situation: &SituationResult) -> Vec<String> {
    let (clock, assessment) = (RunClock::for_plan(plan), &situation.at_current_capacity);
    let mut notes = Vec::new();
    if situation.kind.outage().is_some() && !assessment.is_vacuous() {
        notes.extend(outage_notes(clock, &situation.kind, assessment));
        let is_baseline_met = plan.situations[0].at_current_capacity.verdict == TargetVerdict::Yes;
        let headroom = situation
            .headroom
            .iter()
            .filter(|_| is_baseline_met)
            .map(|it| describe_headroom(plan, it));
        notes.extend(headroom.map(|[input, limit]| format!("Headroom: {input} {limit}.")));
    }
    if let SituationKind::BusyDay(factor) = situation.kind {
        notes.push(days::define_busy_day(factor));
    }
    let mut hours = Vec::new();
    for result in
        assessment.targets.iter().filter(|result| !result.is_in_outage && result.slack < 0.5)
    {
        let hour = result
            .window
            .filter(|window| window.length().as_secs_f64() < plan.days * 86_400.0 - 1.0);
        hours.extend(
            hour.map(|hour| clock.format_window(hour)).filter(|hour| !hours.contains(hour)),
        );
    }
    if !hours.is_empty() {
        notes.push(format!("Service is worst {}.", join_with_and(&hours)));
    }
    if !situation.milder_times.is_empty() {
        let times: Vec<_> =
            situation.milder_times.iter().map(|&time| clock.format_instant(time)).collect();
        notes.push(format!(
            "The outage was also tried at {}, and needs no more then.",
            join_with_and(&times)
        ));
    }
    notes.extend(trunks::notes(plan, situation));
    notes.extend(findings(plan, situation));
    notes
}

/// Returns the [`notes`] that are particular to the site: its unsent faxes, busy signals and open targets.
pub(super) fn findings(plan: &CapacityPlan, situation: &SituationResult) -> Vec<String> {
    let assessment = &situation.at_current_capacity;
    let mut notes = unsent_fax_notes(assessment);
    if situation.kind == SituationKind::Baseline {
        let call_blocking =
            plan.call_blocking.iter().filter(|(_, fraction)| *fraction >= MIN_REPORTED_FRACTION);
        notes.extend(call_blocking.map(|(metric, fraction)| {
            format!(
                "Callers redial: {} of calls get a busy signal (`{metric}`).",
                format::percentage(*fraction)
            )
        }));
    }
    notes.extend(long_call_note(plan, situation));
    if situation.kind == SituationKind::Baseline && assessment.is_exact() {
        notes.push("Chance plays no part in this run, so its result is exact, but only for this very traffic.".to_owned());
    }
    notes.extend(assessment.targets.iter().filter_map(|result| {
        sampling_error_note(result, assessment.runs, plan.busy_day_factor.is_some())
    }));
    notes
}

/// Returns the [`notes`], which for the baseline follow the windows of its targets.
pub(crate) fn notes_with_windows(plan: &CapacityPlan, situation: &SituationResult) -> Vec<String> {
    let windows = (situation.kind == SituationKind::Baseline)
        .then(|| describe_windows(RunClock::for_plan(plan), &situation.at_current_capacity));
    windows.into_iter().chain(notes(plan, situation)).collect()
}

/// Says where the targets of a situation without an outage are evaluated.
pub(crate) fn describe_windows(clock: RunClock, assessment: &Assessment) -> String {
    let mut windows = vec!["over the whole run".to_owned()];
    let has_busy_hour = |result: &TargetResult| {
        metrics::without_busy_hour(&result.target.metric) != result.target.metric
    };
    if assessment.targets.iter().all(has_busy_hour) {
        windows.clear();
    }
    match &assessment.peak_hours[..] {
        [] => windows.extend(
            assessment.targets.iter().any(has_busy_hour).then(|| "in the busy hour".to_owned()),
        ),
        [hour] => windows.push(format!("in a peak hour, {}", clock.format_window(*hour))),
        hours => {
            let starts: Vec<_> = hours.iter().map(|hour| clock.format_instant(hour.from)).collect();
            windows.push(format!("in the peak hours from {}", join_with_and(&starts)));
        }
    }
    if assessment.targets.iter().any(|result| result.is_in_outage) {
        windows.push("during the scenario\u{2019}s outages; the worst result is shown".to_owned());
    }
    let limits = assessment
        .late_limits
        .as_ref()
        .map(|limits| format!(" A fax is `late` after {}.", describe_late_limits(limits)));
    format!("Targets are evaluated {}.{}", windows.join(" and "), limits.unwrap_or_default())
}

/// Describes an outage: the worst case, the windows in which targets are evaluated, and the harm
/// done.
pub(crate) fn outage_notes(
    clock: RunClock,
    kind: &SituationKind,
    assessment: &Assessment,
) -> Vec<String> {
    let busy_hours = &assessment.busy_hours;
    let mut sentences = Vec::from_iter(describe_worst_case(kind, assessment));
    let hours: Vec<_> = busy_hours.iter().map(|hour| clock.format_window(*hour)).collect();
    sentences.push(match &hours[..] {
        [] => "Targets are evaluated over the outage.".to_owned(),
        _ => format!(
            "Targets are evaluated over the outage and over its busy hour, {}.",
            join_with_and(&hours)
        ),
    });
    let is_early_part = |window: &Window| {
        !busy_hours.contains(window)
            && kind.outage().is_some_and(|it| window.until < it.window.until)
    };
    let mut windows = assessment
        .targets
        .iter()
        .filter(|result| result.is_in_outage)
        .filter_map(|result| result.window);
    let start = kind.outage().map(|outage| outage.window.from);
    if let Some(window) = windows.clone().find(|window| Some(window.from) < start) {
        sentences.push(format!(
            "They include the faxes from {} on, which may still be under way.",
            clock.format_instant(window.from)
        ));
    }
    let repair = kind.outage().map(|outage| outage.window.until);
    if windows.clone().any(|window| repair.is_some_and(|repair| window.from >= repair)) {
        sentences.push(
            "Targets also apply after the repair, when the batches that have waited \
             go out together."
                .to_owned(),
        );
    }
    sentences.extend(windows.find(is_early_part).map(|window| {
        format!(
            "Targets also apply to its start, {}. The worst result is shown.",
            clock.format_window(window)
        )
    }));
    sentences.extend(describe_harms(assessment));
    let counts = &assessment.counts;
    let unanswered_fraction = counts.get(Counter::Unanswered) / counts.get(Counter::IncomingCalls);
    if unanswered_fraction >= MIN_REPORTED_FRACTION {
        sentences.push(format!(
            "Over the whole run, {} of incoming calls are answered, counting each redial.",
            format::short_percentage(1.0 - unanswered_fraction)
        ));
    }
    sentences
}

/// Returns the worst case and the harm of an outage, without the method. Other situations have none.
pub(crate) fn outage_effects(kind: &SituationKind, assessment: &Assessment) -> Vec<String> {
    if kind.outage().is_none() || assessment.is_vacuous() {
        return Vec::new();
    }
    describe_worst_case(kind, assessment).into_iter().chain(describe_harms(assessment)).collect()
}

fn describe_worst_case(kind: &SituationKind, assessment: &Assessment) -> Option<String> {
    let parts = assessment.failed_part.as_ref()?;
    let verb = by_count(parts.len(), "fails", "fail");
    kind.outage()?
        .part
        .has_worst_case()
        .then(|| format!("Worst case: {} {verb}.", name_parts(parts)))
}

fn describe_harms(Assessment { counts, .. }: &Assessment) -> Option<String> {
    let dropped_callers = counts.get(Counter::CallerDropped);
    let dropped_suffix = if dropped_callers < MIN_REPORTED_COUNT {
        String::new()
    } else {
        format!(" ({} of them cut off)", format_approx(dropped_callers))
    };
    // Each row has a counter, its singular and plural phrases, and a suffix for both.
    let harms = [
        (Counter::Lost, "fax is lost", "faxes are lost", ""),
        (
            Counter::Unread,
            "received fax stays",
            "received faxes stay",
            " unread on the failed server",
        ),
        (
            Counter::Unreadable,
            "received fax is",
            "received faxes are",
            " unreadable during the outage",
        ),
        (Counter::Duplicates, "duplicate is delivered", "duplicates are delivered", ""),
        (Counter::CallerGaveUp, "caller gives up", "callers give up", &dropped_suffix),
        (Counter::SendFailed, "outgoing fax is undelivered", "outgoing faxes are undelivered", ""),
        (Counter::Delayed, "fax is delayed", "faxes are delayed", ""),
    ];
    let harms =
        harms.into_iter().filter(|(counter, ..)| counts.get(*counter) >= MIN_REPORTED_COUNT);
    let describe_harm = |(counter, singular, plural, suffix): (Counter, &str, &str, &str)| {
        let count = format_approx(counts.get(counter));
        format!("{count} {}{suffix}", if count == "1" { singular } else { plural })
    };
    let harm_phrases: Vec<_> = harms.map(describe_harm).collect();
    (!harm_phrases.is_empty()).then(|| format!("On average {}.", join_with_and(&harm_phrases)))
}

/// Describes the faxes that are not sent because of a configured limit: they expire, or exceed the
/// disk size.
pub(crate) fn unsent_fax_notes(Assessment { counts, .. }: &Assessment) -> Vec<String> {
    let reasons =
        [(Counter::Expired, FailureReason::Expired), (Counter::TooLarge, FailureReason::TooLarge)];
    let reasons =
        reasons.into_iter().filter(|(counter, _)| counts.get(*counter) >= MIN_NAMED_FAXES);
    let sentence = |(counter, reason): (Counter, FailureReason)| {
        let [faxes, total] =
            [counter, Counter::OutboundOffered].map(|it| format_approx(counts.get(it)));
        let verb = if faxes == "1" { "is" } else { "are" };
        format!("About {faxes} of {total} faxes {verb} undelivered: {}.", reason.description())
    };
    reasons.map(sentence).collect()
}

/// Explains that no capacity can meet the target, if the mean call alone takes at least the allowed
/// delivery time.
fn long_call_note(plan: &CapacityPlan, situation: &SituationResult) -> Option<String> {
    let call_time = situation.at_current_capacity.counts.mean_call_seconds();
    let allowed = metrics::span(
        &situation.at_current_capacity.targets[situation.limiting_target].target.metric,
    )?;
    (situation.needed.is_out_of_reach() && call_time >= allowed.as_secs_f64()).then(|| {
        let (call_time, allowed) = (format::span(call_time), spell_out_span(allowed));
        format!(
            "A call takes {call_time} on average: no number of {} delivers a fax within {allowed}.",
            plan.resource
        )
    })
}

/// States the sampling error of a target whose result is inconclusive.
fn sampling_error_note(result: &TargetResult, runs: u32, days_differ: bool) -> Option<String> {
    if result.verdict != TargetVerdict::Undecided {
        return None;
    }
    // A target may have had shortened runs in addition to the full ones.
    let runs = result.mean.map_or(0, |mean| mean.count as u32).max(runs);
    let labels = TargetLabels::new(&result.target);
    let reason = match result.margin {
        Some(margin) => {
            format!("the sampling error is ± {}", labels.format_difference(&result.target, margin))
        }
        None if days_differ && result.mean.is_some() => {
            "they have too few days to be sure to include busy ones".to_owned()
        }
        None => return None,
    };
    Some(format!("The target ({}) is undecided after {runs} runs: {reason}.", labels.requirement()))
}

/// Returns a label for an input, such as "fax length (3.0 pages)", and a phrase for how far the
/// input can change before the verdict does.
pub(crate) fn describe_headroom(plan: &CapacityPlan, headroom: &Headroom) -> [String; 2] {
    let (periods_per_run, suffix) = rate_period(plan);
    let format_scaled = |factor: f64| match headroom.input {
        PlanningInput::Faxes => format_approx(factor * headroom.current / periods_per_run),
        PlanningInput::Pages => format!("{:.1}", factor * headroom.current),
        PlanningInput::CallTime => format::span(factor * headroom.current),
    };
    let input = match headroom.input {
        PlanningInput::Faxes => format!("volume ({} faxes{suffix})", format_scaled(1.0)),
        PlanningInput::Pages => format!("fax length ({} pages)", format_scaled(1.0)),
        PlanningInput::CallTime => format!("call duration ({})", format_scaled(1.0)),
    };
    let percent_change = |factor: f64| ((factor - 1.0).abs() * 100.0).round();
    let (met_percent, met_value) =
        (percent_change(headroom.met_at), format_scaled(headroom.met_at));
    let limit_phrase = match headroom.missed_at {
        _ if headroom.met_at < 1.0 => {
            format!(
                "is too high; the targets are met at {met_value}, which is {met_percent} % less"
            )
        }
        Some(missed_at) if met_percent == 0.0 => {
            format!(
                "can grow by less than {} % (a target is missed at {})",
                percent_change(missed_at),
                format_scaled(missed_at)
            )
        }
        Some(missed_at) => {
            format!(
                "can grow by {met_percent} to {} % (targets met at {met_value})",
                percent_change(missed_at)
            )
        }
        None if met_percent == 0.0 => {
            "may have no room to grow; the runs were inconclusive".to_owned()
        }
        None => format!("can grow by {met_percent} % or more (targets met at {met_value})"),
    };
    [input, limit_phrase]
}

/// Returns a sentence on each headroom of the baseline, unless the site is far too small.
pub(super) fn baseline_headroom(plan: &CapacityPlan) -> Vec<String> {
    /// A lower share of the input is only a rough bound.
    const MIN_MET_AT: f64 = 0.5;
    let has_no_outages = plan.situations.iter().all(|situation| situation.kind.outage().is_none());
    let qualifier = if has_no_outages { "" } else { " and no outage" };
    let label = format!("Headroom with {}{qualifier}", parts::name_equipment(plan.equipment));
    let mut sentences = Vec::new();
    for headroom in plan.situations[0].headroom.iter().filter(|own| own.met_at >= MIN_MET_AT) {
        let [input, limit] = describe_headroom(plan, headroom);
        sentences.push(format!("{label}: {input} {limit}."));
    }
    sentences
}

/// Says when traffic peaks, and how many lines or channels faxes use then.
pub(super) fn describe_peak_use(plan: &CapacityPlan) -> Option<String> {
    let peak_hours = describe_peak_hours(plan)?;
    let baseline = &plan.situations[0].at_current_capacity;
    let [mean_in_use, max_in_use] = baseline.peak_use().map(format_approx);
    let scope = match (plan.servers, plan.trunks.len()) {
        (2.., _) => ", across all servers",
        (_, 2..) => ", across all trunks",
        _ => "",
    };
    let noun = if mean_in_use == "1" { plan.resource.trim_end_matches('s') } else { plan.resource };
    let has_voice = baseline.targets.iter().any(TargetResult::is_of_voice);
    let users = if has_voice { " by faxes" } else { "" };
    Some(format!(
        "{peak_hours}: {mean_in_use} {noun} in use{users} on average, {max_in_use} at most{scope}."
    ))
}

/// Describes when traffic peaks. Returns `None` unless there are one or two peaks.
pub(crate) fn describe_peak_hours(plan: &CapacityPlan) -> Option<String> {
    let time = |at| RunClock::for_plan(plan).time_of_day(at);
    let mut times: Vec<_> = plan
        .busy_hours
        .iter()
        .map(|&(from, to)| format!("from {} to {}", time(from), time(to)))
        .collect();
    times.dedup();
    match &times[..] {
        [first] => Some(format!("Traffic peaks {first}")),
        [first, second] => Some(format!("Traffic peaks {first} and {second}")),
        _ => None,
    }
}

/// Names what faxes are waiting for, given one of [`Counter::WAITS`].
pub(crate) const fn wait_cause(kind: Counter) -> &'static str {
    match kind {
        Counter::WaitedForLine => "a free line or channel",
        Counter::WaitedForOutage => "an outage",
        Counter::WaitedForServer => "rendering or disk space",
        _ => "a busy number or a retry",
    }
}

/// Describes the most frequent wait of outgoing faxes. Returns `None` if there are no outgoing
/// faxes.
pub(crate) fn describe_main_wait(situation: &SituationResult) -> Option<String> {
    let Assessment { counts, main_wait, failed_part, .. } = &situation.at_current_capacity;
    (counts.get(Counter::OutboundOffered) > 0.0).then(|| match (main_wait, failed_part) {
        (None, _) => "Outgoing faxes rarely have to wait".to_owned(),
        (Some(Counter::WaitedForOutage), Some(parts)) => {
            let verb = by_count(parts.len(), "is", "are");
            format!("Outgoing faxes wait mainly because {} {verb} down", name_parts(parts))
        }
        (Some(Counter::WaitedForOutage), None) => {
            "Outgoing faxes wait mainly because of an outage".to_owned()
        }
        (Some(kind), _) => {
            let percentage =
                format::short_percentage(counts.get(*kind) / counts.get(Counter::OutboundOffered));
            format!(
                "The most frequent wait is for {} ({percentage} of outgoing faxes)",
                wait_cause(*kind)
            )
        }
    })
}

/// Compares the capacity that the simulated baseline needs with the estimate of a formula. Returns
/// a heading and an explanation.
pub(crate) fn describe_formula(plan: &CapacityPlan) -> Option<[String; 2]> {
    let formula = plan.formula.as_ref()?;
    let needed = &plan.situations[0].needed;
    let [low, high] = needed.range()?;
    let (noun, required) = (plan.resource, formula.required);
    let method =
        if formula.bulk_deadline.is_some() { "A simple calculation" } else { formula.name };
    let agrees = (low..=high).contains(&required);
    let is_skipped =
        needed.skipped().is_some_and(|[first, last]| (first..=last).contains(&required));
    let comparison = match required.abs_diff(high) {
        _ if is_skipped => "gives a number that was not tried",
        _ if agrees => "agrees",
        // The difference is at most 10 %.
        difference if difference * 10 <= high => "nearly agrees",
        _ if required < high => "gives a lower number",
        _ => "gives a higher number",
    };
    let mut scope = super::capacity_scope(plan);
    if formula.other_lines > 0 {
        scope = format!("{scope}, in addition to the {} on other servers", formula.other_lines);
    }
    let turnaround = if formula.turnaround_seconds > 0.0 {
        format!(" (including {} of line turnaround)", format::span(formula.turnaround_seconds))
    } else {
        String::new()
    };
    let call_time = format::span(formula.call_seconds);
    let count = format_approx(formula.calls);
    let [noun_of_calls, take, are] =
        if count == "1" { ["call", "takes", "is"] } else { ["calls", "take", "are"] };
    let calls = format!("{count} {noun_of_calls} of {call_time}{turnaround}");
    let groups = match formula.groups {
        1 => String::new(),
        groups => format!(" in total, split between {groups} groups of lines"),
    };
    let noun = if required == 1 { noun.trim_end_matches('s') } else { noun };
    // The formula is not tried without a line.
    let at_most = if required == 1 && formula.other_lines > 0 { "at most " } else { "" };
    let required = format!("{at_most}{required}");
    // One erlang for an hour is one hour of calls, so this is also the total call time in hours.
    let call_hours = match format_approx(formula.erlangs()) {
        _ if formula.erlangs() < 0.5 => format::short_span(formula.erlangs() * 3_600.0),
        hours if hours == "1" => "1 hour".to_owned(),
        hours => format!("{hours} hours"),
    };
    let text = match formula.bulk_deadline {
        Some(deadline) => format!(
            "{calls} {take} {call_hours} in total. Finishing within {} requires {required} {noun}{scope}.",
            spell_out_span(deadline),
        ),
        None if plan.busy_day_factor.is_some() => format!(
            "On the average day, {calls} in one hour {are} {:.1} erlangs{groups}. Applied to quiet and busy days alike, {} gives {required} {noun}{scope}.",
            formula.erlangs(),
            formula.name,
        ),
        None => format!(
            "{calls} in one hour {are} {:.1} erlangs{groups}. For this traffic, {} gives {required} {noun}{scope}.",
            formula.erlangs(),
            formula.name,
        ),
    };
    let ignored: Vec<_> = formula.ignored_features.iter().map(|it| (*it).to_owned()).collect();
    let text = if agrees || is_skipped || ignored.is_empty() {
        text
    } else {
        format!("{text} The formula ignores {}.", join_with_and(&ignored))
    };
    Some([format!("{method} {comparison}"), text])
}
