//! The words that text, pages and guides use for some keys, parts and metrics. Input may have either such a
//! word or the older one. The code and machine-readable output have only the older one.

/// The category of a synonym.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum WordKind {
    Key,
    /// The part of a server, after the dot.
    Part,
    Metric,
}

/// Each preferred word with the older one.
const SYNONYMS: [(WordKind, &str, &str); 9] = [
    (WordKind::Key, "policy", "rules"),
    (WordKind::Key, "clients", "terminals"),
    (WordKind::Key, "load-balancers", "hunt-groups"),
    (WordKind::Key, "disk", "storage"),
    (WordKind::Part, "disk", "storage"),
    (WordKind::Part, "modem", "unit"),
    (WordKind::Metric, "rejected", "refused"),
    (WordKind::Metric, "failed", "abandoned"),
    (WordKind::Metric, "duplicates", "doubled"),
];

impl WordKind {
    /// Returns the older word for `word`, or else `word` itself.
    pub(crate) fn older(self, word: &str) -> &str {
        let row = SYNONYMS.iter().find(|&&(kind, preferred, _)| kind == self && preferred == word);
        row.map_or(word, |&(_, _, older)| older)
    }

    /// Returns the preferred word for `word`, or else `word` itself.
    pub(crate) fn preferred(self, word: &str) -> &str {
        let row = SYNONYMS.iter().find(|&&(kind, _, older)| kind == self && older == word);
        row.map_or(word, |&(_, preferred, _)| preferred)
    }
}

/// Turns `fax1.disk` into `fax1.storage`.
pub(crate) fn older_part(path: &str) -> String {
    respell_part(path, WordKind::older)
}

/// Turns `fax1.storage` into `fax1.disk`.
pub(crate) fn preferred_part(path: &str) -> String {
    respell_part(path, WordKind::preferred)
}

/// Respells a `--set` option that faxsim has made. Its strings are in single quotes.
pub(crate) fn preferred_option(option: &str) -> String {
    let Some((path, value)) = option.split_once('=') else { return option.to_owned() };
    let (mut keys, mut value) = (path.split('.').collect::<Vec<_>>(), value.to_owned());
    match &mut keys[..] {
        [key @ ("hunt-groups" | "terminals"), ..] | ["servers", _, key] => {
            *key = WordKind::Key.preferred(key);
        }
        ["servers", _] => value = value.replace("storage=", "disk="),
        ["faults"] => value = value.replace(".storage'", ".disk'").replace(".unit'", ".modem'"),
        _ => {}
    }
    format!("{}={value}", keys.join("."))
}

fn respell_part(path: &str, respell: fn(WordKind, &str) -> &str) -> String {
    match path.split_once('.') {
        Some((owner, part)) => format!("{owner}.{}", respell(WordKind::Part, part)),
        None => path.to_owned(),
    }
}

/// Respells the words of a metric's name. One before the first dot may be the user's name for a part.
pub(crate) fn respell_metric(name: &str, respell: fn(WordKind, &str) -> &str) -> String {
    let mut words: Vec<_> = name.split('.').collect();
    for word in words.iter_mut().skip(name.contains('.').into()) {
        *word = respell(WordKind::Metric, respell(WordKind::Part, word));
    }
    words.join(".")
}

/// Turns the override `policy=NAME` into `rules=NAME`, which commands look for. Other paths depend on
/// the names of a scenario's parts, and are resolved as it is loaded.
pub(crate) fn older_option(option: &str) -> String {
    match option.split_once('=') {
        Some((path, value))
            if path.trim() == WordKind::Key.preferred("rules") && !value.contains('{') =>
        {
            format!("rules={value}")
        }
        _ => option.to_owned(),
    }
}

/// Returns the position among the varied `paths` of `path`, or else of the same path in other words.
pub(crate) fn position_of_path(paths: &[&str], path: &str) -> Option<usize> {
    fn older_words(path: &str) -> impl Iterator<Item = &str> {
        path.split('.').map(|word| WordKind::Key.older(word))
    }
    let exact = paths.iter().position(|known| *known == path);
    exact.or_else(|| paths.iter().position(|known| older_words(known).eq(older_words(path))))
}
