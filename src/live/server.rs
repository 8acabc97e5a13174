//! A server's process. It owns the logic, the journal and the pages; the simulator orders its steps and tells it nothing that it
//! can't know from its own parts.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, Read, Write};
use std::net::{Ipv4Addr, TcpStream};
use std::path::Path;

use super::journal::{Journal, Taken};
use super::mail::Mail;
use super::store::{self, Numbers, Store};
use super::wire::{Letter, Order, Pages, Report, Trouble, receive, send};
use super::{JOURNAL, Mistake};
use crate::ids::{JobId, ServerId};
use crate::image::{self, PageImage};
use crate::ordering::CollectByInsertion as _;
use crate::protocol::{HandoverPurpose, Input, Medium, Message, Node, Outbox, Output};
use crate::scenario::Scenario;
use crate::simulation::{build_node, negotiated_encoding};
use crate::systems::DynNode;

/// Runs one server of a scenario, with what it has in this folder, until nobody orders anything any more.
pub(crate) fn serve(
    scenario: &Scenario,
    id: ServerId,
    folder: &Path,
    orders: &mut impl Read,
    reports: &mut impl Write,
) -> io::Result<()> {
    let done = Server::begin(scenario, id, folder, orders, reports)
        .and_then(|mut server| server.work(orders, reports));
    match done {
        Ok(()) => Ok(()),
        Err(trouble) => send(reports, &Report::Fails(trouble), &Pages::new()),
    }
}

/// The step's outputs, and what is left of what it draws.
struct Out<'a> {
    outputs: Vec<Output>,
    drawn: std::slice::Iter<'a, u32>,
}

impl Outbox for Out<'_> {
    fn put(&mut self, output: Output) {
        self.outputs.push(output);
    }

    fn choose(&mut self, _: u32) -> u32 {
        self.drawn.next().copied().unwrap_or_default()
    }
}

fn step(logic: &mut DynNode, taken: &Taken) -> Vec<Output> {
    let mut out = Out { outputs: Vec::new(), drawn: taken.drawn.iter() };
    logic.step(taken.input, &mut out);
    out.outputs
}

/// What the journal says of the pages.
#[derive(Default)]
struct Noted {
    stored: Numbers,
    /// The page of a call that waits to be stored or passed on, by job.
    waiting: BTreeMap<JobId, u32>,
}

impl Noted {
    /// The pages that are stored of a document, in order.
    fn document(&self, job: JobId) -> impl Iterator<Item = u32> {
        self.stored.range((job, 0)..=(job, u32::MAX)).map(|(_, page)| *page)
    }

    /// The server has taken an input.
    fn takes(&mut self, taken: &Taken) {
        match taken.input {
            Input::Received { message, .. } if message.is_document() => {
                let pages = message
                    .job()
                    .into_iter()
                    .flat_map(|job| (0..taken.pages).map(move |page| (job, page)));
                self.stored.extend(pages);
            }
            Input::Page { job, .. } => {
                self.waiting.insert(job, taken.page);
            }
            Input::CallEnded { job, .. } => {
                self.waiting.remove(&job);
            }
            Input::StorageFailed => *self = Self::default(),
            _ => {}
        }
    }

    /// It has done this about it, or will as soon as it runs again: what it does in its own storage is done with the journal.
    fn does(&mut self, output: &Output) {
        match *output {
            Output::Store { job, .. } => {
                let page = self.waiting.remove(&job);
                self.stored.extend(page.map(|page| (job, page)));
            }
            Output::Relay { job, .. } => {
                self.waiting.remove(&job);
            }
            Output::Discard(job) => self.stored.retain(|(of, _)| *of != job),
            _ => {}
        }
    }
}

/// Pages that leave, each with the number of its output.
type Leaving = Vec<(usize, Vec<u8>)>;

/// A document that goes to a peer while its pages still come.
struct Passing {
    to: ServerId,
    way: Medium,
}

struct Server<'s> {
    scenario: &'s Scenario,
    id: ServerId,
    logic: DynNode,
    journal: Journal,
    store: Store,
    noted: Noted,
    mail: Mail,
    passing: BTreeMap<JobId, Passing>,
    key: u64,
    exchange: u16,
    addresses: BTreeMap<ServerId, u16>,
    connections: BTreeMap<(ServerId, Medium), TcpStream>,
    mistake: Option<Mistake>,
}

