//! Unit tests of the `hardened` protocol.

mod single_server;
