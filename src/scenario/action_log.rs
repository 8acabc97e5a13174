//! Logs of actions: a head, which is TOML and says where everything begins, a line `---`, and what
//! happens, one action a line. After `#` stands what is for people alone. Knows the keys of the
//! head, never what an action is.

use std::collections::BTreeMap;
use std::fmt;
use std::ops::Range;
use std::path::Path;

use super::calendar::Clock;
use super::logs::Logs;
use super::names::{Named, Names};
use super::policies::{self, PolicyKeys};
use super::problem::{Place, Problem, Source};
use super::protocols::to_toml;
use super::reader::Reader;
use super::rules::{RulesName, choice_name};
use super::section::{Section, section};
use super::settings::Settings;
use super::shape::{boolean, list, parts, quantity, record, table, text, whole};
use super::tree::{self, Node, Table, Value};
use crate::protocol::{OfferRanking, SelectionStrategy};
use crate::systems;
use crate::units::Span;

/// Stands between the head and what happens.
const SEPARATOR: &str = "---";

/// What begins a remark.
const REMARK: char = '#';

/// A log, as a file has it.
#[derive(Clone, Debug)]
pub struct ActionLog {
    /// The whole text.
    source: Source,
    head: Table,
    lines: Vec<LogLine>,
}

/// What happens, as a line of a log has it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LogLine {
    /// The line of the file, from 1.
    pub number: usize,
    /// What stands there, without remarks and blanks around it.
    pub text: String,
    /// Where that begins, in octets of the file.
    begin: usize,
}

/// Where everything begins in a log of the world without time.
#[derive(Clone, Debug, PartialEq)]
pub struct LogHead {
    /// The rules; not those of one dispatcher for all.
    pub rules: systems::Rules,
    /// Servers, each with a terminal of the same number.
    pub servers: u32,
    /// Lines of each server.
    pub lines: u32,
    /// Pages that each storage holds.
    pub room: u32,
    /// Dials for one job.
    pub dials: u32,
    /// Jobs, each in words.
    pub jobs: Vec<String>,
    /// After each action the world is made tidy, as an exhaustive search does.
    pub tidied: bool,
    /// What may go wrong in what follows the log by chance.
    pub budget: LogBudget,
}

section! {
    /// The header of an action log of the untimed model.
    struct HeadKeys => LogHead, resolve {
        /// The policy that the servers follow.
        rules: &'static str = RulesName, required;
        /// Settings of each policy, by policy name.
        settings: Settings = table::<Settings>(), default "{}";
        /// Custom selection strategies, by name.
        policies: Vec<Named<OfferRanking>> = parts::<PolicyKeys>(), default "{}";
        /// Number of servers. Each has one client with the same number.
        servers: u32 = whole(1, 100), required;
        /// Lines per server.
        lines: u32 = whole(1, 10_000), default "1";
        /// Disk capacity of each server, in pages.
        room: u32 = whole(1, 1_000_000), required;
        /// Call attempts per fax before its client is told that it failed.
        dials: u32 = whole(1, 1_000), default "1";
        /// The faxes, numbered from 1.
        jobs: Vec<String> = list(text()).at_least(1), required;
        /// Normalise the state after each action, as `faxsim check` does: a heartbeat arrives at
        /// once or never, and identical messages in transit are merged.
        tidied: bool = boolean(), default "false";
        /// Fault budget for the random continuation of the log.
        budget: LogBudget = record::<LogBudget>(), default "{}";
    }
}

section! {
    /// The header of an action log of the timed network model.
    pub struct NetworkHead {
        /// The scenario file of the network. Its traffic and faults are ignored.
        scenario: String = text(), required;
        /// Overrides of the scenario, as for `--set`.
        set: Vec<String> = list(text()), default "[]";
        /// The random seed of the run.
        seed: u64 = whole(0, i64::MAX as u64), default "1";
        /// Maximum duration of the run.
        length: Span = quantity("1 ms", "36525 d"), required;
    }
}

