//! Finds why a design misses a target. As for the causes of one run, each suspect is removed in reruns: a shortage
//! gets plenty of what it lacks, and a free setting is changed. The measure is the distance of the target from its limit.

use std::slice;

use super::actions::{self, Action};
use super::remedies::{HARDENED, Remedy, RemedyList, purchases};
use crate::analysis::experiment::causes::{CAPACITIES, EXPLAINED, needed_together};
use crate::base::ids::{Part, TrunkId};
use crate::base::ordering::StableSort as _;
use crate::record::causes::Cause;
use crate::record::metrics;
use crate::record::metrics::Subject;
use crate::record::reruns::{Relief, ReliefKind};
use crate::record::sizing::TargetVerdict;
use crate::scenario::{LoadedScenario, Scenario};
use crate::simulation::{ServiceModel, is_service_down};
use crate::sizing::capacity::PlanJudge;
use crate::sizing::capacity::candidates::CandidateError;
use crate::sizing::capacity::resource::SizedResource;
use crate::sizing::impacts::selection::Failure;
use crate::sizing::results::capacity::{Assessment, TargetResult};
use crate::sizing::results::plan::{Bottleneck, BottleneckChange, Condition, Limit};

/// A rerun simulates about this many faxes, in at least `MIN_RUNS` runs.
const RERUN_FAXES: f64 = 10_000.0;
const MIN_RUNS: u32 = 4;
/// A target is cured once it has this slack.
const CURED_SLACK: f64 = 0.25;

/// A possible cause, with the change that removes it.
struct Suspect {
    relief: Relief,
    bottleneck: Bottleneck,
}

/// Returns the causes of the worst result in the `assessment` of `design`, the main one first. The lines or channels
/// that are being sized are not among them.
pub(crate) fn find_bottlenecks<E: From<CandidateError>>(
    judge: &mut PlanJudge<'_, '_, E>,
    design: &[String],
    condition: Condition,
    assessment: &Assessment,
) -> Result<Vec<Bottleneck>, E> {
    let worst = TargetResult::worst(&assessment.targets);
    let Some(result) =
        worst.filter(|result| result.applies && result.verdict != TargetVerdict::Yes)
    else {
        return Ok(Vec::new());
    };
    let site = judge
        .candidates
        .load(&[design, assessment.kind.overrides().unwrap_or_default()].concat())?;
    let scenario = &site.scenario;
    if scenario.dialled_numbers().into_iter().any(|number| !scenario.is_delivered(number)) {
        return Ok(vec![Bottleneck { limit: Limit::NumberWithoutTrunk, part: None, change: None }]);
    }
    let down = failed_parts(scenario, condition, result);
    let sized = judge.candidates.resource.filter(|sized| covers_all_parts(sized, scenario));
    let sized_limit =
        sized.map(|sized| if sized.noun() == "lines" { Limit::Lines } else { Limit::Channels });
    let runs = MIN_RUNS.max((RERUN_FAXES / scenario.simulated_faxes()) as u32).min(assessment.runs);
    let target =
        assessment.targets.iter().position(|other| other == result).expect("it is one of them");
    let mut reruns = Reruns { judge, design, condition, assessment, target, runs, before: 0.0 };
    reruns.before = reruns.slack(&[], &|_| {})?;
    if reruns.before >= CURED_SLACK {
        return Ok(Vec::new());
    }
    let mut suspects = settings(&site, &down);
    suspects.extend(shortages(&site));
    let needed =
        reruns.needed_reliefs(suspects.iter().map(|suspect| suspect.relief.clone()).collect())?;
    if needed.is_empty() {
        return Ok(Vec::from_iter(reruns.remaining_cause(&site, &down, result)?));
    }
    suspects.retain(|suspect| {
        needed.contains(&suspect.relief) && Some(suspect.bottleneck.limit) != sized_limit
    });
    suspects
        .stable_sort_by_key(|suspect| needed.iter().position(|relief| *relief == suspect.relief));
    Ok(suspects.into_iter().map(|suspect| suspect.bottleneck).collect())
}

fn covers_all_parts(resource: &SizedResource, scenario: &Scenario) -> bool {
    let equipment = scenario.equipment();
    let all = if resource.noun() == "lines" { equipment.lines } else { equipment.channels };
    match resource {
        // A situation may have changed the number of servers.
        SizedResource::Lines(servers) => servers.len() >= scenario.servers.len(),
        _ => resource.total_in(scenario) == all,
    }
}

