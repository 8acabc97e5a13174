//! Describes the harmed faxes that a run saw. Only `reruns` speaks of causes.

use std::cmp::Reverse;

use super::format::{self, short_span};
use super::headline::{component_name, delay_phrase};
use crate::base::ids::Part;
use crate::base::ordering::StableSort as _;
use crate::base::units::Time;
use crate::base::words::{by_count, format_thousands, join_truncated, pluralise};
use crate::record::causes::{Cause, FailureReason};
use crate::record::events::Direction;
use crate::record::findings::{Component, Harm, HarmKind, HarmReason, PartState, RunFindings};
use crate::record::window::Window;
use crate::record::{Record, Results};

/// The most sources or servers that a sentence names.
const MAX_NAMES: usize = 3;

/// Returns one sentence for each group of harmed faxes, the largest first.
pub(super) fn harms(Results { record }: &Results) -> Vec<String> {
    let mut harms = record.findings.harms.clone();
    for harm in &mut harms {
        if harm.kind == HarmKind::Rejected {
            // The reason tells rejected faxes from failed ones.
            harm.kind = HarmKind::Failed;
        }
        if harm.kind == HarmKind::Late {
            // All late faxes of a direction form one group, whatever their longest wait.
            harm.reason = HarmReason::Delay(Cause::Call);
        }
        if direct_failure(harm, &record.findings).is_none() {
            harm.failed_component = None;
        }
    }
    let mut groups = Harm::merged(harms);
    groups.stable_sort_by_key(|harm| Reverse(harm.count));
    groups.iter().map(|harm| describe_harm(harm, record, &record.findings)).collect()
}

fn describe_harm(harm: &Harm, record: &Record, findings: &RunFindings) -> String {
    let (count, direction) = (harm.count, harm.direction.name());
    let faxes =
        pluralise(count, &format!("{direction} fax was"), &format!("{direction} faxes were"));
    let statement = match harm.kind {
        HarmKind::Lost => format!("{faxes} lost"),
        HarmKind::Failed | HarmKind::Rejected => format!("{faxes} undelivered"),
        HarmKind::Late => format!("{faxes} late"),
        HarmKind::Duplicated => {
            let verb = by_count(count, "was", "were");
            format!(
                "{} of {direction} faxes {verb} delivered",
                pluralise(count, "duplicate", "duplicates")
            )
        }
    };
    let reason = direct_failure(harm, findings).unwrap_or_else(|| {
        match (harm.reason, &harm.saturated_component) {
            (HarmReason::Protocol, _) => String::new(),
            (HarmReason::Delay(_), _) => format!(": {}", describe_time(harm)),
            (HarmReason::Failure(failure @ FailureReason::Expired), _) => {
                format!(": {}, and {}", failure.description(), describe_time(harm))
            }
            (HarmReason::Failure(FailureReason::CallerBusy), Some(full)) => {
                let resource = if matches!(full.part, Part::Trunk(_)) {
                    "channel of trunk"
                } else {
                    "line of"
                };
                format!(": no {resource} {} was free for the caller's last attempt", full.owner)
            }
            (HarmReason::Failure(FailureReason::CallerNotStored), _)
                if findings.outages.iter().any(|outage| outage.lacked_second_copy > 0) =>
            {
                ": the server could not store the pages, or their second copy".to_owned()
            }
            (HarmReason::Failure(failure), _) => format!(": {}", failure.description()),
        }
    });
    format!("{statement}{reason}{}.", describe_origin(harm, record))
}

