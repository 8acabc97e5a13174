//! Drops the actions of a plan that break a protocol's assumptions. The plan is drawn first, so a seed keeps
//! all its other actions.

use toml::{Table, Value};

use super::plan::{BaseNetwork, FuzzPlan, PlanAction, PlanActionKind};
use super::redundancy::{OFFICE, STANDBY};
use crate::base::ids::Part;
use crate::scenario::{FaultClass, LoadedScenario, Scenario};

#[derive(Clone, Debug, Default)]
pub(crate) struct Omissions {
    kinds: Vec<FaultClass>,
    /// The paths of the values that the user has set.
    fixed_paths: Vec<String>,
}

impl Omissions {
    /// Leaves out these `kinds`, and any change to what the `options` of `site` have set.
    pub(crate) fn new(kinds: &[FaultClass], site: &LoadedScenario, options: &[String]) -> Self {
        Self { kinds: kinds.to_vec(), fixed_paths: site.paths_set_by(options) }
    }

    pub(super) fn apply(&self, plan: &mut FuzzPlan, network: &BaseNetwork) {
        if !self.kinds.is_empty()
            && let Ok(scenario) = network.apply_what_fits(plan)
        {
            plan.actions.retain(|action| {
                !classes_of(action, &scenario).iter().any(|class| self.kinds.contains(class))
            });
        }
        plan.actions.retain(|action| {
            !changed_paths(action).iter().any(|path| self.fixed_paths.contains(path))
        });
    }
}

fn changed_paths(action: &PlanAction) -> Vec<String> {
    let mut tables = Vec::from_iter(
        (action.kind == PlanActionKind::Set).then_some((String::new(), &action.keys)),
    );
    let mut paths = Vec::new();
    while let Some((prefix, table)) = tables.pop() {
        for (key, value) in table {
            match value {
                Value::Table(inner) => tables.push((format!("{prefix}{key}."), inner)),
                _ => paths.push(format!("{prefix}{key}")),
            }
        }
    }
    paths
}

/// Returns every class to which `action` belongs. `scenario` has all actions of its plan.
fn classes_of(action: &PlanAction, scenario: &Scenario) -> Vec<FaultClass> {
    match action.kind {
        PlanActionKind::Traffic => Vec::new(),
        PlanActionKind::Drain => vec![FaultClass::Drain],
        PlanActionKind::Set => {
            changed_paths(action).iter().filter_map(|path| class_of_key(path)).collect()
        }
        PlanActionKind::Disturbance => match action.keys.get("effect").and_then(Value::as_str) {
            Some("duplicated") => vec![FaultClass::MessageDuplication],
            Some("late") => vec![FaultClass::MessageDelay],
            _ if action.keys.contains_key("messages") => vec![FaultClass::MessageLoss],
            _ => vec![FaultClass::MessageLoss, FaultClass::Partition],
        },
        PlanActionKind::Fault => classes_of_fault(&action.keys, scenario),
    }
}

fn class_of_key(path: &str) -> Option<FaultClass> {
    Some(match path.split('.').collect::<Vec<_>>()[..] {
        ["servers", STANDBY, _] => FaultClass::AddedServer,
        ["servers", _, "clock"] => FaultClass::ClockSkew,
        ["servers", _, "imaging-rate" | "disk-rate" | "diagnosis-time"] => FaultClass::SlowServer,
        ["lans", _, "other-traffic"] => FaultClass::Congestion,
        ["trunks", _, "fails-before-page" | "fails-in-page" | "packet-loss" | "max-call-time"] => {
            FaultClass::Trunk
        }
        [
            "facsimiles",
            _,
            "busy" | "no-answer" | "fails-before-page" | "fails-in-page" | "person-answers"
            | "reliable-up-to",
        ] => FaultClass::FaxMachine,
        _ => return None,
    })
}

fn classes_of_fault(keys: &Table, scenario: &Scenario) -> Vec<FaultClass> {
    let name = keys.get("part").and_then(Value::as_str).unwrap_or_default();
    let parts = match scenario.failure_domains.iter().find(|domain| domain.name == name) {
        Some(domain) => domain.parts.clone(),
        None => scenario
            .active_faults()
            .map(|fault| fault.part)
            .filter(|&part| scenario.component(part).path() == name)
            .collect(),
    };
    let mut classes = Vec::new();
    for part in parts {
        classes.extend_from_slice(match part {
            Part::Server(_) if keys.contains_key("hangs") => &[FaultClass::Pause],
            Part::Server(_) if keys.contains_key("before-output") => {
                &[FaultClass::Crash, FaultClass::CrashWithinStep]
            }
            Part::Server(_) if !keys.contains_key("repair-after") => {
                &[FaultClass::Crash, FaultClass::PermanentCrash]
            }
            Part::Server(_) => &[FaultClass::Crash],
            Part::Modem(_) => &[FaultClass::Modem],
            Part::Line(_) | Part::Hook(_) => &[FaultClass::Line],
            Part::Disk(_) => &[FaultClass::Disk],
            Part::Imaging(_) => &[FaultClass::Rendering],
            Part::Lan(_) | Part::Bridge(_) => &[FaultClass::Lan, FaultClass::Partition],
            Part::Trunk(_) => &[FaultClass::Trunk],
            Part::Facsimile(_) => &[FaultClass::FaxMachine],
            Part::Balancer(_) | Part::Client(_) => &[],
        });
    }
    classes.extend(name.starts_with(STANDBY).then_some(FaultClass::AddedServer));
    classes.extend((name == OFFICE).then_some(FaultClass::Office));
    classes
}
