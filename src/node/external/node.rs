//! The node of a protocol that another program implements. It holds that program's state for one
//! server, and the server's spooler if the program leaves ordinary fax handling to faxsim.

use std::fmt;
use std::sync::Arc;

use serde::{Serialize, Serializer};
use serde_json::{Map, Value as Json};

use super::error::{Exception, Problem, last_lines, printable};
use super::process::with_id;
use super::program::{Exchange, Program};
use super::supervision::fail;
use super::wire::{
    Action, Holdings, InvalidReply, JsonText, NodeInfo, NodeInput, PropertyQuery, Reply, Request,
    ServerInfo, SpoolerInfo, StepReply,
};
use crate::base::ids::{JobId, ServerId};
use crate::base::units::Span;
use crate::node::systems::crash;
use crate::node::systems::step_log::{self, Detail};
use crate::protocol::{
    Assumptions, ClusterLayout, FaxSpooler, Input, Invariant, NodeState, NodeView, Outbox,
    PropertyKind, Protocol, ServerSetup,
};

/// The most random choices in one step.
const MAX_CHOICES: usize = 1_000;

/// A program with the values of its settings.
#[derive(Clone)]
pub(super) struct Settings {
    program: &'static Program,
    values: JsonText,
}

impl Serialize for Settings {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.values.serialize(serializer)
    }
}

impl Settings {
    pub(super) fn defaults(program: &'static Program) -> Self {
        Self { program, values: JsonText::new(&program.declaration().settings) }
    }

    /// Replaces defaults by the values in `given`, which must be of the same kind.
    pub(super) fn with_values(&self, given: &Json) -> Result<Self, String> {
        let mut values: Map<_, _> = self.program.declaration().settings.clone();
        for (key, value) in given.as_object().into_iter().flatten() {
            let default = values.get_mut(key).ok_or_else(|| format!("unknown key `{key}`"))?;
            check_kind(value, default)?;
            default.clone_from(value);
        }
        Ok(Self { values: JsonText::new(&values), ..*self })
    }
}

/// Returns whether `json` is a duration in the plain form. A node gets its settings as they are written,
/// and need not know other spellings.
fn is_duration(json: &Json) -> bool {
    const UNITS: &str = "ns us ms s min h d second seconds minute minutes hour hours day days";
    let Some(text) = json.as_str() else { return false };
    let mut units = text.split(|c: char| !c.is_alphabetic()).filter(|word| !word.is_empty());
    text.parse::<Span>().is_ok() && units.all(|unit| UNITS.split(' ').any(|plain| plain == unit))
}

fn check_kind(value: &Json, default: &Json) -> Result<(), String> {
    let (is_valid, kind) = match default {
        Json::Null => return Ok(()),
        Json::Bool(_) => (value.is_boolean(), "true or false"),
        Json::Number(number) if number.is_f64() => (value.is_number(), "a number"),
        Json::Number(_) => (value.is_number() && !value.is_f64(), "a whole number"),
        Json::String(_) if is_duration(default) => (is_duration(value), "a duration"),
        Json::String(_) => (value.is_string(), "text"),
        Json::Array(_) => (value.is_array(), "a list"),
        Json::Object(_) => (value.is_object(), "a table"),
    };
    if is_valid {
        Ok(())
    } else {
        Err(format!("expected {kind} like the default, {default}, not {value}"))
    }
}

#[derive(Clone, PartialEq, Eq, Hash)]
pub(super) struct ExternalNode {
    /// The server's fixed setup.
    server: JsonText,
    server_count: usize,
    state: JsonText,
    spooler: Option<FaxSpooler>,
    /// The latest fax counts and ownership from a program without a spooler.
    holdings: Holdings,
}

/// Event logs show this.
impl fmt::Debug for ExternalNode {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&printable(self.state.as_str()))
    }
}

impl Protocol for ExternalNode {
    type Settings = Settings;

