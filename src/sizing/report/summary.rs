//! Lays out the answer of `plan` for one screen.

use crate::base::words::pluralise;
use crate::report::format::warning;
use crate::report::model::{Table, Tone};
use crate::report::screen::{join_blocks, verdict_lines, wrap};

/// A summary leaves out the details beyond a terminal of 24 rows, less three for standard error and the prompt.
const MAX_ROWS: usize = 21;
const MAX_WORDS: usize = 200;

fn fits_screen(text: &str) -> bool {
    text.lines().count() <= MAX_ROWS && text.split_whitespace().count() <= MAX_WORDS
}

/// The answer of a command, in the order in which it is shown. A text between backticks is never broken.
#[derive(Clone, Debug)]
pub(crate) struct Summary {
    pub(crate) verdict: String,
    pub(crate) tone: Tone,
    /// The sentences that complete the verdict.
    pub(crate) lead: Vec<String>,
    pub(crate) tables: Vec<Table>,
    /// The findings on this site that could change a decision. They always show.
    pub(crate) findings: Vec<String>,
    /// Further findings, the most important first. They show as far as the screen allows.
    pub(crate) details: Vec<String>,
    /// The reasons to doubt the answer, without a label. They always show.
    pub(crate) warnings: Vec<String>,
    pub(crate) next_steps: Vec<String>,
}

impl Summary {
    /// Starts a summary whose verdict is the first of the `sentences`, and whose lead is the rest.
    pub(crate) fn new(sentences: Vec<String>, tone: Tone) -> Self {
        let mut sentences = sentences.into_iter();
        Self {
            verdict: sentences.next().unwrap_or_default(),
            tone,
            lead: sentences.collect(),
            tables: Vec::new(),
            findings: Vec::new(),
            details: Vec::new(),
            warnings: Vec::new(),
            next_steps: Vec::new(),
        }
    }

    /// Renders the summary with ANSI styles, for a terminal of `width` columns.
    pub(crate) fn render(&self, width: usize) -> String {
        join_blocks(&self.fitting_blocks(width))
    }

    /// Returns the blocks with as many details as the screen allows.
    fn fitting_blocks(&self, width: usize) -> Vec<Vec<String>> {
        let mut candidates = (1..=self.details.len()).rev().map(|shown| self.blocks(shown, width));
        candidates
            .find(|blocks| fits_screen(&join_blocks(blocks)))
            .unwrap_or_else(|| self.blocks(0, width))
    }

    /// Returns the lines of each paragraph or table. The last block has the next steps.
    fn blocks(&self, shown: usize, width: usize) -> Vec<Vec<String>> {
        let mut opening = verdict_lines(&self.verdict, self.tone, width);
        opening.extend(wrap(&self.lead.join(" "), width));
        let mut blocks = vec![opening];
        blocks.extend(self.tables.iter().map(|table| table.render(width)));

        let mut sentences = [&self.findings, &self.details[..shown]].concat();
        sentences.extend(self.warnings.iter().map(|sentence| warning(sentence)));
        blocks.push(sentences.iter().flat_map(|sentence| wrap(sentence, width)).collect());

        let rest = match self.details.len() - shown {
            0 => "the details".to_owned(),
            hidden => pluralise(hidden as u64, "more finding", "more findings"),
        };
        blocks.push(wrap(&format!("{} `--all` shows {rest}.", self.next_steps.join(" ")), width));

        blocks.retain(|lines| !lines.is_empty());
        blocks
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn details_give_way_but_findings_and_warnings_do_not() {
        let numbered = |noun: &str, count: usize| -> Vec<_> {
            (0..count).map(|number| format!("{noun} {number}.")).collect()
        };
        for count in 0..30 {
            let summary = Summary {
                findings: numbered("Finding", count / 2),
                warnings: numbered("doubt", count / 2),
                details: numbered("Detail", 30),
                ..Summary::new(vec!["Verdict.".to_owned()], Tone::Bad)
            };
            let text = summary.render(80);
            let shown = text.matches("Detail").count();
            assert_eq!(text.matches("Finding").count(), count / 2);
            assert_eq!(text.matches("doubt").count(), count / 2);
            assert!(shown == 0 || text.lines().count() == MAX_ROWS, "{text}");
            let hidden = (30 - shown).to_string();
            assert!(text.lines().last().unwrap().split(' ').any(|word| word == hidden), "{text}");
        }
    }
}
