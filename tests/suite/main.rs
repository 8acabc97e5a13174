//! The integration tests, built as one binary so that they are linked once and run in parallel.
//! Only the files in `standalone` are binaries of their own.
//!
//! Tests that are slow, or that check numbers and images in the docs, are ignored by default.
//! `tests/README.md` says when they run, and when others run at full size.

mod browser;
mod cli;
mod compatibility;
mod docs;
mod protocols;
mod simulation;
mod support;
mod validation;
mod verification;

/// The allocator of the `faxsim` executable, with which the model checker is much faster.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;
