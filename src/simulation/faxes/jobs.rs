//! The true state of each job (one fax), independent of what the servers believe.
//!
//! Jobs are numbered in order of creation and looked up by ID without hashing. A job is removed
//! once nothing refers to it, so memory use is proportional to the number of live jobs, plus at most
//! eight bytes for each job newer than the oldest live one.
//!
//! Bold letters such as **m** are the short names of protocol messages; see [`Message`].

use std::collections::BTreeSet;

use smallvec::SmallVec;

use super::references::{JobRef, JobRefCounts};
use crate::base::engine::{ChangeLog, EventKey};
use crate::base::ids::{ClientId, FacsimileId, JobId, Part as FailingPart, ServerId};
use crate::base::units::{Bytes, Span, Time};
use crate::models::network::facsimile::Coding;
use crate::models::network::page::PageSizes;
use crate::node::station::TransferKey;
use crate::protocol::{CallResult, HandoverPurpose, Header, JobOptions, Medium, Message, Part};
use crate::record::causes::{Cause, CauseTracker, FailureReason, TimeByCause};
pub use crate::record::events::{Direction, Outcome};
use crate::record::outage_account::AccountEntry;
use crate::scenario::{DocumentSpec, Named, Scenario};
use crate::simulation::accounts::attribution::Attribution;
use crate::simulation::accounts::causes::initial_cause;
use crate::simulation::telephony::call_history::CallHistory;

/// The state of one fax, from arrival to outcome.
#[expect(clippy::struct_excessive_bools, reason = "the flags are independent")]
#[derive(Debug)]
pub(crate) struct Job {
    pub(crate) id: JobId,
    pub(crate) direction: Direction,
    /// The client: the sender of an outgoing fax, otherwise the recipient.
    pub(crate) client: ClientId,
    /// The remote fax machine. Unused for internal faxes, which go from one client to another.
    pub(crate) facsimile: FacsimileId,
    /// The client that submits the job. Unused for incoming faxes.
    pub(crate) sender: ClientId,
    /// The client whose servers receive the submission. This is normally `client`, but for a
    /// document posted to a bulletin board it is `sender`.
    pub(crate) submitted_for: ClientId,
    pub(crate) options: JobOptions,
    /// The earliest time at which the fax may be sent.
    pub(crate) due: Time,
    /// The time at which the job expires, if any.
    pub(crate) expires: Option<Time>,
    /// The jobs that share this job's image, including this job.
    pub(crate) image_group: ImageGroup,
    /// Whether and where the document is forwarded once this job's recipient has it.
    pub(crate) circulation: Circulation,
    /// The scheduled event at which the client treats the job as expired.
    pub(crate) expiry_event: Option<(EventKey, JobRef)>,
    /// Keeps the job alive on behalf of its originator: a client until the servers accept the
    /// job, or a caller until it gets through or gives up.
    pub(crate) origin_ref: Option<JobRef>,
    /// The index of the traffic source that generated the job.
    pub(crate) source: u32,
    /// The server that receives the client's submission or answers the facsimile's call.
    pub(crate) home: ServerId,
    /// The index of the job's document type in the scenario.
    pub(crate) document: u32,
    /// The pages, as indices into the pages of the document type.
    pub(crate) pages: SmallVec<u16, 12>,
    /// The line holding time of a call with all pages, if the scenario or a call log specifies it.
    pub(super) call_time: Option<Span>,
    /// The row of a replayed log that has further [calls](crate::scenario::LoggedCalls) of the job.
    pub(super) log_row: Option<u32>,
    pub(crate) calls: CallHistory,
    /// The encoding of the pages.
    pub(crate) coding: Coding,
    /// The number of retries that the calling facsimile has left.
    pub(crate) redials_left: u32,
    /// The number of dial attempts so far, by any server or caller.
    pub(crate) dials: u32,
    /// The delay from the last call to the next attempt, if the scenario lists retry intervals.
    pub(crate) retry_interval: Option<Span>,
    /// The priority for a line or a number, which retries may have changed from that in `options`.
    pub(crate) dial_priority: u8,
    /// Whether the fax has found no line or channel since its last call.
    pub(crate) was_queued: bool,
    /// Whether the fax's next call has been counted as one that a trunk could not carry.
    pub(crate) has_found_no_channel: bool,
    /// Whether the wait for the first call is suspended because a line is in turnaround for it.
    pub(super) is_wait_suspended: bool,
    /// The start of the wait for the first call: when the document was encoded or entered the
    /// shared queue. If a server later fetches the document from that queue and encodes it, this
    /// time is moved later by as long as that takes, which does not count as waiting.
    pub(crate) ready_at: Option<Time>,
    /// When a server fetched the job from the shared queue. Cleared once the document is encoded.
    pub(crate) fetched_at: Option<Time>,

