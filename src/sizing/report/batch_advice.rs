//! Words the advice on batches that have no deadline.

use crate::base::words::join_with_and;
use crate::report::format::shell_quote;
use crate::sizing::results::batch_advice::{AdvisedChange, BatchAdvice, RelaxedBatch};

/// Returns the finding, its consequence, and the lines to add.
pub(crate) fn sentences(advice: Option<&BatchAdvice>) -> Vec<String> {
    let Some(BatchAdvice { batches, change, design }) = advice else { return Vec::new() };
    let names: Vec<_> = batches.iter().map(|batch| batch.source.clone()).collect();
    let subject = if let [name] = &names[..] {
        format!("The batch {name} decides")
    } else {
        format!("The batches ({}) decide", join_with_and(&names))
    };
    let reason = match change {
        AdvisedChange::Deadlines => "without a `deadline`, a batch is as urgent as other faxes",
        _ => "one target covers batches and other faxes alike",
    };
    let result = design.as_ref().map_or_else(
        || "the targets are met while nothing fails".to_owned(),
        |design| format!("the targets are met with {design}"),
    );
    let times: Vec<_> = batches
        .iter()
        .map(|batch| format!("{} may take {}", batch.source, batch.deadline))
        .collect();
    let order = if batches.iter().any(|batch| batch.priority.is_some()) {
        " and other faxes go first"
    } else {
        ""
    };
    let mut sentences = vec![
        format!("{subject} the size: {reason}."),
        format!("If {}{order}, {result}.", times.join(", ")),
    ];
    for RelaxedBatch { source, deadline, priority } in batches {
        let deadline =
            (*change == AdvisedChange::Deadlines).then(|| format!("`deadline = \"{deadline}\"`"));
        let lines: Vec<_> = deadline
            .into_iter()
            .chain(priority.map(|priority| format!("`priority = {priority}`")))
            .collect();
        if !lines.is_empty() {
            sentences.push(format!(
                "In the [[traffic]] table of {source}, set {}.",
                join_with_and(&lines)
            ));
        }
    }
    match change {
        AdvisedChange::Deadlines => {}
        AdvisedChange::FileTargets(targets) => {
            sentences.push(format!("At the top of the file, set `targets = {targets:?}`."));
        }
        AdvisedChange::CommandTargets(targets) => {
            let options: Vec<_> =
                targets.iter().map(|target| format!("--target {}", shell_quote(target))).collect();
            sentences.push(format!("As the targets, give `{}`.", options.join(" ")));
        }
    }
    sentences
}
