//! Measures of a run, streamed: counters, histograms and time-weighted means, never the jobs
//! themselves. [`Measures`] watches; [`Finished::record`] puts what it saw together with what the
//! parts have measured.

pub(crate) mod batches;
mod busiest;
mod callers;
pub(crate) mod course;
pub(crate) mod diary;
mod ends;
pub(crate) mod facts;
pub(crate) mod harm;
mod health;
mod in_time;
pub(crate) mod windows;

use std::collections::BTreeMap;

use super::faxes::jobs::{Direction, Outcome};
use super::observer::{Observer, Settlement, TraceEvent};
use super::{Finished, Simulation};
use crate::engine::{Digest, Grain};
use crate::ids::{self, ServerId};
use crate::protocol::{Medium, Message, Part};
use crate::record::causes::{Cause, Causes, End, Reckoning};
use crate::record::course::Distribution;
use crate::record::events::{Annotation, Detail};
use crate::record::findings::Downtime;
use crate::record::spans::{Spans, by_direction};
use crate::record::{self, Calls, Record, Results};
use crate::scenario::{LanSpec, Scenario};
use crate::units::{Octets, Span, Time};
use callers::Callers;
use harm::HarmCounts;
use in_time::Counts;

/// Who asked, who helped, why, which way.
type TakeoverKey = (ServerId, ServerId, Option<Part>, Medium);

/// Watches a run for its [`Record`].
#[derive(Debug)]
pub struct Measures {
    late_after: Span,
    acceptable_wait: Span,
    jobs: [record::Jobs; 3],
    doubled: u64,
    late: u64,
    in_time: Counts,
    delivery_time: [Spans; 3],
    result_time: [Spans; 3],
    /// Until a server has all of a document that comes in.
    stored_time: Spans,
    blocked: u64,
    stranded: u64,
    wait: Spans,
    waited: u64,
    waited_too_long: u64,
    reading_time: Spans,
    takeover_time: Spans,
    down_time: Spans,
    detection_time: Spans,
    takeovers: BTreeMap<TakeoverKey, u64>,
    messages: [u64; 2],
    asked: u64,
    questions: u64,
    heartbeats: u64,
    mirrored: u64,
    in_doubt: u64,
    with_one_copy: u64,
    referred: u64,
    given_up: u64,
    adopted: u64,
    servers: Vec<ServerCounts>,
    traffic: Vec<record::Traffic>,
    causes: [Causes; 3],
    harm: HarmCounts,
    callers: Callers,
    arrived: u64,
    /// The server of each terminal that alone answers its number.
    answers_alone: Vec<Option<ServerId>>,
}

#[derive(Clone, Copy, Debug, Default)]
struct ServerCounts {
    calls: [u64; 2],
    pages: u64,
    not_answered: u64,
    asked: u64,
    unhelped: u64,
    always_busy: u64,
}

impl Measures {
    /// Measures of a run that has not begun.
    pub fn new(scenario: &Scenario) -> Self {
        Self::with(Callers::new(scenario), scenario)
    }

    /// Measures of the next stretch of the same run.
    pub(super) fn anew(&self, scenario: &Scenario) -> Self {
        Self::with(self.callers.anew(), scenario)
    }

    fn with(callers: Callers, scenario: &Scenario) -> Self {
        Self {
            callers,
            late_after: scenario.late_after,
            acceptable_wait: scenario.acceptable_wait,
            jobs: [record::Jobs::default(); 3],
            doubled: 0,
            late: 0,
            in_time: Counts::new(scenario),
            delivery_time: Default::default(),
            result_time: Default::default(),
            stored_time: Spans::default(),
            blocked: 0,
            stranded: 0,
            wait: Spans::default(),
            waited: 0,
            waited_too_long: 0,
            reading_time: Spans::default(),
            takeover_time: Spans::default(),
            down_time: Spans::default(),
            detection_time: Spans::default(),
            takeovers: BTreeMap::new(),
            messages: [0; 2],
            asked: 0,
            questions: 0,
            heartbeats: 0,
            mirrored: 0,
            in_doubt: 0,
            with_one_copy: 0,
            referred: 0,
            given_up: 0,
            adopted: 0,
            servers: vec![ServerCounts::default(); scenario.sites().len()],
            traffic: scenario.traffic.iter().map(|flow| named(&flow.name)).collect(),
            causes: Default::default(),
            harm: HarmCounts::default(),
            arrived: 0,
            answers_alone: answers_alone(scenario),
        }
    }

