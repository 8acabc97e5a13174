//! `faxsim facts`: lists the variables ("facts") that the expression of a custom selection strategy
//! can use. A selection strategy picks the peer that takes over a fax.

use clap::Args;

use crate::cli::exit::Failure;
use crate::cli::help_footer;
use crate::cli::options::search_terms::SearchTerms;
use crate::cli::output::screen;
use crate::protocol::{POLICY_VARIABLES, PolicyVariable};
use crate::report::lists;

const EXAMPLES: &str = "  faxsim facts
  faxsim facts lines
  faxsim compare office.toml --policy hardened/most-free,hardened/mine \\
      --set \"policies.mine.highest=idle_lines * 1000 / lines\"";

/// List the variables (facts) that a custom selection strategy can use
///
/// A selection strategy picks the peer that takes over a fax. Define one under `[policies]` as an expression such as
/// `idle_lines * 1000 / lines`; the peer with the highest value gets the fax.
#[derive(Debug, Args)]
#[command(after_help = help_footer(EXAMPLES))]
pub(in crate::cli) struct Facts {
    #[command(flatten)]
    search: SearchTerms,
}

impl Facts {
    pub(in crate::cli) fn run(&self) -> Result<(), Failure> {
        let name = |fact: &PolicyVariable| fact.name.to_owned();
        let facts =
            self.search.filter(POLICY_VARIABLES, name, |fact| fact.description.to_owned())?;
        let rows = facts.iter().map(|fact| [fact.name, fact.unit, fact.description]);
        screen::print(&lists::facts(rows, screen::width()))
    }
}
