//! The top of a study's page: a headline of one short sentence, its reasons, and the key figures.

use maud::{Html, html};

use super::overview::{main_metrics, sweep_metrics};
use crate::base::statistics::significance::PairedVerdict;
use crate::base::words::join_with_and;
use crate::record::alternatives::{Alternative, Dimension, Group};
use crate::record::conclusion::{DEFAULT_BALANCE, DEFAULT_HARMS};
use crate::record::file_changes::FileChanges;
use crate::record::metrics::{DELIVERED_SHARE, MAX_LEFT_OUT};
use crate::record::ranking::{Aspect, RankedStudy, Ranking, Win};
use crate::record::sweep_ranges::SweepRanges;
use crate::report::conclusion::Figures;
use crate::report::file_changes::conditions_prefix;
use crate::report::metric_labels::{metric_heading, metric_title};

const MAX_TILES: usize = 3;
/// A longer lead would push the charts off the first screen of a phone.
const MAX_LEAD_LENGTH: usize = 190;

pub(super) struct Summary {
    pub(super) headline: String,
    pub(super) lead: String,
    /// The sentences that do not fit the lead.
    pub(super) remarks: String,
}

impl Summary {
    /// Words the result of `study`. `changes` are those between its files.
    pub(super) fn new(study: &RankedStudy<'_>, changes: &[FileChanges]) -> Self {
        let mut sentences =
            Duel::of(study).and_then(|duel| duel.sentences()).unwrap_or_else(|| {
                let mut sentences = study.describe_result(Figures::InTable);
                sentences.splice(0..0, describe_range(study));
                sentences
            });
        let headline = sentences.remove(0);
        let conditions = changes.iter().flat_map(FileChanges::conditions).collect();
        let mut lead = conditions_prefix(&conditions);
        while let Some(next) = sentences.first()
            && (lead.is_empty() || lead.len() + next.len() <= MAX_LEAD_LENGTH)
        {
            lead = lead + &sentences.remove(0) + " ";
        }
        Self { headline, lead: lead.trim_end().to_owned(), remarks: sentences.join(" ") }
    }
}

/// Gives the extremes of the main metric, in a study whose alternatives nothing ranks, and no target divides.
fn describe_range(study: &RankedStudy<'_>) -> Option<String> {
    let plan = study.table.plan;
    let has_limit = SweepRanges::of(study).is_some_and(|ranges| ranges.limiting_target().is_some());
    if plan.variations.len() * plan.policies.len() == 1
        || !study.criteria_of(study.subject).is_empty()
        || has_limit
    {
        return None;
    }
    let metric = *sweep_metrics(study).first()?;
    let findings = study.table.for_metric(metric);
    let means = findings.filter_map(|finding| Some((finding.mean?.value, finding.at)));
    let (_, lowest) = means.clone().min_by(|first, second| first.0.total_cmp(&second.0))?;
    let (_, highest) = means.max_by(|first, second| first.0.total_cmp(&second.0))?;
    let [low, high] = [lowest, highest].map(|at| study.format_mean(at));
    let cause = match &plan.varied()[..] {
        [] => "policy".to_owned(),
        keys => keys.join(" and "),
    };
    Some(format!("{}: {low} to {high}, by {cause}.", metric_heading(&plan.metrics[metric].name)))
}

/// A study of two alternatives under one condition.
pub(super) struct Duel<'a> {
    study: &'a RankedStudy<'a>,
    ranking: &'a Ranking,
    group: &'a Group,
}

impl<'a> Duel<'a> {
    pub(super) fn of(study: &'a RankedStudy<'a>) -> Option<Self> {
        let ranking = study.sole_ranking()?;
        (study.x_axis.is_none() && ranking.group.members.len() == 2).then_some(Self {
            study,
            ranking,
            group: &ranking.group,
        })
    }

    /// Returns the headline and its details, if there is a winner.
    fn sentences(&self) -> Option<Vec<String>> {
        if self.ranking.shortfall.is_some() {
            return None;
        }
        let win = self.ranking.behind.first()?;
        let missed = self.study.count_missed_targets(self.ranking);
        let headline = format!(
            "{} {} than {}{}{}.",
            self.name(win.winner()),
            self.study.describe_advantage(win.reason.criterion),
            self.name(win.loser()),
            self.study.condition(self.group),
            missed.map_or_default(|targets| format!(", but misses {targets}"))
        );
        Some([vec![headline], self.reasons(win)].concat())
    }

    fn name(&self, member: Alternative) -> String {
        self.study.name(self.group, member)
    }

