//! The path of one fault, in order: failure, detection, failover and repair. A fault is an entry of the
//! scenario, and makes a part fail, such as a server, a disk, a LAN or a trunk.
//!
//! When a server crashes:
//!
//! 1. **Failure.** `on_fault` opens the account and calls `fail_part`, and `stop_server`
//!    drops the server's calls, sessions and timers. Its disk and its node's journal survive. Clients
//!    keep the faxes that it had not accepted, and those that it had are now blamed on the outage.
//! 2. **Detection.** Clients, bridges and trunk checks notice the failure after their delays, which
//!    `detect_failures` schedules. Peers notice when their `Timer::Silence` expires, which
//!    `record_missed_heartbeats` measures.
//! 3. **Failover.** `review_redundancy` reroutes the LANs, switches to a standby, takes the server out of
//!    its load balancers and moves its clients. Whether a peer adopts its faxes is up to the
//!    [protocol](crate::protocol), whose messages and calls follow [`send_path`](super::send_path).
//! 4. **Repair.** `on_repair_done` calls `repair_part`. `start_server` gives the node `Event::Restarted`,
//!    on which it resumes the faxes on its disk. `end_outage` starts another review, in which clients,
//!    callers and the standby's work return.
//!
//! Other parts take the same path, and differ in `on_part_down` and `on_part_up`. [`faults`](super::faults)
//! has the schedule, and the faults that differ more: lines, slowdowns, pauses and drains.

use crate::base::ids::{Part, ServerId};
use crate::base::units::Span;
use crate::node::station;
use crate::protocol::Input;
use crate::record::events::TraceEvent;
use crate::record::findings::PartState;
use crate::simulation::accounts::open_account::Incident;
use crate::simulation::faxes::client_outages;
use crate::simulation::servers;
use crate::simulation::telephony::path_changes;
use crate::simulation::{Core, FollowUp, SimEvent};

/// Failure: the part goes down, and the work that depends on it stops.
impl Core<'_, '_> {
    /// Fails the part of fault `index`, and schedules its repair unless the failure is permanent.
    pub(super) fn on_fault(&mut self, index: u32) {
        let fault = &self.context.scenario.faults[index as usize];
        if let Part::Hook(server) = fault.part {
            // A line gets stuck only when its call ends.
            return self.servers[server].pending_stuck_lines.push_back(index);
        }
        let repair_time = self.faults.sample_repair_time(&self.context, index);
        // The dispatcher of an ideal pool cannot be paused, so there such a fault stops the server. A cluster with a
        // shared spool fences a machine that hangs.
        if let (Some(server), Some(duration)) = (fault.paused_server(), repair_time)
            && self.servers.can_nodes_fail()
            && !self.context.scenario.shares_spool(server)
        {
            let until = self.context.now + duration;
            self.context.queue.push(until, SimEvent::PauseEnd { fault: index });
            self.open_account(index, PartState::Paused, repair_time);
            return self.pause_server(server, until);
        }
        if let Part::Line(server) = fault.part
            && self.servers[server].lines.lowest_in_service().is_none()
        {
            // No line is left to fail, so there is nothing to repair.
            return self.faults.schedule_next_failure(&mut self.context, index);
        }
        match (fault.part, fault.slows_to) {
            (Part::Line(server), _) => {
                self.open_account(index, PartState::Down, repair_time);
                self.fail_lines(server, index);
            }
            (Part::Imaging(server), Some(speed)) => {
                self.open_account(index, PartState::Slow, repair_time);
                self.start_slowdown(server, index, speed);
            }
            _ => self.fail_parts_of(index, repair_time),
        }
        match repair_time {
            Some(duration) => self.faults.request_repair(&mut self.context, index, duration),
            None => self.mark_permanent(index),
        }
    }

    /// Opens the account of an occurrence of fault `index`, for all its parts together.
    pub(super) fn open_account(&mut self, index: u32, state: PartState, repair_time: Option<Span>) {
        self.accounts().record_outage_start(Incident::Fault(index), state, repair_time);
        if self.faults.began_before_run(index) {
            self.outage_book.mark_latest_as_begun_before_run();
        }
    }

