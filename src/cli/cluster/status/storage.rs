//! The lines of `lockstep status` about the use of the disks, and about the backlogs of nodes.

use crate::cli::common::channel_names::ChannelNames;
use crate::cli::common::terminal::{bytes, safe};
use lockstep_api::v1::cluster::backlog_json::BacklogJson;
use lockstep_api::v1::cluster::disk_json::KindsJson;
use lockstep_api::v1::cluster::state_json::{ClusterJson, NodeJson};
use lockstep_api::v1::storage::{ChannelJson, StorageJson};

pub fn backlogs(cluster: &ClusterJson<'_>) -> Vec<String> {
    let mut lines = Vec::new();
    for BacklogJson { node, lacking_files, must_erase, erase_failure, .. } in &cluster.backlogs {
        if *lacking_files != 0 {
            lines.push(format!("Node {node} fetches files from the others: {lacking_files} to go."));
        }
        if *must_erase && erase_failure.is_none() {
            lines.push(format!("Node {node} erases deleted data."));
        }
    }
    lines
}

/// `storage` is missing if the caller may not read it.
pub fn lines(cluster: &ClusterJson<'_>, storage: Option<&StorageJson<'_>>, names: &ChannelNames) -> Vec<String> {
    let mut lines = vec![String::new(), "Disk usage:".to_owned()];
    lines.extend(cluster.nodes.iter().filter_map(kinds));
    let Some(storage) = storage else { return lines };

    let channel = |one: &ChannelJson<'_>| {
        format!("#{} {}", one.title.map_or_else(|| names.get(one.channel), safe), bytes(one.bytes))
    };
    let private =
        (storage.private_files != 0).then(|| format!("private conversations {}", bytes(storage.private_bytes)));
    let channels = Vec::from_iter(storage.channels.iter().map(channel).chain(private));
    let users = Vec::from_iter(storage.users.iter().map(|one| format!("{} {}", safe(one.user), bytes(one.bytes))));

    lines.push(format!("  all files: {} of {} (files.max_bytes)", bytes(storage.bytes), bytes(storage.max_bytes)));
    for (title, all) in [("by channel", channels), ("by person", users)] {
        lines.extend((!all.is_empty()).then(|| format!("  {title}: {}", all.join(", "))));
    }
    lines
}

fn kinds(node: &NodeJson<'_>) -> Option<String> {
    let KindsJson { files_bytes, messages_bytes, search_bytes, log_bytes, reserve_bytes } =
        *node.disk.as_ref()?.kinds.as_ref()?;
    let [files, messages, search, log, reserve] =
        [files_bytes, messages_bytes, search_bytes, log_bytes, reserve_bytes].map(bytes);
    Some(format!(
        "  node {}: files {files}, messages {messages}, search {search}, log {log}, reserve {reserve}",
        node.id?
    ))
}
