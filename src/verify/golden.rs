//! Golden records of runs, stored as small TOML files. A record holds a `transcript` of the run, with digests
//! (hashes) of its lines, and checkpoints that locate where another run diverges.

mod file;
mod transcript;

use std::fmt::Write as _;

pub(crate) use file::StoredRecord;
pub(crate) use transcript::{MessageNaming, RecordedRun, Transcript, TranscriptRecorder};

use crate::base::engine::{Digest, DigestLevel};
use crate::base::units::Time;
use crate::simulation::{Observer, TraceEvent};

/// The digest's levels of detail with their names, from coarse to fine.
const DIGEST_LEVELS: [(&str, DigestLevel); 4] = [
    ("outcome", DigestLevel::Outcome),
    ("messages", DigestLevel::Messages),
    ("timing", DigestLevel::Timing),
    ("draws", DigestLevel::Draws),
];

/// The maximum number of checkpoints per run.
const MAX_CHECKPOINTS: usize = 256;

const CHECKPOINTS_PER_LINE: usize = 16;

/// Records a run's digest at regular checkpoints. The interval starts at one event. Whenever the
/// number of checkpoints reaches the limit, the interval doubles and every other checkpoint is
/// dropped.
#[derive(Clone, Debug)]
pub(crate) struct Checkpoints {
    /// The number of events between checkpoints: a power of two.
    interval: u64,
    entries: Vec<Checkpoint>,
}

#[derive(Clone, Copy, Debug)]
struct Checkpoint {
    at: Time,
    /// The run's digest at that time, shortened to 16 bits.
    digest: u16,
}

impl Default for Checkpoints {
    fn default() -> Self {
        Self { interval: 1, entries: Vec::new() }
    }
}

impl Observer for Checkpoints {
    fn see(&mut self, _: Time, _: &TraceEvent) {}

    fn after_event(&mut self, at: Time, events: u64, digest: &Digest) {
        if !events.is_multiple_of(self.interval) {
            return;
        }
        if self.entries.len() == MAX_CHECKPOINTS {
            self.interval *= 2;
            let mut number = 0;
            self.entries.retain(|_| {
                number += 1;
                number % 2 == 0
            });
        }
        // The interval may just have doubled, so test again.
        if events.is_multiple_of(self.interval) {
            self.entries.push(Checkpoint { at, digest: digest.short() });
        }
    }
}

/// The digests and checkpoints of a transcript's lines.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct GoldenRecord {
    /// One digest per level, in the order of `DIGEST_LEVELS`.
    level_digests: [u64; 4],
    events: u64,
    /// The number of events between checkpoints.
    interval: u64,
    /// The shortened digest at each checkpoint.
    checkpoints: Vec<u16>,
}

/// The point at which a run diverges from its golden record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Divergence {
    /// The event count at the last matching checkpoint.
    pub same: u64,
    /// The time of the last matching checkpoint, or `None` if none matches.
    pub(crate) same_at: Option<Time>,
    /// The event count and time at the first checkpoint that differs, or `None` if the runs diverge
    /// only after the last checkpoint.
    pub differs: Option<(u64, Time)>,
}

impl GoldenRecord {
    /// Creates the record of a run.
    pub(crate) fn new(digest: &Digest, events: u64, checkpoints: &Checkpoints) -> Self {
        Self {
            level_digests: DIGEST_LEVELS.map(|(_, level)| digest.get(level)),
            events,
            interval: checkpoints.interval,
            checkpoints: checkpoints.entries.iter().map(|checkpoint| checkpoint.digest).collect(),
        }
    }

    /// Validates and converts the fields of a golden file.
    fn from_fields(
        hex_digests: [&str; 4],
        events: u64,
        interval: u64,
        checkpoints: &str,
    ) -> Result<Self, String> {
        let parse_checkpoint = |hex: &str| {
            u16::from_str_radix(hex, 16).map_err(|_| format!("`{hex}` is not a valid checkpoint"))
        };
        if !interval.is_power_of_two() {
            return Err(format!("`every` is {interval}, but must be a power of two"));
        }
        let mut level_digests = [0; 4];
        for (digest, hex) in level_digests.iter_mut().zip(hex_digests) {
            *digest = u64::from_str_radix(hex, 16)
                .map_err(|_| format!("`{hex}` is not a valid digest"))?;
        }
        let checkpoints =
            checkpoints.split_whitespace().map(parse_checkpoint).collect::<Result<_, _>>()?;
        Ok(Self { level_digests, events, interval, checkpoints })
    }

    fn write_checkpoints(&self, text: &mut String) {
        write!(text, "every = {}\ncheckpoints = \"\"\"\n", self.interval)
            .expect("writing to a String cannot fail");
        for line in self.checkpoints.chunks(CHECKPOINTS_PER_LINE) {
            let fields: Vec<_> = line.iter().map(|digest| format!("{digest:04x}")).collect();
            text.push_str(&fields.join(" "));
            text.push('\n');
        }
        text.push_str("\"\"\"\n");
    }

