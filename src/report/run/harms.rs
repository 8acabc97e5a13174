//! The harmed faxes that a run saw. Only `reruns` speaks of causes.

use std::cmp::Reverse;

use crate::base::ids::Part;
use crate::base::ordering::StableSort as _;
use crate::base::units::Time;
use crate::base::words::{format_thousands, join_truncated};
use crate::record::Record;
use crate::record::causes::{Cause, FailureReason};
use crate::record::events::Direction;
use crate::record::findings::{Component, Harm, HarmKind, HarmReason, RunFindings};
use crate::record::window::Window;
use crate::report::format::{self, short_span};
use crate::report::headline::{component_name, delay_phrase, describe_outage_state};
use crate::report::model::{Cell, Number, Table};

/// The most sources or servers that a cell names.
const MAX_NAMES: usize = 3;

/// Returns a row for each group of harmed faxes, the largest first, or `None` if there are none.
pub(super) fn table(record: &Record) -> Option<Table> {
    let headings = ["harm", "faxes", "observed reason", "sources", "submitted to", "when"];
    let mut table = Table { text_columns: vec![2, 3, 4, 5], ..Table::new(headings) };
    for harm in groups(&record.findings) {
        // A caller may have tried several servers.
        let servers = if harm.direction == Direction::Incoming {
            Vec::new()
        } else {
            harm.servers.iter().cloned().collect()
        };
        let texts = [
            reason(&harm, &record.findings),
            describe_sources(&harm),
            join_truncated(servers, MAX_NAMES),
            harm.window.map_or_default(|window| describe_window(window, record)),
        ];
        table.push(
            [label(&harm).into(), harm.count.into()].into_iter().chain(texts.map(Cell::from)),
        );
    }
    (table.row_count() > 0).then_some(table)
}

/// Returns a few words on the largest group of harmed faxes, in which undelivered ones come before late ones.
pub(super) fn main_reason(findings: &RunFindings) -> Option<String> {
    let harm = groups(findings).into_iter().min_by_key(|harm| harm.kind == HarmKind::Late)?;
    Some(match harm.reason {
        HarmReason::Delay(_) => delay_phrase(main_delay(&harm).0),
        // The keys that the reason depends on are in the table of all harms.
        HarmReason::Failure(failure) => failure.description().split(" (").next()?.to_owned(),
        HarmReason::Protocol => format!("{} {}", harm.kind.name(), reason(&harm, findings)),
    })
}

/// Returns a sentence on the largest group of harmed faxes.
pub(in crate::report) fn describe_largest(findings: &RunFindings) -> Option<String> {
    Some(format!("Observed: {}.", reason(groups(findings).first()?, findings)))
}

fn groups(findings: &RunFindings) -> Vec<Harm> {
    let mut harms = findings.harms.clone();
    for harm in &mut harms {
        if harm.kind == HarmKind::Rejected {
            // The reason tells rejected faxes from failed ones.
            harm.kind = HarmKind::Failed;
        }
        if harm.kind == HarmKind::Late {
            // All late faxes of a direction form one group, whatever their longest wait.
            harm.reason = HarmReason::Delay(Cause::Call);
        }
        if direct_failure(harm, findings).is_none() {
            harm.failed_component = None;
        }
    }
    let mut groups = Harm::merged(harms);
    groups.stable_sort_by_key(|harm| Reverse(harm.count));
    groups
}

fn label(harm: &Harm) -> String {
    let state = if harm.kind == HarmKind::Failed { "undelivered" } else { harm.kind.name() };
    format!("{}, {state}", harm.direction.name())
}

