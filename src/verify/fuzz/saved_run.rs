//! Reads the log of a fuzzing run back into its network and plan.

use std::path::{Path, PathBuf};

use super::plan::{BaseNetwork, FuzzPlan, PlanAction};
use crate::scenario::{ActionLog, LoadedScenario, NetworkHeader, Overrides, ScenarioError};

pub(crate) struct SavedRun {
    pub(crate) network: BaseNetwork,
    /// The `--set` options of the network.
    pub(crate) overrides: Vec<String>,
    pub(crate) plan: FuzzPlan,
    /// Describes each line that does not fit the network, and is left out of the plan.
    pub(crate) skipped: Vec<String>,
}

impl SavedRun {
    /// Reads `log`, which is at `path` and has this `header`.
    pub(crate) fn read(
        path: &Path,
        log: &ActionLog,
        header: NetworkHeader,
        load: &dyn Fn(&Path, &Overrides) -> Result<LoadedScenario, ScenarioError>,
    ) -> Result<Self, ScenarioError> {
        let NetworkHeader { scenario, set, seed, length, revision } = header;
        let Some(file) = find_scenario(&scenario, path) else {
            let message = "scenario not found in the current folder, the log's folder or any folder above the log; \
                           correct the path, or run the command from where the path is valid";
            return Err(log.problem_of_key("scenario", message));
        };
        let loaded = load(&file, &Overrides { seed: None, set: set.clone() })?.as_of(revision)?;
        let network = BaseNetwork::new(&scenario, &loaded);
        let mut plan = FuzzPlan { seed, length, actions: Vec::new() };
        for line in log.lines() {
            let to_error = |message| log.problem_of_line(line, 0..line.text.len(), message);
            plan.actions.push(PlanAction::parse(&line.text).map_err(to_error)?);
        }
        let mut skipped = Vec::new();
        if network.apply_plan(&plan).is_err() {
            // Add the actions one at a time, and skip each that makes the scenario invalid.
            for (line, action) in log.lines().iter().zip(std::mem::take(&mut plan.actions)) {
                plan.actions.push(action);
                if let Err(problem) = network.apply_plan(&plan) {
                    plan.actions.pop();
                    let reason = problem.message();
                    skipped.push(format!("line {}, `{}`: {reason}", line.number, line.text));
                }
            }
        }
        Ok(Self { network, overrides: set, plan, skipped })
    }
}

/// Finds a log's scenario file, relative to the current folder, or else to the log's folder or one
/// of its ancestors.
fn find_scenario(scenario: &str, log: &Path) -> Option<PathBuf> {
    let log = log.canonicalize().unwrap_or_default();
    let fallbacks = log.ancestors().skip(1).map(|folder| folder.join(scenario));
    std::iter::once(PathBuf::from(scenario)).chain(fallbacks).find(|path| path.exists())
}
