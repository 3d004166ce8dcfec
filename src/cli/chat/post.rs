//! `lockstep post`: posts a message.

use super::api::Target;
use super::message_lines;
use crate::cli::common::responses::decode;
use crate::cli::common::{CommandError, input, terminal};
use crate::cli::{Command, CommandLine};
use clap::error::{ContextKind, ContextValue, ErrorKind};
use clap::{Args, CommandFactory, Parser};
use lockstep_api::v1::limits::Limits;
use lockstep_api::v1::messages::WrittenJson;
use lockstep_api::v1::uploads::UploadedFile;
use lockstep_chat::{FILES_MAX, SMALL_FILE_BYTES_MAX};
use lockstep_client::{Client, Error, PostOptions, call, fresh_key};
use lockstep_console::output::complain;
use std::ffi::{OsStr, OsString};
use std::io::Read;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

#[derive(Debug, Args)]
pub struct Arguments {
    /// The channel. '#name' always means the public one.
    ///
    /// For a private channel, use the name that `lockstep conversations` prints, not its title.
    channel: String,
    /// The text, or `-` to read it from standard input
    #[arg(allow_hyphen_values = true)]
    text: String,
    /// The id of the message to reply to
    #[arg(long, value_name = "ID")]
    thread: Option<String>,
    /// Show the reply in the channel, too
    #[arg(long, requires = "thread")]
    broadcast: bool,
    /// A file to attach. May be repeated
    #[arg(long = "file", value_name = "PATH")]
    files: Vec<PathBuf>,
    /// An idempotency key. The command takes effect only once for each key
    #[arg(long, allow_hyphen_values = true)]
    key: Option<String>,
    #[command(flatten)]
    target: Target,
}

/// Replaces the text while the rest of the command line is parsed. No real argument can contain NUL.
const PLACEHOLDER: &str = "\0";

/// Parses a refused command line again, and takes an argument that looks like a flag as the text. So
/// `post general --json` posts `--json`.
pub fn read_again(typed: &[OsString]) -> Option<Arguments> {
    let may_be_text = |index: &usize| typed[*index].as_encoded_bytes().starts_with(b"-") && !is_help(&typed[*index]);
    (2..typed.len()).rev().filter(may_be_text).find_map(|index| {
        let mut typed = typed.to_vec();
        let text = std::mem::replace(&mut typed[index], PLACEHOLDER.into()).into_string().ok()?;
        let Command::Post(arguments) = CommandLine::try_parse_from(typed).ok()?.command else { return None };
        (arguments.text == PLACEHOLDER).then_some(Arguments { text, ..arguments })
    })
}

fn is_help(argument: &OsString) -> bool {
    argument == "-h" || argument == "--help"
}

/// The error of a command line that posts nothing.
pub fn refusal(typed: &[OsString], mut error: clap::Error) -> clap::Error {
    match error.kind() {
        ErrorKind::MissingRequiredArgument => {
            let tip = "`lockstep post CHANNEL -` posts what it reads from the standard input".to_owned();
            error.insert(ContextKind::Suggested, ContextValue::StyledStrs(vec![tip.into()]));
            error
        }
        // clap treats `-hhh` as a request for help. A script would mistake the exit code for a successful post.
        ErrorKind::DisplayHelp if !typed.iter().any(is_help) => {
            let why = "`post` takes a channel and one text; only -h and --help show the help";
            CommandLine::command().error(ErrorKind::UnknownArgument, why)
        }
        _ => error,
    }
}

pub async fn run(arguments: Arguments) -> Result<ExitCode, CommandError> {
    let Arguments { channel, text, thread, broadcast, files, key, target, .. } = arguments;
    let (text, client) = (text_of(text)?, target.writer()?);

    // A retry must find the same files, so their keys are derived from the message's key.
    let key = key.or_else(|| (!files.is_empty()).then(fresh_key));
    let mut beside = PostOptions { thread, broadcast, files: Vec::new() };
    if files.len() > FILES_MAX {
        return Err(CommandError::new(format!(
            "a message has at most {FILES_MAX} files; post the others in a second one"
        )));
    }
    let bytes_max = file_bytes_max(&client, &files).await?;
    let contents = files.iter().map(|path| content_of(path, bytes_max)).collect::<Result<Vec<_>, _>>()?;
    for (number, (path, content)) in files.iter().zip(contents).enumerate() {
        let name = path.file_name().map(OsStr::to_string_lossy).unwrap_or_default();
        let own_key = key.as_ref().map(|key| format!("{key}.{number}"));
        let result = client.ask(&call::upload(&channel, &name, content).with_key(own_key)).await;
        let response = result.map_err(|error| match error {
            // `--key` takes the message's key.
            Error::Unavailable { reason, in_doubt: Some(_) } => Error::Unavailable { reason, in_doubt: key.clone() },
            error => error,
        })?;
        beside.files.push(decode::<UploadedFile<'_>>(&response)?.file.id.to_string());
    }

    let response = client.ask(&call::post_with(&channel, &text, &beside).with_key(key).as_json()).await?;
    let WrittenJson { message, channel_created, .. } = decode(&response)?;
    terminal::print(target.json, &response, message.as_ref().map(message_lines::plain));
    if channel_created && let Some(message) = message {
        let name = terminal::safe(message.channel.0);
        complain(format_args!("lockstep: there was no channel {name}; this message created it"));
    }
    Ok(ExitCode::SUCCESS)
}

/// The size limit of a file. Only large files, and pipes of unknown size, are worth a request.
async fn file_bytes_max(client: &Client, files: &[PathBuf]) -> Result<u64, CommandError> {
    let small = u64::from(SMALL_FILE_BYTES_MAX);
    if !files.iter().filter_map(|path| path.metadata().ok()).any(|file| !file.is_file() || file.len() > small) {
        return Ok(small);
    }
    Ok(decode::<Limits>(&client.ask(&call::limits()).await?)?.file_bytes_max.into())
}

/// Reads a file to attach, but no more than a message can take.
fn content_of(path: &Path, bytes_max: u64) -> Result<Vec<u8>, CommandError> {
    let mut content = Vec::new();
    let read =
        std::fs::File::open(path).and_then(|file| file.take(bytes_max.saturating_add(1)).read_to_end(&mut content));
    let problem = match read {
        Err(error) => format!("cannot be read: {error}"),
        Ok(0) => "is empty; leave it out".to_owned(),
        Ok(bytes) if bytes as u64 > bytes_max => {
            let mib = (bytes_max as f64 / f64::from(1 << 20) * 1e3).floor() / 1e3;
            format!("is larger than the limit of {mib} MiB; compress or split it, or post a link")
        }
        Ok(_) => return Ok(content),
    };
    Err(CommandError::new(format!("{} {problem}", path.display())))
}

/// Far more than the longest message takes in any encoding.
const INPUT_BYTES_MAX: usize = 1 << 20;

/// The text of an argument, or of the standard input.
pub fn text_of(typed: String) -> Result<String, CommandError> {
    if typed == "-" { input::standard(INPUT_BYTES_MAX) } else { Ok(input::with_unix_line_ends(&typed)) }
}
