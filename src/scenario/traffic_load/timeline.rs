//! Decides which times of a run can be left untried. A part can carry any combination of sources, so no
//! sum of them finds the worst time. Every time is a candidate, unless another is about as bad in every
//! respect: each load before, during and after it, each batch, and each closing time.

use super::due_times::Burst;
use crate::base::ordering::StableSort as _;
use crate::base::units::{Span, Time};
use crate::record::window::Window;
use crate::scenario::{Arrivals, Scenario};

const QUARTER_HOUR: Span = Span::from_secs(900);
/// Converts between calls and the time of one line, where only the order of magnitude matters.
const ROUGH_CALL_SECONDS: f64 = 180.0;
/// The quarters before an outage that leave it work, and those after it in which its faxes compete.
const QUARTERS_BEFORE: usize = 2;
const QUARTERS_AFTER: usize = 2;
/// A closing time matters until this many quarters after a repair.
const QUARTERS_TO_CATCH_UP: usize = 12;
/// Later days of an outage are not compared.
const QUARTERS_PER_DAY: usize = 96;
/// The most times that are added, the busiest first. Fitted rates differ a little in every hour.
const MAX_TIMES: usize = 24;

#[derive(Clone, Default)]
struct Quarter {
    /// The faxes an hour of each source without its bursts, and then the voice calls of each trunk.
    rates: Vec<f64>,
    /// The faxes that would be left of each source's bursts on a single line, so at any capacity.
    backlogs: Vec<f64>,
    /// Whether a burst becomes due, which an outage can keep from reaching its server.
    has_burst: bool,
    has_faxes: bool,
}

/// Returns whether none of `loads` exceeds its counterpart in `own` by both a tenth and two standard deviations.
fn are_as_high(own: &[f64], loads: &[f64]) -> bool {
    own.iter().zip(loads).all(|(own, load)| load - own <= (0.1 * load).max(2.0 * load.sqrt()))
}

impl Quarter {
    fn covers(&self, other: &Self) -> bool {
        !other.has_faxes
            || are_as_high(&self.rates, &other.rates)
                && are_as_high(&self.backlogs, &other.backlogs)
    }

    fn has_backlog(&self) -> bool {
        self.backlogs.iter().any(|&faxes| faxes > 0.0)
    }

    fn total(&self) -> f64 {
        self.rates.iter().chain(&self.backlogs).sum()
    }
}

/// Some consecutive quarters, by their indices.
#[derive(Clone, Copy)]
struct Slot {
    first: usize,
    end: usize,
}

/// The quarters of the measured part of a run.
pub(super) struct Timeline {
    start: Time,
    quarters: Vec<Quarter>,
    /// For each source and fax machine with `hours`, the quarters with which it closes, in order.
    closings: Vec<Vec<usize>>,
}

impl Timeline {
    /// `bursts` are those of each source, and `steady` gives its other faxes in a window. Faxes at fixed
    /// times have no rate, since every quarter has another chance combination of them.
    pub(super) fn new(
        scenario: &Scenario,
        bursts: &[Vec<Burst>],
        steady: &dyn Fn(usize, Window) -> f64,
    ) -> Self {
        let run = scenario.measured_window();
        let mut timeline = Self { start: run.from, quarters: Vec::new(), closings: Vec::new() };
        let count = timeline.slot(run).end;
        for from in (0..count as u64).map(|index| run.from + QUARTER_HOUR * index) {
            let window = Window { from, until: from + QUARTER_HOUR };
            let mut quarter = Quarter { backlogs: vec![0.0; bursts.len()], ..Quarter::default() };
            for (source, traffic) in
                scenario.traffic.iter().enumerate().filter(|(_, traffic)| traffic.active)
            {
                let faxes = steady(source, window);
                quarter.has_faxes |= faxes > 0.0;
                if !matches!(traffic.arrivals, Arrivals::Log(_) | Arrivals::At { .. }) {
                    quarter.rates.push(4.0 * faxes);
                }
            }
            let voice = scenario.trunks.iter().map(|trunk| scenario.voice_seconds(trunk, window));
            quarter.rates.extend(voice.map(|seconds| 4.0 * seconds / ROUGH_CALL_SECONDS));
            timeline.quarters.push(quarter);
        }
        for (source, (traffic, bursts)) in scenario.traffic.iter().zip(bursts).enumerate() {
            let lifetime = traffic.longest_lifetime().unwrap_or(QUARTER_HOUR);
            for burst in bursts {
                timeline.add_burst(source, burst, lifetime);
            }
        }
        let of_sources = scenario.active_traffic().map(|traffic| &traffic.hours);
        for hours in
            of_sources.chain(scenario.facsimiles.iter().map(|remote| &remote.hours)).flatten()
        {
            let is_open = |index: usize| {
                hours.include(scenario.start, run.from + QUARTER_HOUR * index as u64)
            };
            let closings = (1..count + QUARTERS_TO_CATCH_UP)
                .filter(|&index| is_open(index - 1) && !is_open(index));
            timeline.closings.push(closings.collect());
            timeline.closings.dedup();
        }
        timeline
    }

