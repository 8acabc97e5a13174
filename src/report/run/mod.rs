//! The report of a single run.
//!
//! - `parts` has the load of the servers and trunks.
//! - `harms` has the harmed faxes as they were observed, and `reruns` their tested causes.
//! - `details` has the tables of all metrics.
//! - `page` adds the event logs and the charts, with those of `over_time`.

mod details;
mod harms;
mod over_time;
pub(crate) mod page;
mod parts;
pub(crate) mod reruns;
#[cfg(test)]
mod tests;

pub(super) use self::harms::describe_largest;
use super::metric_labels::describe_late_limits;
use super::model::{Cell, Number, Report, Tone, Unit};
use super::outage::account::{AccountText, MAX_ACCOUNTS};
use super::takeovers;
use crate::base::ordering::CompactMap;
use crate::base::words::{by_count, format_thousands, join_with_and, pluralise};
use crate::record::findings::FaxCounts;
use crate::record::metrics::MetricSpec;
use crate::record::reruns::{ReliefKind, TestStatus};
use crate::record::{Record, Results};

/// The most servers and trunks, and the most reruns, on a screen without an outage and on one with its account.
const MAX_PARTS: [usize; 2] = [8, 4];
const MAX_RERUNS: [usize; 2] = [3, 1];
/// If a larger fraction of the faxes lacked failover, that is the next step.
const MAX_STRANDED_SHARE: f64 = 0.01;

/// The time of a fax in each direction that its sender or caller sees.
const ARRIVAL_TIMES: [&str; 3] =
    ["outgoing.delivery_time.p95", "incoming.stored_time.p95", "internal.delivery_time.p95"];

pub(crate) fn report(results: &Results) -> Report {
    let record = &results.record;
    let findings = &record.findings;
    let metrics = RunMetrics::new(results);
    let has_outage = usize::from(!record.outage_accounts.is_empty());
    let mut tables = vec![parts::table(record, &metrics, MAX_PARTS[has_outage])];
    tables.extend(AccountText::of_worst(record, 1).iter().map(AccountText::to_table));
    tables.extend(reruns::confirmed_table(findings, MAX_RERUNS[has_outage]));
    let mut report = Report {
        verdict: verdict(results),
        tone: if findings.harms.is_empty() { Tone::Neutral } else { Tone::Bad },
        context: context(record),
        answer: tables.into_iter().map(Into::into).collect(),
        warnings: findings.caveats.clone(),
        next_step: next_step(record),
        details: Vec::new(),
    };
    report.add_details(
        "Harmed faxes",
        harms::table(record).into_iter().chain(reruns::table(findings)),
    );
    for account in AccountText::of_worst(record, MAX_ACCOUNTS) {
        report.add_details("Outages", account.to_full_tables());
    }
    report.add_details("Takeovers", takeovers::table(record));
    details::add(&mut report, record, &metrics);
    report
}

/// Counts the faxes that were harmed or are still pending. Without any, it says how fast all were.
pub(super) fn verdict(results: &Results) -> String {
    let faxes = &results.record.findings.faxes;
    let mut states = fax_states(&results.record);
    states.retain(|(count, _)| *count > 0);
    let total = format_thousands(faxes.offered);
    let Some(((count, state), others)) = states.split_first() else {
        let time = results
            .row(&ARRIVAL_TIMES)
            .numbers
            .into_iter()
            .flatten()
            .reduce(f64::max)
            .map(Number::seconds);
        return match (faxes.offered, time) {
            (0, _) => "No faxes were offered.".to_owned(),
            (1, _) => "The fax was delivered.".to_owned(),
            (2, _) => "Both faxes were delivered.".to_owned(),
            (_, None) => format!("All {total} faxes were delivered."),
            (_, Some(time)) => {
                format!("All {total} faxes were delivered, 95 % of them within {time}.")
            }
        };
    };
    let first = match faxes.offered {
        1 if *count == 1 => format!("The only fax was {state}"),
        _ => format!(
            "{} of {total} faxes {} {state}",
            format_thousands(*count),
            by_count(*count, "was", "were")
        ),
    };
    let mut clauses = vec![first];
    clauses.extend(
        others.iter().map(|(count, state)| format!("{} {state}", format_thousands(*count))),
    );
    join_with_and(&clauses) + "."
}

/// Returns the number of faxes in each state but that of a plain delivery, the worst first.
fn fax_states(record: &Record) -> Vec<(u64, String)> {
    let faxes @ FaxCounts { lost, .. } = record.findings.faxes;
    let undelivered = match lost {
        0 => "undelivered".to_owned(),
        _ if lost == faxes.undelivered() => "lost".to_owned(),
        _ => format!("undelivered ({} lost)", format_thousands(lost)),
    };
    vec![
        (faxes.undelivered(), undelivered),
        (faxes.duplicates, "duplicated".to_owned()),
        (faxes.damaged, "damaged".to_owned()),
        (faxes.late, format!("late (over {})", describe_late_limits(&record.findings.late_limits))),
        (faxes.duplicate_results, "reported twice".to_owned()),
        (faxes.unread, "stored but unread".to_owned()),
        (faxes.not_due, "not due yet".to_owned()),
        (record.not_submitted, "kept back by a failed client".to_owned()),
    ]
}

fn context(record: &Record) -> String {
    let Record { title, length, policy, seed, .. } = record;
    Report::context_line(title, &format!("one run of {length} under {policy}, seed {seed}"))
}

fn next_step(record: &Record) -> Option<String> {
    let findings = &record.findings;
    if record.stranded as f64 > MAX_STRANDED_SHARE * findings.faxes.offered as f64 {
        let faxes = pluralise(record.stranded, "fax", "faxes");
        return Some(format!("`failover = true` would redirect {faxes} to a working server."));
    }
    let best = findings.causes.reruns.iter().find(|rerun| rerun.gain() > 0);
    let lacks_lines = best
        .into_iter()
        .flat_map(|rerun| &rerun.reliefs)
        .any(|relief| matches!(relief.kind, ReliefKind::Lines | ReliefKind::Channels));
    let step = match findings.causes.status {
        _ if findings.harms.is_empty() => return None,
        TestStatus::ExternalNodes | TestStatus::OverBudget => {
            "`--causes all` tests every possible cause."
        }
        _ if lacks_lines => "`faxsim plan` says how many lines are needed.",
        TestStatus::NotRequested | TestStatus::Complete => return None,
    };
    Some(step.to_owned())
}

/// The metrics of a run, by name.
struct RunMetrics(CompactMap<String, Option<f64>>);

impl RunMetrics {
    fn new(results: &Results) -> Self {
        Self(results.values().into_iter().map(|metric| (metric.name, metric.value)).collect())
    }

    fn get(&self, name: &str) -> Option<f64> {
        *self.0.get(name)?
    }

    fn is_positive(&self, name: &str) -> bool {
        self.get(name).is_some_and(|value| value > 0.0)
    }

    /// Returns an empty cell if the run lacks the metric `name`, and a dash if that has no samples.
    fn cell(&self, name: &str) -> Cell {
        match self.0.get(name).zip(MetricSpec::find(name)) {
            Some((Some(value), spec)) => {
                Number::new(*value, Unit::of_metric(name, spec.metric.unit)).into()
            }
            Some((None, _)) => "-".into(),
            None => Cell::default(),
        }
    }
}
