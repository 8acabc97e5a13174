//! Watches all processes of nodes: reports one that hangs, and makes sure that none outlives faxsim.

use std::io;
use std::process::{Child, Command};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};
use std::thread;
use std::time::{Duration, Instant};

use super::error::{NodeError, Problem};
use super::process::ProcessStatus;

/// Reports a failure, and ends the program.
pub(crate) type FailureHandler = fn(NodeError) -> !;

/// The watchdog counts these intervals instead of reading a clock, so that suspending faxsim is no
/// timeout.
const TICK: Duration = Duration::from_millis(50);
/// How long a process may take to end by itself once its input is closed.
const EXIT_TIME: Duration = Duration::from_millis(500);

static ON_FAILURE: OnceLock<FailureHandler> = OnceLock::new();
static TIMEOUT: OnceLock<Duration> = OnceLock::new();
/// Stays locked from the first failure until the program ends.
static FIRST_FAILURE: Mutex<()> = Mutex::new(());
static FAMILY: Mutex<Family> =
    Mutex::new(Family { processes: Vec::new(), guardian: None, has_ended: false });

struct Family {
    processes: Vec<Arc<ProcessStatus>>,
    /// Leads the process group of all nodes, and kills that group when its input is closed. The
    /// input is closed even if faxsim is killed, and the group includes the nodes' own children.
    guardian: Option<Child>,
    has_ended: bool,
}

pub(super) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Starts the watchdog.
pub(super) fn start(timeout: Duration, on_failure: FailureHandler) {
    let _ = ON_FAILURE.set(on_failure);
    let _ = TIMEOUT.set(timeout);
    thread::spawn(move || {
        loop {
            thread::sleep(TICK);
            let family = lock(&FAMILY);
            if family.has_ended {
                return;
            }
            let hung =
                family.processes.iter().find(|it| it.add_waiting_time(TICK) > timeout).cloned();
            drop(family);
            if let Some(process) = hung {
                fail(process.error_for_pending_request(Problem::Timeout(timeout)));
            }
        }
    });
}

/// Ends all processes, and then the program. Only the first failure is reported, because ending the
/// processes makes other threads fail too.
pub(super) fn fail(error: NodeError) -> ! {
    let _only_this_thread = lock(&FIRST_FAILURE);
    end_all();
    ON_FAILURE.get().expect("supervision starts before any process")(error)
}

/// Never returns if [`fail`] has been called, because that is then why a process has ended.
pub(super) fn yield_to_first_failure() {
    drop(lock(&FIRST_FAILURE));
}

/// Returns the time that a program may take for one reply.
pub(crate) fn timeout() -> Duration {
    TIMEOUT.get().copied().unwrap_or_default()
}

/// Starts `command` in the supervised group. `describe` takes over the child.
pub(super) fn spawn(
    command: &mut Command,
    describe: impl FnOnce(Child) -> ProcessStatus,
) -> io::Result<Arc<ProcessStatus>> {
    let mut family = lock(&FAMILY);
    if family.has_ended {
        return Err(io::Error::other("faxsim is ending"));
    }
    family.isolate(command)?;
    let status = Arc::new(describe(command.spawn()?));
    family.processes.push(Arc::clone(&status));
    Ok(status)
}

impl Family {
    /// Puts the command's process into the nodes' own group, which Ctrl-C does not reach.
    #[cfg(unix)]
    fn isolate(&mut self, command: &mut Command) -> io::Result<()> {
        use std::os::unix::process::CommandExt as _;
        use std::process::Stdio;

        let guardian = match self.guardian.take() {
            Some(guardian) => guardian,
            None => Command::new("/bin/sh")
                .args(["-c", "trap '' HUP INT TERM; read -r line; kill -s KILL 0"])
                .stdin(Stdio::piped())
                .stdout(Stdio::null())
                .stderr(Stdio::null())
                .process_group(0)
                .spawn()?,
        };
        command.process_group(self.guardian.insert(guardian).id() as i32);
        Ok(())
    }

    #[cfg(not(unix))]
    #[expect(clippy::unused_self, clippy::unnecessary_wraps, reason = "as on Unix")]
    fn isolate(&mut self, command: &mut Command) -> io::Result<()> {
        /// `CREATE_NEW_PROCESS_GROUP` in the documentation of `CreateProcess`.
        const NEW_PROCESS_GROUP: u32 = 0x200;
        std::os::windows::process::CommandExt::creation_flags(command, NEW_PROCESS_GROUP);
        Ok(())
    }
}

/// Kills all processes, and waits for them.
pub(super) fn end_all() {
    let mut family = lock(&FAMILY);
    family.has_ended = true;
    if let Some(mut guardian) = family.guardian.take() {
        // This closes its input first.
        let _ = guardian.wait();
    }
    for process in family.processes.drain(..) {
        process.kill();
    }
}

/// Like [`end_all`], but first lets processes whose input is closed end by themselves. They may have
/// files to write, such as a coverage report.
pub(super) fn end_all_gently() {
    let deadline = Instant::now() + EXIT_TIME;
    let processes = lock(&FAMILY).processes.clone();
    for process in processes {
        process.wait_until(deadline);
    }
    end_all();
}
