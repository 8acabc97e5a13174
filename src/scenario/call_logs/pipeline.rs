//! Takes tables of call detail records (CDRs) from rows to calls. Before each step, detection
//! proposes the rules that the step executes, unless the user's mapping is complete.

use std::mem;

use super::assembly::join;
use super::assembly::table::{CdrTable, TableFile};
use super::detection::stated::{self, Words};
use super::detection::{directions, fax_numbers, kinds, tables};
use super::mapping::Mapping;
use super::mapping::rule::{Aspect, Origin, Rule, Rules};
use super::reading::EXTRA_LEGS;
use super::{Ambiguity, CallLog, CallLogError, ReadOptions, SeenRows, ambiguity};

impl CallLog {
    /// Adds the calls in `files`, and turns the user's `mapping` into the one that they were read by.
    pub(super) fn read_tables(
        &mut self,
        files: Vec<TableFile>,
        mapping: &mut Mapping,
        options: &ReadOptions,
        seen: &mut SeenRows,
    ) -> Result<(), CallLogError> {
        let layouts = tables::find_layouts(self, &files, mapping, options)?;
        let mut table = CdrTable::new(layouts, mem::take(&mut self.interner));
        let Mapping { is_complete, rules, fax_numbers, .. } = mapping;
        let mut answers = Vec::new();
        let mut last_resorts = Vec::new();
        if !*is_complete {
            answers = take_answers(rules);
            last_resorts = stated::add_vendor_rules(&table, rules);
        }
        for (index, file) in files.into_iter().enumerate() {
            self.add_rows(&mut table, index, &file, (rules, options), seen)?;
        }
        self.remove_ignored(&mut table, &mut rules[Aspect::Exclusion]);
        table.unify_utc_offsets();
        join::mark_dialled_legs(&mut table);

        if *is_complete {
            stated::add_direction_words(&table, Words::Unambiguous, &mut rules[Aspect::Direction]);
            directions::add_fax_numbers(fax_numbers, &mut rules[Aspect::Direction]);
        } else {
            stated::remove_inapplicable(&table, &mut rules[Aspect::Direction]);
            stated::add_direction_words(&table, Words::All, &mut rules[Aspect::Direction]);
            directions::add_inferred(&table, fax_numbers, &mut rules[Aspect::Direction]);
            stated::add_last_resorts(&table, &last_resorts, &mut rules[Aspect::Direction]);
            restore_answers(rules, &answers, Aspect::Direction);
            stated::add_result_words(&mut table, &mut rules[Aspect::Result]);
        }
        table.apply_directions(&rules[Aspect::Direction]);
        self.remove_unknown_directions(&mut table);
        self.check_bad_rows()?;
        table.apply_results(&rules[Aspect::Result]);

        let leg_count = table.legs.len();
        join::join_legs(&mut table);
        self.count_skipped(EXTRA_LEGS, (leg_count - table.legs.len()) as u32);
        self.check_events(&table)?;
        if !*is_complete {
            stated::add_page_results(&table, &mut rules[Aspect::Result]);
        }
        table.apply_page_results(&rules[Aspect::Result]);
        if !*is_complete {
            stated::find_page_totals(&mut table);
        }

        if !fax_numbers.is_empty() {
            self.check_fax_numbers(&table, fax_numbers)?;
            let note = fax_numbers::add_rules(&table, fax_numbers, &mut rules[Aspect::Kind]);
            self.reading_mut().warnings.extend(note);
        } else if !*is_complete {
            kinds::add_inferred(&table, &mut rules[Aspect::Kind]);
        }
        restore_answers(rules, &answers, Aspect::Kind);
        table.apply_kinds(&rules[Aspect::Kind]);
        if !fax_numbers.is_empty() {
            self.reading_mut().warnings.extend(fax_numbers::check_extensions(&table));
            self.reading_mut().warnings.extend(fax_numbers::check_directions(&table));
        }
        table.count_calls(rules);
        self.note_overruled_types(&table, &rules[Aspect::Kind]);
        let failure_gap = table.failure_gap();

        self.interner = mem::take(&mut table.texts.strings);
        self.add_calls(&table, rules)?;
        if let Some(gap) = failure_gap {
            self.set_failure_gap(gap);
        }
        self.check_clock(&table, options);
        self.reading_mut().ambiguity = Ambiguity::find(self, &table.legs, rules);
        self.reading_mut().inferred_kinds = ambiguity::inferred_kinds(&table.legs, rules);
        tables::record_layouts(&table.layouts, mapping);
        Ok(())
    }
}

/// Leaves only the user's own rules for detection to complete, and returns the answers to guesses.
/// Those must not influence detection, which would then not repeat the guess.
fn take_answers(rules: &mut Rules) -> Vec<Rule> {
    let mut answers = Vec::new();
    for rule in mem::take(rules).iter().cloned() {
        match (rule.origin, rule.meaning.aspect()) {
            (Origin::Confirmed, Aspect::Direction | Aspect::Kind) => answers.push(rule),
            (Origin::User | Origin::Confirmed, _) => rules.add(rule),
            _ => {}
        }
    }
    answers
}

/// An answer whose guess was not repeated goes before the inferred rules.
fn restore_answers(rules: &mut Rules, answers: &[Rule], aspect: Aspect) {
    for answer in answers.iter().filter(|answer| answer.meaning.aspect() == aspect) {
        if !rules.confirm(answer) {
            let list = &mut rules[aspect];
            let index =
                list.iter().position(|rule| rule.origin.is_inferred()).unwrap_or(list.len());
            list.insert(index, answer.clone());
        }
    }
}
