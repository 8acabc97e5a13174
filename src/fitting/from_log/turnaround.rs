//! Estimates the turnaround of a HylaFAX server's lines from the gaps between the calls of each
//! modem.
//!
//! The log has start times only to the minute, so one gap says little. In a long chain of calls
//! that were made back to back, however, only a narrow range of gaps puts every start into its
//! logged minute.
//!
//! A modem that is soon taken again forms such chains by chance, and their gaps then include idle
//! time. A chain therefore counts only while all other modems are in one too, as when faxes queue.

use std::ops::Range;

use super::SiteLog;
use crate::base::ordering::CompactMap;
use crate::base::units::Span;
use crate::scenario::ScenarioWriter;
use crate::scenario::call_logs::Direction;
use crate::scenario::sections::turnaround::Turnarounds;

/// The step between the turnaround times that are tried, in seconds.
const STEP: f64 = 0.25;
/// The longest turnaround that is tried, in seconds.
const MAX_TURNAROUND: f64 = 30.0;
/// The seconds by which one gap may differ from the rest, since durations are whole seconds.
const JITTER: f64 = 0.5;
/// The fewest gaps in a chain that counts as back to back.
const MIN_CHAIN_GAPS: u32 = 10;
/// The fewest calls that each modem makes, on average, while all modems are in a chain.
const MIN_QUEUE_CALLS: f64 = 8.0;
/// The fewest calls of all modems in all such periods.
const MIN_TOTAL_CALLS: f64 = 20.0;
/// The turnaround times that score these fractions of the best give the estimate and its range.
const ESTIMATE_SCORE: f64 = 0.9;
const RANGE_SCORE: f64 = 0.3;
/// The seconds by which the range is widened. It is wider below, because even these periods may
/// have some idle time, and a duration that is cut to whole seconds lengthens the gap after it.
const MARGIN_BELOW: f64 = 1.5;
const MARGIN_ABOVE: f64 = 1.0;
/// An estimate needs a range of equally good turnaround times that is no wider than this.
const MAX_RANGE_SECS: f64 = 10.0;
/// One call in this many may contradict a turnaround time, for example because a clock was set.
const CALLS_PER_CONFLICT: usize = 1_000;
/// If one call in this many overlaps another, the log's modem names do not identify modems.
const CALLS_PER_OVERLAP: usize = 50;
/// More calls of a server than this add time but no accuracy.
const MAX_CALLS: usize = 20_000;

/// A call, with times in seconds since the start of the log.
#[derive(Clone, Copy, Debug)]
struct ModemCall {
    /// The start of the minute in which the call began.
    minute: f64,
    duration: f64,
    direction: Direction,
    /// Whether this is a further fax in the call before it.
    is_continuation: bool,
    /// Whether it failed because of the site's own equipment. Such calls repeat at the retry
    /// interval, which can look like a chain.
    is_own_failure: bool,
}

impl ModemCall {
    /// Returns the earliest and the latest start.
    fn start_window(self) -> (f64, f64) {
        (self.minute - 1.0, self.minute + 61.0)
    }

    fn can_be_in_chain(self) -> bool {
        self.direction == Direction::Outgoing && !self.is_own_failure
    }
}

/// Selects the gaps to which a turnaround applies, by the calls before and after the gap.
type GapFilter = fn(ModemCall, ModemCall) -> bool;

const BEFORE_DIAL: GapFilter = |_, next| next.direction == Direction::Outgoing;
const AFTER_RECEIVING: GapFilter = |last, _| last.direction == Direction::Incoming;
const AFTER_SENDING: GapFilter =
    |last, next| (last.direction, next.direction) == (Direction::Outgoing, Direction::Incoming);

/// The calls of each modem of a server, in order.
struct Modems(Vec<Vec<ModemCall>>);

impl Modems {
    fn call_count(&self) -> usize {
        self.0.iter().map(Vec::len).sum()
    }

