//! The addresses of the data nodes that a process has known, so that it finds its cluster after all seeds are gone.
//!
//! Data nodes and witnesses write the list after each view change. Gateways and commands read it, and so does a node that
//! has lost its data. The list is a plain file, because commands cannot open the database of a running process.

use crate::SetupError;
use crate::folder::{Folder, SETTINGS_FILE};
use lockstep_protocol::ids::Address;
use lockstep_protocol::member::Members;
use lockstep_protocol::view::View;
use lockstep_settings::Settings;
use std::collections::BTreeSet;
use std::path::Path;

/// One address on each line.
const FILE: &str = "known-nodes";

/// The list of one data node or witness.
#[derive(Clone, Debug)]
pub struct KnownNodes(Folder);

impl KnownNodes {
    /// The list is in the data directory. If that lies in a folder of the process's own, as `serve`, `join` and `init`
    /// make it, the list is in that folder instead. It then keeps an emptied node from founding a second cluster.
    pub fn at(settings_file: &Path, data_dir: &Path) -> Self {
        let folder_of = |path: &Path| std::path::absolute(path).ok()?.parent()?.canonicalize().ok();
        let own = folder_of(settings_file)
            .filter(|folder| settings_file.ends_with(SETTINGS_FILE) && folder_of(data_dir).as_ref() == Some(folder));
        Self(Folder(own.unwrap_or_else(|| data_dir.to_owned())))
    }

    /// The addresses that the data node and the witness of these settings have known.
    pub fn of_settings(settings_file: &Path, settings: &Settings) -> BTreeSet<Address> {
        let directories = [&settings.node.data_dir, &settings.witness.data_dir];
        let used = directories.into_iter().filter(|directory| !directory.as_os_str().is_empty());
        used.flat_map(|directory| Self::at(settings_file, directory).read()).collect()
    }

    /// A list that is missing or unreadable counts as empty, because the seeds may be enough.
    fn read(&self) -> BTreeSet<Address> {
        let text = std::fs::read_to_string(self.0.0.join(FILE)).unwrap_or_default();
        text.split_whitespace().map(Address::new).collect()
    }

    /// Adds the replicas of the view, and drops nodes that were removed or have moved. A witness has no members, so it
    /// drops none. Members add no address, because after a restore they include the nodes of the former cluster.
    pub fn update(&self, view: &View, members: &Members) -> Result<(), SetupError> {
        let mut nodes = self.read();
        nodes.retain(|known| members.is_empty() || members.data_addresses().any(|address| address == *known));
        nodes.extend(view.replica_peers().map(|peer| peer.address));
        self.write(&nodes)
    }

    pub(crate) fn write(&self, nodes: &BTreeSet<Address>) -> Result<(), SetupError> {
        self.0.write(FILE, &String::from_iter(nodes.iter().map(|address| format!("{address}\n"))))
    }
}

/// The data nodes at which a gateway or a command looks for the cluster: those in the settings, those that were known,
/// and the node that the settings describe.
pub fn nodes_to_ask(settings_file: &Path, settings: &Settings) -> Vec<Address> {
    let mut nodes = KnownNodes::of_settings(settings_file, settings);
    nodes.extend(settings.data_nodes());
    nodes.extend((settings.node.id > 0).then(|| settings.node_address()));
    nodes.into_iter().collect()
}
