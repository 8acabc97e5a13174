//! The charts that compare alternatives in each failure: their harmed faxes, and their backlogs. Both
//! have a row for each failure and a column for each alternative.

use super::outcome_cells::{OutcomeCells, WORSE_SIGN};
use crate::record::sizing::TargetVerdict;
use crate::record::window::Window;
use crate::report::figure::Size;
use crate::report::figure::backlog_cells::{Backlog, BacklogCells};
use crate::report::figure::grid::{ColumnHeading, Grid};
use crate::report::figure::over_time::{TimeAxis, time_ticks};
use crate::report::figure::study::Plot;
use crate::report::file_names::{RANKING_CHART, TIMELINE_CHART};
use crate::report::model::{PlottedValue, Unit};
use crate::sizing::results::failover::{FailoverFindings, Impact};
use crate::sizing::results::failover_comparison::{FailoverComparison, FailureSummary};

/// The most rows in the file of each chart. There can be thousands of pairs.
pub(crate) const MAX_OUTCOMES: usize = 60;
const MAX_BACKLOGS: usize = 4;
const MAX_BACKLOGS_OF_ONE_DESIGN: usize = 12;

pub(crate) struct FailoverCharts<'a> {
    pub(crate) comparison: &'a FailoverComparison<'a>,
    pub(crate) size: Size,
}

impl FailoverCharts<'_> {
    /// Returns the chart of at most `limit` failures, and of the runs without one if faxes suffer in them.
    pub(crate) fn outcomes(&self, limit: usize) -> Plot {
        let all = self.comparison.summaries();
        let title = if all.len() > limit {
            "Late and undelivered faxes in the main failures"
        } else {
            "Late and undelivered faxes in each failure"
        };
        let mut failures = main_failures(all, limit);
        let normal = self.comparison.summary_without_failure();
        if failures.is_empty() || normal.impacts.iter().flatten().any(|impact| has_harm(impact)) {
            failures.push(normal);
        }
        let mut columns = self.columns();
        for (column, alternative) in columns.iter_mut().zip(&self.comparison.alternatives) {
            let design = alternative.design;
            let sign = if self.size.is_narrow() { "✓" } else { "met in" };
            column.detail = format!(
                "{sign} {} of {}",
                design.count(TargetVerdict::Yes),
                design.failure_count()
            );
            if let open @ 1.. = design.count(TargetVerdict::Undecided) {
                column.detail = format!("{}, {open} open", column.detail);
            }
        }
        let grid = Grid {
            size: self.size,
            alt_text: title,
            columns: &columns,
            row_names: &row_names(&failures),
            note: &self.explain_outcomes(&failures),
            cells: &OutcomeCells::new(&failures),
        };
        Plot {
            name: RANKING_CHART.to_owned(),
            title: title.to_owned(),
            caption: "",
            values: self.harm_values(&failures),
            parts: grid.draw_parts(),
        }
    }

    fn harm_values(&self, failures: &[FailureSummary<'_>]) -> Vec<PlottedValue> {
        let mut values = Vec::new();
        for (name, failure) in row_names(failures).iter().zip(failures) {
            for (impact, alternative) in failure.impacts.iter().zip(&self.comparison.alternatives) {
                let Some(impact) = impact else { continue };
                for (state, faxes) in [("late", impact.total(1)), ("undelivered", impact.total(0))]
                {
                    values.push(PlottedValue::new(
                        name,
                        &format!("{}: {state}", alternative.name),
                        faxes,
                        Unit::Count,
                    ));
                }
            }
        }
        values
    }

    fn columns(&self) -> Vec<ColumnHeading> {
        let names = self.comparison.alternatives.iter().map(|alternative| alternative.name.clone());
        names.map(|name| ColumnHeading { name, detail: String::new() }).collect()
    }

    /// Explains the numbers in the cells, and the signs that occur.
    fn explain_outcomes(&self, failures: &[FailureSummary<'_>]) -> String {
        let mut signs = vec!["✓ targets met".to_owned(), "✗ missed".to_owned()];
        for (verdict, text) in
            [(Some(TargetVerdict::Undecided), "? inconclusive"), (None, "– no traffic")]
        {
            let mut impacts = failures.iter().flat_map(|failure| failure.impacts).flatten();
            if impacts.any(|impact| impact.verdict() == verdict) {
                signs.push(text.to_owned());
            }
        }
        if failures.iter().any(FailureSummary::has_worsened) {
            signs.push(format!("{WORSE_SIGN} worse than {}", self.comparison.baseline_name()));
        }
        format!("Faxes per run: late, then undelivered. {}.", signs.join(", "))
    }

    pub(crate) fn backlogs(&self) -> Plot {
        let failures = main_failures(self.comparison.summaries(), MAX_BACKLOGS);
        let mut grid = BacklogGrid::new(self.columns());
        for (name, failure) in row_names(&failures).into_iter().zip(&failures) {
            let mut row = Vec::new();
            for (&impact, alternative) in failure.impacts.iter().zip(&self.comparison.alternatives)
            {
                row.push(impact.map(|impact| grid.include(impact, alternative.findings.measured)));
            }
            grid.push(name, row);
        }
        grid.draw(self.size)
    }
}

/// Returns the chart of the backlog in the worst failures under the first policy, beside that without them.
pub(crate) fn backlogs_of_failures(findings: &FailoverFindings, size: Size) -> Plot {
    let main = findings.main();
    let columns = ["with the failure", "without it"]
        .map(|name| ColumnHeading { name: name.to_owned(), detail: String::new() });
    let mut grid = BacklogGrid::new(columns.into());
    for failure in main.failures.iter().take(MAX_BACKLOGS_OF_ONE_DESIGN) {
        let own = grid.include(&failure.impact, findings.measured);
        let usual = Backlog { means: &main.baseline.backlog, outages: Vec::new(), ..own };
        grid.push(failure.name(), vec![Some(own), Some(usual)]);
    }
    grid.draw(size)
}

/// Backlogs by failure and column, with times that count from each failure.
struct BacklogGrid<'a> {
    columns: Vec<ColumnHeading>,
    row_names: Vec<String>,
    backlogs: Vec<Vec<Option<Backlog<'a>>>>,
    /// The first and the last time shown.
    period: [f64; 2],
}

