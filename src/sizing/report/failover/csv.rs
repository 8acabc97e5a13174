//! The findings of `faxsim failover` as CSV.

use std::io::Write;

use csv::{Result, Writer};

use crate::record::window::Window;
use crate::report::csv::text_cell;
use crate::report::json::round_portably;
use crate::sizing::report::json::situation::verdict_name;
use crate::sizing::results::failover::{FailoverFindings, HarmEstimates, Impact};
use crate::sizing::results::failover_comparison::FailoverComparison;

fn number(value: f64) -> String {
    round_portably(value).to_string()
}

/// Writes one row for each policy and failure. The recovery time is empty if the backlog had not
/// cleared by the end.
pub(crate) fn failures(findings: &FailoverFindings, out: &mut dyn Write) -> Result<()> {
    let mut writer = Writer::from_writer(out);
    let mut headings = ["policy", "part", "single_point"].map(str::to_owned).to_vec();
    for name in super::tables::COUNT_HEADINGS {
        headings.extend(["", "_low", "_high"].map(|suffix| format!("{name}{suffix}")));
    }
    headings.extend(["downtime_s", "peak_backlog", "recovery_s", "verdict"].map(str::to_owned));
    headings.push("outage_from_s".to_owned());
    let has_copies = findings
        .policies
        .iter()
        .flat_map(|policy| &policy.failures)
        .any(|failure| failure.copied_from.is_some());
    headings.extend(has_copies.then(|| "copied_from".to_owned()));
    writer.write_record(&headings)?;
    for policy in &findings.policies {
        for failure in &policy.failures {
            let impact = &failure.impact;
            let mut row =
                vec![policy.policy.to_owned(), failure.name(), impact.stops_service().to_string()];
            for count in impact.faxes.all() {
                let (low, high) = count.interval.map(|it| (it.low, it.high)).unzip();
                row.extend([Some(count.value), low, high].map(|it| it.map_or_default(number)));
            }
            row.extend([impact.service_stop, impact.peak_backlog.value].map(number));
            row.push(impact.recovery.map_or_default(|it| number(it.value)));
            row.push(impact.verdict().map_or_default(verdict_name).to_owned());
            row.push(number(impact.outage.from.as_secs_f64()));
            row.extend(has_copies.then(|| failure.copied_from.clone().unwrap_or_default()));
            writer.write_record(&row)?;
        }
    }
    Ok(writer.flush()?)
}

/// The last columns of the tables of the backlog over time.
const TIMELINE_COLUMNS: [&str; 5] = ["from_s", "until_s", "quantity", "value", "unit"];

/// Writes a row with the cells `keys` for each interval of the mean backlog of `impact`.
fn write_backlog(
    writer: &mut Writer<&mut dyn Write>,
    keys: &[String],
    impact: &Impact,
    measured: Window,
) -> Result<()> {
    let mut intervals = impact.backlog_over(measured).peekable();
    while let Some((from, mean)) = intervals.next() {
        let until = intervals.peek().map_or(measured.until.as_secs_f64(), |&(next, _)| next);
        let cells = [&number(from), &number(until), "backlog", &number(mean), "faxes"];
        writer.write_record(keys.iter().map(String::as_str).chain(cells))?;
    }
    Ok(())
}

/// Writes the mean backlog over time under each policy. The part is empty in the rows of the runs without
/// a failure.
pub(crate) fn timeline(findings: &FailoverFindings, out: &mut dyn Write) -> Result<()> {
    let mut writer = Writer::from_writer(out);
    writer.write_record(["policy", "part"].into_iter().chain(TIMELINE_COLUMNS))?;
    for policy in &findings.policies {
        let failures = policy.failures.iter().map(|failure| (failure.name(), &failure.impact));
        for (part, impact) in failures.chain([(String::new(), &policy.baseline)]) {
            write_backlog(
                &mut writer,
                &[policy.policy.to_owned(), part],
                impact,
                findings.measured,
            )?;
        }
    }
    Ok(writer.flush()?)
}

/// The first columns of the tables of a comparison. Without a failure, only the alternative is given.
const COMPARISON_KEYS: [&str; 3] = ["alternative", "part", "outage_from_s"];

/// Returns the [`COMPARISON_KEYS`] of every impact. One of several identical parts stands for all.
fn compared_impacts<'a>(
    comparison: &FailoverComparison<'a>,
) -> Vec<([String; 3], &'a FailoverFindings, &'a Impact)> {
    let mut rows = Vec::new();
    for failure in &comparison.failures {
        for (alternative, impact) in comparison.alternatives.iter().zip(&failure.impacts) {
            let Some(impact) = *impact else { continue };
            let outage = failure
                .names
                .first()
                .map(|part| (part.clone(), number(impact.outage.from.as_secs_f64())));
            let (part, from) = outage.unwrap_or_default();
            rows.push(([text_cell(&alternative.name), part, from], alternative.findings, impact));
        }
    }
    rows
}

/// Writes the total counts of each alternative in each failure.
pub(crate) fn comparison(comparison: &FailoverComparison<'_>, out: &mut dyn Write) -> Result<()> {
    let mut writer = Writer::from_writer(out);
    let mut headings = COMPARISON_KEYS.map(str::to_owned).to_vec();
    for name in super::tables::COUNT_HEADINGS {
        headings.extend(["", "_low", "_high"].map(|suffix| format!("{name}{suffix}")));
    }
    writer.write_record(&headings)?;
    for (keys, _, impact) in compared_impacts(comparison) {
        let counts =
            (0..HarmEstimates::NAMES.len()).flat_map(|count| impact.total_with_bounds(count));
        writer.write_record(keys.into_iter().chain(counts.map(number)))?;
    }
    Ok(writer.flush()?)
}

/// Writes the mean backlog over time of each alternative in each failure.
pub(crate) fn compared_timeline(
    comparison: &FailoverComparison<'_>,
    out: &mut dyn Write,
) -> Result<()> {
    let mut writer = Writer::from_writer(out);
    writer.write_record(COMPARISON_KEYS.into_iter().chain(TIMELINE_COLUMNS))?;
    for (keys, findings, impact) in compared_impacts(comparison) {
        write_backlog(&mut writer, &keys, impact, findings.measured)?;
    }
    Ok(writer.flush()?)
}
