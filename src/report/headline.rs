//! Summarises a run in sentences: first the harm done (faxes that were lost, duplicated, failed or
//! late), then its causes. The sentences are based on the run's findings, which is the analysis
//! that attributes harm and delay to causes.

use super::format::{self, short_span, span};
use super::metric_labels::describe_late_limits;
use super::takeovers;
use crate::ids::parts::Part;
use crate::record::causes::{Cause, FailureReason};
use crate::record::events::Direction;
use crate::record::findings::{
    Component, FaxCounts, Harm, HarmKind, HarmReason, OutageFinding, PartState, RunFindings,
    TimeBreakdown,
};
use crate::record::lateness::LateLimits;
use crate::record::{Record, Results};
use crate::units::Span;

/// The result of a run and its main causes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Headline {
    /// One sentence: the harm done, or else how many faxes were delivered.
    pub(crate) result: String,
    /// The other counts and the main causes; empty if there are none.
    pub(crate) cause: String,
}

/// Returns the headline of a run.
pub(crate) fn for_run(results: &Results) -> Headline {
    // Explain at most two groups of harmed faxes and one outage.
    let mut sentences = run_sentences(results);
    sentences.extend(describe_causes(results, [2, 1]));
    sentences.extend(takeovers::describe(results, takeovers::MAX_SENTENCES));
    Headline { result: sentences.remove(0), cause: sentences.join(" ") }
}

/// Returns the headline for the messages of a run. Unless faxes were harmed, it is about the takeovers.
pub(crate) fn for_messages(results: &Results) -> Headline {
    let Headline { result, cause } = for_run(results);
    let faxes = &results.run.findings.faxes;
    let is_unharmed = results.run.findings.harms.is_empty() && faxes.delivered == faxes.offered;
    match takeovers::summarise(results).filter(|_| is_unharmed) {
        Some(summary) => Headline { result: summary, cause: format!("{result} {cause}") },
        None => Headline { result, cause },
    }
}

/// Formats `count` followed by `singular` or `plural`, as in "10 callers gave up".
pub(crate) fn pluralise(count: u64, singular: &str, plural: &str) -> String {
    format!("{} {}", format_thousands(count), if count == 1 { singular } else { plural })
}

/// Formats `count` with thousands separators.
pub(crate) fn format_thousands(count: u64) -> String {
    let digits = count.to_string();
    let needs_comma = |index: usize| index > 0 && (digits.len() - index).is_multiple_of(3);
    digits.chars().enumerate().fold(String::new(), |mut text, (index, digit)| {
        text.extend(needs_comma(index).then_some(','));
        text.push(digit);
        text
    })
}

/// Describes the undelivered, duplicate, damaged and late faxes, then the delivered ones, then any that
/// are unread or still in progress.
pub(crate) fn summarise_faxes(results: &Results) -> String {
    run_sentences(results).join(" ")
}

fn run_sentences(results: &Results) -> Vec<String> {
    let mut sentences =
        fax_sentences(&results.run.findings.faxes, &results.run.findings.late_limits);
    sentences.extend(join_nonzero_counts(&[(
        results.run.not_submitted,
        "more fax was not submitted, because its client was down.",
        "more faxes were not submitted, because their clients were down.",
    )]));
    sentences
}

