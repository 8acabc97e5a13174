//! The options of a failure analysis.

use crate::analysis::error::{AnalysisError, invalid};
use crate::analysis::files::ComparedFile;
use crate::analysis::policies::{expand_all, resolve};
use crate::base::units::Span;
use crate::migrate::words::upgrade_part;
use crate::record::conclusion::IDEAL_POLICY;
use crate::report::origin::{Command, option_args};
use crate::scenario::{LoadedScenario, ScenarioFile};
use crate::sizing::cases::Requirements;
use crate::sizing::impacts::{DEFAULT_REPLICATIONS, FailureQuery};

/// The options of `faxsim failover`. The default fails every part for an hour, at its worst time.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct FailoverRequest {
    pub(crate) options: CaseOptions,
    pub(crate) replications: Option<u32>,
    /// The name of the file for a proposal, if one is wanted.
    pub(crate) proposed_file: Option<String>,
    /// Whether shards must have made the first runs.
    pub(crate) is_merge: bool,
}

/// The options that determine the results of single runs.
#[derive(Clone, Debug, Default)]
pub(crate) struct CaseOptions {
    pub(crate) at: Option<String>,
    pub(crate) duration: Option<String>,
    pub(crate) parts: Vec<String>,
    pub(crate) pairs: bool,
    pub(crate) policies: Vec<String>,
    pub(crate) targets: Vec<String>,
    pub(crate) set: Vec<String>,
}

impl FailoverRequest {
    /// Adds a target such as `calls.busy <= 1 %`. Without any, the scenario's or the default
    /// targets apply.
    #[must_use]
    pub fn target(mut self, target: &str) -> Self {
        self.options.targets.push(target.to_owned());
        self
    }

    /// Adds a part to fail, named as in `[[faults]]`. Without any, all are tried.
    #[must_use]
    pub fn part(mut self, name: &str) -> Self {
        self.options.parts.push(upgrade_part(name));
        self
    }

    /// Sets the start of the outage, such as `Tue 09:30`.
    #[must_use]
    pub fn at(mut self, time: &str) -> Self {
        self.options.at = Some(time.to_owned());
        self
    }

    /// Sets the length of the outage, such as `4 h`. This is `--for`.
    #[must_use]
    pub fn duration(mut self, time: &str) -> Self {
        self.options.duration = Some(time.to_owned());
        self
    }

    /// Also searches for the cheapest changes with which the targets hold. The JSON calls their file
    /// `name`, but nothing is written.
    #[must_use]
    pub fn propose(mut self, name: &str) -> Self {
        self.proposed_file = Some(name.to_owned());
        self
    }

    /// Sets the runs of each failure. By default, it gets 20, and more until its verdict is clear.
    #[must_use]
    pub const fn replications(mut self, runs: u32) -> Self {
        self.replications = Some(runs);
        self
    }

    /// Returns the number of runs that every failure gets.
    pub(super) fn first_replications(&self) -> u32 {
        self.replications.unwrap_or(DEFAULT_REPLICATIONS)
    }

    /// Returns the command line with only the options that define the results.
    pub(crate) fn command_line(&self, files: &[ComparedFile]) -> Command {
        let words = std::iter::once("failover".to_owned())
            .chain(files.iter().map(|file| file.name.clone()));
        Command::new(
            words.chain(self.option_words(&self.options)),
            files.last().map(|file| file.loaded.input_hash("")),
        )
    }

    pub(super) fn option_words(&self, options: &CaseOptions) -> impl Iterator<Item = String> {
        let CaseOptions { at, duration, parts, pairs, policies, targets, set } = options;
        option_args("--at", at)
            .chain(option_args("--for", duration))
            .chain(option_args("--part", parts))
            .chain(pairs.then(|| "--pairs".to_owned()))
            .chain(option_args("--policy", (!policies.is_empty()).then(|| policies.join(","))))
            .chain(option_args("--target", targets))
            .chain(option_args("--set", set))
            .chain(option_args("--replications", self.replications))
    }
}

impl CaseOptions {
    pub(super) fn query<'a>(
        &self,
        source: ScenarioFile<'a>,
        loaded: &LoadedScenario,
    ) -> Result<FailureQuery<'a>, AnalysisError> {
        let scenario = &loaded.scenario;
        if !scenario.has_traffic(scenario.measured_window(), None) {
            let message = "the scenario has no traffic, so no failure can do harm";
            return Err(AnalysisError::vacuous(message));
        }
        let mut policies = Vec::new();
        let mut names = expand_all(&self.policies, scenario);
        // A failure analysis ranks every policy that it gets, and nobody can buy the ideal pool.
        names.retain(|name| name != IDEAL_POLICY || self.policies.contains(name));
        for name in &names {
            let hint = "define the strategy in a table [policies.NAME]";
            let policy = resolve("--policy", name, scenario, hint)?;
            if policies.contains(&policy) {
                return Err(invalid(format_args!("--policy names {name} twice; remove one")));
            }
            policies.push(policy);
        }
        let parse_start = |text: &String| {
            let message = match text.parse() {
                Ok(moment) => return Ok(moment),
                Err(_) if text.parse::<u32>().is_ok_and(|hour| hour < 24) => {
                    format!(
                        "write a time of day as {text:0>2}:00, or a time since the start as \"{text} h\""
                    )
                }
                Err(message) => message,
            };
            Err(invalid(format_args!("--at {text}: {message}")))
        };
        let parse_duration = |text: &String| match text.parse::<Span>() {
            Ok(duration) if duration >= Span::from_secs(1) => Ok(duration),
            Ok(_) => Err(invalid(format_args!("--for {text}: an outage must last at least 1 s"))),
            Err(error) => Err(invalid(format_args!("--for {text}: {}", error.explain::<Span>()))),
        };
        Ok(FailureQuery {
            source,
            work_peaks: Vec::new(),
            compares_times: policies.len() > 1,
            set: self.set.clone(),
            policies,
            parts: self.parts.clone(),
            tries_pairs: self.pairs,
            tries_remedies: !self.parts.is_empty(),
            at: self.at.as_ref().map(parse_start).transpose()?,
            duration: self.duration.as_ref().map(parse_duration).transpose()?,
            targets: Requirements { targets: &self.targets, ..Requirements::default() }
                .targets(loaded)?,
        })
    }
}
