//! One process of a node's program, which answers one line with one line.

use std::collections::VecDeque;
use std::env;
use std::fs::File;
use std::io::{self, BufRead as _, BufReader, Read as _, Seek as _, Write as _};
use std::process::{Child, ChildStderr, ChildStdin, ChildStdout, Command, ExitStatus, Stdio};
use std::sync::{Arc, Mutex};
use std::thread;
use std::time::{Duration, Instant};

use serde_json::Value as Json;

use super::error::{NodeError, Problem, Report};
use super::supervision::{self, lock};

/// Unless this variable has a value, each Python process orders a set of strings in its own way.
const PYTHON_HASH_SEED: &str = "PYTHONHASHSEED";
const MAX_LINE_MEGABYTES: u64 = 16;
/// How much of the end of standard error is kept.
const STDERR_BYTES: usize = 8_192;
/// How long a process that has closed its output may take to exit.
const EXIT_TIME: Duration = Duration::from_secs(1);
/// How long the last of standard error may take to arrive.
const STDERR_DELAY: Duration = Duration::from_millis(100);

/// How much of a process's standard error is kept.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum StderrCapture {
    /// Its end, which may lag behind the replies.
    Tail,
    /// Exactly what each request has caused, for [`Process::take_stderr`].
    EachRequest,
}

pub(super) struct Process {
    /// A write to a file, unlike one to a pipe, is visible as soon as the reply is.
    stderr_file: Option<File>,
    stdin: ChildStdin,
    stdout: BufReader<ChildStdout>,
    status: Arc<ProcessStatus>,
    request_count: u64,
}

/// The status of a process, shared with other threads.
pub(super) struct ProcessStatus {
    /// The name of the policy, and the command of its program.
    node: String,
    child: Mutex<Child>,
    stderr: Arc<Mutex<VecDeque<u8>>>,
    /// The request that is being answered, and how long that has taken.
    pending: Mutex<Option<(Arc<str>, Duration)>>,
}

impl Process {
    /// Starts a process. `words` are the program and its arguments, and `node` names it in errors.
    pub(super) fn start(
        node: &str,
        words: &[String],
        capture: StderrCapture,
    ) -> Result<Self, NodeError> {
        Self::spawn(node, words, capture).map_err(|error| {
            let node = node.to_owned();
            let problem = Problem::CannotStart(error);
            let stderr = String::new();
            NodeError(Box::new(Report { node, problem, request: None, reply: None, stderr }))
        })
    }

    fn spawn(node: &str, words: &[String], capture: StderrCapture) -> io::Result<Self> {
        let stderr_file =
            (capture == StderrCapture::EachRequest).then(tempfile::tempfile).transpose()?;
        let stderr = match &stderr_file {
            Some(file) => file.try_clone()?.into(),
            None => Stdio::piped(),
        };
        let mut command = Command::new(&words[0]);
        command.args(&words[1..]).stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(stderr);
        if env::var_os(PYTHON_HASH_SEED).is_none_or(|seed| seed.is_empty()) {
            command.env(PYTHON_HASH_SEED, "0");
        }
        let mut pipes = None;
        let status = supervision::spawn(&mut command, |mut child| {
            pipes = child.stdin.take().zip(child.stdout.take());
            let stderr = child.stderr.take().map_or_default(keep_end_of);
            ProcessStatus {
                node: node.to_owned(),
                child: child.into(),
                stderr,
                pending: None.into(),
            }
        })?;
        let (stdin, stdout) = pipes.expect("input and output are piped");
        Ok(Self { stderr_file, stdin, stdout: BufReader::new(stdout), status, request_count: 0 })
    }

    /// Returns what the process has written to its standard error since the last call.
    pub(super) fn take_stderr(&mut self) -> String {
        let mut bytes = Vec::new();
        if let Some(file) = &mut self.stderr_file {
            // The process shares the position in the file.
            let _ = file.rewind().and_then(|()| file.read_to_end(&mut bytes));
            let _ = file.set_len(0).and_then(|()| file.rewind());
        }
        String::from_utf8_lossy(&bytes).into_owned()
    }

    pub(super) const fn status(&self) -> &Arc<ProcessStatus> {
        &self.status
    }

    /// Sends `request`, a JSON object without an `id`. Returns the reply without its `id`, and with
    /// the keys of all objects sorted.
    pub(super) fn exchange(&mut self, request: &Arc<str>) -> Result<Json, NodeError> {
        self.request_count += 1;
        let id = self.request_count;
        *lock(&self.status.pending) = Some((Arc::clone(request), Duration::ZERO));
        let line = self.send_and_receive(&with_id(request, id));
        *lock(&self.status.pending) = None;
        let parsed = parse_reply(&line, id, || self.status.describe_end());
        parsed.map_err(|problem| {
            supervision::yield_to_first_failure();
            let reply = (!line.is_empty()).then(|| String::from_utf8_lossy(&line).into_owned());
            self.status.error(problem, &with_id(request, id), reply)
        })
    }

