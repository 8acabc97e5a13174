//! Words the result of a study: the best alternative, its lead, those that cannot be distinguished
//! from it, and the worst cases.

use super::comparison::verdict_label;
use super::file_changes::conditions_prefix;
use super::metric_labels::{DisplayUnit, metric_heading, metric_title};
use super::outage::qualify;
use super::sweep_verdict::SweepWording;
use super::{format, regressions};
use crate::base::ordering::StableSort as _;
use crate::base::statistics::interval::Interval;
use crate::base::statistics::significance::PairedVerdict;
use crate::base::words::{by_count, capitalise, join_truncated, join_with_and, pluralise};
use crate::record::alternatives::{Alternative, Dimension, Group};
use crate::record::conclusion::{DEFAULT_BALANCE, DEFAULT_HARMS, FindingIndex};
use crate::record::file_changes::FileChanges;
use crate::record::metrics::Subject;
use crate::record::metrics::{self, DELIVERED_SHARE};
use crate::record::ranking::{
    Aspect, Contrast, Gap, Place, RankedStudy, Ranking, Shortfall, Standing, StudyCriterion, Win,
};
use crate::record::study::FILE_PREFIX;
use crate::record::sweep_ranges::SweepRanges;

/// The number of items that a sentence lists before it shortens a long list.
const MAX_LISTED: usize = 3;

/// The longest list in a sentence. Its last item may be the count of those left out.
pub(super) const MAX_JOINED: usize = MAX_LISTED + 1;
/// Upper limit on the number of replications to recommend.
const MAX_ADVISED_REPLICATIONS: f64 = 2_000.0;
pub(super) const RANKING_HEADINGS: [&str; 3] = ["rank", "alternative", "reason"];

/// The place of the means that support a verdict.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Figures {
    InSentences,
    InTable,
}

