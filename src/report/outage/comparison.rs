//! Sets the outage accounts of several alternatives side by side, as means with intervals.

use super::qualify;
use crate::base::statistics::interval::MeanEstimate;
use crate::base::words::format_thousands;
use crate::ranking::{RankedStudy, Ranking};
use crate::record::alternatives::Alternative;
use crate::record::conclusion::FindingIndex;
use crate::record::outage_means::{Censoring, OutageFigure, OutageMeans};
use crate::report::model::{Number, Table, Unit};
use crate::report::shown::shown_in_order;

/// The figures on the screen. The details have all.
const MAIN_FIGURES: [OutageFigure; 8] = [
    OutageFigure::Outages,
    OutageFigure::ServiceBackAfter,
    OutageFigure::ServiceNeverBack,
    OutageFigure::BacklogGoneAfter,
    OutageFigure::BacklogNeverGone,
    OutageFigure::BacklogLowerBound,
    OutageFigure::SentByPeers,
    OutageFigure::Delayed,
];

pub(crate) struct OutageComparison<'a> {
    /// Says which outages these are.
    pub(crate) subject: String,
    /// Each alternative with its name. It has no means if none of its runs has an outage.
    pub(crate) alternatives: Vec<(String, Option<&'a OutageMeans>)>,
}

impl OutageComparison<'_> {
    /// Returns the label and the values of each main figure.
    pub(crate) fn main_rows(&self) -> Vec<Vec<String>> {
        self.rows(&MAIN_FIGURES, Margins::Hidden)
    }

    /// Returns the table of the main figures.
    pub(crate) fn to_table(&self) -> Table {
        self.table_of(self.main_rows())
    }

    fn table_of(&self, rows: Vec<Vec<String>>) -> Table {
        let names = self.alternatives.iter().map(|(name, _)| name.as_str());
        let mut table = Table::new([self.subject.as_str()].into_iter().chain(names));
        for row in rows {
            table.push(row);
        }
        table
    }

    pub(crate) fn to_full_table(&self) -> Table {
        let mut table = self.table_of(self.rows(&OutageFigure::ALL, Margins::Shown));
        table.caption = std::mem::take(&mut table.rows[0][0].text);
        if self.shows(OutageFigure::Outages) {
            table
                .notes
                .push("longest times of the runs with an outage, faxes of all runs".to_owned());
        }
        table.notes.extend(table.contains("±").then(|| "± 95 % confidence interval".to_owned()));
        table
    }

    /// Returns whether any alternative has something to say in the row of `figure`.
    fn shows(&self, figure: OutageFigure) -> bool {
        self.alternatives.iter().filter_map(|(_, means)| *means).any(|means| match figure {
            OutageFigure::Outages => {
                means.runs_with_outage != means.runs || means.total(figure) != means.runs
            }
            OutageFigure::ServiceBackAfter | OutageFigure::BacklogGoneAfter => true,
            // The row of the time says "never" if that holds in all runs.
            OutageFigure::ServiceNeverBack | OutageFigure::BacklogNeverGone => {
                (1..means.runs).contains(&means.total(figure))
            }
            OutageFigure::BacklogLowerBound | OutageFigure::Duplicated => means.total(figure) > 0,
            _ => means.get(figure).is_some(),
        })
    }

    fn rows(&self, figures: &[OutageFigure], margins: Margins) -> Vec<Vec<String>> {
        let mut rows = Vec::new();
        for &figure in figures.iter().filter(|&&figure| self.shows(figure)) {
            let row = rows.push_mut(vec![label(figure).to_owned()]);
            row.extend(
                self.alternatives.iter().map(|&(_, means)| format_figure(means, figure, margins)),
            );
        }
        rows
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Margins {
    Shown,
    Hidden,
}

impl RankedStudy<'_> {
    /// Returns `None` if no run of the alternatives in `ranking` has an outage.
    pub(crate) fn outage_comparison(&self, ranking: &Ranking) -> Option<OutageComparison<'_>> {
        let mut alternatives = Vec::new();
        for member in shown_in_order(self, ranking) {
            alternatives
                .push((self.name(&ranking.group, member), self.context.outages.get(&member)));
        }
        alternatives.iter().find(|(_, means)| means.is_some())?;
        let outages = match &self.context.sole_outage {
            Some((failed, duration)) => {
                let name = super::name(failed);
                let duration = super::duration(*duration);
                format!("{name}, {} for {duration}", super::state(failed))
            }
            None => "Outages".to_owned(),
        };
        let subject = format!("{outages}{}", self.condition(&ranking.group));
        Some(OutageComparison { subject, alternatives })
    }

    pub(crate) fn format_outage(&self, member: Alternative, figure: OutageFigure) -> String {
        format_figure(self.context.outages.get(&member), figure, Margins::Hidden)
    }

    /// Returns the runs in which the finding `at` this position is not known exactly.
    pub(crate) fn censoring(&self, [variation, policy, metric]: FindingIndex) -> Censoring {
        let means = self.context.outages.get(&Alternative { variation, policy });
        means.map_or_default(|means| means.censoring(&self.table.plan.metrics[metric].name))
    }
}

