//! Finds the minimal points of a grid that meet the targets, with few tests. A point has one index
//! on each axis. Raising an index is assumed never to make the result worse or the cost lower, so
//! a miss rules out all points below it, and a pass settles all points above it.
//!
//! The search tests a highest point that is still open. Unless that misses, it bisects one axis
//! after the other down to a minimal point. This is "dualize and advance" (Gunopulos et al. 2003,
//! ACM Transactions on Database Systems 28, 140-174), with a bound on the cost.

use super::candidates::Point;
use crate::base::ordering::{CompactMap, StableSort as _};
use crate::record::sizing::TargetVerdict;
use crate::sizing::capacity::search::Search;

/// The number of minimal points to find if there are costs: the cheapest and two runners-up.
const CHEAPEST_POINTS: usize = 3;

/// Decides whether a point meets the targets.
pub(super) type TestFn<'f, E> = &'f mut dyn FnMut(&[usize]) -> Result<TargetVerdict, E>;
/// Returns the cost of a point.
pub(super) type CostFn<'f, E> = &'f dyn Fn(&[usize]) -> Result<f64, E>;

/// The result of a search. With costs, `sufficient` and `undecided` are in order of cost.
#[derive(Debug)]
pub(crate) struct Frontier {
    /// The minimal points among those that meet the targets. With costs, only the cheapest few.
    pub(crate) sufficient: Vec<Point>,
    /// The points that may meet the targets. With costs, only those cheaper than any that does.
    pub(crate) undecided: Vec<Point>,
}

/// Searches a grid with `sizes` values on its axes. The highest point is tested first, and the
/// search ends there unless it meets the targets.
pub(super) fn search<'f, E>(
    sizes: &[usize],
    test: TestFn<'f, E>,
    cost: Option<CostFn<'f, E>>,
) -> Result<Frontier, E> {
    let mut search = GridSearch { test, cost, tested: Vec::new(), costs: CompactMap::new() };
    let highest: Point = sizes.iter().map(|size| size - 1).collect();
    if search.verdict(&highest)? != TargetVerdict::Yes {
        return Ok(Frontier { sufficient: Vec::new(), undecided: Vec::new() });
    }
    search.explore(highest)?;
    // In descending order, no open point lies above the first one that is found.
    let (&row_length, other_sizes) = sizes.split_last().expect("a grid has an axis");
    for row in points(other_sizes).into_iter().rev() {
        while let Some(point) = search.highest_open(&row, row_length)? {
            search.explore(point)?;
        }
    }
    let mut sufficient = search.minimal_points()?;
    let mut undecided = points(sizes);
    undecided.retain(|point| search.known(point) == Some(TargetVerdict::Undecided));
    let mut undecided = search.by_cost(undecided)?;
    if cost.is_some() {
        sufficient.truncate(CHEAPEST_POINTS);
        undecided.retain(|(cost, _)| *cost < sufficient[0].0);
    }
    let [sufficient, undecided] =
        [sufficient, undecided].map(|list| list.into_iter().map(|(_, point)| point).collect());
    Ok(Frontier { sufficient, undecided })
}

/// Returns all points of a grid in ascending order. The last axis changes fastest.
fn points(sizes: &[usize]) -> Vec<Point> {
    sizes.iter().fold(vec![Vec::new()], |rows, &size| {
        rows.iter().flat_map(|row| (0..size).map(move |index| in_row(row, index))).collect()
    })
}

/// Returns the point that has the indices of `row`, and `index` on the last axis.
fn in_row(row: &[usize], index: usize) -> Point {
    [row, &[index]].concat()
}

fn is_at_most(lower: &[usize], upper: &[usize]) -> bool {
    lower.iter().zip(upper).all(|(lower, upper)| lower <= upper)
}

struct GridSearch<'f, E> {
    test: TestFn<'f, E>,
    cost: Option<CostFn<'f, E>>,
    tested: Vec<(Point, TargetVerdict)>,
    costs: CompactMap<Point, f64>,
}

