//! Generates jobs from the scenario's traffic sources, and schedules the redials
//! of calling facsimiles (remote fax machines).

use super::Faxes;
use super::day_volumes::DayVolumes;
use super::jobs::{Direction, NewJob};
use super::multi_recipient::{due_and_expiry, requested_send_time};
use super::replay::ReplayState;
use crate::base::engine::{Distribution, RandomStream, RandomStreams, choose_weighted};
use crate::base::ids::{ClientId, FacsimileId, JobId, ServerId};
use crate::base::units::{Span, Time};
use crate::protocol::{JobOptions, Output};
use crate::scenario::{
    Arrivals, DocumentSpec, Endpoint, RateStage, Route, Service, Traffic, TrafficMix,
};
use crate::simulation::{Context, Core, SimEvent};

/// The state of one traffic source.
pub(crate) struct SourceState {
    pub(crate) stream: RandomStream,
    /// The number of arrival events so far. Each generates a batch of documents.
    arrival_count: usize,
    /// The number of documents generated so far.
    document_count: u64,
    /// Present if the volume varies from day to day.
    day_volumes: Option<DayVolumes>,
    pub(super) replay: ReplayState,
}

impl SourceState {
    pub(crate) fn new(traffic: &Traffic, streams: &RandomStreams) -> Self {
        Self {
            stream: streams.stream(&format!("traffic {}", traffic.name)),
            arrival_count: 0,
            document_count: 0,
            day_volumes: DayVolumes::new(traffic, streams),
            replay: ReplayState::new(traffic),
        }
    }
}

/// The sender and then the recipients of a new document.
enum JobEndpoints<'a> {
    Outgoing(ClientId, FacsimileId),
    Incoming(FacsimileId, ClientId),
    Internal(ClientId, ClientId),
    /// A document for several recipients. The `Service` says how it is distributed to them.
    MultiRecipient(Service, ClientId, &'a [Endpoint]),
}

/// Samples the next arrival after `from` of a Poisson process with piecewise constant rates. The
/// rates are those of `stages`, multiplied by `load`, and repeat with `period` if it is given.
/// Returns `None` if there are no more arrivals.
///
/// Samples the cumulative hazard at which the arrival occurs, which is exponential with mean 1.
/// Then subtracts each stage's hazard from it until none is left.
pub(crate) fn next_poisson_arrival(
    from: Time,
    load: f64,
    stages: &[RateStage],
    period: Option<Span>,
    stream: &mut RandomStream,
) -> Option<Time> {
    let mut remaining_hazard = -libm::log(stream.unit_open());
    if stages.iter().all(|stage| stage.rate.per_second() * load == 0.0) {
        return None;
    }
    let mut at = from;
    loop {
        let offset_nanos = period.map_or(at.as_nanos(), |period| at.as_nanos() % period.as_nanos());
        let stage_index = stages.partition_point(|stage| stage.at.as_nanos() <= offset_nanos) - 1;
        let rate = stages[stage_index].rate.per_second() * load;
        let stage_end_nanos = match (stages.get(stage_index + 1), period) {
            (Some(next), _) => Some(next.at.as_nanos()),
            (None, Some(period)) => Some(period.as_nanos()),
            (None, None) => None,
        };
        let remaining = stage_end_nanos.map(|end| Span::from_nanos(end - offset_nanos));
        let stage_hazard =
            remaining.map_or(f64::INFINITY, |remaining| rate * remaining.as_secs_f64());
        match remaining {
            Some(remaining) if stage_hazard < remaining_hazard => {
                remaining_hazard -= stage_hazard;
                at = at + remaining;
            }
            _ if rate == 0.0 => return None,
            _ => return Some(at + Span::from_secs_f64(remaining_hazard / rate)),
        }
    }
}

fn sample_uniform<T: Copy>(choices: &[T], stream: &mut RandomStream) -> T {
    if choices.len() == 1 {
        choices[0]
    } else {
        choices[stream.below(choices.len() as u32) as usize]
    }
}

/// Samples an index from `choices`, which are `(index, weight)` pairs.
fn sample_weighted(choices: &[(usize, f64)], stream: &mut RandomStream) -> usize {
    if choices.len() == 1 { choices[0].0 } else { choose_weighted(choices, stream) }
}

