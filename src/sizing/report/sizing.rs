//! Renders the result of a sizing search: the minimum value of a parameter that meets the targets.

use std::fmt::Write as _;

use anstyle::Style;

use crate::base::statistics::interval::{DEFAULT_CONFIDENCE, Interval, MeanEstimate};
use crate::base::words::{by_count, join_with_and};
use crate::record::sizing::{AnalyticEstimates, POOLED_SUFFIX, Sizing, SizingTrial, TargetVerdict};
use crate::report::comparison::format_estimate_in;
use crate::report::format;
use crate::sizing::report::text_table::render_table;

/// Renders the result, a table of the values tried, and any estimates from formulas and rules of
/// thumb. The `warnings` go directly below the result, and the `notes` above the table.
pub(crate) fn text_with_notes(sizing: &Sizing, warnings: &str, notes: &str) -> String {
    let target = &sizing.target;
    let mut text = describe_minimum(sizing, target, Style::new().bold()) + warnings;
    // `tried` has one entry (a trial) for each value tried and each target.
    let is_single_target = sizing.tried.iter().all(|trial| trial.target == sizing.target);
    if !is_single_target {
        text += &describe_limiting_targets(sizing);
    }
    text += notes;
    text.push('\n');
    text += &tried_values_table(sizing, is_single_target);
    if sizing.tried.iter().any(|trial| trial.met == TargetVerdict::Undecided) {
        text += "± is the 95 % confidence interval of one mean. Verdicts use a wider margin, so that all hold jointly.\n";
    }
    if let Some(estimates) = &sizing.others {
        text.push('\n');
        let resource = if sizing.path.ends_with(".channels") { "channels" } else { "lines" };
        text += &describe_analytic_estimates(estimates, resource);
    }
    text
}

/// Returns "the minimum" if no value lies between one that is `too_small` and one that is `enough`,
/// and a weaker phrase otherwise.
pub(super) fn name_minimum(too_small: &str, enough: &str) -> &'static str {
    if let (Ok(missing), Ok(meeting)) = (too_small.parse::<f64>(), enough.parse::<f64>())
        && missing > meeting
    {
        return "the highest of the values given";
    }
    let are_adjacent = match (too_small.parse::<i64>(), enough.parse::<i64>()) {
        (Ok(too_small), Ok(enough)) => too_small.abs_diff(enough) == 1,
        // Quantities and fractions have values in between. Names do not.
        _ => !enough.contains(|it: char| it.is_ascii_digit()),
    };
    if are_adjacent { "the minimum" } else { "the smallest of the values given" }
}

/// Returns the result in plain sentences. Several targets are left to a table.
pub(super) fn minimum_sentences(sizing: &Sizing) -> Vec<String> {
    let is_single_target = sizing.tried.iter().all(|trial| trial.target == sizing.target);
    let target = if is_single_target { &sizing.target } else { "the targets" };
    describe_minimum(sizing, target, Style::new()).lines().map(str::to_owned).collect()
}

/// Describes the minimum value that meets `target`, as far as the runs determine it. `bold` marks it.
fn describe_minimum(sizing: &Sizing, target: &str, bold: Style) -> String {
    let Sizing { path, answer: min_sufficient, undecided, misses: max_insufficient, .. } = sizing;
    let mut means = sizing.tried.iter().filter_map(|trial| trial.mean).peekable();
    let confidence = if means.peek().is_some() && means.all(MeanEstimate::is_exact) {
        "exact for this traffic".to_owned()
    } else {
        format!("{} % confidence", DEFAULT_CONFIDENCE * 100.0)
    };
    let Some(value) = min_sufficient else {
        return format!(
            "{bold}No value of {path} was shown to meet{bold:#} {target}.\nThis assumes that more is never worse, except where lines compete for channels.\n"
        );
    };
    let describe_inconclusive = |lower_values: &str, value: &str| {
        let verb = by_count(undecided.len(), "is", "are");
        format!(
            "{bold}{path} = {value}{bold:#} meets {target} ({confidence}). The minimum may be lower: {lower_values} {verb} \
             inconclusive.\n"
        )
    };
    match (&undecided[..], max_insufficient) {
        ([], Some(too_small)) => {
            let minimum = name_minimum(too_small, value);
            format!(
                "{bold}{path} = {value}{bold:#} is {minimum} that meets {target} ({confidence}).\n"
            )
        }
        ([], None) => format!(
            "{bold}{path} = {value}{bold:#}, the smallest value in the range, meets {target} ({confidence}).\n"
        ),
        ([first, .., last], _) if undecided.len() > 3 => {
            describe_inconclusive(&format!("{first} to {last}"), value)
        }
        _ => describe_inconclusive(&join_with_and(undecided), value),
    }
}

