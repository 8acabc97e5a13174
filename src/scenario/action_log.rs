//! Parses and prints action logs, which record a sequence of steps, such as a counterexample, so
//! that it can be replayed. A log is for either the untimed model, which the model checker
//! explores, or the timed network model, which simulations use.
//!
//! A log consists of a TOML header that describes the initial state, a `---` line, and one action
//! per line. `#` starts a comment. The actions are kept as text; the caller interprets them.

use std::fmt;
use std::ops::Range;
use std::path::Path;

use super::calendar::Clock;
use super::logs::cache::LogCache;
use super::sections::custom_strategies::{self, PolicyKeys};
use super::sections::policy_names::{PolicyNameParser, strategy_name};
use super::sections::protocol_settings::json_to_toml;
use super::sections::settings::Settings;
use super::syntax::error::{ScenarioError, ScenarioSource, SourceLocation};
use super::syntax::names::{NameTable, Named};
use super::syntax::parsers::{
    boolean, inline_table, integer, list, named_tables, quantity, table, text,
};
use super::syntax::reader::ScenarioReader;
use super::syntax::section::{Section, section};
use super::syntax::spelling;
use super::syntax::tree::{self, Node, Table, Value};
use crate::base::ordering::CompactMap;
use crate::base::units::Span;
use crate::migrate::words::upgrade_action;
use crate::node::systems;
use crate::protocol::{OfferRanking, SelectionStrategy};
use crate::record::revision::REVISION;
use crate::scenario::migrate;

/// The line that separates the header from the actions.
const SEPARATOR: &str = "---";

const COMMENT_CHAR: char = '#';

/// The header key, in logs of either model, that names the model revision that wrote the log.
const REVISION_KEY: &str = "revision";

/// An action log, split into its header and its action lines.
#[derive(Clone, Debug)]
pub struct ActionLog {
    /// The full text of the log.
    source: ScenarioSource,
    header: Table,
    /// The model revision that wrote the log. Early and hand-written logs name none.
    revision: Option<u32>,
    lines: Vec<LogLine>,
}

/// A line of a log that contains an action.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LogLine {
    /// The one-based line number in the file.
    pub number: usize,
    /// The text of the action, without any comment or surrounding whitespace.
    pub text: String,
    /// The byte offset of `text` in the file.
    offset: usize,
}

/// The header of a log of the untimed model, which describes the initial state.
#[derive(Clone, Debug, PartialEq)]
pub struct LogHeader {
    /// The policy that the servers follow. Ideal policies are not allowed; these have a single
    /// dispatcher that controls all servers and never fails.
    pub policy: systems::Policy,
    /// Number of servers. Server N has one client, with the same number.
    pub servers: u32,
    /// Lines per server.
    pub lines: u32,
    /// Disk capacity of each server, in pages.
    pub room: u32,
    /// Maximum call attempts per job.
    pub dials: u32,
    /// The description of each job (fax), such as `2 pages from t0`.
    pub jobs: Vec<String>,
    /// Whether the state is normalised after each action, as it is during exhaustive model
    /// checking.
    pub tidied: bool,
    /// The maximum numbers of faults when a random walk continues from the end of the log.
    pub(crate) budget: LogBudget,
}

section! {
    /// The header of an action log of the untimed model.
    struct HeaderKeys => LogHeader, resolve_header {
        /// The policy that the servers follow.
        policy: &'static str = PolicyNameParser, required;
        /// Settings of each policy, by policy name.
        settings: Settings = table::<Settings>(), default "{}";
        /// Custom selection strategies, by name.
        policies: Vec<Named<OfferRanking>> = named_tables::<PolicyKeys>(), default "{}";
        /// Number of servers. Each has one client with the same number.
        servers: u32 = integer(1, 100), required;
        /// Lines per server.
        lines: u32 = integer(1, 10_000), default "1";
        /// Disk capacity of each server, in pages.
        room: u32 = integer(1, 1_000_000), required;
        /// Call attempts per fax before its client is told that it failed.
        dials: u32 = integer(1, 1_000), default "1";
        /// The faxes, numbered from 1.
        jobs: Vec<String> = list(text()).at_least(1), required;
        /// Normalise the state after each action, as `faxsim check` does: a heartbeat arrives at
        /// once or never, and identical messages in transit are merged.
        tidied: bool = boolean(), default "false";
        /// Fault budget for the random continuation of the log.
        budget: LogBudget = inline_table::<LogBudget>(), default "{}";
    }
}

