//! Phrases the conclusion of a study: how the policies compare with the baseline policy, and its
//! worst cases.
//!
//! A finding is the result for one metric in one variation under one policy. Variables named `at`
//! hold its indices, `[variation, policy, metric]`. The plan's field `rules` lists the policies.

use std::borrow::Cow;

use super::capacity::spell_out_span;
use super::chart::axis::time_unit_for;
use super::format;
use crate::ordering::StableSort as _;
use crate::record::conclusion::{
    Comparison, Conclusion, FindingIndex, FindingsTable, IDEAL_POLICY,
};
use crate::record::metrics::{self, Better};
use crate::record::service::is_unrecovered;
use crate::record::study::{Finding, StudyMetric, StudyPlan};
use crate::statistics::interval::{DEFAULT_CONFIDENCE, Interval};

/// The number of items that a sentence lists before it shortens a long list.
const MAX_LISTED: usize = 5;
/// Upper limit on the number of replications to recommend.
const MAX_ADVISED_REPLICATIONS: f64 = 2_000.0;

/// The findings of a study together with its conclusion.
#[derive(Clone, Debug)]
pub(crate) struct StudySummary<'a> {
    pub(crate) plan: &'a StudyPlan,
    pub(crate) table: FindingsTable<'a>,
    pub(crate) conclusion: Conclusion,
}

impl<'a> StudySummary<'a> {
    pub(crate) fn new(plan: &'a StudyPlan, findings: &'a [Finding]) -> Self {
        let table = FindingsTable { plan, findings };
        Self { plan, table, conclusion: Conclusion::new(table) }
    }