impl<'s> Server<'s> {
    fn begin(
        scenario: &'s Scenario,
        id: ServerId,
        folder: &Path,
        orders: &mut impl Read,
        reports: &mut impl Write,
    ) -> Result<Self, Trouble> {
        let Ok(Some((Order::Begin { key, exchange, again, mistake }, _))) = receive(orders) else {
            return Err("only `faxsim live` starts servers".into());
        };
        let keeps_torn = mistake == Some(Mistake::KeepTorn);
        let store = Store::open(folder)?;
        let (journal, steps) = Journal::open(&folder.join(JOURNAL), again, keeps_torn)?;
        let (mut logic, mut noted) = (build_node(scenario, id), Noted::default());
        for taken in &steps {
            noted.takes(taken);
            for output in step(&mut logic, taken) {
                noted.does(&output);
            }
        }
        noted.waiting.clear();
        if let Some((job, page)) = store.keep_only(&noted.stored)? {
            let what = format!("page {} of job {} is missing from its spool", page + 1, job.0);
            return Err(what.into());
        }
        let (mail, port) = Mail::open(key)?;
        send(reports, &Report::Runs { port, steps: steps.len() }, &Pages::new())?;
        Ok(Self {
            scenario,
            id,
            logic,
            journal,
            store,
            noted,
            mail,
            passing: BTreeMap::new(),
            key,
            exchange,
            addresses: BTreeMap::new(),
            connections: BTreeMap::new(),
            mistake,
        })
    }

    fn work(&mut self, orders: &mut impl Read, reports: &mut impl Write) -> Result<(), Trouble> {
        while let Some((order, pages)) = receive(orders)? {
            let (report, pages) = match order {
                Order::Begin { .. } => return Err("it is already running".into()),
                Order::Address(server, port) => {
                    self.addresses.insert(server, port);
                    self.connections.retain(|(to, _), _| *to != server);
                    continue;
                }
                Order::Take(taken, until) => {
                    let (outputs, left) = self.take(&taken, pages, until)?;
                    let (left, pages): (Vec<_>, Vec<_>) = left.into_iter().unzip();
                    (Report::Done { outputs, left }, pages)
                }
                Order::List => {
                    let jobs: BTreeSet<_> =
                        self.store.pages()?.iter().map(|(job, _)| *job).collect_by_insertion();
                    (Report::Has(jobs.into_iter().collect()), Pages::new())
                }
            };
            send(reports, &report, &pages)?;
        }
        Ok(())
    }

    /// Takes a step. Returns what it does, and the pages that leave for others than servers, each with the number of its output.
    fn take(
        &mut self,
        taken: &Taken,
        pages: Pages,
        until: Option<usize>,
    ) -> Result<(Vec<Output>, Leaving), Trouble> {
        self.comes(taken, pages)?;
        // From here on the step has been taken, whatever happens to the server.
        let sends_first = self.mistake == Some(Mistake::SendFirst);
        if !sends_first {
            self.journal.write(taken)?;
        }
        self.noted.takes(taken);
        let outputs = step(&mut self.logic, taken);
        let mut left = Vec::new();
        for (number, output) in outputs.iter().enumerate().take(until.unwrap_or(usize::MAX)) {
            let pages = self.carry_out(output)?;
            left.extend(pages.into_iter().map(|page| (number, page)));
            self.noted.does(output);
        }
        if sends_first && until.is_none() {
            self.journal.write(taken)?;
        }
        Ok((outputs, left))
    }

    /// Pages are in the storage before the journal says that they have come.
    fn comes(&mut self, taken: &Taken, pages: Pages) -> Result<(), Trouble> {
        match taken.input {
            Input::Received { from, message } => {
                let pages = match from {
                    // Those of a quiet network are not sent one by one.
                    Node::Server(_) if matches!(message, Message::Heartbeat { .. }) => {
                        return Ok(());
                    }
                    Node::Server(from) => self.mail.wait_for(from, message, taken.pages)?,
                    Node::Terminal(_) | Node::Facsimile(_) => pages,
                };
                if let Some(job) = message.job().filter(|_| message.is_document()) {
                    for (page, file) in (0..).zip(&pages) {
                        self.store.keep(job, page, file)?;
                    }
                }
            }
            Input::Page { job, .. } => {
                // It is decoded as it comes in. The journal may say that it is stored, so that it has to be there.
                let [octets] = &pages[..] else { return Err("a page is missing".into()) };
                let page = PageImage::decode(octets, taken.coding(), taken.resolution());
                let file = store::file(&page.map_err(|error| error.to_string())?);
                self.store.keep(job, taken.page, &file)?;
            }
            Input::CallEnded { job, .. } => {
                self.forget_waiting(job)?;
                self.passing.remove(&job);
            }
            Input::StorageFailed => {
                self.store.keep_only(&Numbers::new())?;
            }
            _ => {}
        }
        Ok(())
    }

