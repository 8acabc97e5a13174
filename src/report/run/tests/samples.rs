//! Made-up results of runs, one for each main kind of answer. Nothing here simulates or renders.

use crate::base::ids::{LanId, Part, ServerId, TrunkId};
use crate::base::units::{Bytes, Span, Time};
use crate::record::causes::{Cause, FailureReason};
use crate::record::events::Direction::{self, Incoming, Outgoing};
use crate::record::findings::{
    Component, Downtime, FaxCounts, Harm, HarmKind, HarmReason, OutageFinding, PartState,
    TimeBreakdown,
};
use crate::record::metrics::DEFAULT_LIMITS;
use crate::record::outage_account::{
    FailedParts, FaxGroup, GroupTally, MemberCount, Notice, OutageAccount, OutageTime, ServerCounts,
};
use crate::record::reruns::{
    Effect, EffectVerdict, HarmClass, HarmOutcome, Relief, ReliefKind, Rerun, TestStatus,
};
use crate::record::takeovers::{TakenFaxes, TakeoverKind, TakeoverReason};
use crate::record::time_series::{LanSeries, OutagePeriod, ServerSeries, TimeSeries, TrunkSeries};
use crate::record::timeline::{RunTimeline, SecondsByCause, ServerTimeline};
use crate::record::window::Window;
use crate::record::{
    CallCounts, CallStats, JobCounts, LanRecord, OnTimeCounts, Record, ServerRecord, ServersUp,
    ServiceLevel, TakeoverCount, TimeStats, TrafficRecord, TrunkRecord, VoiceCalls,
};
use crate::scenario::TWO_COPIES;

pub(super) const NORTH: ServerId = ServerId(0);
pub(super) const SOUTH: ServerId = ServerId(1);
const SIP: Part = Part::Trunk(TrunkId(0));

/// Eight hours from Monday 08:00, in which two servers on one trunk deliver every fax in time.
pub(super) fn quiet_day() -> Record {
    let mut record = Record {
        title: "Head office".to_owned(),
        policy: "conventional".to_owned(),
        seed: 1,
        length: minutes(480),
        start: Some(minutes(480)),
        outgoing: JobCounts { offered: 400, delivered: 400, ..JobCounts::default() },
        incoming: JobCounts { offered: 200, delivered: 200, ..JobCounts::default() },
        servers: vec![server("north", 300), server("south", 100)],
        servers_up: ServersUp { none: 0.0, one: 0.0, all: 1.0 },
        lans: vec![LanRecord { name: "lan".into(), utilisation: 0.01, load: 0.01, congested: 0.0 }],
        trunks: vec![trunk()],
        traffic: vec![source("letters", 400), source("orders", 200)],
        calls: calls(600, 0),
        incoming_calls: calls(200, 0),
        stored_time: times(200, 50.0),
        messages_lan: 2_400,
        events: 9_000,
        digest: [1, 2, 3, 0xabc],
        ..Record::default()
    };
    record.service.measured = record.length.as_secs_f64();
    record.service.downtime = [Some(0.0), Some(0.0), None];
    record.findings.late_limits.late_after = minutes(30);
    set_waits(&mut record, Cause::Line, 4.0);
    set_harms(&mut record, Vec::new());
    record
}

/// A batch fills the lines of `north` and the trunk. Reruns have tested the causes.
pub(super) fn overload() -> Record {
    use EffectVerdict::{Harms, Helps, Inconclusive, NoHelp};

    let mut record = quiet_day();
    record.traffic.push(source("statements", 150));
    record.traffic[0] = source("letters", 250);
    record.traffic[1].calls = calls(230, 42);
    record.incoming_calls = calls(230, 42);
    record.calls = calls(630, 42);
    record.trunks[0].blocked = 57;
    record.trunks[0].blocked_callers = 42;
    set_waits(&mut record, Cause::Line, 900.0);
    let blocked = Harm {
        saturated_component: Some(component(SIP)),
        ..harm(HarmKind::Rejected, Incoming, 12, HarmReason::Failure(FailureReason::CallerBusy))
    };
    let late = Harm {
        sources: [("statements".to_owned(), 70), ("letters".to_owned(), 20)].into_iter().collect(),
        seconds: seconds_by_cause(&[(Cause::Line, 8_000.0), (Cause::Channel, 2_000.0)]),
        ..harm(HarmKind::Late, Outgoing, 90, HarmReason::Delay(Cause::Line))
    };
    set_harms(&mut record, vec![blocked, late]);

    let reruns = [
        (ReliefKind::Batch, "statements", None, [(0, Helps), (9, Inconclusive)]),
        (ReliefKind::Lines, "", Some(Part::Server(NORTH)), [(20, Helps), (31, Harms)]),
        (ReliefKind::Channels, "", Some(SIP), [(88, NoHelp), (0, Helps)]),
        (ReliefKind::Rendering, "", Some(Part::Imaging(NORTH)), [(90, NoHelp), (12, NoHelp)]),
    ];
    for (kind, name, part, [late, undelivered]) in reruns {
        let effects = vec![
            effect(HarmOutcome::Late, Outgoing, 90, late),
            effect(HarmOutcome::Undelivered, Incoming, 12, undelivered),
        ];
        add_rerun(&mut record, kind, name, part, effects);
    }
    record
}

