//! Words why more lines or channels do not meet a target, and what may.

use crate::base::ids::Part;
use crate::base::words::capitalise;
use crate::report::headline::component_name;
use crate::sizing::report::failover::set_options;
use crate::sizing::results::plan::{Bottleneck, Limit, Plan};

/// Returns the different bottlenecks of all rows, the main one first.
fn all(plan: &Plan) -> Vec<&Bottleneck> {
    let mut bottlenecks = Vec::new();
    for bottleneck in plan.required_rows().flat_map(|row| &row.bottlenecks) {
        if !bottlenecks.contains(&bottleneck) {
            bottlenecks.push(bottleneck);
        }
    }
    bottlenecks
}

pub(super) fn main(plan: &Plan) -> Option<String> {
    all(plan).first().map(|bottleneck| describe(bottleneck))
}

/// Returns sentences on the further causes, and on the change for each.
pub(super) fn advice(plan: &Plan) -> Vec<String> {
    let mut sentences = Vec::new();
    for (index, bottleneck) in all(plan).into_iter().enumerate() {
        if index > 0 {
            sentences.push(format!("Also, {}.", describe(bottleneck)));
        }
        if let Some(change) = &bottleneck.change {
            let limit = if change.is_permitted {
                ""
            } else {
                ", which a proposal uses only if `[design]` permits it"
            };
            sentences.push(capitalise(&format!(
                "try {} (`{}`{limit}).",
                change.description,
                set_options(&change.set)
            )));
        }
    }
    sentences
}

fn describe(Bottleneck { limit, part: component, .. }: &Bottleneck) -> String {
    let part = component.as_ref().map_or_else(|| "the site".to_owned(), component_name);
    let is_lan = component.as_ref().is_some_and(|component| matches!(component.part, Part::Lan(_)));
    match limit {
        Limit::SinglePoint => format!("{part} is a single point of failure"),
        Limit::Outage if is_lan => format!("clients are cut off while {part} is down"),
        Limit::Outage => format!("nothing makes up for the outage of {part}"),
        Limit::QueueCutOff => {
            format!("the shared queue is cut off while {part} is down, so it needs another `lan`")
        }
        Limit::SlowTakeover => format!("it takes too long to replace {part}"),
        Limit::NoOverflow => format!("calls that cannot get through {part} go nowhere else"),
        Limit::NoFailover => "calls and faxes still go to the failed server".to_owned(),
        Limit::NoServiceCheck => format!("faxes still go to the same server while {part} is down"),
        Limit::NumberWithoutTrunk => {
            "callers dial a number that is not among the `numbers` of any trunk".to_owned()
        }
        Limit::Lines => format!("the lines of {part} are the bottleneck"),
        Limit::Channels => format!("the channels of {part} are the bottleneck"),
        Limit::Disk => format!("{part} has too little space (`disk`)"),
        Limit::SecondCopy => {
            "faxes wait for a server that can keep their second copy (`copies`)".to_owned()
        }
        Limit::SingleCopy => "faxes exist only on the failed server".to_owned(),
        Limit::TrunkErrors => format!("noise or packet loss on {part} drops calls"),
        Limit::CallDuration => format!("{part} cuts calls at its time limit (`max-call-time`)"),
        Limit::CallRate => format!("the limit on new calls of {part} is the bottleneck"),
        Limit::Destinations => "destinations are busy, do not answer or drop the call".to_owned(),
        Limit::Delay(cause) => format!("the main delay comes from {}", cause.description()),
    }
}