    /// When the fax entered the system.
    pub(crate) arrived: Time,
    /// Whether the job arrived after the warm-up, and so counts in the metrics.
    pub(crate) counted: bool,
    /// Whether it has entered the system. The later jobs of a circulating document exist before they do.
    pub(crate) is_offered: bool,
    /// Its place in the accounts of the outages, if one has met it.
    pub(crate) account: Option<AccountEntry>,
    /// The server that has last taken it over, unless that one has given it back.
    pub(crate) taken_by: Option<ServerId>,
    /// Whether it has not been offered, because its sender is down.
    pub(crate) is_withheld: bool,
    /// Whether the servers have taken responsibility for the job.
    pub(crate) accepted: bool,
    /// The server that first told the client so, and the time.
    pub(crate) acceptance: Option<(ServerId, Time)>,
    /// The server of the last call with a remote fax machine.
    pub(crate) handled_by: Option<ServerId>,
    submission: SubmissionState,
    pub(crate) outcome: Option<Outcome>,
    /// The job's time so far, broken down by cause.
    pub(crate) time_account: CauseTracker,
    /// Whether the job counts towards the backlog.
    pub(crate) is_in_backlog: bool,
    /// The breakdown of the job's time up to [`Job::stored_at`].
    pub(crate) spent_until_stored: TimeByCause,
    pub(crate) attribution: Attribution,
    /// The reason to report if the job ends undelivered.
    pub(crate) failure_reason: Option<FailureReason>,
    /// The number of times that the fax has been delivered. More than one means duplicates.
    pub(crate) deliveries: u32,
    /// The results reported to the client (message **m**), excluding repeated reports that the
    /// client ignores.
    pub(crate) reports: SmallVec<CallResult, 1>,
    /// Whether the client has been notified: of the result (message **m**) for an outgoing fax, or
    /// of the reception for a fax addressed to it.
    pub(crate) has_result: bool,
    /// The number of pages received from the facsimile and confirmed.
    pub(crate) pages_received: u32,
    /// The server that answered the facsimile's last call, or another server that stores the pages
    /// on behalf of the answering one.
    pub(crate) receiver: Option<ServerId>,
    /// The number of leading pages that `receiver` has stored.
    pub(crate) pages_stored: u32,
    /// The servers that hold a complete copy.
    pub(crate) holders: SmallVec<ServerId, 2>,
    /// When a server first held a complete copy. Cleared if all copies are removed before the job
    /// is accepted.
    pub(crate) stored_at: Option<Time>,
    /// The transfers in progress to a helper (a peer that takes over the fax) or to a mirror (a
    /// peer that keeps the second copy).
    handovers: SmallVec<Handover, 1>,
    /// The ID of the current call between a facsimile and a server for this job.
    pub(crate) call: Option<u32>,
    /// When the job's server started looking for a helper, and which of its parts (disk, a line,
    /// the modem or image processing) it lacked, if any.
    pub(crate) help_request: Option<(Time, Option<Part>)>,
    pub(crate) read_state: ReadState,
    /// Whether the client or caller found its server down while another server was up.
    pub(crate) stranded: bool,
    /// Whether the client is being referred from its server to a peer with free space. The job then
    /// skips that peer's admission queue.
    pub(crate) is_referred: bool,
    /// The server that last notified the client of the received document (message **e**).
    pub(crate) notified_by: Option<ServerId>,
}

