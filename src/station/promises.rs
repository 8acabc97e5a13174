//! What a server has set aside for jobs of its peers: room in its storage, a line to send by, a line for the call that
//! hands the document over. Each promise is for one job of one asking server, until it is used, given back, or the
//! server stops.

use std::collections::BTreeMap;

use super::Storage;
use crate::ids::{JobId, ServerId};
use crate::ordering::CollectByInsertion as _;
use crate::protocol::About;
use crate::units::Octets;

/// What is set aside for one job of a peer.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub struct Promise {
    /// Room in the storage.
    pub room: Octets,
    /// A line to send its document by.
    pub to_dial: bool,
    /// A line for the call that hands its document over.
    pub to_be_called: bool,
}

impl Promise {
    /// How many lines.
    pub fn lines(self) -> u32 {
        u32::from(self.to_dial) + u32::from(self.to_be_called)
    }

    /// What the peer asks about is looked at anew: what was set aside for that may be used for the new answer. Takes it
    /// out and returns it.
    #[must_use]
    pub fn renew(&mut self, about: About) -> Self {
        let kept = match about {
            About::LineUse => Self { to_be_called: false, ..*self },
            About::Trouble(_) => Self { to_be_called: self.to_be_called, ..Self::default() },
        };
        let former = std::mem::replace(self, kept);
        match about {
            About::LineUse => Self { to_be_called: former.to_be_called, ..Self::default() },
            About::Trouble(_) => Self { to_be_called: false, ..former },
        }
    }

    /// What the peer asks about can be done: this much room is set aside for it, and a line if there is one for it.
    pub fn add(&mut self, about: About, room: Octets, line: bool) {
        self.room += room;
        match about {
            About::LineUse => self.to_be_called |= line,
            About::Trouble(_) => self.to_dial |= line,
        }
    }
}

/// All that a server has promised.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Promises {
    all: BTreeMap<(JobId, ServerId), Promise>,
    /// The sum of their lines.
    lines: u32,
}

impl Promises {
    /// Changes what is set aside for this job of `asker`. A promise of nothing is none.
    pub fn change<R>(
        &mut self,
        asker: ServerId,
        job: JobId,
        change: impl FnOnce(&mut Promise) -> R,
    ) -> R {
        let former = self.of(asker, job);
        let mut promise = former;
        let result = change(&mut promise);
        self.lines = self.lines + promise.lines() - former.lines();
        if promise == Promise::default() && former != promise {
            self.all.remove(&(job, asker));
        } else if former != promise {
            self.all.insert((job, asker), promise);
        }
        result
    }

    /// The storage has failed, and all room in it is gone. Returns the job of each promise of which nothing is left.
    pub fn lose_room(&mut self) -> Vec<JobId> {
        let mut over = Vec::new();
        self.all.retain(|&(job, _), promise| {
            promise.room = Octets::ZERO;
            if promise.lines() == 0 {
                over.push(job);
            }
            promise.lines() > 0
        });
        over
    }

    /// The server keeps none of these any more, and their room is free.
    pub fn give_back(&self, storage: &mut Storage) {
        for &(job, asker) in self.all.keys() {
            storage.give_back(job, asker);
        }
    }

    /// What is set aside for this job of `asker`.
    pub fn of(&self, asker: ServerId, job: JobId) -> Promise {
        self.all.get(&(job, asker)).copied().unwrap_or_default()
    }

    fn for_job(&self, job: JobId) -> impl Iterator<Item = (&(JobId, ServerId), &Promise)> {
        self.all.range((job, ServerId(0))..=(job, ServerId(u32::MAX)))
    }

    /// Whether anything is set aside for this job.
    pub fn is_about(&self, job: JobId) -> bool {
        !self.all.is_empty() && self.for_job(job).next().is_some()
    }

    /// The server that has been promised a line to send this document by.
    pub fn line_to_dial(&self, job: JobId) -> Option<ServerId> {
        self.for_job(job).find(|(_, promise)| promise.to_dial).map(|(&(_, asker), _)| asker)
    }