impl<E> GridSearch<'_, E> {
    /// Returns the verdict that follows from the tests so far, or `None` if `point` is open. A
    /// point between two inconclusive ones is at least as close to the limit, so it is not tested.
    fn known(&self, point: &[usize]) -> Option<TargetVerdict> {
        let with = |verdict| self.tested.iter().filter(move |it| it.1 == verdict).map(|it| &it.0);
        let is_below = |verdict| with(verdict).any(|tested| is_at_most(point, tested));
        let is_above = |verdict| with(verdict).any(|tested| is_at_most(tested, point));
        if is_below(TargetVerdict::No) {
            Some(TargetVerdict::No)
        } else if is_above(TargetVerdict::Yes) {
            Some(TargetVerdict::Yes)
        } else {
            let undecided = TargetVerdict::Undecided;
            (is_below(undecided) && is_above(undecided)).then_some(undecided)
        }
    }

    fn verdict(&mut self, point: &[usize]) -> Result<TargetVerdict, E> {
        if let Some(verdict) = self.known(point) {
            return Ok(verdict);
        }
        let verdict = (self.test)(point)?;
        self.tested.push((point.to_vec(), verdict));
        Ok(verdict)
    }

    /// Returns the cost of `point`, which is 0 if there are no costs.
    fn cost_of(&mut self, point: &[usize]) -> Result<f64, E> {
        let Some(cost) = self.cost else { return Ok(0.0) };
        if !self.costs.contains_key(point) {
            self.costs.insert(point.to_vec(), cost(point)?);
        }
        Ok(self.costs[point])
    }

    /// Tests `point`, and descends from it to a minimal point that meets the targets, and from
    /// there to a minimal one that may meet them.
    fn explore(&mut self, mut point: Point) -> Result<(), E> {
        let verdict = self.verdict(&point)?;
        if verdict == TargetVerdict::Yes {
            self.descend(&mut point, |verdict| verdict == TargetVerdict::Yes)?;
        }
        if verdict != TargetVerdict::No {
            self.descend(&mut point, |verdict| verdict != TargetVerdict::No)?;
        }
        Ok(())
    }

    /// Lowers each index of `point` in turn as far as its verdict `passes`.
    fn descend(&mut self, point: &mut Point, passes: fn(TargetVerdict) -> bool) -> Result<(), E> {
        for axis in 0..point.len() {
            point[axis] = Search::least_size(0..point[axis], None, &mut |index| {
                point[axis] = index;
                self.verdict(point).map(passes)
            })?;
        }
        Ok(())
    }

    /// Returns the highest open point of a row that is cheap enough to enter the result.
    fn highest_open(&mut self, row: &[usize], length: usize) -> Result<Option<Point>, E> {
        let mut open: Vec<_> = (0..length).map(|index| in_row(row, index)).collect();
        open.retain(|point| self.known(point).is_none());
        if self.cost.is_some()
            && let Some(&(bound, _)) = self.minimal_points()?.get(CHEAPEST_POINTS - 1)
        {
            // Bisect, because each cost requires loading a scenario.
            let affordable = Search::least_size(0..open.len(), None, &mut |index| {
                Ok(self.cost_of(&open[index])? >= bound)
            })?;
            open.truncate(affordable);
        }
        Ok(open.pop())
    }

    /// Returns the minimal points among those that met the targets, as [`Self::by_cost`] does.
    fn minimal_points(&mut self) -> Result<Vec<(f64, Point)>, E> {
        let met = || self.tested.iter().filter(|it| it.1 == TargetVerdict::Yes).map(|it| &it.0);
        let minimal = met().filter(|&point| !met().any(|it| it != point && is_at_most(it, point)));
        let minimal = minimal.cloned().collect();
        self.by_cost(minimal)
    }

    /// Returns `points` with their costs, cheapest first, and in the order of the grid if equal.
    fn by_cost(&mut self, points: Vec<Point>) -> Result<Vec<(f64, Point)>, E> {
        let priced = points.into_iter().map(|point| Ok((self.cost_of(&point)?, point)));
        let mut priced = priced.collect::<Result<Vec<_>, E>>()?;
        priced.stable_sort_by(|a, b| a.0.total_cmp(&b.0).then_with(|| a.1.cmp(&b.1)));
        Ok(priced)
    }
}

