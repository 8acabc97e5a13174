//! A short line-based diff of the first place where two texts differ.

use crate::ordering::StableSort as _;

/// The number of matching lines shown before and after a difference.
const CONTEXT_LINES: usize = 3;

/// Maximum number of lines shown from the first difference on.
const MAX_DIFF_LINES: usize = 10;

/// How many lines ahead to look for a differing line in the other text. If it is found there, the
/// lines before it count as added or removed, and the line itself as unchanged.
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
    let (max_len, mut consecutive_matches) = (diff.len() + MAX_DIFF_LINES, 0);
    let (mut expected, mut actual) = (&expected[common_len..], &actual[common_len..]);
    let appears_soon =
        |line: &String, text: &[String]| text.iter().take(LOOKAHEAD).any(|it| it == line);
    while diff.len() < max_len && consecutive_matches < CONTEXT_LINES {
        match (expected, actual) {
            ([old, old_rest @ ..], [new, new_rest @ ..]) if old == new => {
                diff.push(format!("    {old}"));
                (expected, actual, consecutive_matches) =
                    (old_rest, new_rest, consecutive_matches + 1);
                continue;
            }
            ([old, old_rest @ ..], [new, new_rest @ ..]) => {
                // If `old` reappears soon, `new` was inserted. Otherwise `old` was removed. If
                // `new` does not reappear either, it replaced `old`.
                let is_insertion = appears_soon(old, new_rest);
                if !is_insertion {
                    diff.push(format!("  - {old}"));
                    expected = old_rest;
                }
                if is_insertion || !appears_soon(new, old_rest) {
                    diff.push(format!("  + {new}"));
                    actual = new_rest;
                }
            }
            ([], []) => break,
            // Exactly one of the texts has ended.
            (old_rest, new_rest) => {
                let mark_all = |sign: char, lines: &[String]| {
                    let end = [END_MARKER.to_owned()];
                    let lines = if lines.is_empty() { &end } else { lines };
                    lines.iter().map(|line| format!("  {sign} {line}")).collect::<Vec<_>>()
                };
                diff.extend(
                    mark_all('-', old_rest)
                        .into_iter()
                        .chain(mark_all('+', new_rest))
                        .take(MAX_DIFF_LINES),
                );
                break;
            }
        }
        consecutive_matches = 0;
    }
    diff.truncate(max_len);
    // Within each changed block, list the removed lines before the added ones.
    let is_context_line = |line: &String| line.starts_with("    ");
    for lines in
        diff.chunk_by_mut(|previous, next| is_context_line(previous) == is_context_line(next))
    {
        lines.stable_sort_by_key(|line| line.starts_with("  +"));
    }
    Some((common_len, diff))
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
        assert_eq!(compact_diff("abc", "acb"), "a +c b -c +(theend)");
    }

    #[test]
    fn end_of_text_is_marked() {
        assert_eq!(compact_diff("ab", "a"), "a -b +(theend)");
        assert_eq!(compact_diff("a", "abc"), "a -(theend) +b +c");
        assert_eq!(compact_diff("", "abcdefghijkl"), "-(theend) +a +b +c +d +e +f +g +h +i");
    }
}
