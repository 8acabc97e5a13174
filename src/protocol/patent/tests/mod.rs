//! Unit tests of the patent's protocol.

mod single_server;