/// Samples the endpoints of a new job and the index of its document type.
#[inline]
fn sample_mix<'a>(mix: &'a TrafficMix, stream: &mut RandomStream) -> (JobEndpoints<'a>, usize) {
    let endpoints = match &mix.route {
        Route::ToFacsimile(from, to) => {
            JobEndpoints::Outgoing(sample_uniform(from, stream), sample_uniform(to, stream))
        }
        Route::ToClient(from, to) => {
            let to = sample_uniform(to, stream);
            JobEndpoints::Incoming(sample_uniform(from, stream), to)
        }
        Route::BetweenClients(from, to) => {
            JobEndpoints::Internal(sample_uniform(from, stream), sample_uniform(to, stream))
        }
        Route::ToAll(service, from, to) => {
            JobEndpoints::MultiRecipient(*service, sample_uniform(from, stream), to)
        }
    };
    (endpoints, sample_weighted(&mix.documents, stream))
}

/// Appends the page types of a document to `pages`. Returns whether they were drawn at random, which
/// they are unless the document has each of its type's pages once.
#[inline]
pub(crate) fn sample_page_types(
    spec: &DocumentSpec,
    known_count: Option<u32>,
    stream: &mut RandomStream,
    pages: &mut impl Extend<u16>,
) -> bool {
    let page_type_count = spec.pages.len() as u32;
    // A document has at least one page, and no more than a day of calls could carry.
    let count = match (known_count, &spec.count) {
        (Some(known_count), _) => known_count.clamp(1, 10_000) as usize,
        (None, Some(distribution)) => {
            distribution.sample(stream).round().clamp(1.0, 10_000.0) as usize
        }
        (None, None) => {
            pages.extend(0..page_type_count as u16);
            return false;
        }
    };
    pages.extend((0..count).map(|_| stream.below(page_type_count) as u16));
    true
}

impl Core<'_, '_> {
    /// Generates the source's next batch of documents and schedules the following arrival.
    pub(crate) fn on_source_arrival(&mut self, source_index: u32) {
        let spec = &self.context.scenario.traffic[source_index as usize];
        let source = &mut self.faxes.sources[source_index as usize];
        let remaining_quota = spec.at_most.map_or(u64::MAX, |limit| limit - source.document_count);
        let sampled_size = spec.batch.sample(&mut source.stream).round().max(1.0) as u64;
        let batch_size = sampled_size.min(remaining_quota);
        source.document_count += batch_size;
        self.limits.check_documents(self.context.now, &self.faxes, spec, batch_size);
        // The lookup is by name, so it is left out for single faxes.
        let spacing = if batch_size > 1 { spec.batch_spacing.as_ref() } else { None };
        let mut at = self.context.now;
        for index in 0..batch_size {
            if self.limits.is_exceeded() {
                return;
            }
            if let Some(spacing) = spacing
                && index > 0
            {
                let stream = &mut self.faxes.sources[source_index as usize].stream;
                at = at + Span::from_secs_f64(spacing.sample(stream));
                self.context.queue.push(at, SimEvent::SpacedArrival { source: source_index });
            } else {
                self.generate_document(source_index);
            }
        }
        self.faxes.sources[source_index as usize].arrival_count += 1;
        if batch_size < remaining_quota {
            self.faxes.schedule_arrival(&mut self.context, source_index);
        }
    }

    pub(crate) fn generate_document(&mut self, source_index: u32) {
        let source = &mut self.faxes.sources[source_index as usize];
        let Some(mix) = self.context.scenario.traffic[source_index as usize].mix() else {
            let row = source.arrival_count;
            return self.replay_row(source_index, row);
        };
        let (endpoints, document_type) = sample_mix(mix, &mut source.stream);
        if !self.context.scenario.offers_traffic_at(source_index as usize, self.context.now) {
            return self.faxes.skip_id();
        }
        match endpoints {
            JobEndpoints::Outgoing(from, to) => {
                let job = self.faxes.new_outgoing_job(
                    &self.context,
                    source_index,
                    from,
                    to,
                    document_type,
                );
                self.offer_job(job, document_type, None);
                self.start_submission(job);
            }
            JobEndpoints::Incoming(from, to) => {
                let job = self.faxes.new_incoming_job(
                    &self.context,
                    source_index,
                    from,
                    to,
                    document_type,
                );
                self.offer_job(job, document_type, None);
                self.dial_from_facsimile(job);
            }
            JobEndpoints::Internal(from, to) => {
                let job = self.faxes.new_internal_job(
                    &self.context,
                    source_index,
                    from,
                    to,
                    document_type,
                );
                self.offer_job(job, document_type, None);
                self.start_submission(job);
            }
            JobEndpoints::MultiRecipient(service, from, to) => {
                self.submit_to_recipients(source_index, service, from, to, document_type);
            }
        }
    }

