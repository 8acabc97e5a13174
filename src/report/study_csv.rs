//! Writes the tables of a study as CSV. Each starts with a column for each varied key, and then the policy.
//! Tables of single runs go on with the random seed.

use std::io::Write;

use csv::{Result, Writer};

use super::csv::{
    IntervalBounds, SERVER_COLUMNS, Series, TIMELINE_COLUMNS, cell, rounded_cell, text_cell,
};
use super::csv::{outage_cells, outage_columns};
use super::json::verdict_name;
use super::metric_labels::metric_title;
use crate::ranking::RankedStudy;
use crate::record::alternatives::{Alternative, Dimension};
use crate::record::metrics::{Better, unit_name};
use crate::record::outage_means::{Censoring, OutageFigure};
use crate::record::run_details::FirstRun;
use crate::record::study::{
    Difference, Finding, Interval, MeanEstimate, ReplicationValues, StudyPlan,
};

/// The columns that say which alternative, and which run, a row is about.
pub(crate) struct KeyColumns<'p> {
    plan: &'p StudyPlan,
    varied: Vec<&'p str>,
}

impl<'p> KeyColumns<'p> {
    pub(crate) fn of(plan: &'p StudyPlan) -> Self {
        Self { plan, varied: plan.varied() }
    }

    /// Whether the variations differ in other ways than by the values of the same keys.
    const fn names_variations(&self) -> bool {
        self.varied.is_empty() && self.plan.variations.len() > 1
    }

    fn headings(&self) -> Vec<&'p str> {
        let mut headings = self.varied.clone();
        headings.extend(self.names_variations().then_some("variation"));
        // A comparison of several policies with their saved versions varies the policy.
        headings.push(if self.varied.contains(&"policy") { "version" } else { "policy" });
        headings
    }

    fn cells(&self, Alternative { variation, policy }: Alternative) -> Vec<String> {
        let own = &self.plan.variations[variation];
        let mut cells: Vec<_> = own.varied().map(|(_, value)| value).collect();
        cells.truncate(self.varied.len());
        cells.extend(self.names_variations().then_some(own.name.as_str()));
        cells.push(self.plan.policy(variation, policy));
        cells.into_iter().map(text_cell).collect()
    }

    /// Returns the headings of a table of runs, whose further columns are `own`.
    pub(crate) fn run_headings<'h>(&'h self, own: &[&'h str]) -> Vec<&'h str> {
        let batch: &[_] = if self.plan.batches > 1 { &["batch"] } else { &[] };
        [&self.headings()[..], &["seed"], batch, own].concat()
    }

    /// Returns the cells that identify the run of `alternative` with this `seed`.
    pub(crate) fn run_cells(&self, alternative: Alternative, seed: u32) -> Vec<String> {
        let mut cells = self.cells(alternative);
        cells.push(seed.to_string());
        cells
    }

    /// Returns the cells that identify the row with this `index` among the values of one replication.
    fn row_cells(&self, variation: usize, seed: u32, index: usize) -> Vec<String> {
        let policy_count = self.plan.policies.len();
        let mut cells =
            self.run_cells(Alternative { variation, policy: index % policy_count }, seed);
        cells.extend((self.plan.batches > 1).then(|| (index / policy_count + 1).to_string()));
        cells
    }
}

const SUMMARY_COLUMNS: [&str; 16] = [
    "metric",
    "label",
    "unit",
    "runs",
    "mean",
    "mean_low",
    "mean_high",
    "baseline",
    "difference",
    "difference_low",
    "difference_high",
    "verdict",
    "target",
    "target_met",
    "never_runs",
    "lower_bound_runs",
];

/// What a mean is compared with: the baseline policy, or in a study of one policy another variation.
struct Comparison<'s> {
    baseline: &'s str,
    difference: Difference,
    better: Option<Better>,
}

