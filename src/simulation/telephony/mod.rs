//! The telephone network: trunks and their channels, calls, and the facsimiles (remote fax
//! machines) at the far end.
//!
//! `calls` holds the call state machine, and `simulation::send_path` the handlers for its normal
//! stages. `hunting` selects the server that answers, `trunks` the trunk that carries a call, `v34`
//! whether it uses Super G3, and `call_drops` the point at which a call drops. `call_rates` limits
//! the new calls of a trunk, and `call_history` carries a fax's state to its next call. A server's
//! behaviour adds `turnaround` of its lines, `batches`, `number_holds`, changes to its
//! `dial_order`, and rules for `retries`, including those to `wrong_numbers`.
//! `line_assignment` gives idle lines and channels to waiting faxes, within their `trunk_pools`.
//! `call_routes` lead each call to one of the `numbers` past standbys and `load_balancing`.
//! `path_changes` follows the failures of trunks and load balancers, and of the ways to them.
//! `logged_calls` repeats the failed and shared calls of a replayed log.

pub(crate) mod batches;
pub(crate) mod call_drops;
pub(crate) mod call_history;
mod call_rates;
pub(crate) mod call_routes;
pub(crate) mod caller_protection;
pub(crate) mod calls;
pub(crate) mod channel_waits;
pub(crate) mod dial_order;
pub(crate) mod dials;
mod held_lines;
pub(crate) mod hunting;
pub(crate) mod line_assignment;
mod load_balancing;
mod logged_calls;
mod number_holds;
mod numbers;
pub(crate) mod path_changes;
mod retries;
pub(crate) mod schedules;
pub(crate) mod server_calls;
mod trunk_pools;
pub(crate) mod trunks;
pub(crate) mod turnaround;
mod v34;
mod wrong_numbers;

use std::ops::{Index, IndexMut};

use super::connections::ConnectionTable;
use crate::base::engine::RandomStreams;
use crate::base::ids::{FacsimileId, JobId, ServerId};
use crate::base::units::Time;
use crate::scenario::Scenario;
use call_drops::CallErrors;
use calls::{Call, CallKind, FacsimileState, RemoteEnd};
use load_balancing::Balancers;
use number_holds::NumberHolds;
use schedules::PostponedDials;
use trunks::TrunkTable;
use turnaround::Turnaround;
use v34::V34Support;

/// The telephone network with its calls.
pub(crate) struct Telephony {
    calls: ConnectionTable<Call>,
    turnarounds: ConnectionTable<Turnaround>,
    holds: NumberHolds,
    trunks: TrunkTable,
    numbers: numbers::NumberTable,
    v34: V34Support,
    errors: CallErrors,
    facsimiles: Vec<FacsimileState>,
    postponed: PostponedDials,
    balancers: Option<Box<Balancers>>,
}

impl Telephony {
    /// Creates the idle telephone network of `scenario`.
    pub(crate) fn new(scenario: &Scenario, host_count: usize, streams: &RandomStreams) -> Self {
        let facsimiles = scenario.facsimiles.iter().enumerate().map(|(index, spec)| {
            FacsimileState::new(spec.lines, scenario.person_answers(index.into()))
        });
        Self {
            calls: ConnectionTable::new(host_count),
            turnarounds: ConnectionTable::new(host_count),
            holds: NumberHolds::new(),
            trunks: TrunkTable::new(scenario, streams),
            numbers: numbers::NumberTable::new(scenario),
            v34: V34Support::new(scenario, streams),
            errors: CallErrors::new(scenario, streams),
            facsimiles: facsimiles.collect(),
            postponed: PostponedDials::default(),
            balancers: Balancers::new(scenario, streams),
        }
    }

    /// Returns the call `id`, unless it has ended.
    pub(crate) fn call(&self, id: u32) -> Option<&Call> {
        self.calls.get(id)
    }

    /// Returns the jobs that hold a line of `server`, in a call or in the turnaround before their dial.
    pub(crate) fn jobs_on_lines(&self, server: ServerId) -> impl Iterator<Item = JobId> {
        let in_calls = self.calls.of_server(server).filter_map(|(_, call)| call.try_job());
        let turnarounds = self.turnarounds.of_server(server);
        in_calls.chain(turnarounds.filter_map(|(_, turnaround)| turnaround.job()))
    }

    /// Returns the number of calls from remote machines that have a working line of `server`.
    pub(crate) fn incoming_calls_at(&self, server: ServerId) -> u32 {
        self.calls
            .of_server(server)
            .filter(|(_, call)| {
                call.kind == CallKind::Incoming && call.stage != calls::CallStage::Unanswered
            })
            .count() as u32
    }

    /// Returns the number of probe calls that hold a line of `server`.
    pub(crate) fn probe_calls_at(&self, server: ServerId) -> usize {
        let is_probe_with_line = |call: &Call| {
            matches!(call.kind, CallKind::Heartbeat)
                && (call.server == server || matches!(call.remote, RemoteEnd::Server(_, Some(_))))
        };
        self.calls.of_server(server).filter(|(_, call)| is_probe_with_line(call)).count()
    }

    /// Whether any fax is waiting for its send window (the hours in which it may be sent).
    pub(crate) fn has_postponed_dials(&self) -> bool {
        !self.postponed.is_empty()
    }

    pub(crate) const fn trunks(&self) -> &TrunkTable {
        &self.trunks
    }

    pub(crate) fn facsimile(&mut self, id: FacsimileId) -> &mut FacsimileState {
        &mut self.facsimiles[id.index()]
    }

    pub(crate) fn reset_metrics(&mut self, now: Time) {
        self.trunks.reset_metrics(now);
    }
}

impl Index<u32> for Telephony {
    type Output = Call;

    fn index(&self, call: u32) -> &Call {
        &self.calls[call]
    }
}

impl IndexMut<u32> for Telephony {
    fn index_mut(&mut self, call: u32) -> &mut Call {
        &mut self.calls[call]
    }
}
