//! The number of lines that Erlang's formulas require for a target: B for blocking, C for delays.

use crate::base::ordering::CompactMap;
use crate::base::statistics::erlang;
use crate::record::events::Direction;
use crate::record::metrics;
use crate::record::metrics::Statistic;
use crate::record::metrics::Subject;
use crate::scenario::{Comparison, MetricClaim};

/// The upper bound of the search for a line count.
const MAX_LINES: u32 = 100_000;

/// A group of lines that share their traffic.
#[derive(Clone, Debug, Default)]
pub(super) struct LineGroup {
    /// The erlangs of fax calls, by the number of channels that each call takes.
    pub(super) erlangs: CompactMap<u32, f64>,
    /// The erlangs of other calls, which take one channel each and do not vary between days.
    pub(super) voice: f64,
    /// The number of the group's servers that are being sized. Each of them gets the same line
    /// count.
    pub(super) servers: u32,
    /// Lines of the group's other servers, which are not being sized.
    pub(super) fixed_lines: u32,
}

impl LineGroup {
    fn has_wide_calls(&self) -> bool {
        self.erlangs.keys().any(|&width| width > 1)
    }
}

/// A target, expressed as an upper limit on a quantity that an Erlang formula computes.
#[derive(Clone, Copy, Debug)]
pub(super) struct ErlangTarget {
    quantity: Quantity,
    limit: f64,
    /// Whether a value equal to `limit` meets the target.
    is_inclusive: bool,
}

/// A quantity that an Erlang formula computes. Times are multiples of the mean holding time.
#[derive(Clone, Copy, Debug)]
enum Quantity {
    /// The fraction of calls that find all lines busy.
    Blocking,
    /// The fraction of calls that wait longer than the given time.
    WaitBeyond(f64),
    MeanWait,
}

impl ErlangTarget {
    /// Converts `target`, a limit on a metric, to an Erlang target. Returns `None` if no formula
    /// applies. `holding_time` is the mean call duration in seconds.
    pub(super) fn from_claim(target: &MetricClaim, holding_time: f64) -> Option<Self> {
        if holding_time <= 0.0 {
            return None;
        }
        let MetricClaim { measure: metric, limit, .. } = target;
        let subject = metrics::subject(metric);
        // The formulas treat all faxes alike, so they cannot tell how long those of one source take.
        if metrics::is_of_source(metric)
            && (target.unit == "s" && subject != Subject::Wait || subject == Subject::Within)
        {
            return None;
        }
        // Converts a delivery time in seconds to the wait that it allows, in mean holding times.
        // The delivery time includes the call itself.
        let allowed_wait =
            |delivery_secs: f64| ((delivery_secs - holding_time) / holding_time).max(0.0);
        let is_blocking =
            matches!(subject, Subject::Blocked | Subject::BlockedVoice | Subject::BusySignals);
        // A duration in the metric's name, as in `within(5 min)`, is a delivery deadline. The unit
        // is "1" for a fraction and "s" for a time.
        let (quantity, limit) = match (metrics::span(metric), target.unit, target.is_upper_bound())
        {
            (Some(deadline), _, false) => {
                (Quantity::WaitBeyond(allowed_wait(deadline.as_secs_f64())), 1.0 - limit)
            }
            (_, "1", true) if is_blocking => (Quantity::Blocking, *limit),
            (_, "1", false) if subject == Subject::AnsweredCalls => {
                (Quantity::Blocking, 1.0 - limit)
            }
            (_, "s", true) => {
                let wait = if subject == Subject::Wait {
                    limit / holding_time
                } else {
                    allowed_wait(*limit)
                };
                match metrics::statistic(metric)? {
                    Statistic::Mean => (Quantity::MeanWait, wait),
                    other => (Quantity::WaitBeyond(wait), other.fraction_above()?),
                }
            }
            _ => return None,
        };
        // A caller does not queue for a line, so Erlang C says nothing about incoming faxes.
        if is_about_incoming(metric) && !matches!(quantity, Quantity::Blocking) {
            return None;
        }
        let is_inclusive = matches!(target.comparison, Comparison::AtMost | Comparison::AtLeast);
        Some(Self { quantity, limit, is_inclusive })
    }

