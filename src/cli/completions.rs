//! `faxsim completions`: prints a shell completion script.

use clap::Args;
use clap_complete::{Shell, generate};

use super::exit::Failure;
use super::{definition, help_footer, screen};
use crate::report::format;

const EXAMPLES: &str =
    "  faxsim completions bash > ~/.local/share/bash-completion/completions/faxsim
  faxsim completions fish > ~/.config/fish/completions/faxsim.fish
  faxsim completions powershell >> $PROFILE";

/// Print a shell completion script
#[derive(Debug, Args)]
#[command(after_help = help_footer(EXAMPLES))]
pub(super) struct Completions {
    /// Shell to generate the script for
    #[arg(value_enum)]
    shell: Shell,
}

impl Completions {
    pub(super) fn run(&self) -> Result<(), Failure> {
        let mut script = Vec::new();
        generate(self.shell, &mut definition(), format::program_name(), &mut script);
        screen::print(&String::from_utf8(script).expect("completion scripts are valid UTF-8"))
    }
}
