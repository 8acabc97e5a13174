//! The course of a run: its measures over time are read at so many instants, whatever happens between them,
//! so that neither memory nor the path of an event knows of it; an observer keeps the rest.

use std::collections::BTreeMap;

use crate::ids::ServerId;
use crate::record::course::{
    Course, LanCourse, Network, Outage, Remarkable, ServerCourse, TrunkCourse,
};
use crate::record::{Record, Results};
use crate::scenario::{Drain, Scenario};
use crate::simulation::faxes::jobs::Outcome;
use crate::simulation::observer::{Observer, Settlement, TraceEvent};
use crate::simulation::{Finished, Progress, Simulation, measured};
use crate::units::Time;

/// Stretches of a course.
pub(crate) const STRETCHES: usize = 360;

/// Outages that are kept.
const OUTAGES: usize = 200;

/// Jobs that are kept of each kind.
const REMARKABLE: usize = 5;

/// Watches a run for what its measures over time don't tell.
#[derive(Debug)]
struct Chronicle<'s> {
    scenario: &'s Scenario,
    /// By server: documents that were handed over, and taken over, in each stretch.
    takeovers: Vec<[Vec<u32>; 2]>,
    /// By trunk: calls that it turned away in each stretch.
    turned_away: Vec<Vec<u32>>,
    outages: Vec<Outage>,
    more_outages: u64,
    /// Where the outages are that go on, by part, as far as they are kept.
    open: BTreeMap<(String, &'static str), Vec<Option<usize>>>,
    slowest: Vec<Remarkable>,
    failed: BTreeMap<&'static str, Vec<Remarkable>>,
}

impl<'s> Chronicle<'s> {
    /// Of a run that has not begun.
    fn new(scenario: &'s Scenario) -> Self {
        let sites = scenario.sites().len();
        let none = || [vec![0; STRETCHES], vec![0; STRETCHES]];
        Self {
            scenario,
            takeovers: (0..sites).map(|_| none()).collect(),
            turned_away: vec![vec![0; STRETCHES]; scenario.trunks.len()],
            outages: Vec::new(),
            more_outages: 0,
            open: BTreeMap::new(),
            slowest: Vec::new(),
            failed: BTreeMap::new(),
        }
    }

    /// The stretch of an instant, if it is in one.
    fn stretch(&self, now: Time) -> Option<usize> {
        let Scenario { warm_up, length, .. } = *self.scenario;
        let passed = now.since(Time::ZERO).as_nanos().checked_sub(warm_up.as_nanos())?;
        let all = length.as_nanos() - warm_up.as_nanos();
        let number = u128::from(passed) * STRETCHES as u128 / u128::from(all.max(1));
        Some((number as usize).min(STRETCHES - 1))
    }

    /// Where it is kept, if there is room.
    fn keep(&mut self, outage: Outage) -> Option<usize> {
        if self.outages.len() == OUTAGES {
            self.more_outages += 1;
            return None;
        }
        self.outages.push(outage);
        Some(self.outages.len() - 1)
    }

    fn begins(&mut self, now: Time, of: &str, what: &'static str) {
        let of = of.to_owned();
        let key = (of.clone(), what);
        let place = self.keep(Outage { of, what, from: now.as_secs_f64(), until: None });
        self.open.entry(key).or_default().push(place);
    }

    fn ends(&mut self, now: Time, of: &str, what: &'static str) {
        let open = self.open.get_mut(&(of.to_owned(), what)).filter(|open| !open.is_empty());
        if let Some(place) = open.and_then(|open| open.remove(0)) {
            self.outages[place].until = Some(now.as_secs_f64());
        }
    }

