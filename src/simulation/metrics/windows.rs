//! Measures the calls and faxes offered in given time windows of one run.

use std::ops::{ControlFlow, RangeInclusive};

use super::{MetricsCollector, ResourceMetrics};
use crate::base::ids::{JobId, ServerId};
use crate::base::units::{Span, Time};
use crate::record::Results;
use crate::record::causes::{Cause, LatencyBreakdown};
use crate::record::events::{Annotation, Takeover};
use crate::record::metrics::Subject;
use crate::record::metrics::{self, MetricSpec};
use crate::record::run_row::RunRow;
use crate::record::window::{Window, WindowedMetric};
use crate::scenario::Scenario;
use crate::simulation::faxes::jobs::Outcome;
use crate::simulation::observer::{Observer, Settlement, TraceEvent};
use crate::simulation::{Core, Progress, RunStopped, Simulation, StateSummary, try_run};

/// Runs a scenario and returns the value of each of `probes`. A probe is a metric with an optional
/// time window.
///
/// If `outage` is given, time-weighted means such as the number of busy lines cover only that
/// window. The service metrics, such as `availability`, always cover the window of their probe.
///
/// Unfinished faxes are [followed beyond the end of the run](super::aftermath). They count in the
/// window in which they were offered.
pub(crate) fn measure_probes(
    scenario: &Scenario,
    probes: &[WindowedMetric],
    outage: Option<Window>,
    observer: &mut dyn Observer,
    progress: Progress,
) -> Result<RunRow, RunStopped> {
    let checkpoints = Checkpoints { times: &[], visit: &mut |_, _| ControlFlow::Continue(()) };
    measure_with_checkpoints(scenario, (probes, outage), observer, checkpoints, progress)
}

/// Makes an ordinary run, and also returns the value of each of `probes`.
pub(crate) fn run_with_probes(
    scenario: &Scenario,
    probes: &[WindowedMetric],
    progress: Progress,
) -> Result<(Results, RunRow), RunStopped> {
    let (mut collectors, indices) = ScopedCollectors::for_probes(scenario, probes, None);
    let run = try_run(scenario, &mut collectors, progress)?;
    let read =
        |metrics: &MetricsCollector| metrics.results(&run.parts, scenario, run.events, &run.digest);
    let values = collectors.values(probes, &indices, &read);
    Ok((run.results(scenario), values))
}

/// The times at which a run shows its state, in order.
pub(crate) struct Checkpoints<'c> {
    pub(crate) times: &'c [Time],
    /// Can end the run early.
    pub(crate) visit: &'c mut dyn FnMut(Time, Option<StateSummary>) -> ControlFlow<()>,
}

impl Checkpoints<'_> {
    /// Runs `simulation` until `end`, unless a visit on the way ends it.
    fn run_until(
        &mut self,
        simulation: &mut Core<'_, '_>,
        end: Time,
        progress: Progress,
    ) -> Result<ControlFlow<()>, RunStopped> {
        while let Some((&time, later)) = self.times.split_first().filter(|(time, _)| **time < end) {
            self.times = later;
            simulation.run_until(time, progress)?;
            if (self.visit)(time, StateSummary::of(simulation)).is_break() {
                return Ok(ControlFlow::Break(()));
            }
        }
        simulation.run_until(end, progress).map(ControlFlow::Continue)
    }
}