    /// They are of this stretch of the run alone.
    pub(super) fn between(&mut self, from: Time, until: Time) {
        self.in_time.between(from, until);
    }

    /// A job is in flight at the end of the stretch, and may come to its end in another.
    pub(super) fn goes_on(&mut self, now: Time, settlement: &Settlement) {
        self.in_time.settled(now, settlement);
    }

    fn first_dialled(&mut self, flow: u32, waited: Span) {
        self.wait.record(waited);
        self.waited_too_long += u64::from(waited > self.acceptable_wait);
        let has_waited = u64::from(waited > Span::ZERO);
        self.waited += has_waited;
        let traffic = &mut self.traffic[flow as usize];
        traffic.dialled += 1;
        traffic.waited += has_waited;
        traffic.wait_total += waited.as_secs_f64();
    }

    /// A document that is to be sent has come to its end, or waits still, without a call.
    fn never_dialled(&mut self, now: Time, settlement: &Settlement) {
        let waited = settlement.coded.map_or(Span::ZERO, |coded| now.since(coded));
        let is_given_up = settlement.outcome.is_some();
        self.waited_too_long += u64::from(is_given_up || waited > self.acceptable_wait);
        let has_waited = u64::from(waited > Span::ZERO);
        self.waited += has_waited;
        self.traffic[settlement.flow as usize].waited += has_waited;
    }

    fn settled(&mut self, now: Time, settlement: &Settlement) {
        self.in_time.settled(now, settlement);
        if let (Direction::Incoming, Some(stored)) = (settlement.direction, settlement.stored) {
            self.stored_time.record(stored.since(settlement.arrived));
        }
        if settlement.direction == Direction::Outgoing && settlement.dials == 0 {
            self.never_dialled(now, settlement);
        }
        let traffic = &mut self.traffic[settlement.flow as usize];
        traffic.delivered += u64::from(settlement.outcome == Some(Outcome::Delivered));
        traffic.blocked += u64::from(settlement.blocked);
        self.blocked += u64::from(settlement.blocked);
        self.stranded += u64::from(settlement.stranded);
        let jobs = &mut self.jobs[settlement.direction as usize];
        match settlement.outcome {
            Some(Outcome::Delivered) => jobs.delivered += 1,
            Some(Outcome::Refused) => jobs.refused += 1,
            Some(Outcome::Abandoned) => jobs.abandoned += 1,
            Some(Outcome::Lost) => jobs.lost += 1,
            None => {
                jobs.in_flight += 1;
                let waits = now.since(settlement.arrived);
                self.late += u64::from(!settlement.has_result && waits > self.late_after);
            }
        }
    }
}

impl Observer for Measures {
    fn heartbeats(&mut self, _: Time, _: ServerId, peers: &[ServerId]) {
        self.heartbeats += peers.len() as u64;
    }

    fn needs_heartbeats_in_order(&self) -> bool {
        false
    }

    fn reckon(&mut self, _: Time, job: &Settlement, reckoning: &Reckoning) {
        self.causes[job.direction as usize].add(reckoning);
        self.harm.add(job, reckoning, self.late_after);
        let is_there = job.direction != Direction::Outgoing && job.stored.is_some();
        self.arrived += u64::from(match job.outcome {
            Some(outcome) => outcome == Outcome::Delivered,
            None => is_there,
        });
        let Reckoning { spent, end, .. } = reckoning;
        let has_heard_else = [Cause::Call, Cause::Down].iter().any(|it| spent.on(*it) > Span::ZERO);
        if let (Some(End::CallerBusy), false) = (end, has_heard_else)
            && let Some(server) = self.answers_alone[job.terminal.index()]
        {
            self.servers[server.index()].always_busy += 1;
        }
    }