    /// Returns the next line of output, which is incomplete if the process has ended or floods.
    fn send_and_receive(&mut self, request: &str) -> Vec<u8> {
        // A process that takes no more input may still have printed the reason.
        let _ = self.stdin.write_all(request.as_bytes());
        let mut line = Vec::new();
        let _ =
            (&mut self.stdout).take(MAX_LINE_MEGABYTES * 1_000_000).read_until(b'\n', &mut line);
        line
    }
}

/// Returns the line for `request`, a JSON object that has other keys.
pub(super) fn with_id(request: &str, id: u64) -> String {
    format!("{{\"id\":{id},{}\n", &request[1..])
}

fn parse_reply(line: &[u8], id: u64, describe_end: impl Fn() -> String) -> Result<Json, Problem> {
    if line.len() as u64 >= MAX_LINE_MEGABYTES * 1_000_000 {
        return Err(Problem::Flood(MAX_LINE_MEGABYTES));
    }
    if !line.ends_with(b"\n") {
        return Err(Problem::Ended(describe_end()));
    }
    // Some runtimes on Windows start their output with a byte order mark.
    let line = line.trim_prefix("\u{feff}".as_bytes());
    let mut reply: Json = serde_json::from_slice(line).map_err(Problem::NotJson)?;
    if reply.as_object_mut().and_then(|keys| keys.remove("id")) != Some(id.into()) {
        return Err(Problem::WrongId(id));
    }
    reply.sort_all_objects();
    Ok(reply)
}

/// Reads `stderr` on a thread of its own, so that the process never blocks on it.
fn keep_end_of(mut stderr: ChildStderr) -> Arc<Mutex<VecDeque<u8>>> {
    let kept = Arc::new(Mutex::new(VecDeque::new()));
    let shared = Arc::clone(&kept);
    thread::spawn(move || {
        let mut chunk = [0; STDERR_BYTES];
        while let Ok(count @ 1..) = stderr.read(&mut chunk) {
            let mut kept = lock(&shared);
            kept.extend(&chunk[..count]);
            let excess = kept.len().saturating_sub(STDERR_BYTES);
            kept.drain(..excess);
        }
    });
    kept
}

impl ProcessStatus {
    /// Builds the error for a `problem` with `request`.
    pub(super) fn error(
        &self,
        problem: Problem,
        request: &str,
        reply: Option<String>,
    ) -> NodeError {
        // The thread that reads standard error lets go of it at the end.
        let deadline = Instant::now() + STDERR_DELAY;
        while Arc::strong_count(&self.stderr) > 1 && Instant::now() < deadline {
            thread::sleep(Duration::from_millis(1));
        }
        let stderr = String::from_utf8_lossy(lock(&self.stderr).make_contiguous()).into_owned();
        let node = self.node.clone();
        let request = Some(request.to_owned());
        NodeError(Box::new(Report { node, problem, request, reply, stderr }))
    }

    pub(super) fn error_for_pending_request(&self, problem: Problem) -> NodeError {
        let request = lock(&self.pending).as_ref().map(|(request, _)| with_id(request, 1));
        self.error(problem, &request.unwrap_or_default(), None)
    }

    /// Adds `time` to the wait for the pending reply, and returns the total. It is zero if no reply
    /// is pending.
    pub(super) fn add_waiting_time(&self, time: Duration) -> Duration {
        lock(&self.pending).as_mut().map_or(Duration::ZERO, |(_, waited)| {
            *waited += time;
            *waited
        })
    }

    /// Waits for the process to exit. Returns `None` if it is still running at the `deadline`.
    pub(super) fn wait_until(&self, deadline: Instant) -> Option<ExitStatus> {
        loop {
            let status = lock(&self.child).try_wait().ok()?;
            if status.is_some() || Instant::now() >= deadline {
                return status;
            }
            thread::sleep(Duration::from_millis(1));
        }
    }

    pub(super) fn kill(&self) {
        let mut child = lock(&self.child);
        let _ = child.kill();
        let _ = child.wait();
    }

    fn describe_end(&self) -> String {
        let status = self.wait_until(Instant::now() + EXIT_TIME);
        status.map_or_else(|| "it closed its standard output".to_owned(), |it| it.to_string())
    }
}
