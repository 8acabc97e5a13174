//! Phrases the opening of the page, the capacity of the site, and the assumptions behind the findings.

use super::{MAX_LISTED, clock, list};
use crate::base::ordering::CompactSet;
use crate::base::units::Span;
use crate::base::words::{capitalise, pluralise};
use crate::record::sizing::TargetVerdict;
use crate::report::format;
use crate::scenario::Scenario;
use crate::sizing::report::capacity::{TargetLabels, format_approx};
use crate::sizing::results::capacity::TargetResult;
use crate::sizing::results::failover::{FailoverFindings, FailureFinding, PolicyFindings};

/// Returns the verdict under the first policy, and the sentences below it.
pub(crate) fn opening(findings: &FailoverFindings) -> [String; 2] {
    let verdict =
        super::target_sentence(findings.main(), &super::policy_clause(findings, findings.main()));
    let mut sentences = Vec::new();
    if let Some(TargetResult { target, mean: Some(mean), verdict: TargetVerdict::No, .. }) =
        findings.main().baseline.worst_target()
    {
        let labels = TargetLabels::new(target);
        let value = labels.format_value(target, mean.value);
        sentences.push(format!("{}: {value} with nothing down.", labels.heading));
    }
    if findings.batch_advice.is_some() {
        sentences.push(
            "A batch decides the size, because it counts as urgent; see the findings.".to_owned(),
        );
    }
    sentences.extend(super::single_point_sentence(findings));
    [verdict, sentences.join(" ")]
}

/// Says whether the site meets its targets while nothing fails.
pub(crate) fn describe_capacity(findings: &FailoverFindings) -> String {
    let baseline = &findings.main().baseline;
    let verdict = match baseline.verdict() {
        Some(TargetVerdict::Yes) => "the site meets the targets",
        Some(TargetVerdict::No) => "the site misses a target",
        Some(TargetVerdict::Undecided) => "it is inconclusive whether the site meets the targets",
        None => "no traffic that the targets cover is offered",
    };
    let value = baseline.worst_target().and_then(TargetResult::result_against_target);
    let value = value.map_or_default(|value| format!(": {value}"));
    let window = super::baseline_window(findings).map_or_default(|window| format!(" {window}"));
    format!("Without a failure, {verdict}{window}{value}.")
}

/// Returns the assumptions of the site and of any `changed` one, each as a subject and its sentences.
/// `scenario` is the site without a failure.
pub(crate) fn assumptions(
    findings: &FailoverFindings,
    changed: Option<&PolicyFindings>,
    scenario: &Scenario,
) -> Vec<(&'static str, String)> {
    let (outage, failures) = (findings.outages[0], &findings.main().failures);
    let window = clock(findings).format_window(outage);
    let time = match findings.outages.len() {
        1 => window.clone(),
        count => format!("for {}, at the worst of {count} times", outage.length()),
    };
    let subject = if failures.iter().any(FailureFinding::is_pair) {
        "One or two parts are"
    } else {
        "One part at a time is"
    };
    let mut sentences = vec![format!("{subject} down {time}. A failed disk loses its data.")];
    if findings.has_chosen_parts {
        sentences.push(format!(
            "Tried only: {}.",
            list(failures.iter().map(FailureFinding::name).collect(), MAX_LISTED)
        ));
    }
    sentences.extend(super::describe_redundant(findings));
    let mut traffic = format!(
        "About {} faxes are offered {window}.",
        format_approx(scenario.expected_faxes_in(outage))
    );
    if failures.iter().any(|failure| failure.impact.not_submitted > 0.0) {
        traffic += " Clients that are down submit none.";
    }
    if scenario.notes.assumes_v34_share() {
        traffic += " Half of the remote fax machines are assumed to have V.34.";
    }
    let mut rows = vec![("Failures", sentences.join(" ")), ("Traffic", traffic)];
    let moved = changed
        .unwrap_or(findings.main())
        .failures
        .iter()
        .flat_map(|failure| &failure.impact.moved_numbers);
    let numbers: CompactSet<_> = moved.map(|moved| moved.number.clone()).collect();
    if !numbers.is_empty() {
        let numbers = list(numbers.into_iter().collect(), MAX_LISTED);
        rows.push(("Carriers", format!("They move the calls for {numbers} to a working trunk.")));
    }
    rows.extend([
        ("Failover now", describe_failover(scenario)),
        ("Servers", describe_turnaround(scenario)),
        ("Evidence", describe_evidence(findings)),
    ]);
    rows
}