    /// Returns the display name of the policy with index `policy`.
    pub(crate) fn policy_name(&self, policy: usize) -> Cow<'a, str> {
        format::policy_name(&self.plan.rules[policy])
    }

    /// Returns the finding for one variation, policy and metric.
    pub(crate) fn finding(&self, variation: usize, policy: usize, metric: usize) -> &'a Finding {
        self.table.get([variation, policy, metric])
    }

    /// Returns the indices `(policy, metric)` of the best policy and the metric on which it wins,
    /// if it is significantly better than the baseline in the worst variation.
    pub(crate) fn best_policy(&self) -> Option<(usize, usize)> {
        match self.conclusion.comparison {
            Some(Comparison::Better { at: [variation, policy, metric], .. }) => {
                (variation == self.conclusion.worst_variation).then_some((policy, metric))
            }
            _ => None,
        }
    }

    /// Returns a sentence that compares the best policy's worst run with the baseline's worst run.
    /// Returns `None` unless there is a best policy and its worst run is the better of the two.
    /// `values` holds the per-run values of each policy.
    pub(crate) fn compare_worst_runs(&self, metric: usize, values: &[Vec<f64>]) -> Option<String> {
        let (best, _) = self.best_policy()?;
        let better = self.plan.metrics[metric].better?;
        let worst = |policy: usize| {
            let pick = if better == Better::Less { f64::max } else { f64::min };
            values[policy].iter().copied().reduce(pick)
        };
        let (best_value, baseline_value) = (worst(best)?, worst(self.plan.baseline)?);
        let is_better = if better == Better::Less {
            best_value < baseline_value
        } else {
            best_value > baseline_value
        };
        let [best_value, baseline_value] = [best_value, baseline_value]
            .map(|value| self.display_unit(metric).format_with_suffix(value, None));
        let (runs, policy) = (values[best].len(), self.policy_name(best));
        let baseline = self.policy_name(self.plan.baseline);
        is_better.then(|| {
            format!(
                "Worst of {runs} runs: {best_value} under {policy}, {baseline_value} under {baseline}"
            )
        })
    }

    /// Returns two texts: the headline, which is one sentence, and the supporting details.
    pub(crate) fn sentences(&self) -> [String; 2] {
        let Conclusion { comparison, worst_variation: variation, .. } = &self.conclusion;
        // The comparison sentence already gives the baseline's value in the worst variation.
        let already_stated =
            self.best_policy().map(|(_, metric)| [*variation, self.plan.baseline, metric]);
        // A worst case also needs no sentence if it only compares policies in a single variation,
        // unless it counts a bad outcome.
        let mut worst = self.conclusion.worst_findings.clone();
        worst.retain(|at| {
            Some(*at) != already_stated
                && (comparison.is_none()
                    || self.plan.variations.len() > 1
                    || self.is_harm_metric(at[2]))
        });
        worst.stable_sort_by(|&a, &b| {
            let [a, b] = [a, b].map(|at| self.effect_size(at));
            b.0.cmp(&a.0).then(b.1.total_cmp(&a.1))
        });
        let (headline, mut details) = match comparison {
            Some(comparison) => self.describe_comparison(comparison),
            None if worst.is_empty() => {
                ("No run produced a value for these metrics.".to_owned(), Vec::new())
            }
            None => {
                let at = worst.remove(0);
                (self.describe_worst_case(at), Vec::from_iter(self.describe_other_variations(at)))
            }
        };
        details.extend(worst.into_iter().map(|at| self.describe_worst_case(at)));
        details.extend(self.describe_near_worst());
        [headline, details.join(" ")]
    }

    /// Returns a key that orders harms from the smallest to the largest: whether the harm differs
    /// significantly from zero, and its number of faxes. One that is no count ranks as one fax.
    fn effect_size(&self, at: FindingIndex) -> (bool, f64) {
        let Some(mean) = self.table.get(at).mean else { return (false, 0.0) };
        let is_count = metrics::is_count(&self.plan.metrics[at[2]].name);
        (mean.interval.is_none_or(|it| it.low > 0.0), if is_count { mean.value } else { 1.0 })
    }

    /// Returns whether `metric` counts a bad outcome, such as lost, duplicated or late faxes.
    fn is_harm_metric(&self, metric: usize) -> bool {
        crate::record::conclusion::harm_rank(&self.plan.metrics[metric].name).is_some()
    }

    /// Returns a sentence that states the worst mean of a metric, and the variation and policy in
    /// which it occurs, such as "Rejected faxes: 193 on average with load=2 (the worst mean)."
    fn describe_worst_case(&self, at @ [variation, policy, metric]: FindingIndex) -> String {
        let plan = self.plan;
        let (label, value) = (metric_heading(&plan.metrics[metric].name), self.format_mean(at));
        if !self.table.varies(metric) {
            return format!("{label}: {value} in every run.");
        }
        let with_variation = (plan.variations.len() > 1)
            .then(|| format!("with {}", plan.variations[variation].name));
        let under_policy = (plan.rules.len() > 1 || with_variation.is_none())
            .then(|| format!("under {}", self.policy_name(policy)));
        let qualifiers: Vec<_> = with_variation.into_iter().chain(under_policy).collect();
        let extreme = match plan.metrics[metric].better {
            _ if plan.variations.len() * plan.rules.len() == 1 => "",
            Some(_) => " (the worst mean)",
            None => " (the highest mean)",
        };
        let on_average =
            if metrics::is_count(&plan.metrics[metric].name) { " on average" } else { "" };
        format!("{label}: {value}{on_average} {}{extreme}.", qualifiers.join(" "))
    }

    /// Lists the values of the other variations, from worst to best.
    fn describe_other_variations(&self, [worst, policy, metric]: FindingIndex) -> Option<String> {
        let others =
            (0..self.plan.variations.len()).filter(|it| *it != worst && self.table.varies(metric));
        let mut others: Vec<_> = others.map(|it| [it, policy, metric]).collect();
        others.stable_sort_by(|a, b| self.badness(*b).total_cmp(&self.badness(*a)));
        let items = others.iter().map(|&at| {
            format!("{} with {}", self.format_mean(at), self.plan.variations[at[0]].name)
        });
        join_truncated(items.collect()).map(|list| format!("Other variations: {list}."))
    }

    /// Names the variations that may be as bad as the worst one, given the sampling error.
    fn describe_near_worst(&self) -> Option<String> {
        let Conclusion { near_worst, worst_variation: variation, worst_findings: worst, .. } =
            &self.conclusion;
        let name = |variation: &usize| self.plan.variations[*variation].name.clone();
        let near = join_truncated(near_worst.iter().map(name).collect());
        let near = near.filter(|_| worst.iter().any(|at| self.table.varies(at[2])))?;
        Some(format!("Within sampling error, {near} may be as bad as {}.", name(variation)))
    }

    /// Returns the mean of a finding, signed so that larger is worse. A missing mean ranks as the
    /// best.
    fn badness(&self, at: FindingIndex) -> f64 {
        self.table.badness(self.table.get(at)).unwrap_or(f64::NEG_INFINITY)
    }

    /// Returns the main result of the comparison and its supporting details.
    fn describe_comparison(&self, comparison: &Comparison) -> (String, Vec<String>) {
        let baseline = self.policy_name(self.plan.baseline);
        match comparison {
            Comparison::Better { at, worse } => {
                (self.compare_in_variation(*at), self.describe_improvement(*at, worse))
            }
            Comparison::Different(indices) => {
                let better_or_worse =
                    |at: &&FindingIndex| self.table.is_better(self.table.get(**at));
                let subject = if indices.iter().any(|at| better_or_worse(&at) == Some(true)) {
                    format!("Only {IDEAL_POLICY}, an idealised reference,")
                } else {
                    "No policy".to_owned()
                };
                let mut first_per_policy: Vec<&FindingIndex> = Vec::new();
                for at in indices {
                    if first_per_policy.iter().all(|known| known[1] != at[1]) {
                        first_per_policy.push(at);
                    }
                }
                let details = first_per_policy.iter().take(MAX_LISTED).map(|at| {
                    let relation = better_or_worse(at).map_or("different", |is_better| {
                        if is_better { "better" } else { "worse" }
                    });
                    let variation = &self.plan.variations[at[0]].name;
                    let with_variation = match self.plan.variations.len() {
                        1 => String::new(),
                        _ => format!(" with {variation}"),
                    };
                    format!(
                        "Significantly {relation}{with_variation}: {}",
                        self.compare_with_baseline(**at)
                    )
                });
                (format!("{subject} is significantly better than {baseline}."), details.collect())
            }
            Comparison::NotSignificant(needed) => {
                let advice = match *needed {
                    Some((metric, runs @ ..MAX_ADVISED_REPLICATIONS)) => {
                        // Add a margin of 20 % and round up to a multiple of the estimate's leading
                        // power of ten: 130 becomes 200.
                        let power_of_ten = libm::pow(10.0, libm::floor(libm::log10(runs.max(1.0))));
                        let (runs, name) = (
                            libm::ceil(runs * 1.2 / power_of_ten) * power_of_ten,
                            &self.plan.metrics[metric].name,
                        );
                        format!(
                            "About {runs} replications would be needed to detect a difference in {name}."
                        )
                    }
                    Some(_) => "More replications are unlikely to reveal one; a higher load may."
                        .to_owned(),
                    None => "More replications may reveal one.".to_owned(),
                };
                (format!("No policy differs significantly from {baseline}."), vec![advice])
            }
            Comparison::Identical => (
                "All policies had the same results for these metrics in every run.".to_owned(),
                vec![self.advice_for_identical_policies().to_owned()],
            ),
        }
    }

    fn advice_for_identical_policies(&self) -> &'static str {
        if self.plan.metrics.iter().all(|metric| metric.name.contains("calls.busy")) {
            "Incoming calls are routed by their hunt group, not by the policy: to compare that, \
             vary the group's `routing` and `overflow`. For outgoing calls, a higher load or a \
             fault may reveal a difference."
        } else {
            "A higher load or a fault may reveal a difference."
        }
    }

    /// Describes the size of the best policy's gain, the metrics on which it is worse, and the
    /// other policies' values.
    fn describe_improvement(
        &self,
        at @ [variation, best, metric]: FindingIndex,
        worse: &[FindingIndex],
    ) -> Vec<String> {
        let (plan, unit) = (self.plan, self.display_unit(metric));
        let mut sentences = Vec::new();
        if let Some(Interval { low, high }) =
            self.table.get(at).difference.and_then(|it| it.interval)
        {
            let change = if high < 0.0 { "a reduction" } else { "an increase" };
            let (low, high) = (low.abs().min(high.abs()), low.abs().max(high.abs()));
            let unit_suffix =
                if unit.name == "%" { " percentage points".to_owned() } else { unit.suffix() };
            // An interval has at most three decimals.
            let amount = if high / unit.size < 0.001 {
                format!("only about {}", unit.format_small(high))
            } else {
                unit.format_interval(Interval { low, high }) + &unit_suffix
            };
            let level = DEFAULT_CONFIDENCE * 100.0;
            sentences.push(format!(
                "The difference is significant: {change} of {amount}, with {level} % confidence."
            ));
        }
        let mut worse_metrics: Vec<_> = worse.iter().map(|at| at[2]).collect();
        worse_metrics.sort_unstable();
        worse_metrics.dedup();
        let names = join_truncated(
            worse_metrics.into_iter().map(|it| plan.metrics[it].name.clone()).collect(),
        );
        let policy = self.policy_name(best);
        sentences.extend(match (names, plan.variations.len() > 1) {
            (None, _) if plan.metrics.len() == 1 => None,
            (None, false) => Some(format!("No metric is significantly worse under {policy}.")),
            (None, true) => {
                Some(format!("No metric is significantly worse under {policy} in any variation."))
            }
            (Some(names), false) => Some(format!("{policy} is significantly worse on {names}.")),
            (Some(names), true) => {
                Some(format!("{policy} is significantly worse on {names} in some variations."))
            }
        });
        let others = (0..plan.rules.len()).filter(|it| ![best, plan.baseline].contains(it));
        let mut others: Vec<_> = others.map(|it| [variation, it, metric]).collect();
        others.stable_sort_by(|a, b| self.badness(*a).total_cmp(&self.badness(*b)));
        let others = others
            .iter()
            .map(|&at| format!("{} for {}", self.format_mean(at), self.policy_name(at[1])));
        let label = metric_heading(&plan.metrics[metric].name);
        let others = join_truncated(others.collect());
        sentences.extend(others.map(|list| format!("{label} under the other policies: {list}.")));
        sentences
    }

    /// Returns a sentence that compares a policy's value with the baseline's.
    fn compare_with_baseline(&self, [variation, policy, metric]: FindingIndex) -> String {
        let plan = self.plan;
        let [value, baseline_value] =
            [policy, plan.baseline].map(|it| self.format_mean([variation, it, metric]));
        let difference = self.finding(variation, policy, metric).difference;
        let [policy, baseline] = [policy, plan.baseline].map(|it| self.policy_name(it));
        let predicate = describe_value(&plan.metrics[metric], &value);
        if let Some(difference) = difference.filter(|_| value == baseline_value) {
            let amount = self.display_unit(metric).format_small(difference.value.abs());
            let side = if difference.value > 0.0 { "more" } else { "less" };
            return format!("{policy} {predicate}, only {amount} {side} than {baseline}.");
        }
        format!("{policy} {predicate}, compared with {baseline_value} for {baseline}.")
    }

    /// Like [`Self::compare_with_baseline`], but names the variation if there are several.
    fn compare_in_variation(&self, at @ [variation, ..]: FindingIndex) -> String {
        let (plan, sentence) = (self.plan, self.compare_with_baseline(at));
        match plan.variations.len() {
            1 => sentence,
            _ => format!("With {}, {sentence}", plan.variations[variation].name),
        }
    }

    /// Formats a mean with its unit, to the precision that its confidence interval supports.
    pub(crate) fn format_mean(&self, at: FindingIndex) -> String {
        let mean = self.table.get(at).mean;
        mean.map_or_else(
            || "no value".to_owned(),
            |it| self.display_unit(at[2]).format_with_suffix(it.value, it.interval),
        )
    }

    /// Chooses a unit that suits the magnitude of the metric's means.
    pub(crate) fn display_unit(&self, metric: usize) -> DisplayUnit {
        let findings: Vec<_> = self.table.findings.iter().filter(|it| it.at[2] == metric).collect();
        DisplayUnit::for_metric(&self.plan.metrics[metric], &findings)
    }
}

