//! Finds the site's own outages in its log: periods in which every call of the site, of a server or
//! of a modem failed. A model must not take these failures for habits of the far ends.
//!
//! A run of failed calls is an outage if chance cannot explain it. Only calls that fail
//! independently are evidence, so retries and further faxes to the same number do not count. Their
//! probability of failing is the highest of three: that in the whole log, that among the calls
//! before and after the run (a mailing to an old list fails often), and that at the same times of
//! day (recipients switch their machines off at night).

use std::ops::Range;

use super::silences::ServerCalls;
use super::{HOUR, HOURS_PER_DAY, MINUTE, SiteLog};
use crate::base::ordering::{CompactMap, CompactSet, StableSort as _};
use crate::base::units::{Date, Span};
use crate::scenario::call_logs::{Call, CallOutcome, Direction, RowId, StringId};

/// The largest probability that a log without an outage shows one.
const FALSE_ALARM_PROBABILITY: f64 = 1e-3;
/// The fewest independent failures in an outage.
const MIN_FAILURES: usize = 3;
/// The number of calls before a run, and after it, that show how often calls failed at that time.
const NEIGHBOURS: usize = 20;
/// Callers who are not named may be one caller who retries, by default three times.
const CALLS_PER_CALLER: usize = 4;
/// A backlog is gone once this many calls in a row have found an idle line.
const CALLS_AFTER_BACKLOG: usize = 5;
/// The calls that an outage drops began at most this long before it.
const MAX_CALL_TIME: Span = Span::from_secs(15 * 60);

/// The equipment whose calls failed. A server is given by its index.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Scope {
    Site,
    Server(usize),
    Modem(usize, StringId),
}

/// How a log shows an outage.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Symptom {
    /// Every call in this direction failed.
    Failures(Direction),
    /// There is no call at all.
    Silence,
}

/// A period in which some equipment did not work.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Outage {
    pub(super) scope: Scope,
    pub(super) symptom: Symptom,
    pub(super) period: Range<Date>,
    /// The indices of the failed calls that show the outage.
    pub(super) calls: Vec<usize>,
}

impl Outage {
    pub(super) fn duration(&self) -> Span {
        self.period.end.since(self.period.start)
    }
}

/// The outages of a log, in the order of their starts.
#[derive(Clone, Debug, Default)]
pub(super) struct Outages {
    pub(super) list: Vec<Outage>,
    /// The rows of all calls that failed in them.
    failed_rows: CompactSet<RowId>,
}

impl Outages {
    pub(super) fn find(site: &SiteLog) -> Self {
        let mut search = Search::new(site);
        // A long outage makes failures look common, and so hides short ones until it is found.
        loop {
            let found = search.outages.list.len();
            for direction in [Direction::Outgoing, Direction::Incoming] {
                for step in Step::ALL {
                    search.take_step(step, direction);
                }
            }
            if search.outages.list.len() == found {
                break;
            }
        }
        search.add_silences();
        search.outages.list.stable_sort_by_key(|outage| outage.period.start);
        search.outages
    }

    /// Returns these outages for a part of their log, in which the calls have other indices.
    pub(super) fn for_part(&self) -> Self {
        Self { list: Vec::new(), failed_rows: self.failed_rows.clone() }
    }

    /// Returns whether a server was silent at some time between `first` and `last`.
    pub(super) fn has_silence_between(&self, first: Date, last: Date) -> bool {
        let mut silences = self.list.iter().filter(|outage| outage.symptom == Symptom::Silence);
        silences.any(|silence| first < silence.period.end && silence.period.start < last)
    }

    pub(super) fn has_failed(&self, call: &Call) -> bool {
        self.failed_rows.contains(&call.row_id())
    }
}

/// A kind of outage to look for. In the order of [`Step::ALL`], each failure is blamed on the
/// smallest equipment that explains it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Step {
    /// Several servers fail together.
    Site,
    /// Several modems of a server fail together.
    SeveralModems,
    /// One modem fails while others work, or reports its own failure.
    Modem,
    /// A server fails, and used one modem only.
    Server,
}

impl Step {
    const ALL: [Self; 4] = [Self::Site, Self::SeveralModems, Self::Modem, Self::Server];
}

struct Search<'s> {
    site: &'s SiteLog,
    calls: &'s [Call],
    /// For each call, whether its result is independent of the earlier calls of its fax.
    is_trial: Vec<bool>,
    /// Names of far ends that stand for many numbers, because they are empty or have most calls.
    collective_names: CompactSet<StringId>,
    outages: Outages,
}

