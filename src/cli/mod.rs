//! The command-line interface. It connects the library's modules and contains no simulation or
//! protocol logic of its own.
//!
//! `commands` has the subcommands, which share `options` and `output`. `compare`, `plan` and
//! `failover` call [`crate::analysis`] through `study`; the others make their runs through `runner`.

mod commands;
mod exit;
mod interrupts;
mod live;
mod options;
mod output;
mod runner;
mod signals;
mod study;

use std::ffi::OsString;
use std::io::{self, Write as _};
use std::path::Path;
use std::process::ExitCode;
use std::sync::LazyLock;

use clap::{ArgMatches, CommandFactory as _, FromArgMatches as _, Parser, Subcommand};

use commands::{
    check, compare, completions, explain, facts, failover, fuzz, keys, man, merge, metrics,
    mutants, new, plan, plot, replay, run, schema, test, trace,
};
pub(crate) use exit::{Exit, Failure};
use options::arguments::{ScenarioArguments, load};
use options::help::help_footer;
use options::{help, nodes, older_words, policy_option};
use output::screen;

use self::options::temporary_report::TemporaryReport;
use crate::node::systems::{self, Entry};
use crate::record::revision::REVISION;
use crate::report::format::set_program_name;
use crate::report::origin::{file_name, option_args};
use crate::scenario::shorten_message;

/// Simulate a network of fax servers: run a scenario, compare policies, test a protocol in CI, and size a site.
#[derive(Debug, Parser)]
#[command(name = "faxsim", version = VERSION.as_str(), arg_required_else_help = true, after_help = Exit::help())]
#[command(subcommand_required = true, max_term_width = 100)]
struct Cli {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    Run(run::Run),
    Compare(compare::Compare),
    Merge(merge::Merge),
    Plot(plot::Plot),
    Plan(plan::Plan),
    Failover(failover::Failover),
    Trace(trace::Trace),
    Test(test::Test),
    Check(check::Check),
    Fuzz(fuzz::Fuzz),
    Live(commands::live::Live),
    Replay(replay::Replay),
    Mutants(mutants::Mutants),
    Explain(explain::Explain),
    New(new::New),
    Keys(keys::Keys),
    Metrics(metrics::Metrics),
    Facts(facts::Facts),
    Schema(schema::Schema),
    Completions(completions::Completions),
    Man(man::Man),
}

impl Command {
    fn run(&self) -> Result<(), Failure> {
        match self {
            Self::Run(run) => run.run(),
            Self::Compare(compare) => compare.run(),
            Self::Merge(merge) => merge.run(),
            Self::Plot(plot) => plot.run(),
            Self::Plan(plan) => plan.run(),
            Self::Failover(failover) => failover.run(),
            Self::Trace(trace) => trace.run(),
            Self::Test(test) => test.run(),
            Self::Check(check) => check.run(),
            Self::Fuzz(fuzz) => fuzz.run(),
            Self::Live(live) => live.run(),
            Self::Replay(replay) => replay.run(),
            Self::Mutants(mutants) => mutants.run(),
            Self::Explain(explain) => explain.run(),
            Self::New(new) => new.run(),
            Self::Keys(keys) => keys.run(),
            Self::Metrics(metrics) => metrics.run(),
            Self::Facts(facts) => facts.run(),
            Self::Schema(schema) => schema.run(),
            Self::Completions(completions) => completions.run(),
            Self::Man(man) => man.run(),
        }
    }
}

/// The text of `--version`: the package version, the commit it was built from (if known) and the
/// revision of the simulation model.
static VERSION: LazyLock<String> = LazyLock::new(|| {
    let commit = option_env!("FAXSIM_BUILT_FROM").map(|commit| format!("commit {commit}, "));
    let commit = commit.unwrap_or_default();
    format!("{} ({commit}revision {REVISION} of the model)", env!("CARGO_PKG_VERSION"))
});

