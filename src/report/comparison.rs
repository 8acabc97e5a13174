//! Renders the findings of a study as tables. A finding is the mean of one metric in
//! one variation under one policy, with its difference from the baseline policy. Its field `at`
//! holds the indices `[variation, policy, metric]`. The plan's field `policies` lists the policies. A
//! variation is one combination of parameter values.
//!
//! Intervals and verdicts are reported as given, never recomputed.

use anstyle::Style;

use super::conclusion::RANKING_HEADINGS;
use super::format;
pub(crate) use super::json::verdict_name;
use super::metric_labels::direction_hint;
use super::outage::qualify;
use super::tables::render_table;
use crate::base::ordering::{CompactMap, StableSort as _};
use crate::base::statistics::interval::{DEFAULT_CONFIDENCE, Interval};
use crate::base::statistics::significance::PairedVerdict;
use crate::base::words::capitalise;
use crate::record::alternatives::{Alternative, Dimension};
use crate::record::conclusion::FindingsTable;
pub(crate) use crate::record::conclusion::constant_value;
use crate::record::file_changes::FileChanges;
use crate::record::metrics::{Better, is_time_of_faxes, population_suffix};
use crate::record::ranking::RankedStudy;
use crate::record::study::{Finding, StudyPlan};

/// The table label for a metric whose value under a policy equals that under the baseline in every
/// run.
const IDENTICAL_LABEL: &str = "identical in every run";

/// The display labels of the verdicts, in the order of [`VERDICT_NAMES`].
const VERDICT_LABELS: [&str; 5] = ["better", "worse", "higher", "lower", "not significant"];

/// Returns the display label for a verdict. [`verdict_name`] returns its name in CSV and JSON.
pub(super) fn verdict_label(verdict: PairedVerdict, better: Option<Better>) -> &'static str {
    let name = verdict_name(verdict, better);
    VERDICT_NAMES.iter().position(|it| *it == name).map_or(name, |index| VERDICT_LABELS[index])
}

/// Like [`verdict_label`], but distinguishes identical results from insignificant differences.
fn table_verdict_label(verdict: PairedVerdict, better: Option<Better>) -> &'static str {
    if verdict == PairedVerdict::Same { IDENTICAL_LABEL } else { verdict_label(verdict, better) }
}

/// The names of all verdicts on a difference, as written in CSV and JSON. "more" and "less" are for
/// metrics without a preferred direction, and "not told apart" means not significant.
pub(crate) const VERDICT_NAMES: [&str; 5] = ["better", "worse", "more", "less", "not told apart"];

/// Renders the study's conclusion, its ranking and the `changes` between its files.
pub(crate) fn headline(study: &RankedStudy<'_>, changes: &[FileChanges]) -> String {
    const MAX_RANKS: usize = 12;
    let (bold, [result, details]) = (Style::new().bold(), study.sentences(changes));
    let mut text = format!("{bold}{result}{bold:#}\n{details}\n\n");
    // The sentences have the ranges of a sweep.
    let rankings =
        study.asked_rankings().filter(|_| study.x_axis.is_none() || study.sole_ranking().is_some());
    for ranking in rankings.take(MAX_RANKS) {
        let rows = study.ranking_rows(ranking, MAX_RANKS);
        if rows.len() > 2 {
            if study.sole_ranking().is_none() {
                text = text + &capitalise(study.condition(&ranking.group).trim_start()) + ":\n";
            }
            text = text + &render_table(RANKING_HEADINGS, |column| column == 0, rows, None) + "\n";
        }
    }
    text.extend(study.describe_collapse().map(|sentence| sentence + "\n\n"));
    text.extend(changes.iter().map(FileChanges::to_text));
    text
}

/// Renders one table per metric, with the paired differences between variations if
/// `pairs_variations` is set. Ends with a warning if consecutive batch means are correlated.
pub(crate) fn render_tables(study: &RankedStudy<'_>, pairs_variations: bool) -> String {
    let FindingsTable { plan, findings, .. } = study.table;
    let pairs_variations = pairs_variations && study.subject == Dimension::Variation;
    let mut text = String::new();
    for metric in 0..plan.metrics.len() {
        text += &metric_table(study, metric, pairs_variations);
        text.push('\n');
    }
    if plan.policies.len() > 1 || pairs_variations {
        text += &if study.table.has_sampling_error() {
            legend()
        } else {
            "The values are the same in every run.\n".to_owned()
        };
    }
    text.extend(partial_values_warning(study.table).map(|warning| warning + "\n"));
    text + &correlated_batches_warning(plan, findings)
}

