//! Keeps the [`Day`] of a run: an observer, beside those that measure it.

use std::collections::BTreeMap;

use super::course::STRETCHES;
use crate::ids::{JobId, ServerId};
use crate::record::causes::{Cause, Reckoning};
use crate::record::day::{Day, Fate, OnLine, SOON, ServerDay};
use crate::scenario::Scenario;
use crate::simulation::faxes::jobs::{Direction, Outcome};
use crate::simulation::observer::{Caller, Observer, Settlement, TraceEvent};
use crate::units::Time;

/// Calls that are kept one by one: more can't be told apart in a picture.
const CALLS: usize = 6_000;

/// Watches a run and keeps its day.
#[derive(Debug)]
pub(crate) struct Diary {
    day: Day,
    from: f64,
    stretch: f64,
    /// Busy lines by server.
    busy: Vec<u32>,
    /// Faxes that a peer has taken over, with the server that they were handed over by first.
    handed_over: BTreeMap<JobId, ServerId>,
    /// The last of them that came to its end: its call is told of after that.
    settled: Option<(JobId, ServerId)>,
    /// Calls between servers, by the server that calls and the job.
    between: BTreeMap<(ServerId, JobId), f64>,
}

impl Diary {
    /// Of a run that has not begun.
    pub(crate) fn new(scenario: &Scenario) -> Self {
        let from = scenario.warm_up.as_secs_f64();
        let none = vec![0; STRETCHES];
        let server = ServerDay {
            most_busy: none.clone(),
            for_peers: vec![0.0; STRETCHES],
            in_vain: none.clone(),
            gave_up: none,
        };
        let sites = scenario.sites().len();
        Self {
            from,
            stretch: (scenario.length.as_secs_f64() - from) / STRETCHES as f64,
            day: Day {
                faxes: vec![[0; 4]; STRETCHES],
                servers: vec![server; sites],
                calls: Some(Vec::new()),
                ..Day::default()
            },
            busy: vec![0; sites],
            handed_over: BTreeMap::new(),
            settled: None,
            between: BTreeMap::new(),
        }
    }

    /// The day, with each call between servers on a line that was idle.
    pub(crate) fn finish(mut self) -> Day {
        let calls = self.day.calls.take();
        self.day.calls = calls.map(|mut calls| {
            let (mut known, unknown): (Vec<_>, Vec<_>) =
                calls.drain(..).partition(|call| call.line != UNKNOWN);
            for mut call in unknown {
                let is_busy = |line: usize| {
                    let mut on_it =
                        known.iter().filter(|it| (it.server, it.line) == (call.server, line));
                    on_it.any(|it| it.times[0] < call.times[1] && call.times[0] < it.times[1])
                };
                call.line =
                    (0..=known.len()).find(|&line| !is_busy(line)).expect("a line without calls");
                known.push(call);
            }
            known
        });
        self.day
    }

    fn place(&self, at: f64) -> usize {
        let last = self.day.faxes.len() - 1;
        (((at - self.from) / self.stretch).max(0.0) as usize).min(last)
    }

    fn call(&mut self, call: OnLine) {
        let [from, until] = call.times.map(|at| at.max(self.from));
        if call.for_peer {
            let server = call.server;
            for place in self.place(from)..=self.place(until) {
                let begin = self.from + self.stretch * place as f64;
                let share = (until.min(begin + self.stretch) - from.max(begin)) / self.stretch;
                self.day.servers[server].for_peers[place] += share.max(0.0);
            }
        }
        if let Some(calls) = &mut self.day.calls {
            calls.push(OnLine { times: [from, until], ..call });
            if calls.len() > CALLS {
                self.day.calls = None;
            }
        }
    }

    fn begins(&mut self, now: f64, caller: Caller) {
        let place = self.place(now);
        for server in [Some(caller.server), caller.peer].into_iter().flatten() {
            let busy = &mut self.busy[server.index()];
            *busy += 1;
            let most = &mut self.day.servers[server.index()].most_busy[place];
            *most = (*most).max(*busy);
        }
        if caller.peer.is_some() {
            self.between.insert((caller.server, caller.job), now);
        }
    }

    fn ends(&mut self, now: f64, caller: Caller) {
        let begun = self.between.remove(&(caller.server, caller.job));
        for server in [Some(caller.server), caller.peer].into_iter().flatten() {
            let busy = &mut self.busy[server.index()];
            *busy = busy.saturating_sub(1);
            if let (Some(begun), Some(_)) = (begun, caller.peer) {
                let (server, times) = (server.index(), [begun, now]);
                self.call(OnLine { server, line: UNKNOWN, times, for_peer: true });
            }
        }
    }
}

/// The line of a call of which only the servers are told.
const UNKNOWN: usize = usize::MAX;

impl Observer for Diary {
    fn reckon(&mut self, now: Time, job: &Settlement, reckoning: &Reckoning) {
        self.settled = self.handed_over.remove(&job.job).map(|owner| (job.job, owner));
        let is_sent = job.direction == Direction::Outgoing;
        // What is received has arrived when a server has it.
        let arrived = match job.outcome {
            Some(Outcome::Delivered) if is_sent => Some(now),
            Some(Outcome::Delivered) => job.stored.or(Some(now)),
            None if !is_sent => job.stored,
            _ => None,
        };
        let fate = match (arrived, job.outcome) {
            (Some(at), _) if at.since(job.arrived).as_secs_f64() <= SOON => Fate::Soon,
            (Some(_), _) => Fate::Later,
            (None, Some(_)) => Fate::Failed,
            (None, None) => Fate::Open,
        };
        let place = self.place(job.arrived.as_secs_f64());
        self.day.faxes[place][fate as usize] += 1;
        if !is_sent && job.outcome == Some(Outcome::Refused) {
            let place = self.place(now.as_secs_f64());
            self.day.servers[job.home.index()].gave_up[place] += 1;
        }
        if job.direction == Direction::Internal || fate == Fate::Open {
            return;
        }
        let took = &mut self.day.took[usize::from(!is_sent)];
        match reckoning.until_arrival.filter(|_| arrived.is_some()) {
            Some(spent) => {
                let seconds = |number: usize| spent.on(Cause::ALL[number]).as_secs_f64();
                took.add(spent.all().as_secs_f64(), std::array::from_fn(seconds));
            }
            None => took.failed += 1,
        }
    }

    fn needs_heartbeats_in_order(&self) -> bool {
        false
    }

    fn see(&mut self, now: Time, happening: &TraceEvent) {
        let at = now.as_secs_f64();
        match *happening {
            TraceEvent::Dialled(ref dial)
                if dial.direction == Direction::Incoming && dial.finds.is_busy() =>
            {
                let place = self.place(at);
                self.day.servers[dial.server.index()].in_vain[place] += 1;
            }
            TraceEvent::Takeover(takeover) => {
                self.handed_over.entry(takeover.job).or_insert(takeover.asker);
            }
            TraceEvent::Moved { job, from, .. } => {
                self.handed_over.entry(job).or_insert(from);
            }
            TraceEvent::CallBegins(caller) => self.begins(at, caller),
            TraceEvent::CallEnds(caller) => self.ends(at, caller),
            TraceEvent::CallOver(ref over) => {
                let settled = self.settled.filter(|(job, _)| *job == over.job);
                let owner = self.handed_over.get(&over.job).copied().or(settled.map(|it| it.1));
                self.call(OnLine {
                    server: over.server.index(),
                    line: over.line as usize,
                    times: [over.dialled.as_secs_f64(), at],
                    for_peer: owner.is_some_and(|owner| owner != over.server),
                });
            }
            _ => {}
        }
    }
}
