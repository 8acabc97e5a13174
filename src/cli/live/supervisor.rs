//! Supervises the server processes of a live run, in which each simulated server also runs as a
//! real process. The supervisor starts the processes, gives them the same inputs as the simulated
//! servers, and compares their outputs. It kills a process when its simulated server crashes, even
//! in the middle of a step (the handling of one input).

use std::cell::Cell;
use std::collections::BTreeMap;
use std::fs::{self, OpenOptions};
use std::io::{self, BufReader, Write as _};
use std::path::{Path, PathBuf};
use std::process::{Child, ChildStdin, ChildStdout, Command, Stdio};
use std::rc::Rc;
use std::sync::PoisonError;

use super::exchange::{self, PortDirectory};
use super::journal::JournalEntry;
use super::wire::{ControlReply, ControlRequest, Pages, ServerError, receive, send};
use super::{InjectedBug, JOURNAL_FILE, OriginalPages, PageImages, SERVERS_FOLDER, store};
use crate::base::ids::{JobId, Part, ServerId};
use crate::base::ordering::{CompactMap, CompactSet};
use crate::base::units::Time;
use crate::models::image::{self, PageImage, write_tiff};
use crate::models::network::facsimile::Coding;
use crate::models::network::page::Resolution;
use crate::protocol::{DispatcherAction, Input, Message, Node, Output};
use crate::scenario::Scenario;
use crate::simulation::{Observer, Outcome, Settlement, Step, TraceEvent, negotiated_encoding};

/// Builds the command that starts the process for a server and its data folder.
pub(crate) type CommandFactory<'a> = &'a dyn Fn(ServerId, &Path) -> Command;

/// A mismatch between a process and its simulated server.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Divergence {
    pub(crate) at: Time,
    pub(crate) server: ServerId,
    pub(crate) error: ServerError,
}

/// A running server process.
struct ServerProcess {
    child: Child,
    requests: ChildStdin,
    replies: BufReader<ChildStdout>,
}

impl ServerProcess {
    fn send_request(&mut self, request: &ControlRequest, pages: &Pages) -> io::Result<()> {
        send(&mut self.requests, request, pages)
    }

    fn receive_reply(&mut self) -> Result<(ControlReply, Pages), ServerError> {
        match receive(&mut self.replies) {
            Ok(Some((ControlReply::Failed(error), _))) => Err(error),
            Ok(Some(reply)) => Ok(reply),
            Ok(None) => Err("its process has exited".into()),
            Err(error) => Err(error.into()),
        }
    }

    fn round_trip(
        &mut self,
        request: &ControlRequest,
        pages: &Pages,
    ) -> Result<(ControlReply, Pages), ServerError> {
        // Read the reply even if the write failed: an exiting process reports its error first.
        let write_result = self.send_request(request, pages);
        let reply = self.receive_reply()?;
        write_result.map(|()| reply).map_err(ServerError::from)
    }

    fn kill(mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// The supervisor's record of one server, which outlives the server's processes.
#[derive(Default)]
struct SupervisedServer {
    process: Option<ServerProcess>,
    /// Whether the server has run before, and therefore has a journal.
    has_run: bool,
    /// Steps executed since the run began, across restarts.
    steps: usize,
    /// Whether the last step was cut short because the server is about to crash.
    is_mid_step: bool,
}

/// Counters of a live run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct LiveStats {
    /// Steps executed by all servers.
    pub(crate) steps: usize,
    /// Messages sent between servers.
    pub(crate) messages: usize,
    /// Server processes killed.
    pub(crate) kills: usize,
    /// Server processes killed in the middle of a step.
    pub(crate) mid_step_kills: usize,
    /// Faxes offered.
    pub(crate) offered: u64,
    /// The number of faxes that have reached each final [`Outcome`], indexed by its discriminant.
    pub(crate) settled: [u64; 4],
    /// Pages of the delivered faxes.
    pub(crate) pages: usize,
}

/// Runs one process per server of a scenario, and checks each against its simulated server.
pub(crate) struct Supervisor<'a> {
    scenario: &'a Scenario,
    folder: &'a Path,
    make_command: CommandFactory<'a>,
    servers: Vec<SupervisedServer>,
    /// The page count and TIFF file of each document that was sent to a client or remote fax
    /// machine but has no final outcome yet. The file is empty unless
    /// [`SupervisorOptions::output_folder`] is set.
    sent_documents: CompactMap<JobId, (usize, Vec<u8>)>,
    /// For each job, the index of its document type in the scenario, and the index of each of its
    /// pages in that document type. Together they identify the original pages (see [`PageImages`]).
    document_kinds: CompactMap<JobId, (u32, Vec<u16>)>,
    port_directory: PortDirectory,
    exchange_port: u16,
    options: SupervisorOptions,
    originals: OriginalPages<'a>,
    stats: LiveStats,
    divergence: Option<Divergence>,
    has_diverged: Rc<Cell<bool>>,
}

