//! The findings of a run in sentences: the harm first, then its causes.

use super::words::{self, round_span, span};
use crate::ids::Part;
use crate::record::causes::{Cause, FailureReason};
use crate::record::events::Direction;
use crate::record::findings::{
    Component, FaxCounts, Harm, HarmKind, HarmReason, OutageFinding, PartState, RunFindings,
    TimeBreakdown,
};
use crate::record::{Record, Results};
use crate::units::Span;

/// The result, and its main causes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Headline {
    /// The harm, and how many faxes were delivered.
    pub(crate) result: String,
    /// Empty where there is nothing to say.
    pub(crate) cause: String,
}

/// Of a run.
pub(crate) fn of(results: &Results) -> Headline {
    let cause = causes(results, [2, 1]).join(" ");
    Headline { result: result(&results.run.findings.faxes), cause }
}

/// "10 callers gave up", with the word for one or for several.
pub(crate) fn counted(count: u64, one: &str, several: &str) -> String {
    format!("{} {}", grouped(count), if count == 1 { one } else { several })
}

/// A number with a comma after each three digits.
pub(crate) fn grouped(count: u64) -> String {
    let digits = count.to_string();
    let comma = |place: usize| place > 0 && (digits.len() - place).is_multiple_of(3);
    digits.chars().enumerate().fold(String::new(), |mut text, (place, digit)| {
        text.extend(comma(place).then_some(','));
        text.push(digit);
        text
    })
}

/// Lost, duplicated, failed and late faxes, then those that were delivered.
pub(crate) fn result(faxes: &FaxCounts) -> String {
    let harms = [
        (faxes.lost, "fax was lost", "faxes were lost"),
        (faxes.duplicates, "duplicate was delivered", "duplicates were delivered"),
        (
            faxes.duplicate_results,
            "duplicate result was reported",
            "duplicate results were reported",
        ),
        (faxes.failed, "fax failed", "faxes failed"),
        (faxes.late, "fax was late", "faxes were late"),
    ];
    let delivered = match (faxes.delivered, faxes.offered) {
        (_, 0) => return "No faxes were offered.".to_owned(),
        (1, 1) => "The fax was delivered".to_owned(),
        (0, 1) => "The fax was not delivered".to_owned(),
        (2, 2) => "Both faxes were delivered".to_owned(),
        (delivered, all) if delivered == all => {
            format!("All {} faxes were delivered", grouped(all))
        }
        (1, all) => format!("1 of {} faxes was delivered", grouped(all)),
        (delivered, all) => {
            format!("{} of {} faxes were delivered", grouped(delivered), grouped(all))
        }
    };
    let open = [
        (faxes.unread, "is stored but unread", "are stored but unread"),
        (faxes.in_flight, "is still in progress", "are still in progress"),
    ];
    let harms = listed(&harms).map_or_else(String::new, |harms| harms + ". ");
    let open = listed(&open).map_or_else(String::new, |open| format!("; {open}"));
    format!("{harms}{delivered}{open}.")
}

/// The counts that are not zero.
fn listed(counts: &[(u64, &str, &str)]) -> Option<String> {
    let some = counts.iter().filter(|(count, ..)| *count > 0);
    let some: Vec<_> = some.map(|&(count, one, several)| counted(count, one, several)).collect();
    (!some.is_empty()).then(|| words::list(&some))
}

/// A sentence for each of the largest harms, and for each of the outages that mattered most: at most so many of either.
pub(crate) fn causes(
    Results { record, run, .. }: &Results,
    [harms, outages]: [usize; 2],
) -> Vec<String> {
    let findings = &run.findings;
    let harms = findings.harms.iter().take(harms).map(|it| harm(it, findings));
    let outages = findings.harmful_outages().take(outages).map(|it| outage(it, record));
    harms.chain(outages).collect()
}

/// How many sentences [`causes`] has at most.
pub(crate) fn count_of_causes(findings: &RunFindings) -> usize {
    findings.harms.len() + findings.harmful_outages().count()
}

/// Whether all outages of a part were pauses.
fn only_paused(part: &Component, findings: &RunFindings) -> bool {
    let mut outages = findings.outages.iter();
    outages.any(|it| it.component == *part && it.downtime.state == PartState::Paused)
}

/// "server s1 was down", or "was paused".
fn was_down(part: &Component, findings: &RunFindings) -> String {
    was(part, if only_paused(part, findings) { "paused" } else { "down" })
}

