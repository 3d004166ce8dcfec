//! `lockstep edit` and `lockstep delete`: change a message, or take its text away.

use super::api::Target;
use super::post;
use crate::cli::common::CommandError;
use crate::cli::common::confirmation::Confirmation;
use clap::Args;
use lockstep_client::call;
use std::process::ExitCode;

#[derive(Debug, Args)]
pub struct Edit {
    /// The message's id, such as 1700000000.000123
    id: String,
    /// The new text, or `-` to read it from standard input
    text: String,
    /// An idempotency key. The command takes effect only once for each key
    #[arg(long)]
    key: Option<String>,
    #[command(flatten)]
    target: Target,
}

#[derive(Debug, Args)]
pub struct Delete {
    /// The message's id, such as 1700000000.000123
    id: String,
    /// An idempotency key. The command takes effect only once for each key
    #[arg(long)]
    key: Option<String>,
    #[command(flatten)]
    confirmation: Confirmation,
    #[command(flatten)]
    target: Target,
}

pub async fn edit(arguments: Edit) -> Result<ExitCode, CommandError> {
    let Edit { id, text, key, target } = arguments;
    target.change(call::edit(&id, &post::text_of(text)?), key).await
}

pub async fn delete(arguments: Delete) -> Result<ExitCode, CommandError> {
    let Delete { id, key, confirmation, target } = arguments;
    confirmation.require(&[format!("this deletes the text and the files of message {id} for good")]).await?;
    target.change(call::delete(&id), key).await
}
