//! Turns the user's fax numbers into rules for fax or voice.
//!
//! A PBX may log the public number in one direction and the extension in the other. A list speaks only of the
//! forms that it has, and of the numbers that a row pairs with such a form. Other calls keep what their
//! records say.

use std::cmp::Reverse;
use std::collections::HashSet;

use super::kinds;
use crate::base::ordering::{CompactMap, CompactSet, StableSort as _};
use crate::scenario::call_logs::assembly::leg::Leg;
use crate::scenario::call_logs::assembly::table::CdrTable;
use crate::scenario::call_logs::input::values::{self, INCOMING, OUTGOING};
use crate::scenario::call_logs::input::words::shorten;
use crate::scenario::call_logs::mapping::pattern::{EXTENSION, SUBSCRIBER};
use crate::scenario::call_logs::mapping::rule::Meaning::{Fax, Voice};
use crate::scenario::call_logs::mapping::rule::{Origin, Rule, Subject};

const MAX_NAMED_NUMBERS: usize = 5;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum NumberForm {
    Extension,
    LongExtension,
    Public,
}

/// Returns the site's device in `call` with its extension, if it is named after that.
fn extension_device<'t>(table: &'t CdrTable, call: &Leg) -> Option<(&'t str, &'t str)> {
    let name = table.texts.resolve(kinds::own_device(table, call)?);
    values::is_extension_device(name).then_some((name, name.rsplit('/').next()?))
}

/// Returns those of the `numbers` that no call has.
pub(crate) fn unmatched<'n>(table: &CdrTable, numbers: &'n [String]) -> Vec<&'n String> {
    let listed = Subject::Own.like(numbers).patterns;
    let mut logged = HashSet::new();
    for call in &table.legs {
        let ids =
            call.parties().into_iter().chain(call.final_callee).chain(call.did).chain(call.own);
        logged.extend(
            ids.map(|id| table.texts.resolve(id))
                .chain(extension_device(table, call).map(|device| device.1)),
        );
    }
    logged.retain(|number| listed.matches(number));
    let mut unmatched = Vec::new();
    for entry in numbers.iter().filter(|entry| !logged.contains(entry.as_str())) {
        let patterns = Subject::Own.like(&[entry]).patterns;
        if !logged.iter().any(|number| patterns.matches(number)) {
            unmatched.push(entry);
        }
    }
    unmatched
}

/// Checks the finished reading, whatever its rules. Returns a note if calls count as voice although they share
/// an extension with faxes.
pub(crate) fn check_extensions(table: &CdrTable) -> Option<String> {
    let mut counts: CompactMap<&str, [usize; 2]> = CompactMap::new();
    for call in table.legs.iter().filter(|call| !call.is_internal()) {
        if let Some((extension, _)) =
            own_numbers(table, call).into_iter().find(|own| own.1 != NumberForm::Public)
        {
            counts.entry(extension).or_default()[usize::from(call.is_fax)] += 1;
        }
    }
    counts.retain(|_, kinds| !kinds.contains(&0));
    let named: Vec<_> = counts.keys().take(MAX_NAMED_NUMBERS).copied().collect();
    (!named.is_empty()).then(|| format!(
        "calls that count as voice although their extension also has faxes: {}, such as those of {}; if they are faxes, add it to `fax-numbers`",
        counts.values().map(|kinds| kinds[0]).sum::<usize>(), named.join(", ")
    ))
}

/// Checks the finished reading, whatever its rules. Returns a note if a direction has calls but no fax.
pub(crate) fn check_directions(table: &CdrTable) -> Option<String> {
    for (direction, name) in [(INCOMING, "incoming"), (OUTGOING, "outgoing")] {
        let calls: Vec<_> =
            table.legs.iter().filter(|call| call.direction == Some(direction)).collect();
        if !calls.is_empty() && calls.iter().all(|call| !call.is_fax) {
            return Some(format!(
                "no {name} call counts as a fax, since they show other numbers than `fax-numbers`: {}{}; if some are faxes, \
                 add their number, such as that of a hunt group. If it also has voice calls, tell them apart by a rule in the mapping",
                calls.len(),
                name_examples(table, &calls)
            ));
        }
    }
    None
}

