//! `faxsim completions`: prints a shell completion script.

use clap::Args;
use clap_complete::{Shell, generate};

use crate::cli::exit::Failure;
use crate::cli::output::screen;
use crate::cli::{definition, help_footer};
use crate::report::format;

const EXAMPLES: &str =
    "  faxsim completions bash > ~/.local/share/bash-completion/completions/faxsim
  faxsim completions fish > ~/.config/fish/completions/faxsim.fish
  faxsim completions powershell | Out-String | Invoke-Expression    # as a line of $PROFILE";

/// Print a shell completion script
#[derive(Debug, Args)]
#[command(after_help = help_footer(EXAMPLES))]
pub(in crate::cli) struct Completions {
    /// Shell to generate the script for
    #[arg(value_enum)]
    shell: Shell,
}

impl Completions {
    pub(in crate::cli) fn run(&self) -> Result<(), Failure> {
        let mut script = Vec::new();
        generate(self.shell, &mut definition(), format::program_name(), &mut script);
        screen::print(&String::from_utf8(script).expect("completion scripts are valid UTF-8"))
    }
}