#[cfg(test)]
mod tests {
    use std::convert::Infallible;

    use proptest::collection::vec;
    use proptest::prelude::*;

    use super::*;
    use crate::base::statistics::erlang;

    /// Returns the verdict on 1 % blocking, which is inconclusive within a factor of `doubt`.
    fn erlang_verdict(lines: usize, erlangs: f64, doubt: f64) -> TargetVerdict {
        match erlang::loss(lines as u32, erlangs) {
            loss if loss <= 0.01 / doubt => TargetVerdict::Yes,
            loss if loss > 0.01 * doubt => TargetVerdict::No,
            _ => TargetVerdict::Undecided,
        }
    }

    type PointFn<'f, T> = &'f dyn Fn(&[usize]) -> T;

    fn run(
        sizes: &[usize],
        verdict: PointFn<'_, TargetVerdict>,
        cost: Option<PointFn<'_, f64>>,
    ) -> (Frontier, usize) {
        let mut tests = 0;
        let cost_fn = |point: &[usize]| Ok(cost.map_or(0.0, |cost| cost(point)));
        let mut test = |point: &[usize]| {
            tests += 1;
            Ok::<_, Infallible>(verdict(point))
        };
        let Ok(frontier) = search(sizes, &mut test, cost.is_some().then_some(&cost_fn));
        (frontier, tests)
    }

    #[test]
    fn independent_limits_take_few_tests() {
        let verdict = |point: &[usize]| erlang_verdict(point[0].min(point[1]), 10.0, 1.0);
        let (frontier, tests) = run(&[64, 64], &verdict, None);
        assert_eq!(frontier.sufficient, [[18, 18]]);
        // The highest point, a bisection of each axis, and a look along each edge.
        assert!(tests <= 1 + 2 * 6 + 2, "{tests}");
    }

    proptest! {
        /// The axes are the surviving servers, their lines, and optionally a trunk's channels.
        #[test]
        fn result_equals_brute_force(
            sizes in vec(1_usize..16, 2..=3),
            erlangs in 0.1..8.0,
            doubt in prop_oneof![Just(1.0), 1.0..8.0],
            prices in proptest::option::of(vec(0_u32..50, 3)),
        ) {
            let verdict = |point: &[usize]| {
                let channels = point.get(2).map_or(usize::MAX, |index| 2 * index);
                erlang_verdict((point[0] * point[1]).min(channels), erlangs, doubt)
            };
            let cost = |point: &[usize]| {
                let counts = [point[0], (point[0] + 1) * point[1], *point.get(2).unwrap_or(&0)];
                let items = counts.into_iter().zip(prices.iter().flatten());
                items.map(|(count, price)| count as f64 * f64::from(*price)).sum::<f64>()
            };
            let (frontier, tests) = run(&sizes, &verdict, prices.is_some().then_some(&cost));
            let with = |wanted| -> Vec<Point> {
                points(&sizes).into_iter().filter(|it| verdict(it) == wanted).collect()
            };
            let met = with(TargetVerdict::Yes);
            let mut undecided = with(TargetVerdict::Undecided);
            let mut minimal = met.clone();
            minimal.retain(|point| !met.iter().any(|it| it != point && is_at_most(it, point)));
            if met.is_empty() {
                prop_assert_eq!((frontier.sufficient.len(), tests), (0, 1));
                return Ok(());
            }
            prop_assert!(frontier.sufficient.iter().all(|point| minimal.contains(point)));
            let mut costs: Vec<_> = minimal.iter().map(|it| cost(it)).collect();
            if prices.is_some() {
                costs.sort_by(f64::total_cmp);
                costs.truncate(CHEAPEST_POINTS);
                undecided.retain(|it| cost(it) < costs[0]);
                undecided.sort_by(|a, b| cost(a).total_cmp(&cost(b)));
            }
            let found: Vec<_> = frontier.sufficient.iter().map(|it| cost(it)).collect();
            prop_assert_eq!((found, frontier.undecided), (costs, undecided));
        }
    }
}