    /// Returns the name of the formula.
    pub(super) fn name(self, groups: &[LineGroup]) -> &'static str {
        match self.quantity {
            Quantity::Blocking if groups.iter().any(LineGroup::has_wide_calls) => "Kaufman-Roberts",
            Quantity::Blocking => "Erlang B",
            Quantity::WaitBeyond(_) | Quantity::MeanWait => "Erlang C",
        }
    }

    /// Returns the fewest lines per server that meet the target, or `None` if `MAX_LINES` are not
    /// enough. The target applies to the mean over `groups` and over equally likely days, weighted
    /// by their fax traffic. `day_factors` has the relative volume of each day.
    pub(super) fn required_lines(self, groups: &[LineGroup], day_factors: &[f64]) -> Option<u32> {
        erlang::min_lines(MAX_LINES, |lines| self.is_met(lines, groups, day_factors))
    }

    fn is_met(self, lines: u32, groups: &[LineGroup], day_factors: &[f64]) -> bool {
        let mut sum = 0.0;
        let mut total_weight = 0.0;
        for group in groups {
            let lines = lines.saturating_mul(group.servers).saturating_add(group.fixed_lines);
            for &factor in day_factors.iter().filter(|factor| **factor > 0.0) {
                let faxes = group.erlangs.iter().map(|(&width, load)| (width, load * factor));
                let classes: Vec<_> = faxes.clone().chain([(1, group.voice)]).collect();
                for (width, erlangs) in faxes {
                    sum += erlangs * self.quantity.value(lines, width, &classes);
                    total_weight += erlangs;
                }
            }
        }
        let value = sum / total_weight;
        if self.is_inclusive { value <= self.limit } else { value < self.limit }
    }
}

pub(super) fn is_about_incoming(metric: &str) -> bool {
    metrics::direction(metric) == Some(Direction::Incoming)
}

impl Quantity {
    /// Returns the value for calls of `width` channels. `classes` has the width and erlangs of all.
    fn value(self, lines: u32, width: u32, classes: &[(u32, f64)]) -> f64 {
        // Erlang's formulas know one width, so capacity and load are counted in calls of this one.
        let busy_lines: f64 = classes.iter().map(|&(width, load)| f64::from(width) * load).sum();
        let calls = lines / width;
        let erlangs = busy_lines / f64::from(width);
        match self {
            Self::Blocking if classes.iter().any(|class| class.0 > 1) => {
                erlang::occupancy(lines, classes).iter().rev().take(width as usize).sum()
            }
            Self::Blocking => erlang::loss(calls, erlangs),
            Self::WaitBeyond(wait) => erlang::delay_beyond(calls, erlangs, wait),
            Self::MeanWait => erlang::mean_wait(calls, erlangs).unwrap_or(f64::INFINITY),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::{Overrides, parse};

    /// Returns the lines per server that `groups` need to meet `target`, with calls of 60 s on
    /// average.
    fn required_lines(target: &str, groups: &[LineGroup]) -> Option<u32> {
        let site = parse("site.toml", "[servers.fax]", &Overrides::default()).unwrap();
        ErlangTarget::from_claim(&site.claim(target).unwrap(), 60.0)?.required_lines(groups, &[1.0])
    }

    fn group(erlangs: f64, servers: u32) -> LineGroup {
        LineGroup { erlangs: [(1, erlangs)].into_iter().collect(), servers, ..LineGroup::default() }
    }

    /// With one erlang offered, a single line blocks exactly half of the calls.
    #[test]
    fn only_inclusive_target_is_met_exactly_at_the_limit() {
        let group = [group(1.0, 1)];
        assert_eq!(required_lines("calls.busy <= 50 %", &group), Some(1));
        assert_eq!(required_lines("calls.busy < 50 %", &group), Some(2));
    }

    /// With B(lines, erlangs) as the blocking probability: B(6, 2) is 1.2 %, B(7, 2) is 0.3 %, and
    /// B(10, 4) is 0.5 %.
    #[test]
    fn separate_groups_need_more_lines_than_one_pool() {
        let pooled = group(4.0, 2);
        assert_eq!(required_lines("calls.busy <= 1 %", &[pooled]), Some(5));
        assert_eq!(required_lines("calls.busy <= 1 %", &[group(2.0, 1), group(2.0, 1)]), Some(7));
    }
}
