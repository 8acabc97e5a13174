//! `faxsim schema`: prints the JSON Schema of scenario files, or that of the lines of a node.

use clap::Args;

use crate::cli::exit::Failure;
use crate::cli::help_footer;
use crate::cli::output::screen;
use crate::{external, scenario};

const EXAMPLES: &str = "  faxsim schema > faxsim.schema.json
  faxsim schema --node-format";

/// Print the JSON Schema of scenario files, for editors
///
/// Save it as faxsim.schema.json, and start a scenario with the line `#:schema faxsim.schema.json`.
#[derive(Debug, Args)]
#[command(after_help = help_footer(EXAMPLES))]
pub(in crate::cli) struct Schema {
    /// Print the schema of the lines that faxsim exchanges with the program of --node instead
    #[arg(long)]
    node_format: bool,
}

impl Schema {
    pub(in crate::cli) fn run(&self) -> Result<(), Failure> {
        if self.node_format {
            return screen::print(external::SCHEMA);
        }
        screen::print(&format!("{:#}\n", scenario::schema()))
    }
}
