//! Expected message sequences, in which each message is identified by its letter: a one-character
//! code for its type, taken from the patent if the message appears there.
//! `faxsim trace --format letters` prints such sequences, and they can be written by hand.
//!
//! Each line is one message, `from to letter route`, with an optional `#` comment. The `route`
//! field is the medium that carries the message: `lan` or `pstn`. A gap, written as the line `...`,
//! matches any number of messages.

use std::fmt;

use crate::protocol::Medium;
use crate::scenario::Scenario;
use crate::simulation::Departure;

/// One message in an expected sequence.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ExpectedMessage {
    /// The line number in the file, starting at 1.
    pub line: usize,
    /// The sender's name.
    pub from: String,
    /// The receiver's name.
    pub to: String,
    /// The one-character code for the message's type.
    pub letter: char,
    /// Whether the message goes over the PSTN.
    pub pstn: bool,
    /// The comment after `#`, which may be empty.
    pub comment: String,
}

impl ExpectedMessage {
    /// Returns the number of a paragraph, such as `[0039]`, if the comment starts with one.
    pub(crate) fn paragraph(&self) -> Option<&str> {
        let (number, _) = self.comment.strip_prefix('[')?.split_once(']')?;
        let is_number =
            (1..=4).contains(&number.len()) && number.bytes().all(|byte| byte.is_ascii_digit());
        is_number.then(|| &self.comment[..number.len() + 2])
    }
}

impl fmt::Display for ExpectedMessage {
    /// Formats the message without its comment.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { from, to, letter, pstn, .. } = self;
        write!(f, "{from} {to} {letter} {}", if *pstn { "pstn" } else { "lan" })
    }
}

/// Formats a sent message as a line of a sequence.
pub(crate) fn format_line(scenario: &Scenario, departure: &Departure) -> String {
    format_named_line(scenario, departure, &departure.message.letter())
}

/// Like [`format_line`], with `name` in place of the letter.
pub(super) fn format_named_line(
    scenario: &Scenario,
    departure: &Departure,
    name: &dyn std::fmt::Display,
) -> String {
    let Departure { from, to, way: medium, .. } = departure;
    let [from, to] = [from, to].map(|node| scenario.name_of(*node));
    let medium = if *medium == Medium::Pstn { "pstn" } else { "lan" };
    format!("{from} {to} {name} {medium}")
}

/// The line that matches zero or more messages.
const GAP: &str = "...";

/// Parses a sequence file, skipping blank lines, gaps and comment lines.
pub(crate) fn parse(text: &str) -> Result<Vec<ExpectedMessage>, String> {
    Ok(parse_segments(text)?.concat())
}

/// Parses a sequence file into the segments between its gaps.
pub(crate) fn parse_segments(text: &str) -> Result<Vec<Vec<ExpectedMessage>>, String> {
    let mut segments = vec![Vec::new()];
    for (index, line) in text.lines().enumerate() {
        let (content, comment) = line.split_once('#').unwrap_or((line, ""));
        match content.trim() {
            "" => continue,
            GAP => {
                segments.push(Vec::new());
                continue;
            }
            _ => {}
        }
        let message = parse_message(content, comment).ok_or_else(|| {
            format!(
                "line {}: `{}` is not of the form `from to letter route`, where the route is lan or pstn",
                index + 1,
                content.trim()
            )
        })?;
        let segment = segments.last_mut().expect("there is always at least one segment");
        segment.push(ExpectedMessage { line: index + 1, ..message });
    }
    Ok(segments)
}

/// A segment that a run lacks.
#[derive(Clone, Copy, Debug)]
pub(crate) struct MissingSegment {
    index: usize,
    /// The position in the run at which the search for the segment began.
    search_from: usize,
}

/// If a segment is missing from `run`, returns its index and the position at which the search for it began.
pub(crate) fn find_missing_segment(
    segments: &[Vec<ExpectedMessage>],
    run: &[String],
) -> Option<(usize, usize)> {
    locate_segments(segments, run).err().map(|missing| (missing.index, missing.search_from))
}

