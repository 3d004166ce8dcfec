//! Formats stored data for a terminal. Control characters in the texts of users are escaped: a message must not move
//! the cursor, clear the screen or forge a line.

use lockstep_console::output::say;
use lockstep_text::is_unsafe;
use serde_json::Value;

/// The text with its control characters made visible; tabs become spaces.
pub fn safe(text: &str) -> String {
    text.chars().map(|c| if c == '\t' { ' '.to_string() } else { visible(c) }).collect()
}

fn visible(c: char) -> String {
    if is_unsafe(c) { c.escape_unicode().to_string() } else { c.to_string() }
}

/// The same JSON, with escapes for the unsafe characters that JSON allows in strings.
pub fn safe_json(json: &str) -> String {
    let mut safe = String::with_capacity(json.len());
    for c in json.chars() {
        // The serializer has escaped all characters below a space, except its own line breaks.
        if c > ' ' && is_unsafe(c) {
            safe.push_str(&format!("\\u{:04x}", u32::from(c)));
        } else {
            safe.push(c);
        }
    }
    safe
}

/// A field as text, safe to show; empty when it is not there.
pub fn field(value: &Value, name: &str) -> String {
    match &value[name] {
        Value::String(text) => safe(text),
        Value::Null => String::new(),
        other @ (Value::Bool(_) | Value::Number(_) | Value::Array(_) | Value::Object(_)) => safe(&other.to_string()),
    }
}

pub fn join_non_empty(parts: impl IntoIterator<Item = String>, separator: &str) -> String {
    Vec::from_iter(parts.into_iter().filter(|part| !part.is_empty())).join(separator)
}

/// `2023-11-14T22:13:20.000123Z` as `2023-11-14 22:13:20`.
pub fn moment(rfc_3339: &str) -> String {
    rfc_3339.chars().take(19).map(|c| if c == 'T' { ' ' } else { c }).collect()
}

/// Formats a size with about three digits.
pub fn bytes(count: u64) -> String {
    const UNITS: [&str; 5] = ["B", "KiB", "MiB", "GiB", "TiB"];
    let unit = UNITS.len().min(1 + count.checked_ilog2().map_or(0, |power| power as usize / 10)) - 1;
    let amount = count as f64 / 1_024_f64.powi(i32::try_from(unit).unwrap_or_default());
    let digits = usize::from(unit > 0 && amount < 99.95);
    format!("{amount:.digits$} {}", UNITS[unit])
}

/// A number with its noun, such as "1 message" or "3 messages".
pub fn counted(count: usize, thing: &str) -> String {
    format!("{count} {thing}{}", if count == 1 { "" } else { "s" })
}

/// A message's time, author, id, stars, reactions, thread and edit mark, followed by its indented text and files.
pub fn message(message: &Value) -> String {
    line(message, "")
}

/// Like `message`, for a list that spans several channels.
pub fn message_with_channel(message: &Value) -> String {
    line(message, &format!("#{}  ", field(message, "channel")))
}

/// The lines of a message's text, without markup and safe to show. `--json` has the stored text.
pub fn text_lines(message: &Value) -> Vec<String> {
    let text = lockstep_text::parse(message["text"].as_str().unwrap_or_default()).readable();
    text.split('\n').map(|line| safe(line.trim_end_matches('\r'))).collect()
}

