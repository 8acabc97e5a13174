//! The server process of a live run, in which servers are real processes. The process owns the
//! protocol state machine (the node), the write-ahead journal of its inputs, and the page files. A
//! step is the handling of one input. The simulator dictates the order of the server's steps, but
//! gives it only information that a real server could observe locally.

use std::io::{self, Read, Write};
use std::net::{Ipv4Addr, TcpStream};
use std::path::Path;

use super::journal::{Journal, JournalEntry};
use super::mailbox::Mailbox;
use super::store::{self, PageSet, PageStore};
use super::wire::{ControlReply, ControlRequest, Pages, PeerFrame, ServerError, receive, send};
use super::{InjectedBug, JOURNAL_FILE};
use crate::base::ids::{JobId, ServerId};
use crate::base::ordering::{CompactMap, CompactSet};
use crate::models::image::{self, PageImage};
use crate::node::systems::DynNode;
use crate::protocol::{HandoverPurpose, Input, Medium, Message, Node, Outbox, Output};
use crate::scenario::Scenario;
use crate::simulation::{build_node, negotiated_encoding};

/// Runs server `id` of `scenario`, with its data in `folder`, until `requests` is closed.
pub(crate) fn serve(
    scenario: &Scenario,
    id: ServerId,
    folder: &Path,
    requests: &mut impl Read,
    replies: &mut impl Write,
) -> io::Result<()> {
    let result = LiveServer::start(scenario, id, folder, requests, replies)
        .and_then(|mut server| server.run(requests, replies));
    match result {
        Ok(()) => Ok(()),
        Err(error) => send(replies, &ControlReply::Failed(error), &Pages::new()),
    }
}

/// Collects a step's outputs, and replays its recorded random choices.
struct StepOutbox<'a> {
    outputs: Vec<Output>,
    random_draws: std::slice::Iter<'a, u32>,
}

impl Outbox for StepOutbox<'_> {
    fn put(&mut self, output: Output) {
        self.outputs.push(output);
    }

    fn choose(&mut self, _: u32) -> u32 {
        self.random_draws.next().copied().unwrap_or_default()
    }
}

fn step_node(node: &mut DynNode, entry: &JournalEntry) -> Vec<Output> {
    let mut out = StepOutbox { outputs: Vec::new(), random_draws: entry.random_draws.iter() };
    node.step(entry.input, &mut out);
    out.outputs
}

/// The pages that the server holds according to its journal.
#[derive(Default)]
struct PageIndex {
    stored: PageSet,
    /// For each job, the number of a page that has arrived in a call but that the node has not yet
    /// told the server to store or relay.
    pending: CompactMap<JobId, u32>,
}

impl PageIndex {
    /// Returns the numbers of a document's stored pages, in order.
    fn stored_pages(&self, job: JobId) -> impl Iterator<Item = u32> {
        self.stored.range((job, 0)..=(job, u32::MAX)).map(|(_, page)| *page)
    }

    fn apply_input(&mut self, entry: &JournalEntry) {
        match entry.input {
            Input::Received { message, .. } if message.is_document() => {
                let pages = message
                    .job()
                    .into_iter()
                    .flat_map(|job| (0..entry.pages).map(move |page| (job, page)));
                self.stored.extend(pages);
            }
            Input::Page { job, .. } => {
                self.pending.insert(job, entry.page);
            }
            Input::CallEnded { job, .. } => {
                self.pending.remove(&job);
            }
            Input::DiskFailed => *self = Self::default(),
            _ => {}
        }
    }

    /// Updates the index for an output. Recovery also calls this for every output in the replayed
    /// journal, so a change to local disk takes effect even if the server crashed before
    /// executing it.
    fn apply_output(&mut self, output: &Output) {
        match *output {
            Output::Store { job, .. } => {
                let page = self.pending.remove(&job);
                self.stored.extend(page.map(|page| (job, page)));
            }
            Output::Relay { job, .. } => {
                self.pending.remove(&job);
            }
            Output::Discard(job) => self.stored.retain(|(stored_job, _)| *stored_job != job),
            _ => {}
        }
    }
}

/// Pages sent to clients and remote fax machines, each as the index of the output that sent it and
/// the page's data.
type SentPages = Vec<(usize, Vec<u8>)>;

/// The destination of a document that is forwarded to a peer while its pages are still arriving.
struct RelayTarget {
    to: ServerId,
    medium: Medium,
}

struct LiveServer<'s> {
    scenario: &'s Scenario,
    id: ServerId,
    node: DynNode,
    journal: Journal,
    store: PageStore,
    page_index: PageIndex,
    mailbox: Mailbox,
    /// For each job being forwarded, the peer that gets its further pages.
    relays: CompactMap<JobId, RelayTarget>,
    shared_secret: u64,
    exchange_port: u16,
    peer_ports: CompactMap<ServerId, u16>,
    connections: CompactMap<(ServerId, Medium), TcpStream>,
    bug: Option<InjectedBug>,
}

