//! Reads a password or a key. No flag takes one, because other users of the machine can see command lines.

use super::CommandError;
use lockstep_outgoing::Secret;
use std::io::{BufRead, IsTerminal, Read};
use std::path::Path;

const LINE_BYTES_MAX: u64 = 64 << 10;

/// From `file`, or else from the terminal without an echo, or else as one line of the standard input.
pub fn read(file: Option<&Path>, what: &str, flag: &str) -> Result<Secret, CommandError> {
    let input = std::io::stdin();
    let mut line = String::new();
    let typed = match file {
        Some(file) => Ok(crate::settings::read_secret(file, flag)?.0),
        None if input.is_terminal() => rpassword::prompt_password(format!("Enter {what}: ")),
        None => input
            .lock()
            .take(LINE_BYTES_MAX)
            .read_line(&mut line)
            .map(|_| line.trim_end_matches(['\r', '\n']).to_owned()),
    };
    let missing = || CommandError::usage(format!("{what} is missing. Type it, or name a file with it in {flag}"));
    typed.ok().filter(|text| !text.trim().is_empty()).map(Secret).ok_or_else(missing)
}
