//! Which name output uses for the patent's policy: `seed` if the user wrote that, and otherwise `patent`. The command
//! line takes precedence over scenario files.

use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering};

use clap::ArgMatches;
use toml::Table;

use crate::report::format::set_use_patent_name;
use crate::scenario::equivalence::{POLICY_KEYS, for_each_policy};
use crate::study_store::manifest::StudyManifest;

static IS_SET_BY_OPTIONS: AtomicBool = AtomicBool::new(false);

/// Follows the options of a command.
pub(super) fn follow_options(options: &ArgMatches) {
    let values = |id| {
        let given = options.ids().any(|it| it == id)
            && options.value_source(id) == Some(clap::parser::ValueSource::CommandLine);
        let raw = given.then(|| options.get_raw(id)).flatten();
        raw.into_iter().flatten().filter_map(|value| value.to_str())
    };
    let set = values("set").filter_map(|option| option.split_once('='));
    let set = set.filter(|(path, _)| path.trim() == "rules");
    let set = set.map(|(_, name)| name.trim().trim_matches(['"', '\'']));
    let says_patent = says_patent(POLICY_KEYS.into_iter().flat_map(values).chain(set));
    IS_SET_BY_OPTIONS.store(says_patent.is_some(), Ordering::Relaxed);
    set_use_patent_name(says_patent.unwrap_or(true));
}

/// Follows the text of a scenario. Of several scenarios, one that writes `seed` decides.
pub(super) fn follow_scenario(text: &str) {
    let Ok(mut table) = text.parse::<Table>() else { return };
    let mut names = Vec::new();
    for_each_policy(&mut table, &mut |name| names.push(name.clone()));
    follow_names(names.iter().map(String::as_str));
}

/// Names policies as the command that began the study did, or else as its scenario does.
pub(super) fn follow_study(origin: &StudyManifest, folder: &Path) {
    if let Some(policies) = origin.rules_option() {
        follow_names(policies.split(','));
    } else if let Some(copy) = origin.scenario_copy(folder) {
        follow_scenario(&copy);
    }
}

/// Follows names that were written elsewhere than on this command line.
fn follow_names<'n>(names: impl Iterator<Item = &'n str>) {
    if says_patent(names) == Some(false) && !IS_SET_BY_OPTIONS.load(Ordering::Relaxed) {
        set_use_patent_name(false);
    }
}

/// Whether the first mention of the patent's policy among these names is `patent`.
fn says_patent<'n>(mut names: impl Iterator<Item = &'n str>) -> Option<bool> {
    names.find_map(|name| match name.split('/').next() {
        Some("patent") => Some(true),
        Some("seed") => Some(false),
        _ => None,
    })
}
