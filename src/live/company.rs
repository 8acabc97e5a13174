//! The servers' processes, as the simulator's run has them: started, told what simulated servers are told, compared with these,
//! killed in the middle of a step.

use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, OpenOptions};
use std::io::{self, BufReader, Write as _};
use std::path::{Path, PathBuf};
use std::process::{Child, ChildStdin, ChildStdout, Command, Stdio};
use std::rc::Rc;
use std::sync::PoisonError;

use super::exchange::{self, Directory};
use super::journal::Taken;
use super::wire::{Order, Pages, Report, Trouble, receive, send};
use super::{JOURNAL, Mistake, Originals, Pictures, SERVERS, store};
use crate::ids::{JobId, Part, ServerId};
use crate::image::{self, PageImage, write_tiff};
use crate::network::facsimile::Coding;
use crate::network::page::Resolution;
use crate::protocol::{DispatcherAction, Input, Message, Node, Output};
use crate::scenario::Scenario;
use crate::simulation::{Observer, Outcome, Settlement, Step, TraceEvent, negotiated_encoding};
use crate::units::Time;

/// How a process is started for this server and this folder.
pub(crate) type Start<'a> = &'a dyn Fn(ServerId, &Path) -> Command;

/// Where a process and the simulated server part.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Difference {
    pub(crate) at: Time,
    pub(crate) server: ServerId,
    pub(crate) trouble: Trouble,
}

/// A process that runs.
struct Process {
    child: Child,
    orders: ChildStdin,
    reports: BufReader<ChildStdout>,
}

impl Process {
    fn tell(&mut self, order: &Order, pages: &Pages) -> io::Result<()> {
        send(&mut self.orders, order, pages)
    }

    fn hear(&mut self) -> Result<(Report, Pages), Trouble> {
        match receive(&mut self.reports) {
            Ok(Some((Report::Fails(trouble), _))) => Err(trouble),
            Ok(Some(report)) => Ok(report),
            Ok(None) => Err("its process has exited".into()),
            Err(error) => Err(error.into()),
        }
    }

    fn ask(&mut self, order: &Order, pages: &Pages) -> Result<(Report, Pages), Trouble> {
        // Who has ended says why before.
        let told = self.tell(order, pages);
        let report = self.hear()?;
        told.map(|()| report).map_err(Trouble::from)
    }

    /// Ends it, wherever it is.
    fn kill(mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// A server of a live run.
#[derive(Default)]
struct Server {
    process: Option<Process>,
    /// It has run before, and has a journal.
    has_run: bool,
    /// Steps that it has taken since the run began.
    steps: usize,
    /// It stops in the middle of a step.
    is_cut: bool,
}

/// What has come of a live run so far.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Tally {
    /// Steps of all servers.
    pub(crate) steps: usize,
    /// Messages that they have sent each other.
    pub(crate) messages: usize,
    /// Times that a server was stopped.
    pub(crate) stops: usize,
    /// Of these, in the middle of a step.
    pub(crate) cuts: usize,
    /// Faxes.
    pub(crate) offered: u64,
    /// Of these, how many ended how, by [`Outcome`] in its order.
    pub(crate) settled: [u64; 4],
    /// Pages of those that were delivered.
    pub(crate) pages: usize,
}

/// The processes of a scenario's servers.
pub(crate) struct Company<'a> {
    scenario: &'a Scenario,
    folder: &'a Path,
    start: Start<'a>,
    servers: Vec<Server>,
    /// Documents that have left for their clients and facsimiles, as TIFF files if they are to be kept, until their jobs are settled.
    left: BTreeMap<JobId, (usize, Vec<u8>)>,
    /// Of which kinds each job's pages are.
    kinds: BTreeMap<JobId, (u32, Vec<u16>)>,
    directory: Directory,
    exchange: u16,
    options: Options,
    originals: Originals<'a>,
    tally: Tally,
    difference: Option<Difference>,
    has_diverged: Rc<Cell<bool>>,
}

/// How a company works.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Options {
    /// Those that connect to a server have to know it.
    pub(crate) key: u64,
    /// What leaves for clients and facsimiles is kept as TIFF files, in a folder of this name.
    pub(crate) keeps: Option<&'static str>,
    /// What all servers do wrong.
    pub(crate) mistake: Option<Mistake>,
}

