//! Shortens the input that an error message quotes. This works on the finished message, so that no
//! message needs to take care of its own.

use std::borrow::Cow;

/// Messages up to this many bytes are left alone.
const MAX_PLAIN_BYTES: usize = 300;
/// The most characters of a quotation or word. Real paths and expressions are shorter.
const MAX_QUOTED_CHARS: usize = 200;
/// The most characters of a line. This catches input that has spaces but no quotation marks.
const MAX_LINE_CHARS: usize = 1_000;
/// The most lines of a message.
const MAX_LINES: usize = 100;

/// Returns `message` without the middle of any overlong quotation, word or line.
pub(crate) fn shorten_message(message: String) -> String {
    if message.len() <= MAX_PLAIN_BYTES {
        return message;
    }
    let pieces = message.split('`').enumerate().map(|(index, piece)| match index % 2 {
        1 => shorten_quote(piece),
        _ => piece.into(),
    });
    let message = pieces.collect::<Vec<_>>().join("`");
    let shorten_line = |line: &str| {
        let words: Vec<_> = line.split(' ').map(shorten_quote).collect();
        cut_middle(&words.join(" "), MAX_LINE_CHARS).into_owned()
    };
    let mut lines: Vec<_> = message.split('\n').map(shorten_line).collect();
    if lines.len() > MAX_LINES {
        lines.splice(MAX_LINES / 2..lines.len() - MAX_LINES / 2, ["...".to_owned()]);
    }
    lines.join("\n")
}

/// Returns `text`, without its middle if it is too long to quote.
pub(super) fn shorten_quote(text: &str) -> Cow<'_, str> {
    cut_middle(text, MAX_QUOTED_CHARS)
}

/// Keeps the end as well, because that has a path's file name and a message's advice.
fn cut_middle(text: &str, max_chars: usize) -> Cow<'_, str> {
    if text.chars().nth(max_chars).is_none() {
        return text.into();
    }
    let kept = (max_chars - "...".len()) / 2;
    let head = text.char_indices().nth(kept).map_or(0, |(at, _)| at);
    let tail = text.char_indices().nth_back(kept - 1).map_or(0, |(at, _)| at);
    format!("{}...{}", &text[..head], &text[tail..]).into()
}
