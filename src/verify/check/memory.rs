//! Estimates the memory of a search from its states alone. A search that reaches its limit thus stops
//! at the same state on every machine, and with any number of threads.
//!
//! Most memory is in the states that wait to be expanded, and in the servers that they share. The
//! sizes below are fitted to the peak resident memory of searches on 64-bit Linux.

use std::collections::{HashSet, VecDeque};
use std::hash::{Hash, Hasher};

use super::system::{HashedState, MAX_INTERNED};

/// A discovered state in the table of visited states and in the graph, with their spare capacity.
const VISITED_BYTES: u64 = 48;
const TRANSITION_BYTES: u64 = 6;
/// A waiting state without its servers, messages and transfers.
const WAITING_BYTES: u64 = 2_600;
/// A message or transfer of a waiting state.
const MESSAGE_BYTES: u64 = 96;
/// A server without the data that its hash covers.
const SERVER_BYTES: u64 = 3_000;

#[derive(Debug, Default)]
pub(super) struct MemoryEstimate {
    bytes: u64,
    /// The size of each waiting state, in the order of expansion. It includes the servers that are
    /// freed with that state.
    waiting: VecDeque<u64>,
    /// The servers that new states can share. Like an interner, this is cleared when it is full.
    shared_servers: HashSet<u64>,
    shared_bytes: u64,
}

impl MemoryEstimate {
    pub(super) const fn bytes(&self) -> u64 {
        self.bytes
    }

    pub(super) fn on_discovery(&mut self, hashed: &HashedState) {
        let world = &hashed.state.world;
        for (server, &fingerprint) in world.hosts().iter().zip(&hashed.host_fingerprints) {
            if self.shared_servers.insert(fingerprint) {
                let size = SERVER_BYTES + DataSize::of(server);
                self.shared_bytes += size;
                self.bytes += size;
            }
        }
        let messages = world.in_flight().len() + world.transfers().len();
        let mut size = WAITING_BYTES + MESSAGE_BYTES * messages as u64;
        self.bytes += VISITED_BYTES + size;
        if self.shared_servers.len() > MAX_INTERNED {
            // This is the last state that uses these copies of the servers.
            self.shared_servers.clear();
            size += std::mem::take(&mut self.shared_bytes);
        }
        self.waiting.push_back(size);
    }

    /// Records that the oldest waiting state has been expanded.
    pub(super) fn on_expansion(&mut self, transitions: usize) {
        self.bytes -= self.waiting.pop_front().expect("the state was discovered");
        self.bytes += TRANSITION_BYTES * transitions as u64;
    }
}

/// Counts the bytes that a value feeds to a hasher. Nothing else shows the size of a custom node.
struct DataSize(u64);

impl DataSize {
    fn of(value: &impl Hash) -> u64 {
        let mut size = Self(0);
        value.hash(&mut size);
        size.finish()
    }
}

impl Hasher for DataSize {
    fn finish(&self) -> u64 {
        self.0
    }

    fn write(&mut self, bytes: &[u8]) {
        self.0 += bytes.len() as u64;
    }

    fn write_usize(&mut self, value: usize) {
        self.write_u64(value as u64);
    }
}
