//! The peaks of traffic at which parts failed up to model revision 6.

use crate::ids::{ServerId, TerminalId};
use crate::ordering::{CompactMap, StableSort as _};
use crate::record::events::Direction;
use crate::record::window::Window;
use crate::scenario::traffic_load::busy_hour::step_times;
use crate::scenario::traffic_load::profile::{Load, LoadProfile};
use crate::scenario::{Arrivals, Scenario, Traffic};
use crate::units::{Span, Time};

const MINUTE: Span = Span::from_secs(60);
const QUARTER_HOUR: Span = Span::from_secs(900);
const HOUR: Span = Span::from_secs(3_600);
/// An outage tests a peak if it meets at least this fraction of the peak's load.
const MIN_COVERAGE: f64 = 0.9;
/// A server's peak counts only if it has at least this fraction of the busiest server's.
const MIN_SHARE: f64 = 0.1;
/// A burst is a quarter of an hour with at least this fraction of its hour's faxes.
const BURST_SHARE: f64 = 0.6;
/// The fewest faxes that make a burst.
const MIN_BURST: f64 = 10.0;
/// A long outage moves if it then meets more faxes by this factor.
const MIN_GAIN: f64 = 1.05;
/// Volumes within this factor of each other are equal, apart from rounding.
const TIE: f64 = 1.0 - 1e-9;
/// The most outages that are added to the first.
const MAX_OTHER_PEAKS: usize = 3;

/// The start of a peak of traffic.
#[derive(Clone, Copy, Debug)]
pub(super) struct Peak {
    pub(super) from: Time,
    /// Whether most faxes of the hour become due within minutes, as those of a batch do.
    pub(super) is_burst: bool,
}

/// Some of the faxes of one direction, or of all.
#[derive(Clone, Default, PartialEq)]
struct Stream {
    direction: Option<Direction>,
    /// The index of each source, and the fraction of its faxes that belongs to the stream.
    sources: Vec<(usize, f64)>,
    /// The times of further faxes, from logs, in ascending order.
    logged: Vec<Time>,
}

impl Stream {
    fn of(sources: impl Iterator<Item = usize>, direction: Option<Direction>) -> Self {
        Self { direction, sources: sources.map(|it| (it, 1.0)).collect(), logged: Vec::new() }
    }

    fn volume(&self, scenario: &Scenario, window: Window) -> f64 {
        let due = |&(source, fraction): &(usize, f64)| {
            fraction * scenario.traffic[source].due_in(scenario, window, self.direction)
        };
        let logged_before = |time| self.logged.partition_point(|&it| it < time);
        let logged = logged_before(window.until) - logged_before(window.from);
        self.sources.iter().map(due).sum::<f64>() + logged as f64
    }

    /// Returns the start of the first of the busiest hours between `steps`, and its volume.
    fn busiest_hour(&self, scenario: &Scenario, steps: &[Time]) -> (Time, f64) {
        let load_in = |window| Load { faxes: self.volume(scenario, window), seconds: 0.0 };
        let (hour, faxes) = LoadProfile::new(steps.to_vec(), &load_in).hour_with_most_faxes();
        (hour.from, faxes)
    }

    /// Returns where the traffic of the hour after `from` begins: at its burst, or else in its first
    /// quarter that has any. The earliest of several equally busy hours ends with a short peak.
    fn peak_in_hour(&self, scenario: &Scenario, from: Time) -> Peak {
        let run = scenario.measured_window();
        let volume = |from, length| {
            let window = Window { from, until: from + length }.intersection(run);
            window.map_or(0.0, |it| self.volume(scenario, it))
        };
        let minutes = (0..60).map(|minute| from + MINUTE * minute);
        let quarters: Vec<_> = minutes.map(|it| (it, volume(it, QUARTER_HOUR))).collect();
        let most = quarters.iter().map(|it| it.1).fold(0.0, f64::max);
        if most >= MIN_BURST.max(BURST_SHARE * volume(from, HOUR)) {
            let latest = quarters.iter().rfind(|it| it.1 >= MIN_COVERAGE * most);
            return Peak { from: latest.map_or(from, |it| it.0), is_burst: true };
        }
        let first = quarters.iter().step_by(15).find(|it| it.1 > 0.0);
        Peak { from: first.map_or(from, |it| it.0), is_burst: false }
    }

