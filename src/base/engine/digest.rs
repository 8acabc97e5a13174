//! The digest of a run: four 64-bit hashes that show whether two runs behaved identically and, if
//! not, at which level of detail they diverged.

use std::fmt;

/// A level of detail at which runs are compared, from coarse to fine. A change that preserves job
/// outcomes may still alter messages, timing or random draws.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DigestLevel {
    /// The outcome of each job.
    Outcome,
    /// The messages with their senders and receivers, in order.
    Messages,
    /// Every event and its time.
    Timing,
    /// The random numbers drawn.
    Draws,
}

/// Four running hashes, one for each [`DigestLevel`], in the order of its variants. Each depends on
/// the values folded into it and on their order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Digest([u64; 4]);

/// 2^64 divided by the golden ratio. It is odd, so multiplying by it is invertible, and it spreads
/// a number's bits upwards (Knuth, TAOCP 6.4).
const GOLDEN_RATIO_MULTIPLIER: u64 = 0x9E37_79B9_7F4A_7C15;

/// The first multiplier of `MurmurHash3`'s 64-bit finaliser (Appleby). It is also odd.
const MURMUR_MULTIPLIER: u64 = 0xFF51_AFD7_ED55_8CCD;

impl Digest {
    /// The initial digest: the first four 64-bit words of the fractional part of pi.
    pub const EMPTY: Self = Self([
        0x243F_6A88_85A3_08D3,
        0x1319_8A2E_0370_7344,
        0xA409_3822_299F_31D0,
        0x082E_FA98_EC4E_6C89,
    ]);

    /// Mixes `value` into the hash for `level`. From a given state, different values give different
    /// states.
    #[inline]
    pub fn fold(&mut self, level: DigestLevel, value: u64) {
        // Both the mixing of `value` and the update of the hash are invertible, so collisions arise
        // only from the hash's 64-bit width. The rotation moves the well-mixed upper bits down
        // before the next multiplication.
        let mixed = value.wrapping_mul(GOLDEN_RATIO_MULTIPLIER);
        let word = &mut self.0[level as usize];
        *word = (*word ^ mixed ^ (mixed >> 32)).rotate_left(27).wrapping_mul(MURMUR_MULTIPLIER);
    }

    /// Returns a 16-bit hash of all four levels, which is enough to distinguish most digests.
    pub const fn short(&self) -> u16 {
        let [outcome, messages, timing, draws] = self.0;
        let combined =
            outcome ^ messages.rotate_left(1) ^ timing.rotate_left(2) ^ draws.rotate_left(3);
        (combined ^ (combined >> 16) ^ (combined >> 32) ^ (combined >> 48)) as u16
    }

    /// Returns the hash for `level`.
    pub const fn get(&self, level: DigestLevel) -> u64 {
        self.0[level as usize]
    }
}

impl Default for Digest {
    fn default() -> Self {
        Self::EMPTY
    }
}

impl fmt::Display for Digest {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let [outcome, messages, timing, draws] = self.0;
        write!(out, "outcome {outcome:016x} messages {messages:016x} ")?;
        write!(out, "timing {timing:016x} draws {draws:016x}")
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    const LEVELS: [DigestLevel; 4] =
        [DigestLevel::Outcome, DigestLevel::Messages, DigestLevel::Timing, DigestLevel::Draws];

    fn digest_of(values: &[u64]) -> Digest {
        let mut digest = Digest::default();
        for &value in values {
            digest.fold(DigestLevel::Timing, value);
        }
        digest
    }

    #[test]
    fn fold_changes_only_the_given_level() {
        for level in LEVELS {
            let mut digest = Digest::default();
            digest.fold(level, 7);
            for other in LEVELS {
                let changed = digest.get(other) != Digest::EMPTY.get(other);
                assert_eq!(changed, other == level, "{other:?} after a fold into {level:?}");
            }
        }
    }

    #[test]
    fn digest_matches_golden_values() {
        let mut digest = Digest::default();
        for (number, level) in (1..).zip(LEVELS) {
            digest.fold(level, number);
            digest.fold(level, 0);
        }
        assert_eq!(
            digest.to_string(),
            "outcome 6a64c21f0a8e1731 messages 00263e046dba913a \
             timing aa875d43fadb5b84 draws 02d35f4aa05c1230"
        );
    }

    #[test]
    fn one_input_bit_flips_about_half_the_output_bits() {
        let mut flipped = 0;
        for bit in 0..64 {
            // Index 2 is the `Timing` level, into which `digest_of` folds.
            let difference = digest_of(&[1 << bit, 0, 0]).0[2] ^ digest_of(&[0, 0, 0]).0[2];
            flipped += difference.count_ones();
        }
        // On average, each of the 64 input bits must flip 28 to 36 of the 64 output bits.
        assert!((28 * 64..36 * 64).contains(&flipped), "{flipped} of 4096 bits flipped");
    }

    proptest! {
        #[test]
        fn order_matters(
            prefix in prop::collection::vec(any::<u64>(), 0..8),
            (first, second) in any::<(u64, u64)>().prop_filter("different", |(a, b)| a != b),
        ) {
            let mut original = prefix.clone();
            let mut swapped = prefix;
            original.extend([first, second]);
            swapped.extend([second, first]);
            prop_assert_ne!(digest_of(&original), digest_of(&swapped));
        }

        #[test]
        fn length_matters(values in prop::collection::vec(0_u64..2, 0..8)) {
            let longer: Vec<u64> = values.iter().copied().chain([0]).collect();
            prop_assert_ne!(digest_of(&values), digest_of(&longer));
        }
    }
}
