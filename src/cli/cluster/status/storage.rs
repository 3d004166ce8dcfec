//! The lines of `lockstep status` about disks that fill up, what takes their room, and the backlogs of nodes.

use super::screen::{bytes, list};
use crate::cli::common::terminal::{field, safe};
use serde_json::Value;

const KINDS: [&str; 5] = ["files", "messages", "search", "log", "reserve"];

pub fn warning(cluster: &Value) -> Option<String> {
    let problem = cluster.get("disk_problem").filter(|problem| !problem.is_null())?;
    Some(format!("WARNING: {}. {}.", field(problem, "text"), field(problem, "remedy")))
}

pub fn backlogs(cluster: &Value) -> Vec<String> {
    let mut lines = Vec::new();
    for backlog in list(cluster, "backlogs") {
        let [node, lacking, lost, failure] =
            ["node", "lacking_files", "lost_files", "erase_failure"].map(|name| field(&backlog, name));
        if backlog["lacking_files"] != 0 {
            lines.push(format!("Node {node} fetches files from the others: {lacking} to go."));
        }
        if backlog["lost_files"] != 0 {
            let ids = Vec::from_iter(list(&backlog, "lost_ids").iter().filter_map(Value::as_str).map(safe)).join(", ");
            let remedy = "Start any absent data node, or see docs/run/repair.md";
            lines.push(format!(
                "WARNING: node {node} lacks files that no replica has intact: {lost}, such as {ids}. {remedy}."
            ));
        }
        if !backlog["file_failure"].is_null() {
            let effect = "As a replica it stops all uploads, and otherwise it cannot join. Repair its disk, or stop it";
            lines.push(format!(
                "WARNING: node {node} could not store its last file: {}. {effect}.",
                field(&backlog, "file_failure")
            ));
        }
        if !backlog["erase_failure"].is_null() {
            lines.push(format!("WARNING: node {node} cannot erase deleted data: {failure}."));
        } else if backlog["must_erase"] == true {
            lines.push(format!("Node {node} erases deleted data."));
        }
    }
    lines
}

/// The end of the headline of a cluster that is healthy otherwise.
pub fn file_problem(cluster: &Value) -> Option<&'static str> {
    let backlogs = list(cluster, "backlogs");
    if backlogs.iter().any(|backlog| backlog["lost_files"] != 0) {
        return Some(", but files are lost");
    }
    backlogs.iter().any(|backlog| !backlog["file_failure"].is_null()).then_some(", but a node cannot store files")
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
