//! Finds the causes of a run's harm by removing them.
//!
//! 1. Each of the `suspects` is removed alone (`reliefs`), with the run's own seed.
//! 2. If much harm remains, `search` finds those that help together.
//! 3. A shortage that helps is narrowed down to its parts.
//! 4. Other seeds give the `evidence` against chance, and `blame` assigns the causes to the harms.
//!
//! `plan` tests its bottlenecks with the same reliefs and search, but measures a target.
//!
//! When a rerun leaves out a batch, all other faxes keep their pages. Its counts can therefore
//! differ from those of a run with `active = false` for that batch.

mod blame;
mod evidence;
mod reliefs;
mod runs;
mod search;
mod suspects;

use std::cmp::Reverse;

use self::blame::Blame;
use self::evidence::Evidence;
use self::runs::{BudgetedRuns, CauseRuns, Tally};
use self::search::MIN_RELIEF;
pub(crate) use self::search::needed_together;
pub(crate) use self::suspects::CAPACITIES;
use crate::base::ordering::StableSort as _;
use crate::record::Results;
use crate::record::findings::Harm;
use crate::record::reruns::{
    EffectVerdict, HarmClass, HarmOutcome, Relief, ReliefKind, Rerun, TestStatus, TestedCauses,
};
use crate::scenario::{LoadedScenario, Scenario};

/// The events of all reruns, which take about a second.
pub(crate) const DEFAULT_BUDGET: u64 = 1_500_000;

/// The number of further seeds for each change that seems to help.
const OTHER_SEEDS: usize = 4;
/// Changes are combined unless one of them removes this fraction of a harm.
pub(crate) const EXPLAINED: f64 = 0.5;
/// Fewer faxes would not tell one combination from another, unless they are all of a harm.
const MIN_COMBINED_FAXES: u64 = 5;
/// A shortage of more parts is not narrowed down.
const MAX_NARROWED_PARTS: usize = 12;

/// Changes, and the harm that remains after them with the run's own seed.
struct Attempt {
    reliefs: Vec<Relief>,
    after: Tally,
}

/// Tests the causes of the harm in `results`, which are those of `site`, with a `budget` of events.
pub(crate) fn test<'a, E>(
    site: &'a LoadedScenario,
    results: &Results,
    budget: u64,
    source: CauseRuns<'a, E>,
) -> Result<TestedCauses, E> {
    let harms = &results.record.findings.harms;
    let suspects = if harms.is_empty() { Vec::new() } else { suspects::list(site, results) };
    let mut search = CauseSearch {
        runs: BudgetedRuns::new(site, results, budget, source),
        attempts: Vec::new(),
    };
    if !search.runs.can_afford(suspects.len()) {
        return Ok(TestedCauses { status: TestStatus::OverBudget, ..TestedCauses::default() });
    }
    for suspect in &suspects {
        search.add(vec![suspect.clone()])?;
    }
    search.add_combinations(&suspects, &site.scenario, harms)?;
    search.narrow_down()?;
    let mut reruns = search.judge()?;
    for (rerun, _) in &mut reruns {
        discount_side_effects(rerun, harms);
    }
    reruns.retain(|(rerun, _)| rerun.gain() > 0 || rerun.reliefs[0].kind != ReliefKind::Setting);
    sort_by_gain(&mut reruns);
    let runs = &search.runs;
    let blame = Blame { original: &search.runs.original, reruns: &reruns };
    let tested =
        harms.iter().filter(|_| !reruns.is_empty()).map(|harm| blame.assign(harm)).collect();
    Ok(TestedCauses {
        status: if runs.is_exhausted { TestStatus::OverBudget } else { TestStatus::Complete },
        runs: runs.count(),
        harms: Harm::merged(tested),
        reruns: reruns.into_iter().map(|(rerun, _)| rerun).collect(),
    })
}

/// Withdraws the gains that every seed repeats, but that explain nothing.
fn discount_side_effects(rerun: &mut Rerun, harms: &[Harm]) {
    let is_batch = rerun.reliefs[0].kind == ReliefKind::Batch;
    let only_moves_calls = rerun.reliefs.iter().all(suspects::only_moves_calls);
    for effect in rerun.effects.iter_mut().filter(|effect| effect.after < effect.before) {
        // Without a batch, its own faxes cannot fail, even at a wrong number.
        if is_batch && 2 * load_dependent(harms, effect.class) < effect.before - effect.after {
            effect.verdict = EffectVerdict::NoHelp;
        }
        // A fault at a fixed time may then just miss the last page.
        if only_moves_calls
            && effect.class.outcome == HarmOutcome::Duplicated
            && effect.verdict == EffectVerdict::Helps
        {
            effect.verdict = EffectVerdict::Inconclusive;
        }
    }
}