/// Like [`measure_probes`]. If a checkpoint ends the run, the values cover the time until then. If
/// that is before the outage, there are none. No checkpoint may lie within the outage.
pub(crate) fn measure_with_checkpoints(
    scenario: &Scenario,
    (probes, outage): (&[WindowedMetric], Option<Window>),
    observer: &mut dyn Observer,
    mut checkpoints: Checkpoints<'_>,
    progress: Progress,
) -> Result<RunRow, RunStopped> {
    let end = Time::ZERO + scenario.length;
    let (mut collectors, indices) = ScopedCollectors::for_probes(scenario, probes, outage);
    let mut run = Simulation::new(scenario, (&mut collectors, observer));
    let simulation = run.core_mut();
    let watch_service = |probe: &WindowedMetric| {
        let get = metrics::service_accessor(&probe.metric)?;
        let measured = scenario.measured_window();
        let window = probe.window.map_or(Some(measured), |it| it.intersection(measured));
        Some((get, window.map(|it| simulation.service.watch(it))))
    };
    let service_probes: Vec<_> = probes.iter().map(watch_service).collect();
    let mut resources = None;
    if let Some(Window { from, until }) =
        outage.and_then(|it| it.intersection(scenario.measured_window()))
    {
        if checkpoints.run_until(simulation, from, progress)?.is_break() {
            return Ok(RunRow::default());
        }
        simulation.reset_all_metrics();
        simulation.run_until(until, progress)?;
        resources = Some(ResourceMetrics::read(simulation));
    }
    let is_at_end = checkpoints.run_until(simulation, end, progress)?.is_continue();
    let finished = if is_at_end && (!probes.is_empty() || outage.is_some()) {
        simulation.follow_and_finish(outage, progress)?
    } else {
        simulation.finish()
    };
    drop(run);
    if let Some(resources) = &mut resources {
        // A trigger may still be reached after the outage.
        resources.untriggered_faults = finished.parts.untriggered_faults;
    }
    let service_records = finished.parts.service_by_window.clone();
    let resources = resources.unwrap_or(finished.parts);
    let events = finished.events;
    let digest = finished.digest;
    let read = |metrics: &MetricsCollector| metrics.results(&resources, scenario, events, &digest);
    let mut values = collectors.values(probes, &indices, &read);
    for (value, service_probe) in values.numbers.iter_mut().zip(service_probes) {
        if let Some((get, Some(window))) = service_probe {
            *value = get(&service_records[window]);
        }
    }
    Ok(values)
}

/// Returns whether `metric` follows from the offers, dials and outcomes of calls and faxes alone. These are
/// the metrics of the default capacity targets, so most runs of a plan can skip all other events.
fn is_basic_metric(metric: &str) -> bool {
    MetricSpec::find(metric).is_some()
        && matches!(
            metrics::subject(metric),
            Subject::CallsMade
                | Subject::BusySignals
                | Subject::AnsweredCalls
                | Subject::FarEndBusy
                | Subject::BlockedVoice
                | Subject::Offered
                | Subject::Within
        )
}

/// Selects events by two conditions. The event must occur at or after the start of `window`, and
/// its fax must have been offered between `earliest_arrival` and the end of `window`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct MetricScope {
    window: Window,
    earliest_arrival: Time,
    /// Whether an outage starts in the window. The on-time and delivery time metrics then include
    /// the earlier faxes that the outage holds up.
    opens_outage: bool,
}

impl MetricScope {
    fn of(metric: &str, window: Option<Window>, outages: &[Window]) -> Self {
        let mut scope = Self {
            window: window.unwrap_or(Window { from: Time::ZERO, until: Time::MAX }),
            earliest_arrival: Time::ZERO,
            opens_outage: false,
        };
        // A count also includes the faxes that are already in flight when the window opens.
        if let Some(window) = window
            && !metrics::is_count(metric)
        {
            scope.earliest_arrival = window.from;
            scope.opens_outage = outages.iter().any(|outage| window.contains(outage.from));
        }
        scope
    }

    fn includes_arrival(self, arrived: Time) -> bool {
        (self.earliest_arrival..self.window.until).contains(&arrived)
    }
}

/// A metrics collector that receives only the events in its scope.
struct ScopedCollector {
    scope: MetricScope,
    /// The IDs of the jobs in scope so far. They form a range because jobs are numbered in order of
    /// arrival.
    jobs: Option<RangeInclusive<JobId>>,
    metrics: MetricsCollector,
    /// Whether any of the metrics to be read is not a [basic metric](is_basic_metric). If none
    /// is, all the other metrics stay incomplete.
    needs_all_events: bool,
}

impl ScopedCollector {
    fn has_job(&self, job: JobId) -> bool {
        self.jobs.as_ref().is_some_and(|jobs| jobs.contains(&job))
    }

    /// Returns whether `event` is in scope. An event that identifies neither a job nor a job's age
    /// is in scope if it occurs within the window.
    fn is_in_scope(&self, now: Time, event: &TraceEvent) -> bool {
        let MetricScope { window, .. } = self.scope;
        let is_age_in_scope = |age: Span| {
            self.scope
                .includes_arrival(Time::from_nanos(now.as_nanos().saturating_sub(age.as_nanos())))
        };
        match *event {
            TraceEvent::WarmUpOver => true,
            _ if now < window.from => false,
            TraceEvent::Settled(ref job) => self.scope.includes_arrival(job.arrived),
            TraceEvent::Delivered(_, age)
            | TraceEvent::Result(_, age)
            | TraceEvent::FirstDialled { waited: age, .. } => is_age_in_scope(age),
            // `Span::MAX` is not an age. It means that the result will never come.
            TraceEvent::NoResult(age) if age < Span::MAX => is_age_in_scope(age),
            TraceEvent::Duplicated(job)
            | TraceEvent::GivenUp(job)
            | TraceEvent::InDoubt { job, .. }
            | TraceEvent::Adopted { job, .. }
            | TraceEvent::Takeover(Takeover { job, .. }) => self.has_job(job),
            TraceEvent::RunsAgain { .. } => now <= window.until,
            _ => now < window.until,
        }
    }

