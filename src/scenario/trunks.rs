//! Trunks as a scenario file describes them: channels to the public network that servers share. Knows their
//! keys, never how a call goes.

use serde_json::{Value as Json, json};

use super::calendar::{Clock, DAY, Moment, WEEK};
use super::names::Name;
use super::problem::Problem;
use super::reader::Reader;
use super::root::Scenario;
use super::section::section;
use super::shape::{
    Shape, choice, in_order, list, moment, name, once_each, quantity, record, whole,
};
use super::traffic::Stage;
use super::tree::{Node, Table, Value};
use crate::ids::{ServerId, TrunkId};
use crate::ordering::StableSort as _;
use crate::protocol::CallEnd;
use crate::units::{Erlangs, EventRate, Span, Time};

section! {
    /// PSTN channels that several servers share, such as a SIP trunk or an ISDN PRI. Every inbound
    /// or outbound call needs a channel as well as a line. When none is idle, callers get a busy
    /// signal.
    pub struct TrunkSpec => Self, check_trunk {
        /// Concurrent calls: 2 for a BRI, 23 (T1) or 30 (E1) for a PRI, or the limit of a SIP
        /// trunk. Too few cause blocking.
        channels: u32 = whole(1, 100_000), required;
        /// The servers that use it. Default: all. A server can have several trunks for overflow or
        /// redundancy: each call takes the first in the file that is up and has an idle channel.
        servers: Option<Vec<Name<ServerId>>> = list(name::<ServerId>()).at_least(1), optional;
        /// Handling of an outbound call when no channel is idle. With `wait`, the fax queues as
        /// it would for a line. Otherwise the carrier rejects the call, and the server counts an
        /// attempt and uses the retry interval for `busy` or `no-answer`.
        when_full: WhenFull = choice(&WHEN_FULL), default r#""wait""#;
        /// Channels reserved for inbound calls.
        incoming_only: u32 = whole(0, 100_000), default "0";
        /// Channels reserved for outbound calls.
        outgoing_only: u32 = whole(0, 100_000), default "0";
        /// Other traffic such as voice, in erlangs, or a list of loads by time of day that repeats
        /// daily. These calls use any unreserved channel and are lost if none is idle.
        other_traffic: Vec<OtherCalls> = Intensities, default r#""0 erlang""#;
        /// Mean duration of those calls (exponential).
        other_call_time: Span = quantity("1 s", "1 d"), default r#""3 min""#;
    }
}

section! {
    /// Other traffic on a trunk from a given time on.
    pub struct OtherCalls {
        /// Start time.
        at: Moment = moment(), required;
        /// Offered load: the mean number of concurrent calls if none were blocked.
        load: Erlangs = quantity("0 erlang", "100000 erlang"), required;
    }
}

/// What happens to a server's call when its trunk has no idle channel.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum WhenFull {
    /// The server counts the channels, and makes no call.
    Wait,
    /// The call is rejected, and the server takes that for a busy number.
    Busy,
    /// The call is rejected, and the server takes that for no answer.
    NoAnswer,
}

const WHEN_FULL: [(&str, WhenFull); 3] =
    [("wait", WhenFull::Wait), ("busy", WhenFull::Busy), ("no-answer", WhenFull::NoAnswer)];

impl WhenFull {
    /// What a server hears when the trunk does not carry its call. A provider that has no channel left answers 503, which fax
    /// servers take for busy (the manual of `NET SatisFAXtion`, error 28675). Of one that is out of service modems report
    /// no carrier, and HylaFAX pauses after that as after no answer (`JobReqNoCarrier`).
    pub(crate) const fn rejection(self) -> CallEnd {
        match self {
            Self::Busy => CallEnd::Busy,
            Self::Wait | Self::NoAnswer => CallEnd::NoAnswer,
        }
    }
}

/// One intensity, or a list of them with their times.
struct Intensities;

impl Shape for Intensities {
    type Output = Vec<OtherCalls>;

    fn schema(&self) -> Json {
        json!({ "anyOf": [intensity().schema(), list(record::<OtherCalls>()).at_least(1).schema()] })
    }