/// Whether the sending client still holds a document, and how far its submission has progressed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum SubmissionState {
    /// The client holds the document until a server accepts it.
    Pending,
    /// The client must resubmit: a server received the whole document, then stopped or lost it.
    Failed,
    /// The client must resubmit: a server received the whole document and refused it.
    Rejected,
    /// This server has received the whole document but not yet accepted it. The client still
    /// holds it.
    ReceivedBy(ServerId),
    /// The client has released the document, or never held on to it.
    Released,
}

/// The consecutively numbered jobs that send one image to several recipients.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct ImageGroup {
    pub(crate) first: JobId,
    pub(crate) count: u32,
}

impl ImageGroup {
    pub(crate) fn ids(self) -> impl Iterator<Item = JobId> {
        (self.first.0..self.first.0 + self.count).map(JobId)
    }
}

/// The next step for a document that circulates from one recipient to the next.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Circulation {
    /// The document does not circulate, or has already been forwarded.
    Inactive,
    /// Once this job's recipient has the document, `originator`, its first sender, is notified. Job
    /// `next`, for the following recipient if there is one, is then submitted.
    Forward { next: Option<JobId>, originator: ClientId },
}

/// A document transfer in progress between two servers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Handover {
    pub(crate) from: ServerId,
    pub(crate) to: ServerId,
    /// The message that carries the document (**a** or **k** in the patent).
    pub(crate) message: Message,
    /// The ID of the call that carries the document, or `None` if it goes over the LANs.
    pub(crate) call: Option<u32>,
    /// Whether the receiver has started to receive the document.
    pub(crate) arriving: bool,
    pub(crate) medium: Medium,
}

impl Handover {
    /// Returns the job's metadata, which travels with the document.
    pub(crate) fn header(&self) -> Header {
        self.message.header().expect("only documents are handed over")
    }

    pub(crate) fn transfer_key(&self, job: JobId) -> TransferKey {
        let Header { round, purpose, .. } = self.header();
        TransferKey { from: self.from, to: self.to, job, round, purpose }
    }
}

/// The recipient client's progress in fetching a received document.
#[derive(Debug)]
pub(crate) enum ReadState {
    /// The client has not been notified of the document.
    Unaware,
    /// The client requests the image when `event` fires. `first_request` is the time of its first
    /// request, if it has made one.
    Requesting { event: (EventKey, JobRef), first_request: Option<Time> },
    /// The document has expired, and the client no longer requests it.
    Expired,
    /// The client has the image.
    Done,
}

/// The parameters of [`JobTable::add`].
pub(crate) struct NewJob {
    pub(crate) source: u32,
    pub(crate) direction: Direction,
    pub(crate) client: ClientId,
    pub(crate) facsimile: FacsimileId,
    pub(crate) sender: ClientId,
    pub(crate) options: JobOptions,
    pub(crate) due: Time,
    pub(crate) expires: Option<Time>,
    pub(crate) home: ServerId,
    pub(crate) document: u32,
    pub(crate) redials: u32,
    pub(crate) arrived: Time,
    pub(crate) counted: bool,
}

impl Job {
    /// Returns whether the job was accepted but is now neither fully stored on any server nor being
    /// handed over.
    pub(crate) fn has_no_copy(&self) -> bool {
        self.accepted && self.holders.is_empty() && self.handovers.is_empty()
    }

