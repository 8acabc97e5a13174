//! A FAX server as one value: the box of the patent's figure 1. A `Station` is a protocol's node with its books. It takes one
//! `Event` at a time, and answers with `Deed`s. Runs put models with rates around it, searches a world without time.
//!
//! The node decides what is next for a fax. Each of its outputs comes back as an event, and is carried out here:
//!
//! | a fax | in |
//! |---|---|
//! | comes from a terminal or a peer into the [storage](Storage), and is deleted in the end | `documents` |
//! | comes in a call: each [page](Page) waits, is stored or relayed, and is confirmed | `page` |
//! | needs parts, which are [looked at](Look) and perhaps [promised](Promises) to a peer | `diagnosis` |
//! | is [coded](Coding), once for all that share its image | `coding` |
//! | waits for its [number](Numbers), and takes a line | `dialling` |
//! | is [on its way](Tie) to a peer | `handover` |
//! | meets a stop, a start or a part that fails | `outages` |
//!
//! A station has no clock, no rates and no measures. It never steps its node by itself: an input is a deed, which waits in the
//! world's one queue. Otherwise the order within an instant would change.

mod coding;
mod diagnosis;
mod dialling;
mod documents;
mod handover;
mod interface;
mod memory;
mod numbers;
mod outages;
mod page;
mod promises;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::ops::Deref;

pub use crate::storage::{Incoming, Room, Storage};
pub use coding::Coding;
pub use diagnosis::Look;
pub use handover::Tie;
pub(crate) use interface::{Deed, Diagnosis, Document, Event, Readings, Surroundings};
pub use memory::Memory;
pub use numbers::Numbers;
#[expect(deprecated, reason = "programs may use it")]
pub use outages::after_start;
pub use outages::told_after_start;
pub use page::Page;
pub use promises::{Promise, Promises};

use crate::ids::{JobId, ServerId};
use crate::ordering::CollectByInsertion as _;
use crate::protocol::{Act, CallEnd, Input, Mutant, Outbox, Output, Timer};
use crate::systems::Logic;

/// A server, or the shared queue. `K` and `H` are [`Surroundings::Key`] and [`Surroundings::Hold`].
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Station<K = (), H = ()> {
    /// Of the servers of an ideal pool only one [has the node](Self::borrows_dispatcher) at a time.
    node: Option<Logic>,
    books: Books<K, H>,
}

/// What a server keeps beside its node. Everybody may read the books; events change them.
#[expect(clippy::struct_excessive_bools, reason = "each is a fact of its own")]
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Books<K, H> {
    pub(crate) storage: Storage,
    pub(crate) memory: Memory<(K, Option<H>)>,
    /// Each document that waits for a number, with the server that is to call.
    pub(crate) numbers: Numbers<(ServerId, H)>,
    coding: Coding<(JobId, H)>,
    /// Pages that facsimiles have sent, and that are not confirmed yet.
    pages: BTreeMap<JobId, page::Held>,
    pub(crate) is_up: bool,
    /// The FAX communication control (63) works.
    pub(crate) unit_works: bool,
    /// The storage has lost documents, and the node does not know yet.
    has_lost: bool,
    /// The storage was short of room when the server last looked for work.
    was_short: bool,
    /// Jobs that the server accepted in a step within which it stopped.
    unheard: Vec<JobId>,
    /// Jobs whose dials were still held back when the server stopped.
    undialled: Vec<JobId>,
}

impl<K, H> Books<K, H> {
    /// Whether the server can take or make calls at all.
    pub(crate) const fn can_call(&self) -> bool {
        self.is_up && self.unit_works
    }

    /// Whether the node will be told anything before [`Input::Restarted`].
    pub(crate) const fn has_news(&self) -> bool {
        self.has_lost || !self.unheard.is_empty() || !self.undialled.is_empty()
    }
}

impl<K, H> Deref for Station<K, H> {
    type Target = Books<K, H>;

    fn deref(&self) -> &Books<K, H> {
        &self.books
    }
}

