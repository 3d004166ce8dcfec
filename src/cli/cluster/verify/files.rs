//! The part of `lockstep verify` about the files beside the store: each replica compares its copies with their hashes.

use super::ReplicaAddress;
use crate::cli::common::operator::Operator;
use crate::cli::common::terminal::safe;
use futures_util::future::join_all;
use lockstep_peer::files::repair::FileCheck;
use lockstep_protocol::ids::NodeId;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::time::Duration;

pub const ADVICE: &str = "Next, for the files: the nodes now fetch them from each other. Verify again in a minute. \
                          `lockstep status` names a file that no replica has.";
const NAMED_MAX: usize = 10;

/// The error says why the node gave no result.
pub type Checked = Result<FileCheck, String>;

pub async fn check(
    operator: &Operator,
    addresses: &BTreeMap<NodeId, ReplicaAddress>,
    timeout: Duration,
) -> BTreeMap<NodeId, Checked> {
    let reachable = addresses.iter().filter_map(|(id, address)| Some((*id, address.as_ref().ok()?)));
    let ask = async |(id, address)| {
        (id, operator.port.check_files(address, timeout).await.map_err(|failed| failed.to_string()))
    };
    join_all(reachable.map(ask)).await.into_iter().collect()
}

pub fn is_good(checked: &Checked) -> bool {
    checked.as_ref().is_ok_and(|check| check.faulty.is_empty())
}

/// None for a node without files.
pub fn line(id: NodeId, checked: &Checked) -> Option<String> {
    let said = match checked {
        Err(why) => format!("not read: {}", safe(why)),
        Ok(FileCheck { files: 0, .. }) => return None,
        Ok(FileCheck { files, bytes, faulty }) if faulty.is_empty() => {
            format!("all {files} are intact ({bytes} bytes)")
        }
        Ok(FileCheck { files, faulty, .. }) => {
            let named = Vec::from_iter(faulty.iter().take(NAMED_MAX).map(ToString::to_string)).join(", ");
            format!("{} of {files} are DAMAGED OR MISSING, such as {named}", faulty.len())
        }
    };
    Some(format!("node {id}, files: {said}"))
}

pub fn json(checked: &Checked) -> Value {
    let Ok(FileCheck { files, bytes, faulty }) = checked else { return Value::Null };
    json!({ "count": files, "bytes": bytes, "faulty": Vec::from_iter(faulty.iter().map(ToString::to_string)) })
}
