//! Action logs of the untimed model: a header with the initial configuration, then one action per
//! line. If several enabled actions have the same text, the line says which one is meant. A line
//! also records any random choices that servers made during its action.
//!
//! `syntax` checks how each action is written, to distinguish a typo from an action that is not
//! enabled.

mod syntax;

use std::fmt::{self, Write as _};

use self::syntax::SyntaxError;
use super::invariants::Violation;
use super::replay::Replayer;
use super::world::{Action, Budget, JobSpec, Setting};
use crate::base::units::Span;
use crate::scenario::{ActionLog, LogBudget, LogHeader, LogLine, ScenarioError};

/// The initial conditions of a log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LogStart {
    /// The model's configuration. Its fault budget does not limit the logged actions, only a random
    /// walk that continues from them.
    pub setting: Setting,
    /// Whether state-space reductions are applied after each action, as they are during model
    /// checking.
    pub tidied: bool,
}

/// An action together with the outcome of each random choice made in it. Missing choices default to
/// the first option.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ChosenAction {
    /// The action.
    pub action: Action,
    /// The index of the option taken at each random choice.
    pub choices: Vec<u32>,
}

/// A parsed line of a log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ActionLine {
    /// The action's `Display` text.
    pub action: String,
    /// If several enabled actions have this text: the 1-based position of the one meant, and their
    /// count.
    pub which: Option<(usize, usize)>,
    /// The index of the option taken at each random choice.
    pub choices: Vec<u32>,
}

/// The text that introduces a line's random choices.
const CHOICES_PREFIX: &str = " (by chance: [";

/// The maximum number of actions that `format_quiescence_comment` lists.
const MAX_LISTED_ACTIONS: usize = 100;

impl ChosenAction {
    /// Wraps an action that has no random choices.
    pub const fn plain(action: Action) -> Self {
        Self { action, choices: Vec::new() }
    }
}

impl LogStart {
    /// Parses the header of a log.
    pub fn read(log: &ActionLog) -> Result<Self, ScenarioError> {
        let LogHeader { policy, servers, lines, room, dials, jobs, tidied, budget } = log.head()?;
        let parse_job = |(index, text): (usize, &String)| {
            let to_error =
                |reason: &str| log.problem_of_job(index, format!("invalid job; {reason}"));
            let spec: JobSpec = text.parse().map_err(to_error)?;
            match spec.client() {
                Some(client) if client.0 >= servers => {
                    let valid_names = syntax::describe_names("client", 't', servers);
                    let message = format!("there is no client t{}; {valid_names}", client.0);
                    Err(log.problem_of_job(index, message))
                }
                _ => Ok(spec),
            }
        };
        let jobs = jobs.iter().enumerate().map(parse_job).collect::<Result<_, _>>()?;
        let LogBudget { losses, doubles, stops, deaths, failures, disks } = budget;
        let budget = Budget { losses, doubles, stops, deaths, failures, disks };
        let setting = Setting { policy, servers, lines, room, attempts: dials, jobs, budget };
        Ok(Self { setting, tidied })
    }

    fn header(&self) -> LogHeader {
        let Setting { policy, servers, lines, room, attempts: dials, ref jobs, budget } =
            self.setting;
        let Budget { losses, doubles, stops, deaths, failures, disks } = budget;
        let budget = LogBudget { losses, doubles, stops, deaths, failures, disks };
        let jobs = jobs.iter().map(ToString::to_string).collect();
        LogHeader { policy, servers, lines, room, dials, jobs, tidied: self.tidied, budget }
    }
}

impl fmt::Display for LogStart {
    /// Formats the log's header: everything before the first action.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.header().fmt(f)
    }
}

/// Parses a log into its initial state and its actions.
pub(crate) fn parse(log: &ActionLog) -> Result<(LogStart, Vec<ActionLine>), ScenarioError> {
    let start = LogStart::read(log)?;
    let lines = log.lines().iter().map(|line| ActionLine::read(log, line, &start.setting));
    let lines = lines.collect::<Result<_, _>>()?;
    Ok((start, lines))
}

/// Formats a complete log: the header for `start`, then one line per action.
pub(crate) fn format_log(
    start: &LogStart,
    actions: impl IntoIterator<Item = ChosenAction>,
) -> String {
    let mut replayer = Replayer::new(start);
    let mut text = start.to_string();
    let mut now = Span::ZERO;
    for chosen in actions {
        text += &replayer.line(&chosen).to_string();
        if let Some(time) = replayer.duration_of(&chosen.action) {
            now += time;
            let _ = write!(text, "  # until {} s", now.as_secs_f64());
        }
        text.push('\n');
        replayer.take(&chosen, &mut ());
    }
    text
}

