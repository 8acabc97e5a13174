//! Reports on outages: the `account` of one run, the `comparison` of many runs, and the `picture`.

pub(crate) mod account;
pub(crate) mod comparison;
pub(crate) mod picture;

use super::format;
use super::headline::component_name;
use crate::base::ids::Part;
use crate::base::units::{Span, Time};
use crate::base::words::{capitalise, join_with_and};
use crate::record::findings::PartState;
use crate::record::outage_account::{FailedParts, OutageAccount};
use crate::record::outage_means::Censoring;

/// Returns a phrase such as "Server main was down for 2 h from Mon 10:00". `start` is the start of the run, as an
/// offset from Monday 00:00.
fn describe(account: &OutageAccount, start: Option<Span>) -> String {
    let failed = &account.failed;
    let is_plural = failed.domain.is_none()
        && (failed.components.len() > 1
            || failed.parts().any(|part| matches!(part, Part::Line(_) | Part::Hook(_))));
    let verb = if is_plural { "were" } else { "was" };
    let seconds = account.down_at.as_secs_f64();
    let from = match start {
        Some(start) => format::time_in_run(start, seconds),
        None if account.down_at == Time::ZERO => "the start".to_owned(),
        None => format!("{} into the run", format::short_span(seconds)),
    };
    let period = match account.up_at {
        Some(up_at) => format!("for {} from {from}", duration(up_at.since(account.down_at))),
        None => format!("from {from}, without a repair"),
    };
    format!("{} {verb} {} {period}", name(failed), state(failed))
}

/// Names the parts at the start of a sentence. A failure domain keeps the user's spelling.
fn name(failed: &FailedParts) -> String {
    let parts: Vec<_> = failed.components.iter().map(component_name).collect();
    failed.domain.clone().unwrap_or_else(|| capitalise(&join_with_and(&parts)))
}

const fn state(failed: &FailedParts) -> &'static str {
    match failed.state {
        PartState::Down => "down",
        PartState::Paused => "paused",
        PartState::Drained => "drained",
        PartState::Slow => "slow",
    }
}

/// Marks a formatted `time` that some runs know only as a lower bound. Without one, says if it never came.
pub(crate) fn qualify(time: Option<String>, censoring: Censoring) -> Option<String> {
    match time {
        Some(time) if censoring.lower_bounds > 0 => Some(format!("at least {time}")),
        None if censoring.never > 0 => Some("never".to_owned()),
        time => time,
    }
}

/// Says in how many of several runs a time is not known exactly, if it is in any.
pub(crate) fn describe_censoring(censoring: Censoring) -> Option<String> {
    let mut phrases = Vec::new();
    for (count, words) in [(censoring.never, "never"), (censoring.lower_bounds, "a lower bound")] {
        if count > 0 && censoring.runs > 1 {
            phrases.push(format!("{words} in {count} of {} runs", censoring.runs));
        }
    }
    (!phrases.is_empty()).then(|| phrases.join(", "))
}

fn duration(span: Span) -> String {
    format_seconds(span.as_secs_f64())
}

fn format_seconds(seconds: f64) -> String {
    if seconds == 0.0 { "0 s".to_owned() } else { format::short_span(seconds) }
}
