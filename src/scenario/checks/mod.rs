//! Checks a scenario as a whole. `validation` finds errors; the other modules give notes and
//! warnings about valid values that may not have the expected effect.

mod availability_warning;
pub(super) mod caveats;
mod ignored_keys;
pub(super) mod notes;
mod unusable;
pub(super) mod validation;
