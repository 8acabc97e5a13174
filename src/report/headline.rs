//! Summarises a run in sentences: first the harm done (faxes that were lost, duplicated, failed or
//! late), then the `observations` on it, then the `reruns` that tested its causes.

use super::format::{self, span};
use super::metric_labels::describe_late_limits;
use super::{observations, reruns, takeovers};
use crate::base::ids::Part;
use crate::base::words::{capitalise, format_thousands, join_with_and, pluralise};
use crate::record::causes::Cause;
use crate::record::events::Direction;
use crate::record::findings::{Component, FaxCounts, RunFindings, TimeBreakdown};
use crate::record::lateness::LateLimits;
use crate::record::{Record, Results};

/// The result of a run and its main causes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Headline {
    /// One sentence: the harm done, or else how many faxes were delivered.
    pub(crate) result: String,
    /// The other counts and the main causes; empty if there are none.
    pub(crate) cause: String,
}

/// Reports the faxes that waited or failed because clients and callers did not move to another server, if any did.
pub(super) fn describe_stranded(record: &Record) -> Option<String> {
    (record.stranded > 0).then(|| {
        format!(
            "{} waited or failed at a server that was down while another was up; \
             `failover = true` redirects them.",
            pluralise(record.stranded, "fax", "faxes")
        )
    })
}

/// Returns the headline of a run.
pub(crate) fn for_run(results: &Results) -> Headline {
    let Headline { result, cause } = for_counts(results);
    let mut sentences = main_findings(results);
    if !cause.is_empty() {
        sentences.insert(0, cause);
    }
    Headline { result, cause: sentences.join(" ") }
}

/// Returns the headline of a run without its findings.
pub(crate) fn for_counts(results: &Results) -> Headline {
    let mut sentences = run_sentences(results);
    Headline { result: sentences.remove(0), cause: sentences.join(" ") }
}

/// Returns the main causes of harm, and the takeovers.
pub(crate) fn main_findings(results: &Results) -> Vec<String> {
    let (mut sentences, _) = describe_findings(results, SentenceLimits { harms: 2, reruns: 3 });
    sentences.extend(takeovers::describe(results, takeovers::MAX_SENTENCES));
    sentences
}

/// Returns the headline for the messages of a run. Unless faxes were harmed, it is about the takeovers.
pub(crate) fn for_messages(results: &Results, scenario: &crate::scenario::Scenario) -> Headline {
    let Headline { result, cause } = for_run(results);
    let faxes = &results.record.findings.faxes;
    let is_unharmed = results.record.findings.harms.is_empty() && faxes.delivered == faxes.offered;
    if is_unharmed && let Some([route, triggers]) = takeovers::describe_only_kind(results, scenario)
    {
        return Headline { result: route, cause: format!("{triggers} {result}") };
    }
    match takeovers::summarise(results).filter(|_| is_unharmed) {
        Some(summary) => Headline { result: summary, cause: format!("{result} {cause}") },
        None => Headline { result, cause },
    }
}

/// Describes the undelivered, duplicate, damaged and late faxes, then the delivered ones, then any that
/// are unread or not due yet.
pub(crate) fn summarise_faxes(results: &Results) -> String {
    run_sentences(results).join(" ")
}

fn run_sentences(results: &Results) -> Vec<String> {
    let mut sentences =
        fax_sentences(&results.record.findings.faxes, &results.record.findings.late_limits);
    sentences.extend(join_nonzero_counts(&[(
        results.record.not_submitted,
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
        match (faxes.rejected + faxes.failed, faxes.lost) {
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
    let is_only_harm = harms.iter().filter(|(count, ..)| *count > 0).count() == 1;
    let delivered = match (faxes.delivered, faxes.offered) {
        (_, 0) => return vec!["No faxes were offered.".to_owned()],
        (1, 1) => "The fax was delivered".to_owned(),
        (0, 1) if is_only_harm && faxes.lost > 0 => {
            return vec!["The only fax was lost.".to_owned()];
        }
        (0, 1) if is_only_harm && faxes.undelivered() > 0 => {
            return vec!["The only fax was undelivered.".to_owned()];
        }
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
        (faxes.not_due, "is not due yet", "are not due yet"),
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
    (!items.is_empty()).then(|| join_with_and(&items))
}

/// The most sentences of each kind.
#[derive(Clone, Copy)]
pub(crate) struct SentenceLimits {
    pub(crate) harms: usize,
    pub(crate) reruns: usize,
}

/// Says what was observed, and then what was tested. Also returns the number of sentences left out.
pub(crate) fn describe_findings(results: &Results, limits: SentenceLimits) -> (Vec<String>, usize) {
    let (mut shown, mut omitted, findings) = (Vec::new(), 0, &results.record.findings);
    for (sentences, limit) in
        [(observations::harms(results), limits.harms), (reruns::sentences(findings), limits.reruns)]
    {
        omitted += sentences.len().saturating_sub(limit);
        shown.extend(sentences.into_iter().take(limit));
    }
    shown.extend(reruns::status(findings).map(str::to_owned));
    (shown, omitted)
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
        Part::Modem(_) => format!("the fax modem of {owner}"),
        Part::Line(_) | Part::Hook(_) => format!("lines of {owner}"),
        Part::Disk(_) => format!("the disk of {owner}"),
        Part::Imaging(_) => format!("rendering on {owner}"),
        Part::Facsimile(_) => format!("remote fax machine {owner}"),
    }
}

/// Returns a heading that names the main cause of delay.
pub(crate) fn main_delay_heading(findings: &RunFindings) -> String {
    let mut outages = findings.outages.iter().filter(|outage| outage.delay > 0.0);
    match (findings.main_delay(), outages.next(), outages.next()) {
        (None, ..) => "Most of the time was spent in calls".to_owned(),
        (Some(Cause::Down), Some(only), None) => {
            format!(
                "Faxes waited while or after {}",
                observations::describe_outage_state(&only.component, findings)
            )
        }
        (Some(Cause::Down), ..) => "Faxes waited during or after outages".to_owned(),
        (Some(Cause::Pause), ..) => "Faxes waited between retries".to_owned(),
        (Some(cause), ..) => format!("Faxes waited for {}", cause.description()),
    }
}

/// Returns the phrase that follows a duration in the delay breakdown, such as "in calls".
pub(super) fn delay_phrase(cause: Cause) -> String {
    match cause {
        Cause::Call => "in calls".to_owned(),
        Cause::Caller => "waiting for the caller to dial".to_owned(),
        Cause::Transfer => "on the LAN".to_owned(),
        Cause::Coding => "rendering or waiting for it".to_owned(),
        Cause::Pause => "between retries".to_owned(),
        Cause::Down => "waiting during or after outages".to_owned(),
        _ => format!("waiting for {}", cause.description()),
    }
}

/// Maximum number of delay causes to name per direction.
const MAX_CAUSES: usize = 3;

/// Describes where faxes spent their time, in one sentence per direction.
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
        let direction_name = capitalise(direction.name());
        format!(
            "{direction_name} faxes took {} on average to be {milestone}: {}.",
            span(*mean),
            causes.join(", ")
        )
    };
    findings.times.iter().map(sentence).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn thousands_are_separated_by_commas() {
        assert_eq!(
            [0, 999, 1_000, 1_234_567].map(format_thousands),
            ["0", "999", "1,000", "1,234,567"]
        );
    }
}
