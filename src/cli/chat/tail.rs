//! `lockstep tail`: follows channels in the terminal, through failovers of data nodes and gateways.

use super::api::Target;
use super::message_lines::text_lines;
use crate::cli::common::channel_names::ChannelNames;
use crate::cli::common::responses::decode;
use crate::cli::common::{CommandError, terminal};
use clap::Args;
use lockstep_console::output::{complain, say, until_gone};
use lockstep_gateway::events::EventJson;
use std::io::IsTerminal;
use std::process::ExitCode;

#[derive(Debug, Args)]
pub struct Arguments {
    /// The channels to follow [default: all]
    channels: Vec<String>,
    /// Begin after this position, as `--json` shows it in `id` [default: now]
    #[arg(long, value_name = "POSITION")]
    after: Option<String>,
    #[command(flatten)]
    target: Target,
}

/// Prints events until the process is stopped or its output is closed.
pub async fn run(arguments: Arguments) -> Result<ExitCode, CommandError> {
    let Arguments { channels, after, target } = arguments;
    let channels: Vec<&str> = channels.iter().map(String::as_str).collect();
    let client = target.reader()?;
    let mut events = client.follow(&channels, after.as_deref());
    let mut names = ChannelNames::default();
    let paint = Paint { is_on: std::io::stdout().is_terminal() && std::env::var_os("NO_COLOR").is_none() };
    loop {
        let event = tokio::select! {
            event = events.next() => event?,
            () = until_gone() => return Ok(ExitCode::SUCCESS),
        };
        if target.json {
            say(terminal::safe_json(&event.json.to_string()));
        } else if event.r#type == "reset" {
            complain("lockstep: some events are not stored any more; `lockstep history` shows the messages");
        } else {
            let event: EventJson<'_> = decode(&event.json)?;
            if let Some(message) = &event.message {
                names.look_up(&client, message.channel.0).await;
            } else if let Some(channel) = &event.channel {
                if event.r#type == "channel_changed" {
                    names.forget(channel.name); // It may have been renamed.
                }
                names.look_up(&client, channel.name).await;
            }
            say(line(&event, &names, paint));
        }
    }
}

/// Colours, on a terminal.
#[derive(Clone, Copy)]
struct Paint {
    is_on: bool,
}

impl Paint {
    fn with(self, code: u8, text: &str) -> String {
        if self.is_on { format!("\x1b[{code}m{text}\x1b[0m") } else { text.to_owned() }
    }

    fn faint(self, text: &str) -> String {
        self.with(2, text)
    }

    /// A name always gets the same one of six colours.
    fn name(self, name: &str) -> String {
        let sum: u32 = name.bytes().map(u32::from).sum();
        self.with(31 + u8::try_from(sum % 6).unwrap_or(0), name)
    }
}

/// `20:46:42  #general  ada  hello`
fn line(event: &EventJson<'_>, names: &ChannelNames, paint: Paint) -> String {
    let at = paint.faint(terminal::moment(event.at).get(11..).unwrap_or_default());
    let user = paint.name(&terminal::safe(event.user.0));
    let key =
        event.message.as_ref().map(|message| message.channel.0).or(event.channel.as_ref().map(|channel| channel.name));
    let channel_label = paint.faint(&format!("#{}", names.get(key.unwrap_or_default())));

    let text = match &event.message {
        Some(message) if message.deleted_at.is_some() => "(deleted)".to_owned(),
        Some(message) => text_lines(message.text.0).join("\n    "),
        None => String::new(),
    };
    let what = if event.r#type == "message_posted" { text } else { paint.faint(&change(event, &text)) };
    format!("{at}  {channel_label}  {user}  {what}")
}

/// Later releases add types of events, so an unknown one is shown by its name.
fn change(event: &EventJson<'_>, text: &str) -> String {
    let reaction = terminal::safe_or_empty(event.reaction);
    match event.r#type {
        "message_starred" => format!("starred: {text}"),
        "message_unstarred" => format!("removed the star: {text}"),
        "message_edited" => format!("changed the text: {text}"),
        "reaction_added" => format!(":{reaction}: to: {text}"),
        "reaction_removed" => format!("took :{reaction}: back: {text}"),
        "message_deleted" => "deleted a message".to_owned(),
        "alert_changed" if let Some(alert) = event.message.as_ref().and_then(|message| message.alert.as_ref()) => {
            format!("alert, {}: {}", alert.state, terminal::safe(&alert.title))
        }
        "channel_created" => "created the channel".to_owned(),
        "channel_removed" => "removed the channel".to_owned(),
        "conversation_read" => "read the channel".to_owned(),
        "messages_moved" if event.moved_in.is_some() => "moved a thread to the channel".to_owned(),
        "messages_moved" => "moved a thread to another channel".to_owned(),
        "messages_imported" => "imported messages".to_owned(),
        other => terminal::safe(other),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn shown(paint: Paint) -> String {
        let at = "2026-12-19T20:46:42.750501Z";
        let message = json!({ "id": "1700000000.000001", "channel": "general", "user": "ada", "text": "a\x1b[2J\nb", "posted_at": at });
        let event = json!({ "id": "3-7-0", "type": "message_posted", "at": at, "user": "ada", "message": message });
        line(&decode(&event).expect("an event"), &ChannelNames::default(), paint)
    }

    #[test]
    fn user_text_cannot_move_the_cursor() {
        assert_eq!(shown(Paint { is_on: false }), "20:46:42  #general  ada  a\\u{1b}[2J\n    b");
    }

    #[test]
    fn a_terminal_gets_colours() {
        let line = shown(Paint { is_on: true });
        assert!(line.starts_with("\x1b[2m20:46:42\x1b[0m  "), "{line:?}");
    }
}