/// Those that are about as good as the best keep the order of their kinds. A combination follows a member that
/// has most of its gain.
fn sort_by_gain(reruns: &mut [(Rerun, Tally)]) {
    let mut singles = Vec::new();
    for (rerun, _) in reruns.iter().filter(|(rerun, _)| rerun.reliefs.len() == 1) {
        singles.push((rerun.reliefs[0].kind, rerun.gain()));
    }
    let best = reruns.iter().map(|(rerun, _)| rerun.gain()).max().unwrap_or(0);
    reruns.stable_sort_by_key(|(rerun, _)| {
        let mut rank = rerun.gain();
        for &(kind, gain) in singles.iter().filter(|_| rerun.reliefs.len() > 1) {
            if 2 * gain >= rerun.gain() && rerun.reliefs.iter().any(|relief| relief.kind == kind) {
                rank = rank.min(gain);
            }
        }
        Reverse(rank.min(best - best / 10))
    });
}

/// Returns the number of faxes in `class` that less work or more capacity might have saved.
fn load_dependent(harms: &[Harm], class: HarmClass) -> u64 {
    harms
        .iter()
        .filter(|harm| HarmClass::of(harm) == class && suspects::depends_on_load(harm))
        .map(|harm| harm.count)
        .sum()
}

/// Removing a batch removes its faxes, and a setting is advice. Neither says what the site lacked.
const fn can_combine(relief: &Relief) -> bool {
    !matches!(relief.kind, ReliefKind::Batch | ReliefKind::Setting)
}

struct CauseSearch<'a, E> {
    runs: BudgetedRuns<'a, E>,
    attempts: Vec<Attempt>,
}