impl<'a> Company<'a> {
    /// Starts all servers, each with a folder in this one.
    pub(crate) fn new(
        scenario: &'a Scenario,
        folder: &'a Path,
        start: Start<'a>,
        options: Options,
        pictures: &'a Pictures,
    ) -> io::Result<Self> {
        let resolutions = scenario.documents.iter().map(|document| document.resolution).collect();
        let directory = Directory::default();
        let exchange = exchange::open(&directory)?;
        let servers = (0..scenario.sites().len()).map(|_| Server::default()).collect();
        let mut company = Self {
            scenario,
            folder,
            start,
            servers,
            left: BTreeMap::new(),
            kinds: BTreeMap::new(),
            directory,
            exchange,
            options,
            originals: Originals { pictures, resolutions, drawn: BTreeMap::new() },
            tally: Tally::default(),
            difference: None,
            has_diverged: Rc::default(),
        };
        for server in 0..company.servers.len() {
            company.starts(Time::ZERO, server.into());
        }
        Ok(company)
    }

    /// The folder of a server.
    fn folder_of(&self, server: ServerId) -> PathBuf {
        self.folder.join(SERVERS).join(self.scenario.server_name(server))
    }

    /// Where a process first did something else than its simulated server.
    pub(crate) const fn difference(&self) -> Option<&Difference> {
        self.difference.as_ref()
    }

    /// A flag that is set once there is a difference. It can be read while a simulation borrows the company.
    pub(crate) fn divergence_flag(&self) -> Rc<Cell<bool>> {
        Rc::clone(&self.has_diverged)
    }

    /// What has come of it so far.
    pub(crate) const fn tally(&self) -> Tally {
        self.tally
    }

    /// Compares what each storage has with what `holds` says of the simulated one.
    pub(crate) fn compare_storages(&mut self, now: Time, holds: &BTreeSet<(ServerId, JobId)>) {
        for number in 0..self.servers.len() {
            let server = ServerId::from(number);
            let Some(process) = &mut self.servers[number].process else { continue };
            match process.ask(&Order::List, &Pages::new()) {
                Ok((Report::Has(jobs), _)) => {
                    if let Some(job) = jobs.iter().find(|&&job| !holds.contains(&(server, job))) {
                        let what = format!("it still stores pages of job {}", job.0);
                        self.differs(now, server, what.into());
                    }
                }
                other => self.says(now, server, other),
            }
        }
    }

    fn differs(&mut self, at: Time, server: ServerId, trouble: Trouble) {
        self.difference.get_or_insert(Difference { at, server, trouble });
        self.has_diverged.set(true);
    }

    /// A process has said something else than what it was asked.
    fn says(&mut self, now: Time, server: ServerId, said: Result<(Report, Pages), Trouble>) {
        let trouble = said.map_or_else(|why| why, |(report, _)| unasked(&report));
        self.differs(now, server, trouble);
    }

    fn starts(&mut self, now: Time, server: ServerId) {
        if self.difference.is_some() {
            return;
        }
        match self.started(server) {
            Ok((process, port, steps)) => {
                let known = self.servers[server.index()].steps;
                if steps != known {
                    let what =
                        format!("its journal has {steps} steps, but it has acted on {known}");
                    self.differs(now, server, what.into());
                }
                let this = &mut self.servers[server.index()];
                (this.process, this.has_run) = (Some(process), true);
                self.can_be_reached(server, port);
            }
            Err(why) => self.differs(now, server, why),
        }
    }

    fn started(&self, server: ServerId) -> Result<(Process, u16, usize), Trouble> {
        let mut command = (self.start)(server, &self.folder_of(server));
        let command = command.stdin(Stdio::piped()).stdout(Stdio::piped());
        let mut child = command.spawn()?;
        let (orders, reports) = (child.stdin.take(), child.stdout.take());
        let (Some(orders), Some(reports)) = (orders, reports) else {
            return Err("cannot communicate with its process".into());
        };
        let mut process = Process { child, orders, reports: BufReader::new(reports) };
        let (exchange, Options { key, mistake, .. }) = (self.exchange, self.options);
        let again = self.servers[server.index()].has_run;
        let begin = Order::Begin { key, exchange, again, mistake };
        match process.ask(&begin, &Pages::new()) {
            Ok((Report::Runs { port, steps }, _)) => Ok((process, port, steps)),
            Ok((report, _)) => Err(unasked(&report)),
            Err(why) => Err(why),
        }
    }

