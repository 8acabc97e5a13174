//! Proposes the rules for what rows state: those of the vendor, and those for plain words.

use std::collections::HashSet;

use super::directions::{Rank, insert};
use crate::base::ordering::{CompactMap, StableSort as _};
use crate::scenario::call_logs::assembly::classify::{plain_status, status_by};
use crate::scenario::call_logs::assembly::leg::Leg;
use crate::scenario::call_logs::assembly::matcher::Matcher;
use crate::scenario::call_logs::assembly::table::CdrTable;
use crate::scenario::call_logs::input::results::CallStatus;
use crate::scenario::call_logs::input::values::{self, CallDirection, DirectionWord, OUTGOING};
use crate::scenario::call_logs::mapping::Mapping;
use crate::scenario::call_logs::mapping::field::CallField;
use crate::scenario::call_logs::mapping::rule::{
    Aspect, Condition, Meaning, Origin, Rule, Rules, Subject,
};
use crate::scenario::call_logs::mapping::systems::{self, ASTERISK_MAPPING, EXTENSION_RULES};

/// A rule lists no more words. The others have their usual meaning all the same.
const MAX_LISTED_RESULTS: usize = 12;

impl CdrTable {
    /// Confines `rule` to the tables with the indices `tables`. Returns `None` if there are none.
    pub(super) fn confine(&self, mut rule: Rule, tables: &[usize]) -> Option<Rule> {
        if !self.layouts.iter().all(|layout| tables.contains(&layout.table)) {
            let numbers: Vec<_> = tables.iter().map(|table| (table + 1).to_string()).collect();
            rule.conditions
                .insert(0, Subject::Table.is(numbers.iter().map(String::as_str).collect()));
        }
        (!tables.is_empty()).then_some(rule)
    }

    /// Returns the indices of the tables that have a leg for which `predicate` holds.
    pub(super) fn tables_where(&self, predicate: &dyn Fn(&Leg) -> bool) -> Vec<usize> {
        let mut tables = Vec::new();
        for leg in &self.legs {
            let table = self.layout_of(leg).table;
            if !tables.contains(&table) && predicate(leg) {
                tables.push(table);
            }
        }
        tables
    }

    /// Returns one leg for each combination of labels.
    fn distinct_legs(&self) -> Vec<Leg> {
        let mut seen = HashSet::new();
        self.legs.iter().filter(|leg| seen.insert(leg.labels)).copied().collect()
    }
}

/// Returns the shipped mappings that apply to `table`, each with the indices of its tables.
pub(crate) fn shipped_mappings(table: &CdrTable) -> Vec<(Mapping, Vec<usize>)> {
    let mut shipped: Vec<(&str, Vec<usize>)> = Vec::new();
    for layout in &table.layouts {
        let own = if layout.format.is_unknown() { ASTERISK_MAPPING } else { layout.format.mapping };
        for text in [EXTENSION_RULES, own] {
            match shipped.iter_mut().find(|entry| entry.0 == text) {
                Some((_, tables)) => tables.push(layout.table),
                None => shipped.push((text, vec![layout.table])),
            }
        }
    }
    shipped.into_iter().map(|(text, tables)| (systems::shipped(text), tables)).collect()
}

/// Adds the rules of the shipped mappings, and returns those for the direction that are only guesses.
pub(crate) fn add_vendor_rules(table: &CdrTable, rules: &mut Rules) -> Vec<Rule> {
    let mut last_resorts = Vec::new();
    for (mapping, tables) in shipped_mappings(table) {
        for rule in mapping.rules.iter().filter_map(|rule| table.confine(rule.clone(), &tables)) {
            match (rule.origin, rule.meaning.aspect()) {
                (Origin::Guessed, Aspect::Direction) => last_resorts.push(rule),
                (_, aspect) => rules[aspect].push(Rule { origin: Origin::Vendor, ..rule }),
            }
        }
    }
    rules[Aspect::Direction].stable_sort_by_key(Rank::of);
    last_resorts
}

/// Appends those of the `last_resorts` that take a leg which `rules` leave open.
pub(crate) fn add_last_resorts(table: &CdrTable, last_resorts: &[Rule], rules: &mut Vec<Rule>) {
    for rule in last_resorts {
        rules.push(rule.clone());
        if !table.match_all(rules).contains(&Some(rules.len() - 1)) {
            rules.pop();
        }
    }
}

/// Removes the vendors' rules and exceptions for details that the log never has. Only in a log
/// that names devices does a missing one mean something.
pub(crate) fn remove_inapplicable(table: &CdrTable, rules: &mut Vec<Rule>) {
    let is_logged = |condition: &Condition| {
        condition.subject.is_number() || !table.texts.values(condition.subject).is_empty()
    };
    for rule in rules.iter_mut().filter(|rule| rule.origin == Origin::Vendor) {
        rule.conditions.retain(|condition| !condition.is_negated || is_logged(condition));
    }
    rules.retain(|rule| rule.origin != Origin::Vendor || rule.conditions.iter().all(is_logged));
}

/// The words in direction columns that get rules.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Words {
    All,
    /// Those whose meaning does not depend on the other words in the column.
    Unambiguous,
}

