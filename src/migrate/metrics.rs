//! The names of metrics in stored results.

use super::words::upgrade_metric;
use crate::record::metrics;

/// Up to this model revision, `late` counted the faxes whose client had no result in time.
const LAST_REVISION_OF_LATE_RESULTS: u32 = 9;

/// Returns today's name for what a journal, manifest or golden record of this `revision` calls `name`. The
/// name may have the prefix of a source or a peak hour, or the suffix of a window.
pub(crate) fn upgrade_name(name: &str, revision: Option<u32>) -> String {
    let (metric, window) = name.split_at(name.find('@').unwrap_or(name.len()));
    // `faxes:late` is a count of a failure analysis, which has always been of late faxes.
    let is_late = metric.rsplit(['.', ':']).next() == Some("late") && metric != "faxes:late";
    if is_late && revision <= Some(LAST_REVISION_OF_LATE_RESULTS) {
        format!("{metric}_results{window}")
    } else {
        let (prefix, metric) = metric.split_at(metric.rfind(':').map_or(0, |colon| colon + 1));
        format!("{prefix}{}{window}", upgrade_metric(metric))
    }
}

/// Returns the count that is closest to the weight of `metric`. Runs up to revision 5 have no weights.
pub(crate) fn substitute_weight(metric: &str) -> Option<String> {
    let is_hourly = |name: &str| metrics::without_busy_hour(name) != name;
    metrics::denominator(metric).filter(|count| is_hourly(count) == is_hourly(metric))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn older_words_are_found_between_prefix_and_window() {
        assert_eq!(
            upgrade_name("weight:fax.storage.mean@1-2", Some(9)),
            "weight:fax.disk.mean@1-2"
        );
    }

    #[test]
    fn only_the_earlier_late_is_renamed() {
        for (stored, today) in [
            ("late", "late_results"),
            ("nightly.late", "nightly.late_results"),
            ("peak1:late", "peak1:late_results"),
            ("late@3600-7200", "late_results@3600-7200"),
            ("faxes:late", "faxes:late"),
            ("late.offered", "late.offered"),
            ("template", "template"),
        ] {
            assert_eq!(upgrade_name(stored, Some(9)), today);
            assert_eq!(upgrade_name(stored, Some(10)), stored);
        }
    }
}