    /// Fails the part of fault `index`, or all parts of its failure domain.
    fn fail_parts_of(&mut self, index: u32, repair_time: Option<Span>) {
        let faults = self.servers.joint_faults(&self.context.scenario.faults, index);
        for (position, fault) in faults.into_iter().enumerate() {
            // The effects of one failure must be complete before the next, as if the faults were separate.
            if position > 0 {
                self.finish_part_of_joint_fault();
            }
            self.outages.hung_trunks.extend(fault.hung_part());
            let is_of_machine = self.context.scenario.is_part_of_machine(fault.part);
            if !is_of_machine {
                self.foresee_failure(fault.part);
            }
            if position == 0 {
                self.open_account(index, PartState::Down, repair_time);
            }
            if is_of_machine {
                self.fail_machine_part(fault.part);
            } else {
                self.fail_part(fault.part);
            }
        }
    }

    /// Completes the effects of one part's failure or repair, before the next part of the same
    /// fault. Standbys react only to the whole fault, so that they follow their own preference.
    fn finish_part_of_joint_fault(&mut self) {
        self.context.follow_ups.retain(|it| !matches!(it, FollowUp::ReviewRedundancy));
        self.run_follow_ups();
    }

    /// Notes that the servers which fault `index` has stopped will never restart.
    fn mark_permanent(&mut self, index: u32) {
        for fault in self.servers.joint_faults(&self.context.scenario.faults, index) {
            if let Part::Server(server) = fault.part
                && !self.context.scenario.shares_spool(server)
            {
                self.servers[server].lifecycle.mark_permanently_down();
                self.unpin_journal_jobs(server);
            }
        }
    }

    /// Only an ideal pool foresees a failure, and moves its faxes away.
    pub(super) fn foresee_failure(&mut self, part: Part) {
        if !self.faults.is_switched_off(part) {
            self.anticipate_fault(part);
        }
    }

    /// Fails `part` and records the outage. Failures nest: a part that failed twice needs two repairs.
    pub(super) fn fail_part(&mut self, part: Part) {
        self.start_outage(part, PartState::Down, &mut |run| run.switch_off(part));
    }

    /// Records that `part` has failed, is paused or is being drained. `apply_failure` carries out the
    /// effects, after detection and the service metrics have seen the outage.
    pub(super) fn start_outage(
        &mut self,
        part: Part,
        state: PartState,
        apply_failure: &mut dyn FnMut(&mut Self),
    ) {
        self.outages.begin(self.context.now, part, state);
        self.detect_failures();
        self.update_service_state();
        let previous = self.outages.failing.replace(part);
        apply_failure(self);
        // This drops the calls that have lost their trunk or load balancer.
        path_changes::follow(self, part);
        self.outages.failing = previous;
        self.request_review();
        self.accounts().blame_waits_on_failure(part);
    }

    /// Takes `part` out of service, because of a fault or a drain, without recording an outage. A part that
    /// was switched off twice must be switched on twice.
    pub(super) fn switch_off(&mut self, part: Part) {
        if let Part::Server(server) = part {
            self.convert_pause_to_crash(server);
        }
        if self.faults.switch_off(part) {
            self.emit(&TraceEvent::FaultBegins { part, line: None });
            self.on_part_down(part);
        }
    }

    fn on_part_down(&mut self, part: Part) {
        match part {
            Part::Line(_) | Part::Hook(_) => {
                unreachable!("lines fail one by one")
            }
            Part::Modem(server) => self.dispatch_event(server, station::Event::ModemFailed),
            Part::Disk(server) => {
                self.abort_document_transfers(server);
                self.dispatch_event(server, station::Event::DiskFailed);
                // A shared queue assigns faxes unasked, so a worker must notice even if nothing is lost.
                if self.context.assumptions.has_queue && server != self.context.scenario.queue_id()
                {
                    self.context.enqueue_input(server, Input::DiskFailed);
                }
                self.context.follow_ups.push_back(FollowUp::RedirectSubmissions);
            }
            Part::Imaging(server) => {
                self.cancel_rendering(server);
                let jobs = self.servers[server].renderer.fail(self.context.now);
                self.dispatch_event(server, station::Event::ImagingFailed(&jobs));
            }
            Part::Server(server) => self.stop_server(server),
            Part::Lan(lan) => {
                self.lans.with_lan_model(&mut self.context, |lans, now, sink| {
                    lans.set_lan_up(now, lan, false, sink);
                });
            }
            Part::Bridge(bridge) => {
                self.lans.with_lan_model(&mut self.context, |lans, now, sink| {
                    lans.set_bridge_up(now, bridge, false, sink);
                });
            }
            // These follow the list of outages; see `telephony::path_changes`.
            Part::Trunk(_) | Part::Balancer(_) => {}
            Part::Client(client) => client_outages::interrupt(self, client),
            Part::Facsimile(facsimile) => self.set_facsimile_on(facsimile, false),
        }
    }

