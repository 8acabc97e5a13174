//! Determines the busy hours (the hours of peak traffic) of each group of calls, from the traffic
//! that the scenario is expected to offer. Does not depend on the outcome of any call.

use super::endpoints::EndpointIndex;
use crate::base::ids::ClientId;
use crate::base::ordering::CompactMap;
use crate::base::units::Time;
use crate::scenario::traffic_load::busy_hour::{busiest_hours, disjoint_hours, step_times};
use crate::scenario::{Arrivals, Direction, Replay, Route, Scenario};

/// The index of a set of busy hours in the list that [`BusyHourFinder::into_intervals`] returns.
pub(crate) type BusyHoursId = usize;

/// The ID for constant traffic, where the whole run counts as the busy hour.
pub(crate) const ALL_TIME: BusyHoursId = 0;

/// The start and end times of a set of busy hours, in order.
#[derive(Clone, Debug, Default)]
pub(crate) struct BusyIntervals(Vec<(Time, Time)>);

impl BusyIntervals {
    pub(crate) fn contains(&self, instant: Time) -> bool {
        self.status_at(instant).0
    }

    /// Returns whether `now` is in a busy hour, and the time at which that next changes.
    fn status_at(&self, now: Time) -> (bool, Time) {
        let next = self.0.partition_point(|(_, end)| *end <= now);
        match self.0.get(next) {
            Some((start, end)) if *start <= now => (true, *end),
            Some((start, _)) => (false, *start),
            None => (false, Time::MAX),
        }
    }
}

/// Caches which sets of busy hours contain the current time.
#[derive(Clone, Debug, Default)]
pub(crate) struct BusyHourCache {
    valid_until: Time,
    is_active: Vec<bool>,
}

impl BusyHourCache {
    /// Returns, for each set of busy hours, whether it contains `now`. `now` must not decrease
    /// between calls.
    pub(crate) fn active_at(&mut self, intervals: &[BusyIntervals], now: Time) -> &[bool] {
        if now >= self.valid_until {
            self.valid_until = Time::MAX;
            self.is_active.clear();
            for busy_hours in intervals {
                let (is_active, until) = busy_hours.status_at(now);
                self.is_active.push(is_active);
                self.valid_until = self.valid_until.min(until);
            }
        }
        &self.is_active
    }
}

/// The index of an arrival profile, and the fraction of that profile that applies.
type WeightedProfile = (usize, f64);

/// Finds and deduplicates the sets of busy hours of a scenario.
#[derive(Debug)]
pub(crate) struct BusyHourFinder {
    /// The evenly spaced times at which the profiles are sampled.
    sample_times: Vec<Time>,
    /// The arrival profiles of time-varying traffic. Each holds the expected cumulative number of
    /// documents at each of `sample_times`.
    profiles: Vec<Vec<f64>>,
    /// The profiles that contribute to each endpoint, which is a called fax number or a calling
    /// server (see [`EndpointIndex`]).
    by_endpoint: CompactMap<usize, Vec<WeightedProfile>>,
    /// The profiles that contribute to each traffic source.
    by_traffic: Vec<Vec<WeightedProfile>>,
    /// The ID already assigned to each combination of profiles. A key is a list of `(profile index,
    /// bits of the f64 weight)`.
    ids: CompactMap<Vec<(usize, u64)>, BusyHoursId>,
    /// The sets of busy hours found so far, indexed by [`BusyHoursId`].
    intervals: Vec<BusyIntervals>,
}

impl BusyHourFinder {
    pub(crate) fn new(scenario: &Scenario, endpoints: &EndpointIndex) -> Self {
        let is_time_varying = scenario.traffic.iter().any(|it| it.active && !it.is_stationary());
        let mut finder = Self {
            sample_times: if is_time_varying { step_times(scenario) } else { Vec::new() },
            profiles: Vec::new(),
            by_endpoint: CompactMap::new(),
            by_traffic: vec![Vec::new(); scenario.traffic.len()],
            ids: std::iter::once((Vec::new(), ALL_TIME)).collect(),
            intervals: vec![BusyIntervals::default()],
        };
        for (index, traffic) in scenario.traffic.iter().enumerate() {
            if !traffic.active || traffic.is_stationary() {
                continue;
            }
            match &traffic.arrivals {
                Arrivals::Log(replay) => finder.add_log(index, replay, scenario, endpoints),
                Arrivals::At { mix, .. }
                | Arrivals::Poisson { mix, .. }
                | Arrivals::Renewal { mix, .. }
                | Arrivals::Sources { mix, .. } => {
                    let profile = finder
                        .sample_times
                        .iter()
                        .map(|at| traffic.expected_due_until(scenario, *at));
                    let profile = profile.collect();
                    let calling_endpoint =
                        |it: &ClientId| endpoints.calling(scenario.clients[it.index()].servers[0]);
                    let traffic_endpoints: Vec<_> = match &mix.route {
                        Route::ToFacsimile(from, _) | Route::ToAll(_, from, _) => {
                            from.iter().map(calling_endpoint).collect()
                        }
                        Route::ToClient(_, to) => {
                            to.iter().map(|it| endpoints.called(*it)).collect()
                        }
                        Route::BetweenClients(..) => continue,
                    };
                    finder.add_profile(index, profile, &traffic_endpoints);
                }
            }
        }
        finder
    }

