//! Words what a plan says before and after its sizes: the verdict on the present site, free settings, and the
//! other ways to need less.

use super::terminal::BOLD;
use super::{RunClock, TargetLabels, describe_condition, parts};
use crate::base::words::{join_with_and, lowercase_first};
use crate::record::sizing::TargetVerdict;
use crate::sizing::report::batch_advice;
use crate::sizing::report::failover::{changes, set_options};
use crate::sizing::results::capacity::SituationKind;
use crate::sizing::results::plan_advice::{PlanAdvice, PresentSite, SettingAdvice};
use crate::sizing::results::proposal::ChangeKind;

const WITHOUT_SETTINGS: &str = "Without that change";

/// Returns the verdict on the site as it is, with its size and the target that decides.
pub(crate) fn describe_present(present: &PresentSite) -> String {
    let site = format!("As it is, with {}, the site", parts::name_equipment(present.equipment));
    let Some((_, result)) = &present.shortfall else { return format!("{site} meets the targets.") };
    let verb = if result.verdict == TargetVerdict::No { "misses" } else { "may miss" };
    let labels = TargetLabels::new(&result.target);
    let value =
        result.short_value().map_or_else(String::new, |value| format!(": the result is {value}"));
    let doubt =
        if result.verdict == TargetVerdict::No { "" } else { ", but the runs are too few to tell" };
    format!(
        "{site} {verb} the target of {}{}{value}{doubt}.",
        labels.requirement(),
        condition(present)
    )
}

/// Names the situation in which the site falls short, unless that is the baseline.
fn condition(PresentSite { shortfall, start, end, .. }: &PresentSite) -> String {
    match shortfall {
        None | Some((SituationKind::Baseline, _)) => String::new(),
        Some((kind, _)) => {
            format!(" {}", describe_condition(RunClock { start: *start, end: *end }, kind))
        }
    }
}

/// Returns the sentences on the settings and their purchases, if those lead the answer.
fn describe_settings(advice: &PlanAdvice) -> Option<Vec<String>> {
    if advice.follows_choice {
        return None;
    }
    let settings = advice.settings.as_ref()?;
    let present = advice.present.as_ref()?;
    let remedy = if settings.purchases.is_empty() {
        let equipment = parts::name_equipment(present.equipment);
        format!(", but a free change lets it meet all with its {equipment}")
    } else {
        format!(
            ". It meets all if it makes a free change and grows to {}",
            parts::name(&settings.purchases)
        )
    };
    let options = set_options(&settings.set);
    let verdict = format!("The site misses a target{}{remedy}: `{options}`.", condition(present));
    Some(vec![verdict, describe_changes(settings)])
}

/// Words each change. All lower priorities share a sentence.
pub(crate) fn describe_changes(settings: &SettingAdvice) -> String {
    let mut sentences = Vec::new();
    let mut batches = Vec::new();
    for change in &settings.changes {
        match &change.kind {
            ChangeKind::LowerPriority { source } => batches.push(source.clone()),
            _ => sentences.push(changes::describe(change)),
        }
    }
    if !batches.is_empty() {
        sentences.push(changes::describe_lower_priority(&join_with_and(&batches)));
    }
    sentences.join(" ")
}

/// Puts the settings before the sentences of an `answer`, and the alternatives after them.
pub(super) fn around(advice: &PlanAdvice, mut answer: Vec<String>) -> Vec<String> {
    let mut sentences = describe_settings(advice).unwrap_or_default();
    if let (false, Some(first)) = (sentences.is_empty(), answer.first_mut()) {
        *first = format!("{WITHOUT_SETTINGS}, {}", lowercase_first(first));
    }
    sentences.extend(answer);
    sentences.extend(alternatives(advice));
    sentences
}

/// Like [`around`], for an answer that says nothing about the site as it is.
pub(super) fn around_choice(advice: &PlanAdvice, answer: Vec<String>) -> Vec<String> {
    let mut sentences = around(advice, answer);
    if let (Some(present), None) = (&advice.present, advice.free_settings()) {
        sentences.insert(0, describe_present(present));
    }
    sentences
}

/// Returns the lines that precede the answer of a search along one key.
pub(crate) fn opening_lines(advice: &PlanAdvice) -> String {
    match (describe_settings(advice), &advice.present) {
        (Some(sentences), _) => {
            format!("{BOLD}{}{BOLD:#}\n{WITHOUT_SETTINGS}:\n", sentences.join("\n"))
        }
        (None, Some(present)) => describe_present(present) + "\n",
        (None, None) => String::new(),
    }
}

/// Returns the sentences on the ways to need less than the answer says.
pub(crate) fn alternatives(advice: &PlanAdvice) -> Vec<String> {
    let mut sentences = Vec::new();
    if advice.follows_choice
        && let Some(settings) = &advice.settings
    {
        sentences.push(format!(
            "If a setting changes too, it is enough to grow to {}: `{}`.",
            parts::name(&settings.purchases),
            set_options(&settings.set)
        ));
        sentences.push(describe_changes(settings));
    }
    if let Some(ordinary) = &advice.without_faults {
        sentences.push(format!(
            "Without the file\u{2019}s own faults (`{}`), the targets are met with {}.",
            set_options(&ordinary.set),
            ordinary.design
        ));
    }
    sentences.extend(batch_advice::sentences(advice.batches.as_ref()));
    if advice.is_cut_short {
        sentences.push("The search for ways to need less reached its limit of runs.".to_owned());
    }
    sentences
}
