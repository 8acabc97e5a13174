//! Runs simulations interactively, with a progress bar and cancellation by Ctrl-C.

use std::cell::RefCell;
use std::num::NonZeroUsize;
use std::panic;
use std::sync::{Once, OnceLock};
use std::time::{Duration, Instant};

use indicatif::{HumanDuration, ProgressBar, ProgressDrawTarget, ProgressStyle};

use super::exit::{Exit, Failure};
use super::interrupts;
pub(super) use super::interrupts::is_interrupted;
use super::output::progress_lines;
pub(super) use crate::analysis::store::thread_count;
use crate::base::in_order;
use crate::base::units::Time;
use crate::node::external;
use crate::node::systems::{crash, step_log};
use crate::record::Results;
use crate::report::format;
use crate::scenario::{Scenario, ScenarioError};
use crate::simulation::{self, Observer, Progress, RunStopped};
use crate::trace::{DrivenRun, RunDriver, RunError, ScenarioRun};

/// Runs shorter than this show no progress bar.
const PROGRESS_DELAY: Duration = Duration::from_secs(1);

/// Holds an observer's first write error. Filling it stops the run.
pub(super) type ErrorSlot = RefCell<Option<Failure>>;

/// Runs the scenario to its end, unless the user interrupts it.
pub(super) fn run(scenario: &Scenario) -> Result<Results, Failure> {
    let run = |progress: Progress| simulation::try_run(scenario, &mut (), progress);
    let finished = drive(scenario, &|| true, run)?;
    Ok(finished.expect("the run was not cancelled").results(scenario))
}

/// Like [`run`], for a `recorded_run` whose observers write files. Stops and fails as soon as
/// `error_slot` holds an error.
pub(super) fn run_writing<T>(
    scenario: &Scenario,
    error_slot: &ErrorSlot,
    recorded_run: impl FnOnce(Progress) -> Result<T, RunStopped>,
) -> Result<T, Failure> {
    let finished = drive(scenario, &|| error_slot.borrow().is_none(), recorded_run)?;
    match error_slot.take() {
        Some(failure) => Err(failure),
        None => Ok(finished.expect("the run was not cancelled")),
    }
}

/// Runs the scenario with `observer` for as long as `should_continue` returns true.
pub(super) fn observe(
    scenario: &Scenario,
    observer: &mut dyn Observer,
    should_continue: &dyn Fn() -> bool,
) -> Result<(), Failure> {
    Ok(ScenarioRun::new(scenario, &ConsoleDriver).observe_while(observer, should_continue)?)
}

/// Drives runs with a progress bar, and cancels them on Ctrl-C.
pub(super) struct ConsoleDriver;

impl RunDriver for ConsoleDriver {
    fn drive(&self, scenario: &Scenario, run: DrivenRun<'_>) -> Result<(), RunError> {
        drive(scenario, &|| true, run).map(drop)
    }
}

impl From<RunError> for Failure {
    fn from(error: RunError) -> Self {
        match error {
            RunError::Interrupted => Self::interrupted(),
            RunError::LimitExceeded(error) => Self::new(Exit::Usage, error),
            RunError::Setup(message) => Self::new(Exit::Vacuous, message),
        }
    }
}

impl From<RunStopped> for Failure {
    fn from(stopped: RunStopped) -> Self {
        RunError::from(stopped).into()
    }
}

/// The error of the first of several parallel runs that has exceeded a limit. That decides the
/// command's result, so the others need not finish.
#[derive(Default)]
pub(super) struct FirstLimitError(OnceLock<ScenarioError>);

impl FirstLimitError {
    /// Returns whether runs should stop, because of a limit or of Ctrl-C.
    pub(super) fn should_stop(&self) -> bool {
        self.0.get().is_some() || is_interrupted()
    }

    /// Returns the output of a run, unless runs should stop.
    pub(super) fn check<T>(&self, result: Result<T, RunStopped>) -> Option<T> {
        match result {
            Ok(output) if !self.should_stop() => Some(output),
            Ok(_) | Err(RunStopped::Cancelled) => None,
            Err(RunStopped::LimitExceeded(error)) => {
                self.0.get_or_init(|| error);
                None
            }
        }
    }

    /// Returns why some runs have no output.
    pub(super) fn reason(&self) -> RunError {
        self.0.get().cloned().map_or(RunError::Interrupted, RunError::LimitExceeded)
    }
}

