//! Proposes rules for the directions that no word in the record gives.
//!
//! Inference applies to the legs that the rules so far leave open. It qualifies a vendor's rule only
//! where the rows of that rule contradict each other.

use super::own_numbers::{self, KnownNumbers};
use super::{lists, trunks};
use crate::base::ordering::CompactSet;
use crate::scenario::call_logs::StringId;
use crate::scenario::call_logs::assembly::leg::Leg;
use crate::scenario::call_logs::assembly::matcher::Matcher;
use crate::scenario::call_logs::assembly::routing::{CALLEE, CALLER};
use crate::scenario::call_logs::assembly::table::CdrTable;
use crate::scenario::call_logs::input::values::is_digits;
use crate::scenario::call_logs::mapping::pattern::EXTENSION;
use crate::scenario::call_logs::mapping::rule::{Meaning, Origin, Rule, Subject};
use crate::scenario::call_logs::reading::tolerated_count;

/// The subjects for the numbers at the two ends of a call.
pub(super) const PARTIES: [Subject; 2] = [Subject::Caller, Subject::Callee];

/// The order of the rules for the direction, by the strength of their evidence.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Rank {
    User,
    /// A word, an application or the kind of list gives the direction itself.
    Explicit,
    BothInside,
    /// The user's numbers outrank a context, which may have been given an unusual role.
    FaxNumber,
    CallerOutside,
    CalleeOutside,
    /// One end is inside the site, and nothing is said of the other.
    OneInside,
    Inferred,
}

impl Rank {
    pub(super) fn of(rule: &Rule) -> Self {
        use Subject::{Application, CalleeDevice, CalleeType, CallerDevice, CallerType, Context};
        let places_source =
            rule.tests(Context) || rule.tests(CallerType) || rule.tests(CallerDevice);
        let places_target = rule.tests(CalleeType) || rule.tests(CalleeDevice);
        match (rule.origin, rule.meaning) {
            (Origin::User, _) => Self::User,
            (Origin::FaxNumbers, _) => Self::FaxNumber,
            (origin, _) if !origin.is_stated() => Self::Inferred,
            _ if rule.tests(Application) || !places_source && !places_target => Self::Explicit,
            (_, Meaning::INTERNAL) => Self::BothInside,
            (_, Meaning::INCOMING) if places_source => Self::CallerOutside,
            (_, Meaning::OUTGOING) if places_target => Self::CalleeOutside,
            _ => Self::OneInside,
        }
    }
}

/// Inserts `new` before the first rule that is weaker than `rank`.
pub(super) fn insert(rules: &mut Vec<Rule>, rank: Rank, new: impl IntoIterator<Item = Rule>) {
    let index = rules.iter().position(|rule| Rank::of(rule) > rank).unwrap_or(rules.len());
    rules.splice(index..index, new);
}

/// Returns the end of a call that is the site, unless both are.
pub(super) fn near_end(meaning: Meaning) -> Option<usize> {
    match meaning {
        Meaning::OUTGOING => Some(CALLER),
        Meaning::INCOMING => Some(CALLEE),
        _ => None,
    }
}

/// The legs that each rule takes, and those that none does.
pub(super) struct Routes<'t> {
    pub(super) taken: Vec<(Rule, Vec<&'t Leg>)>,
    pub(super) open: Vec<&'t Leg>,
}

impl<'t> Routes<'t> {
    fn new(table: &'t CdrTable, rules: &[Rule]) -> Self {
        let mut routes = Self {
            taken: rules.iter().map(|rule| (rule.clone(), Vec::new())).collect(),
            open: Vec::new(),
        };
        for (leg, index) in table.legs.iter().zip(table.match_all(rules)) {
            match index {
                Some(index) => routes.taken[index].1.push(leg),
                None => routes.open.push(leg),
            }
        }
        routes
    }

    /// Matches the legs again if `rules` have been added.
    fn update(&mut self, table: &'t CdrTable, rules: &[Rule]) {
        if rules.len() != self.taken.len() {
            *self = Self::new(table, rules);
        }
    }

    fn known_numbers(&self, table: &CdrTable) -> KnownNumbers {
        let mut known = KnownNumbers::new(table);
        for (rule, legs) in &self.taken {
            let Some(near) = near_end(rule.meaning) else { continue };
            let is_far_outside = Rank::of(rule) != Rank::OneInside;
            for leg in legs.iter().filter(|leg| !leg.routing.is_passed_on) {
                known.add(leg.parties()[near], is_far_outside.then_some(leg.parties()[1 - near]));
            }
        }
        known
    }

    /// Returns the site's numbers in the legs of the rules that `is_wanted` selects.
    fn own_numbers(&self, is_wanted: &dyn Fn(&Rule) -> bool) -> CompactSet<StringId> {
        let mut numbers = CompactSet::new();
        for (rule, legs) in self.taken.iter().filter(|route| is_wanted(&route.0)) {
            if let Some(near) = near_end(rule.meaning) {
                numbers.extend(legs.iter().map(|leg| leg.parties()[near]));
            }
        }
        numbers
    }
}

