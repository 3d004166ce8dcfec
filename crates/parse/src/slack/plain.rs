//! Renders blocks and attachments as a message's text, for readers that draw no cards: terminals, search, pushes and mails.
//! Elements without text, such as menus, are left out.
//!
//! Source: Slack's documentation of Block Kit, and of attachments.

use super::blocks::{controls, is_only_kept};
use crate::markdown::escaped;
use serde_json::Value;
use std::borrow::Cow;

fn string<'v>(value: &'v Value, name: &str) -> &'v str {
    value[name].as_str().unwrap_or_default()
}

fn list<'v>(value: &'v Value, name: &str) -> impl Iterator<Item = &'v Value> {
    value[name].as_array().into_iter().flatten()
}

/// The parts that have a text, each on a line of its own.
fn lines(parts: impl IntoIterator<Item = String>) -> String {
    joined(parts, "\n")
}

fn joined(parts: impl IntoIterator<Item = String>, between: &str) -> String {
    parts.into_iter().filter(|part| !part.trim().is_empty()).collect::<Vec<_>>().join(between)
}

fn bold(text: &str) -> String {
    if text.trim().is_empty() { String::new() } else { format!("*{}*", text.trim()) }
}

fn link(address: &str, label: &str) -> String {
    match (address, label) {
        ("", label) => label.to_owned(),
        (address, "") => format!("<{address}>"),
        (address, label) => format!("<{address}|{}>", label.trim().replace(['\n', '|'], " ")),
    }
}

/// A text object: `{"type": "mrkdwn", "text": "*hello*"}`. Some programs send the text itself.
fn text(object: &Value) -> Cow<'_, str> {
    match (object.as_str(), string(object, "type")) {
        (Some(text), _) => Cow::Borrowed(text),
        (None, "plain_text") => Cow::Owned(escaped(string(object, "text"))),
        (None, _) => Cow::Borrowed(string(object, "text")),
    }
}

fn image(object: &Value) -> String {
    let label = [text(&object["title"]).into_owned(), escaped(string(object, "alt_text"))];
    let label = label.into_iter().find(|label| !label.is_empty()).unwrap_or_default();
    link(string(object, "image_url"), &label)
}

/// An element or an accessory of a block. A button is useful to a reader only if it has a URL.
fn element(object: &Value) -> String {
    match string(object, "type") {
        "image" => image(object),
        "button" if string(object, "url").is_empty() => String::new(),
        "button" => link(string(object, "url"), &text(&object["text"])),
        "mrkdwn" | "plain_text" => text(object).into_owned(),
        _ => String::new(),
    }
}

fn block(block: &Value) -> String {
    match string(block, "type") {
        "section" => {
            let fields = list(block, "fields").map(|field| text(field).into_owned());
            let parts = std::iter::once(text(&block["text"]).into_owned()).chain(fields);
            lines(parts.chain([element(&block["accessory"])]))
        }
        "card" => {
            let texts = ["subtitle", "body", "subtext"].map(|name| text(&block[name]).into_owned());
            let ends = [image(&block["hero_image"]), joined(list(block, "actions").map(element), "  ")];
            lines([text(&block["title"]).into_owned()].into_iter().chain(texts).chain(ends))
        }
        "header" => bold(&text(&block["text"])),
        "context" => joined(list(block, "elements").map(element), " "),
        "actions" => joined(list(block, "elements").map(element), "  "),
        "image" => image(block),
        "video" => link(string(block, "video_url"), &text(&block["title"])),
        "markdown" => string(block, "text").to_owned(),
        "rich_text" => lines(list(block, "elements").map(rich)),
        "table" => lines(list(block, "rows").map(row)),
        "raw_text" => escaped(string(block, "text")),
        "divider" => "———".to_owned(),
        _ => String::new(),
    }
}

/// A row of a table. Each cell has the form of a block.
fn row(cells: &Value) -> String {
    cells.as_array().into_iter().flatten().map(block).collect::<Vec<_>>().join(" | ")
}