/// Explains the marks on the values that leave out faxes, if there are any.
pub(super) fn partial_values_warning(table: FindingsTable<'_>) -> Option<String> {
    let most = table.partial.iter().map(|(_, left_out)| *left_out).reduce(f64::max)?;
    let mut warning = format!(
        "The values marked * leave out up to {} of their faxes.",
        format::short_percentage(most)
    );
    let mut names = table.partial.iter().map(|([.., metric], _)| &table.plan.metrics[*metric].name);
    if names.clone().any(|name| is_time_of_faxes(name)) {
        warning += " A time covers no fax that failed within a run; a metric \
                    such as `within(10 min)` counts every fax.";
    }
    if names.any(|name| !is_time_of_faxes(name)) {
        warning += " `within` has no value if a batch ends before its limit with faxes unfinished; raise \
                    `length`.";
    }
    Some(warning)
}

/// Returns a warning if consecutive batch means are significantly correlated, which makes the
/// confidence intervals too narrow. Otherwise returns an empty string.
pub(super) fn correlated_batches_warning(plan: &StudyPlan, findings: &[Finding]) -> String {
    let correlated = findings.iter().filter_map(|finding| Some((finding, finding.correlation?)));
    // `is_told` means that the correlation is significant.
    let mut correlated: Vec<_> =
        correlated.filter(|(_, correlation)| correlation.is_told).collect();
    correlated.stable_sort_by(|(_, a), (_, b)| b.value.total_cmp(&a.value));
    let Some((Finding { at: [variation, policy, metric], .. }, correlation)) = correlated.first()
    else {
        return String::new();
    };
    let (variation, policy) = (&plan.variations[*variation].name, plan.policy(*variation, *policy));
    let (metric, value) = (&plan.metrics[*metric].name, correlation.value);
    let others = match correlated.len() {
        1 => String::new(),
        2 => " One other result is also affected.".to_owned(),
        count => format!(" {} other results are also affected.", count - 1),
    };
    format!(
        "\nConsecutive batches are correlated: {metric} under {policy} ({variation}) has a correlation of \
         {value:.2}.{others}\nThe confidence intervals are therefore too narrow; use longer runs or fewer \
         batches.\n"
    )
}

/// Renders the findings of one metric as a table, or as one line if the metric has the same value
/// in every run.
fn metric_table(study: &RankedStudy<'_>, metric: usize, pairs_variations: bool) -> String {
    let (plan, study_metric) = (study.table.plan, &study.table.plan.metrics[metric]);
    let bold = Style::new().bold();
    let unit = match study_metric.unit {
        "1" => String::new(),
        "s" => population_suffix(&study_metric.name).to_owned(),
        unit => format!(" in {unit}"),
    };
    let name = &study_metric.name;
    let preference = direction_hint(study_metric.better);
    let findings: Vec<_> = study.table.for_metric(metric).collect();
    if let Some(value) = constant_value(&findings) {
        let [value, _] = format_estimate_in(study_metric.unit, value, None, "");
        let is_partial = findings.iter().any(|finding| study.table.left_out(finding.at).is_some());
        let mark = if is_partial { " *" } else { "" };
        return format!("{bold}{name}{bold:#}{unit}: {value} in every run{mark}\n");
    }
    let term = if name == "given_up" { " (outcome unknown)" } else { "" };
    let per_run = format::per_run_note(&study_metric.name);
    let mut text = format!("{bold}{name}{bold:#}{unit}{preference}{term}{per_run}\n");
    let mut headings = ["variation", "policy", "mean", ""].map(str::to_owned).to_vec();
    let mut rows = CompactMap::new();
    for &Finding { at: [variation, policy, _], mean, .. } in findings {
        let member = Alternative { variation, policy };
        let name = if policy == 0 { study.variation_name(variation) } else { "" };
        let mut row = vec![name.to_owned(), study.policy_name(member)];
        let estimate = mean.map(|mean| {
            format_estimate_in(study_metric.unit, mean.value, mean.interval.as_ref(), "")
        });
        let (value, margin) = estimate.map(|[value, margin]| (value, margin)).unzip();
        row.push(
            qualify(value, study.censoring(member.at(metric))).unwrap_or_else(|| "-".to_owned()),
        );
        row.push(margin.unwrap_or_default());
        if study.table.left_out(member.at(metric)).is_some() {
            row[3] += " *";
        }
        rows.insert(member, row);
    }
    let dimensions = [
        (plan.policies.len() > 1).then_some(Dimension::Policy),
        pairs_variations.then_some(Dimension::Variation),
    ];
    for rankings in dimensions.into_iter().flatten().map(|dimension| study.rankings(dimension)) {
        let baseline = study.name(&rankings[0].group, rankings[0].group.baseline);
        for ranking in rankings {
            // `--only` can remove the usual baseline from a group.
            let own_baseline = study.name(&ranking.group, ranking.group.baseline);
            let note = if own_baseline == baseline {
                String::new()
            } else {
                format!(" (vs {own_baseline})")
            };
            for gap in ranking.from_baseline.values().filter(|gap| gap.metric == metric) {
                let row = rows.entry(gap.own).or_default();
                row.resize(headings.len(), String::new());
                row.extend(format_estimate_in(
                    study_metric.unit,
                    gap.difference.value,
                    gap.difference.interval.as_ref(),
                    "+",
                ));
                let verdict = table_verdict_label(gap.difference.verdict, gap.better);
                let size =
                    if gap.is_significant() && gap.is_negligible { ", but negligible" } else { "" };
                row.push(format!("{verdict}{size}{note}"));
            }
        }
        headings.extend(["difference".to_owned(), String::new(), format!("vs {baseline}")]);
    }
    text += &render_table(
        headings.iter().map(String::as_str),
        |column| [2, 4, 7].contains(&column),
        rows.into_values(),
        None,
    );
    text
}

