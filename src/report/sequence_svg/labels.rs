//! The additions to a chart that only the SVG shows: what triggered a message, which fax and paragraph it
//! belongs to, each single call, and the congestion of LANs.

use std::fmt::Write;

use super::{Layout, MAX_CHAR_WIDTH, NAME_BOX_WIDTH, Row, StateBar};
use crate::report::format::escape_xml;

/// Any of the lists may be empty.
#[derive(Debug, Default)]
pub(crate) struct ChartLabels {
    /// The kind of each participant, such as "client".
    pub(crate) roles: Vec<&'static str>,
    /// A label for each arrow, from top to bottom.
    pub(crate) arrows: Vec<ArrowLabel>,
    pub(crate) calls: Vec<CallBar>,
    pub(crate) tints: Vec<Tint>,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct ArrowLabel {
    /// The fax that the message concerns.
    pub(crate) job: Option<u32>,
    /// Whether the message passes its fax to a peer that takes it over.
    pub(crate) is_handover: bool,
    pub(crate) note: Option<Note>,
    /// The number of the paragraph that describes the message, such as `[0039]`.
    pub(crate) paragraph: Option<String>,
}

/// The finding that makes a server send a message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Note {
    pub(crate) tone: NoteTone,
    pub(crate) text: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum NoteTone {
    /// The server needs help.
    Shortage,
    /// The server has what is needed.
    Available,
    /// The server cannot help.
    Unavailable,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct CallBar {
    pub(crate) bar: StateBar,
    /// The position among the simultaneous calls of the lifeline, from 0.
    pub(crate) lane: usize,
    pub(crate) is_handover: bool,
}

/// A period in which the LAN of some lifelines is congested.
#[derive(Clone, Debug)]
pub(crate) struct Tint {
    pub(crate) lifelines: Vec<usize>,
    pub(crate) first_row: usize,
    /// `None` if the congestion outlasts the chart.
    pub(crate) last_row: Option<usize>,
}

impl ChartLabels {
    pub(super) fn has_paragraphs(&self) -> bool {
        self.arrows.iter().any(|arrow| arrow.paragraph.is_some())
    }

    pub(super) fn has_several_faxes(&self) -> bool {
        let jobs = self.arrows.iter().filter_map(|arrow| arrow.job);
        jobs.clone().min() != jobs.max()
    }

    pub(super) fn draw_tints(&self, svg: &mut String, layout: &Layout) {
        for Tint { lifelines, first_row, last_row } in &self.tints {
            let top = layout.row_centres[*first_row] - 12;
            let bottom =
                last_row.map_or(layout.lifeline_bottom, |row| layout.row_centres[row] - 12);
            for neighbours in lifelines.chunk_by(|left, right| left + 1 == *right) {
                let left = layout.lifeline_x(neighbours[0]) - NAME_BOX_WIDTH / 2;
                let width = (neighbours.len() - 1) * layout.column_width + NAME_BOX_WIDTH;
                let _ = writeln!(
                    svg,
                    "<rect class=\"tint f bad\" fill-opacity=\".08\" x=\"{left}\" y=\"{top}\" width=\"{width}\" height=\"{}\"/>",
                    bottom.saturating_sub(top)
                );
            }
        }
    }

    pub(super) fn draw_notes_and_paragraphs(
        &self,
        svg: &mut String,
        rows: &[Row],
        layout: &Layout,
    ) {
        let paragraph_x = layout.width - 4;
        if self.has_paragraphs() {
            let _ =
                writeln!(svg, "<text class=\"s e\" x=\"{paragraph_x}\" y=\"38\">paragraph</text>");
        }
        let mut labels = self.arrows.iter();
        for (row, &y) in rows.iter().zip(&layout.row_centres) {
            let Row::Arrow(arrow) = row else { continue };
            let Some(label) = labels.next() else { return };
            if let Some(note) = &label.note {
                draw_note(svg, note, layout.lifeline_x(arrow.from), y - 46, layout);
            }
            if let Some(paragraph) = &label.paragraph {
                let _ = writeln!(
                    svg,
                    "<text class=\"s e\" x=\"{paragraph_x}\" y=\"{}\">{}</text>",
                    y + 4,
                    escape_xml(paragraph)
                );
            }
        }
    }
}

/// Draws `note` in a box that is centred on `lifeline_x`, as far as the chart has room.
fn draw_note(svg: &mut String, note: &Note, lifeline_x: usize, top: usize, layout: &Layout) {
    let (colour, symbol) = match note.tone {
        NoteTone::Shortage => ("bad", '▲'),
        NoteTone::Available => ("good", '✓'),
        NoteTone::Unavailable => ("slow", '✕'),
    };
    let width = (note.text.chars().count() + 3) * MAX_CHAR_WIDTH;
    let leftmost = layout.left - NAME_BOX_WIDTH / 2;
    let left = lifeline_x
        .saturating_sub(width / 2)
        .max(leftmost)
        .min(layout.width.saturating_sub(width + 2));
    let _ = writeln!(
        svg,
        "<g class=\"note {colour}\"><rect x=\"{left}\" y=\"{top}\" width=\"{width}\" \
         height=\"21\" rx=\"4\"/><text class=\"m\" x=\"{}\" y=\"{}\"><tspan class=\"f b\">{symbol}</tspan> {}</text></g>",
        left + width / 2,
        top + 15,
        escape_xml(&note.text)
    );
}
