//! The tables that have a row for each failure or remedy.

use super::{clock, list, set_options};
use crate::base::ordering::StableSort as _;
use crate::base::statistics::interval::MeanEstimate;
use crate::record::sizing::TargetVerdict;
use crate::report::model::{Block, Cell, INDENT, MISS_MARK, Number, Table, Tone};
use crate::sizing::results::capacity::TargetResult;
use crate::sizing::results::decision::Decision;
use crate::sizing::results::failover::{
    FailoverFindings, FailureFinding, HarmEstimates, Impact, MovedNumber, PolicyFindings,
    RemedyFinding, failure_name, is_above_zero,
};

/// The rows of failures and of one failure's remedies that the answer has.
const MAX_FAILURES: usize = 5;
const MAX_FAILURES_BESIDE_PROPOSAL: usize = 2;
const MAX_REMEDIES: usize = 3;

const DOUBT_MARK: &str = "?";

/// The headings of the counts, in the order of [`HarmEstimates::NAMES`].
pub(super) const COUNT_HEADINGS: [&str; 5] =
    ["undelivered", "late", "lost", "duplicates", "unfinished"];

/// Returns the worst failures, after the runs without one. A part that the user named has its best remedies.
pub(super) fn worst_failures(findings: &FailoverFindings, has_proposal: bool) -> Table {
    let main = findings.main();
    let headings = ["failure", "undelivered", "late", "worst result", "at"];
    let mut table = Table { optional_columns: 1, text_columns: vec![3], ..Table::new(headings) };
    let [undelivered, late] = [main.baseline.faxes.missed, main.baseline.faxes.late]
        .map(|count| Cell::from(Number::count(count.value)));
    table.push(["no failure".into(), undelivered, late, worst_result(&main.baseline)]);
    let mut hidden = main.failure_count();
    let limit = if has_proposal { MAX_FAILURES_BESIDE_PROPOSAL } else { MAX_FAILURES };
    for (index, group) in listed_groups(main, limit).into_iter().enumerate() {
        let names: Vec<_> = group.iter().flat_map(|failure| failure.all_names()).collect();
        hidden -= names.len();
        table.push(short_row(list(names, 2), &group[0].impact, findings));
        if findings.has_chosen_parts && !has_proposal && index == 0 {
            for remedy in best_remedies(group[0]) {
                let name = format!("{INDENT}with {}", remedy.description);
                table.push(short_row(name, &remedy.impact, findings));
            }
            table.notes.extend(describe_moves_of_remedies(group[0]));
        }
    }
    table.notes.insert(0, "+ added by the failure".to_owned());
    explain_marks(&mut table);
    table.note_hidden_rows(hidden);
    table
}

/// Starts the notes of `table` with the meaning of each mark that it has.
pub(in crate::sizing::report) fn explain_marks(table: &mut Table) {
    for (mark, meaning) in [(DOUBT_MARK, "inconclusive"), (MISS_MARK, "misses its target")] {
        if table.contains(&format!("{mark}\u{a0}")) {
            table.notes.insert(0, format!("{mark} {meaning}"));
        }
    }
}

/// Groups the failures that do the same harm. Returns the worst groups, and the one with the most late faxes.
fn listed_groups(policy: &PolicyFindings, limit: usize) -> Vec<Vec<&FailureFinding>> {
    let mut groups: Vec<Vec<&FailureFinding>> = Vec::new();
    for failure in &policy.failures {
        match groups.iter_mut().find(|group| group[0].impact.is_like(&failure.impact)) {
            Some(group) => group.push(failure),
            None => groups.push(vec![failure]),
        }
    }
    let late_faxes = |index: usize| groups[index][0].impact.faxes.late.value;
    let latest = (0..groups.len()).rev().max_by(|&a, &b| late_faxes(a).total_cmp(&late_faxes(b)));
    if let Some(latest) = latest
        && latest >= limit
        && late_faxes(latest) >= 1.0
    {
        groups.swap(limit - 1, latest);
    }
    groups.truncate(limit);
    groups
}