fn reason(harm: &Harm, findings: &RunFindings) -> String {
    direct_failure(harm, findings).unwrap_or_else(|| {
        match (harm.reason, &harm.saturated_component) {
            (HarmReason::Protocol, _) => "by the protocol".to_owned(),
            (HarmReason::Delay(_), _) => describe_time(harm),
            (HarmReason::Failure(failure @ FailureReason::Expired), _) => {
                format!("{}; {}", failure.description(), describe_time(harm))
            }
            (HarmReason::Failure(FailureReason::CallerBusy), Some(full)) => {
                let resource = if matches!(full.part, Part::Trunk(_)) {
                    "channel of trunk"
                } else {
                    "line of"
                };
                format!("no {resource} {} was free for the caller's last attempt", full.owner)
            }
            (HarmReason::Failure(FailureReason::CallerNotStored), _)
                if findings.outages.iter().any(|outage| outage.lacked_second_copy > 0) =>
            {
                "the server could not store the pages, or their second copy".to_owned()
            }
            (HarmReason::Failure(failure), _) => failure.description().to_owned(),
        }
    })
}

/// Returns the reason for `harm`, if its failed component itself ended or held these faxes.
fn direct_failure(harm: &Harm, findings: &RunFindings) -> Option<String> {
    let component = harm.failed_component.as_ref()?;
    let name = component_name(component);
    let state = describe_outage_state(component, findings);
    let text = match harm.reason {
        HarmReason::Protocol => format!("after the failure of {name}"),
        HarmReason::Delay(_) => return None,
        HarmReason::Failure(failure) => match failure {
            FailureReason::ServerDown => format!("stuck on {name}, which stayed down"),
            FailureReason::DiskFailed if matches!(component.part, Part::Disk(_)) => {
                format!("{name} failed")
            }
            FailureReason::CallerNotStored if matches!(component.part, Part::Disk(_)) => {
                format!("the server could not store the pages while {state}")
            }
            FailureReason::CallerBroken => format!("the call was dropped when {name} failed"),
            FailureReason::TrunkErrors => format!("errors on {name} dropped the calls"),
            FailureReason::CallTooLong => {
                format!("{name} cut the calls at its time limit (`max-call-time`)")
            }
            FailureReason::Shortened => format!(
                "{name} crashed in the call, and then stopped before the last page (`after-crash`)"
            ),
            _ => return None,
        },
    };
    Some(match failed_domain(component, findings) {
        Some(domain) => format!("{text}, in the outage of {domain}"),
        None => text,
    })
}

/// Returns the longest wait of the faxes, and its fraction of their time.
fn main_delay(harm: &Harm) -> (Cause, f64) {
    let times = Cause::ALL.iter().copied().zip(harm.seconds);
    let (cause, seconds) =
        times.max_by(|first, second| first.1.total_cmp(&second.1)).expect("there are causes");
    (cause, seconds / harm.seconds.iter().sum::<f64>().max(f64::MIN_POSITIVE))
}

fn describe_time(harm: &Harm) -> String {
    let (cause, share) = main_delay(harm);
    format!("{} of the time {}", Number::fraction(share), delay_phrase(cause))
}

fn describe_sources(harm: &Harm) -> String {
    let mut sources = Vec::from_iter(&harm.sources);
    sources.stable_sort_by_key(|(_, count)| Reverse(**count));
    if let [(only, _)] = sources[..] {
        return only.clone();
    }
    let counts =
        sources.iter().map(|(source, count)| format!("{} of {source}", format_thousands(**count)));
    join_truncated(counts.collect(), MAX_NAMES)
}

fn describe_window(Window { from, until }: Window, record: &Record) -> String {
    let mut times = vec![describe_instant(from, record), describe_instant(until, record)];
    times.dedup();
    times.join(" to ")
}

fn describe_instant(at: Time, record: &Record) -> String {
    let minute = libm::floor(at.as_secs_f64() / 60.0) * 60.0;
    match record.start {
        Some(start) => format::time_in_run(start, minute),
        None if minute == 0.0 => "0 min".to_owned(),
        None => short_span(minute),
    }
}

/// Returns the failure domain with which `component` went down. Its own failure may have been
/// harmless.
pub(super) fn failed_domain<'f>(
    component: &Component,
    findings: &'f RunFindings,
) -> Option<&'f str> {
    let mut domains = findings.failed_domains.iter();
    domains.find(|(part, _)| *part == component.part).map(|(_, name)| name.as_str())
}
