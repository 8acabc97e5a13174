//! Phrases what a reader needs for a decision: the capacity, the changes that make the targets hold,
//! and the assumptions behind both.

use super::{MAX_LISTED, clock, list};
use crate::record::decision::{Change, Decision, JointChanges};
use crate::record::failover::{FailoverFindings, FailureFinding};
use crate::record::sizing::TargetVerdict;
use crate::report::capacity::{TargetLabels, format_approx, verdict};
use crate::report::format::{self, join_with_and};
use crate::report::headline::pluralise;
use crate::scenario::Scenario;
use crate::units::Span;

/// Says whether the site has enough lines or channels while nothing fails.
pub(in crate::report) fn describe_capacity(
    findings: &FailoverFindings,
    decision: Option<&Decision>,
) -> String {
    let Some(plan) = decision.and_then(|it| it.capacity.as_ref()) else {
        let verdict = match findings.main().baseline.verdict() {
            Some(TargetVerdict::Yes) => "the site meets the targets",
            Some(TargetVerdict::No) => "the site misses a target",
            Some(TargetVerdict::Undecided) => {
                "it is inconclusive whether the site meets the targets"
            }
            None => "no traffic that the targets cover is offered",
        };
        let window = clock(findings).format_window(findings.outages[0]);
        return format!("Without a failure, {verdict} {window}.");
    };
    let (situation, statement) = (&plan.situations[0], verdict::headline(plan).concat());
    let (first, rest) = statement.trim_end_matches('.').split_at(1);
    let has_equal_trunks = plan.trunks.iter().all(|trunk| trunk.floor == 0);
    let need = match (situation.at_current_capacity.verdict, has_equal_trunks) {
        // The need of the smallest trunk depends on the others.
        (TargetVerdict::Yes, false) => {
            return "Without a failure, the trunks have enough channels.".to_owned();
        }
        (TargetVerdict::Yes, true) => {
            format!(": {}", verdict::describe_needed(plan, situation).join(", "))
        }
        (_, false) => ". Every trunk gets at least that many".to_owned(),
        (_, true) => String::new(),
    };
    format!("Without a failure, {}{rest}{need}.", first.to_lowercase())
}

/// Returns a heading for the `joint` changes, and sentences on what they leave open.
pub(in crate::report) fn describe_changes(
    findings: &FailoverFindings,
    joint: &JointChanges,
) -> (String, Vec<String>) {
    let outcome = &joint.outcome;
    let [missed, undecided] =
        [TargetVerdict::No, TargetVerdict::Undecided].map(|it| outcome.names_with(it));
    let baseline = outcome.baseline.verdict();
    let is_complete =
        missed.is_empty() && undecided.is_empty() && baseline == Some(TargetVerdict::Yes);
    let (total, changes) =
        (outcome.failure_count(), pluralise(joint.changes.len() as u64, "change", "changes"));
    let scope =
        if findings.has_chosen_parts { "in the failures tried" } else { "whenever one part fails" };
    let heading = match joint.changes.len() {
        0 if is_complete => format!("No change is needed: the targets hold {scope}"),
        0 if missed.is_empty() && baseline != Some(TargetVerdict::No) => {
            "No change is known to be needed".to_owned()
        }
        0 => "None of the changes tried makes the targets hold".to_owned(),
        _ if is_complete => format!("With {changes}, the targets hold {scope}"),
        _ => format!(
            "With {changes}, the targets are missed in {} of {total} failures",
            missed.len()
        ),
    };
    let mut sentences = Vec::new();
    if findings.has_chosen_parts {
        let names = list(outcome.failures.iter().map(FailureFinding::name).collect(), MAX_LISTED);
        sentences.push(format!(
            "Only {names} failed in these runs. Other failures may need further changes."
        ));
    }
    let singles = findings.main().failures.iter().filter(|it| !it.is_pair());
    let before = singles.flat_map(FailureFinding::all_names).count();
    if before != findings.main().failure_count() {
        sentences.push("Pairs of failures are not included.".to_owned());
    }
    if before != total {
        sentences.push(format!(
            "The changed site has {total} parts that can fail, instead of {before}."
        ));
    }
    if baseline == Some(TargetVerdict::No) {
        sentences.push("A target is still missed without any failure.".to_owned());
    }
    let is_network =
        |it: &&FailureFinding| ["LAN", "bridge"].contains(&it.kind) && it.impact.cut_off > 0.0;
    let network: Vec<_> =
        outcome.failures.iter().filter(is_network).flat_map(FailureFinding::all_names).collect();
    let (cut_off, others): (Vec<_>, Vec<_>) =
        missed.into_iter().partition(|name| network.contains(name));
    if !cut_off.is_empty() {
        sentences.push(format!(
            "Clients are cut off in the failure of {}. Only a redundant network can fix that.",
            list(cut_off, MAX_LISTED)
        ));
    }
    if !others.is_empty() {
        let names = list(others, MAX_LISTED);
        sentences.push(format!("No change that was tried is enough for the failure of {names}."));
    }
    if !undecided.is_empty() {
        let names = list(undecided, MAX_LISTED);
        sentences.push(format!("The result is inconclusive for the failure of {names}."));
    }
    (heading, sentences)
}

