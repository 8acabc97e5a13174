//! The runs that the checks need, each made once whoever needs it, several at a time. Never judges
//! what comes of them.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use super::cases::{About, Subject, What};
use super::{Host, TestError};
use crate::ordering::CollectByInsertion as _;
use crate::report::busy_calls::{BusyCallCounts, CallMetricNames};
use crate::report::format::Timestamp;
use crate::report::story::{self, Sentence};
use crate::scenario::Scenario;
use crate::simulation::{self, Observer, Progress, TraceEvent};
use crate::trace::listener::TraceObserver;
use crate::trace::story::Narrator;
use crate::units::Time;
use crate::verify::golden::{RecordedRun, TranscriptRecorder};
use crate::verify::sequence::{BestMatch, SequenceMatcher};
use crate::verify::{expect, letters};

/// Which run: of the subject of this number, as the file has it or of a variant, with its own seed or
/// this.
type Key = (usize, Option<usize>, Option<u64>);

/// A claim of a scenario's: the number of its expectation, and its own there.
type ClaimKey = (usize, usize);

/// What a run is to leave.
#[derive(Clone, Default)]
struct Wanted {
    claims: BTreeSet<ClaimKey>,
    /// Numbers of expectations about messages.
    messages: BTreeSet<usize>,
    golden: bool,
    story: bool,
    letters: bool,
}

/// What a run left: of its measures only what claims are about, since there may be very many runs.
pub(crate) struct Ran {
    /// Its seed.
    pub(super) seed: u64,
    /// Whether anything was offered.
    pub(super) offered: bool,
    /// What claims are about.
    values: BTreeMap<ClaimKey, Option<f64>>,
    /// How many calls heard busy, beside claims about documents that are blocked.
    heard: BTreeMap<ClaimKey, BusyCallCounts>,
    /// How far faxes came in the messages that are expected.
    messages: BTreeMap<usize, BestMatch>,
    /// How long it took.
    took: Duration,
    /// Its account, where it is wanted.
    pub(super) golden: Option<RecordedRun>,
    /// Its story, line by line, where it is wanted.
    pub(super) story: Option<Vec<(Time, String)>>,
    /// Its messages, line by line, where they are wanted.
    pub(super) letters: Option<Vec<String>>,
}

impl Ran {
    /// What a claim is about, where there was anything.
    pub(super) fn value(&self, about: About) -> Option<f64> {
        self.values[&(about.expectation, about.claim)]
    }

    /// How many calls heard busy, beside that.
    pub(super) fn heard(&self, about: About) -> Option<BusyCallCounts> {
        self.heard.get(&(about.expectation, about.claim)).copied()
    }

    /// How far faxes came in the messages that are expected there.
    pub(super) fn farthest(&self, about: About) -> BestMatch {
        self.messages[&about.expectation]
    }
}

/// All runs.
pub(super) struct Runs(BTreeMap<Key, Ran>);

impl Runs {
    /// Makes every run that the checks need.
    pub(super) fn make(host: &dyn Host, subjects: &[Subject]) -> Result<Self, TestError> {
        let mut wanted: BTreeMap<Key, Wanted> = BTreeMap::new();
        for (number, subject) in subjects.iter().enumerate() {
            for case in &subject.cases {
                match case.what {
                    What::Nothing(_) | What::NoChecks => {}
                    What::Golden => wanted.entry((number, None, None)).or_default().golden = true,
                    What::Story => wanted.entry((number, None, None)).or_default().story = true,
                    What::Letters => {
                        wanted.entry((number, None, None)).or_default().letters = true;
                    }
                    What::Messages(about) => {
                        for seed in seeds(about) {
                            let wanted = wanted.entry((number, about.variant, seed)).or_default();
                            wanted.messages.insert(about.expectation);
                        }
                    }
                    What::Claim(about) => {
                        for seed in seeds(about) {
                            let wanted = wanted.entry((number, about.variant, seed)).or_default();
                            wanted.claims.insert((about.expectation, about.claim));
                        }
                    }
                }
            }
        }
        let list: Vec<_> = wanted.into_iter().collect();
        let ran = host.run_all(list.len(), &|index, progress| {
            let ((subject, variant, seed), wanted) = &list[index];
            let scenario = subjects[*subject].scenario(*variant);
            match *seed {
                Some(seed) => run(&Scenario { seed, ..scenario.clone() }, wanted, progress),
                None => run(scenario, wanted, progress),
            }
        })?;
        Ok(Self(list.into_iter().map(|(key, _)| key).zip(ran).collect_by_insertion()))
    }

