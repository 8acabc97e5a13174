//! Summarises a comparison for one screen.

use super::comparison::{correlated_batches_warning, partial_values_warning};
use super::conclusion::Figures;
use super::metric_labels::metric_title;
use super::scoreboard::{BoardBuilder, BoardSize, MISS_MARK, Scoreboard};
use super::screen::{Cell, Summary, Table, Tone};
use super::sweep_verdict::SweepWording;
use crate::base::ordering::StableSort as _;
use crate::base::words::{capitalise, join_with_or};
use crate::record::alternatives::{Alternative, Dimension};
use crate::record::conclusion::{DEFAULT_HARMS, constant_value};
use crate::record::file_changes::FileChanges;
use crate::record::ranking::{Gap, RankedStudy, Ranking, Standing, StudyCriterion};
use crate::record::study::StudyMetric;
use crate::record::sweep_ranges::{Attainment, SweepRanges};

/// The most values of a sweep that its table shows.
const MAX_VALUES: usize = 10;
/// The sentences after the verdict always show up to this length, which is two lines.
const MAX_LEAD_LENGTH: usize = 155;
const MAX_ROWS: usize = 10;
/// The states of a fax that the [`DEFAULT_HARMS`] count.
const HARM_STATES: [&str; 4] = ["undelivered", "lost", "duplicated", "late"];

