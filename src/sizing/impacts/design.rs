//! Turns the user's request into a numbered list of cases. A case is the scenario with some `--set`
//! options, measured for one outage time, so the options that reports print are the ones that were
//! simulated. The numbering does not depend on any result, which lets shards and resumed studies
//! share their runs. Each case has a second number for its auxiliary runs: first the pilots that choose among
//! the outage times, and then the short runs that only settle its targets.

use std::borrow::Cow;
use std::ops::Range;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use super::baselines::BaselineCache;
use super::measurement::{Measurement, RunValues};
use super::selection::{self, Failure};
use super::splicing::{Baseline, Replication};
use crate::analysis::experiment::outage::Outage;
use crate::analysis::experiment::run_source::Measured;
use crate::base::engine::chance;
use crate::base::ordering::CompactMap;
use crate::base::units::{Span, Time};
use crate::record::metrics::MetricSpec;
use crate::record::window::Window;
use crate::scenario::calendar::Moment;
use crate::scenario::content_hash::{SimulatedSite, hash_of};
use crate::scenario::{LoadedScenario, MetricClaim, Scenario, ScenarioError, ScenarioFile};
use crate::simulation::RunStopped;
use crate::sizing::cases::CaseError;
use crate::sizing::cases::criteria::{Criteria, Targets};
use crate::sizing::cases::evaluation::has_uneven_runs;
use crate::sizing::cases::evaluation::worst_time::PILOT_RUNS;
use crate::sizing::cases::times::{self, TimeHints};
use crate::sizing::design::{Remedy, RemedyList};
use crate::sizing::results::failover::DOMAIN_KIND;

/// A run with fewer faxes costs less than the checkpoints of its baseline.
const MIN_SPLICED_FAXES: f64 = 200.0;

/// No run that judges a target gets as far as these seeds.
const FIRST_PILOT_SEED: u32 = 2_000_000;

/// The number of baselines that decide the lead-in of short runs.
const LEAD_IN_SEEDS: u32 = 10;

/// The options of an analysis.
#[derive(Clone, Debug)]
pub(crate) struct FailureQuery<'a> {
    pub(crate) source: ScenarioFile<'a>,
    /// The user's `--set` options.
    pub(crate) set: Vec<String>,
    /// The policies to compare. If empty, the scenario's policy is used.
    pub(crate) policies: Vec<&'static str>,
    /// The parts to fail. If empty, all are tried.
    pub(crate) parts: Vec<String>,
    pub(crate) tries_pairs: bool,
    pub(crate) tries_remedies: bool,
    pub(crate) at: Option<Moment>,
    pub(crate) duration: Option<Span>,
    pub(crate) targets: Targets,
    /// The measured [peaks of work](crate::sizing::cases::WorkPeaks).
    pub(crate) work_peaks: Vec<Time>,
    /// Whether every failure is judged at all times, so that alternatives can be compared at each.
    pub(crate) compares_times: bool,
}

/// The cases of an analysis.
#[derive(Debug)]
pub(crate) struct FailoverDesign<'a> {
    source: ScenarioFile<'a>,
    /// One for each outage time, starting with the busy hour.
    pub(crate) measurements: Vec<Measurement>,
    pub(super) failures: Vec<Failure>,
    /// Whether the user chose the parts.
    pub(super) has_chosen_parts: bool,
    /// Those of the scenario as written, before its run is shortened and its faults are removed.
    pub(crate) caveats: Vec<String>,
    pub(crate) policies: Vec<PolicyCases>,
    /// For each failure, the remedies under the first policy.
    remedies: Vec<Vec<RemedyCases>>,
    cases: Vec<Case>,
    /// The number of cases without a remedy. They come first, and are the variations of the study.
    pub(super) failure_case_count: usize,
    /// Whether pilots choose the times at which each failure is judged.
    pub(super) has_pilots: bool,
    baselines: BaselineCache,
}

/// The indices of the cases of one design and failure, one for each outage time.
pub(super) type Cases = Vec<usize>;

/// One policy's cases.
#[derive(Debug)]
pub(crate) struct PolicyCases {
    pub(super) policy: &'static str,
    pub(crate) baseline: Cases,
    /// Pairs of the index of a failure and its cases.
    pub(crate) failures: Vec<(usize, Cases)>,
    /// Empty if every failure is simulated.
    lookalikes: Vec<Option<usize>>,
}

