//! Words the parts and the delays of a run, and the headline above its messages.

use super::{run, takeovers};
use crate::base::ids::Part;
use crate::record::Results;
use crate::record::causes::Cause;
use crate::record::findings::{Component, PartState, RunFindings};
use crate::scenario::Scenario;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Headline {
    pub(crate) result: String,
    /// May be empty.
    pub(crate) cause: String,
}

/// Returns the headline for the messages of a run. Unless faxes were harmed, it is about the takeovers.
pub(crate) fn for_messages(results: &Results, scenario: &Scenario) -> Headline {
    let verdict = run::verdict(results);
    let findings = &results.record.findings;
    let takeovers = takeovers::summarise(results);
    if !findings.harms.is_empty() || findings.faxes.delivered != findings.faxes.offered {
        let sentences: Vec<_> =
            run::describe_largest(findings).into_iter().chain(takeovers).collect();
        return Headline { result: verdict, cause: sentences.join(" ") };
    }
    match (takeovers::describe_only_kind(results, scenario), takeovers) {
        (Some([route, triggers]), _) => {
            Headline { result: route, cause: format!("{triggers} {verdict}") }
        }
        (None, Some(summary)) => Headline { result: summary, cause: verdict },
        (None, None) => Headline { result: verdict, cause: String::new() },
    }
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
                describe_outage_state(&only.component, findings)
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
