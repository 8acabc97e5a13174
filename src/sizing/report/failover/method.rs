//! States what a failure analysis has simulated, and what it assumes.

use super::{MAX_LISTED, clock, list, tables};
use crate::base::ordering::{CompactSet, StableSort as _};
use crate::base::units::Span;
use crate::base::words::{capitalise, join_with_and};
use crate::record::metrics;
use crate::report::format;
use crate::report::metric_labels::describe_late_limits;
use crate::report::model::Number;
use crate::report::model::Table;
use crate::scenario::{ACCEPT_ONE_COPY, Scenario};
use crate::sizing::report::targets::TargetLabels;
use crate::sizing::results::capacity::TargetResult;
use crate::sizing::results::failover::{FailoverFindings, FailureFinding, PolicyFindings};

pub(super) const EXACT_VALUES: &str = "exact values, which hold only for this very traffic";

/// Describes the experiment, and then the terms of its tables.
pub(super) fn paragraphs(findings: &FailoverFindings) -> [String; 2] {
    [describe_experiment(findings), notes(findings).join(" ")]
}

/// Describes the experiment, such as "Each part is down from 10:00 to 11:00 ...".
fn describe_experiment(findings: &FailoverFindings) -> String {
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
pub(super) fn outage_times(findings: &FailoverFindings) -> Vec<String> {
    let mut outages = findings.outages.clone();
    outages.stable_sort_by_key(|outage| outage.from);
    match outages[..] {
        [only] => vec![clock(findings).format_window(only)],
        _ => outages.into_iter().map(|outage| clock(findings).format_times(outage)).collect(),
    }
}

/// Returns the explanations of the tables' terms, as far as the findings need them.
fn notes(findings: &FailoverFindings) -> Vec<String> {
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

    notes.push(describe_targets(findings));
    notes.extend(baseline_note(findings));
    notes
}

fn baseline_note(findings: &FailoverFindings) -> Option<String> {
    Some(format!("Without a failure, the result shown is that {}.", baseline_window(findings)?))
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

fn explain_second_copy() -> String {
    format!(
        "With a second copy, a server that reaches no working peer accepts no faxes. With --set {ACCEPT_ONE_COPY}, it accepts them with one copy."
    )
}

pub(super) fn describe_targets(findings: &FailoverFindings) -> String {
    let targets = findings.main().baseline.targets.iter();
    let targets: Vec<_> = targets.map(|it| TargetLabels::new(&it.target).requirement()).collect();
    format!("Targets: {}.", targets.join("; "))
}

/// Names every part on whose own redundancy the verdict rests.
pub(super) fn describe_untested(findings: &FailoverFindings) -> Option<String> {
    let mut names = findings.assumed_redundant.clone();
    match &findings.load_balancers[..] {
        [] => {}
        [name] => names.push(format!("the load balancer {name}")),
        several => names.push(format!("the load balancers {}", join_with_and(several))),
    }
    (!names.is_empty())
        .then(|| format!("Assumed to be redundant, and not tested: {}.", list(names, usize::MAX)))
}

/// Returns the assumptions of the site and of any `changed` one. `scenario` is the site without a failure.
pub(super) fn assumptions(
    findings: &FailoverFindings,
    changed: Option<&PolicyFindings>,
    scenario: &Scenario,
) -> Table {
    let outage = findings.outages[0];
    let failures = &findings.main().failures;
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
    sentences.extend(describe_untested(findings));
    let mut traffic = format!(
        "About {} faxes are offered {window}.",
        Number::count(scenario.expected_faxes_in(outage))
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
    let mut table = Table::of_facts("");
    for (subject, text) in rows {
        table.push_fact(subject, text);
    }
    table
}

fn describe_evidence(findings: &FailoverFindings) -> String {
    let values = if findings.is_exact {
        EXACT_VALUES.to_owned()
    } else {
        format!("means of at least {} simulated runs, with 95 % confidence", findings.replications)
    };
    format!(
        "{}. Real servers validated load sharing only for outgoing faxes, under patent, with our agent.",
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