/// Calls `run` with a progress callback that updates a progress bar. The callback cancels the run
/// on Ctrl-C, or once `should_continue` returns false. Only Ctrl-C and an exceeded limit are
/// returned as errors.
fn drive<T>(
    scenario: &Scenario,
    should_continue: &dyn Fn() -> bool,
    run: impl FnOnce(Progress) -> Result<T, RunStopped>,
) -> Result<Option<T>, RunError> {
    install_interrupt_handler()?;
    let mut bar = TimeProgress::new(scenario);
    let finished = run(&mut |now| {
        bar.update(now);
        !is_interrupted() && should_continue()
    });
    bar.clear();
    match finished {
        Err(RunStopped::LimitExceeded(error)) => Err(RunError::LimitExceeded(error)),
        _ if is_interrupted() => Err(RunError::Interrupted),
        finished => Ok(finished.ok()),
    }
}

/// Applies `work` to all `items` in parallel and returns the results in the order of `items`.
/// `threads` defaults to the number of processors, and `label` names the items on the progress bar.
///
/// `work` receives a progress callback, whose argument of type `A` is ignored. If the callback
/// returns false, `work` should stop early and fail.
pub(super) fn run_parallel<T: Sync, A, R: Send>(
    items: &[T],
    threads: Option<NonZeroUsize>,
    label: &str,
    work: impl Fn(&T, &mut dyn FnMut(A) -> bool) -> Result<R, RunStopped> + Sync,
) -> Result<Vec<R>, Failure> {
    install_interrupt_handler()?;
    let bar = CountProgress::new(items.len(), label);
    let limit_error = FirstLimitError::default();
    let results = in_order::map(items, thread_count(threads), |item| {
        let mut progress = |_| {
            bar.show_if_due();
            !limit_error.should_stop()
        };
        if limit_error.should_stop() {
            return None;
        }
        let result = work(item, &mut progress);
        bar.increment();
        limit_error.check(result)
    });
    bar.clear();
    results.into_iter().collect::<Option<_>>().ok_or_else(|| limit_error.reason().into())
}

/// Silences the panics that a checker reports as violations, and blames a node's program for those
/// that it has caused. Only the first call has an effect.
pub(super) fn install_panic_hook() {
    static INSTALLED: Once = Once::new();
    INSTALLED.call_once(|| {
        let default_hook = panic::take_hook();
        panic::set_hook(Box::new(move |panic| {
            if !crash::is_caught() {
                external::blame_last_reply(panic.payload_as_str().unwrap_or_default());
                default_hook(panic);
            } else if let Some(location) = panic.location() {
                step_log::add_line(format!("panics at {location}."));
            }
        }));
    });
}

/// A progress bar that counts finished items. If standard error is no terminal, it gets lines instead.
pub(super) struct CountProgress {
    started: Instant,
    bar: ProgressBar,
    /// Ensures that the draw target is set only once, so that the threads do not contend for the
    /// bar's lock.
    reveal: Once,
    kind: CountKind,
}

#[derive(Clone, Copy)]
enum CountKind {
    /// A known number of items.
    Items,
    /// The items of a task that cannot tell how many it needs.
    OpenEnded(&'static str),
    /// The percentage of a budget. Most searches end long before it is spent.
    Budget,
}

impl CountProgress {
    /// Creates a hidden bar for `count` items, which `label` names.
    pub(super) fn new(count: usize, label: &str) -> Self {
        let bar = ProgressBar::hidden();
        bar.set_length(count as u64);
        bar.set_message(label.to_owned());
        let label = label.replace('{', "{{").replace('}', "}}");
        let style = format!("{{wide_bar}} {{pos}} of {{len}} {label}, {{eta}} left");
        bar.set_style(ProgressStyle::with_template(&style).expect("the template is valid"));
        Self { started: Instant::now(), bar, reveal: Once::new(), kind: CountKind::Items }
    }

    /// Creates a hidden counter for the runs of a `task` that cannot tell how many it needs.
    pub(super) fn open_ended(task: &'static str) -> Self {
        let progress = Self { kind: CountKind::OpenEnded(task), ..Self::new(0, "") };
        let style = format!("{{spinner}} {task}: {{pos}} {{msg}}, {{elapsed}}");
        progress
            .bar
            .set_style(ProgressStyle::with_template(&style).expect("the template is valid"));
        progress
    }

