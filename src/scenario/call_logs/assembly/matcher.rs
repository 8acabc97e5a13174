//! Finds the first rule that matches a leg or a call. Nothing but that leg or call is consulted.

use smallvec::SmallVec;

use super::labels::Texts;
use super::leg::Leg;
use super::routing::CALLER;
use crate::scenario::call_logs::StringId;
use crate::scenario::call_logs::mapping::rule::{Rule, Subject};

pub(crate) struct Matcher<'r> {
    rules: &'r [Rule],
    texts: &'r Texts,
    /// For each rule, condition and string, whether it matches, once that is known.
    matches: Vec<Vec<Vec<Option<bool>>>>,
    /// For each set of labels, and for the site's end being unknown, the caller or the callee: the rules
    /// that these do not exclude, once they are known.
    candidates: Vec<Option<SmallVec<usize, 4>>>,
}

impl<'r> Matcher<'r> {
    pub(crate) fn new(rules: &'r [Rule], texts: &'r Texts) -> Self {
        let matches = rules.iter().map(|rule| vec![Vec::new(); rule.conditions.len()]).collect();
        Self { rules, texts, matches, candidates: Vec::new() }
    }

    /// Returns the index of the first rule that matches `leg`.
    pub(crate) fn find(&mut self, leg: &Leg) -> Option<usize> {
        self.find_for_result(leg, None)
    }

    /// Like [`Self::find`], with `result`, if there is one, as the leg's only result.
    pub(crate) fn find_for_result(&mut self, leg: &Leg, result: Option<StringId>) -> Option<usize> {
        let set = 3 * leg.labels.index() + if leg.is_oriented { 1 + leg.near_end() } else { 0 };
        if self.candidates.len() <= set {
            self.candidates.resize(set + 1, None);
        }
        let candidates = match self.candidates[set].take() {
            Some(candidates) => candidates,
            None => (0..self.rules.len())
                .filter(|rule| self.holds(*rule, Stage::Labels, leg, None))
                .collect(),
        };
        let found =
            candidates.iter().copied().find(|rule| self.holds(*rule, Stage::Call, leg, result));
        self.candidates[set] = Some(candidates);
        found
    }

    /// Returns whether the conditions of `stage` in the rule with the index `rule` hold.
    fn holds(&mut self, rule: usize, stage: Stage, leg: &Leg, result: Option<StringId>) -> bool {
        for (condition, matches) in self.rules[rule].conditions.iter().zip(&mut self.matches[rule])
        {
            if Stage::of(condition.subject) != stage {
                continue;
            }
            let mut is_match = false;
            for value in values(leg, condition.subject, result, self.texts) {
                if matches.len() <= value.index() {
                    matches.resize(value.index() + 1, None);
                }
                is_match |= *matches[value.index()]
                    .get_or_insert_with(|| condition.patterns.matches(self.texts.resolve(value)));
            }
            if is_match == condition.is_negated {
                return false;
            }
        }
        true
    }
}

/// The data that a condition is evaluated on.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Stage {
    Labels,
    Call,
}

impl Stage {
    fn of(subject: Subject) -> Self {
        use Subject::{Answered, Result, Transferred};
        if subject.is_number() || matches!(subject, Answered | Result | Transferred) {
            Self::Call
        } else {
            Self::Labels
        }
    }
}

/// Returns the values that `subject` has in `leg`. A missing one is empty.
fn values(
    leg: &Leg,
    subject: Subject,
    result: Option<StringId>,
    texts: &Texts,
) -> SmallVec<StringId, 4> {
    let mut values = SmallVec::new();
    let labels = texts.labels(leg.labels);
    let is_caller_near = leg.near_end() == CALLER;
    let mut sources = [subject; 2];
    match subject {
        Subject::Caller => values.push(leg.caller),
        Subject::Own if !leg.is_oriented => values.extend(leg.own),
        Subject::Remote if !leg.is_oriented => values.extend(leg.remote),
        Subject::Own => values.extend(leg.own_numbers()),
        Subject::Callee => {
            values.extend([Some(leg.callee), leg.final_callee, leg.did].into_iter().flatten());
        }
        Subject::Remote => values.push(leg.far()),
        Subject::Answered => values.push(texts.answered[usize::from(leg.is_answered)]),
        Subject::Transferred => {
            values.extend(leg.is_empty.then_some(texts.transferred[0]));
            values.extend(leg.is_partial.then_some(texts.transferred[1]));
        }
        Subject::Result => values.extend(result),
        Subject::OwnDevice | Subject::OwnName if !leg.is_oriented => {}
        Subject::OwnDevice if is_caller_near => {
            sources = [Subject::CallerDevice, Subject::CallerType];
        }
        Subject::OwnDevice => sources = [Subject::CalleeDevice, Subject::CalleeType],
        Subject::OwnName if is_caller_near => sources[0] = Subject::CallerName,
        Subject::OwnName => sources[0] = Subject::CalleeName,
        _ => {}
    }
    if values.is_empty() {
        values.extend(
            labels.iter().filter(|label| sources.contains(&label.subject)).map(|label| label.text),
        );
    }
    if values.is_empty() {
        values.push(texts.empty);
    }
    values
}