fn fax_sentences(faxes: &FaxCounts, limits: &LateLimits) -> Vec<String> {
    let [one_late, late] = ["fax was", "faxes were"]
        .map(|faxes| format!("{faxes} late (over {})", describe_late_limits(limits)));
    let lost_among_them =
        format!("faxes were undelivered ({} of them lost)", format_thousands(faxes.lost));
    let harms = [
        match (faxes.failed, faxes.lost) {
            (0, lost) => (lost, "fax was lost", "faxes were lost"),
            (failed, 0) => (failed, "fax was undelivered", "faxes were undelivered"),
            (failed, lost) => (failed + lost, "", &*lost_among_them),
        },
        (faxes.duplicates, "duplicate was delivered", "duplicates were delivered"),
        (
            faxes.duplicate_results,
            "duplicate result was reported",
            "duplicate results were reported",
        ),
        (faxes.damaged, "fax was damaged", "faxes were damaged"),
        (faxes.late, &*one_late, &*late),
    ];
    let delivered = match (faxes.delivered, faxes.offered) {
        (_, 0) => return vec!["No faxes were offered.".to_owned()],
        (1, 1) => "The fax was delivered".to_owned(),
        (0, 1) => "The fax was not delivered".to_owned(),
        (2, 2) => "Both faxes were delivered".to_owned(),
        (delivered, total) if delivered == total => {
            format!("All {} faxes were delivered", format_thousands(total))
        }
        (1, total) => format!("1 of {} faxes was delivered", format_thousands(total)),
        (delivered, total) => {
            format!(
                "{} of {} faxes were delivered",
                format_thousands(delivered),
                format_thousands(total)
            )
        }
    };
    let pending = [
        (faxes.unread, "is stored but unread", "are stored but unread"),
        (faxes.in_flight, "is still in progress", "are still in progress"),
    ];
    let harms = join_nonzero_counts(&harms).map(|harms| harms + ".");
    let pending =
        join_nonzero_counts(&pending).map_or_else(String::new, |pending| format!("; {pending}"));
    harms.into_iter().chain([format!("{delivered}{pending}.")]).collect()
}

/// Joins the non-zero `(count, singular, plural)` entries into a list. Returns `None` if all are
/// zero.
fn join_nonzero_counts(counts: &[(u64, &str, &str)]) -> Option<String> {
    let items = counts.iter().filter(|(count, ..)| *count > 0);
    let items: Vec<_> =
        items.map(|&(count, singular, plural)| pluralise(count, singular, plural)).collect();
    (!items.is_empty()).then(|| format::join_with_and(&items))
}

/// Returns one sentence for each of the `max_harms` largest harms and each of the `max_outages`
/// most harmful outages. A `Harm` is a group of faxes that suffered in the same way for the same
/// reason.
pub(crate) fn describe_causes(
    Results { record, run, .. }: &Results,
    [max_harms, max_outages]: [usize; 2],
) -> Vec<String> {
    let findings = &run.findings;
    let harms = findings.harms.iter().take(max_harms).map(|it| describe_harm(it, findings));
    let outages = findings
        .harmful_outages()
        .take(max_outages)
        .map(|it| describe_outage(it, record, findings));
    harms.chain(describe_lent_lines(findings)).chain(outages).collect()
}

/// Names the price of load sharing, if callers have paid it.
fn describe_lent_lines(findings: &RunFindings) -> Vec<String> {
    let lent = if findings.control_runs.is_empty() {
        "the faxes of other servers. `own-lines` keeps lines free for callers, but prolongs the \
         backlog; `faxsim run --all` tries it"
    } else {
        "the faxes of other servers"
    };
    let causes = [
        (findings.blocked_by_peer_faxes, lent),
        (
            findings.blocked_by_adopted_faxes,
            "faxes that were taken over permanently from another server. These can take every \
             line, despite `own-lines`",
        ),
    ];
    let mut sentences = Vec::new();
    for (count, cause) in causes {
        if findings.has_lost_callers() && count > 0 {
            let calls = pluralise(count, "incoming call", "incoming calls");
            sentences.push(format!("{calls} got a busy signal while lines were sending {cause}."));
        }
    }
    sentences
}

/// Returns the number of sentences that [`describe_causes`] yields without limits.
pub(crate) fn cause_count(findings: &RunFindings) -> usize {
    findings.harms.len() + findings.harmful_outages().count() + describe_lent_lines(findings).len()
}

/// Returns a phrase such as "server s1 was down". A component was "paused" or "drained" only if
/// that holds for all its outages.
fn describe_outage_state(component: &Component, findings: &RunFindings) -> String {
    let outage = findings.outages.iter().find(|outage| outage.component == *component);
    let state = match outage.map(|outage| outage.downtime.state) {
        Some(PartState::Paused) => "paused",
        Some(PartState::Drained) => "drained",
        _ => "down",
    };
    describe_state(component, state)
}

