//! The scenario sections that describe the network: LANs, bridges, fax servers, clients and facsimiles (remote fax machines).

use serde_json::Value as Json;

use super::call_paths::LineUse;
use super::lan_load::{OtherTrafficParser, resolve_thresholds, threshold};
use super::phone_numbers::{PhoneNumber, phone_number};
use super::server_behaviour::{RemoteBehaviour, ServerBehaviour};
use super::standby::{Standby, StandbyKeys};
use super::v34::{self, FacsimileV34, ServerV34};
use crate::base::engine::Distribution;
use crate::base::ids::{LanId, ServerId};
use crate::base::units::{BitRate, Bytes, DotsPerInch, Span, Time};
use crate::models::network::facsimile::{Coding, Modem};
use crate::protocol::CallEnd;
use crate::scenario::hours::{WeeklyHours, hours};
use crate::scenario::syntax::error::ScenarioError;
use crate::scenario::syntax::names::Name;
use crate::scenario::syntax::parsers::{
    ListParser, QuantityParser, ValueParser, boolean, choice_of, dots_per_inch, float,
    fraction_below_one, instant, integer, list, name, one_or_many, positive_fraction, probability,
    quantity, reject_duplicates, time_distribution,
};
use crate::scenario::syntax::reader::ScenarioReader;
use crate::scenario::syntax::section::{keys_of, section};
use crate::scenario::syntax::tree::{Node, Table, Value};

section! {
    /// A LAN.
    pub(crate) struct LanSpec => Self, resolve_thresholds {
        /// Number of identical copies: `count = 3` turns `NAME` into `NAME1`, `NAME2` and `NAME3`.
        /// Default: one, called `NAME`.
        count: Option<u32> = integer(1, 10_000), optional;
        /// Transfers of any size take no time, as queueing theory assumes. The other keys are then
        /// ignored, and no bridge can join this LAN.
        ideal: bool = boolean(), default "false";
        /// Bandwidth on the wire.
        rate: BitRate = quantity("1 kbit/s", "1000 Gbit/s"), default r#""1 Gbit/s""#;
        /// Fraction of the bandwidth that carries payload. The default is for full TCP segments on
        /// Ethernet: 2 x 1,460 bytes in 2 x 1,538, plus an acknowledgement of 84.
        efficiency: f64 = positive_fraction(), default "0.92";
        /// One-way latency of a frame, end to end.
        delay: Span = quantity("0 s", "1 h"), default r#""1 ms""#;
        /// Background load: the fraction of the bandwidth that other stations use. Transfers share the
        /// payload of the rest. A list gives the load from each time on, and zero before its first entry.
        other_traffic: Vec<OtherTraffic> = OtherTrafficParser, default "[]";
        /// The LAN counts as congested when a new transfer would get less than this bit rate or
        /// fraction of the bandwidth; 0 means never. Default: 200 kbit/s, or 0.02 on a LAN of at most
        /// 10 Mbit/s.
        congested_below: f64 = threshold(probability()), filled;
        /// The LAN counts as clear when a new transfer would get more than this bit rate or fraction
        /// of the bandwidth. Default: 2.5 times `congested-below` if that is a bit rate, otherwise 0.05.
        clear_above: f64 = threshold(positive_fraction()), filled;
        /// How long it must stay below `congested-below` to count as congested.
        congested_after: Span = quantity("0 s", "1 d"), default r#""2 s""#;
        /// How long it must stay above `clear-above` to count as clear again.
        clear_after: Span = quantity("0 s", "1 d"), default r#""10 s""#;
    }
}

section! {
    /// Background load on a LAN from a given time on.
    pub(crate) struct OtherTraffic {
        /// Start time.
        at: Time = instant(), required;
        /// Fraction of the LAN's bandwidth in use, less than 1.
        load: f64 = fraction_below_one(), required;
    }
}

