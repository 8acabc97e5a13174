//! The jobs of a run: what is true of each document and its journey, whatever the servers believe.
//!
//! Jobs are numbered in order of arrival and found by number without hashing. A job leaves memory
//! when nothing refers to it any more, so memory follows what is alive (and four octets for each
//! job younger than the oldest one alive).

use std::collections::{BTreeSet, VecDeque};

use slab::Slab;
use smallvec::SmallVec;

use super::attribution::Attribution;
use super::causes::first_cause;
use super::references::{Reference, References};
use crate::engine::Key;
use crate::ids::{self, FacsimileId, JobId, ServerId, TerminalId};
use crate::network::facsimile::Coding;
use crate::network::page::PageSizes;
use crate::protocol::{CallResult, HandoverPurpose, Header, JobOptions, Message, Part};
use crate::record::causes::{Account, Cause, End, Spent};
pub use crate::record::events::{Direction, Outcome};
use crate::scenario::{DocumentSpec, Named, Scenario};
use crate::station::TransferKey;
use crate::units::{Octets, Span, Time};

/// One document on its journey.
#[expect(clippy::struct_excessive_bools, reason = "each is a fact of its own")]
#[derive(Debug)]
pub(crate) struct Job {
    pub(crate) id: JobId,
    pub(crate) direction: Direction,
    /// The client: of a document to a facsimile its sender, else its receiver.
    pub(crate) terminal: TerminalId,
    pub(crate) facsimile: FacsimileId,
    /// The terminal that submits it, if one does.
    pub(crate) sender: TerminalId,
    /// The terminal whose servers it is submitted to.
    pub(crate) submitted_for: TerminalId,
    pub(crate) handling: JobOptions,
    /// It must not be sent earlier.
    pub(crate) due: Time,
    /// It expires then.
    pub(crate) expires: Option<Time>,
    /// The documents of one image, of which it is one, perhaps the only.
    pub(crate) legs: Legs,
    pub(crate) passing_on: PassingOn,
    /// The event at which it expires for its client.
    pub(crate) overdue: Option<(Key, Reference)>,
    /// Who brings it has still to do with it: its terminal, until the servers have taken it; its caller, until that is through or
    /// gives up.
    pub(crate) brought: Option<Reference>,
    /// The source of traffic that brought it.
    pub(crate) flow: u32,
    /// The server that deals with its client: to which the terminal submits it, or which answers
    /// the facsimile's call.
    pub(crate) home: ServerId,
    /// Index of its kind of document in the scenario.
    pub(crate) document: u32,
    /// Its pages, as indices into the pages of its kind of document.
    pub(crate) pages: SmallVec<[u16; 12]>,
    /// How long a call with all of its pages holds its line, where that is given.
    pub(crate) call_time: Option<Span>,
    /// The server whose calls have got some of its pages to the facsimile, and how many.
    pub(crate) sent: Option<(ServerId, u32)>,
    /// The coding of its coded form.
    pub(crate) coding: Coding,
    pub(crate) redials_left: u32,
    /// Dials of the document's call so far, by whomever.
    pub(crate) dials: u32,
    /// How long after its last call it is dialled again, where the scenario gives a list of pauses.
    pub(crate) pause: Option<Span>,
    /// When its wait for a first call began: when it was coded, or put into the queue of all servers. The time in which a
    /// server then fetches and codes it is added, since that is no wait.
    pub(crate) coded_at: Option<Time>,
    /// When a server has fetched it from that queue, until it is coded.
    pub(crate) fetched_at: Option<Time>,