    /// Counts the calls that cannot start in their minute if the selected gaps take at least
    /// `turnaround`.
    fn conflicts(&self, filter: GapFilter, turnaround: f64) -> usize {
        let mut conflicts = 0;
        for calls in &self.0 {
            let mut earliest = f64::NEG_INFINITY;
            for (last, next) in calls.iter().zip(&calls[1..]) {
                let gap =
                    if filter(*last, *next) && !next.is_continuation { turnaround } else { 0.0 };
                earliest = earliest.max(last.start_window().0) + last.duration + gap - JITTER;
                if earliest > next.start_window().1 {
                    conflicts += 1;
                    earliest = f64::NEG_INFINITY;
                }
            }
        }
        conflicts
    }

    /// Returns the longest turnaround, up to `limit`, that the selected gaps have room for.
    fn upper_bound(&self, filter: GapFilter, limit: f64) -> f64 {
        let tolerated = self.conflicts(filter, 0.0) + self.call_count() / CALLS_PER_CONFLICT;
        let fits = |turnaround: f64| self.conflicts(filter, turnaround) <= tolerated;
        if fits(limit) {
            return limit;
        }
        candidates(limit).take_while(|turnaround| fits(*turnaround)).last().unwrap_or(0.0)
    }

    /// Returns the length of each period in which all sending modems are in a chain with this
    /// `turnaround`, in seconds.
    fn queue_periods(&self, turnaround: f64) -> Vec<f64> {
        let mut changes = Vec::new();
        for calls in self.sending() {
            for chain in chains(calls, turnaround) {
                changes.extend([(chain.start, 1), (chain.end, -1)]);
            }
        }
        changes.sort_unstable_by(|a, b| a.0.total_cmp(&b.0).then(a.1.cmp(&b.1)));
        let modems = self.sending().count() as i32;
        let min_secs = MIN_QUEUE_CALLS * (self.mean_sending_secs() + turnaround);
        let mut periods = Vec::new();
        let mut modems_in_chain = 0;
        for [(start, change), (end, _)] in changes.array_windows() {
            modems_in_chain += change;
            if modems_in_chain >= modems && end - start >= min_secs {
                periods.push(end - start);
            }
        }
        periods
    }

    /// Returns the calls of each modem that sends faxes.
    fn sending(&self) -> impl Iterator<Item = &Vec<ModemCall>> {
        self.0.iter().filter(|calls| calls.iter().any(|call| call.can_be_in_chain()))
    }

    /// Returns the mean duration of an outgoing call, with all the faxes that it carries.
    fn mean_sending_secs(&self) -> f64 {
        let sent = || self.0.iter().flatten().filter(|call| call.can_be_in_chain());
        let calls = sent().filter(|call| !call.is_continuation).count();
        (sent().map(|call| call.duration).sum::<f64>() / calls.max(1) as f64).max(1.0)
    }

    /// Returns the turnaround before a dial that explains the longest periods with a queue, unless
    /// there are too few of them to tell.
    fn estimate_before_dial(&self) -> Option<Estimate> {
        let mut scores = Vec::new();
        for turnaround in candidates(self.upper_bound(BEFORE_DIAL, MAX_TURNAROUND)) {
            // Squares prefer one period to the pieces into which a wrong turnaround breaks it.
            let score: f64 = self.queue_periods(turnaround).iter().map(|it| it * it).sum();
            scores.push((turnaround, score));
        }
        let best = range_scoring(&scores, ESTIMATE_SCORE)?;
        let possible = range_scoring(&scores, RANGE_SCORE)?;
        let seconds = f64::midpoint(best.start, best.end);
        let queue_secs: f64 = self.queue_periods(seconds).iter().sum();
        let calls_per_modem = queue_secs / (self.mean_sending_secs() + seconds);
        let calls = calls_per_modem * self.sending().count() as f64;
        let is_clear = calls >= MIN_TOTAL_CALLS
            && best.end - best.start <= MAX_RANGE_SECS
            && possible.end < MAX_TURNAROUND;
        let range = (possible.start - MARGIN_BELOW).max(0.0)..possible.end + MARGIN_ABOVE;
        is_clear.then_some(Estimate { seconds, range, calls })
    }
}