    fn annotate(&mut self, _: Time, annotation: &Annotation) {
        match annotation.0 {
            Detail::TimedCall(_) => {}
            Detail::OneCopy => self.with_one_copy += 1,
            Detail::Referred => self.referred += 1,
            Detail::Unanswered(ref call) => self.callers.unanswered(call),
            Detail::Duplicate { direction, is_result, during } => {
                self.harm.add_duplicate(direction, is_result, during);
            }
        }
    }

    fn see(&mut self, now: Time, happening: &TraceEvent) {
        match *happening {
            TraceEvent::Departure(departure) => {
                self.messages[departure.way as usize] += 1;
                self.questions += u64::from(matches!(departure.message, Message::Notice { .. }));
            }
            TraceEvent::Offered { direction, source, counted: true, .. } => {
                self.jobs[direction as usize].offered += 1;
                self.traffic[source as usize].offered += 1;
            }
            TraceEvent::Dialled(ref dial) => self.callers.dialled(now, dial),
            TraceEvent::FirstDialled { flow, waited } => self.first_dialled(flow, waited),
            TraceEvent::Delivered(direction, span) => {
                self.delivery_time[direction as usize].record(span);
            }
            TraceEvent::Result(direction, span) => {
                self.late += u64::from(span > self.late_after);
                self.result_time[direction as usize].record(span);
            }
            TraceEvent::NoResult(waits) => self.late += u64::from(waits > self.late_after),
            TraceEvent::Shown(span) => self.reading_time.record(span),
            TraceEvent::Doubled(_) => self.doubled += 1,
            TraceEvent::Settled(ref settlement) => self.settled(now, settlement),
            TraceEvent::Takeover(takeover) => {
                let key = (takeover.asker, takeover.helper, takeover.cause, takeover.way);
                *self.takeovers.entry(key).or_default() += 1;
                self.traffic[takeover.flow as usize].takeovers += 1;
            }
            TraceEvent::TakenOver(span) => self.takeover_time.record(span),
            TraceEvent::Asked { asker, is_first, .. } => {
                self.servers[asker.index()].asked += 1;
                self.asked += u64::from(is_first);
            }
            TraceEvent::Unhelped { asker, .. } => self.servers[asker.index()].unhelped += 1,
            TraceEvent::NotAnswered { server, .. } => {
                self.servers[server.index()].not_answered += 1;
            }
            TraceEvent::CallComplete { server, direction, pages } => {
                let server = &mut self.servers[server.index()];
                server.calls[direction as usize] += 1;
                server.pages += u64::from(pages);
            }
            TraceEvent::Heartbeat { .. } => self.heartbeats += 1,
            TraceEvent::Mirrored { .. } => self.mirrored += 1,
            TraceEvent::InDoubt { .. } => self.in_doubt += 1,
            TraceEvent::GivenUp(_) => self.given_up += 1,
            TraceEvent::Adopted { .. } => self.adopted += 1,
            TraceEvent::RunsAgain { after, .. } => self.down_time.record(after),
            TraceEvent::Missed { after, .. } => self.detection_time.record(after),
            TraceEvent::WarmUpOver => {
                self.down_time = Spans::default();
                self.detection_time = Spans::default();
                self.messages = [0; 2];
                self.questions = 0;
                self.heartbeats = 0;
            }
            // These tell a story and are not counted.
            TraceEvent::Offered { .. }
            | TraceEvent::TurnedAway { .. }
            | TraceEvent::CallBegins(_)
            | TraceEvent::CallEnds(_)
            | TraceEvent::CallOver(_)
            | TraceEvent::Elapsed { .. }
            | TraceEvent::CallBroken { .. }
            | TraceEvent::Confirmed { .. }
            | TraceEvent::Held { .. }
            | TraceEvent::HeldNoMore { .. }
            | TraceEvent::Accepted { .. }
            | TraceEvent::Reserved { .. }
            | TraceEvent::Released { .. }
            | TraceEvent::Moved { .. }
            | TraceEvent::TransferBroken { .. }
            | TraceEvent::Expired { .. }
            | TraceEvent::Disturbed { .. }
            | TraceEvent::Reach { .. }
            | TraceEvent::DrainBegins(_)
            | TraceEvent::DrainEnds(_)
            | TraceEvent::Drained(_)
            | TraceEvent::FaultBegins { .. }
            | TraceEvent::GoesSlow(_)
            | TraceEvent::SlowNoMore(_)
            | TraceEvent::Repaired { .. } => {}
        }
    }
}

