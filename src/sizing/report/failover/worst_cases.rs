//! The table of the worst that any failure does, with a column for each design.

use super::tables::marked_by_verdict;
use super::{MAX_LISTED, list, worst_by};
use crate::record::events::Direction;
use crate::record::metrics;
use crate::record::sizing::TargetVerdict;
use crate::report::model::{Cell, Number, Table};
use crate::sizing::report::targets::TargetLabels;
use crate::sizing::results::failover::{FailureFinding, Impact, PolicyFindings};

/// A number of faxes that a failure adds.
#[derive(Clone, Copy)]
struct Harm {
    label: &'static str,
    faxes: fn(&Impact) -> f64,
}

const UNDELIVERED: Harm =
    Harm { label: "more undelivered faxes", faxes: |impact| impact.faxes.missed.value };
const LATE: Harm = Harm { label: "more late faxes", faxes: |impact| impact.faxes.late.value };
const LOST: Harm = Harm { label: "faxes lost for good", faxes: |impact| impact.faxes.lost.value };
const DUPLICATES: Harm =
    Harm { label: "duplicates", faxes: |impact| impact.faxes.duplicated.value };
const UNREADABLE: Harm =
    Harm { label: "received faxes unreadable", faxes: |impact| impact.unreadable };
const NOT_SUBMITTED: Harm =
    Harm { label: "faxes not submitted", faxes: |impact| impact.not_submitted };

/// The labels of the counts by which alternatives are ranked, with their indices in [`Impact::totals`].
const RANKED_COUNTS: [(&str, usize); 4] =
    [("undelivered faxes", 0), ("faxes lost for good", 2), ("duplicates", 3), ("late faxes", 1)];

pub(super) struct Column<'a> {
    pub(super) heading: &'a str,
    pub(super) design: &'a PolicyFindings,
}

pub(super) struct WorstCases<'a> {
    pub(super) columns: Vec<Column<'a>>,
}

impl WorstCases<'_> {
    /// Returns what the tables of a site's failures and of the steps of a proposal do not show.
    pub(super) fn of_site(&self) -> Table {
        let mut table = self.empty_table();
        table.text_columns = (1..=self.columns.len()).collect();
        self.push_single_points(&mut table);
        self.push_harms(&mut table, &[LOST]);
        table
    }

    /// Compares the present design with the proposed one.
    pub(super) fn of_proposal(&self) -> Table {
        let mut table = self.empty_table();
        table.text_columns = vec![1, 2];
        self.push_row(&mut table, "failures withstood", &withstood_failures);
        for (index, result) in self.columns[0].design.baseline.targets.iter().enumerate() {
            let label = TargetLabels::new(&result.target).requirement();
            self.push_row(&mut table, &label, &|design| worst_result(design, index));
        }
        self.push_single_points(&mut table);
        self.push_harms(&mut table, &[UNDELIVERED, LATE, LOST, DUPLICATES]);
        table
    }

    /// Compares policies or files by their totals, which include the faxes that suffer without a failure.
    pub(super) fn of_alternatives(&self) -> Table {
        let mut table = Table { may_turn: true, ..self.empty_table() };
        self.push_row(&mut table, "targets without a failure", &|design| {
            let verdict = design.baseline.verdict();
            marked_by_verdict(super::tables::verdict_word(verdict), verdict)
        });
        self.push_row(&mut table, "failures that miss a target", &|design| count_misses(design));
        self.push_row(&mut table, "single points of failure", &|design| {
            (design.single_points().flat_map(FailureFinding::all_names).count() as u64).into()
        });
        for (label, count) in RANKED_COUNTS {
            let totals = self.columns.iter().map(|column| column.design.highest_total(count));
            let lowest = totals.clone().fold(f64::INFINITY, f64::min);
            let highest = totals.fold(0.0, f64::max);
            self.push_row(&mut table, &format!("most {label}"), &|design| {
                let total = design.highest_total(count);
                Cell { is_best: total <= lowest && total < highest, ..Number::count(total).into() }
            });
        }
        table
    }

    fn empty_table(&self) -> Table {
        let corner = if self.columns.len() > 1 { "at worst" } else { "" };
        Table::new([corner].into_iter().chain(self.columns.iter().map(|column| column.heading)))
    }

    fn push_row(&self, table: &mut Table, label: &str, cell: &dyn Fn(&PolicyFindings) -> Cell) {
        let cells = self.columns.iter().map(|column| cell(column.design));
        table.push([Cell::from(label)].into_iter().chain(cells));
    }

    fn push_single_points(&self, table: &mut Table) {
        let limit = if self.columns.len() == 1 { MAX_LISTED } else { 2 };
        self.push_row(table, "single points of failure", &|design| {
            let names: Vec<_> =
                design.single_points().flat_map(FailureFinding::all_names).collect();
            let misses_target = |failure: &FailureFinding| {
                !failure.is_pair() && failure.impact.verdict() == Some(TargetVerdict::No)
            };
            if names.is_empty() && design.failures.iter().any(misses_target) {
                // A plain "none" would promise too much.
                return "none for the whole site".into();
            }
            name_all(names, limit)
        });
        if self.columns[0].design.failures.iter().any(FailureFinding::is_pair) {
            self.push_row(table, "pairs that stop the service", &|design| {
                if design.failures.iter().any(FailureFinding::is_pair) {
                    name_all(fatal_pairs(design), limit)
                } else {
                    "not tried".into()
                }
            });
        }
    }

    /// Adds the rows of `harms`, and those of the harms that no target counts if the site can have them.
    fn push_harms(&self, table: &mut Table, harms: &[Harm]) {
        let mut targets = self.columns[0].design.baseline.targets.iter();
        let receives = targets
            .any(|result| metrics::direction(&result.target.metric) == Some(Direction::Incoming));
        let mut harms = harms.to_vec();
        if receives || self.occurs(UNREADABLE) {
            harms.push(UNREADABLE);
        }
        if self.occurs(NOT_SUBMITTED) {
            harms.push(NOT_SUBMITTED);
        }
        for harm in harms {
            self.push_row(table, harm.label, &|design| worst_harm(design, harm));
        }
    }

    fn occurs(&self, harm: Harm) -> bool {
        let mut failures = self.columns.iter().flat_map(|column| &column.design.failures);
        failures.any(|failure| (harm.faxes)(&failure.impact) > 0.0)
    }
}

