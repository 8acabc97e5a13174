//! Where two texts begin to differ, line by line, old beside new. Never knows what they say.

use crate::ordering::StableSort as _;

/// Lines that are shown before a difference, and after it.
const AROUND: usize = 3;

/// At most so many lines are shown from the first difference on.
const MOST: usize = 10;

/// A line that comes again within so many has moved.
const NEAR: usize = 50;

/// What stands where a text has no more lines.
const END: &str = "(the end)";

/// How many lines are the same at the beginning, and the lines in which the texts begin to differ, with `-`
/// before those that were there and `+` before those that are. `None` where all are the same.
pub(super) fn difference(before: &[String], now: &[String]) -> Option<(usize, Vec<String>)> {
    if before == now {
        return None;
    }
    let same = before.iter().zip(now).take_while(|(before, now)| before == now).count();
    let around = before[same.saturating_sub(AROUND)..same].iter();
    let mut shown: Vec<_> = around.map(|line| format!("    {line}")).collect();
    let (full, mut alike) = (shown.len() + MOST, 0);
    let (mut before, mut now) = (&before[same..], &now[same..]);
    let comes = |line: &String, text: &[String]| text.iter().take(NEAR).any(|it| it == line);
    while shown.len() < full && alike < AROUND {
        match (before, now) {
            ([old, olds @ ..], [new, news @ ..]) if old == new => {
                shown.push(format!("    {old}"));
                (before, now, alike) = (olds, news, alike + 1);
                continue;
            }
            ([old, olds @ ..], [new, news @ ..]) => {
                let stays = comes(old, news);
                if !stays {
                    shown.push(format!("  - {old}"));
                    before = olds;
                }
                if stays || !comes(new, olds) {
                    shown.push(format!("  + {new}"));
                    now = news;
                }
            }
            ([], []) => break,
            (olds, news) => {
                let all = |sign: char, lines: &[String]| {
                    let end = [END.to_owned()];
                    let lines = if lines.is_empty() { &end } else { lines };
                    lines.iter().map(|line| format!("  {sign} {line}")).collect::<Vec<_>>()
                };
                shown.extend(all('-', olds).into_iter().chain(all('+', news)).take(MOST));
                break;
            }
        }
        alike = 0;
    }
    shown.truncate(full);
    // What was there together stands together, and then what is there.
    let is_same = |line: &String| line.starts_with("    ");
    for lines in shown.chunk_by_mut(|one, next| is_same(one) == is_same(next)) {
        lines.stable_sort_by_key(|line| line.starts_with("  +"));
    }
    Some((same, shown))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The same of two texts whose lines are single letters, in one line.
    fn shown(before: &str, now: &str) -> String {
        let [before, now] =
            [before, now].map(|text| text.chars().map(String::from).collect::<Vec<_>>());
        let lines = difference(&before, &now).map_or(Vec::new(), |(_, lines)| lines);
        lines.iter().map(|line| line.trim().replace(' ', "")).collect::<Vec<_>>().join(" ")
    }

    #[test]
    fn old_lines_stand_beside_new_ones() {
        assert_eq!(shown("abcdefghij", "abcdefghij"), "");
        assert_eq!(shown("abcdefghij", "abcdXfghij"), "b c d -e +X f g h");
        assert_eq!(shown("abcdefghij", "abcdXefghij"), "b c d +X e f g");
        assert_eq!(shown("abcdefghij", "abcdfghij"), "b c d -e f g h");
        assert_eq!(shown("abcdefg", "ABCDEFG"), "-a -b -c -d -e +A +B +C +D +E");
        assert_eq!(shown("abc", "acb"), "a +c b -c +(theend)");
    }

    #[test]
    fn the_end_of_a_text_is_shown_as_such() {
        assert_eq!(shown("ab", "a"), "a -b +(theend)");
        assert_eq!(shown("a", "abc"), "a -(theend) +b +c");
        assert_eq!(shown("", "abcdefghijkl"), "-(theend) +a +b +c +d +e +f +g +h +i");
    }
}