section! {
    /// A bridge or router that joins LANs.
    pub(crate) struct BridgeSpec => Self, check_bridge {
        /// The LANs that it joins, at least two.
        joins: Vec<Name<LanId>> = list(name::<LanId>()).at_least(2), required;
        /// Forwarding bandwidth.
        rate: BitRate = quantity("1 kbit/s", "1000 Gbit/s"), default r#""1 Gbit/s""#;
        /// Forwarding latency of a frame.
        delay: Span = quantity("0 s", "1 h"), default r#""1 ms""#;
    }
}

section! {
    @with_field_visibility
    /// A fax server.
    pub struct ServerSpec => Self, check_server {
        /// Number of identical servers, for capacity or redundancy: `count = 3` turns `NAME` into
        /// `NAME1`, `NAME2` and `NAME3`. Default: one, called `NAME`.
        pub(crate) count: Option<u32> = integer(1, 10_000), optional;
        /// Its LAN. A group may have a list, which its members take in turn. Default: the only one.
        pub(crate) lan: Name<LanId> = LanParser, filled;
        /// The peers that it shares load with, in this order. Default: all other servers; with the
        /// policy `ordered-list`, except those that only receive.
        pub(crate) peers: Option<Vec<Name<ServerId>>> = list(name::<ServerId>()), optional;
        /// With the policy `static-proxy`: the server that gets the faxes this one cannot send.
        /// Default: the next peer that does not only receive.
        pub(crate) proxy: Option<Name<ServerId>> = name(), optional;
        /// With the policy `ranked` and custom selection strategies: the cost of a call from here,
        /// as the waiting time worth spending to avoid it.
        pub(crate) call_cost: Span = quantity("0 s", "30 d"), default r#""0 s""#;
        /// Lines (ports) to the PSTN. Too few cause blocking and a backlog.
        pub lines: u32 = integer(1, 10_000), default "1";
        /// Idle lines reserved for its own clients: it takes over a fax only while more are idle
        /// (trunk reservation). Of the built-in policies, only `patent` and `hardened` use it.
        pub(crate) own_lines: u32 = integer(0, 10_000), default "0";
        /// Maximum backlog of faxes waiting for a line. A further fax is rejected at once, unless
        /// the policy is `patent` and a peer that was asked can queue it. Default: unlimited.
        /// The one queue of `shared-queue` or `ideal-pool` holds the sum over all servers.
        pub(crate) waiting_room: Option<u32> = integer(0, 1_000_000), optional;
        /// Size of its spool disk.
        pub disk: Bytes = quantity("1 B", "1000000 GiB"), default r#""20 GiB""#;
        /// The spool counts as full when free space is at or below this.
        pub(crate) low_water: Bytes = quantity("0 B", "1000000 GiB"), default r#""256 KiB""#;
        /// Rendering speed, in bitmap bits per second. The default is HylaFAX's, which prepares up to five
        /// fine pages in 0.06 s.
        pub(crate) imaging_rate: BitRate = quantity("1 kbit/s", "1000 Gbit/s"), default r#""300 Mbit/s""#;
        /// Duration of a self-diagnosis.
        pub(crate) diagnosis_time: Span = quantity("0 s", "1 h"), default r#""1 ms""#;
        /// Disk write speed for faxes received over the LANs. Default: unlimited.
        pub(crate) disk_rate: Option<BitRate> = quantity("1 kbit/s", "1000 Gbit/s"), optional;
        /// Speed of its clock; 1 is exact. It scales all its timeouts, but not times of day such as
        /// `send-at`.
        #[doc(hidden)]
        pub clock: f64 = float(0.1, 10.0), default "1";
        /// The fastest mode of its fax modem. V.34 (Super G3) needs `ecm = true`, and falls back to
        /// V.17 if the remote machine or the trunk lacks it.
        pub(crate) modem: Modem = v34::modem(), default r#""14400 V.17""#;
        /// Whether it supports error correction mode (T.30 Annex A).
        pub(crate) ecm: bool = boolean(), default "true";
        /// Retry limit: maximum call attempts per outgoing fax. This and the next four keys have
        /// HylaFAX's defaults.
        pub(crate) dials: u32 = integer(1, 1_000), default "12";
        /// Retry limit: maximum calls per fax that connect and then drop.
        pub(crate) tries: u32 = integer(1, 1_000), default "3";
        /// Retry interval after a busy signal. This and the next two keys can be lists with one
        /// interval per attempt; the last one repeats.
        pub(crate) redial_after_busy: Span = first_interval(), default r#""180 s""#;
        /// Retry interval after an unanswered call.
        pub(crate) redial_after_no_answer: Span = first_interval(), default r#""300 s""#;
        /// Retry interval after a dropped call.
        pub(crate) redial_after_broken: Span = first_interval(), default r#""60 s""#;
        /// Rendering counts as slow if its queue and one more page of standard resolution need longer
        /// than this, while a line is idle. The policy then looks for a peer to render and send the fax.
        pub(crate) slow_imaging_after: Span = quantity("0 s", "36525 d"), default r#""30 s""#;
        /// The lines and trunks on which it dials.
        pub(crate) line_use: LineUse = keys_of::<LineUse>(), included;
        /// Its support for V.34.
        pub(crate) v34: ServerV34 = keys_of::<ServerV34>(), included;
        /// How it uses its lines and orders its queue.
        pub(crate) behaviour: ServerBehaviour = keys_of::<ServerBehaviour>(), included;
        /// Its role, if it is a standby.
        pub(crate) standby: Option<Standby> = keys_of::<StandbyKeys>(), included;
    } with {
        // The `redial_after_*` fields above hold only the first interval of each list.
        /// The per-attempt retry intervals of the `redial-after-*` keys that are given as lists.
        pub(crate) pauses: RetryIntervals,
    }
}

