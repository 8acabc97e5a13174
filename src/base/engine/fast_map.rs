//! A fast hash map for small keys. Callers must not let its iteration order affect the result of a
//! run.

use std::collections::HashMap;
use std::hash::{BuildHasherDefault, Hasher};

/// A `HashMap` with a fast, deterministic hasher. The iteration order is arbitrary.
pub(crate) type FastMap<K, V> = HashMap<K, V, BuildHasherDefault<FastHasher>>;

/// A multiplicative hasher, like `rustc`'s `FxHasher`. The simulation generates all keys itself, so
/// the hasher need not resist deliberate collisions.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct FastHasher(u64);

/// 2^64 divided by the golden ratio. It is odd, so multiplying by it is invertible.
const GOLDEN_RATIO_MULTIPLIER: u64 = 0x9E37_79B9_7F4A_7C15;

impl Hasher for FastHasher {
    fn write(&mut self, bytes: &[u8]) {
        for chunk in bytes.chunks(8) {
            let mut word = [0; 8];
            word[..chunk.len()].copy_from_slice(chunk);
            self.write_u64(u64::from_le_bytes(word));
        }
    }

    fn write_u8(&mut self, number: u8) {
        self.write_u64(number.into());
    }

    fn write_u32(&mut self, number: u32) {
        self.write_u64(number.into());
    }

    fn write_u64(&mut self, number: u64) {
        self.0 = (self.0.rotate_left(5) ^ number).wrapping_mul(GOLDEN_RATIO_MULTIPLIER);
    }

    fn write_usize(&mut self, number: usize) {
        self.write_u64(number as u64);
    }

    /// Rotates the well-mixed upper bits down, because the map picks a bucket by the lower bits.
    fn finish(&self) -> u64 {
        self.0.rotate_left(26)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn adjacent_keys_are_found_and_spread_evenly() {
        let pairs = || (0..100_u32).flat_map(|from| (0..100_u32).map(move |to| (from, to)));
        let map: FastMap<_, _> = pairs().map(|pair| (pair, pair.0 * 100 + pair.1)).collect();
        assert!(pairs().all(|pair| map[&pair] == pair.0 * 100 + pair.1));
        let mut buckets = [0; 128];
        for (from, to) in pairs() {
            let mut hasher = FastHasher::default();
            hasher.write_u32(from);
            hasher.write_u32(to);
            buckets[hasher.finish() as usize % buckets.len()] += 1;
        }
        let max_load = buckets.into_iter().max().expect("there are buckets");
        assert!(max_load < 2 * 10_000 / 128, "{max_load} of 10,000 keys in one of 128 buckets");
    }
}
