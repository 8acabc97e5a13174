//! Says in plain words what to change, from what to what, and why.

use super::{MAX_LISTED, list};
use crate::base::words::{by_count, pluralise};
use crate::record::sizing::TargetVerdict;
use crate::sizing::report::targets::TargetLabels;
use crate::sizing::results::proposal::{Change, ChangeKind, Delay, Item, Miss, NewPart};

pub(super) fn names(names: &[String]) -> String {
    list(names.to_vec(), MAX_LISTED)
}

/// Returns the instruction, as a sentence.
pub(crate) fn describe(change: &Change) -> String {
    match &change.kind {
        ChangeKind::Policy { from, to, .. } => format!("Change the policy from {from} to {to}."),
        ChangeKind::Failover => "Turn failover on, so that clients and callers move to a working server.".to_owned(),
        ChangeKind::ServiceCheck => "Let the health check test a server's modem, disk and trunks, instead of only its process.".to_owned(),
        ChangeKind::Delay { delay, from, to } => {
            let event = match delay {
                Delay::Switchover { standby } => format!("{standby} takes over"),
                Delay::Rerouting => "the network takes another path".to_owned(),
                Delay::HealthCheck { load_balancer } => format!("the load balancer {load_balancer} notices a failed server"),
                Delay::TrunkCheck { trunk } => format!("a silent failure of the trunk {trunk} is noticed"),
                Delay::ClientFailover => "clients leave a failed server".to_owned(),
            };
            format!("Cut the time until {event} from {from} to {to}.")
        }
        ChangeKind::Overflow { load_balancer } => format!("Turn overflow on in {load_balancer}, so that a rejected call tries the next server."),
        ChangeKind::T38Redundancy { trunk } => {
            let redundancy = change.keys.last().and_then(|key| key.after.as_ref()?.as_integer());
            let count = redundancy.map_or_default(|count| format!(" of {count}"));
            format!("Run {trunk} with T.38 and a redundancy{count}, against its packet loss.")
        }
        ChangeKind::LowerPriority { source } => describe_lower_priority(source),
        ChangeKind::RetryOnNextTrunk { servers } => format!("Let {} retry a failed call over the next trunk.", names(servers)),
        ChangeKind::Reserved { item, parts, count } => {
            let each = if parts.len() > 1 { " each" } else { "" };
            format!("Keep {count} of the {}s of {}{each} for incoming calls.", item.noun(), names(parts))
        }
        ChangeKind::PairedBalancer { name, lan, domains, trunks } => format!(
            "Give the load balancer {name} a redundant partner{}{}{}.",
            clause(" on", lan.as_slice()), clause(", which does not fail with", domains),
            clause(". Either must be able to carry", trunks)
        ),
        ChangeKind::SecondCopy => "Keep two copies of each fax instead of one, whenever a peer can store the second.".to_owned(),
        ChangeKind::AcceptOneCopy => "Accept faxes with one copy while no peer can store a second, instead of turning them away.".to_owned(),
        ChangeKind::ActiveStandby { server, load_balancers } => {
            format!("Run {server} as an active server instead of a standby{}.", clause(", and add it to", load_balancers))
        }
        ChangeKind::SharedNumber { load_balancers, is_new: true, servers, clients } => format!(
            "Let {} share one number (through {}, a load balancer at the carrier, which is taken to be free and never to fail), and send the calls for {} there instead of to one server.",
            names(servers), load_balancers[0], names(clients)
        ),
        ChangeKind::SharedNumber { load_balancers, servers, clients, .. } => {
            let moved = clause(&format!(", and let {} take the calls for", load_balancers[0]), clients);
            format!("Let each of {} answer the calls to {}{moved}.", names(servers), names(load_balancers))
        }
        ChangeKind::AllPeers { servers } => format!("Give {} all other servers as peers, instead of the present list.", names(servers)),
        ChangeKind::SharedTrunk { trunk, servers } => format!("Connect {} to the trunk {trunk} as well.", names(servers)),
        ChangeKind::MovedClients(moves) => {
            let moves: Vec<_> = moves.iter().map(|[client, from, to]| format!("{client} from {from} to {to}")).collect();
            format!("Move the {} {}.", by_count(moves.len(), "client", "clients"), names(&moves))
        }
        ChangeKind::Capacity { item, parts, from, to } => {
            let each = if parts.len() > 1 { " each" } else { "" };
            let verb = if to > from { "Raise" } else { "Lower" };
            format!("{verb} the {}s of {} from {from} to {to}{each}.", item.noun(), names(parts))
        }
        ChangeKind::Chosen { path, value } => format!("Set {path} to {value}."),
        ChangeKind::LargerDisks { servers, from, to } => format!("Enlarge {} from {from} to {to}.", disks_of(servers)),
        ChangeKind::NewPart(part) => describe_new_part(part, change.keys.iter().any(|key| key.path.rsplit('.').next() == Some("peers"))),
        ChangeKind::Redundant { parts, kind: "disk" } => {
            let owners: Vec<_> = parts.iter().map(|part| part.trim_end_matches(".disk").to_owned()).collect();
            format!("Make {} redundant, for example by mirroring.", disks_of(&owners))
        }
        ChangeKind::Redundant { parts, kind } => {
            let example = if *kind == "LAN" { "with stacked switches" } else { "as a cluster" };
            format!("Make {} redundant, for example {example}.", names(parts))
        }
    }
}

