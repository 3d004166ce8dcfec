//! Formats messages for a terminal.

use crate::cli::common::channel_names::ChannelNames;
use crate::cli::common::terminal::{moment, safe};
use lockstep_gateway::json::messages::MessageJson;

/// A message's time, author, id, stars, reactions, thread and edit mark, followed by its indented text and files.
pub fn plain(message: &MessageJson<'_>) -> String {
    with_label(message, "")
}

/// Like [`plain`], for a list that spans several channels.
pub fn with_channel(message: &MessageJson<'_>, names: &ChannelNames) -> String {
    with_label(message, &format!("#{}  ", names.get(message.channel.0)))
}

/// The lines of a text, without markup and safe to show. `--json` has the stored text.
pub fn text_lines(text: &str) -> Vec<String> {
    lockstep_text::parse(text).readable().split('\n').map(|line| safe(line.trim_end_matches('\r'))).collect()
}

fn with_label(message: &MessageJson<'_>, channel_label: &str) -> String {
    let mut head =
        vec![format!("{}  {channel_label}{}  [{}]", moment(message.posted_at), safe(message.user.0), message.id)];
    head.extend(marks(message));

    let mut lines = vec![head.join("  ")];
    lines.extend(text_lines(message.text.0));
    if let Some(copy) = &message.forwarded {
        lines.push(format!("forwarded from {}:", safe(copy.user)));
        lines.extend(text_lines(copy.text).iter().map(|line| format!("> {line}")));
    }
    lines.extend(message.files.iter().map(|file| format!("file {}: /v1/files/{}", safe(file.name), file.id)));
    lines.join("\n    ")
}

fn marks(message: &MessageJson<'_>) -> Vec<String> {
    let stars = message.starred_by.as_ref().map_or(0, |users| users.len());
    let mut marks = Vec::from_iter((stars > 0).then(|| format!("*{stars}")));
    marks.extend(message.reactions.iter().map(|one| format!(":{}: {}", safe(one.name), one.count)));

    marks.extend(match message.living_reply_count.or(message.reply_count) {
        Some(1) => Some("1 reply".to_owned()),
        Some(count @ 2..) => Some(format!("{count} replies")),
        Some(0) | None => message.thread.map(|first| format!("(reply to {first})")),
    });
    marks.extend(message.alert.as_ref().map(|alert| format!("(alert, {})", alert.state)));

    if message.deleted_at.is_some() {
        marks.push("(deleted)".to_owned());
    } else if message.edited_at.is_some() {
        marks.push("(edited)".to_owned());
    }
    marks
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cli::common::responses::decode;
    use serde_json::{Value, json};

    const HEAD: &str = "2023-11-14 22:13:20  ada  [1700000000.000123]";

    fn message(field: &str, value: Value) -> Value {
        let mut message = json!({
            "id": "1700000000.000123", "channel": "proj-x", "user": "ada", "text": "hi", "posted_at": "2023-11-14T22:13:20.000123Z",
        });
        message[field] = value;
        message
    }

    fn shown(field: &str, value: Value) -> String {
        plain(&decode(&message(field, value)).expect("a message"))
    }

    #[test]
    fn a_message_lists_its_files() {
        let file = json!({ "id": "1700000000.000001", "name": "plan.pdf", "type": "application/pdf", "size": 1 });
        assert_eq!(
            shown("files", json!([file])),
            format!("{HEAD}\n    hi\n    file plan.pdf: /v1/files/1700000000.000001")
        );
    }

    #[test]
    fn a_text_cannot_forge_a_line() {
        assert_eq!(shown("text", json!("hi\n2023 root [2]\x07")), format!("{HEAD}\n    hi\n    2023 root [2]\\u{{7}}"));
    }

    #[test]
    fn the_first_line_shows_stars_and_threads() {
        for (field, value, mark) in [
            ("starred_by", json!(["x", "y"]), "*2"),
            ("reply_count", json!(2), "2 replies"),
            ("thread", json!("1700000000.000001"), "(reply to 1700000000.000001)"),
        ] {
            assert_eq!(shown(field, value), format!("{HEAD}  {mark}\n    hi"));
        }
    }

    #[test]
    fn a_program_s_extras_do_not_keep_a_message_from_being_shown() {
        assert_eq!(shown("extras", json!({ "blocks": [] })), format!("{HEAD}\n    hi"));
    }

    #[test]
    fn windows_line_ends_are_line_ends() {
        assert_eq!(text_lines("a\r\n\r\nb\r"), ["a", "", "b"]);
        assert_eq!(text_lines("a\rb"), ["a\\u{d}b"]);
    }
}
