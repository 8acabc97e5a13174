//! Handles crashes and restarts of a server, and failures and repairs of its parts.

use super::{Environment, EventContext, PendingEncodings, StationEffect};
use crate::protocol::{CallEnd, Input, Timer};

/// Returns the inputs that a node receives, in order, when its server restarts. If the storage
/// failed while the server was down, the node must be notified before these inputs, so that it does
/// not continue with lost documents.
pub const fn restart_inputs(congested: bool, draining: bool) -> [Input; 3] {
    [Input::Restarted, Input::Congestion(congested), Input::Drain(draining)]
}

/// Returns the first two inputs of [`restart_inputs`].
#[deprecated = "use `restart_inputs`, which also reports whether the server is draining"]
pub const fn after_start(congested: bool) -> [Input; 2] {
    [Input::Restarted, Input::Congestion(congested)]
}

impl<W: Environment> EventContext<'_, W> {
    /// Handles a crash. The node and the documents survive on disk; all other state is lost.
    pub(super) fn on_stopped(&mut self) {
        self.state.is_up = false;
        self.state.encodings = PendingEncodings::default();
        self.state.pages.clear();
        let lost = self.state.volatile.crash();
        for (key, _) in lost.timers.into_values() {
            self.emit(StationEffect::CancelTimer(key));
        }
        lost.promises.release_space(&mut self.state.storage);
        for (_, job, _) in lost.promises.all() {
            self.emit(StationEffect::UsageChanged(job));
        }
        self.emit(StationEffect::DropAllCalls(CallEnd::Broken));
    }

    pub(super) fn on_restarted(&mut self, congested: bool, draining: bool) {
        self.state.is_up = true;
        for job in std::mem::take(&mut self.state.interrupted_accepts) {
            self.emit(StationEffect::QueueInputFirst(Input::Unheard(job)));
        }
        for job in std::mem::take(&mut self.state.returned_dials) {
            self.emit(StationEffect::QueueInputFirst(Input::Elapsed(Timer::Redial(job))));
        }
        self.report_loss();
        for input in restart_inputs(congested, draining) {
            self.notify_node(input);
        }
    }

    /// Handles a disk failure. A server notices the failure through I/O errors (POSIX `EIO`) on its
    /// documents, or on a page that it is about to write. If it has neither, the next diagnosis
    /// detects the failure.
    pub(super) fn on_storage_failed(&mut self) {
        self.state.has_unreported_loss |= self.state.has_pending_page();
        for job in self.state.storage.fail() {
            self.state.has_unreported_loss = true;
            self.emit(StationEffect::Lost(job));
            self.emit(StationEffect::UsageChanged(job));
        }
        for job in self.state.volatile.promises.drop_space() {
            self.emit(StationEffect::UsageChanged(job));
        }
        self.report_loss();
    }

    /// Notifies the node of lost documents if the server is up. Otherwise the notification waits
    /// for the restart.
    fn report_loss(&mut self) {
        if self.state.is_up && std::mem::take(&mut self.state.has_unreported_loss) {
            self.emit(StationEffect::QueueInputFirst(Input::StorageFailed));
        }
    }

    pub(super) fn on_storage_repaired(&mut self) {
        self.state.storage.repair();
        self.emit(StationEffect::SpaceFreed);
    }

    pub(super) fn on_unit_failed(&mut self) {
        self.state.unit_works = false;
        self.emit(StationEffect::DropAllCalls(CallEnd::UnitFailed));
    }

    pub(super) fn on_unit_repaired(&mut self) {
        self.state.unit_works = true;
        self.announce_spare_lines(u32::MAX);
    }
}
