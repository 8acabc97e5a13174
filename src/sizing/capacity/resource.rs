//! The resource that capacity planning sizes: the channels of trunks, or the lines of servers.

use crate::analysis::experiment::offered::UNLIMITED_LINES;
use crate::scenario::content_hash::has_content;
use crate::scenario::{Axis, LoadedScenario, Scenario};
use crate::sizing::cases::CaseError;
use crate::sizing::results::capacity::SizedTrunk;

/// A channel count larger than any real trunk's, used to detect which trunk a varied scenario key
/// belongs to.
const SENTINEL_CHANNELS: u32 = 100_000;

/// The lines or channels whose number is being sized.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum SizedResource {
    /// The channels of the trunk with this index.
    Channels(usize),
    /// The lines of the servers with these indices. Each server gets the same number.
    Lines(Vec<usize>),
    /// The channels of all of several trunks. The capacity is the size of the smallest. Larger
    /// trunks keep their size until the capacity reaches it, and then grow with it, so the
    /// scenario as written is always one of the candidates.
    Trunks(Vec<SizedTrunk>),
    /// The lines of servers that differ. The capacity is their sum, and no search along it changes them.
    UnequalLines,
}

has_content!(variants of SizedResource {
    "Channels" => Channels(trunk),
    "Lines" => Lines(servers),
    "Trunks" => Trunks(trunks),
    "UnequalLines" => UnequalLines,
});
has_content!(struct SizedTrunk { name, floor });

impl SizedResource {
    /// Returns the resource to size: the trunks, or the servers' lines if there is no trunk.
    pub(crate) fn from_scenario(scenario: &Scenario) -> Self {
        match &scenario.trunks[..] {
            [] => {
                let lines = Self::Lines((0..scenario.servers.len()).collect());
                if lines.has_unequal_lines(scenario) { Self::UnequalLines } else { lines }
            }
            [_] => Self::Channels(0),
            trunks => {
                let smallest = trunks.iter().map(|trunk| trunk.channels).min();
                let sized = trunks.iter().map(|trunk| SizedTrunk {
                    name: trunk.name.clone(),
                    floor: if Some(trunk.channels) == smallest { 0 } else { trunk.channels },
                });
                Self::Trunks(sized.collect())
            }
        }
    }

    /// Returns the lines or channels that `axis` (a scenario key with a list of values) varies, if
    /// any. To find them, this loads the scenario with the `--set` options in `set` applied, gives
    /// the key a sentinel value, and looks for where that value appears.
    pub(crate) fn from_axis(loaded: &LoadedScenario, axis: &Axis) -> Option<Self> {
        let load_with = |capacity: u32| {
            Some(loaded.with_overrides(&[format!("{}={capacity}", axis.path)]).ok()?.scenario)
        };
        let (_, key) = axis.path.rsplit_once('.')?;
        if key == "channels" {
            let trunks = load_with(SENTINEL_CHANNELS)?.trunks;
            return trunks
                .iter()
                .position(|it| it.channels == SENTINEL_CHANNELS)
                .map(Self::Channels);
        }
        if key != "lines" {
            return None;
        }
        let servers = load_with(UNLIMITED_LINES)?.servers;
        let sized_servers =
            (0..servers.len()).filter(|server| servers[*server].lines == UNLIMITED_LINES);
        let sized_servers: Vec<_> = sized_servers.collect();
        (!sized_servers.is_empty()).then_some(Self::Lines(sized_servers))
    }

    /// Returns the corresponding resource in `changed`, which is `baseline` with the overrides of a
    /// what-if situation applied. Fails if the overrides change the capacity being sized, or if
    /// they change the number of servers while only some servers are being sized.
    pub(super) fn for_changed_scenario(
        &self,
        baseline: &Scenario,
        changed: &Scenario,
    ) -> Result<Self, CaseError> {
        let server_count = changed.servers.len();
        let resource = match self {
            Self::UnequalLines => return Ok(Self::UnequalLines),
            Self::Lines(sized) if sized.len() == baseline.servers.len() => {
                Self::Lines((0..server_count).collect())
            }
            Self::Lines(_) if server_count != baseline.servers.len() => {
                return Err(CaseError::ChangesServerCount);
            }
            _ => self.clone(),
        };
        let sizes = |it: &Scenario| it.trunks.iter().map(|it| it.channels).collect::<Vec<_>>();
        let resizes_trunk = matches!(self, Self::Trunks(_)) && sizes(changed) != sizes(baseline);
        if resizes_trunk || resource.capacity(changed) != self.capacity(baseline) {
            return Err(CaseError::ChangesSizedCapacity(self.noun()));
        }
        Ok(resource)
    }