    /// Returns the start of the outage of `duration` that meets the most faxes, or `usual` if that is
    /// about as bad. Of neighbouring ones that tie, the last keeps its faxes waiting the longest.
    fn worst_start(
        &self,
        scenario: &Scenario,
        usual: Time,
        duration: Span,
        steps: &[Time],
    ) -> Time {
        let volume = |from: Time| {
            let outage = scenario.outage_window(from, Some(duration));
            outage.map_or(0.0, |outage| self.volume(scenario, outage))
        };
        let end = scenario.measured_window().until;
        let starts = steps.iter().filter(|&&from| from + duration <= end);
        let volumes: Vec<_> = starts.map(|&from| (from, volume(from))).collect();
        let most = volumes.iter().map(|it| it.1).fold(0.0, f64::max);
        let is_worst = |it: &&(Time, f64)| it.1 >= TIE * most;
        let tied = volumes.iter().skip_while(|it| !is_worst(it)).take_while(is_worst);
        tied.last().filter(|_| most > MIN_GAIN * volume(usual)).map_or(usual, |it| it.0)
    }

    /// Returns the volume of the busiest hour in `outage`, or of the whole outage if it is shorter.
    fn load(&self, scenario: &Scenario, outage: Window, steps: &[Time]) -> f64 {
        let starts = steps.iter().copied().filter(|&it| outage.contains(it)).chain([outage.from]);
        let hours =
            starts.filter_map(|from| Window { from, until: from + HOUR }.intersection(outage));
        hours.map(|hour| self.volume(scenario, hour)).fold(0.0, f64::max)
    }
}

/// A scenario as its release saw the times of its traffic.
pub(super) struct ReleasedLoad(Scenario);

impl std::ops::Deref for ReleasedLoad {
    type Target = Scenario;

    fn deref(&self) -> &Scenario {
        &self.0
    }
}

impl ReleasedLoad {
    /// Neither a send window nor the `send-at` of a log moved a peak.
    pub(super) fn of(scenario: &Scenario) -> Self {
        let mut scenario = scenario.clone();
        for traffic in &mut scenario.traffic {
            traffic.hours = None;
            traffic.send_at =
                traffic.send_at.filter(|_| !matches!(traffic.arrivals, Arrivals::Log(_)));
        }
        Self(scenario)
    }

    fn active_sources(&self) -> impl Iterator<Item = usize> + Clone {
        (0..self.traffic.len()).filter(|&source| self.traffic[source].active)
    }

    /// Returns where the traffic of the hour after `from` begins.
    pub(super) fn peak_in_hour(&self, from: Time) -> Peak {
        Stream::of(self.active_sources(), None).peak_in_hour(self, from)
    }

    /// Returns the start of the outage of `duration` that meets the most faxes, or `usual` if that is
    /// about as bad.
    pub(super) fn worst_start(&self, usual: Time, duration: Span) -> Time {
        if self.has_constant_traffic() {
            return usual;
        }
        let all = Stream::of(self.active_sources(), None);
        all.worst_start(self, usual, duration, &step_times(self))
    }

    /// Divides the faxes of `sources` in `direction` by the servers that they go to first. Servers
    /// with the same faxes get one stream.
    fn streams_by_server(&self, sources: &[usize], direction: Direction) -> Vec<Stream> {
        let servers_of = |client: TerminalId| -> &[ServerId] {
            let client = &self.terminals[client.index()];
            if direction == Direction::Incoming { &client.number.servers } else { &client.servers }
        };
        let mut streams = CompactMap::<_, Stream>::new();
        for &source in sources {
            let (traffic, is_incoming) = (&self.traffic[source], direction == Direction::Incoming);
            for &client in traffic.clients() {
                let share = 1.0 / traffic.clients().len() as f64;
                let sources = &mut streams.entry(servers_of(client)).or_default().sources;
                match sources.last_mut().filter(|it| it.0 == source) {
                    Some((_, fraction)) => *fraction += share,
                    None => sources.push((source, share)),
                }
            }
            let rows = if let Arrivals::Log(log) = &traffic.arrivals { &log.rows[..] } else { &[] };
            for row in rows
                .iter()
                .filter(|it| (it.direction == crate::scenario::Direction::Incoming) == is_incoming)
            {
                streams.entry(servers_of(row.terminal)).or_default().logged.push(row.at);
            }
        }
        let mut distinct = Vec::new();
        for mut stream in streams.into_values() {
            stream.direction = Some(direction);
            stream.logged.stable_sort_by_key(|at| *at);
            if !distinct.contains(&stream) {
                distinct.push(stream);
            }
        }
        distinct
    }