/// A turnaround, estimated from back-to-back calls.
#[derive(Debug)]
struct Estimate {
    seconds: f64,
    range: Range<f64>,
    calls: f64,
}

impl Estimate {
    fn note(&self) -> String {
        let Self { range: Range { start, end }, calls, .. } = self;
        format!(
            "estimated from {calls:.0} back-to-back calls, which allow {start:.1} to {end:.1} s"
        )
    }
}

/// Returns the period of each long chain among the `calls` of a modem: outgoing calls that can all
/// have started exactly `turnaround` after the call before.
fn chains(calls: &[ModemCall], turnaround: f64) -> Vec<Range<f64>> {
    let mut chains = Vec::new();
    let mut first = calls[0];
    let mut window = first.start_window();
    let mut gaps = 0;
    for (index, last) in calls.iter().enumerate() {
        if let Some(next) = calls.get(index + 1) {
            let step = last.duration + if next.is_continuation { 0.0 } else { turnaround };
            let (earliest, latest) = next.start_window();
            window = (earliest.max(window.0 + step - JITTER), latest.min(window.1 + step + JITTER));
            if last.can_be_in_chain() && next.can_be_in_chain() && window.0 <= window.1 {
                gaps += u32::from(!next.is_continuation);
                continue;
            }
        }
        if gaps >= MIN_CHAIN_GAPS {
            chains.push(first.minute..last.minute + last.duration);
        }
        if let Some(next) = calls.get(index + 1) {
            first = *next;
            window = next.start_window();
            gaps = 0;
        }
    }
    chains
}

/// Returns the lowest and the highest turnaround in `scores` that has this `fraction` of the best
/// score, unless none has any.
fn range_scoring(scores: &[(f64, f64)], fraction: f64) -> Option<Range<f64>> {
    let best = scores.iter().map(|(_, score)| *score).fold(0.0, f64::max);
    let is_good = |(_, score): &&(f64, f64)| *score > 0.0 && *score >= fraction * best;
    Some(scores.iter().find(is_good)?.0..scores.iter().rfind(is_good)?.0)
}

/// Returns the turnaround times from 0 to `limit`.
fn candidates(limit: f64) -> impl Iterator<Item = f64> {
    (0..=(limit / STEP) as u32).map(|step| f64::from(step) * STEP)
}

/// The turnaround of a HylaFAX server, as far as its log shows it.
pub(super) struct FittedTurnaround {
    /// The keys that override the profile, each with its seconds and a note.
    overrides: Vec<(&'static str, f64, String)>,
    /// The turnaround before a dial, whether estimated or taken from the profile.
    pub(super) before_dial_secs: f64,
    is_estimated: bool,
}

impl FittedTurnaround {
    fn new(modems: &Modems) -> Self {
        let profile = Turnarounds::HYLAFAX;
        let mut overrides = Vec::new();
        if modems.conflicts(BEFORE_DIAL, 0.0) * CALLS_PER_OVERLAP <= modems.call_count() {
            let keys: [(_, Span, GapFilter); 3] = [
                (BEFORE_DIAL_KEY, profile.before_dial.duration, BEFORE_DIAL),
                ("turnaround-after-receiving", profile.after_receiving.duration, AFTER_RECEIVING),
                ("turnaround-after-sending", profile.after_sending.duration, AFTER_SENDING),
            ];
            for (key, default, filter) in keys {
                let estimate = (key == BEFORE_DIAL_KEY).then(|| modems.estimate_before_dial());
                let bound = modems.upper_bound(filter, default.as_secs_f64());
                if let Some(estimate) = estimate.flatten() {
                    overrides.push((key, estimate.seconds, estimate.note()));
                } else if bound < default.as_secs_f64() {
                    overrides.push((
                        key,
                        bound,
                        "the most that the gaps in the log allow".to_owned(),
                    ));
                }
            }
        }
        let before_dial = overrides.iter().find(|it| it.0 == BEFORE_DIAL_KEY).map(|it| it.1);
        Self {
            overrides,
            before_dial_secs: before_dial.unwrap_or(profile.before_dial.duration.as_secs_f64()),
            is_estimated: before_dial.is_some(),
        }
    }