/// Options of a [`Supervisor`].
#[derive(Clone, Copy, Debug)]
pub(crate) struct SupervisorOptions {
    /// The shared secret that a peer must present when it connects to a server.
    pub(crate) key: u64,
    /// The subfolder in which delivered documents are saved as TIFF files, if any.
    pub(crate) output_folder: Option<&'static str>,
    /// A bug to inject into all servers.
    pub(crate) bug: Option<InjectedBug>,
}

impl<'a> Supervisor<'a> {
    /// Starts all servers, each with its own data folder under `folder`.
    pub(crate) fn new(
        scenario: &'a Scenario,
        folder: &'a Path,
        make_command: CommandFactory<'a>,
        options: SupervisorOptions,
        images: &'a PageImages,
    ) -> io::Result<Self> {
        let resolutions = scenario.documents.iter().map(|document| document.resolution).collect();
        let port_directory = PortDirectory::default();
        let exchange_port = exchange::spawn(&port_directory)?;
        let servers = (0..scenario.hosts().len()).map(|_| SupervisedServer::default()).collect();
        let mut supervisor = Self {
            scenario,
            folder,
            make_command,
            servers,
            sent_documents: CompactMap::new(),
            document_kinds: CompactMap::new(),
            port_directory,
            exchange_port,
            options,
            originals: OriginalPages { images, resolutions, cache: BTreeMap::new() },
            stats: LiveStats::default(),
            divergence: None,
            has_diverged: Rc::default(),
        };
        for server in 0..supervisor.servers.len() {
            supervisor.start_server(Time::ZERO, server.into());
        }
        Ok(supervisor)
    }

    fn server_folder(&self, server: ServerId) -> PathBuf {
        self.folder.join(SERVERS_FOLDER).join(self.scenario.server_name(server))
    }

    /// Returns the first mismatch between a process and its simulated server.
    pub(crate) const fn divergence(&self) -> Option<&Divergence> {
        self.divergence.as_ref()
    }

    /// Returns a flag that is set at the first divergence. The flag can be read while a simulation
    /// borrows the supervisor.
    pub(crate) fn divergence_flag(&self) -> Rc<Cell<bool>> {
        Rc::clone(&self.has_diverged)
    }

    pub(crate) const fn stats(&self) -> LiveStats {
        self.stats
    }

    /// Checks that each process stores pages only of jobs that `expected` lists for its server.
    pub(crate) fn check_stored_jobs(
        &mut self,
        now: Time,
        expected: &CompactSet<(ServerId, JobId)>,
    ) {
        for index in 0..self.servers.len() {
            let server = ServerId::from(index);
            let Some(process) = &mut self.servers[index].process else { continue };
            match process.round_trip(&ControlRequest::ListJobs, &Pages::new()) {
                Ok((ControlReply::StoredJobs(jobs), _)) => {
                    if let Some(job) = jobs.iter().find(|&&job| !expected.contains(&(server, job)))
                    {
                        let message = format!("it still stores pages of job {}", job.0);
                        self.record_divergence(now, server, message.into());
                    }
                }
                unexpected => self.record_unexpected_reply(now, server, unexpected),
            }
        }
    }

