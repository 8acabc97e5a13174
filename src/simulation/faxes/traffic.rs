//! Where jobs come from: traffic flows bring documents, and facsimiles dial again.

use super::jobs::{Direction, NewJob};
use crate::engine::{Distribution, Stream, by_weight};
use crate::ids::{FacsimileId, JobId, ServerId, TerminalId};
use crate::protocol::{JobOptions, Output};
use crate::scenario::{self, Arrivals, Endpoint, LogRow, Mix, Route, Service, Stage, Traffic};
use crate::simulation::observer::Observer;
use crate::simulation::{Event, Simulation};
use crate::units::{Span, Time};

/// A flow of traffic under way.
pub(crate) struct Flow {
    pub(crate) stream: Stream,
    /// How many times documents have come.
    come: usize,
    /// How many documents have come in all.
    documents: u64,
}

impl Flow {
    pub(crate) const fn new(stream: Stream) -> Self {
        Self { stream, come: 0, documents: 0 }
    }
}

/// The ends of a new document.
enum Ends<'a> {
    Outgoing(TerminalId, FacsimileId),
    Incoming(FacsimileId, TerminalId),
    Internal(TerminalId, TerminalId),
    ToAll(Service, TerminalId, &'a [Endpoint]),
}

/// How long a document to a facsimile is of use when nothing is said: as with HylaFAX.
const EXPIRES_AFTER: Span = Span::from_secs(3 * 3_600);

/// The next arrival after `from` of a Poisson process whose rate changes in stages, `load` times as
/// high as they say: a unit of exponential hazard is used up stage by stage.
pub(crate) fn next_poisson(
    from: Time,
    load: f64,
    stages: &[Stage],
    period: Option<Span>,
    stream: &mut Stream,
) -> Option<Time> {
    let mut hazard = -libm::log(stream.unit_open());
    if stages.iter().all(|stage| stage.rate.per_second() * load == 0.0) {
        return None;
    }
    let mut at = from;
    loop {
        let into_period = period.map_or(at.as_nanos(), |period| at.as_nanos() % period.as_nanos());
        let stage = stages.partition_point(|stage| stage.at.as_nanos() <= into_period) - 1;
        let rate = stages[stage].rate.per_second() * load;
        let end = match (stages.get(stage + 1), period) {
            (Some(next), _) => Some(next.at.as_nanos()),
            (None, Some(period)) => Some(period.as_nanos()),
            (None, None) => None,
        };
        let left = end.map(|end| Span::from_nanos(end - into_period));
        let here = left.map_or(f64::INFINITY, |left| rate * left.as_secs_f64());
        match left {
            Some(left) if here < hazard => {
                hazard -= here;
                at = at + left;
            }
            _ if rate == 0.0 => return None,
            _ => return Some(at + Span::from_secs_f64(hazard / rate)),
        }
    }
}

fn draw_one<T: Copy>(of: &[T], stream: &mut Stream) -> T {
    if of.len() == 1 { of[0] } else { of[stream.below(of.len() as u32) as usize] }
}

/// How long a document of this source is of use, if not for ever.
pub(crate) fn expires_after(spec: &Traffic, direction: Direction) -> Option<Span> {
    match direction {
        Direction::Outgoing => Some(spec.expires_after.unwrap_or(EXPIRES_AFTER)),
        Direction::Internal => spec.expires_after,
        Direction::Incoming => None,
    }
}

fn draw_weighted(of: &[(usize, f64)], stream: &mut Stream) -> usize {
    if of.len() == 1 { of[0].0 } else { by_weight(of, stream) }
}

fn draw<'a>(mix: &'a Mix, stream: &mut Stream) -> (Ends<'a>, usize) {
    let ends = match &mix.route {
        Route::ToFacsimile(from, to) => {
            Ends::Outgoing(draw_one(from, stream), draw_one(to, stream))
        }
        Route::ToTerminal(from, to) => {
            let to = draw_one(to, stream);
            Ends::Incoming(draw_one(from, stream), to)
        }
        Route::BetweenTerminals(from, to) => {
            Ends::Internal(draw_one(from, stream), draw_one(to, stream))
        }
        Route::ToAll(service, from, to) => Ends::ToAll(*service, draw_one(from, stream), to),
    };
    (ends, draw_weighted(&mix.documents, stream))
}

