//! Proposes the rules that tell faxes from voice calls.
//!
//! A call is a fax if its own rows mark it as one. The others are judged by the marked calls of
//! their device or number. In a log without marks, all calls are faxes.

use std::ops::RangeInclusive;

use crate::base::ordering::{CompactMap, CompactSet};
use crate::base::units::Span;
use crate::scenario::call_logs::assembly::leg::Leg;
use crate::scenario::call_logs::assembly::matcher::Matcher;
use crate::scenario::call_logs::assembly::routing::{CALLEE, CALLER, DEVICES};
use crate::scenario::call_logs::assembly::table::CdrTable;
use crate::scenario::call_logs::input::{values, words};
use crate::scenario::call_logs::mapping::field::CallField;
use crate::scenario::call_logs::mapping::pattern::FAX_WORD;
use crate::scenario::call_logs::mapping::rule::Meaning::{Fax, Voice};
use crate::scenario::call_logs::mapping::rule::{Condition, Meaning, Origin, Rule, Subject};
use crate::scenario::call_logs::reading::tolerated_count;
use crate::scenario::call_logs::{CallOutcome, StringId};

/// How many calls it takes before the names of remote parties alone mark a number as a fax number.
const MIN_CALLS_FOR_REMOTE_NAMES: usize = 5;
/// Few completed faxes are shorter or longer, but many conversations are.
const FAX_DURATIONS: RangeInclusive<Span> = Span::from_secs(20)..=Span::from_secs(900);
/// A log without marks may have voice calls if more than one in this many is unlike a fax.
const CALLS_PER_ODD_CALL: usize = 1_000;
/// If fewer numbers are named as faxes in most of their calls, they seem to be machines among telephones.
const MIN_NUMBERS_OF_FAX_SITE: usize = 3;

pub(crate) fn add_inferred(table: &CdrTable, rules: &mut Vec<Rule>) {
    if rules.iter().any(|rule| rule.conditions.is_empty()) {
        return;
    }
    let types = type_rules(table);
    let has_types = types.iter().any(|rule| rule.meaning == Fax);
    rules.extend(types);
    rules.extend(table.confine(Rule::new([], Fax, Origin::Record), &tables_of_faxes(table)));
    if rules.iter().any(|rule| rule.conditions.is_empty()) {
        return;
    }
    rules.extend(mark(table, fax_device()));
    let first_name = rules.len();
    for subject in [Subject::OwnName, Subject::Context]
        .into_iter()
        .chain((!has_types).then_some(Subject::Name))
    {
        rules.extend(mark(table, subject.like(&[FAX_WORD])));
    }
    let marks = Marks::new(table, rules, first_name);
    let inferred = marks.infer();
    let has_fax_number =
        marks.numbers.values().any(|tally| tally.is_mostly_marked() || tally.has_remote_names());
    if marks.typed > 0 || has_fax_number || marks.named > tolerated_count(table.legs.len()) {
        rules.extend(inferred);
    } else {
        // A rare mention of fax does not make the other calls voice.
        rules.truncate(first_name);
        rules.extend(all_faxes(table, &marks.open));
    }
}

fn fax_device() -> Condition {
    Subject::OwnDevice.like(&[FAX_WORD, "*modem*"])
}

/// Returns the rule that `condition` marks a fax, if any call has that mark.
fn mark(table: &CdrTable, condition: Condition) -> Option<Rule> {
    let rules = [Rule::new([condition], Fax, Origin::Record)];
    let mut matcher = Matcher::new(&rules, &table.texts);
    table.legs.iter().find_map(|call| matcher.find(call)).map(|index| rules[index].clone())
}

fn says_voice(text: &str) -> bool {
    !words::mentions_fax(text)
        && words::split(text).iter().any(|word| words::is_in("voice fax", word))
}

/// Returns the rules for call types and applications.
fn type_rules(table: &CdrTable) -> Vec<Rule> {
    let mut columns = table.layouts.iter().flat_map(|layout| &layout.columns);
    let has_flag = columns.any(|column| column.field == CallField::Kind && column.is_boolean);
    let flag = |text: &str| values::parse_bool(text).filter(|_| has_flag);
    let mut affirmations = table.texts.values(Subject::Kind);
    affirmations.retain(|text| flag(text) == Some(true));
    let fax_type = mark(table, Subject::Kind.is(affirmations).or(FAX_WORD));
    let mut rules = Vec::from_iter(mark(table, Subject::Application.like(&[FAX_WORD])));
    rules.extend(fax_type.clone());
    for subject in [Subject::Kind, Subject::Direction] {
        let mut denials = table.texts.values(subject);
        denials.retain(|text| {
            says_voice(text) || subject == Subject::Kind && flag(text) == Some(false)
        });
        let rule = (!denials.is_empty())
            .then(|| [Rule::new([subject.is(denials)], Voice, Origin::Record)]);
        // A system that cannot recognise faxes calls everything voice.
        rules.extend(
            rule.filter(|rule| table.match_all(rule).contains(&None)).into_iter().flatten(),
        );
    }
    if fax_type.is_some() {
        rules.push(Rule::new([Subject::Kind.is(vec![""]).negated()], Voice, Origin::Record));
    }
    rules
}

