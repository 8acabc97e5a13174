//! Summarises a comparison for one screen.

use super::comparison::{correlated_batches_warning, partial_values_warning};
use super::conclusion::Figures;
use super::file_changes::conditions_prefix;
use super::metric_labels::metric_title;
use super::screen::{Cell, Summary, Table, Tone};
use crate::ordering::StableSort as _;
use crate::record::alternatives::{Alternative, Dimension};
use crate::record::conclusion::{DEFAULT_HARMS, constant_value};
use crate::record::file_changes::FileChanges;
use crate::record::metrics::DELIVERED_SHARE;
use crate::record::ranking::{Gap, RankedStudy};

const MAX_ROWS: usize = 10;
/// The states of a fax that the [`DEFAULT_HARMS`] count.
const HARM_STATES: [&str; 4] = ["undelivered", "lost", "duplicated", "late"];

impl RankedStudy<'_> {
    /// `changes` are those between the study's files.
    pub(crate) fn summary(&self, changes: &[FileChanges]) -> Summary {
        let plan = self.table.plan;
        let mut sentences = self.describe_result(Figures::InTable);
        let conditions = changes.iter().flat_map(FileChanges::conditions).collect();
        sentences[0].insert_str(0, &conditions_prefix(&conditions));
        let mut metrics = self.shown_metrics();
        let mut table = if self.rankings(self.series()).len() > 1 {
            let deciding = self.main(self.subject).deciding_metrics().first().copied();
            metrics = vec![deciding.or(metrics.first().copied()).unwrap_or(0)];
            self.sweep_table(metrics[0])
        } else {
            self.metric_table(&metrics)
        };
        table.truncate(MAX_ROWS);
        let mut findings = Vec::from_iter(self.describe_absent_harms());
        let mut partial = self.table.partial.iter();
        if partial.any(|([.., metric], _)| metrics.contains(metric))
            || sentences.concat().contains('*')
        {
            findings.extend(partial_values_warning(self.table));
        }
        findings.push(correlated_batches_warning(plan, self.table.findings));
        Summary {
            tables: vec![table],
            findings,
            details: changes.iter().map(FileChanges::to_sentence).collect(),
            ..Summary::new(sentences, Tone::Neutral)
        }
    }

    /// Returns `metric` with a row for each condition, such as a load, and a column for each alternative.
    fn sweep_table(&self, metric: usize) -> Table {
        let dimension = self.series();
        let groups: Vec<_> =
            self.rankings(dimension).iter().map(|ranking| &ranking.group).collect();
        let mut names = Vec::new();
        for group in &groups {
            for name in group.members.iter().map(|&member| self.name(group, member)) {
                if !names.contains(&name) {
                    names.push(name);
                }
            }
        }
        let mut title = metric_title(&self.table.plan.metrics[metric].name);
        let mut conditions = Vec::new();
        for variation in groups.iter().map(|group| group.baseline.variation) {
            conditions.push(match dimension {
                Dimension::Policy => self.variation_name(variation),
                Dimension::Variation => &self.grouping.settings[variation],
            });
        }
        // Variations have long names, so the table will turn, and then needs short headings.
        if dimension == Dimension::Variation
            && let Some((key, value)) = conditions[0].split_once('=')
            && !value.contains('=')
        {
            title = format!("{title}, by {key}");
            for condition in &mut conditions {
                *condition = condition.split_once('=').map_or(*condition, |(_, value)| value);
            }
        }
        let mut table = Table::new([title].into_iter().chain(names.clone()));
        table.verdict_row = groups.iter().position(|group| group.members.contains(&self.leader()));
        for (group, condition) in groups.into_iter().zip(conditions) {
            let mut row = vec![Cell::from(condition)];
            for name in &names {
                let member =
                    group.members.iter().find(|&&member| self.name(group, member) == *name);
                row.push(
                    member.map(|&own| self.mean_cell(own, metric, dimension)).unwrap_or_default(),
                );
            }
            table.push(row);
        }
        table.may_turn = true;
        table
    }

    /// Returns the metrics of the policies or of the variations. Two alternatives also get their difference.
    fn metric_table(&self, metrics: &[usize]) -> Table {
        let plan = self.table.plan;
        let mut members = Vec::new();
        let mut headings = vec![String::new()];
        for variation in 0..plan.variations.len() {
            for policy in 0..plan.rules.len() {
                let member = Alternative { variation, policy };
                members.push(member);
                headings.push(match plan.variations.len() {
                    1 => self.policy_name(member),
                    _ => self.variation_name(variation).to_owned(),
                });
            }
        }
        headings.extend((members.len() == 2).then(|| "difference".to_owned()));
        let mut table = Table::new(headings);
        for &metric in metrics {
            let mut row = vec![Cell::from(metric_title(&plan.metrics[metric].name))];
            row.extend(members.iter().map(|&member| self.mean_cell(member, metric, self.subject)));
            if let Some(gap) = members.iter().find_map(|&own| self.gap(own, metric, self.subject)) {
                row.push(self.difference_cell(gap));
            }
            table.push(row);
        }
        table.may_turn = members.len() > 2;
        if plan.variations.len() > 2 {
            table = table.turned();
            table.verdict_row = members.iter().position(|&member| member == self.leader());
        }
        table
    }

    /// Returns the alternative that leads in the ranking of the verdict.
    fn leader(&self) -> Alternative {
        self.main(self.subject).leaders[0]
    }

    /// Returns the metrics that the user has named, or else the delivery time, the harms that occur, and
    /// the default metrics that tell alternatives apart.
    fn shown_metrics(&self) -> Vec<usize> {
        let table = self.table;
        if !table.has_default_metrics() {
            return (0..table.plan.metrics.len()).collect();
        }
        let mut metrics = table.directed_metrics();
        metrics.extend(table.position("takeovers"));
        let rankings = [Dimension::Policy, self.subject].map(|dimension| self.rankings(dimension));
        let gaps: Vec<_> = rankings
            .into_iter()
            .flatten()
            .flat_map(|ranking| ranking.from_baseline.values())
            .collect();
        let deciding = self.main(self.subject).deciding_metrics();
        metrics.retain(|&metric| {
            table.delivery_time() == Some(metric)
                || deciding.contains(&metric)
                || table.harm_rank(metric).is_some() && table.varies(metric)
                || gaps.iter().any(|gap| gap.metric == metric && gap.is_clear())
        });
        metrics
    }

    /// Returns the difference of `member` from its baseline in `dimension`.
    fn gap(&self, member: Alternative, metric: usize, dimension: Dimension) -> Option<&Gap> {
        let mut rankings = self.rankings(dimension).iter();
        rankings.find_map(|ranking| ranking.from_baseline.get(&(member, metric)))
    }

    fn mean_cell(&self, member: Alternative, metric: usize, dimension: Dimension) -> Cell {
        let tone = self.gap(member, metric, dimension).map_or(Tone::Neutral, tone_of);
        // All means of a metric get the digits that the typical interval supports.
        let findings = self.table.for_metric(metric);
        let mut intervals: Vec<_> = findings.filter_map(|finding| finding.mean?.interval).collect();
        intervals.stable_sort_by(|a, b| (a.high - a.low).total_cmp(&(b.high - b.low)));
        let typical = intervals.get(intervals.len() / 2).copied();
        Cell::new(self.format_mean_like(member.at(metric), typical), tone)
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
        // Faxes that are still under way at the end may yet suffer any of these harms.
        let share = self.table.position(DELIVERED_SHARE);
        if share.is_some_and(|metric| self.shown_metrics().contains(&metric)) {
            return None;
        }
        let mut states = Vec::new();
        for (name, state) in DEFAULT_HARMS.into_iter().zip(HARM_STATES) {
            let findings: Vec<_> = self.table.for_metric(self.table.position(name)?).collect();
            if constant_value(&findings) == Some(0.0) {
                states.push(state);
            }
        }
        Some(match states.split_last()? {
            (only, []) => format!("No fax was {only}."),
            (last, others) => format!("No fax was {} or {last}.", others.join(", ")),
        })
    }
}

fn tone_of(gap: &Gap) -> Tone {
    match gap.better {
        Some(_) if gap.is_clear() && gap.is_adverse() => Tone::Bad,
        Some(_) if gap.is_clear() => Tone::Good,
        _ => Tone::Neutral,
    }
}
