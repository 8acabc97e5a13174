//! Divides the calls among groups of lines, and finds each group's load in its heaviest hour.

use super::target::LineGroup;
use crate::base::ordering::{CompactMap, StableSort as _};
use crate::base::units::Span;
use crate::record::window::Window;
use crate::scenario::traffic_load::busy_hour::step_times;
use crate::scenario::traffic_load::call_times::CallSource;
use crate::scenario::traffic_load::profile::{Load, LoadProfile};
use crate::scenario::{Direction, LoadBalancer, Routing, Scenario, TrunkSpec};
use crate::sizing::capacity::resource::SizedResource;

/// The calls that can use the lines of any server. Other outgoing calls use their client's first
/// server, and other incoming calls the servers behind the dialled number.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Sharing {
    None,
    Outgoing,
    All,
}

impl Sharing {
    pub(super) fn of(scenario: &Scenario) -> Self {
        match scenario.policy_named(scenario.policy).map(|policy| policy.assumptions()) {
            Some(policy) if policy.one_dispatcher => Self::All,
            Some(policy) if policy.knows_peers || policy.has_queue => Self::Outgoing,
            _ => Self::None,
        }
    }
}

/// The load on the sized resource. Each group of lines counts in its own heaviest hour.
#[derive(Default)]
#[expect(clippy::struct_excessive_bools, reason = "independent facts about the load")]
pub(super) struct BusyHourLoad {
    pub(super) groups: Vec<LineGroup>,
    /// Calls per second, voice included.
    pub(super) call_rate: f64,
    /// The traffic of these calls, including `turnaround_erlangs`.
    pub(super) erlangs: f64,
    pub(super) turnaround_erlangs: f64,
    /// The part of `call_rate` that is voice.
    voice_call_rate: f64,
    pub(super) has_peak: bool,
    /// Whether the lines of all active servers form one group.
    pub(super) is_one_pool: bool,
    /// Whether some calls can use only some of the servers of their group.
    pub(super) has_partial_access: bool,
    /// Whether some calls never use the resource.
    pub(super) has_other_calls: bool,
}

/// The calls of one source that can be carried by the same servers.
struct CallStream<'s> {
    source: &'s CallSource<'s>,
    servers: Vec<usize>,
    /// The calls per fax of the source.
    share: f64,
    /// The factor by which trunk errors change the duration of a call.
    stretch: f64,
    turnaround_secs: f64,
    /// The lines or channels that a call takes.
    width: u32,
}

impl CallStream<'_> {
    fn load_in(&self, scenario: &Scenario, window: Window) -> Load {
        let Load { faxes, seconds } = self.source.load_in(scenario, window);
        let seconds = seconds * self.stretch + faxes * self.turnaround_secs;
        Load { faxes: faxes * self.share, seconds: seconds * self.share }
    }
}

impl BusyHourLoad {
    /// Returns `None` if no calls use `resource`, or if their routing depends on the answer.
    /// `measured` is described at [`mean_call`].
    pub(super) fn new(
        scenario: &Scenario,
        resource: &SizedResource,
        sharing: Sharing,
        measured: Option<(f64, f64)>,
    ) -> Option<Self> {
        let sources = CallSource::all(scenario);
        let mut streams = call_streams(scenario, resource, sharing, &sources)?;
        let (calls_per_fax, call_secs) = mean_call(scenario, measured);
        let stretch = call_secs / mean_call(scenario, None).1;
        for stream in &mut streams {
            stream.share *= calls_per_fax;
            stream.stretch = stretch;
        }
        let mut load = Self::default();
        match resource {
            SizedResource::Lines(sized) => load.add_servers(scenario, sized, streams),
            SizedResource::Channels(trunk) => {
                for stream in &mut streams {
                    let users = stream
                        .servers
                        .iter()
                        .filter(|&&server| resource.is_used_by(scenario, server))
                        .count();
                    load.has_other_calls |= users < stream.servers.len();
                    stream.share *= users as f64 / stream.servers.len() as f64;
                    stream.width = stream.source.traffic.channels;
                }
                let group = LineGroup { servers: 1, ..LineGroup::default() };
                load.add_group(scenario, group, &streams, Some(&scenario.trunks[*trunk]));
            }
            // No formula covers the overflow between trunks, or gives each server its own number.
            SizedResource::Trunks(_) | SizedResource::UnequalLines => {}
        }
        (!load.groups.is_empty()).then_some(load)
    }

