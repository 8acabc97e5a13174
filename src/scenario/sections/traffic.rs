//! The `[[traffic]]` section: the senders, recipients, documents and arrival times of faxes.
//! Arrival times are resolved from clock times to simulation time here; random sampling is left to
//! the simulation.

use super::arrivals;
use super::day_variation::MAX_DAY_VARIATION;
use super::phone_numbers::{PhoneNumber, phone_number};
use super::traffic_rate::{TrafficRate, TrafficRateParser};
use crate::base::engine::Distribution;
use crate::base::ids::{ClientId, FacsimileId};
use crate::base::units::{Date, EventRate, Span, Time};
use crate::scenario::calendar::Moment;
pub use crate::scenario::call_logs::Direction;
use crate::scenario::hours::{WeeklyHours, hours};
use crate::scenario::logs::cache::LogPathParser;
use crate::scenario::logs::logged_calls::ReplayDetails;
use crate::scenario::syntax::names::Name;
use crate::scenario::syntax::parsers::{
    Endpoint, NamesFiles, boolean, choice, count_distribution, document_weights, endpoint, float,
    inline_table, instant, integer, list, moment, name, one_or_many, probability, quantity, text,
    time_distribution,
};
use crate::scenario::syntax::section::{FileUse, section};

section! {
    /// A traffic source. Exactly one of `at`, `rate`, `stages`, `interval`, `sources` and `log`
    /// sets its arrival times.
    pub(in crate::scenario) struct TrafficKeys => Traffic, arrivals::resolve_traffic {
        /// Its name. Default: traffic1, traffic2 and so on.
        name: String = text(), filled;
        /// Whether it is enabled.
        active: bool = boolean(), default "true";
        /// The senders, drawn at random per arrival: clients, or remote fax machines for incoming
        /// traffic. Here and in `to`, a server stands for the clients whose first server it is. Default: all clients, or all remote fax machines if `to` names clients.
        from: Option<Vec<Endpoint>> = one_or_many(endpoint()), optional;
        /// The recipients: remote fax machines (outgoing traffic) or clients. Default with `send`:
        /// all remote fax machines, or all clients if `from` names fax machines.
        to: Option<Vec<Endpoint>> = one_or_many(endpoint()), optional;
        /// How a fax is distributed. `send`: to one of `to`, at random. `broadcast`: to all at
        /// once. `circulation`: to each in turn, once the previous one has read it or its delivery
        /// is confirmed. `board`: to a bulletin board on the sender's server, read by those in
        /// `to`.
        service: Service = choice(&SERVICES), default r#""send""#;
        /// Lower values go first wherever faxes queue: for disk space, rendering, a line, a trunk
        /// channel or a number that is already being called.
        priority: u8 = integer(0, 255), default "127";
        /// Outgoing faxes wait on their server until this time of day, or time since the start.
        /// Default: sent at once.
        send_at: Option<Moment> = moment(), optional;
        /// The send window for outgoing faxes, such as "17:00-08:30, Sat, Sun" for off-peak rates.
        /// Faxes not dialled when it closes wait for the next; `expires-after` counts only these
        /// hours. Default: always.
        hours: Option<WeeklyHours> = hours(), optional;
        /// Timeout, from when a fax is due, after which it is discarded if unsent or unread; a
        /// circulating fax moves on instead. Default for outgoing faxes: 3 h as in HylaFAX, or a longer
        /// `deadline` unless a server has the `profile` "hylafax". Faxes to clients never expire by default.
        expires_after: Option<Span> = quantity("1 s", "36525 d"), optional;
        /// A document type, or a table of types and weights. Default: the only one.
        documents: Option<Vec<(usize, f64)>> = document_weights(), optional;
        /// The number of pages of each fax, which are ordinary pages. Use this or `documents`.
        pages: Option<Distribution> = count_distribution(), optional;
        /// One fax at each of these times.
        at: Option<Vec<Time>> = one_or_many(instant()), optional;
        /// Rate of random (Poisson) arrivals. A rate per day, such as "3000/day", follows a working day from
        /// 07:00 to 20:00 with 13 % of the faxes in its busy hour, on every day of the week. Any other
        /// rate is even. "45 /h each" is a rate for each of the senders in `from`.
        rate: Option<TrafficRate> = TrafficRateParser, optional;
        /// Random (Poisson) arrivals whose rate changes at these times, for example to model a busy
        /// hour.
        stages: Option<Vec<StageKeys>> = list(inline_table::<StageKeys>()).at_least(1), optional;
        /// Repeats `at` or the stages every day or week. Default: the last stage lasts until the end.
        every: Option<RepeatPeriod> = choice(&REPEAT_PERIODS), optional;
        /// Time between consecutive arrivals (renewal process).
        interval: Option<Distribution> = time_distribution(), optional;
        /// Number of senders, each with at most one fax in progress (finite source). Each submits a
        /// fax `think-time` after the start or after its previous fax ends.
        sources: Option<u32> = integer(1, 1_000_000), optional;
        /// With `sources`: how long each sender waits before its next fax.
        think_time: Option<Distribution> = time_distribution(), optional;
        /// Faxes per arrival, each with its own recipient.
        batch: Distribution = count_distribution(), default "1";
        /// Maximum total number of faxes.
        at_most: Option<u64> = integer(1, 1_000_000_000_000_u64), optional;
        /// Call detail records (CDRs) to replay: fax server or PBX logs, or a table with the header
        /// at,from,to,document. Give paths relative to the scenario file, or the table inline. Each
        /// fax is replayed once. `start` and `length` default to those of the log.
        log: Option<()> = NamesFiles(FileUse::Path, LogPathParser), optional;
        /// The path of a file that says what the log's columns and values mean, as written by
        /// `faxsim new --write-mapping`. Default: detected.
        mapping: Option<String> = NamesFiles(FileUse::Path, text()), optional;
        /// Maps log fields (`start`, `duration`, `caller`, `callee` and others) to a column name or
        /// number from 1, as in "start=1". Default: detected.
        columns: Option<Vec<String>> = one_or_many(text()), optional;
        /// Gives the meaning of a log's result words, as in "Levererat=completed". The meanings are
        /// `completed`, `busy`, `no-answer` and `failed`. Default: detected.
        results: Option<Vec<String>> = one_or_many(text()), optional;
        /// The site's fax numbers in a log, or prefixes and ranges such as "55501*" and
        /// "5550100-5550119"; other calls are skipped. Default: detected.
        fax_numbers: Option<Vec<String>> = one_or_many(text()), optional;
        /// Whether log dates such as 03/04/26 are `day-first`, `month-first` or `year-first`.
        /// Default: detected.
        date_order: Option<String> = text(), optional;
        /// The year of a log's first call, if its dates have none. Default: that of the `mapping`, or
        /// else a placeholder in which few calls fall on weekends.
        year: Option<u32> = integer(1970, 2198), optional;
        /// The site's time zone, such as "Europe/Berlin", for logs in UTC.
        time_zone: Option<String> = text(), optional;
        /// Whether replayed calls keep their logged duration instead of one computed from their
        /// pages. Default: true.
        logged_call_times: Option<bool> = boolean(), optional;
        /// Clients that stand in, in turn, for logged senders and called numbers that match no
        /// client. Default: additional clients of the servers.
        clients: Option<Vec<Name<ClientId>>> = one_or_many(name()), optional;
        /// Remote fax machines that stand in, in turn, for logged destinations and callers that
        /// match none. Default: one with many lines.
        facsimiles: Option<Vec<Name<FacsimileId>>> = one_or_many(name()), optional;
        /// Retry limit for an incoming call that was not answered or not completed. For a log the
        /// default is 0, so calls occur only as logged.
        redials: u32 = integer(0, 1_000), default "3";
        /// Probability that the caller makes each permitted retry.
        redial_chance: f64 = probability(), default "1";
        /// The caller's retry interval.
        redial_after: Distribution = time_distribution(), default r#""3 min""#;
        /// Trunk channels per call: 2 if the PBX forwards the call in on one channel and out on
        /// another.
        channels: u32 = integer(1, 100), default "1";
        /// Alternative numbers (servers or load balancers) for incoming calls. Each retry dials the
        /// next one, then the client's own number again.
        other_numbers: Vec<PhoneNumber> = list(phone_number()), default "[]";
        /// With `batch`, and `rate` or `stages`: the time between consecutive faxes of a batch.
        /// Default: they arrive together.
        batch_spacing: Option<Distribution> = time_distribution(), optional;
        /// With `rate` or `stages`: the standard deviation of a day's volume as a fraction of its
        /// mean, such as 0.2, on top of the chance variation of random arrivals. The mean is
        /// unchanged, and all sources are busy on the same days. Default: 0.
        day_variation: Option<f64> = float(0.0, MAX_DAY_VARIATION), optional;
        /// The time from when a fax is due until it should be delivered, such as "6 h" for a nightly
        /// batch. It replaces `late-after` for this source. With any deadline in a direction, the
        /// default target holds for each source separately. Default: none.
        deadline: Option<Span> = quantity("1 s", "36525 d"), optional;
    }
}

