//! The lines of `lockstep status` about what takes the room on the disks, and about the backlogs of nodes.

use super::screen::list;
use crate::cli::common::terminal::{bytes, field};
use serde_json::Value;

const KINDS: [&str; 5] = ["files", "messages", "search", "log", "reserve"];

pub fn backlogs(cluster: &Value) -> Vec<String> {
    let mut lines = Vec::new();
    for backlog in list(cluster, "backlogs") {
        let [node, lacking] = ["node", "lacking_files"].map(|name| field(&backlog, name));
        if backlog["lacking_files"] != 0 {
            lines.push(format!("Node {node} fetches files from the others: {lacking} to go."));
        }
        if backlog["must_erase"] == true && backlog["erase_failure"].is_null() {
            lines.push(format!("Node {node} erases deleted data."));
        }
    }
    lines
}

/// `storage` is null if the caller may not read it.
pub fn lines(cluster: &Value, storage: &Value) -> Vec<String> {
    let mut lines = vec![String::new(), "What takes the room:".to_owned()];
    lines.extend(list(cluster, "nodes").iter().filter_map(kinds));
    if storage.is_null() {
        return lines;
    }
    let size = |one: &Value, name: &str| bytes(one[name].as_u64().unwrap_or_default());
    let channel = |one: &Value| {
        let name = if one["title"].is_null() { "channel" } else { "title" };
        format!("#{} {}", field(one, name), size(one, "bytes"))
    };
    let private =
        (storage["private_files"] != 0).then(|| format!("private conversations {}", size(storage, "private_bytes")));
    let channels = Vec::from_iter(list(storage, "channels").iter().map(channel).chain(private));
    let user = |one: &Value| format!("{} {}", field(one, "user"), size(one, "bytes"));
    let users = Vec::from_iter(list(storage, "users").iter().map(user));
    lines.push(format!("  all files: {} of {} (files.max_bytes)", size(storage, "bytes"), size(storage, "max_bytes")));
    for (title, all) in [("by channel", channels), ("by person", users)] {
        lines.extend((!all.is_empty()).then(|| format!("  {title}: {}", all.join(", "))));
    }
    lines
}

fn kinds(node: &Value) -> Option<String> {
    let kind = |name: &str| Some(format!("{name} {}", bytes(node["disk"]["kinds"][format!("{name}_bytes")].as_u64()?)));
    let all: Vec<String> = KINDS.into_iter().map(kind).collect::<Option<_>>()?;
    Some(format!("  node {}: {}", field(node, "id"), all.join(", ")))
}
