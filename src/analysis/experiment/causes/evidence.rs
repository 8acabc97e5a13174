//! Tells the effect of a change from chance. Any change reorders calls, and so moves the counts of a run even
//! with the same seed.

use super::runs::Tally;
use super::search::MIN_RELIEF;
use crate::base::statistics::interval;
use crate::record::reruns::{Effect, EffectVerdict, HarmClass};

/// The standard deviations by which independent harms must differ. Five faxes against none just do.
const MIN_DEVIATIONS: f64 = 2.2;
/// Faxes are harmed in bursts, so a single seed needs this many.
const SINGLE_SEED_DEVIATIONS: f64 = 5.0;
/// A change that removes this fraction of the harm of all seeds need not gain as much with each. A random
/// fault, for example, spares some seeds.
const NEARLY_ALL: f64 = 0.8;
/// Two-sided, so a useless change passes in one case in twenty.
const CONFIDENCE: f64 = 0.9;

/// The harm before and after one change.
pub(super) struct Evidence {
    /// One pair for each seed, starting with the run's own.
    pub(super) pairs: Vec<[Tally; 2]>,
    /// Whether every seed gives the first pair.
    pub(super) is_exact: bool,
}

impl Evidence {
    pub(super) fn effects(&self) -> Vec<Effect> {
        HarmClass::all()
            .map(|class| self.effect(class))
            .filter(|effect| effect.before + effect.after > 0)
            .collect()
    }

    fn effect(&self, class: HarmClass) -> Effect {
        let gains: Vec<_> =
            self.pairs.iter().map(|[before, after]| before.gain(after, class)).collect();
        let [before, after] = self.pairs[0].each_ref().map(|tally| tally.count(class));
        let least = MIN_RELIEF * before.max(1) as f64;
        let increase = after as f64 - before as f64;
        let verdict = if gains[0] >= least {
            if self.is_beyond_chance(class, &gains) {
                EffectVerdict::Helps
            } else {
                EffectVerdict::Inconclusive
            }
        } else if increase >= least && self.is_usual_increase(class) {
            EffectVerdict::Harms
        } else {
            EffectVerdict::NoHelp
        };
        let usual_gain = interval::mean(&gains[1..], CONFIDENCE).map(|mean| mean.value);
        Effect { class, before, after, usual_gain, verdict }
    }

    /// The price of a change needs less evidence than its gain, since leaving it out would mislead.
    fn is_usual_increase(&self, class: HarmClass) -> bool {
        let [before, after] = [0, 1]
            .map(|side| self.pairs.iter().map(|pair| pair[side].count(class) as f64).sum::<f64>());
        let deviations = if self.pairs.len() > 1 { 1.0 } else { MIN_DEVIATIONS };
        self.is_exact || after - before >= deviations * (before + after).sqrt()
    }

    fn is_beyond_chance(&self, class: HarmClass, gains: &[f64]) -> bool {
        if self.is_exact {
            return true;
        }
        let before: f64 = self.pairs.iter().map(|[before, _]| before.count(class) as f64).sum();
        let gain: f64 = gains.iter().sum();
        let deviations = gain / (2.0 * before - gain).sqrt();
        let is_nearly_all = gain >= NEARLY_ALL * before;
        let Some(interval) = interval::mean(gains, CONFIDENCE).and_then(|mean| mean.interval)
        else {
            return is_nearly_all && deviations >= SINGLE_SEED_DEVIATIONS;
        };
        let recurs = gains[1..].iter().sum::<f64>() >= gains[0] / 2.0;
        let is_steady = interval.low > 0.0 && gain >= MIN_RELIEF * before;
        // Most of the harm may have another cause, and be the very same faxes in both runs.
        let is_unanimous = gains.len() > super::OTHER_SEEDS && gains.iter().all(|&own| own > 0.0);
        (deviations >= MIN_DEVIATIONS || is_unanimous)
            && (is_steady || is_nearly_all && (recurs || deviations >= SINGLE_SEED_DEVIATIONS))
    }
}