fn line(message: &Value, channel_label: &str) -> String {
    let stars = message["starred_by"].as_array().map_or(0, Vec::len);
    let stars = if stars == 0 { String::new() } else { format!("  *{stars}") };
    let reactions = message["reactions"].as_array().into_iter().flatten();
    let reactions: String =
        reactions.map(|one| format!("  :{}: {}", field(one, "name"), field(one, "count"))).collect();
    let replies = message["living_reply_count"].as_u64().or(message["reply_count"].as_u64());
    let thread = match (replies.filter(|count| *count > 0), message["thread"].is_string()) {
        (Some(1), _) => "  1 reply".to_owned(),
        (Some(count), _) => format!("  {count} replies"),
        (None, true) => format!("  (reply to {})", field(message, "thread")),
        (None, false) => String::new(),
    };
    let mark = match (message["deleted_at"].is_string(), message["edited_at"].is_string()) {
        (true, _) => "  (deleted)",
        (_, true) => "  (edited)",
        _ => "",
    };
    let alert = message.get("alert").map(|alert| format!("  (alert, {})", field(alert, "state"))).unwrap_or_default();
    let lines = text_lines(message).into_iter();
    let files = message["files"].as_array().into_iter().flatten();
    let files = files.map(|file| format!("file {}: /v1/files/{}", field(file, "name"), field(file, "id")));
    let forwarded = message.get("forwarded").into_iter().flat_map(|copy| {
        let quoted = text_lines(copy).into_iter().map(|line| format!("> {line}"));
        [format!("forwarded from {}:", field(copy, "user"))].into_iter().chain(quoted)
    });
    let text = lines.chain(forwarded).chain(files).collect::<Vec<_>>().join("\n    ");
    let at = moment(&field(message, "posted_at"));
    let user = field(message, "user");
    let id = field(message, "id");
    format!("{at}  {channel_label}{user}  [{id}]{stars}{reactions}{thread}{alert}{mark}\n    {text}")
}

/// A page of messages, oldest first, as one reads a conversation.
pub fn messages(page: &Value, newest_first: bool, line: fn(&Value) -> String) -> Vec<String> {
    let mut lines: Vec<_> = page["messages"].as_array().into_iter().flatten().map(line).collect();
    if newest_first {
        lines.reverse();
    }
    lines
}

/// Prints the answer: as JSON, or as these lines.
pub fn print(json: bool, answer: &Value, lines: impl IntoIterator<Item = String>) {
    if json {
        say(safe_json(&format!("{answer:#}")));
        return;
    }
    lines.into_iter().for_each(say);
}

/// Formats a time in its largest unit that gives at least 2.
pub fn span(seconds: u64) -> String {
    let units = [(86_400, "days"), (3_600, "hours"), (60, "minutes")];
    let (length, unit) = units.into_iter().find(|(length, _)| seconds >= 2 * length).unwrap_or((1, "s"));
    format!("{} {unit}", seconds / length)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn a_message_lists_its_files() {
        let sent = serde_json::json!({ "text": "see", "files": [{ "id": "1.2", "name": "plan.pdf" }] });
        assert!(message(&sent).ends_with("see\n    file plan.pdf: /v1/files/1.2"));
    }

    #[test]
    fn user_text_cannot_control_the_terminal() {
        assert_eq!(safe("a\x1b[2Jb\r\u{202E}c\td"), "a\\u{1b}[2Jb\\u{d}\\u{202e}c d");
        let forged = json!({"id": "1", "user": "ada", "text": "hi\n2023 root [2]\x07", "posted_at": "2023-11-14T22:13:20.000123Z",
            "starred_by": ["x", "y"]});
        let expected = "2023-11-14 22:13:20  ada  [1]  *2\n    hi\n    2023 root [2]\\u{7}";
        assert_eq!(message(&forged), expected);
        let placed =
            json!({"id": "1", "channel": "a", "user": "ada", "text": "hi", "posted_at": "2023-11-14T22:13:20.000123Z"});
        assert_eq!(message_with_channel(&placed), "2023-11-14 22:13:20  #a  ada  [1]\n    hi");
        let beside = |field: &str, value: Value| message(&json!({ "id": "2", "text": "hi", field: value }));
        assert!(beside("reply_count", json!(2)).contains("[2]  2 replies\n"));
        assert!(beside("alert", json!({ "state": "firing" })).contains("[2]  (alert, firing)\n"));
        assert!(beside("thread", json!("1")).contains("[2]  (reply to 1)\n"));
    }

    #[test]
    fn windows_line_ends_are_line_ends() {
        let text = |text: &str| message(&json!({ "text": text })).split_once('\n').map(|(_, text)| text.to_owned());
        assert_eq!(text("a\r\n\r\nb\r"), text("a\n\nb"));
        assert_eq!(text("a\rb").as_deref(), Some("    a\\u{d}b"));
    }

    #[test]
    fn pages_are_shown_oldest_first() {
        let page = json!({"messages": [{"id": "2", "text": "b"}, {"id": "1", "text": "a"}]});
        assert!(messages(&page, true, message)[0].contains("[1]"));
        assert!(messages(&page, false, message)[0].contains("[2]"));
    }
}
