//! The headings and cells of the tables of failures and remedies.

use super::{clock, label};
use crate::base::statistics::interval::MeanEstimate;
use crate::record::sizing::TargetVerdict;
use crate::report::format;
use crate::report::format::number;
use crate::sizing::results::capacity::TargetResult;
use crate::sizing::results::decision::Decision;
use crate::sizing::results::failover::{
    FailoverFindings, FailureFinding, HarmEstimates, Impact, RemedyFinding, is_above_zero,
};

/// The name of the row that holds the totals of the runs without a failure.
const BASELINE: &str = "no failure (totals)";

/// The heading of the value that decides a verdict, or comes closest to changing it.
pub(crate) const WORST_TARGET: &str = "worst target";

/// The headings of the counts, in the order of [`HarmEstimates::NAMES`].
pub(super) const COUNT_HEADINGS: [&str; 5] =
    ["undelivered", "late", "lost", "duplicates", "unfinished"];

/// A table whose first column holds names. Headings may contain line breaks.
pub(crate) struct TextTable {
    pub(crate) headings: Vec<String>,
    pub(crate) rows: Vec<Vec<String>>,
}

/// Formats a mean with the half-width of its interval, unless all runs agree.
pub(crate) fn estimate(mean: MeanEstimate) -> String {
    match mean.interval.map(|it| (it.high - it.low) / 2.0).filter(|it| *it > 0.0) {
        Some(half_width) => format!("{} ± {}", number(mean.value), number(half_width)),
        None => number(mean.value),
    }
}

/// Returns the impacts of all failures and remedies.
fn all_impacts(findings: &FailoverFindings) -> impl Iterator<Item = &Impact> {
    let failures = findings.policies.iter().flat_map(|policy| &policy.failures);
    failures.flat_map(|failure| {
        failure.remedies.iter().flatten().map(|it| &it.impact).chain([&failure.impact])
    })
}

/// Returns whether any failure or remedy leaves additional faxes unfinished.
pub(super) fn has_unfinished(findings: &FailoverFindings) -> bool {
    all_impacts(findings).any(leaves_unfinished)
}

/// Lost faxes are among the undelivered ones, but both counts are differences.
pub(super) fn has_fewer_undelivered_than_lost(findings: &FailoverFindings) -> bool {
    all_impacts(findings).any(|it| it.faxes.lost.value > it.faxes.missed.value.max(0.0))
}

fn leaves_unfinished(impact: &Impact) -> bool {
    let unfinished = &impact.faxes.unfinished;
    is_above_zero(unfinished) || impact.uncleared_runs() > 0 && unfinished.value > 0.0
}

pub(crate) fn service(impact: &Impact) -> String {
    let stop = format::short_span(impact.service_stop);
    if impact.stops_service() {
        format!("down for {stop}")
    } else if impact.cut_off_at_end > 0.0 {
        format!("down for {stop}, then {} cut off", format::short_percentage(impact.cut_off_at_end))
    } else if impact.service_stop > 0.0 {
        format!("back after {stop}")
    } else if impact.cut_off > 0.0 {
        format!("{} cut off", format::short_percentage(impact.cut_off))
    } else {
        "continues".to_owned()
    }
}

fn recovery(impact: &Impact) -> String {
    let Some(MeanEstimate { value: seconds, .. }) = impact.recovery else {
        return "never".to_owned();
    };
    let rounded = if seconds < 60.0 { seconds.round() } else { (seconds / 60.0).round() * 60.0 };
    match impact.recovery_censoring.lower_bounds {
        0 if seconds < 1.0 => "at once".to_owned(),
        0 => format::short_span(rounded),
        _ if seconds < 1.0 => "at least 0 s".to_owned(),
        _ => format!("at least {}", format::short_span(rounded)),
    }
}

pub(crate) fn verdict(impact: &Impact) -> &'static str {
    match impact.verdict() {
        None => "no traffic",
        Some(TargetVerdict::Yes) => "met",
        Some(TargetVerdict::No) => "missed",
        Some(TargetVerdict::Undecided) => "inconclusive",
    }
}

pub(crate) fn worst_target(impact: &Impact) -> String {
    impact.worst_target().and_then(TargetResult::value_and_limit).unwrap_or_default()
}