    fn add_burst(&mut self, source: usize, burst: &Burst, lifetime: Span) {
        let Slot { first, end } =
            self.slot(Window { until: burst.window.from + lifetime, ..burst.window });
        let mut left = burst.faxes;
        self.quarters[first].has_burst = true;
        for quarter in self.quarters.iter_mut().take(end).skip(first) {
            quarter.backlogs[source] += left.max(0.0);
            quarter.has_faxes |= left > 0.0;
            left -= QUARTER_HOUR.as_secs_f64() / ROUGH_CALL_SECONDS;
        }
    }

    fn slot(&self, window: Window) -> Slot {
        let first = (window.from.max(self.start).since(self.start).as_nanos()
            / QUARTER_HOUR.as_nanos()) as usize;
        Slot {
            first,
            end: first + window.length().as_nanos().div_ceil(QUARTER_HOUR.as_nanos()) as usize,
        }
    }

    fn between(&self, first: usize, end: usize) -> &[Quarter] {
        let end = end.min(self.quarters.len()).min(first + QUARTERS_PER_DAY);
        &self.quarters[first.min(end)..end]
    }

    fn first_hour(&self, slot: Slot) -> &[Quarter] {
        self.between(slot.first, slot.end.min(slot.first + 4))
    }

    fn has_burst(&self, slot: Slot) -> bool {
        self.between(slot.first, slot.end).iter().any(|quarter| quarter.has_burst)
    }

    /// Returns the starts of the hours in `period` whose loads none of the `known` hours has.
    pub(super) fn further_hours(&self, known: &[Window], period: Window) -> Vec<Time> {
        self.uncovered(known, period, QUARTER_HOUR * 4, Self::has_loads_of)
    }

    /// Returns the starts of the outages of `length` in `period` for which none of the `known` ones stands.
    pub(super) fn further_outages(
        &self,
        known: &[Window],
        period: Window,
        length: Span,
    ) -> Vec<Time> {
        self.uncovered(known, period, length, Self::is_as_bad_as)
    }

    /// Tries every half hour, or every quarter for a short `length` and around a burst.
    fn uncovered(
        &self,
        known: &[Window],
        period: Window,
        length: Span,
        covers: fn(&Self, Slot, Slot) -> bool,
    ) -> Vec<Time> {
        let known: Vec<_> = known.iter().map(|&window| self.slot(window)).collect();
        let start_of = |first: usize| self.start + QUARTER_HOUR * first as u64;
        let mut slots = Vec::new();
        let mut added = Vec::<Slot>::new();
        for from in (0..self.quarters.len()).map(start_of) {
            let slot = self.slot(Window { from, until: from + length });
            let hour = self.first_hour(slot);
            let is_on_grid = slot.first.is_multiple_of(2) || length < QUARTER_HOUR * 4;
            let has_faxes = hour.iter().any(|quarter| quarter.has_faxes);
            if period.contains(from) && (is_on_grid && has_faxes || self.has_burst(slot)) {
                // Rounding must not choose among equal hours.
                slots.push((-(hour.iter().map(Quarter::total).sum::<f64>().round() as i64), slot));
            }
        }
        slots.stable_sort_by_key(|(rank, _)| *rank);
        for (_, slot) in slots {
            if added.len() < MAX_TIMES
                && !known.iter().chain(&added).any(|&other| covers(self, other, slot))
            {
                added.retain(|&other| !covers(self, slot, other));
                added.push(slot);
            }
        }
        added.iter().map(|slot| start_of(slot.first)).collect()
    }

