//! The targets, windows and probes of model revision 6 and before.

use super::peaks::ReleasedLoad;
use super::{CaseRules, times};
use crate::record::metrics::{self, canonical_name};
use crate::record::window::Window;
use crate::scenario::Scenario;
use crate::scenario::calendar::DAY;
use crate::sizing::cases::criteria::{Criteria, Period, TargetCheck, TargetOrigin, Targets};
use crate::sizing::cases::outage_windows::needs_own_window;
use crate::units::Span;

pub(super) const HOUR: Span = Span::from_secs(3_600);
const MAX_OUTAGES: usize = 32;

/// Gives `targets` the meaning that they had under `rules`.
pub(super) fn as_released(targets: &mut Targets, rules: CaseRules) {
    targets.released_checks = Some(add_period_of_revision_6);
    if targets.origin == TargetOrigin::File {
        targets.origin = TargetOrigin::Command;
    }
    if targets.are_default() && rules != CaseRules::Revision6 {
        targets.claims.retain(|claim| !claim.measure.starts_with("incoming.within("));
    }
}

fn add_period_of_revision_6(
    criteria: &mut Criteria,
    scenario: &Scenario,
    targets: &Targets,
    period: Period,
) {
    let (scenario, has_whole_run) =
        (&ReleasedLoad::of(scenario), !matches!(period, Period::Outage(_)));
    let mut outages = Vec::from_iter(period.outage());
    if has_whole_run && targets.are_default() {
        outages.extend(scenario.scheduled_outages().into_iter().take(MAX_OUTAGES));
    }
    for (target, claim) in targets.claims.iter().enumerate() {
        let metric = canonical_name(&claim.measure);
        let all_hours_metric = metrics::without_busy_hour(&metric);
        for &outage in &outages {
            for window in outage_windows(scenario, all_hours_metric, outage, CaseRules::Revision6) {
                criteria.outage_windows.push(window);
                criteria.add_check(target, all_hours_metric, Some(window));
            }
        }
        if has_whole_run {
            for (metric, window) in run_windows(scenario, &metric, targets, period) {
                criteria.add_check(target, metric, window);
            }
        }
    }
}

fn run_windows<'m>(
    scenario: &ReleasedLoad,
    metric: &'m str,
    targets: &Targets,
    period: Period,
) -> Vec<(&'m str, Option<Window>)> {
    let (all_hours_metric, direction) =
        (metrics::without_busy_hour(metric), metrics::direction(metric));
    let (mut checks, mut windows) = (Vec::new(), Vec::new());
    if targets.are_default() {
        let window = needs_own_window(scenario, metric, period).then(|| scenario.measured_window());
        checks.push((metric, window));
        if scenario.traffic.iter().any(|traffic| traffic.active && !traffic.is_stationary()) {
            checks.push((all_hours_metric, window));
        }
    } else if targets.compared_windows.is_none() {
        // Only the faxes of a window are followed to a deadline beyond the end of the run.
        let run = scenario.measured_window();
        let outlasts_run = metrics::span(metric).is_some_and(|limit| limit * 2 > run.length());
        return vec![(metric, outlasts_run.then_some(run))];
    }
    if !metrics::is_count(metric) && metrics::is_about_jobs(metric) {
        windows = times::peak_hours(scenario, direction);
        if targets.are_default() && metric != all_hours_metric && scenario.allows_excerpts() {
            let covered = scenario.busy_hours_of_calls(true);
            windows.retain(|hour| !covered.contains(hour));
        }
    }
    for &window in targets.compared_windows.iter().flatten() {
        windows.extend(outage_windows(scenario, all_hours_metric, window, CaseRules::Revision6));
    }
    checks.extend(windows.into_iter().map(|window| (all_hours_metric, Some(window))));
    checks
}

/// Returns the criteria of model revision 5 or before.
pub(super) fn criteria(
    scenario: &Scenario,
    targets: &Targets,
    period: Period,
    rules: CaseRules,
) -> Criteria {
    let has_peaks = scenario.active_traffic().any(|traffic| !traffic.is_stationary());
    let scenario = &*ReleasedLoad::of(scenario);
    let mut criteria =
        Criteria::new(scenario, &Targets { claims: Vec::new(), ..targets.clone() }, period);
    criteria.claims.clone_from(&targets.claims);
    criteria.weight_of = metrics::denominator;
    (criteria.may_repeat, criteria.allows_follow_up_runs) = (true, false);
    let has_whole_run = !matches!(period, Period::Outage(_));
    let mut outages = Vec::from_iter(period.outage());
    if has_whole_run && targets.are_default() {
        outages.extend(scenario.scheduled_outages().into_iter().take(MAX_OUTAGES));
    }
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
        if has_whole_run && targets.are_default() && has_peaks {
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
