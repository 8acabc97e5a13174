//! Infers the site's numbers, for the calls of which the record says nothing else.
//!
//! Calls divide numbers into two sides, but do not say which is the site. That is taken to be the
//! side with fewer blocks of numbers. Unless the difference is clear, the rules are guesses.

use std::collections::{HashMap, HashSet};

use super::directions::PARTIES;
use crate::base::ordering::CompactMap;
use crate::scenario::call_logs::StringId;
use crate::scenario::call_logs::assembly::leg::Leg;
use crate::scenario::call_logs::assembly::routing::{CALLEE, CALLER};
use crate::scenario::call_logs::assembly::table::CdrTable;
use crate::scenario::call_logs::input::values::{is_extension_number, is_subscriber_number};
use crate::scenario::call_logs::mapping::pattern::EXTENSION;
use crate::scenario::call_logs::mapping::rule::{Condition, Meaning, Origin, Rule};
use crate::scenario::call_logs::reading::tolerated_count;

/// The numbers in a block for direct inward dialling differ only in this many last digits.
const BLOCK_DIGITS: usize = 3;
/// One side is clearly the site if the other is spread at least this many times as widely.
pub(super) const CLEAR_RATIO: f64 = 3.0;

/// The sides of the numbers in calls whose direction is known.
#[derive(Clone)]
pub(super) struct KnownNumbers {
    /// For each string, how much more often it is the site's number than the remote one.
    balances: Vec<i32>,
    unknown: StringId,
}

impl KnownNumbers {
    pub(super) fn new(table: &CdrTable) -> Self {
        Self { balances: vec![0; table.texts.strings.strings.len()], unknown: table.texts.empty }
    }

    pub(super) fn add(&mut self, own: StringId, remote: Option<StringId>) {
        self.balances[own.index()] += 1;
        if let Some(remote) = remote {
            self.balances[remote.index()] -= 1;
        }
        self.balances[self.unknown.index()] = 0;
    }

    pub(super) fn is_own(&self, number: StringId) -> bool {
        self.balances[number.index()] > 0
    }
}

/// Returns the distinct numbers at one `end` of `legs`.
pub(super) fn at_end<'t>(table: &'t CdrTable, legs: &[&Leg], end: usize) -> Vec<&'t str> {
    table.texts.resolve_all(legs.iter().map(|leg| leg.parties()[end]))
}

fn block(number: &str) -> &str {
    if is_subscriber_number(number) { &number[..number.len() - BLOCK_DIGITS] } else { number }
}

/// Measures how widely `numbers` are spread. A single number counts 1, and a full block just under
/// [`CLEAR_RATIO`]. Each of the `others` that lies in a block divides it. Extensions do not count.
pub(super) fn spread(numbers: &[&str], others: &[&str]) -> f64 {
    let mut blocks: CompactMap<&str, (f64, f64)> = CompactMap::new();
    for number in numbers.iter().filter(|number| !number.is_empty() && !is_extension_number(number))
    {
        blocks.entry(block(number)).or_insert((0.0, 1.0)).0 += 1.0;
    }
    for other in others {
        if let Some((_, parts)) = blocks.get_mut(block(other)) {
            *parts += 1.0;
        }
    }
    blocks.values().map(|(count, parts)| count.min(parts * (1.0 + libm::log2(*count) / 5.0))).sum()
}

/// The more widely `own` is spread itself, the larger the difference must be.
pub(super) fn is_clearly_site(own: &[&str], remote: &[&str]) -> bool {
    let own_spread = spread(own, remote);
    let remote_spread = spread(remote, own);
    remote_spread > 0.0 && remote_spread >= own_spread * own_spread.max(CLEAR_RATIO)
}

