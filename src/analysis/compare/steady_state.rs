//! Applies `--warm-up mser-5`, which assumes a steady state.

use crate::analysis::error::AnalysisError;
use crate::analysis::experiment::design::Design;
use crate::analysis::experiment::steady_state::first_scheduled_change;
use crate::analysis::experiment::warm_up::WarmUp;
use crate::analysis::store::RunStore;
use crate::base::units::{Span, Time};

/// Estimates one warm-up for all variations from pilot runs, so that their counts cover the same period.
pub(super) fn estimate_warm_up(design: &Design, store: &RunStore) -> Result<Span, AnalysisError> {
    let estimates =
        store.map("pilots", design.plan.variations.len(), &|variation, should_continue| {
            Ok(design.warm_up(variation, should_continue)?)
        })?;
    let mut warm_up = Span::ZERO;
    for (estimate, variation) in estimates.into_iter().zip(&design.plan.variations) {
        let WarmUp::Lasts(span) = estimate else {
            return Err(AnalysisError::incomplete(format_args!(
                "the pilot runs of the variation {} are too short to reach a steady state; raise `length`, or give \
                 --warm-up as a duration",
                variation.name
            )));
        };
        warm_up = warm_up.max(span);
    }
    for scenario in design.all_scenarios() {
        // The estimate of one variation must leave the changes and half the run of every other.
        let half = Time::from_nanos(scenario.length.as_nanos() / 2);
        let limit = first_scheduled_change(scenario).map_or(half, |change| change.min(half));
        warm_up = warm_up.min(limit.since(Time::ZERO));
    }
    Ok(warm_up)
}
