//! The `[[faults]]` section: which component fails, when, and for how long.

use serde_json::{Value as Json, json};

use super::failure_domains;
use crate::base::ids::{Part, ServerId};
use crate::base::ordering::CompactSet;
use crate::base::units::{Span, Time};
use crate::migrate::words;
use crate::record::findings::{Component, PartState};
use crate::record::outage_account::FailedParts;
use crate::scenario::Scenario;
use crate::scenario::syntax::error::ScenarioError;
use crate::scenario::syntax::hints::{hint, quoted_list};
use crate::scenario::syntax::kind::EntityKind;
use crate::scenario::syntax::parsers::{
    ValueParser, ascending_instants, boolean, integer, interval, one_or_many, positive_fraction,
    quantity, text,
};
use crate::scenario::syntax::reader::ScenarioReader;
use crate::scenario::syntax::section::section;
use crate::scenario::syntax::tree::{Node, Table, Value};

section! {
    /// A component that fails: at fixed times (`at`), once at a random time (`between`), repeatedly
    /// at random (`mean-time-to-failure`), or in the middle of an
    /// operation (`before-output`).
    pub(in crate::scenario) struct FaultKeys => Fault, resolve_fault {
        /// Its name. Default: fault1, fault2 and so on.
        name: String = text(), filled;
        /// The component that fails: a server, LAN, bridge, trunk, load balancer, client or remote fax machine, or a server component:
        /// `server14.modem`, `.line`, `.disk` or `.imaging` (rendering). With
        /// `.hook`, the next line to end a call stays busy until repaired. The queue and its
        /// `.disk` fail only under a policy that has one. A failure domain fails all its parts.
        part: Part = FaultTargetParser, required;
        /// Whether it is enabled.
        active: bool = boolean(), default "true";
        /// When the outage starts.
        at: Option<Vec<Time>> = ascending_instants(), optional;
        /// Fails once, at a uniformly random time in this range.
        between: Option<(Time, Time)> = interval(), optional;
        /// Crashes a server just before each of these outputs. Its messages, calls and timers (not
        /// heartbeats) are numbered from 1. The decision is already in its journal, but the
        /// remaining outputs never happen.
        before_output: Option<Vec<u32>> = one_or_many(integer(1, u32::MAX)), optional;
        /// Downtime after each failure. Default: never repaired.
        repair_after: Option<Span> = quantity("1 ms", "36525 d"), optional;
        /// Mean uptime from a repair to the next failure (MTTF, often quoted as MTBF; exponential). It
        /// needs `mean-time-to-repair` or `repair-after`. A run may start with the part down, as often as it is down in the long run.
        mean_time_to_failure: Option<Span> = quantity("1 s", "36525 d"), optional;
        /// Mean downtime per failure (MTTR; exponential). Availability is MTTF / (MTTF + MTTR).
        mean_time_to_repair: Option<Span> = quantity("1 ms", "36525 d"), optional;
        /// For a `.line`: how many lines fail and are repaired together. Default: 1.
        lines: Option<u32> = integer(1, 10_000), optional;
        /// For a `.line`: its modem hangs, so incoming calls ring unanswered and it cannot dial.
        /// For a server: it pauses, as in a VM migration or a long garbage collection, then resumes
        /// with its memory intact. For a trunk: it fails silently, so outgoing calls time out after 32 s
        /// and incoming ones fail, until its `health-check-delay` has passed.
        hangs: Option<bool> = boolean(), optional;
        /// For `.imaging`: rendering continues at this fraction of its rate. Default: it fails
        /// completely.
        slows_to: Option<f64> = positive_fraction(), optional;
    }
}

/// A component failure and its schedule.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct Fault {
    /// The name of the fault.
    pub name: String,
    /// The component that fails.
    pub part: Part,
    /// Whether the fault is enabled.
    #[doc(hidden)]
    pub active: bool,
    /// When the component fails and is repaired.
    #[doc(hidden)]
    pub when: FaultSchedule,
    /// For a line fault, the number of lines that fail together.
    pub(crate) lines: u32,
    /// Whether the component hangs instead of failing outright: a line lets incoming calls ring
    /// unanswered, a server pauses instead of crashing, and a trunk fails silently.
    pub(crate) hangs: bool,
    /// For a fault of the image rendering (`.imaging`), the fraction of the normal rate at which
    /// rendering continues. If `None`, rendering fails completely.
    pub(crate) slows_to: Option<f64>,
}