/// Explains how to read the intervals and differences.
fn legend() -> String {
    let percent = DEFAULT_CONFIDENCE * 100.0;
    format!(
        "± covers a {percent} % confidence interval: individual for means, joint for differences \
         (Bonferroni).\nDifferences are paired: in each replication, all alternatives get the same random numbers.\n"
    )
}

/// Like [`format_estimate`], for a time in `seconds` and the half-width of its interval.
pub(crate) fn format_time_estimate(seconds: f64, margin: Option<f64>, sign: &str) -> [String; 2] {
    let prefix = match seconds {
        ..0.0 => "-",
        0.0 => "",
        _ => sign,
    };
    [
        format!("{prefix}{}", format::short_span(seconds.abs())),
        margin.map_or_else(String::new, |margin| format!("± {}", format::short_span(margin))),
    ]
}

/// Like [`format_estimate`], for a value in this `unit`.
pub(crate) fn format_estimate_in(
    unit: &str,
    value: f64,
    interval: Option<&Interval>,
    sign: &str,
) -> [String; 2] {
    match unit {
        "s" => format_time_estimate(value, interval.map(|it| it.margin_around(value)), sign),
        _ => format_estimate(value, interval, sign),
    }
}

/// Formats `value` and the ± half-width of its interval as two texts, with enough decimals for two
/// significant digits of the half-width. The second text is empty without an interval. `sign` is
/// only a flag: if it is not empty, a positive value gets a plus sign.
pub(crate) fn format_estimate(value: f64, interval: Option<&Interval>, sign: &str) -> [String; 2] {
    /// A half-width below this fraction of the value is only floating-point error.
    const NOISE: f64 = 1e-5;
    let half_width = interval.map(|interval| interval.margin_around(value));
    let half_width = half_width.map(|width| if width < NOISE * value.abs() { 0.0 } else { width });
    let decimals_for = |number: f64| {
        // For example, the second significant digit of 4.2e-3 is the fourth decimal.
        let exponent = format!("{number:.1e}").split('e').nth(1).and_then(|text| text.parse().ok());
        (1 - exponent.unwrap_or(0_i32)).clamp(0, 9) as usize
    };
    let decimals = match half_width {
        Some(half_width) if half_width > 0.0 => decimals_for(half_width),
        _ if value.fract() == 0.0 => 0,
        _ => decimals_for(value.abs()) + 1,
    };
    let text = if sign.is_empty() {
        format!("{value:.decimals$}")
    } else {
        format!("{value:+.decimals$}")
    };
    // Avoid printing "-0.0".
    let is_zero = text.chars().all(|c| "+-0.".contains(c));
    let text = if is_zero { text.trim_start_matches(['+', '-']).to_owned() } else { text };
    [text, half_width.map_or_else(String::new, |half_width| format!("± {half_width:.decimals$}"))]
}

#[cfg(test)]
mod tests {
    use super::*;

    fn format_with_margin(value: f64, half_width: f64) -> String {
        let interval = Interval { low: value - half_width, high: value + half_width };
        format_estimate(value, Some(&interval), "").join(" ")
    }

    #[test]
    fn estimate_precision_follows_the_interval() {
        assert_eq!(format_with_margin(120.126, 4.02), "120.1 ± 4.0");
        assert_eq!(format_with_margin(0.012_341, 0.000_42), "0.01234 ± 0.00042");
        assert_eq!(format_with_margin(98_765.4, 321.0), "98765 ± 321");
        assert_eq!(format_with_margin(-0.001, 0.5), "0.00 ± 0.50");
        assert_eq!(format_with_margin(3.0, 0.0), "3 ± 0");
        assert_eq!(format_estimate(2.0, None, "+"), ["+2".to_owned(), String::new()]);
    }

    #[test]
    fn verdict_name_follows_the_preferred_direction() {
        assert_eq!(verdict_name(PairedVerdict::Less, Some(Better::Less)), "better");
        assert_eq!(verdict_name(PairedVerdict::Less, Some(Better::More)), "worse");
        assert_eq!(verdict_name(PairedVerdict::More, None), "more");
        assert_eq!(verdict_name(PairedVerdict::NotToldApart, Some(Better::More)), "not told apart");
    }
}