    /// Returns the failed or slowed part (a component such as a server or line) that caused the
    /// longest delay in `spent`, if any. `outage_part` is the part responsible for the time spent
    /// on [`Cause::Down`].
    pub(crate) fn part_causing_delay(
        &self,
        spent: &TimeByCause,
        outage_part: Option<FailingPart>,
    ) -> Option<FailingPart> {
        let is_imaging = |part: &FailingPart| matches!(part, FailingPart::Imaging(_));
        match spent.main_delay()? {
            Cause::Down => outage_part,
            Cause::Coding | Cause::Disk => self.attribution.affected_by.filter(is_imaging),
            _ => None,
        }
    }

    pub(crate) const fn submission(&self) -> SubmissionState {
        self.submission
    }

    pub(crate) fn handovers(&self) -> &[Handover] {
        &self.handovers
    }

    /// Returns the handover from `server` to a helper, which takes over the fax. Ignores transfers
    /// to mirrors, which only keep a second copy.
    pub(crate) fn handover_from(&self, server: ServerId) -> Option<Handover> {
        let is_to_helper =
            |it: &&Handover| it.from == server && it.header().purpose != HandoverPurpose::Mirror;
        self.handovers.iter().find(is_to_helper).copied()
    }

    /// Callers must not change `from` or `to`, because [`JobTable`] indexes handovers by server.
    pub(crate) fn handovers_mut(&mut self) -> &mut [Handover] {
        &mut self.handovers
    }

    pub(crate) fn page_count(&self) -> u32 {
        self.pages.len() as u32
    }

    pub(crate) fn page_sizes(&self, documents: &[Named<DocumentSpec>], page: u32) -> PageSizes {
        let page_type = self.pages[page as usize];
        documents[self.document as usize].pages[page_type as usize]
    }

    /// Returns the size of the uncompressed bitmap.
    pub(crate) fn raw_size(&self, documents: &[Named<DocumentSpec>]) -> Bytes {
        let page_types = &documents[self.document as usize].pages[..];
        self.pages.iter().map(|&page_type| page_types[page_type as usize].raw).sum()
    }

    /// Returns the size of the bitmap delivered to the client. Each page is scaled to the
    /// client's display or print resolution, if it has one (patent \[0007\]).
    pub(crate) fn image_size(&self, scenario: &Scenario) -> Bytes {
        let documents = &scenario.documents;
        let Some(target_resolution) = scenario.clients[self.client.index()].resolution else {
            return self.raw_size(documents);
        };
        let scan_resolution = documents[self.document as usize].resolution;
        let scaled =
            |page| scan_resolution.scale(self.page_sizes(documents, page).raw, target_resolution);
        (0..self.page_count()).map(scaled).sum()
    }

    /// Returns the number of bitmap bytes that image processing (reference numeral 62 in the
    /// patent) must process.
    ///
    /// An outgoing document is encoded in full. A document for a client is decoded and scaled in
    /// one pass, whose duration depends on the larger of the two bitmaps. This is an assumption:
    /// the patent says only that image processing scales the image.
    #[inline]
    pub(crate) fn imaging_work(&self, scenario: &Scenario) -> Bytes {
        let raw_size = self.raw_size(&scenario.documents);
        let is_scaled = scenario.clients[self.client.index()].resolution.is_some();
        match self.direction {
            Direction::Incoming | Direction::Internal if is_scaled => {
                raw_size.max(self.image_size(scenario))
            }
            _ => raw_size,
        }
    }

    pub(crate) fn encoded_size(&self, documents: &[Named<DocumentSpec>]) -> Bytes {
        (0..self.page_count()).map(|page| self.encoded_page_size(documents, page)).sum()
    }

    pub(crate) fn encoded_page_size(&self, documents: &[Named<DocumentSpec>], page: u32) -> Bytes {
        self.page_sizes(documents, page).encoded(self.coding)
    }
}

