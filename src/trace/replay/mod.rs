//! The replay of a model checker's log as the source of a trace: [`entries`] watches the replay, and [`played`]
//! plays what it has collected.

pub(crate) mod entries;
mod fates;
pub(crate) mod played;
