//! The words that releases up to 0.1.5 had for keys, parts, metrics and policies.
//!
//! Scenarios and options may still have them.

use std::borrow::Cow;

use crate::record::metrics::MetricSpec;

/// Pairs of today's word and the older one.
#[derive(Clone, Copy)]
pub(crate) struct Words(&'static [(&'static str, &'static str)]);

/// Returns what to write in place of an `option` that a command no longer has.
pub(crate) fn advice_for_option(option: &str) -> Option<&'static str> {
    match option {
        "--rules" => Some("write `--policy`"),
        "--survive-server" => Some("write `--also \"server down\"`"),
        "--force" => Some("this command saves no runs, so leave it out"),
        _ => None,
    }
}

/// The keys of scenarios and action logs. `patent` is that of the policy's settings.
pub(crate) const KEYS: Words = Words(&[
    ("policy", "rules"),
    ("clients", "terminals"),
    ("load-balancers", "hunt-groups"),
    ("disk", "storage"),
    ("disk-rate", "storage-rate"),
    ("disks", "storages"),
    ("patent", "seed"),
    (LOG_KEY, "xferfaxlog"),
]);

/// Those releases had this key beside its older word.
pub(crate) const LOG_KEY: &str = "log";

/// The parts of a server, after the dot.
pub(crate) const PARTS: Words = Words(&[("disk", "storage"), ("modem", "unit")]);

/// The words within the names of metrics, and the outcomes in a transcript.
const METRIC_WORDS: Words = Words(&[
    ("disk", "storage"),
    ("modem", "unit"),
    ("rejected", "refused"),
    ("failed", "abandoned"),
    ("duplicates", "doubled"),
]);
const WHOLE_METRICS: Words = Words(&[("load_balance", "jain.line_utilisation")]);

pub(super) const OUTCOMES: Words =
    Words(&[("rejected", "refused"), ("failed", "abandoned"), ("duplicated", "doubled")]);

const POLICIES: Words = Words(&[("patent", "seed")]);

/// The words within the values of the `VALUE_KEYS`: effects, mutants and the variables of expressions.
const VALUES: Words = Words(&[
    ("duplicated", "doubled"),
    ("disk", "storage"),
    ("free_disk", "free_storage"),
    ("disk_trouble", "storage_trouble"),
    ("modem_trouble", "unit_trouble"),
]);
pub(crate) const VALUE_KEYS: [&str; 4] = ["effect", "mutant", "highest", "lowest"];

impl Words {
    /// Returns today's word for `word`, or else `word` itself.
    pub(crate) fn today(self, word: &str) -> &str {
        self.0.iter().find(|(_, older)| *older == word).map_or(word, |(today, _)| today)
    }

    /// Returns the older word for `word`, or else `word` itself. A user's file may have it.
    pub(crate) fn older(self, word: &str) -> &str {
        self.0.iter().find(|(today, _)| *today == word).map_or(word, |(_, older)| older)
    }
}

/// Upgrades a part such as `fax1.storage`.
pub(crate) fn upgrade_part(path: &str) -> String {
    match path.split_once('.') {
        Some((owner, part)) => format!("{owner}.{}", PARTS.today(part)),
        None => path.to_owned(),
    }
}

/// Upgrades the name of a metric. Any other text stays as it is.
pub(crate) fn upgrade_metric(name: &str) -> String {
    let mut words: Vec<_> = name.split('.').collect();
    // A word before the first dot may be the user's name for a part.
    for word in words.iter_mut().skip(name.contains('.').into()) {
        *word = METRIC_WORDS.today(word);
    }
    let upgraded = WHOLE_METRICS.today(&words.join(".")).to_owned();
    if upgraded != name && MetricSpec::find(&upgraded).is_some() {
        upgraded
    } else {
        name.to_owned()
    }
}

/// Upgrades each metric in a text such as `refused < 1`.
pub(crate) fn upgrade_claim(text: &str) -> String {
    text.split(' ').map(upgrade_metric).collect::<Vec<_>>().join(" ")
}

/// Upgrades a policy, with or without its selection strategy.
pub(crate) fn upgrade_policy(name: &str) -> Cow<'_, str> {
    let (protocol, strategy) = name.split_at(name.find('/').unwrap_or(name.len()));
    match POLICIES.today(protocol) {
        same if same == protocol => name.into(),
        other => format!("{other}{strategy}").into(),
    }
}

/// Upgrades the key of the override `policy=NAME`, which commands look for. Other paths depend on the
/// names of a scenario's parts, and are resolved as it is loaded.
pub(crate) fn upgrade_option(option: &str) -> String {
    match option.split_once('=') {
        Some((path, value)) if KEYS.today(path.trim()) == "policy" && !value.contains('{') => {
            format!("policy={value}")
        }
        _ => option.to_owned(),
    }
}

/// Upgrades the value of one of the [`VALUE_KEYS`].
pub(crate) fn upgrade_value(text: &str) -> String {
    let is_separator = |character: char| !character.is_alphanumeric() && character != '_';
    let mut upgraded = String::new();
    for piece in text.split_inclusive(is_separator) {
        let word = piece.trim_end_matches(is_separator);
        upgraded += VALUES.today(word);
        upgraded += &piece[word.len()..];
    }
    upgraded
}

/// Returns whether two paths of `--set` differ only in older words.
pub(crate) fn is_same_path(left: &str, right: &str) -> bool {
    let todays_word = |word| KEYS.today(word);
    left.split('.').map(todays_word).eq(right.split('.').map(todays_word))
}

/// Returns a line of an action log in today's words.
pub(crate) fn upgrade_action(line: &str) -> String {
    match line.split(' ').next() {
        Some("fail" | "repair" | "diagnose" | "keep-lines") => {
            line.replace("Storage", "Disk").replace("Unit", "Modem")
        }
        _ => line.replace("result: storage failed", "result: disk failed"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::record::metrics;

    #[test]
    fn only_older_names_of_metrics_change() {
        for metric in metrics::all() {
            assert_eq!(upgrade_metric(metric.name), metric.name);
        }
        for (older, today) in [
            ("jain.line_utilisation", "load_balance"),
            ("doubled", "duplicates"),
            ("outgoing.abandoned", "outgoing.failed"),
            ("fax.storage.mean", "fax.disk.mean"),
        ] {
            assert_eq!(upgrade_metric(older), today);
        }
    }

    #[test]
    fn names_of_parts_stay() {
        assert_eq!(upgrade_metric("refused.refused"), "refused.rejected");
        assert_eq!(upgrade_metric("storage.sent"), "storage.sent");
        assert_eq!(upgrade_part("unit.unit"), "unit.modem");
        assert_eq!(upgrade_policy("seeds/seed"), "seeds/seed");
        assert_eq!(upgrade_policy("seed/seed"), "patent/seed");
    }

    #[test]
    fn variables_of_an_expression_are_respelt() {
        assert_eq!(upgrade_value("free_storage*2-storage+storage2"), "free_disk*2-disk+storage2");
    }
}
