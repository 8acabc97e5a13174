//! Tests that the search reduces the states of a protocol with custom messages and timers, and that
//! it checks the protocol's own invariants.

use std::collections::BTreeSet;
use std::num::NonZeroUsize;

use serde::{Deserialize, Serialize};
use serde_json::json;

use super::{Limits, Reductions, Report, System, check};
use crate::base::ids::{JobId, ServerId};
use crate::base::units::Span;
use crate::node::systems::Entry;
use crate::protocol::{
    Assumptions, ClusterLayout, CustomValue, Decoded, FaxSpooler, HandoverId, Input, Invariant,
    Node, NodeView, Outbox, Output, Protocol, Timer,
};
use crate::tests::size::quick_or_full;
use crate::verify::log::{ActionLine, LogStart};
use crate::verify::replay::replay;

/// A server that gets a client's fax polls its peers. Each vote names the voter, and the server
/// starts a new round if a vote is missing.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Poller {
    id: ServerId,
    peers: Vec<ServerId>,
    round: HandoverId,
    voters: BTreeSet<ServerId>,
    /// The number of votes counted in this round.
    count: usize,
    spooler: FaxSpooler,
}

#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default)]
struct Settings {
    /// The bug: a duplicated vote is counted again.
    counts_duplicates: bool,
    /// Whether a server polls again and again, so that its round numbers never repeat.
    polls_for_ever: bool,
}

#[derive(Debug, Serialize, Deserialize)]
enum Poll {
    Ask(HandoverId),
    /// The note has the characters that mean something in an action log.
    Vote {
        round: HandoverId,
        voter: ServerId,
        note: String,
    },
    Timeout(HandoverId),
}

impl CustomValue for Poll {
    fn servers_mut(&mut self, visit: &mut dyn FnMut(&mut ServerId)) {
        if let Self::Vote { voter, .. } = self {
            visit(voter);
        }
    }

    fn rounds_mut(
        &mut self,
        sender: ServerId,
        receiver: ServerId,
        visit: &mut dyn FnMut(ServerId, &mut HandoverId),
    ) {
        match self {
            Self::Ask(round) | Self::Timeout(round) => visit(sender, round),
            Self::Vote { round, .. } => visit(receiver, round),
        }
    }
}

impl Poller {
    fn poll(&mut self, out: &mut impl Outbox) {
        out.put(Output::Disarm(Timer::custom(None, &Poll::Timeout(self.round))));
        (self.round, self.count) = (self.round + 1, 0);
        self.voters.clear();
        for &peer in &self.peers {
            out.put(Output::send_custom(peer, None, &Poll::Ask(self.round)));
        }
        out.put(Output::arm_custom(None, &Poll::Timeout(self.round), Span::from_secs(1)));
    }
}

impl Protocol for Poller {
    type Settings = Settings;

    fn nodes(_: &Settings, layout: &ClusterLayout<'_>) -> Vec<Self> {
        let servers = layout.servers.iter().map(|setup| Self {
            id: setup.id,
            peers: setup.peers.clone(),
            round: 0,
            voters: BTreeSet::new(),
            count: 0,
            spooler: FaxSpooler::new(setup.retries),
        });
        servers.collect()
    }

    fn step(&mut self, settings: &Settings, input: Input, out: &mut impl Outbox) {
        match input.decode() {
            Decoded::Message { from, value: Poll::Ask(round), .. } => {
                let note = "# (1 of 2) (by chance".to_owned();
                out.put(Output::send_custom(
                    from,
                    // The job is only a label, and need not exist.
                    Some(JobId(9)),
                    &Poll::Vote { round, voter: self.id, note },
                ));
            }
            Decoded::Message { value: Poll::Vote { round, voter, .. }, .. }
                if round == self.round =>
            {
                self.count += usize::from(self.voters.insert(voter) || settings.counts_duplicates);
            }
            Decoded::Timer { value: Poll::Timeout(round), .. } if round == self.round => {
                if settings.polls_for_ever || self.count < self.peers.len() {
                    self.poll(out);
                }
            }
            Decoded::Other(Input::Received { from: Node::Client(_), message })
                if message.is_document() =>
            {
                self.spooler.step(input, out);
                self.poll(out);
            }
            _ => _ = self.spooler.step(input, out),
        }
    }

