//! Text helpers for error messages: "did you mean" suggestions, lists of valid names, and the
//! spelling of keys.

use super::section::SectionDescription;
use crate::base::ordering::StableSort as _;
use crate::base::words::join_with_or;

/// The maximum number of items that [`quoted_list`] prints.
const MAX_LISTED: usize = 12;

/// Formats `words` as "`a`, `b`, `c`", truncating long lists.
pub(crate) fn quoted_list<S: AsRef<str>>(words: &[S]) -> String {
    let mut listed: Vec<_> =
        words.iter().take(MAX_LISTED).map(|word| format!("`{}`", word.as_ref())).collect();
    if words.len() > MAX_LISTED {
        listed.push(format!("and {} more", words.len() - MAX_LISTED));
    }
    listed.join(", ")
}

/// Returns a suggestion such as "did you mean `lines`?" if `word` is close to one of `candidates`,
/// or else the result of `fallback`.
pub(crate) fn hint<S: AsRef<str>>(
    word: &str,
    candidates: &[S],
    fallback: impl Fn() -> String,
) -> String {
    match closest_match(word, candidates) {
        Some(suggestion) => format!("did you mean `{suggestion}`?"),
        None => fallback(),
    }
}

/// Returns what people often mean by an unknown `key`, in a table with these valid `keys`.
pub(in crate::scenario) fn key_advice(key: &str, keys: &[String]) -> Option<&'static str> {
    let (right_key, advice) = match key {
        "failure" | "failures" | "outage" | "outages" => ("faults", "did you mean `faults`?"),
        "count" | "faxes" => ("batch", "did you mean `batch`?"),
        "name" => ("title", "did you mean `title`?"),
        "speed" | "baud" => ("modem", "did you mean `modem`?"),
        "duration" | "length" | "for" | "down-for" => {
            ("repair-after", "did you mean `repair-after`?")
        }
        "direction" => {
            ("from", "the direction follows from `from`; `from = \"remote\"` makes faxes incoming")
        }
        _ => return None,
    };
    keys.iter().any(|valid| valid == right_key).then_some(advice)
}

/// Returns `word` in the case and the terms of the documentation, to search that.
pub(crate) fn search_term(word: &str) -> String {
    let word = word.to_lowercase().replace("router", "bridge");
    word.replace("inbound", "incoming").replace("outbound", "outgoing")
}

/// Suggests the keys of `section` that have every word of the `unknown` key in their name, or in the first
/// sentence of their description. The earlier the words appear, the more likely the key.
pub(super) fn suggest_by_meaning(unknown: &str, section: &SectionDescription) -> Option<String> {
    const MAX_SUGGESTIONS: usize = 2;
    let term = search_term(unknown);
    let mut matches = Vec::new();
    for key in &section.keys {
        let name = &key.name;
        let text =
            format!("{name} {}", key.doc.split(". ").next().unwrap_or_default()).to_lowercase();
        let words: Vec<_> = text.split(|c: char| !c.is_alphanumeric()).collect();
        let position_of = |part: &str| words.iter().position(|word| word.starts_with(part));
        let positions: Option<Vec<_>> = term.split(['-', '_']).map(position_of).collect();
        matches.extend(positions.map(|positions| (positions[0], format!("`{name}`"))));
    }
    matches.stable_sort_by_key(|(position, _)| *position);
    let names: Vec<_> =
        matches.iter().take(MAX_SUGGESTIONS).map(|(_, name)| name.as_str()).collect();
    (term.len() >= 3 && !names.is_empty())
        .then(|| format!("did you mean {}?", join_with_or(&names)))
}

/// Returns the candidate with the smallest edit distance to `word`, ignoring case. Candidates that
/// differ too much for `word` to be a typo are not considered.
fn closest_match<'a, S: AsRef<str>>(word: &str, candidates: &'a [S]) -> Option<&'a str> {
    let word = word.to_lowercase();
    let length = word.chars().count();
    let max_distance = (length / 3).max(1);
    candidates
        .iter()
        .map(AsRef::as_ref)
        // The distance is slow to compute for a long word, and at least the difference in length.
        .filter(|candidate| length <= candidate.len() + max_distance)
        .map(|candidate| (strsim::damerau_levenshtein(&word, &candidate.to_lowercase()), candidate))
        .filter(|&(distance, candidate)| {
            distance <= max_distance && distance < candidate.chars().count()
        })
        .min_by_key(|&(distance, _)| distance)
        .map(|(_, candidate)| candidate)
}

/// Converts a Rust field name to its kebab-case key, dropping the `r#` of a raw identifier.
pub(in crate::scenario) fn key_for_field(field: &str) -> String {
    field.trim_prefix("r#").replace('_', "-")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn closest_match_accepts_typos_but_not_unrelated_words() {
        let known = ["lines", "lan", "low-water", "MH"];
        assert_eq!(closest_match("line", &known), Some("lines"));
        assert_eq!(closest_match("lnies", &known), Some("lines"));
        assert_eq!(closest_match("low_water", &known), Some("low-water"));
        assert_eq!(closest_match("mh", &known), Some("MH"));
        assert_eq!(closest_match("colour", &known), None);
        assert_eq!(closest_match("", &known), None);
    }

    #[test]
    fn long_lists_are_truncated() {
        let words: Vec<_> = (0..20).map(|number| format!("w{number}")).collect();
        assert!(quoted_list(&words).ends_with("`w11`, and 8 more"));
    }
}
