//! Tells the batches of a site from its ordinary traffic.

use crate::base::units::Span;
use crate::record::events::Direction::Outgoing;
use crate::scenario::{Scenario, Traffic};

/// A source is a batch if it has at least this many faxes at once.
const MIN_BATCH: f64 = 10.0;

/// The priority that the advice gives a batch. Higher values go later.
const BATCH_PRIORITY: u8 = 200;

pub(crate) fn outgoing_sources(scenario: &Scenario) -> impl Iterator<Item = &Traffic> {
    scenario.active_traffic().filter(|traffic| traffic.directions().contains(&Outgoing))
}

/// Returns whether many faxes of `traffic` become due at once.
pub(crate) fn has_batches(scenario: &Scenario, traffic: &Traffic) -> bool {
    traffic.mix().is_some()
        && (traffic.batch.mean() >= MIN_BATCH
            || traffic
                .bursts(scenario, scenario.measured_window())
                .iter()
                .any(|burst| burst.faxes >= MIN_BATCH))
}

/// Returns the time that the faxes of `traffic` may take, if it sends batches.
pub(crate) fn batch_time(scenario: &Scenario, traffic: &Traffic) -> Option<Span> {
    traffic.deadline.or(traffic.lifetime(Outgoing)).filter(|_| has_batches(scenario, traffic))
}

/// Returns each source whose batches have a deadline but hold up ordinary faxes, with a priority that ends that.
pub(crate) fn lower_priorities(scenario: &Scenario) -> impl Iterator<Item = (String, u8)> {
    outgoing_sources(scenario)
        .filter(|traffic| traffic.deadline.is_some() && batch_time(scenario, traffic).is_some())
        .filter_map(|traffic| Some((traffic.name.clone(), yielding_priority(scenario, traffic)?)))
}

/// Returns a priority below those of all ordinary faxes, if `batch` does not have one.
pub(crate) fn yielding_priority(scenario: &Scenario, batch: &Traffic) -> Option<u8> {
    let ordinary =
        outgoing_sources(scenario).filter(|traffic| batch_time(scenario, traffic).is_none());
    let lowest = ordinary
        .map(|traffic| traffic.priority)
        .max()
        .filter(|&lowest| lowest >= batch.priority)?;
    Some(lowest.checked_add(1)?.max(BATCH_PRIORITY))
}
