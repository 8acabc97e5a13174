//! Splits headings and cells into words, so that `Fairfax` is not taken for `fax`, nor `client` for
//! `CLI`.

/// The most characters of the input that a message quotes.
const MAX_QUOTED_CHARS: usize = 40;

/// Returns the words of `text` in lower case. A word ends at punctuation, between letters and
/// digits, and where the case changes, as in `startTime`, `RxFAX` and `SIPStatus`.
pub(crate) fn split(text: &str) -> Vec<String> {
    let mut words: Vec<String> = Vec::new();
    let mut chars = text.chars().peekable();
    let mut previous = ' ';
    while let Some(current) = chars.next() {
        if current.is_alphanumeric() {
            let precedes_lower_case = chars.peek().is_some_and(|next| next.is_lowercase());
            let starts_word = !previous.is_alphanumeric()
                || previous.is_numeric() != current.is_numeric()
                || current.is_uppercase() && (previous.is_lowercase() || precedes_lower_case);
            match words.last_mut() {
                Some(word) if !starts_word => word.extend(current.to_lowercase()),
                _ => words.push(current.to_lowercase().collect()),
            }
        }
        previous = current;
    }
    words
}

/// Returns `text` without the spaces around it, and without the NULs with which an export can pad a
/// cell, or a crash a log.
pub(crate) fn trim_padding(text: &str) -> &str {
    text.trim_matches(|c: char| c.is_whitespace() || c == '\0')
}

/// Returns `text` in lower case, without spaces and punctuation.
pub(crate) fn squeeze(text: &str) -> String {
    text.chars().filter(|c| c.is_alphanumeric()).flat_map(char::to_lowercase).collect()
}

/// Returns the form in which a cell is compared with a word that the user has explained. Signs
/// matter in a cell without letters, such as `-1` or `✓`.
pub(crate) fn lookup_key(text: &str) -> String {
    if text.contains(char::is_alphabetic) { squeeze(text) } else { text.trim().to_owned() }
}

/// Returns whether `word` is in `list`, whose entries are separated by spaces.
pub(crate) fn is_in(list: &str, word: &str) -> bool {
    list.split(' ').any(|entry| entry == word)
}

/// Returns `path` without its folders.
pub(crate) fn file_name(path: &str) -> &str {
    path.rsplit(['/', '\\']).next().unwrap_or(path)
}

/// Returns the sheet in a name such as `calls.xlsx[March]`.
pub(crate) fn sheet_name(path: &str) -> Option<&str> {
    Some(path.strip_suffix(']')?.rsplit_once('[')?.1)
}

/// Prepares input for quoting in a message: shortens it and blanks its control characters.
pub(crate) fn shorten(text: &str) -> String {
    let mut chars = text.chars().map(|c| if c.is_control() { ' ' } else { c });
    let start: String = chars.by_ref().take(MAX_QUOTED_CHARS).collect();
    if chars.next().is_some() { start + "..." } else { start }
}

/// Shortens the input that `message` quotes between its first backtick and the last one that
/// `terminator` follows.
pub(crate) fn shorten_quoted(message: &str, terminator: &str) -> String {
    let parts = message.split_once('`').and_then(|(before, rest)| {
        let (quoted, after) = rest.rsplit_once(&format!("`{terminator}"))?;
        Some(format!("{before}`{}`{terminator}{after}", shorten(quoted)))
    });
    parts.unwrap_or_else(|| message.to_owned())
}

/// Returns whether `text` has a word for fax: `fax`, a compound such as `Faxgerät`, `Telefax` or
/// `rxfax`, or `T.38` (fax over IP). A negated word, as in `Non-fax`, does not count.
pub(crate) fn mentions_fax(text: &str) -> bool {
    const PREFIXES: &str = "rx tx send receive recv in out to e i ip pc web mail tele iax sip voip \
                            virtual hyla avant right david";
    let has = |part: &[u8]| text.as_bytes().windows(3).any(|it| it.eq_ignore_ascii_case(part));
    // Most cells end here, without an allocation.
    if !has(b"fax") && !has(b"t38") && !has(b".38") {
        return false;
    }
    let words = split(text);
    let is_fax = |word: &String| {
        word.split_once("fax")
            .is_some_and(|(prefix, _)| prefix.is_empty() || is_in(PREFIXES, prefix))
    };
    if words.windows(2).any(|pair| is_in("no non not kein nicht", &pair[0]) && is_fax(&pair[1])) {
        return false;
    }
    // A hexadecimal identifier cannot contain a `t`.
    words.iter().any(is_fax) || words.windows(2).any(|pair| pair[0] == "t" && pair[1] == "38")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fax_is_matched_as_a_word() {
        for text in [
            "Fax",
            "RxFAX",
            "txfax",
            "ReceiveFAX",
            "ext-fax",
            "fax2",
            "Telefax",
            "T.38",
            "t38modem",
        ] {
            assert!(mentions_fax(text), "{text}");
        }
        for text in ["FAIRFAX VA", "Halifax", "Equifax", "Ext.38", "unit38", "10.0.0.38", "T.380"] {
            assert!(!mentions_fax(text), "{text}");
        }
    }

    #[test]
    fn long_input_is_shortened() {
        let message = format!("field 2: `{}` is not a date", "é`\n".repeat(1_000));
        let short = shorten_quoted(&message, " is not");
        assert!(short.ends_with("...` is not a date") && short.len() < 100, "{short}");
        assert!(!short.contains('\n'));
    }
}
