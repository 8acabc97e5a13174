//! A short line-based diff of the first place where two texts differ.

use similar::{Algorithm, DiffTag, capture_diff_slices};

/// The number of matching lines shown before and after a difference.
const CONTEXT_LINES: usize = 3;

/// Maximum number of lines shown from the first difference on.
const MAX_DIFF_LINES: usize = 10;

/// How many lines of each text are compared, from the first difference on.
const LOOKAHEAD: usize = 50;

/// Shown in place of a line when one text has ended.
const END_MARKER: &str = "(the end)";

/// Returns the number of leading lines that match, and a diff of the first difference, with `-`
/// before lines of `expected` and `+` before lines of `actual`. Returns `None` if the texts are
/// equal.
pub(super) fn first_diff(expected: &[String], actual: &[String]) -> Option<(usize, Vec<String>)> {
    if expected == actual {
        return None;
    }
    let common_len =
        expected.iter().zip(actual).take_while(|(expected, actual)| expected == actual).count();
    let context = expected[common_len.saturating_sub(CONTEXT_LINES)..common_len].iter();
    let mut diff: Vec<_> = context.map(|line| format!("    {line}")).collect();
    let max_len = diff.len() + MAX_DIFF_LINES;
    let old = compared_lines(&expected[common_len..]);
    let new = compared_lines(&actual[common_len..]);
    for change in capture_diff_slices(Algorithm::Myers, &old, &new) {
        let removed = &old[change.old_range()];
        let added = &new[change.new_range()];
        if change.tag() == DiffTag::Equal {
            diff.extend(removed.iter().take(CONTEXT_LINES).map(|line| format!("    {line}")));
            if removed.len() >= CONTEXT_LINES {
                break;
            }
        } else {
            // A long replacement shows the start of both sides.
            let max_removed = MAX_DIFF_LINES - added.len().min(MAX_DIFF_LINES / 2);
            diff.extend(removed.iter().take(max_removed).map(|line| format!("  - {line}")));
            diff.extend(added.iter().map(|line| format!("  + {line}")));
        }
    }
    diff.truncate(max_len);
    Some((common_len, diff))
}

fn compared_lines(rest: &[String]) -> Vec<&str> {
    if rest.is_empty() {
        return vec![END_MARKER];
    }
    rest.iter().take(LOOKAHEAD).map(String::as_str).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Diffs two texts in which each character stands for a line, and joins the diff into one line.
    fn compact_diff(expected: &str, actual: &str) -> String {
        let [expected, actual] =
            [expected, actual].map(|text| text.chars().map(String::from).collect::<Vec<_>>());
        let lines = first_diff(&expected, &actual).map_or(Vec::new(), |(_, lines)| lines);
        lines.iter().map(|line| line.trim().replace(' ', "")).collect::<Vec<_>>().join(" ")
    }

    #[test]
    fn diff_shows_removed_and_added_lines_with_context() {
        assert_eq!(compact_diff("abcdefghij", "abcdefghij"), "");
        assert_eq!(compact_diff("abcdefghij", "abcdXfghij"), "b c d -e +X f g h");
        assert_eq!(compact_diff("abcdefghij", "abcdXefghij"), "b c d +X e f g");
        assert_eq!(compact_diff("abcdefghij", "abcdfghij"), "b c d -e f g h");
        assert_eq!(compact_diff("abcdefg", "ABCDEFG"), "-a -b -c -d -e +A +B +C +D +E");
        assert_eq!(compact_diff("abc", "acb"), "a +c b -c");
    }

    #[test]
    fn end_of_text_is_marked() {
        assert_eq!(compact_diff("ab", "a"), "a -b +(theend)");
        assert_eq!(compact_diff("a", "abc"), "a -(theend) +b +c");
        assert_eq!(compact_diff("", "abcdefghijkl"), "-(theend) +a +b +c +d +e +f +g +h +i");
    }
}
