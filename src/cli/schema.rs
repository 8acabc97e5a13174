//! `faxsim schema`: prints the JSON Schema of scenario files, or that of the lines of a node.

use clap::Args;

use super::exit::Failure;
use super::{help_footer, screen};
use crate::{external, scenario};

const EXAMPLES: &str = "  faxsim schema > faxsim.schema.json
      then add `#:schema faxsim.schema.json` as the first line of a scenario
  faxsim schema --node-format";

/// Print the JSON Schema of scenario files, for editors
#[derive(Debug, Args)]
#[command(after_help = help_footer(EXAMPLES))]
pub(super) struct Schema {
    /// Print the schema of the lines that faxsim exchanges with the program of --node instead
    #[arg(long)]
    node_format: bool,
}

impl Schema {
    pub(super) fn run(&self) -> Result<(), Failure> {
        if self.node_format {
            return screen::print(external::SCHEMA);
        }
        screen::print(&format!("{:#}\n", scenario::schema()))
    }
}
