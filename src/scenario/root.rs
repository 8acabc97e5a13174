//! A whole scenario: the top level of its file. Knows every section, never how a run works.

use super::calendar::Clock;
use super::disturbances::Disturbance;
use super::documents::{DocumentKeys, DocumentSpec, PageKeys, PageSpec};
use super::drains::Drain;
use super::expect::{Expectation, Full};
use super::faults::{Fault, FaultKeys};
use super::names::Named;
use super::numbers::HuntGroupSpec;
use super::parts::{BridgeSpec, FacsimileSpec, LanSpec, ServerSpec, TerminalKeys, TerminalSpec};
use super::policies::PolicyKeys;
use super::queues::QueueSpec;
use super::reach;
use super::rules::RulesName;
use super::section::section;
use super::settings::Settings;
use super::shape::{boolean, clock, factor, parts, quantity, table, tables, text, whole};
use super::study::Study;
use super::traffic::{Arrivals, Traffic, TrafficKeys};
use super::trunks::TrunkSpec;
use crate::protocol::OfferRanking;
use crate::units::{Date, Span, Time};

section! {
    /// A fax network with its traffic, faults and drains.
    pub struct Scenario => Self, reach::check_scenario {
        /// The title shown in reports.
        title: String = text(), default r#""""#;
        /// The policy that the servers follow, optionally with a selection strategy for load
        /// balancing after a slash. `seed` is the older name of `patent`, still used in CSV and
        /// JSON.
        rules: &'static str = RulesName, default r#""seed""#;
        /// The random seed.
        seed: u64 = whole(0, i64::MAX as u64), default "1";
        /// Simulated duration of a run.
        length: Span = quantity("1 ms", "36525 d"), default r#""1 d""#;
        /// Initial period that is excluded from metrics.
        warm_up: Span = quantity("0 s", "36525 d"), default r#""0 s""#;
        /// Multiplier for the random arrival rates in `traffic`.
        load: f64 = factor(0.0, 1_000.0), default "1.0";
        /// Weekday and time of day at the start.
        start: Clock = clock(), default r#""Mon 00:00""#;
        /// A fax whose result takes longer than this counts as late.
        late_after: Span = quantity("1 s", "36525 d"), default r#""30 min""#;
        /// A fax that waits longer than this for its first call counts towards `wait.too_long`.
        acceptable_wait: Span = quantity("0 s", "36525 d"), default r#""20 s""#;
        /// How many components can be under repair at once. Others wait in order of failure, which
        /// adds downtime. Default: unlimited.
        repair_crews: Option<u32> = whole(1, 10_000), optional;
        /// Number of peers per server: its nearest in a ring of all servers, ordered by LAN, half
        /// on each side. Default: all others, or its `peers`. With second copies for redundancy, a
        /// server accepts faxes only while a peer is up and has free space, so K peers tolerate K -
        /// 1 failures.
        neighbours: Option<u32> = whole(2, 10_000), optional;
        /// Whether clients and inbound calls fail over to any running peer when their server is
        /// down or drained, which raises availability. Otherwise clients wait for it and calls go
        /// unanswered.
        failover: bool = boolean(), default "false";
        /// PSTN call setup time, from off-hook to answer. ISDN and SIP calls take about 10 s: 5 s
        /// until ringing (the ITU-T E.721 mean for trunk calls) plus one ring. Analogue modems wait
        /// for dial tone and dial, and take about 14 s.
        setup_time: Span = quantity("0 s", "10 min"), default r#""4 s""#;
        /// Settings of each policy, by policy name. Settings of unused policies have no effect.
        settings: Settings = table::<Settings>(), default "{}";
        /// Custom selection strategies, by name.
        policies: Vec<Named<OfferRanking>> = parts::<PolicyKeys>(), default "{}";
        /// LANs, by name. If no server names one, a LAN called `lan` is created.
        lans: Vec<Named<LanSpec>> = parts::<LanSpec>(), default "{}";
        /// Bridges, by name.
        bridges: Vec<Named<BridgeSpec>> = parts::<BridgeSpec>(), default "{}";
        /// Fax servers, by name.
        servers: Vec<Named<ServerSpec>> = parts::<ServerSpec>(), default "{}";
        /// The queue of the policy `shared-queue`, by name; other policies have none. Default: one
        /// called `queue`.
        queues: Vec<Named<QueueSpec>> = parts::<QueueSpec>(), default "{}";
        /// Hunt groups, by name: PSTN numbers that several servers answer.
        hunt_groups: Vec<Named<HuntGroupSpec>> = parts::<HuntGroupSpec>(), default "{}";
        /// Trunks, by name: PSTN channels that several servers share.
        trunks: Vec<Named<TrunkSpec>> = parts::<TrunkSpec>(), default "{}";
        /// Clients, by name. If there are none and traffic omits `from` or `to`, each server gets
        /// one called `clients`.
        terminals: Vec<Named<TerminalSpec>> = parts::<TerminalKeys>(), default "{}";
        /// Remote fax machines, by name. If there are none and traffic omits `from` or `to`, one
        /// called `remote` with many lines is created.
        facsimiles: Vec<Named<FacsimileSpec>> = parts::<FacsimileSpec>(), default "{}";
        /// Page types, by name.
        pages: Vec<Named<PageSpec>> = parts::<PageKeys>(), default "{}";
        /// Document types, by name. If there are none and traffic omits `documents`, one called
        /// `letter` is created, with two pages on average.
        documents: Vec<Named<DocumentSpec>> = parts::<DocumentKeys>(), default "{}";
        /// Traffic sources.
        traffic: Vec<Traffic> = tables::<TrafficKeys>(), default "[]";
        /// Component failures.
        faults: Vec<Fault> = tables::<FaultKeys>(), default "[]";
        /// Planned downtime of servers.
        drains: Vec<Drain> = tables::<Drain>(), default "[]";
        /// LAN messages that are lost, duplicated or delayed.
        disturbances: Vec<Disturbance> = tables::<Disturbance>(), default "[]";
        /// What `faxsim compare` runs.
        study: Study = table::<Study>(), default "{}";
        /// Expectations that `faxsim test` checks.
        expect: Vec<Expectation> = tables::<Expectation>(), default "[]";
        /// Longer or more runs for `faxsim test --full`.
        full: Full = table::<Full>(), default "{}";
    }
}

impl Scenario {
    /// What the clock shows at the start, as a time since Monday 00:00, where the file or a log says so.
    pub(crate) fn known_start(&self) -> Option<Span> {
        let is_log = |traffic: &Traffic| matches!(traffic.arrivals, Arrivals::Log(_));
        let is_known = self.start.is_given() || self.traffic.iter().any(is_log);
        is_known.then(|| self.start.since_monday())
    }

    /// The date `at` into the run: by a log that it replays, or else in a run that starts in the week of
    /// [`Date::MONDAY`].
    pub fn date(&self, at: Time) -> Date {
        let start = self.traffic.iter().find_map(|traffic| match &traffic.arrivals {
            Arrivals::Log(replay) => replay.start,
            _ => None,
        });
        start.unwrap_or(Date::MONDAY + self.start.since_monday()) + at.since(Time::ZERO)
    }
}
