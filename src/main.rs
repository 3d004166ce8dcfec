//! The command `lockstep`: parses the command line, runs one command, and ends with its exit code.

use std::process::ExitCode;

/// A post allocates in every process that it passes through. With mimalloc, these processes need 10 % less time than
/// with the system allocator.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    lockstep::cli::main()
}
