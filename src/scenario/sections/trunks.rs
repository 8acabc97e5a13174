//! The `[trunks]` section: PSTN channels that several servers share.

use serde_json::{Value as Json, json};

use super::call_paths::{Place, TrunkRouting};
use super::root::Scenario;
use super::traffic::RateStage;
use super::trunk_quality::{CallLimits, TrunkQuality};
use crate::base::ids::{LanId, Part, ServerId, TrunkId};
use crate::base::ordering::{CompactSet, StableSort as _};
use crate::base::units::{Erlangs, EventRate, Span, Time};
use crate::protocol::CallEnd;
use crate::scenario::calendar::{Clock, DAY, Moment, WEEK};
use crate::scenario::syntax::error::ScenarioError;
use crate::scenario::syntax::names::Name;
use crate::scenario::syntax::parsers::{
    ValueParser, boolean, check_ascending, choice, inline_table, integer, list, moment, name,
    quantity, reject_duplicates,
};
use crate::scenario::syntax::reader::ScenarioReader;
use crate::scenario::syntax::section::{keys_of, section};
use crate::scenario::syntax::tree::{Node, Table, Value};

section! {
    /// PSTN channels that several servers share, such as a SIP trunk or an ISDN PRI. Every incoming
    /// or outgoing call needs a channel as well as a line. When none is idle, callers get a busy
    /// signal.
    pub(crate) struct TrunkSpec => Self, check_trunk {
        /// Concurrent calls: 2 for a BRI, 23 (T1) or 30 (E1) for a PRI, or the limit of a SIP
        /// trunk. Too few cause blocking.
        channels: u32 = integer(1, 100_000), required;
        /// The servers that use it. Default: all. A server can have several trunks for overflow or
        /// redundancy: each call takes the first in the file that is up and has an idle channel.
        servers: Option<Vec<Name<ServerId>>> = list(name::<ServerId>()).at_least(1), optional;
        /// Handling of an outgoing call when no channel is idle. With `wait`, the fax queues as
        /// it would for a line. Otherwise the carrier rejects the call, and the server counts an
        /// attempt and uses the retry interval for `busy` or `no-answer`.
        when_full: WhenFull = choice(&WHEN_FULL), default r#""wait""#;
        /// Channels reserved for incoming calls.
        incoming_only: u32 = integer(0, 100_000), default "0";
        /// Channels reserved for outgoing calls.
        outgoing_only: u32 = integer(0, 100_000), default "0";
        /// Other traffic such as voice, in erlangs, or a list of loads by time of day that repeats
        /// daily. These calls use any unreserved channel and are lost if none is idle.
        other_traffic: Vec<OtherCalls> = BackgroundLoadParser, default r#""0 erlang""#;
        /// Mean duration of those calls (exponential).
        other_call_time: Span = quantity("1 s", "1 d"), default r#""3 min""#;
        /// The LANs of its gateway. Empty if every server always reaches it.
        place: Vec<LanId> = keys_of::<Place>(), included;
        /// The calls that it gets.
        routing: TrunkRouting = keys_of::<TrunkRouting>(), included;
        /// Whether it carries V.34 (Super G3). If not, its calls fall back to V.17. Default: true, but
        /// false for the `transport` "t38", which needs version 3 of T.38 at both ends for V.34.
        v34: bool = boolean(), filled;
        /// The errors that it causes.
        quality: TrunkQuality = keys_of::<TrunkQuality>(), included;
        /// The limits that its carrier sets.
        call_limits: CallLimits = keys_of::<CallLimits>(), included;
    }
}

section! {
    /// Other traffic on a trunk from a given time on.
    pub(crate) struct OtherCalls {
        /// Start time.
        at: Moment = moment(), required;
        /// Offered load: the mean number of concurrent calls if none were blocked.
        load: Erlangs = quantity("0 erlang", "100000 erlang"), required;
    }
}

/// The handling of an outgoing call when its trunk has no idle channel.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub(crate) enum WhenFull {
    /// The server tracks channel usage and waits instead of dialling.
    Wait,
    /// The carrier rejects the call, and the server treats that as a busy signal.
    Busy,
    /// The carrier rejects the call, and the server treats that as no answer.
    NoAnswer,
}