impl Part {
    /// Returns the name of the component. For a part of a server, such as a line, returns the name
    /// of that server.
    pub fn owner(self, scenario: &Scenario) -> &str {
        match self {
            Self::Balancer(index) => &scenario.load_balancers[index as usize].name,
            Self::Client(id) => &scenario.clients[id.index()].name,
            Self::Lan(id) => &scenario.lans[id.index()].name,
            Self::Bridge(id) => &scenario.bridges[id.index()].name,
            Self::Trunk(id) => &scenario.trunks[id.index()].name,
            Self::Facsimile(id) => &scenario.facsimiles[id.index()].name,
            Self::Modem(id)
            | Self::Line(id)
            | Self::Hook(id)
            | Self::Disk(id)
            | Self::Imaging(id)
            | Self::Server(id) => scenario.server_name(id),
        }
    }
}

impl Scenario {
    /// Describes `part` for reports: adds its name as given by [`Part::owner`], and whether it
    /// belongs to the central queue of the `shared-queue` policy.
    pub(crate) fn component(&self, part: Part) -> Component {
        let is_queue = part.server() == Some(self.queue_id());
        Component { part, owner: part.owner(self).to_owned(), is_queue }
    }

    /// Describes `parts` that fail together, and make up this failure `domain` if there is one.
    pub(crate) fn failed_parts(
        &self,
        parts: &[Part],
        domain: Option<&str>,
        state: PartState,
    ) -> FailedParts {
        let components = parts.iter().map(|&part| self.component(part)).collect();
        FailedParts { components, domain: domain.map(str::to_owned), state }
    }
}

/// When a component fails and is repaired.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FaultSchedule {
    /// Fails at fixed times.
    At {
        /// The failure times, in ascending order.
        instants: Vec<Time>,
        /// Downtime after each failure. If `None`, the component is never repaired.
        repair_after: Option<Span>,
    },
    /// Fails once, at a uniformly random time in a range.
    Between {
        /// The start of the range.
        earliest: Time,
        /// The end of the range.
        latest: Time,
        /// Downtime after the failure. If `None`, the component is never repaired.
        repair_after: Option<Span>,
    },
    /// Fails repeatedly, with exponentially distributed uptimes.
    Random {
        /// Mean time from a repair to the next failure.
        mean_time_to_failure: Span,
        /// The time from a failure to its repair.
        repair: RepairTime,
    },
    /// A server crashes just before it performs certain outputs. An output is an action of its
    /// protocol: sending a message, making a call or setting a timer.
    Outputs {
        /// The one-based sequence numbers of the outputs, in ascending order.
        numbers: Vec<u32>,
        /// Downtime after each crash. If `None`, the server never restarts.
        repair_after: Option<Span>,
    },
}

/// The downtime after each failure of a random fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RepairTime {
    /// Exponentially distributed, with this mean.
    Exponential(Span),
    /// Always the same, as for a reboot.
    Fixed(Span),
}

impl RepairTime {
    pub(crate) const fn mean(self) -> Span {
        match self {
            Self::Exponential(mean) | Self::Fixed(mean) => mean,
        }
    }
}

impl FaultSchedule {
    /// Returns the earliest time at which the component can fail. Returns `None` for the `Random`
    /// and `Outputs` schedules, which specify no times.
    pub fn earliest(&self) -> Option<Time> {
        match self {
            Self::At { instants, .. } => instants.first().copied(),
            Self::Between { earliest, .. } => Some(*earliest),
            Self::Random { .. } | Self::Outputs { .. } => None,
        }
    }
}

/// The parts of a server that can fail, by their names in scenario files. `hook` is
/// a line that stays off-hook after its call, and `imaging` the rendering of pages.
const SERVER_PARTS: [(&str, PartConstructor); 5] = [
    ("modem", Part::Modem),
    ("line", Part::Line),
    ("hook", Part::Hook),
    ("disk", Part::Disk),
    ("imaging", Part::Imaging),
];

type PartConstructor = fn(ServerId) -> Part;

/// Parses a component name such as `server14.modem`.
pub(in crate::scenario) struct ComponentParser;

impl ValueParser for ComponentParser {
    type Output = Part;