impl<'a> BacklogGrid<'a> {
    const fn new(columns: Vec<ColumnHeading>) -> Self {
        Self { columns, row_names: Vec::new(), backlogs: Vec::new(), period: [0.0, 1.0] }
    }

    /// Returns the backlog of `impact`, and widens the period to show it.
    fn include(&mut self, impact: &'a Impact, measured: Window) -> Backlog<'a> {
        let backlog = since_failure(impact, measured);
        let [from, until] = period_of_interest(impact, &backlog);
        self.period = [self.period[0].min(from), self.period[1].max(until)];
        backlog
    }

    fn push(&mut self, name: String, row: Vec<Option<Backlog<'a>>>) {
        self.row_names.push(name);
        self.backlogs.push(row);
    }

    fn draw(self, size: Size) -> Plot {
        const TITLE: &str = "Waiting faxes, during and after the outage";
        let Self { columns, row_names, backlogs, period } = self;
        let mut values = Vec::new();
        for (failure, row) in row_names.iter().zip(&backlogs) {
            for (backlog, column) in row.iter().zip(&columns) {
                if let Some(Backlog { from, until, means, .. }) = backlog {
                    values.extend(PlottedValue::over_time(
                        failure,
                        &column.name,
                        means,
                        Unit::Count,
                        [*from, *until],
                    ));
                }
            }
        }
        let cells = BacklogCells {
            backlogs,
            period,
            ticks: time_ticks(TimeAxis { from: 0.0, until: period[1], start: None }, 5.0),
            cell_height: if size.mm_per_unit.is_some() { 42 } else { 70 },
        };
        let grid = Grid {
            size,
            alt_text: TITLE,
            columns: &columns,
            row_names: &row_names,
            note: &format!("Waiting faxes (0 to {}) by time since the failure", cells.scale()),
            cells: &cells,
        };
        Plot {
            name: TIMELINE_CHART.to_owned(),
            title: TITLE.to_owned(),
            caption: "Means of all runs; the outage is shaded. Rejected and lost faxes do not wait, so a short backlog alone is not better.",
            values,
            parts: grid.draw_parts(),
        }
    }
}

/// Keeps the first `limit` failures. If an alternative makes any failure worse, one such is among them.
fn main_failures(mut failures: Vec<FailureSummary<'_>>, limit: usize) -> Vec<FailureSummary<'_>> {
    if let Some(worsened) = failures.iter().position(FailureSummary::has_worsened) {
        failures.swap(worsened.min(limit - 1), worsened);
    }
    failures.truncate(limit);
    failures
}

fn has_harm(impact: &Impact) -> bool {
    let [harmed, ..] = impact.total_harm_with_bounds();
    harmed > 0.0 || impact.verdict().is_some_and(|verdict| verdict != TargetVerdict::Yes)
}

fn row_names(failures: &[FailureSummary<'_>]) -> Vec<String> {
    let mut names = Vec::new();
    for failure in failures {
        names.push(match failure.names {
            [] => "no failure".to_owned(),
            [only] => only.clone(),
            [tried, others @ ..] => format!("{} (+{} alike)", tried, others.len()),
        });
    }
    names
}

/// Returns the backlog of `impact`, with times that count from its failure.
fn since_failure(impact: &Impact, measured: Window) -> Backlog<'_> {
    let failure_time = impact.outage.from.as_secs_f64();
    Backlog {
        from: measured.from.as_secs_f64() - failure_time,
        until: measured.until.as_secs_f64() - failure_time,
        means: &impact.backlog,
        outages: vec![[0.0, impact.outage.length().as_secs_f64()]],
    }
}

/// Returns the times from shortly before the failure until well after the `backlog` has cleared.
fn period_of_interest(impact: &Impact, backlog: &Backlog<'_>) -> [f64; 2] {
    let outage = impact.outage.length().as_secs_f64();
    let step = (backlog.until - backlog.from) / backlog.means.len() as f64;
    let margin = (outage / 3.0).max(4.0 * step);
    let recovery = impact.recovery.map_or(f64::INFINITY, |recovery| recovery.value);
    [backlog.from.max(-margin), backlog.until.min(outage + 1.5 * recovery + margin)]
}
