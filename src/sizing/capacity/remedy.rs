//! Identifies the bottleneck when more lines or channels do not help. It is normally the obstacle,
//! such as an outage or a full disk, that affects the most calls and faxes in a trial (the runs of
//! one configuration in one operating condition).

use super::observer::{Affected, RunObservation};
use super::resource::SizedResource;
use super::trial::{PlanRuns, Situation, Trial};
use crate::analysis::experiment::causes::{CAPACITIES, MIN_RELIEF, needed_together};
use crate::base::ids::Part;
use crate::base::units::Span;
use crate::record::causes::Cause;
use crate::record::events::{Direction, Obstacle};
use crate::record::metrics;
use crate::record::metrics::Subject;
use crate::record::reruns::{Relief, ReliefKind};
use crate::scenario::{FaultSchedule, Scenario};
use crate::simulation::{ServiceModel, is_service_down};
use crate::sizing::results::capacity::{Bottleneck, Counter};

/// A test of a shortage simulates about this many faxes, in at least `MIN_TEST_RUNS` runs.
const TEST_FAXES: f64 = 20_000.0;
const MIN_TEST_RUNS: usize = 4;

/// Returns the bottleneck that keeps the target with index `target` from being met, unless it is the
/// resource being sized or the runs do not reveal one. Faxes also wait for lines, channels or disks
/// when something else holds them up, so a shortage counts only if runs without it do better.
pub(super) fn find_bottleneck<E>(
    trial: &Trial<'_>,
    target: usize,
    source: PlanRuns<'_, E>,
) -> Result<Option<Bottleneck>, E> {
    let situation = trial.situation;
    let is_other = |bottleneck: &Bottleneck| {
        let resource = situation.resource.as_ref();
        !resource.is_some_and(|sized| is_sized_resource(bottleneck, sized, situation.scenario()))
    };
    let first = likely_bottleneck(trial, target).filter(is_other);
    let Some((case, check)) = trial.evaluator.worst_for_target(target) else {
        return Ok(first);
    };
    let scenario = trial.scenario(case);
    let mut tests = TargetTests { trial, target, case, check, remaining: None, source };
    let needed = match first.as_ref().map(|first| (first, relief_for(first, situation))) {
        // An outage delays faxes, but they may be late only because the site cannot catch up.
        Some((Bottleneck::Outage(_) | Bottleneck::HeldUp(_), _)) => {
            let both = [ReliefKind::Lines, ReliefKind::Channels]
                .map(|kind| of_working_parts(kind, situation));
            let both: Vec<_> = both.into_iter().flatten().collect();
            let needed =
                needed_together(&both, 1.0, &mut |reliefs| tests.relief(reliefs).map(Some))?;
            if needed.is_empty() {
                return Ok(first);
            }
            needed
        }
        Some((_, Some(suspect))) => {
            let mut all = vec![suspect.clone()];
            if tests.relief(&all)? >= MIN_RELIEF {
                return Ok(first);
            }
            let others = CAPACITIES.into_iter().filter(|&kind| kind != suspect.kind);
            all.extend(others.filter_map(|kind| of_working_parts(kind, situation)));
            let needed =
                needed_together(&all, MIN_RELIEF, &mut |reliefs| tests.relief(reliefs).map(Some))?;
            if needed.contains(&suspect) {
                return Ok(first);
            }
            if needed.is_empty() {
                return Ok(tests.remaining.filter(|other| relief_for(other, situation).is_none()));
            }
            needed
        }
        _ => return Ok(first),
    };
    Ok(needed.iter().map(|relief| shortage_of(relief, scenario)).find(is_other))
}

/// Measures a target in its worst case and check, after changes to the site.
struct TargetTests<'t, 'r, E> {
    trial: &'t Trial<'t>,
    target: usize,
    case: usize,
    check: usize,
    /// The bottleneck that the latest runs suggest.
    remaining: Option<Bottleneck>,
    source: PlanRuns<'r, E>,
}