impl PolicyCases {
    /// Returns the position of an earlier failure whose sample includes the one at `position`.
    pub(crate) fn lookalike_of(&self, position: usize) -> Option<usize> {
        *self.lookalikes.get(position)?
    }
}

/// A remedy and its cases, without and with the failure.
#[derive(Debug)]
pub(super) struct RemedyCases {
    pub(super) remedy: Remedy,
    pub(super) baseline: Cases,
    pub(super) failed: Cases,
}

impl RemedyCases {
    pub(super) fn cases(&self) -> impl Iterator<Item = usize> {
        self.baseline.iter().chain(&self.failed).copied()
    }
}

#[derive(Debug)]
struct Case {
    set: Vec<String>,
    /// The index of the outage time.
    time: usize,
    /// The case of the same design and time in which nothing fails. It may be this one.
    baseline: usize,
    /// The cases of the later lookalikes of its failure. Its runs fail them all in turn.
    lookalikes: Vec<usize>,
    /// Parsed when first needed, and `None` inside if the options give no valid scenario. Pairs are
    /// too many to keep, so theirs is parsed for each run.
    scenario: Option<Box<OnceLock<Option<Scenario>>>>,
    /// For a case without a failure: the start of the short runs of its failures, once it is known.
    lead_in: Mutex<Option<Time>>,
}

/// Numbers distinct cases.
struct CaseList<'a> {
    scenario: &'a Scenario,
    outages: &'a [Window],
    cases: Vec<Case>,
    indices: CompactMap<(usize, Vec<String>), usize>,
}

impl CaseList<'_> {
    /// Returns the cases in which `parts` fail in the design that `options` give.
    fn cases_of(&mut self, options: [&[String]; 2], parts: &[String]) -> Cases {
        let baselines = if parts.is_empty() { Vec::new() } else { self.cases_of(options, &[]) };
        let case = |(time, &outage): (usize, &Window)| {
            let set = [options.concat(), fault_options(self.scenario, outage, parts)].concat();
            *self.indices.entry((time, set.clone())).or_insert_with(|| {
                let baseline = baselines.get(time).copied().unwrap_or(self.cases.len());
                self.cases.push(Case {
                    set,
                    time,
                    baseline,
                    lookalikes: Vec::new(),
                    scenario: (parts.len() < 2).then(Box::default),
                    lead_in: Mutex::default(),
                });
                self.cases.len() - 1
            })
        };
        self.outages.iter().enumerate().map(case).collect()
    }
}

impl<'a> FailoverDesign<'a> {
    /// Plans the analysis of `scenario`, which is the request's source with its `--set` options.
    pub(crate) fn new(request: &FailureQuery<'a>, scenario: &Scenario) -> Result<Self, CaseError> {
        let mut design = Self::number_cases(request, scenario)?;
        // A target on one part or source tells lookalikes apart.
        let names_part = |target: &MetricClaim| {
            MetricSpec::find(&target.measure).and_then(MetricSpec::placeholder).is_some()
        };
        // Without random traffic, each part may have an exact result, which takes one run.
        if request.parts.is_empty()
            && !request.targets.claims.iter().any(names_part)
            && !scenario.is_scripted()
        {
            for policy in &mut design.policies {
                let site = request.source.load(design.cases[policy.baseline[0]].set.clone())?;
                let tried: Vec<_> =
                    policy.failures.iter().map(|(index, _)| &design.failures[*index]).collect();
                policy.lookalikes = selection::first_lookalikes(&tried, &site);
                for ((_, cases), first) in policy.failures.iter().zip(&policy.lookalikes) {
                    let Some(first) = first else { continue };
                    for (&sampled, &case) in policy.failures[*first].1.iter().zip(cases) {
                        design.cases[sampled].lookalikes.push(case);
                    }
                }
            }
        }
        Ok(design)
    }

