//! A run in front of a user: a bar that shows how far it is, and Ctrl-C, which stops it. Never
//! knows what a run is for.

use std::cell::RefCell;
use std::num::NonZeroUsize;
use std::panic;
use std::sync::Once;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;
use std::time::{Duration, Instant};

use indicatif::{HumanDuration, ProgressBar, ProgressDrawTarget, ProgressStyle};

use super::exit::{Exit, Failure};
use crate::experiment::in_order;
use crate::record::Results;
use crate::record::time_series::TimeSeries;
use crate::report::format;
use crate::scenario::Scenario;
use crate::simulation::{self, Observer, Progress};
use crate::trace::{RunDriver, RunError, ScenarioRun};
use crate::units::Time;

/// A run that takes less shows no bar.
const PATIENCE: Duration = Duration::from_secs(1);

static INTERRUPTED: AtomicBool = AtomicBool::new(false);

/// Why an observer wants the run to be stopped: what it writes can't be written any more.
pub(super) type Trouble = RefCell<Option<Failure>>;

/// Runs the scenario to its end, unless the user interrupts it.
pub(super) fn run(scenario: &Scenario) -> Result<Results, Failure> {
    let run = |progress: Progress| simulation::run(scenario, &mut (), progress);
    let finished = drive(scenario, &|| true, run)?;
    Ok(finished.expect("a run that nobody stopped").results(scenario))
}

/// The same, with the course of the run; the observer watches beside, unless there is trouble.
pub(super) fn run_with_course(
    scenario: &Scenario,
    observer: &mut dyn Observer,
    trouble: &Trouble,
) -> Result<(Results, TimeSeries), Failure> {
    let finished = drive(scenario, &|| trouble.borrow().is_none(), |progress| {
        simulation::results_with_time_series(scenario, observer, progress)
    })?;
    match trouble.take() {
        Some(failure) => Err(failure),
        None => Ok(finished.expect("a run that nobody stopped")),
    }
}

/// Runs the scenario for as long as the observer wants to see more.
pub(super) fn look(
    scenario: &Scenario,
    observer: &mut dyn Observer,
    wanted: &dyn Fn() -> bool,
) -> Result<(), Failure> {
    Ok(ScenarioRun::new(scenario, &Console).observe_while(observer, wanted)?)
}

/// Drives runs with a progress bar, and cancels them on Ctrl-C.
pub(super) struct Console;

impl RunDriver for Console {
    fn drive(&self, scenario: &Scenario, run: &mut dyn FnMut(Progress)) -> Result<(), RunError> {
        let run = |progress: Progress| {
            run(progress);
            Some(())
        };
        drive(scenario, &|| true, run).map(drop)
    }
}

impl From<RunError> for Failure {
    fn from(error: RunError) -> Self {
        match error {
            RunError::Interrupted => Self::interrupted(),
            RunError::Setup(message) => Self::new(Exit::Vacuous, message),
        }
    }
}

fn drive<T>(
    scenario: &Scenario,
    wanted: &dyn Fn() -> bool,
    run: impl FnOnce(Progress) -> Option<T>,
) -> Result<Option<T>, RunError> {
    install_interrupt_handler()?;
    let mut bar = Bar::new(scenario);
    let finished = run(&mut |now| {
        bar.show(now);
        !interrupted() && wanted()
    });
    bar.remove();
    if interrupted() { Err(RunError::Interrupted) } else { Ok(finished) }
}

/// So many threads, or as many as there are processors.
pub(super) fn threads(jobs: Option<NonZeroUsize>) -> NonZeroUsize {
    jobs.or_else(|| thread::available_parallelism().ok()).unwrap_or(NonZeroUsize::MIN)
}

/// Works off a list by so many threads, or as many as there are processors; what comes of it is in the order
/// of the list. `what` says what is counted on the bar. `work` stops early when its argument says that no
/// more is wanted.
pub(super) fn all<T: Sync, A, R: Send>(
    list: &[T],
    jobs: Option<NonZeroUsize>,
    what: &str,
    work: impl Fn(&T, &mut dyn FnMut(A) -> bool) -> Option<R> + Sync,
) -> Result<Vec<R>, Failure> {
    Ok(try_all(list, jobs, what, work)?)
}