    pub(crate) arrived: Time,
    /// Whether its arrival lies after the warm-up.
    pub(crate) counted: bool,
    /// The servers have taken the responsibility for it.
    pub(crate) accepted: bool,
    /// Whether the terminal that sends it keeps it still.
    submission: Submission,
    pub(crate) outcome: Option<Outcome>,
    /// Account of its time: which cause each moment had.
    pub(crate) account: Account,
    /// What its time had gone to when it was [`Job::stored`].
    pub(crate) until_stored: Spent,
    pub(crate) attribution: Attribution,
    /// Why it was given up, if it was.
    pub(crate) end: Option<End>,
    pub(crate) deliveries: u32,
    /// Reports of its result (**m**) that count.
    pub(crate) reports: SmallVec<[CallResult; 1]>,
    /// The client knows how it ended (**m**), or that the document has come.
    pub(crate) has_result: bool,
    /// Pages that a facsimile has sent and had confirmed.
    pub(crate) pages_received: u32,
    /// The server that answered the facsimile's last call, or that stores its pages instead.
    pub(crate) receiver: Option<ServerId>,
    /// Pages that it has stored, from the first on.
    pub(crate) pages_stored: u32,
    /// Servers that hold every page.
    pub(crate) whole_at: SmallVec<[ServerId; 2]>,
    /// Since when a server has held every page. After the servers have accepted the document this is the first such time.
    pub(crate) stored: Option<Time>,
    /// Its transfers between servers that are under way: to a helper, to a mirror.
    hand_overs: SmallVec<[HandOver; 1]>,
    /// The call between a facsimile and a server that carries it now.
    pub(crate) call: Option<u32>,
    /// Since when its server has looked for a helper, and which part was missing, if any.
    pub(crate) asked: Option<(Time, Option<Part>)>,
    pub(crate) reading: Reading,
    /// Its client or caller has found its server down while another ran.
    pub(crate) stranded: bool,
    /// Its client is being referred to a server that has space for it, where it waits behind nobody.
    pub(crate) is_referred: bool,
    /// The server that last told the terminal that it has come (**e**).
    pub(crate) told_by: Option<ServerId>,
}

/// Whether the terminal that sends a document keeps it still.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Submission {
    /// It does, until a server accepts it.
    Kept,
    /// It does, and a server has received it whole before and has stopped or lost it.
    KeptAgain,
    /// It does, and a server has received it whole before and has refused it.
    Refused,
    /// It does, and this server has received it whole and not accepted it yet.
    ReceivedBy(ServerId),
    /// It does not, or never did.
    Over,
}

/// The documents of one image for several receivers: they are numbered one after the other.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Legs {
    pub(crate) first: JobId,
    pub(crate) count: u32,
}

impl Legs {
    /// All of them.
    pub(crate) fn ids(self) -> impl Iterator<Item = JobId> {
        (self.first.0..self.first.0 + self.count).map(JobId)
    }
}

/// What its receiver does with a document that circulates.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum PassingOn {
    /// It does not circulate, or has been passed on.
    Nothing,
    /// The next one gets it when this one has had it, and this terminal is told.
    To { next: Option<JobId>, originator: TerminalId },
}

/// A document on its way from one server to another.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct HandOver {
    pub(crate) from: ServerId,
    pub(crate) to: ServerId,
    /// The document's message (**a** or **k**).
    pub(crate) message: Message,
    /// The call that carries it; else it goes over the LANs.
    pub(crate) call: Option<u32>,
    /// It has begun to come to the receiver.
    pub(crate) arriving: bool,
}

impl HandOver {
    /// What the document's header says.
    pub(crate) fn header(&self) -> Header {
        self.message.header().expect("only documents are handed over")
    }

    /// Its name, for the document of this job.
    pub(crate) fn tie(&self, job: JobId) -> TransferKey {
        let Header { round, purpose, .. } = self.header();
        TransferKey { from: self.from, to: self.to, job, round, purpose }
    }
}

/// What the terminal does about a document that has come for it.
#[derive(Debug)]
pub(crate) enum Reading {
    /// It does not know of it.
    Unaware,
    /// It asks for it when this event comes; when it first asked.
    Asks { event: (Key, Reference), first_asked: Option<Time> },
    /// It does not look for it any more: its time is over.
    Over,
    /// It has it.
    Done,
}