    /// Everybody learns where a server listens, and the server where everybody does.
    fn can_be_reached(&mut self, server: ServerId, port: u16) {
        let mut directory = self.directory.lock().unwrap_or_else(PoisonError::into_inner);
        directory.insert(server, port);
        for (number, other) in self.servers.iter_mut().enumerate() {
            let Some(process) = &mut other.process else { continue };
            // Who can't be told has ended, and is found out when it is told more.
            if ServerId::from(number) == server {
                for (&server, &port) in &*directory {
                    let _ = process.tell(&Order::Address(server, port), &Pages::new());
                }
            } else {
                let _ = process.tell(&Order::Address(server, port), &Pages::new());
            }
        }
    }

    fn stops(&mut self, server: ServerId) {
        let Some(process) = self.servers[server.index()].process.take() else { return };
        process.kill();
        self.directory.lock().unwrap_or_else(PoisonError::into_inner).remove(&server);
        self.tally.stops += 1;
        if std::mem::take(&mut self.servers[server.index()].is_cut) {
            self.tally.cuts += 1;
            // The power has gone while it wrote what comes next.
            let journal =
                OpenOptions::new().append(true).open(self.folder_of(server).join(JOURNAL));
            let _ = journal.and_then(|mut journal| journal.write_all(b"6b9d0f2c {\"at\":"));
        }
    }

    /// A job has come to its end. What has left for its client or facsimile has arrived, if it is delivered.
    fn settles(&mut self, now: Time, job: JobId, outcome: Outcome) {
        self.tally.settled[outcome as usize] += 1;
        let Some((pages, file)) = self.left.remove(&job) else { return };
        if outcome != Outcome::Delivered {
            return;
        }
        self.tally.pages += pages;
        if let Some(folder) = self.options.keeps {
            let folder = self.folder.join(folder);
            let name = folder.join(format!("job-{}.tif", job.0));
            let kept = fs::create_dir_all(&folder).and_then(|()| fs::write(name, file));
            if let Err(error) = kept {
                self.differs(now, ServerId(0), error.into());
            }
        }
    }

    /// The pages that come from outside with an input.
    fn pages_for(&mut self, step: &Step<'_>) -> Pages {
        match *step.input {
            Input::Received { from: Node::Terminal(_), message } if message.is_document() => {
                let job = message.job().expect("a document is a job's");
                let files = (0..step.kinds.1.len() as u32)
                    .map(|page| store::file(self.originals.page(job, step.kinds, page)));
                files.collect()
            }
            Input::Page { job, .. } => {
                vec![self.originals.page(job, step.kinds, step.page).encode(step.coding)]
            }
            _ => Pages::new(),
        }
    }

    fn takes(&mut self, now: Time, step: &Step<'_>) -> Result<(), Trouble> {
        let Step { server, input, drawn, acts, done, .. } = *step;
        if let Some(job) = input.job().filter(|_| !step.kinds.1.is_empty()) {
            let (document, kinds) = step.kinds;
            self.kinds.entry(job).or_insert_with(|| (document, kinds.to_vec()));
        }
        let coding = Coding::ALL.iter().position(|&it| it == step.coding).unwrap_or_default();
        let is_page = matches!(input, Input::Page { .. });
        let is_document = matches!(input, Input::Received { message, .. } if message.is_document());
        let taken = Taken {
            at: now.as_nanos(),
            input: *input,
            drawn: drawn.to_vec(),
            pages: if is_document { step.kinds.1.len() as u32 } else { 0 },
            page: if is_page { step.page } else { 0 },
            coding: if is_page { coding as u32 } else { 0 },
            fine: is_page && self.originals.resolution(step.kinds.0) == Resolution::Fine,
        };
        let until = (done < acts.len()).then_some(done);
        let pages = self.pages_for(step);
        let this = &mut self.servers[server.index()];
        let Some(process) = &mut this.process else { return Err("it is not running".into()) };
        let (report, pages) = process.ask(&Order::Take(taken, until), &pages)?;
        let Report::Done { outputs, left } = report else {
            return Err(unasked(&report));
        };
        this.steps += 1;
        this.is_cut = until.is_some();
        self.tally.steps += 1;
        if let Some(what) = difference(acts, &outputs) {
            return Err(format!("on input {input:?}, {what}").into());
        }
        let to_peers =
            |output: &&Output| matches!(output, Output::Send { to: Node::Server(_), .. });
        self.tally.messages += outputs.iter().take(done).filter(to_peers).count();
        self.leave(server, &outputs, &left, pages).map_err(Trouble::from)
    }