/// Joins `items` with commas and "and". If two or more items follow the first `MAX_LISTED`, they
/// are replaced by their count. Returns `None` if there are no items.
fn join_truncated(mut items: Vec<String>) -> Option<String> {
    if items.len() > MAX_LISTED + 1 {
        let omitted = items.split_off(MAX_LISTED).len();
        items.push(format!("{omitted} more"));
    }
    (!items.is_empty()).then(|| format::join_with_and(&items))
}

/// Returns the predicate of a sentence about a policy, such as "rejects 23 faxes on average".
fn describe_value(study_metric: &StudyMetric, value: &str) -> String {
    let noun = if value == "1" { "fax" } else { "faxes" };
    let fax_predicate = |verb: &str| format!("{verb} {value} {noun} on average");
    match study_metric.name.as_str() {
        "refused" => fax_predicate("rejects"),
        "lost" => fax_predicate("loses"),
        "abandoned" => format!("has {value} {noun} fail after acceptance on average"),
        "blocked" => format!("blocks {value} of faxes"),
        "late" => format!("has {value} late {noun} on average"),
        "jain.carried" => format!("has an evenness of carried traffic of {value}"),
        "jain.line_utilisation" => format!("has a load-balancing fairness of {value}"),
        // The adjective is as long as the name's direction prefix, such as `outgoing.`, so the
        // slice skips that prefix.
        name if &name[direction_adjective(name).len()..] == "delivery_time.mean" => {
            format!("has a mean {}delivery time of {value}", direction_adjective(name))
        }
        name if &name[direction_adjective(name).len()..] == "delivery_time.p95" => {
            format!("has a 95th percentile {}delivery time of {value}", direction_adjective(name))
        }
        name => format!("has {name} = {value}"),
    }
}

