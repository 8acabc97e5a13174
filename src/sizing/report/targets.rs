//! Phrases capacity targets and their measured values for readers. A target is a bound on a metric,
//! such as "at most 1 % of calls get a busy signal". A metric with the unit `"1"` is a fraction or
//! a count.

use crate::base::statistics::interval::MeanEstimate;
use crate::base::words::capitalise;
use crate::record::events::Direction;
use crate::record::metrics;
use crate::record::metrics::Subject;
use crate::record::sizing::TargetVerdict;
use crate::report::format::{self, spell_out_span};
use crate::report::model::{Number, Unit};
use crate::report::outage::{describe_censoring, qualify};
use crate::sizing::results::capacity::{ServiceTarget, TargetResult};

/// The display texts for a target.
pub(crate) struct TargetLabels {
    /// The measured quantity, as a column heading.
    pub(crate) heading: String,
    /// A short form of the heading, to follow a value.
    pub(crate) short_label: String,
    /// The required level, such as "99 %".
    pub(crate) threshold: String,
    /// The title of the chart that plots the metric against capacity. For a fraction of calls or
    /// faxes, the chart shows the ones that fail, such as "Incoming calls not answered". Otherwise
    /// it shows the measured quantity.
    pub(crate) curve_title: String,
    /// The target as a question, such as "Are 99 % of incoming calls answered?".
    pub(crate) question: String,
    /// Whether values are shown as the complement of the metric: calls that get through rather than
    /// calls that are blocked.
    is_value_inverted: bool,
    /// Whether the chart plots the complement of the metric: for example, calls that are not
    /// answered rather than calls that are.
    is_curve_inverted: bool,
}

/// Returns the server, trunk or traffic source to which a metric of calls, blocked faxes or faxes
/// within a time is limited.
fn scope_of(metric: &str) -> Option<&str> {
    let subject = metrics::subject(metric);
    let is_scoped =
        subject.is_about_calls() || matches!(subject, Subject::Within | Subject::Blocked);
    if is_scoped { metrics::part(metric) } else { None }
}

impl TargetLabels {
    pub(crate) fn new(target: &ServiceTarget) -> Self {
        let mut labels = Self::without_scope(target);
        for text in [&mut labels.heading, &mut labels.short_label] {
            text.push_str(format::per_run_note(&target.metric));
        }
        let is_spelt_out = !labels.threshold.starts_with(['<', '>']);
        if let Some(scope) = scope_of(&target.metric).filter(|_| is_spelt_out) {
            for text in [&mut labels.heading, &mut labels.short_label, &mut labels.curve_title] {
                *text = format!("{text} ({scope})");
            }
            labels.question = format!("{} ({scope})?", labels.question.trim_end_matches('?'));
        }
        labels
    }

