//! Summarises a run for one screen.

use super::headline::{self, SentenceLimits};
use super::outage::account::AccountText;
use super::reruns;
use super::screen::{Summary, Table, Tone, numbers};
use super::{format, takeovers};
use crate::base::ordering::{CompactMap, StableSort as _};
use crate::base::words::format_thousands;
use crate::base::words::pluralise;
use crate::record::metrics::MAX_LEFT_OUT;
use crate::record::{Record, Results};

/// The most servers and trunks that the table lists.
const MAX_PARTS: usize = 4;
const MAX_FINDINGS: SentenceLimits = SentenceLimits { harms: 2, reruns: 3 };
/// If a larger fraction of the faxes lacked failover, the hint on that precedes the other findings.
const MAX_STRANDED_SHARE: f64 = 0.01;

pub(crate) fn summary(results: &Results) -> Summary {
    let record = &results.record;
    let findings = &results.record.findings;
    let metrics = Metrics(results.values().into_iter().map(|own| (own.name, own.value)).collect());
    let tone = if findings.harms.is_empty() { Tone::Neutral } else { Tone::Bad };
    let (mut details, _) = headline::describe_findings(results, MAX_FINDINGS);
    if record.stranded as f64 > MAX_STRANDED_SHARE * findings.faxes.offered as f64 {
        details.splice(0..0, headline::describe_stranded(record));
    }
    // An account says what was observed, so what was tested comes first.
    if !record.outage_accounts.is_empty() {
        let best_rerun = reruns::sentences(findings).into_iter().next();
        for sentence in best_rerun.into_iter().chain(reruns::sentence_on_two_copies(findings)) {
            details.retain(|other| *other != sentence);
            details.insert(0, sentence);
        }
    }
    details.extend(takeovers::describe(results, takeovers::MAX_SENTENCES));
    let mut parts = metrics.part_table(results);
    if let Some(index) = metrics.get("load_balance")
        && record.servers.iter().filter(|server| server.lines > 0).count() > 1
    {
        let separator = if parts.note.is_empty() { "" } else { "; " };
        parts.note = format!("{}{separator}load balance {index:.2} (1 is even)", parts.note);
    }
    let Record { length, policy, seed, .. } = record;
    let run = if record.outage_accounts.is_empty() {
        format!(
            "This is one run of {length} under {policy}, with seed {seed}. `faxsim plan` makes many, and sizes the site."
        )
    } else {
        format!("One run under {policy}, seed {seed}.")
    };
    let mut directions = metrics.direction_table();
    directions.note = describe_followed(record).unwrap_or_default();
    let mut tables: Vec<_> =
        AccountText::of_worst(record, 1).iter().map(AccountText::to_table).collect();
    let optional_tables = if tables.is_empty() { 0 } else { 2 };
    tables.extend([directions, parts]);
    Summary {
        tables,
        optional_tables,
        details,
        warnings: findings.caveats.clone(),
        next_steps: vec![run],
        ..Summary::new(vec![headline::summarise_faxes(results)], tone)
    }
}

/// Says what became of the backlog at the end of the run, if it has a noticeable part in the times.
fn describe_followed(record: &Record) -> Option<String> {
    let (jobs, never_arrived) = (record.jobs(), record.findings.faxes.never_arrived);
    let followed = jobs.in_flight.saturating_sub(record.findings.faxes.not_due);
    let faxes = pluralise(followed, "unfinished fax was", "unfinished faxes were");
    let note = format!("{faxes} followed beyond the end of the run");
    if never_arrived > 0 {
        return Some(format!(
            "{note}; the times include the wait of {never_arrived} that never arrived"
        ));
    }
    (followed as f64 > MAX_LEFT_OUT * jobs.offered as f64).then_some(note)
}

/// The values of a run by metric name.
struct Metrics(CompactMap<String, Option<f64>>);

impl Metrics {
    fn get(&self, name: &str) -> Option<f64> {
        *self.0.get(name)?
    }

    /// Formats the metric `name` of a direction or a part, if it has a value.
    fn cell(&self, subject: &str, name: &str, format: fn(f64) -> String) -> String {
        self.get(&format!("{subject}.{name}")).map_or_default(format)
    }

    fn direction_table(&self) -> Table {
        let mut table =
            Table::new(["", "faxes", "median time", "95 % within", "answered in the busy hour"]);
        for (direction, time) in [
            ("outgoing", "delivery_time"),
            ("incoming", "stored_time"),
            ("internal", "delivery_time"),
        ] {
            if self.get(&format!("{direction}.offered")).is_none_or(|offered| offered == 0.0) {
                continue;
            }
            table.push([
                direction.to_owned(),
                self.cell(direction, "offered", count),
                self.cell(direction, &format!("{time}.p50"), format::short_span),
                self.cell(direction, &format!("{time}.p95"), format::short_span),
                self.cell("calls", &format!("{direction}.answered.busiest_hour"), answered_calls),
            ]);
        }
        table
    }

    /// Lists the trunks and the servers. Of many, it lists the busiest.
    fn part_table(&self, Results { record }: &Results) -> Table {
        let mut rows = Vec::new();
        for server in record.servers.iter().filter(|server| server.lines > 0) {
            let metrics = ["lines_busy.share", "sent", "received", "not_answered"];
            rows.push((&server.name, server.lines.to_string(), metrics));
        }
        for trunk in &record.trunks {
            let metrics = ["channels_busy.share", "", "", "not_carried"];
            rows.push((&trunk.name, trunk.channels.to_string(), metrics));
        }
        if rows.len() > MAX_PARTS + 1 {
            let share = |(name, _, [share, ..]): &(&String, String, [&str; 4])| {
                self.get(&format!("{name}.{share}")).unwrap_or(0.0)
            };
            rows.stable_sort_by(|first, second| share(second).total_cmp(&share(first)));
        }
        let [part, size, refused] = if record.trunks.is_empty() {
            ["server", "lines", "calls not answered"]
        } else {
            ["part", "lines or channels", "calls rejected"]
        };
        let mut table = Table::new([part, size, "utilisation", "sent", "received", refused]);
        for (name, size, [share, counts @ ..]) in rows {
            let mut row =
                vec![name.clone(), size, self.cell(name, share, format::short_percentage)];
            row.extend(counts.map(|metric| self.cell(name, metric, count)));
            table.push(row);
        }
        table.truncate(MAX_PARTS);
        table
    }
}

fn count(value: f64) -> String {
    format_thousands(value as u64)
}

fn answered_calls(fraction: f64) -> String {
    format!("{} of calls", numbers::percentage(fraction, 1.0, 1.0, numbers::Rounding::Down))
}
