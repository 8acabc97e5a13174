//! Tests that the files of earlier releases still open.

mod releases;
mod revisions;
mod stored;
mod tables;
