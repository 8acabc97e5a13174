//! Phrases the findings of `faxsim failover`, for both the console and the HTML page.
//!
//! - `tables` has the cells of the tables, and `terminal` lays them out as text.
//! - `summary` fits the findings on one screen.
//! - `proposal` describes the proposed design, and `changes` each change.
//! - `decision` has the sentences that only the page shows.
//! - `comparison` sets several policies or files side by side, and `pair` judges two of them.
//! - `csv` writes the data behind the page.

pub(crate) mod accounts;
mod added_harm;
pub(super) mod changes;
mod comparison;
pub(crate) mod csv;
pub(super) mod decision;
mod pair;
pub(super) mod proposal;
mod summary;
pub(super) mod tables;
mod terminal;

pub(crate) use self::proposal::describe_unreachable;
pub(crate) use self::summary::summary;
pub(crate) use self::terminal::{render_text, render_warnings};
use super::batch_advice;
use super::capacity::{RunClock, TargetLabels};
use crate::base::ordering::StableSort as _;
use crate::base::words::{join_truncated, join_with_and, pluralise};
use crate::record::events::Direction;
use crate::record::metrics;
use crate::record::sizing::TargetVerdict;
use crate::report::format::{self, shell_quote};
use crate::report::metric_labels::describe_late_limits;
use crate::scenario::ACCEPT_ONE_COPY;
use crate::sizing::report::numbers;
use crate::sizing::results::capacity::TargetResult;
use crate::sizing::results::failover::{
    FailoverFindings, FailureFinding, Impact, MovedNumber, PolicyFindings, failure_name,
    is_above_zero,
};

const EXACT_VALUES: &str = "exact values, which hold only for this very traffic";

/// Longer lists of names end in "and N more".
pub(super) const MAX_LISTED: usize = 8;

/// Joins `names` as in "a, b and c", shortening a list of more than `limit`.
pub(super) fn list(names: Vec<String>, limit: usize) -> String {
    join_truncated(names, limit)
}

/// Returns the sentence that names the single points of failure. It says that there is none only if the
/// targets hold, since readers take that for a verdict.
fn single_point_sentence(findings: &FailoverFindings) -> Option<String> {
    let names_under = |policy: &PolicyFindings| {
        let mut names: Vec<_> =
            policy.single_points().flat_map(FailureFinding::all_names).collect();
        if findings.policies.len() > 1 {
            // The ranking differs between policies.
            names.stable_sort();
        }
        names
    };
    let names = names_under(findings.main());
    if findings.policies.iter().any(|policy| names_under(policy) != names) {
        let clause = |policy: &PolicyFindings| {
            let names = names_under(policy);
            let names = if names.is_empty() { "none".to_owned() } else { list(names, usize::MAX) };
            format!("{names} under {}", policy.policy)
        };
        let clauses: Vec<_> = findings.policies.iter().map(clause).collect();
        return Some(format!("Single points of failure: {}.", clauses.join("; ")));
    }
    let skips_parts = findings.has_chosen_parts || !findings.assumed_redundant.is_empty();
    let scope = if skips_parts { " among the parts tried" } else { "" };
    Some(match &names[..] {
        [] if findings.verdict() != Some(TargetVerdict::Yes) => return None,
        [] => format!("There is no single point of failure{scope}."),
        [name] => format!("{name} is a single point of failure."),
        _ => format!("{} are single points of failure.", list(names, MAX_LISTED)),
    })
}

/// The sentences on the findings, by their role.
struct Conclusions {
    /// The first is the headline. It is about missed targets if there are any, and else about single points
    /// of failure.
    verdicts: Vec<String>,
    /// The figures that a table of the failures has too.
    figures: Vec<String>,
    /// The harm that such a table does not show.
    risks: Vec<String>,
}