/// What a new job is made of.
pub(crate) struct NewJob {
    pub(crate) flow: u32,
    pub(crate) direction: Direction,
    pub(crate) terminal: TerminalId,
    pub(crate) facsimile: FacsimileId,
    pub(crate) sender: TerminalId,
    pub(crate) handling: JobOptions,
    pub(crate) due: Time,
    pub(crate) expires: Option<Time>,
    pub(crate) home: ServerId,
    pub(crate) document: u32,
    pub(crate) redials: u32,
    pub(crate) arrived: Time,
    pub(crate) counted: bool,
}

impl Job {
    /// The servers have taken it, and no storage holds all of it, nor is it being handed over.
    pub(crate) fn is_gone(&self) -> bool {
        self.accepted && self.whole_at.is_empty() && self.hand_overs.is_empty()
    }

    /// The impaired part behind the longest delay in `spent`, where `delayed_by` caused its time on [`Cause::Down`].
    pub(crate) fn cause_of_delay(
        &self,
        spent: &Spent,
        delayed_by: Option<ids::Part>,
    ) -> Option<ids::Part> {
        let is_slow_imaging = |part: &ids::Part| matches!(part, ids::Part::Imaging(_));
        match spent.main_delay()? {
            Cause::Down => delayed_by,
            Cause::Coding | Cause::Storage => self.attribution.met.filter(is_slow_imaging),
            _ => None,
        }
    }

    /// Whether the terminal that sends it keeps it still.
    pub(crate) const fn submission(&self) -> Submission {
        self.submission
    }

    /// Its ways between servers at the moment: to a helper, to a mirror.
    pub(crate) fn hand_overs(&self) -> &[HandOver] {
        &self.hand_overs
    }

    /// The way on which the pages go that this server passes on.
    pub(crate) fn passed_on_by(&self, server: ServerId) -> Option<HandOver> {
        let for_help =
            |it: &&HandOver| it.from == server && it.header().purpose != HandoverPurpose::Mirror;
        self.hand_overs.iter().find(for_help).copied()
    }

    /// As [`Job::hand_overs`], to be changed, but for the servers.
    pub(crate) fn hand_overs_mut(&mut self) -> &mut [HandOver] {
        &mut self.hand_overs
    }

    /// How many pages this server's calls have got to the facsimile. The next call begins after these, as with
    /// HylaFAX, which keeps the next page to send with the job (`dirnum`).
    pub(crate) fn pages_sent_by(&self, server: ServerId) -> u32 {
        self.sent.filter(|&(by, _)| by == server).map_or(0, |(_, pages)| pages)
    }

    /// Number of pages.
    pub(crate) fn page_count(&self) -> u32 {
        self.pages.len() as u32
    }

    /// Sizes of one of its pages.
    pub(crate) fn page(&self, documents: &[Named<DocumentSpec>], page: u32) -> PageSizes {
        let kind = self.pages[page as usize];
        documents[self.document as usize].pages[kind as usize]
    }

    /// The bitmap's size.
    pub(crate) fn raw_size(&self, documents: &[Named<DocumentSpec>]) -> Octets {
        (0..self.page_count()).map(|page| self.page(documents, page).raw).sum()
    }

    /// Size of the bitmap that its terminal gets: scaled, page by page, to the resolution at which
    /// that shows or prints (the patent \[0007\]); as received when it has none.
    pub(crate) fn image_size(&self, scenario: &Scenario) -> Octets {
        let documents = &scenario.documents;
        let Some(dots) = scenario.terminals[self.terminal.index()].resolution else {
            return self.raw_size(documents);
        };
        let scanned = documents[self.document as usize].resolution;
        let scaled = |page| scanned.scale(self.page(documents, page).raw, dots);
        (0..self.page_count()).map(scaled).sum()
    }

    /// Octets of bitmap that image processing (62) works through: all of a document to be coded. One
    /// for a terminal is decoded and scaled in one go, which takes as long as the larger of the two
    /// bitmaps does; the patent says only that 62 scales.
    pub(crate) fn imaging_work(&self, scenario: &Scenario) -> Octets {
        let received = self.raw_size(&scenario.documents);
        match self.direction {
            Direction::Outgoing => received,
            Direction::Incoming | Direction::Internal => received.max(self.image_size(scenario)),
        }
    }