    /// Returns the streams whose peaks matter, each with its peak: whole directions first, and then
    /// servers and batches, the largest first.
    fn peaks(&self, steps: &[Time]) -> Vec<(Stream, Peak)> {
        let with_hour = |stream: Stream| (stream.busiest_hour(self, steps), stream);
        let (mut directions, mut parts) = (Vec::new(), Vec::new());
        for direction in Direction::ALL {
            let due = |&source: &usize| {
                self.traffic[source].due_in(self, self.measured_window(), Some(direction)) > 0.0
            };
            let sources: Vec<_> = self.active_sources().filter(due).collect();
            let whole = Stream::of(sources.iter().copied(), Some(direction));
            directions.extend((!sources.is_empty()).then(|| with_hour(whole)));
            let servers = self.streams_by_server(&sources, direction);
            let servers: Vec<_> = servers.into_iter().map(with_hour).collect();
            let busiest = servers.iter().map(|((_, volume), _)| *volume).fold(0.0, f64::max);
            parts.extend(servers.into_iter().filter(|((_, it), _)| *it >= MIN_SHARE * busiest));
            let batches = sources.into_iter().filter(|&source| {
                let Traffic { arrivals, send_at, .. } = &self.traffic[source];
                send_at.is_some() || matches!(arrivals, Arrivals::At { .. })
            });
            let batches =
                batches.map(|it| with_hour(Stream::of([it].into_iter(), Some(direction))));
            parts.extend(batches.filter(|((_, volume), _)| *volume >= MIN_BURST));
        }
        parts.stable_sort_by(|((_, a), _), ((_, b), _)| b.total_cmp(a));
        let with_peak = |((hour, _), stream): ((Time, f64), Stream)| {
            let peak = stream.peak_in_hour(self, hour);
            (stream, peak)
        };
        directions.into_iter().chain(parts).map(with_peak).collect()
    }

    /// Returns further outages, in order of time, for the peaks that `first` does not test.
    /// `outage_at` places an outage at a peak. One of `long_duration` moves from there to the worst
    /// time for the peak's traffic.
    pub(super) fn outages_at_other_peaks(
        &self,
        first: Window,
        long_duration: Option<Span>,
        outage_at: &dyn Fn(Peak) -> Option<Window>,
    ) -> Vec<Window> {
        if self.has_constant_traffic() {
            return Vec::new();
        }
        let (steps, mut outages) = (step_times(self), vec![first]);
        for (stream, peak) in self.peaks(&steps) {
            let Some(ideal) = outage_at(peak).filter(|_| outages.len() <= MAX_OTHER_PEAKS) else {
                continue;
            };
            let long_duration = long_duration.filter(|_| !peak.is_burst);
            let ideal = long_duration.map_or(ideal, |duration| {
                let from = stream.worst_start(self, ideal.from, duration, &steps);
                if from == ideal.from { ideal } else { Window { from, until: from + duration } }
            });
            let tests_peak = |outage: &Window| {
                let volume = |outage: Window| {
                    let measured = outage.intersection(self.measured_window());
                    measured.map_or(0.0, |it| stream.volume(self, it))
                };
                if long_duration.is_some() && volume(*outage) < MIN_COVERAGE * volume(ideal) {
                    return false;
                }
                if peak.is_burst {
                    // The faxes of a burst meet only the part of the outage that follows it.
                    let needed = MIN_COVERAGE * ideal.length().min(HOUR).as_secs_f64();
                    return outage.contains(peak.from)
                        && outage.until.since(peak.from).as_secs_f64() >= needed;
                }
                stream.load(self, *outage, &steps)
                    >= MIN_COVERAGE * stream.load(self, ideal, &steps)
            };
            if !outages.iter().any(tests_peak) {
                outages.push(ideal);
            }
        }
        let mut others = outages.split_off(1);
        others.stable_sort_by_key(|outage| outage.from);
        others
    }
}