/// Adds rules for the known words in direction columns that have none yet.
pub(crate) fn add_direction_words(table: &CdrTable, wanted: Words, rules: &mut Vec<Rule>) {
    let mut words = CompactMap::new();
    for leg in table.distinct_legs() {
        for label in table
            .texts
            .labels(leg.labels)
            .iter()
            .filter(|label| label.subject == Subject::Direction)
        {
            let text = table.texts.resolve(label.text);
            let layout = table.layout_of(&leg);
            words.entry(text).or_insert_with(|| {
                values::parse_direction(text, layout.columns[label.column].is_boolean)
            });
        }
    }
    // Beside unknown letters, `I` need not mean incoming.
    let has_own_letters =
        words.iter().any(|(text, word)| values::is_letter(text) && word.is_none());
    let meanings: Vec<_> = words.values().flatten().copied().collect();
    let is_local_internal = meanings.contains(&DirectionWord::Direction(OUTGOING))
        && !meanings.contains(&DirectionWord::Tariff);
    for rule in rules.iter().filter(|rule| {
        rule.origin != Origin::User && !rule.tests(Subject::Table) || rule.conditions.len() == 1
    }) {
        if let Some(patterns) = rule.patterns(Subject::Direction) {
            words.retain(|text, _| !patterns.matches(text));
        }
    }
    let mut found = Vec::new();
    for (text, word) in words {
        let direction = match word {
            _ if values::is_letter(text) && (has_own_letters || wanted == Words::Unambiguous) => {
                continue;
            }
            Some(DirectionWord::Direction(direction)) => direction,
            Some(DirectionWord::Tariff) => OUTGOING,
            _ if wanted == Words::Unambiguous => continue,
            Some(DirectionWord::Local) if is_local_internal => CallDirection::Internal,
            Some(DirectionWord::Local) if !table.layouts[0].has_both_parties() => OUTGOING,
            _ => continue,
        };
        found.push((text, Meaning::Direction(direction)));
    }
    insert(rules, Rank::Explicit, word_rules(Subject::Direction, &found, usize::MAX));
}

/// Returns a rule for each meaning among `words`, with up to `limit` of them.
fn word_rules(subject: Subject, words: &[(&str, Meaning)], limit: usize) -> Vec<Rule> {
    let mut rules = Vec::new();
    for (_, meaning) in Meaning::NAMES {
        let texts: Vec<_> =
            words.iter().filter(|word| word.1 == meaning).map(|word| word.0).take(limit).collect();
        if !texts.is_empty() {
            rules.push(Rule::new([subject.is(texts)], meaning, Origin::Record));
        }
    }
    rules
}

/// Adds rules that show how result words are read, and finds the columns that must not be empty.
pub(crate) fn add_result_words(table: &mut CdrTable, rules: &mut Vec<Rule>) {
    let mut matcher = Matcher::new(rules, &table.texts);
    let mut words = CompactMap::new();
    let mut naming_success = HashSet::new();
    for leg in table.distinct_legs() {
        for label in
            table.texts.labels(leg.labels).iter().filter(|label| label.subject == Subject::Result)
        {
            let text = table.texts.resolve(label.text);
            let layout = table.layout_of(&leg);
            let given = status_by(rules, matcher.find_for_result(&leg, Some(label.text)));
            let status =
                given.or_else(|| plain_status(*label, &layout.columns[label.column], text));
            if given.is_none() {
                // A word gets no rule if its meaning depends on its column.
                words.entry(text).or_insert(status).take_if(|other| Some(*other) != status);
            }
            if status == Some(CallStatus::Success) && layout.format.is_unknown() {
                naming_success.insert((layout.table, label.column));
            }
        }
    }
    let words: Vec<_> = words
        .into_iter()
        .filter_map(|(text, status)| Some((text, Meaning::Result(status?))))
        .collect();
    rules.extend(word_rules(Subject::Result, &words, MAX_LISTED_RESULTS));
    for layout in &mut table.layouts {
        for (position, column) in layout.columns.iter_mut().enumerate() {
            column.is_required |= naming_success.contains(&(layout.table, position));
        }
    }
}

/// Adds the rules that a call without a result has failed if it lacks pages that others have.
pub(crate) fn add_page_results(table: &CdrTable, rules: &mut Vec<Rule>) {
    let undecided = table.tables_where(&|call| call.status.is_none() && !call.is_interpreted);
    let timed = table.tables_where(&|call| call.duration.is_some());
    let mut paged = table.tables_where(&Leg::has_pages);
    paged.retain(|index| timed.contains(index));
    for (amount, mut tables) in
        [("nothing", paged), ("part", table.tables_where(&|call| call.pages > Some(0)))]
    {
        tables.retain(|index| undecided.contains(index));
        let rule = Rule::new(
            [Subject::Transferred.is(vec![amount])],
            Meaning::Result(CallStatus::Failed),
            Origin::Inferred,
        );
        rules.extend(table.confine(rule, &tables));
    }
}

/// A call that never connected cannot have transferred pages. If such a call has a page count, the
/// column must hold each fax's total.
pub(crate) fn find_page_totals(table: &mut CdrTable) {
    if table.legs.iter().any(|call| call.pages > Some(0) && !call.is_answered) {
        for column in table.layouts.iter_mut().flat_map(|layout| &mut layout.columns) {
            column.is_total |= column.field == CallField::Pages;
        }
    }
}
