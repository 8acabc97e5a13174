//! Policy names on the command line, both the built-in ones and those that use a scenario's custom
//! selection strategies.

use std::ffi::OsStr;

use clap::builder::{PossibleValue, StringValueParser, TypedValueParser};
use clap::{Arg, Command, Error};

use crate::cli::exit::{Exit, Failure};
use crate::report::format;
use crate::scenario::{self, Scenario, hint, quoted_list};
use crate::systems;

/// Returns the canonical name of the policy `name`, which the user gave for the command-line
/// `option`. Fails if `scenario` has no such policy.
///
/// A name may have the form `protocol/strategy`. `define_hint` explains how to define a selection
/// strategy. The error may include it if the protocol is `seed` or `hardened`, where only the
/// strategy can be at fault.
pub(in crate::cli) fn resolve(
    option: &str,
    name: &str,
    scenario: &Scenario,
    define_hint: &str,
) -> Result<&'static str, Failure> {
    let known = scenario.rule_names();
    let canonical = scenario::canonical_policy_name(name);
    known.iter().find(|policy| **policy == canonical).copied().ok_or_else(|| {
        let display_names: Vec<_> =
            known.iter().map(|name| format::policy_name(name).into_owned()).collect();
        let fallback_hint = || match canonical.split_once('/') {
            // `seed` is the canonical name of the patent's policy.
            Some(("seed" | "hardened", _)) => define_hint.to_owned(),
            _ => format!("choose from {}", quoted_list(&display_names)),
        };
        let message = format!(
            "{option} {name}: there is no such policy; {}",
            hint(name, &display_names, fallback_hint)
        );
        Failure::new(Exit::Usage, scenario::with_node_hint(message, name))
    })
}

/// Checks that `name` can be given to a new policy.
pub(in crate::cli) fn check_new_name(name: &str) -> Result<(), Failure> {
    let problem = if !scenario::is_protocol_name(name) {
        "not a valid protocol name; use lower-case letters, digits and hyphens, such as my-ring"
    } else if name == "patent" || systems::BUILT_IN_POLICIES.iter().any(|it| it.name == name) {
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
        let names = scenario::rule_names().into_iter().filter(|name| *name != "ideal-pool");
        Some(Box::new(
            names.map(|name| PossibleValue::new(scenario::display_policy_name(name).into_owned())),
        ))
    }
}
