//! Counts the messages that servers exchange for one takeover, in which a peer handles a fax for
//! another server, under each policy. `hardened` is allowed at most one request and one reply more
//! than the patent's protocol and one message to free each line that it does not take.
//! `reports/regenerate` writes the results into the tables of `reports/policies.md`.

use std::fmt::Write;

use crate::support::doc_figures;
use faxsim::protocol::{Message, Node};
use faxsim::scenario::{self, Overrides};
use faxsim::simulation::{self, Departure, Observer, TraceEvent};
use faxsim::units::Time;

/// The size of a control message on the wire.
const CONTROL_BYTES: u64 = 128;

/// Counts the messages that servers exchange about a job (a fax): those that carry its pages
/// (`documents`), and the others (`control`).
#[derive(Default)]
struct MessageCounter {
    documents: u64,
    control: u64,
    /// The control messages that decline an offer.
    declines: u64,
}

impl Observer for MessageCounter {
    fn see(&mut self, _: Time, event: &TraceEvent) {
        if let TraceEvent::Departure(Departure {
            from: Node::Server(_),
            to: Node::Server(_),
            message,
            ..
        }) = event
        {
            if message.job().is_none() {
                // Not counted: a status or queue message that concerns no particular job.
            } else if message.is_document() {
                self.documents += 1;
            } else {
                self.control += 1;
                self.declines += u64::from(matches!(message, Message::Void { .. }));
            }
        }
    }
}

/// Returns a scenario with one document that server 0 cannot handle. `shortage` names the resource
/// that the server lacks: `"line"` or `"disk"`.
fn scenario_text(policy: &str, peers: usize, shortage: &str) -> String {
    let mut text = format!("policy = \"{policy}\"\nlength = \"30 min\"\n[lans.lan]\n");
    for server in 0..=peers {
        write!(text, "[servers.s{server}]\nlan = \"lan\"\n").unwrap();
        if server == 0 && shortage == "disk" {
            text += "disk = \"128 KiB\"\nlow-water = \"96 KiB\"\n";
        }
    }
    text += "[clients.pc]\nlan = \"lan\"\nserver = \"s0\"\nread-after = \"3 min\"\n[facsimiles.fax]\n\
             [documents.letter]\npages = [\"itu1\", \"itu1\", \"itu1\"]\n[[traffic]]\n\
             documents = \"letter\"\nat = \"10 s\"\n";
    text += match shortage {
        "disk" => "from = \"fax\"\nto = \"pc\"\n",
        _ => "from = \"pc\"\nto = \"fax\"\n[[faults]]\npart = \"s0.line\"\nat = \"0 s\"\n",
    };
    text
}

/// Runs the scenario from [`scenario_text`], asserts that its fax is delivered, and returns the
/// message counts.
fn count_messages(policy: &str, peers: usize, shortage: &str) -> MessageCounter {
    let text = scenario_text(policy, peers, shortage);
    let loaded = scenario::parse("cost.toml", &text, &Overrides::default())
        .unwrap_or_else(|error| panic!("{error}"));
    let mut counter = MessageCounter::default();
    let finished = simulation::run(&loaded.scenario, &mut counter, &mut |_| true);
    let ledger = finished.expect("the run is not cancelled").ledger;
    // `settled` is indexed by outcome, and index 0 counts the delivered jobs.
    assert_eq!(ledger.settled[0], 1, "{policy}, {peers} peers, {shortage}: the fax is delivered");
    counter
}

/// The text columns of the published table. For each policy or selection strategy: its name, the
/// state that a server keeps between takeovers, and what happens if the peer, queue or proxy fails.
const POLICIES: [(&str, &str, &str); 15] = [
    (
        "first-offer",
        "nothing",
        "its faxes wait until it restarts, or are lost with it; under `hardened` another server takes them over",
    ),
    ("nearest", "which peers are on its LAN", "as above"),
    ("most-free", "nothing", "as above"),
    ("least-loaded", "nothing", "as above"),
    ("round-robin", "which peer took over last", "as above"),
    ("random", "nothing", "as above"),
    ("listed-order", "its list", "as above"),
    ("d-peers", "nothing", "as above"),
    ("threshold", "nothing", "as above"),
    (
        "gossip",
        "the last state of each peer",
        "as above; a failed peer is still asked, because its last state is kept",
    ),
    (
        "static-proxy",
        "its proxy",
        "its faxes wait until it restarts, or are lost with it; no more faxes go there",
    ),
    (
        "ordered-list",
        "its list",
        "later faxes go to the next server on the list; the failed server's faxes wait for it",
    ),
    (
        "ranked",
        "the last state of each peer",
        "as above; its state is forgotten when it rejects a fax",
    ),
    (
        "shared-queue",
        "its current work; the queue holds all other state",
        "nothing new is sent until the queue is up again",
    ),
    ("ideal-pool", "one dispatcher holds all state", "it never fails"),
];

mod before_release {
    use super::*;

    #[test]
    #[ignore = "compares figures in the docs"]
    fn published_hardened_takeover_costs_at_most_two_extra_messages() {
        let mut table = String::from(
            "| resource lacking | peers | `patent`: messages | bytes | `hardened`: messages | bytes |\n\
         |---|---|---|---|---|---|\n",
        );
        for (shortage, label) in [("line", "line"), ("disk", "disk space")] {
            for peers in [3, 10, 100] {
                let [patent, hardened] =
                    ["patent", "hardened"].map(|policy| count_messages(policy, peers, shortage));
                for counter in [&patent, &hardened] {
                    assert_eq!(
                        counter.documents, 1,
                        "{peers} peers, {shortage}: the document is handed over once"
                    );
                }
                let messages = |counter: &MessageCounter| counter.control + counter.documents;
                let unused_lines = if shortage == "line" { peers as u64 - 1 } else { 0 };
                assert!(hardened.declines >= unused_lines, "every unused line is freed");
                let extra = messages(&hardened) - unused_lines - messages(&patent);
                assert!(extra <= 2, "{shortage}, {peers} peers: {extra} messages more");
                writeln!(
                    table,
                    "| {label} | {peers} | {} | {} | {} | {} |",
                    messages(&patent),
                    patent.control * CONTROL_BYTES,
                    messages(&hardened),
                    hardened.control * CONTROL_BYTES,
                )
                .unwrap();
            }
        }
        doc_figures::check_section("reports/policies.md", "takeover", &table);
    }

    #[test]
    #[ignore = "runs a hundred servers under fifteen policies"]
    fn published_cost_of_a_takeover_under_each_policy() {
        let mut table = String::from(
            "| policy | 3 peers: messages | bytes | 10 peers | bytes | 100 peers | bytes | \
         state kept by a server | if the peer, queue or proxy fails |\n\
         |---|---:|---:|---:|---:|---:|---:|---|---|\n",
        );
        for (name, state, on_failure) in POLICIES {
            // A selection strategy, the rule for choosing a peer, runs under the patent's protocol.
            let is_strategy = !faxsim::internals::systems::BUILT_IN_POLICIES
                .iter()
                .any(|built_in| built_in.name == name);
            let policy = if is_strategy { format!("patent/{name}") } else { name.to_owned() };
            write!(table, "| `{policy}` |").unwrap();
            for peers in [3, 10, 100] {
                let MessageCounter { documents, control, .. } =
                    count_messages(&policy, peers, "line");
                write!(table, " {} | {} |", documents + control, control * CONTROL_BYTES).unwrap();
            }
            writeln!(table, " {state} | {on_failure} |").unwrap();
        }
        doc_figures::check_section("reports/policies.md", "cost", &table);
    }
}
