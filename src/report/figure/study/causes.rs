//! The charts of why a study's faxes were undelivered, and of where their time went.

use super::{Placement, Plot, StudyCharts, shown_in_order};
use crate::record::study_context::{Breakdown, LOSS_SEGMENTS, TIME_SEGMENTS};
use crate::report::chart::series::{
    BASELINE_STYLE, HARM_STYLE, NEUTRAL_STYLE, OTHER_STYLE, OWN_STYLE,
};
use crate::report::figure::stacked_bars::{Fill, StackedBars, StackedRow};
use crate::report::file_names::{LOSSES_CHART, TIME_SPENT_CHART};
use crate::report::model::{PlottedValue, Unit};

/// Neighbours differ in shade, and each is light enough for text.
const LOSS_FILLS: [Fill; LOSS_SEGMENTS.len()] = [
    Fill::Shade(NEUTRAL_STYLE, 0.4),
    Fill::Shade(OWN_STYLE, 0.45),
    Fill::Shade(HARM_STYLE, 0.75),
    Fill::Hatched,
];
const TIME_FILLS: [Fill; TIME_SEGMENTS.len()] = [
    Fill::Shade(OWN_STYLE, 0.45),
    Fill::Shade(NEUTRAL_STYLE, 0.3),
    Fill::Shade(HARM_STYLE, 0.75),
    Fill::Shade(BASELINE_STYLE, 0.3),
    Fill::Hatched,
    Fill::Shade(OTHER_STYLE, 0.7),
];

impl StudyCharts<'_> {
    pub(in crate::report) fn losses(&self) -> Option<Plot> {
        let breakdown = self.details.has_losses.then_some(&self.study.context.losses)?;
        let title = "Why faxes were undelivered";
        let segments: Vec<_> =
            LOSS_SEGMENTS.iter().map(|segment| segment.label).zip(LOSS_FILLS).collect();
        let (parts, values) =
            self.draw_breakdown(breakdown, &segments, "Undelivered faxes per run", Unit::Count)?;
        Some(Plot {
            name: LOSSES_CHART.to_owned(),
            title: title.to_owned(),
            caption: "Faxes per run.",
            values,
            parts,
        })
    }

    pub(in crate::report) fn times(&self) -> Option<Plot> {
        if !self.details.has_times {
            return None;
        }
        let (direction, breakdown) = self.study.context.times.as_ref()?;
        let segments: Vec<_> =
            TIME_SEGMENTS.iter().map(|segment| segment.label).zip(TIME_FILLS).collect();
        let quantity = format!("Mean time of an {} fax", direction.name());
        let (parts, values) =
            self.draw_breakdown(breakdown, &segments, &quantity, Unit::Seconds)?;
        Some(Plot {
            name: TIME_SPENT_CHART.to_owned(),
            title: format!("Where an {} fax\u{2019}s time goes", direction.name()),
            caption: "The mean time per fax.",
            values,
            parts,
        })
    }

    fn draw_breakdown(
        &self,
        breakdown: &Breakdown,
        segments: &[(&str, Fill)],
        quantity: &str,
        unit: Unit,
    ) -> Option<(Vec<String>, Vec<PlottedValue>)> {
        let ranking = self.study.sole_ranking()?;
        let mut rows = Vec::new();
        for member in shown_in_order(self.study, ranking) {
            rows.extend(breakdown.get(&member).map(|values| StackedRow {
                name: self.study.name(&ranking.group, member),
                values,
                is_reference: ranking.group.is_reference(member, self.study.table.plan),
            }));
        }
        let bars = StackedBars {
            size: self.size,
            alt_text: &format!("{quantity}, by cause"),
            x_title: if self.placement == Placement::File { quantity } else { "" },
            segments,
            rows: &rows,
            unit,
        };
        let mut values = Vec::new();
        for row in &rows {
            for (&value, (label, _)) in row.values.iter().zip(segments) {
                values.push(PlottedValue::new(&row.name, label, value, unit));
            }
            values.push(PlottedValue::new(&row.name, "total", row.values.iter().sum(), unit));
        }
        Some((bars.draw_parts(), values))
    }
}