/// Explains the policy's name where a remedy has only that.
pub(in crate::report) fn describe_change(change: &Change) -> String {
    format::capitalise(
        &change.description.replace(
            "the policy hardened",
            "load sharing between the servers (the policy hardened)",
        ),
    )
}

/// Returns the assumptions, each as a subject and its sentences. `scenario` is the site without a
/// failure.
pub(in crate::report) fn assumptions(
    findings: &FailoverFindings,
    scenario: &Scenario,
) -> Vec<(&'static str, String)> {
    let targets = findings.main().baseline.targets.iter();
    let targets: Vec<_> = targets.map(|it| TargetLabels::new(&it.target).requirement()).collect();
    let (outage, clock) = (findings.outages[0], clock(findings));
    let windows: Vec<_> = findings.outages.iter().map(|&it| clock.format_window(it)).collect();
    let worst_counts = if windows.len() > 1 { " The worst of these times counts." } else { "" };
    let has_pairs = findings.main().failures.iter().any(FailureFinding::is_pair);
    let subject = if has_pairs { "One or two parts are" } else { "One part at a time is" };
    let volume = format_approx(scenario.expected_faxes_in(outage));
    vec![
        ("Targets", format!("During the outage, {}.", join_with_and(&targets))),
        (
            "Failures",
            format!(
                "{subject} down {}.{worst_counts} Nothing else fails, and a failed disk loses its data.",
                join_with_and(&windows)
            ),
        ),
        ("Traffic", format!("About {volume} faxes are offered {}.", clock.format_window(outage))),
        ("Failover", describe_failover(scenario)),
        ("Servers", describe_turnaround(scenario)),
        (
            "Evidence",
            format!(
                "Figures are means of {} simulated runs, with 95 % confidence. Load sharing and failover \
                 between fax servers have not been compared with a real system.",
                findings.replications
            ),
        ),
    ]
}

fn describe_failover(scenario: &Scenario) -> String {
    let policy = format::policy_name(scenario.rules);
    let is_set = if scenario.failover { "on" } else { "off" };
    let mut sentences = vec![format!("The policy is {policy}, and `failover` is {is_set}.")];
    if scenario.failover && scenario.lans.len() > 1 {
        sentences.push(
            "Clients leave a server that is down, but wait for one that the network cuts off."
                .to_owned(),
        );
    }
    let delays = scenario.load_balancers().iter().map(|(_, it)| it.health_check_delay);
    sentences.extend(delays.max().map(|delay| {
        format!("Load balancers never fail, and notice a failed server {}.", after(delay))
    }));
    let standbys = (0..scenario.servers.len()).filter_map(|it| scenario.standby(it.into()));
    let switchover = standbys.map(|it| it.switchover_time).max();
    sentences.extend(switchover.map(|time| format!("A standby takes over {}.", after(time))));
    sentences.join(" ")
}

fn after(delay: Span) -> String {
    match delay {
        Span::ZERO => "at once".to_owned(),
        delay => format!("within {}", format::short_span(delay.as_secs_f64())),
    }
}

fn describe_turnaround(scenario: &Scenario) -> String {
    let behaviours = || (0..scenario.servers.len()).map(|it| scenario.behaviour_of(it.into()));
    let longest = [true, false]
        .map(|is_outgoing| behaviours().map(|it| it.busy_turnaround(is_outgoing)).max());
    match longest.into_iter().flatten().max().unwrap_or(Span::ZERO) {
        Span::ZERO => {
            "A line is free as soon as a call ends. Real servers hold a line longer, so they need more lines."
                .to_owned()
        }
        time => format!(
            "Each call holds its line for up to {} of turnaround.",
            format::short_span(time.as_secs_f64())
        ),
    }
}