    /// Samples a new job's pages and records its arrival.
    pub(super) fn offer_job(&mut self, id: JobId, document_type: usize, page_count: Option<u32>) {
        self.faxes.sample_pages(&mut self.context, id, document_type, page_count);
        self.limits.count_new_pages(self.context.now, &self.faxes, id, 1);
        self.record_arrival(id);
    }

    /// Handles a failed call from a facsimile: schedules a redial, or settles the job as rejected if
    /// the caller gives up.
    pub(crate) fn redial_or_refuse(&mut self, id: JobId) {
        // Whether the caller's next call would continue at the page where this one dropped.
        let caller_resumes = self.faxes.caller_can_resume(self.context.scenario, id);
        let job = self.faxes.get_mut(id);
        if !caller_resumes {
            job.pages_received = 0;
        }
        if job.redials_left > 0 {
            job.redials_left -= 1;
            let source = job.source as usize;
            let dial_count = job.dials;
            let spec = &self.context.scenario.traffic[source];
            let mut stream = self.faxes.job_streams.redial.at(u64::from(id.0), dial_count);
            if spec.redial_chance < 1.0 && stream.unit_open() >= spec.redial_chance {
                // The caller gives up early. With no redials left, the recursive call refuses the
                // job.
                self.faxes.get_mut(id).redials_left = 0;
                return self.redial_or_refuse(id);
            }
            let at = self.context.now + Span::from_secs_f64(spec.redial_after.sample(&mut stream));
            if spec.redial_chance < 1.0 || !matches!(spec.redial_after, Distribution::Constant(_)) {
                stream.fold_into(&mut self.context.digest);
            }
            self.context.queue.push(at, SimEvent::Redial { job: id });
        } else {
            self.settle_as_rejected(id);
            self.refuse_following_faxes(id);
            let job = self.faxes.get(id);
            let partial_holder = job.receiver.filter(|server| !job.holders.contains(server));
            if let Some(server) = partial_holder
                && caller_resumes
                && !self.context.reports_how_transfers_end()
            {
                // Discard the partial document, since the remaining pages will never arrive.
                // Without session feedback, the server is not told how calls end, so it would not
                // discard the document itself.
                self.execute_output(server, Output::Discard(id));
            }
            self.faxes.get_mut(id).origin_ref = None;
        }
    }
}

impl Faxes {
    fn schedule_arrival(&mut self, context: &mut Context<'_>, source_index: u32) {
        let source = &mut self.sources[source_index as usize];
        let at = match &context.scenario.traffic[source_index as usize].arrivals {
            Arrivals::At { instants, .. } => instants.get(source.arrival_count).copied(),
            Arrivals::Log(replay) => replay.rows.get(source.arrival_count).map(|row| row.at),
            Arrivals::Poisson { stages, period, .. } => {
                let scenario = context.scenario;
                let stream = &mut source.stream;
                match &mut source.day_volumes {
                    Some(days) => {
                        days.next_arrival(scenario, context.now, (stages, *period), stream)
                    }
                    None => {
                        next_poisson_arrival(context.now, scenario.load, stages, *period, stream)
                    }
                }
            }
            Arrivals::Renewal { interval, .. } => {
                Some(context.now + Span::from_secs_f64(interval.sample(&mut source.stream)))
            }
            // The population of senders is finite, so `schedule_after_think_time` schedules each
            // arrival once the sender's previous job is settled.
            Arrivals::Sources { .. } => None,
        };
        let excerpt_end = context.scenario.excerpt.last().map(|window| window.until);
        if let Some(at) = at.filter(|at| excerpt_end.is_none_or(|end| *at < end)) {
            context.queue.push(at, SimEvent::Arrival { source: source_index });
        }
    }

    /// Schedules the first arrivals of all active traffic sources.
    pub(crate) fn start_traffic(&mut self, context: &mut Context<'_>) {
        for (source, spec) in context.scenario.traffic.iter().enumerate() {
            if spec.active {
                self.start_source(context, source as u32);
            }
        }
    }

