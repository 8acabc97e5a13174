//! Code that the tests of several folders share.

pub(super) mod doc_figures;
pub(super) mod examples;
pub(super) mod showcase;
