//! Turns the replay of a model checker's log into a trace source. [`recorder`] collects the events
//! during the replay, and [`source`] plays them back.

mod fates;
pub(crate) mod recorder;
pub(crate) mod source;
