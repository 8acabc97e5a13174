//! The conclusion of a study in sentences: its worst cases first, then how the policies compare.

use std::borrow::Cow;

use super::answer::span_in_words;
use super::chart::axis::unit_of_time;
use super::words;
use crate::ordering::StableSort as _;
use crate::record::conclusion::{
    Comparison, Conclusion, FindingIndex, FindingsTable, IDEAL_POLICY,
};
use crate::record::metrics::{self, Better};
use crate::record::study::{Finding, StudyMetric, StudyPlan};
use crate::statistics::interval::{DEFAULT_CONFIDENCE, Interval};

/// So many values are listed in a sentence, at most.
const MAX_LISTED: usize = 5;
/// More replications are not advised.
const MAX_ADVISED: f64 = 2_000.0;

/// The findings of a study, and its conclusion.
#[derive(Clone, Debug)]
pub(crate) struct Found<'a> {
    pub(crate) plan: &'a StudyPlan,
    pub(crate) table: FindingsTable<'a>,
    pub(crate) conclusion: Conclusion,
}

impl<'a> Found<'a> {
    pub(crate) fn new(plan: &'a StudyPlan, findings: &'a [Finding]) -> Self {
        let table = FindingsTable { plan, findings };
        Self { plan, table, conclusion: Conclusion::new(table) }
    }

