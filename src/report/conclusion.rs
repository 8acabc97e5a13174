//! Words the result of a study: the best alternative, its lead, those that cannot be distinguished
//! from it, and the worst cases.

use super::comparison::verdict_label;
use super::file_changes::conditions_prefix;
use super::format;
use super::headline::pluralise;
use super::metric_labels::{DisplayUnit, metric_heading, metric_title};
use crate::ordering::StableSort as _;
use crate::record::alternatives::{Alternative, Dimension, Group};
use crate::record::conclusion::FindingIndex;
use crate::record::file_changes::FileChanges;
use crate::record::metrics;
use crate::record::ranking::{
    Aspect, Contrast, Gap, Place, RankedStudy, Ranking, Shortfall, StudyCriterion, Win,
};
use crate::record::study::FILE_PREFIX;
use crate::statistics::interval::Interval;
use crate::statistics::significance::PairedVerdict;

/// The number of items that a sentence lists before it shortens a long list.
const MAX_LISTED: usize = 3;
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
        format::policy_name(self.table.plan.policy(member.variation, member.policy)).into_owned()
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
                ((!setting.is_empty()).then_some(setting), plan.rules.len() > 1)
            }
        };
        let policy = has_policy.then(|| format!(" under {}", self.policy_name(group.baseline)));
        setting.map(|setting| format!(" with {setting}")).into_iter().chain(policy).collect()
    }

    pub(super) fn names(&self, group: &Group, members: &[Alternative]) -> String {
        join_truncated(members.iter().map(|&member| self.name(group, member)).collect())
    }

    /// Formats a mean with its unit, to the precision that its confidence interval supports.
    pub(super) fn format_mean(&self, at: FindingIndex) -> String {
        self.format_mean_like(at, self.table.get(at).mean.and_then(|mean| mean.interval))
    }

    /// Like [`Self::format_mean`], to the precision of another `interval`.
    pub(super) fn format_mean_like(&self, at: FindingIndex, interval: Option<Interval>) -> String {
        let Some(mean) = self.table.get(at).mean else { return "no value".to_owned() };
        let mark = if self.table.left_out(at).is_some() { "*" } else { "" };
        self.display_unit(at[2]).format_with_suffix(mean.value, interval) + mark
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

    /// Formats the two values of `contrast`, with enough digits to show their difference.
    pub(super) fn format_judged(&self, contrast: &Contrast) -> [String; 2] {
        let Contrast { own, other, criterion, values, difference } = *contrast;
        let margin = difference
            .interval
            .map_or(f64::INFINITY, |interval| interval.margin_around(difference.value));
        let resolution = margin.min(difference.value.abs() / 10.0);
        let mut texts = [(own, values[0]), (other, values[1])].map(|(member, value)| {
            let text = self.format_against_limit(criterion, value.mean, resolution);
            let is_partial = self.table.left_out(member.at(criterion.metric)).is_some();
            if is_partial && criterion.aspect != Aspect::Coverage && !value.is_of_peak_hour {
                text + "*"
            } else {
                text
            }
        });
        match values.map(|value| value.is_of_peak_hour) {
            [true, true] => texts[1] += ", in peak hours",
            [true, false] => texts[0] += " in a peak hour",
            [false, true] => texts[1] += " in a peak hour",
            [false, false] => {}
        }
        texts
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
        unit.format_with_suffix(value, Some(Interval { low: -finest, high: finest }))
    }

    /// Returns at most `limit` rows under the [`RANKING_HEADINGS`], or none if all share the first rank.
    pub(super) fn ranking_rows(&self, ranking: &Ranking, limit: usize) -> Vec<Vec<String>> {
        let Ranking { group, places, behind, open_contests, .. } = ranking;
        let mut rows = Vec::new();
        if behind.is_empty() && open_contests.is_empty() {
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
        let [own, other] = self.format_judged(reason);
        let relation = if doubt.is_some() { "may be behind" } else { "behind" };
        format!("{relation} {above} in {}: {own} against {other}", self.criterion_title(reason))
    }
}

/// Sentences.
impl RankedStudy<'_> {
    /// Returns the headline and the supporting details. `changes` are those between the study's files.
    pub(crate) fn sentences(&self, changes: &[FileChanges]) -> [String; 2] {
        let mut sentences = self.describe_result(Figures::InSentences);
        let conditions = changes.iter().flat_map(FileChanges::conditions).collect();
        [conditions_prefix(&conditions) + &sentences.remove(0), sentences.join(" ")]
    }

    /// Returns the verdict, and then its details.
    pub(super) fn describe_result(&self, figures: Figures) -> Vec<String> {
        let ranking = self.main(self.subject);
        let mut worst = self.conclusion.worst_findings.clone();
        worst.retain(|at| !self.table.is_breakdown(at[2]));
        worst.stable_sort_by(|&first, &second| {
            let [first, second] = [first, second].map(|at| self.effect_size(at));
            second.0.cmp(&first.0).then(second.1.total_cmp(&first.1))
        });
        let mut sentences = match (ranking.open_contests.first(), ranking.behind.first()) {
            _ if worst.is_empty() => vec!["No run produced a value for these metrics.".to_owned()],
            _ if ranking.group.members.len() == 1 => Vec::new(),
            (Some(win), _) => self.describe_undecided(ranking, win),
            (None, Some(win)) => {
                let quoted = [Some(win), ranking.over_baseline.as_ref()];
                worst.retain(|at| {
                    quoted.iter().flatten().all(|win| *at != win.loser().at(win.metric()))
                });
                self.describe_winner(ranking, win, figures)
            }
            (None, None) => self.describe_tie(ranking),
        };
        if let Some(shortfall) = ranking.shortfall
            && !sentences.is_empty()
        {
            sentences[0] = self.describe_shortfall(&ranking.group, shortfall) + ".";
            sentences
                .push("To rank by the faxes that arrive, use `--metric delivered`.".to_owned());
        }
        if !sentences.is_empty() {
            sentences.extend(self.describe_other_conditions(ranking));
            let (noun, others) = match self.subject {
                Dimension::Policy => ("variations", self.main(Dimension::Variation)),
                Dimension::Variation => ("policies", self.main(Dimension::Policy)),
            };
            if !others.behind.is_empty() {
                sentences.push(format!("Among the {noun}, {}.", self.describe_leaders(others)));
            }
            let plan = self.table.plan;
            if plan.compares_files() && ranking.behind.is_empty() {
                sentences.push(
                    "To compare their failures, use `faxsim failover` with the same files."
                        .to_owned(),
                );
            }
            let has_ranked_variations =
                self.subject == Dimension::Variation && ranking.behind.len() > 1;
            worst.retain(|at| has_ranked_variations || self.table.harm_rank(at[2]).is_some());
        }
        if figures == Figures::InTable {
            worst.truncate(usize::from(sentences.is_empty()));
        }
        sentences.extend(worst.into_iter().map(|at| self.describe_worst_case(at)));
        sentences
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
            others => format!(
                "{best} leads{condition}, but cannot be distinguished from {}",
                self.names(group, others)
            ),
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
        let [own, other] = self.format_judged(contrast);
        format!("{}: {own} against {other}", self.criterion_title(contrast))
    }

    /// Says in what the winner of `win` is ahead of its loser.
    pub(super) fn describe_win(&self, group: &Group, win: &Win) -> String {
        let [losers_value, winners_value] = self.format_judged(&win.reason);
        format!(
            "{} {} {} in {}: {winners_value} against {losers_value}.",
            self.name(group, win.winner()),
            if win.doubt.is_some() { "leads" } else { "beats" },
            self.name(group, win.loser()),
            self.criterion_title(&win.reason),
        )
    }

    fn describe_means(&self, group: &Group, metric: usize, members: [Alternative; 2]) -> String {
        let [first, second] = members.map(|member| {
            format!("{} for {}", self.format_mean(member.at(metric)), self.name(group, member))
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
    fn describe_winner(&self, ranking: &Ranking, win: &Win, figures: Figures) -> Vec<String> {
        let Ranking { group, leaders, trade_offs, over_baseline, .. } = ranking;
        let reservation = if trade_offs.is_empty() || leaders.len() > 1 {
            ""
        } else {
            ", but not in every metric"
        };
        let mut sentences = vec![format!("{}{reservation}.", self.describe_leaders(ranking))];
        sentences.push(self.describe_win(group, win));
        if let Some(other_win) = over_baseline
            && other_win.loser() != win.loser()
            && figures == Figures::InSentences
        {
            sentences.push(self.describe_win(group, other_win));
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
        let mut sentences = vec![
            format::capitalise(&self.describe_leaders(ranking)) + ".",
            self.describe_win(group, win),
        ];
        if let Some(doubt) = &win.doubt {
            if doubt.contrast.criterion.metric != win.metric() {
                sentences.push(format!(
                    "But it may be behind in {}.",
                    self.describe_contrast(&doubt.contrast)
                ));
            }
            sentences.push(advise_runs(ranking, doubt.multiple_needed) + ".");
        }
        sentences
    }

    /// Names the winners wherever that of the `main` ranking is behind.
    pub(super) fn describe_other_conditions(&self, main: &Ranking) -> Option<String> {
        let (best, mut clauses) = (self.name(&main.group, main.leaders[0]), Vec::new());
        for ranking in self.rankings(self.subject) {
            let mut behind = ranking.behind.iter();
            if behind
                .any(|win| main.behind.is_empty() || self.name(&ranking.group, win.loser()) == best)
            {
                clauses.push(self.describe_leaders(ranking));
            }
        }
        let more = match clauses.split_off(clauses.len().min(MAX_LISTED)).len() {
            0 => String::new(),
            count => format!("; and the order differs in {count} more"),
        };
        (!clauses.is_empty()).then(|| format!("However, {}{more}.", clauses.join("; ")))
    }

    /// Describes a study in which no alternative is clearly behind another.
    fn describe_tie(&self, main: &Ranking) -> Vec<String> {
        let plan = self.table.plan;
        let [noun, plural] = match self.subject {
            Dimension::Policy => ["policy", "policies"],
            Dimension::Variation if plan.compares_files() => ["file", "files"],
            Dimension::Variation => ["variation", "variations"],
        };
        let mut gaps = Vec::new();
        for ranking in std::iter::once(main).chain(self.rankings(self.subject)) {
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
        let has_other_winner =
            self.rankings(self.subject).iter().any(|ranking| !ranking.behind.is_empty());
        let scope = if has_other_winner {
            format!(" under {}", self.policy_name(main.group.baseline))
        } else {
            String::new()
        };
        let headline = format!("No {noun} is clearly better than another{scope}.");
        gaps.retain(|(group, gap)| {
            ![gap.own, gap.other].iter().any(|&side| group.is_reference(side, plan))
        });
        if let Some((group, gap)) = self.most_relevant_gap(&gaps, &main.group) {
            let means =
                format::capitalise(&self.describe_means(group, gap.metric, [gap.own, gap.other]));
            let means = format!("{means}{}.", self.condition(group));
            if self.criteria().is_empty() {
                return vec![means, self.describe_difference(gap)];
            }
            let meets_target = |side: Alternative| {
                let mut rankings = self.rankings(self.subject).iter();
                let values = rankings.find_map(|ranking| ranking.targets.get(&side));
                values
                    .into_iter()
                    .flatten()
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
        if !self.criteria().is_empty() {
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
        let ranked: Vec<_> = self.criteria().iter().map(|criterion| criterion.metric).collect();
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
            && self.table.plan.metrics.iter().all(|metric| metric.name.contains("calls.busy"))
        {
            "Incoming calls are routed by their load balancer, not by the policy: to compare that, \
             vary its `routing` and `overflow`. For outgoing calls, a higher load or a \
             fault may reveal a difference."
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
        let under_policy = (plan.rules.len() > 1 || with_variation.is_none())
            .then(|| format!("under {}", self.policy_name(Alternative { variation, policy })));
        let qualifiers: Vec<_> = with_variation.into_iter().chain(under_policy).collect();
        let extreme = match plan.metrics[metric].better {
            _ if plan.variations.len() * plan.rules.len() == 1 => "",
            Some(_) => " (the worst mean)",
            None => " (the highest mean)",
        };
        format!("{label}: {value}{on_average} {}{extreme}.", qualifiers.join(" "))
    }
}

/// Says that the runs of `ranking` leave a question open, and that `multiple` times as many may decide it.
pub(super) fn advise_runs(ranking: &Ranking, multiple: Option<u32>) -> String {
    let runs = pluralise(ranking.replications as u64, "replication", "replications");
    match multiple {
        Some(multiple) => {
            let advised = ranking.replications.max(1) * multiple as usize;
            format!("That is not certain after {runs}; `--replications {advised}` may decide it")
        }
        None => format!(
            "That is not certain after {runs}, and a hundred times as many may not decide it"
        ),
    }
}

/// Joins the `names` of alternatives, or counts them if they are too long for a headline.
pub(super) fn name_or_count(names: &[String]) -> String {
    const MAX_LENGTH: usize = 45;
    let joined = format::join_with_and(names);
    if names.len() > 1 && joined.len() > MAX_LENGTH {
        format!("{} alternatives", names.len())
    } else {
        joined
    }
}

pub(super) fn without_file_key(name: &str) -> &str {
    name.strip_prefix(FILE_PREFIX).unwrap_or(name)
}

/// Joins `items` with commas and "and". If two or more items follow the first `MAX_LISTED`, they
/// are replaced by their count.
fn join_truncated(mut items: Vec<String>) -> String {
    if items.len() > MAX_LISTED + 1 {
        let omitted = items.split_off(MAX_LISTED).len();
        items.push(format!("{omitted} more"));
    }
    format::join_with_and(&items)
}
