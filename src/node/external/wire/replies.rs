//! The replies to steps and to checks of invariants.

use std::num::NonZeroU32;
use std::sync::Arc;

use serde::Deserialize;
use serde_json::Value as Json;

use super::outputs::{Action, InvalidOutput, Job, NodeOutput};
use super::{Declaration, JsonText, Request, VERSION};
use crate::base::ids::{JobId, ServerId};
use crate::node::external::error::Exception;
use crate::protocol::NodeView;

const MAX_OUTPUTS: usize = 100_000;
/// The exhaustive search tries every value of a random choice.
const MAX_OPTIONS: u32 = 10_000;

/// The result of a step.
#[derive(Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(super) struct StepResult {
    /// The server's next state, which survives a crash. The keys of its objects come back sorted.
    state: Json,
    /// Executed in order. A crash can come before any of them.
    #[cfg_attr(test, schemars(with = "Vec<NodeOutput>"))]
    outputs: Vec<Json>,
    /// Required without a spooler: the number of faxes that the server knows of.
    jobs: Option<usize>,
    /// Required without a spooler: how many of them wait for a line.
    waiting: Option<usize>,
    /// Required if two copies are declared: the faxes for which this server is responsible.
    owned: Option<Vec<OwnedFax>>,
}

#[derive(Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
struct OwnedFax {
    job: Job,
    /// The peer that is believed to hold the second copy.
    replica: Option<u32>,
}

/// Asks for a random number. faxsim repeats the request with that number appended to "choices".
#[derive(Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(super) struct Choice {
    /// The number is from 0 to this minus 1. The exhaustive search tries each.
    choose: NonZeroU32,
}

/// The verdict on an invariant, or on a condition that must hold eventually.
#[derive(Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(super) struct InvariantResult {
    /// A description of each violation. Empty if the invariant holds.
    violations: Vec<String>,
}

/// The verdict on a situation that must be reached sometimes.
#[derive(Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(super) struct SituationResult {
    /// Whether the servers are in that situation now.
    reached: bool,
}

/// A reply that has been checked and converted.
pub(in crate::node::external) enum Reply {
    Step(StepReply),
    /// The number of options of a random choice.
    Choose(u32),
    Violations(Vec<String>),
    Reached(bool),
    /// The process has ended instead of replying.
    Crashed(Exception),
}

pub(in crate::node::external) struct StepReply {
    pub(in crate::node::external) state: JsonText,
    pub(in crate::node::external) actions: Vec<Action>,
    pub(in crate::node::external) holdings: Holdings,
    /// The highest server ID that the reply names.
    pub(in crate::node::external) highest_server: Option<ServerId>,
}

/// A server's fax counts and ownership, as reported by a program without a spooler.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(in crate::node::external) struct Holdings {
    jobs: usize,
    waiting: usize,
    /// The jobs that the server owns, each with the holder of its second copy.
    owned: Arc<[(JobId, Option<ServerId>)]>,
}

impl Holdings {
    pub(in crate::node::external) fn view(&self) -> NodeView {
        NodeView { jobs: self.jobs, waiting_for_line: self.waiting, ..NodeView::default() }
    }

    pub(in crate::node::external) fn owns(&self, job: JobId) -> bool {
        self.owned.iter().any(|&(owned, _)| owned == job)
    }

    pub(in crate::node::external) fn replica_holder(&self, job: JobId) -> Option<ServerId> {
        self.owned.iter().find(|&&(owned, _)| owned == job)?.1
    }
}

