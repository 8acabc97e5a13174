//! The result of a search among designs, as plain data. A design gives one value to each of several
//! scenario keys, such as the number of servers and the lines of each.

use super::capacity::{Assessment, Bottleneck, BottleneckChange, SituationKind};
use crate::base::units::{Span, Time};
use crate::record::sizing::TargetVerdict;
use crate::scenario::equipment::{Equipment, PartSize};

/// The price of one item of each kind. Items without a price are left out of the cost.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(crate) struct EquipmentPrices {
    pub(crate) server: Option<f64>,
    pub(crate) line: Option<f64>,
    pub(crate) channel: Option<f64>,
}

impl EquipmentPrices {
    /// Returns the singular noun, the number and the price of each kind of item.
    pub(crate) const fn items(self, equipment: Equipment) -> [(&'static str, u32, Option<f64>); 3] {
        [
            ("server", equipment.servers, self.server),
            ("line", equipment.lines, self.line),
            ("channel", equipment.channels, self.channel),
        ]
    }

    pub(crate) fn cost(self, equipment: Equipment) -> f64 {
        let costs = self.items(equipment).map(|(_, n, price)| f64::from(n) * price.unwrap_or(0.0));
        // Round, so that floating-point error does not break ties.
        (costs.iter().sum::<f64>() * 1e6).round() / 1e6
    }
}

/// One design and its verdict over all situations.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Design {
    /// The value of each key, in the order of [`DesignPlan::ranges`].
    pub(crate) values: Vec<String>,
    pub(crate) equipment: Equipment,
    /// The cost of the whole site, if there are prices.
    pub(crate) cost: Option<f64>,
    pub(crate) verdict: TargetVerdict,
}

/// A scenario key and the ends of the range in which it was searched.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct SearchedRange {
    pub(crate) path: String,
    pub(crate) lowest: String,
    pub(crate) highest: String,
    /// Whether the values are whole numbers, with others in between.
    pub(crate) has_gaps: bool,
}

/// The result of the search.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct DesignPlan {
    pub(crate) ranges: Vec<SearchedRange>,
    pub(crate) prices: Option<EquipmentPrices>,
    /// The minimal designs: they meet the targets, and none with a lower value and no higher one
    /// is known to. With prices, only the cheapest few, by cost.
    pub(crate) sufficient: Vec<Design>,
    /// The designs that could be neither confirmed nor ruled out. With prices, only those that cost
    /// less than the cheapest sufficient one, by cost.
    pub(crate) undecided: Vec<Design>,
    /// The simulated designs, in order. The first is the largest.
    pub(crate) tried: Vec<Design>,
    /// The number of designs in the ranges.
    pub(crate) candidates: usize,
    /// The results of [`Self::assessed`] in each situation, with the bottleneck if a target is
    /// missed. The baseline comes first.
    pub(crate) situations: Vec<(SituationKind, Assessment, Option<Bottleneck>)>,
    /// The cost of the scenario as written, if there are prices.
    pub(crate) current_cost: Option<f64>,
    /// The start of a run, as an offset from Monday 00:00.
    pub(crate) start: Span,
    /// The end of a run.
    pub(crate) end: Time,
    /// Whether the volume varies from day to day.
    pub(crate) days_differ: bool,
    /// Reasons to doubt the scenario, as sentences.
    pub(crate) caveats: Vec<String>,
    pub(crate) changes: Vec<BottleneckChange>,
}

impl DesignPlan {
    /// Returns the first sufficient design, or the largest design if there is none.
    pub(crate) fn assessed(&self) -> &Design {
        self.sufficient.first().unwrap_or(&self.tried[0])
    }
}

/// The result of sizing each part by itself. The sizes are enough, but need not be the cheapest.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct SizesByPart {
    /// All parts, in the order of the values of `design`.
    pub(crate) parts: Vec<PartSize>,
    /// The parts whose size differs from the present one.
    pub(crate) changed: Vec<PartSize>,
    /// The `--set` options that give these sizes.
    pub(crate) set: Vec<String>,
    /// If no sizes are enough, it has the largest that were tried.
    pub(crate) design: Design,
    /// The results of `design` in each situation, with the bottleneck if a target is missed.
    pub(crate) situations: Vec<(SituationKind, Assessment, Option<Bottleneck>)>,
    pub(crate) current_cost: Option<f64>,
    /// Whether the file lists the sizes that can be bought.
    pub(crate) are_listed: bool,
    /// Whether it lists none below those of the parts being sized.
    pub(crate) is_least_for_sale: bool,
    /// Whether the search had so few runs that smaller sizes may well be enough.
    pub(crate) is_rough: bool,
}