section! {
    /// Maximum number of faults of each kind.
    pub struct LogBudget {
        /// Lost messages, lost faxes and dropped calls.
        losses: u32 = whole(0, u32::MAX), default "0";
        /// Duplicated messages.
        doubles: u32 = whole(0, u32::MAX), default "0";
        /// Server failures followed by a restart.
        stops: u32 = whole(0, u32::MAX), default "0";
        /// Permanent server failures.
        deaths: u32 = whole(0, u32::MAX), default "0";
        /// Fax modem failures, rendering failures, congestion and drains.
        failures: u32 = whole(0, u32::MAX), default "0";
        /// Disk failures.
        storages: u32 = whole(0, u32::MAX), default "0";
    }
}

fn resolve(keys: HeadKeys, table: &Table, reader: &Reader) -> Result<LogHead, Problem> {
    let HeadKeys {
        rules: name,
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
    let policy = |name: &str| policies::choose(&policies, name, []);
    let Some(rules) = settings.rules_of(name, policy).filter(|rules| !rules.are_ideal()) else {
        let message =
            format!("`{name}` has a single dispatcher that never fails; choose another policy");
        return Err(reader.problem_of_keys(table, &["rules"], &message));
    };
    Ok(LogHead { rules, servers, lines, room, dials, jobs, tidied, budget })
}

impl ActionLog {
    /// Reads the log at `path`, but not what it says.
    pub fn load(path: &Path) -> Result<Self, Problem> {
        let whence = "`faxsim check --out DIR` writes a log for each counterexample";
        let (name, text) = super::file::read(path, "a log", whence, u64::MAX)?;
        Self::parse(&name, &text)
    }

    /// Reads a log from `text`; `name` is what problems call it.
    pub fn parse(name: &str, text: &str) -> Result<Self, Problem> {
        let source =
            |text: &str| Source { name: name.to_owned(), text: text.to_owned(), sets: Vec::new() };
        let (mut offset, mut number) = (0, 0);
        let mut lines = text.split_inclusive('\n').map(|line| {
            let begin = offset;
            offset += line.len();
            number += 1;
            (number, begin, line)
        });
        let Some((_, end, _)) = lines.by_ref().find(|(.., line)| line.trim_end() == SEPARATOR)
        else {
            let message =
                format!("the `{SEPARATOR}` line between the header and the actions is missing");
            return Err(source(text).problem(&Place::File(text.len()..text.len()), message));
        };
        let lines = lines.filter_map(|(number, begin, line)| {
            let action = line.split(REMARK).next().unwrap_or_default();
            let begin = begin + (action.len() - action.trim_start().len());
            let text = action.trim().to_owned();
            (!text.is_empty()).then_some(LogLine { number, text, begin })
        });
        let lines = lines.collect();
        let head = tree::parse(&source(&text[..end]))?;
        Ok(Self { source: source(text), head, lines })
    }

    /// What problems call it.
    pub fn name(&self) -> &str {
        &self.source.name
    }

    /// What happens.
    pub fn lines(&self) -> &[LogLine] {
        &self.lines
    }

    /// Where everything begins in a log of the world without time.
    pub fn head(&self) -> Result<LogHead, Problem> {
        self.read::<HeadKeys>()
    }

    fn read<S: Section>(&self) -> Result<S::Output, Problem> {
        let source = &self.source;
        let names = Names::collect(&self.head, BTreeMap::new(), &[], source)?;
        let (root, start) = (&self.head, Clock::default());
        let reader =
            Reader { source, root, names, start, logs: &Logs::default(), start_date: None };
        S::read(&self.head, &reader)
    }

    /// The head of a log of what is done to a network with the models, if it is one.
    pub fn network(&self) -> Result<Option<NetworkHead>, Problem> {
        self.head.get("scenario").map(|_| self.read::<NetworkHead>()).transpose()
    }

    /// What is wrong with the job of this number among those of the head, from 0.
    pub fn problem_of_job(&self, number: usize, message: impl Into<String>) -> Problem {
        let job = match self.head.get("jobs") {
            Some(Node { value: Value::List(jobs), .. }) => jobs.get(number),
            _ => None,
        };
        self.source.problem(job.map_or(&self.head.place, |job| &job.place), message)
    }

    /// What is wrong with the value of this key of the head.
    pub fn problem_of_key(&self, key: &str, message: impl Into<String>) -> Problem {
        let node = self.head.get(key);
        self.source.problem(node.map_or(&self.head.place, |node| &node.place), message)
    }

    /// What is wrong with these octets of a line's text.
    pub fn problem_of_line(
        &self,
        line: &LogLine,
        octets: Range<usize>,
        message: impl Into<String>,
    ) -> Problem {
        let octets = line.begin + octets.start..line.begin + octets.end;
        self.source.problem(&Place::File(octets), message)
    }
}

impl fmt::Display for NetworkHead {
    /// The whole head with the separator; reads back as the same.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { scenario, set, seed, length } = self;
        writeln!(f, "scenario = {}", toml::Value::from(scenario.as_str()))?;
        if !set.is_empty() {
            writeln!(f, "set = {}", toml::Value::from(set.clone()))?;
        }
        writeln!(f, "seed = {seed}\nlength = \"{length}\"\n{SEPARATOR}")
    }
}

