//! What a stop ends, what a node is told after a start, and what a part takes along when it fails.

use super::{Coding, Deed, Surroundings, Turn};
use crate::protocol::{CallEnd, Input, Timer};

/// What a server is told when it is up again, in this order. If its storage has failed meanwhile, it is told so before: it
/// must not go on with documents that are gone.
pub const fn told_after_start(congested: bool, draining: bool) -> [Input; 3] {
    [Input::Restarted, Input::Congestion(congested), Input::Drain(draining)]
}

/// The first two of [`told_after_start`].
#[deprecated = "a server is also told whether it is being drained: use `told_after_start`"]
pub const fn after_start(congested: bool) -> [Input; 2] {
    [Input::Restarted, Input::Congestion(congested)]
}

impl<W: Surroundings> Turn<'_, W> {
    /// The node and the documents are on disk. All else ends.
    pub(super) fn stops(&mut self) {
        self.books.is_up = false;
        self.books.coding = Coding::default();
        self.books.pages.clear();
        let memory = self.books.memory.stops();
        for (key, _) in memory.timers.into_values() {
            self.does(Deed::Cancel(key));
        }
        memory.promises.give_back(&mut self.books.storage);
        for (_, job, _) in memory.promises.all() {
            self.does(Deed::Booked(job));
        }
        self.does(Deed::BreakCalls(CallEnd::Broken));
    }

    pub(super) fn starts(&mut self, congested: bool, draining: bool) {
        self.books.is_up = true;
        for job in std::mem::take(&mut self.books.unheard) {
            self.does(Deed::TellFirst(Input::Unheard(job)));
        }
        for job in std::mem::take(&mut self.books.undialled) {
            self.does(Deed::TellFirst(Input::Elapsed(Timer::Redial(job))));
        }
        self.tell_of_loss();
        for input in told_after_start(congested, draining) {
            self.tell(input);
        }
    }

    /// A server notices a failed disk by errors on its files (POSIX, `EIO`): its documents, and a page that it is about to write.
    /// Otherwise the next diagnosis finds it.
    pub(super) fn storage_fails(&mut self) {
        self.books.has_lost |= self.books.holds_a_caller();
        for job in self.books.storage.fail() {
            self.books.has_lost = true;
            self.does(Deed::Lost(job));
            self.does(Deed::Booked(job));
        }
        for job in self.books.memory.promises.lose_room() {
            self.does(Deed::Booked(job));
        }
        self.tell_of_loss();
    }

    /// The node learns that documents are lost: at once, or when it starts again.
    fn tell_of_loss(&mut self) {
        if self.books.is_up && std::mem::take(&mut self.books.has_lost) {
            self.does(Deed::TellFirst(Input::StorageFailed));
        }
    }

    pub(super) fn storage_works(&mut self) {
        self.books.storage.repair();
        self.does(Deed::FreesRoom);
    }

    pub(super) fn unit_fails(&mut self) {
        self.books.unit_works = false;
        self.does(Deed::BreakCalls(CallEnd::UnitFailed));
    }

    pub(super) fn unit_works(&mut self) {
        self.books.unit_works = true;
        self.lines_are_usable(u32::MAX);
    }
}