/// The live jobs, indexed by ID and by server.
#[derive(Debug, Default)]
pub(crate) struct JobTable {
    /// A removed job stays in its slot until the slot is reused, which saves a check on each lookup.
    slots: Vec<Job>,
    free_slots: Vec<u32>,
    /// The index in `slots` of each job, or `REMOVED`. The first entry is for the ID
    /// `id_offset + 1`.
    slot_by_id: Vec<u32>,
    /// The number of entries at the start of `slot_by_id` that are `REMOVED`.
    removed_prefix: usize,
    /// The number of oldest jobs that have been removed and dropped from `slot_by_id`.
    id_offset: u32,
    /// Jobs with a handover in progress, listed under both the sender and the receiver.
    in_handover: BTreeSet<(ServerId, JobId)>,
    /// Jobs that a server has fully received from a client but not yet accepted.
    unaccepted: BTreeSet<(ServerId, JobId)>,
    /// One pin for each stopped server that has a journal to replay; see [`JournalPin`].
    journal_pins: Vec<JournalPin>,
    /// Unreferenced jobs that only a journal pin keeps alive.
    only_pinned: BTreeSet<JobId>,
    /// Reference counts, indexed by slot.
    references: JobRefCounts,
    changed: ChangeLog<JobId>,
}

/// Keeps jobs alive until a stopped server has replayed its journal, the durable log from which it
/// restores its state. The journal may mention any job that existed when the server stopped, so the
/// pin holds the highest job ID at that time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct JournalPin(u32);

/// The entry in `slot_by_id` for a job that has been removed.
const REMOVED: u32 = u32::MAX;

impl JobTable {
    /// Adds a job with the next ID. Its [`origin_ref`](Job::origin_ref) keeps it alive.
    #[inline]
    pub(crate) fn add(&mut self, new: &NewJob) -> JobId {
        // IDs start at 1.
        let id = JobId(self.id_offset + self.slot_by_id.len() as u32 + 1);
        let slot = self.free_slots.pop().map_or(self.slots.len(), |slot| slot as usize);
        self.references.assign(slot, id);
        let job = Job {
            id,
            direction: new.direction,
            client: new.client,
            facsimile: new.facsimile,
            sender: new.sender,
            submitted_for: new.client,
            options: new.options,
            due: new.due,
            expires: new.expires,
            image_group: ImageGroup { first: id, count: 1 },
            circulation: Circulation::Inactive,
            expiry_event: None,
            origin_ref: Some(self.references.acquire(slot)),
            source: new.source,
            home: new.home,
            document: new.document,
            pages: SmallVec::new(),
            call_time: None,
            calls: CallHistory::default(),
            coding: Coding::Mh,
            redials_left: new.redials,
            dials: 0,
            retry_interval: None,
            dial_priority: new.options.priority,
            was_queued: false,
            has_found_no_channel: false,
            log_row: None,
            is_wait_suspended: false,
            ready_at: None,
            fetched_at: None,
            arrived: new.arrived,
            counted: new.counted,
            is_offered: false,
            account: None,
            taken_by: None,
            is_withheld: false,
            accepted: false,
            acceptance: None,
            handled_by: None,
            submission: SubmissionState::Released,
            outcome: None,
            time_account: CauseTracker::new(new.arrived, new.due, initial_cause(new.direction)),
            is_in_backlog: false,
            spent_until_stored: TimeByCause::default(),
            attribution: Attribution::new(new.home),
            failure_reason: None,
            deliveries: 0,
            reports: SmallVec::new(),
            has_result: false,
            pages_received: 0,
            receiver: None,
            pages_stored: 0,
            holders: SmallVec::new(),
            stored_at: None,
            handovers: SmallVec::new(),
            call: None,
            help_request: None,
            read_state: ReadState::Unaware,
            stranded: false,
            is_referred: false,
            notified_by: None,
        };
        match self.slots.get_mut(slot) {
            Some(removed) => *removed = job,
            None => self.slots.push(job),
        }
        self.slot_by_id.push(slot as u32);
        id
    }

    /// Uses up the next ID for a fax that an excerpt leaves out. Random numbers are keyed by ID, so
    /// later faxes get the same ones as in the full run.
    pub(crate) fn skip_id(&mut self) {
        self.slot_by_id.push(REMOVED);
    }

