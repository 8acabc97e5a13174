//! The top-level section of a scenario file.

use super::custom_strategies::PolicyKeys;
use super::design::{DESIGN_KEY, DesignOptions};
use super::disturbances::Disturbance;
use super::documents::{DocumentKeys, DocumentSpec, PageKeys, PageSpec};
use super::drains::Drain;
use super::era::{EQUIPMENT_KEY, Era};
use super::expect::{Expectation, FullTestOverrides};
use super::failure_domains::FailureDomain;
use super::faults::{Fault, FaultKeys};
use super::phone_numbers::LoadBalancerSpec;
use super::policy_names::PolicyNameParser;
use super::queues::QueueSpec;
use super::redundancy::{ASSUME_REDUNDANT_KEY, AssumedParts, FailoverKeys};
use super::settings::Settings;
use super::study::Study;
use super::targets::TargetParser;
use super::topology::{BridgeSpec, ClientKeys, ClientSpec, FacsimileSpec, LanSpec, ServerSpec};
use super::traffic::{Arrivals, Traffic, TrafficKeys};
use super::trunks::TrunkSpec;
use crate::base::ids::{Part, ServerId};
use crate::base::units::{Date, Span, Time};
use crate::protocol::OfferRanking;
use crate::record::window::Window;
use crate::scenario::calendar::Clock;
use crate::scenario::checks::notes::Notes;
use crate::scenario::checks::validation;
use crate::scenario::equipment::{Equipment, PartSize};
use crate::scenario::limits::MAX_LOAD;
use crate::scenario::syntax::names::Named;
use crate::scenario::syntax::parsers::{
    boolean, choice_of, clock, float, integer, named_tables, one_or_many, quantity, table,
    table_array, text,
};
use crate::scenario::syntax::section::{keys_of, section};

/// Unlike the other top-level keys, these are also valid names for parts.
pub(in crate::scenario) const UNRESERVED_KEYS: [&str; 10] = [
    "policy",
    "clients",
    "load-balancers",
    EQUIPMENT_KEY,
    "targets",
    "failover-time",
    "health-check",
    "reroute-time",
    ASSUME_REDUNDANT_KEY,
    DESIGN_KEY,
];

