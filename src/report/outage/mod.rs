//! Reports on outages: the `account` of one run, the `comparison` of many runs, and the `picture`.

pub(crate) mod account;
pub(crate) mod comparison;
pub(crate) mod picture;

use super::format;
use super::headline::component_name;
use crate::base::ids::Part;
use crate::base::units::{Span, Time};
use crate::base::words::capitalise;
use crate::record::findings::PartState;
use crate::record::outage_account::OutageAccount;

/// Returns a phrase such as "Server main was down for 2 h from Mon 10:00". `start` is the start of the run, as an
/// offset from Monday 00:00.
fn describe(account: &OutageAccount, start: Option<Span>) -> String {
    let verb = if matches!(account.component.part, Part::Line(_) | Part::Hook(_)) {
        "were"
    } else {
        "was"
    };
    let state = match account.state {
        PartState::Down => "down",
        PartState::Paused => "paused",
        PartState::Drained => "drained",
        PartState::Slow => "slow",
    };
    let seconds = account.down_at.as_secs_f64();
    let from = match start {
        Some(start) => format::time_in_run(start, seconds),
        None if account.down_at == Time::ZERO => "the start".to_owned(),
        None => format!("{} into the run", format::short_span(seconds)),
    };
    let period = match account.up_at {
        Some(up_at) => format!("for {} from {from}", duration(up_at.since(account.down_at))),
        None => format!("from {from} to the end"),
    };
    capitalise(&format!("{} {verb} {state} {period}", component_name(&account.component)))
}

fn duration(span: Span) -> String {
    format_seconds(span.as_secs_f64())
}

fn format_seconds(seconds: f64) -> String {
    if seconds == 0.0 { "0 s".to_owned() } else { format::short_span(seconds) }
}
