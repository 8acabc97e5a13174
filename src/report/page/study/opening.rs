//! The top of a study's page: a headline of one short sentence, its reasons, and the key figures.

use maud::{Markup, html};

use super::overview::{main_metrics, sweep_metrics};
use crate::record::alternatives::{Alternative, Dimension, Group, LOAD_KEY};
use crate::record::conclusion::{DEFAULT_BALANCE, DEFAULT_HARMS};
use crate::record::file_changes::FileChanges;
use crate::record::metrics::{self, DELIVERED_SHARE, MAX_LEFT_OUT};
use crate::record::ranking::{Aspect, RankedStudy, Ranking, Win};
use crate::report::conclusion::Figures;
use crate::report::conclusion::name_or_count;
use crate::report::file_changes::conditions_prefix;
use crate::report::format::join_with_and;
use crate::report::metric_labels::{metric_heading, metric_title};
use crate::statistics::significance::PairedVerdict;

const MAX_TILES: usize = 3;
/// A longer lead would push the charts off the first screen of a phone.
const MAX_LEAD_LENGTH: usize = 190;

pub(super) struct Summary {
    pub(super) headline: String,
    pub(super) lead: String,
    /// The sentences that do not fit the lead.
    pub(super) remarks: String,
}

pub(super) struct Opening<'a> {
    study: &'a RankedStudy<'a>,
    ranking: &'a Ranking,
    group: &'a Group,
}

impl<'a> Opening<'a> {
    pub(super) fn new(study: &'a RankedStudy<'a>) -> Self {
        let ranking = study.main(study.subject);
        Self { study, ranking, group: &ranking.group }
    }

    /// Words the result. `changes` are those between the study's files.
    pub(super) fn summary(&self, changes: &[FileChanges]) -> Summary {
        let mut sentences = self.study.describe_result(Figures::InSentences);
        let headline = match self.ranking.behind.first() {
            _ if let Some(shortfall) = self.ranking.shortfall => {
                format!("{} leads, but delivers fewer faxes.", self.name(shortfall.leader))
            }
            _ if !self.ranking.open_contests.is_empty() => sentences.remove(0),
            Some(win) => {
                sentences = self.reasons(win);
                self.name_winner(win)
            }
            None => self.describe_range().unwrap_or_else(|| sentences.remove(0)),
        };
        let conditions = changes.iter().flat_map(FileChanges::conditions).collect();
        let mut lead = conditions_prefix(&conditions);
        while let Some(next) = sentences.first()
            && (lead.is_empty() || lead.len() + next.len() <= MAX_LEAD_LENGTH)
        {
            lead = lead + &sentences.remove(0) + " ";
        }
        Summary { headline, lead: lead.trim_end().to_owned(), remarks: sentences.join(" ") }
    }

    fn name(&self, member: Alternative) -> String {
        self.study.name(self.group, member)
    }

    fn title(&self, metric: usize) -> String {
        metric_title(&self.study.table.plan.metrics[metric].name)
    }

    fn condition(&self) -> String {
        self.study.condition(self.group).replace(&format!(" with {LOAD_KEY}="), " at load ")
    }

    fn name_winner(&self, win: &Win) -> String {
        let leaders = &self.ranking.leaders;
        let names =
            name_or_count(&leaders.iter().map(|&leader| self.name(leader)).collect::<Vec<_>>());
        let claim = match leaders.len() {
            1 if self.group.members.len() == 2 => {
                let advantage = match win.reason.criterion.aspect {
                    Aspect::Coverage => describe_advantage(DELIVERED_SHARE),
                    _ => describe_advantage(&self.study.table.plan.metrics[win.metric()].name),
                };
                format!("{names} {advantage} than {}", self.name(win.loser()))
            }
            1 => format!("{names} is best"),
            _ => format!("{names} share the lead"),
        };
        format!("{claim}{}.", self.condition())
    }

    /// Gives the extremes of the main metric, in a study whose alternatives nothing ranks.
    fn describe_range(&self) -> Option<String> {
        if self.group.members.len() == 1 || !self.study.criteria().is_empty() {
            return None;
        }
        let metric = *sweep_metrics(self.study).first()?;
        let findings = self.study.table.for_metric(metric);
        let means = findings.filter_map(|finding| Some((finding.mean?.value, finding.at)));
        let (_, lowest) = means.clone().min_by(|first, second| first.0.total_cmp(&second.0))?;
        let (_, highest) = means.max_by(|first, second| first.0.total_cmp(&second.0))?;
        let [low, high] = [lowest, highest].map(|at| self.study.format_mean(at));
        let plan = self.study.table.plan;
        let cause = match &plan.varied()[..] {
            [] => "policy".to_owned(),
            keys => keys.join(" and "),
        };
        Some(format!(
            "{}: {low} to {high}, by {cause}.",
            metric_heading(&plan.metrics[metric].name)
        ))
    }