/// A traffic source, which generates faxes.
#[derive(Clone, Debug, PartialEq)]
pub struct Traffic {
    /// The name of the source.
    pub name: String,
    /// Whether the source is enabled.
    #[doc(hidden)]
    pub active: bool,
    /// The arrival process, with its senders and recipients.
    #[doc(hidden)]
    pub arrivals: Arrivals,
    /// The number of faxes per arrival.
    pub(crate) batch: Distribution,
    /// The maximum total number of faxes.
    pub(crate) at_most: Option<u64>,
    /// The queueing priority. Lower values go first.
    pub(crate) priority: u8,
    /// The time until which sending is deferred, or `None` to send at once.
    pub(crate) send_at: Option<Moment>,
    /// The send window for faxes to facsimiles (remote fax machines), or `None` for any time.
    pub(crate) hours: Option<WeeklyHours>,
    /// How long after it becomes due a fax expires. `None` means the default for faxes to facsimiles, and
    /// never for faxes to clients.
    pub(crate) expires_after: Option<Span>,
    /// The lifetime of a fax to a facsimile if `expires_after` is `None`.
    pub(crate) default_expiry: Span,
    /// The retry limit for an incoming call that was not answered or not completed.
    pub(crate) redials: u32,
    /// The probability that the caller makes each permitted retry.
    pub(crate) redial_chance: f64,
    /// The caller's retry interval.
    pub(crate) redial_after: Distribution,
    /// The number of trunk channels that each call occupies.
    pub(crate) channels: u32,
    /// Alternative numbers for retries. Attempts cycle through the client's own number and then
    /// these.
    pub(crate) other_numbers: Vec<PhoneNumber>,
    /// The time between the faxes of a batch, or `None` if they arrive together.
    pub(crate) batch_spacing: Option<Distribution>,
    /// The coefficient of variation of a day's volume, or `None` if all days are alike.
    pub(crate) day_variation: Option<f64>,
    /// The time from when a fax is due until it should be delivered.
    pub(crate) deadline: Option<Span>,
}

