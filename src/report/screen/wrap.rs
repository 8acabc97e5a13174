//! Breaks text into the lines of a terminal.

use unicode_width::UnicodeWidthStr as _;

/// A line never starts with one of these words, because they belong to the number before them.
const UNITS: [&str; 7] = ["%", "±", "=", "s", "min", "h", "d"];

/// Splits `text` at spaces into lines of at most `width` columns. A word or a text between backticks that
/// is wider gets a line of its own, so that it can be pasted.
pub(crate) fn wrap(text: &str, width: usize) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for phrase in phrases(text) {
        match lines.last_mut() {
            Some(line) if line.width() + 1 + phrase.width() <= width => {
                line.push(' ');
                line.push_str(&phrase);
            }
            _ => lines.push(phrase),
        }
    }
    lines
}

/// Returns the parts of `text` between which a line may end.
pub(super) fn phrases(text: &str) -> Vec<String> {
    let mut phrases: Vec<String> = Vec::new();
    let mut backticks_left = text.matches('`').count();
    let mut is_quoted = false;
    for word in text.split([' ', '\n']) {
        let is_unit = UNITS.contains(&word.trim_end_matches([',', '.', ';', ':', ')']));
        match phrases.last_mut() {
            Some(phrase) if is_quoted || is_unit || phrase.ends_with(['±', '=']) => {
                phrase.push(' ');
                phrase.push_str(word);
            }
            _ if word.is_empty() => {}
            _ => phrases.push(word.to_owned()),
        }
        for _ in word.matches('`') {
            backticks_left -= 1;
            // A backtick without a partner quotes nothing.
            is_quoted = !is_quoted && backticks_left > 0;
        }
    }
    phrases
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn commands_and_quantities_stay_whole() {
        let text = "Try `faxsim run  a.toml`. It has 99 % in 10 min, ± 3.";
        assert_eq!(
            wrap(text, 9),
            ["Try", "`faxsim run  a.toml`.", "It has", "99 % in", "10 min, ± 3."]
        );
        assert_eq!(wrap("a `b c d", 4), ["a `b", "c d"]);
        assert_eq!(wrap("東京 大阪 x", 6), ["東京", "大阪 x"]);
    }

    proptest! {
        #[test]
        fn lines_fit_and_lose_nothing(
            words in prop::collection::vec("[a-cé東]{1,6}", 1..40),
            width in 12..60_usize,
        ) {
            let text = words.join(" ");
            let lines = wrap(&text, width);
            prop_assert_eq!(lines.join(" "), text);
            for line in lines {
                prop_assert!(line.chars().count() + line.matches('東').count() <= width);
            }
        }
    }
}
