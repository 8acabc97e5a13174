//! Names of rules on the command line: those that are always there, and those with a scenario's own policies.

use std::ffi::OsStr;

use clap::builder::{PossibleValue, StringValueParser, TypedValueParser};
use clap::{Arg, Command, Error};

use super::exit::{Exit, Failure};
use crate::report::format;
use crate::scenario::{self, Scenario, hint, quoted_list};

/// The rules of this name in a scenario, or what is wrong with it; `define` says how to define a policy.
pub(super) fn known(
    option: &str,
    name: &str,
    scenario: &Scenario,
    define: &str,
) -> Result<&'static str, Failure> {
    let known = scenario.rule_names();
    let written = scenario::canonical_policy_name(name);
    known.iter().find(|rules| **rules == written).copied().ok_or_else(|| {
        let shown: Vec<_> =
            known.iter().map(|name| format::policy_name(name).into_owned()).collect();
        let otherwise = || match written.split_once('/') {
            Some(("seed" | "hardened", _)) => define.to_owned(),
            _ => format!("choose from {}", quoted_list(&shown)),
        };
        let message = format_args!(
            "{option} {name}: there is no such policy; {}",
            hint(name, &shown, otherwise)
        );
        Failure::new(Exit::Usage, message)
    })
}

/// Takes any name, and tells people and shells those that are always there and can be checked.
#[derive(Clone, Debug)]
pub(super) struct Checkable;

impl TypedValueParser for Checkable {
    type Value = String;

    fn parse_ref(&self, of: &Command, arg: Option<&Arg>, name: &OsStr) -> Result<String, Error> {
        StringValueParser::new().parse_ref(of, arg, name)
    }

    fn possible_values(&self) -> Option<Box<dyn Iterator<Item = PossibleValue> + '_>> {
        let names = scenario::rule_names().into_iter().filter(|name| *name != "ideal-pool");
        Some(Box::new(
            names.map(|name| PossibleValue::new(scenario::display_policy_name(name).into_owned())),
        ))
    }
}