const WHEN_FULL: [(&str, WhenFull); 3] =
    [("wait", WhenFull::Wait), ("busy", WhenFull::Busy), ("no-answer", WhenFull::NoAnswer)];

impl WhenFull {
    /// Returns the outcome that a server sees when the trunk rejects its call.
    ///
    /// `Busy` models a provider that answers SIP 503 when it has no free channel, which fax servers
    /// treat as busy (`NET SatisFAXtion` manual, error 28675). The other settings yield no answer.
    /// This models a provider that is out of service: modems then report no carrier, and HylaFAX
    /// retries after the same interval as for an unanswered call (`JobReqNoCarrier`).
    pub(crate) const fn rejection(self) -> CallEnd {
        match self {
            Self::Busy => CallEnd::Busy,
            Self::Wait | Self::NoAnswer => CallEnd::NoAnswer,
        }
    }
}

impl crate::scenario::Scenario {
    /// Returns a sentence on the retries of the servers that one of the `failures` leaves able to dial,
    /// but without a trunk.
    pub(crate) fn dead_trunk_note<'p>(
        &self,
        failures: impl IntoIterator<Item = &'p [Part]>,
    ) -> Option<String> {
        let mut names = CompactSet::new();
        let mut keys = CompactSet::new();
        for failed in failures {
            for server in (0..self.servers.len()).map(ServerId::from) {
                let needed = [Part::Server(server), Part::Modem(server), Part::Disk(server)];
                if needed.iter().any(|part| failed.contains(part))
                    || self.trunks_of(server).any(|trunk| !failed.contains(&Part::Trunk(trunk)))
                {
                    continue;
                }
                for trunk in self.trunks_of(server).map(|trunk| &self.trunks[trunk.index()]) {
                    names.insert(trunk.name.as_str());
                    keys.insert(match trunk.when_full.rejection() {
                        CallEnd::Busy => "`redial-after-busy`",
                        _ => "`redial-after-no-answer`",
                    });
                }
            }
        }
        (!names.is_empty()).then(|| {
            format!(
                "While a server has no working trunk ({}), every dial counts as an attempt. The results \
                 depend on its retry limits and on {} in its `[servers.NAME]` table, so check that \
                 they match your real server.",
                Vec::from_iter(names).join(", "),
                Vec::from_iter(keys).join(" or ")
            )
        })
    }
}

/// Parses a trunk's background load: a constant in erlangs, or a list of loads with start times.
struct BackgroundLoadParser;

impl ValueParser for BackgroundLoadParser {
    type Output = Vec<OtherCalls>;

    fn schema(&self) -> Json {
        json!({ "anyOf": [erlangs().schema(), list(inline_table::<OtherCalls>()).at_least(1).schema()] })
    }

    fn expected(&self) -> String {
        format!(
            "{}, or a list such as [{{ at = \"08:00\", load = \"4 erlang\" }}]",
            erlangs().expected()
        )
    }

    fn read(&self, node: &Node, reader: &ScenarioReader) -> Result<Vec<OtherCalls>, ScenarioError> {
        if !matches!(node.value, Value::List(_)) {
            let load = erlangs().read(node, reader)?;
            return Ok(vec![OtherCalls { at: Moment::Since(Span::ZERO), load }]);
        }
        let loads = list(inline_table::<OtherCalls>()).at_least(1).read(node, reader)?;
        let is_periodic = repeat_period(&loads).is_some();
        if !is_periodic && !loads.iter().all(|entry| matches!(entry.at, Moment::Since(_))) {
            let message = "use the same form for every `at`: \"09:30\", \"Tue 09:30\" or a time since the \
                 start";
            return Err(reader.error_at(&node.location, message));
        }
        // A repeating list must be in order within its day or week, regardless of when the run
        // starts.
        let origin = if is_periodic { Clock::default() } else { reader.start };
        let start_times: Vec<_> =
            loads.iter().map(|entry| entry.at.first_occurrence(origin)).collect();
        check_ascending(&start_times, node, reader)?;
        Ok(loads)
    }
}