    #[inline]
    fn slot(&self, id: JobId) -> Option<usize> {
        // An ID that is too low wraps around to an index that is too high.
        let index = id.0.wrapping_sub(self.id_offset).wrapping_sub(1) as usize;
        let slot = *self.slot_by_id.get(index)? as usize;
        // This excludes `REMOVED`, and doubles as the bounds check of a lookup.
        (slot < self.slots.len()).then_some(slot)
    }

    #[inline]
    pub(crate) fn is_alive(&self, id: JobId) -> bool {
        self.slot(id).is_some()
    }

    /// Returns the number of jobs in memory.
    pub(crate) fn alive_count(&self) -> u64 {
        self.slots.len() as u64
    }

    /// Returns the highest ID so far, which is 0 before the first job.
    pub(crate) fn newest_id(&self) -> JobId {
        JobId(self.id_offset + self.slot_by_id.len() as u32)
    }

    /// Returns a live job. Panics if the job has been removed; a [reference](Self::reference)
    /// prevents that.
    #[inline]
    pub(crate) fn get(&self, id: JobId) -> &Job {
        &self.slots[self.slot(id).expect("a referenced job is alive")]
    }

    #[inline]
    pub(crate) fn get_mut(&mut self, id: JobId) -> &mut Job {
        let slot = self.slot(id).expect("a referenced job is alive");
        self.changed.note(id);
        &mut self.slots[slot]
    }

    /// Replaces the contents of `jobs` with those that may have changed since the previous call.
    pub(crate) fn take_changed(&mut self, jobs: &mut Vec<JobId>) {
        let alive = self.slot_by_id.iter().filter(|&&slot| slot != REMOVED);
        self.changed.take(jobs, alive.map(|&slot| self.slots[slot as usize].id));
    }

    /// Returns a reference that keeps the job alive.
    #[inline]
    pub(crate) fn reference(&self, id: JobId) -> JobRef {
        self.references.acquire(self.slot(id).expect("a referenced job is alive"))
    }

    /// Returns the job that `message` keeps alive while it travels. A custom message may name a job
    /// that has already been removed.
    #[inline]
    pub(crate) fn job_of(&self, message: &Message) -> Option<JobId> {
        message.job().filter(|&job| !message.is_custom() || self.is_alive(job))
    }

    /// Returns whether any job may have lost its last reference.
    pub(crate) fn has_unreferenced(&self) -> bool {
        self.references.has_unreferenced()
    }

    /// Returns the next job that is neither referenced nor pinned by a journal.
    #[inline]
    pub(crate) fn pop_unreferenced(&mut self) -> Option<JobId> {
        while let Some(id) = self.references.pop_unreferenced() {
            match self.slot(id) {
                Some(slot) if !self.references.is_referenced(slot) => {}
                _ => continue,
            }
            if !self.is_pinned(id) {
                return Some(id);
            }
            self.only_pinned.insert(id);
        }
        None
    }

    /// Returns whether a stopped server's journal may mention the job. Only the ID is compared, so
    /// the result says nothing about whether the job is still alive.
    fn is_pinned(&self, id: JobId) -> bool {
        self.journal_pins.iter().any(|&JournalPin(highest_id)| id.0 <= highest_id)
    }

    /// Pins all live jobs when a server stops, because its journal may mention any of them.
    pub(crate) fn pin_for_journal(&mut self) -> JournalPin {
        let pin = JournalPin(self.id_offset + self.slot_by_id.len() as u32);
        self.journal_pins.push(pin);
        pin
    }

