//! Finds and words the harm that the changes of a proposal add, although they may meet every target.

use super::changes::names;
use crate::base::statistics::interval::MeanEstimate;
use crate::report::model::Number;
use crate::sizing::results::failover::{Impact, PolicyFindings};

/// The unreadable faxes have no confidence interval. They have risen if they exceed this multiple of
/// their earlier number by a whole fax.
const CLEAR_FACTOR: f64 = 1.5;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Harm {
    Undelivered,
    Lost,
    Duplicated,
    Late,
    Unreadable,
}

impl Harm {
    const ALL: [Self; 5] =
        [Self::Undelivered, Self::Lost, Self::Duplicated, Self::Late, Self::Unreadable];

    const fn noun(self) -> &'static str {
        match self {
            Self::Undelivered => "undelivered faxes",
            Self::Lost => "lost faxes",
            Self::Duplicated => "duplicates",
            Self::Late => "late faxes",
            Self::Unreadable => "received faxes that nobody can read for a time",
        }
    }

    const fn estimate(self, impact: &Impact) -> Option<MeanEstimate> {
        match self {
            Self::Undelivered => Some(impact.faxes.missed),
            Self::Lost => Some(impact.faxes.lost),
            Self::Duplicated => Some(impact.faxes.duplicated),
            Self::Late => Some(impact.faxes.late),
            Self::Unreadable => None,
        }
    }

    fn faxes(self, impact: &Impact) -> f64 {
        self.estimate(impact).map_or(impact.unreadable, |estimate| estimate.value.max(0.0))
    }

    /// Returns the rise from `before` to `after`, less what chance may explain. A fax that is now delayed,
    /// but was undelivered, does not count.
    fn clear_rise(self, before: &Impact, after: &Impact) -> f64 {
        let rise = match self.estimate(before).zip(self.estimate(after)) {
            Some((old, new)) => rise_beyond_errors(old, new),
            None => self.faxes(after) - CLEAR_FACTOR * self.faxes(before) - 1.0,
        };
        match self {
            Self::Late | Self::Unreadable => rise - Self::Undelivered.fall(before, after),
            _ => rise,
        }
    }

    fn fall(self, before: &Impact, after: &Impact) -> f64 {
        (self.faxes(before) - self.faxes(after)).max(0.0)
    }

    /// Returns the failures in which the changes clearly raise this harm. Faxes that no longer suffer it on
    /// an ordinary day count in their favour. The failure of a new part is held against the worst one before.
    pub(super) fn rises(self, before: &PolicyFindings, after: &PolicyFindings) -> Vec<Rise> {
        let saved = self.fall(&before.baseline, &after.baseline);
        let earlier = before.failures.iter().map(|failure| &failure.impact);
        let worst =
            earlier.max_by(|first, second| self.faxes(first).total_cmp(&self.faxes(second)));
        let mut rises = Vec::new();
        for finding in &after.failures {
            for failure in finding.all_names() {
                let own = before.impact_of(&failure);
                if own.or(worst).is_some_and(|old| self.clear_rise(old, &finding.impact) > saved) {
                    let from = own.map_or(0.0, |old| self.faxes(old));
                    rises.push(Rise { failure, from, to: self.faxes(&finding.impact) });
                }
            }
        }
        rises
    }
}

/// The faxes that one failure harms before and after the changes.
pub(super) struct Rise {
    failure: String,
    from: f64,
    to: f64,
}

/// Returns the rise of a mean, less the sampling errors of both estimates together.
fn rise_beyond_errors(before: MeanEstimate, after: MeanEstimate) -> f64 {
    let (Some(first), Some(second)) = (before.interval, after.interval) else { return 0.0 };
    after.value
        - before.value.max(0.0)
        - libm::hypot(first.high - before.value, second.high - after.value)
}

/// Returns a sentence for each kind of harm that rises, with its largest rise.
pub(crate) fn sentences(before: &PolicyFindings, after: &PolicyFindings) -> Vec<String> {
    let mut sentences = Vec::new();
    for harm in Harm::ALL {
        let noun = harm.noun();
        if harm.clear_rise(&before.baseline, &after.baseline) > 0.0 {
            let [from, to] =
                [before, after].map(|design| Number::count(harm.faxes(&design.baseline)));
            sentences.push(format!(
                "While nothing fails, the changes raise the {noun} of a run from {from} to {to}."
            ));
        }
        let rises = harm.rises(before, after);
        let Some(largest) = rises
            .iter()
            .max_by(|first, second| (first.to - first.from).total_cmp(&(second.to - second.from)))
        else {
            continue;
        };
        let mut others: Vec<_> = rises.iter().map(|rise| rise.failure.clone()).collect();
        others.retain(|failure| *failure != largest.failure);
        let mut sentence = format!(
            "If {} fails, the changes raise the {noun} from {} to {}.",
            largest.failure,
            Number::count(largest.from),
            Number::count(largest.to)
        );
        if !others.is_empty() {
            sentence = format!("{sentence} These also rise for {}.", names(&others));
        }
        sentences.push(sentence);
    }
    sentences
}