/// Names and values.
impl RankedStudy<'_> {
    pub(super) fn policy_name(&self, member: Alternative) -> String {
        self.table.plan.policy(member.variation, member.policy).to_owned()
    }

    pub(crate) fn variation_name(&self, variation: usize) -> &str {
        without_file_key(&self.table.plan.variations[variation].name)
    }

    /// Names what distinguishes `member` from the rest of its `group`.
    pub(super) fn name(&self, group: &Group, member: Alternative) -> String {
        match group.dimension {
            Dimension::Policy => self.policy_name(member),
            Dimension::Variation => {
                without_file_key(&self.grouping.names[member.variation]).to_owned()
            }
        }
    }

    /// Names what distinguishes `group` from the other groups, such as " with load=2".
    pub(super) fn condition(&self, group: &Group) -> String {
        let (plan, variation) = (self.table.plan, group.baseline.variation);
        let (setting, has_policy) = match group.dimension {
            Dimension::Policy => {
                ((plan.variations.len() > 1).then(|| self.variation_name(variation)), false)
            }
            Dimension::Variation => {
                let setting = self.grouping.settings[variation].as_str();
                ((!setting.is_empty()).then_some(setting), plan.policies.len() > 1)
            }
        };
        let policy = has_policy.then(|| format!(" under {}", self.policy_name(group.baseline)));
        setting.map(|setting| format!(" with {setting}")).into_iter().chain(policy).collect()
    }

    pub(super) fn names(&self, group: &Group, members: &[Alternative]) -> String {
        join_truncated(members.iter().map(|&member| self.name(group, member)).collect(), MAX_JOINED)
    }

    /// Formats a mean with its unit, to the precision that its confidence interval supports.
    pub(super) fn format_mean(&self, at: FindingIndex) -> String {
        let unit = self.display_unit(at[2]);
        let mean = self.table.get(at).mean;
        let text = mean.map(|mean| unit.format_with_suffix(mean.value, mean.interval));
        self.marked(at, text).unwrap_or_else(|| "no value".to_owned())
    }

    /// Adds to the formatted `value` of a finding what it leaves out, or says why it has none.
    pub(super) fn marked(&self, at: FindingIndex, value: Option<String>) -> Option<String> {
        let mark = if self.table.left_out(at).is_some() { "*" } else { "" };
        qualify(value.map(|value| value + mark), self.censoring(at))
    }

    /// Chooses a unit that suits the magnitude of the metric's means.
    pub(super) fn display_unit(&self, metric: usize) -> DisplayUnit {
        DisplayUnit::for_metric(
            &self.table.plan.metrics[metric],
            &self.table.for_metric(metric).collect::<Vec<_>>(),
        )
    }

    pub(super) fn verdict(gap: &Gap) -> &'static str {
        match gap.difference.verdict {
            PairedVerdict::Same => "identical",
            _ if gap.is_significant() && gap.is_negligible => "negligible",
            verdict => verdict_label(verdict, gap.better),
        }
    }

    fn amount(&self, gap: &Gap) -> String {
        self.display_unit(gap.metric).format_difference(gap.difference, "")
    }

    fn title(&self, metric: usize) -> String {
        metric_title(&self.table.plan.metrics[metric].name)
    }

    /// Names what `contrast` compares.
    pub(super) fn criterion_title(&self, contrast: &Contrast) -> String {
        let title = self.title(contrast.criterion.metric);
        match contrast.criterion.aspect {
            Aspect::Coverage => format!("faxes that the {title} covers"),
            _ => title,
        }
    }

    /// Returns a phrase such as "13 against 69", with enough digits to show the difference in `contrast`. The
    /// value of `first` comes first.
    pub(super) fn format_judged(&self, contrast: &Contrast, first: Alternative) -> String {
        self.join_judged(contrast, first, "against")
    }

    /// Like [`Self::format_judged`], with another `word` between the values.
    pub(super) fn join_judged(
        &self,
        contrast: &Contrast,
        first: Alternative,
        word: &str,
    ) -> String {
        let Contrast { own, other, criterion, values, difference } = *contrast;
        let margin = difference
            .interval
            .map_or(f64::INFINITY, |interval| interval.margin_around(difference.value));
        let resolution = margin.min(difference.value.abs() / 10.0);
        let mut sides = [(own, values[0]), (other, values[1])];
        if first != own {
            sides.reverse();
        }
        let mut texts = sides.map(|(member, _)| self.format_as_in_tables(member, criterion));
        if texts[0] == texts[1] {
            texts = sides
                .map(|(_, value)| self.format_against_limit(criterion, value.mean, resolution));
        }
        let [left, right] = [0, 1].map(|side| {
            let (member, value) = sides[side];
            let is_partial = self.table.left_out(member.at(criterion.metric)).is_some()
                && criterion.aspect != Aspect::Coverage
                && !value.is_of_peak_hour;
            format!("{}{}", texts[side], if is_partial { "*" } else { "" })
        });
        match sides.map(|(_, value)| value.is_of_peak_hour) {
            [true, true] => format!("{left} {word} {right}, in peak hours"),
            [true, false] => format!("{left} in a peak hour {word} {right}"),
            [false, true] => format!("{left} {word} {right} in a peak hour"),
            [false, false] => format!("{left} {word} {right}"),
        }
    }

    /// Formats the value of `member` in `criterion` as the tables do.
    fn format_as_in_tables(&self, member: Alternative, criterion: StudyCriterion) -> String {
        match self.judged_value(member, criterion) {
            Some(value) if matches!(criterion.aspect, Aspect::Target(_) | Aspect::Coverage) => {
                self.format_score(criterion.metric, Some(criterion), value.mean)
            }
            _ => self.format_whole_run(member, criterion.metric).trim_end_matches('*').to_owned(),
        }
    }

    /// Formats the mean of `metric` over the whole run, for a table or a sentence beside it.
    pub(super) fn format_whole_run(&self, member: Alternative, metric: usize) -> String {
        let target = self.target_values(member).find(|value| value.criterion.metric == metric);
        let criterion = target.map(|value| value.criterion);
        let mean = self.table.get(member.at(metric)).mean;
        let text = mean.map(|mean| self.format_score(metric, criterion, mean));
        self.marked(member.at(metric), text).unwrap_or_else(|| "no value".to_owned())
    }

    /// Formats a `value` of `criterion` to this `resolution`, or more finely if it would otherwise have one
    /// digit, or be rounded to the limit of its target or to 100 %.
    pub(super) fn format_against_limit(
        &self,
        criterion: StudyCriterion,
        value: f64,
        resolution: f64,
    ) -> String {
        let unit = match criterion.aspect {
            Aspect::Coverage => DisplayUnit::PERCENT,
            _ => self.display_unit(criterion.metric),
        };
        let mut distances = vec![resolution, value.abs() / 10.0];
        distances.extend(criterion.limit().map(|limit| (value - limit).abs()));
        distances.extend((unit.name == "%").then_some(1.0 - value));
        let finest =
            distances.into_iter().filter(|distance| *distance > 1e-9).fold(f64::INFINITY, f64::min);
        if unit.is_time() && finest < 1.0 {
            return format::precise_span(value);
        }
        unit.format_with_suffix(value, Some(Interval { low: -finest, high: finest }))
    }

    /// Formats the limit of `criterion`, if it is a target.
    pub(super) fn format_limit(&self, criterion: StudyCriterion) -> Option<String> {
        let limit = criterion.limit()?;
        let metric = &self.table.plan.metrics[criterion.metric];
        // The limit may have been a complement, with its rounding error.
        let exact = |number: f64| libm::round(number * 1e6) / 1e6;
        Some(match metric.unit {
            "s" => format::short_span(limit),
            "1" if metrics::is_fraction(&metric.name) => format!("{} %", exact(100.0 * limit)),
            "1" => exact(limit).to_string(),
            unit => format::value_with_unit(limit, unit),
        })
    }

    /// Returns a phrase such as "95 % for outgoing faxes delivered within 10 minutes".
    pub(super) fn describe_target(&self, target: StudyCriterion) -> String {
        format!(
            "{} for {}",
            self.format_limit(target).unwrap_or_default(),
            self.title(target.metric)
        )
    }

    /// Says what an alternative does that is ahead in `criterion`, in words that "than" can follow.
    pub(super) fn describe_advantage(&self, criterion: StudyCriterion) -> String {
        let name = self.table.plan.metrics[criterion.metric].name.as_str();
        let phrase = match name {
            _ if criterion.aspect == Aspect::Coverage => "delivers more faxes",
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

    /// Returns at most `limit` rows under the [`RANKING_HEADINGS`], or none if all share the first rank.
    pub(super) fn ranking_rows(&self, ranking: &Ranking, limit: usize) -> Vec<Vec<String>> {
        let Ranking { group, places, behind, open_contests, .. } = ranking;
        let mut rows = Vec::new();
        if self.context.is_gate || behind.is_empty() && open_contests.is_empty() {
            return rows;
        }
        for (index, member) in ranking.order(self.table).into_iter().enumerate().take(limit) {
            let (rank, reason) = match places.get(index) {
                Some(place) => {
                    (place.number.to_string(), self.describe_step(ranking, index, place))
                }
                None => ("-".to_owned(), "an idealised reference, not ranked".to_owned()),
            };
            rows.push(vec![rank, self.name(group, member), reason]);
        }
        rows
    }

    /// Says why `place`, which has this `index`, follows the one before it.
    fn describe_step(&self, ranking: &Ranking, index: usize, place: &Place) -> String {
        let Some(previous) = index.checked_sub(1) else {
            let is_sole_winner = ranking.contenders() == [place.member];
            return if is_sole_winner { "best" } else { "leads" }.to_owned();
        };
        let above = self.name(&ranking.group, ranking.places[previous].member);
        let Some(Win { reason, doubt }) = &place.step else { return format!("level with {above}") };
        let values = self.format_judged(reason, reason.own);
        let relation = if doubt.is_some() { "may be behind" } else { "behind" };
        format!("{relation} {above} in {}: {values}", self.criterion_title(reason))
    }
}

/// Sentences.
impl RankedStudy<'_> {
    /// Returns the headline and the supporting details. `changes` are those between the study's files.
    pub(crate) fn sentences(&self, changes: &[FileChanges]) -> [String; 2] {
        let mut sentences = self.describe_result_of_files(Figures::InSentences, changes);
        [sentences.remove(0), sentences.join(" ")]
    }

    /// Like [`Self::describe_result`], with a reservation if the `changes` are not only of the design.
    pub(super) fn describe_result_of_files(
        &self,
        figures: Figures,
        changes: &[FileChanges],
    ) -> Vec<String> {
        let mut sentences = self.describe_result(figures);
        let reservation =
            conditions_prefix(&changes.iter().flat_map(FileChanges::conditions).collect());
        if !self.context.is_gate {
            sentences[0].insert_str(0, &reservation);
        } else if !reservation.is_empty() {
            sentences.insert(1, reservation.trim_end().to_owned());
        }
        sentences
    }

    /// Returns the verdict, and then its details.
    pub(super) fn describe_result(&self, figures: Figures) -> Vec<String> {
        let Some(standing) = self.gate_standing().filter(|_| self.context.is_gate) else {
            return self.describe_comparison(figures);
        };
        let mut sentences = regressions::verdict(self, standing);
        // A second verdict must not contradict the gate's.
        if standing == Standing::NotWorse && !self.is_undecided() {
            sentences.extend(self.describe_comparison(figures));
        }
        sentences
    }

    fn describe_comparison(&self, figures: Figures) -> Vec<String> {
        let mut worst = self.conclusion.worst_findings.clone();
        worst.retain(|at| !self.table.is_breakdown(at[2]));
        worst.stable_sort_by(|&first, &second| {
            let [first, second] = [first, second].map(|at| self.effect_size(at));
            second.0.cmp(&first.0).then(second.1.total_cmp(&first.1))
        });
        if worst.is_empty() {
            return vec!["No run produced a value for these metrics.".to_owned()];
        }
        let mut sentences = self.describe_verdict();
        if !sentences.is_empty() {
            worst.retain(|at| self.table.harm_rank(at[2]).is_some());
        }
        if figures == Figures::InTable {
            worst.truncate(usize::from(sentences.is_empty()));
        }
        sentences.extend(worst.into_iter().map(|at| self.describe_worst_case(at)));
        sentences
    }

    /// Returns nothing for a single alternative that meets its targets.
    fn describe_verdict(&self) -> Vec<String> {
        let ranges = SweepRanges::of(self);
        let of_sweep =
            ranges.as_ref().and_then(|ranges| SweepWording { study: self, ranges }.verdict());
        let mut other_dimension = Some(self.subject.other());
        let mut sentences = match (of_sweep, self.sole_ranking()) {
            (Some(mut sentences), sole_ranking) => {
                match (ranges.filter(SweepRanges::compares_curves), sole_ranking) {
                    // In a single panel, nothing else varies but the x axis.
                    (Some(ranges), _) if ranges.panels.len() == 1 => other_dimension = None,
                    (Some(ranges), _) => other_dimension = Some(ranges.dimension.other()),
                    (None, Some(ranking)) if !ranking.winners().is_empty() => {
                        sentences.extend(self.describe_ranking(ranking));
                    }
                    (None, _) => {}
                }
                sentences
            }
            (None, Some(ranking)) => self.describe_ranking(ranking),
            (None, None) => self.describe_conditions(),
        };
        if self.sole_ranking().is_none()
            && let Some(ranking) = self.asked_rankings().find(|ranking| ranking.shortfall.is_some())
        {
            sentences.insert(1, format!("But {}.", self.describe_leaders(ranking)));
        }
        sentences.extend(other_dimension.and_then(|other| self.describe_common_winners(other)));
        sentences
    }

    fn describe_ranking(&self, ranking: &Ranking) -> Vec<String> {
        let mut sentences = match (ranking.open_contests.first(), ranking.behind.first()) {
            _ if ranking.group.members.len() == 1 => Vec::new(),
            (Some(win), _) => self.describe_undecided(ranking, win),
            (None, Some(win)) => self.describe_winner(ranking, win),
            (None, None) => self.describe_tie(ranking),
        };
        if !self.criteria_of(ranking.group.dimension).is_empty() {
            let position = sentences.len().min(2);
            sentences.splice(position..position, self.describe_missed_target(ranking));
        }
        if ranking.shortfall.is_some() && !sentences.is_empty() {
            sentences[0] = self.describe_leaders(ranking) + ".";
            sentences
                .push("To rank by the faxes that arrive, use `--metric delivered`.".to_owned());
        }
        if self.table.plan.compares_files() && ranking.behind.is_empty() {
            sentences.push(
                "To compare their failures, use `faxsim failover` with the same files.".to_owned(),
            );
        }
        sentences
    }

    /// Returns the names of the winners of `ranking` in the study's order, and the verb "is" or "are".
    fn name_winners(&self, ranking: &Ranking) -> Option<String> {
        let mut winners = ranking.winners();
        winners.stable_sort();
        let verb = by_count(winners.len(), "is", "are");
        (!winners.is_empty()).then(|| format!("{} {verb}", self.names(&ranking.group, &winners)))
    }

    /// Says who wins under which of several conditions that form no axis.
    fn describe_conditions(&self) -> Vec<String> {
        let mut by_winners: Vec<(String, Vec<String>)> = Vec::new();
        let mut undecided = Vec::new();
        for ranking in self.asked_rankings() {
            let condition = self.condition(&ranking.group).trim_start().to_owned();
            undecided.extend((!ranking.open_contests.is_empty()).then(|| condition.clone()));
            let Some(winners) = self.name_winners(ranking) else { continue };
            match by_winners.iter_mut().find(|(known, _)| *known == winners) {
                Some((_, conditions)) => conditions.push(condition),
                None => by_winners.push((winners, vec![condition])),
            }
        }
        let [noun, _] = self.nouns(self.subject);
        let mut sentences = Vec::new();
        let is_by_policy =
            self.subject == Dimension::Variation && self.grouping.settings[0].is_empty();
        let condition = if is_by_policy { "policy" } else { "condition" };
        match &by_winners[..] {
            [] if undecided.is_empty() => return self.describe_tie(self.detailed(self.subject)),
            [] => sentences.push(format!("No {noun} is clearly best under any {condition}.")),
            [(winners, conditions)] if conditions.len() == self.asked_rankings().count() => {
                sentences.push(format!("{winners} best under every {condition}."));
            }
            [(winners, conditions)] => {
                sentences.push(format!(
                    "{winners} best {}.",
                    join_truncated(conditions.clone(), MAX_JOINED)
                ));
                sentences.push(format!("Elsewhere, no {noun} is clearly better than another."));
            }
            _ => {
                sentences.push(format!("The best {noun} depends on the {condition}."));
                for (winners, conditions) in by_winners.into_iter().take(MAX_LISTED) {
                    sentences.push(format!(
                        "{winners} best {}.",
                        join_truncated(conditions, MAX_JOINED)
                    ));
                }
            }
        }
        if !undecided.is_empty() {
            sentences.push(format!(
                "The best is undecided {}; more `--replications` may decide it.",
                join_truncated(undecided, MAX_JOINED)
            ));
        }
        sentences
    }

    /// Names the alternatives that win in `dimension` wherever any do.
    pub(super) fn describe_common_winners(&self, dimension: Dimension) -> Option<String> {
        let rankings = self.rankings(dimension);
        let winners: Vec<_> =
            rankings.iter().filter_map(|ranking| self.name_winners(ranking)).collect();
        let first = winners.first().filter(|first| winners.iter().all(|other| other == *first))?;
        let scope = if winners.len() < rankings.len() { " wherever they differ" } else { "" };
        Some(format!("Among the {}, {first} best{scope}.", self.nouns(dimension)[1]))
    }

    /// Returns the singular and the plural for the alternatives of `dimension`.
    fn nouns(&self, dimension: Dimension) -> [&'static str; 2] {
        match dimension {
            Dimension::Policy => ["policy", "policies"],
            Dimension::Variation if self.table.plan.compares_files() => ["file", "files"],
            Dimension::Variation => ["variation", "variations"],
        }
    }

    /// Returns a phrase such as "a target" for those that the first leader of `ranking` misses.
    pub(super) fn count_missed_targets(&self, ranking: &Ranking) -> Option<String> {
        match self.target_values(ranking.leaders[0]).filter(|value| !value.is_met()).count() {
            0 => None,
            1 => Some("a target".to_owned()),
            count => Some(format!("{count} targets")),
        }
    }

    /// Names the first target that the first leader of `ranking` misses, and all others that miss it too.
    pub(super) fn describe_missed_target(&self, ranking: &Ranking) -> Option<String> {
        let leader = ranking.leaders[0];
        let value = self.target_values(leader).find(|value| !value.is_met())?;
        let mut others = ranking.group.members.clone();
        others.retain(|&member| {
            let judged = self.judged_value(member, value.criterion);
            member != leader && judged.is_some_and(|judged| !judged.is_met())
        });
        let of_others = if others.is_empty() {
            String::new()
        } else {
            format!(
                " So {} {}.",
                by_count(others.len(), "does", "do"),
                self.names(&ranking.group, &others)
            )
        };
        Some(format!(
            "{} misses the target of {} for {}, with {}{}.{of_others}",
            self.name(&ranking.group, leader),
            self.format_limit(value.criterion)?,
            self.title(value.criterion.metric),
            self.format_score(value.criterion.metric, Some(value.criterion), value.mean),
            if value.is_of_peak_hour { " in a peak hour" } else { "" }
        ))
    }

    /// Returns a clause such as "hardened is best with load=2".
    pub(super) fn describe_leaders(&self, ranking: &Ranking) -> String {
        let Ranking { group, leaders, .. } = ranking;
        if let Some(shortfall) = ranking.shortfall {
            return self.describe_shortfall(group, shortfall);
        }
        let (best, condition) = (self.name(group, leaders[0]), self.condition(group));
        match &leaders[1..] {
            _ if !ranking.open_contests.is_empty() => {
                let contenders = self.names(group, &ranking.contenders());
                format!("the result is undecided between {contenders}{condition}")
            }
            [] => format!("{best} is best{condition}"),
            _ => {
                let names: Vec<_> =
                    leaders.iter().map(|&leader| self.name(group, leader)).collect();
                format!("{} share the lead{condition}", name_or_count(&names))
            }
        }
    }

    fn describe_shortfall(&self, group: &Group, shortfall: Shortfall) -> String {
        format!(
            "{} delivers fewer faxes than {}{}, by {} of those offered, although it is not behind in the \
             ranking",
            self.name(group, shortfall.leader),
            self.name(group, shortfall.other),
            self.condition(group),
            format::short_percentage(shortfall.amount)
        )
    }

    /// Returns a phrase such as "undelivered faxes: 13 against 69". The value of `own` comes first.
    fn describe_contrast(&self, contrast: &Contrast) -> String {
        format!(
            "{}: {}",
            self.criterion_title(contrast),
            self.format_judged(contrast, contrast.own)
        )
    }

    /// Says in what the winner of `win` is ahead of its loser.
    pub(super) fn describe_win(&self, group: &Group, win: &Win) -> String {
        format!(
            "{} {} {} in {}: {}.",
            self.name(group, win.winner()),
            if win.doubt.is_some() { "leads" } else { "beats" },
            self.name(group, win.loser()),
            self.criterion_title(&win.reason),
            self.format_judged(&win.reason, win.winner()),
        )
    }

    fn describe_means(&self, group: &Group, metric: usize, members: [Alternative; 2]) -> String {
        let [first, second] = members.map(|member| {
            format!("{} for {}", self.format_whole_run(member, metric), self.name(group, member))
        });
        format!("{}: {first}, against {second}", self.title(metric))
    }

    /// Returns the numbers of runs in which the two alternatives of `gap` have a value, the smaller first.
    fn run_counts(&self, gap: &Gap) -> [usize; 2] {
        let mut counts = [gap.own, gap.other]
            .map(|member| self.table.get(member.at(gap.metric)).mean.map_or(0, |mean| mean.count));
        counts.stable_sort();
        counts
    }

    fn describe_difference(&self, gap: &Gap) -> String {
        let [fewer, more] = self.run_counts(gap);
        let scope = if fewer < more { " in the runs that both have" } else { "" };
        let has_margin =
            gap.difference.interval.is_none_or(|interval| interval.low < interval.high);
        let confidence = if has_margin { ", with 95 % confidence" } else { "" };
        format!("The difference is {}{scope}{confidence}.", self.amount(gap))
    }

    /// `win` is that over the best alternative that is not a leader.
    fn describe_winner(&self, ranking: &Ranking, win: &Win) -> Vec<String> {
        let Ranking { group, leaders, trade_offs, over_baseline, .. } = ranking;
        let reservation = match (self.count_missed_targets(ranking), leaders.len()) {
            (Some(targets), 1) => format!(", but it misses {targets}"),
            (Some(targets), _) => format!(", but miss {targets}"),
            (None, 1) if win.reason.criterion.aspect == Aspect::TieBreaker => {
                format!(", ahead of {} only in load balance", self.name(group, win.loser()))
            }
            (None, 1) if !trade_offs.is_empty() => ", but not in every metric".to_owned(),
            (None, _) => String::new(),
        };
        let mut sentences = vec![format!("{}{reservation}.", self.describe_leaders(ranking))];
        if leaders.len() > 2 {
            sentences.push(format!("{} do not clearly differ.", self.names(group, leaders)));
        }
        sentences.push(self.describe_win(group, win));
        if let Some(other_win) = over_baseline.filter(|other_win| other_win.loser() != win.loser())
        {
            sentences.push(self.describe_win(group, &other_win));
        }
        for contrast in trade_offs.iter().take(MAX_LISTED) {
            sentences.push(format!(
                "{} is behind {} in {}.",
                self.name(group, contrast.own),
                self.name(group, contrast.other),
                self.describe_contrast(contrast)
            ));
        }
        sentences
    }

    /// Says why `win` is not sure, and how many runs may decide it.
    fn describe_undecided(&self, ranking: &Ranking, win: &Win) -> Vec<String> {
        let group = &ranking.group;
        let mut sentences =
            vec![capitalise(&self.describe_leaders(ranking)) + ".", self.describe_win(group, win)];
        if let Some(doubt) = &win.doubt {
            if doubt.contrast.criterion.metric != win.metric() {
                sentences.push(format!(
                    "But it may be behind in {}.",
                    self.describe_contrast(&doubt.contrast)
                ));
            }
            sentences.push(advise_runs(self, ranking, doubt.multiple_needed) + ".");
        }
        sentences
    }

    /// Describes a study in which no alternative is clearly behind another.
    fn describe_tie(&self, main: &Ranking) -> Vec<String> {
        let plan = self.table.plan;
        let [noun, plural] = self.nouns(self.subject);
        let mut gaps = Vec::new();
        for ranking in std::iter::once(main).chain(self.asked_rankings()) {
            gaps.extend(ranking.from_baseline.values().map(|gap| (&ranking.group, gap)));
        }
        if gaps.is_empty() {
            return vec![format!(
                "The {plural} cannot be compared, because no metric has a value in two of them."
            )];
        }
        if let Some(metric) = self.unfinished_service_level() {
            return vec![
                format!("The runs end too early to rank the {plural}."),
                format!(
                    "Too many faxes are still under way to count the {}; raise `length`.",
                    self.title(metric)
                ),
            ];
        }
        if gaps.iter().all(|(_, gap)| gap.difference.verdict == PairedVerdict::Same) {
            return vec![
                format!("All {plural} had the same results for these metrics in every run."),
                self.advice_for_identical_results().to_owned(),
            ];
        }
        let scope = if self.rankings(self.subject).iter().any(|ranking| !ranking.behind.is_empty())
        {
            format!(" under {}", self.policy_name(main.group.baseline))
        } else {
            String::new()
        };
        let headline = format!("No {noun} is clearly better than another{scope}.");
        gaps.retain(|(group, gap)| {
            ![gap.own, gap.other].iter().any(|&side| group.is_reference(side, plan))
        });
        if let Some((group, gap)) = self.most_relevant_gap(&gaps, &main.group) {
            let means = capitalise(&self.describe_means(group, gap.metric, [gap.own, gap.other]));
            let means = format!("{means}{}.", self.condition(group));
            if self.criteria_of(self.subject).is_empty() {
                return vec![means, self.describe_difference(gap)];
            }
            let meets_target = |side: Alternative| {
                self.target_values(side)
                    .any(|value| value.criterion.metric == gap.metric && value.is_met())
            };
            let reason = if meets_target(gap.own) && meets_target(gap.other) {
                " Both meet its target."
            } else if self.subject == Dimension::Variation && self.table.is_load_balance(gap.metric)
            {
                " Load balance alone makes no design better."
            } else {
                ""
            };
            return vec![headline, means + reason];
        }
        if !self.criteria_of(self.subject).is_empty() {
            return vec![
                headline,
                "The differences in these runs are too small to matter.".to_owned(),
            ];
        }
        let headline = format!("No {noun} clearly differs from the first.");
        gaps.retain(|(_, gap)| !gap.is_negligible && gap.difference.value != 0.0);
        let needed =
            gaps.iter().filter_map(|(_, gap)| Some((*gap, self.replications_needed(gap)?)));
        let advice = match needed.min_by(|first, second| first.1.total_cmp(&second.1)) {
            Some((gap, runs @ ..MAX_ADVISED_REPLICATIONS)) => {
                let [fewer, more] = self.run_counts(gap);
                let each = if fewer < more { " of each, without --precision," } else { "" };
                let metric = &plan.metrics[gap.metric].name;
                format!(
                    "About {runs} replications{each} would be needed to detect a difference in {metric}."
                )
            }
            Some((gap, _)) => format!(
                "The difference in {} is {}. Four times as many replications would halve that margin.",
                self.title(gap.metric),
                self.amount(gap)
            ),
            None => "Any differences in these runs are negligible.".to_owned(),
        };
        vec![headline, advice]
    }

    /// Returns a metric of the ranking that counts faxes within a time, but has no value for an alternative
    /// because that time outlasts its runs.
    fn unfinished_service_level(&self) -> Option<usize> {
        let ranked: Vec<_> =
            self.criteria_of(self.subject).iter().map(|criterion| criterion.metric).collect();
        let mut partial = self.table.partial.iter().map(|(at, _)| *at);
        let [.., metric] =
            partial.find(|&at| ranked.contains(&at[2]) && self.table.get(at).mean.is_none())?;
        Some(metric)
    }

    /// Returns the clear gap to quote: in the `main` group, of the most severe metric, and the largest.
    fn most_relevant_gap<'g>(
        &self,
        gaps: &[(&'g Group, &'g Gap)],
        main: &Group,
    ) -> Option<(&'g Group, &'g Gap)> {
        let metrics = self.table.directed_metrics();
        let order = |group: &Group, gap: &Gap| {
            let severity = metrics.iter().position(|&metric| metric == gap.metric);
            (group.baseline != main.baseline, severity.unwrap_or(metrics.len()), gap.metric)
        };
        let clear = gaps
            .iter()
            .copied()
            .filter(|(_, gap)| gap.is_clear() && !self.table.is_superseded(gap.metric));
        clear.min_by(|&(first_group, first), &(second_group, second)| {
            let by_size = second.difference.value.abs().total_cmp(&first.difference.value.abs());
            order(first_group, first).cmp(&order(second_group, second)).then(by_size)
        })
    }

    /// Estimates the number of replications at which a difference of the observed size would be
    /// significant. Halving the width of an interval takes four times as many.
    fn replications_needed(&self, gap: &Gap) -> Option<f64> {
        let value = gap.difference.value;
        let shrink_factor = (gap.difference.interval?.margin_around(value) / value.abs()).max(1.0);
        let runs = shrink_factor * shrink_factor * self.run_counts(gap)[0] as f64;
        // Add a margin of 20 %, and round up to one digit.
        let power_of_ten = libm::pow(10.0, libm::floor(libm::log10(runs.max(1.0))));
        Some(libm::ceil(runs * 1.2 / power_of_ten) * power_of_ten)
    }

    fn advice_for_identical_results(&self) -> &'static str {
        if self.subject == Dimension::Policy
            && self
                .table
                .plan
                .metrics
                .iter()
                .all(|metric| metrics::subject(&metric.name) == Subject::BusySignals)
        {
            "Incoming calls are routed by their load balancer, not by the policy: to compare that, \
             vary its `routing` and `overflow`. For outgoing calls, a higher load or a \
             fault may reveal a difference."
        } else if self.context.has_faults {
            "A higher load or another fault may reveal a difference."
        } else {
            "A higher load or a fault may reveal a difference."
        }
    }

    /// Returns a key that orders harms from the smallest to the largest: whether the harm differs
    /// significantly from zero, and its number of faxes. One that is no count ranks as one fax.
    fn effect_size(&self, at: FindingIndex) -> (bool, f64) {
        let Some(mean) = self.table.get(at).mean else { return (false, 0.0) };
        let is_count = metrics::is_count(&self.table.plan.metrics[at[2]].name);
        (
            mean.interval.is_none_or(|interval| interval.low > 0.0),
            if is_count { mean.value } else { 1.0 },
        )
    }

    /// Returns a sentence such as "Rejected faxes: 193 on average with load=2 (the worst mean)."
    fn describe_worst_case(&self, at @ [variation, policy, metric]: FindingIndex) -> String {
        let plan = self.table.plan;
        let (label, value) = (metric_heading(&plan.metrics[metric].name), self.format_mean(at));
        if !self.table.varies(metric) {
            return format!("{label}: {value} in every run.");
        }
        let on_average =
            if metrics::is_count(&plan.metrics[metric].name) { " on average" } else { "" };
        let means: Vec<_> =
            self.table.for_metric(metric).map(|finding| Some(finding.mean?.value)).collect();
        if means.len() > 1 && means.iter().all(|mean| *mean == means[0]) {
            return format!("{label}: {value}{on_average} for every alternative.");
        }
        let with_variation =
            (plan.variations.len() > 1).then(|| format!("with {}", self.variation_name(variation)));
        let under_policy = (plan.policies.len() > 1 || with_variation.is_none())
            .then(|| format!("under {}", self.policy_name(Alternative { variation, policy })));
        let qualifiers: Vec<_> = with_variation.into_iter().chain(under_policy).collect();
        let extreme = match plan.metrics[metric].better {
            _ if plan.variations.len() * plan.policies.len() == 1 => "",
            Some(_) => " (the worst mean)",
            None => " (the highest mean)",
        };
        format!("{label}: {value}{on_average} {}{extreme}.", qualifiers.join(" "))
    }
}