    /// The coded form's size.
    pub(crate) fn coded_size(&self, documents: &[Named<DocumentSpec>]) -> Octets {
        (0..self.page_count()).map(|page| self.coded_page(documents, page)).sum()
    }

    /// One coded page's size.
    pub(crate) fn coded_page(&self, documents: &[Named<DocumentSpec>], page: u32) -> Octets {
        self.page(documents, page).coded(self.coding)
    }
}

/// All jobs that are alive.
#[derive(Debug, Default)]
pub(crate) struct Jobs {
    slots: Slab<Job>,
    /// Slots of the jobs from `first` on; `GONE` for those that have left.
    window: VecDeque<u32>,
    first: u32,
    /// Jobs on their way between servers, by each of these.
    moving: BTreeSet<(ServerId, JobId)>,
    /// Jobs that a server has received whole from a terminal and not accepted yet.
    received: BTreeSet<(ServerId, JobId)>,
    /// Of servers that are stopped.
    journals: Vec<Journal>,
    /// Jobs that only such journals name.
    only_in_journals: BTreeSet<JobId>,
    /// By slots.
    references: References,
}

/// The journal of a stopped server, which may name any job that there was then: the last of them. These are kept until
/// the server has read it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Journal(u32);

const GONE: u32 = u32::MAX;

impl Jobs {
    /// Takes in a new job, which is [brought](Job::brought), numbered after the last.
    pub(crate) fn add(&mut self, new: &NewJob) -> JobId {
        // Numbers start with 1.
        let id = JobId(self.first + self.window.len() as u32 + 1);
        let job = Job {
            id,
            direction: new.direction,
            terminal: new.terminal,
            facsimile: new.facsimile,
            sender: new.sender,
            submitted_for: new.terminal,
            handling: new.handling,
            due: new.due,
            expires: new.expires,
            legs: Legs { first: id, count: 1 },
            passing_on: PassingOn::Nothing,
            overdue: None,
            brought: None,
            flow: new.flow,
            home: new.home,
            document: new.document,
            pages: SmallVec::new(),
            call_time: None,
            sent: None,
            coding: Coding::Mh,
            redials_left: new.redials,
            dials: 0,
            pause: None,
            coded_at: None,
            fetched_at: None,
            arrived: new.arrived,
            counted: new.counted,
            accepted: false,
            submission: Submission::Over,
            outcome: None,
            account: Account::new(new.arrived, new.due, first_cause(new.direction)),
            until_stored: Spent::default(),
            attribution: Attribution::new(new.home),
            end: None,
            deliveries: 0,
            reports: SmallVec::new(),
            has_result: false,
            pages_received: 0,
            receiver: None,
            pages_stored: 0,
            whole_at: SmallVec::new(),
            stored: None,
            hand_overs: SmallVec::new(),
            call: None,
            asked: None,
            reading: Reading::Unaware,
            stranded: false,
            is_referred: false,
            told_by: None,
        };
        let slot = self.slots.insert(job);
        self.window.push_back(slot as u32);
        self.references.begin(slot, id);
        self.slots[slot].brought = Some(self.references.to(slot));
        id
    }

    fn slot(&self, id: JobId) -> Option<usize> {
        let at = id.0.checked_sub(self.first + 1)? as usize;
        self.window.get(at).filter(|&&slot| slot != GONE).map(|&slot| slot as usize)
    }

    /// Whether the job has not left.
    pub(crate) fn is_alive(&self, id: JobId) -> bool {
        self.slot(id).is_some()
    }

    /// A job that somebody [refers](Self::refer) to. Panics when it has left.
    pub(crate) fn get(&self, id: JobId) -> &Job {
        &self.slots[self.slot(id).expect("a job that somebody refers to is here")]
    }

    /// As [`Jobs::get`], to be changed.
    pub(crate) fn get_mut(&mut self, id: JobId) -> &mut Job {
        let slot = self.slot(id).expect("a job that somebody refers to is here");
        &mut self.slots[slot]
    }

    /// The job stays as long as anybody has this.
    pub(crate) fn refer(&self, id: JobId) -> Reference {
        self.references.to(self.slot(id).expect("a job that somebody refers to is here"))
    }

