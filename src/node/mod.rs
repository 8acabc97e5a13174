//! The hosts of a protocol node: the registry of policies in `systems`, a server's resources in
//! `station`, and nodes that run as `external` programs.

#[cfg(feature = "cli")]
pub(crate) mod external;
pub(crate) mod station;
pub mod systems;
