//! Replaces the parts that a run saw beside each harm with those that the reruns blame.

use super::runs::Tally;
use crate::record::findings::{Component, Harm, HarmKind};
use crate::record::reruns::{EffectVerdict, HarmClass, ReliefKind, Rerun};

/// The harm of a run, and its reruns with theirs, the most helpful first.
pub(super) struct Blame<'a> {
    pub(super) original: &'a Tally,
    pub(super) reruns: &'a [(Rerun, Tally)],
}

impl Blame<'_> {
    /// Returns `harm` with its tested parts, or unchanged if the reruns leave them open.
    pub(super) fn assign(&self, harm: &Harm) -> Harm {
        let failed = self.part(harm, harm.failed_component.as_ref(), &ReliefKind::is_failure);
        let is_full =
            |kind| matches!(kind, ReliefKind::Lines | ReliefKind::Channels | ReliefKind::CallRate);
        let full = self.part(harm, harm.saturated_component.as_ref(), &is_full);
        let is_explained = self.reruns.iter().any(|(rerun, _)| helps(rerun, harm));
        for (rerun, after) in self.reruns {
            let mut parts = rerun
                .reliefs
                .iter()
                .filter(|relief| relief.kind.is_failure())
                .flat_map(|relief| &relief.parts);
            let was_seen = parts.any(|part| harm.failed_component.as_ref() == Some(part));
            // These faxes were saved, but are too few to show in their class.
            let is_open = !helps(rerun, harm) && 2.0 * self.gain(harm, after) >= harm.count as f64;
            if is_open && (was_seen && failed.is_none() || !is_explained) {
                return harm.clone();
            }
        }
        Harm {
            failed_component: failed,
            saturated_component: full,
            is_tested: true,
            ..harm.clone()
        }
    }

    /// Returns how many faxes fewer suffer like those of `harm`. The reason of a late fax is only its longest wait.
    fn gain(&self, harm: &Harm, after: &Tally) -> f64 {
        let gain = self.original.count_like(harm) as f64 - after.count_like(harm) as f64;
        if harm.kind == HarmKind::Late {
            gain.min(self.original.gain(after, HarmClass::of(harm)))
        } else {
            gain
        }
    }

    /// Returns the `observed` part if a rerun bears it out, or else the one whose relief saves most such faxes.
    fn part(
        &self,
        harm: &Harm,
        observed: Option<&Component>,
        is_kind: &dyn Fn(ReliefKind) -> bool,
    ) -> Option<Component> {
        let mut other = None;
        // A change that helps only with others says less about its own part.
        let (single, joint): (Vec<_>, Vec<_>) =
            self.reruns.iter().partition(|(rerun, _)| rerun.reliefs.len() == 1);
        for (rerun, after) in
            single.into_iter().chain(joint).filter(|(rerun, _)| helps(rerun, harm))
        {
            let gain = self.gain(harm, after).min(self.original.gain(after, HarmClass::of(harm)));
            for relief in rerun.reliefs.iter().filter(|relief| is_kind(relief.kind)) {
                if observed.is_some_and(|part| relief.parts.contains(part))
                    && 2.0 * gain >= harm.count as f64
                {
                    return observed.cloned();
                }
                if 2.0 * gain >= self.original.count_like(harm) as f64
                    && (relief.kind.is_failure() || relief.parts.len() == 1)
                {
                    other = other.or(relief.parts.first());
                }
            }
        }
        other.cloned()
    }
}

fn helps(rerun: &Rerun, harm: &Harm) -> bool {
    rerun.with_verdict(EffectVerdict::Helps).any(|effect| effect.class == HarmClass::of(harm))
}