    fn nodes(settings: &Settings, layout: &ClusterLayout<'_>) -> Vec<Self> {
        settings.program.identity().mark_as_used();
        let declaration = settings.program.declaration();
        let node = |setup: &ServerSetup| Self {
            server: JsonText::new(&ServerInfo::from(setup)),
            server_count: layout.servers.len(),
            state: JsonText::new(&declaration.state),
            spooler: declaration.spooler.then(|| FaxSpooler::new(setup.retries)),
            holdings: Holdings::default(),
        };
        layout.servers.iter().map(node).collect()
    }

    fn step(&mut self, settings: &Settings, input: Input, out: &mut impl Outbox) {
        if step_log::wants(Detail::Outputs) {
            // The outputs of the spooler are not the program's.
            step_log::add_program_outputs(Vec::new());
        }
        let blocked_job = self.spooler.as_mut().and_then(|spooler| spooler.step(input, out));
        if let Some(node_input) = NodeInput::from_input(input, self.spooler.is_some()) {
            self.step_program(settings, &node_input, input.job(), out);
        }
        if let Some(JobId(job)) = blocked_job {
            self.step_program(settings, &NodeInput::FaxBlocked { job }, blocked_job, out);
        }
    }

    fn view(&self) -> NodeView {
        match &self.spooler {
            Some(spooler) => spooler.view(),
            None => self.holdings.view(),
        }
    }

    fn assumptions(settings: &Settings) -> Assumptions {
        settings.program.declaration().assumptions()
    }

    fn invariants(settings: &Settings) -> Vec<Invariant<Self>> {
        let declaration = settings.program.declaration();
        let mut invariants = Vec::new();
        for (kind, names) in [
            (PropertyKind::Always, &declaration.invariants),
            (PropertyKind::Eventually, &declaration.eventually),
            (PropertyKind::Sometimes, &declaration.sometimes),
        ] {
            for name in names {
                let settings = settings.clone();
                let check = move |nodes: &[NodeState<'_, Self>]| {
                    check_property(&settings, kind, name, nodes)
                };
                invariants.push(match kind {
                    PropertyKind::Always => Invariant::new(name, check),
                    PropertyKind::Eventually => Invariant::eventually(name, check),
                    PropertyKind::Sometimes => {
                        Invariant::sometimes(name, move |nodes| check(nodes).is_ok())
                    }
                });
            }
        }
        invariants
    }

    fn message_names(settings: &Settings) -> Vec<&'static str> {
        settings.program.declaration().messages.iter().map(String::as_str).collect()
    }

    fn timer_names(settings: &Settings) -> Vec<&'static str> {
        settings.program.declaration().timers.iter().map(String::as_str).collect()
    }

    fn next_for_line(&self) -> Option<(u8, JobId)> {
        self.spooler.as_ref()?.next_for_line()
    }

    fn waits_for_line(&self, job: JobId) -> bool {
        self.spooler.as_ref().is_some_and(|spooler| spooler.waits_for_line(job))
    }

    fn counts_on(&self, job: JobId) -> Option<ServerId> {
        self.holdings.replica_holder(job)
    }

    fn owns(&self, job: JobId) -> bool {
        self.holdings.owns(job)
    }
}

impl ExternalNode {
    /// Gives `input` to the program if it has asked for that type, and emits the outputs.
    fn step_program(
        &mut self,
        settings: &Settings,
        input: &NodeInput,
        job: Option<JobId>,
        out: &mut impl Outbox,
    ) {
        let input = JsonText::new(input);
        let input_type = input.type_name();
        if !settings.program.declaration().wants(input_type) {
            return;
        }
        let spooler = self.spooler_info(settings, job);
        let mut choices = Vec::new();
        loop {
            let request = Request::Step {
                server: &self.server,
                settings: &settings.values,
                state: &self.state,
                spooler: &spooler,
                input: &input,
                choices: &choices,
            };
            let exchange = settings.program.ask(&request, input_type);
            match &exchange.reply {
                Reply::Step(reply) => {
                    if step_log::wants(Detail::Outputs) {
                        log_outputs(&exchange.reply_text);
                    }
                    if step_log::wants(Detail::StandardError) {
                        log_stderr(
                            settings.program.echo(&exchange.request).1.lines().map(printable),
                        );
                    }
                    return self.apply(reply, &exchange, out);
                }
                Reply::Crashed(exception) => raise(exception, &exchange),
                Reply::Choose(count) if choices.len() < MAX_CHOICES => {
                    choices.push(out.choose(*count));
                }
                _ => fail(exchange.error(InvalidReply::TooManyChoices(MAX_CHOICES).into())),
            }
        }
    }

