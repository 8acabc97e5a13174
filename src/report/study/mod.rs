//! The report of a comparison.
//!
//! - `verdict` words the result, and `gate` that of `--fail-if-worse`.
//! - `ranking_table` shows alternatives under one condition, and `grid` under several.
//! - `measures` chooses and formats their rows, and `names` names alternatives and conditions.
//! - `details` has the tables of all metrics, and `warnings` the reasons for doubt.
//! - `page` adds the charts that `topics` chooses, and the animation of the `first_run`.

mod details;
#[cfg(feature = "figures")]
mod first_run;
pub(crate) mod gate;
mod grid;
pub(super) mod measures;
pub(crate) mod names;
#[cfg(feature = "figures")]
pub(crate) mod page;
mod ranking_table;
#[cfg(feature = "figures")]
mod topics;
mod verdict;
mod warnings;

use self::grid::Grid;
use self::warnings::StudyWarning;
use super::format;
use super::model::{Number, Report, Table};
use crate::ranking::RankedStudy;
use crate::ranking::sweep_ranges::SweepRanges;
use crate::record::file_changes::FileChanges;

/// A study, with what its report says besides the results.
#[derive(Clone)]
pub(crate) struct StudyAnswer<'a> {
    pub(crate) study: &'a RankedStudy<'a>,
    /// The scenario's title. May be empty.
    pub(crate) title: &'a str,
    /// The runs of each alternative, as in "10 to 22 runs", or `None` if chance plays no part in them.
    pub(crate) runs: Option<String>,
    /// The differences between the study's files.
    pub(crate) changes: &'a [FileChanges],
}

impl StudyAnswer<'_> {
    pub(crate) fn report(&self) -> Report {
        let study = self.study;
        let ranges = SweepRanges::of(study);
        let standing = study.gate_standing().filter(|_| study.context.is_gate);
        let mut report = match standing {
            Some(standing) => gate::verdict(study, standing),
            None => verdict::of(study, ranges.as_ref()),
        };
        report.context = self.context();
        let mut table = standing.and_then(|_| gate::table(study)).unwrap_or_else(|| {
            match (&ranges, study.sole_ranking()) {
                (_, Some(ranking)) if !study.tuning.is_empty() => ranking_table::of(study, ranking),
                (Some(ranges), _) => Grid::of_sweep(study, ranges).to_table(),
                (None, Some(ranking)) => ranking_table::of(study, ranking),
                (None, None) => Grid::of_conditions(study).to_table(),
            }
        });
        explain_partial_values(study, &mut table);
        report.answer.push(table.into());
        let warnings = StudyWarning::all(study, self.changes);
        report.warnings = warnings.iter().map(ToString::to_string).collect();
        report.next_step = report.next_step.or_else(|| warnings::repeat_collapse(study));
        details::add(&mut report, study, self.changes);
        report
    }

    fn context(&self) -> String {
        let plan = self.study.table.plan;
        let mut facts = Vec::from_iter(describe_run_size(self.study));
        facts.extend(plan.warm_up().map(|warm_up| format!("after a warm-up of {warm_up}")));
        facts.push(match &self.runs {
            Some(runs) => format!("means of {runs}"),
            None => "exact, but only for this very traffic".to_owned(),
        });
        Report::context_line(self.title, &facts.join(", "))
    }
}

/// Describes the size of a run, as in "39,600 faxes in 5 d".
fn describe_run_size(study: &RankedStudy<'_>) -> Option<String> {
    let context = &study.context;
    let fewest = context.offered.iter().copied().reduce(f64::min)?;
    let most = context.offered.iter().copied().reduce(f64::max)?;
    let faxes = match [fewest, most].map(|faxes| Number::count(faxes).to_string()) {
        [_, high] if high == "1" => "1 fax".to_owned(),
        [_, high] if most <= 1.05 * fewest => format!("{high} faxes"),
        [low, high] => format!("{low} to {high} faxes"),
    };
    let lengths = context.lengths.iter().map(|length| length.as_secs_f64());
    let shortest = lengths.clone().reduce(f64::min).map(format::short_span);
    let longest = lengths.reduce(f64::max).map(format::short_span);
    Some(match shortest.zip(longest) {
        Some((shortest, longest)) if shortest == longest => format!("{faxes} in {longest}"),
        Some((shortest, longest)) => format!("{faxes} in {shortest} to {longest}"),
        None => format!("{faxes} in a run"),
    })
}

/// Adds the meaning of the asterisks in `table`, if it has any.
fn explain_partial_values(study: &RankedStudy<'_>, table: &mut Table) {
    if let Some(most) = study.table.partial.iter().map(|(_, left_out)| *left_out).reduce(f64::max)
        && table.contains("*")
    {
        table.notes.push(format!("* leaves out up to {} of the faxes", Number::fraction(most)));
    }
}
