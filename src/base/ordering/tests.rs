//! Compares the replacements with the standard library.

use std::collections::{BTreeMap, BTreeSet};

use proptest::collection::vec;
use proptest::prelude::*;
use rand::SeedableRng as _;
use rand_chacha::ChaCha8Rng;

use super::*;

proptest! {
    #[test]
    fn order_matches_the_standard_stable_sort(keys in vec(0..8_u8, 0..100)) {
        let mut actual: Vec<_> = keys.into_iter().enumerate().collect();
        let mut expected = actual.clone();
        actual.stable_sort_by_key(|&(_, key)| key);
        expected.sort_by_key(|&(_, key)| key);
        prop_assert_eq!(actual, expected);
    }
}

#[track_caller]
fn assert_same_map(actual: &CompactMap<u32, u32>, expected: &BTreeMap<u32, u32>) {
    assert_eq!(actual.len(), expected.len());
    assert_eq!(format!("{actual:?}"), format!("{expected:?}"));
    assert!(actual.iter().rev().eq(expected.iter().rev()));
    assert!(actual.clone().into_iter().eq(expected.clone()));
    let reversed: CompactMap<_, _> = expected.clone().into_iter().rev().collect();
    assert_eq!(*actual, reversed);
}

/// The larger maps fill several blocks of their order, and the final removals empty each.
#[test]
fn map_matches_the_standard_map() {
    for key_count in [1, 3, 40, 700, 3_000] {
        let mut rng = ChaCha8Rng::seed_from_u64(key_count.into());
        let mut actual = CompactMap::new();
        let mut expected = BTreeMap::new();
        for step in 1..=10_000 {
            let key = rng.random_range(0..key_count);
            match rng.random_range(0..4) {
                0 => assert_eq!(actual.insert(key, step), expected.insert(key, step)),
                1 => assert_eq!(actual.remove(&key), expected.remove(&key)),
                2 => assert_eq!(actual.get_mut(&key), expected.get_mut(&key)),
                _ => assert_eq!(
                    actual.entry(key).or_insert(step),
                    expected.entry(key).or_insert(step)
                ),
            }
            if step % 1_000 == 0 {
                assert_same_map(&actual, &expected);
            }
            if step % 3_000 == 0 {
                assert!(actual.iter_mut().eq(expected.iter_mut()));
                actual.retain(|key, value| (key + *value) % 5 != 0);
                expected.retain(|key, value| (key + *value) % 5 != 0);
            }
        }
        for key in 0..key_count {
            assert_eq!(actual.remove(&key), expected.remove(&key));
            assert_eq!(actual.get(&(key + 1)), expected.get(&(key + 1)));
        }
        assert_same_map(&actual, &expected);
    }
}

#[test]
fn set_matches_the_standard_set() {
    let mut rng = ChaCha8Rng::seed_from_u64(1);
    let mut actual = CompactSet::new();
    let mut expected = BTreeSet::new();
    for _ in 0..1_000 {
        let [inserted, sought] = [(); 2].map(|()| rng.random_range(0..600).to_string());
        assert_eq!(actual.insert(inserted.clone()), expected.insert(inserted));
        assert_eq!(actual.contains(sought.as_str()), expected.contains(sought.as_str()));
    }
    assert_eq!(format!("{actual:#?}"), format!("{expected:#?}"));
    assert!(actual.into_iter().eq(expected));
}
