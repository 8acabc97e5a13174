//! Which hours are the busiest ones of what calls belong to, by the documents that its scenario says are to come there.
//! Never knows what becomes of a call.

use std::collections::BTreeMap;

use super::ends::Ends;
use crate::ids::TerminalId;
use crate::ordering::CollectByInsertion as _;
use crate::scenario::busy_hour::{apart, busiest, steps};
use crate::scenario::{Arrivals, Direction, Replay, Route, Scenario};
use crate::units::Time;

/// A choice of busiest hours: its place in the list.
pub(crate) type Hours = usize;

/// Where as much comes at any time.
pub(crate) const ALL_TIME: Hours = 0;

/// When the hours of a choice begin and end, in order.
#[derive(Clone, Debug, Default)]
pub(crate) struct Spans(Vec<(Time, Time)>);

impl Spans {
    pub(crate) fn contain(&self, instant: Time) -> bool {
        self.at(instant).0
    }

    /// Whether an instant lies in them, and until when that stays so.
    fn at(&self, now: Time) -> (bool, Time) {
        let next = self.0.partition_point(|(_, end)| *end <= now);
        match self.0.get(next) {
            Some((begin, end)) if *begin <= now => (true, *end),
            Some((begin, _)) => (false, *begin),
            None => (false, Time::MAX),
        }
    }
}

/// Which busiest hours there are now.
#[derive(Clone, Debug, Default)]
pub(crate) struct Now {
    /// Until when.
    until: Time,
    are: Vec<bool>,
}

impl Now {
    /// Of each choice, whether its hours are now, which is never earlier than before.
    pub(crate) fn of(&mut self, spans: &[Spans], now: Time) -> &[bool] {
        if now >= self.until {
            self.until = Time::MAX;
            self.are.clear();
            for spans in spans {
                let (is, until) = spans.at(now);
                self.are.push(is);
                self.until = self.until.min(until);
            }
        }
        &self.are
    }
}

/// A share of a course.
type Share = (usize, f64);

/// The choices of busiest hours of a scenario.
#[derive(Debug)]
pub(crate) struct BusiestHours {
    steps: Vec<Time>,
    /// Of whatever is not even over time, how many documents are to come until each step.
    courses: Vec<Vec<f64>>,
    /// By end and by source of traffic.
    ends: BTreeMap<usize, Vec<Share>>,
    traffic: Vec<Vec<Share>>,
    /// What has been chosen, by shares of courses.
    chosen: BTreeMap<Vec<(usize, u64)>, Hours>,
    spans: Vec<Spans>,
}

impl BusiestHours {
    pub(crate) fn new(scenario: &Scenario, ends: &Ends) -> Self {
        let is_uneven = scenario.traffic.iter().any(|it| it.active && !it.is_even());
        let mut hours = Self {
            steps: if is_uneven { steps(scenario) } else { Vec::new() },
            courses: Vec::new(),
            ends: BTreeMap::new(),
            traffic: vec![Vec::new(); scenario.traffic.len()],
            chosen: std::iter::once((Vec::new(), ALL_TIME)).collect_by_insertion(),
            spans: vec![Spans::default()],
        };
        for (number, traffic) in scenario.traffic.iter().enumerate() {
            if !traffic.active || traffic.is_even() {
                continue;
            }
            match &traffic.arrivals {
                Arrivals::Log(replay) => hours.add_log(number, replay, scenario, ends),
                Arrivals::At { mix, .. }
                | Arrivals::Poisson { mix, .. }
                | Arrivals::Renewal { mix, .. }
                | Arrivals::Sources { mix, .. } => {
                    let course = hours.steps.iter().map(|at| traffic.due_until(scenario, *at));
                    let course = course.collect();
                    let calling =
                        |it: &TerminalId| ends.calling(scenario.terminals[it.index()].servers[0]);
                    let of_traffic: Vec<_> = match &mix.route {
                        Route::ToFacsimile(from, _) | Route::ToAll(_, from, _) => {
                            from.iter().map(calling).collect()
                        }
                        Route::ToTerminal(_, to) => to.iter().map(|it| ends.called(*it)).collect(),
                        Route::BetweenTerminals(..) => continue,
                    };
                    hours.add(number, course, &of_traffic);
                }
            }
        }
        hours
    }

    /// So much comes to these ends in turn.
    fn add(&mut self, traffic: usize, course: Vec<f64>, ends: &[usize]) {
        let number = self.courses.len();
        self.courses.push(course);
        self.traffic[traffic].push((number, 1.0));
        let share = 1.0 / ends.len() as f64;
        for end in ends {
            self.ends.entry(*end).or_default().push((number, share));
        }
    }

    /// Each end has a course of its own.
    fn add_log(&mut self, traffic: usize, replay: &Replay, scenario: &Scenario, ends: &Ends) {
        let mut instants: BTreeMap<usize, Vec<Time>> = BTreeMap::new();
        for row in &replay.rows {
            let end = match row.direction {
                Direction::Outgoing => {
                    ends.calling(scenario.terminals[row.terminal.index()].servers[0])
                }
                Direction::Incoming => ends.called(row.terminal),
            };
            instants.entry(end).or_default().push(row.at);
        }
        for (end, instants) in instants {
            let until = |step: &Time| instants.partition_point(|at| at < step) as f64;
            let course = self.steps.iter().map(until).collect();
            self.add(traffic, course, &[end]);
        }
    }

    /// Of a source of traffic.
    pub(crate) fn of_traffic(&mut self, traffic: usize) -> Hours {
        let shares = self.traffic[traffic].clone();
        self.choose(shares)
    }

    /// Of everything with these ends.
    pub(crate) fn of_ends(&mut self, ends: &[usize]) -> Hours {
        if self.courses.is_empty() {
            return ALL_TIME;
        }
        let shares = ends.iter().filter_map(|end| self.ends.get(end)).flatten().copied();
        let shares = shares.collect();
        self.choose(shares)
    }

    fn choose(&mut self, shares: Vec<Share>) -> Hours {
        let mut sums: BTreeMap<usize, f64> = BTreeMap::new();
        for (course, share) in shares {
            *sums.entry(course).or_default() += share;
        }
        // However much of one course: its busiest hours are the same.
        if let (1, Some(share)) = (sums.len(), sums.values_mut().next()) {
            *share = 1.0;
        }
        let key: Vec<_> = sums.iter().map(|(course, share)| (*course, share.to_bits())).collect();
        if let Some(hours) = self.chosen.get(&key) {
            return *hours;
        }
        let mut come = vec![0.0; self.steps.len()];
        for (course, share) in &sums {
            come.iter_mut().zip(&self.courses[*course]).for_each(|(sum, it)| *sum += share * it);
        }
        let spans =
            apart(&busiest(&come)).into_iter().map(|(from, to)| (self.steps[from], self.steps[to]));
        self.spans.push(Spans(spans.collect()));
        self.chosen.insert(key, self.spans.len() - 1);
        self.spans.len() - 1
    }

    /// What has been chosen.
    pub(crate) fn spans(self) -> Vec<Spans> {
        self.spans
    }
}