    /// A drain ends as planned, whether its server has stopped or not.
    fn drain_begins(&mut self, now: Time, server: ServerId) {
        let scenario = self.scenario;
        let this = |drain: &&Drain| drain.server.id() == server && drain.at == now;
        let end = scenario.drains.iter().find(this).map(|drain| now + drain.r#for);
        let until = end.filter(|end| *end <= Time::ZERO + scenario.length);
        let of = scenario.server_name(server).to_owned();
        let until = until.map(Time::as_secs_f64);
        self.keep(Outage { of, what: "drain", from: now.as_secs_f64(), until });
    }

    fn takes_over(&mut self, now: Time, asker: ServerId, helper: ServerId) {
        if let Some(stretch) = self.stretch(now) {
            self.takeovers[asker.index()][0][stretch] += 1;
            self.takeovers[helper.index()][1][stretch] += 1;
        }
    }

    fn settled(&mut self, now: Time, settlement: &Settlement) {
        let outcome = match settlement.outcome {
            Some(Outcome::Delivered) => "delivered",
            Some(Outcome::Refused) => "refused",
            Some(Outcome::Abandoned) => "abandoned",
            Some(Outcome::Lost) => "lost",
            None => "in flight",
        };
        let job = Remarkable {
            job: settlement.job.0,
            outcome,
            arrived: settlement.arrived.as_secs_f64(),
            took: now.since(settlement.arrived).as_secs_f64(),
            story: Vec::new(),
        };
        if settlement.outcome == Some(Outcome::Delivered) {
            let place = self.slowest.partition_point(|slower| slower.took >= job.took);
            self.slowest.insert(place, job);
            self.slowest.truncate(REMARKABLE);
        } else {
            let failed = self.failed.entry(outcome).or_default();
            if failed.len() < REMARKABLE {
                failed.push(job);
            }
        }
    }
}

impl Observer for Chronicle<'_> {
    fn see(&mut self, now: Time, happening: &TraceEvent) {
        let scenario = self.scenario;
        match *happening {
            TraceEvent::FaultBegins { part, .. } => {
                self.begins(now, part.owner(scenario), part.noun());
            }
            TraceEvent::Repaired { part, .. } => self.ends(now, part.owner(scenario), part.noun()),
            TraceEvent::GoesSlow(server) => {
                self.begins(now, scenario.server_name(server), "slow imaging");
            }
            TraceEvent::SlowNoMore(server) => {
                self.ends(now, scenario.server_name(server), "slow imaging");
            }
            TraceEvent::DrainBegins(server) => self.drain_begins(now, server),
            TraceEvent::Takeover(takeover) => self.takes_over(now, takeover.asker, takeover.helper),
            TraceEvent::Settled(ref settlement) => self.settled(now, settlement),
            TraceEvent::TurnedAway { trunk, .. } => {
                if let Some(stretch) = self.stretch(now) {
                    self.turned_away[trunk.index()][stretch] += 1;
                }
            }
            _ => {}
        }
    }
}

/// What the parts have measured until an instant, as integrals over time.
struct Reading {
    /// By server: busy lines, octets stored, documents that wait for a line.
    servers: Vec<[u128; 3]>,
    /// By LAN: octets carried.
    lans: Vec<u128>,
    /// By trunk: busy channels, and whether all are.
    trunks: Vec<[u128; 2]>,
    in_system: u128,
}

impl Reading {
    fn of<O: Observer>(simulation: &Simulation<'_, O>) -> Self {
        let now = simulation.now;
        let servers = simulation.sites.iter().map(|site| {
            let waiting = site.waiting_for_line.integral(now);
            [site.lines.busy_integral(now), site.occupancy.used.integral(now), waiting]
        });
        let lans = 0..simulation.scenario.lans.len();
        let octets = |lan: usize| simulation.lans.model().octets_carried(lan.into(), now).get();
        Self {
            servers: servers.collect(),
            lans: lans.map(|lan| octets(lan).into()).collect(),
            trunks: simulation
                .telephony
                .trunks()
                .measured(now)
                .map(|it| [it.busy, it.all_busy])
                .collect(),
            in_system: simulation.faxes.census().integrals(now)[0],
        }
    }
}

/// The means of each stretch, from one reading to the next.
fn means(readings: &[Reading], nanos: f64, of: impl Fn(&Reading) -> u128) -> Vec<f64> {
    readings.windows(2).map(|pair| (of(&pair[1]) - of(&pair[0])) as f64 / nanos).collect()
}