    /// The run of a subject as the file has it or of a variant, with its own seed or this.
    pub(super) fn of(&self, subject: usize, variant: Option<usize>, seed: Option<u64>) -> &Ran {
        &self.0[&(subject, variant, seed)]
    }

    /// How long the runs took that this check needs, but for those that were counted before.
    pub(super) fn time_of(&mut self, subject: usize, what: &What) -> Duration {
        let (variant, seeds) = match what {
            What::Nothing(_) | What::NoChecks => return Duration::ZERO,
            What::Golden | What::Story | What::Letters => (None, vec![None]),
            What::Claim(about) | What::Messages(about) => (about.variant, seeds(*about)),
        };
        let mut time_of = |seed| {
            let ran = self.0.get_mut(&(subject, variant, seed));
            ran.map_or(Duration::ZERO, |ran| std::mem::take(&mut ran.took))
        };
        seeds.into_iter().map(&mut time_of).sum()
    }
}

/// The seeds of the runs that a claim is about; `None` for the scenario's own.
pub(super) fn seeds(about: About) -> Vec<Option<u64>> {
    about.replications.map_or(vec![None], |of| (1..=u64::from(of)).map(Some).collect())
}

/// The story of a run of the scenario, line by line.
pub(super) fn story(
    host: &dyn Host,
    scenario: &Scenario,
) -> Result<Vec<(Time, String)>, TestError> {
    let wanted = Wanted { story: true, ..Wanted::default() };
    let ran = host.run_all(1, &|_, progress| run(scenario, &wanted, progress))?;
    Ok(ran.into_iter().filter_map(|ran| ran.story).flatten().collect())
}

fn run(scenario: &Scenario, wanted: &Wanted, progress: Progress) -> Option<Ran> {
    let begun = Instant::now();
    let mut lines = Vec::new();
    let hear =
        |at, said: &Sentence<'_>| lines.push((at, story::line(Timestamp::Instant(at), said)));
    let teller = wanted.story.then(|| TraceObserver::new(scenario, Narrator::new(None, hear)));
    let witness = wanted.golden.then(|| TranscriptRecorder::new(scenario));
    let letters = wanted.letters.then(|| Letters { scenario, lines: Vec::new() });
    let follower = SequenceMatcher::new(scenario, wanted.messages.iter().copied());
    let mut others = ((witness, letters), (teller, follower));
    let finished = simulation::run(scenario, &mut others, progress)?;
    let results = finished.results(scenario);
    let (record, values) = (&results.record, results.values());
    let ((witness, letters), (teller, follower)) = others;
    let story = teller.map(|watch| watch.listener.finish()).is_some();
    let golden = witness.map(|witness| witness.finish(&results));
    let value = |&(expectation, claim): &ClaimKey| {
        let that = &scenario.expect[expectation].that[claim];
        ((expectation, claim), expect::find_metric_value(that, &values))
    };
    let heard = |&(expectation, claim): &ClaimKey| {
        let that = &scenario.expect[expectation].that[claim];
        Some((
            (expectation, claim),
            CallMetricNames::for_blocked_metric(&that.measure, scenario)?.counts_in_run(&values)?,
        ))
    };
    Some(Ran {
        heard: wanted.claims.iter().filter_map(heard).collect_by_insertion(),
        seed: record.seed,
        offered: record.jobs().offered > 0,
        values: wanted.claims.iter().map(value).collect_by_insertion(),
        messages: wanted.messages.iter().copied().zip(follower.finish()).collect_by_insertion(),
        took: begun.elapsed(),
        golden,
        story: story.then_some(lines),
        letters: letters.map(|letters| letters.lines),
    })
}

/// Watches messages leave.
struct Letters<'s> {
    scenario: &'s Scenario,
    lines: Vec<String>,
}

impl Observer for Letters<'_> {
    fn see(&mut self, _: Time, happening: &TraceEvent) {
        if let TraceEvent::Departure(departure) = happening {
            self.lines.push(letters::format_line(self.scenario, departure));
        }
    }
}