pub(crate) fn describe_lower_priority(sources: &str) -> String {
    format!("Give {sources} a lower priority, so that ordinary faxes go first.")
}

/// Names a change in a few words, for a table.
pub(super) fn label(change: &Change) -> String {
    let few = |parts: &[String]| list(parts.to_vec(), 2);
    match &change.kind {
        ChangeKind::Policy { to, .. } => format!("policy {to}"),
        ChangeKind::Failover => "failover".to_owned(),
        ChangeKind::ServiceCheck => "health check of the service".to_owned(),
        ChangeKind::Delay { delay, to, .. } => match delay {
            Delay::Switchover { .. } => format!("switchover in {to}"),
            Delay::Rerouting => format!("rerouting in {to}"),
            Delay::HealthCheck { .. } => format!("health check in {to}"),
            Delay::TrunkCheck { trunk } => format!("check of {trunk} in {to}"),
            Delay::ClientFailover => format!("client failover in {to}"),
        },
        ChangeKind::Overflow { load_balancer } => format!("overflow in {load_balancer}"),
        ChangeKind::T38Redundancy { trunk } => format!("T.38 redundancy on {trunk}"),
        ChangeKind::LowerPriority { source } => format!("lower priority for {source}"),
        ChangeKind::RetryOnNextTrunk { .. } => "retry over the next trunk".to_owned(),
        ChangeKind::Reserved { item, count, .. } => {
            format!("{count} {}{} kept for callers", item.noun(), by_count(*count, "", "s"))
        }
        ChangeKind::PairedBalancer { name, .. } => format!("partner for {name}"),
        ChangeKind::SecondCopy => "two copies of each fax".to_owned(),
        ChangeKind::AcceptOneCopy => "one copy if no peer is up".to_owned(),
        ChangeKind::ActiveStandby { server, .. } => format!("{server} active"),
        ChangeKind::SharedNumber { .. } => "shared number".to_owned(),
        ChangeKind::AllPeers { .. } => "all servers as peers".to_owned(),
        ChangeKind::SharedTrunk { trunk, servers } => format!("{} on {trunk}", few(servers)),
        ChangeKind::MovedClients(moves) => {
            format!("move {}", pluralise(moves.len() as u64, "client", "clients"))
        }
        ChangeKind::Capacity { item, parts, to, .. } => {
            format!("{to} {}s on {}", item.noun(), few(parts))
        }
        ChangeKind::Chosen { path, value } => format!("{path} = {value}"),
        ChangeKind::LargerDisks { servers, to, .. } => format!("disk of {to} in {}", few(servers)),
        ChangeKind::NewPart(NewPart { item, size, standby_for, lans, .. }) => match item {
            Item::Server if standby_for.is_some() => {
                format!("new standby with {}", pluralise((*size).into(), "line", "lines"))
            }
            Item::Server => {
                format!("new server with {}", pluralise((*size).into(), "line", "lines"))
            }
            Item::Trunk => format!(
                "another carrier's trunk with {}",
                pluralise((*size).into(), "channel", "channels")
            ),
            _ => format!("new bridge between {}", names(lans)),
        },
        ChangeKind::Redundant { parts, kind: "disk" } => format!("mirror {}", few(parts)),
        ChangeKind::Redundant { parts, .. } => format!("make {} redundant", few(parts)),
    }
}