fn harm(harm: &Harm, findings: &RunFindings) -> String {
    let Harm { kind, direction, count, reason, failed, full } = harm;
    let (which, late_after) = (direction.name(), findings.late_after);
    let faxes = counted(*count, &format!("{which} fax"), &format!("{which} faxes"));
    let were = if *count == 1 { "was" } else { "were" };
    let what = match kind {
        HarmKind::Lost => format!("{faxes} {were} lost"),
        HarmKind::Duplicated => {
            format!(
                "{} of {which} faxes {were} delivered",
                counted(*count, "duplicate", "duplicates")
            )
        }
        HarmKind::Failed => format!("{faxes} failed"),
        HarmKind::Late => {
            format!("{faxes} {were} late (over {})", round_span(late_after.as_secs_f64()))
        }
    };
    let why = match (*reason, failed, full) {
        (HarmReason::Protocol, None, _) => ", although no component had failed".to_owned(),
        (HarmReason::Protocol, Some(part), _) => {
            format!(" during the outage of {}", named(part))
        }
        (HarmReason::Delay(Cause::Down), Some(part), _) => {
            format!(" because {}", was_down(part, findings))
        }
        (HarmReason::Delay(_), Some(part), _) => format!(" because {}", was(part, "degraded")),
        (HarmReason::Delay(cause), None, _) => {
            format!(": the main delay was time {}", spent_on(cause))
        }
        (HarmReason::Failure(FailureReason::ServerDown), Some(part), _) => {
            format!(": stuck on {}, which stayed down", named(part))
        }
        (
            HarmReason::Failure(FailureReason::StorageFailed),
            Some(part @ Component { part: Part::Storage(_), .. }),
            _,
        ) => {
            format!(": {} failed", named(part))
        }
        (HarmReason::Failure(FailureReason::CallerDown), Some(part), _) => {
            format!(": no call got through because {}", was_down(part, findings))
        }
        (HarmReason::Failure(FailureReason::CallerBroken), Some(part), _) => {
            format!(": the call was dropped when {} failed", named(part))
        }
        (
            HarmReason::Failure(end @ (FailureReason::CallerBusy | FailureReason::NoLine)),
            Some(part),
            _,
        ) => {
            format!(": {} while {}", end.description(), was_down(part, findings))
        }
        (HarmReason::Failure(end), Some(part), _) => {
            format!(": {} because {}", end.description(), was_down(part, findings))
        }
        (HarmReason::Failure(FailureReason::CallerBusy), None, Some(full)) => {
            let what =
                if matches!(full.part, Part::Trunk(_)) { "channels of trunk" } else { "lines of" };
            format!(": all {what} {} were busy on the caller's last attempt", full.owner)
        }
        (HarmReason::Failure(end), None, _) => format!(": {}", end.description()),
    };
    format!("{what}{why}.")
}

fn outage(outage: &OutageFinding, record: &Record) -> String {
    let OutageFinding { component, downtime, delayed, delay, lacked_copy } = outage;
    let state = match downtime.state {
        PartState::Down => "down",
        PartState::Paused => "paused",
        PartState::Drained => "drained",
        PartState::Slow => "slow",
    };
    let length = round_span(downtime.seconds);
    let from = match record.start {
        // Earlier downtime is not measured.
        _ if record.warm_up > Span::ZERO
            && downtime.first_start <= record.warm_up.as_secs_f64() =>
        {
            "the end of the warm-up".to_owned()
        }
        Some(start) => words::clock(start, downtime.first_start),
        None if downtime.first_start > 0.0 => {
            format!("{} into the run", round_span(downtime.first_start))
        }
        None => "the start".to_owned(),
    };
    let when = match (downtime.count, downtime.is_ongoing) {
        (1, true) => format!("from {from} to the end"),
        (1, false) => format!("for {length} from {from}"),
        (2, _) => format!("twice, for {length} in total"),
        (count, _) => format!("{} times, for {length} in total", grouped(count)),
    };
    let mut text = words::capital(&format!("{} {when}", was(component, state)));
    let all: u64 = delayed.iter().sum();
    if all > 0 {
        let some = Direction::ALL.into_iter().zip(delayed).filter(|(_, count)| **count > 0);
        let some: Vec<_> =
            some.map(|(it, count)| format!("{} {}", grouped(*count), it.name())).collect();
        let faxes = if all == 1 { "fax" } else { "faxes" };
        let mean = span(delay / all as f64);
        let on_average = if all == 1 { "" } else { " on average" };
        text =
            format!("{text}; this delayed {} {faxes}, by {mean}{on_average}", words::list(&some));
    }
    if *lacked_copy > 0 {
        let faxes = counted(*lacked_copy, "fax", "faxes");
        text = format!("{text}. No server could store a second copy of {faxes} in time (`copies`)");
    }
    text + "."
}