    /// A call begins that sends this document. Says whether a line was set aside for it.
    pub fn use_line_to_dial(&mut self, job: JobId) -> bool {
        let asker = self.line_to_dial(job);
        asker.is_some_and(|asker| {
            self.change(asker, job, |promise| std::mem::take(&mut promise.to_dial))
        })
    }

    /// A call begins by which `asker` hands this document over. Says whether a line was set aside for it.
    pub fn use_line_to_be_called(&mut self, asker: ServerId, job: JobId) -> bool {
        self.change(asker, job, |promise| std::mem::take(&mut promise.to_be_called))
    }

    /// Lines set aside.
    pub fn lines(&self) -> u32 {
        self.lines
    }

    /// Room set aside.
    pub fn room(&self) -> Octets {
        self.all.values().map(|promise| promise.room).sum()
    }

    /// Each job with its server, and what is set aside for it.
    pub fn all(&self) -> impl Iterator<Item = (ServerId, JobId, Promise)> {
        self.all.iter().map(|(&(job, asker), &promise)| (asker, job, promise))
    }

    /// How many there are.
    pub fn len(&self) -> usize {
        self.all.len()
    }

    /// Whether nothing is set aside.
    pub fn is_empty(&self) -> bool {
        self.all.is_empty()
    }

    /// The same promises to servers with other names.
    #[must_use]
    pub fn renamed(&self, name: &impl Fn(ServerId) -> ServerId) -> Self {
        let all = self.all().map(|(asker, job, promise)| ((job, name(asker)), promise));
        Self { all: all.collect_by_insertion(), lines: self.lines }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::Part;

    const ASKER: ServerId = ServerId(3);
    const JOB: JobId = JobId(7);
    const TROUBLE: About = About::Trouble(Part::Line);

    #[test]
    fn a_new_answer_takes_the_place_of_the_former_one_to_the_same_question() {
        let mut promises = Promises::default();
        let room = Octets::new(40);
        promises.change(ASKER, JOB, |promise| promise.add(TROUBLE, room, true));
        promises.change(ASKER, JOB, |promise| promise.add(About::LineUse, Octets::ZERO, true));
        assert_eq!((promises.lines(), promises.room()), (2, room));
        let call = promises.change(ASKER, JOB, |promise| promise.renew(About::LineUse));
        assert_eq!((call.lines(), call.room), (1, Octets::ZERO));
        let former = promises.change(ASKER, JOB, |promise| promise.renew(TROUBLE));
        assert_eq!((former.lines(), former.room), (1, room));
        assert!(promises.is_empty(), "a promise of nothing is none");
    }

    #[test]
    fn a_storage_that_fails_ends_promises_of_room_alone() {
        let mut promises = Promises::default();
        let room = Octets::new(40);
        promises.change(ASKER, JOB, |promise| promise.add(TROUBLE, room, true));
        promises.change(ASKER, JobId(8), |promise| promise.add(TROUBLE, room, false));
        assert_eq!(promises.lose_room(), [JobId(8)]);
        assert_eq!((promises.lines(), promises.room()), (1, Octets::ZERO));
    }

    #[test]
    fn a_line_is_for_the_document_that_it_was_promised_for() {
        let mut promises = Promises::default();
        promises.change(ASKER, JOB, |promise| promise.add(About::LineUse, Octets::ZERO, true));
        assert_eq!(promises.line_to_dial(JOB), None, "that line is to be called");
        promises.change(ASKER, JOB, |promise| promise.add(TROUBLE, Octets::ZERO, true));
        assert_eq!(
            (promises.line_to_dial(JOB), promises.line_to_dial(JobId(8))),
            (Some(ASKER), None)
        );
        let renamed = promises.renamed(&|_| ServerId(4));
        assert_eq!(renamed.line_to_dial(JOB), Some(ServerId(4)));
    }
}
