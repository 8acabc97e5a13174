//! Detects the warm-up period: the initial observations that are biased by a run's starting state.

/// The number of observations averaged in each batch.
const BATCH_SIZE: usize = 5;

/// The fewest batches that allow an estimate.
const MIN_BATCHES: usize = 10;

/// Returns the number of initial observations to discard, by the MSER-5 rule (White, Cobb and
/// Spratt 2000, Proceedings of the Winter Simulation Conference, 755-760).
///
/// The rule averages the observations in batches of five. It discards as many initial batches as
/// minimises the standard error of the mean of the remaining batches, which it treats as
/// independent. It considers discarding at most half. With only a few batches left, the standard
/// error could be small by chance, or because those batches are all equal.
///
/// Returns `None` if the minimum lies at that limit, which suggests that the warm-up lasts longer,
/// or if there are fewer than ten batches.
pub(crate) fn mser5(observations: &[f64]) -> Option<usize> {
    let means: Vec<f64> = observations
        .as_chunks::<BATCH_SIZE>()
        .0
        .iter()
        .map(|batch| batch.iter().sum::<f64>() / BATCH_SIZE as f64)
        .collect();
    // Iterate backwards, so that each step adds one batch mean to the sums.
    let mut sum = 0.0;
    let mut sum_of_squares = 0.0;
    let mut best = None;
    let last_mean = means.last()?;
    for (discarded, mean) in means.iter().enumerate().rev() {
        // Subtracting a constant leaves the variance unchanged and reduces rounding error.
        let value = mean - last_mean;
        sum += value;
        sum_of_squares += value * value;
        let count = (means.len() - discarded) as f64;
        if discarded <= means.len() / 2 {
            let squared_std_error = (sum_of_squares - sum * sum / count) / (count * count);
            if best.is_none_or(|(_, best_error)| squared_std_error <= best_error) {
                best = Some((discarded, squared_std_error));
            }
        }
    }
    if means.len() < MIN_BATCHES {
        return None;
    }
    let (discarded, _) = best?;
    (discarded < means.len() / 2).then_some(discarded * BATCH_SIZE)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns deterministic noise between -0.5 and 0.5.
    fn noise(count: usize) -> impl Iterator<Item = f64> {
        (0..count as u64).map(|index| {
            let mixed = (index + 1).wrapping_mul(0x9e37_79b9_7f4a_7c15);
            ((mixed ^ (mixed >> 29)).wrapping_mul(0xbf58_476d_1ce4_e5b9) >> 40) as f64
                / (1_u64 << 24) as f64
                - 0.5
        })
    }

    #[test]
    fn initial_bias_is_discarded() {
        let with_initial_bias = |offset: f64| -> Vec<f64> {
            let bias = (0..1_000).map(|index| if index < 100 { offset } else { 0.0 });
            noise(1_000).zip(bias).map(|(noise, bias)| noise + bias).collect()
        };
        for offset in [10.0, -10.0] {
            let discarded = mser5(&with_initial_bias(offset)).unwrap();
            assert!((100..=150).contains(&discarded), "{discarded}");
        }
        let decaying: Vec<_> = noise(1_000)
            .zip(0..)
            .map(|(noise, index)| noise + 10.0 * libm::pow(0.97, f64::from(index)))
            .collect();
        let discarded = mser5(&decaying).unwrap();
        assert!((60..250).contains(&discarded), "{discarded}");
    }

    #[test]
    fn stationary_series_is_mostly_kept() {
        let steady: Vec<_> = noise(1_000).collect();
        assert!(mser5(&steady).unwrap() < 300);
        assert_eq!(mser5(&[3.0; 100]), Some(0));
        // This resembles the delivery times of a network with almost no queueing.
        let nearly_constant: Vec<_> =
            (0..1_000).map(|index| if index % 97 == 3 { 9.0 } else { 3.0 }).collect();
        assert!(mser5(&nearly_constant).unwrap() < 100);
    }

    #[test]
    fn short_or_trending_series_gives_no_estimate() {
        assert_eq!(mser5(&[]), None);
        assert_eq!(mser5(&[1.0; 49]), None);
        let trending: Vec<_> = (0..500).map(f64::from).collect();
        assert_eq!(mser5(&trending), None);
    }
}
