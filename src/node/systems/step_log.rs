//! Records what happens inside the nodes of a custom protocol, for event logs: their states, their
//! standard error, and the details of a crash.
//!
//! A node is a pure value, and a crash unwinds its driver, so the log belongs to the thread.

use std::cell::RefCell;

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
    Crashes,
    /// The copies of faxes that a node deletes.
    Deletions,
    States,
    StandardError,
}

/// One line about a step. Its text follows the server's name.
pub(crate) struct StepNote {
    pub(crate) at: Time,
    pub(crate) server: ServerId,
    /// The job that the step concerns. A crash concerns all.
    pub(crate) job: Option<JobId>,
    pub(crate) text: String,
}

struct Recorder {
    detail: Detail,
    /// `None` while a driver only tries steps out.
    now: Option<Time>,
    /// The step in progress, and the lines that it has added.
    step: Option<(Time, ServerId, Input)>,
    lines: Vec<String>,
    /// The faxes that the step lets go of, each with the action by which it does.
    releases: Vec<(JobId, &'static str)>,
    states: CompactMap<ServerId, String>,
    notes: Vec<StepNote>,
}

/// Records the steps on this thread for as long as it exists.
pub(crate) struct StepLog(());

impl StepLog {
    pub(crate) fn start(detail: Detail) -> Self {
        let (lines, releases, states, notes) = Default::default();
        let now = Some(Time::ZERO);
        RECORDER.set(Some(Recorder { detail, now, step: None, lines, releases, states, notes }));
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
    if wants(Detail::Crashes) {
        with_recorder(|recorder| recorder.lines.push(text));
    }
}

/// Names the `action` by which the step in progress may delete its copy of `job`.
pub(crate) fn name_release(job: JobId, action: &'static str) {
    if wants(Detail::Deletions) {
        with_recorder(|recorder| recorder.releases.push((job, action)));
    }
}

/// Ends the step in progress, which has emitted `outputs` and left `node` behind.
pub(crate) fn end_step<'o>(node: &DynNode, outputs: impl Iterator<Item = &'o Output>) {
    let state = wants(Detail::States).then(|| format!("state: {node:?}"));
    with_recorder(|recorder| {
        let Some((at, server, input)) = recorder.step.take() else { return };
        if let Some(state) = state
            && recorder.states.insert(server, state.clone()).as_ref() != Some(&state)
        {
            recorder.lines.push(state);
        }
        recorder.flush(at, server, input.job());
        if recorder.detail >= Detail::Deletions {
            recorder.add_deletions(at, server, outputs);
        }
    });
}

/// Ends the step in progress, if there is one, because it has crashed.
pub(super) fn fail_step() {
    with_recorder(|recorder| {
        let Some((at, server, input)) = recorder.step.take() else { return };
        recorder.lines.insert(0, format!("fails to handle {}.", describe(input)));
        recorder.flush(at, server, None);
    });
}

impl Recorder {
    fn add_deletions<'o>(
        &mut self,
        at: Time,
        server: ServerId,
        outputs: impl Iterator<Item = &'o Output>,
    ) {
        let releases = std::mem::take(&mut self.releases);
        for output in outputs {
            let Output::Discard(job) = *output else { continue };
            let action = releases.iter().find(|(released, _)| *released == job);
            let action = action.map_or_else(String::new, |(_, name)| format!(" (`{name}`)"));
            let text = format!("deletes its copy of job {}{action}.", job.0);
            self.notes.push(StepNote { at, server, job: Some(job), text });
        }
    }

    fn flush(&mut self, at: Time, server: ServerId, job: Option<JobId>) {
        self.notes.extend(self.lines.drain(..).map(|text| StepNote { at, server, job, text }));
    }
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