/// Names the targets that rule out a smaller value.
fn describe_limiting_targets(
    Sizing { path, tried, misses: max_insufficient, .. }: &Sizing,
) -> String {
    let mut text = String::new();
    for SizingTrial { value, target, met: verdict, .. } in tried {
        if Some(value) == max_insufficient.as_ref() && *verdict == TargetVerdict::No {
            let _ = writeln!(text, "Limiting target: {target}, missed with {path} = {value}.");
        }
    }
    text
}

/// Renders one row for each value tried and each target.
fn tried_values_table(Sizing { path, tried, .. }: &Sizing, is_single_target: bool) -> String {
    let mean_heading = match tried.first().map(display_scale) {
        None | Some((_, "")) => "mean".to_owned(),
        Some((_, unit)) => format!("mean in {unit}"),
    };
    let rows = tried.iter().map(|trial| {
        let (factor, unit) = display_scale(trial);
        let [mean_text, margin] = trial.mean.map_or_else(
            || ["-".to_owned(), String::new()],
            |mean| {
                let scaled =
                    |it: Interval| Interval { low: it.low * factor, high: it.high * factor };
                format_estimate_in(
                    trial.unit,
                    mean.value * factor,
                    mean.interval.map(scaled).as_ref(),
                    "",
                )
            },
        );
        let verdict = match trial.met {
            TargetVerdict::Yes => "met",
            TargetVerdict::No if trial.mean.is_none() => "not met: most faxes never arrive",
            TargetVerdict::No => "not met",
            TargetVerdict::Undecided => "inconclusive",
        };
        let runs = trial.mean.map_or_else(|| "-".to_owned(), |mean| mean.count.to_string());
        let (value, verdict) = (trial.value.clone(), verdict.to_owned());
        if is_single_target {
            vec![value, mean_text, margin, runs, verdict]
        } else {
            vec![value, trial.target.clone(), mean_text, margin, unit.to_owned(), runs, verdict]
        }
    });
    let (headings, numeric_columns) = if is_single_target {
        (vec![path.as_str(), &mean_heading, "", "runs", ""], [1, 3])
    // The columns without a heading hold the margin of error, the unit (if there are several
    // targets)
    // and the verdict.
    } else {
        (vec![path, "target", "mean", "", "", "runs", ""], [2, 5])
    };
    render_table(headings, |column| numeric_columns.contains(&column), rows, None)
}

/// Returns the scale factor and unit for displaying a mean. A dimensionless metric (unit `1`) is
/// shown as a percentage if the target's limit is written as a percentage.
fn display_scale(trial: &SizingTrial) -> (f64, &'static str) {
    match trial.unit {
        "1" if trial.target.ends_with('%') => (100.0, "%"),
        "1" | "s" => (1.0, ""),
        unit => (1.0, unit),
    }
}

/// Renders the estimates of formulas and rules of thumb. `resource` is "lines" or "channels".
fn describe_analytic_estimates(estimates: &AnalyticEstimates, resource: &str) -> String {
    let bold = Style::new().bold();
    let AnalyticEstimates {
        server,
        own: server_load,
        all: total_load,
        other_lines,
        holding: holding_time,
        pages_a_minute: pages_per_minute,
        ..
    } = estimates;
    let own_traffic = if *server_load > 0.0 {
        format!("{server_load:.2} erlangs and {pages_per_minute:.2} pages per minute to {server}")
    } else {
        format!("none to {server} apart from any overflow")
    };
    let mut text = format!(
        "{bold}Formulas and rules of thumb, for comparison{bold:#}\nOffered traffic: {own_traffic}, \
         {total_load:.2} erlangs to all servers. Mean call duration: {}.\n",
        format::span(*holding_time),
    );
    let rows = estimates.answers.iter().map(|(method, lines)| {
        let required_text = lines.map_or_else(|| "none".to_owned(), |lines| lines.to_string());
        vec![method.clone(), required_text]
    });
    text += &render_table(["", resource], |column| column == 1, rows, None);
    if *other_lines > 0
        && estimates.answers.iter().any(|(method, _)| method.ends_with(POOLED_SUFFIX))
    {
        let noun = by_count(*other_lines, "line", "lines");
        let _ = writeln!(
            text,
            "Pooled figures are in addition to the {other_lines} {noun} of the other servers."
        );
    }
    if !estimates.differences.is_empty() {
        let _ = writeln!(text, "These methods ignore: {}.", estimates.differences.join("; "));
    }
    text
}
