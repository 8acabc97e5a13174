//! The conclusion of a study in sentences: its worst cases first, then how the policies compare.

use super::answer::span_in_words;
use super::figure::unit_of_time;
use super::words;
use crate::ordering::StableSort as _;
use crate::record::conclusion::{Comparison, Conclusion, Place, Table};
use crate::record::metrics::{self, Better};
use crate::record::study::{Finding, Measured, Plan};
use crate::statistics::interval::Interval;

/// So many values are listed in a sentence, at most.
const MAX_LISTED: usize = 5;
/// More replications are not advised.
const MAX_ADVISED: f64 = 2_000.0;

/// The findings of a study, and its conclusion.
#[derive(Clone, Debug)]
pub(crate) struct Found<'a> {
    pub(crate) plan: &'a Plan,
    pub(crate) table: Table<'a>,
    pub(crate) conclusion: Conclusion,
}

impl<'a> Found<'a> {
    pub(crate) fn new(plan: &'a Plan, findings: &'a [Finding]) -> Self {
        let table = Table { plan, findings };
        Self { plan, table, conclusion: Conclusion::new(table) }
    }

    /// The finding of a metric of a variation under a policy.
    pub(crate) fn at(&self, variation: usize, policy: usize, metric: usize) -> &'a Finding {
        self.table.at([variation, policy, metric])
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
        let (runs, policy) = (values[best].len(), &self.plan.rules[best]);
        is_better.then(|| {
            format!("The worst of {runs} runs: {with} under {policy} instead of {without}")
        })
    }

    /// The headline, and what else there is to say.
    pub(crate) fn sentences(&self) -> [String; 2] {
        let Conclusion { worst, comparison, variation, .. } = &self.conclusion;
        // The comparison has the baseline's value in the worst variation.
        let compared = self.best().map(|(_, metric)| [*variation, self.plan.baseline, metric]);
        let is_told = |at: &&Place| {
            Some(**at) != compared
                && (comparison.is_none() || self.plan.variations.len() > 1 || self.is_harm(at[2]))
        };
        let of_variation =
            worst.iter().find(|at| at[0] == *variation).filter(|_| compared.is_none());
        let leads = |at: &&Place| [worst.first(), of_variation].contains(&Some(*at));
        let (leading, others): (Vec<&Place>, Vec<&Place>) =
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
            result.push("No run has a value for these metrics.".to_owned());
        }
        [result.join(" "), more.join(" ")]
    }

    fn is_harm(&self, metric: usize) -> bool {
        crate::record::conclusion::harm(&self.plan.metrics[metric].name).is_some()
    }

    /// "Faxes refused: 193 at worst, with outage.part=sip."
    fn worst_case(&self, at @ [variation, policy, metric]: Place) -> String {
        let plan = self.plan;
        let (what, value) = (heading(&plan.metrics[metric].name), self.value(at));
        let what = if what.ends_with("within") { what } else { what + ":" };
        if !self.table.varies(metric) {
            return format!("{what} {value} in every run.");
        }
        let with = (plan.variations.len() > 1)
            .then(|| format!("with {}", plan.variations[variation].name));
        let under = (plan.rules.len() > 1 || with.is_none())
            .then(|| format!("under {}", plan.rules[policy]));
        let place: Vec<_> = with.into_iter().chain(under).collect();
        let extreme = match plan.metrics[metric].better {
            _ if plan.variations.len() * plan.rules.len() == 1 => "",
            Some(_) => " at worst,",
            None => " at most,",
        };
        format!("{what} {value}{extreme} {}.", place.join(" "))
    }

    /// The values of the other variations, from worst to best.
    fn other_variations(&self, [worst, policy, metric]: Place) -> Option<String> {
        let others =
            (0..self.plan.variations.len()).filter(|it| *it != worst && self.table.varies(metric));
        let mut others: Vec<_> = others.map(|it| [it, policy, metric]).collect();
        others.stable_sort_by(|one, other| self.badness(*other).total_cmp(&self.badness(*one)));
        let said = others
            .iter()
            .map(|&at| format!("{} with {}", self.value(at), self.plan.variations[at[0]].name));
        listed(said.collect()).map(|list| format!("The other variations: {list}."))
    }

    fn near_worst(&self) -> Option<String> {
        let Conclusion { near_worst, variation, worst, .. } = &self.conclusion;
        let name = |variation: &usize| self.plan.variations[*variation].name.clone();
        let near = listed(near_worst.iter().map(name).collect());
        let near = near.filter(|_| worst.iter().any(|at| self.table.varies(at[2])))?;
        Some(format!("Within the intervals, {near} may be as bad as {}.", name(variation)))
    }

    fn badness(&self, at: Place) -> f64 {
        self.table.badness(self.table.at(at)).unwrap_or(f64::NEG_INFINITY)
    }

    /// The result of the comparison, and its details.
    fn comparison(&self, comparison: &Comparison) -> (String, Vec<String>) {
        let base = self.plan.baseline();
        match comparison {
            Comparison::Better { at, worse } => (self.does(*at), self.details(*at, worse)),
            Comparison::Different(places) => {
                let is_better = |at: &&Place| self.table.is_better(self.table.at(**at));
                let real =
                    if places.iter().any(|at| is_better(&at) == Some(true)) { "real " } else { "" };
                let mut first: Vec<&Place> = Vec::new();
                for at in places {
                    if first.iter().all(|known| known[1] != at[1]) {
                        first.push(at);
                    }
                }
                let said = first.iter().take(MAX_LISTED).map(|at| {
                    let how = is_better(at).map_or("different", |is_better| {
                        if is_better { "better" } else { "worse" }
                    });
                    format!("Significantly {how}: {}", self.does(**at))
                });
                (format!("No {real}policy is significantly better than {base}."), said.collect())
            }
            Comparison::NotSignificant(needed) => {
                let advice = match *needed {
                    Some((metric, runs @ ..MAX_ADVISED)) => {
                        let size = libm::pow(10.0, libm::floor(libm::log10(runs.max(1.0))));
                        let (runs, name) =
                            (libm::ceil(runs * 1.2 / size) * size, &self.plan.metrics[metric].name);
                        format!(
                            "About {runs} replications would be needed to detect one in {name}."
                        )
                    }
                    Some(_) => {
                        "More replications would hardly show one; a higher load may.".to_owned()
                    }
                    None => "More replications may show one.".to_owned(),
                };
                (format!("No significant difference from {base}."), vec![advice])
            }
            Comparison::Identical => (
                "All policies had the same results for these metrics in every run.".to_owned(),
                vec!["A higher load or a fault may show a difference.".to_owned()],
            ),
        }
    }

    /// The size of a policy's gain, where it is worse, and the other policies' values.
    fn details(&self, at @ [variation, best, metric]: Place, worse: &[Place]) -> Vec<String> {
        let (plan, unit) = (self.plan, self.unit(metric));
        let mut said = Vec::new();
        if let Some(Interval { low, high }) =
            self.table.at(at).difference.and_then(|it| it.interval)
        {
            let word = if high < 0.0 { "less" } else { "more" };
            let ends = unit.range(Interval {
                low: low.abs().min(high.abs()),
                high: low.abs().max(high.abs()),
            });
            let name = if unit.name == "%" { " percentage points".to_owned() } else { unit.name() };
            said.push(format!(
                "That is {ends}{name} {word} than under {}, on average.",
                plan.baseline()
            ));
        }
        let mut names: Vec<_> = worse.iter().map(|at| at[2]).collect();
        names.sort_unstable();
        names.dedup();
        let names = listed(names.into_iter().map(|it| plan.metrics[it].name.clone()).collect());
        let policy = &plan.rules[best];
        said.push(match (names, plan.variations.len() > 1) {
            (None, false) => format!("No metric is significantly worse under {policy}."),
            (None, true) => {
                format!("No metric is significantly worse under {policy} in any variation.")
            }
            (Some(names), false) => format!("{policy} is significantly worse at {names}."),
            (Some(names), true) => {
                format!("{policy} is significantly worse at {names} in some variations.")
            }
        });
        let others = (0..plan.rules.len()).filter(|it| ![best, plan.baseline].contains(it));
        let mut others: Vec<_> = others.map(|it| [variation, it, metric]).collect();
        others.stable_sort_by(|one, other| self.badness(*one).total_cmp(&self.badness(*other)));
        let others = others.iter().map(|&at| format!("{} {}", plan.rules[at[1]], self.value(at)));
        said.extend(listed(others.collect()).map(|list| format!("The other policies: {list}.")));
        said
    }

    /// What a policy does, with its value and that of the baseline.
    fn does(&self, [variation, policy, metric]: Place) -> String {
        let plan = self.plan;
        let [value, base] = [policy, plan.baseline].map(|it| self.value([variation, it, metric]));
        let said =
            format!("{} {}.", plan.rules[policy], does(&plan.metrics[metric], &value, &base));
        match plan.variations.len() {
            1 => said,
            _ if variation == self.conclusion.variation => {
                format!("With {}, the worst variation, {said}", plan.variations[variation].name)
            }
            _ => format!("With {}, {said}", plan.variations[variation].name),
        }
    }

    /// A mean with its unit. Sentences and tables show the same digits.
    pub(crate) fn value(&self, at: Place) -> String {
        let mean = self.table.at(at).mean;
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
            "1" if metrics::is_share(&measured.name) => ("%", 0.01),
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

/// What some rules do, with its value and that of the baseline.
fn does(measured: &Measured, value: &str, base: &str) -> String {
    let faxes = |verb: &str| format!("{verb} {value} faxes instead of {base}");
    match measured.name.as_str() {
        "refused" => faxes("refuses"),
        "lost" => faxes("loses"),
        "abandoned" => faxes("gives up"),
        "blocked" => format!("blocks {value} of faxes instead of {base}"),
        "late" => format!("has {value} late faxes instead of {base}"),
        "jain.carried" => format!("shares the work more evenly: {value} instead of {base}"),
        name if name.ends_with("delivery_time.mean") => {
            format!("delivers a fax in {value} instead of {base}")
        }
        name if name.ends_with("delivery_time.p95") => {
            format!("delivers 95 % of faxes within {value} instead of {base}")
        }
        name => format!("has {name} {value} instead of {base}"),
    }
}

/// What a metric is, for a reader who doesn't know its name.
pub(crate) fn heading(name: &str) -> String {
    let (part, rest) = name.split_once('.').unwrap_or(("", name));
    let (faxes, rest) = match part {
        "outgoing" => ("faxes sent", rest),
        "incoming" => ("faxes received", rest),
        _ => ("faxes", name),
    };
    let count = match rest {
        "refused" => "refused",
        "lost" => "lost",
        "abandoned" => "given up",
        "blocked" => "blocked",
        "doubled" => "delivered or reported twice",
        "late" => "that were late",
        "takeovers" => "taken over by a neighbour",
        "delivery_time.mean" => return format!("Time until {faxes} arrived, on average"),
        "delivery_time.p50" => return format!("Half of {faxes} arrived within"),
        "delivery_time.p95" => return format!("95 % of {faxes} arrived within"),
        "delivery_time.p99" => return format!("99 % of {faxes} arrived within"),
        "jain.carried" => return "How evenly servers share the work (1 is evenly)".to_owned(),
        _ => {
            let span = metrics::span(name).filter(|_| rest.starts_with("within("));
            let in_time = |span| {
                words::capital(&format!("{faxes} that arrived within {}", span_in_words(span)))
            };
            return span.map_or_else(|| name.to_owned(), in_time);
        }
    };
    let mut faxes = faxes.to_owned();
    faxes[..1].make_ascii_uppercase();
    format!("{faxes} {count}")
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