impl<E> TargetTests<'_, '_, E> {
    /// Returns the fraction of the distance from the limit that `reliefs` remove, up to 1.
    fn relief(&mut self, reliefs: &[Relief]) -> Result<f64, E> {
        let (mut scenario, runs) =
            (self.trial.scenario(self.case).clone(), self.trial.evaluator.runs(self.case));
        let count =
            runs.len().min(MIN_TEST_RUNS.max((TEST_FAXES / scenario.simulated_faxes()) as usize));
        for relief in reliefs {
            relief.apply_to(&mut scenario);
        }
        let relieved = self.trial.situation.with_only(self.case, scenario);
        let mut test = Trial::new(&relieved, self.trial.evaluator.judge(), &|_| {});
        test.extend_all(count as u32, self.source, "causes")?;
        self.remaining = likely_bottleneck(&test, self.target);
        let [before, after] =
            [&runs[..count], test.evaluator.runs(0)].map(|runs| self.shortfall(runs));
        Ok(if before > 0.0 {
            (1.0 - after / before).min(1.0)
        } else {
            // These few runs meet the target, so they can only show that a change is of some use.
            MIN_RELIEF * f64::from(after < before)
        })
    }

    fn shortfall(&self, runs: &[RunObservation]) -> f64 {
        let criteria = &self.trial.situation.criteria;
        let claim = criteria.claim(self.check);
        let value =
            criteria.estimate(&criteria.checks[self.check], runs).value().unwrap_or(claim.limit);
        if claim.is_upper_bound() { value - claim.limit } else { claim.limit - value }
    }
}

/// Returns plenty of what `bottleneck` lacks, if that is a shortage.
fn relief_for(bottleneck: &Bottleneck, situation: &Situation) -> Option<Relief> {
    let kind = match bottleneck {
        Bottleneck::Lines(None) => return of_working_parts(ReliefKind::Lines, situation),
        Bottleneck::Channels(None) => return of_working_parts(ReliefKind::Channels, situation),
        Bottleneck::Lines(_) => ReliefKind::Lines,
        Bottleneck::Channels(_) => ReliefKind::Channels,
        Bottleneck::Disk(_) => ReliefKind::Disk,
        Bottleneck::CallRate(..) => ReliefKind::CallRate,
        Bottleneck::Delay(Cause::Coding) => ReliefKind::Rendering,
        _ => return None,
    };
    Relief::ample(kind, situation.scenario())
}

fn of_working_parts(kind: ReliefKind, situation: &Situation) -> Option<Relief> {
    let mut relief = Relief::ample(kind, situation.scenario())?;
    relief.parts.retain(|own| situation.can_work(own.part.server().map_or(own.part, Part::Server)));
    (!relief.parts.is_empty()).then_some(relief)
}

fn shortage_of(relief: &Relief, scenario: &Scenario) -> Bottleneck {
    match (relief.kind, relief.parts[0].part) {
        (ReliefKind::Lines, _) => Bottleneck::Lines(None),
        (ReliefKind::Channels, _) => Bottleneck::Channels(None),
        (ReliefKind::Disk, _) => {
            let smallest = scenario.sites().into_iter().min_by_key(|server| server.disk);
            Bottleneck::Disk(smallest.expect("there is a server").name)
        }
        (ReliefKind::Rendering, _) => Bottleneck::Delay(Cause::Coding),
        (_, Part::Trunk(trunk)) => to_bottleneck(Obstacle::CallRate(trunk), None, scenario),
        _ => Bottleneck::Delay(Cause::Transfer),
    }
}

