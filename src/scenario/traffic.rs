//! Traffic as a scenario file describes it: who sends what to whom, and when. All instants are
//! resolved to run time; nothing later needs to know of clocks. Never draws a number.

use super::arrivals;
use super::calendar::Moment;
use super::hours::{Hours, hours};
use super::logs::LogFiles;
use super::names::Name;
use super::numbers::{Number, number};
use super::section::section;
use super::shape::{
    Endpoint, boolean, chance, choice, count_distribution, document_weights, endpoint,
    instants_in_order, list, moment, name, one_or_many, quantity, record, text, time_distribution,
    whole,
};
pub use crate::call_logs::Direction;
use crate::engine::Distribution;
use crate::ids::{FacsimileId, TerminalId};
use crate::units::{Date, EventRate, Span, Time};

section! {
    /// A traffic source. Exactly one of `at`, `rate`, `stages`, `interval`, `sources`, `log` and
    /// `xferfaxlog` sets its arrival times.
    pub(super) struct TrafficKeys => Traffic, arrivals::resolve_traffic {
        /// Its name. Default: traffic1, traffic2 and so on.
        name: String = text(), filled;
        /// Whether it is enabled.
        active: bool = boolean(), default "true";
        /// The senders, drawn at random per arrival: clients, or remote fax machines for inbound
        /// traffic. Default: all clients, or all remote fax machines if `to` names clients.
        from: Option<Vec<Endpoint>> = one_or_many(endpoint()), optional;
        /// The recipients: remote fax machines (outbound traffic) or clients. Default with `send`:
        /// all remote fax machines, or all clients if `from` names fax machines.
        to: Option<Vec<Endpoint>> = one_or_many(endpoint()), optional;
        /// How a fax is distributed. `send`: to one of `to`, at random. `broadcast`: to all at
        /// once. `circulation`: to each in turn, once the previous one has read it or its delivery
        /// is confirmed. `board`: to a bulletin board on the sender's server, read by those in
        /// `to`.
        service: Service = choice(&SERVICES), default r#""send""#;
        /// Lower values go first wherever faxes queue: for disk space, rendering, a line, a trunk
        /// channel or a number that is already being called.
        priority: u8 = whole(0, 255), default "127";
        /// Outbound faxes wait on their server until this time of day, or time since the start.
        /// Default: sent at once.
        send_at: Option<Moment> = moment(), optional;
        /// The send window for outbound faxes, such as "17:00-08:30, Sat, Sun" for off-peak rates.
        /// Faxes not dialled when it closes wait for the next; `expires-after` counts only these
        /// hours. Default: always.
        hours: Option<Hours> = hours(), optional;
        /// Timeout, from when a fax is due, after which it is discarded if unsent or unread; a
        /// circulating fax moves on instead. Default: 3 h for outbound faxes, as in HylaFAX; never
        /// for faxes to clients.
        expires_after: Option<Span> = quantity("1 s", "36525 d"), optional;
        /// A document type, or a table of types and weights. Default: the only one.
        documents: Option<Vec<(usize, f64)>> = document_weights(), optional;
        /// One fax at each of these times.
        at: Option<Vec<Time>> = instants_in_order(), optional;
        /// Rate of random (Poisson) arrivals.
        rate: Option<EventRate> = quantity("0 /d", "1000 /s"), optional;
        /// Random (Poisson) arrivals whose rate changes at these times, for example to model a busy
        /// hour.
        stages: Option<Vec<StageKeys>> = list(record::<StageKeys>()).at_least(1), optional;
        /// Repeats the stages every day or week. Default: the last stage lasts until the end.
        every: Option<Every> = choice(&EVERY), optional;
        /// Time between consecutive arrivals (renewal process).
        interval: Option<Distribution> = time_distribution(), optional;
        /// Number of senders, each with at most one fax in progress (finite source). Each submits a
        /// fax `think-time` after the start or after its previous fax ends.
        sources: Option<u32> = whole(1, 1_000_000), optional;
        /// With `sources`: how long each sender waits before its next fax.
        think_time: Option<Distribution> = time_distribution(), optional;
        /// Faxes per arrival, each with its own recipient.
        batch: Distribution = count_distribution(), default "1";
        /// Maximum total number of faxes.
        at_most: Option<u64> = whole(1, 1_000_000_000_000_u64), optional;
        /// Call detail records (CDRs) to replay: fax server or PBX logs, or a table with the header
        /// at,from,to,document. Give paths relative to the scenario file, or the table inline. Each
        /// fax is replayed once. `start` and `length` default to those of the log.
        log: Option<()> = LogFiles, optional;
        /// Like `log`, for HylaFAX activity logs.
        xferfaxlog: Option<()> = LogFiles, optional;
        /// Maps log fields (`start`, `duration`, `caller`, `callee` and others) to a column name or
        /// number from 1, as in "start=1". Default: detected.
        columns: Option<Vec<String>> = one_or_many(text()), optional;
        /// The site's fax numbers in a log; other calls are skipped. Default: detected.
        fax_numbers: Option<Vec<String>> = one_or_many(text()), optional;
        /// Whether log dates such as 03/04/2026 are `day-first` or `month-first`. Default:
        /// detected.
        date_order: Option<String> = text(), optional;
        /// The site's time zone, such as "Europe/Berlin", for logs in UTC.
        time_zone: Option<String> = text(), optional;
        /// Whether replayed calls keep their logged duration instead of one computed from their
        /// pages. Default: true, except for an `xferfaxlog` without submission times.
        logged_call_times: Option<bool> = boolean(), optional;
        /// Clients that stand in, in turn, for logged senders and called numbers that match no
        /// client. Default: additional clients of the servers.
        terminals: Option<Vec<Name<TerminalId>>> = one_or_many(name()), optional;
        /// Remote fax machines that stand in, in turn, for logged destinations and callers that
        /// match none. Default: one with many lines.
        facsimiles: Option<Vec<Name<FacsimileId>>> = one_or_many(name()), optional;
        /// Retry limit for an inbound call that was not answered or not completed. For a log the
        /// default is 0, so calls occur only as logged.
        redials: u32 = whole(0, 1_000), default "3";
        /// Probability that the caller makes each permitted retry.
        redial_chance: f64 = chance(), default "1";
        /// The caller's retry interval.
        redial_after: Distribution = time_distribution(), default r#""3 min""#;
        /// Trunk channels per call: 2 if the PBX forwards the call in on one channel and out on
        /// another.
        channels: u32 = whole(1, 100), default "1";
        /// Alternative numbers (servers or hunt groups) for inbound calls. Each retry dials the
        /// next one, then the client's own number again.
        other_numbers: Vec<Number> = list(number()), default "[]";
    }
}