    /// Returns what the tiles do not say about a result. `win` is that over the runner-up.
    fn reasons(&self, win: &Win) -> Vec<String> {
        let Ranking { leaders, over_baseline, trade_offs, .. } = self.ranking;
        let mut sentences = Vec::new();
        if !trade_offs.is_empty() {
            let titles: Vec<_> =
                trade_offs.iter().map(|contrast| self.study.criterion_title(contrast)).collect();
            sentences.push(format!(
                "But {} is not best in {}.",
                self.name(leaders[0]),
                join_with_and(&titles)
            ));
        }
        if leaders.len() > 2 {
            sentences
                .push(format!("{} do not clearly differ.", self.study.names(self.group, leaders)));
        }
        // The tiles compare the winner with the baseline, over the whole run.
        let is_in_tiles = self.study.x_axis.is_none()
            && [win.loser(), win.winner()].contains(&self.group.baseline)
            && win.reason.criterion.aspect != Aspect::Coverage
            && win.reason.values.iter().all(|value| !value.is_of_peak_hour);
        if !is_in_tiles {
            sentences.push(self.study.describe_win(self.group, win));
        }
        if let Some(other_win) = over_baseline
            && other_win.loser() != win.loser()
            && self.study.x_axis.is_some()
        {
            sentences.push(self.study.describe_win(self.group, other_win));
        }
        sentences.extend(self.describe_remaining_harm());
        match (self.study.describe_other_conditions(self.ranking), &self.study.x_axis) {
            (Some(_), Some(_)) => {
                sentences.push("The order is not the same everywhere.".to_owned());
            }
            (sentence, _) => sentences.extend(sentence),
        }
        let other_dimension = match self.study.subject {
            Dimension::Policy => self.study.main(Dimension::Variation),
            Dimension::Variation => self.study.main(Dimension::Policy),
        };
        if !other_dimension.behind.is_empty() {
            sentences.push(self.study.describe_leaders(other_dimension) + ".");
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

    /// Renders the main metrics of the baseline and of the best other alternative. A sweep has no tiles.
    pub(super) fn tiles(&self) -> Markup {
        let baseline = self.group.baseline;
        let rival =
            self.ranking.order(self.study.table).into_iter().find(|member| *member != baseline);
        let (Some(rival), None) = (rival, &self.study.x_axis) else { return html! {} };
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
                dt { (self.tile_label(metric)) (self.describe_difference(rival, metric)) }
                @let [before, after] = self.format_alike([baseline, rival], metric);
                dd { span { (before) " → " } (after) }
            } } }
        } } }
    }

    /// Formats two means with the digits of the more precise one, so that they show their difference.
    fn format_alike(&self, members: [Alternative; 2], metric: usize) -> [String; 2] {
        let table = self.study.table;
        let intervals =
            members.iter().filter_map(|member| table.get(member.at(metric)).mean?.interval);
        let narrowest =
            intervals.filter(|interval| interval.low < interval.high).min_by(|first, second| {
                (first.high - first.low).total_cmp(&(second.high - second.low))
            });
        members.map(|member| self.study.format_mean_like(member.at(metric), narrowest))
    }

    fn tile_label(&self, metric: usize) -> String {
        match self.study.table.plan.metrics[metric].name.as_str() {
            DEFAULT_BALANCE => "load balance, where 1 is even".to_owned(),
            _ => self.title(metric),
        }
    }

    fn describe_difference(&self, member: Alternative, metric: usize) -> Markup {
        html! { @if let Some(gap) = self.ranking.from_baseline.get(&(member, metric)) {
            @if gap.is_clear() {
                " " span.margin { "(" (self.study.display_unit(metric).format_difference(gap.difference, "+").replace('-', "−")) ")" }
            } @else { " (" (RankedStudy::verdict(gap)) ")" }
        } }
    }
}

/// Says what an alternative does that is ahead in the metric `name`, in words that "than" can follow.
fn describe_advantage(name: &str) -> String {
    let phrase = match name {
        DELIVERED_SHARE | "delivered" => "delivers more faxes",
        DEFAULT_BALANCE => "balances the load better",
        "late" => "has fewer late faxes",
        "calls.incoming.answered" => "answers more calls",
        _ if metrics::is_delivery_time(name) => "delivers faxes sooner",
        _ if metrics::span(name).is_some() => "delivers more faxes on time",
        _ if DEFAULT_HARMS.contains(&name) => {
            return format!("has fewer {}", metric_title(name));
        }
        _ => "is better",
    };
    phrase.to_owned()
}
