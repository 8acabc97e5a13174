//! 64-bit fingerprints (hashes) of the states of runs and of the model checker. The hash has fixed
//! keys, so it is the same in every run and on every machine.
//!
//! The checker remembers visited states only by their fingerprints (hash compaction: Stern and Dill,
//! CHARME 1995). If two states have the same fingerprint, it misses one of them. Among `n` states,
//! the probability of a collision is about `n² / 2⁶⁵`: one in ten thousand at sixty million states.

use std::hash::{Hash, Hasher};

/// The first 32 hexadecimal digits of the fractional part of π, with the last digit changed to be
/// odd.
const KEYS: [u64; 2] = [0x243f_6a88_85a3_08d3, 0x1319_8a2e_0370_7345];

/// Multiplies into 128 bits and XORs the two halves, as wyhash and its descendants do.
const fn folded_multiply(a: u64, b: u64) -> u64 {
    let wide = (a as u128) * (b as u128);
    (wide as u64) ^ (wide >> 64) as u64
}

/// A hasher that consumes its input in 64-bit words.
#[derive(Clone, Copy, Debug)]
pub(crate) struct FingerprintHasher(u64);

impl FingerprintHasher {
    pub(crate) const fn new() -> Self {
        Self(KEYS[1])
    }

    /// Returns the fingerprint of `value`.
    pub(crate) fn fingerprint(value: &impl Hash) -> u64 {
        let mut hasher = Self::new();
        value.hash(&mut hasher);
        hasher.finish()
    }

    #[inline]
    const fn mix_word(&mut self, word: u64) {
        self.0 = folded_multiply(self.0.rotate_left(23) ^ word, KEYS[0] | 1) ^ word.rotate_left(47);
    }
}

impl Hasher for FingerprintHasher {
    #[inline]
    fn finish(&self) -> u64 {
        folded_multiply(self.0 ^ KEYS[1], KEYS[0] | 1)
    }

    #[inline]
    fn write(&mut self, bytes: &[u8]) {
        for chunk in bytes.chunks(8) {
            let mut word = [0; 8];
            word[..chunk.len()].copy_from_slice(chunk);
            self.mix_word(u64::from_le_bytes(word));
        }
    }

    #[inline]
    fn write_u8(&mut self, value: u8) {
        self.mix_word(value.into());
    }

    #[inline]
    fn write_u16(&mut self, value: u16) {
        self.mix_word(value.into());
    }

    #[inline]
    fn write_u32(&mut self, value: u32) {
        self.mix_word(value.into());
    }

    #[inline]
    fn write_u64(&mut self, value: u64) {
        self.mix_word(value);
    }

    #[inline]
    fn write_usize(&mut self, value: usize) {
        self.mix_word(value as u64);
    }

    #[inline]
    fn write_isize(&mut self, value: isize) {
        self.mix_word(value as u64);
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn small_values_have_different_fingerprints() {
        let pairs = (0..300_u32).flat_map(|a| (0..300_u32).map(move |b| (a, b)));
        let fingerprints: BTreeSet<u64> =
            pairs.map(|pair| FingerprintHasher::fingerprint(&pair)).collect();
        assert_eq!(fingerprints.len(), 90_000);
    }

    #[test]
    fn fingerprint_matches_pinned_value() {
        assert_eq!(FingerprintHasher::fingerprint(&(7_u32, "seven")), PINNED_FINGERPRINT);
    }

    const PINNED_FINGERPRINT: u64 = 0x8fc4_3681_0b3c_f100;
}