    /// The display name of a policy.
    pub(crate) fn policy(&self, policy: usize) -> Cow<'a, str> {
        words::policy(&self.plan.rules[policy])
    }

    /// The finding of a metric of a variation under a policy.
    pub(crate) fn at(&self, variation: usize, policy: usize, metric: usize) -> &'a Finding {
        self.table.get([variation, policy, metric])
    }

    /// The policy that is significantly better than the baseline in the worst variation, and at which metric.
    pub(crate) fn best(&self) -> Option<(usize, usize)> {
        match self.conclusion.comparison {
            Some(Comparison::Better { at: [variation, policy, metric], .. }) => {
                (variation == self.conclusion.variation).then_some((policy, metric))
            }
            _ => None,
        }
    }

    /// The worst of single runs, by policy, where the best policy had a better one than the baseline.
    pub(crate) fn worst_run(&self, metric: usize, values: &[Vec<f64>]) -> Option<String> {
        let (best, _) = self.best()?;
        let better = self.plan.metrics[metric].better?;
        let worst = |policy: usize| {
            let pick = if better == Better::Less { f64::max } else { f64::min };
            values[policy].iter().copied().reduce(pick)
        };
        let (with, without) = (worst(best)?, worst(self.plan.baseline)?);
        let is_better = if better == Better::Less { with < without } else { with > without };
        let [with, without] = [with, without].map(|value| self.unit(metric).with_name(value, None));
        let (runs, policy) = (values[best].len(), self.policy(best));
        let base = self.policy(self.plan.baseline);
        is_better
            .then(|| format!("Worst of {runs} runs: {with} under {policy}, {without} under {base}"))
    }

    /// The headline, and what else there is to say.
    pub(crate) fn sentences(&self) -> [String; 2] {
        let Conclusion { worst, comparison, variation, .. } = &self.conclusion;
        // The comparison has the baseline's value in the worst variation.
        let compared = self.best().map(|(_, metric)| [*variation, self.plan.baseline, metric]);
        let is_told = |at: &&FindingIndex| {
            Some(**at) != compared
                && (comparison.is_none() || self.plan.variations.len() > 1 || self.is_harm(at[2]))
        };
        let of_variation =
            worst.iter().find(|at| at[0] == *variation).filter(|_| compared.is_none());
        let leads = |at: &&FindingIndex| [worst.first(), of_variation].contains(&Some(*at));
        let (leading, others): (Vec<&FindingIndex>, Vec<&FindingIndex>) =
            worst.iter().filter(is_told).partition(leads);
        let mut result: Vec<_> = leading.iter().map(|at| self.worst_case(**at)).collect();
        let mut more: Vec<_> = others.iter().map(|at| self.worst_case(**at)).collect();
        if let Some(comparison) = comparison {
            let (first, details) = self.comparison(comparison);
            result.push(first);
            more.splice(0..0, details);
        } else if let Some(at) = leading.last() {
            more.splice(0..0, self.other_variations(**at));
        }
        more.extend(self.near_worst());
        if result.is_empty() {
            result.push("No run produced a value for these metrics.".to_owned());
        }
        [result.join(" "), more.join(" ")]
    }

    fn is_harm(&self, metric: usize) -> bool {
        crate::record::conclusion::harm_rank(&self.plan.metrics[metric].name).is_some()
    }

    /// "Rejected faxes: 193 on average with outage.part=sip (the worst mean)."
    fn worst_case(&self, at @ [variation, policy, metric]: FindingIndex) -> String {
        let plan = self.plan;
        let (what, value) = (heading(&plan.metrics[metric].name), self.value(at));
        if !self.table.varies(metric) {
            return format!("{what}: {value} in every run.");
        }
        let with = (plan.variations.len() > 1)
            .then(|| format!("with {}", plan.variations[variation].name));
        let under = (plan.rules.len() > 1 || with.is_none())
            .then(|| format!("under {}", self.policy(policy)));
        let place: Vec<_> = with.into_iter().chain(under).collect();
        let extreme = match plan.metrics[metric].better {
            _ if plan.variations.len() * plan.rules.len() == 1 => "",
            Some(_) => " (the worst mean)",
            None => " (the highest mean)",
        };
        let mean = if metrics::is_count(&plan.metrics[metric].name) { " on average" } else { "" };
        format!("{what}: {value}{mean} {}{extreme}.", place.join(" "))
    }

    /// The values of the other variations, from worst to best.
    fn other_variations(&self, [worst, policy, metric]: FindingIndex) -> Option<String> {
        let others =
            (0..self.plan.variations.len()).filter(|it| *it != worst && self.table.varies(metric));
        let mut others: Vec<_> = others.map(|it| [it, policy, metric]).collect();
        others.stable_sort_by(|one, other| self.badness(*other).total_cmp(&self.badness(*one)));
        let said = others
            .iter()
            .map(|&at| format!("{} with {}", self.value(at), self.plan.variations[at[0]].name));
        listed(said.collect()).map(|list| format!("Other variations: {list}."))
    }

    fn near_worst(&self) -> Option<String> {
        let Conclusion { near_worst, variation, worst, .. } = &self.conclusion;
        let name = |variation: &usize| self.plan.variations[*variation].name.clone();
        let near = listed(near_worst.iter().map(name).collect());
        let near = near.filter(|_| worst.iter().any(|at| self.table.varies(at[2])))?;
        Some(format!("Within sampling error, {near} may be as bad as {}.", name(variation)))
    }

    fn badness(&self, at: FindingIndex) -> f64 {
        self.table.badness(self.table.get(at)).unwrap_or(f64::NEG_INFINITY)
    }

    /// The result of the comparison, and its details.
    fn comparison(&self, comparison: &Comparison) -> (String, Vec<String>) {
        let base = self.policy(self.plan.baseline);
        match comparison {
            Comparison::Better { at, worse } => (self.does(*at), self.details(*at, worse)),
            Comparison::Different(places) => {
                let is_better = |at: &&FindingIndex| self.table.is_better(self.table.get(**at));
                let who = if places.iter().any(|at| is_better(&at) == Some(true)) {
                    format!("Only {IDEAL_POLICY}, an idealised reference,")
                } else {
                    "No policy".to_owned()
                };
                let mut first: Vec<&FindingIndex> = Vec::new();
                for at in places {
                    if first.iter().all(|known| known[1] != at[1]) {
                        first.push(at);
                    }
                }
                let said = first.iter().take(MAX_LISTED).map(|at| {
                    let how = is_better(at).map_or("different", |is_better| {
                        if is_better { "better" } else { "worse" }
                    });
                    let variation = &self.plan.variations[at[0]].name;
                    let with = match self.plan.variations.len() {
                        1 => String::new(),
                        _ => format!(" with {variation}"),
                    };
                    format!("Significantly {how}{with}: {}", self.against_baseline(**at))
                });
                (format!("{who} is significantly better than {base}."), said.collect())
            }
            Comparison::NotSignificant(needed) => {
                let advice = match *needed {
                    Some((metric, runs @ ..MAX_ADVISED)) => {
                        let size = libm::pow(10.0, libm::floor(libm::log10(runs.max(1.0))));
                        let (runs, name) =
                            (libm::ceil(runs * 1.2 / size) * size, &self.plan.metrics[metric].name);
                        format!(
                            "About {runs} replications would be needed to detect a difference in {name}."
                        )
                    }
                    Some(_) => "More replications are unlikely to reveal one; a higher load may."
                        .to_owned(),
                    None => "More replications may reveal one.".to_owned(),
                };
                (format!("No policy differs significantly from {base}."), vec![advice])
            }
            Comparison::Identical => (
                "All policies had the same results for these metrics in every run.".to_owned(),
                vec!["A higher load or a fault may reveal a difference.".to_owned()],
            ),
        }
    }

    /// The size of a policy's gain, where it is worse, and the other policies' values.
    fn details(
        &self,
        at @ [variation, best, metric]: FindingIndex,
        worse: &[FindingIndex],
    ) -> Vec<String> {
        let (plan, unit) = (self.plan, self.unit(metric));
        let mut said = Vec::new();
        if let Some(Interval { low, high }) =
            self.table.get(at).difference.and_then(|it| it.interval)
        {
            let word = if high < 0.0 { "a reduction" } else { "an increase" };
            let ends = unit.range(Interval {
                low: low.abs().min(high.abs()),
                high: low.abs().max(high.abs()),
            });
            let name = if unit.name == "%" { " percentage points".to_owned() } else { unit.name() };
            let level = DEFAULT_CONFIDENCE * 100.0;
            said.push(format!(
                "The difference is significant: {word} of {ends}{name}, with {level} % confidence."
            ));
        }
        let mut names: Vec<_> = worse.iter().map(|at| at[2]).collect();
        names.sort_unstable();
        names.dedup();
        let names = listed(names.into_iter().map(|it| plan.metrics[it].name.clone()).collect());
        let policy = self.policy(best);
        said.push(match (names, plan.variations.len() > 1) {
            (None, false) => format!("No metric is significantly worse under {policy}."),
            (None, true) => {
                format!("No metric is significantly worse under {policy} in any variation.")
            }
            (Some(names), false) => format!("{policy} is significantly worse on {names}."),
            (Some(names), true) => {
                format!("{policy} is significantly worse on {names} in some variations.")
            }
        });
        let others = (0..plan.rules.len()).filter(|it| ![best, plan.baseline].contains(it));
        let mut others: Vec<_> = others.map(|it| [variation, it, metric]).collect();
        others.stable_sort_by(|one, other| self.badness(*one).total_cmp(&self.badness(*other)));
        let others =
            others.iter().map(|&at| format!("{} for {}", self.value(at), self.policy(at[1])));
        let what = heading(&plan.metrics[metric].name);
        let others = listed(others.collect());
        said.extend(others.map(|list| format!("{what} under the other policies: {list}.")));
        said
    }

    /// What a policy does, with its value and that of the baseline.
    fn against_baseline(&self, [variation, policy, metric]: FindingIndex) -> String {
        let plan = self.plan;
        let [value, base] = [policy, plan.baseline].map(|it| self.value([variation, it, metric]));
        let [policy, baseline] = [policy, plan.baseline].map(|it| self.policy(it));
        let does = does(&plan.metrics[metric], &value);
        format!("{policy} {does}, compared with {base} for {baseline}.")
    }

    /// The same, with its variation where there are several.
    fn does(&self, at @ [variation, ..]: FindingIndex) -> String {
        let (plan, said) = (self.plan, self.against_baseline(at));
        match plan.variations.len() {
            1 => said,
            _ if variation == self.conclusion.variation => {
                format!("In the worst variation ({}), {said}", plan.variations[variation].name)
            }
            _ => format!("With {}, {said}", plan.variations[variation].name),
        }
    }

    /// A mean with its unit. Sentences and tables show the same digits.
    pub(crate) fn value(&self, at: FindingIndex) -> String {
        let mean = self.table.get(at).mean;
        mean.map_or_else(
            || "no value".to_owned(),
            |it| self.unit(at[2]).with_name(it.value, it.interval),
        )
    }

    /// The unit in which a metric's means are read well.
    pub(crate) fn unit(&self, metric: usize) -> Unit {
        let means =
            self.table.findings.iter().filter(|it| it.at[2] == metric).filter_map(|it| it.mean);
        let most = means.map(|mean| mean.value.abs()).fold(0.0, f64::max);
        let measured = &self.plan.metrics[metric];
        let (name, size) = match measured.unit {
            "s" => unit_of_time(most),
            "1" if metrics::is_fraction(&measured.name) => ("%", 0.01),
            "1" => ("", 1.0),
            name => (name, 1.0),
        };
        Unit { name, size }
    }
}