fn name_all(names: Vec<String>, limit: usize) -> Cell {
    if names.is_empty() { "none".into() } else { list(names, limit).into() }
}

fn count_misses(design: &PolicyFindings) -> Cell {
    let open = match design.count(TargetVerdict::Undecided) {
        0 => String::new(),
        count => format!(", {count} open"),
    };
    format!("{} of {}{open}", design.count(TargetVerdict::No), design.failure_count()).into()
}

/// Names the pairs that stop the service, although neither of their parts does.
fn fatal_pairs(design: &PolicyFindings) -> Vec<String> {
    let single_points: Vec<_> =
        design.single_points().flat_map(FailureFinding::all_names).collect();
    let mut pairs = Vec::new();
    for failure in &design.failures {
        let has_single_point = failure.parts.iter().any(|part| single_points.contains(part));
        if failure.is_pair() && failure.impact.stops_service() && !has_single_point {
            pairs.extend(failure.all_names());
        }
    }
    pairs
}

fn worst_harm(design: &PolicyFindings, harm: Harm) -> Cell {
    match worst_by(design, harm.faxes) {
        Some(failure) if (harm.faxes)(&failure.impact) > 0.0 => {
            format!("{} ({})", Number::count((harm.faxes)(&failure.impact)), failure.name()).into()
        }
        _ => "0".into(),
    }
}

fn worst_result(design: &PolicyFindings, target: usize) -> Cell {
    let (failure, result) = design.worst_result(target);
    let value = result.rounded_value().unwrap_or_else(|| "no value".to_owned());
    let text = format!("{value} ({})", failure.as_deref().unwrap_or("no failure"));
    marked_by_verdict(&text, result.applies.then_some(result.verdict))
}

/// Counts the single failures in which all targets are met. No change is sought for pairs.
fn withstood_failures(design: &PolicyFindings) -> Cell {
    let mut met = 0;
    let mut total = 0;
    for failure in design.failures.iter().filter(|failure| !failure.is_pair()) {
        let count = failure.all_names().count();
        total += count;
        if failure.impact.verdict() == Some(TargetVerdict::Yes) {
            met += count;
        }
    }
    format!("{met} of {total}").into()
}
