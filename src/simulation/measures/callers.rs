//! How many calls find no line or channel, over all time and in the busiest hours. A call is counted at its end, which is
//! the number called or the server that calls, and for its source of traffic. What servers and trunks have is added up
//! when the run is over.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use smallvec::SmallVec;

use super::busiest::{ALL_TIME, BusiestHours, Hours, Now, Spans};
use super::ends::Ends;
use crate::ids::ServerId;
use crate::record::events::UnansweredCall;
use crate::record::{CallCounts, Calls, More};
use crate::scenario::{Number, Scenario};
use crate::simulation::observer::{Dial, Finds};
use crate::units::Time;

/// Counts the calls of a run.
#[derive(Clone, Debug)]
pub(crate) struct Callers {
    plan: Arc<Plan>,
    ends: Vec<Tally>,
    traffic: Vec<Tally>,
    now: Now,
}

/// What calls belong to.
#[derive(Debug)]
struct Plan {
    ends: Ends,
    spans: Vec<Spans>,
    run: Part,
    servers: Vec<Part>,
    trunks: Vec<Part>,
    /// The busiest hours of each source of traffic.
    traffic: Vec<Hours>,
}

/// Something of which is told how many of its calls hear busy: all, and those that come in.
#[derive(Debug)]
struct Part {
    all: Group,
    incoming: Group,
}

/// Calls that belong together.
#[derive(Debug)]
struct Group {
    /// Where they end.
    ends: Vec<usize>,
    hours: Hours,
}

impl Plan {
    fn new(scenario: &Scenario) -> Self {
        let others = scenario.traffic.iter().map(|traffic| &traffic.other_numbers);
        let terminals = scenario.terminals.iter().map(|terminal| &terminal.number);
        let mut numbers: BTreeMap<&[ServerId], usize> = BTreeMap::new();
        for number in terminals.clone().chain(others.clone().flatten()) {
            let next = numbers.len();
            numbers.entry(&number.servers).or_insert(next);
        }
        let end = |number: &Number| numbers[&number.servers[..]];
        let ends = Ends {
            terminals: terminals.map(end).collect(),
            others: others.map(|others| others.iter().map(end).collect()).collect(),
            numbers: numbers.len(),
        };
        let mut hours = BusiestHours::new(scenario, &ends);
        let mut of_servers: Vec<_> =
            (0..scenario.servers.len()).map(|it| vec![ends.calling(it.into())]).collect();
        for (servers, end) in &numbers {
            servers.iter().for_each(|server| of_servers[server.index()].push(*end));
        }
        let mut of_trunks = vec![BTreeSet::new(); scenario.trunks.len()];
        for (server, ends) in of_servers.iter().enumerate() {
            for trunk in scenario.trunks_of(server.into()) {
                of_trunks[trunk.index()].extend(ends);
            }
        }
        let mut group = |ends: Vec<usize>| Group { hours: hours.of_ends(&ends), ends };
        let mut part = |all: Vec<usize>| {
            let incoming = all.iter().copied().filter(|end| *end < ends.numbers).collect();
            Part { all: group(all), incoming: group(incoming) }
        };
        Self {
            run: part((0..ends.numbers + scenario.servers.len()).collect()),
            servers: of_servers.into_iter().map(&mut part).collect(),
            trunks: of_trunks.into_iter().map(|ends| part(ends.into_iter().collect())).collect(),
            traffic: (0..scenario.traffic.len()).map(|it| hours.of_traffic(it)).collect(),
            spans: hours.spans(),
            ends,
        }
    }

    fn groups(&self) -> impl Iterator<Item = &Group> {
        let parts = [&self.run].into_iter().chain(&self.servers).chain(&self.trunks);
        parts.flat_map(|part| [&part.all, &part.incoming])
    }
}

impl Callers {
    /// No calls yet.
    pub(crate) fn new(scenario: &Scenario) -> Self {
        let plan = Plan::new(scenario);
        let mut ends = vec![Tally::default(); plan.ends.numbers + scenario.servers.len()];
        for Group { ends: of_group, hours } in plan.groups() {
            for end in of_group {
                ends[*end].has(*hours);
            }
        }
        let mut traffic = vec![Tally::default(); scenario.traffic.len()];
        traffic.iter_mut().zip(&plan.traffic).for_each(|(tally, hours)| tally.has(*hours));
        Self { plan: Arc::new(plan), ends, traffic, now: Now::default() }
    }

