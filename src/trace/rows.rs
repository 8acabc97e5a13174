//! The rows of a chart, from what happens in a run: messages, what else happens to those who take part, and
//! states of servers, which are no rows of their own. Never knows how a row is drawn.

use std::collections::VecDeque;

use super::cast::name;
use super::news::{Listener, News};
use super::story::SOON;
use crate::ids::JobId;
use crate::protocol::Node;
use crate::report::sequence::MarkKind;
use crate::report::sequence_svg::BarState;
use crate::report::story::{JobEvent, NetworkEvent, Sentence, timer_description};
use crate::scenario::Scenario;
use crate::simulation::{CallParties, Departure, TraceEvent};
use crate::units::Time;

/// A row of a chart.
#[derive(Clone, Debug)]
pub(crate) enum Row {
    /// A message leaves.
    Message(Departure, Fate),
    /// Something else happens.
    Mark(Mark),
    /// A state of a server begins or ends; no row of its own.
    Change(Change),
    /// What there is to say in the end.
    Closing(String),
}

/// What becomes of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Fate {
    /// It arrives in time.
    Usual,
    /// It arrives in this step.
    Arrives(u32),
    /// It gets lost in this step.
    Lost(u32),
    /// It is still on its way in the end.
    Open,
}

/// Something that happens and is no message.
#[derive(Clone, Debug)]
pub(crate) struct Mark {
    /// The job that it is about; none where it is the network's.
    about: Option<JobId>,
    /// To whom; to none of those who have a lifeline, where it happens to a LAN or a bridge.
    pub(super) on: Option<Node>,
    pub(super) sign: MarkKind,
    pub(super) words: String,
}

/// A state of a server begins or ends.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Change {
    about: Option<JobId>,
    pub(super) on: Node,
    pub(super) state: BarState,
    pub(super) begins: bool,
}

impl Row {
    /// What is said of somebody.
    pub(crate) fn mark(on: Option<Node>, sentence: &Sentence<'_>) -> Self {
        let is_timer = matches!(
            sentence,
            Sentence::Job(_, JobEvent::TimerOver(..))
                | Sentence::Network(NetworkEvent::TimerOver(..) | NetworkEvent::Silence(..))
        );
        Self::Mark(Mark {
            about: sentence.job().map(JobId),
            on,
            sign: if is_timer { MarkKind::Timer } else { MarkKind::News },
            words: sentence.to_string(),
        })
    }

    /// The closing row of a run or replay that violates an invariant.
    pub(super) fn violation(law: &str) -> Self {
        Self::Closing(format!("Violated: {law}."))
    }

    fn about(&self) -> Option<JobId> {
        match self {
            Self::Message(departure, _) => departure.message.job(),
            Self::Mark(Mark { about, .. }) | Self::Change(Change { about, .. }) => *about,
            Self::Closing(_) => None,
        }
    }

    /// Whether it is the network's, and no message.
    pub(super) fn is_of_network(&self) -> bool {
        self.about().is_none() && !matches!(self, Self::Message(..))
    }

    /// Whether it is the beginning of the state that ends with this.
    fn is_ended_by(&self, end: Change) -> bool {
        matches!(self, Self::Change(Change { on, state, begins: true, .. })
            if (*on, *state) == (end.on, end.state))
    }

    /// Whether it is wanted where only `job` is shown, if one is given.
    pub(crate) fn is_wanted(&self, job: Option<JobId>) -> bool {
        job.is_none() || self.about() == job || self.is_of_network()
    }
}

