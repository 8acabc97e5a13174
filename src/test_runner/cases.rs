//! Lists the checks (test cases) of a scenario file, without running them. Checks come from the
//! file's expectations (`[[expect]]` tables) and `targets`, and from golden records stored next to it. An
//! expectation has claims about metrics, such as `lost == 0`, and may have a sequence of expected
//! messages.

use std::path::PathBuf;

use super::Host;
use super::find::{GOLDEN_EXTENSION, LETTERS_EXTENSION, STORY_EXTENSION, ScenarioFile, is_log};
use super::protocol_cases::ProtocolCase;
use super::runs::runs_of;
use super::sampling::{Sampling, accepts_forced_faults, affordable_runs};
use crate::base::ordering::CompactSet;
use crate::migrate::words::upgrade_claim;
use crate::record::metrics;
use crate::record::verdict::{belongs_to_file, full_name};
use crate::scenario::fault_odds::FORCE_FAULTS;
use crate::scenario::{
    Comparison, Expectation, LoadedScenario, Overrides, Scenario, ScenarioError,
};

/// A scenario file with its checks.
pub(crate) struct TestSuite {
    /// The path as shown in messages and check names.
    pub(super) file: String,
    pub(crate) path: PathBuf,
    /// The `--set` options from the command line.
    pub(super) overrides: Vec<String>,
    /// The parsed scenario; `None` if the file is missing or invalid.
    pub(super) loaded: Option<LoadedScenario>,
    /// Modified copies of the scenario that expectations require.
    variants: Vec<ScenarioVariant>,
    /// The checks: first the expectations in file order, then the targets, then the golden records.
    pub(super) cases: Vec<TestCase>,
}

/// A scenario with the overrides that one or more expectations require.
struct ScenarioVariant {
    /// The `--set` options that the expectation applies to the file.
    overrides: Vec<String>,
    /// Whether the run has the length that the scenario specifies for `faxsim test --full`.
    full: bool,
    scenario: Scenario,
}

/// Identifies a claim or expected message sequence, and the runs that test it.
#[derive(Clone, Copy, Debug)]
pub(super) struct CheckSpec {
    /// The index of the expectation.
    pub(super) expectation: usize,
    /// The index of the claim within the expectation; 0 for a message sequence.
    pub(super) claim: usize,
    /// The index of the variant to run; `None` for the unmodified scenario.
    pub(super) variant: Option<usize>,
    /// The number of replications, if the expectation states it.
    pub(super) replications: Option<u32>,
    /// Whether the check also limits the width of the mean's confidence interval. This is set under
    /// `--full` for claims that the mean agrees with an exact value from theory.
    pub(super) limits_interval_width: bool,
}

/// One check of a scenario.
pub(super) struct TestCase {
    /// The name of the check within its scenario.
    pub(super) name: String,
    /// The line of the scenario file that defines the check.
    pub(super) line: Option<usize>,
    pub(super) kind: CaseKind,
}

/// The kind of a check.
pub(super) enum CaseKind {
    /// The check cannot run because the scenario has this problem.
    Invalid(ScenarioError),
    /// The scenario file was named on the command line, but has no checks.
    NoChecks,
    /// A claim about a metric holds.
    Claim(CheckSpec),
    /// The target with this index is met.
    Target(usize),
    /// In each run, the messages of some fax include the expected sequence.
    Messages(CheckSpec),
    /// The run matches the `.golden` file.
    Golden,
    /// The run's story (its event log in sentences) matches the `.story` file.
    Story,
    /// The run's messages, each written as a one-letter code as in the patent, match the `.letters`
    /// file.
    Letters,
    Protocol(ProtocolCase),
}