impl<O: Observer> Simulation<'_, O> {
    pub(crate) fn schedule_arrival(&mut self, index: u32) {
        let flow = &mut self.faxes.flows[index as usize];
        let at = match &self.scenario.traffic[index as usize].arrivals {
            Arrivals::At { instants, .. } => instants.get(flow.come).copied(),
            Arrivals::Log(replay) => replay.rows.get(flow.come).map(|row| row.at),
            Arrivals::Poisson { stages, period, .. } => {
                next_poisson(self.now, self.scenario.load, stages, *period, &mut flow.stream)
            }
            Arrivals::Renewal { interval, .. } => {
                Some(self.now + Span::from_secs_f64(interval.sample(&mut flow.stream)))
            }
            // Each comes when its sender's last one has come to its end.
            Arrivals::Sources { .. } => None,
        };
        if let Some(at) = at {
            self.queue.push(at, Event::Arrival { flow: index });
        }
    }

    /// The flows that are active begin to bring documents.
    pub(crate) fn traffic_begins(&mut self) {
        for (flow, spec) in self.scenario.traffic.iter().enumerate() {
            if spec.active {
                self.flow_begins(flow as u32);
            }
        }
    }

    fn flow_begins(&mut self, index: u32) {
        if let Arrivals::Sources { sources, .. } = &self.scenario.traffic[index as usize].arrivals {
            (0..*sources).for_each(|_| self.sender_thinks(index));
        } else {
            self.schedule_arrival(index);
        }
    }

    /// One of a flow's senders, if it has such, has no document under way: its next will come.
    pub(crate) fn sender_thinks(&mut self, index: u32) {
        let spec = &self.scenario.traffic[index as usize];
        if let Arrivals::Sources { think_time, .. } = &spec.arrivals {
            let span = think_time.sample(&mut self.faxes.flows[index as usize].stream);
            self.queue.push(self.now + Span::from_secs_f64(span), Event::Arrival { flow: index });
        }
    }

    /// A flow brings its next documents.
    pub(crate) fn arrival(&mut self, index: u32) {
        let spec = &self.scenario.traffic[index as usize];
        let flow = &mut self.faxes.flows[index as usize];
        let left = spec.at_most.map_or(u64::MAX, |most| most - flow.documents);
        let batch = spec.batch.sample(&mut flow.stream).round().max(1.0) as u64;
        let batch = batch.min(left);
        flow.documents += batch;
        (0..batch).for_each(|_| self.document_comes(index));
        self.faxes.flows[index as usize].come += 1;
        if batch < left {
            self.schedule_arrival(index);
        }
    }

    fn document_comes(&mut self, index: u32) {
        let flow = &mut self.faxes.flows[index as usize];
        let scenario = self.scenario;
        let (ends, document, (pages, call_time)) = match &scenario.traffic[index as usize].arrivals
        {
            Arrivals::At { mix, .. }
            | Arrivals::Poisson { mix, .. }
            | Arrivals::Renewal { mix, .. }
            | Arrivals::Sources { mix, .. } => {
                let (ends, document) = draw(mix, &mut flow.stream);
                (ends, document, (None, None))
            }
            Arrivals::Log(replay) => {
                let LogRow { direction, terminal, facsimile, document, pages, call_time, .. } =
                    replay.rows[flow.come];
                let ends = match direction {
                    scenario::Direction::Outgoing => Ends::Outgoing(terminal, facsimile),
                    scenario::Direction::Incoming => Ends::Incoming(facsimile, terminal),
                };
                (ends, document, (pages, call_time))
            }
        };
        match ends {
            Ends::Outgoing(from, to) => {
                let job = self.outgoing_job(index, from, to, document);
                self.faxes.get_mut(job).call_time = call_time;
                self.comes(job, document, pages);
                self.terminal_submits(job);
            }
            Ends::Incoming(from, to) => {
                let job = self.incoming_job(index, from, to, document);
                // A server logs a call from its answer on.
                let setup_time = self.scenario.setup_time;
                self.faxes.get_mut(job).call_time = call_time.map(|it| it + setup_time);
                self.comes(job, document, pages);
                self.facsimile_dials(job);
            }
            Ends::Internal(from, to) => {
                let job = self.internal_job(index, from, to, document);
                self.comes(job, document, pages);
                self.terminal_submits(job);
            }
            Ends::ToAll(service, from, to) => self.serve(index, service, from, to, document),
        }
    }

    /// A new job's pages are drawn, and it counts.
    fn comes(&mut self, id: JobId, document: usize, pages: Option<u32>) {
        self.draw_pages(id, document, pages);
        self.offered(id);
    }

    pub(crate) fn outgoing_job(
        &mut self,
        flow: u32,
        from: TerminalId,
        to: FacsimileId,
        document: usize,
    ) -> JobId {
        let home = self.scenario.terminals[from.index()].servers[0];
        self.new_job(flow, Direction::Outgoing, (from, from, to), home, document)
    }

    fn incoming_job(
        &mut self,
        flow: u32,
        from: FacsimileId,
        to: TerminalId,
        document: usize,
    ) -> JobId {
        let home = self.scenario.terminals[to.index()].number.servers[0];
        self.new_job(flow, Direction::Incoming, (to, to, from), home, document)
    }

    pub(crate) fn internal_job(
        &mut self,
        flow: u32,
        from: TerminalId,
        to: TerminalId,
        document: usize,
    ) -> JobId {
        let home = self.scenario.terminals[to.index()].servers[0];
        // No facsimile has to do with it.
        let none = FacsimileId(u32::MAX);
        self.new_job(flow, Direction::Internal, (from, to, none), home, document)
    }

    fn new_job(
        &mut self,
        flow: u32,
        direction: Direction,
        (sender, terminal, facsimile): (TerminalId, TerminalId, FacsimileId),
        home: ServerId,
        document: usize,
    ) -> JobId {
        let spec = &self.scenario.traffic[flow as usize];
        let due = if direction == Direction::Outgoing { self.due(flow) } else { self.now };
        let (due, expires) = self.times_from(flow, direction, due);
        let handling = JobOptions {
            priority: spec.priority,
            deferred: due > self.now,
            expires: expires.is_some(),
        };
        let counted = self.counts_now();
        self.faxes.add(&NewJob {
            flow,
            direction,
            terminal,
            facsimile,
            sender,
            handling,
            due,
            expires,
            home,
            document: document as u32,
            redials: spec.redials,
            arrived: self.now,
            counted,
        })
    }

    /// Whether the warm-up is over.
    pub(crate) fn counts_now(&self) -> bool {
        self.now >= Time::ZERO + self.scenario.warm_up
    }

    /// Draws a document's pages; how many, unless that is known.
    pub(crate) fn draw_pages(&mut self, id: JobId, document: usize, known: Option<u32>) {
        let spec = &self.scenario.documents[document];
        let kinds = spec.pages.len() as u32;
        let mut stream = self.faxes.draws.document.at(u64::from(id.0), 0);
        let job = self.faxes.get_mut(id);
        // A document has a page at least, and no more than a day of calls would carry.
        let count = match (known, &spec.count) {
            (Some(known), _) => known.clamp(1, 10_000) as usize,
            (None, Some(count)) => count.sample(&mut stream).round().clamp(1.0, 10_000.0) as usize,
            (None, None) => {
                job.pages.extend(0..kinds as u16);
                return;
            }
        };
        job.pages.extend((0..count).map(|_| stream.below(kinds) as u16));
        stream.fold_into(&mut self.digest);
    }

    /// A facsimile's call did not get its document through.
    pub(crate) fn redial_or_refuse(&mut self, id: JobId) {
        let resumes = self.resumes(id);
        let job = self.faxes.get_mut(id);
        if !resumes {
            job.pages_received = 0;
        }
        if job.redials_left > 0 {
            job.redials_left -= 1;
            let (flow, dial) = (job.flow as usize, job.dials);
            let spec = &self.scenario.traffic[flow];
            let mut stream = self.faxes.draws.redial.at(u64::from(id.0), dial);
            if spec.redial_chance < 1.0 && stream.unit_open() >= spec.redial_chance {
                self.faxes.get_mut(id).redials_left = 0;
                return self.redial_or_refuse(id);
            }
            let at = self.now + Span::from_secs_f64(spec.redial_after.sample(&mut stream));
            if spec.redial_chance < 1.0 || !matches!(spec.redial_after, Distribution::Constant(_)) {
                stream.fold_into(&mut self.digest);
            }
            self.queue.push(at, Event::Redial { job: id });
        } else {
            self.refused(id);
            let job = self.faxes.get(id);
            let kept = job.receiver.filter(|server| !job.whole_at.contains(server));
            if let Some(server) = kept.filter(|_| resumes && !self.sessions_tell()) {
                // The pages that have waited for the others are of no use.
                self.perform(server, Output::Discard(id));
            }
            self.faxes.get_mut(id).brought = None;
        }
    }
}
