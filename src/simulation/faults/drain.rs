//! Drains: planned maintenance of a server. A draining server accepts no new jobs from clients or
//! callers, and is stopped once it is empty. Moving its jobs elsewhere is up to its node (the
//! server's protocol logic).

use crate::base::ids::{Part, ServerId};
use crate::base::units::{Span, Time};
use crate::protocol::Input;
use crate::record::findings::PartState;
use crate::simulation::accounts::open_account::Incident;
use crate::simulation::observer::TraceEvent;
use crate::simulation::{Context, Core, SimEvent};

/// A scheduled step of a drain.
#[derive(Clone, Copy, Debug)]
pub(crate) enum DrainStage {
    /// The server stops accepting new jobs.
    Start,
    /// A periodic check of whether the server is empty. If so, the server is stopped.
    Check,
    /// The server returns to service.
    End,
}

/// The time between checks of whether a draining server is empty.
const CHECK_INTERVAL: Span = Span::from_secs(1);

/// The number of checks between attempts to move postponed faxes, which wait for their send window.
/// Each attempt returns them to the node, which can then hand them over to a peer.
const CHECKS_PER_RETRY: u64 = 60;

impl Core<'_, '_> {
    /// Carries out `stage` of the scenario's drain number `index`.
    pub(crate) fn on_drain_stage(&mut self, index: u32, stage: DrainStage) {
        let drain = &self.context.scenario.drains[index as usize];
        let server = drain.server.id();
        let ends_at = drain.at + drain.r#for;
        let part = Part::Server(server);
        // A cluster with a shared spool stops the service, and starts it on the other machine.
        let moves_service = self.context.scenario.shares_spool(server);
        match stage {
            DrainStage::End if moves_service => {
                self.accounts().record_outage_end(Incident::Drain(index));
                self.repair_machine_part(part);
            }
            DrainStage::Start => {
                self.emit(&TraceEvent::DrainBegins(server));
                let incident = Incident::Drain(index);
                self.accounts().record_outage_start(
                    incident,
                    PartState::Drained,
                    Some(drain.r#for),
                );
                if moves_service {
                    return self.fail_machine_part(part);
                }
                self.start_outage(part, PartState::Drained, &mut |run| {
                    run.stop_taking_jobs(server);
                });
                schedule_drain_check(&mut self.context, index, ends_at);
            }
            DrainStage::Check if self.is_server_empty(server) => {
                self.faults.stopped_by_drain[index as usize] = true;
                self.emit(&TraceEvent::Drained(server));
                self.anticipate_fault(part);
                self.switch_off(part);
            }
            DrainStage::Check => {
                let check_count =
                    self.context.now.since(drain.at).as_nanos() / CHECK_INTERVAL.as_nanos();
                if check_count.is_multiple_of(CHECKS_PER_RETRY) {
                    self.return_postponed_dials(server);
                }
                schedule_drain_check(&mut self.context, index, ends_at);
            }
            DrainStage::End => {
                self.accounts().record_outage_end(Incident::Drain(index));
                // Drains of one server can overlap. It accepts jobs again only when the last one
                // ends.
                self.servers[server].lifecycle.end_drain();
                let is_last_drain = !self.servers[server].lifecycle.is_draining();
                let was_stopped = self.faults.stopped_by_drain[index as usize];
                if is_last_drain && !was_stopped {
                    self.emit(&TraceEvent::DrainEnds(server));
                }
                if is_last_drain && self.servers[server].is_up() {
                    self.resume_taking_jobs(server);
                } else if was_stopped {
                    self.switch_on(part);
                }
                self.end_outage(part, PartState::Drained);
            }
        }
    }

    /// Starts to drain `server`, for maintenance or because it is a standby that is no longer needed.
    pub(crate) fn stop_taking_jobs(&mut self, server: ServerId) {
        self.servers[server].lifecycle.begin_drain();
        self.context.enqueue_input(server, Input::Drain(true));
        self.return_postponed_dials(server);
        self.redirect_queued_submissions();
    }

    /// Tells the node of `server`, and the work that waits for it, that its drain has ended.
    pub(crate) fn resume_taking_jobs(&mut self, server: ServerId) {
        self.context.enqueue_input(server, Input::Drain(false));
        self.offer_capacity(server);
    }

    /// Whether `server` is responsive and has no work left. Second copies of its peers' jobs
    /// (`mirrored`) do not count as work, nor do received faxes that stay available when the server
    /// stops (`safe`).
    fn is_server_empty(&self, server: ServerId) -> bool {
        let host = &self.servers[server];
        let view = self.servers.node(server).view_of(server);
        host.is_responsive()
            && view.jobs == view.mirrored + view.safe
            // `promised` counts the reservations that the server holds for its peers.
            && view.promised == 0
            // Probe calls may never cease, and carry nothing.
            && host.lines.busy() as usize <= self.telephony.probe_calls_at(server)
            && !self.lans.sessions().has_job_transfers(server)
    }
}

pub(crate) fn schedule_drains(context: &mut Context<'_>) {
    for (index, drain) in context.scenario.drains.iter().enumerate() {
        if drain.active {
            let drain_event = |stage| SimEvent::Drain { drain: index as u32, stage };
            context.queue.push(drain.at, drain_event(DrainStage::Start));
            context.queue.push(drain.at + drain.r#for, drain_event(DrainStage::End));
        }
    }
}

/// Schedules the next check of drain `index`, unless the drain will have ended by then.
fn schedule_drain_check(context: &mut Context<'_>, index: u32, ends_at: Time) {
    let at = context.now + CHECK_INTERVAL;
    if at < ends_at {
        context.queue.push(at, SimEvent::Drain { drain: index, stage: DrainStage::Check });
    }
}