    /// Lists the cases, without finding the lookalikes among their failures.
    fn number_cases(request: &FailureQuery<'a>, scenario: &Scenario) -> Result<Self, CaseError> {
        let hints = TimeHints { targets: &request.targets.claims, work_peaks: &request.work_peaks };
        let outages = times::repaired_outages(scenario, (request.at, request.duration), hints)?;
        // The site without a failure is judged at these times.
        let peaks = times::repaired_outages(scenario, (None, None), TimeHints::default())?;
        let faults = |names: &[String]| fault_options(scenario, outages[0], names);
        let load = |options: &[&[String]]| request.source.load(options.concat());
        let mut common = request.set.clone();
        let sets_length =
            |option: &String| option.split('=').next().map(str::trim) == Some("length");
        if !common.iter().any(sets_length) {
            // Other keys may require the full length.
            let is_valid = |option: &String| {
                load(&[&request.set, std::slice::from_ref(option), &faults(&[])]).is_ok()
            };
            let measured = scenario.measured_window();
            let mut windows = outages.clone();
            windows.extend(peaks.iter().filter_map(|peak| peak.intersection(measured)));
            common.extend(times::length_option(scenario, &windows).filter(is_valid));
        }
        let mut policy_options: Vec<_> =
            (request.policies.iter()).map(|policy| vec![format!("policy={}", policy)]).collect();
        if policy_options.is_empty() {
            policy_options.push(Vec::new());
        }
        let baselines = policy_options.iter().map(|policy| load(&[&common, policy, &faults(&[])]));
        let baselines: Vec<_> = baselines.collect::<Result<_, _>>()?;
        let failures = list_failures(request, &baselines, &|name| {
            load(&[&common, &faults(&[name.to_owned()])])
        })?;
        let run = baselines[0].scenario.measured_window();
        let outages: Vec<_> = outages.iter().filter_map(|it| it.intersection(run)).collect();
        let mut list =
            CaseList { scenario, outages: &outages, cases: Vec::new(), indices: CompactMap::new() };
        let mut policies = Vec::new();
        for (policy, LoadedScenario { scenario, .. }) in policy_options.iter().zip(&baselines) {
            let mut case = |names: &[String]| list.cases_of([&common, policy], names);
            let baseline = case(&[]);
            let applicable = failures.iter().enumerate().filter(|(_, it)| it.applies_to(scenario));
            let failures = applicable.map(|(index, it)| (index, case(&it.names))).collect();
            policies.push(PolicyCases {
                policy: scenario.policy,
                baseline,
                failures,
                lookalikes: Vec::new(),
            });
        }
        let failure_case_count = list.cases.len();
        let mut remedy_cases = |failure: &Failure, mut remedy: Remedy| {
            if !remedy.set.iter().any(|option| option.starts_with("policy=")) {
                remedy.set.splice(0..0, policy_options[0].iter().cloned());
            }
            let [baseline, failed] =
                [&[][..], &failure.names].map(|names| list.cases_of([&common, &remedy.set], names));
            RemedyCases { remedy, baseline, failed }
        };
        let remedy_list = RemedyList::default();
        let mut remedies = Vec::new();
        for failure in &failures {
            let proposed = if request.tries_remedies {
                remedy_list.of(&baselines[0], failure)
            } else {
                Vec::new()
            };
            remedies
                .push(proposed.into_iter().map(|remedy| remedy_cases(failure, remedy)).collect());
        }

        Ok(Self {
            source: request.source.clone(),
            measurements: request.measurements(&baselines[0].scenario, &outages, &failures),
            failures,
            has_chosen_parts: !request.parts.is_empty(),
            caveats: scenario.caveats(),
            policies,
            remedies,
            cases: list.cases,
            failure_case_count,
            has_pilots: outages.len() > 1 && !request.compares_times,
            baselines: BaselineCache::default(),
        })
    }

    /// Returns the number under which the auxiliary runs of `case` are kept.
    pub(super) const fn auxiliary_of(&self, case: usize) -> usize {
        case + self.cases.len()
    }

    /// Returns the case that has the `number`, or whose auxiliary runs do, and which of the two it is.
    pub(crate) const fn case_of(&self, number: usize) -> (usize, bool) {
        (number % self.cases.len(), number >= self.cases.len())
    }

    /// Returns the `--set` options of `case`.
    pub(crate) fn options(&self, case: usize) -> &[String] {
        &self.cases[case].set
    }

