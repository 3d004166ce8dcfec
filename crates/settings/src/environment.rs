//! The environment variables that count as settings in this process.
//!
//! `lockstep serve` saves its flags in the settings file, which a variable overrides. A flag must beat a variable, so the
//! command names the keys of its flags here, and every later load of the settings ignores their variables.

use super::schema;
use std::ffi::OsString;
use std::sync::OnceLock;

static IGNORED: OnceLock<Vec<String>> = OnceLock::new();

/// Call it before the command loads any settings. A process has one command line, so only the first call counts.
pub fn ignore_variables_of(keys: &[&str]) {
    IGNORED.get_or_init(|| keys.iter().copied().map(schema::variable).collect());
}

pub(super) fn variables() -> impl Iterator<Item = (String, String)> {
    let ignored = IGNORED.get().map_or(&[][..], Vec::as_slice);
    std::env::vars_os().filter_map(as_text).filter(move |(name, _)| !ignored.contains(&name.to_uppercase()))
}

/// Converts a variable to text if it concerns the settings. Invalid Unicode stays visible as `\u{fffd}`.
fn as_text((name, value): (OsString, OsString)) -> Option<(String, String)> {
    let name = name.into_string().ok()?;
    let concerns = name == "HOME" || name.to_uppercase().starts_with("LOCKSTEP_");
    concerns.then(|| (name, value.to_string_lossy().into_owned()))
}
