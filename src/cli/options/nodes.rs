//! The option `--node`, which adds a protocol that another program implements. Only the command line
//! can name such a program; no file ever starts one.

use std::io::{self, Write as _};
use std::time::Duration;

use clap::{Arg, ArgAction, ArgMatches, Command, value_parser};

use super::{policy_names, policy_option};
use crate::base::units::Span;
use crate::cli::exit::{Exit, Failure, usage};
use crate::cli::interrupts;
use crate::cli::output::{check_results, github, scenario_notes};
use crate::node::external::{self, CommandLine, NodeError};
use crate::report::format;

const NODE: &str = "node";
const TIMEOUT: &str = "node-timeout";

/// The commands that take or describe a policy.
const COMMANDS: [&str; 13] = [
    "run", "compare", "merge", "plan", "failover", "trace", "test", "check", "fuzz", "replay",
    "explain", "keys", "schema",
];
/// These commands may need a program without running it.
const DESCRIBING_COMMANDS: [&str; 4] = ["merge", "explain", "keys", "schema"];
/// This command takes the option only to explain why it cannot use it.
const LIVE: &str = "live";

/// Adds the options to the commands of `program` that take them.
pub(in crate::cli) fn with_options(program: Command) -> Command {
    let node = Arg::new(NODE)
        .long(NODE)
        .value_name("NAME=COMMAND")
        .action(ArgAction::Append)
        .help("Add the policy NAME, which the program COMMAND implements, such as \"ring=python3 node.py\"; repeatable");
    let timeout = Arg::new(TIMEOUT)
        .long(TIMEOUT)
        .value_name("TIME")
        .value_parser(value_parser!(Span))
        .default_value("20 s")
        .requires(NODE)
        .help("Time that the program of --node may take for one reply");
    // This keeps the order of the commands, unlike `mut_subcommand`.
    program.mut_subcommands(|command| match command.get_name() {
        LIVE => command.arg(node.clone().hide(true)),
        name if COMMANDS.contains(&name) => command.args([node.clone(), timeout.clone()]),
        _ => command,
    })
}

/// Runs `command` with the programs that the command line names. They are ended afterwards.
pub(in crate::cli) fn run_with(
    matches: &ArgMatches,
    command: impl FnOnce() -> Result<(), Failure>,
) -> Result<(), Failure> {
    let Some((subcommand, options)) = matches.subcommand() else { return command() };
    let Ok(Some(values)) = options.try_get_many::<String>(NODE) else { return command() };
    if subcommand == LIVE {
        return Err(usage("`live` runs only protocols that are written in Rust; omit --node"));
    }
    if external::are_registered() {
        return Err(usage("--node can be used only once in a process"));
    }
    let programs = parse_programs(values)?;
    let words = programs
        .iter()
        .flat_map(|(name, program)| [format!("--{NODE}"), format!("{name}={}", program.text())]);
    format::set_node_options(words.collect());
    let timeout = options.get_one::<Span>(TIMEOUT).expect("the option has a default");
    let timeout = Duration::from_nanos(timeout.as_nanos());
    external::register(programs, timeout, |error| {
        interrupts::exit_with(check_results::end_with_error(error.into()))
    })
    .map_err(|error| check_results::end_with_error(error.into()))?;
    let result = command();
    // Hidden state casts doubt on any other finding.
    external::finish()?;
    let warnings = external::describe_unanswered_outputs();
    scenario_notes::print_labelled("warning: ", &warnings);
    github::annotate_warnings(&warnings);
    let only_describes = DESCRIBING_COMMANDS.contains(&subcommand)
        || matches!(options.try_get_one("list"), Ok(Some(&true)));
    let was_cut_short =
        matches!(result.as_ref().map_err(Failure::exit), Err(Exit::Usage | Exit::Interrupted));
    // `test` reports them among its checks.
    if !only_describes && !was_cut_short && subcommand != "test" {
        warn_of_unused_nodes(subcommand, options);
    }
    result
}

fn warn_of_unused_nodes(subcommand: &str, options: &ArgMatches) {
    let policies = options.try_get_many::<String>(policy_option::ID).ok().flatten();
    let selected: Vec<_> = policies.into_iter().flatten().map(String::as_str).collect();
    for name in external::unused_policies() {
        let advice = match subcommand {
            _ if selected.contains(&name) => "nothing was run under it".to_owned(),
            "replay" => "the log names another policy".to_owned(),
            _ => format!("select it with --policy {name}"),
        };
        let _ = writeln!(
            io::stderr(),
            "warning: the node `{name}` was never used, so this result says nothing about it; {advice}"
        );
    }
}

fn parse_programs<'v>(
    values: impl Iterator<Item = &'v String>,
) -> Result<Vec<(String, CommandLine)>, Failure> {
    let mut programs: Vec<(String, CommandLine)> = Vec::new();
    for value in values {
        let option = format!("--node {}", format::shell_quote(value));
        let Some((name, command)) = value.split_once('=') else {
            return Err(usage(format_args!(
                "{option}: give a name and a command, as in --node \"ring=python3 node.py\""
            )));
        };
        let name = name.trim();
        policy_names::check_new_name(name)?;
        if programs.iter().any(|(other, _)| other == name) {
            return Err(usage(format_args!("{option}: another node is also named `{name}`")));
        }
        let command = command.parse().map_err(|error| usage(format_args!("{option}: {error}")))?;
        programs.push((name.to_owned(), command));
    }
    Ok(programs)
}

impl From<NodeError> for Failure {
    fn from(error: NodeError) -> Self {
        let exit = if error.is_nondeterminism() { Exit::Nondeterminism } else { Exit::Usage };
        Self::unshortened(exit, error)
    }
}