impl Conclusions {
    fn of(findings: &FailoverFindings) -> Self {
        let main = findings.main();
        let under = policy_clause(findings, main);
        let mut verdicts = vec![target_sentence(main, &under)];
        // The exit code follows the worst policy.
        if main.verdict() != findings.verdict() {
            for worst in findings.policies.iter().filter(|own| own.verdict() == findings.verdict())
            {
                verdicts.push(target_sentence(worst, &policy_clause(findings, worst)));
            }
        }
        verdicts.extend(single_point_sentence(findings));
        let names_loss =
            findings.verdict() == Some(TargetVerdict::Yes) && describe_lost(main).is_some();
        if findings.verdict() != Some(TargetVerdict::No)
            && main.single_points().next().is_some()
            && !names_loss
        {
            verdicts.rotate_right(1);
        }
        verdicts.extend(batch_advice::sentences(findings.batch_advice.as_ref()));
        let mut figures = Vec::from_iter(describe_baseline_miss(findings));
        figures.push(describe_worst_failure(main, &under));
        let mut risks = Vec::from_iter(describe_fatal_pairs(main, &under));
        // Where the targets hold, the verdict has named the loss.
        let loss = describe_lost(main).filter(|loss| !verdicts.concat().contains(loss));
        risks.extend(loss.map(|loss| format!("If {loss}.")));
        risks.extend(
            main.failures.iter().find_map(|failure| describe_repair_hour(findings, failure)),
        );
        Self { verdicts, figures, risks }
    }
}

/// Returns the headline, and all sentences that follow it.
pub(super) fn conclusions(findings: &FailoverFindings) -> (String, Vec<String>) {
    let Conclusions { verdicts, figures, risks } = Conclusions::of(findings);
    let mut sentences = [verdicts, figures, risks, describe_uncounted(findings.main())].concat();
    sentences.extend(describe_assumptions(findings));
    (sentences.remove(0), sentences)
}

fn describe_worst_failure(main: &PolicyFindings, under: &str) -> String {
    let is_notable = |failure: &&FailureFinding| {
        failure.impact.is_harmful() || missed_target(&failure.impact, &main.baseline).is_some()
    };
    let Some(worst) = main.failures.iter().find(is_notable) else {
        return format!(
            "No failure adds significantly to the undelivered or late faxes{under}{}.",
            backlog_clause(main)
        );
    };
    let harm = match missed_target(&worst.impact, &main.baseline) {
        Some(value) if !worst.impact.is_harmful() => value,
        _ => describe_harm(&worst.impact),
    };
    format!("The worst failure{under} is {}: {harm}.", worst.name())
}

/// Names the pairs that stop the service, although neither of their parts does.
fn describe_fatal_pairs(main: &PolicyFindings, under: &str) -> Option<String> {
    let single_points: Vec<_> = main.single_points().flat_map(FailureFinding::all_names).collect();
    let mut pairs = Vec::new();
    for failure in &main.failures {
        let has_single_point = failure.parts.iter().any(|part| single_points.contains(part));
        if failure.is_pair() && failure.impact.stops_service() && !has_single_point {
            pairs.extend(failure.all_names());
        }
    }
    pairs.first()?;
    Some(format!("Service{under} stops if both parts of a pair fail: {}.", list(pairs, MAX_LISTED)))
}

/// Gives the worst result of the site without a failure, if it misses its target.
fn describe_baseline_miss(findings: &FailoverFindings) -> Option<String> {
    let missed = findings
        .main()
        .baseline
        .worst_target()
        .filter(|result| result.verdict == TargetVerdict::No)?;
    Some(format!(
        "With nothing down, {}: {}.",
        baseline_window(findings)?,
        missed.result_against_target()?
    ))
}

/// Explains a target that is missed only after the repair, or worst then.
fn describe_repair_hour(findings: &FailoverFindings, failure: &FailureFinding) -> Option<String> {
    let times = &failure.impact.by_time;
    for impact in times.iter().chain(times.is_empty().then_some(&failure.impact)) {
        let missed = impact.targets.iter().filter(|result| result.verdict == TargetVerdict::No);
        if missed
            .filter_map(|result| result.window)
            .any(|window| window.from >= impact.outage.until)
        {
            return Some(format!(
                "With {} down {}, a target is missed after the repair, when the faxes that have \
                 waited go out together.",
                failure.name(),
                clock(findings).format_window(impact.outage)
            ));
        }
    }
    None
}

/// Says when the site without a failure has its worst result, as in "from 10:00 to 11:00".
fn baseline_window(findings: &FailoverFindings) -> Option<String> {
    let TargetResult { metric, window, .. } = findings.main().baseline.worst_target()?;
    Some(match window {
        Some(window) if *window == findings.measured => "over the whole run".to_owned(),
        Some(window) => clock(findings).format_window(*window),
        None if metrics::without_busy_hour(metric) == metric => "over the whole run".to_owned(),
        None => "in the busy hour".to_owned(),
    })
}

/// Names every part on whose own redundancy the verdict rests, and the numbers that must move.
fn describe_assumptions(findings: &FailoverFindings) -> impl Iterator<Item = String> {
    describe_redundant(findings).into_iter().chain(describe_moved_numbers(&findings.policies))
}

