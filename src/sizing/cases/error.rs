//! The reasons why a request cannot be expanded into cases.

use crate::base::units::Span;
use crate::record::window::Window;
use crate::scenario::calendar::Clock;
use crate::scenario::limits::MAX_LOAD;
use crate::scenario::{Scenario, ScenarioError};

/// An invalid target, situation or outage.
#[derive(Clone, Debug, thiserror::Error)]
pub(crate) enum CaseError {
    #[error(transparent)]
    Scenario(#[from] ScenarioError),
    /// A message of the parser for quantities, metrics or names of parts.
    #[error("{0}")]
    Syntax(String),

    #[error("--target {text}: {cause}")]
    InTarget { text: String, cause: Box<Self> },
    #[error("a target must be an upper or lower limit; use <, <=, > or >=")]
    TwoSidedTarget,
    #[error(
        "the scenario sends and receives no faxes by phone, so no default target applies; give one \
         with --target or `targets`"
    )]
    NoDefaultTarget,

    #[error("--also \"{text}\": {cause}")]
    InSituation { text: String, cause: Box<Self> },
    #[error(
        "unknown situation; use a form such as \"40 % more\", \"server down\", \"fax1 and sip down \
         at 10:00 for 4 h\", \"2 servers down\", \"provider down for 30 min\" or \
         \"remote.busy=0.2\", or join several with \"and\""
    )]
    UnknownSituation,
    #[error("the volume changes twice; give one percentage")]
    TwoVolumes,
    #[error(
        "the parts of a situation fail together, so give the time once; for outages at different \
         times, add [[faults]] to the scenario"
    )]
    TwoTimes,
    #[error(
        "the traffic {0} has no `rate` that could be scaled; `faxsim new --from-log` turns a log \
         into a model with rates"
    )]
    UnscalableLog(String),
    #[error(
        "the traffic {0} has no `rate` or fixed `batch` that could be scaled; to scale only the \
         other traffic, use a situation such as \"load=1.2\""
    )]
    UnscalableTraffic(String),
    #[error("the limit of {MAX_LOAD} for `load` is exceeded; ask for less")]
    TooMuchLoad,
    #[error("a situation cannot change {0}, which is being chosen")]
    ChangesChosenKey(String),
    #[error("a situation cannot change the number of {0}, which is the value being sized")]
    ChangesSizedCapacity(&'static str),
    #[error(
        "a situation cannot change the number of servers when only some servers' lines are being \
         sized"
    )]
    ChangesServerCount,
    #[error(
        "{0} would be on no trunk, and so get direct lines; in a trunk's `servers`, name its group \
         instead of the members"
    )]
    ServerWithoutTrunk(String),

    #[error("--part {name}: {cause}")]
    InPart { name: String, cause: Box<Self> },
    #[error("there is no such part; name one as in `[[faults]]`")]
    UnknownPart,
    #[error("only the policy `shared-queue` has a queue")]
    QueueOfOtherPolicy,
    #[error("every part is in `assume-redundant`; name the parts to fail with --part")]
    AllRedundant,
    #[error("`{0}` cannot fail, because this policy has no shared queue")]
    NoSharedQueue(String),
    #[error("`{0}` cannot fail, because its `parts` are empty")]
    EmptyDomain(String),
    #[error("the scenario has no trunk that could fail; add [trunks.NAME]")]
    NoTrunk,
    #[error(
        "{needed} {noun}{} cannot fail, because the scenario has {total}; add {noun}s, or with \
         --choose start the range higher",
        if *.needed == 1 { "" } else { "s" }
    )]
    TooFewParts { needed: usize, noun: &'static str, total: usize },
    #[error(
        "there are more than {limit} combinations of these parts, too many to simulate; name the \
         parts that fail, as in \"{} down\"",
        .example.join(" and ")
    )]
    TooManyCombinations { limit: usize, example: Vec<String> },

    #[error("the outage lies outside the measured period")]
    InWarmUp,
    #[error("the outage starts outside the run, which is measured {0}; change its time")]
    StartsOutsideRun(RunExtent),
    #[error(
        "an outage of {duration} from {start} ends outside the run, which is measured {run}; \
         change --at or --for, or simulate longer with --set length=..."
    )]
    EndsOutsideRun { duration: Span, start: Clock, run: RunExtent },
}

/// The measured part of a run, for messages.
#[derive(Clone, Copy, Debug)]
pub(crate) struct RunExtent {
    start: Clock,
    measured: Window,
}

impl RunExtent {
    pub(crate) fn of(scenario: &Scenario) -> Self {
        Self { start: scenario.start, measured: scenario.measured_window() }
    }
}

impl std::fmt::Display for RunExtent {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let Self { start, measured } = self;
        let [first, last] = [measured.from, measured.until].map(|time| start.after(time));
        write!(out, "from {first} to {last} ({})", measured.length())
    }
}