    /// Chooses the wording by the kind of target: answered calls, busy signals, delivery within a
    /// time limit, blocked faxes, or any other metric.
    fn without_scope(target: &ServiceTarget) -> Self {
        let limit = target.limit;
        let subject = metrics::subject(&target.metric);
        let busy_hour_suffix =
            if metrics::is_of_busy_hour(&target.metric) { " in the busy hour" } else { "" };
        if !target.is_upper_bound && subject == Subject::AnsweredCalls {
            let threshold = format_percent(limit);
            return Self {
                heading: format!("Incoming calls answered{busy_hour_suffix}"),
                short_label: "of calls answered".to_owned(),
                question: format!("Are {threshold} of incoming calls answered{busy_hour_suffix}?"),
                curve_title: format!("Incoming calls not answered{busy_hour_suffix}"),
                threshold,
                is_value_inverted: false,
                is_curve_inverted: true,
            };
        }
        if target.unit == "1" && target.is_upper_bound && subject == Subject::BusySignals {
            let calls = if metrics::direction(&target.metric) == Some(Direction::Incoming) {
                "incoming calls"
            } else {
                "calls"
            };
            let threshold = format_percent(1.0 - limit);
            return Self {
                heading: format!(
                    "{} neither busy nor unanswered{busy_hour_suffix}",
                    capitalise(calls)
                ),
                short_label: format!("of {calls} not busy or unanswered"),
                question: format!(
                    "Are {threshold} of {calls} neither busy nor unanswered{busy_hour_suffix}?"
                ),
                curve_title: format!("{} busy or unanswered{busy_hour_suffix}", capitalise(calls)),
                threshold,
                is_value_inverted: true,
                is_curve_inverted: false,
            };
        }
        if let (Some(span), false) = (metrics::span(&target.metric), target.is_upper_bound) {
            let subject = match metrics::direction(&target.metric) {
                Some(Direction::Outgoing) => "outgoing faxes",
                Some(Direction::Incoming) => "incoming faxes",
                _ => "faxes",
            };
            let threshold = format_percent(limit);
            let span = spell_out_span(span);
            return Self {
                heading: format!("{} delivered within {span}", capitalise(subject)),
                short_label: format!("of {subject} within {span}"),
                question: format!("Are {threshold} of {subject} delivered within {span}?"),
                curve_title: format!("{} not delivered within {span}", capitalise(subject)),
                threshold,
                is_value_inverted: false,
                is_curve_inverted: true,
            };
        }
        if let (Some(trunk), true) = (metrics::voice_trunk(&target.metric), target.is_upper_bound) {
            return Self::for_voice(trunk, limit);
        }
        if target.unit == "1" && target.is_upper_bound && subject == Subject::Blocked {
            let threshold = format_percent(1.0 - limit);
            return Self {
                heading: "Faxes not rejected".to_owned(),
                short_label: "of faxes not rejected".to_owned(),
                question: format!("Are {threshold} of faxes accepted?"),
                curve_title: "Rejected faxes".to_owned(),
                threshold,
                is_value_inverted: true,
                is_curve_inverted: false,
            };
        }
        let ServiceTarget { metric, text, .. } = target;
        let time_label = time_metric_label(metric);
        let article = if time_label.is_some() { "the " } else { "" };
        let name = time_label.unwrap_or_else(|| metric.clone());
        Self {
            heading: capitalise(&name),
            short_label: name.clone(),
            threshold: text.clone(),
            curve_title: capitalise(&name),
            question: format!("Is {article}{name} {text}?"),
            is_value_inverted: false,
            is_curve_inverted: false,
        }
    }

    /// Words an upper `limit` on the blocked voice calls of `trunk`.
    fn for_voice(trunk: &str, limit: f64) -> Self {
        let threshold = format_percent(1.0 - limit);
        Self {
            heading: format!("Voice calls that get a channel ({trunk})"),
            short_label: format!("of voice calls not blocked ({trunk})"),
            question: format!("Do {threshold} of the voice calls on {trunk} get a channel?"),
            curve_title: format!("Blocked voice calls ({trunk})"),
            threshold,
            is_value_inverted: true,
            is_curve_inverted: false,
        }
    }

    /// Returns the target in short form, such as "99 % of calls answered".
    pub(crate) fn requirement(&self) -> String {
        let Self { threshold, short_label, .. } = self;
        // A target without special wording keeps the user's comparison, such as "<= 5 min".
        if threshold.starts_with(['<', '>']) {
            format!("{short_label} {threshold}")
        } else {
            format!("{threshold} {short_label}")
        }
    }

    /// Formats the metric's `value` as the quantity that `heading` names, which may be its
    /// complement. Percentages are rounded towards the worse side, so that a missed target never
    /// appears to be met.
    pub(crate) fn format_value(&self, target: &ServiceTarget, value: f64) -> String {
        if target.unit != "1" || metrics::is_count(&target.metric) {
            return match target.unit {
                "s" => format::span(value),
                "B" => format::bytes(value),
                unit => format::value_with_unit(value, unit),
            };
        }
        let fraction = if self.is_value_inverted { 1.0 - value } else { value };
        let more_is_better = self.is_value_inverted || !target.is_upper_bound;
        let basis_points = fraction * 10_000.0;
        // The tolerance absorbs floating-point error from taking the complement.
        let rounded = if more_is_better {
            (basis_points + 1e-6).floor()
        } else {
            (basis_points - 1e-6).ceil().abs()
        };
        if rounded >= 10_000.0 { "100 %".to_owned() } else { format!("{:.2} %", rounded / 100.0) }
    }

    /// Formats the confidence interval of `mean`, with each bound as in `format_value`.
    pub(crate) fn format_interval(
        &self,
        target: &ServiceTarget,
        mean: &MeanEstimate,
    ) -> Option<String> {
        let interval = mean.interval?;
        let max_value = if target.unit == "1" && !metrics::is_count(&target.metric) {
            1.0
        } else {
            f64::INFINITY
        };
        let mut bounds = [interval.low, interval.high]
            .map(|bound| self.format_value(target, bound.clamp(0.0, max_value)));
        if self.is_value_inverted {
            bounds.reverse();
        }
        let [low, high] = bounds;
        Some(if low == high { low } else { format!("{} to {high}", low.trim_end_matches(" %")) })
    }

