//! Faults as a scenario file describes them: which part fails, when, and for how long. Never
//! what a failure does.

use std::collections::BTreeSet;

use serde_json::{Value as Json, json};

use super::Scenario;
use super::kind::Kind;
use super::problem::Problem;
use super::reader::Reader;
use super::section::section;
use super::shape::{
    Shape, boolean, instants_in_order, interval, one_or_many, quantity, share, text, whole,
};
use super::tree::{Node, Table, Value};
use super::words::{hint, quoted_list};
pub use crate::ids::Part;
use crate::ids::ServerId;
use crate::ordering::CollectByInsertion as _;
use crate::record::findings::Component;
use crate::units::{Span, Time};

section! {
    /// A component that fails: at fixed times (`at`), once at a random time (`between`), repeatedly
    /// at random (`mean-time-to-failure` and `mean-time-to-repair`), or in the middle of an
    /// operation (`before-output`).
    pub(super) struct FaultKeys => Fault, resolve_fault {
        /// Its name. Default: fault1, fault2 and so on.
        name: String = text(), filled;
        /// The component that fails: a server, LAN, bridge, trunk or remote fax machine, or a server component:
        /// `server14.unit` (fax modem), `.line`, `.storage` (disk) or `.imaging` (rendering). With
        /// `.hook`, the next line to end a call stays busy until repaired. The queue and its
        /// `.storage` fail only under a policy that has one.
        part: Part = PartName, required;
        /// Whether it is enabled.
        active: bool = boolean(), default "true";
        /// When the outage starts.
        at: Option<Vec<Time>> = instants_in_order(), optional;
        /// Fails once, at a uniformly random time in this range.
        between: Option<(Time, Time)> = interval(), optional;
        /// Crashes a server just before each of these outputs. Its messages, calls and timers (not
        /// heartbeats) are numbered from 1. The decision is already in its journal, but the
        /// remaining outputs never happen.
        before_output: Option<Vec<u32>> = one_or_many(whole(1, u32::MAX)), optional;
        /// Downtime after each failure. Default: never repaired.
        repair_after: Option<Span> = quantity("1 ms", "36525 d"), optional;
        /// Mean uptime from the start or a repair to the next failure (MTTF, often quoted as MTBF;
        /// exponential).
        mean_time_to_failure: Option<Span> = quantity("1 s", "36525 d"), optional;
        /// Mean downtime per failure (MTTR; exponential). Availability is MTTF / (MTTF + MTTR).
        mean_time_to_repair: Option<Span> = quantity("1 ms", "36525 d"), optional;
        /// For a `.line`: how many lines fail and are repaired together. Default: 1.
        lines: Option<u32> = whole(1, 10_000), optional;
        /// For a `.line`: its modem hangs, so incoming calls ring unanswered and it cannot dial.
        /// For a server: it pauses, as in a VM migration or a long garbage collection, then resumes
        /// with its memory intact.
        hangs: Option<bool> = boolean(), optional;
        /// For `.imaging`: rendering continues at this fraction of its rate. Default: it fails
        /// completely.
        slows_to: Option<f64> = share(), optional;
    }
}

/// A part that fails.
#[derive(Clone, Debug, PartialEq)]
pub struct Fault {
    /// Its name.
    pub name: String,
    /// What fails.
    pub part: Part,
    /// Whether it happens at all.
    pub active: bool,
    /// When.
    pub when: When,
    /// How many lines fail at once, where it is about lines.
    pub lines: u32,
    /// Lines are not dead, but take calls and let them ring. A server does not stop, but pauses.
    pub hangs: bool,
    /// Image processing goes on at this share of its rate; otherwise it fails altogether.
    pub slows_to: Option<f64>,
}

impl Fault {
    /// The server that it pauses, if it is a pause.
    pub(crate) const fn pauses(&self) -> Option<ServerId> {
        match self.part {
            Part::Server(server) if self.hangs => Some(server),
            _ => None,
        }
    }
}

impl Part {
    /// The name of what it is, or of the server that it belongs to.
    pub fn owner(self, scenario: &Scenario) -> &str {
        match self {
            Self::Lan(id) => &scenario.lans[id.index()].name,
            Self::Bridge(id) => &scenario.bridges[id.index()].name,
            Self::Trunk(id) => &scenario.trunks[id.index()].name,
            Self::Facsimile(id) => &scenario.facsimiles[id.index()].name,
            Self::Unit(id)
            | Self::Line(id)
            | Self::Hook(id)
            | Self::Storage(id)
            | Self::Imaging(id)
            | Self::Server(id) => scenario.server_name(id),
        }
    }
}

