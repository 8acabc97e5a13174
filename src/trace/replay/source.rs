//! A trace source for the recorded replay of a model checker's log. Nodes (servers, clients and
//! the remote fax machine) are named as in the log, and events have step numbers instead of times.

use crate::base::ids;
use std::fmt::Write as _;

use crate::base::ids::JobId;
use crate::base::units::{NANOS_PER_SECOND, Time};
use crate::protocol::Node;
use crate::report::format::Timestamp;
use crate::report::story::{NetworkEvent, Sentence, StoryContext, sentence_for_event};
use crate::scenario::{self, Overrides, Scenario};
use crate::simulation::{Departure, Observer as _, TraceEvent};
use crate::trace::listener::TraceObserver;
use crate::trace::rows::{ChartRow, MessageFate, state_changes};
use crate::trace::story::Narrator;
use crate::trace::{TraceError, TraceSource, WriteErrorSlot};
use crate::verify::world::Setting;

/// An event and the step in which it occurred.
#[derive(Clone, Debug)]
pub(crate) struct ReplayEntry<'s> {
    pub(super) step: u32,
    pub(super) kind: EntryKind<'s>,
}

#[derive(Clone, Debug)]
pub(super) enum EntryKind<'s> {
    /// A message is sent.
    Message(Departure, MessageFate),
    /// An event that also occurs in simulated runs, with the node at which it occurs.
    TraceEvent(Node, TraceEvent),
    /// An event that occurs only in the model checker: the node at which it occurs, and the
    /// sentence that describes it.
    ModelEvent(Node, Sentence<'s>),
}

/// The recorded events of a replay.
pub(crate) struct RecordedReplay<'s> {
    scenario: &'s Scenario,
    entries: Vec<ReplayEntry<'s>>,
    /// A description of the invariant violated at the end, if any.
    violation: Option<String>,
}

/// Builds a scenario whose only purpose is to name the model's nodes: `servers` servers with one
/// client each, a remote fax machine, and the shared queue if the protocol has one.
pub(crate) fn naming_scenario(
    title: &str,
    &Setting { servers, ref policy, .. }: &Setting,
) -> Scenario {
    let mut text = "length = \"1 s\"\n[lans.lan]\n[facsimiles.f0]\n".to_owned();
    if policy.have_queue() {
        let _ = writeln!(text, "[queues.s{servers}]");
    }
    for index in 0..servers {
        let _ = writeln!(text, "[servers.s{index}]\nlan = \"lan\"");
        let _ = writeln!(text, "[clients.t{index}]\nlan = \"lan\"\nserver = \"s{index}\"");
    }
    let loaded = scenario::parse("names", &text, &Overrides::default());
    let scenario = loaded.expect("the generated scenario is valid").scenario;
    let policy = if policy.is_custom() { policy.name() } else { scenario.policy };
    Scenario { title: title.to_owned(), policy, ..scenario }
}

impl<'s> RecordedReplay<'s> {
    pub(crate) fn new(
        scenario: &'s Scenario,
        entries: Vec<ReplayEntry<'s>>,
        violation: Option<String>,
    ) -> Self {
        Self { scenario, entries, violation }
    }

    /// Returns the closing sentence that reports the violation, if any.
    fn violation_sentence(&self) -> Option<Sentence<'_>> {
        self.violation
            .as_deref()
            .map(|description| Sentence::Network(NetworkEvent::InvariantViolated(description)))
    }

    pub(crate) fn last_step(&self) -> u32 {
        self.entries.last().map_or(0, |entry| entry.step)
    }

    fn last_step_time(&self) -> Time {
        Self::step_time(self.last_step())
    }

    /// Converts a step number to a time, at one second per step. The `Narrator` buffers sentences
    /// for one second, so it flushes those of one step before the next step begins.
    fn step_time(step: u32) -> Time {
        Time::from_nanos(u64::from(step) * NANOS_PER_SECOND)
    }
}

impl TraceSource for RecordedReplay<'_> {
    const FEWER_ROWS_HINT: &'static str = "fewer random --steps, or a shorter log";

    fn scenario(&self) -> &Scenario {
        self.scenario
    }

    fn position(now: Time) -> Timestamp {
        Timestamp::Step((now.as_nanos() / NANOS_PER_SECOND) as u32)
    }

    fn for_each_row(
        &self,
        job: Option<JobId>,
        on_row: &mut dyn FnMut(Time, &ChartRow),
        should_continue: &dyn Fn() -> bool,
    ) -> Result<(), TraceError> {
        let mut story_context = StoryContext::new(self.scenario);
        for ReplayEntry { step, kind } in &self.entries {
            let now = Self::step_time(*step);
            // The equivalent simulation event, if any. A permanent failure counts as a crash, so
            // that the chart draws a failure bar for it.
            let event = match *kind {
                EntryKind::Message(departure, _) => Some(TraceEvent::Departure(departure)),
                EntryKind::TraceEvent(_, event) => Some(event),
                EntryKind::ModelEvent(
                    Node::Server(id),
                    Sentence::Network(NetworkEvent::StopsForGood(_)),
                ) => Some(TraceEvent::FaultBegins { part: ids::Part::Server(id), line: None }),
                EntryKind::ModelEvent(..) => None,
            };
            if let Some(event) = &event {
                story_context.observe(event);
            }
            let row = match kind {
                EntryKind::Message(departure, fate) => Some(ChartRow::Message(*departure, *fate)),
                EntryKind::TraceEvent(node, event) => {
                    let sentence = sentence_for_event(&story_context, now, event);
                    sentence.map(|sentence| ChartRow::mark(Some(*node), &sentence))
                }
                EntryKind::ModelEvent(node, sentence) => {
                    Some(ChartRow::mark(Some(*node), sentence))
                }
            };
            let changes = event.iter().flat_map(state_changes).map(ChartRow::StateChange);
            for row in row.into_iter().chain(changes).filter(|row| row.matches_job_filter(job)) {
                if should_continue() {
                    on_row(now, &row);
                }
            }
        }
        if let Some(description) = &self.violation {
            on_row(self.last_step_time(), &ChartRow::violation(description));
        }
        Ok(())
    }

    fn narrate<'t>(
        &'t self,
        narrator: &mut Narrator<'t, impl FnMut(Time, &Sentence<'t>)>,
        _: &WriteErrorSlot,
    ) -> Result<(), TraceError> {
        let mut observer = TraceObserver::new(self.scenario, &mut *narrator);
        for ReplayEntry { step, kind } in &self.entries {
            let now = Self::step_time(*step);
            match kind {
                EntryKind::Message(departure, _) => {
                    observer.see(now, &TraceEvent::Departure(*departure));
                }
                EntryKind::TraceEvent(_, event) => observer.see(now, event),
                EntryKind::ModelEvent(_, sentence) => observer.listener.push(now, sentence.clone()),
            }
        }
        if let Some(closing) = self.violation_sentence() {
            narrator.push(self.last_step_time(), closing);
        }
        Ok(())
    }
}
