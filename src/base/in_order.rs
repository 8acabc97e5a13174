//! A parallel map that returns its results in input order.

use std::num::NonZeroUsize;

use super::workers::run_parallel;

/// Applies `work` to each item on at most `threads` threads, and returns the results in the order
/// of `items`.
pub fn map<T: Sync, R: Send>(
    items: &[T],
    threads: NonZeroUsize,
    work: impl Fn(&T) -> R + Sync,
) -> Vec<R> {
    let indices: Vec<usize> = (0..items.len()).collect();
    let mut results: Vec<Option<R>> = items.iter().map(|_| None).collect();
    run_parallel(
        &indices,
        threads,
        |&index| Some(work(&items[index])),
        |&index, result| {
            results[index] = Some(result);
            true
        },
    );
    results.into_iter().map(|result| result.expect("every item was processed")).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn results_are_in_input_order() {
        let items: Vec<u64> = (0..100).collect();
        let squares: Vec<u64> = items.iter().map(|item| item * item).collect();
        for threads in [1, 2, 7, 200] {
            let threads = NonZeroUsize::new(threads).expect("not zero");
            assert_eq!(map(&items, threads, |item| item * item), squares);
            assert_eq!(map(&items[..0], threads, |item| item * item), [0_u64; 0]);
        }
    }

    #[test]
    #[should_panic(expected = "item 3")]
    fn worker_panic_is_propagated() {
        let threads = NonZeroUsize::new(2).expect("not zero");
        map(&[1, 2, 3, 4], threads, |item| assert_ne!(*item, 3, "item 3"));
    }
}