impl TestSuite {
    /// Loads a scenario and lists its checks.
    ///
    /// `bless` means that golden records will be written instead of compared. A scenario file that
    /// the user named then gets a golden record even if it has none yet.
    ///
    /// With `full`, expectations that are only for `--full` are included, and comparisons with
    /// exact values from theory use the run length and replications of the scenario's `[full]`
    /// table.
    ///
    /// If there are `overrides`, the golden records do not apply and are skipped.
    pub(crate) fn new(
        host: &dyn Host,
        scenario_file: &ScenarioFile,
        bless: bool,
        full: bool,
        overrides: &[String],
    ) -> Self {
        let path = scenario_file.path.clone();
        let mut suite = Self {
            file: path.display().to_string(),
            path,
            overrides: overrides.to_vec(),
            loaded: None,
            variants: Vec::new(),
            cases: Vec::new(),
        };
        if is_log(&suite.path) {
            let case = ProtocolCase::SavedLog(suite.path.clone());
            suite.add_case("stays fixed", None, CaseKind::Protocol(case));
            return suite;
        }
        match host.load(&suite.path, &Overrides { seed: None, set: overrides.to_vec() }) {
            Ok(loaded) => {
                let expectations = loaded.scenario.expect.iter().enumerate();
                for (index, expectation) in expectations.filter(|(_, it)| full || !it.only_full) {
                    suite.add_expectation(host, index, expectation, &loaded, full);
                    suite.add_saved_logs(&loaded, index);
                }
                for (index, target) in loaded.scenario.targets().iter().enumerate() {
                    let line = loaded.line_of_target(index);
                    suite.add_case(&format!("target {target}"), line, CaseKind::Target(index));
                }
                suite.loaded = Some(loaded);
            }
            Err(problem) => {
                let line = problem.line();
                suite.add_case("scenario", line, CaseKind::Invalid(problem));
                return suite;
            }
        }
        for (extension, kind) in [
            (GOLDEN_EXTENSION, CaseKind::Golden),
            (STORY_EXTENSION, CaseKind::Story),
            (LETTERS_EXTENSION, CaseKind::Letters),
        ] {
            let should_create = bless && scenario_file.is_named && extension == GOLDEN_EXTENSION;
            if overrides.is_empty()
                && (should_create || suite.path.with_extension(extension).exists())
            {
                suite.add_case(extension, None, kind);
            }
        }
        suite.add_own_invariants();
        if suite.cases.is_empty() && scenario_file.is_named {
            suite.add_case("scenario", None, CaseKind::NoChecks);
        }
        suite
    }

    /// Returns the names of the checks, qualified with the file name.
    pub(crate) fn names(&self) -> impl Iterator<Item = String> {
        self.cases.iter().map(|case| full_name(&self.file, &case.name))
    }

    /// Adds the checks of an expectation: for each of its policies, one for each claim and one for
    /// its messages.
    fn add_expectation(
        &mut self,
        host: &dyn Host,
        index: usize,
        expectation: &Expectation,
        loaded: &LoadedScenario,
        full: bool,
    ) {
        let scenario = &loaded.scenario;
        // The expectation's `policy` key lists the policies to test. `None` stands for the
        // scenario's own policy.
        let policies = expectation.policy.iter().flatten().map(|&policy| Some(policy));
        let policies: Vec<_> = policies.collect();
        for &policy in if policies.is_empty() { &[None] } else { &policies[..] } {
            let overrides = expectation.set.iter().cloned();
            let overrides: Vec<_> =
                overrides.chain(policy.map(|policy| format!("policy={policy}"))).collect();
            let overrides_text: String = expectation.set.iter().flat_map(|it| [", ", it]).collect();
            let policy_text = policy.map_or(String::new(), |policy| format!(", under {policy}"));
            if !expectation.messages.is_empty() {
                let replications = expectation.replications;
                let to_kind = |variant| {
                    let expectation = index;
                    let claim = 0;
                    CaseKind::Messages(CheckSpec {
                        expectation,
                        claim,
                        variant,
                        replications,
                        limits_interval_width: false,
                    })
                };
                let kind = self
                    .ensure_variant(host, &overrides, false)
                    .map_or_else(CaseKind::Invalid, to_kind);
                let runs_text = replications
                    .filter(|&count| count > 1)
                    .map_or(String::new(), |count| format!(", in each of {count} runs"));
                let messages = expectation.messages.join(", then ");
                let name = format!("a fax with {messages}{runs_text}{overrides_text}{policy_text}");
                self.add_case(&name, loaded.line_in_expectation(index, "messages"), kind);
            }
            // `that` holds the claims, and `claim` is an index into it.
            for (claim, assertion) in expectation.that.iter().enumerate() {
                // Only comparisons with an exact value from theory (`~`) use the `[full]` table.
                let full = full && assertion.comparison == Comparison::Agrees;
                let full_replications = scenario.full.replications.filter(|_| full);
                let replications = full_replications.or(expectation.replications);
                let runs_text =
                    replications.filter(|&count| count > 1).map_or(String::new(), |count| {
                        Sampling::of_replications(assertion).describe(count as usize)
                    });
                let kind = match self.ensure_variant(host, &overrides, full) {
                    Ok(variant) => {
                        let expectation = index;
                        CaseKind::Claim(CheckSpec {
                            expectation,
                            claim,
                            variant,
                            replications,
                            limits_interval_width: full,
                        })
                    }
                    Err(problem) => CaseKind::Invalid(problem),
                };
                let line = loaded.line_of_claim(index, claim);
                let forced = self.with_forced_faults(host, loaded, &kind, &overrides);
                let name = format!("{assertion}{runs_text}{overrides_text}{policy_text}");
                self.add_case(&name, line, kind);
                if let Some(kind) = forced {
                    let name = format!("{assertion}{overrides_text}, {FORCE_FAULTS}{policy_text}");
                    self.add_case(&name, line, kind);
                }
            }
            self.add_protocol_checks(host, (loaded, index), &overrides);
        }
    }