/// A part in a sentence.
pub(crate) fn named(Component { part, owner, is_queue }: &Component) -> String {
    match part {
        _ if owner == part.noun() => format!("the {owner}"),
        Part::Server(_) if *is_queue => format!("the shared queue ({owner})"),
        Part::Server(_) | Part::Lan(_) | Part::Bridge(_) | Part::Trunk(_) => {
            format!("{} {owner}", part.noun())
        }
        Part::Unit(_) => format!("the fax modem of {owner}"),
        Part::Line(_) | Part::Hook(_) => format!("lines of {owner}"),
        Part::Storage(_) => format!("the disk of {owner}"),
        Part::Imaging(_) => format!("rendering on {owner}"),
        Part::Facsimile(_) => format!("remote fax machine {owner}"),
    }
}

/// "trunk sip was down".
fn was(component: &Component, state: &str) -> String {
    let is_plural = matches!(component.part, Part::Line(_) | Part::Hook(_));
    format!("{} {} {state}", named(component), if is_plural { "were" } else { "was" })
}

/// The main delay as a heading.
pub(crate) fn main_delay(findings: &RunFindings) -> String {
    let mut outages = findings.outages.iter().filter(|outage| outage.delay > 0.0);
    match (findings.main_delay(), outages.next(), outages.next()) {
        (None, ..) => "Most of the time was spent in calls".to_owned(),
        (Some(Cause::Down), Some(only), None) => {
            format!("Faxes waited because {}", was_down(&only.component, findings))
        }
        (Some(Cause::Down), ..) => "Faxes waited because of outages".to_owned(),
        (Some(Cause::Pause), ..) => "Faxes waited between retries".to_owned(),
        (Some(cause), ..) => format!("Faxes waited for {}", cause.description()),
    }
}

/// The phrase after a duration in the delay breakdown, such as "in calls".
fn spent_on(cause: Cause) -> String {
    match cause {
        Cause::Call => "in calls".to_owned(),
        Cause::Transfer => "on the LAN".to_owned(),
        Cause::Coding => "in rendering".to_owned(),
        Cause::Pause => "between retries".to_owned(),
        Cause::Down => "lost to outages".to_owned(),
        _ => format!("waiting for {}", cause.description()),
    }
}

/// Causes that are named for each direction.
const MAX_CAUSES: usize = 3;

/// Where the time of faxes went, a sentence for each direction.
pub(crate) fn times(findings: &RunFindings) -> Vec<String> {
    let sentence = |TimeBreakdown { direction, mean, causes, .. }: &TimeBreakdown| {
        let all: f64 = causes.iter().map(|(_, seconds)| seconds).sum();
        let cause = |&(cause, seconds): &(Cause, f64)| {
            format!("{} {} ({})", span(seconds), spent_on(cause), words::share(seconds / all))
        };
        // A part that takes next to no time is no cause.
        let notable = causes.iter().take(MAX_CAUSES).filter(|(_, seconds)| *seconds >= all / 100.0);
        let until = if *direction == Direction::Outgoing { "delivered" } else { "stored" };
        let causes: Vec<_> = notable.map(cause).collect();
        let which = words::capital(direction.name());
        format!(
            "{which} faxes took {} on average to be {until}: {}.",
            span(*mean),
            causes.join(", ")
        )
    };
    let disks = findings.disks_filled_by;
    let disks = disks
        .map(|cause| format!("The disks were full of faxes waiting for {}.", cause.description()));
    findings.times.iter().map(sentence).chain(disks).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn harm_comes_first_and_the_worst_before_the_milder() {
        let quiet = FaxCounts { offered: 30, delivered: 30, ..FaxCounts::default() };
        assert_eq!(result(&quiet), "All 30 faxes were delivered.");
        let duplicated = result(&FaxCounts { duplicates: 24, ..quiet });
        assert_eq!(duplicated, "24 duplicates were delivered. All 30 faxes were delivered.");
        let counts = FaxCounts {
            delivered: 20,
            unread: 4,
            in_flight: 1,
            lost: 3,
            failed: 2,
            late: 1,
            ..quiet
        };
        assert_eq!(
            result(&counts),
            "3 faxes were lost, 2 faxes failed and 1 fax was late. \
             20 of 30 faxes were delivered; 4 are stored but unread and 1 is still in progress."
        );
    }

    #[test]
    fn digits_stand_in_threes() {
        assert_eq!([0, 999, 1_000, 1_234_567].map(grouped), ["0", "999", "1,000", "1,234,567"]);
    }
}
