//! Writes `targets.csv` of a plan.

use std::io::Write;

use csv::Writer;

use super::json::situation::{listed_results, verdict_name};
use super::plan::names::describe_change;
use crate::record::findings::Component;
use crate::record::metrics::unit_name;
use crate::report::csv::{rounded_cell, text_cell};
use crate::sizing::results::plan::{Condition, Plan};

const COLUMNS: [&str; 12] = [
    "situation",
    "failed_part",
    "from_s",
    "until_s",
    "metric",
    "unit",
    "runs",
    "mean",
    "mean_low",
    "mean_high",
    "target",
    "verdict",
];

/// Writes a row for each target in each situation, with its worst case and window.
pub(crate) fn write(plan: &Plan, out: &mut dyn Write) -> csv::Result<()> {
    let mut writer = Writer::from_writer(out);
    writer.write_record(COLUMNS)?;
    let (ordinary_day, others): (Vec<_>, Vec<_>) =
        plan.rows.iter().partition(|row| row.condition == Condition::WithoutFaults);
    for row in others.into_iter().chain(ordinary_day) {
        let Some(assessment) = listed_results(plan, row) else { continue };
        let name = match row.condition {
            Condition::AsWritten => "baseline".to_owned(),
            Condition::WithoutFaults => "without faults".to_owned(),
            Condition::BusyDay | Condition::Also(_) => describe_change(&assessment.kind),
        };
        for result in assessment.targets.iter().filter(|result| result.applies) {
            let parts: Vec<_> = result.failed_part.iter().flatten().map(Component::path).collect();
            let interval = result.mean.and_then(|mean| mean.interval);
            writer.write_record([
                text_cell(&name),
                text_cell(&parts.join(" + ")),
                rounded_cell(result.window.map(|window| window.from.as_secs_f64())),
                rounded_cell(result.window.map(|window| window.until.as_secs_f64())),
                text_cell(&result.target.metric),
                unit_name(&result.target.metric).to_owned(),
                result.mean.map_or(0, |mean| mean.count).to_string(),
                rounded_cell(result.mean.map(|mean| mean.value)),
                rounded_cell(interval.map(|it| it.low)),
                rounded_cell(interval.map(|it| it.high)),
                text_cell(&result.target.text),
                verdict_name(result.verdict).to_owned(),
            ])?;
        }
    }
    Ok(writer.flush()?)
}
