//! Examines a log as a whole, and proposes a mapping for it.
//!
//! - `tables` finds the columns of each file, with `layout`, `columns`, `guess` and `sample`, or with
//!   `binding` if the mapping is complete. `corrections` selects the user's columns.
//! - `stated` proposes the rules for what rows say outright.
//! - `directions` infers the other directions, with `trunks`, `lists` and `own_numbers`.
//! - `kinds` tells faxes from voice calls, unless the user's `fax_numbers` do. `files` assigns files to servers.

mod binding;
pub(super) mod columns;
pub(super) mod corrections;
pub(super) mod directions;
pub(super) mod fax_numbers;
pub(super) mod files;
mod guess;
pub(super) mod kinds;
pub(super) mod layout;
mod lists;
mod own_numbers;
mod sample;
pub(super) mod stated;
pub(super) mod tables;
mod trunks;
