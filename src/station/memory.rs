//! Promises and timers, which a stop ends.

use std::collections::BTreeMap;

use super::{Incoming, Promise, Promises, Storage};
use crate::ids::{JobId, ServerId};
use crate::protocol::{About, Mutant, Timer};
use crate::units::Octets;

/// What a server has in its memory and not on its disk: a stop ends all of it. `K` is what its driver knows a timer by.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub struct Memory<K = ()> {
    /// What is set aside for peers.
    pub promises: Promises,
    /// Timers that are armed.
    pub timers: BTreeMap<Timer, K>,
    /// Only for tests of the checks: a fault that is built in.
    mutant: Option<Mutant>,
    /// With [`Mutant::TimerLostAtRestart`]: the next timer for a fax is lost.
    loses_timer: bool,
}

impl<K> Default for Memory<K> {
    fn default() -> Self {
        Self::with(None)
    }
}

impl<K> Memory<K> {
    /// Of a server that has just been set up, with this fault built in.
    pub(crate) fn with(mutant: Option<Mutant>) -> Self {
        let (promises, timers) = Default::default();
        Self { promises, timers, mutant, loses_timer: false }
    }

    /// The server stops. Returns what was in its memory.
    #[must_use]
    pub fn stops(&mut self) -> Self {
        let mut before = std::mem::replace(self, Self::with(self.mutant));
        match self.mutant {
            Some(Mutant::PromiseOutlivesStop) => {
                self.promises = std::mem::take(&mut before.promises);
            }
            Some(Mutant::TimerLostAtRestart) => self.loses_timer = true,
            _ => {}
        }
        before
    }

    /// A new diagnosis for this job of `asker` may use what the former one had set aside. Returns that.
    pub fn renew(
        &mut self,
        storage: &mut Storage,
        (asker, job): (ServerId, JobId),
        about: About,
    ) -> Promise {
        let former = self.promises.change(asker, job, |promise| promise.renew(about));
        if former.room > Octets::ZERO {
            storage.give_back(job, asker);
        }
        former
    }

    /// What this job of `asker` needs can be used, and is set aside for it: so much room, and perhaps a line.
    pub fn promise(
        &mut self,
        storage: &mut Storage,
        (asker, job): (ServerId, JobId),
        about: About,
        (room, line): (Octets, bool),
    ) {
        if room > Octets::ZERO {
            storage.set_aside(job, asker, room);
        }
        self.promises.change(asker, job, |promise| promise.add(about, room, line));
    }

    /// Nothing is set aside any more for this job of `asker`. Returns what was.
    pub fn free(&mut self, storage: &mut Storage, (asker, job): (ServerId, JobId)) -> Promise {
        storage.give_back(job, asker);
        self.promises.change(asker, job, std::mem::take)
    }

    /// So much more of a document has come in. It uses up the room that is set aside for it first.
    pub fn comes(&mut self, storage: &mut Storage, document: Incoming, octets: Octets) {
        storage.comes(document, octets);
        self.room_is_used(storage, document);
    }

    /// A document has come in whole, and needs no more room.
    pub fn is_whole(&mut self, storage: &mut Storage, document: Incoming) {
        storage.is_whole(document);
        self.room_is_used(storage, document);
    }

    fn room_is_used(&mut self, storage: &Storage, (job, from): Incoming) {
        if let Some(from) = from {
            let left = storage.held_ready(job, from);
            self.promises.change(from, job, |promise| promise.room = promise.room.min(left));
        }
    }

    /// Whether a timer is lost that is to be armed. Only a mutant loses any.
    pub(crate) const fn loses(&mut self, timer: Timer) -> bool {
        self.loses_timer && timer.job().is_some() && std::mem::replace(&mut self.loses_timer, false)
    }

    /// How many lines can be promised when so many are idle and promised to nobody.
    pub(crate) fn lines_to_promise(&self, idle: u32) -> u32 {
        match self.mutant {
            Some(Mutant::LinePromisedTwice) => idle + self.promises.lines(),
            _ => idle,
        }
    }
}