/// Names the site's most frequent numbers in `calls`, as a clause.
pub(crate) fn name_examples(table: &CdrTable, calls: &[&Leg]) -> String {
    let mut counts: CompactMap<&str, usize> = CompactMap::new();
    for (number, _) in calls
        .iter()
        .filter(|call| call.direction.is_some())
        .flat_map(|call| own_numbers(table, call))
    {
        *counts.entry(number).or_default() += 1;
    }
    let mut counts: Vec<_> = counts.into_iter().collect();
    counts.stable_sort_by_key(|&(_, count)| Reverse(count));
    let named: Vec<_> =
        counts.iter().take(MAX_NAMED_NUMBERS).map(|(number, _)| shorten(number)).collect();
    if named.is_empty() {
        String::new()
    } else {
        format!(", such as those of {}", named.join(", "))
    }
}

/// Returns the site's numbers in `call`.
fn own_numbers<'t>(table: &'t CdrTable, call: &Leg) -> Vec<(&'t str, NumberForm)> {
    let extension = extension_device(table, call).map(|(_, extension)| extension);
    let mut numbers = Vec::new();
    for number in call.own_numbers().map(|id| table.texts.resolve(id)).chain(extension) {
        if values::is_subscriber_number(number) {
            numbers.push((number, NumberForm::Public));
        } else if values::is_extension_number(number) {
            numbers.push((number, NumberForm::Extension));
        } else if values::is_digits(number) {
            numbers.push((number, NumberForm::LongExtension));
        }
    }
    numbers
}

/// Replaces the detected `rules`. Returns a note if the `numbers` leave some calls open.
pub(crate) fn add_rules(
    table: &CdrTable,
    numbers: &[String],
    rules: &mut Vec<Rule>,
) -> Option<String> {
    rules.retain(|rule| matches!(rule.origin, Origin::User | Origin::Vendor));
    kinds::add_inferred(table, rules);
    // Without marks, detection takes all calls for faxes, which a list denies.
    let is_unmarked = rules
        .pop_if(|rule| {
            rule.conditions.is_empty() && rule.meaning == Fax && rule.origin.is_inferred()
        })
        .is_some();
    let index = rules.partition_point(|rule| rule.origin == Origin::User);
    rules.splice(index..index, listed_rules(table, numbers));
    if is_unmarked {
        add_default_rules(table, numbers, rules);
    }
    let is_open = |rule: &Rule| {
        rule.meaning == Voice
            && (rule.origin.is_inferred()
                || rule.conditions.is_empty() && rule.origin != Origin::User)
    };
    let calls = table.legs.iter().zip(table.match_all(rules));
    let open = calls.filter(|(call, index)| {
        !call.is_internal() && index.is_some_and(|index| is_open(&rules[index]))
    });
    let open: Vec<_> = open.map(|(call, _)| call).collect();
    (!open.is_empty()).then(|| describe_open(table, &open))
}

/// Completes the `rules` of a log that marks no faxes.
fn add_default_rules(table: &CdrTable, numbers: &[String], rules: &mut Vec<Rule>) {
    let numbered = table.tables_where(&|call| !own_numbers(table, call).is_empty());
    let unnumbered = table.tables_where(&|call| !numbered.contains(&table.layout_of(call).table));
    rules.extend(table.confine(Rule::new([], Fax, Origin::Inferred), &unnumbered));

    // The directions in which a call has only a listed number need no other form.
    let listed = Subject::Own.like(numbers).patterns;
    let mut served = Vec::new();
    let mut open = Vec::new();
    for (call, rule) in
        table.legs.iter().zip(table.match_all(rules)).filter(|(call, _)| !call.is_internal())
    {
        if rule.is_none() {
            open.push(call);
        } else if !served.contains(&call.direction)
            && own_numbers(table, call).iter().any(|own| listed.matches(own.0))
        {
            served.push(call.direction);
        }
    }
    let serves_both = served.contains(&Some(INCOMING)) && served.contains(&Some(OUTGOING));
    let is_doubtful = !serves_both && open.iter().any(|call| !served.contains(&call.direction));
    if is_doubtful {
        // The user's answer to this guess must not cover the other numbers of a later log.
        let numbers = table.texts.resolve_all(open.iter().map(|call| call.near()));
        rules.push(Rule::new([Subject::Own.is(numbers)], Voice, Origin::Guessed));
    }
    rules.push(Rule::new([], Voice, Origin::FaxNumbers));
}