    fn apply(&mut self, reply: &StepReply, exchange: &Arc<Exchange>, out: &mut impl Outbox) {
        if let Some(server) = reply.highest_server.filter(|id| id.index() >= self.server_count) {
            fail(exchange.error(InvalidReply::UnknownServer(server.0, self.server_count).into()));
        }
        self.state = reply.state.clone();
        self.holdings = reply.holdings.clone();
        if !reply.actions.is_empty() {
            exchange.mark_as_executed();
        }
        for &action in &reply.actions {
            match (action, &mut self.spooler) {
                (Action::Output(output), _) => out.put(output),
                (Action::HandOver(job, to), Some(spooler)) => spooler.hand_over(job, to, out),
                (Action::FinishHandover(job), Some(spooler)) => spooler.let_go(job, out),
                (Action::CancelHandover(job), Some(spooler)) => spooler.take_back(job, out),
                (_, None) => unreachable!("a reply is checked against the declaration"),
            }
        }
    }

    fn spooler_info(&self, settings: &Settings, job: Option<JobId>) -> SpoolerInfo {
        let Some(spooler) = &self.spooler else { return SpoolerInfo::default() };
        SpoolerInfo::new(spooler, settings.program.declaration().max_faxes.as_ref(), job)
    }
}

/// Logs each output of a valid `reply`, as in `hand-over(job=1, to=0)`.
fn log_outputs(reply: &str) {
    let reply: Json = serde_json::from_str(reply).unwrap_or_default();
    let mut described = Vec::new();
    for output in reply["outputs"].as_array().into_iter().flatten() {
        let fields = output.as_object().into_iter().flatten().filter(|(key, _)| *key != "type");
        let fields: Vec<_> = fields.map(|(key, value)| format!("{key}={value}")).collect();
        let text =
            format!("{}({})", output["type"].as_str().unwrap_or_default(), fields.join(", "));
        described.push((printable(&text), output["job"].as_u64().map(|job| JobId(job as u32))));
    }
    step_log::add_program_outputs(described);
}

fn log_stderr(lines: impl Iterator<Item = String>) {
    for line in lines {
        step_log::add_line(format!("stderr: {line}"));
    }
}

/// Ends the step as a panic would, or ends faxsim if no checker is waiting for that.
fn raise(exception: &Exception, exchange: &Exchange) -> ! {
    if !crash::is_caught() {
        let mut error = exchange.error(Problem::Ended(exception.status.clone()));
        error.0.reply = None;
        fail(error);
    }
    step_log::add_line(format!("request: {}", printable(with_id(&exchange.request, 1).trim_end())));
    log_stderr(last_lines(&exception.stderr));
    crash::raise(exception.summary())
}

fn check_property(
    settings: &Settings,
    kind: PropertyKind,
    name: &str,
    nodes: &[NodeState<'_, ExternalNode>],
) -> Result<(), String> {
    let mut described = Vec::with_capacity(nodes.len());
    for &NodeState { id, node, is_up, is_paused } in nodes {
        let spooler = node.spooler_info(settings, None);
        described.push(NodeInfo {
            id: id.0,
            up: is_up,
            paused: is_paused,
            state: &node.state,
            spooler,
        });
    }
    let query = PropertyQuery { name, settings: &settings.values, nodes: &described };
    let request = match kind {
        PropertyKind::Always => Request::Invariant(query),
        PropertyKind::Eventually => Request::Eventually(query),
        PropertyKind::Sometimes => Request::Sometimes(query),
    };
    match &settings.program.ask(&request, name).reply {
        Reply::Violations(violations) if !violations.is_empty() => Err(violations.join("; ")),
        Reply::Reached(false) => Err(String::new()),
        _ => Ok(()),
    }
}