    fn start_source(&mut self, context: &mut Context<'_>, source_index: u32) {
        if let Arrivals::Sources { sources, .. } =
            &context.scenario.traffic[source_index as usize].arrivals
        {
            (0..*sources).for_each(|_| self.schedule_after_think_time(context, source_index));
        } else {
            self.schedule_arrival(context, source_index);
        }
    }

    /// If the source has a finite population of senders, schedules an idle sender's next document
    /// after a think time.
    #[inline]
    pub(crate) fn schedule_after_think_time(
        &mut self,
        context: &mut Context<'_>,
        source_index: u32,
    ) {
        let spec = &context.scenario.traffic[source_index as usize];
        if let Arrivals::Sources { think_time, .. } = &spec.arrivals {
            let seconds = think_time.sample(&mut self.sources[source_index as usize].stream);
            context.queue.push(
                context.now + Span::from_secs_f64(seconds),
                SimEvent::Arrival { source: source_index },
            );
        }
    }

    /// Creates a job from a client to a facsimile. Its home server is the first in the sender's
    /// list.
    pub(super) fn new_outgoing_job(
        &mut self,
        context: &Context<'_>,
        source: u32,
        from: ClientId,
        to: FacsimileId,
        document_type: usize,
    ) -> JobId {
        let home = context.scenario.clients[from.index()].servers[0];
        self.new_job(context, source, Direction::Outgoing, (from, from, to), home, document_type)
    }

    /// Creates a job from a facsimile to a client. Its home server is the first that answers the
    /// recipient's number.
    pub(super) fn new_incoming_job(
        &mut self,
        context: &Context<'_>,
        source: u32,
        from: FacsimileId,
        to: ClientId,
        document_type: usize,
    ) -> JobId {
        let home = context.scenario.clients[to.index()].number.servers[0];
        self.new_job(context, source, Direction::Incoming, (to, to, from), home, document_type)
    }

    /// Creates a job from one client to another. Its home server is the first in the recipient's
    /// list.
    pub(super) fn new_internal_job(
        &mut self,
        context: &Context<'_>,
        source: u32,
        from: ClientId,
        to: ClientId,
        document_type: usize,
    ) -> JobId {
        let home = context.scenario.clients[to.index()].servers[0];
        let no_facsimile = FacsimileId(u32::MAX);
        self.new_job(
            context,
            source,
            Direction::Internal,
            (from, to, no_facsimile),
            home,
            document_type,
        )
    }

    /// Creates a job. `sender` is the client that submits it, and is unused for an incoming fax.
    /// `client` is the sender of an outgoing fax, otherwise the recipient. `home` is
    /// the server expected to receive the submission or answer the call.
    fn new_job(
        &mut self,
        context: &Context<'_>,
        source: u32,
        direction: Direction,
        (sender, client, facsimile): (ClientId, ClientId, FacsimileId),
        home: ServerId,
        document_type: usize,
    ) -> JobId {
        let spec = &context.scenario.traffic[source as usize];
        let earliest = if direction == Direction::Outgoing {
            requested_send_time(context, source)
        } else {
            context.now
        };
        let (due, expires) = due_and_expiry(context.scenario, source, direction, earliest);
        let options = JobOptions {
            priority: spec.priority,
            deferred: due > context.now,
            expires: expires.is_some(),
        };
        let counted = context.measures_arrivals();
        self.add(&NewJob {
            source,
            direction,
            client,
            facsimile,
            sender,
            options,
            due,
            expires,
            home,
            document: document_type as u32,
            redials: spec.redials,
            arrived: context.now,
            counted,
        })
    }

    /// Samples a job's pages from those of its document type. The page count is `known_count` if
    /// given, and is otherwise sampled from the type's distribution. If the type has no such
    /// distribution, the job gets each of the type's pages once.
    pub(super) fn sample_pages(
        &mut self,
        context: &mut Context<'_>,
        id: JobId,
        document_type: usize,
        known_count: Option<u32>,
    ) {
        let spec = &context.scenario.documents[document_type];
        let mut stream = self.job_streams.document.at(u64::from(id.0), 0);
        if sample_page_types(spec, known_count, &mut stream, &mut self.get_mut(id).pages) {
            stream.fold_into(&mut context.digest);
        }
    }
}
