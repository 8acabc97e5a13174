//! Samples the downtime that the probabilities of the fault states cannot give, because standbys
//! and health checks remember earlier events: which primary failed first, how long a fault has
//! waited for a crew, or that a server has only just returned.
//!
//! Each sampled outage is replayed through the simulator's own rules for standbys and health
//! checks. Only the difference from the computed downtime is estimated (a control variate), so the
//! result stays exact if history plays no part.
//!
//! Without failback, an outage also decides which server is active in the next. The roles that an outage leaves are kept
//! with a probability in proportion to its weight. Each assignment of roles then starts its true share of the outages.

use super::chain::FaultChain;
use super::downtime::{self, AgeClasses, AgedFault};
use super::outages::{Outage, OutageSampler};
use crate::base::engine::RandomStreams;
use crate::base::ordering::{CompactMap, StableSort as _};
use crate::base::statistics::interval::{self, DEFAULT_CONFIDENCE};
use crate::base::units::{Span, Time};
use crate::scenario::Scenario;
use crate::simulation::{ReactionReplay, Reactions, Served, ServiceModel, is_service_down};
use crate::sizing::results::year::{Obstacle, PartShare, YearlyDowntime};

/// Outages are sampled until they have this many failures in all.
const FAILURES: usize = 30_000;
/// If all parts work for less than this fraction of the time, too few outages end.
const MIN_ALL_UP: f64 = 0.01;

/// Corrects the computed `total` and `shares`. `all_up` is the probability that all parts work.
pub(super) fn correct<'a>(
    scenario: &'a Scenario,
    (chain, model): (&'a FaultChain, &'a ServiceModel<'a>),
    all_up: f64,
    mut total: YearlyDowntime,
    shares: &mut [PartShare],
) -> Result<YearlyDowntime, Obstacle> {
    if !model.depends_on_history() {
        return Ok(total);
    }
    if all_up < MIN_ALL_UP {
        return Err(Obstacle::TooManyFailures);
    }
    let mut sampler = OutageSampler::new(scenario, chain, model, all_up);
    let mut random = RandomStreams::new(scenario.seed, 0).stream("takeovers of a year");
    let mut replayer = Replayer {
        chain,
        model,
        classes: AgeClasses::new(chain, model),
        indices: CompactMap::new(),
        phases: Vec::new(),
    };
    let mut outages = Vec::new();
    let mut failures = 0;
    while failures < FAILURES {
        let outage = sampler.draw_candidate(&mut random);
        failures += outage.failures.len();
        outages.push(outage);
    }
    let highest_weight = outages.iter().map(|outage| outage.weight).fold(0.0, f64::max);
    let mut roles = ReactionReplay::new(model).roles;
    let mut estimates = Vec::new();
    for outage in &outages {
        let mut replay = ReactionReplay::new(model);
        replay.roles.clone_from(&roles);
        estimates.push(replayer.replay(outage, &mut replay));
        if random.unit_open() * highest_weight < outage.weight {
            roles = replay.roles;
        }
    }
    for (key, &index) in &replayer.indices {
        let Phase { computed, actual, weighted_seconds } = replayer.phases[index];
        let seconds = weighted_seconds / estimates.len() as f64;
        if computed != actual {
            downtime::add(&mut total, model, computed, -seconds);
            downtime::add(&mut total, model, actual, seconds);
        }
        match [computed, actual].map(is_service_down) {
            [true, false] => downtime::blame(chain, model, &key.faults, -seconds, shares),
            [false, true] => downtime::blame(chain, model, &key.suspects(), seconds, shares),
            _ => {}
        }
    }
    let interval = interval::mean(&estimates, DEFAULT_CONFIDENCE).and_then(|it| it.interval);
    total.margin = interval.map_or(0.0, |it| (it.high - it.low) / 2.0);
    let figures = [&mut total.any, &mut total.weighted].into_iter();
    let figures = figures.chain(total.by_direction.iter_mut().flatten());
    for seconds in figures.chain(shares.iter_mut().map(|it| &mut it.downtime)) {
        *seconds = seconds.max(0.0);
    }
    Ok(total)
}

