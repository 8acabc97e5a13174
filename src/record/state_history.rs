//! The state of a site at every moment of a run: where faxes wait, what each line does, how full each
//! disk is, and which parts are impaired. Times are milliseconds since the start of the run, rounded up.

use crate::base::ids::{JobId, Part, ServerId};
use crate::base::units::{Bytes, Span};

/// The state of a site over a whole run.
#[derive(Clone, Debug)]
pub struct StateHistory {
    /// The start of the run as an offset from Monday 00:00, if the scenario has one.
    pub(crate) start: Option<Span>,
    /// The time up to which the state is known.
    pub(crate) end: u64,
    /// Whether the run continues after `end`.
    pub(crate) is_truncated: bool,
    /// The number of faxes that have been offered.
    pub(crate) fax_count: u32,
    pub(crate) lans: Vec<String>,
    /// The name of each bridge, and the indices of the LANs that it joins.
    pub(crate) bridges: Vec<(String, Vec<usize>)>,
    /// The servers, followed by the shared queue if there is one.
    pub servers: Vec<ServerHistory>,
    pub(crate) trunks: Vec<TrunkHistory>,
    /// Sorted by their start.
    pub(crate) impairments: Vec<ImpairedPeriod>,
}

#[derive(Clone, Debug)]
pub struct ServerHistory {
    pub(crate) name: String,
    /// An index into [`StateHistory::lans`].
    pub(crate) lan: usize,
    pub(crate) capacity: Bytes,
    /// The disk is low on space if no more than this is free.
    pub(crate) low_water: Bytes,
    /// The server's part of the backlog.
    pub waiting: Track<u32>,
    /// The waiting faxes of the server's clients that no server has taken from them.
    pub at_clients: Track<u32>,
    /// The waiting faxes for the server's clients that no server has received from their callers.
    pub at_callers: Track<u32>,
    pub(crate) disk: Track<DiskLevel>,
    pub lines: Vec<Track<LineUse>>,
}

#[derive(Clone, Debug)]
pub(crate) struct TrunkHistory {
    pub(crate) name: String,
    pub(crate) channels: u32,
    /// The channels that carry a call, be it a fax or other traffic.
    pub(crate) busy: Track<u32>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct DiskLevel {
    pub(crate) percent_used: u8,
    pub(crate) is_low: bool,
}

/// The use of a line.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[expect(missing_docs, reason = "only tests see it from outside the crate")]
pub enum LineUse {
    #[default]
    Idle,
    /// The line sends a fax. `home` is the first server of the fax's client.
    Outgoing {
        job: JobId,
        home: ServerId,
    },
    Incoming {
        job: JobId,
    },
    /// The line is one end of a call in which the server `from` passes a fax to a peer.
    Handover {
        job: JobId,
        from: ServerId,
    },
    /// The line is busy without a fax: in turnaround, or in a call for a message or a heartbeat.
    Overhead,
    /// The line has failed, hangs or is stuck.
    Down,
}

#[derive(Clone, Debug)]
pub(crate) struct ImpairedPeriod {
    pub(crate) impairment: Impairment,
    /// The name of the server or other device that has the part.
    pub(crate) owner: String,
    pub(crate) from: u64,
    pub(crate) until: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Impairment {
    pub(crate) part: Part,
    pub(crate) kind: ImpairmentKind,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ImpairmentKind {
    Down,
    Paused,
    Draining,
    Slow,
    Congested,
    /// The server works, but none of its trunks does.
    WithoutTrunk,
    /// The server is a standby that has not taken over.
    OnStandby,
}

/// A value over time. It has its default before the first change.
#[derive(Clone, Debug, Default)]
pub struct Track<T> {
    changes: Vec<(u64, T)>,
}

impl<T: Copy + Default + PartialEq> Track<T> {
    /// Returns the time and the new value of each change.
    pub fn changes(&self) -> &[(u64, T)] {
        &self.changes
    }

    pub(crate) fn latest(&self) -> T {
        self.changes.last().map_or_else(T::default, |&(_, value)| value)
    }

    /// Sets the value from `at` on, and returns whether it has changed. Only the last value of a
    /// millisecond is kept.
    pub fn set(&mut self, at: u64, value: T) -> bool {
        if value == self.latest() {
            return false;
        }
        self.changes.pop_if(|(last_at, _)| *last_at == at);
        if value != self.latest() {
            self.changes.push((at, value));
        }
        true
    }
}

impl StateHistory {
    /// Returns the mean backlog in each of `count` equal intervals.
    pub(crate) fn mean_backlog(&self, count: usize) -> Vec<f64> {
        let interval = self.end.max(1) as f64 / count as f64;
        let mut means = vec![0.0; count];
        let servers = self.servers.iter();
        for pile in
            servers.flat_map(|server| [&server.waiting, &server.at_clients, &server.at_callers])
        {
            for (index, &(at, level)) in pile.changes.iter().enumerate() {
                let next_at = pile.changes.get(index + 1).map_or(self.end, |&(next, _)| next);
                let from = at as f64 / interval;
                let until = next_at as f64 / interval;
                let touched = means.iter_mut().enumerate().take(until.ceil() as usize);
                for (position, mean) in touched.skip(from as usize) {
                    let overlap = until.min(position as f64 + 1.0) - from.max(position as f64);
                    *mean += f64::from(level) * overlap;
                }
            }
        }
        means
    }
}