    /// Like [`Self::is_in_scope`]. What happens to a fax of the window counts even after its end.
    fn covers_annotation(&self, now: Time, annotation: &Annotation) -> bool {
        let window = self.scope.window;
        match *annotation {
            Annotation::Unanswered(ref call) => window.contains(call.dialled_at),
            Annotation::TimedFax { .. } => true,
            Annotation::InFlightAtEnd(ref job) => self.scope.includes_arrival(job.arrived),
            Annotation::NeverDelivered(ref job, _) => {
                let is_held_up = self.scope.opens_outage && job.arrived < window.from;
                self.scope.includes_arrival(job.arrived) || is_held_up
            }
            Annotation::TookOver(..) | Annotation::Returned(..) => false,
            Annotation::Damaged(job)
            | Annotation::InDoubt(job)
            | Annotation::OneCopy(job)
            | Annotation::Referred(job) => now >= window.from && self.has_job(job),
            _ => window.contains(now),
        }
    }

    fn on_event(&mut self, now: Time, event: &TraceEvent) {
        if let TraceEvent::Offered { job, .. } = *event
            && self.scope.includes_arrival(now)
        {
            let (first, last) = self.jobs.take().map_or((job, job), RangeInclusive::into_inner);
            self.jobs = Some(first.min(job)..=last.max(job));
        }
        let is_in_scope = self.is_in_scope(now, event);
        if is_in_scope && (self.needs_all_events || !matches!(event, TraceEvent::Settled(_))) {
            self.metrics.see(now, event);
        } else if let TraceEvent::Settled(job) = event
            && (is_in_scope || self.scope.window.contains(self.metrics.on_time.due_time(job)))
        {
            // The on-time metrics select faxes by due time, so they also count one that was offered
            // outside the scope but became due inside the window.
            self.metrics.record_on_time_only(now, job);
        }
    }

    /// Counts a fax that was due before the outage, if a failure delayed it or made it fail. Other
    /// faxes in flight are left out, because slow ones are overrepresented among them.
    fn add_earlier_fax(&mut self, now: Time, job: &Settlement, breakdown: &LatencyBreakdown) {
        let age = self.scope.window.from.since(breakdown.due);
        let spent = breakdown.spent_until_destination.as_ref().unwrap_or(&breakdown.spent);
        let is_failed_by_outage =
            breakdown.failed_part.is_some() && !breakdown.is_dropped_by_trunk();
        let outcome = if job.is_only_unreadable { None } else { job.outcome };
        let missed_limits = match outcome {
            // A received fax that is destroyed before it is read has met no limit.
            Some(Outcome::Lost) if breakdown.spent_until_destination.is_some() => {
                Span::ZERO..Span::MAX
            }
            Some(Outcome::Lost) => age..Span::MAX,
            Some(Outcome::Rejected | Outcome::Failed) if is_failed_by_outage => age..Span::MAX,
            Some(Outcome::Rejected | Outcome::Failed) => return,
            Some(Outcome::Delivered) | None => {
                let duration =
                    (job.arrived + spent.total()).max(breakdown.due).since(breakdown.due);
                age.max(duration.saturating_sub(spent.on(Cause::Down)))..duration
            }
        };
        self.metrics.earlier_failures += u64::from(missed_limits.end == Span::MAX);
        self.metrics.on_time.add_missed(job, missed_limits);
        if job.outcome == Some(Outcome::Delivered) && breakdown.spent.on(Cause::Down) > Span::ZERO {
            self.metrics.outcomes.announce_duration(job.source, Span::ZERO);
            self.metrics.outcomes.add_delivery(job.direction, now.since(job.arrived));
        }
    }
}

/// Forwards the events of a run to several scoped collectors.
struct ScopedCollectors {
    scoped: Vec<ScopedCollector>,
    /// Whether any of the collectors needs all events.
    needs_all_events: bool,
}

