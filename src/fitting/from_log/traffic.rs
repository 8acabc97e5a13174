//! Fits the traffic sources of a model: for each server, the regular faxes in each direction, bulk
//! mailings, and faxes to dead numbers.

use toml::{Table, Value};

use super::arrivals::{Arrivals, DAY_SECS};
use super::bursts::{FittedBursts, Spacing};
use super::hours::HourlyCounts;
use super::mailings::{LoggedArrivals, Mailing, Mailings, Recurrence, spacing_of};
use super::model::{
    DIRECTIONS, REMOTE_NAME, SizeClasses, clients_name, empirical_distribution, format_seconds,
    period_name, stage_table,
};
use super::rates::{FittedStage, fit_pooled_stages, fit_stages};
use super::variation::{FittedDays, business_days_differ, fit_days};
use super::{HOUR, HOURS_PER_DAY, SiteLog};
use crate::base::ordering::{CompactMap, CompactSet, StableSort as _};
use crate::base::units::{Date, Span, Time};
use crate::scenario::ScenarioWriter;
use crate::scenario::calendar::Clock;
use crate::scenario::call_logs::{LoggedFax, StringId};
use crate::scenario::sections::traffic::Direction;

/// The minimum number of redials that the fitted scenario allows a caller who does not get through.
const MIN_REDIALS: u32 = 20;
/// Callers get enough redials that the probability of a caller giving up because of random call
/// failures is at most this.
const MAX_GIVE_UP_PROBABILITY: f64 = 1e-3;
/// A batch of at least this many faxes from one sender counts as a bulk mailing.
const MIN_MAILING_SIZE: usize = 5;

/// The faxes that become one traffic source.
struct Source<'l> {
    /// The start of its name.
    kind: String,
    /// The name of the remote fax machine.
    remote: &'static str,
    faxes: Vec<&'l LoggedFax>,
    /// The arrivals per hour, in a unit in which they scatter like Poisson counts: batches that the
    /// log shows, or faxes divided by the dispersion of the bursts.
    counts: HourlyCounts,
    bursts: Option<FittedBursts>,
    /// Whether many faxes had queued for a line before the times that the log has.
    has_queued: bool,
    /// The mailings, if the faxes consist of such, and else none.
    mailings: Vec<Mailing>,
    /// When those come.
    schedule: Option<Schedule>,
}

/// The times of mailings, as keys of a scenario.
struct Schedule {
    /// `at` or `stages`.
    key: &'static str,
    values: Vec<Value>,
    every: &'static str,
}

impl SiteLog {
    pub(super) fn write_traffic(
        &self,
        server_names: &[String],
        dead: &CompactSet<StringId>,
        classes: &SizeClasses,
        writer: &mut ScenarioWriter,
    ) {
        for (index, server) in server_names.iter().enumerate() {
            let sources = DIRECTIONS.map(|direction| self.sources(index, direction, dead));
            let counts =
                sources.each_ref().map(|sources| self.sum(sources.iter().map(|it| &it.counts)));
            let days = fit_days(&self.sum(counts.iter()), &counts);
            for ((direction, sources), days) in DIRECTIONS.into_iter().zip(sources).zip(days) {
                for source in sources.iter().filter(|source| !source.faxes.is_empty()) {
                    self.write_parties(source, direction, server, classes, writer);
                    self.write_arrivals(source, days, writer);
                }
            }
        }
    }

    /// Returns whether the model has outgoing bursts that the site's own lines had spread.
    pub(super) fn has_queued_bursts(&self) -> bool {
        let dead = self.dead_numbers();
        let mut sources =
            (0..self.lines.len()).flat_map(|server| self.sources(server, DIRECTIONS[0], &dead));
        sources.any(|source| source.has_queued && source.bursts.is_some())
    }

