//! The servers, and the shared queue if there is one. Each is a [station](crate::station) (a
//! protocol state machine with its resources) plus models of its disk, lines and image processor.
//! The models add delays and collect metrics.
//!
//! `events` passes events to a station, and `effects` applies the resulting effects to the models.
//! `site` holds the state of one server. The other modules cover `timers`, the `pages` of a call,
//! transfers to peers (`handover`), broadcast images (`shared_images`), the disk of the shared
//! queue (`shared_store`) and the baseline with a central dispatcher (`ideal_pool`, with its
//! waiting documents in `pool_queue`).

pub(crate) mod effects;
pub(crate) mod events;
pub(crate) mod handover;
pub(crate) mod ideal_pool;
pub(crate) mod pages;
pub(crate) mod pool_queue;
pub(crate) mod shared_images;
pub(crate) mod shared_store;
pub(crate) mod site;
pub(crate) mod timers;