    fn title(&self, metric: usize) -> String {
        metric_title(&self.study.table.plan.metrics[metric].name)
    }

    /// Returns what the tiles do not say about `win`.
    fn reasons(&self, win: &Win) -> Vec<String> {
        let mut sentences = Vec::new();
        if win.reason.criterion.aspect == Aspect::Coverage {
            sentences.push(self.study.describe_win(self.group, win));
        }
        sentences.extend(self.study.describe_missed_target(self.ranking));
        let trade_offs = self.ranking.trade_offs.iter();
        let titles: Vec<_> =
            trade_offs.map(|contrast| self.study.criterion_title(contrast)).collect();
        if !titles.is_empty() {
            sentences.push(format!(
                "But {} is not best in {}.",
                self.name(win.winner()),
                join_with_and(&titles)
            ));
        }
        sentences.extend(self.describe_remaining_harm());
        if self.study.subject == Dimension::Variation {
            sentences.extend(self.study.describe_common_winners(Dimension::Policy));
        }
        sentences
    }

    /// Names the worst harm that even the winner does, or says that no alternative does any.
    fn describe_remaining_harm(&self) -> Option<String> {
        let table = self.study.table;
        let winner = self.ranking.leaders[0];
        let share = table.position(DELIVERED_SHARE)?;
        let leaves_many = |mean: f64| mean < 1.0 - MAX_LEFT_OUT;
        if leaves_many(table.get(winner.at(share)).mean?.value) {
            let delivered = self.study.format_mean(winner.at(share));
            return Some(format!(
                "Even {} delivers only {delivered} of the faxes.",
                self.name(winner)
            ));
        }
        let mut is_harmless = !table
            .for_metric(share)
            .filter_map(|finding| Some(finding.mean?.value))
            .any(leaves_many);
        for harm in DEFAULT_HARMS {
            let metric = table.position(harm)?;
            if table.get(winner.at(metric)).mean?.value > 0.0 {
                let count = self.study.format_mean(winner.at(metric));
                return Some(format!(
                    "Even {} has {count} {} per run.",
                    self.name(winner),
                    self.title(metric)
                ));
            }
            is_harmless &= !table.varies(metric);
        }
        is_harmless.then(|| "No run had an undelivered, late or duplicate fax.".to_owned())
    }

    /// Renders the main metrics of the baseline and of the other alternative.
    pub(super) fn tiles(&self) -> Html {
        let baseline = self.group.baseline;
        let rival = self.group.members[usize::from(self.group.members[0] == baseline)];
        let mut metrics =
            main_metrics(self.study, &[DEFAULT_BALANCE, "takeovers", "undelivered", "late"]);
        metrics.retain(|&metric| {
            let gap = self.ranking.from_baseline.get(&(rival, metric));
            gap.is_some_and(|gap| gap.difference.verdict != PairedVerdict::Same)
        });
        metrics.truncate(MAX_TILES);
        html! { @if !metrics.is_empty() { div.tiles {
            p.pale { (self.name(baseline)) " → " b { (self.name(rival)) } }
            dl.key { @for metric in metrics { div {
                @if let Some(worst) = self.study.format_worst_hours(&[baseline, rival], metric) {
                    dt { (self.tile_label(metric)) ", in the worst hour" }
                    dd { span { (worst[0]) " → " } (worst[1]) }
                } @else {
                    dt { (self.tile_label(metric)) (self.describe_difference(rival, metric)) }
                    @let [before, after] = self.format_alike([baseline, rival], metric);
                    dd { span { (before) " → " } (after) }
                }
            } } }
        } } }
    }

    /// Formats two means as the table does, or with more digits if they would look the same.
    fn format_alike(&self, members: [Alternative; 2], metric: usize) -> [String; 2] {
        match members.map(|member| self.study.format_whole_run(member, metric)) {
            [first, second] if first == second => {
                members.map(|member| self.study.format_mean(member.at(metric)))
            }
            texts => texts,
        }
    }

    fn tile_label(&self, metric: usize) -> String {
        match self.study.table.plan.metrics[metric].name.as_str() {
            DEFAULT_BALANCE => "load balance, where 1 is even".to_owned(),
            _ => self.title(metric),
        }
    }

    fn describe_difference(&self, member: Alternative, metric: usize) -> Html {
        html! { @if let Some(gap) = self.ranking.from_baseline.get(&(member, metric)) {
            @if gap.is_clear() {
                " " span.margin { "(" (self.study.display_unit(metric).format_difference(gap.difference, "+").replace('-', "−")) ")" }
            } @else { " (" (RankedStudy::verdict(gap)) ")" }
        } }
    }
}