impl RankedStudy<'_> {
    /// `changes` are those between the study's files.
    pub(crate) fn summary(&self, changes: &[FileChanges]) -> Summary {
        let plan = self.table.plan;
        let mut sentences = self.describe_result_of_files(Figures::InTable, changes);
        let further = sentences.split_off(lead_end(&sentences));
        let tone = match self.gate_standing().filter(|_| self.context.is_gate) {
            None => Tone::Neutral,
            Some(Standing::NotWorse) => Tone::Good,
            Some(Standing::Undecided | Standing::Incomparable) => Tone::Doubtful,
            Some(Standing::Worse) => Tone::Bad,
        };
        let mut summary = Summary::new(sentences, tone);
        let ranges = SweepRanges::of(self).filter(|ranges| ranges.asked_curves().len() > 1);
        let mut has_marks = summary.lead.concat().contains('*') || summary.verdict.contains('*');
        match (ranges, self.sole_ranking()) {
            (Some(ranges), _) => {
                summary.tables.push(self.sweep_table(&ranges));
                let misses = SweepWording { study: self, ranges: &ranges }.describe_other_misses();
                summary.findings.extend(misses.filter(|sentence| further.contains(sentence)));
            }
            (None, Some(ranking)) if ranking.group.members.len() <= 2 => {
                summary.tables.push(self.metric_table(ranking));
                summary.findings.extend(further.iter().cloned());
            }
            (None, _) => summary.tables = self.scoreboards(changes, &mut summary.findings),
        }
        has_marks |= summary.tables.iter().any(|table| table.contains("*"));
        summary.outages = self.outage_comparison().map(|outages| outages.to_table());
        let causes: Vec<_> =
            self.describe_losses().into_iter().chain(self.describe_times()).collect();
        // A doubt about the winner matters more than why the alternatives differ.
        let has_doubt = self.is_undecided()
            || self.asked_rankings().any(|ranking| !ranking.trade_offs.is_empty());
        summary.details = if has_doubt { [further, causes] } else { [causes, further] }.concat();
        summary.details.retain(|sentence| !summary.findings.contains(sentence));
        summary.details.extend(self.describe_absent_harms());
        summary.details.extend(changes.iter().map(FileChanges::to_sentence));
        summary.findings.extend(self.describe_collapse());
        if has_marks {
            summary.findings.extend(partial_values_warning(self.table));
        }
        summary.findings.push(correlated_batches_warning(plan, self.table.findings));
        summary
    }

    /// Returns a table for each ranking, as far as they fit. Adds a sentence to `findings` if some do not.
    fn scoreboards(&self, changes: &[FileChanges], findings: &mut Vec<String>) -> Vec<Table> {
        /// The headings, the targets and an empty line.
        const ROWS_AROUND: usize = 3;
        let mut tables = Vec::new();
        let mut rows = 0;
        for ranking in self.asked_rankings() {
            rows += ranking.group.members.len().min(MAX_ROWS) + ROWS_AROUND;
            if rows > MAX_ROWS + 2 * ROWS_AROUND && !tables.is_empty() {
                let hidden = self.asked_rankings().count() - tables.len();
                findings.push(format!("Conditions that are not shown: {hidden}."));
                break;
            }
            let size = BoardSize { rows: MAX_ROWS, named_columns: usize::MAX };
            let board = BoardBuilder { study: self, ranking, changes }.build(size);
            tables.push(lay_out(board, self.sole_ranking().is_none()));
        }
        tables
    }

    /// Returns the value that was judged, with a row for each curve and a column for each value of the sweep.
    fn sweep_table(&self, ranges: &SweepRanges<'_>) -> Table {
        let wording = SweepWording { study: self, ranges };
        let metric = ranges.main_metric().unwrap_or(0);
        let target = ranges.main_criterion().filter(|criterion| criterion.limit().is_some());
        let positions = shown_positions(ranges);
        let labels = positions.iter().map(|&position| ranges.labels[position].as_str());
        let mut table = Table::new([ranges.sweep.axis.path.as_str()].into_iter().chain(labels));
        for panel in ranges.asked_panels() {
            for (index, curve) in panel.curves.iter().enumerate() {
                let mut name = wording.curve_name(curve);
                if ranges.asked_panels().len() > 1 {
                    name = format!("{name}, {}", wording.panel_title(panel));
                }
                let mut row = vec![Cell::from(name)];
                for &position in &positions {
                    let is_best = panel.leads[position]
                        .as_ref()
                        .is_some_and(|lead| lead.curves.contains(&index));
                    let member = curve.members[position];
                    let value =
                        member.map(|member| self.format_sweep_value(member, metric, target));
                    // A mark is about the number beside it.
                    let judged = member
                        .zip(target)
                        .and_then(|(member, target)| self.judged_value(member, target));
                    row.push(sweep_cell(
                        value.unwrap_or_default(),
                        judged.map(Attainment::of),
                        is_best,
                    ));
                }
                table.push(row);
            }
        }
        let unit = self.display_unit(metric);
        let mut note = capitalise(&metric_title(&self.table.plan.metrics[metric].name));
        note.extend(
            target.filter(|&target| ranges.has_peak_hours(target)).map(|_| " in the worst hour"),
        );
        note.extend(
            (!unit.name.is_empty() && !unit.is_time()).then(|| format!(", in {}", unit.name)),
        );
        let marks = [(MISS_MARK, "misses the target"), ("?", "borderline")];
        let used = marks.into_iter().filter(|(mark, _)| table.contains(mark));
        let legend: Vec<_> = used.map(|(mark, meaning)| format!("{mark} {meaning}")).collect();
        table.note = format!("{note}\n{}", legend.join("   "));
        table.may_turn = true;
        table.truncate(MAX_ROWS);
        table
    }

    fn format_sweep_value(
        &self,
        member: Alternative,
        metric: usize,
        target: Option<StudyCriterion>,
    ) -> String {
        let judged = target.and_then(|target| self.judged_value(member, target));
        let Some(mean) = judged.map(|value| value.mean).or(self.table.get(member.at(metric)).mean)
        else {
            return self.marked(member.at(metric), None).unwrap_or_else(|| "-".to_owned());
        };
        let text = self.format_score(metric, target, mean);
        let unit = self.display_unit(metric);
        let number = if unit.is_time() { &text } else { text.trim_end_matches(&unit.suffix()) };
        self.marked(member.at(metric), Some(number.to_owned())).unwrap_or_default()
    }

    /// Returns the metrics of one alternative, or of two with their difference.
    fn metric_table(&self, ranking: &Ranking) -> Table {
        let group = &ranking.group;
        let mut headings = vec![String::new()];
        headings.extend(group.members.iter().map(|&member| self.name(group, member)));
        headings.extend((group.members.len() == 2).then(|| "difference".to_owned()));
        let mut table = Table::new(headings);
        for metric in self.shown_metrics(ranking) {
            let mut row = vec![Cell::from(metric_title(&self.table.plan.metrics[metric].name))];
            row.extend(group.members.iter().map(|&member| self.mean_cell(ranking, member, metric)));
            let mut gaps =
                group.members.iter().filter_map(|&own| ranking.from_baseline.get(&(own, metric)));
            row.extend(gaps.next().map(|gap| self.difference_cell(gap)));
            table.push(row);
            if let Some(row) = self.worst_hour_row(ranking, metric) {
                table.push(row);
            }
        }
        table.truncate(MAX_ROWS);
        if table.contains(MISS_MARK) {
            table.note = format!("{MISS_MARK} misses the target");
        }
        table
    }

    fn worst_hour_row(&self, ranking: &Ranking, metric: usize) -> Option<Vec<Cell>> {
        let mut row = vec![Cell::from("\u{a0}\u{a0}in the worst hour")];
        row.extend(
            self.format_worst_hours(&ranking.group.members, metric)?.into_iter().map(Cell::from),
        );
        row.extend((ranking.group.members.len() == 2).then(Cell::default));
        Some(row)
    }

    /// Returns the metrics that the user has named, or else the delivery time, the harms that occur, missed targets and
    /// the default metrics that tell alternatives apart.
    fn shown_metrics(&self, ranking: &Ranking) -> Vec<usize> {
        let table = self.table;
        if !table.has_default_metrics() {
            return (0..table.plan.metrics.len()).collect();
        }
        let mut metrics = table.directed_metrics();
        let undirected = (0..table.plan.metrics.len()).filter(|&metric| {
            let StudyMetric { name, better, .. } = &table.plan.metrics[metric];
            better.is_none() && (name == "takeovers" || table.is_added(metric))
        });
        metrics.extend(undirected);
        let rankings = [Dimension::Policy, self.subject].map(|dimension| self.rankings(dimension));
        let gaps: Vec<_> = rankings
            .into_iter()
            .flatten()
            .flat_map(|ranking| ranking.from_baseline.values())
            .collect();
        let deciding = self.detailed(self.subject).deciding_metrics();
        metrics.retain(|&metric| {
            table.delivery_time() == Some(metric)
                || deciding.contains(&metric)
                || table.is_added(metric)
                || self.is_target_missed(ranking, metric)
                || table.harm_rank(metric).is_some() && table.varies(metric)
                || gaps.iter().any(|gap| gap.metric == metric && gap.is_clear())
        });
        metrics
    }

    fn is_target_missed(&self, ranking: &Ranking, metric: usize) -> bool {
        let mut values =
            ranking.group.members.iter().flat_map(|&member| self.target_values(member));
        values.any(|value| value.criterion.metric == metric && !value.is_met())
    }

    fn mean_cell(&self, ranking: &Ranking, member: Alternative, metric: usize) -> Cell {
        let tone = ranking.from_baseline.get(&(member, metric)).map_or(Tone::Neutral, tone_of);
        let target = self.target_values(member).find(|value| value.criterion.metric == metric);
        if let Some(value) = target.filter(|value| !value.is_met() && !value.is_of_peak_hour) {
            let text = self.format_score(metric, Some(value.criterion), value.mean);
            return Cell::new(format!("{MISS_MARK} {text}"), Tone::Bad);
        }
        Cell::new(self.format_whole_run(member, metric), tone)
    }

    fn difference_cell(&self, gap: &Gap) -> Cell {
        let text = self.display_unit(gap.metric).format_difference(gap.difference, "+");
        Cell::new(text.replace("percentage points", "points"), tone_of(gap))
    }

    /// Names the harms that no run had, as in "No fax was lost or late."
    fn describe_absent_harms(&self) -> Option<String> {
        if !self.table.has_default_metrics() {
            return None;
        }
        let mut states = Vec::new();
        for (name, state) in DEFAULT_HARMS.into_iter().zip(HARM_STATES) {
            let findings: Vec<_> = self.table.for_metric(self.table.position(name)?).collect();
            if constant_value(&findings) == Some(0.0) {
                states.push(state);
            }
        }
        (!states.is_empty()).then(|| format!("No fax was {}.", join_with_or(&states)))
    }
}