/// Returns a sentence that states a harm and its reason.
fn describe_harm(harm: &Harm, findings: &RunFindings) -> String {
    let Harm { kind, direction, count, failed_component, .. } = harm;
    let direction_name = direction.name();
    let faxes =
        pluralise(*count, &format!("{direction_name} fax"), &format!("{direction_name} faxes"));
    let verb = if *count == 1 { "was" } else { "were" };
    let statement = match kind {
        HarmKind::Lost => format!("{faxes} {verb} lost"),
        HarmKind::Duplicated => {
            format!(
                "{} of {direction_name} faxes {verb} delivered",
                pluralise(*count, "duplicate", "duplicates")
            )
        }
        HarmKind::Failed => format!("{faxes} {verb} undelivered"),
        HarmKind::Late => format!("{faxes} {verb} late"),
    };
    let explanation = explain_harm(harm, findings);
    let domain = failed_component.as_ref().and_then(|it| failed_domain(it, findings));
    let domain = domain.map_or_else(String::new, |it| format!(", in the outage of {it}"));
    format!("{statement}{explanation}{domain}.")
}

/// Returns the reason for a harm, as the end of the sentence that states it.
fn explain_harm(harm: &Harm, findings: &RunFindings) -> String {
    match (harm.reason, &harm.failed_component, &harm.saturated_component) {
        (HarmReason::Protocol, None, _) => ", although no component had failed".to_owned(),
        (HarmReason::Protocol, Some(component), _) => {
            format!(" after the failure of {}", component_name(component))
        }
        (HarmReason::Delay(Cause::Down), Some(component), _) => {
            format!(" because {}", describe_outage_state(component, findings))
        }
        (HarmReason::Delay(_), Some(component), _) => {
            format!(" because {}", describe_state(component, "degraded"))
        }
        (HarmReason::Delay(cause), None, _) => {
            format!(": the main delay was time {}", delay_phrase(cause))
        }
        (HarmReason::Failure(FailureReason::ServerDown), Some(component), _) => {
            format!(": stuck on {}, which stayed down", component_name(component))
        }
        (
            HarmReason::Failure(FailureReason::StorageFailed),
            Some(component @ Component { part: Part::Storage(_), .. }),
            _,
        ) => {
            format!(": {} failed", component_name(component))
        }
        (HarmReason::Failure(FailureReason::CallerDown), Some(component), _) => {
            format!(": no call got through because {}", describe_outage_state(component, findings))
        }
        (HarmReason::Failure(FailureReason::TrunkErrors), Some(component), _) => {
            format!(": errors on {} dropped the calls", component_name(component))
        }
        (HarmReason::Failure(FailureReason::CallTooLong), Some(component), _) => {
            format!(
                ": {} cut the calls at its time limit (`max-call-time`)",
                component_name(component)
            )
        }
        (HarmReason::Failure(FailureReason::Shortened), Some(component), _) => {
            format!(
                ": {} crashed in the call, and then stopped before the last page (`after-crash`)",
                component_name(component)
            )
        }
        (HarmReason::Failure(FailureReason::CallerBroken), Some(component), _) => {
            format!(": the call was dropped when {} failed", component_name(component))
        }
        (
            HarmReason::Failure(failure @ (FailureReason::CallerBusy | FailureReason::NoLine)),
            Some(component),
            _,
        ) => {
            format!(
                ": {} while or after {}",
                failure.description(),
                describe_outage_state(component, findings)
            )
        }
        (HarmReason::Failure(FailureReason::CallerNotStored), Some(component), _) => {
            let outage = describe_outage_state(component, findings);
            format!(": the server could not store the pages because {outage}")
        }
        (HarmReason::Failure(failure), Some(component), _) => {
            format!(
                ": {} because {}",
                failure.description(),
                describe_outage_state(component, findings)
            )
        }
        (HarmReason::Failure(FailureReason::CallerBusy), None, Some(saturated)) => {
            let resource = if matches!(saturated.part, Part::Trunk(_)) {
                "channels of trunk"
            } else {
                "lines of"
            };
            format!(": all {resource} {} were busy on the caller's last attempt", saturated.owner)
        }
        (HarmReason::Failure(failure), None, _) => format!(": {}", failure.description()),
    }
}