/// A server's retry intervals, with one list for each way in which a call can fail and one entry
/// per attempt. A list is empty if a single interval applies to all attempts.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
#[expect(clippy::struct_field_names, reason = "fields are named after their keys")]
pub(crate) struct RetryIntervals {
    /// Intervals after a busy signal.
    pub(crate) after_busy: Vec<Span>,
    /// Intervals after an unanswered call.
    pub(crate) after_no_answer: Vec<Span>,
    /// Intervals after a dropped call.
    pub(crate) after_broken: Vec<Span>,
}

impl RetryIntervals {
    /// Returns the retry interval after the 1-based `attempt`, whose outcome was `end`. The last
    /// interval of a list repeats. Returns `None` if a single interval applies to all attempts; the
    /// server's `redial_after_*` field then holds it.
    pub(crate) fn after(&self, end: CallEnd, attempt: u32) -> Option<Span> {
        let intervals = match end {
            CallEnd::Busy => &self.after_busy,
            CallEnd::NoAnswer => &self.after_no_answer,
            _ => &self.after_broken,
        };
        intervals.get(attempt.saturating_sub(1) as usize).or(intervals.last()).copied()
    }
}

/// Accepts the LAN of one part. The list of a group has already been divided among its members.
struct LanParser;

impl ValueParser for LanParser {
    type Output = Name<LanId>;

    fn schema(&self) -> Json {
        one_or_many(name::<LanId>()).schema()
    }

    fn expected(&self) -> String {
        format!("{}, or with `count` a list of them", name::<LanId>().expected())
    }

    fn read(&self, node: &Node, reader: &ScenarioReader) -> Result<Name<LanId>, ScenarioError> {
        if matches!(node.value, Value::List(_)) {
            return Err(reader.type_error(node, &self.expected()));
        }
        name().read(node, reader)
    }
}

/// Accepts one retry interval or a list, and yields the first. [`check_server`] reads the full
/// list.
struct FirstIntervalParser(ListParser<QuantityParser<Span>>);

fn first_interval() -> FirstIntervalParser {
    FirstIntervalParser(one_or_many(quantity("1 s", "30 d")))
}

impl ValueParser for FirstIntervalParser {
    type Output = Span;

    fn schema(&self) -> Json {
        self.0.schema()
    }

    fn expected(&self) -> String {
        self.0.expected()
    }

    fn read(&self, node: &Node, reader: &ScenarioReader) -> Result<Span, ScenarioError> {
        Ok(self.0.read(node, reader)?[0])
    }
}

