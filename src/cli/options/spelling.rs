//! Decides how output names the patent's policy, which has two names: `patent` and `seed`
//! (unrelated to the random seed). Output uses `seed` if the user wrote that, and otherwise
//! `patent`. The command line takes precedence over scenario files. Also resolves the synonyms in
//! options.

use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering};

use clap::builder::{StringValueParser, TypedValueParser as _};
use clap::{Arg, ArgMatches, Command};
use toml::Table;

use crate::record::synonyms::{self, WordKind};
use crate::report::format::set_use_patent_name;
use crate::scenario::syntax::equivalence::{POLICY_KEYS, for_each_policy};
use crate::study_store::manifest::StudyManifest;

/// Whether the command line mentions the patent's policy, and so fixes the spelling.
static IS_SET_BY_OPTIONS: AtomicBool = AtomicBool::new(false);

/// Makes `--set` and `--part` pass the older words on to their commands.
pub(in crate::cli) fn with_synonyms(program: Command) -> Command {
    program.mut_subcommands(|command| command.mut_args(with_older_words))
}

fn with_older_words(option: Arg) -> Arg {
    let respell = match option.get_long() {
        Some("set") => synonyms::older_option,
        Some("part") => synonyms::older_part,
        _ => return option,
    };
    option.value_parser(StringValueParser::new().map(move |value| respell(&value)))
}

/// Adopts the spelling used in a command's options.
pub(in crate::cli) fn adopt_from_options(options: &ArgMatches) {
    let values_of_option = |id| {
        let is_given = options.ids().any(|it| it == id)
            && options.value_source(id) == Some(clap::parser::ValueSource::CommandLine);
        let raw = is_given.then(|| options.get_raw(id)).flatten();
        raw.into_iter().flatten().filter_map(|value| value.to_str())
    };
    let overrides = values_of_option("set").filter_map(|option| option.split_once('='));
    let policy_overrides =
        overrides.filter(|(path, _)| WordKind::Key.older(path.trim()) == "rules");
    let override_policies = policy_overrides.map(|(_, name)| name.trim().trim_matches(['"', '\'']));
    let uses_patent_spelling = uses_patent_spelling(
        POLICY_KEYS.into_iter().flat_map(values_of_option).chain(override_policies),
    );
    IS_SET_BY_OPTIONS.store(uses_patent_spelling.is_some(), Ordering::Relaxed);
    set_use_patent_name(uses_patent_spelling.unwrap_or(true));
}

/// Adopts the spelling of the first mention of the patent's policy in a scenario's text, unless the
/// command line has chosen one. If several scenarios are loaded, output uses `seed` as soon as one
/// of them spells its first mention that way.
pub(super) fn adopt_from_scenario(text: &str) {
    // Most files need not be parsed a second time.
    if !text.contains("seed") {
        return;
    }
    let Ok(mut table) = text.parse::<Table>() else { return };
    let mut names = Vec::new();
    for_each_policy(&mut table, &mut |name| names.push(name.clone()));
    adopt_from_names(names.iter().map(String::as_str));
}

/// Adopts the spelling used by the command that started the study, or else by its scenario. A
/// spelling on the current command line takes precedence.
pub(in crate::cli) fn adopt_from_study(manifest: &StudyManifest, folder: &Path) {
    if let Some(policies) = manifest.policy_option() {
        adopt_from_names(policies.split(','));
    } else if let Some(copy) = manifest.scenario_copy(folder) {
        adopt_from_scenario(&copy);
    }
}

/// Switches to `seed` if the first mention of the patent's policy in `names` is spelled that way,
/// unless the command line has already chosen a spelling.
fn adopt_from_names<'n>(names: impl Iterator<Item = &'n str>) {
    if uses_patent_spelling(names) == Some(false) && !IS_SET_BY_OPTIONS.load(Ordering::Relaxed) {
        set_use_patent_name(false);
    }
}

/// Returns whether the first mention of the patent's policy in `names` is spelled `patent`; `None`
/// if there is no mention.
fn uses_patent_spelling<'n>(mut names: impl Iterator<Item = &'n str>) -> Option<bool> {
    names.find_map(|name| match name.split('/').next() {
        Some("patent") => Some(true),
        Some("seed") => Some(false),
        _ => None,
    })
}
