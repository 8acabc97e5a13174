//! Models of the physical fax network: LANs and bridges, TCP sessions, PSTN lines, fax machines and
//! call durations, pages, disks and image processing.
//!
//! The models are passive. The simulation that drives them owns the clock and reports each event
//! with its time; the model returns what happens next and when. Models do not depend on the
//! servers' protocol: they see only the size of a message and an opaque number (a *token*) that
//! identifies it.

pub(crate) mod call_timing;
pub(crate) mod disk;
pub(crate) mod facsimile;
pub(crate) mod gauge;
pub(crate) mod imaging;
pub(crate) mod lan;
pub(crate) mod page;
pub(crate) mod pstn;
pub(crate) mod transport;
pub(crate) mod trunk_errors;