    /// Converts the metric's `value` to the quantity that the chart plots.
    pub(crate) fn curve_value(&self, value: f64) -> f64 {
        if self.is_curve_inverted { 1.0 - value } else { value }
    }
}

/// Returns a label such as "median delivery time" if `metric` is a statistic of a wait or delivery
/// time.
fn time_metric_label(metric: &str) -> Option<String> {
    if metrics::part(metric).is_some() {
        return None;
    }
    let quantity = match (metrics::subject(metric), metrics::direction(metric)) {
        (Subject::Wait, _) => "wait for a line",
        (Subject::DeliveryTime, None) => "delivery time",
        (Subject::DeliveryTime, Some(Direction::Outgoing)) => "outgoing delivery time",
        _ => return None,
    };
    Some(format!("{} {quantity}", metrics::statistic(metric)?.title()))
}

/// Formats `fraction` as a percentage with up to three decimals and no trailing zeros.
pub(super) fn format_percent(fraction: f64) -> String {
    let text = format!("{:.3}", fraction * 100.0);
    format!("{} %", text.trim_end_matches('0').trim_end_matches('.'))
}

impl TargetResult {
    /// Adds to a formatted `value` in how many runs it is not known exactly, or says that in its place.
    fn qualified(&self, value: Option<String>) -> Option<String> {
        let has_value = value.is_some();
        let text = qualify(value, self.censoring)?;
        Some(match describe_censoring(self.censoring) {
            Some(counts) if has_value => format!("{text}, {counts}"),
            counts => counts.unwrap_or(text),
        })
    }

    /// Returns the words that follow the value of a usual target, such as "sent in 10 min".
    fn participle(&self) -> Option<String> {
        let metric = &self.target.metric;
        match metrics::span(metric).zip(metrics::whole_direction(metric)) {
            Some((span, Direction::Outgoing)) => Some(format!("sent in {span}")),
            Some((span, Direction::Incoming)) => Some(format!("received in {span}")),
            _ if metrics::subject(metric) == Subject::AnsweredCalls => Some("answered".to_owned()),
            _ => None,
        }
    }

    /// Returns the fewest words that name the quantity, for the heading of a column.
    pub(super) fn heading(&self) -> String {
        let metric = &self.target.metric;
        match (self.participle(), metrics::span(metric).zip(scope_of(metric))) {
            (Some(participle), _) => participle,
            (None, Some((span, scope))) => format!("{scope} in {span}"),
            (None, None) => {
                TargetLabels::new(&self.target).short_label.trim_prefix("of ").to_owned()
            }
        }
    }

    /// Formats the value as a report does.
    pub(crate) fn rounded_value(&self) -> Option<String> {
        let ServiceTarget { metric, unit, limit, .. } = &self.target;
        let is_inverted = TargetLabels::new(&self.target).is_value_inverted;
        let shown = |value: f64| if is_inverted { 1.0 - value } else { value };
        let number =
            self.mean.map(|mean| Number::new(shown(mean.value), Unit::of_metric(metric, unit)));
        self.qualified(number.map(|number| number.with_limit(Some(shown(*limit))).to_string()))
    }

    /// Returns the [`Self::rounded_value`] in a phrase such as "81 % answered".
    pub(crate) fn rounded_result(&self) -> Option<String> {
        self.with_label(self.rounded_value())
    }

    fn with_label(&self, value: Option<String>) -> Option<String> {
        let labels = TargetLabels::new(&self.target);
        let metric = &self.target.metric;
        let Some(value) = value else {
            return (self.verdict == TargetVerdict::No)
                .then(|| "most faxes never arrive".to_owned());
        };
        Some(match self.participle() {
            Some(participle) => format!("{value} {participle}"),
            None if let Some((span, scope)) = metrics::span(metric).zip(scope_of(metric)) => {
                format!("{value} in {span} ({scope})")
            }
            None if labels.threshold.starts_with(['<', '>']) => {
                format!("{} {value}", labels.short_label)
            }
            None => format!("{value} {}", labels.short_label),
        })
    }

    /// Returns the verdict as shown next to the measured value.
    pub(crate) fn verdict_label(&self) -> &'static str {
        match self.verdict {
            _ if !self.applies && self.is_of_voice() => "not judged",
            _ if !self.applies => "no traffic",
            TargetVerdict::Yes => "target met",
            TargetVerdict::No => "target missed",
            TargetVerdict::Undecided => "inconclusive",
        }
    }
}
