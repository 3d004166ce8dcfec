//! Tools that put load on a cluster, inject faults, and check its promises.
//!
//! Reading order: [`local`] (a cluster on this machine, also for `lockstep demo`), [`bench`](mod@bench) (load and its
//! cost), [`company`] (the load of people),
//! [`drill`] (load, faults and a checker).

#![cfg_attr(not(test), warn(clippy::print_stdout, clippy::print_stderr))]

pub mod bench;
pub mod company;
pub mod drill;
mod http;
pub mod local;

/// An error message for the user.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct LabError(String);

impl LabError {
    pub fn new(text: impl Into<String>) -> Self {
        Self(text.into())
    }
}

impl From<lockstep_client::Error> for LabError {
    fn from(error: lockstep_client::Error) -> Self {
        Self(error.to_string())
    }
}

impl From<lockstep_console::NoSignals> for LabError {
    fn from(error: lockstep_console::NoSignals) -> Self {
        Self(error.to_string())
    }
}

/// Random bytes, as hexadecimal digits.
pub fn random_hex(bytes: usize) -> Result<String, LabError> {
    let mut random = vec![0; bytes];
    getrandom::fill(&mut random).map_err(|e| LabError::new(format!("the system gives no randomness: {e}")))?;
    Ok(random.iter().map(|byte| format!("{byte:02x}")).collect())
}
