//! Executes the simulation runs that the checks need, in parallel. A run that several checks share
//! is executed only once.

use std::time::{Duration, Instant};

use super::cases::{CaseKind, CheckSpec, TestSuite};
use super::fax_account::FaxAccount;
use super::protocol_cases::ProtocolCase;
use super::{Host, RunConsumer, TestError};
use crate::base::engine::chance;
use crate::base::ordering::{CompactMap, CompactSet};
use crate::base::statistics::estimate::Observation;
use crate::base::statistics::histogram::Histogram;
use crate::base::units::Time;
use crate::node::systems::crash;
use crate::record::Results;
use crate::record::metrics;
use crate::record::outage_means::Censoring;
use crate::report::busy_calls::{BusyCallCounts, CallMetricNames};
use crate::report::format::Timestamp;
use crate::report::story::{self, Sentence};
use crate::scenario::Scenario;
use crate::simulation::{self, Observer, Progress, RunStopped, Simulation, TraceEvent};
use crate::trace::listener::TraceObserver;
use crate::trace::story::Narrator;
use crate::verify::fuzz::scenario_trial::{self, ScenarioTrial, Scope};
use crate::verify::golden::{MessageNaming, RecordedRun, TranscriptRecorder};
use crate::verify::invariants::Violation;
use crate::verify::sequence::{BestMatch, SequenceMatcher};
use crate::verify::{expect, letters};

/// Identifies a run: the suite index, the index of the scenario variant (`None` for the unmodified
/// scenario) and the seed (`None` for the scenario's own).
type RunKey = (usize, Option<usize>, Option<u64>);

/// Identifies a claim, which is one assertion about a metric: the index of its expectation (an
/// `[[expect]]` table), and its index within that expectation.
type ClaimKey = (usize, usize);

/// The outputs that a run must record.
#[derive(Clone, Default)]
struct RequiredOutputs {
    /// The claims whose metric values are needed.
    claims: CompactSet<ClaimKey>,
    /// The indices of the expectations that have a message sequence.
    sequence_expectations: CompactSet<usize>,
    /// Whether to record the data for the golden record.
    golden: bool,
    /// Whether to record the story, which is the event log in sentences.
    story: bool,
    /// Whether to record each message, identified by its one-letter code.
    letters: bool,
    /// The invariants to check, if any.
    scope: Option<Scope>,
}

impl RequiredOutputs {
    fn needs_messages(&self) -> bool {
        self.golden || self.story || self.letters || !self.sequence_expectations.is_empty()
    }

    fn add(&mut self, kind: &CaseKind) {
        match *kind {
            CaseKind::Golden => self.golden = true,
            CaseKind::Story => self.story = true,
            CaseKind::Letters => self.letters = true,
            CaseKind::Messages(spec) => _ = self.sequence_expectations.insert(spec.expectation),
            CaseKind::Claim(spec) => _ = self.claims.insert((spec.expectation, spec.claim)),
            CaseKind::Protocol(ProtocolCase::Invariants { scope, .. }) => {
                self.scope = self.scope.max(Some(scope));
            }
            CaseKind::Invalid(_)
            | CaseKind::NoChecks
            | CaseKind::Target(_)
            | CaseKind::Protocol(_) => {}
        }
    }
}

/// The recorded outputs of a run. Only the metrics that claims refer to are kept, because there may
/// be very many runs.
#[derive(Default)]
pub(crate) struct RunOutput {
    /// Whether the protocol has crashed. There is then no other output than `checked`.
    pub(super) has_crashed: bool,
    pub(super) checked: Option<Box<ScenarioTrial>>,
    pub(super) seed: u64,
    /// Whether another seed may give another result.
    pub(super) is_random: bool,
    /// Whether any fax was submitted.
    pub(super) has_jobs: bool,
    pub(super) outages: usize,
    /// The value of each claim's metric.
    values: CompactMap<ClaimKey, Option<Observation>>,
    censorings: CompactMap<ClaimKey, Censoring>,
    /// The durations of each claim about a percentile.
    histograms: CompactMap<ClaimKey, Histogram>,
    /// What became of the faxes of each limit on their times.
    accounts: CompactMap<ClaimKey, FaxAccount>,
    /// The faults that never happened, because their triggers were not reached.
    pub(super) untriggered_faults: u64,
    /// Counts of calls that got a busy signal, for claims about blocked faxes.
    busy_calls: CompactMap<ClaimKey, BusyCallCounts>,
    /// For each expected message sequence, keyed by the index of its expectation: the fax that
    /// matched the longest prefix of the sequence.
    best_matches: CompactMap<usize, BestMatch>,
    wall_time: Duration,
    /// The data for the golden record, if requested.
    pub(super) golden: Option<RecordedRun>,
    /// The same with whole names for its messages, if the protocol is a custom one.
    pub(super) named_golden: Option<RecordedRun>,
    /// The lines of the story with their times, if requested.
    pub(super) story: Option<Vec<(Time, String)>>,
    /// The messages, one per line and each identified by its one-letter code, if requested.
    pub(super) letters: Option<Vec<String>>,
}

