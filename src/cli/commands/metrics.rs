//! `faxsim metrics`: lists the available metrics.

use clap::Args;

use crate::cli::exit::Failure;
use crate::cli::help_footer;
use crate::cli::options::search_terms::SearchTerms;
use crate::cli::output::screen;
use crate::record::metrics::{Metric, all};
use crate::report::lists;

const EXAMPLES: &str = "  faxsim metrics
  faxsim metrics blocking
  faxsim metrics waiting time";

/// List or search the metrics, with their units and definitions
///
/// SERVER, LAN, BRIDGE, TRUNK and TRAFFIC stand for a component's name, and SPAN for a duration, as in `within(5 min)`.
#[derive(Debug, Args)]
#[command(after_help = help_footer(EXAMPLES))]
pub(in crate::cli) struct Metrics {
    #[command(flatten)]
    search: SearchTerms,
}

impl Metrics {
    pub(in crate::cli) fn run(&self) -> Result<(), Failure> {
        let name = |metric: &Metric| metric.name.to_owned();
        let metrics = self.search.filter(all(), name, |metric| metric.definition.to_owned())?;
        screen::print(&lists::metrics(metrics.into_iter(), screen::width()))
    }
}