    fn stop_server(&mut self, server: ServerId) {
        let now = self.context.now;
        self.pin_journal_jobs(server);
        self.faults.record_server_down(now, server);
        let host = &mut self.servers[server];
        host.lifecycle.stop(now);
        host.unreachable_peers.clear();
        host.calls_awaiting_space.clear();
        host.renderer.clear(now);
        self.cancel_rendering(server);
        // The station drops its calls and forgets its timers, reservations and partial documents.
        self.dispatch_event(server, station::Event::Stopped);
        self.break_sessions(server);
        self.faxes.fail_unaccepted_submissions(&mut self.context, server);
        self.redirect_queued_submissions();
    }

    /// Keeps alive all jobs that the journal of `server` may mention, until the server has replayed it. Does
    /// nothing under protocols whose nodes are not told how their transfers and calls ended.
    pub(super) fn pin_journal_jobs(&mut self, server: ServerId) {
        if self.context.reports_how_transfers_end() {
            self.servers[server].lifecycle.pin_journal_with(|| self.faxes.pin_for_journal());
        }
    }

    /// Notifies the node that its disk has failed. The references to the jobs lost with the disk
    /// are dropped only after the node has handled this, because it may still report on those jobs.
    pub(super) fn notify_disk_failure(&mut self, server: ServerId) {
        let lost_jobs = std::mem::take(&mut self.servers[server].lost_documents);
        self.step_node(server, Input::DiskFailed);
        for job in lost_jobs {
            self.faxes.fail_submission(&mut self.context, server, job.id());
            self.on_copy_removed(server, job.id());
            self.accounts().update_backlog(job.id());
        }
    }
}

/// Detection: the rest of the site notices the failure, each part after its own delay.
impl Core<'_, '_> {
    /// Shows [`Detection`](super::Detection) the parts that are down, and schedules a review for the next
    /// time at which a failure is noticed.
    fn detect_failures(&mut self) {
        let scheduled = self.detection.next_change();
        self.detection.advance(self.context.now, self.outages.down(), &self.outages.hung_trunks);
        if let Some(at) = self.detection.next_change()
            && Some(at) != scheduled
        {
            self.context.queue.push(at, SimEvent::ReactionDue);
        }
    }

    /// Lets the site react to a failure or repair, once all its effects have been applied.
    pub(super) fn request_review(&mut self) {
        if self.detection.needs_client_review()
            || self.context.scenario.has_load_balancers()
            || self.context.scenario.has_standby()
        {
            self.context.follow_ups.push_back(FollowUp::ReviewRedundancy);
        }
    }

    /// Reports the detection time if `peer` is down, and `server` misses its heartbeats for the first time.
    pub(super) fn record_missed_heartbeats(&mut self, server: ServerId, peer: ServerId) {
        if let Some(after) = self.servers[peer].lifecycle.record_detection(self.context.now, server)
        {
            self.emit(&TraceEvent::Missed { peer, after });
        }
    }
}

/// Failover: traffic moves to the parts that work, and back after a repair.
impl Core<'_, '_> {
    /// Brings routes, standbys, health checks and clients up to date with the state of the parts.
    #[cold]
    pub(super) fn review_redundancy(&mut self) {
        self.detect_failures();
        self.accounts().record_noticed_trunks();
        self.lans.update_routes(&mut self.context, &self.detection);
        servers::update_dispatcher_reachability(self);
        path_changes::apply(self);
        self.review_standbys();
        self.run_health_checks();
        if self.detection.take_client_review() {
            // A client picks its server anew for each fax; these are the faxes that already wait.
            self.redirect_queued_submissions();
        }
        self.update_service_state();
    }
}

/// Repair: the part comes back, and takes up its work.
impl Core<'_, '_> {
    /// Completes the repair of fault `index`, and gives the crew the next queued repair.
    pub(super) fn on_repair_done(&mut self, index: u32) {
        self.faults.finish_repair(&mut self.context);
        self.accounts().record_outage_end(Incident::Fault(index));
        let fault = &self.context.scenario.faults[index as usize];
        match (fault.part, fault.slows_to) {
            (Part::Line(server) | Part::Hook(server), _) => self.repair_lines(server, index),
            (Part::Imaging(server), Some(_)) => self.end_slowdown(server, index),
            _ => self.repair_parts_of(index),
        }
        self.faults.schedule_next_failure(&mut self.context, index);
    }