/// The arrival process of a traffic source.
#[derive(Clone, Debug, PartialEq)]
pub enum Arrivals {
    /// One arrival at each of a list of fixed times.
    At {
        /// The arrival times, in ascending order.
        instants: Vec<Time>,
        /// The route and document types that each arrival is sampled from.
        mix: TrafficMix,
    },
    /// A Poisson process with a piecewise constant rate.
    Poisson {
        /// The rates, in ascending order of time. The first starts at [`Time::ZERO`], and each
        /// applies until the next.
        stages: Vec<RateStage>,
        /// The period with which the stages repeat, counted from the start of the run. If `None`,
        /// the last stage applies until the end.
        period: Option<Span>,
        /// The route and document types that each arrival is sampled from.
        mix: TrafficMix,
    },
    /// A renewal process.
    Renewal {
        /// The time between consecutive arrivals.
        interval: Distribution,
        /// The route and document types that each arrival is sampled from.
        mix: TrafficMix,
    },
    /// A finite population of senders (the finite-source model), each with at most one fax in
    /// progress.
    Sources {
        /// The number of senders.
        sources: u32,
        /// The time before a sender's next fax, from the end of its previous one or the start of
        /// the run.
        think_time: Distribution,
        /// The route and document types that each arrival is sampled from.
        mix: TrafficMix,
    },
    /// Arrivals replayed from a log.
    Log(Replay),
}

impl Traffic {
    /// Multiplies the size of its batches by `factor`, rounded up to whole faxes, if they come at fixed
    /// times or intervals. Returns whether it has such batches.
    pub(crate) fn scale_batches(&mut self, factor: f64) -> bool {
        const ROUNDING_ERROR: f64 = 1e-9;
        let is_scheduled = matches!(self.arrivals, Arrivals::At { .. } | Arrivals::Renewal { .. });
        if !is_scheduled || self.batch.mean() <= 1.0 {
            return false;
        }
        self.active &= factor > 0.0;
        self.batch = match self.batch.scaled(factor) {
            Distribution::Constant(size) => Distribution::Constant((size - ROUNDING_ERROR).ceil()),
            sizes => sizes,
        };
        true
    }
}