/// Returns the bottleneck that the obstacles suggest, in the case with the worst result for `target`.
fn likely_bottleneck(trial: &Trial<'_>, target: usize) -> Option<Bottleneck> {
    let (case, _) = trial.evaluator.worst_for_target(target)?;
    let (runs, scenario) = (trial.evaluator.runs(case), &trial.situation.cases[case].scenario);
    let metric = &trial.situation.criteria.claims[target].measure;
    let policy = scenario.policy_named(scenario.policy);
    if let Some(trunk) = metrics::voice_trunk(metric) {
        return Some(Bottleneck::Channels(Some(trunk.to_owned())));
    }
    if metrics::subject(metric) == Subject::Lost {
        let has_one_copy = policy.is_some_and(|policy| policy.assumptions().copies < 2);
        let has_lost_faxes = runs
            .iter()
            .any(|run| run.counts.get(Counter::Unread) + run.counts.get(Counter::Lost) > 0.0);
        return (has_one_copy && has_lost_faxes && trial.situation.kind.outage().is_some())
            .then_some(Bottleneck::SingleCopy);
    }
    // The number of calls and faxes that each obstacle affected, over all runs.
    let mut totals: Vec<(Obstacle, u64)> = Vec::new();
    for &(_, obstacle, count) in
        runs.iter().flat_map(|run| &run.obstacles).filter(|it| affects_metric(it.0, metric))
    {
        match totals.iter_mut().find(|(existing, _)| *existing == obstacle) {
            Some((_, total)) => *total += u64::from(count),
            None => totals.push((obstacle, count.into())),
        }
    }
    let (dominant, dominant_count) = totals.iter().copied().max_by_key(|(_, count)| *count)?;
    // A shortage is only a symptom if packet loss wastes a quarter of the call time.
    let seconds = |counter| runs.iter().map(|run| run.counts.get(counter)).sum::<f64>();
    let is_shortage =
        matches!(dominant, Obstacle::Lines(_) | Obstacle::Channels(_) | Obstacle::Disk(_));
    let mut trunks = (0..scenario.trunks.len()).map(Into::into);
    if is_shortage
        && 3.0 * seconds(Counter::DroppedSeconds) >= seconds(Counter::CallSeconds)
        && let Some(trunk) = trunks.find(|&it| scenario.redundancy_options(it).is_some())
    {
        return Some(to_bottleneck(Obstacle::TrunkErrors(trunk), None, scenario));
    }
    // A full disk may be only a symptom: the faxes that fill it may be waiting for lines or
    // channels. So blame the lines or channels instead if they affected at least a quarter as many
    // faxes as the disk did.
    let line_shortages = totals.iter().filter(|total| {
        matches!(total.0, Obstacle::Lines(_) | Obstacle::Channels(_) | Obstacle::CallRate(_))
    });
    let root_cause = line_shortages
        .max_by_key(|it| it.1)
        .filter(|it| matches!(dominant, Obstacle::Disk(_)) && it.1 * 4 >= dominant_count);
    Some(to_bottleneck(
        root_cause.map_or(dominant, |cause| cause.0),
        metrics::direction(metric),
        scenario,
    ))
}

/// Returns whether an obstacle for the `affected` calls or faxes makes `metric` worse.
fn affects_metric(affected: Affected, metric: &str) -> bool {
    let subject = metrics::subject(metric);
    let direction = match affected {
        Affected::RejectedCall => {
            return subject == Subject::BusySignals && metrics::direction(metric).is_none();
        }
        // Outgoing calls to a busy number are unrelated to unanswered incoming calls.
        _ if subject.is_about_calls() => {
            return affected == Affected::Call && subject != Subject::FarEndBusy;
        }
        Affected::Call => Direction::Incoming,
        Affected::Fax(direction) => direction,
    };
    let counts_delays_or_failures = matches!(
        subject,
        Subject::Within
            | Subject::DeliveryTime
            | Subject::Wait
            | Subject::LongWait
            | Subject::Late
            | Subject::LateResults
            | Subject::Blocked
            | Subject::BlockedVoice
            | Subject::Rejected
            | Subject::Failed
            | Subject::Delivered
            | Subject::DeliveredShare
            | Subject::Undelivered
            | Subject::Accessibility
    );
    counts_delays_or_failures
        && metrics::direction(metric).is_none_or(|measured| measured == direction)
}

