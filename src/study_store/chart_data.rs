//! The data of a study's charts of delivery time, backlog and ranges.

use std::io::Write;

use super::StoreError;
use super::journal::Journal;
use crate::experiment::design::WorkUnit;
use crate::record::alternatives::Alternative;
use crate::record::metrics::percentile_family;
use crate::record::ranking::RankedStudy;
use crate::record::run_details::{FirstRun, PERCENTILES, TimePercentiles};
use crate::record::study::StudyPlan;
use crate::record::sweep_ranges::{Attainment, SweepRanges};
use crate::report::csv::text_cell;
use crate::statistics::interval::{DEFAULT_CONFIDENCE, mean_from_moments};
use crate::statistics::moments::Moments;

/// More alternatives get a single bar each.
const MAX_WITH_PERCENTILES: usize = 3;

/// Reads the other percentiles of the study's delivery time. Returns `None` unless the study has a few
/// alternatives under one condition, and its journal has their values.
pub(super) fn read_percentiles(
    study: &RankedStudy<'_>,
    journal: &mut Journal,
    replications: &[u32],
) -> Result<Option<TimePercentiles>, StoreError> {
    let plan = study.table.plan;
    let members = &study.detailed(study.subject).group.members;
    let Some(metric) = study.table.delivery_time() else { return Ok(None) };
    let Some(family) = percentile_family(&plan.metrics[metric].name) else { return Ok(None) };
    if study.x_axis.is_some() || plan.variations.len() * plan.policies.len() > MAX_WITH_PERCENTILES
    {
        return Ok(None);
    }
    let names = PERCENTILES.map(|percent| Some(format!("{family}.p{percent}")));
    let mut means = Vec::new();
    for &member in members {
        let mut runs = Vec::new();
        for replication in 1..=replications[member.variation] {
            let unit = WorkUnit { variation: member.variation as u32, replication };
            let rows = journal.named_values(unit, &names)?;
            runs.extend(rows.into_iter().skip(member.policy).step_by(plan.policies.len()));
        }
        let mut estimates = Vec::new();
        for column in 0..names.len() {
            let moments: Moments = runs.iter().filter_map(|run| run[column]).collect();
            let Some(estimate) = mean_from_moments(&moments, DEFAULT_CONFIDENCE) else {
                return Ok(None);
            };
            estimates.push(estimate);
        }
        means.push((member, estimates));
    }
    Ok(Some(TimePercentiles { metric, means }))
}

/// Returns the cells that identify `alternative` in a table.
pub(super) fn key_cells(plan: &StudyPlan, alternative: Alternative) -> [String; 2] {
    let Alternative { variation, policy } = alternative;
    [&plan.variations[variation].name, plan.policy(variation, policy)].map(text_cell)
}

pub(super) fn write_percentiles(
    plan: &StudyPlan,
    percentiles: &TimePercentiles,
    out: impl Write,
) -> csv::Result<()> {
    let mut out = csv::Writer::from_writer(out);
    out.write_record(["variation", "policy", "percentile", "mean_s", "mean_low_s", "mean_high_s"])?;
    for (member, means) in &percentiles.means {
        for (percent, mean) in PERCENTILES.iter().zip(means) {
            let mut cells = key_cells(plan, *member).to_vec();
            cells.extend([percent.to_string(), format!("{:.3}", mean.value)]);
            cells.extend(match mean.interval {
                Some(interval) => [interval.low, interval.high].map(|bound| format!("{bound:.3}")),
                None => Default::default(),
            });
            out.write_record(cells)?;
        }
    }
    Ok(out.flush()?)
}

pub(super) fn write_first_runs(
    plan: &StudyPlan,
    runs: &[FirstRun],
    out: impl Write,
) -> csv::Result<()> {
    let mut out = csv::Writer::from_writer(out);
    out.write_record(["variation", "policy", "from_s", "backlog"])?;
    for FirstRun { alternative, measured, backlog, .. } in runs {
        let keys = key_cells(plan, *alternative);
        let step = measured.length().as_secs_f64() / backlog.len() as f64;
        for (index, mean) in backlog.iter().enumerate() {
            let from = measured.from.as_secs_f64() + step * index as f64;
            out.write_record(keys.iter().chain(&[format!("{from:.3}"), mean.to_string()]))?;
        }
    }
    Ok(out.flush()?)
}

/// Writes what the strips and the curves of a sweep's first chart show, with a row for each point.
pub(super) fn write_ranges(
    study: &RankedStudy<'_>,
    ranges: &SweepRanges<'_>,
    out: impl Write,
) -> csv::Result<()> {
    let plan = study.table.plan;
    let mut out = csv::Writer::from_writer(out);
    out.write_record([
        "variation",
        "policy",
        "best",
        "targets",
        "metric",
        "mean",
        "mean_low",
        "mean_high",
    ])?;
    let Some(metric) = ranges.main_metric() else { return Ok(()) };
    let target = ranges.main_criterion().filter(|criterion| criterion.limit().is_some());
    for panel in ranges.asked_panels() {
        for (index, curve) in panel.curves.iter().enumerate() {
            for (position, attainment) in ranges.attainments(curve).into_iter().enumerate() {
                let Some(member) = curve.members[position] else { continue };
                let is_best =
                    panel.leads[position].as_ref().map(|lead| lead.curves.contains(&index));
                let judged = target.and_then(|target| study.judged_value(member, target));
                let mean =
                    judged.map(|value| value.mean).or(study.table.get(member.at(metric)).mean);
                let interval = mean.and_then(|mean| mean.interval);
                let numbers = [
                    mean.map(|mean| mean.value),
                    interval.map(|it| it.low),
                    interval.map(|it| it.high),
                ];

                let mut cells = key_cells(plan, member).to_vec();
                cells.push(is_best.map(|is_best| is_best.to_string()).unwrap_or_default());
                cells.push(attainment.map_or("", Attainment::name).to_owned());
                cells.push(text_cell(&plan.metrics[metric].name));
                cells.extend(
                    numbers.map(|number| {
                        number.map(|number| format!("{number:.6}")).unwrap_or_default()
                    }),
                );
                out.write_record(cells)?;
            }
        }
    }
    Ok(out.flush()?)
}
