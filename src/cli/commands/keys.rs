//! `faxsim keys`: lists the keys of scenario files.

use std::io::{IsTerminal, stdout};

use clap::Args;

use crate::cli::exit::Failure;
use crate::cli::help_footer;
use crate::cli::options::search_terms::SearchTerms;
use crate::cli::output::screen;
use crate::report::lists;
use crate::scenario::{self, ScenarioKey};

const EXAMPLES: &str = "  faxsim keys
  faxsim keys disk
  faxsim keys MTBF
  faxsim keys servers. lines";

/// List or search the scenario keys, with their meanings, values and defaults
///
/// NAME in a table's name stands for a name of your choice. When the output is not a terminal, columns are separated by
/// tabs.
#[derive(Debug, Args)]
#[command(after_help = help_footer(EXAMPLES))]
pub(in crate::cli) struct Keys {
    #[command(flatten)]
    search: SearchTerms,
}

impl Keys {
    pub(in crate::cli) fn run(&self) -> Result<(), Failure> {
        let qualified_name =
            |key: &ScenarioKey| format!("{}.{}", key.table.trim_matches(['[', ']']), key.name);
        let both_names = |key: &ScenarioKey| {
            format!("{} {}", qualified_name(&key.in_preferred_words()), qualified_name(key))
        };
        let keys = self.search.filter(scenario::keys(), both_names, |key| key.about.clone())?;
        if stdout().is_terminal() {
            let row = |key: &ScenarioKey| {
                let key = key.in_preferred_words();
                let meaning = format!("{} Value: {}.", key.about, key.value);
                [key.table.clone(), key.name.clone(), key.default_label().to_owned(), meaning]
            };
            let rows: Vec<_> = keys.iter().map(row).collect();
            return screen::print(&lists::keys(&rows, screen::width()));
        }
        let line = |key: &ScenarioKey| {
            let ScenarioKey { table, name, value, about, .. } = key;
            format!("{table}\t{name}\t{}\t{value}\t{about}\n", key.default_label())
        };
        let lines: String = keys.iter().map(line).collect();
        screen::print(&format!("table\tkey\tdefault\tvalue\tmeaning\n{lines}"))
    }
}
