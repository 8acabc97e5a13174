//! A target in a reader's words: what is asked of whom.

use crate::record::capacity::{ServiceTarget, TargetResult};
use crate::record::metrics;
use crate::record::sizing::TargetVerdict;
use crate::report::words::{self, capital};
use crate::statistics::interval::MeanEstimate;
use crate::units::Span;

/// A target in a reader's words.
pub(crate) struct Words {
    /// What is measured, as the heading of a column.
    pub(crate) heading: String,
    /// The same in few words, after the value.
    pub(crate) short: String,
    /// What is asked of it, such as "99 %".
    pub(crate) asked: String,
    /// What is to be small, as the title of a curve; what is measured where that is not so.
    pub(crate) bad: String,
    /// The question, such as "Are 99 % of incoming calls answered?".
    pub(crate) question: String,
    /// A share is told by what is left of it: those who get through, not those who don't.
    is_turned: bool,
    /// A curve shows what is left of the measure.
    is_curve_turned: bool,
}

impl Words {
    pub(crate) fn new(target: &ServiceTarget) -> Self {
        let limit = target.limit;
        let hour = if target.metric.ends_with("busiest_hour") { " in the busy hour" } else { "" };
        if !target.is_upper_bound && target.metric.contains("calls.incoming.answered") {
            let asked = percent(limit);
            return Self {
                heading: format!("Incoming calls answered{hour}"),
                short: "of calls answered".to_owned(),
                question: format!("Are {asked} of incoming calls answered{hour}?"),
                bad: format!("Incoming calls not answered{hour}"),
                asked,
                is_turned: false,
                is_curve_turned: true,
            };
        }
        if target.unit == "1"
            && target.is_upper_bound
            && target.metric.contains("calls.")
            && target.metric.contains(".busy")
        {
            let calls =
                if target.metric.contains("incoming.") { "incoming calls" } else { "calls" };
            let asked = percent(1.0 - limit);
            return Self {
                heading: format!("{} without a busy signal{hour}", capital(calls)),
                short: format!("of {calls} not blocked"),
                question: format!("Do {asked} of {calls} avoid a busy signal{hour}?"),
                bad: format!("{} that get a busy signal{hour}", capital(calls)),
                asked,
                is_turned: true,
                is_curve_turned: false,
            };
        }
        if let (Some(span), false) = (metrics::span(&target.metric), target.is_upper_bound) {
            let what = match target.metric.split('.').next() {
                Some("outgoing") => "outgoing faxes",
                Some("incoming") => "incoming faxes",
                _ => "faxes",
            };
            let (asked, span) = (percent(limit), span_in_words(span));
            return Self {
                heading: format!("{} delivered within {span}", capital(what)),
                short: format!("of {what} within {span}"),
                question: format!("Are {asked} of {what} delivered within {span}?"),
                bad: format!("{} not delivered within {span}", capital(what)),
                asked,
                is_turned: false,
                is_curve_turned: true,
            };
        }
        if target.unit == "1" && target.is_upper_bound && target.metric.ends_with("blocked") {
            let asked = percent(1.0 - limit);
            return Self {
                heading: "Faxes that eventually get through".to_owned(),
                short: "of faxes eventually get through".to_owned(),
                question: format!("Do {asked} of faxes eventually get through?"),
                bad: "Faxes that never get through".to_owned(),
                asked,
                is_turned: true,
                is_curve_turned: false,
            };
        }
        let ServiceTarget { metric: measure, text, .. } = target;
        let in_words = time_in_words(measure);
        let the = if in_words.is_some() { "the " } else { "" };
        let name = in_words.unwrap_or_else(|| measure.clone());
        Self {
            heading: capital(&name),
            short: name.clone(),
            asked: text.clone(),
            bad: capital(&name),
            question: format!("Is {the}{name} {text}?"),
            is_turned: false,
            is_curve_turned: false,
        }
    }

