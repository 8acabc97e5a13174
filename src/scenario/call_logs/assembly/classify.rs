//! Executes the rules of a mapping on legs and calls.

use std::collections::HashMap;

use super::labels::Label;
use super::leg::Leg;
use super::matcher::Matcher;
use super::table::CdrTable;
use crate::base::units::Span;
use crate::scenario::call_logs::input::results::{self, CallStatus};
use crate::scenario::call_logs::input::values::INCOMING;
use crate::scenario::call_logs::mapping::column::Column;
use crate::scenario::call_logs::mapping::rule::{Aspect, Meaning, Rule, Rules, Subject};

impl CdrTable {
    /// Returns, for each leg, the index of the first of `rules` that matches it.
    pub(crate) fn match_all(&self, rules: &[Rule]) -> Vec<Option<usize>> {
        let mut matcher = Matcher::new(rules, &self.texts);
        self.legs.iter().map(|leg| matcher.find(leg)).collect()
    }

    /// Gives each leg its direction, which decides whether its own number is the caller.
    pub(crate) fn apply_directions(&mut self, rules: &[Rule]) {
        for (index, leg) in self.match_all(rules).into_iter().zip(&mut self.legs) {
            leg.set_rule(Aspect::Direction, index);
            if let Some(rule) = index.map(|index| &rules[index])
                && let Meaning::Direction(direction) = rule.meaning
            {
                (leg.direction, leg.is_direction_inferred) =
                    (Some(direction), rule.origin.is_inferred());
            }
            let ends = if leg.direction == Some(INCOMING) {
                [leg.remote, leg.own]
            } else {
                [leg.own, leg.remote]
            };
            for (party, number) in [&mut leg.caller, &mut leg.callee].into_iter().zip(ends) {
                if *party == self.texts.empty {
                    *party = number.unwrap_or(*party);
                }
            }
            leg.is_oriented = true;
        }
    }

    /// Gives each leg its result. Each result cell is read on its own, and the worst counts.
    pub(crate) fn apply_results(&mut self, rules: &[Rule]) {
        let mut matcher = Matcher::new(rules, &self.texts);
        let mut plain_statuses = HashMap::new();
        for leg in &mut self.legs {
            let mut has_result = false;
            for label in self.texts.labels(leg.labels) {
                if !matches!(label.subject, Subject::Result | Subject::Direction) {
                    continue;
                }
                let column = &self.layouts[leg.layout as usize].columns[label.column];
                let plain = *plain_statuses.entry((leg.layout, *label)).or_insert_with(|| {
                    plain_status(*label, column, self.texts.resolve(label.text))
                });
                if label.subject == Subject::Direction && plain.is_none() {
                    continue;
                }
                has_result = true;
                let rule = matcher.find_for_result(leg, Some(label.text));
                let status = status_by(rules, rule)
                    .or(plain)
                    .or(column.is_required.then_some(CallStatus::Unknown));
                if status > leg.status {
                    leg.status = status;
                    leg.unknown_result =
                        (status == Some(CallStatus::Unknown)).then_some(label.text);
                    leg.set_rule(Aspect::Result, rule);
                }
            }
            if !has_result {
                let rule = matcher.find(leg);
                leg.status = leg.status.max(status_by(rules, rule));
                leg.set_rule(Aspect::Result, rule);
            }
            leg.settle_answer();
        }
    }

    /// Gives a result to the calls that have none, by the pages that they transferred.
    pub(crate) fn apply_page_results(&mut self, rules: &[Rule]) {
        let mut matcher = Matcher::new(rules, &self.texts);
        for call in self.legs.iter_mut().filter(|call| call.status.is_none()) {
            call.is_empty = !call.has_pages() && call.duration.is_none();
            call.is_partial =
                call.pages.is_some_and(|sent| sent < call.total_pages.unwrap_or(0).max(1));
            let rule = matcher.find(call);
            call.status = status_by(rules, rule);
            call.set_rule(Aspect::Result, rule);
            if call.status > Some(CallStatus::Success) {
                call.is_answered &= call.duration > Some(Span::ZERO) || call.pages > Some(0);
            }
        }
    }

    /// Tells faxes from voice calls. A call that no rule matches is a fax.
    pub(crate) fn apply_kinds(&mut self, rules: &[Rule]) {
        for (index, call) in self.match_all(rules).into_iter().zip(&mut self.legs) {
            if !call.is_internal() {
                call.is_fax = index.is_none_or(|index| rules[index].meaning == Meaning::Fax);
                call.set_rule(Aspect::Kind, index);
            }
        }
    }

    /// Adds the calls to the counts of the rules that took them.
    pub(crate) fn count_calls(&self, rules: &mut Rules) {
        for call in &self.legs {
            for aspect in Aspect::ALL {
                if let Some(index) = call.rule_for(aspect) {
                    rules[aspect][index].calls += 1;
                }
            }
        }
    }
}

impl Leg {
    /// Decides whether the leg was answered, now that its result is known.
    fn settle_answer(&mut self) {
        // A service that does not time its calls may write 0.
        if self.status == Some(CallStatus::Success)
            && self.has_pages()
            && !self.is_interpreted
            && self.duration == Some(Span::ZERO)
        {
            (self.duration, self.has_answer) = (None, None);
        }
        let is_reached = !matches!(self.status, Some(CallStatus::Busy | CallStatus::NotReached));
        self.is_answered = self
            .has_answer
            .unwrap_or(is_reached && (self.is_interpreted || self.duration != Some(Span::ZERO)));
        if !self.is_answered && self.says_busy {
            self.status = Some(CallStatus::Busy);
        }
    }
}

pub(crate) fn status_by(rules: &[Rule], index: Option<usize>) -> Option<CallStatus> {
    let Meaning::Result(status) = rules[index?].meaning else { return None };
    Some(status)
}

/// Returns the usual meaning of `text`, the cell of `label`, which holds if no rule matches it.
pub(crate) fn plain_status(label: Label, column: &Column, text: &str) -> Option<CallStatus> {
    let is_code = text.parse::<u32>().is_ok_and(|code| code > 0);
    if label.subject == Subject::Direction {
        // Such as `Missed`, whose duration is that of the ringing.
        return results::parse_status(text, false)
            .filter(|status| !is_code && *status > CallStatus::Success);
    }
    // Programs that number their results in their own way agree only on 0 for no error.
    if is_code && !column.has_cause_codes && !column.is_boolean {
        return Some(CallStatus::Unknown);
    }
    results::parse_status(text, column.is_boolean)
}
