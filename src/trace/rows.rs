//! Converts the events of a run into sequence chart rows: messages, marks for other events, and
//! server state changes.

use std::collections::VecDeque;

use super::listener::{TraceListener, TraceNotification};
use super::participants::node_name;
use super::story::DEBOUNCE;
use crate::base::ids::JobId;
use crate::base::units::Time;
use crate::protocol::Node;
use crate::report::sequence::MarkKind;
use crate::report::sequence_svg::BarState;
use crate::report::story::{JobEvent, NetworkEvent, Sentence};
use crate::scenario::Scenario;
use crate::simulation::{CallParties, Departure, TraceEvent};

/// An element of a sequence chart.
#[derive(Clone, Debug)]
pub(crate) enum ChartRow {
    /// A message is sent.
    Message(Departure, MessageFate),
    /// An event other than a message.
    Mark(EventMark),
    /// A server enters or leaves a state. Drawn as the start or end of a bar rather than as a row.
    StateChange(StateChange),
    /// A closing remark below the chart.
    Closing(String),
}

/// The delivery outcome of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum MessageFate {
    /// The arrival is not tracked; the arrow starts and ends in the same row. This applies to every
    /// message of a simulated run. The other variants occur in replays of model checker logs, which
    /// count in steps.
    Untracked,
    /// The message arrived in the given step.
    Arrived(u32),
    /// The message was lost in the given step.
    Lost(u32),
    /// The message was still in transit at the end.
    InTransit,
}

/// An event other than a message, shown as a labelled symbol on a lifeline.
#[derive(Clone, Debug)]
pub(crate) struct EventMark {
    /// The job concerned, or `None` for a network event such as a failure.
    job_id: Option<JobId>,
    /// The node concerned, or `None` for a LAN or bridge, which has no lifeline.
    pub(super) node: Option<Node>,
    pub(super) kind: MarkKind,
    pub(super) text: String,
}

/// A server entering or leaving a state.
#[derive(Clone, Copy, Debug)]
pub(crate) struct StateChange {
    /// The call, or `None` for a failure or slowdown.
    pub(super) call: Option<CallParties>,
    pub(super) node: Node,
    pub(super) state: BarState,
    pub(super) is_start: bool,
}

impl ChartRow {
    /// Creates a mark on `node`'s lifeline, labelled with `sentence`.
    pub(crate) fn mark(node: Option<Node>, sentence: &Sentence<'_>) -> Self {
        let is_timer = matches!(
            sentence,
            Sentence::Job(_, JobEvent::TimerOver(..))
                | Sentence::Network(NetworkEvent::TimerOver(..) | NetworkEvent::Silence(..))
        );
        Self::Mark(EventMark {
            job_id: sentence.job().map(JobId),
            node,
            kind: if is_timer { MarkKind::Timer } else { MarkKind::News },
            text: sentence.to_string(),
        })
    }

    /// Creates a mark for an event of a LAN, which has no lifeline.
    pub(super) const fn lan_mark(text: String) -> Self {
        Self::Mark(EventMark { job_id: None, node: None, kind: MarkKind::News, text })
    }

    /// The closing row of a run or replay that violates an invariant.
    pub(super) fn violation(description: &str) -> Self {
        Self::Closing(format!("Violated: {description}."))
    }

    fn job_id(&self) -> Option<JobId> {
        match self {
            Self::Message(departure, _) => departure.message.job(),
            Self::Mark(mark) => mark.job_id,
            Self::StateChange(change) => change.call.map(|call| call.job),
            Self::Closing(_) => None,
        }
    }

    /// Returns whether this row is a network event, such as a failure: it is neither a message nor
    /// specific to a job.
    pub(super) fn is_network_event(&self) -> bool {
        self.job_id().is_none() && !matches!(self, Self::Message(..))
    }

    /// Returns whether this row starts the state that `end` finishes.
    fn is_ended_by(&self, end: StateChange) -> bool {
        matches!(self, Self::StateChange(StateChange { node, state, is_start: true, .. })
            if (*node, *state) == (end.node, end.state))
    }

    /// Returns whether this row is kept when the chart is limited to `job`. Network events are
    /// always kept.
    pub(crate) fn matches_job_filter(&self, job: Option<JobId>) -> bool {
        job.is_none() || self.job_id() == job || self.is_network_event()
    }
}