    /// Records a divergence, unless an earlier one has been recorded.
    fn record_divergence(&mut self, at: Time, server: ServerId, error: ServerError) {
        self.divergence.get_or_insert(Divergence { at, server, error });
        self.has_diverged.set(true);
    }

    fn record_unexpected_reply(
        &mut self,
        now: Time,
        server: ServerId,
        result: Result<(ControlReply, Pages), ServerError>,
    ) {
        let error = result.map_or_else(|failure| failure, |(reply, _)| unexpected_reply(&reply));
        self.record_divergence(now, server, error);
    }

    fn start_server(&mut self, now: Time, server: ServerId) {
        if self.divergence.is_some() {
            return;
        }
        match self.spawn_process(server) {
            Ok((process, port, steps)) => {
                let expected_steps = self.servers[server.index()].steps;
                if steps != expected_steps {
                    let message = format!(
                        "its journal has {steps} steps, but it has acted on {expected_steps}"
                    );
                    self.record_divergence(now, server, message.into());
                }
                let supervised = &mut self.servers[server.index()];
                (supervised.process, supervised.has_run) = (Some(process), true);
                self.announce_address(server, port);
            }
            Err(error) => self.record_divergence(now, server, error),
        }
    }

    /// Spawns a server's process. Returns the process, its listening port, and the number of steps
    /// in its journal.
    fn spawn_process(&self, server: ServerId) -> Result<(ServerProcess, u16, usize), ServerError> {
        let mut command = (self.make_command)(server, &self.server_folder(server));
        let command = command.stdin(Stdio::piped()).stdout(Stdio::piped());
        let mut child = command.spawn()?;
        let requests = child.stdin.take();
        let replies = child.stdout.take();
        let (Some(requests), Some(replies)) = (requests, replies) else {
            return Err("cannot communicate with its process".into());
        };
        let mut process = ServerProcess { child, requests, replies: BufReader::new(replies) };
        let exchange_port = self.exchange_port;
        let SupervisorOptions { key, bug, .. } = self.options;
        let is_restart = self.servers[server.index()].has_run;
        let init = ControlRequest::Init { key, exchange_port, is_restart, bug };
        match process.round_trip(&init, &Pages::new()) {
            Ok((ControlReply::Ready { port, steps }, _)) => Ok((process, port, steps)),
            Ok((reply, _)) => Err(unexpected_reply(&reply)),
            Err(error) => Err(error),
        }
    }

    /// Sends the address of `server` to all other processes, and all known addresses to `server`.
    fn announce_address(&mut self, server: ServerId, port: u16) {
        let mut directory = self.port_directory.lock().unwrap_or_else(PoisonError::into_inner);
        directory.insert(server, port);
        for (index, supervised) in self.servers.iter_mut().enumerate() {
            let Some(process) = &mut supervised.process else { continue };
            // A failed write means that the process has exited, which the next request detects.
            if ServerId::from(index) == server {
                for (&known_server, &known_port) in &*directory {
                    let _ = process.send_request(
                        &ControlRequest::SetAddress(known_server, known_port),
                        &Pages::new(),
                    );
                }
            } else {
                let _ =
                    process.send_request(&ControlRequest::SetAddress(server, port), &Pages::new());
            }
        }
    }

    fn kill_server(&mut self, server: ServerId) {
        let Some(process) = self.servers[server.index()].process.take() else { return };
        process.kill();
        self.port_directory.lock().unwrap_or_else(PoisonError::into_inner).remove(&server);
        self.stats.kills += 1;
        if std::mem::take(&mut self.servers[server.index()].is_mid_step) {
            self.stats.mid_step_kills += 1;
            // Append a torn (partly written) line, as if power had failed while the next entry was
            // being written.
            let journal =
                OpenOptions::new().append(true).open(self.server_folder(server).join(JOURNAL_FILE));
            let _ = journal.and_then(|mut journal| journal.write_all(b"6b9d0f2c {\"at\":"));
        }
    }