#[derive(Debug, thiserror::Error)]
pub(in crate::node::external) enum InvalidReply {
    #[error(transparent)]
    Shape(#[from] serde_json::Error),
    #[error("output {0}: {1}")]
    Output(usize, InvalidOutput),
    #[error("it has more than {MAX_OUTPUTS} outputs")]
    TooManyOutputs,
    #[error("`choose` must not exceed {MAX_OPTIONS}")]
    TooManyOptions,
    #[error("it asks for more than {0} random numbers in one step; use those in `choices`")]
    TooManyChoices(usize),
    #[error("there is no server {0}; the {1} servers are numbered from 0")]
    UnknownServer(u32, usize),
    #[error("{0} is too large to come back exactly; use a string")]
    InexactNumber(f64),
    #[error("`jobs` and `waiting` are required without a spooler, and `waiting` is at most `jobs`")]
    Counts,
    #[error("`jobs`, `waiting` and `owned` do not apply, because the spooler holds the faxes")]
    CountsWithSpooler,
    #[error("`owned` is required, because the node has declared two copies")]
    MissingOwned,
    #[error(
        "the node uses version {0} of the format, but this faxsim knows only version {VERSION}"
    )]
    Version(Json),
    #[error("`{0}` is not a type of input; `faxsim schema --node-format` lists them")]
    UnknownInput(String),
    #[error("`{0}` is not a valid name for a setting; use letters, digits, `-` and `_`")]
    SettingName(String),
    #[error("`{0}` is not a valid name for a message or timer; use letters, digits, `-` and `_`")]
    MessageName(String),
    #[error("`max_faxes` applies only with the spooler")]
    LimitsWithoutSpooler,
    #[error("an invariant needs a name of one line")]
    InvariantName,
    #[error("`copies` must be 1 or 2, and the spooler keeps only one")]
    Copies,
}

impl Reply {
    pub(in crate::node::external) fn parse(
        request: &Request<'_>,
        json: Json,
        declaration: &Declaration,
    ) -> Result<Self, InvalidReply> {
        check_numbers(&json)?;
        if matches!(request, Request::Sometimes(_)) {
            return Ok(Self::Reached(serde_json::from_value::<SituationResult>(json)?.reached));
        }
        if matches!(request, Request::Invariant(_) | Request::Eventually(_)) {
            let InvariantResult { violations } = serde_json::from_value(json)?;
            // A description ends up in comments of logs and scenarios, and in titles.
            return Ok(Self::Violations(
                violations.iter().map(|it| it.replace(char::is_control, " ")).collect(),
            ));
        }
        if json.get("choose").is_none() {
            return serde_json::from_value::<StepResult>(json)?
                .convert(declaration)
                .map(Self::Step);
        }
        match serde_json::from_value::<Choice>(json)?.choose.get() {
            count @ ..=MAX_OPTIONS => Ok(Self::Choose(count)),
            _ => Err(InvalidReply::TooManyOptions),
        }
    }
}

/// Rejects integers beyond 64 bits, which the parser has rounded.
pub(super) fn check_numbers(json: &Json) -> Result<(), InvalidReply> {
    match json {
        Json::Number(number) if number.is_f64() => match number.as_f64() {
            Some(value) if value.abs() >= i64::MAX as f64 => {
                Err(InvalidReply::InexactNumber(value))
            }
            _ => Ok(()),
        },
        Json::Array(items) => items.iter().try_for_each(check_numbers),
        Json::Object(entries) => entries.values().try_for_each(check_numbers),
        _ => Ok(()),
    }
}

impl StepResult {
    fn convert(self, declaration: &Declaration) -> Result<StepReply, InvalidReply> {
        if self.outputs.len() > MAX_OUTPUTS {
            return Err(InvalidReply::TooManyOutputs);
        }
        let holdings = self.holdings(declaration)?;
        let mut highest_server = holdings.owned.iter().filter_map(|&(_, holder)| holder).max();
        let mut actions = Vec::with_capacity(self.outputs.len());
        for (number, output) in (1..).zip(self.outputs) {
            let invalid = |error| InvalidReply::Output(number, error);
            let output: NodeOutput =
                serde_json::from_value(output).map_err(|it| invalid(it.into()))?;
            highest_server = highest_server.max(output.server());
            output.convert(declaration.spooler, &mut actions).map_err(invalid)?;
        }
        Ok(StepReply { state: JsonText::new(&self.state), actions, holdings, highest_server })
    }

    fn holdings(&self, declaration: &Declaration) -> Result<Holdings, InvalidReply> {
        match (self.jobs, self.waiting, &self.owned) {
            (None, None, None) if declaration.spooler => Ok(Holdings::default()),
            _ if declaration.spooler => Err(InvalidReply::CountsWithSpooler),
            (.., None) if declaration.assumptions().copies > 1 => Err(InvalidReply::MissingOwned),
            (Some(jobs), Some(waiting), owned) if waiting <= jobs => {
                let owned =
                    owned.iter().flatten().map(|fax| (fax.job.id(), fax.replica.map(ServerId)));
                Ok(Holdings { jobs, waiting, owned: owned.collect() })
            }
            _ => Err(InvalidReply::Counts),
        }
    }
}