impl RunOutput {
    /// Returns the value of the claim's metric, if the run has one.
    pub(super) fn value(&self, spec: CheckSpec) -> Option<Observation> {
        self.values[&(spec.expectation, spec.claim)]
    }

    pub(super) fn histogram(&self, spec: CheckSpec) -> Option<&Histogram> {
        self.histograms.get(&(spec.expectation, spec.claim))
    }

    /// Returns whether the claim's metric is a time that never came, or only a lower bound.
    pub(super) fn censoring(&self, spec: CheckSpec) -> Censoring {
        self.censorings.get(&(spec.expectation, spec.claim)).copied().unwrap_or_default()
    }

    /// Returns what became of the claim's faxes, if it limits their times.
    pub(super) fn account(&self, spec: CheckSpec) -> Option<&FaxAccount> {
        self.accounts.get(&(spec.expectation, spec.claim))
    }

    /// Returns the counts of calls that got a busy signal, if the claim is about blocked faxes.
    pub(super) fn busy_calls(&self, spec: CheckSpec) -> Option<BusyCallCounts> {
        self.busy_calls.get(&(spec.expectation, spec.claim)).copied()
    }

    /// Returns the fax that matched the most expected messages, and how many it matched.
    pub(super) fn longest_match(&self, spec: CheckSpec) -> BestMatch {
        self.best_matches[&spec.expectation]
    }
}

/// The runs that the checks need, in the order of their first use.
#[derive(Default)]
pub(super) struct RunPlan {
    runs: Vec<(RunKey, RequiredOutputs)>,
    /// For each check, the number of runs that it and the checks before it need.
    pub(super) needed_counts: Vec<usize>,
}

impl RunPlan {
    pub(super) fn new(suites: &[TestSuite]) -> Self {
        let mut plan = Self::default();
        let mut indices = CompactMap::new();
        for (suite_index, suite) in suites.iter().enumerate() {
            for case in &suite.cases {
                let (variant, seeds) = runs_of(&case.kind).unwrap_or_default();
                for seed in seeds {
                    let key = (suite_index, variant, seed);
                    let index = *indices.entry(key).or_insert(plan.runs.len());
                    if index == plan.runs.len() {
                        plan.runs.push((key, RequiredOutputs::default()));
                    }
                    plan.runs[index].1.add(&case.kind);
                }
                plan.needed_counts.push(plan.runs.len());
            }
        }
        plan
    }

    pub(super) const fn len(&self) -> usize {
        self.runs.len()
    }

    pub(super) fn execute(
        &self,
        suites: &[TestSuite],
        index: usize,
        progress: Progress,
    ) -> Result<RunOutput, RunStopped> {
        let ((suite_index, variant, seed), required) = &self.runs[index];
        let scenario = suites[*suite_index].scenario(*variant);
        match *seed {
            Some(seed) => execute_run(&Scenario { seed, ..scenario.clone() }, required, progress),
            None => execute_run(scenario, required, progress),
        }
    }
}

/// The outputs of the runs that have ended.
#[derive(Default)]
pub(super) struct RunOutputs {
    by_key: CompactMap<RunKey, RunOutput>,
    /// For each suite and variant, the runs that were added to the one with its own seed.
    added: CompactMap<(usize, Option<usize>), Vec<RunOutput>>,
    /// The number of runs before the first that has not ended.
    pub(super) complete_count: usize,
}

impl RunOutputs {
    /// Adds the `output` of the run at `index` in `plan`.
    pub(super) fn add(&mut self, plan: &RunPlan, index: usize, output: RunOutput) {
        self.by_key.insert(plan.runs[index].0, output);
        while plan
            .runs
            .get(self.complete_count)
            .is_some_and(|(key, _)| self.by_key.contains_key(key))
        {
            self.complete_count += 1;
        }
    }

    /// Returns the output of a run. See [`RunKey`] for the parameters.
    pub(super) fn get(
        &self,
        suite_index: usize,
        variant: Option<usize>,
        seed: Option<u64>,
    ) -> &RunOutput {
        &self.by_key[&(suite_index, variant, seed)]
    }

    /// Returns the wall time of the runs that a check needs, and resets it to zero. A shared run is
    /// thus charged only to the first check that uses it.
    pub(super) fn take_wall_time(&mut self, suite_index: usize, kind: &CaseKind) -> Duration {
        let Some((variant, seeds)) = runs_of(kind) else { return Duration::ZERO };
        let mut take_time = |seed| {
            let output = self.by_key.get_mut(&(suite_index, variant, seed));
            output.map_or(Duration::ZERO, |output| std::mem::take(&mut output.wall_time))
        };
        seeds.into_iter().map(&mut take_time).sum()
    }

