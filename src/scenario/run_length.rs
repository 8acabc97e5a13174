//! The default length of a run, which covers the faults that the scenario schedules.

use super::calendar::DAY;
use super::sections::defaults::apply_preset;
use super::syntax::error::SourceLocation;
use super::syntax::tree::{Table, Value};
use super::{FaultSchedule, Scenario};
use crate::base::units::{Span, Time};

/// A repair that takes more days than this counts as none.
pub(crate) const MAX_REPAIR_DAYS: u64 = 30;

/// The upper limit of the key `length`.
const MAX_DAYS: u64 = 36_525;

/// A fault, drain or disturbance that is switched on and has a time.
pub(super) struct ScheduledEvent<'s> {
    pub(super) name: &'s str,
    pub(super) first_start: Time,
    pub(super) last_start: Time,
    /// `None` if it is permanent.
    pub(super) duration: Option<Span>,
}

impl Scenario {
    pub(super) fn scheduled_events(&self) -> Vec<ScheduledEvent<'_>> {
        let mut events = Vec::new();
        for fault in self.active_faults() {
            let (first, last, duration) = match fault.when {
                FaultSchedule::At { ref instants, repair_after } => {
                    (instants.first().copied(), instants.last().copied(), repair_after)
                }
                FaultSchedule::Between { earliest, latest, repair_after } => {
                    (Some(earliest), Some(latest), repair_after)
                }
                FaultSchedule::Random { .. } | FaultSchedule::Outputs { .. } => continue,
            };
            if let (Some(first_start), Some(last_start)) = (first, last) {
                events.push(ScheduledEvent {
                    name: &fault.name,
                    first_start,
                    last_start,
                    duration,
                });
            }
        }
        let drains = self.drains.iter().filter(|drain| drain.active);
        events.extend(drains.map(|drain| ScheduledEvent::once(&drain.name, drain.at, drain.r#for)));
        let disturbances = self.disturbances.iter().filter(|disturbance| disturbance.active);
        events.extend(disturbances.map(|it| ScheduledEvent::once(&it.name, it.at, it.r#for)));
        events
    }

    /// Returns the length that covers all scheduled events.
    pub(super) fn needed_length(&self) -> Span {
        let events = self.scheduled_events().into_iter();
        events.map(|event| length_covering(event.last_start, event.duration)).fold(DAY, Span::max)
    }

    /// Returns whether the length follows from the scheduled events, because nothing states it.
    pub(crate) const fn has_default_length(&self) -> bool {
        self.notes.has_default_length
    }
}

impl<'s> ScheduledEvent<'s> {
    const fn once(name: &'s str, start: Time, duration: Span) -> Self {
        Self { name, first_start: start, last_start: start, duration: Some(duration) }
    }
}

/// Returns the whole days that cover an outage and its repair. Whole days keep the daily totals comparable.
pub(crate) fn length_covering(start: Time, duration: Option<Span>) -> Span {
    let duration = duration.filter(|&duration| duration <= DAY * MAX_REPAIR_DAYS);
    let end = start.as_nanos().saturating_add(duration.map_or(1, Span::as_nanos).max(1));
    DAY * end.div_ceil(DAY.as_nanos()).min(MAX_DAYS)
}

/// Returns the `length` in `root`, or that of its table `[full]` if that is longer. Invalid values count as zero.
pub(super) fn longest_stated(root: &Table) -> Span {
    let mut tables = vec![root];
    if let Some(Value::Table(full)) = root.get("full").map(|node| &node.value) {
        tables.push(full);
    }
    let mut longest = Span::ZERO;
    for table in tables {
        if let Some(Value::Text(text)) = table.get("length").map(|node| &node.value) {
            longest = longest.max(text.parse().unwrap_or_default());
        }
    }
    longest
}

/// Gives `root` this `length` unless it has one.
pub(super) fn add_default(root: &mut Table, length: Span) {
    if length > DAY {
        apply_preset(root, &[("length", &format!("\"{length}\""))], &SourceLocation::Default);
    }
}
