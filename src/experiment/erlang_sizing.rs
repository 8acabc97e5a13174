//! The number of lines that Erlang's formulas require for a target: B for blocking, C for delays.

use crate::record::metrics;
use crate::scenario::{Comparison, MetricClaim};
use crate::statistics::erlang;

/// The largest number of lines that is recommended.
const MAX_LINES: u32 = 100_000;

/// A group of lines that share their traffic.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct LineGroup {
    pub(crate) erlangs: f64,
    /// How many times the group has the number of lines that is sought: once for each of its servers.
    pub(crate) servers: u32,
    /// Lines that it has besides.
    pub(crate) fixed_lines: u32,
}

impl LineGroup {
    /// All traffic on one set of lines.
    pub(crate) const fn single(erlangs: f64) -> Self {
        Self { erlangs, servers: 1, fixed_lines: 0 }
    }
}

/// A target as an upper limit on a quantity that a formula gives.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ErlangTarget {
    quantity: Quantity,
    limit: f64,
    is_limit_allowed: bool,
}

/// Times are multiples of the mean holding time.
#[derive(Clone, Copy, Debug)]
enum Quantity {
    Blocking,
    /// The share of calls that wait longer than this.
    WaitBeyond(f64),
    MeanWait,
}

impl ErlangTarget {
    /// The formula for a target, if there is one. Calls take `holding` seconds on average.
    pub(crate) fn of(claim: &MetricClaim, holding: f64) -> Option<Self> {
        if holding <= 0.0 {
            return None;
        }
        let MetricClaim { measure, limit, .. } = claim;
        // A delivery time includes the call itself.
        let wait_before = |delivery: f64| ((delivery - holding) / holding).max(0.0);
        let is_blocking = ["blocked", ".busy"].iter().any(|it| measure.contains(it));
        let (quantity, limit) = match (metrics::span(measure), claim.unit, claim.is_upper_bound()) {
            (Some(span), _, false) => {
                (Quantity::WaitBeyond(wait_before(span.as_secs_f64())), 1.0 - limit)
            }
            (_, "1", true) if is_blocking => (Quantity::Blocking, *limit),
            (_, "1", false) if measure.contains(".answered") => (Quantity::Blocking, 1.0 - limit),
            (_, "s", true) => {
                let (time, statistic) = measure.rsplit_once('.')?;
                let wait =
                    if time.ends_with("wait") { limit / holding } else { wait_before(*limit) };
                match statistic {
                    "mean" => (Quantity::MeanWait, wait),
                    "p50" => (Quantity::WaitBeyond(wait), 0.50),
                    "p95" => (Quantity::WaitBeyond(wait), 0.05),
                    "p99" => (Quantity::WaitBeyond(wait), 0.01),
                    _ => return None,
                }
            }
            _ => return None,
        };
        let is_limit_allowed = matches!(claim.comparison, Comparison::AtMost | Comparison::AtLeast);
        Some(Self { quantity, limit, is_limit_allowed })
    }

    /// The name of the formula.
    pub(crate) const fn name(self) -> &'static str {
        match self.quantity {
            Quantity::Blocking => "Erlang B",
            Quantity::WaitBeyond(_) | Quantity::MeanWait => "Erlang C",
        }
    }

    /// The fewest lines per server with which the traffic of all groups together meets the target.
    pub(crate) fn required(self, groups: &[LineGroup]) -> Option<u32> {
        let total: f64 = groups.iter().map(|group| group.erlangs).sum();
        erlang::min_lines(MAX_LINES, |lines| {
            let weighted = |group: &LineGroup| {
                let lines = lines.saturating_mul(group.servers).saturating_add(group.fixed_lines);
                group.erlangs / total * self.quantity.value(lines, group.erlangs)
            };
            let value: f64 = groups.iter().filter(|it| it.erlangs > 0.0).map(weighted).sum();
            if self.is_limit_allowed { value <= self.limit } else { value < self.limit }
        })
    }
}

impl Quantity {
    fn value(self, lines: u32, erlangs: f64) -> f64 {
        match self {
            Self::Blocking => erlang::loss(lines, erlangs),
            Self::WaitBeyond(wait) => erlang::delay_beyond(lines, erlangs, wait),
            Self::MeanWait => erlang::mean_wait(lines, erlangs).unwrap_or(f64::INFINITY),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::{Overrides, parse};

    fn required(target: &str, groups: &[LineGroup]) -> Option<u32> {
        let site = parse("site.toml", "[servers.fax]", &Overrides::default()).unwrap();
        ErlangTarget::of(&site.claim(target).unwrap(), 60.0)?.required(groups)
    }

    /// One line blocks exactly half of one erlang.
    #[test]
    fn the_comparison_of_the_target_decides_at_the_limit() {
        let one = [LineGroup::single(1.0)];
        assert_eq!(required("calls.busy <= 50 %", &one), Some(1));
        assert_eq!(required("calls.busy < 50 %", &one), Some(2));
    }

    /// B(6, 2) is 1.2 %, B(7, 2) is 0.3 %, and B(10, 4) is 0.5 %.
    #[test]
    fn separate_groups_need_more_lines_than_one_pool() {
        let pooled = LineGroup { erlangs: 4.0, servers: 2, fixed_lines: 0 };
        assert_eq!(required("calls.busy <= 1 %", &[pooled]), Some(5));
        assert_eq!(required("calls.busy <= 1 %", &[LineGroup::single(2.0); 2]), Some(7));
    }
}
