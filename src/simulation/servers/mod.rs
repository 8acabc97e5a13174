//! The servers, and the shared queue where there is one: each is a [station](crate::station) among models of its parts, which take
//! time and are measured.
//!
//! `events` gives a station what happens, and `deeds` moves the models by what it does. The others are what lies around it: its
//! clock (`timers`), calls with their `pages`, documents that go to peers (`handover`), the shared `store`, the ideal `pool`.

pub(crate) mod deeds;
pub(crate) mod events;
pub(crate) mod handover;
pub(crate) mod images;
pub(crate) mod pages;
pub(crate) mod pool;
pub(crate) mod site;
pub(crate) mod store;
pub(crate) mod timers;
