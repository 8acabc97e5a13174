//! The cases that decide a design. Few of all cases do, so a candidate is tried only in these.

use super::actions::Action;
use super::candidate::Structure;
use crate::base::ordering::{CompactMap, StableSort as _};
use crate::sizing::results::capacity::TargetResult;
use crate::sizing::results::proposal::Miss;

/// A failure at a time.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Case {
    /// `None` for the site without a failure.
    pub(super) failure: Option<String>,
    pub(super) trial: Trial,
}

/// The runs that judge a case.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Trial {
    /// Those of screening, at the outage time with this index.
    Screening(usize),
    /// The same, but the quiet hours of a target count in full. Screening otherwise takes their few misses
    /// for noise.
    QuietScreening { time: usize, target: usize },
    /// Those of confirmation at its worst time, because they have contradicted the screening.
    Confirmation,
}

impl Trial {
    /// Returns the index of the outage time, if screening judges the case.
    pub(super) const fn time(self) -> Option<usize> {
        match self {
            Self::Screening(time) | Self::QuietScreening { time, .. } => Some(time),
            Self::Confirmation => None,
        }
    }
}

impl Case {
    /// The site without a failure, in all its peak hours.
    pub(super) const NO_FAILURE: Self = Self { failure: None, trial: Trial::Screening(0) };

    pub(super) fn miss(&self, result: TargetResult) -> Miss {
        Miss { failure: self.failure.clone(), result }
    }

    pub(super) fn needs_confirmation(&self) -> bool {
        self.trial == Trial::Confirmation
    }

    /// Returns this case as `structure` has it: screening lets one failure stand for all that are alike.
    /// Returns `None` if the structure need not survive the failure.
    pub(super) fn in_structure(&self, structure: &Structure) -> Option<Self> {
        let Some(name) = &self.failure else { return Some(self.clone()) };
        let first = structure.failures_like(name).first()?;
        let name = if self.needs_confirmation() { name } else { &first.names[0] };
        Some(Self { failure: Some(name.clone()), trial: self.trial })
    }
}

#[derive(Default)]
pub(super) struct BindingCases {
    /// The case that last rejected a candidate comes first, because it is likely to reject the next too.
    cases: Vec<Case>,
    /// For each action, the case that last rejected its removal.
    reasons: CompactMap<Action, Case>,
}

impl BindingCases {
    /// Puts `case` first, and adds it if it is new.
    pub(super) fn put_first(&mut self, case: &Case) {
        self.cases.retain(|other| other != case);
        self.cases.insert(0, case.clone());
    }

    /// Notes that `case` has rejected the removal of `action`.
    pub(super) fn set_reason(&mut self, action: &Action, case: &Case) {
        self.reasons.insert(action.clone(), case.clone());
    }

    pub(super) fn confirmation_count(&self) -> usize {
        self.cases.iter().filter(|case| case.needs_confirmation()).count()
    }

    /// Returns the cases of `structure`, in the order in which to try them. A new part fails at the times
    /// at which its model does. Confirmation takes the most runs, and so comes last.
    pub(super) fn of(&self, structure: &Structure) -> Vec<Case> {
        let mut all = self.cases.clone();
        for part in structure.actions.iter().filter_map(Action::new_part) {
            for case in &self.cases {
                let component =
                    case.failure.as_ref().and_then(|name| name.strip_prefix(&part.model));
                if let Some(component) = component.filter(|_| !case.needs_confirmation()) {
                    let failure = Some(format!("{}{component}", part.name));
                    all.push(Case { failure, trial: case.trial });
                }
            }
        }
        distinct_cases(&all, structure)
    }

    /// Like [`Self::of`], for a `structure` that lacks `action`. Its reason comes first.
    pub(super) fn against_removal(&self, action: &Action, structure: &Structure) -> Vec<Case> {
        let mut all = Vec::from_iter(self.reasons.get(action).cloned());
        all.extend(self.of(structure));
        distinct_cases(&all, structure)
    }
}

/// Returns those of `cases` that `structure` has, each once, with those of confirmation last.
pub(super) fn distinct_cases(cases: &[Case], structure: &Structure) -> Vec<Case> {
    let mut distinct = Vec::new();
    for case in cases.iter().filter_map(|case| case.in_structure(structure)) {
        if !distinct.contains(&case) {
            distinct.push(case);
        }
    }
    distinct.stable_sort_by_key(Case::needs_confirmation);
    distinct
}
