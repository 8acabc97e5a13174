//! `faxsim man`: generates man pages from the commands' help.

use clap::Args;

use crate::cli::exit::{Exit, Failure};
use crate::cli::output::screen;
use crate::cli::{definition, help_footer};

const EXAMPLES: &str = "  faxsim man > faxsim.1
  faxsim man run > faxsim-run.1";

/// Print the man page for faxsim or one of its commands
#[derive(Debug, Args)]
#[command(after_help = help_footer(EXAMPLES))]
pub(in crate::cli) struct Man {
    /// Command to print the man page for
    #[arg(value_name = "COMMAND")]
    command: Option<String>,
}

impl Man {
    pub(in crate::cli) fn run(&self) -> Result<(), Failure> {
        let mut page = Vec::new();
        clap_mangen::Man::new(self.selected_command()?)
            .source(concat!("faxsim ", env!("CARGO_PKG_VERSION")))
            .render(&mut page)
            .expect("writing to a Vec cannot fail");
        let page = String::from_utf8(page).expect("the help is valid UTF-8");
        screen::print(&page.replace("\n.SH EXTRA\n", "\n.SH EXAMPLES AND EXIT CODES\n"))
    }

    /// Returns the command to document. Building the root first gives subcommands their full names.
    fn selected_command(&self) -> Result<clap::Command, Failure> {
        let mut root = definition().disable_help_subcommand(true);
        root.build();
        let Some(name) = &self.command else { return Ok(root) };
        root.find_subcommand(name).cloned().ok_or_else(|| {
            Failure::new(
                Exit::Usage,
                format_args!("unknown command `{name}`; `faxsim --help` lists the commands"),
            )
        })
    }
}
