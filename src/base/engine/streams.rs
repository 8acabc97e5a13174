//! Named random number streams.
//!
//! Each component of the model has a separate stream for each purpose. A stream's generator key
//! depends only on (seed, replication, name). Adding a draw to one stream therefore shifts no
//! other, and two policies see the same arrivals and faults (common random numbers).

use std::convert::Infallible;

use rand::{Rng, SeedableRng, TryRng};
use rand_chacha::ChaCha8Rng;

use super::digest::{Digest, DigestLevel};

/// The BLAKE3 context string for domain separation. Bump the version whenever the key derivation
/// changes.
const KEY_DERIVATION_CONTEXT: &str = "faxsim stream v1";

/// Base-2 logarithm of the number of 32-bit words that [`KeyedStreams::at`] reserves for each
/// attempt within an item's stream.
const LOG2_WORDS_PER_ATTEMPT: u32 = 32;

/// The factory for all random streams of one run.
#[derive(Clone, Copy, Debug)]
pub struct RandomStreams {
    seed: u64,
    replication: u32,
}

/// A family of streams keyed by item (such as a job). An item gets the same random numbers
/// regardless of which component requests them, and in what order.
#[derive(Clone, Debug)]
pub struct KeyedStreams {
    /// The generator key, which all items share. The item selects the generator's stream number.
    key: [u8; 32],
}

/// One stream of random numbers: `ChaCha` with 8 rounds, bit-identical on every machine.
///
/// A stream implements the generator traits of [`rand`](https://docs.rs/rand/0.10), so it works
/// with that ecosystem, such as the distributions of `rand_distr`. The simulator itself samples
/// from [`Distribution`](super::Distribution), which is also bit-identical on every machine.
#[derive(Clone, Debug)]
pub struct RandomStream {
    key: [u8; 32],
    /// The generator's stream number.
    item: u64,
    /// The index of the next 32-bit word.
    position: u64,
    /// Created at the first draw, because many keyed streams are never drawn from.
    generator: Option<ChaCha8Rng>,
}

impl RandomStreams {
    /// Creates the streams for one replication of a base seed.
    pub const fn new(seed: u64, replication: u32) -> Self {
        Self { seed, replication }
    }

    /// Returns the stream called `name`, positioned at its start.
    pub fn stream(&self, name: &str) -> RandomStream {
        RandomStream { key: self.derive_key(b'n', name), item: 0, position: 0, generator: None }
    }

    /// Returns the per-item streams called `name`. They are independent of the
    /// [`stream`](Self::stream) of the same name.
    pub fn keyed(&self, name: &str) -> KeyedStreams {
        KeyedStreams { key: self.derive_key(b'k', name) }
    }

    /// Derives the generator's key. `kind` separates plain named streams (`n`) from keyed streams
    /// (`k`).
    fn derive_key(&self, kind: u8, name: &str) -> [u8; 32] {
        let mut hasher = blake3::Hasher::new_derive_key(KEY_DERIVATION_CONTEXT);
        hasher.update(&[kind]);
        hasher.update(&self.seed.to_le_bytes());
        hasher.update(&self.replication.to_le_bytes());
        hasher.update(&(name.len() as u64).to_le_bytes());
        hasher.update(name.as_bytes());
        *hasher.finalize().as_bytes()
    }
}

impl KeyedStreams {
    /// Returns the stream of `item` (such as a job), positioned at the start of the numbers
    /// reserved for `attempt` (such as one try at sending that job).
    #[inline]
    pub fn at(&self, item: u64, attempt: u32) -> RandomStream {
        let position = u64::from(attempt) << LOG2_WORDS_PER_ATTEMPT;
        RandomStream { key: self.key, item, position, generator: None }
    }
}

impl RandomStream {
    /// Returns the generator, from which the caller must draw `words` 32-bit words.
    #[inline]
    fn generator_for(&mut self, words: u64) -> &mut ChaCha8Rng {
        if self.generator.is_none() {
            self.start_generator();
        }
        self.position = self.position.wrapping_add(words);
        self.generator.as_mut().expect("the generator was started")
    }

    #[inline(never)]
    fn start_generator(&mut self) {
        super::chance::note_draw();
        let generator = self.generator.insert(ChaCha8Rng::from_seed(self.key));
        generator.set_stream(self.item);
        if self.position > 0 {
            generator.set_word_pos(self.position.into());
        }
    }

    /// Returns the next 64 random bits.
    #[inline]
    pub fn next_u64(&mut self) -> u64 {
        self.generator_for(2).next_u64()
    }

    /// Returns a uniform sample from the open interval (0, 1). The result is an odd multiple of
    /// 2^-53, so the mean is exactly one half, and the logarithms of the sample and of its
    /// complement are finite.
    #[inline]
    pub fn unit_open(&mut self) -> f64 {
        const UNIT: f64 = 1.0 / (1_u64 << 53) as f64;
        ((self.next_u64() >> 11) | 1) as f64 * UNIT
    }

