//! A law that is broken, as part of a page: how, by what, in which order, and the files that tell.

use maud::{Markup, html};

use super::{chart, folded};
use crate::ordering::StableSort as _;
use crate::report::invariants;

/// A way to break a law.
#[derive(Clone, Debug)]
pub struct Breach {
    /// The law.
    pub law: &'static str,
    /// What is wrong.
    pub what: String,
    /// How much it takes, and the like, a line each.
    pub told: Vec<String>,
    /// What is done, or goes wrong, one a line.
    pub actions: Vec<String>,
    /// The sequence chart as SVG, of what it is about; none of one that is too large.
    pub chart: Option<String>,
    /// The same in sentences.
    pub story: Vec<String>,
    /// Its files, with what is in each.
    pub files: Vec<(String, String)>,
}

/// What can go wrong where a law is broken, the worst first.
const HARMS: [(&str, &str); 9] = [
    ("no job is lost", "a fax can get lost"),
    ("no document is doubled without a doubt", "a fax can be delivered twice"),
    ("every job comes to an end", "a fax can get stuck"),
    ("nobody is told twice", "a client can get two results for one fax"),
    ("every wait has a timer", "a server can wait for ever"),
    ("servers ask only for what can be", "a server can request an invalid operation"),
    ("nothing is left behind", "a server can leak state"),
    ("the same plan gives the same run", "the same seed can give different results"),
    ("nothing panics", "the program can crash"),
];

/// How bad it is that a law is broken, from 0 for the worst; and what that means.
fn harm(law: &str) -> (usize, String) {
    let known = HARMS.iter().position(|(of, _)| *of == law);
    known.map_or_else(
        || (HARMS.len(), format!("an invariant can be violated: {}", invariants::name(law))),
        |it| (it, HARMS[it].1.to_owned()),
    )
}

/// As the beginning of a sentence.
fn capital(text: &str) -> String {
    let mut letters = text.chars();
    letters.next().map_or_else(String::new, |first| first.to_uppercase().chain(letters).collect())
}

/// The worst first.
fn sorted(breaches: &[Breach]) -> Vec<&Breach> {
    let mut all: Vec<_> = breaches.iter().collect();
    all.stable_sort_by_key(|it| harm(it.law).0);
    all
}

/// What can go wrong, as the first sentences of a page.
pub(super) fn found(breaches: &[Breach], where_none: &str) -> [String; 2] {
    let harms: Vec<_> = sorted(breaches).iter().map(|it| harm(it.law).1).collect();
    match &harms[..] {
        [] => [where_none.to_owned(), String::new()],
        [only] => [capital(only) + ".", String::new()],
        [first, others @ .., last] => {
            let others =
                if others.is_empty() { String::new() } else { others.join(", ") + ", and " };
            [capital(first) + ".", format!("Also, {others}{last}.")]
        }
    }
}

/// The way to the worst as a picture; the others are folded.
pub(super) fn all(breaches: &[Breach]) -> Markup {
    let sorted = sorted(breaches);
    html! {
        @if let [first, ..] = sorted[..] { section { (way(first)) } }
        @if sorted.len() > 1 { section { @for it in &sorted[1..] {
            (folded(&capital(&harm(it.law).1), it.told.first().map_or("", String::as_str), &way(it)))
        } } }
    }
}

/// How a law is broken.
fn way(it: &Breach) -> Markup {
    let files: Vec<_> = it.files.iter().map(|(file, _)| file.as_str()).collect();
    let told: Vec<_> = it.told.iter().map(|line| capital(line)).collect();
    let told = format!("Violated: {}. {}.", invariants::name(it.law), told.join(". "));
    let what = invariants::sentence(&it.what);
    html! {
        @match &it.chart {
            Some(svg) => (chart(svg, &what, &told, &files)),
            None => { h2 { (what) } p { (told) } }
        }
        details open[it.chart.is_none()] {
            summary { "Step by step" }
            pre { @for action in &it.actions { (action) "\n" } }
        }
        @if !it.story.is_empty() {
            details { summary { "Event log" } pre { @for line in &it.story { (line) "\n" } } }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_worst_is_said_first_and_only_what_is_broken() {
        let breach = |law| Breach {
            law,
            what: String::new(),
            told: Vec::new(),
            actions: Vec::new(),
            chart: None,
            story: Vec::new(),
            files: Vec::new(),
        };
        let said = |laws: &[&'static str]| {
            found(&laws.iter().copied().map(breach).collect::<Vec<_>>(), "None.").join(" ")
        };
        assert_eq!(said(&[]), "None. ");
        for (law, harm) in HARMS {
            assert_eq!(said(&[law]), capital(harm) + ". ");
        }
        let both = "A fax can get lost. Also, a fax can get stuck.";
        assert_eq!(said(&[HARMS[2].0, HARMS[0].0]), both);
        let three =
            "A fax can get lost. Also, a fax can be delivered twice, and a fax can get stuck.";
        assert_eq!(said(&[HARMS[2].0, HARMS[1].0, HARMS[0].0]), three);
        assert_eq!(said(&["mine"]), "An invariant can be violated: mine. ");
    }
}
