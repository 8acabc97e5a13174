//! The targets, windows and probes of model revision 5 and before.

use super::CaseRules;
use crate::experiment::criteria::{Criteria, Period, TargetCheck, Targets};
use crate::record::metrics::{self, canonical_name};
use crate::record::window::Window;
use crate::scenario::Scenario;
use crate::scenario::calendar::DAY;
use crate::units::Span;

pub(super) const HOUR: Span = Span::from_secs(3_600);
const MAX_OUTAGES: usize = 32;

pub(super) fn remove_later_defaults(targets: &mut Targets) {
    if targets.are_default {
        targets.claims.retain(|claim| !claim.measure.starts_with("incoming.within("));
    }
}

pub(super) fn criteria(
    scenario: &Scenario,
    targets: &Targets,
    period: Period,
    rules: CaseRules,
) -> Criteria {
    let mut criteria =
        Criteria::new(scenario, &Targets { claims: Vec::new(), ..targets.clone() }, period);
    criteria.claims.clone_from(&targets.claims);
    criteria.weight_of = metrics::denominator;
    (criteria.may_repeat, criteria.allows_follow_up_runs) = (true, false);
    let has_whole_run = !matches!(period, Period::Outage(_));
    let mut outages = Vec::from_iter(period.outage());
    if has_whole_run && targets.are_default {
        outages.extend(scenario.scheduled_outages().into_iter().take(MAX_OUTAGES));
    }
    let has_peaks = scenario.active_traffic().any(|traffic| !traffic.is_stationary());
    for (target, claim) in targets.claims.iter().enumerate() {
        let metric = canonical_name(&claim.measure);
        let all_hours_metric = metrics::without_busy_hour(&metric);
        for window in outages
            .iter()
            .flat_map(|&outage| outage_windows(scenario, all_hours_metric, outage, rules))
        {
            criteria.outage_windows.push(window);
            add_check(&mut criteria, target, all_hours_metric, Some(window));
        }
        if has_whole_run {
            add_check(&mut criteria, target, &metric, None);
        }
        if has_whole_run && targets.are_default && has_peaks {
            add_check(&mut criteria, target, all_hours_metric, None);
        }
    }
    criteria
}

fn add_check(criteria: &mut Criteria, target: usize, metric: &str, window: Option<Window>) {
    let needs_jobs = window.is_none() && metrics::is_about_jobs(metric);
    let check = TargetCheck {
        target,
        value_probe: criteria.ensure_probe(metric, window),
        weight_probe: metrics::denominator(metric)
            .map(|weight| criteria.ensure_probe(&weight, window)),
        offered_probe: needs_jobs
            .then(|| criteria.ensure_probe(&metrics::offered_metric(metric), None)),
        ..TargetCheck::default()
    };
    if !criteria.checks.contains(&check) {
        criteria.checks.push(check);
    }
}

fn outage_windows(
    scenario: &Scenario,
    metric: &str,
    outage: Window,
    rules: CaseRules,
) -> Vec<Window> {
    if metrics::is_count(metric) || !metrics::is_about_jobs(metric) {
        return vec![outage];
    }
    let (direction, mut periods, mut windows) =
        (metrics::direction(metric), vec![outage], Vec::new());
    for length in [DAY, HOUR] {
        if length < outage.length() && rules != CaseRules::Revision4 {
            periods.push(Window { until: outage.from + length, ..outage });
        }
    }
    for period in periods {
        windows.push(period);
        windows.extend(scenario.busy_hour_within(period, None));
        windows.extend(scenario.busy_hour_within(period, direction));
    }
    windows.retain(|&window| scenario.has_traffic(window, direction));
    windows
}
