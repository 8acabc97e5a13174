//! What a study found: tables for a person, CSV and JSON for programs. Every interval and every verdict is
//! taken as it was found.

use std::io;

use anstyle::Style;

use super::better::{Found, gloss};
use super::json::rounded;
pub use super::json::verdict_name as words;
use super::tables::plain;
use super::words::policy;
use crate::ordering::StableSort as _;
pub use crate::record::conclusion::constant_value;
use crate::record::metrics::{Better, population_suffix};
use crate::record::revision::REVISION;
use crate::record::study::{Finding, ReplicationValues, StudyMetric, StudyPlan};
use crate::statistics::interval::{DEFAULT_CONFIDENCE, Interval};
use crate::statistics::significance::PairedVerdict;

#[doc(hidden)]
pub use crate::compat::report_comparison::*;

/// What tables say of a metric that has the same value under both rules in each of the runs.
const SAME: &str = "identical in every run";

/// The verdicts as people read them, in the order of [`ALL_WORDS`].
const SHOWN: [&str; 5] = ["better", "worse", "higher", "lower", "not significant"];

/// As [`words`], for people.
pub(super) fn shown_verdict(verdict: PairedVerdict, better: Option<Better>) -> &'static str {
    let stored = words(verdict, better);
    ALL_WORDS.iter().position(|it| *it == stored).map_or(stored, |at| SHOWN[at])
}

/// As [`words`], in tables.
fn words_in_tables(verdict: PairedVerdict, better: Option<Better>) -> &'static str {
    if verdict == PairedVerdict::Same { SAME } else { shown_verdict(verdict, better) }
}

/// All that can be said of a difference.
pub const ALL_WORDS: [&str; 5] = ["better", "worse", "more", "less", "not told apart"];

/// What was found in a sentence or two, before the tables.
pub(crate) fn headline(plan: &StudyPlan, found: &[Finding]) -> String {
    let (bold, [result, more]) = (Style::new().bold(), Found::new(plan, found).sentences());
    format!("{bold}{result}{bold:#}\n{more}\n\n")
}

/// The tables: one for each metric, then who is better how often.
pub fn tables(plan: &StudyPlan, found: &[Finding]) -> String {
    let mut text = String::new();
    for (metric, measured) in plan.metrics.iter().enumerate() {
        let of_metric = found.iter().filter(|finding| finding.at[2] == metric);
        text += &table(plan, measured, of_metric);
        text.push('\n');
    }
    if plan.rules.len() > 1 {
        text += &score(plan, found);
        text += &legend();
    }
    text + &batches_that_hang_together(plan, found)
}

/// Of which means the intervals are too narrow, because the batches that they come from are too short.
fn batches_that_hang_together(plan: &StudyPlan, found: &[Finding]) -> String {
    let told = found.iter().filter_map(|finding| Some((finding, finding.correlation?)));
    let mut told: Vec<_> = told.filter(|(_, correlation)| correlation.is_told).collect();
    told.stable_sort_by(|(_, one), (_, other)| other.value.total_cmp(&one.value));
    let Some((Finding { at: [variation, rules, metric], .. }, correlation)) = told.first() else {
        return String::new();
    };
    let (variation, rules) = (&plan.variations[*variation].name, policy(&plan.rules[*rules]));
    let (metric, value) = (&plan.metrics[*metric].name, correlation.value);
    let others = match told.len() {
        1 => String::new(),
        2 => " One other result is also affected.".to_owned(),
        count => format!(" {} other results are also affected.", count - 1),
    };
    format!(
        "\nConsecutive batches are correlated: {metric} under {rules} ({variation}) has a correlation of \
         {value:.2}.{others}\nThe confidence intervals are therefore too narrow; use longer runs or fewer \
         batches.\n"
    )
}

