//! `lockstep tail`: follows channels in the terminal, through failovers of data nodes and gateways.

use super::api::Target;
use crate::cli::common::{CommandError, terminal};
use clap::Args;
use lockstep_client::Event;
use lockstep_console::output::{complain, say, until_gone};
use std::io::IsTerminal;
use std::process::ExitCode;

#[derive(Debug, Args)]
pub struct Arguments {
    /// Which channels [default: all]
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
    let mut events = target.reader()?.follow(&channels, after.as_deref());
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
            say(line(&event, paint));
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
fn line(event: &Event, paint: Paint) -> String {
    let (at, user) = (terminal::field(&event.json, "at"), paint.name(&terminal::field(&event.json, "user")));
    let at = paint.faint(terminal::moment(&at).get(11..).unwrap_or_default());
    let message = &event.json["message"];
    let channel = match &event.message {
        Some(_) => terminal::field(message, "channel"),
        None => terminal::field(&event.json["channel"], "name"),
    };
    let channel_label = paint.faint(&format!("#{channel}"));
    let text = || {
        if message["deleted_at"].is_string() {
            return "(deleted)".to_owned();
        }
        terminal::text_lines(message).join("\n    ")
    };
    let what = match event.r#type.as_str() {
        "message_posted" => text(),
        "message_starred" => paint.faint(&format!("starred: {}", text())),
        "message_unstarred" => paint.faint(&format!("took the star back: {}", text())),
        "message_edited" => paint.faint(&format!("changed the text: {}", text())),
        "reaction_added" => paint.faint(&format!(":{}: to: {}", terminal::field(&event.json, "reaction"), text())),
        "reaction_removed" => {
            paint.faint(&format!("took :{}: back: {}", terminal::field(&event.json, "reaction"), text()))
        }
        "message_deleted" => paint.faint("deleted a message"),
        "alert_changed" if message["alert"].is_object() => {
            let [state, title] = ["state", "title"].map(|name| terminal::field(&message["alert"], name));
            paint.faint(&format!("alert, {state}: {title}"))
        }
        "channel_created" => paint.faint("created the channel"),
        "channel_removed" => paint.faint("removed the channel"),
        "conversation_read" => paint.faint("read the channel"),
        "messages_moved" if event.json["moved_in"].is_string() => paint.faint("moved a thread to the channel"),
        "messages_moved" => paint.faint("moved a thread to another channel"),
        "messages_imported" => paint.faint("imported messages"),
        other => paint.faint(&terminal::safe(other)),
    };
    format!("{at}  {channel_label}  {user}  {what}")
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn an_event_is_a_line_and_user_text_cannot_move_the_cursor() {
        let json = json!({
            "id": "3-7-0", "type": "message_posted", "at": "2026-12-19T20:46:42.750501Z", "user": "ada",
            "message": { "id": "1", "channel": "general", "user": "ada", "text": "a\x1b[2J\nb", "posted_at": "", "starred_by": [] },
        });
        let event = Event { json: json.clone(), ..serde_json::from_value(json).expect("an event") };
        let shown = line(&event, Paint { is_on: false });
        assert_eq!(shown, "20:46:42  #general  ada  a\\u{1b}[2J\n    b");
        assert!(line(&event, Paint { is_on: true }).starts_with("\x1b[2m20:46:42\x1b[0m  "));
        assert!(line(&Event { json: json!({}), ..event }, Paint { is_on: false }).contains('#'), "without a time");
    }
}