/// Adds the rules that follow from the user's fax `numbers`.
pub(crate) fn add_fax_numbers(numbers: &[String], rules: &mut Vec<Rule>) {
    if numbers.is_empty() {
        return;
    }
    rules.retain(|rule| rule.origin != Origin::FaxNumbers);
    let [from, to] = PARTIES.map(|party| party.like(numbers));
    let mut new = Vec::new();
    for rule in rules.iter().filter(|rule| Rank::of(rule) == Rank::OneInside) {
        let near = near_end(rule.meaning).unwrap_or(CALLER);
        let mut ends = vec![PARTIES[1 - near].like(numbers)];
        // A gateway may call in the context of the extensions.
        ends.extend(rule.tests(Subject::Context).then(|| PARTIES[near].like(&[EXTENSION])));
        new.push(Rule::new(ends, Meaning::INTERNAL, Origin::FaxNumbers).within(&rule.conditions));
    }
    new.push(Rule::new(
        [from.clone(), to.clone().negated()],
        Meaning::OUTGOING,
        Origin::FaxNumbers,
    ));
    new.push(Rule::new(
        [to.clone(), from.clone().negated()],
        Meaning::INCOMING,
        Origin::FaxNumbers,
    ));
    insert(rules, Rank::FaxNumber, new);
    insert(
        rules,
        Rank::CalleeOutside,
        [Rule::new([from, to], Meaning::INTERNAL, Origin::FaxNumbers)],
    );
}

/// Completes `rules`. The `fax_numbers` come before inference, but do not replace it, since the calls of one
/// direction may have them in another form.
pub(crate) fn add_inferred(table: &CdrTable, fax_numbers: &[String], rules: &mut Vec<Rule>) {
    let mut routes = Routes::new(table, rules);
    add_originated_calls(table, &routes, rules);
    routes.update(table, rules);
    divide_two_way_routes(table, &routes, rules);
    routes.update(table, rules);
    trunks::add_stated(table, &routes, rules);
    routes.update(table, rules);
    add_originated_calls(table, &routes, rules);
    add_fax_numbers(fax_numbers, rules);
    routes.update(table, rules);
    let (mut open, listed): (Vec<&Leg>, _) =
        routes.open.iter().partition(|leg| table.layout_of(leg).has_both_parties());
    rules.extend(lists::infer(table, &listed));
    // The leg that was passed on gives the direction, if the log has it.
    let first_legs: CompactSet<_> = if open.iter().any(|leg| leg.routing.is_passed_on) {
        table
            .legs
            .iter()
            .filter(|leg| !leg.routing.is_passed_on)
            .flat_map(|leg| leg.routing.ids)
            .collect()
    } else {
        CompactSet::new()
    };
    open.retain(|leg| !leg.routing.continues(&first_legs));
    rules.extend(infer(table, open, &routes.known_numbers(table)));
    routes.update(table, rules);
    question_contexts(table, &routes, rules);
    if fax_numbers.is_empty() {
        routes.update(table, rules);
        check_far_ends(table, &routes, rules);
    }
}

/// Returns rules for `legs`: by their devices, and then by their numbers.
fn infer(table: &CdrTable, mut legs: Vec<&Leg>, known: &KnownNumbers) -> Vec<Rule> {
    let mut rules = trunks::infer(table, &legs);
    let mut matcher = Matcher::new(&rules, &table.texts);
    let mut known = known.clone();
    legs.retain(|leg| {
        let Some(index) = matcher.find(leg) else { return true };
        let near = near_end(rules[index].meaning).unwrap_or(CALLER);
        known.add(leg.parties()[near], Some(leg.parties()[1 - near]));
        false
    });
    rules.extend(own_numbers::infer(table, &legs, &known));
    rules
}

/// A call that Asterisk originates is in the trunk's context until it is answered. One that fails
/// therefore looks incoming, except that its caller is a number that sends faxes.
fn add_originated_calls(table: &CdrTable, routes: &Routes<'_>, rules: &mut Vec<Rule>) {
    let senders = routes
        .own_numbers(&|rule| rule.tests(Subject::Application) && rule.meaning == Meaning::OUTGOING);
    let mut callers = Vec::new();
    for (_, legs) in routes.taken.iter().filter(|route| Rank::of(&route.0) == Rank::CallerOutside) {
        for leg in legs.iter().filter(|leg| senders.contains(&leg.caller)) {
            if table.texts.first(leg.labels, Subject::CalleeDevice).is_none()
                && is_digits(table.texts.resolve(leg.caller))
            {
                callers.push(leg.caller);
            }
        }
    }
    if !callers.is_empty() {
        let conditions = [
            Subject::Caller.is(table.texts.resolve_all(callers)),
            Subject::CalleeDevice.is(vec![""]),
        ];
        insert(
            rules,
            Rank::FaxNumber,
            [Rule::new(conditions, Meaning::OUTGOING, Origin::Inferred)],
        );
    }
}