/// A part of a rich text: lines, a list, a quotation or code.
fn rich(part: &Value) -> String {
    let inner = || list(part, "elements").map(piece).collect::<String>();
    match string(part, "type") {
        "rich_text_list" => {
            let is_numbered = string(part, "style") == "ordered";
            let indent = "  ".repeat(part["indent"].as_u64().unwrap_or(0).min(8) as usize);
            lines(list(part, "elements").enumerate().map(|(place, item)| {
                let sign = if is_numbered { format!("{}.", place + 1) } else { "•".to_owned() };
                format!("{indent}{sign} {}", rich(item))
            }))
        }
        "rich_text_quote" => lines(inner().lines().map(|line| format!("> {line}"))),
        "rich_text_preformatted" => format!("```\n{}\n```", inner()),
        _ => inner(),
    }
}

/// A piece of a line.
fn piece(piece: &Value) -> String {
    let style = |name: &str| piece["style"][name] == true;
    let name = |name: &str| string(piece, name);
    match name("type") {
        "text" => {
            let mut text = escaped(name("text"));
            for (style_name, sign) in [("code", '`'), ("strike", '~'), ("italic", '_'), ("bold", '*')] {
                if style(style_name) && !text.trim().is_empty() {
                    text = format!("{sign}{text}{sign}");
                }
            }
            text
        }
        "link" => link(name("url"), &escaped(name("text"))),
        "user" => format!("<@{}>", name("user_id")),
        "channel" => format!("<#{}>", name("channel_id")),
        "usergroup" => format!("<!subteam^{}>", name("usergroup_id")),
        "broadcast" => format!("<!{}>", name("range")),
        "emoji" => format!(":{}:", name("name")),
        "date" => escaped(name("fallback")),
        "color" => escaped(name("value")),
        _ => String::new(),
    }
}

fn attachment(one: &Value) -> String {
    let fields =
        list(one, "fields").map(|field| joined([bold(string(field, "title")), text(&field["value"]).into()], ": "));
    let head = [
        string(one, "pretext").to_owned(),
        link(string(one, "author_link"), string(one, "author_name")),
        bold(&link(string(one, "title_link"), string(one, "title"))),
        string(one, "text").to_owned(),
        blocks(list(one, "blocks")),
    ];
    let tail = [
        joined(list(one, "actions").map(link_of_action), "  "),
        link(string(one, "image_url"), ""),
        string(one, "footer").to_owned(),
    ];
    let shown = lines(head.into_iter().chain(fields).chain(tail));
    if shown.is_empty() { string(one, "fallback").to_owned() } else { shown }
}

fn link_of_action(action: &Value) -> String {
    let address = string(action, "url");
    if address.is_empty() { String::new() } else { link(address, string(action, "text")) }
}

fn blocks<'v>(all: impl Iterator<Item = &'v Value>) -> String {
    lines(all.map(block))
}

/// Stands in for the text of a message that has only controls, or blocks that people cannot see.
pub fn labels<'v>(all: impl Iterator<Item = &'v Value>) -> String {
    let all = Vec::from_iter(all.filter(|block| is_only_kept(block) || controls(block).next().is_some()));
    let own = |control: &'v Value| [&control["text"], &control["placeholder"]];
    let labels =
        all.iter().copied().flat_map(|block| std::iter::once(&block["label"]).chain(controls(block).flat_map(own)));
    let labels = joined(labels.map(|label| text(label).into_owned()), " · ");
    if labels.is_empty() && !all.is_empty() { "…".to_owned() } else { labels }
}

/// The fields that hold a text for people, or a list of such texts.
const TEXTS: [&str; 9] =
    ["alt_text", "author_name", "fallback", "fields", "footer", "pretext", "text", "title", "value"];

/// A copy of `value` with strings in the places of texts. Senders put numbers there, and anything into the `value` of
/// a field. Elsewhere, `false` means that a part is missing. `name` is the field that holds `value`.
pub fn with_strings(name: &str, value: &Value) -> Value {
    match value {
        Value::Number(_) if TEXTS.contains(&name) => value.to_string().into(),
        Value::Bool(_) | Value::Array(_) | Value::Object(_) if name == "value" && value["text"].is_null() => {
            escaped(&value.to_string()).into()
        }
        Value::Array(all) => all.iter().map(|one| with_strings(name, one)).collect(),
        Value::Object(all) => all.iter().map(|(name, one)| (name.clone(), with_strings(name, one))).collect(),
        Value::Null | Value::Bool(_) | Value::Number(_) | Value::String(_) => value.clone(),
    }
}