    /// Counts the outcome of a job. For a delivered job, also counts its pages and saves its
    /// document if requested.
    fn on_settled(&mut self, now: Time, job: JobId, outcome: Outcome) {
        self.stats.settled[outcome as usize] += 1;
        let Some((page_count, file)) = self.sent_documents.remove(&job) else { return };
        if outcome != Outcome::Delivered {
            return;
        }
        self.stats.pages += page_count;
        if let Some(folder) = self.options.output_folder {
            let folder = self.folder.join(folder);
            let path = folder.join(format!("job-{}.tif", job.0));
            let saved = fs::create_dir_all(&folder).and_then(|()| fs::write(path, file));
            if let Err(error) = saved {
                // The error concerns no particular server, so it is attributed to the first.
                self.record_divergence(now, ServerId(0), error.into());
            }
        }
    }

    /// Returns the pages that a client or remote fax machine sends with the step's input.
    fn input_pages(&mut self, step: &Step<'_>) -> Pages {
        match *step.input {
            Input::Received { from: Node::Client(_), message } if message.is_document() => {
                let job = message.job().expect("a document message has a job");
                // `step.kinds.1` has one entry for each page of the document.
                let files = (0..step.kinds.1.len() as u32)
                    .map(|page| store::encode_page(self.originals.page(job, step.kinds, page)));
                files.collect()
            }
            Input::Page { job, .. } => {
                vec![self.originals.page(job, step.kinds, step.page).encode(step.coding)]
            }
            _ => Pages::new(),
        }
    }

    /// Has the server's process execute `step`, and compares its outputs with those of the
    /// simulated server.
    fn run_step(&mut self, now: Time, step: &Step<'_>) -> Result<(), ServerError> {
        let Step {
            server,
            input,
            drawn: random_draws,
            acts: expected_actions,
            done: executed_count,
            ..
        } = *step;
        // `step.kinds` is `(document kind, page kinds)`, with one page kind for each page of the
        // job's document.
        if let Some(job) = input.job().filter(|_| !step.kinds.1.is_empty()) {
            let (document_kind, page_kinds) = step.kinds;
            self.document_kinds.entry(job).or_insert_with(|| (document_kind, page_kinds.to_vec()));
        }
        let coding_index = Coding::ALL.iter().position(|&it| it == step.coding).unwrap_or_default();
        let is_page = matches!(input, Input::Page { .. });
        let is_document = matches!(input, Input::Received { message, .. } if message.is_document());
        let entry = JournalEntry {
            at: now.as_nanos(),
            input: *input,
            random_draws: random_draws.to_vec(),
            pages: if is_document { step.kinds.1.len() as u32 } else { 0 },
            page: if is_page { step.page } else { 0 },
            coding: if is_page { coding_index as u32 } else { 0 },
            fine: is_page && self.originals.resolution(step.kinds.0) == Resolution::Fine,
        };
        // The simulated server executes only some of its outputs if it crashes during the step.
        let output_limit = (executed_count < expected_actions.len()).then_some(executed_count);
        let pages = self.input_pages(step);
        let supervised = &mut self.servers[server.index()];
        let Some(process) = &mut supervised.process else { return Err("it is not running".into()) };
        let (reply, pages) =
            process.round_trip(&ControlRequest::RunStep(entry, output_limit), &pages)?;
        let ControlReply::StepDone { outputs, output_indices } = reply else {
            return Err(unexpected_reply(&reply));
        };
        supervised.steps += 1;
        supervised.is_mid_step = output_limit.is_some();
        self.stats.steps += 1;
        if let Some(mismatch) = first_mismatch(expected_actions, &outputs) {
            return Err(format!("on input {input:?}, {mismatch}").into());
        }
        let is_to_peer =
            |output: &&Output| matches!(output, Output::Send { to: Node::Server(_), .. });
        self.stats.messages += outputs.iter().take(executed_count).filter(is_to_peer).count();
        self.check_sent_pages(server, &outputs, &output_indices, pages).map_err(ServerError::from)
    }