    /// Returns whether `known` has the rates of `other` in each quarter before, during and after it, and is
    /// as near to each closing time.
    pub(super) fn has_background_of(&self, known: Window, other: Window) -> bool {
        let known = self.slot(known);
        let other = self.slot(other);
        let end = self.quarters.len().min(other.end + QUARTERS_AFTER);
        for index in other.first.saturating_sub(QUARTERS_BEFORE)..end {
            let rates = &self.quarters[index].rates;
            let shifted = (index + known.first).checked_sub(other.first);
            let is_as_high = match shifted.and_then(|own| self.quarters.get(own)) {
                Some(own) => are_as_high(&own.rates, rates),
                None => rates.iter().all(|&rate| rate == 0.0),
            };
            if !is_as_high {
                return false;
            }
        }
        self.closes_as_soon(known, other)
    }

    /// Returns whether `known` has each load of the first hour of `other`, for nearly as long.
    fn has_loads_of(&self, known: Slot, other: Slot) -> bool {
        let own = self.between(known.first, known.end);
        let hour = self.first_hour(other);
        hour.iter()
            .all(|quarter| count_covering(own, quarter) >= count_covering(hour, quarter).max(2) - 1)
    }

    /// A load is worse during an outage than before or after it, unless the repair releases a batch into it.
    fn is_as_bad_as(&self, known: Slot, other: Slot) -> bool {
        if !self.has_loads_of(known, other)
            || !self.closes_as_soon(known, other)
            || self.has_burst(other) && !self.has_burst(known)
        {
            return false;
        }
        let before = self.between(other.first.saturating_sub(QUARTERS_BEFORE), other.first);
        let [own_after, after] =
            [known, other].map(|slot| self.between(slot.end, slot.end + QUARTERS_AFTER));
        let until_repair = self.between(known.first.saturating_sub(QUARTERS_BEFORE), known.end);
        let from_failure = self.between(known.first, known.end + QUARTERS_AFTER);
        let holds_batch = self.between(other.first, other.end).iter().any(Quarter::has_backlog);
        // The two ends of a long outage have little to do with each other.
        let is_long = other.end - other.first > QUARTERS_TO_CATCH_UP;
        before.iter().all(|quarter| count_covering(until_repair, quarter) > 0)
            && (is_long || after.iter().all(|quarter| count_covering(from_failure, quarter) > 0))
            && (!holds_batch
                || own_after
                    .iter()
                    .zip(after)
                    .all(|(own, quarter)| are_as_high(&own.rates, &quarter.rates)))
    }

    /// Returns whether `known` leaves no more time than `other` between the repair and each closing. A burst
    /// that is submitted at the repair meets only the closings from then on.
    fn closes_as_soon(&self, known: Slot, other: Slot) -> bool {
        let at_repair =
            [known, other].map(|slot| Slot { first: slot.end.saturating_sub(1), ..slot });
        let mut is_as_soon = true;
        for closings in &self.closings {
            for [known, other] in
                [[known, other]].into_iter().chain(self.has_burst(other).then_some(at_repair))
            {
                is_as_soon &= quarters_left(closings, known) <= quarters_left(closings, other);
            }
        }
        is_as_soon
    }
}

fn count_covering(quarters: &[Quarter], quarter: &Quarter) -> usize {
    quarters.iter().filter(|other| other.covers(quarter)).count()
}

/// Returns the quarters from the end of `slot` until the first of `closings` after its start.
fn quarters_left(closings: &[usize], slot: Slot) -> usize {
    let next = closings.get(closings.partition_point(|&closing| closing <= slot.first));
    next.map_or(usize::MAX, |closing| closing.saturating_sub(slot.end)).min(QUARTERS_TO_CATCH_UP)
}
