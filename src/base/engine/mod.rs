//! The discrete-event engine: the clock and event queue, named random number streams, probability
//! distributions, and the digest used to compare two runs.
//!
//! The engine is independent of the fax domain: an event is any small value, and a stream can have
//! any name. A run is a pure function of its model and seed, because events are totally ordered (by
//! time, then priority, then insertion) and every random number comes from a seeded stream. Drawing
//! from one stream never affects another.

pub(crate) mod chance;
mod change_log;
mod digest;
mod distribution;
mod fast_map;
mod fingerprint;
mod normal;
mod queue;
mod streams;

pub(crate) use change_log::ChangeLog;
pub use digest::{Digest, DigestLevel};
pub use distribution::Distribution;
pub(crate) use distribution::choose_weighted;
pub(crate) use fast_map::FastMap;
pub(crate) use fingerprint::FingerprintHasher;
pub(crate) use normal::quantile as normal_quantile;
pub use queue::{EventKey, EventQueue};
pub(crate) use streams::KeyedStreams;
pub use streams::{RandomStream, RandomStreams};
