//! Renders a [`Report`] for a terminal. This module owns the width and the colours. `table` fits tables, and `wrap`
//! breaks lines.

mod table;
mod wrap;

use anstyle::{AnsiColor, Style};

pub(crate) use self::wrap::wrap;
use super::format::warning;
use super::model::{Block, Report, Tone};

const BOLD: Style = Style::new().bold();

/// The way in which a report is printed.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Screen<'a> {
    pub(crate) width: usize,
    /// Whether the details follow the answer.
    pub(crate) shows_all: bool,
    /// The path of the report's page, if one has been written.
    pub(crate) page: Option<&'a str>,
}

impl Screen<'_> {
    /// Returns the verdict, the context and the first block, with which the text of [`Self::render`] starts.
    pub(crate) fn render_opening(self, report: &Report) -> String {
        join_blocks(&self.paragraphs(report, 1))
    }

    /// Returns the lines of the verdict with its context, and those of so many `blocks` of the answer.
    fn paragraphs(self, report: &Report, blocks: usize) -> Vec<Vec<String>> {
        let width = self.width;
        let mut paragraphs = vec![
            [verdict_lines(&report.verdict, report.tone, width), wrap(&report.context, width)]
                .concat(),
        ];
        for block in report.answer.iter().take(blocks) {
            paragraphs.push(match block {
                Block::Table(table) => table.render(width),
                _ => self.detail_lines(block),
            });
        }
        paragraphs
    }

    /// Returns the text with ANSI styles.
    pub(crate) fn render(self, report: &Report) -> String {
        let width = self.width;
        let mut paragraphs = self.paragraphs(report, usize::MAX);
        let mut ending: Vec<_> =
            report.warnings.iter().flat_map(|sentence| wrap(&warning(sentence), width)).collect();
        let mut sentences = Vec::from_iter(report.next_step.clone());
        let location = self.page.map(|path| format!("The report is {path}."));
        if !self.shows_all {
            let hint = "`--report DIR` draws the charts.".to_owned();
            sentences.extend(location.clone().or(sentences.is_empty().then_some(hint)));
            sentences.push("`--all` shows the details.".to_owned());
        }
        ending.extend(wrap(&sentences.join(" "), width));
        paragraphs.push(ending);
        if self.shows_all {
            for section in &report.details {
                let blocks: Vec<_> =
                    section.blocks.iter().map(|block| self.detail_lines(block)).collect();
                if blocks.iter().any(|lines| !lines.is_empty()) {
                    paragraphs.push(vec![format!("{BOLD}== {} =={BOLD:#}", section.title)]);
                    paragraphs.extend(blocks);
                }
            }
            paragraphs.push(Vec::from_iter(location));
        }
        paragraphs.retain(|lines| !lines.is_empty());
        join_blocks(&paragraphs)
    }

    fn detail_lines(self, block: &Block) -> Vec<String> {
        match block {
            Block::Paragraph(text) => wrap(text, self.width),
            Block::Table(table) => table.render_whole(self.width),
            Block::Command(command) => vec![format!("  {command}")],
            Block::Chart(_) | Block::Log(_) | Block::Animation(_) | Block::Files(_) => Vec::new(),
        }
    }
}

fn style_of(tone: Tone) -> Style {
    match tone {
        Tone::Neutral => Style::new(),
        Tone::Good => AnsiColor::Green.on_default(),
        Tone::Doubtful => AnsiColor::Yellow.on_default(),
        Tone::Bad => AnsiColor::Red.on_default(),
    }
}

pub(crate) fn verdict_lines(verdict: &str, tone: Tone, width: usize) -> Vec<String> {
    let style = style_of(tone).bold();
    wrap(verdict, width).into_iter().map(|line| format!("{style}{line}{style:#}")).collect()
}

/// Joins the lines of each of the `blocks`, with an empty line between two.
pub(crate) fn join_blocks(blocks: &[Vec<String>]) -> String {
    let paragraphs: Vec<_> = blocks.iter().map(|lines| lines.join("\n") + "\n").collect();
    paragraphs.join("\n").replace('\u{a0}', " ")
}