/// Returns rules that give `legs` a direction by their numbers.
pub(super) fn infer(table: &CdrTable, legs: &[&Leg], known: &KnownNumbers) -> Vec<Rule> {
    if legs.is_empty() {
        return Vec::new();
    }
    let graph = Graph::new(table, legs, known);
    let (sides, origin) = graph.divide();
    let certain = graph.numbers_where(&|number| graph.fixed[number] > 0);
    let inferred = graph.numbers_where(&|number| sides[number] > 0 && graph.fixed[number] == 0);
    let mut rules = Vec::new();
    if graph.calls.iter().any(|call| graph.fixed[call[0]] > 0 && graph.fixed[call[1]] > 0) {
        rules.push(Rule::new(graph.conditions(&certain), Meaning::INTERNAL, Origin::Inferred));
    }
    if graph
        .calls
        .iter()
        .any(|&[a, b]| sides[a] > 0 && sides[b] > 0 && graph.fixed[a].min(graph.fixed[b]) == 0)
    {
        rules.push(Rule::new(
            graph.conditions(&[&certain[..], &inferred].concat()),
            Meaning::INTERNAL,
            Origin::Guessed,
        ));
    }
    for (numbers, origin) in [(certain, Origin::Inferred), (inferred, origin)] {
        if !numbers.is_empty() {
            let [from, to] = graph.conditions(&numbers);
            rules.extend([
                Rule::new([from], Meaning::OUTGOING, origin),
                Rule::new([to], Meaning::INCOMING, origin),
            ]);
        }
    }
    // A log may list only the remote party. The blank party is then the site.
    for (end, meaning) in [(CALLER, Meaning::OUTGOING), (CALLEE, Meaning::INCOMING)] {
        if graph
            .calls
            .iter()
            .any(|call| graph.names[call[end]].is_empty() && sides[call[1 - end]] <= 0)
        {
            let is_site = sides[table.texts.empty.index()] > 0;
            rules.push(Rule::new(
                [PARTIES[end].is(vec![""])],
                meaning,
                if is_site { origin } else { Origin::Guessed },
            ));
        }
    }
    rules
}

/// For each string: positive for the site, negative for a remote party, or 0.
type Sides = Vec<i32>;

/// The graph of callers and callees. Numbers are the indices of their strings.
struct Graph<'t> {
    names: Vec<&'t str>,
    calls: Vec<[usize; 2]>,
    /// The distinct partners of each number.
    partners: Vec<Vec<usize>>,
    /// The sides that need no inference.
    fixed: Sides,
    /// Whether short numbers are the site's, which is assumed if the log has subscribers' numbers too.
    has_extensions: bool,
}

impl<'t> Graph<'t> {
    fn new(table: &'t CdrTable, legs: &[&Leg], known: &KnownNumbers) -> Self {
        let names: Vec<_> = table.texts.strings.iter().map(|(_, name)| name).collect();
        let has_extensions = table
            .legs
            .iter()
            .flat_map(Leg::parties)
            .any(|number| is_subscriber_number(names[number.index()]));
        let fixed = names
            .iter()
            .zip(&known.balances)
            .map(
                |(name, balance)| {
                    if has_extensions && is_extension_number(name) { 1 } else { balance.signum() }
                },
            )
            .collect();
        let calls: Vec<_> = legs.iter().map(|leg| leg.parties().map(StringId::index)).collect();
        Self { partners: partners(names.len(), &calls), names, calls, fixed, has_extensions }
    }