    /// Returns the scenario of `case`, or `None` if its remedy conflicts with another key.
    pub(super) fn scenario(&self, case: usize) -> Option<Cow<'_, Scenario>> {
        let Case { set, scenario, .. } = &self.cases[case];
        let load = || self.source.load(set.clone()).ok().map(|it| it.scenario);
        match scenario {
            Some(kept) => kept.get_or_init(load).as_ref().map(Cow::Borrowed),
            None => load().map(Cow::Owned),
        }
    }

    /// Returns the number of runs that the failures need, without remedies.
    pub(crate) const fn run_count(&self, replications: u32) -> u64 {
        self.failure_case_count as u64 * replications as u64
    }

    /// Returns the scenario under the first policy, without a failure.
    pub(crate) fn baseline(&self) -> Cow<'_, Scenario> {
        self.scenario(self.policies[0].baseline[0]).expect("the baseline was validated")
    }

    /// Returns the names of the parts that are assumed redundant, and not tried alone.
    pub(super) fn assumed_redundant(&self) -> Vec<String> {
        let scenario = self.baseline();
        let names = scenario.assumed_redundant.iter().map(|&part| scenario.component(part).path());
        let tried = self
            .failures
            .iter()
            .filter(|failure| failure.kind != DOMAIN_KIND)
            .flat_map(|failure| &failure.parts);
        let tried: Vec<_> = tried.map(|&part| scenario.component(part).path()).collect();
        names.filter(|name| !tried.contains(name)).collect()
    }

    /// Returns the load balancers that are not tried alone, although the file does not call them redundant.
    pub(super) fn untried_balancers(&self) -> Vec<String> {
        let scenario = self.baseline();
        let declared = self.assumed_redundant();
        let names = scenario.load_balancers.iter().map(|group| group.name.clone());
        names
            .filter(|name| {
                !scenario.is_single_balancer(name)
                    && self.find_failure(name).is_none()
                    && !declared.contains(name)
            })
            .collect()
    }

    /// Returns the remedies for the failure at `index` in the first policy's list.
    pub(super) fn remedies_of(&self, index: usize) -> &[RemedyCases] {
        &self.remedies[self.policies[0].failures[index].0]
    }

    /// Returns the position under the first policy of the failure of the part `name`, or of the identical
    /// one that stands for it.
    pub(crate) fn find_failure(&self, name: &str) -> Option<usize> {
        let names = vec![name.to_owned()];
        let mut failures =
            self.policies[0].failures.iter().map(|(index, _)| &self.failures[*index]);
        failures.position(|failure| failure.names == names || failure.identical.contains(&names))
    }

    pub(super) fn measurement(&self, case: usize) -> &Measurement {
        &self.measurements[self.cases[case].time]
    }

    pub(crate) fn criteria(&self, case: usize) -> &Criteria {
        let measurement = self.measurement(case);
        // A remedy is judged only in its failure.
        if self.cases[case].baseline == case && case < self.failure_case_count {
            measurement.normal_criteria()
        } else {
            &measurement.criteria
        }
    }

    /// Returns the columns of a stored run that hold the values of `case`. Each outage time has its
    /// own.
    pub(crate) fn columns(&self, case: usize) -> Range<usize> {
        let earlier = &self.measurements[..self.cases[case].time];
        let start = earlier.iter().map(Measurement::value_count).sum();
        start..start + self.measurement(case).value_count()
    }

    /// Returns the rank of a run in the order of execution. Baselines go a little ahead of their
    /// failures, so that threads seldom wait for one.
    pub(crate) fn execution_rank(&self, (number, replication): (usize, u32)) -> impl Ord + use<> {
        let (case, _) = self.case_of(number);
        (replication / 32, self.cases[case].baseline != case)
    }

    /// Runs one replication of `case`, and returns its values in its [columns](Self::columns).
    pub(crate) fn run(
        &self,
        (number, replication): (usize, u32),
        should_continue: &mut dyn FnMut() -> bool,
    ) -> Result<RunValues, RunStopped> {
        let (case, is_auxiliary) = self.case_of(number);
        let is_pilot = is_auxiliary && replication <= PILOT_RUNS;
        let seed = replication + if is_pilot { FIRST_PILOT_SEED } else { 0 };
        let measurement = self.measurement(case);
        let unfailed = self.cases[case].baseline;
        let mut runs = Replication {
            measurement,
            normal_probes: &self.criteria(unfailed).probes,
            seed,
            should_continue,
        };
        let scenario = self.scenario(self.turn_of(case, replication));
        let scenario = scenario.expect("only valid cases are run");
        let values =
            if scenario.simulated_faxes() < MIN_SPLICED_FAXES || !scenario.has_separable_faxes() {
                runs.run_alone(&scenario, &self.criteria(case).probes)?
            } else if is_auxiliary && !is_pilot {
                let from = self.lead_in(unfailed, &mut runs)?;
                runs.run_for_targets(&scenario, from)?
            } else {
                let baseline = self.baseline_run(unfailed, seed, &mut runs)?;
                if case == unfailed {
                    baseline.value.values.clone()
                } else {
                    runs.run_failure(&scenario, &baseline.value)?
                }
            };
        let length = self.measurements.iter().map(Measurement::value_count).sum();
        let mut row = RunValues::without_values(length);
        for (column, cell) in self.columns(case).zip(values.cells()) {
            row.fill(column, cell);
        }
        Ok(row)
    }

    /// Returns the case whose parts fail in a `replication` of `case`: that case itself, or a lookalike.
    fn turn_of(&self, case: usize, replication: u32) -> usize {
        let lookalikes = &self.cases[case].lookalikes;
        if !lookalikes.is_empty() {
            // One run cannot stand for those of other parts.
            chance::note_draw();
        }
        match (replication as usize - 1) % (lookalikes.len() + 1) {
            0 => case,
            turn => lookalikes[turn - 1],
        }
    }

    /// Returns the options that make the lookalikes of `case` fail.
    pub(super) fn lookalike_faults(&self, case: usize) -> Vec<&String> {
        let own = self.options(case);
        let options = self.cases[case].lookalikes.iter().flat_map(|&other| self.options(other));
        options.filter(|option| !own.contains(option)).collect()
    }

    fn baseline_run(
        &self,
        case: usize,
        seed: u32,
        runs: &mut Replication<'_>,
    ) -> Result<Arc<Measured<Baseline>>, RunStopped> {
        let scenario = self.scenario(case).expect("only valid cases are run");
        let mut runs = Replication { seed, should_continue: &mut *runs.should_continue, ..*runs };
        let simulate = || runs.run_baseline(&scenario);
        let baseline = self.baselines.get((case, seed), || Measured::by(simulate))?;
        if !baseline.is_exact {
            chance::note_draw();
        }
        Ok(baseline)
    }

    /// Returns the start of the short runs whose baseline is `case`. A few seeds do not show a rare backlog.
    fn lead_in(&self, case: usize, runs: &mut Replication<'_>) -> Result<Time, RunStopped> {
        // Only a case that chance can change gets short runs.
        chance::note_draw();
        let scenario = self.scenario(case).expect("only valid cases are run");
        let mut known = self.cases[case].lead_in.lock().unwrap_or_else(PoisonError::into_inner);
        if known.is_none() && !has_uneven_runs(&scenario) {
            let baselines = (1..=LEAD_IN_SEEDS)
                .map(|seed| self.baseline_run(case, seed, runs))
                .collect::<Result<Vec<_>, _>>()?;
            let baselines: Vec<_> = baselines.iter().map(|baseline| &baseline.value).collect();
            *known = Some(runs.common_lead_in(&scenario, &baselines)?);
        }
        Ok(known.unwrap_or(Time::ZERO))
    }

    /// Returns the number of the runs that settle the targets of `case`, after its first ones.
    pub(super) fn further_runs_of(&self, case: usize) -> usize {
        if self.cases[case].baseline == case { case } else { self.auxiliary_of(case) }
    }

    pub(crate) const fn case_count(&self) -> usize {
        self.cases.len()
    }

    pub(crate) fn policy_names(&self) -> Vec<&'static str> {
        self.policies.iter().map(|cases| cases.policy).collect()
    }

    /// Returns a hash of all that the runs of the failures depend on.
    pub(crate) fn content_hash(&self) -> String {
        let mut policy_hashes = Vec::new();
        for PolicyCases { baseline, failures, lookalikes, .. } in &self.policies {
            let site = self.scenario(baseline[0]).expect("the baseline was validated");
            // A failure's scenario is the site with these parts down. Pairs are too many to parse here.
            let mut failed = Vec::new();
            for (index, cases) in failures {
                failed.push((&self.failures[*index].parts, cases));
            }
            policy_hashes.push(hash_of(&[&SimulatedSite(&site), baseline, &failed, lookalikes]));
        }
        hash_of(&[&policy_hashes, &self.measurements])
    }
}