    /// Returns an unbiased uniform integer in `0..n`, by multiplication with rejection (Lemire
    /// 2019). Panics if `n` is 0.
    #[inline]
    pub fn below(&mut self, n: u32) -> u32 {
        assert!(n > 0, "cannot choose from an empty range");
        if n == 1 && self.generator.is_none() {
            // Nothing is left to chance.
            self.position = self.position.wrapping_add(2);
            return 0;
        }
        let n = u64::from(n);
        let mut product = u128::from(self.next_u64()) * u128::from(n);
        if (product as u64) < n {
            // Reject 2^64 mod n of the possible draws, so that the rest divide evenly among the n
            // results.
            let threshold = n.wrapping_neg() % n;
            while (product as u64) < threshold {
                product = u128::from(self.next_u64()) * u128::from(n);
            }
        }
        (product >> 64) as u32
    }

    /// Returns whether the stream has advanced past position zero. A keyed stream for an attempt
    /// other than 0 starts past zero, so it returns `true` even before its first draw.
    pub(crate) fn has_drawn(&self) -> bool {
        self.position > 0
    }

    /// Folds the stream's state into `digest` at level [`DigestLevel::Draws`]. The key, the item
    /// and the position determine every draw so far, so folding them once is enough and individual
    /// draws need not be folded. Call this at the end of the run, or after an item's last draw.
    #[inline]
    pub(crate) fn fold_into(&self, digest: &mut Digest) {
        let key_prefix = self.key.first_chunk().expect("a key has 32 bytes");
        digest.fold(DigestLevel::Draws, u64::from_le_bytes(*key_prefix));
        digest.fold(DigestLevel::Draws, self.item);
        digest.fold(DigestLevel::Draws, self.position);
    }
}

impl TryRng for RandomStream {
    type Error = Infallible;

    #[inline]
    fn try_next_u32(&mut self) -> Result<u32, Infallible> {
        self.generator_for(1).try_next_u32()
    }

    #[inline]
    fn try_next_u64(&mut self) -> Result<u64, Infallible> {
        self.generator_for(2).try_next_u64()
    }