/// The first few items in a list; `None` if there are none.
fn listed(mut items: Vec<String>) -> Option<String> {
    if items.len() > MAX_LISTED + 1 {
        let rest = items.split_off(MAX_LISTED).len();
        items.push(format!("{rest} more"));
    }
    (!items.is_empty()).then(|| words::list(&items))
}

/// The predicate of a sentence about a policy, such as "rejects 23 faxes on average".
fn does(measured: &StudyMetric, value: &str) -> String {
    let noun = if value == "1" { "fax" } else { "faxes" };
    let faxes = |verb: &str| format!("{verb} {value} {noun} on average");
    match measured.name.as_str() {
        "refused" => faxes("rejects"),
        "lost" => faxes("loses"),
        "abandoned" => faxes("fails to deliver"),
        "blocked" => format!("blocks {value} of faxes"),
        "late" => format!("has {value} late {noun} on average"),
        "jain.carried" => format!("has a load-balancing fairness of {value}"),
        name if &name[direction(name).len()..] == "delivery_time.mean" => {
            format!("has a mean {}delivery time of {value}", direction(name))
        }
        name if &name[direction(name).len()..] == "delivery_time.p95" => {
            format!("has a 95th percentile {}delivery time of {value}", direction(name))
        }
        name => format!("has {name} = {value}"),
    }
}

