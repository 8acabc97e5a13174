//! A new trunk helps callers only if its carrier delivers their numbers. The existing carriers might agree to
//! the same, which no proposal can assume, but which may save the trunk.

use super::acceptance::Tolerance;
use super::actions::name_list;
use super::candidate::{Candidate, Site, Structure};
use super::{Search, SearchError};
use crate::sizing::results::proposal::{CarrierAlternative, Change, ChangeKind, Item};

impl Search<'_, '_> {
    /// Returns the alternative to the new trunks of `design`, if it is cheaper and passes the binding cases.
    /// `changes` has the numbers that those trunks must deliver.
    pub(super) fn carrier_alternative(
        &mut self,
        design: &Candidate,
        changes: &[Change],
    ) -> Result<Option<CarrierAlternative>, SearchError> {
        let moves_numbers = changes.iter().any(
            |change| matches!(&change.kind, ChangeKind::NewPart(part) if !part.numbers.is_empty()),
        );
        let Some(alternative) = self.delivery_of_all_numbers().filter(|_| moves_numbers) else {
            return Ok(None);
        };
        let site = Site {
            loaded: self.site.loaded.with_overrides(&alternative.set)?,
            set: alternative.set.clone(),
            chosen_parts: self.site.chosen_parts.clone(),
            least_new_size: self.site.least_new_size,
            keeps_equal_sizes: false,
        };
        let mut actions = design.structure.actions.clone();
        actions.retain(|action| action.new_part().is_none_or(|part| part.item != Item::Trunk));
        let structure = Structure::new(&site, actions);
        let cases = self.binding.of(&structure);
        if self
            .first_rejection(&self.ample(&structure), design, &cases, Tolerance::Small)?
            .is_some()
        {
            return Ok(None);
        }
        let cost = self.size(&structure)?.design.cost(&self.prices);
        Ok((cost < design.cost(&self.prices)).then_some(CarrierAlternative { cost, ..alternative }))
    }

    /// Returns the options with which every trunk delivers every number, unless they all do so already.
    fn delivery_of_all_numbers(&self) -> Option<CarrierAlternative> {
        let scenario = &self.site.loaded.scenario;
        let dialled = scenario.dialled_numbers();
        let mut numbers = Vec::new();
        for number in &dialled {
            numbers.push(number.owner().owner(scenario).to_owned());
        }
        let mut trunks = Vec::new();
        let mut set = Vec::new();
        for (index, trunk) in scenario.trunks.iter().enumerate() {
            let option = format!("trunks.{}.numbers={}", trunk.name, name_list(&numbers));
            let has_all =
                dialled.iter().all(|&number| scenario.trunk_delivers(index.into(), number));
            if !has_all && self.site.loaded.permits(&option) {
                trunks.push(trunk.name.clone());
                set.push(option);
            }
        }
        (!trunks.is_empty()).then_some(CarrierAlternative { trunks, numbers, set, cost: 0.0 })
    }
}