section! {
    /// A client of a fax server, such as a PC or workstation.
    pub(in crate::scenario) struct ClientKeys => ClientSpec, resolve_client {
        /// Number of identical copies: `count = 3` turns `NAME` into `NAME1`, `NAME2` and `NAME3`.
        /// Default: one, called `NAME`.
        count: Option<u32> = integer(1, 10_000), optional;
        /// The client's LAN. Default: that of its server.
        lan: Name<LanId> = LanParser, filled;
        /// The server that the client uses, or a failover list: it uses the first that is up,
        /// reachable and not drained. Without `failover`, it uses no others. Default: the only server.
        server: Vec<Name<ServerId>> = one_or_many(name::<ServerId>()), filled;
        /// The server or load balancer whose number is dialled for the client's incoming faxes.
        /// Default: its own server.
        number: Option<PhoneNumber> = phone_number(), optional;
        /// Time from the notification of a fax to the client's request to view it.
        read_after: Distribution = time_distribution(), default r#""5 min""#;
        /// Timeout after which the client repeats an unanswered request.
        ask_again_after: Span = quantity("1 s", "30 d"), default r#""10 min""#;
        /// How often the client polls its own server, and those of its number, for new faxes.
        /// Default: it waits for a notification; under `conventional`, which sends none, it is
        /// assumed to know.
        search_every: Option<Span> = quantity("1 s", "30 d"), optional;
        /// Resolution of the client's display or printer. The server that holds the fax scales the
        /// image to it. Default: no scaling.
        resolution: Option<DotsPerInch> = dots_per_inch(), optional;
    }
}

/// A client of a fax server: a PC or workstation (reference numerals 52 to 55 in the patent).
#[derive(Clone, Debug, PartialEq)]
pub struct ClientSpec {
    /// The LAN that the client is attached to.
    pub lan: Name<LanId>,
    /// The client's primary server, followed by its failover servers. Under the `hardened`
    /// policy, the client uses the first one that is neither down nor drained.
    pub servers: Vec<ServerId>,
    /// The number that callers dial to send a fax to this client.
    pub number: PhoneNumber,
    /// The time from the notification of a fax to the request to view it.
    pub read_after: Distribution,
    /// The timeout after which the client repeats an unanswered request.
    pub ask_again_after: Span,
    /// The interval at which the client polls for new faxes, if it polls.
    pub(crate) search_every: Option<Span>,
    /// The resolution that images are scaled to for this client, if any.
    pub resolution: Option<DotsPerInch>,
}

section! {
    /// A remote fax machine on the PSTN, or a group of identical ones.
    pub(crate) struct FacsimileSpec => Self, check_facsimile {
        /// Number of identical copies: `count = 3` turns `NAME` into `NAME1`, `NAME2` and `NAME3`.
        /// Default: one, called `NAME`.
        count: Option<u32> = integer(1, 10_000), optional;
        /// Its fastest modem mode. V.34 (Super G3) needs `ecm = true`.
        modem: Modem = v34::modem(), default r#""14400 V.17""#;
        /// Whether it supports error correction mode (T.30 Annex A).
        ecm: bool = boolean(), default "true";
        /// Its best encoding. MMR needs `ecm = true`. Default: MMR, or MH with `ecm = false`.
        coding: Coding = choice_of(&Coding::ALL), filled;
        /// Its number of lines. Default: 1, but 10000 for `remote`, which stands for many numbers.
        lines: u32 = integer(1, 10_000), filled;
        /// When it is switched on, such as "Mon-Fri 08:00-18:00". At other times it does not
        /// answer, and its own faxes wait. Default: always.
        hours: Option<WeeklyHours> = hours(), optional;
        /// Probability that it is busy with a third party's call (far-end busy).
        busy: f64 = probability(), default "0";
        /// Probability that a call is not answered.
        no_answer: f64 = probability(), default "0";
        /// Probability that a call to or from it drops between the answer and the first page.
        fails_before_page: f64 = probability(), default "0";
        /// Probability per page that the call drops during that page.
        fails_in_page: f64 = probability(), default "0";
        /// Whether its retry after a dropped call sends only the remaining pages. Otherwise it
        /// restarts from the first page.
        resumes: bool = boolean(), default "false";
        /// Whether servers know its encoding in advance. Otherwise they use MH until the first call
        /// reveals it.
        in_directory: bool = boolean(), default "true";
        /// Its support for V.34.
        v34: FacsimileV34 = keys_of::<FacsimileV34>(), included;
        /// Its wrong numbers, and the rates at which it fails.
        behaviour: RemoteBehaviour = keys_of::<RemoteBehaviour>(), included;
    }
}

