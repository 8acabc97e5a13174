//! The findings of a plan besides its sizes: the verdict on the present site, and the changes that need less.

use super::batch_advice::BatchAdvice;
use super::capacity::{SituationKind, SituationResult, TargetResult};
use super::proposal::Change;
use crate::base::units::{Span, Time};
use crate::record::sizing::TargetVerdict;
use crate::scenario::equipment::{Equipment, PartSize};

#[derive(Clone, Debug, Default)]
pub(crate) struct PlanAdvice {
    /// `None` if the site cannot be judged as it is.
    pub(crate) present: Option<PresentSite>,
    pub(crate) settings: Option<SettingAdvice>,
    /// Whether `settings` only follow the values of `--choose`, instead of leading the answer.
    pub(crate) follows_choice: bool,
    pub(crate) without_faults: Option<SizeWithoutFaults>,
    pub(crate) batches: Option<BatchAdvice>,
    /// Whether the search for these changes reached its budget.
    pub(crate) is_cut_short: bool,
}

impl PlanAdvice {
    /// Returns the settings that make the present size enough.
    pub(crate) fn free_settings(&self) -> Option<&SettingAdvice> {
        self.settings.as_ref().filter(|settings| settings.purchases.is_empty())
    }
}

/// The verdict on the site as it is.
#[derive(Clone, Debug)]
pub(crate) struct PresentSite {
    pub(crate) equipment: Equipment,
    /// The first situation with a missed target, or else with an inconclusive one, and that target's result.
    pub(crate) shortfall: Option<(SituationKind, TargetResult)>,
    /// Whether anything fails in any situation.
    pub(crate) has_outages: bool,
    /// The start of a run, as an offset from Monday 00:00.
    pub(crate) start: Span,
    /// The end of a run.
    pub(crate) end: Time,
}

impl PresentSite {
    pub(crate) fn verdict(&self) -> TargetVerdict {
        self.shortfall.as_ref().map_or(TargetVerdict::Yes, |(_, result)| result.verdict)
    }

    /// Returns whether the scenario as written falls short, rather than only a further situation.
    pub(crate) const fn misses_baseline(&self) -> bool {
        matches!(self.shortfall, Some((SituationKind::Baseline, _)))
    }
}

/// Settings that cost nothing, and with which the targets are met.
#[derive(Clone, Debug)]
pub(crate) struct SettingAdvice {
    pub(crate) changes: Vec<Change>,
    /// The parts that must grow as well.
    pub(crate) purchases: Vec<PartSize>,
    /// The `--set` options of the settings and the purchases.
    pub(crate) set: Vec<String>,
}

/// The size that a site needs on an ordinary day, if its own faults make every size miss.
#[derive(Clone, Debug)]
pub(crate) struct SizeWithoutFaults {
    /// The `--set` options that remove the faults.
    pub(crate) set: Vec<String>,
    /// One value for each key that is sized.
    pub(crate) values: Vec<String>,
    /// The same in words, such as "10 lines per server".
    pub(crate) design: String,
    /// The result of the site without its faults, if lines or channels are sized.
    pub(crate) baseline: Option<SituationResult>,
}