section! {
    /// The header of an action log of the timed network model.
    pub(crate) struct NetworkHeader {
        /// The scenario file of the network. Its traffic and faults are ignored.
        scenario: String = text(), required;
        /// Overrides of the scenario, as for `--set`.
        set: Vec<String> = list(text()), default "[]";
        /// The random seed of the run.
        seed: u64 = integer(0, i64::MAX as u64), default "1";
        /// Maximum duration of the run.
        length: Span = quantity("1 ms", "36525 d"), required;
    } with {
        /// The model revision whose defaults the scenario is read with.
        revision: Option<u32>,
    }
}

section! {
    /// Maximum number of faults of each kind.
    pub(crate) struct LogBudget {
        /// Lost messages, lost faxes and dropped calls.
        losses: u32 = integer(0, u32::MAX), default "0";
        /// Duplicated messages.
        doubles: u32 = integer(0, u32::MAX), default "0";
        /// Server failures followed by a restart.
        stops: u32 = integer(0, u32::MAX), default "0";
        /// Permanent server failures.
        deaths: u32 = integer(0, u32::MAX), default "0";
        /// Fax modem failures, rendering failures, congestion and drains.
        failures: u32 = integer(0, u32::MAX), default "0";
        /// Disk failures.
        disks: u32 = integer(0, u32::MAX), default "0";
    }
}

fn resolve_header(
    keys: HeaderKeys,
    table: &Table,
    reader: &ScenarioReader,
) -> Result<LogHeader, ScenarioError> {
    let HeaderKeys {
        policy: name,
        settings,
        policies,
        servers,
        lines,
        room,
        dials,
        jobs,
        tidied,
        budget,
    } = keys;
    let find_strategy = |name: &str| custom_strategies::find_strategy(&policies, name, []);
    let Some(policy) =
        settings.resolve_policy(name, find_strategy).filter(|policy| !policy.are_ideal())
    else {
        let message =
            format!("`{name}` has a single dispatcher that never fails; choose another policy");
        return Err(reader.error_at_keys(table, &["policy"], &message));
    };
    Ok(LogHeader { policy, servers, lines, room, dials, jobs, tidied, budget })
}

/// Removes the model revision from `header` and returns it.
fn take_revision(
    header: &mut Table,
    source: &ScenarioSource,
) -> Result<Option<u32>, ScenarioError> {
    let Some(node) = header.get(REVISION_KEY) else { return Ok(None) };
    let revision = match node.value {
        Value::Integer(number) => u32::try_from(number).ok(),
        _ => None,
    };
    if revision.is_none() {
        return Err(source.error_at(&node.location, "`revision` must be a whole number, such as 5"));
    }
    header.entries.retain(|entry| entry.key != REVISION_KEY);
    Ok(revision)
}

impl ActionLog {
    /// Reads the log at `path`. The header is parsed as TOML, but neither its keys nor the actions
    /// are interpreted.
    pub fn load(path: &Path) -> Result<Self, ScenarioError> {
        let missing_hint = "`faxsim check --out DIR` writes a log for each counterexample";
        let (name, text) = super::syntax::file::read_text(path, "a log", missing_hint, u64::MAX)?;
        Self::parse(&name, &text)
    }

    /// Parses a log from `text`. `name` identifies the file in error messages.
    pub fn parse(name: &str, text: &str) -> Result<Self, ScenarioError> {
        let source_for = |text: &str| ScenarioSource {
            name: name.to_owned(),
            text: text.to_owned(),
            set_options: Vec::new(),
        };
        let mut position = 0;
        let mut number = 0;
        let mut lines = text.split_inclusive('\n').map(|line| {
            let offset = position;
            position += line.len();
            number += 1;
            (number, offset, line)
        });
        let Some((_, header_end, _)) =
            lines.by_ref().find(|(.., line)| line.trim_end() == SEPARATOR)
        else {
            let message =
                format!("the `{SEPARATOR}` line between the header and the actions is missing");
            return Err(
                source_for(text).error_at(&SourceLocation::File(text.len()..text.len()), message)
            );
        };
        let lines = lines.filter_map(|(number, offset, line)| {
            let action = line.split(COMMENT_CHAR).next().unwrap_or_default();
            let offset = offset + (action.len() - action.trim_start().len());
            let text = upgrade_action(action.trim());
            (!text.is_empty()).then_some(LogLine { number, text, offset })
        });
        let lines = lines.collect();
        let mut header = tree::parse(&source_for(&text[..header_end]))?;
        let source = source_for(text);
        for description in [HeaderKeys::description(), NetworkHeader::description()] {
            spelling::upgrade_keys(&mut header, &description, &source)?;
        }
        if let Some(budget) = header.existing_table_mut("budget") {
            spelling::upgrade_keys(budget, &LogBudget::description(), &source)?;
        }
        migrate::drop_removed_setting(&mut header, &[]);
        let revision = take_revision(&mut header, &source)?;
        Ok(Self { source, header, revision, lines })
    }