/// Marks `value` by its `attainment` of all targets.
fn sweep_cell(value: String, attainment: Option<Attainment>, is_best: bool) -> Cell {
    match attainment {
        Some(Attainment { is_borderline: true, .. }) => {
            Cell::new(format!("? {value}"), Tone::Doubtful)
        }
        Some(Attainment { is_met: false, .. }) => {
            Cell::new(format!("{MISS_MARK} {value}"), Tone::Bad)
        }
        _ => Cell::new(value, if is_best { Tone::Good } else { Tone::Neutral }),
    }
}

/// Returns the number of `sentences` that form the verdict and its lead.
fn lead_end(sentences: &[String]) -> usize {
    let mut length = 0;
    let fitting = sentences.iter().skip(1).take_while(|sentence| {
        length += sentence.len() + 1;
        length <= MAX_LEAD_LENGTH
    });
    (1 + fitting.count().max(1)).min(sentences.len())
}

/// Chooses the values of a sweep that its table shows: both sides of each change in the targets, and then ever
/// closer ones.
fn shown_positions(ranges: &SweepRanges<'_>) -> Vec<usize> {
    let last = ranges.values.len() - 1;
    let mut candidates = vec![0, last];
    for curve in ranges.asked_curves() {
        let is_met = |attainment: &Option<Attainment>| attainment.is_some_and(|own| own.is_met);
        for (position, pair) in ranges.common_attainments(curve).windows(2).enumerate() {
            if is_met(&pair[0]) != is_met(&pair[1]) {
                candidates.extend([position, position + 1]);
            }
        }
    }
    candidates.extend((1..MAX_VALUES).map(|step| step * last / (MAX_VALUES - 1)));
    let mut positions = Vec::new();
    for position in candidates {
        if positions.len() < MAX_VALUES && !positions.contains(&position) {
            positions.push(position);
        }
    }
    positions.stable_sort();
    positions
}