impl FailureQuery<'_> {
    /// Returns the windows, besides its peaks, in which the site without a failure is judged. With
    /// the default times there are none, so that its verdict is that of `faxsim plan`.
    pub(crate) fn compared_windows(&self, outages: &[Window]) -> Option<Vec<Window>> {
        self.at.is_some().then(|| outages.to_vec())
    }

    fn measurements(
        &self,
        scenario: &Scenario,
        outages: &[Window],
        failures: &[Failure],
    ) -> Vec<Measurement> {
        let mut measurements = Vec::new();
        let in_failure = self.targets.for_times(scenario, outages);
        for (time, &outage) in outages.iter().enumerate() {
            let mut measurement = Measurement::new(scenario, &in_failure, outage, failures);
            let targets = Targets {
                compared_windows: self.compared_windows(&[outage]),
                ..self.targets.clone()
            };
            // The runs of the first time cover all peaks.
            if time == 0 || targets.compared_windows.is_none() {
                measurement.judge_normal_operation(scenario, (time == 0).then_some(&targets));
            }
            measurements.push(measurement);
        }
        measurements
    }

    /// Returns an upper bound on the number of pairs of failures in `scenario`, at little cost.
    pub(crate) fn max_pairs(&self, scenario: &Scenario) -> u64 {
        let singles = match self.parts.len() {
            0 => selection::of_every_part(scenario).len(),
            chosen => chosen,
        };
        if self.tries_pairs { (singles * (singles - 1) / 2) as u64 } else { 0 }
    }
}