    fn wanted(&self) -> String {
        format!(
            "{}, or a list such as [{{ at = \"08:00\", load = \"4 erlang\" }}]",
            intensity().wanted()
        )
    }

    fn read(&self, node: &Node, reader: &Reader) -> Result<Vec<OtherCalls>, Problem> {
        if !matches!(node.value, Value::List(_)) {
            let load = intensity().read(node, reader)?;
            return Ok(vec![OtherCalls { at: Moment::Since(Span::ZERO), load }]);
        }
        let calls = list(record::<OtherCalls>()).at_least(1).read(node, reader)?;
        let returns = returns_after(&calls).is_some();
        if !returns && !calls.iter().all(|calls| matches!(calls.at, Moment::Since(_))) {
            let message = "use the same form for every `at`: \"09:30\", \"Tue 09:30\" or a time since the \
                 start";
            return Err(reader.problem(&node.place, message));
        }
        let origin = if returns { Clock::default() } else { reader.start };
        let written: Vec<_> = calls.iter().map(|calls| calls.at.first(origin)).collect();
        in_order(&written, node, reader)?;
        Ok(calls)
    }
}

fn intensity() -> impl Shape<Output = Erlangs> {
    quantity("0 erlang", "100000 erlang")
}

/// After how long intensities come again that all begin at times of day, or of the week.
fn returns_after(calls: &[OtherCalls]) -> Option<Span> {
    let all = |is: fn(&Moment) -> bool| calls.iter().all(|calls| is(&calls.at));
    let is_daily = all(|at| matches!(at, Moment::Daily(_))).then_some(DAY);
    is_daily.or(all(|at| matches!(at, Moment::Weekly(_))).then_some(WEEK))
}

fn check_trunk(trunk: TrunkSpec, table: &Table, reader: &Reader) -> Result<TrunkSpec, Problem> {
    once_each(trunk.servers.as_deref().unwrap_or_default(), "servers", table, reader)?;
    let kept = trunk.incoming_only + trunk.outgoing_only;
    if kept > trunk.channels {
        let message = format!(
            "{kept} channels are reserved for one direction, but the trunk has only {}; reserve \
             fewer",
            trunk.channels
        );
        return Err(reader.problem_of_keys(table, &["outgoing-only", "incoming-only"], &message));
    }
    Ok(trunk)
}

impl TrunkSpec {
    fn carries(&self, server: ServerId) -> bool {
        self.servers.as_ref().is_none_or(|servers| servers.iter().any(|it| it.id() == server))
    }

    /// The rates at which other calls come in a run that starts when the clock shows `start`, and after how long these come
    /// again; none where there are no such calls.
    pub(crate) fn other_calls(&self, start: Clock) -> Option<(Vec<Stage>, Option<Span>)> {
        if self.other_traffic.iter().all(|calls| calls.load == Erlangs::ZERO) {
            return None;
        }
        let rate = |calls: &OtherCalls| calls.load.call_rate(self.other_call_time);
        let stage = |calls| Stage { at: OtherCalls::first(calls, start), rate: rate(calls) };
        let mut stages: Vec<_> = self.other_traffic.iter().map(stage).collect();
        stages.stable_sort_by_key(|stage| stage.at);
        let period = returns_after(&self.other_traffic);
        if stages[0].at > Time::ZERO {
            // What held last before the start.
            let before = stages.last().filter(|_| period.is_some());
            let rate = before.map_or(EventRate::ZERO, |last| last.rate);
            stages.insert(0, Stage { at: Time::ZERO, rate });
        }
        Some((stages, period))
    }
}

impl OtherCalls {
    fn first(&self, start: Clock) -> Time {
        self.at.first(start)
    }
}

impl Scenario {
    /// The trunks that carry this server's calls, in the order in which these take them.
    pub fn trunks_of(&self, server: ServerId) -> impl Iterator<Item = TrunkId> {
        let trunks = self.trunks.iter().enumerate();
        trunks.filter(move |(_, trunk)| trunk.carries(server)).map(|(index, _)| index.into())
    }

    /// The place in the list of trunks of the first one that carries this server's calls, if one does.
    pub fn trunk_of(&self, server: ServerId) -> Option<usize> {
        self.trunks_of(server).next().map(TrunkId::index)
    }
}
