//! Finds the peaks of a scenario's traffic, from its rates and logs.
//!
//! No single hour is the worst for every failure, because directions, servers and sources peak at
//! different times and depend on different parts. So each has its own peak. Bursts are peaks of their
//! own and are left out of the others, which they would hide.

use std::cell::OnceCell;

use super::busy_hour::step_times;
use super::call_times::CallSource;
use super::due_times::Burst;
use super::offered_load::direction_of;
use super::profile::{Load, LoadProfile};
use super::schedule::{Entry, Schedule};
use super::timeline::Timeline;
use crate::base::ids::ClientId;
use crate::base::ordering::{CompactMap, StableSort as _};
use crate::base::units::{Span, Time};
use crate::record::events::Direction;
use crate::record::window::Window;
use crate::scenario::{Arrivals, Scenario, Traffic};

const HOUR: Span = Span::from_secs(3_600);
const QUARTER_HOUR: Span = Span::from_secs(900);
/// A window covers a peak if it has at least this fraction of the peak's load.
const MIN_COVERAGE: f64 = 0.9;
/// An hour with fewer faxes is a peak only of the sources that have none larger.
const MIN_PEAK: f64 = 3.0;
/// A long outage moves if it then meets more faxes by this factor.
const MIN_GAIN: f64 = 1.05;
/// Volumes within this factor of each other are equal, apart from rounding.
const TIE: f64 = 1.0 - 1e-9;

/// Some of the load of a site.
#[derive(Clone, Default, PartialEq)]
struct Stream {
    direction: Option<Direction>,
    /// The index of each source, and the weight of its faxes.
    sources: Vec<(usize, f64)>,
    /// The times of further faxes, from logs, in ascending order.
    logged: Vec<Time>,
    /// The indices of the trunks whose seconds of voice calls count too, while there are faxes.
    trunks: Vec<usize>,
    /// Whether deferred faxes count when they are offered, rather than when they are due.
    counts_offers: bool,
}

/// The peaks of a scenario.
pub(crate) struct Peaks<'s> {
    scenario: &'s Scenario,
    steps: Vec<Time>,
    /// The bursts of each source.
    bursts: Vec<Vec<Burst>>,
    /// Each stream with the start of its busiest hour, the most general first.
    streams: Vec<(Stream, Time)>,
    timeline: OnceCell<Timeline>,
}

/// The busiest hour of some traffic, without its bursts.
#[derive(Clone, Copy)]
pub(crate) struct SteadyPeak<'p> {
    peaks: &'p Peaks<'p>,
    stream: &'p Stream,
    pub(crate) from: Time,
}

impl<'s> Peaks<'s> {
    pub(crate) fn of(scenario: &'s Scenario) -> Self {
        let bursts_of = |traffic: &Traffic| {
            if traffic.active {
                traffic.bursts(scenario, scenario.measured_window())
            } else {
                Vec::new()
            }
        };
        let bursts = scenario.traffic.iter().map(bursts_of).collect();
        let mut peaks = Self {
            scenario,
            steps: step_times(scenario),
            bursts,
            streams: Vec::new(),
            timeline: OnceCell::new(),
        };
        for (stream, least) in peaks.list_streams() {
            let load_in = |window| Load { faxes: peaks.volume(&stream, window), seconds: 0.0 };
            let (hour, volume) =
                LoadProfile::new(peaks.steps.clone(), &load_in).hour_with_most_faxes();
            // The earliest of several equally busy hours ends with a short peak.
            let mut quarters = (0..4).map(|quarter| hour.from + QUARTER_HOUR * quarter);
            let from = quarters
                .find(|&from| load_in(Window { from, until: from + QUARTER_HOUR }).faxes > 1e-6);
            if let Some(from) = from.filter(|_| volume >= least) {
                peaks.streams.push((stream, from));
            }
        }
        peaks
    }