    fn schema(&self) -> Json {
        let names = SERVER_PARTS.map(|(name, _)| name);
        let pattern = format!(r"^[A-Za-z][A-Za-z0-9_-]*(\.({}))?$", names.join("|"));
        json!({ "type": "string", "pattern": pattern })
    }

    fn expected(&self) -> String {
        "a server, LAN, bridge, trunk, load balancer, client or remote fax machine, or a component such as \
         \"server14.modem\""
            .to_owned()
    }

    fn read(&self, node: &Node, reader: &ScenarioReader) -> Result<Part, ScenarioError> {
        let Value::Text(text) = &node.value else {
            return Err(reader.type_error(node, &self.expected()));
        };
        resolve_part(text, reader).map_err(|message| reader.error_at(&node.location, message))
    }
}

/// Parses the name of a component or of a failure domain.
struct FaultTargetParser;

impl ValueParser for FaultTargetParser {
    type Output = Part;

    fn schema(&self) -> Json {
        ComponentParser.schema()
    }

    fn expected(&self) -> String {
        format!("{}, or a failure domain", ComponentParser.expected())
    }

    fn read(&self, node: &Node, reader: &ScenarioReader) -> Result<Part, ScenarioError> {
        if let Some(index) = failure_domains::domain_index(node, reader) {
            return failure_domains::first_part(index, reader);
        }
        ComponentParser.read(node, reader).map_err(|error| {
            let domains = reader.names.of_kinds(&[EntityKind::FailureDomain]);
            match &node.value {
                Value::Text(text) if !domains.is_empty() && !text.contains('.') => {
                    let kinds = [&WHOLE_PARTS[..], &[EntityKind::FailureDomain]].concat();
                    let message = reader.names.resolve(text, &kinds).err();
                    message.map_or(error, |message| reader.error_at(&node.location, message))
                }
                _ => error,
            }
        })
    }
}

/// The kinds of entity that can fail as a whole.
const WHOLE_PARTS: [EntityKind; 8] = [
    EntityKind::Server,
    EntityKind::Lan,
    EntityKind::Bridge,
    EntityKind::Queue,
    EntityKind::Trunk,
    EntityKind::LoadBalancer,
    EntityKind::Client,
    EntityKind::Facsimile,
];

/// Returns the component that `text` names.
fn resolve_part(text: &str, reader: &ScenarioReader) -> Result<Part, String> {
    let Some((server, part)) = text.split_once('.') else {
        let (kind, index) = reader.names.resolve(text, &WHOLE_PARTS)?;
        return Ok(match kind {
            EntityKind::Lan => Part::Lan(index.into()),
            EntityKind::Bridge => Part::Bridge(index.into()),
            EntityKind::Trunk => Part::Trunk(index.into()),
            EntityKind::Facsimile => Part::Facsimile(index.into()),
            EntityKind::LoadBalancer => Part::Balancer(index as u32),
            EntityKind::Client => Part::Client(index.into()),
            EntityKind::Queue => Part::Server(reader.queue_id()),
            _ => Part::Server(index.into()),
        });
    };
    let (kind, index) = reader.names.resolve(server, &[EntityKind::Server, EntityKind::Queue])?;
    let word = words::PARTS.today(part);
    if kind == EntityKind::Queue {
        return match word {
            "disk" => Ok(Part::Disk(reader.queue_id())),
            _ => Err(format!("a queue has no component `{part}`; its only component is `disk`")),
        };
    }
    if let Some((_, constructor)) = SERVER_PARTS.iter().find(|(name, _)| *name == word) {
        return Ok(constructor(index.into()));
    }
    let names = SERVER_PARTS.map(|(name, _)| name);
    let fallback = || format!("the components of a server are {}", quoted_list(&names));
    Err(format!("a server has no component `{part}`; {}", hint(part, &names, fallback)))
}

