//! Attributes failed calls between servers and facsimiles (remote fax machines) to a cause: a part
//! (a component such as a server, a disk or a trunk) that has failed, or one that works but is at
//! full capacity.

use super::{Accounts, Blame};
use crate::base::ids::{JobId, Part, ServerId};
use crate::base::units::Time;
use crate::protocol::{CallEnd, HandoverPurpose};
use crate::record::causes::{Cause, FailureReason};
use crate::record::events::{Annotation, Obstacle, UnansweredCall};
use crate::simulation::faults::access::TrunkAccess;
use crate::simulation::observer::{DialOutcome, TraceEvent};
use crate::simulation::telephony::call_routes::BalancerRoute;
use crate::simulation::telephony::calls::{Call, CallKind, CallStage, RemoteEnd};

impl Accounts<'_, '_> {
    /// Records the failed or full part, if any, that prevents a newly dialled call from being
    /// answered. Returns the failed one.
    #[inline(always)]
    pub(crate) fn record_dial_obstacle(&mut self, call_id: u32) -> Option<Part> {
        let call = &self.telephony[call_id];
        let server = call.server;
        let job = self.faxes.get(call.job());
        let trunks = self.telephony.trunks();
        let (failed, saturated_trunk) = match (call.stage, call.remote) {
            (CallStage::Rejected(_), _) => {
                (trunks.first_obstacle(server), trunks.first_working(server))
            }
            // The facsimile had an idle line, so the call went unanswered because the server's own
            // line is hung.
            (CallStage::Unanswered, RemoteEnd::Facsimile(..)) => (Some(Part::Line(server)), None),
            (_, RemoteEnd::Silent(trunk)) => (Some(Part::Trunk(trunk)), None),
            (CallStage::Unanswered, _) => {
                (self.outages.part_if_down(Part::Facsimile(job.facsimile)), None)
            }
            _ => (None, None),
        };
        let job = self.faxes.get_mut(call.job());
        job.attribution.server = server;
        job.attribution.record_call(failed, saturated_trunk.map(Part::Trunk));
        failed
    }

    /// Records the failed part, if any, that made a call overflow to `answering` from an earlier
    /// server in the load balancer.
    #[inline(always)]
    pub(crate) fn record_overflow_cause(
        &mut self,
        id: JobId,
        answering: ServerId,
        route: &BalancerRoute,
    ) {
        if self.outages.down().is_empty() {
            return;
        }
        let tried = route.servers().iter().copied().take_while(|&server| server != answering);
        let mut skipped = route.bypassed().into_iter().chain(tried);

        if let Some(part) = skipped.find_map(|server| {
            self.blame()
                .failure_to_answer(server, route)
                .or(self.detection.access().failed_service_check(server))
        }) {
            self.faxes.get_mut(id).attribution.affected_by = Some(part);
        }
    }

    /// Records why a finished call failed, or clears the cause if it succeeded.
    #[inline(always)]
    pub(crate) fn record_call_failure_cause(&mut self, call: &Call, end: CallEnd) {
        if end == CallEnd::Complete {
            let job = self.faxes.get_mut(call.job());
            job.failure_reason = None;
            job.attribution.record_call(None, None);
        } else {
            self.reborrow().record_failed_call(call);
        }
    }

    fn record_failed_call(&mut self, call: &Call) {
        let job = self.faxes.get_mut(call.job());
        job.calls.record_drop(call.dropped_by);
        job.attribution.record_call(call.failed_part, job.attribution.saturated);
        if call.kind != CallKind::Incoming {
            return;
        }
        job.failure_reason = Some(match (call.disk_obstacle, call.stage) {
            (Some(_), _) => FailureReason::CallerNotStored,
            (None, CallStage::Unanswered) => FailureReason::CallerUnanswered,
            (None, _) => FailureReason::CallerBroken,
        });
        // A call dropped after the answer counts as answered, unless the fax could not be stored.
        let no_answer_obstacle =
            || call.failed_part.map_or(Obstacle::Other(Cause::Call), Obstacle::Outage);
        if let Some(obstacle) =
            call.disk_obstacle.or_else(|| call.answered_at.is_none().then(no_answer_obstacle))
        {
            self.annotate_unanswered_call(UnansweredCall {
                dial: self.faxes.latest_dial(call.job(), call.server, DialOutcome::Line),
                dialled_at: call.dialled_at,
                obstacle,
                has_rung: call.stage == CallStage::Unanswered,
            });
        }
    }

