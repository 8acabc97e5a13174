//! Measures of how evenly load is distributed. Throughout, n is the number of loads.

/// Returns Jain's fairness index (Jain, Chiu and Hawe, DEC-TR-301, 1984): the squared sum divided
/// by n times the sum of squares. The index is 1 if all loads are equal, and 1/n if only one is
/// non-zero. Returns `None` if there is no load.
pub(crate) fn jain(loads: &[f64]) -> Option<f64> {
    let sum: f64 = loads.iter().sum();
    let sum_of_squares: f64 = loads.iter().map(|load| load * load).sum();
    (sum_of_squares > 0.0).then(|| sum * sum / (loads.len() as f64 * sum_of_squares))
}

/// Returns the standard deviation of the loads divided by their mean: 0 if all are equal, and
/// sqrt(n - 1) if only one is non-zero. Returns `None` if there is no load.
pub(crate) fn coefficient_of_variation(loads: &[f64]) -> Option<f64> {
    // Jain's index equals 1 / (1 + cv^2).
    jain(loads).map(|index| (1.0 / index - 1.0).max(0.0).sqrt())
}

/// Returns the peak-to-mean ratio: 1 if all loads are equal, and n if only one is non-zero. Returns
/// `None` if there is no load.
pub(crate) fn largest_to_mean(loads: &[f64]) -> Option<f64> {
    let sum: f64 = loads.iter().sum();
    let largest = loads.iter().copied().fold(0.0, f64::max);
    (sum > 0.0).then(|| largest * loads.len() as f64 / sum)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn coefficient_of_variation_and_peak_to_mean_match_known_values() {
        assert_eq!(coefficient_of_variation(&[2.0; 4]), Some(0.0));
        assert_eq!(coefficient_of_variation(&[5.0, 0.0, 0.0, 0.0, 0.0]), Some(2.0));
        assert_eq!(largest_to_mean(&[2.0; 4]), Some(1.0));
        assert_eq!(largest_to_mean(&[1.0, 2.0, 3.0]), Some(1.5));
        for no_load in [&[][..], &[0.0, 0.0]] {
            assert_eq!((coefficient_of_variation(no_load), largest_to_mean(no_load)), (None, None));
        }
    }

    #[test]
    fn jain_index_of_equal_loads_is_one() {
        assert_eq!(jain(&[3.0, 3.0, 3.0]), Some(1.0));
    }

    #[test]
    fn jain_index_of_a_single_load_is_one_over_n() {
        assert_eq!(jain(&[7.0, 0.0, 0.0, 0.0]), Some(0.25));
    }

    #[test]
    fn jain_index_matches_a_known_value() {
        // (1 + 2 + 3)^2 / (3 * (1 + 4 + 9))
        assert_eq!(jain(&[1.0, 2.0, 3.0]), Some(36.0 / 42.0));
    }

    #[test]
    fn jain_index_is_undefined_without_load() {
        assert_eq!(jain(&[]), None);
        assert_eq!(jain(&[0.0, 0.0]), None);
    }
}
