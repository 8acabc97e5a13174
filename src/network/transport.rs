//! TCP sessions between servers, and between terminals and servers, connected beforehand with one
//! port for each peer (the patent \[0022\]): what is put into a session leaves it in order, one after
//! the other, so a short message waits behind a long document. Sessions carry tokens; they never
//! know what a token means or which network is below.

use smallvec::SmallVec;

use crate::engine::FastMap;

/// Names one direction of a session: the sender and the receiver, as the driver numbers them.
pub type Direction = (u32, u32);

/// Every session of the network.
#[derive(Debug, Default)]
pub struct Transport {
    /// Directions that have a token. Between many servers that is a few of many thousands.
    directions: FastMap<Direction, Queue>,
}

#[derive(Debug, Default)]
struct Queue {
    /// Tokens in order. The first `gone` of them have left the queue.
    tokens: SmallVec<[u32; 4]>,
    gone: usize,
    /// The first that is left is on the network.
    sending: bool,
}

impl Queue {
    fn left(&self) -> &[u32] {
        &self.tokens[self.gone..]
    }

    /// Removes the first token. The others move up only now and then, so that the cost doesn't grow
    /// with the queue.
    fn pop(&mut self) {
        self.gone += 1;
        if 2 * self.gone >= self.tokens.len() {
            self.tokens.drain(..self.gone);
            self.gone = 0;
        }
    }
}

impl Transport {
    /// Puts `token` at the end of the queue.
    pub fn put(&mut self, direction: Direction, token: u32) {
        self.directions.entry(direction).or_default().tokens.push(token);
    }

    /// Puts `token` before the tokens at the end of the queue for which `is_such` is true, but
    /// never at the front.
    pub(crate) fn put_before(
        &mut self,
        direction: Direction,
        token: u32,
        is_such: impl Fn(u32) -> bool,
    ) {
        let queue = self.directions.entry(direction).or_default();
        let behind = queue.left().iter().skip(1).rev().take_while(|&&other| is_such(other)).count();
        queue.tokens.insert(queue.tokens.len() - behind, token);
    }

    /// What is in the queue, in order.
    pub fn tokens(&self, direction: Direction) -> &[u32] {
        self.directions.get(&direction).map_or(&[], Queue::left)
    }

    /// The token that may be sent next: the first, unless it is on the network already.
    pub fn ready(&self, direction: Direction) -> Option<u32> {
        let queue = self.directions.get(&direction)?;
        if queue.sending { None } else { queue.left().first().copied() }
    }

    /// The first token has gone out onto the network.
    pub fn sending(&mut self, direction: Direction) {
        let queue = self.directions.get_mut(&direction).expect("a session that has a token");
        assert!(!queue.sending && !queue.left().is_empty(), "one at a time, and there is one");
        queue.sending = true;
    }

    /// The first token has arrived: it leaves the queue.
    pub fn arrived(&mut self, direction: Direction) {
        let queue = self.directions.get_mut(&direction).expect("a session that has a token");
        assert!(queue.sending, "only what was sent can arrive");
        queue.sending = false;
        queue.pop();
        if queue.tokens.is_empty() {
            self.directions.remove(&direction);
        }
    }

    /// Takes back a token wherever it stands; true when it was on the network.
    pub fn remove(&mut self, direction: Direction, token: u32) -> bool {
        let Some(queue) = self.directions.get_mut(&direction) else { return false };
        let Some(at) = queue.left().iter().position(|&other| other == token) else { return false };
        let was_sent = at == 0 && std::mem::take(&mut queue.sending);
        if at == 0 {
            queue.pop();
        } else {
            queue.tokens.remove(queue.gone + at);
        }
        if queue.tokens.is_empty() {
            self.directions.remove(&direction);
        }
        was_sent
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
        transport.sending(direction);
        assert_eq!(transport.ready(direction), None);
        transport.arrived(direction);
        assert_eq!(transport.ready(direction), Some(11));
        assert_eq!(transport.ready((2, 1)), None, "the other direction is a queue of its own");
    }

    #[test]
    fn a_token_that_is_taken_back_frees_the_session() {
        let mut transport = Transport::default();
        let direction = (1, 2);
        for token in [10, 11, 12] {
            transport.put(direction, token);
        }
        transport.sending(direction);
        assert!(!transport.remove(direction, 11), "it had not left yet");
        assert!(transport.remove(direction, 10), "it was on the network");
        assert_eq!(transport.ready(direction), Some(12));
    }
}