fn disks_of(servers: &[String]) -> String {
    clause(by_count(servers.len(), "the disk of", "the disks of"), servers)
}

/// Returns `start` and the `parts`, or nothing if there are none.
fn clause(start: &str, parts: &[String]) -> String {
    if parts.is_empty() { String::new() } else { format!("{start} {}", names(parts)) }
}

fn describe_new_part(part: &NewPart, joins_peer_lists: bool) -> String {
    let NewPart { item, name, model, lans, connections, size, .. } = part;
    let plural = by_count(*size, "", "s");
    let details = match item {
        Item::Server => [
            format!("with {size} line{plural}, on {}", lans[0]),
            clause(", using", connections),
            clause(", answering", &part.load_balancers),
            part.standby_for.as_ref().map_or_default(|(primaries, time)| {
                format!(", as a standby that replaces {} within {time}", primaries.join(" or "))
            }),
            if joins_peer_lists { ", as a peer of all servers" } else { "" }.to_owned(),
            if part.has_clients { ", with its share of the users" } else { "" }.to_owned(),
        ]
        .concat(),
        Item::Trunk => {
            format!(
                "with {size} channel{plural}{} for the faxes of {}",
                clause(" on", lans),
                names(connections)
            )
        }
        _ => format!("between {}", names(lans)),
    };
    let numbers = clause(". Its carrier must deliver the calls for", &part.numbers);
    format!(
        "Add a {} ({name}){}{} {details}, and otherwise like {model}{}{numbers}.",
        item.noun(),
        if *item == Item::Trunk { " from another carrier" } else { "" },
        clause(" in", &part.domains),
        clause(". It must not share a failure of", &part.independent_of)
    )
}

/// Says what happens without the change, if the search got that far.
pub(crate) fn describe_reason(change: &Change) -> String {
    let mut sentences = Vec::new();
    if let Some(Miss { failure, result }) = &change.reason {
        let labels = TargetLabels::new(&result.target);
        let state = if result.verdict == TargetVerdict::No { "is missed" } else { "is in doubt" };
        let case = failure.as_ref().map_or_else(
            || "even without a failure".to_owned(),
            |name| format!("when {name} fails"),
        );
        let interval = result.mean.and_then(|mean| labels.format_interval(&result.target, &mean));
        // A verdict needs more confidence than this interval has.
        let doubt = if result.verdict == TargetVerdict::No {
            ""
        } else {
            ", too near the limit for so few runs"
        };
        let value = interval.map(|interval| format!(" (estimated at {interval}{doubt})"));
        sentences.push(format!(
            "Without this, the target of {} {state} {case}{}.",
            labels.requirement(),
            value.unwrap_or_default()
        ));
    }
    if matches!(change.kind, ChangeKind::Redundant { .. }) {
        sentences.push("No other permitted change helps enough. This is an assumption, not a failure survived.".to_owned());
    }
    sentences.extend(describe_condition(change).map(str::to_owned));
    sentences.join(" ")
}

/// Names what a change relies on, or risks.
pub(in crate::sizing::report) fn describe_condition(change: &Change) -> Option<&'static str> {
    Some(match change.kind {
        ChangeKind::Failover => {
            "For callers, a load balancer or your carrier must forward the calls."
        }
        ChangeKind::PairedBalancer { .. } => "The partner is assumed to take over at once.",
        ChangeKind::SecondCopy | ChangeKind::AcceptOneCopy => {
            "A fax that is accepted with one copy is lost if the disk that holds it fails."
        }
        ChangeKind::Policy { has_queue: true, .. } => {
            "This policy needs a central queue, which the cost leaves out. It fails with its LAN: that of the first server, unless `[queues.NAME]` has another `lan`."
        }
        _ => return None,
    })
}
