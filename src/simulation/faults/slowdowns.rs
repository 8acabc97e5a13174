//! Slowdowns of a server's renderer, and the notices that its node gets about them.

use crate::base::ids::{Part, ServerId};
use crate::node::station::ImagingState;
use crate::protocol;
use crate::protocol::Input;
use crate::record::events::TraceEvent;
use crate::record::findings::PartState;
use crate::simulation::Core;

impl Core<'_, '_> {
    pub(crate) fn start_slowdown(&mut self, server: ServerId, fault: u32, speed: f64) {
        if !self.servers[server].renderer.is_slowed() {
            self.emit(&TraceEvent::GoesSlow(server));
        }
        let end = self.servers[server].renderer.slow_down(self.context.now, fault, speed);
        self.outages.begin(self.context.now, Part::Imaging(server), PartState::Slow);
        self.update_service_state();
        self.schedule_rendering(server, end);
        // A shared queue or a dispatcher assigns faxes without a further diagnosis.
        if self.servers.have_common_queue(&self.context) {
            self.announce_renderer(server);
        }
    }

    pub(crate) fn end_slowdown(&mut self, server: ServerId, fault: u32) {
        let end = self.servers[server].renderer.end_slowdown(self.context.now, fault);
        if !self.servers[server].renderer.is_slowed() {
            self.emit(&TraceEvent::SlowNoMore(server));
        }
        self.outages.end(self.context.now, Part::Imaging(server), PartState::Slow);
        self.update_service_state();
        self.schedule_rendering(server, end);
        self.announce_renderer(server);
    }

    /// Tells the node of `server` that its renderer has been repaired or has changed its speed, unless a
    /// diagnosis would find it failed.
    pub(crate) fn announce_renderer(&mut self, server: ServerId) {
        if self.servers[server].renderer.state(self.context.now) != ImagingState::Failed
            && !self.warn_dispatcher_if_slow(server)
        {
            self.context.enqueue_input(server, Input::Usable(protocol::Part::Imaging));
        }
    }

    /// Warns the dispatcher of an ideal pool, which makes no diagnoses and never queues at a server, if
    /// `server` takes long for one page. Returns whether it did.
    pub(crate) fn warn_dispatcher_if_slow(&mut self, server: ServerId) -> bool {
        let is_due = self.servers.dispatcher().is_some()
            && self.servers[server].renderer.is_slow_when_idle();
        if is_due {
            self.anticipate_fault(Part::Imaging(server));
        }
        is_due
    }
}
