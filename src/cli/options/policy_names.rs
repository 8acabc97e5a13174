//! Policy names on the command line, both the built-in ones and those that use a scenario's custom
//! selection strategies.

use std::ffi::OsStr;

use clap::builder::{PossibleValue, StringValueParser, TypedValueParser};
use clap::{Arg, Command, Error};

use crate::cli::exit::{Exit, Failure};
use crate::node::systems;
use crate::scenario;

/// Checks that `name` can be given to a new policy.
pub(in crate::cli) fn check_new_name(name: &str) -> Result<(), Failure> {
    let problem = if !scenario::is_protocol_name(name) {
        "not a valid protocol name; use lower-case letters, digits and hyphens, such as my-ring"
    } else if systems::BUILT_IN_POLICIES
        .iter()
        .any(|it| it.name == scenario::canonical_policy_name(name))
    {
        "the name of a built-in policy; choose another name"
    } else if name == "choose" || systems::entries().any(|entry| entry.name() == name) {
        // `[settings.choose]` configures the selection strategies.
        "already in use; choose another name"
    } else {
        return Ok(());
    };
    Err(Failure::new(Exit::Usage, format_args!("`{name}` is {problem}")))
}

/// A clap parser that accepts any policy name. Help and shell completion list the registered
/// policies that can be verified, which are all except `ideal-pool`.
#[derive(Clone, Debug)]
pub(in crate::cli) struct PolicyNameParser;

impl TypedValueParser for PolicyNameParser {
    type Value = String;

    fn parse_ref(
        &self,
        command: &Command,
        arg: Option<&Arg>,
        name: &OsStr,
    ) -> Result<String, Error> {
        StringValueParser::new().parse_ref(command, arg, name)
    }

    fn possible_values(&self) -> Option<Box<dyn Iterator<Item = PossibleValue> + '_>> {
        let names = scenario::policy_names().into_iter().filter(|name| *name != "ideal-pool");
        Some(Box::new(names.map(PossibleValue::new)))
    }
}