/// The state during one phase of an outage.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
struct PhaseKey {
    /// The processes that are down, with their ages as the computation sees them.
    faults: Vec<AgedFault>,
    /// The process that was repaired last, while standbys or health checks are still reacting.
    just_repaired: Option<usize>,
    reactions: Reactions,
}

impl PhaseKey {
    /// Returns the faults that can be to blame for a delayed takeover or return.
    fn suspects(&self) -> Vec<AgedFault> {
        let processes = self.faults.iter().map(|it| it.0).chain(self.just_repaired);
        processes.map(|process| (process, Span::ZERO)).collect()
    }
}

/// The traffic that gets through in a phase, and the weighted time of all such phases so far.
#[derive(Clone, Copy, Debug)]
struct Phase {
    computed: Served,
    actual: Served,
    weighted_seconds: f64,
}

struct Replayer<'a> {
    chain: &'a FaultChain,
    model: &'a ServiceModel<'a>,
    classes: AgeClasses,
    /// The index of each distinct phase in `phases`.
    indices: CompactMap<PhaseKey, usize>,
    phases: Vec<Phase>,
}

impl Replayer<'_> {
    /// Adds the phases of `outage`. Returns its estimate of the error of the computed downtime.
    fn replay(&mut self, outage: &Outage, replay: &mut ReactionReplay<'_>) -> f64 {
        let changes = outage.failures.iter().flat_map(|failure| {
            [(failure.from, failure.process, true), (failure.until, failure.process, false)]
        });
        let mut changes: Vec<_> = changes.collect();
        changes.stable_sort_by(|a, b| a.0.total_cmp(&b.0));
        // The clock stands still while nothing is pending, so that long repairs cannot overflow it.
        let mut now = Time::ZERO;
        let mut down = CompactMap::new();
        let mut error = 0.0;
        for (index, &(at, process, is_failure)) in changes.iter().enumerate() {
            if is_failure {
                down.insert(process, now);
            } else {
                down.remove(&process);
            }
            let parts = self.chain.parts_of(down.keys().copied());
            let hung = self.chain.hung_parts(down.keys().copied());
            let mut remaining = changes.get(index + 1).map_or(f64::INFINITY, |next| next.0 - at);
            while remaining > 0.0 {
                let (reactions, next_reaction) = replay.advance(now, &parts, &hung);
                let next_class = down.values().filter_map(|&it| self.classes.next_change(it, now));
                let next = next_class.chain(next_reaction).min();
                let seconds = next.map_or(remaining, |it| it.since(now).as_secs_f64());
                let seconds = seconds.min(remaining);
                if seconds.is_infinite() {
                    break;
                }
                let aged = |(&process, &since)| (process, self.classes.of(now.since(since)));
                let key = PhaseKey {
                    faults: down.iter().map(aged).collect(),
                    just_repaired: (!is_failure && next_reaction.is_some()).then_some(process),
                    reactions,
                };
                error += self.add_phase(key, outage.weight * seconds);
                remaining -= seconds;
                if let Some(next) = next {
                    now = if remaining > 0.0 { next } else { now + Span::from_secs_f64(seconds) };
                }
            }
        }
        error
    }

    /// Returns the downtime by which the phase differs from the computation.
    fn add_phase(&mut self, key: PhaseKey, weighted_seconds: f64) -> f64 {
        let chain = self.chain;
        let model = self.model;
        let phases = &mut self.phases;
        let index = *self.indices.entry(key).or_insert_with_key(|key| {
            let processes = key.faults.iter().map(|it| it.0);
            let parts = chain.parts_of(processes.clone());
            let hung = chain.hung_parts(processes);
            phases.push(Phase {
                computed: downtime::served(chain, model, key.faults.iter().copied()),
                actual: model.served_with(&parts, &hung, &key.reactions),
                weighted_seconds: 0.0,
            });
            phases.len() - 1
        });
        let phase = &mut phases[index];
        phase.weighted_seconds += weighted_seconds;
        let [computed, actual] = [phase.computed, phase.actual].map(is_service_down).map(f64::from);
        (actual - computed) * weighted_seconds
    }
}