const WORST_TIME: &str = "worst\ntime";

/// The number of counts that tables show: all, or all but the unfinished faxes.
fn shown_counts(findings: &FailoverFindings) -> usize {
    HarmEstimates::NAMES.len() - usize::from(!has_unfinished(findings))
}

/// Returns the headings of a table of impacts, whose first column is called `first`.
fn impact_headings(first: &str, findings: &FailoverFindings) -> Vec<String> {
    let others = ["service", "peak\nbacklog", "cleared\nafter repair", "targets"];
    let time: &[_] = if findings.outages.len() > 1 { &[WORST_TIME] } else { &[] };
    let headings =
        [&[first], &COUNT_HEADINGS[..shown_counts(findings)], &others, time, &[WORST_TARGET]];
    headings.concat().into_iter().map(str::to_owned).collect()
}

fn impact_row(
    name: String,
    impact: &Impact,
    findings: &FailoverFindings,
    counts: usize,
) -> Vec<String> {
    let mut row = vec![name];
    row.extend(impact.faxes.all().into_iter().take(counts).map(estimate));
    row.extend([service(impact), number(impact.peak_backlog.value), recovery(impact)]);
    row.push(match impact.missed_only_at {
        Some(at) => format!("missed at {}", clock(findings).format_instant(at)),
        None => verdict(impact).to_owned(),
    });
    if findings.outages.len() > 1 {
        row.push(clock(findings).format_instant(impact.outage.from));
    }
    row.push(match impact.other_time_of_worst_target() {
        Some(at) => format!("{} at {}", worst_target(impact), clock(findings).format_instant(at)),
        None => worst_target(impact),
    });
    row
}

/// Returns the first policy's failures, worst first, and then its runs without a failure.
pub(crate) fn ranking(findings: &FailoverFindings) -> TextTable {
    let (main, counts) = (findings.main(), shown_counts(findings));
    let row = |name, impact| impact_row(name, impact, findings, counts);
    let mut rows: Vec<_> = main.failures.iter().map(|it| row(label(it), &it.impact)).collect();
    let mut baseline = row(BASELINE.to_owned(), &main.baseline);
    // Without a failure, there is no time after the repair, and no worst time.
    baseline[counts + 3].clear();
    let last = baseline.len() - 1;
    baseline[counts + 5..last].fill(String::new());
    rows.push(baseline);
    TextTable { headings: impact_headings("failure", findings), rows }
}

/// Explains the rows of [`remedies`].
pub(crate) const REMEDY_CAPTION: &str = "Each remedy shows the effect of one change on one failure. It is not sized, and is no recommendation.";

/// Returns what each of `remedies` leaves of the harm, after a row for the unchanged design. The last
/// row is that of the proposed design, if there is one that was tried in this failure.
pub(crate) fn remedies(
    findings: &FailoverFindings,
    failure: &FailureFinding,
    remedies: &[RemedyFinding],
    decision: Option<&Decision>,
) -> TextTable {
    let counts = shown_counts(findings);
    let baseline_missed = findings.main().baseline.faxes.missed;
    let unchanged = ("none", &failure.impact, baseline_missed);
    let changed =
        remedies.iter().map(|it| (&*it.description, &it.impact, it.missed_without_failure));
    let proposed = decision.and_then(|decision| {
        let outcome = decision.proposal.changed_outcome()?;
        Some((
            "the proposed design",
            outcome.impact_of(&failure.name())?,
            outcome.baseline.faxes.missed,
        ))
    });
    let designs: Vec<_> = std::iter::once(unchanged).chain(changed).chain(proposed).collect();
    let shows_baseline = designs.iter().any(|(.., missed)| missed.value > 0.0);
    let mut headings = impact_headings("remedy", findings);
    headings.extend(shows_baseline.then(|| "undelivered\nwith no failure".to_owned()));
    let row = |(name, impact, missed): (&str, &Impact, MeanEstimate)| {
        let mut row = impact_row(name.to_owned(), impact, findings, counts);
        row.extend(shows_baseline.then(|| estimate(missed)));
        row
    };
    TextTable { headings, rows: designs.into_iter().map(row).collect() }
}