    /// Records an incoming call that no server answered. `peers` are those to which it could fail over.
    pub(crate) fn record_unanswered_call(
        &mut self,
        id: JobId,
        route: &BalancerRoute,
        peers: &[ServerId],
    ) {
        let first_server = route.reported_server();
        let outcome = self.blame().unanswered_dial_outcome(route, peers);
        let dial = self.faxes.latest_dial(id, first_server, outcome);
        self.recorder.emit_for_job(self.faxes.get(id), &TraceEvent::Dialled(dial));
        let server = self.blame().unanswering_server(route, peers);
        self.recorder
            .emit_for_job(self.faxes.get(id), &TraceEvent::NotAnswered { server, job: id });
        let (obstacle, failed) = self.blame().obstacle_to_answer(route, peers);
        let (failure_reason, saturated_part) = match obstacle {
            Obstacle::Lines(server) => (FailureReason::CallerBusy, server.map(Part::Line)),
            Obstacle::Channels(trunk) => (FailureReason::CallerBusy, trunk.map(Part::Trunk)),
            _ => (FailureReason::CallerDown, None),
        };
        self.faxes.get_mut(id).attribution.record_call(failed, saturated_part);
        self.charge_time_to(id, Cause::Caller);
        self.faxes.set_failure_reason(id, failure_reason);
        let dialled_at = self.context.now;
        self.annotate_unanswered_call(UnansweredCall {
            dial,
            dialled_at,
            obstacle,
            has_rung: false,
        });
    }

    fn annotate_unanswered_call(&mut self, call: UnansweredCall) {
        self.recorder.annotate_job(self.faxes.get(call.dial.job), &Annotation::Unanswered(call));
    }
}

impl Blame<'_, '_> {
    /// Returns why the server could not store the fax of an incoming `call` that is being dropped, and the
    /// failed part behind that, if any.
    pub(crate) fn obstacle_to_store(&self, call: &Call) -> (Obstacle, Option<Part>) {
        let server = call.server;
        let job = self.faxes.get(call.job());
        // A server may store the fax on a peer as well (a mirror) before it confirms the last page.
        let is_copying_to_peer =
            job.handovers().iter().any(|it| it.header().purpose == HandoverPurpose::Mirror);
        let awaits_second_copy =
            is_copying_to_peer || job.time_account.cause() == Cause::SecondCopy;
        let failed =
            self.outages.part_if_down(Part::Disk(server)).or(job.time_account.blocked_by());
        let failed = failed.or_else(|| {
            awaits_second_copy
                .then(|| self.failure_to_reach_some_peer(server).or(job.attribution.affected_by))?
        });
        // After a LAN or bridge is repaired, a server still sees congestion for a while, and sends
        // the copy over the PSTN, which is too slow for the waiting caller.
        let failed = failed.or_else(|| {
            let mut handovers = job.handovers().iter();
            let copy = handovers.find(|it| it.header().purpose == HandoverPurpose::Mirror)?;
            copy.call?;
            self.link_impaired_since([copy.from, copy.to], job.arrived)
        });
        // A server turns a call away while it holds the copy that an earlier attempt has left.
        let has_earlier_copy =
            call.answered_at.is_none() && self.servers[server].station.disk.has(call.job());
        let since = if has_earlier_copy { job.arrived } else { call.dialled_at };
        // A fax whose caller has tried another server first needs the vote of every peer, too.
        let failed = failed.or_else(|| {
            let peers =
                (self.context.assumptions.copies > 1).then(|| self.servers.peers_of(server))?;
            peers.into_iter().find_map(|peer| {
                self.failed_link(server, peer)
                    .or_else(|| self.link_impaired_since([server, peer], since))
            })
        });
        let obstacle = match failed {
            _ if awaits_second_copy => Obstacle::SecondCopy,
            Some(part) => Obstacle::Outage(part),
            None => Obstacle::Disk(server),
        };
        (obstacle, failed)
    }

    /// Returns a LAN of the two `servers`, or the bridge that joins those, if it has been impaired at
    /// any time `since`.
    fn link_impaired_since(&self, servers: [ServerId; 2], since: Time) -> Option<Part> {
        let [from, to] = servers.map(|end| self.servers[end].config.lan());
        let direct_bridge = self.context.scenario.bridges.iter().position(|bridge| {
            let joins = |lan| bridge.joins.iter().any(|it| it.id() == lan);
            from != to && joins(from) && joins(to)
        });
        [Part::Lan(from), Part::Lan(to)]
            .into_iter()
            .chain(direct_bridge.map(|index| Part::Bridge(index.into())))
            .find(|&part| self.outages.was_impaired_since(part, since))
    }

