//! Golden records of runs, as small TOML files. Version 2 holds an `account` of the run. Version 1
//! holds the digest of the run in four grains, and checkpoints that show where another run begins
//! to differ. Two of the grains depend on how the engine counts.

mod account;
mod file;

use std::fmt::Write as _;

use serde::Deserialize;

pub(crate) use account::{Account, Seen, Witness};
pub(crate) use file::Kept;

use crate::engine::{Digest, DigestLevel};
use crate::record::Record;
use crate::simulation::{Observer, TraceEvent};
use crate::units::Time;

/// The grains by their names, from coarse to fine.
const GRAINS: [(&str, DigestLevel); 4] = [
    ("outcome", DigestLevel::Outcome),
    ("messages", DigestLevel::Messages),
    ("timing", DigestLevel::Timing),
    ("draws", DigestLevel::Draws),
];

/// The most checkpoints of a run.
const MOST: usize = 256;

/// Checkpoints on a line of the file.
const ON_A_LINE: usize = 16;

/// Records the digest of a run at checkpoints: after each event of a short run, and after every so
/// many of a long one.
#[derive(Clone, Debug)]
pub struct Checkpoints {
    /// Events from one checkpoint to the next: a power of two.
    every: u64,
    marks: Vec<Mark>,
}

#[derive(Clone, Copy, Debug)]
struct Mark {
    at: Time,
    digest: u16,
}

impl Default for Checkpoints {
    fn default() -> Self {
        Self { every: 1, marks: Vec::new() }
    }
}

impl Observer for Checkpoints {
    fn see(&mut self, _: Time, _: &TraceEvent) {}

    fn after_event(&mut self, at: Time, events: u64, digest: &Digest) {
        if !events.is_multiple_of(self.every) {
            return;
        }
        if self.marks.len() == MOST {
            self.every *= 2;
            let mut number = 0;
            self.marks.retain(|_| {
                number += 1;
                number % 2 == 0
            });
        }
        if events.is_multiple_of(self.every) {
            self.marks.push(Mark { at, digest: digest.short() });
        }
    }
}

/// What a golden record of version 1 holds.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Golden {
    /// In the order of the grains.
    digest: [u64; 4],
    events: u64,
    every: u64,
    checkpoints: Vec<u16>,
}

/// The file as TOML.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    outcome: String,
    messages: String,
    timing: String,
    draws: String,
    events: u64,
    every: u64,
    checkpoints: String,
}

/// Where a run begins to differ from its golden record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Difference {
    /// The number of events after which both were last the same.
    pub same: u64,
    /// The time in the run when that was; `None` at the start.
    pub same_at: Option<Time>,
    /// The number of events after which they first differ, and the time in the run. `None` if they
    /// differ only after the last checkpoint.
    pub differs: Option<(u64, Time)>,
}

impl Golden {
    /// The record of a run.
    pub fn new(digest: &Digest, events: u64, checkpoints: &Checkpoints) -> Self {
        Self {
            digest: GRAINS.map(|(_, grain)| digest.get(grain)),
            events,
            every: checkpoints.every,
            checkpoints: checkpoints.marks.iter().map(|mark| mark.digest).collect(),
        }
    }

    /// The record of a run from its stored results, without checkpoints.
    fn of(record: &Record) -> Self {
        Self { digest: record.digest, events: record.events, every: 1, checkpoints: Vec::new() }
    }

    /// Reads the text of a golden file of version 1, or says what is wrong with it.
    pub fn parse(text: &str) -> Result<Self, String> {
        let file: File = toml::from_str(text).map_err(|error| error.message().to_owned())?;
        let File { outcome, messages, timing, draws, events, every, checkpoints } = file;
        Self::read([&outcome, &messages, &timing, &draws], events, every, &checkpoints)
    }

    /// Reads the values of a file, or says what is wrong with them.
    fn read(
        digests: [&str; 4],
        events: u64,
        every: u64,
        checkpoints: &str,
    ) -> Result<Self, String> {
        let short = |word: &str| {
            u16::from_str_radix(word, 16).map_err(|_| format!("`{word}` is not a valid checkpoint"))
        };
        if !every.is_power_of_two() {
            return Err(format!("`every` is {every}, but must be a power of two"));
        }
        let mut digest = [0; 4];
        for (digest, word) in digest.iter_mut().zip(digests) {
            *digest = u64::from_str_radix(word, 16)
                .map_err(|_| format!("`{word}` is not a valid digest"))?;
        }
        let checkpoints = checkpoints.split_whitespace().map(short).collect::<Result<_, _>>()?;
        Ok(Self { digest, events, every, checkpoints })
    }