/// The direction that a metric is about, as an adjective before a noun.
fn direction(name: &str) -> &'static str {
    match name.split_once('.') {
        Some(("outgoing", _)) => "outgoing ",
        Some(("incoming", _)) => "incoming ",
        _ => "",
    }
}

/// The prose term for a metric, if it differs from the metric's name.
pub(crate) fn gloss(name: &str) -> Option<&'static str> {
    match name {
        "refused" => Some("rejected faxes"),
        "abandoned" => Some("failed faxes"),
        "given_up" => Some("outcome unknown"),
        "doubled" => Some("duplicates"),
        _ => None,
    }
}

/// What a metric is, for a reader who doesn't know its name.
pub(crate) fn heading(name: &str) -> String {
    let direction = direction(name);
    let rest = &name[direction.len()..];
    let heading = match rest {
        "refused" => format!("rejected {direction}faxes"),
        "abandoned" => format!("failed {direction}faxes"),
        "late" => format!("{direction}faxes with a late result"),
        "lost" | "blocked" => format!("{rest} {direction}faxes"),
        "given_up" => format!("{direction}faxes with an unknown outcome"),
        "doubled" => format!("duplicate {direction}deliveries or reports"),
        "takeovers" => format!("{direction}faxes taken over by a peer"),
        "delivery_time.mean" => format!("mean {direction}delivery time"),
        "delivery_time.p50" => format!("median {direction}delivery time"),
        "delivery_time.p95" => format!("95th percentile {direction}delivery time"),
        "delivery_time.p99" => format!("99th percentile {direction}delivery time"),
        "jain.carried" => "load-balancing fairness (1 = even)".to_owned(),
        _ => match metrics::span(name).filter(|_| rest.starts_with("within(")) {
            Some(span) => format!("{direction}faxes delivered within {}", span_in_words(span)),
            None => return name.to_owned(),
        },
    };
    words::capital(&heading)
}

/// A unit of values.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Unit {
    pub(crate) name: &'static str,
    pub(crate) size: f64,
}

impl Unit {
    /// Behind a value.
    pub(crate) fn name(&self) -> String {
        if self.name.is_empty() { String::new() } else { format!(" {}", self.name) }
    }

    /// As many decimals as the interval leaves a digit of; of a value without one, three digits.
    fn decimals(&self, value: f64, interval: Option<Interval>) -> usize {
        let half =
            interval.map_or(0.0, |interval| (interval.high - interval.low) / 2.0) / self.size;
        let value = value / self.size;
        match if half > 0.0 { half } else { value.abs() / 10.0 } {
            _ if half <= 0.0 && value.fract() == 0.0 => 0,
            0.95.. => 0,
            0.095.. => 1,
            0.009_5.. => 2,
            _ => 3,
        }
    }

    /// A mean.
    pub(crate) fn value(&self, value: f64, interval: Option<Interval>) -> String {
        let (value, decimals) = (value / self.size, self.decimals(value, interval));
        // Next to nothing is not nothing.
        let is_none = value.abs() < 0.5 * libm::pow(10.0, -(decimals as f64));
        let decimals = if is_none && value.abs() > 0.0 { decimals + 1 } else { decimals };
        format!("{value:.decimals$}")
    }

    fn with_name(&self, value: f64, interval: Option<Interval>) -> String {
        self.value(value, interval) + &self.name()
    }

    /// From one end of an interval to the other, none of which is below 0 where no value can be.
    pub(crate) fn range(&self, interval: Interval) -> String {
        let Interval { low, high } = interval;
        let decimals = self.decimals(high, Some(interval));
        let low =
            if low <= 0.0 { "0".to_owned() } else { format!("{:.decimals$}", low / self.size) };
        format!("{low} to {:.decimals$}", high / self.size)
    }
}