/// Returns the remedies that meet the targets, and then those that leave the least harm.
fn best_remedies(failure: &FailureFinding) -> Vec<&RemedyFinding> {
    let mut remedies: Vec<_> = failure.remedies.iter().flatten().collect();
    remedies.stable_sort_by(|first, second| {
        first.impact.harmed_faxes().total_cmp(&second.impact.harmed_faxes())
    });
    remedies.stable_sort_by_key(|remedy| remedy.impact.verdict() != Some(TargetVerdict::Yes));
    remedies.truncate(MAX_REMEDIES);
    remedies
}

/// All figures are those of one outage: the most harmful one that has the failure's verdict.
fn short_row(name: String, impact: &Impact, findings: &FailoverFindings) -> Vec<Cell> {
    let times = impact.by_time.iter().filter(|other| other.verdict() == impact.verdict());
    let impact = times.rev().max_by(|first, second| first.compare(second)).unwrap_or(impact);
    vec![
        name.into(),
        added_faxes(impact.faxes.missed.value),
        added_faxes(impact.faxes.late.value),
        worst_result(impact),
        clock(findings).format_instant(impact.outage.from).into(),
    ]
}

fn added_faxes(count: f64) -> Cell {
    format!("{}{}", if count > 0.0 { "+" } else { "" }, Number::count(count)).into()
}

pub(super) fn worst_result(impact: &Impact) -> Cell {
    let result = impact.worst_target().and_then(TargetResult::rounded_result);
    marked_by_verdict(result.as_deref().unwrap_or(verdict_word(impact.verdict())), impact.verdict())
}

/// Colours `text`, and marks it unless its target is met.
pub(in crate::sizing::report) fn marked_by_verdict(
    text: &str,
    verdict: Option<TargetVerdict>,
) -> Cell {
    let cell = Cell::from(text);
    match verdict {
        Some(TargetVerdict::No) => cell.marked(MISS_MARK, Tone::Bad),
        Some(TargetVerdict::Undecided) => cell.marked(DOUBT_MARK, Tone::Doubtful),
        Some(TargetVerdict::Yes) => Cell { tone: Tone::Good, ..cell },
        None => cell,
    }
}

pub(super) const fn verdict_word(verdict: Option<TargetVerdict>) -> &'static str {
    match verdict {
        None => "no traffic",
        Some(TargetVerdict::Yes) => "met",
        Some(TargetVerdict::No) => "missed",
        Some(TargetVerdict::Undecided) => "inconclusive",
    }
}

/// Formats a mean with the half-width of its interval, unless all runs agree.
pub(super) fn estimate(mean: MeanEstimate) -> Cell {
    let number = Number::count(mean.value);
    format!(
        "{number} {}",
        number.format_margin(
            mean.interval.map_or(0.0, |interval| (interval.high - interval.low) / 2.0)
        )
    )
    .trim_end()
    .into()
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

pub(super) fn service(impact: &Impact) -> String {
    let stop = Number::seconds(impact.service_stop);
    if impact.stops_service() {
        format!("down for {stop}")
    } else if impact.cut_off_at_end > 0.0 {
        format!("down for {stop}, then {} cut off", Number::fraction(impact.cut_off_at_end))
    } else if impact.service_stop > 0.0 {
        format!("back after {stop}")
    } else if impact.cut_off > 0.0 {
        format!("{} cut off", Number::fraction(impact.cut_off))
    } else {
        "continues".to_owned()
    }
}

fn recovery(impact: &Impact) -> String {
    match impact.recovery {
        None => "never".to_owned(),
        Some(mean) if impact.recovery_censoring.lower_bounds > 0 => {
            format!("at least {}", Number::seconds(mean.value))
        }
        Some(mean) => Number::seconds(mean.value).to_string(),
    }
}

/// Returns the name of a failure with those that it stands for, such as "fax1 (= fax2, fax3)".
fn label(failure: &FailureFinding) -> String {
    const MAX_IN_ROW: usize = 3;
    // Identical parts of servers have the same suffix, so their servers identify them.
    let owner = |parts: &Vec<String>| match &parts[..] {
        [part] => part.split('.').next().unwrap_or_default().to_owned(),
        _ => failure_name(parts),
    };
    let others: Vec<_> = failure.identical.iter().map(owner).collect();
    if let Some(source) = failure.copied_from.as_deref() {
        return format!("{} (like {source})", list(failure.all_names().collect(), MAX_IN_ROW));
    }
    match others.len() {
        0 => failure.name(),
        count if failure.is_pair() => format!("{} (and {count} like it)", failure.name()),
        1..=MAX_IN_ROW => format!("{} (= {})", failure.name(), others.join(", ")),
        _ => format!("{} (= {})", failure.name(), list(others, MAX_IN_ROW)),
    }
}

/// Lays out all figures of some impacts.
struct FullTable<'a> {
    findings: &'a FailoverFindings,
    /// The number of counts: all, or all but the unfinished faxes.
    counts: usize,
}

