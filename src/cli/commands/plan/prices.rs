//! The options for the costs of servers, lines, channels and lost faxes.

use clap::Args;

use crate::base::units::Span;
use crate::cli::exit::{Failure, usage};
use crate::cli::option_args;
use crate::scenario::MAX_PRICE;
use crate::sizing::results::capacity::Prices;
use crate::sizing::results::design::EquipmentPrices;

/// Explains the syntax of `--line-cost`.
const PRICE_HINT: &str = "give a price and the simulated time that it pays for. With 22 working days a month, 25 a month is \
                       \"25 per 22 h\" if the scenario covers the busy hour, or \"25 per 22 d\" if it covers whole days";

#[derive(Debug, Args)]
#[expect(clippy::struct_field_names, reason = "the fields name the options")]
pub(super) struct PriceOptions {
    /// The price of a server. With prices, finds the cheapest design among the values of --choose that meets the targets
    #[arg(long, value_name = "PRICE", conflicts_with = "lost_fax_cost")]
    server_cost: Option<String>,
    /// The price of a line. With --lost-fax-cost, the price of a line or channel and the simulated time that it pays for.
    /// With 22 working days a month, 25 a month is "25 per 22 h" if the scenario covers the busy hour, or "25 per 22 d"
    /// if it covers whole days
    #[arg(long, value_name = "PRICE")]
    line_cost: Option<String>,
    /// The price of a trunk's channel
    #[arg(long, value_name = "PRICE", conflicts_with = "lost_fax_cost")]
    channel_cost: Option<String>,
    /// Find the number of lines or channels with the lowest total cost, given the cost of a fax that is never delivered,
    /// because sending fails or its caller is blocked on every attempt
    #[arg(long, value_name = "PRICE", requires = "line_cost")]
    lost_fax_cost: Option<f64>,
}

impl PriceOptions {
    /// Returns these options as command-line arguments.
    pub(super) fn to_args(&self) -> impl Iterator<Item = String> {
        option_args("--server-cost", &self.server_cost)
            .chain(option_args("--line-cost", &self.line_cost))
            .chain(option_args("--channel-cost", &self.channel_cost))
            .chain(option_args("--lost-fax-cost", self.lost_fax_cost))
    }

    /// Parses the prices for a search among designs, if any were given.
    pub(super) fn for_equipment(&self) -> Result<Option<EquipmentPrices>, Failure> {
        if self.lost_fax_cost.is_some() {
            return Ok(None);
        }
        let parse = |noun: &str, text: &String| {
            let price = text.trim().parse::<f64>().ok().filter(|it| (0.0..=MAX_PRICE).contains(it));
            let hint = match parse_price(text) {
                Some(_) if noun == "line" => "; a price with a period needs --lost-fax-cost",
                _ => "",
            };
            price.ok_or_else(|| {
                usage(format_args!(
                    "--{noun}-cost \"{text}\": give the price of one {noun} as a plain number, such as 20 or 12.50{hint}"
                ))
            })
        };
        let prices = EquipmentPrices {
            server: self.server_cost.as_ref().map(|text| parse("server", text)).transpose()?,
            line: self.line_cost.as_ref().map(|text| parse("line", text)).transpose()?,
            channel: self.channel_cost.as_ref().map(|text| parse("channel", text)).transpose()?,
        };
        Ok(prices.server.or(prices.line).or(prices.channel).and(Some(prices)))
    }

    /// Parses the prices that weigh lines against lost faxes, if they were given.
    pub(super) fn for_losses(&self, chosen_keys: usize) -> Result<Option<Prices>, Failure> {
        let (Some(text), Some(per_lost_fax)) = (&self.line_cost, self.lost_fax_cost) else {
            return Ok(None);
        };
        if chosen_keys > 1 {
            return Err(usage(
                "--lost-fax-cost works with at most one --choose; to find the cheapest design that meets \
                 the targets, leave it out and give plain prices such as --line-cost 20",
            ));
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
