//! The time series of a run, as plain data. Their size does not depend on the length of the run. A
//! job is one fax.

use super::Record;
use super::outage_account::OutageAccount;
use crate::base::units::Time;

/// The time series of a run after its warm-up, divided into intervals of equal length.
#[derive(Clone, Debug, PartialEq)]
pub struct TimeSeries {
    /// The start of the first interval, in seconds since the start of the run.
    pub from: f64,
    /// The interval length, in seconds.
    pub(crate) stretch: f64,
    /// The servers, in the scenario's order.
    pub servers: Vec<ServerSeries>,
    /// The LANs, in the scenario's order.
    pub lans: Vec<LanSeries>,
    /// The trunks, in the scenario's order.
    pub trunks: Vec<TrunkSeries>,
    /// The mean number of unfinished jobs in each interval.
    pub in_system: Vec<f64>,
    /// The earliest outages, up to a fixed number, in chronological order.
    pub outages: Vec<OutagePeriod>,
    /// Notable jobs: failed ones, and the slowest.
    pub(crate) remarkable: Vec<NotableJob>,
}

/// The time series of a server.
#[derive(Clone, Debug, PartialEq)]
pub struct ServerSeries {
    /// The server's name.
    pub name: String,
    /// The mean number of busy lines in each interval.
    pub lines_busy: Vec<f64>,
    /// The mean number of bytes stored in each interval.
    pub stored: Vec<f64>,
    /// The mean number of documents waiting for a line in each interval.
    pub waiting: Vec<f64>,
    /// Documents handed over to peers in each interval.
    pub handed_over: Vec<u32>,
    /// Documents taken over from peers in each interval.
    pub helped: Vec<u32>,
}

/// The time series of a LAN.
#[derive(Clone, Debug, PartialEq)]
pub struct LanSeries {
    /// The LAN's name.
    pub name: String,
    /// The fax system's mean payload in each interval, as a fraction of the LAN's bandwidth.
    pub utilisation: Vec<f64>,
}

/// The time series of a trunk.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct TrunkSeries {
    /// The trunk's name.
    pub name: String,
    /// The number of channels.
    pub channels: u32,
    /// The mean number of busy channels in each interval.
    pub channels_busy: Vec<f64>,
    /// The fraction of each interval in which all channels were busy.
    pub full: Vec<f64>,
    /// Calls in each interval that could not be connected because the trunk was full or out of
    /// service.
    pub(crate) turned_away: Vec<u32>,
}

/// A period in which a component was down or slow, or a server was drained for a planned stop.
#[derive(Clone, Debug, PartialEq)]
pub struct OutagePeriod {
    /// The name of the affected server, LAN, bridge, trunk or remote fax machine.
    pub of: String,
    /// The kind of outage: `drain`, `slow imaging`, or the failed component, such as `server`,
    /// `disk`, `line`, `modem`, `imaging`, `LAN` or `bridge`.
    pub what: &'static str,
    /// The start, in seconds since the start of the run.
    pub from: f64,
    /// The end, in seconds since the start of the run, or `None` if the outage lasted until the end
    /// of the run.
    pub until: Option<f64>,
}

impl OutagePeriod {
    /// Returns the period of each part in `account`, for a run that has measured up to `end`.
    pub(crate) fn of_parts(account: &OutageAccount, end: Time) -> impl Iterator<Item = Self> {
        account.failed.components.iter().map(move |component| Self {
            of: component.owner.clone(),
            what: account.failed.kind_of(component),
            from: account.down_at.as_secs_f64(),
            until: account.up_at.filter(|&at| at <= end).map(Time::as_secs_f64),
        })
    }
}

/// A job that failed or was among the slowest.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct NotableJob {
    /// The job's ID.
    pub job: u32,
    /// The outcome: `delivered`, `rejected`, `failed`, `lost` or `in flight`.
    pub outcome: &'static str,
    /// The time at which the job was offered, in seconds since the start of the run.
    pub arrived: f64,
    /// The seconds until it failed, or from when it was due until it was sent or stored.
    pub took: f64,
    /// The job's events, each with its time in seconds since the start of the run.
    pub story: Vec<(f64, String)>,
}

impl TimeSeries {
    /// Returns the number of intervals.
    pub(crate) const fn interval_count(&self) -> usize {
        self.in_system.len()
    }

    /// Returns the end of the run, in seconds since its start.
    pub(crate) fn until(&self) -> f64 {
        self.from + self.stretch * self.interval_count() as f64
    }
}

/// A run's summary together with its time series.
#[derive(Clone, Copy, Debug)]
pub(crate) struct RunData<'a> {
    /// The summary metrics.
    pub record: &'a Record,
    /// The time series.
    pub course: &'a TimeSeries,
}