/// Like [`all`], with the library's error type.
pub(super) fn try_all<T: Sync, A, R: Send>(
    list: &[T],
    jobs: Option<NonZeroUsize>,
    what: &str,
    work: impl Fn(&T, &mut dyn FnMut(A) -> bool) -> Option<R> + Sync,
) -> Result<Vec<R>, RunError> {
    install_interrupt_handler()?;
    let steps = Steps::new(list.len(), what);
    let done = in_order::map(list, threads(jobs), |item| {
        let mut progress = |_| {
            steps.show();
            !interrupted()
        };
        let done = if interrupted() { None } else { work(item, &mut progress) };
        steps.one_more();
        done
    });
    steps.remove();
    done.into_iter().collect::<Option<_>>().ok_or(RunError::Interrupted)
}

/// Does work in which a panic is the breach of a law, and told as such, not by itself.
pub(super) fn without_panics_told<T>(work: impl FnOnce() -> T) -> T {
    let told_by = panic::take_hook();
    panic::set_hook(Box::new(|_| {}));
    let done = work();
    panic::set_hook(told_by);
    done
}

/// How much of a list is done, on standard error where that is a terminal.
pub(super) struct Steps {
    begun: Instant,
    bar: ProgressBar,
    /// Drawing it is asked for once: all threads would wait for each other otherwise.
    drawn: Once,
}

impl Steps {
    /// None of so many; `what` says what they are.
    pub(super) fn new(count: usize, what: &str) -> Self {
        let bar = ProgressBar::hidden();
        bar.set_length(count as u64);
        let what = what.replace('{', "{{").replace('}', "}}");
        let style = format!("{{wide_bar}} {{pos}} of {{len}} {what}, {{eta}} left");
        bar.set_style(ProgressStyle::with_template(&style).expect("a template that was tried out"));
        Self { begun: Instant::now(), bar, drawn: Once::new() }
    }

    /// It may be time to show something.
    pub(super) fn show(&self) {
        if self.begun.elapsed() >= PATIENCE {
            self.drawn.call_once(|| self.bar.set_draw_target(ProgressDrawTarget::stderr()));
        }
    }

    /// One more is done.
    pub(super) fn one_more(&self) {
        self.bar.inc(1);
        self.show();
    }

    /// There is nothing left to show.
    pub(super) fn remove(&self) {
        self.bar.finish_and_clear();
    }
}

pub(super) fn interrupted() -> bool {
    INTERRUPTED.load(Ordering::Relaxed)
}

/// From here on Ctrl-C no longer ends the program, but the run.
pub(super) fn listen_for_interrupts() -> Result<(), Failure> {
    Ok(install_interrupt_handler()?)
}

fn install_interrupt_handler() -> Result<(), RunError> {
    static LISTENING: Once = Once::new();
    let mut result = Ok(());
    LISTENING.call_once(|| {
        result = ctrlc::set_handler(|| INTERRUPTED.store(true, Ordering::Relaxed));
    });
    result.map_err(|error| RunError::Setup(format!("cannot install the Ctrl-C handler: {error}")))
}

/// How far a run is, on standard error where that is a terminal.
pub(super) struct Bar {
    begun: Instant,
    length: Time,
    shown: ProgressBar,
}

impl Bar {
    pub(super) fn new(scenario: &Scenario) -> Self {
        Self {
            begun: Instant::now(),
            length: Time::ZERO + scenario.length,
            shown: ProgressBar::hidden(),
        }
    }

    pub(super) fn show(&mut self, now: Time) {
        let elapsed = self.begun.elapsed();
        if elapsed < PATIENCE {
            return;
        }
        if self.shown.length().is_none() {
            let style = ProgressStyle::with_template("{wide_bar} {msg}");
            self.shown = ProgressBar::new(self.length.as_nanos())
                .with_style(style.expect("a template that was tried out"));
        }
        let done = now.as_secs_f64() / self.length.as_secs_f64();
        // Very many servers can take longer than that for their first instant alone.
        let left = Duration::try_from_secs_f64(elapsed.as_secs_f64() * (1.0 - done) / done);
        let left = left.map_or(String::new(), |left| format!(", {} left", HumanDuration(left)));
        let [now_in_words, length] = [now, self.length].map(|at| format::span(at.as_secs_f64()));
        self.shown.set_message(format!("{now_in_words} of {length}{left}"));
        self.shown.set_position(now.as_nanos());
    }

    pub(super) fn remove(&self) {
        self.shown.finish_and_clear();
    }
}
