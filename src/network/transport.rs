//! Models the TCP sessions between servers, and between terminals (client PCs) and servers.
//! Sessions are connected in advance, with one port per peer (paragraph \[0022\] of the patent).
//!
//! A session sends its messages in order, one at a time, so a short message waits behind a long
//! document. Each message is represented by an opaque number, its *token*. Sessions do not depend
//! on the underlying network.

use std::collections::hash_map::Entry;

use smallvec::SmallVec;

use crate::engine::FastMap;

/// One direction of a session, as (sender, receiver). The simulation assigns the endpoint numbers.
pub type Direction = (u32, u32);

/// The send queues of all sessions in the network.
#[derive(Debug, Default)]
pub struct Transport {
    /// Holds only the non-empty queues. With many servers, only a few of the many thousands of
    /// sessions have anything queued.
    queues: FastMap<Direction, SendQueue>,
}

#[derive(Debug, Default)]
struct SendQueue {
    /// The tokens in order. Those before index `head` have already left the queue.
    tokens: SmallVec<[u32; 4]>,
    head: usize,
    /// Whether the token at `head` is in flight.
    is_sending: bool,
}

impl SendQueue {
    /// Returns the tokens that are still queued, including one in flight.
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
    /// Appends `token` to the queue.
    pub fn put(&mut self, direction: Direction, token: u32) {
        self.queues.entry(direction).or_default().tokens.push(token);
    }

    /// Inserts `token` at the back of the queue, and moves it forward until it meets a token for
    /// which `can_overtake` is false. It never overtakes the first token, which may be in flight.
    /// Returns whether the queue held other tokens.
    #[inline]
    pub(crate) fn put_ahead_of(
        &mut self,
        direction: Direction,
        token: u32,
        can_overtake: impl Fn(u32) -> bool,
    ) -> bool {
        let queue = match self.queues.entry(direction) {
            Entry::Occupied(entry) => entry.into_mut(),
            Entry::Vacant(entry) => {
                let tokens = SmallVec::from_buf_and_len([token; 4], 1);
                entry.insert(SendQueue { tokens, head: 0, is_sending: false });
                return false;
            }
        };
        let overtaken_count =
            queue.pending().iter().skip(1).rev().take_while(|&&other| can_overtake(other)).count();
        queue.tokens.insert(queue.tokens.len() - overtaken_count, token);
        true
    }

    /// Returns the queued tokens in order.
    pub fn tokens(&self, direction: Direction) -> &[u32] {
        self.queues.get(&direction).map_or(&[], SendQueue::pending)
    }

    /// Returns the token that can be sent next: the first one, unless it is already in flight.
    pub fn ready(&self, direction: Direction) -> Option<u32> {
        let queue = self.queues.get(&direction)?;
        if queue.is_sending { None } else { queue.pending().first().copied() }
    }

    /// Marks the token that can be sent next, if any, as in flight and returns it.
    #[inline]
    pub(crate) fn send_next(&mut self, direction: Direction) -> Option<u32> {
        let queue = self.queues.get_mut(&direction)?;
        let was_sending = std::mem::replace(&mut queue.is_sending, true);
        (!was_sending).then(|| queue.tokens[queue.head])
    }

    /// Marks the first token as in flight.
    pub fn mark_sent(&mut self, direction: Direction) {
        let queue = self.queues.get_mut(&direction).expect("the session has a queued token");
        assert!(
            !queue.is_sending && !queue.pending().is_empty(),
            "a token must be queued and none in flight"
        );
        queue.is_sending = true;
    }

    /// Removes the first token, which has arrived.
    #[inline]
    pub fn mark_arrived(&mut self, direction: Direction) {
        let Entry::Occupied(mut entry) = self.queues.entry(direction) else {
            panic!("the session has a queued token");
        };
        let queue = entry.get_mut();
        assert!(queue.is_sending, "a token must be in flight");
        if queue.head + 1 == queue.tokens.len() {
            entry.remove();
        } else {
            queue.is_sending = false;
            queue.pop();
        }
    }

    /// Removes `token` from anywhere in the queue. Returns whether it was in flight.
    pub fn remove(&mut self, direction: Direction, token: u32) -> bool {
        let Some(queue) = self.queues.get_mut(&direction) else { return false };
        let Some(index) = queue.pending().iter().position(|&other| other == token) else {
            return false;
        };
        let was_in_flight = index == 0 && std::mem::take(&mut queue.is_sending);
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

    #[test]
    fn tokens_leave_in_order_one_at_a_time() {
        let mut transport = Transport::default();
        let direction = (1, 2);
        transport.put(direction, 10);
        transport.put(direction, 11);
        assert_eq!(transport.ready(direction), Some(10));
        transport.mark_sent(direction);
        assert_eq!(transport.ready(direction), None);
        transport.mark_arrived(direction);
        assert_eq!(transport.ready(direction), Some(11));
        assert_eq!(transport.ready((2, 1)), None, "each direction has its own queue");
    }

    #[test]
    fn removing_the_in_flight_token_frees_the_session() {
        let mut transport = Transport::default();
        let direction = (1, 2);
        for token in [10, 11, 12] {
            transport.put(direction, token);
        }
        transport.mark_sent(direction);
        assert!(!transport.remove(direction, 11), "token 11 was not in flight");
        assert!(transport.remove(direction, 10), "token 10 was in flight");
        assert_eq!(transport.ready(direction), Some(12));
    }
}