/// Returns the options that let the parts with these `names` fail during `window`, and no others.
fn fault_options(scenario: &Scenario, window: Window, names: &[String]) -> Vec<String> {
    Outage { names: names.to_vec(), ..Outage::of_nothing(window) }.replacing_options(scenario)
}

/// Returns the requested failures. `baselines` has one scenario for each policy, and `with_fault`
/// loads the scenario in which the named part fails.
fn list_failures(
    request: &FailureQuery<'_>,
    baselines: &[LoadedScenario],
    with_fault: &dyn Fn(&str) -> Result<LoadedScenario, ScenarioError>,
) -> Result<Vec<Failure>, CaseError> {
    let scenario = &baselines[0].scenario;
    let applies = |failure: &Failure| baselines.iter().any(|it| failure.applies_to(&it.scenario));
    let mut singles = Vec::<Failure>::new();
    for name in &request.parts {
        let invalid = |cause| CaseError::InPart { name: name.clone(), cause: Box::new(cause) };
        if !name.chars().all(|it| it.is_ascii_alphanumeric() || "._-".contains(it)) {
            return Err(invalid(CaseError::UnknownPart));
        }
        let loaded = with_fault(name).map_err(|error| {
            // The message starts with the `--set` option, which the user did not write.
            let message = error.to_string();
            let problem = message.split_once("}]: ").map_or(&*message, |(_, problem)| problem);
            invalid(CaseError::Syntax(problem.to_owned()))
        })?;
        let parts = loaded.scenario.faults.iter().map(|fault| fault.part).collect();
        let failure = Failure::new(name.clone(), parts, scenario);
        if !applies(&failure) {
            return Err(invalid(CaseError::QueueOfOtherPolicy));
        }
        if singles.iter().all(|it| it.names != failure.names) {
            singles.push(failure);
        }
    }
    if request.parts.is_empty() {
        singles = selection::of_every_part(scenario);
        singles.retain(|failure| applies(failure) && !failure.is_of_redundant_part(scenario));
        if singles.is_empty() {
            return Err(CaseError::AllRedundant);
        }
    }
    let pairs = if request.tries_pairs { selection::pairs_of(&singles) } else { Vec::new() };
    singles.extend(pairs);
    Ok(if request.parts.is_empty() {
        selection::merge_identical(singles, baselines)
    } else {
        singles
    })
}