    fn view(&self) -> NodeView {
        self.spooler.view()
    }

    fn assumptions(_: &Settings) -> Assumptions {
        Assumptions { names_matter: false, ..Assumptions::DEFAULT }
    }

    fn invariants(_: &Settings) -> Vec<Invariant<Self>> {
        vec![Invariant::<Self>::new("each peer votes once", |nodes| {
            let is_valid = |it: &Self| it.count == it.voters.len() && !it.voters.contains(&it.id);
            match nodes.iter().find(|state| !is_valid(state.node)) {
                Some(state) => {
                    Err(format!("s{} has counted {} votes", state.id.0, state.node.count))
                }
                None => Ok(()),
            }
        })]
    }

    fn renumbers(&self) -> bool {
        true
    }

    fn rounds_mut(&mut self, own_id: ServerId, visit: &mut impl FnMut(ServerId, &mut HandoverId)) {
        visit(own_id, &mut self.round);
    }

    fn take_place_of(&mut self, other: &Self, rename: &impl Fn(ServerId) -> ServerId) {
        (self.id, self.peers) = (other.id, other.peers.clone());
        self.voters = self.voters.iter().map(|&voter| rename(voter)).collect();
    }
}

fn search(settings: &Settings, reductions: Reductions, threads: usize) -> Report {
    let policy = Entry::new::<Poller>("poller", "").policy(&json!(settings)).unwrap();
    let system = System {
        policy,
        servers: 3,
        faxes: 1,
        services: false,
        room: 2,
        faults: 0,
        losses: 1,
        reductions,
    };
    check(
        &system,
        &Limits {
            states: quick_or_full(5_000, 20_000),
            threads: NonZeroUsize::new(threads).unwrap(),
        },
        |_| true,
    )
}

#[test]
fn symmetry_and_round_numbers_reach_into_custom_values() {
    let states = |reductions| {
        let report = search(&Settings::default(), reductions, 1);
        assert!(report.is_exhausted && report.broken.is_empty(), "{:?}", report.broken);
        report.states
    };
    let all = states(Reductions::ALL);
    assert!(all < states(Reductions { exchange: false, ..Reductions::ALL }));
    assert!(all < states(Reductions { rounds: false, ..Reductions::ALL }));
}

#[test]
fn renumbering_makes_endless_rounds_finite() {
    let settings = Settings { polls_for_ever: true, ..Settings::default() };
    let report = search(&settings, Reductions::ALL, 1);
    assert!(report.is_exhausted && report.broken.is_empty(), "{:?}", report.broken);
    assert!(!search(&settings, Reductions { rounds: false, ..Reductions::ALL }, 1).is_exhausted);
}

#[test]
fn own_invariant_has_one_counterexample_on_any_threads_and_it_replays() {
    let settings = Settings { counts_duplicates: true, ..Settings::default() };
    let [found, in_parallel] =
        [1, 3].map(|threads| search(&settings, Reductions::ALL, threads).broken.remove(0));
    assert_eq!(found.violation.invariant, "each peer votes once");
    assert_eq!(found.log(), in_parallel.log());
    let unreduced = search(&settings, Reductions::NONE, 1).broken.remove(0);
    assert_eq!(found.steps.len(), unreduced.steps.len());

    let start = LogStart { setting: found.setting.clone(), tidied: true };
    let log = crate::scenario::ActionLog::parse("found.log", &found.log()).unwrap();
    let read = |line| ActionLine::read(&log, line, &start.setting).unwrap();
    let lines: Vec<_> = log.lines().iter().map(read).collect();
    let result = replay(&start, &lines, None, &mut ());
    assert_eq!((result.skipped, result.broken.map(|it| it.1)), (vec![], Some(found.violation)));
}