    /// Returns the mean duration of a fax call in seconds.
    pub(super) fn fax_call_secs(&self) -> f64 {
        let erlangs: f64 = self.groups.iter().flat_map(|group| group.erlangs.values()).sum();
        erlangs / (self.call_rate - self.voice_call_rate)
    }

    /// Adds one group for each set of servers that share any traffic.
    fn add_servers(&mut self, scenario: &Scenario, sized: &[usize], streams: Vec<CallStream<'_>>) {
        // Each server is labelled with a representative of its group.
        let mut labels: Vec<usize> = (0..scenario.servers.len()).collect();
        for CallStream { servers, .. } in &streams {
            for &server in &servers[1..] {
                let old = labels[server];
                let merged = labels[servers[0]];
                if old != merged {
                    for label in labels.iter_mut().filter(|label| **label == old) {
                        *label = merged;
                    }
                }
            }
        }
        let mut active_labels = active_servers(scenario).map(|server| labels[server]);
        let first_label = active_labels.next();
        self.is_one_pool = active_labels.all(|label| Some(label) == first_label);
        let mut groups = CompactMap::<usize, (LineGroup, Vec<_>)>::new();
        for stream in streams {
            groups.entry(labels[stream.servers[0]]).or_default().1.push(stream);
        }
        for (server, label) in labels.iter().enumerate() {
            let Some((group, _)) = groups.get_mut(label) else { continue };
            if sized.contains(&server) {
                group.servers += 1;
            } else {
                group.fixed_lines += scenario.servers[server].lines;
            }
        }
        for (group, streams) in groups.into_values() {
            if group.servers == 0 {
                self.has_other_calls = true;
                continue;
            }
            self.has_partial_access |=
                streams.iter().any(|stream| stream.servers != streams[0].servers);
            self.add_group(scenario, group, &streams, None);
        }
    }

    fn add_group(
        &mut self,
        scenario: &Scenario,
        mut group: LineGroup,
        streams: &[CallStream<'_>],
        trunk: Option<&TrunkSpec>,
    ) {
        let profile = LoadProfile::new(step_times(scenario), &|window| {
            total_load(scenario, streams, trunk, window)
        });
        let hour = profile.hour_with_most_erlangs();
        let hour_secs = hour.length().as_secs_f64();
        for stream in streams {
            let Load { faxes, seconds } = stream.load_in(scenario, hour);
            if seconds > 0.0 {
                *group.erlangs.entry(stream.width).or_default() += seconds / hour_secs;
                self.call_rate += faxes / hour_secs;
                self.turnaround_erlangs += faxes * stream.turnaround_secs / hour_secs;
            }
        }
        if group.erlangs.is_empty() {
            return;
        }
        if let Some(trunk) = trunk {
            group.voice = scenario.voice_seconds(trunk, hour) / hour_secs;
            self.voice_call_rate = group.voice / trunk.other_call_time.as_secs_f64();
            self.call_rate += self.voice_call_rate;
        }
        self.erlangs += group.voice + group.erlangs.values().sum::<f64>();
        self.has_peak |= profile.has_peak();
        self.groups.push(group);
    }
}

fn total_load(
    scenario: &Scenario,
    streams: &[CallStream<'_>],
    trunk: Option<&TrunkSpec>,
    window: Window,
) -> Load {
    let seconds = trunk.map_or(0.0, |trunk| scenario.voice_seconds(trunk, window));
    let mut total = Load { faxes: 0.0, seconds };
    for stream in streams {
        let load = stream.load_in(scenario, window);
        total.faxes += load.faxes;
        total.seconds += load.seconds * f64::from(stream.width);
    }
    total
}

/// Returns the expected fax load after the warm-up, without errors or turnaround.
pub(super) fn whole_run(scenario: &Scenario) -> Load {
    let mut total = Load::default();
    for source in CallSource::all(scenario) {
        let load = source.load_in(scenario, scenario.measured_window());
        total.faxes += load.faxes;
        total.seconds += load.seconds;
    }
    total
}

/// Returns the calls per fax and their mean duration in seconds: as `measured` in runs if trunks
/// drop or lengthen calls, and otherwise as the scenario implies.
pub(super) fn mean_call(scenario: &Scenario, measured: Option<(f64, f64)>) -> (f64, f64) {
    let measured = measured
        .filter(|(calls, seconds)| scenario.has_trunk_errors() && (calls * seconds).is_finite());
    measured.unwrap_or_else(|| {
        let load = whole_run(scenario);
        (1.0, load.seconds / load.faxes)
    })
}

/// Divides `sources` by the servers that can carry their calls.
fn call_streams<'s>(
    scenario: &Scenario,
    resource: &SizedResource,
    sharing: Sharing,
    sources: &'s [CallSource<'s>],
) -> Option<Vec<CallStream<'s>>> {
    let mut streams = Vec::new();
    for source in sources {
        let mut shares = CompactMap::<_, f64>::new();
        for client in &source.clients {
            let spec = &scenario.clients[client.index()];
            let routes = match (source.direction, splitter(scenario, client.index())) {
                (Direction::Outgoing, _) if sharing == Sharing::None => {
                    vec![(vec![spec.servers[0].index()], 1.0)]
                }
                (Direction::Incoming, Some(balancer)) if sharing != Sharing::All => {
                    split_calls(scenario, resource, balancer)?
                }
                (Direction::Incoming, None) if sharing != Sharing::All => {
                    vec![(spec.number.servers.iter().map(|server| server.index()).collect(), 1.0)]
                }
                _ => vec![(active_servers(scenario).collect(), 1.0)],
            };
            for (mut servers, share) in routes {
                servers.stable_sort();
                *shares.entry(servers).or_default() += share / source.clients.len() as f64;
            }
        }
        for (servers, share) in shares {
            let turnaround_secs =
                mean_turnaround_secs(scenario, resource, source.direction, &servers);
            streams.push(CallStream {
                source,
                servers,
                share,
                stretch: 1.0,
                turnaround_secs,
                width: 1,
            });
        }
    }
    Some(streams)
}