/// Runs the scenario to its end before an observer; what has been measured, and how it went. `None` when
/// `progress` says no.
pub fn run_with_course(
    scenario: &Scenario,
    observer: &mut dyn Observer,
    progress: Progress,
) -> Option<(Record, Course)> {
    let (results, course) = results_with_course(scenario, observer, progress)?;
    Some((results.record, course))
}

/// The same, with all that is measured.
pub(crate) fn results_with_course(
    scenario: &Scenario,
    observer: &mut dyn Observer,
    progress: Progress,
) -> Option<(Results, Course)> {
    let mut chronicle = Chronicle::new(scenario);
    let mut both = (&mut chronicle, observer);
    let mut run = measured(scenario, &mut both);
    let length = scenario.length.as_nanos() - scenario.warm_up.as_nanos();
    let mut readings = Vec::with_capacity(STRETCHES + 1);
    for stretch in 0..=STRETCHES {
        let until = run.end_of_stretch(stretch, STRETCHES);
        run.run_until(until, progress)?;
        readings.push(Reading::of(&run));
    }
    let Finished { observer: (measures, _), digest, events, parts, .. } = run.finish();
    let results = measures.results(&parts, scenario, events, &digest);
    let nanos = length as f64 / STRETCHES as f64;
    let sites = scenario.sites();
    let of_server = |server: usize, which: usize| {
        means(&readings, nanos, |reading| reading.servers[server][which])
    };
    let servers = sites.iter().zip(chronicle.takeovers).enumerate();
    let servers = servers.map(|(server, (spec, [handed_over, helped]))| ServerCourse {
        name: spec.name.clone(),
        lines_busy: of_server(server, 0),
        stored: of_server(server, 1),
        waiting: of_server(server, 2),
        handed_over,
        helped,
    });
    let lans = scenario.lans.iter().enumerate().map(|(number, lan)| {
        // Octets over nanoseconds, as a share of the rate.
        let full = lan.rate.get() as f64 / 8e9;
        let octets = means(&readings, nanos, |reading| reading.lans[number]);
        LanCourse {
            name: lan.name.clone(),
            utilisation: octets.into_iter().map(|octets| octets / full).collect(),
        }
    });
    let trunks = scenario.trunks.iter().zip(chronicle.turned_away).enumerate();
    let of_trunk = |trunk: usize, which: usize| {
        means(&readings, nanos, |reading| reading.trunks[trunk][which])
    };
    let trunks = trunks.map(|(number, (trunk, turned_away))| TrunkCourse {
        name: trunk.name.clone(),
        channels: trunk.channels,
        channels_busy: of_trunk(number, 0),
        full: of_trunk(number, 1),
        turned_away,
    });
    let trunks = trunks.collect();
    let failed = chronicle.failed.into_values().flatten();
    let course = Course {
        from: scenario.warm_up.as_secs_f64(),
        stretch: nanos / 1e9,
        servers: servers.collect(),
        lans: lans.collect(),
        trunks,
        in_system: means(&readings, nanos, |reading| reading.in_system),
        outages: chronicle.outages,
        more_outages: chronicle.more_outages,
        delivery_times: measures.delivery_times(),
        remarkable: failed.chain(chronicle.slowest).collect(),
        network: network(scenario),
    };
    Some((results, course))
}

fn network(scenario: &Scenario) -> Network {
    let sites = scenario.sites();
    let lan_of = |number: usize| crate::ids::LanId::from(number);
    let lans = scenario.lans.iter().enumerate().map(|(number, lan)| {
        let on_it = sites.iter().filter(|site| site.lan.id() == lan_of(number));
        let terminals = scenario
            .terminals
            .iter()
            .filter(|terminal| terminal.lan.id() == lan_of(number))
            .count();
        (lan.name.clone(), on_it.map(|server| server.name.clone()).collect(), terminals)
    });
    let bridges = scenario.bridges.iter().map(|bridge| {
        let joins = bridge.joins.iter().map(|lan| scenario.lans[lan.id().index()].name.clone());
        (bridge.name.clone(), joins.collect())
    });
    Network {
        lans: lans.collect(),
        bridges: bridges.collect(),
        facsimiles: scenario.facsimiles.len(),
    }
}