    /// Returns the distinct streams, each with the least volume of an hour that is a peak.
    fn list_streams(&self) -> Vec<(Stream, f64)> {
        let scenario = self.scenario;
        let active = (0..scenario.traffic.len()).filter(|&source| scenario.traffic[source].active);
        let all = Stream {
            sources: active.clone().map(|source| (source, 1.0)).collect(),
            ..Stream::default()
        };
        let mut streams = vec![(all.clone(), 0.0)];
        let has_voice =
            |trunk: &usize| scenario.trunks[*trunk].background_stages(scenario.start).is_some();
        let trunks: Vec<_> = (0..scenario.trunks.len()).filter(has_voice).collect();
        if scenario.has_constant_traffic() && trunks.is_empty() {
            return streams;
        }
        let mut add = |stream: Stream, least: f64| {
            if streams.iter().all(|(known, _)| *known != stream) {
                streams.push((stream, least));
            }
        };
        add(
            Stream {
                counts_offers: scenario.active_traffic().any(Traffic::is_deferred),
                ..all.clone()
            },
            0.0,
        );
        let call_times = self.call_times();
        add(
            Stream { sources: call_times.clone(), trunks: trunks.clone(), ..Stream::default() },
            0.0,
        );
        for trunk in trunks {
            add(
                Stream { sources: call_times.clone(), trunks: vec![trunk], ..Stream::default() },
                0.0,
            );
        }
        for direction in Direction::ALL {
            let mut sources = all.sources.clone();
            sources
                .retain(|&(source, _)| scenario.traffic[source].directions().contains(&direction));
            add(
                Stream {
                    direction: Some(direction),
                    sources: sources.clone(),
                    ..Stream::default()
                },
                0.0,
            );
            for stream in self.streams_by_route(&sources, direction) {
                add(stream, MIN_PEAK);
            }
            for source in sources {
                add(
                    Stream {
                        direction: Some(direction),
                        sources: vec![source],
                        ..Stream::default()
                    },
                    0.0,
                );
            }
        }
        streams
    }

    /// Returns each source that makes calls, with their mean seconds for each of its faxes.
    pub(crate) fn call_times(&self) -> Vec<(usize, f64)> {
        let scenario = self.scenario;
        let run = self.scenario.measured_window();
        let calls = CallSource::all(scenario);
        let mut times = Vec::new();
        for (source, traffic) in scenario.traffic.iter().enumerate() {
            let own = calls.iter().filter(|calls| calls.traffic.name == traffic.name);
            let seconds: f64 = own.map(|calls| calls.load_in(scenario, run).seconds).sum();
            if seconds > 0.0 {
                times.push((source, seconds / traffic.offered_in(scenario, run, None)));
            }
        }
        times
    }

    /// Divides the faxes of `sources` in `direction` by the LANs and the servers of their clients.
    fn streams_by_route(&self, sources: &[(usize, f64)], direction: Direction) -> Vec<Stream> {
        let route_of = |client: ClientId| {
            let client = &self.scenario.clients[client.index()];
            let servers = if direction == Direction::Incoming {
                &client.number.servers
            } else {
                &client.servers
            };
            (client.lan.id(), &servers[..])
        };
        let mut streams = CompactMap::<_, Stream>::new();
        for &(source, _) in sources {
            let traffic = &self.scenario.traffic[source];
            for &client in traffic.clients() {
                let share = 1.0 / traffic.clients().len() as f64;
                let sources = &mut streams.entry(route_of(client)).or_default().sources;
                match sources.last_mut().filter(|(last, _)| *last == source) {
                    Some((_, weight)) => *weight += share,
                    None => sources.push((source, share)),
                }
            }
            let rows = if let Arrivals::Log(log) = &traffic.arrivals { &log.rows[..] } else { &[] };
            for row in rows.iter().filter(|row| direction_of(row) == direction) {
                streams.entry(route_of(row.client)).or_default().logged.push(row.at);
            }
        }
        let mut streams: Vec<_> = streams.into_values().collect();
        for stream in &mut streams {
            stream.direction = Some(direction);
            stream.logged.stable_sort();
        }
        streams
    }

    /// Returns the volume of `stream` in the measured part of `window`, without bursts.
    fn volume(&self, stream: &Stream, window: Window) -> f64 {
        let scenario = self.scenario;
        let Some(window) = window.intersection(scenario.measured_window()) else { return 0.0 };
        let logged_before = |time| stream.logged.partition_point(|&logged| logged < time);
        let mut volume = (logged_before(window.until) - logged_before(window.from)) as f64;
        for &(source, weight) in &stream.sources {
            let traffic = &scenario.traffic[source];
            if stream.counts_offers && traffic.is_deferred() {
                volume += weight * traffic.offered_in(scenario, window, stream.direction);
                continue;
            }
            let in_bursts =
                self.bursts[source].iter().filter_map(|burst| burst.window.intersection(window));
            let in_bursts: f64 =
                in_bursts.map(|part| traffic.due_in(scenario, part, stream.direction)).sum();
            volume += weight * (traffic.due_in(scenario, window, stream.direction) - in_bursts);
        }
        let voice = stream
            .trunks
            .iter()
            .map(|&trunk| scenario.voice_seconds(&scenario.trunks[trunk], window));
        if volume > 1e-6 { volume + voice.sum::<f64>() } else { 0.0 }
    }

