//! A seeded mutation fuzzer for the TIFF reader. `FAXSIM_TIFF_RUNS` sets the number of files to
//! try, and `FAXSIM_TIFF_SEED` the seed of the first.

use std::panic;

use rand::seq::IndexedRandom as _;
use rand::{RngExt as _, SeedableRng as _};
use rand_chacha::ChaCha8Rng;

use super::super::bitmap::Bitmap;
use super::super::codec::EncodingScheme;
use super::super::read_each;
use super::builder::{SHADED_FORMATS, TestPage, build, compress, shaded_noise, strokes};

/// The tags that the reader knows.
const TAGS: [u16; 25] = [
    254, 256, 257, 258, 259, 262, 266, 273, 274, 277, 278, 279, 282, 283, 284, 292, 296, 317, 320,
    322, 323, 324, 325, 338, 339,
];

/// Returns a small number, or one at or next to a power of two.
fn awkward_number(rng: &mut ChaCha8Rng) -> u64 {
    if rng.random() {
        return rng.random_range(0..10);
    }
    (1_u128 << rng.random_range(0..=64)).wrapping_add_signed(rng.random_range(-1..=1)) as u64
}

/// Returns a valid page that repeats one strip or tile.
fn valid_page(rng: &mut ChaCha8Rng) -> TestPage {
    use EncodingScheme::{CcittRle, Mh, Mmr, Mr};
    let width = rng.random_range(1..80);
    let height = rng.random_range(1..12);
    let mut planes = 1;
    let page = if rng.random() {
        let scheme = *[Mh, Mr(2), Mr(4), Mmr, CcittRle].choose(rng).unwrap();
        TestPage::fax(&strokes(rng, width, height), scheme)
    } else {
        let format = *SHADED_FORMATS.choose(rng).unwrap();
        let mut page = if rng.random_ratio(1, 4) {
            TestPage::uncompressed(&strokes(rng, width, height))
        } else if rng.random() {
            shaded_noise(rng, format, width, height)
        } else {
            planes = format.2;
            shaded_noise(rng, format, width, height).with(284, &[2])
        };
        let compression = *[1, 5, 8, 32_773].choose(rng).unwrap();
        page.blocks[0] = compress(&page.blocks[0], compression);
        page.with(259, &[compression]).with(317, &[rng.random_range(1..=2)])
    };
    let width = u64::from(width);
    let height = u64::from(height);
    let across = rng.random_range(1..=3);
    let down = rng.random_range(1..=3);
    let mut page = match across {
        1 => page.with(278, &[height]),
        _ => page.with(322, &[width]).with(323, &[height]),
    };
    page.blocks = vec![page.blocks[0].clone(); (across * down * planes) as usize];
    page.with(256, &[across * width - rng.random_range(0..width) * (across - 1).min(1)])
        .with(257, &[down * height - rng.random_range(0..height)])
        .with(274, &[rng.random_range(1..=8)])
}

/// Overwrites, inserts or removes some bytes.
fn mutate_bytes(rng: &mut ChaCha8Rng, bytes: &mut Vec<u8>) {
    if bytes.is_empty() {
        return;
    }
    let at = rng.random_range(0..bytes.len());
    let end = (at + rng.random_range(1..=8)).min(bytes.len());
    match rng.random_range(0..8) {
        0..3 => bytes[at] ^= 1 << rng.random_range(0..8),
        3 => bytes[at..end].copy_from_slice(&awkward_number(rng).to_le_bytes()[..end - at]),
        4 => bytes[at..end].fill(*[0, 0xFF].choose(rng).unwrap()),
        5 => bytes.insert(at, rng.random()),
        6 => drop(bytes.drain(at..end)),
        _ => bytes.truncate(at),
    }
}

/// Returns a valid file, and a copy with mutations in its tags, its image data or anywhere.
fn valid_and_mutated_file(rng: &mut ChaCha8Rng) -> [Vec<u8>; 2] {
    let mut pages: Vec<_> = (0..rng.random_range(1..=2)).map(|_| valid_page(rng)).collect();
    let is_big_endian = rng.random();
    let is_bigtiff = rng.random();
    let valid = build(&pages, is_big_endian, is_bigtiff);
    let mut file_mutations = 0;
    for _ in 0..rng.random_range(1..=4) {
        let index = rng.random_range(0..pages.len());
        let TestPage { tags, blocks } = &mut pages[index];
        match rng.random_range(0..5) {
            0 | 1 => {
                let count = *[0, 1, 1, 1, 2, 6].choose(rng).unwrap();
                let values = (0..count).map(|_| awkward_number(rng)).collect();
                tags.insert(*TAGS.choose(rng).unwrap(), values);
            }
            2 | 3 => {
                let index = rng.random_range(0..blocks.len());
                mutate_bytes(rng, &mut blocks[index]);
            }
            _ => file_mutations += 1,
        }
    }
    let mut mutated = build(&pages, is_big_endian, is_bigtiff);
    for _ in 0..file_mutations {
        mutate_bytes(rng, &mut mutated);
    }
    [valid, mutated]
}

#[test]
fn mutated_files_are_read_or_refused_without_a_panic() {
    let setting = |name, default| std::env::var(name).map_or(default, |it| it.parse().unwrap());
    let first: u64 = setting("FAXSIM_TIFF_SEED", 0);
    let runs: u64 = setting("FAXSIM_TIFF_RUNS", 1_000);
    let mut clean = 0;
    let mut damaged = 0;
    let mut refused = 0;
    let read_notes = |file: &[u8]| {
        read_each(file, &mut |page| {
            assert!(Bitmap::is_valid_size(page.bitmap().width(), page.bitmap().height()));
        })
    };
    let has_damage = |notes: Vec<String>| notes.iter().any(|note| note.starts_with("line"));
    for seed in first..first + runs {
        let [valid, mutated] = valid_and_mutated_file(&mut ChaCha8Rng::seed_from_u64(seed));
        if seed % 8 == 0 {
            assert_eq!(read_notes(&valid).map(has_damage), Ok(false), "seed {seed}");
        }
        let outcome = panic::catch_unwind(|| read_notes(&mutated).map(has_damage))
            .unwrap_or_else(|_| panic!("repeat with FAXSIM_TIFF_SEED={seed} FAXSIM_TIFF_RUNS=1"));
        match outcome {
            Ok(false) => clean += 1,
            Ok(true) => damaged += 1,
            Err(_) => refused += 1,
        }
    }
    println!("{runs} files: {clean} read, {damaged} read with damage, {refused} refused");
    // The mutations must neither miss the decoders nor all be stopped at the header.
    assert!(runs < 1_000 || clean.min(damaged).min(refused) > runs / 20);
}
