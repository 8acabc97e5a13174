//! The transcript of a run: its externally observable behaviour. It has one line per message and
//! per outcome, plus the run's metrics, and nothing that depends on engine internals.

use std::fmt;

use super::{Checkpoints, Divergence, GoldenRecord};
use crate::base::engine::{Digest, DigestLevel};
use crate::base::ids::JobId;
use crate::base::ordering::CompactMap;
use crate::base::units::Time;
use crate::migrate::golden::{digested_outcome, is_redefined, upgrade_line};
use crate::record::Results;
use crate::record::metrics::MetricValue;
use crate::record::revision::REVISION;
use crate::scenario::Scenario;
use crate::simulation::{Observer, Outcome, Settlement, TraceEvent};
use crate::verify::letters;

/// The maximum number of lines stored: enough for a whole day's traffic in an office scenario.
/// Digests and checkpoints cover the rest of a longer run.
pub(super) const MAX_LINES: usize = 4_096;

/// The maximum number of metrics stored. In a very large network, this covers the run's totals and
/// the first nodes.
const MAX_METRICS: usize = 1_000;

/// Significant digits per metric: enough to show a real change, but too few to show rounding
/// differences from summation order.
const SIGNIFICANT_DIGITS: usize = 6;

/// How a record writes a protocol's own messages. The value is the version of its file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum MessageNaming {
    Letters = 2,
    Names = 3,
}

/// The contents of a golden record of version 2 or 3.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Transcript {
    pub(crate) naming: MessageNaming,
    /// The model revision that produced the run.
    pub(super) revision: u32,
    /// Digests and checkpoints over all lines, counting each line as one event.
    pub(super) digests: GoldenRecord,
    /// The first `MAX_LINES` lines.
    pub(super) lines: Vec<String>,
    /// Metric names and formatted values.
    pub(super) metrics: Vec<(String, String)>,
}

impl Transcript {
    /// Returns the total number of lines, including those not stored.
    pub(crate) const fn len(&self) -> u64 {
        self.digests.events()
    }

    /// Returns the stored lines.
    pub(crate) fn lines(&self) -> &[String] {
        &self.lines
    }

    /// Returns whether all lines are stored.
    pub(crate) fn is_complete(&self) -> bool {
        self.len() == self.lines.len() as u64
    }

    /// Compares checkpoints to find where `run` diverges from this transcript.
    pub(crate) fn first_difference(&self, run: &Checkpoints) -> Divergence {
        self.digests.first_difference(run)
    }

    /// Returns the names of the aspects in which `run` differs: digest levels, and `measures` if
    /// any metric differs.
    pub(crate) fn differing_aspects(&self, run: &RecordedRun) -> Vec<&'static str> {
        let mut aspects = self.digests.differing(&run.transcript.digests);
        if !self.differing_metrics(run).is_empty() {
            aspects.push("measures");
        }
        aspects
    }

    /// Returns each differing metric as its name, its value in `self` and its value in `run`.
    /// Metrics present in only one transcript are ignored, because the set of metrics varies
    /// between releases and scenarios.
    pub(crate) fn differing_metrics<'a>(
        &'a self,
        run: &'a RecordedRun,
    ) -> Vec<(&'a str, &'a str, &'a str)> {
        let other = &run.transcript;
        let other_values: CompactMap<&str, &str> = str_pairs(&other.metrics).collect();
        let in_both = str_pairs(&self.metrics)
            .filter_map(|(name, value)| other_values.get(name).map(|&other| (name, value, other)));
        let compared = in_both
            .filter(|(name, ..)| !is_redefined(name, self.revision, run.has_custom_protocol));
        compared.filter(|(_, value, other)| value != other).collect()
    }
}

fn str_pairs(metrics: &[(String, String)]) -> impl Iterator<Item = (&str, &str)> {
    metrics.iter().map(|(name, value)| (name.as_str(), value.as_str()))
}

/// Returns a metric's name and formatted value, or `None` if it has no value.
fn format_metric(MetricValue { name, unit, value }: MetricValue) -> Option<(String, String)> {
    let value = value?;
    let scientific = format!("{value:.*e}", SIGNIFICANT_DIGITS - 1);
    let exponent = scientific.split_once('e').and_then(|(_, exponent)| exponent.parse().ok());
    let decimals = (SIGNIFICANT_DIGITS as i32 - 1 - exponent.unwrap_or(0)).clamp(0, 12) as usize;
    let mut number = format!("{value:.decimals$}");
    if number.contains('.') {
        number.truncate(number.trim_end_matches('0').trim_end_matches('.').len());
    }
    // The unit "1" marks a dimensionless metric.
    Some((name, if unit == "1" { number } else { format!("{number} {unit}") }))
}

