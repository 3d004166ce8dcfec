//! `lockstep completions`: prints the script with which a shell completes commands, flags and their values.

use clap::Args;
use clap_complete::Shell;
use lockstep_console::output;
use std::process::ExitCode;

const EXAMPLES: &str = "\
For this shell only:
  source <(lockstep completions bash)
For all users of this machine:
  lockstep completions bash | sudo tee /etc/bash_completion.d/lockstep";

#[derive(Debug, Args)]
#[command(after_help = EXAMPLES)]
pub struct Arguments {
    /// The shell
    shell: Shell,
}

pub fn run(arguments: &Arguments) -> ExitCode {
    // `generate` panics if a write fails, so it must not write to a pipe.
    let mut script = Vec::new();
    clap_complete::generate(arguments.shell, &mut crate::cli::command(), "lockstep", &mut script);
    output::write(String::from_utf8_lossy(&script));
    ExitCode::SUCCESS
}