    /// Returns the first `count` runs of a claim without `replications`: that of the scenario's own seed, and
    /// then the seeds 1, 2, 3 and so on. Makes the runs that are missing.
    pub(super) fn sample(
        &mut self,
        host: &dyn Host,
        (suite_index, suite): (usize, &TestSuite),
        variant: Option<usize>,
        count: usize,
    ) -> Result<Vec<&RunOutput>, TestError> {
        let added = self.added.entry((suite_index, variant)).or_default();
        if added.len() + 1 < count {
            let scenario = suite.scenario(variant);
            let other_seeds = (1..).filter(|&seed| seed != scenario.seed);
            let seeds: Vec<u64> = other_seeds.take(count - 1).skip(added.len()).collect();
            let required = outputs_of_added_runs(suite, variant);
            let run = |index: usize, progress: Progress| {
                execute_run(
                    &Scenario { seed: seeds[index], ..scenario.clone() },
                    &required,
                    progress,
                )
            };
            let mut outputs = CollectedOutputs::default();
            host.run_all(seeds.len(), &run, &mut outputs)?;
            added.extend(outputs.0.into_values());
        }
        let own = &self.by_key[&(suite_index, variant, None)];
        Ok(std::iter::once(own).chain(&added[..count - 1]).collect())
    }
}

/// Returns what the runs that claims add to `variant` must record. All its claims share those runs.
fn outputs_of_added_runs(suite: &TestSuite, variant: Option<usize>) -> RequiredOutputs {
    let has_invariants = !suite.scenario(variant).configured_policy().own_invariants().is_empty();
    let mut required = RequiredOutputs {
        scope: has_invariants.then_some(Scope::Own),
        ..RequiredOutputs::default()
    };
    for case in &suite.cases {
        if matches!(case.kind, CaseKind::Claim(spec) if spec.variant == variant) {
            required.add(&case.kind);
        }
    }
    required
}

/// The outputs of runs, by their index.
#[derive(Default)]
struct CollectedOutputs(CompactMap<usize, RunOutput>);

impl RunConsumer for CollectedOutputs {
    fn accept(&mut self, index: usize, output: RunOutput) -> bool {
        self.0.insert(index, output);
        false
    }

    fn evaluate(&mut self) -> Result<(), TestError> {
        Ok(())
    }
}

/// Returns the seeds of the runs that a check needs: 1 to `n` for several replications, or else a
/// single `None`, which stands for the scenario's own seed.
pub(super) fn seeds(replications: Option<u32>) -> Vec<Option<u64>> {
    match replications {
        None | Some(1) => vec![None],
        Some(count) => (1..=u64::from(count)).map(Some).collect(),
    }
}

/// Returns the variant and the seeds of the runs that a check needs, if it needs any.
pub(super) fn runs_of(kind: &CaseKind) -> Option<(Option<usize>, Vec<Option<u64>>)> {
    match kind {
        CaseKind::Protocol(ProtocolCase::Invariants { variant, seeds, .. }) => {
            Some((*variant, seeds.clone()))
        }
        CaseKind::Invalid(_) | CaseKind::NoChecks | CaseKind::Target(_) | CaseKind::Protocol(_) => {
            None
        }
        CaseKind::Golden | CaseKind::Story | CaseKind::Letters => Some((None, vec![None])),
        CaseKind::Claim(spec) | CaseKind::Messages(spec) => {
            Some((spec.variant, seeds(spec.replications)))
        }
    }
}

/// Runs `scenario` and returns the lines of its story with their times.
pub(super) fn record_story(
    host: &dyn Host,
    scenario: &Scenario,
) -> Result<Vec<(Time, String)>, TestError> {
    let required = RequiredOutputs { story: true, ..RequiredOutputs::default() };
    let mut story = None;
    host.drive(scenario, &mut |progress| {
        story = execute_run(scenario, &required, progress)?.story;
        Ok(())
    })?;
    Ok(story.unwrap_or_default())
}

fn execute_run(
    scenario: &Scenario,
    required: &RequiredOutputs,
    progress: Progress,
) -> Result<RunOutput, RunStopped> {
    let start = Instant::now();
    let (mut output, crash) = match crash::catch(|| record_run(scenario, required, progress)) {
        Ok(output) => (output?, None),
        Err(crash) => (
            RunOutput { has_crashed: true, seed: scenario.seed, ..RunOutput::default() },
            Some(crash),
        ),
    };
    // The invariants need a run of their own, which sees the nodes and may last longer.
    if let Some(scope) = required.scope.or(output.has_crashed.then_some(Scope::None)) {
        let mut checked = scenario_trial::run(scenario, scope, progress)?;
        if let Some(crash) = crash {
            checked.trial.result.broken.get_or_insert(Violation::of_crash(&crash));
        }
        output.checked = Some(Box::new(checked));
    }
    output.wall_time = start.elapsed();
    Ok(output)
}

