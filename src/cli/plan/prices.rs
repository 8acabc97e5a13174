//! The options for the costs of lines and of lost faxes.

use clap::Args;

use crate::cli::exit::{Failure, usage};
use crate::cli::option_args;
use crate::record::capacity::Prices;
use crate::scenario::Axis;
use crate::units::Span;

/// Explains the syntax of `--line-cost`.
const PRICE_HINT: &str = "give a price and the simulated time that it pays for. With 22 working days a month, 25 a month is \
                       \"25 per 22 h\" if the scenario covers the busy hour, or \"25 per 22 d\" if it covers whole days";

#[derive(Debug, Args)]
pub(super) struct PriceOptions {
    /// Find the cheapest number of lines or channels, given the price of one and the simulated time that it pays for.
    /// With 22 working days a month, 25 a month is "25 per 22 h" if the scenario covers the busy hour, or "25 per 22 d"
    /// if it covers whole days
    #[arg(long, value_name = "PRICE", requires = "lost_fax_cost")]
    line_cost: Option<String>,
    /// The cost of a fax that is never delivered, because sending fails or its caller is blocked on every attempt
    #[arg(long, value_name = "PRICE", requires = "line_cost")]
    lost_fax_cost: Option<f64>,
}

impl PriceOptions {
    pub(super) const fn are_given(&self) -> bool {
        self.line_cost.is_some()
    }

    /// Returns these options as command-line arguments.
    pub(super) fn to_args(&self) -> impl Iterator<Item = String> {
        option_args("--line-cost", &self.line_cost)
            .chain(option_args("--lost-fax-cost", self.lost_fax_cost))
    }

    /// Parses and validates the prices, if any were given. `axis` is the range of `--choose`. If
    /// there is one, it must have several values, so that their costs can be compared.
    pub(super) fn parse(&self, axis: Option<&Axis>) -> Result<Option<Prices>, Failure> {
        let (Some(text), Some(per_lost_fax)) = (&self.line_cost, self.lost_fax_cost) else {
            return Ok(None);
        };
        if let Some(axis) = axis.filter(|axis| axis.values.len() < 2) {
            return Err(usage(format_args!(
                "--choose {}: costs need several values to compare",
                axis.path
            )));
        }
        if !(per_lost_fax.is_finite() && per_lost_fax > 0.0) {
            return Err(usage("--lost-fax-cost: the cost must be a number greater than 0"));
        }
        let (per_line, period) = parse_price(text)
            .ok_or_else(|| usage(format_args!("--line-cost \"{text}\": {PRICE_HINT}")))?;
        Ok(Some(Prices { per_line, period, per_lost_fax }))
    }
}

/// Parses a price and the period that it pays for, such as "25 per 22 h".
fn parse_price(text: &str) -> Option<(f64, Span)> {
    let (price, period) = text.split_once(" per ").or_else(|| text.split_once('/'))?;
    let price =
        price.trim().parse::<f64>().ok().filter(|price| price.is_finite() && *price > 0.0)?;
    let period = period.trim().parse::<Span>().ok().filter(|period| *period > Span::ZERO)?;
    Some((price, period))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn price_needs_positive_amount_and_period() {
        let hours = |hours: u64| Span::from_secs(hours * 3_600);
        assert_eq!(parse_price("25 per 22 h"), Some((25.0, hours(22))));
        assert_eq!(parse_price("12.50/22 d"), Some((12.5, hours(22 * 24))));
        for text in ["25", "25 a month", "25 per month", "0 per 22 h", "-1 per 22 h", "25 per 0 s"]
        {
            assert_eq!(parse_price(text), None, "{text}");
        }
    }
}