impl<E> CauseSearch<'_, E> {
    /// Tries `reliefs`, and keeps them unless a smaller change that helps does about as well.
    fn add(&mut self, reliefs: Vec<Relief>) -> Result<(), E> {
        if reliefs.is_empty() || self.attempts.iter().any(|known| known.reliefs == reliefs) {
            return Ok(());
        }
        let Some(after) = self.runs.tally(&reliefs)? else { return Ok(()) };
        for known in &self.attempts {
            let is_smaller = known
                .reliefs
                .iter()
                .all(|relief| reliefs.contains(relief) || is_same_setting(relief, &reliefs[0]));
            if is_smaller
                && !HarmClass::all()
                    .any(|class| self.is_further_gain([&known.after, &after], class))
            {
                return Ok(());
            }
        }
        self.attempts.push(Attempt { reliefs, after });
        Ok(())
    }

    fn is_further_gain(&self, [known, after]: [&Tally; 2], class: HarmClass) -> bool {
        let count = self.runs.original.count(class);
        let least = (MIN_RELIEF * count as f64).max(count.clamp(1, MIN_COMBINED_FAXES) as f64);
        known.gain(after, class) >= least
    }

    fn add_combinations(
        &mut self,
        suspects: &[Relief],
        scenario: &Scenario,
        harms: &[Harm],
    ) -> Result<(), E> {
        let both = [ReliefKind::Lines, ReliefKind::Channels];
        if suspects.iter().any(|suspect| both.contains(&suspect.kind)) {
            self.add(both.into_iter().filter_map(|kind| Relief::ample(kind, scenario)).collect())?;
        }
        let mut classes: Vec<_> = HarmClass::all().collect();
        classes.retain(|&class| self.runs.original.count(class) > 0);
        classes.stable_sort_by_key(|&class| Reverse(self.runs.original.count(class)));
        for class in classes {
            let mut all: Vec<_> =
                suspects.iter().filter(|suspect| can_combine(suspect)).cloned().collect();
            if load_dependent(harms, class) > 0 {
                // One shortage can hide another.
                let capacities =
                    CAPACITIES.into_iter().filter_map(|kind| Relief::ample(kind, scenario));
                all.extend(capacities.filter(|relief| !suspects.contains(relief)));
            }
            let known = self.attempts.iter().filter(|attempt| can_combine(&attempt.reliefs[0]));
            let best = known
                .map(|attempt| self.runs.original.relief(&attempt.after, class))
                .fold(0.0, f64::max);
            if best < EXPLAINED && all.len() > 1 {
                let needed = needed_together(&all, best + 2.0 * MIN_RELIEF, &mut |reliefs| {
                    self.relief(reliefs, class)
                })?;
                self.add(needed)?;
            }
        }
        Ok(())
    }

    fn relief(&mut self, reliefs: &[Relief], class: HarmClass) -> Result<Option<f64>, E> {
        Ok(self.runs.tally(reliefs)?.map(|after| self.runs.original.relief(&after, class)))
    }

    /// Returns the number of faxes saved, in the classes in which that is notable.
    fn notable_gain(&self, after: &Tally) -> f64 {
        let original = &self.runs.original;
        HarmClass::all()
            .filter(|&class| original.relief(after, class) >= MIN_RELIEF)
            .map(|class| original.gain(after, class))
            .sum()
    }

    /// Limits each shortage that seems to help to the parts that help, if that leaves enough for other seeds.
    fn narrow_down(&mut self) -> Result<(), E> {
        let mut helpful: Vec<_> = (0..self.attempts.len()).collect();
        helpful.retain(|&index| self.notable_gain(&self.attempts[index].after) > 0.0);
        let reserve = OTHER_SEEDS * (helpful.len() + 1);
        for index in helpful {
            for (position, relief) in self.attempts[index].reliefs.clone().into_iter().enumerate() {
                let count = relief.parts.len();
                if relief.kind.is_capacity()
                    && (2..=MAX_NARROWED_PARTS).contains(&count)
                    && self.runs.can_afford(reserve + 2 * count - 2)
                {
                    self.narrow(index, position)?;
                }
            }
        }
        Ok(())
    }

    /// Narrows the relief at `position` of the attempt at `index` to the fewest parts that give nearly its whole gain.
    /// They are added in the order of the gain that each has alone.
    fn narrow(&mut self, index: usize, position: usize) -> Result<(), E> {
        let mut reliefs = self.attempts[index].reliefs.clone();
        let gain = self.notable_gain(&self.attempts[index].after);
        let mut gains = Vec::new();
        for part in reliefs[position].parts.clone() {
            reliefs[position].parts = vec![part.clone()];
            let after = self.runs.tally(&reliefs)?;
            gains.push((part, after.map_or(gain, |after| self.notable_gain(&after))));
        }
        gains.stable_sort_by(|(_, first), (_, second)| second.total_cmp(first));
        for count in 1..gains.len() {
            let mut parts = self.attempts[index].reliefs[position].parts.clone();
            parts.retain(|part| gains[..count].iter().any(|(best, _)| best == part));
            reliefs[position].parts = parts;
            let Some(after) = self.runs.tally(&reliefs)? else { break };
            if self.notable_gain(&after) >= (1.0 - MIN_RELIEF) * gain {
                self.attempts[index] = Attempt { reliefs, after };
                break;
            }
        }
        Ok(())
    }

    /// Gives one seed after another to all attempts that seem to help, so that a short budget serves them equally.
    fn judge(&mut self) -> Result<Vec<(Rerun, Tally)>, E> {
        let mut evidence = Vec::new();
        for attempt in &self.attempts {
            evidence.push(Evidence {
                pairs: vec![[self.runs.original.clone(), attempt.after.clone()]],
                is_exact: false,
            });
        }
        let was_exhausted = self.runs.is_exhausted;
        for offset in 1..=OTHER_SEEDS as u64 {
            for (attempt, evidence) in self.attempts.iter().zip(&mut evidence) {
                if !evidence.is_exact
                    && self.notable_gain(&attempt.after) > 0.0
                    && let Some(before) = self.runs.with_seed(&[], offset)?
                    && let Some(after) = self.runs.with_seed(&attempt.reliefs, offset)?
                {
                    evidence.is_exact = before.is_exact && after.is_exact;
                    evidence.pairs.push([before.value, after.value]);
                }
            }
        }
        let mut reruns = Vec::new();
        let mut is_open = false;
        for (Attempt { reliefs, after }, evidence) in self.attempts.drain(..).zip(evidence) {
            let rerun = Rerun { reliefs, effects: evidence.effects() };
            is_open |= rerun.with_verdict(EffectVerdict::Inconclusive).next().is_some();
            reruns.push((rerun, after));
        }
        self.runs.is_exhausted &= was_exhausted || is_open;
        Ok(reruns)
    }
}

/// Returns whether both give values to the same key.
fn is_same_setting(first: &Relief, second: &Relief) -> bool {
    fn key(relief: &Relief) -> Option<&str> {
        let option = relief.names.first().filter(|_| relief.kind == ReliefKind::Setting)?;
        super::design::path_of(option).rsplit('.').next()
    }
    key(first).is_some() && key(first) == key(second)
}
