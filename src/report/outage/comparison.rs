//! Sets the outage accounts of several alternatives side by side, as means with intervals.

use maud::{Html, html};

use super::format_seconds;
use crate::record::outage_means::{OutageFigure, OutageMeans};
use crate::record::ranking::RankedStudy;
use crate::report::page::numeric_table;
use crate::report::screen::{Table, numbers};
use crate::report::text_table::render_table;

/// With more alternatives, the terminal's table has a row for each, and only the [`MAIN_FIGURES`].
const MAX_COLUMNS: usize = 3;

const MAIN_FIGURES: [(OutageFigure, &str); 5] = [
    (OutageFigure::NoticedAfter, "noticed by a peer after"),
    (OutageFigure::ServiceBackAfter, "service back after"),
    (OutageFigure::WaitedForRepair, "waited for the repair"),
    (OutageFigure::DuringUndelivered, "undelivered during it"),
    (OutageFigure::BacklogGoneAfter, "backlog gone, after the repair"),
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
            for row in self.rows() {
                table.push(row);
            }
        } else {
            let figures: Vec<_> =
                MAIN_FIGURES.into_iter().filter(|&(figure, _)| self.shows(figure)).collect();
            table = Table::new([""].into_iter().chain(figures.iter().map(|&(_, heading)| heading)));
            table.caption.clone_from(&self.subject);
            for (name, means) in &self.alternatives {
                let cells = figures.iter().map(|&(figure, _)| format_figure(means, figure));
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
            .rows()
            .into_iter()
            .map(|row| row.iter().map(|cell| cell.replace('\u{a0}', " ")).collect());
        render_table(self.headings(), |column| column > 0, rows, None) + "\n"
    }

    pub(crate) fn to_html(&self) -> Html {
        html! {
            (numeric_table(&self.headings(), self.rows()))
            p.pale.notes { "Means of all runs: " (self.note()) "." }
        }
    }

    /// Most kinds of outage are never declared, so the time until the notice is shown only if there is one.
    fn shows(&self, figure: OutageFigure) -> bool {
        let mut means = self.alternatives.iter().filter_map(|(_, means)| means.get(figure));
        match figure {
            OutageFigure::Outages => means.any(|mean| mean.value > 1.0),
            OutageFigure::NoticedAfter => means.next().is_some(),
            _ => true,
        }
    }

    /// Says how the figures combine the runs, and the outages of a run.
    fn note(&self) -> &'static str {
        if self.shows(OutageFigure::Outages) {
            "longest times and all faxes of a run's outages; ± 95 % confidence interval"
        } else {
            "± 95 % confidence interval"
        }
    }

    fn headings(&self) -> Vec<&str> {
        let names = self.alternatives.iter().map(|(name, _)| name.as_str());
        [self.subject.as_str()].into_iter().chain(names).collect()
    }

    fn rows(&self) -> Vec<Vec<String>> {
        let mut rows = Vec::new();
        for figure in OutageFigure::ALL.into_iter().filter(|&figure| self.shows(figure)) {
            let row = rows.push_mut(vec![label(figure).to_owned()]);
            row.extend(self.alternatives.iter().map(|(_, means)| format_figure(means, figure)));
        }
        rows
    }
}

impl RankedStudy<'_> {
    /// Returns `None` if no run has an outage.
    pub(crate) fn outage_comparison(&self) -> Option<OutageComparison<'_>> {
        let group = &self.detailed(self.series()).group;
        let outages = self.context.outages.iter();
        let alternatives: Vec<_> =
            outages.map(|(member, means)| (self.name(group, *member), means)).collect();
        let subject = format!("Outages{}", self.condition(group));
        (!alternatives.is_empty()).then_some(OutageComparison { subject, alternatives })
    }
}

/// An indented label is a part of the figure above it.
const fn label(figure: OutageFigure) -> &'static str {
    match figure {
        OutageFigure::Outages => "outages in a run",
        OutageFigure::NoticedAfter => "noticed by a peer after",
        OutageFigure::ServiceBackAfter => "service back after",
        OutageFigure::Held => "held at the failure",
        OutageFigure::InCall => "\u{a0}\u{a0}in a call",
        OutageFigure::WaitedForRepair => "\u{a0}\u{a0}waited for the repair",
        OutageFigure::HeldUndelivered | OutageFigure::DuringUndelivered => {
            "\u{a0}\u{a0}undelivered"
        }
        OutageFigure::During => "offered during the outage",
        OutageFigure::BacklogGoneAfter => "backlog gone, after the repair",
    }
}

fn format_figure(means: &OutageMeans, figure: OutageFigure) -> String {
    let Some(mean) = means.get(figure) else { return "never".to_owned() };
    // A mean of the other runs would be too low.
    if mean.count < means.runs {
        return format!("never in {} of {}", means.runs - mean.count, means.runs);
    }
    let margin = numbers::margin(mean);
    if !figure.is_time() {
        return with_margin(
            numbers::mean_amount(mean),
            (margin >= 0.05).then(|| numbers::amount(margin)),
        );
    }
    with_margin(format_seconds(mean.value), (margin >= 0.5).then(|| format_seconds(margin.round())))
}

fn with_margin(value: String, margin: Option<String>) -> String {
    match margin {
        Some(margin) => format!("{value} ±\u{a0}{margin}"),
        None => value,
    }
}