    pub(crate) fn steady(&self) -> impl Iterator<Item = SteadyPeak<'_>> {
        self.streams.iter().map(|(stream, from)| SteadyPeak { peaks: self, stream, from: *from })
    }

    /// Returns each source's index with its largest burst. Of equal ones, these are the first with the most
    /// faxes in its hour, with the most voice calls, and with the most faxes in the hours before it.
    pub(crate) fn largest_bursts(&self) -> Vec<Entry> {
        let other_load = |burst: &Burst| {
            let hour = Window { from: burst.window.from, until: burst.window.from + HOUR };
            let voice =
                self.scenario.trunks.iter().map(|trunk| self.scenario.voice_seconds(trunk, hour));
            let before = Window { from: hour.from.earlier_by(HOUR * 4), until: hour.from };
            [self.scenario.faxes_due_in(hour), voice.sum(), self.scenario.faxes_due_in(before)]
        };
        let mut largest = Vec::new();
        for (source, bursts) in self.bursts.iter().enumerate() {
            let most = bursts.iter().map(|burst| burst.faxes).fold(0.0, f64::max);
            let large: Vec<_> = bursts.iter().filter(|burst| burst.faxes >= TIE * most).collect();
            for kind in 0..3 {
                let highest = large.iter().map(|burst| other_load(burst)[kind]).fold(0.0, f64::max);
                let worst = large.iter().find(|burst| other_load(burst)[kind] >= TIE * highest);
                largest.extend(worst.filter(|_| highest > 0.0).map(|&&burst| (source, burst)));
            }
        }
        largest
    }

    /// Adds to `hours` the first hour of each peak that lies in `period`, unless one of them covers it.
    /// A very small peak counts only if it is that of the `source` at this index.
    pub(crate) fn add_hours(&self, hours: &mut Vec<Window>, period: Window, source: Option<usize>) {
        let hour_from = |from: Time| {
            Window { from, until: from + HOUR }
                .intersection(period)
                .filter(|_| period.contains(from))
        };
        for (_, burst) in self.largest_bursts() {
            if !hours.iter().any(|&hour| burst.is_covered_by(hour, HOUR)) {
                hours.extend(hour_from(burst.window.from));
            }
        }
        for peak in self.steady() {
            let is_of_source =
                matches!(peak.stream.sources[..], [(only, _)] if Some(only) == source);
            if let Some(own) = hour_from(peak.from)
                && (is_of_source || self.scenario.faxes_due_in(own) >= MIN_PEAK)
                && !hours.iter().any(|&hour| peak.is_covered_by(hour, own) && !self.has_burst(hour))
            {
                hours.extend((!hours.contains(&own)).then_some(own));
            }
        }
        for (own, burst) in self.further_scheduled(period, HOUR) {
            if (burst.faxes >= MIN_PEAK || source == Some(own))
                && !hours.iter().any(|&hour| burst.is_covered_by(hour, HOUR))
            {
                hours.extend(hour_from(burst.window.from));
            }
        }
        hours
            .extend(self.timeline().further_hours(hours, period).into_iter().filter_map(hour_from));
    }

    /// Returns the starts of the outages of `length` for which [none of the `known` ones stands](super::timeline).
    pub(crate) fn further_outages(&self, known: &[Window], length: Span) -> Vec<Time> {
        self.timeline().further_outages(known, self.scenario.measured_window(), length)
    }

    fn timeline(&self) -> &Timeline {
        let steady = |source, window| {
            self.volume(&Stream { sources: vec![(source, 1.0)], ..Stream::default() }, window)
        };
        self.timeline.get_or_init(|| Timeline::new(self.scenario, &self.bursts, &steady))
    }

    /// Returns the faxes at fixed times in `period` that an outage of `length` meets in
    /// [another situation](super::schedule) than the largest bursts.
    pub(crate) fn further_scheduled(&self, period: Window, length: Span) -> Vec<Entry> {
        let mut known = self.largest_bursts();
        known.retain(|(_, burst)| period.contains(burst.window.from));
        Schedule::new(self.scenario, &self.bursts).distinct(&known, period, length, self.timeline())
    }

    fn has_burst(&self, window: Window) -> bool {
        self.bursts.iter().flatten().any(|burst| window.contains(burst.window.from))
    }
}

