//! Finds where a scenario's schedule rules out a steady state. An estimated warm-up
//! assumes one, and would otherwise hide the outage or the busy hour that a study is about.

use crate::base::units::Time;
use crate::scenario::{Arrivals, FaultSchedule, Scenario};

/// Returns the time of the first change that `scenario` schedules, if it has any. That is the start of the
/// run if the time is not known beforehand.
pub(crate) fn first_scheduled_change(scenario: &Scenario) -> Option<Time> {
    let scenario = scenario.with_timed_batches();
    let mut changes = Vec::new();
    for fault in scenario.active_faults() {
        changes.extend(match fault.when {
            // A part that is down throughout belongs to the steady state.
            FaultSchedule::At { ref instants, repair_after: None } if *instants == [Time::ZERO] => {
                None
            }
            FaultSchedule::At { ref instants, .. } => instants.first().copied(),
            FaultSchedule::Between { earliest, .. } => Some(earliest),
            FaultSchedule::Outputs { .. } => Some(Time::ZERO),
            FaultSchedule::Random { .. } => None,
        });
    }
    changes.extend(scenario.drains.iter().filter(|drain| drain.active).map(|drain| drain.at));
    let disturbances = scenario.disturbances.iter().filter(|disturbance| disturbance.active);
    changes.extend(disturbances.map(|disturbance| disturbance.at));
    for traffic in scenario.active_traffic() {
        changes.extend(match &traffic.arrivals {
            _ if traffic.hours.is_some() || traffic.send_at.is_some() => Some(Time::ZERO),
            _ if traffic.at_most.is_some() => Some(Time::ZERO),
            Arrivals::Poisson { stages, .. } => stages.get(1).map(|stage| stage.at),
            arrivals => arrivals.first(),
        });
    }
    for lan in &scenario.lans {
        changes.extend(lan.other_traffic.iter().map(|stage| stage.at).find(|&at| at > Time::ZERO));
    }
    for trunk in &scenario.trunks {
        let stages = trunk.background_stages(scenario.start).map(|(stages, _)| stages);
        changes.extend(stages.and_then(|stages| Some(stages.get(1)?.at)));
    }
    let has_opening_hours = scenario.facsimiles.iter().any(|machine| machine.hours.is_some());
    changes.extend(has_opening_hours.then_some(Time::ZERO));
    changes.into_iter().min()
}
