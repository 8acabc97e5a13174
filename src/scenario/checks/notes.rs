//! Notes about values that are valid, but may not have the effect that the user expects. A note
//! points at its value like an error does.

use super::unusable::{self, UnusablePart};
use crate::scenario::hours::hylafax_difference;
use crate::scenario::sections::custom_strategies::truncation_warnings;
use crate::scenario::sections::deadline::expiry_warnings;
use crate::scenario::sections::load_balancers::weight_warnings;
use crate::scenario::sections::root::Scenario;
use crate::scenario::sections::trunk_quality::TrunkWarnings;
use crate::scenario::sections::v34::V34Effect;
use crate::scenario::syntax::error::ScenarioError;
use crate::scenario::syntax::kind::EntityKind;
use crate::scenario::syntax::reader::ScenarioReader;
use crate::scenario::syntax::tree::Value;

/// The notes about one scenario.
#[derive(Clone, Debug, Default)]
pub(crate) struct Notes {
    send_windows: Vec<ScenarioError>,
    pub(in crate::scenario) removed_setting: Option<ScenarioError>,
    pub(in crate::scenario) has_default_length: bool,
    v34: V34Effect,
    unusable_parts: Vec<UnusablePart>,
    truncations: Vec<ScenarioError>,
    trunks: TrunkWarnings,
    early_expiries: Vec<ScenarioError>,
    ignored_weights: Vec<ScenarioError>,
}

/// Notes depend on the wording and layout of the file, which do not make scenarios differ.
impl PartialEq for Notes {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Notes {
    /// Returns whether the results rest on the assumed fraction of remote fax machines with V.34.
    pub(crate) const fn assumes_v34_share(&self) -> bool {
        matches!(self.v34, V34Effect::Effective(Some(_)))
    }

    pub(in crate::scenario) const fn has_unmeasured_loss(&self) -> bool {
        !self.trunks.unmeasured.is_empty()
    }

    /// Collects the notes about `scenario`, which has been validated.
    pub(in crate::scenario) fn collect(scenario: &Scenario, reader: &ScenarioReader) -> Self {
        let send_windows = reader.root.tables(EntityKind::Traffic.key()).filter_map(|traffic| {
            let node = traffic.get("hours")?;
            let Value::Text(text) = &node.value else { return None };
            Some(reader.error_at(&node.location, hylafax_difference(text)?.to_string()))
        });
        Self {
            send_windows: send_windows.collect(),
            removed_setting: None,
            has_default_length: false,
            v34: V34Effect::of(scenario, reader),
            unusable_parts: unusable::find(scenario, reader),
            truncations: truncation_warnings(scenario, reader),
            trunks: TrunkWarnings::collect(scenario, reader),
            early_expiries: expiry_warnings(scenario, reader),
            ignored_weights: weight_warnings(reader),
        }
    }
}

/// Returns the notes about `variations`: one scenario, or all those that a study compares. Notes
/// that several of them share are repeated.
pub(crate) fn notes<'s>(variations: &[&'s Scenario]) -> Vec<&'s ScenarioError> {
    let all = || variations.iter().map(|scenario| &scenario.notes);
    // A study of V.34 has variations without it on purpose.
    let any_uses_v34 = all().any(|notes| matches!(notes.v34, V34Effect::Effective(_)));
    let v34_notes = all().filter_map(|notes| match &notes.v34 {
        V34Effect::Effective(note) => note.as_ref(),
        V34Effect::Ineffective(note) if !any_uses_v34 => Some(note),
        V34Effect::Ineffective(_) | V34Effect::Absent => None,
    });
    let removed_setting = all().find_map(|notes| notes.removed_setting.as_ref());
    let send_windows = all().flat_map(|notes| &notes.send_windows);
    removed_setting.into_iter().chain(send_windows).chain(v34_notes).collect()
}

/// Like [`notes`], for values that are almost certainly mistakes.
pub(crate) fn warnings<'s>(variations: &[&'s Scenario]) -> Vec<&'s ScenarioError> {
    let all = || variations.iter().map(|scenario| &scenario.notes);
    // A study may leave a part unused in some variations on purpose.
    let mut unusable: Vec<_> = all().take(1).flat_map(|notes| &notes.unusable_parts).collect();
    for notes in all() {
        unusable.retain(|part| notes.unusable_parts.iter().any(|other| other.name == part.name));
    }
    let truncations = all().flat_map(|notes| &notes.truncations);
    let mut warnings: Vec<_> =
        unusable.into_iter().map(|part| &part.warning).chain(truncations).collect();
    warnings.extend(all().flat_map(|notes| &notes.early_expiries));
    // A study of the routing ignores the weights in some variations on purpose.
    for warning in all().take(1).flat_map(|notes| &notes.ignored_weights) {
        if all().all(|notes| notes.ignored_weights.contains(warning)) {
            warnings.push(warning);
        }
    }
    for trunks in all().map(|notes| &notes.trunks) {
        warnings.extend(&trunks.unmeasured);
        for (name, warning) in &trunks.ineffective {
            if !all().any(|other| trunks.varies_transport(&other.trunks, name)) {
                warnings.push(warning);
            }
        }
    }
    warnings
}