    /// Returns the further check of a claim that must hold in each run, if a random fault is too rare for the runs
    /// of its own check, which has this `kind` and these `overrides`.
    fn with_forced_faults(
        &mut self,
        host: &dyn Host,
        loaded: &LoadedScenario,
        kind: &CaseKind,
        overrides: &[String],
    ) -> Option<CaseKind> {
        let &CaseKind::Claim(spec) = kind else { return None };
        let claim = &loaded.scenario.expect[spec.expectation].that[spec.claim];
        let scenario =
            spec.variant.map_or(&loaded.scenario, |index| &self.variants[index].scenario);
        let runs = spec.replications.unwrap_or_else(|| affordable_runs(scenario));
        if !accepts_forced_faults(claim) || !scenario.needs_forced_faults(runs) {
            return None;
        }
        let overrides = [overrides, &[FORCE_FAULTS.to_owned()]].concat();
        Some(match self.ensure_variant(host, &overrides, false) {
            Ok(variant) => CaseKind::Claim(CheckSpec { variant, replications: None, ..spec }),
            Err(problem) => CaseKind::Invalid(problem),
        })
    }

    /// Returns the index of the variant for `overrides` and `full`, loading it if it is new; `None`
    /// for the unmodified scenario.
    pub(super) fn ensure_variant(
        &mut self,
        host: &dyn Host,
        overrides: &[String],
        full: bool,
    ) -> Result<Option<usize>, ScenarioError> {
        if overrides.is_empty() && !full {
            return Ok(None);
        }
        let is_match =
            |variant: &ScenarioVariant| variant.overrides == overrides && variant.full == full;
        if let Some(index) = self.variants.iter().position(is_match) {
            return Ok(Some(index));
        }
        let options = [&self.overrides, overrides].concat();
        let mut scenario = host.load(&self.path, &Overrides { seed: None, set: options })?.scenario;
        if full {
            scenario.length = scenario.full.length.unwrap_or(scenario.length);
        }
        self.variants.push(ScenarioVariant { overrides: overrides.to_vec(), full, scenario });
        Ok(Some(self.variants.len() - 1))
    }

    pub(super) fn add_case(&mut self, name: &str, line: Option<usize>, kind: CaseKind) {
        self.cases.push(TestCase { name: name.to_owned(), line, kind });
    }

    /// Returns the scenario of `variant`, or the unmodified scenario for `None`.
    pub(super) fn scenario(&self, variant: Option<usize>) -> &Scenario {
        match variant {
            Some(variant) => &self.variants[variant].scenario,
            None => &self.loaded.as_ref().expect("only loaded scenarios are run").scenario,
        }
    }

