//! The table of alternatives under several conditions, such as the values of a sweep. It has a block of rows for each
//! quantity.

use super::measures::{Measure, distinct};
use super::verdict::Contests;
use crate::base::ordering::{CompactMap, CompactSet, StableSort as _};
use crate::ranking::RankedStudy;
use crate::ranking::sweep_ranges::{Attainment, SweepRanges};
use crate::record::alternatives::{Alternative, LOAD_KEY};
use crate::record::outage_means::OutageFigure;
use crate::report::model::{Cell, INDENT, MISS_MARK, Table, Tone};
use crate::report::outage::comparison;

/// The rows of all blocks with their titles, unless the user has named more metrics that vary.
const MAX_ROWS: usize = 16;
const MAX_ROWS_IN_BLOCK: usize = 7;
const MAX_COLUMNS: usize = 10;
/// A sweep shows as many values as fit this width.
const SCREEN_WIDTH: usize = 80;
const BEST_MARK: &str = "●";
const CONTENDER_MARK: &str = "○";

/// The contents of a block.
#[derive(Clone, Copy)]
enum Quantity {
    Measure(Measure),
    /// Whether all targets are met.
    Targets,
    Outage(OutageFigure),
}

struct Row {
    name: String,
    /// One for each column, unless the study leaves it out.
    members: Vec<Option<Alternative>>,
}

pub(super) struct Grid<'a> {
    study: &'a RankedStudy<'a>,
    contests: Contests<'a>,
    /// The marks of the alternatives that are, or may be, best under their condition.
    winners: CompactMap<Alternative, &'static str>,
    corner: String,
    headings: Vec<String>,
    /// The indices of the columns, in the order in which they get room.
    priorities: Vec<usize>,
    rows: Vec<Row>,
    /// The measure of the first block, if no ranking has one that decides.
    fallback: Option<Measure>,
}

impl<'a> Grid<'a> {
    fn new(
        study: &'a RankedStudy<'a>,
        contests: Contests<'a>,
        corner: &str,
        headings: Vec<String>,
    ) -> Self {
        let mut winners = CompactMap::new();
        for ranking in &contests.rankings {
            let mark = if ranking.open_contests.is_empty() { BEST_MARK } else { CONTENDER_MARK };
            winners.extend(ranking.winners().into_iter().map(|winner| (winner, mark)));
        }
        Self {
            study,
            winners,
            contests,
            corner: corner.to_owned(),
            priorities: (0..headings.len()).collect(),
            headings,
            rows: Vec::new(),
            fallback: None,
        }
    }

    /// Has a row for each curve, and a column for each value.
    pub(super) fn of_sweep(study: &'a RankedStudy<'a>, ranges: &SweepRanges<'a>) -> Self {
        let contests = Contests::new(study, Some(ranges));
        let mut grid = Self::new(study, contests, &ranges.sweep.axis.path, ranges.labels.clone());
        let curves = ranges.asked_curves();
        for panel in ranges.asked_panels() {
            for curve in curves.iter().map(|&index| &panel.curves[index]) {
                let mut names =
                    Vec::from_iter((curves.len() > 1).then(|| study.curve_name(ranges, curve)));
                names.extend(
                    (ranges.asked_panels().len() > 1).then(|| study.panel_title(ranges, panel)),
                );
                grid.rows.push(Row { name: names.join(", "), members: curve.members.clone() });
            }
        }
        grid.fallback = ranges.limiting_target().map(Measure::of);
        grid.priorities = grid.positions_by_interest(ranges);
        grid
    }

    /// Has a row for each condition, and a column for each alternative.
    pub(super) fn of_conditions(study: &'a RankedStudy<'a>) -> Self {
        let mut headings = Vec::new();
        for ranking in study.asked_rankings() {
            for name in ranking.places.iter().map(|place| study.name(&ranking.group, place.member))
            {
                if !headings.contains(&name) {
                    headings.push(name);
                }
            }
        }
        let mut grid = Self::new(study, Contests::new(study, None), "", headings);
        for group in study.asked_rankings().map(|ranking| &ranking.group) {
            let member_named = |name: &String| {
                group.members.iter().copied().find(|&member| study.name(group, member) == *name)
            };
            let name = study.condition(group).trim_start().trim_start_matches("with ").to_owned();
            grid.rows.push(Row { name, members: grid.headings.iter().map(member_named).collect() });
        }
        grid
    }

    /// Returns any best value, both sides of each change in the targets, the ends, and then ever closer values.
    fn positions_by_interest(&self, ranges: &SweepRanges<'_>) -> Vec<usize> {
        let last = self.headings.len() - 1;
        let mut positions = Vec::new();
        if let [ranking] = self.contests.rankings[..] {
            positions.extend(
                self.rows[0].members.iter().position(|&member| member == Some(ranking.leaders[0])),
            );
        }
        for curve in ranges.asked_curves() {
            let is_met = |attainment: &Option<Attainment>| attainment.is_some_and(|own| own.is_met);
            for (position, pair) in ranges.common_attainments(curve).windows(2).enumerate() {
                if is_met(&pair[0]) != is_met(&pair[1]) {
                    positions.extend([position, position + 1]);
                }
            }
        }
        for parts in [1, 2, 4, 8, 16] {
            positions.extend((0..=parts).rev().map(|part| part * last / parts));
        }
        let mut seen = CompactSet::new();
        positions.retain(|&position| seen.insert(position));
        positions
    }