impl<'s> LiveServer<'s> {
    /// Waits for the first request, recovers the server's state from its journal, and starts
    /// listening for peers.
    fn start(
        scenario: &'s Scenario,
        id: ServerId,
        folder: &Path,
        requests: &mut impl Read,
        replies: &mut impl Write,
    ) -> Result<Self, ServerError> {
        let Ok(Some((
            ControlRequest::Init { key: shared_secret, exchange_port, is_restart, bug },
            _,
        ))) = receive(requests)
        else {
            return Err("only `faxsim live` starts servers".into());
        };
        let keep_torn_line = bug == Some(InjectedBug::KeepTorn);
        let store = PageStore::open(folder)?;
        let (journal, entries) =
            Journal::open(&folder.join(JOURNAL_FILE), is_restart, keep_torn_line)?;
        let mut node = build_node(scenario, id);
        let mut page_index = PageIndex::default();
        for entry in &entries {
            page_index.apply_input(entry);
            for output in step_node(&mut node, entry) {
                page_index.apply_output(&output);
            }
        }
        page_index.pending.clear();
        if let Some((job, page)) = store.retain_only(&page_index.stored)? {
            let message = format!("page {} of job {} is missing from its spool", page + 1, job.0);
            return Err(message.into());
        }
        let (mailbox, port) = Mailbox::open(shared_secret)?;
        send(replies, &ControlReply::Ready { port, steps: entries.len() }, &Pages::new())?;
        Ok(Self {
            scenario,
            id,
            node,
            journal,
            store,
            page_index,
            mailbox,
            relays: CompactMap::new(),
            shared_secret,
            exchange_port,
            peer_ports: CompactMap::new(),
            connections: CompactMap::new(),
            bug,
        })
    }

    fn run(
        &mut self,
        requests: &mut impl Read,
        replies: &mut impl Write,
    ) -> Result<(), ServerError> {
        while let Some((request, pages)) = receive(requests)? {
            let (reply, pages) = match request {
                ControlRequest::Init { .. } => return Err("it is already running".into()),
                ControlRequest::SetAddress(server, port) => {
                    self.peer_ports.insert(server, port);
                    self.connections.retain(|(to, _), _| *to != server);
                    continue;
                }
                ControlRequest::RunStep(entry, output_limit) => {
                    let (outputs, sent_pages) = self.run_step(&entry, pages, output_limit)?;
                    let (output_indices, pages): (Vec<_>, Vec<_>) = sent_pages.into_iter().unzip();
                    (ControlReply::StepDone { outputs, output_indices }, pages)
                }
                ControlRequest::ListJobs => {
                    let jobs: CompactSet<_> =
                        self.store.list()?.iter().map(|(job, _)| *job).collect();
                    (ControlReply::StoredJobs(jobs.into_iter().collect()), Pages::new())
                }
            };
            send(replies, &reply, &pages)?;
        }
        Ok(())
    }

    /// Executes a step. `output_limit` simulates a crash in the middle of the step: only that many
    /// outputs are executed. Returns all outputs of the step, executed or not, and the pages sent
    /// to clients and remote fax machines.
    fn run_step(
        &mut self,
        entry: &JournalEntry,
        pages: Pages,
        output_limit: Option<usize>,
    ) -> Result<(Vec<Output>, SentPages), ServerError> {
        self.persist_input(entry, pages)?;
        // Writing the journal entry commits the step, even if the server crashes right afterwards.
        let has_send_first_bug = self.bug == Some(InjectedBug::SendFirst);
        if !has_send_first_bug {
            self.journal.append(entry)?;
        }
        self.page_index.apply_input(entry);
        let outputs = step_node(&mut self.node, entry);
        let mut sent_pages = Vec::new();
        for (index, output) in outputs.iter().enumerate().take(output_limit.unwrap_or(usize::MAX)) {
            let pages = self.execute_output(output)?;
            sent_pages.extend(pages.into_iter().map(|page| (index, page)));
            self.page_index.apply_output(output);
        }
        if has_send_first_bug && output_limit.is_none() {
            self.journal.append(entry)?;
        }
        Ok((outputs, sent_pages))
    }

    /// Waits for the input's message if it comes from a peer, and updates the page files. Pages
    /// must be on disk before the journal records their arrival.
    fn persist_input(&mut self, entry: &JournalEntry, pages: Pages) -> Result<(), ServerError> {
        match entry.input {
            Input::Received { from, message } => {
                let pages = match from {
                    // While the network is idle, the simulator skips over heartbeats instead of
                    // running a step for each. The peer's process may thus never have sent this
                    // one, so do not wait for it.
                    Node::Server(_) if matches!(message, Message::Heartbeat { .. }) => {
                        return Ok(());
                    }
                    Node::Server(from) => self.mailbox.wait_for(from, message, entry.pages)?,
                    Node::Client(_) | Node::Facsimile(_) => pages,
                };
                if let Some(job) = message.job().filter(|_| message.is_document()) {
                    for (page, file) in (0..).zip(&pages) {
                        self.store.write(job, page, file)?;
                    }
                }
            }
            Input::Page { job, .. } => {
                // Decode and persist the page on arrival, before the journal can record it as
                // stored.
                let [bytes] = &pages[..] else { return Err("a page is missing".into()) };
                let page = PageImage::decode(bytes, entry.encoding(), entry.resolution());
                let file = store::encode_page(&page.map_err(|error| error.to_string())?);
                self.store.write(job, entry.page, &file)?;
            }
            Input::CallEnded { job, .. } => {
                self.discard_pending_page(job)?;
                self.relays.remove(&job);
            }
            Input::DiskFailed => {
                self.store.retain_only(&PageSet::new())?;
            }
            _ => {}
        }
        Ok(())
    }

