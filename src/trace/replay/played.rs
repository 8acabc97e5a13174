//! A replay as something that is shown as runs are: its parts under the names that logs give them,
//! and step by step. Never knows the world.

use std::fmt::Write as _;

use crate::ids::JobId;
use crate::protocol::Node;
use crate::report::format::Timestamp;
use crate::report::story::{NetworkEvent, Sentence, StoryContext, sentence_for_event};
use crate::scenario::{self, Overrides, Scenario};
use crate::simulation::{Departure, Observer as _, TraceEvent};
use crate::trace::news::Watch;
use crate::trace::rows::{Fate, Row, changes};
use crate::trace::story::Teller;
use crate::trace::{Play, TraceError, WriteErrorSlot};
use crate::units::{NANOS_PER_SECOND, Time};
use crate::verify::world::Setting;

/// Something that happens, in the step of this number.
#[derive(Clone, Debug)]
pub(crate) struct Entry<'s> {
    pub(super) step: u32,
    pub(super) what: What<'s>,
}

/// What happens.
#[derive(Clone, Debug)]
pub(super) enum What<'s> {
    /// A message leaves.
    Message(Departure, Fate),
    /// Something that happens in runs, too, to this part.
    TraceEvent(Node, TraceEvent),
    /// Something that does not.
    News(Node, Sentence<'s>),
}

/// What happens in a replay.
pub(crate) struct Played<'s> {
    scenario: &'s Scenario,
    entries: Vec<Entry<'s>>,
    /// The law that is broken in the end.
    broken: Option<String>,
}

/// A scenario with so many servers, each with its terminal, a facsimile, and the queue where there is
/// one: for their names.
pub(crate) fn scenario(title: &str, &Setting { servers, ref rules, .. }: &Setting) -> Scenario {
    let mut text = "length = \"1 s\"\n[lans.lan]\n[facsimiles.f0]\n".to_owned();
    if rules.have_queue() {
        let _ = writeln!(text, "[queues.s{servers}]");
    }
    for number in 0..servers {
        let _ = writeln!(text, "[servers.s{number}]\nlan = \"lan\"");
        let _ = writeln!(text, "[terminals.t{number}]\nlan = \"lan\"\nserver = \"s{number}\"");
    }
    let loaded = scenario::parse("names", &text, &Overrides::default());
    let scenario = loaded.expect("a scenario by construction").scenario;
    Scenario { title: title.to_owned(), ..scenario }
}

impl<'s> Played<'s> {
    pub(crate) fn new(
        scenario: &'s Scenario,
        entries: Vec<Entry<'s>>,
        broken: Option<String>,
    ) -> Self {
        Self { scenario, entries, broken }
    }

    /// What there is to say in the end.
    fn closing(&self) -> Option<Sentence<'_>> {
        self.broken.as_deref().map(|law| Sentence::Network(NetworkEvent::LawBroken(law)))
    }

    /// The last step.
    fn last(&self) -> Time {
        self.entries.last().map_or(Time::ZERO, |entry| Self::time(entry.step))
    }

    /// A step is a second, so that what is told of it is told before the next.
    fn time(step: u32) -> Time {
        Time::from_nanos(u64::from(step) * NANOS_PER_SECOND)
    }
}

impl Play for Played<'_> {
    const LESS: &'static str = "fewer random --steps, or a shorter log";

    fn scenario(&self) -> &Scenario {
        self.scenario
    }

    fn at(now: Time) -> Timestamp {
        Timestamp::Step((now.as_nanos() / NANOS_PER_SECOND) as u32)
    }

    fn rows(
        &self,
        job: Option<JobId>,
        see: &mut dyn FnMut(Time, &Row),
        wanted: &dyn Fn() -> bool,
    ) -> Result<(), TraceError> {
        let mut scene = StoryContext::new(self.scenario);
        for Entry { step, what } in &self.entries {
            let now = Self::time(*step);
            let happening = match *what {
                What::Message(departure, _) => Some(TraceEvent::Departure(departure)),
                What::TraceEvent(_, happening) => Some(happening),
                What::News(Node::Server(id), Sentence::Network(NetworkEvent::StopsForGood(_))) => {
                    Some(TraceEvent::FaultBegins { part: scenario::Part::Server(id), line: None })
                }
                What::News(..) => None,
            };
            if let Some(happening) = &happening {
                scene.observe(happening);
            }
            let row = match what {
                What::Message(departure, fate) => Some(Row::Message(*departure, *fate)),
                What::TraceEvent(on, happening) => {
                    let sentence = sentence_for_event(&scene, now, happening);
                    sentence.map(|sentence| Row::mark(Some(*on), &sentence))
                }
                What::News(on, news) => Some(Row::mark(Some(*on), news)),
            };
            let changes = happening.iter().flat_map(changes).map(Row::Change);
            for row in row.into_iter().chain(changes).filter(|row| row.is_wanted(job)) {
                if wanted() {
                    see(now, &row);
                }
            }
        }
        if let Some(law) = &self.broken {
            see(self.last(), &Row::violation(law));
        }
        Ok(())
    }

    fn tell<'t>(
        &'t self,
        teller: &mut Teller<'t, impl FnMut(Time, &Sentence<'t>)>,
        _: &WriteErrorSlot,
    ) -> Result<(), TraceError> {
        let mut watch = Watch::new(self.scenario, &mut *teller);
        for Entry { step, what } in &self.entries {
            let now = Self::time(*step);
            match what {
                What::Message(departure, _) => watch.see(now, &TraceEvent::Departure(*departure)),
                What::TraceEvent(_, happening) => watch.see(now, happening),
                What::News(_, news) => watch.listener.say(now, news.clone()),
            }
        }
        if let Some(closing) = self.closing() {
            teller.say(self.last(), closing);
        }
        Ok(())
    }
}