/// Returns the parts of the outage in which a target has this `result`: those that its situation fails, or else those
/// of the file's fault that starts last before its window ends.
fn failed_parts(scenario: &Scenario, condition: Condition, result: &TargetResult) -> Vec<Part> {
    if let Some(components) = &result.failed_part {
        return components.iter().map(|component| component.part).collect();
    }
    let end = result.window.unwrap_or_else(|| scenario.measured_window()).until;
    let faults = scenario.active_faults().filter(|_| condition != Condition::WithoutFaults);
    let earlier = faults.filter(|fault| fault.when.earliest().is_none_or(|start| start < end));
    let Some(last) = earlier.max_by_key(|fault| fault.when.earliest()) else { return Vec::new() };
    scenario
        .active_faults()
        .filter(|fault| fault.name == last.name)
        .map(|fault| fault.part)
        .collect()
}

/// Returns the free settings that may help while these parts are `down`.
fn settings(site: &LoadedScenario, down: &[Part]) -> Vec<Suspect> {
    let mut actions = actions::free_actions(&site.scenario);
    // The other settings build on failover.
    actions.retain(|action| *action != Action::Failover);
    actions.insert(0, Action::Failover);
    let mut suspects = Vec::new();
    for action in actions {
        let limit = match action {
            Action::Overflow(_) => Limit::NoOverflow,
            _ if down.is_empty() => continue,
            Action::Failover => Limit::NoFailover,
            Action::ServiceCheck => Limit::NoServiceCheck,
            Action::Delay(..) => Limit::SlowTakeover,
            Action::AcceptOneCopy => Limit::SecondCopy,
            _ => continue,
        };
        let Some(change) = change_of(site, slice::from_ref(&action), &[]) else { continue };
        let is_about_part =
            matches!(limit, Limit::NoOverflow | Limit::NoServiceCheck | Limit::SlowTakeover);
        let part =
            down.first().filter(|_| is_about_part).map(|&part| site.scenario.component(part));
        suspects.push(Suspect {
            relief: Relief {
                kind: ReliefKind::Setting,
                names: change.set.clone(),
                parts: Vec::new(),
            },
            bottleneck: Bottleneck { limit, part, change: Some(change) },
        });
    }
    suspects
}

/// Returns the errors of each trunk, each kind of capacity, and the remote fax machines.
fn shortages(site: &LoadedScenario) -> Vec<Suspect> {
    let scenario = &site.scenario;
    let mut suspects = Vec::new();
    for (index, trunk) in scenario.trunks.iter().enumerate() {
        let id = TrunkId::from(index);
        let limit = match (scenario.call_limits(id).max_call_time, scenario.trunk_errors(id)) {
            (_, Some(_)) => Limit::TrunkErrors,
            (Some(_), None) => Limit::CallDuration,
            (None, None) => continue,
        };
        let change = change_of(site, &[Action::T38Redundancy(trunk.name.clone())], &[]);
        suspects.push(Suspect {
            relief: Relief::of_parts(ReliefKind::TrunkErrors, &[Part::Trunk(id)], scenario),
            bottleneck: Bottleneck {
                limit,
                part: Some(scenario.component(Part::Trunk(id))),
                change,
            },
        });
    }
    for relief in CAPACITIES.into_iter().filter_map(|kind| Relief::ample(kind, scenario)) {
        let only_part = (relief.parts.len() == 1).then(|| relief.parts[0].part);
        let smallest_disk =
            (0..scenario.servers.len()).min_by_key(|&server| scenario.servers[server].disk);
        let (limit, part) = match relief.kind {
            ReliefKind::Lines => (Limit::Lines, only_part.and_then(Part::server).map(Part::Server)),
            ReliefKind::Channels => (Limit::Channels, only_part),
            ReliefKind::CallRate => (Limit::CallRate, only_part),
            ReliefKind::Disk => {
                (Limit::Disk, smallest_disk.map(|server| Part::Server(server.into())))
            }
            ReliefKind::Rendering => (Limit::Delay(Cause::Coding), None),
            _ => (Limit::Delay(Cause::Transfer), None),
        };
        let part = part.map(|part| scenario.component(part));
        suspects.push(Suspect { relief, bottleneck: Bottleneck { limit, part, change: None } });
    }
    let remotes: Vec<_> =
        (0..scenario.facsimiles.len()).map(|index| Part::Facsimile(index.into())).collect();
    suspects.push(Suspect {
        relief: Relief::of_parts(ReliefKind::FarEnd, &remotes, scenario),
        bottleneck: Bottleneck { limit: Limit::Destinations, part: None, change: None },
    });
    suspects
}

/// Returns the change that makes all `main` actions, and those of `support` that apply. It may be one that
/// `[design]` rules out.
fn change_of(
    site: &LoadedScenario,
    main: &[Action],
    support: &[Action],
) -> Option<BottleneckChange> {
    let mut unrestricted = site.clone();
    unrestricted.scenario.design.keep = None;
    let Remedy { description, set } = RemedyList::default().remedy(&unrestricted, main, support)?;
    let is_permitted = set.iter().all(|option| site.permits(option));
    Some(BottleneckChange { description, set, is_permitted })
}

