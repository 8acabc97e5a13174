//! Customises clap's help. The overview in `faxsim --help` groups the commands
//! by task, where clap would put them all in one list.

use std::fmt::Write as _;

use clap::Command;

use crate::cli::exit::Exit;
use crate::report::format::wrap;

/// The heading of each group, with the names of its commands.
const GROUPS: [(&str, &[&str]); 6] = [
    ("Describe a site", &["new", "explain"]),
    ("Simulate it", &["run", "trace"]),
    ("Size lines, test failures and compare policies", &["plan", "failover", "compare", "merge"]),
    ("Test scenarios and protocols", &["test", "check", "fuzz", "replay", "mutants", "live"]),
    ("Look things up", &["keys", "metrics", "facts", "man", "help"]),
    ("Set up editors and shells", &["schema", "completions"]),
];

/// The width in characters of the column of command names, including its indentation.
const NAME_WIDTH: usize = 15;
const LINE_WIDTH: usize = 100;

/// Gives `program` a help template that lists the subcommands by group.
pub(in crate::cli) fn with_grouped_help(program: Command) -> Command {
    let heading_style = *program.get_styles().get_header();
    let literal_style = *program.get_styles().get_literal();
    let mut template = "{about-with-newline}\n{usage-heading} {usage}\n".to_owned();
    for (title, names) in GROUPS {
        let _ = writeln!(template, "\n{heading_style}{title}:{heading_style:#}");
        for name in names {
            // `help` is not found here, because clap adds that subcommand later.
            let about = program.find_subcommand(name).and_then(Command::get_about);
            let about = about.map_or("Print the help of a command".to_owned(), ToString::to_string);
            let padding = " ".repeat(NAME_WIDTH - 2 - name.len());
            let about =
                wrap(&about, LINE_WIDTH - NAME_WIDTH).join(&format!("\n{:NAME_WIDTH$}", ""));
            let _ = writeln!(template, "  {literal_style}{name}{literal_style:#}{padding}{about}");
        }
    }
    let _ =
        write!(template, "\n{heading_style}Options:{heading_style:#}\n{{options}}{{after-help}}");
    program.help_template(template)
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
        commands.sort_unstable();
        listed.sort_unstable();
        assert_eq!(listed, commands);
    }
}