    /// Deletes the file of the job's pending page, unless the same page is also listed as stored,
    /// for example from an earlier call.
    fn discard_pending_page(&self, job: JobId) -> io::Result<()> {
        match self.page_index.pending.get(&job) {
            Some(&page) if !self.page_index.stored.contains(&(job, page)) => {
                self.store.delete(job, page)
            }
            _ => Ok(()),
        }
    }

    /// Reads the files of a document's stored pages.
    fn read_document(&self, job: JobId) -> io::Result<Pages> {
        self.page_index.stored_pages(job).map(|page| self.store.read(job, page)).collect()
    }

    /// Executes one output. Returns the pages that it sends to a client or a remote fax machine.
    fn execute_output(&mut self, output: &Output) -> io::Result<Pages> {
        match *output {
            Output::Send { to: Node::Server(to), message, way: medium } => {
                // A message with a header (the job's metadata) carries the job's document.
                let document = message.header().zip(message.job());
                let pages = match document {
                    Some((_, job)) => self.read_document(job)?,
                    None => Pages::new(),
                };
                // A mirror is a peer that only keeps a backup copy, so pages that arrive later are
                // not relayed to it.
                if let Some((header, job)) = document
                    && header.purpose != HandoverPurpose::Mirror
                {
                    self.relays.insert(job, RelayTarget { to, medium });
                }
                self.send(to, medium, &PeerFrame::Message(message), &pages);
            }
            Output::Send { message, .. } if message.is_document() => {
                return message.job().map_or(Ok(Pages::new()), |job| self.read_document(job));
            }
            Output::Dial { job, to } => {
                let encoding = negotiated_encoding(self.scenario, self.id, to);
                let encode = |file: Vec<u8>| {
                    let pages = image::read(&file).map_err(io::Error::other)?;
                    Ok(pages.iter().flat_map(|page| page.encode(encoding)).collect())
                };
                return self.read_document(job)?.into_iter().map(encode).collect();
            }
            Output::Store { job, .. } | Output::Relay { job, .. } => {
                if let (Some(&page), Some(&RelayTarget { to, medium })) =
                    (self.page_index.pending.get(&job), self.relays.get(&job))
                {
                    let file = self.store.read(job, page)?;
                    self.send(to, medium, &PeerFrame::Page(job, page), &vec![file]);
                }
                if matches!(output, Output::Relay { .. }) {
                    self.discard_pending_page(job)?;
                }
            }
            Output::Discard(job) => {
                // Keep the file of a pending page, which the node may still want to store or relay.
                let pending = self.page_index.pending.get(&job).copied();
                for page in self.page_index.stored_pages(job).filter(|page| Some(*page) != pending)
                {
                    self.store.delete(job, page)?;
                }
            }
            Output::Abort { job, .. } => {
                self.relays.remove(&job);
            }
            _ => {}
        }
        Ok(Pages::new())
    }

    /// Sends a frame to a peer. Errors are ignored: a peer that is down receives nothing, and the
    /// simulator accounts for that.
    fn send(&mut self, to: ServerId, medium: Medium, frame: &PeerFrame, pages: &Pages) {
        if !self.connections.contains_key(&(to, medium)) {
            let Ok(connection) = self.connect(to, medium) else { return };
            self.connections.insert((to, medium), connection);
        }
        let result = self.connections.get_mut(&(to, medium)).map(|it| send(it, frame, pages));
        if !matches!(result, Some(Ok(()))) {
            self.connections.remove(&(to, medium));
        }
    }

    fn connect(&self, to: ServerId, medium: Medium) -> io::Result<TcpStream> {
        let port = match medium {
            Medium::Lan => self.peer_ports.get(&to).copied().ok_or(io::ErrorKind::NotFound)?,
            Medium::Pstn => self.exchange_port,
        };
        let mut connection = TcpStream::connect((Ipv4Addr::LOCALHOST, port))?;
        connection.set_nodelay(true)?;
        if medium == Medium::Pstn {
            send(&mut connection, &PeerFrame::Dial(to), &Pages::new())?;
        }
        let greeting = PeerFrame::Greeting { key: self.shared_secret, from: self.id };
        send(&mut connection, &greeting, &Pages::new())?;
        Ok(connection)
    }
}
