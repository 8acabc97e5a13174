//! The account of a run: what an observer of the network could note. It has a line for each message
//! and each outcome, and the run's measures, but nothing that depends on how the engine counts.
//! Never knows files.

use std::collections::BTreeMap;
use std::fmt;

use super::{Checkpoints, Difference, Golden};
use crate::engine::{Digest, DigestLevel};
use crate::ordering::CollectByInsertion as _;
use crate::record::Results;
use crate::record::metrics::MetricValue;
use crate::record::revision::REVISION;
use crate::scenario::Scenario;
use crate::simulation::{Observer, Outcome, Settlement, TraceEvent};
use crate::units::Time;
use crate::verify::letters;

/// The most lines that are kept: all of an office's day, and the first of a longer run. Digests and
/// checkpoints cover the others.
pub(super) const MOST: usize = 4_096;

/// The most measures that are kept: those of the whole run, and of the first parts of a very large
/// network.
const MOST_MEASURES: usize = 1_000;

/// Significant digits of a measure. There are enough to show any change, but too few to show
/// another order of summation.
const DIGITS: usize = 6;

/// The revision of the model since which the `spent` metrics count root causes.
const ROOT_CAUSES: u32 = 4;

/// What is kept of a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Account {
    /// The revision of the model that made the run.
    pub(super) revision: u32,
    /// Digests and checkpoints of all lines. Here, each line is an event.
    pub(super) marks: Golden,
    /// The first lines.
    pub(super) lines: Vec<String>,
    /// Names and values of the measures.
    pub(super) measures: Vec<(String, String)>,
}

impl Account {
    /// The number of all lines, kept or not.
    pub(crate) const fn len(&self) -> u64 {
        self.marks.events()
    }

    /// The lines that are kept.
    pub(crate) fn lines(&self) -> &[String] {
        &self.lines
    }

    /// Whether all lines are kept.
    pub(crate) fn is_whole(&self) -> bool {
        self.len() == self.lines.len() as u64
    }

    /// Where a run begins to differ from this account, by the checkpoints.
    pub(crate) fn first_difference(&self, run: &Checkpoints) -> Difference {
        self.marks.first_difference(run)
    }

    /// In which respects another account differs.
    pub(crate) fn differing(&self, other: &Self) -> Vec<&'static str> {
        let mut differing = self.marks.differing(&other.marks);
        if !self.differing_measures(other).is_empty() {
            differing.push("measures");
        }
        differing
    }

    /// The measures that differ: their names, and the values here and there. Measures that only one
    /// account has are not compared: another release may have more, and another scenario other
    /// parts.
    pub(crate) fn differing_measures<'a>(
        &'a self,
        other: &'a Self,
    ) -> Vec<(&'a str, &'a str, &'a str)> {
        let others: BTreeMap<&str, &str> = pairs(&other.measures).collect_by_insertion();
        let known = pairs(&self.measures)
            .filter_map(|(name, value)| others.get(name).map(|&other| (name, value, other)));
        // The same events had other causes before root causes were found.
        let is_recast = (self.revision < ROOT_CAUSES) != (other.revision < ROOT_CAUSES);
        let compared = known.filter(|(name, ..)| !(is_recast && name.contains(".spent.")));
        compared.filter(|(_, value, other)| value != other).collect()
    }
}

fn pairs(measures: &[(String, String)]) -> impl Iterator<Item = (&str, &str)> {
    measures.iter().map(|(name, value)| (name.as_str(), value.as_str()))
}

/// A measure's name and value, if it has one.
fn in_words(MetricValue { name, unit, value }: MetricValue) -> Option<(String, String)> {
    let value = value?;
    let scientific = format!("{value:.*e}", DIGITS - 1);
    let exponent = scientific.split_once('e').and_then(|(_, exponent)| exponent.parse().ok());
    let decimals = (DIGITS as i32 - 1 - exponent.unwrap_or(0)).clamp(0, 12) as usize;
    let mut number = format!("{value:.decimals$}");
    if number.contains('.') {
        number.truncate(number.trim_end_matches('0').trim_end_matches('.').len());
    }
    Some((name, if unit == "1" { number } else { format!("{number} {unit}") }))
}