fn record_run(
    scenario: &Scenario,
    required: &RequiredOutputs,
    progress: Progress,
) -> Result<RunOutput, RunStopped> {
    let (finished, is_random) = chance::detect(|| simulation::try_run(scenario, &mut (), progress));
    let results = finished?.results(scenario);
    let mut output = measure_claims(scenario, &required.claims, &results);
    output.is_random = is_random;
    if required.needs_messages() {
        record_messages(scenario, required, &results, &mut output, progress)?;
    }
    Ok(output)
}

/// Repeats the run that had these `results`, and adds the records of its messages to `output`. They cover the
/// length of the run.
fn record_messages(
    scenario: &Scenario,
    required: &RequiredOutputs,
    results: &Results,
    output: &mut RunOutput,
    progress: Progress,
) -> Result<(), RunStopped> {
    let mut lines = Vec::new();
    let on_sentence = |at, sentence: &Sentence<'_>| {
        lines.push((at, story::line_with_clock(None, Timestamp::Instant(at), sentence)));
    };
    let story_observer =
        required.story.then(|| TraceObserver::new(scenario, Narrator::new(None, on_sentence)));
    let has_names = required.golden && scenario.configured_policy().is_custom();
    let golden_recorder = (
        required.golden.then(|| TranscriptRecorder::new(scenario, MessageNaming::Letters)),
        has_names.then(|| TranscriptRecorder::new(scenario, MessageNaming::Names)),
    );
    let message_recorder =
        required.letters.then(|| MessageRecorder { scenario, lines: Vec::new() });
    let sequence_matcher =
        SequenceMatcher::new(scenario, required.sequence_expectations.iter().copied());
    let mut observers = ((golden_recorder, message_recorder), (story_observer, sequence_matcher));
    Simulation::new(scenario, &mut observers as &mut dyn Observer).run(progress)?;
    let ((golden_recorder, message_recorder), (story_observer, sequence_matcher)) = observers;
    // Finishing the narrator flushes its buffered sentences into `lines`.
    let has_story = story_observer.map(|observer| observer.listener.finish()).is_some();
    output.story = has_story.then_some(lines);
    output.golden = golden_recorder.0.map(|recorder| recorder.finish(results));
    output.named_golden = golden_recorder.1.map(|recorder| recorder.finish(results));
    output.letters = message_recorder.map(|message_recorder| message_recorder.lines);
    let expectations = required.sequence_expectations.iter().copied();
    output.best_matches = expectations.zip(sequence_matcher.finish()).collect();
    Ok(())
}

/// Returns an output with what the claims `keys` need of `results`.
fn measure_claims(
    scenario: &Scenario,
    keys: &CompactSet<ClaimKey>,
    results: &Results,
) -> RunOutput {
    let record = &results.record;
    let values = results.values();
    let mut output = RunOutput {
        seed: record.seed,
        untriggered_faults: record.untriggered_faults,
        has_jobs: record.jobs().offered > 0,
        outages: record.outage_accounts.len(),
        ..RunOutput::default()
    };
    for &key @ (expectation, position) in keys {
        // `that` holds the expectation's claims.
        let claim = &scenario.expect[expectation].that[position];
        let weight_name = metrics::weight_of(&claim.measure);
        let mut weight = None;
        if let Some(name) = &weight_name {
            let row = results.row(&[name]);
            weight = row[0];
            if let Some(histogram) = row.histogram(0) {
                output.histograms.insert(key, histogram.clone());
            }
        }
        let value = expect::find_metric_value(claim, &values);
        output.values.insert(key, value.map(|value| Observation { value, weight }));
        output.censorings.insert(key, expect::find_censoring(claim, &values));
        if let Some(account) = FaxAccount::new(claim, results) {
            output.accounts.insert(key, account);
        }
        let call_metrics = CallMetricNames::for_blocked_metric(&claim.measure, scenario);
        if let Some(counts) = call_metrics.and_then(|names| names.counts_in_run(&values)) {
            output.busy_calls.insert(key, counts);
        }
    }
    output
}

/// Records one line for each message that is sent.
struct MessageRecorder<'s> {
    scenario: &'s Scenario,
    lines: Vec<String>,
}

impl Observer for MessageRecorder<'_> {
    fn see(&mut self, _: Time, event: &TraceEvent) {
        if let TraceEvent::Departure(departure) = event {
            self.lines.push(letters::format_line(self.scenario, departure));
        }
    }
}