/// Converts events into rows. Drops pairs of marks that cancel each other within `DEBOUNCE`, and
/// rows that are irrelevant to the selected job.
pub(crate) struct RowBuilder<'r, 's> {
    scenario: &'s Scenario,
    /// The selected job, or `None` to chart all jobs.
    job: Option<JobId>,
    on_row: &'r mut dyn FnMut(Time, &ChartRow),
    /// Rows that are held back for `DEBOUNCE`, because a later mark may cancel an earlier one. Each
    /// has its time and, if it is a mark, the sentence that labels it.
    recent: VecDeque<(Time, ChartRow, Option<Sentence<'s>>)>,
    /// Whether rows may be emitted. If `new` was given `needs_message`, this is false until the
    /// first message.
    may_emit: bool,
    /// The time at which the selected job was submitted.
    submitted_at: Option<Time>,
    /// Rows that are emitted only if a requested row follows: a row of the selected job, or any row
    /// if no job is selected. Network events from before the job's submission are kept only while
    /// the condition that they report persists.
    deferred: Vec<(Time, ChartRow, Option<Sentence<'s>>)>,
    /// The time of the last row emitted.
    last_row_time: Time,
}

impl<'r, 's> RowBuilder<'r, 's> {
    /// Creates a builder for all rows, or for those of `job` and concurrent network events. If
    /// `needs_message` is set, a run without messages yields no rows.
    pub(crate) fn new(
        scenario: &'s Scenario,
        job: Option<JobId>,
        needs_message: bool,
        on_row: &'r mut dyn FnMut(Time, &ChartRow),
    ) -> Self {
        Self {
            scenario,
            job,
            on_row,
            recent: VecDeque::new(),
            may_emit: !needs_message,
            submitted_at: None,
            deferred: Vec::new(),
            last_row_time: Time::ZERO,
        }
    }

    /// Flushes the buffered rows after the run and returns the time of the last row.
    pub(crate) fn finish(mut self) -> Time {
        self.flush(None);
        self.last_row_time
    }

    /// Flushes the rows that are too old to be cancelled at `now`, or all rows if `now` is `None`.
    fn flush(&mut self, now: Option<Time>) {
        let is_final = |at: Time| now.is_none_or(|now| now.since(at) >= DEBOUNCE);
        while let Some((at, row, sentence)) = self.recent.pop_front_if(|(at, ..)| is_final(*at)) {
            self.emit_or_defer(at, row, sentence);
        }
    }

    fn emit_or_defer(&mut self, at: Time, row: ChartRow, sentence: Option<Sentence<'s>>) {
        // A row that is not requested is a network event, which is only context for the selected
        // job.
        let is_requested = self.job.is_none() || !row.is_network_event();
        self.may_emit |= matches!(row, ChartRow::Message(..));
        if !is_requested && self.submitted_at.is_none_or(|submitted_at| at < submitted_at) {
            // The job has not been submitted yet, so keep only the conditions that still hold.
            if let Some(sentence) = &sentence {
                let is_outdated = |earlier: &Option<Sentence<'_>>| {
                    earlier.as_ref().is_some_and(|earlier| sentence.outdates(earlier))
                };
                self.deferred.retain(|(.., earlier)| !is_outdated(earlier));
                if !sentence.lasts() {
                    return;
                }
            }
            if let ChartRow::StateChange(end @ StateChange { is_start: false, .. }) = row {
                if let Some(index) =
                    self.deferred.iter().position(|(_, row, _)| row.is_ended_by(end))
                {
                    self.deferred.remove(index);
                }
                return;
            }
        } else {
            self.submitted_at.get_or_insert(at);
        }
        self.deferred.push((at, row, sentence));
        if self.may_emit && is_requested {
            for (at, row, _) in self.deferred.drain(..) {
                self.last_row_time = at;
                (self.on_row)(at, &row);
            }
        }
    }

    fn add(&mut self, now: Time, row: ChartRow, sentence: Option<Sentence<'s>>) {
        if row.matches_job_filter(self.job) {
            self.recent.push_back((now, row, sentence));
        }
    }

    /// Adds a mark for `sentence`. If the sentence cancels a recent mark, removes that mark
    /// instead.
    fn add_mark(&mut self, now: Time, node: Option<Node>, sentence: Sentence<'s>) {
        let cancels = |earlier: &Sentence<'_>| sentence.undoes(earlier);
        let is_cancelled =
            |(_, _, earlier): &(_, _, Option<_>)| earlier.as_ref().is_some_and(cancels);
        if let Some(index) = self.recent.iter().position(is_cancelled) {
            self.recent.remove(index);
        } else {
            self.add(now, ChartRow::mark(node, &sentence), Some(sentence));
        }
    }

    /// Returns the sentence that labels the mark for `notification`. An expired job timer has no
    /// sentence in the story (the event log in sentences), so one is created here.
    fn mark_sentence(&self, notification: &TraceNotification<'s>) -> Option<Sentence<'s>> {
        match notification.event {
            TraceEvent::Elapsed { server, timer } => {
                Some(Sentence::timer(node_name(self.scenario, Node::Server(server)), timer))
            }
            _ => notification.sentence.clone(),
        }
    }
}

impl<'s> TraceListener<'s> for RowBuilder<'_, 's> {
    fn on_event(&mut self, notification: &TraceNotification<'s>) {
        let now = notification.at;
        let event = &notification.event;
        self.flush(Some(now));
        if matches!(event, TraceEvent::Offered { job, .. } if Some(*job) == self.job) {
            self.submitted_at.get_or_insert(now);
        }
        if let TraceEvent::Departure(departure) = event {
            self.add(now, ChartRow::Message(*departure, MessageFate::Untracked), None);
        } else if let Some(location) = mark_location(event)
            && let Some(sentence) = self.mark_sentence(notification)
        {
            // With a selected job, a custom timer without a job would only add clutter.
            if self.job.is_none() || !sentence.concerns_all_jobs() {
                self.add_mark(now, location.node(), sentence);
            }
        }
        for change in state_changes(event) {
            self.add(now, ChartRow::StateChange(change), None);
        }
    }
}

/// The location of an event in the chart.
#[derive(Clone, Copy)]
enum MarkLocation {
    /// On a node's lifeline.
    Lifeline(Node),
    /// On a LAN, a bridge or another component that belongs to no server.
    Network,
}

impl MarkLocation {
    const fn node(self) -> Option<Node> {
        match self {
            Self::Lifeline(node) => Some(node),
            Self::Network => None,
        }
    }
}

/// Returns the location of the mark for `event`, or `None` if it gets no mark.
const fn mark_location(event: &TraceEvent) -> Option<MarkLocation> {
    Some(match *event {
        TraceEvent::FaultBegins { part, .. } | TraceEvent::Repaired { part, .. } => {
            match part.server() {
                Some(server) => MarkLocation::Lifeline(Node::Server(server)),
                None => MarkLocation::Network,
            }
        }
        TraceEvent::GoesSlow(server)
        | TraceEvent::SlowNoMore(server)
        | TraceEvent::Paused(server)
        | TraceEvent::Resumed(server)
        | TraceEvent::DrainBegins(server)
        | TraceEvent::DrainEnds(server)
        | TraceEvent::Drained(server)
        | TraceEvent::NotAnswered { server, .. }
        | TraceEvent::TurnedAway { server, .. }
        | TraceEvent::Held { server, .. }
        | TraceEvent::HeldNoMore { server, .. }
        | TraceEvent::Unhelped { asker: server, .. }
        | TraceEvent::Released { server, .. }
        | TraceEvent::Reach { server, .. }
        | TraceEvent::TransferBroken { from: server, .. }
        | TraceEvent::CallBroken { server, .. }
        | TraceEvent::Expired { server, .. }
        | TraceEvent::InDoubt { server, .. }
        | TraceEvent::Adopted { server, .. }
        | TraceEvent::Elapsed { server, .. } => MarkLocation::Lifeline(Node::Server(server)),
        TraceEvent::Disturbed { to, .. } => MarkLocation::Lifeline(to),
        _ => return None,
    })
}

/// Returns the server state changes caused by `event`.
pub(crate) fn state_changes(event: &TraceEvent) -> Vec<StateChange> {
    let change = |call, server_id, state, is_start| {
        let node = Node::Server(server_id);
        StateChange { call, node, state, is_start }
    };
    match *event {
        TraceEvent::FaultBegins { part, .. } => part
            .server()
            .map(|server_id| change(None, server_id, BarState::Broken, true))
            .into_iter()
            .collect(),
        TraceEvent::GoesSlow(server_id) | TraceEvent::Paused(server_id) => {
            vec![change(None, server_id, BarState::Broken, true)]
        }
        TraceEvent::SlowNoMore(server_id) | TraceEvent::Resumed(server_id) => {
            vec![change(None, server_id, BarState::Broken, false)]
        }
        TraceEvent::Repaired { part, .. } => part
            .server()
            .map(|server_id| change(None, server_id, BarState::Broken, false))
            .into_iter()
            .collect(),
        TraceEvent::CallBegins(call) => {
            let servers = std::iter::once(call.server).chain(call.peer);
            servers.map(|server_id| change(Some(call), server_id, BarState::Call, true)).collect()
        }
        TraceEvent::CallEnds(call) => {
            let servers = std::iter::once(call.server).chain(call.peer);
            servers.map(|server_id| change(Some(call), server_id, BarState::Call, false)).collect()
        }
        _ => Vec::new(),
    }
}
