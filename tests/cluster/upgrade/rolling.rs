//! Replaces one process after another with a different release, while clients post.

use super::clients::{CHANNEL, Clients};
use crate::support::check::all_is_there_once_on_every_replica;
use crate::support::gate::eventually;
use crate::support::harness::{Cluster, DEMO, Plan, node_name};
use crate::support::process::{Process, Release};
use serde_json::Value;
use std::time::Duration;

/// Texts that are posted between two steps.
const SOME: u64 = 20;
/// Far above the limit of a test with a slow node.
const DELAY: Duration = Duration::from_millis(800);

/// How the old process ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum End {
    /// SIGTERM.
    Stopped,
    /// `kill -9`.
    Killed,
    /// `kill -9`, and the new one likewise as soon as it has opened its data directory.
    KilledTwice,
}

/// Three data nodes, two gateways with witnesses, and the clients.
pub struct Rolling {
    pub cluster: Cluster,
    clients: Clients,
    /// A node that may be in the view or not.
    slow: Option<u32>,
}

impl Rolling {
    /// All processes run this release, and serve. Sign-in is required.
    pub fn start(release: Release) -> Self {
        Self::start_with(release, DEMO)
    }

    pub fn start_with(release: Release, plan: Plan) -> Self {
        release.is_next();
        let mut cluster = Cluster::ready(plan);
        cluster.authorization = Some(format!("Bearer {}", close(&cluster, release)));
        let clients = Clients::start(&cluster, "ada");
        clients.wait_for_more(SOME);
        Self { cluster, clients, slow: None }
    }

    /// Replaces each process, and waits after each until the cluster serves again. An upgrade begins with the data
    /// nodes, and a downgrade with the gateways.
    pub fn replace_all(&mut self, release: Release, end: End) {
        if release == Release::Today {
            self.replace_nodes(release, end);
            self.replace_gateways(release, end);
        } else {
            self.replace_gateways(release, end);
            self.replace_nodes(release, end);
        }
    }

    /// Delays the link of one node, or of none. Needs relays.
    pub fn slow_down(&mut self, node: Option<u32>) {
        for (id, delay) in self.slow.map(|id| (id, Duration::ZERO)).into_iter().chain(node.map(|id| (id, DELAY))) {
            self.cluster.links.slow_down(&node_name(id), delay);
        }
        self.slow = node;
    }

    fn replace_nodes(&mut self, release: Release, end: End) {
        for id in 1..=DEMO.nodes {
            replace(self.cluster.node(id), release, end);
            // Until its primary ends, an old release refuses requests that have waited a second for the slow node.
            if self.slow.is_some() {
                self.clients.forget_overloads();
            }
            self.serves_again(&format!("node {id}, {end:?}, is {release:?} now"));
        }
    }

    fn replace_gateways(&mut self, release: Release, end: End) {
        for place in 0..DEMO.gateways {
            let mut client = self.cluster.client(place);
            let gateway = &mut self.cluster.gateways[place];
            self.clients.while_replaced(place, || {
                replace(gateway, release, end);
                let ready = || client.get("/readyz").ok().filter(|reply| reply.status == 200);
                eventually("the gateway is ready", ready);
            });
            self.serves_again(&format!("gateway {}, {end:?}, is {release:?} now", place + 1));
        }
    }

    fn serves_again(&mut self, what: &str) {
        if let Some(slow) = self.slow {
            eventually("the other nodes and a witness in the view", || {
                let status = self.cluster.status()?;
                let is_in =
                    |node: &Value| node["id"] == slow || node["state"] == "primary" || node["state"] == "replica";
                (status["nodes"].as_array()?.iter().all(is_in) && status["view"]["witnesses"][0].is_string())
                    .then_some(())
            });
        } else {
            self.cluster.wait_for_members();
            self.cluster.wait_for_witnesses(DEMO.witnesses);
        }
        self.clients.wait_for_more(SOME);
        println!("{what}");
    }

    /// Upgrades only one data node, and then kills the current primary three times.
    pub fn kill_the_primary_of_a_mixed_cluster(&mut self) {
        replace(self.cluster.node(3), Release::Today, End::Stopped);
        self.serves_again("node 3 is Today alone");
        for _ in 0..3 {
            let ids = self.cluster.running();
            let (_, primary) = self.cluster.primary_among(&ids);
            self.cluster.node(primary).kill();
            self.clients.wait_for_more(SOME);
            self.cluster.node(primary).start();
            self.serves_again(&format!("node {primary} was killed as the primary"));
        }
    }

    /// Fails if any request failed, or if an acknowledged message is not there once and in order, in any history or on any disk.
    pub fn finish(self) {
        let told = self.clients.finish();
        all_is_there_once_on_every_replica(self.cluster, CHANNEL, &told);
    }
}

/// Closes the cluster with the commands of this release. Returns a token of its admin, ada.
pub fn close(cluster: &Cluster, release: Release) -> String {
    cluster.command(release, &["user", "add", "ada", "--admin"]);
    let made = cluster.command(release, &["token", "create", "ada", "tests"]);
    cluster.command(release, &["auth", "on"]);
    made["token"].as_str().expect("a token").to_owned()
}

/// Ends a process and starts this release in its place, with its settings and its data.
fn replace(process: &mut Process, release: Release, end: End) {
    if end == End::Stopped {
        process.stop();
    } else {
        process.kill();
    }
    let said = process.lines().len();
    process.start_as(release);
    if end == End::KilledTwice {
        eventually("the new process says something", || (process.lines().len() > said).then_some(()));
        process.kill();
        process.start();
    }
}
