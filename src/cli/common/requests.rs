//! Typed reads and writes with the rights of an operator, and the words for their failures.

use super::CommandError;
use super::operator::Operator;
use lockstep_actors::gateway::ClientRequest;
use lockstep_chat::{Act, Action, Outcome, Query, ReadAccess, Refusal, TypedRead};
use lockstep_console::output::complain;
use lockstep_gateway::service::operator as as_operator;
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::operation::{Answer, OperationError};
use std::time::Duration;

/// How long a command waits for its entry in the audit log.
const RECORD_TIMEOUT: Duration = Duration::from_secs(10);

impl Operator {
    pub async fn write(&self, action: impl Into<Action>) -> Result<Timestamp, CommandError> {
        match self.call(ClientRequest::write(as_operator::operation(action))).await? {
            Answer::Written(Outcome::Done(at), _) => Ok(at),
            Answer::Written(Outcome::Channel { channel, .. }, _) => Ok(channel.created_at),
            answer => Err(refusal(answer)),
        }
    }

    pub async fn ask(&self, query: Query) -> Result<Answer, CommandError> {
        self.call(ClientRequest::Read(query.by(as_operator::caller()))).await
    }

    pub async fn read<R: TypedRead>(&self, read: R) -> Result<R::Answer, CommandError> {
        decoded::<R>(self.ask(read.into()).await?)
    }

    /// Like `read`. `None` if the channel is missing.
    pub async fn try_read<R: TypedRead>(&self, read: R) -> Result<Option<R::Answer>, CommandError> {
        match self.ask(read.into()).await? {
            Answer::Failed(OperationError::ChannelNotFound { .. }) => Ok(None),
            answer => decoded::<R>(answer).map(Some),
        }
    }

    /// Whether callers must prove who they are.
    pub async fn has_accounts(&self) -> Result<bool, CommandError> {
        Ok(self.read(ReadAccess).await?.has_accounts)
    }

    /// Adds an act of a command to the audit log. The command goes on without the entry: a backup must not depend on it.
    pub async fn record(&self, act: Act) {
        let written = tokio::time::timeout(RECORD_TIMEOUT, self.service().record(act)).await;
        if !matches!(written, Ok(Ok(()))) {
            complain(format_args!(
                "lockstep: the audit log may lack this command, because the cluster takes no writes"
            ));
        }
    }

    /// The URL of a gateway that runs, or else a placeholder.
    pub async fn url_for_links(&self) -> String {
        self.gateway_url().await.unwrap_or_else(|| {
            complain("lockstep: no gateway runs; start one, and replace http://GATEWAY with its URL");
            "http://GATEWAY".to_owned()
        })
    }
}

pub fn decoded<R: TypedRead>(answer: Answer) -> Result<R::Answer, CommandError> {
    let Answer::Read(found, _) = answer else { return Err(refusal(answer)) };
    R::decode(found).ok_or_else(CommandError::unexpected_answer)
}

pub fn refusal(answer: Answer) -> CommandError {
    match answer {
        Answer::Failed(OperationError::Refused(refusal @ Refusal::UserExists(_))) => {
            CommandError::new(refusal.to_string())
        }
        Answer::Failed(error) if error.is_retryable() => {
            CommandError::new(format!("{error}; it is safe to run the command again"))
        }
        Answer::Failed(error) => CommandError::new(error.to_string()),
        Answer::Written(Outcome::Aborted, _) => CommandError::new("the write was aborted; try again"),
        Answer::Written(..) | Answer::Read(..) | Answer::Operator(_) => CommandError::unexpected_answer(),
    }
}
