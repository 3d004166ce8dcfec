//! Keeps `cluster.seeds` current in the settings that Lockstep has written: those of `serve` and of `init`.
//!
//! With old seeds, a gateway might find no data node after a restart. An emptied node might found a second cluster.

use crate::cli::common::operator::{NODE_TIMEOUT, Operator};
use crate::settings::{Changes, Settings};
use lockstep_actors::gateway::{GatewayHandle, NodeReport};
use lockstep_protocol::ids::Address;
use lockstep_setup::folder::{Folder, SETTINGS_FILE};
use std::collections::BTreeSet;
use std::convert::Infallible;
use std::path::Path;
use std::time::Duration;

const INTERVAL: Duration = Duration::from_secs(5);

/// The seeds that stay, although the view does not list them.
#[derive(Clone, Copy)]
pub enum Kept {
    Members,
    /// The settings of `init` also name nodes that have not joined yet.
    AllButRemoved,
}

impl Kept {
    fn has(self, seed: &Address, primary: &NodeReport) -> bool {
        let members = &primary.status.members;
        let is_member = members.data_addresses().any(|address| address == *seed);
        match self {
            Self::Members => is_member,
            Self::AllButRemoved => is_member || members.iter().all(|member| member.peer.address != *seed),
        }
    }
}

pub async fn keep_current(folder: &Folder, settings: &Settings, operator: &Operator, kept: Kept) -> Infallible {
    let mut known = BTreeSet::from_iter(settings.seeds());
    loop {
        tokio::time::sleep(INTERVAL).await;
        let report = operator.gateway.cluster().await;
        let Some((primary, view)) = report.primary().zip(report.view.as_ref()) else { continue };

        // Only the view adds seeds. After a restore, the members include those of the former cluster.
        let staying = known.iter().filter(|seed| kept.has(seed, primary)).cloned();
        let seeds = BTreeSet::from_iter(staying.chain(view.replica_peers().map(|peer| peer.address)));
        if seeds != known {
            let mut changes = Changes::default();
            changes.set("cluster.seeds", Vec::from_iter(seeds.iter().map(ToString::to_string)));
            if let Err(failure) = folder.change_settings(&changes) {
                log::warn!("the data nodes have changed, but `cluster.seeds` is as before: {failure}");
            }
            known = seeds;
        }
    }
}

/// Runs a separate process, and keeps its seeds current if it has a folder of `init`.
pub async fn beside<T>(file: &Path, settings: &Settings, process: impl Future<Output = T>) -> T {
    let Some(folder) = folder_of_init(file, settings) else { return process.await };
    // The process itself reports wrong settings.
    let Ok(operator) = Operator::new(file, NODE_TIMEOUT) else { return process.await };

    tokio::select! {
        ended = process => ended,
        never = keep_current(&folder, settings, &operator, Kept::AllButRemoved) => match never {},
    }
}

/// `init` puts the secret beside the settings. A link or another layout shows that a person or a tool keeps the file.
fn folder_of_init(file: &Path, settings: &Settings) -> Option<Folder> {
    let folder = file.canonicalize().ok()?.parent()?.to_owned();
    let is_own_file = file.ends_with(SETTINGS_FILE) && !file.is_symlink();
    let has_secret = settings.cluster.secret_file.canonicalize().ok()? == folder.join("secret");

    (is_own_file && has_secret && settings.gateway.data_nodes.is_empty()).then_some(Folder(folder))
}