    /// Whether there may be a job to which nobody refers any more.
    pub(crate) fn have_forgotten(&self) -> bool {
        self.references.have_forgotten()
    }

    /// The next job to which nobody refers any more, and no journal may.
    pub(crate) fn next_forgotten(&mut self) -> Option<JobId> {
        while let Some(id) = self.references.next_forgotten() {
            match self.slot(id) {
                Some(slot) if !self.references.are_there(slot) => {}
                _ => continue,
            }
            if !self.is_in_journal(id) {
                return Some(id);
            }
            self.only_in_journals.insert(id);
        }
        None
    }

    /// Whether a journal may name the job: no job comes back that had left before.
    fn is_in_journal(&self, id: JobId) -> bool {
        self.journals.iter().any(|&Journal(last)| id.0 <= last)
    }

    /// A server stops, and its journal may name any job that is alive.
    pub(crate) fn keep_journal(&mut self) -> Journal {
        let journal = Journal(self.first + self.window.len() as u32);
        self.journals.push(journal);
        journal
    }

    /// The server has read it, or never will. Says which jobs nothing names any more, in order of arrival.
    pub(crate) fn let_go_of_journal(&mut self, journal: Journal) -> Vec<JobId> {
        let place = self.journals.iter().position(|&other| other == journal);
        self.journals.swap_remove(place.expect("a journal is let go of once"));
        let kept = std::mem::take(&mut self.only_in_journals);
        let (kept, over) = kept.into_iter().partition(|&id| self.is_in_journal(id));
        self.only_in_journals = kept;
        // Meanwhile there may be new references.
        let over: BTreeSet<JobId> = over;
        let is_there =
            |&id: &JobId| self.slot(id).is_some_and(|slot| self.references.are_there(slot));
        over.into_iter().filter(|id| !is_there(id)).collect()
    }

    /// The terminal that sends the job keeps it, or not; says how that was before.
    pub(crate) fn set_submission(&mut self, id: JobId, submission: Submission) -> Submission {
        let former = std::mem::replace(&mut self.get_mut(id).submission, submission);
        if let Submission::ReceivedBy(server) = former {
            self.received.remove(&(server, id));
        }
        if let Submission::ReceivedBy(server) = submission {
            self.received.insert((server, id));
        }
        former
    }

    /// The jobs that this server has received whole from terminals and not accepted yet.
    pub(crate) fn received_by(&self, server: ServerId) -> Vec<JobId> {
        of_server(&self.received, server)
    }

    /// A job's document goes from one server to another.
    pub(crate) fn begins_to_move(&mut self, id: JobId, hand_over: HandOver) {
        self.get_mut(id).hand_overs.push(hand_over);
        self.moving.extend([(hand_over.from, id), (hand_over.to, id)]);
    }

    /// The hand-over at this place of the job's list is over.
    pub(crate) fn moves_no_longer(&mut self, id: JobId, at: usize) -> HandOver {
        let hand_overs = &mut self.get_mut(id).hand_overs;
        let over = hand_overs.remove(at);
        let is_at = |server| hand_overs.iter().any(|way| way.from == server || way.to == server);
        for (server, stays) in [over.from, over.to].map(|server| (server, is_at(server))) {
            if !stays {
                self.moving.remove(&(server, id));
            }
        }
        over
    }

    /// The jobs whose documents are on their way from or to this server.
    pub(crate) fn moving(&self, server: ServerId) -> Vec<JobId> {
        of_server(&self.moving, server)
    }

    /// Removes a job to which nobody refers.
    pub(crate) fn leave(&mut self, id: JobId) {
        let slot = self.slot(id).expect("a job leaves once");
        self.set_submission(id, Submission::Over);
        while !self.get(id).hand_overs.is_empty() {
            self.moves_no_longer(id, 0);
        }
        let job = self.slots.remove(slot);
        assert!(
            !self.references.are_there(slot) && job.outcome.is_some(),
            "settled, and nobody refers to it"
        );
        self.window[(id.0 - self.first - 1) as usize] = GONE;
        while self.window.front() == Some(&GONE) {
            self.window.pop_front();
            self.first += 1;
        }
    }

