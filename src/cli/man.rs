//! `faxsim man`: the manual pages, made of the help of the commands.

use clap::{Args, CommandFactory as _};

use super::exit::{Exit, Failure};
use super::{Cli, examples, screen};

const EXAMPLES: &str = "  faxsim man > faxsim.1
  faxsim man run > faxsim-run.1";

/// Print the man page for faxsim or one of its commands
#[derive(Debug, Args)]
#[command(after_help = examples(EXAMPLES))]
pub(super) struct Man {
    /// Command to print the man page for
    #[arg(value_name = "COMMAND")]
    command: Option<String>,
}

impl Man {
    pub(super) fn run(&self) -> Result<(), Failure> {
        let mut page = Vec::new();
        clap_mangen::Man::new(self.described()?)
            .source(concat!("faxsim ", env!("CARGO_PKG_VERSION")))
            .render(&mut page)
            .expect("a page that stays in memory");
        let page = String::from_utf8(page).expect("help is text");
        screen::print(&page.replace("\n.SH EXTRA\n", "\n.SH EXAMPLES AND EXIT CODES\n"))
    }

    /// The command that the page is about, under its whole name.
    fn described(&self) -> Result<clap::Command, Failure> {
        let mut all = Cli::command().disable_help_subcommand(true);
        all.build();
        let Some(name) = &self.command else { return Ok(all) };
        all.find_subcommand(name).cloned().ok_or_else(|| {
            Failure::new(
                Exit::Usage,
                format_args!("unknown command `{name}`; `faxsim --help` lists the commands"),
            )
        })
    }
}
