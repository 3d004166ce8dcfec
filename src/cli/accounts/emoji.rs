//! `lockstep emoji`: adds the team's custom emoji from files, and lists and removes them.

mod files;

use super::target::Target;
use crate::cli::common::confirmation::Confirmation;
use crate::cli::common::operator::Operator;
use crate::cli::common::terminal::{print, safe};
use crate::cli::common::{CommandError, block_on};
use clap::{Args, Subcommand};
use files::Source;
use lockstep_api::v1::emoji::{EmojiList, addition, alias_of};
use lockstep_api::v1::pictures::small_picture;
use lockstep_chat::{ChangeEmoji, Emoji, EmojiChange, ReadEmoji, Refusal};
use lockstep_gateway::error::{ApiError, ServiceError};
use lockstep_gateway::service::operator::caller;
use lockstep_parse::names;
use lockstep_protocol::operation::OperationError;
use serde_json::json;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

#[derive(Debug, Args)]
pub struct Arguments {
    #[command(subcommand)]
    what: Command,
    #[command(flatten)]
    target: Target,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Add a picture, or all pictures in a folder or a zip
    ///
    /// Each emoji is named after its file, and existing emoji are not replaced. The command does not shrink pictures.
    /// It lists each file that it refuses, and then exits with code 1. Backups include custom emoji, but exports do
    /// not.
    Add {
        /// PNG, JPEG, GIF or WebP, each at most 128 KiB and 1,024 pixels per side
        path: PathBuf,
    },
    /// Add another name for a custom or a standard emoji
    Alias {
        /// The new name
        name: String,
        /// The existing emoji
        of: String,
    },
    /// List the custom emoji
    List,
    /// Remove a custom emoji with its aliases, or one alias
    Remove {
        /// The emoji's name
        name: String,
        #[command(flatten)]
        confirmation: Confirmation,
    },
}

#[derive(Default)]
struct Report {
    added: Vec<Emoji>,
    present: Vec<Emoji>,
    /// Each with the file and the reason.
    refused: Vec<String>,
}

fn change_for(file: &str, content: Result<Vec<u8>, String>) -> Result<ChangeEmoji, String> {
    let stem = file.rsplit('/').next().and_then(|name| Some(name.rsplit_once('.')?.0)).unwrap_or(file);
    let name = names::custom_emoji(&stem.replace(|sign: char| sign == '.' || sign.is_whitespace(), "_"))
        .map_err(|invalid| invalid.reason)?;
    let picture = small_picture(content?).map_err(|error| match error {
        ApiError::InvalidArgument(invalid) => format!("it {}", invalid.reason),
        _ => "it is larger than 128 KiB; shrink the picture".to_owned(),
    })?;
    addition(name, EmojiChange::Add(picture)).map_err(|_| "a standard emoji has this name; rename the file".to_owned())
}

async fn add(operator: &Operator, path: &Path) -> Result<Report, CommandError> {
    let mut source = Source::open(path)?;
    let mut report = Report::default();
    for (index, file) in source.names().into_iter().enumerate() {
        let change = match change_for(&file, source.read(index)) {
            Ok(change) => change,
            Err(reason) => {
                report.refused.push(format!("{file}: {reason}"));
                continue;
            }
        };
        let name = change.name.clone();
        if report.added.contains(&name) || report.present.contains(&name) {
            report.refused.push(format!("{file}: another file has the name :{name}:, too; rename one of them"));
            continue;
        }
        match operator.service().write_by(&caller(), change).await {
            Ok(_) => report.added.push(name),
            Err(ServiceError::Operation(OperationError::Refused(Refusal::EmojiTaken(_)))) => report.present.push(name),
            Err(failure) => return Err(failure.into()),
        }
    }
    Ok(report)
}

/// An alias has no picture, and can be added again.
async fn lost_picture(operator: &Operator, name: &Emoji) -> Result<Option<String>, CommandError> {
    let all = operator.read(ReadEmoji).await?;
    let has_picture = all.iter().any(|one| one.name == *name && one.alias_of.is_none());
    Ok(has_picture.then(|| format!("this deletes the picture of :{name}: for good, and removes its aliases")))
}

/// The exit code is 1 if a file was refused.
fn show(Report { added, present, refused }: &Report, is_json: bool) -> ExitCode {
    let summary = format!("{} added, {} there already, {} refused.", added.len(), present.len(), refused.len());
    let lines = refused.iter().map(|line| safe(line)).chain([summary]);
    print(is_json, &json!({ "added": added, "present": present, "refused": refused }), lines);
    if refused.is_empty() { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}

pub fn run(Arguments { what, target }: &Arguments) -> Result<ExitCode, CommandError> {
    block_on(async {
        let operator = target.operator()?;
        let (change, done) = match what {
            Command::Add { path } => return Ok(show(&add(&operator, path).await?, target.json)),
            Command::List => {
                let all = operator.read(ReadEmoji).await?;
                let lines = all.iter().map(|one| match &one.alias_of {
                    Some(of) => format!(":{}: is an alias of :{of}:", one.name),
                    None => format!(":{}:", one.name),
                });
                print(target.json, &json!(EmojiList::of(&all)), lines);
                return Ok(ExitCode::SUCCESS);
            }
            Command::Alias { name, of } => {
                (addition(names::custom_emoji(name)?, alias_of(names::custom_emoji(of)?))?, "added")
            }
            Command::Remove { name, confirmation } => {
                let name = names::custom_emoji(name)?;
                confirmation.require(lost_picture(&operator, &name).await?.as_slice()).await?;
                (ChangeEmoji { name, change: EmojiChange::Remove.into() }, "removed")
            }
        };
        let name = change.name.clone();
        operator.write(change).await?;
        print(target.json, &json!({ "name": name }), [format!(":{name}: is {done}.")]);
        Ok(ExitCode::SUCCESS)
    })
}