section! {
    @with_field_visibility
    /// A fax network with its traffic, faults and drains.
    pub struct Scenario => Self, validation::check_scenario {
        /// The title shown in reports.
        pub title: String = text(), default r#""""#;
        /// The policy that the servers follow, optionally with a selection strategy for load
        /// balancing after a slash.
        pub policy: &'static str = PolicyNameParser, default r#""conventional""#;
        /// The equipment that the defaults describe: that of a real site today, or with "1993" the
        /// patent's office, which has small disks, slow LANs and machines, and no line turnaround.
        pub(crate) equipment: Era = choice_of(&Era::ALL), default r#""current""#;
        /// The random seed.
        pub seed: u64 = integer(0, i64::MAX as u64), default "1";
        /// Simulated duration of a run. By default, it grows by whole days to cover the scheduled faults
        /// and their repairs.
        pub length: Span = quantity("1 ms", "36525 d"), default r#""1 d""#;
        /// Initial period that is excluded from metrics.
        pub(crate) warm_up: Span = quantity("0 s", "36525 d"), default r#""0 s""#;
        /// Multiplier for the volume of `traffic`: its random arrival rates, and the size of batches at
        /// fixed times or intervals.
        pub(crate) load: f64 = float(0.0, MAX_LOAD), default "1.0";
        /// Weekday and time of day at the start. A run with a `rate` per day starts at 07:00 by default.
        pub(crate) start: Clock = clock(), default r#""Mon 00:00""#;
        /// A fax that takes longer than this to arrive is late, unless its source has a `deadline`. The
        /// metric `late_results` applies the same limit to the time until the client has a result. Under
        /// `protect-callers`, a fax may take a reserved line after a quarter of this time.
        pub(crate) late_after: Span = quantity("1 s", "36525 d"), default r#""30 min""#;
        /// A fax that waits longer than this for its first call counts towards `wait.too_long`.
        pub(crate) acceptable_wait: Span = quantity("0 s", "36525 d"), default r#""20 s""#;
        /// How many components can be under repair at once. Others wait in order of failure, which
        /// adds downtime. Default: unlimited.
        pub(crate) repair_crews: Option<u32> = integer(1, 10_000), optional;
        /// Makes rare faults happen. The random faults that are expected less than once in a run take turns by the seed, and
        /// one fails at a random time of each run. `faxsim test` and `--fail-if-worse` set this for their further runs.
        pub(crate) force_faults: bool = boolean(), default "false";
        /// Number of peers per server: its nearest in a ring of all servers, ordered by LAN, half
        /// on each side. Default: all others, or its `peers`. With second copies for redundancy, a
        /// server accepts faxes only while a peer is up and has free space, so K peers tolerate K -
        /// 1 failures.
        pub(crate) neighbours: Option<u32> = integer(2, 10_000), optional;
        /// Whether clients and incoming calls fail over to any running peer when their server is
        /// down or drained, which raises availability. Clients also leave a server that they cannot
        /// reach. Otherwise clients wait for it and calls go unanswered.
        pub(crate) failover: bool = boolean(), default "false";
        /// Whether `hardened`, `ideal-pool` and protocols that ask for it reserve lines for callers, at each server and trunk that has lately received
        /// calls. One with `own-lines` or `incoming-only` above 0 follows those keys instead.
        pub(crate) protect_callers: bool = boolean(), default "true";
        /// PSTN call setup time, from off-hook to answer. ISDN and SIP calls take about 10 s: 5 s
        /// until ringing (the ITU-T E.721 mean for trunk calls) plus one ring. Analogue modems wait
        /// for dial tone and dial, and take about 14 s. An incoming call takes its line when it rings.
        pub(crate) setup_time: Span = quantity("0 s", "10 min"), default r#""10 s""#;
        /// Settings of each policy, by policy name. Settings of unused policies have no effect.
        pub(crate) settings: Settings = table::<Settings>(), default "{}";
        /// Custom selection strategies, by name.
        pub(crate) policies: Vec<Named<OfferRanking>> = named_tables::<PolicyKeys>(), default "{}";
        /// LANs, by name. If no server names one, a LAN called `lan` is created.
        pub(crate) lans: Vec<Named<LanSpec>> = named_tables::<LanSpec>(), default "{}";
        /// Bridges, by name.
        pub(crate) bridges: Vec<Named<BridgeSpec>> = named_tables::<BridgeSpec>(), default "{}";
        /// Fax servers, by name.
        pub servers: Vec<Named<ServerSpec>> = named_tables::<ServerSpec>(), default "{}";
        /// The queue of the policy `shared-queue`, by name; other policies have none. Default: one
        /// called `queue`.
        pub(crate) queues: Vec<Named<QueueSpec>> = named_tables::<QueueSpec>(), default "{}";
        /// Load balancers, by name: PSTN numbers that several servers answer.
        pub(crate) load_balancers: Vec<Named<LoadBalancerSpec>> = named_tables::<LoadBalancerSpec>(), default "{}";
        /// Trunks, by name: PSTN channels that several servers share.
        pub(crate) trunks: Vec<Named<TrunkSpec>> = named_tables::<TrunkSpec>(), default "{}";
        /// Clients, by name. If there are none and traffic omits `from` or `to`, each server gets
        /// one called `clients`.
        #[doc(hidden)]
        pub clients: Vec<Named<ClientSpec>> = named_tables::<ClientKeys>(), default "{}";
        /// Remote fax machines, by name. If there are none and traffic omits `from` or `to`, one
        /// called `remote` with many lines is created.
        pub(crate) facsimiles: Vec<Named<FacsimileSpec>> = named_tables::<FacsimileSpec>(), default "{}";
        /// Page types, by name.
        pub(crate) pages: Vec<Named<PageSpec>> = named_tables::<PageKeys>(), default "{}";
        /// Document types, by name. If there are none and traffic omits `documents`, one called
        /// `letter` is created, with two pages on average.
        pub(crate) documents: Vec<Named<DocumentSpec>> = named_tables::<DocumentKeys>(), default "{}";
        /// Traffic sources.
        pub traffic: Vec<Traffic> = table_array::<TrafficKeys>(), default "[]";
        /// Component failures.
        pub faults: Vec<Fault> = table_array::<FaultKeys>(), default "[]";
        /// Planned downtime of servers.
        #[doc(hidden)]
        pub drains: Vec<Drain> = table_array::<Drain>(), default "[]";
        /// LAN messages that are lost, duplicated or delayed.
        #[doc(hidden)]
        pub disturbances: Vec<Disturbance> = table_array::<Disturbance>(), default "[]";
        /// What `faxsim compare` runs.
        pub(crate) study: Study = table::<Study>(), default "{}";
        /// Expectations that `faxsim test` checks.
        pub(crate) expect: Vec<Expectation> = table_array::<Expectation>(), default "[]";
        /// Longer or more runs for `faxsim test --full`.
        pub(crate) full: FullTestOverrides = table::<FullTestOverrides>(), default "{}";
        /// Weaknesses that `faxsim new --from-log` found in this model, such as a failed holdout
        /// test. `faxsim plan`, `run` and `compare` repeat them.
        pub(crate) fit_warnings: Option<Vec<String>> = one_or_many(text()), optional;
        /// The limits on metrics that `faxsim plan`, `faxsim failover` and the what-if page check,
        /// and by which `faxsim compare` ranks. Default: the standard targets. In `plan` and
        /// `failover`, `--target` replaces them.
        pub(crate) targets: Option<Vec<String>> = one_or_many(TargetParser).at_least(0), optional;
        /// The reactions of the network and the clients to a failure.
        pub(crate) reactions: FailoverKeys = keys_of::<FailoverKeys>(), included;
        /// The parts that do not fail alone, in file order.
        pub(crate) assumed_redundant: Vec<Part> = keys_of::<AssumedParts>(), included;
        /// Failure domains, by name: parts that fail together.
        pub(crate) failure_domains: Vec<Named<FailureDomain>> = named_tables::<FailureDomain>(), default "{}";
        /// The changes that `faxsim failover` may propose, and their prices.
        pub(crate) design: DesignOptions = table::<DesignOptions>(), default "{}";
    } with {
        /// The servers that are standbys.
        pub(crate) standbys: Vec<ServerId>,
        /// The indices of the load balancers that do more than take the first free line.
        pub(crate) balancing_groups: Vec<usize>,
        /// The windows with traffic if capacity planning has made this an excerpt, or else none.
        pub(crate) excerpt: Vec<Window>,
        /// The index of a traffic source whose faxes only use up their numbers.
        pub(crate) withheld_source: Option<usize>,
        /// The notes about the file.
        pub(crate) notes: Notes,
    }
}

