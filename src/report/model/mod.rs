//! The answer of a command, as one value. `screen` renders it for a terminal and `page::render` as HTML, and neither
//! knows a command.
//!
//! An answer is a verdict, a line of context, tables whose rows follow from the scenario, and at most one next step.
//! Whatever repeats is a table, and a figure that a table has is not told again in words.

mod chart;
mod number;
mod table;

use maud::Html;

pub(crate) use self::chart::{Chart, PlottedValue, Width};
pub(crate) use self::number::{Number, Unit};
pub(crate) use self::table::{Cell, INDENT, MISS_MARK, Table};
use super::format::abbreviate;
use crate::base::words::capitalise;
use crate::record::sizing::TargetVerdict;

/// In all texts, a key, an option or a command stands between backticks.
#[derive(Clone, Debug, Default)]
pub(crate) struct Report {
    /// One sentence, with its deciding figure.
    pub(crate) verdict: String,
    pub(crate) tone: Tone,
    /// Says what was simulated.
    pub(crate) context: String,
    /// The blocks that are always shown. Their tables fit one screen.
    pub(crate) answer: Vec<Block>,
    /// The reasons to doubt the answer.
    pub(crate) warnings: Vec<String>,
    pub(crate) next_step: Option<String>,
    /// The sections that `--all` adds, and that a page folds.
    pub(crate) details: Vec<Section>,
}

impl Report {
    /// Joins a scenario's `title`, which may be empty, and the `facts` of its runs into one line of context.
    pub(crate) fn context_line(title: &str, facts: &str) -> String {
        const WIDTH: usize = 78;
        const MIN_TITLE_WIDTH: usize = 16;
        if title.is_empty() {
            return capitalise(facts);
        }
        format!(
            "{}: {facts}",
            abbreviate(title, WIDTH.saturating_sub(facts.len()).max(MIN_TITLE_WIDTH))
        )
    }

    /// Adds `blocks` to the section with this `title`, which is created if necessary.
    pub(crate) fn add_details<B: Into<Block>>(
        &mut self,
        title: &str,
        blocks: impl IntoIterator<Item = B>,
    ) {
        for block in blocks {
            match self.details.iter_mut().find(|section| section.title == title) {
                Some(section) => section.blocks.push(block.into()),
                None => {
                    self.details
                        .push(Section { title: title.to_owned(), blocks: vec![block.into()] });
                }
            }
        }
    }

    pub(crate) fn charts(&self) -> impl Iterator<Item = &Chart> {
        let details = self.details.iter().flat_map(|section| &section.blocks);
        self.answer.iter().chain(details).filter_map(|block| match block {
            Block::Chart(chart) => Some(chart),
            _ => None,
        })
    }
}

#[derive(Clone, Debug)]
pub(crate) struct Section {
    pub(crate) title: String,
    pub(crate) blocks: Vec<Block>,
}

/// A terminal shows only paragraphs, tables and commands.
#[derive(Clone, Debug)]
pub(crate) enum Block {
    Paragraph(String),
    Table(Table),
    /// A command, or other text whose layout matters.
    Command(String),
    Chart(Chart),
    /// A table that is folded under its caption, such as the events of one fax.
    Log(Table),
    Animation(Html),
    /// Links to these files in the folder of the page.
    Files(Vec<String>),
}

impl From<String> for Block {
    fn from(paragraph: String) -> Self {
        Self::Paragraph(paragraph)
    }
}

impl From<Table> for Block {
    fn from(table: Table) -> Self {
        Self::Table(table)
    }
}

impl From<Chart> for Block {
    fn from(chart: Chart) -> Self {
        Self::Chart(chart)
    }
}

/// The meaning of a verdict or a cell, which its colour repeats.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Tone {
    #[default]
    Neutral,
    Good,
    Doubtful,
    Bad,
}

impl From<TargetVerdict> for Tone {
    fn from(verdict: TargetVerdict) -> Self {
        match verdict {
            TargetVerdict::Yes => Self::Good,
            TargetVerdict::Undecided => Self::Doubtful,
            TargetVerdict::No => Self::Bad,
        }
    }
}