    /// Returns the names of the digest levels at which the two records differ, from coarse to fine.
    pub(crate) fn differing(&self, other: &Self) -> Vec<&'static str> {
        let pairs = DIGEST_LEVELS.iter().zip(self.level_digests.iter().zip(other.level_digests));
        pairs.filter(|(_, (digest, other))| *digest != other).map(|((name, _), _)| *name).collect()
    }

    /// Returns the number of events in the run.
    pub(crate) const fn events(&self) -> u64 {
        self.events
    }

    /// Compares checkpoints to find where `run` diverges from this record.
    pub(crate) fn first_difference(&self, run: &Checkpoints) -> Divergence {
        // The intervals may differ. Both are powers of two, so compare at the coarser one.
        let interval = self.interval.max(run.interval);
        let [golden_stride, run_stride] = [self.interval, run.interval]
            .map(|source_interval| (interval / source_interval) as usize);
        let golden = self.checkpoints.iter().skip(golden_stride - 1).step_by(golden_stride);
        let run_checkpoints: Vec<_> =
            run.entries.iter().skip(run_stride - 1).step_by(run_stride).collect();
        let matching = golden
            .zip(&run_checkpoints)
            .take_while(|(golden, checkpoint)| **golden == checkpoint.digest)
            .count();
        let events_at = |checkpoint_count: usize| checkpoint_count as u64 * interval;
        Divergence {
            same: events_at(matching),
            same_at: matching.checked_sub(1).map(|last| run_checkpoints[last].at),
            differs: run_checkpoints
                .get(matching)
                .map(|checkpoint| (events_at(matching + 1), checkpoint.at)),
        }
    }
}

/// Returns the header comment of the golden file for the scenario `name`.
fn header_comment(name: &str) -> String {
    format!("# How {name} runs. `faxsim test --bless` writes this anew.\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the record and checkpoints of a fake run of `events` events, where event `n` occurs
    /// at `n` nanoseconds. If `changed_event` is given, the event with that number has a different
    /// `timing` digest.
    fn run(events: u64, changed_event: Option<u64>) -> (GoldenRecord, Checkpoints) {
        let mut digest = Digest::default();
        let mut checkpoints = Checkpoints::default();
        for event in 1..=events {
            digest.fold(DigestLevel::Timing, if changed_event == Some(event) { 0 } else { event });
            checkpoints.after_event(Time::from_nanos(event), event, &digest);
        }
        (GoldenRecord::new(&digest, events, &checkpoints), checkpoints)
    }

    #[test]
    fn checkpoints_round_trip_through_text() {
        for events in [0, 1, 100, 5_000] {
            let (golden, _) = run(events, None);
            let mut text = String::new();
            golden.write_checkpoints(&mut text);
            let table: toml::Table = text.parse().unwrap();
            let interval = table["every"].as_integer().unwrap() as u64;
            let checkpoints = table["checkpoints"].as_str().unwrap();
            let digests = golden.level_digests.map(|digest| format!("{digest:x}"));
            let digests = digests.each_ref().map(String::as_str);
            assert_eq!(
                GoldenRecord::from_fields(digests, events, interval, checkpoints),
                Ok(golden)
            );
        }
        assert_eq!(
            GoldenRecord::from_fields(["0"; 4], 3, 3, ""),
            Err("`every` is 3, but must be a power of two".into())
        );
    }

    #[test]
    fn short_run_divergence_is_located_exactly() {
        let (golden, identical) = run(200, None);
        assert_eq!(golden.first_difference(&identical).differs, None);
        for changed_event in [1, 2, 77, 200] {
            let (current, checkpoints) = run(200, Some(changed_event));
            assert_eq!(current.differing(&golden), ["timing"]);
            let divergence = golden.first_difference(&checkpoints);
            assert_eq!(
                (divergence.same, divergence.differs),
                (changed_event - 1, { Some((changed_event, Time::from_nanos(changed_event))) })
            );
        }
    }

    #[test]
    fn long_run_divergence_is_located_between_checkpoints() {
        let (golden, _) = run(10_000, None);
        let (_, checkpoints) = run(10_000, Some(7_000));
        let divergence = golden.first_difference(&checkpoints);
        assert_eq!(checkpoints.interval, 64);
        assert_eq!((divergence.same, divergence.differs.unwrap().0), (6_976, 7_040));
        // Runs of very different lengths have different intervals, and the coarser one applies: 256
        // against the longer run, and the golden record's 64 against the shorter one.
        let (_, longer) = run(40_000, Some(7_000));
        let divergence = golden.first_difference(&longer);
        assert_eq!((divergence.same, divergence.differs.unwrap().0), (6_912, 7_168));
        let (_, shorter) = run(300, Some(100));
        let divergence = golden.first_difference(&shorter);
        assert_eq!((divergence.same, divergence.differs.unwrap().0), (64, 128));
    }
}
