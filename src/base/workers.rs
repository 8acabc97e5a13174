//! A worker pool that processes a list and reports each result as soon as it is ready.

use std::num::NonZeroUsize;
use std::panic::resume_unwind;
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::thread;

/// Applies `work` to each item on at most `threads` threads, and passes the results to `on_result`,
/// one at a time and in no particular order. No further item is started once `work` returns `None`
/// or `on_result` returns `false`. Returns `true` unless the work was stopped in that way.
pub(crate) fn run_parallel<T: Sync, R: Send>(
    items: &[T],
    threads: NonZeroUsize,
    work: impl Fn(&T) -> Option<R> + Sync,
    on_result: impl FnMut(&T, R) -> bool + Send,
) -> bool {
    let next = AtomicUsize::new(0);
    let stopped = AtomicBool::new(false);
    let on_result = Mutex::new(on_result);
    let worker = || {
        while !stopped.load(Ordering::Relaxed) {
            let Some(item) = items.get(next.fetch_add(1, Ordering::Relaxed)) else { return };
            let should_continue = work(item).is_some_and(|result| {
                // A poisoned mutex stops all workers.
                on_result.lock().is_ok_and(|mut on_result| on_result(item, result))
            });
            if !should_continue {
                stopped.store(true, Ordering::Relaxed);
            }
        }
    };
    run_on_threads(threads.get().min(items.len()), &worker);
    !stopped.into_inner()
}

/// Runs `worker` on `count` threads at once. Not generic, so that spawning is compiled once.
fn run_on_threads(count: usize, worker: &(dyn Fn() + Sync)) {
    if count <= 1 {
        // Use the calling thread. This also works in a browser, which cannot spawn threads.
        return worker();
    }
    thread::scope(|scope| {
        let workers: Vec<_> = (0..count).map(|_| scope.spawn(worker)).collect();
        for worker in workers {
            worker.join().unwrap_or_else(|panic| resume_unwind(panic));
        }
    });
}

#[cfg(test)]
mod tests {
    use super::*;

    fn threads(count: usize) -> NonZeroUsize {
        NonZeroUsize::new(count).expect("not zero")
    }

    #[test]
    fn each_item_is_processed_once() {
        let items: Vec<u64> = (0..100).collect();
        for count in [1, 2, 7, 200] {
            let mut processed = Vec::new();
            let is_complete = run_parallel(
                &items,
                threads(count),
                |item| Some(item * item),
                |&item, square| {
                    assert_eq!(square, item * item);
                    processed.push(item);
                    true
                },
            );
            processed.sort_unstable();
            assert!(is_complete && processed == items);
        }
        assert!(run_parallel(&items[..0], threads(3), |_| Some(()), |_, ()| true));
    }

    #[test]
    fn no_item_starts_after_a_stop_request() {
        let items: Vec<u64> = (0..100).collect();
        let mut processed = 0;
        let none_after_five = |&item: &u64| (item < 5).then_some(());
        let mut count_result = |_: &u64, ()| {
            processed += 1;
            true
        };
        assert!(!run_parallel(&items, threads(1), none_after_five, &mut count_result));
        assert_eq!(processed, 5);
        let mut processed = 0;
        assert!(!run_parallel(
            &items,
            threads(1),
            |_| Some(()),
            |_, ()| {
                processed += 1;
                processed < 3
            }
        ));
        assert_eq!(processed, 3);
    }
}
