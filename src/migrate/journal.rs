//! The journals and run logs of a study. A journal's first line has had these forms:
//!
//! | Model revision | First line |
//! |---|---|
//! | 1 | A run, with only the metrics that the study asked for |
//! | 2 | `metrics,NAMES` |
//! | 3 to 7 | `revision,N,metrics,NAMES`. Revision 5 may have `all-counts,` before `metrics` |
//! | from 8 | `revision,N,build,HASH,metrics,NAMES` |
//!
//! Up to revision 10, a time that never came is a huge number, and no metric marks its run.

use super::metrics::upgrade_name;
use crate::record::metrics;
use crate::record::run_row::{Cell, RunRow};

const REVISION_LABEL: &str = "revision,";
const METRICS_LABEL: &str = "metrics,";
const WINDOWS_LABEL: &str = "all-counts,";
const UNKNOWN_BUILD: &str = "build,0,";

const LAST_REVISION_WITHOUT_FLAGS: u32 = 10;
/// Those revisions stored at least this many seconds for a time that never came.
const NEVER_SECONDS: f64 = 1e10;

/// Returns today's header for each of the `first_lines` of a study's journals. `default_metrics` are the
/// columns of a journal that does not name them.
///
/// Releases added runs to a journal without a revision only if they could reproduce it. Such a journal
/// therefore has the revision that the others state.
pub(crate) fn upgrade_headers(first_lines: &[String], default_metrics: &[String]) -> Vec<String> {
    let stated = first_lines.iter().find_map(|line| split_revision(line)).map(|(number, _)| number);
    let mut headers = Vec::new();
    for line in first_lines {
        let (revision, rest) = match split_revision(line) {
            Some((revision, rest)) => (revision, rest.trim_start_matches(WINDOWS_LABEL).to_owned()),
            None if line.starts_with(METRICS_LABEL) => (stated.unwrap_or(2), line.clone()),
            None => (stated.unwrap_or(1), format!("{METRICS_LABEL}{}", default_metrics.join(","))),
        };
        let build = if rest.starts_with(METRICS_LABEL) { UNKNOWN_BUILD } else { "" };
        let cells: Vec<_> =
            rest.trim_end().split(',').map(|cell| upgrade_name(cell, Some(revision))).collect();
        headers.push(format!("{REVISION_LABEL}{revision},{build}{}", cells.join(",")));
    }
    headers
}

fn split_revision(line: &str) -> Option<(u32, &str)> {
    let (revision, rest) = line.strip_prefix(REVISION_LABEL)?.split_once(',')?;
    Some((revision.parse().ok()?, rest))
}

/// Returns whether `line`, which may be cut short, is the first of a journal in an earlier form.
pub(crate) fn is_earlier_first_line(line: &str) -> bool {
    if let Some((_, rest)) = split_revision(line) {
        let rest = rest.trim_start_matches(WINDOWS_LABEL);
        return rest.starts_with(METRICS_LABEL) || METRICS_LABEL.starts_with(rest);
    }
    let mut cells = line.trim_end().split(',').filter(|cell| !cell.is_empty());
    let is_run = line.starts_with(|ch: char| ch.is_ascii_digit())
        && cells.all(|cell| cell.parse::<f64>().is_ok());
    is_run || line.starts_with(METRICS_LABEL)
}

/// Returns the [flags](metrics::never_flag) that a journal of this `revision` lacks for its `stored` metrics,
/// each with the position of its time.
pub(crate) fn missing_flags(revision: u32, stored: &[String]) -> Vec<(&'static str, usize)> {
    let mut flags = Vec::new();
    if revision <= LAST_REVISION_WITHOUT_FLAGS {
        for (position, name) in stored.iter().enumerate() {
            flags.extend(metrics::never_flag(name).map(|flag| (flag, position)));
        }
    }
    flags
}

/// Puts the values of the [`missing_flags`] before those of a run, and removes the times that never came.
/// A flag that is not raised has no value.
pub(crate) fn add_flags(flags: &[(&str, usize)], row: &mut RunRow) {
    let mut added = Vec::new();
    for &(_, position) in flags {
        let is_never = row.numbers[position].take_if(|seconds| *seconds >= NEVER_SECONDS).is_some();
        added.push(Cell::Number(is_never.then_some(1.0)));
    }
    if !added.is_empty() {
        *row = added.into_iter().chain(row.cells()).collect();
    }
}

/// Returns the count that is closest to the weight of `metric`. Journals up to revision 5 have no weights.
pub(crate) fn substitute_weight(metric: &str) -> Option<String> {
    let is_hourly = |name: &str| metrics::without_busy_hour(name) != name;
    metrics::denominator(metric).filter(|count| is_hourly(count) == is_hourly(metric))
}

/// Returns the model revision of a run log whose header has `stated` it, or none.
pub(crate) fn run_log_revision(stated: Option<u32>) -> u32 {
    stated.unwrap_or(5)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn upgrade(first_lines: &[&str]) -> Vec<String> {
        let lines: Vec<_> = first_lines.iter().map(|&line| line.to_owned()).collect();
        upgrade_headers(&lines, &["lost".to_owned()])
    }

    #[test]
    fn every_form_of_header_is_upgraded() {
        for (line, expected) in [
            ("1,1,0", "revision,1,build,0,metrics,lost"),
            ("metrics,a,b", "revision,2,build,0,metrics,a,b"),
            ("revision,3,metrics,a", "revision,3,build,0,metrics,a"),
            ("revision,5,all-counts,metrics,a", "revision,5,build,0,metrics,a"),
            ("revision,8,build,1f,metrics,a", "revision,8,build,1f,metrics,a"),
        ] {
            assert_eq!(upgrade(&[line]), [expected]);
        }
    }

    #[test]
    fn journal_without_a_revision_has_that_of_the_other_shards() {
        let headers = upgrade(&["1,1,0", "revision,4,metrics,a"]);
        assert_eq!(headers[0], "revision,4,build,0,metrics,lost");
    }
}
