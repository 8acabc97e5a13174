//! Builds the report of `faxsim plan`.
//!
//! - `verdict` words the result, and `causes` why no size is enough.
//! - `tables` has the tables of the answer, and `details` those that `--all` adds.
//! - `warnings` finds the poor service that no target counts.
//! - `page` adds the `charts`, and `names` words rows and sizes for all of them.

mod causes;
pub(crate) mod charts;
pub(crate) mod details;
pub(crate) mod names;
#[cfg(feature = "cli")]
pub(crate) mod page;
mod tables;
mod verdict;
mod warnings;

pub(crate) use self::verdict::{describe_present, name_least_design, verdict};
pub(crate) use self::warnings::warnings;
use super::batch_advice;
use super::failover::{changes, set_options};
use crate::record::sizing::TargetVerdict;
use crate::report::format;
use crate::report::model::{Block, Report};
use crate::sizing::results::design::Design;
use crate::sizing::results::plan::Plan;

/// `proposed_file` is the path to which the advised design has been written.
pub(crate) fn report(plan: &Plan, proposed_file: Option<&str>) -> Report {
    let facts =
        format!("{} under {}", names::volume(plan, plan.site.expected_faxes), plan.site.policy);
    let present = if plan.chosen.is_empty() { plan.present_verdict() } else { None };
    let mut report = Report {
        verdict: verdict(plan),
        tone: present.unwrap_or_else(|| plan.verdict()).into(),
        context: Report::context_line(&plan.site.title, &facts),
        warnings: warnings(plan),
        next_step: Some(next_step(plan, proposed_file)),
        ..Report::default()
    };
    report.answer.extend(tables::changes(plan).map(Block::from));
    report.answer.extend(tables::minimal_designs(plan).map(Block::from));
    report.answer.extend(tables::costs(plan).map(Block::from));
    report.answer.push(tables::situations(plan).into());
    let sentences = alternatives(plan);
    report.answer.extend((!sentences.is_empty()).then(|| sentences.join(" ").into()));
    report.answer.extend(describe_guard(plan).map(Block::from));
    details::add_to(&mut report, plan);
    report
}

/// Returns the sentences on what else would do: a change for a cause, smaller sizes, or later batches.
pub(crate) fn alternatives(plan: &Plan) -> Vec<String> {
    let mut sentences = Vec::new();
    if plan.verdict() != TargetVerdict::Yes {
        sentences.extend(causes::advice(plan));
    }
    if let Some(choice) = &plan.for_other_targets {
        sentences.push(format!(
            "Apart from those misses, the targets are met with {}.",
            names::choice(plan, choice)
        ));
    }
    if let Some(design) = plan.with_free_changes.as_ref()
        && !plan.chosen.is_empty()
    {
        sentences.push(format!(
            "Another design meets the targets. {} That is `{}`.",
            describe_changes(design),
            set_options(&design.set)
        ));
    }
    if let Some(choice) = plan.sizes.enough.first()
        && plan.sizes.is_by_part
        && plan.design.is_none()
        && !choice.changed.is_empty()
    {
        sentences.push(format!(
            "{} are enough too {}, but may not be when something else fails.",
            names::choice(plan, choice),
            names::scope(plan, plan.required_rows())
        ));
    }
    if plan.present_verdict() == Some(TargetVerdict::Yes) {
        sentences.extend(details::main_headroom(plan));
    }
    sentences.extend(batch_advice::sentences(plan.batch_advice.as_ref()));
    if plan.is_cut_short {
        sentences.push("The budget ended the search for ways to need less.".to_owned());
    }
    sentences
}

/// Returns a sentence for each change of `design`.
pub(super) fn describe_changes(design: &Design) -> String {
    design.changes.iter().map(changes::describe).collect::<Vec<_>>().join(" ")
}

/// Says how `faxsim test` can guard the answer, unless the file states the targets for that already.
fn describe_guard(plan: &Plan) -> Option<String> {
    let targets = &plan.unstated_targets;
    let test = format::command("test");
    (!targets.is_empty())
        .then(|| format!("For `{test}` to guard this, put `targets = {targets:?}` into the file."))
}

fn next_step(plan: &Plan, proposed_file: Option<&str>) -> String {
    let failover = format::command("failover");
    match proposed_file {
        Some(file) => {
            format!("The design is in {file}; `{failover}` takes each of its parts down in turn.")
        }
        None if plan.verdict() == TargetVerdict::Undecided => {
            "More `--replications` may decide it.".to_owned()
        }
        None if plan.advice().is_some() => "`--out DIR` writes the design to a file.".to_owned(),
        None => format!("`{failover}` takes each part down in turn."),
    }
}