fn describe_redundant(findings: &FailoverFindings) -> Option<String> {
    let mut names = findings.assumed_redundant.clone();
    match &findings.load_balancers[..] {
        [] => {}
        [name] => names.push(format!("the load balancer {name}")),
        several => names.push(format!("the load balancers {}", join_with_and(several))),
    }
    (!names.is_empty())
        .then(|| format!("Assumed to be redundant, and not tested: {}.", list(names, usize::MAX)))
}

fn describe_moved_numbers(policies: &[PolicyFindings]) -> Option<String> {
    let failures = policies.iter().flat_map(|policy| &policy.failures);
    MovedNumber::describe(&mut failures.flat_map(|failure| &failure.impact.moved_numbers))
}

/// Fewer faxes than this in a run are not named beside a verdict.
pub(super) const MIN_NAMED_FAXES: f64 = 0.05;

/// Gives the largest mean `count` with its failures, and counts the others that have such faxes. `states`
/// complete the number, in the singular and the plural, as in "3 faxes are lost". The result follows an "if".
fn describe_count(
    policy: &PolicyFindings,
    [singular, plural]: [&str; 2],
    count: fn(&Impact) -> f64,
) -> Option<String> {
    let mut failures: Vec<_> = policy.failures.iter().collect();
    failures.retain(|failure| count(&failure.impact) >= MIN_NAMED_FAXES);
    failures.stable_sort_by(|first, second| count(&second.impact).total_cmp(&count(&first.impact)));
    let mean = count(&failures.first()?.impact);
    let mut worst = Vec::new();
    let mut others = 0;
    for failure in failures {
        if numbers::amount(count(&failure.impact)) == numbers::amount(mean) {
            worst.extend(failure.all_names());
        } else {
            others += failure.all_names().count() as u64;
        }
    }
    let others = match others {
        0 => String::new(),
        _ => format!(
            "; {} fewer",
            pluralise(others, "other failure affects", "other failures affect")
        ),
    };
    let subject = match &worst[..] {
        [only] => only.clone(),
        [first, second] => format!("{first} or {second}"),
        _ => format!("{} or one of {} others", worst[0], worst.len() - 1),
    };
    Some(format!("{subject} fails, {}{others}", numbers::amount_of(mean, singular, plural)))
}

/// Names the faxes that are lost, which may be too few to miss a target.
fn describe_lost(policy: &PolicyFindings) -> Option<String> {
    describe_count(policy, ["fax is lost", "faxes are lost"], |impact| impact.faxes.lost.value)
}

/// Names the faxes that are unreadable or not submitted, which no target counts.
fn describe_uncounted(policy: &PolicyFindings) -> Vec<String> {
    let states =
        ["received fax cannot be read for a time", "received faxes cannot be read for a time"];
    let unreadable = describe_count(policy, states, |impact| impact.unreadable);
    let states = [
        "fax is not submitted, because its client is down",
        "faxes are not submitted, because their clients are down",
    ];
    let not_submitted = describe_count(policy, states, |impact| impact.not_submitted);
    [unreadable, not_submitted].into_iter().flatten().map(|harm| format!("If {harm}.")).collect()
}

/// Returns " under" and the name of `policy`, or nothing if there is no other.
fn policy_clause(findings: &FailoverFindings, policy: &PolicyFindings) -> String {
    match findings.policies.len() {
        1 => String::new(),
        _ => format!(" under {}", policy.policy),
    }
}

/// Says in how many failures the targets are missed. `under` names the policy, or is empty.
fn target_sentence(policy: &PolicyFindings, under: &str) -> String {
    let in_failures = |verdict| match (&policy.names_with(verdict)[..], policy.failure_count()) {
        ([], _) => None,
        ([name], _) => Some(format!("in the failure of {name}")),
        (names, total) => Some(format!("in {} of {total} failures", names.len())),
    };
    let [missed, undecided] = [TargetVerdict::No, TargetVerdict::Undecided].map(in_failures);
    match (policy.verdict().and(policy.baseline.verdict()), missed, undecided) {
        (None, ..) => "No traffic that the targets cover is offered during the outage.".to_owned(),
        (Some(TargetVerdict::No), ..) => {
            format!("The targets are missed{under} even without a failure.")
        }
        (_, Some(failures), _) => format!("The targets are missed{under} {failures}."),
        (_, _, Some(failures)) => format!("The targets are inconclusive{under} {failures}."),
        (Some(TargetVerdict::Undecided), None, None) => {
            format!("The targets are inconclusive{under} when nothing fails.")
        }
        (Some(TargetVerdict::Yes), None, None) => match describe_lost(policy) {
            Some(loss) => format!("The targets hold{under} in every failure tried, but if {loss}."),
            None => format!("The targets hold{under} in every failure tried."),
        },
    }
}

