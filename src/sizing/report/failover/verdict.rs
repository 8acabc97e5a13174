//! Words the verdict on the failures of one design.

use super::{MIN_NAMED_FAXES, clock, worst_by};
use crate::record::sizing::TargetVerdict;
use crate::report::model::Number;
use crate::sizing::results::capacity::TargetResult;
use crate::sizing::results::failover::{FailoverFindings, PolicyFindings};

pub(super) fn of_policy(design: &PolicyFindings) -> String {
    let Some(verdict) = design.verdict() else {
        return "No traffic that the targets cover is offered during the outage.".to_owned();
    };
    let result = match verdict {
        TargetVerdict::Yes => {
            return format!("The targets hold in every failure tried{}.", remaining_risk(design));
        }
        TargetVerdict::No => "missed",
        TargetVerdict::Undecided => "inconclusive",
    };
    let names = design.names_with(verdict);
    if design.baseline.verdict() == Some(verdict)
        && (names.is_empty() || verdict == TargetVerdict::No)
    {
        let value = design.baseline.worst_target().and_then(TargetResult::rounded_result);
        let value = value.map_or_default(|value| format!(": {value}"));
        let worst = design
            .failures
            .first()
            .map_or_default(|worst| format!("; the worst failure is {}", worst.name()));
        return format!("The targets are {result} even without a failure{value}{worst}.");
    }
    match &names[..] {
        [name] => format!("The targets are {result} in the failure of {name}."),
        _ => format!(
            "The targets are {result} in {} of {} failures; the worst is {}.",
            names.len(),
            design.failure_count(),
            names[0]
        ),
    }
}

/// Names a risk that the targets permit, as a clause.
fn remaining_risk(design: &PolicyFindings) -> String {
    if let Some(failure) = design.single_points().next() {
        return format!(", but {} is a single point of failure", failure.name());
    }
    match worst_by(design, |impact| impact.faxes.lost.value) {
        Some(failure) if failure.impact.faxes.lost.value >= MIN_NAMED_FAXES => format!(
            ", but that of {} loses faxes ({})",
            failure.name(),
            Number::count(failure.impact.faxes.lost.value)
        ),
        _ => String::new(),
    }
}

/// Explains a target that is missed only after the repair, or worst then.
pub(super) fn describe_repair_hour(findings: &FailoverFindings) -> Option<String> {
    for failure in &findings.main().failures {
        let times = &failure.impact.by_time;
        for impact in times.iter().chain(times.is_empty().then_some(&failure.impact)) {
            let missed = impact.targets.iter().filter(|result| result.verdict == TargetVerdict::No);
            let mut windows = missed.filter_map(|result| result.window);
            if windows.any(|window| window.from >= impact.outage.until) {
                return Some(format!(
                    "With {} down {}, a target is missed after the repair, when the faxes that \
                     have waited go out together.",
                    failure.name(),
                    clock(findings).format_window(impact.outage)
                ));
            }
        }
    }
    None
}
