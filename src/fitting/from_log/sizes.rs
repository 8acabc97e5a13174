//! Models the joint distribution of page count and call duration. Faxes are grouped into classes by
//! page count, and each class has its own distribution of call durations.

use crate::base::ordering::CompactMap;
use crate::base::units::Span;

/// The maximum page count of each class except the last, which is unbounded.
const CLASS_MAX_PAGES: [u32; 8] = [1, 2, 3, 4, 6, 9, 14, 24];
/// The number of bins for the call durations of a class.
const DURATION_BINS: usize = 10;
/// The number of bins if a single class holds all faxes, as when the log has no page counts. It is
/// larger because the durations in such a class vary more.
const SINGLE_CLASS_DURATION_BINS: usize = 40;

/// The faxes whose page counts fall in one range.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct SizeClass {
    /// The number of faxes with each page count.
    pub(super) page_histogram: CompactMap<u32, u32>,
    /// Call durations, in seconds.
    durations: Vec<f64>,
}

/// Returns the index of the class of a fax with `pages` pages.
pub(super) fn class_index(pages: u32) -> usize {
    CLASS_MAX_PAGES.partition_point(|max_pages| *max_pages < pages)
}

/// Returns the name of the document type for a class, such as `sent-5-to-6` for the prefix `sent`.
pub(super) fn class_name(prefix: &str, class: usize) -> String {
    let min_pages = if class == 0 { 1 } else { CLASS_MAX_PAGES[class - 1] + 1 };
    match CLASS_MAX_PAGES.get(class) {
        Some(max_pages) if *max_pages == min_pages => format!("{prefix}-{max_pages}"),
        Some(max_pages) => format!("{prefix}-{min_pages}-to-{max_pages}"),
        None => format!("{prefix}-{min_pages}-or-more"),
    }
}

impl SizeClass {
    pub(super) fn add(&mut self, pages: u32, duration: Option<Span>) {
        *self.page_histogram.entry(pages).or_default() += 1;
        self.durations.extend(duration.map(Span::as_secs_f64));
    }

    /// Splits the sorted call durations into bins that each hold the same fraction of them, and
    /// returns the mean of each bin, in seconds. This preserves the overall mean. `is_only_class`
    /// selects the larger number of bins.
    pub(super) fn binned_durations(&self, is_only_class: bool) -> Vec<f64> {
        let mut durations = self.durations.clone();
        durations.sort_unstable_by(f64::total_cmp);
        let bins = durations.len().min(if is_only_class {
            SINGLE_CLASS_DURATION_BINS
        } else {
            DURATION_BINS
        });
        let bin_size = durations.len() as f64 / bins as f64;
        // Bin boundaries can be fractional. A duration that straddles one counts towards both bins,
        // in proportion to its overlap with each.
        let mean = |bin: usize| {
            let start = bin as f64 * bin_size;
            let end = (bin + 1) as f64 * bin_size;
            let weighted = |(index, duration): (usize, &f64)| {
                let from = start.max(index as f64);
                let to = end.min(index as f64 + 1.0);
                (to - from).max(0.0) * duration
            };
            let first = start as usize;
            let past_last = (end.ceil() as usize).min(durations.len());
            (first..past_last).map(|index| weighted((index, &durations[index]))).sum::<f64>()
                / bin_size
        };
        (0..bins).map(mean).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn class_names_show_the_page_range() {
        let names =
            [1, 2, 5, 6, 7, 24, 25, 900].map(|pages| class_name("sent", class_index(pages)));
        let expected = [
            "sent-1",
            "sent-2",
            "sent-5-to-6",
            "sent-5-to-6",
            "sent-7-to-9",
            "sent-15-to-24",
            "sent-25-or-more",
            "sent-25-or-more",
        ];
        assert_eq!(names, expected);
    }

    #[test]
    fn binning_preserves_the_mean_duration() {
        let mut class = SizeClass::default();
        assert!(class.binned_durations(false).is_empty());
        for seconds in (1..=25).rev() {
            class.add(1, Some(Span::from_secs(seconds)));
        }
        let bin_means = class.binned_durations(false);
        assert_eq!(bin_means.len(), 10);
        assert!((bin_means[0] - 1.8).abs() < 1e-9, "1, 2 and half of 3: {bin_means:?}");
        assert!((bin_means.iter().sum::<f64>() / 10.0 - 13.0).abs() < 1e-9);
        // There are never more bins than durations.
        assert_eq!(class.binned_durations(true).len(), 25);
    }
}
