//! Model-checks two versions of a small protocol, in which a fax that finds no idle line overflows
//! to a peer. The first version has a bug, for which the example prints the shortest trace that
//! loses a fax. The second version passes.
//!
//! ```text
//! cargo run --example check-protocol
//! ```
//!
//! `own-protocol.rs` shows how to add a protocol to the `faxsim` commands instead.

use std::num::NonZeroUsize;

use faxsim::ids::ServerId;
use faxsim::protocol::{ClusterLayout, FaxSpooler, Input, NodeView, Outbox, Protocol, ServerSetup};
use faxsim::systems::Entry;
use faxsim::verify::check::{Limits, Reductions, System, check};
use serde::{Deserialize, Serialize};
use serde_json::json;

#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields, rename_all = "kebab-case")]
struct Settings {
    /// Enables the bug: a server deletes its copy of a fax even if the handover was interrupted.
    ignore_transfer_errors: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Server {
    peer: Option<ServerId>,
    spooler: FaxSpooler,
}

impl Protocol for Server {
    type Settings = Settings;

    fn nodes(_: &Settings, layout: &ClusterLayout<'_>) -> Vec<Self> {
        let server = |setup: &ServerSetup| Self {
            peer: setup.peers.first().copied(),
            spooler: FaxSpooler::new(setup.retries),
        };
        layout.servers.iter().map(server).collect()
    }

    fn step(&mut self, settings: &Settings, input: Input, out: &mut impl Outbox) {
        // A handover moves a fax to the peer. When its transfer ends, the server either deletes its
        // copy (`let_go`) or keeps the fax (`take_back`). The spooler handles every other input,
        // and its `step` returns a fax that found no idle line.
        if let Input::TransferEnded { job, whole: is_complete, .. } = input {
            if is_complete || settings.ignore_transfer_errors {
                self.spooler.let_go(job, out);
            } else {
                self.spooler.take_back(job, out);
            }
        } else if let Some(blocked_job) = self.spooler.step(input, out)
            && let Some(peer) = self.peer
            // Never pass on a fax that came from the peer, or it could bounce back and forth.
            && self.spooler.delegator(blocked_job).is_none()
        {
            self.spooler.hand_over(blocked_job, peer, out);
        }
    }

    fn view(&self) -> NodeView {
        self.spooler.view()
    }
}

fn main() {
    let entry = Entry::new::<Server>("overflow", "a fax that finds no idle line goes to a peer");
    for has_bug in [true, false] {
        let settings = json!({ "ignore-transfer-errors": has_bug });
        let system = System {
            // The model checker has no clock, so `timeless` makes all durations equal.
            policy: entry.policy(&settings).expect("the settings are valid").timeless(),
            servers: 2,
            faxes: 1,
            services: false, // no deferred or internal faxes
            room: 2,         // disk capacity in pages
            // At most one failure of a server or component, and one lost, delayed or duplicated
            // message, broken transfer or failed call.
            faults: 1,
            losses: 1,
            reductions: Reductions::ALL,
        };
        let limits = Limits { states: 1_000_000, threads: NonZeroUsize::MIN };
        // The closure receives progress reports; returning `false` would stop the search.
        let report = check(&system, &limits, |_| true);

        println!("{settings}: searched {} states", report.states);
        // `broken` holds the shortest counterexample for each violated invariant.
        match report.broken.first() {
            Some(counterexample) => println!("{counterexample}\n"),
            None if report.is_exhausted => println!("No invariant is violated."),
            None => println!("Inconclusive: the search reached its state limit."),
        }
    }
}
