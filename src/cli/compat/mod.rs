//! The steps of commands for a cluster whose upgrade is unfinished. `lockstep_gateway::compat` has the rules.

pub mod v10;
pub mod v11;
pub mod v12;
pub mod v9;

use super::common::CommandError;
use super::common::operator::Operator;
use super::common::requests::decoded;
use lockstep_chat::TypedRead;
use lockstep_protocol::operation::{Answer, OperationError};

impl CommandError {
    pub fn needs_upgrade() -> Self {
        Self::new(OperationError::UpgradeUnfinished.to_string())
    }
}

impl Operator {
    /// Like `read`. `None` if the channel is missing, or if the cluster version does not know the read.
    pub async fn try_read<R: TypedRead>(&self, read: R) -> Result<Option<R::Answer>, CommandError> {
        match self.ask(read.into()).await? {
            Answer::Failed(OperationError::ChannelNotFound { .. } | OperationError::UpgradeUnfinished) => Ok(None),
            answer => decoded::<R>(answer).map(Some),
        }
    }

    /// Lets a command of several steps fail before its first one.
    pub async fn require_version(&self, version: u16) -> Result<(), CommandError> {
        let report = self.report_when(|report| report.primary().is_some()).await;
        if report.primary().is_none() {
            return Err(CommandError::unavailable(&report));
        }

        Ok(lockstep_gateway::compat::require_version(&report, version)?)
    }
}
