//! Which parts are impaired now, and for how long each has been.

use std::collections::BTreeMap;

use crate::ids::Part;
use crate::record::findings::{Downtime, PartState};
use crate::units::{Span, Time};

#[derive(Debug, Default)]
pub(crate) struct Outages {
    /// Parts that are down or drained, oldest first. A part stands here once for each failed line or other reason.
    down: Vec<Part>,
    /// The part whose failure is being carried out at this moment.
    pub(crate) failing: Option<Part>,
    /// The outage that ended last, and when.
    last_repair: Option<(Part, Time)>,
    history: BTreeMap<Part, History>,
}

#[derive(Debug)]
struct History {
    state: PartState,
    /// How many reasons there are for the part to be impaired now.
    open: u32,
    since: Time,
    first: Time,
    count: u64,
    ended: Span,
    /// When the last outage ended.
    repaired: Time,
}

impl Outages {
    pub(crate) fn down(&self) -> &[Part] {
        &self.down
    }

    pub(crate) fn begin(&mut self, now: Time, part: Part, state: PartState) {
        if state != PartState::Slow {
            self.down.push(part);
        }
        let none = History {
            state,
            open: 0,
            since: now,
            first: now,
            count: 0,
            ended: Span::ZERO,
            repaired: now,
        };
        let history = self.history.entry(part).or_insert(none);
        if history.open == 0 {
            history.since = now;
            history.count += 1;
            if state != history.state {
                history.state = PartState::Down;
            }
        }
        if (history.state, state) == (PartState::Paused, PartState::Down) {
            history.state = state;
        }
        history.open += 1;
    }

    pub(crate) fn end(&mut self, now: Time, part: Part, state: PartState) {
        if state != PartState::Slow
            && let Some(place) = self.down.iter().position(|&it| it == part)
        {
            self.down.remove(place);
        }
        self.last_repair = Some((part, now));
        if let Some(history) = self.history.get_mut(&part).filter(|it| it.open > 0) {
            history.open -= 1;
            if history.open == 0 {
                history.ended += now.since(history.since);
                history.repaired = now;
            }
        }
    }

    /// A part that has been down at some time since `from`.
    pub(crate) fn any_since(&self, from: Time) -> Option<Part> {
        let repaired = self.last_repair.filter(|&(_, at)| at >= from).map(|(part, _)| part);
        self.down.first().copied().or(repaired)
    }

    /// Whether this part has been impaired at some time since `from`.
    pub(crate) fn was_down_since(&self, part: Part, from: Time) -> bool {
        self.history.get(&part).is_some_and(|history| history.open > 0 || history.repaired >= from)
    }

    /// Whether this part has only ever been slow, and never out of service.
    pub(crate) fn is_slow(&self, part: Part) -> bool {
        self.history.get(&part).is_some_and(|history| history.state == PartState::Slow)
    }

    /// For how long a part has been out of service: in all, and in its latest outage. One that is only slow has not.
    pub(crate) fn downtime(&self, part: Part, now: Time) -> [Span; 2] {
        match self.history.get(&part).filter(|_| !self.is_slow(part)) {
            Some(it) if it.open > 0 => [it.ended + now.since(it.since), now.since(it.since)],
            Some(it) => [it.ended, it.repaired.since(it.since)],
            None => [Span::ZERO; 2],
        }
    }

    /// Forgets the outages that are over.
    pub(crate) fn reset_measures(&mut self, now: Time) {
        self.history.retain(|_, history| history.open > 0);
        for history in self.history.values_mut() {
            *history = History { since: now, first: now, count: 1, ended: Span::ZERO, ..*history };
        }
    }

    /// The downtime of each part until now.
    pub(crate) fn downtimes(&self, now: Time) -> Vec<(Part, Downtime)> {
        let downtime = |(&part, history): (&Part, &History)| {
            let History { state, open, since, first, count, ended, .. } = *history;
            let is_open = open > 0;
            let seconds = (if is_open { ended + now.since(since) } else { ended }).as_secs_f64();
            (part, Downtime { state, count, first: first.as_secs_f64(), seconds, is_open })
        };
        self.history.iter().map(downtime).collect()
    }
}