fn table<'f>(
    plan: &StudyPlan,
    measured: &StudyMetric,
    found: impl Iterator<Item = &'f Finding>,
) -> String {
    let bold = Style::new().bold();
    let unit = match measured.unit {
        "1" => String::new(),
        unit => format!(" in {unit}{}", population_suffix(&measured.name)),
    };
    let wanted = match measured.better {
        Some(Better::Less) => ": lower is better",
        Some(Better::More) => ": higher is better",
        None => "",
    };
    let found: Vec<_> = found.collect();
    if let Some(value) = constant_value(&found) {
        let [value, _] = estimate(value, None, "");
        return format!("{bold}{}{bold:#}{unit}: {value} in every run\n", measured.name);
    }
    let gloss = gloss(&measured.name).map_or_else(String::new, |it| format!(" ({it})"));
    let mut text = format!("{bold}{}{bold:#}{unit}{wanted}{gloss}\n", measured.name);
    let rows: Vec<_> = found
        .into_iter()
        .map(|Finding { at, mean, difference, .. }| {
            let [variation, rules, _] = *at;
            let mean = mean.as_ref().map_or_else(
                || ["-".to_owned(), String::new()],
                |mean| estimate(mean.value, mean.interval.as_ref(), ""),
            );
            let other = difference.as_ref().map_or_else(Default::default, |difference| {
                estimate(difference.value, difference.interval.as_ref(), "+")
            });
            let said = difference.as_ref().map(|it| words_in_tables(it.verdict, measured.better));
            let is_first = rules == 0;
            let variation = if is_first { plan.variations[variation].name.as_str() } else { "" };
            let [mean, reach] = mean;
            let [value, other_reach] = other;
            vec![
                variation.to_owned(),
                policy(&plan.rules[rules]).into_owned(),
                mean,
                reach,
                value,
                other_reach,
                said.unwrap_or_default().to_owned(),
            ]
        })
        .collect();
    let base = format!("vs {}", policy(plan.baseline()));
    let single = plan.rules.len() == 1;
    let columns = if single { 4 } else { 7 };
    let headings = ["variation", "policy", "mean", "", "difference", "", base.as_str()];
    let rows = rows.into_iter().map(|mut row| {
        row.truncate(columns);
        row
    });
    text +=
        &plain(headings[..columns].iter().copied(), |column| [2, 4].contains(&column), rows, None);
    text
}

/// How often each of the rules is what against the baseline.
fn score(plan: &StudyPlan, found: &[Finding]) -> String {
    let bold = Style::new().bold();
    let text = format!(
        "{bold}Compared with {}{bold:#}, over all variations and metrics ({} {})\n",
        policy(plan.baseline()),
        plan.comparisons(),
        if plan.comparisons() == 1 { "comparison" } else { "comparisons" },
    );
    let rules = plan.rules.iter().enumerate().filter(|(place, _)| *place != plan.baseline);
    let count = |place: usize, what: &str| {
        let of_rules = found.iter().filter(|finding| finding.at[1] == place);
        let said = of_rules.filter_map(|finding| {
            let verdict = finding.difference.as_ref()?.verdict;
            Some(words_in_tables(verdict, plan.metrics[finding.at[2]].better))
        });
        said.filter(|said| *said == what).count()
    };
    let has_same = (0..plan.rules.len()).any(|place| count(place, SAME) > 0);
    let columns = || SHOWN.into_iter().chain(has_same.then_some(SAME));
    let rows = rules.map(|(place, name)| {
        let counts = columns().map(|what| count(place, what).to_string());
        std::iter::once(policy(name).into_owned()).chain(counts).collect()
    });
    let headings = std::iter::once("policy").chain(columns());
    text + &plain(headings, |column| column > 0, rows, None)
}

/// How to read intervals and differences.
fn legend() -> String {
    let percent = DEFAULT_CONFIDENCE * 100.0;
    format!(
        "± is the half-width of a {percent} % confidence interval: individual for means, joint for differences \
         (Bonferroni).\nDifferences are paired: in each replication, all policies get the same traffic, pages and faults.\n"
    )
}

/// A value and its ±, with as many digits as the interval leaves two of.
pub fn estimate(value: f64, interval: Option<&Interval>, sign: &str) -> [String; 2] {
    let half = interval.map(|interval| (interval.high - interval.low) / 2.0);
    let digits = |of: f64| {
        // As in 4.2e-3, which has its second digit at the fourth decimal.
        let exponent = format!("{of:.1e}").split('e').nth(1).and_then(|text| text.parse().ok());
        (1 - exponent.unwrap_or(0_i32)).clamp(0, 9) as usize
    };
    let decimals = match half {
        Some(half) if half > 0.0 => digits(half),
        _ if value.fract() == 0.0 => 0,
        _ => digits(value.abs()) + 1,
    };
    let shown = if sign.is_empty() {
        format!("{value:.decimals$}")
    } else {
        format!("{value:+.decimals$}")
    };
    // No "-0.0".
    let is_zero = shown.chars().all(|c| "+-0.".contains(c));
    let shown = if is_zero { shown.trim_start_matches(['+', '-']).to_owned() } else { shown };
    [shown, half.map_or_else(String::new, |half| format!("± {half:.decimals$}"))]
}

/// The values of a variation for the columns of what is varied, which stand behind all others.
fn varied(plan: &StudyPlan, variation: usize, columns: usize) -> impl Iterator<Item = &str> {
    plan.variations[variation].varied().map(|(_, value)| value).take(columns)
}

