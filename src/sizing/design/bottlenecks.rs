//! Picks the [actions] that address a bottleneck of a plan.

use std::slice;

use super::actions::{self, Action};
use super::remedies::{HARDENED, Remedy, RemedyList, purchases};
use crate::base::ids::Part;
use crate::record::findings::Component;
use crate::scenario::LoadedScenario;
use crate::sizing::failures::selection::Failure;
use crate::sizing::results::capacity::{Bottleneck, BottleneckChange, CapacityPlan};
use crate::sizing::results::proposal::Delay;

/// Gives `plan` the change to `site` for each of its bottlenecks.
pub(crate) fn add_changes(plan: &mut CapacityPlan, site: &LoadedScenario) {
    for remedy in plan.situations.iter().filter_map(|situation| situation.remedy.as_ref()) {
        let causes = [&remedy.bottleneck].into_iter().chain(&remedy.next_bottleneck);
        plan.changes.extend(causes.filter_map(|cause| change_for(site, cause)));
    }
    let assessments = plan.by_part.iter().flat_map(|sizes| &sizes.situations);
    let causes = assessments.filter_map(|(.., cause)| cause.as_ref());
    plan.changes.extend(causes.filter_map(|cause| change_for(site, cause)));
}

/// Returns the change for `bottleneck` that `[design]` permits, or else one that it rules out.
pub(crate) fn change_for(
    site: &LoadedScenario,
    bottleneck: &Bottleneck,
) -> Option<BottleneckChange> {
    let mut unrestricted = site.clone();
    unrestricted.scenario.design.keep = None;
    let Remedy { description, set } =
        remedy(site, bottleneck).or_else(|| remedy(&unrestricted, bottleneck))?;
    let is_permitted = set.iter().all(|option| site.permits(option));
    Some(BottleneckChange { bottleneck: bottleneck.clone(), description, set, is_permitted })
}

fn remedy(site: &LoadedScenario, bottleneck: &Bottleneck) -> Option<Remedy> {
    let (list, scenario) = (RemedyList::default(), &site.scenario);
    match bottleneck {
        Bottleneck::Outage(failed) if matches!(failed.part, Part::Trunk(_)) => {
            let failure = Failure::new(failed.path(), vec![failed.part], scenario);
            purchases(site, &failure).iter().find_map(|order| list.remedy(site, order, &[]))
        }
        Bottleneck::SingleCopy
        | Bottleneck::HeldUp(Component { part: Part::Server(_) | Part::Disk(_), .. }) => {
            let policy = (!scenario.is_hardened()).then_some(HARDENED);
            list.remedy(site, &[Action::SecondCopy], policy.as_slice())
        }
        Bottleneck::NoServiceCheck(_) => {
            list.remedy(site, &[Action::ServiceCheck], &[Action::Failover])
        }
        _ => {
            let mut settings = actions::free_actions(scenario);
            settings.retain(|setting| {
                addresses(setting, bottleneck)
                    && list.remedy(site, slice::from_ref(setting), &[]).is_some()
            });
            list.remedy(site, &settings, &[])
        }
    }
}

fn addresses(setting: &Action, bottleneck: &Bottleneck) -> bool {
    match (setting, bottleneck) {
        (Action::Failover, Bottleneck::NoFailover)
        | (Action::Overflow(_), Bottleneck::NoOverflow(_))
        | (Action::AcceptOneCopy, Bottleneck::SecondCopy) => true,
        (Action::T38Redundancy(own), Bottleneck::TrunkErrors(trunk)) => own == trunk,
        (Action::Delay(delay, _), Bottleneck::SlowTakeover(_, keys)) => {
            keys.contains(&match delay {
                Delay::Switchover { .. } => "switchover-time",
                Delay::HealthCheck { .. } | Delay::TrunkCheck { .. } => "health-check-delay",
                Delay::ClientFailover => "failover-time",
                Delay::Rerouting => "reroute-time",
            })
        }
        _ => false,
    }
}
