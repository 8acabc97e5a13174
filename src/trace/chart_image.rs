//! Renders a sequence chart as an image. A long chart is cut off after its first rows.

use super::layout::{self, ChartLayout};
use super::participants::{Participants, roles};
use super::rows::ChartRow;
use super::triggers::{CongestedPeriod, TriggerFinder};
use super::{TraceError, TraceSource, add_participants, is_visible};
use crate::base::ids::JobId;
use crate::base::units::Time;
use crate::base::words::pluralise;
use crate::report::sequence_mermaid;
use crate::report::sequence_svg::{self, ArrowLabel, ChartLabels, SequenceChart, Tint};
use crate::scenario::Scenario;

/// The maximum number of rows in an image, counting messages and marks (other events).
pub(crate) const MAX_IMAGE_ROWS: u64 = 1_000;

/// A rendered sequence chart, truncated to `MAX_IMAGE_ROWS` rows.
pub(crate) struct ChartImage {
    /// The number of rows before truncation.
    pub(crate) total_rows: u64,
    /// SVG markup, or Mermaid's syntax.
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
    draw_svg_with_paragraphs(source, job, &[])
}

/// Like [`draw_svg`]. `paragraphs` has an entry for the margin of each message, or is empty.
pub(crate) fn draw_svg_with_paragraphs<P: TraceSource>(
    source: &P,
    job: Option<JobId>,
    paragraphs: &[Option<String>],
) -> Result<ChartImage, TraceError> {
    let scenario = source.scenario();
    let mut chart = ChartEvents::collect(source, job)?;
    let mut triggers = TriggerFinder::new(scenario, job);
    if let Some(&(until, _)) = chart.events.last() {
        source.find_triggers(&mut triggers, until)?;
    }
    let congestion = chart.mark_congestion(scenario, &triggers.congestion);
    let ChartLayout { mut rows, event_rows, outages, calls } = chart.lay_out::<P>();
    let names = chart.participants.names();
    let mut labels =
        ChartLabels { roles: roles(scenario, &names), calls, ..ChartLabels::default() };
    for (at, row) in &chart.events {
        let ChartRow::Message(departure, _) = row else { continue };
        labels.arrows.push(ArrowLabel {
            job: departure.message.job().map(|job| job.0),
            is_handover: chart.participants.is_handover(departure),
            note: triggers.note_before(*at, departure),
            paragraph: paragraphs.get(labels.arrows.len()).cloned().flatten(),
        });
    }
    for CongestionMarks { lifelines, start, end } in congestion {
        let last_row = end.map(|event| event_rows[event]);
        labels.tints.push(Tint { lifelines, first_row: event_rows[start], last_row });
    }
    if chart.omitted_rows() > 0 {
        let remark = pluralise(chart.omitted_rows(), "more row", "more rows") + " not shown";
        rows.push(sequence_svg::Row::Closing(remark));
    }
    let contents =
        SequenceChart { title: &scenario.title, names: &names, rows: &rows, bars: &outages };
    let text = sequence_svg::draw_labelled(&contents, &labels);
    Ok(ChartImage { total_rows: chart.total_rows, text })
}

/// Renders the chart in Mermaid's syntax, limited to `job` if given.
pub(crate) fn draw_mermaid<P: TraceSource>(
    source: &P,
    job: Option<JobId>,
) -> Result<ChartImage, TraceError> {
    let chart = ChartEvents::collect(source, job)?;
    let contents = SequenceChart {
        title: &source.scenario().title,
        names: &chart.participants.names(),
        rows: &chart.lay_out::<P>().rows,
        bars: &[],
    };
    let text = sequence_mermaid::write_truncated(&contents, chart.omitted_rows());
    Ok(ChartImage { total_rows: chart.total_rows, text })
}

/// The events that a chart shows, in chronological order.
struct ChartEvents<'s> {
    participants: Participants<'s>,
    events: Vec<(Time, ChartRow)>,
    total_rows: u64,
}

/// The marks of a period of congestion, as indices of [`ChartEvents::events`].
struct CongestionMarks {
    lifelines: Vec<usize>,
    start: usize,
    end: Option<usize>,
}

impl<'s> ChartEvents<'s> {
    fn collect(source: &'s impl TraceSource, job: Option<JobId>) -> Result<Self, TraceError> {
        let mut participants = Participants::new(source.scenario(), usize::MAX);
        let mut events = Vec::new();
        let mut total_rows = 0;
        let mut on_row = |now, row: &ChartRow| {
            total_rows +=
                u64::from(!matches!(row, ChartRow::StateChange(_) | ChartRow::Closing(_)));
            if total_rows <= MAX_IMAGE_ROWS {
                // Label widths matter only in text charts, so pass an empty label.
                add_participants(&mut participants, job, row, "");
                events.push((now, row.clone()));
            }
        };
        source.for_each_row(job, &mut on_row, &|| true)?;
        events.retain(|(_, row)| is_visible(&participants, job, row));
        Ok(Self { participants, events, total_rows })
    }

    const fn omitted_rows(&self) -> u64 {
        self.total_rows.saturating_sub(MAX_IMAGE_ROWS)
    }

    fn lay_out<P: TraceSource>(&self) -> ChartLayout {
        let events = self.events.iter().map(|(at, row)| (P::position(*at), row.clone()));
        layout::lay_out(&self.participants, &events.collect::<Vec<_>>())
    }

    /// Adds marks for the start and the end of those `periods` that affect the chart.
    fn mark_congestion(
        &mut self,
        scenario: &Scenario,
        periods: &[CongestedPeriod],
    ) -> Vec<CongestionMarks> {
        let mut marked: Vec<CongestionMarks> = Vec::new();
        let (Some(&(first, _)), Some(&(last, _))) = (self.events.first(), self.events.last())
        else {
            return marked;
        };
        for period in periods {
            let lifelines = self.participants.columns_on(period.lan);
            let is_outside = period.from > last || period.until.is_some_and(|until| until <= first);
            if is_outside || lifelines.is_empty() {
                continue;
            }
            let name = &scenario.lans[period.lan.index()].name;
            let start = self.insert_mark(period.from, format!("{name} is congested."), &mut marked);
            let end = match period.until {
                Some(until) if until <= last => Some(self.insert_mark(
                    until,
                    format!("{name} is no longer congested."),
                    &mut marked,
                )),
                _ => None,
            };
            marked.push(CongestionMarks { lifelines, start, end });
        }
        marked
    }

    /// Inserts a mark ahead of the events `at` its time, and returns its index. Updates those of `earlier` marks.
    fn insert_mark(&mut self, at: Time, text: String, earlier: &mut [CongestionMarks]) -> usize {
        let index = self.events.partition_point(|(time, _)| *time < at);
        self.events.insert(index, (at, ChartRow::lan_mark(text)));
        for marks in earlier {
            for other in [&mut marks.start].into_iter().chain(&mut marks.end) {
                *other += usize::from(*other >= index);
            }
        }
        index
    }
}