impl<'s> Search<'s> {
    fn new(site: &'s SiteLog) -> Self {
        let calls = &site.log.calls[..];
        let mut is_trial: Vec<_> = calls.iter().map(|it| it.outcome.is_local_failure()).collect();
        let mut collective_names = CompactSet::new();
        for direction in [Direction::Outgoing, Direction::Incoming] {
            let mut faxes_by_name = CompactMap::<StringId, usize>::new();
            for fax in site.faxes.iter().chain(&site.failed_receptions) {
                let call = site.first_call(fax);
                if call.direction == direction {
                    is_trial[fax.first_call()] = true;
                    *faxes_by_name.entry(call.far.name).or_default() += 1;
                }
            }
            let total: usize = faxes_by_name.values().sum();
            for (name, faxes) in faxes_by_name {
                if faxes * 2 > total || site.log.resolve(name).is_empty() {
                    collective_names.insert(name);
                }
            }
        }
        Self { site, calls, is_trial, collective_names, outages: Outages::default() }
    }

    fn take_step(&mut self, step: Step, direction: Direction) {
        // The calls of the site or of each server, which show how often calls usually fail.
        let mut populations = CompactMap::<Scope, Vec<usize>>::new();
        for (index, call) in self.calls.iter().enumerate() {
            // An incoming call that finds the lines busy shows their load, and no failure.
            let is_blocked = direction == Direction::Incoming && call.outcome == CallOutcome::Busy;
            let is_relevant = call.direction == direction && call.outcome != CallOutcome::Expired;
            if is_relevant && !is_blocked && !self.outages.has_failed(call) {
                let server = Scope::Server(self.site.servers.index_of(call));
                let scope = if step == Step::Site { Scope::Site } else { server };
                populations.entry(scope).or_default().push(index);
            }
        }
        for (scope, calls) in populations {
            let trials = Trials::new(self, &calls);
            for (scope, run) in self.failed_runs(step, scope, &calls) {
                let outage = self.outage(scope, run);
                if trials.rule_out_chance(self, &outage) && self.fits(step, &outage, &calls) {
                    self.add(outage);
                }
            }
        }
    }

    /// Returns the runs of failures among `calls` of `scope`, or among those of each of its modems.
    /// Each starts with a trial.
    fn failed_runs(&self, step: Step, scope: Scope, calls: &[usize]) -> Vec<(Scope, Vec<usize>)> {
        let mut runs = Vec::new();
        let mut open_runs = CompactMap::<Scope, Vec<usize>>::new();
        for &index in calls {
            let call = &self.calls[index];
            let scope = match scope {
                Scope::Server(server) if step == Step::Modem => Scope::Modem(server, call.modem),
                scope => scope,
            };
            if call.outcome == CallOutcome::Completed {
                runs.extend(open_runs.remove(&scope).map(|run| (scope, run)));
            } else if self.is_trial[index] || open_runs.contains_key(&scope) {
                open_runs.entry(scope).or_default().push(index);
            }
        }
        runs.extend(open_runs);
        runs.retain(|(_, run)| run.len() >= MIN_FAILURES);
        runs
    }

    fn outage(&self, scope: Scope, calls: Vec<usize>) -> Outage {
        let first = &self.calls[calls[0]];
        let last = &self.calls[calls[calls.len() - 1]];
        let period = first.start..last.start + last.duration.unwrap_or_default();
        Outage { scope, symptom: Symptom::Failures(first.direction), period, calls }
    }

    /// Returns the number of failures in `outage` that chance would have to cause one by one.
    fn independent_failures(&self, outage: &Outage) -> usize {
        let mut names = CompactSet::new();
        let mut unnamed = 0;
        for &index in outage.calls.iter().filter(|index| self.is_trial[**index]) {
            let Call { far, outcome, .. } = self.calls[index];
            if outcome.is_local_failure() || self.collective_names.contains(&far.name) {
                unnamed += 1;
            } else {
                names.insert(far.name);
            }
        }
        if outage.symptom == Symptom::Failures(Direction::Incoming) {
            unnamed /= CALLS_PER_CALLER;
        }
        names.len() + unnamed
    }

    /// Returns whether `outage` is of the kind that `step` looks for. `population` has its calls
    /// and those of its peers.
    fn fits(&self, step: Step, outage: &Outage, population: &[usize]) -> bool {
        let failed = || outage.calls.iter().map(|index| &self.calls[*index]);
        let first = &self.calls[outage.calls[0]];
        // Callers also go unanswered while the lines are busy sending.
        let is_working = |call: &Call| {
            call.outcome == CallOutcome::Completed && self.site.is_in_scope(call, outage.scope)
        };
        if first.direction == Direction::Incoming
            && self.calls_during(outage).iter().any(is_working)
        {
            return false;
        }
        match step {
            Step::Site => {
                let server = self.site.servers.index_of(first);
                failed().any(|call| self.site.servers.index_of(call) != server)
            }
            Step::SeveralModems => failed().any(|call| call.modem != first.modem),
            Step::Modem => {
                let mut completed = 0;
                let mut failed_trials = 0;
                for &index in &population[positions_spanned(population, &outage.calls)] {
                    let call = &self.calls[index];
                    if call.outcome == CallOutcome::Completed {
                        completed += 1;
                    } else if call.modem != first.modem && self.is_trial[index] {
                        failed_trials += 1;
                    }
                }
                let reports_failure = failed().all(|call| call.outcome.is_local_failure());
                completed > failed_trials || reports_failure
            }
            Step::Server => true,
        }
    }