    /// Returns the reason that no server answered a call, and the failed part behind
    /// it, if any.
    fn obstacle_to_answer(
        &self,
        route: &BalancerRoute,
        peers: &[ServerId],
    ) -> (Obstacle, Option<Part>) {
        if let Some(part) = route.lost_at {
            return (Obstacle::Outage(part), Some(part));
        }
        let load_balancer = route.last_resorts();
        let access = self.detection.access();
        let failed = load_balancer.iter().find_map(|&server| self.failure_to_answer(server, route));
        // A member that is out of rotation leaves its calls to the others, even after its repair.
        let failed = failed.or_else(|| {
            let is_missing = |&server: &ServerId| {
                !route.in_rotation().contains(&self.servers.acting_server(server))
            };
            let server = route.group.iter().copied().find(is_missing)?;
            let crash = self.outages.part_if_down(Part::Server(server));
            let check =
                access.cuts_balancer(server, route.number).or(access.failed_service_check(server));
            Some(crash.or(check).unwrap_or(Part::Server(server)))
        });
        // The servers outside the load balancer that the call could go to: all of them under a central
        // dispatcher, and otherwise the failover peers if the whole group is down.
        let (alternatives, tries_alternatives) = if let Some(dispatcher) = self.servers.dispatcher()
        {
            (dispatcher.overflow_servers(self.servers, load_balancer), true)
        } else {
            (peers.to_vec(), self.context.scenario.failover)
        };
        let is_working = |server: &&ServerId| {
            self.failure_to_answer(**server, route).is_none() && route.leads_to(**server, access)
        };
        let tried = if tries_alternatives { &alternatives[..] } else { &[] };
        // The servers that the call tried and that were able to answer calls.
        let working = load_balancer.iter().chain(tried).filter(is_working);
        let Some(&server) = working.clone().next() else {
            let obstacle = match failed {
                Some(part) if !alternatives.iter().any(|it| is_working(&it)) => {
                    Obstacle::Outage(part)
                }
                None if !self.context.scenario.is_delivered(route.number) => {
                    Obstacle::NumberWithoutTrunk
                }
                _ => Obstacle::NoFailover,
            };
            return (obstacle, failed);
        };
        let has_idle_line = |&&server: &&ServerId| {
            self.servers[server].lines.can_take_incoming_call(self.context.now)
        };
        let obstacle = match working.clone().find(has_idle_line) {
            Some(&server) => {
                let mut trunks = access.trunks_with(route.number, server);
                let full = trunks.find(|&trunk| access.trunk(server, trunk) == TrunkAccess::Open);
                Obstacle::Channels(full.or(self.telephony.trunks().first_working(server)))
            }
            // All lines are busy. Name the server only if no other working server was tried.
            None => Obstacle::Lines(working.clone().nth(1).is_none().then_some(server)),
        };
        let failed =
            failed.or_else(|| tried.iter().find_map(|&it| self.failure_to_answer(it, route)));
        (
            obstacle,
            failed.or_else(|| working.clone().find_map(|&it| self.part_causing_line_shortage(it))),
        )
    }

    /// Returns the server that an unanswered call is charged to: the first that was in service but busy, or else
    /// the one that was dialled. `peers` are those to which the call could fail over.
    fn unanswering_server(&self, route: &BalancerRoute, peers: &[ServerId]) -> ServerId {
        let peers = if self.context.scenario.failover { peers } else { &[] };
        let mut tried = route.last_resorts().iter().chain(peers).copied();
        match route.lost_at {
            None if let Some(busy) = tried.find(|&server| self.servers.can_be_called(server)) => {
                busy
            }
            _ => route.reported_server(),
        }
    }

    /// Returns the failed part, if any, that prevents `server` from answering any call on `route`.
    fn failure_to_answer(&self, server: ServerId, route: &BalancerRoute) -> Option<Part> {
        self.outages
            .part_if_down(Part::Server(server))
            .or_else(|| self.failure_to_call(server))
            .or_else(|| self.detection.access().cuts_number(server, route.number))
    }

    /// Returns the outcome of an incoming call that no server answered. Among the servers that the
    /// call tried, this is the outcome that came closest to an answer, which is the greatest in the
    /// order of `DialOutcome`.
    fn unanswered_dial_outcome(&self, route: &BalancerRoute, peers: &[ServerId]) -> DialOutcome {
        if route.lost_at.is_some() {
            return DialOutcome::Nobody;
        }
        let best_outcome = |servers: &[ServerId]| {
            servers
                .iter()
                .filter(|&&server| route.leads_to(server, self.detection.access()))
                .map(|&server| self.servers.dial_outcome_at(self.context.now, server))
                .max()
                .unwrap_or(DialOutcome::Nobody)
        };
        let outcome = best_outcome(route.last_resorts());
        if outcome != DialOutcome::Nobody {
            outcome
        } else if let Some(dispatcher) = self.servers.dispatcher() {
            best_outcome(&dispatcher.servers().collect::<Vec<_>>())
        } else if self.context.scenario.failover {
            best_outcome(peers)
        } else {
            DialOutcome::Nobody
        }
    }
}
