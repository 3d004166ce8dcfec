//! The folder of a whole server, as `lockstep serve` and `lockstep join` make it, and the way to add a machine.
//!
//! Reading order: [`folder`], [`authority`], [`flags`], [`plan`] (from flags to files), [`join`], [`rotation`],
//! [`known_nodes`], and [`nightly`].
//!
//! Not here: the running process, and the calls to systemd (`src/cli/server/serve`).

pub mod authority;
pub mod certificate;
mod copies;
pub mod flags;
pub mod folder;
pub mod join;
mod keys;
pub mod known_nodes;
mod network;
pub mod nightly;
pub mod plan;
pub mod portable;
pub mod proxy;
pub mod rotation;
pub mod service;

/// A sentence for the operator, with the next step.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct SetupError(String);

impl SetupError {
    fn new(text: impl Into<String>) -> Self {
        Self(text.into())
    }
}

impl From<lockstep_settings::SettingsError> for SetupError {
    fn from(error: lockstep_settings::SettingsError) -> Self {
        Self(error.to_string())
    }
}

impl From<lockstep_gateway::error::ServiceError> for SetupError {
    fn from(failure: lockstep_gateway::error::ServiceError) -> Self {
        Self(lockstep_gateway::error::ApiError::from(failure).detail())
    }
}

/// Bytes from the system's secure generator.
pub fn random<const BYTES: usize>() -> Result<[u8; BYTES], SetupError> {
    lockstep_gateway::auth::secrets::random().map_err(|error| SetupError(error.detail()))
}

/// The secret of a new cluster: 32 random bytes, in hexadecimal.
pub fn generate_secret() -> Result<String, SetupError> {
    Ok(data_encoding::HEXLOWER.encode(&random::<32>()?))
}