    /// Returns the number of channels, or of lines per server, in `scenario`.
    pub(crate) fn capacity(&self, scenario: &Scenario) -> u32 {
        match self {
            Self::Channels(trunk) => scenario.trunks[*trunk].channels,
            Self::Lines(servers) => scenario.servers[servers[0]].lines,
            Self::Trunks(_) => scenario.trunks.iter().map(|it| it.channels).min().unwrap_or(0),
            Self::UnequalLines => scenario.equipment().lines,
        }
    }

    /// Returns whether these are lines, of which the servers have different numbers in `scenario`.
    pub(crate) fn has_unequal_lines(&self, scenario: &Scenario) -> bool {
        let differs = |server: &usize| scenario.servers[*server].lines != self.capacity(scenario);
        matches!(self, Self::Lines(servers) if servers.iter().any(differs))
    }

    /// Returns the smallest valid capacity. It is at least 1, and must cover the channels reserved
    /// for one direction or the lines that a server reserves for callers or its own clients.
    pub(crate) fn min_capacity(&self, scenario: &Scenario) -> u32 {
        let reserved = match self {
            Self::Channels(trunk) => {
                let trunk = &scenario.trunks[*trunk];
                trunk.incoming_only + trunk.outgoing_only
            }
            Self::Lines(servers) => {
                let reserved = |&server: &usize| {
                    scenario.servers[server]
                        .own_lines
                        .max(scenario.line_use(server.into()).incoming_only)
                };
                servers.iter().map(reserved).max().unwrap_or(0)
            }
            Self::Trunks(sized) => {
                let smallest = scenario.trunks.iter().zip(sized).filter(|(_, it)| it.floor == 0);
                smallest.map(|(it, _)| it.incoming_only + it.outgoing_only).max().unwrap_or(0)
            }
            Self::UnequalLines => self.capacity(scenario),
        };
        reserved.max(1)
    }

    /// Returns whether the calls of `server` use this resource.
    pub(crate) fn is_used_by(&self, scenario: &Scenario, server: usize) -> bool {
        match self {
            Self::Channels(trunk) => scenario.trunk_of(server.into()) == Some(*trunk),
            Self::Lines(servers) => servers.contains(&server),
            Self::Trunks(_) => scenario.trunk_of(server.into()).is_some(),
            Self::UnequalLines => true,
        }
    }

    /// Returns the number of servers whose lines are being sized, or 1 for channels.
    pub(crate) const fn server_count(&self) -> u32 {
        match self {
            Self::Channels(_) | Self::Trunks(_) | Self::UnequalLines => 1,
            Self::Lines(servers) => servers.len() as u32,
        }
    }

    /// Returns the number of lines or channels of all sized servers or trunks at `capacity`.
    pub(crate) fn total(&self, capacity: u32) -> u32 {
        match self {
            Self::Trunks(sized) => sized.iter().map(|trunk| trunk.channels(capacity)).sum(),
            Self::Channels(_) | Self::Lines(_) | Self::UnequalLines => {
                capacity * self.server_count()
            }
        }
    }

    /// Returns the lines or channels that the sized servers or trunks have together in `scenario`.
    pub(crate) fn total_in(&self, scenario: &Scenario) -> u32 {
        match self {
            Self::Channels(trunk) => scenario.trunks[*trunk].channels,
            Self::Lines(servers) => {
                servers.iter().map(|&server| scenario.servers[server].lines).sum()
            }
            Self::Trunks(_) => scenario.equipment().channels,
            Self::UnequalLines => scenario.equipment().lines,
        }
    }

    /// Returns the paths of the scenario keys that hold the capacity, as for `--set`.
    pub(crate) fn paths(&self, scenario: &Scenario) -> Vec<String> {
        let names: Vec<_> = match self {
            Self::Channels(trunk) => vec![&scenario.trunks[*trunk].name],
            Self::Lines(servers) => servers.iter().map(|it| &scenario.servers[*it].name).collect(),
            Self::Trunks(sized) => sized.iter().map(|trunk| &trunk.name).collect(),
            Self::UnequalLines => Vec::new(),
        };
        names.into_iter().map(|name| format!("{name}.{}", self.noun())).collect()
    }

    /// Returns the name of the trunk if this is the channels of one among several.
    pub(crate) fn distinct_trunk<'s>(&self, scenario: &'s Scenario) -> Option<&'s str> {
        match self {
            Self::Channels(trunk) if scenario.trunks.len() > 1 => {
                Some(&scenario.trunks[*trunk].name)
            }
            _ => None,
        }
    }

    /// Returns the plural noun for messages.
    pub(crate) const fn noun(&self) -> &'static str {
        match self {
            Self::Channels(_) | Self::Trunks(_) => "channels",
            Self::Lines(_) | Self::UnequalLines => "lines",
        }
    }
}