    fn repair_parts_of(&mut self, index: u32) {
        let faults = self.servers.joint_faults(&self.context.scenario.faults, index);
        for (position, fault) in faults.into_iter().enumerate() {
            // Otherwise a repaired trunk could offer a server a channel before that server has handled its
            // restart.
            if position > 0 {
                self.finish_part_of_joint_fault();
            }
            let hung = &mut self.outages.hung_trunks;
            if let Some(entry) = hung.iter().position(|&part| Some(part) == fault.hung_part()) {
                hung.remove(entry);
            }
            if self.context.scenario.is_part_of_machine(fault.part) {
                self.repair_machine_part(fault.part);
            } else {
                self.repair_part(fault.part);
            }
        }
    }

    /// Undoes one call of [`Self::fail_part`].
    pub(super) fn repair_part(&mut self, part: Part) {
        self.switch_on(part);
        self.end_outage(part, PartState::Down);
    }

    /// Undoes one call of [`Self::switch_off`].
    pub(super) fn switch_on(&mut self, part: Part) {
        if self.faults.switch_on(part) {
            self.emit(&TraceEvent::Repaired { part, line: None });
            self.on_part_up(part);
        }
    }

    fn on_part_up(&mut self, part: Part) {
        match part {
            Part::Line(_) | Part::Hook(_) => {
                unreachable!("lines are repaired one by one")
            }
            Part::Modem(server) => {
                self.dispatch_event(server, station::Event::ModemRepaired);
            }
            Part::Disk(server) => {
                self.dispatch_event(server, station::Event::DiskRepaired);
            }
            Part::Imaging(server) => {
                self.servers[server].renderer.repair(self.context.now);
                self.announce_renderer(server);
            }
            Part::Server(server) => self.start_server(server),
            Part::Lan(lan) => {
                self.lans.with_lan_model(&mut self.context, |lans, now, sink| {
                    lans.set_lan_up(now, lan, true, sink);
                });
            }
            Part::Bridge(bridge) => {
                self.lans.with_lan_model(&mut self.context, |lans, now, sink| {
                    lans.set_bridge_up(now, bridge, true, sink);
                });
            }
            Part::Trunk(_) | Part::Balancer(_) => {}
            // The rest of its domain is repaired first.
            Part::Client(_) => self.context.queue.push(self.context.now, SimEvent::ClientsResume),
            Part::Facsimile(facsimile) => self.set_facsimile_on(facsimile, true),
        }
    }

    fn start_server(&mut self, server: ServerId) {
        // The restarted server opens new sessions, so anything that peers sent while it was down is lost.
        self.break_sessions(server);
        self.faults.record_server_up(self.context.now, server);
        if let Some(after) = self.servers[server].lifecycle.start(self.context.now) {
            self.emit(&TraceEvent::RunsAgain { server, after });
        }
        self.start_turnarounds_after_restart(server);
        let host = &self.servers[server];
        let draining = host.lifecycle.is_draining();
        let congested = self.lans.model().is_congested(host.config.lan());
        self.dispatch_event(server, station::Event::Restarted { congested, draining });
        self.offer_capacity(server);
    }

    /// Lets the work that waits for `server` try again, now that it takes jobs.
    pub(super) fn offer_capacity(&mut self, server: ServerId) {
        self.offer_lines_to_dispatcher(server);
        self.servers.notify_space_freed(&mut self.context, server);
        self.redirect_queued_submissions();
    }

    /// Undoes [`Self::pin_journal_jobs`], and removes the jobs that nothing else refers to.
    pub(super) fn unpin_journal_jobs(&mut self, server: ServerId) {
        let Some(pin) = self.servers[server].lifecycle.take_journal_pin() else { return };
        for job in self.faxes.release_journal_pin(pin) {
            self.accounts().remove_job(job);
        }
    }

    /// Records that `part` works again.
    pub(super) fn end_outage(&mut self, part: Part, state: PartState) {
        self.outages.end(self.context.now, part, state);
        self.detect_failures();
        path_changes::follow(self, part);
        self.request_review();
        self.update_service_state();
        self.accounts().clear_blame_on_repair(part);
    }
}
