//! The runs in a `plan-runs.jsonl` of model revision 5 or 6. Their keys hash the `Debug` output of the
//! scenario, so a later key must not appear there unless it is set. That output includes the
//! scenario's notes, with the wording of their release and the path as it was typed.

use std::cell::Cell;
use std::path::Path;

use crate::experiment::run_source::{Measured, RunSource};
use crate::scenario::Scenario;
use crate::sizing::capacity::{RunObservation, RunSpec, Situation};
use crate::study_store::run_log::RunLog;

/// Parts of today's notes, each with its wording in revision 5.
const REVISION_5_WORDING: [(&str, &str); 3] = [
    ("`policy` is not set, so it is `patent`", "`rules` is not set, so the policy is `patent`"),
    ("standalone servers, set `policy = ", "standalone servers, set `rules = "),
    ("the load balancer `", "the hunt group `"),
];

/// A saved search lacks a run, or does not fit the request.
pub(crate) struct Unanswered;

pub(crate) struct SavedRuns {
    log: RunLog,
    revision: u32,
    /// The ways to write the scenario's path, as they start a note. The first is that of this command.
    locations: Vec<String>,
    /// The index of the one with which the last run was found.
    likely_location: Cell<usize>,
}

impl SavedRuns {
    /// `file` is the path of the scenario.
    pub(crate) fn new(log: RunLog, revision: u32, file: &str) -> Self {
        let mut paths = vec![Path::new(file).to_owned()];
        let absolute = Path::new(file).canonicalize().unwrap_or_default();
        for folder in absolute.ancestors().skip(1) {
            let relative = absolute.strip_prefix(folder).unwrap_or(&absolute);
            paths.extend([relative.to_owned(), Path::new(".").join(relative)]);
        }
        paths.push(absolute);
        let quoted = paths.iter().map(|path| format!("location: {:?}", path.to_string_lossy()));
        let locations = quoted.map(|location| location.trim_end_matches('"').to_owned()).collect();
        Self { log, revision, locations, likely_location: Cell::new(0) }
    }

    fn find_key(&self, run: &RunSpec<'_>) -> Option<String> {
        let mut definition = format!("{} {}", self.revision, definition(run));
        if self.revision == 5 {
            for (now, then) in REVISION_5_WORDING {
                definition = definition.replace(now, then);
            }
        }
        for index in std::iter::once(self.likely_location.get()).chain(0..self.locations.len()) {
            let text = definition.replace(&self.locations[0], &self.locations[index]);
            let key = blake3::hash(text.as_bytes()).to_hex().to_string();
            if self.log.contains(&key) {
                self.likely_location.set(index);
                return Some(key);
            }
        }
        None
    }
}

impl<E: From<Unanswered>> RunSource<RunSpec<'_>, RunObservation, E> for SavedRuns {
    fn fetch(&mut self, _: &str, runs: &[RunSpec<'_>]) -> Result<Vec<Measured<RunObservation>>, E> {
        let mut found = Vec::new();
        for run in runs {
            let key = self.find_key(run).ok_or(Unanswered)?;
            found.push(Measured { value: self.log.get(&key).ok_or(Unanswered)?, is_exact: false });
        }
        Ok(found)
    }

    fn offers(&self, run: &RunSpec<'_>) -> bool {
        self.find_key(run).is_some()
    }
}

fn definition(run: &RunSpec<'_>) -> String {
    let Situation { kind, criteria, resource, .. } = run.situation;
    let has_outage = kind.outage().is_some();
    let inputs = (&run.scenario, &criteria.probes, resource, has_outage, run.scope());
    let has_windows = has_outage || criteria.probes.iter().any(|probe| probe.window.is_some());
    let under_way = if has_windows { " with the faxes under way" } else { "" };
    let has_corrected_count = criteria.probes.iter().any(|probe| {
        ["accepted_with_one_copy", "damaged", "referred"].contains(&&*probe.metric)
            || probe.metric.ends_with(".calls.dropped")
    });
    let counts = if has_corrected_count { " with all counts" } else { "" };
    with_released_thresholds(format!("{inputs:?}{under_way}{counts}"), &run.scenario)
}

/// Gives the fast LANs in the `Debug` output of `scenario` the default thresholds of revisions 5 and 6.
fn with_released_thresholds(mut output: String, scenario: &Scenario) -> String {
    let fields = |low: f64, high: f64| format!("congested_below: {low:?}, clear_above: {high:?},");
    for lan in scenario.lans.iter().filter(|lan| lan.has_thresholds_of_fast_lan()) {
        output = output.replace(&fields(lan.congested_below, lan.clear_above), &fields(0.02, 0.05));
    }
    output
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::{self, Overrides};

    fn gigabit_site(thresholds: &str) -> Scenario {
        let text = format!(
            "length = '1 h'\n[servers.fax]\n[lans.office]\nrate = '1 Gbit/s'\n{thresholds}"
        );
        scenario::parse("site.toml", &text, &Overrides::default()).unwrap().scenario
    }

    #[test]
    fn fast_lan_keeps_the_key_of_its_released_runs() {
        let today = gigabit_site("");
        let released = gigabit_site("congested-below = 0.02\nclear-above = 0.05");
        let output = format!("{:?}", today.lans);
        assert_ne!(output, format!("{:?}", released.lans));
        assert_eq!(with_released_thresholds(output, &today), format!("{:?}", released.lans));
    }
}