impl fmt::Display for LogHead {
    /// The whole head with the separator; reads back as the same.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { rules, servers, lines, room, dials, jobs, tidied, budget } = self;
        let (name, settings) = in_words(rules);
        writeln!(f, "rules = \"{name}\"")?;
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
        let LogBudget { losses, doubles, stops, deaths, failures, storages } = budget;
        let all = [
            ("losses", losses),
            ("doubles", doubles),
            ("stops", stops),
            ("deaths", deaths),
            ("failures", failures),
            ("storages", storages),
        ];
        let some = all.iter().filter(|(_, often)| **often > 0);
        let some: Vec<_> = some.map(|(what, often)| format!("{what} = {often}")).collect();
        if !some.is_empty() {
            writeln!(f, "budget = {{ {} }}", some.join(", "))?;
        }
        writeln!(f, "{SEPARATOR}")
    }
}

/// The name of rules, and their settings that are not as usual.
fn in_words(rules: &systems::Rules) -> (String, Vec<String>) {
    let (name, usual) = (rules.name(), rules.with_default_settings());
    let [own, others] = [rules, &usual].map(systems::Rules::settings);
    let differ = own.as_object().into_iter().flatten();
    let differ = differ.filter(|(key, value)| others.get(key) != Some(value));
    let line = |(key, value)| format!("settings.{name}.{key} = {}", to_toml(value));
    let mut settings: Vec<_> = differ.map(line).collect();
    let Some(choose) = rules.choose().filter(|_| rules.choose() != usual.choose()) else {
        return (name.to_owned(), settings);
    };
    match choose {
        SelectionStrategy::DPeers(d) => settings.push(format!("settings.choose.d = {d}")),
        SelectionStrategy::Threshold(probes) => {
            settings.push(format!("settings.choose.probes = {probes}"))
        }
        SelectionStrategy::Gossip(every) => {
            settings.push(format!("settings.choose.gossip-every = \"{every}\""));
        }
        SelectionStrategy::Policy(policy) => settings.extend(policies::written(policy)),
        _ => {}
    }
    (format!("{name}/{}", choice_name(choose)), settings)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::{
        Delivery, HardenedSettings, Mutant, PatentSettings, RankedSettings, Rules, WaitsAt,
        WhenCongested,
    };
    use crate::systems::SharedQueueSettings;

    const LOG: &str = "\
# What was found.
rules = \"hardened/d-peers\"
settings.choose.d = 1
settings.hardened.misses = 1
servers = 3
room = 4
jobs = [\"2 pages from t0\", \"none\"]

---
call job 1   # the first

  page job 1
";

    fn head(text: &str) -> Result<LogHead, Problem> {
        ActionLog::parse("a.log", text)?.head()
    }

    #[test]
    fn a_log_is_a_head_and_lines() {
        let log = ActionLog::parse("a.log", LOG).unwrap();
        let lines: Vec<_> =
            log.lines().iter().map(|line| (line.number, line.text.as_str())).collect();
        assert_eq!(lines, [(10, "call job 1"), (12, "page job 1")]);
        let problem = log.problem_of_line(&log.lines()[1], 5..8, "no");
        assert_eq!(problem.to_string(), "a.log:12:8: no\n12 |   page job 1\n   |        ^^^");
        let problem = log.problem_of_job(1, "no");
        assert_eq!(problem.line(), Some(7));
    }

    #[test]
    fn heads_read_back_as_the_same() {
        let parsed = head(LOG).unwrap();
        let settings = HardenedSettings {
            choose: SelectionStrategy::DPeers(1),
            misses: 1,
            ..HardenedSettings::default()
        };
        assert_eq!(parsed.rules, Rules::Hardened(settings).into());
        let span = Span::from_millis(2_500);
        let hardened = Rules::Hardened(HardenedSettings {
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
        });
        let seed = |choose| Rules::Seed(PatentSettings { choose, ..PatentSettings::default() });
        let (tell_every, call_time) = (span, span);
        let ranked = RankedSettings { tell_every, call_time, hand_over_time: span };
        let budget = LogBudget { losses: 1, storages: 2, ..parsed.budget.clone() };
        let queue = SharedQueueSettings { heartbeat: span, misses: 7, retry_after: span };
        let servers = [
            hardened,
            Rules::Hardened(HardenedSettings::default()),
            seed(SelectionStrategy::FirstOffer),
            seed(SelectionStrategy::Threshold(5)),
            seed(SelectionStrategy::Nearest),
            Rules::Seed(PatentSettings {
                waits_at: WaitsAt::ShortestQueue,
                waiting_threshold: 1,
                ..PatentSettings::default()
            }),
            Rules::Ranked(ranked),
            Rules::Conventional,
            Rules::StaticProxy,
            Rules::OrderedList,
        ];
        let servers = servers.into_iter().map(systems::Rules::from);
        for rules in servers.chain([systems::Rules::SharedQueue(queue)]) {
            let head = LogHead { rules, tidied: true, budget: budget.clone(), ..parsed.clone() };
            assert_eq!(self::head(&head.to_string()), Ok(head.clone()), "{head}");
        }
        assert_eq!(head(&parsed.to_string()), Ok(parsed));
    }

    #[test]
    fn a_policy_stands_with_the_rules_that_name_it() {
        let policies = "\"hardened/mine\"\npolicies.mine = { lowest = 'load * 2', ties = 'first' }\n\
                        policies.other.highest = 'lines'";
        let parsed = head(&LOG.replace("\"hardened/d-peers\"", policies)).unwrap();
        let expected = "rules = \"hardened/mine\"\nsettings.hardened.misses = 1\n\
                        policies.mine.lowest = \"load * 2\"\npolicies.mine.ties = \"first\"\nservers";
        assert!(parsed.to_string().starts_with(expected), "{parsed}");
        assert_eq!(head(&parsed.to_string()), Ok(parsed));
    }

    #[test]
    fn only_what_is_not_usual_is_written() {
        let head = LogHead {
            rules: Rules::Seed(PatentSettings::default()).into(),
            jobs: vec!["1 page from t0".to_owned()],
            ..head(LOG).unwrap()
        };
        let expected = "rules = \"seed\"\nservers = 3\nlines = 1\nroom = 4\ndials = 1\n\
                        jobs = [\"1 page from t0\"]\n---\n";
        assert_eq!(head.to_string(), expected);
    }

    #[test]
    fn what_is_wrong_with_a_head_is_said() {
        let said = |text: &str| head(text).unwrap_err().to_string();
        assert_eq!(
            said("servers = 2"),
            "a.log:1:12: the `---` line between the header and the actions is missing\n1 | \
             servers = 2\n  |            ^"
        );
        assert_eq!(
            said("rules = \"ideal-pool\"\nservers = 2\nroom = 1\njobs = [\"none\"]\n---\n"),
            "a.log:1:9: `ideal-pool` has a single dispatcher that never fails; choose another \
             policy\n1 | rules = \"ideal-pool\"\n  |         ^^^^^^^^^^^^"
        );
        assert!(said("rule = 1\n---\n").contains("unknown key `rule`; did you mean `rules`?"));
        assert!(said("---\n").contains("`rules` is missing"));
    }
}