impl ScopedCollectors {
    /// Also returns the index of each probe's collector. The simulation tracks the service metrics
    /// itself, so they have none.
    fn for_probes(
        scenario: &Scenario,
        probes: &[WindowedMetric],
        outage: Option<Window>,
    ) -> (Self, Vec<Option<usize>>) {
        let mut outages = scenario.scheduled_outages();
        outages.extend(outage);
        let template = MetricsCollector::new(scenario);
        let mut collectors = Self { scoped: Vec::new(), needs_all_events: false };
        let mut indices = vec![None; probes.len()];
        for (probe, index) in probes.iter().zip(&mut indices) {
            let metric = metrics::without_weight(&probe.metric);
            if metrics::service_accessor(metric).is_none() {
                let scope = MetricScope::of(metric, probe.window, &outages);
                *index = Some(collectors.add(scope, metric, || template.fresh(scenario)));
            }
        }
        if !probes.iter().any(|probe| metrics::is_of_source(&probe.metric)) {
            collectors.scoped.iter_mut().for_each(|scoped| scoped.metrics.ignore_sources());
        }
        (collectors, indices)
    }

    /// Arranges for `metric` to be collected in `scope`, and returns the index of its collector.
    fn add(
        &mut self,
        scope: MetricScope,
        metric: &str,
        new_collector: impl FnOnce() -> MetricsCollector,
    ) -> usize {
        let index = self.scoped.iter().position(|it| it.scope == scope).unwrap_or_else(|| {
            let metrics = new_collector();
            self.scoped.push(ScopedCollector {
                scope,
                jobs: None,
                metrics,
                needs_all_events: false,
            });
            self.scoped.len() - 1
        });
        if !is_basic_metric(metric) {
            (self.needs_all_events, self.scoped[index].needs_all_events) = (true, true);
        }
        index
    }

    /// Returns the value of each of `probes` in the collector at its index. `read` gives a collector's results.
    fn values(
        &self,
        probes: &[WindowedMetric],
        indices: &[Option<usize>],
        read: &dyn Fn(&MetricsCollector) -> Results,
    ) -> RunRow {
        let mut values = RunRow::without_values(probes.len());
        for (collector, scoped) in self.scoped.iter().enumerate() {
            let columns = (0..probes.len()).filter(|&column| indices[column] == Some(collector));
            let names: Vec<&str> = columns.clone().map(|column| &*probes[column].metric).collect();
            for (column, cell) in columns.zip(read(&scoped.metrics).row(&names).cells()) {
                values.fill(column, cell);
            }
        }
        values
    }

    #[inline(never)]
    fn forward(&mut self, now: Time, event: &TraceEvent) {
        for scoped in &mut self.scoped {
            scoped.on_event(now, event);
        }
    }
}

impl Observer for ScopedCollectors {
    #[inline]
    fn see(&mut self, now: Time, event: &TraceEvent) {
        use TraceEvent::{Dialled, Offered, Settled};
        if self.needs_all_events || matches!(event, Offered { .. } | Dialled(_) | Settled(_)) {
            self.forward(now, event);
        }
    }

    fn heartbeats(&mut self, now: Time, from: ServerId, peers: &[ServerId], repeats: u64) {
        for scoped in self.scoped.iter_mut().filter(|it| it.scope.window.contains(now)) {
            scoped.metrics.heartbeats(now, from, peers, repeats);
        }
    }

    fn needs_heartbeats_in_order(&self) -> bool {
        false
    }

    fn reckon(&mut self, now: Time, job: &Settlement, breakdown: &LatencyBreakdown) {
        for scoped in &mut self.scoped {
            let MetricScope { window, opens_outage, .. } = scoped.scope;
            if opens_outage && breakdown.due < window.from && window.from <= now {
                scoped.add_earlier_fax(now, job, breakdown);
            }
            if scoped.needs_all_events && scoped.is_in_scope(now, &TraceEvent::Settled(*job)) {
                scoped.metrics.reckon(now, job, breakdown);
            }
        }
    }

    fn annotate(&mut self, now: Time, annotation: &Annotation) {
        use Annotation::{Unanswered, VoiceBlocked, VoiceCall};
        let is_basic = matches!(*annotation, Unanswered(_) | VoiceCall(..) | VoiceBlocked(_));
        if !self.needs_all_events && !is_basic {
            return;
        }
        for scoped in self.scoped.iter_mut().filter(|it| it.covers_annotation(now, annotation)) {
            scoped.metrics.annotate(now, annotation);
        }
    }
}