/// `names_condition` is set if the study has several scoreboards.
fn lay_out(board: Scoreboard, names_condition: bool) -> Table {
    let corner = if names_condition { board.condition } else { String::new() };
    let headings = board.columns.iter().map(|column| {
        if column.has_peak_hour {
            format!("{} at peak", column.heading)
        } else {
            column.heading.clone()
        }
    });
    let mut table = Table::new([corner, String::new()].into_iter().chain(headings));
    table.remark_column = Some(1);
    // A cell keeps spaces that do not break.
    let place_width = board.rows.iter().map(|row| row.place.len()).max().unwrap_or(0);
    let labelled = |place: &str, name: &str| match place_width {
        0 => name.to_owned(),
        _ => format!("{place}{}{name}", "\u{a0}".repeat(1 + place_width - place.len())),
    };
    for row in board.rows {
        let place = if row.is_reference { "-" } else { &row.place };
        let remark =
            if row.is_reference { "idealised, not ranked".to_owned() } else { row.summary };
        let tone = if row.is_winner { Tone::Good } else { Tone::Neutral };
        let mut cells = vec![Cell::new(labelled(place, &row.name), tone), Cell::from(remark)];
        for score in row.scores {
            cells.push(if score.misses_target {
                Cell::new(format!("{MISS_MARK} {}", score.text), Tone::Bad)
            } else {
                Cell::from(score.text)
            });
        }
        table.push(cells);
    }
    if board.columns.iter().any(|column| column.target.is_some()) {
        let limits = board.columns.iter().map(|column| column.target.clone().unwrap_or_default());
        table.push([labelled("", "target"), String::new()].into_iter().chain(limits));
    }
    [board.legend.join("   "), board.notes.join(" ")].join("\n").trim().clone_into(&mut table.note);
    table
}

fn tone_of(gap: &Gap) -> Tone {
    match gap.better {
        Some(_) if gap.is_clear() && gap.is_adverse() => Tone::Bad,
        Some(_) if gap.is_clear() => Tone::Good,
        _ => Tone::Neutral,
    }
}
