//! The command `lockstep`: parses the command line, runs one command, and ends with its exit code.

use std::process::ExitCode;

/// A post allocates in every process that it passes through. With jemalloc, these processes need 10 % less time than
/// with the system allocator.
#[global_allocator]
static ALLOCATOR: tikv_jemallocator::Jemalloc = tikv_jemallocator::Jemalloc;

fn main() -> ExitCode {
    lockstep::cli::main()
}
