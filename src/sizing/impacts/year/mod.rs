//! Estimates an average year of random failures without simulating years.
//!
//! The random faults of a scenario form a Markov chain (`chain`). Its stationary probabilities give
//! the downtime (`downtime`), apart from effects of the order of events (`takeovers`). Missed faxes
//! depend on retries, queues and policies, so a sample of outages (`outages`) is simulated in full
//! (`missed`). Parts that stop the service only together share that downtime equally.

mod chain;
mod downtime;
mod missed;
mod outages;
mod takeovers;

use self::chain::FaultChain;
use self::missed::YearRun;
use crate::analysis::experiment::run_source::RunSource;
use crate::base::ordering::StableSort as _;
use crate::base::units::Span;
use crate::scenario::calendar::WEEK;
use crate::scenario::{FaultSchedule, Scenario};
use crate::simulation::ServiceModel;
use crate::sizing::results::year::{PartShare, Year};

type YearRuns<'r, E> = &'r mut dyn for<'s> RunSource<YearRun<'s>, (f64, bool), E>;

/// Returns the average year of `scenario`, or `None` if none of its parts fails at random.
pub(crate) fn analyse<E>(scenario: &Scenario, source: YearRuns<'_, E>) -> Result<Option<Year>, E> {
    let finite_traffic = missed::check_traffic_repeats(scenario).err();
    // The mix of the traffic is that of a whole week, however short the run is.
    let length = if finite_traffic.is_some() { scenario.length } else { WEEK };
    let week = Scenario { length, warm_up: Span::ZERO, ..scenario.clone() };
    let model = ServiceModel::new(&week);
    let chain = FaultChain::new(&week, &model);
    if chain.processes.is_empty() {
        return Ok(None);
    }
    let states = chain.stationary_distribution();
    let mut shares: Vec<_> = (chain.processes.iter())
        .map(|it| PartShare { part: it.name.clone(), failures: 0.0, downtime: 0.0, missed: 0.0 })
        .collect();
    let downtime = states.as_ref().map_err(Clone::clone).and_then(|states| {
        let computed = downtime::compute(&chain, &model, states, &mut shares);
        takeovers::correct(&week, (&chain, &model), states.all_up(), computed, &mut shares)
    });
    let missed = match (finite_traffic, &states) {
        (Some(obstacle), _) => Err(obstacle),
        (None, Err(obstacle)) => Err(obstacle.clone()),
        (None, Ok(states)) => match missed::plan(&week, &chain, &model, states.all_up()) {
            Ok(plan) => {
                let runs: Vec<_> = plan.runs.iter().map(YearRun).collect();
                Ok(plan.estimate(&source.fetch("a year", &runs)?, &mut shares))
            }
            Err(obstacle) => Err(obstacle),
        },
    };
    let faults = scenario.active_faults();
    let scheduled = faults.filter(|fault| !matches!(fault.when, FaultSchedule::Random { .. }));
    let mut scheduled_faults: Vec<_> = scheduled.map(|fault| fault.name.clone()).collect();
    scheduled_faults.dedup();
    Ok(Some(Year {
        downtime,
        missed,
        parts: rank(shares),
        scheduled_faults,
        omits_drains: scenario.drains.iter().any(|it| it.active)
            || scenario.disturbances.iter().any(|it| it.active),
    }))
}

/// Adds up the shares of faults of the same part, and sorts the parts, worst first.
fn rank(shares: Vec<PartShare>) -> Vec<PartShare> {
    let mut parts: Vec<PartShare> = Vec::new();
    for share in shares {
        if let Some(same) = parts.iter_mut().find(|it| it.part == share.part) {
            same.failures += share.failures;
            same.downtime += share.downtime;
            same.missed += share.missed;
        } else {
            parts.push(share);
        }
    }
    // Rounding to seconds keeps identical parts in the order of the file.
    let key = |part: &PartShare| if part.downtime >= 1.0 { part.downtime.round() } else { 0.0 };
    parts.stable_sort_by(|a, b| match key(b).total_cmp(&key(a)) {
        order if order.is_eq() && key(a) == 0.0 => b.missed.total_cmp(&a.missed),
        order => order,
    });
    parts
}