    /// Checks that the pages sent to clients and remote fax machines match the originals, and
    /// records the documents. `output_indices` holds, for each of `files`, the index of the output
    /// that sent it.
    fn check_sent_pages(
        &mut self,
        server: ServerId,
        outputs: &[Output],
        output_indices: &[usize],
        files: Pages,
    ) -> Result<(), String> {
        let mut documents: CompactMap<usize, Pages> = CompactMap::new();
        for (&output_index, file) in output_indices.iter().zip(files) {
            documents.entry(output_index).or_default().push(file);
        }
        for (output_index, files) in documents {
            // A fax call carries encoded page data, whereas a client gets TIFF files (no encoding).
            let (job, coding) = match outputs.get(output_index) {
                Some(Output::Dial { job, to }) => {
                    (*job, Some(negotiated_encoding(self.scenario, server, *to)))
                }
                Some(Output::Send { message: Message::Image { job, .. }, .. }) => (*job, None),
                other => return Err(format!("it sends pages with {other:?}")),
            };
            let (document_kind, page_kinds) =
                self.document_kinds.get(&job).cloned().unwrap_or_default();
            if files.len() != page_kinds.len() {
                let sent_count = files.len();
                let total = page_kinds.len();
                return Err(format!("it sends {sent_count} of {total} pages of job {}", job.0));
            }
            let resolution = self.originals.resolution(document_kind);
            let decode = |file: &Vec<u8>| match coding {
                Some(coding) => PageImage::decode(file, coding, resolution).ok(),
                None => image::read(file).ok().and_then(|mut pages| pages.pop()),
            };
            let decoded_pages: Vec<_> = files.iter().map(decode).collect();
            for (page, decoded) in (0..).zip(&decoded_pages) {
                if decoded.as_ref().is_none_or(|it| {
                    it.bitmap()
                        != self.originals.page(job, (document_kind, &page_kinds), page).bitmap()
                }) {
                    return Err(format!(
                        "page {} of job {} differs from the original",
                        page + 1,
                        job.0
                    ));
                }
            }
            let pages: Vec<_> = decoded_pages.into_iter().flatten().collect();
            let file = self.options.output_folder.map(|_| write_tiff(&pages));
            self.sent_documents.insert(job, (pages.len(), file.unwrap_or_default()));
        }
        Ok(())
    }
}

fn unexpected_reply(reply: &ControlReply) -> ServerError {
    format!("unexpected reply {reply:?}").into()
}

/// Describes the first difference between the simulated server's `expected_actions` and the
/// process's `outputs`.
fn first_mismatch(expected_actions: &[DispatcherAction], outputs: &[Output]) -> Option<String> {
    let is_same = |index: &usize| match (expected_actions.get(*index), outputs.get(*index)) {
        (Some(DispatcherAction::At(_, expected)), Some(actual)) => expected == actual,
        _ => false,
    };
    let index = (0..expected_actions.len().max(outputs.len())).find(|index| !is_same(index))?;
    let actual = outputs.get(index).map_or("nothing more".to_owned(), |it| format!("{it:?}"));
    let expected =
        expected_actions.get(index).map_or("nothing more".to_owned(), |it| format!("{it:?}"));
    Some(format!("it outputs {actual}, but the simulated server outputs {expected}"))
}

impl Observer for Supervisor<'_> {
    fn see(&mut self, now: Time, event: &TraceEvent) {
        match event {
            TraceEvent::FaultBegins { part: Part::Server(server), .. } => {
                self.kill_server(*server);
            }
            TraceEvent::RunsAgain { server, .. } => self.start_server(now, *server),
            TraceEvent::Offered { .. } => self.stats.offered += 1,
            TraceEvent::Settled(Settlement { job, outcome: Some(outcome), .. }) => {
                self.on_settled(now, *job, *outcome);
            }
            _ => {}
        }
    }

    fn follows_steps(&self) -> bool {
        true
    }

    fn step(&mut self, now: Time, step: &Step<'_>) {
        if self.divergence.is_none()
            && let Err(error) = self.run_step(now, step)
        {
            self.record_divergence(now, step.server, error);
        }
    }

    fn needs_heartbeats_in_order(&self) -> bool {
        false
    }
}

impl Drop for Supervisor<'_> {
    /// Kills all processes that are still running.
    fn drop(&mut self) {
        let processes = self.servers.iter_mut().filter_map(|server| server.process.take());
        processes.for_each(ServerProcess::kill);
    }
}