impl Arrivals {
    /// Returns the time of the first arrival, or `None` if it is random or there are no arrivals.
    pub fn first(&self) -> Option<Time> {
        match self {
            Self::At { instants, .. } => instants.first().copied(),
            Self::Log(replay) => replay.rows.first().map(|row| row.at),
            Self::Poisson { .. } | Self::Renewal { .. } | Self::Sources { .. } => None,
        }
    }
}

/// The arrivals extracted from a log.
#[derive(Clone, Debug, PartialEq)]
pub struct Replay {
    /// One row per fax, in ascending order of time.
    pub rows: Vec<LogRow>,
    /// The date at the start of the run, if the log has dates.
    pub start: Option<Date>,
    /// The number of skipped log rows, by kind of row.
    pub left_out: Vec<(&'static str, u32)>,
    pub(in crate::scenario) details: ReplayDetails,
}

/// How a document submitted by a client is distributed to its recipients.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Service {
    /// Sent to one of the possible recipients, chosen at random.
    Send,
    /// Sent to all recipients at once.
    Broadcast,
    /// Passed from each recipient to the next, like a circular.
    Circulation,
    /// Posted to a bulletin board on the sender's server, where all recipients read it.
    Board,
}

/// The senders, recipients and document types that an arrival is sampled from.
#[derive(Clone, Debug, PartialEq)]
pub struct TrafficMix {
    /// The possible senders and recipients.
    pub route: Route,
    /// The document types, as pairs of an index into the scenario's documents and a weight. Weights
    /// are non-negative and have a positive sum.
    pub documents: Vec<(usize, f64)>,
}

/// The possible senders and recipients of a fax. In each variant, the first list holds the senders
/// and the second the recipients. No list is empty.
#[derive(Clone, Debug, PartialEq)]
pub enum Route {
    /// From a client to a facsimile (a remote fax machine), each chosen uniformly
    /// at random.
    ToFacsimile(Vec<ClientId>, Vec<FacsimileId>),
    /// From a facsimile to a client, each chosen uniformly at random.
    ToClient(Vec<FacsimileId>, Vec<ClientId>),
    /// From a client of the first list to one of the second, each chosen uniformly at random.
    BetweenClients(Vec<ClientId>, Vec<ClientId>),
    /// From a client chosen uniformly at random to all listed endpoints, using the given service.
    ToAll(Service, Vec<ClientId>, Vec<Endpoint>),
}

/// An arrival rate that applies from a given time on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RateStage {
    /// The start time, relative to the start of the run, or of the period if the stages repeat.
    pub at: Time,
    /// The arrival rate.
    pub(crate) rate: EventRate,
}

/// One fax of a replayed log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LogRow {
    /// The arrival time of the fax.
    pub at: Time,
    /// Whether the fax is outgoing or incoming.
    pub direction: Direction,
    /// The client that sends or receives the fax.
    pub client: ClientId,
    /// The remote fax machine at the other end of the call.
    pub facsimile: FacsimileId,
    /// The document type, as an index into the scenario's documents.
    pub document: usize,
    /// The page count, or `None` to use that of the document type.
    pub pages: Option<u32>,
    /// The call duration as a server logs it: from dialling for outgoing faxes, and from the answer
    /// for incoming ones. If `None`, the duration is computed from the pages.
    pub(crate) call_time: Option<Span>,
}

section! {
    /// An arrival rate from a given time on.
    pub(in crate::scenario) struct StageKeys {
        /// Start time.
        at: Moment = moment(), required;
        /// The arrival rate.
        rate: EventRate = quantity("0 /d", "1000 /s"), required;
    }
}

/// The period with which rate stages repeat.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::scenario) enum RepeatPeriod {
    Day,
    Week,
}

/// The values of the `service` key.
const SERVICES: [(&str, Service); 4] = [
    ("send", Service::Send),
    ("broadcast", Service::Broadcast),
    ("circulation", Service::Circulation),
    ("board", Service::Board),
];

/// The values of the `every` key.
const REPEAT_PERIODS: [(&str, RepeatPeriod); 2] =
    [("day", RepeatPeriod::Day), ("week", RepeatPeriod::Week)];