/// Returns the tables in which nearly all completed calls have pages.
fn tables_of_faxes(table: &CdrTable) -> Vec<usize> {
    let mut counts: CompactMap<usize, [usize; 2]> = CompactMap::new();
    for call in table.legs.iter().filter(|call| call.outcome() == CallOutcome::Completed) {
        counts.entry(table.layout_of(call).table).or_default()[usize::from(call.has_pages())] += 1;
    }
    counts.retain(|_, [without, with]| *without <= tolerated_count(*with));
    counts.into_keys().collect()
}

pub(super) fn own_device(table: &CdrTable, call: &Leg) -> Option<StringId> {
    table.texts.first(call.labels, DEVICES[call.near_end()])
}

/// Returns the rules for `calls` in a log without marks.
fn all_faxes(table: &CdrTable, calls: &[&Leg]) -> Vec<Rule> {
    let mut odd_calls = 0;
    for call in
        calls.iter().filter(|call| call.outcome() == CallOutcome::Completed && !call.has_pages())
    {
        // Cisco names its desk phones so.
        let is_phone = own_device(table, call)
            .is_some_and(|name| table.texts.resolve(name).starts_with("SEP"));
        if is_phone || call.duration.is_some_and(|duration| !FAX_DURATIONS.contains(&duration)) {
            odd_calls += 1;
        }
    }
    let has_several_numbers = calls.iter().any(|call| call.near() != calls[0].near());
    if has_several_numbers && odd_calls * CALLS_PER_ODD_CALL > calls.len() {
        // The odd calls reveal only some of the telephones, so a rule for their numbers would mislead.
        return vec![Rule::new([], Fax, Origin::Guessed)];
    }
    let types = table
        .texts
        .resolve_all(calls.iter().filter_map(|call| table.texts.first(call.labels, Subject::Kind)));
    vec![Rule::new(
        [],
        Fax,
        if types.into_iter().any(says_voice) { Origin::Guessed } else { Origin::Inferred },
    )]
}

/// The calls of a number or a device, by the end at which it is.
#[derive(Default)]
struct Tally {
    marked: [usize; 2],
    /// Only answered calls count, because the others may not have got far enough to be marked.
    unmarked: [usize; 2],
    /// The number of calls that only a name marks.
    named: usize,
    /// The number of calls in which the name of either party mentions fax.
    mentions: usize,
    total: usize,
}

impl Tally {
    fn is_mostly_marked(&self) -> bool {
        [CALLER, CALLEE].iter().any(|end| self.marked[*end] > self.unmarked[*end])
    }

    /// Returns whether there are marks, and a direction that has some has nothing else.
    fn is_dedicated(&self) -> bool {
        self.marked != [0; 2]
            && [CALLER, CALLEE].iter().all(|end| self.marked[*end].min(self.unmarked[*end]) == 0)
    }

    fn has_remote_names(&self) -> bool {
        self.mentions * 2 > self.total && self.total >= MIN_CALLS_FOR_REMOTE_NAMES
    }
}

/// Counts of the calls marked as faxes, for each of the site's numbers and devices.
struct Marks<'t> {
    table: &'t CdrTable,
    /// The external calls that no rule takes.
    open: Vec<&'t Leg>,
    numbers: CompactMap<StringId, Tally>,
    devices: CompactMap<StringId, Tally>,
    all: Tally,
    remote_fax_numbers: CompactSet<StringId>,
    /// The number of calls that are marked by more than a name, and of the other marked ones.
    typed: usize,
    named: usize,
}

impl<'t> Marks<'t> {
    /// The `rules` from the index `first_name` on are those for names.
    fn new(table: &'t CdrTable, rules: &[Rule], first_name: usize) -> Self {
        let mut marks = Self {
            table,
            open: Vec::new(),
            numbers: CompactMap::new(),
            devices: CompactMap::new(),
            all: Tally::default(),
            remote_fax_numbers: CompactSet::new(),
            typed: 0,
            named: 0,
        };
        let names = [Subject::CallerName, Subject::CalleeName]
            .map(|name| Rule::new([name.like(&[FAX_WORD])], Fax, Origin::Record));
        for ((call, index), mention) in
            table.legs.iter().zip(table.match_all(rules)).zip(table.match_all(&names))
        {
            // A rule for a whole table says nothing about the calls of another.
            if call.is_internal() || index.is_some_and(|index| rules[index].tests(Subject::Table)) {
                continue;
            }
            let is_marked = index.is_some_and(|index| rules[index].meaning == Fax);
            // A vendor's mark in a name, such as a codec, need not be on every fax.
            let is_named = index.is_some_and(|index| {
                index >= first_name
                    || rules[index].origin == Origin::Vendor && rules[index].tests(Subject::Name)
            });
            marks.open.extend(index.is_none().then_some(call));
            marks.remote_fax_numbers.extend(is_marked.then_some(call.far()));
            marks.typed += usize::from(is_marked && !is_named);
            marks.named += usize::from(is_named);
            let device =
                own_device(table, call).map(|device| marks.devices.entry(device).or_default());
            for tally in [&mut marks.all, marks.numbers.entry(call.near()).or_default()]
                .into_iter()
                .chain(device)
            {
                tally.marked[call.near_end()] += usize::from(is_marked);
                tally.unmarked[call.near_end()] += usize::from(!is_marked && call.is_answered);
                tally.named += usize::from(is_named);
                tally.mentions += usize::from(is_named || mention.is_some());
                tally.total += 1;
            }
        }
        marks
    }