fn resolve_fault(
    keys: FaultKeys,
    table: &Table,
    reader: &ScenarioReader,
) -> Result<Fault, ScenarioError> {
    failure_domains::check_fault(table, reader)?;
    let schedule = resolve_schedule(&keys, table, reader)?;
    let FaultKeys { name, part, active, lines, hangs, slows_to, .. } = keys;
    if hangs.is_some() && !matches!(part, Part::Line(_) | Part::Server(_) | Part::Trunk(_)) {
        let message = "only a `.line`, a whole server or a trunk can hang; remove `hangs`";
        return Err(reader.error_at_keys(table, &["hangs"], message));
    }
    if hangs == Some(true) && matches!(part, Part::Server(_)) {
        if matches!(schedule, FaultSchedule::Outputs { .. }) {
            let message = "`before-output` crashes a server and cannot pause it; keep either `hangs` or \
                 `before-output`";
            return Err(reader.error_at_keys(table, &["hangs"], message));
        }
        if matches!(
            schedule,
            FaultSchedule::At { repair_after: None, .. }
                | FaultSchedule::Between { repair_after: None, .. }
        ) {
            let message = "a pause must end; set its duration with `repair-after`";
            return Err(reader.error_at_keys(table, &["hangs"], message));
        }
    }
    if lines.is_some() && !matches!(part, Part::Line(_)) {
        let message = "`lines` applies only to a `.line` fault; remove it";
        return Err(reader.error_at_keys(table, &["lines"], message));
    }
    if slows_to.is_some() && !matches!(part, Part::Imaging(_)) {
        let message = "`slows-to` applies only to an `.imaging` fault; remove it";
        return Err(reader.error_at_keys(table, &["slows-to"], message));
    }
    let lines = lines.unwrap_or(1);
    let hangs = hangs == Some(true);
    Ok(Fault { name, part, active, when: schedule, lines, hangs, slows_to })
}

/// Builds the failure schedule. Exactly one of `at`, `between`, `before-output` and
/// `mean-time-to-failure` must be set.
fn resolve_schedule(
    keys: &FaultKeys,
    table: &Table,
    reader: &ScenarioReader,
) -> Result<FaultSchedule, ScenarioError> {
    const RANDOM_KEYS: [&str; 2] = ["mean-time-to-failure", "mean-time-to-repair"];
    let error_at =
        |key_names: &[&str], message| Err(reader.error_at_keys(table, key_names, message));
    let repair_after = keys.repair_after;
    let mean_times = (keys.mean_time_to_failure, keys.mean_time_to_repair);
    if let Some(numbers) = &keys.before_output {
        if !matches!(keys.part, Part::Server(_)) {
            let message =
                "`before-output` applies only to a whole server; set `part` to the server's name";
            return error_at(&["before-output"], message);
        }
        if keys.at.is_some() || keys.between.is_some() || mean_times != (None, None) {
            let message = "`before-output` already sets when this server fails; remove it or the failure \
                 times";
            return error_at(&["before-output"], message);
        }
        // Sort the numbers and remove duplicates.
        let numbers: CompactSet<_> = numbers.iter().copied().collect();
        return Ok(FaultSchedule::Outputs { numbers: numbers.into_iter().collect(), repair_after });
    }
    let has_failure_time = keys.at.is_some() || keys.between.is_some();
    match (&keys.at, keys.between, mean_times) {
        (Some(_), Some(_), _) => {
            error_at(&["between"], "`at` and `between` both set the failure time; keep only one")
        }
        (.., (Some(_), _) | (_, Some(_))) if has_failure_time => error_at(
            &RANDOM_KEYS,
            "this fault mixes scheduled and random failures; keep either `at` or `between` with \
             `repair-after`, or `mean-time-to-failure` with a repair time",
        ),
        (Some(instants), ..) => Ok(FaultSchedule::At { instants: instants.clone(), repair_after }),
        (_, Some((earliest, latest)), _) => {
            Ok(FaultSchedule::Between { earliest, latest, repair_after })
        }
        (.., (Some(_), Some(_))) if repair_after.is_some() => error_at(
            &["repair-after"],
            "`repair-after` and `mean-time-to-repair` both set the repair time; keep only one",
        ),
        (.., (Some(mean_time_to_failure), Some(mean))) => Ok(FaultSchedule::Random {
            mean_time_to_failure,
            repair: RepairTime::Exponential(mean),
        }),
        (.., (Some(mean_time_to_failure), None)) if let Some(time) = repair_after => {
            Ok(FaultSchedule::Random { mean_time_to_failure, repair: RepairTime::Fixed(time) })
        }
        (.., (None, None)) => error_at(
            &[],
            "this fault has no failure time; add `at`, `between`, `mean-time-to-failure` with \
             `mean-time-to-repair`, or (for a server) `before-output`",
        ),
        _ => error_at(
            &RANDOM_KEYS,
            "a random fault needs `mean-time-to-failure`, and `mean-time-to-repair` or \
             `repair-after`; add the missing one",
        ),
    }
}