impl Burst {
    /// Returns whether `window` has the burst, and nearly all of the `length` after its start.
    pub(crate) fn is_covered_by(self, window: Window, length: Span) -> bool {
        let from = self.window.from;
        window.contains(from)
            && window.until.since(from).as_secs_f64() >= MIN_COVERAGE * length.as_secs_f64()
    }
}

impl SteadyPeak<'_> {
    fn volume(self, from: Time, length: Span) -> f64 {
        self.peaks.volume(self.stream, Window { from, until: from + length })
    }

    /// Returns the first time at which the peak's work is in progress, because a failure in an empty
    /// network drops and loses nothing. Nearly all of an hour's peak is still to come then.
    pub(crate) fn busy_from(self) -> Time {
        let most = self.volume(self.from, HOUR);
        let lasts = |from: Time, coverage: f64| self.volume(from, HOUR) >= coverage * most;
        // If the peak lasts from the start of the run, queues get up to an hour to build up.
        for quarters in (1..=4).rev() {
            let from = Time::ZERO + QUARTER_HOUR * quarters;
            if self.from < from
                && self.from == self.peaks.steps[0]
                && lasts(from + from.since(self.from), TIE)
            {
                return from;
            }
        }
        let before = Window { from: self.from.earlier_by(QUARTER_HOUR), until: self.from };
        let is_warmed_up = self.from > Time::ZERO && self.from == self.peaks.steps[0];
        if is_warmed_up || self.peaks.volume(self.stream, before) >= most / 8.0 {
            return self.from;
        }
        let mut delays = [(QUARTER_HOUR, TIE), (Span::from_secs(300), MIN_COVERAGE)].into_iter();
        delays
            .find(|&(delay, coverage)| lasts(self.from + delay, coverage))
            .map_or(self.from, |(delay, _)| self.from + delay)
    }

    /// Returns the start of the outage of `duration` that meets the most faxes, or `usual` if that is
    /// about as bad. Of neighbouring ones that tie, the last keeps its faxes waiting the longest.
    pub(crate) fn worst_start(self, usual: Time, duration: Span) -> Time {
        let end = self.peaks.scenario.measured_window().until;
        let starts = self.peaks.steps.iter().filter(|&&from| from + duration <= end);
        let volumes: Vec<_> = starts.map(|&from| (from, self.volume(from, duration))).collect();
        let most = volumes.iter().map(|(_, volume)| *volume).fold(0.0, f64::max);
        let is_worst = |(_, volume): &&(Time, f64)| *volume >= TIE * most;
        let tied = volumes.iter().skip_while(|start| !is_worst(start)).take_while(is_worst);
        tied.last()
            .filter(|_| most > MIN_GAIN * self.volume(usual, duration))
            .map_or(usual, |(from, _)| *from)
    }

    /// Returns whether the busiest hour of `window` has nearly the load of that of `ideal`.
    pub(crate) fn is_covered_by(self, window: Window, ideal: Window) -> bool {
        self.highest_load(window) >= MIN_COVERAGE * self.highest_load(ideal)
    }

    /// Returns whether `window` has nearly as much traffic in all as `ideal`.
    pub(crate) fn is_as_long_in(self, window: Window, ideal: Window) -> bool {
        self.peaks.volume(self.stream, window)
            >= MIN_COVERAGE * self.peaks.volume(self.stream, ideal)
    }

    /// Returns the volume of the busiest hour in `window`, or of the whole window if it is shorter.
    fn highest_load(self, window: Window) -> f64 {
        let starts = self
            .peaks
            .steps
            .iter()
            .copied()
            .filter(|&from| window.contains(from))
            .chain([window.from]);
        starts.map(|from| self.volume(from, HOUR.min(window.until.since(from)))).fold(0.0, f64::max)
    }
}

impl Scenario {
    /// Returns the expected number of faxes that become due in `window`.
    pub(crate) fn faxes_due_in(&self, window: Window) -> f64 {
        self.active_traffic().map(|traffic| traffic.due_in(self, window, None)).sum()
    }
}