impl<K, H> Station<K, H> {
    /// A server that runs, with this fault built in.
    pub(crate) fn new(node: Option<Logic>, storage: Storage, mutant: Option<Mutant>) -> Self {
        let books = Books {
            storage,
            memory: Memory::with(mutant),
            numbers: Numbers::default(),
            coding: Coding::default(),
            pages: BTreeMap::new(),
            is_up: true,
            unit_works: true,
            has_lost: false,
            was_short: false,
            unheard: Vec::new(),
            undialled: Vec::new(),
        };
        Self { node, books }
    }

    /// Takes one event. The deeds go to `world`, in order.
    #[expect(clippy::inline_always, reason = "callers know their event, so that one arm is left")]
    #[inline(always)]
    pub(crate) fn take<W>(&mut self, event: Event<'_, K>, world: &mut W)
    where
        W: Surroundings<Key = K, Hold = H>,
    {
        let server = world.server();
        let mut turn = Turn { books: &mut self.books, world };
        match event {
            Event::Input(input) => self.node_mut().step_for(server, *input, &mut Decisions(world)),
            Event::Foresees(part) => self.node_mut().foresee(server, part, &mut Decisions(world)),
            Event::Output(output) => turn.carry_out(output),
            Event::Armed(timer, key) => turn.armed(timer, key),
            Event::Elapsed(timer) => turn.elapsed(timer),
            Event::Diagnosed(diagnosis, readings) => turn.diagnosed(diagnosis, readings),

            Event::Comes(document, octets) => turn.comes(document, octets),
            Event::Grows(job, octets) => turn.grows(job, octets),
            Event::Whole { document, is_coded } => turn.is_whole(document, is_coded),
            Event::BrokeOff(document) => turn.broke_off(document),
            Event::Truncated(job, octets) => turn.truncated(job, octets),
            Event::Expects(job, from, octets) => turn.books.storage.set_aside(job, from, octets),
            Event::ExpectsNoMore(job, from) => turn.expects_no_more(job, from),
            Event::RoomIsFree => turn.room_is_free(),

            Event::Page { job, octets, last } => turn.page_comes(job, octets, last),
            Event::PageLeaves(job) => turn.page_leaves(job),
            Event::PageIsBehind(job) => turn.page_is_behind(job),
            Event::PageIsAcross(job) => turn.page_is_across(job),
            Event::HandOverBroke(job) => turn.hand_over_broke(job),
            Event::CallerLeaves(job) => _ = turn.books.pages.remove(&job),

            Event::CodesForPool { job, is_coded } => turn.code(job, Some(is_coded)),
            Event::Recoded(job, octets) => turn.recoded(job, octets),
            Event::Coded(job) => turn.coding_ends(&[job], Input::Coded),

            Event::Postponed(job) => turn.needs_no_line(job),
            Event::DialReturned(job) => turn.returns_dial(job),
            Event::DialEnded(to) => turn.dial_ended(to),
            Event::NumberIsFree(to) => turn.number_is_free(to),
            Event::CallsAreOver(end) => turn.calls_are_over(end),
            Event::PeerCalls(asker, job) => turn.peer_calls(asker, job),

            Event::Unheard(job) => turn.books.unheard.push(job),
            Event::Stops => turn.stops(),
            Event::Starts { congested, draining } => turn.starts(congested, draining),
            Event::StorageFails => turn.storage_fails(),
            Event::StorageWorks => turn.storage_works(),
            Event::UnitFails => turn.unit_fails(),
            Event::UnitWorks => turn.unit_works(),
            Event::ImagingFails(jobs) => turn.coding_ends(jobs, Input::CodingFailed),
        }
    }

    pub(crate) const fn books(&self) -> &Books<K, H> {
        &self.books
    }

    pub(crate) const fn node(&self) -> &Logic {
        self.node.as_ref().expect("a station with a node")
    }

    /// For searches, which give equivalent nodes one form.
    pub(crate) const fn node_mut(&mut self) -> &mut Logic {
        self.node.as_mut().expect("a station with a node")
    }

    /// An ideal pool has one node, and calls numbers like one server. A station borrows both before it takes an event.
    pub(crate) const fn borrows_dispatcher(&mut self, from: &mut Self) {
        std::mem::swap(&mut self.node, &mut from.node);
        std::mem::swap(&mut self.books.numbers, &mut from.books.numbers);
    }

    /// Gives the servers in the books other names.
    pub(crate) fn rename(&mut self, name: &impl Fn(ServerId) -> ServerId) {
        let Books { storage, memory, numbers, .. } = &mut self.books;
        *storage = storage.renamed(name);
        memory.promises = memory.promises.renamed(name);
        let renamed = |timer| match timer {
            Timer::Lease { asker, job } => Timer::Lease { asker: name(asker), job },
            Timer::Silence(peer) => Timer::Silence(name(peer)),
            timer => timer,
        };
        let timers = std::mem::take(&mut memory.timers).into_iter();
        memory.timers = timers.map(|(timer, armed)| (renamed(timer), armed)).collect_by_insertion();
        numbers.all_mut().for_each(|(server, _)| *server = name(*server));
    }
}

/// One event under way: the books, and where the deeds go.
struct Turn<'a, W: Surroundings> {
    books: &'a mut Books<W::Key, W::Hold>,
    world: &'a mut W,
}

