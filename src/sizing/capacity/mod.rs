//! Capacity planning: decides whether a site has enough lines or trunk channels. For each situation
//! (an operating condition such as the baseline, growth or an outage), it finds the required
//! capacity, and the bottleneck if no capacity is enough. It also finds the headroom: how far
//! inputs such as the load can change before the verdict does. This module does no I/O.

#[cfg(test)]
mod backlog_tests;
pub(crate) mod bisection;
mod blind_spots;
pub(crate) mod candidates;
mod contention;
#[cfg(test)]
mod cost_tests;
mod costs;
pub(crate) mod designs;
mod effort;
pub(crate) mod formula;
mod frontier;
mod guided_search;
mod headroom;
pub(crate) mod incremental;
mod observer;
mod planner;
#[cfg(test)]
mod property_tests;
mod remedy;
mod request;
pub(crate) mod resource;
mod screening;
pub(crate) mod search;
mod staffing;
mod trial;

use std::cell::Cell;

pub(crate) use self::blind_spots::missing_targets;

pub(crate) use self::observer::RunObservation;
pub(crate) use self::request::CapacityRequest;
pub(crate) use self::trial::{PlanRuns, RunSpec, Situation};
use crate::experiment::run_source::{Measured, RunSource};
use crate::ids::Part;
use crate::ordering::CompactSet;
use crate::record::sizing::TargetVerdict;
use crate::scenario::{Fault, Scenario, short_list};
use crate::sizing::cases::evaluation::RunLimit;
use crate::sizing::cases::moved_numbers;
use crate::sizing::results::capacity::{
    Assessment, Bottleneck, CapacityPlan, Counter, SituationResult,
};
use crate::sizing::results::failover::MovedNumber;
use planner::Planner;
use trial::Trial;

/// Evaluates every situation of `request`, and the costs if it has prices.
pub(crate) fn plan_capacity<E>(
    request: &CapacityRequest,
    source: PlanRuns<'_, E>,
) -> Result<CapacityPlan, E> {
    let needed = Cell::new(None);
    let mut source = WithProgress { source, needed: &needed, noun: request.resource.noun() };
    let mut planner = Planner::new(request, &mut source, &needed);
    let (indices, situations): (Vec<_>, Vec<_>) = planner.evaluate_all()?.into_iter().unzip();
    let mut answer =
        request.build_answer(situations, planner.trial(0, request.current_capacity()).0);
    let costs = request.prices.map(|prices| planner.optimize_costs(prices)).transpose()?;
    // The curves come last, so that their runs change no other result.
    for (index, result) in indices.into_iter().zip(&mut answer.situations) {
        let has_curve = !answer.has_unequal_servers && !result.at_current_capacity.is_vacuous();
        if request.wants_curves && has_curve {
            result.curve = planner.compute_curve(index, result)?;
        }
    }
    Ok(CapacityPlan { costs, ..answer })
}

/// Adds the capacity that is needed so far to the progress message, which an interrupted command prints.
struct WithProgress<'r, E> {
    source: PlanRuns<'r, E>,
    needed: &'r Cell<Option<u32>>,
    noun: &'static str,
}

impl<E> RunSource<RunSpec<'_>, RunObservation, E> for WithProgress<'_, E> {
    fn fetch(
        &mut self,
        purpose: &str,
        runs: &[RunSpec<'_>],
    ) -> Result<Vec<Measured<RunObservation>>, E> {
        let Some(count) = self.needed.get() else { return self.source.fetch(purpose, runs) };
        self.source.fetch(&format!("{purpose}; {count} {} are needed so far", self.noun), runs)
    }
}

/// The runs of a search on a changed site. Its progress messages are replaced, because an
/// interrupted command prints the last one, and their bounds do not hold for the user's site.
pub(crate) struct RemedyRuns<'r, E> {
    pub(crate) source: PlanRuns<'r, E>,
    /// The result for the user's site.
    pub(crate) result: &'r str,
}

