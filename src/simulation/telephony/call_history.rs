//! Decides from a fax's earlier calls whether and when it is retried, in which mode, and from which
//! page.

use super::call_drops::DropCause;
use crate::base::ids::{ServerId, TrunkId};
use crate::base::units::Time;
use crate::protocol::CallEnd;
use crate::protocol::FaxAttempts;
use crate::record::causes::FailureReason;
use crate::scenario::{CrashRecovery, ServerBehaviour};

/// The state that the calls of one fax leave behind.
#[derive(Clone, Copy, Debug, Default, Hash)]
pub(crate) struct CallHistory {
    progress: Option<SendProgress>,
    /// The pages that were delivered when a server last reported a failed call.
    reported_pages: u32,
    pub(super) attempts: FaxAttempts,
    /// Whether a peer has taken the fax over permanently.
    pub(crate) is_adopted: bool,
    /// The trunk of the last outgoing call that has failed on one.
    pub(super) failed_trunk: Option<TrunkId>,
    busy_calls: u32,
    unanswered_calls: u32,
    /// Whether a server has seen one of the fax's outgoing calls drop.
    has_dropped: bool,
    /// The cause of the latest call that dropped by itself, rather than through a failed part.
    last_drop: Option<DropCause>,
    /// The server that has scheduled the next attempt, and the time of that attempt.
    pub(crate) retry_at: Option<(ServerId, Time)>,
    /// Why a server has given up on the fax although the protocol would retry.
    pub(crate) given_up: Option<FailureReason>,
    /// The first page that has arrived with errors, or will in the current call.
    first_damaged_page: Option<u32>,
}

/// One server's position in an outgoing fax.
#[derive(Clone, Copy, Debug, Hash)]
struct SendProgress {
    server: ServerId,
    /// The pages that the next call skips.
    pages_sent: u32,
    /// The number of the page after which the server will stop and fail the fax, if a crash has
    /// left it with a wrong page count. At 0, it sends no page.
    stops_after: Option<u32>,
}

/// The end of an outgoing call.
#[derive(Clone, Copy, Debug)]
pub(super) struct EndedCall {
    pub(super) server: ServerId,
    pub(super) end: CallEnd,
    /// The pages of the document that the server knows to be delivered, and their total number.
    pub(super) pages_confirmed: u32,
    pub(super) page_count: u32,
}

impl CallHistory {
    fn progress_of(&self, server: ServerId) -> Option<SendProgress> {
        self.progress.filter(|it| it.server == server)
    }

    /// Returns how many pages the next call of `server` skips. HylaFAX, for one, stores the next
    /// page to send with the job (`dirnum`).
    pub(crate) fn pages_sent_by(&self, server: ServerId) -> u32 {
        self.progress_of(server).map_or(0, |it| it.pages_sent)
    }

    /// Returns the number of the page after which `server` will wrongly stop, if it will.
    pub(super) fn stops_after(&self, server: ServerId) -> Option<u32> {
        self.progress_of(server)?.stops_after
    }

    /// Lets the helper `to` continue with the pages that `from` has not sent.
    pub(crate) fn hand_over(&mut self, from: ServerId, to: ServerId) {
        self.attempts.hand_over();
        if let Some(progress) = self.progress_of(from) {
            self.progress = Some(SendProgress { server: to, stops_after: None, ..progress });
        }
    }

    /// Lets `server` continue with the pages that other servers have reported as unsent to their
    /// common queue.
    pub(crate) fn continue_from_queue(&mut self, server: ServerId, behaviour: &ServerBehaviour) {
        if self.progress.is_some_and(|it| it.server != server) {
            let pages_sent = if behaviour.resumes { self.reported_pages } else { 0 };
            self.progress = Some(SendProgress { server, pages_sent, stops_after: None });
        }
    }

    /// Returns the server whose call for the fax was the last to fail.
    pub(crate) fn last_sender(&self) -> Option<ServerId> {
        Some(self.progress?.server)
    }

    pub(super) const fn has_dropped(&self) -> bool {
        self.has_dropped
    }

    /// Records an outgoing call that failed while its server was running.
    pub(super) fn record_failure(&mut self, call: EndedCall, behaviour: &ServerBehaviour) {
        let pages_sent = if behaviour.resumes { call.pages_confirmed } else { 0 };
        let stops_after = self.stops_after(call.server);
        self.reported_pages = call.pages_confirmed;
        self.progress = Some(SendProgress { server: call.server, pages_sent, stops_after });
        let (count, limit, reason) = match call.end {
            CallEnd::Busy => (&mut self.busy_calls, behaviour.dials_if_busy, FailureReason::Busy),
            CallEnd::NoAnswer => {
                (&mut self.unanswered_calls, behaviour.dials_if_no_answer, FailureReason::NoAnswer)
            }
            end => {
                self.has_dropped |= matches!(end, CallEnd::Broken | CallEnd::Unconfirmed);
                return;
            }
        };
        *count += 1;
        if limit.is_some_and(|limit| *count >= limit) {
            self.given_up = Some(reason);
        }
    }

    /// Records an outgoing call that ended because its server crashed.
    pub(super) fn record_crash(&mut self, call: EndedCall, behaviour: &ServerBehaviour) {
        let server = call.server;
        let is_complete = call.end == CallEnd::Complete;
        let earlier_pages = self.pages_sent_by(server);
        let (pages_sent, stops_after) = match behaviour.after_crash {
            CrashRecovery::Resume if is_complete => return,
            CrashRecovery::Resume if behaviour.resumes => (call.pages_confirmed, None),
            CrashRecovery::Resume | CrashRecovery::Restart => (0, None),
            // The document has left the job, but the job has not ended.
            CrashRecovery::Hylafax if is_complete => (earlier_pages, Some(0)),
            // The position in the document is saved only when a call ends, but the list of the
            // remaining pages after each page, one page behind. The next call runs out of that list.
            CrashRecovery::Hylafax => {
                let forgotten = call.pages_confirmed.saturating_sub(earlier_pages + 1);
                let last_page = self.stops_after(server).unwrap_or(call.page_count);
                let last_page = last_page.saturating_sub(forgotten);
                (earlier_pages, Some(last_page).filter(|&it| it < call.page_count))
            }
        };
        self.progress = Some(SendProgress { server, pages_sent, stops_after });
    }

    /// Records why a call in either direction has failed, or `None` if it has not dropped by itself.
    pub(crate) fn record_drop(&mut self, cause: Option<DropCause>) {
        self.last_drop = cause;
        if cause == Some(DropCause::LostPosition) {
            self.given_up = Some(FailureReason::Shortened);
        }
    }

    /// Returns the trunk that dropped the last failed call, if one did, and the reason to report.
    pub(crate) const fn dropping_trunk(&self) -> Option<(TrunkId, FailureReason)> {
        match self.last_drop {
            Some(DropCause::Trunk(trunk)) => Some((trunk, FailureReason::TrunkErrors)),
            Some(DropCause::TimeLimit(trunk)) => Some((trunk, FailureReason::CallTooLong)),
            _ => None,
        }
    }

    /// Records that a call starts at `first_page`, and would damage `damaged_page` first. Pages
    /// that are sent again replace their damaged copies.
    pub(super) fn start_call(&mut self, first_page: u32, damaged_page: Option<u32>) {
        let earlier = self.first_damaged_page.filter(|&page| page < first_page);
        self.first_damaged_page = earlier.or(damaged_page);
    }

    /// Returns whether a page of a fax that has just arrived completely has errors.
    pub(crate) const fn is_damaged(&self) -> bool {
        self.first_damaged_page.is_some()
    }
}