#[cfg(test)]
mod tests {
    use rand::{RngExt as _, SeedableRng as _};
    use rand_chacha::ChaCha8Rng;

    use super::*;
    use crate::scenario::{self, Overrides};
    use crate::tests::size::quick_or_full;

    const BUSY_TRUNK: &str = r#"
        length = "4 h"
        warm-up = "10 min"
        servers.fax = { count = 2, lines = 3 }
        trunks.trunk.channels = 4
        facsimiles.remote = { lines = 100, busy = 0.1 }
        documents.letter.pages = ["itu1"]
        traffic = [
            { stages = [{ at = "0 h", rate = "50 /h" }, { at = "2 h", rate = "150 /h" }] },
            { name = "received", from = "remote", rate = "100 /h" },
        ]
    "#;

    /// Calls take 2 min. The faxes that `east` is sending when it fails wait an hour for the repair,
    /// and all others are on time.
    #[test]
    fn outage_counts_the_earlier_faxes_that_it_holds_up() {
        let mut rng = ChaCha8Rng::seed_from_u64(1);
        for _ in 0..20 {
            let [finished, held, unharmed, during] = [(); 4].map(|()| rng.random_range(1..=5_u32));
            let source = |client: &str, first: u32, count: u32| {
                let times: Vec<_> = (first..first + count).map(|it| format!("'{it} s'")).collect();
                format!("[[traffic]]\nfrom = '{client}'\nat = [{}]\n", times.join(", "))
            };
            let text = [
                "policy = 'conventional'\nlength = '3 h'\nservers = { east.lines = 9, west.lines = 9 }\n\
                 clients = { a.server = 'east', b.server = 'west' }\n\
                 documents.letter = { pages = ['itu1'], holding-time = '2 min' }\n\
                 faults = [{ part = 'east', at = '1800 s', repair-after = '1 h' }]\n"
                    .to_owned(),
                source("a", 1_400, finished),
                source("a", 1_740, held),
                source("b", 1_740, unharmed),
                source("b", 2_400, during),
            ]
            .concat();
            let scenario =
                scenario::parse("two.toml", &text, &Overrides::default()).unwrap().scenario;
            let window = Some(scenario.scheduled_outages()[0]);
            let probes = [
                "outgoing.within(5 min)",
                "outgoing.delivery_time.max",
                "weight:outgoing.within(5 min)",
            ]
            .map(|metric| WindowedMetric { metric: metric.to_owned(), window });
            let values =
                measure_probes(&scenario, &probes, window, &mut (), &mut |_| true).unwrap();
            assert_eq!(values[0], Some(f64::from(during) / f64::from(during + held)), "{text}");
            assert!(values[1] > Some(3_600.0), "{values:?}");
            assert_eq!(values[2], Some(f64::from(during + held)), "{text}");
        }
    }

    /// Small disks, a lossy trunk and failing servers, so that the rarer counts are above zero.
    const TROUBLED_SITE: &str = r#"
        policy = "hardened"
        length = "8 h"
        warm-up = "10 min"
        failover = true
        settings.hardened = { copies = 2, accept-one-copy = true }
        servers.fax = { count = 2, lines = 4 }
        servers.small = { lines = 2, disk = "1 MiB" }
        clients.a = { server = "small", read-after = "1 h" }
        clients.b.server = "fax1"
        trunks.sip = { channels = 8, transport = "g711", packet-loss = 0.01 }
        facsimiles.remote = { lines = 100, busy = 0.1 }
        documents.letter = { pages = ["itu1"], count = { geometric = 2 } }
        traffic = [{ rate = "60 /h" }, { name = "received", from = "remote", rate = "30 /h" }]
        faults = [
            { part = "fax1", at = "1 h", repair-after = "1 h" },
            { part = "small", at = "80 min", repair-after = "30 min" },
        ]
    "#;

