//! `lockstep move`: moves a message with its replies to another channel.

use super::api::Target;
use crate::cli::common::confirmation::Confirmation;
use crate::cli::common::responses::decode;
use crate::cli::common::{CommandError, terminal};
use clap::Args;
use lockstep_api::v1::threads::MovedThread;
use lockstep_chat::Code;
use lockstep_client::{Error, call};
use std::process::ExitCode;

#[derive(Debug, Args)]
pub struct Arguments {
    /// The id of the thread's first message, such as 1700000000.000123
    id: String,
    /// The channel to which the thread moves
    channel: String,
    /// An idempotency key. The command takes effect only once for each key
    #[arg(long)]
    key: Option<String>,
    #[command(flatten)]
    confirmation: Confirmation,
    #[command(flatten)]
    target: Target,
}

pub async fn run(arguments: Arguments) -> Result<ExitCode, CommandError> {
    let Arguments { id, channel, key, confirmation, target } = arguments;
    let client = target.writer()?;
    let ask = async |confirm| client.ask(&call::move_thread(&id, &channel, confirm).with_key(key.clone())).await;

    let response = match ask(confirmation.is_given()).await {
        Err(Error::Refused(problem)) if problem.code == Code::ConfirmationNeeded.name() => {
            let effect =
                format!("The messages of other people in this thread will have exactly the readers of {channel}");
            confirmation.require(&[effect]).await?;
            ask(true).await?
        }
        result => result?,
    };
    terminal::print(target.json, &response, [decode::<MovedThread>(&response)?.id.to_string()]);
    Ok(ExitCode::SUCCESS)
}
