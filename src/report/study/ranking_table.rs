//! The table of the alternatives under one condition, from the best down. Up to four are columns, and more are rows.

use super::measures::{Measure, deciding_win, distinct};
use crate::base::statistics::significance::Difference;
use crate::ranking::{RankedStudy, Ranking};
use crate::record::alternatives::Alternative;
use crate::record::metrics::Better;
use crate::record::outage_means::OutageFigure;
use crate::report::model::{Cell, INDENT, MISS_MARK, Table, Tone};
use crate::report::outage::comparison::{self, OutageComparison};

const MAX_COLUMNS: usize = 4;
const MAX_ROWS: usize = 10;
const LEVEL_MARK: &str = "=";
const UNSURE_MARK: &str = "?";
const BOUND_MARK: &str = "≥";

pub(super) fn of(study: &RankedStudy<'_>, ranking: &Ranking) -> Table {
    let layout = RankingTable { study, ranking, members: ranking.order(study.table) };
    let mut table = if layout.members.len() <= MAX_COLUMNS && study.tuning.is_empty() {
        layout.in_columns()
    } else {
        layout.in_rows()
    };
    if ranking.places.len() < layout.members.len() {
        table.notes.push("( ) a benchmark, not ranked".to_owned());
    }
    table
}

struct RankingTable<'a> {
    study: &'a RankedStudy<'a>,
    ranking: &'a Ranking,
    members: Vec<Alternative>,
}

