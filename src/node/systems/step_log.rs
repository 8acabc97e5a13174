//! Records what happens inside the nodes of a custom protocol, for event logs: their outputs, their
//! states, their standard error, and the details of a crash.
//!
//! A node is a pure value, and a crash unwinds its driver, so the log belongs to the thread.

use std::cell::RefCell;
use std::fmt::Debug;

use super::DynNode;
use crate::base::ids::{JobId, ServerId};
use crate::base::ordering::CompactMap;
use crate::base::units::Time;
use crate::protocol::{Input, Output};

thread_local! {
    static RECORDER: RefCell<Option<Recorder>> = const { RefCell::new(None) };
}

/// How much is recorded. Each level includes those before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Detail {
    /// Every output, and the details of a crash.
    Outputs,
    /// The copies of faxes that a node deletes.
    Deletions,
    States,
    StandardError,
}

/// One line about a step. Its text follows the server's name.
pub(crate) struct StepNote {
    pub(crate) at: Time,
    pub(crate) server: ServerId,
    /// The jobs that the note concerns. `None` stands for all.
    pub(crate) jobs: Option<Vec<JobId>>,
    pub(crate) text: String,
}

struct Recorder {
    detail: Detail,
    /// `None` while a driver only tries steps out.
    now: Option<Time>,
    /// The step in progress, and the lines that it has added.
    step: Option<(Time, ServerId, Input)>,
    lines: Vec<String>,
    /// The outputs of the step's program, each with any job that it names. A Rust node has no program.
    program_outputs: Option<Vec<(String, Option<JobId>)>>,
    states: CompactMap<ServerId, String>,
    notes: Vec<StepNote>,
}

/// Records the steps on this thread for as long as it exists.
pub(crate) struct StepLog(());

impl StepLog {
    pub(crate) fn start(detail: Detail) -> Self {
        RECORDER.set(Some(Recorder {
            detail,
            now: Some(Time::ZERO),
            step: None,
            lines: Vec::new(),
            program_outputs: None,
            states: CompactMap::new(),
            notes: Vec::new(),
        }));
        Self(())
    }

    pub(crate) fn finish(self) -> Vec<StepNote> {
        let recorder = RECORDER.take();
        drop(self);
        recorder.map_or_else(Vec::new, |recorder| recorder.notes)
    }
}

impl Drop for StepLog {
    fn drop(&mut self) {
        RECORDER.set(None);
    }
}

fn with_recorder<T>(action: impl FnOnce(&mut Recorder) -> T) -> Option<T> {
    RECORDER.with_borrow_mut(|recorder| recorder.as_mut().map(action))
}

/// Sets the time of the following steps. With `None`, they are not recorded.
pub(crate) fn set_time(now: Option<Time>) {
    with_recorder(|recorder| recorder.now = now);
}

/// Forgets the steps so far, because the driver starts again.
pub(crate) fn clear() {
    with_recorder(|recorder| {
        recorder.notes.clear();
        recorder.states = CompactMap::new();
    });
}

pub(crate) fn begin_step(server: ServerId, input: &Input) {
    with_recorder(|recorder| recorder.step = recorder.now.map(|now| (now, server, *input)));
}

/// Returns whether the step in progress is recorded in this much `detail`.
pub(crate) fn wants(detail: Detail) -> bool {
    with_recorder(|recorder| recorder.step.is_some() && recorder.detail >= detail) == Some(true)
}

/// Adds a line to the step in progress, if that is recorded.
pub(crate) fn add_line(text: String) {
    if wants(Detail::Outputs) {
        with_recorder(|recorder| recorder.lines.push(text));
    }
}

/// Adds to the step in progress the `outputs` of a program as it has written them, each with any job that it names.
/// They take the place of those that the driver gets.
pub(crate) fn add_program_outputs(outputs: Vec<(String, Option<JobId>)>) {
    with_recorder(|recorder| recorder.program_outputs.get_or_insert_default().extend(outputs));
}

/// Ends the step in progress, which has emitted `outputs` and left `node` behind.
pub(crate) fn end_step<'o>(node: &DynNode, outputs: impl Iterator<Item = &'o Output>) {
    let state = wants(Detail::States).then(|| format!("state: {node:?}"));
    with_recorder(|recorder| {
        let Some((at, server, input)) = recorder.step.take() else { return };
        let outputs: Vec<_> = outputs.collect();
        recorder.add_outputs(at, server, input, &outputs);
        if let Some(state) = state
            && recorder.states.insert(server, state.clone()).as_ref() != Some(&state)
        {
            recorder.lines.push(state);
        }
        recorder.flush(at, server, input.job());
        if recorder.detail >= Detail::Deletions {
            recorder.add_deletions(at, server, &outputs);
        }
    });
}

/// Ends the step in progress, if there is one, because it has crashed.
pub(super) fn fail_step() {
    with_recorder(|recorder| {
        let Some((at, server, input)) = recorder.step.take() else { return };
        recorder.program_outputs = None;
        recorder.lines.insert(0, format!("fails to handle {}.", describe(input)));
        recorder.flush(at, server, None);
    });
}

impl Recorder {
    fn add_outputs(&mut self, at: Time, server: ServerId, input: Input, outputs: &[&Output]) {
        let described = match self.program_outputs.take() {
            Some(described) => described,
            None => outputs.iter().map(|output| describe_output(output)).collect(),
        };
        if described.is_empty() {
            return;
        }
        let (texts, jobs): (Vec<_>, Vec<_>) = described.into_iter().unzip();
        let jobs = jobs.into_iter().flatten().chain(input.job()).collect();
        let text = format!("outputs {}.", texts.join(", "));
        self.notes.push(StepNote { at, server, jobs: Some(jobs), text });
    }

    fn add_deletions(&mut self, at: Time, server: ServerId, outputs: &[&Output]) {
        for output in outputs {
            let Output::Discard(job) = **output else { continue };
            let text = format!("deletes its copy of job {}.", job.0);
            self.notes.push(StepNote { at, server, jobs: Some(vec![job]), text });
        }
    }

    fn flush(&mut self, at: Time, server: ServerId, job: Option<JobId>) {
        for text in self.lines.drain(..) {
            self.notes.push(StepNote { at, server, jobs: job.map(|job| vec![job]), text });
        }
    }
}

/// Names the `output` of a Rust node as its code does. Also returns the job of a message or a timer.
fn describe_output(output: &Output) -> (String, Option<JobId>) {
    let (subject, job) = match *output {
        Output::Send { message, .. } => {
            let label = message.custom_label().map(str::to_owned);
            (label.unwrap_or_else(|| variant_name(&message)), message.job())
        }
        Output::Arm { timer, .. } | Output::Await(timer) | Output::Disarm(timer) => {
            (timer.custom_label().map_or_else(|| variant_name(&timer), str::to_owned), timer.job())
        }
        _ => return (variant_name(output), None),
    };
    (format!("{}({subject})", variant_name(output)), job)
}

fn variant_name(value: &impl Debug) -> String {
    format!("{value:?}").chars().take_while(char::is_ascii_alphanumeric).collect()
}

fn describe(input: Input) -> String {
    let label = match input {
        Input::Received { message, .. } => format!("the message {message}"),
        Input::Elapsed(timer) if let Some(label) = timer.custom_label() => {
            format!("the timer {label}")
        }
        _ => "an input".to_owned(),
    };
    match input.job() {
        Some(job) => format!("{label} for job {}", job.0),
        None => label,
    }
}