/// Returns "outgoing " or "incoming " for a metric of one direction, otherwise an empty string.
fn direction_adjective(name: &str) -> &'static str {
    match name.split_once('.') {
        Some(("outgoing", _)) => "outgoing ",
        Some(("incoming", _)) => "incoming ",
        _ => "",
    }
}

/// Returns the term that prose uses for a metric with an obscure name, or `None` for any other
/// metric.
pub(crate) fn prose_term(name: &str) -> Option<&'static str> {
    match name {
        "refused" => Some("rejected faxes"),
        "abandoned" => Some("failed faxes"),
        "given_up" => Some("outcome unknown"),
        "doubled" => Some("duplicates"),
        _ => None,
    }
}

/// Returns a descriptive heading for a metric, or its name if there is none.
pub(crate) fn metric_heading(name: &str) -> String {
    let direction = direction_adjective(name);
    // The adjective is as long as the name's direction prefix, such as `outgoing.`.
    let rest = &name[direction.len()..];
    let heading = match rest {
        "refused" => format!("rejected {direction}faxes"),
        "abandoned" => format!("failed {direction}faxes"),
        "late" => format!("{direction}faxes with a late result"),
        "lost" | "blocked" => format!("{rest} {direction}faxes"),
        "given_up" => format!("{direction}faxes with an unknown outcome"),
        "doubled" => format!("{direction}duplicates"),
        "takeovers" => format!("{direction}faxes taken over by a peer"),
        "delivery_time.mean" => format!("mean {direction}delivery time"),
        "delivery_time.p50" => format!("median {direction}delivery time"),
        "delivery_time.p95" => format!("95th percentile {direction}delivery time"),
        "delivery_time.p99" => format!("99th percentile {direction}delivery time"),
        "jain.carried" => "evenness of carried traffic (1 = equal)".to_owned(),
        "jain.line_utilisation" => "load-balancing fairness (1 = even)".to_owned(),
        "line.utilisation" => "line utilisation".to_owned(),
        "calls.busy" => "blocking probability".to_owned(),
        "calls.incoming.answered" => "incoming calls answered".to_owned(),
        "asked.mean" => "peers asked per request".to_owned(),
        _ if name.ends_with(".lines_busy.share") => {
            format!("line utilisation of {}", name.trim_end_matches(".lines_busy.share"))
        }
        _ => match metrics::span(name).filter(|_| rest.starts_with("within(")) {
            Some(span) => format!("{direction}faxes delivered within {}", spell_out_span(span)),
            None => return name.to_owned(),
        },
    };
    format::capitalise(&heading)
}

