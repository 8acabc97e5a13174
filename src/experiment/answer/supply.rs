//! What a site has enough of, or not: channels of a trunk, or lines of its servers.

use crate::experiment::Source;
use crate::experiment::design::load;
use crate::experiment::offered::LINES;
use crate::scenario::{Axis, Scenario};

/// More channels than any trunk has otherwise.
const CHANNELS: u32 = 100_000;

/// What is to be enough.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Supply {
    /// Channels of the trunk at this place.
    Channels(usize),
    /// Lines of each of these servers, by their places.
    Lines(Vec<usize>),
}

impl Supply {
    /// What limits the calls of a site; or why that is not one number.
    pub(crate) fn of(scenario: &Scenario) -> Result<Self, String> {
        let servers = 0..scenario.servers.len();
        let lines = |server: usize| scenario.servers[server].lines;
        let example = |name: &str, key: &str, have: u32| {
            format!("specify what to size, such as --choose {name}.{key}=1..{}", 2 * have)
        };
        match &scenario.trunks[..] {
            [] if servers.clone().all(|server| lines(server) == lines(0)) => {
                Ok(Self::Lines(servers.collect()))
            }
            [] => Err(format!(
                "the servers have different numbers of lines; {}",
                example(&scenario.servers[0].name, "lines", lines(0))
            )),
            [_] if servers.clone().all(|server| scenario.trunk_of(server.into()) == Some(0)) => {
                Ok(Self::Channels(0))
            }
            [first, ..] => Err(format!(
                "the servers do not share a single trunk; {}",
                example(&first.name, "channels", first.channels)
            )),
        }
    }

    /// The lines or channels that an axis is about, in a scenario with these options, if it is about such: those that
    /// become as many as it says.
    pub(crate) fn of_axis(source: Source<'_>, set: &[String], axis: &Axis) -> Option<Self> {
        let with = |number: u32| {
            let set = set.iter().cloned().chain([format!("{}={number}", axis.path)]).collect();
            load(source, set).ok()
        };
        let (_, key) = axis.path.rsplit_once('.')?;
        if key == "channels" {
            let trunks = with(CHANNELS)?.trunks;
            return trunks.iter().position(|it| it.channels == CHANNELS).map(Self::Channels);
        }
        if key != "lines" {
            return None;
        }
        let servers = with(LINES)?.servers;
        let chosen = (0..servers.len()).filter(|server| servers[*server].lines == LINES);
        let chosen: Vec<_> = chosen.collect();
        (!chosen.is_empty()).then_some(Self::Lines(chosen))
    }

    /// The same where some values of the scenario are different.
    pub(super) fn of_changed(&self, usual: &Scenario, changed: &Scenario) -> Result<Self, String> {
        let servers = changed.servers.len();
        let same = match self {
            Self::Lines(asked) if asked.len() == usual.servers.len() => {
                Self::Lines((0..servers).collect())
            }
            Self::Lines(_) if servers != usual.servers.len() => {
                return Err("a situation cannot change the number of servers when only some servers' lines are being sized".to_owned());
            }
            _ => self.clone(),
        };
        if same.have(changed) != self.have(usual) {
            let noun = self.noun();
            return Err(format!(
                "a situation cannot change the number of {noun}, which is the value being sized"
            ));
        }
        Ok(same)
    }

    /// How many there are.
    pub(crate) fn have(&self, scenario: &Scenario) -> u32 {
        match self {
            Self::Channels(trunk) => scenario.trunks[*trunk].channels,
            Self::Lines(servers) => scenario.servers[servers[0]].lines,
        }
    }

    /// The fewest that a scenario can have.
    pub(crate) fn least(&self, scenario: &Scenario) -> u32 {
        let least = match self {
            Self::Channels(trunk) => {
                let trunk = &scenario.trunks[*trunk];
                trunk.incoming_only + trunk.outgoing_only
            }
            Self::Lines(servers) => {
                servers.iter().map(|server| scenario.servers[*server].own_lines).max().unwrap_or(0)
            }
        };
        least.max(1)
    }

    /// Changes how many there are.
    pub(crate) fn give(&self, scenario: &mut Scenario, number: u32) {
        match self {
            Self::Channels(trunk) => scenario.trunks[*trunk].spec.channels = number,
            Self::Lines(servers) => {
                for server in servers {
                    scenario.servers[*server].spec.lines = number;
                }
            }
        }
    }

    /// Whether the calls of a server take one.
    pub(super) fn serves(&self, scenario: &Scenario, server: usize) -> bool {
        match self {
            Self::Channels(trunk) => scenario.trunk_of(server.into()) == Some(*trunk),
            Self::Lines(servers) => servers.contains(&server),
        }
    }

    /// Of how many servers each has that many.
    pub(crate) const fn servers(&self) -> u32 {
        match self {
            Self::Channels(_) => 1,
            Self::Lines(servers) => servers.len() as u32,
        }
    }

    /// Several of them.
    pub(crate) const fn noun(&self) -> &'static str {
        match self {
            Self::Channels(_) => "channels",
            Self::Lines(_) => "lines",
        }
    }
}