    /// Returns the rules for the open calls.
    fn infer(&self) -> Vec<Rule> {
        let texts = &self.table.texts;
        let mut devices = Vec::new();
        let mut numbers = CompactSet::new();
        let mut retried = Vec::new();
        for call in &self.open {
            match own_device(self.table, call).filter(|device| self.devices[device].is_dedicated())
            {
                Some(device) => devices.push(device),
                None => {
                    numbers.insert(call.near());
                }
            }
            if self.is_failed_fax(call) {
                retried.push(*call);
            }
        }
        let mut rules = vec![
            Rule::new([Subject::OwnDevice.is(texts.resolve_all(devices))], Fax, Origin::Inferred),
            Rule::new(
                [
                    Subject::Remote.is(texts.resolve_all(retried.iter().map(|call| call.far()))),
                    Subject::Answered.is(vec!["no"]),
                    Subject::Own.is(texts.resolve_all(retried.iter().map(|call| call.near()))),
                ],
                Fax,
                Origin::Inferred,
            ),
        ];
        let named_numbers =
            self.numbers.values().filter(|tally| tally.named * 2 > tally.total).count();
        let has_few_machines = (1..MIN_NUMBERS_OF_FAX_SITE).contains(&named_numbers);
        let guess = if self.all.is_dedicated() && self.typed == 0 && !has_few_machines {
            Fax
        } else {
            Voice
        };
        let verdicts: CompactMap<_, _> =
            numbers.into_iter().map(|number| (number, self.judge(number, guess))).collect();
        for verdict in [(Fax, Origin::Inferred), (Fax, Origin::Guessed), (Voice, Origin::Guessed)] {
            let numbers = verdicts.iter().filter(|entry| *entry.1 == verdict).map(|entry| *entry.0);
            rules.push(Rule::new(
                [Subject::Own.is(texts.resolve_all(numbers))],
                verdict.0,
                verdict.1,
            ));
        }
        rules.retain(|rule| !rule.conditions[0].patterns.texts.is_empty());
        rules.push(Rule::new([], Voice, Origin::Inferred));
        rules
    }

    /// An unanswered call to a remote fax machine may never have reached the fax application.
    fn is_failed_fax(&self, call: &Leg) -> bool {
        let texts = &self.table.texts;
        let tally = &self.numbers[&call.near()];
        let application =
            texts.first(call.labels, Subject::Application).map(|name| texts.resolve(name));
        let layout = self.table.layout_of(call);
        let lacks_type = (layout.has(CallField::Application) || layout.has(CallField::Kind))
            && !matches!(application, Some("Dial" | "bridge"));
        let is_own_fax = tally.marked != [0; 2] || tally.unmarked == [0; 2] && lacks_type;
        !call.is_answered
            && self.typed > 0
            && is_own_fax
            && call.far() != texts.empty
            && self.remote_fax_numbers.contains(&call.far())
    }

    /// Returns the reading of the unmarked calls of `number`, or `guess` if nothing is known of it.
    fn judge(&self, number: StringId, guess: Meaning) -> (Meaning, Origin) {
        let tally = &self.numbers[&number];
        let is_number = values::is_digits(self.table.texts.resolve(number));
        if self.typed == 0 && tally.has_remote_names() && tally.named == 0 {
            return (Fax, Origin::Inferred);
        }
        if tally.marked == [0; 2] {
            // The lack of a mark says nothing in a direction in which the log has none at all.
            let could_be_marked = [CALLER, CALLEE]
                .iter()
                .any(|end| self.all.marked[*end] > 0 && tally.unmarked[*end] > 0);
            let is_certain = could_be_marked || !self.all.marked.contains(&0);
            return if is_certain { (Voice, Origin::Inferred) } else { (guess, Origin::Guessed) };
        }
        if tally.unmarked == [0; 2] && is_number || tally.named > 0 && tally.is_dedicated() {
            (Fax, Origin::Inferred)
        } else if tally.named > 0 && tally.is_mostly_marked() {
            (Fax, Origin::Guessed)
        } else {
            (Voice, Origin::Guessed)
        }
    }
}