/// Observes a run and writes its account.
pub(crate) struct Witness<'s> {
    scenario: &'s Scenario,
    digest: Digest,
    checkpoints: Checkpoints,
    count: u64,
    lines: Vec<String>,
}

/// A run that may be compared with a golden record.
pub(crate) struct Seen {
    pub(crate) account: Account,
    /// The account's digests at checkpoints.
    pub(crate) checkpoints: Checkpoints,
    /// The same run in a record of version 1.
    pub(super) version_1: Golden,
}

impl<'s> Witness<'s> {
    pub(crate) fn new(scenario: &'s Scenario) -> Self {
        let (digest, checkpoints) = (Digest::default(), Checkpoints::default());
        Self { scenario, digest, checkpoints, count: 0, lines: Vec::new() }
    }

    /// The account of the run, which is over and has these results.
    pub(crate) fn end(self, results: &Results) -> Seen {
        let Self { digest, checkpoints, count, lines, .. } = self;
        let measures = results.values().into_iter().filter(|value| value.name != "events");
        let account = Account {
            revision: REVISION,
            marks: Golden::new(&digest, count, &checkpoints),
            lines,
            measures: measures.filter_map(in_words).take(MOST_MEASURES).collect(),
        };
        Seen { account, checkpoints, version_1: Golden::of(&results.record) }
    }

    fn note(&mut self, at: Time, grain: DigestLevel, what: fmt::Arguments<'_>) {
        let millis = at.as_nanos() / 1_000_000;
        let line = format!("{:5}.{:03}  {what}", millis / 1_000, millis % 1_000);
        self.digest.fold(grain, line.len() as u64);
        for octets in line.as_bytes().chunks(8) {
            let mut word = [0; 8];
            word[..octets.len()].copy_from_slice(octets);
            self.digest.fold(grain, u64::from_le_bytes(word));
        }
        self.count += 1;
        self.checkpoints.after_event(at, self.count, &self.digest);
        if self.lines.len() < MOST {
            self.lines.push(line);
        }
    }
}

impl Observer for Witness<'_> {
    fn see(&mut self, at: Time, happening: &TraceEvent) {
        match happening {
            TraceEvent::Departure(departure) => {
                let letter = letters::line(self.scenario, departure);
                match departure.message.job() {
                    Some(job) => {
                        self.note(
                            at,
                            DigestLevel::Messages,
                            format_args!("{letter}  job {}", job.0),
                        );
                    }
                    None => self.note(at, DigestLevel::Messages, format_args!("{letter}")),
                }
            }
            TraceEvent::Settled(Settlement { job, outcome, .. }) => {
                let outcome = match outcome {
                    Some(Outcome::Delivered) => "delivered",
                    Some(Outcome::Refused) => "refused",
                    Some(Outcome::Abandoned) => "abandoned",
                    Some(Outcome::Lost) => "lost",
                    None => "in flight",
                };
                self.note(at, DigestLevel::Outcome, format_args!("job {} {outcome}", job.0));
            }
            TraceEvent::Doubled(job) => {
                self.note(at, DigestLevel::Outcome, format_args!("job {} doubled", job.0));
            }
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn measures_have_six_digits_and_counts_have_all() {
        let in_words = |value, unit| {
            in_words(MetricValue { name: String::new(), unit, value }).map(|(_, value)| value)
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
            assert_eq!(in_words(Some(value), "1").as_deref(), Some(expected));
        }
        assert_eq!(in_words(Some(0.5), "erlang").as_deref(), Some("0.5 erlang"));
        assert_eq!(in_words(None, "s"), None);
    }
}
