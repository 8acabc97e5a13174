//! Prints the verdict on the current capacity to standard error, before the search for the minimum.

use std::io::{self, Write};

use crate::experiment::capacity::resource::SizedResource;
use crate::record::capacity::Assessment;
use crate::record::sizing::TargetVerdict;
use crate::scenario::Scenario;

/// With fewer faxes in a run, the whole answer follows at once.
const MIN_FAXES: f64 = 1_000.0;

/// Prints whether the `resource` that `scenario` has is enough, according to `assessment`.
pub(super) fn print(scenario: &Scenario, resource: &SizedResource, assessment: &Assessment) {
    if scenario.simulated_faxes() < MIN_FAXES || assessment.is_vacuous() {
        return;
    }
    let (count, noun) = (resource.capacity(scenario), resource.noun());
    let per_server = if resource.server_count() > 1 { " per server" } else { "" };
    let subject = match resource {
        SizedResource::Trunks(_) => "the channels of the trunks are".to_owned(),
        _ if count == 1 => format!("1 {}{per_server} is", noun.trim_end_matches('s')),
        _ => format!("{count} {noun}{per_server} are"),
    };
    let verdict = match assessment.verdict {
        TargetVerdict::Yes => "enough",
        TargetVerdict::No => "not enough",
        TargetVerdict::Undecided => "borderline",
    };
    let _ = writeln!(
        io::stderr(),
        "In the baseline, {subject} {verdict}. Searching for the minimum..."
    );
}
