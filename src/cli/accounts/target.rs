//! The flags that the commands for accounts share, and the cluster that they name.

use super::lookup::account;
use crate::cli::common::operator::Operator;
use crate::cli::common::settings_file::SettingsFile;
use crate::cli::common::{CommandError, block_on};
use crate::settings::Settings;
use clap::Args;
use lockstep_chat::{Action, TypedRead, UserName};
use lockstep_protocol::ids::Timestamp;
use serde_json::Value;
use std::path::PathBuf;
use std::time::Duration;

/// The arguments that the commands for accounts share.
#[derive(Debug, Args)]
#[command(mut_arg("config", |config| config.global(true)))]
pub struct Target {
    #[command(flatten)]
    config: SettingsFile,
    /// Seconds to retry while the cluster is unavailable
    #[arg(long = "patience", value_name = "SECONDS", default_value_t = 30, global = true)]
    timeout: u64,
    /// Print the result as JSON
    #[arg(long, global = true)]
    pub json: bool,
}

impl Target {
    pub fn operator(&self) -> Result<Operator, CommandError> {
        // Without settings, these commands have ended with exit code 1 since 0.2.0.
        let config = self.config.find().map_err(|failure| CommandError::new(failure.text))?;
        Operator::new(&config, Duration::from_secs(self.timeout))
    }

    pub fn config(&self) -> Result<PathBuf, CommandError> {
        self.config.find()
    }

    pub fn settings(&self) -> Result<Settings, CommandError> {
        Ok(Settings::load_any(&self.config.find()?)?.0)
    }

    /// Executes an operation, and returns its timestamp.
    pub fn write(&self, action: impl Into<Action>) -> Result<Timestamp, CommandError> {
        block_on(async { self.operator()?.write(action).await })
    }

    pub fn read<R: TypedRead>(&self, asked: R) -> Result<R::Answer, CommandError> {
        block_on(async { self.operator()?.read(asked).await })
    }

    pub fn user(&self, handle: &str) -> Result<UserName, CommandError> {
        block_on(async { Ok(account(&self.operator()?, handle).await?.user) })
    }
}

/// The answer of a command, as JSON and as lines.
pub type Output = (Value, Vec<String>);