/// Returns why the outage of `part` makes calls or faxes fail, in one `direction` or in all.
fn outage_bottleneck(part: Part, direction: Option<Direction>, scenario: &Scenario) -> Bottleneck {
    let (model, component) = (ServiceModel::new(scenario), scenario.component(part));
    let faults: Vec<_> = scenario.active_faults().collect();
    // The parts of a failure domain or a server group fail together.
    let is_one_outage = match &faults[..] {
        [_] => true,
        [first, others @ ..] => {
            matches!(first.when, FaultSchedule::At { .. })
                && others.iter().all(|it| it.when == first.when)
        }
        [] => false,
    };
    let unreplaced = if scenario.queue_lan().map(Part::Lan) == Some(part) {
        Bottleneck::QueueCutOff(component.clone())
    } else {
        Bottleneck::Outage(component.clone())
    };
    if !is_one_outage || faults.iter().all(|it| it.part != part) {
        let is_replaced = model.cut_off(model.served(&[part])) == 0.0;
        return if is_replaced { Bottleneck::HeldUp(component) } else { unreplaced };
    }
    let served_at = |age| {
        let mut served = model.served_in_own_faults(age);
        for (index, fraction) in served.iter_mut().enumerate() {
            fraction.take_if(|_| direction.is_some_and(|measured| measured as usize != index));
        }
        served
    };
    let [at_once, in_the_end] = [Span::ZERO, Span::MAX].map(served_at);
    let lacks_overflow = scenario.load_balancers().any(|(_, balancer)| !balancer.overflow);
    let has_running_server =
        matches!(&faults[..], [fault] if matches!(fault.part, Part::Modem(_) | Part::Disk(_)));
    let lacks_check = has_running_server
        && !scenario.has_service_check()
        && model.cut_off(in_the_end) > 0.0
        && model.cut_off(ServiceModel::new(&scenario.with_service_check()).served(&[part])) == 0.0;
    if lacks_check && !lacks_overflow {
        Bottleneck::NoServiceCheck(component)
    } else if is_service_down(in_the_end) && faults.len() == 1 {
        Bottleneck::SinglePoint(component)
    } else if is_service_down(in_the_end) || matches!(unreplaced, Bottleneck::QueueCutOff(_)) {
        unreplaced
    } else if model.cut_off(at_once) > model.cut_off(in_the_end) {
        Bottleneck::SlowTakeover(
            component,
            takeover_delay_keys(scenario, &|age| model.cut_off(served_at(age))),
        )
    } else if lacks_overflow && in_the_end[Direction::Incoming as usize].is_some_and(|it| it < 1.0)
    {
        Bottleneck::NoOverflow(component)
    } else if model.cut_off(in_the_end) == 0.0 {
        Bottleneck::HeldUp(component)
    } else {
        unreplaced
    }
}

/// Returns why faxes that were stored on `part` are late or lost when it fails.
fn held_fax_bottleneck(
    part: Part,
    direction: Option<Direction>,
    scenario: &Scenario,
) -> Bottleneck {
    let assumptions = scenario.policy_named(scenario.policy).map(|policy| policy.assumptions());
    let has_one_copy = assumptions.is_some_and(|it| it.copies < 2 && !it.has_queue);
    match outage_bottleneck(part, direction, scenario) {
        bottleneck @ Bottleneck::SinglePoint(_) => bottleneck,
        _ if has_one_copy => Bottleneck::SingleCopy,
        bottleneck => bottleneck,
    }
}

/// Returns the keys of the delays at whose end more traffic gets through. `cut_off_at` gives the
/// traffic that does not, at a time after the failure.
fn takeover_delay_keys(scenario: &Scenario, cut_off_at: &dyn Fn(Span) -> f64) -> Vec<&'static str> {
    let standbys = (0..scenario.servers.len()).filter_map(|server| scenario.standby(server.into()));
    let mut delays: Vec<_> =
        standbys.map(|standby| ("switchover-time", standby.switchover_time)).collect();
    delays.extend(
        scenario
            .load_balancers()
            .map(|(_, balancer)| ("health-check-delay", balancer.health_check_delay)),
    );
    let trunk_checks =
        (0..scenario.trunks.len()).filter_map(|trunk| scenario.trunk_check_delay(trunk.into()));
    delays.extend(trunk_checks.map(|delay| ("health-check-delay", delay)));
    delays.push(("failover-time", scenario.failover_time()));
    delays.extend(scenario.reroute_time().map(|time| ("reroute-time", time)));
    delays.retain(|&(_, delay)| {
        cut_off_at(delay) < cut_off_at(delay.saturating_sub(Span::from_nanos(1)))
    });
    delays.dedup_by_key(|(key, _)| *key);
    delays.into_iter().map(|(key, _)| key).collect()
}