/// Observes a run and records its transcript.
pub(crate) struct TranscriptRecorder<'s> {
    scenario: &'s Scenario,
    naming: MessageNaming,
    digest: Digest,
    checkpoints: Checkpoints,
    line_count: u64,
    lines: Vec<String>,
}

/// A finished run, ready to be compared with a golden record.
pub(crate) struct RecordedRun {
    pub(crate) transcript: Transcript,
    /// The transcript's digests at checkpoints.
    pub(crate) checkpoints: Checkpoints,
    /// The digest of the run itself, rather than of its transcript.
    pub(super) run_digest: [u64; 4],
    has_custom_protocol: bool,
}

impl<'s> TranscriptRecorder<'s> {
    pub(crate) fn new(scenario: &'s Scenario, naming: MessageNaming) -> Self {
        let digest = Digest::default();
        let checkpoints = Checkpoints::default();
        Self { scenario, naming, digest, checkpoints, line_count: 0, lines: Vec::new() }
    }

    /// Completes the transcript with the metrics in `results`.
    pub(crate) fn finish(self, results: &Results) -> RecordedRun {
        let Self { scenario, naming, digest, checkpoints, line_count, lines } = self;
        // The event count depends on engine internals.
        let metrics = results.values().into_iter().filter(|value| value.name != "events");
        let transcript = Transcript {
            naming,
            revision: REVISION,
            digests: GoldenRecord::new(&digest, line_count, &checkpoints),
            lines,
            metrics: metrics.filter_map(format_metric).take(MAX_METRICS).collect(),
        };
        RecordedRun {
            transcript,
            checkpoints,
            run_digest: results.record.digest,
            has_custom_protocol: scenario.configured_policy().is_custom(),
        }
    }

    /// Appends a timestamped line and folds it into the digest at `level`.
    fn add_line(&mut self, at: Time, level: DigestLevel, text: fmt::Arguments<'_>) {
        let millis = at.as_nanos() / 1_000_000;
        let line = format!("{:5}.{:03}  {text}", millis / 1_000, millis % 1_000);
        self.digest.fold(level, line.len() as u64);
        for bytes in line.as_bytes().chunks(8) {
            let mut word = [0; 8];
            word[..bytes.len()].copy_from_slice(bytes);
            self.digest.fold(level, u64::from_le_bytes(word));
        }
        self.line_count += 1;
        self.checkpoints.after_event(at, self.line_count, &self.digest);
        if self.lines.len() < MAX_LINES {
            self.lines.push(if level == DigestLevel::Outcome { upgrade_line(&line) } else { line });
        }
    }

    fn add_outcome(&mut self, at: Time, job: JobId, outcome: &str) {
        let word = digested_outcome(outcome);
        self.add_line(at, DigestLevel::Outcome, format_args!("job {} {word}", job.0));
    }
}

impl Observer for TranscriptRecorder<'_> {
    fn see(&mut self, at: Time, event: &TraceEvent) {
        match event {
            TraceEvent::Departure(departure) => {
                let message_line = match (self.naming, departure.message.custom_name()) {
                    (MessageNaming::Names, Some(name)) => {
                        letters::format_named_line(self.scenario, departure, &name)
                    }
                    _ => letters::format_line(self.scenario, departure),
                };
                match departure.message.job() {
                    Some(job) => {
                        self.add_line(
                            at,
                            DigestLevel::Messages,
                            format_args!("{message_line}  job {}", job.0),
                        );
                    }
                    None => {
                        self.add_line(at, DigestLevel::Messages, format_args!("{message_line}"));
                    }
                }
            }
            TraceEvent::Settled(Settlement { job, outcome, .. }) => {
                let outcome = match outcome {
                    Some(Outcome::Delivered) => "delivered",
                    Some(Outcome::Rejected) => "rejected",
                    Some(Outcome::Failed) => "failed",
                    Some(Outcome::Lost) => "lost",
                    None => "in flight",
                };
                self.add_outcome(at, *job, outcome);
            }
            TraceEvent::Duplicated(job) => self.add_outcome(at, *job, "duplicated"),
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn metrics_round_to_six_digits_but_keep_integer_part() {
        let format_value = |value, unit| {
            format_metric(MetricValue { name: String::new(), unit, value }).map(|(_, value)| value)
        };
        for (value, expected) in [
            (0.0, "0"),
            (10.0, "10"),
            (1_234_567_890.0, "1234567890"),
            (1_234_567.89, "1234568"),
            (92.123_456, "92.1235"),
            (99.999_999_9, "100"),
            (0.000_123_456_78, "0.000123457"),
        ] {
            assert_eq!(format_value(Some(value), "1").as_deref(), Some(expected));
        }
        assert_eq!(format_value(Some(0.5), "erlang").as_deref(), Some("0.5 erlang"));
        assert_eq!(format_value(None, "s"), None);
    }
}
