//! Scenarios. Up to model revision 9, `hardened` had the setting `ask-in-turn`.

use crate::scenario::syntax::error::SourceLocation;
use crate::scenario::syntax::tree::{Node, Table, Value};

const REMOVED_KEY: &str = "ask-in-turn";
const REMOVED_PATH: &str = "settings.hardened.ask-in-turn";

pub(crate) const REMOVED_SETTING_NOTE: &str = "`ask-in-turn` is ignored, because queued faxes now \
    always take turns to ask the peers; remove it";

/// Returns whether a value of `--set`, or the path of a varied parameter, names the removed setting.
pub(crate) fn names_removed_setting(option: &str) -> bool {
    option.split('=').next().is_some_and(|path| path.trim() == REMOVED_PATH)
}

/// Drops the removed setting from `root`, a scenario or the header of an action log. Returns the first place that
/// names it, which may also be a study, an expectation, or one of the `--set` `options`.
pub(crate) fn drop_removed_setting(root: &mut Table, options: &[String]) -> Option<SourceLocation> {
    let option = options.iter().position(|option| names_removed_setting(option));
    drop_key(root).or_else(|| find_in_overrides(root)).or(option.map(SourceLocation::SetOption))
}

fn drop_key(root: &mut Table) -> Option<SourceLocation> {
    let settings = root.existing_table_mut("settings")?.existing_table_mut("hardened")?;
    let index = settings.entries.iter().position(|entry| entry.key == REMOVED_KEY)?;
    Some(settings.entries.remove(index).location)
}

/// Finds the removed setting among the varied parameters and the overrides of expectations.
fn find_in_overrides(root: &Table) -> Option<SourceLocation> {
    let axes = root.table("study").into_iter().flat_map(|study| study.tables("vary"));
    let paths = axes.filter_map(|axis| axis.get("path"));
    let options = root.tables("expect").filter_map(|expectation| expectation.get("set"));
    paths.chain(options).find_map(find_in_value)
}

fn find_in_value(node: &Node) -> Option<SourceLocation> {
    match &node.value {
        Value::Text(text) if names_removed_setting(text) => Some(node.location.clone()),
        Value::List(items) => items.iter().find_map(find_in_value),
        _ => None,
    }
}