fn comparison<'s>(study: &RankedStudy<'s>, finding: &Finding) -> Option<Comparison<'s>> {
    let plan = study.table.plan;
    let [variation, policy, metric] = finding.at;
    if plan.policies.len() > 1 {
        return Some(Comparison {
            baseline: plan.policy(variation, plan.baseline),
            difference: finding.difference?,
            better: study.better(finding.at),
        });
    }
    let key = (Alternative { variation, policy }, metric);
    let mut rankings = study.rankings(Dimension::Variation).iter();
    let gap = rankings.find_map(|ranking| ranking.from_baseline.get(&key))?;
    let baseline = &plan.variations[gap.other.variation].name;
    Some(Comparison { baseline, difference: gap.difference, better: gap.better })
}

fn estimate_cells(value: Option<f64>, interval: Option<Interval>) -> [String; 3] {
    [value, interval.map(|it| it.low), interval.map(|it| it.high)].map(rounded_cell)
}

/// Returns the cells of `summary.csv` from the metric to the interval of its `mean`.
fn mean_cells(metric: &str, mean: Option<MeanEstimate>) -> Vec<String> {
    let mut cells = Vec::from([metric, &metric_title(metric), unit_name(metric)].map(text_cell));
    cells.push(mean.map_or(0, |mean| mean.count).to_string());
    cells.extend(estimate_cells(mean.map(|it| it.value), mean.and_then(|it| it.interval)));
    cells
}

fn censoring_cells(censoring: Censoring) -> [String; 2] {
    [censoring.never, censoring.lower_bounds].map(|runs| runs.to_string())
}

/// Writes a row for each alternative and metric, and then the other figures of the outages.
pub(crate) fn summary(study: &RankedStudy<'_>, out: impl Write) -> Result<()> {
    let plan = study.table.plan;
    let keys = KeyColumns::of(plan);
    let mut out = Writer::from_writer(out);
    out.write_record(keys.headings().into_iter().chain(SUMMARY_COLUMNS))?;
    for finding @ &Finding { at: [variation, policy, metric], mean, .. } in study.table.findings {
        let alternative = Alternative { variation, policy };
        let name = &plan.metrics[metric].name;
        let mut row = keys.cells(alternative);
        row.extend(mean_cells(name, mean));
        match comparison(study, finding) {
            Some(Comparison { baseline, difference, better }) => {
                row.push(text_cell(baseline));
                row.extend(estimate_cells(Some(difference.value), difference.interval));
                row.push(verdict_name(difference.verdict, better).to_owned());
            }
            None => row.resize(row.len() + 5, String::new()),
        }
        let target = study.table.limits.iter().find(|target| target.metric == *name);
        row.push(target.map_or_else(String::new, |target| {
            format!("{} {}", target.comparison.symbol(), rounded_cell(Some(target.limit)))
        }));
        let judged = study.target_values(alternative).find(|it| it.criterion.metric == metric);
        row.push(judged.map_or_else(String::new, |value| value.is_met().to_string()));
        row.extend(censoring_cells(study.censoring(finding.at)));
        out.write_record(row)?;
    }
    let metrics = OutageFigure::ALL.into_iter();
    for figure in metrics.filter(|figure| study.table.position(figure.metric()).is_none()) {
        for (&alternative, means) in &study.context.outages {
            let mut row = keys.cells(alternative);
            let censoring = censoring_cells(means.censoring(figure.metric()));
            let length = row.len() + SUMMARY_COLUMNS.len() - censoring.len();
            row.extend(mean_cells(figure.metric(), means.get(figure)));
            row.resize(length, String::new());
            row.extend(censoring);
            out.write_record(row)?;
        }
    }
    Ok(out.flush()?)
}

/// Writes `runs.csv` or `servers.csv`, one replication at a time.
pub(crate) struct RunTable<'p, W: Write> {
    keys: KeyColumns<'p>,
    /// `None` for the table of metrics.
    servers: Option<&'p [String]>,
    out: Writer<W>,
}