    /// What is asked of what, in few words.
    pub(super) fn asks(&self) -> String {
        let Self { asked, short, .. } = self;
        if asked.starts_with(['<', '>']) {
            format!("{short} {asked}")
        } else {
            format!("{asked} {short}")
        }
    }

    /// A value as the heading has it, never better than it is.
    pub(crate) fn shown(&self, target: &ServiceTarget, value: f64) -> String {
        if target.unit != "1" || metrics::is_count(&target.metric) {
            return match target.unit {
                "s" => words::span(value),
                "B" => words::octets(value),
                unit => words::amount(value, unit),
            };
        }
        let good = if self.is_turned { 1.0 - value } else { value };
        let more_is_better = self.is_turned || !target.is_upper_bound;
        let hundredths = good * 10_000.0;
        // What is left of a share is not exact.
        let rounded =
            if more_is_better { (hundredths + 1e-6).floor() } else { (hundredths - 1e-6).ceil() };
        if rounded >= 10_000.0 { "100 %".to_owned() } else { format!("{:.2} %", rounded / 100.0) }
    }

    /// A distance between two values.
    pub(super) fn difference(&self, target: &ServiceTarget, distance: f64) -> String {
        if target.unit != "1" || metrics::is_count(&target.metric) {
            return self.shown(target, distance);
        }
        format!("{:.2} percentage points", (distance * 10_000.0).ceil() / 100.0)
    }

    /// Between which values the mean surely is, as the heading has them.
    pub(crate) fn range(&self, target: &ServiceTarget, mean: &MeanEstimate) -> Option<String> {
        let interval = mean.interval?;
        let most = if target.unit == "1" && !metrics::is_count(&target.metric) {
            1.0
        } else {
            f64::INFINITY
        };
        let mut ends =
            [interval.low, interval.high].map(|end| self.shown(target, end.clamp(0.0, most)));
        if self.is_turned {
            ends.reverse();
        }
        let [low, high] = ends;
        Some(if low == high { low } else { format!("{} to {high}", low.trim_end_matches(" %")) })
    }

    /// A value as the curve has it.
    pub(crate) fn drawn(&self, value: f64) -> f64 {
        if self.is_curve_turned { 1.0 - value } else { value }
    }
}

/// A measure of times: how long something takes on average, or at most for a part of the faxes.
fn time_in_words(measure: &str) -> Option<String> {
    let (times, which) = measure.rsplit_once('.')?;
    let time = match times {
        "wait" => "wait for a line",
        "delivery_time" => "delivery time",
        "outgoing.delivery_time" => "outgoing delivery time",
        _ => return None,
    };
    let which = match which {
        "mean" => "mean",
        "p50" => "median",
        "p95" => "95th percentile",
        "p99" => "99th percentile",
        "max" => "maximum",
        _ => return None,
    };
    Some(format!("{which} {time}"))
}

/// A share of which a person speaks: as many digits as it has, and no more than three after the point.
pub(super) fn percent(share: f64) -> String {
    let text = format!("{:.3}", share * 100.0);
    format!("{} %", text.trim_end_matches('0').trim_end_matches('.'))
}

pub(crate) fn span_in_words(span: Span) -> String {
    let seconds = span.as_nanos() / 1_000_000_000;
    let (count, unit) = match seconds {
        0 => return words::span(span.as_secs_f64()),
        _ if seconds.is_multiple_of(86_400) => (seconds / 86_400, "day"),
        _ if seconds.is_multiple_of(3_600) => (seconds / 3_600, "hour"),
        _ if seconds.is_multiple_of(60) => (seconds / 60, "minute"),
        _ => (seconds, "second"),
    };
    format!("{count} {unit}{}", if count == 1 { "" } else { "s" })
}

impl TargetResult {
    /// Its verdict, to stand beside its value.
    pub(crate) const fn verdict_in_words(&self) -> &'static str {
        match self.met {
            _ if !self.applies => "no traffic",
            TargetVerdict::Yes => "target met",
            TargetVerdict::No => "target missed",
            TargetVerdict::Undecided => "inconclusive",
        }
    }
}