/// Says that the runs of `ranking` leave a question open, and that `multiple` times as many may decide it.
pub(super) fn advise_runs(
    study: &RankedStudy<'_>,
    ranking: &Ranking,
    multiple: Option<u32>,
) -> String {
    let runs = pluralise(ranking.replications as u64, "replication", "replications");
    match multiple {
        Some(multiple) => {
            let advised = ranking.replications.max(1) * multiple as usize;
            let advice = if study.table.plan.has_saved_baseline() {
                format!(
                    "save the baseline with `--replications {advised}`, and compare again with as many"
                )
            } else {
                format!("`--replications {advised}` may decide it")
            };
            format!("The result is not certain after {runs}; {advice}")
        }
        None => format!(
            "The result is not certain after {runs}, and is too close to say how many would decide it"
        ),
    }
}

/// Joins the `names` of alternatives, or counts them if they are too long for a headline.
pub(crate) fn name_or_count(names: &[String]) -> String {
    const MAX_LENGTH: usize = 45;
    let joined = join_with_and(names);
    if names.len() > 1 && joined.len() > MAX_LENGTH {
        format!("{} alternatives", names.len())
    } else {
        joined
    }
}

pub(super) fn without_file_key(name: &str) -> &str {
    name.strip_prefix(FILE_PREFIX).unwrap_or(name)
}
