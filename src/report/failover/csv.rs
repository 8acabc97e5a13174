//! The findings of `faxsim failover` as CSV.

use std::io::Write;

use csv::{Result, Writer};

use crate::record::failover::{FailoverFindings, HarmEstimates};
use crate::report::json::plan::verdict_name;
use crate::report::json::round_portably;

pub(crate) const FAILURES_FILE: &str = "failures.csv";
pub(crate) const BACKLOG_FILE: &str = "backlog.csv";

fn number(value: f64) -> String {
    round_portably(value).to_string()
}

/// Writes one row for each policy and failure. The recovery time is empty if the backlog had not
/// cleared by the end.
pub(crate) fn failures(findings: &FailoverFindings, out: &mut dyn Write) -> Result<()> {
    let mut writer = Writer::from_writer(out);
    let mut headings = ["rules", "part", "single_point"].map(str::to_owned).to_vec();
    for name in HarmEstimates::NAMES {
        headings.extend(["", "_low", "_high"].map(|suffix| format!("{name}{suffix}")));
    }
    headings.extend(["downtime_s", "peak_backlog", "recovery_s", "verdict"].map(str::to_owned));
    headings.push("outage_from_s".to_owned());
    writer.write_record(&headings)?;
    for policy in &findings.policies {
        for failure in &policy.failures {
            let impact = &failure.impact;
            let mut row =
                vec![policy.policy.to_owned(), failure.name(), impact.stops_service().to_string()];
            for count in impact.faxes.all() {
                let (low, high) = count.interval.map(|it| (it.low, it.high)).unzip();
                row.extend(
                    [Some(count.value), low, high].map(|it| it.map(number).unwrap_or_default()),
                );
            }
            row.extend([impact.service_stop, impact.peak_backlog.value].map(number));
            row.push(impact.recovery.map(|it| number(it.value)).unwrap_or_default());
            row.push(impact.verdict().map(verdict_name).unwrap_or_default().to_owned());
            row.push(number(impact.outage.from.as_secs_f64()));
            writer.write_record(&row)?;
        }
    }
    Ok(writer.flush()?)
}

/// Writes the mean backlog over time under the first policy. The part is empty in the rows of the
/// runs without a failure.
pub(crate) fn backlog(findings: &FailoverFindings, out: &mut dyn Write) -> Result<()> {
    let mut writer = Writer::from_writer(out);
    writer.write_record(["part", "from_s", "backlog"])?;
    let (main, measured) = (findings.main(), findings.measured);
    let failures = main.failures.iter().map(|failure| (failure.name(), &failure.impact));
    for (part, impact) in failures.chain([(String::new(), &main.baseline)]) {
        let step = measured.length().as_secs_f64() / impact.backlog.len() as f64;
        for (index, mean) in impact.backlog.iter().enumerate() {
            let from = measured.from.as_secs_f64() + step * index as f64;
            writer.write_record([&part, &number(from), &number(*mean)])?;
        }
    }
    Ok(writer.flush()?)
}