    /// The page of this job's call does not wait any longer. It is deleted unless it is stored, perhaps from an earlier call.
    fn forget_waiting(&self, job: JobId) -> io::Result<()> {
        match self.noted.waiting.get(&job) {
            Some(&page) if !self.noted.stored.contains(&(job, page)) => {
                self.store.delete(job, page)
            }
            _ => Ok(()),
        }
    }

    /// The files of a document, as far as it is stored.
    fn document(&self, job: JobId) -> io::Result<Pages> {
        self.noted.document(job).map(|page| self.store.page(job, page)).collect()
    }

    /// Does one thing. Returns the pages that leave for a client or a facsimile with that.
    fn carry_out(&mut self, output: &Output) -> io::Result<Pages> {
        match *output {
            Output::Send { to: Node::Server(to), message, way } => {
                let document = message.header().zip(message.job());
                let pages = match document {
                    Some((_, job)) => self.document(job)?,
                    None => Pages::new(),
                };
                if let Some((header, job)) = document
                    && header.purpose != HandoverPurpose::Mirror
                {
                    self.passing.insert(job, Passing { to, way });
                }
                self.send(to, way, &Letter::Message(message), &pages);
            }
            Output::Send { message, .. } if message.is_document() => {
                return message.job().map_or(Ok(Pages::new()), |job| self.document(job));
            }
            Output::Dial { job, to } => {
                let coding = negotiated_encoding(self.scenario, self.id, to);
                let coded = |file: Vec<u8>| {
                    let pages = image::read(&file).map_err(io::Error::other)?;
                    Ok(pages.iter().flat_map(|page| page.encode(coding)).collect())
                };
                return self.document(job)?.into_iter().map(coded).collect();
            }
            Output::Store { job, .. } | Output::Relay { job, .. } => {
                if let (Some(&page), Some(&Passing { to, way })) =
                    (self.noted.waiting.get(&job), self.passing.get(&job))
                {
                    let file = self.store.page(job, page)?;
                    self.send(to, way, &Letter::Page(job, page), &vec![file]);
                }
                if matches!(output, Output::Relay { .. }) {
                    self.forget_waiting(job)?;
                }
            }
            Output::Discard(job) => {
                let waiting = self.noted.waiting.get(&job).copied();
                for page in self.noted.document(job).filter(|page| Some(*page) != waiting) {
                    self.store.delete(job, page)?;
                }
            }
            Output::Abort { job, .. } => {
                self.passing.remove(&job);
            }
            _ => {}
        }
        Ok(Pages::new())
    }

    /// Sends a peer something. One that has stopped gets nothing, and the simulator knows.
    fn send(&mut self, to: ServerId, way: Medium, letter: &Letter, pages: &Pages) {
        if !self.connections.contains_key(&(to, way)) {
            let Ok(connection) = self.connect(to, way) else { return };
            self.connections.insert((to, way), connection);
        }
        let sent = self.connections.get_mut(&(to, way)).map(|it| send(it, letter, pages));
        if !matches!(sent, Some(Ok(()))) {
            self.connections.remove(&(to, way));
        }
    }

    fn connect(&self, to: ServerId, way: Medium) -> io::Result<TcpStream> {
        let port = match way {
            Medium::Lan => self.addresses.get(&to).copied().ok_or(io::ErrorKind::NotFound)?,
            Medium::Pstn => self.exchange,
        };
        let mut connection = TcpStream::connect((Ipv4Addr::LOCALHOST, port))?;
        connection.set_nodelay(true)?;
        if way == Medium::Pstn {
            send(&mut connection, &Letter::Number(to), &Pages::new())?;
        }
        let greeting = Letter::Greeting { key: self.key, from: self.id };
        send(&mut connection, &greeting, &Pages::new())?;
        Ok(connection)
    }
}