    fn calls_during(&self, outage: &Outage) -> &'s [Call] {
        &self.calls[outage.calls[0]..=outage.calls[outage.calls.len() - 1]]
    }

    /// Adds `outage`, and blames it for the failures of its equipment in both directions. Those
    /// include the calls that were in progress when the last call before it began.
    fn add(&mut self, outage: Outage) {
        let is_in_scope = |call: &&Call| self.site.is_in_scope(call, outage.scope);
        let earlier =
            &self.calls[..self.calls.partition_point(|it| it.start < outage.period.start)];
        let last_start = earlier.iter().rfind(is_in_scope).map(|call| call.start);
        let onset =
            last_start.unwrap_or(outage.period.start).max(outage.period.start - MAX_CALL_TIME);
        let first = earlier.partition_point(|call| call.start + MAX_CALL_TIME < onset);
        let calls = self.calls[first..].iter().take_while(|call| call.start <= outage.period.end);
        for call in calls.filter(is_in_scope) {
            let latest_end =
                call.start + call.duration.unwrap_or_default() + self.site.start_slack();
            if call.outcome != CallOutcome::Completed && latest_end >= onset {
                self.outages.failed_rows.insert(call.row_id());
            }
        }
        self.outages.list.push(outage);
    }

    /// Adds the silences of each server. One that adjoins an outage with failures is part of it, as
    /// when a crash drops the calls in progress.
    fn add_silences(&mut self) {
        let mut calls_by_server = CompactMap::<usize, Vec<_>>::new();
        for call in self.calls.iter().filter(|call| call.outcome != CallOutcome::Expired) {
            let times = call.start..call.start + call.duration.unwrap_or_default();
            calls_by_server.entry(self.site.servers.index_of(call)).or_default().push(times);
        }
        for (server, calls) in calls_by_server {
            let scope = Scope::Server(server);
            for period in ServerCalls(calls).silences() {
                let adjoins = |outage: &Outage| {
                    [Scope::Site, scope].contains(&outage.scope)
                        && outage.period.start <= period.end + MAX_CALL_TIME
                        && period.start <= outage.period.end + MAX_CALL_TIME
                };
                let Some(outage) = self.outages.list.iter_mut().find(|outage| adjoins(outage))
                else {
                    self.add(Outage {
                        scope,
                        symptom: Symptom::Silence,
                        period,
                        calls: Vec::new(),
                    });
                    continue;
                };
                let is_mostly_silent = period.end.since(period.start) > outage.duration();
                outage.period =
                    outage.period.start.min(period.start)..outage.period.end.max(period.end);
                if is_mostly_silent && outage.scope == scope {
                    outage.symptom = Symptom::Silence;
                }
            }
        }
    }
}

/// Returns the positions in `all` from the first to the last of `some`. Both are sorted.
fn positions_spanned(all: &[usize], some: &[usize]) -> Range<usize> {
    all.partition_point(|index| *index < some[0])
        ..all.partition_point(|index| *index <= some[some.len() - 1])
}

/// The calls of a population whose results are independent.
struct Trials {
    /// The indices of the calls.
    calls: Vec<usize>,
    /// The number of them with each hour of the day and outcome.
    counts: CompactMap<(u64, CallOutcome), usize>,
}

impl Trials {
    fn new(search: &Search<'_>, population: &[usize]) -> Self {
        let calls: Vec<_> = population.iter().copied().filter(|it| search.is_trial[*it]).collect();
        Self { counts: count_by_hour_and_outcome(search.calls, &calls), calls }
    }