    /// Writes the profile and the keys that override it into the current table.
    pub(super) fn write(&self, writer: &mut ScenarioWriter) {
        let note = if self.is_estimated {
            "timing and queue rules measured on HylaFAX".to_owned()
        } else {
            format!(
                "its turnaround-before-dial of {} s stands: too few back-to-back calls",
                self.before_dial_secs
            )
        };
        writer.key_with_note("profile", "hylafax", &note);
        for (key, seconds, note) in &self.overrides {
            writer.key_with_note(key, format!("{seconds:.1} s"), note);
        }
    }

    /// Says in a sentence where the turnaround before a dial comes from.
    pub(super) fn describe(&self) -> String {
        match self.overrides.iter().find(|it| it.0 == BEFORE_DIAL_KEY) {
            Some((_, seconds, note)) => format!("{seconds:.1} s, {note}."),
            None => format!(
                "the HylaFAX profile's {} s stands, because the log has too few back-to-back calls \
                 to estimate it.",
                self.before_dial_secs
            ),
        }
    }
}

const BEFORE_DIAL_KEY: &str = "turnaround-before-dial";

/// Writes into the current table that the server has no turnaround, so that its log replays as logged.
pub(super) fn write_unknown_turnaround(writer: &mut ScenarioWriter) {
    for (key, measured) in Turnarounds::HYLAFAX.by_key() {
        let note = format!("not in the log; HylaFAX takes {} s", measured.as_secs_f64());
        writer.key_with_note(key, "0 s", &note);
    }
}

impl SiteLog {
    /// Returns the turnaround of each server, or nothing unless this is a HylaFAX log.
    pub(super) fn fit_turnarounds(&self) -> Vec<FittedTurnaround> {
        if !self.log.formats.iter().all(|format| format.starts_with("HylaFAX")) {
            return Vec::new();
        }
        let mut servers = vec![(0, CompactMap::<_, Vec<_>>::new()); self.servers.names.len()];
        for call in self.log.calls.iter().filter(|call| call.outcome.is_call()) {
            let (count, modems) = &mut servers[self.servers.index_of(call)];
            *count += 1;
            if *count <= MAX_CALLS {
                modems.entry(call.modem).or_default().push(ModemCall {
                    minute: call.start.since(self.start).as_secs_f64(),
                    duration: call.duration.unwrap_or_default().as_secs_f64(),
                    direction: call.direction,
                    is_continuation: self.log.is_continuation(call),
                    is_own_failure: self.is_own_failure(call),
                });
            }
        }
        let modems = servers.into_iter().map(|(_, modems)| Modems(modems.into_values().collect()));
        modems.map(|modems| FittedTurnaround::new(&modems)).collect()
    }