/// The entry point for a program that adds custom protocols. Every command accepts the protocols'
/// names as policies, and scenarios may contain the protocols' settings.
///
/// # Panics
///
/// If the protocol registry has already been used, or if two protocols have the same name.
pub fn main_with(protocols: &[Entry]) -> ExitCode {
    systems::register(protocols);
    let name =
        std::env::args_os().next().and_then(|it| Some(Path::new(&it).file_stem()?.to_owned()));
    // A program without protocols of its own is faxsim, whatever its file is called.
    if let Some(name) = name.and_then(|name| name.into_string().ok())
        && !protocols.is_empty()
    {
        set_program_name(name);
    }
    // Windows shells do not expand globs such as `*.csv`, so the `wild` crate expands them.
    ExitCode::from(main(wild::args_os()).code())
}

/// Parses `arguments` and runs the subcommand that they name.
pub(crate) fn main(arguments: impl IntoIterator<Item = OsString>) -> Exit {
    run_command_line(arguments.into_iter().collect())
}

fn run_command_line(mut arguments: Vec<OsString>) -> Exit {
    #[cfg(windows)]
    if arguments.len() == 1 && output::window::is_sole_console_process() {
        return output::window::run_prompt();
    }
    runner::install_panic_hook();
    if let Some(words) = help_topic(&arguments) {
        return keys::Keys::help(words).map_or_else(Failure::report, |()| Exit::Fine);
    }
    let mut parsed = parse(arguments.clone());
    let mut temporary_report = None;
    if parsed.as_ref().is_err_and(|error| TemporaryReport::is_needed(&arguments, error)) {
        match TemporaryReport::add_to(&mut arguments) {
            Ok(report) => temporary_report = Some(report),
            Err(failure) => return failure.report(),
        }
        parsed = parse(arguments);
    }
    let result = match parsed {
        Ok((mut cli, matches)) => {
            match &mut cli.command {
                Command::Run(run) => run.add_report_to_open(),
                Command::Compare(compare) => compare.add_report_to_open(),
                Command::Failover(failover) => failover.add_report_to_open(),
                _ => {}
            }
            let prepared =
                if let Command::Test(test) = &cli.command { test.prepare() } else { Ok(()) };
            let command = || policy_option::run(cli.command, &matches);
            prepared.and_then(|()| nodes::run_with(&matches, || interrupts::supervise(command)))
        }
        Err(error) if error.use_stderr() => {
            print_usage_error(&error);
            if temporary_report.is_some() {
                screen::print_message("note: --open adds --report with a temporary folder");
            }
            return Exit::Usage;
        }
        // Clap returns the text of `--help` and `--version` as an error.
        Err(help) => screen::print(&help.render().ansi().to_string()),
    };
    result.map_or_else(Failure::report, |()| Exit::Fine)
}

/// Returns the words of `faxsim help WORDS`, unless the first is a command.
fn help_topic(arguments: &[OsString]) -> Option<Vec<String>> {
    let [_, command, first, ..] = arguments else { return None };
    if command != "help" || first == "help" || definition().find_subcommand(first).is_some() {
        return None;
    }
    Some(arguments[2..].iter().map(|word| word.to_string_lossy().into_owned()).collect())
}

/// Prints the error of an invalid command line, in colour unless it has to be shortened.
fn print_usage_error(error: &clap::Error) {
    let text = error.to_string();
    let shortened = shorten_message(text.clone());
    let _ = if shortened == text { error.print() } else { write!(io::stderr(), "{shortened}") };
}

/// Returns the definition of all commands and their options.
fn definition() -> clap::Command {
    nodes::with_options(policy_option::with_option(older_words::with_upgraded_values(
        Cli::command(),
    )))
}

fn parse(arguments: Vec<OsString>) -> Result<(Cli, ArgMatches), clap::Error> {
    // Laying out the help of every command would slow down short runs, which never print it.
    let matches = definition()
        .try_get_matches_from(&arguments)
        .or_else(|_| help::with_grouped_help(definition()).try_get_matches_from(arguments))
        .map_err(older_words::with_advice)?;
    Ok((Cli::from_arg_matches(&matches)?, matches))
}
