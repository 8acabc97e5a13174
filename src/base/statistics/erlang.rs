//! The Erlang B (loss) and Erlang C (delay) formulas (Erlang 1917, The Post Office Electrical
//! Engineers' Journal 10, 189-197).

/// Erlang B: returns the blocking probability of `offered` erlangs of Poisson traffic on `lines`
/// lines, when blocked calls are cleared. Computed by recursion over the number of lines. Holds for
/// any distribution of holding times.
pub fn loss(lines: u32, offered: f64) -> f64 {
    (1..=lines).fold(1.0, |blocking_probability, line| {
        let overflow = offered * blocking_probability;
        overflow / (f64::from(line) + overflow)
    })
}

/// Returns the probability that exactly 0, 1, ... `channels` are busy. Each of `classes` is the
/// channels per call and the offered erlangs of a Poisson stream whose blocked calls are cleared.
/// This is the recursion of Kaufman (1981) and Roberts (1981).
pub(crate) fn occupancy(channels: u32, classes: &[(u32, f64)]) -> Vec<f64> {
    /// Larger weights are scaled down, so that none overflows.
    const MAX_WEIGHT: f64 = 1e200;
    let mut weights = vec![1.0];
    for busy in 1..=channels {
        let mut weight = 0.0;
        for &(width, erlangs) in classes.iter().filter(|(width, _)| *width <= busy) {
            weight += erlangs * f64::from(width) * weights[(busy - width) as usize];
        }
        weights.push(weight / f64::from(busy));
        if weight > MAX_WEIGHT {
            for earlier in &mut weights {
                *earlier /= weight;
            }
        }
    }
    let total: f64 = weights.iter().sum();
    weights.into_iter().map(|weight| weight / total).collect()
}

/// Erlang C: returns the probability that a call finds all `lines` busy and has to wait, for
/// exponential holding times. Returns 1 if the lines cannot carry the `offered` traffic.
pub(crate) fn delay(lines: u32, offered: f64) -> f64 {
    let n = f64::from(lines);
    if offered >= n {
        return 1.0;
    }
    let blocking_probability = loss(lines, offered);
    n * blocking_probability / (n - offered * (1.0 - blocking_probability))
}

/// Erlang C: returns the fraction of calls that wait longer than `wait`, which is measured in units
/// of the mean holding time.
pub(crate) fn delay_beyond(lines: u32, offered: f64, wait: f64) -> f64 {
    let spare_erlangs = f64::from(lines) - offered;
    if spare_erlangs <= 0.0 {
        1.0
    } else {
        delay(lines, offered) * libm::exp(-spare_erlangs * wait)
    }
}

/// Erlang C: returns the mean wait over all calls, in units of the mean holding time, or `None` if
/// the lines cannot carry the traffic.
pub(crate) fn mean_wait(lines: u32, offered: f64) -> Option<f64> {
    let spare_erlangs = f64::from(lines) - offered;
    (spare_erlangs > 0.0).then(|| delay(lines, offered) / spare_erlangs)
}

/// Returns the smallest number of lines in `1..=max_lines` that satisfies `is_enough`, or `None` if
/// there is none. The predicate must be monotonic: once true, it is true for all larger numbers.
pub(crate) fn min_lines(max_lines: u32, is_enough: impl Fn(u32) -> bool) -> Option<u32> {
    let mut too_few = 0;
    let mut enough = 1;
    while !is_enough(enough) {
        if enough == max_lines {
            return None;
        }
        (too_few, enough) = (enough, enough.saturating_mul(2).min(max_lines));
    }
    while enough - too_few > 1 {
        let middle = too_few.midpoint(enough);
        if is_enough(middle) {
            enough = middle;
        } else {
            too_few = middle;
        }
    }
    Some(enough)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn assert_near(value: f64, expected: f64) {
        assert!((value / expected - 1.0).abs() < 1e-9, "{value} is not {expected}");
    }

    #[test]
    fn erlang_b_matches_tables() {
        // Values for M/M/c/c, computed with exact rational arithmetic.
        assert_near(loss(2, 1.0), 0.2);
        assert_near(loss(5, 3.0), 0.110_054_347_826_087);
        assert_near(loss(10, 5.0), 0.018_384_570_336_6);
        assert_near(loss(30, 25.0), 0.052_603_172_228_1);
        // Standard Erlang B tables give 8.108 erlangs for 15 lines at 1 % blocking.
        assert!((loss(15, 8.108) - 0.01).abs() < 1e-5);
        assert_near(loss(0, 3.0), 1.0);
    }

    #[test]
    fn erlang_c_matches_tables() {
        assert_near(delay(3, 300.0 / 182.5), 0.290_751_380_312);
        assert_near(delay(5, 4.0), 0.554_112_554_113);
        assert_near(delay(10, 8.0), 0.409_180_150_796);
        assert_near(delay(3, 3.0), 1.0);
        // Bronson 1982, example 24.6: with 3 servers, 300 arrivals per year and a service rate of
        // 182.5 per year, the mean wait is 0.001175 years.
        assert!((mean_wait(3, 300.0 / 182.5).unwrap() / 182.5 - 0.001_175).abs() < 1e-5);
        assert_eq!(mean_wait(3, 4.0), None);
        assert_near(delay_beyond(5, 4.0, 0.0), delay(5, 4.0));
        assert_near(delay_beyond(5, 4.0, 1.0), delay(5, 4.0) * libm::exp(-1.0));
    }

    #[test]
    fn min_lines_finds_the_smallest_sufficient_count() {
        assert_eq!(min_lines(100, |lines| loss(lines, 8.108) <= 0.010_01), Some(15));
        assert_eq!(min_lines(3, |lines| loss(lines, 100.0) < 0.01), None);
        for threshold in 1..=100 {
            assert_eq!(min_lines(100, |lines| lines >= threshold), Some(threshold));
        }
        assert_eq!(min_lines(100, |lines| lines > 100), None);
    }
}
