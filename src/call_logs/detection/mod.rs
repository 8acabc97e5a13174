//! Examines a log to find out what its columns and values mean.

pub(super) mod columns;
pub(super) mod guess;
pub(super) mod layout;
pub(super) mod sides;