    /// Creates a hidden bar for the budget of a search.
    pub(super) fn of_budget() -> Self {
        let progress = Self { kind: CountKind::Budget, ..Self::new(100, "") };
        let style = ProgressStyle::with_template("{spinner} {pos} % of the budget: {wide_msg}");
        progress.bar.set_style(style.expect("the template is valid"));
        progress
    }

    /// Sets the `fraction` of the budget that is spent.
    pub(super) fn set_spent(&self, fraction: f64) {
        self.bar.set_position((100.0 * fraction) as u64);
    }

    /// Returns whether the user has waited for [`PROGRESS_DELAY`].
    pub(super) fn is_due(&self) -> bool {
        self.started.elapsed() >= PROGRESS_DELAY
    }

    pub(super) fn set_stage(&self, stage: &str) {
        self.bar.set_message(stage.to_owned());
    }

    /// Makes the bar visible once [`PROGRESS_DELAY`] has passed.
    pub(super) fn show_if_due(&self) {
        if self.is_due() {
            self.reveal.call_once(|| self.bar.set_draw_target(ProgressDrawTarget::stderr()));
        }
        progress_lines::print_if_due(&|| self.describe());
    }

    fn describe(&self) -> String {
        let position = self.bar.position();
        let label = self.bar.message();
        match self.kind {
            CountKind::Items => {
                format!("{position} of {} {label}", self.bar.length().unwrap_or(position))
            }
            CountKind::OpenEnded(task) => format!("{task}: {position} {label}"),
            CountKind::Budget => format!("{position} % of the budget: {label}"),
        }
    }

    /// Counts one finished item.
    pub(super) fn increment(&self) {
        self.bar.inc(1);
        self.show_if_due();
    }

    /// Hides the bar during `task`, which may print. Threads that count an item wait meanwhile.
    pub(super) fn suspend<R>(&self, task: impl FnOnce() -> R) -> R {
        self.bar.suspend(task)
    }

    /// Removes the bar from the terminal.
    pub(super) fn clear(&self) {
        self.bar.finish_and_clear();
    }
}

/// Makes Ctrl-C cancel the current run instead of terminating the process.
pub(super) fn listen_for_interrupts() -> Result<(), Failure> {
    Ok(install_interrupt_handler()?)
}

/// Like [`listen_for_interrupts`], but returns the library's error type. Only the first call has an
/// effect.
pub(super) fn install_interrupt_handler() -> Result<(), RunError> {
    let result = interrupts::install_handler();
    result.map_err(|error| RunError::Setup(format!("cannot install the Ctrl-C handler: {error}")))
}

/// A progress bar for the simulated time of one run. Shown on standard error if that is a terminal.
pub(super) struct TimeProgress {
    started: Instant,
    end: Time,
    bar: ProgressBar,
}

impl TimeProgress {
    pub(super) fn new(scenario: &Scenario) -> Self {
        Self {
            started: Instant::now(),
            end: Time::ZERO + scenario.length,
            bar: ProgressBar::hidden(),
        }
    }

    pub(super) fn update(&mut self, now: Time) {
        let elapsed = self.started.elapsed();
        if elapsed < PROGRESS_DELAY {
            return;
        }
        if self.bar.length().is_none() {
            let style = ProgressStyle::with_template("{wide_bar} {msg}");
            self.bar = ProgressBar::new(self.end.as_nanos())
                .with_style(style.expect("the template is valid"));
        }
        let fraction_done = now.as_secs_f64() / self.end.as_secs_f64();
        // With very many servers, processing the events at time zero can take longer than
        // `PROGRESS_DELAY`. Then `fraction_done` is still 0, and there is no estimate.
        let remaining = Duration::try_from_secs_f64(
            elapsed.as_secs_f64() * (1.0 - fraction_done) / fraction_done,
        );
        let remaining = remaining
            .map_or(String::new(), |remaining| format!(", {} left", HumanDuration(remaining)));
        let [now_text, end_text] = [now, self.end].map(|at| format::span(at.as_secs_f64()));
        self.bar.set_message(format!("{now_text} of {end_text}{remaining}"));
        self.bar.set_position(now.as_nanos());
        progress_lines::print_if_due(&|| format!("{now_text} of {end_text} simulated"));
    }

    pub(super) fn clear(&self) {
        self.bar.finish_and_clear();
    }
}