/// Returns the seconds for which turnaround occupies `resource` around a call in `direction`, as
/// the mean over `servers`.
pub(super) fn mean_turnaround_secs(
    scenario: &Scenario,
    resource: &SizedResource,
    direction: Direction,
    servers: &[usize],
) -> f64 {
    if matches!(resource, SizedResource::Channels(_)) {
        return 0.0;
    }
    let behaviours = servers.iter().map(|&server| scenario.behaviour_of(server.into()));
    let turnarounds =
        behaviours.map(|server| server.busy_turnaround(direction == Direction::Outgoing));
    turnarounds.map(Span::as_secs_f64).sum::<f64>() / servers.len() as f64
}

/// Returns the servers that carry calls while nothing has failed, which are all but the standbys.
pub(super) fn active_servers(scenario: &Scenario) -> impl Iterator<Item = usize> + '_ {
    (0..scenario.servers.len()).filter(|&server| scenario.standby(server.into()).is_none())
}

/// Returns the load balancer behind the number of `client`, if it offers each call to only one
/// server.
pub(super) fn splitter(scenario: &Scenario, client: usize) -> Option<&LoadBalancer> {
    let is_pool = scenario.policy_named(scenario.policy).is_some_and(|policy| policy.are_ideal());
    scenario.load_balancer(client.into()).filter(|balancer| !balancer.overflow && !is_pool)
}

/// Returns the sets of servers among which `balancer` splits its calls, each with its share.
/// Returns `None` if the shares change with the number of lines being sized.
fn split_calls(
    scenario: &Scenario,
    resource: &SizedResource,
    balancer: &LoadBalancer,
) -> Option<Vec<(Vec<usize>, f64)>> {
    let servers: Vec<_> = balancer.servers.iter().map(|server| server.index()).collect();
    let is_sized =
        |server: &usize| matches!(resource, SizedResource::Lines(sized) if sized.contains(server));
    let weights = match balancer.routing {
        Routing::Ordered => vec![1],
        // Among equal servers, the least busy one is full only if all are.
        Routing::LeastBusy => return Some(vec![(servers, 1.0)]),
        Routing::RoundRobin | Routing::Random => vec![1; servers.len()],
        Routing::Weighted | Routing::WeightedRandom => {
            if balancer.weights.is_some() || !servers.iter().any(is_sized) {
                balancer.effective_weights(scenario)
            } else {
                // The weights are the lines, of which all sized servers get the same number.
                servers.iter().all(is_sized).then(|| vec![1; servers.len()])?
            }
        }
    };
    let total = f64::from(weights.iter().sum::<u32>());
    let shares = servers.into_iter().zip(weights);
    Some(shares.map(|(server, weight)| (vec![server], f64::from(weight) / total)).collect())
}
