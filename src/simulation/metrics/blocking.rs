//! Counts the calls that find no idle line or channel, over the whole run and in the busy hours
//! (the hours of peak traffic).
//!
//! A call is counted for its traffic source and for its endpoint, which is the called number of an
//! incoming call or the calling server of an outgoing one. The totals for servers and trunks are
//! summed from their endpoints at the end of the run.

use std::sync::Arc;

use smallvec::SmallVec;

use super::busy_hours::{ALL_TIME, BusyHourCache, BusyHourFinder, BusyHoursId, BusyIntervals};
use super::endpoints::EndpointIndex;
use crate::base::ids::ServerId;
use crate::base::ordering::{CompactMap, CompactSet};
use crate::base::units::Time;
use crate::record::events::UnansweredCall;
use crate::record::{CallCounts, CallStats};
use crate::scenario::{PhoneNumber, Scenario};
use crate::simulation::observer::{DialAttempt, DialOutcome};

/// Counts the call attempts of a run by endpoint and by traffic source.
#[derive(Clone, Debug)]
pub(crate) struct BlockingCounter {
    grouping: Arc<CallGrouping>,
    endpoint_tallies: Vec<CallTally>,
    traffic_tallies: Vec<CallTally>,
    busy_hour_cache: BusyHourCache,
}

/// The groups for which calls are reported, and the busy hours of each.
#[derive(Debug)]
struct CallGrouping {
    endpoints: EndpointIndex,
    /// The times of each set of busy hours, indexed by `BusyHoursId`.
    busy_intervals: Vec<BusyIntervals>,
    run: ReportScope,
    servers: Vec<ReportScope>,
    trunks: Vec<ReportScope>,
    /// The busy hours of each traffic source.
    traffic_busy_hours: Vec<BusyHoursId>,
}

/// The calls reported for the whole run, a server or a trunk: all of them, and the incoming ones
/// only.
#[derive(Debug)]
struct ReportScope {
    all: CallGroup,
    incoming: CallGroup,
}

/// A set of endpoints whose calls are reported together, and their combined busy hours.
#[derive(Debug)]
struct CallGroup {
    endpoints: Vec<usize>,
    busy_hours: BusyHoursId,
}

impl CallGrouping {
    fn new(scenario: &Scenario) -> Self {
        let other_numbers = scenario.traffic.iter().map(|traffic| &traffic.other_numbers);
        let client_numbers = scenario.clients.iter().map(|client| &client.number);
        // A number is identified by the servers that answer it.
        let mut endpoint_by_number: CompactMap<&[ServerId], usize> = CompactMap::new();
        for number in client_numbers.clone().chain(other_numbers.clone().flatten()) {
            let next_endpoint = endpoint_by_number.len();
            endpoint_by_number.entry(&number.servers).or_insert(next_endpoint);
        }
        let endpoint_of = |number: &PhoneNumber| endpoint_by_number[&number.servers[..]];
        let endpoints = EndpointIndex {
            clients: client_numbers.map(endpoint_of).collect(),
            other_numbers: other_numbers
                .map(|other_numbers| other_numbers.iter().map(endpoint_of).collect())
                .collect(),
            number_count: endpoint_by_number.len(),
        };
        let mut finder = BusyHourFinder::new(scenario, &endpoints);
        let mut server_endpoints: Vec<_> =
            (0..scenario.servers.len()).map(|it| vec![endpoints.calling(it.into())]).collect();
        for (servers, endpoint) in &endpoint_by_number {
            servers.iter().for_each(|server| server_endpoints[server.index()].push(*endpoint));
        }
        let mut trunk_endpoints = vec![CompactSet::new(); scenario.trunks.len()];
        for (server, endpoints) in server_endpoints.iter().enumerate() {
            for trunk in scenario.trunks_of(server.into()) {
                trunk_endpoints[trunk.index()].extend(endpoints.iter().copied());
            }
        }
        let mut make_group = |endpoints: Vec<usize>| CallGroup {
            busy_hours: finder.for_endpoints(&endpoints),
            endpoints,
        };
        let mut make_scope = |all: Vec<usize>| {
            // The endpoints below `number_count` are called numbers, so their calls are incoming.
            let incoming =
                all.iter().copied().filter(|endpoint| *endpoint < endpoints.number_count).collect();
            ReportScope { all: make_group(all), incoming: make_group(incoming) }
        };
        Self {
            run: make_scope((0..endpoints.number_count + scenario.servers.len()).collect()),
            servers: server_endpoints.into_iter().map(&mut make_scope).collect(),
            trunks: trunk_endpoints
                .into_iter()
                .map(|endpoints| make_scope(endpoints.into_iter().collect()))
                .collect(),
            traffic_busy_hours: (0..scenario.traffic.len())
                .map(|it| finder.for_traffic(it))
                .collect(),
            busy_intervals: finder.into_intervals(),
            endpoints,
        }
    }