/// An indented label is a part of the figure above it.
pub(crate) const fn label(figure: OutageFigure) -> &'static str {
    match figure {
        OutageFigure::Outages => "outages",
        OutageFigure::NoticedAfter => "noticed after",
        OutageFigure::ServiceBackAfter => "service back after",
        OutageFigure::BacklogGoneAfter => "backlog gone after repair",
        OutageFigure::ServiceNeverBack | OutageFigure::BacklogNeverGone => "\u{a0}\u{a0}never in",
        OutageFigure::BacklogLowerBound => "\u{a0}\u{a0}a lower bound in",
        OutageFigure::SentByPeers => "faxes sent by peers",
        OutageFigure::Delayed => "delayed",
        OutageFigure::Late => "late",
        OutageFigure::Undelivered => "undelivered",
        OutageFigure::Duplicated => "duplicated",
        OutageFigure::Held => "offered before the failure",
        OutageFigure::InCall => "\u{a0}\u{a0}in a call",
        OutageFigure::WaitedForRepair => "\u{a0}\u{a0}waited for the repair",
        OutageFigure::HeldUndelivered | OutageFigure::DuringUndelivered => {
            "\u{a0}\u{a0}undelivered"
        }
        OutageFigure::During => "offered since the failure",
    }
}

fn format_figure(means: Option<&OutageMeans>, figure: OutageFigure, margins: Margins) -> String {
    let Some(means) = means else { return "-".to_owned() };
    let format_time = |mean| format_mean(mean, Unit::Seconds, margins);
    let total = format_thousands(means.total(figure) as u64);
    match figure {
        OutageFigure::Outages => format!("{total} in {} runs", means.runs),
        OutageFigure::ServiceNeverBack
        | OutageFigure::BacklogNeverGone
        | OutageFigure::BacklogLowerBound => format!("{total} of {} runs", means.runs),
        OutageFigure::NoticedAfter => match means.get(figure) {
            // A mean of the other runs would be too low.
            Some(mean) if mean.count < means.runs_with_outage => {
                let runs = means.runs_with_outage;
                format!("never in {} of {runs}", runs - mean.count)
            }
            mean => mean.map_or_else(|| "never".to_owned(), format_time),
        },
        OutageFigure::ServiceBackAfter | OutageFigure::BacklogGoneAfter => {
            let time = means.get(figure).map(format_time);
            qualify(time, means.censoring(figure.metric()))
                .unwrap_or_else(|| "no repair".to_owned())
        }
        _ => means.get(figure).map_or_default(|mean| format_mean(mean, Unit::Count, margins)),
    }
}

fn format_mean(mean: MeanEstimate, unit: Unit, margins: Margins) -> String {
    let number = Number::new(mean.value, unit);
    match mean.interval {
        Some(interval) if margins == Margins::Shown => {
            format!("{number} {}", number.format_margin(interval.margin_around(mean.value)))
                .trim_end()
                .to_owned()
        }
        _ => number.to_string(),
    }
}
