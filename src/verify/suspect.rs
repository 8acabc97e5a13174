//! Finds the fax that shows best why a run is not as expected. Knows what measures count, never how
//! a fax is reported.

use std::collections::BTreeMap;

use crate::ids::JobId;
use crate::protocol::Node;
use crate::record::metrics;
use crate::scenario::Scenario;
use crate::simulation::{CallParties, Direction, Observer, Outcome, Settlement, TraceEvent};
use crate::units::{Span, Time};

/// Looks for a fax in a run.
pub(crate) struct Search {
    sought: Sought,
    /// Only faxes of this direction count, if the measure is about one.
    direction: Option<Direction>,
    /// Only faxes from this source of traffic count, if the measure is about one.
    flow: Option<u32>,
    /// When the wait of a fax began, for faxes that still wait.
    since: BTreeMap<JobId, Time>,
    found: Option<(Span, JobId)>,
}

/// Which fax is sought.
#[derive(Clone, Copy)]
enum Sought {
    /// The first that ends like this.
    Ending(fn(&Settlement) -> bool),
    /// The first that is not delivered within this time.
    Overdue(Span),
    /// The first with such an event.
    Event(fn(&TraceEvent) -> Option<JobId>),
    /// The one with the longest delivery time.
    Delivery,
    /// The one whose client waited longest to hear of it.
    Result,
    /// The one that waited longest for its first call.
    Wait,
}

impl Sought {
    /// What to look for if this measure is larger or smaller than it should be. The name comes
    /// without its direction or source. `None` if no single fax can show it.
    fn of(measure: &str, is_large: bool) -> Option<Self> {
        use Outcome::{Abandoned, Delivered, Lost, Refused};
        let name = measure.split(['.', '(']).next()?;
        Some(match (name, is_large) {
            ("lost", true) => Self::Ending(|it| it.outcome == Some(Lost)),
            ("refused", true) | ("accessibility", false) => {
                Self::Ending(|it| it.outcome == Some(Refused))
            }
            ("abandoned", true) => Self::Ending(|it| it.outcome == Some(Abandoned)),
            ("in_flight", true) => Self::Ending(|it| it.outcome.is_none()),
            ("delivered", false) => Self::Ending(|it| it.outcome != Some(Delivered)),
            ("blocked", true) => Self::Ending(|it| it.blocked),
            ("stranded", true) => Self::Ending(|it| it.stranded),
            ("within", false) => Self::Overdue(metrics::span(measure)?),
            ("calls", true) if measure.contains(".busy") => Self::Event(|it| match it {
                TraceEvent::Dialled(dial) if dial.finds.is_busy() => Some(dial.job),
                _ => None,
            }),
            ("doubled", true) => Self::Event(|it| match it {
                TraceEvent::Doubled(job) => Some(*job),
                _ => None,
            }),
            ("in_doubt", true) => Self::Event(|it| match it {
                TraceEvent::InDoubt { job, .. } => Some(*job),
                _ => None,
            }),
            ("given_up", true) => Self::Event(|it| match it {
                TraceEvent::GivenUp(job) => Some(*job),
                _ => None,
            }),
            ("adopted", true) => Self::Event(|it| match it {
                TraceEvent::Adopted { job, .. } => Some(*job),
                _ => None,
            }),
            ("takeovers", true) => Self::Event(|it| match it {
                TraceEvent::Takeover(takeover) => Some(takeover.job),
                _ => None,
            }),
            ("delivery_time", true) => Self::Delivery,
            ("result_time" | "late", true) => Self::Result,
            ("wait", true) => Self::Wait,
            _ => return None,
        })
    }
}

impl Search {
    /// Looks for the fax that shows best why this measure of a run is larger or smaller than it
    /// should be. `None` if no single fax can.
    pub(crate) fn new(scenario: &Scenario, measure: &str, is_large: bool) -> Option<Self> {
        let (part, rest) = measure.split_once('.').unwrap_or(("", measure));
        let direction = match part {
            "outgoing" => Some(Direction::Outgoing),
            "incoming" => Some(Direction::Incoming),
            "internal" => Some(Direction::Internal),
            _ => None,
        };
        let flow = scenario.traffic.iter().position(|flow| flow.name == part);
        let is_of_part = direction.is_some() || flow.is_some();
        let sought = Sought::of(if is_of_part { rest } else { measure }, is_large)?;
        if is_of_part && matches!(sought, Sought::Event(_)) {
            return None;
        }
        let flow = flow.map(|number| number as u32);
        Some(Self { sought, direction, flow, since: BTreeMap::new(), found: None })
    }

    /// The fax that was found, once the run is over.
    pub(crate) fn end(mut self, now: Time) -> Option<JobId> {
        if matches!(self.sought, Sought::Result) {
            for (job, arrived) in std::mem::take(&mut self.since) {
                self.propose(now.since(arrived), job);
            }
        }
        self.found.map(|(_, job)| job)
    }

    fn is_meant(&self, direction: Direction, flow: u32) -> bool {
        self.direction.is_none_or(|it| it == direction) && self.flow.is_none_or(|it| it == flow)
    }

    /// Keeps the fax with the longest span; of equal ones the first.
    fn propose(&mut self, span: Span, job: JobId) {
        if self.found.is_none_or(|(longest, _)| span > longest) {
            self.found = Some((span, job));
        }
    }

    fn see_end(&mut self, now: Time, it: &Settlement) {
        let took = now.since(it.arrived);
        match self.sought {
            Sought::Ending(is_it) if is_it(it) => self.propose(Span::ZERO, it.job),
            Sought::Overdue(limit) => {
                let is_over = !matches!(it.outcome, None | Some(Outcome::Delivered));
                if is_over || took > limit {
                    self.propose(Span::ZERO, it.job);
                }
            }
            Sought::Delivery if it.outcome == Some(Outcome::Delivered) => {
                self.propose(took, it.job);
            }
            // The sender of a refused fax knows at once.
            Sought::Result if it.outcome == Some(Outcome::Refused) => {
                self.since.remove(&it.job);
            }
            Sought::Wait => {
                let called = self.since.remove(&it.job);
                if let (Some(called), Some(coded)) = (called, it.coded)
                    && called >= coded
                {
                    self.propose(called.since(coded), it.job);
                }
            }
            _ => {}
        }
    }
}

impl Observer for Search {
    fn see(&mut self, now: Time, happening: &TraceEvent) {
        match (self.sought, happening) {
            (Sought::Event(of_whom), _) => {
                if let Some(job) = of_whom(happening) {
                    self.propose(Span::ZERO, job);
                }
            }
            (_, TraceEvent::Settled(it)) if self.is_meant(it.direction, it.flow) => {
                self.see_end(now, it);
            }
            (Sought::Result, &TraceEvent::Offered { job, direction, source, counted: true })
                if self.is_meant(direction, source) =>
            {
                self.since.insert(job, now);
            }
            (Sought::Result, TraceEvent::Departure(departure)) => {
                let tells = matches!(departure.to, Node::Terminal(_))
                    && matches!(departure.message.letter(), 'e' | 'm');
                if let Some(job) = departure.message.job().filter(|_| tells)
                    && let Some(arrived) = self.since.remove(&job)
                {
                    self.propose(now.since(arrived), job);
                }
            }
            (Sought::Wait, &TraceEvent::CallBegins(CallParties { job, .. })) => {
                self.since.entry(job).or_insert(now);
            }
            _ => {}
        }
    }
}