    /// Returns the scenario of each check that needs a run.
    pub(crate) fn scenarios_to_run(&self) -> Vec<&Scenario> {
        let runs = self.cases.iter().filter_map(|case| runs_of(&case.kind));
        runs.map(|(variant, _)| self.scenario(variant)).collect()
    }

    /// Returns the notes on seeds that checks with replications do not use, and on availability if it is checked.
    pub(crate) fn notes(&self) -> Vec<String> {
        let mut notes = Vec::new();
        for case in &self.cases {
            if let CaseKind::Claim(spec) | CaseKind::Messages(spec) = &case.kind
                && spec.replications > Some(1)
            {
                notes.extend(self.scenario(spec.variant).unused_seed_note());
            }
            if let CaseKind::Claim(spec) = &case.kind
                && metrics::is_about_availability(
                    &self.scenario(None).expect[spec.expectation].that[spec.claim].measure,
                )
            {
                notes.extend(self.scenario(spec.variant).availability_warning());
            }
        }
        notes
    }

    /// Returns the `--set` options that reproduce `variant` from the file.
    pub(super) fn options(&self, variant: Option<usize>) -> Vec<String> {
        let Some(ScenarioVariant { overrides: set, full, scenario }) =
            variant.map(|it| &self.variants[it])
        else {
            return self.overrides.clone();
        };
        let length = full.then(|| format!("length={}", scenario.length));
        // If the variant sets a policy, omit any policy set on the command line.
        let sets_policy = set.iter().any(|option| option.starts_with("policy="));
        let from_command_line =
            self.overrides.iter().filter(|it| !(sets_policy && it.starts_with("policy=")));
        from_command_line.chain(set).cloned().chain(length).collect()
    }
}

/// Keeps only the checks whose name contains `filter` and is listed in `failed` (the checks that
/// failed last time). `None` disables either condition. `failed` is ignored for a file if it names
/// a check that the file no longer has. Drops suites that have no checks left. Returns the names of
/// all checks before filtering.
///
/// A protocol's own invariants are still checked in the runs that remain. A situation that must be
/// reached sometimes needs all checks of its policy, so only its own name selects it, not its file's.
pub(crate) fn filter_checks(
    suites: &mut Vec<TestSuite>,
    filter: Option<&str>,
    failed: Option<&CompactSet<String>>,
) -> CompactSet<String> {
    let names: CompactSet<_> = suites.iter().flat_map(TestSuite::names).collect();
    let mut selections = Vec::new();
    let mut needed_policies = Vec::new();
    for TestSuite { file, loaded, cases, .. } in suites.iter() {
        // If a check that failed no longer exists under that name, the file has changed, so run all
        // of its checks.
        let is_stale_name = |name: &String| belongs_to_file(file, name) && !names.contains(name);
        let failed = failed.filter(|failed| !failed.iter().any(is_stale_name));
        for case in cases {
            let name = full_name(file, &case.name);
            let has_failed = failed.is_none_or(|failed| failed.contains(&name));
            let mut is_match = filter
                .is_none_or(|text| name.contains(text) || name.contains(&upgrade_claim(text)));
            match case.kind {
                // The checks of a file that cannot be loaded are unknown, so `filter` must not
                // exclude that file.
                CaseKind::Invalid(_) if loaded.is_none() => is_match = true,
                CaseKind::Protocol(ProtocolCase::Sometimes { policy, .. }) => {
                    is_match &= filter.is_none_or(|text| !file.contains(text));
                    needed_policies.extend((is_match && has_failed).then_some(policy));
                }
                _ => {}
            }
            selections.push(is_match && has_failed);
        }
    }
    let mut selections = selections.into_iter();
    for suite in suites.iter_mut() {
        let mut cases = std::mem::take(&mut suite.cases);
        cases.retain(|case| {
            let policy = suite.observed_policy(&case.kind);
            selections.next() == Some(true)
                || policy.is_some_and(|policy| needed_policies.contains(&policy.name()))
        });
        suite.cases = cases;
        suite.add_own_invariants();
    }
    suites.retain(|suite| !suite.cases.is_empty());
    names
}