impl Scenario {
    /// A part with its name.
    pub(crate) fn component(&self, part: Part) -> Component {
        let is_queue = part.server() == Some(self.queue_id());
        Component { part, owner: part.owner(self).to_owned(), is_queue }
    }
}

/// When a part fails.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum When {
    /// At given instants.
    At {
        /// In order of time.
        instants: Vec<Time>,
        /// How long after each it works again; never when absent.
        repair_after: Option<Span>,
    },
    /// Once, at an instant between two, each equally likely.
    Between {
        /// Not before this.
        earliest: Time,
        /// Not after this.
        latest: Time,
        /// How long after it the part works again; never when absent.
        repair_after: Option<Span>,
    },
    /// Again and again, after exponential times.
    Random {
        /// Mean time from the start or the last repair to a failure.
        mean_time_to_failure: Span,
        /// Mean time from a failure to its repair.
        mean_time_to_repair: Span,
    },
    /// A server, before it carries out these of its outputs.
    Outputs {
        /// In ascending order, from 1.
        numbers: Vec<u32>,
        /// How long after each stop it runs again; never when absent.
        repair_after: Option<Span>,
    },
}

impl When {
    /// The earliest instant at which the part can fail, where one is given.
    pub fn earliest(&self) -> Option<Time> {
        match self {
            Self::At { instants, .. } => instants.first().copied(),
            Self::Between { earliest, .. } => Some(*earliest),
            Self::Random { .. } | Self::Outputs { .. } => None,
        }
    }
}

/// The parts of a server that can fail, by their names.
const SERVER_PARTS: [(&str, ServerPart); 5] = [
    ("unit", Part::Unit),
    ("line", Part::Line),
    ("hook", Part::Hook),
    ("storage", Part::Storage),
    ("imaging", Part::Imaging),
];

/// Makes a part of a server.
type ServerPart = fn(ServerId) -> Part;

/// The shape of a part's name.
struct PartName;

impl Shape for PartName {
    type Output = Part;

    fn schema(&self) -> Json {
        let names: Vec<_> = SERVER_PARTS.iter().map(|(name, _)| *name).collect();
        let pattern = format!(r"^[A-Za-z][A-Za-z0-9_-]*(\.({}))?$", names.join("|"));
        json!({ "type": "string", "pattern": pattern })
    }

    fn wanted(&self) -> String {
        "a server, LAN, bridge, trunk or remote fax machine, or a component such as \
         \"server14.unit\""
            .to_owned()
    }

    fn read(&self, node: &Node, reader: &Reader) -> Result<Part, Problem> {
        let Value::Text(text) = &node.value else {
            return Err(reader.wrong_kind(node, &self.wanted()));
        };
        part_called(text, reader).map_err(|message| reader.problem(&node.place, message))
    }
}

/// The part that `text` names.
fn part_called(text: &str, reader: &Reader) -> Result<Part, String> {
    let Some((server, part)) = text.split_once('.') else {
        let kinds =
            [Kind::Server, Kind::Lan, Kind::Bridge, Kind::Queue, Kind::Trunk, Kind::Facsimile];
        let (kind, number) = reader.names.resolve(text, &kinds)?;
        return Ok(match kind {
            Kind::Lan => Part::Lan(number.into()),
            Kind::Bridge => Part::Bridge(number.into()),
            Kind::Trunk => Part::Trunk(number.into()),
            Kind::Facsimile => Part::Facsimile(number.into()),
            Kind::Queue => Part::Server(reader.queue_id()),
            _ => Part::Server(number.into()),
        });
    };
    let (kind, number) = reader.names.resolve(server, &[Kind::Server, Kind::Queue])?;
    if kind == Kind::Queue {
        return match part {
            "storage" => Ok(Part::Storage(reader.queue_id())),
            _ => Err(format!("a queue has no component `{part}`; its only component is `storage`")),
        };
    }
    if let Some((_, make)) = SERVER_PARTS.iter().find(|(name, _)| *name == part) {
        return Ok(make(number.into()));
    }
    let names = SERVER_PARTS.map(|(name, _)| name);
    let otherwise = || format!("the components of a server are {}", quoted_list(&names));
    Err(format!("a server has no component `{part}`; {}", hint(part, &names, otherwise)))
}