    /// Says for each HylaFAX server that sends faxes where its turnaround comes from.
    pub(crate) fn turnaround_notes(&self) -> Vec<String> {
        if self.outgoing_calls().next().is_none() {
            return Vec::new();
        }
        let turnarounds = self.fit_turnarounds();
        let note = |(number, turnaround): (usize, &FittedTurnaround)| {
            let server =
                if turnarounds.len() > 1 { format!(" at server {number}") } else { String::new() };
            format!("Line turnaround before a dial{server}: {}", turnaround.describe())
        };
        (1..).zip(&turnarounds).map(note).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::engine::RandomStreams;

    /// How a server chooses among its idle modems.
    #[derive(Clone, Copy, Debug, PartialEq)]
    enum Choice {
        First,
        LongestIdle,
    }

    struct Server {
        modems: usize,
        choice: Choice,
        turnaround: f64,
    }

    impl Server {
        /// Logs the outgoing calls for Poisson arrivals at a fraction `load` of the capacity. Times
        /// are cut as HylaFAX does.
        fn log(&self, seed: u64, load: f64, calls: u32) -> Modems {
            let mut stream = RandomStreams::new(seed, 0).stream("calls");
            let mut logs = vec![Vec::new(); self.modems];
            let mut free_from = vec![0.0_f64; self.modems];
            let mut arrival = 0.0;
            for _ in 0..calls {
                let mean_gap = (60.0 + self.turnaround) / load / self.modems as f64;
                arrival -= libm::log(stream.unit_open()) * mean_gap;
                let earliest = free_from.iter().copied().fold(f64::INFINITY, f64::min);
                let limit =
                    if self.choice == Choice::First { earliest.max(arrival) } else { earliest };
                let modem = free_from.iter().position(|at| *at <= limit).unwrap();
                let start = free_from[modem].max(arrival) + self.turnaround;
                free_from[modem] = start + 20.0 + 80.0 * stream.unit_open();
                logs[modem].push(ModemCall {
                    minute: (start / 60.0).floor() * 60.0,
                    duration: free_from[modem].floor() - start.floor(),
                    direction: Direction::Outgoing,
                    is_continuation: false,
                    is_own_failure: false,
                });
            }
            logs.retain(|calls| !calls.is_empty());
            Modems(logs)
        }
    }

    fn modem(seed: u64, turnaround: f64, load: f64, calls: u32) -> Modems {
        Server { modems: 1, choice: Choice::First, turnaround }.log(seed, load, calls)
    }

    #[test]
    fn stated_range_holds_the_turnaround_of_many_modems() {
        let mut seed = 0;
        let mut estimates = Vec::new();
        for modems in [2, 4, 8, 16] {
            for choice in [Choice::First, Choice::LongestIdle] {
                for load in [0.4, 0.6, 0.8, 1.1] {
                    seed += 1;
                    let turnaround = [2.0, 5.0, 10.5, 16.0, 22.0][seed as usize % 5];
                    let log =
                        Server { modems, choice, turnaround }.log(seed, load, 100 * modems as u32);
                    let estimate = log.estimate_before_dial();
                    assert!(load < 1.0 || estimate.is_some(), "{modems} {choice:?}");
                    estimates.extend(estimate.map(|it| (turnaround, it)));
                }
            }
        }
        let misses = estimates.iter().filter(|(truth, it)| !it.range.contains(truth)).count();
        assert!(misses * 10 <= estimates.len(), "{estimates:?}");
    }

    #[test]
    fn turnaround_of_a_busy_modem_is_recovered() {
        for turnaround in [0.0, 4.9, 10.5, 22.0] {
            for (seed, (load, calls)) in (0..12).zip([(5.0, 40), (0.8, 600)].into_iter().cycle()) {
                let found =
                    modem(seed, turnaround, load, calls).estimate_before_dial().unwrap().seconds;
                assert!((found - turnaround).abs() < 1.5, "{turnaround} {load} {seed}: {found}");
            }
        }
    }

    #[test]
    fn idle_time_is_not_taken_for_turnaround() {
        for (seed, load) in (0..40).zip([0.1, 0.3, 0.5, 0.6].into_iter().cycle()) {
            let fitted = FittedTurnaround::new(&modem(seed, 10.5, load, 300));
            assert!((fitted.before_dial_secs - 10.5).abs() < 3.0, "{}", fitted.describe());
            assert!(load > 0.3 || !fitted.is_estimated, "{}", fitted.describe());
        }
    }

    #[test]
    fn profile_gives_way_if_the_log_has_no_room_for_it() {
        let fitted = FittedTurnaround::new(&modem(1, 0.0, 0.3, 3_000));
        assert!(fitted.before_dial_secs < 6.0, "{}", fitted.describe());
    }
}
