//! What a takeover costs in messages between servers, under `seed` and under `hardened`: at most one
//! request and one reply more; and under every other rule. The tables in
//! `reports/policies.md` are what is measured here; `reports/regenerate` writes them.

use std::fmt::Write;

use super::pages;
use faxsim::protocol::Node;
use faxsim::scenario::{self, Overrides};
use faxsim::simulation::{self, Departure, Observer, TraceEvent};
use faxsim::systems;
use faxsim::units::Time;

/// A short message on the wire, in octets.
const CONTROL: u64 = 128;

/// Counts messages between servers, of documents and others.
#[derive(Default)]
struct Count {
    documents: u64,
    control: u64,
}

impl Observer for Count {
    fn see(&mut self, _: Time, happening: &TraceEvent) {
        if let TraceEvent::Departure(Departure {
            from: Node::Server(_),
            to: Node::Server(_),
            message,
            ..
        }) = happening
        {
            if message.job().is_none() {
                // Of states and queues, not of this document.
            } else if message.is_document() {
                self.documents += 1;
            } else {
                self.control += 1;
            }
        }
    }
}

/// A document that server 0 can't send, or can't keep, with so many peers.
fn scenario(rules: &str, peers: usize, trouble: &str) -> String {
    let mut text = format!("rules = \"{rules}\"\nlength = \"30 min\"\n[lans.lan]\n");
    for server in 0..=peers {
        write!(text, "[servers.s{server}]\nlan = \"lan\"\n").unwrap();
        if server == 0 && trouble == "storage" {
            text += "storage = \"128 KiB\"\nlow-water = \"96 KiB\"\n";
        }
    }
    text += "[terminals.pc]\nlan = \"lan\"\nserver = \"s0\"\nread-after = \"3 min\"\n[facsimiles.fax]\n\
             [documents.letter]\npages = [\"itu1\", \"itu1\", \"itu1\"]\n[[traffic]]\n\
             documents = \"letter\"\nat = \"10 s\"\n";
    text += match trouble {
        "storage" => "from = \"fax\"\nto = \"pc\"\n",
        _ => "from = \"pc\"\nto = \"fax\"\n[[faults]]\npart = \"s0.line\"\nat = \"0 s\"\n",
    };
    text
}

fn count(rules: &str, peers: usize, trouble: &str) -> Count {
    let text = scenario(rules, peers, trouble);
    let loaded = scenario::parse("cost.toml", &text, &Overrides::default())
        .unwrap_or_else(|problem| panic!("{problem}"));
    let mut count = Count::default();
    let finished = simulation::run(&loaded.scenario, &mut count, &mut |_| true);
    let ledger = finished.expect("nobody stops it").ledger;
    assert_eq!(ledger.settled[0], 1, "{rules}, {peers} peers, {trouble}: it is delivered");
    count
}

#[test]
#[ignore = "compares figures in the docs"]
fn published_takeover_costs_two_messages_more_than_in_the_patent() {
    let mut table = String::from(
        "| resource lacking | peers | `patent`: messages | bytes | `hardened`: messages | bytes |\n\
         |---|---|---|---|---|---|\n",
    );
    for (trouble, name) in [("line", "line"), ("storage", "disk space")] {
        for peers in [3, 10, 100] {
            let [seed, hardened] = ["seed", "hardened"].map(|rules| count(rules, peers, trouble));
            for count in [&seed, &hardened] {
                assert_eq!(count.documents, 1, "{peers} peers, {trouble}: by a takeover");
            }
            let messages = |count: &Count| count.control + count.documents;
            let more = messages(&hardened) - messages(&seed);
            assert!(more <= 2, "{trouble}, {peers} peers: {more} messages more");
            writeln!(
                table,
                "| {name} | {peers} | {} | {} | {} | {} |",
                messages(&seed),
                seed.control * CONTROL,
                messages(&hardened),
                hardened.control * CONTROL,
            )
            .unwrap();
        }
    }
    pages::check("reports/policies.md", "takeover", &table);
}

/// Rules, what a server remembers for them between takeovers, and what happens when the part fails
/// that others count on.
const RULES: [(&str, &str, &str); 15] = [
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

#[test]
#[ignore = "runs a hundred servers under fifteen policies"]
fn published_cost_of_a_takeover_under_each_policy() {
    let mut table = String::from(
        "| policy | 3 peers: messages | bytes | 10 peers | bytes | 100 peers | bytes | \
         state kept by a server | if the peer, queue or proxy fails |\n\
         |---|---:|---:|---:|---:|---:|---:|---|---|\n",
    );
    for (name, state, fails) in RULES {
        let asks = !systems::BUILT_IN_POLICIES.iter().any(|system| system.name == name);
        let rules = if asks { format!("seed/{name}") } else { name.to_owned() };
        write!(table, "| `{}` |", rules.replace("seed/", "patent/")).unwrap();
        for peers in [3, 10, 100] {
            let Count { documents, control } = count(&rules, peers, "line");
            write!(table, " {} | {} |", documents + control, control * CONTROL).unwrap();
        }
        writeln!(table, " {state} | {fails} |").unwrap();
    }
    pages::check("reports/policies.md", "cost", &table);
}
