//! `faxsim keys`: lists the keys of scenario files.

use clap::Args;

use crate::cli::exit::{Failure, usage};
use crate::cli::help_footer;
use crate::cli::options::help::MANUAL;
use crate::cli::options::search_terms::SearchTerms;
use crate::cli::output::{recipes, screen};
use crate::report::lists;
use crate::scenario::{self, ScenarioKey, shorten_message};
use crate::verify::exemptions;

const EXAMPLES: &str = "  faxsim keys
  faxsim keys disk
  faxsim keys MTBF
  faxsim keys servers.lines
  faxsim keys sbc";

/// List or search the scenario keys, with their meanings, values and defaults
///
/// NAME in a table's name stands for a name of your choice.
/// Words such as sbc, office or nightly also find recipes.
#[derive(Debug, Args)]
#[command(after_help = help_footer(EXAMPLES))]
pub(in crate::cli) struct Keys {
    #[command(flatten)]
    search: SearchTerms,
}

impl Keys {
    pub(in crate::cli) fn run(&self) -> Result<(), Failure> {
        let Some(recipes) = recipes::find(&self.search.words) else {
            return screen::print(&self.list()?);
        };
        match self.list() {
            Ok(keys) => screen::print(&format!("{keys}\n{recipes}")),
            Err(_) => screen::print(&recipes),
        }
    }

    /// Prints the exemptions, the recipes or else the keys for `faxsim help WORDS`.
    pub(in crate::cli) fn help(words: Vec<String>) -> Result<(), Failure> {
        if let Some(text) = exemptions::help(&words.join(" ")).or_else(|| recipes::find(&words)) {
            return screen::print(&text);
        }
        let topic = shorten_message(words.join(" "));
        match (Self { search: SearchTerms { words } }).list() {
            Ok(keys) => screen::print(&keys),
            Err(_) => Err(usage(format_args!(
                "no command, recipe or key matches `{topic}`. {}",
                MANUAL.trim_end_matches('.')
            ))),
        }
    }

    fn list(&self) -> Result<String, Failure> {
        let qualified_name =
            |key: &ScenarioKey| format!("{}.{}", key.table.trim_matches(['[', ']']), key.name);
        let names = |key: &ScenarioKey| {
            let name = qualified_name(key);
            format!("{name} {}", name.replace(".NAME", ""))
        };
        let keys = self.search.filter(scenario::keys(), names, |key| key.about.clone())?;
        let row = |key: &ScenarioKey| {
            let meaning = format!("{} Value: {}.", key.about, key.value);
            [key.table.clone(), key.name.clone(), key.default_label().to_owned(), meaning]
        };
        let rows: Vec<_> = keys.iter().map(row).collect();
        Ok(lists::keys(&rows, screen::width()))
    }
}