fn resolve_fault(fault: FaultKeys, table: &Table, reader: &Reader) -> Result<Fault, Problem> {
    let when = when(&fault, table, reader)?;
    let FaultKeys { name, part, active, lines, hangs, slows_to, .. } = fault;
    if hangs.is_some() && !matches!(part, Part::Line(_) | Part::Server(_)) {
        let message = "only a `.line` or a whole server can hang; remove `hangs`";
        return Err(reader.problem_of_keys(table, &["hangs"], message));
    }
    if hangs == Some(true) && matches!(part, Part::Server(_)) {
        if matches!(when, When::Outputs { .. }) {
            let message = "`before-output` crashes a server and cannot pause it; keep either `hangs` or \
                 `before-output`";
            return Err(reader.problem_of_keys(table, &["hangs"], message));
        }
        if matches!(
            when,
            When::At { repair_after: None, .. } | When::Between { repair_after: None, .. }
        ) {
            let message = "a pause must end; set its duration with `repair-after`";
            return Err(reader.problem_of_keys(table, &["hangs"], message));
        }
    }
    if lines.is_some() && !matches!(part, Part::Line(_)) {
        let message = "`lines` applies only to a `.line` fault; remove it";
        return Err(reader.problem_of_keys(table, &["lines"], message));
    }
    if slows_to.is_some() && !matches!(part, Part::Imaging(_)) {
        let message = "`slows-to` applies only to an `.imaging` fault; remove it";
        return Err(reader.problem_of_keys(table, &["slows-to"], message));
    }
    let (lines, hangs) = (lines.unwrap_or(1), hangs == Some(true));
    Ok(Fault { name, part, active, when, lines, hangs, slows_to })
}

/// What the keys say of the instants: exactly one of three ways.
fn when(fault: &FaultKeys, table: &Table, reader: &Reader) -> Result<When, Problem> {
    const RANDOM: [&str; 2] = ["mean-time-to-failure", "mean-time-to-repair"];
    let problem = |keys: &[&str], message| Err(reader.problem_of_keys(table, keys, message));
    let repair_after = fault.repair_after;
    let random = (fault.mean_time_to_failure, fault.mean_time_to_repair);
    if let Some(numbers) = &fault.before_output {
        if !matches!(fault.part, Part::Server(_)) {
            let message =
                "`before-output` applies only to a whole server; set `part` to the server's name";
            return problem(&["before-output"], message);
        }
        if fault.at.is_some() || fault.between.is_some() || random != (None, None) {
            let message = "`before-output` already sets when this server fails; remove it or the failure \
                 times";
            return problem(&["before-output"], message);
        }
        let numbers: BTreeSet<_> = numbers.iter().copied().collect_by_insertion();
        return Ok(When::Outputs { numbers: numbers.into_iter().collect(), repair_after });
    }
    let given = fault.at.is_some() || fault.between.is_some();
    match (&fault.at, fault.between, random) {
        (Some(_), Some(_), _) => {
            problem(&["between"], "`at` and `between` both set the failure time; keep only one")
        }
        (.., (Some(_), _) | (_, Some(_))) if given || repair_after.is_some() => problem(
            &RANDOM,
            "this fault mixes scheduled and random failures; keep either `at` or `between` with \
             `repair-after`, or `mean-time-to-failure` with `mean-time-to-repair`",
        ),
        (Some(instants), ..) => Ok(When::At { instants: instants.clone(), repair_after }),
        (_, Some((earliest, latest)), _) => Ok(When::Between { earliest, latest, repair_after }),
        (.., (Some(mean_time_to_failure), Some(mean_time_to_repair))) => {
            Ok(When::Random { mean_time_to_failure, mean_time_to_repair })
        }
        (.., (None, None)) => problem(
            &[],
            "this fault has no failure time; add `at`, `between`, `mean-time-to-failure` with \
             `mean-time-to-repair`, or (for a server) `before-output`",
        ),
        _ => problem(
            &RANDOM,
            "a random fault needs both `mean-time-to-failure` and `mean-time-to-repair`; add the \
             missing one",
        ),
    }
}
