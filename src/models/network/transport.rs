//! Models the TCP sessions between servers, and between clients and servers.
//! Sessions are connected in advance, with one port per peer (paragraph \[0022\] of the patent).
//!
//! A session sends and delivers its messages in order, so a short message waits behind a long
//! document. Several messages can be in flight. Each is represented by an opaque number, its *token*.
//! Sessions do not depend on the underlying network.

use std::collections::hash_map::Entry;

use smallvec::SmallVec;

use crate::base::engine::FastMap;
use crate::base::units::Time;

/// One direction of a session, as (sender, receiver). The simulation assigns the endpoint numbers.
pub(crate) type Direction = (u32, u32);

/// The send queues of all sessions in the network.
#[derive(Debug, Default)]
pub(crate) struct Transport {
    /// Holds only the non-empty queues. With many servers, only a few of the many thousands of
    /// sessions have anything queued.
    queues: FastMap<Direction, SendQueue>,
}

#[derive(Debug, Default)]
struct SendQueue {
    /// The tokens in order. Those before index `head` have already left the queue.
    tokens: SmallVec<u32, 4>,
    head: usize,
    /// The number of tokens in flight, which are the first from `head` on.
    sent: usize,
    /// When the latest token was sent. Only the simulator keeps this up to date.
    last_sent_at: Time,
}

impl SendQueue {
    /// Returns the tokens that are still queued, including those in flight.
    fn pending(&self) -> &[u32] {
        &self.tokens[self.head..]
    }

    /// Removes the first token. Its slot is reclaimed only occasionally, by shifting the remaining
    /// tokens, so the amortised cost is constant.
    fn pop(&mut self) {
        self.head += 1;
        if 2 * self.head >= self.tokens.len() {
            self.tokens.drain(..self.head);
            self.head = 0;
        }
    }
}

impl Transport {
    /// Inserts `token` at the back of the queue, and moves it forward until it meets a token for
    /// which `can_overtake` is false. It overtakes neither the first token nor one in flight.
    /// Returns whether the queue held other tokens. If not, `token` is in flight from `now`.
    #[inline]
    pub(crate) fn put_ahead_of(
        &mut self,
        direction: Direction,
        token: u32,
        now: Time,
        can_overtake: impl Fn(u32) -> bool,
    ) -> bool {
        let queue = match self.queues.entry(direction) {
            Entry::Occupied(entry) => entry.into_mut(),
            Entry::Vacant(entry) => {
                let tokens = SmallVec::from([token]);
                entry.insert(SendQueue { tokens, head: 0, sent: 1, last_sent_at: now });
                return false;
            }
        };
        let waiting = queue.pending()[queue.sent.max(1)..].iter();
        let overtaken_count = waiting.rev().take_while(|&&other| can_overtake(other)).count();
        queue.tokens.insert(queue.tokens.len() - overtaken_count, token);
        true
    }

    /// Returns the queued tokens in order.
    pub(crate) fn tokens(&self, direction: Direction) -> &[u32] {
        self.queues.get(&direction).map_or(&[], SendQueue::pending)
    }

    /// Returns the tokens in flight, and those that wait behind them.
    pub(crate) fn sent_and_waiting(&self, direction: Direction) -> (&[u32], &[u32]) {
        self.queues.get(&direction).map_or((&[], &[]), |queue| queue.pending().split_at(queue.sent))
    }

    /// Marks the first waiting token as in flight, and records the time.
    pub(crate) fn mark_sent_at(&mut self, direction: Direction, now: Time) {
        let queue = self.queues.get_mut(&direction).expect("the session has a queued token");
        assert!(queue.sent < queue.pending().len(), "a token must be waiting");
        queue.sent += 1;
        queue.last_sent_at = now;
    }

    /// Returns when the latest token of a session that is in use was sent.
    pub(crate) fn last_sent_at(&self, direction: Direction) -> Time {
        self.queues[&direction].last_sent_at
    }

    /// Removes the first token, which has arrived. Returns whether the queue holds other tokens.
    #[inline]
    pub(crate) fn pop_arrived(&mut self, direction: Direction) -> bool {
        let Entry::Occupied(mut entry) = self.queues.entry(direction) else {
            panic!("the session has a queued token");
        };
        let queue = entry.get_mut();
        assert!(queue.sent > 0, "a token must be in flight");
        if queue.head + 1 == queue.tokens.len() {
            entry.remove();
            return false;
        }
        queue.sent -= 1;
        queue.pop();
        true
    }

    /// Removes `token` from anywhere in the queue. Returns whether it was in flight.
    pub(crate) fn remove(&mut self, direction: Direction, token: u32) -> bool {
        let Some(queue) = self.queues.get_mut(&direction) else { return false };
        let Some(index) = queue.pending().iter().position(|&other| other == token) else {
            return false;
        };
        let was_in_flight = index < queue.sent;
        queue.sent -= usize::from(was_in_flight);
        if index == 0 {
            queue.pop();
        } else {
            queue.tokens.remove(queue.head + index);
        }
        if queue.tokens.is_empty() {
            self.queues.remove(&direction);
        }
        was_in_flight
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const DIRECTION: Direction = (1, 2);

    /// Returns a transport with the tokens 10, 11 and 12, of which the first is in flight.
    fn three_tokens() -> Transport {
        let mut transport = Transport::default();
        for token in [10, 11, 12] {
            transport.put_ahead_of(DIRECTION, token, Time::ZERO, |_| false);
        }
        transport
    }

    #[test]
    fn tokens_leave_in_order() {
        let mut transport = three_tokens();
        assert_eq!(transport.sent_and_waiting(DIRECTION), (&[10][..], &[11, 12][..]));
        transport.pop_arrived(DIRECTION);
        assert_eq!(transport.sent_and_waiting(DIRECTION), (&[][..], &[11, 12][..]));
        let is_behind_others = transport.put_ahead_of((2, 1), 13, Time::ZERO, |_| false);
        assert!(!is_behind_others, "each direction has its own queue");
    }

    #[test]
    fn urgent_token_overtakes_none_that_is_in_flight() {
        let mut transport = three_tokens();
        transport.mark_sent_at(DIRECTION, Time::ZERO);
        transport.put_ahead_of(DIRECTION, 13, Time::ZERO, |_| true);
        assert_eq!(transport.sent_and_waiting(DIRECTION), (&[10, 11][..], &[13, 12][..]));
        assert!(transport.remove(DIRECTION, 11), "token 11 was in flight");
        assert_eq!(transport.sent_and_waiting(DIRECTION), (&[10][..], &[13, 12][..]));
    }

    #[test]
    fn removing_the_in_flight_token_frees_the_session() {
        let mut transport = three_tokens();
        assert!(!transport.remove(DIRECTION, 11), "token 11 was not in flight");
        assert!(transport.remove(DIRECTION, 10), "token 10 was in flight");
        assert_eq!(transport.sent_and_waiting(DIRECTION), (&[][..], &[12][..]));
    }
}