    fn groups(&self) -> impl Iterator<Item = &CallGroup> {
        let scopes = [&self.run].into_iter().chain(&self.servers).chain(&self.trunks);
        scopes.flat_map(|scope| [&scope.all, &scope.incoming])
    }
}

impl BlockingCounter {
    pub(crate) fn new(scenario: &Scenario) -> Self {
        let grouping = CallGrouping::new(scenario);
        let mut endpoint_tallies =
            vec![CallTally::default(); grouping.endpoints.number_count + scenario.servers.len()];
        for CallGroup { endpoints: group_endpoints, busy_hours: hours } in grouping.groups() {
            for endpoint in group_endpoints {
                endpoint_tallies[*endpoint].track(*hours);
            }
        }
        let mut traffic_tallies = vec![CallTally::default(); scenario.traffic.len()];
        traffic_tallies
            .iter_mut()
            .zip(&grouping.traffic_busy_hours)
            .for_each(|(tally, hours)| tally.track(*hours));
        Self {
            grouping: Arc::new(grouping),
            endpoint_tallies,
            traffic_tallies,
            busy_hour_cache: BusyHourCache::default(),
        }
    }

    /// Returns a counter with the same groups and all counts at zero.
    pub(crate) fn fresh(&self) -> Self {
        let reset = |tallies: &[CallTally]| tallies.iter().map(CallTally::fresh).collect();
        let grouping = Arc::clone(&self.grouping);
        Self {
            grouping,
            endpoint_tallies: reset(&self.endpoint_tallies),
            traffic_tallies: reset(&self.traffic_tallies),
            busy_hour_cache: self.busy_hour_cache.clone(),
        }
    }

    #[inline(never)]
    pub(crate) fn record_dial(&mut self, now: Time, dial: &DialAttempt) {
        let Self {
            grouping,
            endpoint_tallies: endpoints,
            traffic_tallies: traffic,
            busy_hour_cache,
        } = self;
        let is_busy_hour = busy_hour_cache.active_at(&grouping.busy_intervals, now);
        // `finds` is the outcome of the attempt.
        endpoints[grouping.endpoints.for_dial(dial)].add(dial.finds, is_busy_hour);
        traffic[dial.source as usize].add(dial.finds, is_busy_hour);
    }

    /// Records a call from a facsimile (a remote fax machine) that did not get through. The call
    /// counts for the hour in which it was dialled.
    pub(crate) fn record_unanswered(&mut self, call: &UnansweredCall) {
        let endpoint = &mut self.endpoint_tallies[self.grouping.endpoints.for_dial(&call.dial)];
        for tally in [endpoint, &mut self.traffic_tallies[call.dial.source as usize]] {
            tally.all.add_unanswered(call.dial.finds);
            for (hours, counts) in &mut tally.busy_hours {
                if self.grouping.busy_intervals[*hours].contains(call.dialled_at) {
                    counts.add_unanswered(call.dial.finds);
                }
            }
        }
    }

    /// Returns the counts of all calls and of incoming calls in the whole run.
    pub(crate) fn run_calls(&self) -> [CallStats; 2] {
        self.calls(&self.grouping.run, DialCounts::blocked)
    }

    /// Like [`Self::run_calls`], for the server at `index`. A shared queue has none.
    pub(crate) fn server_calls(&self, index: usize) -> [CallStats; 2] {
        let scope = self.grouping.servers.get(index);
        scope.map_or_default(|scope| self.calls(scope, DialCounts::blocked))
    }

    /// Returns the counts of all calls for the traffic source at `index`.
    pub(crate) fn traffic_calls(&self, index: usize) -> CallStats {
        let hours = self.grouping.traffic_busy_hours[index];
        sum_tallies([&self.traffic_tallies[index]], hours, DialCounts::blocked)
    }

