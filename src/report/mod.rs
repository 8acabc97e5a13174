//! Renders results for people and programs: tables, CSV, JSON, HTML pages, figures, sequence
//! charts, animations and stories (event logs in sentences). These modules only format plain data
//! and never run a simulation.

pub(crate) mod animation;
pub(crate) mod busy_calls;
pub(crate) mod chart;
pub(crate) mod comparison;
pub(crate) mod csv;
pub(crate) mod diagram;
pub(crate) mod figure;
pub(crate) mod file_changes;
pub(crate) mod file_names;
pub(crate) mod film;
pub(crate) mod format;
pub(crate) mod github;
pub(crate) mod headline;
pub(crate) mod invariants;
pub(crate) mod json;
pub(crate) mod junit;
#[cfg(feature = "figures")]
mod key_labels;
pub(crate) mod lists;
pub(crate) mod metric_labels;
pub(crate) mod model;
pub(crate) mod origin;
pub(crate) mod outage;
pub(crate) mod page;
pub(crate) mod rare_faults;
pub(crate) mod run;
pub(crate) mod screen;
pub(crate) mod sequence;
pub(crate) mod sequence_mermaid;
pub(crate) mod sequence_svg;
pub(crate) mod shown;
pub(crate) mod story;
pub(crate) mod study;
pub(crate) mod study_csv;
mod takeovers;
pub(crate) mod xferfaxlog;

/// Returns a server's results for tests. Its name contains a comma, which CSV must quote.
#[cfg(test)]
fn sample_server() -> crate::record::ServerRecord {
    use crate::base::units::Bytes;
    use crate::record::ServerRecord;
    ServerRecord {
        name: "a, b".to_owned(),
        lines: 4,
        sent: 3,
        received: 0,
        pages: 7,
        not_answered: 1,
        asked: 2,
        unhelped: 1,
        handed_over: 1,
        helped: 0,
        sent_for_peers: 0,
        lines_busy_mean: 0.5,
        carried_share: Some(1.0),
        lines_busy_variance: 0.75,
        lines_none_busy: 0.5,
        lines_all_busy: 0.0,
        waiting_mean: Some(0.125),
        running: 1.0,
        disk_short: 0.0,
        disk_first_short: None,
        lines_busy_max: 2,
        disk: Bytes::new(1 << 20),
        disk_mean: 1_024.0,
        disk_max: Bytes::new(2_048),
        imaging_busy: 0.25,
        ..ServerRecord::default()
    }
}

/// Returns the results of a made-up run for tests: two hours with one server and three outgoing
/// faxes, under the patent's policy.
#[cfg(test)]
fn sample_record() -> crate::record::Record {
    use crate::base::units::Span;
    use crate::record::metrics::DEFAULT_LIMITS;
    use crate::record::{
        BridgeRecord, JobCounts, LanRecord, Record, ServersUp, ServiceLevel, TakeoverCount,
        TimeStats, TimesByDirection, TrafficRecord,
    };
    let sd = 10.0;
    let min = 40.0;
    let max = 60.0;
    let times = TimeStats { count: 2, mean: 50.0, sd, min, p50: 40.0, p95: 60.0, p99: 60.0, max };
    Record {
        title: "Sample".to_owned(),
        policy: "patent".to_owned(),
        seed: 1,
        length: Span::from_secs(7_200),
        warm_up: Span::from_secs(60),
        start: None,
        outgoing: JobCounts { offered: 3, delivered: 2, in_flight: 1, ..JobCounts::default() },
        incoming: JobCounts::default(),
        internal: JobCounts::default(),
        duplicates: 0,
        late: 1,
        within: DEFAULT_LIMITS
            .map(|limit| ServiceLevel { limit, ..ServiceLevel::default() })
            .to_vec(),
        delivery_time: TimesByDirection {
            all: times,
            outgoing: times,
            ..TimesByDirection::default()
        },
        result_time: TimesByDirection::default(),
        blocked: 0,
        stranded: 0,
        wait: TimeStats::default(),
        waited: 1,
        waited_too_long: 0,
        in_system_mean: 1.5,
        in_system_none: 0.25,
        waiting_mean: 0.125,
        under_repair_mean: 0.0,
        servers_up_mean: 1.0,
        servers_up: ServersUp { none: 0.0, one: 1.0, all: 1.0 },
        first_outage: None,
        down_time: TimeStats::default(),
        detection_time: TimeStats::default(),
        reading_time: TimeStats::default(),
        takeover_time: TimeStats::default(),
        takeovers: vec![TakeoverCount {
            asker: "a, b".to_owned(),
            helper: "c".to_owned(),
            cause: "line",
            way: "pstn",
            count: 1,
        }],
        asked: 2,
        questions: 4,
        messages_lan: 5,
        messages_pstn: 6,
        heartbeats: 0,
        mirrored: 0,
        in_doubt: 0,
        given_up: 0,
        adopted: 0,
        servers: vec![sample_server()],
        lans: vec![LanRecord {
            name: "lan1".to_owned(),
            utilisation: 0.125,
            load: 0.5,
            congested: 0.0,
        }],
        bridges: vec![BridgeRecord { name: "bridge13".to_owned(), utilisation: 0.5 }],
        trunks: Vec::new(),
        traffic: vec![TrafficRecord {
            name: "out".to_owned(),
            offered: 3,
            ..TrafficRecord::default()
        }],
        events: 99,
        digest: [1, 2, 3, 0xabc],
        ..Record::default()
    }
}
