//! The titles and units with which reports show a study's metrics.

use super::chart::axis::time_unit_for;
use super::format;
use super::format::spell_out_span;
use crate::base::words::{capitalise, join_with_and};
use crate::record::conclusion::DEFAULT_BALANCE;
use crate::record::lateness::LateLimits;
use crate::record::metrics::{self, Better, DELIVERED_SHARE, MetricSpec};
use crate::record::study::{Finding, StudyMetric};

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

/// Returns the label of a row or a narrow column for the metric `name`.
pub(super) fn short_title(name: &str) -> String {
    if let Some(span) = metrics::span(name) {
        let scope = name.split_once("within(").map_or("", |(scope, _)| scope.trim_end_matches('.'));
        return match scope {
            "" => format!("delivered in {span}"),
            "outgoing" => format!("sent in {span}"),
            "incoming" => format!("received in {span}"),
            scope => format!("{scope} in {span}"),
        };
    }
    let title = match name {
        DELIVERED_SHARE => "delivered",
        DEFAULT_BALANCE => "load balance",
        "duplicates" | "takeovers" => name,
        metrics::LAN_MESSAGES => "LAN messages",
        "outage.service_back_after" => "service back after",
        "outage.backlog_gone_after" => "backlog gone after repair",
        "calls.incoming.answered" => "calls answered",
        "outgoing.delivery_time.p95" => "95 % sent within",
        "incoming.stored_time.p95" => "95 % stored within",
        _ => return metric_title(name),
    };
    title.to_owned()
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

    /// Returns the unit of a difference between two values.
    pub(crate) fn for_differences(self) -> Self {
        if self.name == "%" { Self { name: "percentage points", ..self } } else { self }
    }
}