/// `north` is down from 10:00 to 11:00. `south` takes over most of its faxes, but three are lost.
pub(super) fn outage() -> Record {
    let north = Part::Server(NORTH);
    let mut record = quiet_day();
    "hardened".clone_into(&mut record.policy);
    record.servers[0].running = 0.875;
    record.servers_up = ServersUp { none: 0.0, one: 0.125, all: 0.875 };
    record.down_time = TimeStats { count: 1, mean: 3_600.0, max: 3_600.0, ..TimeStats::default() };
    record.heartbeats = 5_000;
    record.adopted = 17;
    record.taken_over =
        vec![taken_over(TakeoverReason::LinesBusy, 25), taken_over(TakeoverReason::ServerDown, 17)];
    record.takeovers = vec![handovers("north", "line", 25)];
    set_waits(&mut record, Cause::Down, 40.0);
    let lost = Harm {
        failed_component: Some(component(north)),
        ..harm(HarmKind::Lost, Outgoing, 3, HarmReason::Protocol)
    };
    set_harms(&mut record, vec![lost]);
    record.findings.outages = vec![outage_of(north)];

    let failed =
        FailedParts { components: vec![component(north)], domain: None, state: PartState::Down };
    let account = OutageAccount {
        up_at: Some(at(180)),
        notice: Some(Notice { at: at(120) + Span::from_secs(15), by: "south".to_owned() }),
        service_back_at: [Some(at(121)); 3],
        backlog_gone_after: OutageTime::Exact(Span::from_secs(300)),
        groups: vec![
            (FaxGroup::Waiting, group(18, 3, at(185))),
            (FaxGroup::InCall, group(2, 0, at(124))),
            (FaxGroup::DuringOutgoing, group(35, 0, at(181))),
        ],
        held: MemberCount { faxes: 20, undelivered: 3 },
        during: MemberCount { faxes: 35, undelivered: 0 },
        waited_for_repair: 4,
        sent_by_peers: ServerCounts(vec![(SOUTH, 52)]),
        delayed: 17,
        longest_delay: Span::from_secs(3_870),
        undelivered: 3,
        ..OutageAccount::new(1, "crash".to_owned(), failed, at(120))
    };
    record.service.may_have_outages = true;
    record.service.outages.add(&account);
    record.outage_accounts = [account].into();
    record.service.downtime = [Some(60.0), Some(60.0), None];
    record.service.any_downtime = 60.0;
    record.service.weighted_downtime = 45.0;
    record.service.peak_backlog = 21;

    let cure = effect(HarmOutcome::Undelivered, Outgoing, 3, (0, EffectVerdict::Helps));
    add_rerun(&mut record, ReliefKind::Fault, "crash", Some(north), vec![cure]);
    add_rerun(&mut record, ReliefKind::Setting, TWO_COPIES, None, vec![cure]);
    record
}

/// A run without a start time whose answer needs every kind of qualification.
pub(super) fn day_with_warnings() -> Record {
    let mut record = quiet_day();
    record.title.clear();
    record.start = None;
    record.warm_up = minutes(15);
    record.stranded = 14;
    record.outgoing.in_flight = 30;
    record.lans[0].load = 0.4;
    record.findings.outages = vec![outage_of(Part::Lan(LanId(0)))];
    let reason = HarmReason::Failure(FailureReason::NoAnswer);
    set_harms(&mut record, vec![harm(HarmKind::Failed, Outgoing, 5, reason)]);
    record.findings.faxes.damaged = 8;
    record.findings.causes.status = TestStatus::OverBudget;
    record.findings.caveats =
        vec!["A first caveat, on the key `length`.".to_owned(), "A second caveat.".to_owned()];
    record
}