/// Returns the rules for the calls of which the `numbers` speak.
fn listed_rules(table: &CdrTable, numbers: &[String]) -> Vec<Rule> {
    let listed = Subject::Own.like(numbers);
    let mut rows: CompactMap<_, u32> = CompactMap::new();
    for call in table.legs.iter().filter(|call| !call.is_internal()) {
        *rows.entry(own_numbers(table, call)).or_default() += 1;
    }
    let forms: CompactSet<_> = rows
        .keys()
        .flatten()
        .filter(|own| listed.patterns.matches(own.0))
        .map(|own| own.1)
        .collect();
    // For each number, the rows that pair it with an unlisted number of another form, and with a listed one.
    let mut pairings: CompactMap<_, [u32; 2]> = CompactMap::new();
    for (row, count) in &rows {
        let is_listed = row.iter().any(|own| listed.patterns.matches(own.0));
        for own in row.iter().filter(|own| !listed.patterns.matches(own.0)) {
            let is_paired = row.iter().any(|other| other.1 != own.1 && forms.contains(&other.1));
            if is_paired || own.1 == NumberForm::LongExtension && forms.contains(&own.1) {
                pairings.entry(*own).or_default()[usize::from(is_listed)] +=
                    if is_paired { *count } else { 0 };
            }
        }
    }
    let classes = [(NumberForm::Public, SUBSCRIBER), (NumberForm::Extension, EXTENSION)];
    let classes: Vec<_> =
        classes.iter().filter(|class| forms.contains(&class.0)).map(|class| class.1).collect();
    // A call may be passed on to another device, and a main number serves both kinds.
    let [mut always, mut mostly, mut others] = [const { Vec::new() }; 3];
    for ((number, form), [voice, faxes]) in pairings {
        if faxes > 0 && voice == 0 {
            always.push(number);
        } else if faxes > voice {
            mostly.push(number);
        } else if !forms.contains(&form) || form == NumberForm::LongExtension {
            others.push(number);
        }
    }
    // Several devices may show one number, so a row's own device comes before what other rows say of its number.
    let devices: CompactMap<_, _> =
        table.legs.iter().filter_map(|call| extension_device(table, call)).collect();
    let mut fax_devices = Vec::new();
    let mut phones = Vec::new();
    for (name, extension) in devices {
        if listed.patterns.matches(extension) {
            fax_devices.push(name);
        } else if forms.contains(&NumberForm::Extension) && !always.contains(&extension) {
            phones.push(name);
        }
    }
    let conditions = [
        (listed, Fax),
        (Subject::OwnDevice.is(fax_devices), Fax),
        (Subject::Own.is(always), Fax),
        (Subject::Own.like(&classes), Voice),
        (Subject::OwnDevice.is(phones), Voice),
        (Subject::Own.is(others), Voice),
        (Subject::Own.is(mostly), Fax),
    ];
    let conditions =
        conditions.into_iter().filter(|(condition, _)| !condition.patterns.texts.is_empty());
    conditions
        .map(|(condition, meaning)| Rule::new([condition], meaning, Origin::FaxNumbers))
        .collect()
}

fn describe_open(table: &CdrTable, calls: &[&Leg]) -> String {
    let examples = name_examples(table, calls);
    format!(
        "calls that do not show your number in the form that `fax-numbers` has count as voice, unless you have confirmed them as faxes: {}{examples}; if some are faxes, \
         list both the public numbers and the extensions",
        calls.len()
    )
}