/// Returns the failure domain with which `component` went down. Its own failure may have been
/// harmless.
fn failed_domain<'f>(component: &Component, findings: &'f RunFindings) -> Option<&'f str> {
    let mut domains = findings.failed_domains.iter();
    domains.find(|(part, _)| *part == component.part).map(|(_, name)| name.as_str())
}

/// Describes when and for how long a component was out of service, and how that affected faxes.
fn describe_outage(outage: &OutageFinding, record: &Record, findings: &RunFindings) -> String {
    let OutageFinding {
        component,
        downtime,
        delayed,
        delay,
        lacked_second_copy: faxes_without_copy,
    } = outage;
    let state = match downtime.state {
        PartState::Down => "down",
        PartState::Paused => "paused",
        PartState::Drained => "drained",
        PartState::Slow => "slow",
    };
    let duration = short_span(downtime.seconds);
    let from = match record.start {
        // Downtime during the warm-up is not measured, so the outage may have begun earlier.
        _ if record.warm_up > Span::ZERO
            && downtime.first_start <= record.warm_up.as_secs_f64() =>
        {
            "the end of the warm-up".to_owned()
        }
        Some(start) => format::time_in_run(start, downtime.first_start),
        None if downtime.first_start > 0.0 => {
            format!("{} into the run", short_span(downtime.first_start))
        }
        None => "the start".to_owned(),
    };
    let period = match (downtime.count, downtime.is_ongoing) {
        (1, true) => format!("from {from} to the end"),
        (1, false) => format!("for {duration} from {from}"),
        (2, _) => format!("twice, for {duration} in total"),
        (count, _) => format!("{} times, for {duration} in total", format_thousands(count)),
    };
    let mut text = format::capitalise(&format!("{} {period}", describe_state(component, state)));
    text.extend(failed_domain(component, findings).map(|it| format!(", with the rest of {it}")));
    // `delayed` counts the delayed faxes in each direction, and `delay` is their total in seconds.
    let delayed_total: u64 = delayed.iter().sum();
    if delayed_total > 0 {
        let items = Direction::ALL.into_iter().zip(delayed).filter(|(_, count)| **count > 0);
        let items: Vec<_> = items
            .map(|(direction, count)| format!("{} {}", format_thousands(*count), direction.name()))
            .collect();
        let faxes = if delayed_total == 1 { "fax" } else { "faxes" };
        let mean = span(delay / delayed_total as f64);
        let on_average = if delayed_total == 1 { "" } else { " on average" };
        text = format!(
            "{text}; this delayed {} {faxes}, by {mean}{on_average}",
            format::join_with_and(&items)
        );
    }
    if *faxes_without_copy > 0 {
        let faxes = pluralise(*faxes_without_copy, "fax", "faxes");
        text = format!("{text}. No server could store a second copy of {faxes} in time (`copies`)");
        if findings.requires_second_copy {
            text += ". With `--set settings.hardened.accept-one-copy=true`, servers accept such \
                     faxes, at the risk of losing their only copy";
        }
    }
    text + "."
}

/// Returns the name of a component as used in a sentence.
// `owner` is the name of the server, trunk or LAN that the component is or belongs to.
pub(crate) fn component_name(Component { part, owner, is_queue }: &Component) -> String {
    match part {
        // A component that is named after its kind becomes "the trunk" rather than "trunk trunk".
        _ if owner == part.noun() => format!("the {owner}"),
        Part::Server(_) if *is_queue => format!("the shared queue ({owner})"),
        Part::Server(_)
        | Part::Lan(_)
        | Part::Bridge(_)
        | Part::Trunk(_)
        | Part::Balancer(_)
        | Part::Client(_) => {
            format!("{} {owner}", part.noun())
        }
        Part::Unit(_) => format!("the fax modem of {owner}"),
        Part::Line(_) | Part::Hook(_) => format!("lines of {owner}"),
        Part::Storage(_) => format!("the disk of {owner}"),
        Part::Imaging(_) => format!("rendering on {owner}"),
        Part::Facsimile(_) => format!("remote fax machine {owner}"),
    }
}

/// Returns a phrase such as "trunk sip was down".
fn describe_state(component: &Component, state: &str) -> String {
    let is_plural = matches!(component.part, Part::Line(_) | Part::Hook(_));
    format!("{} {} {state}", component_name(component), if is_plural { "were" } else { "was" })
}