    /// The text of the golden file of the scenario `name`, in version 1.
    pub fn to_text(&self, name: &str) -> String {
        let mut text = head(name);
        for ((grain, _), digest) in GRAINS.iter().zip(self.digest) {
            writeln!(text, "{grain} = \"{digest:016x}\"").expect("there is memory");
        }
        writeln!(text, "events = {}", self.events).expect("there is memory");
        self.write_checkpoints(&mut text);
        text
    }

    fn write_checkpoints(&self, text: &mut String) {
        write!(text, "every = {}\ncheckpoints = \"\"\"\n", self.every).expect("there is memory");
        for line in self.checkpoints.chunks(ON_A_LINE) {
            let words: Vec<_> = line.iter().map(|word| format!("{word:04x}")).collect();
            text.push_str(&words.join(" "));
            text.push('\n');
        }
        text.push_str("\"\"\"\n");
    }

    /// The grains in which two records differ, from coarse to fine.
    pub fn differing(&self, other: &Self) -> Vec<&'static str> {
        let pairs = GRAINS.iter().zip(self.digest.iter().zip(other.digest));
        pairs.filter(|(_, (one, other))| *one != other).map(|((name, _), _)| *name).collect()
    }

    /// How many events the run had.
    pub const fn events(&self) -> u64 {
        self.events
    }

    /// Where a run begins to differ from this record, by the checkpoints.
    pub fn first_difference(&self, run: &Checkpoints) -> Difference {
        let every = self.every.max(run.every);
        let [of_golden, of_run] = [self.every, run.every].map(|own| (every / own) as usize);
        let golden = self.checkpoints.iter().skip(of_golden - 1).step_by(of_golden);
        let marks: Vec<_> = run.marks.iter().skip(of_run - 1).step_by(of_run).collect();
        let same = golden.zip(&marks).take_while(|(golden, mark)| **golden == mark.digest).count();
        let events = |marks: usize| marks as u64 * every;
        Difference {
            same: events(same),
            same_at: same.checked_sub(1).map(|last| marks[last].at),
            differs: marks.get(same).map(|mark| (events(same + 1), mark.at)),
        }
    }
}

/// The comment at the top of the record of the scenario `name`.
fn head(name: &str) -> String {
    format!("# How {name} runs. `faxsim test --bless` writes this anew.\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A run of so many events, in which the event with the number `other` differs.
    fn run(events: u64, other: Option<u64>) -> (Golden, Checkpoints) {
        let (mut digest, mut checkpoints) = (Digest::default(), Checkpoints::default());
        for event in 1..=events {
            digest.fold(DigestLevel::Timing, if other == Some(event) { 0 } else { event });
            checkpoints.after_event(Time::from_nanos(event), event, &digest);
        }
        (Golden::new(&digest, events, &checkpoints), checkpoints)
    }

    #[test]
    fn a_record_reads_back_from_its_text() {
        for events in [0, 1, 100, 5_000] {
            let (golden, _) = run(events, None);
            let text = golden.to_text("office.toml");
            assert_eq!(Golden::parse(&text), Ok(golden), "{text}");
        }
        assert!(Golden::parse("outcome = 3").is_err());
        let (golden, _) = run(3, None);
        let odd = golden.to_text("a").replace("every = 1", "every = 3");
        assert_eq!(Golden::parse(&odd), Err("`every` is 3, but must be a power of two".into()));
    }

    #[test]
    fn the_first_event_that_differs_is_found_in_a_short_run() {
        let (golden, same) = run(200, None);
        assert_eq!(golden.first_difference(&same).differs, None);
        for other in [1, 2, 77, 200] {
            let (now, checkpoints) = run(200, Some(other));
            assert_eq!(now.differing(&golden), ["timing"]);
            let difference = golden.first_difference(&checkpoints);
            assert_eq!(
                (difference.same, difference.differs),
                (other - 1, { Some((other, Time::from_nanos(other))) })
            );
        }
    }

    #[test]
    fn in_a_long_run_it_is_found_between_two_checkpoints() {
        let (golden, _) = run(10_000, None);
        let (_, checkpoints) = run(10_000, Some(7_000));
        let difference = golden.first_difference(&checkpoints);
        assert_eq!(checkpoints.every, 64);
        assert_eq!((difference.same, difference.differs.unwrap().0), (6_976, 7_040));
        // Also where one of them is much longer.
        let (_, longer) = run(40_000, Some(7_000));
        let difference = golden.first_difference(&longer);
        assert_eq!((difference.same, difference.differs.unwrap().0), (6_912, 7_168));
        let (_, shorter) = run(300, Some(100));
        let difference = golden.first_difference(&shorter);
        assert_eq!((difference.same, difference.differs.unwrap().0), (64, 128));
    }
}
