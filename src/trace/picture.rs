//! Draws the first rows of a sequence chart as a picture.

use super::cast::Cast;
use super::rows::Row;
use super::{Play, TraceError, drawn, is_seen, join};
use crate::ids::JobId;
use crate::report::headline::pluralise;
use crate::report::sequence_svg::{self, SequenceChart};

/// Rows in a picture, at most: messages, and what else happens.
pub(crate) const PICTURE: u64 = 1_000;

/// How a picture is drawn, and how many rows it has not.
pub(crate) type Draw = fn(&SequenceChart<'_>, u64) -> String;

/// A picture of the first rows.
pub(crate) struct Picture {
    /// How many there are in all.
    pub(crate) count: u64,
    pub(crate) text: String,
}

impl Picture {
    /// Its text, if it has all of them, and any.
    pub(crate) fn whole(self) -> Option<String> {
        (1..=PICTURE).contains(&self.count).then_some(self.text)
    }
}

/// Draws all, or what is about one job, as SVG.
pub(crate) fn draw<P: Play>(play: &P, job: Option<JobId>) -> Result<Picture, TraceError> {
    drawn(play, job, svg)
}

/// As SVG, which says in its last row what is left out.
pub(crate) fn svg(drawing: &SequenceChart<'_>, left_out: u64) -> String {
    if left_out == 0 {
        return sequence_svg::draw(drawing);
    }
    let closing =
        sequence_svg::Row::Closing(pluralise(left_out, "more row", "more rows") + " not shown");
    let rows = [drawing.rows, &[closing]].concat();
    sequence_svg::draw(&SequenceChart { rows: &rows, ..*drawing })
}

/// Draws all, or what is about one job, with `draw`.
pub(crate) fn drawn<P: Play>(
    play: &P,
    job: Option<JobId>,
    draw: Draw,
) -> Result<Picture, TraceError> {
    let mut cast = Cast::new(play.scenario(), usize::MAX);
    let mut rows = Vec::new();
    let mut count = 0;
    let mut see = |now, row: &Row| {
        count += u64::from(!matches!(row, Row::Change(_) | Row::Closing(_)));
        if count <= PICTURE {
            join(&mut cast, job, row, "");
            rows.push((P::at(now), row.clone()));
        }
    };
    play.rows(job, &mut see, &|| true)?;
    rows.retain(|(_, row)| is_seen(&cast, job, row));
    let (rows, bars) = drawn::drawn(&cast, &rows);
    let drawing = SequenceChart {
        title: &play.scenario().title,
        names: &cast.names(),
        rows: &rows,
        bars: &bars,
    };
    Ok(Picture { count, text: draw(&drawing, count.saturating_sub(PICTURE)) })
}