    /// Releases `pin` once its server has replayed the journal, or never will. Returns the jobs
    /// that can now be removed, in order of arrival.
    pub(crate) fn release_journal_pin(&mut self, pin: JournalPin) -> Vec<JobId> {
        let index = self.journal_pins.iter().position(|&other| other == pin);
        self.journal_pins.swap_remove(index.expect("a journal pin is released only once"));
        let previously_pinned = std::mem::take(&mut self.only_pinned);
        let (still_pinned, unpinned) =
            previously_pinned.into_iter().partition(|&id| self.is_pinned(id));
        self.only_pinned = still_pinned;
        // A job may have gained new references while it was pinned.
        let unpinned: BTreeSet<JobId> = unpinned;
        let is_referenced =
            |&id: &JobId| self.slot(id).is_some_and(|slot| self.references.is_referenced(slot));
        unpinned.into_iter().filter(|id| !is_referenced(id)).collect()
    }

    /// Sets the job's submission state and returns the previous one.
    #[inline]
    pub(crate) fn set_submission(
        &mut self,
        id: JobId,
        submission: SubmissionState,
    ) -> SubmissionState {
        let previous = std::mem::replace(&mut self.get_mut(id).submission, submission);
        if let SubmissionState::ReceivedBy(server) = previous {
            self.unaccepted.remove(&(server, id));
        }
        if let SubmissionState::ReceivedBy(server) = submission {
            self.unaccepted.insert((server, id));
        }
        previous
    }

    /// Returns the jobs that `server` has fully received from clients but not yet accepted.
    pub(crate) fn unaccepted_at(&self, server: ServerId) -> Vec<JobId> {
        jobs_at_server(&self.unaccepted, server)
    }

    pub(crate) fn start_handover(&mut self, id: JobId, handover: Handover) {
        self.get_mut(id).handovers.push(handover);
        self.in_handover.extend([(handover.from, id), (handover.to, id)]);
    }

    /// Removes and returns the handover at `index` in the job's list.
    pub(crate) fn end_handover(&mut self, id: JobId, index: usize) -> Handover {
        let handovers = &mut self.get_mut(id).handovers;
        let ended = handovers.remove(index);
        let involves = |server| handovers.iter().any(|it| it.from == server || it.to == server);
        for (server, is_still_involved) in
            [ended.from, ended.to].map(|server| (server, involves(server)))
        {
            if !is_still_involved {
                self.in_handover.remove(&(server, id));
            }
        }
        ended
    }

    /// Returns the jobs being handed over from or to `server`.
    pub(crate) fn in_handover_at(&self, server: ServerId) -> Vec<JobId> {
        jobs_at_server(&self.in_handover, server)
    }

    /// Removes a job that is settled and unreferenced.
    #[inline]
    pub(crate) fn remove(&mut self, id: JobId) {
        let slot = self.slot(id).expect("a job is removed only once");
        self.set_submission(id, SubmissionState::Released);
        while !self.get(id).handovers.is_empty() {
            self.end_handover(id, 0);
        }
        self.free_slots.push(slot as u32);
        assert!(
            !self.references.is_referenced(slot)
                && (self.slots[slot].outcome.is_some() || self.slots[slot].is_withheld),
            "a removed job must be settled and unreferenced"
        );
        self.slot_by_id[(id.0 - self.id_offset - 1) as usize] = REMOVED;
        while self.slot_by_id.get(self.removed_prefix) == Some(&REMOVED) {
            self.removed_prefix += 1;
        }
        if self.removed_prefix > self.slot_by_id.len() / 2 {
            self.slot_by_id.drain(..self.removed_prefix);
            self.id_offset += std::mem::take(&mut self.removed_prefix) as u32;
        }
    }

    /// Returns the live jobs in order of arrival.
    pub(crate) fn iter(&self) -> impl Iterator<Item = &Job> {
        let slots = &self.slots;
        self.slot_by_id
            .iter()
            .filter(|&&slot| slot != REMOVED)
            .map(move |&slot| &slots[slot as usize])
    }
}