impl RankingTable<'_> {
    /// Returns the measure that the verdict cites, and those in which the best alternative is behind.
    fn cited_measures(&self) -> impl Iterator<Item = Measure> {
        let reason = deciding_win(self.ranking).map(|win| self.study.reason_for(win));
        reason
            .into_iter()
            .chain(self.ranking.trade_offs.iter().map(|contrast| Measure::of(contrast.criterion)))
    }

    /// Returns a cell for each member, and marks the best of those that are ranked.
    fn cells(&self, measure: Measure) -> Vec<Cell> {
        let study = self.study;
        let mut cells: Vec<_> =
            self.members.iter().map(|&member| study.cell(member, measure)).collect();
        let ranked = &mut cells[..self.ranking.places.len()];
        let sign = match study.better_value(measure) {
            Some(Better::Less) => 1.0,
            Some(Better::More) => -1.0,
            None => return cells,
        };
        let harms = (0..ranked.len()).filter_map(|index| {
            Some((sign * study.estimate(self.members[index], measure)?.value, index))
        });
        if let Some((_, best)) = harms.min_by(|first, second| first.0.total_cmp(&second.0)) {
            let text = ranked[best].text.clone();
            let has_worse = ranked.iter().any(|cell| cell.text != text);
            for cell in ranked {
                cell.is_best = has_worse && cell.text == text;
            }
        }
        cells
    }

    fn in_columns(&self) -> Table {
        let Self { study, ranking, members } = self;
        let mut headings = vec![String::new()];
        headings.extend(members.iter().map(|&member| study.heading(&ranking.group, member)));
        headings.extend((members.len() == 2).then(|| "difference".to_owned()));
        let mut table = Table::new(headings);
        let measures = distinct(study.main_measures().into_iter().chain(self.cited_measures()));
        for &measure in &measures {
            let mut row = vec![Cell::from(study.label(measure))];
            row.extend(self.cells(measure));
            row.extend(self.difference(measure).map(Cell::from));
            table.push(row);
        }
        if let Some(outages) = self.outages() {
            table.push_title(outages.subject.clone());
            for mut row in outages.main_rows() {
                row[0].insert_str(0, INDENT);
                table.push(row);
            }
        }
        study.explain_misses(&mut table, members, &measures);
        table
    }

    fn outages(&self) -> Option<OutageComparison<'_>> {
        self.study.outage_comparison(self.ranking)
    }

    /// Returns that of the first of two members from the second.
    fn difference(&self, measure: Measure) -> Option<String> {
        let [first, second] = self.members[..] else { return None };
        let difference = if second == self.ranking.group.baseline {
            self.ranking.difference(first, measure)?
        } else {
            reversed(self.ranking.difference(second, measure)?)
        };
        Some(self.study.format_difference([first, second], measure, difference))
    }

    /// The columns are in the order of their importance, because a narrow screen drops the last ones.
    fn in_rows(&self) -> Table {
        let Self { study, ranking, members } = self;
        let main = study.main_measures();
        let has_defaults = study.table.has_default_metrics();
        let mut leading = if has_defaults {
            Vec::from_iter(study.measure_named("undelivered"))
        } else {
            main.clone()
        };
        leading.extend(self.cited_measures().take(2));
        leading.extend(if study.tuning.is_empty() {
            study.load_balance()
        } else {
            study.messages()
        });
        let leading = distinct(leading);
        let further = distinct(leading.iter().chain(&main).copied()).split_off(leading.len());

        let mut columns = vec![(String::new(), self.names())];
        columns.extend(leading.iter().map(|&measure| (study.label(measure), self.cells(measure))));
        if study.targets().next().is_some() {
            columns.push((
                "missed targets".to_owned(),
                members.iter().map(|&member| self.missed_targets(member)).collect(),
            ));
        }
        if !study.context.outages.is_empty() {
            for figure in [OutageFigure::ServiceBackAfter, OutageFigure::BacklogGoneAfter] {
                // The words would take a second line in each row.
                let cells = members.iter().map(|&member| {
                    study.format_outage(member, figure).replace("at least", BOUND_MARK).into()
                });
                columns.push((comparison::label(figure).to_owned(), cells.collect()));
            }
        }
        columns.extend(further.iter().map(|&measure| (study.label(measure), self.cells(measure))));

        let mut table = Table::new(columns.iter().map(|(heading, _)| heading.as_str()));
        table.optional_columns = further.len();
        let baseline = members.iter().position(|&member| member == ranking.group.baseline);
        let mut shown: Vec<_> = (0..members.len().min(MAX_ROWS)).collect();
        if let Some(baseline @ MAX_ROWS..) = baseline {
            shown[MAX_ROWS - 1] = baseline;
        }
        for &index in &shown {
            table.push(columns.iter().map(|(_, cells)| cells[index].clone()));
        }
        for (mark, meaning) in
            [(LEVEL_MARK, "level with the row above"), (UNSURE_MARK, "not significantly behind")]
        {
            if shown.iter().any(|&index| self.place(index).ends_with(mark)) {
                table.notes.push(format!("{mark} {meaning}"));
            }
        }
        if table.contains(BOUND_MARK) {
            table.notes.push(format!("{BOUND_MARK} at least"));
        }
        table.note_hidden_rows(members.len() - shown.len());
        table
    }

    fn missed_targets(&self, member: Alternative) -> Cell {
        match self
            .study
            .targets()
            .filter(|&target| self.study.misses_target(member, target))
            .count() as u64
        {
            0 => 0.into(),
            count => Cell::from(count).marked(MISS_MARK, Tone::Bad),
        }
    }

    /// Returns the name of each member after its place.
    fn names(&self) -> Vec<Cell> {
        let places: Vec<_> = (0..self.members.len()).map(|index| self.place(index)).collect();
        let width = places.iter().take(MAX_ROWS).map(String::len).max().unwrap_or(0);
        let mut names = Vec::new();
        for (&member, place) in self.members.iter().zip(places) {
            let prefix = if width == 0 {
                String::new()
            } else {
                format!("{place:width$} ").replace(' ', "\u{a0}")
            };
            let name = prefix + &self.study.heading(&self.ranking.group, member);
            names.push(Cell { is_best: self.ranking.winners().contains(&member), ..name.into() });
        }
        names
    }

    /// Returns a text such as "3", "3?" or "=". It is empty if the member at `index` is not ranked.
    fn place(&self, index: usize) -> String {
        let is_ranked = !self.study.criteria_of(self.ranking.group.dimension).is_empty();
        let Some(place) = self.ranking.places.get(index).filter(|_| is_ranked) else {
            return String::new();
        };
        match place.step {
            None if index > 0 => LEVEL_MARK.to_owned(),
            Some(win) if win.doubt.is_some() => format!("{}{UNSURE_MARK}", place.number),
            _ => place.number.to_string(),
        }
    }
}

fn reversed(mut difference: Difference) -> Difference {
    difference.value = -difference.value;
    if let Some(interval) = &mut difference.interval {
        (interval.low, interval.high) = (-interval.high, -interval.low);
    }
    difference
}
