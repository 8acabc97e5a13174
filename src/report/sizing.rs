//! The answer to how much of a thing is needed, in words.

use std::fmt::Write as _;

use anstyle::Style;

use super::comparison::estimate;
use super::tables::plain;
use super::words;
use crate::record::sizing::{Met, Others, Outage, Sizing, Tried};
use crate::statistics::interval::{Interval, LEVEL};

/// The answer, what was tried, and what others say.
pub fn text(sizing: &Sizing) -> String {
    text_with(sizing, "")
}

/// The same, with lines that stand beside the answer.
pub(crate) fn text_with(sizing: &Sizing, beside: &str) -> String {
    let mut text = answer(sizing) + beside;
    let is_one = sizing.tried.iter().all(|tried| tried.target == sizing.target);
    if !is_one || sizing.outage.is_some() {
        text += &binds(sizing);
    }
    if let Some(outage) = &sizing.outage {
        text += &outage_in_words(outage);
    }
    text.push('\n');
    text += &table(sizing, is_one);
    if sizing.tried.iter().any(|tried| tried.met == Met::Undecided) {
        text += "± is the 95 % interval of one mean. Verdicts need a wider margin, because all of them hold together.\n";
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
    let sure = format!("{} % sure", LEVEL * 100.0);
    let Some(value) = answer else {
        return format!("{bold}no value of {path} is known to meet{bold:#} {target}\n");
    };
    let may = |less: &str, value: &str| {
        format!(
            "{bold}{path} = {less} or {value}{bold:#} is the least that meets {target}: {value} does ({sure}), \
             {less} may\n"
        )
    };
    match (&undecided[..], misses) {
        ([], Some(_)) => {
            format!("{bold}{path} = {value}{bold:#} is the least that meets {target} ({sure})\n")
        }
        ([], None) => format!(
            "{bold}{path} = {value}{bold:#}, the least that was asked about, meets {target} ({sure})\n"
        ),
        ([first, .., last], _) if undecided.len() > 3 => may(&format!("{first} to {last}"), value),
        _ => may(&undecided.join(", "), value),
    }
}

/// What keeps the answer from being smaller, and what is the worst for the answer itself.
fn binds(Sizing { tried, answer, misses, .. }: &Sizing) -> String {
    let mut text = String::new();
    for Tried { value, target, without, met, .. } in tried {
        if Some(value) == misses.as_ref() && *met == Met::No {
            let without =
                without.as_ref().map_or_else(String::new, |it| format!(" with {it} down"));
            let _ = writeln!(text, "What binds is {target}: {value} misses it{without}");
        }
    }
    for Tried { value, target, without, .. } in tried {
        if let (true, Some(server)) = (Some(value) == answer.as_ref(), without) {
            let _ = writeln!(text, "The worst case at {value}: {server} stops ({target})");
        }
    }
    text
}

fn outage_in_words(Outage { clock, after, lasts }: &Outage) -> String {
    let after = words::span(after.as_secs_f64());
    let lasts = lasts.map_or_else(
        || "to the end of the run".to_owned(),
        |lasts| format!("for {}", words::span(lasts.as_secs_f64())),
    );
    format!(
        "Each server in turn is down from {clock}, {after} into the run, {lasts}. The worst of the whole run, the outage and its busy hour counts\n"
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
            Met::Yes => "met",
            Met::No => "not met",
            Met::Undecided => "not decided",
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
    headings.extend(outage.as_ref().map(|_| "worst without"));
    plain(headings, |column| numbers.contains(&column), rows, None)
}

/// What a value is multiplied with, and its unit: shares stand in per cent beside limits that do.
fn scale(tried: &Tried) -> (f64, &'static str) {
    match tried.unit {
        "1" if tried.target.ends_with('%') => (100.0, "%"),
        "1" => (1.0, ""),
        unit => (1.0, unit),
    }
}

fn say(others: &Others, things: &str) -> String {
    let bold = Style::new().bold();
    let Others { server, own, all, other_lines, holding, pages_a_minute, .. } = others;
    let mut text = format!(
        "{bold}For comparison{bold:#}, formulas and rules of thumb for the traffic offered: {own:.2} erlang to {server}, \
         {all:.2} to\nall servers; a call takes {}, and {pages_a_minute:.2} pages come in a minute\n",
        words::span(*holding),
    );
    let rows = others.answers.iter().map(|(who, lines)| {
        let lines = lines.map_or_else(|| "none".to_owned(), |lines| lines.to_string());
        vec![who.clone(), lines]
    });
    text += &plain(["", things], |column| column == 1, rows, None);
    if *other_lines > 0 {
        let lines = if *other_lines == 1 { "line" } else { "lines" };
        let _ = writeln!(text, "(As one: beside the {other_lines} {lines} of the other servers.)");
    }
    if !others.differences.is_empty() {
        let _ = writeln!(text, "What they leave out: {}.", others.differences.join("; "));
    }
    text
}