    /// Returns whether so many trials as in `outage` would hardly ever fail in a row by chance.
    fn rule_out_chance(&self, search: &Search<'_>, outage: &Outage) -> bool {
        let failures = search.independent_failures(outage);
        if failures < MIN_FAILURES {
            return false;
        }
        let own: Vec<_> = outage.calls.iter().copied().filter(|it| search.is_trial[*it]).collect();
        let own_counts = count_by_hour_and_outcome(search.calls, &own);
        let hours: CompactSet<_> = own_counts.keys().map(|(hour, _)| *hour).collect();
        let outcomes: CompactSet<_> = own_counts.keys().map(|(_, outcome)| *outcome).collect();

        // Half a failure in one call keeps the probability above zero.
        let mut overall = FailureCount { failed: 0.5, calls: 1.0 };
        let mut at_same_hours = FailureCount::default();
        for (key @ (hour, outcome), count) in &self.counts {
            let others = count - own_counts.get(key).copied().unwrap_or(0);
            overall.add(others, outcomes.contains(outcome));
            if hours.contains(hour) {
                at_same_hours.add(others, outcomes.contains(outcome));
            }
        }
        let mut nearby = FailureCount::default();
        let span = positions_spanned(&self.calls, &own);
        let end = self.calls.len().min(span.end + NEIGHBOURS);
        for index in &self.calls[span.start.saturating_sub(NEIGHBOURS)..end] {
            if own.binary_search(index).is_err() {
                nearby.add(1, outcomes.contains(&search.calls[*index].outcome));
            }
        }
        let probability = overall.share().max(at_same_hours.share()).max(nearby.share());
        let expected_runs = self.calls.len() as f64 * libm::pow(probability, failures as f64);
        // If no other call succeeded, nothing shows that the site ever worked.
        overall.calls - overall.failed >= 1.0 && expected_runs < FALSE_ALARM_PROBABILITY
    }
}

fn count_by_hour_and_outcome(
    calls: &[Call],
    indices: &[usize],
) -> CompactMap<(u64, CallOutcome), usize> {
    let mut counts = CompactMap::new();
    for call in indices.iter().map(|index| &calls[*index]) {
        let hour = call.start.since_monday().as_nanos() / HOUR.as_nanos() % HOURS_PER_DAY;
        *counts.entry((hour, call.outcome)).or_default() += 1;
    }
    counts
}

#[derive(Default)]
struct FailureCount {
    failed: f64,
    calls: f64,
}

impl FailureCount {
    fn add(&mut self, calls: usize, have_failed: bool) {
        self.calls += calls as f64;
        if have_failed {
            self.failed += calls as f64;
        }
    }

    /// Returns the share of failed calls. One further success keeps a few failures from deciding it.
    fn share(&self) -> f64 {
        self.failed / (self.calls + 1.0)
    }
}

impl SiteLog {
    pub(super) fn is_in_scope(&self, call: &Call, scope: Scope) -> bool {
        match scope {
            Scope::Site => true,
            Scope::Server(server) => self.servers.index_of(call) == server,
            Scope::Modem(server, modem) => {
                call.modem == modem && self.servers.index_of(call) == server
            }
        }
    }

    /// Returns whether `call` failed because of the site's own equipment.
    pub(super) fn is_own_failure(&self, call: &Call) -> bool {
        call.outcome.is_local_failure() || self.outages.has_failed(call)
    }

    /// Returns whether `call` was made, and says something about its far end.
    pub(super) fn is_ordinary(&self, call: &Call) -> bool {
        call.outcome.is_call() && !self.is_own_failure(call)
    }

    /// Returns whether `outage` is that of a modem which never completed a call.
    pub(super) fn is_dead_modem(&self, outage: &Outage) -> bool {
        let is_completed = |call: &Call| {
            call.outcome == CallOutcome::Completed && self.is_in_scope(call, outage.scope)
        };
        matches!(outage.scope, Scope::Modem(..)) && !self.log.calls.iter().any(is_completed)
    }

    /// Returns the hours, counted from the start of the log, in which the site or a server had an
    /// outage, or worked off its backlog.
    pub(super) fn outage_hours(&self) -> CompactSet<usize> {
        let mut hours = CompactSet::new();
        let mut waits_by_server = CompactMap::new();
        for outage in &self.outages.list {
            let server = match outage.scope {
                Scope::Site => self.servers.index_of(&self.log.calls[outage.calls[0]]),
                Scope::Server(server) => server,
                Scope::Modem(..) => continue,
            };
            let has_waited: &Vec<bool> =
                waits_by_server.entry(server).or_insert_with(|| self.calls_that_waited(server).0);
            // The first calls after an outage may find idle lines even if a backlog follows them.
            let mut end = outage.period.end + MINUTE * 2;
            let mut calls_without_wait = 0;
            let first = self.log.calls.partition_point(|call| call.start <= end);
            for (index, call) in self.log.calls.iter().enumerate().skip(first) {
                if self.servers.index_of(call) != server {
                    continue;
                }
                if has_waited[index] {
                    end = end.max(call.start);
                    calls_without_wait = 0;
                } else {
                    calls_without_wait += 1;
                }
                if calls_without_wait == CALLS_AFTER_BACKLOG {
                    break;
                }
            }
            let last_hour = self.hour_of(end).min(self.hours as usize - 1);
            for hour in self.hour_of(outage.period.start)..=last_hour {
                hours.insert(hour);
            }
        }
        hours
    }
}
