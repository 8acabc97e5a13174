//! Renders sequence charts in Mermaid syntax, which many editors and code hosts display inside
//! Markdown.

use std::fmt::Write as _;

use super::sequence_svg::{Arrow, ArrowEnd, Row, SequenceChart};

/// Mermaid refuses to render a diagram with more characters than this.
const MAX_TEXT_SIZE: usize = 50_000;

/// Renders a chart, leaving out its state bars (the periods of calls and outages) and time gaps.
/// PSTN messages are dashed, and lost messages end in a cross. Rows beyond Mermaid's size limit are
/// omitted. The last line counts them, together with the `omitted_rows` that have already been cut.
pub(crate) fn write_truncated(
    &SequenceChart { names, rows, .. }: &SequenceChart<'_>,
    omitted_rows: u64,
) -> String {
    // Participant N has the ID `pN`. A note over the first and the last one spans them all.
    let all_participants = format!("p0,p{}", names.len().saturating_sub(1));
    let mut text = "sequenceDiagram\n".to_owned();
    for (index, name) in names.iter().enumerate() {
        let _ = writeln!(text, "  participant p{index} as {}", sanitise(name));
    }
    for (index, row) in rows.iter().enumerate() {
        let previous_len = text.len();
        let _ = match row {
            Row::Arrow(Arrow { at, from, to, letter, words: label, pstn, end }) => {
                let arrow_syntax = match (pstn, end) {
                    (false, ArrowEnd::Lost(_)) => "-x",
                    (true, ArrowEnd::Lost(_)) => "--x",
                    (false, _) => "->>",
                    (true, _) => "-->>",
                };
                let at = at.map_or(String::new(), |at| format!("{at} "));
                let letter = letter.map_or_default(|letter| format!("{letter} "));
                writeln!(text, "  p{from}{arrow_syntax}p{to}: {at}{letter}{}", sanitise(label))
            }
            Row::End(_) | Row::Gap(_) => Ok(()),
            Row::Mark { at, on: lifeline, words: label, .. } => {
                let lifeline = lifeline
                    .map_or_else(|| all_participants.clone(), |lifeline| format!("p{lifeline}"));
                writeln!(text, "  Note over {lifeline}: {at} {}", sanitise(label))
            }
            Row::Closing(label) => {
                writeln!(text, "  Note over {all_participants}: {}", sanitise(label))
            }
        };
        // The number of rows to report as omitted if the current row does not fit.
        let remaining_rows = (rows.len() - index) as u64 + omitted_rows;
        let truncation_note = format!(
            "  Note over {all_participants}: {remaining_rows} more not shown (Mermaid's size limit)\n"
        );
        // If more rows follow, reserve space for the truncation note in case one of them does not
        // fit.
        let reserved = if remaining_rows > 1 { truncation_note.len() } else { 0 };
        if text.len() + reserved > MAX_TEXT_SIZE {
            text.truncate(previous_len);
            return text + &truncation_note;
        }
    }
    if omitted_rows > 0 {
        let _ = writeln!(text, "  Note over {all_participants}: {omitted_rows} more not shown");
    }
    text
}

/// Replaces `;`, which ends a Mermaid statement, and `#`, which starts an entity code.
fn sanitise(text: &str) -> String {
    text.replace(';', ",").replace('#', "no. ")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::report::format::Timestamp;
    use crate::report::sequence::MarkKind;

    #[test]
    fn arrow_style_shows_medium_and_loss() {
        let arrow = |pstn, end| {
            let at = Some(Timestamp::Step(1));
            let words = "a; b".to_owned();
            Row::Arrow(Arrow { at, from: 0, to: 1, letter: Some('i'), words, pstn, end })
        };
        let mark = |on, words: &str| {
            let at = Timestamp::Step(2);
            let words = words.to_owned();
            Row::Mark { at, on, sign: MarkKind::News, words }
        };
        let rows = [
            arrow(false, ArrowEnd::Level),
            arrow(true, ArrowEnd::Arrives(1)),
            arrow(false, ArrowEnd::Lost(1)),
            Row::Gap("1 min".to_owned()),
            mark(Some(1), "stops"),
            mark(None, "lan11 fails"),
            Row::Closing("A law is broken.".to_owned()),
        ];
        let names = ["one".to_owned(), "two".to_owned()];
        let text = write_truncated(
            &SequenceChart { title: "Two", names: &names, rows: &rows, bars: &[] },
            0,
        );
        let expected = "sequenceDiagram\n  participant p0 as one\n  participant p1 as two\n  \
                        p0->>p1: step 1 i a, b\n  p0-->>p1: step 1 i a, b\n  p0-xp1: step 1 i a, b\n  \
                        Note over p1: step 2 stops\n  Note over p0,p1: step 2 \
                        lan11 fails\n  Note over p0,p1: A law is broken.\n";
        assert_eq!(text, expected);
    }

    #[test]
    fn output_stays_within_the_mermaid_size_limit() {
        let at = Timestamp::Step(2);
        let sign = MarkKind::News;
        let words = "stops".to_owned();
        let row = Row::Mark { at, on: Some(0), sign, words };
        let names = ["one".to_owned()];
        // 1,700 of these rows just fit into the size limit, and 1,730 just exceed it.
        for count in [1_700, 1_730, 5_000] {
            let rows = vec![row.clone(); count];
            let text = write_truncated(
                &SequenceChart { title: "", names: &names, rows: &rows, bars: &[] },
                0,
            );
            let shown = text.matches("stops").count();
            assert!(text.len() <= 50_000, "{count}: {}", text.len());
            if shown < count {
                let note = format!("{} more not shown", count - shown);
                assert!(text.lines().last().unwrap().contains(&note), "{count}: {shown}");
            }
            assert_eq!(shown < count, count > 1_700, "{count}: {shown}");
        }
    }
}