/// Returns a clause on the failure with the largest backlog, if that is well above the usual one.
/// Received faxes that nobody can read are neither undelivered nor late.
fn backlog_clause(policy: &PolicyFindings) -> String {
    let peak = |failure: &FailureFinding| failure.impact.peak_backlog.value;
    let largest = policy.failures.iter().max_by(|a, b| peak(a).total_cmp(&peak(b)));
    let notable = largest.filter(|it| peak(it) > 2.0 * policy.baseline.peak_backlog.value + 10.0);
    notable.map_or_else(String::new, |failure| {
        let faxes = format::number(peak(failure));
        format!(", but {faxes} faxes wait to be sent or read when {} is down", failure.name())
    })
}

/// Returns the value and the limit of the worst target, if a failure misses it and the `baseline` misses
/// none.
fn missed_target(impact: &Impact, baseline: &Impact) -> Option<String> {
    if baseline.verdict() == Some(TargetVerdict::No) {
        return None;
    }
    impact
        .worst_target()
        .filter(|result| result.verdict == TargetVerdict::No)?
        .result_against_target()
}

/// Describes what a failure adds, such as "498 more faxes undelivered and 120 more late".
pub(super) fn describe_harm(impact: &Impact) -> String {
    const STATES: [&str; 5] = ["undelivered", "late", "", "duplicates", "unfinished at the end"];
    let counts = impact.faxes.all().into_iter().zip(STATES);
    let significant = counts.filter(|(count, state)| !state.is_empty() && is_above_zero(count));
    let phrases = significant.enumerate().map(|(index, (count, state))| {
        let [singular, plural] = match state {
            "duplicates" => ["more duplicate".to_owned(), "more duplicates".to_owned()],
            _ if index == 0 => [format!("more fax {state}"), format!("more faxes {state}")],
            _ => [format!("more {state}"), format!("more {state}")],
        };
        numbers::amount_of(count.value, &singular, &plural)
    });
    let phrases: Vec<_> = phrases.collect();
    match (phrases.is_empty(), impact.is_harmful()) {
        (false, _) => join_with_and(&phrases),
        (true, true) => "traffic is cut off, but no count rises significantly".to_owned(),
        (true, false) => "no significant harm".to_owned(),
    }
}

/// Describes the traffic that a failure stops, if any.
pub(super) fn describe_stop(impact: &Impact) -> Option<String> {
    let name = |direction: &Direction| direction.name().to_owned();
    let directions: Vec<_> = impact.stopped.iter().map(name).collect();
    impact.stops_service().then(|| format!("No {} fax gets through.", directions.join(" or ")))
}

/// Returns the name of a failure with those that it stands for, such as "fax1 (= fax2, fax3)".
pub(super) fn label(failure: &FailureFinding) -> String {
    const MAX_IN_ROW: usize = 3;
    // Identical parts of servers have the same suffix, so their servers identify them.
    let owner = |parts: &Vec<String>| match &parts[..] {
        [part] => part.split('.').next().unwrap_or_default().to_owned(),
        _ => failure_name(parts),
    };
    let others: Vec<_> = failure.identical.iter().map(owner).collect();
    if let Some(source) = failure.copied_from.as_deref() {
        return format!("{} (like {source})", list(failure.all_names().collect(), MAX_IN_ROW));
    }
    match others.len() {
        0 => failure.name(),
        count if failure.is_pair() => format!("{} (and {count} like it)", failure.name()),
        1..=MAX_IN_ROW => format!("{} (= {})", failure.name(), others.join(", ")),
        _ => format!("{} (= {})", failure.name(), list(others, MAX_IN_ROW)),
    }
}

