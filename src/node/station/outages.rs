//! Handles crashes and restarts of a server, and failures and repairs of its disk and its fax modem
//! (called the unit).

use super::{Environment, EventContext, PendingEncodings, StationEffect};
use crate::protocol::{CallEnd, Input, Timer};

/// Returns the inputs that a protocol node receives, in order, when its server restarts.
/// `congested` says whether the LAN is congested, and `draining` whether the server is being
/// drained.
///
/// If the disk failed while the server was down, the node must be notified of the failure before
/// these inputs. Otherwise it would resume work on documents that are lost.
pub(crate) const fn restart_inputs(congested: bool, draining: bool) -> [Input; 3] {
    [Input::Restarted, Input::Congestion(congested), Input::Drain(draining)]
}

impl<W: Environment> EventContext<'_, W> {
    /// Handles a crash. The protocol node's state and the documents survive on disk. Calls,
    /// unconfirmed pages, encodings in progress, timers and reservations are lost.
    pub(super) fn on_stopped(&mut self) {
        self.state.is_up = false;
        self.state.encodings = PendingEncodings::default();
        self.state.pages.clear();
        let lost_state = self.state.volatile.crash();
        for (key, _) in lost_state.timers.into_values() {
            self.emit(StationEffect::CancelTimer(key));
        }
        lost_state.reservations.release_space(&mut self.state.disk);
        for (_, job, _) in lost_state.reservations.all() {
            self.emit(StationEffect::UsageChanged(job));
        }
        self.emit(StationEffect::DropAllCalls(CallEnd::Broken));
    }

    pub(super) fn on_restarted(&mut self, congested: bool, draining: bool) {
        self.state.is_up = true;
        // The clients of these jobs may have missed the acceptance, because of the crash.
        for job in std::mem::take(&mut self.state.interrupted_accepts) {
            self.emit(StationEffect::QueueInputFirst(Input::Unheard(job)));
        }
        // Here, an elapsed redial timer tells the node that no call was made for the job.
        for job in std::mem::take(&mut self.state.returned_dials) {
            self.emit(StationEffect::QueueInputFirst(Input::Elapsed(Timer::Redial(job))));
        }
        self.report_lost_documents();
        for input in restart_inputs(congested, draining) {
            self.notify_node(input);
        }
    }

    /// Handles a disk failure. A server notices the failure at once through I/O errors (POSIX
    /// `EIO`) on its documents, or on a page that it is about to write. If it has neither, it
    /// notices at its next diagnosis (check of its parts).
    pub(super) fn on_disk_failed(&mut self) {
        self.state.has_unreported_loss |= self.state.has_pending_page();
        for job in self.state.disk.fail() {
            self.state.has_unreported_loss = true;
            self.emit(StationEffect::Lost(job));
            self.emit(StationEffect::UsageChanged(job));
        }
        for job in self.state.volatile.reservations.drop_space() {
            self.emit(StationEffect::UsageChanged(job));
        }
        self.report_lost_documents();
    }

    /// Notifies the node of lost documents if the server is up. Otherwise the notification waits
    /// for the restart.
    fn report_lost_documents(&mut self) {
        if self.state.is_up && std::mem::take(&mut self.state.has_unreported_loss) {
            self.emit(StationEffect::QueueInputFirst(Input::DiskFailed));
        }
    }

    pub(super) fn on_disk_repaired(&mut self) {
        self.state.disk.repair();
        self.emit(StationEffect::SpaceFreed);
    }

    pub(super) fn on_modem_failed(&mut self) {
        self.state.modem_works = false;
        self.emit(StationEffect::DropAllCalls(CallEnd::ModemFailed));
    }

    pub(super) fn on_modem_repaired(&mut self) {
        self.state.modem_works = true;
        self.announce_spare_lines(u32::MAX);
    }
}