/// Matches `segments`, in order, against the message lines in `run`, and returns the position of each.
/// The first segment must match at the start of the run, and the last segment at the end.
pub(crate) fn locate_segments(
    segments: &[Vec<ExpectedMessage>],
    run: &[String],
) -> Result<Vec<usize>, MissingSegment> {
    let mut starts = Vec::new();
    let mut search_from = 0;
    for (index, segment) in segments.iter().enumerate() {
        let segment: Vec<_> = segment.iter().map(ToString::to_string).collect();
        let is_first = index == 0;
        let is_last = index + 1 == segments.len();
        let is_trailing_gap = is_last && !is_first && segment.is_empty();
        let last_start = run.len().checked_sub(segment.len());
        let matches_at = |start: usize| {
            (!is_first || start == 0)
                && (!is_last || is_trailing_gap || Some(start) == last_start)
                && run[start..].starts_with(&segment)
        };
        match last_start
            .and_then(|last_start| (search_from..=last_start).find(|start| matches_at(*start)))
        {
            Some(start) => {
                starts.push(start);
                search_from = start + segment.len();
            }
            None => return Err(MissingSegment { index, search_from }),
        }
    }
    Ok(starts)
}

/// Parses one message. The caller fills in the line number.
fn parse_message(content: &str, comment: &str) -> Option<ExpectedMessage> {
    let fields: Vec<_> = content.split_whitespace().collect();
    let [from, to, letter, medium] = fields[..] else { return None };
    let mut chars = letter.chars();
    let (Some(letter), None) = (chars.next(), chars.next()) else { return None };
    let pstn = match medium {
        "lan" => false,
        "pstn" => true,
        _ => return None,
    };
    let from = from.to_owned();
    let to = to.to_owned();
    let comment = comment.trim().to_owned();
    Some(ExpectedMessage { line: 0, from, to, letter, pstn, comment })
}

/// Returns whether a file has comments or gaps, which regenerating it would lose.
pub(crate) fn has_comments(text: &str) -> bool {
    text.contains('#') || text.lines().any(|line| line.trim() == GAP)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn comments_and_blank_lines_are_skipped() {
        let text =
            "# Figure 3\n\npc52  server14 a lan   # [0029] image data\nserver14 fax57 k pstn\n";
        let messages = parse(text).unwrap();
        let lines: Vec<_> = messages.iter().map(ToString::to_string).collect();
        assert_eq!(lines, ["pc52 server14 a lan", "server14 fax57 k pstn"]);
        assert_eq!((messages[0].line, messages[0].comment.as_str()), (3, "[0029] image data"));
        assert_eq!(messages[1].comment, "");
        assert!(has_comments(text) && !has_comments(&lines.join("\n")));
    }

    #[test]
    fn gap_matches_any_messages() {
        // Each line is `from to letter route`, and the nodes are named `a`, `b` and `c`.
        let run = ["a b a lan", "b c i lan", "c b j lan", "b a m lan"].map(str::to_owned);
        let missing = |text: &str| find_missing_segment(&parse_segments(text).unwrap(), &run);
        let full_text = run.join("\n");
        for text in [
            &*full_text,
            "...",
            "a b a lan\n...\nb a m lan",
            "...\nb c i lan\nc b j lan\n ... # and so on\n",
            "a b a lan\n...\n...\nc b j lan\n...",
        ] {
            assert_eq!(missing(text), None, "{text}");
        }
        // Each `expected` is the missing segment's index, and the position in `run` at which the
        // search for it began.
        for (text, expected) in [
            ("", (0, 0)),
            ("a b a lan", (0, 0)),
            ("b c i lan\n...", (0, 0)),
            ("a b a lan\n...\nc b j lan", (1, 1)),
            ("...\nc b j lan\n...\nb c i lan\n...", (2, 3)),
            ("...\nb c i lan\nb a m lan\n...", (1, 0)),
        ] {
            assert_eq!(missing(text), Some(expected), "{text}");
        }
        assert_eq!(parse("a b a lan\n...\nb a m lan").unwrap().len(), 2);
        assert!(has_comments("a b a lan\n...\n") && !has_comments(&full_text));
    }

    #[test]
    fn malformed_line_is_reported_with_its_number() {
        for line in ["pc52 server14 a", "a b cc lan", "a b c wire", "a b c lan lost"] {
            let error = parse(&format!("\n{line}\n")).unwrap_err();
            assert!(error.starts_with(&format!("line 2: `{line}` is not ")), "{error}");
        }
    }
}