    fn sum<'c>(&self, parts: impl Iterator<Item = &'c HourlyCounts>) -> HourlyCounts {
        let mut sum = self.hourly_counts([].into_iter());
        parts.for_each(|part| sum.add(part));
        sum
    }

    /// Divides the faxes of a server in one direction, which has the name `label`, into sources.
    fn sources(
        &self,
        server: usize,
        (direction, label): (Direction, &'static str),
        dead: &CompactSet<StringId>,
    ) -> Vec<Source<'_>> {
        let is_outgoing = direction == Direction::Outgoing;
        let is_at_server = |it: &&LoggedFax| self.servers.index_of(self.first_call(it)) == server;
        let is_to_dead =
            |it: &&LoggedFax| is_outgoing && dead.contains(&self.first_call(it).far.name);
        let (to_dead, faxes): (Vec<_>, Vec<_>) =
            self.included_faxes(direction).filter(is_at_server).partition(is_to_dead);
        let (timed, faxes) = self.separate_timed_mailings(faxes, server, direction);
        let (mailings, regular): (Vec<_>, Vec<_>) = self
            .group_into_batches(&faxes)
            .into_iter()
            .partition(|it| it.len() >= MIN_MAILING_SIZE);
        let remote = self.remote_name(direction);
        let as_logged = |kind: &str, remote, faxes| self.source_as_logged(kind, remote, faxes);
        let mut main = as_logged(label, remote, regular.concat());
        let first_faxes: Vec<_> = regular.iter().map(|batch| batch[0]).collect();
        let mut arrivals = self.arrivals(&first_faxes);
        if is_outgoing && !self.recorded_details().has_submissions {
            let (has_waited, lines) = self.calls_that_waited(server);
            let has_waited: Vec<_> =
                first_faxes.iter().map(|fax| has_waited[fax.first_call()]).collect();
            arrivals.undo_queueing(&has_waited, lines);
            main.has_queued = arrivals.queue_lines.is_some();
        }
        main.bursts = self.burst_fits.of(&arrivals);
        // If the logged batches arrive at random, they are all that is needed.
        if main.bursts.is_some() && main.faxes.len() > first_faxes.len() {
            arrivals = self.arrivals(&main.faxes);
            main.bursts = self.burst_fits.of(&arrivals);
        }
        if let Some(bursts) = &main.bursts {
            let dates =
                arrivals.seconds.iter().map(|at| self.first_midnight() + Span::from_secs(*at));
            main.counts = self.hourly_counts(dates).divided_by(bursts.dispersion());
        }
        let mut sources = vec![
            main,
            as_logged("mailings", remote, mailings.concat()),
            as_logged("to-dead-numbers", "dead", to_dead),
        ];
        for source in timed {
            sources.push(Source { kind: format!("{label}-{}", source.kind), ..source });
        }
        sources
    }

    fn remote_name(&self, direction: Direction) -> &'static str {
        if direction == Direction::Outgoing { REMOTE_NAME } else { self.caller_name() }
    }

    fn source_as_logged<'l>(
        &self,
        kind: &str,
        remote: &'static str,
        faxes: Vec<&'l LoggedFax>,
    ) -> Source<'l> {
        Source {
            kind: kind.to_owned(),
            remote,
            counts: self.hourly_batches(faxes.iter().copied()),
            faxes,
            bursts: None,
            has_queued: false,
            mailings: Vec::new(),
            schedule: None,
        }
    }

    /// Returns whether the log has mailings that recur, or that come in quiet hours.
    pub(crate) fn has_timed_mailings(&self) -> bool {
        let dead = self.dead_numbers();
        (0..self.lines.len()).any(|server| {
            let mut sources =
                DIRECTIONS.into_iter().flat_map(|own| self.sources(server, own, &dead));
            sources.any(|source| !source.mailings.is_empty())
        })
    }

    /// Returns the sources of the [`Mailings`] among the `faxes` of `server`, and the other faxes.
    fn separate_timed_mailings<'l>(
        &self,
        faxes: Vec<&'l LoggedFax>,
        server: usize,
        direction: Direction,
    ) -> (Vec<Source<'l>>, Vec<&'l LoggedFax>) {
        let monday = self.start - self.start.since_monday();
        let date_of = |second: u64| monday + Span::from_secs(second);
        let mut sorted = faxes.clone();
        sorted.stable_sort_by_key(|fax| self.arrival(fax));
        let seconds: Vec<_> =
            sorted.iter().map(|fax| self.arrival(fax).since(monday).as_secs_f64() as u64).collect();
        let mut has_waited = vec![false; sorted.len()];
        if direction == Direction::Outgoing && !self.recorded_details().has_submissions {
            let (calls, _) = self.calls_that_waited(server);
            has_waited = sorted.iter().map(|fax| calls[fax.first_call()]).collect();
        }
        let found = Mailings::find(&LoggedArrivals {
            seconds: &seconds,
            has_waited: &has_waited,
            is_observed: &|second| date_of(second) >= self.start && self.includes(date_of(second)),
        });
        let source_of = |kind: &str, mailings: &[Mailing]| {
            let own =
                mailings.iter().flat_map(|mailing| &mailing.faxes).map(|&index| sorted[index]);
            Source {
                counts: self.hourly_counts(mailings.iter().map(|mailing| date_of(mailing.start))),
                mailings: mailings.to_vec(),
                ..self.source_as_logged(kind, self.remote_name(direction), own.collect())
            }
        };
        let mut sources = Vec::new();
        for (number, recurrence) in (1..).zip(&found.recurring) {
            let source = source_of(&format!("mailing{number}"), &recurrence.mailings);
            sources.push(Source { schedule: Some(schedule_of(recurrence)), ..source });
        }
        let irregular = source_of("in-quiet-hours", &found.irregular);
        let schedule = Some(schedule_in(found.quiet_hours, &irregular.counts));
        sources.push(Source { schedule, ..irregular });
        let indices = found.all().flat_map(|mailing| &mailing.faxes);
        let taken: CompactSet<_> = indices.map(|&index| sorted[index].first_call()).collect();
        (sources, faxes.into_iter().filter(|fax| !taken.contains(&fax.first_call())).collect())
    }

    fn first_midnight(&self) -> Date {
        self.start
            - Span::from_nanos(
                self.start.since_monday().as_nanos() % (HOUR * HOURS_PER_DAY).as_nanos(),
            )
    }

    fn arrivals(&self, faxes: &[&LoggedFax]) -> Arrivals {
        let midnight = self.first_midnight();
        let first_hour = self.start.since(midnight).as_nanos() / HOUR.as_nanos();
        let mut seconds: Vec<_> = faxes
            .iter()
            .map(|fax| self.arrival(fax).since(midnight).as_secs_f64() as u64)
            .collect();
        seconds.sort_unstable();
        let calls = faxes.iter().flat_map(|fax| fax.calls());
        let line_secs: f64 =
            calls.map(|call| self.line_time(&self.log.calls[call]).as_secs_f64()).sum();
        Arrivals {
            seconds,
            whole_hours: first_hour + 1..first_hour + self.hours - 1,
            has_seconds: self.recorded_details().has_seconds,
            mean_call_secs: (line_secs / faxes.len() as f64).max(1.0) as u64,
            queue_lines: None,
        }
    }

    /// Returns the factor by which bursts raise the variance of the number of arrivals.
    pub(super) fn dispersion(&self) -> f64 {
        let mut variance = 0.0;
        let mut mean = 0.0;
        for (direction, _) in DIRECTIONS {
            let batches =
                self.group_into_batches(&self.included_faxes(direction).collect::<Vec<_>>());
            let faxes: Vec<_> = batches.iter().map(|batch| batch[0]).collect();
            let bursts = self.burst_fits.of(&self.arrivals(&faxes));
            variance += bursts.map_or(1.0, |it| it.dispersion()) * faxes.len() as f64;
            mean += faxes.len() as f64;
        }
        (variance / mean).max(1.0)
    }

    /// Starts the table of `source`, with its senders, recipients and documents.
    fn write_parties(
        &self,
        source: &Source<'_>,
        (direction, label): (Direction, &str),
        server: &str,
        classes: &SizeClasses,
        writer: &mut ScenarioWriter,
    ) {
        let is_outgoing = direction == Direction::Outgoing;
        let clients = clients_name(server);
        let remote = source.remote.to_owned();
        let (from, to) = if is_outgoing { (clients, remote) } else { (remote, clients) };
        writer.array_table("traffic").key("name", format!("{}-{server}", source.kind));
        writer.key("from", from).key("to", to);
        // The number of faxes in each size class.
        let mut weights: CompactMap<usize, i64> = CompactMap::new();
        for (pages, _) in source.faxes.iter().filter_map(|it| self.pages_and_duration(it)) {
            *weights.entry(self.class_index(pages)).or_default() += 1;
        }
        if weights.is_empty() {
            // No fax of this source was delivered, so use the size distribution of all faxes in
            // this direction.
            let same_direction =
                classes.iter().filter(|((class_label, _), _)| *class_label == label);
            weights = same_direction
                .map(|((_, class), it)| {
                    (*class, it.page_histogram.values().copied().map(i64::from).sum())
                })
                .collect();
        }
        if !weights.is_empty() {
            let weights = weights
                .into_iter()
                .map(|(class, count)| (self.class_name(label, class), Value::from(count)));
            writer.key("documents", weights.collect::<Table>());
        }
        if !is_outgoing {
            // Allow enough redials that nearly every fax eventually gets through: solve
            // `probability ^ redials = MAX_GIVE_UP_PROBABILITY`.
            let needed_redials = self.reception_failure_probability().map_or(0.0, |probability| {
                libm::log(MAX_GIVE_UP_PROBABILITY) / libm::log(probability)
            });
            let redials = i64::from(MIN_REDIALS).max(needed_redials.ceil().min(1e3) as i64);
            writer.key_with_note(
                "redials",
                redials,
                "retries per caller; blocked calls do not appear in the log",
            );
        }
    }

    fn write_arrivals(&self, source: &Source<'_>, days: FittedDays, writer: &mut ScenarioWriter) {
        match &source.bursts {
            Some(bursts) => write_bursts(bursts, writer),
            None if source.mailings.is_empty() => self.write_logged_batches(&source.faxes, writer),
            None => write_mailing_sizes(&source.mailings, writer),
        }
        if let Some(Schedule { key, values, every }) = &source.schedule {
            writer.key("every", *every).key(key, values.clone());
            return;
        }
        let variation = (days.variation * 100.0).round() / 100.0;
        if variation > 0.0 {
            let note = "standard deviation of a day's volume, as a fraction of its mean";
            writer.key_with_note("day-variation", variation, note);
        }
        // A few weeks have too few bursts to show the hours of each weekday.
        let stages = if source.bursts.is_some() && !business_days_differ(&source.counts) {
            fit_pooled_stages(&source.counts)
        } else {
            fit_stages(&source.counts, days.weekday_excess)
        };
        let batches_per_count =
            source.bursts.as_ref().map_or(1.0, |it| it.dispersion() / it.mean_size());
        let every = period_name(self.hours);
        let rate_stage = |stage: FittedStage| {
            let rate = (stage.rate() * batches_per_count * 1e3).round() / 1e3;
            stage_table(stage, every, ("rate", format!("{rate} /h")))
        };
        writer.key("every", every);
        writer.key("stages", stages.into_iter().map(rate_stage).collect::<Vec<_>>());
    }

    fn write_logged_batches(&self, faxes: &[&LoggedFax], writer: &mut ScenarioWriter) {
        let mut sizes: CompactMap<i64, i64> = CompactMap::new();
        for batch in self.group_into_batches(faxes) {
            *sizes.entry(batch.len() as i64).or_default() += 1;
        }
        if sizes.keys().any(|size| *size > 1) {
            let sizes = sizes.iter().map(|(size, count)| vec![*size, *count]);
            let note = "faxes that one sender submits at a time";
            writer.key_with_note("batch", empirical_distribution(sizes), note);
        }
    }
}