/// A source of documents.
#[derive(Clone, Debug, PartialEq)]
pub struct Traffic {
    /// Its name.
    pub name: String,
    /// Whether its documents come at all.
    pub active: bool,
    /// When documents come, from whom and to whom.
    pub arrivals: Arrivals,
    /// How many come at once each time.
    pub batch: Distribution,
    /// How many come in all, at most.
    pub at_most: Option<u64>,
    /// Which of the documents that wait for a line goes first: the one with the lowest.
    pub priority: u8,
    /// When documents are sent, if not at once.
    pub send_at: Option<Moment>,
    /// The hours in which documents to facsimiles are sent, if not always.
    pub hours: Option<Hours>,
    /// How long after that they are of use, if not 3 h to facsimiles and for ever to terminals.
    pub expires_after: Option<Span>,
    /// How often an incoming call that was not answered or not finished is dialled again.
    pub redials: u32,
    /// The chance each time that it is dialled again, as far as it may be.
    pub redial_chance: f64,
    /// How long after such a call it is dialled again.
    pub redial_after: Distribution,
    /// How many channels of a trunk each of its calls takes.
    pub channels: u32,
    /// Numbers that it is dialled again to: after the terminal's number these in turn, then the
    /// terminal's number again.
    pub other_numbers: Vec<Number>,
}

