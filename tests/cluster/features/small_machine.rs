//! A server gives its allocator the options that fit the machine's memory.

use crate::support::harness::{Cluster, Plan, SMALL};

#[test]
fn the_setting_of_the_memory_reaches_the_allocator() {
    for (settings, options) in [
        ("[memory]\ntotal_bytes = 536870912\n", "dirty_decay_ms:1000"),
        ("[memory]\ntotal_bytes = 8589934592\n", "dirty_decay_ms:60000,thp:always"),
    ] {
        let mut cluster = Cluster::ready(Plan { settings, ..SMALL });

        let variables = std::fs::read(format!("/proc/{}/environ", cluster.node(1).id())).expect("the process runs");
        assert!(String::from_utf8_lossy(&variables).contains(options), "{settings}");
    }
}