/// Describes the experiment, such as "Each part is down from 10:00 to 11:00 ...".
pub(super) fn method(findings: &FailoverFindings) -> String {
    let times = match &outage_times(findings)[..] {
        [only] => only.clone(),
        all @ [first, .., last] if all.len() > MAX_LISTED => format!(
            "at {} times, in separate runs: the first {first}, and the last {last}. The worst time counts",
            all.len()
        ),
        all => {
            format!("{}, in separate runs. The worst time counts", list(all.to_vec(), MAX_LISTED))
        }
    };
    format!(
        "Each part is down {times}. Targets are evaluated over the outage, and a fax is late after {}. Counts are \
         additional faxes, compared with the same traffic without the failure: {}.",
        describe_late_limits(&findings.late_limits),
        if findings.is_exact {
            EXACT_VALUES.to_owned()
        } else {
            format!("means of {} runs, ± 95 % confidence", findings.replications)
        }
    )
}

/// Returns the window of each outage, in order of time.
fn outage_times(findings: &FailoverFindings) -> Vec<String> {
    let mut outages = findings.outages.clone();
    outages.stable_sort_by_key(|outage| outage.from);
    match outages[..] {
        [only] => vec![clock(findings).format_window(only)],
        _ => outages.into_iter().map(|outage| clock(findings).format_times(outage)).collect(),
    }
}

const fn clock(findings: &FailoverFindings) -> RunClock {
    RunClock { start: findings.start, end: findings.measured.until }
}

/// Returns the explanations of the tables' terms, as far as the findings need them.
pub(super) fn notes(findings: &FailoverFindings) -> Vec<String> {
    let failures = &findings.main().failures;
    let mut notes = vec![format!(
        "Undelivered faxes are rejected, failed or lost. Late ones take more than {}.",
        describe_late_limits(&findings.late_limits)
    )];
    if tables::has_fewer_undelivered_than_lost(findings) {
        notes.push(
            "Undelivered faxes can rise less than lost ones, where a failure leaves fewer faxes to be rejected."
                .to_owned(),
        );
    }
    if tables::has_unfinished(findings) {
        notes.push(
            "Unfinished faxes are under way or unread when the run ends. Those that met the outage are followed further for the other counts."
                .to_owned(),
        );
    }
    let censorings = failures.iter().map(|failure| failure.impact.recovery_censoring);
    if let Some(worst) = censorings.max_by_key(|censoring| censoring.lower_bounds)
        && worst.lower_bounds > 0
    {
        notes.push(format!(
            "\"At least\" marks a backlog that outlasted up to {} of {} runs; simulate longer with --set length=...",
            worst.lower_bounds, worst.runs
        ));
    }
    if failures.iter().any(|it| it.impact.cut_off > 0.0 && it.impact.service_stop == 0.0) {
        let note = "\"Cut off\" is the share of the site's usual traffic that has no way through during the outage.";
        notes.push(note.to_owned());
    }
    if failures.iter().any(|it| it.loses_data) {
        notes.push(
            "A disk loses its data at once, and is back empty when the outage ends.".to_owned(),
        );
    }
    if failures.iter().any(|failure| failure.kind == "modem") {
        notes.push("A server whose modem is down can neither call nor answer.".to_owned());
    }
    notes.extend(failures.iter().any(|it| it.lacks_second_copy).then(explain_second_copy));

    let targets = findings.main().baseline.targets.iter();
    let targets: Vec<_> = targets.map(|it| TargetLabels::new(&it.target).requirement()).collect();
    notes.push(format!("Targets: {}.", targets.join("; ")));
    notes.extend(baseline_note(findings));
    notes
}

fn baseline_note(findings: &FailoverFindings) -> Option<String> {
    Some(format!("Without a failure, the result shown is that {}.", baseline_window(findings)?))
}

/// Formats `set` as options for a shell.
pub(crate) fn set_options(set: &[String]) -> String {
    let options: Vec<_> =
        set.iter().map(|option| format!("--set {}", shell_quote(option))).collect();
    options.join(" ")
}

/// Returns the conditions of the remedies for `failure`.
pub(super) fn remedy_notes(failure: &FailureFinding) -> impl Iterator<Item = String> {
    let mut moved = failure
        .remedies
        .iter()
        .flatten()
        .flat_map(|remedy| &remedy.impact.moved_numbers)
        .filter(|moved| !failure.impact.moved_numbers.contains(moved));
    MovedNumber::describe(&mut moved).into_iter()
}

fn explain_second_copy() -> String {
    format!(
        "With a second copy, a server that reaches no working peer accepts no faxes. With --set {ACCEPT_ONE_COPY}, it accepts them with one copy."
    )
}

/// Returns the command that repeats the first run of the scenario `file` with these `options`.
pub(super) fn replay_command(file: &str, options: &str) -> String {
    let (command, file) = (format::command("run"), format::path_argument(file));
    format!("{command} {file} --seed 1 {options}")
}