/// The unit in which a metric is displayed.
#[derive(Clone, Copy, Debug)]
pub(crate) struct DisplayUnit {
    pub(crate) name: &'static str,
    /// The size of this unit in the metric's base unit, such as 60 for minutes.
    pub(crate) size: f64,
}

impl DisplayUnit {
    /// Chooses a unit that suits the magnitude of the means in the metric's `findings`.
    pub(crate) fn for_metric(metric: &StudyMetric, findings: &[&Finding]) -> Self {
        let means = findings.iter().filter_map(|it| it.mean).map(|mean| mean.value.abs());
        let max = means.filter(|it| !is_unrecovered(*it)).fold(0.0, f64::max);
        let (name, size) = match metric.unit {
            "s" => time_unit_for(max),
            "1" if metrics::is_fraction(&metric.name) => ("%", 0.01),
            "1" => ("", 1.0),
            name => (name, 1.0),
        };
        Self { name, size }
    }

    /// Returns the unit's name with a leading space, or an empty string if it has no name.
    pub(crate) fn suffix(&self) -> String {
        if self.name.is_empty() { String::new() } else { format!(" {}", self.name) }
    }

    /// Returns enough decimals, up to three, to show one digit of the interval's half-width. If
    /// there is no interval or its width is zero, a whole number gets no decimals, and for any
    /// other `value` a tenth of it takes the place of the half-width.
    fn decimals(&self, value: f64, interval: Option<Interval>) -> usize {
        let half_width =
            interval.map_or(0.0, |interval| (interval.high - interval.low) / 2.0) / self.size;
        let value = value / self.size;
        match if half_width > 0.0 { half_width } else { value.abs() / 10.0 } {
            _ if half_width <= 0.0 && value.fract() == 0.0 => 0,
            0.95.. => 0,
            0.095.. => 1,
            0.009_5.. => 2,
            _ => 3,
        }
    }

