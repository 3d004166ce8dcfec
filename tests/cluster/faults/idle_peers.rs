//! Strangers who connect to the peer port, and send nothing.

use crate::support::gate::eventually;
use crate::support::harness::{Cluster, SMALL};
use crate::support::process::Program;
use std::fs::{self, File};
use std::net::TcpStream;
use std::process::Command;

const FILES_MAX: usize = 300;

#[test]
fn idle_connections_leave_a_node_its_descriptors_and_keep_no_peer_out() {
    let mut cluster = Cluster::ready(SMALL);
    cluster.kill_all();
    let (settings, log) = (cluster.path("node-1.toml"), cluster.path("limited.log"));
    let mut node = Command::new("bash");
    node.args(["-c", &format!("ulimit -n {FILES_MAX} && exec \"$@\""), "bash"]);
    node.arg(cluster.node(1).release().binary()).args(["node", "--config"]).arg(&settings);
    node.env("LOCKSTEP__DISK__RESERVE_BYTES", "0").stderr(File::create(&log).expect("a file"));
    let node = Program(node.spawn().expect("the node starts"));

    let settings = fs::read_to_string(settings).expect("the settings");
    let (_, of_node) = settings.split_once("[node]").expect("a data node");
    let port = of_node.lines().find_map(|line| line.strip_prefix("listen = ")).expect("an address").trim_matches('"');
    let connect = || eventually("the peer port listens", || TcpStream::connect(port).ok());
    let idle = Vec::from_iter(std::iter::repeat_with(connect).take(2 * FILES_MAX));

    // The connections of the gateway come after all idle ones.
    cluster.gateways[0].start();
    assert_eq!(cluster.post("general", "hello").status, 201);
    let open = fs::read_dir(format!("/proc/{}/fd", node.0.id())).expect("the node runs").count();
    let log = fs::read_to_string(log).expect("a log");
    assert!(open < FILES_MAX && !log.contains("Too many open files"), "{open} are open: {log}");
    drop(idle);
}