impl<W: Surroundings> Turn<'_, W> {
    #[expect(clippy::inline_always, reason = "as for `Station::take`")]
    #[inline(always)]
    fn carry_out(&mut self, output: &Output) {
        match *output {
            Output::Send { to, message, way } => self.does(Deed::Send { to, message, way }),
            Output::Diagnose { parts, subject } => {
                self.does(Deed::Diagnose(Diagnosis { parts, subject, reserve: None }));
            }
            Output::Reserve { parts, subject, room } => {
                self.does(Deed::Diagnose(Diagnosis { parts, subject, reserve: Some(room) }));
            }
            Output::Free { asker, job } => self.free(asker, job),
            Output::Arm { timer, span } => self.does(Deed::Arm(timer, Some(span))),
            Output::Await(timer) => self.does(Deed::Arm(timer, None)),
            Output::Disarm(timer) => {
                if let Some((key, _)) = self.books.memory.timers.remove(&timer) {
                    self.does(Deed::Cancel(key));
                }
            }
            Output::Code(job) => self.code(job, None),
            Output::Dial { job, to } => self.dial(job, to),
            Output::Answer(job) => self.does(Deed::Answer(job)),
            Output::HangUp(job) => {
                self.does(Deed::HangUp(job));
                self.leaves_number(job, CallEnd::Broken);
            }
            Output::Store { job, confirm } => self.store(job, confirm),
            Output::Relay { job, confirm } => self.relay(job, confirm),
            Output::Confirm(job) => self.confirm(job),
            Output::Accept(job) => self.does(Deed::Accept(job)),
            Output::Refuse(job) => self.does(Deed::Refuse(job)),
            Output::Abort { job, to } => self.does(Deed::Abort { job, to }),
            Output::Discard(job) => self.discard(job),
            Output::Expired(_)
            | Output::Gives { .. }
            | Output::Unhelped(_)
            | Output::InDoubt(_)
            | Output::TakenOver(_)
            | Output::Reach { .. } => self.does(Deed::Note(*output)),
        }
    }

    #[inline]
    fn does(&mut self, deed: Deed<W::Key>) {
        self.world.put(deed);
    }

    #[inline]
    fn tell(&mut self, input: Input) {
        self.does(Deed::Tell(self.world.server(), input));
    }

    fn armed(&mut self, timer: Timer, key: W::Key) {
        if self.books.memory.loses(timer) {
            return self.does(Deed::Cancel(key));
        }
        let hold = timer.job().map(|job| self.world.hold(job));
        if let Some((former, _)) = self.books.memory.timers.insert(timer, (key, hold)) {
            self.does(Deed::Cancel(former));
        }
    }

    fn elapsed(&mut self, timer: Timer) {
        self.books.memory.timers.remove(&timer);
        self.tell(Input::Elapsed(timer));
        if let Timer::Expiry(job) = timer {
            self.leaves_number(job, CallEnd::Broken);
        }
    }
}

/// Passes a node's outputs on to the world.
struct Decisions<'a, W>(&'a mut W);

impl<W: Surroundings> Outbox for Decisions<'_, W> {
    fn put(&mut self, output: Output) {
        self.0.decides(Act::At(self.0.server(), output));
    }

    fn choose(&mut self, n: u32) -> u32 {
        self.0.choose(n)
    }

    fn act(&mut self, act: Act) {
        self.0.decides(act);
    }
}