    /// Documents leave for clients and facsimiles. Each page must be as it has come.
    fn leave(
        &mut self,
        server: ServerId,
        outputs: &[Output],
        left: &[usize],
        files: Pages,
    ) -> Result<(), String> {
        let mut documents: BTreeMap<usize, Pages> = BTreeMap::new();
        for (&output, file) in left.iter().zip(files) {
            documents.entry(output).or_default().push(file);
        }
        for (output, files) in documents {
            let (job, coding) = match outputs.get(output) {
                Some(Output::Dial { job, to }) => {
                    (*job, Some(negotiated_encoding(self.scenario, server, *to)))
                }
                Some(Output::Send { message: Message::Image { job, .. }, .. }) => (*job, None),
                other => return Err(format!("it sends pages with {other:?}")),
            };
            let (document, kinds) = self.kinds.get(&job).cloned().unwrap_or_default();
            if files.len() != kinds.len() {
                let (left, all) = (files.len(), kinds.len());
                return Err(format!("it sends {left} of {all} pages of job {}", job.0));
            }
            let resolution = self.originals.resolution(document);
            let read = |file: &Vec<u8>| match coding {
                Some(coding) => PageImage::decode(file, coding, resolution).ok(),
                None => image::read(file).ok().and_then(|mut pages| pages.pop()),
            };
            let read: Vec<_> = files.iter().map(read).collect();
            for (page, read) in (0..).zip(&read) {
                if read.as_ref().is_none_or(|it| {
                    it.bitmap() != self.originals.page(job, (document, &kinds), page).bitmap()
                }) {
                    return Err(format!(
                        "page {} of job {} differs from the original",
                        page + 1,
                        job.0
                    ));
                }
            }
            let pages: Vec<_> = read.into_iter().flatten().collect();
            let file = self.options.keeps.map(|_| write_tiff(&pages));
            self.left.insert(job, (pages.len(), file.unwrap_or_default()));
        }
        Ok(())
    }
}

/// A process has answered something else than it was asked.
fn unasked(report: &Report) -> Trouble {
    format!("unexpected reply {report:?}").into()
}

/// The first thing that a process does otherwise than the simulated server.
fn difference(acts: &[DispatcherAction], outputs: &[Output]) -> Option<String> {
    let is_same = |place: &usize| match (acts.get(*place), outputs.get(*place)) {
        (Some(DispatcherAction::At(_, ours)), Some(theirs)) => ours == theirs,
        _ => false,
    };
    let place = (0..acts.len().max(outputs.len())).find(|place| !is_same(place))?;
    let theirs = outputs.get(place).map_or("nothing more".to_owned(), |it| format!("{it:?}"));
    let ours = acts.get(place).map_or("nothing more".to_owned(), |it| format!("{it:?}"));
    Some(format!("it outputs {theirs}, but the simulated server outputs {ours}"))
}

impl Observer for Company<'_> {
    fn see(&mut self, now: Time, happening: &TraceEvent) {
        match happening {
            TraceEvent::FaultBegins { part: Part::Server(server), line: None } => {
                self.stops(*server);
            }
            TraceEvent::RunsAgain { server, .. } => self.starts(now, *server),
            TraceEvent::Offered { .. } => self.tally.offered += 1,
            TraceEvent::Settled(Settlement { job, outcome: Some(outcome), .. }) => {
                self.settles(now, *job, *outcome);
            }
            _ => {}
        }
    }

    fn follows_steps(&self) -> bool {
        true
    }

    fn step(&mut self, now: Time, step: &Step<'_>) {
        if self.difference.is_none()
            && let Err(trouble) = self.takes(now, step)
        {
            self.differs(now, step.server, trouble);
        }
    }

    fn needs_heartbeats_in_order(&self) -> bool {
        false
    }
}

impl Drop for Company<'_> {
    /// Nobody is left behind.
    fn drop(&mut self) {
        let processes = self.servers.iter_mut().filter_map(|server| server.process.take());
        processes.for_each(Process::kill);
    }
}
