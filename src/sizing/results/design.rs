//! A site with changes, as `plan` and `failover` advise it.

use super::proposal::{Change, ChangeKind};
use crate::scenario::equipment::Equipment;

#[derive(Clone, Debug, Default)]
pub(crate) struct Design {
    /// Settings and wiring come first, and assumptions last.
    pub(crate) changes: Vec<Change>,
    /// The `--set` options that make all changes, in order. They follow those of the user.
    pub(crate) set: Vec<String>,
}

impl Design {
    /// Returns whether any change is a setting, which unlike wiring needs no help from a carrier.
    pub(crate) fn has_setting(&self) -> bool {
        self.changes.iter().any(|change| change.kind.category().1 == "setting")
    }

    pub(crate) fn has_purchase(&self) -> bool {
        self.changes.iter().any(|change| matches!(change.kind, ChangeKind::Capacity { .. }))
    }
}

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