/// Returns the fraction of the distance to a cure that lies between the slacks `before` and `after`.
fn cured_fraction(before: f64, after: f64) -> f64 {
    (after.min(CURED_SLACK) - before) / (CURED_SLACK - before)
}

/// Measures one target of a design at its worst time, after changes to the site.
struct Reruns<'a, 'c, 'r, E> {
    judge: &'a mut PlanJudge<'c, 'r, E>,
    design: &'a [String],
    condition: Condition,
    assessment: &'a Assessment,
    target: usize,
    runs: u32,
    /// The slack without any change.
    before: f64,
}

impl<E: From<CandidateError>> Reruns<'_, '_, '_, E> {
    fn slack(&mut self, set: &[String], change: &dyn Fn(&mut Scenario)) -> Result<f64, E> {
        let design = [self.design, set].concat();
        let situation =
            self.judge.candidates.situation_like(&design, self.condition, &self.assessment.kind)?;
        Ok(situation.measure(self.runs, change, self.judge.source, "causes")?[self.target].slack)
    }

    /// Returns the fraction of the distance to a cure that the options `set` and a further `change` remove.
    fn gain(&mut self, set: &[String], change: &dyn Fn(&mut Scenario)) -> Result<f64, E> {
        Ok(cured_fraction(self.before, self.slack(set, change)?))
    }

    /// Returns the `suspects` that explain the miss, the main ones first. A gross shortage hides a smaller one, so the
    /// search goes on for as long as the target stays missed.
    fn needed_reliefs(&mut self, mut suspects: Vec<Relief>) -> Result<Vec<Relief>, E> {
        let mut needed = Vec::new();
        let mut before = self.before;
        while !suspects.is_empty() && (needed.is_empty() || before < 0.0) {
            let further = needed_together(&suspects, EXPLAINED, &mut |reliefs| {
                let after = self.slack_with(&[&needed[..], reliefs].concat())?;
                Ok::<_, E>(Some(cured_fraction(before, after)))
            })?;
            if further.is_empty() {
                break;
            }
            suspects.retain(|suspect| !further.contains(suspect));
            needed.extend(further);
            before = self.slack_with(&needed)?;
        }
        Ok(needed)
    }

    fn slack_with(&mut self, reliefs: &[Relief]) -> Result<f64, E> {
        let settings = reliefs.iter().filter(|relief| relief.kind == ReliefKind::Setting);
        let set: Vec<_> = settings.flat_map(|relief| relief.names.clone()).collect();
        self.slack(&set, &|scenario| reliefs.iter().for_each(|relief| relief.apply_to(scenario)))
    }

    /// Returns the cause of a miss that neither settings nor capacity explain: the outage in which these parts are
    /// `down`, or else the calls themselves.
    fn remaining_cause(
        &mut self,
        site: &LoadedScenario,
        down: &[Part],
        result: &TargetResult,
    ) -> Result<Option<Bottleneck>, E> {
        let scenario = &site.scenario;
        let metric = &result.target.metric;
        if down.is_empty() || self.gain(&[], &Scenario::remove_incidents)? < EXPLAINED {
            let is_about_time = matches!(
                metrics::subject(metric),
                Subject::Within | Subject::DeliveryTime | Subject::Late
            );
            return Ok(is_about_time.then_some(Bottleneck {
                limit: Limit::Delay(Cause::Call),
                part: None,
                change: None,
            }));
        }
        let part = Some(scenario.component(down[0]));
        if down.len() == 1 && is_service_down(ServiceModel::new(scenario).served(down)) {
            return Ok(Some(Bottleneck { limit: Limit::SinglePoint, part, change: None }));
        }
        if let Some(lan) = scenario.queue_lan().map(Part::Lan).filter(|lan| down.contains(lan)) {
            return Ok(Some(Bottleneck {
                limit: Limit::QueueCutOff,
                part: Some(scenario.component(lan)),
                change: None,
            }));
        }
        let policy = (!scenario.is_hardened()).then_some(HARDENED);
        if down.iter().any(|part| matches!(part, Part::Server(_) | Part::Disk(_)))
            && let Some(change) = change_of(site, &[Action::SecondCopy], policy.as_slice())
            && self.gain(&change.set, &|_| {})? >= EXPLAINED
        {
            return Ok(Some(Bottleneck {
                limit: Limit::SingleCopy,
                part: None,
                change: Some(change),
            }));
        }
        let mut change = None;
        if let [Part::Trunk(_)] = down {
            let failure = Failure::new(scenario.component(down[0]).path(), down.to_vec(), scenario);
            change = purchases(site, &failure).iter().find_map(|order| change_of(site, order, &[]));
        }
        Ok(Some(Bottleneck { limit: Limit::Outage, part, change }))
    }
}