    fn numbers_where(&self, predicate: &dyn Fn(usize) -> bool) -> Vec<&'t str> {
        let numbers = (0..self.names.len())
            .filter(|number| !self.partners[*number].is_empty() && predicate(*number));
        numbers.map(|number| self.names[number]).filter(|name| !name.is_empty()).collect()
    }

    /// Returns the conditions that the caller, and that the callee, is one of `numbers`.
    fn conditions(&self, numbers: &[&str]) -> [Condition; 2] {
        let (short, long): (Vec<&str>, _) =
            numbers.iter().partition(|number| self.has_extensions && is_extension_number(number));
        PARTIES.map(|party| {
            if short.is_empty() {
                party.is(long.clone())
            } else {
                party.is(long.clone()).or(EXTENSION)
            }
        })
    }

    /// Divides the numbers one by one, and by whole blocks, and returns the better division.
    fn divide(&self) -> (Sides, Origin) {
        let single = self.divide_numbers();
        let whole = self.divide_blocks();
        let [by_number, by_block] = [&single, &whole].map(|sides| self.rate(sides));
        let tolerance = tolerated_count(self.calls.len());
        let is_rival = by_block.unexplained <= by_number.unexplained + tolerance;
        let is_simpler = by_block.spread < by_number.spread;
        let prefers_blocks = is_rival
            && (is_simpler && by_number.unexplained > tolerance
                || by_block.is_clear
                    && (is_simpler
                        || by_block.unexplained < by_number.unexplained
                            && by_block.spread < 2.0 * by_number.spread));
        let is_clear = if prefers_blocks {
            by_block.is_clear
        } else {
            let differences = self
                .calls
                .iter()
                .filter(|call| own_ends(&single, **call) != own_ends(&whole, **call))
                .count();
            by_number.is_clear
                && !(is_rival
                    && differences > tolerance
                    && by_block.spread < 2.0 * by_number.spread)
        };
        (
            if prefers_blocks { whole } else { single },
            if is_clear { Origin::Inferred } else { Origin::Guessed },
        )
    }

    fn divide_numbers(&self) -> Sides {
        let mut sides = vote(&self.calls, &self.partners, &self.fixed);
        let own_blocks: HashSet<_> = self
            .names
            .iter()
            .zip(&sides)
            .filter(|entry| *entry.1 > 0)
            .map(|entry| block(entry.0))
            .collect();
        for &[a, b] in &self.calls {
            let [has_a, has_b] = [a, b]
                .map(|number| sides[number] == 0 && own_blocks.contains(block(self.names[number])));
            if has_a != has_b && sides[a] <= 0 && sides[b] <= 0 {
                sides[if has_a { a } else { b }] = 1;
            }
        }
        sides
    }

    fn divide_blocks(&self) -> Sides {
        let mut first_numbers = HashMap::new();
        let blocks: Vec<usize> = self
            .names
            .iter()
            .enumerate()
            .map(|(number, name)| *first_numbers.entry(block(name)).or_insert(number))
            .collect();
        let mut fixed = vec![0; blocks.len()];
        for (block, side) in blocks.iter().zip(&self.fixed) {
            fixed[*block] += side;
        }
        let calls: Vec<_> = self.calls.iter().map(|&[a, b]| [blocks[a], blocks[b]]).collect();
        let sides = vote(&calls, &partners(blocks.len(), &calls), &fixed);
        blocks
            .iter()
            .zip(&self.fixed)
            .map(|(block, side)| if *side == 0 { sides[*block] } else { *side })
            .collect()
    }

    fn rate(&self, sides: &[i32]) -> Rating {
        let mut is_far = vec![false; sides.len()];
        let mut unexplained = 0;
        for &call in self.calls.iter().filter(|call| own_ends(&self.fixed, **call) == [false; 2]) {
            match own_ends(sides, call) {
                [true, false] => is_far[call[CALLEE]] = true,
                [false, true] => is_far[call[CALLER]] = true,
                _ => unexplained += 1,
            }
        }
        let own = self.numbers_where(&|number| sides[number] > 0 && self.fixed[number] == 0);
        let remote = self.numbers_where(&|number| is_far[number]);
        let spread = if remote.is_empty() { f64::INFINITY } else { spread(&own, &remote) };
        Rating { spread, unexplained, is_clear: is_clearly_site(&own, &remote) }
    }
}

/// How well a division into sides fits the calls.
struct Rating {
    /// The [`spread`] of the site's numbers.
    spread: f64,
    /// The number of calls that have the site at both ends or at neither.
    unexplained: usize,
    is_clear: bool,
}

fn own_ends(sides: &[i32], call: [usize; 2]) -> [bool; 2] {
    call.map(|number| sides[number] > 0)
}

fn partners(count: usize, calls: &[[usize; 2]]) -> Vec<Vec<usize>> {
    let mut partners = vec![Vec::new(); count];
    for &[a, b] in calls {
        partners[a].push(b);
        partners[b].push(a);
    }
    for list in &mut partners {
        list.sort_unstable();
        list.dedup();
    }
    partners
}

/// Each call counts for the party with more partners, and against the other.
fn vote(calls: &[[usize; 2]], partners: &[Vec<usize>], fixed: &[i32]) -> Sides {
    let mut votes = vec![0; fixed.len()];
    for &[a, b] in calls {
        let lead = (fixed[a].signum(), partners[a].len())
            .cmp(&(fixed[b].signum(), partners[b].len())) as i32;
        votes[a] += lead;
        votes[b] -= lead;
    }
    let mut sides: Sides = fixed
        .iter()
        .zip(votes)
        .map(|(side, votes)| if *side == 0 { votes } else { *side }.signum())
        .collect();
    // A frequent correspondent has many partners too, but they are the site's numbers.
    let mut order: Vec<_> = partners.iter().map(Vec::len).zip(0..).collect();
    order.sort_unstable();
    for &(_, number) in order.iter().rev().cycle().take(2 * order.len()) {
        let balance: i32 = partners[number].iter().map(|partner: &usize| sides[*partner]).sum();
        if balance != 0 && fixed[number] == 0 {
            sides[number] = -balance.signum();
        }
    }
    sides
}