fn to_bottleneck(
    obstacle: Obstacle,
    direction: Option<Direction>,
    scenario: &Scenario,
) -> Bottleneck {
    match obstacle {
        Obstacle::Outage(part) => outage_bottleneck(part, direction, scenario),
        Obstacle::HeldBy(part) => held_fax_bottleneck(part, direction, scenario),
        Obstacle::DroppedBy(part) => match outage_bottleneck(part, direction, scenario) {
            Bottleneck::Outage(component) | Bottleneck::HeldUp(component) => {
                Bottleneck::DroppedCallers(component)
            }
            bottleneck => bottleneck,
        },
        Obstacle::NoFailover => Bottleneck::NoFailover,
        Obstacle::NumberWithoutTrunk => Bottleneck::NumberWithoutTrunk,
        Obstacle::Lines(server) => {
            Bottleneck::Lines(server.map(|it| scenario.server_name(it).to_owned()))
        }
        Obstacle::Channels(trunk) => {
            let only_trunk = (scenario.trunks.len() == 1).then_some(0);
            Bottleneck::Channels(
                trunk
                    .map_or(only_trunk, |it| Some(it.index()))
                    .map(|it| scenario.trunks[it].name.clone()),
            )
        }
        Obstacle::Disk(server) => Bottleneck::Disk(scenario.server_name(server).to_owned()),
        Obstacle::SecondCopy => Bottleneck::SecondCopy,
        Obstacle::TrunkErrors(trunk) => {
            Bottleneck::TrunkErrors(scenario.trunks[trunk.index()].name.clone())
        }
        Obstacle::CallTimeLimit(trunk) => {
            Bottleneck::CallTimeLimit(scenario.trunks[trunk.index()].name.clone())
        }
        Obstacle::CallRate(trunk) => {
            let limits = scenario.call_limits(trunk);
            let keys = [
                limits.max_calls_per_second.map(|_| "max-calls-per-second"),
                limits.max_calls_per_minute.map(|_| "max-calls-per-minute"),
            ];
            Bottleneck::CallRate(
                scenario.trunks[trunk.index()].name.clone(),
                keys.into_iter().flatten().collect(),
            )
        }
        Obstacle::Destination => Bottleneck::Destinations,
        Obstacle::Other(cause) => Bottleneck::Delay(cause),
    }
}

/// Returns whether `bottleneck` is the resource that is being sized. A bottleneck that names no
/// particular server or trunk matches any resource of its kind.
fn is_sized_resource(
    bottleneck: &Bottleneck,
    resource: &SizedResource,
    scenario: &Scenario,
) -> bool {
    match (bottleneck, resource) {
        (Bottleneck::Lines(None), SizedResource::Lines(_))
        | (Bottleneck::Channels(None), SizedResource::Channels(_))
        | (Bottleneck::Channels(_), SizedResource::Trunks(_)) => true,
        (Bottleneck::Lines(Some(name)), SizedResource::Lines(servers)) => {
            servers.iter().any(|&server| scenario.servers[server].name == *name)
        }
        (Bottleneck::Channels(Some(name)), SizedResource::Channels(trunk)) => {
            scenario.trunks[*trunk].name == *name
        }
        _ => false,
    }
}

/// Returns the resource that relieves `bottleneck`, if a single number sizes it: the lines of each
/// working server, or the channels of one trunk.
pub(super) fn resource_for(
    bottleneck: &Bottleneck,
    situation: &Situation,
) -> Option<SizedResource> {
    let scenario = situation.scenario();
    let works = |part| situation.can_work(part);
    match bottleneck {
        Bottleneck::Lines(_) => {
            let servers = (0..scenario.servers.len()).filter(|&it| works(Part::Server(it.into())));
            let servers: Vec<_> = servers.collect();
            (!servers.is_empty()).then_some(SizedResource::Lines(servers))
        }
        Bottleneck::Channels(Some(name)) => {
            scenario.trunks.iter().position(|it| it.name == *name).map(SizedResource::Channels)
        }
        Bottleneck::Channels(None) => {
            let mut trunks = (0..scenario.trunks.len()).filter(|&it| works(Part::Trunk(it.into())));
            trunks.next().filter(|_| trunks.next().is_none()).map(SizedResource::Channels)
        }
        _ => None,
    }
}