/// Returns the course of `record` over time, in which every level is constant.
pub(super) fn steady_course(record: &Record) -> (TimeSeries, RunTimeline) {
    const INTERVALS: usize = 8;
    let level = |value: f64| vec![value; INTERVALS];
    let no_events = || vec![0; INTERVALS];
    let mut series = TimeSeries {
        from: record.warm_up.as_secs_f64(),
        stretch: record.length.saturating_sub(record.warm_up).as_secs_f64() / INTERVALS as f64,
        servers: Vec::new(),
        lans: vec![LanSeries { name: "lan".to_owned(), utilisation: level(0.01) }],
        trunks: vec![TrunkSeries {
            name: "sip".to_owned(),
            channels: 6,
            channels_busy: level(1.5),
            full: level(0.0),
            turned_away: no_events(),
        }],
        in_system: level(2.0),
        outages: record
            .outage_accounts
            .iter()
            .flat_map(|account| OutagePeriod::of_parts(account, Time::MAX))
            .collect(),
        remarkable: Vec::new(),
    };
    let mut timeline = RunTimeline {
        faxes: vec![[75, 0, 0, 0]; INTERVALS],
        voice_channels: vec![level(0.0)],
        ..RunTimeline::default()
    };
    for server in &record.servers {
        series.servers.push(ServerSeries {
            name: server.name.clone(),
            lines_busy: level(server.lines_busy_mean),
            stored: level(server.disk_mean),
            waiting: level(0.5),
            handed_over: no_events(),
            helped: no_events(),
        });
        timeline.servers.push(ServerTimeline {
            peak_busy_lines: vec![server.lines_busy_max; INTERVALS],
            lines_for_peers: level(0.0),
            blocked_calls: no_events(),
            gave_up: no_events(),
        });
    }
    let counts = [record.outgoing, record.incoming];
    for (index, times) in record.findings.times.iter().enumerate() {
        timeline.latencies[index].failed = counts[index].offered - counts[index].delivered;
        for _ in 0..counts[index].delivered {
            timeline.latencies[index].add(times.mean, seconds_by_cause(&times.causes));
        }
    }
    (series, timeline)
}

/// Lets each outgoing fax wait for these `seconds` besides its call.
pub(super) fn set_waits(record: &mut Record, cause: Cause, seconds: f64) {
    let mut causes = vec![(Cause::Call, 60.0), (cause, seconds)];
    if seconds > 60.0 {
        causes.reverse();
    }
    let mean = 60.0 + seconds;
    record.findings.times = vec![
        TimeBreakdown { direction: Outgoing, faxes: 400, mean, causes },
        TimeBreakdown {
            direction: Incoming,
            faxes: 200,
            mean: 50.0,
            causes: vec![(Cause::Call, 50.0)],
        },
    ];
    record.delivery_time.outgoing = times(400, mean);
}

/// Sets the `harms`, and the counts that follow from them.
pub(super) fn set_harms(record: &mut Record, harms: Vec<Harm>) {
    for harm in &harms {
        let jobs =
            if harm.direction == Outgoing { &mut record.outgoing } else { &mut record.incoming };
        match harm.kind {
            HarmKind::Lost => jobs.lost += harm.count,
            HarmKind::Failed => jobs.failed += harm.count,
            HarmKind::Rejected => jobs.rejected += harm.count,
            HarmKind::Late => record.late += harm.count,
            HarmKind::Duplicated => record.duplicates += harm.count,
        }
        jobs.delivered = jobs.offered - jobs.lost - jobs.failed - jobs.rejected;
    }
    record.findings.harms = harms;
    record.findings.faxes = FaxCounts::from_record(record);
    record.within.clear();
    for limit in DEFAULT_LIMITS {
        record.within.push(ServiceLevel {
            limit,
            outgoing: on_time(record.outgoing, record.delivery_time.outgoing, limit),
            incoming: on_time(record.incoming, record.stored_time, limit),
            ..ServiceLevel::default()
        });
    }
}

/// Returns a harm to faxes of `north` between 10:00 and 11:30.
pub(super) fn harm(kind: HarmKind, direction: Direction, count: u64, reason: HarmReason) -> Harm {
    let source = if direction == Outgoing { "letters" } else { "orders" };
    Harm {
        kind,
        direction,
        count,
        reason,
        failed_component: None,
        saturated_component: None,
        is_tested: false,
        sources: [(source.to_owned(), count)].into_iter().collect(),
        servers: ["north".to_owned()].into_iter().collect(),
        window: Some(Window { from: at(120), until: at(210) }),
        seconds: SecondsByCause::default(),
    }
}

pub(super) fn outage_of(part: Part) -> OutageFinding {
    OutageFinding {
        component: component(part),
        downtime: Downtime {
            state: PartState::Down,
            count: 1,
            first_start: 7_200.0,
            seconds: 3_600.0,
            is_ongoing: false,
        },
        delayed: [20, 0, 0],
        delay: 16_000.0,
        lacked_second_copy: 0,
    }
}

