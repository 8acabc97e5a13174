//! Turns the replay of a model checker's log (a list of actions) into a source for sequence charts
//! and other traces. [`recorder`] collects the events during the replay, and [`source`] plays them
//! back.

mod fates;
pub(crate) mod recorder;
pub(crate) mod source;
