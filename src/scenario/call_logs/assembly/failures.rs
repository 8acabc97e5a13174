//! Finds out what a table cannot say about failed outgoing faxes, so that no figure for it passes for
//! a measurement.

use super::leg::Leg;
use super::matcher::Matcher;
use super::table::CdrTable;
use crate::scenario::call_logs::detection::stated::shipped_mappings;
use crate::scenario::call_logs::input::values::OUTGOING;
use crate::scenario::call_logs::mapping::OmittedFailures;
use crate::scenario::call_logs::mapping::field::CallField;
use crate::scenario::call_logs::mapping::rule::Rule;
use crate::scenario::call_logs::reading::FailureGap;
use crate::scenario::call_logs::{CallLog, CallOutcome};

impl CdrTable {
    /// Returns what the classified calls lack.
    pub(crate) fn failure_gap(&self) -> Option<FailureGap> {
        let is_sent_fax = |call: &&Leg| call.is_fax && call.direction == Some(OUTGOING);
        let sent: Vec<_> = self.legs.iter().filter(is_sent_fax).collect();
        match find_omission(self, &sent) {
            Some(OmittedFailures { reason, .. }) => Some(FailureGap::Calls { reason }),
            None => lacks_causes(self, &sent).then_some(FailureGap::Causes),
        }
    }
}

impl CallLog {
    /// Records the `gap` of a table whose calls have been added.
    pub(crate) fn set_failure_gap(&mut self, gap: FailureGap) {
        match gap {
            // Such a log lacks the failed calls altogether.
            FailureGap::Causes if !self.capabilities.has_failures => return,
            FailureGap::Causes => {}
            FailureGap::Calls { .. } => {
                self.capabilities.has_failures &=
                    self.calls.iter().any(|call| call.outcome != CallOutcome::Completed);
            }
        }
        self.reading_mut().failure_gap = Some(gap);
    }
}

/// Returns the omission in a system's mapping that concerns some of the `sent` faxes.
fn find_omission(table: &CdrTable, sent: &[&Leg]) -> Option<OmittedFailures> {
    for (mapping, tables) in shipped_mappings(table) {
        let Some(omission) = mapping.omitted_failures else { continue };
        let (answered, unanswered): (Vec<&Leg>, Vec<&Leg>) = sent
            .iter()
            .filter(|call| tables.contains(&table.layout_of(call).table))
            .partition(|call| call.is_answered);
        if matches_any(table, &omission.of, &answered)
            && !matches_any(table, &omission.unless_failed, &unanswered)
        {
            return Some(omission);
        }
    }
    None
}

fn matches_any(table: &CdrTable, rules: &[Rule], calls: &[&Leg]) -> bool {
    let mut matcher = Matcher::new(rules, &table.texts);
    calls.iter().any(|call| matcher.find(call).is_some())
}

/// Returns whether some of the `sent` faxes have no cell that could show a busy number.
fn lacks_causes(table: &CdrTable, sent: &[&Leg]) -> bool {
    sent.iter().all(|call| call.outcome() != CallOutcome::Busy)
        && sent.iter().any(|call| !has_cause_column(table, call))
}

fn has_cause_column(table: &CdrTable, call: &Leg) -> bool {
    table.layout_of(call).columns.iter().any(|column| {
        column.field == CallField::Reason || column.field == CallField::Result && !column.is_boolean
    })
}