    fn quantities(&self) -> Vec<Quantity> {
        let study = self.study;
        let main = study.main_measures();
        let mut cited = Vec::from_iter(self.contests.deciding_measure().or(self.fallback));
        cited.extend(
            self.contests.largest_trade_off().map(|(_, contrast)| Measure::of(contrast.criterion)),
        );
        let outage_figures = [OutageFigure::BacklogGoneAfter, OutageFigure::ServiceBackAfter];
        let outage_figures =
            if study.context.outages.is_empty() { &[] } else { &outage_figures[..] };
        if self.rows.len() == 1 || !study.table.has_default_metrics() {
            let measures =
                distinct(main.into_iter().chain(cited)).into_iter().map(Quantity::Measure);
            let outages = outage_figures.iter().rev().filter(|_| self.rows.len() == 1);
            return measures.chain(outages.copied().map(Quantity::Outage)).collect();
        }
        if cited.is_empty() {
            cited.extend(study.table.delivery_time().map(Measure::mean));
        }
        let cited = distinct(cited);
        let further = distinct(cited.iter().copied().chain(study.load_balance()).chain(main))
            .split_off(cited.len());
        let mut quantities: Vec<_> = cited.into_iter().map(Quantity::Measure).collect();
        quantities.extend(study.targets().next().map(|_| Quantity::Targets));
        quantities.extend(outage_figures.first().copied().map(Quantity::Outage));
        quantities.extend(
            further.into_iter().filter(|measure| !measure.is_target()).map(Quantity::Measure),
        );
        quantities.truncate(MAX_ROWS / (1 + self.rows.len().min(MAX_ROWS_IN_BLOCK)));
        quantities
    }

    pub(super) fn to_table(&self) -> Table {
        let mut quantities = self.quantities();
        let mut constants = Vec::new();
        if quantities.len() * (1 + self.rows.len()) > MAX_ROWS {
            for quantity in quantities.split_off(1) {
                match self.constant_value(quantity) {
                    Some(value) => {
                        constants.push(format!("{}: always {value}", self.label(quantity)));
                    }
                    None => quantities.push(quantity),
                }
            }
        }
        let most = self.priorities.len().min(MAX_COLUMNS);
        let mut tables = (2..=most).rev().map(|count| self.table_of(&quantities, count));
        let mut table = tables
            .find(|table| table.fits(SCREEN_WIDTH))
            .unwrap_or_else(|| self.table_of(&quantities, most.min(2)));
        table.notes.extend(constants);
        table
    }

    /// Returns the text of `quantity`, if that is the same for all alternatives under all conditions.
    fn constant_value(&self, quantity: Quantity) -> Option<String> {
        let members = self.rows.iter().flat_map(|row| row.members.iter().flatten());
        let mut texts = members.map(|&member| self.cell(member, quantity, false).text);
        let first = texts.next()?;
        texts.all(|text| text == first).then_some(first)
    }

    fn table_of(&self, quantities: &[Quantity], column_count: usize) -> Table {
        let mut columns = self.priorities[..column_count].to_vec();
        columns.stable_sort();
        let mut table = Table::new(
            [&self.corner]
                .into_iter()
                .chain(columns.iter().map(|&column| &self.headings[column]))
                .cloned(),
        );
        let rows = &self.rows[..self.rows.len().min(MAX_ROWS_IN_BLOCK)];
        for (index, &quantity) in quantities.iter().enumerate() {
            let label = self.label(quantity);
            if rows.len() > 1 {
                table.push_title(&label);
            }
            for row in rows {
                let name =
                    if rows.len() > 1 { format!("{INDENT}{}", row.name) } else { label.clone() };
                let cells = columns.iter().map(|&column| {
                    row.members[column]
                        .map_or_default(|member| self.cell(member, quantity, index == 0))
                });
                table.push([name.into()].into_iter().chain(cells));
            }
        }
        let best = match self.corner.as_str() {
            _ if self.contests.rankings.len() == 1 => "best",
            LOAD_KEY => "best at this load",
            _ => "best under this condition",
        };
        for (mark, meaning) in [
            (BEST_MARK, best),
            (CONTENDER_MARK, "may be best"),
            (MISS_MARK, "misses a target"),
            ("?", "borderline"),
        ] {
            if table.contains(mark) {
                table.notes.push(format!("{mark} {meaning}"));
            }
        }
        if column_count < self.headings.len() {
            table.notes.push(format!("{column_count} of {} columns", self.headings.len()));
        }
        if rows.len() < self.rows.len() {
            table.notes.push(format!("{} of {} rows", rows.len(), self.rows.len()));
        }
        table
    }

    fn label(&self, quantity: Quantity) -> String {
        match quantity {
            Quantity::Measure(measure) => self.study.label(measure),
            Quantity::Targets => "targets".to_owned(),
            Quantity::Outage(figure) => comparison::label(figure).to_owned(),
        }
    }

    fn cell(&self, member: Alternative, quantity: Quantity, marks_winner: bool) -> Cell {
        let cell = match quantity {
            Quantity::Measure(measure) => self.study.cell(member, measure),
            Quantity::Outage(figure) => self.study.format_outage(member, figure).into(),
            Quantity::Targets => {
                match Attainment::of_all(self.study.target_values(member).map(Attainment::of)) {
                    None => "-".into(),
                    Some(Attainment { is_borderline: true, .. }) => Cell::new("?", Tone::Doubtful),
                    Some(Attainment { is_met: true, .. }) => Cell::new("met", Tone::Good),
                    Some(_) => Cell::new(MISS_MARK, Tone::Bad),
                }
            }
        };
        if marks_winner && let Some(mark) = self.winners.get(&member) {
            let tone = cell.tone;
            return Cell { is_best: true, ..cell.marked(mark, tone) };
        }
        cell
    }
}