/// Returns the end of a sentence on `harm`, if its failed component itself ended or held these faxes.
fn direct_failure(harm: &Harm, findings: &RunFindings) -> Option<String> {
    let component = harm.failed_component.as_ref()?;
    let (name, state) = (component_name(component), describe_outage_state(component, findings));
    let text = match harm.reason {
        HarmReason::Protocol => format!(" after the failure of {name}"),
        HarmReason::Delay(_) => return None,
        HarmReason::Failure(failure) => match failure {
            FailureReason::ServerDown => format!(": stuck on {name}, which stayed down"),
            FailureReason::DiskFailed if matches!(component.part, Part::Disk(_)) => {
                format!(": {name} failed")
            }
            FailureReason::CallerNotStored if matches!(component.part, Part::Disk(_)) => {
                format!(": the server could not store the pages while {state}")
            }
            FailureReason::CallerBroken => format!(": the call was dropped when {name} failed"),
            FailureReason::TrunkErrors => format!(": errors on {name} dropped the calls"),
            FailureReason::CallTooLong => {
                format!(": {name} cut the calls at its time limit (`max-call-time`)")
            }
            FailureReason::Shortened => format!(
                ": {name} crashed in the call, and then stopped before the last page (`after-crash`)"
            ),
            _ => return None,
        },
    };
    Some(match failed_domain(component, findings) {
        Some(domain) => format!("{text}, in the outage of {domain}"),
        None => text,
    })
}

/// Names the longest wait of the faxes, and the next if it took a tenth of their time.
fn describe_time(harm: &Harm) -> String {
    let mut times: Vec<_> = Cause::ALL.iter().copied().zip(harm.seconds).collect();
    times.stable_sort_by(|a, b| b.1.total_cmp(&a.1));
    let total = harm.seconds.iter().sum::<f64>().max(f64::MIN_POSITIVE);
    let [first, second] = [times[0], times[1]].map(|(_, seconds)| 100.0 * seconds / total);
    let text = format!("{first:.0} % of the time was spent {}", delay_phrase(times[0].0));
    if second < 10.0 {
        text
    } else {
        format!("{text} and {second:.0} % {}", delay_phrase(times[1].0))
    }
}

/// Returns the sources, servers and times of the faxes, in brackets.
fn describe_origin(harm: &Harm, record: &Record) -> String {
    let Some(Window { from, until }) = harm.window else { return String::new() };
    let (mut sources, mut facts) = (Vec::from_iter(&harm.sources), Vec::new());
    sources.stable_sort_by_key(|(_, count)| Reverse(**count));
    match sources[..] {
        _ if record.traffic.len() == 1 => {}
        [(only, _)] => facts.push(format!("source {only}")),
        _ => {
            let counts = sources
                .iter()
                .map(|(source, count)| format!("{} of {source}", format_thousands(**count)));
            facts.push(join_truncated(counts.collect(), MAX_NAMES));
        }
    }
    // A caller may have tried several servers.
    if harm.direction != Direction::Incoming
        && harm.servers.len() < record.servers.iter().filter(|server| server.lines > 0).count()
    {
        facts.push(format!(
            "submitted to {}",
            join_truncated(harm.servers.iter().cloned().collect(), MAX_NAMES)
        ));
    }
    let mut times = vec![describe_instant(from, record), describe_instant(until, record)];
    times.dedup();
    facts.push(times.join(" to ") + if record.start.is_some() { "" } else { " into the run" });
    format!(" ({})", facts.join("; "))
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

/// Returns a phrase such as "server s1 was down". A component was "paused" or "drained" only if
/// that holds for all its outages.
pub(super) fn describe_outage_state(component: &Component, findings: &RunFindings) -> String {
    let outage = findings.outages.iter().find(|outage| outage.component == *component);
    let state = match outage.map(|outage| outage.downtime.state) {
        Some(PartState::Paused) => "paused",
        Some(PartState::Drained) => "drained",
        _ => "down",
    };
    describe_state(component, state)
}

/// Returns a phrase such as "trunk sip was down".
fn describe_state(component: &Component, state: &str) -> String {
    let is_plural = matches!(component.part, Part::Line(_) | Part::Hook(_));
    format!("{} {} {state}", component_name(component), if is_plural { "were" } else { "was" })
}
