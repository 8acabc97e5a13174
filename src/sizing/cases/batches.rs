//! Gives the batches of a site as much time as their faxes have, to test whether they decide its size.

use super::error::CaseError;
use crate::analysis::experiment::batches::{batch_time, outgoing_sources, yielding_priority};
use crate::analysis::experiment::default_targets::on_time_metric;
use crate::record::events::Direction;
use crate::record::events::Direction::Outgoing;
use crate::record::metrics;
use crate::scenario::LoadedScenario;
use crate::sizing::results::batch_advice::{AdvisedChange, BatchAdvice, RelaxedBatch};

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
                .filter(|_| !own.is_empty() || traffic.deadline.is_none());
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
            let limit = metrics::span(&claim.measure)
                .filter(|_| metrics::whole_direction(&claim.measure) == Some(Direction::Outgoing));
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