    #[test]
    fn probes_agree_with_the_run_in_every_metric() {
        let probe = |metric: &str, window| WindowedMetric { metric: metric.to_owned(), window };
        let rare_counts = ["accepted_with_one_copy", "damaged", "referred", "sip.calls.dropped"];
        let mut totals = [0.0; 4];
        for seed in 1..=quick_or_full(1, 6) {
            let set = vec![format!("remote.ecm={}", seed % 2 == 0)];
            let loaded =
                scenario::parse("site.toml", TROUBLED_SITE, &Overrides { seed: Some(seed), set });
            let mut scenario = loaded.unwrap().scenario;
            let end = Time::ZERO + Span::from_secs(5_400 + 300 * seed);
            let with_traffic = Window { from: Time::ZERO, until: end };
            scenario.restrict_traffic_to(&[with_traffic]);
            let measure = |probes: &[WindowedMetric]| {
                measure_probes(&scenario, probes, None, &mut (), &mut |_| true).unwrap().numbers
            };
            let run = crate::simulation::run(&scenario, &mut (), &mut |_| true).unwrap();
            let values = run.results(&scenario).values();
            let probes: Vec<_> = values.iter().map(|it| probe(&it.name, None)).collect();
            for (expected, measured) in values.iter().zip(measure(&probes)) {
                assert_eq!(measured, expected.value, "{}, seed {seed}", expected.name);
            }

            // Every fax belongs to the first window, and every call to one of the two.
            let windows = [with_traffic, Window { from: end, until: Time::MAX }];
            for (metric, total) in rare_counts.into_iter().zip(&mut totals) {
                let counts = measure(&windows.map(|window| probe(metric, Some(window))));
                let count =
                    if metric.contains("calls") { counts.into_iter().sum() } else { counts[0] };
                assert_eq!(count, values.iter().find(|it| it.name == metric).unwrap().value);
                *total += count.unwrap();
            }
        }
        assert!(totals.iter().all(|total| *total > 0.0), "{totals:?}");
    }

    /// A collector skips the work that none of its probes needs.
    #[test]
    #[ignore = "takes many seconds"]
    fn probe_of_calls_needs_no_other_probe() {
        let loaded = scenario::parse("site.toml", TROUBLED_SITE, &Overrides::default());
        let mut scenario = loaded.unwrap().scenario;
        let until = Time::ZERO + Span::from_secs(5_400);
        scenario.restrict_traffic_to(&[Window { from: Time::ZERO, until }]);
        let run = crate::simulation::run(&scenario, &mut (), &mut |_| true).unwrap();
        let mut values = run.results(&scenario).values();
        values.retain(|it| it.name.contains("calls."));
        assert!(values.iter().any(|it| it.name == "received.calls.made" && it.value > Some(0.0)));
        for expected in values {
            let probes = [WindowedMetric { metric: expected.name.clone(), window: None }];
            let measured = measure_probes(&scenario, &probes, None, &mut (), &mut |_| true);
            assert_eq!(measured.unwrap().numbers, [expected.value], "{}", expected.name);
        }
    }

    #[test]
    fn basic_metrics_need_no_other_events() {
        let loaded = scenario::parse("trunk.toml", BUSY_TRUNK, &Overrides::default());
        let scenario = loaded.expect("the scenario is valid").scenario;
        let probe = |metric: &str, window| WindowedMetric { metric: metric.to_owned(), window };
        let measure = |probes: &[WindowedMetric]| {
            measure_probes(&scenario, probes, None, &mut (), &mut |_| true)
                .expect("not cancelled")
                .numbers
        };
        let run = crate::simulation::run(&scenario, &mut (), &mut |_| true).expect("not cancelled");
        let mut values = run.results(&scenario).values();
        values.retain(|it| is_basic_metric(&it.name));
        assert!(values.iter().any(|it| it.name == "calls.busy" && it.value > Some(0.0)));
        assert!(values.iter().any(|it| it.name == "within(5 min)" && it.value > Some(0.0)));
        let probes: Vec<_> = values.iter().map(|it| probe(&it.name, None)).collect();
        let basic_values = measure(&probes);
        let with_all_events = measure(&[&probes[..], &[probe("undelivered", None)]].concat());
        assert_eq!(basic_values, with_all_events[..probes.len()]);
        for (measured, expected) in basic_values.into_iter().zip(&values) {
            assert_eq!(measured, expected.value, "{}", expected.name);
        }

        let at = |hours: u64| Time::ZERO + Span::from_secs(hours * 3_600);
        let window = Some(Window { from: at(1), until: at(3) });
        let mut probes: Vec<_> = values.iter().map(|it| probe(&it.name, window)).collect();
        let alone = measure(&probes);
        // A count and a time have different scopes, and each makes its collector see everything.
        probes.extend([probe("delivered", window), probe("wait.mean", window)]);
        assert_eq!(measure(&probes)[..alone.len()], alone);
    }
}