/// What the parts themselves have measured since the warm-up.
#[derive(Debug)]
pub struct PartMeasures {
    servers: Vec<ServerParts>,
    lans: Vec<record::Lan>,
    bridges: Vec<record::Bridge>,
    trunks: Vec<record::Trunk>,
    in_system_mean: f64,
    in_system_none: f64,
    waiting_mean: f64,
    under_repair_mean: f64,
    /// Servers that run, mean over time, and shares of the time in which none, one and all do.
    servers_up: [f64; 4],
    first_outage: Option<f64>,
    downtimes: Vec<(ids::Part, Downtime)>,
}

#[derive(Debug)]
struct ServerParts {
    lines_busy_mean: f64,
    lines_busy_max: u32,
    lines_busy_variance: f64,
    lines_none_busy: f64,
    lines_all_busy: f64,
    waiting_mean: Option<f64>,
    running: f64,
    storage_short: f64,
    storage_first_short: Option<f64>,
    storage_mean: f64,
    storage_max: Octets,
    imaging_busy: f64,
}

impl PartMeasures {
    pub(super) fn read<O: Observer>(simulation: &Simulation<'_, O>) -> Self {
        let now = simulation.now;
        let begin = simulation.measured_since;
        let measured = now.since(begin);
        let mean = |integral: u128| integral as f64 / measured.as_nanos() as f64;
        let servers = simulation.sites.iter().map(|site| ServerParts {
            lines_busy_mean: mean(site.lines.busy_integral(now)),
            lines_busy_max: site.lines.most_busy(),
            lines_busy_variance: {
                let busy = mean(site.lines.busy_integral(now));
                mean(site.lines.busy_squared_integral(now)) - busy * busy
            },
            lines_none_busy: mean(site.lines.none_busy_integral(now)),
            lines_all_busy: mean(site.lines.all_busy_integral(now)),
            waiting_mean: (simulation.node(ServerId(0)).waiting_for_line())
                .map(|_| mean(site.waiting_for_line.integral(now))),
            running: mean(site.running.integral(now)),
            storage_short: mean(site.occupancy.short.integral(now)),
            storage_first_short: (site.occupancy.first_short)
                .map(|at| at.since(begin).as_secs_f64()),
            storage_mean: mean(site.occupancy.used.integral(now)),
            storage_max: Octets::new(site.occupancy.used.most()),
            imaging_busy: mean(site.imaging.busy_integral(now)),
        });
        let lans = simulation.scenario.lans.iter().enumerate().map(|(index, lan)| {
            let octets = simulation.lans.model().octets_carried(index.into(), now);
            let capacity = lan.rate.get() as f64 * measured.as_secs_f64();
            let congested = simulation.lans.model().time_congested(index.into(), now);
            record::Lan {
                name: lan.name.clone(),
                utilisation: octets.bits() as f64 / capacity,
                load: (octets.bits() as f64 / capacity + others(lan, begin, now)).min(1.0),
                congested: congested.as_secs_f64() / measured.as_secs_f64(),
            }
        });
        let bridges = simulation.scenario.bridges.iter().enumerate().map(|(index, bridge)| {
            let octets = simulation.lans.model().octets_carried_by_bridge(index.into(), now);
            let capacity = bridge.rate.get() as f64 * measured.as_secs_f64();
            record::Bridge {
                name: bridge.name.clone(),
                utilisation: octets.bits() as f64 / capacity,
            }
        });
        let trunks =
            simulation.scenario.trunks.iter().zip(simulation.telephony.trunks().measured(now));
        let trunks = trunks.map(|(spec, trunk)| record::Trunk {
            name: spec.name.clone(),
            channels: spec.channels,
            busy_mean: mean(trunk.busy),
            busy_max: trunk.most as u32,
            all_busy: mean(trunk.all_busy),
            blocked: trunk.blocked,
            calls: Calls::default(),
            incoming_calls: Calls::default(),
        });
        let [in_system_mean, in_system_none, waiting_mean] =
            simulation.faxes.census().integrals(now).map(mean);
        let running = simulation.faults.running();
        Self {
            servers: servers.collect(),
            lans: lans.collect(),
            bridges: bridges.collect(),
            trunks: trunks.collect(),
            in_system_mean,
            in_system_none,
            waiting_mean,
            under_repair_mean: mean(simulation.faults.under_repair(now)),
            servers_up: running.integrals(now).map(mean),
            first_outage: running.first_outage.map(|at| at.since(begin).as_secs_f64()),
            downtimes: simulation.outages.downtimes(now),
        }
    }
}

