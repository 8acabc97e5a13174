//! Batches whose faxes arrive one after another, as when a laboratory sends its results.

use super::root::Scenario;
use super::traffic::Traffic;
use crate::engine::Distribution;
use crate::scenario::syntax::error::ScenarioError;
use crate::scenario::syntax::parsers::time_distribution;
use crate::scenario::syntax::reader::ScenarioReader;
use crate::scenario::syntax::section::section;
use crate::scenario::syntax::tree::Table;

section! {
    /// The timing within the batches of a traffic source.
    pub(crate) struct BatchSpacing => Self, check_arrivals {
        /// With `batch`, and `rate` or `stages`: the time between consecutive faxes of a batch.
        /// Default: they arrive together.
        batch_spacing: Option<Distribution> = time_distribution(), optional;
    }
}

fn check_arrivals(
    keys: BatchSpacing,
    table: &Table,
    reader: &ScenarioReader,
) -> Result<BatchSpacing, ScenarioError> {
    let has = |key: &str| table.get(key).is_some();
    if keys.batch_spacing.is_some() && !(has("batch") && (has("rate") || has("stages"))) {
        let message = "`batch-spacing` applies only to traffic with `batch`, and `rate` or `stages`; remove it";
        return Err(reader.error_at_keys(table, &["batch-spacing"], message));
    }
    Ok(keys)
}

impl Scenario {
    /// Returns the `batch-spacing` of `traffic`, or `None` if the faxes of a batch arrive together.
    pub(crate) fn batch_spacing(&self, traffic: &Traffic) -> Option<&Distribution> {
        self.settings.extensions.batch_spacing.get(&traffic.name)?.batch_spacing.as_ref()
    }
}
