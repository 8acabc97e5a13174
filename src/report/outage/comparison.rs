//! Sets the outage accounts of several alternatives side by side, as means with intervals.

use maud::{Html, html};

use super::{format_seconds, qualify};
use crate::base::statistics::interval::MeanEstimate;
use crate::base::words::format_thousands;
use crate::record::alternatives::Alternative;
use crate::record::conclusion::FindingIndex;
use crate::record::outage_means::{Censoring, OutageFigure, OutageMeans};
use crate::record::ranking::RankedStudy;
use crate::report::page::numeric_table;
use crate::report::screen::{Table, numbers};
use crate::report::shown::shown_members;
use crate::report::text_table::render_table;

/// With more alternatives, the terminal's table has a row for each.
const MAX_COLUMNS: usize = 3;

/// The figures on the screen. The page and `--all` have all.
const MAIN_FIGURES: [OutageFigure; 11] = [
    OutageFigure::Outages,
    OutageFigure::ServiceBackAfter,
    OutageFigure::ServiceNeverBack,
    OutageFigure::BacklogGoneAfter,
    OutageFigure::BacklogNeverGone,
    OutageFigure::BacklogLowerBound,
    OutageFigure::SentByPeers,
    OutageFigure::Delayed,
    OutageFigure::Late,
    OutageFigure::Undelivered,
    OutageFigure::Duplicated,
];

pub(crate) struct OutageComparison<'a> {
    /// Says which outages these are.
    pub(crate) subject: String,
    /// Each alternative with its name.
    pub(crate) alternatives: Vec<(String, &'a OutageMeans)>,
}

impl OutageComparison<'_> {
    pub(crate) fn to_table(&self) -> Table {
        let mut table;
        if self.alternatives.len() <= MAX_COLUMNS {
            table = Table::new(self.headings());
            for row in self.rows(&MAIN_FIGURES) {
                table.push(row);
            }
        } else {
            let figures: Vec<_> =
                MAIN_FIGURES.into_iter().filter(|&figure| self.shows(figure)).collect();
            let headings = figures.iter().map(|&figure| label(figure).trim_start());
            table = Table::new([""].into_iter().chain(headings));
            table.caption.clone_from(&self.subject);
            for (name, means) in &self.alternatives {
                let cells = figures.iter().map(|&figure| format_figure(means, figure));
                table.push([name.clone()].into_iter().chain(cells));
            }
        }
        if table.contains("±") || self.shows(OutageFigure::Outages) {
            self.note().clone_into(&mut table.note);
        }
        table
    }

    /// Renders all figures, however wide the table gets.
    pub(crate) fn to_text(&self) -> String {
        let rows = self
            .rows(&OutageFigure::ALL)
            .into_iter()
            .map(|row| row.iter().map(|cell| cell.replace('\u{a0}', " ")).collect());
        render_table(self.headings(), |column| column > 0, rows, None) + "\n"
    }

    pub(crate) fn to_html(&self) -> Html {
        html! {
            (numeric_table(&self.headings(), self.rows(&OutageFigure::ALL)))
            p.pale.notes { "Means of all runs: " (self.note()) "." }
        }
    }

    /// Returns whether any alternative has something to say in the row of `figure`.
    fn shows(&self, figure: OutageFigure) -> bool {
        self.alternatives.iter().any(|(_, means)| match figure {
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

    /// Says how the figures combine the runs, and the outages of a run.
    fn note(&self) -> &'static str {
        if self.shows(OutageFigure::Outages) {
            "longest times of the runs with an outage, faxes of all runs; ± 95 % confidence interval"
        } else {
            "± 95 % confidence interval"
        }
    }

    fn headings(&self) -> Vec<&str> {
        let names = self.alternatives.iter().map(|(name, _)| name.as_str());
        [self.subject.as_str()].into_iter().chain(names).collect()
    }

    fn rows(&self, figures: &[OutageFigure]) -> Vec<Vec<String>> {
        let mut rows = Vec::new();
        for &figure in figures.iter().filter(|&&figure| self.shows(figure)) {
            let row = rows.push_mut(vec![label(figure).to_owned()]);
            row.extend(self.alternatives.iter().map(|(_, means)| format_figure(means, figure)));
        }
        rows
    }
}

impl RankedStudy<'_> {
    /// Returns `None` if no run of the alternatives that are shown in detail has an outage.
    pub(crate) fn outage_comparison(&self) -> Option<OutageComparison<'_>> {
        let ranking = self.detailed(self.series());
        let mut alternatives = Vec::new();
        for member in shown_members(self, ranking) {
            let means = self.context.outages.get(&member);
            alternatives.extend(means.map(|means| (self.name(&ranking.group, member), means)));
        }
        let outages = match &self.context.sole_outage {
            Some((failed, duration)) => {
                let [name, duration] = [super::name(failed), super::duration(*duration)];
                format!("{name}, {} for {duration}", super::state(failed))
            }
            None => "Outages".to_owned(),
        };
        let subject = format!("{outages}{}", self.condition(&ranking.group));
        (!alternatives.is_empty()).then_some(OutageComparison { subject, alternatives })
    }

    /// Returns the runs in which the finding `at` this position is not known exactly.
    pub(crate) fn censoring(&self, [variation, policy, metric]: FindingIndex) -> Censoring {
        let means = self.context.outages.get(&Alternative { variation, policy });
        means.map_or_default(|means| means.censoring(&self.table.plan.metrics[metric].name))
    }
}

/// An indented label is a part of the figure above it.
const fn label(figure: OutageFigure) -> &'static str {
    match figure {
        OutageFigure::Outages => "outages",
        OutageFigure::NoticedAfter => "noticed after",
        OutageFigure::ServiceBackAfter => "service back after",
        OutageFigure::BacklogGoneAfter => "backlog gone after the repair",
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

fn format_figure(means: &OutageMeans, figure: OutageFigure) -> String {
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
        _ => means.get(figure).map_or_default(format_count),
    }
}

fn format_count(mean: MeanEstimate) -> String {
    let margin = numbers::margin(mean);
    with_margin(numbers::mean_amount(mean), (margin >= 0.05).then(|| numbers::amount(margin)))
}

fn format_time(mean: MeanEstimate) -> String {
    let margin = numbers::margin(mean);
    // Seconds mean nothing beside a margin of several minutes.
    let step = if margin >= 120.0 { 60.0 } else { 1.0 };
    let round = |seconds: f64| format_seconds((seconds / step).round() * step);
    if margin < 0.5 {
        return format_seconds(mean.value);
    }
    with_margin(round(mean.value), Some(round(margin)))
}

fn with_margin(value: String, margin: Option<String>) -> String {
    match margin {
        Some(margin) => format!("{value} ±\u{a0}{margin}"),
        None => value,
    }
}
