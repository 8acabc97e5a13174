//! The advice on batches as JSON.

use serde::Serialize;

use crate::sizing::results::batch_advice::{AdvisedChange, BatchAdvice, RelaxedBatch};

/// What to state if batches without a deadline decide the size.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(super) struct BatchAdviceJson<'a> {
    batches: Vec<BatchJson<'a>>,
    /// The targets that replace yours.
    targets: Option<&'a [String]>,
    /// The sizes that are then enough.
    design: Option<&'a str>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct BatchJson<'a> {
    source: &'a str,
    deadline_s: f64,
    priority: Option<u8>,
}

pub(super) fn batch_advice_json(advice: &BatchAdvice) -> BatchAdviceJson<'_> {
    BatchAdviceJson {
        batches: advice.batches.iter().map(batch_json).collect(),
        targets: match &advice.change {
            AdvisedChange::Deadlines => None,
            AdvisedChange::FileTargets(targets) | AdvisedChange::CommandTargets(targets) => {
                Some(targets)
            }
        },
        design: advice.design.as_deref(),
    }
}

fn batch_json(batch: &RelaxedBatch) -> BatchJson<'_> {
    BatchJson {
        source: &batch.source,
        deadline_s: batch.deadline.as_secs_f64(),
        priority: batch.priority,
    }
}