impl<E> RunSource<RunSpec<'_>, RunObservation, E> for RemedyRuns<'_, E> {
    fn fetch(&mut self, _: &str, runs: &[RunSpec<'_>]) -> Result<Vec<Measured<RunObservation>>, E> {
        self.source.fetch(&format!("{}; trying a remedy", self.result), runs)
    }
}

/// Returns a preliminary answer for the baseline situation, from `completed_runs` runs at the
/// current capacity.
fn preliminary_answer<E>(
    request: &CapacityRequest,
    completed_runs: u32,
    source: PlanRuns<'_, E>,
) -> Result<CapacityPlan, E> {
    let situation = &request.situations[0];
    let judge = situation.judge(request.limit);
    // A trial holds the runs of one configuration. The empty closure leaves the scenario unchanged.
    let mut trial = Trial::new(situation, judge, &|_| {});
    for checkpoint in judge.checkpoints().take_while(|checkpoint| *checkpoint <= completed_runs) {
        trial.extend_all(checkpoint, source, "")?;
        trial.evaluator.update_verdicts();
    }
    trial.extend_all(completed_runs, source, "")?;
    let result = SituationResult::for_current_capacity(
        situation,
        trial.assess(),
        request.current_capacity(),
    );
    Ok(request.build_answer(vec![result], &trial))
}

/// Evaluates a situation at its current capacity, within `limit`. If a target is
/// missed because of something other than the resource being sized, also returns that bottleneck.
pub(crate) fn assess<E>(
    situation: &Situation,
    limit: RunLimit,
    source: PlanRuns<'_, E>,
) -> Result<(Assessment, Option<Bottleneck>), E> {
    let mut trial = Trial::new(situation, situation.judge(limit), &|_| {});
    let assessment = trial.run_and_assess(source, "causes")?;
    let missed_target =
        assessment.targets.iter().position(|result| result.verdict == TargetVerdict::No);
    let Some(target) = missed_target else { return Ok((assessment, None)) };
    Ok((assessment, remedy::find_bottleneck(&trial, target, source)?))
}

/// Returns what the outages of `situations` assume about numbers and clients.
pub(crate) fn outage_notes(situations: &[Situation]) -> Vec<String> {
    let (mut moved, mut clients) = (Vec::new(), CompactSet::new());
    for case in situations.iter().flat_map(Situation::all_cases) {
        let faults = &case.scenario.faults;
        for (index, fault) in faults.iter().enumerate().filter(|(_, fault)| fault.active) {
            let joint = Fault::joint_range(faults, index);
            if joint.start == index {
                let down: Vec<_> = faults[joint].iter().map(|fault| fault.part).collect();
                moved.extend(moved_numbers(&case.scenario, &down));
            }
            if matches!(fault.part, Part::Client(_)) {
                clients.insert(fault.part.owner(&case.scenario));
            }
        }
    }
    let mut notes = Vec::from_iter(MovedNumber::describe(&mut moved.iter()));
    if !clients.is_empty() {
        notes.push(format!(
            "Clients that are down ({}) submit no faxes, and the targets count only the batches that they submit after the repair.",
            short_list(clients.into_iter().map(str::to_owned).collect())
        ));
    }
    notes
}

/// Returns the rule by which servers retry while a trunk is down, if it makes faxes fail.
fn dead_trunk_note(scenario: &Scenario, assessment: &Assessment) -> Option<String> {
    let failed: Vec<_> =
        assessment.failed_part.iter().flatten().map(|component| component.part).collect();
    let has_failed_faxes = assessment.counts.get(Counter::SendFailed) > 0.0;
    scenario.dead_trunk_note([&failed[..]]).filter(|_| has_failed_faxes)
}

#[cfg(test)]
pub(crate) mod tests {
    use std::convert::Infallible;

    use super::resource::SizedResource;
    use super::*;
    use crate::experiment::run_source::KeyedRun as _;
    use crate::scenario::{Overrides, parse};
    use crate::sizing::cases::Requirements;

    /// Plans capacity for the scenario `text`, in the baseline and in `extra_situations`. If
    /// `targets` is empty, the default targets apply.
    pub(crate) fn answer_for(
        text: &str,
        targets: &[&str],
        extra_situations: &[&str],
    ) -> CapacityPlan {
        solve(&build_request(text, targets, extra_situations))
    }

