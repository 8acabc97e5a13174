//! Makes reruns for as long as a budget lasts. It counts events, so it is the same on every machine.

use std::borrow::Cow;

use serde::{Deserialize, Serialize};

use crate::analysis::experiment::run_source::{KeyedRun, Measured, RunSource, ShouldContinue};
use crate::record::Results;
use crate::record::findings::Harm;
use crate::record::reruns::{HarmClass, HarmOutcome, Relief, ReliefKind};
use crate::scenario::content_hash::{SimulatedSite, hash_of};
use crate::scenario::{LoadedScenario, Scenario};
use crate::simulation::{self, RunStopped};

/// Setting up and summarising a run takes as long as about so many events for each server.
const EVENTS_PER_SERVER: u64 = 300;

/// The harm of one run.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Tally {
    /// A class, the name of a reason, and a number of faxes.
    counts: Vec<(HarmClass, String, u64)>,
    cost: u64,
}

impl Tally {
    fn new(Results { record }: &Results) -> Self {
        let harms = record.findings.harms.iter();
        Self {
            counts: harms
                .map(|harm| (HarmClass::of(harm), harm.reason.name().to_owned(), harm.count))
                .collect(),
            cost: record.events + EVENTS_PER_SERVER * record.servers.len() as u64,
        }
    }

    pub(super) fn count(&self, class: HarmClass) -> u64 {
        self.counts.iter().filter(|(own, ..)| *own == class).map(|(.., count)| count).sum()
    }

    /// Returns the number of faxes with the class and the reason of `harm`.
    pub(super) fn count_like(&self, harm: &Harm) -> u64 {
        let same = self.counts.iter().filter(|(class, reason, _)| {
            *class == HarmClass::of(harm) && reason == harm.reason.name()
        });
        same.map(|(.., count)| count).sum()
    }

    /// Returns how many faxes fewer are in `class` `after` a change. One that is undelivered instead of late is no gain.
    pub(super) fn gain(&self, after: &Self, class: HarmClass) -> f64 {
        let gain = self.count(class) as f64 - after.count(class) as f64;
        if class.outcome != HarmOutcome::Late {
            return gain;
        }
        gain + self.gain(after, HarmClass { outcome: HarmOutcome::Undelivered, ..class }).min(0.0)
    }

    /// Returns the gain as a fraction of the faxes in `class`.
    pub(super) fn relief(&self, after: &Self, class: HarmClass) -> f64 {
        self.gain(after, class) / self.count(class).max(1) as f64
    }
}

pub(crate) struct CauseRun(Scenario);

impl KeyedRun for CauseRun {
    /// `None` if the changed site exceeds a limit, which must not cost the user the run's own results.
    type Output = Option<Tally>;

    fn case_key(&self) -> String {
        hash_of(&[&"causes", &SimulatedSite(&self.0)])
    }

    fn seed(&self) -> u64 {
        self.0.seed
    }

    fn scenario(&self) -> Cow<'_, Scenario> {
        Cow::Borrowed(&self.0)
    }

    fn simulate(&self, should_continue: ShouldContinue<'_>) -> Result<Self::Output, RunStopped> {
        match simulation::try_run(&self.0, &mut (), &mut |_| should_continue()) {
            Ok(run) => Ok(Some(Tally::new(&run.results(&self.0)))),
            Err(RunStopped::LimitExceeded(_)) => Ok(None),
            Err(stopped) => Err(stopped),
        }
    }
}

pub(crate) type CauseRuns<'s, E> = &'s mut dyn RunSource<CauseRun, Option<Tally>, E>;

pub(super) struct BudgetedRuns<'a, E> {
    site: &'a LoadedScenario,
    pub(super) original: Tally,
    events_left: u64,
    /// The changes and the offset of the seed of each run that has been paid for.
    charged: Vec<(Vec<Relief>, u64)>,
    /// Whether a run was left out for lack of events.
    pub(super) is_exhausted: bool,
    source: CauseRuns<'a, E>,
}

impl<'a, E> BudgetedRuns<'a, E> {
    pub(super) fn new(
        site: &'a LoadedScenario,
        results: &Results,
        events: u64,
        source: CauseRuns<'a, E>,
    ) -> Self {
        Self {
            site,
            original: Tally::new(results),
            events_left: events,
            charged: Vec::new(),
            is_exhausted: false,
            source,
        }
    }

    pub(super) const fn count(&self) -> u64 {
        self.charged.len() as u64
    }

    pub(super) const fn can_afford(&self, runs: usize) -> bool {
        self.original.cost.saturating_mul(runs as u64) <= self.events_left
    }

    /// Returns the harm after `reliefs`, with the run's own seed.
    pub(super) fn tally(&mut self, reliefs: &[Relief]) -> Result<Option<Tally>, E> {
        Ok(self.with_seed(reliefs, 0)?.map(|run| run.value))
    }

    /// Returns the harm after `reliefs`, with the seed that is `offset` above the run's own.
    pub(super) fn with_seed(
        &mut self,
        reliefs: &[Relief],
        offset: u64,
    ) -> Result<Option<Measured<Tally>>, E> {
        let key = (reliefs.to_vec(), offset);
        let is_new = !self.charged.contains(&key);
        if is_new && !self.can_afford(1) {
            self.is_exhausted = true;
            return Ok(None);
        }
        let mut scenario = match reliefs {
            [Relief { kind: ReliefKind::Setting, names, .. }] => {
                match self.site.with_overrides(names) {
                    Ok(changed) => changed.scenario,
                    Err(_) => return Ok(None),
                }
            }
            _ => self.site.scenario.clone(),
        };
        scenario.seed = self.site.scenario.seed.wrapping_add(offset);
        for relief in reliefs {
            relief.apply_to(&mut scenario);
        }
        let Measured { value, is_exact } =
            self.source.fetch("causes", &[CauseRun(scenario)])?.remove(0);
        if is_new {
            self.events_left =
                self.events_left.saturating_sub(value.as_ref().unwrap_or(&self.original).cost);
            self.charged.push(key);
        }
        Ok(value.map(|value| Measured { value, is_exact }))
    }
}
