//! Limits on the size of the input. They lie well above real use, and keep oversized input from
//! exhausting the memory. The ranges of single keys are declared with the keys.

use super::sections::root::Scenario;
use super::syntax::error::{ScenarioError, ScenarioSource};
use super::syntax::file::MAX_SCENARIO_MB;
use super::syntax::groups;
use super::syntax::reader::ScenarioReader;
use super::syntax::tree::Table;
use crate::models::image;
use crate::scenario::call_logs;

/// An upper limit on the number of something.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Limit {
    /// The things that are counted, such as "pages in an image file".
    pub subject: &'static str,
    /// The largest number that is accepted.
    pub maximum: u64,
    /// Advice on how to stay within the limit.
    pub remedy: &'static str,
}

/// A fax takes 1 to 2 KB from its arrival until its last copy is deleted.
pub(crate) const FAXES_ALIVE: Limit = Limit {
    subject: "faxes alive at once",
    maximum: 1_000_000,
    remedy: "reduce the traffic, add capacity or shorten the run",
};
pub(crate) const PAGES_ALIVE: Limit = Limit {
    subject: "pages in the faxes alive at once",
    maximum: 200_000_000,
    remedy: "reduce the traffic or the `count` of its documents",
};
pub(crate) const MESSAGES_IN_TRANSIT: Limit = Limit {
    subject: "messages of a custom protocol in transit at once",
    maximum: 1_000_000,
    remedy: "send fewer messages, above all to peers that cannot be reached",
};
const LINES: Limit = Limit {
    subject: "lines and trunk channels in total",
    maximum: 20_000_000,
    remedy: "reduce `count`, `lines` or `channels`",
};
/// The path between each pair of LANs is stored, in about 130 bytes.
const LANS: Limit = Limit { subject: "LANs", maximum: 4_000, remedy: "reduce their `count`" };
/// Each takes about 20 bytes.
const PEERS: Limit = Limit {
    subject: "peers of all servers together",
    maximum: 100_000_000,
    remedy: "give each server fewer peers, such as with `neighbours = 8`",
};
/// Each takes up to 80 bytes.
const MONITORED_PEERS: Limit = Limit {
    subject: "peers of all servers together under a policy that monitors them",
    maximum: 25_000_000,
    ..PEERS
};
const TABLES: Limit = Limit {
    subject: "tables in a scenario with its groups expanded",
    maximum: 200_000,
    remedy: "reduce `count`",
};
const VALUES: Limit = Limit {
    subject: "values in a scenario with its groups expanded",
    maximum: 10_000_000,
    remedy: "reduce `count`, or name fewer members in lists such as `peers`",
};
pub(crate) const REPLICATIONS: Limit = Limit {
    subject: "replications of all variations of a study together",
    maximum: 10_000_000,
    remedy: "reduce the replications or the varied values",
};

/// The maximum of the key `load`, which also applies to a load that is raised later.
pub(crate) const MAX_LOAD: f64 = 1_000.0;

/// Returns all limits.
pub fn all() -> Vec<Limit> {
    let limit = |subject, maximum, remedy| Limit { subject, maximum, remedy };
    vec![
        FAXES_ALIVE,
        PAGES_ALIVE,
        MESSAGES_IN_TRANSIT,
        LINES,
        LANS,
        PEERS,
        MONITORED_PEERS,
        TABLES,
        VALUES,
        REPLICATIONS,
        limit(
            "megabytes in a scenario file",
            MAX_SCENARIO_MB,
            "use groups, or a log for the faxes",
        ),
        limit("pages in an image file", image::MAX_PAGES as u64, "split the file"),
        limit("megabytes in an image file", image::MAX_FILE_MEGABYTES, "split the file"),
        limit("bytes in a line of a log", call_logs::MAX_LINE_BYTES as u64, "remove the line"),
    ]
}

impl Limit {
    /// Returns the message for input that exceeds the limit.
    pub(crate) fn message(self) -> String {
        format!("the limit of {} {} is exceeded; {}", self.maximum, self.subject, self.remedy)
    }

    /// Returns the error for input at `place` that exceeds the limit.
    pub(crate) fn error(self, place: impl Into<String>) -> ScenarioError {
        ScenarioError::new(place, self.message())
    }
}

/// Checks the size that `root` will have once its groups are expanded.
pub(super) fn check_groups(root: &Table, source: &ScenarioSource) -> Result<(), ScenarioError> {
    let mut tables = 0;
    let mut values = 0;
    for size in groups::expanded_sizes(root) {
        tables += size.copies;
        values += size.copies * size.values;
        for (count, limit) in [(tables, TABLES), (values, VALUES)] {
            if count > limit.maximum {
                return Err(source.error_at(size.location, limit.message()));
            }
        }
    }
    Ok(())
}

/// Checks the totals of lines, LANs and peers. An error points at the table that exceeds the limit.
pub(super) fn check_network(
    scenario: &Scenario,
    table: &Table,
    reader: &ScenarioReader,
) -> Result<(), ScenarioError> {
    let check_total = |limit: Limit, counts: &mut dyn Iterator<Item = (&str, &str, u64)>| {
        let mut total = 0;
        for (section, name, count) in counts {
            total += count;
            if total > limit.maximum {
                let entity = table.table(section).and_then(|entities| entities.table(name));
                let keys = ["lines", "channels"];
                let keys = if limit == LINES { &keys[..] } else { &[] };
                return Err(reader.error_at_keys(entity.unwrap_or(table), keys, &limit.message()));
            }
        }
        Ok(())
    };
    let Scenario { servers, facsimiles, trunks, .. } = scenario;
    let mut lines = (servers.iter().map(|it| ("servers", &*it.name, it.lines.into())))
        .chain(facsimiles.iter().map(|it| ("facsimiles", &*it.name, it.lines.into())))
        .chain(trunks.iter().map(|it| ("trunks", &*it.name, it.channels.into())));
    check_total(LINES, &mut lines)?;
    check_total(LANS, &mut scenario.lans.iter().map(|it| ("lans", &*it.name, 1)))?;
    let peer_limit = match scenario.policy_named(scenario.policy).map(|policy| policy.assumptions())
    {
        Some(assumptions) if assumptions.watches_peers => MONITORED_PEERS,
        Some(assumptions) if assumptions.knows_peers => PEERS,
        _ => return Ok(()),
    };
    let others = servers.len().saturating_sub(1);
    let unlisted = scenario.neighbours.map_or(others, |count| others.min(count as usize));
    let mut peers = servers
        .iter()
        .map(|it| ("servers", &*it.name, it.peers.as_ref().map_or(unlisted, Vec::len) as u64));
    check_total(peer_limit, &mut peers)
}