impl<'a> FullTable<'a> {
    fn new(findings: &'a FailoverFindings) -> Self {
        let counts = HarmEstimates::NAMES.len() - usize::from(!has_unfinished(findings));
        Self { findings, counts }
    }

    /// The headings `first` and `last` are those of columns that the caller fills.
    fn start(&self, first: &str, last: &str) -> Table {
        let others =
            ["service", "peak backlog", "cleared after repair", "at", "worst result", last];
        Table::new([&[first], &COUNT_HEADINGS[..self.counts], &others].concat())
    }

    fn row(&self, name: String, impact: &Impact) -> Vec<Cell> {
        let clock = clock(self.findings);
        let mut row = vec![name.into()];
        row.extend(impact.faxes.all().into_iter().take(self.counts).map(estimate));
        row.extend([service(impact).into(), Number::count(impact.peak_backlog.value).into()]);
        // Without a failure, there is no repair and no worst time.
        let times = [recovery(impact), clock.format_instant(impact.outage.from)];
        row.extend(
            times.map(|time| if impact.account.is_some() { time.into() } else { Cell::default() }),
        );
        let mut result = worst_result(impact);
        if let Some(at) = impact.other_time_of_worst_target().or(impact.missed_only_at) {
            result.text = format!("{} at {}", result.text, clock.format_instant(at));
        }
        row.push(result);
        row
    }
}

/// Returns the first policy's failures, worst first, and then its runs without a failure.
pub(super) fn all_failures(findings: &FailoverFindings) -> Table {
    let layout = FullTable::new(findings);
    let mut table = layout.start("failure", "");
    for failure in &findings.main().failures {
        table.push(layout.row(label(failure), &failure.impact));
    }
    table.push(layout.row("no failure (totals)".to_owned(), &findings.main().baseline));
    table
}

/// Returns what each remedy of `failure` leaves of the harm, after a row for the unchanged design, and then their
/// options. The last row is that of the proposed design, if there is one that was tried in this failure.
pub(super) fn remedies(
    findings: &FailoverFindings,
    failure: &FailureFinding,
    decision: Option<&Decision>,
) -> Vec<Block> {
    let remedies = failure.remedies.as_deref().unwrap_or_default();
    if remedies.is_empty() {
        return Vec::new();
    }
    let mut designs = vec![("none", &failure.impact, findings.main().baseline.faxes.missed)];
    let mut options = Table::of_facts("");
    for remedy in remedies {
        designs.push((&remedy.description, &remedy.impact, remedy.missed_without_failure));
        options.push_fact(&remedy.description, format!("`{}`", set_options(&remedy.set)));
    }
    if let Some(outcome) = decision.and_then(|decision| decision.proposal.changed_outcome())
        && let Some(impact) = outcome.impact_of(&failure.name())
    {
        designs.push(("the proposed design", impact, outcome.baseline.faxes.missed));
    }
    let layout = FullTable::new(findings);
    let mut table = layout.start("remedy", "undelivered with no failure");
    table.caption = format!("Remedies for {}", failure.name());
    for (name, impact, missed) in designs {
        let mut row = layout.row(name.to_owned(), impact);
        row.push(estimate(missed));
        table.push(row);
    }
    table.notes.push(
        "A remedy is one change for one failure. It is not sized, and is no recommendation."
            .to_owned(),
    );
    options.notes.extend(describe_moves_of_remedies(failure));
    vec![table.into(), options.into()]
}

/// States which further numbers must move for the remedies of `failure`.
fn describe_moves_of_remedies(failure: &FailureFinding) -> Option<String> {
    let remedies = failure.remedies.iter().flatten();
    let moved = remedies.flat_map(|remedy| &remedy.impact.moved_numbers);
    MovedNumber::describe(&mut moved.filter(|moved| !failure.impact.moved_numbers.contains(moved)))
}
