//! The types of blocks, and the ids by which a click names its button or menu.

use serde_json::Value;

/// The types of blocks that have a text or a drawing here.
const SHOWN: [&str; 14] = [
    "actions",
    "card",
    "context",
    "context_actions",
    "divider",
    "file",
    "header",
    "image",
    "input",
    "markdown",
    "rich_text",
    "section",
    "table",
    "video",
];
/// The further types of Slack's SDKs. Some clients cannot read a page with any other type.
const KEPT: [&str; 7] = ["alert", "call", "carousel", "container", "data_table", "plan", "task_card"];

/// Whether only programs get this block.
pub fn is_only_kept(block: &Value) -> bool {
    KEPT.iter().any(|kind| block["type"] == *kind)
}

pub fn has_known_type(block: &Value) -> bool {
    SHOWN.iter().any(|kind| block["type"] == *kind) || is_only_kept(block)
}

/// The field that may hold the controls of this block.
fn field_of_controls(block: &Value) -> Option<&'static str> {
    match block["type"].as_str()? {
        "actions" | "context_actions" => Some("elements"),
        "card" => Some("actions"),
        "section" => Some("accessory"),
        "input" => Some("element"),
        _ => None,
    }
}

fn is_control(element: &Value) -> bool {
    element["type"].as_str().is_some_and(|kind| kind != "image")
}

/// The buttons, menus and inputs of a block.
pub fn controls(block: &Value) -> impl Iterator<Item = &Value> {
    let held = field_of_controls(block).map(|field| &block[field]).into_iter();
    held.flat_map(|held| held.as_array().map_or(std::slice::from_ref(held), Vec::as_slice))
        .filter(|one| is_control(one))
}

/// The blocks of a message, with those in its attachments.
pub fn all<'v>(blocks: &'v [Value], attachments: &'v [Value]) -> impl Iterator<Item = &'v Value> {
    blocks.iter().chain(attachments.iter().filter_map(|one| one["blocks"].as_array()).flatten())
}

/// An id follows from place and content. So a repeated post is the same request, and a changed button is a new one.
fn add_id(part: &mut Value, field: &str, place: usize) {
    if part.is_object() && part[field].as_str().is_none_or(str::is_empty) {
        part[field] = blake3::hash(format!("{place}{part}").as_bytes()).to_hex()[..8].into();
    }
}

/// Fills in each missing `block_id` and `action_id`.
pub fn add_ids<'v>(blocks: impl IntoIterator<Item = &'v mut Value>) {
    for (place, block) in blocks.into_iter().enumerate() {
        add_id(block, "block_id", place);
        let elements = match field_of_controls(block).and_then(|field| block.get_mut(field)) {
            Some(Value::Array(all)) => all.as_mut_slice(),
            Some(one) => std::slice::from_mut(one),
            None => continue,
        };
        for (place, control) in elements.iter_mut().filter(|one| is_control(one)).enumerate() {
            add_id(control, "action_id", place);
        }
    }
}

/// The lists of blocks in the fields of a message.
pub fn lists(message: &mut serde_json::Map<String, Value>) -> Vec<&mut Vec<Value>> {
    let mut lists = Vec::new();
    for (name, value) in message {
        match (name.as_str(), value) {
            ("blocks", Value::Array(blocks)) => lists.push(blocks),
            ("attachments", Value::Array(all)) => {
                lists.extend(all.iter_mut().filter_map(|one| one.get_mut("blocks")?.as_array_mut()))
            }
            _ => {}
        }
    }
    lists
}