/// Returns outgoing faxes that `south` took over from `north`.
pub(super) const fn taken_over(reason: TakeoverReason, count: u64) -> TakenFaxes {
    let kind = TakeoverKind { from: NORTH, to: SOUTH, reason, is_over_pstn: false };
    TakenFaxes { kind, direction: Outgoing, count }
}

/// Returns handovers to `south`.
pub(super) fn handovers(from: &str, cause: &'static str, count: u64) -> TakeoverCount {
    TakeoverCount { asker: from.to_owned(), helper: "south".to_owned(), cause, way: "lan", count }
}

pub(super) fn component(part: Part) -> Component {
    let owner = match part {
        Part::Trunk(_) => "sip",
        Part::Lan(_) => "lan",
        _ if part.server() == Some(SOUTH) => "south",
        _ => "north",
    };
    Component { part, owner: owner.to_owned(), is_queue: false }
}

pub(super) fn add_rerun(
    record: &mut Record,
    kind: ReliefKind,
    name: &str,
    part: Option<Part>,
    effects: Vec<Effect>,
) {
    let parts = part.into_iter().map(component).collect();
    let reliefs = vec![Relief { kind, names: vec![name.to_owned()], parts }];
    record.findings.causes.status = TestStatus::Complete;
    record.findings.causes.reruns.push(Rerun { reliefs, effects });
}

pub(super) const fn effect(
    outcome: HarmOutcome,
    direction: Direction,
    before: u64,
    (after, verdict): (u64, EffectVerdict),
) -> Effect {
    Effect { class: HarmClass { outcome, direction }, before, after, usual_gain: None, verdict }
}

fn server(name: &str, sent: u64) -> ServerRecord {
    ServerRecord {
        name: name.to_owned(),
        lines: 4,
        sent,
        received: 100,
        pages: 2 * (sent + 100),
        lines_busy_mean: (sent + 100) as f64 / 400.0,
        lines_busy_max: 4,
        lines_all_busy: 0.02,
        running: 1.0,
        disk: Bytes::new(100 << 20),
        disk_mean: 2e6,
        disk_max: Bytes::new(8 << 20),
        imaging_busy: 0.05,
        ..ServerRecord::default()
    }
}

fn trunk() -> TrunkRecord {
    TrunkRecord {
        name: "sip".to_owned(),
        channels: 6,
        busy_mean: 1.5,
        busy_max: 6,
        all_busy: 0.01,
        blocked: 0,
        blocked_callers: 0,
        calls: calls(600, 0),
        incoming_calls: calls(200, 0),
        dropped: 0,
        carried: 600,
        voice: VoiceCalls::default(),
    }
}

fn source(name: &str, offered: u64) -> TrafficRecord {
    let calls = calls(offered, 0);
    TrafficRecord { name: name.to_owned(), offered, calls, ..TrafficRecord::default() }
}

const fn calls(made: u64, busy: u64) -> CallStats {
    let counts =
        CallCounts { made, busy, engaged: 0, unanswered: busy, unanswered_without_busy: 0 };
    CallStats { all: counts, busiest_hour: counts }
}

fn times(count: u64, mean: f64) -> TimeStats {
    let [min, p50, p95, p99, max] = [0.5, 0.9, 2.0, 3.0, 4.0].map(|factor| factor * mean);
    TimeStats { count, mean, sd: mean / 2.0, min, p50, p95, p99, max }
}

/// All delivered faxes count as in time if their mean is.
fn on_time(jobs: JobCounts, times: TimeStats, limit: Span) -> OnTimeCounts {
    let delivered = if times.mean <= limit.as_secs_f64() { jobs.delivered } else { 0 };
    OnTimeCounts { offered: jobs.offered, delivered }
}

/// Returns a group of an outage whose faxes `south` has delivered, unless they were `lost`.
fn group(faxes: u64, lost: u64, last_at: Time) -> GroupTally {
    let delivered = faxes - lost;
    GroupTally {
        faxes,
        delivered,
        undelivered: lost,
        lost,
        duplicates: 0,
        last_at: Some(last_at),
        by_server: ServerCounts(vec![(SOUTH, delivered)]),
    }
}

fn seconds_by_cause(causes: &[(Cause, f64)]) -> SecondsByCause {
    let mut by_cause = SecondsByCause::default();
    for &(cause, seconds) in causes {
        by_cause[cause as usize] = seconds;
    }
    by_cause
}

const fn minutes(count: u64) -> Span {
    Span::from_secs(60 * count)
}

fn at(minute: u64) -> Time {
    Time::ZERO + minutes(minute)
}
