//! Counts the lines that logged calls need, if their starts are known only roughly.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BinaryHeap};

use crate::base::units::{Date, Span};

/// Returns the fewest lines found on which each of `calls` can start at most `slack` after its date.
/// Each has a date and a duration, and they are in the order of their dates.
pub(super) fn fewest_lines(calls: &[(Date, Span)], slack: Span) -> u32 {
    let mut lines = lines_by_best_fit(calls, slack);
    while slack > Span::ZERO && lines > 1 && fit_in_order(calls, slack, lines - 1) {
        lines -= 1;
    }
    lines
}

/// Gives each call the line that became free last, which leaves the others for calls that must start
/// sooner. Adds a line if none is free in time.
fn lines_by_best_fit(calls: &[(Date, Span)], slack: Span) -> u32 {
    // For each date, the number of lines that become free then.
    let mut free_from = BTreeMap::<Date, u32>::new();
    let mut lines = 0;
    for &(date, duration) in calls {
        let latest = free_from.range_mut(..=date + slack).next_back();
        let mut start = date;
        if let Some((&free_at, count)) = latest {
            *count -= 1;
            if *count == 0 {
                free_from.remove(&free_at);
            }
            start = free_at.max(date);
        } else {
            lines += 1;
        }
        *free_from.entry(start + duration).or_default() += 1;
    }
    lines
}

/// Returns whether all calls are in time if each starts as early as `lines` lines allow. That holds
/// for the site's real lines if the log has its calls in their real order.
fn fit_in_order(calls: &[(Date, Span)], slack: Span, lines: u32) -> bool {
    let mut free_from: BinaryHeap<_> = (0..lines).map(|_| Reverse(calls[0].0)).collect();
    calls.iter().all(|&(date, duration)| {
        let start = free_from.pop().map_or(date, |Reverse(free_at)| free_at.max(date));
        free_from.push(Reverse(start + duration));
        start <= date + slack
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::engine::RandomStreams;

    #[test]
    fn starts_that_are_cut_to_the_minute_add_no_lines() {
        for lines in 1..=8 {
            let mut stream = RandomStreams::new(lines, 0).stream("calls");
            let mut free_from = vec![0_u64; lines as usize];
            let mut calls = Vec::new();
            for _ in 0..500 {
                let line = free_from.iter_mut().min().unwrap();
                let duration = 20 + u64::from(stream.below(200));
                calls.push((
                    Date::MONDAY + Span::from_secs(*line / 60 * 60),
                    Span::from_secs(duration),
                ));
                *line += duration + 3;
            }
            assert_eq!(u64::from(fewest_lines(&calls, Span::from_secs(59))), lines);
        }
    }
}