impl Scenario {
    /// Counts the priced items of the site.
    pub(crate) fn equipment(&self) -> Equipment {
        Equipment {
            servers: self.servers.len() as u32,
            lines: self.servers.iter().map(|server| server.lines).sum(),
            channels: self.trunks.iter().map(|trunk| trunk.channels).sum(),
        }
    }

    /// Returns the lines of each server and the channels of each trunk.
    pub(crate) fn part_sizes(&self) -> Vec<PartSize> {
        let mut sizes = Vec::new();
        for server in &self.servers {
            sizes.push(PartSize { name: server.name.clone(), key: "lines", size: server.lines });
        }
        for trunk in &self.trunks {
            sizes.push(PartSize {
                name: trunk.name.clone(),
                key: "channels",
                size: trunk.channels,
            });
        }
        sizes
    }

    /// Returns those of the [sizes](Self::part_sizes) that `other` does not have.
    pub(crate) fn sizes_that_differ(&self, other: &Self) -> Vec<PartSize> {
        let others = other.part_sizes();
        self.part_sizes().into_iter().filter(|size| !others.contains(size)).collect()
    }

    /// Returns the start of the run as a duration since Monday 00:00. Returns `None` if the start
    /// is arbitrary, because the file does not set it, and has neither a log nor a working day.
    pub(crate) fn known_start(&self) -> Option<Span> {
        let is_replay = |traffic: &Traffic| matches!(traffic.arrivals, Arrivals::Log(_));
        let is_known = self.start.is_explicit()
            || self.start.since_monday() > Span::ZERO
            || self.traffic.iter().any(is_replay);
        is_known.then(|| self.start.since_monday())
    }

    /// Returns the calendar date at simulation time `at`. Uses the dates of a replayed log if there
    /// is one; otherwise the run starts in the week of [`Date::MONDAY`].
    pub(crate) fn date(&self, at: Time) -> Date {
        let log_start = self.traffic.iter().find_map(|traffic| match &traffic.arrivals {
            Arrivals::Log(replay) => replay.start,
            _ => None,
        });
        log_start.unwrap_or(Date::MONDAY + self.start.since_monday()) + at.since(Time::ZERO)
    }
}