/// Returns a heading that names the main cause of delay.
pub(crate) fn main_delay_heading(findings: &RunFindings) -> String {
    let mut outages = findings.outages.iter().filter(|outage| outage.delay > 0.0);
    match (findings.main_delay(), outages.next(), outages.next()) {
        (None, ..) => "Most of the time was spent in calls".to_owned(),
        (Some(Cause::Down), Some(only), None) => {
            format!("Faxes waited because {}", describe_outage_state(&only.component, findings))
        }
        (Some(Cause::Down), ..) => "Faxes waited because of outages".to_owned(),
        (Some(Cause::Pause), ..) => "Faxes waited between retries".to_owned(),
        (Some(cause), ..) => format!("Faxes waited for {}", cause.description()),
    }
}

/// Returns the phrase that follows a duration in the delay breakdown, such as "in calls".
fn delay_phrase(cause: Cause) -> String {
    match cause {
        Cause::Call => "in calls".to_owned(),
        Cause::Transfer => "on the LAN".to_owned(),
        Cause::Coding => "in rendering".to_owned(),
        Cause::Pause => "between retries".to_owned(),
        Cause::Down => "lost to outages".to_owned(),
        _ => format!("waiting for {}", cause.description()),
    }
}

/// Maximum number of delay causes to name per direction.
const MAX_CAUSES: usize = 3;

/// Describes where faxes spent their time, in one sentence per direction. If the disks filled up, a
/// last sentence says what the stored faxes were waiting for.
pub(crate) fn describe_time_breakdown(findings: &RunFindings) -> Vec<String> {
    let sentence = |TimeBreakdown { direction, mean, causes, .. }: &TimeBreakdown| {
        let total: f64 = causes.iter().map(|(_, seconds)| seconds).sum();
        let format_cause = |&(cause, seconds): &(Cause, f64)| {
            format!(
                "{} {} ({})",
                span(seconds),
                delay_phrase(cause),
                format::percentage(seconds / total)
            )
        };
        // Omit causes that account for less than 1 % of the time.
        let notable =
            causes.iter().take(MAX_CAUSES).filter(|(_, seconds)| *seconds >= total / 100.0);
        let milestone = if *direction == Direction::Outgoing { "delivered" } else { "stored" };
        let causes: Vec<_> = notable.map(format_cause).collect();
        let direction_name = format::capitalise(direction.name());
        format!(
            "{direction_name} faxes took {} on average to be {milestone}: {}.",
            span(*mean),
            causes.join(", ")
        )
    };
    let disk_cause = findings.disks_filled_by;
    let disk_sentence = disk_cause
        .map(|cause| format!("The disks were full of faxes waiting for {}.", cause.description()));
    findings.times.iter().map(sentence).chain(disk_sentence).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn summary_lists_harm_first_in_order_of_severity() {
        let summarise_faxes = |faxes: &FaxCounts| {
            fax_sentences(
                faxes,
                &LateLimits { late_after: Span::from_secs(1_800), deadlines: Vec::new() },
            )
            .join(" ")
        };
        let all_delivered = FaxCounts { offered: 30, delivered: 30, ..FaxCounts::default() };
        assert_eq!(summarise_faxes(&all_delivered), "All 30 faxes were delivered.");
        let summary_with_duplicates =
            summarise_faxes(&FaxCounts { duplicates: 24, ..all_delivered });
        assert_eq!(
            summary_with_duplicates,
            "24 duplicates were delivered. All 30 faxes were delivered."
        );
        let counts = FaxCounts {
            delivered: 20,
            unread: 4,
            in_flight: 1,
            lost: 3,
            failed: 2,
            late: 1,
            ..all_delivered
        };
        assert_eq!(
            summarise_faxes(&counts),
            "5 faxes were undelivered (3 of them lost) and 1 fax was late (over 30 min). \
             20 of 30 faxes were delivered; 4 are stored but unread and 1 is still in progress."
        );
    }

    #[test]
    fn thousands_are_separated_by_commas() {
        assert_eq!(
            [0, 999, 1_000, 1_234_567].map(format_thousands),
            ["0", "999", "1,000", "1,234,567"]
        );
    }
}