/// The share of a LAN's rate that other stations use, mean from one instant to another.
fn others(lan: &LanSpec, begin: Time, end: Time) -> f64 {
    if lan.ideal {
        return 0.0;
    }
    let ends = lan.other_traffic.iter().skip(1).map(|next| next.at).chain([end]);
    let stages = lan.other_traffic.iter().zip(ends).map(|(stage, until)| {
        let (from, until) = (stage.at.max(begin), until.min(end));
        stage.load * until.max(from).since(from).as_secs_f64()
    });
    stages.sum::<f64>() / end.since(begin).as_secs_f64()
}

/// The server of each terminal that alone answers the numbers at which its callers try.
fn answers_alone(scenario: &Scenario) -> Vec<Option<ServerId>> {
    let have_others = scenario.traffic.iter().any(|traffic| !traffic.other_numbers.is_empty());
    let of_number = |servers: &[ServerId]| match *servers {
        [server] if !have_others => Some(server),
        _ => None,
    };
    scenario.terminals.iter().map(|terminal| of_number(&terminal.number.servers)).collect()
}

fn named(name: &str) -> record::Traffic {
    record::Traffic { name: name.to_owned(), ..record::Traffic::default() }
}

const fn cause(part: Option<Part>) -> &'static str {
    match part {
        Some(Part::Storage) => "storage",
        Some(Part::Line) => "line",
        Some(Part::Unit) => "unit",
        Some(Part::Imaging) => "imaging",
        None => "lower cost",
    }
}

const fn way(way: Medium) -> &'static str {
    match way {
        Medium::Lan => "lan",
        Medium::Pstn => "pstn",
    }
}

fn four_grains(digest: &Digest) -> [u64; 4] {
    [Grain::Outcome, Grain::Messages, Grain::Timing, Grain::Draws].map(|grain| digest.get(grain))
}

impl Finished<Measures> {
    /// The run as plain values, without what is measured beside its record.
    pub fn record(&self, scenario: &Scenario) -> Record {
        self.results(scenario).record
    }

    /// The run as plain values.
    pub fn results(&self, scenario: &Scenario) -> Results {
        self.observer.results(&self.parts, scenario, self.events, &self.digest)
    }
}

impl Measures {
    /// How long deliveries took, of each direction that has some.
    pub(super) fn delivery_times(&self) -> Vec<Distribution> {
        let directions = ["outgoing", "incoming", "internal"].into_iter().zip(&self.delivery_time);
        let some = directions.filter(|(_, spans)| !spans.is_empty());
        some.map(|(direction, spans)| Distribution { direction, points: spans.distribution() })
            .collect()
    }

    /// What has been measured, as plain values.
    pub(super) fn results(
        &self,
        parts: &PartMeasures,
        scenario: &Scenario,
        events: u64,
        digest: &Digest,
    ) -> Results {
        let (mut run, mut servers, traffic) = self.callers.results();
        run.causes.clone_from(&self.causes);
        run.stored_time = self.stored_time.times();
        run.arrived = self.arrived;
        (run.with_one_copy, run.referred) = (self.with_one_copy, self.referred);
        for (more, server) in servers.iter_mut().zip(&self.servers) {
            more.always_busy = server.always_busy;
        }
        let record = self.record(parts, scenario, events, digest);
        run.findings = self.harm.findings(&record, &parts.downtimes, scenario);
        Results { record, run, servers, traffic }
    }