fn erlangs() -> impl ValueParser<Output = Erlangs> {
    quantity("0 erlang", "100000 erlang")
}

/// Returns the period with which the loads repeat: a day if all start at a time of day, a week if
/// all start at a time of the week, or else `None`.
fn repeat_period(loads: &[OtherCalls]) -> Option<Span> {
    let all_match = |predicate: fn(&Moment) -> bool| loads.iter().all(|entry| predicate(&entry.at));
    let daily_period = all_match(|at| matches!(at, Moment::Daily(_))).then_some(DAY);
    daily_period.or(all_match(|at| matches!(at, Moment::Weekly(_))).then_some(WEEK))
}

fn check_trunk(
    trunk: TrunkSpec,
    table: &Table,
    reader: &ScenarioReader,
) -> Result<TrunkSpec, ScenarioError> {
    reject_duplicates(trunk.servers.as_deref().unwrap_or_default(), "servers", table, reader)?;
    let reserved = trunk.incoming_only + trunk.outgoing_only;
    if reserved > trunk.channels {
        let message = format!(
            "{reserved} channels are reserved for one direction, but the trunk has only {}; reserve \
             fewer",
            trunk.channels
        );
        return Err(reader.error_at_keys(table, &["outgoing-only", "incoming-only"], &message));
    }
    Ok(trunk)
}

impl TrunkSpec {
    pub(crate) fn is_used_by(&self, server: ServerId) -> bool {
        self.servers.as_ref().is_none_or(|servers| servers.iter().any(|it| it.id() == server))
    }

    /// Returns the highest load of `other_traffic`.
    pub(crate) fn peak_other_erlangs(&self) -> f64 {
        let peak = self.other_traffic.iter().map(|calls| calls.load).max();
        peak.unwrap_or_default().call_rate(Span::from_secs(1)).per_second()
    }

    /// Returns the piecewise constant arrival rate of the background calls (`other_traffic`), and
    /// the period with which it repeats, if any. `start` is the clock time at which the run starts.
    /// Returns `None` if there is no background load.
    pub(crate) fn background_stages(&self, start: Clock) -> Option<(Vec<RateStage>, Option<Span>)> {
        if self.other_traffic.iter().all(|entry| entry.load == Erlangs::ZERO) {
            return None;
        }
        let rate = |entry: &OtherCalls| entry.load.call_rate(self.other_call_time);
        let stage =
            |entry| RateStage { at: OtherCalls::first_start(entry, start), rate: rate(entry) };
        let mut stages: Vec<_> = self.other_traffic.iter().map(stage).collect();
        stages.stable_sort_by_key(|stage| stage.at);
        let period = repeat_period(&self.other_traffic);
        if stages[0].at > Time::ZERO {
            // Before the first stage, a periodic schedule continues with the rate of its last
            // stage.
            let last_stage = stages.last().filter(|_| period.is_some());
            let rate = last_stage.map_or(EventRate::ZERO, |last| last.rate);
            stages.insert(0, RateStage { at: Time::ZERO, rate });
        }
        Some((stages, period))
    }
}

impl OtherCalls {
    /// Returns the time at which this load first applies, in a run that starts at clock time
    /// `start`.
    fn first_start(&self, start: Clock) -> Time {
        self.at.first_occurrence(start)
    }
}

impl Scenario {
    /// Returns the trunks that carry the calls of `server`, in the order in which they are tried.
    pub(crate) fn trunks_of(&self, server: ServerId) -> impl Iterator<Item = TrunkId> {
        let trunks = self.trunks.iter().enumerate();
        trunks.filter(move |(_, trunk)| trunk.is_used_by(server)).map(|(index, _)| index.into())
    }

    /// Returns whether any call takes more than one channel of a trunk.
    pub(crate) fn has_multi_channel_calls(&self) -> bool {
        !self.trunks.is_empty() && self.traffic.iter().any(|it| it.active && it.channels > 1)
    }

    /// Returns the index of the first trunk that carries the calls of `server`, if any.
    pub(crate) fn trunk_of(&self, server: ServerId) -> Option<usize> {
        self.trunks_of(server).next().map(TrunkId::index)
    }
}