/// A fax server may be connected as a trunk, and a gateway as an extension. One context then has
/// both directions, which shows in numbers that are at both ends of its calls.
fn divide_two_way_routes(table: &CdrTable, routes: &Routes<'_>, rules: &mut Vec<Rule>) {
    for (index, (rule, legs)) in routes.taken.iter().enumerate().rev() {
        let rank = Rank::of(rule);
        let Some(near) = near_end(rule.meaning)
            .filter(|_| matches!(rank, Rank::CallerOutside | Rank::OneInside))
        else {
            continue;
        };
        let mut own: CompactSet<_> = legs.iter().map(|leg| leg.parties()[near]).collect();
        own.retain(|number| is_digits(table.texts.resolve(*number)));
        let contradictions =
            legs.iter().filter(|leg| own.contains(&leg.parties()[1 - near])).count();
        // If the site's calls in the other direction have their own route, it has merely called itself.
        if contradictions == 0 || contradictions < calls_in_reverse(routes, rule.meaning, &own) {
            continue;
        }
        let inferred = infer(table, legs.clone(), &KnownNumbers::new(table));
        let mut matcher = Matcher::new(&inferred, &table.texts);
        let mut reversed = 0;
        let mut internal = 0;
        let mut is_guessed = false;
        for found in legs.iter().filter_map(|leg| matcher.find(leg)).map(|index| &inferred[index]) {
            internal += usize::from(found.meaning == Meaning::INTERNAL);
            if found.meaning == rule.meaning.opposite() {
                reversed += 1;
                is_guessed |= found.origin == Origin::Guessed;
            }
        }
        if reversed > internal && (!is_guessed || contradictions > tolerated_count(legs.len())) {
            let origin =
                |new: &Rule| if new.origin.is_stated() { Origin::Inferred } else { new.origin };
            rules.splice(
                index..index,
                inferred
                    .into_iter()
                    .map(|new| Rule { origin: origin(&new), ..new.within(&rule.conditions) }),
            );
        }
    }
}

/// Counts the legs of the site's `numbers` whose rules give the opposite of `direction`.
fn calls_in_reverse(
    routes: &Routes<'_>,
    direction: Meaning,
    numbers: &CompactSet<StringId>,
) -> usize {
    let near = near_end(direction.opposite()).unwrap_or(CALLER);
    let routes = routes.taken.iter().filter(|route| route.0.meaning == direction.opposite());
    routes.flat_map(|route| &route.1).filter(|leg| numbers.contains(&leg.parties()[near])).count()
}

/// A context that all calls have may say nothing about them. Its
/// rule then becomes a guess where the numbers clearly disagree with it.
fn question_contexts(table: &CdrTable, routes: &Routes<'_>, rules: &mut Vec<Rule>) {
    let [context] = table.texts.values(Subject::Context)[..] else { return };
    for (index, (rule, legs)) in routes.taken.iter().enumerate().rev() {
        if !rule.tests(Subject::Context) || !rule.origin.is_stated() {
            continue;
        }
        let near = near_end(rule.meaning).unwrap_or(CALLER);
        let [own, remote] = [near, 1 - near].map(|end| own_numbers::at_end(table, legs, end));
        if !own_numbers::is_clearly_site(&remote, &own)
            || own_numbers::spread(&own, &remote) < own_numbers::CLEAR_RATIO
        {
            continue;
        }
        // FreeSWITCH's sample dialplan transfers incoming calls to `default`.
        if rule.meaning == Meaning::INTERNAL || context == "default" {
            let outsiders = Subject::Caller.like(&[EXTENSION]).negated();
            rules.insert(
                index,
                Rule::new([outsiders], Meaning::INCOMING, Origin::Guessed).within(&rule.conditions),
            );
        } else {
            rules[index].origin = Origin::Guessed;
        }
    }
}

/// Examines the other end of the calls of which the record places only one end inside the site.
fn check_far_ends(table: &CdrTable, routes: &Routes<'_>, rules: &mut Vec<Rule>) {
    let known = routes.known_numbers(table);
    for (index, (rule, legs)) in routes.taken.iter().enumerate().rev() {
        let Some(near) = near_end(rule.meaning).filter(|_| Rank::of(rule) == Rank::OneInside)
        else {
            continue;
        };
        let far_numbers = legs.iter().map(|leg| leg.parties()[1 - near]);
        let own = table.texts.resolve_all(far_numbers.filter(|number| known.is_own(*number)));
        if !own.is_empty() {
            rules.insert(
                index,
                Rule::new([PARTIES[1 - near].is(own)], Meaning::INTERNAL, Origin::Guessed)
                    .within(&rule.conditions),
            );
        }
    }
}
