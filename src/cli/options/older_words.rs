//! Upgrades the older words in the values of `--set` and `--part`, before a command sees them, and names the
//! successor of an option that is gone.

use clap::builder::{StringValueParser, TypedValueParser as _};
use clap::error::{ContextKind, ContextValue, ErrorKind};
use clap::{Arg, Command};

use crate::migrate::words::{advice_for_option, upgrade_option, upgrade_part};

pub(in crate::cli) fn with_upgraded_values(program: Command) -> Command {
    program.mut_subcommands(|command| command.mut_args(with_upgraded_value))
}

/// Replaces the parser's tip if `error` is about an option of an earlier release.
pub(in crate::cli) fn with_advice(mut error: clap::Error) -> clap::Error {
    if error.kind() == ErrorKind::UnknownArgument
        && let Some(ContextValue::String(option)) = error.get(ContextKind::InvalidArg)
        && let Some(advice) = advice_for_option(option)
    {
        error.remove(ContextKind::SuggestedArg);
        error.insert(ContextKind::Suggested, ContextValue::StyledStrs(vec![advice.into()]));
    }
    error
}

fn with_upgraded_value(option: Arg) -> Arg {
    let upgrade = match option.get_long() {
        Some("set") => upgrade_option,
        Some("part") => upgrade_part,
        _ => return option,
    };
    option.value_parser(StringValueParser::new().map(move |value| upgrade(&value)))
}