    /// Returns the counts of all calls and of incoming calls for each trunk. Here a call counts as
    /// blocked only if it found no idle channel.
    pub(crate) fn trunk_calls(&self) -> impl Iterator<Item = [CallStats; 2]> {
        self.grouping.trunks.iter().map(|scope| self.calls(scope, |counts| counts.no_channel))
    }

    /// Returns the counts of all calls and of incoming calls in `scope`.
    fn calls(&self, scope: &ReportScope, count_blocked: fn(&DialCounts) -> u64) -> [CallStats; 2] {
        [&scope.all, &scope.incoming].map(|CallGroup { endpoints, busy_hours: hours }| {
            sum_tallies(
                endpoints.iter().map(|endpoint| &self.endpoint_tallies[*endpoint]),
                *hours,
                count_blocked,
            )
        })
    }
}

/// The call counts of one endpoint or traffic source.
#[derive(Clone, Debug, Default)]
struct CallTally {
    all: DialCounts,
    /// Separate counts for the busy hours of each group that includes these calls.
    busy_hours: SmallVec<(BusyHoursId, DialCounts), 1>,
}

#[derive(Clone, Copy, Debug, Default)]
struct DialCounts {
    /// All call attempts, whatever their outcome.
    made: u64,
    no_line: u64,
    no_channel: u64,
    far_end_busy: u64,
    unanswered: u64,
    unanswered_without_busy: u64,
}

impl DialCounts {
    #[inline]
    fn add(&mut self, outcome: DialOutcome) {
        self.made += 1;
        match outcome {
            DialOutcome::NoLine => self.no_line += 1,
            DialOutcome::NoChannel => self.no_channel += 1,
            DialOutcome::Engaged => self.far_end_busy += 1,
            // Nobody answered, or the call got a line.
            DialOutcome::Nobody | DialOutcome::Line => {}
        }
    }

    fn add_unanswered(&mut self, outcome: DialOutcome) {
        self.unanswered += 1;
        self.unanswered_without_busy +=
            u64::from(!matches!(outcome, DialOutcome::NoLine | DialOutcome::NoChannel));
    }

    fn blocked(&self) -> u64 {
        self.no_line + self.no_channel
    }
}

impl CallTally {
    /// Starts keeping separate counts for the set of busy hours with ID `hours`.
    fn track(&mut self, hours: BusyHoursId) {
        if hours != ALL_TIME && self.busy_hours.iter().all(|(it, _)| *it != hours) {
            self.busy_hours.push((hours, DialCounts::default()));
        }
    }

    fn fresh(&self) -> Self {
        let busy_hours = self.busy_hours.iter().map(|(hours, _)| (*hours, DialCounts::default()));
        Self { all: DialCounts::default(), busy_hours: busy_hours.collect() }
    }

    /// Counts a call. `is_busy_hour`, indexed by `BusyHoursId`, tells which sets of busy hours
    /// include the current time.
    #[inline]
    fn add(&mut self, outcome: DialOutcome, is_busy_hour: &[bool]) {
        self.all.add(outcome);
        for (hours, counts) in &mut self.busy_hours {
            if is_busy_hour[*hours] {
                counts.add(outcome);
            }
        }
    }

    /// Returns the counts for the set of busy hours with ID `hours`. For `ALL_TIME`, which has no
    /// separate counts, returns the totals.
    fn in_hours(&self, hours: BusyHoursId) -> &DialCounts {
        let found = self.busy_hours.iter().find(|(it, _)| *it == hours);
        found.map_or(&self.all, |(_, counts)| counts)
    }
}

/// Sums `tallies` over the whole run and over the set of busy hours with ID `hours`.
/// `count_blocked` selects the calls that count as blocked.
fn sum_tallies<'a>(
    tallies: impl IntoIterator<Item = &'a CallTally>,
    hours: BusyHoursId,
    count_blocked: fn(&DialCounts) -> u64,
) -> CallStats {
    let mut calls = CallStats::default();
    let add = |sum: &mut CallCounts, counts: &DialCounts| {
        sum.made += counts.made;
        // `busy` counts the blocked calls, and `engaged` those whose far end was busy.
        sum.busy += count_blocked(counts);
        sum.engaged += counts.far_end_busy;
        sum.unanswered += counts.unanswered;
        sum.unanswered_without_busy += counts.unanswered_without_busy;
    };
    for tally in tallies {
        add(&mut calls.all, &tally.all);
        add(&mut calls.busiest_hour, tally.in_hours(hours));
    }
    calls
}