/// What was found, a row for each metric of each variation under each of the rules.
pub fn csv(plan: &StudyPlan, found: &[Finding], out: impl io::Write) -> csv::Result<()> {
    let mut out = csv::Writer::from_writer(out);
    let paths = plan.varied();
    let columns = [
        "variation",
        "rules",
        "metric",
        "unit",
        "replications",
        "mean",
        "mean_low",
        "mean_high",
        "baseline",
        "difference",
        "difference_low",
        "difference_high",
        "verdict",
        "correlation",
        "exact",
    ];
    out.write_record(columns.iter().chain(&paths))?;
    for &Finding { at: [variation, rules, metric], mean, difference, correlation } in found {
        let StudyMetric { name, unit, better, exact } = &plan.metrics[metric];
        let ends = |interval: Option<Interval>| {
            [interval.map(|it| it.low), interval.map(|it| it.high)].map(cell)
        };
        let [low, high] = ends(mean.and_then(|mean| mean.interval));
        let [other_low, other_high] = ends(difference.and_then(|it| it.interval));
        let cells = [
            plan.variations[variation].name.as_str(),
            &plan.rules[rules],
            name,
            unit,
            &mean.map_or(0, |mean| mean.count).to_string(),
            &cell(mean.map(|mean| mean.value)),
            &low,
            &high,
            plan.baseline(),
            &cell(difference.map(|it| it.value)),
            &other_low,
            &other_high,
            difference.map_or("", |it| words(it.verdict, *better)),
            &cell(correlation.map(|it| it.value)),
            &cell(exact.as_ref().and_then(|exact| exact.values[variation])),
        ];
        out.write_record(cells.into_iter().chain(varied(plan, variation, paths.len())))?;
    }
    Ok(out.flush()?)
}

/// What was found as JSON: the same as the CSV, row by row.
pub fn json(plan: &StudyPlan, found: &[Finding]) -> String {
    super::json::study::table(REVISION, plan, found)
}

fn cell(value: Option<f64>) -> String {
    value.map_or_else(String::new, |value| rounded(value).to_string())
}

/// Every value of every run, in long form.
pub struct Runs<W: io::Write> {
    out: csv::Writer<W>,
    /// How many columns there are for what is varied.
    varied: usize,
}

impl<W: io::Write> Runs<W> {
    /// No rows yet, and no columns for what is varied.
    pub fn new(out: W) -> csv::Result<Self> {
        Self::with_columns(&[], out)
    }

    /// No rows yet of a study.
    pub fn of(plan: &StudyPlan, out: W) -> csv::Result<Self> {
        Self::with_columns(&plan.varied(), out)
    }

    fn with_columns(varied: &[&str], out: W) -> csv::Result<Self> {
        let mut out = csv::Writer::from_writer(out);
        let columns = ["variation", "rules", "replication", "metric", "value"];
        out.write_record(columns.iter().chain(varied))?;
        Ok(Self { out, varied: varied.len() })
    }

    /// The rows of one replication of a variation; each of its batches counts as one.
    pub fn write(
        &mut self,
        plan: &StudyPlan,
        variation: usize,
        replication: u32,
        outcome: &ReplicationValues,
    ) -> csv::Result<()> {
        let first = u64::from(replication - 1) * u64::from(plan.batches) + 1;
        for (number, batch) in (first..).zip(outcome.chunks(plan.rules.len())) {
            let number = number.to_string();
            for (rules, values) in plan.rules.iter().zip(batch) {
                for (metric, value) in plan.metrics.iter().zip(values) {
                    // Exact: the shortest text that reads back as the same number.
                    let value = value.map_or_else(String::new, |value| value.to_string());
                    let name = &plan.variations[variation].name;
                    let cells = [name.as_str(), rules, &number, &metric.name, &value];
                    let varied = varied(plan, variation, self.varied);
                    self.out.write_record(cells.into_iter().chain(varied))?;
                }
            }
        }
        Ok(())
    }

    /// There will be no more.
    pub fn finish(mut self) -> csv::Result<()> {
        Ok(self.out.flush()?)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn shown(value: f64, half: f64) -> String {
        let interval = Interval { low: value - half, high: value + half };
        estimate(value, Some(&interval), "").join(" ")
    }

    #[test]
    fn estimates_have_the_digits_that_are_known() {
        assert_eq!(shown(120.126, 4.02), "120.1 ± 4.0");
        assert_eq!(shown(0.012_341, 0.000_42), "0.01234 ± 0.00042");
        assert_eq!(shown(98_765.4, 321.0), "98765 ± 321");
        assert_eq!(shown(-0.001, 0.5), "0.00 ± 0.50");
        assert_eq!(shown(3.0, 0.0), "3 ± 0");
        assert_eq!(estimate(2.0, None, "+"), ["+2".to_owned(), String::new()]);
    }

    #[test]
    fn what_users_want_is_better() {
        assert_eq!(words(PairedVerdict::Less, Some(Better::Less)), "better");
        assert_eq!(words(PairedVerdict::Less, Some(Better::More)), "worse");
        assert_eq!(words(PairedVerdict::More, None), "more");
        assert_eq!(words(PairedVerdict::NotToldApart, Some(Better::More)), "not told apart");
    }
}
