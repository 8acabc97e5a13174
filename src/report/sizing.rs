//! The answer to how much of a thing is needed, in words.

use std::fmt::Write as _;

use anstyle::Style;

use super::comparison::estimate;
use super::tables::plain;
use super::words;
use crate::record::sizing::{AnalyticEstimates, ServerOutage, Sizing, SizingTrial, TargetVerdict};
use crate::statistics::interval::{DEFAULT_CONFIDENCE, Interval};

/// Ends the name of a method that treats the lines of all servers as one group.
pub(crate) const POOLED: &str = "all servers pooled";

/// The answer, what was tried, and what others say.
pub fn text(sizing: &Sizing) -> String {
    text_with(sizing, "", "")
}

/// The same, with warnings right below the answer, and further notes above the table.
pub(crate) fn text_with(sizing: &Sizing, warnings: &str, beside: &str) -> String {
    let mut text = answer(sizing) + warnings;
    let is_one = sizing.tried.iter().all(|tried| tried.target == sizing.target);
    if !is_one || sizing.outage.is_some() {
        text += &binds(sizing);
    }
    if let Some(outage) = &sizing.outage {
        text += &outage_in_words(outage);
    }
    text += beside;
    text.push('\n');
    text += &table(sizing, is_one);
    if sizing.tried.iter().any(|tried| tried.met == TargetVerdict::Undecided) {
        text += "± is the 95 % confidence interval of one mean. Verdicts use a wider margin, so that all hold jointly.\n";
    }
    if let Some(others) = &sizing.others {
        text.push('\n');
        let things = if sizing.path.ends_with(".channels") { "channels" } else { "lines" };
        text += &say(others, things);
    }
    text
}

/// The least value, as far as it is known.
fn answer(sizing: &Sizing) -> String {
    let bold = Style::new().bold();
    let Sizing { target, path, answer, undecided, misses, .. } = sizing;
    let sure = format!("{} % confidence", DEFAULT_CONFIDENCE * 100.0);
    let Some(value) = answer else {
        return format!("{bold}No value of {path} was shown to meet{bold:#} {target}.\n");
    };
    let may = |less: &str, value: &str| {
        let are = if undecided.len() == 1 { "is" } else { "are" };
        format!(
            "{bold}{path} = {value}{bold:#} meets {target} ({sure}). The minimum may be lower: {less} {are} \
             inconclusive.\n"
        )
    };
    match (&undecided[..], misses) {
        ([], Some(_)) => {
            format!("{bold}{path} = {value}{bold:#} is the minimum that meets {target} ({sure}).\n")
        }
        ([], None) => format!(
            "{bold}{path} = {value}{bold:#}, the smallest value in the range, meets {target} ({sure}).\n"
        ),
        ([first, .., last], _) if undecided.len() > 3 => may(&format!("{first} to {last}"), value),
        _ => may(&words::list(undecided), value),
    }
}

/// What keeps the answer from being smaller, and what is the worst for the answer itself.
fn binds(Sizing { path, tried, answer, misses, .. }: &Sizing) -> String {
    let mut text = String::new();
    for SizingTrial { value, target, without, met, .. } in tried {
        if Some(value) == misses.as_ref() && *met == TargetVerdict::No {
            let without =
                without.as_ref().map_or_else(String::new, |it| format!(" when {it} is down"));
            let _ =
                writeln!(text, "Limiting target: {target}, missed with {path} = {value}{without}.");
        }
    }
    for SizingTrial { value, target, without, .. } in tried {
        if let (true, Some(server)) = (Some(value) == answer.as_ref(), without) {
            let _ =
                writeln!(text, "Worst case for {target} with {path} = {value}: {server} fails.");
        }
    }
    text
}

fn outage_in_words(ServerOutage { clock, after, lasts }: &ServerOutage) -> String {
    let after = words::span(after.as_secs_f64());
    let lasts = lasts.map_or_else(
        || "until the end of the run".to_owned(),
        |lasts| format!("for {}", words::span(lasts.as_secs_f64())),
    );
    format!(
        "Each server in turn fails at {clock} ({after} into the run) and stays down {lasts}.\n\
         Targets must hold over the whole run, over the outage and in its busy hour.\n"
    )
}

/// What was tried.
fn table(Sizing { path, tried, outage, .. }: &Sizing, is_one: bool) -> String {
    let measured = match tried.first().map(scale) {
        None | Some((_, "")) => "mean".to_owned(),
        Some((_, unit)) => format!("mean in {unit}"),
    };
    let rows = tried.iter().map(|tried| {
        let (times, unit) = scale(tried);
        let [shown, reach] = tried.mean.map_or_else(
            || ["-".to_owned(), String::new()],
            |mean| {
                let scaled = |it: Interval| Interval { low: it.low * times, high: it.high * times };
                estimate(mean.value * times, mean.interval.map(scaled).as_ref(), "")
            },
        );
        let met = match tried.met {
            TargetVerdict::Yes => "met",
            TargetVerdict::No => "not met",
            TargetVerdict::Undecided => "inconclusive",
        };
        let runs = tried.mean.map_or(0, |mean| mean.count).to_string();
        let (value, met) = (tried.value.clone(), met.to_owned());
        let mut row = if is_one {
            vec![value, shown, reach, runs, met]
        } else {
            vec![value, tried.target.clone(), shown, reach, unit.to_owned(), runs, met]
        };
        row.extend(tried.without.clone());
        row
    });
    let (mut headings, numbers) = if is_one {
        (vec![path.as_str(), &measured, "", "runs", ""], [1, 3])
    } else {
        (vec![path, "target", "mean", "", "", "runs", ""], [2, 5])
    };
    headings.extend(outage.as_ref().map(|_| "worst-case failure"));
    plain(headings, |column| numbers.contains(&column), rows, None)
}

/// What a value is multiplied with, and its unit: shares stand in per cent beside limits that do.
fn scale(tried: &SizingTrial) -> (f64, &'static str) {
    match tried.unit {
        "1" if tried.target.ends_with('%') => (100.0, "%"),
        "1" => (1.0, ""),
        unit => (1.0, unit),
    }
}

fn say(others: &AnalyticEstimates, things: &str) -> String {
    let bold = Style::new().bold();
    let AnalyticEstimates { server, own, all, other_lines, holding, pages_a_minute, .. } = others;
    let mut text = format!(
        "{bold}Formulas and rules of thumb, for comparison{bold:#}\nOffered traffic: {own:.2} erlangs and \
         {pages_a_minute:.2} pages per minute to {server}, {all:.2} erlangs to all servers. Mean call duration: {}.\n",
        words::span(*holding),
    );
    let rows = others.answers.iter().map(|(who, lines)| {
        let lines = lines.map_or_else(|| "none".to_owned(), |lines| lines.to_string());
        vec![who.clone(), lines]
    });
    text += &plain(["", things], |column| column == 1, rows, None);
    if *other_lines > 0 && others.answers.iter().any(|(who, _)| who.ends_with(POOLED)) {
        let lines = if *other_lines == 1 { "line" } else { "lines" };
        let _ = writeln!(
            text,
            "Pooled figures are in addition to the {other_lines} {lines} of the other servers."
        );
    }
    if !others.differences.is_empty() {
        let _ = writeln!(text, "These methods ignore: {}.", others.differences.join("; "));
    }
    text
}
