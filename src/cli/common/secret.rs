//! Reads a password or a key. No flag takes one, because other users of the machine can see command lines.

use super::{CommandError, input};
use lockstep_outgoing::Secret;
use std::io::IsTerminal;
use std::path::Path;

const LINE_BYTES_MAX: usize = 64 << 10;

/// From `file`, or else from the terminal without an echo, or else as one line of the standard input.
pub fn read(file: Option<&Path>, what: &str, flag: &str) -> Result<Secret, CommandError> {
    let typed = match file {
        Some(file) => Some(crate::settings::read_secret(file, flag)?.0),
        None if std::io::stdin().is_terminal() => rpassword::prompt_password(format!("Enter {what}: ")).ok(),
        None => Some(input::line(LINE_BYTES_MAX)?),
    };
    let missing = || CommandError::usage(format!("{what} is missing. Type it, or name a file with it in {flag}"));
    typed.filter(|text| !text.trim().is_empty()).map(Secret).ok_or_else(missing)
}
