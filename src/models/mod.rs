//! Models of the equipment: LANs, lines and T.30 calls in `network`, a server's `disk`, and the
//! encodings of an `image`.

pub(crate) mod disk;
pub(crate) mod image;
pub(crate) mod network;