/// Makes rows of a run.
pub(crate) struct Rows<'r, 's> {
    scenario: &'s Scenario,
    job: Option<JobId>,
    see: &'r mut dyn FnMut(Time, &Row),
    /// What has just been, with what is said of marks: of two the second may undo the first.
    recent: VecDeque<(Time, Row, Option<Sentence<'s>>)>,
    /// Whether there is something to show: a message, where nothing is shown without.
    begun: bool,
    /// When the job came that is shown.
    came: Option<Time>,
    /// What is shown only if more follows of what was asked for, with what is said of marks; of marks from before
    /// the job came, those of what is still so.
    held: Vec<(Time, Row, Option<Sentence<'s>>)>,
    /// When the last row was.
    last: Time,
}

impl<'r, 's> Rows<'r, 's> {
    /// Rows of a run, or those about one job and what happens to the network meanwhile. Where it
    /// `needs_message` there are none without a message.
    pub(crate) fn new(
        scenario: &'s Scenario,
        job: Option<JobId>,
        needs_message: bool,
        see: &'r mut dyn FnMut(Time, &Row),
    ) -> Self {
        Self {
            scenario,
            job,
            see,
            recent: VecDeque::new(),
            begun: !needs_message,
            came: None,
            held: Vec::new(),
            last: Time::ZERO,
        }
    }

    /// Makes the last rows, after the run; when the last was.
    pub(crate) fn finish(mut self) -> Time {
        self.settle(None);
        self.last
    }

    /// Shows what nothing can undo any more, now or ever.
    fn settle(&mut self, now: Option<Time>) {
        let is_over = |at: Time| now.is_none_or(|now| now.since(at) >= SOON);
        while let Some((at, row, said)) = self.recent.pop_front_if(|(at, ..)| is_over(*at)) {
            self.show(at, row, said);
        }
    }

    fn show(&mut self, at: Time, row: Row, said: Option<Sentence<'s>>) {
        let was_asked_for = self.job.is_none() || !row.is_of_network();
        self.begun |= matches!(row, Row::Message(..));
        if !was_asked_for && self.came.is_none_or(|came| at < came) {
            if let Some(said) = &said {
                let is_outdated = |earlier: &Option<Sentence<'_>>| {
                    earlier.as_ref().is_some_and(|earlier| said.outdates(earlier))
                };
                self.held.retain(|(.., earlier)| !is_outdated(earlier));
                if !said.lasts() {
                    return;
                }
            }
            if let Row::Change(end @ Change { begins: false, .. }) = row {
                if let Some(begin) = self.held.iter().position(|(_, row, _)| row.is_ended_by(end)) {
                    self.held.remove(begin);
                }
                return;
            }
        } else {
            self.came.get_or_insert(at);
        }
        self.held.push((at, row, said));
        if self.begun && was_asked_for {
            for (at, row, _) in self.held.drain(..) {
                self.last = at;
                (self.see)(at, &row);
            }
        }
    }

    fn add(&mut self, now: Time, row: Row, sentence: Option<Sentence<'s>>) {
        if row.is_wanted(self.job) {
            self.recent.push_back((now, row, sentence));
        }
    }

    fn add_mark(&mut self, now: Time, on: Option<Node>, sentence: Sentence<'s>) {
        let undone = |said: &Sentence<'_>| sentence.undoes(said);
        let is_undone = |(_, _, said): &(_, _, Option<_>)| said.as_ref().is_some_and(undone);
        if let Some(begin) = self.recent.iter().position(is_undone) {
            self.recent.remove(begin);
        } else {
            self.add(now, Row::mark(on, &sentence), Some(sentence));
        }
    }

    /// What is said of it.
    fn sentence(&self, news: &News<'s>) -> Option<Sentence<'s>> {
        match news.what {
            TraceEvent::Elapsed { server, timer: of } => {
                let server = name(self.scenario, Node::Server(server));
                Some(Sentence::Job(of.job()?.0, JobEvent::TimerOver(server, timer_description(of))))
            }
            _ => news.said.clone(),
        }
    }
}

impl<'s> Listener<'s> for Rows<'_, 's> {
    fn hear(&mut self, news: &News<'s>) {
        let (now, happening) = (news.at, &news.what);
        self.settle(Some(now));
        if matches!(happening, TraceEvent::Offered { job, .. } if Some(*job) == self.job) {
            self.came.get_or_insert(now);
        }
        if let TraceEvent::Departure(departure) = happening {
            self.add(now, Row::Message(*departure, Fate::Usual), None);
        } else if let Some(on) = place(happening)
            && let Some(sentence) = self.sentence(news)
        {
            self.add_mark(now, on.node(), sentence);
        }
        for change in changes(happening) {
            self.add(now, Row::Change(change), None);
        }
    }
}

/// Where something happens.
#[derive(Clone, Copy)]
enum Place {
    At(Node),
    Elsewhere,
}

impl Place {
    const fn node(self) -> Option<Node> {
        match self {
            Self::At(node) => Some(node),
            Self::Elsewhere => None,
        }
    }
}

/// Where it happens, if it is worth a mark.
const fn place(happening: &TraceEvent) -> Option<Place> {
    Some(match *happening {
        TraceEvent::FaultBegins { part, .. } | TraceEvent::Repaired { part, .. } => {
            match part.server() {
                Some(server) => Place::At(Node::Server(server)),
                None => Place::Elsewhere,
            }
        }
        TraceEvent::GoesSlow(server)
        | TraceEvent::SlowNoMore(server)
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
        | TraceEvent::Elapsed { server, .. } => Place::At(Node::Server(server)),
        TraceEvent::Disturbed { to, .. } => Place::At(to),
        _ => return None,
    })
}

/// The states of servers that begin or end with it.
pub(crate) fn changes(happening: &TraceEvent) -> Vec<Change> {
    let change = |about, on, state, begins| {
        let on = Node::Server(on);
        Change { about, on, state, begins }
    };
    match *happening {
        TraceEvent::FaultBegins { part, .. } => {
            part.server().map(|on| change(None, on, BarState::Broken, true)).into_iter().collect()
        }
        TraceEvent::GoesSlow(on) => vec![change(None, on, BarState::Broken, true)],
        TraceEvent::SlowNoMore(on) => vec![change(None, on, BarState::Broken, false)],
        TraceEvent::Repaired { part, .. } => {
            part.server().map(|on| change(None, on, BarState::Broken, false)).into_iter().collect()
        }
        TraceEvent::CallBegins(CallParties { server, peer, job }) => {
            let both = std::iter::once(server).chain(peer);
            both.map(|on| change(Some(job), on, BarState::Call, true)).collect()
        }
        TraceEvent::CallEnds(CallParties { server, peer, job }) => {
            let both = std::iter::once(server).chain(peer);
            both.map(|on| change(Some(job), on, BarState::Call, false)).collect()
        }
        _ => Vec::new(),
    }
}
