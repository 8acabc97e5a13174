//! Golden sequences of messages, each with the patent's letter for it. `faxsim trace --format
//! letters` prints them, and people may write them by hand: a line a message, `from to letter way`,
//! and comments. A line `...` stands for any other messages. Never knows what a letter means.

use std::fmt;

use crate::protocol::Medium;
use crate::scenario::Scenario;
use crate::simulation::Departure;

/// A message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Letter {
    /// The line of the file, from 1.
    pub line: usize,
    /// The sender's name.
    pub from: String,
    /// The receiver's.
    pub to: String,
    /// Its letter.
    pub letter: char,
    /// It goes over the PSTN.
    pub pstn: bool,
    /// The comment behind `#`; may be empty.
    pub comment: String,
}

impl fmt::Display for Letter {
    /// Without its comment.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { from, to, letter, pstn, .. } = self;
        write!(f, "{from} {to} {letter} {}", if *pstn { "pstn" } else { "lan" })
    }
}

/// The line of a message that leaves.
pub fn line(scenario: &Scenario, departure: &Departure) -> String {
    let Departure { from, to, way, message, .. } = departure;
    let [from, to] = [from, to].map(|node| scenario.name_of(*node));
    let way = if *way == Medium::Pstn { "pstn" } else { "lan" };
    format!("{from} {to} {} {way}", message.letter())
}

/// The line that stands for any messages, or none.
const GAP: &str = "...";

/// Reads a file, without blank lines, gaps and comments.
pub fn parse(text: &str) -> Result<Vec<Letter>, String> {
    Ok(pieces(text)?.concat())
}

/// Reads a file as the pieces between its gaps.
pub(crate) fn pieces(text: &str) -> Result<Vec<Vec<Letter>>, String> {
    let mut pieces = vec![Vec::new()];
    for (number, line) in text.lines().enumerate() {
        let (said, comment) = line.split_once('#').unwrap_or((line, ""));
        match said.trim() {
            "" => continue,
            GAP => {
                pieces.push(Vec::new());
                continue;
            }
            _ => {}
        }
        let letter = letter(said, comment).ok_or_else(|| {
            format!(
                "line {}: `{}` is not of the form `from to letter route`, where the route is lan or pstn",
                number + 1,
                said.trim()
            )
        })?;
        let piece = pieces.last_mut().expect("there is a first one");
        piece.push(Letter { line: number + 1, ..letter });
    }
    Ok(pieces)
}

/// The number of the first piece that is missing in a run's messages, and after how many messages
/// it was sought. What stands before the first gap must begin the run, and what stands behind the
/// last one must end it.
pub(crate) fn missing(pieces: &[Vec<Letter>], run: &[String]) -> Option<(usize, usize)> {
    let mut after = 0;
    for (number, piece) in pieces.iter().enumerate() {
        let piece: Vec<_> = piece.iter().map(ToString::to_string).collect();
        let (begins, ends) = (number == 0, number + 1 == pieces.len());
        let is_open = ends && !begins && piece.is_empty();
        let last = run.len().checked_sub(piece.len());
        let is_place = |place: usize| {
            (!begins || place == 0)
                && (!ends || is_open || Some(place) == last)
                && run[place..].starts_with(&piece)
        };
        match last.and_then(|last| (after..=last).find(|place| is_place(*place))) {
            Some(place) => after = place + piece.len(),
            None => return Some((number, after)),
        }
    }
    None
}

fn letter(said: &str, comment: &str) -> Option<Letter> {
    let words: Vec<_> = said.split_whitespace().collect();
    let [from, to, letter, way] = words[..] else { return None };
    let mut signs = letter.chars();
    let (Some(letter), None) = (signs.next(), signs.next()) else { return None };
    let pstn = match way {
        "lan" => false,
        "pstn" => true,
        _ => return None,
    };
    let (from, to, comment) = (from.to_owned(), to.to_owned(), comment.trim().to_owned());
    Some(Letter { line: 0, from, to, letter, pstn, comment })
}

/// Whether a file has comments or gaps, which would be lost if it were written anew.
pub fn has_comments(text: &str) -> bool {
    text.contains('#') || text.lines().any(|line| line.trim() == GAP)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn comments_and_blanks_are_no_messages() {
        let text =
            "# Figure 3\n\npc52  server14 a lan   # [0029] image data\nserver14 fax57 k pstn\n";
        let letters = parse(text).unwrap();
        let lines: Vec<_> = letters.iter().map(ToString::to_string).collect();
        assert_eq!(lines, ["pc52 server14 a lan", "server14 fax57 k pstn"]);
        assert_eq!((letters[0].line, letters[0].comment.as_str()), (3, "[0029] image data"));
        assert_eq!(letters[1].comment, "");
        assert!(has_comments(text) && !has_comments(&lines.join("\n")));
    }

    #[test]
    fn any_messages_may_be_in_a_gap() {
        let run = ["a b a lan", "b c i lan", "c b j lan", "b a m lan"].map(str::to_owned);
        let missing = |text: &str| missing(&pieces(text).unwrap(), &run);
        let whole = run.join("\n");
        for text in [
            &*whole,
            "...",
            "a b a lan\n...\nb a m lan",
            "...\nb c i lan\nc b j lan\n ... # and so on\n",
            "a b a lan\n...\n...\nc b j lan\n...",
        ] {
            assert_eq!(missing(text), None, "{text}");
        }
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
        assert!(has_comments("a b a lan\n...\n") && !has_comments(&whole));
    }

    #[test]
    fn what_is_no_message_is_named_with_its_line() {
        for line in ["pc52 server14 a", "a b cc lan", "a b c wire", "a b c lan lost"] {
            let said = parse(&format!("\n{line}\n")).unwrap_err();
            assert!(said.starts_with(&format!("line 2: `{line}` is not ")), "{said}");
        }
    }
}