fn describe_evidence(findings: &FailoverFindings) -> String {
    let values = if findings.is_exact {
        super::EXACT_VALUES.to_owned()
    } else {
        format!("means of at least {} simulated runs, with 95 % confidence", findings.replications)
    };
    let warnings = match findings.caveats.len() {
        0 => String::new(),
        count => format!(" The details have {}.", pluralise(count as u64, "warning", "warnings")),
    };
    format!(
        "{}. Real servers validated load sharing only for outgoing faxes, under patent, with our agent.{warnings}",
        capitalise(&values)
    )
}

fn describe_failover(scenario: &Scenario) -> String {
    let policy = scenario.policy;
    let is_set = if scenario.failover { "on" } else { "off" };
    let mut sentences = vec![format!("The policy is {policy}, and failover is {is_set}.")];
    sentences.extend(scenario.queue_lan().filter(|_| scenario.lans.len() > 1).map(|lan| {
        format!(
            "The shared queue is on {}, and is cut off with it.",
            scenario.lans[lan.index()].name
        )
    }));
    if scenario.failover {
        let check =
            if scenario.has_service_check() { ", or lacks its modem, disk or trunks" } else { "" };
        sentences.push(format!(
            "If a server is down or unreachable{check}, its clients leave {}.",
            after(scenario.failover_time())
        ));
    }
    sentences.extend(scenario.reroute_time().map(|time| format!("Routes change {}.", after(time))));
    let delays = scenario.load_balancers().map(|(_, it)| it.health_check_delay);
    let uses_balancers = scenario.policy_named(scenario.policy).is_some_and(|it| !it.are_ideal());
    sentences.extend(
        delays
            .max()
            .filter(|_| uses_balancers)
            .map(|delay| format!("Load balancers notice a failed server {}.", after(delay))),
    );
    let trunk_delays = (0..scenario.trunks.len())
        .map(|trunk| scenario.trunk_check_delay(trunk.into()).unwrap_or_default());
    sentences.extend(
        trunk_delays
            .max()
            .filter(|_| scenario.trunks.len() > 1)
            .map(|delay| format!("Calls avoid a failed trunk {}.", after(delay))),
    );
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
    let turnaround = |server: usize| {
        let behaviour = scenario.behaviour_of(server.into());
        behaviour.busy_turnaround(true).max(behaviour.busy_turnaround(false))
    };
    let servers = 0..scenario.servers.len();
    let without = servers.clone().filter(|&it| turnaround(it) == Span::ZERO);
    let without: Vec<_> = without.map(|it| scenario.servers[it].name.clone()).collect();
    if without.is_empty() {
        let any_turnaround = |server: usize| {
            turnaround(server)
                .max(scenario.behaviour_of(server.into()).turnaround.after_sending.duration)
        };
        let longest = servers.map(any_turnaround).max().unwrap_or(Span::ZERO);
        let longest = format::short_span(longest.as_secs_f64());
        return format!(
            "Turnaround keeps callers off a line for up to {longest} before or after a call."
        );
    }
    let scope = if without.len() == servers.len() {
        String::new()
    } else {
        format!(" on {}", list(without, MAX_LISTED))
    };
    format!(
        "A line{scope} is free as soon as a call ends. Real servers hold a line longer, so they need more lines."
    )
}
