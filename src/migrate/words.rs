//! The words that releases up to 0.1.5 had for keys, parts, metrics and policies.
//!
//! Scenarios and options may still have them. The keys of saved answers and the digests of golden records are
//! hashes of the older words, which is why some of the functions here convert in that direction.

use std::borrow::Cow;

use crate::record::metrics::MetricSpec;

/// Pairs of today's word and the older one.
#[derive(Clone, Copy)]
pub(crate) struct Words(&'static [(&'static str, &'static str)]);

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

/// Those releases had this key beside its older word, so their hashes have whichever the file had.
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

/// Which word of a pair is wanted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Spelling {
    Today,
    Older,
}

impl Words {
    /// Returns today's word for `word`, or else `word` itself.
    pub(crate) fn today(self, word: &str) -> &str {
        self.spell(word, Spelling::Today)
    }

    /// Returns the older word for `word`, or else `word` itself.
    pub(crate) fn older(self, word: &str) -> &str {
        self.spell(word, Spelling::Older)
    }

    fn spell(self, word: &str, spelling: Spelling) -> &str {
        for &(today, older) in self.0 {
            match spelling {
                Spelling::Today if word == older => return today,
                Spelling::Older if word == today => return older,
                _ => {}
            }
        }
        word
    }
}

impl Spelling {
    /// Respells a part such as `fax1.disk`.
    pub(crate) fn part(self, path: &str) -> String {
        match path.split_once('.') {
            Some((owner, part)) => format!("{owner}.{}", PARTS.spell(part, self)),
            None => path.to_owned(),
        }
    }

    /// Respells the name of a metric. Any other text stays as it is.
    pub(crate) fn metric(self, name: &str) -> String {
        let mut words: Vec<_> = name.split('.').collect();
        // A word before the first dot may be the user's name for a part.
        for word in words.iter_mut().skip(name.contains('.').into()) {
            *word = METRIC_WORDS.spell(word, self);
        }
        let respelt = WHOLE_METRICS.spell(&words.join("."), self).to_owned();
        let todays_name = if self == Self::Today { &respelt } else { name };
        if respelt != name && MetricSpec::find(todays_name).is_some() {
            respelt
        } else {
            name.to_owned()
        }
    }

    /// Respells each metric in a text such as `rejected < 1`.
    pub(crate) fn claim(self, text: &str) -> String {
        text.split(' ').map(|word| self.metric(word)).collect::<Vec<_>>().join(" ")
    }

    /// Respells a policy, with or without its selection strategy.
    pub(crate) fn policy(self, name: &str) -> Cow<'_, str> {
        let (protocol, strategy) = name.split_at(name.find('/').unwrap_or(name.len()));
        match POLICIES.spell(protocol, self) {
            same if same == protocol => name.into(),
            other => format!("{other}{strategy}").into(),
        }
    }

    /// Respells the key of the override `policy=NAME`, which commands look for. Other paths depend on the
    /// names of a scenario's parts, and are resolved as it is loaded.
    pub(crate) fn option(self, option: &str) -> String {
        match option.split_once('=') {
            Some((path, value)) if KEYS.today(path.trim()) == "policy" && !value.contains('{') => {
                format!("{}={value}", KEYS.spell(path.trim(), self))
            }
            _ => option.to_owned(),
        }
    }

    /// Respells the value of one of the [`VALUE_KEYS`].
    pub(crate) fn value(self, text: &str) -> String {
        let is_separator = |character: char| !character.is_alphanumeric() && character != '_';
        let mut respelt = String::new();
        for piece in text.split_inclusive(is_separator) {
            let word = piece.trim_end_matches(is_separator);
            respelt += VALUES.spell(word, self);
            respelt += &piece[word.len()..];
        }
        respelt
    }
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
    use super::Spelling::{Older, Today};
    use crate::record::metrics;

    #[test]
    fn every_metric_survives_the_older_spelling() {
        let mut respelt = 0;
        for metric in metrics::all() {
            let older = Older.metric(metric.name);
            assert_eq!(Today.metric(&older), metric.name);
            respelt += usize::from(older != metric.name);
        }
        assert!(respelt > 0);
        assert_eq!(Today.metric("jain.line_utilisation"), "load_balance");
    }

    #[test]
    fn names_of_parts_stay() {
        assert_eq!(Today.metric("refused.refused"), "refused.rejected");
        assert_eq!(Today.metric("storage.sent"), "storage.sent");
        assert_eq!(Today.part("unit.unit"), "unit.modem");
        assert_eq!(Today.policy("seeds/seed"), "seeds/seed");
        assert_eq!(Today.policy("seed/seed"), "patent/seed");
    }

    #[test]
    fn variables_of_an_expression_are_respelt() {
        assert_eq!(Today.value("free_storage*2-storage+storage2"), "free_disk*2-disk+storage2");
    }
}
