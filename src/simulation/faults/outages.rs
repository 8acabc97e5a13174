//! Tracks which parts (components such as servers, disks and LANs) are impaired, and the downtime
//! of each. A part is impaired while it is down, paused, drained or slow.

use std::collections::BTreeMap;

use crate::base::ids::{Part, ServerId};
use crate::base::units::{Span, Time};
use crate::record::findings::{Downtime, PartState};
use crate::simulation::faxes::jobs::Job;

#[derive(Debug, Default)]
pub(crate) struct Outages {
    /// Parts that are down, paused or drained, oldest first. Slow parts are not included. A part
    /// appears once for each cause: for example, the lines of a server appear once for each failed
    /// line.
    down: Vec<Part>,
    /// The trunks in `down` that have failed silently, once for each such fault.
    pub(crate) hung_trunks: Vec<Part>,
    /// The part whose failure is currently being applied.
    pub(crate) failing: Option<Part>,
    /// The part whose impairment ended most recently, and the time it ended.
    last_repair: Option<(Part, Time)>,
    history: BTreeMap<Part, OutageHistory>,
    /// The number of impairments that have begun, including those in the warm-up.
    begun_count: u64,
}

#[derive(Debug)]
struct OutageHistory {
    /// The kind of impairment. Becomes `Down` if the part has had separate outages of different
    /// kinds, or went down during a pause.
    state: PartState,
    /// The number of overlapping causes that currently impair the part.
    active_causes: u32,
    /// The start of the most recent outage.
    latest_start: Time,
    /// The start of the first outage in the measurement period.
    first_start: Time,
    /// The number of outages. Overlapping causes count as one outage.
    count: u64,
    /// The total duration of the outages that have ended.
    past_downtime: Span,
    /// The end of the last completed outage.
    repaired_at: Time,
}

impl Outages {
    /// Returns the parts that are down, paused or drained, oldest first.
    pub(crate) fn down(&self) -> &[Part] {
        &self.down
    }

    /// Returns the number of impairments so far, or `None` while a part is down.
    pub(crate) fn count_if_all_up(&self) -> Option<u64> {
        self.down.is_empty().then_some(self.begun_count)
    }

    /// Returns the time of the latest failure or repair.
    pub(crate) fn changed_at(&self) -> Time {
        let changes =
            self.history.values().map(|history| history.latest_start.max(history.repaired_at));
        changes.max().unwrap_or(Time::ZERO)
    }

    pub(crate) fn begin(&mut self, now: Time, part: Part, state: PartState) {
        self.begun_count += 1;
        if state != PartState::Slow {
            self.down.push(part);
        }
        let initial = OutageHistory {
            state,
            active_causes: 0,
            latest_start: now,
            first_start: now,
            count: 0,
            past_downtime: Span::ZERO,
            repaired_at: now,
        };
        let history = self.history.entry(part).or_insert(initial);
        if history.active_causes == 0 {
            history.latest_start = now;
            history.count += 1;
            if state != history.state {
                history.state = PartState::Down;
            }
        }
        if state == PartState::Down && history.state != PartState::Slow {
            history.state = state;
        }
        history.active_causes += 1;
    }

    pub(crate) fn end(&mut self, now: Time, part: Part, state: PartState) {
        if state != PartState::Slow
            && let Some(position) = self.down.iter().position(|&it| it == part)
        {
            self.down.remove(position);
        }
        self.last_repair = Some((part, now));
        if let Some(history) = self.history.get_mut(&part).filter(|it| it.active_causes > 0) {
            history.active_causes -= 1;
            if history.active_causes == 0 {
                history.past_downtime += now.since(history.latest_start);
                history.repaired_at = now;
            }
        }
    }

    /// Returns the part that has been down, paused or drained for longest. If there is none,
    /// returns the part whose impairment ended last, provided that it ended at or after `from`.
    pub(crate) fn any_down_since(&self, from: Time) -> Option<Part> {
        let repaired = self.last_repair.filter(|&(_, at)| at >= from).map(|(part, _)| part);
        self.down.first().copied().or(repaired)
    }

    /// Whether `part` has been impaired at any time since `from`.
    pub(crate) fn was_impaired_since(&self, part: Part, from: Time) -> bool {
        self.history
            .get(&part)
            .is_some_and(|history| history.active_causes > 0 || history.repaired_at >= from)
    }

    /// Whether `part` has been slow but never out of service.
    pub(crate) fn was_only_slow(&self, part: Part) -> bool {
        self.history.get(&part).is_some_and(|history| history.state == PartState::Slow)
    }

    /// Returns `[total downtime, duration of the latest outage]` for `part`. Both are zero for a
    /// part that has only been slow.
    pub(crate) fn downtime(&self, part: Part, now: Time) -> [Span; 2] {
        match self.history.get(&part) {
            Some(_) if self.was_only_slow(part) => [Span::ZERO; 2],
            Some(it) if it.active_causes > 0 => {
                [it.past_downtime + now.since(it.latest_start), now.since(it.latest_start)]
            }
            Some(it) => [it.past_downtime, it.repaired_at.since(it.latest_start)],
            None => [Span::ZERO; 2],
        }
    }

    /// Discards completed outages and restarts the measurement of active ones at `now`.
    pub(crate) fn reset_metrics(&mut self, now: Time) {
        self.history.retain(|_, history| history.active_causes > 0);
        for history in self.history.values_mut() {
            *history = OutageHistory {
                latest_start: now,
                first_start: now,
                count: 1,
                past_downtime: Span::ZERO,
                ..*history
            };
        }
    }

    /// Returns the downtime of each part up to `now`.
    pub(crate) fn downtimes(&self, now: Time) -> Vec<(Part, Downtime)> {
        let downtime = |(&part, history): (&Part, &OutageHistory)| {
            let OutageHistory {
                state,
                active_causes,
                latest_start,
                first_start,
                count,
                past_downtime,
                ..
            } = *history;
            let is_ongoing = active_causes > 0;
            let seconds =
                (if is_ongoing { past_downtime + now.since(latest_start) } else { past_downtime })
                    .as_secs_f64();
            (
                part,
                Downtime {
                    state,
                    count,
                    first_start: first_start.as_secs_f64(),
                    seconds,
                    is_ongoing,
                },
            )
        };
        self.history.iter().map(downtime).collect()
    }

    pub(crate) fn part_if_down(&self, part: Part) -> Option<Part> {
        self.down().contains(&part).then_some(part)
    }

    /// Returns `Part::Line` if some lines of `server` have failed, or else `Part::Hook` if some are
    /// stuck off-hook.
    pub(crate) fn failed_lines(&self, server: ServerId) -> Option<Part> {
        self.part_if_down(Part::Line(server)).or_else(|| self.part_if_down(Part::Hook(server)))
    }

    /// Returns a part whose failure may have caused the protocol to lose or duplicate this fax.
    pub(crate) fn suspected_part(&self, job: &Job) -> Option<Part> {
        job.attribution.affected_by.or_else(|| self.any_down_since(job.arrived))
    }
}
