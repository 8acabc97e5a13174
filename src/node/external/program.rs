//! A program that implements a protocol. Threads share its processes, and its replies are cached,
//! because a search repeats most requests.

use std::cell::RefCell;
use std::collections::{BTreeSet, HashMap};
use std::str::FromStr;
use std::sync::{Arc, Mutex, PoisonError, RwLock};

use serde_json::Value as Json;

use super::audit::Audit;
use super::error::{Exception, NodeError, Problem};
use super::fingerprint::fingerprint;
use super::process::{Process, ProcessStatus, StderrCapture, with_id};
use super::supervision::{fail, lock};
use super::wire::{Declaration, InvalidReply, Reply, Request, UnansweredOutput, VERSION};
use crate::node::systems::{ProgramIdentity, crash};

/// The cache is emptied when its requests and replies exceed this size.
const MAX_CACHE_BYTES: usize = 64 << 20;

thread_local! {
    /// The last reply on this thread whose outputs went to a driver.
    static LAST_EXECUTED: RefCell<Option<Arc<Exchange>>> = const { RefCell::new(None) };
}

/// A program with its arguments. It is split into words as by a POSIX shell, but runs without one.
#[derive(Clone, Debug)]
pub(crate) struct CommandLine {
    text: String,
    words: Vec<String>,
}

#[derive(Debug, thiserror::Error)]
pub(crate) enum CommandLineError {
    #[error("the command is empty")]
    Empty,
    #[error("the command has an unclosed quotation")]
    UnclosedQuotation,
}

impl FromStr for CommandLine {
    type Err = CommandLineError;

    fn from_str(text: &str) -> Result<Self, CommandLineError> {
        // On Windows, a backslash separates folders.
        let escaped = if cfg!(windows) { text.replace('\\', "/") } else { text.to_owned() };
        let words = shlex::split(&escaped).ok_or(CommandLineError::UnclosedQuotation)?;
        if words.is_empty() {
            return Err(CommandLineError::Empty);
        }
        Ok(Self { text: text.trim().to_owned(), words })
    }
}

impl CommandLine {
    pub(crate) fn text(&self) -> &str {
        &self.text
    }
}

/// A request with its reply.
pub(super) struct Exchange {
    pub(super) request: Arc<str>,
    /// The reply in canonical form.
    pub(super) reply_text: String,
    pub(super) reply: Reply,
    process: Arc<ProcessStatus>,
}

impl Exchange {
    pub(super) fn error(&self, problem: Problem) -> NodeError {
        self.process.error(problem, &with_id(&self.request, 1), Some(self.reply_text.clone()))
    }

    /// Notes that the outputs of the reply go to a driver next.
    pub(super) fn mark_as_executed(self: &Arc<Self>) {
        LAST_EXECUTED.set(Some(Arc::clone(self)));
    }
}

/// Ends the program with the error for a driver that has panicked with `message`, if it has executed
/// the outputs of a node on this thread. Drivers panic at requests such as a dial for an unknown job.
pub(crate) fn blame_last_reply(message: &str) {
    if let Some(exchange) = LAST_EXECUTED.take() {
        fail(exchange.error(Problem::Impossible(message.to_owned())));
    }
}

pub(super) struct Program {
    name: String,
    launcher: Launcher,
    declaration: Declaration,
    identity: ProgramIdentity,
    idle_processes: Mutex<Vec<Process>>,
    /// Repeats requests to show their standard error.
    echo_process: Mutex<Option<Process>>,
    cache: RwLock<Cache>,
    audit: Mutex<Audit>,
    unanswered: Mutex<BTreeSet<UnansweredOutput>>,
}

#[derive(Default)]
struct Cache {
    exchanges: HashMap<Arc<str>, Arc<Exchange>>,
    bytes: usize,
}

/// Starts the processes of a program.
struct Launcher {
    /// Names the program in errors.
    label: String,
    command: CommandLine,
}

/// A process that has answered `hello`.
struct Launched {
    process: Process,
    request: Arc<str>,
    reply: Json,
    fingerprint: String,
}

impl Launcher {
    fn launch(&self, capture: StderrCapture) -> Result<Launched, NodeError> {
        let mut process = Process::start(&self.label, &self.command.words, capture)?;
        let request = Request::Hello { version: VERSION }.to_text();
        let reply = process.exchange(&request)?;
        process.take_stderr();
        let fingerprint = fingerprint(&self.command.words, &reply.to_string());
        Ok(Launched { process, request, reply, fingerprint })
    }
}

impl Launched {
    fn error(&self, problem: Problem) -> NodeError {
        self.process.status().error(
            problem,
            &with_id(&self.request, 1),
            Some(self.reply.to_string()),
        )
    }
}

