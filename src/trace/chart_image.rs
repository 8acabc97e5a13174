//! Renders a sequence chart as an image. A long chart is cut off after its first rows.

use super::participants::{Participants, roles};
use super::rows::ChartRow;
use super::{TraceError, TraceSource, add_participants, is_visible, layout};
use crate::ids::JobId;
use crate::report::headline::pluralise;
use crate::report::sequence_svg::{self, ChartLabels, SequenceChart};

/// The maximum number of rows in an image, counting messages and marks (other events).
pub(crate) const MAX_IMAGE_ROWS: u64 = 1_000;

/// A function that renders a chart. Its last argument is the number of rows that were cut off.
pub(crate) type RenderFn = fn(&SequenceChart<'_>, &ChartLabels, u64) -> String;

/// A rendered sequence chart, truncated to `MAX_IMAGE_ROWS` rows.
pub(crate) struct ChartImage {
    /// The number of rows before truncation.
    pub(crate) total_rows: u64,
    /// The output of the render function, such as SVG markup.
    pub(crate) text: String,
}

impl ChartImage {
    /// Returns the rendered text, or `None` if the chart is empty or truncated.
    pub(crate) fn into_complete_text(self) -> Option<String> {
        (1..=MAX_IMAGE_ROWS).contains(&self.total_rows).then_some(self.text)
    }
}

/// Renders the chart as SVG, limited to `job` if given.
pub(crate) fn draw_svg<P: TraceSource>(
    source: &P,
    job: Option<JobId>,
) -> Result<ChartImage, TraceError> {
    draw_with(source, job, render_svg)
}

/// Renders `chart` as SVG. If rows were `omitted`, a final row says how many.
pub(crate) fn render_svg(chart: &SequenceChart<'_>, labels: &ChartLabels, omitted: u64) -> String {
    if omitted == 0 {
        return sequence_svg::draw_labelled(chart, labels);
    }
    let closing =
        sequence_svg::Row::Closing(pluralise(omitted, "more row", "more rows") + " not shown");
    let rows = [chart.rows, &[closing]].concat();
    sequence_svg::draw_labelled(&SequenceChart { rows: &rows, ..*chart }, labels)
}

/// Renders the chart with `render`, limited to `job` if given.
pub(crate) fn draw_with<P: TraceSource>(
    source: &P,
    job: Option<JobId>,
    render: RenderFn,
) -> Result<ChartImage, TraceError> {
    let mut participants = Participants::new(source.scenario(), usize::MAX);
    let mut rows = Vec::new();
    let mut total_rows = 0;
    let mut on_row = |now, row: &ChartRow| {
        total_rows += u64::from(!matches!(row, ChartRow::StateChange(_) | ChartRow::Closing(_)));
        if total_rows <= MAX_IMAGE_ROWS {
            // Label widths matter only in text charts, so pass an empty label.
            add_participants(&mut participants, job, row, "");
            rows.push((P::position(now), row.clone()));
        }
    };
    source.for_each_row(job, &mut on_row, &|| true)?;
    rows.retain(|(_, row)| is_visible(&participants, job, row));
    let mut labels =
        ChartLabels { roles: roles(source.scenario(), &participants.names()), jobs: Vec::new() };
    for (_, row) in &rows {
        if let ChartRow::Message(departure, _) = row {
            labels.jobs.push(departure.message.job().map(|job| job.0));
        }
    }
    let (rows, bars) = layout::lay_out(&participants, &rows);
    let chart = SequenceChart {
        title: &source.scenario().title,
        names: &participants.names(),
        rows: &rows,
        bars: &bars,
    };
    Ok(ChartImage {
        total_rows,
        text: render(&chart, &labels, total_rows.saturating_sub(MAX_IMAGE_ROWS)),
    })
}
