//! Replays calls on any number of lines at once, to count those that find all lines busy.

use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::ops::Add;

/// Gives each of `calls`, a start and a duration in the order of the starts, the lowest free line.
/// Those that get a higher line than the n-th are the ones that n lines block, if such calls are
/// lost. Returns the index of each call's line.
pub(super) fn assign_lines<T, D>(calls: impl Iterator<Item = (T, D)>) -> Vec<usize>
where
    T: Copy + Ord + Add<D, Output = T>,
{
    let mut busy = BinaryHeap::<Reverse<(T, usize)>>::new();
    let mut free = BinaryHeap::new();
    let mut lines = Vec::new();
    for (start, duration) in calls {
        while let Some(&Reverse((_, line))) = busy.peek().filter(|it| it.0.0 <= start) {
            busy.pop();
            free.push(Reverse(line));
        }
        let line = free.pop().map_or(busy.len(), |Reverse(line)| line);
        lines.push(line);
        busy.push(Reverse((start + duration, line)));
    }
    lines
}

/// For each number of lines from 0, the number of calls that they block. It ends before the first
/// number that blocks none.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct BlockingCurve(Vec<f64>);

impl BlockingCurve {
    /// Counts calls by the lines that [`assign_lines`] gave them.
    pub(super) fn new(lines: impl Iterator<Item = usize>) -> Self {
        let mut counts: Vec<f64> = Vec::new();
        for line in lines {
            counts.resize(counts.len().max(line + 1), 0.0);
            counts[line] += 1.0;
        }
        for line in (1..counts.len()).rev() {
            counts[line - 1] += counts[line];
        }
        Self(counts)
    }

    /// Returns the curve for the calls of all `parts` together.
    pub(crate) fn sum<'c>(parts: impl Iterator<Item = &'c Self>) -> Self {
        let mut sum: Vec<f64> = Vec::new();
        for Self(part) in parts {
            sum.resize(sum.len().max(part.len()), 0.0);
            sum.iter_mut().zip(part).for_each(|(sum, count)| *sum += count);
        }
        Self(sum)
    }

    /// Returns the sum of `parts`, raised by this many standard errors. The parts are independent
    /// samples, such as days.
    pub(crate) fn upper_bound(parts: &[Self], standard_errors: f64) -> Self {
        let sum = Self::sum(parts.iter());
        let count = parts.len() as f64;
        let bound = |lines: usize| {
            let residuals =
                parts.iter().map(|part| part.blocked(lines) - part.calls() * sum.on(lines));
            let variance = residuals.map(|it| it * it).sum::<f64>() * count / (count - 1.0);
            sum.blocked(lines) + standard_errors * variance.sqrt()
        };
        Self((0..sum.0.len()).map(bound).collect())
    }

    pub(crate) fn calls(&self) -> f64 {
        self.blocked(0)
    }

    fn blocked(&self, lines: usize) -> f64 {
        self.0.get(lines).copied().unwrap_or(0.0)
    }

    /// Returns the fraction of the calls that `lines` lines block.
    pub(crate) fn on(&self, lines: usize) -> f64 {
        self.blocked(lines) / self.calls().max(1.0)
    }

    /// Returns the fewest lines that block less than `fraction` of the calls.
    pub(crate) fn lines_for(&self, fraction: f64) -> usize {
        (0..self.0.len()).find(|lines| self.on(*lines) < fraction).unwrap_or(self.0.len())
    }

    /// Like [`Self::lines_for`], interpolated between whole numbers.
    pub(crate) fn fractional_lines_for(&self, fraction: f64) -> f64 {
        let lines = self.lines_for(fraction).max(1);
        let above = self.on(lines - 1);
        let below = self.on(lines);
        lines as f64 - (fraction - below) / (above - below)
    }
}
