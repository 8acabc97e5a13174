//! Stops a custom protocol whose steps keep causing each other.

use std::collections::{BTreeMap, BTreeSet};

use crate::base::ids::{JobId, ServerId};
use crate::base::units::Time;
use crate::node::systems::crash;
use crate::protocol::{Input, Message, Node, Output};

/// The length at which a chain of messages counts as a loop.
const MAX_CHAIN: u32 = 10_000;
/// A loop is described by this many of its last messages.
const NAMED_MESSAGES: u32 = 100;

const MIN_STEPS: u64 = 20_000;
/// For each pair among the servers, their lines and their faxes.
const STEPS_PER_PAIR: u64 = 4;

/// Counts the steps of one instant.
#[derive(Default)]
pub(super) struct LoopGuard {
    instant: Time,
    steps: u64,
}

impl LoopGuard {
    /// Counts a step, and panics if there are too many for a site of this `size`: the number of its
    /// servers, lines and faxes.
    pub(super) fn count_step(&mut self, now: Time, size: impl FnOnce() -> u64) {
        if std::mem::replace(&mut self.instant, now) != now {
            self.steps = 0;
        }
        self.steps += 1;
        assert!(
            !self.steps.is_multiple_of(MIN_STEPS)
                || self.steps <= STEPS_PER_PAIR.saturating_mul(size().saturating_pow(2)),
            "the protocol is in a loop: it has taken {} steps without any time passing",
            self.steps
        );
    }
}

/// Follows chains of messages about one fax, each of which is sent on receiving the last. A heartbeat or a token
/// is about no fax, and a timer starts a new chain.
#[derive(Default)]
pub(super) struct ChainGuard {
    /// The place in its chain of each answer that is under way, by its sender, receiver and content.
    places: BTreeMap<(ServerId, ServerId, Message), u32>,
    /// The names of the last messages in each chain that is close to the limit.
    last_names: BTreeMap<JobId, BTreeSet<String>>,
}

impl ChainGuard {
    /// Notes a step of `server`, and ends the run as a crash does if its `outputs` make a chain too long.
    pub(super) fn follow<'o>(
        &mut self,
        server: ServerId,
        input: &Input,
        outputs: impl Iterator<Item = &'o Output>,
    ) {
        let Input::Received { from: Node::Server(sender), message: received } = *input else {
            return;
        };
        let Some(job) = received.job() else { return };
        let place = self.places.remove(&(sender, server, received)).unwrap_or(1);
        if place > MAX_CHAIN - NAMED_MESSAGES {
            let name = received.custom_name().map_or_else(|| received.to_string(), str::to_owned);
            self.last_names.entry(job).or_default().insert(name);
        }
        if place >= MAX_CHAIN {
            let names = Vec::from_iter(self.last_names.remove(&job).unwrap_or_default());
            crash::raise(format!(
                "the protocol is in a loop: {MAX_CHAIN} messages about job {} were each sent on receiving the last: {}",
                job.0,
                names.join(", ")
            ));
        }
        for output in outputs {
            if let Output::Send { to: Node::Server(receiver), message, .. } = *output
                && message.job() == Some(job)
            {
                let known = self.places.entry((server, receiver, message)).or_default();
                *known = (*known).max(place + 1);
            }
        }
    }
}
