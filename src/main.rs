//! The `faxsim` executable: runs the command-line interface and turns its result into an exit code.

use std::process::ExitCode;

/// The model checker's threads constantly free memory that other threads allocated, which mimalloc
/// handles well.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    faxsim::cli::main_with(&[])
}