    #[expect(clippy::too_many_lines, reason = "a line for each field")]
    fn record(
        &self,
        parts: &PartMeasures,
        scenario: &Scenario,
        events: u64,
        digest: &Digest,
    ) -> Record {
        let takeovers = &self.takeovers;
        let name = |server: ServerId| scenario.server_name(server).to_owned();
        let sites = scenario.sites();
        let carried: f64 = parts.servers.iter().map(|it| it.lines_busy_mean).sum();
        let (mut handed_over, mut helped) = (vec![0; sites.len()], vec![0; sites.len()]);
        for (&(asker, helper, ..), count) in takeovers {
            handed_over[asker.index()] += count;
            helped[helper.index()] += count;
        }
        let servers = sites.iter().zip(&self.servers).zip(&parts.servers);
        let servers = servers.enumerate().map(|(index, ((spec, counts), parts))| record::Server {
            name: spec.name.clone(),
            lines: spec.lines,
            sent: counts.calls[Direction::Outgoing as usize],
            received: counts.calls[Direction::Incoming as usize],
            pages: counts.pages,
            not_answered: counts.not_answered,
            asked: counts.asked,
            unhelped: counts.unhelped,
            handed_over: handed_over[index],
            helped: helped[index],
            lines_busy_mean: parts.lines_busy_mean,
            carried_share: (carried > 0.0).then(|| parts.lines_busy_mean / carried),
            lines_busy_variance: parts.lines_busy_variance,
            lines_none_busy: parts.lines_none_busy,
            lines_all_busy: parts.lines_all_busy,
            waiting_mean: parts.waiting_mean,
            running: parts.running,
            storage_short: parts.storage_short,
            storage_first_short: parts.storage_first_short,
            lines_busy_max: parts.lines_busy_max,
            storage: spec.storage,
            storage_mean: parts.storage_mean,
            storage_max: parts.storage_max,
            imaging_busy: parts.imaging_busy,
        });
        Record {
            title: scenario.title.clone(),
            rules: scenario.rules.to_owned(),
            seed: scenario.seed,
            length: scenario.length,
            warm_up: scenario.warm_up,
            start: scenario.known_start(),
            outgoing: self.jobs[Direction::Outgoing as usize],
            incoming: self.jobs[Direction::Incoming as usize],
            internal: self.jobs[Direction::Internal as usize],
            doubled: self.doubled,
            late: self.late,
            within: self.in_time.record(),
            delivery_time: by_direction(&self.delivery_time),
            result_time: by_direction(&self.result_time),
            blocked: self.blocked,
            stranded: self.stranded,
            wait: self.wait.times(),
            waited: self.waited,
            waited_too_long: self.waited_too_long,
            in_system_mean: parts.in_system_mean,
            in_system_none: parts.in_system_none,
            waiting_mean: parts.waiting_mean,
            under_repair_mean: parts.under_repair_mean,
            servers_up_mean: parts.servers_up[0],
            servers_up: record::ServersUp {
                none: parts.servers_up[1],
                one: parts.servers_up[2],
                all: parts.servers_up[3],
            },
            first_outage: parts.first_outage,
            down_time: self.down_time.times(),
            detection_time: self.detection_time.times(),
            reading_time: self.reading_time.times(),
            takeover_time: self.takeover_time.times(),
            takeovers: takeovers
                .iter()
                .map(|(&(asker, helper, part, by), &count)| record::Takeovers {
                    asker: name(asker),
                    helper: name(helper),
                    cause: cause(part),
                    way: way(by),
                    count,
                })
                .collect(),
            asked: self.asked,
            questions: self.questions,
            messages_lan: self.messages[Medium::Lan as usize],
            messages_pstn: self.messages[Medium::Pstn as usize],
            heartbeats: self.heartbeats,
            mirrored: self.mirrored,
            in_doubt: self.in_doubt,
            given_up: self.given_up,
            adopted: self.adopted,
            servers: servers.collect(),
            lans: parts.lans.clone(),
            bridges: parts.bridges.clone(),
            trunks: (parts.trunks.iter().cloned().zip(self.callers.of_trunks()))
                .map(|(trunk, [calls, incoming_calls])| record::Trunk {
                    calls,
                    incoming_calls,
                    ..trunk
                })
                .collect(),
            traffic: self.traffic.clone(),
            events,
            digest: four_grains(digest),
        }
    }
}