    /// The same before the first call.
    pub(crate) fn anew(&self) -> Self {
        let anew = |tallies: &[Tally]| tallies.iter().map(Tally::anew).collect();
        let plan = Arc::clone(&self.plan);
        Self { plan, ends: anew(&self.ends), traffic: anew(&self.traffic), now: self.now.clone() }
    }

    /// A call is dialled.
    pub(crate) fn dialled(&mut self, now: Time, dial: &Dial) {
        let Self { plan, ends, traffic, now: hours } = self;
        let hours = hours.of(&plan.spans, now);
        ends[plan.ends.of(dial)].add(dial.finds, hours);
        traffic[dial.flow as usize].add(dial.finds, hours);
    }

    /// A call from a facsimile has not got through. It counts for the hour in which it was dialled.
    pub(crate) fn unanswered(&mut self, call: &UnansweredCall) {
        let tally = &mut self.ends[self.plan.ends.of(&call.dial)];
        tally.all.unanswered += 1;
        for (hours, counts) in &mut tally.busiest {
            counts.unanswered += u64::from(self.plan.spans[*hours].contain(call.dialled));
        }
    }

    /// Of the whole run, of each server and of each source of traffic.
    pub(crate) fn results(&self) -> (More, Vec<More>, Vec<More>) {
        let more = |part: &Part| {
            let [calls, incoming_calls] = self.calls(part, Counts::busy);
            More { calls, incoming_calls, ..More::default() }
        };
        let traffic = self.traffic.iter().zip(&self.plan.traffic);
        let traffic = traffic.map(|(tally, hours)| {
            let calls = sum([tally], *hours, Counts::busy);
            More { calls, ..More::default() }
        });
        (more(&self.plan.run), self.plan.servers.iter().map(more).collect(), traffic.collect())
    }

    /// Of each trunk: all, and those that come in.
    pub(crate) fn of_trunks(&self) -> impl Iterator<Item = [Calls; 2]> {
        self.plan.trunks.iter().map(|part| self.calls(part, |counts| counts.no_channel))
    }

    fn calls(&self, part: &Part, busy: fn(&Counts) -> u64) -> [Calls; 2] {
        [&part.all, &part.incoming]
            .map(|Group { ends, hours }| sum(ends.iter().map(|end| &self.ends[*end]), *hours, busy))
    }
}

/// Calls that are counted.
#[derive(Clone, Debug, Default)]
struct Tally {
    all: Counts,
    /// Those in busiest hours of something that they belong to.
    busiest: SmallVec<[(Hours, Counts); 1]>,
}

#[derive(Clone, Copy, Debug, Default)]
struct Counts {
    made: u64,
    no_line: u64,
    no_channel: u64,
    engaged: u64,
    unanswered: u64,
}

impl Counts {
    fn add(&mut self, finds: Finds) {
        self.made += 1;
        match finds {
            Finds::NoLine => self.no_line += 1,
            Finds::NoChannel => self.no_channel += 1,
            Finds::Engaged => self.engaged += 1,
            Finds::Nobody | Finds::Line => {}
        }
    }

    fn busy(&self) -> u64 {
        self.no_line + self.no_channel
    }
}

impl Tally {
    /// Something that its calls belong to has these busiest hours.
    fn has(&mut self, hours: Hours) {
        if hours != ALL_TIME && self.busiest.iter().all(|(it, _)| *it != hours) {
            self.busiest.push((hours, Counts::default()));
        }
    }

    fn anew(&self) -> Self {
        let busiest = self.busiest.iter().map(|(hours, _)| (*hours, Counts::default()));
        Self { all: Counts::default(), busiest: busiest.collect() }
    }

    fn add(&mut self, finds: Finds, now: &[bool]) {
        self.all.add(finds);
        for (hours, counts) in &mut self.busiest {
            if now[*hours] {
                counts.add(finds);
            }
        }
    }

    fn in_hours(&self, hours: Hours) -> &Counts {
        let found = self.busiest.iter().find(|(it, _)| *it == hours);
        found.map_or(&self.all, |(_, counts)| counts)
    }
}

/// The calls of all these, and those in these hours.
fn sum<'a>(
    tallies: impl IntoIterator<Item = &'a Tally>,
    hours: Hours,
    busy: fn(&Counts) -> u64,
) -> Calls {
    let mut calls = Calls::default();
    let add = |sum: &mut CallCounts, counts: &Counts| {
        sum.made += counts.made;
        sum.busy += busy(counts);
        sum.engaged += counts.engaged;
        sum.unanswered += counts.unanswered;
    };
    for tally in tallies {
        add(&mut calls.all, &tally.all);
        add(&mut calls.busiest_hour, tally.in_hours(hours));
    }
    calls
}
