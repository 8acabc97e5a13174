//! The titles and units with which reports show a study's metrics.

use super::chart::axis::time_unit_for;
use super::comparison::format_estimate;
use super::format;
use super::format::spell_out_span;
use crate::base::statistics::interval::Interval;
use crate::base::statistics::significance::Difference;
use crate::base::words::{capitalise, join_with_and};
use crate::record::lateness::LateLimits;
use crate::record::metrics::{self, Better, MetricSpec};
use crate::record::study::{Finding, StudyMetric};
use crate::report::comparison::format_time_estimate;

/// Returns the title of a metric, for use within a sentence.
pub(super) fn metric_title(name: &str) -> String {
    let Some(spec) = MetricSpec::find(name) else { return name.to_owned() };
    let mut title = spec.title.to_owned();
    if let Some(span) = metrics::span(name) {
        title = title.replace("SPAN", &spell_out_span(span));
    }
    match spec.placeholder().zip(name.split_once('.')) {
        Some((placeholder, (part, _))) => title.replace(placeholder, part),
        None => title,
    }
}

/// Returns a phrase such as "30 min, or 6 h for nightly".
pub(crate) fn describe_late_limits(limits: &LateLimits) -> String {
    let mut text = format::short_span(limits.late_after.as_secs_f64());
    let mut others = Vec::new();
    for (_, source, deadline) in
        limits.deadlines.iter().filter(|(.., deadline)| *deadline != limits.late_after)
    {
        others.push(format!("{} for {source}", format::short_span(deadline.as_secs_f64())));
    }
    if !others.is_empty() {
        text = format!("{text}, or {}", join_with_and(&others));
    }
    text
}

pub(super) fn metric_heading(name: &str) -> String {
    capitalise(&metric_title(name))
}

pub(super) const fn direction_hint(better: Option<Better>) -> &'static str {
    match better {
        Some(Better::Less) => ": lower is better",
        Some(Better::More) => ": higher is better",
        None => "",
    }
}

/// The unit in which a metric is displayed.
#[derive(Clone, Copy, Debug)]
pub(crate) struct DisplayUnit {
    pub(crate) name: &'static str,
    /// The size of this unit in the metric's base unit, such as 60 for minutes.
    pub(crate) size: f64,
}

impl DisplayUnit {
    pub(crate) const PERCENT: Self = Self { name: "%", size: 0.01 };

    /// Chooses a unit that suits the magnitude of the means in the metric's `findings`.
    pub(crate) fn for_metric(metric: &StudyMetric, findings: &[&Finding]) -> Self {
        let means = findings.iter().filter_map(|finding| finding.mean).map(|mean| mean.value.abs());
        let max = means.fold(0.0, f64::max);
        let (name, size) = match metric.unit {
            "s" => time_unit_for(max),
            "1" if metrics::is_fraction(&metric.name) => ("%", 0.01),
            "1" => ("", 1.0),
            name => (name, 1.0),
        };
        Self { name, size }
    }

    pub(crate) fn is_time(&self) -> bool {
        ["s", "min", "h", "d"].contains(&self.name)
    }

    /// Returns the unit's name as the title of an axis.
    pub(crate) fn title(&self) -> &'static str {
        match self.name {
            "s" => "Seconds",
            "min" => "Minutes",
            "h" => "Hours",
            "d" => "Days",
            "%" => "Percentage",
            "B" => "Bytes",
            name => name,
        }
    }

    /// Returns the unit's name with a leading space, or an empty string if it has no name.
    pub(crate) fn suffix(&self) -> String {
        if self.name.is_empty() { String::new() } else { format!(" {}", self.name) }
    }

    /// Returns enough decimals, up to three, to show one digit of the interval's half-width. If
    /// there is no interval or its width is zero, a whole number gets no decimals, and for any
    /// other `value` a tenth of it takes the place of the half-width.
    fn decimals(&self, value: f64, interval: Option<Interval>) -> usize {
        let half_width =
            interval.map_or(0.0, |interval| (interval.high - interval.low) / 2.0) / self.size;
        let value = value / self.size;
        match if half_width > 0.0 { half_width } else { value.abs() / 10.0 } {
            _ if half_width <= 0.0 && value.fract() == 0.0 => 0,
            0.95.. => 0,
            0.095.. => 1,
            0.009_5.. => 2,
            _ => 3,
        }
    }

    /// Formats a mean in this unit, without the unit's name.
    fn format_value(&self, value: f64, interval: Option<Interval>) -> String {
        let (value, decimals) = (value / self.size, self.decimals(value, interval));
        // Add a decimal if a non-zero value would print as zero.
        let rounds_to_zero = value.abs() <= 0.5 * libm::pow(10.0, -(decimals as f64));
        let decimals = if rounds_to_zero && value.abs() > 0.0 { decimals + 1 } else { decimals };
        format!("{value:.decimals$}")
    }

    pub(crate) fn format_with_suffix(&self, value: f64, interval: Option<Interval>) -> String {
        if self.is_time() {
            return format::short_span(value);
        }
        self.format_value(value, interval) + &self.suffix()
    }

    /// Returns the unit of a difference between two values.
    pub(crate) fn for_differences(self) -> Self {
        if self.name == "%" { Self { name: "percentage points", ..self } } else { self }
    }

    /// Formats a difference with its margin, such as "+1 min 05 s ± 12 s". `sign` is as for [`format_estimate`].
    pub(crate) fn format_difference(&self, difference: Difference, sign: &str) -> String {
        if self.is_time() {
            let value = if sign.is_empty() { difference.value.abs() } else { difference.value };
            let interval = difference.interval.filter(|interval| interval.low < interval.high);
            let margin = interval.map(|interval| interval.margin_around(difference.value));
            return format_time_estimate(value, margin, sign).join(" ").trim_end().to_owned();
        }
        let interval = difference.interval.filter(|interval| interval.low < interval.high).map(
            |Interval { low, high }| Interval { low: low / self.size, high: high / self.size },
        );
        let text = format_estimate(difference.value / self.size, interval.as_ref(), sign).join(" ");
        let text = if sign.is_empty() { text.trim_start_matches('-') } else { &text };
        text.trim_end().to_owned() + &self.for_differences().suffix()
    }

    /// Formats an interval as "low to high". A negative lower bound is shown as 0, since the values
    /// cannot be negative.
    pub(crate) fn format_interval(&self, interval: Interval) -> String {
        let Interval { low, high } = interval;
        if self.is_time() {
            return format!("{} to {}", format::short_span(low.max(0.0)), format::short_span(high));
        }
        let decimals = self.decimals(high, Some(interval));
        let low =
            if low <= 0.0 { "0".to_owned() } else { format!("{:.decimals$}", low / self.size) };
        format!("{low} to {:.decimals$}", high / self.size)
    }
}