/// The text that people see. Blocks replace a non-empty `text` only if they have text and are not all `rich_text`.
pub fn shown(text: &str, all: &[Value], attachments: &[Value]) -> String {
    let are_shown = text.trim().is_empty() || all.iter().any(|block| string(block, "type") != "rich_text");
    let of_blocks = if are_shown { blocks(all.iter()) } else { String::new() };
    let main = if of_blocks.is_empty() { text.to_owned() } else { of_blocks };
    if attachments.is_empty() { main } else { lines(std::iter::once(main).chain(attachments.iter().map(attachment))) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn read(text: &str, blocks: &Value, attachments: &Value) -> String {
        let list = |value: &Value| value.as_array().cloned().unwrap_or_default();
        shown(text, &list(blocks), &list(attachments))
    }

    #[test]
    fn blocks_are_read_as_lines() {
        let blocks = json!([
            { "type": "header", "text": { "type": "plain_text", "text": "Deploy <1>" } },
            { "type": "section", "text": { "type": "mrkdwn", "text": "*api* is live" },
              "fields": [{ "type": "mrkdwn", "text": "by ada" }],
              "accessory": { "type": "button", "text": { "type": "plain_text", "text": "Open" }, "url": "https://x.example/1" } },
            { "type": "divider" },
            { "type": "context", "elements": [{ "type": "mrkdwn", "text": "at noon" }, { "type": "image", "image_url": "https://x.example/i", "alt_text": "a cat" }] },
            { "type": "actions", "elements": [{ "type": "button", "text": { "type": "plain_text", "text": "Stop" }, "value": "1" }] },
        ]);
        let expected = "*Deploy &lt;1&gt;*\n*api* is live\nby ada\n<https://x.example/1|Open>\n———\nat noon <https://x.example/i|a cat>";
        assert_eq!(read("only for notices", &blocks, &json!([])), expected);
    }

    #[test]
    fn a_rich_text_is_read_when_there_is_no_other() {
        let section = json!({ "type": "rich_text_section", "elements": [
            { "type": "text", "text": "a < b ", "style": { "bold": true } },
            { "type": "user", "user_id": "UADAZ9Z9Z9" }, { "type": "emoji", "name": "tada" },
            { "type": "link", "url": "https://x.example", "text": "x" }] });
        let items = json!({ "type": "rich_text_list", "style": "ordered", "elements": [
            { "type": "rich_text_section", "elements": [{ "type": "text", "text": "one" }] },
            { "type": "rich_text_section", "elements": [{ "type": "text", "text": "two" }] }] });
        let code = json!({ "type": "rich_text_preformatted", "elements": [{ "type": "text", "text": "ls" }] });
        let blocks = json!([{ "type": "rich_text", "elements": [section, items, code] }]);
        let expected = "*a &lt; b *<@UADAZ9Z9Z9>:tada:<https://x.example|x>\n1. one\n2. two\n```\nls\n```";
        assert_eq!(read("", &blocks, &json!([])), expected);
        assert_eq!(read("as typed", &blocks, &json!([])), "as typed");
    }

    #[test]
    fn a_table_is_read_row_by_row_and_a_label_without_its_margins() {
        let cell = |text: &str| json!({ "type": "raw_text", "text": text });
        let table = json!([{ "type": "table", "rows": [[cell("job"), cell("a < b")], [cell("ci"), cell("ok")]] }]);
        assert_eq!(read("summary", &table, &json!([])), "job | a &lt; b\nci | ok");
        let preview = json!([{ "title": "\n  News\n ", "title_link": "https://x.example" }]);
        assert_eq!(read("", &json!([]), &preview), "*<https://x.example|News>*");
    }

    #[test]
    fn an_alert_is_read_from_its_attachment() {
        let alert = json!([{
            "title": "[FIRING:1] DiskFull", "title_link": "http://alerts.example/#/alerts", "text": "node-1 has 2 % left",
            "fallback": "[FIRING:1] DiskFull", "fields": [{ "title": "Severity", "value": "page", "short": true }], "footer": "prod",
        }]);
        let expected =
            "*<http://alerts.example/#/alerts|[FIRING:1] DiskFull>*\nnode-1 has 2 % left\n*Severity*: page\nprod";
        assert_eq!(read("", &json!([]), &alert), expected);
        assert_eq!(read("Look:", &json!([]), &json!([{ "fallback": "a < b" }, 7])), "Look:\na < b");
    }
}