fn write_bursts(bursts: &FittedBursts, writer: &mut ScenarioWriter) {
    let pair = |&(size, count): &(u32, f64)| vec![Value::from(i64::from(size)), Value::from(count)];
    writer.comment(
        "The rates count bursts. These are their sizes, each with how often the log has it.",
    );
    writer.key("batch", empirical_distribution(bursts.sizes.iter().map(pair)));
    write_spacing(bursts.spacing, writer);
}

fn write_mailing_sizes(mailings: &[Mailing], writer: &mut ScenarioWriter) {
    let mut sizes: CompactMap<i64, i64> = CompactMap::new();
    for mailing in mailings {
        *sizes.entry(mailing.faxes.len() as i64).or_default() += 1;
    }
    let sizes = sizes.iter().map(|(size, count)| vec![*size, *count]);
    let note = "the sizes of the logged mailings; add their `deadline`";
    writer.key_with_note("batch", empirical_distribution(sizes), note);
    write_spacing(spacing_of(mailings), writer);
}

/// Spreads the mailings of `counts` evenly over the `quiet_hours` of the day. A log has too few to show more.
fn schedule_in(quiet_hours: [bool; 24], counts: &HourlyCounts) -> Schedule {
    let is_quiet = |hour: usize| quiet_hours[counts.hour_of_week(hour) % quiet_hours.len()];
    let hours = counts.filter(is_quiet).observed().count().max(1);
    let rate = counts.sum(0..counts.len()) / hours as f64;
    let mut values = Vec::new();
    for (hour, &is_quiet) in quiet_hours.iter().enumerate() {
        if hour == 0 || is_quiet != quiet_hours[hour - 1] {
            let rate = if is_quiet { format!("{rate:.5} /h") } else { "0 /h".to_owned() };
            let pairs = [("at", format!("{hour:02}:00")), ("rate", rate)];
            values.push(
                Table::from_iter(pairs.map(|(key, text)| (key.to_owned(), text.into()))).into(),
            );
        }
    }
    Schedule { key: "stages", values, every: "day" }
}

fn schedule_of(recurrence: &Recurrence) -> Schedule {
    let mut times = Vec::new();
    for weekday in &recurrence.weekdays {
        let minute = (weekday * DAY_SECS + recurrence.second_of_day) / 60;
        times.push(Clock::default().after(Time::ZERO + Span::from_secs(minute * 60)).to_string());
    }
    let (times, every) = match &times[..] {
        [monday, _, _, _, _, _, _] => (vec![monday.trim_prefix("Mon ").to_owned()], "day"),
        _ => (times, "week"),
    };
    Schedule { key: "at", values: times.into_iter().map(Value::from).collect(), every }
}

fn write_spacing(Spacing { mean_secs, is_random }: Spacing, writer: &mut ScenarioWriter) {
    let mean = Value::from(format_seconds(mean_secs));
    if is_random {
        writer.key("batch-spacing", Table::from_iter([("exponential".to_owned(), mean)]));
    } else if mean_secs > 0.0 {
        writer.key("batch-spacing", mean);
    }
}