    #[inline]
    fn try_fill_bytes(&mut self, bytes: &mut [u8]) -> Result<(), Infallible> {
        self.generator_for(bytes.len().div_ceil(4) as u64).try_fill_bytes(bytes)
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use rand::RngExt;
    use rand::distr::Uniform;

    use super::*;

    fn first_draws<const N: usize>(mut stream: RandomStream) -> [u64; N] {
        std::array::from_fn(|_| stream.next_u64())
    }

    #[test]
    fn streams_match_golden_values() {
        let streams = RandomStreams::new(1993, 7);
        let draws: [[u64; 2]; 6] = [
            first_draws(streams.stream("arrivals")),
            first_draws(streams.stream("")),
            first_draws(RandomStreams::new(0, 0).stream("arrivals")),
            first_draws(streams.keyed("pages").at(12, 0)),
            first_draws(streams.keyed("pages").at(12, 3)),
            first_draws(streams.keyed("pages").at(u64::MAX, u32::MAX)),
        ];
        assert_eq!(
            draws.as_flattened(),
            [
                0xD321_C679_A5C6_7A49,
                0xFBE3_BB25_78ED_2FE4,
                0xB0C6_A92C_4F15_E8F1,
                0xC55B_0177_44D7_A11E,
                0x7D4C_D5E6_26F1_557D,
                0x9683_0B4C_BDDE_2649,
                0x0F32_C9A3_D048_BB71,
                0xA0A5_4FA3_F5F2_9C71,
                0x4A9D_CAF8_5587_F599,
                0xB316_CE03_B242_9DC6,
                0x7D28_5DD9_4845_8807,
                0xC139_7962_57B1_554F
            ]
        );
        let mut stream = streams.stream("units");
        let uniform_bits: [u64; 2] = std::array::from_fn(|_| stream.unit_open().to_bits());
        assert_eq!(uniform_bits, [0x3FEF_3C0E_9EB8_0D8D, 0x3FDD_27A6_1D61_6DE2]);
        let integers: [u32; 8] = std::array::from_fn(|_| stream.below(10));
        assert_eq!(integers, [8, 7, 8, 1, 9, 7, 2, 4]);
    }

    #[test]
    fn stream_works_as_a_rand_generator() {
        let stream = || RandomStreams::new(3, 0).stream("dice");
        let mut bytes = [0; 8];
        stream().fill_bytes(&mut bytes);
        assert_eq!(u64::from_le_bytes(bytes), stream().next_u64());
        assert_eq!(stream().next_u32(), stream().next_u64() as u32);
        let die = Uniform::new_inclusive(1, 6).expect("the range is valid");
        let mut faces: Vec<u32> = stream().sample_iter(die).take(100).collect();
        faces.sort_unstable();
        faces.dedup();
        assert_eq!(faces, [1, 2, 3, 4, 5, 6]);
    }

    #[test]
    fn stream_depends_only_on_seed_replication_kind_and_name() {
        let prefixes: [[u64; 4]; 7] = [
            first_draws(RandomStreams::new(1, 2).stream("a")),
            first_draws(RandomStreams::new(2, 2).stream("a")),
            first_draws(RandomStreams::new(1, 1).stream("a")),
            first_draws(RandomStreams::new(1, 2).stream("ab")),
            first_draws(RandomStreams::new(1, 2).keyed("a").at(0, 0)),
            first_draws(RandomStreams::new(1, 2).keyed("a").at(0, 1)),
            first_draws(RandomStreams::new(1, 2).keyed("a").at(1, 0)),
        ];
        for (index, prefix) in prefixes.iter().enumerate() {
            assert!(
                !prefixes[..index].contains(prefix),
                "stream {index} duplicates an earlier stream"
            );
        }
        let streams = RandomStreams::new(1, 2);
        let mut added = streams.stream("added later");
        added.next_u64();
        assert_eq!(first_draws(streams.stream("a")), prefixes[0]);
    }

    #[test]
    fn item_draws_do_not_depend_on_request_order() {
        let pages = RandomStreams::new(5, 0).keyed("pages");
        let forwards: Vec<[u64; 70]> = (0..4).map(|item| first_draws(pages.at(item, 1))).collect();
        let backwards: Vec<[u64; 70]> =
            (0..4).rev().map(|item| first_draws(pages.at(item, 1))).collect();
        assert!(forwards.iter().eq(backwards.iter().rev()));
    }

    #[test]
    fn digest_depends_on_stream_identity_and_position() {
        let digest_of = |stream: &RandomStream| {
            let mut digest = Digest::EMPTY;
            stream.fold_into(&mut digest);
            digest.get(DigestLevel::Draws)
        };
        let streams = RandomStreams::new(1, 0);
        let mut digests = vec![digest_of(&streams.stream("b"))];
        let pages = streams.keyed("pages");
        digests.extend([pages.at(1, 0), pages.at(0, 1)].iter().map(digest_of));
        let mut stream = streams.stream("a");
        for _ in 0..200 {
            digests.push(digest_of(&stream));
            stream.next_u64();
        }
        let count = digests.len();
        digests.sort_unstable();
        digests.dedup();
        assert_eq!(digests.len(), count);
    }

    #[test]
    fn unit_open_has_uniform_mean_and_variance() {
        const DRAWS: u32 = 100_000;
        let mut stream = RandomStreams::new(11, 0).stream("units");
        let mut sum = 0.0;
        let mut squares = 0.0;
        for _ in 0..DRAWS {
            let deviation = stream.unit_open() - 0.5;
            sum += deviation;
            squares += deviation * deviation;
        }
        // The mean has standard error sqrt(1/12/n); the mean square sqrt(1/180/n).
        let draws = f64::from(DRAWS);
        assert!((sum / draws).abs() < 4.0 * (1.0 / 12.0 / draws).sqrt());
        assert!((squares / draws - 1.0 / 12.0).abs() < 4.0 * (1.0 / 180.0 / draws).sqrt());
    }

    #[test]
    fn below_is_uniform() {
        const DRAWS: u32 = 70_000;
        let mut counts = [0_u32; 7];
        let mut stream = RandomStreams::new(12, 0).stream("below");
        (0..DRAWS).for_each(|_| counts[stream.below(7) as usize] += 1);
        let expected = f64::from(DRAWS) / 7.0;
        let squared_deviations: f64 = counts
            .iter()
            .map(|&n| {
                let deviation = f64::from(n) - expected;
                deviation * deviation
            })
            .sum();
        // The 99.9th percentile of the chi-squared distribution with 6 degrees of freedom is 22.46.
        assert!(squared_deviations / expected < 22.46, "{counts:?}");
    }

    #[test]
    #[should_panic(expected = "cannot choose from an empty range")]
    fn below_panics_on_empty_range() {
        RandomStreams::new(0, 0).stream("x").below(0);
    }

    proptest! {
        #[test]
        fn unit_open_and_below_stay_in_range(seed: u64, item: u64, attempt: u32, n in 1_u32..) {
            let mut stream = RandomStreams::new(seed, 0).keyed("x").at(item, attempt);
            let sample = stream.unit_open();
            prop_assert!(0.0 < sample && sample < 1.0);
            prop_assert!(stream.below(n) < n);
        }
    }
}
