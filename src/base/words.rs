//! English grammar for all messages and reports: plurals, lists and capitals.

/// Returns `singular` if `count` is one, and `plural` otherwise.
pub(crate) fn by_count<'w>(count: impl TryInto<u8>, singular: &'w str, plural: &'w str) -> &'w str {
    if matches!(count.try_into(), Ok(1)) { singular } else { plural }
}

/// Formats a count with a noun whose plural ends in "s": "1 page" or "2000 pages".
pub(crate) fn format_count(
    count: impl TryInto<u8> + Copy + std::fmt::Display,
    noun: &str,
) -> String {
    format!("{count} {noun}{}", by_count(count, "", "s"))
}

/// Formats `count` with thousands separators, followed by `singular` or `plural`: "1,000 callers gave up".
pub(crate) fn pluralise(count: u64, singular: &str, plural: &str) -> String {
    format!("{} {}", format_thousands(count), by_count(count, singular, plural))
}

/// Formats `count` with thousands separators.
pub(crate) fn format_thousands(count: u64) -> String {
    let digits = count.to_string();
    let mut text = String::new();
    for (index, digit) in digits.chars().enumerate() {
        if index > 0 && (digits.len() - index).is_multiple_of(3) {
            text.push(',');
        }
        text.push(digit);
    }
    text
}

/// Joins `items` with commas, and with `conjunction` before the last.
pub(crate) fn join_with(items: &[impl AsRef<str>], conjunction: &str) -> String {
    let items: Vec<&str> = items.iter().map(AsRef::as_ref).collect();
    match &items[..] {
        [] => String::new(),
        [only] => (*only).to_owned(),
        [leading @ .., last] => format!("{} {conjunction} {last}", leading.join(", ")),
    }
}

/// Joins `items` as in "a, b and c".
pub(crate) fn join_with_and(items: &[impl AsRef<str>]) -> String {
    join_with(items, "and")
}

/// Joins `items` as in "a, b or c".
pub(crate) fn join_with_or(items: &[impl AsRef<str>]) -> String {
    join_with(items, "or")
}

/// Joins `items` as in "a, b and c", or as in "a, b and 5 more" if there are more than `limit`.
pub(crate) fn join_truncated(mut items: Vec<String>, limit: usize) -> String {
    if items.len() > limit {
        let omitted = items.split_off(limit - 1).len();
        items.push(format!("{omitted} more"));
    }
    join_with_and(&items)
}

/// Converts the first letter of `text` to upper case.
pub(crate) fn capitalise(text: &str) -> String {
    let mut chars = text.chars();
    chars.next().map_or_else(String::new, |first| first.to_uppercase().chain(chars).collect())
}
