//! Customises clap's help. The overview in `faxsim --help` groups the commands
//! by task, where clap would put them all in one list.

use std::fmt::Write as _;

use clap::Command;

use super::short_help;
use crate::cli::exit::Exit;
use crate::report::format::wrap;

/// The commands that most people need, in the order in which they need them.
const MAIN_COMMANDS: [&str; 6] = ["new", "run", "compare", "test", "plan", "failover"];

/// The heading of each further group, with the names of its commands.
const GROUPS: [(&str, &[&str]); 4] = [
    ("Look closer", &["explain", "trace", "plot", "merge"]),
    ("Test protocols", &["check", "fuzz", "replay", "mutants", "live"]),
    ("Look things up", &["keys", "metrics", "facts", "man", "help"]),
    ("Set up editors and shells", &["schema", "completions"]),
];

const FIRST_EXAMPLES: &str = "  faxsim new office.toml --example three-departments
  faxsim run office.toml --open";

const FURTHER_EXAMPLES: &str = "  faxsim compare office.toml --policy conventional,patent --open
  faxsim test office.toml
  faxsim plan office.toml";

pub(in crate::cli) const MANUAL: &str =
    "The manual is docs/README.md in faxsim's source or release archive.";

const ABOUT_HELP: &str = "Print the help of a command, or search the recipes and keys";

/// The width in characters of the column of command names, including its indentation.
const NAME_WIDTH: usize = 15;
const LINE_WIDTH: usize = 80;

/// Gives `program` its overview of the commands, and each of these its short help.
pub(in crate::cli) fn with_grouped_help(program: Command) -> Command {
    let main_list = list_commands(&program, "Main commands", &MAIN_COMMANDS);
    let other_lists =
        GROUPS.map(|(title, names)| list_commands(&program, title, names)).join("\n\n");
    let pointer = "`--help` lists all commands, and `--version` prints the version.";
    let options = "Options:\n  -h, --help     Print help\n  -V, --version  Print the version";
    let footer = help_footer(&format!("{FIRST_EXAMPLES}\n{FURTHER_EXAMPLES}"));
    program
        .help_template(format!(
            "{{about-with-newline}}\n{{usage-heading}} {{usage}}\n\n{main_list}{{after-help}}"
        ))
        .after_help(format!("Examples:\n{FIRST_EXAMPLES}\n\n{pointer}"))
        .after_long_help(format!("{other_lists}\n\n{options}\n\n{footer}\n\n{MANUAL}"))
        .mut_subcommands(short_help::shorten)
}

fn list_commands(program: &Command, title: &str, names: &[&str]) -> String {
    let heading_style = *program.get_styles().get_header();
    let literal_style = *program.get_styles().get_literal();
    let mut list = format!("{heading_style}{title}:{heading_style:#}");
    for name in names {
        // `help` is not found here, because clap adds that subcommand later.
        let about = program.find_subcommand(name).and_then(Command::get_about);
        let about = about.map_or(ABOUT_HELP.to_owned(), ToString::to_string);
        let padding = " ".repeat(NAME_WIDTH - 2 - name.len());
        let about = wrap(&about, LINE_WIDTH - NAME_WIDTH).join(&format!("\n{:NAME_WIDTH$}", ""));
        let _ = write!(list, "\n  {literal_style}{name}{literal_style:#}{padding}{about}");
    }
    list
}

/// Formats the end of a command's help: examples, then the exit codes.
pub(in crate::cli) fn help_footer(example_lines: &str) -> String {
    format!("Examples:\n{example_lines}\n\n{}", Exit::help())
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory as _;

    use super::*;

    #[test]
    fn every_command_is_in_one_group() {
        let mut program = crate::cli::Cli::command();
        program.build();
        let mut commands: Vec<_> = program.get_subcommands().map(Command::get_name).collect();
        let mut listed: Vec<_> = GROUPS.iter().flat_map(|(_, names)| *names).copied().collect();
        listed.extend(MAIN_COMMANDS);
        commands.sort_unstable();
        listed.sort_unstable();
        assert_eq!(listed, commands);
    }
}