    /// Formats a mean in this unit, without the unit's name.
    pub(crate) fn format_value(&self, value: f64, interval: Option<Interval>) -> String {
        let (value, decimals) = (value / self.size, self.decimals(value, interval));
        // Add a decimal if a non-zero value would print as zero.
        let rounds_to_zero = value.abs() < 0.5 * libm::pow(10.0, -(decimals as f64));
        let decimals = if rounds_to_zero && value.abs() > 0.0 { decimals + 1 } else { decimals };
        format!("{value:.decimals$}")
    }

    pub(crate) fn format_with_suffix(&self, value: f64, interval: Option<Interval>) -> String {
        if is_unrecovered(value) && ["s", "min", "h", "d"].contains(&self.name) {
            return format::span(value);
        }
        self.format_value(value, interval) + &self.suffix()
    }

    /// Formats a difference that is too small for the precision of the means, to one digit.
    fn format_small(&self, difference: f64) -> String {
        let (value, suffix) = match self.name {
            "ms" | "s" | "min" | "h" | "d" => (difference, " s".to_owned()),
            "%" => (difference / self.size, " percentage points".to_owned()),
            _ => (difference, self.suffix()),
        };
        let decimals = (-libm::floor(libm::log10(value))).clamp(0.0, 9.0) as usize;
        format!("{value:.decimals$}{suffix}")
    }

    /// Formats an interval as "low to high". A negative lower bound is shown as 0, since the values
    /// cannot be negative.
    pub(crate) fn format_interval(&self, interval: Interval) -> String {
        let Interval { low, high } = interval;
        let decimals = self.decimals(high, Some(interval));
        let low =
            if low <= 0.0 { "0".to_owned() } else { format!("{:.decimals$}", low / self.size) };
        format!("{low} to {:.decimals$}", high / self.size)
    }
}
