//! The time within which the faxes of a traffic source should arrive.

use super::root::Scenario;
use super::server_behaviour::has_hylafax_profile;
use super::traffic::Traffic;
use crate::base::units::Span;
use crate::record::events::Direction;
use crate::record::lateness::LateLimits;
use crate::scenario::syntax::entity_tables::named_tables;
use crate::scenario::syntax::error::ScenarioError;
use crate::scenario::syntax::kind::EntityKind;
use crate::scenario::syntax::reader::ScenarioReader;

/// The default lifetime of an outgoing fax, as in HylaFAX.
pub(crate) const DEFAULT_EXPIRY: Span = Span::from_secs(3 * 3_600);

/// Returns the lifetime of an outgoing fax whose source has this `deadline` and no `expires-after`. HylaFAX
/// knows no deadlines, so its profile keeps its own expiry.
pub(super) fn default_expiry(deadline: Option<Span>, reader: &ScenarioReader) -> Span {
    match deadline {
        Some(deadline)
            if !named_tables(reader.root, EntityKind::Server)
                .any(|(_, it)| has_hylafax_profile(it)) =>
        {
            deadline.max(DEFAULT_EXPIRY)
        }
        _ => DEFAULT_EXPIRY,
    }
}

/// Returns a warning for each source whose faxes expire before their deadline.
pub(in crate::scenario) fn expiry_warnings(
    scenario: &Scenario,
    reader: &ScenarioReader,
) -> Vec<ScenarioError> {
    let mut warnings = Vec::new();
    for (traffic, table) in
        scenario.traffic.iter().zip(reader.root.tables(EntityKind::Traffic.key()))
    {
        let Some(deadline) = traffic.deadline.filter(|_| traffic.active) else {
            continue;
        };
        let directions = traffic.directions().into_iter();
        let lifetime = directions.filter_map(|direction| traffic.lifetime(direction)).min();
        if let Some(lifetime) = lifetime.filter(|lifetime| *lifetime < deadline) {
            let message = format!(
                "the faxes of {} expire after {lifetime}, before their deadline of {deadline}; set \
                 `expires-after = \"{deadline}\"` if the servers keep them that long",
                traffic.name
            );
            warnings.push(reader.error_at_keys(table, &["deadline"], &message));
        }
    }
    warnings
}

impl Traffic {
    /// Returns how long after it is due a fax in `direction` expires, if it ever does.
    pub(crate) fn lifetime(&self, direction: Direction) -> Option<Span> {
        match direction {
            Direction::Outgoing => Some(self.expires_after.unwrap_or(self.default_expiry)),
            Direction::Internal => self.expires_after,
            Direction::Incoming => None,
        }
    }
}

impl Scenario {
    /// Returns the time after which a fax of the source at index `source` is late.
    pub(crate) fn late_limit(&self, source: u32) -> Span {
        self.traffic[source as usize].deadline.unwrap_or(self.late_after)
    }

    pub(crate) fn late_limits(&self) -> LateLimits {
        let mut limits = LateLimits { late_after: self.late_after, deadlines: Vec::new() };
        for (source, traffic) in (0..).zip(&self.traffic) {
            if let Some(deadline) = traffic.deadline.filter(|_| traffic.active) {
                limits.deadlines.push((source, traffic.name.clone(), deadline));
            }
        }
        limits
    }
}
