//! Cuts each command's `-h` down to one screen: its common options and two examples. `--help` has all.

use clap::builder::PossibleValue;
use clap::{Arg, Command};

/// Only `--help` lists more values of an option than these.
const MAX_LISTED_VALUES: usize = 10;

/// The name of an option, and what it does in at most half a line.
type Summary = (&'static str, &'static str);

const SET: Summary = ("set", "Change a value, such as server1.lines=6");
const POLICY: Summary = ("policy", "Use this policy, such as `hardened`");
const REPORT: Summary = ("report", "Write a page with charts to this folder");
const OPEN: Summary = ("open", "Open that page in your browser");
const NODE: Summary = ("node", "Add a policy that your own program implements");
const TARGET: Summary = ("target", "Use your own target, such as \"late < 1\"");
const JOB: Summary = ("job", "Show only this fax");
const FORMAT: Summary = ("format", "Output format");

fn common_options(command: &str) -> &'static [Summary] {
    match command {
        "new" => &[
            ("example", "Copy an example; --list-examples names them"),
            ("servers", "Number of servers"),
            ("lines", "Number of lines in total"),
            ("faxes", "Outgoing volume, such as 3000/day"),
            ("from-log", "Fit the scenario to call records"),
            ("protocol", "Create a project for your own protocol"),
        ],
        "explain" => &[("diagram", "Draw the site as SVG"), SET],
        "run" => &[("seed", "Random seed"), SET, ("all", "Show every table"), REPORT, OPEN, POLICY],
        "trace" => &[JOB, FORMAT, REPORT, SET],
        "plan" => &[
            TARGET,
            ("choose", "What to size, such as server1.lines=1..8"),
            ("also", "Also check \"40 % more\" or \"server down\""),
            SET,
            REPORT,
            OPEN,
        ],
        "failover" => &[
            ("for", "Duration of each outage"),
            ("part", "Fail only this part; repeatable"),
            TARGET,
            ("propose", "Write the scenario with the changes to make"),
            REPORT,
            OPEN,
        ],
        "compare" => &[
            ("policy", "Policies to compare, separated by commas"),
            ("vary", "Values to compare, such as load=0.5,1,2"),
            ("metric", "Metrics to show; `faxsim metrics` lists them"),
            ("replications", "Number of runs of each alternative"),
            REPORT,
            OPEN,
        ],
        "plot" => &[
            ("y", "Metrics to draw, separated by commas"),
            ("x", "The varied key of the x axis"),
            ("policy", "Policies to draw"),
            ("size", "In millimetres, such as 170x55"),
            ("output", "The file of the figure"),
        ],
        "merge" => &[("report", "Also write the page with charts"), FORMAT],
        "test" => &[
            ("filter", "Run only checks with this text in their name"),
            ("bless", "Write the golden records"),
            ("junit", "Write the results as JUnit XML"),
            NODE,
        ],
        "check" => &[
            ("servers", "Number of servers"),
            ("faxes", "Number of faxes"),
            ("faults", "Maximum number of faults"),
            ("losses", "Maximum number of lost messages"),
            ("out", "Save counterexamples in this folder"),
            POLICY,
            NODE,
        ],
        "fuzz" => &[("runs", "Number of runs"), ("seed", "Seed of the first run"), POLICY, NODE],
        "replay" => &[JOB, FORMAT, ("states", "Also show the state of your nodes"), NODE],
        "mutants" => &[("filter", "Try only bugs with this text in their name"), REPORT],
        "live" => {
            &[("stop", "Kill a server, as in server1:25"), ("keep", "Keep the journals"), POLICY]
        }
        "schema" => &[("node-format", "Describe the requests and replies of a node instead")],
        _ => &[],
    }
}

pub(super) fn shorten(command: Command) -> Command {
    let common = common_options(command.get_name());
    let footer = command.get_after_help().map_or_default(ToString::to_string);
    let heading_and_examples: Vec<_> = footer.lines().take(3).collect();
    command
        .mut_args(|option| shorten_option(option, common))
        .after_help(heading_and_examples.join("\n"))
        .after_long_help(footer)
}

fn shorten_option(option: Arg, common: &[Summary]) -> Arg {
    let Some(name) = option.get_long() else { return option };
    let Some(&(_, summary)) = common.iter().find(|&&(common_name, _)| common_name == name) else {
        return option.hide_short_help(true);
    };
    let full_text = option.get_long_help().or(option.get_help()).cloned().unwrap_or_default();
    let values = option.get_possible_values();
    if values.len() <= MAX_LISTED_VALUES || option.is_hide_possible_values_set() {
        return option.long_help(full_text).help(summary);
    }
    let names: Vec<_> =
        values.iter().filter(|value| !value.is_hide_set()).map(PossibleValue::get_name).collect();
    let full_text = format!("{full_text}\n\n[possible values: {}]", names.join(", "));
    option.long_help(full_text).help(summary).hide_possible_values(true)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_common_option_exists() {
        for command in crate::cli::definition().get_subcommands() {
            let options: Vec<_> = command.get_arguments().filter_map(Arg::get_long).collect();
            for (name, _) in common_options(command.get_name()) {
                assert!(options.contains(name), "{} has no --{name}", command.get_name());
            }
        }
    }
}
