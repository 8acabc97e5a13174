//! Golden records. Version 1, of model revision 1, has no key `version` and holds only the digests of a run.
//! Records of revision 2 do not name their revision.

use serde::Deserialize;
use toml::{Table, Value};

use super::metrics::upgrade_name;
use super::words::OUTCOMES;

/// From this revision on, the `spent` metrics attribute the time of faxes to root causes.
const ROOT_CAUSE_REVISION: u32 = 4;

/// From this revision on, the `takeover_time` of a custom protocol includes its request.
const CUSTOM_REQUEST_REVISION: u32 = 8;

/// From this revision on, the account of an outage follows the queue behind it and the faxes blamed on it.
const OUTAGE_BLAME_REVISION: u32 = 11;

/// The contents of a golden file.
pub(crate) enum GoldenFile {
    /// A transcript, with all of today's keys.
    Transcript(Table),
    Digests(DigestRecord),
}

/// A record without a transcript, which cannot be converted to one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct DigestRecord {
    pub(crate) revision: u32,
    outcome: u64,
    messages: u64,
}

/// The keys of version 1 that do not depend on engine internals.
#[derive(Deserialize)]
struct Version1 {
    outcome: String,
    messages: String,
}

/// Converts the keys of a golden file as far as possible.
pub(crate) fn upgrade(mut file: Table) -> Result<GoldenFile, toml::de::Error> {
    if file.contains_key("version") {
        let revision = file.entry("revision").or_insert(2.into()).as_integer();
        let revision = revision.and_then(|number| u32::try_from(number).ok());
        if let Some(Value::String(measures)) = file.get_mut("measures") {
            *measures = upgrade_measures(measures, revision);
        }
        return Ok(GoldenFile::Transcript(file));
    }
    let Version1 { outcome, messages } = file.try_into()?;
    Ok(GoldenFile::Digests(DigestRecord {
        revision: 1,
        outcome: parse_digest(&outcome)?,
        messages: parse_digest(&messages)?,
    }))
}

/// Renames the metrics in lines of the form `name = value`.
fn upgrade_measures(lines: &str, revision: Option<u32>) -> String {
    let upgrade_line = |line: &str| match line.split_once(" = ") {
        Some((name, value)) => format!("{} = {value}", upgrade_name(name, revision)),
        None => line.to_owned(),
    };
    lines.split_inclusive('\n').map(upgrade_line).collect()
}

/// Returns a line of a stored transcript in today's words.
pub(crate) fn upgrade_line(line: &str) -> String {
    match line.rsplit_once(' ') {
        Some((start, word)) => format!("{start} {}", OUTCOMES.today(word)),
        None => line.to_owned(),
    }
}

/// Returns the word that stands for an `outcome` in the digests of a transcript.
pub(crate) fn digested_outcome(outcome: &str) -> &str {
    OUTCOMES.older(outcome)
}

fn parse_digest(hex: &str) -> Result<u64, toml::de::Error> {
    u64::from_str_radix(hex, 16)
        .map_err(|_| serde::de::Error::custom(format_args!("`{hex}` is not a valid digest")))
}

impl DigestRecord {
    /// Returns the names of the levels at which a run with this `digest` differs.
    pub(crate) fn differing_levels(&self, digest: [u64; 4]) -> Vec<&'static str> {
        let [outcome, messages, ..] = digest;
        let mut levels = Vec::new();
        levels.extend((outcome != self.outcome).then_some("outcome"));
        levels.extend((messages != self.messages).then_some("messages"));
        levels
    }
}

/// Returns whether `metric` has changed its meaning since a record of this `revision`.
pub(crate) fn is_redefined(metric: &str, revision: u32, has_custom_protocol: bool) -> bool {
    let is_custom_takeover = has_custom_protocol && metric.starts_with("takeover_time.");
    let is_of_outage = metric == "recovery_time" || metric.starts_with("outage.");
    revision < ROOT_CAUSE_REVISION && metric.contains(".spent.")
        || revision < CUSTOM_REQUEST_REVISION && is_custom_takeover
        || revision < OUTAGE_BLAME_REVISION && is_of_outage
}