    /// Returns the model revision that wrote the log, if it names one.
    pub(crate) const fn revision(&self) -> Option<u32> {
        self.revision
    }

    /// Returns the name that identifies the log in error messages.
    pub fn name(&self) -> &str {
        &self.source.name
    }

    /// Returns the action lines.
    pub fn lines(&self) -> &[LogLine] {
        &self.lines
    }

    /// Parses the header as that of a log of the untimed model.
    pub fn head(&self) -> Result<LogHeader, ScenarioError> {
        self.read_header::<HeaderKeys>()
    }

    fn read_header<S: Section>(&self) -> Result<S::Output, ScenarioError> {
        let source = &self.source;
        let names = NameTable::collect(&self.header, CompactMap::new(), &[], source)?;
        let root = &self.header;
        let start = Clock::default();
        let reader = ScenarioReader {
            source,
            root,
            names,
            start,
            logs: &LogCache::default(),
            start_date: None,
        };
        S::read(&self.header, &reader)
    }

    /// Parses the header as that of a log of the timed network model. Returns `None` if it has no
    /// `scenario` key.
    pub(crate) fn network(&self) -> Result<Option<NetworkHeader>, ScenarioError> {
        if self.header.get("scenario").is_none() {
            return Ok(None);
        }
        Ok(Some(NetworkHeader { revision: self.revision, ..self.read_header::<NetworkHeader>()? }))
    }

    /// Creates an error that points at an entry of the header's `jobs` list. `number` is the
    /// zero-based index of that entry.
    pub(crate) fn problem_of_job(
        &self,
        number: usize,
        message: impl Into<String>,
    ) -> ScenarioError {
        let job = match self.header.get("jobs") {
            Some(Node { value: Value::List(jobs), .. }) => jobs.get(number),
            _ => None,
        };
        self.source.error_at(job.map_or(&self.header.location, |job| &job.location), message)
    }

    /// Creates an error that points at the value of `key` in the header.
    pub(crate) fn problem_of_key(&self, key: &str, message: impl Into<String>) -> ScenarioError {
        let node = self.header.get(key);
        self.source.error_at(node.map_or(&self.header.location, |node| &node.location), message)
    }

    /// Creates an error that points at the byte range `bytes` within the text of `line`.
    pub(crate) fn problem_of_line(
        &self,
        line: &LogLine,
        bytes: Range<usize>,
        message: impl Into<String>,
    ) -> ScenarioError {
        let file_range = line.offset + bytes.start..line.offset + bytes.end;
        self.source.error_at(&SourceLocation::File(file_range), message)
    }
}

impl fmt::Display for NetworkHeader {
    /// Writes the header and the separator line. The output parses back to an equal header.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { scenario, set, seed, length, revision } = self;
        writeln!(f, "scenario = {}", toml::Value::from(scenario.as_str()))?;
        if !set.is_empty() {
            writeln!(f, "set = {}", toml::Value::from(set.clone()))?;
        }
        writeln!(f, "seed = {seed}\nlength = \"{length}\"")?;
        if let Some(revision) = revision {
            writeln!(f, "{REVISION_KEY} = {revision}")?;
        }
        writeln!(f, "{SEPARATOR}")
    }
}

