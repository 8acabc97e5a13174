//! Gives the batches of a site as much time as their faxes have, to test whether they decide its size.

use super::default_targets::on_time_metric;
use super::error::CaseError;
use crate::record::batch_advice::{AdvisedChange, BatchAdvice, RelaxedBatch};
use crate::record::events::Direction::Outgoing;
use crate::record::metrics;
use crate::scenario::{LoadedScenario, Scenario, Traffic};
use crate::units::Span;

/// A source is a batch if it has at least this many faxes at once.
const MIN_BATCH: f64 = 10.0;

/// The priority that the advice gives a batch. Higher values go later.
const BATCH_PRIORITY: u8 = 200;

/// A site and its targets, after the advice has been followed.
pub(crate) struct RelaxedBatches {
    pub(crate) site: LoadedScenario,
    /// The values of `--target`.
    pub(crate) targets: Vec<String>,
    pub(crate) advice: BatchAdvice,
}

impl RelaxedBatches {
    /// Returns `None` if no target asks the same of a batch as of other faxes. `given` has the targets
    /// of the command.
    pub(crate) fn of(site: &LoadedScenario, given: &[String]) -> Result<Option<Self>, CaseError> {
        let scenario = &site.scenario;
        let own = if given.is_empty() { scenario.targets() } else { given };
        let mut batches = Vec::new();
        for traffic in outgoing_sources(scenario) {
            let time = batch_time(scenario, traffic)
                .filter(|_| !own.is_empty() || scenario.deadline(traffic).is_none());
            let priority = yielding_priority(scenario, traffic);
            batches.extend(time.map(|deadline| RelaxedBatch {
                source: traffic.name.clone(),
                deadline,
                priority,
            }));
        }
        let mut targets = Vec::new();
        for text in own {
            let claim = site.claim(text).map_err(CaseError::Syntax)?;
            let limit =
                metrics::span(&claim.measure).filter(|_| claim.measure.starts_with("outgoing."));
            // A target for a site that sends only batches is meant for them.
            let Some(limit) = limit.filter(|_| outgoing_sources(scenario).count() > batches.len())
            else {
                targets.push(text.clone());
                continue;
            };
            for traffic in outgoing_sources(scenario) {
                let limit = batch_time(scenario, traffic).map_or(limit, |time| time.max(limit));
                let metric = on_time_metric(traffic, Outgoing, limit);
                targets.push(format!("{metric} {} {}", claim.comparison, claim.limit_text));
            }
        }
        if batches.is_empty() || !own.is_empty() && targets == own {
            return Ok(None);
        }
        let mut set = Vec::new();
        for RelaxedBatch { source, deadline, priority } in &batches {
            set.extend(own.is_empty().then(|| format!("traffic.{source}.deadline={deadline}")));
            set.extend(priority.map(|priority| format!("traffic.{source}.priority={priority}")));
        }
        let change = if own.is_empty() {
            AdvisedChange::Deadlines
        } else if given.is_empty() {
            set.push(format!("targets={targets:?}"));
            AdvisedChange::FileTargets(std::mem::take(&mut targets))
        } else {
            AdvisedChange::CommandTargets(targets.clone())
        };
        Ok(Some(Self {
            site: site.with_overrides(&set)?,
            targets,
            advice: BatchAdvice { batches, change, design: None },
        }))
    }
}

fn outgoing_sources(scenario: &Scenario) -> impl Iterator<Item = &Traffic> {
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
fn batch_time(scenario: &Scenario, traffic: &Traffic) -> Option<Span> {
    scenario
        .deadline(traffic)
        .or(traffic.lifetime(Outgoing))
        .filter(|_| has_batches(scenario, traffic))
}

/// Returns each source whose batches have a deadline but hold up ordinary faxes, with a priority that ends that.
pub(crate) fn lower_priorities(scenario: &Scenario) -> impl Iterator<Item = (String, u8)> {
    outgoing_sources(scenario)
        .filter(|traffic| {
            scenario.deadline(traffic).is_some() && batch_time(scenario, traffic).is_some()
        })
        .filter_map(|traffic| Some((traffic.name.clone(), yielding_priority(scenario, traffic)?)))
}

/// Returns a priority below those of all ordinary faxes, if `batch` does not have one.
fn yielding_priority(scenario: &Scenario, batch: &Traffic) -> Option<u8> {
    let ordinary =
        outgoing_sources(scenario).filter(|traffic| batch_time(scenario, traffic).is_none());
    let lowest = ordinary
        .map(|traffic| traffic.priority)
        .max()
        .filter(|&lowest| lowest >= batch.priority)?;
    Some(lowest.checked_add(1)?.max(BATCH_PRIORITY))
}