    /// Adds a profile for a traffic source, split evenly among `endpoints`.
    fn add_profile(&mut self, traffic_index: usize, profile: Vec<f64>, endpoints: &[usize]) {
        let index = self.profiles.len();
        self.profiles.push(profile);
        self.by_traffic[traffic_index].push((index, 1.0));
        let weight = 1.0 / endpoints.len() as f64;
        for endpoint in endpoints {
            self.by_endpoint.entry(*endpoint).or_default().push((index, weight));
        }
    }

    /// Adds a separate profile for each endpoint in a call log.
    fn add_log(
        &mut self,
        traffic_index: usize,
        replay: &Replay,
        scenario: &Scenario,
        endpoints: &EndpointIndex,
    ) {
        let mut call_times_by_endpoint: CompactMap<usize, Vec<Time>> = CompactMap::new();
        for row in &replay.rows {
            let endpoint = match row.direction {
                Direction::Outgoing => {
                    endpoints.calling(scenario.clients[row.client.index()].servers[0])
                }
                Direction::Incoming => endpoints.called(row.client),
            };
            call_times_by_endpoint.entry(endpoint).or_default().push(row.at);
        }
        for (endpoint, call_times) in call_times_by_endpoint {
            let count_before =
                |sample_time: &Time| call_times.partition_point(|at| at < sample_time) as f64;
            let profile = self.sample_times.iter().map(count_before).collect();
            self.add_profile(traffic_index, profile, &[endpoint]);
        }
    }

    /// Returns the busy hours of a traffic source.
    pub(crate) fn for_traffic(&mut self, traffic_index: usize) -> BusyHoursId {
        let weights = self.by_traffic[traffic_index].clone();
        self.find_or_insert(weights)
    }

    /// Returns the busy hours of the combined traffic at `endpoints`.
    pub(crate) fn for_endpoints(&mut self, endpoints: &[usize]) -> BusyHoursId {
        if self.profiles.is_empty() {
            return ALL_TIME;
        }
        let weights = endpoints
            .iter()
            .filter_map(|endpoint| self.by_endpoint.get(endpoint))
            .flatten()
            .copied();
        let weights = weights.collect();
        self.find_or_insert(weights)
    }

    /// Returns the ID of the busy hours of the weighted sum of profiles, and computes those hours
    /// if the combination is new.
    fn find_or_insert(&mut self, weighted_profiles: Vec<WeightedProfile>) -> BusyHoursId {
        let mut weight_by_profile: CompactMap<usize, f64> = CompactMap::new();
        for (profile, weight) in weighted_profiles {
            *weight_by_profile.entry(profile).or_default() += weight;
        }
        // Scaling a single profile does not change its busy hours, so normalize its weight.
        if let (1, Some(weight)) = (weight_by_profile.len(), weight_by_profile.values_mut().next())
        {
            *weight = 1.0;
        }
        let key: Vec<_> = weight_by_profile
            .iter()
            .map(|(profile, weight)| (*profile, weight.to_bits()))
            .collect();
        if let Some(id) = self.ids.get(&key) {
            return *id;
        }
        let mut cumulative = vec![0.0; self.sample_times.len()];
        for (profile, weight) in &weight_by_profile {
            cumulative
                .iter_mut()
                .zip(&self.profiles[*profile])
                .for_each(|(sum, it)| *sum += weight * it);
        }
        let intervals = disjoint_hours(&busiest_hours(&cumulative))
            .into_iter()
            .map(|(from, to)| (self.sample_times[from], self.sample_times[to]));
        self.intervals.push(BusyIntervals(intervals.collect()));
        self.ids.insert(key, self.intervals.len() - 1);
        self.intervals.len() - 1
    }

    /// Returns all sets of busy hours found, indexed by [`BusyHoursId`].
    pub(crate) fn into_intervals(self) -> Vec<BusyIntervals> {
        self.intervals
    }
}