impl Program {
    /// Starts the first process, and reads what the program declares. The program is never freed,
    /// because policies refer to it.
    pub(super) fn start(name: String, command: CommandLine) -> Result<&'static Self, NodeError> {
        let launcher = Launcher { label: format!("`{name}` ({})", command.text), command };
        let first = launcher.launch(StderrCapture::Tail)?;
        let declaration = Declaration::parse(&first.reply).map_err(|it| first.error(it.into()))?;
        let command = launcher.command.text.clone();
        Ok(Box::leak(Box::new(Self {
            name,
            launcher,
            declaration,
            identity: ProgramIdentity::new(command, first.fingerprint),
            echo_process: Mutex::default(),
            idle_processes: Mutex::new(vec![first.process]),
            cache: RwLock::default(),
            audit: Mutex::default(),
            unanswered: Mutex::default(),
        })))
    }

    pub(super) fn name(&self) -> &str {
        &self.name
    }

    pub(super) fn words(&self) -> &[String] {
        &self.launcher.command.words
    }

    pub(super) const fn declaration(&self) -> &Declaration {
        &self.declaration
    }

    pub(super) const fn identity(&self) -> &ProgramIdentity {
        &self.identity
    }

    /// Returns the reply to `request`, or ends faxsim if the program fails. `request_type` is the
    /// type of its input, or the name of its invariant.
    pub(super) fn ask(&self, request: &Request<'_>, request_type: &str) -> Arc<Exchange> {
        let text = request.to_text();
        let cache = self.cache.read().unwrap_or_else(PoisonError::into_inner);
        if let Some(exchange) = cache.exchanges.get(&text) {
            return Arc::clone(exchange);
        }
        drop(cache);
        let exchange = self.ask_process(request, text).unwrap_or_else(|error| fail(error));
        let mut audit = lock(&self.audit);
        if !matches!(exchange.reply, Reply::Crashed(_)) && audit.record(request_type, &exchange) {
            audit.repeat_batch(|| self.start_process()).unwrap_or_else(|error| fail(error));
        }
        drop(audit);
        self.cache.write().unwrap_or_else(PoisonError::into_inner).insert(&exchange);
        exchange
    }

    fn ask_process(
        &self,
        request: &Request<'_>,
        text: Arc<str>,
    ) -> Result<Arc<Exchange>, NodeError> {
        let idle_process = lock(&self.idle_processes).pop();
        let mut process = idle_process.map_or_else(|| self.start_process(), Ok)?;
        let json = match process.exchange(&text) {
            Err(error) if crash::is_caught() && matches!(request, Request::Step { .. }) => {
                let reply = Reply::Crashed(self.reproduce(&text, error)?);
                let process = Arc::clone(process.status());
                return Ok(Arc::new(Exchange {
                    request: text,
                    reply_text: String::new(),
                    reply,
                    process,
                }));
            }
            result => result?,
        };
        let reply_text = json.to_string();
        let status = Arc::clone(process.status());
        lock(&self.idle_processes).push(process);
        lock(&self.unanswered).extend(self.declaration.unanswered_outputs(&json));
        match Reply::parse(request, json, &self.declaration) {
            Ok(reply) => {
                Ok(Arc::new(Exchange { request: text, reply_text, reply, process: status }))
            }
            Err(invalid) => Err(status.error(invalid.into(), &with_id(&text, 1), Some(reply_text))),
        }
    }

    /// Returns the exception behind `error`, if `request` also ends another process.
    fn reproduce(&self, request: &Arc<str>, error: NodeError) -> Result<Exception, NodeError> {
        let Problem::Ended(status) = &error.0.problem else { return Err(error) };
        match self.echo(request) {
            (Err(_), stderr) => Ok(Exception { status: status.clone(), stderr }),
            (Ok(_), _) => Err(error),
        }
    }

    /// Repeats `request` past the cache. Returns the reply, and the standard error that it causes.
    pub(super) fn echo(&self, request: &Arc<str>) -> (Result<Json, NodeError>, String) {
        let idle_process = lock(&self.echo_process).take();
        let mut process = match idle_process {
            Some(process) => process,
            None => {
                self.launcher
                    .launch(StderrCapture::EachRequest)
                    .unwrap_or_else(|error| fail(error))
                    .process
            }
        };
        let reply = process.exchange(request);
        let stderr = process.take_stderr();
        *lock(&self.echo_process) = reply.is_ok().then_some(process);
        (reply, stderr)
    }

    fn start_process(&self) -> Result<Process, NodeError> {
        let launched = self.launcher.launch(StderrCapture::Tail)?;
        if launched.fingerprint == self.identity.fingerprint {
            return Ok(launched.process);
        }
        let problem = match Declaration::parse(&launched.reply) {
            Ok(declaration) if declaration == self.declaration => Problem::Changed,
            _ => Problem::HiddenState {
                second_reply: "the first process had declared otherwise".into(),
            },
        };
        Err(launched.error(problem))
    }

    /// Returns the outputs so far whose answers are missing from the program's `inputs`.
    pub(super) fn unanswered_outputs(&self) -> BTreeSet<UnansweredOutput> {
        lock(&self.unanswered).clone()
    }

    /// Completes the search for hidden state in the requests so far.
    pub(super) fn audit(&self) -> Result<(), NodeError> {
        lock(&self.audit).repeat_all(|| self.start_process())
    }

    /// Closes the input of all processes.
    pub(super) fn close(&self) {
        lock(&self.idle_processes).clear();
        *lock(&self.echo_process) = None;
        *lock(&self.audit) = Audit::default();
    }
}

impl Cache {
    fn insert(&mut self, exchange: &Arc<Exchange>) {
        // The reply is also kept in parsed form.
        self.bytes += exchange.request.len() + 3 * exchange.reply_text.len();
        if self.bytes > MAX_CACHE_BYTES {
            *self = Self::default();
        }
        self.exchanges.insert(Arc::clone(&exchange.request), Arc::clone(exchange));
    }
}

impl From<InvalidReply> for Problem {
    fn from(invalid: InvalidReply) -> Self {
        Self::InvalidReply(invalid.to_string())
    }
}