impl<'p, W: Write> RunTable<'p, W> {
    /// Starts a table with a row for each run and each metric of `plan`.
    pub(crate) fn of_metrics(plan: &'p StudyPlan, out: W) -> Result<Self> {
        Self::start(plan, None, &["metric", "value", "unit"], out)
    }

    /// Starts a table with a row for each run and each of its `servers`.
    pub(crate) fn of_servers(plan: &'p StudyPlan, servers: &'p [String], out: W) -> Result<Self> {
        let columns = [&["server"][..], &SERVER_COLUMNS.map(|(heading, _)| heading)].concat();
        Self::start(plan, Some(servers), &columns, out)
    }

    fn start(
        plan: &'p StudyPlan,
        servers: Option<&'p [String]>,
        columns: &[&str],
        out: W,
    ) -> Result<Self> {
        let keys = KeyColumns::of(plan);
        let mut out = Writer::from_writer(out);
        out.write_record(keys.run_headings(columns))?;
        Ok(Self { keys, servers, out })
    }

    /// Returns the metrics whose values [`Self::write`] needs.
    pub(crate) fn metrics(&self) -> Vec<String> {
        let Some(servers) = self.servers else {
            return self.keys.plan.metrics.iter().map(|metric| metric.name.clone()).collect();
        };
        let of_server = |server| SERVER_COLUMNS.map(|(_, metric)| format!("{server}.{metric}"));
        servers.iter().flat_map(of_server).collect()
    }

    /// Writes the runs of `variation` with this `seed`. Their `values` are those of [`Self::metrics`].
    pub(crate) fn write(
        &mut self,
        variation: usize,
        seed: u32,
        values: &ReplicationValues,
    ) -> Result<()> {
        for (index, values) in values.iter().enumerate() {
            let keys = self.keys.row_cells(variation, seed, index);
            let Some(servers) = self.servers else {
                for (metric, &value) in self.keys.plan.metrics.iter().zip(values.iter()) {
                    let cells =
                        [text_cell(&metric.name), cell(value), unit_name(&metric.name).into()];
                    self.out.write_record(keys.iter().chain(&cells))?;
                }
                continue;
            };
            for (server, values) in servers.iter().zip(values.chunks(SERVER_COLUMNS.len())) {
                // Other variations may have further servers.
                if values.iter().any(Option::is_some) {
                    let cells: Vec<_> = values.iter().copied().map(cell).collect();
                    self.out.write_record(keys.iter().chain([server]).chain(&cells))?;
                }
            }
        }
        Ok(())
    }

    pub(crate) fn finish(mut self) -> Result<()> {
        Ok(self.out.flush()?)
    }
}

/// Writes the backlog of the first run of each alternative.
pub(crate) fn timeline(plan: &StudyPlan, runs: &[FirstRun], out: impl Write) -> Result<()> {
    let keys = KeyColumns::of(plan);
    let mut out = Writer::from_writer(out);
    out.write_record(keys.run_headings(&TIMELINE_COLUMNS))?;
    for FirstRun { alternative, measured, backlog, .. } in runs {
        let mut bounds = IntervalBounds::new(*measured);
        Series::backlog(backlog).write(&mut out, &keys.run_cells(*alternative, 1), &mut bounds)?;
    }
    Ok(out.flush()?)
}

/// Writes the outages of the first run of each alternative.
pub(crate) fn outages(plan: &StudyPlan, runs: &[FirstRun], out: impl Write) -> Result<()> {
    let keys = KeyColumns::of(plan);
    let mut out = Writer::from_writer(out);
    out.write_record(keys.run_headings(&outage_columns()))?;
    for run in runs {
        for account in run.outage_course.accounts.iter() {
            out.write_record([keys.run_cells(run.alternative, 1), outage_cells(account)].concat())?;
        }
    }
    Ok(out.flush()?)
}