    /// The jobs that are alive, in order of arrival.
    pub(crate) fn iter(&self) -> impl Iterator<Item = &Job> {
        let slots = &self.slots;
        self.window.iter().filter(|&&slot| slot != GONE).map(move |&slot| &slots[slot as usize])
    }
}

fn of_server(jobs: &BTreeSet<(ServerId, JobId)>, server: ServerId) -> Vec<JobId> {
    let all = (server, JobId(0))..=(server, JobId(u32::MAX));
    jobs.range(all).map(|&(_, job)| job).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    const ONE: ServerId = ServerId(0);
    const TWO: ServerId = ServerId(1);

    fn add(jobs: &mut Jobs) -> JobId {
        let (terminal, facsimile) = (TerminalId(0), FacsimileId(0));
        jobs.add(&NewJob {
            flow: 0,
            direction: Direction::Outgoing,
            terminal,
            facsimile,
            sender: terminal,
            handling: JobOptions::PLAIN,
            due: Time::ZERO,
            expires: None,
            home: ONE,
            document: 0,
            redials: 0,
            arrived: Time::ZERO,
            counted: true,
        })
    }

    fn ends(jobs: &mut Jobs, id: JobId) {
        jobs.get_mut(id).outcome = Some(Outcome::Delivered);
        jobs.leave(id);
    }

    #[test]
    fn a_job_leaves_when_nothing_names_it_and_no_journal_may() {
        let mut jobs = Jobs::default();
        let [first, second] = [0; 2].map(|_| add(&mut jobs));
        let early = jobs.keep_journal();
        let third = add(&mut jobs);
        let late = jobs.keep_journal();
        let fourth = add(&mut jobs);
        let is_forgotten = |jobs: &mut Jobs, id| {
            jobs.get_mut(id).brought = None;
            jobs.next_forgotten() == Some(id)
        };
        assert!(is_forgotten(&mut jobs, fourth), "it came after the servers had stopped");
        ends(&mut jobs, fourth);
        assert!(![third, second, first].map(|id| is_forgotten(&mut jobs, id)).contains(&true));
        assert_eq!(jobs.let_go_of_journal(late), [third]);
        ends(&mut jobs, third);
        let again = jobs.refer(first);
        assert_eq!(jobs.let_go_of_journal(early), [second]);
        ends(&mut jobs, second);
        drop(again);
        assert_eq!(jobs.next_forgotten(), Some(first));
        ends(&mut jobs, first);
        assert_eq!(jobs.iter().count(), 0);
    }

    #[test]
    fn servers_find_the_jobs_that_move_and_those_that_they_have_received() {
        let mut jobs = Jobs::default();
        let [first, second] = [0; 2].map(|_| add(&mut jobs));
        let message = Message::CodedData {
            job: first,
            to: FacsimileId(0),
            header: Header::of_client(TerminalId(0)),
        };
        let to = |to| HandOver { from: ONE, to, message, call: None, arriving: false };
        for id in [second, first] {
            jobs.begins_to_move(id, to(TWO));
            jobs.set_submission(id, Submission::ReceivedBy(TWO));
        }
        jobs.begins_to_move(first, to(ServerId(2)));
        assert_eq!(
            (jobs.moving(ONE), jobs.moving(TWO)),
            (vec![first, second], vec![first, second])
        );
        assert_eq!(jobs.moves_no_longer(first, 0).to, TWO);
        assert_eq!((jobs.moving(ONE), jobs.moving(TWO)), (vec![first, second], vec![second]));
        assert_eq!(jobs.set_submission(first, Submission::Over), Submission::ReceivedBy(TWO));
        assert_eq!((jobs.received_by(ONE), jobs.received_by(TWO)), (vec![], vec![second]));
        jobs.get_mut(second).brought = None;
        ends(&mut jobs, second);
        assert!(jobs.moving(TWO).is_empty() && jobs.received_by(TWO).is_empty());
    }
}