impl fmt::Display for LogHeader {
    /// Writes the header and the separator line. The output parses back to an equal header.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { policy, servers, lines, room, dials, jobs, tidied, budget } = self;
        let (name, settings) = format_policy(policy);
        writeln!(f, "policy = \"{name}\"")?;
        settings.iter().try_for_each(|setting| writeln!(f, "{setting}"))?;
        writeln!(f, "servers = {servers}\nlines = {lines}\nroom = {room}\ndials = {dials}")?;
        match &jobs[..] {
            [job] => writeln!(f, "jobs = [{job:?}]")?,
            jobs => {
                writeln!(f, "jobs = [")?;
                jobs.iter().try_for_each(|job| writeln!(f, "  {job:?},"))?;
                writeln!(f, "]")?;
            }
        }
        if *tidied {
            writeln!(f, "tidied = true")?;
        }
        let LogBudget { losses, doubles, stops, deaths, failures, disks } = budget;
        let limits = [
            ("losses", losses),
            ("doubles", doubles),
            ("stops", stops),
            ("deaths", deaths),
            ("failures", failures),
            ("disks", disks),
        ];
        let entries = limits.iter().filter(|(_, count)| **count > 0);
        let entries: Vec<_> = entries.map(|(key, count)| format!("{key} = {count}")).collect();
        if !entries.is_empty() {
            writeln!(f, "budget = {{ {} }}", entries.join(", "))?;
        }
        writeln!(f, "{REVISION_KEY} = {REVISION}\n{SEPARATOR}")
    }
}