    /// Builds the request that `answer_for` solves, with at most 15 runs for each capacity.
    pub(crate) fn build_request(
        text: &str,
        targets: &[&str],
        extra_situations: &[&str],
    ) -> CapacityRequest {
        let loaded = parse("office.toml", text, &Overrides::default()).unwrap();
        let baseline = &loaded.scenario;
        let owned = |texts: &[&str]| texts.iter().map(ToString::to_string).collect::<Vec<_>>();
        let (targets, situations) = (&owned(targets), &owned(extra_situations));
        let requirements = Requirements { targets, situations, ..Requirements::default() };
        let mut situations = requirements.situations(&loaded).unwrap();
        // Leave out the outages at other peaks.
        situations.truncate(1 + extra_situations.len());
        let resource = SizedResource::from_scenario(baseline);
        let mut request =
            CapacityRequest::new(&loaded, resource, situations, RunLimit::fixed(15)).unwrap();
        (request.wants_curves, request.wants_headroom) = (false, false);
        request.sizes_remedies = false;
        request
    }

    /// Plans capacity for `request`, executing all runs on the current thread.
    pub(crate) fn solve(request: &CapacityRequest) -> CapacityPlan {
        let mut source = |_: &str, batch: &[RunSpec<'_>]| {
            let observations = batch.iter().map(|run| run.measure(&mut || true).unwrap());
            Ok::<_, Infallible>(observations.collect())
        };
        plan_capacity(request, &mut source).unwrap()
    }

    /// Returns a one-hour scenario with one server, `fax`, that has `lines` lines. Inbound calls of
    /// three minutes arrive at `rate`. `extra_toml` is appended to the traffic's table.
    pub(crate) fn inbound_scenario(lines: u32, rate: &str, extra_toml: &str) -> String {
        format!(
            "length = \"1 h\"\n[servers.fax]\nlines = {lines}\n[documents.letter]\npages = [\"itu1\"]\n\
             holding-time = \"3 min\"\n[[traffic]]\nname = \"calls\"\nfrom = \"remote\"\nrate = \"{rate}\"\n{extra_toml}"
        )
    }

    #[test]
    fn only_identical_outages_share_their_runs() {
        let site = "policy = 'conventional'\nlength = '2 h'\nservers.fax = { count = 3, lines = 4 }\n\
                    traffic = [{ from = 'remote', rate = '60 /h' }]\n";
        let load_balancer = "load-balancers.main.servers = ['fax']\nclients.pc = { count = 3, server = 'fax', number = 'main' }";
        for (difference, target, cases) in [
            ("", "calls.busy <= 2 %", 1),
            ("", "fax2.lines_busy.share <= 90 %", 3),
            ("servers.fax3.disk = '1 MiB'", "calls.busy <= 2 %", 2),
            ("faults = [{ part = 'fax2', at = '1 h' }]", "calls.busy <= 2 %", 3),
            (load_balancer, "calls.busy <= 2 %", 3),
        ] {
            let request =
                build_request(&format!("{site}{difference}"), &[target], &["server down"]);
            assert_eq!(request.situations[1].cases.len(), cases, "{difference}, {target}");
        }
    }

    #[test]
    fn required_lines_match_the_erlang_b_table() {
        // 180 calls an hour of three minutes each are 9 erlangs, which need 15 lines for 2 %
        // blocking.
        let answer =
            answer_for(&inbound_scenario(20, "180 /h", "redials = 0"), &["calls.busy <= 2 %"], &[]);
        let formula = answer.formula.unwrap();
        assert_eq!((formula.name, formula.required), ("Erlang B", 15));
        assert!((formula.erlangs() - 9.0).abs() < 1e-9, "{}", formula.erlangs());
        let required = &answer.situations[0].needed;
        assert!(
            required.min_sufficient == Some(15) || required.undecided.contains(&15),
            "{required:?}"
        );
        assert_eq!(answer.situations[0].at_current_capacity.verdict, TargetVerdict::Yes);
    }
}