fn jobs_at_server(jobs: &BTreeSet<(ServerId, JobId)>, server: ServerId) -> Vec<JobId> {
    let range = (server, JobId(0))..=(server, JobId(u32::MAX));
    jobs.range(range).map(|&(_, job)| job).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    const SERVER_A: ServerId = ServerId(0);
    const SERVER_B: ServerId = ServerId(1);

    fn add_job(jobs: &mut JobTable) -> JobId {
        let client = ClientId(0);
        let facsimile = FacsimileId(0);
        jobs.add(&NewJob {
            source: 0,
            direction: Direction::Outgoing,
            client,
            facsimile,
            sender: client,
            options: JobOptions::PLAIN,
            due: Time::ZERO,
            expires: None,
            home: SERVER_A,
            document: 0,
            redials: 0,
            arrived: Time::ZERO,
            counted: true,
        })
    }

    fn deliver_and_remove(jobs: &mut JobTable, id: JobId) {
        jobs.get_mut(id).outcome = Some(Outcome::Delivered);
        jobs.remove(id);
    }

    #[test]
    fn job_is_removable_once_unreferenced_and_unpinned() {
        let mut jobs = JobTable::default();
        let [first, second] = [0; 2].map(|_| add_job(&mut jobs));
        let early_pin = jobs.pin_for_journal();
        let third = add_job(&mut jobs);
        let late_pin = jobs.pin_for_journal();
        let fourth = add_job(&mut jobs);
        // Drops the originator's reference and returns whether the job is then removable.
        let release_origin = |jobs: &mut JobTable, id| {
            jobs.get_mut(id).origin_ref = None;
            jobs.pop_unreferenced() == Some(id)
        };
        assert!(release_origin(&mut jobs, fourth), "a job added after both pins is not pinned");
        deliver_and_remove(&mut jobs, fourth);
        // The first three jobs are pinned, so none of them becomes removable.
        assert!(![third, second, first].map(|id| release_origin(&mut jobs, id)).contains(&true));
        assert_eq!(jobs.release_journal_pin(late_pin), [third]);
        deliver_and_remove(&mut jobs, third);
        // A new reference keeps `first` alive after its last pin is released.
        let new_reference = jobs.reference(first);
        assert_eq!(jobs.release_journal_pin(early_pin), [second]);
        deliver_and_remove(&mut jobs, second);
        drop(new_reference);
        assert_eq!(jobs.pop_unreferenced(), Some(first));
        deliver_and_remove(&mut jobs, first);
        assert_eq!(jobs.iter().count(), 0);
    }

    #[test]
    fn handovers_and_unaccepted_jobs_are_indexed_by_server() {
        let mut jobs = JobTable::default();
        let [first, second] = [0; 2].map(|_| add_job(&mut jobs));
        let message = Message::CodedData {
            job: first,
            to: FacsimileId(0),
            header: Header::of_client(ClientId(0)),
        };
        let handover_to = |to| Handover {
            from: SERVER_A,
            to,
            message,
            call: None,
            medium: Medium::Lan,
            arriving: false,
        };
        for id in [second, first] {
            jobs.start_handover(id, handover_to(SERVER_B));
            jobs.set_submission(id, SubmissionState::ReceivedBy(SERVER_B));
        }
        jobs.start_handover(first, handover_to(ServerId(2)));
        assert_eq!(
            (jobs.in_handover_at(SERVER_A), jobs.in_handover_at(SERVER_B)),
            (vec![first, second], vec![first, second])
        );
        assert_eq!(jobs.end_handover(first, 0).to, SERVER_B);
        assert_eq!(
            (jobs.in_handover_at(SERVER_A), jobs.in_handover_at(SERVER_B)),
            (vec![first, second], vec![second])
        );
        assert_eq!(
            jobs.set_submission(first, SubmissionState::Released),
            SubmissionState::ReceivedBy(SERVER_B)
        );
        assert_eq!(
            (jobs.unaccepted_at(SERVER_A), jobs.unaccepted_at(SERVER_B)),
            (vec![], vec![second])
        );
        jobs.get_mut(second).origin_ref = None;
        deliver_and_remove(&mut jobs, second);
        assert!(
            jobs.in_handover_at(SERVER_B).is_empty() && jobs.unaccepted_at(SERVER_B).is_empty()
        );
    }
}
