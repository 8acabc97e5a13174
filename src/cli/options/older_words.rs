//! Upgrades the older words in the values of `--set` and `--part`, before a command sees them.

use clap::builder::{StringValueParser, TypedValueParser as _};
use clap::{Arg, Command};

use crate::migrate::words::{upgrade_option, upgrade_part};

pub(in crate::cli) fn with_upgraded_values(program: Command) -> Command {
    program.mut_subcommands(|command| command.mut_args(with_upgraded_value))
}

fn with_upgraded_value(option: Arg) -> Arg {
    let upgrade = match option.get_long() {
        Some("set") => upgrade_option,
        Some("part") => upgrade_part,
        _ => return option,
    };
    option.value_parser(StringValueParser::new().map(move |value| upgrade(&value)))
}