/// When documents come, from whom and to whom.
#[derive(Clone, Debug, PartialEq)]
pub enum Arrivals {
    /// One document at each instant.
    At {
        /// In order of time.
        instants: Vec<Time>,
        /// What each arrival draws from.
        mix: Mix,
    },
    /// At random, with a rate that may change.
    Poisson {
        /// In order of time; the first begins at [`Time::ZERO`]; each holds until the next.
        stages: Vec<Stage>,
        /// The stages come again after this long, counted from the start of the run; otherwise
        /// the last one holds until the end.
        period: Option<Span>,
        /// What each arrival draws from.
        mix: Mix,
    },
    /// One after the other.
    Renewal {
        /// How long after each other.
        interval: Distribution,
        /// What each arrival draws from.
        mix: Mix,
    },
    /// From senders who have one document under way at most.
    Sources {
        /// How many senders.
        sources: u32,
        /// From the start, or from the end of a sender's last document, to the next.
        think_time: Distribution,
        /// What each arrival draws from.
        mix: Mix,
    },
    /// What is replayed of a log.
    Log(Replay),
}

impl Arrivals {
    /// When the first document comes, where that is given.
    pub fn first(&self) -> Option<Time> {
        match self {
            Self::At { instants, .. } => instants.first().copied(),
            Self::Log(replay) => replay.rows.first().map(|row| row.at),
            Self::Poisson { .. } | Self::Renewal { .. } | Self::Sources { .. } => None,
        }
    }
}

/// What is replayed of a log.
#[derive(Clone, Debug, PartialEq)]
pub struct Replay {
    /// The documents, in order of time.
    pub rows: Vec<LogRow>,
    /// The date at the start of the run, where the log has dates.
    pub start: Option<Date>,
    /// How many rows of which kinds are left out.
    pub left_out: Vec<(&'static str, u32)>,
}

/// What becomes of a document that a terminal submits.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Service {
    /// One of those that it may go to gets it.
    Send,
    /// All get it, at once.
    Broadcast,
    /// All get it, one after the other.
    Circulation,
    /// All look at it where it is.
    Board,
}

/// What an arrival draws from.
#[derive(Clone, Debug, PartialEq)]
pub struct Mix {
    /// From whom to whom.
    pub route: Route,
    /// Indices into the scenario's documents with weights, which are not negative and whose sum
    /// is more than zero.
    pub documents: Vec<(usize, f64)>,
}

/// From whom to whom documents go; no list is empty.
#[derive(Clone, Debug, PartialEq)]
pub enum Route {
    /// From one of these terminals to one of these facsimiles, each equally likely.
    ToFacsimile(Vec<TerminalId>, Vec<FacsimileId>),
    /// From one of these facsimiles to one of these terminals, each equally likely.
    ToTerminal(Vec<FacsimileId>, Vec<TerminalId>),
    /// From one of the first terminals to one of the others, each equally likely.
    BetweenTerminals(Vec<TerminalId>, Vec<TerminalId>),
    /// From one of these terminals, each equally likely, to all of these, by this service.
    ToAll(Service, Vec<TerminalId>, Vec<Endpoint>),
}

/// A rate from an instant on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Stage {
    /// When it begins: since the start of the run, or of the period where there is one.
    pub at: Time,
    /// Its rate.
    pub rate: EventRate,
}

/// A row of a log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LogRow {
    /// When the document comes.
    pub at: Time,
    /// Which way it goes.
    pub direction: Direction,
    /// The terminal at one end.
    pub terminal: TerminalId,
    /// The facsimile at the other end.
    pub facsimile: FacsimileId,
    /// Index into the scenario's documents.
    pub document: usize,
    /// How many pages it has; as the document says when absent.
    pub pages: Option<u32>,
    /// How long its call lasts, as a server logs it: of a document to a facsimile from the dialling on, of one from a
    /// facsimile from the answer on. As long as its pages take when absent.
    pub call_time: Option<Span>,
}

section! {
    /// An arrival rate from a given time on.
    pub(super) struct StageKeys {
        /// Start time.
        at: Moment = moment(), required;
        /// The arrival rate.
        rate: EventRate = quantity("0 /d", "1000 /s"), required;
    }
}

/// After how long stages come again.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Every {
    /// Every day.
    Day,
    /// Every week.
    Week,
}

/// Services by their names.
const SERVICES: [(&str, Service); 4] = [
    ("send", Service::Send),
    ("broadcast", Service::Broadcast),
    ("circulation", Service::Circulation),
    ("board", Service::Board),
];

/// Periods by their names.
const EVERY: [(&str, Every); 2] = [("day", Every::Day), ("week", Every::Week)];