/// Formats `content` as comment lines for a log.
pub fn format_comment(content: impl fmt::Display) -> String {
    let content = content.to_string();
    content.lines().fold(String::new(), |text, line| text + "# " + line + "\n")
}

/// Formats, as comment lines, the actions that lead from the end of a log to quiescence.
pub(crate) fn format_quiescence_comment(actions: &[Action]) -> String {
    let mut text = String::new();
    if !actions.is_empty() {
        text.push_str(&format_comment("All faults are repaired, and the system runs until idle:"));
    }
    actions
        .iter()
        .take(MAX_LISTED_ACTIONS)
        .for_each(|action| text.push_str(&format_comment(action)));
    if actions.len() > MAX_LISTED_ACTIONS {
        let omitted = actions.len() - MAX_LISTED_ACTIONS;
        text.push_str(&format_comment(format_args!("... and {omitted} more")));
    }
    text
}

/// Formats a violation as a comment line.
pub(crate) fn format_violation_comment(violation: &Violation) -> String {
    format_comment(format_args!("Invariant violated: {violation}"))
}

impl ActionLine {
    /// Creates the line for an action, assuming that no other enabled action has the same text.
    pub(crate) fn from_action(chosen: &ChosenAction) -> Self {
        let mut choices = chosen.choices.clone();
        // Omit trailing zeros, since the first option is the default.
        choices.truncate(choices.iter().rposition(|&choice| choice > 0).map_or(0, |last| last + 1));
        Self { action: chosen.action.to_string(), which: None, choices }
    }

    /// Parses a line and checks its syntax against `setting`. Does not check that the action is
    /// enabled.
    pub fn read(log: &ActionLog, line: &LogLine, setting: &Setting) -> Result<Self, ScenarioError> {
        let to_error = |(range, message): SyntaxError| log.problem_of_line(line, range, message);
        let parsed = Self::parse(&line.text).map_err(to_error)?;
        syntax::check(&parsed.action, setting).map_err(to_error)?;
        Ok(parsed)
    }

    fn parse(text: &str) -> Result<Self, SyntaxError> {
        let (action, choices) = match text.split_once(" (by chance") {
            None => (text, Vec::new()),
            Some((action, _)) => {
                let to_error = || {
                    let advice =
                        "write random choices at the end of the line, as in `(by chance: [0, 2])`";
                    (action.len() + 1..text.len(), advice.to_owned())
                };
                let numbers = text[action.len()..].strip_prefix(CHOICES_PREFIX);
                let numbers =
                    numbers.and_then(|rest| rest.strip_suffix("])")).ok_or_else(to_error)?;
                let numbers = numbers.split(',').map(|number| number.trim().parse());
                (action, numbers.collect::<Result<_, _>>().map_err(|_| to_error())?)
            }
        };
        // Split off a suffix such as ` (1 of 2)`.
        let with_suffix = action
            .strip_suffix(')')
            .and_then(|text| text.rsplit_once(" ("))
            .and_then(|(action, suffix)| {
                let (ordinal, count) = suffix.split_once(" of ")?;
                Some((action, ordinal.parse().ok()?, count.parse().ok()?))
            });
        let (action, which) = match with_suffix {
            Some((action, ordinal, count)) => (action, Some((ordinal, count))),
            None => (action, None),
        };
        if let Some((ordinal, count)) = which
            && !(1..=count).contains(&ordinal)
        {
            let message = "say which of the identical actions is meant, as in `(1 of 2)`";
            return Err((action.len() + 1..text.len(), message.to_owned()));
        }
        Ok(Self { action: action.to_owned(), which, choices })
    }
}

impl fmt::Display for ActionLine {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { action, which, choices } = self;
        f.write_str(action)?;
        if let Some((ordinal, count)) = which {
            write!(f, " ({ordinal} of {count})")?;
        }
        if !choices.is_empty() {
            write!(f, "{CHOICES_PREFIX}")?;
            let numbers: Vec<_> = choices.iter().map(ToString::to_string).collect();
            write!(f, "{}])", numbers.join(", "))?;
        }
        Ok(())
    }
}