fn check_bridge(
    bridge: BridgeSpec,
    table: &Table,
    reader: &ScenarioReader,
) -> Result<BridgeSpec, ScenarioError> {
    reject_duplicates(&bridge.joins, "joins", table, reader)?;
    let lan_tables = reader.root.table("lans");
    let is_ideal = |lan: &&Name<LanId>| {
        let lan_table = lan_tables.and_then(|lans| lans.table(&lan.to_string()));
        lan_table
            .and_then(|lan_table| lan_table.get("ideal"))
            .is_some_and(|it| matches!(it.value, Value::Boolean(true)))
    };
    if let Some(lan) = bridge.joins.iter().find(is_ideal) {
        let message =
            format!("`{lan}` is an ideal LAN and cannot be bridged; merge the LANs into one");
        return Err(reader.error_at_keys(table, &["joins"], &message));
    }
    Ok(bridge)
}

/// Checks a server's keys against each other, and reads its lists of retry intervals.
fn check_server(
    mut server: ServerSpec,
    table: &Table,
    reader: &ScenarioReader,
) -> Result<ServerSpec, ScenarioError> {
    let read_intervals = |key: &str| match table.get(key) {
        Some(node) if matches!(node.value, Value::List(_)) => first_interval().0.read(node, reader),
        _ => Ok(Vec::new()),
    };
    server.pauses = RetryIntervals {
        after_busy: read_intervals("redial-after-busy")?,
        after_no_answer: read_intervals("redial-after-no-answer")?,
        after_broken: read_intervals("redial-after-broken")?,
    };
    v34::check_ecm(server.ecm, table, reader)?;
    if let Some(peers) = &server.peers {
        reject_duplicates(peers, "peers", table, reader)?;
    }
    if server.low_water <= server.disk {
        return Ok(server);
    }
    let message =
        format!("`low-water` ({}) must not exceed `disk` ({})", server.low_water, server.disk);
    Err(reader.error_at_keys(table, &["low-water", "disk"], &message))
}

/// Builds a client from its keys. The `server` key holds a list, with the primary server first.
fn resolve_client(
    keys: ClientKeys,
    table: &Table,
    reader: &ScenarioReader,
) -> Result<ClientSpec, ScenarioError> {
    reject_duplicates(&keys.server, "server", table, reader)?;
    let ClientKeys { lan, server, number, read_after, .. } = keys;
    let ClientKeys { ask_again_after, search_every, resolution, .. } = keys;
    let servers: Vec<_> = server.iter().map(Name::id).collect();
    let number = number.unwrap_or_else(|| PhoneNumber::of_server(servers[0]));
    Ok(ClientSpec { lan, servers, number, read_after, ask_again_after, search_every, resolution })
}

fn check_facsimile(
    facsimile: FacsimileSpec,
    table: &Table,
    reader: &ScenarioReader,
) -> Result<FacsimileSpec, ScenarioError> {
    if facsimile.busy + facsimile.no_answer > 1.0 {
        let message = format!(
            "the sum of `busy` ({}) and `no-answer` ({}) must not exceed 1",
            facsimile.busy, facsimile.no_answer
        );
        return Err(reader.error_at_keys(table, &["no-answer", "busy"], &message));
    }
    v34::check_ecm(facsimile.ecm, table, reader)?;
    if facsimile.coding != Coding::Mmr || facsimile.ecm {
        return Ok(facsimile);
    }
    let message = "MMR needs error correction mode (T.30); set `ecm = true` or `coding = \"MR\"`";
    Err(reader.error_at_keys(table, &["coding"], message))
}
