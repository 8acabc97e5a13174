//! Chooses the time windows in which a target must hold in a situation, with or without an outage.

use crate::analysis::experiment::target_windows::{HOUR, TargetWindows, is_diluted_by_time};
use crate::base::units::Span;
use crate::record::metrics::{self};
use crate::record::window::{Window, WindowedMetric};
use crate::scenario::MetricClaim;
use crate::scenario::calendar::DAY;
use crate::scenario::canonical_metric_name;
use crate::scenario::traffic_load::scope::FaxScope;
use crate::sizing::cases::criteria::Targets;

/// Unless a target has a time limit, a fax counts as unfinished for this long.
const USUAL_FAX_TIME: Span = Span::from_secs(600);

const MAX_HOURS_AFTER_REPAIR: u64 = 24;

/// Returns the time within which `claim` expects a fax, if it has one.
pub(super) fn time_limit(claim: &MetricClaim) -> Option<Span> {
    metrics::span(&claim.measure).or((claim.unit == "s").then(|| Span::from_secs_f64(claim.limit)))
}

impl TargetWindows<'_> {
    /// Returns the windows of `claim` for `outage`. A count, or a metric that is not about faxes, gets
    /// only the whole outage.
    ///
    /// A fraction or a time also gets the first hour and the first day, so that a long outage cannot
    /// dilute a slow takeover, and the peak hours within it. If the outage may hold up a burst, each hour
    /// after the repair counts too, until that burst expires. Windows without its faxes are left out.
    pub(crate) fn of_outage(&self, claim: &MetricClaim, outage: Window) -> Vec<Window> {
        let scenario = self.scenario;
        let metric = &claim.measure;
        if !is_diluted_by_time(metric) {
            return vec![outage];
        }
        let scope = FaxScope::of_metric(scenario, metric);
        let beginnings = [DAY, HOUR].into_iter().filter(|&length| length < outage.length());
        let beginnings = beginnings.map(|length| Window { until: outage.from + length, ..outage });
        let mut windows = Vec::new();
        let mut hours = Vec::new();
        for period in std::iter::once(outage).chain(beginnings) {
            windows.push(period);
            let directions = [None, scope.direction].into_iter();
            windows.extend(
                directions.filter_map(|direction| scenario.busy_hour_within(period, direction)),
            );
        }
        if outage.length() > HOUR && !scenario.has_constant_traffic() {
            hours.extend(windows.iter().filter(|window| window.length() <= HOUR));
            let known = hours.len();
            self.peaks().add_hours(&mut hours, outage, scope.source);
            windows.extend(&hours[known..]);
        }
        windows = with_unfinished_faxes(scope, claim, outage, windows);
        windows.extend(windows.clone().into_iter().map(|window| scope.covering(window)));
        if let Some(end) = scenario.end_of_held_bursts(outage) {
            for from in (0..MAX_HOURS_AFTER_REPAIR).map(|hour| outage.until + HOUR * hour) {
                let hour =
                    Window { from, until: from + HOUR }.intersection(scenario.measured_window());
                windows.extend(hour.filter(|_| from == outage.until || from < end));
            }
        }
        windows.retain(|&window| scope.has_faxes(window));
        windows
    }

    /// Returns the metrics and windows in which `claim`, one of `targets`, holds apart from any outage.
    pub(crate) fn of_run(&self, claim: &MetricClaim, targets: &Targets) -> Vec<WindowedMetric> {
        let scenario = self.scenario;
        let run = self.scenario.measured_window();
        let metric = canonical_metric_name(&claim.measure);
        let all_hours_metric = metrics::without_busy_hour(&metric);
        let scope = FaxScope::of_metric(scenario, &metric);
        let mut probes = Vec::new();
        let mut windows = Vec::new();
        let is_idle_source =
            metrics::span(&metric).is_some() && scope.source.is_some() && !scope.has_faxes(run);
        if !is_idle_source {
            probes.push(WindowedMetric { metric: metric.clone(), window: None });
            if scenario.active_traffic().any(|traffic| !traffic.is_stationary()) {
                windows.push(None);
            }
        }
        windows.extend(self.peak_hours(&metric).into_iter().map(Some));
        for &outage in targets.compared_windows.iter().flatten() {
            windows.extend(self.of_outage(claim, outage).into_iter().map(Some));
        }
        probes.extend(
            windows
                .into_iter()
                .map(|window| WindowedMetric { metric: all_hours_metric.to_owned(), window }),
        );
        probes
    }
}

/// Lets the `windows` that begin with `outage` begin earlier, if faxes from before it can still be in
/// time: with a burst, or with the last traffic before a lull. The few faxes that it holds up would
/// otherwise outweigh the others. Those of the outage are then also judged by themselves.
fn with_unfinished_faxes(
    scope: FaxScope<'_>,
    claim: &MetricClaim,
    outage: Window,
    windows: Vec<Window>,
) -> Vec<Window> {
    let reach = time_limit(claim).map_or(USUAL_FAX_TIME, |limit| limit.max(USUAL_FAX_TIME));
    if metrics::is_about_calls(&claim.measure) {
        return windows;
    }
    let before = |length: Span| Window { from: outage.from.earlier_by(length), until: outage.from };
    let length = outage.length().min(HOUR);
    let has_fallen = 2.0 * scope.faxes_in(Window { until: outage.from + length, ..outage })
        < scope.faxes_in(before(length));
    let last_faxes = match scope.has_faxes(before(reach)) {
        true if has_fallen => Some(before(length).from),
        true if !scope.has_faxes(outage) => Some(before(reach).from),
        _ => None,
    };
    let Some(start) = scope.last_burst(before(reach)).or(last_faxes) else { return windows };
    let mut changed = Vec::new();
    for window in windows {
        if window.from == outage.from {
            // A window that has the start of an outage counts the earlier faxes that it holds up.
            changed.extend(
                [start, outage.from + Span::from_nanos(1)].map(|from| Window { from, ..window }),
            );
        } else {
            changed.push(window);
        }
    }
    changed
}