/// Returns the name of the policy, and a TOML line for each setting that differs from its default.
/// A selection strategy (how a server picks a peer) is appended to the name unless it is the
/// policy's default, as in `hardened/d-peers`.
fn format_policy(policy: &systems::Policy) -> (String, Vec<String>) {
    let name = policy.name();
    let defaults = policy.with_default_settings();
    let [actual_values, default_values] = [policy, &defaults].map(systems::Policy::settings);
    let changed = actual_values.as_object().into_iter().flatten();
    let changed = changed.filter(|(key, value)| default_values.get(key) != Some(value));
    let format_setting = |(key, value)| format!("settings.{name}.{key} = {}", json_to_toml(value));
    let mut settings: Vec<_> = changed.map(format_setting).collect();
    let Some(strategy) = policy.choose().filter(|_| policy.choose() != defaults.choose()) else {
        return (name.to_owned(), settings);
    };
    match strategy {
        SelectionStrategy::DPeers(d) => settings.push(format!("settings.choose.d = {d}")),
        SelectionStrategy::Threshold(probes) => {
            settings.push(format!("settings.choose.probes = {probes}"));
        }
        SelectionStrategy::Gossip(interval) => {
            settings.push(format!("settings.choose.gossip-every = \"{interval}\""));
        }
        SelectionStrategy::Policy(custom) => {
            settings.extend(custom_strategies::to_toml_lines(custom));
        }
        _ => {}
    }
    (format!("{name}/{}", strategy_name(strategy)), settings)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::node::systems::SharedQueueSettings;
    use crate::protocol::{
        Delivery, HardenedSettings, Mutant, PatentSettings, Policy, RankedSettings, WaitsAt,
        WhenCongested,
    };

    const LOG: &str = "\
# What was found.
policy = \"hardened/d-peers\"
settings.choose.d = 1
settings.hardened.misses = 1
servers = 3
room = 4
jobs = [\"2 pages from t0\", \"none\"]

---
call job 1   # the first

  page job 1
";

    fn parse_header(text: &str) -> Result<LogHeader, ScenarioError> {
        ActionLog::parse("a.log", text)?.head()
    }

    #[test]
    fn log_lines_and_errors_have_source_locations() {
        let log = ActionLog::parse("a.log", LOG).unwrap();
        let lines: Vec<_> =
            log.lines().iter().map(|line| (line.number, line.text.as_str())).collect();
        assert_eq!(lines, [(10, "call job 1"), (12, "page job 1")]);
        let error = log.problem_of_line(&log.lines()[1], 5..8, "no");
        assert_eq!(error.to_string(), "a.log:12:8: no\n12 |   page job 1\n   |        ^^^");
        let error = log.problem_of_job(1, "no");
        assert_eq!(error.line(), Some(7));
    }

    #[test]
    fn headers_round_trip() {
        let parsed = parse_header(LOG).unwrap();
        let settings = HardenedSettings {
            choose: SelectionStrategy::DPeers(1),
            misses: 1,
            ..HardenedSettings::default()
        };
        assert_eq!(parsed.policy, Policy::Hardened(settings).into());
        let span = Span::from_millis(2_500);
        let hardened = Policy::Hardened(HardenedSettings {
            answer_time: span,
            when_congested: WhenCongested::Image,
            choose: SelectionStrategy::Gossip(span),
            lease: span,
            ask_again_after: span,
            confirm_after: span,
            check_after: span,
            heartbeat: span,
            misses: 7,
            copies: 2,
            delivery: Delivery::AtMostOnce,
            give_up_after: span,
            keep_pages: span,
            mutant: Some(Mutant::LeaseIgnored),
            waits_at: WaitsAt::ShortestQueue,
            accept_one_copy: true,
            fencing: crate::protocol::Fencing::Strict,
        });
        let patent =
            |choose| Policy::Patent(PatentSettings { choose, ..PatentSettings::default() });
        let tell_every = span;
        let call_time = span;
        let ranked = RankedSettings { tell_every, call_time, hand_over_time: span };
        let budget = LogBudget { losses: 1, disks: 2, ..parsed.budget.clone() };
        let queue = SharedQueueSettings { heartbeat: span, misses: 7, retry_after: span };
        let server_policies = [
            hardened,
            Policy::Hardened(HardenedSettings::default()),
            patent(SelectionStrategy::FirstOffer),
            patent(SelectionStrategy::Threshold(5)),
            patent(SelectionStrategy::Nearest),
            Policy::Patent(PatentSettings {
                waits_at: WaitsAt::ShortestQueue,
                waiting_threshold: 1,
                ..PatentSettings::default()
            }),
            Policy::Ranked(ranked),
            Policy::Conventional,
            Policy::StaticProxy,
            Policy::OrderedList,
        ];
        let server_policies = server_policies.into_iter().map(systems::Policy::from);
        for policy in server_policies.chain([systems::Policy::SharedQueue(queue)]) {
            let header =
                LogHeader { policy, tidied: true, budget: budget.clone(), ..parsed.clone() };
            assert_eq!(self::parse_header(&header.to_string()), Ok(header.clone()), "{header}");
        }
        assert_eq!(parse_header(&parsed.to_string()), Ok(parsed));
    }

    #[test]
    fn header_prints_only_the_custom_strategy_in_use() {
        let policies_and_strategies = "\"hardened/mine\"\npolicies.mine = { lowest = 'load * 2', ties = 'first' }\n\
                        policies.other.highest = 'lines'";
        let parsed =
            parse_header(&LOG.replace("\"hardened/d-peers\"", policies_and_strategies)).unwrap();
        let expected = "policy = \"hardened/mine\"\nsettings.hardened.misses = 1\n\
                        policies.mine.lowest = \"load * 2\"\npolicies.mine.ties = \"first\"\nservers";
        assert!(parsed.to_string().starts_with(expected), "{parsed}");
        assert_eq!(parse_header(&parsed.to_string()), Ok(parsed));
    }

    #[test]
    fn default_settings_are_omitted() {
        let header = LogHeader {
            policy: Policy::Patent(PatentSettings::default()).into(),
            jobs: vec!["1 page from t0".to_owned()],
            ..parse_header(LOG).unwrap()
        };
        let expected = "policy = \"patent\"\nservers = 3\nlines = 1\nroom = 4\ndials = 1\n\
                        jobs = [\"1 page from t0\"]\n";
        assert_eq!(header.to_string(), format!("{expected}revision = {REVISION}\n---\n"));
    }

    #[test]
    fn invalid_headers_are_reported() {
        let error_for = |text: &str| parse_header(text).unwrap_err().to_string();
        assert_eq!(
            error_for("servers = 2"),
            "a.log:1:12: the `---` line between the header and the actions is missing\n1 | \
             servers = 2\n  |            ^"
        );
        assert_eq!(
            error_for("policy = \"ideal-pool\"\nservers = 2\nroom = 1\njobs = [\"none\"]\n---\n"),
            "a.log:1:10: `ideal-pool` has a single dispatcher that never fails; choose another \
             policy\n1 | policy = \"ideal-pool\"\n  |          ^^^^^^^^^^^^"
        );
        assert!(
            error_for("polcy = 1\n---\n").contains("unknown key `polcy`; did you mean `policy`?")
        );
        assert!(error_for("---\n").contains("`policy` is missing"));
    }
}
