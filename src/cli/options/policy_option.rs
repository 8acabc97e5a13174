//! The option `--policy` of the commands that run one policy. It stands for `--set policy=POLICY`.

use clap::{Arg, ArgMatches};

use super::policy_names::PolicyNameParser;
use crate::analysis::experiment::design::path_of;
use crate::cli::Command;
use crate::cli::exit::{Failure, usage};

/// The option's ID, which is also that of the commands with a `--policy` of their own.
pub(super) const ID: &str = "policy";
const COMMANDS: [&str; 7] = ["run", "plan", "trace", "test", "fuzz", "live", "explain"];

pub(in crate::cli) fn with_option(program: clap::Command) -> clap::Command {
    let option = Arg::new(ID)
        .long("policy")
        .value_name("POLICY")
        .value_parser(PolicyNameParser)
        .hide_possible_values(true)
        .help("Use this policy instead of the scenario's, such as `hardened`");
    program.mut_subcommands(|command| match command.get_name() {
        "test" => command.arg(option.clone().conflicts_with("bless")),
        name if COMMANDS.contains(&name) => command.arg(option.clone()),
        _ => command,
    })
}

/// Runs `command` with the policy that `matches` name, if any.
pub(in crate::cli) fn run(mut command: Command, matches: &ArgMatches) -> Result<(), Failure> {
    let set = match &mut command {
        Command::Run(run) => &mut run.scenario.set,
        Command::Trace(trace) => &mut trace.scenario.set,
        Command::Live(live) => &mut live.scenario.set,
        Command::Explain(explain) => &mut explain.scenario.set,
        Command::Plan(plan) => &mut plan.set,
        Command::Test(test) => &mut test.set,
        Command::Fuzz(fuzz) => &mut fuzz.set,
        _ => return command.run(),
    };
    let Some(policy) = matches.subcommand().and_then(|(_, options)| options.get_one::<String>(ID))
    else {
        return command.run();
    };
    if set.iter().any(|option| path_of(option) == "policy") {
        return Err(usage("--policy and --set policy=... both choose the policy; remove one"));
    }
    if policy.contains(',') {
        return Err(usage("--policy takes one policy here; `faxsim compare` compares several"));
    }
    set.insert(0, format!("policy={policy}"));
    let names = [format!("--set policy={policy}:"), format!("--policy {policy}:")];
    command.run().map_err(|failure| failure.with_option_name(&names[0], &names[1]))
}
